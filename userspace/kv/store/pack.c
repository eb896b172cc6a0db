// SPDX-License-Identifier: GPL-2.0
/* Opening a file of LMDB, and copying one. The values keep their checksums. */
#include <errno.h>
#include <lmdb.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "dead.h"
#include "guard.h"
#include "layers.h"
#include "lock_file.h"
#include "pack.h"

#define PACK_STEP	(8 * MIB)
#define SPARE_ROOM	(64 * MIB)	/* that the copy leaves to the commits, at most */
#define META_PAGES	2
#define LONG_SHARE	16	/* LMDB measures the halves of a split for this part of a page */
#define SHORT_VALUE	(4 * KIB / LONG_SHARE)

struct step {
	MDB_dbi dbi;
	MDB_txn *from, *to;
	MDB_cursor *cursor;
	struct pack *pack;
	const struct layers *edits;
	const struct dead *dead;
	struct ahead ahead;
	int rc;
};

static void take_assertion(MDB_env *env, const char *text)
{
	(void)env;
	(void)text;
	guard_escape("a page is not valid");
}

/*
 * No flag may weaken the flush of a commit (E17). MDB_NOTLS lets another thread end the transaction
 * of a snapshot. For the read-ahead, see ahead.h.
 */
int env_open(MDB_env **env, const char *path, bool writes)
{
	const unsigned int flags = writes ? MDB_NOTLS | MDB_NORDAHEAD : MDB_RDONLY | MDB_NOLOCK;
	struct lock_file lock __attribute__((cleanup(lock_file_remove))) = { .name = NULL };
	int rc = mdb_env_create(env);

	if (rc)
		return rc;
	mdb_env_set_userctx(*env, allocate(sizeof(unsigned int)));
	env_get(*env);
	guard_install();
	mdb_env_set_assert(*env, take_assertion);
	return (writes ? lock_file_create(&lock, path) : 0) ? :
	       mdb_env_set_mapsize(*env, MAP_SIZE) ? :
	       mdb_env_open(*env, writes ? lock.name : path, MDB_NOSUBDIR | flags, 0600);
}

/* The file may have lost its name. Only mdb_dbi_open() gives an environment its order of keys. */
int env_open_again(MDB_env **env, MDB_env *earlier)
{
	MDB_txn *txn = NULL;
	MDB_dbi dbi;
	char *path;
	int rc, fd;

	rc = mdb_env_get_fd(earlier, &fd);
	if (rc)
		return rc;
	path = text_of("/proc/self/fd/%d", fd);
	rc = env_open(env, path, true) ? : mdb_txn_begin(*env, NULL, MDB_RDONLY, &txn) ? :
	     mdb_dbi_open(txn, NULL, 0, &dbi);
	mdb_txn_abort(txn);
	free(path);
	return rc;
}

bool env_is_broken(MDB_env *env)
{
	MDB_txn *txn;
	const int rc = mdb_txn_begin(env, NULL, MDB_RDONLY, &txn);

	if (!rc)
		mdb_txn_abort(txn);
	return rc == MDB_PANIC;
}

void env_get(MDB_env *env)
{
	__atomic_add_fetch((unsigned int *)mdb_env_get_userctx(env), 1, __ATOMIC_RELAXED);
}

void env_put(MDB_env *env)
{
	unsigned int *users = mdb_env_get_userctx(env);

	if (__atomic_sub_fetch(users, 1, __ATOMIC_ACQ_REL))
		return;
	mdb_env_close(env);
	free(users);
}

bool env_is_shared(MDB_env *env)
{
	return __atomic_load_n((unsigned int *)mdb_env_get_userctx(env), __ATOMIC_RELAXED) > 1;
}

size_t env_page_size(MDB_env *env)
{
	MDB_stat tree;

	mdb_env_stat(env, &tree);
	return tree.ms_psize;
}

/*
 * Before 0.9.30, LMDB splits a page with 32 or more records by their count, unless the new one is
 * long (ITS#9806). The 16 records that move make room for a SHORT_VALUE. But with pages above
 * 4 KiB, a value between short and long may not fit, and the transaction fails with MDB_PAGE_FULL.
 * So a long value takes its place first. Replacing that by a shorter one needs no split.
 */
int env_prepare_put(MDB_txn *txn, MDB_dbi dbi, MDB_val *key, size_t size)
{
	MDB_val stand_in = { env_page_size(mdb_txn_env(txn)) / LONG_SHARE };

	if (size < SHORT_VALUE || size >= stand_in.mv_size)
		return 0;
	return mdb_put(txn, dbi, key, &stand_in, MDB_RESERVE);
}

void pack_close(struct pack *p)
{
	unlink(p->path);
	if (p->env)
		env_put(p->env);
	p->env = NULL;
}

const char *pack_error(int failure)
{
	return mdb_strerror(failure);
}

static uint64_t tree_bytes(const MDB_stat *tree)
{
	return (uint64_t)(tree->ms_branch_pages + tree->ms_leaf_pages + tree->ms_overflow_pages) *
	       tree->ms_psize;
}

static uint64_t bytes_in_use(MDB_env *env)
{
	MDB_stat tree;

	mdb_env_stat(env, &tree);
	return tree_bytes(&tree);
}

uint64_t env_free_bytes(MDB_txn *txn, MDB_dbi dbi, uint64_t size)
{
	MDB_stat tree;

	if (mdb_stat(txn, dbi, &tree))
		return 0;
	return size - MIN(size, tree_bytes(&tree) + META_PAGES * tree.ms_psize);
}

/* If the file system tells no size, only the map limits the file. */
uint64_t env_room(MDB_txn *txn, MDB_dbi dbi)
{
	uint64_t most = MAP_SIZE, size = MAP_SIZE;
	MDB_stat tree = { 0 };
	struct statvfs fs;
	struct stat st;
	int fd;

	if (!mdb_env_get_fd(mdb_txn_env(txn), &fd) && !fstat(fd, &st)) {
		size = (uint64_t)st.st_size;
		if (!fstatvfs(fd, &fs) && fs.f_blocks)
			most = MIN(most, size + (uint64_t)fs.f_bavail * fs.f_frsize);
	}
	mdb_stat(txn, dbi, &tree);
	/* A damaged count of pages must not look like a full disk, which would stop the scrubs. */
	return most - MIN(most, MIN(tree_bytes(&tree), size));
}

/* The copy must not take the room that the commits need. */
[[nodiscard]] static int check_room(const struct pack *p, MDB_env *from)
{
	const uint64_t all = bytes_in_use(from), rest = all - MIN(all, bytes_in_use(p->env));
	struct statvfs fs;

	if (statvfs(p->path, &fs))
		return errno;
	return (uint64_t)fs.f_bavail * fs.f_frsize < rest + MIN(all, SPARE_ROOM) ? ENOSPC : 0;
}

/* A damaged file may have any length there. */
[[nodiscard]] static int put(const struct step *s, struct MDB_val *key, struct MDB_val *value,
			     unsigned int flags)
{
	if (value->mv_size > 2 * RECORD_MAX)
		return MDB_CORRUPTED;
	return (flags & MDB_APPEND ? 0 : env_prepare_put(s->to, s->dbi, key, value->mv_size)) ? :
	       mdb_put(s->to, s->dbi, key, value, flags);
}

static int repeat(const struct step *s, struct label at)
{
	MDB_val key = { at.length, at.bytes }, value;
	int rc = mdb_get(s->from, s->dbi, &key, &value);

	if (rc != MDB_NOTFOUND)
		return rc ? : put(s, &key, &value, 0);
	rc = mdb_del(s->to, s->dbi, &key, NULL);
	return rc == MDB_NOTFOUND ? 0 : rc;
}

static int repeat_edits(const struct step *s, const struct pack *p, const struct layers *edits)
{
	const struct label position = { { LABEL_POSITION }, 1 }, lineage = { { LABEL_LINEAGE }, 1 };
	const struct edit *e = layers_above(edits, &position);
	int rc = repeat(s, position) ? : repeat(s, lineage);

	for (; !rc && e && label_compare(&e->label, &p->next) < 0;
	     e = layers_above(edits, &e->label))
		rc = repeat(s, e->label);
	return rc;
}

static int repeat_purge(const struct step *s, const struct dead *dead)
{
	int rc = 0;
	size_t i;

	for (i = 0; !rc && i < dead->step; i++)
		rc = repeat(s, place_label(places_of(&dead->pass)[i]));
	return rc;
}

[[nodiscard]] static int copy_records(struct step *s, struct pack *p, size_t bytes)
{
	MDB_val key = { p->next.length, p->next.bytes }, value;
	int rc = mdb_cursor_get(s->cursor, &key, &value, MDB_SET_RANGE);

	while (!rc && bytes) {
		ahead_after(&s->ahead,
			    (struct bytes){ value.mv_data, MIN(value.mv_size, RECORD_MAX) });
		bytes -= MIN(bytes, value.mv_size + LABEL_MAX);
		rc = put(s, &key, &value, MDB_APPEND) ? :
		     mdb_cursor_get(s->cursor, &key, &value, MDB_NEXT);
	}
	if (!rc && key.mv_size != p->next.length)
		return MDB_CORRUPTED;
	if (!rc)
		memmove(p->next.bytes, key.mv_data, key.mv_size);
	p->complete = rc == MDB_NOTFOUND;
	return p->complete ? 0 : rc;
}

/* A step takes more than the commit has appended, so the copy reaches the end. */
static void copy_step(void *step)
{
	struct step *s = step;

	s->rc = repeat_edits(s, s->pack, s->edits) ? : repeat_purge(s, s->dead) ? :
		copy_records(s, s->pack, PACK_STEP + layers_size(s->edits));
}

void pack_step(struct pack *p, MDB_env *from, const struct layers *edits, const struct dead *dead)
{
	struct step s = { .pack = p, .edits = edits, .dead = dead };
	int rc = 0;

	if (!p->env) {
		unlink(p->path);
		p->next = label_of(LABEL_ALARM, 0, 0);
		rc = env_open(&p->env, p->path, true);
	}
	rc = rc ? : check_room(p, from) ? : mdb_txn_begin(from, NULL, MDB_RDONLY, &s.from) ? :
	     mdb_txn_begin(p->env, NULL, 0, &s.to) ? : mdb_dbi_open(s.to, NULL, 0, &s.dbi) ? :
	     mdb_cursor_open(s.from, s.dbi, &s.cursor);
	if (!rc)
		rc = guard_run(copy_step, &s) ? MDB_CORRUPTED : s.rc;
	ahead_reset(&s.ahead);
	if (rc)
		mdb_txn_abort(s.to);
	else
		rc = mdb_txn_commit(s.to);
	mdb_cursor_close(s.cursor);
	mdb_txn_abort(s.from);
	if (!rc)
		return;
	p->complete = false;
	p->failure = rc;
	pack_close(p);
}
