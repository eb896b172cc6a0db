/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Chooses the next commit if room is short. The file may lose a dead record only when it has
 * the compaction, and the changes after that may fit only when the record is gone. So the changes
 * have a stop after each compaction, at which a commit can end.
 */
#ifndef KV_PLAN_H
#define KV_PLAN_H

#include "disk.h"

/* A state that a commit can give to the file. */
struct stop {
	struct position at;
	uint32_t version;
	bool holds_dead;	/* some of its dead records are not among @dead */
	size_t layers;		/* so many of the oldest layers of edits lead to it */
	size_t dead;		/* bytes at the front of &dead.queue that are dead in it */
	uint64_t compactions;	/* &plan.compactions at its time */
};

/* If an attempt finds no room, the next one follows. */
enum attempt {
	ATTEMPT_USUAL,
	ATTEMPT_EMPTY,	/* changes nothing, but lets LMDB reuse what the last commit has freed */
	ATTEMPT_SMALL,	/* the least step that gets further */
	ATTEMPT_WHOLE,	/* deletes all dead records, and so need not write those among the edits */
	ATTEMPTS
};

struct plan {
	struct stop flushed;	/* the last commit that has settled */
	struct buffer stops;	/* later ones, the oldest first */
	enum attempt attempt;
	uint64_t compactions;	/* since the file was opened */
	int lack;		/* see disk_lack() */
};

size_t plan_count(const struct plan *p);
/* Returns the stop that has so many later ones, or else &plan.flushed. */
const struct stop *plan_last(const struct plan *p, size_t later);
/* The queue has @length bytes. They are all dead in each state that has the last compaction. */
void plan_note_dead(struct plan *p, size_t length);
/* Returns NULL for all changes. @is_tight says that they may not fit. */
const struct stop *plan_choose(struct plan *p, bool is_tight, bool reuses_pages);
/* The file has @written, and the queue has lost @purged bytes. */
void plan_settle(struct plan *p, struct stop written, size_t purged);
void plan_fail(struct plan *p, int lack);
/* The queue of dead records is emptied, but the file still has them. */
void plan_forget_dead(struct plan *p, struct stop *sealed);

#endif /* KV_PLAN_H */
