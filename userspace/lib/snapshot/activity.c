// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Locks on the file "saving" show what an application with durable positions is doing, and end with
 * its process. flock() means a save or a load, byte 0 that it runs, and byte N that it saves the
 * state of instance N. A lock on byte N of "needed" means that a node waits for that state.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <unistd.h>

#include "netlink/nl.h"
#include "snapshot.h"

/* "saving" has the time of a save's last progress at this offset. */
#define PROGRESS_AT	8

/* A backup adds this to the byte of "saving" that it locks. */
#define BACKUP_BYTES	0x2000000000000000ll

static int activity_open(const struct store *st, const char *file)
{
	char path[PATH_MAX];

	return open(store_path(st, file, path), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
}

/* Returns a descriptor for store_end_saving(), or a negative errno. */
static int activity_lock(struct store *st, const char *file, uint64_t byte)
{
	const struct flock64 lock = { .l_type = F_RDLCK, .l_start = (off64_t)byte, .l_len = 1 };
	const int fd = store_lock(st, file, LOCK_UN);
	const int rc = fd >= 0 && fcntl64(fd, F_OFD_SETLK, &lock) ? -errno : 0;

	if (!rc)
		return fd;
	close(fd);
	return store_error(st, rc, "lock", file);
}

/* Get a locked byte of the range, -1 = none. The length 0 means no end. */
static off64_t activity_find(const struct store *st, const char *file, off64_t start,
			     off64_t length)
{
	struct flock64 lock = { .l_type = F_WRLCK, .l_start = start, .l_len = length };
	const int fd = activity_open(st, file);
	const bool found = fd >= 0 && !fcntl64(fd, F_OFD_GETLK, &lock) && lock.l_type != F_UNLCK;

	if (fd >= 0)
		close(fd);
	return found ? lock.l_start : -1;
}

/*
 * Show that a save or a load is under way, which tells a slow service from one that is down.
 * Returns a descriptor for store_end_saving(), or a negative errno.
 */
int store_begin_saving(struct store *st)
{
	if (nl_mode(st->nl)->served)
		return remote_begin_saving(st);
	return store_lock(st, "saving", LOCK_SH);
}

/* A child of fork() may have the descriptor too, so closing it is not enough. */
void store_end_saving(int fd)
{
	if (fd < 0)
		return;
	shutdown(fd, SHUT_RDWR);
	fcntl64(fd, F_OFD_SETLK, &(struct flock64){ .l_type = F_UNLCK });
	store_unlock(fd);
}

bool activity_is_flocked(const struct store *st)
{
	const int fd = activity_open(st, "saving");
	const bool locked = fd >= 0 && flock(fd, LOCK_EX | LOCK_NB);

	if (fd >= 0)
		store_unlock(fd);
	return locked;
}

bool store_is_saving(struct store *st)
{
	return nl_mode(st->nl)->served ? remote_is_saving(st) : activity_is_flocked(st);
}

/*
 * Show that the application runs with a state of this log. Call this each second. *@fd is -1 at
 * first, and is for store_end_saving(). Returns -ENODATA if the file "durable" must be written.
 */
int store_keep_running(struct store *st, int *fd)
{
	const int old = *fd;
	struct snapshot s;
	int rc;

	if (nl_mode(st->nl)->served)
		return remote_keep_running(st, fd);
	/* The file may have been deleted. */
	*fd = activity_lock(st, "saving", 0);
	store_end_saving(old);
	rc = store_find_durable(st, &s);
	snapshot_close(&s);
	return rc;
}

bool activity_is_attached(const struct store *st)
{
	return !activity_find(st, "saving", 0, 1);
}

static void activity_write_progress(const struct store *st, uint64_t time)
{
	char path[PATH_MAX];
	const int fd = open(store_path(st, "saving", path),
			    O_WRONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);

	if (fd < 0)
		return;
	/* Without this, the save only seems to make no progress. */
	(void)snapshot_write_at(fd, &time, sizeof(time), PROGRESS_AT);
	close(fd);
}

/* Returns 0 if the last save has told of none. */
static uint64_t activity_read_progress(const struct store *st)
{
	const int fd = activity_open(st, "saving");
	uint64_t time;

	if (fd < 0)
		return 0;
	if (pread(fd, &time, sizeof(time), PROGRESS_AT) != sizeof(time))
		time = 0;
	close(fd);
	return time;
}

/*
 * Begin to save the state of @instance. A trim beyond that then does not make the save fail.
 * The caller passes @f->fd to store_end_saving(), also after an error.
 */
int store_fix_base(struct store *st, uint64_t instance, const struct label *label, struct fixed *f)
{
	if (nl_mode(st->nl)->served) {
		f->fd = remote_fix_base(st, instance, label);
		return f->fd < 0 ? f->fd : 0;
	}
	activity_write_progress(st, 0);
	f->fd = activity_lock(st, "saving", instance);
	if (f->fd < 0)
		return f->fd;
	return base_get(st->nl, st->name, instance, &f->base) ? : store_make_room(st);
}

/* Get the lowest locked instance from @least on, 0 = none. */
static uint64_t activity_lowest(const struct store *st, const char *file, off64_t zero,
				uint64_t least)
{
	const off64_t from = zero + (off64_t)MAX(least, 1);
	off64_t lowest = activity_find(st, file, from, zero + BACKUP_BYTES - from), lower;

	while (lowest > from && (lower = activity_find(st, file, from, lowest - from)) >= 0)
		lowest = lower;
	return lowest < from ? 0 : (uint64_t)(lowest - zero);
}

uint64_t activity_lowest_frozen(const struct store *st, uint64_t from)
{
	return activity_lowest(st, "saving", 0, from);
}

uint64_t activity_lowest_backup(const struct store *st, uint64_t from)
{
	return activity_lowest(st, "saving", BACKUP_BYTES, from);
}

uint64_t activity_lowest_moving(const struct store *st, uint64_t from)
{
	return activity_lowest(st, "needed", 0, from);
}

/* Read the save that store_fix_base() has begun. That function resets the progress first. */
void activity_read_save(const struct store *st, struct application_facts *a)
{
	const off64_t byte = activity_find(st, "saving", 1, BACKUP_BYTES - 1);

	if (byte < 0)
		return;
	a->saving = (uint64_t)byte;
	a->progress.at = activity_read_progress(st);
	a->progress.read_at = nl_now();
}

/* Call this each second in which a save has got further. */
void store_note_progress(const struct store *st)
{
	if (nl_mode(st->nl)->served)
		return remote_note_progress(st);
	activity_write_progress(st, nl_now());
}

/*
 * Let the helper keep the entries after @instance. If they are @needed for the repair of a node,
 * writes may wait for that. Returns a descriptor for store_end_saving(), or a negative errno.
 */
int store_keep_after(struct store *st, uint64_t instance, bool needed)
{
	return activity_lock(st, needed ? "needed" : "saving",
			     MAX(instance, 1) + (needed ? 0 : BACKUP_BYTES));
}

/* Show that this helper heeds store_fix_base(). @lock is its descriptor of the file "helper". */
void store_heed_saves(int lock)
{
	fcntl64(lock, F_OFD_SETLK, &(struct flock64){ .l_type = F_RDLCK, .l_len = 1 });
}

/* Does the node's helper know of the save? A paxosd that has restarted does not. */
bool store_heeds_save(const struct store *st, const struct fixed *f)
{
	if (nl_mode(st->nl)->served)
		return !poll(&(struct pollfd){ f->fd, POLLIN }, 1, 0);
	return !activity_find(st, "helper", 0, 1);
}
