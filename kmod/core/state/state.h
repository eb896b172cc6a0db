/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The state of a group at one node. paxos_step() changes the state under the group's lock. All
 * pointers in the state lead to memory that belongs to the group, so a model checker can copy the
 * state by copying that memory.
 *
 * The main structure is &struct paxos_core, near the end of this file. The other structures are its
 * parts. These terms are used throughout:
 *
 * - A set of nodes is a u64 in which node n has bit n - 1. The comments say "bit node - 1".
 * - An array "by index of the voter" is in the order of the voters in the membership.
 * - An instance is "open" while it is in progress above the decided prefix.
 * - The "acceptor" is the part of this node that promises and votes.
 * - In phase 1 a proposer asks for promises (PREPARE), and in phase 2 for votes (ACCEPT).
 * - The "owner" of a ballot, a submission or a barrier is the program that asked for it.
 * - A "change" is a log entry that changes the membership.
 * - The "id" of a value consists of its client, its sequence and a digest of its bytes.
 * - A "long" value does not fit into one message. It travels in fragments, which a node can "fetch"
 *   from a member.
 */
#ifndef _PAXOS_CORE_STATE_H
#define _PAXOS_CORE_STATE_H

#include "log.h"
#include "membership.h"
#include "outbox.h"
#include "types/pool.h"
#include "wire/replay.h"
#include "wire/tag.h"

/*
 * Times are in milliseconds. The caller of paxos_step() provides the clock, which never runs
 * backwards.
 */
#define PAXOS_HELLO_MS		1000	/* between two HELLOs */
#define PAXOS_HELLO_SOON_MS	20	/* from a rise of the decided prefix to the next HELLO */
#define PAXOS_SILENT_MS		3500	/* a member is down after this long without a HELLO */
#define PAXOS_INIT_MS		100	/* between two INITs to voters without the identity */
#define PAXOS_RETRY_MS		25	/* until the first retransmission on a short path */
#define PAXOS_RETRY_MAX_MS	800	/* between later retransmissions, at most */

#define PAXOS_TELL_MS		1	/* from a decision to DECIDED, if no ACCEPT follows */
#define PAXOS_GRANT_MS		3000	/* a grant ends if its owner does not renew it */

/* Maximum number of barriers that may wait at a node. */
#define PAXOS_BARRIERS_MAX	1024

/*
 * A node asks a member for decided values with the message LEARN. These are the maximum number of
 * instances in one LEARN, and the maximum number of datagrams in the answer. Eight datagrams have
 * room for 104 values of 64 bytes each, if all the values are from one client. P35
 */
#define PAXOS_LEARN_MAX		104
#define PAXOS_LEARN_DATAGRAMS	8

/*
 * A voter that has lost its state has to wait before the leader lets it vote again. If the voter
 * keeps losing its state, the waiting time doubles with each loss, but at most this many times.
 */
#define PAXOS_REPLACEMENTS_MAX	5

/*
 * The waiting time doubles only if the voter loses its state again soon after it got its vote back.
 * "Soon" means within this many ms.
 */
#define PAXOS_REPLACED_MS	600000

#define PAXOS_TWINS		4	/* alarm when &paxos_peer.twins reaches this count */
#define PAXOS_LEARN_REQUESTS	4	/* LEARNs that a node has in flight at once */
#define PAXOS_FETCH_MAX		4	/* long values fetched at once for each LEARN */

/* A flow waits for the answers to at most this many probes. */
#define PAXOS_FLOW_MARKS	8

/**
 * struct paxos_mark - a probe whose answer is awaited, see flow.c
 * @number: low bits of the heartbeat's number or of the HELLO's nonce
 * @sent: &paxos_flow.sent when the probe was sent
 * @at: low bits of that time
 * @type: PAXOS_WIRE_HEARTBEAT or PAXOS_WIRE_HELLO
 * @limited: at least half of the window was in use, so the window may grow
 * @unused: less than a quarter of the window was in use
 * @light: so little was in flight that the window could not have been smaller
 * @first: nothing was sent for a while before the bytes that this probe covers
 * @outdated: the window has shrunk since, so the probe's delay says nothing about the new window
 */
struct paxos_mark {
	u32 number;
	u32 sent;
	u16 at;
	u8 type;
	bool limited : 1;
	bool unused : 1;
	bool light : 1;
	bool first : 1;
	bool outdated : 1;
};

/**
 * struct paxos_flow - congestion control for the values that go to one member, see flow.c
 * @window: limit on the bytes in flight, 0 = the flow has not been used
 * @threshold: slow start ends when @window reaches this size
 * @sent: bytes sent so far; this count wraps, as do @marked and @acked
 * @marked: @sent at the last probe
 * @acked: @sent at the last probe that was answered or given up
 * @room: bytes that this step may still send; valid if the member is in &paxos_flows.measured
 * @credit: bytes that pacing allows
 * @local: limit on the datagrams that this host still holds
 * @lowest: fewest datagrams that this host held since @local_at
 * @srtt: smoothed round-trip time in 1/8 ms
 * @rttvar: four times its mean deviation, in ms
 * @delay: time in ms that the last answered probe spent in queues
 * @base: lowest recent round-trip time in ms
 * @next_base: lowest round-trip time since @base_at
 * @new_base: lowest round-trip time since @late_at, 0 = the last probe was not both light and late
 * @rounds: rounds in which @window has grown since it last shrank
 * @timeouts: timeouts since the last answer
 * @delays: probes in a row that were delayed, at most 2
 * @n_marks: number of probes in @mark
 * @sampled: a round trip has been measured
 * @rested: the flow was idle before the bytes after @marked
 * @local_binds: @local is the limit that determines @room
 * @held: @local has stopped the last step that sent values
 * @sent_at: time when @sent last rose
 * @sampled_at: time of the last measured round trip
 * @acked_at: time when an answer last raised @acked
 * @unmarked_at: time when the first byte after @marked was sent
 * @paced_at: time when @credit was last refilled
 * @grown_at: start of the present round
 * @calm_ms: signs of loss in this time after @shrunk_at belong to losses that are dealt with
 * @shrunk_at: time when @window last shrank, or when an outage ended
 * @base_at: time when @next_base was last reset
 * @local_at: time when @lowest was last reset
 * @late_at: time of the first answer in a row of late answers to light probes
 * @mark: the probes, oldest first
 */
struct paxos_flow {
	u32 window;
	u32 threshold;
	u32 sent;
	u32 marked;
	u32 acked;
	int room;
	int credit;
	u32 local;
	u32 lowest;
	u32 srtt;
	u32 rttvar;
	u32 delay;
	u16 base;
	u16 next_base;
	u16 new_base;
	u16 rounds;
	u8 timeouts;
	u8 delays;
	u8 n_marks;
	bool sampled;
	bool rested;
	bool local_binds;
	bool held;
	u32 sent_at;
	u32 sampled_at;
	u32 acked_at;
	u32 unmarked_at;
	u32 paced_at;
	u32 grown_at;
	u32 calm_ms;
	u32 shrunk_at;
	u32 base_at;
	u32 local_at;
	u32 late_at;
	struct paxos_mark mark[PAXOS_FLOW_MARKS];
};

/**
 * struct paxos_flows - sets of members, by the state of their flows
 * @queued: for each node id - 1, the datagrams to that node that this host still holds; NULL = not
 *	known. Valid during a step, and changes without the group's lock.
 * @measured: &paxos_flow.room was computed in this step
 * @closed: those of @measured that have no room left
 * @unmarked: the flow may need a probe at the end of this step
 * @waiting: values wait for room in the flow or in the outbox
 */
struct paxos_flows {
	const u32 *queued;
	u64 measured;
	u64 closed;
	u64 unmarked;
	u64 waiting;
};

/**
 * struct paxos_stream - what this leader has sent to one member, see stream.c
 * @told: all instances up to this one are announced or skipped; the leader skips an instance if it
 *	has not counted a quorum of votes for it. The other fields are only for voters.
 * @next: instance of the next ACCEPT
 * @batch: first instance of the last ACCEPT, whose fragments may still wait
 * @expected: instance of the voter's next answer, if nothing is lost
 * @waits_for: the stream rests until the voter's decided prefix reaches this instance, 0 = it runs
 * @repeat: next instance to repeat; valid if the voter is in &paxos_streams.repeats
 * @repeat_end: one above the last instance to repeat
 * @gap: first instance whose answer was overtaken; valid if the voter is in &paxos_streams.gaps
 * @gap_end: one above the last such instance
 * @missing: number of such answers that have not come since
 * @gap_at: time when they count as lost
 */
struct paxos_stream {
	u64 told;
	u64 next;
	u64 batch;
	u64 expected;
	u64 waits_for;
	u64 repeat;
	u64 repeat_end;
	u64 gap;
	u64 gap_end;
	u64 missing;
	u64 gap_at;
};

/**
 * struct paxos_peer - a configured member, as its latest HELLO describes it
 * @present: the member is configured
 * @heard: this node has accepted at least one of the member's HELLOs as new, see below
 * @role: enum paxos_role
 * @state: enum paxos_state
 * @boot: how often the member started with its incarnation
 * @differs: error text about the first option in which the member differs from this node, NULL = no
 *	option differs
 * @prefix: its decided prefix
 * @saved: instance up to which its journal contains the chosen values; valid if @journal is set
 * @trim: its trim point
 * @follows: ballot of the leader that it follows, 0 = none
 * @named: if the member reports a ballot above &paxos_core.highest_seen, this field stores the
 *	last such ballot for the plausibility check; 0 = none
 * @second: @spent counts the bytes of one second. This field identifies that second; its value is
 *	&paxos_core.now / 1000.
 * @spent: bytes that this node sent in that second to answer requests of the member
 * @heard_at: time when this node last accepted one of the member's HELLOs as new
 * @answered_at: time of its last answer to a HELLO of this node, 0 = never
 * @proved: a HELLO of the member counts as an answer only if it echoes a nonce above this one. Each
 *	answer raises @proved at least to the echoed nonce, so a replay of that answer does not
 *	count.
 * @greeted_at: time of its last HELLO, even if that HELLO may have been a replay, 0 = never
 * @hears: members whose HELLOs it receives, bit node - 1 for each
 * @changed_at: time when this node first learned of the member's present incarnation
 * @replaced_at: time when it last got its vote back after it had lost its state, 0 = never
 * @replacements: how many times it has got its vote back after losing its state. The count starts
 *	anew after a pause of PAXOS_REPLACED_MS.
 * @lag: at the member's last HELLO, its decided prefix was this many instances below the decided
 *	prefix of this node
 * @above: distance from its decided prefix to the highest instance in which it may have a value
 * @logged: true if @place comes from a change in the log, false if this node's operator set @place
 * @leaves: 0 unless a change has removed the member. A removed member still has to learn the log up
 *	to this instance. This node forgets the member when the member has done so, or when the
 *	member's HELLOs have stopped. U64_MAX = forget the member only when its HELLOs have stopped.
 * @leaves_at: time when it was removed
 * @version: version of the membership that it uses
 * @newest: id of the newest key that the member accepts, as of its last HELLO
 * @sends: id of the key that authenticated the member's last HELLO
 * @replay: sequence numbers of the datagrams received from it; unused with "auth none", because one
 *	forged high number would make this node drop all genuine datagrams
 * @manual: if the member loses its state, the leader must not automatically let it vote again
 * @journal: it has a journal
 * @silenced: it does not vote, either because it is on a hold that does not end by itself, or
 *	because its disk hangs
 * @twins: if two hosts use the member's node id, its HELLOs alternate between two incarnations.
 *	This field counts how many times in a row the incarnation has quickly switched back.
 * @place: its address
 * @incarnation: its present incarnation
 * @before: its incarnation before @incarnation
 * @identity: the group's identity as the member knows it, 0 = none
 * @flow: congestion control for values to it
 * @stream: ACCEPTs and announcements to it; valid while this node leads
 *
 * A HELLO could be a replay of an old datagram. To rule this out, this node sends a "question",
 * which is a HELLO with a nonce. The member's "answer" is a HELLO that echoes the nonce. The echo
 * proves that the answer is new. After that, this node also accepts HELLOs without an echo as new,
 * if they have the same incarnation and boot as the answer.
 */
struct paxos_peer {
	bool present;
	bool heard;
	u8 role;
	u8 state;
	u32 boot;
	const char *differs;
	u64 prefix;
	u64 saved;
	u64 trim;
	u64 follows;
	u64 named;
	u64 second;
	u64 spent;
	u64 heard_at;
	u64 answered_at;
	u64 proved;
	u64 greeted_at;
	u64 hears;
	u64 changed_at;
	u64 replaced_at;
	u8 replacements;
	u64 lag;
	u32 above;
	bool logged;
	u64 leaves;
	u64 leaves_at;
	u64 version;
	u16 newest;
	u16 sends;
	struct paxos_replay replay;
	bool manual;
	bool journal;
	bool silenced;
	u8 twins;
	struct paxos_place place;
	u8 incarnation[PAXOS_ID_BYTES];
	u8 before[PAXOS_ID_BYTES];
	u8 identity[PAXOS_ID_BYTES];
	struct paxos_flow flow;
	struct paxos_stream stream;
};

/* Does @header have the same incarnation and boot as the member's last answer to a question? */
static inline bool paxos_peer_is_proved(const struct paxos_peer *peer,
					const struct paxos_header *header)
{
	return peer->heard && peer->boot == header->boot &&
	       !memcmp(peer->incarnation, header->incarnation, PAXOS_ID_BYTES);
}

/* Get &paxos_peer.replacements as of time @at. The count expires after PAXOS_REPLACED_MS. */
static inline u8 paxos_peer_replacements(const struct paxos_peer *peer, u64 at)
{
	return at < peer->replaced_at + PAXOS_REPLACED_MS ? peer->replacements : 0;
}

/* Is this the first datagram with its sequence number? Always true if the group has no key. */
static inline bool paxos_peer_is_new(struct paxos_peer *peer, const struct paxos_header *header)
{
	return !header->key || paxos_replay_take(&peer->replay, header->sequence);
}

enum paxos_phase {
	PAXOS_PHASE_HANDED,	/* the ballot was handed out, and nothing was sent */
	PAXOS_PHASE_PREPARING,	/* PREPARE was sent, and there is no quorum of promises yet */
	PAXOS_PHASE_PREPARED,	/* a quorum has sent whole promises, see below */
	PAXOS_PHASE_FETCHING,	/* the bytes of the value for the ACCEPT are being fetched */
	PAXOS_PHASE_ACCEPTING,	/* ACCEPT was sent */
	PAXOS_PHASE_OVER,	/* outbid or decided: nothing more is sent */
};

/**
 * struct paxos_proposal - the progress of a ballot that a local program holds
 * @next: next proposal of the group
 * @owner: netlink port of the program
 * @ballot: the ballot
 * @nonce: nonce of its PREPARE
 * @from: first instance that the PREPARE asks for
 * @instance: instance of its ACCEPT, 0 = none yet
 * @began_at: time of the first PREPARE
 * @whole: voters that have sent all pages of their promise, bit node - 1 for each
 * @highest: highest instance that has a value in any of the received pages
 * @page: for each voter, the instance at which the next page of its promise must begin; by index of
 *	the voter
 * @id: id of the value in the ACCEPT
 * @value: that value, NULL while its bytes are fetched
 * @asked: first instance of the page that this node last asked its own acceptor for
 * @again: voters that were asked to repeat a lost page, and have not sent that page yet
 * @retry_at: time of the next retransmission
 * @retry_ms: time between two retransmissions
 * @waits: the first PREPARE waits until this node's own promise is durable
 * @reported: highest ballot among the votes that the promises report for the instance @from
 * @reporter: node to ask first when a value has to be fetched. At first this is the voter that
 *	reported the vote at @reported. After a fetch, it is the member that sent the value.
 * @phase: enum paxos_phase
 * @single: true = the PREPARE asks only for the instance @from, false = it also asks for all higher
 *	instances
 * @granted: the owner has granted the ballot to the kernel; stays set after the grant has ended
 *
 * A promise may report more votes than fit into one datagram. So a voter sends its promise in
 * "pages", each of which is a PROMISE message for a range of instances. A promise is "whole" when
 * all its pages have arrived.
 */
struct paxos_proposal {
	struct paxos_proposal *next;
	u64 owner;
	u64 ballot;
	u64 nonce;
	u64 from;
	u64 instance;
	u64 began_at;
	u64 whole;
	u64 highest;
	u64 page[PAXOS_VOTERS_MAX];
	struct paxos_vid id;
	struct paxos_value *value;
	u64 asked;
	u64 again;
	u64 retry_at;
	u32 retry_ms;
	u64 reported;
	u8 reporter;
	u8 phase;
	bool waits;
	bool single;
	bool granted;
};

/* Is phase 2 under way at the proposal's instance? */
static inline bool paxos_proposal_is_busy(const struct paxos_proposal *p)
{
	return p->phase == PAXOS_PHASE_FETCHING || p->phase == PAXOS_PHASE_ACCEPTING;
}

static inline void paxos_proposal_forget_value(struct paxos_proposal *p)
{
	paxos_value_put(p->value);
	p->value = NULL;
}

/* Forget the instance and its value. The promises still hold, so phase 2 may begin again. */
static inline void paxos_proposal_end_phase_2(struct paxos_proposal *p)
{
	paxos_proposal_forget_value(p);
	p->instance = 0;
	if (paxos_proposal_is_busy(p))
		p->phase = PAXOS_PHASE_PREPARED;
}

/**
 * struct paxos_seen - the journal of a member, as far as this node knows it
 * @incarnation: incarnation of the member
 * @batch: highest batch number that the member has reported in a HELLO, 0 = none
 */
struct paxos_seen {
	u8 incarnation[PAXOS_ID_BYTES];
	u64 batch;
};

/*
 * Reasons why a node with a journal must not vote. If several apply, the node keeps the reason with
 * the highest number.
 */
enum paxos_hold {
	PAXOS_HOLD_NONE,
	PAXOS_HOLD_STARTING,	/* no quorum has answered since the node read its journal */
	PAXOS_HOLD_OLD,		/* a member has seen a batch that the journal lacks */
	PAXOS_HOLD_CLONED,	/* the machine was cloned or restored while it ran */
	PAXOS_HOLD_FAILED,	/* a write has failed */
};

/**
 * struct paxos_durable - the progress of a journal after a write
 * @record: the journal contains all records up to this number
 * @prefix: the journal contains the chosen values up to this instance
 * @batch: batch number that HELLOs report from now on, see &paxos_core.batch
 * @ms: time that the write took
 * @next: instance at which the next call of paxos_acceptor_durable() continues, 0 before the first
 *	call
 */
struct paxos_durable {
	u64 record;
	u64 prefix;
	u64 batch;
	u32 ms;
	u64 next;
};

/**
 * struct paxos_config - the operator's settings
 * @group: the group's id
 * @node: id of this node
 * @role: enum paxos_role
 * @window: maximum number of open instances
 * @window_bytes: maximum total length of the values in all open instances, in bytes
 * @quorum_1: size of a phase 1 quorum, 0 = a majority
 * @quorum_2: size of a phase 2 quorum, 0 = a majority
 * @quorum_fast: size of a fast quorum, 0 = 3/4 of the voters, or more if safety requires it
 * @fast: leaders may use fast rounds
 * @boot: how often this incarnation started
 * @heartbeat: ms between two heartbeats of a leader
 * @timeout_min: shortest election timeout in ms
 * @timeout_max: longest election timeout in ms
 * @manual: if this node loses its state, the leader must not automatically let it vote again
 * @place: address of this node
 * @incarnation: incarnation of this node
 * @key: the first key for authentication tags, all zero for "auth none"; the keys that are in use
 *	now are in &paxos_core.keys
 */
struct paxos_config {
	u32 group;
	u8 node;
	u8 role;
	u32 window;
	u32 window_bytes;
	u8 quorum_1;
	u8 quorum_2;
	u8 quorum_fast;
	bool fast;
	u32 boot;
	u32 heartbeat;
	u32 timeout_min;
	u32 timeout_max;
	bool manual;
	struct paxos_place place;
	u8 incarnation[PAXOS_ID_BYTES];
	struct paxos_key key;
};

/**
 * struct paxos_promise - this acceptor's promise for all instances
 * @ballot: the promised ballot, 0 = none
 * @nonce: nonce of the PREPARE
 * @from: first instance that the PREPARE asked for; the promise itself holds for all instances
 * @record: number of the record that must be durable before the PROMISE is sent, 0 = the PROMISE
 *	does not wait; see paxos_core_record()
 * @page: the proposer asks for the promise one page at a time. This is the first instance of the
 *	highest page that it has asked for so far. 0 = none, or the proposer is on this node.
 * @page_at: time of the PREPARE that asked for this page
 */
struct paxos_promise {
	u64 ballot;
	u64 nonce;
	u64 from;
	u64 record;
	u64 page;
	u64 page_at;
};

/**
 * struct paxos_delayed_answer - votes whose ACCEPTED is delayed, so that it can include later votes
 * @ballot: ballot of the votes, 0 = no vote waits
 * @first: first instance
 * @end: one above the last instance
 * @at: latest time to send the ACCEPTED
 */
struct paxos_delayed_answer {
	u64 ballot;
	u64 first;
	u64 end;
	u64 at;
};

/*
 * Length of the queue for values that wait for a flow or for the rate limit. Requests of members
 * may fill only a part of it. The node drops further requests, and their senders repeat them.
 */
#define PAXOS_TRANSFER_QUEUE	64
#define PAXOS_TRANSFER_REQUESTS	40
#define PAXOS_TRANSFER_A_NODE	(PAXOS_LEARN_REQUESTS * (1 + PAXOS_FETCH_MAX))

/* A node remembers this many answers to LEARNs, in order to notice their loss. */
#define PAXOS_TRANSFER_ANSWERS	8

/**
 * struct paxos_queued - fragments of a value, or the answer to a LEARN, waiting to be sent
 * @value: the value, with a reference; NULL = this is an answer to a LEARN
 * @from: instance of the value, or first instance of the LEARN
 * @ballot: ballot in the fragments
 * @next: next instance of the answer
 * @upto: last instance of the answer
 * @fragments: the fragments, bit n for fragment n
 * @datagrams: number of datagrams of the answer that were sent
 * @node: the receiver
 */
struct paxos_queued {
	struct paxos_value *value;
	u64 from;
	u64 ballot;
	u64 next;
	u64 upto;
	u32 fragments;
	u8 datagrams;
	u8 node;
};

/**
 * struct paxos_answered - short values that this node has sent in answer to a LEARN
 * @from: first instance
 * @end: one above the last instance
 * @node: the receiver, 0 = the entry is unused
 */
struct paxos_answered {
	u64 from;
	u64 end;
	u8 node;
};

/**
 * struct paxos_transfer - fragments and answers to LEARNs that wait, and the rate limit for answers
 * @voted_at: time of this node's last vote, 0 = never
 * @paid: time from which the rate limit allows the next answer, in half milliseconds
 * @grown: the decided prefix up to which the extra allowance is used up. Each instance that is
 *	decided above @grown lets this node send two instances regardless of the rate limit. See
 *	catchup_serve.c.
 * @nodes: members for which fragments wait, bit node - 1 for each
 * @limited: an answer waits for the rate limit
 * @n: number of entries in @waiting
 * @n_answered: number of answers so far; the index of the next entry in @answered
 * @waiting: the queue, oldest entry first
 * @answered: ring of the last answers
 */
struct paxos_transfer {
	u64 voted_at;
	u64 paid;
	u64 grown;
	u64 nodes;
	bool limited;
	u32 n;
	u32 n_answered;
	struct paxos_queued waiting[PAXOS_TRANSFER_QUEUE];
	struct paxos_answered answered[PAXOS_TRANSFER_ANSWERS];
};

/**
 * struct paxos_learn_request - a range of instances that this node asks a member for
 * @from: lowest instance in the range that this node still lacks, 0 = this entry is unused
 * @upto: highest instance of the range
 * @asked: first instance of the last LEARN for this range
 * @asked_at: time when this node first sent a LEARN that began at the instance @asked
 * @last: last instance of the last LEARN for this range
 * @sequence: serial number of that LEARN, see &paxos_catchup.sequence
 * @retry_at: time of the next retransmission
 * @source: the member that was asked
 * @pending: the last datagram of the answer has not come
 * @again: the member has answered, and this node must ask for the missing instances at once
 * @named: the answer contains only the ids of the values, because the values are long; this node
 *	fetches their bytes separately
 */
struct paxos_learn_request {
	u64 from;
	u64 upto;
	u64 asked;
	u64 asked_at;
	u64 last;
	u64 sequence;
	u64 retry_at;
	u8 source;
	bool pending;
	bool again;
	bool named;
};

/**
 * struct paxos_catchup - how this node gets decided instances that it lacks
 * @target: highest instance that a member has reported as decided
 * @next: lowest instance that this node has not asked for yet
 * @gone: this node raises an alarm if it lacks an instance that all members have trimmed. This is
 *	the instance of the last such alarm, 0 = none.
 * @sequence: serial number of the last LEARN that this node sent
 * @retry_ms: time until an answer counts as lost
 * @source: the member that is asked
 * @silent: members that have left a LEARN unanswered, bit node - 1 for each; cleared when any
 *	answer brings progress
 * @class: size class of the pool chunks that the latest values needed, enum paxos_chunk_class
 * @source_chosen: this node has already looked for a @source that is not the leader. It looks only
 *	one time in each catch-up.
 * @answered: the source has answered; cleared after a timeout, and when a source is chosen
 * @several: a complete answer has come since the last timeout, so several requests may be in flight
 * @no_memory: the pool had no memory for a value, or for a further request
 * @no_memory_at: time when a request first had to wait for memory
 * @free_chunks: lowest number of free chunks in the pool since @no_memory was set
 * @request: requests in flight
 */
struct paxos_catchup {
	u64 target;
	u64 next;
	u64 gone;
	u64 sequence;
	u32 retry_ms;
	u8 source;
	u64 silent;
	u8 class;
	bool source_chosen;
	bool answered;
	bool several;
	bool no_memory;
	u64 no_memory_at;
	u32 free_chunks;
	struct paxos_learn_request request[PAXOS_LEARN_REQUESTS];
};

/**
 * struct paxos_read - a member's BARRIER message, which asks this leader for a barrier
 * @number: number that the member gave to this message
 * @point: the answer: highest instance that this leader had used when the message arrived
 * @beat: number of the first heartbeat after the message arrived; the leader answers when a quorum
 *	has answered this heartbeat or a later one
 *
 * A BARRIER message is also called a "question". A node that only relays the question to the leader
 * stores just @number.
 */
struct paxos_read {
	u64 number;
	u64 point;
	u64 beat;
};

/**
 * struct paxos_announcements - when the leader announces decisions, see &paxos_stream.told
 * @due_at: if no ACCEPT has announced a decision by this time, the leader sends a DECIDED; 0 = no
 *	DECIDED is due
 * @learners_at: time when the leader last sent the learners a DECIDED in place of an ACCEPT, see
 *	below
 *
 * An ACCEPT can also announce that earlier instances are decided. Learners get no ACCEPTs, so the
 * leader sends them the same announcement in a separate DECIDED.
 */
struct paxos_announcements {
	u64 due_at;
	u64 learners_at;
};

/**
 * struct paxos_heartbeats - heartbeats of this leader, and answers
 * @number: number of the last heartbeat
 * @due_at: time of the next heartbeat
 * @answered: number of the last heartbeat that each voter answered, by index of the voter
 * @answered_at: time of each voter's last answer, 0 = never
 * @quorum_at: time when a quorum last showed that it follows this leader
 * @first_answer_ms: a new leader waits this much longer than the election timeout for the first
 *	answers of a quorum; 0 after a quorum has answered
 */
struct paxos_heartbeats {
	u64 number;
	u64 due_at;
	u64 answered[PAXOS_VOTERS_MAX];
	u64 answered_at[PAXOS_VOTERS_MAX];
	u64 quorum_at;
	u64 first_answer_ms;
};

/**
 * struct paxos_quiescence - whether LIVENESS messages replace heartbeats of this leader
 * @epochs: epoch id in each voter's last answer to a heartbeat, by index of the voter, 0 = none
 * @epoch_id: epoch id of this node in all heartbeats from @since on
 * @since: number of the first heartbeat with the present epoch id and decided prefix
 * @beats: number of heartbeats from @since on
 * @prefix: the decided prefix in these heartbeats
 * @wanted: LIVENESS messages are to be sent to all members
 * @active: the leader is quiesced: LIVENESS messages replace nearly all heartbeats
 *
 * An "epoch id" is the number that identifies a liveness epoch, see paxos_epoch_id().
 */
struct paxos_quiescence {
	u64 epochs[PAXOS_VOTERS_MAX];
	u64 epoch_id;
	u64 since;
	u32 beats;
	u64 prefix;
	bool wanted;
	bool active;
};

/**
 * struct paxos_streams - sets of voters by the state of their streams, and the retransmission timer
 * @unsent: the stream has not reached &paxos_grant.next
 * @non_voting: the voter has said that it does not vote, and has answered no heartbeat since; it
 *	gets only repeated ACCEPTs
 * @repeats: ACCEPTs wait to be repeated
 * @gaps: answers are missing, but may only have been overtaken
 * @retry_at: time when the leader repeats all ACCEPTs that lack a quorum of votes
 * @retry_ms: interval between these retransmissions
 * @timeout: the first such interval
 */
struct paxos_streams {
	u64 unsent;
	u64 non_voting;
	u64 repeats;
	u64 gaps;
	u64 retry_at;
	u32 retry_ms;
	u32 timeout;
};

/**
 * struct paxos_reads - BARRIER questions that this leader has to answer
 * @members: members that wait for an answer, bit node - 1 for each; see &paxos_core.read
 * @exchange: number of the last heartbeat that the leader sent because of such questions
 */
struct paxos_reads {
	u64 members;
	u64 exchange;
};

/**
 * struct paxos_stall - whether this leader decides anything
 * @full: voters whose logs are nearly full, bit node - 1 for each
 * @refused_at: time when this node last had no room for a value, 0 = never
 * @prefix: the decided prefix at @since
 * @since: last time when the decided prefix rose or the leader had nothing to decide
 * @alarmed: the alarm for this stall was raised
 */
struct paxos_stall {
	u64 full;
	u64 refused_at;
	u64 prefix;
	u64 since;
	bool alarmed;
};

/**
 * struct paxos_pace - how this leader slows the group down, so that a voter can catch up
 * @at: time when @limit was last reconsidered
 * @lag: smallest lag that the leader has measured since a voter became late, see below; 0 = no
 *	voter is late
 * @open: highest number of undecided instances since @at
 * @limit: number of instances that may be undecided, 0 = only the window limits them
 * @failed: number of periods in which the lag did not shrink although @limit was at its minimum
 *
 * A voter that has lost its state must learn the log again before it gets its vote back. Such a
 * voter is "late" while it is more than a window behind. Once in each period of PACE_MS, the leader
 * measures the "lag", which is the number of instances that the slowest late voter lacks. If the
 * lag has not shrunk, the leader lowers @limit. See voters.c.
 */
struct paxos_pace {
	u64 at;
	u64 lag;
	u64 open;
	u32 limit;
	u8 failed;
};

/**
 * struct paxos_coordination - how this leader runs fast rounds
 * @wake_at: time of the next paxos_coordinator_step(), 0 = the next heartbeat is early enough
 * @announced: when a value is decided in the span, the leader sends it to the members. The leader
 *	has done so up to this instance.
 * @any_at: time of the last ANY, the message that announces the span; 0 = an ANY is due now
 * @any_beat: number of the last heartbeat before that ANY
 * @wait_ms: how long the leader waits for the votes of a fast quorum
 * @due_at: time when the instances below @marked become overdue, 0 = the timer is not running
 * @marked: one above the highest instance that was in use when @due_at was set
 * @overdue: the leader no longer waits for a fast quorum in the instances below this one
 * @remind: next overdue instance for which the leader has to ask the voters for their votes
 * @timeouts: how many times in a row the timer @due_at has expired
 * @penalty: a score that rises with timeouts and with collisions (values that compete for one
 *	instance), and falls with fast decisions; the leader closes the span if the penalty gets too
 *	high
 * @gains: number of values that a fast quorum has decided in the span
 * @changed_at: if the span is open, this is the time when it was opened. If the span is closed,
 *	this is the time when the last of its instances was decided.
 * @pause_ms: time from @changed_at until the next span may be opened
 * @drain_at: a span can open only when no value is in flight. If no span has opened by this time,
 *	the leader asks the members to hold back new values. 0 = not set.
 */
struct paxos_coordination {
	u64 wake_at;
	u64 announced;
	u64 any_at;
	u64 any_beat;
	u32 wait_ms;
	u64 due_at;
	u64 marked;
	u64 overdue;
	u64 remind;
	u8 timeouts;
	u32 penalty;
	u64 gains;
	u64 changed_at;
	u32 pause_ms;
	u64 drain_at;
};

/**
 * struct paxos_grant - the state of this node as the leader
 * @ballot: the granted ballot, 0 = this node does not lead
 * @owner: program that granted the ballot and renews the grant, 0 = the program is gone
 * @first: first instance that the kernel assigns; the owner proposes the values for lower instances
 * @next: instance of the next value
 * @finishing: highest instance below @first for which the owner has proposed a value
 * @finished: the owner was told that all instances up to this one are decided. The field stops
 *	rising at @first - 1, because the owner waits only for the instances below @first.
 * @renewed_at: time of the last renewal
 * @proved: a value has been decided at this ballot, so reads may be answered. P26
 * @change: the leader gives a voter its vote back by proposing a change. This is the instance of
 *	its last such change, 0 = none.
 * @backpressure_at: time when a member last had to wait for room, 0 = never
 * @announce: announcements of decided instances
 * @heartbeat: heartbeats and their answers
 * @quiesce: whether heartbeats may pause
 * @streams: sending and retransmission of ACCEPTs
 * @reads: BARRIER questions
 * @stall: whether this leader decides anything
 * @pace: limit on undecided instances while a voter catches up
 * @fast: fast rounds
 */
struct paxos_grant {
	u64 ballot;
	u64 owner;
	u64 first;
	u64 next;
	u64 finishing;
	u64 finished;
	u64 renewed_at;
	bool proved;
	u64 change;
	u64 backpressure_at;
	struct paxos_announcements announce;
	struct paxos_heartbeats heartbeat;
	struct paxos_quiescence quiesce;
	struct paxos_streams streams;
	struct paxos_reads reads;
	struct paxos_stall stall;
	struct paxos_pace pace;
	struct paxos_coordination fast;
};

/**
 * struct paxos_leader - the leader that this node follows
 * @ballot: the leader's ballot, 0 = none
 * @last_ballot: ballot of the last leader. A quorum has promised this ballot, so a leader with a
 *	lower ballot is out of date. The field falls only after PAXOS_SILENT_MS without a leader.
 * @number: number of the last heartbeat that had the ballot @last_ballot
 * @epoch_id: epoch id in that heartbeat, 0 = none
 * @heard_at: time of that heartbeat, or of a LIVENESS message that confirms it
 * @deadline: time when this node stops following the leader
 * @timeout: this node's election timeout for this leader in ms
 * @fed_until: the leader's stream counts as running until this time, see paxos_core_is_fed()
 */
struct paxos_leader {
	u64 ballot;
	u64 last_ballot;
	u64 number;
	u64 epoch_id;
	u64 heard_at;
	u64 deadline;
	u64 timeout;
	u64 fed_until;
};

#define PAXOS_SUBMISSION_BUCKETS	64

/* If another member submits a value through this node, the submission has this owner. */
#define PAXOS_OWNER_RELAYED	U64_MAX

/**
 * struct paxos_submission - a value that waits to be decided
 * @next: next submission in the hash bucket. After the value is decided, this field links the list
 *	&paxos_outbox.done instead.
 * @older: the submission before it
 * @younger: the submission after it
 * @owner: program that is told the result, 0 = the program is gone; or PAXOS_OWNER_RELAYED
 * @value: the value; the submission holds a reference to it
 * @ballot: ballot of the leader that the value was sent to. If the value was sent straight to the
 *	voters in a fast round, this is the leader's fast ballot.
 * @number: position of the value among the values sent to that leader. In a fast round, this is the
 *	instance for which the value was sent.
 * @instance: instance where the value was decided, 0 = unknown
 *
 * For a value of a local program, the caller of paxos_step() allocates the submission. For a value
 * that this node relays, the core takes the memory from the pool.
 */
struct paxos_submission {
	struct paxos_submission *next;
	struct paxos_submission *older;
	struct paxos_submission *younger;
	u64 owner;
	struct paxos_value *value;
	u64 ballot;
	u64 number;
	u64 instance;
};

/**
 * struct paxos_submissions - the queue of submissions, and how they are sent to the leader
 * @bucket: hash table by client and sequence
 * @oldest: first of the queue
 * @youngest: last of the queue
 * @next_to_send: first submission that was not sent, NULL = all were sent
 * @first_unacked: first submission that the leader has not acknowledged
 * @fresh: first submission that came in this step, NULL = none
 * @count: number of submissions from this node's programs
 * @relayed: number of submissions that this node relays for other members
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
 * @probed: after a timeout this node repeats only its last value. This is the number that the
 *	answer has if nothing was lost, 0 = no such answer is due.
 * @fetched: id of the long value whose missing fragments the receiver has asked for since the last
 *	retransmission, all zero = none
 * @probes: that value has yet to be repeated
 * @after: this node sends no value until its decided prefix has reached this instance, because the
 *	previous leader may have decided some of the values already
 * @full: the leader has no room now
 * @held: @next_to_send waits until earlier values are decided, or until a flow has room
 * @retry_at: time when the unacknowledged values are sent again
 * @retry_ms: interval between retransmissions
 */
struct paxos_submissions {
	struct paxos_submission *bucket[PAXOS_SUBMISSION_BUCKETS];
	struct paxos_submission *oldest;
	struct paxos_submission *youngest;
	struct paxos_submission *next_to_send;
	struct paxos_submission *first_unacked;
	struct paxos_submission *fresh;
	u32 count;
	u32 relayed;
	u8 relay;
	u64 avoid;
	u64 unreached;
	u64 ballot;
	u64 number;
	u64 acked;
	u64 rewound_to;
	u64 rewound_at;
	u64 probed;
	struct paxos_vid fetched;
	bool probes;
	u64 after;
	bool full;
	bool held;
	u64 retry_at;
	u32 retry_ms;
};

/**
 * struct paxos_intake - values that a member submits to this leader or relay
 * @expected: number that the member's next value must have, 0 = no value has arrived yet
 * @value: the long value with that number, whose fragments arrive one at a time; NULL = none
 * @missing: its missing fragments, bit n for fragment n
 */
struct paxos_intake {
	u64 expected;
	struct paxos_value *value;
	u32 missing;
};

static inline void paxos_intake_drop_value(struct paxos_intake *in)
{
	paxos_value_put(in->value);
	in->value = NULL;
	in->missing = 0;
}

/**
 * struct paxos_barriers - the waiting barriers, and this node's BARRIER question to the leader
 * @first: the oldest barrier
 * @last: the newest barrier
 * @count: number of barriers
 * @asked: how many questions this node has asked so far
 * @ballot: ballot of the leader that is asked
 * @relay: member that forwards the question to the leader, 0 = none
 * @waiting: members that wait for this node to relay their question, bit node - 1 for each
 * @relayed: members for which this node has asked the leader, bit node - 1 for each. This node's
 *	question in flight also stands for their questions, so this node forwards the leader's
 *	answer to these members.
 * @number: number of the question in flight, 0 = none
 * @retry_at: time of its next retransmission
 * @retry_ms: interval between retransmissions
 */
struct paxos_barriers {
	struct paxos_barrier *first;
	struct paxos_barrier *last;
	u32 count;
	u64 asked;
	u64 ballot;
	u8 relay;
	u64 waiting;
	u64 relayed;
	u64 number;
	u64 retry_at;
	u32 retry_ms;
};

/**
 * struct paxos_change - a decided change of the membership
 * @instance: instance that decided it
 * @value: its value, NULL = there is no such change
 */
struct paxos_change {
	u64 instance;
	struct paxos_value *value;
};

static inline void paxos_change_release(struct paxos_change change[PAXOS_BASE_CHANGES])
{
	int i;

	for (i = 0; i < PAXOS_BASE_CHANGES; i++) {
		paxos_value_put(change[i].value);
		change[i] = (struct paxos_change){ .value = NULL };
	}
}

/*
 * A span reaches at most this many instances above the decided prefix. The limit is low, because
 * the leader has to fill all unused instances with no-ops when it closes the span. A node that has
 * many values in its queue uses classic rounds instead, see MOST_VALUES in guess.c.
 */
#define PAXOS_SPAN_MAX		64U

/*
 * In one instance of a fast round, votes are counted for at most this many different values.
 * Suppose that a vote for yet another value arrives. By then, more than half of the voters have
 * voted for the counted values. So the new value cannot get a majority, and a fast quorum is always
 * a majority. The vote can therefore be ignored. P14
 */
#define PAXOS_FAST_VALUES	((PAXOS_VOTERS_MAX + 1) / 2)

/**
 * struct paxos_fast_tally - the votes at a fast ballot in one instance, by value
 * @instance: the instance
 * @ballot: the ballot
 * @id: ids of the values
 * @voters: for each entry of @id, the voters that voted for this value, one bit for each index in
 *	the membership; 0 = the entry is unused
 * @voted: voters that have voted for any value
 * @fetching: the leader has asked for the bytes of the value that it must propose
 */
struct paxos_fast_tally {
	u64 instance;
	u64 ballot;
	struct paxos_vid id[PAXOS_FAST_VALUES];
	u16 voters[PAXOS_FAST_VALUES];
	u16 voted;
	bool fetching;
};

/* Counters of fast rounds: X(constant, name, description). */
#define PAXOS_FAST_COUNTERS(X)								\
	X(DECIDED, "fast-decided", "values for which this node counted a fast quorum")	\
	X(LOST, "fast-lost", "own values whose instance went to another value")	\
	X(COLLISIONS, "fast-collisions", "instances where no value could reach a fast quorum") \
	X(RECOVERIES, "fast-recoveries", "fast instances that needed a classic round")	\
	X(RETURNS, "fast-returns", "returns from fast to classic rounds")

enum paxos_fast_counter {
#define X(name, text, doc) PAXOS_FAST_##name,
	PAXOS_FAST_COUNTERS(X)
#undef X
	PAXOS_FAST_COUNTER_COUNT
};

/**
 * struct paxos_fast - a node's state for fast rounds; the journal does not store it. P3
 * @span: the latest span that this node knows of
 * @next: instance after the highest one of @span that this node has seen in use
 * @retried: this node sends its oldest value for a certain instance. If another value wins that
 *	instance, this node tries a second instance. This field is the instance of the last such
 *	second attempt, 0 = none.
 * @drains: this node submits no further value until the values in flight are decided, so that a
 *	span can open
 * @tally: the counted votes, indexed by instance modulo PAXOS_SPAN_MAX. Each entry points to a
 *	chunk of the pool, NULL = no vote was counted yet.
 * @submitter: member that asked for this node's vote, indexed by instance modulo PAXOS_SPAN_MAX,
 *	0 = none; this node sends its ACCEPTED both to that member and to the leader
 * @counter: by enum paxos_fast_counter
 */
struct paxos_fast {
	struct paxos_span span;
	u64 next;
	u64 retried;
	bool drains;
	struct paxos_fast_tally *tally[PAXOS_SPAN_MAX];
	u8 submitter[PAXOS_SPAN_MAX];
	u64 counter[PAXOS_FAST_COUNTER_COUNT];
};

/* &paxos_core.moves_at has this value until the change with the new address is decided. */
#define PAXOS_MOVES	U64_MAX

/**
 * struct paxos_core - the state of a group at this node
 * @config: the operator's settings
 * @keys: keys for authentication tags
 * @state: enum paxos_state
 * @identity: the group's identity, 0 = the group is not initialized on this node yet
 * @descent: the group's history of recoveries
 * @successor: if a recovery has made a new group out of this group, this is the first member that
 *	reported itself as part of the new group; 0 = none
 * @successor_next: instance number at which the new group began. If members have reported several
 *	recoveries, this is the highest such number.
 * @recovers_at: before a recovery, paxos_recover() sends HELLOs to find out which members are up.
 *	This is the time when it sent the HELLOs, 0 = its next call has to send the HELLOs.
 * @highest_named: highest instance in which a member may have a value, according to the members'
 *	reports; a recovery at this node resets this field
 * @first: the first membership, which gave the group its identity
 * @membership: the voters in force for all instances above the decided prefix; valid once there is
 *	an identity
 * @next: membership that is decided but not yet in force; its version is 0 if there is none
 * @leaving: voters that leave the group when @next takes effect, bit node - 1 for each
 * @kept: two changes that this node keeps although their instances are trimmed: the change that was
 *	in force at the trim point, and the change that was pending at that point. P23a
 * @repair_at: if a change was damaged in memory, this node asks for its bytes again. This is the
 *	earliest time of the next such request.
 * @changes: number of changes that this node has created; used to give each of them its own id
 * @removed: a change has removed this voter from the group
 * @kept_since: since when the voters have kept this node as a member despite @removed, 0 = they
 *	do not
 * @next_place: address that this node moves to; valid if @moves_at is not 0
 * @moves_at: instance of the change that announces @next_place; this node keeps its old address
 *	until the members know the new address. 0 = this node is not moving, PAXOS_MOVES = the
 *	change is not decided yet.
 * @peer: the members, indexed by node id - 1
 * @members: configured members except this node, bit node - 1 for each
 * @peers_changed: a change of the membership has added, moved or removed members, or this node's
 *	address has changed
 * @seen: the journals of the members, indexed by node id - 1. P33b
 * @sightings: how often @seen was updated; the journal uses this count to notice updates
 * @log: the instances
 * @promise: this acceptor's promise for all instances
 * @delayed_answer: votes whose ACCEPTED is delayed
 * @highest_seen: highest ballot that was seen or handed out
 * @risen: state of the token bucket that limits how fast members can raise @highest_seen; see
 *	plausible.c
 * @highest_promised: highest ballot that this acceptor promised or voted at, in any instance
 * @record: number of the last record
 * @awaited: number of the last record for which an answer has had to wait, 0 = none so far
 * @durable: number of the last durable record
 * @saved: the journal contains the chosen values up to this instance; unused without a journal
 * @batch: number of the journal's last batch with records, 0 = none; this node reports the number
 *	in its HELLOs. P33b
 * @write_ms: time that the last write to the journal took
 * @hold: enum paxos_hold
 * @waits_at: time when answers began to wait for the journal, 0 = no answer waits. Each completed
 *	write resets the field, so it shows how long the disk has made no progress.
 * @restored: value of @batch when this node started
 * @answered: members that have answered a HELLO since this node started, bit node - 1 for each
 * @hold_until: after a start, this node is on hold until a quorum has answered. It then waits for
 *	the answers of the remaining voters, but only until this time. 0 = no quorum has answered
 *	yet.
 * @proposals: ballots that programs of this node hold
 * @catchup: decided instances that this node lacks
 * @transfer: fragments and answers that wait to be sent
 * @flows: congestion control
 * @grant: the state of this node as the leader
 * @read: BARRIER questions of members, indexed by node id - 1; see &paxos_reads.members
 * @leader: the leader that this node follows
 * @barriers: barriers of programs at this node
 * @submissions: values of programs at this node, and values that this node relays
 * @intake: values that the members submit, indexed by node id - 1
 * @fast: fast rounds
 * @now: time of the step
 * @epoch_id: epoch id in this node's LIVENESS messages, 0 = it sends none
 * @epoch_ballot: lowest ballot among the heartbeats that this node has answered in the present
 *	epoch, 0 = none; the epoch ends if this node promises a higher ballot
 * @epoch_over: the liveness epoch must end. This node has sent a heartbeat or an answer during the
 *	epoch, and its role has changed since then.
 * @nonce: nonce of the last HELLO that asked a question
 * @hello_at: time of the next HELLO
 * @asked_at: time when a program last asked which leader the members follow, 0 = never
 * @init_at: this node repeats the message INIT until all voters have adopted the identity. This is
 *	the time of the next INIT.
 * @volatile_store: there is no journal, so a record counts as durable as soon as it is made
 * @warned_full: this node has raised the alarm that its log is filling up
 * @warned_dead: this node has raised the alarm that too many voters have lost their state
 * @warned_rival: this node has raised the alarm that two separate recoveries were made from the
 *	same group
 */
struct paxos_core {
	struct paxos_config config;
	struct paxos_keyring keys;
	u8 state;
	u8 identity[PAXOS_ID_BYTES];
	struct paxos_descent descent;
	u8 successor;
	u64 successor_next;
	u64 recovers_at;
	u64 highest_named;
	struct paxos_membership first;
	struct paxos_membership membership;
	struct paxos_membership next;
	u64 leaving;
	struct paxos_change kept[PAXOS_BASE_CHANGES];
	u64 repair_at;
	u64 changes;
	bool removed;
	u64 kept_since;
	struct paxos_place next_place;
	u64 moves_at;
	struct paxos_peer peer[PAXOS_NODE_MAX];
	u64 members;
	bool peers_changed;
	struct paxos_seen seen[PAXOS_NODE_MAX];
	u64 sightings;
	struct paxos_log log;
	struct paxos_promise promise;
	struct paxos_delayed_answer delayed_answer;
	u64 highest_seen;
	u64 risen;
	u64 highest_promised;
	u64 record;
	u64 awaited;
	u64 durable;
	u64 saved;
	u64 batch;
	u32 write_ms;
	u8 hold;
	u64 waits_at;
	u64 restored;
	u64 answered;
	u64 hold_until;
	struct paxos_proposal *proposals;
	struct paxos_catchup catchup;
	struct paxos_transfer transfer;
	struct paxos_flows flows;
	struct paxos_grant grant;
	struct paxos_read read[PAXOS_NODE_MAX];
	struct paxos_leader leader;
	struct paxos_barriers barriers;
	struct paxos_submissions submissions;
	struct paxos_intake intake[PAXOS_NODE_MAX];
	struct paxos_fast fast;
	u64 now;
	u64 epoch_id;
	u64 epoch_ballot;
	bool epoch_over;
	u64 nonce;
	u64 hello_at;
	u64 asked_at;
	u64 init_at;
	bool volatile_store;
	bool warned_full;
	bool warned_dead;
	bool warned_rival;
};

/*
 * Allocate the next record number, for an update of the state that must survive a crash. An answer
 * that relies on the update must wait until this record is durable. Returns the number, or 0 if
 * there is no journal. P7
 */
static inline u64 paxos_core_record(struct paxos_core *core)
{
	core->record++;
	if (!core->volatile_store)
		return core->record;
	core->durable = core->record;
	return 0;
}

/* Like paxos_core_record(), but the journal must write at once, because an answer is waiting. */
static inline u64 paxos_core_await(struct paxos_core *core)
{
	core->awaited = paxos_core_record(core);
	return core->awaited;
}

/*
 * Get the least time until a retransmission in ms. This time is never longer than the shortest
 * election timeout. An operator sets a short election timeout only on a fast network, and on such a
 * network early retransmissions are appropriate.
 */
static inline u32 paxos_core_retry_ms(const struct paxos_core *core)
{
	return max(1U, min_t(u32, core->config.timeout_min, PAXOS_RETRY_MS));
}

static inline struct paxos_peer *paxos_core_peer(struct paxos_core *core, u8 node)
{
	return &core->peer[node - 1];
}

static inline bool paxos_core_has_identity(const struct paxos_core *core)
{
	return core->state != PAXOS_STATE_CONFIGURED;
}

/* Get the state that this node has as a voter: it votes unless it is on hold. */
static inline u8 paxos_core_voter_state(const struct paxos_core *core)
{
	return core->hold ? PAXOS_STATE_NON_VOTING : PAXOS_STATE_VOTING;
}

/* Is this node on a hold that does not end by itself? */
static inline bool paxos_core_is_silenced(const struct paxos_core *core)
{
	return core->hold > PAXOS_HOLD_STARTING;
}

/* Does the disk of this voter hang? If so, members and operators must not expect it to vote. */
static inline bool paxos_core_hangs(const struct paxos_core *core)
{
	return core->waits_at && core->now - core->waits_at >= PAXOS_SILENT_MS &&
	       core->state == PAXOS_STATE_VOTING;
}

/* Has a member sent a HELLO lately? Then it is probably up. */
static inline bool paxos_core_hears(const struct paxos_core *core, const struct paxos_peer *peer)
{
	return peer->heard && core->now - peer->heard_at < PAXOS_SILENT_MS;
}

/* Do two hosts use the node id of this member? Then its incarnation keeps alternating. */
static inline bool paxos_core_has_twins(const struct paxos_core *core,
					const struct paxos_peer *peer)
{
	return peer->twins == PAXOS_TWINS && core->now - peer->changed_at < PAXOS_SILENT_MS;
}

/* Does a member belong to another group with the same id? */
static inline bool paxos_core_is_stranger(const struct paxos_core *core,
					  const struct paxos_peer *peer)
{
	return paxos_core_has_identity(core) && peer->heard &&
	       peer->state != PAXOS_STATE_CONFIGURED &&
	       memcmp(peer->identity, core->identity, PAXOS_ID_BYTES);
}

static inline u64 paxos_core_self(const struct paxos_core *core)
{
	return paxos_node_bit(core->config.node);
}

/* The voters except this node. */
static inline u64 paxos_core_others(const struct paxos_core *core)
{
	return core->membership.options.voters & ~paxos_core_self(core);
}

/* The configured members except this node. */
static inline u64 paxos_core_members(const struct paxos_core *core)
{
	return core->members;
}

/**
 * paxos_core_leads - does this node lead with this ballot?
 * @core: the group
 * @ballot: the ballot
 *
 * Return: true if it does.
 */
static inline bool paxos_core_leads(const struct paxos_core *core, u64 ballot)
{
	return ballot && core->grant.ballot == ballot;
}

/*
 * Is the leader sending values to this voter? Then only the leader's reports make this node catch
 * up. Other members would report instances that are already on their way.
 */
static inline bool paxos_core_is_fed(const struct paxos_core *core)
{
	return core->leader.ballot && core->now < core->leader.fed_until;
}

static inline void paxos_core_feed(struct paxos_core *core)
{
	core->leader.fed_until = core->now + core->config.timeout_max;
}

/* Has the leader with this classic ballot opened a span? Also true if the span is closed now. */
static inline bool paxos_core_has_span(const struct paxos_core *core, u64 ballot)
{
	return core->fast.span.ballot + 1 == ballot;
}

/* Does the leader with this classic ballot run fast rounds, as far as this node knows? */
static inline bool paxos_core_is_fast(const struct paxos_core *core, u64 ballot)
{
	return paxos_core_has_span(core, ballot) && !core->fast.span.closed;
}

/**
 * paxos_core_lowest_open - get the grant's lowest undecided instance
 * @core: the group
 *
 * Return: the instance.
 */
static inline u64 paxos_core_lowest_open(const struct paxos_core *core)
{
	return max(core->grant.first, core->log.prefix + 1);
}

/**
 * paxos_core_is_proposing - has this leader sent ACCEPTs whose instances are not decided?
 * @core: the group
 *
 * This includes ACCEPTs that the owner requested for instances below &paxos_grant.first.
 *
 * Return: true if it has.
 */
static inline bool paxos_core_is_proposing(const struct paxos_core *core)
{
	return core->grant.next > paxos_core_lowest_open(core) ||
	       core->grant.finishing > core->log.prefix;
}

void paxos_core_init(struct paxos_core *core, const struct paxos_config *config,
		     struct paxos_pool *pool, struct paxos_slot **dir, u32 dir_size,
		     bool volatile_store, u64 now);
void paxos_core_clear(struct paxos_core *core);
void paxos_core_clear_intake(struct paxos_core *core);
void paxos_core_header(const struct paxos_core *core, struct paxos_header *header);
void paxos_core_options(const struct paxos_core *core, struct paxos_options *options);
struct paxos_proposal *paxos_core_proposal(const struct paxos_core *core, u64 ballot);
void paxos_core_tell_chosen(struct paxos_core *core, const struct paxos_slot *slot,
			    struct paxos_outbox *ob);
void paxos_core_end_proposal(struct paxos_core *core, u64 ballot);
struct paxos_out *paxos_core_send_hello(struct paxos_core *core, u64 to, bool ask,
					struct paxos_outbox *ob);
void paxos_core_alarm(struct paxos_core *core, u8 alarm, u8 node, u64 instance,
		      struct paxos_outbox *ob);

#endif
