// SPDX-License-Identifier: GPL-2.0
/*
 * Owners: netlink sockets that hold ballots, wait for barriers or submit values. When a socket
 * closes, its ballots, barriers and submissions are dropped.
 */

#include <linux/netlink.h>
#include <linux/rbtree.h>
#include <linux/slab.h>

#include "core/state/submission.h"
#include "group/group.h"
#include "group/pernet.h"
#include "memory/scratch.h"
#include "output/complete.h"
#include "output/notify.h"
#include "owner.h"
#include "run.h"

/*
 * Limit for the number of ballots that sockets hold in one group. Each ballot uses memory and makes
 * the group's steps slower.
 */
#define BALLOTS_MAX	1024

/*
 * When a group is deleted, its submissions are completed with bottom halves off. This is the
 * maximum number of submissions to complete in one go.
 */
#define COMPLETE_MAX	256

/**
 * struct paxos_owner - a netlink socket that uses one group
 * @by_port: entry in &paxos_net.owners
 * @by_group: entry in &paxos_group.owners
 * @group: the group; the pointer stays valid, because a group is freed only after its owners are
 *	removed
 * @port: netlink port of the socket
 * @ballots: number of ballots that the socket holds
 * @reads: true if the socket has asked for a barrier; stays set until the socket closes
 * @submits: true if the socket has submitted values; stays set until the socket closes
 * @rcu: frees the owner after a grace period, because is_submitter() finds owners without a lock
 */
struct paxos_owner {
	struct rb_node by_port;
	struct list_head by_group;
	struct paxos_group *group;
	u64 port;
	unsigned int ballots;
	bool reads;
	bool submits;
	struct rcu_head rcu;
};

static void free_proposals(struct paxos_proposal *p)
{
	while (p) {
		struct paxos_proposal *next = p->next;

		kfree(p);
		p = next;
	}
}

static struct paxos_owner *owner_of(const struct rb_node *node)
{
	return rb_entry_safe(node, struct paxos_owner, by_port);
}

/* A program chooses its port, so a hash table with a known function could degenerate. P34 */
static bool sorts_before(const struct paxos_group *group, u64 port, const struct paxos_owner *owner)
{
	if (port != owner->port)
		return port < owner->port;
	return (unsigned long)group < (unsigned long)owner->group;
}

static int compare_port(const void *port, const struct rb_node *node)
{
	const u64 a = *(const u64 *)port, b = owner_of(node)->port;

	return (a > b) - (a < b);
}

/* Under RCU alone, this may miss an owner while the tree is being changed. */
static struct paxos_owner *owner_find(const struct paxos_group *group, u64 port)
{
	struct rb_node *node = READ_ONCE(group->home->owners.rb_node);

	while (node) {
		struct paxos_owner *owner = owner_of(node);

		if (owner->port == port && owner->group == group)
			return owner;
		node = sorts_before(group, port, owner) ? READ_ONCE(node->rb_left) :
							  READ_ONCE(node->rb_right);
	}
	return NULL;
}

static void owner_insert(struct rb_root *root, struct paxos_owner *owner)
{
	struct rb_node **link = &root->rb_node, *parent = NULL, *node;

	while (*link) {
		parent = *link;
		link = sorts_before(owner->group, owner->port, owner_of(parent)) ?
		       &parent->rb_left : &parent->rb_right;
	}
	rb_link_node(&owner->by_port, parent, &node);
	/* Pairs with owner_find(). sparse rejects rb_link_node_rcu(), which does the same. */
	smp_store_release(link, node);
	rb_insert_color(node, root);
}

static struct paxos_owner *find_or_add(struct paxos_group *group, u64 port)
{
	struct paxos_owner *owner = owner_find(group, port);

	if (owner)
		return owner;
	owner = kzalloc(sizeof(*owner), GFP_KERNEL_ACCOUNT);
	if (!owner)
		return NULL;
	owner->group = group;
	owner->port = port;
	owner_insert(&group->home->owners, owner);
	list_add(&owner->by_group, &group->owners);
	return owner;
}

static void owner_del(struct paxos_owner *owner)
{
	owner->group->ballots -= owner->ballots;
	rb_erase(&owner->by_port, &owner->group->home->owners);
	list_del(&owner->by_group);
	kfree_rcu(owner, rcu);
}

static void del_unused(struct paxos_owner *owner)
{
	if (!owner->ballots && !owner->reads && !owner->submits)
		owner_del(owner);
}

static int hand_out(struct paxos_group *group, struct paxos_event *event)
{
	struct paxos_owner *owner;
	int err;

	if (group->ballots >= BALLOTS_MAX) {
		event->why = "too many ballots are handed out: drop some with ballot-del";
		return -EBUSY;
	}
	owner = find_or_add(group, event->hand_out.owner);
	if (!owner)
		return -ENOMEM;
	err = paxos_group_step(group, event);
	if (!err) {
		owner->ballots++;
		group->ballots++;
	}
	del_unused(owner);
	return err;
}

/**
 * paxos_owner_hand_out - hand out a ballot to a socket
 * @group: the group
 * @event: PAXOS_EVENT_HAND_OUT with the owner, which is the netlink port of the socket; this
 *	function allocates the proposal
 *
 * Context: process; the caller has a reference to @group.
 * Return: 0 or a negative errno, with the reason in @event.
 */
int paxos_owner_hand_out(struct paxos_group *group, struct paxos_event *event)
{
	struct paxos_net *home = group->home;
	int err;

	event->hand_out.proposal = kzalloc(sizeof(*event->hand_out.proposal),
					   GFP_KERNEL_ACCOUNT);
	if (!event->hand_out.proposal)
		return -ENOMEM;
	mutex_lock(&home->owner_mutex);
	err = hand_out(group, event);
	mutex_unlock(&home->owner_mutex);
	if (err)
		kfree(event->hand_out.proposal);
	return err;
}

/**
 * paxos_owner_drop - drop a ballot that a socket holds
 * @group: the group
 * @event: PAXOS_EVENT_DROP with owner and ballot
 *
 * Context: process; the caller has a reference to @group.
 * Return: 0 or a negative errno, with the reason in @event.
 */
int paxos_owner_drop(struct paxos_group *group, struct paxos_event *event)
{
	struct paxos_net *home = group->home;
	struct paxos_owner *owner;
	int err;

	mutex_lock(&home->owner_mutex);
	err = paxos_group_step(group, event);
	owner = err ? NULL : owner_find(group, event->drop.owner);
	if (owner) {
		owner->ballots--;
		group->ballots--;
		del_unused(owner);
	}
	mutex_unlock(&home->owner_mutex);
	if (!err)
		free_proposals(event->dropped);
	return err;
}

static int add_barrier(struct paxos_group *group, struct paxos_event *event)
{
	struct paxos_owner *owner = find_or_add(group, event->barrier->owner);
	int err;

	if (!owner)
		return -ENOMEM;
	err = paxos_group_step(group, event);
	if (!err)
		owner->reads = true;
	del_unused(owner);
	return err;
}

/**
 * paxos_owner_barrier - begin a barrier for a socket
 * @group: the group
 * @port: netlink port of the socket
 * @cookie: number that the program has chosen; the notification for the barrier contains it
 * @event: PAXOS_EVENT_BARRIER, filled in here
 *
 * This function allocates the barrier. When a step has put the barrier into the outbox,
 * paxos_notify_barriers() frees it.
 *
 * Context: process; the caller has a reference to @group.
 * Return: 0 or a negative errno, with the reason in @event.
 */
int paxos_owner_barrier(struct paxos_group *group, u64 port, u64 cookie,
			struct paxos_event *event)
{
	struct paxos_net *home = group->home;
	struct paxos_barrier *b = kzalloc(sizeof(*b), GFP_KERNEL_ACCOUNT);
	int err;

	if (!b)
		return -ENOMEM;
	b->owner = port;
	b->cookie = cookie;
	event->barrier = b;
	mutex_lock(&home->owner_mutex);
	err = add_barrier(group, event);
	mutex_unlock(&home->owner_mutex);
	if (err)
		kfree(b);
	return err;
}

static bool is_submitter(struct paxos_group *group, u64 port)
{
	const struct paxos_owner *owner;
	bool known;

	rcu_read_lock();
	owner = owner_find(group, port);
	known = owner && READ_ONCE(owner->submits);
	rcu_read_unlock();
	return known;
}

static int add_submitter(struct paxos_group *group, u64 port, struct netlink_ext_ack *extack)
{
	struct paxos_owner *owner;
	bool dead;

	spin_lock_bh(&group->lock);
	dead = group->dead;
	spin_unlock_bh(&group->lock);
	/*
	 * The group may be deleted after this check, but the new owner does not leak. The caller
	 * holds the owner mutex, so paxos_owner_forget() runs later and removes the owner.
	 */
	if (dead) {
		paxos_extack_text(extack, "the group is being deleted");
		return -ENODEV;
	}
	owner = find_or_add(group, port);
	if (!owner)
		return -ENOMEM;
	WRITE_ONCE(owner->submits, true);
	return 0;
}

/**
 * paxos_owner_submits - register a socket as one that submits values
 * @group: the group
 * @port: netlink port of the socket
 * @extack: set to the reason on failure
 *
 * The registration makes sure that the socket's submissions are dropped when the socket closes.
 * Only the first call for a socket takes the owner mutex.
 *
 * Context: process, during a request from the socket; the caller has a reference to @group.
 * Return: 0 or a negative errno.
 */
int paxos_owner_submits(struct paxos_group *group, u64 port, struct netlink_ext_ack *extack)
{
	struct paxos_net *home = group->home;
	int err;

	if (is_submitter(group, port))
		return 0;
	mutex_lock(&home->owner_mutex);
	err = add_submitter(group, port, extack);
	mutex_unlock(&home->owner_mutex);
	return err;
}

/* Drop all that a socket or a channel owns in @group. Context: process. */
void paxos_owner_drop_all(struct paxos_group *group, u64 owner)
{
	struct paxos_event event = { .type = PAXOS_EVENT_DROP_OWNER, .drop.owner = owner };

	do {
		if (paxos_group_step(group, &event))
			return;
		free_proposals(event.dropped);
		cond_resched();
	} while (event.more);
}

/**
 * paxos_owner_gone - drop everything that a closed netlink socket owned. P10, P11
 * @home: the namespace's state
 * @port: netlink port of the socket
 *
 * Returns at once if the namespace has no owners. That check needs no mutex, because no owner with
 * this port can be added any more. Only a request from the socket could add such an owner, and a
 * closed socket has finished all its requests.
 *
 * Context: process.
 */
void paxos_owner_gone(struct paxos_net *home, u64 port)
{
	struct paxos_owner *owner;

	if (RB_EMPTY_ROOT(&home->owners))
		return;
	mutex_lock(&home->owner_mutex);
	while ((owner = owner_of(rb_find(&port, &home->owners, compare_port)))) {
		/* A new socket with this port must not submit before the last part is dropped. */
		WRITE_ONCE(owner->submits, false);
		paxos_owner_drop_all(owner->group, port);
		owner_del(owner);
	}
	mutex_unlock(&home->owner_mutex);
}

/*
 * Uses the outbox of this CPU, so the caller must turn bottom halves off and hold the scratch lock.
 */
static struct paxos_submission *drop_submissions(struct paxos_core *core)
{
	struct paxos_outbox *ob = &paxos_scratch()->outbox;

	paxos_outbox_init(ob);
	paxos_submission_drop_all(core, ob);
	return ob->done;
}

/*
 * A group may have tens of thousands of submissions. So complete at most COMPLETE_MAX submissions
 * at a time, and let other softirqs run in between.
 */
static void complete_in_parts(struct paxos_group *group, struct paxos_submission *first)
{
	while (first) {
		struct paxos_submission *last = first, *next;
		unsigned int i;

		for (i = 1; i < COMPLETE_MAX && last->next; i++)
			last = last->next;
		next = last->next;
		last->next = NULL;
		rcu_read_lock();
		local_bh_disable();
		paxos_complete(group, first);
		local_bh_enable();
		rcu_read_unlock();
		cond_resched();
		first = next;
	}
}

/**
 * paxos_owner_forget - remove all owners of a dead group, and drop what they own
 * @group: the group
 *
 * Context: process.
 */
void paxos_owner_forget(struct paxos_group *group)
{
	struct paxos_net *home = group->home;
	struct paxos_owner *owner, *next;
	struct paxos_submission *submitted;
	struct paxos_barrier *b;
	struct paxos_proposal *p;

	mutex_lock(&home->owner_mutex);
	list_for_each_entry_safe(owner, next, &group->owners, by_group) {
		owner_del(owner);
		cond_resched();
	}
	local_bh_disable();
	paxos_scratch_lock();
	spin_lock(&group->lock);
	for (p = group->core.proposals; p; p = p->next) {
		paxos_value_put(p->value);
		p->value = NULL;
	}
	p = group->core.proposals;
	group->core.proposals = NULL;
	b = group->core.barriers.first;
	group->core.barriers.first = NULL;
	group->core.barriers.last = NULL;
	submitted = drop_submissions(&group->core);
	spin_unlock(&group->lock);
	paxos_scratch_unlock();
	local_bh_enable();
	mutex_unlock(&home->owner_mutex);
	complete_in_parts(group, submitted);
	rcu_read_lock();
	local_bh_disable();
	paxos_notify_barriers(group, b);
	local_bh_enable();
	rcu_read_unlock();
	paxos_complete_detach_all(group);
	free_proposals(p);
}
