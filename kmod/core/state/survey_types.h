/* SPDX-License-Identifier: GPL-2.0 */
/* The state of leader/survey.c. Round trips and costs are in microseconds, other times in ms. */
#ifndef _PAXOS_CORE_SURVEY_TYPES_H
#define _PAXOS_CORE_SURVEY_TYPES_H

#include "types/port.h"

/**
 * struct paxos_pings - what PINGs have shown of another voter
 * @answered_at: time of its last answer, 0 = never
 * @reported_at: time of its last question
 * @lossy_until: it has missed a heartbeat of this leader shortly before this time
 * @history: one bit for each of the last questions, set if it was lost; bit 0 is the newest
 * @serial: the last question that it has answered
 * @lowest: lowest round trip in the second of @answered_at, and in the previous one with answers
 * @mean: smoothed round trip
 * @cost: the cost that it has reported, 0 = not known
 * @asked: questions since the rate of loss last changed; halved now and then
 * @lost: how many of these were lost
 * @priority: the priority that it has reported
 */
struct paxos_pings {
	u64 answered_at;
	u64 reported_at;
	u64 lossy_until;
	u64 history;
	u32 serial;
	u32 lowest[2];
	u32 mean;
	u32 cost;
	u16 asked;
	u16 lost;
	u8 priority;
};

/**
 * struct paxos_clients - the recent requests of the programs at one member
 * @writes: PAXOS_REQUEST_WEIGHT for each value, halved every second
 * @reads: the same for each question of a read
 */
struct paxos_clients {
	u64 writes;
	u64 reads;
};

/* A single request counts for 12 s, as long as the rounds that it causes. */
#define PAXOS_REQUEST_WEIGHT	4096ULL

/**
 * struct paxos_survey - this node's part in the measurement
 * @offered_until: a candidate counts as running until this time
 * @abstains_until: this node must not be handed the lead until this time
 * @expects_until: a resignation to this node counts as requested until this time
 * @used_until: the group counts as being in use until this time
 * @loaded_until: values have waited for a flow shortly before this time
 * @prefix: the decided prefix when the leader last looked for use
 * @due_at: time when the leader next considers a round
 * @asked_at: time of this node's last question
 * @serial: number of that question
 * @cost: the cost in that question
 * @round_at: time of the last round that this node has begun or heard of
 * @spacing: see &paxos_wire_ping.spacing, from that round
 * @priority: priority of the candidate, 0 = it takes no part in placement
 * @candidate: its priority in elections, 0 = it takes no part in them
 * @compares: the leader begins rounds at the high rate
 * @drains: the leader sends no values until @due_at
 * @halved_at: time when @clients were last halved
 * @clients: what this leader has served, by node id - 1
 * @path: the costs that voters have reported of their paths, by the places of the reporter and the
 *	other end in the membership; 0 = not known
 */
struct paxos_survey {
	u64 offered_until;
	u64 abstains_until;
	u64 expects_until;
	u64 used_until;
	u64 loaded_until;
	u64 prefix;
	u64 due_at;
	u64 asked_at;
	u32 serial;
	u32 cost;
	u64 round_at;
	u16 spacing;
	u8 priority;
	u8 candidate;
	bool compares;
	bool drains;
	u64 halved_at;
	struct paxos_clients clients[PAXOS_NODE_MAX];
	u32 path[PAXOS_VOTERS_MAX][PAXOS_VOTERS_MAX];
};

#endif
