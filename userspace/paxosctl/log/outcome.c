// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl log outcome: find out whether a value is applied. A user needs this command if "propose"
 * has ended with exit status 3 (outcome unknown). The answer comes from this node's snapshot and
 * its log.
 *
 * Exit status 2 has one meaning here: the value is not applied and never will be. A caller may then
 * propose the value again as a new value. If the log has no answer yet, or cannot be read, the exit
 * status is 3.
 */
#include <inttypes.h>
#include <poll.h>
#include <string.h>
#include <sys/param.h>

#include "log.h"

#define CLOSE_TIMEOUT	10000u	/* milliseconds */

/* Time in ms to wait for a chosen entry to reach this node. */
#define ARRIVE_TIMEOUT	1000u

/**
 * struct outcome - a run of "log outcome"
 * @ctl: the context
 * @group: name of the group
 * @fate: the value's client and sequence, and what the log says about the value
 * @why: why the outcome is not known
 */
struct outcome {
	struct ctl *ctl;
	const char *group;
	struct fate fate;
	char why[100];
};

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

/* Closes the session by Basic Paxos. Returns true if the close entry is chosen. */
static bool outcome_close_basic(const char *group, const struct fate *fate, uint32_t timeout)
{
	struct paxosnl_outcome closed = { .instance = 0 };
	struct paxosnl_proposer *proposer;

	if (paxosnl_proposer_open(&proposer, group))
		return false;
	paxosnl_proposer_yield(proposer, true);
	if (paxosnl_propose_close(proposer, fate->session.client, fate->sequence, timeout, &closed))
		closed.why = paxosnl_proposer_error(proposer);
	if (closed.why && !closed.led)
		fail("cannot close the session in \"%s\": %s", group, closed.why);
	paxosnl_proposer_close(proposer);
	return closed.result == PAXOSNL_CHOSEN;
}

/**
 * outcome_find - read the log until it shows whether a value is applied
 * @ctl: the context
 * @group: name of the group
 * @fate: identifies the value; updated with the information from the log
 * @close: if the log has no answer yet, close the value's session to get a definite answer
 * @timeout: longest wait in ms
 *
 * Return: EXIT_UNKNOWN after an error. Otherwise EXIT_DONE, even if the time ran out without an
 * answer.
 */
int outcome_find(struct ctl *ctl, const char *group, struct fate *fate, bool close,
		 uint32_t timeout)
{
	uint64_t deadline = now_ms() + timeout;
	int rc;

	watch_keep(ctl->nl, group);
	rc = fate_step(ctl->nl, group, fate, false);
	if (!rc && close && !fate_is_known(fate) && !ctl_uses_service(ctl) &&
	    !leader_of(ctl, group) && outcome_close_basic(group, fate, timeout)) {
		close = false;
		deadline = MAX(deadline, now_ms() + ARRIVE_TIMEOUT);
	}
	while (!rc && !fate_is_known(fate) && now_ms() < deadline && !stop_asked()) {
		rc = fate_step(ctl->nl, group, fate, close);
		if (!rc && !fate_is_known(fate))
			poll(NULL, 0, FATE_PAUSE);
	}
	paxosnl_channel_close(fate->channel);
	fate->channel = NULL;
	if (!rc)
		return EXIT_DONE;
	fail_kernel(ctl->nl, "log of \"%s\"", group);
	return EXIT_UNKNOWN;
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
		if (!fate_is_known(&o->fate))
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
	outcome_print(o, "unknown");
	fail("%s %s%s up to instance %" PRIu64 ", and may still be chosen: %s", name, what,
	     o->fate.skipped ? ", is not applied" : "", o->fate.session.read, o->why);
	return EXIT_UNKNOWN;
}

/**
 * fail_unknown - report an unknown outcome, and tell the user how to resolve it
 * @ctl: the context
 * @where: "line 7: " or an empty text
 * @why: the reason
 * @group: name of the group
 * @client: client of the values
 * @first: sequence of the first value
 * @last: sequence of the last value
 *
 * If the user proposes such a value again as a new value, it may be applied twice. So the text ends
 * with the command that the user must run before proposing again.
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
		{ "timeout", ARG_MS, &timeout, false, 1, UINT32_MAX },
	};
	int rc;

	rc = ctl_begin_use(ctl, argc, argv, &o.group, args, ARRAY_SIZE(args));
	/* Here EXIT_REFUSED means "the value is not applied", so do not return it for an error. */
	if (rc)
		return rc == EXIT_REFUSED ? EXIT_UNKNOWN : rc;
	if (close && !args[3].seen)
		timeout = CLOSE_TIMEOUT;
	if (close)
		snprintf(o.why, sizeof(o.why), "its session could not be closed within %u ms",
			 timeout);
	else
		snprintf(o.why, sizeof(o.why), "add \"close\" to end the session in the log, which gives a definite answer");
	print_list_begin(&ctl->print);
	rc = outcome_find(ctl, o.group, &o.fate, close, timeout) ? : outcome_result(&o);
	print_list_end(&ctl->print);
	return ctl_flush(ctl, rc);
}
