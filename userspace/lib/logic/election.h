/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The policy of a candidate as a pure state machine: it takes events and returns actions.
 * It does no I/O, reads no clock, allocates no memory, and takes its random numbers from a
 * seed. Times are microseconds of a clock that is never set back.
 */
#ifndef PAXOSNL_ELECTION_H
#define PAXOSNL_ELECTION_H

#include "paxosnl.h"
#include "rule.h"

#define ELECTION_PRIORITY_MAX	PAXOSNL_PRIORITY_MAX

/* After it resigned, a candidate begins no election for this many election timeouts. */
#define ELECTION_RESIGNED_TIMEOUTS	10

/**
 * enum election_event_type - events
 * @ELECTION_GROUP: the state of the group at this node
 * @ELECTION_MEMBER: the state of a member
 * @ELECTION_LEADER: which leader this node follows now, if any
 * @ELECTION_BALLOT: the kernel gave out the requested ballot
 * @ELECTION_PROMISE: a page (one part) of a promise arrived
 * @ELECTION_REFUSED: a voter refused
 * @ELECTION_CHOSEN: values were chosen for further instances below the grant's first instance
 * @ELECTION_GRANTED: the kernel granted the ballot, so this node leads
 * @ELECTION_ENDED: the grant has ended
 * @ELECTION_TIMER: the time that election_wake() returned has come
 * @ELECTION_LOST: events were lost, and the caller does not know which ones
 * @ELECTION_FAILED: an action failed
 * @ELECTION_RESIGN: the candidate must stop leading, and must never lead again
 */
enum election_event_type {
	ELECTION_GROUP = 1,
	ELECTION_MEMBER,
	ELECTION_LEADER,
	ELECTION_BALLOT,
	ELECTION_PROMISE,
	ELECTION_REFUSED,
	ELECTION_CHOSEN,
	ELECTION_GRANTED,
	ELECTION_ENDED,
	ELECTION_TIMER,
	ELECTION_LOST,
	ELECTION_FAILED,
	ELECTION_RESIGN,
};

/**
 * struct election_group - what a candidate needs to know of its group and its node
 * @node: id of this node
 * @quorum_1: number of voters that must promise a ballot
 * @quorum_2: number of voters that must accept a value
 * @timeout_min: shortest election timeout
 * @timeout_max: longest election timeout
 * @prefix: decided prefix of this node
 * @promised: ballot that this node has promised for all instances, 0 = none
 * @prepares: this node has promised the ballot @promised, and another node has asked for a page
 *	(one part) of that promise. The field stays set after the other node has finished preparing.
 * @since: if @prepares is set, time since the other node last asked for a page
 * @write_time: time that the last write to this node's journal took
 * @votes: this node is a voter that may lead
 */
struct election_group {
	uint32_t node;
	uint32_t quorum_1;
	uint32_t quorum_2;
	uint64_t timeout_min;
	uint64_t timeout_max;
	uint64_t prefix;
	uint64_t promised;
	bool prepares;
	uint64_t since;
	uint64_t write_time;
	bool votes;
};

/**
 * struct election_member - the state of a member, from its HELLOs
 * @node: id of the member
 * @voter: the member is a voter, and has reported that it votes
 * @answered: the member has answered a HELLO of this node, and @since is valid
 * @since: time since that answer
 * @follows: ballot of the leader that the member follows, 0 = none
 * @prefix: decided prefix of the member
 */
struct election_member {
	uint32_t node;
	bool voter;
	bool answered;
	uint64_t since;
	uint64_t follows;
	uint64_t prefix;
};

/**
 * struct election_event - an event
 * @type: type of the event
 * @group: for ELECTION_GROUP
 * @member: for ELECTION_MEMBER
 * @leader: for ELECTION_LEADER: ballot of the leader, 0 = none
 * @successor: for ELECTION_LEADER: the voter that should lead next, 0 = any
 * @expected: for ELECTION_LEADER: that is this node, by the request of an operator
 * @trip: for ELECTION_LEADER: round trip to the farthest voter, 0 = short or not known
 * @ballot: for ELECTION_BALLOT
 * @promise: for ELECTION_PROMISE
 * @refused: for ELECTION_REFUSED
 * @chosen: for ELECTION_CHOSEN
 * @failed: for ELECTION_FAILED: the instance of the failed action (0 = the action has no instance),
 *	and the negative errno
 * @ended: for ELECTION_ENDED: the ballot of the grant, the reason (enum paxos_grant_end), and the
 *	higher ballot that ended the grant (0 = none)
 */
struct election_event {
	enum election_event_type type;
	union {
		struct election_group group;
		struct election_member member;
		struct {
			uint64_t leader;
			uint32_t successor;
			bool expected;
			uint64_t trip;
		};
		struct paxosnl_ballot ballot;
		struct paxosnl_promise promise;
		struct paxosnl_refused refused;
		struct paxosnl_chosen chosen;
		struct {
			uint64_t instance;
			int error;
		} failed;
		struct {
			uint64_t ballot;
			uint32_t why;
			uint64_t highest;
		} ended;
	};
};

/**
 * enum election_action_type - actions for the caller
 * @ELECTION_LOOK: get the state of the leader, of all members and of the group from the kernel, and
 *	pass each state to election_step() as an event
 * @ELECTION_LOOK_GROUP: like ELECTION_LOOK, but only for the state of the group
 * @ELECTION_ASK: ask the members which leader they follow
 * @ELECTION_DROP: give the ballot back
 * @ELECTION_GET: get a ballot above the given one
 * @ELECTION_PREPARE: prepare the ballot for @instance and all later ones (phase 1)
 * @ELECTION_GRANT: let the kernel lead with the ballot; new values start at @instance
 * @ELECTION_NO_OP: ask the voters to accept a no-op at @instance (phase 2)
 * @ELECTION_ADOPT: ask the voters to accept a value that a promise reported (phase 2)
 * @ELECTION_RENEW: renew the grant
 */
enum election_action_type {
	ELECTION_LOOK = 1,
	ELECTION_LOOK_GROUP,
	ELECTION_ASK,
	ELECTION_DROP,
	ELECTION_GET,
	ELECTION_PREPARE,
	ELECTION_GRANT,
	ELECTION_NO_OP,
	ELECTION_ADOPT,
	ELECTION_RENEW,
};

/**
 * struct election_action - an action for the caller
 * @type: type of the action
 * @ballot: the ballot; for ELECTION_GET a ballot that the new one must exceed
 * @instance: the instance
 * @value: for ELECTION_ADOPT
 */
struct election_action {
	enum election_action_type type;
	uint64_t ballot;
	uint64_t instance;
	struct rule_value value;
};

/*
 * Maximum number of actions in one step. A step returns this many only when it proposes values for
 * the undecided instances below the first instance of the grant.
 */
#define ELECTION_ACTIONS	16

/**
 * struct election_outbox - the actions of a step, in order
 * @count: number of actions
 * @actions: the actions
 */
struct election_outbox {
	unsigned int count;
	struct election_action actions[ELECTION_ACTIONS];
};

enum election_phase {
	ELECTION_IDLE = PAXOSNL_IDLE,
	ELECTION_FOLLOWING = PAXOSNL_FOLLOWING,
	ELECTION_ASKING = PAXOSNL_ASKING,
	ELECTION_WAITING = PAXOSNL_WAITING,
	ELECTION_PREPARING = PAXOSNL_PREPARING,
	ELECTION_FINISHING = PAXOSNL_FINISHING,
	ELECTION_LEADING = PAXOSNL_LEADING,
	ELECTION_RESIGNED = PAXOSNL_RESIGNED,
};

/**
 * enum election_turn - the candidate's place in the first attempt after the loss of a leader
 * @ELECTION_ANY_TURN: this is not such an attempt, and the back-off is random
 * @ELECTION_FIRST: this node is next in rank, and does not back off
 * @ELECTION_LATER: the back-off leaves time for another node
 * @ELECTION_LAST: the leader prepares again after a change of the voters. The back-off leaves time
 *	for a repeated PREPARE, because this node may have refused the first one.
 */
enum election_turn {
	ELECTION_ANY_TURN,
	ELECTION_FIRST,
	ELECTION_LATER,
	ELECTION_LAST,
};

/**
 * struct election_report - the votes of all promises for one instance, merged by P13
 * @voted: a voter has reported a vote or the chosen value for this instance
 * @chosen: a voter knows the chosen value
 * @asked: this node leads, and has proposed a value for this instance
 * @lead: if @ballot is fast: the counter of the majority search in election_merge_fast(). Each vote
 *	for @value adds 1, and each vote for another value subtracts 1.
 * @ballot: highest ballot of a vote
 * @value: value of the vote at @ballot, or the chosen value
 * @voters: bitmap of the voters that reported @value; bit 0 is node 1
 */
struct election_report {
	bool voted;
	bool chosen;
	bool asked;
	uint8_t lead;
	uint64_t ballot;
	struct rule_value value;
	uint64_t voters;
};

/**
 * struct election_peer - a member, and its promise
 * @voter: the member is a voter, and has reported that it votes
 * @answered: the member has answered a HELLO of this node
 * @answered_at: time of that answer
 * @follows: ballot of the leader that the member follows, 0 = none
 * @prefix: decided prefix of the member
 * @page: instance at which the next page of the member's promise must begin
 * @whole: the member's promise is complete
 * @refused: the member has refused the ballot
 */
struct election_peer {
	bool voter;
	bool answered;
	uint64_t answered_at;
	uint64_t follows;
	uint64_t prefix;
	uint64_t page;
	bool whole;
	bool refused;
};

/**
 * struct election - a candidate
 * @phase: the current phase
 * @random: state of the random numbers, never 0
 * @priority: 1 to ELECTION_PRIORITY_MAX
 * @group: the group
 * @known: @group is valid
 * @peers: the nodes; index 0 is node 1. The entry of this node only tracks this node's promise.
 * @leader: ballot of the leader that this node follows, 0 = none
 * @trip: see &election_event.trip
 * @wake: time of the next timer
 * @ask_at: time to ask the members again
 * @ask_wait: how long the candidate will wait for answers when it next asks the members
 * @waited: the candidate has already backed off. Afterwards, the answers no longer showed that a
 *	quorum follows no leader, so the candidate asks the members again. If the members answer in
 *	time, the candidate does not back off a second time.
 * @looks: the back-off is over, and the candidate waits for ELECTION_GROUP to see whether
 *	another candidate was faster
 * @turn: the kind of the next back-off
 * @losses: number of elections that the candidate has lost since the group last had a stable leader
 * @took: duration of the last phase 1. It is measured until the latest page of a promise arrived,
 *	or until a voter refused because of a higher ballot.
 * @ballot: the ballot that the candidate holds, 0 = none
 * @highest: highest ballot seen
 * @ignored: bitmap of the voters whose promises are ignored; bit 0 is node 1. These voters have
 *	reported a value whose bytes could not be fetched.
 * @from: first instance that the ballot is prepared for
 * @last: highest instance with a reported vote; @from - 1 if no vote was reported
 * @first: first instance of the grant
 * @next: lowest instance that is not known to be chosen, at most @first
 * @upto: lowest instance for which the candidate has not yet proposed a value, at most @first
 * @again_at: time to repeat the proposals whose values are not chosen yet
 * @tries: number of requests for the grant
 * @until: deadline of phase 1
 * @since: time when the phase began, or when an instance was last completed
 * @renew_at: time to renew the grant
 * @stop: the candidate must not lead again
 * @alarm: voters contradict each other
 * @reports: the merged votes for each instance; index 0 is instance @from
 * @room: number of elements in @reports
 */
struct election {
	enum election_phase phase;
	uint64_t random;
	unsigned int priority;
	struct election_group group;
	bool known;
	struct election_peer peers[PAXOS_NODE_MAX];
	uint64_t leader;
	uint64_t trip;
	uint64_t wake;
	uint64_t ask_at;
	uint64_t ask_wait;
	bool waited;
	bool looks;
	enum election_turn turn;
	unsigned int losses;
	uint64_t took;
	uint64_t ballot;
	uint64_t highest;
	uint64_t ignored;
	uint64_t from;
	uint64_t last;
	uint64_t first;
	uint64_t next;
	uint64_t upto;
	uint64_t again_at;
	unsigned int tries;
	uint64_t until;
	uint64_t since;
	uint64_t renew_at;
	bool stop;
	bool alarm;
	struct election_report *reports;
	size_t room;
};

void election_init(struct election *e, uint64_t seed, unsigned int priority,
		   struct election_report *reports, size_t room);
void election_start(struct election *e, uint64_t now,
		    struct election_outbox *out);
void election_step(struct election *e, uint64_t now,
		   const struct election_event *event,
		   struct election_outbox *out);
uint64_t election_wake(const struct election *e);
bool election_leads(const struct election *e);

#endif /* PAXOSNL_ELECTION_H */
