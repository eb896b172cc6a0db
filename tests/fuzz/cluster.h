/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Describes a cluster: its nodes, which run the code of kmod/core, and the datagrams between these
 * nodes. Everything is in the memory of one process. The input of the fuzzer decides what happens
 * next.
 */
#ifndef FUZZ_CLUSTER_H
#define FUZZ_CLUSTER_H

#include "fuzz.h"
#include "program.h"
#include "step.h"

#define CLUSTER_NODES	6	/* at most five voters and a learner */
#define CLUSTER_MAIL	96	/* datagrams in flight; one more pushes out the oldest */
#define CLUSTER_ROUNDS	48	/* ballots of proposers */
#define CLUSTER_REPORTS	48	/* reported votes and chosen values, for each ballot */
#define CLUSTER_VALUES	64	/* values that one run can make */
#define CLUSTER_SLOTS	512	/* instances remembered for each node */
#define CLUSTER_VOTES	512	/* votes remembered for all nodes */
#define CLUSTER_SENT	128	/* entries remembered from the sent ACCEPTs */

/**
 * struct made - a value that the fuzzer has made; value_of() computes its bytes from its id
 * @id: id of the value; the digest in the id depends on the group's identity
 * @length: length in bytes
 * @kind: enum paxos_kind
 */
struct made {
	struct paxos_vid id;
	uint32_t length;
	uint8_t kind;
};

/**
 * struct seen - a slot as it was after the last step
 * @group: first bytes of the group's identity
 * @instance: instance of the slot, 0 = none
 * @promised: ballot that the acceptor has promised for this instance alone
 * @vbal: ballot of the acceptor's vote, 0 = no vote
 * @vote: id of the value that the acceptor voted for
 * @is_chosen: @chosen is valid
 * @chosen: id of the chosen value
 */
struct seen {
	uint64_t group;
	uint64_t instance;
	uint64_t promised;
	uint64_t vbal;
	struct paxos_vid vote;
	bool is_chosen;
	struct paxos_vid chosen;
};

/**
 * struct mail - a datagram on its way
 * @to: set of receivers; bit 0 stands for node 1
 * @from: the sender
 * @length: length of @bytes
 * @bytes: the datagram, in a buffer of exactly this length
 */
struct mail {
	uint64_t to;
	uint8_t from;
	uint16_t length;
	uint8_t *bytes;
};

/**
 * struct report - a vote or a chosen value in a promise
 * @node: voter that sent the promise
 * @instance: the instance
 * @ballot: ballot of the vote
 * @id: the value
 * @chosen: the value is chosen
 */
struct report {
	uint8_t node;
	uint64_t instance;
	uint64_t ballot;
	struct paxos_vid id;
	bool chosen;
};

/**
 * struct round - a ballot of a proposer
 * @ballot: the ballot
 * @owner: number by which the core identifies the proposer
 * @node: node that handed the ballot out
 * @starts: how often that node had started when it handed the ballot out
 * @from: first instance that the ballot's PREPARE asks for
 * @single: the PREPARE asks only for the instance @from
 * @prepared: the node accepted a PREPARE request
 * @granted: the ballot was granted to the node
 * @whole: set of voters that have sent their complete promise; bit 0 stands for node 1
 * @n: number of elements in @report
 * @report: votes and chosen values in the promises
 * @blind: some votes or chosen values did not fit into @report
 */
struct round {
	uint64_t ballot;
	uint64_t owner;
	uint8_t node;
	uint32_t starts;
	uint64_t from;
	bool single;
	bool prepared;
	bool granted;
	uint64_t whole;
	uint16_t n;
	struct report report[CLUSTER_REPORTS];
	bool blind;
};

/**
 * struct host - a node
 * @id: node id
 * @voter: the node is configured as a voter
 * @starved: the node's pool gets no more memory
 * @starts: how often the node has started; the node's incarnation is made from this number
 * @core: state of the group
 * @before: copy of some fields of @core, to find out what the next step changes
 * @pool: memory of the group
 * @dir: memory for the ring that holds the log's pages
 * @seen: slots after the last step, indexed by instance modulo CLUSTER_SLOTS
 */
struct host {
	uint8_t id;
	bool voter;
	bool starved;
	uint32_t starts;
	struct paxos_core core;
	struct {
		uint64_t promise;
		uint64_t highest;
		uint64_t bound;
		uint64_t record;
		uint64_t prefix;
		uint64_t trim;
		uint64_t followed;
		uint64_t heard_at;
	} before;
	struct paxos_pool pool;
	struct paxos_slot **dir;
	struct seen seen[CLUSTER_SLOTS];
};

/**
 * struct vote - the votes for one value at one ballot
 * @group: first bytes of the group's identity
 * @instance: the instance
 * @ballot: the ballot
 * @id: id of the value
 * @voters: set of voters that have sent ACCEPTED for the value; bit 0 stands for node 1
 *
 * The array &cluster.sent uses this struct, too. There, each element is one entry of a sent ACCEPT.
 */
struct vote {
	uint64_t group;
	uint64_t instance;
	uint64_t ballot;
	struct paxos_vid id;
	uint64_t voters;
};

/**
 * struct cluster - a run
 * @n: number of nodes
 * @n_voters: number of voters; the voters are the nodes with the lowest ids
 * @journal: the nodes act as if they had journals: a record becomes durable only when an
 *	instruction of the input says so
 * @hostile: a node has received a false message, or a proposer has broken the value rule. From then
 *	on, the fuzzer does not check that the nodes agree.
 * @parts: false messages carry long values in parts, and several fragments at once
 * @now: time in ms
 * @steps: number of steps so far
 * @config: configuration of all nodes
 * @log_size: limit of each pool
 * @host: the nodes; @host[0] is node 1
 * @mail: datagrams on their way, oldest first
 * @n_mail: number of elements in @mail
 * @round: ballots of proposers
 * @n_rounds: number of elements in @round
 * @made: all values that the fuzzer has made
 * @n_made: number of elements in @made
 * @vote: votes that were sent
 * @n_votes: number of elements in @vote
 * @votes_full: some votes did not fit into @vote, so a missing vote proves nothing
 * @sent: the entries of all sent ACCEPTs, each with its instance, ballot and value
 * @n_sent: number of elements in @sent
 * @chosen: chosen values, indexed by instance modulo CLUSTER_SLOTS
 */
struct cluster {
	uint8_t n;
	uint8_t n_voters;
	bool journal;
	bool hostile;
	bool parts;
	uint64_t now;
	uint32_t steps;
	struct paxos_config config;
	uint64_t log_size;
	struct host host[CLUSTER_NODES];
	struct mail mail[CLUSTER_MAIL];
	uint32_t n_mail;
	struct round round[CLUSTER_ROUNDS];
	uint32_t n_rounds;
	struct made made[CLUSTER_VALUES];
	uint32_t n_made;
	struct vote vote[CLUSTER_VOTES];
	uint32_t n_votes;
	bool votes_full;
	struct vote sent[CLUSTER_SENT];
	uint32_t n_sent;
	struct seen chosen[CLUSTER_SLOTS];
};

/* host.c */
void host_start(struct cluster *c, struct host *host);
void host_stop(struct cluster *c, struct host *host);
void host_refill(struct host *host);
void host_feed(struct host *host, uint8_t times);
void host_drain(struct host *host, uint8_t classes);
void host_step(struct cluster *c, struct host *host, struct paxos_event *event);
void host_deliver(struct cluster *c, const struct mail *mail, uint8_t to);
void host_receive(struct cluster *c, uint8_t to, const uint8_t *bytes, size_t length);
struct mail mail_take(struct cluster *c, uint32_t index);
void mail_add(struct cluster *c, struct mail mail);
struct paxos_value *value_of(struct paxos_pool *pool, const struct made *made);

/* hostile.c */
void hostile_send(struct cluster *c, const struct program_op *op, uint8_t type);
void hostile_fragments(struct cluster *c, struct host *host, uint64_t instance,
		       const struct made *made);
const struct made *cluster_make(struct cluster *c, struct host *host, uint64_t client,
				uint8_t shape);
uint64_t hostile_instance(const struct host *host, uint8_t sel);
uint64_t hostile_ballot(const struct cluster *c, const struct host *host, uint8_t from,
			uint8_t sel);

/* lead.c */
void lead_grant(struct cluster *c, struct host *host, struct round *r, uint64_t first,
		uint64_t owner);
uint64_t lead_first(const struct host *host, const struct round *r);
void lead_renew(struct cluster *c, struct host *host, const struct round *r, uint64_t owner);
void lead_submit(struct cluster *c, struct host *host, uint64_t owner, uint8_t n, uint8_t shape);
void lead_barrier(struct cluster *c, struct host *host, uint64_t owner, uint64_t cookie);
void lead_take(struct cluster *c, struct host *host, struct paxos_outbox *ob);
void lead_stop(struct host *host);

/* watch.c */
void watch_before(struct host *host);
void watch_step(struct cluster *c, struct host *host, const struct paxos_outbox *ob);

#endif
