// SPDX-License-Identifier: GPL-2.0
/* When a node may use another device, and when it may give up its journal. */
#include "cluster/verdict.h"
#include "policy/margin.h"
#include "tap.h"

#define N(node)	nodes_only(node)
#define ID	77
#define SELF	1

static const struct device_stamp stamp = { true, { 9 }, 5 };
static const struct journal_facts missing = { CONTENT_MISSING };
static const struct journal_facts original = { CONTENT_JOURNAL, true, 800, ID, SELF, 5, { 9 } };

static void last_used_journal_is_adopted_unless_the_stored_path_may_have_it(void)
{
	struct journal_facts stored = { CONTENT_OTHER, true, 801 };

	check(verdict_adoption(&stamp, &original, &missing) == ADOPT_YES);
	check(verdict_adoption(&stamp, &original, &stored) == ADOPT_YES);
	stored.content = CONTENT_UNREAD;
	check(verdict_adoption(&stamp, &original, &stored) == ADOPT_SECOND);
	stored.content = CONTENT_DAMAGED;
	check(verdict_adoption(&stamp, &original, &stored) == ADOPT_SECOND);
	stored = original;
	stored.rdev++;
	check(verdict_adoption(&stamp, &original, &stored) == ADOPT_SECOND);
	stored.id++;
	check(verdict_adoption(&stamp, &original, &stored) == ADOPT_YES);
}

static void without_a_stamp_only_the_same_device_is_adopted(void)
{
	const struct device_stamp none = { .known = false };

	check(verdict_adoption(&none, &original, &missing) == ADOPT_UNSTAMPED);
	check(verdict_adoption(&none, &original, &original) == ADOPT_YES);
}

static void copy_and_given_up_journal_are_refused(void)
{
	struct journal_facts named = original;

	named.boot--;
	check(verdict_adoption(&stamp, &named, &missing) == ADOPT_OUTDATED);
	named.boot += 2;
	check(verdict_adoption(&stamp, &named, &missing) == ADOPT_YES);
	named.old = true;
	check(verdict_adoption(&stamp, &named, &missing) == ADOPT_OUTDATED);
	named.old = false;
	named.incarnation[15] = 1;
	check(verdict_adoption(&stamp, &named, &missing) == ADOPT_GIVEN_UP);
}

static void damaged_journal_is_not_adopted(void)
{
	struct journal_facts named = original;

	named.broken = true;
	check(verdict_adoption(&stamp, &named, &missing) == ADOPT_OUTDATED);
}

static void old_copy_at_the_stored_path_is_not_the_original(void)
{
	struct journal_facts named = original, stored = original;

	stored.rdev++;
	stored.old = true;
	check(verdict_adoption(&stamp, &named, &stored) == ADOPT_YES);
	named.boot--;
	check(verdict_adoption(&stamp, &named, &stored) == ADOPT_UNSTAMPED);
}

static void device_on_trial_yields_only_to_one_with_later_writes(void)
{
	struct journal_facts copy = original, named = original;
	struct device_stamp trial;

	copy.rdev++;
	copy.batches = 10;
	trial = verdict_trial(&stamp, &copy);
	copy.boot++;
	copy.batches = 20;
	/* The copy gets yet another name. */
	trial = verdict_trial(&trial, &copy);
	named.batches = 10;
	check(verdict_adoption(&trial, &named, &copy) == ADOPT_SECOND);
	named.batches = 11;
	check(verdict_adoption(&trial, &named, &copy) == ADOPT_YES);
	check(verdict_adoption(&trial, &named, &missing) == ADOPT_YES);
	check(verdict_adoption(&stamp, &named, &copy) == ADOPT_SECOND);
	trial = verdict_trial(&trial, &named);
	check(verdict_adoption(&trial, &copy, &named) == ADOPT_SECOND);
}

static void short_journal_keeps_its_owner(void)
{
	struct journal_facts f = { CONTENT_DAMAGED, true, 801, ID, SELF };

	check(verdict_may_overwrite(&f, ID, SELF));
	check(verdict_adoption(&stamp, &original, &f) == ADOPT_SECOND);
	f.node++;
	check(!verdict_may_overwrite(&f, ID, SELF));
	check(verdict_adoption(&stamp, &original, &f) == ADOPT_YES);
}

static void only_own_journal_may_be_overwritten(void)
{
	struct journal_facts f = { CONTENT_MISSING };

	for (; f.content <= CONTENT_JOURNAL; f.content++)
		check(verdict_may_overwrite(&f, ID, SELF) ==
		      (f.content == CONTENT_BLANK || f.content == CONTENT_DAMAGED ||
		       f.content == CONTENT_JOURNAL));
	check(verdict_may_overwrite(&original, ID, SELF));
	check(!verdict_may_overwrite(&original, ID, SELF + 1));
	check(!verdict_may_overwrite(&original, ID + 1, SELF));
}

static struct paxosnl_member voting(uint32_t node)
{
	return (struct paxosnl_member){
		.node = node, .role = PAXOS_ROLE_VOTER, .state = PAXOS_STATE_VOTING,
		.has_state = true, .has_heard = true, .follows = 1,
	};
}

/* The other voters in @up vote and have a leader. */
static struct others group_of(uint32_t voters, uint32_t self, uint64_t up, enum requirement need)
{
	static struct stored s;
	struct others o;
	uint32_t i;

	stored_init(&s, "g");
	s.spec.group.node = self;
	for_each_index(i, ((1ull << voters) - 1) & ~N(self))
		s.member[i] = voting(i + 1);
	o = others_of(&s, need, need == NEED_WINNER ? 2 : 0);
	for_each_index(i, up & o.voters)
		others_add_hello(&o, &s.member[i], true);
	return o;
}

static void tell(struct others *o, uint32_t from, const char *id, uint32_t about)
{
	struct status s = { .count = 1, .finding[0] = { true, about } };

	snprintf(s.finding->id, sizeof(s.finding->id), "%s", id);
	others_add_status(o, from, &s);
}

static bool objects(const struct others *o, enum doubt_kind doubt, uint32_t node)
{
	const struct objection objection = verdict_others(o);

	return objection.doubt == doubt && objection.node == node;
}

static void switch_needs_a_quorum_that_answers(void)
{
	uint32_t voters;
	struct others o;
	uint64_t up;

	for (voters = 1; voters <= 7; voters++) {
		for (up = 0; up < 1ull << voters; up += N(2)) {
			o = group_of(voters, SELF, up, NEED_QUORUM);
			check(!verdict_others(&o).doubt == (2 * nodes_count(up) > voters));
		}
	}
}

static void larger_quorum_counts(void)
{
	static struct stored s = { .spec.group = { .node = SELF, .quorum_1 = 3, .quorum_2 = 1 } };

	s.member[1] = voting(2);
	s.member[2] = voting(3);
	s.member[3] = (struct paxosnl_member){ .node = 4, .role = PAXOS_ROLE_LEARNER };
	check(others_of(&s, NEED_QUORUM, 0).quorum == 3);
	check(others_of(&s, NEED_QUORUM, 0).voters == (N(2) | N(3)));
}

static void voter_without_vote_journal_or_leader_does_not_count(void)
{
	const struct others start = group_of(3, SELF, N(2), NEED_QUORUM);
	struct paxosnl_member m = voting(3);
	struct others o = start;

	others_add_hello(&o, &m, false);
	check(objects(&o, DOUBT_UNFIT, 3));
	o = start;
	m.follows = 0;
	others_add_hello(&o, &m, true);
	check(objects(&o, DOUBT_LEADERLESS, 3));
	m.state = PAXOS_STATE_NON_VOTING;
	others_add_hello(&o, &m, true);
	check(objects(&o, DOUBT_UNFIT, 3));
	o = start;
	m = voting(3);
	m.heard = SILENT_MS + 1;
	others_add_hello(&o, &m, true);
	check(objects(&o, DOUBT_SILENT, 3));
}

static void findings_of_a_voter_count(void)
{
	static const struct {
		const char *id;
		uint32_t about;
		struct objection objection;
	} cases[] = {
		{ "disk-fails", 0, { DOUBT_UNFIT, 2 } },
		{ "journal-gone", 0, { DOUBT_UNFIT, 2 } },
		{ "leader-lost", 3, { DOUBT_LEADERLESS, 2 } },
		{ "changing", 0, { DOUBT_CHANGING, 2 } },
		{ "log-diverged", 0, { DOUBT_MARKED, 2 } },
		{ "stranger", 3, { DOUBT_RIVAL, 3 } },
		/* This host does not know that node 4 has become a voter. */
		{ "voter-silent", 4, { DOUBT_UNFIT, 4 } },
		{ "voter-silent", SELF },
		{ "voter-disk", SELF },
		{ "voter-disk", UINT32_MAX },
		{ "kv-down" },
	};
	struct others o;
	size_t i;

	for (i = 0; i < ARRAY_SIZE(cases); i++) {
		o = group_of(3, SELF, UINT64_MAX, NEED_ALL);
		tell(&o, 2, cases[i].id, cases[i].about);
		check(objects(&o, cases[i].objection.doubt, cases[i].objection.node));
	}
}

static void only_a_single_damaged_host_acts(void)
{
	uint32_t voters, i, acting;
	struct others o;
	uint64_t damaged;

	for (voters = 3; voters <= 7; voters++) {
		for (damaged = 1; damaged < 1ull << voters; damaged++) {
			acting = 0;
			for_each_index(i, damaged) {
				o = group_of(voters, i + 1, ~damaged, NEED_ALL);
				acting += !verdict_others(&o).doubt;
			}
			check(acting == (nodes_count(damaged) == 1));
		}
	}
}

static void winner_needs_a_quorum_and_no_running_loser(void)
{
	struct others o = group_of(5, SELF, N(2) | N(3) | N(4), NEED_WINNER);

	tell(&o, 2, "log-diverged", 0);
	tell(&o, 2, "voter-silent", 5);
	check(objects(&o, DOUBT_NONE, 0));
	tell(&o, 4, "journal-bad", 0);
	check(objects(&o, DOUBT_TOO_FEW, 0));
	tell(&o, 4, "log-diverged", 5);
	tell(&o, 2, "log-diverged", SELF);
	check(objects(&o, DOUBT_TOO_FEW, 0));
	tell(&o, 2, "log-diverged", 4);
	check(objects(&o, DOUBT_RIVAL, 4));
	o = group_of(5, SELF, N(3) | N(4) | N(5), NEED_WINNER);
	check(objects(&o, DOUBT_SILENT, 2));
}

static void loser_that_names_a_silent_winner_is_a_rival(void)
{
	const struct others start = group_of(3, SELF, N(2) | N(3), NEED_WINNER);
	struct others o = start;

	check(objects(&o, DOUBT_NONE, 0));
	tell(&o, 3, "log-diverged", 2);
	check(objects(&o, DOUBT_RIVAL, 3));
	o = start;
	tell(&o, 3, "stranger", 2);
	check(objects(&o, DOUBT_RIVAL, 3));
}

static void recovered_winner_is_a_quorum_alone(void)
{
	struct others o = group_of(3, SELF, N(2), NEED_WINNER);

	check(objects(&o, DOUBT_NONE, 0));
	tell(&o, 2, "voter-no-vote", SELF);
	check(objects(&o, DOUBT_TOO_FEW, 0));
}

static void invited_node_needs_a_member_that_misses_no_voter(void)
{
	struct others o = group_of(3, SELF, N(2), NEED_QUORUM);

	check(objects(&o, DOUBT_SILENT, 3));
	o.need = NEED_ANY_QUORUM;
	check(objects(&o, DOUBT_NONE, 0));
	tell(&o, 2, "voter-no-vote", SELF);
	check(objects(&o, DOUBT_SILENT, 3));
	o = group_of(3, SELF, 0, NEED_ANY_QUORUM);
	check(objects(&o, DOUBT_SILENT, 2));
}

int main(void)
{
	run(last_used_journal_is_adopted_unless_the_stored_path_may_have_it);
	run(without_a_stamp_only_the_same_device_is_adopted);
	run(copy_and_given_up_journal_are_refused);
	run(damaged_journal_is_not_adopted);
	run(old_copy_at_the_stored_path_is_not_the_original);
	run(device_on_trial_yields_only_to_one_with_later_writes);
	run(short_journal_keeps_its_owner);
	run(only_own_journal_may_be_overwritten);
	run(switch_needs_a_quorum_that_answers);
	run(larger_quorum_counts);
	run(voter_without_vote_journal_or_leader_does_not_count);
	run(findings_of_a_voter_count);
	run(only_a_single_damaged_host_acts);
	run(winner_needs_a_quorum_and_no_running_loser);
	run(loser_that_names_a_silent_winner_is_a_rival);
	run(recovered_winner_is_a_quorum_alone);
	run(invited_node_needs_a_member_that_misses_no_voter);
	return finish();
}
