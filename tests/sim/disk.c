// SPDX-License-Identifier: GPL-2.0
/*
 * The disk of a node, with its journal. One write is in flight at a time. The write may stall or
 * fail, and after a crash any subset of its sectors may be on the disk. While the node is down, the
 * disk may be damaged or replaced by an older copy.
 */
#include <stdlib.h>
#include <sys/mman.h>

#include "disk.h"
#include "journal/restore.h"
#include "latency/latency.h"

#define SECTOR	512
#define SPARE	512	/* blocks into which a journal can grow */
#define ARENA	BIT_ULL(29)	/* bytes of the largest disk */

/*
 * All runs reuse the same memory for their disks. With new memory, page faults would take most of a
 * run's time.
 */
static struct sim_disk disks[SIM_NODES];

/* The caller will change the blocks @e. Mark them as written, and return their address. */
uint8_t *disk_touch(struct sim_disk *d, struct extent e)
{
	if (e.at < d->high)
		d->low = max(d->low, e.at + e.n);
	return d->bytes + e.at * BLOCK;
}

static int read_blocks(struct paxos_disk *disk, uint64_t block, uint32_t n, const uint8_t **bytes)
{
	static uint64_t zeros[PAXOS_BATCH_BYTES / 8];
	struct sim_disk *d = (struct sim_disk *)disk;

	*bytes = block >= d->low && block + n <= d->high ? (uint8_t *)zeros :
							   d->bytes + block * BLOCK;
	if (d->bad_block && d->bad_block - block < n)
		return -EIO;
	return rot_fails_read(d, (struct extent){ block, n }) ? -EIO : 0;
}

static int write_blocks(struct paxos_disk *disk, uint64_t block, uint32_t n)
{
	struct sim_disk *d = (struct sim_disk *)disk;
	const struct extent e = { block, n };

	if (d->unflushed)
		sim_fail(d->sim, "disk: node %u writes after a write that did not end, without a flush",
			 d->node->id);
	memcpy(disk_touch(d, e), d->buf, (size_t)n * BLOCK);
	if (block >= PAXOS_JOURNAL_SUPERS)
		d->recent[(d->journal.ring.head.number - 1) % RECENT] = e;
	rot_written(d, e);
	return 0;
}

static int flush(struct paxos_disk *disk)
{
	struct sim_disk *d = (struct sim_disk *)disk;

	/*
	 * P31: a node must not retry a failed flush. Report the error a single time, as Linux does.
	 * If a node retries anyway, the retry succeeds and the node starts. disk_start() reports
	 * such a start as a bug.
	 */
	if (d->bad_flush) {
		d->bad_flush = false;
		d->unflushed = true;
		return -EIO;
	}
	d->unflushed = false;
	return 0;
}

static int refill(struct paxos_disk *disk)
{
	struct sim_disk *d = (struct sim_disk *)disk;

	node_give(d->sim, d->node);
	return 0;
}

/* Get random numbers for one purpose during the present write. */
static struct rng disk_rng(const struct sim_disk *d, enum sim_knob purpose)
{
	return rng_stream(d->sim->order->seed, STREAM_DISK,
			  sim_fault_id(purpose, d->node->id, (uint8_t)d->node->starts, d->writes));
}

bool disk_strikes(struct sim_disk *d, enum sim_knob knob, struct rng *rng)
{
	*rng = disk_rng(d, knob);
	return fault_strikes(d->sim, knob, d->node->id, 0, d->writes, rng);
}

static uint64_t duration(struct sim_disk *d)
{
	const uint64_t mean = d->sim->plan.disk;
	struct rng rng;

	if (disk_strikes(d, KNOB_stall, &rng))
		return rng_between(&rng, 100000, 10000000);
	if (is_timed(d->sim))
		return hosts_flush_time(d->sim, d->node->id, (uint64_t)d->write.n * BLOCK, &rng);
	return 1 + rng_below(&rng, mean) + rng_below(&rng, mean);
}

static void wake(struct sim *sim, struct sim_node *node, uint64_t at)
{
	queue_push(sim, (struct sim_event){
		.at = at, .type = SIM_DISK, .to = node->id, .starts = node->starts,
	});
}

/* Begin the next write if it is due and no other write is in flight. */
void disk_write(struct sim *sim, struct sim_node *node)
{
	struct sim_disk *d = node->disk;
	uint64_t deadline, now;

	if (!d || d->write.n)
		return;
	if (!d->journal.length)
		rot_repair(d);
	deadline = d->journal.length ? 0 : paxos_journal_deadline(&d->journal, &node->core);
	now = node_ms(sim, node);
	if (deadline > now) {
		if (deadline == UINT64_MAX || d->timer > sim->now)
			return;
		d->timer = sim->now + (deadline - now) * 1000;
		return wake(sim, node, d->timer);
	}
	/* Short batches end with the other faults, because they make a pass take seconds. */
	if (sim->now >= sim->end)
		d->journal.unused = 0;
	/* Other steps may run between two parts of a long batch. */
	if (!paxos_journal_fill(&d->journal, &node->core))
		return wake(sim, node, sim->now + 100);
	if (paxos_journal_seal(&d->journal, now, &d->write.at, &d->write.n))
		sim_fail(sim, "disk: node %u finds no room in its journal", node->id);
	d->writes++;
	d->done_at = sim->now + duration(d);
	wake(sim, node, d->done_at);
}

/* Interrupt the write in flight. In most cases only some of its sectors reach the disk. */
static void tear(struct sim_disk *d)
{
	struct rng rng = disk_rng(d, KNOB_crash);
	const uint32_t share = rng_chance(&rng, 200) ? 1000 : (uint32_t)rng_below(&rng, 1000);
	size_t at;

	for (at = 0; at < (size_t)d->write.n * BLOCK; at += SECTOR)
		if (rng_chance(&rng, share))
			memcpy(disk_touch(d, d->write) + at, d->buf + at, SECTOR);
	d->unflushed |= d->write.n;
	d->write.n = 0;
}

static void end_write(struct sim *sim, struct sim_node *node)
{
	struct sim_disk *d = node->disk;
	struct paxos_event ev;
	struct rng rng;
	const bool fails = disk_strikes(d, KNOB_error, &rng);

	if (fails) {
		sim_note(sim, "a write of node %u fails (error:%u:%u)", node->id, node->id,
			 d->writes);
		tear(d);
	} else {
		if (!rot_misdirects(d))
			write_blocks(&d->disk, d->write.at, d->write.n);
		if (d->write.at >= PAXOS_JOURNAL_SUPERS && !sim->unchecked) {
			rot_inspect(d);
			check_saved(sim, node, d->buf);
		}
		d->checked = d->journal.ring.head.number;
		d->rot.written = d->journal.ring;
		d->batch = d->journal.durable.batch;
		sim_note(sim, "node %u has batch %llu on its disk", node->id,
			 (unsigned long long)d->journal.ring.head.number - 1);
	}
	if (disk_strikes(d, KNOB_grow, &rng)) {
		sim_note(sim, "the journal of node %u is to grow (grow:%u:%u)", node->id, node->id,
			 d->writes);
		d->journal.wanted += rng_between(&rng, 1, SPARE / 4);
		d->journal.wanted = min(d->journal.wanted, d->disk.blocks - PAXOS_JOURNAL_SUPERS);
	}
	d->write.n = 0;
	paxos_journal_done(&d->journal, fails ? -EIO : 0, node_ms(sim, node), &ev);
	do
		node_step(sim, node, &ev);
	while (ev.more);
}

void disk_written(struct sim *sim, const struct sim_event *event)
{
	struct sim_node *node = sim_node(sim, event->to);

	if (!node->up || node->starts != event->starts)
		return;
	/* If the host is paused, handle the end of the write after the pause. */
	if (node->wake_at > sim->now)
		return wake(sim, node, node->wake_at);
	/* The event may also be a timer that was queued before the write began. */
	if (node->disk->write.n && node->disk->done_at <= sim->now)
		end_write(sim, node);
	disk_write(sim, node);
}

/*
 * Make an empty journal. Its first batch goes near the end of the ring of blocks, so that the ring
 * wraps around even in short runs.
 */
static void format(struct sim *sim, struct sim_node *node)
{
	struct sim_disk *d = &disks[node->id - 1];
	struct paxos_ring ring;
	struct rng rng;
	int i;

	if (!d->bytes)
		d->bytes = mmap(NULL, ARENA, PROT_READ | PROT_WRITE,
				MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (d->bytes == MAP_FAILED)
		abort();
	memset(d->bytes, 0, d->low * BLOCK);
	memset(d->bytes + d->high * BLOCK, 0, (d->disk.blocks - d->high) * BLOCK);
	memset(d, 0, offsetof(struct sim_disk, bytes));
	d->disk = (struct paxos_disk){
		DIV_ROUND_UP(paxos_ring_least(sim->plan.log_size), 1 << 20) * (1 << 20) / BLOCK,
		read_blocks, write_blocks, flush,
	};
	d->sim = sim;
	d->node = node;
	node->disk = d;
	rng = disk_rng(d, KNOB_disk);
	paxos_ring_make(&ring, node->core.config.incarnation, d->disk.blocks);
	d->disk.blocks += SPARE;
	ring.tail.place = ring.blocks - PAXOS_JOURNAL_BATCH - rng_below(&rng, 50);
	d->high = paxos_ring_block(&ring, ring.tail.place);
	for (i = 0; i < PAXOS_JOURNAL_SUPERS; i++)
		write_blocks(&d->disk, paxos_ring_write_super(&ring, d->buf), 1);
}

/*
 * P33b: a node finds out that its journal is an old copy only if a witness remembers a batch that
 * the journal lacks. Returns true if every other node is such a witness and has stored the batch
 * number on its own disk.
 */
static bool is_witnessed(const struct sim *sim, const struct sim_node *node)
{
	const struct paxos_options *o = &node->core.membership.options;
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++) {
		const struct sim_node *other = &sim->node[i];
		const struct paxos_seen *seen = &other->core.seen[node->id - 1];

		if (other != node &&
		    (!other->up || other->old || seen->batch <= node->core.batch ||
		     memcmp(seen->incarnation, node->core.config.incarnation, PAXOS_ID_BYTES) ||
		     durable_seen(sim, other, node) <= node->core.batch))
			return false;
	}
	return o->quorum.voters > 1;
}

/*
 * The checkers normally see a batch when its write ends. But the last batch may have reached the
 * disk although the node crashed before the write ended. If batches are lost at the end, the
 * checkers get all others again.
 */
static void show_batches(struct sim *sim, struct sim_disk *d, bool all)
{
	struct paxos_ring_reader reader = { .disk = &d->disk };
	const uint32_t n_bad = d->rot.n_bad;
	struct paxos_ring ring;
	const uint8_t *batch;
	int err;

	d->rot.n_bad = 0;
	err = paxos_ring_open(&ring, &reader);
	while (!err && ring.head.number < d->journal.ring.head.number &&
	       paxos_ring_read(&ring, &reader, &batch) > 0)
		if (all || ring.head.number > d->checked)
			check_saved(sim, d->node, batch);
	d->rot.n_bad = n_bad;
	d->checked = d->journal.ring.head.number;
}

/*
 * Start a node. If @keeps is set, the node reads its existing journal. Otherwise the node gets a
 * new journal. Returns false if the operator has to replace the journal.
 */
bool disk_start(struct sim *sim, struct sim_node *node, bool keeps)
{
	static struct paxos_restore r = { .refill = refill };
	bool bad_flush, refuses, cut;
	struct sim_disk *d;
	struct rng rng;
	int err;

	if (!keeps)
		format(sim, node);
	d = node->disk;
	d->journal = (struct paxos_journal){ .buf = d->buf };
	bad_flush = d->bad_flush;
	r.reader = (struct paxos_ring_reader){ .disk = &d->disk };
	refuses = (d->harmed || d->rot.struck) && rot_tool_refuses(d);
	err = paxos_restore(&node->core, &d->journal, &r);
	/* Only a start flushes, and a flaky block makes any two readings differ. */
	if (refuses != !!err && !bad_flush && !d->rot.reads && !sim->n_damages)
		sim_fail(sim, "disk: node %u %s, but \"journal check\" disagrees", node->id,
			 err ? "cannot start" : "starts");
	if (err) {
		/*
		 * A start may fail after the disk was harmed. It may also fail after a bit has
		 * flipped in memory, because the node may have written a damaged change of the
		 * membership to its journal. Any other failure is a bug.
		 */
		if (!d->harmed && !d->rot.struck && !sim->n_damages)
			sim_fail(sim, "disk: node %u cannot start: %s", node->id, r.reader.why);
		sim_note(sim, "node %u cannot start: %s", node->id, r.reader.why);
		sim->plan.doom |= !d->harmed;
		return false;
	}
	d->journal.wanted = d->journal.ring.blocks;
	if (bad_flush)
		sim_fail(sim, "disk: node %u starts after a flush that failed", node->id);
	/*
	 * A journal normally copies the log when half of its ring is in use, which happens in few
	 * runs. To test the copying, lower that limit at half of the starts.
	 */
	rng = disk_rng(d, KNOB_log_size);
	if (rng_chance(&rng, 500) && !is_timed(sim))
		d->journal.copy_above = rng_between(&rng, 20, 200) + 2 * node->pool.used / BLOCK;
	/* Few passes need several batches, unless a batch ends after a slot or a few. */
	if (rng_chance(&rng, 300) && !is_timed(sim))
		d->journal.unused = PAXOS_BATCH_BYTES - PAXOS_BATCH_NODE_MAX -
				    sizeof(struct paxos_journal_batch) - rng_below(&rng, 512);
	rot_start(d);
	if (!keeps)
		return true;
	cut = d->journal.ring.head.number <= d->checked;
	if (node->core.batch < d->batch && !node->old) {
		if (!d->lost_tail && !rot_has_spoiled(d, d->batch))
			sim_fail(sim, "disk: node %u takes damage for a torn tail", node->id);
		/* Unlike harm, rot does not spare a quorum. */
		sim->plan.doom |= !d->harmed;
		if (!is_witnessed(sim, node) && !sim->plan.forget)
			return false;
		sim->forgot |= sim->plan.forget;
		node->old = true;
	}
	if (cut && !node->old && !sim->unchecked)
		durable_cut(sim, node);
	show_batches(sim, d, cut || node->old);
	if (!cut && !node->old && !sim->unchecked)
		durable_restored(sim, node);
	sim_note(sim, "node %u starts with its journal: batch %llu, prefix %llu", node->id,
		 (unsigned long long)node->core.batch, (unsigned long long)node->core.log.prefix);
	d->harmed = false;
	d->lost_tail = false;
	return node->core.config.boot > d->boot;
}

/* Called when the node crashes. */
void disk_stop(struct sim_node *node)
{
	struct sim_disk *d = node->disk;

	if (!d)
		return;
	tear(d);
	d->timer = 0;
	d->boot = node->core.config.boot;
}

/* Maybe damage the journal of a node that is down, or replace the journal by an older copy. */
void disk_harm(struct sim *sim, struct sim_node *node)
{
	struct sim_disk *d = node->disk;
	const struct paxos_ring *ring = &d->journal.ring;
	uint64_t back, number = ring->head.number - 1;
	struct extent e, to;
	struct rng rng;

	if (!disk_strikes(d, KNOB_harm, &rng))
		return;
	back = rng_below(&rng, min_t(uint64_t, number, RECENT));
	e = d->recent[(number - back) % RECENT];
	if (!e.n)
		return;
	d->harmed = true;
	/*
	 * If the harm strikes the last durable batch, the node may mistake the damage for a write
	 * that the crash has interrupted. The last durable batch is normally the newest batch. If
	 * the newest batch was still in flight, the last durable batch is the second newest.
	 */
	d->lost_tail = back <= 1;
	switch (rng_below(&rng, 4)) {
	case 0:
		d->bad_flush = rng_chance(&rng, 500);
		d->bad_block = d->bad_flush ? 0 : e.at;
		break;
	case 1:
		disk_touch(d, e)[rng_below(&rng, 256)] ^= (uint8_t)(1 << rng_below(&rng, 8));
		break;
	case 2:
		/* Move the batch, as if the disk had written it to the wrong place. */
		to = (struct extent){ PAXOS_JOURNAL_SUPERS + rng_below(&rng, 400), e.n };
		memcpy(d->buf, disk_touch(d, e), (size_t)e.n * BLOCK);
		memset(disk_touch(d, e), 0, (size_t)e.n * BLOCK);
		memcpy(disk_touch(d, to), d->buf, (size_t)e.n * BLOCK);
		d->lost_tail = true;
		break;
	default:
		for (back++; back--; number--)
			if (d->recent[number % RECENT].n)
				memset(disk_touch(d, d->recent[number % RECENT]), 0, BLOCK);
		d->lost_tail = true;
	}
	sim_note(sim, "the disk of node %u is harmed (harm:%u:%u)", node->id, node->id, d->writes);
}
