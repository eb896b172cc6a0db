// SPDX-License-Identifier: GPL-2.0
/*
 * The disk of a node, with its journal. One write is in progress at a time. A crash may leave any
 * part of it on the disk. Then the node starts again with the journal.
 */
#include <stdlib.h>

#include "restore.h"
#include "sim.h"

/**
 * struct sim_disk - a disk and the journal on it
 * @restore: reads it; must be first
 * @journal: the journal of the running node
 * @sim: the run
 * @node: the node
 * @block: content of the disk
 * @at: first block of the write in progress
 * @n: number of blocks of that write, 0 = none is in progress
 * @done_at: end of that write
 * @supers: superblocks that have to be written before the next batch
 * @writes: number of writes
 * @timer: time of the next write, 0 = none is queued
 * @super: the superblock that is being written
 * @buf: the batch that is being written
 * @state: state of the node while the journal is read
 */
struct sim_disk {
	struct paxos_restore restore;
	struct paxos_journal journal;
	struct sim *sim;
	struct sim_node *node;
	uint8_t *block;
	uint64_t at;
	uint32_t n;
	uint64_t done_at;
	uint32_t supers;
	uint32_t writes;
	uint64_t timer;
	uint8_t super[PAXOS_JOURNAL_BLOCK];
	uint8_t buf[PAXOS_JOURNAL_BYTES] __attribute__((aligned(8)));
	uint8_t state[PAXOS_JOURNAL_NODE_MAX];
};

static uint8_t *block_at(struct sim_disk *d, uint64_t block)
{
	return d->block + block * PAXOS_JOURNAL_BLOCK;
}

static int read_blocks(struct paxos_disk *disk, uint64_t block, uint32_t n, uint8_t *buf)
{
	memcpy(buf, block_at((struct sim_disk *)disk, block), (size_t)n * PAXOS_JOURNAL_BLOCK);
	return 0;
}

static bool refill(struct paxos_restore *restore)
{
	struct sim_disk *d = (struct sim_disk *)restore;

	node_give(d->sim, d->node);
	return true;
}

static uint64_t duration(struct sim *sim, struct sim_node *node)
{
	struct rng rng = rng_stream(sim->order->seed, STREAM_DISK,
				    (uint64_t)node->id << 32 | ++node->disk->writes);
	uint64_t mean = sim->plan.disk;

	if (fault_strikes(sim, KNOB_stall, node->id, 0, node->disk->writes, &rng))
		return rng_between(&rng, 100000, 10000000);
	return 1 + rng_below(&rng, mean) + rng_below(&rng, mean);
}

static void wake(struct sim *sim, struct sim_node *node, uint64_t at)
{
	queue_push(sim, (struct sim_event){
		.at = at, .type = SIM_DISK, .to = node->id, .starts = node->starts,
	});
}

static const uint8_t *written_bytes(const struct sim_disk *d)
{
	return d->at < PAXOS_JOURNAL_SUPERS ? d->super : d->buf;
}

static void begin(struct sim *sim, struct sim_node *node, uint64_t at, uint32_t n)
{
	node->disk->at = at;
	node->disk->n = n;
	node->disk->done_at = sim->now + duration(sim, node);
	wake(sim, node, node->disk->done_at);
}

static void write_super(struct sim *sim, struct sim_node *node)
{
	struct sim_disk *d = node->disk;

	d->supers--;
	paxos_journal_write_super(&d->journal, d->super);
	begin(sim, node, d->journal.generation % PAXOS_JOURNAL_SUPERS, 1);
}

static void write_batch(struct sim *sim, struct sim_node *node)
{
	struct paxos_journal *j = &node->disk->journal;
	uint32_t n;

	while (!paxos_journal_fill(j, &node->core))
		;
	n = paxos_journal_seal(j);
	if (!n)
		sim_fail(sim, "disk: node %u finds no room in its journal", node->id);
	begin(sim, node, paxos_journal_block(j, j->place), n);
}

/* Begin the next write, unless one is in progress or none is due. */
void disk_write(struct sim *sim, struct sim_node *node)
{
	struct sim_disk *d = node->disk;
	uint64_t deadline, now;

	if (!d || d->n)
		return;
	if (d->supers)
		return write_super(sim, node);
	deadline = paxos_journal_deadline(&d->journal, &node->core);
	now = node_ms(sim, node);
	if (deadline <= now)
		return write_batch(sim, node);
	if (deadline == UINT64_MAX || d->timer > sim->now)
		return;
	d->timer = sim->now + (deadline - now) * 1000;
	wake(sim, node, d->timer);
}

/* The journal has the records of the last batch, so answer what waited for them. */
static void batch_written(struct sim *sim, struct sim_node *node)
{
	struct sim_disk *d = node->disk;
	struct paxos_event ev;

	check_saved(sim, node, d->buf);
	memset(&ev, 0, sizeof(ev));
	paxos_journal_written(&d->journal, &node->core, node_ms(sim, node), &ev);
	d->supers = d->journal.moved ? PAXOS_JOURNAL_SUPERS : 0;
	d->journal.moved = false;
	sim_note(sim, "node %u has record %llu on its disk", node->id,
		 (unsigned long long)ev.durable.record);
	do {
		ev.more = false;
		node_step(sim, node, &ev);
	} while (ev.more);
}

void disk_written(struct sim *sim, const struct sim_event *event)
{
	struct sim_node *node = sim_node(sim, event->to);
	struct sim_disk *d = node->disk;
	uint32_t n;

	if (!node->up || node->starts != event->starts)
		return;
	/* A paused host handles the end of a write when it continues. */
	if (node->wake_at > sim->now)
		return wake(sim, node, node->wake_at);
	n = d->n;
	/* The event may also be a timer that was queued before the write began. */
	if (n && d->done_at > sim->now)
		return;
	if (n) {
		memcpy(block_at(d, d->at), written_bytes(d), (size_t)n * PAXOS_JOURNAL_BLOCK);
		d->n = 0;
		if (d->at >= PAXOS_JOURNAL_SUPERS)
			batch_written(sim, node);
	}
	disk_write(sim, node);
}

/* The node starts with an empty journal. */
void disk_make(struct sim *sim, struct sim_node *node, const uint8_t incarnation[PAXOS_ID_BYTES])
{
	const uint64_t blocks = paxos_journal_least(sim->plan.log_size) / PAXOS_JOURNAL_BLOCK;
	struct sim_disk *d;

	if (!sim->plan.disk)
		return;
	disk_free(node);
	d = calloc(1, sizeof(*d));
	if (!d)
		abort();
	node->disk = d;
	d->sim = sim;
	d->node = node;
	d->block = calloc(PAXOS_JOURNAL_SUPERS + blocks, PAXOS_JOURNAL_BLOCK);
	if (!d->block)
		abort();
	d->restore.disk.read = read_blocks;
	d->restore.refill = refill;
	d->restore.node = d->state;
	paxos_journal_make(&d->journal, incarnation, blocks);
	d->journal.buf = d->buf;
	d->journal.boot = 1;
	paxos_journal_write_super(&d->journal, block_at(d, 0));
	paxos_journal_write_super(&d->journal, block_at(d, 1));
}

static void read_supers(struct sim *sim, struct sim_node *node)
{
	struct sim_disk *d = node->disk;

	memset(&d->journal, 0, sizeof(d->journal));
	d->journal.buf = d->buf;
	paxos_journal_read_super(&d->journal, block_at(d, 0));
	paxos_journal_read_super(&d->journal, block_at(d, 1));
	if (!d->journal.generation)
		sim_fail(sim, "disk: node %u has no valid superblock", node->id);
}

/* Read the journal into a node that starts again. */
void disk_restore(struct sim *sim, struct sim_node *node)
{
	struct sim_disk *d = node->disk;
	const uint8_t *batch;

	/* The last batch may be on the disk although the node crashed before the write ended. */
	read_supers(sim, node);
	while (paxos_journal_read(&d->journal, &d->restore.disk, &batch) > 0)
		check_saved(sim, node, batch);
	read_supers(sim, node);
	if (paxos_restore(&node->core, &d->journal, &d->restore, &sim->outbox))
		sim_fail(sim, "disk: node %u cannot read its journal, instance %llu: %s",
			 node->id, (unsigned long long)d->restore.instance,
			 d->restore.why ? d->restore.why : "no memory");
	/* The node sends nothing before its new boot is on the disk. */
	paxos_journal_write_super(&d->journal, block_at(d, d->journal.generation % 2));
	paxos_journal_write_super(&d->journal, block_at(d, d->journal.generation % 2));
	sim_note(sim, "node %u starts with its journal: record %llu, prefix %llu", node->id,
		 (unsigned long long)node->core.record, (unsigned long long)node->core.log.prefix);
}

/* The node crashes. Any blocks of the write in progress may be on the disk. */
void disk_stop(struct sim *sim, struct sim_node *node)
{
	struct sim_disk *d = node->disk;
	struct rng rng;
	uint32_t i;

	if (!d)
		return;
	rng = rng_stream(sim->order->seed, STREAM_DISK,
			 1ULL << 63 | (uint64_t)node->id << 32 | d->writes);
	for (i = 0; i < d->n; i++)
		if (rng_chance(&rng, 500))
			memcpy(block_at(d, d->at + i),
			       written_bytes(d) + (size_t)i * PAXOS_JOURNAL_BLOCK,
			       PAXOS_JOURNAL_BLOCK);
	d->n = 0;
	d->supers = 0;
	d->timer = 0;
}

void disk_free(struct sim_node *node)
{
	if (!node->disk)
		return;
	free(node->disk->block);
	free(node->disk);
	node->disk = NULL;
}
