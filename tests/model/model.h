/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The model checker. It runs the events of a tiny cluster in every possible order. The nodes use
 * the module's core and the library's proposer. Two properties keep the search small enough to
 * finish:
 *
 * - The result of a step depends only on the event and on the state of the node that runs it. So
 *   each such step runs only once, and its result is stored.
 * - A state of the cluster is just one number for each node. This number identifies the node's
 *   memory and the set of all messages that the node has sent. Each message in that set may arrive
 *   at any time, any number of times, or never. So loss, delay, reordering and duplication need no
 *   events of their own.
 */
#ifndef MODEL_MODEL_H
#define MODEL_MODEL_H

#include <stdio.h>

#include "logic/proposer.h"
#include "step.h"

#define NODES_MAX	6
#define PROPOSERS_MAX	4	/* highest id of a node that may propose a value */
#define PROPOSALS	4	/* ballots that a node may hold at the same time */
#define SMALLS		16	/* small chunks in a node's pool */
#define LETTERS		12	/* notes that may wait for a proposer */
#define VOTES		4	/* votes in a note, at most */
#define READS		2	/* reads at one node, at most */
#define INSTANCES	4

#define FAST_INSTANCE	2	/* instance 1 holds the new leader's no-op */

#define OWNER		1
#define NEVER		(U64_MAX / 2)
#define NOW		1000000	/* time in ms that all clocks show; it never advances */

/**
 * struct setup - the cluster and the events that are explored
 * @nodes: number of nodes
 * @voters: nodes that vote at first, bit node - 1 for each
 * @change: if not 0, node 1 proposes to change the membership so that these nodes are the voters.
 *	If one of these nodes may crash and lose its memory, the change contains the incarnation
 *	that the node has after the crash.
 * @window: number of instances that may be in progress; a change of the membership takes effect
 *	this many instances after its own instance
 * @rounds: for each node, how many ballots its proposer may get; the index is node id - 1
 * @pinned: instance in which all values are proposed, 0 = each value is proposed in the first free
 *	instance
 * @all: nodes that prepare all instances at once, bit node - 1 for each
 * @types: types of messages that are sent, bit t for type t
 * @async: a note of the core does not reach the proposer at once, but in a separate event
 * @drops: a proposer may give up its present ballot even if it has no further ballot to try
 * @durable: nodes with a journal, bit node - 1 for each. Their records become durable in a later
 *	event. On the other nodes, records are treated as durable at once.
 * @crash: nodes that may crash once, bit node - 1 for each. A node with a journal keeps its durable
 *	records, and any other node loses its memory.
 * @quorum_1: size of a phase 1 quorum, 0 = a majority
 * @quorum_2: size of a phase 2 quorum, 0 = a majority
 * @fast: nodes that submit a value, bit node - 1 for each. If not 0, node 1 leads and has opened a
 *	span of one instance, FAST_INSTANCE.
 * @pairs: node 1 leads and submits a value, and the followers count pairs
 * @reads: for each node, how many reads may begin there. Instance 1 is then decided at the start.
 * @reading: some node has @reads
 * @heir: node that may take over the lead, 0 = none
 * @beats: heartbeats with which each leader may confirm reads
 * @limit: number of states after which the search stops
 * @twins: check that memories with the same canonical form (see canon.c) behave in the same way
 */
struct setup {
	unsigned int nodes;
	u64 voters;
	u64 change;
	u32 window;
	unsigned int rounds[PROPOSERS_MAX];
	u64 pinned;
	u64 all;
	u32 types;
	bool async;
	bool drops;
	u64 durable;
	u64 crash;
	u8 quorum_1;
	u8 quorum_2;
	u64 fast;
	bool pairs;
	u8 reads[NODES_MAX];
	bool reading;
	u8 heir;
	u8 beats;
	u32 limit;
	bool twins;
};

extern struct setup setup;

static inline bool has_leader(void)
{
	return setup.fast || setup.pairs;
}

/**
 * enum event - events of a node
 * @EVENT_START: the proposer gets a value
 * @EVENT_NOTE: the proposer receives the next note of the core
 * @EVENT_TIMER: the timer of the proposer expires
 * @EVENT_TICK: the timer of the core expires
 * @EVENT_SUBMIT: the journal begins to write all records that exist so far
 * @EVENT_DURABLE: that write ends, so its records are durable
 * @EVENT_CRASH: the node crashes and restarts
 * @EVENT_GUESS: a program submits a value
 * @EVENT_OVERDUE: the leader stops waiting for a fast quorum
 * @EVENT_CAMPAIGN: the heir prepares a ballot for all instances
 * @EVENT_INHERIT: the heir begins to lead
 * @EVENT_REPEAT: the answer to a question is overdue
 * @EVENT_READ: a read begins; the event is EVENT_READ plus the highest instance that any node
 *	knows as chosen
 * @EVENT_MESSAGE: the node receives a message; the event is EVENT_MESSAGE plus the number of the
 *	message
 */
enum event {
	EVENT_START,
	EVENT_NOTE,
	EVENT_TIMER,
	EVENT_TICK,
	EVENT_SUBMIT,
	EVENT_DURABLE,
	EVENT_CRASH,
	EVENT_GUESS,
	EVENT_OVERDUE,
	EVENT_CAMPAIGN,
	EVENT_INHERIT,
	EVENT_REPEAT,
	EVENT_READ,
	EVENT_MESSAGE = EVENT_READ + INSTANCES + 1,
};

/* A note on its way to the proposer, with its own copy of the votes. */
struct letter {
	struct paxos_note note;
	struct paxosnl_vote vote[VOTES];
};

/**
 * struct reads - the reads of a node, and its part in a change of the leader
 * @barrier: memory for the reads; each cookie is the instance that the point has to cover
 * @begun: number of reads so far
 * @repeated: EVENT_REPEAT has happened
 * @last_beat: this node's heartbeats with higher numbers are lost
 * @reported: the old leader's value, if a promise has reported it to the heir
 */
struct reads {
	struct paxos_barrier barrier[READS];
	u8 begun;
	bool repeated;
	u64 last_beat;
	struct paxos_vid reported;
};

/**
 * struct memory - the whole memory of a node; copying this structure copies the node
 * @core: state of the group
 * @pool: memory for values
 * @dir: directory of the log
 * @proposal: memory for ballots
 * @taken: for each element of @proposal, whether the core uses it
 * @proposer: the node's proposer
 * @submission: memory for the submitted value
 * @guesses: EVENT_GUESS is still to happen at this node
 * @reads: see reads.c
 * @letter: notes that the proposer has not received yet
 * @letters: number of notes in @letter
 * @started: EVENT_START has happened, so the proposer has got its value
 * @initialized: the group is initialized
 * @rounds: number of ballots that the proposer may still get
 * @crashes: number of crashes that the node may still have
 * @starts: number of starts of the node; part of its incarnation
 * @submitted: number of the last record that the journal has begun to write
 * @back: number of the memory with which the node would restart if it crashed now, see node.c
 * @back_submitted: the value that @back will have when the write in progress ends
 * @small: memory of the small chunks
 * @page: memory of a chunk for slots
 */
struct memory {
	struct paxos_core core;
	struct paxos_pool pool;
	struct paxos_slot *dir[1];
	struct paxos_proposal proposal[PROPOSALS];
	bool taken[PROPOSALS];
	struct proposer proposer;
	struct paxos_submission submission;
	bool guesses;
	struct reads reads;
	struct letter letter[LETTERS];
	u32 letters;
	bool started;
	bool initialized;
	u8 rounds;
	u8 crashes;
	u8 starts;
	u64 submitted;
	u32 back_submitted;
	u32 back;
	u64 small[SMALLS][256 / sizeof(u64)];
	u64 page[PAXOS_CHUNK_PAGE_SIZE / sizeof(u64)];
} __attribute__((aligned(64)));

/* memory.c: the memory of the current node, always at the same address */
extern struct memory mem;

void memory_boot(u8 node, u8 starts);
struct paxos_value *memory_value(u64 client, u64 sequence);
void memory_step(struct paxos_event *ev);
void memory_lead(u64 first);
void memory_submit(u64 sequence);
void memory_event(u32 event);
void memory_normalize(void);
void memory_scrub(void);
void memory_show_votes(void);
u32 memory_specials(void);

/* Messages that the current event has sent, in order. */
#define SENT_MAX	48
extern u32 sent[SENT_MAX];
extern u32 n_sent;
void send_message(u32 message);

/* reads.c */
u32 reads_specials(void);
void reads_event(u32 event);
void reads_note(const struct paxos_note *note);
bool reads_loses(const struct paxos_msg *msg);
void reads_check(const struct paxos_barrier *b);
void reads_normalize(void);
void reads_report(bool complete);

/* canon.c */
#define CANON_MAX	1024
u32 canon(u64 out[CANON_MAX]);
u32 canon_claims(void);

/**
 * struct message - a message from one node to another
 * @from: sender
 * @to: receiver; equal to @from if the node handled the message itself at once
 * @starts: &memory.starts of the sender
 * @length: length of the datagram
 * @bytes: the datagram
 * @header: decoded header
 * @msg: decoded message
 * @entry: decoded entries
 */
struct message {
	u8 from;
	u8 to;
	u8 starts;
	u16 length;
	u8 *bytes;
	struct paxos_header header;
	struct paxos_msg msg;
	struct paxos_entry entry[VOTES];
};

/* message.c */
u32 message_intern(const struct paxos_header *header, const struct paxos_msg *msg, u8 to);
u32 message_count(void);
const struct message *message_get(u32 id);
const char *message_text(u32 id);
const char *ballot_text(u64 ballot);
const char *value_text(const struct paxos_vid *id);
unsigned int value_index(const struct paxos_vid *id);

/* table.c: byte strings, each stored once and identified by a number */
struct table {
	u8 *bytes;
	size_t used;
	size_t size;
	size_t *at;
	u32 *len;
	u32 n;
	u32 room;
	u32 *slot;
	u32 slots;
};

u32 table_put(struct table *t, const void *key, u32 len, bool *fresh);
const void *table_get(const struct table *t, u32 id, u32 *len);
void *grow(void *array, u32 n, u32 *room, size_t each);
u64 mix(u64 x);

/* verdict.c */
extern char verdict[512];
void violated(const char *fmt, ...) __attribute__((format(printf, 1, 2)));
void die(const char *fmt, ...) __attribute__((format(printf, 1, 2), noreturn));

#endif
