// SPDX-License-Identifier: GPL-2.0
/* The waits for a quorum before and after a change of the voters. */
#include <poll.h>
#include <sys/param.h>

#include "config.h"
#include "peer/census.h"
#include "trial.h"
#include "trim/trim.h"
#include "util/progress.h"

#define AGAIN_MS	100

/*
 * Give @node itself the whole watch. Each voter of a busy group is late for a moment, which must
 * not make its removal a repair, and the kernel would refuse a learner that is far behind.
 */
static bool is_clear(const struct census *c, uint32_t node, bool votes)
{
	const uint64_t late = margin_late(&c->facts) & margin_nodes(&c->facts, VOTER_STUCK);

	return !margin_change_awaits(&c->facts, node, votes) && !(late & nodes_only(node));
}

/* Returns 0 or a negative errno. */
static int watch_voters(struct ctl *ctl, struct census *c, uint32_t node, bool votes)
{
	int rc = census_look(c);

	/* No member is confirmed yet, so this holds only if their answers do not matter. */
	if (rc || is_clear(c, node, votes))
		return rc;
	paxosnl_leader_ask(c->nl, c->name);
	census_ask_journals(c, c->facts.present.nodes | nodes_only(node));
	while (!(rc = census_look(c)) && !is_clear(c, node, votes) && !census_is_over(c)) {
		if (votes)
			progress_catch_up(ctl, c->name, node);
		poll(NULL, 0, CENSUS_PAUSE);
	}
	return rc;
}

static int refuse_change(const struct census *c, uint32_t late, uint32_t node, bool votes)
{
	char force[PAXOS_NAME_MAX + 80] = "";

	/* A demotion has no such option. */
	if (node && !votes)
		snprintf(force, sizeof(force),
			 "; \"paxosctl member del %s node %u force\" skips this check",
			 c->name, node);
	fail("cannot change \"%s\": the group would stop, because node %u %s: see \"paxosctl group health %s\" there, and repeat this%s",
	     c->name, late, census_explain(c, late - 1), c->name, force);
	return EXIT_REFUSED;
}

static int refuse_undecided(const struct census *c)
{
	fail("cannot change \"%s\": %s: see \"paxosctl cluster status %s\", and repeat this",
	     c->name, c->facts.led ? "a trial write was not decided in time" :
				     "there is no leader, which a change needs", c->name);
	return EXIT_REFUSED;
}

static int await_voters(struct ctl *ctl, struct trial *t, uint32_t node, bool votes, uint64_t end)
{
	uint32_t late, named = 0;
	uint64_t awaited;

	for (;;) {
		struct census c = { ctl->nl, t->name, .confirms = true };
		bool undecided;
		int rc;

		if (watch_voters(ctl, &c, node, votes))
			return fail_kernel(ctl->nl, "group \"%s\"", t->name);
		rc = margin_change_awaits(&c.facts, node, votes) ? EXIT_DONE :
		     trial_watch(t, &c, node, votes);
		awaited = margin_change_awaits(&c.facts, node, votes);
		if (rc || !awaited)
			return rc;
		undecided = c.trial == TRIAL_UNDECIDED;
		late = nodes_first(awaited & c.facts.up ? : awaited);
		if (now_ms() >= end || stop_asked())
			return undecided ? refuse_undecided(&c) :
					   refuse_change(&c, late, node, votes);
		if (undecided)
			continue;
		if (late != named)
			note(ctl, "waiting for node %u, which %s", late,
			     census_explain(&c, late - 1));
		named = late;
	}
}

/*
 * Wait until a change would not stop the group, see margin_change_awaits(). The voters get one
 * whole watch even after the time @end, and so does the trial write. Returns an exit code.
 */
int quorum_await_ready(struct ctl *ctl, const char *name, uint32_t node, bool votes, uint64_t end)
{
	struct trial t = { name };
	const int rc = await_voters(ctl, &t, node, votes, end);

	trial_end(&t);
	return rc;
}

/*
 * Does a quorum of the voters know the membership of @group? A command must wait for that, because
 * the operator may turn off a removed node as soon as the command ends. If too few voters knew the
 * change by then, they could still need the removed node for a quorum, and the group could stop.
 */
bool quorum_knows_voters(struct ctl *ctl, const char *name, const struct paxosnl_group *group)
{
	const uint32_t need = MAX(group->quorum_1, group->quorum_2);
	const uint64_t last = group_last_before_voters(group);
	uint64_t know = 0;
	struct survey sv;
	struct store st;
	uint32_t i;

	if (store_init(&st, ctl->nl, name) || survey_begin(&sv, &st))
		return false;
	if (group->role == PAXOS_ROLE_VOTER &&
	    (group->store != PAXOS_STORE_JOURNAL || group->saved >= last))
		know = nodes_only(group->node);
	for_each_index(i, sv.voters)
		know |= (uint64_t)(sv.member[i].saved >= last) << i;
	/* The voters soon send no HELLOs to a removed node, but their helpers answer it. */
	if (nodes_count(know) < need && group->role != PAXOS_ROLE_VOTER && !(sv.voters & sv.up))
		survey_ask(&sv, sv.voters & sv.listed & ~know);
	for_each_index(i, sv.answered)
		know |= (uint64_t)(sv.reply[i].has.prefix >= last) << i;
	return nodes_count(know) >= need;
}

/* A node that starts, and a batch file that adds the group, only configure this host. */
static bool follows_changes(struct ctl *ctl, const char *name, const struct paxosnl_group *group)
{
	return (group->state == PAXOS_STATE_VOTING || group->state == PAXOS_STATE_LEARNING) &&
	       group->membership && !json_object_get(ctl->added, name);
}

/*
 * A command has found its change in force at this node. An earlier run may have timed out, so wait
 * as that one did. Returns an exit code.
 */
int quorum_await_known(struct ctl *ctl, const char *name, uint64_t end)
{
	struct paxosnl_group group;

	while (!paxosnl_group_get(ctl->nl, name, &group)) {
		if (!follows_changes(ctl, name, &group) || quorum_knows_voters(ctl, name, &group))
			return EXIT_DONE;
		/* Only both quorums of the present voters can have decided a later instance. */
		if (group.prefix > group_last_before_voters(&group))
			return EXIT_DONE;
		if (now_ms() >= end) {
			fail("the last change of \"%s\" has not taken effect yet at a quorum of the voters, and may do so later: keep all hosts running, and see \"paxosctl group health %s\"",
			     name, name);
			return EXIT_UNKNOWN;
		}
		poll(NULL, 0, AGAIN_MS);
	}
	return fail_kernel(ctl->nl, "group \"%s\"", name);
}
