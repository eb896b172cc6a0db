/* SPDX-License-Identifier: GPL-2.0 */
/* Streams: the leader sends its ACCEPTs to each voter as fast as that voter's flow allows. P40 */
#ifndef _PAXOS_CORE_STREAM_H
#define _PAXOS_CORE_STREAM_H

#include "transport/retry.h"

/* Does paxos_stream_push() have work? */
static inline bool paxos_stream_has_work(const struct paxos_core *core)
{
	return core->grant.streams.unsent | core->grant.streams.repeats;
}

/* Restart the timer for retransmissions. */
static inline void paxos_stream_retry_soon(struct paxos_core *core)
{
	struct paxos_streams *all = &core->grant.streams;

	if (!all->timeout)
		all->timeout = paxos_votes_us(core, core->membership.options.quorum.phase_2);
	paxos_retry_start(core, &all->retry, all->timeout);
	all->overdue = false;
}

/* Get the time of the next paxos_stream_tick() in ms, U64_MAX = never. */
static inline u64 paxos_stream_deadline(const struct paxos_core *core)
{
	const struct paxos_streams *all = &core->grant.streams;
	u64 nodes, deadline = paxos_core_is_proposing(core) ? all->retry.at : U64_MAX;

	for (nodes = all->gaps; nodes; nodes &= nodes - 1)
		deadline = min(deadline, core->peer[__ffs64(nodes)].stream.gap_at);
	return deadline;
}

void paxos_stream_begin(struct paxos_core *core);
bool paxos_stream_answers_heartbeats(const struct paxos_core *core, u8 node);
void paxos_stream_send_new(struct paxos_core *core, u64 first, struct paxos_outbox *ob);
void paxos_stream_finish(struct paxos_core *core, u64 instance);
void paxos_stream_held(struct paxos_core *core, u8 holder, u64 from, u64 upto);
void paxos_stream_submitted(struct paxos_core *core, u8 from, struct paxos_value *value);
void paxos_stream_repeat(struct paxos_core *core, u64 voters, u64 first, u64 end);
void paxos_stream_push(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_stream_voted(struct paxos_core *core, u8 from, u64 first, u64 n);
void paxos_stream_refused(struct paxos_core *core, u8 from, const struct paxos_msg *msg);
void paxos_stream_tick(struct paxos_core *core);

#endif
