// SPDX-License-Identifier: GPL-2.0
/* Replaces the files of the module that are about a host: its memory, timers, sockets and links. */
#include "control/peer.h"
#include "core/state/submission.h"
#include "crypto/universal.h"
#include "crypto/wipe.h"
#include "group/quota.h"
#include "group/timer.h"
#include "input/journal_work.h"
#include "input/receive.h"
#include "memory/scratch.h"
#include "memory/slab.h"
#include "net/backlog.h"
#include "net/socket.h"
#include "output/remote.h"
#include "run.h"
#include "sandbox.h"

struct paxos_scratch *paxos_scratches;
bool paxos_scratch_used;

struct paxos_net *paxos_net(const struct net *net)
{
	return (struct paxos_net *)&net->home;
}

struct paxos_chunk *paxos_slab_alloc_chunks(enum paxos_chunk_class class, u32 n, gfp_t gfp)
{
	struct paxos_chunk *first = NULL, *chunk;

	while (n-- && (chunk = malloc(paxos_pool_chunk_size(class)))) {
		chunk->next = first;
		first = chunk;
	}
	return first;
}

void paxos_slab_free_chunks(struct paxos_chunk *chunk)
{
	struct paxos_chunk *next;

	for (; chunk; chunk = next) {
		next = chunk->next;
		free(chunk);
	}
}

void paxos_slab_free_bulk(void **memory, u32 n)
{
	while (n--)
		free(memory[n]);
}

bool paxos_slab_alloc_bulk(void **memory, u32 n)
{
	u32 i;

	for (i = 0; i < n; i++) {
		memory[i] = malloc(sizeof(struct paxos_submission));
		if (!memory[i])
			break;
	}
	if (i < n)
		paxos_slab_free_bulk(memory, i);
	return i == n;
}

void paxos_slab_free_submissions(struct paxos_submission *first)
{
	struct paxos_submission *next;

	for (; first; first = next) {
		next = first->next;
		paxos_value_put(first->value);
		free(first);
	}
}

u64 paxos_timer_now(void)
{
	return ktime_get_boottime() / NSEC_PER_MSEC;
}

u64 paxos_timer_elapsed(u64 then)
{
	const u64 now = paxos_timer_now();

	return now - min(now, then);
}

void paxos_timer_arm(struct paxos_group *group, u64 now, u64 deadline)
{
	group->armed = max(deadline, now + 1);
}

void paxos_addr_to_place(const struct paxos_addr *addr, struct paxos_place *place)
{
	*place = (struct paxos_place){ .family = 4, .port = addr->port };
	memcpy(place->addr, &addr->v4, sizeof(addr->v4));
}

int paxos_peer_add(struct paxos_group *group, u8 node, u8 role, const struct paxos_addr *addr,
		   struct netlink_ext_ack *extack)
{
	static struct paxos_peer_link links[SANDBOX_NODES_MAX];
	struct paxos_event event = { .type = PAXOS_EVENT_MEMBER, .member = { node, role } };

	links[node - 1].addr = *addr;
	group->peer[node - 1] = &links[node - 1];
	paxos_addr_to_place(addr, &event.member.place);
	paxos_group_step(group, &event);
	paxos_extack_text(extack, event.why);
	return event.error;
}

struct paxos_socket *paxos_socket_get(struct paxos_net *home, const struct paxos_addr *addr,
				      const char *dev, paxos_socket_receive_t receive,
				      struct netlink_ext_ack *extack)
{
	static struct paxos_socket none;

	return &none;
}

struct paxos_backlog *paxos_backlog_alloc(void)
{
	static struct paxos_backlog empty;

	return &empty;
}

#define IGNORE(name, ...)		void name(__VA_ARGS__) { }
#define RETURN(result, type, name, ...)	type name(__VA_ARGS__) { return result; }

/* The sandbox has no quotas, sockets, routes or threads. Without an epoch, a leader never rests. */
RETURN(0, int, paxos_quota_add_group, struct paxos_net *home, struct netlink_ext_ack *extack)
IGNORE(paxos_quota_del_group, struct paxos_net *home)
IGNORE(paxos_timer_init, struct paxos_group *group)
IGNORE(paxos_timer_end, struct paxos_group *group)
IGNORE(paxos_thread_wake_after, struct paxos_thread *t, u64 ms)
RETURN(false, bool, paxos_socket_put, struct paxos_socket *socket)
IGNORE(paxos_socket_release, struct paxos_socket *socket)
RETURN(0, int, paxos_receive_udp, struct sock *sk, struct sk_buff *skb)
IGNORE(paxos_backlog_close, struct paxos_backlog *backlog)
IGNORE(paxos_backlog_drain, struct paxos_backlog *backlog, const struct net *net)
IGNORE(paxos_backlog_put, struct paxos_backlog *backlog)
RETURN(false, bool, paxos_addr_equal, const struct paxos_addr *a, const struct paxos_addr *b)
RETURN(0, int, paxos_addr_check, struct net *net, const struct paxos_addr *addr,
	struct netlink_ext_ack *extack)
RETURN(0, int, paxos_addr_check_public, struct net *net, const struct paxos_addr *public,
	const struct paxos_addr *local, struct netlink_ext_ack *extack)
RETURN(false, bool, paxos_universal_exists, void)
RETURN(0, int, paxos_universal_set, struct paxos_keyring *ring, u8 i, const struct paxos_key *key)
IGNORE(paxos_universal_free, struct paxos_keyring *ring)
IGNORE(paxos_wipe_cpus, void)
RETURN(0, u64, paxos_remote_epoch, struct paxos_net *home)
IGNORE(paxos_remote_end_epoch, struct paxos_net *home)
IGNORE(paxos_remote_want_liveness, struct paxos_group *group)
IGNORE(paxos_remote_read_status, struct paxos_group *group, struct paxos_node_status *heard)
RETURN(0, int, paxos_peer_settle, struct paxos_group *group)
IGNORE(paxos_peer_detach, struct paxos_group *group)
IGNORE(paxos_peer_disown, struct paxos_group *group)
IGNORE(paxos_peer_forget, struct paxos_group *group)

/* Each message here is linear, and has room for its value. */
RETURN(length, u32, paxos_nlpages_linear, u32 length)
RETURN(-EMSGSIZE, int, paxos_nlpages_put, struct sk_buff *skb, int type, struct paxos_value *value)

/* Only the requests that handle.c refuses call these. */
IGNORE(paxos_peer_relink, struct paxos_group *group)
IGNORE(paxos_peer_set_marks, struct paxos_group *group, const struct paxos_marks *marks)
RETURN(-EOPNOTSUPP, int, paxos_peer_set, struct paxos_group *group, u8 node,
	const struct paxos_addr *addr, struct netlink_ext_ack *extack)
RETURN(-EOPNOTSUPP, int, paxos_peer_del, struct paxos_group *group, u8 node,
	struct netlink_ext_ack *extack)
RETURN(-EOPNOTSUPP, int, paxos_peer_move, struct paxos_group *group, const struct paxos_addr *addr,
	const struct paxos_addr *public, const char *dev, bool force,
	struct netlink_ext_ack *extack)
RETURN(-EOPNOTSUPP, int, paxos_store_grow, struct paxos_group *group, u64 bytes,
	struct netlink_ext_ack *extack)
