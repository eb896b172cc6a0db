// SPDX-License-Identifier: GPL-2.0
/*
 * Prepares a running node for a larger log. The journal's file grows first, then its ring, then the
 * stored log size, and only then the log. So wherever that is interrupted, the node can start.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdalign.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "stored.h"
#include "util/progress.h"
#include "journal/ring.h"

#define BLOCK		((uint64_t)PAXOS_JOURNAL_BLOCK)
#define GROW_MS		60000	/* the node may have to copy its log first */
#define GROW_RATE	10000	/* and a slow disk takes so many bytes in a ms */

static alignas(PAXOS_JOURNAL_BLOCK) uint8_t zeros[PAXOS_BATCH_BYTES];

static int write_zeros(int fd, uint64_t from, uint64_t to)
{
	uint64_t at;
	ssize_t done;

	if (fallocate(fd, FALLOC_FL_KEEP_SIZE, (off_t)from, (off_t)(to - from)) &&
	    errno != EOPNOTSUPP)
		return -errno;
	for (at = from; at < to; at += (uint64_t)done) {
		progress_show("enlarging the journal", at - from, to - from, PROGRESS_BYTES);
		done = pwrite(fd, zeros, MIN(to - at, sizeof(zeros)), (off_t)at);
		if (done <= 0)
			return done ? -errno : -ENOSPC;
	}
	return fsync(fd) ? -errno : 0;
}

/*
 * Write only beyond the file's end, never from the ring's end on: the request of a command that was
 * killed may let the ring grow at any moment. The lock keeps two commands from doing so to each
 * other.
 */
static int extend_file(int fd, const char *path, uint64_t size)
{
	struct stat status;
	uint64_t end;
	int error;

	if (flock(fd, LOCK_EX) || fstat(fd, &status))
		return fail("cannot lock journal \"%s\": %s", path, strerror(errno));
	end = roundup((uint64_t)status.st_size, BLOCK);
	if (!S_ISREG(status.st_mode) || (uint64_t)status.st_size >= size)
		return EXIT_DONE;
	error = write_zeros(fd, end, MAX(size, end + BLOCK));
	progress_end();
	if (!error)
		return EXIT_DONE;
	/* Do not leave the file system full. */
	if (ftruncate(fd, status.st_size))
		fail("cannot shorten \"%s\" again: %s", path, strerror(errno));
	return fail("cannot enlarge journal \"%s\" to %" PRIu64 " bytes: %s", path, size,
		    strerror(-error));
}

/* The path may name another file by now, or in this mount namespace. */
static int extend(const char *path, const struct paxosnl_group *group, uint64_t size)
{
	const int fd = open(path, O_RDWR | O_DIRECT | O_CLOEXEC);
	int rc;

	if (fd < 0)
		return fail("cannot open journal \"%s\": %s", path, strerror(errno));
	if (journal_belongs(fd, group->id, group->node))
		rc = extend_file(fd, path, size);
	else
		rc = fail("\"%s\" is not the journal that this node uses: put that back", path);
	close(fd);
	return rc;
}

static int await_growth(struct ctl *ctl, const char *name, uint64_t size, uint64_t ms)
{
	const struct timespec pause = { 0, 10000000 };
	const uint64_t end = now_ms() + ms;
	struct paxosnl_group group;

	while (!paxosnl_group_get(ctl->nl, name, &group)) {
		if (group.journal_size >= size)
			return EXIT_DONE;
		if (group.state == PAXOS_STATE_FAILED || now_ms() >= end) {
			fail("the journal of \"%s\" has not grown, so log-size is unchanged: see \"paxosctl group health %s\", and repeat the command",
			     name, name);
			return EXIT_UNKNOWN;
		}
		nanosleep(&pause, NULL);
	}
	return fail_kernel(ctl->nl, "group \"%s\"", name);
}

static int enlarge_journal(struct ctl *ctl, const char *name, const struct paxosnl_group *group,
			   uint64_t log_size)
{
	const uint64_t memory = (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)getpagesize();
	const uint64_t size = roundup(paxos_ring_least(log_size), BLOCK);
	char path[PATH_MAX];
	int rc;

	if (log_size <= paxos_ring_log_size(group->journal_size))
		return EXIT_DONE;
	if (log_size > memory) {
		fail("log-size %" PRIu64 " is above this host's memory of %" PRIu64
		     " bytes: give a lower one", log_size, memory);
		return EXIT_REFUSED;
	}
	snprintf(path, sizeof(path), "%s", group->journal_file ? : "");
	/* Before the file grows, ask for the present size, to see whether the module agrees. */
	rc = paxosnl_journal_grow(ctl->nl, name, group->journal_size);
	if (rc == -EINVAL) {
		fail("the journal has room for a log-size of at most %" PRIu64
		     ", and the loaded module cannot enlarge it: run \"paxosctl module reload\"",
		     (uint64_t)paxos_ring_log_size(group->journal_size));
		return EXIT_REFUSED;
	}
	if (rc)
		return fail_kernel(ctl->nl, "cannot enlarge the journal of \"%s\"", name);
	rc = *path ? extend(path, group, size) : EXIT_DONE;
	if (rc)
		return rc;
	if (paxosnl_journal_grow(ctl->nl, name, size))
		return fail_kernel(ctl->nl, "cannot enlarge the journal of \"%s\" for this log-size",
				   name);
	return await_growth(ctl, name, size, GROW_MS + group->log_used / GROW_RATE);
}

/* A start refuses a log that is longer than the stored size, and a full log grows at once. */
static int store_log_size(struct ctl *ctl, const char *name, uint64_t log_size, int *lock)
{
	struct stored s;
	bool runs;
	int rc;

	if (!stored_exists(name) || stored_is_hidden(name))
		return EXIT_DONE;
	*lock = stored_lock(name);
	rc = *lock < 0 ? EXIT_USAGE : stored_runs(ctl, name, &s, &runs);
	if (rc || !runs) {
		stored_unlock(*lock);
		*lock = -1;
		return rc;
	}
	s.spec.group.log_size = log_size;
	rc = stored_read_key(&s) ? : stored_write(&s);
	explicit_bzero(&s, sizeof(s));
	return rc;
}

/*
 * Call this before @log_size goes to the kernel, and unlock @lock after that. The lock keeps the
 * service from storing the old size again. It stays -1 if nothing was stored.
 */
int enlarge_prepare(struct ctl *ctl, const char *name, uint64_t log_size, int *lock)
{
	struct paxosnl_group group;

	/* The request for the log size reports a missing group. */
	if (paxosnl_group_get(ctl->nl, name, &group) || !group.journal_size ||
	    log_size <= group.log_size)
		return EXIT_DONE;
	return enlarge_journal(ctl, name, &group, log_size) ? :
	       store_log_size(ctl, name, log_size, lock);
}
