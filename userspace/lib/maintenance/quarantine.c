// SPDX-License-Identifier: LGPL-2.1-or-later
/* Remembers bad snapshots, so that the helper does not fetch them again. */
#include <sys/param.h>

#include "quarantine.h"

void rejections_add(struct rejections *r, uint64_t instance, uint64_t digest)
{
	r->instance = MAX(r->instance, instance);
	r->digests[r->count++ % REJECTIONS_KEPT] = digest;
}

static bool rejections_have(const struct rejections *r, uint64_t digest)
{
	uint64_t i;

	for (i = 0; i < MIN(r->count, REJECTIONS_KEPT); i++)
		if (r->digests[i] == digest)
			return true;
	return false;
}

/* A member may have a copy of a snapshot that this node has set aside. @digest 0 = no snapshot. */
bool quarantine_refuses(const struct quarantine *q, uint64_t digest)
{
	return rejections_have(&q->rejected, digest) || rejections_have(&q->carried, digest) ||
	       (digest && digest == q->diverged);
}
