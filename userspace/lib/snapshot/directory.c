// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * The store is the directory that contains the snapshot of a node. A new snapshot gets the file
 * name "snapshot" only after its contents are complete and durable. So a program that finds this
 * file may trim the log up to the snapshot's instance. The program must call store_flush() first,
 * to make the file's name durable too.
 */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "netlink/access.h"
#include "netlink/nl.h"
#include "netlink/watch.h"
#include "snapshot.h"

#define INSTALL_TRIES	100	/* each takes 10 ms */

static const char *store_root_of_host(void)
{
	return secure_getenv("PAXOS_STATE_DIR") ? : "/var/lib/paxos";
}

static const char *store_root_of(const struct paxosnl *nl)
{
	return *nl->sandbox.root ? nl->sandbox.root : store_root_of_host();
}

const char *store_root(void)
{
	return sandbox_root() ? : store_root_of_host();
}

/*
 * Get the state of the group from the kernel, and build the path of the directory. The path
 * includes the node id, because several nodes of a group may run in different network namespaces of
 * one host, and these namespaces share the file system.
 */
int store_init(struct store *st, struct paxosnl *nl, const char *name)
{
	const int rc = watch_group(nl, name, &st->group);

	st->nl = nl;
	st->name = name;
	if (!rc && snprintf(st->dir, sizeof(st->dir), "%s/%s.node%u", store_root_of(nl), name,
			    st->group.node) >= (int)sizeof(st->dir))
		return nl_error(nl, -ENAMETOOLONG, "PAXOS_STATE_DIR is too long");
	return rc;
}

/* Like store_init() on a zeroed or used @st, but build the path only if the node id has changed. */
int store_update(struct store *st)
{
	const uint32_t node = st->group.node;
	int rc = watch_group(st->nl, st->name, &st->group);

	if (!rc && st->group.node != node)
		rc = store_init(st, st->nl, st->name);
	if (rc)
		st->group.node = 0;
	return rc;
}

const char *store_path(const struct store *st, const char *file, char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, "%s/%s", st->dir, file);
	return path;
}

int store_error(struct store *st, int error, const char *verb, const char *file)
{
	return nl_errorf(st->nl, error, "cannot %s %s/%s: %s", verb, st->dir, file,
			 error == -ECANCELED ? "the application has failed" : strerror(-error));
}

int store_sync(const char *dir)
{
	const int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	const int rc = fd < 0 || fsync(fd) ? -errno : 0;

	if (fd >= 0)
		close(fd);
	return rc;
}

/*
 * Flush the directory. Call this before a snapshot replaces a part of the log, because the rename
 * that gave the snapshot its name may not be durable yet.
 */
int store_flush(struct store *st)
{
	const int rc = store_sync(st->dir);

	return rc ? store_error(st, rc, "flush", "") : 0;
}

/* Returns 0 or a negative errno, -ETIMEDOUT after @patience ms unless that is 0. */
static int lock_within(int fd, int how, uint32_t patience)
{
	uint32_t waited, pause;

	if (!patience || how & LOCK_NB)
		return TEMP_FAILURE_RETRY(flock(fd, how)) ? -errno : 0;
	for (waited = 0; flock(fd, how | LOCK_NB); waited += pause) {
		if (errno != EWOULDBLOCK)
			return -errno;
		if (waited >= patience)
			return -ETIMEDOUT;
		pause = 1 + waited / 100;
		poll(NULL, 0, (int)pause);
	}
	return 0;
}

/* Open or make a file, and lock it by flock(). Returns the descriptor or a negative errno. */
int store_lock(struct store *st, const char *file, int how)
{
	char path[PATH_MAX];
	int fd, rc;

	mkdir(store_root_of(st->nl), 0755);
	rc = mkdir(st->dir, 0700) ? -errno : store_sync(store_root_of(st->nl));
	if (rc && rc != -EEXIST)
		return store_error(st, rc, "make", "");
	/*
	 * Let all users read the file, because the helper and the directory's owner may be
	 * different users. This is safe, because the mode of the directory restricts access.
	 */
	fd = open(store_path(st, file, path), O_RDONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0644);
	if (fd < 0)
		return store_error(st, -errno, "open", file);
	rc = lock_within(fd, how, st->nl->lock_patience);
	if (!rc)
		return fd;
	close(fd);
	if (rc == -ETIMEDOUT)
		return nl_errorf(st->nl, rc,
				 "a program has been saving a snapshot for over %u s: end it if it hangs, see \"fuser %s\"",
				 st->nl->lock_patience / 1000, path);
	return store_error(st, rc, "lock", file);
}

/* Closing is not enough if another thread has called fork() meanwhile. */
void store_unlock(int lock)
{
	flock(lock, LOCK_UN);
	close(lock);
}

/* Rename @file to @aside if it still is the file that is open as @fd. */
int store_rename_open(struct store *st, const char *file, const char *aside, int fd)
{
	char from[PATH_MAX], to[PATH_MAX];
	struct stat named, opened;

	if (!stat(store_path(st, file, from), &named) && !fstat(fd, &opened) &&
	    named.st_ino == opened.st_ino && rename(from, store_path(st, aside, to)))
		return store_error(st, -errno, "rename", file);
	return 0;
}

/* Like store_rename_open(), under the lock of the directory. @how is for flock(). */
int store_set_damaged(struct store *st, const char *file, const char *aside, int fd, int how)
{
	const int lock = store_lock(st, "lock", how);
	int rc;

	if (lock < 0)
		return lock;
	rc = store_rename_open(st, file, aside, fd);
	store_unlock(lock);
	return rc;
}

/*
 * Report that the snapshot cannot be read. If it is damaged, rename it to "damaged". Programs then
 * do not trim the log up to the damaged snapshot, and the helper gets a new snapshot.
 */
int store_unreadable(struct store *st, const struct snapshot *s, int error)
{
	if (error == -EPROTONOSUPPORT)
		return nl_errorf(st->nl, error, "%s/snapshot " SNAPSHOT_IS_LATER, st->dir,
				 s->version, SNAPSHOT_VERSION);
	if (error != -EBADMSG && error != -EIO)
		return store_error(st, error, "read", "snapshot");
	if (s->remote)
		return nl_error(st->nl, -EBADMSG, "the snapshot is damaged");
	/* @s->has_state can be trusted only if the index is intact. */
	if (s->base && s->has_state)
		store_note_application(st);
	/*
	 * If the store is already locked, the holder of the lock may be replacing the snapshot
	 * right now. In that case do not rename the file.
	 */
	if (store_set_damaged(st, "snapshot", "damaged", s->fd, LOCK_EX | LOCK_NB))
		return nl_error(st->nl, -EBADMSG, "the snapshot is damaged");
	return nl_errorf(st->nl, -EBADMSG, "the snapshot is damaged, and is now %s/damaged",
			 st->dir);
}

/*
 * Open the snapshot of the node. Returns -ENODATA if there is no snapshot, if it is damaged, or if
 * it comes from another log. After an error, @s->instance is 0, and closing @s is harmless.
 */
int store_find(struct store *st, struct snapshot *s)
{
	char path[PATH_MAX];
	int fd, rc;

	if (nl_mode(st->nl)->served)
		return remote_find(st, PAXOS_ACCESS_FIND, PAXOS_ACCESS_FILE_SNAPSHOT, s);
	fd = open(store_path(st, "snapshot", path), O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
	*s = (struct snapshot){ .fd = -1 };
	if (fd < 0 && errno == ENOENT)
		return nl_errorf(st->nl, -ENODATA, "there is no snapshot in %s", st->dir);
	if (fd < 0)
		return store_error(st, -errno, "open", "snapshot");
	rc = snapshot_open(s, fd) ? : s->durable || s->segment ? -EBADMSG : 0;
	rc = rc ? store_unreadable(st, s, rc) : base_put(st->nl, PAXOS_CMD_BASE_CHECK, st->name, s);
	if (rc)
		snapshot_close(s);
	return rc == -ESTALE || rc == -EBADMSG ? -ENODATA : rc;
}

/* Is the file "snapshot" missing? */
bool store_is_empty(const struct store *st)
{
	char path[PATH_MAX];

	if (nl_mode(st->nl)->served)
		return access_take_news(st->nl, PAXOS_ACCESS_MISSING);
	return access(store_path(st, "snapshot", path), F_OK);
}

/* Has a later release written the node's snapshot? Unlike store_find(), this renames no file. */
bool store_is_later(const struct store *st)
{
	char path[PATH_MAX];
	const int fd = open(store_path(st, "snapshot", path), O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
	struct snapshot s = { .fd = -1 };
	const bool later = fd >= 0 && snapshot_open(&s, fd) == -EPROTONOSUPPORT;

	snapshot_close(&s);
	return later;
}

/*
 * Open the file "sessions", see reader_keep_sessions(). Fails if the file's instance is below the
 * trim point.
 */
int store_find_sessions(struct store *st, struct snapshot *s)
{
	char path[PATH_MAX];
	int fd;

	if (nl_mode(st->nl)->served)
		return remote_find(st, PAXOS_ACCESS_FIND_SESSIONS, 0, s);
	fd = open(store_path(st, "sessions", path), O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
	*s = (struct snapshot){ .fd = -1 };
	if (fd >= 0 && !snapshot_open(s, fd) && s->instance >= st->group.trim &&
	    !base_put(st->nl, PAXOS_CMD_BASE_CHECK, st->name, s))
		return 0;
	snapshot_close(s);
	return -ENODATA;
}

/*
 * Called if this node cannot use its snapshot file. Rename the file. Do not delete it, because it
 * may be the last copy of another group's data.
 */
static int store_set_aside(struct store *st)
{
	char path[PATH_MAX], aside[PATH_MAX], name[48] = "damaged";
	const int fd = open(store_path(st, "snapshot", path), O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
	struct snapshot s = { .fd = -1 };
	uint64_t identity;
	size_t length;

	if (fd >= 0 && !snapshot_open(&s, fd)) {
		memcpy(&identity, s.base->identity, sizeof(identity));
		snprintf(name, sizeof(name), "foreign.%016" PRIx64, be64toh(identity));
		length = strlen(name);
		if (!access(store_path(st, name, aside), F_OK))
			snprintf(name + length, sizeof(name) - length, ".%" PRIu64, s.instance);
	}
	snapshot_close(&s);
	if (rename(path, store_path(st, name, aside)) && errno != ENOENT)
		return store_error(st, -errno, "rename", "snapshot");
	return 0;
}

/* Another program has chosen the name, which must not forge a line or control a terminal. */
static const char *label_mask(char *name)
{
	for (unsigned char *c = (unsigned char *)name; *c; c++)
		if (*c < ' ' || *c > '~')
			*c = '?';
	return name;
}

/* Returns -EMEDIUMTYPE, with a text that begins with @what. */
int label_refuse(struct paxosnl *nl, const char *what, const struct label *found,
		 const struct label *own)
{
	struct label other = *found;

	return nl_errorf(nl, -EMEDIUMTYPE,
			 "%s belongs to another application (name \"%.60s\", topic \"%.60s\"): give this one (name \"%.60s\", topic \"%.60s\") a group of its own, with \"paxosctl cluster create NAME HOST...\"",
			 what, label_mask(other.name), label_mask(other.topic), own->name,
			 own->topic);
}

/* Returns -EMEDIUMTYPE if @s has another label than @own. An error of reading leaves no text. */
int store_check_label(struct store *st, struct snapshot *s, const struct label *own)
{
	struct label found;
	const int rc = snapshot_read_label(s, &found);

	if (rc <= 0)
		return rc;
	return label_equal(&found, own) ? 0 : label_refuse(st->nl, "the snapshot", &found, own);
}

/* The service that has flushed its state here counts like an application that has saved one. */
static int store_admit_beside_durable(struct store *st, bool has_state, const struct label *label)
{
	struct snapshot s;
	int rc = store_find_durable(st, &s);

	if (!rc && !has_state)
		rc = nl_error(st->nl, -EBUSY,
			      "the application has the state, which the snapshot lacks");
	else if (!rc && label && store_check_label(st, &s, label) == -EMEDIUMTYPE)
		rc = -EMEDIUMTYPE;
	snapshot_close(&s);
	return rc == -ENODATA ? 0 : rc;
}

/*
 * Check whether a new snapshot may replace the present one. Refuse it if it is older than the
 * present snapshot. Also refuse it if the node has an application and the new snapshot lacks the
 * application's state, or has another label. The caller has locked the store.
 */
static int store_admit(struct store *st, uint64_t instance, bool has_state,
		       const struct label *label)
{
	struct snapshot old;
	int rc, mark = 0;

	if (!has_state && st->group.trim_policy == PAXOS_TRIM_AFTER_SNAPSHOT)
		return nl_error(st->nl, -EBUSY,
				"\"trim after-snapshot\" needs the state of an application; without one, use \"trim auto\"");
	/* The entry of the retirement may be the last one, so a new state may begin there. */
	if (has_state && instance + 1 < store_retired(st))
		return nl_errorf(st->nl, -EEXIST,
				 "the states below instance %" PRIu64 " are retired",
				 store_retired(st) - 1);
	rc = store_admit_beside_durable(st, has_state, label);
	if (rc)
		return rc;
	if (!has_state && st->group.trim_policy == PAXOS_TRIM_AUTO)
		mark = store_read_mark(st);
	if (mark < 0)
		return mark;
	rc = store_find(st, &old);
	if (mark && !old.has_state) {
		snapshot_close(&old);
		return nl_error(st->nl, -EBUSY,
				"the group has an application, whose state this node lacks");
	}
	if (rc == -ENODATA)
		return store_set_aside(st);
	if (!rc && label && store_check_label(st, &old, label) == -EMEDIUMTYPE)
		rc = -EMEDIUMTYPE;
	else if (!rc && old.instance > instance)
		rc = nl_errorf(st->nl, -EEXIST, "the node has a snapshot of instance %" PRIu64,
			       old.instance);
	else if (!rc && old.has_state && !has_state)
		rc = nl_errorf(st->nl, -EBUSY,
			       "the application has saved its state only up to instance %" PRIu64,
			       old.instance);
	snapshot_close(&old);
	return rc;
}

static int store_rename(struct store *st, const char *file)
{
	char from[PATH_MAX], to[PATH_MAX];

	if (rename(store_path(st, file, from), store_path(st, "snapshot", to)))
		return -errno;
	/* A member that needs a still newer snapshot asks again. */
	unlink(store_path(st, "wanted", to));
	return store_sync(st->dir);
}

/*
 * After a failed flush, some blocks may be in the page cache but not on the disk. The file would
 * look complete although it is not, so delete it.
 */
static int store_discard(struct store *st, const char *file, int error)
{
	char path[PATH_MAX];

	unlink(store_path(st, file, path));
	return store_error(st, error, "write", file);
}

/* Flushing a large file takes long, and so does freeing the old one. Do neither under the lock. */
static int store_commit_as(struct store *st, const char *file, const struct snapshot *s,
			   const struct label *label)
{
	char path[PATH_MAX];
	int lock, old, rc;

	if (fsync(s->fd))
		return store_discard(st, file, -errno);
	lock = store_lock(st, "lock", LOCK_EX);
	if (lock < 0)
		return lock;
	old = open(store_path(st, "snapshot", path), O_PATH | O_NOFOLLOW | O_CLOEXEC);
	rc = base_put(st->nl, PAXOS_CMD_BASE_CHECK, st->name, s) ? :
	     store_admit(st, s->instance, s->has_state, label);
	if (!rc) {
		rc = store_rename(st, file);
		rc = rc ? store_discard(st, file, rc) : 0;
	}
	store_unlock(lock);
	if (old >= 0)
		close(old);
	return rc;
}

/* Rename @file to "snapshot". The file must be complete, and must be open as @s. */
int store_commit(struct store *st, const char *file, const struct snapshot *s)
{
	return store_commit_as(st, file, s, NULL);
}

/* Lock the store and make the file "new". Returns its descriptor or a negative errno. */
static int store_begin(struct store *st, uint64_t instance, bool has_state,
		       const struct label *label, int *lock)
{
	char path[PATH_MAX];
	int fd, rc;

	*lock = store_lock(st, "lock", LOCK_EX);
	if (*lock < 0)
		return *lock;
	rc = store_admit(st, instance, has_state, label);
	if (!rc) {
		unlink(store_path(st, "new", path));
		fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
		if (fd >= 0)
			return fd;
		rc = store_error(st, -errno, "make", "new");
	}
	store_unlock(*lock);
	return rc;
}

/*
 * Finish the work of store_begin(): rename the file "new" to "snapshot", and unlock the store. @rc
 * is the result of writing the file. After an error, the file is deleted instead.
 */
static int store_end(struct store *st, int fd, int lock, int rc)
{
	char path[PATH_MAX];

	rc = rc ? : fsync(fd) ? -errno : store_rename(st, "new");
	if (rc) {
		unlink(store_path(st, "new", path));
		store_error(st, rc, "write", "new");
	}
	close(fd);
	store_unlock(lock);
	return rc;
}

/* Copy @s into the directory, as the new snapshot of the node. */
int store_import(struct store *st, struct snapshot *s)
{
	const int rc = base_put(st->nl, PAXOS_CMD_BASE_CHECK, st->name, s);
	int fd, lock;

	if (rc)
		return rc;
	if (s->durable)
		return nl_error(st->nl, -EBUSY,
				"the file has only the position of an application, and not its state: run \"paxosctl snapshot save\" on its host");
	fd = store_begin(st, s->instance, s->has_state, NULL, &lock);
	return fd < 0 ? fd : store_end(st, fd, lock, snapshot_copy(s, fd));
}

/* Make a new snapshot of the node, see snapshot_write(). */
int store_save(struct store *st, const struct paxosnl_sessions *t, const struct label *label,
	       paxosnl_state_cb save, void *data)
{
	const uint64_t instance = paxosnl_sessions_next(t) - 1;
	struct paxos_base base;
	const int rc = base_get(st->nl, st->name, instance, &base);
	int fd, lock;

	if (rc)
		return rc;
	fd = store_begin(st, instance, save, label, &lock);
	if (fd < 0)
		return fd;
	return store_end(st, fd, lock, snapshot_write_leaving(fd, store_reserve(st), &base, t,
							      label, save, data));
}

/* Like store_save(), but lock the store only for the rename, so that positions and trims go on. */
int store_save_beside(struct store *st, const struct paxos_base *base,
		      const struct paxosnl_sessions *t, const struct label *label,
		      paxosnl_state_cb save, void *data)
{
	const int lock = store_lock(st, "receive", LOCK_EX | LOCK_NB);
	struct snapshot s = { .fd = -1 };
	char path[PATH_MAX];
	int rc;

	if (lock == -EWOULDBLOCK)
		return nl_error(st->nl, -EAGAIN, "another program is saving: try again");
	if (lock < 0)
		return lock;
	unlink(store_path(st, "received", path));
	s.fd = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
	rc = s.fd < 0 ? -errno :
	     snapshot_write_leaving(s.fd, store_reserve(st), base, t, label, save, data);
	rc = rc ? : snapshot_open(&s, s.fd);
	rc = rc ? store_error(st, rc, "write", "received") :
		  store_update(st) ? : store_commit_as(st, "received", &s, label);
	if (rc)
		unlink(path);
	snapshot_close(&s);
	store_unlock(lock);
	return rc;
}

/* Replace @file by a snapshot without state. The caller has locked the store. */
int store_write_stateless(struct store *st, const char *file, const struct paxosnl_sessions *t,
			  const struct label *label)
{
	char path[PATH_MAX], to[PATH_MAX];
	struct paxos_base base;
	int fd, rc = base_get(st->nl, st->name, paxosnl_sessions_next(t) - 1, &base);

	if (rc)
		return rc;
	unlink(store_path(st, "new", path));
	fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
	if (fd < 0)
		return store_error(st, -errno, "make", "new");
	rc = snapshot_write(fd, &base, t, label, NULL, NULL);
	if (!rc && (fsync(fd) || rename(path, store_path(st, file, to))))
		rc = -errno;
	if (rc)
		unlink(path);
	close(fd);
	return rc ? store_error(st, rc, "write", file) : 0;
}

/*
 * Replace the file "sessions". Up to the file "snapshot", it is safe to trim the log without this
 * one. A reader that needs trimmed entries then has to continue after the snapshot.
 */
int store_save_sessions(struct store *st, const struct paxosnl_sessions *t)
{
	const int lock = store_lock(st, "lock", LOCK_EX);
	const int rc = lock < 0 ? lock : store_write_stateless(st, "sessions", t, NULL);

	if (lock >= 0)
		store_unlock(lock);
	return rc;
}

/* Rename @file to "sessions". The file must be complete, and must be open as @s. */
int store_commit_sessions(struct store *st, const char *file, const struct snapshot *s)
{
	const int rc = base_put(st->nl, PAXOS_CMD_BASE_CHECK, st->name, s);
	char from[PATH_MAX], to[PATH_MAX];

	if (rc)
		return rc;
	if (fsync(s->fd) || rename(store_path(st, file, from), store_path(st, "sessions", to)))
		return store_error(st, -errno, "write", file);
	return 0;
}

/*
 * Install the node's snapshot in the kernel, so that the log continues after the snapshot's
 * instance. Returns -EEXIST if the log has already reached that instance.
 */
int store_install(struct store *st, const struct snapshot *s)
{
	const struct timespec pause = { 0, 10000000 };
	int tries = INSTALL_TRIES, rc;

	if (s->instance > st->group.prefix)
		store_note_skipped(st, s->instance);
	rc = store_flush(st);
	if (rc)
		return rc;
	while ((rc = base_put(st->nl, PAXOS_CMD_BASE_SET, st->name, s)) == -EAGAIN && --tries)
		nanosleep(&pause, NULL);
	return rc;
}
