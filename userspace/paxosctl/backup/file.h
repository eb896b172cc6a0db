/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The backup file, see Documentation/spec/storage.rst. Functions of type int print their errors,
 * and return an exit code.
 */
#ifndef PAXOSCTL_BACKUP_FILE_H
#define PAXOSCTL_BACKUP_FILE_H

#include <sodium.h>

#include "config/stored.h"
#include "range.h"

#define BACKUP_MAGIC	"paxosbk1"	/* the last character is the version */
#define BACKUP_MAGIC_2	"paxosbk2"	/* ranges follow the parts */
#define BACKUP_VERSION	2

#define BACKUP_STALE		1u	/* no barrier has confirmed the last instance */
#define BACKUP_APPLICATION	2u	/* the group has an application that has saved no state */

/* The parts between the magic and the trailer, in their order. */
enum backup_part { BACKUP_ENTRIES, BACKUP_SESSIONS, BACKUP_SNAPSHOT, BACKUP_GROUP, BACKUP_PARTS };

/* The bytes of the value follow, without padding. Numbers are big-endian. */
struct backup_entry {
	uint64_t instance;
	uint64_t client;
	uint64_t sequence;
	uint32_t kind;
	uint32_t length;
};

/* Like &struct range, big-endian. A segment of @length bytes follows. */
struct backup_range {
	uint64_t last;
	uint64_t kind;
	uint64_t length;
};

/**
 * struct backup_trailer - the end of a backup, except for its checksum; numbers are big-endian
 * @start_base: the kernel's base at @start, zeros if that is 0
 * @base: the kernel's base at @instance
 * @instance: last instance in the backup
 * @start: the entries follow this instance; if it is not 0, the backup has a snapshot
 * @time: when the backup began, in microseconds since 1970
 * @log_used: memory that the log took at the node
 * @flags: BACKUP_STALE, BACKUP_APPLICATION
 * @length: bytes of each part, 0 = it is absent
 */
struct backup_trailer {
	struct paxos_base start_base;
	struct paxos_base base;
	uint64_t instance;
	uint64_t start;
	uint64_t time;
	uint64_t log_used;
	uint64_t flags;
	uint64_t length[BACKUP_PARTS];
};

/**
 * struct backup_fold - what backup_fold() has changed
 * @done: it has removed jumps from the bases, which therefore lack their identity
 * @trims: the log begins after the snapshot, although the file has earlier entries
 * @loses: the snapshot lacks some of their values, or an application replays under new numbers
 * @first: first instance that gets a new number
 * @count: number of such instances
 * @to: new number of @first
 * @before: the recoveries of the file's log
 * @after: those that are left
 */
struct backup_fold {
	bool done;
	bool trims;
	bool loses;
	uint64_t first;
	uint64_t count;
	uint64_t to;
	struct paxos_channel_journal before;
	struct paxos_channel_journal after;
};

/**
 * struct backup_kept - the kept values in a backup
 * @offset: where the ranges begin in the file
 * @end: where they end
 * @trimmed: no kept value is above this instance, except among the entries
 * @values: their number
 */
struct backup_kept {
	uint64_t offset;
	uint64_t end;
	uint64_t trimmed;
	uint64_t values;
};

/* A range of a backup, and the place of its segment in the file; zeroed = before the first. */
struct kept_cursor {
	struct range range;
	uint64_t offset;
	uint64_t length;
};

/**
 * struct backup - a backup that was verified; it must not be copied
 * @path: its name in messages
 * @file: the file
 * @trailer: as in the file
 * @start: only its instance and base are set, from @trailer; it has no base if the instance is 0
 * @end: likewise, for the last instance
 * @time: as in @trailer
 * @flags: as in @trailer
 * @entries: number of entries
 * @sessions: the node's file "sessions", for readers below @snapshot; need not be open
 * @snapshot: the node's snapshot, not open if it had none
 * @group: the hosts, the settings and the key
 * @kept: the ranges
 * @fold: how the fields above differ from the file
 */
struct backup {
	const char *path;
	FILE *file;
	struct backup_trailer trailer;
	struct snapshot start;
	struct snapshot end;
	uint64_t time;
	uint64_t flags;
	uint64_t entries;
	struct snapshot sessions;
	struct snapshot snapshot;
	struct stored group;
	struct backup_kept kept;
	struct backup_fold fold;
};

[[nodiscard]] int backup_open(struct backup *b, const char *path, const char *name);
[[nodiscard]] int backup_open_named(struct backup *b, const char *path, bool force);
[[nodiscard]] int backup_peek(struct backup *b, const char *path);
void backup_close(struct backup *b);
[[nodiscard]] int backup_each(struct backup *b, paxosnl_entry_cb cb, void *data);
unsigned int backup_version(const char *magic);
int backup_damaged(const struct backup *b, const char *how);
void backup_warn(const struct backup *b);
void backup_print(struct print *p, const struct backup *b);

/* kept.c */

typedef int (*kept_value_cb)(const struct segment_value *v, void *data);

int kept_last_of(struct snapshot *s, uint64_t *last);
uint64_t kept_last_needed(struct backup *b);
int kept_next(const struct backup *b, struct kept_cursor *c);
const char *kept_reason(uint64_t kind);
[[nodiscard]]
int kept_each(const struct backup *b, const struct kept_cursor *c, kept_value_cb cb, void *data);
[[nodiscard]] int kept_verify(struct backup *b);
void kept_warn(const struct backup *b);
void kept_print_lacks(struct print *p, const struct backup *b);

/* fold.c */

struct paxos_channel_journal backup_log_of(const struct paxos_base *base);
uint64_t backup_fold_needs(const struct paxos_base *end);
void backup_fold(struct backup *b);
uint64_t backup_fold_number(const struct backup *b, uint64_t instance);
uint64_t backup_fold_kept(const struct backup *b, uint64_t instance);
void backup_fold_warn(const struct backup *b);

/* save.c and restore.c */

int backup_save(struct ctl *ctl, int argc, char **argv);
int backup_restore(struct ctl *ctl, int argc, char **argv);

/* load.c */

[[nodiscard]] int backup_load(struct backup *b, uint32_t node, const char *journal, uint64_t jump);

#endif /* PAXOSCTL_BACKUP_FILE_H */
