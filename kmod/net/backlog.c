// SPDX-License-Identifier: GPL-2.0
/*
 * Counts the datagrams that wait in this host's queues, so that the core can keep them short.
 * The socket's own count is of no use: all members share it, and one dead or slow member would stop
 * the values to the others.
 *
 * A datagram can outlive its group and its namespace, for example while it waits for a neighbour's
 * address. The counts and this module's code must stay until the last one is released. Any user can
 * keep a datagram in a queue for ever, so the module's exit must not wait for that. The backlog
 * holds a reference to the module instead.
 */

#include <linux/delay.h>
#include <linux/module.h>
#include <linux/rcupdate.h>
#include <linux/skbuff.h>
#include <linux/slab.h>
#include <net/neighbour.h>
#include <net/net_namespace.h>
#include <net/sock.h>

#include "backlog.h"

#define REAP_MS		20U
#define REAP_MAX_MS	1000U

/* By default, the kernel gives up on a neighbour after 3 s. */
#define DRAIN_MS	4000U

/* By default, the queue of a neighbour has room for a few hundred packets. */
#define DISOWN_MAX	1024U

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

/*
 * Stop counting the datagrams that wait for the address of a neighbour. If its host is down, they
 * would keep the module for seconds. Context: bottom halves off.
 */
void paxos_backlog_disown(atomic_t *datagrams, struct neighbour *neighbour)
{
	unsigned int left = DISOWN_MAX;
	struct sk_buff *skb;

	write_lock(&neighbour->lock);
	skb_queue_walk(&neighbour->arp_queue, skb) {
		if (skb->destructor == release_datagram &&
		    skb_shinfo(skb)->destructor_arg == datagrams)
			skb_orphan(skb);
		if (!--left)
			break;
	}
	write_unlock(&neighbour->lock);
}

static void reap_backlog(struct work_struct *work)
{
	struct paxos_backlog *backlog = container_of(work, struct paxos_backlog, reap.work);

	if (!is_empty(backlog)) {
		backlog->wait_ms = min(2 * backlog->wait_ms, REAP_MAX_MS);
		schedule_delayed_work(&backlog->reap, msecs_to_jiffies(backlog->wait_ms));
		return;
	}
	paxos_backlog_put(backlog);
	module_put(THIS_MODULE);
}

struct paxos_backlog *paxos_backlog_alloc(void)
{
	struct paxos_backlog *backlog = kzalloc(sizeof(*backlog), GFP_KERNEL_ACCOUNT);

	if (!backlog)
		return NULL;
	refcount_set(&backlog->refs, 1);
	INIT_DELAYED_WORK(&backlog->reap, reap_backlog);
	return backlog;
}

/*
 * Keep the backlog and the module until the last datagram is released. The group must be unable to
 * send any more, and must still have its own reference to the module.
 */
void paxos_backlog_close(struct paxos_backlog *backlog)
{
	if (is_empty(backlog))
		return;
	__module_get(THIS_MODULE);
	refcount_inc(&backlog->refs);
	backlog->wait_ms = REAP_MS;
	schedule_delayed_work(&backlog->reap, msecs_to_jiffies(REAP_MS));
}

/*
 * Wait for a limited time until a closed backlog of @net has released the module, because an rmmod
 * may follow at once. Context: process.
 */
void paxos_backlog_drain(struct paxos_backlog *backlog, const struct net *net)
{
	const unsigned long end = jiffies + msecs_to_jiffies(DRAIN_MS);

	/* A request that waits can hold up all of generic netlink, which no user may do. */
	if (net->user_ns != &init_user_ns)
		return;
	while (!is_empty(backlog)) {
		if (time_after(jiffies, end) || msleep_interruptible(REAP_MS))
			return;
	}
	/* A run that saw the last datagram may be about to queue the work again. */
	flush_work(&backlog->reap.work);
	flush_delayed_work(&backlog->reap);
}

/* Drop a reference to a backlog, or do nothing for NULL. */
void paxos_backlog_put(struct paxos_backlog *backlog)
{
	if (backlog && refcount_dec_and_test(&backlog->refs))
		kfree(backlog);
}

/* A task may still be in the last instructions of release_datagram() or reap_backlog(). */
void paxos_backlog_uninit(void)
{
	synchronize_rcu_tasks();
}
