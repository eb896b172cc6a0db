// SPDX-License-Identifier: GPL-2.0
/*
 * arrivals GROUP COUNT MEAN SEED: submit COUNT values of 64 bytes at random times, without waiting
 * for earlier values to be decided. Submissions are MEAN microseconds apart on average. For each
 * value, print the time in microseconds from its submission until this node reports it as decided.
 */
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include <paxosnl.h>

static uint64_t *began;
static uint64_t done;

static uint64_t now_us(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
}

/*
 * Returns a random pause that is a multiple of 100 us. The pauses have a geometric distribution, so
 * the submissions form a Poisson process.
 */
static uint64_t draw_pause(uint64_t mean)
{
	uint64_t us = 100;

	while ((uint64_t)random() % mean >= 100)
		us += 100;
	return us;
}

static int handle_event(const struct paxosnl_event *event, void *data)
{
	size_t i, k;

	(void)data;
	if (event->type == PAXOS_CMD_SUBMIT) {
		fprintf(stderr, "arrivals: %s\n", event->refusal.why);
		exit(1);
	}
	for (i = 0; event->type == PAXOS_CMD_SUBMITTED_NTF && i < event->submitted.count; i++) {
		const struct paxosnl_run *run = &event->submitted.runs[i];

		for (k = 0; k < run->count; k++, done++)
			printf("%" PRIu64 "\n", now_us() - began[run->sequence + k - 1]);
	}
	return 0;
}

static int wait_until(struct paxosnl *nl, uint64_t at)
{
	struct pollfd fd = { .fd = paxosnl_fd(nl), .events = POLLIN };
	uint64_t now;

	while ((now = now_us()) < at) {
		const struct timespec left = { (at - now) / 1000000, (at - now) % 1000000 * 1000 };

		if (paxosnl_event_read(nl, 0, handle_event, NULL))
			return -1;
		ppoll(&fd, 1, &left, NULL);
	}
	return 0;
}

int main(int argc, char **argv)
{
	static char bytes[64];
	const struct iovec value = { bytes, sizeof(bytes) };
	const uint64_t client = (uint64_t)getpid();
	uint64_t count, mean, at = now_us(), n;
	struct paxosnl *nl;
	uint32_t request;
	int rc = 0;

	if (argc != 5) {
		fprintf(stderr, "arrivals GROUP COUNT MEAN SEED\n");
		return 1;
	}
	count = strtoull(argv[2], NULL, 10);
	mean = strtoull(argv[3], NULL, 10);
	srandom((unsigned int)strtoul(argv[4], NULL, 10));
	began = calloc(count, sizeof(*began));
	if (!began || !mean || paxosnl_open(&nl))
		return 1;
	for (n = 0; n < count && !rc; n++) {
		at += draw_pause(mean);
		rc = wait_until(nl, at);
		began[n] = now_us();
		rc = rc ? : paxosnl_submit(nl, argv[1], client, n + 1, &value, 1, &request);
	}
	while (done < count && !rc)
		rc = paxosnl_event_read(nl, -1, handle_event, NULL);
	if (rc)
		fprintf(stderr, "arrivals: %s\n", paxosnl_error(nl));
	paxosnl_close(nl);
	free(began);
	return !!rc;
}
