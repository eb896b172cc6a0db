// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * The proposer of Basic Paxos.
 *
 * A round is:
 *
 * 1. Get a ballot above all ballots seen so far.
 * 2. Phase 1: prepare the ballot for one instance, and wait until a quorum has promised it.
 * 3. Apply the value rule (P13) to the promises. The rule decides whether the proposer may use its
 *    own value or must use a value that a voter has reported.
 * 4. Phase 2: ask the voters to accept that value, and wait until the kernel reports the
 *    chosen value.
 *
 * If the chosen value is not the proposer's own, the proposer gets a new ballot and tries the next
 * instance. If another proposer's higher ballot ended the round, the proposer waits for a random
 * time before the next round. This time grows with each lost round.
 *
 * The proposer never puts its own value into the log twice. Suppose that it has asked the voters to
 * accept its value at an instance, and the round fails. The value may still be chosen there,
 * because a later proposer that finds a vote for the value must propose the value again. So the
 * proposer stays at this instance until it knows which value is chosen there:
 *
 * - If its own value is chosen, the proposer has succeeded.
 * - If another value is chosen, the proposer can safely try its own value at another instance.
 * - If the deadline comes first, the outcome is unknown.
 */
#include <errno.h>
#include <string.h>

#include "proposer.h"

/* Initial value of the average duration of phase 1, in microseconds. */
#define RTT_START	5000ull

/*
 * After a lost round the proposer waits for a random time. The upper limit is the average duration
 * of phase 1, doubled for each lost round. The limit is doubled at most BACKOFF_SHIFT times, and
 * never exceeds BACKOFF_MAX microseconds.
 */
#define BACKOFF_SHIFT	8u
#define BACKOFF_MAX	1000000ull

/*
 * The time limit of a phase lies between these two values, in microseconds. The kernel retransmits
 * lost datagrams. So a timeout means that no quorum answers, or that events of the kernel did not
 * reach this process. A new round helps in the second case, and does no harm in the first.
 */
#define PHASE_MIN	1000000ull
#define PHASE_MAX	8000000ull

/*
 * After a voter has refused in phase 2, wait at least this many microseconds for the votes of the
 * other voters.
 */
#define GRACE_MIN	20000ull

static uint64_t proposer_random(struct proposer *p)
{
	/* xorshift64* */
	p->random ^= p->random >> 12;
	p->random ^= p->random << 25;
	p->random ^= p->random >> 27;
	return p->random * 0x2545f4914f6cdd1dull;
}

static uint64_t min_u64(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

static uint64_t max_u64(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

static struct proposer_action *proposer_add_action(struct proposer_outbox *out,
						   enum proposer_action_type type,
						   uint64_t ballot, uint64_t instance)
{
	struct proposer_action *action = &out->actions[out->count++];

	memset(action, 0, sizeof(*action));
	action->type = type;
	action->ballot = ballot;
	action->instance = instance;
	return action;
}

static bool proposer_is_own(const struct proposer *p,
			    const struct rule_value *value)
{
	/*
	 * The random client id and the sequence identify the value. Its digest is unknown
	 * here, because the kernel computes it.
	 */
	return value->client == p->own.client &&
	       value->sequence == p->own.sequence &&
	       value->kind == p->own.kind;
}

static void proposer_enter_phase(struct proposer *p, uint64_t now,
				 enum proposer_phase phase)
{
	uint64_t limit = max_u64(PHASE_MIN, 16 * p->rtt) <<
			 (p->timeouts < 3 ? p->timeouts : 3);

	p->phase = phase;
	p->since = now;
	p->wake = now + min_u64(limit, PHASE_MAX);
	p->refused = 0;
	p->trimmed = 0;
}

static void proposer_drop_ballot(struct proposer *p, struct proposer_outbox *out)
{
	if (p->ballot.ballot)
		proposer_add_action(out, PROPOSER_DROP, p->ballot.ballot, 0);
	p->ballot.ballot = 0;
}

static void proposer_finish(struct proposer *p, enum paxosnl_result result,
			    uint64_t instance, enum proposer_why why,
			    struct proposer_outbox *out)
{
	proposer_drop_ballot(p, out);
	p->phase = PROPOSER_IDLE;
	p->outcome.result = result;
	p->outcome.instance = instance;
	p->why = why;
	proposer_add_action(out, PROPOSER_DONE, 0, instance);
}

/* Give up. If the value was already sent in an ACCEPT, it may still be chosen. */
static void proposer_give_up(struct proposer *p, enum proposer_why why,
			     struct proposer_outbox *out)
{
	if (p->open)
		proposer_finish(p, PAXOSNL_UNKNOWN, p->open, why, out);
	else
		proposer_finish(p, PAXOSNL_NOT_PROPOSED, 0, why, out);
}

/* Begin a round at once. */
static void proposer_begin_round(struct proposer *p, uint64_t now,
				 struct proposer_outbox *out)
{
	if (now >= p->deadline) {
		proposer_give_up(p, PROPOSER_WHY_DEADLINE, out);
		return;
	}
	proposer_drop_ballot(p, out);
	proposer_enter_phase(p, now, PROPOSER_GETTING);
	proposer_add_action(out, PROPOSER_GET, p->highest, 0);
}

/* Begin a round after a random wait. */
static void proposer_back_off(struct proposer *p, uint64_t now,
			      struct proposer_outbox *out)
{
	uint64_t limit;

	if (now >= p->deadline) {
		proposer_give_up(p, PROPOSER_WHY_DEADLINE, out);
		return;
	}
	proposer_drop_ballot(p, out);
	if (p->losses < BACKOFF_SHIFT)
		p->losses++;
	limit = min_u64(p->rtt << p->losses, BACKOFF_MAX);
	proposer_enter_phase(p, now, PROPOSER_WAITING);
	p->wake = now + 1 + proposer_random(p) % limit;
}

/* Called when a promise or a kernel event reports that @value is chosen at @instance. */
static void proposer_handle_chosen(struct proposer *p, uint64_t now, uint64_t instance,
				   const struct rule_value *value,
				   struct proposer_outbox *out)
{
	/*
	 * Ignore instance 0, which means "no instance". @open and @pinned are 0 while they are not
	 * set, so the comparisons below would wrongly match instance 0.
	 */
	if (!instance)
		return;
	if (proposer_is_own(p, value)) {
		/* After a success the next back-off is shorter. */
		p->losses /= 2;
		p->timeouts = 0;
		p->open = 0;
		proposer_finish(p, PAXOSNL_CHOSEN, instance, PROPOSER_WHY_NONE,
				out);
		return;
	}
	if (instance == p->open)
		p->open = 0;
	if (instance == p->pinned) {
		p->outcome.chosen.instance = instance;
		p->outcome.chosen.client = value->client;
		p->outcome.chosen.sequence = value->sequence;
		p->outcome.chosen.digest = value->digest;
		p->outcome.chosen.kind = value->kind;
		p->outcome.chosen.chosen = true;
		proposer_finish(p, PAXOSNL_OTHER, instance, PROPOSER_WHY_NONE,
				out);
		return;
	}
	if (instance != p->instance)
		return;
	p->floor = max_u64(p->floor, instance + 1);
	p->timeouts = 0;
	/*
	 * Try the next instance at once, unless this proposer is backing off. In that case keep
	 * waiting, so as not to disturb the proposer that won the last round.
	 */
	if (p->phase == PROPOSER_PREPARING || p->phase == PROPOSER_ACCEPTING)
		proposer_begin_round(p, now, out);
}

/* Called when a quorum has promised. Apply the value rule, and begin phase 2. */
static void proposer_decide(struct proposer *p, uint64_t now,
			    struct proposer_outbox *out)
{
	struct rule_reply replies[PAXOS_VOTERS_MAX];
	struct proposer_action *action;
	enum rule_verdict verdict;
	struct rule_value value;
	unsigned int count = 0;
	unsigned int i;
	uint64_t highest;

	for (i = 0; i < p->count; i++)
		if (p->whole[i])
			replies[count++] = p->replies[i];

	verdict = rule_apply(replies, count, p->ballot.voters, p->ballot.quorum_fast,
			     p->ballot.ballot, &value, &highest);
	switch (verdict) {
	case RULE_CHOSEN:
		proposer_handle_chosen(p, now, p->instance, &value, out);
		return;
	case RULE_VOID:
		p->highest = max_u64(p->highest, highest);
		proposer_back_off(p, now, out);
		return;
	case RULE_ALARM:
		proposer_give_up(p, PROPOSER_WHY_ALARM, out);
		return;
	case RULE_VALUE:
	case RULE_FREE:
		break;
	}
	if (now >= p->deadline) {
		proposer_give_up(p, PROPOSER_WHY_DEADLINE, out);
		return;
	}
	p->rtt = (3 * p->rtt + (now - p->since) + 3) / 4;
	proposer_enter_phase(p, now, PROPOSER_ACCEPTING);
	if (verdict == RULE_VALUE) {
		action = proposer_add_action(out, PROPOSER_ADOPT, p->ballot.ballot,
					     p->instance);
		action->value = value;
		p->opened = false;
		return;
	}
	/*
	 * Any value is allowed, so propose @own. An earlier round may already have proposed @own at
	 * this instance. But the promises show that the earlier round can no longer succeed, so
	 * this round must propose the value again.
	 */
	p->opened = !p->open;
	p->open = p->instance;
	action = proposer_add_action(out, PROPOSER_ACCEPT, p->ballot.ballot,
				     p->instance);
	action->value = p->own;
}

static void proposer_handle_ballot(struct proposer *p, uint64_t now,
				   const struct paxosnl_ballot *ballot,
				   struct proposer_outbox *out)
{
	if (p->phase != PROPOSER_GETTING)
		return;
	p->ballot = *ballot;
	p->highest = max_u64(p->highest, ballot->ballot);
	p->floor = max_u64(p->floor, ballot->next);
	if (p->open)
		p->instance = p->open;
	else if (p->pinned)
		p->instance = p->pinned;
	else
		p->instance = p->floor;
	p->count = 0;
	p->answered = 0;
	proposer_enter_phase(p, now, PROPOSER_PREPARING);
	proposer_add_action(out, PROPOSER_PREPARE, ballot->ballot, p->instance);
}

/*
 * Count the refusal of a voter. The round has failed if so many voters have refused that the rest
 * cannot form a quorum.
 */
static void proposer_count_refusal(struct proposer *p, uint64_t now, uint32_t node,
				   struct proposer_outbox *out)
{
	bool preparing = p->phase == PROPOSER_PREPARING;
	uint32_t quorum = preparing ? p->ballot.quorum_1 : p->ballot.quorum_2;
	uint32_t refused;

	p->refused |= 1ull << ((node - 1) & 63);
	refused = (uint32_t)__builtin_popcountll(p->refused);
	if (p->ballot.voters >= refused &&
	    p->ballot.voters - refused >= quorum)
		return;
	if (p->trimmed && preparing) {
		/*
		 * A voter has trimmed this instance. So a value is chosen there, but the voter can
		 * no longer report which one. Give up if the proposer cannot move to another
		 * instance.
		 */
		if (p->open || p->pinned) {
			proposer_give_up(p, PROPOSER_WHY_TRIMMED, out);
			return;
		}
	}
	proposer_back_off(p, now, out);
}

static struct rule_reply *proposer_find_reply(struct proposer *p, uint32_t node,
					      unsigned int *index)
{
	unsigned int i;

	for (i = 0; i < p->count; i++)
		if (p->replies[i].node == node)
			break;
	if (i == PAXOS_VOTERS_MAX)
		return NULL;
	if (i == p->count) {
		p->count++;
		p->whole[i] = false;
		memset(&p->replies[i], 0, sizeof(p->replies[i]));
		p->replies[i].node = node;
	}
	*index = i;
	return &p->replies[i];
}

static void proposer_handle_promise(struct proposer *p, uint64_t now,
				    const struct paxosnl_promise *promise,
				    struct proposer_outbox *out)
{
	unsigned int whole = 0;
	struct rule_reply *reply;
	unsigned int index;
	size_t i;

	if (p->phase != PROPOSER_PREPARING ||
	    promise->ballot != p->ballot.ballot)
		return;
	if (promise->trim >= p->instance) {
		/*
		 * The voter has trimmed the instance, so its answer is not a promise for this
		 * instance (P6). But the answer shows that all instances up to the voter's trim
		 * point are chosen. Skip them, unless the proposer must stay at its instance.
		 */
		if (!p->open && !p->pinned) {
			p->floor = max_u64(p->floor, promise->trim + 1);
			proposer_begin_round(p, now, out);
			return;
		}
		p->trimmed |= 1ull << ((promise->node - 1) & 63);
		p->refusal = PAXOS_REFUSAL_TRIMMED;
		p->refuser = promise->node;
		proposer_count_refusal(p, now, promise->node, out);
		return;
	}
	/*
	 * Only @instance was prepared, so ignore a page of the promise if the page does not cover
	 * @instance.
	 */
	if (promise->from > p->instance || promise->upto < p->instance)
		return;
	reply = proposer_find_reply(p, promise->node, &index);
	if (!reply || p->whole[index])
		return;
	for (i = 0; i < promise->count; i++) {
		const struct paxosnl_vote *vote = &promise->votes[i];

		if (vote->instance != p->instance)
			continue;
		reply->chosen = vote->chosen;
		reply->voted = !vote->chosen;
		reply->ballot = vote->ballot;
		reply->value.client = vote->client;
		reply->value.sequence = vote->sequence;
		reply->value.digest = vote->digest;
		reply->value.kind = vote->kind;
	}
	p->whole[index] = promise->whole;
	for (i = 0; i < p->count; i++)
		if (p->whole[i])
			whole++;
	p->answered = whole;
	/*
	 * Count the complete promises here. Do not use the kernel's quorum flag, because the kernel
	 * also counts pages that did not reach this process. The value rule would miss the votes in
	 * those pages.
	 */
	if (whole >= p->ballot.quorum_1)
		proposer_decide(p, now, out);
}

static void proposer_handle_refusal(struct proposer *p, uint64_t now,
				    const struct paxosnl_refused *refused,
				    struct proposer_outbox *out)
{
	if ((p->phase != PROPOSER_PREPARING &&
	     p->phase != PROPOSER_ACCEPTING) ||
	    refused->ballot != p->ballot.ballot || !refused->node)
		return;
	if (refused->refusal != PAXOS_REFUSAL_BALLOT) {
		p->refusal = refused->refusal;
		p->refuser = refused->node;
		if (refused->refusal == PAXOS_REFUSAL_TRIMMED)
			p->trimmed |= 1ull << ((refused->node - 1) & 63);
		proposer_count_refusal(p, now, refused->node, out);
		return;
	}
	p->highest = max_u64(p->highest, refused->highest);
	if (p->phase == PROPOSER_PREPARING) {
		/*
		 * Another proposer has a higher ballot. This round has sent no ACCEPT yet, so end
		 * the round, and give the other proposer time to finish.
		 */
		proposer_back_off(p, now, out);
		return;
	}
	/*
	 * The other voters may have accepted the value already. Keep the ballot for a while and
	 * wait for their votes, because the kernel reports no result for a ballot that the proposer
	 * has dropped.
	 */
	p->wake = min_u64(p->wake,
			  now + max_u64(GRACE_MIN, 2 * p->rtt));
	proposer_count_refusal(p, now, refused->node, out);
}

static void proposer_handle_failure(struct proposer *p, uint64_t now,
				    enum proposer_event_type type,
				    struct proposer_outbox *out)
{
	/*
	 * If the kernel refused to send the first ACCEPT that contains @own, no voter has received
	 * the value, so clear @open. But if it is unknown whether the kernel sent the ACCEPT, the
	 * value may still be chosen, so keep @open.
	 */
	if (p->phase == PROPOSER_ACCEPTING && p->opened &&
	    type != PROPOSER_DOUBTFUL)
		p->open = 0;
	if (p->phase == PROPOSER_GETTING)
		p->ballot.ballot = 0;
	if (type == PROPOSER_FAILED_FOR_GOOD)
		proposer_give_up(p, PROPOSER_WHY_FAILED, out);
	else
		proposer_back_off(p, now, out);
}

static void proposer_handle_timer(struct proposer *p, uint64_t now,
				  struct proposer_outbox *out)
{
	if (now >= p->deadline) {
		proposer_give_up(p, PROPOSER_WHY_DEADLINE, out);
		return;
	}
	if (now < p->wake)
		return;
	switch (p->phase) {
	case PROPOSER_WAITING:
		proposer_begin_round(p, now, out);
		break;
	case PROPOSER_GETTING:
	case PROPOSER_PREPARING:
	case PROPOSER_ACCEPTING:
		/*
		 * If a voter has refused in phase 2 and the others did not accept the value in
		 * time, the round is lost, so back off.
		 */
		if (p->phase == PROPOSER_ACCEPTING && p->refused) {
			proposer_back_off(p, now, out);
			break;
		}
		p->timeouts++;
		proposer_begin_round(p, now, out);
		break;
	case PROPOSER_IDLE:
		break;
	}
}

/**
 * proposer_init - initialise a proposer
 * @p: the proposer
 * @seed: seed of the random numbers, different for each proposer
 */
void proposer_init(struct proposer *p, uint64_t seed)
{
	memset(p, 0, sizeof(*p));
	p->random = seed ? seed : 1;
	p->rtt = RTT_START;
}

static void proposer_begin(struct proposer *p, uint64_t now, uint32_t kind,
			   uint64_t client, uint64_t sequence,
			   uint64_t instance, uint64_t deadline,
			   struct proposer_outbox *out)
{
	out->count = 0;
	p->own.client = client;
	p->own.sequence = sequence;
	p->own.digest = 0;
	p->own.kind = kind;
	p->pinned = instance;
	p->open = 0;
	p->opened = false;
	p->deadline = deadline;
	p->refusal = 0;
	p->answered = 0;
	p->why = PROPOSER_WHY_NONE;
	memset(&p->outcome, 0, sizeof(p->outcome));
	p->outcome.client = client;
	p->outcome.sequence = sequence;
	proposer_begin_round(p, now, out);
}

/**
 * proposer_start - begin to propose a value
 * @p: the proposer, which must be idle
 * @now: the time
 * @client: client that made the value
 * @sequence: the number that the client gave to the value
 * @instance: the only instance to propose the value at, 0 = the first free one
 * @deadline: time to give up
 * @out: set to the actions
 */
void proposer_start(struct proposer *p, uint64_t now, uint64_t client,
		    uint64_t sequence, uint64_t instance, uint64_t deadline,
		    struct proposer_outbox *out)
{
	proposer_begin(p, now, PAXOS_KIND_VALUE, client, sequence, instance,
		       deadline, out);
}

/**
 * proposer_start_close - begin to propose an entry that closes a session
 * @p: the proposer, which must be idle
 * @now: the time
 * @client: client of the session
 * @sequence: sequence of the entry; any sequence of the client will do
 * @deadline: time to give up
 * @out: set to the actions
 */
void proposer_start_close(struct proposer *p, uint64_t now, uint64_t client,
			  uint64_t sequence, uint64_t deadline,
			  struct proposer_outbox *out)
{
	proposer_begin(p, now, PAXOS_KIND_CLOSE, client, sequence, 0, deadline,
		       out);
}

/**
 * proposer_step - process an event
 * @p: the proposer
 * @now: the time
 * @event: the event
 * @out: set to the actions
 */
void proposer_step(struct proposer *p, uint64_t now,
		   const struct proposer_event *event,
		   struct proposer_outbox *out)
{
	struct rule_value value;

	out->count = 0;
	if (p->phase == PROPOSER_IDLE)
		return;
	switch (event->type) {
	case PROPOSER_BALLOT:
		proposer_handle_ballot(p, now, &event->ballot, out);
		break;
	case PROPOSER_PROMISE:
		proposer_handle_promise(p, now, &event->promise, out);
		break;
	case PROPOSER_REFUSED:
		proposer_handle_refusal(p, now, &event->refused, out);
		break;
	case PROPOSER_CHOSEN:
		value.client = event->chosen.client;
		value.sequence = event->chosen.sequence;
		value.digest = event->chosen.digest;
		value.kind = event->chosen.kind;
		proposer_handle_chosen(p, now, event->chosen.instance, &value, out);
		break;
	case PROPOSER_LOST:
		/* Only these two phases wait for events that can be lost. */
		if (p->phase == PROPOSER_PREPARING ||
		    p->phase == PROPOSER_ACCEPTING)
			proposer_begin_round(p, now, out);
		break;
	case PROPOSER_FAILED:
	case PROPOSER_FAILED_FOR_GOOD:
	case PROPOSER_DOUBTFUL:
		proposer_handle_failure(p, now, event->type, out);
		break;
	case PROPOSER_LED:
		proposer_give_up(p, PROPOSER_WHY_LED, out);
		break;
	case PROPOSER_STOPPED:
		proposer_give_up(p, PROPOSER_WHY_STOPPED, out);
		break;
	case PROPOSER_TIMER:
		break;
	}
	/*
	 * Check the timers after every event, because a steady stream of events may leave
	 * no time for PROPOSER_TIMER.
	 */
	if (!out->count && p->phase != PROPOSER_IDLE)
		proposer_handle_timer(p, now, out);
}

/**
 * proposer_wake - get the time for the next PROPOSER_TIMER
 * @p: the proposer, which must not be idle
 *
 * Return: the time.
 */
uint64_t proposer_wake(const struct proposer *p)
{
	return min_u64(p->wake, p->deadline);
}

/**
 * proposer_is_transient - tell whether an error can go away by itself
 * @error: the kernel's error, negative
 *
 * Return: true if the same request may succeed later.
 */
bool proposer_is_transient(int error)
{
	switch (-error) {
	case EAGAIN:
	case EBUSY:
	case EINTR:
	case ENOBUFS:
	case ENOMEM:
	case ESTALE:
		return true;
	default:
		return false;
	}
}

static bool proposer_is_permanent(const struct proposer *p,
				  enum proposer_action_type type, int error)
{
	switch (type) {
	case PROPOSER_GET:
		/* Permanent if, for example, the group is missing or this node may not propose. */
		return !proposer_is_transient(error);
	case PROPOSER_PREPARE:
		/*
		 * ERANGE means that the instance is trimmed. The next round normally uses a higher
		 * instance. But the proposer cannot move on if the caller asked for this very
		 * instance (@pinned), or if its own value may be chosen there (@open). The error is
		 * then permanent.
		 *
		 * ENOBUFS means that the instance is above the window. The window moves up as this
		 * node learns more of the log, so a later round may succeed. But if the caller
		 * asked for this instance, treat the error as permanent.
		 */
		return (error == -ERANGE && (p->pinned || p->open)) ||
		       (error == -ENOBUFS && p->pinned);
	default:
		/* The error is permanent only if the log is full. */
		return error == -ENOSPC;
	}
}

/**
 * proposer_failure - get the event for an action that the kernel refused
 * @p: the proposer
 * @type: the action
 * @error: the kernel's error, negative
 *
 * Return: PROPOSER_FAILED_FOR_GOOD if the action would fail again, otherwise
 * PROPOSER_FAILED.
 */
enum proposer_event_type proposer_failure(const struct proposer *p,
					  enum proposer_action_type type, int error)
{
	return proposer_is_permanent(p, type, error) ? PROPOSER_FAILED_FOR_GOOD :
						       PROPOSER_FAILED;
}
