/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The proposer of Basic Paxos as a pure state machine: it takes events and returns actions.
 * It does no I/O, reads no clock, and takes its random numbers from a seed. Times are
 * microseconds of a clock that is never set back.
 */
#ifndef PAXOSNL_PROPOSER_H
#define PAXOSNL_PROPOSER_H

#include "paxosnl.h"
#include "rule.h"

/**
 * enum proposer_event_type - events
 * @PROPOSER_BALLOT: the kernel gave out the requested ballot
 * @PROPOSER_PROMISE: a page (one part) of a promise arrived
 * @PROPOSER_REFUSED: a voter refused
 * @PROPOSER_CHOSEN: a value is chosen at an instance
 * @PROPOSER_TIMER: the time that proposer_wake() returned has come
 * @PROPOSER_LOST: events were lost, and the caller does not know which ones
 * @PROPOSER_FAILED: the last action failed and had no effect
 * @PROPOSER_FAILED_FOR_GOOD: the last action failed, had no effect, and would fail again
 * @PROPOSER_DOUBTFUL: it is unknown whether the last action had an effect
 * @PROPOSER_LED: the group has a leader, and the caller wants to submit the value to that leader
 *	instead
 * @PROPOSER_STOPPED: the program has to end
 */
enum proposer_event_type {
	PROPOSER_BALLOT = 1,
	PROPOSER_PROMISE,
	PROPOSER_REFUSED,
	PROPOSER_CHOSEN,
	PROPOSER_TIMER,
	PROPOSER_LOST,
	PROPOSER_FAILED,
	PROPOSER_FAILED_FOR_GOOD,
	PROPOSER_DOUBTFUL,
	PROPOSER_LED,
	PROPOSER_STOPPED,
};

/**
 * struct proposer_event - an event
 * @type: type of the event
 * @ballot: for PROPOSER_BALLOT
 * @promise: for PROPOSER_PROMISE
 * @refused: for PROPOSER_REFUSED
 * @chosen: for PROPOSER_CHOSEN
 */
struct proposer_event {
	enum proposer_event_type type;
	union {
		struct paxosnl_ballot ballot;
		struct paxosnl_promise promise;
		struct paxosnl_refused refused;
		struct paxosnl_chosen chosen;
	};
};

/*
 * A proposer may be told to give up as soon as the group has a leader. It then checks for a leader
 * at this interval, in microseconds.
 */
#define PROPOSER_LOOK_AGAIN	20000u

/**
 * enum proposer_action_type - actions for the caller
 * @PROPOSER_DROP: give the ballot back
 * @PROPOSER_GET: get a ballot above the given one
 * @PROPOSER_PREPARE: prepare the ballot for one instance (phase 1)
 * @PROPOSER_ACCEPT: ask the voters to accept the proposer's own value (phase 2)
 * @PROPOSER_ADOPT: ask the voters to accept a value that a promise reported (phase 2)
 * @PROPOSER_DONE: nothing to do, the outcome is known
 */
enum proposer_action_type {
	PROPOSER_DROP = 1,
	PROPOSER_GET,
	PROPOSER_PREPARE,
	PROPOSER_ACCEPT,
	PROPOSER_ADOPT,
	PROPOSER_DONE,
};

/**
 * struct proposer_action - an action for the caller
 * @type: type of the action
 * @ballot: the ballot; for PROPOSER_GET, the new ballot must be higher than this one
 * @instance: the instance
 * @value: the value of a PROPOSER_ADOPT or PROPOSER_ACCEPT; PROPOSER_ACCEPT leaves the digest unset
 */
struct proposer_action {
	enum proposer_action_type type;
	uint64_t ballot;
	uint64_t instance;
	struct rule_value value;
};

/* A step returns at most two actions: a PROPOSER_DROP and one other action. */
#define PROPOSER_ACTIONS	2

/**
 * struct proposer_outbox - the actions of a step, in order
 * @count: number of actions
 * @actions: the actions
 */
struct proposer_outbox {
	unsigned int count;
	struct proposer_action actions[PROPOSER_ACTIONS];
};

/**
 * enum proposer_why - reason why a value is not known to be chosen
 * @PROPOSER_WHY_NONE: the value is chosen, or another value is chosen at the requested instance
 * @PROPOSER_WHY_DEADLINE: the deadline has passed
 * @PROPOSER_WHY_TRIMMED: the instance is trimmed
 * @PROPOSER_WHY_FAILED: an action failed for good
 * @PROPOSER_WHY_ALARM: voters contradict each other
 * @PROPOSER_WHY_LED: the group has a leader
 * @PROPOSER_WHY_STOPPED: the program has to end
 */
enum proposer_why {
	PROPOSER_WHY_NONE,
	PROPOSER_WHY_DEADLINE,
	PROPOSER_WHY_TRIMMED,
	PROPOSER_WHY_FAILED,
	PROPOSER_WHY_ALARM,
	PROPOSER_WHY_LED,
	PROPOSER_WHY_STOPPED,
};

enum proposer_phase {
	PROPOSER_IDLE,		/* no value, or its outcome is known */
	PROPOSER_WAITING,	/* backs off after a lost round */
	PROPOSER_GETTING,	/* waits for a ballot */
	PROPOSER_PREPARING,	/* phase 1: waits for promises */
	PROPOSER_ACCEPTING,	/* phase 2: waits until a value is chosen */
};

/**
 * struct proposer - a proposer; it has no pointers, so it can be copied
 * @phase: the current phase
 * @random: state of the random numbers, never 0
 * @own: the caller's value, which the proposer tries to get chosen
 * @pinned: the only instance where @own may be chosen, 0 = any
 * @open: instance where @own was sent in an ACCEPT and may still be chosen, 0 = none
 * @opened: the last action was the ACCEPT that set @open
 * @deadline: time to give up
 * @wake: deadline of the current phase
 * @ballot: the ballot of this round; @ballot.ballot is 0 if there is none
 * @instance: the instance of this round
 * @floor: lowest instance that may still be undecided, according to promises and events. The lowest
 *	undecided instance that the kernel reports may be lower, because the kernel also waits for
 *	the bytes of each chosen value.
 * @highest: highest ballot seen
 * @since: time when the phase began
 * @rtt: average time until a quorum has promised
 * @losses: number of back-offs, at most BACKOFF_SHIFT; halved whenever @own is chosen
 * @timeouts: number of consecutive rounds that exceeded a time limit
 * @replies: promises of this round, one for each voter
 * @whole: whether each of @replies is complete
 * @count: number of @replies
 * @refused: bitmap of the voters that refused in this phase; bit 0 is node 1
 * @trimmed: bitmap of the voters that have trimmed the instance; bit 0 is node 1
 * @refusal: reason of the last refusal (enum paxos_refusal), 0 = none; a refusal is not recorded
 *	here if its reason is a higher ballot
 * @refuser: the node that sent the refusal in @refusal
 * @answered: number of voters that promised in the last round
 * @outcome: the outcome
 * @why: reason of the outcome
 */
struct proposer {
	enum proposer_phase phase;
	uint64_t random;
	struct rule_value own;
	uint64_t pinned;
	uint64_t open;
	bool opened;
	uint64_t deadline;
	uint64_t wake;
	struct paxosnl_ballot ballot;
	uint64_t instance;
	uint64_t floor;
	uint64_t highest;
	uint64_t since;
	uint64_t rtt;
	unsigned int losses;
	unsigned int timeouts;
	struct rule_reply replies[PAXOS_VOTERS_MAX];
	bool whole[PAXOS_VOTERS_MAX];
	unsigned int count;
	uint64_t refused;
	uint64_t trimmed;
	uint32_t refusal;
	uint32_t refuser;
	unsigned int answered;
	struct paxosnl_outcome outcome;
	enum proposer_why why;
};

void proposer_init(struct proposer *p, uint64_t seed);
void proposer_start(struct proposer *p, uint64_t now, uint64_t client,
		    uint64_t sequence, uint64_t instance, uint64_t deadline,
		    struct proposer_outbox *out);
void proposer_start_close(struct proposer *p, uint64_t now, uint64_t client,
			  uint64_t sequence, uint64_t deadline,
			  struct proposer_outbox *out);
void proposer_step(struct proposer *p, uint64_t now,
		   const struct proposer_event *event,
		   struct proposer_outbox *out);
uint64_t proposer_wake(const struct proposer *p);
bool proposer_is_transient(int error);
enum proposer_event_type proposer_failure(const struct proposer *p,
					  enum proposer_action_type type, int error);

#endif /* PAXOSNL_PROPOSER_H */
