/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Reads of what a disk has below the page cache, for the scrubs of paxosctl and paxos-kv. O_DIRECT
 * does not suffice: ext4 with data=journal, and btrfs for compressed extents, accept the flag and
 * then read from the cache.
 */
#ifndef PAXOSNL_MEDIUM_H
#define PAXOSNL_MEDIUM_H

#include <stdbool.h>
#include <sys/types.h>

#define MEDIUM_READ_MAX		(256 * 1024)
#define MEDIUM_ALIGNMENT	65536	/* of a buffer, which suffices for any disk */
#define MEDIUM_CACHED_TEXT	"its pages do not leave the page cache: does a program map the file?"

/**
 * struct medium - a file to read
 * @fd: no other thread may use this open file, whose flags change
 * @map: the process's shared mapping of the whole file, in multiples of 2 MiB; NULL = none
 */
struct medium {
	int fd;
	void *map;
};

/* Other errors, such as a lack of memory, say nothing about the disk. @error is positive. */
bool medium_is_bad(int error);
/* If the kernel does not tell, all pages count as cached. */
bool medium_is_cached(const struct medium *m, size_t length, off64_t at);

/*
 * Both read at most MEDIUM_READ_MAX, and return the bytes or a negative errno. A read is short only
 * at the end of the file. -EBUSY means that the page cache hides the disk. Before it gives up,
 * medium_read() tries to evict the pages, whereas medium_read_direct() leaves them alone.
 */
ssize_t medium_read_direct(const struct medium *m, void *bytes, size_t length, off64_t at);
ssize_t medium_read(const struct medium *m, void *bytes, size_t length, off64_t at);

#endif /* PAXOSNL_MEDIUM_H */
