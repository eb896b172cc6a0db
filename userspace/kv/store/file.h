/* SPDX-License-Identifier: GPL-2.0 */
/* The inside of a disk, for the files that implement disk.h. */
#ifndef KV_FILE_H
#define KV_FILE_H

#include <lmdb.h>
#include <sodium.h>

#include "dead.h"
#include "layers.h"
#include "pack.h"
#include "plan.h"

/* In each format, so that an earlier release reads on to the state, and ends there. */
#define SNAPSHOT_MAGIC	"paxos-kv\0\0\0\1"	/* the last four bytes are the version */
#define MAGIC_SIZE	(sizeof(SNAPSHOT_MAGIC) - 1)
#define SUM_SIZE	8
#define POSITION_SIZE	28
#define POSITION_TOTAL	20	/* offset of the sum of the checksums */
#define LINEAGE_SIZE	16
/* In the version of a file that may have dead records, which a start must find again. */
#define MARK_DEAD	0x80000000U
#define OUT_OF_PLACE	"records are missing or out of place"

/* How the check of a file ends. A crash counts as CHECK_DAMAGED; other statuses tell nothing. */
enum { CHECK_SOUND, CHECK_DAMAGED = 10 };

enum purpose { TO_WRITE, TO_READ, TO_CHECK };

struct disk {
	const char *path;	/* for messages; it belongs to the caller */
	MDB_env *env;
	MDB_env *broken;	/* an earlier one for this file, which a snapshot may be reading */
	size_t page_size;	/* of @env, which need not be the host's */
	MDB_dbi dbi;
	MDB_txn *txn;		/* reads the last commit that has settled, or the next one */
	MDB_cursor *cursor;
	struct layers edits;	/* since that commit */
	struct layers sealed;	/* the oldest of @edits, which lead to @goal */
	struct stop goal;
	bool is_narrowed;	/* @goal lacks some of the edits before the seal */
	int write_lack;		/* of the last write, 0 = it had room */
	struct plan plan;
	struct dead dead;
	bool leaves_dead;	/* the sealed commit does not delete all dead records */
	bool is_marked;		/* the same for the last settled one */
	uint64_t total;		/* sum of the checksums in the file */
	/* After a lost write, the file may have an older sum that fits its records. E19 */
	size_t settled_id;	/* LMDB's number of the last commit that has settled */
	uint64_t settled_total;	/* its sum */
	uint64_t next_total;	/* that of the commit after it; atomic */
	bool checking;		/* this is the child of disk_check() */
	struct damage damage;	/* under a mutex, but for an atomic look at its text */
	disk_watcher watcher;
	struct ahead ahead;
	bool reads_ahead;
	uint64_t burst;		/* bytes from the file since disk_read_ahead() */
};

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

struct frozen {
	struct disk *disk;
	MDB_txn *txn;
	struct layers edits;
	struct buffer dead;	/* places, which a walk consumes */
	uint64_t total;		/* the sum that the checksums in @txn must have */
	size_t pages;		/* of the file in @txn, 0 = not known */
	bool wants_digest;
	uint64_t digest;	/* sum of the checksums of the records that a walk has passed on */
	const char *damage;	/* that a walk has met, NULL = none */
};

static const struct label position_label = { { LABEL_POSITION }, 1 };
static const struct label lineage_label = { { LABEL_LINEAGE }, 1 };

/* disk.c */
struct disk *file_open(const char *path, enum purpose purpose, struct position *at);
void file_begin_reading(struct disk *d);
void file_renew_reading(struct disk *d);

/* commit.c */
struct writing write_begin(struct disk *d);
void write_edit(struct writing *w, struct label at, struct bytes record);
[[nodiscard]] bool write_end(struct writing *w);

/* damage.c */
/* Ends the guard of this thread. Without one, it ends the process. */
__noreturn void file_give_up(const struct disk *d, const char *why);
__noreturn void file_fail(const struct disk *d, int rc);
/* Any thread may call it. @at is NULL if the damage is not of one record. */
void file_note_damage(struct disk *d, const char *why, const struct label *at);

/* walk.c */
/* Like disk_walk(). */
[[nodiscard]] bool frozen_walk(struct frozen *f, struct label from, disk_cb cb, void *data);
void frozen_free(struct frozen *f);

static inline void must(const struct disk *d, int rc)
{
	if (rc)
		file_fail(d, rc);
}

static inline bool found(const struct disk *d, int rc)
{
	if (rc != MDB_NOTFOUND)
		must(d, rc);
	return !rc;
}

/* The label is the key of the hash, so a record is not valid under another label. */
static inline uint64_t checksum(const struct label *label, struct bytes record)
{
	uint8_t sum[SUM_SIZE];

	crypto_shorthash_siphash24(sum, record.data ? : sum, record.length, label->bytes);
	return number_get(sum, SUM_SIZE);
}

static inline uint64_t stored_sum(const struct disk *d, const MDB_val *value)
{
	if (value->mv_size < SUM_SIZE || value->mv_size > RECORD_MAX + SUM_SIZE)
		file_give_up(d, "a record has an invalid length");
	return number_get((uint8_t *)value->mv_data + value->mv_size - SUM_SIZE, SUM_SIZE);
}

static inline struct bytes verified(const struct disk *d, const struct label *label,
				    const MDB_val *value)
{
	const uint64_t sum = stored_sum(d, value);
	const struct bytes record = { value->mv_data, value->mv_size - SUM_SIZE };

	if (d->watcher)
		d->watcher(d, 0);
	if (checksum(label, record) != sum)
		file_give_up(d, "a record has a wrong checksum");
	return record;
}

/* A damaged file may have any length there. */
static inline struct bytes extent_of(const MDB_val *value)
{
	return (struct bytes){ value->mv_data, MIN(value->mv_size, RECORD_MAX + SUM_SIZE) };
}

static inline struct label key_label(const struct disk *d, const MDB_val *key)
{
	struct label label = { .length = key->mv_size };

	if (key->mv_size > LABEL_MAX)
		file_give_up(d, "a record has an invalid label");
	memcpy(label.bytes, key->mv_data, label.length);
	return label;
}

static inline bool file_seek(const struct disk *d, MDB_cursor *cursor, struct label label,
			     MDB_val *value)
{
	MDB_val key = { label.length, label.bytes };

	return found(d, mdb_cursor_get(cursor, &key, value, MDB_SET));
}

/* Moves the cursor, and sets @label to that of its record. */
static inline bool file_move(const struct disk *d, MDB_cursor *cursor, MDB_cursor_op op,
			     struct label *label, MDB_val *value)
{
	MDB_val key = { label->length, label->bytes };

	if (!found(d, mdb_cursor_get(cursor, &key, value, op)))
		return false;
	*label = key_label(d, &key);
	return true;
}

#endif /* KV_FILE_H */
