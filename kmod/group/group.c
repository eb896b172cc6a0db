// SPDX-License-Identifier: GPL-2.0
/* Groups: look-up and references. */

#include <linux/netlink.h>
#include <linux/rhashtable.h>
#include <linux/sched.h>
#include <linux/slab.h>

#include "group.h"
#include "pernet.h"
#include "quota.h"

static const struct rhashtable_params names_params = {
	.key_len = sizeof_field(struct paxos_group, name),
	.key_offset = offsetof(struct paxos_group, name),
	.head_offset = offsetof(struct paxos_group, by_name),
	.automatic_shrinking = true,
};

static struct paxos_group __rcu **quick_place(struct paxos_net *home, u32 id)
{
	return &home->quick[id % ARRAY_SIZE(home->quick)];
}

/**
 * paxos_group_lookup - find a group without taking a reference
 * @home: the namespace's state
 * @id: the group's id
 *
 * Context: RCU read side; the group stays valid until rcu_read_unlock().
 * Return: the group or NULL.
 */
struct paxos_group *paxos_group_lookup(struct paxos_net *home, u32 id)
{
	struct paxos_group *group = rcu_dereference(*quick_place(home, id));

	return group && group->id == id ? group : xa_load(&home->groups, id);
}

static struct paxos_group *group_get_live(struct paxos_group *group)
{
	return group && refcount_inc_not_zero(&group->refs) ? group : NULL;
}

/**
 * paxos_group_find_id - find a group by its id
 * @home: the namespace's state
 * @id: the group's id
 *
 * Context: any.
 * Return: the group with a reference, or NULL.
 */
struct paxos_group *paxos_group_find_id(struct paxos_net *home, u32 id)
{
	struct paxos_group *group;

	rcu_read_lock();
	group = group_get_live(paxos_group_lookup(home, id));
	rcu_read_unlock();
	return group;
}

/**
 * paxos_group_find_name - find a group by its name
 * @home: the namespace's state
 * @name: the group's name
 *
 * Context: any.
 * Return: the group with a reference, or NULL.
 */
struct paxos_group *paxos_group_find_name(struct paxos_net *home, const char *name)
{
	char key[PAXOS_NAME_MAX + 1] = { };
	struct paxos_group *group;

	if (strscpy(key, name, sizeof(key)) < 0)
		return NULL;
	rcu_read_lock();
	group = group_get_live(rhashtable_lookup(&home->names, key, names_params));
	rcu_read_unlock();
	return group;
}

/**
 * paxos_group_next - find the group with the lowest id that is not below @id
 * @home: the namespace's state
 * @id: id at which the search begins; set to the id of the group that is found
 *
 * Context: any.
 * Return: the group with a reference, or NULL.
 */
struct paxos_group *paxos_group_next(struct paxos_net *home, u32 *id)
{
	unsigned long index = *id;
	struct paxos_group *group;

	rcu_read_lock();
	xa_for_each_start(&home->groups, index, group, *id)
		if (group_get_live(group))
			break;
	rcu_read_unlock();
	*id = index;
	return group;
}

/**
 * paxos_group_identity - read a group's original identity, which is the key for value digests
 * @group: the group
 * @identity: buffer of PAXOS_ID_BYTES
 *
 * Context: any, without the group's lock.
 * Return: false if the group has no identity yet. The original identity never changes, not even in
 * a recovery.
 */
bool paxos_group_identity(struct paxos_group *group, u8 *identity)
{
	bool has;

	spin_lock_bh(&group->lock);
	has = paxos_core_has_identity(&group->core);
	memcpy(identity, group->core.descent.origin, PAXOS_ID_BYTES);
	spin_unlock_bh(&group->lock);
	return has;
}

/**
 * paxos_group_peer_addr - read the address of a member
 * @group: the group
 * @node: id of the member
 * @addr: set to the address
 *
 * Context: any.
 * Return: false if the group has no such member.
 */
bool paxos_group_peer_addr(struct paxos_group *group, u8 node, struct paxos_addr *addr)
{
	struct paxos_peer_link *link;

	rcu_read_lock();
	link = rcu_dereference(group->peer[node - 1]);
	if (link)
		*addr = link->addr;
	rcu_read_unlock();
	return link;
}

static int insert_group(struct paxos_group *group, struct netlink_ext_ack *extack)
{
	struct paxos_net *home = group->home;
	int err;

	err = rhashtable_lookup_insert_fast(&home->names, &group->by_name, names_params);
	if (err) {
		if (err == -EEXIST)
			paxos_extack_format(extack, "a group with this name already exists",
					    "a group named %s already exists", group->name);
		return err;
	}
	err = xa_insert(&home->groups, group->id, group, GFP_KERNEL_ACCOUNT);
	if (!err)
		return 0;
	rhashtable_remove_fast(&home->names, &group->by_name, names_params);
	if (err != -EBUSY)
		return err;
	paxos_extack_format(extack, "a group with this id already exists",
			    "a group with id %u already exists", group->id);
	return -EEXIST;
}

/**
 * paxos_group_insert - add a group to the tables of its namespace
 * @group: the group
 * @extack: set to the reason on failure
 *
 * Context: process, under the namespace's mutex.
 * Return: 0, -EEXIST if the id or the name is taken, or another negative errno.
 */
int paxos_group_insert(struct paxos_group *group, struct netlink_ext_ack *extack)
{
	int err = paxos_quota_add_group(group->home, extack);

	if (err)
		return err;
	err = insert_group(group, extack);
	if (err)
		paxos_quota_del_group(group->home);
	else
		rcu_assign_pointer(*quick_place(group->home, group->id), group);
	return err;
}

/**
 * paxos_group_remove - remove a group from the tables of its namespace
 * @group: the group
 *
 * RCU readers may still use the group until a grace period has passed. Holders of a reference may
 * use it until they drop the reference.
 *
 * Context: process, under the namespace's mutex.
 */
void paxos_group_remove(struct paxos_group *group)
{
	struct paxos_net *home = group->home;

	if (rcu_access_pointer(*quick_place(home, group->id)) == group)
		RCU_INIT_POINTER(*quick_place(home, group->id), NULL);
	xa_erase(&home->groups, group->id);
	paxos_quota_del_group(home);
	paxos_net_changed(home);
	rhashtable_remove_fast(&home->names, &group->by_name, names_params);
}

/**
 * paxos_group_open - create the tables in which a namespace keeps its groups
 * @home: the namespace's state
 *
 * Return: 0 or a negative errno.
 */
int paxos_group_open(struct paxos_net *home)
{
	xa_init(&home->groups);
	return rhashtable_init(&home->names, &names_params);
}

/**
 * paxos_group_close - undo paxos_group_open()
 * @home: the namespace's state; it must have no groups left
 */
void paxos_group_close(struct paxos_net *home)
{
	rhashtable_destroy(&home->names);
	xa_destroy(&home->groups);
}
