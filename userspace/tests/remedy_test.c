// SPDX-License-Identifier: GPL-2.0
/* No remedy of "group health" names a command that the state of the group would make fail. */
#include <string.h>

#include "health/check.h"
#include "health/health.h"
#include "peer/status.h"
#include "tap.h"

#define N(node)	nodes_only(node)

static const char * const changes[] = { "cluster remove", "member del", "member replace", NULL };
static const char * const renewals[] = { "join g replace", "Replace a ", NULL };
static struct health h;

/* This is node 1 of an idle group that works. */
static struct margin_facts *begin(uint32_t voters)
{
	const uint64_t all = (1ull << voters) - 1;
	const struct paxosnl_group group = {
		.node = 1, .has_identity = true, .voters = voters, .prefix = 10,
		.trim_policy = PAXOS_TRIM_AUTO,
	};
	struct margin_facts *f = &h.watch.census.facts;
	uint32_t i;

	h = (struct health){ .name = "g", .stored = true, .st.group = group };
	h.facts.remedy.new_journal = true;
	h.watch = (struct watch){ .led = true, .census.group = group };
	*f = (struct margin_facts){
		.present = { all, voters / 2 + 1, voters / 2 + 1 },
		.window = 1024, .led = true, .up = all,
	};
	for_each_index(i, all)
		f->log[i] = (struct margin_log){ 10, 10 };
	return f;
}

static void silence(uint32_t node)
{
	h.watch.census.facts.up &= ~N(node);
	found_fault(&h, IS_VOTER_SILENT, node, "silent");
}

static void lose_leader(void)
{
	h.watch.led = false;
	h.watch.census.facts.led = false;
}

static void lose_quorum(void)
{
	begin(3);
	silence(2);
	silence(3);
	lose_leader();
}

static bool says(enum finding_kind kind, const char *words)
{
	char text[ERROR_MAX];

	if (!finding_remedy(&h, &(struct finding){ kind, true, 3 }, text))
		return false;
	check(strlen(text) < sizeof(text) - 1);
	return strstr(text, words);
}

static bool says_any(enum finding_kind kind, const char * const *words)
{
	while (*words && !says(kind, *words))
		words++;
	return *words;
}

/* This looks at each kind, of a stored group and of another one. */
static bool some_remedy_says(const char * const *words)
{
	enum finding_kind kind;
	bool found = false;

	for (kind = 0; kind < KINDS; kind++) {
		h.stored = false;
		found |= says_any(kind, words);
		h.stored = true;
		found |= says_any(kind, words);
	}
	return found;
}

static void outdated_voter_needs_an_upgrade_and_no_recovery(void)
{
	lose_quorum();
	check(says(IS_VOTER_SILENT, "recover"));
	h.outdated = N(3);
	check(!says(IS_VOTER_SILENT, "recover"));
	check(says(IS_OLD_RELEASE, "upgrade node 3 to release 0.8 or later"));
	check(health_blames_member(kind_id(IS_OLD_RELEASE)));
}

static void group_that_works_may_remove_a_silent_voter(void)
{
	begin(3);
	silence(3);
	check(says(IS_VOTER_SILENT, "cluster remove g HOST") && !says(IS_VOTER_SILENT, "recover"));
	check(says(IS_NO_VOTE, "member replace"));
}

static void no_change_is_advised_that_cannot_take_effect(void)
{
	lose_quorum();
	check(!some_remedy_says(changes));
	begin(3);
	lose_leader();
	check(!some_remedy_says(changes));
	begin(3);
	h.st.group.next_membership = 11;
	check(!some_remedy_says(changes));
	begin(3)->full = N(2);
	silence(3);
	check(!some_remedy_says(changes));
	begin(3);
	found_fault(&h, IS_REMOVED, 0, "removed");
	check(!some_remedy_says(changes));
	begin(3);
	found_fault(&h, IS_DIVERGED, 0, "diverged");
	check(!some_remedy_says(changes));
}

static void recovery_comes_second_and_with_its_condition(void)
{
	lose_quorum();
	check(says(IS_NO_LEADER, "bring the silent voters back"));
	check(says(IS_VOTER_SILENT, "restore the quorum first: boot the host"));
	check(says(IS_VOTER_SILENT,
		   "are destroyed, and never for a partition, use \"paxosctl group recover g\""));
	h.stored = false;
	check(says(IS_VOTER_SILENT, "restore the quorum first: start"));
	check(says(IS_VOTER_SILENT, "never for a partition"));
}

static void recovery_is_not_named_where_it_is_wrong_or_refused(void)
{
	lose_quorum();
	h.unreached = N(2);
	check(!says(IS_VOTER_SILENT, "recover"));
	lose_quorum();
	h.st.group.key_missing = N(2);
	check(!says(IS_VOTER_SILENT, "recover"));
	lose_quorum();
	found_fault(&h, IS_REMOVED, 0, "removed");
	check(!says(IS_VOTER_SILENT, "recover"));
	lose_quorum();
	h.watch.census.group.has_identity = false;
	check(!says(IS_VOTER_SILENT, "recover"));
	lose_quorum();
	h.watch.census.facts.no_journal = N(1);
	check(!says(IS_VOTER_SILENT, "recover"));
	begin(3);
	silence(3);
	lose_leader();
	check(!says(IS_VOTER_SILENT, "recover"));
}

static void journal_is_replaced_only_beside_working_voters(void)
{
	static const enum finding_kind kinds[] = {
		IS_JOURNAL_BAD, IS_JOURNAL_FAILED, IS_JOURNAL_GONE, IS_DISK_FAILS, IS_NOT_MOUNTED,
		IS_STATE_OLD,
	};
	size_t i;

	for (i = 0; i < ARRAY_SIZE(kinds); i++) {
		begin(3)->no_journal = N(1);
		check(says_any(kinds[i], renewals));
		/* The command asks the members in the place of a node that does not run. */
		begin(3)->up = 0;
		check(says_any(kinds[i], renewals));
	}
	begin(2);
	check(!some_remedy_says(renewals));
	begin(5);
	silence(3);
	check(!some_remedy_says(renewals));
	begin(3);
	h.facts.remedy.new_journal = false;
	check(!says_any(IS_STATE_OLD, renewals));
}

static void failed_node_stops_only_if_a_member_has_the_log(void)
{
	begin(2)->no_journal = N(1);
	check(says(IS_JOURNAL_FAILED, "group stop"));
	silence(2);
	check(!says(IS_JOURNAL_FAILED, "group stop") && says(IS_JOURNAL_FAILED, "backup save"));
}

static void only_an_application_that_may_have_ended_is_retired(void)
{
	begin(3);
	check(says(IS_STALLED, "snapshot retire") && !says(IS_STALLED, "trim auto"));
	h.st.group.trim_policy = PAXOS_TRIM_AFTER_SNAPSHOT;
	check(says(IS_STALLED, "trim auto\" on each host, and then \"paxosctl snapshot retire"));
	h.application_node = 2;
	check(!says(IS_STALLED, "retire"));
	lose_quorum();
	check(!says(IS_STALLED, "snapshot retire"));
}

static void no_wait_is_advised_for_a_snapshot_without_room(void)
{
	begin(3);
	check(says(IS_NEEDS_SNAPSHOT, "wait while"));
	h.verdict.symptom[SYMPTOM_FETCH_ROOM].severity = SEVERITY_FAULT;
	check(says(IS_NEEDS_SNAPSHOT, "no-room first"));
}

static void upgrade_waits_for_the_other_voters(void)
{
	begin(3);
	check(says(IS_OLD_SERVICE, "module reload"));
	silence(3);
	check(!says(IS_OLD_SERVICE, "module reload"));
	begin(2);
	check(says(IS_OLD_SERVICE, "when it may pause") && !says(IS_OLD_SERVICE, "module reload"));
	check(says(IS_OLD_SERVICE, "\"Upgrade\" in the manual"));
}

static void only_a_fault_of_room_takes_a_voter_from_the_margin(void)
{
	struct status s = { .count = 1, .finding = { { false, 0, "no-room" } } };

	check(!status_told(&s));
	s.finding->fault = true;
	check(status_told(&s) == TOLD_FULL);
}

int main(void)
{
	run(outdated_voter_needs_an_upgrade_and_no_recovery);
	run(group_that_works_may_remove_a_silent_voter);
	run(no_change_is_advised_that_cannot_take_effect);
	run(recovery_comes_second_and_with_its_condition);
	run(recovery_is_not_named_where_it_is_wrong_or_refused);
	run(journal_is_replaced_only_beside_working_voters);
	run(failed_node_stops_only_if_a_member_has_the_log);
	run(only_an_application_that_may_have_ended_is_retired);
	run(no_wait_is_advised_for_a_snapshot_without_room);
	run(upgrade_waits_for_the_other_voters);
	run(only_a_fault_of_room_takes_a_voter_from_the_margin);
	return finish();
}
