// SPDX-License-Identifier: GPL-2.0
/* Tests of admission control. Values are submitted before there is a leader, so they queue. P45 */

#include "cluster.h"
#include "core/state/admission.h"
#include "core/state/submission.h"

#define BULK	(CLUSTER_OWNER + 1)
#define OTHER	(CLUSTER_OWNER + 2)
#define THIRD	(CLUSTER_OWNER + 3)
#define LONG	32000
#define SHORT	64
#define FIT	15	/* long values that the first budget admits */

static struct paxos_value *make(struct cluster *c, u8 id, u64 client, u64 sequence, u32 length)
{
	static const u8 zeros[PAXOS_VALUE_MAX];
	struct cluster_node *node = c->node[id - 1];
	struct paxos_value *value;

	cluster_refill(node);
	value = paxos_value_alloc(&node->pool, length, PAXOS_KIND_VALUE, NULL);
	KUNIT_ASSERT_NOT_NULL(c->test, value);
	paxos_value_write(value, 0, zeros, length);
	value->id = (struct paxos_vid){ .client = client, .sequence = sequence };
	value->id.digest = paxos_value_digest(value, node->core.descent.origin);
	return value;
}

/* Submit a value of the client @owner at node 2. */
static int submit(struct cluster *c, u64 owner, u64 sequence, u32 length)
{
	struct paxos_value *value = make(c, 2, owner, sequence, length);
	const int error = cluster_submit(c, 2, owner, &value, 1);

	paxos_value_put(value);
	return error;
}

static void submit_all(struct cluster *c, u64 owner, u32 n, u32 length)
{
	u32 i;

	for (i = 1; i <= n; i++)
		KUNIT_ASSERT_EQ(c->test, submit(c, owner, i, length), 0);
}

static u32 parked(struct cluster *c)
{
	const struct paxos_admission *a = &cluster_core(c, 2)->submissions.admission;
	const struct paxos_submission *s;
	u32 n = 0;

	for (s = a->first; s; s = s->younger)
		n++;
	KUNIT_EXPECT_EQ(c->test, a->parked, n);
	return n;
}

static const struct paxos_vid *id_at(struct cluster *c, u64 instance)
{
	return &paxos_log_find(&cluster_core(c, 2)->log, instance)->chosen->id;
}

/* Elect a leader, and expect that it decides @n values, those of each client in their order. */
static void decide_all(struct cluster *c, u32 n)
{
	u64 last[THIRD - BULK + 1] = {}, i;

	cluster_lead(c, 1);
	cluster_pass(c, 300);
	KUNIT_EXPECT_EQ(c->test, cluster_core(c, 2)->submissions.count, 0);
	KUNIT_EXPECT_EQ(c->test, cluster_core(c, 2)->submissions.memory, 0);
	KUNIT_EXPECT_EQ(c->test, cluster_core(c, 2)->submissions.admission.admitted, 0);
	KUNIT_ASSERT_EQ(c->test, cluster_core(c, 2)->log.prefix, n);
	for (i = 1; i <= n; i++) {
		const struct paxos_vid *id = id_at(c, i);

		KUNIT_EXPECT_EQ(c->test, id->sequence, ++last[id->client - BULK]);
	}
	cluster_no_alarm(c);
}

static void drop_owner(struct cluster *c, u64 owner)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_DROP_OWNER, .drop.owner = owner };

	cluster_do(c, 2, &ev);
}

static void short_value_overtakes_a_backlog(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	submit_all(c, BULK, FIT + 10, LONG);
	KUNIT_EXPECT_EQ(test, parked(c), 10);
	submit_all(c, OTHER, 1, SHORT);
	KUNIT_EXPECT_EQ(test, parked(c), 10);
	decide_all(c, FIT + 11);
	KUNIT_EXPECT_EQ(test, id_at(c, FIT + 1)->client, OTHER);
}

static void short_value_waits_behind_its_own_backlog(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	submit_all(c, BULK, FIT + 1, LONG);
	submit_all(c, OTHER, 1, LONG);
	KUNIT_EXPECT_EQ(test, submit(c, BULK, FIT + 2, SHORT), 0);
	KUNIT_EXPECT_EQ(test, parked(c), 3);
	decide_all(c, FIT + 3);
}

static void owners_take_turns_by_bytes(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	static const u64 turns[] = { BULK, OTHER, OTHER, THIRD, BULK, OTHER, OTHER, THIRD, BULK };
	u32 i;

	submit_all(c, BULK, FIT + 3, LONG);
	submit_all(c, OTHER, 4, LONG / 2);
	submit_all(c, THIRD, 2, LONG);
	decide_all(c, FIT + ARRAY_SIZE(turns));
	for (i = 0; i < ARRAY_SIZE(turns); i++)
		KUNIT_EXPECT_EQ(test, id_at(c, FIT + 1 + i)->client, turns[i]);
}

static void reserve_for_short_values_is_limited(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	submit_all(c, BULK, FIT, LONG);
	submit_all(c, OTHER, 30, SHORT);
	KUNIT_EXPECT_EQ(test, parked(c), 18);
	decide_all(c, FIT + 30);
}

/* The budget stays used up, as if a program replaced each decided value from the reserve. */
static void each_sample_admits_a_parked_value(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_core *core = cluster_core(c, 2);

	submit_all(c, BULK, FIT + 3, LONG);
	paxos_admission_begin_sample(core, core->submissions.youngest);
	paxos_submission_admit(core);
	KUNIT_EXPECT_EQ(test, parked(c), 3);
	core->submissions.admission.sample.timed = NULL;
	paxos_submission_admit(core);
	KUNIT_EXPECT_EQ(test, parked(c), 2);
	decide_all(c, FIT + 3);
}

static void change_of_the_voters_is_not_parked(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	cluster_lead(c, 1);
	cluster_pass(c, 20);
	c->cut[1] = U64_MAX;
	submit_all(c, BULK, FIT, LONG);
	submit_all(c, OTHER, 14, SHORT);
	KUNIT_EXPECT_EQ(test, cluster_change(c, 2, 3, PAXOS_ROLE_LEARNER), 0);
	KUNIT_EXPECT_EQ(test, parked(c), 2);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->submissions.youngest->value->kind,
			PAXOS_KIND_MEMBERSHIP);
}

static void parked_value_cannot_be_submitted_again(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	submit_all(c, BULK, FIT + 2, LONG);
	KUNIT_EXPECT_EQ(test, submit(c, BULK, FIT + 2, LONG), -EEXIST);
	decide_all(c, FIT + 2);
}

static void ended_owner_makes_room_for_parked_values(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	submit_all(c, BULK, FIT + 2, LONG);
	submit_all(c, OTHER, 3, LONG);
	drop_owner(c, BULK);
	KUNIT_EXPECT_EQ(test, c->node[1]->n_done, FIT + 2);
	KUNIT_EXPECT_EQ(test, parked(c), 0);
	decide_all(c, 3);
}

static void ended_owner_leaves_the_other_backlogs_whole(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	submit_all(c, BULK, FIT + 2, LONG);
	submit_all(c, OTHER, 3, LONG);
	submit_all(c, THIRD, 2, LONG);
	drop_owner(c, OTHER);
	KUNIT_EXPECT_EQ(test, submit(c, BULK, FIT + 3, SHORT), 0);
	KUNIT_EXPECT_EQ(test, submit(c, THIRD, 3, SHORT), 0);
	KUNIT_EXPECT_EQ(test, parked(c), 6);
	decide_all(c, FIT + 6);
}

/* Make a group whose @leader takes values, but decides none until end_stall(). */
static struct cluster *new_stalled_group(struct kunit *test, u8 leader)
{
	struct cluster *c = cluster_new_group(test, 3);
	u8 id;

	cluster_lead(c, leader);
	cluster_pass(c, 20);
	c->node[1]->unlimited = true;
	for (id = 1; id <= 3; id++)
		cluster_core(c, id)->volatile_store = false;
	return c;
}

/* End a write of each node's journal, which has taken @ms. */
static void end_writes(struct cluster *c, u32 ms)
{
	u8 id;

	for (id = 1; id <= 3; id++) {
		const struct paxos_core *core = cluster_core(c, id);
		struct paxos_event ev = {
			.type = PAXOS_EVENT_DURABLE,
			.durable = { .record = core->record, .batch = core->batch + 1, .ms = ms },
		};

		do
			cluster_do(c, id, &ev);
		while (ev.more);
	}
	cluster_settle(c);
}

static void expect_all_decided(struct cluster *c, u64 prefix)
{
	const struct paxos_submissions *all = &cluster_core(c, 2)->submissions;

	KUNIT_EXPECT_EQ(c->test, cluster_core(c, 2)->log.prefix, prefix);
	KUNIT_EXPECT_EQ(c->test, all->count, 0);
	KUNIT_EXPECT_EQ(c->test, all->orphans, 0);
	KUNIT_EXPECT_EQ(c->test, all->admission.admitted, 0);
	cluster_no_alarm(c);
}

static void end_stall(struct cluster *c, u64 prefix)
{
	int i;

	for (i = 0; i < 5; i++) {
		end_writes(c, 10);
		cluster_pass(c, 10);
	}
	expect_all_decided(c, prefix);
}

static u32 cost_at(struct paxos_core *core, u64 instance)
{
	return paxos_admission_cost(core, paxos_log_find(&core->log, instance)->vval);
}

/* Node 2 leads or follows. The writers end with long values, short ones, or both in flight. */
static void values_of_ended_owners_count_until_they_are_decided(struct kunit *test)
{
	static const u32 lengths[][2] = { { LONG, LONG }, { LONG, SHORT }, { SHORT, SHORT } };
	u32 i, k;

	for (i = 0; i < 2 * ARRAY_SIZE(lengths); i++) {
		const u8 leader = 1 + i % 2;
		struct cluster *c = new_stalled_group(test, leader);
		const struct paxos_admission *a = &cluster_core(c, 2)->submissions.admission;
		const u32 most = PAXOS_ADMISSION_BASE * 9 / 8 + 2 * PAXOS_VALUE_MAX;
		u32 cost = 0;
		u64 n;

		for (k = 0; k < 16; k++) {
			submit_all(c, BULK + k, 4, lengths[i / 2][k % 2]);
			cluster_pass(c, 2);
			drop_owner(c, BULK + k);
		}
		for (n = 1; n < cluster_core(c, leader)->grant.next; n++)
			cost += cost_at(cluster_core(c, leader), n);
		KUNIT_EXPECT_EQ(test, a->admitted, cost);
		KUNIT_EXPECT_GE(test, cost, PAXOS_ADMISSION_BASE);
		KUNIT_EXPECT_LE(test, cost, most);
		KUNIT_EXPECT_EQ(test, submit(c, BULK + k, 1, LONG), 0);
		KUNIT_EXPECT_EQ(test, parked(c), 1);
		end_stall(c, n);
	}
}

/* The orphans must not keep the budget for ever, and are not sent again. */
static void lost_values_of_an_ended_owner_give_their_budget_back(struct kunit *test)
{
	u8 leader;

	for (leader = 1; leader <= 3; leader += 2) {
		struct cluster *c = cluster_new_group(test, 3);

		cluster_lead(c, 1);
		cluster_pass(c, 20);
		c->losing = BIT_ULL(PAXOS_WIRE_SUBMIT);
		submit_all(c, BULK, FIT, LONG);
		submit_all(c, OTHER, 2, LONG);
		cluster_settle(c);
		drop_owner(c, BULK);
		KUNIT_EXPECT_GT(test, cluster_core(c, 2)->submissions.orphans, 0);
		c->losing = 0;
		if (leader != 1)
			cluster_lead(c, leader);
		cluster_pass(c, 500);
		expect_all_decided(c, 2);
		KUNIT_EXPECT_EQ(test, id_at(c, 1)->client, OTHER);
	}
}

static void restarted_owner_takes_over_its_values_in_flight(struct kunit *test)
{
	u8 leader;

	for (leader = 1; leader <= 2; leader++) {
		struct cluster *c = new_stalled_group(test, leader);
		struct cluster_node *node = c->node[1];
		u32 i;

		submit_all(c, BULK, 3, LONG);
		cluster_pass(c, 2);
		drop_owner(c, BULK);
		submit_all(c, BULK, 4, LONG);
		KUNIT_EXPECT_EQ(test, submit(c, BULK, 1, LONG), -EEXIST);
		node->n_done = 0;
		end_stall(c, 4);
		KUNIT_ASSERT_EQ(test, node->n_done, 4);
		for (i = 0; i < 4; i++) {
			KUNIT_EXPECT_EQ(test, node->done[i]->owner, BULK);
			KUNIT_EXPECT_EQ(test, node->done[i]->instance, i + 1);
		}
	}
}

static void refused_request_takes_over_no_value(struct kunit *test)
{
	struct cluster *c = new_stalled_group(test, 2);
	struct paxos_value *value[] = {
		make(c, 2, BULK, 1, SHORT), make(c, 2, BULK, 2, SHORT), make(c, 2, OTHER, 1, SHORT),
	};
	u32 i;

	submit_all(c, BULK, 1, SHORT);
	submit_all(c, OTHER, 1, SHORT);
	drop_owner(c, BULK);
	KUNIT_EXPECT_EQ(test, cluster_submit(c, 2, BULK, value, 3), -EEXIST);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->submissions.orphans, 1);
	for (i = 0; i < ARRAY_SIZE(value); i++)
		paxos_value_put(value[i]);
	end_stall(c, 2);
}

/* In the pause, only a short value may overtake the parked ones. */
static void parked_values_wait_until_a_slow_disk_writes_again(struct kunit *test)
{
	struct cluster *c = new_stalled_group(test, 2);

	submit_all(c, BULK, FIT + 3, LONG);
	cluster_pass(c, 2);
	end_writes(c, 40);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->log.prefix, FIT);
	KUNIT_EXPECT_EQ(test, parked(c), 3);
	submit_all(c, OTHER, 1, LONG);
	submit_all(c, THIRD, 1, SHORT);
	KUNIT_EXPECT_EQ(test, parked(c), 4);
	KUNIT_EXPECT_LE(test, paxos_core_deadline(cluster_core(c, 2)), c->now + 3);
	cluster_pass(c, 3);
	KUNIT_EXPECT_EQ(test, parked(c), 0);
	end_stall(c, FIT + 5);
}

static void parked_values_do_not_wait_for_a_fast_disk(struct kunit *test)
{
	struct cluster *c = new_stalled_group(test, 2);

	submit_all(c, BULK, FIT + 3, LONG);
	cluster_pass(c, 2);
	end_writes(c, 11);
	KUNIT_EXPECT_EQ(test, parked(c), 0);
	end_stall(c, FIT + 3);
}

/* The client has submitted the value at the leader, too. Try each place in a run of three. */
static void parked_value_that_is_decided_ends(struct kunit *test)
{
	u32 place;

	for (place = 1; place <= 3; place++) {
		struct cluster *c = cluster_new_group(test, 3);
		struct paxos_value *value = make(c, 1, OTHER, place, 2 * PAXOS_INLINE_MAX);
		const struct paxos_admission *a = &cluster_core(c, 2)->submissions.admission;

		submit_all(c, BULK, FIT + 1, LONG);
		submit_all(c, OTHER, 3, 2 * PAXOS_INLINE_MAX);
		submit_all(c, THIRD, 1, LONG);
		cluster_decide(c, 1, 1, value);
		paxos_value_put(value);
		KUNIT_ASSERT_EQ(test, c->node[1]->n_done, 1);
		KUNIT_EXPECT_EQ(test, c->node[1]->done[0]->instance, 1);
		KUNIT_EXPECT_EQ(test, parked(c), 4);
		KUNIT_EXPECT_EQ(test, paxos_admission_find(a, OTHER)->value->id.sequence,
				place == 3 ? 2 : 3);
		KUNIT_EXPECT_EQ(test, paxos_admission_find(a, BULK)->value->id.sequence, FIT + 1);
	}
}

static void full_window_refuses_only_the_bulk_writer(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	submit_all(c, BULK, CLUSTER_WINDOW, SHORT);
	KUNIT_EXPECT_EQ(test, submit(c, BULK, CLUSTER_WINDOW + 1, SHORT), -EAGAIN);
	submit_all(c, OTHER, CLUSTER_WINDOW / 16, SHORT);
	KUNIT_EXPECT_EQ(test, submit(c, OTHER, CLUSTER_WINDOW / 16 + 1, SHORT), -EAGAIN);
	submit_all(c, THIRD, CLUSTER_WINDOW / 16, SHORT);
	/* P36 */
	KUNIT_EXPECT_EQ(test, submit(c, THIRD + 1, 1, SHORT), -EAGAIN);
	decide_all(c, CLUSTER_WINDOW + CLUSTER_WINDOW / 8);
}

static void full_memory_refuses_only_the_bulk_writer(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u32 n = 0;

	cluster_core(c, 2)->log.window = 256;
	while (!submit(c, BULK, n + 1, LONG))
		n++;
	KUNIT_EXPECT_LE(test, n, CLUSTER_LOG / 4 / LONG);
	KUNIT_EXPECT_EQ(test, submit(c, OTHER, 1, SHORT), 0);
}

static void leader_parks_more_than_a_follower_takes(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	cluster_lead(c, 2);
	c->cut[1] = U64_MAX;
	cluster_core(c, 2)->log.window = 256;
	submit_all(c, BULK, CLUSTER_LOG / 2 / LONG, LONG);
	KUNIT_EXPECT_EQ(test, parked(c), CLUSTER_LOG / 2 / LONG - FIT);
}

static void backlog_leaves_pages_for_its_slots(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_core *core = cluster_core(c, 2);
	u32 n = 0;
	int error;

	cluster_lead(c, 2);
	c->cut[1] = U64_MAX;
	core->log.window = 256;
	paxos_pool_set_limit(core->log.pool, CLUSTER_LOG / 2);
	while (!(error = submit(c, BULK, n + 1, LONG)))
		n++;
	KUNIT_EXPECT_EQ(test, error, -EAGAIN);
	KUNIT_EXPECT_GT(test, n, CLUSTER_LOG / 2 / PAXOS_VALUE_MAX * 15 / 16);
	KUNIT_EXPECT_GT(test, paxos_pool_pages_left(core->log.pool), n / PAXOS_SLOTS_PER_PAGE);
	KUNIT_EXPECT_EQ(test, submit(c, OTHER, 1, SHORT), 0);
}

/* Get the budget after a sample of 10 ms, in which this node had @own of the @all bytes. */
static u32 adapt(struct paxos_core *core, u32 budget, u32 own, u32 all, u32 network_us)
{
	struct paxos_admission *a = &core->submissions.admission;

	core->now_ns = 10000000;
	a->budget = budget;
	a->sample = (struct paxos_admission_sample){ .decided = all, .admitted = own };
	paxos_admission_adapt(core, network_us);
	return a->budget;
}

static void budget_follows_what_the_whole_group_has_in_flight(struct kunit *test)
{
	struct paxos_core *core = &cluster_voter(test, 1, 3)->core;
	const u32 base = PAXOS_ADMISSION_BASE, increase = base / 16;

	KUNIT_EXPECT_EQ(test, adapt(core, base, base, base * 3 / 2, 0), base * 2 / 3 + increase);
	/* After a stall. */
	KUNIT_EXPECT_EQ(test, adapt(core, base, base, 10 * base, 0), base / 2 + increase);
	/* The other writers have ended. */
	KUNIT_EXPECT_EQ(test, adapt(core, base / 4, base / 4, base / 4, 0), base + increase);
	/* A light load says nothing against a high budget. */
	KUNIT_EXPECT_EQ(test, adapt(core, 2 * base, base / 4, base / 4, 0), 2 * base);
	/* The links take half of the time, or more than all of it. */
	KUNIT_EXPECT_GT(test, adapt(core, base, base, base, 5000), base * 3 / 2);
	KUNIT_EXPECT_EQ(test, adapt(core, base, base, base, 30000), CLUSTER_WINDOW_BYTES);
}

static void set_path(struct paxos_core *core, u8 node, u16 trip_ms, u32 flush_us)
{
	struct paxos_peer *peer = paxos_core_peer(core, node);

	peer->flow.rtt.sampled = true;
	peer->flow.rtt.min = trip_ms;
	peer->flush_us = flush_us;
}

static void only_the_paths_of_the_fastest_quorum_count(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_core *core = cluster_core(c, 1);

	cluster_lead(c, 1);
	cluster_pass(c, 20);
	set_path(core, 2, 2, 1000);
	set_path(core, 3, 50, 1000);
	KUNIT_EXPECT_EQ(test, paxos_pipeline_us(core), 3500);
	set_path(core, 2, 2, 100000);
	KUNIT_EXPECT_EQ(test, paxos_pipeline_us(core), 75500);
	set_path(core, 2, 2, 1000);
	paxos_core_peer(core, 2)->heard = false;
	KUNIT_EXPECT_EQ(test, paxos_pipeline_us(core), 75500);
}

static struct kunit_case admission_cases[] = {
	KUNIT_CASE(short_value_overtakes_a_backlog),
	KUNIT_CASE(short_value_waits_behind_its_own_backlog),
	KUNIT_CASE(owners_take_turns_by_bytes),
	KUNIT_CASE(reserve_for_short_values_is_limited),
	KUNIT_CASE(each_sample_admits_a_parked_value),
	KUNIT_CASE(change_of_the_voters_is_not_parked),
	KUNIT_CASE(parked_value_cannot_be_submitted_again),
	KUNIT_CASE(ended_owner_makes_room_for_parked_values),
	KUNIT_CASE(ended_owner_leaves_the_other_backlogs_whole),
	KUNIT_CASE(values_of_ended_owners_count_until_they_are_decided),
	KUNIT_CASE(lost_values_of_an_ended_owner_give_their_budget_back),
	KUNIT_CASE(restarted_owner_takes_over_its_values_in_flight),
	KUNIT_CASE(refused_request_takes_over_no_value),
	KUNIT_CASE(parked_values_wait_until_a_slow_disk_writes_again),
	KUNIT_CASE(parked_values_do_not_wait_for_a_fast_disk),
	KUNIT_CASE(parked_value_that_is_decided_ends),
	KUNIT_CASE(full_window_refuses_only_the_bulk_writer),
	KUNIT_CASE(full_memory_refuses_only_the_bulk_writer),
	KUNIT_CASE(leader_parks_more_than_a_follower_takes),
	KUNIT_CASE(backlog_leaves_pages_for_its_slots),
	KUNIT_CASE(budget_follows_what_the_whole_group_has_in_flight),
	KUNIT_CASE(only_the_paths_of_the_fastest_quorum_count),
	{}
};

static struct kunit_suite admission_suite = {
	.name = "paxos_admission",
	.exit = cluster_exit,
	.test_cases = admission_cases,
};

kunit_test_suite(admission_suite);
