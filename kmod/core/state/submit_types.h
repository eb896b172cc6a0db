/* SPDX-License-Identifier: GPL-2.0 */
/* The state of the programs' submissions and barriers. */
#ifndef _PAXOS_CORE_SUBMIT_TYPES_H
#define _PAXOS_CORE_SUBMIT_TYPES_H

#include "log.h"
#include "transport_types.h"
#include "wire/wire.h"

/* Maximum number of barriers that may wait at a node. */
#define PAXOS_BARRIERS_MAX	1024

/* Maximum number of questions that a node has in flight. */
#define PAXOS_QUESTIONS_MAX	32

#define PAXOS_INDEX_BUCKETS	256

/* If another member submits a value through this node, the submission has this owner. */
#define PAXOS_OWNER_RELAYED	U64_MAX

/**
 * struct paxos_submission - a value that waits to be decided
 * @next: next submission in &paxos_outbox.done
 * @other_end: if it is the first or the last parked submission of its owner: the other one
 * @lower: subtree of &struct paxos_index with lower ids
 * @higher: subtree with higher ids
 * @older: the submission before it
 * @younger: the submission after it
 * @owner: program that is told the result, 0 = the program is gone; or PAXOS_OWNER_RELAYED
 * @value: the value; the submission holds a reference to it
 * @ballot: ballot of the leader that the value was sent to. If the value was sent straight to the
 *	voters in a fast round, this is the leader's fast ballot.
 * @number: position of the value among the values sent to that leader. In a fast round, this is the
 *	instance for which the value was sent.
 * @instance: instance where the value was decided, 0 = unknown
 * @taken_ns: &paxos_core.now_ns when the core took the value
 * @sent_ns: time when its last bytes were last sent; valid if @sent is set
 * @cost: what it counts for in &struct paxos_admission, 0 = it is relayed
 * @offset: bytes that have left in the present transmission, 0 between two transmissions
 * @sent: the whole value was sent under @number
 * @repaired: the last transmission was due to @lost
 * @lost: the leader has reported @number as missing, and the value has yet to be repeated
 * @parked: it waits in &struct paxos_admission, and not in the queue
 * @orphan: its program has ended while the value was in flight
 *
 * For a value of a local program, the caller of paxos_step() allocates the submission. For a value
 * that this node relays, the core takes the memory from the pool.
 */
struct paxos_submission {
	union {
		struct paxos_submission *next;
		struct paxos_submission *other_end;
	};
	struct paxos_submission *lower;
	struct paxos_submission *higher;
	struct paxos_submission *older;
	struct paxos_submission *younger;
	u64 owner;
	struct paxos_value *value;
	u64 ballot;
	u64 number;
	u64 instance;
	u64 taken_ns;
	u64 sent_ns;
	u32 cost;
	u32 offset;
	bool sent;
	bool repaired;
	bool lost;
	bool parked;
	bool orphan;
};

/**
 * struct paxos_admission_sample - a measurement of what the group has in flight
 * @timed: the submission whose decision ends it, NULL = no measurement is under way
 * @begun_ns: time when @timed was admitted
 * @decided: cost of all values that have been decided since then, from any node
 * @admitted: &paxos_admission.admitted at that time
 * @starves: a value was parked at that time, and none has had its turn since
 * @ended: @timed is decided, and the budget has yet to be adapted
 */
struct paxos_admission_sample {
	const struct paxos_submission *timed;
	u64 begun_ns;
	u64 decided;
	u32 admitted;
	bool starves;
	bool ended;
};

/**
 * struct paxos_admission - keeps a bulk writer's backlog out of the queue, see admission.c
 * @first: the parked submission whose turn it is
 * @last: the last parked submission
 * @parked: number of parked submissions
 * @spent: cost that the owner of @first has admitted in this turn
 * @admitted: cost of the submissions in the queue, in bytes
 * @budget: no parked value is admitted while @admitted is this high, 0 = there was no sample yet
 * @resumes_at: no parked value is admitted until a tick at this time, 0 = there is no pause
 * @sample: the measurement for the next @budget
 */
struct paxos_admission {
	struct paxos_submission *first;
	struct paxos_submission *last;
	u32 parked;
	u32 spent;
	u32 admitted;
	u32 budget;
	u64 resumes_at;
	struct paxos_admission_sample sample;
};

/**
 * struct paxos_index - the submissions by the ids of their values, see index.c
 * @root: the tree of each bucket
 */
struct paxos_index {
	struct paxos_submission *root[PAXOS_INDEX_BUCKETS];
};

/**
 * struct paxos_submissions - the queue of submissions, and how they are sent to the leader
 * @index: all submissions, also the parked ones
 * @admission: the parked submissions; @count and @memory include them
 * @oldest: first of the queue
 * @youngest: last of the queue
 * @next_to_send: first submission that was not sent, NULL = all were sent
 * @first_unacked: first submission that the leader has not acknowledged
 * @fresh: first submission that came in this step, NULL = none
 * @count: number of submissions from this node's programs
 * @orphans: how many of these are in flight for a program that has ended
 * @relayed: number of submissions that this node relays for other members
 * @memory: bytes that the values of all submissions take from the pool
 * @relay: member that forwards the values to the leader, 0 = this node sends to the leader
 * @avoid: relays that have failed, bit node - 1 for each. A relay has failed if this node sent
 *	values through it and none of them was decided in time. This node tries other relays first.
 * @unreached: ballot of a leader that has acknowledged no value in time, 0 = none; while this node
 *	follows that leader, it prefers to send through a relay
 * @ballot: ballot of the leader that the values are sent to
 * @number: number of the next value that is sent to that leader for the first time
 * @acked: the number that the leader expects next, according to its last acknowledgment
 * @rewound_to: number at which the last retransmission began, 0 = none. After a SUBMIT is lost, the
 *	leader answers every later SUBMIT with the same expected number. This node retransmits after
 *	the first such answer and stores the number here. It then ignores further answers with that
 *	number.
 * @rewound_at: time of that retransmission
 * @fetched: id of the long value whose missing fragments the receiver has asked for since the last
 *	retransmission, all zero = none
 * @probes: after a timeout, this node has yet to repeat its last value as a probe
 * @probed: it has sent that probe, and the receiver has not answered that it has all values
 * @after: this node sends no value until its decided prefix has reached this instance, because the
 *	previous leader may have decided some of the values already
 * @inherited: the leader probably found the instances below this one open, 0 = it has decided them
 * @decided_ns: time when the decided prefix last rose
 * @full: the leader has no room now
 * @held: @next_to_send waits until earlier values are decided, or until a flow has room
 * @repairs: some submission may be marked as lost, or @next_to_send has gone back
 * @retry: when @first_unacked is overdue
 */
struct paxos_submissions {
	struct paxos_index index;
	struct paxos_admission admission;
	struct paxos_submission *oldest;
	struct paxos_submission *youngest;
	struct paxos_submission *next_to_send;
	struct paxos_submission *first_unacked;
	struct paxos_submission *fresh;
	u32 count;
	u32 orphans;
	u32 relayed;
	u64 memory;
	u8 relay;
	u64 avoid;
	u64 unreached;
	u64 ballot;
	u64 number;
	u64 acked;
	u64 rewound_to;
	u64 rewound_at;
	struct paxos_vid fetched;
	bool probes;
	bool probed;
	u64 after;
	u64 inherited;
	u64 decided_ns;
	bool full;
	bool held;
	bool repairs;
	struct paxos_retry retry;
};

/**
 * struct paxos_arrival - a member's value that cannot be taken yet; a small chunk of the pool
 * @next: the arrival with the next higher number
 * @number: number that the member gave the value
 * @bytes: the value, and its missing fragments
 * @ended: the member has sent all of the value, so missing fragments are lost
 */
struct paxos_arrival {
	struct paxos_arrival *next;
	u64 number;
	struct paxos_reassembly bytes;
	bool ended;
};

static inline size_t paxos_arrival_memory(const struct paxos_arrival *a)
{
	return paxos_value_memory(a->bytes.value) + paxos_pool_chunk_size(PAXOS_CHUNK_SMALL);
}

/**
 * struct paxos_intake - values that a member submits to this leader or relay
 * @expected: number that the member's next value must have, 0 = no value has arrived yet
 * @first: the arrival with the lowest number, which is at least @expected; NULL = none
 * @last: the arrival with the highest number
 * @memory: bytes that the arrivals take from the pool
 * @lossy_until: a gap has proved to be a loss shortly before this time
 * @retry: when to ask for the gaps again; valid if the member is in &paxos_core.intake_waits
 * @keeps: the member's last SUBMIT had the flag KEEP
 * @refuses: the member has to go back to @expected, and no later value is kept until it has
 */
struct paxos_intake {
	u64 expected;
	struct paxos_arrival *first;
	struct paxos_arrival *last;
	u64 memory;
	u64 lossy_until;
	struct paxos_retry retry;
	bool keeps;
	bool refuses;
};

/**
 * struct paxos_barriers - the waiting barriers
 * @first: the oldest barrier
 * @last: the newest barrier
 * @count: number of barriers
 * @lacking: instance for whose announcement @first waits, 0 = none
 * @remind: when this node asks the leader for that announcement
 */
struct paxos_barriers {
	struct paxos_barrier *first;
	struct paxos_barrier *last;
	u32 count;
	u64 lacking;
	struct paxos_retry remind;
};

/**
 * struct paxos_question - a question in flight, see question.c
 * @number: its number on the wire
 * @sent_at: time when it was first sent
 * @loyal: voters that have answered a poll since then, bit node - 1 for each
 * @point: the leader's point, if the leader is among @loyal
 * @timeout: us after which its answer is overdue
 */
struct paxos_question {
	u64 number;
	u64 sent_at;
	u64 loyal;
	u64 point;
	u32 timeout;
};

/**
 * struct paxos_questions - this node's questions, which have serials from 1 on
 * @asked: serial of the newest question
 * @answered: the questions up to this serial are answered or given up
 * @ballot: ballot of the leader that is asked
 * @membership: version of the membership whose voters are counted
 * @relayed: members that wait for a point from this node, bit node - 1 for each
 * @overlap_ns: time from which a new question may leave while others are in flight
 * @retry: the next retransmission
 * @relay: member that forwards the newest question to the leader, 0 = none
 * @waiting: one of @relayed waits for the next question
 * @kept: the leader or a relay may keep the newest question, and a new one would replace it
 * @polls_fail: too few voters answer this node, so the leader has to count them
 * @ring: the questions in flight, by serial
 */
struct paxos_questions {
	u64 asked;
	u64 answered;
	u64 ballot;
	u64 membership;
	u64 relayed;
	u64 overlap_ns;
	struct paxos_retry retry;
	u8 relay;
	bool waiting;
	bool kept;
	bool polls_fail;
	struct paxos_question ring[PAXOS_QUESTIONS_MAX];
};

#endif
