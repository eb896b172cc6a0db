// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * A reader may pass a tombstone, or values that were not to be kept, if none of them has its topic.
 * The next value of that topic proves this, because it names the one before it. If there is no next
 * value, the table of topics does. P22b
 */
#include <errno.h>
#include <inttypes.h>
#include <sys/param.h>

#include "backlog.h"
#include "netlink/nl.h"
#include "reader.h"

/* A step also ends after so many records of any topic. */
#define BACKLOG_RECORDS	(16 * READER_CHUNK)

/*
 * @t is at the trim point or later, and belongs to @b from now on, also after an error. Returns
 * -ESTALE if a recovery has lost the reader's position.
 */
int backlog_begin(struct backlog *b, struct store *st, struct paxosnl_sessions *t,
		  const struct backlog_reader *reader)
{
	const struct topics *topics = sessions_topics(t);
	const struct kept *kept = sessions_kept(t);
	const char *topic = reader->topic;
	uint64_t survivor;
	int rc;

	*b = (struct backlog){
		.reader = *reader,
		.sessions = t,
		.end = MIN(kept_bound(kept, topics, topic), kept->last),
		.doubt = kept_omitted(kept, topics, topic),
		.is_covered = kept_is_covered(kept, topic),
		.file.fd = -1,
	};
	memcpy(b->identity, st->group.identity, sizeof(b->identity));
	if (reader->from_oldest && b->is_covered && b->doubt > reader->have)
		b->reader.have = b->doubt;
	/* The record of the reader's last value shows whether it has read this log. */
	b->scanned = b->reader.have - (b->reader.hash && b->reader.have < b->end);
	rc = segments_open(&b->all, st);
	survivor = lineage_kept(&b->all.log, reader->have + 1);
	if (!rc && survivor < reader->have)
		rc = nl_errorf(st->nl, -ESTALE, READER_LOST, reader->have, survivor);
	if (rc)
		backlog_close(b);
	return rc;
}

static void backlog_close_file(struct backlog *b)
{
	snapshot_close(&b->file);
	segment_rewind(&b->cursor);
}

/* Returns the table, which the caller then owns. */
struct paxosnl_sessions *backlog_finish(struct backlog *b)
{
	struct paxosnl_sessions *t = b->sessions;

	if (t)
		backlog_close_file(b);
	b->sessions = NULL;
	return t;
}

void backlog_close(struct backlog *b)
{
	paxosnl_sessions_close(backlog_finish(b));
}

/* No value for the reader lies above @prior and below the next record. Has it missed any? */
static int backlog_check_gap(struct backlog *b, uint64_t prior)
{
	const uint64_t gone = MIN(prior, b->doubt);

	if (gone <= b->reader.have)
		return 0;
	if (b->reader.from_oldest) {
		b->reader.have = gone;
		return 0;
	}
	b->gone = gone;
	return nl_errorf(b->all.st->nl, -ERANGE, "values of instances %" PRIu64 " to %" PRIu64
			 " are no longer on this node", b->reader.have + 1, gone);
}

/* Under "trim auto", the helper turns a hole into a segment or a tombstone. */
static int backlog_meet_hole(struct backlog *b)
{
	struct store *st = b->all.st;

	if (b->scanned < b->reader.have) {
		b->scanned = b->reader.have;
		return 0;
	}
	if (st->group.trim_policy == PAXOS_TRIM_AUTO)
		return nl_errorf(st->nl, -ENODATA,
				 "the node has yet to fetch the values after instance %" PRIu64
				 " from a member", b->scanned);
	b->doubt = MAX(b->doubt, b->end);
	b->scanned = b->end;
	return 0;
}

/* Open the next segment, or get past a range that has none. */
static int backlog_open_file(struct backlog *b)
{
	const int rc = segment_find(&b->all, b->scanned + 1, &b->file);

	if (rc)
		return rc == -ENOENT ? backlog_meet_hole(b) : rc;
	if (b->file.segment == SEGMENT_VALUES)
		return 0;
	b->doubt = MAX(b->doubt, b->file.instance);
	b->scanned = b->file.instance;
	backlog_close_file(b);
	return 0;
}

/* Returns 1 if @v is the next record, 0 to try again, or a negative errno. */
static int backlog_read(struct backlog *b, struct segment_value *v)
{
	int rc;

	if (b->file.fd < 0)
		return backlog_open_file(b);
	rc = segment_next(&b->file, &b->cursor, v);
	if (rc > 0)
		return v->entry.instance > b->scanned;
	if (rc)
		rc = segment_unreadable(&b->all, &b->file, rc);
	else
		b->scanned = b->file.instance;
	backlog_close_file(b);
	return rc == -ENOENT ? 0 : rc;
}

/* Returns 1 if the reader must get @v, 0 if not, or a negative errno. */
static int backlog_judge(struct backlog *b, const struct segment_value *v)
{
	const struct backlog_reader *r = &b->reader;
	const uint64_t instance = v->entry.instance;
	char name[PAXOSNL_NAME_MAX + 1];
	struct paxosnl_entry value;
	int rc;

	if (instance == r->have && r->hash && v->entry.hash != r->hash)
		return nl_errorf(b->all.st->nl, -ESTALE, "the position of instance %" PRIu64
				 " comes from another log: its hash differs", instance);
	if (instance <= r->have || instance > b->end ||
	    !entry_has_topic(&v->entry, *r->topic ? r->topic : NULL, &value, name))
		return 0;
	if (b->doubt <= r->have)
		return 1;
	rc = backlog_check_gap(b, strcmp(r->topic, PAXOSNL_ALL_TOPICS) ? v->prior : b->doubt);
	return rc ? : instance > r->have;
}

static int backlog_deliver(struct backlog *b, struct paxosnl_entry *entry, paxosnl_entry_cb cb,
			   void *data)
{
	entry->group_id = b->all.st->group.id;
	entry->group = b->all.st->name;
	entry->previous = lineage_kept(&b->all.log, entry->instance - 1);
	b->reader.have = entry->instance;
	b->reader.hash = entry->hash;
	b->reader.from_oldest = false;
	return cb(entry, data);
}

/**
 * backlog_step - pass the next values of the reader's topic to @cb, as the log had them
 * @b: the backlog; the caller keeps the group in its &struct store up to date
 * @cb: ends the step if it returns another value than 0
 * @data: passed to @cb
 *
 * Return: 0 if the reader may call backlog_finish(); 1 if there is more, or @cb has ended the step;
 * -ENODATA to try again later; -EAGAIN to begin anew, after a recovery or restore; -ERANGE if a
 * value is gone; or another negative errno.
 */
int backlog_step(struct backlog *b, paxosnl_entry_cb cb, void *data)
{
	const struct paxosnl_sessions *t = b->sessions;
	unsigned int values = 0, records = 0;
	struct segment_value v = { .prior = 0 };
	int rc;

	if (memcmp(b->identity, b->all.st->group.identity, sizeof(b->identity)))
		return -EAGAIN;
	while (b->scanned < b->end) {
		if (values == READER_CHUNK || records++ == BACKLOG_RECORDS)
			return 1;
		rc = backlog_read(b, &v);
		if (rc < 0)
			return rc;
		if (!rc)
			continue;
		rc = backlog_judge(b, &v);
		if (rc < 0) {
			/* The next step must meet this record again. */
			backlog_close_file(b);
			return rc;
		}
		b->scanned = v.entry.instance;
		values += (unsigned int)rc;
		if (rc && backlog_deliver(b, &v.entry, cb, data))
			return 1;
	}
	return backlog_check_gap(b, kept_bound(sessions_kept(t), sessions_topics(t),
					       b->reader.topic));
}
