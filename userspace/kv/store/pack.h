/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A copy of the file without its free pages. It grows by one step after each commit, and repeats
 * the edits of that commit in the part that it has. So the commits go on while it is made.
 */
#ifndef KV_PACK_H
#define KV_PACK_H

#include "ahead.h"
#include "disk.h"

struct MDB_env;
struct MDB_txn;
struct MDB_val;
struct dead;
struct layers;

/* At first, only @path is set. */
struct pack {
	const char *path;
	struct MDB_env *env;
	struct label next;	/* the first record that the copy lacks */
	bool complete;		/* it has the records of the last commit, and is flushed */
	int failure;		/* for pack_error(), 0 = none */
};

/* Follows each disk_write(), in the same thread. A failure removes the copy, and ends nothing. */
void disk_pack(struct disk *d, struct pack *p);
/* Precedes disk_settle(), and goes on with the complete copy. @p then has the earlier file. */
void disk_swap(struct disk *d, struct pack *p);
/* Closes the file that @p has, and removes @path. Freeing a large file takes long. */
void pack_close(struct pack *p);
const char *pack_error(int failure);

/* For disk.c and commit.c. An environment is closed by the last of its users, in any thread. */
[[nodiscard]] int env_open(struct MDB_env **env, const char *path, bool writes);
[[nodiscard]] int env_open_again(struct MDB_env **env, struct MDB_env *earlier);
/* After a commit has failed to write its root, LMDB begins no further transaction. */
bool env_is_broken(struct MDB_env *env);
void env_get(struct MDB_env *env);
void env_put(struct MDB_env *env);
bool env_is_shared(struct MDB_env *env);
/* That of the host that has made the file, but at most 32 KiB. */
size_t env_page_size(struct MDB_env *env);
/* Must precede each put of a value of @size bytes, except one with MDB_APPEND. */
[[nodiscard]] int env_prepare_put(struct MDB_txn *txn, unsigned int dbi, struct MDB_val *key,
				  size_t size);
uint64_t env_free_bytes(struct MDB_txn *txn, unsigned int dbi, uint64_t size);
uint64_t env_room(struct MDB_txn *txn, unsigned int dbi);
void pack_step(struct pack *p, struct MDB_env *from, const struct layers *edits,
	       const struct dead *dead);

#endif /* KV_PACK_H */
