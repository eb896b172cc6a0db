// SPDX-License-Identifier: GPL-2.0
/*
 * paced GROUP WRITES READS BYTES: an open-loop client that begins so many appends of BYTES bytes
 * and so many linearizable reads a second, at random times. A request's time counts from when it
 * was due.
 *
 * At each SIGUSR1 it prints a line about the requests since the last one: the failures, and the
 * median, p99 and worst time in microseconds. An open request counts as the worst with its age.
 */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/param.h>
#include <time.h>

#include <paxosnl.h>

#define MOST	262144

struct request {
	long long due;
	bool read;
	bool ended;
};

static struct request requests[MOST];
static size_t n_due, n_sent;
static long long took[MOST];
static size_t n_took, n_failed;
static sig_atomic_t report_due;

static long long now_us(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000000LL + t.tv_nsec / 1000;
}

static void end_request(struct request *r, bool failed)
{
	r->ended = true;
	took[n_took++] = now_us() - r->due;
	n_failed += failed;
}

static void on_receipt(const struct paxosnl_receipt *receipt, void *request)
{
	end_request(request, receipt->status);
}

static void send_due(struct paxosnl_log *log, size_t bytes)
{
	static char value[PAXOS_VALUE_MAX];

	for (; n_sent < n_due; n_sent++) {
		struct request *r = &requests[n_sent];

		if (!(r->read ? paxosnl_log_barrier(log, on_receipt, r) :
				paxosnl_log_submit(log, NULL, value, bytes, on_receipt, r)))
			continue;
		if (errno == EAGAIN)
			return;
		end_request(r, true);
	}
}

static int compare(const void *a, const void *b)
{
	const long long *x = a, *y = b;

	return (*x > *y) - (*x < *y);
}

static void report(void)
{
	static size_t oldest;
	long long worst;

	while (oldest < n_due && requests[oldest].ended)
		oldest++;
	worst = oldest < n_due ? now_us() - requests[oldest].due : 0;
	qsort(took, n_took, sizeof(*took), compare);
	printf("%zu %lld %lld %lld\n", n_failed, took[n_took / 2], took[n_took * 99 / 100],
	       n_took ? MAX(worst, took[n_took - 1]) : worst);
	fflush(stdout);
	n_took = 0;
	n_failed = 0;
	report_due = 0;
}

static void on_signal(int signal)
{
	report_due = signal;
}

int main(int argc, char **argv)
{
	struct paxosnl_log *log;
	long writes, rate;
	long long next;

	if (argc != 5)
		return 2;
	writes = atol(argv[2]);
	rate = writes + atol(argv[3]);
	signal(SIGUSR1, on_signal);
	if (paxosnl_log_open(&log, argv[1])) {
		fprintf(stderr, "paced: %s\n", paxosnl_log_error(log));
		return 1;
	}
	for (next = now_us(); n_due < MOST;) {
		struct pollfd fd = { .fd = paxosnl_log_fd(log), .events = POLLIN };
		long long wait;

		for (; next <= now_us() && n_due < MOST; next += random() % (2000000 / rate + 1)) {
			requests[n_due].due = next;
			requests[n_due++].read = random() % rate >= writes;
		}
		send_due(log, (size_t)atol(argv[4]));
		paxosnl_log_run(log, 0);
		if (report_due)
			report();
		wait = MAX(next - now_us(), 0);
		ppoll(&fd, 1, &(struct timespec){ wait / 1000000, wait % 1000000 * 1000 }, NULL);
	}
	return 0;
}
