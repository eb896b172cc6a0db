/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The lineage of an instance stands for the group's origin and the last recovery before the
 * instance. Two logs that both have an instance, with the same lineage, are equal up to there.
 */
#ifndef PAXOSNL_DESCENT_H
#define PAXOSNL_DESCENT_H

#include "paxosnl.h"

/* Get @instance, or if a recovery has lost it, the last instance before it that was kept. */
static inline uint64_t lineage_kept(const struct paxos_channel_journal *j, uint64_t instance)
{
	for (int i = 0; i < PAXOS_CHANNEL_RECOVERIES; i++)
		if (instance > j->kept[i] && instance < j->recovery[i])
			return j->kept[i];
	return instance;
}

/* Get @instance, or if a recovery has lost it, the instance at which the log goes on. */
static inline uint64_t lineage_resumed(const struct paxos_channel_journal *j, uint64_t instance)
{
	for (int i = 0; i < PAXOS_CHANNEL_RECOVERIES; i++)
		if (instance > j->kept[i] && instance < j->recovery[i])
			instance = j->recovery[i];
	return instance;
}

/* Returns 0 if the origin is not known. */
static inline uint64_t lineage_of(const struct paxos_channel_journal *j, uint64_t instance)
{
	uint64_t recovery = 0;

	for (int i = 0; i < PAXOS_CHANNEL_RECOVERIES && j->recovery[i]; i++)
		if (j->recovery[i] <= instance)
			recovery = j->recovery[i];
	return j->origin ? (j->origin ^ recovery) ? : 1 : 0;
}

#endif /* PAXOSNL_DESCENT_H */
