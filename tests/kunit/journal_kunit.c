// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of the journal: writing, starting after a crash, damaged journals, and nodes on hold. P7,
 * P22, P30 to P33b
 */

#include "cluster.h"
#include "core/journal/restore.h"
#include "core/member/hold.h"
#include "core/state/divergence.h"
#include "core/types/digest.h"

#define BLOCK		PAXOS_JOURNAL_BLOCK
#define LOG_SIZE	(1024 * 1024)
#define BLOCKS		2048	/* the shortest journal for LOG_SIZE */
#define MORE		100	/* blocks into which it can grow */

/*
 * Node 1 of three voters, with a disk in memory. If a block was never written, its pointer is NULL.
 * @last is the first block of the last batch. Reads of the block @bad fail with @bad_error, except
 * for the first @good_reads. @slots counts the slots in all batches.
 */
struct bed {
	struct paxos_disk disk;
	struct kunit *test;
	struct cluster_node *node;
	struct paxos_core *core;
	struct paxos_journal j;
	struct paxos_restore r;
	struct paxos_msg msg;
	u8 *block[BLOCKS + MORE];
	u64 last;
	u64 bad;
	int bad_error;
	u32 good_reads;
	u32 flushes;
	int flush_error;
	u32 votes;
	u64 slots;
	u8 value[PAXOS_VALUE_MAX];
};

static int bed_read(struct paxos_disk *disk, u64 block, u32 n, const u8 **bytes)
{
	struct bed *b = (struct bed *)disk;
	u32 i;

	KUNIT_ASSERT_LE(b->test, block + n, b->disk.blocks);
	for (i = 0; i < n; i++)
		if (b->block[block + i])
			memcpy(b->j.buf + i * BLOCK, b->block[block + i], BLOCK);
		else
			memset(b->j.buf + i * BLOCK, 0, BLOCK);
	*bytes = b->j.buf;
	if (b->bad - block >= n)
		return 0;
	if (!b->good_reads)
		return b->bad_error;
	b->good_reads--;
	return 0;
}

static u32 count_slots(const u8 *batch)
{
	const struct paxos_journal_batch *w = (const void *)batch;
	const struct paxos_journal_slot *slot;
	u32 at = sizeof(*w), n;

	for (n = 0; at < be32_to_cpu(w->node); n++) {
		slot = (const void *)(batch + at);
		at += paxos_ring_slot_size(be32_to_cpu(slot->length));
	}
	return n;
}

static bool is_padded(const u8 *batch, u32 n)
{
	u32 at = be32_to_cpu(((const struct paxos_journal_batch *)batch)->length);

	while (at < n * BLOCK && !batch[at])
		at++;
	return at == n * BLOCK;
}

static int bed_write(struct paxos_disk *disk, u64 block, u32 n)
{
	struct bed *b = (struct bed *)disk;
	u32 i;

	KUNIT_ASSERT_LE(b->test, block + n, b->disk.blocks);
	for (i = 0; i < n; i++) {
		if (!b->block[block + i])
			b->block[block + i] = kunit_kmalloc(b->test, BLOCK, GFP_KERNEL);
		KUNIT_ASSERT_NOT_NULL(b->test, b->block[block + i]);
		memcpy(b->block[block + i], b->j.buf + i * BLOCK, BLOCK);
	}
	if (block >= PAXOS_JOURNAL_SUPERS) {
		b->last = block;
		b->slots += count_slots(b->j.buf);
		KUNIT_EXPECT_TRUE(b->test, is_padded(b->j.buf, n));
	}
	return 0;
}

static int bed_flush(struct paxos_disk *disk)
{
	struct bed *b = (struct bed *)disk;

	b->flushes++;
	return b->flush_error;
}

static int bed_refill(struct paxos_disk *disk)
{
	cluster_refill(((struct bed *)disk)->node);
	return 0;
}

static int restore(struct bed *b)
{
	b->core->volatile_store = false;
	b->j = (struct paxos_journal){ .buf = b->j.buf };
	return paxos_restore(b->core, &b->j, &b->r);
}

/*
 * Make one write to the journal, and count the votes that the node sends after the write. If @error
 * is not 0, the write fails with this error.
 */
static void write_once(struct bed *b, int error)
{
	struct paxos_event ev;
	unsigned int i;
	u64 block;
	u32 n;

	while (!paxos_journal_fill(&b->j, b->core))
		;
	KUNIT_ASSERT_EQ(b->test, paxos_journal_seal(&b->j, b->core->now, &block, &n), 0);
	paxos_journal_done(&b->j, error ? : bed_write(&b->disk, block, n), b->core->now, &ev);
	do {
		cluster_step(b->node, &ev);
		for (i = 0; i < cluster_outs(b->node, PAXOS_WIRE_ACCEPTED); i++)
			b->votes += cluster_out(b->node, PAXOS_WIRE_ACCEPTED, i)->msg.n_entries;
	} while (ev.more);
}

static void write_all(struct bed *b)
{
	int n = 0;

	while (paxos_journal_deadline(&b->j, b->core) != U64_MAX) {
		KUNIT_ASSERT_LT(b->test, n++, 100);
		write_once(b, 0);
	}
}

static struct bed *new_bed(struct kunit *test)
{
	static const u8 id[16] = "the journal";
	struct bed *b = kunit_kzalloc(test, sizeof(*b), GFP_KERNEL);
	int i;

	KUNIT_ASSERT_NOT_NULL(test, b);
	b->j.buf = kunit_kmalloc(test, PAXOS_BATCH_BYTES, GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, b->j.buf);
	b->disk = (struct paxos_disk){ BLOCKS, bed_read, bed_write, bed_flush };
	b->test = test;
	b->node = cluster_node(test, 1);
	b->core = &b->node->core;
	b->r.reader.disk = &b->disk;
	b->r.refill = bed_refill;
	paxos_pool_set_limit(&b->node->pool, LOG_SIZE);
	paxos_ring_make(&b->j.ring, id, BLOCKS);
	for (i = 0; i < PAXOS_JOURNAL_SUPERS; i++)
		bed_write(&b->disk, paxos_ring_write_super(&b->j.ring, b->j.buf), 1);
	KUNIT_ASSERT_EQ(test, restore(b), 0);
	cluster_join(b->node, 3);
	write_all(b);
	return b;
}

/* Clear the node's state, as a crash does. Then restore the state from the journal. */
static int crash(struct bed *b)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_MEMBER, .member.role = PAXOS_ROLE_VOTER };
	int err;

	cluster_forget(b->node, b->core->now);
	err = restore(b);
	for (ev.member.node = 2; ev.member.node <= 3 && !err; ev.member.node++)
		cluster_step(b->node, &ev);
	return err;
}

static struct paxos_msg *new_msg(struct bed *b, u8 type)
{
	memset(&b->msg, 0, sizeof(b->msg));
	b->msg.type = type;
	return &b->msg;
}

/*
 * Deliver a HELLO from member @from. The HELLO answers a HELLO of this node, and asks for an answer
 * in turn. @batch is the number of the member's own last batch. @seen is the highest batch number
 * that the member has seen from this node.
 */
static void hello(struct bed *b, u8 from, u64 batch, u64 seen)
{
	struct paxos_msg *msg = new_msg(b, PAXOS_WIRE_HELLO);

	msg->hello.state = PAXOS_STATE_VOTING;
	msg->hello.journal = true;
	msg->hello.nonce = 1;
	msg->hello.hears = paxos_node_bit(1);
	msg->hello.batch = batch;
	msg->hello.seen = seen;
	KUNIT_ASSERT_EQ(b->test, cluster_receive(b->node, from, msg), PAXOS_REASON_OK);
}

static void restart(struct bed *b)
{
	const u64 batch = b->core->batch;

	KUNIT_ASSERT_EQ_MSG(b->test, crash(b), 0, "%s", b->r.reader.why);
	hello(b, 2, 0, batch);
	hello(b, 3, 0, batch);
	KUNIT_ASSERT_EQ(b->test, b->core->state, PAXOS_STATE_VOTING);
}

/* Get the nth ballot of node 2. */
static u64 ballot(int n)
{
	return paxos_ballot_above(n > 1 ? ballot(n - 1) : 0, 2);
}

static enum paxos_reason prepare(struct bed *b, int n, u64 instance, bool single)
{
	struct paxos_msg *msg = new_msg(b, PAXOS_WIRE_PREPARE);

	msg->prepare.ballot = ballot(n);
	msg->prepare.nonce = CLUSTER_NONCE;
	msg->prepare.from = instance;
	msg->prepare.page = instance;
	msg->prepare.single = single;
	return cluster_receive(b->node, 2, msg);
}

/*
 * Make a value, and vote for it at the nth ballot. If @n is 0, do not vote, but let the node learn
 * that the value is chosen.
 */
static void put(struct bed *b, u64 instance, int n, u8 client, u32 length)
{
	enum paxos_reason reason;
	struct paxos_value *value;
	struct paxos_slot *slot;

	cluster_refill(b->node);
	slot = paxos_log_slot(&b->core->log, instance, &reason);
	KUNIT_ASSERT_NOT_NULL(b->test, slot);
	value = paxos_value_alloc(&b->node->pool, length, PAXOS_KIND_VALUE, NULL);
	KUNIT_ASSERT_NOT_NULL(b->test, value);
	paxos_value_write(value, 0, memset(b->value, client, length), length);
	value->id.client = client;
	value->id.sequence = instance;
	value->id.digest = paxos_value_digest(value, b->core->descent.origin);
	reason = n ? paxos_acceptor_vote(b->core, 2, slot, ballot(n), value, b->node->ob) :
		     paxos_learner_chosen(b->core, slot, value, b->node->ob);
	paxos_value_put(value);
	KUNIT_ASSERT_EQ(b->test, reason, PAXOS_REASON_OK);
	cluster_tick(b->node, b->core->now);
}

static void expect_value(struct bed *b, u64 instance, bool chosen, u8 client)
{
	const struct paxos_slot *slot = paxos_log_find(&b->core->log, instance);
	struct paxos_value *value = !slot ? NULL : chosen ? slot->chosen : slot->vval;

	KUNIT_ASSERT_NOT_NULL(b->test, value);
	KUNIT_EXPECT_EQ(b->test, !!slot->chosen, chosen);
	KUNIT_EXPECT_EQ(b->test, value->id.client, client);
	KUNIT_EXPECT_TRUE(b->test, paxos_value_is_intact(value, b->core->descent.origin));
}

static int trim(struct bed *b, u64 to, bool force)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_TRIM, .trim = { to, force } };

	cluster_step(b->node, &ev);
	return ev.error;
}

static void promises_votes_and_values_survive_a_crash(struct kunit *test)
{
	struct bed *b = new_bed(test);
	u64 hash;

	prepare(b, 2, 1, false);
	put(b, 1, 2, 11, 0);
	put(b, 1, 0, 11, 0);
	put(b, 2, 2, 12, PAXOS_VALUE_MAX);
	prepare(b, 4, 3, true);
	put(b, 4, 0, 14, 5);
	hash = b->core->log.hash;
	write_once(b, 0);
	restart(b);
	KUNIT_EXPECT_EQ(test, b->core->config.boot, 2);
	KUNIT_EXPECT_EQ(test, b->core->log.hash, hash);
	KUNIT_EXPECT_EQ(test, b->core->highest_seen, ballot(4));
	expect_value(b, 1, true, 11);
	expect_value(b, 2, false, 12);
	expect_value(b, 4, true, 14);
	KUNIT_EXPECT_EQ(test, prepare(b, 1, 5, true), PAXOS_REASON_BALLOT);
	KUNIT_EXPECT_EQ(test, prepare(b, 3, 3, true), PAXOS_REASON_BALLOT);
	KUNIT_EXPECT_EQ(test, prepare(b, 4, 3, true), PAXOS_REASON_OK);
	restart(b);
	KUNIT_EXPECT_EQ(test, b->core->config.boot, 3);
}

static void promise_after_a_saved_vote_survives(struct kunit *test)
{
	struct bed *b = new_bed(test);

	put(b, 1, 1, 11, 8);
	write_all(b);
	prepare(b, 3, 1, true);
	write_all(b);
	restart(b);
	KUNIT_EXPECT_EQ(test, prepare(b, 2, 1, true), PAXOS_REASON_BALLOT);
}

static void repeated_prepare_is_answered_after_a_crash(struct kunit *test)
{
	struct bed *b = new_bed(test);

	prepare(b, 2, 5, false);
	write_all(b);
	restart(b);
	KUNIT_EXPECT_EQ(test, prepare(b, 2, 5, false), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, cluster_outs(b->node, PAXOS_WIRE_PROMISE), 1);
}

static void one_write_answers_a_whole_window(struct kunit *test)
{
	struct bed *b = new_bed(test);
	u64 s;

	for (s = 1; s <= CLUSTER_WINDOW; s++)
		put(b, s, 1 + (int)(s % 2), 1, 64);
	KUNIT_EXPECT_EQ(test, paxos_journal_deadline(&b->j, b->core), 0);
	write_once(b, 0);
	KUNIT_EXPECT_EQ(test, b->votes, CLUSTER_WINDOW);
	KUNIT_EXPECT_EQ(test, paxos_journal_deadline(&b->j, b->core), PAXOS_JOURNAL_IDLE_MS);
}

static void vote_for_another_value_does_not_become_chosen(struct kunit *test)
{
	struct bed *b = new_bed(test);

	put(b, 1, 1, 11, 8);
	write_all(b);
	put(b, 1, 0, 12, 8);
	write_all(b);
	restart(b);
	expect_value(b, 1, true, 12);
}

static void ballot_of_a_vote_for_another_value_stays_promised(struct kunit *test)
{
	struct bed *b = new_bed(test);
	const struct paxos_slot *slot;

	put(b, 2, 3, 11, 8);
	put(b, 2, 0, 12, 8);
	write_all(b);
	restart(b);
	slot = paxos_log_find(&b->core->log, 2);
	KUNIT_EXPECT_EQ(test, paxos_acceptor_promised(b->core, slot), ballot(3));
}

static void ballot_of_a_trimmed_vote_survives(struct kunit *test)
{
	struct bed *b = new_bed(test);

	put(b, 1, 3, 11, 8);
	put(b, 1, 0, 11, 8);
	trim(b, 1, true);
	write_all(b);
	restart(b);
	KUNIT_EXPECT_EQ(test, b->core->log.trim, 1);
	KUNIT_EXPECT_EQ(test, prepare(b, 2, 2, false), PAXOS_REASON_BALLOT);
}

/* Without the horizon, a client would mistake its expired session for an open one. P28 */
static void horizon_of_a_trimmed_log_survives(struct kunit *test)
{
	struct bed *b = new_bed(test);

	put(b, 1, 0, 11, 5);
	put(b, 2, 0, 12, 5);
	b->core->log.horizon = 1;
	KUNIT_ASSERT_EQ(test, trim(b, 2, true), 0);
	write_all(b);
	restart(b);
	KUNIT_EXPECT_EQ(test, b->core->log.trim, 2);
	KUNIT_EXPECT_EQ(test, b->core->log.horizon, 1);
}

static void torn_tail_is_cut(struct kunit *test)
{
	struct bed *b = new_bed(test);
	int lost;

	for (lost = 0; lost < 3; lost++) {
		put(b, 1, 1, 11, 2 * BLOCK);
		write_once(b, 0);
		b->block[b->last + lost] = NULL;
		b->core->batch = 0;
		restart(b);
		KUNIT_EXPECT_NULL(test, paxos_log_find(&b->core->log, 1));
	}
}

static void damaged_batch_of_an_idle_node_is_refused(struct kunit *test)
{
	struct bed *b = new_bed(test);
	u8 *batch;
	int at;

	put(b, 1, 1, 11, 8);
	write_once(b, 0);
	batch = b->block[b->last];
	write_all(b);
	for (at = 0; at < 350; at += 3) {
		batch[at] ^= 4;
		KUNIT_EXPECT_EQ(test, crash(b), -EBADMSG);
		batch[at] ^= 4;
	}
	KUNIT_EXPECT_EQ(test, crash(b), 0);
}

static void last_batch_in_another_place_is_damage(struct kunit *test)
{
	struct bed *b = new_bed(test);

	write_once(b, 0);
	b->block[BLOCKS - 1] = b->block[b->last];
	b->block[b->last] = NULL;
	KUNIT_EXPECT_EQ(test, crash(b), -EBADMSG);
}

static void batch_of_another_history_is_damage(struct kunit *test)
{
	struct bed *b = new_bed(test);
	u8 *other;
	u64 at;

	put(b, 1, 1, 11, 8);
	write_once(b, 0);
	at = b->last;
	other = b->block[at];
	b->block[at] = NULL;
	KUNIT_ASSERT_EQ(test, crash(b), 0);
	write_all(b);
	b->block[at] = other;
	KUNIT_EXPECT_EQ(test, crash(b), -EBADMSG);
}

static void journal_that_ends_before_its_superblock_is_damaged(struct kunit *test)
{
	struct bed *b = new_bed(test);

	restart(b);
	b->block[b->last] = NULL;
	b->block[b->last - 1] = NULL;
	KUNIT_EXPECT_EQ(test, crash(b), -EBADMSG);
}

static void journal_that_ends_before_its_newer_superblock_is_damaged(struct kunit *test)
{
	struct bed *b = new_bed(test);

	bed_write(&b->disk, paxos_ring_write_super(&b->j.ring, b->j.buf), 1);
	b->block[b->last] = NULL;
	KUNIT_EXPECT_EQ(test, crash(b), -EBADMSG);
}

/* The numbers would wrap around, and a repair would then never end. */
static void superblock_with_a_huge_batch_number_is_refused(struct kunit *test)
{
	struct bed *b = new_bed(test);
	int i;

	b->j.ring.tail.number = U64_MAX - 1;
	b->j.ring.head = b->j.ring.tail;
	for (i = 0; i < PAXOS_JOURNAL_SUPERS; i++)
		bed_write(&b->disk, paxos_ring_write_super(&b->j.ring, b->j.buf), 1);
	write_once(b, 0);
	KUNIT_EXPECT_EQ(test, crash(b), -EBADMSG);
}

static void new_journal_ignores_the_batches_of_an_earlier_one(struct kunit *test)
{
	static const u8 id[16] = "another journal";
	struct bed *b = new_bed(test);
	int i;

	paxos_ring_make(&b->j.ring, id, BLOCKS);
	for (i = 0; i < PAXOS_JOURNAL_SUPERS; i++)
		bed_write(&b->disk, paxos_ring_write_super(&b->j.ring, b->j.buf), 1);
	KUNIT_ASSERT_EQ(test, crash(b), 0);
	KUNIT_EXPECT_FALSE(test, paxos_core_has_identity(b->core));
}

static void one_damaged_superblock_is_repaired(struct kunit *test)
{
	struct bed *b = new_bed(test);
	const size_t at = offsetof(struct paxos_journal_super, place) + 7;

	b->block[0][at] ^= 1;
	restart(b);
	b->block[1][at] ^= 1;
	restart(b);
	b->block[0][at] ^= 1;
	b->block[1][at] ^= 1;
	KUNIT_EXPECT_EQ(test, crash(b), -EBADMSG);
}

static void journal_of_a_later_version_is_refused_and_stays(struct kunit *test)
{
	struct bed *b = new_bed(test);
	const size_t summed = offsetof(struct paxos_journal_super, checksum);
	struct paxos_journal_super w;

	memcpy(&w, b->block[1], sizeof(w));
	w.version = cpu_to_be32(PAXOS_JOURNAL_VERSION + 1);
	w.checksum = cpu_to_be64(paxos_digest_bytes(w.id, &w, summed));
	memcpy(b->block[1], &w, sizeof(w));
	KUNIT_EXPECT_EQ(test, crash(b), -EBADMSG);
	KUNIT_EXPECT_EQ(test, memcmp(b->block[1], &w, sizeof(w)), 0);
}

static void damaged_superblock_after_a_turn_loses_no_vote(struct kunit *test)
{
	struct bed *b = new_bed(test);

	put(b, 1, 1, 11, 8);
	while (b->j.ring.head.place <= b->j.ring.blocks)
		write_once(b, 0);
	b->block[b->j.ring.generation % PAXOS_JOURNAL_SUPERS] = NULL;
	restart(b);
	expect_value(b, 1, false, 11);
}

static void start_fails_with_its_disk(struct kunit *test)
{
	struct bed *b = new_bed(test);

	b->bad = b->last;
	b->bad_error = -EIO;
	KUNIT_EXPECT_EQ(test, crash(b), -EIO);
	b->bad_error = 0;
	b->flush_error = -EIO;
	KUNIT_EXPECT_EQ(test, crash(b), -EIO);
	KUNIT_EXPECT_EQ(test, b->flushes, 2);
}

static void journal_that_does_not_fit_the_group_is_refused(struct kunit *test)
{
	struct bed *b = new_bed(test);

	b->disk.blocks--;
	KUNIT_EXPECT_EQ(test, crash(b), -EBADMSG);
	b->disk.blocks++;
	b->node->pool.limit++;
	KUNIT_EXPECT_EQ(test, crash(b), -EBADMSG);
	b->node->pool.limit--;
	b->core->config.group++;
	KUNIT_EXPECT_EQ(test, restore(b), -EBADMSG);
	b->core->config.node = 2;
	KUNIT_EXPECT_EQ(test, crash(b), -EBADMSG);
}

static void old_promises_survive_turns_of_the_ring(struct kunit *test)
{
	struct bed *b = new_bed(test);

	prepare(b, 2, 1, false);
	put(b, 1, 0, 11, 8);
	put(b, 2, 2, 12, 8);
	prepare(b, 4, 3, true);
	while (b->j.ring.head.place < 2 * BLOCKS)
		write_once(b, 0);
	restart(b);
	expect_value(b, 1, true, 11);
	expect_value(b, 2, false, 12);
	KUNIT_EXPECT_EQ(test, prepare(b, 1, 4, true), PAXOS_REASON_BALLOT);
	KUNIT_EXPECT_EQ(test, prepare(b, 3, 3, true), PAXOS_REASON_BALLOT);
}

static void copy_of_a_full_log_goes_on_after_each_crash(struct kunit *test)
{
	struct bed *b = new_bed(test);
	u64 s;

	for (s = 1; s <= 28; s++)
		put(b, s, 0, (u8)s, PAXOS_VALUE_MAX);
	while (!b->j.copy.from.number)
		write_once(b, 0);
	for (s = 0; s < 6; s++)
		restart(b);
	KUNIT_EXPECT_GT(test, b->j.ring.tail.place, 0);
	for (s = 1; s <= 28; s++)
		expect_value(b, s, true, (u8)s);
}

/* Get a nearly full log whose batches wrap around, and a disk with room for more. */
static struct bed *new_wrapped_bed(struct kunit *test)
{
	struct bed *b = new_bed(test);
	u64 s;

	for (s = 1; s <= 28; s++)
		put(b, s, s == 28 ? 1 : 0, (u8)s, PAXOS_VALUE_MAX);
	/* Otherwise a copy would begin just at the end of the ring. */
	b->j.copy_above = 800;
	while (b->j.ring.head.place < BLOCKS)
		write_once(b, 0);
	KUNIT_ASSERT_LT(test, b->j.ring.tail.place, b->j.ring.blocks);
	KUNIT_ASSERT_EQ(test, b->j.copy.from.number, 0);
	b->disk.blocks += MORE;
	return b;
}

static void expect_full_log(struct bed *b)
{
	u64 s;

	for (s = 1; s <= 28; s++)
		expect_value(b, s, s < 28, (u8)s);
}

static void wrapped_ring_grows_and_uses_its_new_blocks(struct kunit *test)
{
	struct bed *b = new_wrapped_bed(test);

	b->j.wanted = b->j.ring.blocks + MORE;
	write_all(b);
	restart(b);
	expect_full_log(b);
	KUNIT_EXPECT_EQ(test, paxos_ring_bytes(&b->j.ring), (BLOCKS + MORE) * BLOCK);
	while (b->j.ring.head.place < 2 * BLOCKS)
		write_once(b, 0);
	KUNIT_EXPECT_NOT_NULL(test, b->block[BLOCKS]);
	restart(b);
	expect_full_log(b);
}

static void crash_while_the_ring_grows_loses_nothing(struct kunit *test)
{
	bool grown = false;
	int point, i;

	for (point = 0; !grown; point++) {
		struct bed *b = new_wrapped_bed(test);

		b->j.wanted = b->j.ring.blocks + MORE;
		for (i = 0; i < point / 2; i++)
			write_once(b, 0);
		grown = b->j.ring.blocks == b->j.wanted && !b->j.supers;
		if (point % 2 && b->j.supers)
			b->block[(b->j.ring.generation + 1) % PAXOS_JOURNAL_SUPERS] = NULL;
		else if (point % 2)
			continue;
		restart(b);
		expect_full_log(b);
	}
}

static void copy_that_begins_at_a_start_has_all_slots(struct kunit *test)
{
	struct bed *b = new_bed(test);

	put(b, 1, 1, 11, 8);
	while (b->j.ring.head.place <= b->j.copy_above)
		write_once(b, 0);
	restart(b);
	write_all(b);
	restart(b);
	expect_value(b, 1, false, 11);
}

/*
 * The journal copies the log into new batches in order to free the old batches. A batch has room
 * for seven of these 15 values, so the last value is alone in its batch.
 */
static void copy_has_its_last_vote(struct kunit *test)
{
	struct bed *b = new_bed(test);
	u64 s;

	for (s = 1; s <= 15; s++)
		put(b, s, 1, 11, PAXOS_VALUE_MAX);
	while (!b->j.copy.from.number)
		write_once(b, 0);
	restart(b);
	while (!b->j.ring.tail.place || b->j.supers)
		write_once(b, 0);
	restart(b);
	for (s = 1; s <= 15; s++)
		expect_value(b, s, false, 11);
}

/*
 * P33a: the log has a gap below its highest instance. While the journal copies the log, the node
 * keeps learning values for this gap. It trims the log to make room for them. The copy must stay
 * short, and must not grow with each of these values.
 */
static void copy_stays_short_while_the_log_moves_on(struct kunit *test)
{
	struct bed *b = new_bed(test);
	u64 s, begin;
	int i;

	for (s = 1; s <= 24; s++)
		put(b, s, 0, 11, PAXOS_VALUE_MAX);
	put(b, 24 + CLUSTER_WINDOW, 1, 12, 8);
	while (!b->j.copy.from.number)
		write_once(b, 0);
	begin = b->j.copy.from.place;
	while (b->j.copy.from.number) {
		KUNIT_ASSERT_EQ(test, trim(b, min(b->core->log.trim + 6, s - 1), true), 0);
		cluster_tick(b->node, b->core->now);
		for (i = 0; i < 6 && s < 24 + CLUSTER_WINDOW; i++)
			put(b, s++, 0, 11, PAXOS_VALUE_MAX);
		write_once(b, 0);
	}
	KUNIT_EXPECT_LT(test, b->j.ring.head.place - begin, 2 * LOG_SIZE / BLOCK);
	write_all(b);
	restart(b);
	KUNIT_EXPECT_EQ(test, b->core->log.prefix, s - 1);
	expect_value(b, 24 + CLUSTER_WINDOW, false, 12);
}

#define KEEP	20

/* Add a chosen value, keep the last KEEP values, and write one batch. */
static void append_and_trim(struct bed *b)
{
	const u64 s = b->core->log.prefix + 1;

	while (b->j.supers)
		write_once(b, 0);
	put(b, s, 0, (u8)s, 4 * BLOCK);
	if (s > KEEP)
		KUNIT_ASSERT_EQ(b->test, trim(b, s - KEEP, true), 0);
	write_once(b, 0);
}

static void append_until_the_tail_moves(struct bed *b)
{
	do
		append_and_trim(b);
	while (!b->j.supers);
}

static void expect_kept_values(struct bed *b, u64 prefix)
{
	u64 s;

	KUNIT_EXPECT_EQ(b->test, b->core->log.prefix, prefix);
	for (s = prefix - KEEP + 1; s <= prefix; s++)
		expect_value(b, s, true, (u8)s);
}

static void steady_trims_write_each_value_once(struct kunit *test)
{
	struct bed *b = new_bed(test);
	const u64 generation = b->j.ring.generation;

	prepare(b, 2, 1, false);
	hello(b, 2, 77, 0);
	while (b->j.ring.head.place < 3 * BLOCKS)
		append_and_trim(b);
	KUNIT_EXPECT_EQ(test, b->slots, b->core->log.prefix);
	/* Each turn of the ring moves the tail two or three times. */
	KUNIT_EXPECT_LE(test, b->j.ring.generation - generation, 3 * 3 * PAXOS_JOURNAL_SUPERS);
	restart(b);
	expect_kept_values(b, b->slots);
	KUNIT_EXPECT_EQ(test, b->core->config.boot, 2);
	KUNIT_EXPECT_EQ(test, b->core->seen[1].batch, 77);
	KUNIT_EXPECT_EQ(test, prepare(b, 1, b->slots + 1, false), PAXOS_REASON_BALLOT);
}

static void batches_from_before_a_start_are_freed_without_a_copy(struct kunit *test)
{
	struct bed *b = new_bed(test);

	while (b->j.ring.head.place < b->j.copy_above - 10)
		append_and_trim(b);
	restart(b);
	append_until_the_tail_moves(b);
	KUNIT_EXPECT_EQ(test, b->slots, b->core->log.prefix);
	write_all(b);
	restart(b);
	expect_kept_values(b, b->slots);
}

/* The power fails before, in and after the write of each superblock. */
static void crash_while_the_tail_moves_loses_nothing(struct kunit *test)
{
	struct bed *b = new_bed(test);
	int point, i;

	for (point = 0; point <= 2 * PAXOS_JOURNAL_SUPERS; point++) {
		append_until_the_tail_moves(b);
		for (i = 0; i < point / 2; i++)
			write_once(b, 0);
		if (point % 2)
			b->block[(b->j.ring.generation + 1) % PAXOS_JOURNAL_SUPERS] = NULL;
		restart(b);
		expect_kept_values(b, b->slots);
	}
}

/* The batch before the last one has a lower trim point, and needs batches that are free. */
static void damaged_batch_that_moved_the_tail_is_no_torn_write(struct kunit *test)
{
	struct bed *b = new_bed(test);

	append_until_the_tail_moves(b);
	write_once(b, 0);
	b->block[b->last] = NULL;
	KUNIT_EXPECT_EQ(test, crash(b), -EBADMSG);
	KUNIT_EXPECT_NOT_NULL(test, strstr(b->r.reader.why, "damaged"));
}

/* The first batch has the instances 1 and 2, and only instance 1 is trimmed. */
static void vote_just_above_the_trim_point_is_copied(struct kunit *test)
{
	struct bed *b = new_bed(test);
	int restarts;

	for (restarts = 0; restarts < 2; restarts++) {
		const u64 s = b->core->log.prefix + 1, tail = b->j.ring.tail.place;

		put(b, s, 0, 11, 8);
		put(b, s + 1, 1, 12, 8);
		KUNIT_ASSERT_EQ(test, trim(b, s, true), 0);
		while (b->j.ring.head.place - tail < b->j.copy_above - 10)
			write_once(b, 0);
		if (restarts)
			restart(b);
		while (b->j.ring.tail.place == tail || b->j.supers)
			write_once(b, 0);
		restart(b);
		expect_value(b, s + 1, false, 12);
		put(b, s + 1, 0, 12, 8);
	}
}

/*
 * P33b: a virtual machine was restored from an image. The machine's disk may be newer than the
 * machine's RAM, so the node must not write to the journal.
 */
static void restored_machine_writes_nothing(struct kunit *test)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_HOLD, .hold = PAXOS_HOLD_CLONED };
	struct bed *b = new_bed(test);

	put(b, 1, 0, 11, 8);
	cluster_step(b->node, &ev);
	hello(b, 2, 0, b->core->batch + 1000);
	KUNIT_EXPECT_EQ(test, paxos_journal_deadline(&b->j, b->core), U64_MAX);
	KUNIT_EXPECT_FALSE(test, paxos_journal_settle(&b->j, b->core));
}

static void vote_behind_a_pass_is_in_the_next_one(struct kunit *test)
{
	struct bed *b = new_bed(test);
	u64 s;

	for (s = 1; s <= 10; s++)
		put(b, s, 1, 11, PAXOS_VALUE_MAX);
	write_once(b, 0);
	put(b, 1, 2, 12, 8);
	write_all(b);
	restart(b);
	expect_value(b, 1, false, 12);
}

static void half_of_a_pass_saves_half_of_the_prefix(struct kunit *test)
{
	struct bed *b = new_bed(test);
	u64 s;

	for (s = 1; s <= 14; s++)
		put(b, s, 0, 11, PAXOS_VALUE_MAX);
	write_once(b, 0);
	restart(b);
	KUNIT_EXPECT_EQ(test, b->core->log.prefix, 7);
}

/* Vote for long values, of which seven fit into a batch. @instances ends with 0. */
static struct bed *bed_with_votes(struct kunit *test, const u8 *instances)
{
	struct bed *b = new_bed(test);

	for (; *instances; instances++)
		put(b, *instances, 1, 11, PAXOS_VALUE_MAX);
	return b;
}

static const u8 ten_in_order[] = { 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 0 };

/* P7, P33b */
static void votes_leave_after_their_batch_and_survive_a_crash(struct kunit *test)
{
	struct bed *b = bed_with_votes(test, ten_in_order);
	const u64 batch = b->j.ring.head.number;
	u64 s;

	prepare(b, 2, 11, false);
	write_once(b, 0);
	KUNIT_EXPECT_EQ(test, b->votes, 7);
	KUNIT_EXPECT_EQ(test, b->core->batch, batch);
	KUNIT_EXPECT_EQ(test, paxos_journal_deadline(&b->j, b->core), 0);
	restart(b);
	for (s = 1; s <= 7; s++)
		expect_value(b, s, false, 11);
	KUNIT_EXPECT_EQ(test, b->core->promise.ballot, ballot(2));
}

static void no_vote_leaves_before_an_older_one_is_written(struct kunit *test)
{
	struct bed *b = bed_with_votes(test, (u8[]){ 1, 2, 3, 10, 4, 5, 6, 7, 8, 9, 0 });

	write_once(b, 0);
	KUNIT_EXPECT_EQ(test, b->votes, 3);
	write_all(b);
	KUNIT_EXPECT_EQ(test, b->votes, 10);
	KUNIT_EXPECT_EQ(test, b->slots, 10);
}

static void vote_that_changes_during_a_pass_waits(struct kunit *test)
{
	struct bed *b = bed_with_votes(test, (u8[]){ 1, 2, 3, 4, 5, 6, 7, 8, 0 });

	KUNIT_ASSERT_FALSE(test, paxos_journal_fill(&b->j, b->core));
	put(b, 1, 2, 12, 8);
	put(b, 8, 2, 12, PAXOS_VALUE_MAX);
	write_once(b, 0);
	KUNIT_EXPECT_EQ(test, b->votes, 6);
	write_all(b);
	KUNIT_EXPECT_EQ(test, b->votes, 8);
	restart(b);
	expect_value(b, 1, false, 12);
	expect_value(b, 8, false, 12);
}

static void no_record_is_durable_before_the_prefix_of_its_pass(struct kunit *test)
{
	struct bed *b = new_bed(test);
	const u64 durable = b->core->durable;
	u64 s;

	for (s = 1; s <= 10; s++)
		put(b, s, 0, 11, PAXOS_VALUE_MAX);
	write_once(b, 0);
	KUNIT_EXPECT_EQ(test, b->core->durable, durable);
	write_once(b, 0);
	KUNIT_EXPECT_EQ(test, b->core->durable, b->core->record);
}

static void new_votes_share_a_batch_with_the_rest_of_a_pass(struct kunit *test)
{
	struct bed *b = bed_with_votes(test, ten_in_order);
	u64 s;

	write_once(b, 0);
	for (s = 11; s <= 14; s++)
		put(b, s, 1, 11, PAXOS_VALUE_MAX);
	write_once(b, 0);
	KUNIT_EXPECT_EQ(test, b->votes, 14);
	KUNIT_EXPECT_EQ(test, b->slots, 14);
}

static void backlog_lasts_until_a_batch_has_all_votes(struct kunit *test)
{
	struct bed *b = bed_with_votes(test, ten_in_order);

	write_once(b, 0);
	KUNIT_EXPECT_TRUE(test, paxos_journal_has_backlog(&b->j));
	write_once(b, 0);
	put(b, 11, 1, 11, PAXOS_VALUE_MAX);
	KUNIT_EXPECT_FALSE(test, paxos_journal_has_backlog(&b->j));
}

static u32 calls_for_a_batch(struct kunit *test, u64 last)
{
	struct bed *b = bed_with_votes(test, ten_in_order);
	u32 calls = 1;

	b->core->log.window = 4096;
	put(b, last, 1, 11, 8);
	while (!paxos_journal_fill(&b->j, b->core))
		calls++;
	return calls;
}

static void search_for_older_votes_takes_several_calls(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, calls_for_a_batch(test, 4000), calls_for_a_batch(test, 11) + 3);
}

static void damage_at_the_end_of_a_turn_is_refused(struct kunit *test)
{
	struct bed *b = new_bed(test);

	put(b, 1, 1, 11, 8);
	while (b->j.ring.head.place < b->j.ring.blocks)
		write_once(b, 0);
	b->block[b->last] = NULL;
	write_once(b, 0);
	KUNIT_EXPECT_EQ(test, crash(b), -EBADMSG);
}

static void batch_of_a_voter_outlasts_another_incarnation(struct kunit *test)
{
	const struct paxos_header other = { .sender = 2, .incarnation = "another" };
	struct bed *b = new_bed(test);

	hello(b, 2, 77, 0);
	paxos_hold_hello(b->core, &other, &b->msg, false, b->node->ob);
	hello(b, 2, 5, 0);
	KUNIT_EXPECT_EQ(test, cluster_out(b->node, PAXOS_WIRE_HELLO, 0)->msg.hello.seen, 77);
}

static void batch_that_is_needed_is_never_overwritten(struct kunit *test)
{
	struct bed *b = new_bed(test);
	u64 block;
	u32 n;

	b->j.copy_above = U64_MAX;
	while (b->j.ring.head.place < b->j.ring.blocks)
		write_once(b, 0);
	KUNIT_ASSERT_TRUE(test, paxos_journal_fill(&b->j, b->core));
	KUNIT_EXPECT_EQ(test, paxos_journal_seal(&b->j, 0, &block, &n), -ENOSPC);
}

static void failed_write_silences_the_acceptor(struct kunit *test)
{
	struct bed *b = new_bed(test);

	put(b, 1, 1, 11, 8);
	write_once(b, -EIO);
	KUNIT_EXPECT_EQ(test, b->votes, 0);
	KUNIT_EXPECT_EQ(test, b->node->alarm, PAXOS_ALARM_JOURNAL_FAILED);
	KUNIT_EXPECT_EQ(test, paxos_journal_deadline(&b->j, b->core), U64_MAX);
	hello(b, 2, 0, 0);
	KUNIT_EXPECT_TRUE(test, cluster_out(b->node, PAXOS_WIRE_HELLO, 0)->msg.hello.silenced);
	KUNIT_EXPECT_EQ(test, prepare(b, 2, 1, false), PAXOS_REASON_NON_VOTING);
	restart(b);
}

static void hold_ends_the_lead(struct kunit *test)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_HOLD, .hold = PAXOS_HOLD_CLONED };
	struct cluster *c = cluster_new_group(test, 3);

	cluster_lead(c, 1);
	cluster_do(c, 1, &ev);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 1)->grant.ballot, 0);
	cluster_pass(c, 10);
	cluster_lead(c, 2);
	/* Node 1 is up but on hold, so without node 3 the voters would have no quorum. */
	KUNIT_EXPECT_EQ(test, cluster_change(c, 2, 3, 0), -EBUSY);
}

static void restarted_node_votes_after_a_quorum_has_answered(struct kunit *test)
{
	struct bed *b = new_bed(test);

	KUNIT_ASSERT_EQ(test, crash(b), 0);
	cluster_tick(b->node, 1000);
	cluster_tick(b->node, 2000);
	KUNIT_EXPECT_EQ(test, prepare(b, 1, 1, false), PAXOS_REASON_NON_VOTING);
	hello(b, 2, 0, 0);
	cluster_tick(b->node, 2099);
	KUNIT_EXPECT_EQ(test, prepare(b, 1, 1, false), PAXOS_REASON_NON_VOTING);
	cluster_tick(b->node, 2100);
	KUNIT_EXPECT_EQ(test, prepare(b, 1, 1, false), PAXOS_REASON_OK);
}

static void restarted_node_waits_for_the_larger_quorum(struct kunit *test)
{
	struct bed *b = new_bed(test);

	KUNIT_ASSERT_EQ(test, crash(b), 0);
	b->core->membership.options.quorum.phase_1 = 3;
	hello(b, 2, 0, 0);
	cluster_tick(b->node, 1000);
	KUNIT_EXPECT_EQ(test, b->core->hold, PAXOS_HOLD_STARTING);
	hello(b, 3, 0, 0);
	KUNIT_EXPECT_EQ(test, b->core->hold, PAXOS_HOLD_NONE);
}

static void old_journal_never_votes(struct kunit *test)
{
	struct bed *b = new_bed(test);
	u64 seen, s;

	put(b, 1, 1, 11, 8);
	write_once(b, 0);
	KUNIT_ASSERT_EQ(test, cluster_outs(b->node, PAXOS_WIRE_ACCEPTED), 1);
	seen = cluster_out(b->node, PAXOS_WIRE_ACCEPTED, 0)->msg.accepted.batch;
	b->block[b->last] = NULL;
	/*
	 * The node learns values, and writes new batches for them. These batches must not hide that
	 * a batch was lost.
	 */
	for (s = 1; s <= 3; s++) {
		KUNIT_ASSERT_EQ(test, crash(b), 0);
		put(b, s, 0, 11, 8);
		write_all(b);
	}
	hello(b, 3, 0, 0);
	hello(b, 2, 0, seen);
	KUNIT_EXPECT_EQ(test, b->node->alarm, PAXOS_ALARM_JOURNAL_OLD);
	KUNIT_EXPECT_EQ(test, prepare(b, 2, 4, false), PAXOS_REASON_NON_VOTING);
	write_all(b);
	KUNIT_ASSERT_EQ(test, crash(b), 0);
	hello(b, 2, 0, 0);
	hello(b, 3, 0, 0);
	KUNIT_EXPECT_EQ(test, prepare(b, 2, 4, false), PAXOS_REASON_NON_VOTING);
}

static void node_that_has_voted_with_an_old_journal_says_so(struct kunit *test)
{
	struct bed *early = new_bed(test), *late = new_bed(test);

	KUNIT_ASSERT_EQ(test, crash(early), 0);
	hello(early, 3, 0, 1000);
	KUNIT_EXPECT_EQ(test, early->core->hold, PAXOS_HOLD_OLD);
	KUNIT_EXPECT_FALSE(test, paxos_core_has_old_votes(early->core));
	hello(late, 3, 0, 1000);
	write_all(late);
	KUNIT_ASSERT_EQ(test, crash(late), 0);
	KUNIT_EXPECT_TRUE(test, paxos_core_has_old_votes(late->core));
	KUNIT_EXPECT_NOT_NULL(test, strstr(paxos_hold_why(late->core), "may be lost"));
}

static void report_hash(struct bed *b, u8 from, u64 hash)
{
	struct paxos_msg *msg = new_msg(b, PAXOS_WIRE_HELLO);

	msg->hello.state = PAXOS_STATE_VOTING;
	msg->hello.prefix = b->core->log.prefix;
	msg->hello.hash = hash;
	KUNIT_ASSERT_EQ(b->test, cluster_receive(b->node, from, msg), PAXOS_REASON_OK);
}

/* P21a, P39 */
static void mark_outlasts_trims_and_crashes_until_it_is_cleared(struct kunit *test)
{
	struct paxos_event clear = { .type = PAXOS_EVENT_CLEAR };
	struct paxos_event copy = { .type = PAXOS_EVENT_COPY };
	struct bed *b = new_bed(test);

	put(b, 1, 0, 11, 8);
	write_all(b);
	report_hash(b, 3, b->core->log.hash + 1);
	KUNIT_EXPECT_EQ(test, paxos_journal_deadline(&b->j, b->core), 0);
	paxos_divergence_equivocate(b->core, 3, 1, b->node->ob);
	cluster_step(b->node, &copy);
	KUNIT_ASSERT_EQ(test, trim(b, 1, true), 0);
	write_all(b);
	restart(b);
	KUNIT_EXPECT_TRUE(test, b->core->divergence.equivocated);
	KUNIT_EXPECT_TRUE(test, b->core->divergence.copied);
	KUNIT_EXPECT_FALSE(test, paxos_divergence_serves(b->core));
	report_hash(b, 2, b->core->log.hash);
	KUNIT_EXPECT_TRUE(test, paxos_divergence_serves(b->core));
	cluster_step(b->node, &clear);
	write_all(b);
	restart(b);
	KUNIT_EXPECT_FALSE(test, b->core->divergence.marked || b->core->divergence.equivocated);
	KUNIT_EXPECT_FALSE(test, b->core->divergence.copied);
}

static void vote_in_flight_is_not_sent_after_a_late_witness(struct kunit *test)
{
	struct bed *b = new_bed(test);

	put(b, 1, 1, 11, 8);
	hello(b, 3, 0, 1000);
	write_all(b);
	KUNIT_EXPECT_EQ(test, b->votes, 0);
}

static void new_batches_do_not_hide_an_old_journal_from_a_late_witness(struct kunit *test)
{
	struct bed *b = new_bed(test);
	const u64 seen = b->core->batch + 1;

	KUNIT_ASSERT_EQ(test, crash(b), 0);
	hello(b, 2, 0, 0);
	cluster_tick(b->node, 1000);
	put(b, 1, 1, 11, 8);
	write_all(b);
	hello(b, 2, 0, b->core->batch);
	KUNIT_EXPECT_EQ(test, b->core->hold, PAXOS_HOLD_NONE);
	hello(b, 3, 0, seen);
	KUNIT_EXPECT_EQ(test, b->core->hold, PAXOS_HOLD_OLD);
}

static void silenced_voter_is_no_witness(struct kunit *test)
{
	struct bed *b = new_bed(test);

	KUNIT_ASSERT_EQ(test, crash(b), 0);
	new_msg(b, PAXOS_WIRE_HELLO)->hello.state = PAXOS_STATE_NON_VOTING;
	b->msg.hello.silenced = true;
	KUNIT_ASSERT_EQ(test, cluster_receive(b->node, 2, &b->msg), PAXOS_REASON_OK);
	cluster_tick(b->node, 1000);
	KUNIT_EXPECT_EQ(test, b->core->hold, PAXOS_HOLD_STARTING);
}

static void hanging_disk_is_reported_until_its_write_ends(struct kunit *test)
{
	struct bed *b = new_bed(test);

	cluster_tick(b->node, 1);
	put(b, 1, 1, 11, 8);
	cluster_tick(b->node, 1 + PAXOS_SILENT_MS);
	KUNIT_EXPECT_TRUE(test, cluster_out(b->node, PAXOS_WIRE_HELLO, 0)->msg.hello.silenced);
	write_once(b, 0);
	KUNIT_EXPECT_FALSE(test, cluster_out(b->node, PAXOS_WIRE_HELLO, 0)->msg.hello.silenced);
	KUNIT_EXPECT_EQ(test, b->votes, 1);
}

static void removal_survives(struct kunit *test)
{
	struct bed *b = new_bed(test);

	b->core->removed = true;
	write_once(b, 0);
	KUNIT_ASSERT_EQ(test, crash(b), 0);
	KUNIT_EXPECT_TRUE(test, b->core->removed);
}

static void no_ops_are_shared_again(struct kunit *test)
{
	struct bed *b = new_bed(test);
	struct paxos_log *log = &b->core->log;
	struct paxos_value *value;
	enum paxos_reason reason;
	u64 s;

	cluster_refill(b->node);
	value = paxos_value_alloc(&b->node->pool, 0, PAXOS_KIND_NO_OP, NULL);
	value->id.digest = paxos_value_digest(value, b->core->descent.origin);
	for (s = 1; s <= 2; s++)
		paxos_learner_chosen(b->core, paxos_log_slot(log, s, &reason), value, b->node->ob);
	paxos_value_put(value);
	write_all(b);
	restart(b);
	KUNIT_EXPECT_PTR_EQ(test, paxos_log_find(log, 1)->chosen, paxos_log_find(log, 2)->chosen);
}

static void highest_batch_of_a_member_survives(struct kunit *test)
{
	struct bed *b = new_bed(test);
	const u64 batch = b->core->batch;

	hello(b, 2, 77, 0);
	hello(b, 2, 5, 0);
	write_all(b);
	/*
	 * The member has restarted, and this node has not answered it yet. The answer must report
	 * the member's highest batch number from before the restart, so that the member can detect
	 * an old journal. So this node must ignore the new batch number in the member's HELLO.
	 */
	b->msg.hello.batch = 78;
	b->msg.hello.hears = 0;
	cluster_receive(b->node, 2, &b->msg);
	write_all(b);
	KUNIT_EXPECT_EQ(test, b->core->batch, batch);
	KUNIT_ASSERT_EQ(test, crash(b), 0);
	hello(b, 2, 5, 0);
	KUNIT_EXPECT_EQ(test, cluster_out(b->node, PAXOS_WIRE_HELLO, 0)->msg.hello.seen, 77);
}

static void batch_of_a_member_with_any_id_survives(struct kunit *test)
{
	struct bed *b = new_bed(test);
	int i;

	for (i = 0; i < PAXOS_NODE_MAX; i++) {
		b->core->seen[i].batch = 100 + i;
		b->core->seen_nodes = (u8)(i + 1);
		write_once(b, 0);
		KUNIT_ASSERT_EQ(test, crash(b), 0);
		/* The restored node writes the number again. */
		write_once(b, 0);
		KUNIT_ASSERT_EQ(test, crash(b), 0);
		KUNIT_EXPECT_EQ(test, b->core->seen[i].batch, 100 + i);
	}
}

static void vote_carries_the_batch_to_a_member_that_was_heard(struct kunit *test)
{
	struct bed *b = new_bed(test);
	struct paxos_peer *peer = paxos_core_peer(b->core, 2);

	hello(b, 2, 0, 0);
	put(b, 1, 1, 11, 8);
	write_once(b, 0);
	KUNIT_EXPECT_EQ(test, cluster_outs(b->node, PAXOS_WIRE_HELLO), 0);
	KUNIT_EXPECT_EQ(test, cluster_out(b->node, PAXOS_WIRE_ACCEPTED, 0)->msg.accepted.batch,
			b->core->batch);
	/* A member that this node has not heard since its start must not record the number. */
	peer->heard = false;
	put(b, 2, 1, 12, 8);
	write_once(b, 0);
	KUNIT_EXPECT_EQ(test, cluster_outs(b->node, PAXOS_WIRE_HELLO), 1);
	KUNIT_EXPECT_EQ(test, cluster_out(b->node, PAXOS_WIRE_ACCEPTED, 0)->msg.accepted.batch, 0);
}

static void batch_in_a_vote_is_remembered(struct kunit *test)
{
	struct paxos_entry entry = { .instance = 1 };
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPTED, .n_entries = 1, .entry = &entry,
		.accepted = { .ballot = paxos_ballot_above(0, 1), .batch = 77 },
	};
	struct bed *b = new_bed(test);

	hello(b, 2, 5, 0);
	cluster_receive(b->node, 2, &msg);
	hello(b, 2, 5, 0);
	KUNIT_EXPECT_EQ(test, cluster_out(b->node, PAXOS_WIRE_HELLO, 0)->msg.hello.seen, 77);
}

static void trim_waits_until_a_quorum_has_saved(struct kunit *test)
{
	struct bed *b = new_bed(test);

	put(b, 1, 0, 11, 8);
	write_all(b);
	put(b, 2, 0, 11, 8);
	hello(b, 2, 0, 0);
	b->msg.hello.prefix = 2;
	b->msg.hello.hash = b->core->log.hash;
	cluster_receive(b->node, 2, &b->msg);
	KUNIT_EXPECT_EQ(test, trim(b, 1, false), -EBUSY);
	b->msg.hello.saved = 2;
	cluster_receive(b->node, 2, &b->msg);
	KUNIT_EXPECT_EQ(test, trim(b, 2, false), -EBUSY);
	KUNIT_EXPECT_EQ(test, trim(b, 1, false), 0);
}

static void group_from_an_old_journal_is_recovered_and_survives(struct kunit *test)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_RECOVER, .now = 1 };
	struct bed *b = new_bed(test);
	u8 identity[PAXOS_ID_BYTES];

	hello(b, 2, 0, 1000);
	cluster_step(b->node, &ev);
	put(b, 1, 0, 11, 8);
	ev.now += PAXOS_SILENT_MS;
	cluster_step(b->node, &ev);
	KUNIT_EXPECT_EQ(test, ev.error, -EAGAIN);
	write_all(b);
	cluster_step(b->node, &ev);
	KUNIT_ASSERT_EQ(test, ev.error, 0);
	memcpy(identity, b->core->identity, sizeof(identity));
	cluster_tick(b->node, ev.now);
	KUNIT_EXPECT_EQ(test, b->core->hold, PAXOS_HOLD_STARTING);
	write_all(b);
	KUNIT_ASSERT_EQ(test, crash(b), 0);
	cluster_tick(b->node, ev.now);
	KUNIT_EXPECT_MEMEQ(test, b->core->identity, identity, sizeof(identity));
	KUNIT_EXPECT_EQ(test, b->core->state, PAXOS_STATE_VOTING);
	expect_value(b, 1, true, 11);
}

/* Get the result of "paxosctl journal check". */
static int check_offline(struct bed *b)
{
	struct paxos_wire_vid *ids = kunit_kzalloc(b->test, BLOCK * sizeof(*ids), GFP_KERNEL);
	struct paxos_ring_reader reader = { .disk = &b->disk };
	struct paxos_ring ring;
	int err;

	KUNIT_ASSERT_NOT_NULL(b->test, ids);
	err = paxos_ring_open(&ring, &reader) ? : paxos_ring_check(&ring, &reader, b->r.bytes);
	return err < 0 ? err : paxos_ring_check_decided(&ring, &reader, &b->r.node, ids);
}

static void expect_start(struct bed *b, int result)
{
	KUNIT_EXPECT_EQ(b->test, check_offline(b), result);
	KUNIT_EXPECT_EQ(b->test, crash(b), result);
}

/* Write a batch and an empty one, and get the block of the first. */
static u64 write_two(struct bed *b)
{
	u64 block;

	write_once(b, 0);
	block = b->last;
	write_once(b, 0);
	return block;
}

/* A start reads the journal without skipping anything. */
static void expect_whole(struct bed *b)
{
	KUNIT_ASSERT_EQ(b->test, crash(b), 0);
	KUNIT_EXPECT_EQ(b->test, b->r.reader.gaps.lost, 0);
	KUNIT_EXPECT_EQ(b->test, b->r.reader.supers, PAXOS_JOURNAL_SUPERS);
}

static void trimmed_batch_of_an_idle_node_is_skipped_and_replaced(struct kunit *test)
{
	struct bed *b = new_bed(test);
	u64 at;

	put(b, 1, 0, 11, 8);
	at = write_two(b);
	put(b, 2, 0, 12, 8);
	trim(b, 1, true);
	write_all(b);
	/* A vote after a settled batch does not make the gap matter again. */
	put(b, 3, 1, 13, 8);
	write_all(b);
	b->block[at] = NULL;
	expect_start(b, 0);
	KUNIT_EXPECT_EQ(test, b->r.reader.gaps.lost, 1);
	write_all(b);
	expect_whole(b);
	expect_value(b, 2, true, 12);
	expect_value(b, 3, false, 13);
}

/* The node always has an open vote, so no batch is settled. */
static int start_after_a_gap_and_values(struct kunit *test, u64 values)
{
	struct bed *b = new_bed(test);
	u64 at, s;

	put(b, 1, 1, 11, 8);
	write_all(b);
	at = write_two(b);
	for (s = 1; s <= values; s++) {
		put(b, s, 0, 11, 8);
		put(b, s + 1, 1, 11, 8);
		write_once(b, 0);
	}
	b->block[at] = NULL;
	return crash(b);
}

static void gap_of_a_busy_node_is_skipped_after_a_window(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, start_after_a_gap_and_values(test, CLUSTER_WINDOW - 1), -EBADMSG);
	KUNIT_EXPECT_EQ(test, start_after_a_gap_and_values(test, CLUSTER_WINDOW), 0);
}

/* The lost batch has a vote that is more than a window above the prefix before the gap. */
static void window_of_a_gap_counts_from_the_batch_after_it(struct kunit *test)
{
	struct bed *b = new_bed(test);
	u64 at, s;

	put(b, 1, 1, 11, 8);
	write_all(b);
	for (s = 1; s <= CLUSTER_WINDOW; s++)
		put(b, s, 0, 11, 8);
	trim(b, CLUSTER_WINDOW, true);
	put(b, CLUSTER_WINDOW + 1, 1, 12, 8);
	at = write_two(b);
	b->block[at] = NULL;
	expect_start(b, -EBADMSG);
}

static void decision_in_memory_settles_no_batch(struct kunit *test)
{
	struct bed *b = new_bed(test);
	u64 at, s;

	for (s = 1; s <= 9; s++)
		put(b, s, 1, 11, 8);
	write_all(b);
	put(b, 10, 1, 12, 8);
	at = write_two(b);
	/* A batch has room for only seven of these decisions. */
	for (s = 1; s <= 9; s++)
		put(b, s, 0, 13, PAXOS_VALUE_MAX);
	put(b, 10, 0, 12, 8);
	write_once(b, 0);
	b->block[at] = NULL;
	expect_start(b, -EBADMSG);
}

static void gap_with_a_decided_value_is_refused(struct kunit *test)
{
	struct bed *b = new_bed(test);

	put(b, 1, 0, 11, 8);
	b->block[write_two(b)] = NULL;
	expect_start(b, -EBADMSG);
	KUNIT_EXPECT_PTR_EQ(test, b->r.reader.why, &paxos_ring_damaged[0]);
}

static void gap_that_has_replaced_a_vote_is_refused(struct kunit *test)
{
	struct bed *b = new_bed(test);

	put(b, 1, 1, 11, 8);
	write_all(b);
	put(b, 1, 0, 12, 8);
	b->block[write_two(b)] = NULL;
	expect_start(b, -EBADMSG);
}

static void vote_that_only_the_first_reading_gets_is_refused(struct kunit *test)
{
	struct bed *b = new_bed(test);

	put(b, 1, 1, 11, 8);
	b->bad = write_two(b);
	b->bad_error = -EIO;
	b->good_reads = 1;
	KUNIT_EXPECT_EQ(test, crash(b), -EIO);
	KUNIT_EXPECT_EQ(test, b->good_reads, 0);
}

static void unreadable_block_is_refused_only_near_the_end(struct kunit *test)
{
	struct bed *b = new_bed(test);

	b->bad_error = -ENODATA;
	b->bad = b->last + 1;
	expect_start(b, -ENODATA);
	b->bad = b->last + 2 * PAXOS_JOURNAL_BATCH;
	expect_start(b, -ENODATA);
	b->bad++;
	expect_start(b, 0);
	KUNIT_EXPECT_EQ(test, b->r.unreadable, 1);
}

static void unreadable_batch_hides_no_neighbour(struct kunit *test)
{
	struct bed *b = new_bed(test);

	put(b, 1, 0, 11, 8);
	write_once(b, 0);
	write_once(b, 0);
	b->bad = b->last;
	b->bad_error = -EILSEQ;
	put(b, 2, 0, 12, 8);
	write_all(b);
	expect_start(b, 0);
	expect_value(b, 1, true, 11);
	expect_value(b, 2, true, 12);
}

static void lack_of_memory_is_no_damage(struct kunit *test)
{
	struct bed *b = new_bed(test);

	b->bad_error = -ENOMEM;
	b->bad = write_two(b);
	expect_start(b, -ENOMEM);
	b->bad = BLOCKS - 1;
	expect_start(b, -ENOMEM);
	b->bad = 0;
	expect_start(b, -ENOMEM);
}

static void unreadable_superblock_does_not_hide_the_other(struct kunit *test)
{
	struct bed *b = new_bed(test);

	b->bad_error = -EIO;
	for (b->bad = 0; b->bad < PAXOS_JOURNAL_SUPERS; b->bad++)
		expect_start(b, 0);
	b->bad = 0;
	b->block[1] = NULL;
	expect_start(b, -EIO);
}

static void batch_after_a_gap_in_an_impossible_place_is_refused(struct kunit *test)
{
	struct bed *b = new_bed(test);
	const u64 at = write_two(b);

	b->block[at] = NULL;
	b->block[at + 2 * PAXOS_JOURNAL_BATCH] = b->block[b->last];
	b->block[b->last] = NULL;
	expect_start(b, -EBADMSG);
}

/* Three batches are lost at the end, and the last one comes back after a start. */
static void batch_of_an_abandoned_history_after_a_gap_is_refused(struct kunit *test)
{
	struct bed *b = new_bed(test);
	u8 *abandoned;
	u64 at;
	int i;

	write_once(b, 0);
	write_two(b);
	at = b->last;
	abandoned = b->block[at];
	for (i = 0; i < 3; i++)
		b->block[at - i] = NULL;
	KUNIT_ASSERT_EQ(test, crash(b), 0);
	b->block[at] = abandoned;
	expect_start(b, -EBADMSG);
}

/* Run a scrub on an idle node, and count the findings that count. */
static int scrub(struct bed *b, struct paxos_scrub_pass *pass)
{
	enum paxos_scrub_step step;
	int repairs = 0, found;
	const u8 *bytes;

	paxos_scrub_begin(pass, &b->j.ring);
	while ((step = paxos_scrub_next(pass, &b->j.ring)) != PAXOS_SCRUB_DONE) {
		KUNIT_ASSERT_EQ(b->test, step, PAXOS_SCRUB_READ);
		found = bed_read(&b->disk, pass->block, pass->n, &bytes);
		found = paxos_scrub_check(pass, bytes, found);
		if (found < 0)
			return found;
		if (found && paxos_journal_repair(&b->j, &pass->damage))
			repairs++;
		write_all(b);
	}
	KUNIT_EXPECT_EQ(b->test, paxos_scrub_left(pass), 0);
	return repairs;
}

static void scrub_repairs_each_block_in_use(struct kunit *test)
{
	struct bed *b = new_bed(test);
	struct paxos_scrub_pass pass;
	u64 s, place;

	for (s = 1; s <= 10; s++)
		put(b, s, s < 10 ? 0 : 1, (u8)s, PAXOS_VALUE_MAX);
	write_all(b);
	KUNIT_EXPECT_EQ(test, scrub(b, &pass), 0);
	for (s = 0; s < 4; s++) {
		place = b->j.ring.tail.place;
		place += (b->j.ring.head.place - 1 - place) * s / 3;
		b->block[paxos_ring_block(&b->j.ring, place)][40] ^= 1;
		KUNIT_EXPECT_EQ(test, scrub(b, &pass), 1);
	}
	expect_whole(b);
	for (s = 1; s <= 10; s++)
		expect_value(b, s, s < 10, (u8)s);
}

static void scrub_tells_unreadable_batches_from_free_blocks(struct kunit *test)
{
	struct bed *b = new_bed(test);
	struct paxos_scrub_pass pass;

	b->bad_error = -EIO;
	b->bad = b->last;
	KUNIT_EXPECT_EQ(test, scrub(b, &pass), 1);
	KUNIT_EXPECT_EQ(test, scrub(b, &pass), 0);
	KUNIT_EXPECT_EQ(test, pass.unreadable, 1);
	b->bad = b->last + 1;
	KUNIT_EXPECT_EQ(test, scrub(b, &pass), 0);
	KUNIT_EXPECT_EQ(test, pass.unreadable, 1);
	b->bad_error = -ENOMEM;
	KUNIT_EXPECT_EQ(test, scrub(b, &pass), -ENOMEM);
}

/* Returns the blocks by which a scrub moves the head, if one is unreadable at this distance. */
static u64 scrub_beside_bad_block(struct kunit *test, u64 distance)
{
	struct bed *b = new_bed(test);
	const u64 head = b->j.ring.head.place;
	struct paxos_scrub_pass pass;
	const u8 *bytes;
	int err;

	b->bad = paxos_ring_block(&b->j.ring, head + distance);
	b->bad_error = -EIO;
	paxos_scrub_begin(&pass, &b->j.ring);
	while (paxos_scrub_next(&pass, &b->j.ring) == PAXOS_SCRUB_READ) {
		err = bed_read(&b->disk, pass.block, pass.n, &bytes);
		if (!paxos_scrub_check(&pass, bytes, err))
			continue;
		KUNIT_EXPECT_FALSE(test, paxos_journal_repair(&b->j, &pass.damage));
		KUNIT_EXPECT_EQ(test, paxos_scrub_next(&pass, &b->j.ring), PAXOS_SCRUB_WAIT);
		while (!paxos_journal_deadline(&b->j, b->core))
			write_once(b, 0);
	}
	KUNIT_EXPECT_EQ(test, paxos_scrub_left(&pass), 0);
	KUNIT_EXPECT_EQ(test, pass.unreadable, 1);
	distance = b->j.ring.head.place - head;
	/* A disk replaces a bad block when that block is written. */
	if (b->bad < paxos_ring_block(&b->j.ring, head + distance))
		b->bad = U64_MAX;
	KUNIT_EXPECT_EQ(test, crash(b), 0);
	return distance;
}

static void scrub_overwrites_free_blocks_that_prevent_a_start(struct kunit *test)
{
	KUNIT_EXPECT_EQ(test, scrub_beside_bad_block(test, 0), PAXOS_JOURNAL_BATCH);
	KUNIT_EXPECT_EQ(test, scrub_beside_bad_block(test, PAXOS_END_BLOCKS - 1), PAXOS_END_BLOCKS);
	KUNIT_EXPECT_EQ(test, scrub_beside_bad_block(test, PAXOS_END_BLOCKS), 0);
}

static void scrub_writes_the_damaged_superblock_first(struct kunit *test)
{
	struct bed *b = new_bed(test);
	struct paxos_scrub_pass pass;
	int i;

	for (i = 0; i < 4; i++) {
		const struct paxos_damage damage = {
			.supers = 1U << i / 2, .generation = b->j.ring.generation,
		};

		b->block[i / 2] = NULL;
		KUNIT_EXPECT_TRUE(test, paxos_journal_repair(&b->j, &damage));
		write_once(b, 0);
		KUNIT_EXPECT_NOT_NULL(test, b->block[i / 2]);
		write_all(b);
		KUNIT_EXPECT_EQ(test, scrub(b, &pass), 0);
	}
	b->block[0] = NULL;
	b->block[1] = NULL;
	KUNIT_EXPECT_EQ(test, scrub(b, &pass), 1);
	expect_whole(b);
}

/* After a crash, the start finds either the damage or the count. */
static void repair_is_counted_whenever_the_power_fails(struct kunit *test)
{
	struct bed *b = new_bed(test);
	struct paxos_damage damage;
	int writes, i;
	u32 before;

	for (writes = 0; writes < 16; writes++) {
		before = b->j.ring.repairs;
		write_all(b);
		damage = (struct paxos_damage){ .generation = b->j.ring.generation };
		if (writes % 2) {
			damage.supers = 1;
			b->block[0] = NULL;
		} else {
			damage.batch = b->j.ring.head.number;
			b->block[write_two(b)][40] ^= 1;
		}
		KUNIT_ASSERT_TRUE(test, paxos_journal_repair(&b->j, &damage));
		for (i = 0; i < writes / 2; i++)
			write_once(b, 0);
		KUNIT_ASSERT_EQ(test, crash(b), 0);
		write_all(b);
		expect_whole(b);
		KUNIT_EXPECT_GT(test, b->j.ring.repairs, before);
		before = b->j.ring.repairs;
		expect_whole(b);
		KUNIT_EXPECT_EQ(test, b->j.ring.repairs, before);
	}
}

static void scrub_finds_a_lost_write_of_a_superblock(struct kunit *test)
{
	struct bed *b = new_bed(test);
	struct paxos_scrub_pass pass;
	u8 *old = b->block[0];

	b->block[0] = NULL;
	restart(b);
	restart(b);
	b->block[0] = old;
	KUNIT_EXPECT_EQ(test, scrub(b, &pass), 1);
}

/* The ring turns between the plan of each read and the read itself. */
static void scrub_that_races_with_writes_repairs_nothing(struct kunit *test)
{
	struct bed *b = new_bed(test);
	struct paxos_scrub_pass pass;
	const u8 *bytes;
	int found = 0;
	u64 until;

	paxos_scrub_begin(&pass, &b->j.ring);
	while (paxos_scrub_next(&pass, &b->j.ring) == PAXOS_SCRUB_READ) {
		for (until = b->j.ring.head.place + BLOCKS; b->j.ring.head.place < until;)
			write_once(b, 0);
		bed_read(&b->disk, pass.block, pass.n, &bytes);
		if (!paxos_scrub_check(&pass, bytes, 0))
			continue;
		found++;
		KUNIT_EXPECT_FALSE(test, paxos_journal_repair(&b->j, &pass.damage));
		/* Otherwise the tail would have passed all batches of the pass. */
		pass.end = found == 1 ? b->j.ring.head.number : pass.end;
	}
	KUNIT_EXPECT_EQ(test, found, 2);
}

/* The copy under way lacks the lost slots, and the ring has no room for two at once. */
static void damage_in_a_running_copy_causes_another_after_it(struct kunit *test)
{
	struct bed *b = new_bed(test);
	struct paxos_damage damage = { .batch = 0 };
	u64 s, first;

	for (s = 1; s <= 28; s++)
		put(b, s, s == 28 ? 1 : 0, (u8)s, PAXOS_VALUE_MAX);
	while (!b->j.copy.from.number)
		write_once(b, 0);
	first = b->j.copy.from.number;
	b->block[b->last] = NULL;
	damage.batch = first;
	KUNIT_EXPECT_TRUE(test, paxos_journal_repair(&b->j, &damage));
	write_once(b, 0);
	KUNIT_EXPECT_EQ(test, b->j.copy.from.number, first);
	write_all(b);
	expect_whole(b);
	expect_full_log(b);
}

static void damaged_copy_frees_nothing_if_the_ring_has_room(struct kunit *test)
{
	struct bed *b = new_bed(test);
	struct paxos_damage damage = { .batch = b->j.ring.tail.number };
	u64 s;

	for (s = 1; s <= 28; s++)
		put(b, s, 0, (u8)s, PAXOS_VALUE_MAX);
	write_all(b);
	KUNIT_EXPECT_TRUE(test, paxos_journal_repair(&b->j, &damage));
	write_once(b, 0);
	b->block[b->last] = NULL;
	write_once(b, 0);
	restart(b);
	/* Stop as soon as the superblocks have freed the older batches. */
	for (s = 0; b->j.ring.tail.number == damage.batch || b->j.supers; s++) {
		KUNIT_ASSERT_LT(test, s, 100);
		write_once(b, 0);
	}
	expect_whole(b);
	for (s = 1; s <= 28; s++)
		expect_value(b, s, true, (u8)s);
}

/* The read error is transient, so the start finds no damage, and resumes the copy. */
static void ring_does_not_grow_while_a_batch_names_a_dropped_copy(struct kunit *test)
{
	struct bed *b = new_bed(test);
	struct paxos_damage damage;
	u64 s;

	while (b->j.ring.tail.place < b->j.ring.blocks)
		write_once(b, 0);
	for (s = 1; s <= 20; s++)
		put(b, s, 0, (u8)s, PAXOS_VALUE_MAX);
	write_all(b);
	damage = (struct paxos_damage){ .batch = b->j.ring.tail.number };
	KUNIT_EXPECT_TRUE(test, paxos_journal_repair(&b->j, &damage));
	write_once(b, 0);
	damage.batch = b->j.copy.from.number;
	KUNIT_EXPECT_TRUE(test, paxos_journal_repair(&b->j, &damage));
	b->disk.blocks += MORE;
	b->j.wanted = b->j.ring.blocks + MORE;
	do
		write_once(b, 0);
	while (b->j.supers);
	KUNIT_ASSERT_EQ(test, b->j.copy.from.number, 0);
	restart(b);
	while (b->j.copy.from.number || b->j.supers)
		write_once(b, 0);
	expect_whole(b);
	for (s = 1; s <= 20; s++)
		expect_value(b, s, true, (u8)s);
}

static struct kunit_case journal_cases[] = {
	KUNIT_CASE(promises_votes_and_values_survive_a_crash),
	KUNIT_CASE(promise_after_a_saved_vote_survives),
	KUNIT_CASE(repeated_prepare_is_answered_after_a_crash),
	KUNIT_CASE(one_write_answers_a_whole_window),
	KUNIT_CASE(vote_for_another_value_does_not_become_chosen),
	KUNIT_CASE(ballot_of_a_vote_for_another_value_stays_promised),
	KUNIT_CASE(ballot_of_a_trimmed_vote_survives),
	KUNIT_CASE(horizon_of_a_trimmed_log_survives),
	KUNIT_CASE(torn_tail_is_cut),
	KUNIT_CASE(damaged_batch_of_an_idle_node_is_refused),
	KUNIT_CASE(last_batch_in_another_place_is_damage),
	KUNIT_CASE(batch_of_another_history_is_damage),
	KUNIT_CASE(journal_that_ends_before_its_superblock_is_damaged),
	KUNIT_CASE(journal_that_ends_before_its_newer_superblock_is_damaged),
	KUNIT_CASE(superblock_with_a_huge_batch_number_is_refused),
	KUNIT_CASE(new_journal_ignores_the_batches_of_an_earlier_one),
	KUNIT_CASE(one_damaged_superblock_is_repaired),
	KUNIT_CASE(journal_of_a_later_version_is_refused_and_stays),
	KUNIT_CASE(damaged_superblock_after_a_turn_loses_no_vote),
	KUNIT_CASE(start_fails_with_its_disk),
	KUNIT_CASE(journal_that_does_not_fit_the_group_is_refused),
	KUNIT_CASE(old_promises_survive_turns_of_the_ring),
	KUNIT_CASE(copy_of_a_full_log_goes_on_after_each_crash),
	KUNIT_CASE(wrapped_ring_grows_and_uses_its_new_blocks),
	KUNIT_CASE(crash_while_the_ring_grows_loses_nothing),
	KUNIT_CASE(copy_that_begins_at_a_start_has_all_slots),
	KUNIT_CASE(copy_has_its_last_vote),
	KUNIT_CASE(copy_stays_short_while_the_log_moves_on),
	KUNIT_CASE(steady_trims_write_each_value_once),
	KUNIT_CASE(batches_from_before_a_start_are_freed_without_a_copy),
	KUNIT_CASE(crash_while_the_tail_moves_loses_nothing),
	KUNIT_CASE(damaged_batch_that_moved_the_tail_is_no_torn_write),
	KUNIT_CASE(vote_just_above_the_trim_point_is_copied),
	KUNIT_CASE(restored_machine_writes_nothing),
	KUNIT_CASE(vote_behind_a_pass_is_in_the_next_one),
	KUNIT_CASE(half_of_a_pass_saves_half_of_the_prefix),
	KUNIT_CASE(votes_leave_after_their_batch_and_survive_a_crash),
	KUNIT_CASE(no_vote_leaves_before_an_older_one_is_written),
	KUNIT_CASE(vote_that_changes_during_a_pass_waits),
	KUNIT_CASE(no_record_is_durable_before_the_prefix_of_its_pass),
	KUNIT_CASE(new_votes_share_a_batch_with_the_rest_of_a_pass),
	KUNIT_CASE(backlog_lasts_until_a_batch_has_all_votes),
	KUNIT_CASE(search_for_older_votes_takes_several_calls),
	KUNIT_CASE(damage_at_the_end_of_a_turn_is_refused),
	KUNIT_CASE(batch_of_a_voter_outlasts_another_incarnation),
	KUNIT_CASE(batch_that_is_needed_is_never_overwritten),
	KUNIT_CASE(failed_write_silences_the_acceptor),
	KUNIT_CASE(hold_ends_the_lead),
	KUNIT_CASE(restarted_node_votes_after_a_quorum_has_answered),
	KUNIT_CASE(restarted_node_waits_for_the_larger_quorum),
	KUNIT_CASE(old_journal_never_votes),
	KUNIT_CASE(node_that_has_voted_with_an_old_journal_says_so),
	KUNIT_CASE(mark_outlasts_trims_and_crashes_until_it_is_cleared),
	KUNIT_CASE(vote_in_flight_is_not_sent_after_a_late_witness),
	KUNIT_CASE(new_batches_do_not_hide_an_old_journal_from_a_late_witness),
	KUNIT_CASE(silenced_voter_is_no_witness),
	KUNIT_CASE(hanging_disk_is_reported_until_its_write_ends),
	KUNIT_CASE(removal_survives),
	KUNIT_CASE(no_ops_are_shared_again),
	KUNIT_CASE(highest_batch_of_a_member_survives),
	KUNIT_CASE(batch_of_a_member_with_any_id_survives),
	KUNIT_CASE(vote_carries_the_batch_to_a_member_that_was_heard),
	KUNIT_CASE(batch_in_a_vote_is_remembered),
	KUNIT_CASE(trim_waits_until_a_quorum_has_saved),
	KUNIT_CASE(group_from_an_old_journal_is_recovered_and_survives),
	KUNIT_CASE(trimmed_batch_of_an_idle_node_is_skipped_and_replaced),
	KUNIT_CASE(gap_of_a_busy_node_is_skipped_after_a_window),
	KUNIT_CASE(window_of_a_gap_counts_from_the_batch_after_it),
	KUNIT_CASE(decision_in_memory_settles_no_batch),
	KUNIT_CASE(gap_with_a_decided_value_is_refused),
	KUNIT_CASE(gap_that_has_replaced_a_vote_is_refused),
	KUNIT_CASE(vote_that_only_the_first_reading_gets_is_refused),
	KUNIT_CASE(unreadable_block_is_refused_only_near_the_end),
	KUNIT_CASE(unreadable_batch_hides_no_neighbour),
	KUNIT_CASE(lack_of_memory_is_no_damage),
	KUNIT_CASE(unreadable_superblock_does_not_hide_the_other),
	KUNIT_CASE(batch_after_a_gap_in_an_impossible_place_is_refused),
	KUNIT_CASE(batch_of_an_abandoned_history_after_a_gap_is_refused),
	KUNIT_CASE(scrub_repairs_each_block_in_use),
	KUNIT_CASE(repair_is_counted_whenever_the_power_fails),
	KUNIT_CASE(scrub_tells_unreadable_batches_from_free_blocks),
	KUNIT_CASE(scrub_overwrites_free_blocks_that_prevent_a_start),
	KUNIT_CASE(scrub_writes_the_damaged_superblock_first),
	KUNIT_CASE(scrub_finds_a_lost_write_of_a_superblock),
	KUNIT_CASE(scrub_that_races_with_writes_repairs_nothing),
	KUNIT_CASE(damage_in_a_running_copy_causes_another_after_it),
	KUNIT_CASE(damaged_copy_frees_nothing_if_the_ring_has_room),
	KUNIT_CASE(ring_does_not_grow_while_a_batch_names_a_dropped_copy),
	{}
};

static struct kunit_suite journal_suite = {
	.name = "paxos_journal",
	.exit = cluster_exit,
	.test_cases = journal_cases,
};

kunit_test_suite(journal_suite);
