/* SPDX-License-Identifier: GPL-2.0 */
/* The state of catching up, at the node that asks and at the node that answers. */
#ifndef _PAXOS_CORE_CATCHUP_TYPES_H
#define _PAXOS_CORE_CATCHUP_TYPES_H

#include "log.h"
#include "transport_types.h"
#include "wire/wire.h"

/* A node that lacks more instances than this prefers a source that does not lead. */
#define PAXOS_CATCHUP_FAR	104

/* After a timeout without progress, a node first asks for only this many values. */
#define PAXOS_PULL_CAUTIOUS	4

/*
 * Length of the queue for fragments that wait for a flow. FETCHes may fill only a part of it, and
 * those of one member a smaller part. The node drops further ones, and their senders repeat them.
 */
#define PAXOS_TRANSFER_QUEUE	64
#define PAXOS_TRANSFER_REQUESTS	40
#define PAXOS_TRANSFER_A_NODE	20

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
 * struct paxos_queued - fragments of a value that wait to be sent
 * @value: the value, with a reference
 * @instance: instance of the value, 0 = a submitted value
 * @ballot: ballot in the fragments
 * @fragments: the fragments, bit n for fragment n
 * @node: the receiver
 */
struct paxos_queued {
	struct paxos_value *value;
	u64 instance;
	u64 ballot;
	u32 fragments;
	u8 node;
};

/**
 * struct paxos_transfer - fragments that wait, and the rate limit for streams
 * @voted_at: time of this node's last vote, 0 = never
 * @paid: time from which the rate limit allows the next datagram, in half milliseconds
 * @streamed: twice the decided prefix up to which streams have used the allowance for the log's
 *	growth, see catchup_serve.c
 * @nodes: members for which fragments wait, bit node - 1 for each
 * @n: number of entries in @waiting
 * @waiting: the queue, oldest entry first
 */
struct paxos_transfer {
	u64 voted_at;
	u64 paid;
	u64 streamed;
	u64 nodes;
	u32 n;
	struct paxos_queued waiting[PAXOS_TRANSFER_QUEUE];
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
 * @reorders: the path was known to reorder when the stream began, or at its last repair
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
	bool reorders;
};

/**
 * struct paxos_catchup - how this node gets decided instances that it lacks
 * @target: highest instance that a member has reported as decided
 * @votes: this new leader also pulls the values of the source's votes up to this instance, 0 = none
 * @gone: this node raises an alarm if it lacks an instance that all members have trimmed. This is
 *	the instance of the last such alarm, 0 = none.
 * @sequence: number of the last stream that this node has begun
 * @retry_ms: time until an answer counts as lost
 * @source: the member that is asked
 * @silent: members that have left a LEARN unanswered, bit node - 1 for each; cleared when any
 *	answer brings progress
 * @source_chosen: this node has already looked for a @source that is not the leader. It looks only
 *	one time in each catch-up.
 * @answered: the source has answered; cleared after a timeout, and when a source is chosen
 * @stopped_at: time when this node last told a member to stop a stream
 * @pull: the stream from @source
 */
struct paxos_catchup {
	u64 target;
	u64 votes;
	u64 gone;
	u64 sequence;
	u32 retry_ms;
	u8 source;
	u64 silent;
	bool source_chosen;
	bool answered;
	u64 stopped_at;
	struct paxos_pull pull;
};

#endif
