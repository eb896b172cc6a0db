// SPDX-License-Identifier: LGPL-2.1-or-later
/* Decides which voters can vote, how many may fail, and whether a change would stop the group. */
#include <sys/param.h>

#include "margin.h"

/* Get the group's decided prefix at the first and at the last look. */
static struct margin_log group_log(const struct margin_facts *f)
{
	struct margin_log group = { 0 };
	uint32_t i;

	for_each_index(i, f->up) {
		group.first = MAX(group.first, f->log[i].first);
		group.prefix = MAX(group.prefix, f->log[i].prefix);
	}
	return group;
}

static bool advances(struct margin_log log)
{
	return log.prefix > log.first;
}

static bool has_entry_after(const struct margin_facts *f, uint64_t instance)
{
	uint32_t i;

	for_each_index(i, f->up)
		if (f->log[i].trim <= instance && instance < f->log[i].prefix)
			return true;
	return false;
}

/* Get the nodes that still lack what was decided at the first look. */
uint64_t margin_late(const struct margin_facts *f)
{
	const uint64_t goal = group_log(f).first;
	uint64_t late = 0;
	uint32_t i;

	for_each_index(i, f->up)
		late |= (uint64_t)(f->log[i].prefix < goal) << i;
	return late;
}

static enum voter_state state_of_late(const struct margin_facts *f, uint32_t i)
{
	const struct margin_log group = group_log(f), own = f->log[i];
	const bool in_window = group.prefix - own.prefix < f->window;
	const bool group_stands = !advances(group) && (f->undecided || !f->led);

	if (f->glance && in_window && !has_entry_after(f, own.prefix))
		return VOTER_NEEDS_SNAPSHOT;
	if (f->glance)
		return in_window ? VOTER_READY : VOTER_BEHIND;
	if (advances(own))
		return in_window ? VOTER_CATCHES_UP : VOTER_BEHIND;
	if (!in_window || has_entry_after(f, own.prefix))
		return VOTER_STUCK;
	/* No HELLO tells of a full log, but the group stands if it needs such a voter. */
	return f->full >> i & 1 || group_stands ? VOTER_STUCK : VOTER_NEEDS_SNAPSHOT;
}

/* For a learner, this is the state that it would have as a voter. */
enum voter_state margin_state(const struct margin_facts *f, uint32_t i)
{
	const uint64_t node = 1ull << i;

	if (!(f->up & node))
		return VOTER_SILENT;
	if (f->no_journal & node)
		return VOTER_NO_JOURNAL;
	if (f->no_vote & node)
		return VOTER_NO_VOTE;
	if (f->unconfirmed & node)
		return VOTER_UNCONFIRMED;
	if (f->bad_disk & node)
		return VOTER_BAD_DISK;
	if (margin_late(f) & node)
		return state_of_late(f, i);
	return f->full & node ? VOTER_FILLS_UP : VOTER_READY;
}

/* Get the nodes that are up, and whose state is @worst or better. */
uint64_t margin_nodes(const struct margin_facts *f, enum voter_state worst)
{
	uint64_t nodes = 0;
	uint32_t i;

	for_each_index(i, f->up)
		nodes |= (uint64_t)(margin_state(f, i) <= worst) << i;
	return nodes;
}

/* An election needs quorum 1, and a decision needs quorum 2. */
uint32_t margin_quorum(const struct margin_voters *voters)
{
	return MAX(voters->quorum_1, voters->quorum_2);
}

static bool has_quorum(const struct margin_voters *voters, uint64_t nodes)
{
	return nodes_count(voters->nodes & nodes) >= margin_quorum(voters);
}

static uint64_t possible_leaders(const struct margin_facts *f)
{
	return margin_nodes(f, VOTER_READY) & ~f->no_candidate;
}

/* A group that decides values has quorum 2, however late its voters look. */
static uint32_t proven_voters(const struct margin_facts *f)
{
	const uint32_t up = nodes_count(f->present.nodes & margin_nodes(f, VOTER_BAD_DISK));
	const uint32_t following = nodes_count(f->present.nodes & margin_nodes(f, VOTER_BEHIND));
	/* It does not wait for the rest of quorum 1, which would catch up for an election. */
	const uint32_t electors = MIN(following, f->present.quorum_1);

	return advances(group_log(f)) ? MAX(MIN(up, f->present.quorum_2), electors) : 0;
}

static struct margin count_voters(const struct margin_facts *f, const struct margin_voters *voters,
				  uint32_t proven)
{
	const uint32_t voting = nodes_count(voters->nodes & margin_nodes(f, VOTER_NEEDS_SNAPSHOT));
	const uint32_t lasting = nodes_count(voters->nodes & margin_nodes(f, VOTER_CATCHES_UP));
	const uint32_t leaders = nodes_count(voters->nodes & possible_leaders(f));
	struct margin m = {
		.voters = nodes_count(voters->nodes),
		.voting = MAX(voting, proven),
		.quorum = margin_quorum(voters),
	};

	if (m.voting < m.quorum)
		m.may_fail = (int)m.voting - (int)m.quorum;
	else if (lasting > m.quorum && leaders)
		m.may_fail = (int)MIN(lasting - m.quorum, leaders - 1);
	return m;
}

struct margin margin_count(const struct margin_facts *f)
{
	const struct margin present = count_voters(f, &f->present, proven_voters(f));
	const struct margin pending = f->pending.nodes ? count_voters(f, &f->pending, 0) : present;

	return pending.may_fail < present.may_fail ? pending : present;
}

static bool goes_on_with(const struct margin_facts *f, const struct margin_voters *voters,
			 uint64_t nodes)
{
	return has_quorum(voters, nodes & margin_nodes(f, VOTER_CATCHES_UP)) &&
	       voters->nodes & nodes & possible_leaders(f);
}

/* Does the group go on if just these @nodes stop? */
bool margin_spares(const struct margin_facts *f, uint64_t nodes)
{
	return goes_on_with(f, &f->present, ~nodes) &&
	       (!f->pending.nodes || goes_on_with(f, &f->pending, ~nodes));
}

static uint32_t majority_of(uint64_t nodes)
{
	return nodes_count(nodes) / 2 + 1;
}

/* As in the kernel, the quorums follow the majority if both are equal to it. */
struct margin_voters margin_voters_after(const struct margin_voters *now, uint32_t node, bool votes)
{
	struct margin_voters next = *now;

	next.nodes = votes ? now->nodes | nodes_only(node) : now->nodes & ~nodes_only(node);
	if (now->quorum_1 == now->quorum_2 && now->quorum_2 == majority_of(now->nodes)) {
		next.quorum_1 = majority_of(next.nodes);
		next.quorum_2 = next.quorum_1;
	}
	return next;
}

/* Taking the vote of a late or dead voter is a repair, unless the group depends on that vote. */
static bool is_repair(const struct margin_facts *f, const struct margin_voters *next, uint32_t node)
{
	const enum voter_state state = margin_state(f, node - 1);

	if (state == VOTER_READY || state == VOTER_FILLS_UP || state == VOTER_UNCONFIRMED)
		return false;
	if (state >= VOTER_NO_VOTE)
		return true;
	/* A voter that needs a snapshot cannot take the place of one that follows the log. */
	if (advances(f->log[node - 1]))
		return has_quorum(next, margin_nodes(f, VOTER_CATCHES_UP));
	return has_quorum(next, margin_nodes(f, VOTER_NEEDS_SNAPSHOT));
}

/*
 * Get the voters for which a change must wait, 0 = it may be submitted. Afterwards @node is a voter
 * if @votes. With @node 0, only an option changes.
 *
 * A node votes in the new membership only when it has the whole log of the old one, so it is not
 * enough to be within the window. P23
 */
uint64_t margin_change_awaits(const struct margin_facts *f, uint32_t node, bool votes)
{
	const struct margin_voters next = margin_voters_after(&f->present, node, votes);
	const uint64_t up = margin_nodes(f, VOTER_UNCONFIRMED);
	const bool removes = node && !votes;
	uint64_t ready = up & ~f->unconfirmed & ~margin_late(f);

	/* A returning vote takes nothing away, and the kernel refuses if too few voters are up. */
	if (node && (next.nodes == f->present.nodes || !has_quorum(&next, up)))
		return 0;
	if (!node && !f->led)
		return 0;
	if (removes && is_repair(f, &next, node))
		return 0;
	/* A further voter is the way out for a group that depends on a bad disk. */
	if (removes || has_quorum(&f->present, up & ~f->bad_disk))
		ready &= ~f->bad_disk;
	/* Some disks refuse only writes. A log that fills up may have no room for the trial. */
	if (removes)
		ready &= ~f->unsaved | f->full;
	/* A log that fills up cannot take the place of one that is trimmed. */
	if (removes && !(f->full & nodes_only(node)))
		ready &= ~f->full;
	return has_quorum(&next, ready) ? 0 : next.nodes & ~ready;
}

/* Among equal logs, the journal that has lost least has the latest votes. */
static uint32_t longest_log(const struct margin_facts *f, uint64_t nodes)
{
	uint64_t longest = 0, prefix = 0, with_votes;
	uint32_t i;

	for_each_index(i, nodes)
		prefix = MAX(prefix, f->log[i].prefix);
	for_each_index(i, nodes)
		longest |= (uint64_t)(f->log[i].prefix == prefix) << i;
	with_votes = longest & f->present.nodes & ~f->lost;
	return nodes_first(with_votes & ~f->rolled_back ? : with_votes ? : longest);
}

/* A recovery may lose values, so only the losses that are known can call for one. P8 */
struct recovery margin_recovery(const struct margin_facts *f)
{
	const uint64_t lost = f->present.nodes & (f->lost | f->rolled_back);
	const uint64_t usable = f->up & (~f->no_journal | f->rolled_back);

	return (struct recovery){
		.lost = f->led || has_quorum(&f->present, ~lost) ? 0 : lost,
		.mend_first = f->present.nodes & ~usable & ~lost,
		.node = longest_log(f, usable),
	};
}
