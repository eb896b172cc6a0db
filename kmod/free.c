// SPDX-License-Identifier: GPL-2.0
/* Frees a group, with its memory, its keys and its backlog. */

#include <linux/memcontrol.h>
#include <linux/sched.h>
#include <linux/slab.h>

#include "crypto/universal.h"
#include "crypto/wipe.h"
#include "free.h"
#include "group/group.h"
#include "group/stats.h"
#include "net/backlog.h"

/* Number of log pages to free between two calls of cond_resched(). */
#define CLEAR_PAGES	16

static void pool_free(struct paxos_pool *pool)
{
	int c;

	paxos_pool_drain(pool);
	WARN_ON_ONCE(pool->used);
	for (c = 0; c < PAXOS_CHUNK_CLASSES; c++) {
		void *chunk;

		while ((chunk = paxos_pool_reclaim(pool, c))) {
			kfree_sensitive(chunk);
			cond_resched();
		}
	}
}

/**
 * paxos_group_clear_core - give the whole log of a core back to its pool
 * @core: the core, which no other task uses
 *
 * Context: process. Reschedules, because freeing a full log takes long.
 */
void paxos_group_clear_core(struct paxos_core *core)
{
	paxos_log_forget(&core->log);
	while (paxos_log_reap(&core->log, CLEAR_PAGES))
		cond_resched();
	paxos_core_clear(core);
}

static void group_free(struct paxos_group *group)
{
	paxos_group_clear_core(&group->core);
	paxos_universal_free(&group->core.keys);
	kvfree(group->core.log.dir);
	pool_free(&group->pool);
	paxos_stats_free(group->stats);
	paxos_backlog_put(group->backlog);
	mem_cgroup_put(group->memcg);
	kfree(group->key_file);
	kfree(group->journal_file);
	kvfree_sensitive(group, sizeof(*group));
	paxos_wipe_cpus();
}

/**
 * paxos_group_put - drop a reference to a group
 * @group: the group; it is freed when its last reference is dropped
 *
 * When a group is deleted, it is first removed from the namespace's tables. The namespace then
 * waits for a grace period before it drops its reference to the group. So an RCU reader never finds
 * a freed group.
 *
 * Context: process.
 */
void paxos_group_put(struct paxos_group *group)
{
	if (refcount_dec_and_test(&group->refs))
		group_free(group);
}
