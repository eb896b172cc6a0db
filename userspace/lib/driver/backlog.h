/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Takes a reader through the segments, from a trimmed instance to the kernel's log. */
#ifndef PAXOSNL_BACKLOG_H
#define PAXOSNL_BACKLOG_H

#include "snapshot/segment.h"

#define BACKLOG_IS_COVERED \
	"the group keeps no values of the topic that its application follows: give other readers a topic of their own"

/**
 * struct backlog_reader - who reads; its owner sets the fields, and backlog_step() updates them
 * @topic: the topic that it follows, "" = none; the string must outlive the backlog
 * @have: it has all values of @topic up to this instance
 * @hash: running hash at @have, 0 = not known
 * @from_oldest: it has got no value yet, and accepts that earlier ones are gone
 */
struct backlog_reader {
	const char *topic;
	uint64_t have;
	uint64_t hash;
	bool from_oldest;
};

/**
 * struct backlog - the trimmed values that a reader has yet to get; zeroed = there are none
 * @reader: the reader
 * @sessions: the table with which it goes on afterwards, NULL = the backlog is not in use
 * @all: the segments
 * @identity: that of the group at the start
 * @scanned: last instance that was looked at
 * @end: no segment has a value for the reader above this instance
 * @doubt: a value for the reader may be gone at any instance up to this one
 * @gone: after -ERANGE: a value is gone, and the reader could go on after this instance
 * @is_covered: the group's application follows the reader's topic, so its values are not kept
 * @file: the segment after @scanned, if it is open
 * @cursor: the place in @file
 */
struct backlog {
	struct backlog_reader reader;
	struct paxosnl_sessions *sessions;
	struct segments all;
	uint8_t identity[16];
	uint64_t scanned;
	uint64_t end;
	uint64_t doubt;
	uint64_t gone;
	bool is_covered;
	struct snapshot file;
	struct segment_cursor cursor;
};

[[nodiscard]] int backlog_begin(struct backlog *b, struct store *st, struct paxosnl_sessions *t,
				const struct backlog_reader *reader);
int backlog_step(struct backlog *b, paxosnl_entry_cb cb, void *data);
struct paxosnl_sessions *backlog_finish(struct backlog *b);
void backlog_close(struct backlog *b);

#endif /* PAXOSNL_BACKLOG_H */
