/* SPDX-License-Identifier: GPL-2.0 */
/* The hashes of several fragments at once, each in one lane of the vector registers. */
#ifndef _PAXOS_CORE_LANES_H
#define _PAXOS_CORE_LANES_H

#include "port.h"

/* A page of a value has this many fragments. */
#define PAXOS_LANES	4

#ifdef PAXOS_AVX2
u32 paxos_lanes_hash(const u8 identity[16], u8 * const *page, u32 fragments, __be64 *hash);
#else
#define paxos_lanes_hash(...)	0U
#endif

#endif
