// SPDX-License-Identifier: GPL-2.0
/* The histogram and the schedule of "paxosctl bench", its division of the mean, and its verdict. */
#include <stdlib.h>
#include <sys/param.h>

#include "bench/explain.h"
#include "bench/latency.h"
#include "bench/schedule.h"
#include "tap.h"

#define WORK	60
#define WAKING	20

static void percentiles_are_at_most_one_percent_too_high(void)
{
	static struct latencies l;
	unsigned int i;

	check(!latencies_quantile(&l, 500));
	for (i = 1; i <= 200; i++)
		latencies_add(&l, i);
	check(latencies_quantile(&l, 500) == 100 && latencies_quantile(&l, 990) == 198);
	for (i = 201; i <= 100000; i++)
		latencies_add(&l, i);
	for (i = 1; i <= 1000; i++)
		check(latencies_quantile(&l, i) >= i * 100 &&
		      latencies_quantile(&l, i) <= MIN(i * 101, 100000));
	latencies_add(&l, UINT64_MAX);
	check(latencies_quantile(&l, 1000) == UINT64_MAX && l.max == UINT64_MAX);
}

static void few_rows_hold_each_time(void)
{
	struct latency_row row[LATENCY_ROWS];
	static struct latencies l;
	unsigned int bit, n;

	latencies_add(&l, 511);
	check(latencies_rows(&l, row) == 1 && row[0].below == 512 && row[0].count == 1);
	latencies_add(&l, 1024);
	check(latencies_rows(&l, row) == 3 && !row[1].count && row[2].count == 1);
	latencies_add(&l, 0);
	for (bit = 11; bit < 48; bit++) {
		latencies_add(&l, 1ULL << bit);
		n = latencies_rows(&l, row);
		check(n <= LATENCY_ROWS && row[n - 1].below > l.max && row[n - 2].below <= l.max);
	}
}

static void pauses_are_exponential(void)
{
	struct schedule slow = { 1000, .seed = { 1 } }, fast = { 4000000, .seed = { 2 } };
	int i, above_half = 0, above_triple = 0;

	for (i = 0; i < 100000; i++) {
		const uint64_t before = slow.due;

		schedule_advance(&slow);
		schedule_advance(&fast);
		above_half += slow.due - before > 500;
		above_triple += slow.due - before > 3000;
	}
	check(labs((long)slow.due - 100000000) < 1000000 && labs((long)fast.due - 25000) < 250);
	check(abs(above_half - 60653) < 500 && abs(above_triple - 4979) < 250);
}

/* Let each request take longer, in the module and outside of it. */
static void delay(struct figures *f, uint64_t inside, uint64_t outside)
{
	f->commit += inside;
	f->mean += inside + outside;
	f->fastest = f->mean;
	f->median = f->mean;
	f->p99 = f->mean;
	f->time = f->requests * f->mean;
}

/* Node 1 of equal voters leads, and appends one value at a time. */
static struct figures group_of(uint32_t voters, uint64_t trip, uint64_t flush)
{
	struct figures f = {
		.requests = 1000, .commits = 1000, .flush = flush, .flushing = 1000 * flush,
		.node = 1, .leader = 1, .votes = true, .quorum = voters / 2 + 1,
	};
	uint32_t i;

	for (i = 1; i < voters; i++)
		f.voter[i] = (struct voter_figures){ true, .trip = trip, .last_write = UNMEASURED };
	delay(&f, trip + flush + WORK, WAKING);
	return f;
}

static bool has_parts(const struct figures *f, uint64_t network, uint64_t disk, uint64_t module,
		      uint64_t waking)
{
	const struct division d = bench_divide(f);

	return d.part[PART_NETWORK] == network && d.part[PART_DISK] == disk &&
	       d.part[PART_MODULE] == module && d.part[PART_WAKING] == waking;
}

static enum bench_verdict verdict(const struct figures *f)
{
	const struct division d = bench_divide(f);

	return bench_judge(f, &d);
}

static void quiet_local_group_has_nothing_to_avoid(void)
{
	const struct figures three = group_of(3, 120, 100), one = group_of(1, 0, 100);

	check(has_parts(&three, 120, 100, WORK, WAKING) && verdict(&three) == VERDICT_NONE);
	check(has_parts(&one, 0, 100, WORK, WAKING) && verdict(&one) == VERDICT_NONE);
}

static void network_is_the_voter_that_completes_the_quorum(void)
{
	struct figures f = group_of(5, 10000, 1000);

	f.voter[1].trip = 90000;
	f.voter[2].trip = 100;
	f.voter[3].trip = 100;
	f.voter[3].votes = false;
	check(has_parts(&f, 10000, 1000, WORK, WAKING) && verdict(&f) == VERDICT_NETWORK);
	check(bench_divide(&f).floor.trip_to == 5);
}

static void follower_needs_the_leader_however_near_the_third_voter_is(void)
{
	struct figures f = group_of(3, 10000, 100);

	f.leader = 2;
	f.voter[2].trip = 100;
	check(has_parts(&f, 10000, 100, WORK, WAKING));
	f.reads = true;
	check(has_parts(&f, 10000, 0, UNMEASURED, UNMEASURED));
}

static void leaders_own_round_trip_is_not_known(void)
{
	struct figures five = group_of(5, 10000, 100);

	five.leader = 2;
	five.voter[1].trip_is_old = true;
	delay(&five, 10000, 0);
	check(has_parts(&five, UNMEASURED, 100, UNMEASURED, WAKING));
	check(verdict(&five) == VERDICT_NETWORK);
	five.voter[1].trip_is_old = false;
	five.fast = true;
	check(bench_divide(&five).part[PART_NETWORK] == 10000);
}

static void old_round_trip_counts_only_if_the_run_confirms_it(void)
{
	struct figures f = group_of(2, 10000, 0);

	f.voter[1].trip_is_old = true;
	check(has_parts(&f, 10000, 0, WORK, WAKING));
	f.voter[1].trip = 100;
	check(has_parts(&f, UNMEASURED, 0, UNMEASURED, WAKING) && verdict(&f) == VERDICT_NOT_KNOWN);
	f.voter[1].trip = 20000;
	check(has_parts(&f, UNMEASURED, 0, UNMEASURED, WAKING));
}

static void wait_for_an_earlier_write_is_blamed_on_the_disk(void)
{
	struct figures f = group_of(3, 100, 5000);

	delay(&f, 5000, 0);
	f.flushing = f.time;
	check(has_parts(&f, 100, 5000, 5000 + WORK, WAKING) && verdict(&f) == VERDICT_DISK);
}

static void only_the_disks_of_the_quorum_count(void)
{
	struct figures f = group_of(3, 100, 100);

	f.flush = 8000;
	check(has_parts(&f, 100, UNMEASURED, UNMEASURED, WAKING) && verdict(&f) != VERDICT_DISK);
	f.flush = 100;
	f.voter[1].last_write = 9000;
	f.voter[2].last_write = 5000;
	check(has_parts(&f, 100, 100, WORK, WAKING));
	delay(&f, 4900, 0);
	check(has_parts(&f, 100, 5000, WORK, WAKING) && verdict(&f) == VERDICT_DISK);
}

static void loss_needs_repairs_that_show_in_the_latency(void)
{
	struct figures f = group_of(3, 10000, 100);

	f.repairs = 20;
	check(verdict(&f) == VERDICT_NETWORK);
	delay(&f, 300, 0);
	f.p99 = 23000;
	check(verdict(&f) == VERDICT_LOSS);
	f.repairs = UNMEASURED;
	check(verdict(&f) == VERDICT_NETWORK);
	f.repairs = 20;
	delay(&f, 50000, 0);
	check(verdict(&f) == VERDICT_MODULE);
	f.repairs = 0;
	f.time /= 64;
	check(verdict(&f) == VERDICT_LOAD);
}

static void rare_loss_counts_only_without_another_cause(void)
{
	struct figures near = group_of(3, 100, 100), far = group_of(3, 10000, 100);

	near.p999 = 1500;
	check(verdict(&near) == VERDICT_NONE);
	near.repairs = 5;
	check(verdict(&near) == VERDICT_LOSS);
	far.p999 = 23000;
	far.repairs = 5;
	check(verdict(&far) == VERDICT_NETWORK);
}

/* Repairs go before the network, but must not let a third part do so. */
static void repairs_do_not_hide_the_largest_part(void)
{
	struct figures f = group_of(3, 20000, 100);

	delay(&f, 1000, 7000);
	f.repairs = 20;
	f.p99 = 3 * f.mean;
	check(verdict(&f) == VERDICT_NETWORK);
}

static void repairs_without_missing_datagrams_are_no_loss(void)
{
	struct figures f = group_of(3, 100, 100);

	f.repairs = 20;
	f.p99 = 5000;
	f.unconfirmed = 15;
	check(verdict(&f) == VERDICT_LOSS);
	f.unconfirmed = 16;
	check(verdict(&f) == VERDICT_STALLS);
	f.p99 = f.median;
	f.p999 = 5000;
	check(verdict(&f) == VERDICT_STALLS);
}

static void leader_confirms_loss_by_unanswered_heartbeats(void)
{
	struct traffic t = { { [OUT_HEARTBEAT] = 600, [IN_HEARTBEAT] = 580 }, .heartbeat = 10000 };
	struct figures near = group_of(3, 100, 100), far = group_of(3, 90000, 100);

	near.repairs = 20;
	far.repairs = 20;
	check(bench_unconfirmed_repairs(&near, &t) == 2);
	check(bench_unconfirmed_repairs(&far, &t) == 20);
	t.has_learner = true;
	check(bench_unconfirmed_repairs(&near, &t) == 20);
	t.has_learner = false;
	t.has_absent_voter = true;
	check(bench_unconfirmed_repairs(&near, &t) == 20);
}

static void late_answer_to_a_read_confirms_no_loss(void)
{
	struct traffic t = { { [OUT_BARRIER] = 1016, [IN_BARRIER] = 1000 } };
	struct figures f = group_of(3, 100, 100);

	f.leader = 2;
	f.reads = true;
	f.repairs = 16;
	check(bench_unconfirmed_repairs(&f, &t) == 0);
	t.count[DROP_STALE] = 16;
	check(bench_unconfirmed_repairs(&f, &t) == 16);
}

static void follower_confirms_loss_by_gaps_and_unanswered_repairs(void)
{
	struct traffic t = { { [IN_SUBMIT] = 30 } };
	struct figures f = group_of(3, 100, 100);

	f.leader = 2;
	f.repairs = 30;
	check(bench_unconfirmed_repairs(&f, &t) == 30);
	t.count[OUT_LEARN] = 12;
	check(bench_unconfirmed_repairs(&f, &t) == 18);
	t.count[IN_SUBMIT] = 10;
	check(bench_unconfirmed_repairs(&f, &t) == 10);
	f.fast = true;
	check(bench_unconfirmed_repairs(&f, &t) == 18);
	f.repairs = UNMEASURED;
	check(bench_unconfirmed_repairs(&f, &t) == 0);
}

/* In three seconds, the group stalls three times for 300 ms. */
static struct figures stalling_group(void)
{
	struct figures f = group_of(3, 100, 100);

	f.paced = true;
	f.time = 3000000;
	f.commit += 15000;
	f.held = 30000;
	f.queued = f.held;
	f.mean += 45000;
	f.p99 = 290000;
	f.slowest = 300000;
	return f;
}

/* 1,000 writes take about 0.1 ms, and @count take about 400 ms. */
static struct flush_histogram with_long_flushes(uint64_t count)
{
	return (struct flush_histogram){ .limit = 128, .count = { 1000, [12] = count } };
}

static void stalls_are_blamed_on_the_disk_only_if_its_writes_match(void)
{
	struct figures f = stalling_group();

	f.flushes = with_long_flushes(0);
	check(verdict(&f) == VERDICT_STALLS);
	f.flushes = with_long_flushes(3);
	check(verdict(&f) == VERDICT_DISK_STALLS);
	f.flushes.limit /= 4;
	check(verdict(&f) == VERDICT_STALLS);
	f.flushes = with_long_flushes(30);
	check(verdict(&f) == VERDICT_STALLS);
	f.flushes = with_long_flushes(3);
	f.reads = true;
	check(verdict(&f) == VERDICT_STALLS);
}

static void stall_delays_one_request_without_a_rate(void)
{
	struct figures f = group_of(3, 100, 100);

	f.commit += 1200;
	f.mean += 1200;
	f.time += 1200000;
	f.slowest = 400000;
	f.flushes = with_long_flushes(3);
	check(verdict(&f) == VERDICT_DISK_STALLS);
	f.flush += 1150;
	f.flushing += 1150000;
	check(verdict(&f) == VERDICT_DISK_STALLS);
}

static void steady_slow_disk_explains_no_stalls(void)
{
	struct figures f = stalling_group();

	f.flushes = (struct flush_histogram){ .limit = 128, .count = { [9] = 60 } };
	check(verdict(&f) == VERDICT_STALLS);
}

static void steady_overload_is_no_stall(void)
{
	struct figures f = stalling_group();

	f.median = f.mean * 2 / 3;
	check(verdict(&f) == VERDICT_LOAD);
}

/* The module's probes wait for 12 of the 20 ms that a value takes. */
static void narrow_link_is_no_distance(void)
{
	struct figures f = group_of(2, 12000, 100);

	f.size = 20000;
	delay(&f, 8000, 0);
	check(verdict(&f) == VERDICT_DISTANCE_OR_WIDTH);
	f.voter[1].idle_trip = 200;
	check(has_parts(&f, 200, 100, 19800 + WORK, WAKING) && verdict(&f) == VERDICT_LONG_VALUES);
	f.voter[1].idle_trip = 11000;
	check(has_parts(&f, 12000, 100, 8000 + WORK, WAKING) && verdict(&f) == VERDICT_NETWORK);
}

static void queue_on_the_path_is_no_distance(void)
{
	struct figures f = group_of(2, 12000, 100);

	f.fastest = 1000;
	f.time /= 64;
	check(verdict(&f) == VERDICT_NOT_KNOWN);
	f.voter[1].idle_trip = 200;
	check(verdict(&f) == VERDICT_LOAD);
}

static void long_values_leave_other_causes_as_they_are(void)
{
	struct figures disk = group_of(3, 100, 5000), cpu = group_of(3, 100, 100);

	disk.size = 20000;
	check(verdict(&disk) == VERDICT_DISK);
	cpu.size = 20000;
	delay(&cpu, 500, 3700);
	cpu.cpu_wait = 3700 * cpu.requests;
	check(verdict(&cpu) == VERDICT_BUSY_HOST);
}

static void host_is_busy_only_if_the_bench_has_waited_for_a_cpu(void)
{
	struct figures f = group_of(3, 100, 100);

	delay(&f, 0, 3700);
	check(has_parts(&f, 100, 100, WORK, 3700 + WAKING) && verdict(&f) == VERDICT_WAKING);
	f.cpu_wait = 3700 * f.requests;
	check(verdict(&f) == VERDICT_BUSY_HOST);
	f.reads = true;
	check(verdict(&f) == VERDICT_BUSY_HOST);
	f.cpu_wait = UNMEASURED;
	check(verdict(&f) == VERDICT_NOT_KNOWN);
}

static void few_long_waits_for_a_cpu_show_a_busy_host(void)
{
	struct figures f = group_of(3, 100, 100);

	f.mean += 2200;
	f.p99 = 7500;
	f.time = 1000 * f.requests;
	f.cpu_wait = f.time / 3;
	check(verdict(&f) == VERDICT_BUSY_HOST);
	f.real_time = true;
	check(verdict(&f) == VERDICT_BUSY_REAL_TIME);
}

static void backlog_is_no_waking(void)
{
	struct figures f = group_of(3, 100, 100);

	f.queued = 90000;
	f.mean += f.queued;
	check(has_parts(&f, 100, 100, WORK, WAKING) && verdict(&f) == VERDICT_QUEUE);
	f.held = f.queued;
	check(verdict(&f) == VERDICT_LOAD);
}

static void other_programs_values_hide_the_modules_time(void)
{
	struct figures f = group_of(3, 100, 100);

	f.commits *= 2;
	check(has_parts(&f, 100, 100, UNMEASURED, UNMEASURED));
	check(bench_divide(&f).rest == WORK + WAKING);
}

static void election_leaves_no_floor(void)
{
	struct figures f = group_of(3, 100, 100);

	f.elections = 1;
	check(has_parts(&f, UNMEASURED, UNMEASURED, UNMEASURED, WAKING));
	check(verdict(&f) == VERDICT_ELECTION);
}

static uint64_t any_figure(void)
{
	return random() % 5 ? (uint64_t)(random() % 4000 >> random() % 8) : UNMEASURED;
}

static void parts_never_exceed_the_mean(void)
{
	unsigned int n, i;

	for (n = 0; n < 20000; n++) {
		struct figures f = group_of(3 + n % 3, 500, 500);
		struct division d;

		f.reads = random() % 2;
		f.leader = (uint32_t)random() % 3;
		f.queued = (uint64_t)random() % f.mean;
		f.commit = any_figure();
		f.flush = any_figure();
		for (i = 1; i < 5; i++) {
			f.voter[i].trip = any_figure();
			f.voter[i].last_write = any_figure();
		}
		d = bench_divide(&f);
		check(d.rest <= f.mean && floor_time(&d.floor) <= f.mean - f.queued);
		for (i = 0; i < PARTS; i++)
			check(measured_or_0(d.part[i]) <= f.mean);
	}
}

int main(void)
{
	run(percentiles_are_at_most_one_percent_too_high);
	run(few_rows_hold_each_time);
	run(pauses_are_exponential);
	run(quiet_local_group_has_nothing_to_avoid);
	run(network_is_the_voter_that_completes_the_quorum);
	run(follower_needs_the_leader_however_near_the_third_voter_is);
	run(leaders_own_round_trip_is_not_known);
	run(old_round_trip_counts_only_if_the_run_confirms_it);
	run(wait_for_an_earlier_write_is_blamed_on_the_disk);
	run(only_the_disks_of_the_quorum_count);
	run(loss_needs_repairs_that_show_in_the_latency);
	run(rare_loss_counts_only_without_another_cause);
	run(repairs_do_not_hide_the_largest_part);
	run(repairs_without_missing_datagrams_are_no_loss);
	run(leader_confirms_loss_by_unanswered_heartbeats);
	run(late_answer_to_a_read_confirms_no_loss);
	run(follower_confirms_loss_by_gaps_and_unanswered_repairs);
	run(stalls_are_blamed_on_the_disk_only_if_its_writes_match);
	run(stall_delays_one_request_without_a_rate);
	run(steady_slow_disk_explains_no_stalls);
	run(steady_overload_is_no_stall);
	run(narrow_link_is_no_distance);
	run(queue_on_the_path_is_no_distance);
	run(long_values_leave_other_causes_as_they_are);
	run(host_is_busy_only_if_the_bench_has_waited_for_a_cpu);
	run(few_long_waits_for_a_cpu_show_a_busy_host);
	run(backlog_is_no_waking);
	run(other_programs_values_hide_the_modules_time);
	run(election_leaves_no_floor);
	run(parts_never_exceed_the_mean);
	return finish();
}
