/* SPDX-License-Identifier: GPL-2.0 */
/*
 * LMDB keeps its table of readers in a lock file, and writes it through a mapping. On a full disk
 * that raises SIGBUS, and with copy-on-write even in an allocated file. Only this process uses the
 * table, so LMDB gets a file in memory. MDB_NOLOCK would let commits reuse a snapshot's pages.
 */
#ifndef KV_LOCK_FILE_H
#define KV_LOCK_FILE_H

/* The name under which LMDB opens a store. LMDB appends "-lock" to it for the lock file. */
struct lock_file {
	char *directory;	/* in memory, NULL = the lock file is beside the store */
	char *name;
};

/* Creates the lock file for the store at @path. Returns 0 or an errno. */
[[nodiscard]] int lock_file_create(struct lock_file *l, const char *path);
/* Removes the names, which LMDB needs only in mdb_env_open(). @l may be all zero. */
void lock_file_remove(struct lock_file *l);

#endif /* KV_LOCK_FILE_H */
