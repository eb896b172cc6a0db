// SPDX-License-Identifier: GPL-2.0
/* Marks in the data directory: of a difference between stores, and of the last repair. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "server.h"

#define OUTVOTED	"store.mdb.outvoted"	/* an empty file */
#define DIFFERENCE	"store.mdb.difference"	/* has a struct difference */
#define UNFINISHED	DIFFERENCE ".new"
#define DAMAGED		"store.mdb.damaged"	/* a link to the file that a repair has replaced */
#define KEPT		"store.mdb.old"		/* the name of that file begins so */

static int directory = -1;
static struct difference stored;
static uint64_t repairs;	/* atomic */

void marks_set_directory(int fd)
{
	directory = fd;
}

/* Another error does not show that the mark is gone. */
bool marks_say_outvoted(void)
{
	return !faccessat(directory, OUTVOTED, F_OK, 0) || errno != ENOENT;
}

bool marks_set_outvoted(void)
{
	int fd;

	if (!faccessat(directory, OUTVOTED, F_OK, 0))
		return true;
	fd = openat(directory, OUTVOTED, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	return fd >= 0 && !close(fd) && !fsync(directory);
}

void marks_clear_outvoted(void)
{
	if (unlinkat(directory, OUTVOTED, 0) ? errno != ENOENT : fsync(directory))
		say("cannot remove " OUTVOTED ", so the next start may not serve at once: %m");
}

/* An unreadable record may have been that of a copy, or of a wrong store. */
struct difference marks_get_difference(void)
{
	const int fd = openat(directory, DIFFERENCE, O_RDONLY | O_CLOEXEC);
	uint8_t bytes[DIFFERENCE_SIZE];

	stored = (struct difference){ 0 };
	if (fd < 0 && errno == ENOENT)
		return stored;
	if (fd < 0 || read(fd, bytes, sizeof(bytes)) != sizeof(bytes) ||
	    !difference_decode(&stored, bytes)) {
		say("cannot read " DIFFERENCE ", so the store has no vote until it is confirmed");
		stored = (struct difference){ .parties = 1ULL << (server.info.node - 1) };
		stored.right = servers_below(server.store, FORMAT_RETIRED) & ~stored.parties;
		stored.standing = HAS_YIELDED;
	}
	if (fd >= 0)
		close(fd);
	return stored;
}

static bool write_difference(const struct difference *d)
{
	const int fd = openat(directory, UNFINISHED, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	uint8_t bytes[DIFFERENCE_SIZE];
	bool is_written;

	if (fd < 0)
		return false;
	difference_encode(d, bytes);
	is_written = write(fd, bytes, sizeof(bytes)) == sizeof(bytes) && !fsync(fd);
	close(fd);
	if (is_written && !renameat(directory, UNFINISHED, directory, DIFFERENCE))
		return !fsync(directory);
	unlinkat(directory, UNFINISHED, 0);
	return false;
}

/* Each load leaves a record without parties, whose return after a crash does no harm. */
static bool remove_difference(void)
{
	if (unlinkat(directory, DIFFERENCE, 0))
		return errno == ENOENT;
	return !stored.parties || !fsync(directory);
}

bool marks_set_difference(const struct difference *d)
{
	if (difference_equal(d, &stored))
		return true;
	if (!(d->parties || d->standing ? write_difference(d) : remove_difference()))
		return false;
	stored = *d;
	return true;
}

void marks_note_repair(const char *kept)
{
	__atomic_add_fetch(&repairs, 1, __ATOMIC_RELAXED);
	if (!kept)
		return;
	unlinkat(directory, DAMAGED, 0);
	if (symlinkat(strrchr(kept, '/') + 1, directory, DAMAGED))
		say("cannot link %s to %s: %m", DAMAGED, kept);
}

uint64_t marks_count_repairs(void)
{
	return __atomic_load_n(&repairs, __ATOMIC_RELAXED);
}

/* The link goes with its file, because a later file of that name may be no damaged one. */
const char *marks_find_damaged(void)
{
	static char name[NAME_MAX + 1];
	const ssize_t length = readlinkat(directory, DAMAGED, name, sizeof(name) - 1);

	if (length < 0)
		return NULL;
	name[length] = '\0';
	if (strncmp(name, KEPT, strlen(KEPT)) || strchr(name, '/'))
		return NULL;
	if (!faccessat(directory, name, F_OK, 0) || errno != ENOENT)
		return name;
	unlinkat(directory, DAMAGED, 0);
	return NULL;
}

void marks_delete_damaged(void)
{
	const char *name = marks_find_damaged();

	if (name && !unlinkat(directory, name, 0))
		say("deleted %s, which an earlier repair has replaced", name);
}
