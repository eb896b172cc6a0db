// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of LIVENESS messages: which ones are accepted, when they are sent, and how they are
 * encoded. A "run" is the time from one start of a node to the next. At each start, the node picks
 * a new run id.
 */

#include <kunit/test.h>

#include "core/wire/liveness.h"

static const struct paxos_epoch own = { .run_id = 7, .epoch = 3 };

static enum paxos_reason receive(struct paxos_liveness *p, u64 run_id, u64 epoch, u64 number,
				 u64 now)
{
	const struct paxos_liveness_msg msg = {.run_id = run_id, .epoch = epoch, .number = number};

	return paxos_liveness_receive(p, &own, &msg, now);
}

static enum paxos_reason receive_answer(struct paxos_liveness *p, u64 number, u64 run_id,
					u64 echoed, u64 now)
{
	const struct paxos_liveness_msg msg = {
		.run_id = 50, .epoch = 1, .number = number,
		.echo_run_id = run_id, .echo_number = echoed, .answer = true,
	};

	return paxos_liveness_receive(p, &own, &msg, now);
}

static void late_message_does_not_count(struct kunit *test)
{
	struct paxos_liveness p = { };

	KUNIT_EXPECT_EQ(test, receive(&p, 50, 1, 4, 100), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, p.heard.epoch_id, 51);
	KUNIT_EXPECT_EQ(test, p.heard.heard_at, 100);
	KUNIT_EXPECT_EQ(test, receive(&p, 50, 1, 4, 200), PAXOS_REASON_DUPLICATE);
	KUNIT_EXPECT_EQ(test, receive(&p, 50, 1, 3, 200), PAXOS_REASON_DUPLICATE);
	KUNIT_EXPECT_EQ(test, p.heard.heard_at, 100);
	KUNIT_EXPECT_EQ(test, receive(&p, 50, 2, 6, 200), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, p.heard.epoch_id, 52);
	KUNIT_EXPECT_EQ(test, receive(&p, 50, 1, 7, 300), PAXOS_REASON_STALE);
	KUNIT_EXPECT_EQ(test, p.heard.epoch_id, 52);
	KUNIT_EXPECT_EQ(test, p.heard.heard_at, 200);
}

static u64 echoed_number(const u8 *bytes, u64 *run_id)
{
	struct paxos_liveness_msg msg;

	paxos_liveness_read(bytes, &msg);
	*run_id = msg.echo_run_id;
	return msg.echo_number;
}

/*
 * A message with a new run id is accepted only if it answers a message of this node. So a single
 * damaged or replayed message cannot make this node forget the peer's real run.
 */
static void message_of_another_run_counts_only_if_it_answers(struct kunit *test)
{
	struct paxos_liveness_msg msg = {
		.run_id = 80, .epoch = 1, .number = 1, .echo_run_id = own.run_id, .echo_number = 5,
	};
	u8 bytes[PAXOS_LIVENESS_SIZE];
	struct paxos_liveness p = { };
	u64 run_id;

	KUNIT_EXPECT_EQ(test, receive(&p, 50, 9, 1000, 100), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, receive(&p, 80, 1, 1, 110), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, p.heard.epoch_id, 59);
	KUNIT_EXPECT_EQ(test, p.heard.heard_at, 100);
	/*
	 * This node's next message echoes the new run id. The message also carries a number, and
	 * the peer has to echo this number in its answer.
	 */
	paxos_liveness_write(&p, &own, 5, 110, true, bytes);
	KUNIT_EXPECT_EQ(test, echoed_number(bytes, &run_id), 1);
	KUNIT_EXPECT_EQ(test, run_id, 80);
	msg.number = 2;
	KUNIT_EXPECT_EQ(test, paxos_liveness_receive(&p, &own, &msg, 120), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, p.heard.epoch_id, 81);
	KUNIT_EXPECT_EQ(test, p.heard.answered_at, 120);
	/*
	 * This message is from the peer's previous run. It echoes a number that was echoed before,
	 * so it is not a new answer. This node therefore ignores the message.
	 */
	msg.run_id = 50;
	msg.number = 1001;
	KUNIT_EXPECT_EQ(test, paxos_liveness_receive(&p, &own, &msg, 130), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, p.heard.epoch_id, 81);
	KUNIT_EXPECT_EQ(test, p.heard.heard_at, 120);
	KUNIT_EXPECT_EQ(test, receive(&p, 80, 1, 3, 140), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, p.heard.heard_at, 140);
}

static void answer_counts_only_if_its_number_was_sent(struct kunit *test)
{
	struct paxos_liveness p = { };
	u8 bytes[PAXOS_LIVENESS_SIZE];

	KUNIT_EXPECT_EQ(test, receive_answer(&p, 1, own.run_id, 5, 100), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, p.heard.answered_at, 0);
	paxos_liveness_write(&p, &own, 5, 110, false, bytes);
	paxos_liveness_write(&p, &own, 9, 120, false, bytes);
	KUNIT_EXPECT_EQ(test, receive_answer(&p, 2, own.run_id + 1, 5, 130), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, p.heard.answered_at, 0);
	KUNIT_EXPECT_EQ(test, receive_answer(&p, 3, own.run_id, 5, 140), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, p.heard.answered_at, 140);
	/*
	 * This answer echoes the same number as the previous answer. So it shows that messages from
	 * the peer reach this node. It does not show that messages from this node still reach the
	 * peer.
	 */
	KUNIT_EXPECT_EQ(test, receive_answer(&p, 4, own.run_id, 5, 150), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, p.heard.answered_at, 140);
	KUNIT_EXPECT_EQ(test, p.heard.heard_at, 150);
	KUNIT_EXPECT_EQ(test, receive_answer(&p, 5, own.run_id, 9, 160), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, p.heard.answered_at, 160);
	/* A message with a new run id is ignored unless it answers a message of this node. */
	KUNIT_EXPECT_EQ(test, receive(&p, 80, 1, 1, 170), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, p.heard.answered_at, 160);
	KUNIT_EXPECT_EQ(test, p.heard.heard_at, 160);
}

/* A congested link may deliver many messages at once. */
static void one_of_several_simultaneous_messages_is_answered(struct kunit *test)
{
	struct paxos_liveness_msg msg = { .run_id = 50, .epoch = 2, .number = 1 };
	struct paxos_liveness p = { };
	u8 bytes[PAXOS_LIVENESS_SIZE];

	KUNIT_EXPECT_TRUE(test, paxos_liveness_needs_answer(&p, &msg, 100));
	/*
	 * This node sends a regular message, which is not an answer. So the peer still needs an
	 * answer.
	 */
	paxos_liveness_write(&p, &own, 1, 100, false, bytes);
	KUNIT_EXPECT_TRUE(test, paxos_liveness_needs_answer(&p, &msg, 100));
	paxos_liveness_write(&p, &own, 2, 100, true, bytes);
	KUNIT_EXPECT_FALSE(test, paxos_liveness_needs_answer(&p, &msg, 100));
	KUNIT_EXPECT_TRUE(test, paxos_liveness_needs_answer(&p, &msg, 101));
	msg.answer = true;
	KUNIT_EXPECT_FALSE(test, paxos_liveness_needs_answer(&p, &msg, 101));
}

static void messages_are_sent_as_often_as_requested(struct kunit *test)
{
	struct paxos_liveness p = { };
	u8 bytes[PAXOS_LIVENESS_SIZE];

	KUNIT_EXPECT_EQ(test, paxos_liveness_due(&p, 0), U64_MAX);
	paxos_liveness_want(&p, 100, 1234, 9000);
	KUNIT_EXPECT_EQ(test, paxos_liveness_due(&p, 1234), 1300);
	paxos_liveness_want(&p, 10, 1235, 2000);
	KUNIT_EXPECT_EQ(test, paxos_liveness_due(&p, 1235), 1240);
	paxos_liveness_want(&p, 100, 1236, 9500);
	paxos_liveness_write(&p, &own, 1, 1240, false, bytes);
	KUNIT_EXPECT_EQ(test, paxos_liveness_due(&p, 1240), 1250);
	/*
	 * An answer contains the same information as a regular message. So the next regular message
	 * is postponed until one and a half periods after the answer.
	 */
	paxos_liveness_write(&p, &own, 2, 1248, true, bytes);
	KUNIT_EXPECT_EQ(test, paxos_liveness_due(&p, 1248), 1263);
	/*
	 * Another group asks for the same period. This does not make the next message due earlier.
	 */
	paxos_liveness_want(&p, 10, 1249, 2000);
	KUNIT_EXPECT_EQ(test, paxos_liveness_due(&p, 1249), 1263);
	/* The request for the period of 10 ms ends at 2000. Then the period of 100 ms applies. */
	paxos_liveness_write(&p, &own, 3, 1999, false, bytes);
	KUNIT_EXPECT_EQ(test, paxos_liveness_due(&p, 1999), 2000);
	paxos_liveness_write(&p, &own, 4, 2000, false, bytes);
	KUNIT_EXPECT_EQ(test, paxos_liveness_due(&p, 2000), 2100);
	paxos_liveness_write(&p, &own, 5, 9100, false, bytes);
	KUNIT_EXPECT_EQ(test, paxos_liveness_due(&p, 9100), 9200);
	KUNIT_EXPECT_EQ(test, paxos_liveness_due(&p, 9500), U64_MAX);
}

/*
 * Each group requests LIVENESS messages. A request has a period and an end time. The node looks at
 * the requests that have not yet ended, and uses the shortest of their periods.
 */
static void longer_period_applies_when_a_shorter_one_ends(struct kunit *test)
{
	struct paxos_liveness p = { };

	paxos_liveness_want(&p, 1, 1000, 1128);
	paxos_liveness_want(&p, 10, 1000, 2280);
	paxos_liveness_want(&p, 100, 1000, 13800);
	KUNIT_EXPECT_EQ(test, paxos_liveness_due(&p, 1127), 1001);
	KUNIT_EXPECT_LE(test, paxos_liveness_due(&p, 1128), 1140);
	KUNIT_EXPECT_LE(test, paxos_liveness_due(&p, 13799), 13800);
	KUNIT_EXPECT_EQ(test, paxos_liveness_due(&p, 13800), U64_MAX);
	/* The order of the requests does not matter. */
	paxos_liveness_want(&p, 100, 20000, 32800);
	paxos_liveness_want(&p, 10, 20000, 21280);
	paxos_liveness_want(&p, 1, 20000, 20128);
	KUNIT_EXPECT_EQ(test, paxos_liveness_due(&p, 20127), 20001);
	KUNIT_EXPECT_LE(test, paxos_liveness_due(&p, 20128), 20140);
	KUNIT_EXPECT_LE(test, paxos_liveness_due(&p, 32799), 32800);
}

static void malformed_message_is_refused(struct kunit *test)
{
	static const struct {
		size_t at;
		u8 byte;
		enum paxos_reason reason;
	} bad[] = {
		{ offsetof(struct paxos_wire_liveness, version), 1, PAXOS_REASON_VERSION },
		{ offsetof(struct paxos_wire_liveness, length) + 1, 65, PAXOS_REASON_LENGTH },
		{ offsetof(struct paxos_wire_liveness, flags), 2, PAXOS_REASON_FIELD },
		{ offsetof(struct paxos_wire_liveness, pad), 1, PAXOS_REASON_PADDING },
		{ offsetof(struct paxos_wire_liveness, sender), 1, PAXOS_REASON_PADDING },
		{ offsetof(struct paxos_wire_liveness, group) + 3, 1, PAXOS_REASON_PADDING },
		{ offsetof(struct paxos_wire_liveness, run_id) + 7, 0, PAXOS_REASON_FIELD },
		{ offsetof(struct paxos_wire_liveness, number) + 7, 0, PAXOS_REASON_FIELD },
	};
	struct paxos_liveness p = { .last_run_id = 50, .last_number = 4 };
	u8 bytes[PAXOS_LIVENESS_SIZE], old;
	struct paxos_liveness_msg msg;
	size_t i;

	paxos_liveness_write(&p, &own, 6, 100, true, bytes);
	KUNIT_EXPECT_TRUE(test, paxos_liveness_is_message(bytes, sizeof(bytes)));
	KUNIT_EXPECT_FALSE(test, paxos_liveness_is_message(bytes, sizeof(bytes) - 1));
	KUNIT_EXPECT_EQ(test, paxos_liveness_read(bytes, &msg), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, msg.run_id, own.run_id);
	KUNIT_EXPECT_EQ(test, msg.epoch, own.epoch);
	KUNIT_EXPECT_EQ(test, msg.number, 6);
	KUNIT_EXPECT_EQ(test, msg.echo_run_id, 50);
	KUNIT_EXPECT_EQ(test, msg.echo_number, 4);
	KUNIT_EXPECT_TRUE(test, msg.answer);
	for (i = 0; i < ARRAY_SIZE(bad); i++) {
		old = bytes[bad[i].at];
		bytes[bad[i].at] = bad[i].byte;
		KUNIT_EXPECT_EQ_MSG(test, paxos_liveness_read(bytes, &msg), bad[i].reason,
				    "byte %zu", bad[i].at);
		bytes[bad[i].at] = old;
	}
	bytes[offsetof(struct paxos_wire_liveness, type)] = PAXOS_WIRE_HEARTBEAT;
	KUNIT_EXPECT_FALSE(test, paxos_liveness_is_message(bytes, sizeof(bytes)));
}

static struct kunit_case liveness_cases[] = {
	KUNIT_CASE(late_message_does_not_count),
	KUNIT_CASE(message_of_another_run_counts_only_if_it_answers),
	KUNIT_CASE(answer_counts_only_if_its_number_was_sent),
	KUNIT_CASE(one_of_several_simultaneous_messages_is_answered),
	KUNIT_CASE(messages_are_sent_as_often_as_requested),
	KUNIT_CASE(longer_period_applies_when_a_shorter_one_ends),
	KUNIT_CASE(malformed_message_is_refused),
	{}
};

static struct kunit_suite liveness_suite = {
	.name = "paxos_liveness",
	.test_cases = liveness_cases,
};

kunit_test_suite(liveness_suite);

MODULE_LICENSE("GPL");
