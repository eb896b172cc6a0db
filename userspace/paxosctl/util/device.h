/* SPDX-License-Identifier: GPL-2.0 */
/* The network devices and routes of this host. */
#ifndef PAXOSCTL_DEVICE_H
#define PAXOSCTL_DEVICE_H

#include <net/if.h>

#include "paxosctl.h"

#define HOLDERS_MAX	16

/**
 * struct device - a network device
 * @name: its name
 * @up: it is turned on
 * @carrier: it has a carrier
 * @vrf: index of the VRF that it is or belongs to, 0 = none
 */
struct device {
	char name[IF_NAMESIZE];
	bool up;
	bool carrier;
	unsigned int vrf;
};

bool device_get(unsigned int index, struct device *d);
size_t device_find_holders(const struct paxosnl_address *address, struct device d[HOLDERS_MAX]);
int device_route(const struct paxosnl_address *from, const struct paxosnl_address *to,
		 const struct paxosnl_path *path, struct device *d);
int device_choose_vrf(const struct paxosnl_address *local, struct paxosnl_path *path);

#endif /* PAXOSCTL_DEVICE_H */
