// SPDX-License-Identifier: GPL-2.0
/* See pages.h. */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "guard.h"
#include "pages.h"

#define FREE_DBI	0
#define WINDOW		(256 * KIB)	/* of one read from the disk */
#define PAGE_MIN	(4 * KIB)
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

struct comparison {
	const struct pages *pages;
	int cached, direct;	/* descriptors of the file */
	uint8_t *from_cache, *from_disk;
};

/* If the kernel does not tell, all pages count as cached. */
static bool has_cached_page(int fd, off64_t at, size_t length)
{
	void *map = mmap64(NULL, length, PROT_READ, MAP_SHARED, fd, at);
	unsigned char is_cached[WINDOW / PAGE_MIN] = { 0 };
	bool has = map == MAP_FAILED || mincore(map, length, is_cached);
	size_t i;

	for (i = 0; i < ARRAY_SIZE(is_cached); i++)
		has |= is_cached[i] & 1;
	if (map != MAP_FAILED)
		munmap(map, length);
	return has;
}

bool is_medium_error(int error)
{
	return error == EIO || error == EBADMSG || error == EILSEQ || error == ENODATA ||
	       error == EUCLEAN;
}

/* The last free pages may never have been written, so the file may end before them. */
static const char *compare_run(const struct comparison *c, size_t first, size_t count)
{
	const size_t size = c->pages->size;
	const off64_t at = (off64_t)first * (off64_t)size;
	const ssize_t length = pread64(c->direct, c->from_disk, count * size, at);
	const bool is_unreadable = length < 0 && is_medium_error(errno);
	const char *why = NULL;
	size_t i;

	if (count == 1 && is_unreadable)
		return UNREADABLE;
	if (length < 0 && !is_unreadable)
		return NULL;
	if (length != (ssize_t)(count * size) ||
	    pread64(c->cached, c->from_cache, count * size, at) != length) {
		for (i = 0; count > 1 && !why && i < count; i++)
			if (!c->pages->is_free[first + i])
				why = compare_run(c, first + i, 1);
		return why;
	}
	for (i = 0; i < count; i++)
		if (!c->pages->is_free[first + i] &&
		    memcmp(c->from_disk + i * size, c->from_cache + i * size, size))
			return "the disk returns other bytes than were written";
	return NULL;
}

/*
 * A walk reads through the page cache, which may hide what the disk has. Dropping the cache would
 * slow the clients down, and would lose the good copy of a bad block. So the cached pages are
 * compared here, and the walk gets the others from the disk. Commits write only free pages, and the
 * two meta pages.
 */
static const char *compare_all(const struct comparison *c, scrub_pace pace, void *data)
{
	const struct pages *p = c->pages;
	const char *why = NULL;
	size_t first, count, used, i;

	for (first = META_PAGES; !why && first < p->count; first += count) {
		count = MIN(WINDOW / p->size, p->count - first);
		for (used = 0, i = 0; i < count; i++)
			used += !p->is_free[first + i];
		if (used && has_cached_page(c->cached, (off64_t)first * (off64_t)p->size,
					    count * p->size))
			why = compare_run(c, first, count);
		if (!pace(used * p->size, data))
			break;
	}
	return why;
}

/* A file system without direct I/O, such as tmpfs, normally has no disk below its cache. */
const char *pages_compare(const struct pages *p, scrub_pace pace, void *data)
{
	struct comparison c = { p };
	const char *why = NULL;
	char *path;

	if (mdb_env_get_fd(mdb_txn_env(p->txn), &c.cached))
		return NULL;
	path = text_of("/proc/self/fd/%d", c.cached);
	c.direct = open64(path, O_RDONLY | O_DIRECT | O_CLOEXEC);
	free(path);
	if (c.direct < 0)
		return NULL;
	c.from_disk = aligned_alloc(WINDOW, 2 * WINDOW);
	if (!c.from_disk)
		die(EXIT_FAILED, "no memory for a scrub");
	c.from_cache = c.from_disk + WINDOW;
	why = compare_all(&c, pace, data);
	free(c.from_disk);
	close(c.direct);
	return why;
}
