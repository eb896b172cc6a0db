// SPDX-License-Identifier: GPL-2.0
/*
 * Remotes: the destinations of LIVENESS messages. These messages replace the heartbeats of quiesced
 * leaders. Groups share one remote if they have a member at the same address, and if they use the
 * same socket and key. One series of LIVENESS messages then serves all these groups. All groups of
 * a namespace share one liveness epoch.
 */

#include <linux/ip.h>
#include <linux/ipv6.h>
#include <linux/random.h>
#include <linux/rhashtable.h>
#include <linux/slab.h>
#include <linux/udp.h>
#include <net/ipv6.h>

#include "core/leader/quiesce.h"
#include "group/group.h"
#include "group/pernet.h"
#include "group/stats.h"
#include "group/timer.h"
#include "group/trace.h"
#include "net/socket.h"
#include "remote.h"
#include "xmit.h"

static const struct rhashtable_params table_params = {
	.key_len = sizeof_field(struct paxos_remote, key),
	.key_offset = offsetof(struct paxos_remote, key),
	.head_offset = offsetof(struct paxos_remote, by_key),
	.automatic_shrinking = true,
};

static void make_key(struct paxos_remote_key *key, struct paxos_socket *socket,
		     const struct paxos_addr *addr, __be16 id)
{
	memset(key, 0, sizeof(*key));
	key->socket = socket;
	key->port = addr->port;
	key->key = id;
	if (addr->family == AF_INET)
		ipv6_addr_set_v4mapped(addr->v4, &key->addr);
	else
		key->addr = addr->v6;
}

/**
 * paxos_remote_open - create the table of remotes of a namespace
 * @home: the namespace's state
 *
 * Return: 0 or a negative errno.
 */
int paxos_remote_open(struct paxos_net *home)
{
	struct paxos_remotes *all = &home->remotes;

	do
		get_random_bytes(&all->run_id, sizeof(all->run_id));
	while (!all->run_id);
	atomic64_set(&all->epoch, 1);
	atomic64_set(&all->number, 0);
	return rhashtable_init(&all->table, &table_params);
}

/**
 * paxos_remote_close - undo paxos_remote_open()
 * @home: the namespace's state; no group may have members any more
 */
void paxos_remote_close(struct paxos_net *home)
{
	WARN_ON_ONCE(atomic_read(&home->remotes.table.nelems));
	rhashtable_destroy(&home->remotes.table);
}

static struct paxos_remote *remote_alloc(const struct paxos_remote_key *key,
					 struct paxos_peer_link *user,
					 const struct paxos_key *secret)
{
	struct paxos_remote *remote = kzalloc(sizeof(*remote), GFP_KERNEL_ACCOUNT);

	if (!remote)
		return NULL;
	if (dst_cache_init(&remote->link.cache, GFP_KERNEL_ACCOUNT)) {
		kfree(remote);
		return NULL;
	}
	timerqueue_init(&remote->due.node);
	remote->key = *key;
	remote->secret = *secret;
	remote->link.addr = user->addr;
	remote->link.marks = user->marks;
	INIT_LIST_HEAD(&remote->users);
	list_add(&user->sharing, &remote->users);
	spin_lock_init(&remote->lock);
	return remote;
}

static void remote_free(struct paxos_remote *remote)
{
	dst_cache_destroy(&remote->link.cache);
	kfree_sensitive(remote);
}

static void remote_free_rcu(struct rcu_head *rcu)
{
	remote_free(container_of(rcu, struct paxos_remote, link.rcu));
}

/*
 * A LIVENESS message replaces the heartbeats of groups whose marks may differ. It gets the marks of
 * the group with the highest DSCP, so that it is as urgent as each of these heartbeats.
 */
static u64 rank(const struct paxos_peer_link *link)
{
	return (u64)link->marks.dscp << 32 | link->marks.fwmark;
}

static void raise_marks(struct paxos_remote *remote, const struct paxos_peer_link *user)
{
	if (rank(user) > rank(&remote->link))
		paxos_xmit_set_marks(&remote->link, &user->marks);
}

/* If no user has the marks of @remote any more, take those of the highest user. */
static void lower_marks(struct paxos_remote *remote)
{
	const struct paxos_peer_link *user, *best = NULL;

	list_for_each_entry(user, &remote->users, sharing) {
		if (rank(user) == rank(&remote->link))
			return;
		if (!best || rank(user) > rank(best))
			best = user;
	}
	if (best)
		paxos_xmit_set_marks(&remote->link, &best->marks);
}

/* Call this under the namespace's mutex, after the marks of @user have changed. */
void paxos_remote_update_marks(struct paxos_peer_link *user)
{
	if (!user->remote)
		return;
	raise_marks(user->remote, user);
	lower_marks(user->remote);
}

/**
 * paxos_remote_get - find or add the remote of a member
 * @home: the namespace's state
 * @socket: socket of the member's group
 * @user: link to the member
 * @key: newest key of the group
 *
 * Groups share a remote only if they have the same key. The reason is that a LIVENESS message
 * replaces the heartbeats of all groups that share the remote. A group may trust the message only
 * if the message is authenticated with the group's own key.
 *
 * Context: process, under the namespace's mutex.
 * Return: the remote, with @user among its users; ERR_PTR(-ENOMEM); or NULL. NULL means that a
 * different key with the same id is already in use for the address. In that case, the group gets no
 * LIVENESS messages from this member.
 */
struct paxos_remote *paxos_remote_get(struct paxos_net *home, struct paxos_socket *socket,
				      struct paxos_peer_link *user, const struct paxos_key *key)
{
	struct paxos_remotes *all = &home->remotes;
	struct paxos_remote_key place;
	struct paxos_remote *remote;

	lockdep_assert_held(&home->mutex);
	make_key(&place, socket, &user->addr, cpu_to_be16(key->id));
	remote = rhashtable_lookup_fast(&all->table, &place, table_params);
	if (remote) {
		if (memcmp(remote->secret.half, key->half, sizeof(key->half)))
			return NULL;
		list_add(&user->sharing, &remote->users);
		raise_marks(remote, user);
		return remote;
	}
	remote = remote_alloc(&place, user, key);
	if (!remote)
		return ERR_PTR(-ENOMEM);
	if (rhashtable_insert_fast(&all->table, &remote->by_key, table_params)) {
		remote_free(remote);
		return ERR_PTR(-ENOMEM);
	}
	return remote;
}

/**
 * paxos_remote_put - remove a user of a remote
 * @home: the namespace's state
 * @user: link to a member; its remote, if it has one, is freed a grace period after the last user
 *	is removed
 *
 * Context: process, under the namespace's mutex.
 */
void paxos_remote_put(struct paxos_net *home, struct paxos_peer_link *user)
{
	struct paxos_remote *remote = user->remote;

	lockdep_assert_held(&home->mutex);
	if (!remote)
		return;
	/* Softirqs read this pointer under RCU, so clear it before the grace period starts. */
	WRITE_ONCE(user->remote, NULL);
	list_del(&user->sharing);
	lower_marks(remote);
	if (!list_empty(&remote->users))
		return;
	rhashtable_remove_fast(&home->remotes.table, &remote->by_key, table_params);
	paxos_timer_end_liveness(&home->timer, &remote->due);
	call_rcu(&remote->link.rcu, remote_free_rcu);
}

static struct paxos_epoch current_epoch(struct paxos_net *home)
{
	return (struct paxos_epoch) {
		.run_id = home->remotes.run_id,
		.epoch = atomic64_read(&home->remotes.epoch),
	};
}

/**
 * paxos_remote_epoch - get the liveness epoch of a namespace
 * @home: the namespace's state
 *
 * Context: any.
 * Return: the epoch as one number, see paxos_epoch_id().
 */
u64 paxos_remote_epoch(struct paxos_net *home)
{
	const struct paxos_epoch own = current_epoch(home);

	return paxos_epoch_id(&own);
}

/**
 * paxos_remote_end_epoch - begin the next liveness epoch
 * @home: the namespace's state
 *
 * In each epoch, this host sends heartbeats and answers the heartbeats of other hosts. A LIVENESS
 * message confirms that all these heartbeats and answers are still true. So the epoch must end as
 * soon as one of them is no longer true. This function also wakes the quiesced leaders of the
 * namespace, so that they send heartbeats in the new epoch.
 *
 * Context: bottom halves off; call it before sending any message that contradicts a heartbeat or an
 * answer of the present epoch.
 */
void paxos_remote_end_epoch(struct paxos_net *home)
{
	/*
	 * This increment is fully ordered, and pairs with smp_mb() in next_tick(). If a leader
	 * quiesces at the same time, either next_tick() sees the new epoch, or the timer sees that
	 * the leader is quiesced and wakes it.
	 */
	atomic64_inc_return(&home->remotes.epoch);
	paxos_timer_wake_leaders(&home->timer);
}

static struct paxos_remote *remote_of(struct paxos_group *group, int i)
{
	struct paxos_peer_link *link = rcu_dereference(group->peer[i]);

	return link ? READ_ONCE(link->remote) : NULL;
}

/**
 * paxos_remote_want_liveness - start or keep sending LIVENESS messages to a group's members
 * @group: the group
 *
 * The group asks for these messages only for a limited time, see paxos_quiesce_until(). To keep the
 * messages going, call this function again before that time is over.
 *
 * Context: under the group's lock, RCU read side.
 */
void paxos_remote_want_liveness(struct paxos_group *group)
{
	const u64 now = group->core.now, until = paxos_quiesce_until(&group->core);
	u64 due, members;

	for (members = group->core.members; members; members &= members - 1) {
		struct paxos_remote *remote = remote_of(group, __ffs64(members));

		if (!remote)
			continue;
		spin_lock(&remote->lock);
		paxos_liveness_want(&remote->liveness, group->core.config.heartbeat, now, until);
		due = paxos_liveness_due(&remote->liveness, now);
		spin_unlock(&remote->lock);
		paxos_timer_arm_liveness(&group->home->timer, &remote->due, due);
	}
}

/**
 * paxos_remote_read_status - read the liveness of the members
 * @group: the group
 * @heard: array, indexed by node id - 1; set to the status of each member and voter; the entry of
 *	this node is set to zero
 *
 * Context: under the group's lock, RCU read side.
 */
void paxos_remote_read_status(struct paxos_group *group, struct paxos_node_status *heard)
{
	const struct paxos_core *core = &group->core;
	u64 members = core->members | core->membership.options.voters;

	for (; members; members &= members - 1) {
		const int i = __ffs64(members);
		struct paxos_remote *remote = remote_of(group, i);

		if (!remote) {
			memset(&heard[i], 0, sizeof(heard[i]));
			continue;
		}
		spin_lock(&remote->lock);
		heard[i] = remote->liveness.heard;
		spin_unlock(&remote->lock);
	}
	/*
	 * Clear the entry of this node. @heard is scratch memory, so the entry may still contain
	 * the status of a member of another group.
	 */
	memset(&heard[core->config.node - 1], 0, sizeof(*heard));
}

/*
 * Reads the message number and the epoch under the remote's lock, so that a message with a higher
 * number never has a lower epoch.
 */
static void remote_send(struct paxos_net *home, struct paxos_remote *remote, u64 now, bool answer)
{
	struct paxos_epoch own;
	u8 bytes[PAXOS_LIVENESS_SIZE];
	u64 number;
	int err;

	spin_lock(&remote->lock);
	if (!answer && paxos_liveness_due(&remote->liveness, now) > now) {
		spin_unlock(&remote->lock);
		return;
	}
	number = atomic64_inc_return(&home->remotes.number);
	own = current_epoch(home);
	paxos_liveness_write(&remote->liveness, &own, number, now, answer, bytes);
	spin_unlock(&remote->lock);
	paxos_tag_seal_liveness(&remote->secret, bytes);
	err = paxos_xmit(remote->key.socket, &remote->link, bytes, sizeof(bytes));
	trace_paxos_send(0, 0, PAXOS_WIRE_LIVENESS, sizeof(bytes), err, 0, NULL);
	paxos_stats_add(home->stats, err ? paxos_xmit_error(err) : PAXOS_COUNTER_OUT_LIVENESS, 1);
}

static u64 due_at(struct paxos_remote *remote, u64 now)
{
	u64 due;

	spin_lock(&remote->lock);
	due = paxos_liveness_due(&remote->liveness, now);
	spin_unlock(&remote->lock);
	return due;
}

/**
 * paxos_remote_tick - send a remote's LIVENESS message if it is due, and plan the next one
 * @home: the namespace's state
 * @remote: a remote that the timer has taken from its queue
 * @now: the time in ms
 *
 * Context: bottom halves off, RCU read side.
 */
void paxos_remote_tick(struct paxos_net *home, struct paxos_remote *remote, u64 now)
{
	remote_send(home, remote, now, false);
	paxos_timer_arm_liveness(&home->timer, &remote->due, due_at(remote, now));
}

static struct paxos_remote *remote_find(struct paxos_socket *socket, const struct sk_buff *skb,
					const u8 *bytes)
{
	struct paxos_addr from = { .port = udp_hdr(skb)->source };
	struct paxos_remote_key key;
	__be16 id;

	if (skb->protocol == htons(ETH_P_IP)) {
		from.family = AF_INET;
		from.v4 = ip_hdr(skb)->saddr;
	} else {
		from.family = AF_INET6;
		from.v6 = ipv6_hdr(skb)->saddr;
	}
	memcpy(&id, bytes + offsetof(struct paxos_wire_liveness, key), sizeof(id));
	make_key(&key, socket, &from, id);
	return rhashtable_lookup(&socket->home->remotes.table, &key, table_params);
}

/**
 * paxos_remote_receive - process a LIVENESS message
 * @socket: socket that received the message
 * @skb: the datagram, beginning with its UDP header, with the IP header set
 * @bytes: the message, PAXOS_LIVENESS_SIZE bytes
 *
 * Accepts the message only if the sender is a member of one of the groups on @socket, and if the
 * tag was made with that group's key. If this function sends an answer, the answer is never longer
 * than the received message. P34, P35
 *
 * Context: bottom halves off, RCU read side.
 * Return: PAXOS_REASON_OK, or the reason why the message is dropped.
 */
enum paxos_reason paxos_remote_receive(struct paxos_socket *socket, const struct sk_buff *skb,
				       const u8 *bytes)
{
	struct paxos_net *home = socket->home;
	const struct paxos_epoch own = current_epoch(home);
	const u64 now = paxos_timer_now();
	struct paxos_remote *remote;
	enum paxos_reason reason;
	struct paxos_liveness_msg msg;
	bool answer;

	remote = remote_find(socket, skb, bytes);
	if (!remote)
		return PAXOS_REASON_NO_MEMBER;
	reason = paxos_tag_check_liveness(&remote->secret, bytes);
	if (reason == PAXOS_REASON_OK)
		reason = paxos_liveness_read(bytes, &msg);
	if (reason != PAXOS_REASON_OK)
		return reason;
	trace_paxos_receive(0, 0, PAXOS_WIRE_LIVENESS, PAXOS_LIVENESS_SIZE, 0, NULL);
	spin_lock(&remote->lock);
	reason = paxos_liveness_receive(&remote->liveness, &own, &msg, now);
	answer = paxos_liveness_needs_answer(&remote->liveness, &msg, now);
	spin_unlock(&remote->lock);
	if (reason != PAXOS_REASON_OK)
		return reason;
	paxos_stats_add(home->stats, PAXOS_COUNTER_IN_LIVENESS, 1);
	if (answer)
		remote_send(home, remote, now, true);
	return PAXOS_REASON_OK;
}
