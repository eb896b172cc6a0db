// SPDX-License-Identifier: GPL-2.0
/* Tests of the mark that a divergence leaves. P21a to P21e, P39 */

#include "core/member/change.h"
#include "core/state/divergence.h"
#include "led_group.h"

#define RETURN_TIME	(4 * PAXOS_SILENT_MS)	/* after which a voter has its vote back */

/* Like pass(), but the candidate at node 1 renews its grant. */
static void run(struct cluster *c, u32 ms)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_RENEW, .grant.owner = CLUSTER_OWNER };

	for (; ms; ms -= min(ms, 500U)) {
		ev.grant.ballot = ballot_of(c);
		if (ev.grant.ballot && !c->node[0]->down)
			cluster_do(c, 1, &ev);
		pass(c, min(ms, 500U));
	}
}

static bool is_marked(struct cluster *c, u8 id)
{
	return cluster_core(c, id)->divergence.marked;
}

static int try_read(struct cluster *c, u8 id)
{
	struct paxos_barrier *b = kunit_kzalloc(c->test, sizeof(*b), GFP_KERNEL);
	struct paxos_event ev = { .type = PAXOS_EVENT_BARRIER, .barrier = b };

	KUNIT_ASSERT_NOT_NULL(c->test, b);
	b->owner = CLUSTER_OWNER;
	cluster_do(c, id, &ev);
	KUNIT_EXPECT_EQ(c->test, !ev.error, !ev.why);
	run(c, 100);
	KUNIT_EXPECT_EQ(c->test, b->done, !ev.error);
	return ev.error;
}

static int try_write(struct cluster *c, u8 id)
{
	struct paxos_value *value = new_value(c, id, SHORT);
	const int error = cluster_submit(c, id, CLUSTER_OWNER, &value, 1);
	const u32 before = c->node[id - 1]->n_done;

	run(c, 100);
	KUNIT_EXPECT_EQ(c->test, c->node[id - 1]->n_done, before + !error);
	return error;
}

static void expect_service(struct cluster *c, u8 id, int error)
{
	KUNIT_EXPECT_EQ_MSG(c->test, try_read(c, id), error, "node %u", id);
	KUNIT_EXPECT_EQ_MSG(c->test, try_write(c, id), error, "node %u", id);
}

static int clear(struct cluster *c, u8 id)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_CLEAR };

	cluster_do(c, id, &ev);
	return ev.error;
}

/* Let a node take a value of its own as chosen. */
static void choose(struct cluster *c, u8 id, u64 instance)
{
	struct paxos_value *value = new_value(c, id, SHORT);
	struct paxos_event ev = { .type = PAXOS_EVENT_TICK };
	struct paxos_core *core = cluster_core(c, id);
	enum paxos_reason reason;
	struct paxos_slot *slot = paxos_log_slot(&core->log, instance, &reason);

	KUNIT_ASSERT_NOT_NULL(c->test, slot);
	c->diverged = true;
	paxos_learner_chosen(core, slot, value, c->node[id - 1]->ob);
	cluster_do(c, id, &ev);
}

/* The last node is down, and has another value than the others at instance 2. Node 1 leads. */
static struct cluster *split(struct kunit *test, u8 n)
{
	struct cluster *c = start(cluster_new(test, n), 0);

	c->cut[n - 1] = ~0ULL;
	choose(c, n, 2);
	c->node[n - 1]->down = true;
	append(c, 1, SHORT);
	append(c, 1, SHORT);
	run(c, 100);
	KUNIT_ASSERT_EQ(test, prefix_of(c, 1), 3);
	cluster_no_alarm(c);
	c->cut[n - 1] = 0;
	return c;
}

static struct cluster *diverge(struct kunit *test, u8 n)
{
	struct cluster *c = split(test, n);

	c->node[n - 1]->down = false;
	run(c, 3 * PAXOS_HELLO_MS);
	return c;
}

/* Give node @to a HELLO of node @from with this prefix and hash. */
static void report(struct cluster *c, u8 from, u8 to, u64 prefix, u64 hash)
{
	paxos_core_header(cluster_core(c, from), &c->header);
	c->header.type = PAXOS_WIRE_HELLO;
	memset(&c->msg, 0, sizeof(c->msg));
	c->msg.type = PAXOS_WIRE_HELLO;
	c->msg.hello.state = PAXOS_STATE_VOTING;
	c->msg.hello.prefix = prefix;
	c->msg.hello.hash = hash;
	KUNIT_EXPECT_EQ(c->test, give_message(c, to), PAXOS_REASON_OK);
}

static u64 hash_of(struct cluster *c, u8 id, u64 instance)
{
	return paxos_log_hash(&cluster_core(c, id)->log, instance);
}

static void lose_state(struct cluster *c, u8 id)
{
	cluster_restart(c, id);
	cluster_add_members(c, id, 0);
}

static bool votes(struct cluster *c, u8 id)
{
	return cluster_core(c, id)->state == PAXOS_STATE_VOTING;
}

static void only_the_majority_serves_after_a_divergence(struct kunit *test)
{
	struct cluster *c = diverge(test, 3);
	u8 id;

	for (id = 1; id <= 3; id++) {
		KUNIT_EXPECT_TRUE(test, is_marked(c, id));
		expect_service(c, id, id == 3 ? -ENOTRECOVERABLE : 0);
	}
	KUNIT_EXPECT_EQ(test, cluster_change(c, 3, 2, 0), -ENOTRECOVERABLE);
	KUNIT_EXPECT_EQ(test, paxos_divergence_matching(cluster_core(c, 1)), 3);
	KUNIT_EXPECT_EQ(test, paxos_divergence_differing(cluster_core(c, 1)), 4);
}

static void outvoted_node_votes_and_trims(struct kunit *test)
{
	struct cluster *c = diverge(test, 3);

	c->node[1]->down = true;
	expect_service(c, 1, 0);
	cluster_trim(c, 3, prefix_of(c, 3), 0);
	run(c, 2 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_TRUE(test, is_marked(c, 3));
	expect_service(c, 3, -ENOTRECOVERABLE);
}

static void one_against_one_waits_for_the_third_voter(struct kunit *test)
{
	struct cluster *c = split(test, 3);

	c->node[1]->down = true;
	c->node[2]->down = false;
	run(c, 3 * PAXOS_HELLO_MS);
	expect_service(c, 3, -EAGAIN);
	c->node[1]->down = false;
	run(c, 3 * PAXOS_HELLO_MS);
	expect_service(c, 3, -ENOTRECOVERABLE);
}

/* The others have trimmed the instance that node 3 reports, and its own HELLOs are always late. */
static void hash_from_ahead_is_compared_before_a_barrier_ends(struct kunit *test)
{
	struct cluster *c = split(test, 3);
	const struct paxos_barrier *b;

	c->losing = BIT_ULL(PAXOS_WIRE_HELLO);
	c->node[2]->down = false;
	report(c, 1, 3, 3, hash_of(c, 1, 3));
	report(c, 1, 3, 1000, 1);
	b = begin_read(c, 3);
	KUNIT_EXPECT_FALSE(test, is_marked(c, 3));
	run(c, 500);
	KUNIT_EXPECT_GE(test, prefix_of(c, 3), 3);
	KUNIT_EXPECT_TRUE(test, is_marked(c, 3));
	KUNIT_EXPECT_FALSE(test, b->done);
}

static void late_match_does_not_undo_a_difference(struct kunit *test)
{
	struct cluster *c = diverge(test, 3);

	report(c, 3, 1, 1, hash_of(c, 3, 1));
	KUNIT_EXPECT_EQ(test, paxos_divergence_differing(cluster_core(c, 1)), 4);
}

static void match_below_the_mark_does_not_count(struct kunit *test)
{
	struct cluster *c = start(cluster_new(test, 3), 0);

	c->losing = BIT_ULL(PAXOS_WIRE_HELLO);
	append(c, 1, SHORT);
	run(c, 100);
	report(c, 3, 1, 2, hash_of(c, 1, 2) + 1);
	report(c, 2, 1, 1, hash_of(c, 2, 1));
	expect_service(c, 1, -EAGAIN);
	report(c, 2, 1, 2, hash_of(c, 2, 2));
	expect_service(c, 1, 0);
}

/* Node 2 may have lost a flush since its last HELLO, and may have the other log now. */
static void match_from_before_the_difference_does_not_count(struct kunit *test)
{
	struct cluster *c = start(cluster_new(test, 3), 0);

	c->losing = BIT_ULL(PAXOS_WIRE_HELLO);
	append(c, 1, SHORT);
	run(c, 100);
	report(c, 2, 1, 2, hash_of(c, 2, 2));
	report(c, 3, 1, 2, hash_of(c, 1, 2) + 1);
	expect_service(c, 1, -EAGAIN);
	report(c, 2, 1, 2, hash_of(c, 2, 2));
	expect_service(c, 1, 0);
}

/* P39: neither value is chosen, and only a submission could take the prefix there. */
static void false_values_above_the_prefix_stop_nobody(struct kunit *test)
{
	struct cluster *c = start(cluster_new(test, 3), 0);
	u8 id;

	for (id = 1; id <= 3; id++)
		paxos_divergence_contradict(cluster_core(c, id), id % 3 + 1, prefix_of(c, id) + 5,
					    c->node[id - 1]->ob);
	run(c, 3 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_TRUE(test, is_marked(c, 1));
	expect_service(c, 1, 0);
}

static void further_differences_of_a_member_need_no_new_match(struct kunit *test)
{
	struct cluster *c = diverge(test, 3);
	const struct paxos_note *note;

	c->losing = BIT_ULL(PAXOS_WIRE_HELLO);
	expect_service(c, 1, 0);
	report(c, 3, 1, prefix_of(c, 1), hash_of(c, 1, prefix_of(c, 1)) + 1);
	note = cluster_note(c->node[0], PAXOS_NOTE_ALARM, 0);
	KUNIT_ASSERT_NOT_NULL(test, note);
	KUNIT_EXPECT_FALSE(test, note->news);
	expect_service(c, 1, 0);
}

/* P39: node 2 is always a few instances ahead or behind, and node 1 keeps trimming. */
static void false_hello_under_load_stops_nobody(struct kunit *test)
{
	struct cluster *c = start(cluster_new(test, 3), 0);
	struct paxos_value *value[40];
	u32 taken = 0, ms;

	cluster_values(c, 1, value, ARRAY_SIZE(value), SHORT);
	for (ms = 0; ms < 400 && taken < ARRAY_SIZE(value); ms += 5) {
		const int error = cluster_submit(c, 1, CLUSTER_OWNER, &value[taken], 1);

		KUNIT_EXPECT_TRUE(test, !error || error == -EAGAIN);
		taken += !error;
		run(c, 5);
		if (ms == 50) {
			report(c, 3, 1, prefix_of(c, 1), 1);
			c->node[2]->down = true;
			KUNIT_EXPECT_TRUE(test, cluster_note(c->node[0], PAXOS_NOTE_ALARM, 0));
		}
		cluster_trim(c, 1, paxos_core_peer(cluster_core(c, 1), 2)->saved, 0);
	}
	KUNIT_EXPECT_EQ(test, taken, ARRAY_SIZE(value));
	KUNIT_EXPECT_TRUE(test, is_marked(c, 1));
	expect_service(c, 1, 0);
	expect_service(c, 2, 0);
}

static void snapshot_of_the_minority_voids_the_matches(struct kunit *test)
{
	struct cluster *c = diverge(test, 3);
	struct paxos_base *base;
	u64 last;

	c->cut[0] = paxos_node_bit(2);
	c->cut[2] = paxos_node_bit(2);
	expect_service(c, 1, 0);
	last = prefix_of(c, 3);
	base = cluster_base(c, 3, last, 0);
	KUNIT_EXPECT_TRUE(test, paxos_divergence_serves(cluster_core(c, 2)));
	KUNIT_ASSERT_EQ(test, cluster_install(c, 2, base, last), 0);
	KUNIT_EXPECT_FALSE(test, paxos_divergence_serves(cluster_core(c, 2)));
}

static void disagreement_marks_the_node(struct kunit *test)
{
	struct cluster *c = start(cluster_new(test, 3), 0);

	c->losing = BIT_ULL(PAXOS_WIRE_HELLO);
	append(c, 1, SHORT);
	run(c, 100);
	choose(c, 2, 2);
	KUNIT_EXPECT_TRUE(test, is_marked(c, 2));
	expect_service(c, 2, -EAGAIN);
	c->losing = 0;
	run(c, PAXOS_HELLO_MS);
	expect_service(c, 2, 0);
}

static void equivocation_refuses_nothing(struct kunit *test)
{
	struct cluster *c = start(cluster_new(test, 3), 0);
	struct paxos_core *core = cluster_core(c, 2);

	c->losing = BIT_ULL(PAXOS_WIRE_HELLO);
	paxos_acceptor_vote(core, 1, paxos_log_find(&core->log, 1), ballot_of(c),
			    new_value(c, 2, SHORT), c->node[1]->ob);
	KUNIT_EXPECT_TRUE(test, core->divergence.equivocated);
	KUNIT_EXPECT_FALSE(test, is_marked(c, 2));
	expect_service(c, 2, 0);
	KUNIT_EXPECT_EQ(test, clear(c, 2), 0);
	KUNIT_EXPECT_FALSE(test, core->divergence.equivocated);
}

/* Node 2 copies the log of the leader, and would make that log win. */
static void voter_without_state_breaks_no_tie(struct kunit *test)
{
	struct cluster *c = diverge(test, 3);

	lose_state(c, 2);
	c->cut[2] = paxos_node_bit(2);
	run(c, PAXOS_SILENT_MS);
	c->cut[2] = 0;
	run(c, RETURN_TIME);
	KUNIT_ASSERT_EQ(test, cluster_core(c, 2)->log.hash, cluster_core(c, 1)->log.hash);
	KUNIT_EXPECT_FALSE(test, paxos_change_is_pending(cluster_core(c, 1)));
	KUNIT_EXPECT_FALSE(test, votes(c, 2));
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 2, PAXOS_ROLE_VOTER), -ENOTRECOVERABLE);
	expect_service(c, 1, -ENOTRECOVERABLE);
	expect_service(c, 2, -ENOTRECOVERABLE);
}

static void loser_gets_its_vote_back_despite_the_mark(struct kunit *test)
{
	struct cluster *c = diverge(test, 3);

	KUNIT_EXPECT_EQ(test, clear(c, 1), -EBUSY);
	lose_state(c, 3);
	run(c, RETURN_TIME);
	KUNIT_EXPECT_TRUE(test, votes(c, 3));
	KUNIT_EXPECT_TRUE(test, is_marked(c, 1));
	KUNIT_EXPECT_FALSE(test, is_marked(c, 3));
	KUNIT_EXPECT_EQ(test, clear(c, 1), 0);
	run(c, 2 * PAXOS_HELLO_MS);
	KUNIT_EXPECT_FALSE(test, is_marked(c, 1));
}

static void copy_of_the_minority_gets_no_vote(struct kunit *test)
{
	struct cluster *c = diverge(test, 5);
	u8 id;

	lose_state(c, 4);
	for (id = 1; id <= 3; id++)
		c->cut[id - 1] = paxos_node_bit(4);
	run(c, PAXOS_SILENT_MS);
	memset(c->cut, 0, sizeof(c->cut));
	run(c, RETURN_TIME);
	KUNIT_ASSERT_EQ(test, cluster_core(c, 4)->log.hash, cluster_core(c, 5)->log.hash);
	KUNIT_EXPECT_FALSE(test, votes(c, 4));
	KUNIT_EXPECT_EQ(test, cluster_change(c, 1, 4, PAXOS_ROLE_VOTER), -ENOTCONN);
	expect_service(c, 1, 0);
}

static int compared(struct cluster *c, u8 id, u8 member, u64 instance, bool differs)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_COMPARED,
		.compared = { instance, member, differs },
	};

	cluster_do(c, id, &ev);
	return ev.error;
}

static void result_of_a_program_counts_for_a_trimmed_instance(struct kunit *test)
{
	struct cluster *c = split(test, 3);

	c->losing = BIT_ULL(PAXOS_WIRE_HELLO);
	cluster_trim(c, 1, 3, 0);
	KUNIT_EXPECT_EQ(test, compared(c, 1, 4, 2, true), -ENOENT);
	KUNIT_EXPECT_EQ(test, compared(c, 1, 3, 0, true), -ENODATA);
	KUNIT_EXPECT_EQ(test, compared(c, 1, 3, 4, true), -ENODATA);
	KUNIT_EXPECT_EQ(test, compared(c, 1, 2, 2, false), 0);
	KUNIT_EXPECT_FALSE(test, is_marked(c, 1));
	KUNIT_EXPECT_EQ(test, compared(c, 1, 3, 2, true), 0);
	KUNIT_EXPECT_EQ(test, paxos_divergence_differing(cluster_core(c, 1)), 4);
	KUNIT_EXPECT_EQ(test, compared(c, 1, 2, 1, false), 0);
	expect_service(c, 1, -EAGAIN);
	KUNIT_EXPECT_EQ(test, compared(c, 1, 2, 2, false), 0);
	expect_service(c, 1, 0);
}

/* Node 3 has given up the other log, and copies a snapshot of the majority. */
static struct cluster *copy(struct kunit *test)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_COPY };
	struct cluster *c = diverge(test, 3);

	lose_state(c, 3);
	cluster_do(c, 3, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -EPERM);
	run(c, PAXOS_HELLO_MS);
	ev = (struct paxos_event){ .type = PAXOS_EVENT_COPY };
	cluster_do(c, 3, &ev);
	KUNIT_ASSERT_EQ(test, ev.error, 0);
	run(c, RETURN_TIME);
	KUNIT_EXPECT_TRUE(test, is_marked(c, 3));
	KUNIT_EXPECT_FALSE(test, votes(c, 3));
	expect_service(c, 3, 0);
	return c;
}

static void copy_gets_its_vote_back_on_request(struct kunit *test)
{
	struct cluster *c = copy(test);

	KUNIT_EXPECT_EQ(test, cluster_change(c, 3, 3, PAXOS_ROLE_VOTER), 0);
	run(c, RETURN_TIME);
	KUNIT_EXPECT_TRUE(test, votes(c, 3));
}

static void copy_gets_its_vote_back_when_it_is_cleared(struct kunit *test)
{
	struct cluster *c = copy(test);

	KUNIT_EXPECT_EQ(test, clear(c, 3), 0);
	run(c, RETURN_TIME);
	KUNIT_EXPECT_TRUE(test, votes(c, 3));
}

/* The longer log of node 2 is no reason to give up that of node 3. */
static void minority_serves_after_its_recovery(struct kunit *test)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_RECOVER };
	struct cluster *c = diverge(test, 3);

	c->node[0]->down = true;
	hold(c, 2);
	c->losing = BIT_ULL(PAXOS_WIRE_VALUES);
	choose(c, 2, prefix_of(c, 2) + 1);
	cluster_do(c, 3, &ev);
	run(c, PAXOS_SILENT_MS + 1);
	KUNIT_EXPECT_EQ(test, clear(c, 3), -EBUSY);
	cluster_do(c, 3, &ev);
	KUNIT_ASSERT_EQ(test, ev.error, 0);
	run(c, PAXOS_HELLO_MS);
	KUNIT_EXPECT_TRUE(test, is_marked(c, 3));
	KUNIT_EXPECT_TRUE(test, paxos_divergence_serves(cluster_core(c, 3)));
	KUNIT_EXPECT_EQ(test, clear(c, 3), 0);
}

static void minority_cannot_clear_its_mark_alone(struct kunit *test)
{
	struct cluster *c = diverge(test, 3);

	c->node[0]->down = true;
	c->node[1]->down = true;
	run(c, PAXOS_SILENT_MS + 1);
	KUNIT_EXPECT_EQ(test, clear(c, 3), -EBUSY);
	KUNIT_EXPECT_TRUE(test, is_marked(c, 3));
}

static struct kunit_case divergence_cases[] = {
	KUNIT_CASE(only_the_majority_serves_after_a_divergence),
	KUNIT_CASE(outvoted_node_votes_and_trims),
	KUNIT_CASE(one_against_one_waits_for_the_third_voter),
	KUNIT_CASE(hash_from_ahead_is_compared_before_a_barrier_ends),
	KUNIT_CASE(late_match_does_not_undo_a_difference),
	KUNIT_CASE(match_below_the_mark_does_not_count),
	KUNIT_CASE(match_from_before_the_difference_does_not_count),
	KUNIT_CASE(false_values_above_the_prefix_stop_nobody),
	KUNIT_CASE(further_differences_of_a_member_need_no_new_match),
	KUNIT_CASE(false_hello_under_load_stops_nobody),
	KUNIT_CASE(snapshot_of_the_minority_voids_the_matches),
	KUNIT_CASE(disagreement_marks_the_node),
	KUNIT_CASE(equivocation_refuses_nothing),
	KUNIT_CASE(voter_without_state_breaks_no_tie),
	KUNIT_CASE(loser_gets_its_vote_back_despite_the_mark),
	KUNIT_CASE(copy_of_the_minority_gets_no_vote),
	KUNIT_CASE(result_of_a_program_counts_for_a_trimmed_instance),
	KUNIT_CASE(copy_gets_its_vote_back_on_request),
	KUNIT_CASE(copy_gets_its_vote_back_when_it_is_cleared),
	KUNIT_CASE(minority_serves_after_its_recovery),
	KUNIT_CASE(minority_cannot_clear_its_mark_alone),
	{}
};

static struct kunit_suite divergence_suite = {
	.name = "paxos_divergence",
	.exit = cluster_exit,
	.test_cases = divergence_cases,
};

kunit_test_suite(divergence_suite);
