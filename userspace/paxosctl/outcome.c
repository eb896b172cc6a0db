// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl log outcome: find out whether a value is applied, after "propose" ended with exit
 * status 3. The answer comes from this node's snapshot and its log.
 *
 * Exit status 2 has one meaning here: the value is not applied and never will be. A caller may
 * then propose it again as a new value. If anything prevents an answer, the status is 3.
 */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <string.h>

#include "paxosctl.h"

#define CLOSE_TIMEOUT	10000u	/* milliseconds */

/* Milliseconds until the next attempt if the kernel does not accept a close. */
#define CLOSE_RETRY	20u

/* Milliseconds in which a chosen entry should reach this node. */
#define ARRIVE_TIMEOUT	1000u

/**
 * struct outcome - a run of "log outcome"
 * @ctl: the context
 * @group: name of the group
 * @fate: the value
 * @close: instance where this run's close entry is chosen, 0 = none
 * @why: why there is no such entry, if one was requested
 */
struct outcome {
	struct ctl *ctl;
	const char *group;
	struct fate fate;
	uint64_t close;
	char why[1400];
};

static bool outcome_known(const struct outcome *o)
{
	return o->fate.applied || o->fate.session.closed;
}

/* EXIT_REFUSED is an answer here, so an error must not return it. */
static int outcome_fail(int rc)
{
	return rc == EXIT_REFUSED ? EXIT_UNKNOWN : rc;
}

static int fate_entry_cb(const struct paxosnl_entry *entry,
			 const struct paxosnl_delivery *delivery, void *data)
{
	struct fate *fate = data;

	if (entry->kind != PAXOS_KIND_VALUE || entry->sequence != fate->sequence)
		return 0;
	if (delivery->verdict != PAXOSNL_DELIVER && !fate->skipped) {
		fate->skipped = entry->instance;
		fate->verdict = delivery->verdict;
	}
	/* Later entries cannot change the answer. */
	return delivery->verdict == PAXOSNL_DELIVER;
}

/**
 * fate_read - look for a value in the entries that were not read yet
 * @ctl: the context
 * @group: name of the group
 * @fate: the value, updated
 *
 * Return: EXIT_DONE, or EXIT_UNKNOWN if a part of the log is missing that may have the value.
 */
int fate_read(struct ctl *ctl, const char *group, struct fate *fate)
{
	struct paxosnl_session *s = &fate->session;
	const int rc = paxosnl_session_read(ctl->nl, group, s, fate->sequence, fate_entry_cb, fate);

	fate->applied = s->applied >= fate->sequence;
	fate->instance = s->applied == fate->sequence ? s->instance : 0;
	if (!rc || fate->applied)
		return EXIT_DONE;
	fail_kernel(ctl->nl, "log of \"%s\"", group);
	return EXIT_UNKNOWN;
}

/**
 * print_applied - print where a value is applied
 * @p: the output
 * @instance: the instance, 0 = only a snapshot shows that the value is applied
 */
void print_applied(struct print *p, uint64_t instance)
{
	if (instance)
		print_number(p, "instance", "instance", instance);
	else
		print_text(p, "applied at a trimmed instance");
}

static int outcome_event_cb(const struct paxosnl_event *event, void *data)
{
	(void)event;
	(void)data;
	return 0;
}

/* Reads the log until the answer is known or @deadline has passed. */
static int outcome_wait(struct outcome *o, uint64_t deadline)
{
	struct paxosnl *events;
	uint64_t now;
	int rc;

	rc = paxosnl_open(&events);
	if (rc)
		return fail_open(rc);
	/* Subscribe before reading the log, so that no instance is missed in between. */
	rc = paxosnl_subscribe(events, PAXOS_MCGRP_DECIDED);
	while (!rc) {
		rc = fate_read(o->ctl, o->group, &o->fate);
		now = now_ms();
		if (rc || outcome_known(o) || now >= deadline) {
			paxosnl_close(events);
			return rc;
		}
		rc = paxosnl_event_read(events, deadline - now > 1000 ? 1000 :
					(int)(deadline - now),
					outcome_event_cb, o);
		/* Lost events announced entries that can be read now. */
		if (rc == -ENOBUFS || rc == -EINTR)
			rc = 0;
	}
	rc = outcome_fail(fail_kernel(events, "log of \"%s\"", o->group));
	paxosnl_close(events);
	return rc;
}

/* Submits the close entry, unless it is in flight (@ours), and waits for @wait milliseconds. */
static int outcome_enter(struct outcome *o, struct paxosnl_channel *ch,
			 bool *ours, uint64_t wait)
{
	struct paxos_channel_run run;
	struct paxos_channel_enter enter = {
		.client = o->fate.session.client,
		.sequence = o->fate.sequence,
		.n_values = !*ours,
		.kind = PAXOS_KIND_CLOSE,
		.runs = (uintptr_t)&run,
		.max_runs = 1,
		.min_done = 1,
		.timeout = wait * 1000000,
	};
	int rc = paxosnl_channel_enter(ch, &enter);

	if (rc)
		return rc;
	if (enter.n_runs)
		o->close = run.instance;
	/* Without an instance it is unknown whether the entry was decided, so submit it again. */
	*ours = !enter.n_runs || run.instance;
	return 0;
}

/* Waits until the close entry is decided. The kernel proposes it for as long as @ch is open. */
static int outcome_await_close(struct outcome *o, struct paxosnl_channel *ch,
			       uint64_t deadline)
{
	uint64_t now = now_ms();
	bool ours = false;
	int rc;

	while (!o->close && now < deadline) {
		uint64_t wait = deadline - now;

		if (wait > CLOSE_RETRY)
			wait = CLOSE_RETRY;
		rc = outcome_enter(o, ch, &ours, wait);
		switch (rc) {
		case 0:
		case -EINTR:
			break;
		case -EAGAIN:
		case -ENOMEM:
			poll(NULL, 0, (int)wait);
			break;
		case -EEXIST:
			/* Another program is closing the session. The log will show the result. */
			return 0;
		default:
			return rc;
		}
		now = now_ms();
	}
	return 0;
}

/* Closes the session through the leader, so that no further value of the client is applied. */
static int outcome_submit_close(struct outcome *o, uint32_t timeout)
{
	struct paxosnl_channel *ch;
	int rc = paxosnl_channel_open(o->ctl->nl, o->group, &ch);

	if (rc)
		return outcome_fail(fail_kernel(o->ctl->nl,
						"cannot close the session in \"%s\"",
						o->group));
	rc = outcome_await_close(o, ch, now_ms() + timeout);
	if (rc) {
		fail("cannot close the session in \"%s\": %s", o->group,
		     paxosnl_channel_error(ch));
		rc = EXIT_UNKNOWN;
	} else if (!o->close) {
		snprintf(o->why, sizeof(o->why),
			 "its session could not be closed within %u ms",
			 timeout);
	}
	paxosnl_channel_close(ch);
	return rc;
}

/* Closes the session by Basic Paxos, when there is no leader. */
static int outcome_close(struct outcome *o, uint32_t timeout)
{
	struct paxosnl_outcome closed = { .instance = 0 };
	struct paxosnl_proposer *proposer;
	int rc;

	rc = paxosnl_proposer_open(&proposer, o->group);
	if (rc)
		return fail_open(rc);
	rc = paxosnl_propose_close(proposer, o->fate.session.client, o->fate.sequence, timeout,
				   &closed);
	if (rc) {
		fail("cannot close the session in \"%s\": %s", o->group,
		     paxosnl_proposer_error(proposer));
		rc = paxosnl_proposer_refused(proposer) ? EXIT_UNKNOWN :
							  EXIT_USAGE;
	} else if (closed.result == PAXOSNL_CHOSEN) {
		o->close = closed.instance;
	} else {
		snprintf(o->why, sizeof(o->why),
			 "its session could not be closed: %s",
			 closed.why ? closed.why : "");
	}
	paxosnl_proposer_close(proposer);
	return rc;
}

static void outcome_print(struct outcome *o, const char *outcome)
{
	struct print *p = &o->ctl->print;

	if (!p->json && !o->fate.applied)
		return;
	print_begin(p);
	if (p->json) {
		print_string(p, "outcome", NULL, outcome);
		print_hex64(p, "client", NULL, o->fate.session.client);
		print_number(p, "sequence", NULL, o->fate.sequence);
	}
	if (o->fate.applied)
		print_applied(p, o->fate.instance);
	if (p->json) {
		if (o->fate.session.closed)
			print_number(p, "closed", NULL, o->fate.session.closed);
		if (o->fate.skipped) {
			print_number(p, "skipped", NULL, o->fate.skipped);
			print_string(p, "verdict", NULL,
				     paxosnl_verdict_name(o->fate.verdict));
		}
		print_number(p, "read", NULL,
			     o->fate.session.read);
		if (!outcome_known(o) && o->why[0])
			print_string(p, "why", NULL, o->why);
	}
	print_end(p);
}

static int outcome_result(struct outcome *o)
{
	char what[80] = "is not in the log", name[64];

	if (o->fate.applied) {
		outcome_print(o, "applied");
		return EXIT_DONE;
	}
	snprintf(name, sizeof(name), "client %016" PRIx64 " sequence %" PRIu64,
		 o->fate.session.client, o->fate.sequence);
	if (o->fate.skipped)
		snprintf(what, sizeof(what),
			 "is in the log at instance %" PRIu64 " and is skipped there (%s)",
			 o->fate.skipped, paxosnl_verdict_name(o->fate.verdict));
	if (o->fate.session.closed) {
		outcome_print(o, "closed");
		fail("%s %s and never will be applied, because instance %" PRIu64 " closed its session; you can propose the value again",
		     name, what, o->fate.session.closed);
		return EXIT_REFUSED;
	}
	if (o->close)
		snprintf(o->why, sizeof(o->why),
			 "instance %" PRIu64 " closes its session and has not reached this node, run the command again",
			 o->close);
	else if (!o->why[0])
		snprintf(o->why, sizeof(o->why), "add \"close\" to end the session in the log, which gives a definite answer");
	outcome_print(o, "unknown");
	fail("%s %s up to instance %" PRIu64 ", and may still be chosen: %s",
	     name, what, o->fate.session.read, o->why);
	return EXIT_UNKNOWN;
}

static int outcome_run(struct outcome *o, bool close, uint32_t timeout)
{
	uint64_t deadline = now_ms() + timeout, arrive;
	int rc;

	if (close) {
		/* If the answer is known already, leave the session open. */
		rc = fate_read(o->ctl, o->group, &o->fate);
		if (!rc && !outcome_known(o))
			rc = leader_of(o->ctl, o->group) ?
			     outcome_submit_close(o, timeout) :
			     outcome_close(o, timeout);
		if (rc)
			return rc;
		arrive = now_ms() + ARRIVE_TIMEOUT;
		if (o->close && arrive > deadline)
			deadline = arrive;
	}
	if (!outcome_known(o)) {
		rc = outcome_wait(o, deadline);
		if (rc)
			return rc;
	}
	return outcome_result(o);
}

/**
 * fail_unknown - print that the outcome of values is unknown, and how to find it out
 * @ctl: the context
 * @where: "line 7: " or an empty text
 * @why: the reason
 * @group: name of the group
 * @client: client of the values
 * @first: sequence of the first value
 * @last: sequence of the last value
 *
 * A user who proposes the value again as a new one may get it twice, so the text ends with the
 * command that prevents this.
 *
 * Return: EXIT_UNKNOWN.
 */
int fail_unknown(const struct ctl *ctl, const char *where, const char *why, const char *group,
		 uint64_t client, uint64_t first, uint64_t last)
{
	char each[64] = "";

	if (last > first)
		snprintf(each, sizeof(each), " for each sequence up to %" PRIu64, last);
	fail("%soutcome unknown: %s; the value%s may still be chosen, so before you propose %s again run \"paxosctl%s%s log outcome %s client %016"
	     PRIx64 " sequence %" PRIu64 " close\"%s",
	     where, why, last > first ? "s" : "", last > first ? "them" : "it",
	     *ctl->netns ? " -n " : "", ctl->netns, group, client, first, each);
	return EXIT_UNKNOWN;
}

int log_outcome(struct ctl *ctl, int argc, char **argv)
{
	struct outcome o = { .ctl = ctl };
	uint32_t timeout = 0;
	bool close = false;
	struct arg args[] = {
		{ "client", ARG_HEX64, &o.fate.session.client, true },
		{ "sequence", ARG_U64, &o.fate.sequence, true, 1, UINT64_MAX },
		{ "close", ARG_FLAG, &close },
		{ "timeout", ARG_U32, &timeout, false, 1, UINT32_MAX },
	};
	int rc;

	rc = ctl_begin(ctl, argc, argv, &o.group, args, ARRAY_SIZE(args));
	if (rc)
		return outcome_fail(rc);
	if (close && !args[3].seen)
		timeout = CLOSE_TIMEOUT;
	print_list_begin(&ctl->print);
	rc = outcome_run(&o, close, timeout);
	print_list_end(&ctl->print);
	return ctl_flush(ctl, rc);
}
