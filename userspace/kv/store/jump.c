// SPDX-License-Identifier: GPL-2.0
/*
 * E14: clients may have seen revisions that a file or a recovered log lacks, even those of another
 * restore of the same file. Only the clock has seen them all. These numbers are part of format 3.
 */
#include "jump.h"

#define SHORT_TICK	10			/* microseconds for each revision */
#define SHORT_END	90000000000000LL	/* leaves 10^13 revisions of 14 digits */
#define CLOCK_SKEW	60000000		/* microseconds by which hosts may differ */
#define JUMP_MIN	4000000000LL		/* more revisions than a recent file can lack */

/* Returns 0 if this time has no short revision. */
static int64_t short_revision_at(int64_t clock)
{
	const int64_t revision = clock > CLOCK_START ? (clock - CLOCK_START) / SHORT_TICK : 0;

	return revision < SHORT_END ? revision : 0;
}

int64_t jump_at_import(int64_t last, int64_t clock, bool short_revisions)
{
	if (short_revisions && short_revision_at(clock) > last)
		return short_revision_at(clock);
	return clock > MAX(last, CLOCK_START) ? clock : MAX(clock, last + JUMP_MIN);
}

/*
 * The instance of "jump N" need only be above the old instances, so a tenth of it may be below the
 * old revisions. The instance therefore counts as a time only if @clock has reached it.
 */
int64_t jump_short_at_recovery(int64_t last, int64_t instance, int64_t clock)
{
	const int64_t now = short_revision_at(clock);

	if (instance <= CLOCK_START)
		return MAX(now, last + JUMP_MIN + instance);
	if (now && instance - CLOCK_SKEW <= clock && short_revision_at(instance) > last)
		return MAX(now, short_revision_at(instance));
	return instance > last ? instance : last + JUMP_MIN;
}
