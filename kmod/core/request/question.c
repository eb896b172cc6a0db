// SPDX-License-Identifier: GPL-2.0
/*
 * A question asks the leader for the point of all barriers that began before it was first sent.
 * The point holds once enough voters have been loyal to the leader since then. P26
 *
 * If this node and the leader are enough, the question says that this node is loyal. Otherwise this
 * node polls the leader and the other voters, and counts their answers. Both take one round trip,
 * and several such questions may be in flight.
 *
 * If neither works, the leader counts the voters with a heartbeat. If the leader is out of reach, a
 * relay, which is a member that follows it, asks a question of its own. Leader and relay keep one
 * question for each member, so no new question follows such a question until it is answered.
 */
#include "leader/confirm.h"
#include "question.h"
#include "state/submission.h"
#include "transport/flow.h"
#include "transport/retry.h"

/* A retransmission also goes to a relay after this many times paxos_core_retry_ms(). */
#define RELAY_AFTER	3

/* So many questions may overlap others without a pause. */
#define QUESTION_BURST		4
#define QUESTION_PAUSE_US	250U

static struct paxos_question *question_at(struct paxos_core *core, u64 serial)
{
	return &core->questions.ring[serial % PAXOS_QUESTIONS_MAX];
}

static struct paxos_question *oldest_question(struct paxos_core *core)
{
	return question_at(core, core->questions.answered + 1);
}

static u8 asked_leader(const struct paxos_core *core)
{
	return (u8)paxos_ballot_node(core->questions.ballot);
}

/* A number is very unlikely to repeat, even after a restart, so no old answer matches it. */
static u64 fresh_number(const struct paxos_core *core)
{
	const struct paxos_config *c = &core->config;
	u64 seed[2] = { c->boot, core->questions.asked };
	u64 key[2], number;

	memcpy(key, c->incarnation, sizeof(key));
	number = paxos_siphash(key, seed, sizeof(seed));
	return number ? number : 1;
}

void paxos_question_send(u64 to, const struct paxos_barrier_msg *msg, struct paxos_outbox *ob)
{
	struct paxos_out *out = paxos_outbox_message(ob, PAXOS_WIRE_BARRIER, to);

	if (out)
		out->msg.barrier = *msg;
}

/* Loyal voters add up only for one ballot and one membership. */
static bool asks_under(const struct paxos_core *core, u64 ballot)
{
	return core->questions.ballot == ballot &&
	       core->questions.membership == core->membership.version;
}

/*
 * Ask for all points again, because a new leader need not decide all instances that the old one
 * opened. Members repeat the questions that this node relays.
 */
static void start_over(struct paxos_core *core, u64 ballot)
{
	struct paxos_questions *all = &core->questions;
	struct paxos_barrier *b;

	all->ballot = ballot;
	all->membership = core->membership.version;
	all->answered = all->asked;
	all->relay = 0;
	all->waiting = false;
	all->relayed = 0;
	all->polls_fail = false;
	for (b = core->barriers.first; b; b = b->next)
		b->question = all->asked + 1;
}

/* Let the timer run for the oldest question in flight, from the time when that was first sent. */
static void time_oldest(struct paxos_core *core)
{
	struct paxos_questions *all = &core->questions;
	const struct paxos_question *q = oldest_question(core);

	paxos_retry_start(core, &all->retry, q->timeout);
	/* After a stall of this host, further answers may be queued. */
	all->retry.at = max(all->retry.at - (core->now - q->sent_at), core->now + 1);
}

/* Has the timer of the oldest question run out already? */
static bool has_repeated(struct paxos_core *core)
{
	const u32 timeout = oldest_question(core)->timeout;

	return core->questions.retry.us > min(timeout, PAXOS_RETRY_MAX_US - 1);
}

/* The point of question @serial is confirmed. It serves the earlier questions, too. */
static void close_questions(struct paxos_core *core, u64 serial, u64 point, struct paxos_outbox *ob)
{
	struct paxos_questions *all = &core->questions;
	struct paxos_barrier_msg answer = { .ballot = all->ballot, .point = point, .answer = true };
	struct paxos_barrier *b;
	u64 nodes;

	/* P39: the point also holds for older barriers, whose own point may be false. */
	for (b = core->barriers.first; b && b->question <= serial; b = b->next)
		b->point = b->question > all->answered ? point : min(b->point, point);
	for (nodes = all->relayed; nodes; nodes &= nodes - 1) {
		const struct paxos_read *read = &core->read[__ffs64(nodes)];

		if (read->question > serial)
			continue;
		answer.number = read->number;
		paxos_question_send(nodes & -nodes, &answer, ob);
		all->relayed &= ~(nodes & -nodes);
	}
	/* A question that is not kept gets its own answer, unless a datagram is lost. */
	if (serial > all->answered + 1 && !all->kept && !has_repeated(core))
		core->repairs++;
	all->answered = serial;
	if (paxos_question_is_open(core))
		time_oldest(core);
}

static bool has_point(const struct paxos_core *core, const struct paxos_question *q)
{
	return q->loyal & paxos_node_bit(asked_leader(core));
}

/* @voter was loyal after question @serial was first sent, and so after each earlier question. */
static void count_loyal(struct paxos_core *core, u64 serial, u8 voter, u64 point,
			struct paxos_outbox *ob)
{
	for (; serial > core->questions.answered; serial--) {
		struct paxos_question *q = question_at(core, serial);

		if (q->loyal & paxos_node_bit(voter))
			return;
		q->loyal |= paxos_node_bit(voter);
		if (voter == asked_leader(core))
			q->point = point;
		if (has_point(core, q) && paxos_quorum_has(q->loyal, paxos_confirm_size(core))) {
			core->questions.polls_fail = false;
			return close_questions(core, serial, q->point, ob);
		}
	}
}

/* Get the serial of the question in flight that has this number, 0 = none. */
static u64 find_question(struct paxos_core *core, u64 number)
{
	u64 serial;

	for (serial = core->questions.answered + 1; serial <= core->questions.asked; serial++)
		if (question_at(core, serial)->number == number)
			return serial;
	return 0;
}

static enum paxos_reason take_answer(struct paxos_core *core, u8 from,
				     const struct paxos_barrier_msg *msg, struct paxos_outbox *ob)
{
	const u64 serial = find_question(core, msg->number);
	struct paxos_questions *all = &core->questions;
	u64 loyal;

	if (!serial || !asks_under(core, msg->ballot))
		return PAXOS_REASON_STALE;
	if (msg->poll) {
		count_loyal(core, serial, from, msg->point, ob);
		return PAXOS_REASON_OK;
	}
	if (from != asked_leader(core) && from != all->relay)
		return PAXOS_REASON_STALE;
	loyal = question_at(core, serial)->loyal | paxos_node_bit(asked_leader(core));
	if (all->polls_fail && paxos_quorum_has(loyal, paxos_confirm_size(core)))
		all->polls_fail = false;
	close_questions(core, serial, msg->point, ob);
	return PAXOS_REASON_OK;
}

static void give_answer(struct paxos_core *core, u8 to, const struct paxos_barrier_msg *answer,
			struct paxos_outbox *ob)
{
	if (to == core->config.node)
		take_answer(core, to, answer, ob);
	else
		paxos_question_send(paxos_node_bit(to), answer, ob);
}

/* Answer the questions of @members, which this leader has kept and confirmed. */
void paxos_question_answer(struct paxos_core *core, u64 members, struct paxos_outbox *ob)
{
	struct paxos_barrier_msg answer = { .ballot = core->grant.ballot, .answer = true };

	for (; members; members &= members - 1) {
		const u8 node = (u8)(__ffs64(members) + 1);

		answer.number = core->read[node - 1].number;
		answer.point = core->read[node - 1].point;
		give_answer(core, node, &answer, ob);
	}
}

/* Like a barrier, a member waits for the next question: those in flight may miss a value. */
static enum paxos_reason relay_question(struct paxos_core *core, u8 from,
					const struct paxos_barrier_msg *msg)
{
	struct paxos_questions *all = &core->questions;
	struct paxos_read *read = &core->read[from - 1];

	if (!core->leader.ballot || core->leader.ballot != msg->ballot)
		return PAXOS_REASON_STALE;
	if (!asks_under(core, msg->ballot))
		start_over(core, msg->ballot);
	if ((all->relayed & paxos_node_bit(from)) && read->number == msg->number)
		return PAXOS_REASON_DUPLICATE;
	all->relayed |= paxos_node_bit(from);
	all->waiting = true;
	read->number = msg->number;
	read->question = all->asked + 1;
	return PAXOS_REASON_OK;
}

/* Receive a question or an answer, perhaps from this node. O(members + barriers + window) */
enum paxos_reason paxos_question_receive(struct paxos_core *core, u8 from,
					 const struct paxos_barrier_msg *msg,
					 struct paxos_outbox *ob)
{
	struct paxos_barrier_msg answer = {
		.ballot = msg->ballot, .number = msg->number, .answer = true, .poll = true,
	};

	if (msg->answer)
		return take_answer(core, from, msg, ob);
	if (msg->poll && paxos_confirm_poll(core, from, msg->ballot, &answer.point)) {
		give_answer(core, from, &answer, ob);
		return PAXOS_REASON_OK;
	}
	if (paxos_core_leads(core, msg->ballot))
		return paxos_confirm_keep(core, from, msg, ob);
	return msg->poll ? PAXOS_REASON_STALE : relay_question(core, from, msg);
}

/* Get the ballot of the leader to ask. If this node follows none, use that of a relay's leader. */
static u64 find_ballot(const struct paxos_core *core)
{
	const u8 relay = core->leader.ballot ? 0 : paxos_submission_find_relay(core);

	return relay ? core->peer[relay - 1].follows : core->leader.ballot;
}

/* This node's datagrams may not reach the leader, although the leader's heartbeats arrive. */
static u64 relay_due_at(struct paxos_core *core)
{
	if (core->grant.ballot)
		return U64_MAX;
	if (!core->leader.ballot)
		return 0;
	return oldest_question(core)->sent_at + RELAY_AFTER * paxos_core_retry_ms(core);
}

/* Poll the voters whose answers are missing, except the leader. Returns false if too few can. */
static bool poll_voters(struct paxos_core *core, const struct paxos_question *q,
			struct paxos_outbox *ob)
{
	const struct paxos_barrier_msg poll = {
		.ballot = core->questions.ballot, .number = q->number, .poll = true,
	};
	const u64 leader = paxos_node_bit(asked_leader(core)), self = paxos_core_self(core);
	u64 able = core->members & paxos_core_others(core);

	if (paxos_confirm_is_loyal(core, poll.ballot))
		able |= self;
	if (!(able & leader) || !paxos_quorum_has(able, paxos_confirm_size(core)))
		return false;
	if (able & self & ~leader)
		count_loyal(core, core->questions.asked, core->config.node, 0, ob);
	if (!paxos_quorum_has(q->loyal | leader, paxos_confirm_size(core)))
		paxos_question_send(able & ~(q->loyal | leader), &poll, ob);
	return true;
}

/* Get the us after which the leader's answer to @msg, or a voter's, is overdue. */
static u32 question_timeout(const struct paxos_core *core, const struct paxos_barrier_msg *msg)
{
	const u8 leader = asked_leader(core);
	const u32 point = leader == core->config.node ? 0 : paxos_pto_us(core, leader);
	/* A reader that cannot count itself needs one more of the others. */
	const u32 size = paxos_confirm_size(core) + !paxos_confirm_is_loyal(core, msg->ballot);
	const u32 voters = msg->loyal ? 0 : paxos_quorum_us(core, size);

	return msg->poll ? max(point, voters) : point + voters;
}

static void ask_leader(struct paxos_core *core, struct paxos_question *q, struct paxos_outbox *ob)
{
	struct paxos_questions *all = &core->questions;
	struct paxos_barrier_msg msg = { .ballot = all->ballot, .number = q->number };
	const u8 leader = asked_leader(core);

	msg.loyal = paxos_confirm_by_pair(core, all->ballot) &&
		    core->members & paxos_node_bit(leader);
	/* Polls that fail still go to the voters, to find out when they work again. */
	msg.poll = !msg.loyal && poll_voters(core, q, ob) && !all->polls_fail;
	all->kept |= !msg.loyal && !msg.poll;
	q->timeout = question_timeout(core, &msg);
	if (leader == core->config.node)
		paxos_question_receive(core, leader, &msg, ob);
	else
		paxos_question_send(paxos_node_bit(leader), &msg, ob);
}

static void ask_relay(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_questions *all = &core->questions;
	const struct paxos_barrier_msg msg = {
		.ballot = all->ballot, .number = paxos_question_number(core),
	};

	all->kept = true;
	all->relay = paxos_submission_find_relay(core);
	if (all->relay)
		paxos_question_send(paxos_node_bit(all->relay), &msg, ob);
}

/* Only the newest question is repeated, because its answer serves all. */
static void repeat_question(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_questions *all = &core->questions;
	const struct paxos_question *oldest = oldest_question(core);
	const bool repeated = has_repeated(core);

	paxos_retry_back_off(core, &all->retry);
	core->repairs++;
	/* The leader has answered, and too few voters have, twice. It may reach more of them. */
	all->polls_fail |= has_point(core, oldest) && repeated;
	if (has_point(core, oldest) && !core->grant.ballot)
		paxos_flow_refresh(core, paxos_core_others(core) & ~oldest->loyal);
	if (core->now >= relay_due_at(core))
		ask_relay(core, ob);
	else
		all->retry.at = min(all->retry.at, relay_due_at(core));
	if (core->leader.ballot)
		ask_leader(core, question_at(core, all->asked), ob);
}

/*
 * Questions that overlap others are paced, so that the reads of a flood share them, and so that the
 * ring lasts for a round trip.
 */
static void pace_questions(struct paxos_core *core)
{
	struct paxos_questions *all = &core->questions;
	const u32 timeout = oldest_question(core)->timeout;
	const u32 pause = 1000 * max(timeout / PAXOS_QUESTIONS_MAX, QUESTION_PAUSE_US);
	const u64 credit = min_t(u64, (QUESTION_BURST - 1) * pause, core->now_ns);

	all->overlap_ns = max(all->overlap_ns, core->now_ns - credit) + pause;
}

static void new_question(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_questions *all = &core->questions;
	const bool overlaps = paxos_question_is_open(core);
	struct paxos_question *q = question_at(core, ++all->asked);

	*q = (struct paxos_question){
		.number = fresh_number(core),
		.sent_at = core->now,
		.timeout = 1000 * paxos_core_retry_ms(core),
	};
	all->waiting = false;
	all->kept = false;
	all->relay = 0;
	if (overlaps)
		pace_questions(core);
	if (core->leader.ballot)
		ask_leader(core, q, ob);
	else
		ask_relay(core, ob);
	if (!overlaps && paxos_question_is_open(core))
		time_oldest(core);
}

/* Get the time from which a new question is due, U64_MAX = never. */
static u64 next_question_at(const struct paxos_core *core)
{
	const struct paxos_questions *all = &core->questions;

	if (!paxos_question_is_wanted(core))
		return U64_MAX;
	if (!paxos_question_is_open(core))
		return core->now;
	if (all->kept || all->asked - all->answered == PAXOS_QUESTIONS_MAX)
		return U64_MAX;
	return core->now_ns >= all->overlap_ns ? core->now :
						 div_u64(all->overlap_ns + 999999, 1000000);
}

/* Send the question or the retransmission that is due. */
void paxos_question_ask(struct paxos_core *core, struct paxos_outbox *ob)
{
	const u64 ballot = find_ballot(core);

	if (!asks_under(core, ballot))
		start_over(core, ballot);
	if (!ballot)
		return;
	if (core->now >= next_question_at(core))
		new_question(core, ob);
	if (paxos_question_is_open(core) && core->now >= core->questions.retry.at)
		repeat_question(core, ob);
}

/* Get the time of the next paxos_question_ask(), U64_MAX = never. */
u64 paxos_question_deadline(const struct paxos_core *core)
{
	u64 ballot;

	if (!core->barriers.first && !core->questions.relayed)
		return U64_MAX;
	ballot = find_ballot(core);
	if (!ballot)
		return U64_MAX;
	if (!asks_under(core, ballot))
		return core->now;
	if (!paxos_question_is_open(core))
		return next_question_at(core);
	return min(next_question_at(core), core->questions.retry.at);
}
