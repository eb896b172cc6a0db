/* SPDX-License-Identifier: GPL-2.0 */
/* The state of catching up, at the node that asks and at the node that answers. */
#ifndef _PAXOS_CORE_CATCHUP_TYPES_H
#define _PAXOS_CORE_CATCHUP_TYPES_H

#include "log.h"
#include "transport_types.h"
#include "wire/wire.h"

/*
 * A node asks a member for decided values with the message LEARN. These are the maximum number of
 * instances in one LEARN, and the maximum number of datagrams in the answer. Eight datagrams have
 * room for 104 values of 64 bytes each, if all the values are from one client. P35
 */
#define PAXOS_LEARN_MAX		104
#define PAXOS_LEARN_DATAGRAMS	8

#define PAXOS_LEARN_REQUESTS	4	/* LEARNs that a node has in flight at once */
#define PAXOS_FETCH_MAX		4	/* long values fetched at once for each LEARN */

/*
 * Length of the queue for values that wait for a flow or for the rate limit. Requests of members
 * may fill only a part of it. The node drops further requests, and their senders repeat them.
 */
#define PAXOS_TRANSFER_QUEUE	64
#define PAXOS_TRANSFER_REQUESTS	40
#define PAXOS_TRANSFER_A_NODE	(PAXOS_LEARN_REQUESTS * (1 + PAXOS_FETCH_MAX))

/* A node remembers this many answers to LEARNs, in order to notice their loss. */
#define PAXOS_TRANSFER_ANSWERS	8

/* Room for the repairs of streams. Those of one member cover the default window. */
#define PAXOS_SUPPLY_REPAIRS	32
#define PAXOS_SUPPLY_A_NODE	18

/**
 * struct paxos_supply - values that this node sends to a member that pulls them, see supply.c
 * @next: next instance
 * @upto: last instance
 * @wanted: 0 = this is a stream; else a repair, see &paxos_wire_pull.wanted
 * @stream: number that the member gave the stream
 * @offset: bytes of the value at @next that were sent
 * @node: the member
 * @votes: the member also wants the values of votes
 */
struct paxos_supply {
	u64 next;
	u64 upto;
	u64 wanted;
	u32 stream;
	u16 offset;
	u8 node;
	bool votes;
};

/**
 * struct paxos_supplies - the streams of this node's log, and their repairs
 * @nodes: members whose &paxos_peer.supply runs, bit node - 1 for each
 * @last: the member whose stream has had the last datagram
 * @n: number of entries in @repair
 * @repair: the repairs that wait, oldest first
 */
struct paxos_supplies {
	u64 nodes;
	u8 last;
	u8 n;
	struct paxos_supply repair[PAXOS_SUPPLY_REPAIRS];
};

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
 * @streamed: the same for streams, in half instances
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
	u64 streamed;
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
 * struct paxos_pull - the stream that this node pulls, see pull.c
 * @have: this node has all values up to this instance
 * @checked: it has all values up to this instance, or has asked for them as gaps
 * @next: lowest instance that the stream has not passed
 * @upto: the source may send up to this instance
 * @doubted: values up to this instance count as lost at @doubt_at, 0 = no gap is open
 * @doubt_at: see @doubted
 * @resumed: @have when the stream last went on after it was @blocked
 * @began_at: time of the first LEARN
 * @asked_at: time of the last LEARN that let the stream go on
 * @retry_at: time when the stream counts as lost unless the value after @have comes
 * @early: when this node asks for the values after @have again, without leaving the stream
 * @stream: number of the stream, 0 = there is none
 * @arrived: datagrams since @asked_at
 * @source: the member that sends it
 * @timed: its first datagram has come
 * @blocked: the value at @next has found no room
 * @lost: the next LEARN reports a loss
 * @cautious: no value has come since the last timeout, so this node asks only for a few
 */
struct paxos_pull {
	u64 have;
	u64 checked;
	u64 next;
	u64 upto;
	u64 doubted;
	u64 doubt_at;
	u64 resumed;
	u64 began_at;
	u64 asked_at;
	u64 retry_at;
	struct paxos_retry early;
	u32 stream;
	u32 arrived;
	u8 source;
	bool timed;
	bool blocked;
	bool lost;
	bool cautious;
};

/**
 * struct paxos_catchup - how this node gets decided instances that it lacks
 * @target: highest instance that a member has reported as decided
 * @votes: this new leader also pulls the values of the source's votes up to this instance, 0 = none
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
 * @stopped_at: time when this node last told a member to stop a stream
 * @pull: the stream, if the source has PAXOS_FEATURE_STREAM
 * @request: requests in flight to any other source
 */
struct paxos_catchup {
	u64 target;
	u64 votes;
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
	u64 stopped_at;
	struct paxos_pull pull;
	struct paxos_learn_request request[PAXOS_LEARN_REQUESTS];
};

#endif
