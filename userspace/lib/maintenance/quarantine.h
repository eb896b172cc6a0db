/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The states and snapshots that an application has declared bad, see paxosnl_log_quarantine(). */
#ifndef PAXOSNL_QUARANTINE_H
#define PAXOSNL_QUARANTINE_H

#include <stdbool.h>
#include <stdint.h>

#define REJECTIONS_KEPT	8

/* Snapshots that the node has found bad. */
struct rejections {
	uint64_t count;
	uint64_t instance;			/* the highest */
	uint64_t digests[REJECTIONS_KEPT];	/* of the last ones, see snapshot_digest() */
};

/* The file "quarantine" has this structure. */
struct quarantine {
	uint64_t state;		/* PAXOSNL_STATE_DAMAGED or _DIVERGED, 0 = neither */
	uint64_t recalls;	/* rises whenever the node's snapshot turns out bad */
	uint64_t diverged;	/* digest of the last snapshot of a diverged state, 0 = none */
	uint64_t diverged_state;	/* its snapshot_state_digest(), 0 = not known */
	struct rejections carried;	/* other files with that state, see carry_state() */
	struct rejections rejected;	/* by the application, since it last had a state */
};

void rejections_add(struct rejections *r, uint64_t instance, uint64_t digest);
bool quarantine_refuses(const struct quarantine *q, uint64_t digest);

#endif /* PAXOSNL_QUARANTINE_H */
