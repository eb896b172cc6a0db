// SPDX-License-Identifier: GPL-2.0
/*
 * Records in LMDB, below the edits since its last commit. Each record ends with a checksum. The
 * record of the position has the sum of the state's, which shows a page that is lost or stale.
 */
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "file.h"
#include "guard.h"
#include "lack.h"

#define FILE_VERSION	3	/* the highest; a file has the format of its state */
#define LINEAGE_SIZE	16
#define LOAD_STEP	(8 * MIB)	/* LMDB keeps the memory of its largest transaction */
#define PURGE_STEP	(4 * MIB)	/* of pages from which a commit deletes dead records */
#define PURGE_MIN	(32 * KIB)
#define PURGE_MAX	(16 * MIB)	/* of pages that ATTEMPT_WHOLE may copy */
#define STOP_GAP	(16 * KIB)	/* of edits before a stop, for each earlier stop */
/* In the version of a file. Releases before 0.5 would count dead records, and refuse this bit. */
#define MARK_DEAD	0x80000000U
#define BULK_BYTES	(8 * MIB)	/* a bulk reader needs so much, or this part of the file */
#define BULK_SHARE	32
#define BURST_MIN	MIB

/* A write transaction, which stays in the thread that has begun it. */
struct writing {
	struct disk *disk;
	MDB_txn *txn;
	MDB_cursor *cursor;
	struct label last;	/* the highest label at its beginning */
	size_t size;		/* of the file then */
	size_t base;		/* number of the last commit then */
	uint64_t total;		/* becomes &disk.total */
	int lack;		/* 0 = each write has had room */
};

static pthread_mutex_t damage_mutex = PTHREAD_MUTEX_INITIALIZER;

struct label label_of(enum label_kind kind, uint64_t major, uint32_t minor)
{
	struct label label = { { (uint8_t)kind }, 13 };

	number_put(label.bytes + 1, major, 8);
	number_put(label.bytes + 9, minor, 4);
	return label;
}

uint64_t label_major(const struct label *label)
{
	return number_get(label->bytes + 1, 8);
}

uint32_t label_minor(const struct label *label)
{
	return (uint32_t)number_get(label->bytes + 9, 4);
}

void file_give_up(const struct disk *d, const char *why)
{
	guard_escape(why);
	die(d->checking ? CHECK_DAMAGED : EXIT_FAILED, "%s is damaged: %s%s", d->path, why,
	    d->checking ? "" : "; the next start rebuilds it");
}

/* LMDB's own codes are negative, and say that the file is not as it was written. */
void file_fail(const struct disk *d, int rc)
{
	if ((rc < 0 && rc != MDB_MAP_FULL && rc != MDB_TXN_FULL) ||
	    (d->checking && (rc == EINVAL || rc == EIO)))
		file_give_up(d, mdb_strerror(rc));
	die(EXIT_FAILED, "cannot use %s: %s", d->path, mdb_strerror(rc));
}

void file_note_damage(struct disk *d, const char *why, const struct label *at)
{
	pthread_mutex_lock(&damage_mutex);
	if (!d->damage.why)
		say("%s is damaged: %s", d->path, why);
	if (at && at->bytes[0] == LABEL_CHANGE)
		d->damage.at = (struct place){ (int64_t)label_major(at), label_minor(at) };
	d->damage.count++;
	__atomic_store_n(&d->damage.why, why, __ATOMIC_RELAXED);
	pthread_mutex_unlock(&damage_mutex);
}

bool disk_is_damaged(const struct disk *d)
{
	return __atomic_load_n(&d->damage.why, __ATOMIC_RELAXED);
}

struct damage disk_damage(const struct disk *d)
{
	struct damage damage;

	pthread_mutex_lock(&damage_mutex);
	damage = d->damage;
	pthread_mutex_unlock(&damage_mutex);
	return damage;
}

void disk_forget_damage(struct disk *d, uint64_t count)
{
	pthread_mutex_lock(&damage_mutex);
	if (d->damage.count == count) {
		d->damage.at = (struct place){ 0 };
		__atomic_store_n(&d->damage.why, NULL, __ATOMIC_RELAXED);
	}
	pthread_mutex_unlock(&damage_mutex);
}

static bool seek(const struct disk *d, MDB_cursor *cursor, struct label label, MDB_val *value)
{
	MDB_val key = { label.length, label.bytes };

	return found(d, mdb_cursor_get(cursor, &key, value, MDB_SET));
}

/* Moves the cursor, and sets @label to that of its record. */
static bool move(const struct disk *d, MDB_cursor *cursor, MDB_cursor_op op, struct label *label,
		 MDB_val *value)
{
	MDB_val key = { label->length, label->bytes };

	if (!found(d, mdb_cursor_get(cursor, &key, value, op)))
		return false;
	*label = key_label(d, &key);
	return true;
}

bool disk_is_bulk(const struct disk *d, uint64_t bytes)
{
	MDB_envinfo info;

	must(d, mdb_env_info(d->env, &info));
	return bytes >= MIN((uint64_t)info.me_last_pgno * (size_t)getpagesize() / BULK_SHARE,
			    BULK_BYTES);
}

void disk_begin_bulk(struct disk *d)
{
	ahead_reset(&d->ahead);
}

void disk_read_ahead(struct disk *d, bool on)
{
	d->reads_ahead = on;
	d->burst = 0;
}

/* An atomic step, such as a sort by values, does not know in advance how much it will read. */
static void fetch(struct disk *d, struct bytes record)
{
	if (!d->reads_ahead && d->burst >= BURST_MIN && disk_is_bulk(d, d->burst)) {
		disk_begin_bulk(d);
		d->reads_ahead = true;
	}
	d->burst += record.length;
	if (d->reads_ahead)
		ahead_around(&d->ahead, record);
	else
		ahead_record(record);
}

struct lookup {
	struct disk *disk;
	struct label *label;
	struct bytes record;
};

static void look_up(void *lookup)
{
	struct lookup *l = lookup;
	struct disk *d = l->disk;
	MDB_val key = { l->label->length, l->label->bytes }, value;

	if (!found(d, mdb_cursor_get(d->cursor, &key, &value, MDB_SET)))
		file_give_up(d, "a record is missing");
	fetch(d, extent_of(&value));
	l->record = verified(d, l->label, &value);
}

/* This may take in a commit that has not settled, whose edits then hide equal records. */
static void renew_reading(struct disk *d)
{
	mdb_txn_reset(d->txn);
	must(d, mdb_txn_renew(d->txn));
	must(d, mdb_cursor_renew(d->txn, d->cursor));
}

struct bytes disk_get(struct disk *d, struct label label)
{
	const struct edit *e = layers_find(&d->edits, &label);
	struct lookup l = { d, &label };
	const char *why;

	if (e && e->record.data)
		return e->record;
	why = e ? "a record is missing" : guard_run(look_up, &l);
	if (!why)
		return l.record;
	file_note_damage(d, why, &label);
	/* After some errors, LMDB refuses all further use of the transaction. */
	renew_reading(d);
	return (struct bytes){ NULL };
}

void disk_put(struct disk *d, struct label at, struct bytes record)
{
	layers_put(&d->edits, &at, &record);
}

void disk_delete(struct disk *d, struct label label)
{
	layers_put(&d->edits, &label, NULL);
}

void disk_discard(struct disk *d, struct place at)
{
	buffer_add(&d->dead.queue, &at, sizeof(at));
}

void disk_note_compaction(struct disk *d)
{
	plan_note_dead(&d->plan, d->dead.queue.length);
	d->plan.compactions++;
}

void disk_delete_discarded(struct disk *d)
{
	size_t i;

	disk_note_compaction(d);
	for (i = 0; i < places_count(&d->dead.queue); i++)
		disk_delete(d, place_label(places_of(&d->dead.queue)[i]));
	buffer_free(&d->dead.queue);
	d->dead.taken = 0;
	plan_forget_dead(&d->plan, &d->goal);
}

bool disk_has_discarded(const struct disk *d)
{
	return d->dead.queue.length;
}

bool disk_is_purging(const struct disk *d)
{
	return d->dead.taken;
}

bool disk_has_purged(const struct disk *d)
{
	return !d->write_lack && !d->dead.taken && d->dead.took_all;
}

bool disk_is_marked(const struct disk *d)
{
	return d->is_marked;
}

/* Release 0.3 leaves the lineage as it is, so that counts only for the instance that it names. */
static struct position read_position(struct disk *d)
{
	struct position at = { 0 };
	struct bytes b;
	MDB_val value;

	if (!seek(d, d->cursor, position_label, &value))
		return at;
	b = verified(d, &position_label, &value);
	if (b.length != POSITION_SIZE || (number_get(b.data, 4) & ~MARK_DEAD) > FILE_VERSION)
		die(EXIT_FAILED, "%s is of a later release: upgrade paxos-kv", d->path);
	d->is_marked = number_get(b.data, 4) & MARK_DEAD;
	d->plan.flushed.version = (uint32_t)number_get(b.data, 4) & ~MARK_DEAD;
	at.instance = number_get(b.data + 4, 8);
	at.hash = number_get(b.data + 12, 8);
	d->total = number_get(b.data + POSITION_TOTAL, 8);
	d->settled_total = d->total;
	if (!seek(d, d->cursor, lineage_label, &value))
		return at;
	b = verified(d, &lineage_label, &value);
	if (b.length == LINEAGE_SIZE && number_get(b.data, 8) == at.instance)
		at.lineage = number_get(b.data + 8, 8);
	return at;
}

static void begin_reading(struct disk *d)
{
	must(d, mdb_txn_begin(d->env, NULL, MDB_RDONLY, &d->txn));
	/* Each file has the same number for its database, and a snapshot may be reading it. */
	if (!d->dbi)
		must(d, mdb_dbi_open(d->txn, NULL, 0, &d->dbi));
	must(d, mdb_cursor_open(d->txn, d->dbi, &d->cursor));
	d->settled_id = mdb_txn_id(d->txn);
}

/* LMDB maps as much as the meta page names, which a flipped bit can make more than any host has. */
static bool has_address_space(void)
{
	void *map = mmap(NULL, MAP_SIZE, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1,
			 0);

	return map != MAP_FAILED && !munmap(map, MAP_SIZE);
}

struct disk *file_open(const char *path, enum purpose purpose, struct position *at)
{
	struct disk *d = allocate(sizeof(*d));
	int rc;

	d->path = path;
	d->checking = purpose == TO_CHECK;
	rc = env_open(&d->env, path, purpose == TO_WRITE);
	if (purpose == TO_WRITE && is_lack(rc)) {
		env_put(d->env);
		free(d);
		errno = rc;
		return NULL;
	}
	if (d->checking && rc == ENOMEM && has_address_space())
		file_give_up(d, "its size is not valid");
	must(d, rc);
	begin_reading(d);
	*at = read_position(d);
	d->plan.flushed.at = *at;
	return d;
}

struct disk *disk_open(const char *path, struct position *at)
{
	return file_open(path, TO_WRITE, at);
}

struct disk *disk_open_to_read(const char *path)
{
	struct position at;

	return file_open(path, TO_READ, &at);
}

/* LMDB forbids a process to open a file twice. */
struct disk *disk_reopen(const struct disk *d, struct position *at)
{
	struct disk *again = allocate(sizeof(*again));

	*again = (struct disk){ .path = d->path, .env = d->env, .dbi = d->dbi };
	env_get(again->env);
	again->broken = d->broken;
	again->write_lack = d->broken ? d->write_lack : 0;
	if (again->broken)
		env_get(again->broken);
	begin_reading(again);
	*at = read_position(again);
	again->plan.flushed.at = *at;
	return again;
}

void disk_close(struct disk *d)
{
	dead_free(&d->dead);
	ahead_reset(&d->ahead);
	buffer_free(&d->plan.stops);
	layers_drop(&d->sealed, d->sealed.count);
	layers_drop(&d->edits, d->edits.count);
	mdb_cursor_close(d->cursor);
	mdb_txn_abort(d->txn);
	env_put(d->env);
	if (d->broken)
		env_put(d->broken);
	free(d);
}

void disk_watch(struct disk *d, disk_watcher watcher)
{
	d->watcher = watcher;
}

bool disk_is_overwritten(const struct disk *d)
{
	MDB_envinfo info;

	must(d, mdb_env_info(d->env, &info));
	return info.me_last_txnid != mdb_txn_id(d->txn);
}

void disk_renamed(struct disk *d, const char *path)
{
	d->path = path;
}

static struct writing write_begin(struct disk *d)
{
	struct writing w = { d, .size = disk_size(d), .total = d->total };
	MDB_val value;

	must(d, mdb_txn_begin(d->env, NULL, 0, &w.txn));
	w.base = mdb_txn_id(w.txn) - 1;
	must(d, mdb_cursor_open(w.txn, d->dbi, &w.cursor));
	move(d, w.cursor, MDB_LAST, &w.last, &value);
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
static bool write_end(struct writing *w)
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

	if (w->lack || !had_room(w, mdb_cursor_put(w->cursor, &key, &value, flags | MDB_RESERVE)))
		return 0;
	memcpy(value.mv_data, record.data, record.length);
	number_put((uint8_t *)value.mv_data + record.length, sum, SUM_SIZE);
	return sum;
}

/* The labels must rise. A record without data is deleted. */
static void write_edit(struct writing *w, struct label at, struct bytes record)
{
	const bool appends = label_compare(&at, &w->last) > 0;
	struct disk *d = w->disk;
	MDB_val old;

	if (w->lack)
		return;
	if (!appends && seek(d, w->cursor, at, &old)) {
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
	const size_t page = (size_t)getpagesize();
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
	const size_t page = (size_t)getpagesize();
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
		move(w->disk, w->cursor, MDB_NEXT, &next, &value);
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

static bool write_sealed(struct disk *d)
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
	begin_reading(d);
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
	renew_reading(d);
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

size_t disk_unflushed(const struct disk *d)
{
	return layers_size(&d->edits);
}

size_t disk_size(const struct disk *d)
{
	struct stat st;
	int fd;

	return mdb_env_get_fd(d->env, &fd) || fstat(fd, &st) ? 0 : (size_t)st.st_size;
}

uint64_t disk_free_bytes(const struct disk *d)
{
	return env_free_bytes(d->txn, d->dbi, disk_size(d));
}

uint64_t disk_room(const struct disk *d)
{
	return env_room(d->txn, d->dbi);
}

/* The disk writes one step of a load while the next is read. disk_write() later flushes all. */
static void commit_step(struct writing *w)
{
	struct disk *d = w->disk;
	int fd;

	must(d, mdb_env_set_flags(d->env, MDB_NOSYNC, 1));
	write_end(w);
	must(d, mdb_env_set_flags(d->env, MDB_NOSYNC, 0));
	must(d, mdb_env_get_fd(d->env, &fd));
	if (sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE) &&
	    errno != ENOSYS)
		must(d, errno);
}

const char *const disk_invalid_snapshot = "its records are not valid";

static const char *load_records(struct writing *w, FILE *file, struct buffer *record)
{
	struct label last = position_label, label = label_of(0, 0, 0);
	uint8_t head[MAGIC_SIZE];
	size_t length, dirty = 0;

	if (!fread(head, MAGIC_SIZE, 1, file) || memcmp(head, SNAPSHOT_MAGIC, MAGIC_SIZE - 4))
		return "it is not from paxos-kv";
	if (memcmp(head, SNAPSHOT_MAGIC, MAGIC_SIZE))
		return "it is of a later release: upgrade paxos-kv";
	while (fread(label.bytes, 1, 1, file)) {
		if (!label.bytes[0])
			return fgetc(file) == EOF ? NULL : disk_invalid_snapshot;
		if (!fread(label.bytes + 1, label.length - 1, 1, file) || !fread(head, 4, 1, file))
			break;
		length = (size_t)number_get(head, 4);
		if (length > RECORD_MAX || label.bytes[0] < LABEL_ALARM ||
		    memcmp(label.bytes, last.bytes, LABEL_MAX) <= 0)
			return disk_invalid_snapshot;
		if (fread(buffer_reserve(record, length), 1, length, file) != length)
			break;
		if (w->disk->watcher && !w->disk->watcher(w->disk, length))
			return strerror(ENOSPC);
		write_edit(w, label, (struct bytes){ record->data, length });
		last = label;
		dirty += length + LABEL_MAX + SUM_SIZE;
		if (dirty < LOAD_STEP)
			continue;
		commit_step(w);
		if (w->lack)
			return strerror(w->lack);
		*w = write_begin(w->disk);
		dirty = 0;
	}
	return ferror(file) ? strerror(errno) : disk_invalid_snapshot;
}

const char *disk_load(struct disk *d, FILE *file)
{
	struct buffer record = { NULL };
	struct writing w = write_begin(d);
	const char *why = load_records(&w, file, &record);

	if (why)
		mdb_txn_abort(w.txn);
	else if (!write_end(&w))
		why = strerror(w.lack);
	if (!w.lack)
		disk_settle(d);
	d->plan.lack = w.lack;
	buffer_free(&record);
	return why;
}
