/* SPDX-License-Identifier: GPL-2.0 */
/* The receive queue of a UDP socket, and its option UDP_GRO. */
#ifndef _PAXOS_COMPAT_NET_PAXOS_UDP_H
#define _PAXOS_COMPAT_NET_PAXOS_UDP_H

#include <net/udp.h>

#ifndef PAXOS_HAS_SK_DROPS_READ
#define sk_drops_read(sk)	atomic_read(&(sk)->sk_drops)
#endif

/* Linux 5.19 has dropped the argument "noblock". */
static inline struct sk_buff *paxos_udp_dequeue(struct sock *sk, int *err)
{
#ifdef PAXOS_HAS_UDP_NOBLOCK
	return skb_recv_udp(sk, 0, 1, err);
#else
	return skb_recv_udp(sk, MSG_DONTWAIT, err);
#endif
}

/* Unlike setsockopt(), this does not sleep. Linux 6.7 has turned the bit fields into flags. */
static inline void paxos_udp_set_gro(struct sock *sk, bool on)
{
#ifdef udp_assign_bit
	udp_assign_bit(GRO_ENABLED, sk, on);
	udp_assign_bit(ACCEPT_L4, sk, on);
#else
	udp_sk(sk)->gro_enabled = on;
	udp_sk(sk)->accept_udp_l4 = on;
#endif
}

#endif
