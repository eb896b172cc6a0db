// SPDX-License-Identifier: GPL-2.0
/* Events that set the memory of the whole machine back: hibernation and clones. P33b */

#include <linux/notifier.h>
#include <linux/random.h>
#include <linux/rtnetlink.h>
#include <linux/sched.h>
#include <linux/suspend.h>
#include <net/net_namespace.h>

#include "free.h"
#include "group/group.h"
#include "group/pernet.h"
#include "machine.h"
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

/*
 * While the kernel writes the image, the network is up and softirqs run. The resumed machine knows
 * nothing of that time, so no datagram may leave in it. The image contains the flag, and the
 * resumed machine clears it.
 */
static int machine_hibernates(struct notifier_block *nb, unsigned long action, void *data)
{
	if (action == PM_HIBERNATION_PREPARE || action == PM_POST_HIBERNATION)
		WRITE_ONCE(paxos_hibernating, action == PM_HIBERNATION_PREPARE);
	return NOTIFY_DONE;
}

static struct notifier_block clone_notifier = {
	.notifier_call = machine_cloned,
};

static struct notifier_block hibernation_notifier = {
	.notifier_call = machine_hibernates,
};

/* The module's namespace operations must be registered until paxos_machine_uninit(). */
int paxos_machine_init(void)
{
	int err = register_random_vmfork_notifier(&clone_notifier);

	if (err)
		return err;
	err = register_pm_notifier(&hibernation_notifier);
	if (err)
		unregister_random_vmfork_notifier(&clone_notifier);
	return err;
}

void paxos_machine_uninit(void)
{
	unregister_pm_notifier(&hibernation_notifier);
	unregister_random_vmfork_notifier(&clone_notifier);
}
