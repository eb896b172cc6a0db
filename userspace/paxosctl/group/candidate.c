// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl leader run: run a candidate, which tries to make this node the leader when the group has
 * none. The command runs until a signal ends it.
 */
#include <errno.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/resource.h>

#include "driver/expirer.h"
#include "group.h"
#include "lock/lock.h"
#include "netlink/nl.h"
#include "netlink/sandbox.h"
#include "netlink/watch.h"
#include "util/report.h"
#include "util/resident.h"

/* The default priority. A candidate with a lower priority waits longer before it tries to lead. */
#define PRIORITY	PAXOSNL_PRIORITY_MAX

#define REAL_TIME_PRIORITY	10

/*
 * A signal that arrives just before the process sleeps does not end the sleep. So wake up each
 * second and check whether a signal has arrived.
 */
#define WAKE_MS	1000

/* Longest sleep of an expirer that waits for a change of its group, in ms. */
#define REST_MS	5000

static const char * const standings[] = {
	[PAXOSNL_IDLE] = "idle",
	[PAXOSNL_FOLLOWING] = "follows",
	[PAXOSNL_ASKING] = "asks",
	[PAXOSNL_WAITING] = "waits",
	[PAXOSNL_PREPARING] = "prepares",
	[PAXOSNL_FINISHING] = "finishes",
	[PAXOSNL_LEADING] = "leads",
	[PAXOSNL_RESIGNED] = "resigned",
};

/**
 * struct candidate - a run of "leader run"
 * @ctl: the context
 * @group: name of the group
 * @reported: at least one state was printed
 * @led: this node has been the leader during this run
 * @unwritten: the error of writing the last line, empty = there was none
 */
struct candidate {
	struct ctl *ctl;
	const char *group;
	bool reported;
	bool led;
	char unwritten[ERROR_MAX];
};

/*
 * Writing the output fails if the disk is full, or if the program that reads the output has ended.
 * The node must keep leading all the same, so only print the error, and print it once.
 */
static void candidate_flush(struct candidate *c)
{
	const char *why = ctl_unwritten(c->ctl);

	if (!why) {
		*c->unwritten = '\0';
		report_mended(c->group, TROUBLE_EVENTS);
	} else if (!*c->unwritten) {
		snprintf(c->unwritten, sizeof(c->unwritten), "cannot write events: %s", why);
		fail("%s", c->unwritten);
	}
}

/* Events are rare, so the error counts as lasting until one is written. */
static void candidate_report(const struct candidate *c)
{
	if (*c->unwritten)
		report_trouble(c->group, TROUBLE_EVENTS, c->unwritten);
}

static int candidate_cb(const struct paxosnl_standing *standing, void *data)
{
	struct candidate *c = data;
	struct ctl *ctl = c->ctl;
	struct print *p = &ctl->print;

	c->reported = true;
	if (standing->type == PAXOSNL_LEADING || standing->type == PAXOSNL_FINISHING)
		c->led = true;
	/*
	 * When a candidate ends, the library reports PAXOSNL_RESIGNED even if the node never led.
	 */
	if (standing->type == PAXOSNL_RESIGNED && !c->led)
		return 0;
	event_begin(ctl, standing->type < ARRAY_SIZE(standings) ?
		    standings[standing->type] : "unknown");
	print_string(p, "group", NULL, standing->group);
	if (standing->node) {
		print_number(p, "node", "node", standing->node);
		print_ballot(p, "ballot", "ballot", standing->ballot);
	}
	if (standing->first)
		print_number(p, "first", "from instance", standing->first);
	if (standing->open)
		print_number(p, "open", "open instances", standing->open);
	if (standing->ended)
		print_string(p, "ended", "last lead ended:",
			     paxosnl_grant_end_name(standing->ended));
	if (standing->alarm)
		print_text(p, "(voters report two values for one instance)");
	print_end(p);
	candidate_flush(c);
	return 0;
}

/*
 * The library reports only changes of the state, so it reports nothing for a node that cannot lead
 * yet. Print that such a node is idle, and why.
 */
static void candidate_idle(struct candidate *c, const char *name)
{
	struct paxosnl_group group;
	struct ctl *ctl = c->ctl;

	c->reported = true;
	if (ctl_open(ctl) || paxosnl_group_get(ctl->nl, name, &group))
		return;
	event_begin(ctl, standings[PAXOSNL_IDLE]);
	print_string(&ctl->print, "group", NULL, name);
	print_string(&ctl->print, "why", "this node cannot lead:", group.why);
	print_end(&ctl->print);
	candidate_flush(c);
}

static void candidate_expiry_cb(const struct paxosnl_claim *claim, const char *why, void *data)
{
	struct candidate *c = data;

	if (!claim) {
		fail("this node cannot let locks expire: %s", why);
		return;
	}
	event_begin(c->ctl, "expires");
	claim_print(&c->ctl->print, claim);
	print_end(&c->ctl->print);
	candidate_flush(c);
}

static void candidate_move_cb(uint32_t successor, uint32_t own_cost, uint32_t successor_cost,
			      void *data)
{
	struct candidate *c = data;
	struct print *p = &c->ctl->print;

	event_begin(c->ctl, "yields");
	print_string(p, "group", NULL, c->group);
	print_number(p, "node", "to node", successor);
	print_number(p, "successor-cost", ", which reaches a quorum in", successor_cost);
	print_number(p, "own-cost", "us instead of", own_cost);
	print_text(p, "us");
	print_end(p);
	candidate_flush(c);
}

static int candidate_failed(const struct paxosnl_candidate *c,
			    const char *group, int error)
{
	const char *text = paxosnl_candidate_error(c);

	fail("group \"%s\": %s", group, *text ? text : strerror(-error));
	return paxosnl_candidate_refused(c) ? EXIT_REFUSED : EXIT_USAGE;
}

static int candidate_run(struct ctl *ctl, struct paxosnl_candidate *c,
			 const char *group)
{
	struct candidate candidate = { .ctl = ctl, .group = group };
	int rc;

	ctl->print.oneline = true;
	paxosnl_candidate_on_expiry(c, candidate_expiry_cb, &candidate);
	paxosnl_candidate_on_move(c, candidate_move_cb, &candidate);
	stop_on_signals();
	signal(SIGPIPE, SIG_IGN);
	while (!stop_asked()) {
		rc = paxosnl_candidate_run(c, WAKE_MS, candidate_cb, &candidate);
		if (rc > 0)
			return rc;
		if (rc && rc != -EINTR)
			return candidate_failed(c, group, rc);
		if (!candidate.reported && !stop_asked())
			candidate_idle(&candidate, group);
		candidate_report(&candidate);
	}
	/* Tell the members, so that they elect another leader without waiting for a timeout. */
	paxosnl_candidate_resign(c);
	return EXIT_DONE;
}

/* Returns false if the priority is denied. The candidate then runs at the usual one. */
bool candidate_take_real_time(void)
{
	const struct sched_param param = { .sched_priority = REAL_TIME_PRIORITY };

	return sandbox_root() || !sched_setscheduler(0, SCHED_RR, &param);
}

/*
 * Runs a candidate until a signal comes. To let locks expire, a process may have to read the
 * snapshot from a slow disk. Without @expires, another process must run candidate_expire().
 */
int candidate_elect(struct ctl *ctl, const char *group, uint32_t priority, bool places,
		    bool expires)
{
	struct paxosnl_candidate *c;
	int rc;

	resident_lock_used_memory();
	resident_avoid_oom_killer();
	rc = paxosnl_candidate_open(&c, group, priority);
	if (rc && !c)
		return fail_open(rc);
	paxosnl_candidate_set_placement(c, places);
	if (!expires)
		candidate_omit_expirer(c);
	if (rc)
		rc = candidate_failed(c, group, rc);
	else
		rc = candidate_run(ctl, c, group);
	paxosnl_candidate_close(c);
	return rc;
}

/* Get the ms until the expirer's next timer, but at least @pause. */
static int expirer_rest(const struct expirer *e, int pause)
{
	const uint64_t now = nl_now();

	return MAX(pause, (int)MIN((e->due - MIN(e->due, now)) / 1000 + 1, REST_MS));
}

/* Lets the locks of a group expire, until a signal comes. */
int candidate_expire(struct ctl *ctl, const char *group)
{
	struct candidate candidate = { .ctl = ctl, .group = group };
	struct expirer e = { .cb = candidate_expiry_cb, .data = &candidate, .watches = true };
	const int rc = ctl_open(ctl);
	bool failed = true, quiet;
	int pause;

	if (rc)
		return rc;
	ctl->print.oneline = true;
	expirer_init(&e, ctl->nl, group);
	stop_on_signals();
	while (!stop_asked()) {
		quiet = watch_arm(ctl->nl);
		pause = expirer_run(&e);
		if (e.error && e.view.group.locked)
			report_trouble(group, TROUBLE_LOCKS, fail_last());
		else if (failed)
			report_mended(group, TROUBLE_LOCKS);
		failed = e.error;
		candidate_report(&candidate);
		/* Only a quiet group wakes the process, or else each value would. */
		if (quiet && e.due)
			stop_wait(watch_fd(ctl->nl), expirer_rest(&e, pause));
		else
			poll(NULL, 0, pause);
	}
	expirer_clear(&e);
	return EXIT_DONE;
}

int leader_run(struct ctl *ctl, int argc, char **argv)
{
	uint32_t priority = PRIORITY;
	bool no_placement = false;
	struct arg args[] = {
		{ "priority", ARG_U32, &priority, false, 1, PAXOSNL_PRIORITY_MAX },
		{ "no-placement", ARG_FLAG, &no_placement },
	};
	struct rlimit limit;
	const char *group;

	/* A unit should set only this limit, because systemd ends one whose priority is denied. */
	if (sched_getscheduler(0) == SCHED_OTHER && !getrlimit(RLIMIT_RTPRIO, &limit) &&
	    limit.rlim_cur >= REAL_TIME_PRIORITY && !candidate_take_real_time())
		note(ctl, "real-time priority is denied, so this node may lose the lead on a busy host");
	return args_group(&argc, &argv, &group) ? :
	       args_parse(argc, argv, args, ARRAY_SIZE(args)) ? :
	       candidate_elect(ctl, group, priority, !no_placement, true);
}
