// SPDX-License-Identifier: GPL-2.0
/*
 * append GROUP VALUE: append a value exactly once, even if the group is down for a long time.
 *
 * Build: cc append.c -o append $(pkg-config --cflags --libs libpaxosnl)
 */
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include <paxosnl.h>

int main(int argc, char **argv)
{
	struct paxosnl_receipt receipt;
	enum paxosnl_status status;
	struct paxosnl_log *log;

	if (argc != 3) {
		fputs("usage: append GROUP VALUE\n", stderr);
		return 1;
	}
	status = paxosnl_log_open(&log, argv[1]);
	while (!status) {
		status = paxosnl_log_append(log, NULL, argv[2], strlen(argv[2]), &receipt);
		if (status != PAXOSNL_NOT_KNOWN)
			break;
		/* The value may still be applied. Appending it again now could apply it twice. */
		while (status == PAXOSNL_NOT_KNOWN && receipt.error != ESTALE) {
			fprintf(stderr, "append: %s\n", receipt.why);
			sleep(1);
			status = paxosnl_log_resolve(log, &receipt);
		}
		if (status != PAXOSNL_REFUSED)
			break;
		status = PAXOSNL_OK;
	}
	if (status)
		fprintf(stderr, "append: %s\n", paxosnl_log_error(log));
	else
		printf("instance %" PRIu64 "\n", receipt.instance);
	paxosnl_log_close(log);
	return status;
}
