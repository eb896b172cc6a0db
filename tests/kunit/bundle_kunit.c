// SPDX-License-Identifier: GPL-2.0
/* Tests of bundles: whether a datagram is a bundle, is a single message, or is invalid. */

#include <kunit/test.h>

#include "core/wire/bundle.h"

struct bed {
	u8 bytes[PAXOS_WIRE_MAX + PAXOS_BUNDLE_UNIT];
};

static size_t put_message(u8 *at, u32 group, u8 type)
{
	struct paxos_header header = { .group = group, .sender = 2, .boot = 1, .sequence = 1 };
	struct paxos_msg msg = { .type = type };

	if (type == PAXOS_WIRE_HEARTBEAT) {
		msg.heartbeat.ballot = 1ULL << 17 | 2 << 1 | 1;
		msg.heartbeat.number = 7;
	} else {
		msg.learn.from = 1;
		msg.learn.upto = 1;
	}
	return paxos_wire_encode(at, PAXOS_WIRE_MAX, &header, &msg);
}

static int init_bed(struct kunit *test)
{
	struct bed *bed = kunit_kzalloc(test, sizeof(*bed), 0);
	size_t at = 0;
	u32 i;

	KUNIT_ASSERT_NOT_NULL(test, bed);
	for (i = 0; i <= PAXOS_BUNDLE_MAX; i++)
		at += put_message(bed->bytes + at, i + 1, PAXOS_WIRE_HEARTBEAT);
	KUNIT_ASSERT_EQ(test, at, (PAXOS_BUNDLE_MAX + 1) * PAXOS_BUNDLE_UNIT);
	test->priv = bed;
	return 0;
}

static void expect(struct kunit *test, size_t len, enum paxos_reason reason, size_t unit)
{
	struct bed *bed = test->priv;
	size_t got = 0;

	KUNIT_EXPECT_EQ(test, paxos_bundle_split(bed->bytes, len, &got), reason);
	if (reason == PAXOS_REASON_OK)
		KUNIT_EXPECT_EQ(test, got, unit);
}

static void bundle_of_any_valid_size_is_split(struct kunit *test)
{
	size_t n;

	for (n = 1; n <= PAXOS_BUNDLE_MAX; n++)
		expect(test, n * PAXOS_BUNDLE_UNIT, PAXOS_REASON_OK, PAXOS_BUNDLE_UNIT);
	/*
	 * Input that is too long for a datagram is not split. It is passed on as a single message,
	 * which the decoder refuses.
	 */
	n *= PAXOS_BUNDLE_UNIT;
	expect(test, n, PAXOS_REASON_OK, n);
}

static void truncated_bundle_is_refused(struct kunit *test)
{
	size_t len;

	for (len = 0; len <= PAXOS_BUNDLE_UNIT; len++)
		expect(test, len, PAXOS_REASON_OK, len);
	for (; len <= PAXOS_WIRE_MAX; len++)
		if (len % PAXOS_BUNDLE_UNIT)
			expect(test, len, PAXOS_REASON_BUNDLE, 0);
}

/*
 * If one message is wrong, the whole bundle is dropped, including the messages before the wrong
 * one. P34
 */
static void bundle_with_a_wrong_message_is_refused(struct kunit *test)
{
	const size_t len = PAXOS_BUNDLE_MAX * PAXOS_BUNDLE_UNIT;
	struct bed *bed = test->priv;
	u32 i;

	for (i = 1; i < PAXOS_BUNDLE_MAX; i++) {
		struct paxos_wire_header *w = (void *)(bed->bytes + i * PAXOS_BUNDLE_UNIT);
		const struct paxos_wire_header good = *w;

		w->version++;
		expect(test, len, PAXOS_REASON_BUNDLE, 0);
		*w = good;
		w->type = PAXOS_WIRE_LEARN;
		expect(test, len, PAXOS_REASON_BUNDLE, 0);
		*w = good;
		w->length = cpu_to_be16(PAXOS_BUNDLE_UNIT - 8);
		expect(test, len, PAXOS_REASON_BUNDLE, 0);
		*w = good;
		expect(test, len, PAXOS_REASON_OK, PAXOS_BUNDLE_UNIT);
	}
}

/*
 * One datagram may cause only a limited number of answers, so it must not contain two requests. P35
 */
static void only_heartbeats_are_bundled(struct kunit *test)
{
	struct bed *bed = test->priv;
	size_t one = put_message(bed->bytes, 1, PAXOS_WIRE_LEARN);

	put_message(bed->bytes + one, 2, PAXOS_WIRE_LEARN);
	/*
	 * The two LEARNs are passed on as one message. The decoder refuses this message, because it
	 * is too long.
	 */
	expect(test, 2 * one, PAXOS_REASON_OK, 2 * one);
	expect(test, one, PAXOS_REASON_OK, one);
}

static struct kunit_case bundle_cases[] = {
	KUNIT_CASE(bundle_of_any_valid_size_is_split),
	KUNIT_CASE(truncated_bundle_is_refused),
	KUNIT_CASE(bundle_with_a_wrong_message_is_refused),
	KUNIT_CASE(only_heartbeats_are_bundled),
	{}
};

static struct kunit_suite bundle_suite = {
	.name = "paxos_bundle",
	.init = init_bed,
	.test_cases = bundle_cases,
};

kunit_test_suite(bundle_suite);
