/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Remotes: the destinations of LIVENESS messages. Groups share one remote if they have a member at
 * the same address, and if they use the same socket and key.
 */
#ifndef _PAXOS_REMOTE_H
#define _PAXOS_REMOTE_H

#include <linux/list.h>
#include <linux/rhashtable-types.h>
#include <linux/spinlock.h>

#include "core/wire/liveness.h"
#include "core/wire/tag.h"
#include "group/addr.h"
#include "group/timer.h"

struct paxos_group;
struct paxos_net;
struct paxos_socket;

/**
 * struct paxos_remote_key - hash key of a remote
 * @socket: local socket
 * @addr: address of the other host; an IPv4 address is mapped to IPv6
 * @port: UDP port of the other host
 * @key: id of the key that authenticates the LIVENESS messages
 * @pad: 0, because all bytes are hashed
 */
struct paxos_remote_key {
	struct paxos_socket *socket;
	struct in6_addr addr;
	__be16 port;
	__be16 key;
	u32 pad;
};

/**
 * struct paxos_remote - an address of another host, with the socket and key used for it
 * @by_key: entry in &paxos_remotes.table
 * @due: entry in &paxos_timer.liveness
 * @key: hash key
 * @secret: key that authenticates the LIVENESS messages
 * @link: address of the other host and the routes to it; it has the highest marks of @users
 * @users: the links to members that point to this remote; under &paxos_net.mutex
 * @lock: guards @liveness; no other lock is taken under it
 * @liveness: state of the LIVENESS messages in both directions
 */
struct paxos_remote {
	struct rhash_head by_key;
	struct paxos_liveness_entry due;
	struct paxos_remote_key key;
	struct paxos_key secret;
	struct paxos_peer_link link;
	struct list_head users;
	spinlock_t lock;		/* guards liveness */
	struct paxos_liveness liveness;
};

int paxos_remote_open(struct paxos_net *home);
void paxos_remote_close(struct paxos_net *home);
struct paxos_remote *paxos_remote_get(struct paxos_net *home, struct paxos_socket *socket,
				      struct paxos_peer_link *user, const struct paxos_key *key);
void paxos_remote_put(struct paxos_net *home, struct paxos_peer_link *user);
void paxos_remote_update_marks(struct paxos_peer_link *user);

u64 paxos_remote_epoch(struct paxos_net *home);
void paxos_remote_end_epoch(struct paxos_net *home);
void paxos_remote_want_liveness(struct paxos_group *group);
void paxos_remote_read_status(struct paxos_group *group, struct paxos_node_status *heard);
void paxos_remote_tick(struct paxos_net *home, struct paxos_remote *remote, u64 now);
enum paxos_reason paxos_remote_receive(struct paxos_socket *socket, const struct sk_buff *skb,
				       const u8 *bytes);

#endif
