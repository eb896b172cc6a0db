// SPDX-License-Identifier: GPL-2.0
/*
 * timed GROUP COUNT BYTES PAUSE: append COUNT values of BYTES bytes one after another, and print
 * the microseconds that each takes. If BYTES is 0, make linearizable reads instead. Before each
 * request, pause for PAUSE microseconds on average.
 */
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include <paxosnl.h>

static long long now_us(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000000LL + t.tv_nsec / 1000;
}

static enum paxosnl_status time_request(struct paxosnl_log *log, size_t bytes)
{
	static char value[PAXOS_VALUE_MAX];
	const long long began = now_us();
	enum paxosnl_status status;

	status = bytes ? paxosnl_log_append(log, NULL, value, bytes, NULL) : paxosnl_log_sync(log);
	printf("%lld\n", now_us() - began);
	return status;
}

int main(int argc, char **argv)
{
	enum paxosnl_status status;
	struct paxosnl_log *log;
	long count, pause_us;

	if (argc != 5)
		return 2;
	pause_us = atol(argv[4]);
	status = paxosnl_log_open(&log, argv[1]);
	for (count = atol(argv[2]); !status && count > 0; count--) {
		if (pause_us)
			usleep((useconds_t)(pause_us / 2 + random() % pause_us));
		status = time_request(log, strtoul(argv[3], NULL, 10));
	}
	if (status)
		fprintf(stderr, "timed: %s\n", paxosnl_log_error(log));
	paxosnl_log_close(log);
	return !!status;
}
