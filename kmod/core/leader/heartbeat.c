// SPDX-License-Identifier: GPL-2.0
/* Receives the heartbeats of other nodes, and the answers to this node's own heartbeats. P38 */

#include "follow.h"
#include "heartbeat.h"
#include "leader.h"
#include "quiesce.h"
#include "replica/learner.h"
#include "replica/plausible.h"
#include "stall.h"
#include "survey.h"
#include "transport/flow.h"
#include "transport/retry.h"
#include "types/ballot.h"

static void answer_heartbeat(struct paxos_core *core, u8 from, const struct paxos_msg *msg,
			     struct paxos_outbox *ob)
{
	struct paxos_out *out;

	if (core->state != PAXOS_STATE_VOTING)
		return;
	out = paxos_outbox_message(ob, PAXOS_WIRE_HEARTBEAT, paxos_node_bit(from));
	if (!out)
		return;
	out->msg.heartbeat.ballot = msg->heartbeat.ballot;
	out->msg.heartbeat.number = msg->heartbeat.number;
	out->msg.heartbeat.promised = core->highest_promised;
	out->msg.heartbeat.prefix = core->log.prefix;
	out->msg.heartbeat.answer = true;
	out->msg.heartbeat.full = paxos_log_is_nearly_full(&core->log);
	out->msg.heartbeat.flush = max_t(u32, paxos_flush_us(core), core->volatile_store);
	if (paxos_ballot_outbids(core->highest_promised, msg->heartbeat.ballot))
		return;
	out->msg.heartbeat.epoch_id = core->epoch_id;
	paxos_quiesce_answered(core, msg->heartbeat.ballot);
}

static enum paxos_reason heartbeat_receive_answer(struct paxos_core *core, u8 from,
						  const struct paxos_msg *msg,
						  struct paxos_outbox *ob)
{
	struct paxos_grant *g = &core->grant;
	int i = paxos_membership_index(&core->membership, from);
	u64 heard = paxos_core_self(core);
	int k;

	if (!paxos_core_leads(core, msg->heartbeat.ballot) || i < 0 ||
	    msg->heartbeat.number > g->heartbeat.number)
		return PAXOS_REASON_STALE;
	if (paxos_ballot_outbids(msg->heartbeat.promised, g->ballot)) {
		if (!paxos_claim_ballot(core, from, msg->heartbeat.promised, ob))
			return PAXOS_REASON_LEAP;
		paxos_leader_end(core, PAXOS_GRANT_OUTBID, msg->heartbeat.promised, ob);
		return PAXOS_REASON_OK;
	}
	if (msg->heartbeat.number <= g->heartbeat.answered[i])
		return PAXOS_REASON_DUPLICATE;
	paxos_survey_heartbeat(core, from, msg->heartbeat.number - g->heartbeat.answered[i] > 1);
	g->heartbeat.answered[i] = msg->heartbeat.number;
	g->heartbeat.answered_at[i] = max(core->now, 1ULL);
	g->quiesce.epochs[i] = msg->heartbeat.epoch_id;
	g->streams.non_voting &= ~paxos_node_bit(from);
	paxos_flow_answered(core, from, PAXOS_WIRE_HEARTBEAT, msg->heartbeat.number);
	paxos_core_peer(core, from)->flush_us = msg->heartbeat.flush;
	paxos_stall_answered(core, from, msg->heartbeat.full);
	for (k = 0; k < core->membership.options.quorum.voters; k++)
		if (g->heartbeat.answered[k] >= msg->heartbeat.number)
			heard |= paxos_node_bit(core->membership.voter[k].node);
	if (paxos_quorum_has(heard, core->membership.options.quorum.phase_2)) {
		g->heartbeat.quorum_at = core->now;
		g->heartbeat.first_answer_ms = 0;
	}
	return PAXOS_REASON_OK;
}

/**
 * paxos_heartbeat_receive - receive HEARTBEAT: the heartbeat of a leader, or a voter's answer
 * @core: the group
 * @from: the member that sent it
 * @msg: the message
 * @ob: the outbox
 *
 * Two nodes may both think that they lead. This node follows the one with the higher ballot. A
 * heartbeat does not ask for a promise or a vote. It shows that the leader is up, and tells this
 * node which instances are decided.
 *
 * Context: any, under the group's lock; O(instances announced as decided), at most the window.
 * Return: PAXOS_REASON_OK, or why it was dropped.
 */
enum paxos_reason paxos_heartbeat_receive(struct paxos_core *core, u8 from,
					  const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	struct paxos_leader *l = &core->leader;
	const u64 ballot = msg->heartbeat.ballot;
	/*
	 * P39: this node normally drops a heartbeat that is older than the previous one. So after
	 * one falsely high ballot or number, it would drop the real heartbeats, and the other nodes
	 * would see no reason for an election. To prevent that, accept any heartbeat if this node
	 * follows no leader and has accepted no heartbeat for PAXOS_SILENT_MS.
	 */
	const bool lost = !l->ballot && core->now - l->heard_at >= PAXOS_SILENT_MS;
	bool plausible;

	if (msg->heartbeat.answer) {
		/* If the voter knows decisions that this leader lacks, the leader asks for them. */
		paxos_learner_prefix_seen(core, from, msg->heartbeat.prefix);
		return heartbeat_receive_answer(core, from, msg, ob);
	}
	if (paxos_ballot_node(ballot) != from)
		return PAXOS_REASON_NOT_OWNER;
	plausible = paxos_claim_ballot(core, from, ballot, ob);
	paxos_learner_leader_prefix(core, from, msg);
	if (msg->heartbeat.decided.ballot)
		paxos_learner_decided(core, from, &msg->heartbeat.decided, ob);
	if (!plausible)
		return PAXOS_REASON_LEAP;
	/* Answer even a leader that is outbid, because the answer tells it the higher ballot. */
	answer_heartbeat(core, from, msg, ob);
	/*
	 * A quorum has promised the ballot of the last leader. A leader with a lower ballot can get
	 * no new value decided, so ignore that leader.
	 */
	if (!lost && (paxos_ballot_outbids(l->last_ballot, ballot) ||
		      (ballot == l->last_ballot && msg->heartbeat.number <= l->number)))
		return PAXOS_REASON_STALE;
	if (paxos_ballot_outbids(ballot, core->grant.ballot) && core->grant.ballot)
		paxos_leader_end(core, PAXOS_GRANT_OUTBID, ballot, ob);
	if (!msg->heartbeat.resign) {
		paxos_follow_leader(core, ballot, msg->heartbeat.number,
				    msg->heartbeat.epoch_id, ob);
		return PAXOS_REASON_OK;
	}
	l->last_ballot = ballot;
	l->number = msg->heartbeat.number;
	if (l->ballot)
		paxos_follow_none(core, msg->heartbeat.successor, ob);
	return PAXOS_REASON_OK;
}
