// SPDX-License-Identifier: GPL-2.0
/*
 * Walks over all records of one moment. A start, a save and a scrub use the same walk, so each
 * makes all checks of the records: their checksums, their order, their sum, and that a search finds
 * them (E19).
 */
#include <stdlib.h>
#include <unistd.h>

#include "file.h"
#include "guard.h"

/* The part of a walk that reads the file. */
struct reader {
	const struct frozen *of;
	MDB_cursor *cursor;
	bool has_begun;
	bool has_record;	/* false = it has passed the last one */
	bool is_verifying;	/* the record is found, and is not known to be intact yet */
	struct label at;
	struct bytes record;
	uint64_t sum;		/* of that record */
	uint64_t total;		/* of all so far */
	uintptr_t leaf;		/* the page that has @at */
	uintptr_t page_size;
	struct ahead ahead;
};

static void require_found(const struct reader *r, struct label at, const void *data)
{
	const struct disk *d = r->of->disk;
	MDB_val key = { at.length, at.bytes }, value;

	if (!found(d, mdb_get(r->of->txn, d->dbi, &key, &value)) || value.mv_data != data)
		file_give_up(d, OUT_OF_PLACE);
}

/*
 * A cursor reads no keys of branch pages, but a search does. The keys that a search leads to one
 * leaf form an interval, so it suffices to look for the first and the last of each leaf.
 */
static void read_next(void *reader)
{
	struct reader *r = reader;
	const struct disk *d = r->of->disk;
	const MDB_cursor_op op = r->has_begun ? MDB_NEXT : MDB_SET_RANGE;
	MDB_val key = { r->at.length, r->at.bytes }, value;
	struct label next;
	uintptr_t leaf;

	r->has_record = found(d, mdb_cursor_get(r->cursor, &key, &value, op));
	leaf = r->has_record ? (uintptr_t)key.mv_data & -r->page_size : 0;
	if (r->has_begun && leaf != r->leaf)
		require_found(r, r->at, r->record.data);
	if (!r->has_record)
		return;
	next = key_label(d, &key);
	if (r->has_begun && label_compare(&next, &r->at) <= 0)
		file_give_up(d, OUT_OF_PLACE);
	if (leaf != r->leaf)
		require_found(r, next, value.mv_data);
	r->has_begun = true;
	r->leaf = leaf;
	r->at = next;
	ahead_after(&r->ahead, extent_of(&value));
	r->is_verifying = true;
	r->record = verified(d, &r->at, &value);
	r->is_verifying = false;
	r->sum = stored_sum(d, &value);
	r->total += r->sum;
}

static bool note_damage(struct frozen *f, const char *why, const struct label *at)
{
	f->damage = why;
	if (why)
		file_note_damage(f->disk, why, at);
	return why;
}

/* These return false at damage. The callbacks of a walk run outside the guard. */
static bool advance(struct frozen *f, struct reader *r)
{
	const char *why = guard_run(read_next, r);

	return !note_damage(f, why, r->is_verifying ? &r->at : NULL);
}

static bool merge(struct frozen *f, struct reader *r, disk_cb cb, void *data)
{
	const struct edit *e = layers_find(&f->edits, &r->at) ? : layers_above(&f->edits, &r->at);
	bool more = advance(f, r);

	while (more && (r->has_record || e)) {
		const int order = !e ? -1 : !r->has_record ? 1 : label_compare(&r->at, &e->label);
		const bool is_dead = places_reach(&f->dead, order < 0 ? &r->at : &e->label);

		if (order < 0 && !is_dead) {
			f->digest += r->sum;
			more = cb(&r->at, r->record, data);
		} else if (order >= 0 && !is_dead && e->record.data) {
			f->digest += f->wants_digest ? checksum(&e->label, e->record) : 0;
			more = cb(&e->label, e->record, data);
		}
		if (order >= 0)
			e = layers_next(&f->edits, e);
		if (order <= 0)
			more = more && advance(f, r);
	}
	return more;
}

bool frozen_walk(struct frozen *f, struct label from, disk_cb cb, void *data)
{
	struct reader r = { f, .at = from };
	const struct label first = label_of(LABEL_ALARM, 0, 0);
	bool is_complete;

	/* The map of a file from another host is aligned only to the pages of this one. */
	r.page_size = MIN(env_page_size(mdb_txn_env(f->txn)), (size_t)getpagesize());
	guard_unblock();
	places_sort(&f->dead);
	must(f->disk, mdb_cursor_open(f->txn, f->disk->dbi, &r.cursor));
	is_complete = merge(f, &r, cb, data);
	ahead_reset(&r.ahead);
	mdb_cursor_close(r.cursor);
	if (is_complete && !label_compare(&from, &first) && r.total != f->total)
		return !note_damage(f, OUT_OF_PLACE, NULL);
	return is_complete;
}

static uint64_t total_in(struct disk *d, MDB_txn *txn)
{
	if (mdb_txn_id(txn) == d->settled_id)
		return d->settled_total;
	return __atomic_load_n(&d->next_total, __ATOMIC_ACQUIRE);
}

bool disk_walk(struct disk *d, struct label from, disk_cb cb, void *data)
{
	struct frozen f = { d, d->txn, d->edits, .total = total_in(d, d->txn) };
	bool complete;

	buffer_set(&f.dead, buffer_bytes(&d->dead.queue));
	complete = frozen_walk(&f, from, cb, data);
	buffer_free(&f.dead);
	return complete;
}

/* The transaction may have a commit that has not settled. Its edits then hide equal records. */
struct frozen *disk_freeze(struct disk *d, struct buffer dead)
{
	struct frozen *f;
	MDB_envinfo info;
	MDB_txn *txn;
	const int rc = mdb_txn_begin(d->env, NULL, MDB_RDONLY, &txn);

	if (rc == MDB_PANIC) {
		buffer_free(&dead);
		return NULL;
	}
	must(d, rc);
	must(d, mdb_env_info(d->env, &info));
	f = allocate(sizeof(*f));
	f->txn = txn;
	f->total = total_in(d, txn);
	f->pages = info.me_last_txnid == mdb_txn_id(txn) ? info.me_last_pgno + 1 : 0;
	f->disk = d;
	f->dead = dead;
	buffer_add(&f->dead, d->dead.queue.data, d->dead.queue.length);
	f->edits = layers_share(&d->edits);
	env_get(d->env);
	return f;
}

void frozen_free(struct frozen *f)
{
	MDB_env *env = mdb_txn_env(f->txn);

	buffer_free(&f->dead);
	layers_drop(&f->edits, f->edits.count);
	mdb_txn_abort(f->txn);
	env_put(env);
	free(f);
}

bool disk_is_frozen(const struct disk *d)
{
	return env_is_shared(d->env) || (d->broken && env_is_shared(d->broken));
}

static bool save_record(const struct label *label, struct bytes record, void *file)
{
	uint8_t length[4];

	number_put(length, record.length, sizeof(length));
	fwrite(label->bytes, 1, label->length, file);
	fwrite(length, 1, sizeof(length), file);
	fwrite(record.data, 1, record.length, file);
	return !ferror(file);
}

int disk_save(struct frozen *f, FILE *file)
{
	const bool saved = fwrite(SNAPSHOT_MAGIC, MAGIC_SIZE, 1, file) &&
			   frozen_walk(f, label_of(LABEL_ALARM, 0, 0), save_record, file) &&
			   fputc(0, file) != EOF && !fflush(file);

	frozen_free(f);
	return saved ? 0 : -1;
}
