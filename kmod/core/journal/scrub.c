// SPDX-License-Identifier: GPL-2.0
/* This file chooses the blocks that a scrub reads, and judges them. P32b */

#include "scrub.h"

/* @written is the ring after the last write that has ended, so all its batches are durable. */
void paxos_scrub_begin(struct paxos_scrub_pass *pass, const struct paxos_ring *written)
{
	memset(pass, 0, sizeof(*pass));
	pass->ring = *written;
	pass->ring.head = written->tail;
	pass->end = written->head.number;
	pass->last = written->tail.place + written->blocks;
	pass->damage.generation = written->generation;
}

static enum paxos_scrub_step plan_read(struct paxos_scrub_pass *pass, u64 end)
{
	const u64 place = pass->ring.head.place;
	const u64 most = min_t(u64, paxos_ring_left(&pass->ring, place), PAXOS_JOURNAL_BATCH);

	if (place >= end)
		return PAXOS_SCRUB_DONE;
	pass->block = paxos_ring_block(&pass->ring, place);
	pass->n = (u32)min(most, end - place);
	return PAXOS_SCRUB_READ;
}

static bool awaits_repair(const struct paxos_damage *damage, const struct paxos_ring *written)
{
	return damage->batch >= written->tail.number ||
	       damage->unreadable_end > written->head.place ||
	       (damage->supers && damage->generation == written->generation);
}

/**
 * paxos_scrub_next - get the next step of a pass
 * @pass: the pass
 * @written: the ring after the last write that has ended
 *
 * Context: any; O(1).
 * Return: the step.
 */
enum paxos_scrub_step paxos_scrub_next(struct paxos_scrub_pass *pass,
				       const struct paxos_ring *written)
{
	struct paxos_ring *ring = &pass->ring;

	/* A ring that has grown counts its positions anew. */
	if (ring->blocks != written->blocks)
		paxos_scrub_begin(pass, written);
	if (pass->supers < PAXOS_JOURNAL_SUPERS) {
		pass->block = pass->supers;
		pass->n = 1;
		return PAXOS_SCRUB_READ;
	}
	if (awaits_repair(&pass->damage, written))
		return PAXOS_SCRUB_WAIT;
	if (ring->head.number < written->tail.number) {
		ring->tail = written->tail;
		ring->head = written->tail;
	}
	if (ring->head.number < pass->end)
		return plan_read(pass, written->head.place);
	/* The blocks that were written during the pass are not free. The next pass checks them. */
	ring->head.place = max(ring->head.place, written->head.place);
	pass->near = written->head.place + PAXOS_END_BLOCKS;
	return plan_read(pass, pass->last);
}

/* P32: a start cannot tell whether an unreadable block just after the head has a batch. */
static bool check_free(struct paxos_scrub_pass *pass, int err)
{
	const bool prevents_start = err && pass->ring.head.place < pass->near;

	pass->unreadable += !!err;
	pass->ring.head.place += pass->n;
	if (prevents_start)
		pass->damage.unreadable_end = pass->ring.head.place;
	return prevents_start;
}

/**
 * paxos_scrub_check - judge the blocks that paxos_scrub_next() has asked for
 * @pass: the pass
 * @bytes: the blocks
 * @err: 0, or the errno of the read
 *
 * Context: any; O(bytes).
 * Return: 1 if &paxos_scrub_pass.damage has a new finding, 0 if not, or @err if that error says
 * nothing about the blocks.
 */
int paxos_scrub_check(struct paxos_scrub_pass *pass, const u8 *bytes, int err)
{
	struct paxos_ring *ring = &pass->ring;

	if (err && !paxos_ring_is_bad_block(err))
		return err;
	if (pass->supers < PAXOS_JOURNAL_SUPERS) {
		if (err || !paxos_ring_verify_super(ring, pass->supers, bytes))
			pass->damage.supers |= 1U << pass->supers;
		return ++pass->supers == PAXOS_JOURNAL_SUPERS && pass->damage.supers;
	}
	if (paxos_scrub_reads_free(pass))
		return check_free(pass, err);
	if (!err && paxos_ring_verify(ring, bytes, pass->n))
		return 0;
	pass->damage.batch = ring->head.number;
	return 1;
}

/* Get the number of blocks of the ring that the pass has not reached yet. */
u64 paxos_scrub_left(const struct paxos_scrub_pass *pass)
{
	return pass->last - min(pass->last, pass->ring.head.place);
}
