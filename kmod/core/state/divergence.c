// SPDX-License-Identifier: GPL-2.0
/*
 * All nodes must have the same running hash at an instance (P21). A disk that has lost a flushed
 * write can break that, and no node can tell which log is right. So a node that sees a difference
 * keeps a mark until an operator clears it (P21a).
 *
 * A marked node goes on voting, because the difference may be one false HELLO (P39). But it serves
 * programs only while a majority of the voters has its log, so at most one log is served (P21b).
 *
 * HELLOs compare only instances that both logs still have. A node that needs a snapshot has none in
 * common with the members, so their programs compare the hashes and report the result (P21d).
 */

#include "divergence.h"

/* @news: the alarm tells more than the earlier ones, so it also belongs into the kernel's log. */
static void raise_alarm(struct paxos_core *core, u8 alarm, u8 node, u64 instance, bool news,
			struct paxos_outbox *ob)
{
	struct paxos_note *note = paxos_core_alarm(core, alarm, node, instance, ob);

	if (note)
		note->news = news;
}

static void set_fault(struct paxos_core *core, bool *fault, bool value, struct paxos_outbox *ob)
{
	if (*fault == value)
		return;
	*fault = value;
	paxos_core_await(core);
	paxos_outbox_note(ob, PAXOS_NOTE_STATE);
}

/* An earlier match is void, because that member may have lost a flush since. */
static void mark(struct paxos_core *core, u64 instance, struct paxos_outbox *ob)
{
	u64 members;

	for (members = core->members; members; members &= members - 1)
		paxos_comparison_void_match(&core->peer[__ffs64(members)].comparison);
	core->divergence.instance = max(core->divergence.instance, instance);
	set_fault(core, &core->divergence.marked, true, ob);
}

static void take_result(struct paxos_core *core, u8 from, u64 instance, bool matches,
			struct paxos_outbox *ob)
{
	struct paxos_comparison *c = &paxos_core_peer(core, from)->comparison;

	if (matches) {
		/* A delayed HELLO may match below the difference. */
		if (instance >= c->instance) {
			c->instance = instance;
			c->differs = false;
		}
		return;
	}
	/*
	 * Only a member's first difference moves the mark. Otherwise the majority would have to
	 * match again after each HELLO of that member.
	 */
	if (!c->differs || !core->divergence.marked)
		mark(core, instance, ob);
	raise_alarm(core, PAXOS_ALARM_DIVERGENCE, from, instance, !c->differs, ob);
	c->instance = instance;
	c->differs = true;
}

static void compare_hash(struct paxos_core *core, u8 from, u64 instance, u64 hash,
			 struct paxos_outbox *ob)
{
	if (instance && instance >= core->log.trim)
		take_result(core, from, instance, paxos_log_hash(&core->log, instance) == hash, ob);
}

/**
 * paxos_divergence_hello - compare the running hash in a HELLO, now or later
 * @core: the group
 * @from: the member, which has this node's identity
 * @prefix: its decided prefix
 * @hash: its running hash at @prefix
 * @ob: the outbox
 *
 * Of the reports that are ahead of this node, keep the lowest, because under load this node may
 * never reach the latest.
 */
void paxos_divergence_hello(struct paxos_core *core, u8 from, u64 prefix, u64 hash,
			    struct paxos_outbox *ob)
{
	struct paxos_comparison *c = &paxos_core_peer(core, from)->comparison;

	if (prefix <= core->log.prefix) {
		compare_hash(core, from, prefix, hash, ob);
	} else if (!c->ahead || prefix <= c->ahead) {
		c->ahead = prefix;
		c->ahead_hash = hash;
		core->divergence.due = min(core->divergence.due, prefix);
	}
}

/*
 * Compare the reports that the decided prefix has reached. The step that raises the prefix calls
 * this, so that no barrier, trim or snapshot comes first.
 */
void paxos_divergence_compare_due(struct paxos_core *core, struct paxos_outbox *ob)
{
	u64 members, due = U64_MAX;

	for (members = core->members; members; members &= members - 1) {
		const u8 node = (u8)(__ffs64(members) + 1);
		struct paxos_comparison *c = &paxos_core_peer(core, node)->comparison;

		if (c->ahead > core->log.prefix) {
			due = min(due, c->ahead);
			continue;
		}
		compare_hash(core, node, c->ahead, c->ahead_hash, ob);
		c->ahead = 0;
	}
	core->divergence.due = due;
}

/* A program has compared this node's hash with that of a member. P21d */
void paxos_divergence_compared(struct paxos_core *core, struct paxos_event *ev,
			       struct paxos_outbox *ob)
{
	const struct paxos_peer *peer = paxos_core_peer(core, ev->compared.node);

	if (!peer->present)
		return paxos_refuse(ev, -ENOENT, "no such member");
	if (!paxos_core_has_identity(core) || !peer->heard || paxos_core_is_stranger(core, peer))
		return paxos_refuse(ev, -ENOTCONN, "the member is not known to be in this group");
	if (!ev->compared.instance || ev->compared.instance > core->log.prefix)
		return paxos_refuse(ev, -ENODATA, "the instance is not known to be decided");
	take_result(core, ev->compared.node, ev->compared.instance, !ev->compared.differs, ob);
}

/*
 * This node is about to copy a snapshot of a marked member. If it has lost its state, its HELLOs
 * ask for no vote from now on, because that vote would confirm the log that it has copied. P21e
 */
void paxos_divergence_copy(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob)
{
	if (!paxos_core_has_identity(core))
		return paxos_refuse(ev, -EPERM, "the group has no identity yet: run group init");
	if (!core->divergence.marked)
		mark(core, core->log.prefix, ob);
	set_fault(core, &core->divergence.copied, true, ob);
}

/* A snapshot has replaced the log. It may come from the other side, so the matches are void. */
void paxos_divergence_skip(struct paxos_core *core, struct paxos_outbox *ob)
{
	paxos_divergence_compare_due(core, ob);
	if (core->divergence.marked)
		core->divergence.instance = max(core->divergence.instance, core->log.prefix);
}

/* Two values are reported as chosen for @instance. @from is 0 if this node has counted one. P17 */
void paxos_divergence_disagree(struct paxos_core *core, u8 from, u64 instance,
			       struct paxos_outbox *ob)
{
	raise_alarm(core, PAXOS_ALARM_DISAGREEMENT, from, instance, !core->divergence.marked, ob);
	mark(core, instance, ob);
}

/* Likewise, but this node has neither value, so its prefix may never reach @instance. P39 */
void paxos_divergence_contradict(struct paxos_core *core, u8 from, u64 instance,
				 struct paxos_outbox *ob)
{
	raise_alarm(core, PAXOS_ALARM_DISAGREEMENT, from, instance, !core->divergence.marked, ob);
	mark(core, core->log.prefix, ob);
}

/* The vote is refused, so the logs need not differ. */
void paxos_divergence_equivocate(struct paxos_core *core, u8 from, u64 instance,
				 struct paxos_outbox *ob)
{
	struct paxos_divergence *d = &core->divergence;

	raise_alarm(core, PAXOS_ALARM_EQUIVOCATION, from, instance, !d->equivocated, ob);
	set_fault(core, &d->equivocated, true, ob);
}

/* Get the members whose hash has differed at the last comparison. */
u64 paxos_divergence_differing(const struct paxos_core *core)
{
	u64 members, differing = 0;

	for (members = core->members; members; members &= members - 1)
		if (core->peer[__ffs64(members)].comparison.differs)
			differing |= members & -members;
	return differing;
}

/* Get this node, and the members whose hash has matched at or above the mark. */
u64 paxos_divergence_matching(const struct paxos_core *core)
{
	u64 members, matching = paxos_core_self(core);

	for (members = core->members; members; members &= members - 1) {
		const struct paxos_peer *peer = &core->peer[__ffs64(members)];

		if (peer->heard && !peer->comparison.differs &&
		    peer->comparison.instance >= core->divergence.instance)
			matching |= members & -members;
	}
	return matching;
}

/*
 * Get the enum paxos_standing of a marked node. A voter that has lost its state counts for no log,
 * because it is only a copy of whichever member it has asked.
 */
u32 paxos_divergence_standing(const struct paxos_core *core)
{
	const unsigned int majority = core->membership.options.quorum.voters / 2 + 1;
	const u64 voters = paxos_core_voters_with_state(core);

	if (paxos_quorum_has(voters & paxos_divergence_matching(core), majority))
		return PAXOS_STANDING_CONFIRMED;
	if (paxos_quorum_has(voters & ~paxos_divergence_differing(core), majority))
		return PAXOS_STANDING_UNCONFIRMED;
	return PAXOS_STANDING_OUTVOTED;
}

/* Programs repeat a request after EAGAIN, so they outlast the wait for the next HELLOs. */
void paxos_divergence_refuse(const struct paxos_core *core, struct paxos_event *ev)
{
	if (paxos_divergence_standing(core) == PAXOS_STANDING_OUTVOTED)
		paxos_refuse(ev, -ENOTRECOVERABLE,
			     "the logs have diverged, and no majority of the voters has this node's log: see group health");
	else
		paxos_refuse(ev, -EAGAIN,
			     "the logs have diverged, and a majority of the voters has yet to confirm this node's log");
}

/* P21c: a new vote may strengthen the log that is served, but must not make another one win. */
bool paxos_divergence_admits(const struct paxos_core *core, u8 node)
{
	return !core->divergence.marked || (paxos_divergence_serves(core) &&
					    paxos_divergence_matching(core) & paxos_node_bit(node));
}

/* The next HELLO of a member that differs would set the mark again, but too late for a barrier. */
void paxos_divergence_clear(struct paxos_core *core, struct paxos_event *ev,
			    struct paxos_outbox *ob)
{
	const u64 differing = paxos_divergence_differing(core) & paxos_core_heard(core);
	struct paxos_divergence *d = &core->divergence;

	if (differing) {
		ev->node = (u8)(__ffs64(differing) + 1);
		return paxos_refuse(ev, -EBUSY, "a member that is up still has another log");
	}
	if (!paxos_divergence_serves(core))
		return paxos_refuse(ev, -EBUSY, "no majority of the voters has this node's log");
	d->instance = 0;
	set_fault(core, &d->marked, false, ob);
	set_fault(core, &d->copied, false, ob);
	set_fault(core, &d->equivocated, false, ob);
}
