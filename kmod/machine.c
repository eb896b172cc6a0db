// SPDX-License-Identifier: GPL-2.0
/* Events that set the memory of the whole machine back: hibernation and clones. P33b */

#include <linux/notifier.h>
#include <linux/random.h>
#include <linux/rtnetlink.h>
#include <linux/sched.h>
#include <net/net_namespace.h>

#include "group.h"
#include "machine.h"
#include "net.h"
#include "run.h"

static void silence_groups(struct paxos_net *home)
{
	struct paxos_event event = { .type = PAXOS_EVENT_HOLD, .hold = PAXOS_HOLD_CLONED };
	struct paxos_group *group;
	u32 id = 0;

	while ((group = paxos_group_next(home, &id))) {
		if (!paxos_group_why_offline(group) && !paxos_group_step(group, &event))
			pr_err("group %s: the machine was cloned or restored, so this node stops voting\n",
			       group->name);
		paxos_group_put(group);
		if (!++id)
			break;
		cond_resched();
	}
}

/*
 * Called if the virtual machine was cloned, or was restored from a saved image. The original
 * machine may have made promises and votes that this copy does not know about, so stop voting. The
 * notification may come too late, after this copy has voted.
 */
static int machine_cloned(struct notifier_block *nb, unsigned long action, void *data)
{
	struct net *net;

	down_read(&net_rwsem);
	for_each_net(net)
		silence_groups(paxos_net(net));
	up_read(&net_rwsem);
	return NOTIFY_DONE;
}

static struct notifier_block clone_notifier = {
	.notifier_call = machine_cloned,
};

/* The module's namespace operations must be registered until paxos_machine_uninit(). */
int paxos_machine_init(void)
{
	return register_random_vmfork_notifier(&clone_notifier);
}

void paxos_machine_uninit(void)
{
	unregister_random_vmfork_notifier(&clone_notifier);
}
