// SPDX-License-Identifier: GPL-2.0
/* UDP sockets. Groups with the same local address, port and device share one socket. */

#include <linux/net.h>
#include <linux/netdevice.h>
#include <linux/netlink.h>
#include <linux/slab.h>
#include <net/addrconf.h>
#include <net/ip.h>
#include <net/route.h>
#include <net/sock.h>
#include <net/udp_tunnel.h>

#include "group/pernet.h"
#include "socket.h"

/* UDP calls encap_rcv if encap_type is not 0. The value has no other meaning here. */
#define ENCAP_TYPE	1

/* Is duplicate address detection still running for this IPv6 address? It takes about a second. */
static bool is_tentative(struct net *net, const struct paxos_addr *addr,
			 const struct net_device *dev)
{
#if IS_ENABLED(CONFIG_IPV6)
	return addr->family == AF_INET6 &&
	       ipv6_chk_addr_and_flags(net, &addr->v6, dev, true, 0, 0) &&
	       !ipv6_chk_addr_and_flags(net, &addr->v6, dev, true, 0, IFA_F_TENTATIVE);
#else
	return false;
#endif
}

static void explain_bind_error(struct netlink_ext_ack *extack, const struct paxos_addr *addr,
			       int err)
{
	char text[PAXOS_ADDR_TEXT];

	paxos_addr_text(addr, text);
	switch (err) {
	case -EADDRINUSE:
		paxos_extack_format(extack, "address and port are in use by another socket",
				    "%s is in use by another socket", text);
		break;
	case -EADDRNOTAVAIL:
		paxos_extack_format(extack, "the address is not a local address",
				    "%s is not a local address", text);
		break;
	case -EACCES:
		paxos_extack_format(extack, "a port below 1024 needs CAP_NET_BIND_SERVICE",
				    "port %u needs CAP_NET_BIND_SERVICE", ntohs(addr->port));
		break;
	case -EAFNOSUPPORT:
	case -EPFNOSUPPORT:
		paxos_extack_text(extack, addr->family == AF_INET ?
				  "this kernel does not support IPv4" :
				  "this kernel does not support IPv6");
		break;
	default:
		paxos_extack_format(extack, "cannot bind a socket to the address",
				    "cannot bind a socket to %s: error %d", text, err);
	}
}

static void set_up_sock(struct paxos_socket *socket, struct sock *sk)
{
	struct udp_tunnel_sock_cfg tunnel = {
		.sk_user_data = socket,
		.encap_type = ENCAP_TYPE,
		.encap_rcv = socket->receive,
	};

	sk->sk_allocation = GFP_ATOMIC;
	/* No task waits for room in this socket, so sock_wfree() need not look for a waiter. */
	sock_set_flag(sk, SOCK_USE_WRITE_QUEUE);
	/*
	 * Ignore the path MTU. A datagram has at most 1,280 bytes with its headers, which every
	 * usual path can carry, or else a length that probes have tested. An ICMP error that
	 * reports a smaller MTU may be forged. If this host accepted that MTU, it would fragment
	 * each outgoing datagram above that size.
	 */
	if (socket->addr.family == AF_INET)
		ip_sock_set_mtu_discover(sk, IP_PMTUDISC_INTERFACE);
	setup_udp_tunnel_sock(socket->home->net, sk, &tunnel);
	/* No inner checksum follows, so UDP need not compute one for each segment of a packet. */
	inet_dec_convert_csum(sk);
}

static int socket_bind(struct paxos_socket *socket, const struct net_device *dev,
		       struct netlink_ext_ack *extack)
{
	struct udp_port_cfg port = {
		.family = socket->addr.family,
		.local_udp_port = socket->addr.port,
		.bind_ifindex = dev ? dev->ifindex : 0,
		.use_udp_checksums = 1,
		.use_udp6_tx_checksums = 1,
		.use_udp6_rx_checksums = 1,
		.ipv6_v6only = 1,
	};
	int err;

	/* paxos_addr_check() does not see the broadcast addresses of a VRF. */
	if (socket->addr.family == AF_INET &&
	    inet_addr_type_dev_table(socket->home->net, dev, socket->addr.v4) == RTN_BROADCAST) {
		paxos_extack_text(extack, "a broadcast address is not allowed: name one node");
		return -EINVAL;
	}
	if (socket->addr.family == AF_INET)
		port.local_ip.s_addr = socket->addr.v4;
#if IS_ENABLED(CONFIG_IPV6)
	else
		port.local_ip6 = socket->addr.v6;
#endif
	err = udp_sock_create(socket->home->net, &port, &socket->sock);
	if (err == -EADDRNOTAVAIL && is_tentative(socket->home->net, &socket->addr, dev)) {
		paxos_extack_text(extack,
				  "duplicate address detection is running: try again");
		return -EAGAIN;
	}
	if (err) {
		explain_bind_error(extack, &socket->addr, err);
		return err;
	}
	paxos_demux_open(&socket->demux, &socket->sock, &socket->addr);
	paxos_trains_open(socket);
	set_up_sock(socket, socket->sock->sk);
	if (socket->demux.sock)
		set_up_sock(socket, socket->demux.sock->sk);
	return 0;
}

static int socket_open(struct paxos_socket *socket, struct netlink_ext_ack *extack)
{
	struct net_device *dev;
	int err;

	if (!socket->dev[0])
		return socket_bind(socket, NULL, extack);
	dev = dev_get_by_name(socket->home->net, socket->dev);
	if (!dev) {
		paxos_extack_format(extack, "there is no network device with this name",
				    "there is no network device named %s", socket->dev);
		return -ENODEV;
	}
	err = socket_bind(socket, dev, extack);
	dev_put(dev);
	return err;
}

/**
 * paxos_socket_get - find or open the socket of a local address and port
 * @home: the namespace's state
 * @addr: the address, checked by paxos_addr_check()
 * @dev: name of a device or VRF, empty = none
 * @receive: callback for each datagram; only used if the socket is new
 * @extack: set to the reason on failure
 *
 * Context: process, under the namespace's mutex.
 * Return: the socket, with its count of users raised by one, or an error pointer.
 */
struct paxos_socket *paxos_socket_get(struct paxos_net *home, const struct paxos_addr *addr,
				      const char *dev, paxos_socket_receive_t receive,
				      struct netlink_ext_ack *extack)
{
	struct paxos_socket *socket;
	int err;

	lockdep_assert_held(&home->mutex);
	list_for_each_entry(socket, &home->sockets, list) {
		if (!paxos_addr_equal(&socket->addr, addr))
			continue;
		if (!strcmp(socket->dev, dev)) {
			socket->users++;
			return socket;
		}
		if (!socket->dev[0] || !dev[0]) {
			paxos_extack_text(extack,
					  "groups with and without dev cannot share an address and port");
			return ERR_PTR(-EADDRINUSE);
		}
	}
	socket = kzalloc(sizeof(*socket), GFP_KERNEL_ACCOUNT);
	if (!socket)
		return ERR_PTR(-ENOMEM);
	socket->home = home;
	socket->addr = *addr;
	strscpy(socket->dev, dev, sizeof(socket->dev));
	socket->receive = receive;
	socket->users = 1;
	err = socket_open(socket, extack);
	if (err) {
		kfree(socket);
		return ERR_PTR(err);
	}
	list_add(&socket->list, &home->sockets);
	return socket;
}

/**
 * paxos_socket_follow_dev - bind a socket to the device that has the socket's device name now
 * @socket: the socket
 *
 * A device that is deleted and made again, as a tunnel often is, has a new index. Its deletion ends
 * all cached routes, and a node sends a HELLO each second. So a call before each route lookup finds
 * the new device in time. UDP does not hash its sockets by the index.
 *
 * Context: RCU read side.
 * Return: index of the device, 0 if the socket has no device name, or -ENODEV.
 */
int paxos_socket_follow_dev(struct paxos_socket *socket)
{
	const struct net_device *dev;

	if (!socket->dev[0])
		return 0;
	dev = dev_get_by_name_rcu(socket->home->net, socket->dev);
	if (!dev)
		return -ENODEV;
	WRITE_ONCE(socket->sock->sk->sk_bound_dev_if, dev->ifindex);
	if (socket->demux.sock)
		WRITE_ONCE(socket->demux.sock->sk->sk_bound_dev_if, dev->ifindex);
	return dev->ifindex;
}

/**
 * paxos_socket_put - remove a user of a socket
 * @socket: the socket
 *
 * A socket without users drops all datagrams.
 *
 * Context: process, under the namespace's mutex.
 * Return: true if no users are left; then the caller must wait for a grace period and call
 * paxos_socket_release().
 */
bool paxos_socket_put(struct paxos_socket *socket)
{
	lockdep_assert_held(&socket->home->mutex);
	if (--socket->users)
		return false;
	list_del(&socket->list);
	rcu_assign_sk_user_data(socket->sock->sk, NULL);
	if (socket->demux.sock)
		rcu_assign_sk_user_data(socket->demux.sock->sk, NULL);
	return true;
}

/**
 * paxos_socket_release - close a socket
 * @socket: the socket, which has had no users for a grace period; this function frees it
 *
 * Does not use udp_tunnel_sock_release(), because that function waits for a grace period every time
 * it closes a socket.
 *
 * Context: process.
 */
void paxos_socket_release(struct paxos_socket *socket)
{
	paxos_trains_close(socket);
	paxos_demux_close(&socket->demux);
	kernel_sock_shutdown(socket->sock, SHUT_RDWR);
	sock_release(socket->sock);
	kfree(socket);
}
