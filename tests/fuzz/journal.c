// SPDX-License-Identifier: GPL-2.0
/*
 * Fuzzes the journal of a single voter. The input is a program (see program.h). Its instructions
 * propose values, trim the log, restart the node and damage the disk. They also decide whether a
 * write completes, fails, or is torn. A write is torn if only some of its sectors reach the disk.
 *
 * If the disk is not damaged, the node must still have each chosen value after a restart. A batch
 * with false content and a correct checksum must not crash the node.
 */
#include "fuzz.h"
#include "journal/restore.h"
#include "program.h"
#include "step.h"

#define BLOCK		PAXOS_JOURNAL_BLOCK
#define SECTOR		512
#define LOG_SIZE	(512 << 10)
#define BLOCKS		1536	/* the shortest journal for LOG_SIZE */
#define WINDOW		16
#define OWNER		1

enum what { PROPOSE, WRITE, TEAR, FAIL, RESTART, TRIM, FLIP, MISPLACE, UNREADABLE, FORGE, N_WHAT };

static _Alignas(8) uint8_t blocks[BLOCKS][BLOCK], buf[PAXOS_BATCH_BYTES];
static struct paxos_slot *dir[256];
static struct paxos_proposal proposal;
static struct paxos_journal journal;
static struct paxos_pool pool;
static struct paxos_core core;

/**
 * struct run - the history of the disk
 * @dirty: for each block, true if it has been written; the next run must then clear it
 * @last: first block of the last write
 * @bad: number of a block that cannot be read, 0 = none
 * @harmed: the disk was damaged, so the node may refuse to start from it, or may lose the last
 *	batch
 * @decided: highest decided prefix so far
 * @digest: digest of each chosen value, indexed by instance
 */
static struct run {
	bool dirty[BLOCKS];
	uint64_t last;
	uint64_t bad;
	bool harmed;
	uint64_t decided;
	uint64_t digest[PROGRAM_MAX + 2];
} run;

static uint8_t *touch(uint64_t block)
{
	fuzz_check(block < BLOCKS);
	run.dirty[block] = true;
	return blocks[block];
}

static int disk_read(struct paxos_disk *disk, uint64_t block, uint32_t n, const uint8_t **bytes)
{
	fuzz_check(block + n <= disk->blocks && n <= PAXOS_JOURNAL_BATCH);
	*bytes = blocks[block];
	return run.bad && run.bad - block < n ? -EIO : 0;
}

static int disk_write(struct paxos_disk *disk, uint64_t block, uint32_t n)
{
	(void)disk;
	run.last = block;
	while (n--)
		memcpy(touch(block + n), buf + n * BLOCK, BLOCK);
	return 0;
}

static int disk_flush(struct paxos_disk *disk)
{
	(void)disk;
	return 0;
}

static int refill(struct paxos_disk *disk)
{
	enum paxos_chunk_class c;

	(void)disk;
	for (c = 0; c < PAXOS_CHUNK_CLASSES; c++)
		while (pool.n_free[c] <= PAXOS_VALUE_PAGES && paxos_pool_wants(&pool, c))
			paxos_pool_give(&pool, c, malloc(paxos_pool_chunk_size(c)));
	return 0;
}

static void step(struct paxos_event ev)
{
	static struct paxos_outbox ob;

	do {
		refill(NULL);
		paxos_outbox_init(&ob);
		paxos_step(&core, &ev, &ob);
		paxos_outbox_release(&ob);
	} while (ev.more);
	while (!run.harmed && run.decided < core.log.prefix) {
		run.decided++;
		run.digest[run.decided] = paxos_log_find(&core.log, run.decided)->chosen->id.digest;
	}
}

static void stop(void)
{
	enum paxos_chunk_class c;
	void *chunk;

	paxos_proposal_forget_value(&proposal);
	core.proposals = NULL;
	paxos_core_clear(&core);
	fuzz_check(!pool.used);
	for (c = 0; c < PAXOS_CHUNK_CLASSES; c++)
		while ((chunk = paxos_pool_reclaim(&pool, c)))
			free(chunk);
}

/* P33: after a restart, the node still has its vote for each chosen value, with intact bytes. */
static void check_values(void)
{
	uint64_t s;

	for (s = core.log.trim + 1; s <= run.decided && !run.harmed; s++) {
		const struct paxos_slot *slot = paxos_log_find(&core.log, s);

		fuzz_check(slot && slot->vval && slot->vval->id.digest == run.digest[s]);
		fuzz_check(paxos_value_is_intact(slot->vval, core.descent.origin));
	}
}

static bool start(uint8_t copy_above)
{
	static struct paxos_disk disk = { BLOCKS, disk_read, disk_write, disk_flush };
	static struct paxos_restore r = { .reader.disk = &disk, .refill = refill };
	static const struct paxos_config config = {
		.group = 7, .node = 1, .role = PAXOS_ROLE_VOTER, .window = WINDOW, .boot = 1,
		.window_bytes = 1 << 17, .timeout_min = 50, .timeout_max = 100, .incarnation = "1",
	};

	paxos_pool_init(&pool, LOG_SIZE);
	paxos_core_init(&core, &config, &pool, dir, ARRAY_SIZE(dir), false, 0);
	journal = (struct paxos_journal){ .buf = buf };
	r.reader.why = NULL;
	if (paxos_restore(&core, &journal, &r)) {
		fuzz_check(run.harmed && r.reader.why);
		return false;
	}
	check_values();
	if (copy_above)
		journal.copy_above = copy_above;
	step((struct paxos_event){ .type = PAXOS_EVENT_INIT });
	step((struct paxos_event){ .type = PAXOS_EVENT_TICK });
	return true;
}

/* Change a byte of the batch before the batch gets its checksum. */
static void forge(const struct program_op *op)
{
	const uint32_t at = (op->a & 1 ? journal.node : 0) + (op->a & 2) * 128 + op->b;

	buf[at] = op->c;
	run.harmed = true;
}

/* Returns false if the node has to restart. */
static bool write_once(enum what what, const struct program_op *op)
{
	uint32_t seed = op->b, n, at;
	struct paxos_event ev;
	uint64_t block;

	if (journal.failed)
		return true;
	while (!paxos_journal_fill(&journal, &core))
		;
	if (what == FORGE)
		forge(op);
	if (paxos_journal_seal(&journal, 0, &block, &n)) {
		fuzz_check(run.harmed);
		return false;
	}
	if (what != TEAR && what != FAIL)
		disk_write(NULL, block, n);
	for (at = 0; at < n * BLOCK; at += SECTOR)
		if (fuzz_random(&seed) % 255 < op->c)
			memcpy(touch(block + at / BLOCK) + at % BLOCK, buf + at, SECTOR);
	if (what == TEAR)
		return false;
	paxos_journal_done(&journal, what == FAIL ? -EIO : 0, 0, &ev);
	step(ev);
	return what != FORGE;
}

/*
 * Prepare a ballot for the next instance, and vote for a value. The value is chosen when the next
 * write has made the vote durable.
 */
static void propose(const struct program_op *op)
{
	const uint32_t length = op->a & 1 ? op->b * 128U : op->b;
	const uint64_t s = core.log.prefix + 1;
	const struct paxos_slot *slot;
	struct paxos_value *value;

	step((struct paxos_event){ .type = PAXOS_EVENT_DROP_OWNER, .drop.owner = OWNER });
	memset(&proposal, 0, sizeof(proposal));
	step((struct paxos_event){
		.type = PAXOS_EVENT_HAND_OUT, .hand_out = { &proposal, OWNER },
	});
	step((struct paxos_event){
		.type = PAXOS_EVENT_PREPARE, .prepare = { OWNER, proposal.ballot, 1, s, op->a & 2 },
	});
	write_once(WRITE, op);
	slot = paxos_log_find(&core.log, s);
	value = paxos_value_alloc(&pool, length, PAXOS_KIND_VALUE, NULL);
	if (!value)
		return;
	paxos_value_write(value, 0, memset(buf, op->d, length), length);
	value->id = (struct paxos_vid){ 1, s, paxos_value_digest(value, core.descent.origin) };
	step((struct paxos_event){
		.type = PAXOS_EVENT_ACCEPT,
		.accept = { OWNER, proposal.ballot, s, slot && slot->vval ? slot->vval : value },
	});
	paxos_value_put(value);
}

/* Returns false if the node has to restart. */
static bool run_op(const struct program_op *op)
{
	/* Turn half of all instructions into PROPOSE or WRITE, so that the log grows. */
	const enum what what = op->what & 128 ? op->what % 2 : op->what % N_WHAT;
	const uint64_t block = (run.last + BLOCKS - op->a % 16) % BLOCKS;

	switch (what) {
	case PROPOSE:
		propose(op);
		return true;
	case RESTART:
		return false;
	case TRIM:
		step((struct paxos_event){
			.type = PAXOS_EVENT_TRIM,
			.trim = { core.log.prefix - op->a % 8, op->b & 1 },
		});
		return true;
	case FLIP:
		touch(op->d & 1 ? op->d / 2 % 2 : block)[op->b] ^= op->c;
		break;
	case MISPLACE:
		memmove(touch(op->b * BLOCKS / 256), blocks[block], BLOCK);
		memset(touch(block), 0, BLOCK);
		break;
	case UNREADABLE:
		run.bad = block;
		break;
	default:
		return write_once(what, op);
	}
	run.harmed = true;
	return true;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const uint8_t id[16] = "the journal";
	struct program_op op;
	bool up;
	size_t i;

	if (size < sizeof(op))
		return 0;
	for (i = 0; i < BLOCKS; i++)
		if (run.dirty[i])
			memset(blocks[i], 0, BLOCK);
	memset(&run, 0, sizeof(run));
	paxos_ring_make(&journal.ring, id, BLOCKS);
	/* Begin near the end of the ring, so that short programs wrap around. */
	journal.ring.tail.place = journal.ring.blocks - PAXOS_JOURNAL_BATCH - data[0] % 32;
	disk_write(NULL, paxos_ring_write_super(&journal.ring, buf), 1);
	up = start(data[1]);
	for (i = 1; up && i < size / sizeof(op) && i <= PROGRAM_MAX; i++) {
		memcpy(&op, data + i * sizeof(op), sizeof(op));
		if (run_op(&op))
			continue;
		stop();
		up = start(op.e);
	}
	stop();
	return 0;
}
