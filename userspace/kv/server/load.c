// SPDX-License-Identifier: GPL-2.0
/* Watches the thread that loads a snapshot: does it get further, and does the new store fit? */
#include <inttypes.h>
#include <sys/statvfs.h>

#include "server.h"

#define LOOK_BYTES	(256 * KIB)	/* between two looks at the disk */
#define SPARE		(2 * LOOK_BYTES)	/* for these, and for the small files of the node */

static int directory = -1;
static const char *directory_path;
static unsigned long records;	/* atomic */
static uint64_t needed;		/* free bytes for the last load if it had no room, else 0 */

/* The thread has this from load_begin() to load_end(). All numbers are bytes. */
static struct {
	uint64_t size, read;	/* of the snapshot */
	uint64_t file;		/* of the new store, at the last look */
	uint64_t unwritten;	/* that the records in memory will add to it */
	uint64_t unseen;	/* likewise, since that look */
	bool is_full;
	bool has_failed;	/* a write has had no room, though the last look saw some */
} load;

/* Bytes of a store for each byte of a snapshot. An attempt that fails makes this exact. */
static double growth = 1;

void load_set_directory(int fd, const char *path)
{
	directory = fd;
	directory_path = path;
}

static uint64_t lacking(uint64_t bytes)
{
	struct statvfs fs;

	if (fstatvfs(directory, &fs) || !fs.f_blocks)
		return 0;
	return bytes + SPARE - MIN(bytes + SPARE, (uint64_t)fs.f_bavail * fs.f_frsize);
}

/* LMDB gives a long record pages of its own, and splits no short one. */
static uint64_t record_cost(size_t page, size_t length)
{
	const size_t node = length + 2 * LABEL_MAX, usable = page - LABEL_MAX;

	return node > usable / 2 ? (node + page - 1) / page * page : page / (usable / node);
}

bool load_note_record(const struct disk *d, size_t length)
{
	uint64_t file;

	__atomic_store_n(&records, records + 1, __ATOMIC_RELAXED);
	if (!length)
		return true;
	load.read += length + LABEL_MAX;
	load.unseen += record_cost(disk_page_size(d), length);
	if (load.unseen < LOOK_BYTES)
		return true;
	file = disk_size(d);
	load.unwritten = (file == load.file ? load.unwritten : 0) + load.unseen;
	load.file = file;
	load.unseen = 0;
	load.is_full = lacking(load.unwritten);
	return !load.is_full;
}

void load_note_lack(void)
{
	load.has_failed = true;
}

bool load_has_advanced(void)
{
	static unsigned long seen;
	const unsigned long before = seen;

	seen = __atomic_load_n(&records, __ATOMIC_RELAXED);
	return seen != before;
}

bool load_begin(uint64_t size)
{
	load = (typeof(load)){ size };
	needed = (uint64_t)(growth * (double)size);
	if (!lacking(needed))
		needed = 0;
	return !needed;
}

bool load_end(void)
{
	growth = load.is_full ? (double)(load.file + load.unwritten) / (double)load.read : 1;
	needed = load.is_full || load.has_failed ? (uint64_t)(growth * (double)load.size) : 0;
	return !needed;
}

static const char *shortage_of(uint64_t bytes)
{
	static char text[PAXOSNL_REPORT_MAX];
	const uint64_t more = bytes ? lacking(bytes) : 0;

	if (more)
		snprintf(text, sizeof(text), "%" PRIu64 " more free bytes in %.150s", more,
			 directory_path);
	return more ? text : NULL;
}

const char *load_shortage(void)
{
	return shortage_of(needed);
}

/* Each step asks, so the answer is kept for a second. */
const char *load_coming_shortage(void)
{
	static const char *shortage;
	static uint64_t next;

	if (server.now >= next) {
		next = server.now + SECOND;
		shortage = shortage_of((uint64_t)store_used(server.store));
	}
	return shortage;
}

/* E20: a repair also fetches a snapshot, and its store may take as many pages as the old one. */
static const char *find_repair_shortage(void)
{
	const struct disk *d = server.store->disk;
	const uint64_t pages = disk_size(d) - MIN(disk_free_bytes(d), disk_size(d));
	const uint64_t store = MAX((uint64_t)store_used(server.store), pages);
	const uint64_t more = server.log ? paxosnl_log_rebuild_lacks(server.log, store) : 0;
	static char text[80];

	if (more <= lacking(store))
		return shortage_of(store);
	snprintf(text, sizeof(text), "%" PRIu64 " more free bytes on the disk of the node's snapshots",
		 more);
	return text;
}

const char *load_repair_shortage(void)
{
	static const char *shortage;
	static uint64_t next;

	if (server.now >= next) {
		next = server.now + SECOND;
		shortage = find_repair_shortage();
	}
	return shortage;
}
