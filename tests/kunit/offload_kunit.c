// SPDX-License-Identifier: GPL-2.0
/* A node stops sending trains to a member if only they are lost. */

#include "cluster.h"

#include "core/transport/offload.h"
#include "core/transport/path.h"

#define MEMBER		paxos_node_bit(2)
#define FIRST		0x1
#define SECOND		0x2
#define TRAIN		(FIRST | SECOND)

/* A node, and its path to node 2. */
struct bed {
	struct cluster_node *node;
	u64 trained;		/* it sends trains to these members */
	bool loses_values;
	u32 lost;		/* the probes of each trial that never arrive, one bit each */
	u32 percent;		/* random loss of probes */
	u32 seed;
	u32 trials;
	u32 broken_ms;
};

static struct bed new_bed(struct kunit *test, u32 lost)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);

	return (struct bed){
		.node = node, .trained = MEMBER, .loses_values = true, .lost = lost, .seed = 1,
	};
}

static void answer_probes(struct bed *bed)
{
	struct cluster_node *node = bed->node;
	u16 i;

	for (i = 0; i < node->ob->n_out; i++) {
		struct paxos_msg *msg = &node->ob->out[i].msg;

		bed->trials += msg->path.begins_train;
		if (bed->lost >> i & 1 || cluster_random(&bed->seed) % 100 < bed->percent)
			continue;
		msg->path.answer = true;
		KUNIT_EXPECT_EQ(node->test, paxos_path_receive(&node->core, 2, msg, NULL),
				PAXOS_REASON_OK);
	}
}

/* Let @ms pass. Returns the members that get no trains afterwards. */
static u64 pass(struct bed *bed, u32 ms)
{
	struct paxos_core *core = &bed->node->core;
	const u64 end = core->now + ms;

	for (; core->now < end; core->now += PAXOS_RETRY_MS) {
		if (bed->loses_values)
			paxos_flow_lost(core, 2);
		paxos_outbox_init(bed->node->ob);
		paxos_offload_tick(core, bed->trained & ~core->offloads.broken, bed->node->ob);
		answer_probes(bed);
		if (core->offloads.broken)
			bed->broken_ms += PAXOS_RETRY_MS;
	}
	return core->offloads.broken;
}

static void lost_or_cut_trains_end_within_half_a_second(struct kunit *test)
{
	u32 lost;

	for (lost = FIRST; lost <= TRAIN; lost++) {
		struct bed bed = new_bed(test, lost);

		KUNIT_EXPECT_EQ(test, pass(&bed, 500), MEMBER);
	}
}

static void broken_device_is_found_on_a_lossy_path(struct kunit *test)
{
	struct bed bed = new_bed(test, TRAIN);

	bed.percent = 5;
	pass(&bed, 600000);
	KUNIT_EXPECT_GT(test, bed.broken_ms, 595000);
}

static void trials_become_rare_and_find_the_mended_device(struct kunit *test)
{
	struct bed bed = new_bed(test, TRAIN);

	pass(&bed, 70000);
	bed.loses_values = false;
	bed.trials = 0;
	KUNIT_EXPECT_EQ(test, pass(&bed, 640000), MEMBER);
	KUNIT_EXPECT_EQ(test, bed.trials, 10);
	bed.lost = 0;
	KUNIT_EXPECT_EQ(test, pass(&bed, 65000), 0);
	KUNIT_EXPECT_EQ(test, paxos_offload_deadline(&bed.node->core), U64_MAX);
}

static void random_loss_keeps_the_trains(struct kunit *test)
{
	struct bed bed = new_bed(test, 0);

	for (bed.percent = 1; bed.percent < 100; bed.percent += 10)
		pass(&bed, 600000);
	KUNIT_EXPECT_GT(test, bed.trials, 5000);
	KUNIT_EXPECT_EQ(test, bed.broken_ms, 0);
}

/* The queue has room for no probe, for a single one, or for the first one, two or three. */
static void full_queue_keeps_the_trains(struct kunit *test)
{
	static const u8 lost[] = { 0xf, 0xb, 0xe, 0xc, 0x8 };
	size_t i;

	for (i = 0; i < ARRAY_SIZE(lost); i++) {
		struct bed bed = new_bed(test, lost[i]);

		pass(&bed, 20000);
		KUNIT_EXPECT_EQ(test, bed.trials, 20);
		KUNIT_EXPECT_EQ(test, bed.broken_ms, 0);
	}
}

static void trial_needs_trains_and_loss(struct kunit *test)
{
	struct bed bed[] = { new_bed(test, TRAIN), new_bed(test, TRAIN) };
	size_t i;

	bed[0].trained = 0;
	bed[1].loses_values = false;
	for (i = 0; i < ARRAY_SIZE(bed); i++) {
		KUNIT_EXPECT_EQ(test, pass(&bed[i], 5000), 0);
		KUNIT_EXPECT_EQ(test, bed[i].trials, 0);
	}
}

static void tick_begins_a_trial_and_plans_its_end(struct kunit *test)
{
	struct paxos_event tick = { .type = PAXOS_EVENT_TICK, .now = 100, .trained = MEMBER };
	struct cluster_node *node = new_bed(test, 0).node;

	paxos_flow_lost(&node->core, 2);
	cluster_step(node, &tick);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_PATH), 4);
	KUNIT_EXPECT_EQ(test, paxos_core_deadline(&node->core), 100 + PAXOS_RETRY_MS);
}

static struct kunit_case offload_cases[] = {
	KUNIT_CASE(lost_or_cut_trains_end_within_half_a_second),
	KUNIT_CASE(broken_device_is_found_on_a_lossy_path),
	KUNIT_CASE(trials_become_rare_and_find_the_mended_device),
	KUNIT_CASE(random_loss_keeps_the_trains),
	KUNIT_CASE(full_queue_keeps_the_trains),
	KUNIT_CASE(trial_needs_trains_and_loss),
	KUNIT_CASE(tick_begins_a_trial_and_plans_its_end),
	{}
};

static struct kunit_suite offload_suite = {
	.name = "paxos_offload",
	.exit = cluster_exit,
	.test_cases = offload_cases,
};

kunit_test_suite(offload_suite);
