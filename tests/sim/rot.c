// SPDX-License-Identifier: GPL-2.0
/*
 * P32a, P32b: disks go bad while their nodes run. Blocks rot or become unreadable, and writes hit
 * the wrong blocks. No quorum is spared. The scrub must find no damage on a good disk, and after
 * the faults it must leave each journal so that a start need not skip any batch.
 */
#include <stdlib.h>

#include "check/history.h"
#include "disk.h"

enum way { ZERO, FLIP, UNREADABLE, FLAKY, WAYS };

/* A superblock that is damaged while the other one is written escapes the first pass. */
#define PASSES_MAX	2

static bool covers(struct extent e, uint64_t block)
{
	return block - e.at < e.n;
}

bool rot_fails_read(struct sim_disk *d, struct extent e)
{
	struct sim_rot *rot = &d->rot;
	uint32_t i;

	for (i = 0; i < rot->n_bad; i++) {
		if (!covers(e, rot->bad[i].block))
			continue;
		if (!rot->bad[i].flaky || d->sim->calm || (++rot->reads * 2654435761U) >> 30)
			return true;
	}
	return false;
}

/* A disk replaces a bad block when that block is written. */
void rot_written(struct sim_disk *d, struct extent e)
{
	struct sim_rot *rot = &d->rot;
	uint32_t i, kept = 0;

	for (i = 0; i < rot->n_bad; i++)
		if (!covers(e, rot->bad[i].block))
			rot->bad[kept++] = rot->bad[i];
	rot->n_bad = kept;
}

/* Check the flag of the batch that was just written, before the checkers see that batch. */
void rot_inspect(struct sim_disk *d)
{
	const uint32_t end = be32toh(((const struct paxos_journal_batch *)d->buf)->node);
	const struct paxos_journal_node *base = (const void *)(d->buf + end);
	const struct paxos_journal_slot *w;
	struct paxos_vid id;
	uint32_t at;

	for (at = sizeof(struct paxos_journal_batch); at < end;
	     at += paxos_ring_slot_size(be32toh(w->length))) {
		w = (const void *)(d->buf + at);
		d->rot.top = max_t(uint64_t, d->rot.top, be64toh(w->instance));
		if (durable_vote(d->sim, d->node, be64toh(w->instance), &id) &&
		    id.digest != be64toh(w->value.digest))
			d->rot.overrule = d->write.at;
	}
	if (base->flags & PAXOS_JOURNAL_SETTLED && d->rot.top > be64toh(base->prefix))
		sim_fail(d->sim, "disk: node %u marks a batch as settled, but has open slots",
			 d->node->id);
}

/* The caller changes the bytes of @block. */
static uint8_t *spoil(struct sim_disk *d, uint64_t block)
{
	uint64_t number = d->rot.written.head.number - 1;
	int i;

	for (i = 0; i < RECENT && number; i++, number--)
		if (covers(d->recent[number % RECENT], block))
			d->rot.spoiled[number % RECENT] = number;
	d->rot.struck = true;
	return disk_touch(d, (struct extent){ block, 1 });
}

/* A start may take a spoiled batch at the end of the journal for a torn write. */
bool rot_has_spoiled(const struct sim_disk *d, uint64_t batch)
{
	return d->rot.spoiled[batch % RECENT] == batch;
}

/* Choose a block: mostly one that is in use, and often one near the head. */
static uint64_t choose_block(const struct sim_disk *d, struct rng *rng)
{
	const struct paxos_ring *ring = &d->rot.written;
	const uint64_t used = ring->head.place - ring->tail.place;
	const uint64_t near = min_t(uint64_t, used, 8);
	const uint64_t where = rng_below(rng, 20);

	if (where < 10)
		return paxos_ring_block(ring, ring->tail.place + rng_below(rng, used + 1));
	if (where < 14)
		return paxos_ring_block(ring, ring->head.place - rng_below(rng, near + 1));
	if (where < 18)
		return paxos_ring_block(ring, ring->head.place + rng_below(rng, 300));
	return rng_below(rng, PAXOS_JOURNAL_SUPERS);
}

/* Maybe put the write in flight into other blocks. The node takes it for durable. */
bool rot_misdirects(struct sim_disk *d)
{
	const uint64_t number = d->journal.ring.head.number - 1;
	struct rng rng;
	uint64_t to;
	uint32_t i;

	if (!disk_strikes(d, KNOB_misdirect, &rng))
		return false;
	to = min(choose_block(d, &rng), d->disk.blocks - d->write.n);
	sim_note(d->sim, "a write of node %u goes to block %llu instead of %llu (misdirect:%u:%u)",
		 d->node->id, (unsigned long long)to, (unsigned long long)d->write.at, d->node->id,
		 d->writes);
	for (i = 0; i < d->write.n; i++)
		memcpy(spoil(d, to + i), d->buf + i * BLOCK, BLOCK);
	if (d->write.at >= PAXOS_JOURNAL_SUPERS) {
		d->recent[number % RECENT] = (struct extent){ to, d->write.n };
		d->rot.spoiled[number % RECENT] = number;
	}
	return true;
}

static void rot_block(struct sim_disk *d, uint64_t block, enum way way, struct rng *rng)
{
	const bool is_super = block < PAXOS_JOURNAL_SUPERS;
	const size_t bytes = is_super ? sizeof(struct paxos_journal_super) : 200;
	struct sim_rot *rot = &d->rot;

	rot->struck = true;
	if (way == ZERO)
		memset(spoil(d, block), 0, BLOCK);
	else if (way == FLIP)
		spoil(d, block)[rng_below(rng, bytes)] ^= (uint8_t)(1 << rng_below(rng, 8));
	else if (rot->n_bad < ARRAY_SIZE(rot->bad))
		rot->bad[rot->n_bad++] = (struct bad_block){ block, way == FLAKY };
}

/* A batch that has replaced a vote is rare, and only the running hash shows its loss. */
static void strike(struct sim *sim, struct sim_disk *d, struct rng *rng)
{
	static const char *const text[] = { "zeroed", "flipped", "unreadable", "flaky" };
	const uint64_t block = d->rot.overrule ? : choose_block(d, rng);
	const enum way way = (enum way)rng_below(rng, WAYS);
	uint64_t i, n = 1;

	if (block >= PAXOS_JOURNAL_SUPERS && rng_chance(rng, 200))
		n = min(rng_between(rng, 2, 8), d->disk.blocks - block);
	sim_note(sim, "%llu blocks of node %u from block %llu on are %s (rot:%u)",
		 (unsigned long long)n, d->node->id, (unsigned long long)block, text[way],
		 sim->ticks);
	d->rot.overrule = 0;
	for (i = 0; i < n; i++)
		rot_block(d, block + i, way, rng);
}

/* Called while no write is in flight or begun. */
void rot_repair(struct sim_disk *d)
{
	const bool found = d->rot.found;

	d->rot.found = false;
	if (!found || !paxos_journal_repair(&d->journal, &d->rot.pass.damage))
		return;
	sim_note(d->sim, "node %u repairs its journal", d->node->id);
	if (!d->rot.struck)
		sim_fail(d->sim, "disk: node %u finds damage on a good disk", d->node->id);
}

/* Would "paxosctl journal check" refuse the journal? */
bool rot_tool_refuses(struct sim_disk *d)
{
	struct paxos_ring_reader reader = { .disk = &d->disk };
	union {
		struct paxos_journal_node node;
		uint8_t bytes[PAXOS_BATCH_NODE_MAX];
	} last;
	struct paxos_wire_vid *ids;
	struct paxos_ring ring;
	int err;

	d->rot.reads = 0;
	if (paxos_ring_open(&ring, &reader) || paxos_ring_check(&ring, &reader, last.bytes) < 0)
		return true;
	if (!reader.gaps.lost)
		return false;
	ids = calloc(be64toh(last.node.prefix) - be64toh(last.node.trim) + 1, sizeof(*ids));
	if (!ids)
		abort();
	err = paxos_ring_check_decided(&ring, &reader, &last.node, ids);
	free(ids);
	return err;
}

/* Called when the node has read its journal. */
void rot_start(struct sim_disk *d)
{
	struct sim_rot *rot = &d->rot;

	if (d->journal.damaged)
		sim_note(d->sim, "node %u has skipped damaged batches up to %llu", d->node->id,
			 (unsigned long long)d->journal.damaged);
	rot->struck |= d->harmed;
	rot->top = d->node->core.log.top;
	rot->written = d->journal.ring;
	rot->scrubs = false;
	rot->found = false;
	rot->passes = 0;
	rot->healed = false;
}

/* Are both superblocks intact, and all batches from the tail on? */
static bool is_whole(struct sim_disk *d)
{
	struct paxos_ring_reader reader = { .disk = &d->disk };
	struct paxos_ring ring;
	const uint8_t *batch;

	if (paxos_ring_open(&ring, &reader) || reader.supers < PAXOS_JOURNAL_SUPERS)
		return false;
	while (ring.head.number < d->rot.written.head.number)
		if (paxos_ring_read(&ring, &reader, &batch) <= 0)
			return false;
	return !reader.gaps.lost;
}

static void read_planned(struct sim *sim, struct sim_disk *d)
{
	struct sim_rot *rot = &d->rot;
	const uint8_t *bytes;
	const int err = d->disk.read(&d->disk, rot->pass.block, rot->pass.n, &bytes);

	rot->planned = false;
	if (paxos_scrub_check(&rot->pass, bytes, err) <= 0)
		return;
	rot->found = true;
	disk_write(sim, d->node);
}

/*
 * The journal is written between the plan of a read and the read itself. Most of a ring is free,
 * so read those blocks at once.
 */
static void scrub(struct sim *sim, struct sim_disk *d)
{
	struct sim_rot *rot = &d->rot;
	enum paxos_scrub_step step;

	do {
		if (rot->planned)
			read_planned(sim, d);
		step = rot->found ? PAXOS_SCRUB_WAIT : paxos_scrub_next(&rot->pass, &rot->written);
		rot->planned = step == PAXOS_SCRUB_READ;
	} while (rot->planned && (sim->calm || rot->pass.ring.head.number >= rot->pass.end));
	rot->scrubs = step != PAXOS_SCRUB_DONE;
}

static bool must_heal(const struct sim_node *node)
{
	const struct sim_disk *d = node->disk;

	return node->up && d && d->rot.struck && !d->rot.healed && !d->journal.failed;
}

static void scrub_tick(struct sim *sim, struct sim_disk *d, bool due)
{
	struct sim_rot *rot = &d->rot;

	if (!rot->scrubs && sim->calm && must_heal(d->node) && !d->journal.supers) {
		rot->healed = rot->passes && is_whole(d);
		due = !rot->healed && rot->passes < PASSES_MAX;
		rot->passes += due;
	}
	if (!rot->scrubs && due) {
		paxos_scrub_begin(&rot->pass, &rot->written);
		rot->scrubs = true;
		rot->planned = false;
	}
	if (rot->scrubs)
		scrub(sim, d);
}

static bool is_running(const struct sim *sim, const struct sim_node *node)
{
	return node->up && node->wake_at <= sim->now && !node->disk->journal.failed;
}

void rot_tick(struct sim *sim)
{
	struct sim_node *node;
	struct rng rng;
	bool due;

	if (!sim->plan.disk)
		return;
	if (fault_chance(sim, KNOB_rot, &rng)) {
		node = &sim->node[rng_below(&rng, sim->n_nodes)];
		if (is_running(sim, node))
			strike(sim, node->disk, &rng);
	}
	due = fault_chance(sim, KNOB_scrub, &rng);
	if (due)
		sim_note(sim, "the nodes scrub their journals (scrub:%u)", sim->ticks);
	for (node = sim->node; node < sim->node + sim->n_nodes; node++)
		if (is_running(sim, node))
			scrub_tick(sim, node->disk, due);
}

/* Get a node whose journal is not known to be whole again, or NULL. */
const struct sim_node *rot_unhealed(const struct sim *sim)
{
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++)
		if (must_heal(&sim->node[i]))
			return &sim->node[i];
	return NULL;
}
