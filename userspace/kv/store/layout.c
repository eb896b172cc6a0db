// SPDX-License-Identifier: GPL-2.0
/*
 * Checks the fields of LMDB's pages that only a commit uses. A wrong one harms no read, but the
 * next commit that touches its page would free a page in use, or write beyond the page's copy.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "head.h"
#include "pages.h"
#include "snapshot/medium.h"

#define AHEAD		(128 * KIB)	/* the most that Linux reads for one request by default */
#define AHEAD_COUNT	4
#define BAD_PAGE	"a page is not valid"

/* These are as in LMDB 0.9, in the host's byte order. */
enum page_kind { BRANCH = 1, LEAF = 2, OVERFLOW = 4, META = 8 };
#define NODE_OVERFLOWS	1

struct page_head {
	size_t number;
	uint16_t unused, kind;
	union {
		struct {
			uint16_t lower, upper;	/* offsets of the free space */
		};
		uint32_t length;	/* of an overflow, in pages */
	};
};

struct page_node {
	uint32_t number;	/* in a leaf, the size of the value; in a branch, the child */
	uint16_t flags;		/* in a branch, the child's upper bits */
	uint16_t key_size;
};

struct survey {
	const struct pages *pages;
	int fd;
	uint8_t *bytes;		/* of one page */
	uint8_t *has_parent;	/* for each page */
	size_t runs, children;	/* a run is a page of a tree, or an overflow */
	off64_t requested;	/* end of the read-ahead */
	int error;		/* of a read, -1 = the file ends too early */
};

static bool read_page(struct survey *s, size_t number, struct page_head *head)
{
	const off64_t at = (off64_t)number * (off64_t)s->pages->size;
	ssize_t length;

	s->requested = MAX(s->requested, at);
	for (; s->requested < at + AHEAD_COUNT * (off64_t)AHEAD; s->requested += (off64_t)AHEAD)
		posix_fadvise64(s->fd, s->requested, AHEAD, POSIX_FADV_WILLNEED);
	length = pread64(s->fd, s->bytes, s->pages->size, at);
	if (length != (ssize_t)s->pages->size)
		s->error = length < 0 ? errno : -1;
	memcpy(head, s->bytes, sizeof(*head));
	return !s->error;
}

static bool adopt(struct survey *s, uint64_t child)
{
	s->children++;
	return child >= META_PAGES && child < s->pages->count && !s->pages->is_free[child] &&
	       !s->has_parent[child]++;
}

/* Returns the bytes that the node takes, or 0 if it is not valid. */
static size_t measure_node(struct survey *s, bool is_leaf, size_t at)
{
	struct page_node node;
	uint64_t size;
	size_t child;

	if (at % 2 || at + sizeof(node) > s->pages->size)
		return 0;
	memcpy(&node, s->bytes + at, sizeof(node));
	size = sizeof(node) + node.key_size;
	if (is_leaf)
		size += node.flags ? sizeof(child) : node.number;
	if (at + size > s->pages->size || (is_leaf && node.flags & ~NODE_OVERFLOWS))
		return 0;
	if (!is_leaf && !adopt(s, node.number | (uint64_t)node.flags << 32))
		return 0;
	if (is_leaf && node.flags) {
		memcpy(&child, s->bytes + at + size - sizeof(child), sizeof(child));
		if (!adopt(s, child))
			return 0;
	}
	return (size_t)(size + size % 2);
}

/* LMDB leaves no gap between the nodes at the end of a page. */
static bool nodes_fill_page(struct survey *s, const struct page_head *head)
{
	size_t pointer, size, taken = 0;
	uint16_t at;

	if (head->lower % 2 || head->lower > head->upper || head->upper > s->pages->size)
		return false;
	for (pointer = sizeof(*head); pointer < head->lower; pointer += sizeof(at)) {
		memcpy(&at, s->bytes + pointer, sizeof(at));
		size = at < head->upper ? 0 : measure_node(s, head->kind == LEAF, at);
		if (!size)
			return false;
		taken += size;
	}
	return taken == s->pages->size - head->upper;
}

/* Returns the number of pages in the run that begins there, or 0 if it is not valid. */
static size_t measure_run(struct survey *s, size_t number)
{
	const struct pages *p = s->pages;
	struct page_head head;

	if (!read_page(s, number, &head) || head.number != number)
		return 0;
	s->runs++;
	if (head.kind == BRANCH || head.kind == LEAF)
		return nodes_fill_page(s, &head);
	if (head.kind != OVERFLOW || head.length > p->count - number)
		return 0;
	return memchr(p->is_free + number, 1, head.length) ? 0 : head.length;
}

/* Commits leave the head of a meta page as it is, and only the next start would read it. */
static bool is_valid(struct survey *s, scrub_pace pace, void *data)
{
	const struct pages *p = s->pages;
	struct page_head head;
	size_t number, length;

	for (number = 0; number < META_PAGES; number++)
		if (!read_page(s, number, &head) || !(head.kind & META) || !head_is_own(s->bytes))
			return false;
	for (; number < p->count; number += length) {
		length = p->is_free[number] ? 1 : measure_run(s, number);
		if (!length)
			return false;
		if (pace && !p->is_free[number] && !pace(length * p->size, data))
			return true;
	}
	return s->runs == s->children + p->roots;
}

const char *pages_check_layout(const struct pages *p, scrub_pace pace, void *data)
{
	struct survey s = { p, .bytes = allocate(p->size), .has_parent = allocate(p->count) };
	const bool valid = !mdb_env_get_fd(mdb_txn_env(p->txn), &s.fd) && is_valid(&s, pace, data);

	free(s.bytes);
	free(s.has_parent);
	if (s.error > 0)
		return medium_is_bad(s.error) ? UNREADABLE : pages_unread;
	return valid ? NULL : BAD_PAGE;
}
