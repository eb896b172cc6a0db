// SPDX-License-Identifier: GPL-2.0
/*
 * A hold keeps a node from voting while the node cannot rely on its journal or its memory.
 *
 * A node cannot tell from its journal alone whether the journal is an old copy. So each node
 * reports the number of its last batch in its HELLOs, and the members remember the highest number
 * that the node has reported. After a start, the node asks the members for that number, and
 * compares the number with the last batch in its journal. P33b
 */

#include "change.h"
#include "hold.h"
#include "leader/quiesce.h"

#define WHY_OLD_VOTES								\
	"this node has voted with an old copy of its journal, so values may be lost: "	\
	"compare the logs of all hosts before you replace it"

#define WHY_OLD_DIVERGED							\
	"the journal is an old copy, and the logs have diverged: "		\
	"choose the log to keep before you replace it"

/**
 * paxos_hold_begin - stop voting and leading until an operator steps in
 * @core: the group
 * @hold: the reason, an enum paxos_hold above PAXOS_HOLD_STARTING
 * @witness: member that has seen a batch which this node's journal lacks, 0 = the hold has another
 *	reason
 * @ob: the outbox
 *
 * If answers are still waiting for the journal, this node never sends them. The node goes on
 * learning. P31
 *
 * Context: any, under the group's lock.
 */
void paxos_hold_begin(struct paxos_core *core, u8 hold, u8 witness, struct paxos_outbox *ob)
{
	if (core->hold >= hold)
		return;
	core->hold = hold;
	core->old_votes = hold == PAXOS_HOLD_OLD && core->state == PAXOS_STATE_VOTING;
	paxos_change_end_ballots(core, PAXOS_GRANT_NON_VOTING, PAXOS_REFUSAL_NON_VOTING, ob);
	paxos_quiesce_member_changed(core);
	if (core->state == PAXOS_STATE_VOTING)
		core->state = PAXOS_STATE_NON_VOTING;
	/*
	 * Make the journal write a batch. If the journal is an old copy, that batch marks the
	 * journal as old. The mark must be on the disk, because the witness may be down when this
	 * node starts the next time.
	 */
	paxos_core_await(core);
	core->hello_at = core->now;
	paxos_outbox_note(ob, PAXOS_NOTE_STATE);
	paxos_core_alarm(core, hold == PAXOS_HOLD_OLD ? PAXOS_ALARM_JOURNAL_OLD :
			 PAXOS_ALARM_JOURNAL_FAILED, witness, 0, ob);
}

/**
 * paxos_hold_seen - get the highest batch number that the sender of a message has reported
 * @core: the group
 * @header: header of the message
 *
 * Return: number of the batch, 0 = none.
 */
u64 paxos_hold_seen(const struct paxos_core *core, const struct paxos_header *header)
{
	const struct paxos_seen *seen = &core->seen[header->sender - 1];

	return memcmp(seen->incarnation, header->incarnation, PAXOS_ID_BYTES) ? 0 : seen->batch;
}

static void record_batch(struct paxos_core *core, const struct paxos_header *header, u64 batch)
{
	struct paxos_seen *seen = &core->seen[header->sender - 1];
	const u64 before = paxos_hold_seen(core, header);

	/*
	 * This node stores one batch number for each member. The member may now run with a new
	 * incarnation, although the membership still contains the member's old incarnation. In that
	 * case, keep the number of the old incarnation, because the member may start again with its
	 * old journal and ask for that number.
	 */
	if (batch <= before ||
	    (!before && paxos_membership_names(&core->membership, header->sender,
					       seen->incarnation)))
		return;
	memcpy(seen->incarnation, header->incarnation, PAXOS_ID_BYTES);
	seen->batch = batch;
	core->seen_nodes = max(core->seen_nodes, header->sender);
	core->sightings++;
}

/*
 * Is this node's group a recovered one, and does the sender have another identity? An operator may
 * recover a group from an old journal. That is intended, so a member of the old group must not put
 * this node on hold, even if the member has seen later batches.
 */
static bool is_recovered_since(const struct paxos_core *core, const struct paxos_header *header)
{
	return core->descent.jumps && memcmp(header->identity, core->identity, PAXOS_ID_BYTES);
}

/**
 * paxos_hold_hello - compare a HELLO's batch numbers with the numbers that this node knows
 * @core: the group
 * @header: header of the HELLO; the caller has checked that the HELLO is new
 * @msg: the HELLO
 * @answers: true = the HELLO answers one of the HELLOs that this node has sent after its start
 * @ob: the outbox
 *
 * An answer contains the highest batch number that the member has seen from this node. If that
 * number is above this node's own batch number, this node's journal is an old copy.
 *
 * This node may have written more batches after its start, and these batches could hide that the
 * journal is an old copy. So the node compares a member's first answer with the last batch that the
 * journal had at the start, and not with the latest batch.
 *
 * If the first answer contained the number of a batch that was written after the start, a good
 * journal would look like an old copy. To prevent that, each HELLO lists the members that its
 * sender has heard. A member records the batch number of a HELLO only if the list names that
 * member. After a start, this node puts a member on the list only when that member's first answer
 * has arrived.
 *
 * Context: any, under the group's lock; O(members).
 */
void paxos_hold_hello(struct paxos_core *core, const struct paxos_header *header,
		      const struct paxos_msg *msg, bool answers, struct paxos_outbox *ob)
{
	const u64 member = paxos_node_bit(header->sender);
	const u64 own = core->answered & member ? core->batch : core->restored;

	if (msg->hello.hears & paxos_core_self(core))
		record_batch(core, header, msg->hello.batch);
	if (answers)
		core->answered |= member;
	if (answers && !core->volatile_store && msg->hello.seen > own &&
	    !is_recovered_since(core, header))
		paxos_hold_begin(core, PAXOS_HOLD_OLD, header->sender, ob);
	paxos_hold_check(core, ob);
}

/* Take the batch number of an ACCEPTED. Its sender has heard this node, see paxos_hold_report(). */
void paxos_hold_accepted(struct paxos_core *core, const struct paxos_header *header, u64 batch)
{
	if (paxos_peer_is_proved(paxos_core_peer(core, header->sender), header))
		record_batch(core, header, batch);
}

/**
 * paxos_hold_report - tell the members that get an answer in this step a new batch number
 * @core: the group
 * @ob: the outbox, which has the answers that waited for the batch
 *
 * An ACCEPTED carries the number if a HELLO would list its receivers as heard; see
 * paxos_hold_hello(). Otherwise a HELLO follows. The other members get a HELLO soon.
 *
 * Context: any, under the group's lock; O(members + messages).
 */
void paxos_hold_report(struct paxos_core *core, struct paxos_outbox *ob)
{
	const u64 able = paxos_core_heard(core);
	struct paxos_out *out;
	u64 untold = 0;

	for (out = ob->out; out < ob->out + ob->n_out; out++) {
		const u64 to = out->to & core->members;

		if (out->msg.type != PAXOS_WIRE_ACCEPTED || !to || to & ~able ||
		    out->size + sizeof(core->batch) > out->limit) {
			untold |= to;
			continue;
		}
		out->msg.accepted.batch = core->batch;
		out->size += sizeof(core->batch);
	}
	paxos_core_send_hello(core, untold, false, ob);
	paxos_core_report(core, PAXOS_HELLO_SOON_MS);
}

/**
 * paxos_hold_strangers - get the members that have another identity than this node
 * @core: the group
 *
 * Context: any, under the group's lock; O(members).
 * Return: these members, bit node - 1 for each.
 */
u64 paxos_hold_strangers(const struct paxos_core *core)
{
	static const u8 none[PAXOS_ID_BYTES];
	u64 members, strangers = 0;

	for (members = paxos_core_has_identity(core) ? core->members : 0; members;
	     members &= members - 1) {
		const u8 *identity = core->peer[__ffs64(members)].identity;

		if (memcmp(identity, none, PAXOS_ID_BYTES) &&
		    memcmp(identity, core->identity, PAXOS_ID_BYTES))
			strangers |= members & -members;
	}
	return strangers;
}

/*
 * Get the voters that still have their memory and have answered this node after its start. Leave
 * out members that are silenced or have another identity. The result may include this node.
 */
static u64 find_witnesses(const struct paxos_core *core)
{
	const struct paxos_membership *m = &core->membership;
	u64 voters = 0;
	int i;

	for (i = 0; i < m->options.quorum.voters; i++) {
		const struct paxos_voter *voter = &m->voter[i];
		const struct paxos_peer *peer = &core->peer[voter->node - 1];
		const bool self = voter->node == core->config.node;

		if ((self || (peer->heard && !peer->silenced)) &&
		    !memcmp(self ? core->config.incarnation : peer->incarnation, voter->incarnation,
			    PAXOS_ID_BYTES))
			voters |= paxos_node_bit(voter->node);
	}
	return voters & ~paxos_hold_strangers(core);
}

/**
 * paxos_hold_check - let a starting node vote when a quorum has answered it
 * @core: the group
 * @ob: the outbox
 *
 * Once a quorum has answered, wait up to one more election timeout for the remaining voters,
 * because one of them may be the only voter that has seen this node's last batch.
 *
 * If an operator has recovered the group on another node, this node stays on hold, because the old
 * group must not come back.
 *
 * Context: any, under the group's lock; O(members).
 */
void paxos_hold_check(struct paxos_core *core, struct paxos_outbox *ob)
{
	const struct paxos_options *o = &core->membership.options;
	u64 witnesses;

	if (core->hold != PAXOS_HOLD_STARTING || !paxos_core_has_identity(core) ||
	    core->awaited > core->durable || core->successor)
		return;
	witnesses = find_witnesses(core);
	if (!paxos_quorum_has(witnesses, max(o->quorum.phase_1, o->quorum.phase_2)))
		return;
	if (!core->hold_until)
		core->hold_until = core->now + core->config.timeout_max;
	if (witnesses != o->voters && core->now < core->hold_until)
		return;
	core->hold = PAXOS_HOLD_NONE;
	if (core->state == PAXOS_STATE_NON_VOTING && witnesses & paxos_core_self(core))
		core->state = PAXOS_STATE_VOTING;
	core->hello_at = core->now;
	paxos_outbox_note(ob, PAXOS_NOTE_STATE);
}

/**
 * paxos_hold_why - get the reason why this node is on hold
 * @core: the group, which is on hold
 *
 * Return: a constant text.
 */
const char *paxos_hold_why(const struct paxos_core *core)
{
	static const char * const why[] = {
		[PAXOS_HOLD_STARTING] =
		"this node has restarted, and votes once a quorum of the voters has answered",
		[PAXOS_HOLD_OLD] =
		"the journal is an old copy, because a member has seen later writes: replace it by a new one",
		[PAXOS_HOLD_CLONED] =
		"this machine was cloned or restored while it ran: stop the group and start it again",
		[PAXOS_HOLD_FAILED] =
		"a write to the journal has failed: fix the cause that dmesg names, then stop the group and start it again",
	};

	if (core->volatile_store && core->hold == PAXOS_HOLD_CLONED)
		return "this machine was cloned or restored: delete the group and add it again";
	if (paxos_core_has_old_votes(core))
		return WHY_OLD_VOTES;
	if (core->hold == PAXOS_HOLD_OLD && core->divergence.marked)
		return WHY_OLD_DIVERGED;
	return why[core->hold];
}
