// SPDX-License-Identifier: GPL-2.0
/*
 * Limits on the number of groups and on the CPU time of their timers. A network namespace of the
 * initial user namespace has a quota of its own. Any user can make further namespaces, so all that
 * one user has made share one quota.
 */

#include <linux/moduleparam.h>
#include <linux/netlink.h>
#include <linux/paxos_sysctl.h>
#include <linux/slab.h>
#include <linux/user_namespace.h>
#include <net/net_namespace.h>

#include "pernet.h"
#include "quota.h"

/* A longer run of a timer was interrupted, for example by the hypervisor, and costs only this. */
#define LONGEST_RUN_NS	(16 * NSEC_PER_MSEC)

/**
 * struct paxos_quota - what one or more network namespaces use
 * @entry: entry in the list of all quotas
 * @user: the user who made the namespaces; invalid = one namespace of the initial user namespace
 * @nets: number of namespaces; guarded by quotas_mutex
 * @lock: guards @groups and @paid_at; no other lock is taken under it
 * @groups: number of groups
 * @paid_at: time at which the timers have rested enough for all their runs so far
 */
struct paxos_quota {
	struct list_head entry;
	kuid_t user;
	unsigned int nets;
	spinlock_t lock;	/* guards groups and paid_at */
	unsigned int groups;
	ktime_t paid_at;
};

static LIST_HEAD(quotas);
static DEFINE_MUTEX(quotas_mutex);

static unsigned int max_groups = 65536;

/* Each load resets the sysctls, so this limit is also a parameter, which modprobe.d can keep. */
static unsigned int max_user_groups;
module_param(max_user_groups, uint, 0644);
MODULE_PARM_DESC(max_user_groups, "Groups in all user namespaces of one user (default: 0)");

static struct ctl_table_header *sysctl_header;
static struct ctl_table sysctls[] = {
	{
		.procname = "max_groups",
		.data = &max_groups,
		.maxlen = sizeof(max_groups),
		.mode = 0644,
		.proc_handler = proc_douintvec,
	},
	{
		.procname = "max_user_groups",
		.data = &max_user_groups,
		.maxlen = sizeof(max_user_groups),
		.mode = 0644,
		.proc_handler = proc_douintvec,
	},
	{ }
};

static int refuse_group(bool user, unsigned int limit, struct netlink_ext_ack *extack)
{
	if (user && !limit) {
		paxos_extack_text(extack,
				  "groups in user namespaces are forbidden: root must raise the module parameter max_user_groups");
		return -EPERM;
	}
	if (user)
		paxos_extack_format(extack,
				    "this user has too many groups: see net.paxos.max_user_groups",
				    "this user has too many groups: net.paxos.max_user_groups is %u",
				    limit);
	else
		paxos_extack_format(extack,
				    "this namespace has too many groups: see net.paxos.max_groups",
				    "this namespace has too many groups: net.paxos.max_groups is %u",
				    limit);
	return -EDQUOT;
}

/* Counts a new group. Returns a negative errno if the namespace may not have another one. */
int paxos_quota_add_group(struct paxos_net *home, struct netlink_ext_ack *extack)
{
	struct paxos_quota *quota = home->quota;
	const bool user = uid_valid(quota->user);
	const unsigned int limit = user ? READ_ONCE(max_user_groups) : READ_ONCE(max_groups);
	bool fits;

	spin_lock_bh(&quota->lock);
	fits = quota->groups < limit;
	if (fits)
		quota->groups++;
	spin_unlock_bh(&quota->lock);
	return fits ? 0 : refuse_group(user, limit, extack);
}

void paxos_quota_del_group(struct paxos_net *home)
{
	spin_lock_bh(&home->quota->lock);
	home->quota->groups--;
	spin_unlock_bh(&home->quota->lock);
}

/**
 * paxos_quota_charge_run - account for one run of a namespace's timer
 * @home: the namespace's state
 * @start: time at which the run began
 * @end: time at which the run ended
 *
 * The timers of one user get half of a CPU together. Any other timer gets four fifths.
 *
 * Context: bottom halves off.
 * Return: the time before which the timer must not run again.
 */
ktime_t paxos_quota_charge_run(struct paxos_net *home, ktime_t start, ktime_t end)
{
	struct paxos_quota *quota = home->quota;
	const u32 run = min_t(u64, end - start, LONGEST_RUN_NS);
	const u32 rest = uid_valid(quota->user) ? run : run / 4;
	ktime_t paid_at;

	spin_lock(&quota->lock);
	paid_at = max(quota->paid_at + run, end) + rest;
	quota->paid_at = paid_at;
	spin_unlock(&quota->lock);
	return paid_at;
}

/* Take the outermost namespace's owner, because a user may have many uids inside that namespace. */
static kuid_t find_owner(const struct user_namespace *ns)
{
	kuid_t user = INVALID_UID;

	for (; ns->parent; ns = ns->parent)
		user = ns->owner;
	return user;
}

static struct paxos_quota *get_quota(kuid_t user)
{
	struct paxos_quota *quota;

	if (uid_valid(user))
		list_for_each_entry(quota, &quotas, entry)
			if (uid_eq(quota->user, user))
				return quota;
	quota = kzalloc(sizeof(*quota), GFP_KERNEL);
	if (!quota)
		return NULL;
	quota->user = user;
	spin_lock_init(&quota->lock);
	list_add(&quota->entry, &quotas);
	return quota;
}

int paxos_quota_open(struct paxos_net *home)
{
	mutex_lock(&quotas_mutex);
	home->quota = get_quota(find_owner(home->net->user_ns));
	if (home->quota)
		home->quota->nets++;
	mutex_unlock(&quotas_mutex);
	return home->quota ? 0 : -ENOMEM;
}

/* The namespace must have no groups, and its timer must be stopped. */
void paxos_quota_close(struct paxos_net *home)
{
	struct paxos_quota *quota = home->quota;

	mutex_lock(&quotas_mutex);
	if (!--quota->nets) {
		WARN_ON_ONCE(quota->groups);
		list_del(&quota->entry);
		kfree(quota);
	}
	mutex_unlock(&quotas_mutex);
}

/* The sysctls belong to no network namespace, so that only the host's root can write them. */
int paxos_quota_init(void)
{
	sysctl_header = paxos_register_sysctl("net/paxos", sysctls, ARRAY_SIZE(sysctls) - 1);
	return sysctl_header || !IS_ENABLED(CONFIG_SYSCTL) ? 0 : -ENOMEM;
}

void paxos_quota_uninit(void)
{
	unregister_sysctl_table(sysctl_header);
}
