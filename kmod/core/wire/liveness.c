// SPDX-License-Identifier: GPL-2.0
/*
 * Node liveness. While leaders are quiesced, one LIVENESS message between two hosts replaces the
 * heartbeats of many groups. The message covers all groups that use the same two addresses and the
 * same key.
 *
 * The message contains the sender's epoch. During an epoch, the sender sends heartbeats and answers
 * the heartbeats of other hosts. The LIVENESS message confirms that everything the sender reported
 * in this way is still true. As soon as one of these reports is no longer true, the sender begins a
 * new epoch.
 *
 * LIVENESS messages belong to a host and not to a group. So in this file and in liveness.h, "node"
 * means a host.
 *
 * A LIVENESS message only extends timeouts. It is not a vote, a promise or an answer to a read.
 * P26, P38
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
 * Groups request regular messages with paxos_liveness_want(). Each request has a period and an end
 * time, and the request with the shortest period applies first. This function saves a request that
 * has a longer period, so that this request can apply afterwards. There is room for only one saved
 * request, so merge several requests: use the shortest of their periods, and the latest of their
 * end times.
 */
static void keep_period(struct paxos_liveness *liveness, u64 period, u64 until)
{
	liveness->later = liveness->later_until ? min(liveness->later, period) : period;
	liveness->later_until = max(liveness->later_until, until);
}

/**
 * paxos_liveness_want - ask for regular messages to a node
 * @liveness: state of the messages between this node and the other node
 * @period: time between two messages in ms
 * @now: the time
 * @until: time when the messages end, unless this function is called again
 *
 * Groups may ask for different periods. The shortest period applies, because it does no harm if
 * messages come more often than a group needs. When the request for the shortest period has ended,
 * the longer periods apply.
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
		/*
		 * The period stays the same. Do not compute due_at again, because that would undo a
		 * postponement by paxos_liveness_write().
		 */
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
 * @liveness: state of the messages between this node and the other node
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
 * @liveness: state of the messages between this node and the other node
 * @own: epoch of this node
 * @number: number of the message; this node uses one counter for its messages to all nodes
 * @now: the time
 * @answer: the message is the answer to a received message
 * @buf: PAXOS_LIVENESS_SIZE bytes for the message; this function fills in everything except the key
 *	and the authentication tag. paxos_tag_seal_liveness() writes those two fields.
 *
 * Neither the number nor the epoch may be lower than in the last message to the same node.
 *
 * An answer contains the same information as a regular message. So when this node sends an answer,
 * it postpones its next regular message until one and a half periods from now. The next message of
 * the other node normally arrives before that time. This node answers again, and postpones its
 * regular message again. So only one of the two nodes has to send regular messages.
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
 * Return: true if the caller must pass it to paxos_liveness_read(); false if it is for a group.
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

/*
 * Is @msg a "new answer"? Each message echoes the run id and the number of the last message that
 * its sender has received. @msg is a new answer if it echoes a message that this node has sent, and
 * the echoed number is higher than in all earlier echoes. The flag PAXOS_WIRE_LIVENESS_ANSWER does
 * not matter here, so a regular message can be a new answer, too.
 */
static bool liveness_answers(const struct paxos_liveness *liveness, const struct paxos_epoch *own,
			     const struct paxos_liveness_msg *msg)
{
	return msg->echo_run_id == own->run_id && msg->echo_number > liveness->echoed &&
	       msg->echo_number <= liveness->sent;
}

/**
 * paxos_liveness_receive - receive a LIVENESS message
 * @liveness: state of the messages between this node and the sender
 * @own: epoch of this node
 * @msg: the message
 * @now: the time
 *
 * This node trusts the first run id that it receives. If a later message has a different run id,
 * the sender may have restarted. But the message may also be a replay from an earlier run. So this
 * node trusts the different run id only if the message is a "new answer", as defined at
 * liveness_answers(). An earlier run can echo only messages that it received before it ended. So
 * once the present run has echoed a later message, no such replay is a new answer. Until then, a
 * message of the earlier run that never arrived here can count once, like any delayed message. It
 * can only extend a timeout, and the next new answer restores the present run id.
 *
 * Even if this node does not trust the message, this node's next message echoes the received run id
 * and number. If the sender has really restarted, the sender in turn echoes this node's message.
 * This echo is a new answer, so this node then trusts the run id.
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
	 * A message is old if its number has not risen, or if its epoch has fallen. Drop such a
	 * message, unless it is a new answer. A new answer cannot be old, because its echo is
	 * higher than all earlier echoes. Without this exception, one forged message with a high
	 * number would block all genuine messages.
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
 * paxos_liveness_needs_answer - does this node have to answer a received message?
 * @liveness: state of the messages between this node and the sender
 * @msg: the message
 * @now: the time
 *
 * Answer at most one message each millisecond. After a link was blocked, all delayed messages
 * arrive at once, and an answer to each of them would delay newer datagrams. This node's next
 * answer acknowledges all of these messages.
 *
 * Return: true if the caller has to send an answer.
 */
bool paxos_liveness_needs_answer(const struct paxos_liveness *liveness,
				 const struct paxos_liveness_msg *msg, u64 now)
{
	return !msg->answer && liveness->told_at != now;
}
