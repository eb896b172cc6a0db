// SPDX-License-Identifier: GPL-2.0
/*
 * turns GROUP NAME COUNT: take a lock COUNT times, and print the token of each turn.
 *
 * Build: cc turns.c -o turns $(pkg-config --cflags --libs libpaxosnl)
 */
#include <inttypes.h>
#include <stdlib.h>

#include <paxosnl.h>

int main(int argc, char **argv)
{
	enum paxosnl_status status;
	struct paxosnl_lock *lock;
	struct paxosnl_log *log;
	long turn;

	if (argc != 4) {
		fputs("usage: turns GROUP NAME COUNT\n", stderr);
		return 1;
	}
	status = paxosnl_log_open(&log, argv[1]);
	for (turn = 0; !status && turn < atol(argv[3]); turn++) {
		status = paxosnl_lock_open(log, argv[2], 10000, &lock);
		if (!status)
			status = paxosnl_lock_wait(lock, -1);
		/*
		 * paxosnl_lock_left() returns how much longer this process holds the lock. If the
		 * work takes longer, call paxosnl_log_run() within that time to renew the lock.
		 */
		if (!status) {
			printf("%" PRIu64 "\n", paxosnl_lock_token(lock));
			fflush(stdout);
		}
		paxosnl_lock_close(lock);
	}
	if (status)
		fprintf(stderr, "turns: %s\n", paxosnl_log_error(log));
	paxosnl_log_close(log);
	return status;
}
