// SPDX-License-Identifier: GPL-2.0
/*
 * IP skips the lookup of the route if a datagram is for a connected socket. But it looks only at
 * the first socket of a local address and port, so only one member can have one. That is a member
 * which keeps sending: the leader, or one of its voters.
 *
 * Both sockets check datagrams alike, so only the cost depends on which of them gets one.
 */

#include <linux/net.h>
#include <net/ipv6.h>
#include <net/sock.h>

#include "demux.h"

/*
 * A member keeps the socket until no sample has come from it for this time. Against another
 * sender, only samples of at least that sender's rank count.
 */
#define KEEP	HZ

union any_address {
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
};

static int fill_address(union any_address *any, const struct paxos_addr *addr)
{
	if (addr->family == AF_INET) {
		any->v4 = (struct sockaddr_in){
			.sin_family = AF_INET, .sin_port = addr->port, .sin_addr.s_addr = addr->v4,
		};
		return sizeof(any->v4);
	}
	any->v6 = (struct sockaddr_in6){
		.sin6_family = AF_INET6, .sin6_port = addr->port, .sin6_addr = addr->v6,
	};
	return sizeof(any->v6);
}

static void connect_peer(struct work_struct *work)
{
	struct paxos_demux *demux = container_of(work, struct paxos_demux, connect);
	union any_address any;
	int length;

	spin_lock_bh(&demux->lock);
	length = fill_address(&any, &demux->peer);
	spin_unlock_bh(&demux->lock);
	/* After a failure, the member's datagrams just take the usual way. */
	kernel_connect(demux->sock, (void *)&any, length, 0);
}

/*
 * The port is shared only during the bind, and only with the same user. With SO_REUSEADDR, any user
 * could bind to it in that moment.
 */
static int bind_beside(struct socket *second, struct sock *first, const struct paxos_addr *local)
{
	union any_address any;
	const int length = fill_address(&any, local);
	int err;

	second->sk->sk_bound_dev_if = first->sk_bound_dev_if;
	second->sk->sk_ipv6only = first->sk_ipv6only;
	second->sk->sk_reuseport = true;
	first->sk_reuseport = true;
	err = kernel_bind(second, (void *)&any, length);
	first->sk_reuseport = false;
	second->sk->sk_reuseport = false;
	return err;
}

/**
 * paxos_demux_open - add a second socket, if that is possible
 * @demux: zeroed memory
 * @sock: a new socket that is bound to @local; set to the socket that stays unconnected
 * @local: the address
 *
 * Context: process.
 */
void paxos_demux_open(struct paxos_demux *demux, struct socket **sock,
		      const struct paxos_addr *local)
{
	struct sock *first = (*sock)->sk;
	struct socket *second;
	unsigned int i;

	spin_lock_init(&demux->lock);
	for (i = 0; i < PAXOS_DEMUX_RANKS; i++)
		demux->seen_at[i] = jiffies - KEEP - 1;
	INIT_WORK(&demux->connect, connect_peer);
	if (sock_create_kern(sock_net(first), local->family, SOCK_DGRAM, 0, &second))
		return;
	if (bind_beside(second, first, local)) {
		sock_release(second);
		return;
	}
	demux->sock = second;
	/* UDP puts an IPv4 socket before the others of its port, and an IPv6 one behind them. */
	if (local->family == AF_INET6)
		swap(demux->sock, *sock);
}

/*
 * Note that a datagram with a valid tag has come from @from. Returns true if that member has the
 * socket, or is about to get it. Context: bottom halves off.
 */
bool paxos_demux_sample(struct paxos_demux *demux, const struct paxos_addr *from,
			enum paxos_demux_rank rank)
{
	unsigned int i;
	bool holds;

	if (!demux->sock)
		return false;
	spin_lock(&demux->lock);
	holds = paxos_addr_equal(&demux->peer, from);
	if (!holds && jiffies - demux->seen_at[rank] > KEEP) {
		demux->peer = *from;
		schedule_work(&demux->connect);
		holds = true;
	}
	for (i = 0; holds && i <= rank; i++)
		demux->seen_at[i] = jiffies;
	spin_unlock(&demux->lock);
	return holds;
}

/* No CPU may still be in paxos_demux_sample(). */
void paxos_demux_close(struct paxos_demux *demux)
{
	if (!demux->sock)
		return;
	cancel_work_sync(&demux->connect);
	sock_release(demux->sock);
}
