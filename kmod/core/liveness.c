// SPDX-License-Identifier: GPL-2.0
/*
 * Node liveness: while leaders are quiesced, one LIVENESS message for each pair of hosts replaces
 * the heartbeats of all groups that they share. The message confirms all heartbeats and answers
 * that its sender sent in the present epoch. The sender begins a new epoch when one of them is no
 * longer true. So a LIVENESS message extends timeouts. It is not a vote, a promise or an answer to
 * a read. P26, P38
 */
#include "liveness.h"

static_assert(sizeof(struct paxos_wire_liveness) == 64, "no holes");
static_assert(offsetof(struct paxos_wire_liveness, type) ==
		      offsetof(struct paxos_wire_header, type),
	      "the type is at the same place in all messages");
static_assert(sizeof(struct paxos_wire_liveness) < PAXOS_WIRE_FRAME,
	      "shorter than all other messages");

static void expire_period(struct paxos_liveness *liveness, u64 now)
{
	if (!liveness->until || now < liveness->until)
		return;
	liveness->period = liveness->later;
	liveness->until = now < liveness->later_until ? liveness->later_until : 0;
	liveness->later_until = 0;
}

/*
 * Remember a longer period, which applies after the present one has ended. If there are several,
 * the shortest of them applies until the last one ends.
 */
static void keep_period(struct paxos_liveness *liveness, u64 period, u64 until)
{
	liveness->later = liveness->later_until ? min(liveness->later, period) : period;
	liveness->later_until = max(liveness->later_until, until);
}

/**
 * paxos_liveness_want - ask for regular messages to a node
 * @liveness: the messages between this node and the other
 * @period: time between two messages in ms
 * @now: the time
 * @until: time when the messages end, unless this is called again
 *
 * Groups may ask for different periods. The shortest one applies, because messages may come too
 * often without harm. The longer ones apply after it has ended.
 */
void paxos_liveness_want(struct paxos_liveness *liveness, u64 period, u64 now, u64 until)
{
	u64 due;

	expire_period(liveness, now);
	if (!liveness->until) {
		liveness->due_at = U64_MAX;
	} else if (period > liveness->period) {
		keep_period(liveness, period, until);
		return;
	} else if (period < liveness->period) {
		keep_period(liveness, liveness->period, liveness->until);
		liveness->until = 0;
	} else {
		/* An answer may have postponed the next message. */
		liveness->until = max(liveness->until, until);
		return;
	}
	liveness->period = period;
	liveness->until = max(liveness->until, until);
	due = paxos_next_multiple(now, liveness->period);
	liveness->due_at = min(liveness->due_at, due);
}

/**
 * paxos_liveness_due - get the time of the next message
 * @liveness: the messages between this node and the other
 * @now: the time
 *
 * Return: time in ms, U64_MAX = never.
 */
u64 paxos_liveness_due(struct paxos_liveness *liveness, u64 now)
{
	expire_period(liveness, now);
	return liveness->until ? liveness->due_at : U64_MAX;
}

/**
 * paxos_liveness_write - write the next message
 * @liveness: the messages between this node and the other
 * @own: epoch of this node
 * @number: number of the message; this node counts its messages to all nodes together
 * @now: the time
 * @answer: the message answers one that came
 * @buf: PAXOS_LIVENESS_SIZE bytes, filled in except key and tag, which paxos_tag_seal_liveness()
 *	writes
 *
 * Neither the number nor the epoch may be lower than in the last message to the same node.
 *
 * An answer says all that a regular message would. So the next regular message is due only one and
 * a half periods later. The other node should send its next message before that time, and this
 * node's answer postpones the regular message again.
 */
void paxos_liveness_write(struct paxos_liveness *liveness, const struct paxos_epoch *own,
			  u64 number, u64 now, bool answer, u8 *buf)
{
	struct paxos_wire_liveness w = {
		.version = PAXOS_WIRE_VERSION,
		.run_id = cpu_to_be64(own->run_id),
		.epoch = cpu_to_be64(own->epoch),
		.number = cpu_to_be64(number),
		.echo_run_id = cpu_to_be64(liveness->last_run_id),
		.echo_number = cpu_to_be64(liveness->last_number),
		.type = PAXOS_WIRE_LIVENESS,
		.flags = answer ? PAXOS_WIRE_LIVENESS_ANSWER : 0,
		.length = cpu_to_be16(sizeof(w)),
	};

	liveness->sent = number;
	if (answer)
		liveness->told_at = now;
	expire_period(liveness, now);
	if (liveness->until)
		liveness->due_at = answer ? max(liveness->due_at,
						now + liveness->period + liveness->period / 2) :
					    paxos_next_multiple(now, liveness->period);
	memcpy(buf, &w, sizeof(w));
}

/**
 * paxos_liveness_is_message - is this datagram a LIVENESS message?
 * @buf: the datagram
 * @len: its length in bytes
 *
 * Return: true if paxos_liveness_read() decodes it; false if it is for a group.
 */
bool paxos_liveness_is_message(const u8 *buf, size_t len)
{
	return len == PAXOS_LIVENESS_SIZE &&
	       buf[offsetof(struct paxos_wire_liveness, type)] == PAXOS_WIRE_LIVENESS;
}

/**
 * paxos_liveness_read - decode a LIVENESS message
 * @buf: PAXOS_LIVENESS_SIZE bytes; call paxos_tag_check_liveness() first
 * @msg: filled in
 *
 * Context: any.
 * Return: PAXOS_REASON_OK, or why the message is refused.
 */
enum paxos_reason paxos_liveness_read(const u8 *buf, struct paxos_liveness_msg *msg)
{
	struct paxos_wire_liveness w;

	memcpy(&w, buf, sizeof(w));
	if (w.version != PAXOS_WIRE_VERSION)
		return PAXOS_REASON_VERSION;
	if (be16_to_cpu(w.length) != sizeof(w))
		return PAXOS_REASON_LENGTH;
	if (w.sender || w.group || w.pad)
		return PAXOS_REASON_PADDING;
	msg->run_id = be64_to_cpu(w.run_id);
	msg->epoch = be64_to_cpu(w.epoch);
	msg->number = be64_to_cpu(w.number);
	msg->echo_run_id = be64_to_cpu(w.echo_run_id);
	msg->echo_number = be64_to_cpu(w.echo_number);
	msg->answer = w.flags & PAXOS_WIRE_LIVENESS_ANSWER;
	if ((w.flags & ~PAXOS_WIRE_LIVENESS_ANSWER) || !msg->run_id || !msg->number)
		return PAXOS_REASON_FIELD;
	return PAXOS_REASON_OK;
}

/* Is the message a new answer? It must echo a number of this node that is above @echoed. */
static bool liveness_answers(const struct paxos_liveness *liveness, const struct paxos_epoch *own,
			     const struct paxos_liveness_msg *msg)
{
	return msg->echo_run_id == own->run_id && msg->echo_number > liveness->echoed &&
	       msg->echo_number <= liveness->sent;
}

/**
 * paxos_liveness_receive - receive a LIVENESS message
 * @liveness: the messages between this node and the sender
 * @own: epoch of this node
 * @msg: the message
 * @now: the time
 *
 * A message whose run id has changed counts only if it answers a message of this node. A
 * recorded or damaged message cannot do that. Even if a message does not count, this node's next
 * message repeats its run id and number. If the peer has really restarted, it answers that message,
 * and the answer counts.
 *
 * Return: PAXOS_REASON_OK, or why the message is dropped.
 */
enum paxos_reason paxos_liveness_receive(struct paxos_liveness *liveness,
					 const struct paxos_epoch *own,
					 const struct paxos_liveness_msg *msg, u64 now)
{
	const struct paxos_epoch theirs = { .run_id = msg->run_id, .epoch = msg->epoch };
	const bool answers = liveness_answers(liveness, own, msg);

	/*
	 * Each message repeats the number of the last one that its sender received. So a message
	 * with a new answer is newer than all before it, even if a forged one had a higher number.
	 */
	if (msg->run_id == liveness->run_id && !answers) {
		if (msg->number <= liveness->number)
			return PAXOS_REASON_DUPLICATE;
		if (msg->epoch < liveness->epoch)
			return PAXOS_REASON_STALE;
	}
	liveness->last_run_id = msg->run_id;
	liveness->last_number = msg->number;
	if (msg->run_id != liveness->run_id) {
		if (liveness->run_id && !answers)
			return PAXOS_REASON_OK;
		liveness->run_id = msg->run_id;
		liveness->heard.answered_at = 0;
	}
	liveness->epoch = msg->epoch;
	liveness->number = msg->number;
	liveness->heard.epoch_id = paxos_epoch_id(&theirs);
	liveness->heard.heard_at = now;
	if (!answers)
		return PAXOS_REASON_OK;
	liveness->echoed = msg->echo_number;
	liveness->heard.answered_at = now;
	return PAXOS_REASON_OK;
}

/**
 * paxos_liveness_needs_answer - does a message that was received need an answer?
 * @liveness: the messages between this node and the sender
 * @msg: the message
 * @now: the time
 *
 * Answer only one of the messages that come within a millisecond. After a link was blocked, all
 * delayed messages come at once, and an answer to each would delay newer datagrams. The next answer
 * acknowledges all of them.
 *
 * Return: true if it does.
 */
bool paxos_liveness_needs_answer(const struct paxos_liveness *liveness,
				 const struct paxos_liveness_msg *msg, u64 now)
{
	return !msg->answer && liveness->told_at != now;
}
