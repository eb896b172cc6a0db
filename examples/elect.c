// SPDX-License-Identifier: GPL-2.0
/*
 * elect GROUP NAME ADDRESS: run as a candidate in the election NAME until the process is killed.
 * Print a line each time the process is elected or deposed.
 *
 * Build: cc elect.c -o elect $(pkg-config --cflags --libs libpaxosnl)
 */
#include <inttypes.h>

#include <paxosnl.h>

static enum paxosnl_status serve(struct paxosnl_log *log, struct paxosnl_lock *lock)
{
	enum paxosnl_status status = PAXOSNL_OK;

	printf("elected with token %" PRIu64 "\n", paxosnl_lock_token(lock));
	fflush(stdout);
	/* A real program passes the token with each request to its storage. */
	while (!status && paxosnl_lock_state(lock) == PAXOSNL_LOCK_HELD)
		status = paxosnl_log_run(log, 1000);
	puts("deposed");
	fflush(stdout);
	return status;
}

int main(int argc, char **argv)
{
	enum paxosnl_status status;
	struct paxosnl_lock *lock;
	struct paxosnl_log *log;

	if (argc != 4) {
		fputs("usage: elect GROUP NAME ADDRESS\n", stderr);
		return 1;
	}
	status = paxosnl_log_open(&log, argv[1]);
	while (!status) {
		status = paxosnl_election_open(log, argv[2], argv[3], 3000, &lock);
		if (!status)
			status = paxosnl_lock_wait(lock, -1);
		if (!status)
			status = serve(log, lock);
		paxosnl_lock_close(lock);
	}
	fprintf(stderr, "elect: %s\n", paxosnl_log_error(log));
	paxosnl_log_close(log);
	return status;
}
