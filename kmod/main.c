// SPDX-License-Identifier: GPL-2.0
/* Sets up and removes the module, and the module's state in each network namespace. */

#include <linux/module.h>
#include <linux/netdevice.h>
#include <linux/paxos.h>
#include <linux/rcupdate.h>
#include <net/net_namespace.h>

#include "control/config.h"
#include "control/machine.h"
#include "crypto/cipher.h"
#include "crypto/universal.h"
#include "crypto/wipe.h"
#include "group/group.h"
#include "group/pernet.h"
#include "group/quota.h"
#include "group/stats.h"
#include "group/thread.h"
#include "input/scrub_work.h"
#include "input/tick.h"
#include "memory/scratch.h"
#include "memory/slab.h"
#include "net/backlog.h"
#include "netlink/family.h"
#include "output/disk.h"
#include "output/remote.h"
#include "run.h"

static int __net_init open_net(struct net *net)
{
	struct paxos_net *home = paxos_net(net);
	int err;

	home->net = net;
	mutex_init(&home->mutex);
	mutex_init(&home->owner_mutex);
	home->owners = RB_ROOT;
	INIT_LIST_HEAD(&home->sockets);
	paxos_tick_open(home);
	home->stats = paxos_stats_alloc();
	if (!home->stats)
		return -ENOMEM;
	err = paxos_quota_open(home);
	if (err)
		goto free_stats;
	err = paxos_remote_open(home);
	if (err)
		goto close_quota;
	err = paxos_group_open(home);
	if (err)
		goto close_remotes;
	return 0;

close_remotes:
	paxos_remote_close(home);
close_quota:
	paxos_quota_close(home);
free_stats:
	paxos_stats_free(home->stats);
	return err;
}

/* Runs before the rest of the teardown, so that no datagram reaches a half-removed namespace. */
static void __net_exit leave_net(struct net *net)
{
	paxos_group_end(paxos_net(net));
}

static void __net_exit close_net(struct net *net)
{
	struct paxos_net *home = paxos_net(net);

	paxos_tick_close(home);
	paxos_group_close(home);
	paxos_remote_close(home);
	paxos_quota_close(home);
	paxos_stats_free(home->stats);
}

static struct pernet_operations net_ops = {
	.init = open_net,
	.pre_exit = leave_net,
	.exit = close_net,
	.id = &paxos_net_id,
	.size = sizeof(struct paxos_net),
};

static int __init paxos_init(void)
{
	int err;

	err = paxos_scratch_init();
	if (err)
		return err;
	err = paxos_slab_init();
	if (err)
		goto scratch;
	err = paxos_run_init();
	if (err)
		goto slab;
	err = paxos_thread_init();
	if (err)
		goto run;
	err = paxos_disk_init();
	if (err)
		goto thread;
	err = paxos_scrubber_init();
	if (err)
		goto disk;
	err = paxos_quota_init();
	if (err)
		goto scrubber;
	paxos_universal_init();
	/* The members must know that this node can encrypt before one of them begins to. */
	paxos_cipher_load();
	err = paxos_wipe_init();
	if (err)
		goto quota;
	err = register_pernet_subsys(&net_ops);
	if (err)
		goto wipe;
	err = paxos_machine_init();
	if (err)
		goto net;
	/* Register the netlink family last, because requests may arrive at once. */
	err = paxos_netlink_init();
	if (err)
		goto machine;
	return 0;

machine:
	paxos_machine_uninit();
net:
	unregister_pernet_subsys(&net_ops);
wipe:
	paxos_wipe_uninit();
quota:
	paxos_cipher_uninit();
	paxos_universal_uninit();
	paxos_quota_uninit();
scrubber:
	paxos_scrubber_uninit();
disk:
	paxos_disk_uninit();
thread:
	paxos_thread_uninit();
run:
	paxos_run_uninit();
slab:
	paxos_slab_uninit();
scratch:
	/* RCU callbacks of this module may be pending. */
	rcu_barrier();
	paxos_scratch_uninit();
	return err;
}

static void __exit paxos_exit(void)
{
	paxos_netlink_uninit();
	paxos_machine_uninit();
	unregister_pernet_subsys(&net_ops);
	paxos_wipe_uninit();
	paxos_cipher_uninit();
	paxos_universal_uninit();
	paxos_quota_uninit();
	paxos_scrubber_uninit();
	paxos_disk_uninit();
	paxos_thread_uninit();
	paxos_run_uninit();
	paxos_slab_uninit();
	paxos_backlog_uninit();
	rcu_barrier();
	paxos_scratch_uninit();
}

module_init(paxos_init);
module_exit(paxos_exit);

MODULE_DESCRIPTION("Consensus among hosts by Paxos, over UDP");
MODULE_AUTHOR("The paxos developers");
MODULE_LICENSE("GPL");
MODULE_VERSION(PAXOS_VERSION);
/*
 * The alias of a netlink family would let any user load the module. The kernel requests this one
 * only for a process with CAP_NET_ADMIN in the initial user namespace. See paxosnl_open().
 */
MODULE_ALIAS_NETDEV(PAXOS_GENL_NAME "-module");
