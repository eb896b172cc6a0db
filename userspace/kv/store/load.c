// SPDX-License-Identifier: GPL-2.0
/* Fills an empty disk from a snapshot. walk.c writes snapshots. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>

#include "difference.h"
#include "file.h"

#define LOAD_STEP	(8 * MIB)	/* LMDB keeps the memory of its largest transaction */

/* The disk writes one step of a load while the next is read. disk_write() later flushes all. */
[[nodiscard]] static bool commit_step(struct writing *w)
{
	struct disk *d = w->disk;
	bool had_room;
	int fd;

	must(d, mdb_env_set_flags(d->env, MDB_NOSYNC, 1));
	had_room = write_end(w);
	must(d, mdb_env_set_flags(d->env, MDB_NOSYNC, 0));
	must(d, mdb_env_get_fd(d->env, &fd));
	if (sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE) &&
	    errno != ENOSYS)
		must(d, errno);
	return had_room;
}

const char *const disk_invalid_snapshot = "its records are not valid";

/* Only the record of a difference may follow. */
static bool is_at_end(FILE *file)
{
	uint8_t rest[DIFFERENCE_SIZE + 1];
	const size_t length = fread(rest, 1, sizeof(rest), file);
	struct difference d;

	return !length || (length == DIFFERENCE_SIZE && difference_decode(&d, rest));
}

[[nodiscard]] static const char *load_records(struct writing *w, FILE *file, struct buffer *record)
{
	struct label last = position_label, label = label_of(0, 0, 0);
	uint8_t head[MAGIC_SIZE];
	size_t length, dirty = 0;

	if (!fread(head, MAGIC_SIZE, 1, file) || memcmp(head, SNAPSHOT_MAGIC, MAGIC_SIZE - 4))
		return "it is not from paxos-kv";
	if (memcmp(head, SNAPSHOT_MAGIC, MAGIC_SIZE))
		return "it is of a later release: upgrade paxos-kv";
	while (fread(label.bytes, 1, 1, file)) {
		if (!label.bytes[0])
			return is_at_end(file) ? NULL : disk_invalid_snapshot;
		if (!fread(label.bytes + 1, label.length - 1, 1, file) || !fread(head, 4, 1, file))
			break;
		length = (size_t)number_get(head, 4);
		if (length > RECORD_MAX || label.bytes[0] < LABEL_ALARM ||
		    memcmp(label.bytes, last.bytes, LABEL_MAX) <= 0)
			return disk_invalid_snapshot;
		if (fread(buffer_reserve(record, length), 1, length, file) != length)
			break;
		if (w->disk->watcher && !w->disk->watcher(w->disk, length))
			return strerror(ENOSPC);
		write_edit(w, label, (struct bytes){ record->data, length });
		last = label;
		dirty += length + LABEL_MAX + SUM_SIZE;
		if (dirty < LOAD_STEP)
			continue;
		if (!commit_step(w))
			return strerror(w->lack);
		*w = write_begin(w->disk);
		dirty = 0;
	}
	return ferror(file) ? strerror(errno) : disk_invalid_snapshot;
}

const char *disk_load(struct disk *d, FILE *file)
{
	struct buffer record = { NULL };
	struct writing w = write_begin(d);
	const char *why = load_records(&w, file, &record);

	if (why)
		mdb_txn_abort(w.txn);
	else if (!write_end(&w))
		why = strerror(w.lack);
	if (!w.lack)
		disk_settle(d);
	d->plan.lack = w.lack;
	buffer_free(&record);
	return why;
}
