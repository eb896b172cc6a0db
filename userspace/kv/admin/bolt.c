// SPDX-License-Identifier: GPL-2.0
/* Reading the B+ trees in a file of bbolt, etcd's database, from a little-endian host. */
#include "bolt.h"

#define MAGIC		0xed0cdaed
#define VERSION		2
#define PAGE_MIN	512
#define DEPTH_MAX	32
#define BAD_PAGE	"a page is malformed"

/* The offsets of the fields in each structure, and its size. */
enum { PAGE_ID, PAGE_KIND = 8, PAGE_COUNT = 10, PAGE_OVERFLOW = 12, PAGE_HEAD = 16 };
enum {
	META_MAGIC = PAGE_HEAD, META_VERSION = 20, META_PAGE_SIZE = 24, META_ROOT = 32,
	META_PAGES = 56, META_TXN = 64, META_SUM = 72, META_SIZE = 80,
};

enum { LEAF_FLAGS, LEAF_OFFSET = 4, LEAF_KEY = 8, LEAF_VALUE = 12, BRANCH_CHILD = 8, ELEMENT = 16 };
enum { BUCKET_ROOT, BUCKET_HEAD = 16 };

enum { KIND_BRANCH = 1, KIND_LEAF };
enum { FLAG_BUCKET = 1 };

struct walk {
	const struct bolt *bolt;
	bolt_cb each;
	void *data;
	uint32_t flags;		/* that each record must have */
	uint64_t visited;	/* bytes; more than the file has means that it shares some */
	struct bytes last_key;
};

struct search {
	const char *name;
	struct bytes found;
};

static uint64_t get(const uint8_t *from, size_t size)
{
	uint64_t little = 0;

	memcpy(&little, from, size);
	return le64toh(little);
}

bool bolt_has_magic(struct bytes file)
{
	return file.length >= META_VERSION && get(file.data + META_MAGIC, 4) == MAGIC;
}

/* The checksum is FNV-1a. */
static bool meta_is_intact(const uint8_t *meta)
{
	uint64_t sum = 0xcbf29ce484222325;
	size_t at;

	for (at = META_MAGIC; at < META_SUM; at++)
		sum = (sum ^ meta[at]) * 0x100000001b3;
	return sum == get(meta + META_SUM, 8);
}

const char *bolt_open(struct bolt *b, struct bytes file, bool may_be_torn)
{
	const uint8_t *meta = file.data, *second;

	if (file.length < META_SIZE || !bolt_has_magic(file) ||
	    get(meta + META_VERSION, 4) != VERSION)
		return "its database has an unknown version";
	*b = (struct bolt){ file, (size_t)get(meta + META_PAGE_SIZE, 4) };
	if (b->page_size < PAGE_MIN || b->page_size > file.length / 2)
		return "the size of its pages is not valid";
	second = meta + b->page_size;
	if (may_be_torn && !meta_is_intact(meta))
		meta = second;
	if (may_be_torn && !meta_is_intact(second))
		second = meta;
	if (!meta_is_intact(meta) || !meta_is_intact(second))
		return "the checksum of its head is wrong";
	if (get(second + META_TXN, 8) > get(meta + META_TXN, 8))
		meta = second;
	b->root = get(meta + META_ROOT, 8);
	return get(meta + META_PAGES, 8) > file.length / b->page_size ? "it ends too early" : NULL;
}

/* Returns no bytes if there is no such page. */
static struct bytes page_at(const struct bolt *b, uint64_t id)
{
	const size_t pages = b->file.length / b->page_size;
	const uint8_t *page = id < pages ? b->file.data + id * b->page_size : NULL;

	if (!page || get(page + PAGE_ID, 8) != id || get(page + PAGE_OVERFLOW, 4) >= pages - id)
		return (struct bytes){ NULL };
	return (struct bytes){ page, ((size_t)get(page + PAGE_OVERFLOW, 4) + 1) * b->page_size };
}

/* @room is the rest of the page, from @element on. */
static const char *visit_record(struct walk *w, const uint8_t *element, size_t room)
{
	const uint64_t offset = get(element + LEAF_OFFSET, 4);
	struct bytes key = { .length = (size_t)get(element + LEAF_KEY, 4) };
	struct bytes value = { .length = (size_t)get(element + LEAF_VALUE, 4) };

	if (offset + key.length + value.length > room || get(element + LEAF_FLAGS, 4) != w->flags)
		return BAD_PAGE;
	key.data = element + offset;
	value.data = key.data + key.length;
	if (bytes_compare(key, w->last_key) <= 0)
		return "its records are out of order";
	w->last_key = key;
	w->visited += key.length + value.length;
	return w->each(key, value, w->data);
}

static const char *visit_page(struct walk *w, struct bytes page, unsigned int depth)
{
	const char *why = NULL;
	size_t at, end, kind;

	if (page.length < PAGE_HEAD || depth > DEPTH_MAX)
		return BAD_PAGE;
	kind = (size_t)get(page.data + PAGE_KIND, 2);
	end = PAGE_HEAD + (size_t)get(page.data + PAGE_COUNT, 2) * ELEMENT;
	if (end > page.length || (kind != KIND_LEAF && (kind != KIND_BRANCH || end == PAGE_HEAD)))
		return BAD_PAGE;
	for (at = PAGE_HEAD; !why && at < end; at += ELEMENT) {
		w->visited += ELEMENT;
		if (w->visited > w->bolt->file.length)
			why = BAD_PAGE;
		else if (kind == KIND_LEAF)
			why = visit_record(w, page.data + at, page.length - at);
		else
			why = visit_page(w, page_at(w->bolt, get(page.data + at + BRANCH_CHILD, 8)),
					 depth + 1);
	}
	return why;
}

static const char *match_bucket(struct bytes key, struct bytes value, void *search)
{
	struct search *s = search;

	if (bytes_are(key, s->name))
		s->found = value;
	return NULL;
}

const char *bolt_walk(const struct bolt *b, const char *bucket, bolt_cb each, void *data)
{
	struct search s = { bucket };
	struct walk buckets = { b, match_bucket, &s, FLAG_BUCKET }, records = { b, each, data };
	const char *why = visit_page(&buckets, page_at(b, b->root), 0);
	struct bytes inner;
	uint64_t root;

	if (why || s.found.length < BUCKET_HEAD)
		return why ? : "a bucket is missing";
	/* A small bucket has no root, and its only page follows its head. */
	root = get(s.found.data + BUCKET_ROOT, 8);
	inner = (struct bytes){ s.found.data + BUCKET_HEAD, s.found.length - BUCKET_HEAD };
	return visit_page(&records, root ? page_at(b, root) : inner, 0);
}
