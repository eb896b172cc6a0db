// SPDX-License-Identifier: GPL-2.0
/*
 * All events enter the core through paxos_step(). The step passes each event to the handler for its
 * type. If the event is a message, the step checks the sender first. After the handler, the step
 * does the work that the event has made possible, such as advancing the decided prefix.
 */

#include "fast/coordinator.h"
#include "fast/fast.h"
#include "fetch.h"
#include "leader/heartbeat.h"
#include "leader/leader.h"
#include "leader/quiesce.h"
#include "leader/stream.h"
#include "member/base.h"
#include "member/bootstrap.h"
#include "member/change.h"
#include "member/hold.h"
#include "member/recover.h"
#include "member/voters.h"
#include "probe.h"
#include "replica/acceptor.h"
#include "replica/catchup.h"
#include "replica/catchup_serve.h"
#include "replica/learner.h"
#include "replica/plausible.h"
#include "replica/rekey.h"
#include "request/barrier.h"
#include "request/forward.h"
#include "request/intake.h"
#include "request/proposal.h"
#include "request/tally.h"
#include "state/flow.h"
#include "state/submission.h"
#include "step.h"
#include "types/ballot.h"

/* One step frees at most this many pages of trimmed slots. */
#define REAP_PAGES	4

#define WHY_FIXED	"the log of a running group names its voters: use the request member-role"

/**
 * paxos_core_deadline - get the time of the next tick
 * @core: the group
 *
 * Context: any, under the group's lock; runs after every step.
 * Return: time in ms.
 */
u64 paxos_core_deadline(const struct paxos_core *core)
{
	u64 deadline = min(paxos_bootstrap_deadline(core), paxos_leader_deadline(core));

	/* This runs after every step, so skip subsystems that are idle. */
	if (core->delayed_answer.ballot)
		deadline = min(deadline, paxos_acceptor_deadline(core));
	if (core->flows.waiting)
		deadline = min(deadline, paxos_flow_deadline(core));
	if (core->transfer.limited)
		deadline = min(deadline, paxos_transfer_deadline(core));
	if (paxos_catchup_is_behind(core))
		deadline = min(deadline, paxos_catchup_deadline(core));
	if (core->proposals && !paxos_proposal_only_leads(core))
		deadline = min(deadline, paxos_proposal_deadline(core));
	if (paxos_barrier_asks(core))
		deadline = min(deadline, paxos_barrier_deadline(core));
	if (core->submissions.first_unacked)
		deadline = min(deadline, paxos_client_deadline(core));
	if (paxos_log_is_trimmed(&core->log))
		deadline = min(deadline, core->now + 1);
	return deadline;
}

/*
 * P8, P24: some messages may come only from a voter, for example PREPARE and ACCEPT. Check that the
 * sender is a voter, and that it uses the same membership as this node.
 */
static enum paxos_reason check_voter(struct paxos_core *core, const struct paxos_header *h,
				     const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	u64 ballot = 0, instance = 0;

	if (!(core->membership.options.voters & paxos_node_bit(h->sender)))
		return PAXOS_REASON_NO_VOTER;
	if (!paxos_membership_names(&core->membership, h->sender, h->incarnation))
		return PAXOS_REASON_INCARNATION;
	if (h->membership == core->membership.version)
		return PAXOS_REASON_OK;
	if (msg->type == PAXOS_WIRE_PREPARE) {
		ballot = msg->prepare.ballot;
		instance = msg->prepare.from;
	} else if (msg->type == PAXOS_WIRE_ACCEPT) {
		ballot = msg->accept.ballot;
		instance = msg->entry[0].instance;
	}
	if (ballot)
		paxos_acceptor_refuse(core, h->sender, ballot, instance,
				      PAXOS_REASON_MEMBERSHIP, ob);
	return PAXOS_REASON_MEMBERSHIP;
}

static bool is_present(const struct paxos_peer *peer, const struct paxos_header *h)
{
	return peer->heard && !memcmp(peer->incarnation, h->incarnation, PAXOS_ID_BYTES);
}

/*
 * Must the sender of this message be a voter?
 *
 * P3: a voter normally votes on a FAST_ACCEPT only after the leader has allowed that with an ANY
 * message. A FAST_ACCEPT from the leader itself needs no such permission. Like an ACCEPT, such a
 * FAST_ACCEPT can get a vote in any instance. So its sender must pass the same check as the sender
 * of an ACCEPT.
 */
static bool needs_voter(const struct paxos_header *h, const struct paxos_msg *msg)
{
	return paxos_wire_is_versioned(msg->type) ||
	       (msg->type == PAXOS_WIRE_FAST_ACCEPT &&
		paxos_ballot_node(msg->accept.ballot) == h->sender);
}

static enum paxos_reason check_sender(struct paxos_core *core, const struct paxos_header *h,
				      const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	const struct paxos_peer *peer;

	if (h->sender == core->config.node)
		return PAXOS_REASON_SELF;
	peer = paxos_core_peer(core, h->sender);
	if (!peer->present)
		return PAXOS_REASON_NO_MEMBER;
	if (msg->type == PAXOS_WIRE_HELLO || msg->type == PAXOS_WIRE_INIT)
		return PAXOS_REASON_OK;
	if (!paxos_core_has_identity(core))
		return PAXOS_REASON_NO_IDENTITY;
	if (memcmp(h->identity, core->identity, PAXOS_ID_BYTES))
		return PAXOS_REASON_IDENTITY;
	if (needs_voter(h, msg))
		return check_voter(core, h, msg, ob);
	/*
	 * Drop a SUBMIT that the peer sent before it restarted. A peer numbers the values that it
	 * submits, and these numbers are only valid within one boot.
	 */
	if (msg->type == PAXOS_WIRE_SUBMIT && !msg->submit.answer)
		return is_present(peer, h) && peer->boot == h->boot ?
		       PAXOS_REASON_OK : PAXOS_REASON_INCARNATION;
	/* P24 */
	if (msg->type == PAXOS_WIRE_FAST_ACCEPT && h->membership != core->membership.version)
		return PAXOS_REASON_MEMBERSHIP;
	/* Any member may send the remaining types, once its incarnation is known. */
	if (paxos_membership_names(&core->membership, h->sender, h->incarnation))
		return PAXOS_REASON_OK;
	return is_present(peer, h) ? PAXOS_REASON_OK : PAXOS_REASON_INCARNATION;
}

/*
 * P34: if the group has a key, drop datagrams that this node has already received. Also drop
 * datagrams that the sender sent before its last restart.
 */
static enum paxos_reason check_new(struct paxos_core *core, const struct paxos_header *h,
				   const struct paxos_msg *msg)
{
	struct paxos_peer *peer = paxos_core_peer(core, h->sender);

	/*
	 * This node learns the current boot of a member from an exchange of HELLOs. So a HELLO or
	 * an INIT may arrive while the boot is still unknown. Let these two types pass here,
	 * because their handlers check the boot themselves.
	 *
	 * An INIT from the current boot can be replayed without being detected. That is harmless,
	 * because a node adopts an identity only once.
	 */
	if (!h->key || msg->type == PAXOS_WIRE_HELLO || msg->type == PAXOS_WIRE_INIT)
		return PAXOS_REASON_OK;
	if (!paxos_peer_is_proved(peer, h))
		return PAXOS_REASON_INCARNATION;
	return paxos_peer_is_new(peer, h) ? PAXOS_REASON_OK : PAXOS_REASON_REPLAY;
}

/*
 * Tell programs that the decided prefix rose by @n instances. If the prefix rises several times in
 * one step, a single note reports the whole rise.
 */
static void prefix_rose(struct paxos_core *core, u64 n, struct paxos_outbox *ob)
{
	if (!n)
		return;
	core->hello_at = min(core->hello_at, core->now + PAXOS_HELLO_SOON_MS);
	if (!ob->decided) {
		ob->decided = paxos_outbox_note(ob, PAXOS_NOTE_DECIDED);
		if (ob->decided)
			ob->decided->from = core->log.prefix - n + 1;
	}
	if (ob->decided)
		ob->decided->upto = core->log.prefix;
	paxos_submission_delivered(core, core->log.prefix - n + 1, core->log.prefix, ob);
}

static enum paxos_reason receive_accept(struct paxos_core *core, u8 from,
					const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	const bool plausible = paxos_claim_ballot(core, from, msg->accept.ballot, ob);

	/*
	 * An ACCEPT may also announce decisions. First check that the sender owns the ballot. If it
	 * does not, this node must ignore both the ACCEPT and the announcement.
	 */
	if (paxos_ballot_node(msg->accept.ballot) != from)
		return PAXOS_REASON_NOT_OWNER;
	if (!paxos_ballot_is_classic(msg->accept.ballot))
		return PAXOS_REASON_FAST;
	if (msg->accept.decided.ballot)
		paxos_learner_decided(core, from, &msg->accept.decided, ob);
	/*
	 * A vote at a ballot is also a promise for that ballot, and a promise for a falsely high
	 * ballot could stop this node for good. So vote only if the ballot has passed the
	 * plausibility check.
	 */
	if (!plausible)
		return PAXOS_REASON_LEAP;
	/*
	 * The leader's window starts after the decisions that it has just announced. This node's
	 * window has not moved yet, so the entries of the ACCEPT may lie beyond it or exceed its
	 * bytes. In that case, advance the decided prefix before voting, which moves the window.
	 */
	if (msg->entry[msg->n_entries - 1].instance > paxos_log_window_end(&core->log) ||
	    core->log.open_bytes > core->log.window_bytes / 2)
		prefix_rose(core, paxos_log_advance(&core->log, core->descent.origin, 0), ob);
	return paxos_acceptor_accept(core, from, msg, ob);
}

/* Handle a message. Either the step has checked the sender, or the sender is this node. */
static enum paxos_reason dispatch_message(struct paxos_core *core, u8 from,
					  const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	switch (msg->type) {
	case PAXOS_WIRE_PREPARE:
		if (!paxos_claim_ballot(core, from, msg->prepare.ballot, ob))
			return PAXOS_REASON_LEAP;
		if (!paxos_transfer_may_answer(core, from))
			return PAXOS_REASON_RATE;
		return paxos_acceptor_prepare(core, from, msg, ob);
	case PAXOS_WIRE_PROMISE:
		return paxos_proposal_promise(core, from, msg, ob);
	case PAXOS_WIRE_ACCEPT:
		return receive_accept(core, from, msg, ob);
	case PAXOS_WIRE_ACCEPTED:
		if (!paxos_ballot_is_classic(msg->accepted.ballot))
			return paxos_fast_accepted(core, from, msg, ob);
		return paxos_tally_accepted(core, from, msg, ob);
	case PAXOS_WIRE_REFUSED:
		return paxos_proposal_refused(core, from, msg, ob);
	case PAXOS_WIRE_DECIDED:
		return paxos_learner_decided(core, from, &msg->decided, ob);
	case PAXOS_WIRE_LEARN:
		if (!paxos_transfer_may_answer(core, from))
			return PAXOS_REASON_RATE;
		return paxos_transfer_receive_learn(core, from, msg, ob);
	case PAXOS_WIRE_VALUES:
		return paxos_learner_values(core, from, msg, ob);
	case PAXOS_WIRE_FETCH:
		if (!paxos_transfer_may_answer(core, from))
			return PAXOS_REASON_RATE;
		return paxos_fetch_serve(core, from, msg, ob);
	case PAXOS_WIRE_FRAGMENT:
		return paxos_fetch_receive(core, from, msg, ob);
	case PAXOS_WIRE_HEARTBEAT:
		return paxos_heartbeat_receive(core, from, msg, ob);
	case PAXOS_WIRE_BARRIER:
		return paxos_barrier_receive(core, from, msg, ob);
	case PAXOS_WIRE_SUBMIT:
		return msg->submit.answer ? paxos_client_receive_answer(core, from, msg) :
					    paxos_intake_receive(core, from, msg, ob);
	case PAXOS_WIRE_ANY:
		return paxos_fast_receive_any(core, from, msg);
	case PAXOS_WIRE_FAST_ACCEPT:
		return paxos_fast_accept(core, from, msg, ob);
	default:
		return PAXOS_REASON_TYPE;
	}
}

static void receive_message(struct paxos_core *core, struct paxos_event *ev,
			    struct paxos_outbox *ob)
{
	const struct paxos_header *h = ev->message.header;
	const struct paxos_msg *msg = ev->message.msg;

	ev->reason = check_sender(core, h, msg, ob);
	if (ev->reason == PAXOS_REASON_OK)
		ev->reason = check_new(core, h, msg);
	if (ev->reason != PAXOS_REASON_OK)
		return;
	if (msg->type == PAXOS_WIRE_HELLO)
		ev->reason = paxos_bootstrap_receive_hello(core, h->sender, msg, h, ob);
	else if (msg->type == PAXOS_WIRE_INIT)
		ev->reason = paxos_bootstrap_receive_init(core, h->sender, msg, h, ob);
	else
		ev->reason = dispatch_message(core, h->sender, msg, ob);
}

/*
 * Adding or removing a member may change the options, which include the list of voters. In that
 * case this node no longer knows whether the members have the same options as it has. So treat
 * their options as different until their next HELLO arrives.
 */
static void members_changed(struct paxos_core *core, const struct paxos_options *before)
{
	struct paxos_options options;
	int i;

	core->hello_at = core->now;
	paxos_core_options(core, &options);
	if (paxos_options_equal(before, &options))
		return;
	for (i = 0; i < PAXOS_NODE_MAX; i++)
		core->peer[i].differs = "a voter does not know the new list of voters yet";
}

static void add_member(struct paxos_core *core, struct paxos_event *ev)
{
	struct paxos_peer *peer = paxos_core_peer(core, ev->member.node);
	u64 bit = paxos_node_bit(ev->member.node);
	struct paxos_options options;
	bool votes = ev->member.role == PAXOS_ROLE_VOTER;

	if (ev->member.node == core->config.node)
		return paxos_refuse(ev, -EINVAL, "this is the id of this node itself");
	paxos_core_options(core, &options);
	if (paxos_core_has_identity(core)) {
		/*
		 * After "group init", only an entry of the log can change the voters. So a member
		 * can be added as a voter only if the membership already lists it as one. The
		 * operator makes such requests when this node has lost its state and has to be
		 * configured again.
		 */
		if (votes && !(options.voters & bit))
			return paxos_refuse(ev, -EBUSY, WHY_FIXED);
		if (!votes && (options.voters & bit))
			return paxos_refuse(ev, -EBUSY,
					    "a voter cannot be added as a learner");
	} else if (votes && hweight64(options.voters | bit) > PAXOS_VOTERS_MAX) {
		return paxos_refuse(ev, -E2BIG, "a group has at most 15 voters");
	}
	if (!peer->present)
		paxos_change_add_peer(core, ev->member.node);
	if (ev->member.place.family) {
		peer->place = ev->member.place;
		peer->logged = false;
	}
	peer->role = ev->member.role;
	members_changed(core, &options);
	paxos_quiesce_member_changed(core);
}

/*
 * Give this node a new address. Normally the node keeps using the old address until the members
 * have learned the new address from the log. With "force", the node uses the new address at once,
 * because the old address may be gone. Even with "force", the new address must be written to the
 * log, because nodes that join later learn it from there.
 *
 * If this node has no members, or the group has no identity yet, the node uses the new address at
 * once and writes nothing to the log.
 */
static void move_self(struct paxos_core *core, struct paxos_event *ev)
{
	const bool alone = !core->members || !paxos_core_has_identity(core);
	const bool now = alone || ev->member.force;

	/* A repeated request continues the move. */
	if (core->moves_at && !now &&
	    !memcmp(&core->next_place, &ev->member.place, sizeof(core->next_place)))
		return;
	if (core->moves_at && !now)
		return paxos_refuse(ev, -EBUSY,
				    "this node is moving to another address: repeat that request first");
	if (!now && !core->leader.ballot)
		return paxos_refuse(ev, -EBUSY,
				    "there is no leader: if the old address is gone, add \"force\"");
	core->next_place = ev->member.place;
	core->moves_at = alone ? 0 : PAXOS_MOVES;
	if (!now)
		return;
	core->config.place = ev->member.place;
	core->peers_changed = true;
}

/*
 * The link to a member has changed, and the member may have a new address. Send a HELLO over the
 * new link at once.
 */
static void move_member(struct paxos_core *core, struct paxos_event *ev)
{
	struct paxos_peer *peer = paxos_core_peer(core, ev->member.node);

	if (ev->member.node == core->config.node)
		return move_self(core, ev);
	/* A change of the membership may have removed the member meanwhile. */
	if (!peer->present)
		return paxos_refuse(ev, -ENOENT, "no such member");
	if (ev->member.place.family) {
		peer->place = ev->member.place;
		peer->logged = false;
		/*
		 * After a change has removed a member, this node keeps the member for a while and
		 * then forgets it. If the operator sets the member's address during that time, keep
		 * the member permanently.
		 */
		peer->leaves = 0;
	}
	core->hello_at = core->now;
	paxos_quiesce_member_changed(core);
}

static void remove_member(struct paxos_core *core, struct paxos_event *ev)
{
	const struct paxos_peer *peer = paxos_core_peer(core, ev->member.node);
	struct paxos_options options;

	if (!peer->present)
		return paxos_refuse(ev, -ENOENT, "no such member");
	if (paxos_core_has_identity(core) &&
	    (core->membership.options.voters & paxos_node_bit(ev->member.node)))
		return paxos_refuse(ev, -EBUSY, WHY_FIXED);
	paxos_core_options(core, &options);
	paxos_change_drop_peer(core, ev->member.node);
	members_changed(core, &options);
}

/*
 * Is this voter known to have all instances up to @to? A voter that has lost its state does not
 * count, because it no longer votes. Such a voter does not count even if it has learned the
 * instances again.
 */
static bool has_upto(struct paxos_core *core, const struct paxos_voter *voter, u64 to)
{
	const struct paxos_peer *peer = paxos_core_peer(core, voter->node);

	if (voter->node == core->config.node)
		return core->state == PAXOS_STATE_VOTING &&
		       (core->volatile_store || core->saved >= to);
	return (peer->journal ? peer->saved : peer->prefix) >= to && !peer->silenced &&
	       !memcmp(peer->incarnation, voter->incarnation, PAXOS_ID_BYTES);
}

/*
 * P22: trim instances only if a quorum is known to have them, or if the operator forces the trim.
 */
static void trim_log(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob)
{
	u64 to = ev->trim.to, have = 0;
	int i;

	if (!paxos_core_has_identity(core))
		return paxos_refuse(ev, -EPERM, "the group has no identity yet: run group init");
	if (to > core->log.prefix) {
		ev->instance = core->log.prefix;
		return paxos_refuse(ev, -ERANGE,
				    "the last decided instance is lower");
	}
	for (i = 0; i < core->membership.options.quorum.voters; i++)
		if (has_upto(core, &core->membership.voter[i], to))
			have |= paxos_node_bit(core->membership.voter[i].node);
	if (!ev->trim.force &&
	    !paxos_quorum_has(have, core->membership.options.quorum.phase_2))
		return paxos_refuse(ev, -EBUSY,
				    "a quorum must have these instances first: wait, or use force");
	if (!paxos_change_trim(core, to, ob))
		return paxos_refuse(ev, -EAGAIN, "a membership is damaged in memory: try again");
	/* The trim has made room, so retry the submissions that were waiting for room. */
	core->submissions.full = false;
	core->hello_at = core->now;
}

/*
 * While there is no leader, submitted values wait until a leader is elected. But this node may have
 * been removed from the group, or too many voters may have lost their state. In these cases the
 * values would wait for ever, so refuse them.
 */
static void submit_values(struct paxos_core *core, struct paxos_event *ev)
{
	const char *why = core->leader.ballot ? NULL : paxos_bootstrap_why_never(core);

	if (why)
		return paxos_refuse(ev, -ENOTRECOVERABLE, why);
	paxos_submission_take(core, ev);
}

/* Records have become durable, so send the answers that waited for them. P7 */
static void records_durable(struct paxos_core *core, struct paxos_event *ev,
			    struct paxos_outbox *ob)
{
	const bool news = ev->durable.batch > core->batch;
	u64 to = 0;
	u16 i;

	core->durable = max(core->durable, ev->durable.record);
	core->batch = max(core->batch, ev->durable.batch);
	core->write_ms = ev->durable.ms;
	core->waits_at = 0;
	ev->more = !paxos_acceptor_durable(core, &ev->durable, ob);
	if (!news)
		return;
	/*
	 * P33b: the members must learn the new batch number, which HELLOs carry. Send a HELLO now
	 * to each member that gets an answer in this step. The other members get a HELLO soon.
	 */
	for (i = 0; i < ob->n_out; i++)
		to |= ob->out[i].to;
	paxos_core_send_hello(core, to & core->members, false, ob);
	core->hello_at = min(core->hello_at, core->now + PAXOS_HELLO_SOON_MS);
}

static void handle_event(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob)
{
	switch (ev->type) {
	case PAXOS_EVENT_MESSAGE:
		return receive_message(core, ev, ob);
	case PAXOS_EVENT_MEMBER:
		return add_member(core, ev);
	case PAXOS_EVENT_MEMBER_MOVED:
		return move_member(core, ev);
	case PAXOS_EVENT_MEMBER_GONE:
		return remove_member(core, ev);
	case PAXOS_EVENT_INIT:
		return paxos_bootstrap_init(core, ev, ob);
	case PAXOS_EVENT_HAND_OUT:
		return paxos_proposal_hand_out(core, ev);
	case PAXOS_EVENT_PREPARE:
		return paxos_proposal_prepare(core, ev, ob);
	case PAXOS_EVENT_ACCEPT:
		return paxos_proposal_accept(core, ev, ob);
	case PAXOS_EVENT_DROP:
		return paxos_proposal_drop(core, ev, false, ob);
	case PAXOS_EVENT_DROP_OWNER:
		paxos_barrier_drop(core, ev, true, ob);
		paxos_submission_drop(core, ev->drop.owner, ob);
		return paxos_proposal_drop(core, ev, true, ob);
	case PAXOS_EVENT_BARRIER:
		return paxos_barrier_begin(core, ev);
	case PAXOS_EVENT_DROP_BARRIER:
		return paxos_barrier_drop(core, ev, false, ob);
	case PAXOS_EVENT_TRIM:
		return trim_log(core, ev, ob);
	case PAXOS_EVENT_GET_BASE:
		return paxos_base_get(core, ev, ob);
	case PAXOS_EVENT_CHECK_BASE:
		return paxos_base_check(core, ev);
	case PAXOS_EVENT_SET_BASE:
		return paxos_base_install(core, ev, ob);
	case PAXOS_EVENT_DURABLE:
		return records_durable(core, ev, ob);
	case PAXOS_EVENT_HOLD:
		return paxos_hold_begin(core, ev->hold, 0, ob);
	case PAXOS_EVENT_GRANT:
		return paxos_proposal_grant(core, ev, ob);
	case PAXOS_EVENT_RENEW:
		return paxos_leader_renew(core, ev);
	case PAXOS_EVENT_RESIGN:
		return paxos_leader_resign(core, ev, ob);
	case PAXOS_EVENT_TIMING:
		return paxos_leader_timing(core, ev);
	case PAXOS_EVENT_SUBMIT:
		return submit_values(core, ev);
	case PAXOS_EVENT_RECOVER:
		return paxos_recover(core, ev, ob);
	case PAXOS_EVENT_CHANGE:
		return paxos_voters_change(core, ev);
	case PAXOS_EVENT_ASK:
		return paxos_bootstrap_ask_members(core, ob);
	case PAXOS_EVENT_KEY:
		return ev->key.key ? paxos_rekey_begin(core, ev) : paxos_rekey_prepare(core, ev);
	default:
		paxos_acceptor_tick(core, ob);
		paxos_bootstrap_tick(core, ob);
		paxos_proposal_tick(core, ob);
		paxos_leader_tick(core, ev->heard, ob);
		paxos_learner_tick(core);
		paxos_voters_tick(core, ob);
		paxos_claim_tick(core);
		paxos_client_tick(core, ob);
	}
}

/*
 * Deliver the messages that this node has addressed to itself. They go to the same handlers as
 * messages from other nodes. Answers are appended to the outbox, and this loop delivers them too.
 * The loop cannot run for ever, because it handles each message once and the outbox has a fixed
 * size.
 */
static u16 deliver_to_self(struct paxos_core *core, u16 i, struct paxos_outbox *ob)
{
	const u64 self = paxos_core_self(core);

	for (; i < ob->n_out; i++) {
		struct paxos_out *out = &ob->out[i];

		if (!(out->to & self))
			continue;
		out->to &= ~self;
		dispatch_message(core, core->config.node, &out->msg, ob);
	}
	return i;
}

static void warn_when_filling(struct paxos_core *core, struct paxos_outbox *ob)
{
	const struct paxos_pool *pool = core->log.pool;
	bool filling = pool->used > pool->limit / 4 * 3;

	if (filling && !core->warned_full) {
		paxos_core_alarm(core, PAXOS_ALARM_LOG_FILLING, 0, core->log.prefix, ob);
		core->warned_full = true;
	} else if (pool->used < pool->limit / 2) {
		core->warned_full = false;
	}
}

/**
 * paxos_step_advance - move the decided prefix over chosen instances
 * @core: the group
 * @ob: the outbox
 *
 * Context: any, under the group's lock; O(instances that it moves over).
 */
void paxos_step_advance(struct paxos_core *core, struct paxos_outbox *ob)
{
	const struct paxos_slot *slot = paxos_log_find(&core->log, core->log.prefix + 1);

	/* Most steps decide nothing. */
	if (slot && slot->chosen) {
		u64 n = paxos_log_advance(&core->log, core->descent.origin, 0), more;

		while ((more = paxos_change_next(core, ob)))
			n += more;
		prefix_rose(core, n, ob);
	}
	if (paxos_change_is_pending(core) && core->log.prefix == core->log.limit)
		paxos_change_switch(core, ob);
}

/*
 * Do the leader's work for fast rounds. This work may itself decide an instance, for example when a
 * missing value has been fetched. The decided prefix then rises, which gives the leader more work.
 * So repeat until the prefix stays the same.
 */
static void run_coordinator(struct paxos_core *core, struct paxos_outbox *ob)
{
	u64 prefix;

	do {
		prefix = core->log.prefix;
		paxos_coordinator_step(core, ob);
		paxos_step_advance(core, ob);
	} while (core->log.prefix != prefix);
}

/**
 * paxos_step - handle one event
 * @core: the group
 * @ev: the event; its result is filled in
 * @ob: an empty outbox, filled in
 *
 * A step has these phases. Their order matters:
 *
 * 1. Free the values that were released after the last step, so that the event can use their
 *    memory.
 * 2. Handle the event.
 * 3. Stop leading if this node's acceptor has promised a higher ballot. P16: after such a promise
 *    the node must send no further ACCEPT as the leader. This phase comes early because the later
 *    phases could send an ACCEPT.
 * 4. If programs wait for barriers, ask the leader which instance they have to wait for. If this
 *    node is the leader, it may have to propose a no-op before it can answer. This phase comes
 *    before phase 5, so that phase 5 also handles the no-op.
 * 5. Deliver the messages that this node has addressed to itself, so that its own votes are
 *    counted.
 * 6. Move the decided prefix over the instances that the event or these votes have decided.
 * 7. Send the values that wait for a flow, because the event may have made room in the flow. Then
 *    send submissions to the leader, because the decisions of phase 6 may have made room for them.
 *    If a change of the membership is pending, the leader fills the log with no-ops up to the
 *    instance where the change takes effect. Then the leader does its work for fast rounds. This
 *    work comes last for the following reason. The leader may have closed its span in order to
 *    propose the values and no-ops, and the work for fast rounds tells the members that the span is
 *    closed. If this phase produced messages, repeat phases 5 and 6, so that a leader votes for its
 *    own proposals at once.
 * 8. When this node has just become the leader, its candidate proposes values for the instances
 *    that earlier leaders left open. These are the instances below &paxos_grant.first. Tell the
 *    candidate the highest of these instances that is in the decided prefix. Also finish the
 *    barriers that the decided prefix has reached. Both tasks need the final decided prefix of this
 *    step.
 * 9. Ask members for decided instances that this node still lacks, and send the probes that the
 *    flows need.
 * 10. Free some pages of trimmed instances.
 * 11. Check whether the liveness epoch ends. For example, it ends if this node has stopped leading.
 *     It also ends if this node answered a leader's heartbeat, and later promised a ballot above
 *     that leader's ballot. Earlier phases may end the epoch, so this check comes late.
 * 12. Free the values that were released in this step. Then count the bytes of the answers in the
 *     outbox, because this node limits how many bytes of answers it sends to each member per second
 *     (P35). The outbox is now complete, and the return value tells the caller what to do.
 *
 * Context: any, under the group's lock; does not sleep or allocate. The work is O(entries of the
 * message), and never more than O(window).
 * Return: PAXOS_STEP_* bits. The caller releases the lock. Then it sends the outbox's messages,
 * delivers the outbox's notes, and calls paxos_outbox_release().
 */
u32 paxos_step(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob)
{
	u32 bits = 0;
	u16 delivered;

	core->now = max(core->now, ev->now);
	core->epoch_id = ev->epoch_id;
	ev->reason = PAXOS_REASON_OK;
	ev->error = 0;
	ev->why = NULL;
	ev->node = 0;
	ev->instance = 0;
	ev->ballot = 0;
	ev->dropped = NULL;
	core->submissions.fresh = NULL;
	core->flows.queued = ev->queued;
	core->flows.measured = 0;
	paxos_pool_drain(core->log.pool);
	handle_event(core, ev, ob);
	if (paxos_leader_is_outbid(core))
		paxos_leader_yield(core, ob);
	if (paxos_barrier_asks(core))
		paxos_barrier_ask(core, ob);
	delivered = deliver_to_self(core, 0, ob);
	paxos_step_advance(core, ob);
	/*
	 * Skip phase 7 if the event was a message that this node dropped, because such a message
	 * rarely makes room for submissions.
	 *
	 * Fast rounds need an exception. There, the leader announces decisions in VALUES messages,
	 * and this node often knows one of the decisions already. The whole message then counts as
	 * dropped, although its other decisions may be new. So a group with fast rounds runs phase
	 * 7 whenever the decided prefix has risen.
	 */
	if (ev->reason == PAXOS_REASON_OK || (core->membership.options.fast && ob->decided)) {
		/* Each sender that is still held back sets its bits again. */
		core->flows.waiting = 0;
		if (core->transfer.n)
			paxos_transfer_push(core, ev->type == PAXOS_EVENT_TICK, ob);
		if (paxos_stream_has_work(core))
			paxos_stream_push(core, ob);
		if (paxos_client_has_work(core))
			paxos_client_push(core, ob);
		if (paxos_change_is_pending(core))
			paxos_leader_fill(core, ob);
		if (core->membership.options.fast)
			run_coordinator(core, ob);
	}
	if (ob->n_out > delivered) {
		deliver_to_self(core, delivered, ob);
		paxos_step_advance(core, ob);
	}
	if (paxos_leader_has_finished(core))
		paxos_leader_finished(core, ob);
	if (paxos_barrier_waits(core))
		paxos_barrier_end_step(core, ob);
	if (paxos_catchup_is_behind(core))
		paxos_catchup_tick(core, ob);
	if (core->flows.unmarked)
		paxos_probe_send(core, ob);
	if (paxos_log_is_trimmed(&core->log))
		paxos_log_reap(&core->log, REAP_PAGES);
	if (paxos_quiesce_ends_epoch(core))
		bits |= PAXOS_STEP_EPOCH_OVER;
	if (paxos_quiesce_wants_liveness(core))
		bits |= PAXOS_STEP_LIVENESS;
	paxos_pool_drain(core->log.pool);
	warn_when_filling(core, ob);
	if (ob->n_out && (ev->type == PAXOS_EVENT_MESSAGE || ev->type == PAXOS_EVENT_TICK))
		paxos_transfer_account(core, ob);
	if (core->peers_changed)
		bits |= PAXOS_STEP_PEERS;
	core->peers_changed = false;
	if (ob->n_out)
		bits |= PAXOS_STEP_SEND;
	if (ob->n_notes || ob->done)
		bits |= PAXOS_STEP_NOTE;
	if (!paxos_pool_is_steady(core->log.pool)) {
		bits |= PAXOS_STEP_MEMORY;
		if (paxos_pool_is_low(core->log.pool))
			bits |= PAXOS_STEP_REFILL;
	}
	return bits;
}
