/* SPDX-License-Identifier: GPL-2.0 */
/* The scrub of a node's snapshot files, and its record in the node's directory. */
#ifndef PAXOSCTL_SCRUB_FILES_H
#define PAXOSCTL_SCRUB_FILES_H

#include "policy/scrub.h"
#include "snapshot/snapshot.h"
#include "util/paxosctl.h"

#define DIGEST_SEGMENTS	1

enum scrub_file { SCRUB_SESSIONS, SCRUB_DURABLE, SCRUB_SNAPSHOT, SCRUB_SEGMENTS, SCRUB_FILES };

/**
 * struct scrub_pass - how far one scrub of the files has got
 * @done: bytes that it has verified
 * @total: bytes of all files
 * @digest: snapshot_digest() of the file "snapshot"; DIGEST_SEGMENTS once the segments have begun
 * @block: an interrupted scrub resumes at this block of that file, or above this instance
 * @damaged: bit N is set if it has found enum scrub_file N damaged
 * @error: why a file could not be verified or set aside, empty = no error
 */
struct scrub_pass {
	uint64_t done;
	uint64_t total;
	uint64_t digest;
	uint64_t block;
	uint64_t damaged;
	char error[256];
};

/**
 * struct scrub_record - the file "scrubbed", which only the helper writes
 * @schedule: when the node scrubs
 * @running: the scrub that has begun
 * @last: the last one that has ended
 */
struct scrub_record {
	struct scrub_schedule schedule;
	struct scrub_pass running;
	struct scrub_pass last;
};

/* The memory that the helper shares with the child that scrubs. */
struct scrub_job {
	struct scrub_pass pass;
	bool requested;
	bool abort;
};

/* files.c */

const char *scrub_file_name(enum scrub_file file);
const char *scrub_aside_name(enum scrub_file file);
unsigned int scrub_find_aside(const struct store *st);
unsigned int scrub_find_unreplaced(const struct store *st);
bool scrub_files(struct store *st, struct scrub_job *job);

/* record.c */

bool scrub_read_record(const struct store *st, struct scrub_record *r);
bool scrub_write_record(const struct store *st, const struct scrub_record *r);

#endif /* PAXOSCTL_SCRUB_FILES_H */
