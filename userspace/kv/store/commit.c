// SPDX-License-Identifier: GPL-2.0
/* The commits of a disk: sealing its edits, writing them, and deleting dead records. */
#include <errno.h>
#include <unistd.h>

#include "file.h"
#include "lack.h"

#define PURGE_STEP	(4 * MIB)	/* of pages from which a commit deletes dead records */
#define PURGE_MIN	(32 * KIB)
#define PURGE_MAX	(16 * MIB)	/* of pages that ATTEMPT_WHOLE may copy */
#define STOP_GAP	(16 * KIB)	/* of edits before a stop, for each earlier stop */

struct writing write_begin(struct disk *d)
{
	struct writing w = { d, .size = disk_size(d), .total = d->total };
	MDB_val value;

	must(d, mdb_txn_begin(d->env, NULL, 0, &w.txn));
	w.base = mdb_txn_id(w.txn) - 1;
	must(d, mdb_cursor_open(w.txn, d->dbi, &w.cursor));
	file_move(d, w.cursor, MDB_LAST, &w.last, &value);
	lack_begin();
	return w;
}

/* Any change may write, because LMDB spills the pages of a large transaction. */
static bool had_room(struct writing *w, int rc)
{
	w->lack = rc ? lack_of(rc) : 0;
	if (!w->lack)
		must(w->disk, rc);
	return !rc;
}

/*
 * With copy-on-write, even the root needs room. The next commit overwrites the pages of this one,
 * so neither the page cache nor the disk may have the root that has failed.
 */
static void confirm_old_root(const struct writing *w, int fd)
{
	MDB_envinfo info;

	if (fdatasync(fd))
		must(w->disk, errno);
	must(w->disk, mdb_env_info(w->disk->env, &info));
	if (info.me_last_txnid != w->base)
		must(w->disk, w->lack);
}

/* Commits, or gives back the room that the transaction has taken. */
bool write_end(struct writing *w)
{
	struct disk *d = w->disk;
	int fd;

	__atomic_store_n(&d->next_total, w->total, __ATOMIC_RELEASE);
	if (w->lack)
		mdb_txn_abort(w->txn);
	else if (had_room(w, mdb_txn_commit(w->txn)))
		d->total = w->total;
	w->txn = NULL;
	if (!w->lack)
		return true;
	must(d, mdb_env_get_fd(d->env, &fd));
	if (env_is_broken(d->env))
		confirm_old_root(w, fd);
	if (w->size && disk_size(d) > w->size && ftruncate(fd, (off_t)w->size) && !is_lack(errno))
		must(d, errno);
	return false;
}

/* Returns the checksum. */
static uint64_t write_record(struct writing *w, struct label at, struct bytes record,
			     unsigned int flags)
{
	MDB_val key = { at.length, at.bytes }, value = { record.length + SUM_SIZE };
	const uint64_t sum = checksum(&at, record);

	if (!w->lack && !(flags & MDB_APPEND))
		had_room(w, env_prepare_put(w->txn, w->disk->dbi, &key, value.mv_size));
	if (w->lack || !had_room(w, mdb_cursor_put(w->cursor, &key, &value, flags | MDB_RESERVE)))
		return 0;
	memcpy(value.mv_data, record.data, record.length);
	number_put((uint8_t *)value.mv_data + record.length, sum, SUM_SIZE);
	return sum;
}

/* The labels must rise. A record without data is deleted. */
void write_edit(struct writing *w, struct label at, struct bytes record)
{
	const bool appends = label_compare(&at, &w->last) > 0;
	struct disk *d = w->disk;
	MDB_val old;

	if (w->lack)
		return;
	if (!appends && file_seek(d, w->cursor, at, &old)) {
		w->total -= stored_sum(d, &old);
		if (!record.data)
			had_room(w, mdb_cursor_del(w->cursor, 0));
	}
	if (record.data)
		w->total += write_record(w, at, record, appends ? MDB_APPEND : 0);
}

static void write_position(struct writing *w, struct position at)
{
	uint8_t record[POSITION_SIZE];

	number_put(record, w->disk->goal.version | (w->disk->leaves_dead ? MARK_DEAD : 0), 4);
	number_put(record + 4, at.instance, 8);
	number_put(record + 12, at.hash, 8);
	number_put(record + POSITION_TOTAL, w->total, 8);
	write_record(w, position_label, (struct bytes){ record, POSITION_SIZE }, 0);
	number_put(record, at.instance, 8);
	number_put(record + 8, at.lineage, 8);
	write_record(w, lineage_label, (struct bytes){ record, LINEAGE_SIZE }, 0);
}

static struct stop stop_here(struct disk *d, struct position at, uint32_t version, bool holds_dead)
{
	d->edits.is_open = false;
	return (struct stop){
		at, version, holds_dead, d->edits.count, d->dead.queue.length, d->plan.compactions,
	};
}

static void aim_at(struct disk *d, struct stop goal)
{
	d->goal = goal;
	layers_keep(&d->sealed, goal.layers);
	dead_seal(&d->dead, goal.dead);
	d->leaves_dead = goal.holds_dead || d->dead.taken < goal.dead;
}

void disk_seal(struct disk *d, struct position at, uint32_t version, bool holds_dead)
{
	if (d->broken && !env_is_shared(d->broken)) {
		env_put(d->broken);
		d->broken = NULL;
	}
	layers_drop(&d->sealed, d->sealed.count);
	d->sealed = layers_share(&d->edits);
	d->is_narrowed = false;
	plan_note_dead(&d->plan, d->dead.queue.length);
	if (d->plan.attempt == ATTEMPT_WHOLE)
		d->dead.taken = 0;
	aim_at(d, stop_here(d, at, version, holds_dead));
}

/*
 * Each stop begins a layer, which reads must search. So the last stop moves here if few edits then
 * lead to it. The growing gap allows about 128 stops in 64 MiB.
 */
void disk_add_stop(struct disk *d, struct position at, uint32_t version, bool holds_dead)
{
	const size_t first = plan_last(&d->plan, 1)->layers;
	struct stop stop;

	if (layers_size_from(&d->edits, first) < plan_count(&d->plan) * STOP_GAP) {
		d->plan.stops.length -= sizeof(stop);
		layers_join(&d->edits, first);
	}
	stop = stop_here(d, at, version, holds_dead);
	buffer_add(&d->plan.stops, &stop, sizeof(stop));
}

struct position disk_narrow(struct disk *d)
{
	const bool is_tight = layers_size(&d->sealed) > disk_room(d) / 2;
	const struct stop *stop = plan_choose(&d->plan, is_tight, !disk_is_frozen(d));

	d->is_narrowed = stop;
	if (stop)
		aim_at(d, *stop);
	return d->goal.at;
}

bool disk_is_midway(const struct disk *d)
{
	return d->plan.attempt != ATTEMPT_USUAL || (d->is_narrowed && !d->write_lack);
}

int disk_lack(const struct disk *d)
{
	return d->plan.lack;
}

/*
 * LMDB copies each page from which a commit deletes, and maybe its neighbour, and can reuse the
 * originals only two commits later. A step grows with the edits, so that writers cannot outrun it.
 */
static uint64_t purge_budget(const struct writing *w)
{
	const struct disk *d = w->disk;
	const uint64_t step = (disk_is_frozen(d) ? 0 : PURGE_STEP) + 2 * layers_size(&d->sealed);
	const uint64_t room = env_room(w->txn, d->dbi);

	if (d->plan.attempt != ATTEMPT_USUAL)
		return d->plan.attempt == ATTEMPT_EMPTY ? 0 : PURGE_MIN;
	return MAX(MIN(step, room / 8), PURGE_MIN);
}

/* Must precede the first change, while the address of each label shows its page in the map. */
static size_t count_purgeable(const struct writing *w, const struct place *dead, size_t count)
{
	const uint64_t budget = purge_budget(w);
	const size_t page = disk_page_size(w->disk);
	uintptr_t last = 0;
	uint64_t cost = 0;
	size_t n;

	if (count <= budget / page)
		return count;
	for (n = 0; n < count && cost < budget; n++) {
		struct label at = place_label(dead[n]);
		MDB_val key = { at.length, at.bytes }, value;

		if (!found(w->disk, mdb_cursor_get(w->cursor, &key, &value, MDB_SET_KEY)))
			continue;
		/* The pages of a long value are not copied, but are listed as free. */
		cost += ((uintptr_t)key.mv_data / page == last ? 0 : page) + value.mv_size / 64;
		last = (uintptr_t)key.mv_data / page;
	}
	return n;
}

/*
 * A transaction reuses the copy of a page that it has emptied. So deleting a run of records takes
 * room and memory only for the pages at its ends. Must precede the first change, too.
 */
static bool can_purge_all(const struct writing *w, const struct place *dead, size_t count)
{
	const uint64_t budget = MIN(env_room(w->txn, w->disk->dbi), PURGE_MAX);
	const size_t page = disk_page_size(w->disk);
	struct label next = { .length = 0 };
	uintptr_t last = 0;
	uint64_t cost = 0;
	size_t n;

	for (n = 0; n < count && cost <= budget; n++) {
		struct label at = place_label(dead[n]);
		MDB_val key = { at.length, at.bytes }, value;

		if (!found(w->disk, mdb_cursor_get(w->cursor, &key, &value, MDB_SET_KEY)))
			continue;
		if (label_compare(&at, &next) && (uintptr_t)key.mv_data / page != last) {
			cost += page;
			last = (uintptr_t)key.mv_data / page;
		}
		file_move(w->disk, w->cursor, MDB_NEXT, &next, &value);
	}
	return cost <= budget;
}

/* Deletes @count dead records, and writes the sealed edits that are not among them. */
static void write_changes(struct writing *w, const struct place *dead, size_t count)
{
	const struct layers *edits = &w->disk->sealed;
	const struct edit *e = layers_above(edits, &position_label);
	size_t i;

	for (i = 0; i < count; i++) {
		const struct label at = place_label(dead[i]);

		for (; e && label_compare(&e->label, &at) <= 0; e = layers_next(edits, e))
			if (label_compare(&e->label, &at))
				write_edit(w, e->label, e->record);
		write_edit(w, at, (struct bytes){ NULL });
	}
	for (; e; e = layers_next(edits, e))
		write_edit(w, e->label, e->record);
}

[[nodiscard]] static bool write_sealed(struct disk *d)
{
	const struct place *dead = dead_sorted(&d->dead);
	const size_t count = places_count(&d->dead.pass);
	struct writing w = write_begin(d);
	size_t step = count;

	if (count && !(d->plan.attempt == ATTEMPT_WHOLE && can_purge_all(&w, dead, count)))
		step = count_purgeable(&w, dead, count);
	d->leaves_dead |= step < count;
	write_changes(&w, dead, step);
	write_position(&w, d->goal.at);
	d->dead.step = write_end(&w) ? step : 0;
	d->write_lack = w.lack;
	return !w.lack;
}

/* The table of readers lacks those of a broken environment, so no commit may run beside them. */
bool disk_write(struct disk *d)
{
	return !d->broken && write_sealed(d);
}

void disk_pack(struct disk *d, struct pack *p)
{
	pack_step(p, d->env, &d->sealed, &d->dead);
}

/* Returns the earlier environment. */
static MDB_env *change_env(struct disk *d, MDB_env *env)
{
	MDB_env *earlier = d->env;

	mdb_cursor_close(d->cursor);
	mdb_txn_abort(d->txn);
	d->env = env;
	file_begin_reading(d);
	return earlier;
}

void disk_swap(struct disk *d, struct pack *p)
{
	p->env = change_env(d, p->env);
}

static void settle_unwritten(struct disk *d)
{
	MDB_env *env = NULL;

	plan_fail(&d->plan, d->write_lack);
	if (!env_is_broken(d->env))
		return;
	must(d, env_open_again(&env, d->env));
	d->broken = change_env(d, env);
}

static void settle_written(struct disk *d)
{
	file_renew_reading(d);
	d->settled_id = mdb_txn_id(d->txn);
	d->settled_total = d->total;
	plan_settle(&d->plan, d->goal, dead_settle(&d->dead));
	if (!d->is_narrowed)
		d->plan.lack = 0;
	d->is_marked = d->leaves_dead;
	layers_drop(&d->edits, d->sealed.count);
}

void disk_settle(struct disk *d)
{
	if (d->write_lack)
		settle_unwritten(d);
	else
		settle_written(d);
	layers_drop(&d->sealed, d->sealed.count);
	/* Each seal has begun a layer, and a disk may be full for days. */
	layers_join(&d->edits, plan_last(&d->plan, 0)->layers);
}
