// SPDX-License-Identifier: GPL-2.0
/* Tests of paxos_step(): checks of the sender, requests of the operator, and deadlines. */

#include "cluster.h"
#include "core/state/reap.h"

struct bed {
	struct cluster_node *node;
	struct paxos_header header;
	struct paxos_msg msg;
	struct paxos_entry entry;
	u8 bytes[50];
};

static struct bed *new_bed(struct kunit *test)
{
	struct bed *bed = kunit_kzalloc(test, sizeof(*bed), GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, bed);
	bed->node = cluster_voter(test, 1, 3);
	return bed;
}

/*
 * Mark the incarnation of node 2 as known, as if node 2 had proved this incarnation with a HELLO.
 */
static void prove(struct bed *bed)
{
	struct paxos_peer *peer = paxos_core_peer(&bed->node->core, 2);

	peer->heard = true;
	peer->boot = bed->header.boot;
	memcpy(peer->incarnation, bed->header.incarnation, PAXOS_ID_BYTES);
}

/* Make a message that comes from node 2 and passes all checks. */
static void make_message(struct bed *bed, u8 type)
{
	struct paxos_value *v = cluster_value(bed->node, 1, 50);
	const u64 ballot = paxos_ballot_make(4, 2, true);

	cluster_header(bed->node, 2, &bed->header);
	memset(&bed->msg, 0, sizeof(bed->msg));
	bed->msg.type = type;
	bed->msg.entry = &bed->entry;
	cluster_entry(&bed->entry, 1, v, bed->bytes);
	switch (type) {
	case PAXOS_WIRE_HELLO:
		bed->msg.hello.state = PAXOS_STATE_VOTING;
		bed->msg.hello.echo = ++bed->node->core.nonce;
		break;
	case PAXOS_WIRE_INIT:
		prove(bed);
		bed->msg.init.options = bed->node->core.membership.options;
		memcpy(bed->msg.init.voter, bed->node->core.membership.voter,
		       sizeof(bed->msg.init.voter));
		break;
	case PAXOS_WIRE_PREPARE:
		bed->msg.prepare.ballot = ballot;
		bed->msg.prepare.from = 1;
		bed->msg.prepare.page = 1;
		break;
	case PAXOS_WIRE_PROMISE:
		bed->msg.promise.ballot = ballot;
		break;
	case PAXOS_WIRE_ACCEPT:
		bed->msg.accept.ballot = ballot;
		bed->msg.n_entries = 1;
		break;
	case PAXOS_WIRE_ACCEPTED:
		bed->msg.accepted.ballot = ballot;
		bed->msg.n_entries = 1;
		break;
	case PAXOS_WIRE_REFUSED:
		bed->msg.refused.ballot = ballot;
		bed->msg.refused.reason = PAXOS_REFUSAL_NON_VOTING;
		break;
	case PAXOS_WIRE_DECIDED:
		bed->msg.decided = (struct paxos_decided){ ballot, 1, 1 };
		break;
	case PAXOS_WIRE_LEARN:
		bed->msg.learn.from = 1;
		bed->msg.learn.upto = 1;
		break;
	case PAXOS_WIRE_VALUES:
		bed->entry.chosen = true;
		bed->msg.n_entries = 1;
		break;
	case PAXOS_WIRE_FETCH:
		bed->msg.fetch.missing = 1;
		bed->msg.n_entries = 1;
		break;
	case PAXOS_WIRE_FRAGMENT:
		bed->entry.ballot = ballot;
		bed->msg.n_entries = 1;
		break;
	}
}

static enum paxos_reason receive(struct bed *bed)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MESSAGE,
		.message = { &bed->header, &bed->msg },
	};

	bed->header.type = bed->msg.type;
	cluster_step(bed->node, &ev);
	return ev.reason;
}

/* A message that fails a check changes nothing. P35 */
static void expect_untouched(struct kunit *test, struct bed *bed)
{
	const struct paxos_core *core = &bed->node->core;

	KUNIT_EXPECT_EQ(test, core->promise.ballot, 0);
	KUNIT_EXPECT_EQ(test, core->highest_seen, 0);
	KUNIT_EXPECT_EQ(test, core->highest_promised, 0);
	KUNIT_EXPECT_EQ(test, core->log.top, 0);
	KUNIT_EXPECT_EQ(test, core->log.prefix, 0);
	KUNIT_EXPECT_EQ(test, core->catchup.target, 0);
}

/**
 * struct kind - a type of message
 * @type: the type
 * @between_voters: only voters send and receive this type
 * @greets: this type is valid even before the receiver has an identity
 */
struct kind {
	u8 type;
	bool between_voters;
	bool greets;
};

static const struct kind kinds[] = {
	{ PAXOS_WIRE_HELLO, false, true },
	{ PAXOS_WIRE_INIT, false, true },
	{ PAXOS_WIRE_PREPARE, true, false },
	{ PAXOS_WIRE_PROMISE, true, false },
	{ PAXOS_WIRE_ACCEPT, true, false },
	{ PAXOS_WIRE_ACCEPTED, true, false },
	{ PAXOS_WIRE_REFUSED, false, false },
	{ PAXOS_WIRE_DECIDED, false, false },
	{ PAXOS_WIRE_LEARN, false, false },
	{ PAXOS_WIRE_VALUES, false, false },
	{ PAXOS_WIRE_FETCH, false, false },
	{ PAXOS_WIRE_FRAGMENT, false, false },
};

static void describe(const struct kind *kind, char *desc)
{
	snprintf(desc, KUNIT_PARAM_DESC_SIZE, "%s", paxos_wire_type_name(kind->type));
}

KUNIT_ARRAY_PARAM(kinds, kinds, describe);

/* P24 */
static void message_with_the_receivers_id_is_dropped(struct kunit *test)
{
	const struct kind *param = test->param_value;
	struct bed *bed = new_bed(test);

	make_message(bed, param->type);
	bed->header.sender = 1;
	KUNIT_EXPECT_EQ(test, receive(bed), PAXOS_REASON_SELF);
	KUNIT_EXPECT_EQ(test, bed->node->ob->n_out, 0);
	expect_untouched(test, bed);
}

/* P34 */
static void message_of_an_unknown_member_is_dropped(struct kunit *test)
{
	const struct kind *param = test->param_value;
	struct bed *bed = new_bed(test);

	make_message(bed, param->type);
	bed->header.sender = 64;
	KUNIT_EXPECT_EQ(test, receive(bed), PAXOS_REASON_NO_MEMBER);
	make_message(bed, param->type);
	paxos_core_peer(&bed->node->core, 2)->present = false;
	paxos_core_peer(&bed->node->core, 2)->admitted = false;
	bed->node->core.members &= ~paxos_node_bit(2);
	KUNIT_EXPECT_EQ(test, receive(bed), PAXOS_REASON_NO_MEMBER);
	KUNIT_EXPECT_EQ(test, bed->node->ob->n_out, 0);
	expect_untouched(test, bed);
}

/* P24 */
static void message_with_another_identity_is_dropped(struct kunit *test)
{
	const struct kind *param = test->param_value;
	struct bed *bed = new_bed(test);
	int i;

	for (i = 0; i < PAXOS_ID_BYTES; i += 5) {
		make_message(bed, param->type);
		bed->header.identity[i] ^= 1;
		KUNIT_EXPECT_EQ(test, receive(bed), PAXOS_REASON_IDENTITY);
	}
	KUNIT_EXPECT_EQ(test, bed->node->ob->n_out, 0);
	expect_untouched(test, bed);
	make_message(bed, param->type);
	bed->node->core.state = PAXOS_STATE_CONFIGURED;
	if (!param->greets)
		KUNIT_EXPECT_EQ(test, receive(bed), PAXOS_REASON_NO_IDENTITY);
	expect_untouched(test, bed);
}

/*
 * A message of phase 1 or 2 must come from a voter, with the incarnation that the membership lists
 * for this voter. The other types in kinds[] may come from any member, if the receiver knows the
 * member's incarnation. This test skips HELLO and INIT, because their handlers check the
 * incarnation themselves. P8, P24
 */
static void message_of_an_unknown_incarnation_is_dropped(struct kunit *test)
{
	const struct kind *param = test->param_value;
	struct bed *bed = new_bed(test);
	struct paxos_peer *peer = paxos_core_peer(&bed->node->core, 2);

	if (param->greets)
		return;
	make_message(bed, param->type);
	bed->header.incarnation[7] ^= 1;
	KUNIT_EXPECT_EQ(test, receive(bed), PAXOS_REASON_INCARNATION);
	KUNIT_EXPECT_EQ(test, bed->node->ob->n_out, 0);
	expect_untouched(test, bed);
	/* Now the node knows the new incarnation, but the membership still lists the old one. */
	memcpy(peer->incarnation, bed->header.incarnation, PAXOS_ID_BYTES);
	if (param->between_voters) {
		KUNIT_EXPECT_EQ(test, receive(bed), PAXOS_REASON_INCARNATION);
		expect_untouched(test, bed);
	} else {
		KUNIT_EXPECT_NE(test, receive(bed), PAXOS_REASON_INCARNATION);
	}
}

/* P24 */
static void phase_1_and_2_messages_of_a_learner_are_dropped(struct kunit *test)
{
	const struct kind *param = test->param_value;
	struct bed *bed = new_bed(test);
	struct paxos_peer *peer = paxos_core_peer(&bed->node->core, 9);

	if (!param->between_voters)
		return;
	make_message(bed, param->type);
	bed->header.sender = 9;
	peer->present = true;
	bed->node->core.members |= paxos_node_bit(9);
	peer->heard = true;
	memcpy(peer->incarnation, bed->header.incarnation, PAXOS_ID_BYTES);
	KUNIT_EXPECT_EQ(test, receive(bed), PAXOS_REASON_NO_VOTER);
	KUNIT_EXPECT_EQ(test, bed->node->ob->n_out, 0);
	expect_untouched(test, bed);
}

/*
 * For a message between voters, sender and receiver must have the same membership. If the
 * memberships differ, the receiver drops the message, and answers a PREPARE or an ACCEPT with
 * REFUSED. The other types in kinds[] are not affected. P24
 */
static void message_of_voters_under_another_membership_is_dropped(struct kunit *test)
{
	const struct kind *param = test->param_value;
	struct bed *bed = new_bed(test);
	bool asks = param->type == PAXOS_WIRE_PREPARE || param->type == PAXOS_WIRE_ACCEPT;
	struct paxos_out *out;

	make_message(bed, param->type);
	bed->header.membership = 12;
	if (!param->between_voters) {
		KUNIT_EXPECT_NE(test, receive(bed), PAXOS_REASON_MEMBERSHIP);
		return;
	}
	KUNIT_EXPECT_EQ(test, receive(bed), PAXOS_REASON_MEMBERSHIP);
	expect_untouched(test, bed);
	KUNIT_EXPECT_EQ(test, cluster_outs(bed->node, PAXOS_WIRE_REFUSED), asks);
	out = cluster_out(bed->node, PAXOS_WIRE_REFUSED, 0);
	if (out)
		KUNIT_EXPECT_EQ(test, out->msg.refused.reason, PAXOS_REFUSAL_MEMBERSHIP);
}

static int set_member(struct cluster_node *node, u8 id, u8 role)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MEMBER,
		.member = { id, role },
	};

	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(node->test, !ev.error, !ev.why);
	return ev.error;
}

static int delete_member(struct cluster_node *node, u8 id)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MEMBER_GONE,
		.member.node = id,
	};

	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(node->test, !ev.error, !ev.why);
	return ev.error;
}

static void members_can_change_before_init(struct kunit *test)
{
	struct cluster_node *node = cluster_node(test, 1);
	struct paxos_options options;
	u8 id;

	KUNIT_EXPECT_EQ(test, set_member(node, 1, PAXOS_ROLE_VOTER), -EINVAL);
	KUNIT_EXPECT_EQ(test, delete_member(node, 2), -ENOENT);
	for (id = 2; id <= PAXOS_VOTERS_MAX; id++)
		KUNIT_EXPECT_EQ(test, set_member(node, id, PAXOS_ROLE_VOTER), 0);
	KUNIT_EXPECT_EQ(test, set_member(node, 40, PAXOS_ROLE_VOTER), -E2BIG);
	KUNIT_EXPECT_EQ(test, set_member(node, 40, PAXOS_ROLE_LEARNER), 0);
	KUNIT_EXPECT_EQ(test, set_member(node, 5, PAXOS_ROLE_VOTER), 0);
	paxos_core_options(&node->core, &options);
	KUNIT_EXPECT_EQ(test, options.voters, (1ULL << PAXOS_VOTERS_MAX) - 1);
	KUNIT_EXPECT_EQ(test, set_member(node, 5, PAXOS_ROLE_LEARNER), 0);
	KUNIT_EXPECT_EQ(test, delete_member(node, 6), 0);
	KUNIT_EXPECT_EQ(test, set_member(node, 40, PAXOS_ROLE_VOTER), 0);
	paxos_core_options(&node->core, &options);
	KUNIT_EXPECT_EQ(test, options.voters,
			(((1ULL << PAXOS_VOTERS_MAX) - 1) & ~0x30ULL) | paxos_node_bit(40));
	KUNIT_EXPECT_EQ(test, options.quorum.voters, 14);
	KUNIT_EXPECT_NULL(test, paxos_quorum_check(&options.quorum));
}

static void voters_cannot_change_after_init(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);

	KUNIT_EXPECT_EQ(test, set_member(node, 4, PAXOS_ROLE_VOTER), -EBUSY);
	KUNIT_EXPECT_EQ(test, set_member(node, 2, PAXOS_ROLE_LEARNER), -EBUSY);
	KUNIT_EXPECT_EQ(test, delete_member(node, 2), -EBUSY);
	/*
	 * Learners can still be added and deleted, and it is not an error to add an existing voter
	 * again.
	 */
	KUNIT_EXPECT_EQ(test, set_member(node, 4, PAXOS_ROLE_LEARNER), 0);
	KUNIT_EXPECT_EQ(test, set_member(node, 2, PAXOS_ROLE_VOTER), 0);
	KUNIT_EXPECT_EQ(test, delete_member(node, 4), 0);
	KUNIT_EXPECT_EQ(test, paxos_core_members(&node->core), 6);
}

/* Quorum sizes are safe if each phase 1 quorum shares a voter with each phase 2 quorum. P14 */
static void every_safe_choice_of_quorums_is_valid(struct kunit *test)
{
	struct cluster_node *node = cluster_node(test, 1);
	struct paxos_options options;
	u8 n, one, two;

	for (n = 1; n <= PAXOS_VOTERS_MAX; n++) {
		if (n > 1)
			set_member(node, n, PAXOS_ROLE_VOTER);
		for (one = 1; one <= n; one++)
			for (two = 1; two <= n; two++) {
				node->core.config.quorum_1 = one;
				node->core.config.quorum_2 = two;
				paxos_core_options(&node->core, &options);
				KUNIT_EXPECT_EQ(test, options.quorum.phase_1, one);
				KUNIT_EXPECT_EQ(test, options.quorum.phase_2, two);
				KUNIT_EXPECT_EQ_MSG(test, !paxos_quorum_check(&options.quorum),
						    one + two > n, "%u %u of %u", one, two, n);
			}
	}
}

static void decide(struct cluster_node *node, u64 upto)
{
	struct paxos_value *v = node->n_values ? node->value[0] : cluster_value(node, 1, 50);
	u64 s;

	for (s = node->core.log.prefix + 1; s <= upto; s++) {
		u8 bytes[50];
		struct paxos_entry entry;
		struct paxos_msg msg = {
			.type = PAXOS_WIRE_VALUES,
			.n_entries = 1,
			.entry = &entry,
		};

		cluster_entry(&entry, s, v, bytes);
		entry.chosen = true;
		cluster_receive(node, 2, &msg);
	}
	KUNIT_EXPECT_EQ(node->test, node->core.log.prefix, upto);
}

static int trim(struct cluster_node *node, u64 to, bool force)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_TRIM,
		.trim = { to, force },
	};

	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(node->test, !ev.error, !ev.why);
	return ev.error;
}

static void receive_hello(struct cluster_node *node, u8 from, u64 prefix)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_HELLO,
		.hello = { .prefix = prefix, .state = PAXOS_STATE_VOTING },
	};
	struct paxos_slot *slot = paxos_log_find(&node->core.log, prefix);

	msg.hello.hash = slot ? slot->hash : node->core.log.trim_hash;
	paxos_core_options(&node->core, &msg.hello.options);
	cluster_receive(node, from, &msg);
}

/*
 * Unless a trim is forced, a quorum of voters must have the log up to the new trim point. This node
 * counts towards the quorum. P22
 */
static void trim_above_what_a_quorum_has_is_refused(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 5);

	decide(node, 10);
	KUNIT_EXPECT_EQ(test, trim(node, 11, false), -ERANGE);
	KUNIT_EXPECT_EQ(test, trim(node, 11, true), -ERANGE);
	KUNIT_EXPECT_EQ(test, trim(node, 5, false), -EBUSY);
	receive_hello(node, 2, 10);
	KUNIT_EXPECT_EQ(test, trim(node, 5, false), -EBUSY);
	receive_hello(node, 4, 4);
	KUNIT_EXPECT_EQ(test, trim(node, 5, false), -EBUSY);
	KUNIT_EXPECT_EQ(test, trim(node, 4, false), 0);
	KUNIT_EXPECT_EQ(test, node->core.log.trim, 4);
	/*
	 * A request to trim below the trim point is not an error, but the trim point never falls.
	 */
	KUNIT_EXPECT_EQ(test, trim(node, 3, false), 0);
	KUNIT_EXPECT_EQ(test, node->core.log.trim, 4);
	KUNIT_EXPECT_EQ(test, trim(node, 9, true), 0);
	KUNIT_EXPECT_EQ(test, node->core.log.trim, 9);
	KUNIT_EXPECT_EQ(test, node->alarms, 0);
}

static void learner_does_not_count_for_a_trim(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);

	decide(node, 10);
	set_member(node, 9, PAXOS_ROLE_LEARNER);
	receive_hello(node, 9, 10);
	KUNIT_EXPECT_EQ(test, trim(node, 5, false), -EBUSY);
	receive_hello(node, 3, 10);
	KUNIT_EXPECT_EQ(test, trim(node, 5, false), 0);
}

static void trim_before_init_is_refused(struct kunit *test)
{
	struct cluster_node *node = cluster_node(test, 1);

	KUNIT_EXPECT_EQ(test, trim(node, 0, false), -EPERM);
	KUNIT_EXPECT_EQ(test, trim(node, 1, true), -EPERM);
}

/*
 * A log that is over three quarters full raises an alarm. The next such alarm is raised only if the
 * log was less than half full in between.
 */
static void filling_log_raises_one_alarm(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	u64 s;

	node->core.log.window = 1000;
	node->pool.limit = 1536 * 1024;
	for (s = 1; node->alarms == 0; s++) {
		KUNIT_ASSERT_LT(test, s, 4000);
		decide(node, s);
	}
	KUNIT_EXPECT_EQ(test, node->alarm, PAXOS_ALARM_LOG_FILLING);
	KUNIT_EXPECT_GT(test, node->pool.used, node->pool.limit / 4 * 3);
	decide(node, s + 20);
	KUNIT_EXPECT_EQ(test, node->alarms, 1);
	trim(node, s + 10, true);
	while (paxos_log_reap(&node->core.log, 1))
		;
	cluster_tick(node, 1);
	decide(node, s + 40);
	KUNIT_EXPECT_EQ(test, node->alarms, 1);
	for (; node->alarms == 1; s++) {
		KUNIT_ASSERT_LT(test, s, 8000);
		decide(node, s + 41);
	}
}

/*
 * A tick at the deadline must do all work that is due. Otherwise the timer would fire without end.
 */
static void tick_at_the_deadline_does_all_that_is_due(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50);
	u64 ballot, now = 5, before;
	int i;

	cluster_tick(node, now);
	receive_hello(node, 2, 0);
	ballot = cluster_hand_out(node, CLUSTER_OWNER, 0);
	cluster_prepare(node, CLUSTER_OWNER, ballot, 1, false);
	for (i = 0; i < 200; i++) {
		if (i == 50)
			cluster_promise(node, 2, ballot, 1, false);
		if (i == 50)
			cluster_accept(node, CLUSTER_OWNER, ballot, 1, v);
		if (i == 100)
			receive_hello(node, 2, 100);
		before = paxos_core_deadline(&node->core);
		KUNIT_EXPECT_LE(test, before, now + PAXOS_HELLO_MS);
		now = max_t(u64, now, before);
		cluster_tick(node, now);
		KUNIT_ASSERT_GT_MSG(test, paxos_core_deadline(&node->core), now, "tick %d", i);
	}
}

static void earlier_time_is_ignored(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	u64 deadline;

	cluster_tick(node, 100000);
	deadline = paxos_core_deadline(&node->core);
	KUNIT_EXPECT_GT(test, deadline, 100000);
	cluster_tick(node, 5);
	KUNIT_EXPECT_EQ(test, node->core.now, 100000);
	KUNIT_EXPECT_EQ(test, paxos_core_deadline(&node->core), deadline);
	KUNIT_EXPECT_EQ(test, node->ob->n_out, 0);
}

/* P7 */
static void number_of_the_durable_record_never_falls(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);

	node->core.volatile_store = false;
	node->core.record = 9;
	cluster_durable(node, 7, 0);
	KUNIT_EXPECT_EQ(test, node->core.durable, 7);
	cluster_durable(node, 3, 0);
	KUNIT_EXPECT_EQ(test, node->core.durable, 7);
}

static void step_returns_what_its_caller_has_to_do(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	struct cluster_node *node = bed->node;
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MESSAGE,
		.message = { &bed->header, &bed->msg },
	};
	enum paxos_chunk_class class;
	u32 bits;

	for (class = 0; class < PAXOS_CHUNK_CLASSES; class++)
		cluster_give(test, &node->pool, class, paxos_pool_wants(&node->pool, class));
	make_message(bed, PAXOS_WIRE_PREPARE);
	bits = cluster_step(node, &ev);
	KUNIT_EXPECT_TRUE(test, bits & PAXOS_STEP_SEND);
	KUNIT_EXPECT_FALSE(test, bits & (PAXOS_STEP_NOTE | PAXOS_STEP_REFILL));
	make_message(bed, PAXOS_WIRE_VALUES);
	bits = cluster_step(node, &ev);
	KUNIT_EXPECT_TRUE(test, bits & PAXOS_STEP_NOTE);
	KUNIT_EXPECT_FALSE(test, bits & PAXOS_STEP_SEND);
	node->starved = true;
	while (paxos_pool_reclaim(&node->pool, PAXOS_CHUNK_MIDDLE))
		;
	bits = cluster_step(node, &ev);
	KUNIT_EXPECT_TRUE(test, bits & PAXOS_STEP_REFILL);
}

/*
 * After a trim, each step frees only a few pages. The core keeps setting an early deadline, so
 * further ticks follow until all trimmed pages are free.
 */
static void trimmed_pages_are_freed_in_several_steps(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	u64 used;
	int i;

	node->core.log.window = 2000;
	decide(node, 1000);
	used = node->pool.used;
	trim(node, 990, true);
	for (i = 0; paxos_core_deadline(&node->core) <= node->core.now + 1; i++) {
		KUNIT_ASSERT_LT(test, i, 100);
		cluster_tick(node, node->core.now + 1);
	}
	KUNIT_EXPECT_GT(test, i, 2);
	KUNIT_EXPECT_LT(test, node->pool.used, used / 10);
}

/* Make a node that has just trimmed 3,200 of 4,000 equal values. */
static struct cluster_node *new_trimmed_node(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);

	decide(node, 4000);
	trim(node, 3200, true);
	return node;
}

static void commits_after_a_trim_free_as_much_as_they_take(struct kunit *test)
{
	struct cluster_node *node = new_trimmed_node(test);
	const u64 used = node->pool.used;

	decide(node, 4000 + 10 * PAXOS_SLOTS_PER_PAGE);
	KUNIT_EXPECT_EQ(test, node->core.log.tail, 10);
	KUNIT_EXPECT_EQ(test, node->pool.used, used);
}

static void tick_frees_one_page_unless_idle_or_nearly_full(struct kunit *test)
{
	struct cluster_node *node = new_trimmed_node(test);
	const struct paxos_log *log = &node->core.log;

	cluster_tick(node, 1);
	KUNIT_EXPECT_EQ(test, log->tail, 1);
	cluster_tick(node, 2);
	KUNIT_EXPECT_EQ(test, log->tail, 1 + PAXOS_REAP_PAGES);
	decide(node, 4001);
	KUNIT_EXPECT_EQ(test, log->tail, 2 + PAXOS_REAP_PAGES);
	node->pool.limit = node->pool.used;
	node->starved = true;
	cluster_tick(node, 3);
	KUNIT_EXPECT_EQ(test, log->tail, 2 + 2 * PAXOS_REAP_PAGES);
}

static void full_pool_gets_its_reserve_from_trimmed_pages(struct kunit *test)
{
	struct cluster_node *node = new_trimmed_node(test);

	node->starved = true;
	while (paxos_pool_reclaim(&node->pool, PAXOS_CHUNK_PAGE))
		;
	node->pool.limit = node->pool.given;
	trim(node, 3200, true);
	KUNIT_EXPECT_EQ(test, node->core.log.tail, PAXOS_REAP_PAGES);
	decide(node, 7000);
}

static void trimmed_pages_do_not_count_as_used(struct kunit *test)
{
	struct cluster_node *node = new_trimmed_node(test);
	const u64 told = paxos_log_used(&node->core.log);

	KUNIT_EXPECT_LT(test, told, node->pool.used / 4);
	while (paxos_log_is_trimmed(&node->core.log))
		cluster_tick(node, node->core.now + 1);
	KUNIT_EXPECT_EQ(test, told, node->pool.used);
}

/* The first trim ends inside a page, and releases the values there at once. */
static void second_trim_does_not_count_as_used(struct kunit *test)
{
	static const u64 first_trims[] = { 1, 10, PAXOS_SLOTS_PER_PAGE - 1 };
	size_t i;

	for (i = 0; i < ARRAY_SIZE(first_trims); i++) {
		struct cluster_node *node = cluster_voter(test, 1, 3);
		u64 told;

		decide(node, 4000);
		trim(node, first_trims[i], true);
		trim(node, 3200, true);
		told = paxos_log_used(&node->core.log);
		while (paxos_log_is_trimmed(&node->core.log))
			cluster_tick(node, node->core.now + 1);
		KUNIT_EXPECT_EQ(test, told, node->pool.used);
	}
}

static void long_values_count_as_used_beside_short_trimmed_ones(struct kunit *test)
{
	struct cluster_node *node = new_trimmed_node(test);
	const u64 before = paxos_log_used(&node->core.log);
	const struct paxos_value *value = cluster_value(node, 2, PAXOS_VALUE_MAX);

	KUNIT_EXPECT_EQ(test, paxos_log_used(&node->core.log), before + paxos_value_memory(value));
}

static struct paxos_value *new_value(struct cluster_node *node, u32 length, u8 kind)
{
	struct paxos_value *value;

	cluster_refill(node);
	value = paxos_value_alloc(&node->pool, length, kind, NULL);
	KUNIT_ASSERT_NOT_NULL(node->test, value);
	return value;
}

static struct paxos_slot *new_slot(struct cluster_node *node, u64 instance)
{
	enum paxos_reason reason;
	struct paxos_slot *slot;

	cluster_refill(node);
	slot = paxos_log_slot(&node->core.log, instance, &reason);
	KUNIT_ASSERT_NOT_NULL(node->test, slot);
	return slot;
}

static u32 mixed_length(u32 *seed)
{
	static const u32 lengths[] = { 0, 10, 10, 10, 150, 1500, 5000, 30000 };

	return lengths[cluster_random(seed) % ARRAY_SIZE(lengths)];
}

static void vote_mixed(struct cluster_node *node, u64 instance, u32 *seed)
{
	struct paxos_value *value = new_value(node, mixed_length(seed), PAXOS_KIND_VALUE);

	paxos_log_set_vote(&node->core.log, new_slot(node, instance), 1, value);
	paxos_value_put(value);
}

static void choose_next(struct cluster_node *node, struct paxos_value *value)
{
	struct paxos_log *log = &node->core.log;

	paxos_log_set_chosen(log, new_slot(node, log->prefix + 1), value);
	paxos_log_advance(log, node->core.descent.origin, 0);
}

/* Some of these values win against a vote for another one. */
static void decide_mixed(struct cluster_node *node, u32 n, u32 *seed)
{
	while (n--) {
		struct paxos_value *value = new_value(node, mixed_length(seed), PAXOS_KIND_VALUE);

		if (cluster_random(seed) % 8 == 0)
			vote_mixed(node, node->core.log.prefix + 1, seed);
		choose_next(node, value);
		paxos_value_put(value);
	}
}

/* The log's use must be the same after each page that is freed. */
static void expect_true_use(struct cluster_node *node)
{
	struct paxos_log *log = &node->core.log;
	bool more;
	u64 told;

	paxos_pool_drain(log->pool);
	told = paxos_log_used(log);
	do {
		more = paxos_log_reap(log, 1);
		paxos_pool_drain(log->pool);
		KUNIT_ASSERT_EQ(node->test, paxos_log_used(log), told);
	} while (more);
	KUNIT_EXPECT_EQ(node->test, node->pool.used, told);
}

/* Trims end anywhere in a page, and some come before the pages of the last one are freed. P22 */
static void use_is_true_after_trims_of_mixed_sizes(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_log *log = &node->core.log;
	u32 seed = 1, kept, i;

	for (i = 0; i < 60; i++) {
		decide_mixed(node, 1 + cluster_random(&seed) % 100, &seed);
		kept = cluster_random(&seed) % (u32)(log->prefix - log->trim);
		paxos_log_trim(log, log->prefix - kept);
		if (i % 3 == 1)
			paxos_log_reap(log, 1);
		else if (i % 3 == 2)
			expect_true_use(node);
	}
}

/* A snapshot also skips votes, and pages that were never made. */
static void use_is_true_after_a_skip(struct kunit *test)
{
	static const u64 skips[] = { 41, 64, 70, 100, 140, 160, 170, 1ULL << 40 };
	static const u64 votes[] = { 42, 43, 64, 65, 130, 150 };
	u32 seed = 1, i, k;

	for (i = 0; i < ARRAY_SIZE(skips); i++) {
		struct cluster_node *node = cluster_voter(test, 1, 3);
		struct paxos_log *log = &node->core.log;

		log->window = 128;
		decide_mixed(node, 40, &seed);
		for (k = 0; k < ARRAY_SIZE(votes); k++)
			vote_mixed(node, votes[k], &seed);
		paxos_log_skip(log, skips[i], 0);
		expect_true_use(node);
	}
}

static void shared_no_op_counts_once(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *value = new_value(node, 0, PAXOS_KIND_NO_OP);
	struct paxos_log *log = &node->core.log;
	u32 seed = 1;

	while (log->prefix < PAXOS_SLOTS_PER_PAGE)
		choose_next(node, value);
	paxos_value_put(value);
	decide_mixed(node, 100, &seed);
	paxos_log_trim(log, 70);
	expect_true_use(node);
}

/* Otherwise the node would warn of a full log, refuse the lead, and hold back the leader. */
static void log_is_not_full_just_after_a_trim(struct kunit *test)
{
	struct cluster_node *node = new_trimmed_node(test);

	node->pool.limit = node->pool.used + node->pool.used / 10;
	node->starved = true;
	cluster_tick(node, 1);
	KUNIT_EXPECT_TRUE(test, paxos_pool_is_nearly_full(&node->pool));
	KUNIT_EXPECT_FALSE(test, paxos_log_is_nearly_full(&node->core.log));
	KUNIT_EXPECT_EQ(test, node->alarms, 0);
}

static void random_messages_never_lower_the_prefix(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	u32 seed = 99, i;
	u64 prefix = 0;

	cluster_hand_out(bed->node, CLUSTER_OWNER, 0);
	for (i = 0; i < 10000; i++) {
		u64 ballot = paxos_ballot_make(1 + cluster_random(&seed) % 6,
					       1 + cluster_random(&seed) % 3, true);
		u64 instance = 1 + cluster_random(&seed) % 5;

		if (bed->node->n_values == CLUSTER_KEPT)
			paxos_value_put(bed->node->value[--bed->node->n_values]);
		make_message(bed, (u8)(PAXOS_WIRE_PREPARE + cluster_random(&seed) % 10));
		bed->header.sender = (u8)(2 + cluster_random(&seed) % 2);
		cluster_header(bed->node, bed->header.sender, &bed->header);
		bed->entry.instance = instance;
		bed->entry.ballot = ballot;
		switch (bed->msg.type) {
		case PAXOS_WIRE_PREPARE:
			bed->msg.prepare.ballot = ballot;
			bed->msg.prepare.from = instance;
			bed->msg.prepare.page = instance;
			bed->msg.prepare.single = cluster_random(&seed) % 2;
			break;
		case PAXOS_WIRE_PROMISE:
			bed->msg.promise.ballot = ballot;
			bed->msg.promise.page = instance;
			bed->msg.promise.upto = instance;
			break;
		case PAXOS_WIRE_ACCEPT:
			bed->msg.accept.ballot = ballot;
			bed->msg.accept.decided.ballot = ballot;
			bed->msg.accept.decided.first = instance;
			bed->msg.accept.decided.upto = instance + 3;
			bed->entry.carried = cluster_random(&seed) % 2;
			break;
		case PAXOS_WIRE_ACCEPTED:
			bed->msg.accepted.ballot = ballot;
			break;
		case PAXOS_WIRE_REFUSED:
			bed->msg.refused.ballot = ballot;
			bed->msg.refused.highest = ballot + 4;
			bed->msg.refused.reason = (u8)(1 + cluster_random(&seed) % 6);
			break;
		case PAXOS_WIRE_DECIDED:
			bed->msg.decided = (struct paxos_decided){ ballot, instance, U64_MAX - 9 };
			break;
		case PAXOS_WIRE_LEARN:
			bed->msg.learn.from = instance;
			bed->msg.learn.upto = U64_MAX - 1;
			break;
		case PAXOS_WIRE_VALUES:
			bed->msg.values.prefix = instance;
			break;
		}
		receive(bed);
		KUNIT_EXPECT_GE(test, bed->node->core.log.prefix, prefix);
		prefix = bed->node->core.log.prefix;
	}
	bed->node->alarms = 0;
}

/* Each step first reclaims the values that were released since the previous step. */
static void released_value_is_reclaimed_by_the_next_step(struct kunit *test)
{
	struct cluster_node *node = cluster_voter(test, 1, 3);
	struct paxos_value *v = cluster_value(node, 1, 50), *w = cluster_value(node, 2, 50);
	struct paxos_pool *pool = &node->pool;
	struct paxos_entry entry;
	u8 bytes[50];
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPT,
		.n_entries = 1,
		.entry = &entry,
		.accept.ballot = paxos_ballot_make(4, 2, true),
	};

	cluster_entry(&entry, 1, v, bytes);
	cluster_receive(node, 2, &msg);
	node->starved = true;
	while (paxos_pool_reclaim(pool, PAXOS_CHUNK_SMALL))
		;
	pool->limit = pool->given;
	/* The caller may drop the last reference without the group's lock. */
	KUNIT_ASSERT_PTR_EQ(test, node->value[node->n_values - 1], w);
	node->n_values--;
	paxos_value_put(w);
	cluster_entry(&entry, 2, v, bytes);
	KUNIT_EXPECT_EQ(test, cluster_receive(node, 2, &msg), PAXOS_REASON_OK);
}

static struct kunit_case step_cases[] = {
	KUNIT_CASE_PARAM(message_with_the_receivers_id_is_dropped, kinds_gen_params),
	KUNIT_CASE_PARAM(message_of_an_unknown_member_is_dropped, kinds_gen_params),
	KUNIT_CASE_PARAM(message_with_another_identity_is_dropped, kinds_gen_params),
	KUNIT_CASE_PARAM(message_of_an_unknown_incarnation_is_dropped, kinds_gen_params),
	KUNIT_CASE_PARAM(phase_1_and_2_messages_of_a_learner_are_dropped, kinds_gen_params),
	KUNIT_CASE_PARAM(message_of_voters_under_another_membership_is_dropped, kinds_gen_params),
	KUNIT_CASE(members_can_change_before_init),
	KUNIT_CASE(voters_cannot_change_after_init),
	KUNIT_CASE(every_safe_choice_of_quorums_is_valid),
	KUNIT_CASE(trim_above_what_a_quorum_has_is_refused),
	KUNIT_CASE(learner_does_not_count_for_a_trim),
	KUNIT_CASE(trim_before_init_is_refused),
	KUNIT_CASE(filling_log_raises_one_alarm),
	KUNIT_CASE(tick_at_the_deadline_does_all_that_is_due),
	KUNIT_CASE(earlier_time_is_ignored),
	KUNIT_CASE(number_of_the_durable_record_never_falls),
	KUNIT_CASE(step_returns_what_its_caller_has_to_do),
	KUNIT_CASE(trimmed_pages_are_freed_in_several_steps),
	KUNIT_CASE(commits_after_a_trim_free_as_much_as_they_take),
	KUNIT_CASE(tick_frees_one_page_unless_idle_or_nearly_full),
	KUNIT_CASE(full_pool_gets_its_reserve_from_trimmed_pages),
	KUNIT_CASE(trimmed_pages_do_not_count_as_used),
	KUNIT_CASE(second_trim_does_not_count_as_used),
	KUNIT_CASE(long_values_count_as_used_beside_short_trimmed_ones),
	KUNIT_CASE(use_is_true_after_trims_of_mixed_sizes),
	KUNIT_CASE(use_is_true_after_a_skip),
	KUNIT_CASE(shared_no_op_counts_once),
	KUNIT_CASE(log_is_not_full_just_after_a_trim),
	KUNIT_CASE(released_value_is_reclaimed_by_the_next_step),
	KUNIT_CASE(random_messages_never_lower_the_prefix),
	{}
};

static struct kunit_suite step_suite = {
	.name = "paxos_step",
	.exit = cluster_exit,
	.test_cases = step_cases,
};

kunit_test_suite(step_suite);
