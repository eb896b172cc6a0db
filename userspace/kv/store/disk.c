// SPDX-License-Identifier: GPL-2.0
/*
 * Records in LMDB, below the edits since its last commit. Each record ends with a checksum. The
 * record of the position has the sum of the state's, which shows a page that is lost or stale.
 */
#include <errno.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "file.h"
#include "guard.h"
#include "lack.h"

#define FILE_VERSION	4	/* the highest; a file has the format of its state */
#define BULK_BYTES	(8 * MIB)	/* a bulk reader needs so much, or this part of the file */
#define BULK_SHARE	32
#define BURST_MIN	MIB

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

bool disk_is_bulk(const struct disk *d, uint64_t bytes)
{
	MDB_envinfo info;

	must(d, mdb_env_info(d->env, &info));
	return bytes >= MIN((uint64_t)info.me_last_pgno * d->page_size / BULK_SHARE, BULK_BYTES);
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
void file_renew_reading(struct disk *d)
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
	file_renew_reading(d);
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

	if (!file_seek(d, d->cursor, position_label, &value))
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
	if (!file_seek(d, d->cursor, lineage_label, &value))
		return at;
	b = verified(d, &lineage_label, &value);
	if (b.length == LINEAGE_SIZE && number_get(b.data, 8) == at.instance)
		at.lineage = number_get(b.data + 8, 8);
	return at;
}

void file_begin_reading(struct disk *d)
{
	must(d, mdb_txn_begin(d->env, NULL, MDB_RDONLY, &d->txn));
	/* Each file has the same number for its database, and a snapshot may be reading it. */
	if (!d->dbi)
		must(d, mdb_dbi_open(d->txn, NULL, 0, &d->dbi));
	must(d, mdb_cursor_open(d->txn, d->dbi, &d->cursor));
	d->settled_id = mdb_txn_id(d->txn);
	d->page_size = env_page_size(d->env);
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
	file_begin_reading(d);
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
	file_begin_reading(again);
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

size_t disk_page_size(const struct disk *d)
{
	return d->page_size;
}

uint64_t disk_free_bytes(const struct disk *d)
{
	return env_free_bytes(d->txn, d->dbi, disk_size(d));
}

uint64_t disk_room(const struct disk *d)
{
	return env_room(d->txn, d->dbi);
}
