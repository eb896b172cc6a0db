// SPDX-License-Identifier: GPL-2.0
/*
 * Compaction. In store_apply(), it only moves the mark and the quota's count, which makes records
 * dead. Two sweeps follow in steps, at the pace of each host. The first discards the dead records
 * that no hold needs. The second follows the oldest hold: it discards the rest, and drops all from
 * the index. The commits then delete the discarded records from the file, see dead.h.
 */
#include "store.h"

#define COMPACT_STEP	1000	/* most revisions by which the history exceeds its setting */
#define QUOTA_STEPS	64	/* a compaction for the quota frees about one such part */
#define HELD_MIN	(8 * QUOTA_MIN)

/* Handles one change of a sweep. Returns false if *@steps has not sufficed. */
typedef bool (*sweep_cb)(struct store *s, const struct change *c, uint32_t *steps);

static int64_t ended_before(const struct store *s, const struct change *c)
{
	return c == changes_end(s) ? s->ended : (int64_t)c->ended_before;
}

static int64_t ended_until(const struct store *s, int64_t revision)
{
	return ended_before(s, changes_from(s, revision + 1));
}

/* E7: keep the changes from @revision on, and the value that the key had at @revision. */
static uint32_t versions_dead(const struct key *k, int64_t revision)
{
	const uint32_t older = versions_until(k, revision - 1);

	return older - (older && key_at(k, revision) == &k->versions[older - 1]);
}

/* The same rule, for the value that @c has ended and for its own record if it is a deletion. */
static int64_t cost_dead(const struct store *s, const struct change *c, int64_t revision)
{
	const int64_t ended = ended_before(s, c + 1) - ended_before(s, c);

	if (c->version.revision < revision)
		return ended + (c->version.deleted ? version_cost(&c->version) : 0);
	return c->version.revision == revision && !c->ends_new_value ? ended : 0;
}

void compaction_bound_holds(struct store *s, int64_t bytes)
{
	const int64_t least = ended_until(s, s->state.compacted) - MAX(bytes, HELD_MIN);
	struct hold *h;

	while ((h = hold_oldest(s)) && ended_until(s, h->revision) < least)
		hold_drop(h);
}

void history_compact(struct store *s, int64_t revision)
{
	const struct change *c, *end = changes_from(s, revision + 1);

	for (c = changes_from(s, s->state.compacted); c < end; c++)
		s->bytes -= cost_dead(s, c, revision) - cost_dead(s, c, s->state.compacted);
	s->state.compacted = revision;
	disk_note_compaction(s->disk);
	/* E16: a reader may hold back as many old values as a deletion of all keys can make. */
	compaction_bound_holds(s, s->state.quota);
}

/* Find the lowest revision at which a compaction frees @bytes. */
static int64_t revision_that_frees(const struct store *s, int64_t bytes)
{
	const struct change *first = changes_from(s, s->state.compacted + 1), *c;

	for (c = first; c < changes_end(s); c++)
		if (ended_before(s, c + 1) - ended_before(s, first) >= bytes)
			return c->version.revision;
	return s->state.revision;
}

static void compact_unasked(struct store *s, int64_t revision, enum bound cause)
{
	history_compact(s, revision);
	if (s->hooks)
		s->hooks->bounded(s, cause);
}

void history_note_client(struct store *s)
{
	if (s->state.format >= FORMAT_CLIENT_COMPACTION)
		s->state.client_compaction = s->state.revision;
}

/*
 * A client that compacts by itself, as Kubernetes does, relies on the revisions since then. It
 * counts as gone once all changes up to its last Compact have had to give way.
 */
static bool is_left_to_client(const Kv__State *state)
{
	return state->client_compaction && state->client_compaction >= state->compacted;
}

bool history_give_way(struct store *s)
{
	const Kv__State *state = &s->state;

	if (!state->client_compaction || !state->history || state->importing ||
	    state->compacted == state->revision)
		return false;
	compact_unasked(s, revision_that_frees(s, state->quota / QUOTA_STEPS), BOUND_QUOTA);
	return true;
}

/* E16: some clients never compact. */
void history_bound(struct store *s)
{
	const Kv__State *state = &s->state;
	const int64_t old = s->bytes - s->live_bytes;
	const int64_t room = MAX(state->quota - (store_used(s) - old), 0);
	const int64_t oldest = state->revision - state->history;
	const bool client_compacts = is_left_to_client(state);
	/* A setting that the operator has chosen also holds beside such a client. */
	const bool counts_revisions = !client_compacts || state->history != HISTORY_DEFAULT;

	if (!state->history || state->compacted == state->revision)
		return;
	if (counts_revisions &&
	    oldest > MAX(state->compacted, 0) + MIN(state->history / 8, COMPACT_STEP))
		compact_unasked(s, oldest, BOUND_HISTORY);
	else if (!client_compacts && old > room / 2)
		compact_unasked(s, revision_that_frees(s, old - room / 2 + room / QUOTA_STEPS),
				BOUND_QUOTA);
}

static int64_t unheld(const struct store *s, int64_t revision)
{
	const struct hold *h = hold_oldest(s);

	return h ? MIN(h->revision, revision) : revision;
}

/* A value that no commit has need never be written. A deletion must outlast the earlier values. */
static void discard_oldest(struct store *s, struct key *k)
{
	const struct version *v = &k->versions[k->gone++];

	if (v->revision > s->sealed && !v->deleted)
		disk_delete(s->disk, version_label(v));
	else
		disk_discard(s->disk, version_place(v));
}

static bool sweep_file(struct store *s, const struct change *c, uint32_t *steps)
{
	struct key *k = c->key;
	const uint32_t unwanted = versions_dead(k, holds_need(s, k, s->in_file.goal));

	for (; k->gone < unwanted && *steps; --*steps)
		discard_oldest(s, k);
	return k->gone >= unwanted;
}

static bool sweep_index(struct store *s, const struct change *c, uint32_t *steps)
{
	struct key *k = c->key;
	const uint32_t dead = versions_dead(k, s->in_index.goal), n = MIN(dead, *steps);

	*steps -= n;
	while (k->gone < n)
		discard_oldest(s, k);
	if (n)
		key_forget(k, n);
	if (n < dead)
		return false;
	if (c->version.revision < s->in_index.goal && !--k->queued && !k->count)
		key_remove(s, k);
	return true;
}

/* A deletion at the goal stays, so the next pass sees the changes of that revision again. */
static void sweep_step(struct store *s, struct sweep *sweep, int64_t goal, sweep_cb handle,
		       uint32_t steps)
{
	const struct change *c, *end;

	if (sweep->done == sweep->goal)
		*sweep = (struct sweep){ goal, sweep->done, { sweep->done, 0 } };
	end = changes_from(s, sweep->goal + 1);
	for (c = change_at(s, sweep->next); c < end; c++) {
		if (!steps-- || ((c->ends_value || c->version.deleted) && !handle(s, c, &steps))) {
			sweep->next = version_place(&c->version);
			return;
		}
	}
	sweep->done = sweep->goal;
}

void compaction_list_held(const struct store *s, struct buffer *places)
{
	const int64_t revision = s->state.compacted;
	const struct change *c, *end = changes_from(s, revision + 1);

	for (c = changes_from(s, s->in_index.done); c < end; c++) {
		const struct key *k = c->key;
		const struct version *last = &k->versions[versions_until(k, revision) - 1];
		const uint32_t dead = versions_dead(k, revision);
		uint32_t i;

		/* Each key is listed once, at its last change. */
		if (place_compare(version_place(last), version_place(&c->version)))
			continue;
		for (i = k->gone; i < dead; i++) {
			const struct place at = version_place(&k->versions[i]);

			buffer_add(places, &at, sizeof(at));
		}
	}
}

bool compaction_is_due(const struct store *s)
{
	return s->in_file.done < s->state.compacted ||
	       s->in_index.done < unheld(s, s->in_file.done);
}

void compaction_step(struct store *s, uint32_t steps)
{
	const uint8_t *first;

	if (s->in_file.done < s->state.compacted)
		sweep_step(s, &s->in_file, s->state.compacted, sweep_file, steps);
	if (s->in_index.done >= unheld(s, s->in_file.done))
		return;
	sweep_step(s, &s->in_index, unheld(s, s->in_file.done), sweep_index, steps);
	first = (const uint8_t *)changes_from(s, s->in_index.done);
	buffer_consume(&s->changes, (size_t)(first - s->changes.data));
	buffer_shrink(&s->changes);
	buffer_reserve(&s->changes, 0);
}
