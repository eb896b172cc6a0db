// SPDX-License-Identifier: GPL-2.0
/* Access to the module's state in a network namespace. */

#include <linux/cache.h>
#include <net/net_namespace.h>
#include <net/netns/generic.h>

#include "pernet.h"

/* Set by register_pernet_subsys() in main.c. */
unsigned int paxos_net_id __read_mostly;

/* No datagram may be sent while this is true. Set by machine.c. */
bool paxos_hibernating __read_mostly;

/**
 * paxos_net - find the module's state in a network namespace
 * @net: the namespace
 *
 * Context: any, while the module's namespace operations are registered.
 * Return: the state.
 */
struct paxos_net *paxos_net(const struct net *net)
{
	return net_generic(net, paxos_net_id);
}
