/* SPDX-License-Identifier: GPL-2.0 */
/* The state of retry.c. */
#ifndef _PAXOS_CORE_RETRY_TYPES_H
#define _PAXOS_CORE_RETRY_TYPES_H

#include "types/port.h"

/**
 * struct paxos_estimate - how long a round trip or a flush takes (RFC 9002, 5.3)
 * @mean: smoothed time in microseconds
 * @spread: four times its mean deviation
 */
struct paxos_estimate {
	u32 mean;
	u32 spread;
};

/**
 * struct paxos_retry - the timer of a retransmission
 * @at: time in ms at which it expires
 * @us: the wait that ends then, in microseconds; it may include earlier, short waits
 */
struct paxos_retry {
	u64 at;
	u32 us;
};

#endif
