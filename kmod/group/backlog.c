// SPDX-License-Identifier: GPL-2.0
/*
 * Counts the datagrams that wait in this host's queues, so that the core can keep them short.
 * The socket's own count is of no use: all members share it, and one dead or slow member would stop
 * the values to the others.
 *
 * A datagram can outlive its group and its namespace, for example while it waits for a neighbour's
 * address. The counts and this module's code must stay until the last one is released.
 */

#include <linux/rcupdate.h>
#include <linux/skbuff.h>
#include <linux/slab.h>
#include <linux/wait.h>
#include <net/sock.h>

#include "backlog.h"

#define REAP_MS		20U
#define REAP_MAX_MS	1000U

/* Number of backlogs whose groups are gone. */
static atomic_t orphans;
static DECLARE_WAIT_QUEUE_HEAD(orphans_gone);

static void release_datagram(struct sk_buff *skb)
{
	atomic_t *datagrams = skb_shinfo(skb)->destructor_arg;

	sock_wfree(skb);
	/* Last, because the count and this code may be freed afterwards. */
	atomic_dec(datagrams);
}

/*
 * Count an skb, whose owner skb_set_owner_w() has set, until it leaves this host. Returns true if
 * the host holds earlier ones.
 */
bool paxos_backlog_add(atomic_t *datagrams, struct sk_buff *skb)
{
	skb_shinfo(skb)->destructor_arg = datagrams;
	skb->destructor = release_datagram;
	return atomic_fetch_inc_relaxed(datagrams);
}

static bool is_empty(const struct paxos_backlog *backlog)
{
	int i;

	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (atomic_read_acquire(&backlog->datagrams[i]))
			return false;
	return true;
}

static void reap_backlog(struct work_struct *work)
{
	struct paxos_backlog *backlog = container_of(work, struct paxos_backlog, reap.work);

	if (!is_empty(backlog)) {
		backlog->wait_ms = min(2 * backlog->wait_ms, REAP_MAX_MS);
		schedule_delayed_work(&backlog->reap, msecs_to_jiffies(backlog->wait_ms));
		return;
	}
	kfree(backlog);
	if (atomic_dec_and_test(&orphans))
		wake_up(&orphans_gone);
}

struct paxos_backlog *paxos_backlog_alloc(void)
{
	return kzalloc(sizeof(struct paxos_backlog), GFP_KERNEL_ACCOUNT);
}

/* Free a backlog, or NULL, now or when it is empty. Its group must be unable to send any more. */
void paxos_backlog_free(struct paxos_backlog *backlog)
{
	if (!backlog || is_empty(backlog)) {
		kfree(backlog);
		return;
	}
	atomic_inc(&orphans);
	backlog->wait_ms = REAP_MS;
	INIT_DELAYED_WORK(&backlog->reap, reap_backlog);
	schedule_delayed_work(&backlog->reap, msecs_to_jiffies(REAP_MS));
}

/* Wait until no datagram refers to this module. All groups must have been freed. */
void paxos_backlog_uninit(void)
{
	wait_event_idle(orphans_gone, !atomic_read(&orphans));
	/* A task may have been preempted in the last instructions of release_datagram(). */
	synchronize_rcu_tasks();
}
