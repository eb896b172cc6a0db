// SPDX-License-Identifier: GPL-2.0
/*
 * The event that reports decisions. Netlink knows only whether the host has listeners, and a
 * multicast walks the listeners of all namespaces. Any user can open thousands of them.
 *
 * So after an event has reached no socket, a group collects its decisions, and a worker reports
 * them together. A socket may subscribe meanwhile, and netlink does not tell the module. To keep
 * the order of what that socket gets, the decisions are sent before each other event of the group.
 */

#include <net/genetlink.h>

#include <linux/paxos.h>

#include "decided.h"
#include "group/pernet.h"
#include "nlmsg.h"

/* The first event of a new listener is at most this late. */
#define COLLECT_MS	50

/* Returns -ESRCH if no socket has taken the event. */
static int multicast_decided(struct paxos_group *group, u64 from, u64 upto)
{
	struct sk_buff *skb;
	void *head;

	skb = paxos_nlmsg_new_event(PAXOS_CMD_DECIDED_NTF, PAXOS_NLMSG_EVENT_SIZE, group, &head);
	if (!skb)
		return -ENOMEM;
	if (paxos_nlmsg_put_instance(skb, group, PAXOS_A_ENTRY_INSTANCE, from) ||
	    paxos_nlmsg_put_instance(skb, group, PAXOS_A_ENTRY_UPTO, upto)) {
		nlmsg_free(skb);
		return -EMSGSIZE;
	}
	genlmsg_end(skb, head);
	return genlmsg_multicast_netns(&paxos_netlink_family, group->home->net, skb, 0,
				       PAXOS_NLGRP_DECIDED, GFP_ATOMIC);
}

static void send_decided(struct paxos_group *group, u64 from, u64 upto)
{
	/* Set this first, so that paxos_decided_sync() waits for a multicast that is under way. */
	WRITE_ONCE(group->unheard.active, true);
	if (multicast_decided(group, from, upto) != -ESRCH)
		WRITE_ONCE(group->unheard.active, false);
}

static void send_collected(struct paxos_group *group)
{
	struct paxos_unheard *unheard = &group->unheard;

	if (unheard->from)
		send_decided(group, unheard->from, unheard->upto);
	unheard->from = 0;
}

static void collect_work(struct work_struct *work)
{
	struct paxos_group *group = container_of(work, struct paxos_group, unheard.work.work);

	spin_lock_bh(&group->output_lock);
	send_collected(group);
	spin_unlock_bh(&group->output_lock);
}

void paxos_decided_init(struct paxos_group *group)
{
	INIT_DELAYED_WORK(&group->unheard.work, collect_work);
}

/* Report that the instances from @from to @upto are decided. Context: under the output lock. */
void paxos_decided_report(struct paxos_group *group, u64 from, u64 upto)
{
	struct paxos_unheard *unheard = &group->unheard;

	/* A snapshot has skipped some instances. */
	if (unheard->from && from != unheard->upto + 1)
		send_collected(group);
	if (!unheard->active) {
		send_decided(group, from, upto);
		return;
	}
	if (!unheard->from) {
		unheard->from = from;
		schedule_delayed_work(&unheard->work, msecs_to_jiffies(COLLECT_MS));
	}
	unheard->upto = upto;
}

/* Send the collected decisions, and let the next one look for listeners again. */
void __paxos_decided_flush(struct paxos_group *group)
{
	send_collected(group);
	WRITE_ONCE(group->unheard.active, false);
}

/* Like paxos_decided_flush(), for a caller without the output lock. */
void paxos_decided_sync(struct paxos_group *group)
{
	if (!READ_ONCE(group->unheard.active))
		return;
	spin_lock_bh(&group->output_lock);
	paxos_decided_flush(group);
	spin_unlock_bh(&group->output_lock);
}

/* Send the last decisions of a group that has been dead for a grace period. Context: process. */
void paxos_decided_end(struct paxos_group *group)
{
	cancel_delayed_work_sync(&group->unheard.work);
	paxos_decided_sync(group);
}
