/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Helpers for the test suites of kmod/core/. They make single nodes in memory, and clusters of such
 * nodes with a simulated network. Datagrams are encoded and decoded in the wire format. Each step
 * is checked against some rules of the protocol, and cluster_exit() checks each node for leaks.
 */
#ifndef _PAXOS_KUNIT_CLUSTER_H
#define _PAXOS_KUNIT_CLUSTER_H

#include <kunit/test.h>

#include "core/leader/leader.h"
#include "core/leader/quiesce.h"
#include "core/member/bootstrap.h"
#include "core/replica/acceptor.h"
#include "core/replica/catchup.h"
#include "core/replica/fragment.h"
#include "core/replica/learner.h"
#include "core/request/barrier.h"
#include "core/request/proposal.h"
#include "core/state/submission.h"
#include "core/step.h"
#include "core/transport/flow.h"
#include "core/transport/loss.h"
#include "core/transport/retry.h"
#include "core/types/ballot.h"
#include "core/wire/cipher.h"

#define CLUSTER_GROUP		7
#define CLUSTER_WINDOW		64
#define CLUSTER_WINDOW_BYTES	(1024 * 1024)
#define CLUSTER_LOG		(8 * 1024 * 1024)
#define CLUSTER_OWNER		100
#define CLUSTER_NONCE		0x5eedULL
#define CLUSTER_NODES		5
#define CLUSTER_KEPT		64
#define CLUSTER_LOGGED		256

/**
 * struct cluster_proposer - Basic Paxos, as a program in userspace runs it
 * @proposal: memory for the core's proposal
 * @instance: instance of the attempt, 0 = none
 * @ballot: the ballot in use
 * @value: the value that the test proposes
 * @reported: ballot of the highest vote that a promise reported, 0 = none
 * @id: id of the value of that vote
 * @accepting: phase 2 has begun
 * @lost: a higher ballot was seen, so the attempt failed
 * @chosen: a value is chosen for the instance
 * @chosen_id: id of that value
 */
struct cluster_proposer {
	struct paxos_proposal *proposal;
	u64 instance;
	u64 ballot;
	struct paxos_value *value;
	u64 reported;
	struct paxos_vid id;
	bool accepting;
	bool lost;
	bool chosen;
	struct paxos_vid chosen_id;
};

/**
 * struct cluster_node - one node: a struct paxos_core with its own memory
 * @next: next entry in the list of the test's nodes
 * @test: the test
 * @core: the core
 * @pool: its pool
 * @dir: the pages of its log
 * @dir_size: number of entries in @dir
 * @ob: outbox of the last step
 * @value: values that the test made; the node holds a reference to each until the test ends
 * @n_values: number of values in @value
 * @starved: do not refill the pool
 * @unlimited: every step finds the largest window in each flow, so that a test without a network
 *	need not answer probes
 * @queued: datagrams that the host still holds, by node id - 1; may be NULL
 * @down: the node gets no datagrams and no ticks
 * @alarms: number of alarms that the node raised
 * @alarm: kind of the last alarm
 * @grant_end: why the last grant ended, as reported in a note, 0 = no such note
 * @promised: ballot that the node has promised for all instances; no step may lower it
 * @sequence: sequence number of the node's last datagram
 * @proposer: state of the simulated program that proposes at this node
 * @done: completed submissions, in order
 * @n_done: number of submissions in @done
 */
struct cluster_node {
	struct cluster_node *next;
	struct kunit *test;
	struct paxos_core core;
	struct paxos_pool pool;
	struct paxos_slot **dir;
	u32 dir_size;
	struct paxos_outbox *ob;
	struct paxos_value *value[CLUSTER_KEPT];
	u32 n_values;
	bool starved;
	bool unlimited;
	const u32 *queued;
	bool down;
	u32 alarms;
	u8 alarm;
	u8 grant_end;
	u64 promised;
	u64 sequence;
	struct cluster_proposer proposer;
	struct paxos_submission *done[CLUSTER_LOGGED];
	u32 n_done;
};

struct cluster_datagram {
	struct cluster_datagram *next;
	u8 from;
	u8 to;
	u16 length;
	u8 bytes[PAXOS_WIRE_LONG];
};

/**
 * struct cluster - nodes and the network between them
 * @test: the test
 * @n: number of nodes; their ids begin with 1
 * @now: time in ms
 * @node: the nodes
 * @head: oldest datagram in flight
 * @tail: where the next datagram is linked
 * @spare: free datagrams
 * @recorded: copies of all datagrams sent while @recording was set, in random order
 * @n_recorded: number of copies
 * @recording: copy each datagram that is sent
 * @foreign: set if the nodes have different keys; an unknown key then does not fail the test
 * @diverged: set if the test makes the logs differ
 * @cut: broken links: if bit b of cut[a] is set, datagrams from node a + 1 to node b + 1 are lost
 * @losing: message types that are lost, bit t for type t
 * @loses: says whether a further message is lost; may be NULL
 * @route: probes are shortened to this length, 0 = they are not
 * @drop_every: on average, one datagram in @drop_every is lost, 0 = none
 * @duplicate_every: on average, one datagram in @duplicate_every is duplicated, 0 = none
 * @shuffle: deliver in random order
 * @holds: the nodes may hold datagrams that have overtaken others
 * @releasing: a held datagram is being delivered
 * @held: its bytes
 * @seed: state of the random numbers
 * @sent: number of datagrams so far
 * @delivered: number of delivered messages, by type
 * @liveness_on: the nodes send LIVENESS messages
 * @no_liveness: nodes whose LIVENESS messages are lost, bit 0 for node 1 and so on
 * @liveness_sent: number of LIVENESS messages so far
 * @epoch_id: liveness epoch of each node
 * @number: number of each node's last LIVENESS message
 * @liveness: [a][b] is what node a + 1 knows of node b + 1 from LIVENESS messages
 * @heard: copy of the running node's entries in @liveness; each tick event gets this copy
 * @chosen: ids of the chosen values, by instance
 * @hash: running hash, by instance
 * @subkeys: cache of keys for tags
 * @cipher: from cluster_cipher(); needed only if a node encrypts
 * @in_clear: nodes that have sent a message in the clear, except FEATURES
 * @longest: length of the longest datagram so far
 * @header: header of the datagram that is being delivered
 * @msg: its message
 * @entry: entries of that message
 */
struct cluster {
	struct kunit *test;
	unsigned int n;
	u64 now;
	struct cluster_node *node[CLUSTER_NODES];
	struct cluster_datagram *head;
	struct cluster_datagram **tail;
	struct cluster_datagram *spare;
	struct cluster_datagram *recorded;
	u32 n_recorded;
	bool recording;
	bool foreign;
	bool diverged;
	u64 cut[CLUSTER_NODES];
	u64 losing;
	bool (*loses)(struct cluster *c, u8 to, struct paxos_out *out);
	u16 route;
	u32 drop_every;
	u32 duplicate_every;
	bool shuffle;
	bool holds;
	bool releasing;
	u8 held[PAXOS_WIRE_LONG];
	u32 seed;
	u64 sent;
	u32 delivered[__PAXOS_WIRE_MAX];
	bool liveness_on;
	u64 no_liveness;
	u64 liveness_sent;
	struct paxos_epoch epoch_id[CLUSTER_NODES];
	u64 number[CLUSTER_NODES];
	struct paxos_liveness liveness[CLUSTER_NODES][CLUSTER_NODES];
	struct paxos_node_status heard[PAXOS_NODE_MAX];
	struct paxos_vid chosen[CLUSTER_LOGGED];
	u64 hash[CLUSTER_LOGGED];
	struct paxos_subkeys subkeys;
	const struct paxos_cipher *cipher;
	u64 in_clear;
	u16 longest;
	struct paxos_header header;
	struct paxos_msg msg;
	struct paxos_entry entry[PAXOS_ENTRIES_MAX];
};

u32 cluster_random(u32 *seed);
const struct paxos_cipher *cluster_cipher(struct kunit *test);
void cluster_give(struct kunit *test, struct paxos_pool *pool, enum paxos_chunk_class class,
		  u32 n);

/* One node without a network. */
void cluster_exit(struct kunit *test);
struct cluster_node *cluster_node(struct kunit *test, u8 id);
struct cluster_node *cluster_voter(struct kunit *test, u8 id, u8 voters);
void cluster_refill(struct cluster_node *node);
void cluster_forget(struct cluster_node *node, u64 now);
void cluster_join(struct cluster_node *node, u8 voters);
void cluster_header(const struct cluster_node *node, u8 from, struct paxos_header *header);
u32 cluster_step(struct cluster_node *node, struct paxos_event *ev);
enum paxos_reason cluster_receive(struct cluster_node *node, u8 from, const struct paxos_msg *msg);
struct paxos_value *cluster_value(struct cluster_node *node, u8 seed, u32 length);
void cluster_entry(struct paxos_entry *entry, u64 instance, struct paxos_value *value,
		   u8 *bytes);
struct paxos_out *cluster_out(const struct cluster_node *node, u8 type, unsigned int nth);
unsigned int cluster_outs(const struct cluster_node *node, u8 type);
struct paxos_note *cluster_note(const struct cluster_node *node, u8 type, unsigned int nth);

/*
 * Requests of a program to one node. cluster_hand_out() returns the ballot. The functions of type
 * int return 0 or a negative errno.
 */
u64 cluster_hand_out(struct cluster_node *node, u64 owner, u64 above);
int cluster_prepare(struct cluster_node *node, u64 owner, u64 ballot, u64 instance, bool single);
int cluster_accept(struct cluster_node *node, u64 owner, u64 ballot, u64 instance,
		   struct paxos_value *value);
int cluster_adopt(struct cluster_node *node, u64 owner, u64 ballot, u64 instance,
		  const struct paxos_vid *id);
void cluster_tick(struct cluster_node *node, u64 now);
void cluster_durable(struct cluster_node *node, u64 record, u64 saved);
/* Messages from another voter to one node. */
enum paxos_reason cluster_promise(struct cluster_node *node, u8 from, u64 ballot, u64 instance,
				  bool single);
enum paxos_reason cluster_vote(struct cluster_node *node, u8 from, u64 ballot, u64 instance,
			       const struct paxos_value *value);
enum paxos_reason cluster_refuse(struct cluster_node *node, u8 from, u64 ballot, u8 reason,
				 u64 highest);

/* Clusters. */
struct cluster *cluster_new(struct kunit *test, unsigned int n);
struct cluster *cluster_new_group(struct kunit *test, unsigned int n);
void cluster_do(struct cluster *c, u8 id, struct paxos_event *ev);
void cluster_send_outbox(struct cluster *c, struct cluster_node *node);
void cluster_restart(struct cluster *c, u8 id);
void cluster_add_members(struct cluster *c, u8 id, u8 learners);
void cluster_settle(struct cluster *c);
void cluster_replay(struct cluster *c);
void cluster_send_liveness(struct cluster *c);
int cluster_rekey(struct cluster *c, u8 id, u8 seed, bool force);
void cluster_pass(struct cluster *c, u32 ms);
void cluster_run(struct cluster *c, u32 ms, void (*load)(struct cluster *c));
int cluster_init(struct cluster *c, u8 id);
int cluster_submit(struct cluster *c, u8 id, u64 owner, struct paxos_value **value, u32 n);
int cluster_change(struct cluster *c, u8 at, u8 node, u8 role);
void cluster_values(struct cluster *c, u8 id, struct paxos_value **value, u32 n, u32 length);
void cluster_lead(struct cluster *c, u8 id);
void cluster_propose(struct cluster *c, u8 id, u64 instance, struct paxos_value *value);
void cluster_give_up(struct cluster *c, u8 id);
void cluster_decide(struct cluster *c, u8 id, u64 instance, struct paxos_value *value);
void cluster_trim(struct cluster *c, u8 id, u64 to, int error);
struct paxos_base *cluster_base(struct cluster *c, u8 id, u64 number, int error);
int cluster_install(struct cluster *c, u8 id, struct paxos_base *base, u64 number);
void cluster_snapshot(struct cluster *c, u8 from, u8 to);
bool cluster_has_chosen(struct cluster *c, u8 id, u64 instance, const struct paxos_value *value);
bool cluster_all_have(struct cluster *c, u64 instance, const struct paxos_value *value);
void cluster_no_alarm(struct cluster *c);

static inline struct paxos_core *cluster_core(struct cluster *c, u8 id)
{
	return &c->node[id - 1]->core;
}

#endif
