// SPDX-License-Identifier: GPL-2.0
/* Decides whether a node may use another device, or give up its journal. */
#include <string.h>
#include <sys/param.h>

#include "policy/margin.h"
#include "verdict.h"

static bool has_incarnation(const struct journal_facts *f, const struct device_stamp *stamp)
{
	return !memcmp(f->incarnation, stamp->incarnation, sizeof(f->incarnation));
}

/* Has @f had more writes than the device on trial when that was adopted, and no start since? */
static bool is_ahead_of_trial(const struct journal_facts *f, const struct device_stamp *stamp)
{
	return stamp->trial && f->boot == stamp->boot && f->batches > stamp->trial;
}

/*
 * May the device @named replace the one at the stored path? The stamp shows only whether @named has
 * seen the node's last start. A copy that was made after that start is accepted here. If it lacks
 * later writes, the members detect that when the node starts, and the node does not vote. P33b
 */
enum adoption verdict_adoption(const struct device_stamp *stamp, const struct journal_facts *named,
			       const struct journal_facts *stored)
{
	const bool is_original = journal_is_of(stored, named->id, named->node);
	const bool may_be_second = (is_original && !stored->old) ||
				   stored->content == CONTENT_UNREAD ||
				   (stored->content == CONTENT_DAMAGED &&
				    !journal_is_foreign(stored, named->id, named->node));

	if (stored->device && stored->rdev == named->rdev && is_original)
		return ADOPT_YES;
	if (may_be_second && !is_ahead_of_trial(named, stamp))
		return ADOPT_SECOND;
	if (!stamp->known)
		return ADOPT_UNSTAMPED;
	if (named->boot && !has_incarnation(named, stamp))
		return ADOPT_GIVEN_UP;
	if (named->old || named->broken)
		return ADOPT_OUTDATED;
	if (named->boot >= stamp->boot)
		return ADOPT_YES;
	/* The start of an old copy at the stored path has renewed the stamp. */
	return is_original ? ADOPT_UNSTAMPED : ADOPT_OUTDATED;
}

/*
 * Get the stamp of a device that is adopted on trial. The stamp records how many batches the device
 * had at its adoption, so that a more recent copy can still replace it. Each start adds batches. So
 * if the device has been started since and is renamed again, it keeps its first stamp.
 */
struct device_stamp verdict_trial(const struct device_stamp *stamp,
				  const struct journal_facts *named)
{
	struct device_stamp trial = { .known = true, .boot = named->boot, .trial = named->batches };

	if (stamp->trial && has_incarnation(named, stamp) && named->boot > stamp->boot)
		return *stamp;
	memcpy(trial.incarnation, named->incarnation, sizeof(trial.incarnation));
	return trial;
}

/* Damaged superblocks name no owner, but show that the device has held a journal. */
bool verdict_may_overwrite(const struct journal_facts *f, uint32_t id, uint32_t node)
{
	if (journal_is_foreign(f, id, node))
		return false;
	return f->content == CONTENT_BLANK || f->content == CONTENT_DAMAGED ||
	       f->content == CONTENT_JOURNAL;
}

struct others others_of(const struct stored *s, enum requirement need, uint32_t winner)
{
	const struct paxosnl_group *g = &s->spec.group;
	struct others o = { .need = need, .self = g->node, .winner = winner };
	uint32_t i, majority;

	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (s->member[i].node && s->member[i].role == PAXOS_ROLE_VOTER)
			o.voters |= 1ull << i;
	majority = (nodes_count(o.voters) + (g->role != PAXOS_ROLE_LEARNER)) / 2 + 1;
	o.quorum = MAX(g->quorum_1 ? : majority, g->quorum_2 ? : majority);
	return o;
}

/* Each release sends these facts. A node that must not use its journal is not voting. */
void others_add_hello(struct others *o, const struct paxosnl_member *member, bool has_journal)
{
	const uint64_t node = nodes_only(member->node);

	if (member_is_silent(member))
		return;
	o->answered |= node;
	if (member->state != PAXOS_STATE_VOTING || !has_journal)
		o->unfit |= node;
	if (!member->follows && !member->stranger)
		o->leaderless |= node;
}

static bool is_one_of(const char *id, const char * const *ids)
{
	while (*ids && strcmp(*ids, id))
		ids++;
	return *ids;
}

/* Add what no HELLO tells. The ids are those of health/finding.c, which no release changes. */
void others_add_status(struct others *o, uint32_t node, const struct status *s)
{
	static const char * const unfit[] = {
		"journal-bad", "journal-failed", "journal-gone", "not-mounted", "disk-hangs",
		"disk-fails", "needs-snapshot", "superseded", "removed", "unreadable", NULL
	};
	static const char * const leaderless[] = {
		"no-leader", "leader-lost", "majority-lost", NULL
	};
	static const char * const blames[] = {
		"voter-silent", "voter-disk", "voter-no-vote", "voter-behind", "other-key",
		"old-release", NULL
	};
	static const char * const other_log[] = { "log-diverged", "stranger", NULL };
	/* A loser that still runs would name the winner's side. */
	const bool names_rivals = !o->winner || node == o->winner;
	const struct status_finding *f;

	if (s->omitted)
		o->unfit |= nodes_only(node);
	for (f = s->finding; f < s->finding + s->count; f++) {
		const uint64_t named = f->node <= PAXOS_NODE_MAX ? nodes_only(f->node) : 0;

		if (!f->fault)
			continue;
		if (is_one_of(f->id, unfit))
			o->unfit |= nodes_only(node);
		else if (is_one_of(f->id, leaderless))
			o->leaderless |= nodes_only(node);
		else if (is_one_of(f->id, blames))
			o->blamed |= named;
		else if (!strcmp(f->id, "changing"))
			o->changing |= nodes_only(node);
		if (!strcmp(f->id, "log-diverged"))
			o->marked |= nodes_only(node);
		if (!is_one_of(f->id, other_log))
			continue;
		/* A winner without the mark does not name its rivals. */
		if (names_rivals)
			o->rivals |= named & ~nodes_only(o->self);
		else if (f->node == o->winner)
			o->rivals |= nodes_only(node);
	}
}

static uint64_t working(const struct others *o)
{
	return o->answered & ~o->unfit & ~o->leaderless;
}

/* Name one of the @nodes that does not work, and the most telling cause. */
static struct objection object_to(const struct others *o, uint64_t nodes)
{
	if (nodes & ~o->answered)
		return (struct objection){ DOUBT_SILENT, nodes_first(nodes & ~o->answered) };
	if (nodes & o->unfit)
		return (struct objection){ DOUBT_UNFIT, nodes_first(nodes & o->unfit) };
	if (nodes & o->leaderless)
		return (struct objection){ DOUBT_LEADERLESS, nodes_first(nodes & o->leaderless) };
	return (struct objection){ DOUBT_NONE };
}

static bool has_quorum(const struct others *o)
{
	return nodes_count(o->voters & working(o)) >= o->quorum;
}

/*
 * After a recovery, the group has other voters than this host's configuration lists, so they cannot
 * be counted here. But a member that works, and reports no voter as down, proves that they are a
 * quorum. A member that still has this node as a voter reports it as down, and so proves nothing.
 */
static bool has_any_quorum(const struct others *o)
{
	return has_quorum(o) || (working(o) && !o->blamed);
}

/* A new journal copies whichever member it asks, so no other log may be up. */
static struct objection judge_winner(const struct others *o)
{
	const uint64_t winner = nodes_only(o->winner);

	if (!(o->answered & winner))
		return object_to(o, winner);
	if (o->rivals)
		return (struct objection){ DOUBT_RIVAL, nodes_first(o->rivals) };
	if (!(working(o) & winner) || !has_any_quorum(o))
		return (struct objection){ DOUBT_TOO_FEW };
	return (struct objection){ DOUBT_NONE };
}

/*
 * A leader proves a quorum even if this host's list of voters is outdated. With NEED_ALL, two hosts
 * whose journals do not work each see the other, so neither goes on.
 */
struct objection verdict_others(const struct others *o)
{
	const uint64_t members = ~nodes_only(o->self);
	struct objection fault = object_to(o, o->voters);

	if (o->need == NEED_WINNER)
		return judge_winner(o);
	if (o->marked)
		return (struct objection){ DOUBT_MARKED, nodes_first(o->marked) };
	if (o->rivals)
		return (struct objection){ DOUBT_RIVAL, nodes_first(o->rivals) };
	if (o->need == NEED_ANY_QUORUM ? !has_any_quorum(o) : !has_quorum(o))
		return fault.doubt ? fault : (struct objection){ DOUBT_TOO_FEW };
	if (o->changing)
		return (struct objection){ DOUBT_CHANGING, nodes_first(o->changing) };
	if (o->need != NEED_ALL)
		return (struct objection){ DOUBT_NONE };
	if (!fault.doubt && o->blamed & members)
		fault = (struct objection){ DOUBT_UNFIT, nodes_first(o->blamed & members) };
	return fault;
}
