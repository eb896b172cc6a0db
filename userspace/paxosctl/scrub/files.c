// SPDX-License-Identifier: GPL-2.0
/*
 * Verifies the snapshot files and segments of a node as they are on the disk, and sets damaged ones
 * aside. The application and the helper replace a missing file as they always do. This runs in a
 * child of the helper, and holds no lock while it reads.
 */
#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "files.h"
#include "netlink/nl.h"
#include "snapshot/medium.h"
#include "snapshot/segment.h"

#define REREAD_PAUSE	100000	/* microseconds until an unreadable block gets its second try */
#define ATTEMPTS	3	/* files that a requested scrub reads while saves replace them */

static const struct {
	const char *name;
	const char *aside;
} files[SCRUB_FILES] = {
	[SCRUB_SESSIONS] = { "sessions", "damaged.sessions" },
	[SCRUB_DURABLE] = { "durable", "damaged.durable" },
	[SCRUB_SNAPSHOT] = { "snapshot", "damaged" },
	[SCRUB_SEGMENTS] = { SEGMENT_PREFIX "N", SEGMENT_DAMAGED_PREFIX "N" },
};

const char *scrub_file_name(enum scrub_file file)
{
	return files[file].name;
}

const char *scrub_aside_name(enum scrub_file file)
{
	return files[file].aside;
}

/* Bit N is set if the directory has a damaged enum scrub_file N. Any read may set one aside. */
unsigned int scrub_find_aside(const struct store *st)
{
	unsigned int found = 0, file;
	char path[PATH_MAX];

	for (file = 0; file < SCRUB_SEGMENTS; file++)
		if (!access(store_path(st, files[file].aside, path), F_OK))
			found |= 1u << file;
	return found | (unsigned int)segments_have_damage(st) << SCRUB_SEGMENTS;
}

/* Get those bits of scrub_find_aside() whose file, or whose values, are still missing. */
unsigned int scrub_find_unreplaced(const struct store *st)
{
	unsigned int found = scrub_find_aside(st), file;
	char path[PATH_MAX];

	for (file = 0; file < SCRUB_SEGMENTS; file++)
		if (!access(store_path(st, files[file].name, path), F_OK))
			found &= ~(1u << file);
	return found;
}

static_assert(SNAPSHOT_BLOCK <= MEDIUM_READ_MAX, "a block takes one read");

/* A wrong checksum gives -EBADMSG, like bad integrity data of the disk. */
static bool is_damage(int error)
{
	return medium_is_bad(-error);
}

static uint64_t size_of(const struct snapshot *s)
{
	return s->body + s->index_length;
}

/* The index of @s is verified, but may have come from the page cache. So it is read again, too. */
static int verify_block(const struct snapshot *s, uint64_t block, uint8_t *bytes)
{
	const uint64_t at = block * SNAPSHOT_BLOCK, end = MIN(at + SNAPSHOT_BLOCK, size_of(s));
	const uint64_t index_at = MAX(at, s->body);
	const struct medium file = { s->fd };
	const ssize_t n = medium_read(&file, bytes, SNAPSHOT_BLOCK, (off64_t)at);

	if (n < 0)
		return (int)n;
	if ((uint64_t)n != end - at)
		return -EBADMSG;
	if (block < s->blocks && !snapshot_block_is_intact(s, block, bytes))
		return -EBADMSG;
	if (index_at < end &&
	    memcmp(bytes + (index_at - at), s->index + (index_at - s->body), end - index_at))
		return -EBADMSG;
	return 0;
}

/* An open file that has lost its name would keep its disk space from the next save. */
static bool is_deleted(int fd)
{
	struct stat file;

	return !fstat(fd, &file) && !file.st_nlink;
}

/* Returns -ESTALE if the file was replaced meanwhile, and -ECANCELED if the helper aborts. */
static int verify_blocks(const struct snapshot *s, struct scrub_job *job, uint64_t *next)
{
	const uint64_t blocks = howmany(size_of(s), SNAPSHOT_BLOCK), before = job->pass.done;
	uint8_t *bytes = aligned_alloc(MEDIUM_ALIGNMENT, SNAPSHOT_BLOCK);
	uint64_t block, began, pause = 0;
	int rc = bytes ? 0 : -ENOMEM;

	for (block = *next; !rc && block < blocks; block++) {
		*next = block;
		usleep((useconds_t)pause);
		began = nl_now();
		rc = verify_block(s, block, bytes);
		if (is_damage(rc) && !usleep(REREAD_PAUSE))
			rc = verify_block(s, block, bytes);
		pause = scrub_pause(nl_now() - began, job->requested);
		job->pass.done = before + MIN((block + 1) * SNAPSHOT_BLOCK, size_of(s));
		if (!rc && __atomic_load_n(&job->abort, __ATOMIC_RELAXED))
			rc = -ECANCELED;
		else if (!rc && block + 1 < blocks && is_deleted(s->fd))
			rc = -ESTALE;
	}
	/* The next segment follows at once, and may have just one block. */
	if (!rc && s->segment)
		usleep((useconds_t)pause);
	free(bytes);
	return rc;
}

static int verify_resuming(const struct snapshot *s, struct scrub_job *job)
{
	const uint64_t digest = snapshot_digest(s);

	if (digest != job->pass.digest)
		job->pass.block = 0;
	job->pass.digest = digest;
	return verify_blocks(s, job, &job->pass.block);
}

/*
 * A program without privileges can save only if the service has the sessions at the trim point, so
 * keep those if they are readable. An application with durable positions saves only when it is
 * asked. Its files stand in for the snapshot, so a request that lacks room would only add a fault.
 */
static int set_aside(struct store *st, enum scrub_file file, struct snapshot *s)
{
	const bool had_state = file == SCRUB_SNAPSHOT && s->base && s->has_state;
	int rc;

	if (had_state)
		store_note_application(st);
	/* The damaged file must go even if its sessions are lost. */
	if (file == SCRUB_SNAPSHOT && s->base && !store_update(st))
		(void)store_keep_sessions(st, s, st->group.trim);
	rc = store_set_damaged(st, files[file].name, files[file].aside, s->fd, LOCK_EX);
	if (!rc && had_state && store_has_position(st) && store_is_empty(st) &&
	    !store_lacks_room(st, size_of(s)))
		store_ask_save(st);
	return rc;
}

/* Like a block, the index gets a second try. */
static int open_patiently(struct snapshot *s, int fd)
{
	const int rc = snapshot_open(s, fd);

	if (!is_damage(rc))
		return rc;
	free(s->index);
	usleep(REREAD_PAUSE);
	return snapshot_open(s, fd);
}

/* Returns 0, also for damage, or a negative errno. */
static int scrub_file(struct store *st, enum scrub_file file, struct scrub_job *job)
{
	char path[PATH_MAX];
	const int fd = open(store_path(st, files[file].name, path),
			    O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	struct snapshot s;
	int rc;

	if (fd < 0)
		return errno == ENOENT ? 0 : store_error(st, -errno, "open", files[file].name);
	rc = open_patiently(&s, fd);
	/* The file of another log is not this node's to judge, and no remedy may delete it. */
	if (!rc && base_put(st->nl, PAXOS_CMD_BASE_CHECK, st->name, &s) == -ESTALE)
		rc = -EMEDIUMTYPE;
	if (!rc)
		rc = file == SCRUB_SNAPSHOT ? verify_resuming(&s, job) :
					      verify_blocks(&s, job, &(uint64_t){ 0 });
	if (is_damage(rc)) {
		job->pass.damaged |= 1u << file;
		rc = set_aside(st, file, &s);
	} else if (rc == -ESTALE) {
		nl_error(st->nl, rc, "saves replace the snapshot faster than it can be read");
	} else if (rc == -EMEDIUMTYPE) {
		nl_errorf(st->nl, rc, "%s belongs to another log, so it was not verified", path);
	} else if (rc == -EBUSY) {
		nl_errorf(st->nl, rc, "cannot verify %s: " MEDIUM_CACHED_TEXT, path);
	} else if (rc) {
		store_error(st, rc, "read", files[file].name);
	}
	snapshot_close(&s);
	return rc;
}

static uint64_t bytes_from(const struct store *st, enum scrub_file file)
{
	char path[PATH_MAX];
	uint64_t bytes = 0;
	struct stat status;

	for (; file < SCRUB_SEGMENTS; file++)
		if (!stat(store_path(st, files[file].name, path), &status))
			bytes += (uint64_t)status.st_size;
	return bytes;
}

/*
 * A file that a save has just written can wait for the next scrub, and one of another log is left
 * alone. But an operator who asks must learn that a file was not verified.
 */
static int scrub_latest(struct store *st, enum scrub_file file, struct scrub_job *job)
{
	const uint64_t before = job->pass.done;
	int attempts = job->requested ? ATTEMPTS : 1, rc;

	do {
		job->pass.done = before;
		job->pass.total = before + bytes_from(st, file);
		rc = scrub_file(st, file, job);
	} while (rc == -ESTALE && --attempts);
	return (rc == -ESTALE || rc == -EMEDIUMTYPE) && !job->requested ? 0 : rc;
}

/* Returns 0, also for damage or a segment that has gone, or a negative errno. */
static int scrub_segment(struct segments *all, const struct segment_info *info,
			 struct scrub_job *job)
{
	struct snapshot s __attribute__((cleanup(snapshot_close)));
	char name[SEGMENT_NAME_MAX];
	struct store *st = all->st;
	int rc = segment_open(all, segment_name(info->after, info->last, name), &s);

	if (rc)
		return rc == -ENOENT || rc == -ESTALE ? 0 : rc;
	rc = verify_blocks(&s, job, &(uint64_t){ 0 });
	if (is_damage(rc)) {
		job->pass.damaged |= 1u << SCRUB_SEGMENTS;
		rc = segment_unreadable(all, &s, -EBADMSG);
		return rc == -ENOENT ? 0 : rc;
	}
	if (rc == -EBUSY)
		return nl_errorf(st->nl, rc, "cannot verify %s/%s: " MEDIUM_CACHED_TEXT, st->dir,
				 name);
	return rc && rc != -ESTALE ? store_error(st, rc, "read", name) : 0;
}

/* The listing sets a segment with a damaged index aside. */
static int list_segments(struct segments *all, struct scrub_job *job, struct segment_list *list)
{
	const int rc = segments_list(all, list);

	if (all->found_damage)
		job->pass.damaged |= 1u << SCRUB_SEGMENTS;
	return rc;
}

static void note_error(struct store *st, struct scrub_pass *pass)
{
	snprintf(pass->error, sizeof(pass->error), "%.255s", paxosnl_error(st->nl));
}

/* Segments that are written meanwhile wait for the next scrub. */
static int scrub_segments(struct store *st, struct scrub_job *job)
{
	struct segment_list list __attribute__((cleanup(segment_list_free))) = { .items = NULL };
	struct segments all __attribute__((cleanup(segments_close))) = { .st = NULL };
	struct scrub_pass *pass = &job->pass;
	char path[PATH_MAX];
	int rc;

	if (access(store_path(st, SEGMENT_LOCK, path), F_OK))
		return 0;
	rc = segments_open(&all, st) ? : list_segments(&all, job, &list);
	if (rc)
		return rc;
	if (pass->digest != DIGEST_SEGMENTS)
		pass->block = 0;
	pass->digest = DIGEST_SEGMENTS;
	pass->total = pass->done;
	for (size_t i = 0; i < list.count; i++)
		pass->total += list.items[i].bytes;
	for (size_t i = 0; i < list.count; i++) {
		const struct segment_info *info = &list.items[i];
		const uint64_t before = pass->done;

		rc = info->last > pass->block ? scrub_segment(&all, info, job) : 0;
		if (rc == -ECANCELED)
			return rc;
		if (rc)
			note_error(st, pass);
		pass->done = before + info->bytes;
		pass->block = MAX(pass->block, info->last);
	}
	return 0;
}

/* Go on with @job->pass, which is zero for a new scrub. Returns false if the helper has aborted. */
bool scrub_files(struct store *st, struct scrub_job *job)
{
	struct scrub_pass *pass = &job->pass;
	enum scrub_file file = pass->digest == DIGEST_SEGMENTS ? SCRUB_SEGMENTS : 0;
	int rc;

	pass->done = bytes_from(st, 0) - bytes_from(st, file);
	/* An error about an earlier file stays, because that file is not read again. */
	if (!file)
		*pass->error = '\0';
	for (; file < SCRUB_FILES; file++) {
		rc = file == SCRUB_SEGMENTS ? scrub_segments(st, job) : scrub_latest(st, file, job);
		if (rc == -ECANCELED)
			return false;
		if (rc)
			note_error(st, pass);
	}
	return true;
}
