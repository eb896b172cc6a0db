/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The checkers look for violations in the history of a run. The history is built from the messages
 * that the nodes send and receive, and from the requests of programs. It relies on the state of the
 * nodes as little as possible, because a bug may have made that state wrong. A few things, such as
 * the memberships, still have to come from that state.
 */
#ifndef SIM_CHECK_HISTORY_H
#define SIM_CHECK_HISTORY_H

#include "sim.h"

#define SIM_INSTANCES	32768	/* highest instance that the history can hold */
#define SIM_ATTEMPTS	256	/* buckets of the hash table of ballots */

/**
 * struct vote - a vote of a voter, taken from the first ACCEPTED that contains it
 * @ballot: the ballot
 * @id: id of the value
 * @out: set if the ACCEPTED has left the node, or the node has sent it to itself. Only then does
 *	the vote count toward a quorum.
 * @heard: only for fast ballots: mask of the nodes that have received the ACCEPTED; bit 0 is node 1
 */
struct vote {
	uint64_t ballot;
	struct paxos_vid id;
	bool out;
	uint8_t heard;
};

/**
 * struct voter - promises and votes of a voter at one instance
 * @vote: its votes, by rising ballot
 * @n: number of votes
 * @size: allocated length of @vote
 * @promised: highest ballot among the voter's votes and promises at this instance; a promise for
 *	all instances does not count
 * @single: ballot of the last promise for this instance alone
 * @nonce: nonce of that promise
 */
struct voter {
	struct vote *vote;
	uint32_t n;
	uint32_t size;
	uint64_t promised;
	uint64_t single;
	uint64_t nonce;
};

/**
 * struct request - a request for votes: the first ACCEPT or ANY for a given instance and ballot
 * @ballot: the ballot
 * @id: id of the value, zero for an ANY
 * @heard: mask of the voters whose ACCEPTED the proposer has received; bit 0 is node 1
 * @event: number of the event during which the message was made
 */
struct request {
	uint64_t ballot;
	struct paxos_vid id;
	uint64_t heard;
	uint64_t event;
};

/*
 * The history of one instance. @chosen is set once a quorum has voted for a value. @id is that
 * value, and @ballot is the ballot of the first such quorum. @known is set once a node has stored
 * the value as chosen.
 */
struct instance {
	struct voter voter[SIM_NODES];
	struct request *request;
	uint32_t n_requests;
	bool chosen;
	bool known;
	uint64_t ballot;
	struct paxos_vid id;
	uint64_t hash;
};

/* A vote or a chosen value in a promise. */
struct report {
	uint64_t instance;
	uint64_t ballot;
	struct paxos_vid id;
	bool chosen;
};

/**
 * struct heard - the part of a voter's promise that the proposer has received
 * @upto: the proposer has received all pages (messages) of the promise up to this instance
 * @whole: set if the promise is complete
 * @report: votes and chosen values in these pages
 * @n: number of reports
 * @size: allocated length of @report
 */
struct heard {
	uint64_t upto;
	bool whole;
	struct report *report;
	uint32_t n;
	uint32_t size;
};

/**
 * struct attempt - a ballot that was handed out, and its use
 * @next: next in its bucket
 * @ballot: the ballot
 * @owner: owner id of the process that got the ballot
 * @node: node that handed out the ballot
 * @number: &sim_node.starts of @node when it handed out the ballot
 * @prepared: set if the owner has asked the node to prepare the ballot, and the request has
 *	succeeded
 * @nonce: nonce of that PREPARE
 * @from: first instance of that PREPARE
 * @single: set if that PREPARE asks for @from alone
 * @promised: set if the node's own acceptor has promised the ballot
 * @outbid: set if the node has received a higher ballot in an answer
 * @dropped: set if the owner has dropped the ballot
 * @opened: first instance of the first span that the node opened with this ballot, 0 = none
 * @membership: the membership that the ballot was prepared for
 * @heard: promises that the node has received, by node id - 1
 * @beat: for each heartbeat, the number of the event in which the leader made it; heartbeat n is at
 *	index n - 1
 * @n_beats: number of heartbeats
 * @beat_answered: the latest heartbeat that each voter has answered, by node id - 1. The heartbeat
 *	is given as its event number from @beat. Answers that report a higher ballot are ignored.
 *	A question that stands for an answer is given as the event in which it was made.
 */
struct attempt {
	struct attempt *next;
	uint64_t ballot;
	uint64_t owner;
	uint8_t node;
	uint32_t number;
	bool prepared;
	uint64_t nonce;
	uint64_t from;
	bool single;
	bool promised;
	bool outbid;
	bool dropped;
	uint64_t opened;
	const struct paxos_membership *membership;
	struct heard heard[SIM_NODES];
	uint64_t *beat;
	uint64_t n_beats;
	uint64_t beat_answered[SIM_NODES];
};

/*
 * A voter's promise for all instances. @ballot, @nonce and @from come from the voter's last PROMISE
 * message. A PROMISE may have to wait for the disk. In that case, promise.c checks the promise
 * before the message exists, and stores the promised ballot in @made.
 */
struct promise {
	uint64_t made;
	uint64_t ballot;
	uint64_t nonce;
	uint64_t from;
};

/**
 * struct change - a decided change of the membership
 * @before: the change before it
 * @membership: the new membership
 */
struct change {
	struct change *before;
	struct paxos_membership membership;
};

/**
 * struct group - history of a group since its last init; a new init begins another history
 * @next: the group that was initialized before this one
 * @identity: identity of the group
 * @first: the first membership
 * @change: the last change of the membership, NULL = none
 * @proven: set if checker_voter has computed the identity from the first membership and compared
 *	the result with @identity
 * @adopted: mask of the voters that have adopted the identity; bit 0 is node 1
 * @promise: promises for all instances, by node id - 1
 * @bound: for each voter, by node id - 1: the highest ballot among its promises and votes at all
 *	instances
 * @attempt: hash table of ballots
 * @top: highest instance so far
 * @instance: the instances by number
 */
struct group {
	struct group *next;
	uint8_t identity[PAXOS_ID_BYTES];
	struct paxos_membership first;
	struct change *change;
	bool proven;
	uint64_t adopted;
	struct promise promise[SIM_NODES];
	uint64_t bound[SIM_NODES];
	struct attempt *attempt[SIM_ATTEMPTS];
	uint64_t top;
	struct instance instance[SIM_INSTANCES + 1];
};

/**
 * struct witness - the checkers' data about a node; reset when the node starts
 * @number: &sim_node.starts of the node
 * @group: the group of the node, NULL = none yet
 * @record: number of its last record before the step
 * @prefix: its decided prefix before the step
 * @trim: its trim point before the step
 * @told: last instance that its DECIDED notes have reported
 * @highest: highest ballot that it has received or handed out
 * @reported: highest decided prefix that each member has reported to this node, by node id - 1
 * @reporter: for each member, the incarnation that @reported comes from
 * @any: for each leader, by node id - 1: the range of instances in the ANYs that this node has
 *	received from that leader. Only the ANYs with the leader's highest ballot are included.
 * @asked: the ballot of the FAST_ACCEPT that this step handles, if the sender owns that ballot;
 *	0 in all other steps
 */
struct witness {
	uint32_t number;
	struct group *group;
	uint64_t record;
	uint64_t prefix;
	uint64_t trim;
	uint64_t told;
	uint64_t highest;
	uint64_t reported[SIM_NODES];
	uint8_t reporter[SIM_NODES][PAXOS_ID_BYTES];
	struct paxos_span any[SIM_NODES];
	uint64_t asked;
};

/**
 * struct reading - a read through a barrier
 * @number: number of the barrier, unique in the run
 * @group: the group
 * @event: number of the event that began the read
 * @begun: time when the read began, by the clock of seen_now()
 * @ended: time when the read ended, by the same clock; 0 = it has not ended
 * @floor: highest instance for which &instance.known was set when the read began
 * @bound: &group.bound when the read began
 * @point: instance up to which the node must know the log before the read ends
 */
struct reading {
	uint64_t number;
	struct group *group;
	uint64_t event;
	uint64_t begun;
	uint64_t ended;
	uint64_t floor;
	uint64_t bound[SIM_NODES];
	uint64_t point;
};

struct saved;

/**
 * struct history - all that the checkers know of a run
 * @groups: the groups, last one first
 * @witness: the nodes by node id - 1
 * @reading: reads through barriers
 * @n_readings: number of reads
 * @readings_size: allocated length of @reading
 * @saved: the disks of the nodes by node id - 1, see durable.c
 * @relayed: for each client id: set if the node of this client has used a relay
 */
struct history {
	struct group *groups;
	struct witness witness[SIM_NODES];
	struct reading *reading;
	size_t n_readings;
	size_t readings_size;
	struct saved *saved[SIM_NODES];
	bool relayed[4 * SIM_OTHERS];
};

static inline struct witness *history_witness(struct sim *sim, const struct sim_node *node)
{
	return &sim->history->witness[node->id - 1];
}

static inline struct group *history_group(struct sim *sim, const struct sim_node *node)
{
	return history_witness(sim, node)->group;
}

void history_start(struct sim *sim);
void history_free(struct sim *sim);
void history_begin(struct sim *sim, struct sim_node *node);
void history_restart(struct sim *sim, struct sim_node *node);
void durable_saved(struct sim *sim, const struct sim_node *node, const uint8_t *batch);
uint64_t durable_vote(const struct sim *sim, const struct sim_node *node, uint64_t instance,
		      struct paxos_vid *id);
void history_adopt(struct sim *sim, struct sim_node *node);
void history_receive(struct sim *sim, struct sim_node *node, const struct paxos_header *header,
		     const struct paxos_msg *msg);
void history_receive_own(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg);
void history_event(struct sim *sim, struct sim_node *node, const struct paxos_event *event);
void history_make(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg);
void history_leave(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg);
void history_end_step(struct sim *sim, struct sim_node *node);
bool history_names(const struct paxos_membership *m, uint8_t node,
		   const uint8_t incarnation[PAXOS_ID_BYTES]);
const struct paxos_membership *history_membership(const struct group *group, uint64_t instance);
const struct paxos_membership *history_now(struct sim *sim, const struct sim_node *node);
struct instance *history_at(struct sim *sim, struct group *group, uint64_t instance);
struct attempt *history_attempt(const struct group *group, uint64_t ballot);
struct vote *history_vote(const struct voter *voter, uint64_t ballot);
struct request *history_request(const struct instance *in, uint64_t ballot);
bool history_is_opened(const struct instance *in, uint64_t ballot);
uint64_t history_promised(const struct group *group, const struct instance *in, uint8_t node);
uint64_t history_whole(const struct attempt *attempt);

#endif
