/* SPDX-License-Identifier: GPL-2.0 */
/* Clusters that node 1 leads, and whose journals write when the test says so. */
#ifndef _PAXOS_KUNIT_LED_GROUP_H
#define _PAXOS_KUNIT_LED_GROUP_H

#include "cluster.h"

#define SHORT		10

struct store {
	const char *desc;
	bool journal;
};

/* A case without a parameter has journals. */
static inline bool has_journals(struct kunit *test)
{
	const struct store *store = test->param_value;

	return !store || store->journal;
}

static inline u64 prefix_of(struct cluster *c, u8 id)
{
	return cluster_core(c, id)->log.prefix;
}

static inline u64 ballot_of(struct cluster *c)
{
	return cluster_core(c, 1)->grant.ballot;
}

static inline u64 higher_ballot(struct cluster *c, u8 id)
{
	return paxos_ballot_make(paxos_ballot_counter(ballot_of(c)) + 1, id, true);
}

static inline void write_upto(struct cluster *c, u8 id, u64 record)
{
	const struct paxos_core *core = cluster_core(c, id);
	struct paxos_event ev = {
		.type = PAXOS_EVENT_DURABLE,
		.durable = { .record = record, .prefix = core->log.prefix },
	};

	if (record <= core->durable || c->node[id - 1]->down)
		return;
	ev.durable.batch = core->batch + 1;
	do
		cluster_do(c, id, &ev);
	while (ev.more);
}

static inline void write_journal(struct cluster *c, u8 id)
{
	write_upto(c, id, cluster_core(c, id)->record);
}

static inline void write_journals(struct cluster *c)
{
	u8 id;

	for (id = 1; id <= c->n; id++)
		write_journal(c, id);
}

/* Deliver and write all that waits. No timer expires. */
static inline void settle(struct cluster *c)
{
	do {
		cluster_settle(c);
		write_journals(c);
	} while (c->head);
}

static inline void pass(struct cluster *c, u32 ms)
{
	for (settle(c); ms; ms--) {
		cluster_pass(c, 1);
		settle(c);
	}
}

static inline struct paxos_value *new_value(struct cluster *c, u8 id, u32 length)
{
	struct cluster_node *node = c->node[id - 1];

	return cluster_value(node, (u8)(CLUSTER_KEPT * (id - 1) + node->n_values + 1), length);
}

static inline struct paxos_value *append(struct cluster *c, u8 id, u32 length)
{
	struct paxos_value *value = new_value(c, id, length);

	KUNIT_EXPECT_EQ(c->test, cluster_submit(c, id, CLUSTER_OWNER, &value, 1), 0);
	return value;
}

static inline struct paxos_barrier *begin_read(struct cluster *c, u8 id)
{
	struct paxos_barrier *b = kunit_kzalloc(c->test, sizeof(*b), GFP_KERNEL);
	struct paxos_event ev = { .type = PAXOS_EVENT_BARRIER, .barrier = b };

	KUNIT_ASSERT_NOT_NULL(c->test, b);
	b->owner = CLUSTER_OWNER;
	cluster_do(c, id, &ev);
	KUNIT_EXPECT_EQ(c->test, ev.error, 0);
	return b;
}

static inline bool reads_without_heartbeat(struct cluster *c, u8 id)
{
	const struct paxos_barrier *b;

	c->losing |= BIT_ULL(PAXOS_WIRE_HEARTBEAT);
	b = begin_read(c, id);
	settle(c);
	c->losing &= ~BIT_ULL(PAXOS_WIRE_HEARTBEAT);
	return b->done;
}

static inline struct cluster *elect(struct cluster *c, u8 learners)
{
	u8 id;

	for (id = 1; id <= c->n; id++)
		cluster_add_members(c, id, learners);
	cluster_pass(c, 10);
	KUNIT_ASSERT_EQ(c->test, cluster_init(c, 1), 0);
	/* A learner gets the identity with its next HELLO. */
	cluster_pass(c, learners ? 2 * PAXOS_HELLO_MS : 10);
	cluster_lead(c, 1);
	for (id = 1; id <= c->n; id++)
		cluster_core(c, id)->volatile_store = !has_journals(c->test);
	return c;
}

static inline struct cluster *start(struct cluster *c, u8 learners)
{
	append(elect(c, learners), 1, SHORT);
	pass(c, 2 * PAXOS_HELLO_SOON_MS + 2);
	KUNIT_ASSERT_TRUE(c->test, cluster_all_have(c, 1, NULL));
	memset(c->delivered, 0, sizeof(c->delivered));
	return c;
}

static inline bool is_vote_for_leader(struct cluster *c, u8 to, struct paxos_out *out)
{
	(void)c;
	return to == 1 && out->msg.type == PAXOS_WIRE_ACCEPTED;
}

/* Give a node the message in @c->header and @c->msg. */
static inline enum paxos_reason give_message(struct cluster *c, u8 id)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MESSAGE,
		.message = { .header = &c->header, .msg = &c->msg },
	};

	cluster_do(c, id, &ev);
	return ev.reason;
}

static inline void expect_only_voter_is_heard(struct cluster *c, u8 from, u8 to)
{
	cluster_header(c->node[to - 1], from, &c->header);
	c->header.membership++;
	KUNIT_EXPECT_EQ(c->test, give_message(c, to), PAXOS_REASON_MEMBERSHIP);
	c->header.membership--;
	c->header.incarnation[0]++;
	KUNIT_EXPECT_EQ(c->test, give_message(c, to), PAXOS_REASON_INCARNATION);
	c->header.incarnation[0]--;
}

static inline void hold(struct cluster *c, u8 id)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_HOLD, .hold = PAXOS_HOLD_CLONED };

	cluster_do(c, id, &ev);
}

#endif
