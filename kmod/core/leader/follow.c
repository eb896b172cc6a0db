// SPDX-License-Identifier: GPL-2.0
/* Following: which leader this node follows, and when it stops following that leader. P38 */

#include "follow.h"
#include "quiesce.h"
#include "survey.h"
#include "types/ballot.h"

/*
 * Tell userspace which leader this node follows. Also send the members a HELLO that names this
 * leader. A member that has no leader uses these HELLOs to find out whether a quorum has no leader
 * either.
 */
static void tell_leader(struct paxos_core *core, u64 ballot, u8 successor, struct paxos_outbox *ob)
{
	struct paxos_note *note = paxos_outbox_note(ob, PAXOS_NOTE_LEADER);

	core->leader.ballot = ballot;
	core->leader.announced = 0;
	paxos_core_send_hello(core, paxos_core_members(core), false, ob);
	if (!note)
		return;
	note->node = ballot ? (u8)paxos_ballot_node(ballot) : 0;
	note->ballot = ballot;
	note->successor = successor;
	note->expected = paxos_survey_take_expected(core, successor);
	note->trip = paxos_survey_longest_trip(core);
}

/**
 * paxos_follow_leader - record a heartbeat, and follow the leader that sent it
 * @core: the group
 * @ballot: the leader's ballot
 * @number: number of the heartbeat
 * @epoch_id: epoch id of the leader's node, 0 = none
 * @ob: the outbox
 *
 * Context: any, under the group's lock.
 */
void paxos_follow_leader(struct paxos_core *core, u64 ballot, u64 number, u64 epoch_id,
			 struct paxos_outbox *ob)
{
	struct paxos_leader *l = &core->leader;

	if (l->ballot != ballot)
		tell_leader(core, ballot, 0, ob);
	l->last_ballot = ballot;
	l->number = number;
	l->epoch_id = epoch_id;
	l->heard_at = core->now;
	paxos_follow_restart_timeout(core);
}

/**
 * paxos_follow_none - follow no leader any more
 * @core: the group
 * @successor: the voter that should lead next, 0 = any
 * @ob: the outbox
 *
 * Context: any, under the group's lock.
 */
void paxos_follow_none(struct paxos_core *core, u8 successor, struct paxos_outbox *ob)
{
	tell_leader(core, 0, successor, ob);
}

/**
 * paxos_follow_restart_timeout - restart the election timeout
 * @core: the group
 *
 * All followers wait equally long, because an election needs a quorum without a leader. Random
 * timeouts would make it wait for the longest. The candidates keep apart by themselves.
 *
 * Context: any, under the group's lock.
 */
void paxos_follow_restart_timeout(struct paxos_core *core)
{
	core->leader.deadline = core->now + paxos_core_patience(core);
}

/**
 * paxos_follow_tick - stop following a leader that was silent for the election timeout
 * @core: the group, which this node does not lead
 * @heard: status of the other nodes according to their LIVENESS messages, indexed by node id - 1;
 *	may be NULL
 * @ob: the outbox
 *
 * Context: any, under the group's lock.
 */
void paxos_follow_tick(struct paxos_core *core, const struct paxos_node_status *heard,
		       struct paxos_outbox *ob)
{
	struct paxos_leader *l = &core->leader;

	if (!l->ballot || core->now < l->deadline)
		return;
	if (heard)
		paxos_quiesce_extend_leader(core, heard);
	if (core->now < l->deadline)
		return;
	/*
	 * If our own timer ran late we may just have missed heartbeats, so restart the timeout
	 * instead of dropping the leader.
	 */
	if (core->now - l->deadline > core->config.timeout_min / 2)
		paxos_follow_restart_timeout(core);
	else
		paxos_follow_none(core, 0, ob);
}
