// SPDX-License-Identifier: GPL-2.0
/* The core decides which traffic keys a group needs. This worker sets them, because that sleeps. */

#include <linux/random.h>
#include <linux/sched/mm.h>

#include "core/member/traffic.h"
#include "crypto/aes_gcm.h"
#include "group/group.h"
#include "run.h"
#include "traffic_work.h"

/*
 * Returns the key that is no longer installed, NULL = none. After a failure, the core asks again.
 */
static struct paxos_traffic_key *replace_key(struct paxos_group *group, u8 node)
{
	struct paxos_event event = { .type = PAXOS_EVENT_TRAFFIC_KEY, .traffic.node = node };
	const u64 random = get_random_u64();
	struct paxos_traffic_key numbers;
	u8 bytes[PAXOS_KEY_LEN];
	struct mem_cgroup *old;
	bool changes;

	spin_lock_bh(&group->lock);
	changes = paxos_traffic_plan(&group->core, node, random, &numbers, bytes);
	spin_unlock_bh(&group->lock);
	if (!changes)
		return NULL;
	old = set_active_memcg(group->memcg);
	event.traffic.key = numbers.origin.salt ? paxos_gcm_alloc(&numbers, bytes) : NULL;
	set_active_memcg(old);
	/* The step of a dead group leaves the new key in the event. */
	if (event.traffic.key || !numbers.origin.salt)
		paxos_group_step(group, &event);
	memzero_explicit(&numbers, sizeof(numbers));
	memzero_explicit(bytes, sizeof(bytes));
	return event.traffic.key;
}

/**
 * paxos_traffic_work - bring the traffic keys of a group up to date
 * @work: &paxos_group.rekey
 *
 * Context: process.
 */
void paxos_traffic_work(struct work_struct *work)
{
	struct paxos_group *group = container_of(work, struct paxos_group, rekey);
	struct paxos_traffic_key *replaced[PAXOS_NODE_MAX];
	unsigned int n = 0;
	u8 node;

	for (node = 1; node <= PAXOS_NODE_MAX; node++) {
		replaced[n] = replace_key(group, node);
		n += !!replaced[n];
	}
	/* Datagrams are opened and sealed without the group's lock. */
	if (n)
		synchronize_rcu();
	while (n)
		paxos_gcm_free(replaced[--n]);
}
