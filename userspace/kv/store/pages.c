// SPDX-License-Identifier: GPL-2.0
/* See pages.h. */
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include "guard.h"
#include "pages.h"
#include "snapshot/medium.h"

#define FREE_DBI	0
#define WRONG_LIST	"its list of free pages is wrong"

struct listing {
	struct pages *pages;
	const struct disk *disk;
	MDB_cursor *cursor;
	size_t limit;	/* no page has this number, or a higher one */
	size_t free;
	size_t highest;
};

static void read_free_list(void *listing)
{
	struct listing *l = listing;
	size_t records = 0, count, page, i;
	MDB_val key, value;

	while (found(l->disk, mdb_cursor_get(l->cursor, &key, &value, MDB_NEXT))) {
		memcpy(&count, value.mv_data, sizeof(count));
		if (count >= value.mv_size / sizeof(count) || ++records > l->limit)
			file_give_up(l->disk, WRONG_LIST);
		for (i = 1; i <= count; i++) {
			memcpy(&page, (char *)value.mv_data + i * sizeof(page), sizeof(page));
			if (page < META_PAGES || page >= l->limit || l->pages->is_free[page]++)
				file_give_up(l->disk, WRONG_LIST);
			l->highest = MAX(l->highest, page);
		}
		l->free += count;
	}
}

static size_t count_tree(struct pages *p, const struct disk *d, MDB_dbi dbi)
{
	MDB_stat tree;

	must(d, mdb_stat(p->txn, dbi, &tree));
	p->size = tree.ms_psize;
	p->roots += !!tree.ms_depth;
	return tree.ms_branch_pages + tree.ms_leaf_pages + tree.ms_overflow_pages;
}

/* Each page is a meta page, a page of one of the two trees, or listed as free exactly once. */
const char *pages_read(struct pages *p, const struct disk *d, MDB_txn *txn, size_t count)
{
	struct listing l = { p, d };
	const char *why;

	*p = (struct pages){ txn };
	p->used = count_tree(p, d, FREE_DBI);
	p->used += count_tree(p, d, d->dbi);
	l.limit = count ? : MAP_SIZE / p->size;
	if (l.limit > MAP_SIZE / p->size || p->used > l.limit)
		return WRONG_LIST;
	p->is_free = allocate(l.limit);
	must(d, mdb_cursor_open(txn, FREE_DBI, &l.cursor));
	why = guard_run(read_free_list, &l);
	mdb_cursor_close(l.cursor);
	p->count = META_PAGES + p->used + l.free;
	if (!why && (p->count > l.limit || p->count < count || l.highest >= p->count))
		return WRONG_LIST;
	return why;
}

const char * const pages_unread = "not all pages could be read";

struct comparison {
	const struct pages *pages;
	int cached;		/* LMDB's descriptor of the file */
	struct medium disk;
	uint8_t *from_cache, *from_disk;
	bool is_partial;
};

/* LMDB does not tell where its map begins. */
static void *find_map(const void *inside)
{
	FILE *maps = fopen("/proc/self/maps", "re");
	char *line = NULL, *map = NULL;
	uintptr_t start, end;
	uint64_t offset;
	size_t room;

	while (maps && !map && getline(&line, &room, maps) > 0)
		if (sscanf(line, "%" SCNxPTR "-%" SCNxPTR " r--s %" SCNx64, &start, &end,
			   &offset) == 3 && (uintptr_t)inside - start < end - start)
			map = (char *)start - offset;
	free(line);
	if (maps)
		fclose(maps);
	return map;
}

static const char *compare_bytes(const struct comparison *c, size_t first, size_t count)
{
	const size_t size = c->pages->size;
	size_t i;

	for (i = 0; i < count; i++)
		if (!c->pages->is_free[first + i] &&
		    memcmp(c->from_disk + i * size, c->from_cache + i * size, size))
			return "the disk returns other bytes than were written";
	return NULL;
}

/* All these pages are in use. The cache comes first, because the read of the disk may evict it. */
static const char *compare_run(struct comparison *c, size_t first, size_t count)
{
	const size_t length = count * c->pages->size;
	const off64_t at = (off64_t)first * (off64_t)c->pages->size;
	const bool has_cache = pread64(c->cached, c->from_cache, length, at) == (ssize_t)length;
	const ssize_t got = medium_read(&c->disk, c->from_disk, length, at);

	if (got < 0 && medium_is_bad((int)-got))
		return UNREADABLE;
	if (has_cache && got == (ssize_t)length)
		return compare_bytes(c, first, count);
	c->is_partial = true;
	return NULL;
}

/* One read normally suffices. But a free page may be unreadable, dirty, or beyond the file. */
static const char *compare_window(struct comparison *c, size_t first, size_t count)
{
	const size_t length = count * c->pages->size, end = first + count;
	const off64_t at = (off64_t)first * (off64_t)c->pages->size;
	const uint8_t *is_free = c->pages->is_free;
	const char *why = NULL;
	size_t next;

	if (!medium_is_cached(&c->disk, length, at))
		return NULL;
	if (pread64(c->cached, c->from_cache, length, at) == (ssize_t)length &&
	    medium_read_direct(&c->disk, c->from_disk, length, at) == (ssize_t)length)
		return compare_bytes(c, first, count);
	for (; !why && first < end; first = next + 1) {
		for (next = first; next < end && !is_free[next];)
			next++;
		if (next > first)
			why = compare_run(c, first, next - first);
	}
	return why;
}

/*
 * A walk reads through the page cache, which may hide what the disk has. Dropping the cache would
 * slow the clients down, and would lose the good copy of a bad block. So the cached pages are
 * compared here, and the walk gets the others from the disk. Commits write only free pages, and the
 * two meta pages.
 */
static const char *compare_all(struct comparison *c, scrub_pace pace, void *data)
{
	const struct pages *p = c->pages;
	const char *why = NULL;
	size_t first, count, used, i;

	for (first = META_PAGES; !why && first < p->count; first += count) {
		count = MIN(MEDIUM_READ_MAX / p->size, p->count - first);
		for (used = 0, i = 0; i < count; i++)
			used += !p->is_free[first + i];
		if (used)
			why = compare_window(c, first, count);
		if (!pace(used * p->size, data))
			break;
	}
	return why ? : c->is_partial ? pages_unread : NULL;
}

const char *pages_compare(const struct pages *p, const void *record, scrub_pace pace, void *data)
{
	struct comparison c = { p };
	const char *why;
	char *path;

	if (mdb_env_get_fd(mdb_txn_env(p->txn), &c.cached))
		return pages_unread;
	path = text_of("/proc/self/fd/%d", c.cached);
	c.disk = (struct medium){ open64(path, O_RDONLY | O_CLOEXEC), find_map(record) };
	free(path);
	if (c.disk.fd < 0)
		return pages_unread;
	c.from_disk = aligned_alloc(MEDIUM_ALIGNMENT, 2 * MEDIUM_READ_MAX);
	if (!c.from_disk)
		die(EXIT_FAILED, "no memory for a scrub");
	c.from_cache = c.from_disk + MEDIUM_READ_MAX;
	why = compare_all(&c, pace, data);
	free(c.from_disk);
	close(c.disk.fd);
	return why;
}
