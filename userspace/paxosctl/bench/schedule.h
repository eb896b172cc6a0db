/* SPDX-License-Identifier: GPL-2.0 */
/* The times at which the requests of "rate" are due, in microseconds. */
#ifndef PAXOSCTL_SCHEDULE_H
#define PAXOSCTL_SCHEDULE_H

#include <stdint.h>

struct schedule {
	uint32_t rate;		/* requests a second */
	uint64_t due;		/* the time of the next request */
	double fraction;	/* of a microsecond, which @due leaves out */
	unsigned short seed[3];
};

void schedule_advance(struct schedule *s);

#endif /* PAXOSCTL_SCHEDULE_H */
