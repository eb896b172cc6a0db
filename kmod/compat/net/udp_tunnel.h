/* SPDX-License-Identifier: GPL-2.0 */
/* In Linux 7.2 and later, setup_udp_tunnel_sock() takes a struct sock and not a struct socket. */
#ifndef _PAXOS_COMPAT_NET_UDP_TUNNEL_H
#define _PAXOS_COMPAT_NET_UDP_TUNNEL_H

#include_next <net/udp_tunnel.h>

#ifndef PAXOS_HAS_TUNNEL_SOCK
#define setup_udp_tunnel_sock(net, sk, config) \
	setup_udp_tunnel_sock(net, (sk)->sk_socket, config)
#endif

#endif
