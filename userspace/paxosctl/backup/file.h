/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The backup file, see Documentation/spec/storage.rst. Functions of type int print their errors,
 * and return an exit code.
 */
#ifndef PAXOSCTL_BACKUP_FILE_H
#define PAXOSCTL_BACKUP_FILE_H

#include <sodium.h>

#include "config/stored.h"
#include "snapshot/snapshot.h"

#define BACKUP_MAGIC	"paxosbk1"	/* the last character is the version */
#define BACKUP_VERSION	1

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
 */
struct backup_fold {
	bool done;
	bool trims;
	bool loses;
	uint64_t first;
	uint64_t count;
	uint64_t to;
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
	struct backup_fold fold;
};

[[nodiscard]] int backup_open(struct backup *b, const char *path, const char *name);
[[nodiscard]] int backup_open_named(struct backup *b, const char *path, bool force);
[[nodiscard]] int backup_peek(struct backup *b, const char *path);
void backup_close(struct backup *b);
[[nodiscard]] int backup_each(struct backup *b, paxosnl_entry_cb cb, void *data);
void backup_warn(const struct backup *b);
void backup_print(struct print *p, const struct backup *b);

/* fold.c */

uint64_t backup_fold_needs(const struct paxos_base *end);
void backup_fold(struct backup *b);
uint64_t backup_fold_number(const struct backup *b, uint64_t instance);
void backup_fold_warn(const struct backup *b);

/* save.c and restore.c */

int backup_save(struct ctl *ctl, int argc, char **argv);
int backup_restore(struct ctl *ctl, int argc, char **argv);

/* load.c */

[[nodiscard]] int backup_load(struct backup *b, uint32_t node, const char *journal, uint64_t jump);

#endif /* PAXOSCTL_BACKUP_FILE_H */
