// SPDX-License-Identifier: GPL-2.0
/*
 * Recovery: if too many voters have lost their state for good, the group can decide nothing. An
 * operator then makes a new group out of the log of one node. That node becomes the only voter. It
 * keeps all values that it knew to be decided, and it also keeps its votes in undecided instances.
 * The next leader proposes the values of those votes again.
 *
 * The lost voters may have decided further instances that this node does not know of. So the new
 * group gets another identity. And the instance numbers that programs see jump ahead, so that the
 * new group does not reuse a number of the old group.
 */
#include "bootstrap.h"
#include "change.h"
#include "hold.h"
#include "recover.h"
#include "replica/learner.h"
#include "types/quorum.h"

/* Unless the request names a number, the instances continue at a multiple of JUMP. */
#define JUMP		BIT_ULL(32)

/* Programs that store numbers as doubles lose precision from here on. */
#define NEXT_LIMIT	BIT_ULL(53)

/*
 * Find a member that is up and has a longer log than this node. A log is longer if its decided
 * prefix is higher. If the prefixes are equal, the longer log is the one that has a slot for a
 * higher instance. Returns 0 if there is no such member. Length must not decide between logs that
 * have diverged.
 */
static u8 find_longer(const struct paxos_core *core)
{
	const u64 own = max(core->log.top, core->log.prefix);
	u64 members;

	for (members = core->members; members; members &= members - 1) {
		const u8 node = (u8)(__ffs64(members) + 1);
		const struct paxos_peer *peer = &core->peer[node - 1];

		if (paxos_core_hears(core, peer) && !peer->comparison.differs &&
		    !memcmp(peer->identity, core->identity, PAXOS_ID_BYTES) &&
		    (peer->prefix > core->log.prefix ||
		     (peer->prefix == core->log.prefix && peer->prefix + peer->above > own)))
			return node;
	}
	return 0;
}

/* Get the highest instance that this node or any member is known to have used. */
static u64 highest_named(const struct paxos_core *core)
{
	const u64 highest = max(core->log.top, max(core->catchup.target, core->highest_named));

	/*
	 * A faulty member may report any number. Limit the result, so that later jumps cannot
	 * overflow.
	 */
	return min(highest, BIT_ULL(60));
}

/*
 * Before a recovery, this node must know which members are up. So the first call sends a HELLO to
 * all members, and the function returns false until they have had time to answer. Without this
 * wait, a member whose link has just come back would count as down, and a member that has just
 * failed would count as up.
 */
static bool has_asked(struct paxos_core *core, struct paxos_outbox *ob)
{
	const u64 since = core->now - core->recovers_at;

	if (core->recovers_at && since < PAXOS_SILENT_MS)
		return false;
	/* The answers are valid for only one attempt to recover, and only for a short time. */
	if (core->recovers_at && since < 3 * PAXOS_SILENT_MS) {
		core->recovers_at = 0;
		return true;
	}
	core->recovers_at = max(core->now, 1ULL);
	paxos_bootstrap_ask_members(core, ob);
	return false;
}

/*
 * Make the new group, in which this node is the only voter. The old voters stay members, so that
 * this node can tell them of the recovery.
 */
static void make_group(struct paxos_core *core, u64 number, struct paxos_outbox *ob)
{
	struct paxos_descent *descent = &core->descent;
	struct paxos_membership *next = &core->next;

	descent->jump[descent->jumps].last = core->log.prefix;
	descent->jump[descent->jumps].next = number;
	/* Pairs with paxos_descent_number(). */
	smp_store_release(&descent->jumps, (u8)(descent->jumps + 1));
	memset(next->voter, 0, sizeof(next->voter));
	next->options = core->membership.options;
	next->options.voters = paxos_core_self(core);
	paxos_quorum_default(&next->options.quorum, 1);
	next->version = paxos_descent_version(descent);
	next->voter[0].node = core->config.node;
	memcpy(next->voter[0].incarnation, core->config.incarnation, PAXOS_ID_BYTES);
	core->leaving = 0;
	/* Do not vote until the new group is durable in the journal. */
	core->hold = core->volatile_store ? PAXOS_HOLD_NONE : PAXOS_HOLD_STARTING;
	paxos_change_switch(core, ob);
	paxos_change_release(core->kept);
	core->first = core->membership;
	paxos_membership_identity(&core->first, core->config.group, descent, core->identity);
	core->catchup.target = core->log.prefix;
	core->highest_named = 0;
	core->successor = 0;
	paxos_bootstrap_reset_peers(core);
	core->hello_at = core->now;
}

/**
 * paxos_recover - run the command "group recover"
 * @core: the group
 * @ev: PAXOS_EVENT_RECOVER; its @recovered is set
 * @ob: the outbox
 *
 * The first request only sends a HELLO to the members, to find out which of them are up. This
 * request and the following ones fail with -EAGAIN until the members have had time to answer.
 *
 * Context: any, under the group's lock; O(members).
 */
void paxos_recover(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob)
{
	const u64 highest = highest_named(core), next = ev->recovered.next;
	/*
	 * The lost voters may have used instances above the highest known instance, but only within
	 * one window of it.
	 */
	const u64 used = max(paxos_descent_number(&core->descent, highest + core->log.window),
			     core->successor_next);

	if (!paxos_core_has_identity(core) || core->state == PAXOS_STATE_ADOPTED)
		return paxos_refuse(ev, -EPERM, "the group has not started, so there is no log to keep");
	/*
	 * If this node was removed, the members no longer answer it. They then seem to be down,
	 * although the group goes on. A recovery here would make a second live group.
	 */
	if (core->removed)
		return paxos_refuse(ev, -EPERM, PAXOS_WHY_REMOVED);
	/* The journal cannot store the new group. A volatile clone may hold the only log. */
	if (core->hold >= PAXOS_HOLD_CLONED && !core->volatile_store)
		return paxos_refuse(ev, -EPERM, paxos_hold_why(core));
	/*
	 * The journal must contain the whole decided prefix. Otherwise a crash would lose
	 * instances of the old group, and the new group would decide them a second time.
	 */
	if (!core->volatile_store && core->saved < core->log.prefix)
		return paxos_refuse(ev, -EAGAIN, "the journal lacks the last instances: try again");
	if (next && (next <= used || next >= NEXT_LIMIT))
		return paxos_refuse(ev, -ERANGE,
				    "the jump must be above all old instances, and below 2^53");
	if (!has_asked(core, ob))
		return paxos_refuse(ev, -EAGAIN, "the members may still answer: try again");
	if (paxos_bootstrap_has_quorum(core))
		return paxos_refuse(ev, -EBUSY, "a quorum of the voters is up: the group can go on");
	if (core->successor && paxos_core_hears(core, &core->peer[core->successor - 1])) {
		ev->node = core->successor;
		return paxos_refuse(ev, -EBUSY,
				    "a member that is up has recovered the group: delete it here and add it again");
	}
	ev->node = find_longer(core);
	if (ev->node)
		return paxos_refuse(ev, -EBUSY, "a member has a longer log: recover the group there");
	if (core->descent.jumps == PAXOS_WIRE_JUMPS)
		return paxos_refuse(ev, -E2BIG,
				    "the group was recovered too often: restore it from a backup");
	ev->recovered.prefix = paxos_descent_number(&core->descent, core->log.prefix);
	ev->recovered.highest = paxos_descent_number(&core->descent, highest);
	make_group(core, next ? : (used / JUMP + 1) * JUMP, ob);
}

/**
 * paxos_recover_entry - add the next entry of a backup to the log
 * @core: the group
 * @ev: PAXOS_EVENT_RESTORE
 * @ob: the outbox
 *
 * Only the program says that the value is chosen, so no node of a running group may believe it.
 *
 * Context: any, under the group's lock; O(1).
 */
void paxos_recover_entry(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob)
{
	const struct paxos_slot *last = paxos_log_find(&core->log, core->log.prefix);
	struct paxos_value *value = ev->restore.value;
	const u64 instance = core->log.prefix + 1;
	enum paxos_reason reason;
	struct paxos_slot *slot;

	if (!paxos_core_has_identity(core) || core->answered ||
	    paxos_membership_names(&core->membership, core->config.node, core->config.incarnation))
		return paxos_refuse(ev, -EPERM, "only a new node without contact can take a backup");
	/* The members would drop such an entry. */
	if (value->kind == PAXOS_KIND_MEMBERSHIP ? value->length > PAXOS_INLINE_MAX :
	    (value->kind == PAXOS_KIND_NO_OP || value->kind == PAXOS_KIND_CLOSE) && value->length)
		return paxos_refuse(ev, -EMSGSIZE, "the value is too long for its kind");
	if (ev->restore.number != paxos_descent_number(&core->descent, instance)) {
		ev->instance = instance;
		return paxos_refuse(ev, -ERANGE, "the log continues elsewhere");
	}
	slot = paxos_log_slot(&core->log, instance, &reason);
	if (!slot && reason == PAXOS_REASON_POOL_EMPTY)
		return paxos_refuse(ev, -EAGAIN, "no free memory: try again");
	if (!slot)
		return paxos_refuse(ev, -ENOSPC, "the log is full: raise its log-size");
	/* A leader's no-ops share one value, and might not fit as copies. */
	if (last && last->chosen && paxos_vid_equal(&last->chosen->id, &value->id))
		value = last->chosen;
	paxos_learner_chosen(core, slot, value, ob);
	/* The backup may remove an earlier node with this id. That must not prevent a recovery. */
	core->leaving &= ~paxos_core_self(core);
}
