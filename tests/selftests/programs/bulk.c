// SPDX-License-Identifier: GPL-2.0
/*
 * bulk GROUP BYTES OPEN: keep OPEN appends of BYTES bytes in flight through the library. After
 * SIGTERM, wait for their results, and print how many had one before the signal.
 */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include <paxosnl.h>

#define TIMEOUT	60000	/* ms */

static unsigned long in_flight, applied;
static sig_atomic_t stopped;

static void stop(int signal)
{
	stopped = signal;
}

static void fail(const char *why)
{
	fprintf(stderr, "bulk: %s\n", why);
	exit(1);
}

static void on_receipt(const struct paxosnl_receipt *receipt, void *data)
{
	(void)data;
	if (receipt->status)
		fail(receipt->why);
	in_flight--;
	applied += !stopped;
}

int main(int argc, char **argv)
{
	static char value[PAXOS_VALUE_MAX];
	unsigned long bytes, most;
	struct paxosnl_log *log;

	if (argc != 4)
		fail("expected GROUP BYTES OPEN");
	bytes = strtoul(argv[2], NULL, 10);
	most = strtoul(argv[3], NULL, 10);
	if (paxosnl_log_open(&log, argv[1]))
		fail(paxosnl_log_error(log));
	paxosnl_log_set_timeout(log, TIMEOUT);
	signal(SIGTERM, stop);
	while (!stopped || in_flight) {
		for (; !stopped && in_flight < most; in_flight++)
			if (paxosnl_log_submit(log, NULL, value, bytes, on_receipt, NULL))
				fail(paxosnl_log_error(log));
		paxosnl_log_run(log, 100);
	}
	printf("%lu\n", applied);
	paxosnl_log_close(log);
	return 0;
}
