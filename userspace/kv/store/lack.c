// SPDX-License-Identifier: GPL-2.0
/* See lack.h. */
#include <dlfcn.h>
#include <errno.h>
#include <lmdb.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "lack.h"

static __thread bool flush_has_failed;

/*
 * mdb_txn_commit() writes pages, flushes them, and writes the root. Its result does not say which
 * step has failed, so this function stands between LMDB and the C library. A test may replace it.
 */
__attribute__((weak, visibility("default"))) int fdatasync(int fd)
{
	__typeof__(fdatasync) *next = dlsym(RTLD_NEXT, __func__);
	const int rc = next ? next(fd) : (int)syscall(SYS_fdatasync, fd);

	if (rc)
		flush_has_failed = true;
	return rc;
}

bool is_lack(int error)
{
	return error == ENOSPC || error == EDQUOT || error == EFBIG;
}

void lack_begin(void)
{
	flush_has_failed = false;
	errno = 0;
}

int lack_of(int rc)
{
	if (flush_has_failed)
		return 0;
	/* LMDB makes up EIO for a short write, with which the kernel gives out the last room. */
	if (rc == EIO && errno != EIO)
		rc = ENOSPC;
	if (rc == MDB_MAP_FULL)
		rc = EFBIG;
	return is_lack(rc) ? rc : 0;
}
