// SPDX-License-Identifier: GPL-2.0
/* Finds out whether the group can decide values, and if not, why. */

#include "bootstrap.h"
#include "hold.h"
#include "state/submission.h"

#define WHY_COPIED \
	"this node has copied one of the diverged logs, so it does not vote until a winner is named"
#define WHY_AWAITS_MEMBERS \
	"the group has not started here: it waits for its members; a new group needs cluster join everywhere, or group init"

/*
 * Does a member use a later membership? If so, the voters may have changed, and this node cannot
 * tell from its own membership whether too many voters have lost their state.
 */
static bool is_outdated(const struct paxos_core *core)
{
	u64 members;

	for (members = core->members; members; members &= members - 1)
		if (core->peer[__ffs64(members)].version > core->membership.version)
			return true;
	return false;
}

/**
 * paxos_bootstrap_is_dead - did too many voters lose their state?
 * @core: the group
 *
 * P8: a voter that lost its state votes again only after a change of the membership. A group is
 * dead if it has too few voters left to decide that change. As long as the group has a leader,
 * quorum 2 is enough, because the leader already has its promises.
 *
 * Context: any, under the group's lock; O(voters).
 * Return: true if the group is dead as far as this node knows. The result may be wrong if the
 * remaining voters are enough for quorum 2 but not for quorum 1. The group may then still have a
 * leader that this node does not know of.
 */
bool paxos_bootstrap_is_dead(const struct paxos_core *core)
{
	const struct paxos_quorum *quorum = &core->membership.options.quorum;
	u64 voters;

	if (!paxos_core_has_identity(core) || is_outdated(core))
		return false;
	voters = paxos_core_voters_with_state(core);
	if (!paxos_quorum_has(voters, quorum->phase_2))
		return true;
	return !paxos_quorum_has(voters, quorum->phase_1) && !core->leader.ballot &&
	       !paxos_submission_find_relay(core);
}

/**
 * paxos_bootstrap_has_quorum - is a quorum of the voters up and able to vote?
 * @core: the group
 *
 * Context: any, under the group's lock; O(voters).
 * Return: true if the group can decide.
 */
bool paxos_bootstrap_has_quorum(const struct paxos_core *core)
{
	const struct paxos_membership *m = &core->membership;
	u64 up = 0;
	int i;

	for (i = 0; i < m->options.quorum.voters; i++) {
		const struct paxos_voter *voter = &m->voter[i];
		const struct paxos_peer *peer = &core->peer[voter->node - 1];

		if (voter->node == core->config.node ? core->state == PAXOS_STATE_VOTING :
		    paxos_core_hears(core, peer) && !peer->silenced &&
		    !memcmp(peer->identity, core->identity, PAXOS_ID_BYTES) &&
		    !memcmp(peer->incarnation, voter->incarnation, PAXOS_ID_BYTES))
			up |= paxos_node_bit(voter->node);
	}
	/* Quorum 1 is only needed without a leader, because a leader already has its promises. */
	return paxos_quorum_has(up, m->options.quorum.phase_2) &&
	       (paxos_quorum_has(up, m->options.quorum.phase_1) || core->leader.ballot ||
		paxos_submission_find_relay(core));
}

/**
 * paxos_bootstrap_why_never - get the reason why no value of this node can be decided any more
 * @core: the group
 *
 * Unlike paxos_bootstrap_why_not(), this function ignores conditions that may be temporary. For
 * example, voters that do not answer may come back. The function also gives no reason if the
 * remaining voters are enough for quorum 2 but not for quorum 1. A leader needs only quorum 2, and
 * the group may still have a leader whose heartbeats do not reach this node.
 *
 * Context: any, under the group's lock; O(members).
 * Return: a constant text, or NULL if the group may go on.
 */
const char *paxos_bootstrap_why_never(const struct paxos_core *core)
{
	if (core->removed)
		return PAXOS_WHY_REMOVED;
	if (paxos_core_has_identity(core) && !is_outdated(core) &&
	    !paxos_quorum_has(paxos_core_voters_with_state(core),
			      core->membership.options.quorum.phase_2))
		return PAXOS_WHY_DEAD;
	return NULL;
}

/* The members of a running group do not answer a node that they have not added yet. */
static bool is_new(const struct paxos_core *core)
{
	u64 members;

	for (members = core->members; members; members &= members - 1) {
		const struct paxos_peer *peer = &core->peer[__ffs64(members)];

		if (peer->role == PAXOS_ROLE_VOTER &&
		    (!peer->heard || !paxos_id_is_zero(peer->identity)))
			return false;
	}
	return true;
}

/* Returns the enum paxos_cause why this node may not propose, or 0 if it may. */
u32 paxos_bootstrap_cause(const struct paxos_core *core)
{
	static const u8 of_hold[] = {
		[PAXOS_HOLD_NONE] = PAXOS_CAUSE_STATE_LOST,
		[PAXOS_HOLD_STARTING] = PAXOS_CAUSE_RESTARTED,
		[PAXOS_HOLD_OLD] = PAXOS_CAUSE_JOURNAL_BAD,
		[PAXOS_HOLD_CLONED] = PAXOS_CAUSE_CLONED,
		[PAXOS_HOLD_FAILED] = PAXOS_CAUSE_JOURNAL_FAILED,
	};

	if (paxos_core_is_silenced(core))
		return of_hold[core->hold];
	if (core->successor && (core->hold || !paxos_bootstrap_has_quorum(core)))
		return PAXOS_CAUSE_SUPERSEDED;
	if (core->hold && paxos_hold_strangers(core))
		return PAXOS_CAUSE_OTHER_IDENTITY;
	if (paxos_bootstrap_is_dead(core))
		return PAXOS_CAUSE_MAJORITY_LOST;
	if (core->removed)
		return PAXOS_CAUSE_REMOVED;
	switch (core->state) {
	case PAXOS_STATE_VOTING:
		return 0;
	case PAXOS_STATE_CONFIGURED:
	case PAXOS_STATE_ADOPTED:
		return PAXOS_CAUSE_NOT_STARTED;
	case PAXOS_STATE_LEARNING:
		return PAXOS_CAUSE_LEARNER;
	default:
		return of_hold[core->hold];
	}
}

/**
 * paxos_bootstrap_why_not - get the reason why this node may not propose
 * @core: the group
 *
 * Return: a constant text, or NULL if this node may propose.
 */
const char *paxos_bootstrap_why_not(const struct paxos_core *core)
{
	switch (paxos_bootstrap_cause(core)) {
	case 0:
		return NULL;
	case PAXOS_CAUSE_SUPERSEDED:
		return PAXOS_WHY_SUCCESSOR;
	case PAXOS_CAUSE_OTHER_IDENTITY:
		return "members have another identity: this journal may be from an earlier group";
	case PAXOS_CAUSE_MAJORITY_LOST:
		return PAXOS_WHY_DEAD;
	case PAXOS_CAUSE_REMOVED:
		return PAXOS_WHY_REMOVED;
	case PAXOS_CAUSE_NOT_STARTED:
		if (core->state == PAXOS_STATE_ADOPTED)
			return "not every voter is known to have adopted the group's identity";
		if (is_new(core))
			return "the group has not started: run group init on one node";
		return WHY_AWAITS_MEMBERS;
	case PAXOS_CAUSE_LEARNER:
		return "this node is a learner, so its values need a leader";
	case PAXOS_CAUSE_STATE_LOST:
		if (core->divergence.copied)
			return WHY_COPIED;
		return "this node lost its state, so it only learns until it gets its vote back";
	default:
		return paxos_hold_why(core);
	}
}
