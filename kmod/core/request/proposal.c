// SPDX-License-Identifier: GPL-2.0
/*
 * Proposals: this file runs phase 1 (PREPARE, PROMISE) and phase 2 (ACCEPT) for the ballots that
 * programs on this node hold. The program that holds a ballot is its "owner". The terms "page" and
 * "whole promise" are explained at &struct paxos_proposal. The code here enforces P10 to P12.
 */

#include "leader/leader.h"
#include "leader/stream.h"
#include "member/bootstrap.h"
#include "proposal.h"
#include "replica/acceptor.h"
#include "replica/catchup.h"
#include "replica/catchup_serve.h"
#include "replica/fragment.h"
#include "replica/learner.h"
#include "replica/plausible.h"
#include "replica/pull.h"
#include "transport/flow.h"
#include "transport/retry.h"
#include "types/ballot.h"

/* One tick retransmits for at most this many proposals. The others wait for the next tick. */
#define TICK_PROPOSALS	16

static void refuse_reason(struct paxos_event *ev, enum paxos_reason reason)
{
	switch (reason) {
	case PAXOS_REASON_TRIMMED:
		return paxos_refuse(ev, -ERANGE, "the instance is trimmed");
	case PAXOS_REASON_WINDOW:
		return paxos_refuse(ev, -ENOBUFS,
				    "instance above the window, or too many bytes in the window");
	case PAXOS_REASON_FULL:
		return paxos_refuse(ev, -ENOSPC,
				    "the log is full: trim it, or raise its log-size");
	case PAXOS_REASON_POOL_EMPTY:
	case PAXOS_REASON_OUTBOX_FULL:
		return paxos_refuse(ev, -EAGAIN, "no free memory: try again");
	case PAXOS_REASON_BALLOT:
		return paxos_refuse(ev, -ESTALE,
				    "a higher ballot was seen: ask for another ballot");
	case PAXOS_REASON_SETTLED:
		return paxos_refuse(ev, -ESTALE, "another value is chosen for the instance");
	case PAXOS_REASON_EQUIVOCATION:
		return paxos_refuse(ev, -EEXIST,
				    "this ballot has another value for the instance");
	default:
		return paxos_refuse(ev, -EINVAL, "this node's acceptor refuses the ballot");
	}
}

static struct paxos_proposal *find_owned(const struct paxos_core *core, struct paxos_event *ev,
					 u64 ballot, u64 owner)
{
	struct paxos_proposal *p = paxos_core_proposal(core, ballot);

	if (p && p->owner == owner)
		return p;
	paxos_refuse(ev, -ENOENT, "this socket does not hold the ballot");
	return NULL;
}

static void proposal_retry_soon(const struct paxos_core *core, struct paxos_proposal *p)
{
	const struct paxos_quorum *quorum = &core->membership.options.quorum;
	const u32 size = p->phase < PAXOS_PHASE_PREPARED ? quorum->phase_1 : quorum->phase_2;
	/* A repeated FETCH brings the whole value from each voter, so it is never early. */
	const u32 least = p->phase == PAXOS_PHASE_FETCHING ? 1000 * paxos_core_retry_ms(core) : 0;

	paxos_retry_start(core, &p->retry, max(paxos_votes_us(core, size), least));
}

/**
 * paxos_proposal_hand_out - give a new ballot to a program
 * @core: the group
 * @ev: PAXOS_EVENT_HAND_OUT
 *
 * P10: only a voter that may vote hands out ballots. Each new ballot is above all ballots that this
 * node has seen or handed out.
 */
void paxos_proposal_hand_out(struct paxos_core *core, struct paxos_event *ev)
{
	struct paxos_proposal *p = ev->hand_out.proposal;
	u64 ballot;

	if (paxos_bootstrap_why_not(core))
		return paxos_refuse(ev, -EPERM, paxos_bootstrap_why_not(core));
	if (!paxos_claim_take(core, ev->hand_out.above))
		return paxos_refuse(ev, -ERANGE,
				    "the ballot to exceed is too far above those of the voters");
	ballot = paxos_ballot_above(core->highest_seen, core->config.node);
	if (!ballot)
		return paxos_refuse(ev, -EOVERFLOW, "no higher ballot exists");
	p->owner = ev->hand_out.owner;
	p->ballot = ballot;
	p->phase = PAXOS_PHASE_HANDED;
	p->next = core->proposals;
	core->proposals = p;
	core->highest_seen = ballot;
	ev->ballot = ballot;
	ev->instance = core->log.prefix + 1;
}

static void send_prepare(const struct paxos_proposal *p, u64 page, u64 to,
			 struct paxos_outbox *ob)
{
	struct paxos_out *out = paxos_outbox_message(ob, PAXOS_WIRE_PREPARE, to);

	if (!out)
		return;
	out->msg.prepare.ballot = p->ballot;
	out->msg.prepare.nonce = p->nonce;
	out->msg.prepare.from = p->from;
	out->msg.prepare.page = page;
	out->msg.prepare.single = p->single;
}

static enum paxos_reason prepare_own(struct paxos_core *core, const struct paxos_proposal *p,
				     struct paxos_outbox *ob)
{
	const struct paxos_msg msg = {
		.type = PAXOS_WIRE_PREPARE,
		.prepare = {
			.ballot = p->ballot, .nonce = p->nonce, .from = p->from, .page = p->from,
			.single = p->single,
		},
	};

	return paxos_acceptor_prepare(core, core->config.node, &msg, ob);
}

/**
 * paxos_proposal_prepare - begin phase 1
 * @core: the group
 * @ev: PAXOS_EVENT_PREPARE
 * @ob: the outbox
 *
 * P10: this node's acceptor promises first, and PREPARE is sent only when that promise is durable.
 * The kernel reports this promise to the owner, just as it reports the promises of other voters.
 */
void paxos_proposal_prepare(struct paxos_core *core, struct paxos_event *ev,
			    struct paxos_outbox *ob)
{
	struct paxos_proposal *p = find_owned(core, ev, ev->prepare.ballot, ev->prepare.owner);
	enum paxos_reason reason;
	struct paxos_slot *slot;
	int i;

	if (!p)
		return;
	if (p->phase == PAXOS_PHASE_OVER)
		return refuse_reason(ev, PAXOS_REASON_BALLOT);
	if (p->phase != PAXOS_PHASE_HANDED)
		return paxos_refuse(ev, -EBUSY,
				    "the ballot is prepared already: ask for another ballot");
	if (!ev->prepare.instance || ev->prepare.instance > paxos_log_window_end(&core->log))
		return refuse_reason(ev, PAXOS_REASON_WINDOW);
	if (ev->prepare.instance <= core->log.trim)
		return refuse_reason(ev, PAXOS_REASON_TRIMMED);

	p->nonce = ev->prepare.nonce;
	p->from = ev->prepare.instance;
	p->single = ev->prepare.single;
	p->began_at = core->now;
	p->asked = p->from;
	for (i = 0; i < PAXOS_VOTERS_MAX; i++)
		p->page[i] = p->from;
	slot = paxos_log_find(&core->log, p->from);
	if (p->single && slot && slot->chosen) {
		paxos_core_tell_chosen(core, slot, ob);
		return;
	}
	p->phase = PAXOS_PHASE_PREPARING;
	reason = prepare_own(core, p, ob);
	if (reason == PAXOS_REASON_BALLOT) {
		/* The owner gets a REFUSED, as from any other voter. */
		p->phase = PAXOS_PHASE_OVER;
		return;
	}
	if (reason != PAXOS_REASON_OK) {
		p->phase = PAXOS_PHASE_HANDED;
		return refuse_reason(ev, reason);
	}
	p->waits = core->awaited > core->durable;
	if (!p->waits)
		send_prepare(p, p->from, paxos_core_others(core), ob);
	proposal_retry_soon(core, p);
}

/*
 * P6, P13: does this page make the voter's promise void? A void promise must not count towards the
 * quorum. There are two cases:
 *
 * - The voter has trimmed the first instance that the PREPARE asks for. So the voter cannot report
 *   its vote for that instance, and the owner would wrongly conclude that the voter has not voted.
 * - The voter reports a vote at the proposal's ballot or at a higher one.
 */
static bool voids_promise(const struct paxos_proposal *p, const struct paxos_msg *msg)
{
	u16 i;

	if (msg->promise.trim >= p->from)
		return true;
	for (i = 0; i < msg->n_entries; i++)
		if (!msg->entry[i].chosen && msg->entry[i].ballot >= p->ballot)
			return true;
	return false;
}

static void use_report(struct paxos_core *core, struct paxos_proposal *p, u8 from,
		       const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	u16 i;

	for (i = 0; i < msg->n_entries; i++) {
		const struct paxos_entry *entry = &msg->entry[i];

		p->highest = max(p->highest, entry->instance);
		if (from != core->config.node && entry->instance > p->held) {
			p->held = entry->instance;
			p->holder = from;
		}
		if (entry->chosen) {
			paxos_learner_claim(core, from, entry, ob);
		} else if (entry->instance == p->from && entry->ballot > p->reported) {
			p->reported = entry->ballot;
			p->reporter = from;
		}
	}
}

/*
 * A voter answers one PREPARE with several pages. If the last of them arrives while an earlier page
 * is missing, the earlier page is lost. Ask for the lost page immediately, but only one time, and
 * leave further requests to the retransmission timer. Without this limit, a link that loses all
 * long datagrams would make this node request the same pages in every round trip.
 */
static void ask_for_lost_page(struct paxos_proposal *p, u8 from, u64 page,
			      const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	const u64 bit = paxos_node_bit(from);

	if (((p->whole | p->again) & bit) || msg->promise.page < page || msg->promise.more)
		return;
	p->again |= bit;
	send_prepare(p, page, bit, ob);
}

/**
 * paxos_proposal_promise - receive PROMISE: one page of a voter's promise
 * @core: the group
 * @from: the sender; the step has checked that it is a voter
 * @msg: the message
 * @ob: the outbox
 *
 * P6: a page is accepted only if all earlier pages have arrived. P12: a promise counts towards the
 * quorum only when all its pages have arrived.
 *
 * Context: any, under the group's lock; O(entries).
 * Return: PAXOS_REASON_OK, or the reason why the page was dropped.
 */
enum paxos_reason paxos_proposal_promise(struct paxos_core *core, u8 from,
					 const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	struct paxos_proposal *p = paxos_core_proposal(core, msg->promise.ballot);
	int i = paxos_membership_index(&core->membership, from);
	struct paxos_note *note;

	if (!p || p->phase == PAXOS_PHASE_HANDED || p->phase == PAXOS_PHASE_OVER || i < 0)
		return PAXOS_REASON_STALE;
	if (msg->promise.nonce != p->nonce)
		return PAXOS_REASON_NONCE;
	if (msg->promise.from != p->from || msg->promise.single != p->single)
		return PAXOS_REASON_FIELD;
	if ((p->whole & paxos_node_bit(from)) || msg->promise.page != p->page[i]) {
		ask_for_lost_page(p, from, p->page[i], msg, ob);
		return PAXOS_REASON_DUPLICATE;
	}
	if (voids_promise(p, msg))
		return PAXOS_REASON_BALLOT;
	if (p->waits && from == core->config.node) {
		p->waits = false;
		send_prepare(p, p->from, paxos_core_others(core), ob);
	}

	note = paxos_outbox_note(ob, PAXOS_NOTE_PROMISE);
	/*
	 * The owner must see every page. If the outbox has no room for the note, treat the page as
	 * lost, so that it is requested again.
	 */
	if (!note || !paxos_outbox_note_entries(ob, note, msg))
		return PAXOS_REASON_OUTBOX_FULL;

	if (p->single || msg->promise.upto == U64_MAX)
		p->whole |= paxos_node_bit(from);
	else
		p->page[i] = msg->promise.upto + 1;
	p->again &= ~paxos_node_bit(from);
	if (p->phase == PAXOS_PHASE_PREPARING) {
		proposal_retry_soon(core, p);
		if (paxos_quorum_has(p->whole, core->membership.options.quorum.phase_1))
			p->phase = PAXOS_PHASE_PREPARED;
	}

	note->owner = p->owner;
	note->ballot = p->ballot;
	note->node = from;
	note->from = msg->promise.page;
	note->upto = msg->promise.upto;
	note->trim = msg->promise.trim;
	note->whole = p->whole & paxos_node_bit(from);
	note->quorum = p->phase != PAXOS_PHASE_PREPARING;
	if (!(p->whole & paxos_node_bit(from)) && !msg->promise.more)
		send_prepare(p, p->page[i], paxos_node_bit(from), ob);
	use_report(core, p, from, msg, ob);
	return PAXOS_REASON_OK;
}

/**
 * paxos_proposal_refused - receive REFUSED
 * @core: the group
 * @from: the member that refused
 * @msg: the message
 * @ob: the outbox
 *
 * P16: once this node knows of a higher ballot, it sends nothing more with the refused ballot. It
 * still counts votes that arrive for the refused ballot.
 *
 * Return: PAXOS_REASON_OK; STALE if this refusal concerns no proposal any more; or LEAP if the
 * member names a ballot that fails the plausibility check.
 */
enum paxos_reason paxos_proposal_refused(struct paxos_core *core, u8 from,
					 const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	struct paxos_proposal *p = paxos_core_proposal(core, msg->refused.ballot);
	struct paxos_note *note;

	if (!p || p->phase == PAXOS_PHASE_HANDED)
		return PAXOS_REASON_STALE;
	if (!paxos_claim_ballot(core, from, msg->refused.highest, ob))
		return PAXOS_REASON_LEAP;
	/*
	 * The ACCEPT of this ballot may reach a voter before the PREPARE does. The voter then
	 * refuses the PREPARE, because it never promises a ballot at which it has already voted.
	 * Ignore such a refusal, because the voter knows no higher ballot.
	 */
	if (msg->refused.reason == PAXOS_REFUSAL_BALLOT && msg->refused.highest == p->ballot &&
	    p->phase != PAXOS_PHASE_PREPARING)
		return PAXOS_REASON_STALE;
	if (msg->refused.reason == PAXOS_REFUSAL_BALLOT && msg->refused.highest >= p->ballot) {
		p->phase = PAXOS_PHASE_OVER;
		if (paxos_core_leads(core, p->ballot))
			paxos_leader_end(core, PAXOS_GRANT_OUTBID, msg->refused.highest, ob);
	}
	if (paxos_core_leads(core, p->ballot))
		paxos_stream_refused(core, from, msg);
	note = paxos_outbox_note(ob, PAXOS_NOTE_REFUSED);
	if (note) {
		note->owner = p->owner;
		note->ballot = p->ballot;
		note->node = from;
		note->instance = msg->refused.instance;
		note->reason = msg->refused.reason;
		note->highest = msg->refused.highest;
	}
	return PAXOS_REASON_OK;
}

static void proposal_send_accept(struct paxos_core *core, u64 ballot, u64 instance,
				 struct paxos_value *value, bool again, u64 to,
				 struct paxos_outbox *ob)
{
	struct paxos_out *out = paxos_outbox_message(ob, PAXOS_WIRE_ACCEPT,
						     to & ~paxos_core_self(core));

	if (!out)
		return;
	out->msg.accept.ballot = ballot;
	out->msg.accept.kept = true;
	out->msg.accept.again = again;
	if (!paxos_outbox_append(ob, out, instance, ballot, value, false))
		ob->n_out--;
	else
		paxos_flow_charge(core, out->to, out->size);
}

/*
 * If the ballot is granted and the proposal has an ACCEPT in flight, let leader.c retransmit that
 * ACCEPT from now on. The proposal is then free for another instance.
 */
static void give_to_leader(struct paxos_core *core, struct paxos_proposal *p)
{
	if (!p->granted || p->phase != PAXOS_PHASE_ACCEPTING)
		return;
	paxos_leader_finishes(core, p->instance, true);
	paxos_proposal_end_phase_2(p);
}

/*
 * P11: this node's acceptor votes before an ACCEPT is sent. In one instance, it never votes for two
 * values at one ballot.
 */
static enum paxos_reason vote_first(struct paxos_core *core, const struct paxos_proposal *p,
				    struct paxos_slot *slot, struct paxos_value *value,
				    struct paxos_outbox *ob)
{
	enum paxos_reason reason;

	/* P12 */
	if (PAXOS_VIOLATED(!paxos_quorum_has(p->whole, core->membership.options.quorum.phase_1)))
		return PAXOS_REASON_STALE;
	if (slot->vbal == p->ballot && !paxos_vid_equal(&slot->vval->id, &value->id))
		return PAXOS_REASON_EQUIVOCATION;
	if (!paxos_log_has_room(&core->log, slot, value->length))
		return PAXOS_REASON_WINDOW;
	reason = paxos_acceptor_vote(core, core->config.node, slot, p->ballot, value, ob);
	if (reason != PAXOS_REASON_OK)
		return reason;
	slot->tally.ballot = p->ballot;
	slot->tally.id = value->id;
	slot->tally.voters = 0;
	paxos_acceptor_answer(core, core->config.node, p->ballot, slot, ob);
	return PAXOS_REASON_OK;
}

/* Send ACCEPT for this instance. The proposal repeats the ACCEPT until a value is chosen. */
static enum paxos_reason begin_phase_2(struct paxos_core *core, struct paxos_proposal *p,
				       struct paxos_slot *slot, struct paxos_value *value,
				       struct paxos_outbox *ob)
{
	enum paxos_reason reason;

	p->instance = slot->instance;
	p->id = value->id;
	p->value = paxos_value_get(value);
	reason = vote_first(core, p, slot, value, ob);
	if (reason == PAXOS_REASON_OK) {
		proposal_send_accept(core, p->ballot, slot->instance, value, false,
				     paxos_core_others(core), ob);
		if (value->length > PAXOS_INLINE_MAX)
			paxos_transfer_fragments(core, slot->instance, p->ballot, value,
						 paxos_core_others(core), ob);
		p->phase = PAXOS_PHASE_ACCEPTING;
		proposal_retry_soon(core, p);
		return PAXOS_REASON_OK;
	}
	paxos_proposal_forget_value(p);
	if (reason == PAXOS_REASON_BALLOT)
		p->phase = PAXOS_PHASE_OVER;
	return reason;
}

/*
 * A promise has reported a vote, and this node lacks the bytes of that vote's value. Ask for the
 * bytes. The first request goes only to p->reporter, the voter that most likely has the value. If
 * that voter does not answer, ask all voters. Ask even the voters whose promise is incomplete,
 * because the owner may have found the vote in one of their pages.
 */
static void fetch_value(struct paxos_core *core, const struct paxos_proposal *p, bool again,
			struct paxos_outbox *ob)
{
	u64 to = paxos_core_others(core);

	if (p->granted && paxos_pull_brings(core, p->instance))
		return;
	if (!again && p->reporter && to & paxos_node_bit(p->reporter))
		to = paxos_node_bit(p->reporter);
	paxos_fragment_request(ob, to, p->instance, p->ballot, &p->id, U32_MAX);
}

static void begin_fetch(struct paxos_core *core, struct paxos_proposal *p, u64 instance,
			const struct paxos_vid *id, struct paxos_outbox *ob)
{
	p->instance = instance;
	p->id = *id;
	p->phase = PAXOS_PHASE_FETCHING;
	/* A new leader that lacks one reported value probably lacks the later ones, too. */
	if (p->granted && instance < p->held && paxos_catchup_pull_votes(core, p->holder, p->held))
		paxos_stream_held(core, p->holder, instance, p->held);
	fetch_value(core, p, false, ob);
	proposal_retry_soon(core, p);
}

/*
 * Propose the owner's value for an instance below the first instance of the grant. Hand the
 * ACCEPT to the leader at once, even if the proposal is busy fetching a value for another instance.
 *
 * If the instance is decided, or if this node has already voted there at this ballot, send nothing.
 * @value may be NULL only in these two cases.
 */
static enum paxos_reason finish_instance(struct paxos_core *core, struct paxos_proposal *p,
					 struct paxos_slot *slot, const struct paxos_vid *id,
					 struct paxos_value *value, struct paxos_outbox *ob)
{
	enum paxos_reason reason;

	if (slot->chosen)
		return PAXOS_REASON_OK;
	/* An ACCEPT at this ballot was sent before, and leader.c retransmits it. */
	if (slot->vbal == p->ballot)
		return paxos_vid_equal(&slot->vval->id, id) ? PAXOS_REASON_OK :
							      PAXOS_REASON_EQUIVOCATION;
	reason = vote_first(core, p, slot, value, ob);
	if (reason == PAXOS_REASON_OK)
		paxos_leader_finishes(core, slot->instance, false);
	else if (reason == PAXOS_REASON_BALLOT)
		p->phase = PAXOS_PHASE_OVER;
	return reason;
}

/*
 * Is the proposal busy with an undecided instance below @instance? A proposal fetches only one
 * value at a time. The lower instance has priority, because the window may have no room for other
 * values until that instance is decided.
 */
static bool fetches_lower(const struct paxos_core *core, const struct paxos_proposal *p,
			  u64 instance)
{
	return paxos_proposal_is_busy(p) && p->instance < instance &&
	       p->instance > core->log.prefix;
}

static void refuse_busy(struct paxos_event *ev, const struct paxos_proposal *p)
{
	ev->instance = p->instance;
	paxos_refuse(ev, -EBUSY, "the ballot is in use for another instance");
}

static const char *why_no_accept(const struct paxos_proposal *p, const struct paxos_event *ev)
{
	if (p->single && ev->accept.instance != p->from)
		return "the ballot is prepared for another instance only";
	if (ev->accept.instance < p->from)
		return "the ballot is prepared for higher instances only";
	return NULL;
}

/*
 * P11: an owner that has granted its ballot may propose only below the first instance of the grant.
 * It may do so only while this node leads with the ballot.
 */
static bool is_granted_away(const struct paxos_core *core, const struct paxos_proposal *p,
			    u64 instance)
{
	return p->granted && (!paxos_core_leads(core, p->ballot) ||
			      instance >= core->grant.first);
}

/**
 * paxos_proposal_accept - begin phase 2
 * @core: the group
 * @ev: PAXOS_EVENT_ACCEPT
 * @ob: the outbox
 *
 * P12: a quorum must have sent whole promises. P13: the program, not the kernel, applies the value
 * rule.
 *
 * A ballot that is not granted works on one instance at a time. A granted ballot may have any
 * number of ACCEPTs in flight, but fetches only one value at a time. The owner of a granted ballot
 * learns the results from paxos_leader_finished().
 */
void paxos_proposal_accept(struct paxos_core *core, struct paxos_event *ev,
			   struct paxos_outbox *ob)
{
	struct paxos_proposal *p = find_owned(core, ev, ev->accept.ballot, ev->accept.owner);
	const struct paxos_vid *id = &ev->accept.id;
	enum paxos_reason reason = PAXOS_REASON_OK;
	struct paxos_value *value = ev->accept.value;
	struct paxos_slot *slot;

	if (!p)
		return;
	if (value)
		id = &value->id;
	if (paxos_proposal_is_busy(p) && p->instance != ev->accept.instance && !p->granted)
		return refuse_busy(ev, p);
	slot = paxos_log_find(&core->log, ev->accept.instance);
	if (slot && slot->chosen && !p->granted) {
		p->instance = slot->instance;
		paxos_core_tell_chosen(core, slot, ob);
		return;
	}
	if (p->phase == PAXOS_PHASE_OVER)
		return refuse_reason(ev, PAXOS_REASON_BALLOT);
	if (p->phase < PAXOS_PHASE_PREPARED)
		return paxos_refuse(ev, -EPERM, "no quorum of promises yet");
	if (why_no_accept(p, ev))
		return paxos_refuse(ev, -EINVAL, why_no_accept(p, ev));
	if (is_granted_away(core, p, ev->accept.instance))
		return paxos_refuse(ev, -EPERM,
				    "the ballot is granted: only the kernel proposes by it");
	if (p->granted && ev->accept.instance <= core->log.prefix)
		return paxos_leader_finished(core, ob);
	if (paxos_proposal_is_busy(p) && p->instance == ev->accept.instance) {
		if (!paxos_vid_equal(&p->id, id))
			paxos_refuse(ev, -EBUSY, "the ballot is in use for another value");
		return;
	}
	slot = paxos_log_slot(&core->log, ev->accept.instance, &reason);
	if (!slot)
		return refuse_reason(ev, reason);
	if (!value)
		value = paxos_log_value(slot, id);
	if (p->granted && (value || slot->chosen || slot->vbal == p->ballot))
		reason = finish_instance(core, p, slot, id, value, ob);
	else if (fetches_lower(core, p, ev->accept.instance))
		return refuse_busy(ev, p);
	else if (value)
		reason = begin_phase_2(core, p, slot, value, ob);
	else
		begin_fetch(core, p, ev->accept.instance, id, ob);
	if (reason != PAXOS_REASON_OK)
		refuse_reason(ev, reason);
}

/**
 * paxos_proposal_have - continue the proposals that were waiting for a fetched value
 * @core: the group
 * @from: the member that had the value
 * @slot: the instance
 * @value: the value, complete
 * @ob: the outbox
 */
void paxos_proposal_have(struct paxos_core *core, u8 from, struct paxos_slot *slot,
			 struct paxos_value *value, struct paxos_outbox *ob)
{
	struct paxos_proposal *p;

	for (p = core->proposals; p; p = p->next) {
		enum paxos_reason reason;

		if (p->phase != PAXOS_PHASE_FETCHING || p->instance != slot->instance ||
		    !paxos_vid_equal(&p->id, &value->id))
			continue;
		p->reporter = from;
		reason = p->granted ? finish_instance(core, p, slot, &value->id, value, ob) :
				      begin_phase_2(core, p, slot, value, ob);
		if (reason == PAXOS_REASON_OK && !p->granted)
			continue;
		paxos_acceptor_refuse(core, core->config.node, p->ballot, p->instance, reason,
				      ob);
		/* The slot keeps the value, so the owner's next attempt need not fetch it again. */
		paxos_proposal_end_phase_2(p);
	}
}

/**
 * paxos_proposal_wants - is any proposal fetching this value?
 * @core: the group
 * @instance: the instance
 * @id: the value
 *
 * Return: true if a proposal is fetching the value.
 */
bool paxos_proposal_wants(const struct paxos_core *core, u64 instance,
			  const struct paxos_vid *id)
{
	const struct paxos_proposal *p;

	for (p = core->proposals; p; p = p->next)
		if (p->phase == PAXOS_PHASE_FETCHING && p->instance == instance &&
		    paxos_vid_equal(&p->id, id))
			return true;
	return false;
}

/**
 * paxos_proposal_value - find a value that this node proposes
 * @core: the group
 * @instance: the instance
 * @id: the value
 *
 * Return: the value without a new reference, or NULL.
 */
struct paxos_value *paxos_proposal_value(const struct paxos_core *core, u64 instance,
					 const struct paxos_vid *id)
{
	const struct paxos_proposal *p;

	for (p = core->proposals; p; p = p->next)
		if (p->value && p->instance == instance && paxos_vid_equal(&p->id, id))
			return p->value;
	return NULL;
}

/**
 * paxos_proposal_grant - begin to lead with a ballot
 * @core: the group
 * @ev: PAXOS_EVENT_GRANT
 * @ob: the outbox
 *
 * See paxos_leader_grant().
 */
void paxos_proposal_grant(struct paxos_core *core, struct paxos_event *ev,
			  struct paxos_outbox *ob)
{
	struct paxos_proposal *p = find_owned(core, ev, ev->grant.ballot, ev->grant.owner);

	if (!p)
		return;
	paxos_leader_grant(core, p, ev, ob);
	give_to_leader(core, p);
}

/**
 * paxos_proposal_drop - take ballots back
 * @core: the group
 * @ev: PAXOS_EVENT_DROP or DROP_OWNER; the dropped proposals are put on its list @dropped, for the
 *	caller to free
 * @owner: true = drop all ballots of the owner, false = drop only the ballot that @ev names
 * @ob: the outbox
 *
 * P11: this node sends nothing more with these ballots. It still counts votes that arrive for them,
 * because such votes may complete a quorum.
 */
void paxos_proposal_drop(struct paxos_core *core, struct paxos_event *ev, bool owner,
			 struct paxos_outbox *ob)
{
	struct paxos_proposal **link = &core->proposals;
	struct paxos_proposal *p;

	if (!owner && !find_owned(core, ev, ev->drop.ballot, ev->drop.owner))
		return;
	while ((p = *link)) {
		if (p->owner != ev->drop.owner || (!owner && p->ballot != ev->drop.ballot)) {
			link = &p->next;
			continue;
		}
		*link = p->next;
		if (owner && paxos_core_leads(core, p->ballot))
			core->grant.owner = 0;
		if (paxos_core_leads(core, p->ballot))
			paxos_leader_end(core, PAXOS_GRANT_RESIGNED, 0, ob);
		paxos_proposal_forget_value(p);
		p->next = ev->dropped;
		ev->dropped = p;
	}
}

/*
 * This node's acceptor has promised a higher ballot. P16: send nothing more with the proposal's
 * ballot. The owner gets a REFUSED, as from any other voter.
 */
static void proposal_outbid(struct paxos_core *core, struct paxos_proposal *p, u64 instance,
			    struct paxos_outbox *ob)
{
	p->phase = PAXOS_PHASE_OVER;
	paxos_acceptor_refuse(core, core->config.node, p->ballot, instance,
			      PAXOS_REASON_BALLOT, ob);
}

/* A voter has just switched to this node's membership, so it may have refused a PREPARE. */
void paxos_proposal_prepare_at(struct paxos_core *core, u8 voter, struct paxos_outbox *ob)
{
	const int i = paxos_membership_index(&core->membership, voter);
	const struct paxos_proposal *p;

	for (p = core->proposals; p && i >= 0; p = p->next)
		if (p->phase == PAXOS_PHASE_PREPARING && !p->waits &&
		    !(p->whole & paxos_node_bit(voter)))
			send_prepare(p, p->page[i], paxos_node_bit(voter), ob);
}

/*
 * Send PREPARE again to voters whose promise is not complete. If there is a quorum already, ask
 * only this node's own acceptor.
 */
static void prepare_again(struct paxos_core *core, struct paxos_proposal *p,
			  struct paxos_outbox *ob)
{
	const u64 done = p->phase == PAXOS_PHASE_PREPARING ? p->whole : ~paxos_core_self(core);
	u64 first = 0;
	int i;

	/*
	 * The proposal still waits for this node's own promise. When the promise became durable,
	 * the outbox may have had no room for it. So ask for the promise again.
	 */
	if (p->waits) {
		prepare_own(core, p, ob);
		return;
	}
	for (i = 0; i < core->membership.options.quorum.voters; i++) {
		u64 bit = paxos_node_bit(core->membership.voter[i].node);

		if (done & bit)
			continue;
		if (p->page[i] == p->from)
			first |= bit;
		else
			send_prepare(p, p->page[i], bit, ob);
	}
	send_prepare(p, p->from, first, ob);
}

static void proposal_accept_again(struct paxos_core *core, struct paxos_proposal *p,
				  struct paxos_outbox *ob)
{
	struct paxos_slot *slot = paxos_log_find(&core->log, p->instance);

	if (!slot || slot->tally.ballot != p->ballot)
		return;
	if (paxos_ballot_outbids(paxos_acceptor_promised(core, slot), p->ballot))
		return proposal_outbid(core, p, p->instance, ob);
	/* A voter would ask for the fragments that still wait here. */
	proposal_send_accept(core, p->ballot, p->instance, p->value, true,
			     paxos_core_others(core) & ~slot->tally.voters & ~core->transfer.nodes,
			     ob);
}

/*
 * Are pages of this node's own promise missing? The outbox of one step may be too small for all
 * pages.
 *
 * The owner needs these pages even if other voters already form a quorum. If the owner grants the
 * ballot to the kernel, the grant must begin above all instances in which this node has voted. The
 * owner learns from the pages which instances these are.
 */
static bool lacks_own_pages(const struct paxos_core *core, const struct paxos_proposal *p)
{
	return (p->phase == PAXOS_PHASE_PREPARING || p->phase == PAXOS_PHASE_PREPARED) &&
	       !p->granted && !(p->whole & paxos_core_self(core)) && !p->waits;
}

static u64 own_page(const struct paxos_core *core, const struct paxos_proposal *p)
{
	return p->page[paxos_membership_index(&core->membership, core->config.node)];
}

/*
 * Is it time to ask this node's own acceptor for another page? Returns true if the last requested
 * page has arrived and the promise is not yet whole.
 */
static bool has_own_pages(const struct paxos_core *core, const struct paxos_proposal *p)
{
	return lacks_own_pages(core, p) && own_page(core, p) != p->asked;
}

static bool is_waiting(const struct paxos_core *core, const struct paxos_proposal *p)
{
	return p->phase == PAXOS_PHASE_PREPARING || paxos_proposal_is_busy(p) ||
	       lacks_own_pages(core, p);
}

/**
 * paxos_proposal_tick - repeat messages that were not answered
 * @core: the group
 * @ob: the outbox
 *
 * The time between two retransmissions doubles each time, up to PAXOS_RETRY_MAX_MS. The fragments
 * of a long value are not repeated, because each voter asks for the fragments that it lacks.
 *
 * Context: any, under the group's lock.
 */
void paxos_proposal_tick(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_proposal *p;
	int n = 0;

	for (p = core->proposals; p; p = p->next) {
		if (has_own_pages(core, p)) {
			p->asked = own_page(core, p);
			send_prepare(p, p->asked, paxos_core_self(core), ob);
		}
		if (!is_waiting(core, p) || core->now < p->retry.at)
			continue;
		if (n++ == TICK_PROPOSALS)
			break;
		paxos_retry_back_off(core, &p->retry);
		if (!paxos_proposal_is_busy(p))
			prepare_again(core, p, ob);
		else if (p->phase == PAXOS_PHASE_FETCHING)
			fetch_value(core, p, true, ob);
		else
			proposal_accept_again(core, p, ob);
	}
}

/**
 * paxos_proposal_deadline - get the time of the next paxos_proposal_tick()
 * @core: the group
 *
 * Return: time in ms, U64_MAX = never.
 */
u64 paxos_proposal_deadline(const struct paxos_core *core)
{
	const struct paxos_proposal *p;
	u64 deadline = U64_MAX;

	for (p = core->proposals; p; p = p->next) {
		if (has_own_pages(core, p))
			return core->now + 1;
		if (is_waiting(core, p))
			deadline = min(deadline, p->retry.at);
	}
	return deadline;
}
