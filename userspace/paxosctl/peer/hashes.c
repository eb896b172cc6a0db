// SPDX-License-Identifier: GPL-2.0
/*
 * A node that trims past a member keeps the running hashes at which that member's log may end. So
 * the member can compare its log before a snapshot replaces it. P21d
 *
 * The file "hashes.N" of the member N is an array of records: the first instance, the last one, and
 * the hash of each instance from the first on. A record that fails its check is not known.
 */
#include <endian.h>
#include <fcntl.h>
#include <glob.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "ask.h"
#include "netlink/watch.h"

#define ENTRY_MIN	128	/* bytes of the log that an entry takes at least */
#define RECORDS		256	/* in one write */

enum { PLACE_FIRST, PLACE_LAST, PLACE_HASHES };

struct record {
	uint64_t number;
	uint64_t check;
};

/**
 * struct hashes - an open file
 * @st: the node
 * @fd: the file, negative = none
 * @first: its first instance
 * @last: the last instance for which it has room
 * @place: index in the file of @pending[0]
 * @count: number of records in @pending
 * @pending: records that are not written yet
 */
struct hashes {
	const struct store *st;
	int fd;
	uint64_t first;
	uint64_t last;
	uint64_t place;
	size_t count;
	struct record pending[RECORDS];
};

static const char *hashes_path(const struct store *st, uint32_t node, char path[PATH_MAX])
{
	char name[32];

	snprintf(name, sizeof(name), "hashes.%u", node);
	return store_path(st, name, path);
}

/* The key voids the file of an earlier journal, which may have had another log. */
static struct record record_of(const struct hashes *h, uint64_t place, uint64_t number)
{
	const uint64_t name = place < PLACE_HASHES ? place : h->first + place;
	const uint64_t text[] = { htobe64(name), htobe64(number) };
	struct record r = { .number = htobe64(number) };

	crypto_shorthash_siphash24((uint8_t *)&r.check, (const uint8_t *)text, sizeof(text),
				   h->st->group.incarnation);
	return r;
}

/* Returns 0 if the record is not known. */
static uint64_t hashes_read(const struct hashes *h, uint64_t place)
{
	struct record r;

	if (pread(h->fd, &r, sizeof(r), (off_t)(place * sizeof(r))) != sizeof(r))
		return 0;
	return record_of(h, place, be64toh(r.number)).check == r.check ? be64toh(r.number) : 0;
}

static bool hashes_open(struct hashes *h, const char *path, int flags)
{
	h->fd = open(path, flags | O_NOFOLLOW | O_CLOEXEC, 0600);
	h->first = hashes_read(h, PLACE_FIRST);
	h->last = hashes_read(h, PLACE_LAST);
	return h->first && h->last;
}

/* A trim must not depend on this file, so an error only leaves the records unknown. */
static void hashes_flush(struct hashes *h)
{
	const size_t size = sizeof(struct record);

	(void)snapshot_write_at(h->fd, h->pending, h->count * size, h->place * size);
	h->count = 0;
}

static void hashes_write(struct hashes *h, uint64_t place, uint64_t number)
{
	if (h->count == RECORDS || place != h->place + h->count)
		hashes_flush(h);
	if (!h->count)
		h->place = place;
	h->pending[h->count++] = record_of(h, place, number);
}

static void hashes_note(struct hashes *h, uint64_t instance, uint64_t hash)
{
	if (instance >= h->first && instance <= h->last)
		hashes_write(h, PLACE_HASHES + instance - h->first, hash);
}

static int hashes_entry_cb(const struct paxosnl_entry *entry, void *hashes)
{
	hashes_note(hashes, entry->instance, entry->hash);
	return 0;
}

/* Get the running hash at an instance from the trim point to the decided prefix, 0 = not known. */
uint64_t hashes_in_log(const struct store *st, uint64_t instance)
{
	struct paxos_base base;

	return instance && !base_get(st->nl, st->name, instance, &base) ? be64toh(base.hash) : 0;
}

/* Add the hashes that a trim up to @to removes. */
static void hashes_add(struct hashes *h, uint64_t to)
{
	const struct store *st = h->st;
	const uint64_t trim = st->group.trim, from = MAX(h->first, trim + 1);
	const uint64_t upto = MIN(h->last, to);

	hashes_note(h, trim, hashes_in_log(st, trim));
	if (from <= upto)
		watch_skim(st->nl, st->name, from, upto, hashes_entry_cb, h);
	hashes_flush(h);
}

/* Get the trim point, or a later instance if a recovery's jump follows it. */
static uint64_t hashes_oldest(const struct paxosnl_group *g)
{
	const uint64_t entries_max = g->log_size / ENTRY_MIN;

	return g->prefix - MIN(g->prefix - g->trim, entries_max);
}

static void hashes_keep_for(struct store *st, const struct paxosnl_member *member, uint64_t to)
{
	const bool silent = member_is_silent(member);
	const bool keeps_up = !silent && member->prefix >= st->group.trim;
	const uint64_t least = source_least_prefix(member->prefix, silent);
	const uint64_t from = MAX(MAX(least, hashes_oldest(&st->group)), 1);
	struct hashes h = { .st = st };
	char path[PATH_MAX];
	bool begins;

	hashes_path(st, member->node, path);
	if (least && least >= st->group.trim)
		unlink(path);
	/* The snapshots need the room more. */
	if (from >= to || store_lacks_room(st, (to - from) * sizeof(struct record)))
		return;
	begins = !hashes_open(&h, path, O_RDWR | O_CREAT) || member->prefix > h.last ||
		 (keeps_up && least > h.first + SOURCE_AHEAD_MAX);
	if (h.fd < 0)
		return;
	if (begins)
		h.first = from;
	/* The end moves with the member's reports, so it stays while the member is away. */
	if (begins || ((silent || keeps_up) && member->prefix + SOURCE_AHEAD_MAX > h.last)) {
		h.last = MAX(st->group.prefix, member->prefix) + SOURCE_AHEAD_MAX;
		hashes_write(&h, PLACE_FIRST, h.first);
		hashes_write(&h, PLACE_LAST, h.last);
	}
	hashes_add(&h, to);
	if (silent || member->prefix < to)
		fdatasync(h.fd);
	close(h.fd);
}

/* Delete the files of the nodes that are not among the @members. */
static void hashes_tidy(const struct store *st, uint64_t members)
{
	char pattern[PATH_MAX];
	glob_t found;
	size_t i;

	if (glob(store_path(st, "hashes.*", pattern), GLOB_NOSORT, NULL, &found))
		return;
	for (i = 0; i < found.gl_pathc; i++) {
		const unsigned long node = strtoul(strrchr(found.gl_pathv[i], '.') + 1, NULL, 10);

		if (node && node <= PAXOS_NODE_MAX && !(members & nodes_only((uint32_t)node)))
			unlink(found.gl_pathv[i]);
	}
	globfree(&found);
}

/* Call this before a trim up to @to, with @member[i] for each bit i of @members. */
void hashes_keep(struct store *st, const struct paxosnl_member *member, uint64_t members,
		 uint64_t to)
{
	uint32_t i;

	hashes_tidy(st, members);
	for_each_index(i, members)
		hashes_keep_for(st, &member[i], to);
}

/* Get this node's running hash at @instance for the member @node, 0 = not known. */
uint64_t hashes_find(struct store *st, uint32_t node, uint64_t instance)
{
	struct hashes h = { .st = st };
	char path[PATH_MAX];
	uint64_t hash = hashes_in_log(st, instance);

	if (hash)
		return hash;
	if (hashes_open(&h, hashes_path(st, node, path), O_RDONLY) && instance >= h.first &&
	    instance <= h.last)
		hash = hashes_read(&h, PLACE_HASHES + instance - h.first);
	if (h.fd >= 0)
		close(h.fd);
	return hash;
}
