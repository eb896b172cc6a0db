// SPDX-License-Identifier: GPL-2.0
/*
 * Waits until this node has its place in a group, and says what is missing. This is the only code
 * of "cluster" that founds a group, see await_found().
 */
#include <string.h>
#include <time.h>

#include "cluster.h"
#include "netlink/nl.h"
#include "util/progress.h"
#include "util/report.h"

#define GO_ON		(-1)	/* not an exit code */
#define SAY_MS		1000	/* an obstacle is named when it has lasted so long */
#define STEADY_MS	5000	/* and is final after so long, in which five HELLOs were due */
#define WHAT_MAX	(ERROR_MAX + PAXOS_NODE_MAX * (ADDRESS_MAX + 1))

/**
 * struct await - a wait for this node
 * @ctl: the context
 * @name: name of the group
 * @flags: AWAIT_*
 * @end: time to give up, see now_ms()
 * @what: what the node waits for
 * @since: time at which @what last changed
 * @said: @what was printed
 * @heard: the members that have answered with this node's identity, bit N - 1 for node N
 * @goal: the highest prefix in their first answers; a busy group is always ahead of later ones
 */
struct await {
	struct ctl *ctl;
	const char *name;
	unsigned int flags;
	uint64_t end;
	char what[WHAT_MAX];
	uint64_t since;
	bool said;
	uint64_t heard;
	uint64_t goal;
};

/**
 * struct survey - what the members report
 * @a: the wait
 * @has_identity: this node had an identity before they reported, so strangers are marked
 * @silent: the members that do not answer, bit N - 1 for node N
 * @addresses: their addresses, each after a space
 * @started: a member that answers and is not empty, 0 = none
 */
struct survey {
	struct await *a;
	bool has_identity;
	uint64_t silent;
	char addresses[PAXOS_NODE_MAX * (ADDRESS_MAX + 1)];
	uint32_t started;
};

static int survey_member(const struct paxosnl_member *member, void *data)
{
	struct survey *s = data;
	const uint64_t bit = 1ull << (member->node - 1);
	const size_t used = strlen(s->addresses);
	char address[ADDRESS_MAX];

	if (member_is_silent(member)) {
		s->silent |= bit;
		snprintf(s->addresses + used, sizeof(s->addresses) - used, " %s",
			 address_format(&member->address, address));
		return 0;
	}
	if (member->state == PAXOS_STATE_CONFIGURED)
		return 0;
	s->started = member->node;
	if (!s->has_identity || member->stranger || s->a->heard & bit)
		return 0;
	s->a->heard |= bit;
	if (member->prefix > s->a->goal)
		s->a->goal = member->prefix;
	return 0;
}

/* Returns true if the node has waited for the same thing for STEADY_MS. */
static bool __attribute__((format(printf, 2, 3))) waits(struct await *a, const char *format, ...)
{
	char what[WHAT_MAX];
	va_list args;

	va_start(args, format);
	vsnprintf(what, sizeof(what), format, args);
	va_end(args);
	if (strcmp(what, a->what)) {
		memcpy(a->what, what, sizeof(what));
		a->since = now_ms();
		a->said = false;
	}
	if (!a->said && now_ms() - a->since >= SAY_MS) {
		note(a->ctl, "waiting for %s", what);
		a->said = true;
	}
	return now_ms() - a->since >= STEADY_MS;
}

/*
 * The kernel checks again, under the group's lock, that each voter answers and has no other
 * identity. The identity names the voters' incarnations, so hosts that found the group at the same
 * time found the same one, and a later journal of any of them has no vote in it. P8
 */
static int await_found(struct await *a)
{
	if (!paxosnl_group_init(a->ctl->nl, a->name) ||
	    !waits(a, "the other hosts: %s", paxosnl_error(a->ctl->nl)))
		return GO_ON;
	return fail_kernel(a->ctl->nl, "cannot found group \"%s\"", a->name);
}

/* The node has no identity: the group is new, or the node's journal is. */
static int await_identity(struct await *a, const struct paxosnl_group *group,
			  const struct survey *s)
{
	const bool final = a->flags & AWAIT_REFUSE;

	if (s->started) {
		if (!waits(a, "node %u to admit this host", s->started) || !final)
			return GO_ON;
		fail("node %u has group \"%s\", but does not admit this host: see \"paxosctl group health %s\" there",
		     s->started, a->name, a->name);
		return EXIT_REFUSED;
	}
	if (s->silent && final && host_is_mistaken(a->ctl, a->name))
		return AWAIT_MISTAKEN;
	if (s->silent) {
		if (!waits(a, "an answer from%s", s->addresses) || !(a->flags & AWAIT_LEAVE))
			return GO_ON;
		note(a->ctl, "the group starts when the last host runs this command; if all have, check that UDP port %u is open, and repeat it",
		     group->local.port);
		return EXIT_DONE;
	}
	if (a->flags & AWAIT_FOUND)
		return await_found(a);
	if (!waits(a, "a host that has the group's log") || !final)
		return GO_ON;
	fail("group \"%s\" was founded before, and no host has its log: restore a backup, or run \"paxosctl cluster leave %s force\" on all hosts and create a new group",
	     a->name, a->name);
	return EXIT_REFUSED;
}

/* A node that replays old changes of the voters may be a learner, or removed, only for a while. */
static int await_learner(struct await *a, const struct paxosnl_group *group)
{
	const uint64_t now = now_ms();

	if (group_is_removed(a->ctl->nl, group)) {
		if (!waits(a, "the voters, which have removed this node"))
			return GO_ON;
		fail("this host was removed from group \"%s\": run \"paxosctl cluster leave %s\"",
		     a->name, a->name);
		return EXIT_REFUSED;
	}
	if (!(a->flags & AWAIT_PROMOTE))
		return waits(a, "the rest of the log") ? EXIT_DONE : GO_ON;
	if (a->ctl->nl->diverged && !(a->flags & AWAIT_WINNER)) {
		waits(a, "a winner among the diverged logs: follow \"Diverged logs\" in the manual");
		return GO_ON;
	}
	note(a->ctl, "waiting for the voters to accept node %u", group->node);
	return voters_change(a->ctl, a->name, group->node, PAXOS_ROLE_VOTER,
			     now < a->end ? (uint32_t)(a->end - now) : 0) ? : GO_ON;
}

static void await_snapshot(struct await *a, const struct paxosnl_group *group)
{
	struct trouble_report r;
	const bool fails = report_read_trouble(a->name, TROUBLE_FETCH, &r) && !r.ended;

	waits(a, "a snapshot, which the service fetches over TCP port %u%s%s", group->local.port,
	      fails ? "; " : "", fails ? r.text : "");
}

/*
 * A recovered group has one voter. A node that was empty at that time keeps the role of its old
 * configuration until the voters change, although it has no vote to get back. And a node that has
 * copied a snapshot during a divergence gets its vote back only on request. P21e
 */
static bool is_learner(const struct await *a, const struct paxosnl_group *group)
{
	return group->state == PAXOS_STATE_LEARNING ||
	       (a->flags & AWAIT_PROMOTE && group->state == PAXOS_STATE_NON_VOTING &&
		(group->voters == 1 || a->ctl->nl->diverged));
}

static int await_step(struct await *a)
{
	struct survey s = { .a = a };
	struct paxosnl_group group;
	uint64_t other_key;

	s.has_identity = !paxosnl_group_get(a->ctl->nl, a->name, &group) && group.has_identity;
	if (paxosnl_member_dump(a->ctl->nl, a->name, survey_member, &s) ||
	    paxosnl_group_get(a->ctl->nl, a->name, &group))
		return fail_kernel(a->ctl->nl, "group \"%s\"", a->name);
	if (group.state == PAXOS_STATE_FAILED)
		return group_wait(a->ctl, a->name, PAXOS_STATE_READING, &group);
	if (a->flags & AWAIT_TRY && group_cause(a->ctl->nl, &group) == PAXOS_CAUSE_JOURNAL_BAD)
		return AWAIT_OLD;
	other_key = group.key_missing & s.silent;
	if (other_key && !s.started &&
	    (group.state == PAXOS_STATE_CONFIGURED || group.state == PAXOS_STATE_STARTING))
		return waits(a, "node %d, which has another key", __builtin_ctzll(other_key) + 1) &&
		       a->flags & AWAIT_REFUSE ? AWAIT_OTHER_KEY : GO_ON;
	if (group.state == PAXOS_STATE_CONFIGURED)
		return await_identity(a, &group, &s);
	if (!s.has_identity)
		return GO_ON;
	if (group.needs_snapshot)
		await_snapshot(a, &group);
	else if (group.prefix < a->goal && group.state != PAXOS_STATE_STARTING)
		waits(a, "the log");
	else if (group.state == PAXOS_STATE_VOTING && !group.why)
		return a->flags & AWAIT_PROMOTE ? quorum_await_known(a->ctl, a->name, a->end) :
						  EXIT_DONE;
	else if (!is_learner(a, &group))
		waits(a, "its vote: %s", group.why ? : paxosnl_state_name(group.state));
	else if (!a->heard && s.silent && !group_is_removed(a->ctl->nl, &group))
		waits(a, "an answer from%s", s.addresses);
	else
		return await_learner(a, &group);
	progress_catch_up(a->ctl, a->name, group.node);
	return GO_ON;
}

int await_node(struct ctl *ctl, const char *name, unsigned int flags, uint32_t timeout)
{
	struct await a = { .ctl = ctl, .name = name, .flags = flags, .end = now_ms() + timeout };
	const struct timespec pause = { 0, 100000000 };
	int rc;

	while ((rc = await_step(&a)) == GO_ON) {
		if (now_ms() >= a.end) {
			fail("this host still waits for %s; the command may be repeated",
			     *a.what ? a.what : "its vote");
			return EXIT_UNKNOWN;
		}
		nanosleep(&pause, NULL);
	}
	return rc;
}

int cluster_await(struct ctl *ctl, const char *name, bool promote, uint32_t timeout)
{
	return await_node(ctl, name, promote ? AWAIT_PROMOTE : 0, timeout);
}
