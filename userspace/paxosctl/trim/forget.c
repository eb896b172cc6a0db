// SPDX-License-Identifier: GPL-2.0
/* Puts aside what a node has of an application that was retired. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "netlink/nl.h"
#include "trim.h"

/* Give the snapshot @s a second name, which no other file has. */
[[nodiscard]] static int retire_keep(struct store *st, const struct snapshot *s)
{
	char path[PATH_MAX], kept[PATH_MAX], name[64];
	struct stat named, opened;
	unsigned int n = 0;

	snprintf(name, sizeof(name), "retired.%" PRIu64, s->instance);
	while (link(store_path(st, "snapshot", path), store_path(st, name, kept))) {
		if (errno != EEXIST || stat(kept, &named) || fstat(s->fd, &opened))
			return -errno;
		if (named.st_ino == opened.st_ino)
			break;
		snprintf(name, sizeof(name), "retired.%" PRIu64 ".%u", s->instance, ++n);
	}
	return store_sync(st->dir);
}

/* Replace the snapshot @s by the sessions of @newest. The store is locked. */
static int retire_state(struct store *st, struct snapshot *s, struct snapshot *newest)
{
	char path[PATH_MAX], to[PATH_MAX];
	struct paxosnl_sessions *t;
	int fd, rc;

	unlink(store_path(st, "new", path));
	fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
	if (fd < 0)
		return -errno;
	rc = paxosnl_sessions_open(&t, 1) ? : snapshot_read_sessions(newest, t) ? :
	     snapshot_write(fd, newest->base, t, NULL, NULL, NULL);
	if (!rc && s->has_state)
		rc = retire_keep(st, s);
	if (!rc && (fsync(fd) || rename(path, store_path(st, "snapshot", to))))
		rc = -errno;
	if (rc)
		unlink(path);
	paxosnl_sessions_close(t);
	close(fd);
	return rc;
}

static int retire_files(struct store *st, struct snapshot *s, struct snapshot *durable,
			uint64_t below)
{
	const uint64_t state = MAX(s->has_state ? s->instance : 0, durable->instance);
	int rc = 0;

	if (state && state < below)
		rc = retire_state(st, s, durable->instance > s->instance ? durable : s);
	/* An application that has saved since then is alive. */
	if (!rc && state < below)
		rc = store_forget_application(st);
	rc = rc ? : store_note_retired(st, below);
	if (rc)
		nl_errorf(st->nl, rc, "cannot retire the application in %s: %s", st->dir,
			  strerror(-rc));
	return rc;
}

/* Retire what the node has of an application below the instance @below, unless that was done. */
int retire_node(struct store *st, uint64_t below)
{
	struct snapshot s = { .fd = -1 }, durable = { .fd = -1 };
	int lock, rc = 0;

	if (below <= store_retired(st))
		return 0;
	lock = store_lock(st, "lock", LOCK_EX);
	if (lock < 0)
		return lock;
	if (below > store_retired(st)) {
		rc = store_find(st, &s);
		rc = rc && rc != -ENODATA ? rc : store_find_durable(st, &durable);
		rc = rc && rc != -ENODATA ? rc : retire_files(st, &s, &durable, below);
	}
	store_unlock(lock);
	snapshot_close(&durable);
	if (s.error)
		rc = store_unreadable(st, &s, s.error);
	snapshot_close(&s);
	return rc;
}
