/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The state of a group at one node. paxos_step() changes it under the group's lock. It
 * points only to memory that belongs to the group, so the model checkers can copy that
 * memory to copy the state.
 */
#ifndef _PAXOS_CORE_STATE_H
#define _PAXOS_CORE_STATE_H

#include "log.h"
#include "membership.h"
#include "outbox.h"
#include "pool.h"
#include "replay.h"
#include "tag.h"

/* Times are milliseconds of a clock that the caller owns and never sets back. */
#define PAXOS_HELLO_MS		1000	/* between two HELLOs */
#define PAXOS_HELLO_SOON_MS	20	/* from a rise of the decided prefix to the next HELLO */
#define PAXOS_SILENT_MS		3500	/* a member that sends no HELLO for so long is down */
#define PAXOS_INIT_MS		100	/* between two INITs to voters that have not adopted */
#define PAXOS_RETRY_MS		25	/* until the first retransmission, at most */
#define PAXOS_RETRY_MAX_MS	800	/* between later retransmissions, at most */

#define PAXOS_TELL_MS		1	/* from a decision to DECIDED, if no ACCEPT follows */
#define PAXOS_GRANT_MS		3000	/* a grant ends if its owner does not renew it */

/* Most barriers that may wait at a node. */
#define PAXOS_BARRIERS_MAX	1024

/*
 * Most instances that one LEARN asks for, and most datagrams of its answer. Eight datagrams have
 * room for 104 values of 64 bytes each from one client. P35
 */
#define PAXOS_LEARN_MAX		104
#define PAXOS_LEARN_DATAGRAMS	8

/* If a voter keeps losing its state, its wait for its vote doubles at most this many times. */
#define PAXOS_REPLACEMENTS_MAX	5

/* The wait doubles only if the voter loses its state within this time after it got its vote. */
#define PAXOS_REPLACED_MS	600000

#define PAXOS_TWINS		4	/* incarnations that come back so often are twins */
#define PAXOS_LEARN_REQUESTS	4	/* LEARNs that a node has in flight at once */
#define PAXOS_FETCH_MAX		4	/* long values fetched at once for each LEARN */

/**
 * struct paxos_peer - a configured member, as its latest HELLO describes it
 * @present: the member is configured
 * @heard: a HELLO of the member has proved to be new
 * @role: enum paxos_role
 * @state: enum paxos_state
 * @boot: how often the member started with its incarnation
 * @differs: error text that names the first option that differs from this node's, NULL = none
 * @prefix: its decided prefix
 * @saved: if @journal is set: its journal has the chosen values up to this instance
 * @trim: its trim point
 * @follows: ballot of the leader that it follows, 0 = none
 * @named: last ballot from the member that was higher than &paxos_core.highest_seen, 0 = none
 * @second: second of this node's clock in which @spent was counted
 * @spent: bytes of answers that the member got in that second
 * @heard_at: time of its last HELLO that proved to be new
 * @answered_at: time of its last answer to a HELLO of this node, 0 = never
 * @proved: nonce of the last question that it answered; only an answer to a later question
 *	proves that a HELLO is new
 * @greeted_at: time of its last HELLO, new or not, 0 = never
 * @hears: members whose HELLOs it receives, bit node - 1 for each
 * @changed_at: time when this node first heard of its present incarnation
 * @replaced_at: time when its present incarnation got its vote, 0 = at the first membership
 * @replacements: how often it lost its state and got its vote back in a short time
 * @lag: instances that this node had decided and the member had not, as of its last HELLO
 * @above: instances above @prefix up to the highest one in which the member has a value
 * @logged: @place is from the log, and not from this node's operator
 * @leaves: a change has removed the member; this node forgets it once the member has this instance
 *	or is silent; U64_MAX = only once it is silent, 0 = it stays
 * @leaves_at: time when it was removed
 * @version: version of the membership that it uses
 * @newest: id of the newest key that the member accepts, as of its last HELLO
 * @sends: id of the key that its last HELLO was tagged with
 * @replay: sequence numbers of its datagrams; unused with "auth none", where one forged
 *	number would make this node drop all true ones
 * @manual: it does not want its lost vote back by itself
 * @journal: it has a journal
 * @silenced: its journal is old, has failed or hangs, so it does not vote
 * @twins: how often an earlier incarnation came back in a short time, because two hosts use its
 *	node id
 * @place: its address
 * @incarnation: names the member's state, which is lost with its memory
 * @before: its incarnation before @incarnation
 * @identity: the group's identity as the member knows it, 0 = none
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
};

/* Does a header name the incarnation and the boot that the member has proved? */
static inline bool paxos_peer_is_proved(const struct paxos_peer *peer,
					const struct paxos_header *header)
{
	return peer->heard && peer->boot == header->boot &&
	       !memcmp(peer->incarnation, header->incarnation, PAXOS_ID_BYTES);
}

/* Count the replacements of a member that followed each other closely, up to this time. */
static inline u8 paxos_peer_replacements(const struct paxos_peer *peer, u64 at)
{
	return at < peer->replaced_at + PAXOS_REPLACED_MS ? peer->replacements : 0;
}

/* Is this the first datagram with its sequence number? Always true without a key. */
static inline bool paxos_peer_is_new(struct paxos_peer *peer, const struct paxos_header *header)
{
	return !header->key || paxos_replay_take(&peer->replay, header->sequence);
}

enum paxos_phase {
	PAXOS_PHASE_HANDED,	/* the ballot was handed out, and nothing was sent */
	PAXOS_PHASE_PREPARING,	/* PREPARE was sent, and there is no quorum of promises yet */
	PAXOS_PHASE_PREPARED,	/* a quorum sent whole promises */
	PAXOS_PHASE_FETCHING,	/* the bytes of the value for the ACCEPT are being fetched */
	PAXOS_PHASE_ACCEPTING,	/* ACCEPT was sent */
	PAXOS_PHASE_OVER,	/* outbid or decided: nothing more is sent */
};

/**
 * struct paxos_proposal - a ballot that a program of this node got, and its progress
 * @next: next proposal of the group
 * @owner: netlink port of the program
 * @ballot: the ballot
 * @nonce: nonce of its PREPARE
 * @from: first instance that the PREPARE asks for
 * @instance: instance of its ACCEPT, 0 = none yet
 * @began_at: time of the first PREPARE
 * @whole: voters that sent their whole promise, bit node - 1 for each
 * @highest: highest instance that these promises report a value for
 * @page: first instance of the next page of each voter's promise, by index of the voter
 * @id: id of the value in the ACCEPT
 * @value: that value, NULL while its bytes are fetched
 * @asked: first instance of the page that this node last asked its own acceptor for
 * @again: voters that were asked again for a lost page, and have not sent it yet
 * @retry_at: time of the next retransmission
 * @retry_ms: time between two retransmissions
 * @waits: the first PREPARE waits until this node's own promise is durable
 * @reported: highest ballot of a vote for @from in the promises
 * @reporter: voter that reported that vote, or that sent the last fetched value; this node asks it
 *	first for the next value
 * @phase: enum paxos_phase
 * @single: the PREPARE asks for @from alone
 * @granted: the kernel leads by this ballot, or did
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
 * @batch: highest batch that the member has named, 0 = none
 */
struct paxos_seen {
	u8 incarnation[PAXOS_ID_BYTES];
	u64 batch;
};

/* Why a node with a journal must not vote. A higher value replaces a lower one. */
enum paxos_hold {
	PAXOS_HOLD_NONE,
	PAXOS_HOLD_STARTING,	/* no quorum has answered since the node read its journal */
	PAXOS_HOLD_OLD,		/* a member has seen a batch that the journal lacks */
	PAXOS_HOLD_CLONED,	/* the machine was cloned or restored while it ran */
	PAXOS_HOLD_FAILED,	/* a write has failed */
};

/**
 * struct paxos_durable - the progress of a journal after a write
 * @record: it has all records up to this one
 * @prefix: it has the chosen values up to this instance
 * @batch: number of its last batch that counts, see &paxos_core.batch
 * @ms: time that the write took
 * @next: instance where paxos_acceptor_durable() goes on, 0 at first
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
 * @window: instances that may be open
 * @window_bytes: most bytes that the values of all open instances may have together
 * @quorum_1: size of a phase 1 quorum, 0 = a majority
 * @quorum_2: size of a phase 2 quorum, 0 = a majority
 * @quorum_fast: size of a fast quorum, 0 = the smallest safe one of at least 3/4 of the voters
 * @fast: leaders open fast rounds
 * @boot: how often this incarnation started
 * @heartbeat: ms between two heartbeats of a leader
 * @timeout_min: shortest election timeout in ms
 * @timeout_max: longest election timeout in ms
 * @manual: if this node loses its state, the leader does not give it its vote back by itself
 * @place: address of this node
 * @incarnation: random, names this node's state
 * @key: the key for tags, all zero for "auth none"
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
 * @from: first instance that the PREPARE asked for; the promise itself holds for all
 * @record: the promise's record while the answer waits for that record, see paxos_core_record()
 * @page: first instance of the highest page that another node asked for, 0 = none
 * @page_at: time of that PREPARE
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
 * struct paxos_delayed_answer - votes whose ACCEPTED waits, so that later votes can share it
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

/* Most LEARNs that may wait at a node. It drops further ones, and their senders repeat them. */
#define PAXOS_LEARNS_QUEUED	16

/**
 * struct paxos_queued_learn - a LEARN that waits for its answer
 * @from: its first instance
 * @upto: its last instance
 * @node: its sender
 */
struct paxos_queued_learn {
	u64 from;
	u64 upto;
	u8 node;
};

/**
 * struct paxos_transfer - the rate limit for members that catch up
 * @voted_at: time of this node's last vote, 0 = never
 * @paid: time until which the rate limit is used up, in half milliseconds
 * @grown: the log's growth allows answers above the rate limit; the growth up to this instance is
 *	used up
 * @head: index of the oldest LEARN in @waiting
 * @n: number of LEARNs in @waiting
 * @waiting: ring of LEARNs
 */
struct paxos_transfer {
	u64 voted_at;
	u64 paid;
	u64 grown;
	u32 head;
	u32 n;
	struct paxos_queued_learn waiting[PAXOS_LEARNS_QUEUED];
};

/**
 * struct paxos_learn_request - a range of instances that this node asks a member for
 * @from: lowest instance of the range that is missing here, 0 = the request is free
 * @upto: highest instance of the range
 * @asked: first instance of the last LEARN
 * @asked_at: time of the first LEARN that began with @asked
 * @last: last instance of the last LEARN
 * @sequence: number of that LEARN among all that this node sent
 * @retry_at: time of the next retransmission
 * @source: the member that was asked
 * @pending: the last datagram of the answer has not come
 * @again: the member answered, so ask for the missing instances at once
 * @named: the answer only names its values, because they are long; this node fetches their bytes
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
 * @target: highest instance that a member said is decided
 * @next: lowest instance that no request has covered
 * @gone: instance that the last alarm reported as trimmed at all members, 0 = none
 * @sequence: number of the last LEARN
 * @recover: LEARNs numbered below this were sent before @cwnd last shrank, so losing them does not
 *	shrink it again
 * @retry_ms: time until an answer counts as lost
 * @source: the member that is asked
 * @silent: members that answered no LEARN since the last answer, bit node - 1 for each
 * @cwnd: congestion window: how many requests may be in flight; it grows by one with each
 *	complete answer, and is halved by a loss
 * @class: chunk class of the last values, enum paxos_chunk_class
 * @source_chosen: this node has looked for a source other than the leader
 * @answered: the source has answered since it was chosen
 * @no_memory: the pool had no memory for a value, or for a further request
 * @no_memory_at: time when a request first had to wait for memory
 * @free_chunks: lowest number of free chunks in the pool since @no_memory is set
 * @request: requests in flight
 */
struct paxos_catchup {
	u64 target;
	u64 next;
	u64 gone;
	u64 sequence;
	u64 recover;
	u32 retry_ms;
	u8 source;
	u64 silent;
	u8 cwnd;
	u8 class;
	bool source_chosen;
	bool answered;
	bool no_memory;
	u64 no_memory_at;
	u32 free_chunks;
	struct paxos_learn_request request[PAXOS_LEARN_REQUESTS];
};

/**
 * struct paxos_read - a member's BARRIER question to this leader
 * @number: the member's number of the question
 * @point: highest instance that ACCEPT was sent for when the question came
 * @beat: number of the first heartbeat after the question
 */
struct paxos_read {
	u64 number;
	u64 point;
	u64 beat;
};

/**
 * struct paxos_announcements - which decided instances the leader has announced
 * @upto: all instances up to here are announced, if this leader counted their votes
 * @due_at: time to send DECIDED for instances that no ACCEPT has announced, 0 = none
 * @learners_at: time of the last DECIDED to learners, which get no ACCEPT
 * @pending: instances for the next DECIDED to learners
 */
struct paxos_announcements {
	u64 upto;
	u64 due_at;
	u64 learners_at;
	struct paxos_decided pending;
};

/**
 * struct paxos_heartbeats - heartbeats of this leader, and answers
 * @number: number of the last heartbeat
 * @due_at: time of the next heartbeat
 * @answered: number of the last heartbeat that each voter answered, by index of the voter
 * @answered_at: time of each voter's last answer, 0 = never
 * @quorum_at: time when a quorum last showed that it follows this leader
 * @first_answer_ms: extra time, added to the timeout, for the first quorum to answer; 0 once a
 *	quorum has answered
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
 * @epochs: epoch id of each voter when it answered last, by index of the voter, 0 = none
 * @epoch_id: epoch id of this node in all heartbeats from @since on
 * @since: number of the first heartbeat with the present epoch id and decided prefix
 * @beats: number of heartbeats from @since on
 * @prefix: the decided prefix in these heartbeats
 * @wanted: LIVENESS messages are to be sent to all members
 * @active: LIVENESS messages replace heartbeats, and the next heartbeat is far away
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
 * struct paxos_retransmission - when ACCEPTs without a quorum of votes are sent again
 * @at: time of the next retransmission
 * @ms: time until the one after that
 * @from: instance where the next step continues, because one step sends only a few ACCEPTs; 0 =
 *	begin with the lowest
 */
struct paxos_retransmission {
	u64 at;
	u32 ms;
	u64 from;
};

/**
 * struct paxos_reads - BARRIER questions that this leader has to answer
 * @members: members that wait for an answer, bit node - 1 for each; see &paxos_core.read
 * @exchange: number of the last heartbeat that was sent to answer such questions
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
 * @since: time when the decided prefix last rose, or when there was last nothing to decide
 * @alarmed: the alarm for this stall was given
 */
struct paxos_stall {
	u64 full;
	u64 refused_at;
	u64 prefix;
	u64 since;
	bool alarmed;
};

/**
 * struct paxos_pace - whether this leader takes fewer values, so that a voter can come back
 * @at: time when @limit was last reconsidered
 * @lag: lowest number of instances that a returning voter has lacked, 0 = none is late
 * @open: highest number of undecided instances since @at
 * @limit: number of instances that may be undecided, 0 = the window
 * @failed: how often such a voter came no closer at the lowest limit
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
 * @announced: the members got the values of the span up to this instance
 * @any_at: time of the last ANY, 0 = one is due
 * @any_beat: number of the last heartbeat before that ANY
 * @wait_ms: time that the voters have for their votes
 * @due_at: time when the instances below @marked become overdue, 0 = none waits
 * @marked: one above the highest instance that was in use when @due_at was set
 * @overdue: in instances below this one, the leader does not wait for a fast quorum
 * @remind: next overdue instance in which the voters have to be asked for their votes
 * @timeouts: how often @due_at passed in a row
 * @penalty: rises with collisions and timeouts, and falls with fast decisions
 * @gains: number of values that a fast quorum has decided in the span
 * @changed_at: time when the span was opened, or when it was filled after it was closed
 * @pause_ms: time from @changed_at until the next span may be opened
 * @drain_at: time when the leader asks the members to let their values drain, 0 = not set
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
 * struct paxos_grant - the ballot that this node leads by
 * @ballot: the ballot, 0 = this node does not lead
 * @owner: program that granted the ballot and renews the grant, 0 = it has ended
 * @first: first instance of the grant; the owner proposes below it
 * @next: instance of the next value
 * @finishing: highest instance below @first that the owner proposed at
 * @finished: the owner was told that all instances below @first up to here are decided
 * @renewed_at: time of the last renewal
 * @proved: a value proposed by this ballot is decided, so reads may be answered. P26
 * @change: last instance where this leader gave a voter its vote back, 0 = none
 * @backpressure_at: time when a member last had to wait for room, 0 = never
 * @announce: announcements of decided instances
 * @heartbeat: heartbeats and their answers
 * @quiesce: whether heartbeats may pause
 * @retry: retransmission of ACCEPTs
 * @reads: BARRIER questions
 * @stall: progress
 * @pace: whether this leader takes fewer values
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
	struct paxos_retransmission retry;
	struct paxos_reads reads;
	struct paxos_stall stall;
	struct paxos_pace pace;
	struct paxos_coordination fast;
};

/**
 * struct paxos_leader - the leader that this node follows
 * @ballot: the leader's ballot, 0 = none
 * @last_ballot: ballot of the last leader; it never falls, because a quorum has promised it
 * @number: number of the last heartbeat by @last_ballot
 * @epoch_id: epoch id of the leader's node in that heartbeat, 0 = none
 * @heard_at: time of that heartbeat, or of a LIVENESS message that confirms it
 * @deadline: time when this node stops following the leader
 * @timeout: this node's election timeout for this leader in ms
 */
struct paxos_leader {
	u64 ballot;
	u64 last_ballot;
	u64 number;
	u64 epoch_id;
	u64 heard_at;
	u64 deadline;
	u64 timeout;
};

#define PAXOS_SUBMISSION_BUCKETS	64

/* Owner of a value that another member submits through this node. */
#define PAXOS_OWNER_RELAYED	U64_MAX

/**
 * struct paxos_submission - a value that waits to be decided
 * @next: next in its hash bucket; once the value is decided, next in the outbox
 * @older: the submission before it
 * @younger: the submission after it
 * @owner: program that is told the result, 0 = it has ended; or PAXOS_OWNER_RELAYED
 * @value: the value; its reference belongs to the submission
 * @ballot: ballot of the leader that @number is valid for; the fast one if the voters got the value
 * @number: place of the value among those sent to that leader; with a fast ballot, the instance
 *	that the voters got it for
 * @instance: instance where the value was decided, 0 = unknown
 *
 * The caller of paxos_step() allocates a submission. A relayed one is in a chunk of
 * the pool.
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
 * struct paxos_submissions - the queue of submissions, and its way to the leader
 * @bucket: hash table by client and sequence
 * @oldest: first of the queue
 * @youngest: last of the queue
 * @next_to_send: first submission that was not sent, NULL = all were
 * @first_unacked: first submission that the leader has not acknowledged
 * @fresh: first submission that came in this step, NULL = none
 * @count: submissions of this node's programs
 * @relayed: submissions of other members
 * @relay: member that forwards the values to the leader, 0 = this node sends to the leader
 * @avoid: relays through which no value was decided in time, bit node - 1 for each; other relays
 *	are tried first
 * @unreached: ballot of a leader that this node follows and that acknowledged nothing in time,
 *	0 = none
 * @ballot: ballot of the leader that the values are sent to
 * @number: number of the next value that is sent to that leader for the first time
 * @acked: the leader's last acknowledgement: the number that it expects
 * @rewound_to: @acked at the time when @next_to_send was last set back, 0 = never
 * @after: send nothing before the decided prefix reaches this instance
 * @full: the leader has no room now
 * @held: @next_to_send waits until other values are decided, because of fast rounds
 * @retry_at: time when the values without acknowledgement are sent again
 * @retry_ms: time until the retransmission after that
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
	u64 after;
	bool full;
	bool held;
	u64 retry_at;
	u32 retry_ms;
};

/**
 * struct paxos_intake - values that a member submits to this leader or relay
 * @expected: number of the next value, 0 = none came yet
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
 * struct paxos_barriers - barriers that wait at this node, and the question in flight
 * @first: the oldest barrier
 * @last: the newest barrier
 * @count: number of barriers
 * @asked: number of questions so far
 * @ballot: ballot of the leader that is asked
 * @relay: member that forwards the question to the leader, 0 = none
 * @waiting: members whose questions this node forwards with its next one, bit node - 1 each
 * @relayed: members whose questions went with the question in flight
 * @number: number of the question in flight, 0 = none
 * @retry_at: time of its next retransmission
 * @retry_ms: time until the one after that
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
 * A span reaches at most this many instances above the decided prefix. The leader fills them with
 * no-ops when it closes the span, so the limit is low. More values at once go in classic rounds.
 */
#define PAXOS_SPAN_MAX		64U

/*
 * Most values whose votes are counted in one fast instance. Any further value has at least this
 * many votes against it, so it lacks a majority. Every fast quorum is a majority. P14
 */
#define PAXOS_FAST_VALUES	((PAXOS_VOTERS_MAX + 1) / 2)

/**
 * struct paxos_fast_tally - the votes at a fast ballot in one instance, by value
 * @instance: the instance
 * @ballot: the ballot
 * @id: ids of the values
 * @voters: voters of each value, a bit for each index in the membership; 0 = there is no value
 * @voted: voters of any value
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
	X(LOST, "fast-lost", "values of this node that lost their instance")		\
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
 * struct paxos_fast - fast rounds at a member; all of it is lost in a restart. P3
 * @span: the latest span that this node knows of
 * @next: lowest instance of @span above all that this node has seen in use
 * @retried: instance in which this node retried its oldest value after the value had lost an
 *	instance, 0 = none
 * @drains: submit no further value until those in flight are decided, so that a span can open
 * @tally: counted votes by instance modulo PAXOS_SPAN_MAX, in chunks of the pool; NULL = none yet
 * @submitter: member other than the leader that gets this node's vote, by instance modulo
 *	PAXOS_SPAN_MAX; 0 = none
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

#define PAXOS_MOVES	U64_MAX

/**
 * struct paxos_core - the state of a group at this node
 * @config: the operator's settings
 * @keys: keys for tags
 * @state: enum paxos_state
 * @identity: names the group since its last init, 0 = before init
 * @descent: which groups it was recovered from
 * @successor: member that recovered another group from this one, 0 = none
 * @successor_next: highest number that such a group began with
 * @recovers_at: time when paxos_recover() asked the members, 0 = its next call asks them
 * @highest_named: highest instance in which a member ever said that it has a value
 * @first: the first membership, which gave the group its identity
 * @membership: the voters in force for all instances above the decided prefix; valid once there is
 *	an identity
 * @next: voters that are decided and not in force yet; its version is 0 if there are none
 * @leaving: voters that are no members once @next is in force, bit node - 1 for each
 * @kept: the changes that matter at the trim point, see PAXOS_BASE_CHANGES. P23a
 * @repair_at: earliest time to ask for the bytes of a damaged change again
 * @changes: number of changes of the membership that this node has made
 * @removed: a change has removed this voter from the group
 * @next_place: address that this node moves to; valid if @moves_at is not 0
 * @moves_at: instance of the change that tells the members this node's new address; the node uses
 *	the old address until they know the new one; 0 = it does not move, PAXOS_MOVES = the change
 *	is not decided yet
 * @peer: the members by node id - 1
 * @members: configured members except this node, bit node - 1 for each
 * @peers_changed: a change of the membership has added, moved or removed members, or this node has
 *	another address
 * @seen: the journals of the members by node id - 1. P33b
 * @sightings: number of changes of @seen
 * @log: the instances
 * @promise: this acceptor's promise for all instances
 * @delayed_answer: votes whose ACCEPTED waits
 * @highest_seen: highest ballot that was seen or handed out
 * @risen: limits how fast members can raise the counter of @highest_seen; see claim.c
 * @highest_promised: highest ballot that this acceptor promised or voted at, in any instance
 * @record: number of the last record
 * @awaited: number of the last record that an answer waits for, 0 = none ever did
 * @durable: number of the last durable record
 * @saved: the journal has the chosen values up to this instance; unused without a journal
 * @batch: last batch with records in the journal, which HELLOs name; 0 = none. P33b
 * @write_ms: time that the last write to the journal took
 * @hold: enum paxos_hold
 * @waits_at: time since which answers have waited and no write has ended, 0 = none wait
 * @restored: @batch when this node started
 * @answered: members that have answered a HELLO since this node started, bit node - 1 for each
 * @hold_until: after a start, time until which this node waits for the remaining voters to answer;
 *	0 = no quorum has answered yet
 * @proposals: ballots that programs of this node hold
 * @catchup: decided instances that this node lacks
 * @transfer: answers to members that catch up
 * @grant: the ballot that this node leads by
 * @read: BARRIER questions of members by node id - 1; see &paxos_reads.members
 * @leader: the leader that this node follows
 * @barriers: barriers of programs at this node
 * @submissions: values of programs at this node
 * @intake: values of the members by node id - 1
 * @fast: fast rounds
 * @now: time of the step
 * @epoch_id: names the epoch of this node's LIVENESS messages, 0 = it sends none
 * @epoch_ballot: lowest ballot whose heartbeat this acceptor answered in the epoch, 0 = none;
 *	a promise above it ends the epoch
 * @epoch_over: a heartbeat or an answer of the epoch is no longer true
 * @nonce: nonce of the last HELLO that asked a question
 * @hello_at: time of the next HELLO
 * @asked_at: time when a program last asked which leader the members follow, 0 = never
 * @init_at: time of the next INIT while a voter has not adopted the identity
 * @volatile_store: records are durable as soon as they are made
 * @warned_full: the alarm for a filling log was given
 * @warned_dead: the alarm was given that too many voters lost their state
 * @warned_rival: the alarm was given that the group was recovered twice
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
 * Number the record of a change that must survive a crash. Returns the record that must be durable
 * before an answer relies on the change, 0 = there is no journal. P7
 */
static inline u64 paxos_core_record(struct paxos_core *core)
{
	core->record++;
	if (!core->volatile_store)
		return core->record;
	core->durable = core->record;
	return 0;
}

/* Like paxos_core_record(), but an answer waits, so the record must be written at once. */
static inline u64 paxos_core_await(struct paxos_core *core)
{
	core->awaited = paxos_core_record(core);
	return core->awaited;
}

/*
 * Get the time until the first retransmission in ms. It is not longer than the election timeout,
 * because a short timeout shows that the network is fast.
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

/* Get the state of this node if the membership names its incarnation. */
static inline u8 paxos_core_voter_state(const struct paxos_core *core)
{
	return core->hold ? PAXOS_STATE_NON_VOTING : PAXOS_STATE_VOTING;
}

/* Is this node on a hold that does not end by itself? */
static inline bool paxos_core_is_silenced(const struct paxos_core *core)
{
	return core->hold > PAXOS_HOLD_STARTING;
}

/* Does the disk of this voter hang? Then members and operators must not count on its vote. */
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

/* Do two hosts still take turns at the address of a member? */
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
 * paxos_core_leads - does this node lead by this ballot?
 * @core: the group
 * @ballot: the ballot
 *
 * Return: true if it does.
 */
static inline bool paxos_core_leads(const struct paxos_core *core, u64 ballot)
{
	return ballot && core->grant.ballot == ballot;
}

/* Has the leader with this classic ballot opened a span? It may have closed it since. */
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
 * paxos_core_lowest_open - get the lowest instance of the grant that is not decided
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
 * This includes instances below the grant that the owner asked it to finish.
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
