// SPDX-License-Identifier: GPL-2.0
/*
 * The formats have room for four jumps, and a restore adds one. This file takes jumps out of a
 * backup in memory. The running hash stays, because it does not cover the numbers that programs
 * see. Each host of a restore must get the same result, so nothing but the backup may count.
 *
 * A "run" is the instances from one jump up to the next.
 */
#include <endian.h>
#include <inttypes.h>
#include <string.h>

#include "file.h"
#include "types/digest.h"

/* Like &struct paxos_wire_jump, in the host's order. */
struct jumps {
	unsigned int count;
	struct {
		uint64_t last;
		uint64_t next;
	} at[PAXOS_WIRE_JUMPS];
};

static size_t jump_offset(const struct paxos_base *base, unsigned int i)
{
	return base->voters * sizeof(struct paxos_wire_voter) + i * sizeof(struct paxos_wire_jump);
}

/* Returns false unless the base has all jumps. The kernel refuses an invalid base. */
static bool jumps_read_all(struct jumps *j, const struct paxos_base *base)
{
	struct paxos_wire_jump w;

	if (base->jumps != PAXOS_WIRE_JUMPS || base->voters > PAXOS_VOTERS_MAX)
		return false;
	for (j->count = 0; j->count < base->jumps; j->count++) {
		memcpy(&w, base->first + jump_offset(base, j->count), sizeof(w));
		j->at[j->count].last = be64toh(w.last);
		j->at[j->count].next = be64toh(w.next);
	}
	return true;
}

/* The kernel computes the identity. The old changes of the voters would not fit the new count. */
static void jumps_write(const struct jumps *j, struct paxos_base *base, bool fast)
{
	unsigned int i;

	for (i = 0; i < j->count; i++) {
		const struct paxos_wire_jump w = { htobe64(j->at[i].last), htobe64(j->at[i].next) };

		memcpy(base->first + jump_offset(base, i), &w, sizeof(w));
	}
	base->jumps = (uint8_t)j->count;
	base->options.flags = fast ? PAXOS_WIRE_OPTIONS_FAST : 0;
	memset(base->identity, 0, sizeof(base->identity));
	memset(base->change, 0, sizeof(base->change));
}

/* Get the origin and the recoveries of the log that has @base, as its channels tell them. */
struct paxos_channel_journal backup_log_of(const struct paxos_base *base)
{
	struct paxos_channel_journal log = { .origin = paxos_digest_mask(base->origin, 1) };
	struct paxos_wire_jump w;
	uint64_t skipped = 0;

	if (base->jumps > PAXOS_WIRE_JUMPS || base->voters > PAXOS_VOTERS_MAX)
		return log;
	for (unsigned int i = 0; i < base->jumps; i++) {
		memcpy(&w, base->first + jump_offset(base, i), sizeof(w));
		log.kept[i] = be64toh(w.last) + skipped;
		log.recovery[i] = be64toh(w.next);
		skipped += log.recovery[i] - log.kept[i] - 1;
	}
	return log;
}

static uint64_t run_length(const struct jumps *j, unsigned int i)
{
	return j->at[i + 1].last - j->at[i].last;
}

static void jumps_remove(struct jumps *j, unsigned int i)
{
	for (j->count--; i < j->count; i++)
		j->at[i] = j->at[i + 1];
}

/* Remove the jumps whose runs are empty or lie below @start. Returns true if there were any. */
static bool fold_unused(struct jumps *j, uint64_t start)
{
	unsigned int i = j->count - 1;

	while (i--)
		if (!run_length(j, i) || j->at[i + 1].next <= start)
			jumps_remove(j, i);
	return j->count < PAXOS_WIRE_JUMPS;
}

/*
 * Move the shortest run up to the next one. Numbers must not fall, because a value whose sequence
 * is above its instance is skipped (P28). The snapshot names instances, so its runs stay.
 */
static void fold_renumber(struct backup *b, struct jumps *j)
{
	unsigned int i, best = b->snapshot.instance >= j->at[0].next;
	struct backup_fold *f = &b->fold;

	for (i = best + 1; i + 1 < j->count; i++)
		if (run_length(j, i) < run_length(j, best))
			best = i;
	f->loses = b->snapshot.has_state || b->flags & BACKUP_APPLICATION;
	f->first = j->at[best].next;
	f->count = run_length(j, best);
	f->to = j->at[best + 1].next - f->count;
	j->at[best].next = f->to;
	jumps_remove(j, best + 1);
}

struct coverage {
	const struct snapshot *snapshot;
	struct label label;
};

static int coverage_cb(const struct paxosnl_entry *entry, void *data)
{
	const struct coverage *c = data;
	const size_t length = strlen(c->label.topic);
	const uint8_t *bytes = entry->value;

	if (entry->instance > c->snapshot->instance || entry_is_of_bench(entry) ||
	    (entry->kind != PAXOS_KIND_VALUE && entry->kind != PAXOS_KIND_TOPIC))
		return 0;
	if (!c->snapshot->has_state || !strcmp(c->label.topic, "*"))
		return !c->snapshot->has_state;
	if (entry->kind == PAXOS_KIND_VALUE)
		return !!length;
	return entry->length <= length || *bytes != length ||
	       memcmp(bytes + 1, c->label.topic, length);
}

/* Has the snapshot's application skipped any value of the backup? An error counts as such. */
static bool trim_loses_values(struct backup *b)
{
	struct coverage c = { .snapshot = &b->snapshot };

	return snapshot_read_label(&b->snapshot, &c.label) < 0 || backup_each(b, coverage_cb, &c);
}

/* Returns the instance that a snapshot must reach so that no entry is renumbered, or 0 for any. */
uint64_t backup_fold_needs(const struct paxos_base *end)
{
	struct jumps j;

	return jumps_read_all(&j, end) && !fold_unused(&j, 0) ? j.at[1].next : 0;
}

/* Make room for the jump of a restore, if there is none. */
void backup_fold(struct backup *b)
{
	struct paxos_base *start = &b->trailer.start_base, from = *start;
	struct jumps j;

	if (!jumps_read_all(&j, b->end.base))
		return;
	b->fold.done = true;
	b->fold.before = backup_log_of(b->end.base);
	/* The whole log gives the same sessions. */
	if (!b->start.instance && !b->snapshot.has_state) {
		snapshot_close(&b->snapshot);
		snapshot_close(&b->sessions);
	}
	if (!fold_unused(&j, b->start.instance)) {
		b->fold.trims = fold_unused(&j, b->snapshot.instance);
		if (!b->fold.trims)
			fold_renumber(b, &j);
	}
	if (b->fold.trims) {
		b->fold.loses = trim_loses_values(b);
		from = *b->snapshot.base;
		b->start.instance = b->snapshot.instance;
		b->start.base = start;
		snapshot_close(&b->sessions);
	}
	jumps_write(&j, &b->trailer.base, b->group.spec.group.fast);
	b->fold.after = backup_log_of(b->end.base);
	*start = b->trailer.base;
	start->instance = from.instance;
	start->hash = from.hash;
	start->horizon = from.horizon;
	b->end.instance = backup_fold_number(b, b->end.instance);
}

/* Returns the number that an instance of the file has in the restored log. */
uint64_t backup_fold_number(const struct backup *b, uint64_t instance)
{
	const uint64_t offset = instance - b->fold.first;

	return offset < b->fold.count ? b->fold.to + offset : instance;
}

/* Likewise below the entries. A trimmed run that has lost its jump follows the previous run. */
uint64_t backup_fold_kept(const struct backup *b, uint64_t instance)
{
	const struct paxos_channel_journal *old = &b->fold.before, *new = &b->fold.after;

	if (!b->fold.done)
		return instance;
	instance = lineage_kept(old, instance);
	for (int i = PAXOS_CHANNEL_RECOVERIES; i--;)
		if (old->recovery[i] && instance >= old->recovery[i])
			instance -= old->recovery[i] - old->kept[i] - 1;
	for (int i = 0; i < PAXOS_CHANNEL_RECOVERIES; i++)
		if (new->recovery[i] && instance > new->kept[i])
			instance += new->recovery[i] - new->kept[i] - 1;
	return instance;
}

/* Name the trimmed runs that have lost their jumps, if the backup has their kept values. */
static void fold_warn_kept(const struct backup *b)
{
	const struct paxos_channel_journal *old = &b->fold.before;

	for (int i = 0; b->kept.values && i + 1 < PAXOS_CHANNEL_RECOVERIES; i++) {
		const uint64_t first = old->recovery[i], to = backup_fold_kept(b, first);
		const uint64_t last = min(old->kept[i + 1], b->kept.trimmed);

		if (to < first && first <= last)
			fail("warning: the group has had all %d recoveries, so a restore gives the kept values of instances %"
			     PRIu64 " to %" PRIu64 " new numbers from %" PRIu64
			     " on: a reader that has stopped among them must begin again",
			     PAXOS_WIRE_JUMPS, first, last, to);
	}
}

void backup_fold_warn(const struct backup *b)
{
	const struct backup_fold *f = &b->fold;

	fold_warn_kept(b);
	if (f->trims)
		fail("warning: the group has had all %d recoveries, so a restore trims its log up to the snapshot of instance %"
		     PRIu64 "%s", PAXOS_WIRE_JUMPS, b->start.instance,
		     f->loses ? ", which lacks some of these values" : "");
	if (!f->count)
		return;
	fail("warning: the group has had all %d recoveries, so a restore gives the instances %"
	     PRIu64 " to %" PRIu64 " the new numbers %" PRIu64 " to %" PRIu64, PAXOS_WIRE_JUMPS,
	     f->first, f->first + f->count - 1, f->to, f->to + f->count - 1);
	if (f->loses)
		fail("warning: an application that uses these numbers, as paxos-kv does, may reach another state: move its files away on each host before it starts, and check its data");
}
