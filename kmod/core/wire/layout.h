/* SPDX-License-Identifier: GPL-2.0 */
/* The layout of datagrams, as far as the decoder and the encoder share it. */
#ifndef _PAXOS_CORE_LAYOUT_H
#define _PAXOS_CORE_LAYOUT_H

#include "wire.h"

static_assert(sizeof(struct paxos_wire_header) == 64, "the header has no holes");
static_assert(sizeof(struct paxos_wire_options) == 24, "no holes");
static_assert(sizeof(struct paxos_wire_hello) == 120, "no holes");
static_assert(sizeof(struct paxos_wire_init) == 32, "no holes");
static_assert(sizeof(struct paxos_wire_voter) == 24, "no holes");
static_assert(sizeof(struct paxos_wire_seat) == 40, "no holes");
static_assert(sizeof(struct paxos_wire_change) == 48, "no holes");
static_assert(sizeof(struct paxos_wire_prepare) == 40, "no holes");
static_assert(sizeof(struct paxos_wire_promise) == 56, "no holes");
static_assert(sizeof(struct paxos_wire_accept) == 40, "no holes");
static_assert(sizeof(struct paxos_wire_accepted) == 24, "no holes");
static_assert(sizeof(struct paxos_wire_refused) == 48, "no holes");
static_assert(sizeof(struct paxos_wire_values) == 24, "no holes");
static_assert(sizeof(struct paxos_wire_entry) == 48, "no holes");
static_assert(sizeof(struct paxos_wire_entry) == PAXOS_ENTRY_NEXT_SIZE + 4 * sizeof(__be64),
	      "the short form leaves out the last four fields");
static_assert(sizeof(struct paxos_wire_fetch) == 48, "no holes");
static_assert(sizeof(struct paxos_wire_fragment) == 48, "no holes");
static_assert(sizeof(struct paxos_wire_heartbeat) == 72, "no holes");
static_assert(sizeof(struct paxos_wire_barrier) == 32, "no holes");
static_assert(sizeof(struct paxos_wire_submit) == 32, "no holes");
static_assert(sizeof(struct paxos_wire_any) == 32, "no holes");
static_assert(sizeof(struct paxos_wire_path) == 16, "no holes");
static_assert(sizeof(struct paxos_wire_ping) == 16, "no holes");
static_assert(PAXOS_WIRE_FRAME + sizeof(struct paxos_wire_fragment) + PAXOS_WIRE_FRAGMENT_SIZE <=
	      PAXOS_WIRE_MAX - PAXOS_WIRE_OVERHEAD, "a FRAGMENT fits");
static_assert(PAXOS_WIRE_FRAME + sizeof(struct paxos_wire_accept) +
	      sizeof(struct paxos_wire_entry) + PAXOS_INLINE_MAX <=
	      PAXOS_WIRE_MAX - PAXOS_WIRE_OVERHEAD, "an ACCEPT with one inline value fits");

/*
 * These wrappers allow a wire struct at any alignment, so that the code can access the struct
 * directly in the datagram, without a copy.
 */
struct header_at {
	struct paxos_wire_header w;
} __packed __may_alias;

struct accept_at {
	struct paxos_wire_accept w;
} __packed __may_alias;

struct accepted_at {
	struct paxos_wire_accepted w;
} __packed __may_alias;

struct entry_at {
	struct paxos_wire_entry w;
} __packed __may_alias;

struct vid_at {
	struct paxos_wire_vid w;
} __packed __may_alias;

/*
 * Do the votes in an ACCEPTED form a run? A run is two or more votes for successive values of one
 * client. On the wire, each vote of a run except the first consists only of a digest.
 */
static inline bool is_run(const struct paxos_msg *m)
{
	u16 i;

	for (i = 1; i < m->n_entries; i++)
		if (!paxos_wire_is_next(&m->entry[i], &m->entry[i - 1]))
			return false;
	return i > 1;
}

#endif
