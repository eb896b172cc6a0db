/* SPDX-License-Identifier: GPL-2.0 */
/* A node with a journal on a disk in memory, for the suites of the journal. */
#ifndef _PAXOS_KUNIT_JOURNAL_BED_H
#define _PAXOS_KUNIT_JOURNAL_BED_H

#include "cluster.h"
#include "core/journal/restore.h"

#define BLOCK		PAXOS_JOURNAL_BLOCK
#define END_BLOCKS	(2 * PAXOS_JOURNAL_BATCH)	/* that a start reads after a short batch */
#define MORE		100	/* blocks into which a journal can grow */

/**
 * struct bed - node 1 of three voters, and its disk
 * @disk: the disk; must be first
 * @test: the test
 * @node: the node
 * @core: its core
 * @j: its journal
 * @r: state of the last start
 * @msg: the last message to the node
 * @block: the blocks of the disk, NULL = never written
 * @short_buf: the journal's buffer for short batches
 * @long_buf: its buffer for long ones, NULL = there is no memory for that
 * @bytes: the blocks of the last read
 * @last: first block of the last batch
 * @last_n: number of its blocks
 * @longest: most blocks in any batch
 * @flags: the flags in the length of the last batch
 * @bad: reads of this block fail with @bad_error, except for the first @good_reads
 * @bad_error: see @bad
 * @good_reads: see @bad
 * @long_reads: number of reads that were longer than a short batch
 * @block_us: time that the disk takes to write a block
 * @flushes: number of flushes
 * @flush_error: result of a flush
 * @votes: number of votes that the node has sent
 * @slots: number of slots in all batches
 * @value: the bytes of the last value
 */
struct bed {
	struct paxos_disk disk;
	struct kunit *test;
	struct cluster_node *node;
	struct paxos_core *core;
	struct paxos_journal j;
	struct paxos_restore r;
	struct paxos_msg msg;
	u8 **block;
	u8 *short_buf;
	u8 *long_buf;
	u8 *bytes;
	u64 last;
	u32 last_n;
	u32 longest;
	u32 flags;
	u64 bad;
	int bad_error;
	u32 good_reads;
	u32 long_reads;
	u32 block_us;
	u32 flushes;
	int flush_error;
	u32 votes;
	u64 slots;
	u8 value[PAXOS_VALUE_MAX];
};

static inline void free_large(void *memory)
{
	kvfree(memory);
}

/* Get zeroed memory that is too large for kunit_kzalloc(). */
static inline void *alloc_large(struct kunit *test, size_t bytes)
{
	void *memory = kvzalloc(bytes, GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, memory);
	KUNIT_ASSERT_EQ(test, kunit_add_action_or_reset(test, free_large, memory), 0);
	return memory;
}

static inline int bed_read(struct paxos_disk *disk, u64 block, u32 n, const u8 **bytes)
{
	struct bed *b = (struct bed *)disk;
	u32 i;

	KUNIT_ASSERT_LE(b->test, block + n, b->disk.blocks);
	for (i = 0; i < n; i++)
		if (b->block[block + i])
			memcpy(b->bytes + i * BLOCK, b->block[block + i], BLOCK);
		else
			memset(b->bytes + i * BLOCK, 0, BLOCK);
	*bytes = b->bytes;
	b->long_reads += n > PAXOS_JOURNAL_BATCH;
	if (b->bad - block >= n)
		return 0;
	if (!b->good_reads)
		return b->bad_error;
	b->good_reads--;
	return 0;
}

static inline u32 count_slots(const u8 *batch)
{
	const struct paxos_journal_batch *w = (const void *)batch;
	const struct paxos_journal_slot *slot;
	u32 at = sizeof(*w), n;

	for (n = 0; at < paxos_batch_node(w); n++) {
		slot = (const void *)(batch + at);
		at += paxos_ring_slot_size(be32_to_cpu(slot->length));
	}
	return n;
}

static inline bool is_padded(const u8 *batch, u32 n)
{
	u32 at = paxos_batch_length((const void *)batch);

	while (at < n * BLOCK && !batch[at])
		at++;
	return at == n * BLOCK;
}

static inline int bed_write(struct paxos_disk *disk, u64 block, u32 n)
{
	struct bed *b = (struct bed *)disk;
	const struct paxos_journal_batch *w = (const void *)b->j.buf;
	u32 i;

	KUNIT_ASSERT_LE(b->test, block + n, b->disk.blocks);
	for (i = 0; i < n; i++) {
		if (!b->block[block + i])
			b->block[block + i] = kunit_kmalloc(b->test, BLOCK, GFP_KERNEL);
		KUNIT_ASSERT_NOT_NULL(b->test, b->block[block + i]);
		memcpy(b->block[block + i], b->j.buf + i * BLOCK, BLOCK);
	}
	if (block >= PAXOS_JOURNAL_SUPERS) {
		/* P32 */
		if (n > PAXOS_JOURNAL_BATCH)
			KUNIT_EXPECT_TRUE(b->test, b->flags & PAXOS_JOURNAL_LONG_NEXT);
		b->flags = be32_to_cpu(w->length) & ~PAXOS_JOURNAL_BYTES;
		b->last = block;
		b->last_n = n;
		b->longest = max(b->longest, n);
		b->slots += count_slots(b->j.buf);
		KUNIT_EXPECT_TRUE(b->test, is_padded(b->j.buf, n));
	}
	return 0;
}

static inline int bed_flush(struct paxos_disk *disk)
{
	struct bed *b = (struct bed *)disk;

	b->flushes++;
	return b->flush_error;
}

static inline int bed_refill(struct paxos_disk *disk)
{
	cluster_refill(((struct bed *)disk)->node);
	return 0;
}

static inline int restore(struct bed *b)
{
	b->core->volatile_store = false;
	b->j = (struct paxos_journal){ .buf = b->short_buf };
	return paxos_restore(b->core, &b->j, &b->r);
}

/*
 * Make one write to the journal, and count the votes that the node sends after the write. If @error
 * is not 0, the write fails with this error.
 */
static inline void write_once(struct bed *b, int error)
{
	struct paxos_event ev;
	unsigned int i;
	bool is_long;
	u64 block;
	u32 n;

	while (!paxos_journal_fill(&b->j, b->core))
		;
	KUNIT_ASSERT_EQ(b->test, paxos_journal_seal(&b->j, b->core->now, &block, &n), 0);
	paxos_journal_done(&b->j, error ? : bed_write(&b->disk, block, n),
			   b->core->now + n * b->block_us / 1000, &ev);
	do {
		cluster_step(b->node, &ev);
		for (i = 0; i < cluster_outs(b->node, PAXOS_WIRE_ACCEPTED); i++)
			b->votes += cluster_out(b->node, PAXOS_WIRE_ACCEPTED, i)->msg.n_entries;
	} while (ev.more);
	is_long = b->long_buf && paxos_journal_wants_long(&b->j);
	if (is_long != b->j.has_long_buf)
		paxos_journal_set_buffer(&b->j, is_long ? b->long_buf : b->short_buf, is_long);
}

static inline void write_all(struct bed *b)
{
	int n = 0;

	while (paxos_journal_deadline(&b->j, b->core) != U64_MAX) {
		KUNIT_ASSERT_LT(b->test, n++, 100);
		write_once(b, 0);
	}
}

/* Make a bed with a disk of @blocks, of which one read gets at most @read_bytes. */
static inline struct bed *make_bed(struct kunit *test, u64 log_size, u64 blocks, u32 read_bytes)
{
	static const u8 id[16] = "the journal";
	struct bed *b = kunit_kzalloc(test, sizeof(*b), GFP_KERNEL);
	int i;

	KUNIT_ASSERT_NOT_NULL(test, b);
	b->block = alloc_large(test, (blocks + MORE) * sizeof(*b->block));
	b->bytes = alloc_large(test, read_bytes);
	b->short_buf = alloc_large(test, PAXOS_BATCH_BYTES);
	b->j.buf = b->short_buf;
	b->disk = (struct paxos_disk){ blocks, bed_read, bed_write, bed_flush };
	b->test = test;
	b->node = cluster_node(test, 1);
	b->core = &b->node->core;
	b->r.reader.disk = &b->disk;
	b->r.refill = bed_refill;
	paxos_pool_set_limit(&b->node->pool, log_size);
	paxos_ring_make(&b->j.ring, id, blocks);
	for (i = 0; i < PAXOS_JOURNAL_SUPERS; i++)
		bed_write(&b->disk, paxos_ring_write_super(&b->j.ring, b->j.buf), 1);
	KUNIT_ASSERT_EQ(test, restore(b), 0);
	cluster_join(b->node, 3);
	write_all(b);
	return b;
}

/* Clear the node's state, as a crash does. Then restore the state from the journal. */
static inline int crash(struct bed *b)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_MEMBER, .member.role = PAXOS_ROLE_VOTER };
	int err;

	cluster_forget(b->node, b->core->now);
	err = restore(b);
	for (ev.member.node = 2; ev.member.node <= 3 && !err; ev.member.node++)
		cluster_step(b->node, &ev);
	return err;
}

static inline struct paxos_msg *new_msg(struct bed *b, u8 type)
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
static inline void hello(struct bed *b, u8 from, u64 batch, u64 seen)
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

static inline void restart(struct bed *b)
{
	const u64 batch = b->core->batch;

	KUNIT_ASSERT_EQ_MSG(b->test, crash(b), 0, "%s", b->r.reader.why);
	hello(b, 2, 0, batch);
	hello(b, 3, 0, batch);
	KUNIT_ASSERT_EQ(b->test, b->core->state, PAXOS_STATE_VOTING);
}

/* Get the nth ballot of node 2. */
static inline u64 ballot(int n)
{
	return paxos_ballot_above(n > 1 ? ballot(n - 1) : 0, 2);
}

static inline void expect_value(struct bed *b, u64 instance, bool chosen, u8 client)
{
	const struct paxos_slot *slot = paxos_log_find(&b->core->log, instance);
	struct paxos_value *value = !slot ? NULL : chosen ? slot->chosen : slot->vval;

	KUNIT_ASSERT_NOT_NULL(b->test, value);
	KUNIT_EXPECT_EQ(b->test, !!slot->chosen, chosen);
	KUNIT_EXPECT_EQ(b->test, value->id.client, client);
	KUNIT_EXPECT_TRUE(b->test, paxos_value_is_intact(value, b->core->descent.origin));
}

static inline int trim(struct bed *b, u64 to, bool force)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_TRIM, .trim = { to, force } };

	cluster_step(b->node, &ev);
	return ev.error;
}

/* Get the result of "paxosctl journal check". */
static inline int check_offline(struct bed *b)
{
	struct paxos_wire_vid *ids = kunit_kzalloc(b->test, BLOCK * sizeof(*ids), GFP_KERNEL);
	struct paxos_ring_reader reader = { .disk = &b->disk };
	struct paxos_ring ring;
	int err;

	KUNIT_ASSERT_NOT_NULL(b->test, ids);
	err = paxos_ring_open(&ring, &reader) ? : paxos_ring_check(&ring, &reader, b->r.bytes);
	return err < 0 ? err : paxos_ring_check_decided(&ring, &reader, &b->r.node, ids);
}

static inline void expect_start(struct bed *b, int result)
{
	KUNIT_EXPECT_EQ(b->test, check_offline(b), result);
	KUNIT_EXPECT_EQ(b->test, crash(b), result);
}

/* Write a batch and an empty one, and get the block of the first. */
static inline u64 write_two(struct bed *b)
{
	u64 block;

	write_once(b, 0);
	block = b->last;
	write_once(b, 0);
	return block;
}

/* A start reads the journal without skipping anything. */
static inline void expect_whole(struct bed *b)
{
	KUNIT_ASSERT_EQ(b->test, crash(b), 0);
	KUNIT_EXPECT_EQ(b->test, b->r.reader.gaps.lost, 0);
	KUNIT_EXPECT_EQ(b->test, b->r.reader.supers, PAXOS_JOURNAL_SUPERS);
}

/* Run a scrub on an idle node, and count the findings that count. */
static inline int scrub(struct bed *b, struct paxos_scrub_pass *pass)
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

/*
 * Make a value, and vote for it at the nth ballot. If @n is 0, do not vote, but let the node learn
 * that the value is chosen.
 */
static inline void put(struct bed *b, u64 instance, int n, u8 client, u32 length)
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

#endif
