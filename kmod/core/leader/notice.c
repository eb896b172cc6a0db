// SPDX-License-Identifier: GPL-2.0
/*
 * A notice is the leader's own ACCEPTED, sent to the voters; see replica/pair.h. It covers all
 * instances for which a voter has had neither a notice nor an announcement, because the voter
 * delivers in order. Notices are not repeated: the announcements repair a loss. P18b
 */
#include "notice.h"
#include "transport/flow.h"

/*
 * Get those of @voters for which a notice is worth a datagram. From a busy leader, a near voter
 * hears of the decision with the next ACCEPT. That is soon enough unless a program waits there.
 */
static u64 gaining_voters(const struct paxos_core *core, u64 voters)
{
	const struct paxos_announcements *a = &core->grant.announce;
	u64 nodes;

	for (nodes = a->busy ? voters & ~a->waiting : 0; nodes; nodes &= nodes - 1)
		if (!core->peer[__ffs64(nodes)].flow.rtt.min)
			voters &= ~(nodes & -nodes);
	return voters;
}

static u64 first_unnoticed(const struct paxos_core *core, u64 voters)
{
	u64 known = U64_MAX;

	for (; voters; voters &= voters - 1) {
		const struct paxos_stream *s = &core->peer[__ffs64(voters)].stream;

		known = min(known, max(s->told, s->noticed));
	}
	return known + 1;
}

static bool has_durable_vote(const struct paxos_core *core, const struct paxos_slot *slot)
{
	return slot && slot->vbal == core->grant.ballot && !slot->record;
}

/* Send one notice that begins at instance @s. Returns the instance after its last. */
static u64 send_notice(struct paxos_core *core, u64 to, u64 s, struct paxos_outbox *ob)
{
	const struct paxos_slot *slot = paxos_log_find(&core->log, s);
	struct paxos_out *out;

	if (!has_durable_vote(core, slot) || !paxos_flow_has_entry_room(ob) ||
	    ob->n_out >= ob->max_out - PAXOS_FLOW_RESERVE / 2)
		return s;
	out = paxos_outbox_message(ob, PAXOS_WIRE_ACCEPTED, to);
	if (PAXOS_VIOLATED(!out))
		return s;
	out->msg.accepted.ballot = core->grant.ballot;
	out->limit -= sizeof(core->batch);
	while (has_durable_vote(core, slot) && paxos_flow_has_entry_room(ob) &&
	       paxos_outbox_vote(ob, out, s, &slot->vval->id))
		slot = paxos_log_after(&core->log, slot, s++);
	out->limit += sizeof(core->batch);
	out->msg.accepted.batch = core->batch;
	if (core->batch)
		out->size += sizeof(core->batch);
	return s;
}

/**
 * paxos_notice_send - send the notices that are due
 * @core: the group, which this node leads
 * @ob: the outbox
 *
 * A voter whose stream has values left gets its notice after them, because its link is busy.
 *
 * Context: any, under the group's lock; bounded by the outbox.
 */
void paxos_notice_send(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_grant *g = &core->grant;
	u64 to = g->announce.unnoticed & ~g->streams.unsent & ~g->streams.non_voting, first, end;

	g->announce.unnoticed &= g->streams.unsent;
	to = gaining_voters(core, to);
	/* P33b: a notice names the batch, which only a member that this node has heard may get. */
	if (to)
		to &= core->members & paxos_core_heard(core);
	if (!to)
		return;
	end = first_unnoticed(core, to);
	do {
		first = end;
		end = send_notice(core, to, first, ob);
	} while (end > first);
	/* The outbox is full, so the next step goes on. */
	if (has_durable_vote(core, paxos_log_find(&core->log, end)))
		g->announce.unnoticed |= to;
	for (; to; to &= to - 1) {
		u64 *noticed = &core->peer[__ffs64(to)].stream.noticed;

		*noticed = max(*noticed, end - 1);
	}
}

/* Can @voter, a node's bit, count each decided instance that was not announced to it? O(window) */
bool paxos_notice_suffices(const struct paxos_core *core, u64 voter)
{
	const struct paxos_stream *stream = &core->peer[__ffs64(voter)].stream;
	const struct paxos_log *log = &core->log;
	const struct paxos_slot *slot = NULL;
	u64 s;

	if (log->prefix - stream->told >= log->window ||
	    (stream->noticed < log->prefix && !paxos_notice_is_implied(core)))
		return false;
	for (s = stream->told; s < log->prefix; s++) {
		slot = paxos_log_after(log, slot, s);
		if (!slot || !(slot->tally.voters & voter))
			return false;
	}
	return true;
}
