// SPDX-License-Identifier: GPL-2.0
/* See lock_file.h. */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "lock_file.h"
#include "util/base.h"

#define MEMORY		"/dev/shm"
#define LOCK_SIZE	(16 * KIB)	/* more than LMDB needs, so it does not extend the file */

static int allocate_lock(const struct lock_file *l)
{
	char *path = text_of("%s-lock", l->name);
	const int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	const int rc = fd < 0 ? errno : posix_fallocate(fd, 0, LOCK_SIZE);

	if (fd >= 0)
		close(fd);
	free(path);
	return rc;
}

/* LMDB opens the store through a link. The data directory may have no room even for that. */
static int create_in_memory(struct lock_file *l, const char *path)
{
	char directory[] = MEMORY "/paxos-kv.XXXXXX", *target;
	int rc;

	if (!mkdtemp(directory))
		return errno;
	l->directory = text_of("%s", directory);
	l->name = text_of("%s/store", directory);
	target = text_of("%s%s", *path == '/' ? "" : "/proc/self/cwd/", path);
	rc = symlink(target, l->name) ? errno : allocate_lock(l);
	free(target);
	return rc;
}

int lock_file_create(struct lock_file *l, const char *path)
{
	const int rc = create_in_memory(l, path);
	static bool reported;

	if (!rc)
		return 0;
	if (!__atomic_exchange_n(&reported, true, __ATOMIC_RELAXED))
		say("cannot keep %s-lock in " MEMORY ": %s; a full disk may crash the server", path,
		    strerror(rc));
	lock_file_remove(l);
	l->name = text_of("%s", path);
	return allocate_lock(l);
}

void lock_file_remove(struct lock_file *l)
{
	char *path;

	if (!l->name)
		return;
	path = text_of("%s-lock", l->name);
	unlink(path);
	free(path);
	if (l->directory) {
		unlink(l->name);
		rmdir(l->directory);
	}
	free(l->name);
	free(l->directory);
	*l = (struct lock_file){ .name = NULL };
}
