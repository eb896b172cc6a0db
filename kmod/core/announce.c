// SPDX-License-Identifier: GPL-2.0
/* Announcements: the leader tells the members which instances are decided. P18a */

#include "announce.h"

/**
 * paxos_announce_next - take the next range of instances to announce
 * @core: the group, which this node leads
 * @d: set to the range; @d->ballot is 0 if there is no range
 *
 * The next call continues after this range.
 *
 * P18a: announce only instances where this leader counted a quorum of votes at its own ballot. Skip
 * an instance if this leader learned its value in another way.
 *
 * Context: any, under the group's lock; O(range).
 * Return: true if there is a range.
 */
bool paxos_announce_next(struct paxos_core *core, struct paxos_decided *d)
{
	struct paxos_grant *g = &core->grant;
	u64 s = max(g->announce.upto, core->log.trim) + 1;

	d->ballot = 0;
	for (; s <= core->log.prefix && s < g->next; s++) {
		const struct paxos_slot *slot = paxos_log_find(&core->log, s);
		bool counted = slot && slot->tally.ballot == g->ballot &&
			       paxos_quorum_has(slot->tally.voters,
						core->membership.options.quorum.phase_2);

		if (d->ballot && (!counted || s - d->first == PAXOS_DECIDED_MAX))
			break;
		g->announce.upto = s;
		if (!counted)
			continue;
		if (!d->ballot)
			d->first = s;
		d->ballot = g->ballot;
		d->upto = s;
	}
	g->announce.due_at = s <= core->log.prefix && s < g->next ? core->now : 0;
	return d->ballot;
}

static u64 learner_nodes(const struct paxos_core *core)
{
	return paxos_core_members(core) & ~core->membership.options.voters;
}

/**
 * paxos_announce_decided - send the DECIDED that is due
 * @core: the group, which this node leads
 * @ob: the outbox
 *
 * If a range of decided instances has not been announced yet, all members get a DECIDED for it.
 *
 * Otherwise the last range may have been announced only in an ACCEPT, which learners do not get. In
 * that case, only the learners get a DECIDED.
 *
 * Context: any, under the group's lock.
 */
void paxos_announce_decided(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_grant *g = &core->grant;
	u64 to = paxos_core_members(core);
	struct paxos_decided d;
	struct paxos_out *out;

	if (!paxos_announce_next(core, &d)) {
		/* Voters got this range in an ACCEPT, but learners did not. */
		d = g->announce.pending;
		to = d.ballot ? learner_nodes(core) : 0;
	}
	g->announce.pending.ballot = 0;
	out = paxos_outbox_message(ob, PAXOS_WIRE_DECIDED, to);
	if (out)
		out->msg.decided = d;
}

/**
 * paxos_announce_with_accept - let an ACCEPT announce decided instances
 * @core: the group, which this node leads
 * @d: set to the range for the ACCEPT; @d->ballot is 0 if there is no range
 * @ob: the outbox
 *
 * Learners get no ACCEPT, so they need a separate DECIDED. This function sends at most one such
 * DECIDED each millisecond, because a DECIDED for every commit would make commits 10 % more
 * expensive.
 *
 * Context: any, under the group's lock.
 */
void paxos_announce_with_accept(struct paxos_core *core, struct paxos_decided *d,
				struct paxos_outbox *ob)
{
	struct paxos_grant *g = &core->grant;
	struct paxos_out *out;

	memset(d, 0, sizeof(*d));
	if (!paxos_announce_next(core, d)) {
		/* Learners may still be waiting for the previous range. */
		if (g->announce.pending.ballot && !g->announce.due_at)
			g->announce.due_at = g->announce.learners_at + PAXOS_TELL_MS;
		return;
	}
	if (!learner_nodes(core))
		return;
	if (core->now < g->announce.learners_at + PAXOS_TELL_MS) {
		g->announce.pending = *d;
		if (!g->announce.due_at)
			g->announce.due_at = core->now + PAXOS_TELL_MS;
		return;
	}
	g->announce.learners_at = core->now;
	g->announce.pending.ballot = 0;
	out = paxos_outbox_message(ob, PAXOS_WIRE_DECIDED, learner_nodes(core));
	if (out)
		out->msg.decided = *d;
}
