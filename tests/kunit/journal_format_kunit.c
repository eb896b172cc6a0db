// SPDX-License-Identifier: GPL-2.0
/* Tests of the journal's format 2: the change to it, its checksum, and long batches. P30 to P33a */

#include "core/types/digest.h"
#include "journal_bed.h"

#define LOG_SIZE	(4 * 1024 * 1024)
#define ROOMY		(32 * 1024 * 1024)	/* a log-size with which votes get long batches */
#define BLOCKS		5120	/* the shortest journal for LOG_SIZE */
#define LONGEST		159	/* a 32nd of its ring */
#define SHORT		PAXOS_JOURNAL_BATCH
#define FULL		57	/* blocks of a short batch with seven of the longest values */
#define FEATURE		PAXOS_FEATURE_JOURNAL_2

/* Get a journal of format 1. */
static struct bed *new_old_bed(struct kunit *test, u64 log_size, u64 blocks)
{
	struct bed *b = make_bed(test, log_size, blocks, PAXOS_LONG_BYTES);

	b->long_buf = alloc_large(test, PAXOS_LONG_BYTES);
	return b;
}

static struct bed *new_sized_bed(struct kunit *test, u64 log_size, u64 blocks)
{
	struct bed *b = new_old_bed(test, log_size, blocks);

	b->core->journal_version = 2;
	write_all(b);
	return b;
}

static struct bed *new_bed(struct kunit *test)
{
	return new_sized_bed(test, LOG_SIZE, BLOCKS);
}

/* Let the node learn @n further values of @length bytes. */
static void learn_sized(struct bed *b, u32 n, u32 length)
{
	u64 s;

	for (s = b->core->log.prefix + 1; n--; s++)
		put(b, s, 0, (u8)s, length);
}

static void learn(struct bed *b, u32 n)
{
	learn_sized(b, n, PAXOS_VALUE_MAX);
}

static void expect_log(struct bed *b, u64 prefix)
{
	u64 s;

	KUNIT_EXPECT_EQ(b->test, b->core->log.prefix, prefix);
	for (s = b->core->log.trim + 1; s <= prefix; s++)
		expect_value(b, s, true, (u8)s);
}

static void trim_all(struct bed *b)
{
	KUNIT_ASSERT_EQ(b->test, trim(b, b->core->log.prefix, true), 0);
	cluster_tick(b->node, b->core->now);
}

/* The first of these batches asks for the long buffer, and the second allows a long batch. */
static void begin_bulk(struct bed *b)
{
	write_all(b);
	learn(b, 14);
	write_two(b);
	KUNIT_ASSERT_TRUE(b->test, b->flags & PAXOS_JOURNAL_LONG_NEXT);
}

/* Write a batch of three pieces, and get its first block. The prefix rises by 33. */
static u64 write_long(struct bed *b)
{
	begin_bulk(b);
	learn(b, 19);
	write_once(b, 0);
	KUNIT_ASSERT_GT(b->test, b->last_n, 2 * SHORT);
	return b->last;
}

/* Get the most blocks in the batches for @n values. */
static u32 longest_for(struct bed *b, u32 n)
{
	trim_all(b);
	learn(b, n);
	b->longest = 0;
	while (b->core->saved < b->core->log.prefix)
		write_once(b, 0);
	return b->longest;
}

static u32 super_version(const struct bed *b, int i)
{
	return be32_to_cpu(((const struct paxos_journal_super *)b->block[i])->version);
}

/* Check the whole disk as release 0.8 does. */
static void expect_format_1(struct bed *b)
{
	const u8 *id = b->j.ring.id, *bytes;
	struct paxos_journal_batch w;
	u64 at = PAXOS_JOURNAL_SUPERS;
	u32 length;

	KUNIT_EXPECT_EQ(b->test, super_version(b, 0), 1);
	KUNIT_EXPECT_EQ(b->test, super_version(b, 1), 1);
	for (; at <= b->last; at += DIV_ROUND_UP(length, BLOCK)) {
		KUNIT_ASSERT_EQ(b->test, bed_read(&b->disk, at, SHORT, &bytes), 0);
		memcpy(&w, bytes, sizeof(w));
		length = be32_to_cpu(w.length);
		KUNIT_ASSERT_LE(b->test, length, PAXOS_BATCH_BYTES);
		KUNIT_ASSERT_LT(b->test, be32_to_cpu(w.node), length);
		KUNIT_EXPECT_EQ(b->test, be64_to_cpu(w.checksum),
				paxos_digest_bytes(id, bytes + 8, length - 8));
	}
}

static void announce(struct bed *b, u8 id, u64 features)
{
	if (id == 1)
		b->core->config.release.features = features;
	else
		paxos_core_peer(b->core, id)->features.release.features = features;
}

static struct bed *new_upgraded_group(struct kunit *test)
{
	struct bed *b = new_old_bed(test, LOG_SIZE, BLOCKS);
	u8 id;

	for (id = 1; id <= 3; id++)
		announce(b, id, FEATURE);
	return b;
}

static void pass_seconds(struct bed *b, int n)
{
	while (n--) {
		cluster_tick(b->node, b->core->now + PAXOS_HELLO_MS);
		write_all(b);
	}
}

static void expect_no_change(struct bed *b)
{
	pass_seconds(b, 5);
	learn(b, 30);
	write_all(b);
	expect_format_1(b);
}

static void expect_change(struct bed *b)
{
	pass_seconds(b, 2);
	KUNIT_EXPECT_EQ(b->test, super_version(b, 0), 2);
	KUNIT_EXPECT_EQ(b->test, super_version(b, 1), 2);
	write_long(b);
	restart(b);
	expect_log(b, 30 + 33);
}

/* A member that is silent has announced nothing, like one with release 0.8. */
static void format_stays_until_each_voter_has_the_feature(struct kunit *test)
{
	struct bed *b = new_upgraded_group(test);
	u8 id;

	for (id = 1; id <= 3; id++) {
		announce(b, id, 0);
		pass_seconds(b, 5);
		announce(b, id, FEATURE);
	}
	announce(b, 3, ~(u64)FEATURE);
	expect_no_change(b);
	announce(b, 3, FEATURE);
	expect_change(b);
}

static void format_stays_until_each_voter_is_configured(struct kunit *test)
{
	struct bed *b = new_upgraded_group(test);

	b->core->members &= ~paxos_node_bit(3);
	expect_no_change(b);
	b->core->members |= paxos_node_bit(3);
	expect_change(b);
}

static void format_stays_for_a_learner_that_is_added_late(struct kunit *test)
{
	struct paxos_event add = {
		.type = PAXOS_EVENT_MEMBER, .member = { .node = 4, .role = PAXOS_ROLE_LEARNER },
	};
	struct bed *b = new_upgraded_group(test);

	pass_seconds(b, 1);
	cluster_step(b->node, &add);
	KUNIT_ASSERT_EQ(test, add.error, 0);
	expect_no_change(b);
	announce(b, 4, FEATURE);
	expect_change(b);
}

static void superblocks_change_before_the_batches(struct kunit *test)
{
	struct bed *b = new_old_bed(test, LOG_SIZE, BLOCKS);

	/* The batch that has been begun keeps the old format. */
	learn(b, 3);
	KUNIT_ASSERT_FALSE(test, paxos_journal_fill(&b->j, b->core));
	b->core->journal_version = 2;
	write_once(b, 0);
	expect_format_1(b);
	write_two(b);
	KUNIT_EXPECT_EQ(test, super_version(b, 0), 2);
	KUNIT_EXPECT_EQ(test, super_version(b, 1), 2);
	KUNIT_EXPECT_EQ(test, b->flags, 0);
	write_once(b, 0);
	KUNIT_EXPECT_EQ(test, b->flags, PAXOS_JOURNAL_XXH64);
	expect_whole(b);
	expect_log(b, 3);
}

/* The power fails in the write of the first superblock, after it, and in that of the second. */
static void crash_in_the_change_leaves_one_format(struct kunit *test)
{
	struct bed *b = new_old_bed(test, LOG_SIZE, BLOCKS);
	int point;

	learn(b, 3);
	write_all(b);
	for (point = 0; point < 3; point++) {
		b->j.ring.version = 1;
		b->j.supers = PAXOS_JOURNAL_SUPERS;
		write_two(b);
		b->core->journal_version = 2;
		write_once(b, 0);
		if (point == 2)
			write_once(b, 0);
		if (point != 1)
			b->block[b->j.ring.generation % PAXOS_JOURNAL_SUPERS] = NULL;
		restart(b);
		expect_log(b, 3);
		KUNIT_EXPECT_EQ(test, super_version(b, 0), point ? 2 : 1);
		KUNIT_EXPECT_EQ(test, super_version(b, 1), point ? 2 : 1);
		KUNIT_EXPECT_EQ(test, b->flags, point ? PAXOS_JOURNAL_XXH64 : 0);
	}
}

static void start_restores_the_version_of_lost_superblocks(struct kunit *test)
{
	struct bed *b = new_old_bed(test, LOG_SIZE, BLOCKS);
	u8 *old[PAXOS_JOURNAL_SUPERS] = { b->block[0], b->block[1] };

	memset(b->block, 0, sizeof(old));
	b->core->journal_version = 2;
	write_all(b);
	write_long(b);
	memcpy(b->block, old, sizeof(old));
	restart(b);
	expect_log(b, 33);
	KUNIT_EXPECT_EQ(test, super_version(b, 0), 2);
	KUNIT_EXPECT_EQ(test, super_version(b, 1), 2);
}

/* The answers come from libxxhash and a separate SipHash, as storage.rst combines them. */
static void checksums_have_the_known_answers(struct kunit *test)
{
	static const struct {
		u8 version;
		u32 length;
		u32 node;
		u64 checksum;
	} known[] = {
		{ 1, 0x00001388, 0x000012d8, 0x954c717586f714f7ULL },
		{ 2, 0x80001388, 0x000012d8, 0xc3371097cd8cd26dULL },
		{ 2, 0xc0040000, 0x0003ff50, 0xcecadb3e91de2dccULL },
		{ 2, 0x80040008, 0x3603ff58, 0xfeccc8d0a700248fULL },
		{ 2, 0xc0400000, 0x4b3fff50, 0xe1c99cb1d8dfe29aULL },
	};
	static const u8 id[16] = "the journal";
	u8 *batch = alloc_large(test, PAXOS_LONG_BYTES);
	const struct paxos_journal_batch *w = (const void *)batch;
	struct paxos_ring ring;
	u32 i, length;

	for (i = 0; i < PAXOS_LONG_BYTES; i++)
		batch[i] = (u8)(i % 251);
	for (i = 0; i < ARRAY_SIZE(known); i++) {
		paxos_ring_make(&ring, id, 40000);
		ring.version = known[i].version;
		ring.before = 0x0123456789abcdefULL;
		ring.head.number = 7;
		length = known[i].length & PAXOS_JOURNAL_BYTES;
		paxos_ring_append(&ring, batch, known[i].node & PAXOS_JOURNAL_BYTES, length,
				  known[i].length & PAXOS_JOURNAL_LONG_NEXT);
		KUNIT_EXPECT_EQ(test, be32_to_cpu(w->length), known[i].length);
		KUNIT_EXPECT_EQ(test, be32_to_cpu(w->node), known[i].node);
		KUNIT_EXPECT_EQ(test, be64_to_cpu(w->checksum), known[i].checksum);
	}
}

static void batch_is_long_only_after_the_flag(struct kunit *test)
{
	struct bed *b = new_bed(test);

	learn(b, 60);
	write_once(b, 0);
	KUNIT_EXPECT_TRUE(test, b->j.has_long_buf);
	KUNIT_EXPECT_EQ(test, b->flags, PAXOS_JOURNAL_XXH64);
	write_once(b, 0);
	KUNIT_EXPECT_EQ(test, b->flags, PAXOS_JOURNAL_XXH64 | PAXOS_JOURNAL_LONG_NEXT);
	KUNIT_EXPECT_LE(test, b->longest, SHORT);
	write_all(b);
	KUNIT_EXPECT_GT(test, b->longest, LONGEST - 10);
	KUNIT_EXPECT_LE(test, b->longest, LONGEST);
	expect_whole(b);
	expect_log(b, 60);
}

static void end_of_a_bulk_load_clears_the_flag_and_frees_the_buffer(struct kunit *test)
{
	struct bed *b = new_bed(test);
	int i;

	write_long(b);
	write_all(b);
	KUNIT_EXPECT_EQ(test, b->flags, PAXOS_JOURNAL_XXH64);
	KUNIT_EXPECT_FALSE(test, b->j.has_long_buf);
	/* This journal is never idle, but its values are short. */
	write_long(b);
	for (i = 0; i < 64; i++) {
		learn_sized(b, 1, 8);
		write_once(b, 0);
	}
	KUNIT_EXPECT_EQ(test, b->flags, PAXOS_JOURNAL_XXH64);
	KUNIT_EXPECT_FALSE(test, b->j.has_long_buf);
}

static void stop_leaves_no_long_batch_at_the_end(struct kunit *test)
{
	struct bed *b = new_bed(test);

	learn(b, 60);
	while (paxos_journal_settle(&b->j, b->core))
		write_once(b, 0);
	KUNIT_EXPECT_GT(test, b->longest, SHORT);
	KUNIT_EXPECT_EQ(test, b->last_n, 1);
	KUNIT_EXPECT_EQ(test, b->flags, PAXOS_JOURNAL_XXH64);
	restart(b);
	expect_log(b, 60);
}

static void batches_are_short_without_the_buffer(struct kunit *test)
{
	struct bed *b = new_bed(test);

	b->long_buf = NULL;
	learn(b, 60);
	while (b->core->saved < 60) {
		write_once(b, 0);
		KUNIT_EXPECT_EQ(test, b->flags, PAXOS_JOURNAL_XXH64);
	}
	KUNIT_EXPECT_LE(test, b->longest, SHORT);
	restart(b);
	expect_log(b, 60);
}

/* The new buffer has other bytes where the old one had the padding of a batch. */
static void batch_in_a_new_buffer_is_padded(struct kunit *test)
{
	struct bed *b = new_bed(test);

	write_once(b, 0);
	memset(b->long_buf, 0xff, BLOCK);
	paxos_journal_set_buffer(&b->j, b->long_buf, true);
	write_once(b, 0);
	KUNIT_EXPECT_TRUE(test, is_padded(b->block[b->last], 1));
}

static void longest_batch_survives_a_crash(struct kunit *test)
{
	struct bed *b = new_sized_bed(test, CLUSTER_LOG, 33 * PAXOS_JOURNAL_LONG);

	/* The batches grow in steps. */
	longest_for(b, 150);
	KUNIT_EXPECT_GT(test, longest_for(b, 130), PAXOS_JOURNAL_LONG - 10);
	KUNIT_EXPECT_LE(test, b->longest, PAXOS_JOURNAL_LONG);
	restart(b);
	expect_log(b, 150 + 130);
}

/* The rest of the torn batch stays on the disk, behind the short ones that replace it. */
static void torn_long_batch_is_cut(struct kunit *test)
{
	static const u32 lost[] = { 0, 1, SHORT, 2 * SHORT, 2 * SHORT + 24 };
	struct bed *b = new_bed(test);
	u64 prefix;
	u32 i;

	for (i = 0; i < ARRAY_SIZE(lost); i++) {
		prefix = b->core->log.prefix + 14;
		b->block[write_long(b) + lost[i]] = NULL;
		b->core->batch = 0;
		restart(b);
		expect_log(b, prefix);
		learn(b, 1);
		write_all(b);
		restart(b);
		KUNIT_EXPECT_EQ(test, b->r.reader.gaps.lost, 0);
		expect_log(b, prefix + 1);
	}
}

static void damaged_long_batch_is_refused_until_it_is_trimmed(struct kunit *test)
{
	struct bed *b = new_bed(test);
	const u64 at = write_long(b);
	u32 i;

	write_all(b);
	for (i = 0; i < 3; i++) {
		b->block[at + i * SHORT][100] ^= 1;
		expect_start(b, -EBADMSG);
		b->block[at + i * SHORT][100] ^= 1;
	}
	restart(b);
	trim_all(b);
	write_all(b);
	b->block[at] = NULL;
	expect_start(b, 0);
	KUNIT_EXPECT_EQ(test, b->r.reader.gaps.lost, 1);
	KUNIT_EXPECT_EQ(test, b->core->log.prefix, 33);
}

/* Only the first batch of a gap is known to be short. */
static void gap_of_a_short_and_a_long_batch_is_skipped(struct kunit *test)
{
	struct bed *b = new_bed(test);
	const u64 at = write_long(b);

	trim_all(b);
	write_all(b);
	b->block[at] = NULL;
	b->block[at - FULL] = NULL;
	expect_start(b, 0);
	KUNIT_EXPECT_EQ(test, b->r.reader.gaps.lost, 2);
}

static void long_batch_at_the_tail_is_skipped(struct kunit *test)
{
	struct bed *b = new_bed(test);
	const u64 at = write_long(b);

	b->j.ring.tail.place = at - PAXOS_JOURNAL_SUPERS;
	b->j.ring.tail.number = b->j.ring.head.number - 1;
	trim_all(b);
	write_all(b);
	b->j.supers = PAXOS_JOURNAL_SUPERS;
	write_all(b);
	b->block[at] = NULL;
	expect_start(b, 0);
	KUNIT_EXPECT_EQ(test, b->r.reader.gaps.lost, 1);
}

static void unreadable_end_is_wider_only_after_the_flag(struct kunit *test)
{
	struct bed *b = new_bed(test);

	begin_bulk(b);
	b->bad_error = -EIO;
	b->bad = b->last + b->last_n + LONGEST + SHORT - 1;
	expect_start(b, -EIO);
	b->bad++;
	expect_start(b, 0);
	b->bad = b->last + b->last_n + END_BLOCKS - 1;
	expect_start(b, -EIO);
	b->bad++;
	expect_start(b, 0);
}

/* The next burst may allow a long batch, and a start must then read that far. */
static void scrub_guards_the_blocks_of_a_long_batch(struct kunit *test)
{
	struct bed *b = new_bed(test);
	struct paxos_scrub_pass pass;

	begin_bulk(b);
	write_all(b);
	paxos_scrub_begin(&pass, &b->j.ring);
	pass.supers = PAXOS_JOURNAL_SUPERS;
	pass.ring.head = b->j.ring.head;
	pass.ring.head.place += LONGEST + SHORT - 1;
	KUNIT_ASSERT_EQ(test, paxos_scrub_next(&pass, &b->j.ring), PAXOS_SCRUB_READ);
	KUNIT_ASSERT_EQ(test, paxos_scrub_check(&pass, NULL, -EIO), 1);
	KUNIT_EXPECT_FALSE(test, paxos_journal_repair(&b->j, &pass.damage));
	KUNIT_EXPECT_GE(test, b->j.fill_to, b->j.ring.head.place + LONGEST + SHORT);
}

static void end_of_the_ring_shortens_a_long_batch(struct kunit *test)
{
	struct bed *b = new_bed(test);

	while (paxos_ring_left(&b->j.ring, b->j.ring.head.place) > 2 * FULL + 100)
		write_once(b, 0);
	begin_bulk(b);
	learn(b, 40);
	write_once(b, 0);
	KUNIT_EXPECT_GT(test, b->last_n, 90);
	KUNIT_EXPECT_LE(test, b->last_n, 100);
	write_once(b, 0);
	KUNIT_EXPECT_EQ(test, b->last, PAXOS_JOURNAL_SUPERS);
	KUNIT_EXPECT_GT(test, b->last_n, 2 * SHORT);
	/* The ring wraps now, so it grows only after a copy. */
	b->disk.blocks += MORE;
	b->j.wanted = b->j.ring.blocks + MORE;
	write_all(b);
	expect_whole(b);
	KUNIT_EXPECT_EQ(test, paxos_ring_bytes(&b->j.ring), (BLOCKS + MORE) * BLOCK);
	expect_log(b, 54);
}

static void begin_copy(struct bed *b)
{
	const struct paxos_damage damage = { .batch = b->j.ring.tail.number };

	KUNIT_ASSERT_TRUE(b->test, paxos_journal_repair(&b->j, &damage));
}

/* Long batches are allowed, but short values would wait for them. */
static void copy_alone_makes_no_long_batch(struct kunit *test)
{
	struct bed *b = new_bed(test);

	write_long(b);
	begin_copy(b);
	b->longest = 0;
	while (paxos_journal_is_damaged(&b->j)) {
		KUNIT_ASSERT_TRUE(test, b->flags & PAXOS_JOURNAL_LONG_NEXT);
		learn_sized(b, 1, 8);
		write_once(b, 0);
	}
	KUNIT_EXPECT_LE(test, b->longest, SHORT);
}

/* New ballots for the same open instances are a bulk load that needs no trim. */
static void vote_again(struct bed *b)
{
	const int n = (int)b->j.ring.head.number;
	u64 s;

	for (s = 1; s <= 12; s++)
		put(b, b->core->log.prefix + s, n, 1, PAXOS_VALUE_MAX);
}

static u32 longest_for_votes(struct bed *b, u64 log_size)
{
	paxos_pool_set_limit(&b->node->pool, log_size);
	b->longest = 0;
	vote_again(b);
	write_two(b);
	return b->longest;
}

static void votes_get_long_batches_only_beside_free_room(struct kunit *test)
{
	struct bed *b = new_bed(test);

	begin_bulk(b);
	KUNIT_EXPECT_LE(test, longest_for_votes(b, ROOMY / 2), SHORT);
	KUNIT_EXPECT_GT(test, longest_for_votes(b, ROOMY), SHORT);
}

/* P33a: the figures are those of paxos_ring_least(). */
static void full_log_is_copied_within_the_reserve(struct kunit *test)
{
	const u64 values = 100, log = (values + 12) * paxos_ring_slot_size(PAXOS_VALUE_MAX) / BLOCK;
	struct bed *b = new_bed(test);
	u64 begin;

	learn(b, values);
	/* The worst case has long batches throughout, which votes get only beside free room. */
	paxos_pool_set_limit(&b->node->pool, ROOMY);
	while (!b->j.copy.from.number) {
		vote_again(b);
		write_once(b, 0);
	}
	KUNIT_EXPECT_GT(test, b->node->pool.used, LOG_SIZE / 8 * 7);
	begin = b->j.copy.from.place;
	KUNIT_EXPECT_LE(test, begin, b->j.ring.blocks / 2 + LONGEST);
	b->longest = 0;
	while (b->j.copy.from.number) {
		vote_again(b);
		write_once(b, 0);
	}
	paxos_pool_set_limit(&b->node->pool, LOG_SIZE);
	KUNIT_EXPECT_GT(test, b->longest, SHORT);
	KUNIT_EXPECT_LE(test, b->j.ring.head.place - begin, log * 17 / 10 + LONGEST);
	write_all(b);
	expect_whole(b);
	KUNIT_EXPECT_EQ(test, b->j.ring.tail.place, begin);
	expect_log(b, values);
}

/* Let the node learn that voter 3 becomes a learner. */
static void learn_change(struct bed *b)
{
	struct paxos_options options = b->core->membership.options;
	struct {
		struct paxos_wire_change w;
		struct paxos_wire_seat seat[3];
	} change = { .w.seats = 3 };
	enum paxos_reason reason;
	struct paxos_value *value;
	struct paxos_slot *slot;
	u8 i;

	options.voters = 3;
	paxos_quorum_default(&options.quorum, 2);
	paxos_wire_write_options(&change.w.options, &options);
	change.w.base = cpu_to_be64(b->core->membership.version);
	for (i = 0; i < 3; i++) {
		change.seat[i].node = i + 1;
		memcpy(change.seat[i].incarnation, b->core->membership.voter[i].incarnation,
		       PAXOS_ID_BYTES);
	}
	cluster_refill(b->node);
	slot = paxos_log_slot(&b->core->log, b->core->log.prefix + 1, &reason);
	value = paxos_value_alloc(&b->node->pool, sizeof(change), PAXOS_KIND_MEMBERSHIP, NULL);
	KUNIT_ASSERT_TRUE(b->test, slot && value);
	paxos_value_write(value, 0, (const u8 *)&change, sizeof(change));
	value->id.digest = paxos_value_digest(value, b->core->descent.origin);
	paxos_learner_chosen(b->core, slot, value, b->node->ob);
	paxos_value_put(value);
	cluster_tick(b->node, b->core->now);
}

/* P23a: after the trim, only the base record has the change. */
static void long_batch_keeps_a_trimmed_change(struct kunit *test)
{
	struct bed *b = new_bed(test);

	learn_change(b);
	KUNIT_ASSERT_EQ(test, b->core->next.version, 1);
	trim_all(b);
	write_long(b);
	KUNIT_ASSERT_EQ(test, crash(b), 0);
	KUNIT_EXPECT_EQ(test, b->core->next.version, 1);
	KUNIT_EXPECT_EQ(test, b->core->next.options.voters, 3);
	expect_log(b, 34);
}

/* Scrub until the first finding, and get its batch, 0 = none. */
static u64 first_finding(struct bed *b, struct paxos_scrub_pass *pass)
{
	const u8 *bytes;
	int err;

	while (paxos_scrub_next(pass, &b->j.ring) == PAXOS_SCRUB_READ) {
		KUNIT_ASSERT_LE(b->test, pass->n, SHORT);
		err = bed_read(&b->disk, pass->block, pass->n, &bytes);
		if (paxos_scrub_check(pass, bytes, err))
			return pass->damage.batch;
	}
	return 0;
}

static void scrub_finds_a_flip_in_each_piece(struct kunit *test)
{
	struct bed *b = new_bed(test);
	const u64 at = write_long(b), number = b->j.ring.head.number - 1;
	const u32 length = paxos_batch_length((const void *)b->block[at]);
	const u32 flips[] = {
		0, 8, 16, 24, 25, 28, 32, PAXOS_BATCH_BYTES - 1, PAXOS_BATCH_BYTES,
		2 * PAXOS_BATCH_BYTES - 1, 2 * PAXOS_BATCH_BYTES, length - 1,
	};
	struct paxos_scrub_pass pass;
	u8 *byte;
	u32 i;

	write_long(b);
	write_all(b);
	KUNIT_EXPECT_EQ(test, scrub(b, &pass), 0);
	for (i = 0; i < ARRAY_SIZE(flips); i++) {
		byte = &b->block[at + flips[i] / BLOCK][flips[i] % BLOCK];
		*byte ^= 1;
		paxos_scrub_begin(&pass, &b->j.ring);
		KUNIT_EXPECT_EQ_MSG(test, first_finding(b, &pass), number, "byte %u", flips[i]);
		*byte ^= 1;
	}
}

static void scrub_goes_on_after_a_read_error_in_a_long_batch(struct kunit *test)
{
	struct bed *b = new_bed(test);
	struct paxos_scrub_pass pass;

	b->bad = write_long(b) + SHORT + 1;
	b->bad_error = -EIO;
	write_all(b);
	KUNIT_EXPECT_EQ(test, scrub(b, &pass), 1);
	expect_whole(b);
	expect_log(b, 33);
}

static void bad_block_after_a_long_batch_is_no_damage(struct kunit *test)
{
	struct bed *b = new_bed(test);
	struct paxos_scrub_pass pass;

	write_long(b);
	b->bad = b->last + b->last_n;
	b->bad_error = -EIO;
	paxos_scrub_begin(&pass, &b->j.ring);
	KUNIT_EXPECT_EQ(test, first_finding(b, &pass), 0);
	KUNIT_EXPECT_EQ(test, pass.unreadable, 1);
}

static void scrub_drops_a_long_batch_that_the_tail_has_passed(struct kunit *test)
{
	struct bed *b = new_bed(test);
	struct paxos_scrub_pass pass;
	struct paxos_ring_mark after;
	const u8 *bytes;

	write_long(b);
	after = b->j.ring.head;
	write_long(b);
	paxos_scrub_begin(&pass, &b->j.ring);
	while (!pass.part.blocks) {
		KUNIT_ASSERT_EQ(test, paxos_scrub_next(&pass, &b->j.ring), PAXOS_SCRUB_READ);
		bed_read(&b->disk, pass.block, pass.n, &bytes);
		KUNIT_ASSERT_EQ(test, paxos_scrub_check(&pass, bytes, 0), 0);
	}
	b->j.ring.tail = after;
	KUNIT_EXPECT_EQ(test, first_finding(b, &pass), 0);
	KUNIT_EXPECT_EQ(test, paxos_scrub_left(&pass), 0);
}

/* Get the long reads of a start, if free blocks have the header @w with numbers @step apart. */
static u32 long_reads_for(struct bed *b, struct paxos_journal_batch w, u64 step)
{
	u64 at;

	for (at = 100; at < 100 + 2048; at++) {
		if (!b->block[at])
			b->block[at] = kunit_kzalloc(b->test, BLOCK, GFP_KERNEL);
		KUNIT_ASSERT_NOT_NULL(b->test, b->block[at]);
		memcpy(b->block[at], &w, sizeof(w));
		w.number = cpu_to_be64(be64_to_cpu(w.number) + step);
		w.checksum = cpu_to_be64(at);
	}
	b->long_reads = 0;
	KUNIT_EXPECT_EQ(b->test, crash(b), 0);
	return b->long_reads;
}

static void false_headers_in_old_values_cause_few_long_reads(struct kunit *test)
{
	struct bed *b = new_bed(test);
	struct paxos_ring ring = b->j.ring;
	struct paxos_journal_batch w;

	ring.head.number = 1000;
	paxos_ring_append(&ring, b->long_buf, 32, PAXOS_LONG_BYTES, false);
	memcpy(&w, b->long_buf, sizeof(w));
	/* One in 256 passes by chance. */
	KUNIT_EXPECT_LE(test, long_reads_for(b, w, 1), 2 * 2048 / 256);
	KUNIT_EXPECT_EQ(test, long_reads_for(b, w, 0), 1);
}

static void write_time_is_bounded_on_a_slow_disk(struct kunit *test)
{
	struct bed *b = new_bed(test);

	b->block_us = 1000;
	KUNIT_EXPECT_LE(test, longest_for(b, 60), PAXOS_JOURNAL_LONG_MS);
	KUNIT_EXPECT_GT(test, b->longest, PAXOS_JOURNAL_LONG_MS * 4 / 5);
	b->block_us = 100;
	KUNIT_EXPECT_GT(test, longest_for(b, 60), LONGEST - 10);
	/* One write is late when the disk slows down. */
	b->block_us = 2000;
	KUNIT_EXPECT_GT(test, longest_for(b, 19), SHORT);
	KUNIT_EXPECT_LE(test, longest_for(b, 40), SHORT);
}

/* A start that resumes a copy writes a full batch, and has no clock for it. */
static void start_does_not_take_the_disk_for_fast(struct kunit *test)
{
	struct bed *b = new_bed(test);

	b->block_us = 1000;
	longest_for(b, 30);
	begin_copy(b);
	write_once(b, 0);
	restart(b);
	KUNIT_ASSERT_GT(test, b->last_n, SHORT / 2);
	write_all(b);
	KUNIT_EXPECT_LE(test, longest_for(b, 60), PAXOS_JOURNAL_LONG_MS);
}

static struct kunit_case journal_format_cases[] = {
	KUNIT_CASE(format_stays_until_each_voter_has_the_feature),
	KUNIT_CASE(format_stays_until_each_voter_is_configured),
	KUNIT_CASE(format_stays_for_a_learner_that_is_added_late),
	KUNIT_CASE(superblocks_change_before_the_batches),
	KUNIT_CASE(crash_in_the_change_leaves_one_format),
	KUNIT_CASE(start_restores_the_version_of_lost_superblocks),
	KUNIT_CASE(checksums_have_the_known_answers),
	KUNIT_CASE(batch_is_long_only_after_the_flag),
	KUNIT_CASE(end_of_a_bulk_load_clears_the_flag_and_frees_the_buffer),
	KUNIT_CASE(stop_leaves_no_long_batch_at_the_end),
	KUNIT_CASE(batches_are_short_without_the_buffer),
	KUNIT_CASE(batch_in_a_new_buffer_is_padded),
	KUNIT_CASE(longest_batch_survives_a_crash),
	KUNIT_CASE(torn_long_batch_is_cut),
	KUNIT_CASE(damaged_long_batch_is_refused_until_it_is_trimmed),
	KUNIT_CASE(gap_of_a_short_and_a_long_batch_is_skipped),
	KUNIT_CASE(long_batch_at_the_tail_is_skipped),
	KUNIT_CASE(unreadable_end_is_wider_only_after_the_flag),
	KUNIT_CASE(scrub_guards_the_blocks_of_a_long_batch),
	KUNIT_CASE(end_of_the_ring_shortens_a_long_batch),
	KUNIT_CASE(copy_alone_makes_no_long_batch),
	KUNIT_CASE(votes_get_long_batches_only_beside_free_room),
	KUNIT_CASE(full_log_is_copied_within_the_reserve),
	KUNIT_CASE(long_batch_keeps_a_trimmed_change),
	KUNIT_CASE(scrub_finds_a_flip_in_each_piece),
	KUNIT_CASE(scrub_goes_on_after_a_read_error_in_a_long_batch),
	KUNIT_CASE(bad_block_after_a_long_batch_is_no_damage),
	KUNIT_CASE(scrub_drops_a_long_batch_that_the_tail_has_passed),
	KUNIT_CASE(false_headers_in_old_values_cause_few_long_reads),
	KUNIT_CASE(write_time_is_bounded_on_a_slow_disk),
	KUNIT_CASE(start_does_not_take_the_disk_for_fast),
	{}
};

static struct kunit_suite journal_format_suite = {
	.name = "paxos_journal_format",
	.exit = cluster_exit,
	.test_cases = journal_format_cases,
};

kunit_test_suite(journal_format_suite);
