// SPDX-License-Identifier: GPL-2.0
/* P41: tests of what a node knows about the releases of its members. */

#include "cluster.h"

#include "core/member/features.h"

/* A feature that no release has yet. */
#define FUTURE	BIT_ULL(63)

static const struct paxos_release later = { FUTURE, "9.1" };

static const char *version_of(struct cluster *c, u8 at, u8 member)
{
	return paxos_core_peer(cluster_core(c, at), member)->features.release.version;
}

static void restart_as(struct cluster *c, u8 id, const struct paxos_release *release)
{
	cluster_restart(c, id);
	cluster_core(c, id)->config.release = *release;
	cluster_add_members(c, id, 0);
}

/* Node 1 gets a HELLO from node 2, as the answer to a new question. */
static void hello(struct cluster_node *node, u64 now, u32 boot, u64 nonce, u64 hears)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_HELLO,
		.hello = { .echo = ++node->core.nonce, .nonce = nonce, .hears = hears },
	};
	struct paxos_header header;
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MESSAGE,
		.now = now,
		.message = { .header = &header, .msg = &msg },
	};

	cluster_header(node, 2, &header);
	header.boot = boot;
	cluster_step(node, &ev);
	KUNIT_ASSERT_EQ(node->test, ev.reason, PAXOS_REASON_OK);
}

/* Get the nonce of the question that the last step has sent to node 2, 0 = none. */
static u64 question(struct cluster_node *node)
{
	const struct paxos_out *out = cluster_out(node, PAXOS_WIRE_FEATURES, 0);

	if (!out)
		return 0;
	KUNIT_EXPECT_EQ(node->test, out->to, paxos_node_bit(2));
	KUNIT_EXPECT_FALSE(node->test, out->msg.features.answer);
	return out->msg.features.nonce;
}

static enum paxos_reason receive(struct cluster_node *node, u64 nonce, bool answer)
{
	const struct paxos_msg msg = {
		.type = PAXOS_WIRE_FEATURES,
		.features = { .nonce = nonce, .release = later, .answer = answer },
	};

	return cluster_receive(node, 2, &msg);
}

/* Make node 1, which has asked node 2 in boot 1. */
static struct cluster_node *asking_node(struct kunit *test, u64 *nonce)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);

	node->core.config.release = later;
	hello(node, 1, 1, 7, 0);
	*nonce = question(node);
	KUNIT_ASSERT_NE(test, *nonce, 0);
	return node;
}

static void members_learn_each_others_release(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_core *core = cluster_core(c, 1);
	u32 delivered;

	restart_as(c, 2, &later);
	cluster_pass(c, 20);
	KUNIT_EXPECT_STREQ(test, version_of(c, 1, 2), "9.1");
	KUNIT_EXPECT_STREQ(test, version_of(c, 3, 2), "9.1");
	/* A node uses only what it has itself. */
	KUNIT_EXPECT_EQ(test, paxos_features_members(core, FUTURE), 0);
	core->config.release.features = FUTURE | PAXOS_FEATURE_UNIVERSAL;
	KUNIT_EXPECT_EQ(test, paxos_features_members(core, 0), 6);
	KUNIT_EXPECT_EQ(test, paxos_features_members(core, FUTURE), 2);
	KUNIT_EXPECT_EQ(test, paxos_features_members(core, FUTURE | PAXOS_FEATURE_UNIVERSAL), 0);
	cluster_pass(c, 2000);
	delivered = c->delivered[PAXOS_WIRE_FEATURES];
	cluster_pass(c, 10000);
	KUNIT_EXPECT_EQ(test, c->delivered[PAXOS_WIRE_FEATURES], delivered);
	cluster_no_alarm(c);
}

static void lost_question_is_repeated(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	c->losing = BIT_ULL(PAXOS_WIRE_FEATURES);
	restart_as(c, 2, &later);
	cluster_pass(c, 2500);
	KUNIT_EXPECT_STREQ(test, version_of(c, 1, 2), "");
	c->losing = 0;
	cluster_pass(c, 5000);
	KUNIT_EXPECT_STREQ(test, version_of(c, 1, 2), "9.1");
}

static void member_that_never_answers_is_asked_ever_more_rarely(struct kunit *test)
{
	u64 first, second, asked = 0;
	struct cluster_node *node = asking_node(test, &first);

	for (second = 1; second < 3 * 4096; second++) {
		hello(node, 1 + second * 1000, 1, 0, 1);
		if (!question(node))
			continue;
		asked++;
		KUNIT_EXPECT_EQ(test, question(node), first);
		KUNIT_EXPECT_EQ(test, second + 1,
				asked < 13 ? BIT_ULL(asked) : (asked - 11) * 4096);
	}
	KUNIT_EXPECT_EQ(test, asked, 14);
}

static void new_boot_ends_the_features(struct kunit *test)
{
	u64 nonce;
	struct cluster_node *node = asking_node(test, &nonce);

	KUNIT_EXPECT_EQ(test, receive(node, nonce, true), PAXOS_REASON_OK);
	hello(node, 2, 1, 8, 1);
	hello(node, 3, 1, 0, 0);
	KUNIT_EXPECT_EQ(test, paxos_features_members(&node->core, FUTURE), 2);
	hello(node, 4, 2, 0, 1);
	nonce = question(node);
	KUNIT_EXPECT_NE(test, nonce, 0);
	KUNIT_EXPECT_EQ(test, paxos_features_members(&node->core, FUTURE), 0);
	/* This answer has boot 1 in its header. */
	KUNIT_EXPECT_EQ(test, receive(node, nonce, true), PAXOS_REASON_INCARNATION);
	KUNIT_EXPECT_EQ(test, paxos_features_members(&node->core, FUTURE), 0);
}

static void restart_with_the_same_boot_ends_the_features(struct kunit *test)
{
	u64 nonce;
	struct cluster_node *node = asking_node(test, &nonce);

	KUNIT_EXPECT_EQ(test, receive(node, nonce, true), PAXOS_REASON_OK);
	hello(node, 2, 1, 7, 0);
	KUNIT_EXPECT_NE(test, question(node), 0);
	KUNIT_EXPECT_EQ(test, receive(node, nonce, true), PAXOS_REASON_STALE);
	KUNIT_EXPECT_EQ(test, paxos_features_members(&node->core, FUTURE), 0);
}

static void question_is_answered_and_not_believed(struct kunit *test)
{
	u64 nonce;
	struct cluster_node *node = asking_node(test, &nonce);
	const struct paxos_out *out;

	node->core.config.release = (struct paxos_release){ FUTURE, "3.4" };
	KUNIT_EXPECT_EQ(test, receive(node, nonce, false), PAXOS_REASON_OK);
	out = cluster_out(node, PAXOS_WIRE_FEATURES, 0);
	KUNIT_ASSERT_NOT_NULL(test, out);
	KUNIT_EXPECT_TRUE(test, out->msg.features.answer);
	KUNIT_EXPECT_EQ(test, out->msg.features.nonce, nonce);
	KUNIT_EXPECT_EQ(test, out->msg.features.release.features, FUTURE | PAXOS_FEATURES_ALWAYS);
	KUNIT_EXPECT_STREQ(test, (const char *)out->msg.features.release.version, "3.4");
	KUNIT_EXPECT_EQ(test, paxos_features_members(&node->core, FUTURE), 0);
}

static const struct paxos_release outdated = { .version = "0.7" };

static enum paxos_reason answer_as(struct cluster_node *node, u64 nonce, const char *version)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_FEATURES,
		.features = { .nonce = nonce, .answer = true },
	};

	memcpy(msg.features.release.version, version, strlen(version));
	return cluster_receive(node, 2, &msg);
}

static void only_a_release_before_0_8_is_refused(struct kunit *test)
{
	static const struct {
		const char *version;
		bool refused;
	} releases[] = {
		{ "0.2", true }, { "0.7", true }, { "0.7.1", true }, { "0.7+deb12u1", true },
		{ "0.8" }, { "0.9" }, { "0.10" }, { "0.70" }, { "1.0" }, { "1.7" }, { "10.2" },
		{ "0" }, { "0." }, { "0-7" },
	};
	size_t i;

	for (i = 0; i < ARRAY_SIZE(releases); i++) {
		u64 nonce;
		struct cluster_node *node = asking_node(test, &nonce);

		KUNIT_EXPECT_EQ(test, answer_as(node, nonce, releases[i].version), PAXOS_REASON_OK);
		KUNIT_EXPECT_EQ_MSG(test, receive(node, 9, false),
				    releases[i].refused ? PAXOS_REASON_RELEASE : PAXOS_REASON_OK,
				    "release %s", releases[i].version);
	}
}

static void outdated_voter_gets_no_promise(struct kunit *test)
{
	const struct paxos_msg prepare = {
		.type = PAXOS_WIRE_PREPARE,
		.prepare = { .ballot = paxos_ballot_make(1, 2, true), .from = 1, .nonce = 1 },
	};
	u64 nonce;
	struct cluster_node *node = asking_node(test, &nonce);

	answer_as(node, nonce, "0.7");
	KUNIT_EXPECT_EQ(test, cluster_receive(node, 2, &prepare), PAXOS_REASON_RELEASE);
	KUNIT_EXPECT_EQ(test, node->ob->n_out, 0);
	/* After a restart, it takes part until it has answered again. */
	hello(node, 2, 1, 7, 0);
	KUNIT_EXPECT_NE(test, question(node), 0);
	KUNIT_EXPECT_EQ(test, cluster_receive(node, 2, &prepare), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_outs(node, PAXOS_WIRE_PROMISE), 1);
}

static void question_of_an_outdated_release_refuses_nobody(struct kunit *test)
{
	const struct paxos_msg replay = {
		.type = PAXOS_WIRE_FEATURES,
		.features = { .nonce = 5, .release = outdated },
	};
	u64 nonce;
	struct cluster_node *node = asking_node(test, &nonce);

	KUNIT_EXPECT_EQ(test, cluster_receive(node, 2, &replay), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, answer_as(node, nonce + 1, "0.7"), PAXOS_REASON_STALE);
	KUNIT_EXPECT_EQ(test, receive(node, 9, false), PAXOS_REASON_OK);
}

static bool hears(struct cluster *c, u8 at, u8 member)
{
	struct paxos_core *core = cluster_core(c, at);

	return paxos_core_hears(core, paxos_core_peer(core, member));
}

static void outdated_member_is_silent_until_it_returns_upgraded(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	int starts;

	for (starts = 0; starts < 2; starts++) {
		restart_as(c, 2, &outdated);
		cluster_pass(c, 4 * PAXOS_SILENT_MS);
		KUNIT_EXPECT_FALSE(test, hears(c, 1, 2));
		KUNIT_EXPECT_TRUE(test, hears(c, 1, 3));
		KUNIT_EXPECT_STREQ(test, version_of(c, 1, 2), "0.7");
	}
	restart_as(c, 2, &later);
	cluster_pass(c, 4 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_TRUE(test, hears(c, 1, 2));
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 1)->peer[1].admitted);
	KUNIT_EXPECT_STREQ(test, version_of(c, 1, 2), "9.1");
}

static void member_whose_answers_are_lost_is_not_refused(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);

	restart_as(c, 2, &outdated);
	cluster_pass(c, 4 * PAXOS_SILENT_MS);
	c->losing = BIT_ULL(PAXOS_WIRE_FEATURES);
	restart_as(c, 2, &later);
	cluster_pass(c, 4 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_STREQ(test, version_of(c, 1, 2), "");
	KUNIT_EXPECT_TRUE(test, hears(c, 1, 2));
	KUNIT_EXPECT_TRUE(test, cluster_core(c, 1)->peer[1].admitted);
}

static struct kunit_case features_cases[] = {
	KUNIT_CASE(members_learn_each_others_release),
	KUNIT_CASE(lost_question_is_repeated),
	KUNIT_CASE(member_that_never_answers_is_asked_ever_more_rarely),
	KUNIT_CASE(new_boot_ends_the_features),
	KUNIT_CASE(restart_with_the_same_boot_ends_the_features),
	KUNIT_CASE(question_is_answered_and_not_believed),
	KUNIT_CASE(only_a_release_before_0_8_is_refused),
	KUNIT_CASE(outdated_voter_gets_no_promise),
	KUNIT_CASE(question_of_an_outdated_release_refuses_nobody),
	KUNIT_CASE(outdated_member_is_silent_until_it_returns_upgraded),
	KUNIT_CASE(member_whose_answers_are_lost_is_not_refused),
	{}
};

static struct kunit_suite features_suite = {
	.name = "paxos_features",
	.exit = cluster_exit,
	.test_cases = features_cases,
};

kunit_test_suite(features_suite);
