/* SPDX-License-Identifier: GPL-2.0 */
/*
 * LMDB keeps its table of readers in a lock file, and writes it through a mapping. On a full disk
 * that raises SIGBUS, and with copy-on-write even in an allocated file. Only this process uses the
 * table, so LMDB gets a file in memory. MDB_NOLOCK would let commits reuse a snapshot's pages.
 */
#ifndef KV_LOCK_FILE_H
#define KV_LOCK_FILE_H

/* These enclose mdb_env_open() of @path, in its thread. The first returns 0 or an errno. */
int lock_file_begin(const char *path);
void lock_file_end(void);

#endif /* KV_LOCK_FILE_H */
