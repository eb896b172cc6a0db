// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Proposing a value. This file either submits the value to the leader or runs Basic Paxos. For
 * Basic Paxos, it connects the state machine of proposer.c to a netlink socket and a clock.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>

#include "logic/proposer.h"
#include "netlink/nl.h"
#include "netlink/owner.h"

/* Longest time in microseconds before a proposer checks whether the program has to end. */
#define STOP_LATE	500000u

/* If the kernel has no room for a value, submit the value again after this many nanoseconds. */
#define SUBMIT_PAUSE	2000000

struct paxosnl_proposer {
	struct paxosnl *nl;
	struct owner owner;
	struct proposer machine;
	struct proposer_outbox out;
	struct paxosnl_session session;
	const void *value;	/* the bytes that are being proposed */
	size_t length;
	int error;		/* errno of the last action that failed */
	bool yields;
	bool (*stopped)(void);
	bool refused;
	char text[1024];
	char why[1280];
	char group[];
};

static enum proposer_event_type
propose_failed(struct paxosnl_proposer *p, enum proposer_action_type type,
	       int error)
{
	p->error = error;
	p->refused = paxosnl_refused(p->nl);
	snprintf(p->text, sizeof(p->text), "%s", paxosnl_error(p->nl));
	group_explain(p->nl, p->group, error, p->text, sizeof(p->text));
	return p->refused ? proposer_failure(&p->machine, type, error) :
			    PROPOSER_DOUBTFUL;
}

static int propose_accept(struct paxosnl_proposer *p,
			  const struct proposer_action *action)
{
	struct paxosnl_proposal proposal = {
		.client = action->value.client,
		.sequence = action->value.sequence,
		.kind = action->value.kind,
		.digest = action->value.digest,
	};

	if (action->type == PROPOSER_ACCEPT) {
		proposal.value = p->value;
		proposal.length = p->length;
	}
	return paxosnl_ballot_accept(p->nl, p->group, action->ballot,
				     action->instance, &proposal);
}

/* Execute the actions. They may lead to more actions, so repeat until none are left. */
static void propose_execute(struct paxosnl_proposer *p)
{
	unsigned int i;

	do {
		struct proposer_event event = { .type = 0 };
		struct proposer_outbox out = p->out;
		int rc = 0;

		p->out.count = 0;
		for (i = 0; i < out.count; i++) {
			const struct proposer_action *action = &out.actions[i];

			switch (action->type) {
			case PROPOSER_DROP:
				/* Ignore errors, which mean that the ballot is already gone. */
				paxosnl_ballot_del(p->nl, p->group,
						   action->ballot);
				break;
			case PROPOSER_GET:
				rc = paxosnl_ballot_get(p->nl, p->group,
							action->ballot,
							&event.ballot);
				if (!rc)
					event.type = PROPOSER_BALLOT;
				break;
			case PROPOSER_PREPARE:
				rc = paxosnl_ballot_prepare(p->nl, p->group,
							    action->ballot,
							    action->instance,
							    true);
				break;
			case PROPOSER_ACCEPT:
			case PROPOSER_ADOPT:
				rc = propose_accept(p, action);
				break;
			case PROPOSER_DONE:
				break;
			}
			if (rc)
				event.type = propose_failed(p, action->type,
							    rc);
		}
		if (event.type)
			proposer_step(&p->machine, nl_now(), &event,
				      &p->out);
	} while (p->out.count);
}

static int propose_event_cb(const struct paxosnl_event *from, void *data)
{
	struct paxosnl_proposer *p = data;
	struct proposer_event event;

	switch (from->type) {
	case PAXOS_CMD_PROMISE_NTF:
		event.type = PROPOSER_PROMISE;
		event.promise = from->promise;
		break;
	case PAXOS_CMD_REFUSED_NTF:
		event.type = PROPOSER_REFUSED;
		event.refused = from->refused;
		break;
	case PAXOS_CMD_CHOSEN_NTF:
		event.type = PROPOSER_CHOSEN;
		event.chosen = from->chosen;
		break;
	default:
		return 0;
	}
	proposer_step(&p->machine, nl_now(), &event, &p->out);
	propose_execute(p);
	return 0;
}

/* Return the milliseconds until @when. Round up, so that a timer does not fire early. */
static int propose_ms_until(uint64_t when)
{
	uint64_t now = nl_now();

	if (when <= now)
		return 0;
	when = (when - now + 999) / 1000;
	return when > 60000 ? 60000 : (int)when;
}

static const char *propose_why(struct paxosnl_proposer *p,
			       unsigned int timeout)
{
	const struct proposer *m = &p->machine;
	char more[1100] = "";

	if (m->refusal)
		snprintf(more, sizeof(more), "; node %u refused: %s",
			 m->refuser, paxosnl_refusal_name(m->refusal));
	else if (p->error)
		snprintf(more, sizeof(more), "; %s", p->text);

	switch (m->why) {
	case PROPOSER_WHY_ALARM:
		return "alarm: voters report two values for one instance";
	case PROPOSER_WHY_FAILED:
		return p->text;
	case PROPOSER_WHY_LED:
		return "the group has a leader now";
	case PROPOSER_WHY_STOPPED:
		return "interrupted";
	case PROPOSER_WHY_TRIMMED:
		snprintf(p->why, sizeof(p->why),
			 "the instance is trimmed at node %u", m->refuser);
		break;
	case PROPOSER_WHY_DEADLINE:
	default:
		if (m->outcome.result == PAXOSNL_UNKNOWN)
			snprintf(p->why, sizeof(p->why),
				 "voters were asked to accept it, and no quorum answered within %u ms%s",
				 timeout, more);
		else if (m->losses && !m->refusal &&
			 m->answered >= m->ballot.quorum_1)
			snprintf(p->why, sizeof(p->why),
				 "other proposers had higher ballots for %u ms%s",
				 timeout, more);
		else
			snprintf(p->why, sizeof(p->why),
				 "no quorum promised within %u ms: %u of %u voters answered, %u are needed%s",
				 timeout, m->answered, m->ballot.voters,
				 m->ballot.quorum_1, more);
		break;
	}
	return p->why;
}

static int propose_check_length(struct paxosnl_proposer *p, size_t length)
{
	if (length <= PAXOS_VALUE_MAX)
		return 0;
	snprintf(p->text, sizeof(p->text),
		 "the value has %zu bytes, the limit is %d", length,
		 PAXOS_VALUE_MAX);
	return -EMSGSIZE;
}

/*
 * Get a session for the next value. Use at most half of @timeout, and leave the rest for proposing
 * the value.
 */
static int propose_begin_session(struct paxosnl_proposer *p, unsigned int timeout)
{
	const int rc = paxosnl_session_begin(p->nl, p->group, timeout / 2, &p->session);

	if (rc) {
		p->refused = paxosnl_refused(p->nl);
		snprintf(p->text, sizeof(p->text), "%s", paxosnl_error(p->nl));
	}
	return rc;
}

/*
 * The value is chosen. Find out whether the nodes apply it, and at which instance. @twice says that
 * the log may have an earlier copy of the value.
 */
static void propose_confirm(struct paxosnl_proposer *p, bool twice, struct paxosnl_outcome *o)
{
	struct paxosnl_session *s = &p->session;
	int rc = 0;

	if (twice || !paxosnl_session_is_open(p->nl, p->group, s)) {
		rc = paxosnl_session_read(p->nl, p->group, s, o->sequence, NULL, NULL);
	} else {
		s->applied = o->sequence;
		s->instance = o->instance;
		s->read = o->instance;
	}
	if (s->applied >= o->sequence) {
		o->instance = s->instance;
	} else if (s->closed) {
		o->result = PAXOSNL_NOT_PROPOSED;
		o->why = "its session had ended, so all nodes skip it";
	} else {
		o->result = PAXOSNL_UNKNOWN;
		o->why = rc ? paxosnl_error(p->nl) : "its instance has not reached this node";
	}
}

static int propose_reset(struct paxosnl_proposer *p)
{
	p->error = 0;
	p->refused = false;
	p->text[0] = '\0';
	if (owner_take(&p->owner))
		return 0;
	snprintf(p->text, sizeof(p->text), OWNER_LOST);
	return -EBADFD;
}

/*
 * Does the group have a leader that this node can submit to? If so, avoid Basic Paxos. Basic
 * Paxos would use a higher ballot than the leader's, and that would stop the leader.
 */
static bool propose_is_led(struct paxosnl_proposer *p)
{
	struct paxosnl_leader leader;

	return !paxosnl_leader_get(p->nl, p->group, &leader) &&
	       (leader.node || leader.followed);
}

/* Return when to wake up: at the proposer's next timer, or at the next check for a leader. */
static uint64_t propose_wake(const struct paxosnl_proposer *p, uint64_t look)
{
	uint64_t wake = proposer_wake(&p->machine);

	/* A signal that came just before the wait does not interrupt it, so limit the wait. */
	if (p->stopped)
		wake = wake < nl_now() + STOP_LATE ? wake : nl_now() + STOP_LATE;
	return p->yields && look < wake ? look : wake;
}

static void propose_check_leader(struct paxosnl_proposer *p, uint64_t *look)
{
	const struct proposer_event led = { .type = PROPOSER_LED };

	if (!p->yields || nl_now() < *look || p->machine.phase == PROPOSER_IDLE)
		return;
	if (propose_is_led(p)) {
		proposer_step(&p->machine, nl_now(), &led, &p->out);
		propose_execute(p);
	}
	*look = nl_now() + PROPOSER_LOOK_AGAIN;
}

/* Run the proposer until the outcome is known. */
static int propose_finish(struct paxosnl_proposer *p, unsigned int timeout,
			  struct paxosnl_outcome *outcome)
{
	const struct proposer_event timer = { .type = PROPOSER_TIMER };
	const struct proposer_event lost = { .type = PROPOSER_LOST };
	const struct proposer_event stopped = { .type = PROPOSER_STOPPED };
	uint64_t look = nl_now() + PROPOSER_LOOK_AGAIN;
	int rc;

	propose_execute(p);
	while (p->machine.phase != PROPOSER_IDLE) {
		rc = paxosnl_event_read(p->nl,
					propose_ms_until(propose_wake(p, look)),
					propose_event_cb, p);
		if (rc < 0 && rc != -EINTR) {
			proposer_step(&p->machine, nl_now(), &lost,
				      &p->out);
			propose_execute(p);
		}
		if (p->stopped && p->stopped())
			proposer_step(&p->machine, nl_now(), &stopped, &p->out);
		else
			proposer_step(&p->machine, nl_now(), &timer, &p->out);
		propose_execute(p);
		propose_check_leader(p, &look);
	}
	p->value = NULL;
	*outcome = p->machine.outcome;
	outcome->led = p->machine.why == PROPOSER_WHY_LED;
	if (outcome->result == PAXOSNL_NOT_PROPOSED &&
	    p->machine.why == PROPOSER_WHY_FAILED)
		return p->error;
	if (outcome->result == PAXOSNL_NOT_PROPOSED ||
	    outcome->result == PAXOSNL_UNKNOWN)
		outcome->why = propose_why(p, timeout);
	return 0;
}

int paxosnl_proposer_open(struct paxosnl_proposer **pp, const char *group)
{
	struct paxosnl_proposer *p;
	size_t length = strlen(group) + 1;
	uint64_t seed;
	int rc;

	*pp = NULL;
	p = calloc(1, sizeof(*p) + length);
	if (!p)
		return -ENOMEM;
	memcpy(p->group, group, length);
	rc = owner_open(&p->owner) ? : paxosnl_open(&p->nl);
	if (rc)
		goto fail;
	if (getrandom(&seed, sizeof(seed), 0) < 0) {
		rc = -errno;
		goto fail;
	}
	proposer_init(&p->machine, seed);
	*pp = p;
	return 0;
fail:
	paxosnl_proposer_close(p);
	return rc;
}

void paxosnl_proposer_close(struct paxosnl_proposer *p)
{
	if (!p)
		return;
	owner_close(&p->owner);
	paxosnl_close(p->nl);
	free(p);
}

const char *paxosnl_proposer_error(const struct paxosnl_proposer *p)
{
	return p->text;
}

bool paxosnl_proposer_refused(const struct paxosnl_proposer *p)
{
	return p->refused;
}

void paxosnl_proposer_yield(struct paxosnl_proposer *p, bool yields)
{
	p->yields = yields;
}

void paxosnl_proposer_stop_when(struct paxosnl_proposer *p, bool (*stopped)(void))
{
	p->stopped = stopped;
}

int paxosnl_propose_basic(struct paxosnl_proposer *p, const void *value,
			  size_t length, uint64_t instance, unsigned int timeout,
			  struct paxosnl_outcome *outcome)
{
	uint64_t now = nl_now();
	int rc;

	if (instance)
		p->session.client = 0;
	rc = propose_reset(p) ? : propose_check_length(p, length) ? :
	     propose_begin_session(p, timeout);
	if (rc)
		return rc;
	p->value = value ? value : "";
	p->length = length;
	proposer_start(&p->machine, now, p->session.client, p->session.applied + 1, instance,
		       now + (uint64_t)timeout * 1000, &p->out);
	rc = propose_finish(p, timeout, outcome);
	if (!rc && outcome->result == PAXOSNL_CHOSEN)
		propose_confirm(p, false, outcome);
	outcome->session = p->session;
	/*
	 * If the outcome is unknown, or if the caller now submits the value to the leader, the
	 * value may still be chosen with its sequence. In the same session, the next value would
	 * get the same sequence. So use a new session for the next value.
	 */
	if (instance ||
	    (!rc && (outcome->result == PAXOSNL_UNKNOWN || outcome->led)))
		p->session.client = 0;
	return rc;
}

/**
 * struct propose_led - a value that is submitted to the leader
 * @client: client of the value
 * @sequence: its sequence
 * @sent: the value may be in the log already, or may still be chosen
 * @twice: the value may be in the log twice; nodes apply the first copy
 * @instance: instance of the value, 0 = unknown
 */
struct propose_led {
	uint64_t client;
	uint64_t sequence;
	bool sent;
	bool twice;
	uint64_t instance;
};

/*
 * Should the caller wait and submit again after this error? If the log is full, waiting helps only
 * if the group has a policy that trims the log automatically.
 */
static bool propose_may_wait(struct paxosnl_proposer *p, int error)
{
	struct paxosnl_group group;

	if (error == -ENOSPC && !paxosnl_group_get(p->nl, p->group, &group))
		return group.trim_policy != PAXOS_TRIM_MANUAL;
	return error == -EINTR || proposer_is_transient(error);
}

/* Submit the value until it is decided, the time is up, or the kernel refuses it for good. */
static int propose_submit(struct paxosnl_proposer *p, struct paxosnl_channel *ch,
			  struct propose_led *led, uint64_t deadline)
{
	const struct timespec pause = { 0, SUBMIT_PAUSE };
	struct paxos_channel_value value = {
		.addr = (uintptr_t)p->value,
		.length = (uint32_t)p->length,
	};
	bool taken = false;
	uint64_t now;
	int rc;

	while (!led->instance && (now = nl_now()) < deadline && !(p->stopped && p->stopped())) {
		struct paxos_channel_run run;
		struct paxos_channel_enter enter = {
			.client = led->client,
			.sequence = led->sequence,
			.values = (uintptr_t)&value,
			.n_values = !taken,
			.kind = PAXOS_KIND_VALUE,
			.runs = (uintptr_t)&run,
			.max_runs = 1,
			.min_done = 1,
			.timeout = 1000 * (deadline - now < STOP_LATE ? deadline - now : STOP_LATE),
		};

		rc = paxosnl_channel_enter(ch, &enter);
		if (rc && !propose_may_wait(p, rc)) {
			snprintf(p->text, sizeof(p->text), "%s", paxosnl_channel_error(ch));
			group_explain(p->nl, p->group, rc, p->text, sizeof(p->text));
			return rc;
		}
		if (enter.taken) {
			taken = true;
			led->sent = true;
		}
		/* The kernel has no room now. */
		if (rc && rc != -EINTR)
			nanosleep(&pause, NULL);
		if (rc || !enter.n_runs)
			continue;
		/*
		 * The kernel reports no instance if it does not know whether the value was decided.
		 * In that case submit the value again.
		 */
		led->instance = run.instance;
		led->twice |= !run.instance;
		taken = run.instance;
	}
	return 0;
}

/* Submit a value to the leader. The caller may already have proposed the value by Basic Paxos. */
static int propose_through_leader(struct paxosnl_proposer *p, struct propose_led *led,
				  unsigned int timeout, uint64_t deadline,
				  struct paxosnl_outcome *outcome)
{
	struct paxosnl_channel *ch;
	int rc;

	rc = paxosnl_channel_open(p->nl, p->group, &ch);
	if (rc) {
		p->refused = paxosnl_refused(p->nl);
		snprintf(p->text, sizeof(p->text), "%s", paxosnl_error(p->nl));
	} else {
		rc = propose_submit(p, ch, led, deadline);
		p->refused = rc;
		paxosnl_channel_close(ch);
	}
	if (rc && !led->sent)
		return rc;
	*outcome = (struct paxosnl_outcome){
		.result = led->instance ? PAXOSNL_CHOSEN :
			  led->sent ? PAXOSNL_UNKNOWN : PAXOSNL_NOT_PROPOSED,
		.instance = led->instance,
		.client = led->client,
		.sequence = led->sequence,
		.why = p->why,
	};
	if (rc)
		snprintf(p->why, sizeof(p->why), "%s", p->text);
	else if (p->stopped && p->stopped())
		snprintf(p->why, sizeof(p->why), "interrupted");
	else
		snprintf(p->why, sizeof(p->why), "not decided at this node within %u ms", timeout);
	return 0;
}

int paxosnl_propose(struct paxosnl_proposer *p, const void *value,
		    size_t length, unsigned int timeout,
		    struct paxosnl_outcome *outcome)
{
	uint64_t deadline = nl_now() + (uint64_t)timeout * 1000;
	const bool yields = p->yields;
	struct propose_led led = { 0 };
	int rc;

	rc = propose_reset(p);
	if (rc)
		return rc;
	if (!propose_is_led(p)) {
		p->yields = true;
		rc = paxosnl_propose_basic(p, value, length, 0, timeout, outcome);
		p->yields = yields;
		if (rc || !outcome->led)
			return rc;
		p->session = outcome->session;
		led.sent = outcome->result == PAXOSNL_UNKNOWN;
		led.twice = led.sent;
	} else {
		rc = propose_check_length(p, length) ? : propose_begin_session(p, timeout);
		if (rc)
			return rc;
	}
	led.client = p->session.client;
	led.sequence = p->session.applied + 1;
	p->value = value ? value : "";
	p->length = length;
	rc = propose_through_leader(p, &led, timeout, deadline, outcome);
	p->value = NULL;
	if (!rc && outcome->result == PAXOSNL_CHOSEN)
		propose_confirm(p, led.twice, outcome);
	outcome->session = p->session;
	/*
	 * If this value is not known to be chosen, it may still get into the log later. In the same
	 * session, the next value would get the same sequence, and nodes would apply only one of
	 * the two values. So use a new session for the next value.
	 */
	if (rc || outcome->result != PAXOSNL_CHOSEN)
		p->session.client = 0;
	return rc;
}

int paxosnl_propose_again(struct paxosnl_proposer *p, uint64_t client,
			  uint64_t sequence, const void *value, size_t length,
			  unsigned int timeout, struct paxosnl_outcome *outcome)
{
	uint64_t now = nl_now();
	int rc;

	rc = propose_reset(p) ? : propose_check_length(p, length);
	if (rc)
		return rc;
	p->value = value ? value : "";
	p->length = length;
	proposer_start(&p->machine, now, client, sequence, 0,
		       now + (uint64_t)timeout * 1000, &p->out);
	rc = propose_finish(p, timeout, outcome);
	/* Even if this call has proposed nothing, the first proposal may still be chosen. */
	if (!rc && outcome->result == PAXOSNL_NOT_PROPOSED)
		outcome->result = PAXOSNL_UNKNOWN;
	return rc;
}

int paxosnl_propose_close(struct paxosnl_proposer *p, uint64_t client,
			  uint64_t sequence, unsigned int timeout,
			  struct paxosnl_outcome *outcome)
{
	uint64_t now = nl_now();
	const int rc = propose_reset(p);

	if (rc)
		return rc;
	p->value = "";
	p->length = 0;
	proposer_start_close(&p->machine, now, client, sequence,
			     now + (uint64_t)timeout * 1000, &p->out);
	return propose_finish(p, timeout, outcome);
}
