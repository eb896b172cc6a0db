// SPDX-License-Identifier: GPL-2.0
/* Peers: the other members of a group, with their addresses and roles. */

#include <linux/netlink.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>

#include "group/addr.h"
#include "group/group.h"
#include "group/pernet.h"
#include "net/backlog.h"
#include "net/socket.h"
#include "output/notify.h"
#include "output/remote.h"
#include "output/xmit.h"
#include "peer.h"
#include "run.h"

static struct paxos_peer_link *link_alloc(struct paxos_group *group, u8 node,
					  const struct paxos_addr *addr,
					  const struct paxos_addr *before)
{
	struct paxos_peer_link *link = kzalloc(sizeof(*link), GFP_KERNEL_ACCOUNT);

	if (!link)
		return NULL;
	if (dst_cache_init(&link->cache, GFP_KERNEL_ACCOUNT)) {
		kfree(link);
		return NULL;
	}
	link->addr = *addr;
	link->backlog = &group->backlog->datagrams[node - 1];
	link->marks = group->marks;
	if (before)
		link->before = *before;
	link->remote = paxos_remote_get(group->home, group->socket, link,
					paxos_keyring_newest(&group->core.keys));
	if (IS_ERR(link->remote)) {
		dst_cache_destroy(&link->cache);
		kfree(link);
		return NULL;
	}
	return link;
}

static void link_free_rcu(struct rcu_head *rcu)
{
	struct paxos_peer_link *link = container_of(rcu, struct paxos_peer_link, rcu);

	dst_cache_destroy(&link->cache);
	kfree(link);
}

static void link_free(struct paxos_group *group, struct paxos_peer_link *link)
{
	if (!link)
		return;
	paxos_remote_put(group->home, link);
	call_rcu(&link->rcu, link_free_rcu);
}

static struct paxos_peer_link *link_of(const struct paxos_group *group, u8 node)
{
	return rcu_dereference_protected(group->peer[node - 1],
					 lockdep_is_held(&group->home->mutex));
}

/*
 * The address must be unique in the group, because a LIVENESS message identifies its sender only by
 * the source address.
 */
static int check_addr(const struct paxos_group *group, u8 node,
		      const struct paxos_addr *addr, struct netlink_ext_ack *extack)
{
	u8 other;
	int err;

	err = paxos_addr_check(group->home->net, addr, extack);
	if (err)
		return err;
	if (addr->family != group->local.family) {
		paxos_extack_text(extack, group->local.family == AF_INET ?
				  "the group uses IPv4: set an IPv4 address" :
				  "the group uses IPv6: set an IPv6 address");
		return -EINVAL;
	}
	if (node != group->core.config.node &&
	    (paxos_addr_equal(addr, &group->local) || paxos_addr_equal(addr, &group->public))) {
		paxos_extack_text(extack, "address and port belong to this node");
		return -EINVAL;
	}
	for (other = 1; other <= PAXOS_NODE_MAX; other++) {
		const struct paxos_peer_link *link = link_of(group, other);

		if (other == node || !link || !paxos_addr_equal(addr, &link->addr))
			continue;
		paxos_extack_format(extack, "address and port belong to another member",
				    "address and port belong to node %u", other);
		return -EEXIST;
	}
	return 0;
}

static int check_node(const struct paxos_group *group, u8 node,
		      struct netlink_ext_ack *extack)
{
	if (group->dead) {
		paxos_extack_text(extack, "the group is being deleted");
		return -ENODEV;
	}
	if (node < 1 || node > PAXOS_NODE_MAX) {
		paxos_extack_format(extack, "invalid node: expected 1 to 64",
				    "invalid node: expected 1 to 64, not %u", node);
		return -EINVAL;
	}
	if (node == group->core.config.node) {
		paxos_extack_format(extack, "the id is that of this node: add only the others as members",
				    "node %u is this node: add only the others as members", node);
		return -EINVAL;
	}
	return 0;
}

static int step_member(struct paxos_group *group, struct paxos_event *event,
		       struct netlink_ext_ack *extack)
{
	int err = paxos_group_step(group, event);

	if (err)
		paxos_extack_text(extack, event->why);
	return err;
}

static int peer_find(struct paxos_group *group, u8 node, struct netlink_ext_ack *extack)
{
	int err;

	err = check_node(group, node, extack);
	if (err)
		return err;
	if (link_of(group, node))
		return 0;
	paxos_extack_format(extack, "the group has no such member",
			    "the group has no member %u", node);
	return -ENOENT;
}

static int peer_set(struct paxos_group *group, u8 node, const struct paxos_addr *addr,
		    struct netlink_ext_ack *extack)
{
	struct paxos_event event = { .type = PAXOS_EVENT_MEMBER_MOVED, .member = { .node = node } };
	struct paxos_peer_link *link, *before;
	int err;

	err = peer_find(group, node, extack);
	if (err)
		return err;
	err = check_addr(group, node, addr, extack);
	if (err)
		return err;
	link = link_alloc(group, node, addr, NULL);
	if (!link)
		return -ENOMEM;
	paxos_addr_to_place(addr, &event.member.place);
	before = rcu_replace_pointer(group->peer[node - 1], link,
				     lockdep_is_held(&group->home->mutex));
	/*
	 * This step makes the core send a HELLO to the new address. The step also ends the present
	 * liveness epoch if this node leads, or if this node has answered a heartbeat in that
	 * epoch.
	 */
	err = step_member(group, &event, extack);
	if (err) {
		rcu_assign_pointer(group->peer[node - 1], before);
		before = link;
	}
	link_free(group, before);
	return err;
}

/*
 * When the log removes a voter, that node stays a member for some seconds, see change.c.
 * Returns true during that time.
 */
static bool is_leaving(struct paxos_group *group, u8 node)
{
	bool leaves;

	spin_lock_bh(&group->lock);
	leaves = group->core.peer[node - 1].leaves;
	spin_unlock_bh(&group->lock);
	return leaves;
}

static int peer_add(struct paxos_group *group, u8 node, u8 role, const struct paxos_addr *addr,
		    struct netlink_ext_ack *extack)
{
	struct paxos_event event = {
		.type = PAXOS_EVENT_MEMBER,
		.member = { .node = node, .role = role },
	};
	struct paxos_peer_link *link;
	int err;

	err = check_node(group, node, extack);
	if (err)
		return err;
	if (link_of(group, node) && role == PAXOS_ROLE_LEARNER && is_leaving(group, node))
		return peer_set(group, node, addr, extack);
	if (link_of(group, node)) {
		paxos_extack_format(extack, "the node is already a member",
				    "node %u is already a member", node);
		return -EEXIST;
	}
	err = check_addr(group, node, addr, extack);
	if (err)
		return err;
	link = link_alloc(group, node, addr, NULL);
	if (!link)
		return -ENOMEM;
	paxos_addr_to_place(addr, &event.member.place);
	/* Publish the link first, because the step sends a HELLO to the new member. */
	rcu_assign_pointer(group->peer[node - 1], link);
	err = step_member(group, &event, extack);
	if (err) {
		RCU_INIT_POINTER(group->peer[node - 1], NULL);
		link_free(group, link);
	}
	return err;
}

/**
 * paxos_peer_add - add a member
 * @group: the group
 * @node: id of the member
 * @role: enum paxos_role
 * @addr: address of the member
 * @extack: set to the reason on failure
 *
 * Context: process; the caller has a reference to @group.
 * Return: 0 or a negative errno.
 */
int paxos_peer_add(struct paxos_group *group, u8 node, u8 role,
		   const struct paxos_addr *addr, struct netlink_ext_ack *extack)
{
	int err;

	mutex_lock(&group->home->mutex);
	err = peer_add(group, node, role, addr, extack);
	mutex_unlock(&group->home->mutex);
	return err;
}

/**
 * paxos_peer_set - change the address of a member
 * @group: the group
 * @node: id of the member
 * @addr: new address
 * @extack: set to the reason on failure
 *
 * Context: process; the caller has a reference to @group.
 * Return: 0 or a negative errno.
 */
int paxos_peer_set(struct paxos_group *group, u8 node, const struct paxos_addr *addr,
		   struct netlink_ext_ack *extack)
{
	int err;

	mutex_lock(&group->home->mutex);
	err = peer_set(group, node, addr, extack);
	mutex_unlock(&group->home->mutex);
	return err;
}

static int peer_del(struct paxos_group *group, u8 node, struct netlink_ext_ack *extack)
{
	struct paxos_event event = {
		.type = PAXOS_EVENT_MEMBER_GONE,
		.member = { .node = node },
	};
	struct paxos_peer_link *link;
	int err;

	err = peer_find(group, node, extack);
	if (err)
		return err;
	err = step_member(group, &event, extack);
	if (err)
		return err;
	link = rcu_replace_pointer(group->peer[node - 1], NULL,
				   lockdep_is_held(&group->home->mutex));
	link_free(group, link);
	return 0;
}

/* Gives a group's packets other marks. The caller holds the namespace's mutex. */
void paxos_peer_set_marks(struct paxos_group *group, const struct paxos_marks *marks)
{
	u8 node;

	spin_lock_bh(&group->lock);
	group->marks = *marks;
	spin_unlock_bh(&group->lock);
	for (node = 1; node <= PAXOS_NODE_MAX; node++) {
		struct paxos_peer_link *link = link_of(group, node);

		if (!link)
			continue;
		paxos_xmit_set_marks(link, marks);
		paxos_remote_update_marks(link);
	}
}

/**
 * paxos_peer_relink - make LIVENESS messages use a group's new key or new socket
 * @group: the group
 *
 * Replaces the link to each member. If a member still lacks the new key, it drops this host's
 * LIVENESS messages. The leaders on this host then send heartbeats to that member instead.
 *
 * If there is no memory for a new link, this function keeps the old link and clears its pointer to
 * the remote. The group then uses no LIVENESS messages for that member, and relies on heartbeats.
 *
 * Context: process, under the namespace's mutex.
 */
void paxos_peer_relink(struct paxos_group *group)
{
	u8 node;

	for (node = 1; node <= PAXOS_NODE_MAX; node++) {
		struct paxos_event event = {
			.type = PAXOS_EVENT_MEMBER_MOVED,
			.member = { .node = node },
		};
		struct paxos_peer_link *link = link_of(group, node), *fresh;

		if (!link)
			continue;
		fresh = link_alloc(group, node, &link->addr, &link->before);
		if (!fresh) {
			paxos_remote_put(group->home, link);
			continue;
		}
		rcu_assign_pointer(group->peer[node - 1], fresh);
		link_free(group, link);
		paxos_group_step(group, &event);
	}
}

/**
 * paxos_peer_del - delete a member
 * @group: the group
 * @node: id of the member
 * @extack: set to the reason on failure
 *
 * Context: process; the caller has a reference to @group.
 * Return: 0 or a negative errno.
 */
int paxos_peer_del(struct paxos_group *group, u8 node, struct netlink_ext_ack *extack)
{
	int err;

	mutex_lock(&group->home->mutex);
	err = peer_del(group, node, extack);
	mutex_unlock(&group->home->mutex);
	return err;
}

static void release_socket(struct paxos_socket *socket)
{
	if (!socket || !paxos_socket_put(socket))
		return;
	synchronize_net();
	paxos_socket_release(socket);
}

/* The caller holds the group's lock, and calls paxos_peer_relink() afterwards. */
static void swap_sockets(struct paxos_group *group)
{
	struct paxos_socket *other = group->other_socket;

	group->local = other->addr;
	WRITE_ONCE(group->other_socket, group->socket);
	WRITE_ONCE(group->socket, other);
}

/*
 * Continues a move of this node to another address. During the move, the node has two sockets and
 * receives on both. The node begins to send from the new address when the members know that
 * address, or at once if the operator has forced the move. When the move is over, this function
 * releases the socket that is no longer needed.
 */
static void finish_move(struct paxos_group *group)
{
	struct paxos_socket *other = group->other_socket;
	struct paxos_addr place;
	u64 moves_at;
	bool use;

	if (!other || group->dead)
		return;
	spin_lock_bh(&group->lock);
	moves_at = group->core.moves_at;
	/*
	 * @moves_at is PAXOS_MOVES until the move is decided. Until then, config.place is the new
	 * address only if the move was forced. After the decision, @moves_at is the instance at
	 * which the change was decided. Some members may not have learned the change yet, and they
	 * accept only the old address. So keep sending from the old address until the core sets
	 * @moves_at to 0.
	 */
	use = (!moves_at || moves_at == PAXOS_MOVES) && !group->public.family &&
	      paxos_addr_from_place(&group->core.config.place, &place) &&
	      paxos_addr_equal(&place, &other->addr);
	if (use)
		swap_sockets(group);
	spin_unlock_bh(&group->lock);
	if (use) {
		paxos_peer_relink(group);
		paxos_notify_group(group);
	}
	if (moves_at)
		return;
	other = group->other_socket;
	WRITE_ONCE(group->other_socket, NULL);
	release_socket(other);
}

/* Behind NAT, the log does not have the local address, so the node takes a new one at once. */
static void set_public(struct paxos_group *group, const struct paxos_addr *public, bool new_socket)
{
	const bool swaps = new_socket && public->family;

	if (!swaps && paxos_addr_equal(public, &group->public))
		return;
	spin_lock_bh(&group->lock);
	group->public = *public;
	if (swaps)
		swap_sockets(group);
	spin_unlock_bh(&group->lock);
	if (swaps)
		paxos_peer_relink(group);
	paxos_notify_group(group);
}

/* NAT translates one address at a time, so the node cannot use the old one beside the new one. */
static int check_public(const struct paxos_group *group, const struct paxos_addr *addr,
			const struct paxos_addr *public, bool force, struct netlink_ext_ack *extack)
{
	int err = paxos_addr_check_public(group->home->net, public, addr, extack);

	if (!err && public->family)
		err = check_addr(group, group->core.config.node, public, extack);
	if (err || force || paxos_addr_equal(public, &group->public))
		return err;
	paxos_extack_text(extack, "the public address changes only with \"force\"");
	return -EINVAL;
}

static int peer_move(struct paxos_group *group, const struct paxos_addr *addr,
		     struct paxos_addr public, const char *dev, bool force,
		     struct netlink_ext_ack *extack)
{
	const u8 self = group->core.config.node;
	struct paxos_event event = {
		.type = PAXOS_EVENT_MEMBER_MOVED,
		.member = { .node = self, .force = force },
	};
	struct paxos_socket *other, *before;
	int err;

	if (group->dead) {
		paxos_extack_text(extack, "the group is being deleted");
		return -ENODEV;
	}
	finish_move(group);
	if (!dev)
		dev = group->socket->dev;
	if (paxos_addr_equal(addr, &group->local) && strcmp(dev, group->socket->dev)) {
		paxos_extack_text(extack, "dev changes only with a new local address or port");
		return -EINVAL;
	}
	if (!public.family)
		public = group->public;
	if (paxos_addr_equal(&public, addr))
		memset(&public, 0, sizeof(public));
	err = check_public(group, addr, &public, force, extack);
	if (err)
		return err;
	paxos_addr_to_place(public.family ? &public : addr, &event.member.place);
	/*
	 * If the node already uses @addr, no new socket is needed. This happens, for example, when
	 * the operator cancels a move, or repeats a forced move.
	 */
	if (paxos_addr_equal(addr, &group->local)) {
		err = step_member(group, &event, extack);
		if (!err)
			set_public(group, &public, false);
		return err;
	}
	err = check_addr(group, self, addr, extack);
	if (err)
		return err;
	other = paxos_socket_get(group->home, addr, dev, group->socket->receive, extack);
	if (IS_ERR(other))
		return PTR_ERR(other);
	/*
	 * Begin to receive at the new address before the step, because members send to that address
	 * as soon as they know it.
	 */
	before = group->other_socket;
	WRITE_ONCE(group->other_socket, other);
	err = step_member(group, &event, extack);
	if (err) {
		WRITE_ONCE(group->other_socket, before);
		before = other;
	} else {
		set_public(group, &public, true);
	}
	release_socket(before);
	finish_move(group);
	return err;
}

/**
 * paxos_peer_move - move this node to another local address
 * @group: the group
 * @addr: the new address
 * @public: the address that NAT translates to @addr; @addr = none, family 0 = the present one
 * @dev: name of the device for @addr, empty = any, NULL = the present one
 * @force: if true, use @addr at once, although the members do not know the address yet
 * @extack: set to the reason on failure
 *
 * During the move, the node receives at both addresses. Without @force, it sends from the old
 * address until all members that are up have learned the new address from the log. A separate
 * request writes the new address to the log, see paxos_submit_change().
 *
 * Context: process; the caller has a reference to @group.
 * Return: 0 or a negative errno.
 */
int paxos_peer_move(struct paxos_group *group, const struct paxos_addr *addr,
		    const struct paxos_addr *public, const char *dev, bool force,
		    struct netlink_ext_ack *extack)
{
	int err;

	mutex_lock(&group->home->mutex);
	err = peer_move(group, addr, *public, dev, force, extack);
	mutex_unlock(&group->home->mutex);
	return err;
}

/* If the mutex is busy or memory is short, paxos_peer_update() tries again after this time. */
#define UPDATE_MS	10

/* Does @link, which may be NULL, match what the log says? The caller holds the group's lock. */
static bool link_is_current(const struct paxos_group *group, const struct paxos_peer *peer,
			    const struct paxos_peer_link *link)
{
	struct paxos_addr addr;

	if (!peer->present)
		return !link;
	return !paxos_addr_from_place(&peer->place, &addr) || addr.family != group->local.family ||
	       (link && paxos_addr_equal(&addr, &link->addr));
}

/*
 * Makes the link to a member match what the log says. Returns false if there is no memory.
 * Skips check_addr(), because other nodes have already accepted the addresses in the log.
 */
static bool update_link(struct paxos_group *group, u8 node)
{
	struct paxos_event event = { .type = PAXOS_EVENT_MEMBER_MOVED, .member = { .node = node } };
	struct paxos_peer_link *link = link_of(group, node), *fresh = NULL;
	const struct paxos_peer *peer = &group->core.peer[node - 1];
	struct paxos_addr addr;
	bool present, matches;

	spin_lock_bh(&group->lock);
	matches = link_is_current(group, peer, link);
	present = peer->present;
	paxos_addr_from_place(&peer->place, &addr);
	spin_unlock_bh(&group->lock);
	if (matches)
		return true;
	if (present) {
		fresh = link_alloc(group, node, &addr, link ? &link->addr : NULL);
		if (!fresh)
			return false;
	}
	rcu_assign_pointer(group->peer[node - 1], fresh);
	link_free(group, link);
	/* Makes the core send a HELLO to the new address. */
	if (present)
		paxos_group_step(group, &event);
	else
		paxos_notify_member_del(group, node);
	return true;
}

/**
 * paxos_peer_update - make a group's links match the members and addresses in its log
 * @work: &paxos_group.peers_changed
 *
 * If the namespace's mutex is busy, this work queues itself again. Waiting for the mutex could
 * deadlock, because a request that deletes the group holds the mutex while it waits for this work.
 *
 * Context: process.
 */
void paxos_peer_update(struct work_struct *work)
{
	struct paxos_group *group = container_of(to_delayed_work(work), struct paxos_group,
						 peers_changed);
	struct paxos_net *home = group->home;
	bool done = true;
	u8 node;

	if (!mutex_trylock(&home->mutex))
		return paxos_run_update_peers(group, UPDATE_MS);
	finish_move(group);
	for (node = 1; node <= PAXOS_NODE_MAX && !group->dead; node++) {
		if (!update_link(group, node))
			done = false;
		if (link_of(group, node))
			paxos_notify_member(group, node);
	}
	paxos_net_changed(home);
	mutex_unlock(&home->mutex);
	if (!done)
		paxos_run_update_peers(group, UPDATE_MS);
}

static bool links_are_current(struct paxos_group *group)
{
	bool match = true;
	u8 i;

	rcu_read_lock();
	spin_lock_bh(&group->lock);
	for (i = 0; i < PAXOS_NODE_MAX && match; i++)
		match = link_is_current(group, &group->core.peer[i],
					rcu_dereference(group->peer[i]));
	spin_unlock_bh(&group->lock);
	rcu_read_unlock();
	return match;
}

/**
 * paxos_peer_settle - update a group's links now, if paxos_peer_update() has not done so yet
 * @group: the group
 *
 * Requests for members work on the links. A program that has seen a new membership, or the end of
 * the reading of the journal, must not find the members from before that.
 *
 * Context: process; the caller has a reference to @group. Takes the namespace's mutex only if a
 * link is out of date.
 * Return: 0 or -ENOMEM.
 */
int paxos_peer_settle(struct paxos_group *group)
{
	struct mem_cgroup *old;
	bool done = true;
	u8 node;

	if (paxos_group_why_offline(group) || links_are_current(group))
		return 0;
	/* The caller may be any reader, which should not pay for the links. */
	old = set_active_memcg(group->memcg);
	mutex_lock(&group->home->mutex);
	for (node = 1; node <= PAXOS_NODE_MAX && done && !group->dead; node++)
		done = update_link(group, node);
	paxos_net_changed(group->home);
	mutex_unlock(&group->home->mutex);
	set_active_memcg(old);
	return done ? 0 : -ENOMEM;
}

/**
 * paxos_peer_detach - stop a dead group's LIVENESS messages and any change of its address
 * @group: the group
 *
 * The caller must wait for a grace period before it closes the group's socket. During the grace
 * period, a softirq may still use that socket to send a LIVENESS message.
 *
 * Context: process, under the namespace's mutex.
 */
void paxos_peer_detach(struct paxos_group *group)
{
	u8 node;

	for (node = 1; node <= PAXOS_NODE_MAX; node++) {
		struct paxos_peer_link *link = link_of(group, node);

		if (link)
			paxos_remote_put(group->home, link);
	}
	release_socket(group->other_socket);
}

/* Call paxos_xmit_disown() for each member of a dead group, under the namespace's mutex. */
void paxos_peer_disown(struct paxos_group *group)
{
	u8 node;

	for (node = 1; node <= PAXOS_NODE_MAX; node++) {
		struct paxos_peer_link *link = link_of(group, node);

		if (link && atomic_read(link->backlog))
			paxos_xmit_disown(group->socket, link);
	}
}

/**
 * paxos_peer_forget - delete all members of a dead group
 * @group: the group; it has been dead for a grace period, so it sends nothing any more
 *
 * Drops the cached routes at once. A route holds a reference to its network device, and the removal
 * of a namespace waits until all references to its devices are gone.
 *
 * Context: process, under the namespace's mutex.
 */
void paxos_peer_forget(struct paxos_group *group)
{
	u8 node;

	for (node = 1; node <= PAXOS_NODE_MAX; node++) {
		struct paxos_peer_link *link = link_of(group, node);

		if (!link)
			continue;
		dst_cache_reset_now(&link->cache);
		RCU_INIT_POINTER(group->peer[node - 1], NULL);
		link_free(group, link);
	}
}
