// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of memberships. They check the voters of a membership, and the identity that is computed
 * from a membership.
 */

#include "cluster.h"

#define NODE(i)		((u8)(3 * (i) + 2))

static struct paxos_membership *new_membership(struct kunit *test, u8 voters)
{
	struct paxos_membership *m = kunit_kzalloc(test, sizeof(*m), GFP_KERNEL);
	u8 i;

	KUNIT_ASSERT_NOT_NULL(test, m);
	for (i = 0; i < voters; i++) {
		m->voter[i].node = NODE(i);
		memset(m->voter[i].incarnation, 0x40 + i, PAXOS_ID_BYTES);
		m->options.voters |= paxos_node_bit(NODE(i));
	}
	m->options.window = 1024;
	m->options.window_bytes = 1 << 23;
	m->options.alpha = 1024;
	paxos_quorum_default(&m->options.quorum, voters);
	return m;
}

static void membership_names_voters_with_their_incarnation(struct kunit *test)
{
	struct paxos_membership *m = new_membership(test, 15);
	u8 other[PAXOS_ID_BYTES];
	u8 i, node, named = 0;
	int byte;

	for (i = 0; i < 15; i++) {
		KUNIT_EXPECT_EQ(test, paxos_membership_index(m, NODE(i)), i);
		KUNIT_EXPECT_TRUE(test, paxos_membership_names(m, NODE(i),
							       m->voter[i].incarnation));
		/* A node with another incarnation is not that voter. P8 */
		for (byte = 0; byte < PAXOS_ID_BYTES; byte++) {
			memcpy(other, m->voter[i].incarnation, sizeof(other));
			other[byte] ^= 1;
			KUNIT_EXPECT_FALSE(test, paxos_membership_names(m, NODE(i), other));
		}
	}
	for (node = 0; node <= PAXOS_NODE_MAX; node++)
		named += paxos_membership_index(m, node) >= 0;
	KUNIT_EXPECT_EQ(test, named, 15);
}

static void unused_places_name_no_voter(struct kunit *test)
{
	static const u8 zero[PAXOS_ID_BYTES];
	struct paxos_membership *m = new_membership(test, 3);

	KUNIT_EXPECT_EQ(test, paxos_membership_index(m, 0), -1);
	KUNIT_EXPECT_FALSE(test, paxos_membership_names(m, 0, zero));
	m->voter[3].node = 60;
	KUNIT_EXPECT_EQ(test, paxos_membership_index(m, 60), -1);
}

static void equal_memberships_have_the_same_identity(struct kunit *test)
{
	u8 a[PAXOS_ID_BYTES], b[PAXOS_ID_BYTES];
	struct paxos_membership *m;

	paxos_membership_identity(new_membership(test, 5), 7, NULL, a);
	m = new_membership(test, 5);
	/* Unused entries of the array of voters do not affect the identity. */
	memset(&m->voter[5], 0xff, sizeof(m->voter[5]));
	paxos_membership_identity(m, 7, NULL, b);
	KUNIT_EXPECT_MEMEQ(test, a, b, PAXOS_ID_BYTES);
}

struct subject {
	struct paxos_membership *m;
	u32 group;
};

struct change {
	const char *desc;
	void (*make)(struct subject *s);
};

static void other_group(struct subject *s)
{
	s->group++;
}

static void other_window(struct subject *s)
{
	s->m->options.window++;
}

static void other_window_bytes(struct subject *s)
{
	s->m->options.window_bytes++;
}

static void other_alpha(struct subject *s)
{
	s->m->options.alpha++;
}

static void other_quorum_1(struct subject *s)
{
	s->m->options.quorum.phase_1++;
}

static void other_quorum_2(struct subject *s)
{
	s->m->options.quorum.phase_2++;
}

static void other_fast(struct subject *s)
{
	s->m->options.fast = true;
}

static void other_fast_quorum(struct subject *s)
{
	s->m->options.quorum.fast++;
}

static void another_node(struct subject *s)
{
	s->m->options.voters ^= paxos_node_bit(NODE(4)) | paxos_node_bit(60);
	s->m->voter[4].node = 60;
}

static void one_less(struct subject *s)
{
	s->m->options.voters ^= paxos_node_bit(NODE(4));
	s->m->options.quorum.voters--;
}

static void first_incarnation(struct subject *s)
{
	s->m->voter[0].incarnation[0] ^= 1;
}

static void last_incarnation(struct subject *s)
{
	s->m->voter[4].incarnation[PAXOS_ID_BYTES - 1] ^= 0x80;
}

static void incarnations_swapped(struct subject *s)
{
	struct paxos_voter voter = s->m->voter[1];

	memcpy(s->m->voter[1].incarnation, s->m->voter[2].incarnation, PAXOS_ID_BYTES);
	memcpy(s->m->voter[2].incarnation, voter.incarnation, PAXOS_ID_BYTES);
}

static const struct change changes[] = {
	{ "group", other_group },
	{ "window", other_window },
	{ "bytes of the window", other_window_bytes },
	{ "alpha", other_alpha },
	{ "quorum 1", other_quorum_1 },
	{ "quorum 2", other_quorum_2 },
	{ "fast quorum", other_fast_quorum },
	{ "option fast", other_fast },
	{ "another node", another_node },
	{ "one voter less", one_less },
	{ "the first voter's incarnation", first_incarnation },
	{ "the last voter's incarnation", last_incarnation },
	{ "two incarnations swapped", incarnations_swapped },
};

KUNIT_ARRAY_PARAM_DESC(changes, changes, desc);

/*
 * The identity depends on all options and voters. So a node that uses a different option or voter
 * gets a different identity, and does not belong to the group. P14
 */
static void identity_depends_on_each_option_and_voter(struct kunit *test)
{
	const struct change *param = test->param_value;
	struct subject s = { .m = new_membership(test, 5), .group = 7 };
	u8 a[PAXOS_ID_BYTES], b[PAXOS_ID_BYTES];

	paxos_membership_identity(s.m, s.group, NULL, a);
	param->make(&s);
	paxos_membership_identity(s.m, s.group, NULL, b);
	KUNIT_EXPECT_MEMNEQ(test, a, b, PAXOS_ID_BYTES);
}

/* Voters must agree on all options that the identity covers. */
static void options_with_any_difference_are_unequal(struct kunit *test)
{
	struct subject s = { .m = new_membership(test, 5), .group = 7 };
	const struct paxos_options o = s.m->options;
	unsigned int i;

	KUNIT_EXPECT_TRUE(test, paxos_options_equal(&o, &s.m->options));
	for (i = 0; i < ARRAY_SIZE(changes); i++) {
		if (changes[i].make == other_group || changes[i].make == first_incarnation ||
		    changes[i].make == last_incarnation ||
		    changes[i].make == incarnations_swapped)
			continue;
		s.m->options = o;
		changes[i].make(&s);
		KUNIT_EXPECT_FALSE_MSG(test, paxos_options_equal(&o, &s.m->options), "%s",
				       changes[i].desc);
	}
}

static struct kunit_case membership_cases[] = {
	KUNIT_CASE(membership_names_voters_with_their_incarnation),
	KUNIT_CASE(unused_places_name_no_voter),
	KUNIT_CASE(equal_memberships_have_the_same_identity),
	KUNIT_CASE_PARAM(identity_depends_on_each_option_and_voter, changes_gen_params),
	KUNIT_CASE(options_with_any_difference_are_unequal),
	{}
};

static struct kunit_suite membership_suite = {
	.name = "paxos_membership",
	.test_cases = membership_cases,
};

kunit_test_suite(membership_suite);
