/* SPDX-License-Identifier: GPL-2.0 */
/* Node liveness: one message between two hosts replaces the heartbeats of many idle groups. */
#ifndef _PAXOS_CORE_LIVENESS_H
#define _PAXOS_CORE_LIVENESS_H

#include "wire.h"

#define PAXOS_LIVENESS_SIZE	sizeof(struct paxos_wire_liveness)

/**
 * struct paxos_epoch - the present liveness epoch of a node
 * @run_id: random number, drawn when the node started
 * @epoch: number of the epoch. The node reports facts in its heartbeats and in its answers to
 *	heartbeats. It raises the number when one of these facts is no longer true.
 */
struct paxos_epoch {
	u64 run_id;
	u64 epoch;
};

/**
 * struct paxos_node_status - the status of another node, according to its LIVENESS messages
 * @epoch_id: epoch id in its last message, see paxos_epoch_id(); 0 = no message has arrived
 * @heard_at: time of its last message
 * @answered_at: time when its last "new answer" arrived, see liveness_answers(); 0 = never
 */
struct paxos_node_status {
	u64 epoch_id;
	u64 heard_at;
	u64 answered_at;
};

/*
 * Get the first multiple of @period after @now. Messages that are scheduled in this way become due
 * at the same time, so they can be sent together.
 */
static inline u64 paxos_next_multiple(u64 now, u64 period)
{
	return now - now % period + period;
}

/**
 * struct paxos_liveness_msg - a decoded LIVENESS message; see &struct paxos_wire_liveness
 * @run_id: run id of the sender
 * @epoch: epoch of the sender
 * @number: number of the message
 * @echo_run_id: run id of the last message that the sender received from this node, 0 = none
 * @echo_number: number of that message
 * @answer: the message is an answer, so the receiver does not answer it
 */
struct paxos_liveness_msg {
	u64 run_id;
	u64 epoch;
	u64 number;
	u64 echo_run_id;
	u64 echo_number;
	bool answer;
};

/**
 * struct paxos_liveness - the LIVENESS messages between this node and another
 * @heard: status of the other node, according to its messages
 * @run_id: the trusted run id of the other node, see paxos_liveness_receive(); 0 = none yet
 * @epoch: epoch of the other node
 * @number: number of the last message that arrived from the run @run_id
 * @last_run_id: run id of the last received message, even if this node did not trust that run id;
 *	this node's next message echoes @last_run_id and @last_number
 * @last_number: number of that message
 * @sent: number of the last message to the other node
 * @echoed: highest message number that the other node has echoed back to this node
 * @told_at: time when this node last answered the other node
 * @period: time between two regular messages to the other node in ms
 * @until: time until which @period applies, 0 = no regular messages are sent
 * @later: the period that applies after @until, in ms
 * @later_until: time until which @later applies, 0 = regular messages end at @until
 * @due_at: time of the next message
 */
struct paxos_liveness {
	struct paxos_node_status heard;
	u64 run_id;
	u64 epoch;
	u64 number;
	u64 last_run_id;
	u64 last_number;
	u64 sent;
	u64 echoed;
	u64 told_at;
	u64 period;
	u64 until;
	u64 later;
	u64 later_until;
	u64 due_at;
};

/**
 * paxos_epoch_id - get one number that identifies an epoch
 * @epoch: the epoch
 *
 * The id is the sum of the run id and the number of the epoch. Run ids are random 64-bit numbers,
 * and a node has few epochs. So two epochs hardly ever have the same id.
 *
 * Return: the epoch id, never 0.
 */
static inline u64 paxos_epoch_id(const struct paxos_epoch *epoch)
{
	const u64 id = epoch->run_id + epoch->epoch;

	return id ? id : 1;
}

void paxos_liveness_want(struct paxos_liveness *liveness, u64 period, u64 now, u64 until);
u64 paxos_liveness_due(struct paxos_liveness *liveness, u64 now);
void paxos_liveness_write(struct paxos_liveness *liveness, const struct paxos_epoch *own,
			  u64 number, u64 now, bool answer, u8 *buf);
bool paxos_liveness_is_message(const u8 *buf, size_t len);
enum paxos_reason paxos_liveness_read(const u8 *buf, struct paxos_liveness_msg *msg);
enum paxos_reason paxos_liveness_receive(struct paxos_liveness *liveness,
					 const struct paxos_epoch *own,
					 const struct paxos_liveness_msg *msg, u64 now);
bool paxos_liveness_needs_answer(const struct paxos_liveness *liveness,
				 const struct paxos_liveness_msg *msg, u64 now);

#endif
