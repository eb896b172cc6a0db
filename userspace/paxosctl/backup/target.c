// SPDX-License-Identifier: GPL-2.0
/* The names that "backup save" writes: the draft, the file, and those beside a better one. */
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "target.h"
#include "util/secret.h"

#define DRAFT		"~saving"
#define BESIDE_MAX	9

/* Is @path known to be something else than a backup? An empty file may become one. */
static bool target_is_foreign(const char *path)
{
	char magic[sizeof(BACKUP_MAGIC) - 1] = "";
	struct stat file;
	ssize_t length;
	int fd;

	if (lstat(path, &file))
		return false;
	if (!S_ISREG(file.st_mode))
		return true;
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	length = read(fd, magic, sizeof(magic));
	close(fd);
	return length > 0 && !backup_version(magic);
}

/* A mistyped name must not destroy a journal, a key or a device. */
int target_check(const char *path)
{
	if (!strcmp(path, "-"))
		return fail("a backup cannot go to standard output, because it is read again: name a file");
	if (strlen(path) + strlen(DRAFT) >= PATH_MAX)
		return fail("the path of the backup is too long");
	if (!target_is_foreign(path))
		return EXIT_DONE;
	fail("\"%s\" exists, and is no backup that this release reads: choose another name", path);
	return EXIT_REFUSED;
}

static bool draft_has_name(int fd, const char *draft)
{
	struct stat opened, named;

	return !fstat(fd, &opened) && !lstat(draft, &named) && opened.st_ino == named.st_ino;
}

/* Wait for the run that writes @draft, and delete the file if that run was killed. */
static int draft_clear(const char *draft)
{
	const int fd = open(draft, O_RDWR | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	struct stat file;
	int error = 0;

	if (fd < 0)
		return errno == ENOENT ? 0 : errno;
	/* Another user could hold the lock for ever. */
	if (!fstat(fd, &file) && file.st_uid != geteuid() && flock(fd, LOCK_EX | LOCK_NB))
		error = EEXIST;
	else if (flock(fd, LOCK_EX) || (draft_has_name(fd, draft) && unlink(draft)))
		error = errno;
	close(fd);
	return error;
}

/* Make the draft of @path. No other run writes @path until @file is renamed or closed. */
int target_open_draft(const char *path, char draft[PATH_MAX], FILE **file)
{
	int fd, error = 0;

	snprintf(draft, PATH_MAX, "%s" DRAFT, path);
	while (!error) {
		fd = open(draft, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
		if (fd < 0) {
			error = errno == EEXIST ? draft_clear(draft) : errno;
			continue;
		}
		/* On a file system without locks, the other run fails in draft_clear(). */
		flock(fd, LOCK_EX);
		if (draft_has_name(fd, draft)) {
			if (secret_protect(fd, path)) {
				unlink(draft);
				close(fd);
				return EXIT_USAGE;
			}
			*file = fdopen(fd, "w");
			if (*file)
				return EXIT_DONE;
			error = errno;
		}
		close(fd);
	}
	return fail("cannot write \"%s\": %s", draft, strerror(error));
}

/*
 * Find the first of FILE, FILE.new, FILE.new2 and so on that @new may replace. So a nightly run
 * makes one more file only when the group has lost something again.
 */
int target_choose(struct store *st, const struct backup *new, char path[PATH_MAX])
{
	int i;

	snprintf(path, PATH_MAX, "%s", new->path);
	if (backup_may_replace(st, new, path, false))
		return EXIT_DONE;
	for (i = 1; i <= BESIDE_MAX; i++) {
		snprintf(path, PATH_MAX, "%s.new%.0d", new->path, i > 1 ? i : 0);
		if (!target_is_foreign(path) && backup_may_replace(st, new, path, true))
			return EXIT_DONE;
	}
	fail("nothing is saved, because all files up to \"%s\" must stay too: move them away, or choose another name",
	     path);
	return EXIT_REFUSED;
}
