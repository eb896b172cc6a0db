// SPDX-License-Identifier: GPL-2.0
/*
 * idle NODES GROUPS SECONDS [LEAD]: measures the cost of idle groups, in instructions per second.
 * The groups must exist, with the names g1, g2 and so on. With LEAD, the node in this network
 * namespace leads all groups, and the result includes the cost of renewing the grants.
 */
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "clock.h"
#include "grant.h"

#define MS	1000000ULL
#define RENEW	(1000 * MS)

/*
 * Wait for @seconds. If this node leads, renew the grants once a second meanwhile. Each sleep ends
 * at a fixed time, so that a slow renewal does not delay the later ones.
 */
static void wait(unsigned int groups, unsigned int seconds, bool leads)
{
	uint64_t now = clock_now(), end = now + seconds * 1000 * MS, next = now + RENEW;

	while (now < end) {
		uint64_t until = leads && next < end ? next : end;

		if (until > now)
			usleep((useconds_t)((until - now) / 1000 + 1));
		if (leads)
			grants_renew(groups);
		next += RENEW;
		now = clock_now();
	}
}

int main(int argc, char **argv)
{
	unsigned int nodes, groups, seconds;
	bool leads = argc == 5;
	uint64_t busy, elapsed;
	struct span span;

	if (argc < 4 || argc > 5) {
		fprintf(stderr, "usage: idle NODES GROUPS SECONDS [LEAD]\n");
		return 1;
	}
	nodes = (unsigned int)atoi(argv[1]);
	groups = (unsigned int)atoi(argv[2]);
	seconds = (unsigned int)atoi(argv[3]);
	clock_check();
	if (leads)
		grants_take(groups);
	/* Wait until the groups have quiesced. */
	wait(groups, 3, leads);
	span_begin(&span);
	wait(groups, seconds, leads);
	busy = span_end(&span, &elapsed);
	printf("{\"system\":\"paxos-volatile\",\"auth\":\"none\",\"nodes\":%u,", nodes);
	printf("\"groups\":%u,", groups);
	printf("\"leaders\":%u,\"idle_instructions_per_second\":%ju}\n", leads ? groups : 0,
	       (uintmax_t)((double)busy * 1e9 / (double)elapsed));
	return 0;
}
