// SPDX-License-Identifier: GPL-2.0
/*
 * publish GROUP TOPIC COUNT: append the numbers from 1 to COUNT, with many of them in flight.
 *
 * Build: cc publish.c -o publish $(pkg-config --cflags --libs libpaxosnl)
 */
#include <stdlib.h>

#include <paxosnl.h>

static long applied;
static enum paxosnl_status failure;

/* Results come in order. Once a value has failed, all later values fail too. */
static void done(const struct paxosnl_receipt *receipt, void *data)
{
	(void)data;
	if (!receipt->status) {
		applied++;
	} else if (!failure) {
		failure = receipt->status;
		fprintf(stderr, "publish: number %ld: %s\n", applied + 1, receipt->why);
	}
}

int main(int argc, char **argv)
{
	enum paxosnl_status status;
	struct paxosnl_log *log;
	long submitted = 0;
	char text[24];

	if (argc != 4) {
		fputs("usage: publish GROUP TOPIC COUNT\n", stderr);
		return 1;
	}
	status = paxosnl_log_open(&log, argv[1]);
	while (!status && !failure && applied < atol(argv[3])) {
		if (submitted < atol(argv[3]) && submitted - applied < PAXOSNL_IN_FLIGHT)
			status = paxosnl_log_submit(log, argv[2], text,
						    sprintf(text, "%ld", ++submitted), done, NULL);
		else
			status = paxosnl_log_run(log, 1000);
	}
	if (status)
		fprintf(stderr, "publish: %s\n", paxosnl_log_error(log));
	paxosnl_log_close(log);
	return status ? status : failure;
}
