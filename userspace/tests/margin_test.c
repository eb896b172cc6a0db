// SPDX-License-Identifier: GPL-2.0
/* Which voters count, and which hosts the group can spare. */
#include "policy/heirs.h"
#include "tap.h"

#define N(node)	nodes_only(node)
#define END	5000
#define WINDOW	1024

static struct margin_facts idle_group(uint32_t voters)
{
	const uint64_t all = (1ull << voters) - 1;
	struct margin_facts f = {
		.present = { all, voters / 2 + 1, voters / 2 + 1 },
		.window = WINDOW, .led = true, .up = all,
	};
	uint32_t i;

	for (i = 0; i < PAXOS_NODE_MAX; i++)
		f.log[i] = (struct margin_log){ END, END, END - 100 };
	return f;
}

/* The node has learned @gain entries since the first look, and still lacks @lag. */
static void set_lag(struct margin_facts *f, uint32_t node, uint64_t lag, uint64_t gain)
{
	f->log[node - 1] = (struct margin_log){ END - lag - gain, END - lag };
}

static void each_fault_takes_a_voter(void)
{
	struct margin_facts f = idle_group(3);
	uint64_t *sets[] = {
		&f.unconfirmed, &f.no_journal, &f.no_vote, &f.bad_disk, &f.full, NULL
	};
	uint64_t **set;

	for (set = sets; *set; set++) {
		check(margin_count(&f).may_fail == 1 && margin_spares(&f, N(2)));
		**set = N(3);
		check(!margin_count(&f).may_fail);
		check(!margin_spares(&f, N(2)) && margin_spares(&f, N(3)));
		**set = 0;
	}
}

static void late_voter_counts_only_if_it_advances_within_the_window(void)
{
	struct margin_facts f = idle_group(3);

	set_lag(&f, 3, WINDOW - 1, 1);
	check(margin_count(&f).may_fail == 1);
	set_lag(&f, 3, WINDOW, 1);
	check(margin_state(&f, 2) == VOTER_BEHIND && !margin_count(&f).may_fail);
	set_lag(&f, 3, 1, 0);
	check(margin_state(&f, 2) == VOTER_STUCK && !margin_count(&f).may_fail);
	f.up &= ~N(2);
	check(margin_count(&f).may_fail == -1);
}

static void voter_without_snapshot_makes_a_quorum_but_no_margin(void)
{
	struct margin_facts f = idle_group(3);

	set_lag(&f, 3, 200, 0);
	f.glance = true;
	check(!margin_count(&f).may_fail);
	f.glance = false;
	check(margin_count(&f).voting == 3 && !margin_count(&f).may_fail);
	f.up &= ~N(2);
	check(!margin_count(&f).may_fail);
	f.undecided = true;
	check(margin_count(&f).may_fail == -1);
}

static void saturated_group_keeps_its_quorum(void)
{
	struct margin_facts f = idle_group(3);

	f.log[0].prefix += 10 * WINDOW;
	check(margin_count(&f).may_fail == 1 && !margin_change_awaits(&f, 1, false));
	set_lag(&f, 2, 1, 1);
	set_lag(&f, 3, 1, 1);
	check(!margin_count(&f).may_fail);
	f.present = (struct margin_voters){ f.up, 3, 1 };
	check(!margin_count(&f).may_fail);
}

static void margin_keeps_both_quorums_and_a_leader(void)
{
	struct margin_facts f = idle_group(5);

	f.present = (struct margin_voters){ f.up, 4, 2 };
	check(margin_count(&f).may_fail == 1);
	f.present = (struct margin_voters){ f.up, 2, 4 };
	check(margin_count(&f).may_fail == 1);
	f = idle_group(3);
	f.no_candidate = N(2);
	check(margin_count(&f).may_fail == 1);
	set_lag(&f, 3, 10, 1);
	check(!margin_count(&f).may_fail && !margin_spares(&f, N(1)));
}

static void pending_voters_lower_the_margin(void)
{
	struct margin_facts f = idle_group(3);

	f.pending = margin_voters_after(&f.present, 3, false);
	check(!margin_count(&f).may_fail && margin_count(&f).voters == 2);
	check(!margin_spares(&f, N(2)));
}

static void change_waits_for_a_needed_voter(void)
{
	struct margin_facts f = idle_group(3);

	set_lag(&f, 3, 10, 1);
	check(margin_change_awaits(&f, 2, false) == N(3));
	check(!margin_change_awaits(&f, 3, false) && !margin_change_awaits(&f, 0, false));
	f.up = N(1) | N(3) | N(4);
	check(margin_change_awaits(&f, 4, true) & N(3));
	check(margin_change_awaits(&f, 0, false) & N(3));
	check(!margin_change_awaits(&f, 2, false) && !margin_change_awaits(&f, 2, true));
	f = idle_group(3);
	f.bad_disk = N(3);
	check(margin_change_awaits(&f, 2, false) == N(3) && !margin_change_awaits(&f, 3, false));
	f = idle_group(3);
	f.full = N(3);
	check(margin_change_awaits(&f, 2, false) == N(3) && !margin_change_awaits(&f, 3, false));
	f.full = f.up;
	check(!margin_change_awaits(&f, 2, false));
	f = idle_group(3);
	f.unconfirmed = N(2) | N(3);
	check(margin_change_awaits(&f, 2, false) == N(3));
}

static void removal_waits_for_the_trial_write(void)
{
	struct margin_facts f = idle_group(3);

	f.unsaved = N(3);
	check(margin_change_awaits(&f, 2, false) == N(3) && !margin_change_awaits(&f, 3, false));
	check(margin_count(&f).may_fail == 1);
	f = idle_group(5);
	f.unsaved = N(3);
	check(!margin_change_awaits(&f, 2, false));
	f.unsaved |= N(4);
	check(margin_change_awaits(&f, 2, false) == f.unsaved);
}

static void repairs_and_full_logs_need_no_trial_write(void)
{
	struct margin_facts f = idle_group(3);

	f.unsaved = f.up;
	check(!margin_change_awaits(&f, 0, false) && !margin_change_awaits(&f, 4, true));
	f.bad_disk = N(3);
	check(!margin_change_awaits(&f, 3, false));
	f.bad_disk = 0;
	f.full = f.up;
	check(!margin_change_awaits(&f, 3, false));
	f.full = 0;
	f.up &= ~N(3);
	check(!margin_change_awaits(&f, 3, false));
}

static void only_known_losses_call_for_a_recovery(void)
{
	struct margin_facts f = idle_group(3);

	f.led = false;
	f.no_journal = N(1) | N(2);
	f.rolled_back = N(1);
	check(!margin_recovery(&f).lost);
	f.rolled_back |= N(2);
	check(margin_recovery(&f).lost == f.rolled_back && !margin_recovery(&f).mend_first);
	check(margin_recovery(&f).node == 3);
	f.log[1].prefix++;
	check(margin_recovery(&f).node == 2);
	f.up &= ~N(3);
	check(margin_recovery(&f).mend_first == N(3));
	f.led = true;
	check(!margin_recovery(&f).lost);
}

static void removed_host_stays_until_a_quorum_has_the_log(void)
{
	struct heirs h = {
		.end = END, .voters = { N(1) | N(3), 2, 2 }, .removal = END, .window = WINDOW,
	};

	check(heirs_lack(&h) == LACKS_LOG);
	h.has[0].prefix = END;
	h.has[2].prefix = END - 1;
	h.has[3].prefix = END;
	h.answered = N(1) | N(3) | N(4);
	check(heirs_lack(&h) == LACKS_QUORUM);
	h.has[2].prefix = END;
	check(heirs_lack(&h) == LACKS_NOTHING);
	h.answered = N(1);
	check(heirs_lack(&h) == LACKS_QUORUM);
	h.has[0].prefix = END + WINDOW;
	check(heirs_lack(&h) == LACKS_NOTHING);
}

int main(void)
{
	run(each_fault_takes_a_voter);
	run(late_voter_counts_only_if_it_advances_within_the_window);
	run(voter_without_snapshot_makes_a_quorum_but_no_margin);
	run(saturated_group_keeps_its_quorum);
	run(margin_keeps_both_quorums_and_a_leader);
	run(pending_voters_lower_the_margin);
	run(change_waits_for_a_needed_voter);
	run(removal_waits_for_the_trial_write);
	run(repairs_and_full_logs_need_no_trial_write);
	run(only_known_losses_call_for_a_recovery);
	run(removed_host_stays_until_a_quorum_has_the_log);
	return finish();
}
