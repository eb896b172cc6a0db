// SPDX-License-Identifier: GPL-2.0
/*
 * Exchanges HELLOs with the members.
 *
 * A HELLO that carries a nonce is a question. The answer is a HELLO that echoes the nonce. The echo
 * proves that the answer is new and not a replay.
 */

#include "bootstrap.h"
#include "change.h"
#include "encryption.h"
#include "features.h"
#include "hold.h"
#include "leader/quiesce.h"
#include "replica/learner.h"
#include "replica/plausible.h"
#include "replica/rekey.h"
#include "state/divergence.h"
#include "transport/flow.h"
#include "transport/loss.h"

/**
 * paxos_bootstrap_ask_members - ask every member which leader it follows
 * @core: the group
 * @ob: the outbox
 *
 * During the next second, each answer causes a note for programs, even if the member reports
 * nothing new. An answer also shows that datagrams pass in both directions, and measures the path
 * to a member that may soon lead.
 */
void paxos_bootstrap_ask_members(struct paxos_core *core, struct paxos_outbox *ob)
{
	core->asked_at = core->now;
	if (paxos_core_send_hello(core, core->members, true, ob))
		paxos_flow_asked(core, core->members);
}

/* Handle a HELLO from a member that has this node's identity. */
static void hello_same(struct paxos_core *core, u8 from, const struct paxos_msg *msg,
		       const struct paxos_header *header, struct paxos_outbox *ob)
{
	bool votes = paxos_membership_names(&core->membership, from, header->incarnation);

	paxos_claim_hello(core, from, msg->hello.highest, ob);
	/* A leader that has stopped sends no more values, and its last messages may be lost. */
	if (from == paxos_ballot_node(core->leader.ballot) && !msg->hello.follows)
		core->leader.fed_until = min(core->leader.fed_until, core->now);
	paxos_learner_prefix_seen(core, from, msg->hello.prefix);
	core->highest_named = max(core->highest_named, msg->hello.prefix + msg->hello.above);
	paxos_divergence_hello(core, from, msg->hello.prefix, msg->hello.hash, ob);
	if (core->state == PAXOS_STATE_ADOPTED) {
		/*
		 * A voter begins to vote only after all voters have adopted the identity. So if the
		 * member votes, this node may vote, too.
		 */
		if (votes && msg->hello.state == PAXOS_STATE_VOTING)
			paxos_bootstrap_set_state(core, PAXOS_STATE_VOTING, ob);
		else
			paxos_bootstrap_vote_if_adopted(core, ob);
	} else if (votes && msg->hello.state == PAXOS_STATE_ADOPTED) {
		paxos_bootstrap_send_init(core, paxos_node_bit(from), ob);
	}
}

/*
 * Handle a HELLO from a member that has no identity. Answer with INIT, except in these cases:
 *
 * - The group is dead. If the member adopted the dead group's identity, a new init would fail.
 * - The group has no quorum, and another node has recovered a new group from it. The member should
 *   join the new group.
 * - Not all voters have adopted the identity yet, and the member is not one of the voters.
 */
static void hello_none(struct paxos_core *core, u8 from, const struct paxos_header *header,
		       struct paxos_outbox *ob)
{
	if (paxos_bootstrap_is_dead(core) ||
	    (core->successor && !paxos_bootstrap_has_quorum(core)))
		return;
	if (core->state != PAXOS_STATE_ADOPTED ||
	    paxos_membership_names(&core->membership, from, header->incarnation))
		paxos_bootstrap_send_init(core, paxos_node_bit(from), ob);
}

/*
 * Called when a member's answer to a question shows that the member has a different incarnation. If
 * two incarnations keep taking turns, two hosts use the same node id. Delayed datagrams can also
 * make an old incarnation reappear, but only shortly after a restart. So raise the alarm only if
 * the turns go on for some time.
 */
static void incarnation_changed(struct paxos_core *core, u8 from,
				const u8 incarnation[PAXOS_ID_BYTES], struct paxos_outbox *ob)
{
	struct paxos_peer *peer = paxos_core_peer(core, from);
	const u64 since = core->now - peer->changed_at;

	if (memcmp(peer->before, incarnation, PAXOS_ID_BYTES) || since >= PAXOS_SILENT_MS)
		peer->twins = 0;
	else if (since >= PAXOS_HELLO_MS / 4 && peer->twins < PAXOS_TWINS &&
		 ++peer->twins == PAXOS_TWINS)
		paxos_core_alarm(core, PAXOS_ALARM_TWINS, from, 0, ob);
	memcpy(peer->before, peer->incarnation, PAXOS_ID_BYTES);
	memcpy(peer->incarnation, incarnation, PAXOS_ID_BYTES);
	peer->changed_at = core->now;
}

/*
 * Record what a member reports in its HELLO. @same is true if the member has this node's identity.
 */
static void record_hello(struct paxos_core *core, const struct paxos_msg *msg,
			 const struct paxos_header *header, bool same)
{
	struct paxos_peer *peer = paxos_core_peer(core, header->sender);
	struct paxos_options own;

	if (peer->boot != header->boot)
		paxos_comparison_void_match(&peer->comparison);
	paxos_core_options(core, &own);
	peer->heard = true;
	peer->heard_at = core->now;
	peer->differs = paxos_options_difference(&own, &msg->hello.options);
	peer->state = msg->hello.state;
	peer->boot = header->boot;
	peer->prefix = same || !paxos_core_has_identity(core) ? msg->hello.prefix : 0;
	peer->lag = core->log.prefix - min(core->log.prefix, peer->prefix);
	peer->above = msg->hello.above;
	peer->trim = same || !paxos_core_has_identity(core) ? msg->hello.trim : 0;
	peer->follows = same ? msg->hello.follows : 0;
	peer->version = same || !paxos_core_has_identity(core) ? header->membership : 0;
	peer->hears = msg->hello.hears;
	peer->manual = msg->hello.manual;
	peer->journal = msg->hello.journal;
	peer->silenced = msg->hello.silenced;
	peer->saved = same ? msg->hello.saved : 0;
	if (!same || memcmp(peer->incarnation, header->incarnation, PAXOS_ID_BYTES))
		memset(&peer->comparison, 0, sizeof(peer->comparison));
}

/*
 * P8a: a probe has the id of a member, but not its journal. If its HELLO were recorded, that
 * journal would count as lost. So a probe gets its answer and the identity, and is never heard.
 */
static void answer_probe(struct paxos_core *core, const struct paxos_msg *msg,
			 const struct paxos_header *header, struct paxos_outbox *ob)
{
	paxos_encryption_hello(core, header, msg, false, ob);
	paxos_answer_hello(core, header, msg->hello.nonce, false, ob);
	if (paxos_core_has_identity(core) && paxos_id_is_zero(header->identity))
		hello_none(core, header->sender, header, ob);
}

/**
 * paxos_bootstrap_receive_hello - receive HELLO
 * @core: the group
 * @from: the member that sent it
 * @msg: the message
 * @header: its header
 * @ob: the outbox
 *
 * The first HELLO of a member is accepted only if it answers a question of this node. If the
 * member's incarnation or boot changes, its next HELLO must be such an answer, too. A nonce never
 * counts twice, so a replayed HELLO is not an answer. If the group has a key, this node also never
 * accepts the same sequence number twice in the member's headers.
 *
 * Return: PAXOS_REASON_OK; IDENTITY if the member has another identity; INCARNATION if the
 * member still has to prove that its HELLO is new; REPLAY if the sequence number is not new.
 */
enum paxos_reason paxos_bootstrap_receive_hello(struct paxos_core *core, u8 from,
						const struct paxos_msg *msg,
						const struct paxos_header *header,
						struct paxos_outbox *ob)
{
	struct paxos_peer *peer = paxos_core_peer(core, from);
	bool same = !memcmp(header->identity, core->identity, PAXOS_ID_BYTES);
	bool asked = core->asked_at && core->now - core->asked_at < PAXOS_HELLO_MS;
	bool answers = msg->hello.echo > peer->proved && msg->hello.echo <= core->nonce;
	bool known = paxos_peer_is_proved(peer, header);
	bool news = !peer->heard || peer->state != msg->hello.state || (answers && asked) ||
		    peer->follows != (same ? msg->hello.follows : 0) ||
		    memcmp(peer->incarnation, header->incarnation, PAXOS_ID_BYTES);
	enum paxos_reason reason = PAXOS_REASON_OK;
	struct paxos_note *note;

	if (known && !paxos_peer_is_new(peer, header))
		return PAXOS_REASON_REPLAY;
	/*
	 * Record the member's keys even if this HELLO may be a replay. Suppose that the group is
	 * changing its key, and that the member restarts with only the new key. This node still
	 * tags its questions with the old key. So the member drops the questions, and cannot prove
	 * that its HELLO is new. This node switches to the new key only after it has recorded that
	 * the member has that key. If this node waited for the proof before it recorded the key, it
	 * would wait for ever.
	 */
	peer->greeted_at = max(core->now, 1ULL);
	peer->newest = msg->hello.key;
	peer->sends = header->key;
	paxos_rekey_go_on(core);
	/* Hosts that restore a backup at the same time see by their probes that they are empty. */
	if (msg->hello.saved == PAXOS_WIRE_PROBE && !core->config.probe) {
		answer_probe(core, msg, header, ob);
		return PAXOS_REASON_OK;
	}
	paxos_encryption_hello(core, header, msg, answers || known, ob);
	/*
	 * Answer before any INIT is sent below, because the member accepts an INIT only from a node
	 * that has answered one of its questions.
	 */
	paxos_answer_hello(core, header, msg->hello.nonce, !answers && !known, ob);
	if (!answers && !known)
		return PAXOS_REASON_INCARNATION;
	if (known) {
		paxos_loss_greeted(&peer->loss, core->now, core->now - peer->heard_at);
	} else {
		memset(&peer->replay, 0, sizeof(peer->replay));
		memset(&peer->order, 0, sizeof(peer->order));
		paxos_peer_is_new(peer, header);
	}
	record_hello(core, msg, header, same);
	if (answers) {
		peer->answered_at = core->now;
		paxos_flow_answered(core, from, PAXOS_WIRE_HELLO, msg->hello.echo);
		/*
		 * If the member has just restarted, an answer from before the restart may still
		 * arrive. That old answer may echo a higher nonce than the present answer does, and
		 * would then count as new. So after the member's restart, accept only answers to
		 * questions that this node asks from now on.
		 */
		peer->proved = known ? msg->hello.echo : core->nonce;
	}
	/*
	 * If this node leads and the member does not follow this node, the member has missed the
	 * heartbeats. A quiesced leader must then send heartbeats again, because LIVENESS messages
	 * do not name the leader.
	 */
	if (same && msg->hello.follows != core->grant.ballot)
		paxos_quiesce_wake(core);
	if (memcmp(peer->incarnation, header->incarnation, PAXOS_ID_BYTES))
		incarnation_changed(core, from, header->incarnation, ob);
	memcpy(peer->identity, header->identity, PAXOS_ID_BYTES);
	paxos_hold_hello(core, header, msg, answers, ob);
	if (paxos_core_has_identity(core)) {
		if (core->successor == from && paxos_id_is_zero(header->identity))
			core->successor = 0;
		if (paxos_id_is_zero(header->identity))
			hello_none(core, from, header, ob);
		else if (same)
			hello_same(core, from, msg, header, ob);
		else
			reason = PAXOS_REASON_IDENTITY;
		/*
		 * If this group was recovered from an older group, the member may still be in the
		 * older group. The INIT tells the member about the recovery.
		 */
		if (reason == PAXOS_REASON_IDENTITY && core->descent.jumps)
			paxos_bootstrap_send_init(core, paxos_node_bit(from), ob);
	}
	paxos_features_hello(core, from, msg, known, ob);
	if (news) {
		note = paxos_outbox_note(ob, PAXOS_NOTE_MEMBER);
		if (note)
			note->node = from;
		if (!core->warned_dead && paxos_bootstrap_is_dead(core)) {
			paxos_core_alarm(core, PAXOS_ALARM_DEAD, from, 0, ob);
			core->warned_dead = true;
		}
	}
	return reason;
}

/* Get the members that must answer the next HELLO. */
static u64 members_to_ask(const struct paxos_core *core)
{
	u64 members, doubtful = 0;

	if (!paxos_core_has_identity(core))
		return core->members;
	for (members = core->members; members; members &= members - 1) {
		const struct paxos_peer *peer = &core->peer[__ffs64(members)];

		if (!peer->heard)
			return core->members;
		if (paxos_core_hears(core, peer) && paxos_rtt_is_doubtful(core, &peer->flow.rtt))
			doubtful |= members & -members;
	}
	return doubtful;
}

static void greet_members(struct paxos_core *core, struct paxos_outbox *ob)
{
	const u64 asked = members_to_ask(core);

	if (paxos_core_send_hello(core, asked, true, ob))
		paxos_flow_asked(core, asked);
	paxos_core_send_hello(core, core->members & ~asked, false, ob);
}

/* A learner reports to the voters, and to the members that may depend on it as their relay. */
static u64 report_receivers(const struct paxos_core *core)
{
	const u64 voters = core->membership.options.voters;
	u64 nodes, to = core->members & voters;

	for (nodes = core->members & ~voters; nodes; nodes &= nodes - 1) {
		const struct paxos_peer *peer = &core->peer[__ffs64(nodes)];

		if (paxos_core_hears(core, peer) &&
		    (peer->follows != core->leader.ballot || !(peer->hears & voters)))
			to |= nodes & -nodes;
	}
	return to;
}

/**
 * paxos_bootstrap_tick - send HELLO every second, and sooner after a change
 * @core: the group
 * @ob: the outbox
 */
void paxos_bootstrap_tick(struct paxos_core *core, struct paxos_outbox *ob)
{
	if (!core->waits_at && core->awaited > core->durable)
		core->waits_at = core->now;
	paxos_hold_check(core, ob);
	if (core->now >= core->hello_at) {
		paxos_change_tick(core, ob);
		/*
		 * A restarted voter does not vote until its questions are answered. So it repeats
		 * its questions sooner than usual, in case a question was lost.
		 */
		core->hello_at = core->now + (core->hold == PAXOS_HOLD_STARTING ? PAXOS_INIT_MS :
										  PAXOS_HELLO_MS);
		greet_members(core, ob);
		core->report_at = U64_MAX;
	} else if (core->now >= core->report_at) {
		paxos_core_send_hello(core, report_receivers(core), false, ob);
		core->report_at = U64_MAX;
	}
	if (core->state == PAXOS_STATE_ADOPTED && core->now >= core->init_at) {
		core->init_at = core->now + PAXOS_INIT_MS;
		paxos_bootstrap_send_init(core, paxos_bootstrap_not_adopted(core), ob);
	}
}

/**
 * paxos_bootstrap_deadline - get the time of the next paxos_bootstrap_tick()
 * @core: the group
 *
 * Return: time in ms.
 */
u64 paxos_bootstrap_deadline(const struct paxos_core *core)
{
	const u64 deadline = min(core->hello_at, core->report_at);

	return core->state == PAXOS_STATE_ADOPTED ? min(deadline, core->init_at) : deadline;
}
