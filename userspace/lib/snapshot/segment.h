/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Segments keep the trimmed values that no application's state covers. A segment is a snapshot file
 * that has all such values above &snapshot.after, up to &snapshot.instance. A tombstone is a
 * segment without values, for a range whose values are gone. A range without either is a hole,
 * which the helper fills from the members. Functions fail as in snapshot.h. P22b
 */
#ifndef PAXOSNL_SEGMENT_H
#define PAXOSNL_SEGMENT_H

#include "logic/descent.h"
#include "snapshot.h"

#define SEGMENT_PREFIX		"segment."
#define SEGMENT_DAMAGED_PREFIX	"damaged." SEGMENT_PREFIX
#define SEGMENT_LOCK		"segments"
#define SEGMENT_NAME_MAX	48

/* The most bytes of records in one segment. This bounds the search for a value within it. */
#define SEGMENT_BYTES		(16 * SNAPSHOT_BLOCK)

/**
 * struct segment_value - a kept value
 * @entry: as the log had it, but without the group and &paxosnl_entry.previous
 * @prior: no earlier value of its topic is above this instance
 */
struct segment_value {
	struct paxosnl_entry entry;
	uint64_t prior;
};

/**
 * struct segment_cursor - a place in a segment; zeroed = its start
 * @bytes: the present block, allocated
 * @length: length of that block
 * @at: offset of the next record in it
 * @blocks: number of blocks that were read
 */
struct segment_cursor {
	uint8_t *bytes;
	size_t length;
	size_t at;
	uint64_t blocks;
};

/**
 * struct segments - the segments of a node
 * @st: the node
 * @log: the origin and the recoveries of its log; a segment of another log counts as absent
 * @lock: see segments_lock(), -1 = it is not held
 * @reserve: a write fails with -ENOSPC if it would leave fewer bytes free
 * @found_damage: a segment has been set aside since segments_open()
 */
struct segments {
	struct store *st;
	struct paxos_channel_journal log;
	int lock;
	uint64_t reserve;
	bool found_damage;
};

/**
 * struct segment_info - what the file of a segment has
 * @after: as in &struct snapshot
 * @last: &snapshot.instance
 * @bytes: the disk space that it takes
 * @kind: &snapshot.segment
 * @inode: of the file
 */
struct segment_info {
	uint64_t after;
	uint64_t last;
	uint64_t bytes;
	enum segment_kind kind;
	uint64_t inode;
};

/**
 * struct segment_list - all segments and tombstones of a node
 * @items: sorted by &segment_info.after, allocated
 * @count: their number
 */
struct segment_list {
	struct segment_info *items;
	size_t count;
};

/**
 * struct segment_writer - writes consecutive segments
 * @all: where to
 * @after: the next segment begins above this instance
 * @last: instance of the last value in @bytes
 * @bytes: the records that are not written yet, allocated
 * @length: their length
 * @discarded: a new segment may replace one whose further values are up to this instance
 */
struct segment_writer {
	struct segments *all;
	uint64_t after;
	uint64_t last;
	uint8_t *bytes;
	size_t length;
	uint64_t discarded;
};

/* segment_record.c: the values in a segment; these functions leave no text */

bool segment_put(uint8_t *body, size_t *length, const struct segment_value *v);
int segment_next(const struct snapshot *s, struct segment_cursor *c, struct segment_value *v);
void segment_rewind(struct segment_cursor *c);
void segment_mask_block(uint8_t *block, size_t length, uint64_t (*mask)(uint64_t, const void *),
			const void *data);

/* segment.c: finding segments */

int segments_open(struct segments *all, struct store *st);
void segments_close(struct segments *all);
[[nodiscard]] int segments_lock(struct segments *all);
const char *segment_name(uint64_t after, uint64_t last, char name[SEGMENT_NAME_MAX]);
bool segment_fits(const struct segments *all, const struct snapshot *s);
int segment_open(struct segments *all, const char *name, struct snapshot *s);
int segment_find(struct segments *all, uint64_t instance, struct snapshot *s);
int segment_unreadable(struct segments *all, const struct snapshot *s, int error);
int segments_reach(struct segments *all, uint64_t *instance, uint64_t enough, bool tombstones);
int segments_list(struct segments *all, struct segment_list *list);
int segments_relist(struct segments *all, const struct segment_list *old,
		    struct segment_list *list);
void segment_list_free(struct segment_list *list);
bool segments_have_damage(const struct store *st);
int segments_each_damaged(const struct store *st,
			  int (*cb)(const char *name, uint64_t instance, void *data), void *data);

/* segment_write.c: changing them; the caller of each function holds segments_lock() */

[[nodiscard]] int segment_writer_add(struct segment_writer *w, const struct segment_value *v);
[[nodiscard]] int segment_writer_end(struct segment_writer *w, uint64_t last);
void segment_writer_free(struct segment_writer *w);
[[nodiscard]]
int segments_bury(struct segments *all, uint64_t after, uint64_t last, enum segment_kind kind);
[[nodiscard]]
int segments_import(struct segments *all, struct snapshot *from, uint64_t after, uint64_t last);
[[nodiscard]] int segments_set_foreign_aside(struct segments *all);
[[nodiscard]] int segments_discard(struct segments *all, uint64_t upto);

#endif /* PAXOSNL_SEGMENT_H */
