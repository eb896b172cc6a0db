// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * A spool is a file without a name through which a service saves and loads its state. It cannot get
 * the snapshot's own descriptor: that file goes on behind the state, and is not verified yet.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "netlink/nl.h"
#include "snapshot.h"

#define SPOOL_CHUNK	16384

/* Returns a descriptor or a negative errno. Memory comes last, because a state may be large. */
int spool_open(const char *dir)
{
	const int flags = O_TMPFILE | O_RDWR | O_EXCL | O_CLOEXEC;
	int fd = open(dir, flags, 0600);

	if (fd < 0)
		fd = open(secure_getenv("TMPDIR") ? : "/var/tmp", flags, 0600);
	if (fd < 0)
		fd = memfd_create("paxos-state", MFD_CLOEXEC);
	return fd < 0 ? -errno : fd;
}

int spool_error(struct paxosnl *nl, int error)
{
	if (error == -ECANCELED)
		return nl_error(nl, error, "cannot save a snapshot: the application has failed");
	errno = -error;
	return nl_errorf(nl, error, "cannot write the state into a temporary file: %m");
}

/* Call @cb, which writes the spool. If it fails, a further write shows whether the disk is full. */
int spool_fill(int fd, paxosnl_file_cb cb, void *data)
{
	static const char zeros[SPOOL_CHUNK];

	if (!cb(fd, data))
		return 0;
	return snapshot_write_at(fd, zeros, sizeof(zeros), (uint64_t)lseek(fd, 0, SEEK_END)) ? :
	       -ECANCELED;
}

/* A paxosnl_state_cb that saves the spool whose descriptor is at @fd. */
int spool_save_cb(FILE *to, void *fd)
{
	char bytes[SPOOL_CHUNK];
	off_t at = 0;
	ssize_t n;

	while ((n = TEMP_FAILURE_RETRY(pread(*(int *)fd, bytes, sizeof(bytes), at))) > 0 &&
	       fwrite(bytes, (size_t)n, 1, to))
		at += n;
	return n != 0;
}

/*
 * Verify @s, and copy it into a new spool, which thus begins with the state. After success, @copy
 * reads from the spool, and shares the index of @s. If the snapshot is at fault, @s->error is set.
 */
int spool_copy(const char *dir, uint64_t reserve, struct snapshot *s, struct snapshot *copy)
{
	const int fd = spool_open(dir);
	int rc;

	if (fd < 0)
		return fd;
	/* The caller tries again and again, so notice a full disk before the work. */
	if (snapshot_check_room(fd, s->body, reserve))
		rc = -ENOSPC;
	else if (fallocate(fd, 0, 0, (off_t)s->body) && (errno == ENOSPC || errno == EDQUOT))
		rc = -errno;
	else
		rc = snapshot_copy(s, fd);
	if (rc) {
		close(fd);
		return rc;
	}
	*copy = *s;
	copy->fd = fd;
	copy->offset = 0;
	copy->remote = false;
	return 0;
}
