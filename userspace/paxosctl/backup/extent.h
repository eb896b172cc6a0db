/* SPDX-License-Identifier: GPL-2.0 */
/* How much of the log a backup has beside the snapshot, if trims keep overtaking it. P22 */
#ifndef PAXOSCTL_BACKUP_EXTENT_H
#define PAXOSCTL_BACKUP_EXTENT_H

#include <stdbool.h>
#include <stdint.h>

#define EXTENT_TRIES	20

enum extent {
	EXTENT_LOG,	/* the whole log, for plain readers */
	EXTENT_TAIL,	/* the entries after the snapshot */
	EXTENT_STATE,	/* none */
};

/*
 * A trim may overtake a try by chance, but with a slow disk each further one is in vain. An
 * application that saves @on_demand can give a state that needs no entries, so turn to that soon.
 */
static inline enum extent extent_of_try(int tries, bool on_demand)
{
	const int last = on_demand ? 3 : EXTENT_TRIES - 1;

	return tries >= last ? EXTENT_STATE : tries > last / 2 ? EXTENT_TAIL : EXTENT_LOG;
}

/*
 * Would a backup with the state of instance @saved have all values up to @barrier? If only the
 * state is left of them, *@extent is lowered.
 */
static inline bool extent_fit(enum extent *extent, uint64_t saved, uint64_t trim, uint64_t barrier)
{
	if (saved < trim && saved >= barrier)
		*extent = EXTENT_STATE;
	return saved >= (*extent == EXTENT_STATE ? barrier : trim);
}

#endif /* PAXOSCTL_BACKUP_EXTENT_H */
