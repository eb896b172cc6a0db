/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_DISK_H
#define KV_DISK_H

#include <stdio.h>

#include "util/base.h"

#define LABEL_MAX	16
#define RECORD_MAX	(4 * MIB)

/* The key of a record. Its first byte is an enum label_kind. */
struct label {
	uint8_t bytes[LABEL_MAX];
	size_t length;
};

/*
 * Changes sort last, so that each is appended. Leases sort before the keys that have them. The
 * letters of a later format sort after the state, which tells an earlier release to end.
 */
enum label_kind {
	LABEL_POSITION = '@',
	LABEL_LINEAGE = 'L',
	LABEL_ALARM = 'a',
	LABEL_STATE = 'h',
	LABEL_LOGINS = 'i',
	LABEL_LEASE = 'l',
	LABEL_SERVER = 'm',
	LABEL_PIECES = 'p',
	LABEL_ROLE = 'r',
	LABEL_USER = 'u',
	LABEL_CHANGE = 'v',
};

/* The place in the log up to which a file has the state. */
struct position {
	uint64_t instance;
	uint64_t hash;
	uint64_t lineage;	/* 0 = not known */
};

/* The place of the change number @index of a revision, or of the next change after it. */
struct place {
	int64_t revision;
	uint32_t index;
};

/* The faults that reads and walks have found in a file. */
struct damage {
	const char *why;	/* of the last one, NULL = none has failed */
	struct place at;	/* of the last damaged change, revision 0 = none is known */
	uint64_t count;		/* of all failures */
};

struct disk;
struct frozen;

/* Returns false to end the walk. Must not put or delete. */
typedef bool (*disk_cb)(const struct label *label, struct bytes record, void *data);

struct label label_of(enum label_kind kind, uint64_t major, uint32_t minor);
uint64_t label_major(const struct label *label);
uint32_t label_minor(const struct label *label);

/*
 * Reads and walks fail if they meet damage. Any other failure of the file but a lack of room ends
 * the process, so it changes no answer (E17). A lack is ENOSPC, EDQUOT or EFBIG. disk_open() then
 * returns NULL and sets errno.
 */
struct disk *disk_open(const char *path, struct position *at);
/* Opens a file that no server writes, and changes nothing in its directory. */
struct disk *disk_open_to_read(const char *path);
/* Opens the last commit of @d once more. Only one of the two may commit from then on. */
struct disk *disk_reopen(const struct disk *d, struct position *at);
void disk_close(struct disk *d);
/* Tells the new name of the file. */
void disk_renamed(struct disk *d, const char *path);
size_t disk_size(const struct disk *d);
size_t disk_page_size(const struct disk *d);
/* The pages of the file that hold no records. A copy by disk_pack() does not have them. */
uint64_t disk_free_bytes(const struct disk *d);
/* The bytes that further records may take: free pages, and what the file can grow by. */
uint64_t disk_room(const struct disk *d);

/*
 * Changes stay in memory until a commit, which has three steps. disk_seal() chooses all changes so
 * far. disk_write() flushes them; it may run in another thread, beside reads, changes and freezes.
 * disk_settle() frees their memory. @holds_dead says that some dead records are not discarded.
 * If disk_write() lacks room, it returns false, and the file and the changes stay as they are.
 */
void disk_seal(struct disk *d, struct position at, uint32_t version, bool holds_dead);
[[nodiscard]] bool disk_write(struct disk *d);
void disk_settle(struct disk *d);
/* Lets a later commit end with the changes so far, see plan.h. */
void disk_add_stop(struct disk *d, struct position at, uint32_t version, bool holds_dead);
/* May follow disk_seal(), and chooses fewer changes if room is short. Returns their position. */
struct position disk_narrow(struct disk *d);
/* The last commit has left out changes, or has failed, and the next one would try something new. */
bool disk_is_midway(const struct disk *d);
/* The lack for which all attempts have failed, until a commit has all changes again; 0 = none. */
int disk_lack(const struct disk *d);
/* The bytes that the changes take in memory. */
size_t disk_unflushed(const struct disk *d);

/* The bytes are valid until the next disk_settle() or stop. No data = it is damaged or missing. */
struct bytes disk_get(struct disk *d, struct label label);
/* Would a reader of so many bytes gain by read-ahead? */
bool disk_is_bulk(const struct disk *d, uint64_t bytes);
/* Such a reader begins, so the page cache may have lost what was read ahead for earlier ones. */
void disk_begin_bulk(struct disk *d);
/* Sets the way of disk_get(), which also switches it on if it reads much before the next call. */
void disk_read_ahead(struct disk *d, bool on);
void disk_put(struct disk *d, struct label at, struct bytes record);
void disk_delete(struct disk *d, struct label label);
/* Returns false if @cb or damage has ended the walk. Damage may show only at its end. */
[[nodiscard]] bool disk_walk(struct disk *d, struct label from, disk_cb cb, void *data);

/* Hides a dead change from walks and snapshots. Each commit deletes a bounded number of them. */
void disk_discard(struct disk *d, struct place at);
/* Changes that are discarded from here on may be alive in the states so far. */
void disk_note_compaction(struct disk *d);
/* Deletes them all with the next commit, so that their labels can be used again. */
void disk_delete_discarded(struct disk *d);
bool disk_has_discarded(const struct disk *d);
/* A pass over the discarded records has begun and not ended. */
bool disk_is_purging(const struct disk *d);
/* The last commit has ended a pass that began with all discarded records. */
bool disk_has_purged(const struct disk *d);
/* The last settled commit says that it may have dead records. */
bool disk_is_marked(const struct disk *d);

/*
 * Checks what a walk does not read, in a child process, because damage can crash LMDB as it opens a
 * file. A foreign file is of another LMDB.
 */
enum file_state { FILE_OPENS, FILE_DAMAGED, FILE_FOREIGN };
[[nodiscard]] enum file_state disk_check(const char *path);

bool disk_is_damaged(const struct disk *d);
struct damage disk_damage(const struct disk *d);
/* A scrub has passed, which began at @count failures. A later one is not forgotten. */
void disk_forget_damage(struct disk *d, uint64_t count);

/*
 * Fixes the present records, except for the changes at the places in @dead, which it takes.
 * disk_save() writes them as a snapshot and frees @f, in any thread. The result may be NULL
 * between a disk_write() that lacks room and disk_settle().
 */
struct frozen *disk_freeze(struct disk *d, struct buffer dead);
/* Until then, LMDB reuses no page that a commit frees. */
bool disk_is_frozen(const struct disk *d);
[[nodiscard]] int disk_save(struct frozen *f, FILE *file);
/* Fills an empty disk from a snapshot. Returns a text if that is not valid, or has no room. */
[[nodiscard]] const char *disk_load(struct disk *d, FILE *file);
/* The text for a snapshot of paxos-kv that no intact store can have given. */
extern const char *const disk_invalid_snapshot;

#define SCRUB_PASSES	3	/* over the bytes of the file */

enum scrub_outcome {
	SCRUB_CANCELLED,
	SCRUB_INTACT,
	SCRUB_CACHED,	/* the disk has damage, but the page cache has all records */
	SCRUB_DAMAGED,
	SCRUB_PARTIAL,	/* all records are intact, but not all were read from the disk */
};

struct scrub_result {
	enum scrub_outcome outcome;
	uint64_t digest;	/* of the records that disk_save() would write, if all were read */
};

/* Gets the bytes that were read since its last call, and may sleep. Returns false to cancel. */
typedef bool (*scrub_pace)(size_t bytes, void *data);

/* Makes all checks of a start, on the disk's own bytes, and frees @f. For any thread. */
[[nodiscard]] struct scrub_result disk_scrub(struct frozen *f, scrub_pace pace, void *data);

/* Gets the length of each record that a load adds, or 0 for one that is read. False = no room. */
typedef bool (*disk_watcher)(const struct disk *d, size_t length);
void disk_watch(struct disk *d, disk_watcher watcher);
/* Has the file another commit than the last one that has settled? */
bool disk_is_overwritten(const struct disk *d);

static inline int place_compare(struct place a, struct place b)
{
	return number_compare(a.revision, b.revision) ? : number_compare(a.index, b.index);
}

static inline struct label place_label(struct place at)
{
	return label_of(LABEL_CHANGE, (uint64_t)at.revision, at.index);
}

#endif /* KV_DISK_H */
