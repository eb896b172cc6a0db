/* SPDX-License-Identifier: GPL-2.0 */
/* UDP sockets. Groups with the same local address, port and device share one socket. */
#ifndef _PAXOS_SOCKET_H
#define _PAXOS_SOCKET_H

#include <linux/if.h>
#include <linux/list.h>

#include "demux.h"
#include "group/addr.h"
#include "train.h"

struct netlink_ext_ack;
struct paxos_net;
struct sk_buff;
struct sock;
struct socket;

/* This function gets each datagram or train; see encap_rcv in &struct udp_tunnel_sock_cfg. */
typedef int (*paxos_socket_receive_t)(struct sock *sk, struct sk_buff *skb);

/**
 * struct paxos_socket - a bound UDP socket
 * @list: entry in &paxos_net.sockets
 * @home: the namespace's state
 * @addr: local address and port
 * @dev: name of the device or VRF to which the socket is bound, empty = none
 * @sock: the kernel's socket
 * @demux: a second socket, which only receives
 * @trains: how the second socket receives trains
 * @receive: callback for each datagram
 * @users: number of groups that use the socket; under &paxos_net.mutex
 */
struct paxos_socket {
	struct list_head list;
	struct paxos_net *home;
	struct paxos_addr addr;
	char dev[IFNAMSIZ];
	struct socket *sock;
	struct paxos_demux demux;
	struct paxos_trains trains;
	paxos_socket_receive_t receive;
	unsigned int users;
};

struct paxos_socket *paxos_socket_get(struct paxos_net *home, const struct paxos_addr *addr,
				      const char *dev, paxos_socket_receive_t receive,
				      struct netlink_ext_ack *extack);
int paxos_socket_follow_dev(struct paxos_socket *socket);
bool paxos_socket_put(struct paxos_socket *socket);
void paxos_socket_release(struct paxos_socket *socket);

#endif
