// SPDX-License-Identifier: GPL-2.0
/* Faults of the network that only make the group slower. The module has measured them. */
#include "check.h"
#include "netlink/nl.h"
#include "util/device.h"

/* Longer than the module's longest pause between two attempts to use UDP's queue. */
#define QUEUE_DROPS_MS	600000

static void found_trains_lost(struct health *h, const struct paxosnl_member *member)
{
	struct device d;
	const bool routed = !device_route(&h->st.group.local, &member->address, &h->path, &d);

	found_warning(h, IS_BROKEN_OFFLOAD, 0,
		      "segmented packets do not reach node %u, so this host sends it single datagrams: run \"ethtool -K %s tx-udp-segmentation off\"",
		      member->node, routed ? d.name : "DEVICE");
}

static int check_path_cb(const struct paxosnl_member *member, void *data)
{
	struct health *h = data;
	const struct paxosnl *nl = h->st.nl;
	const uint64_t heard = h->members & ~h->silent;

	if (!(heard >> (member->node - 1) & 1))
		return 0;
	if (nl->member_no_trains)
		found_trains_lost(h, member);
	if (nl->member_loss)
		found_warning(h, IS_PATH_LOSS, member->node,
			      "in the last minute, about %.1f %% of the datagrams were lost between this host and node",
			      nl->member_loss / 10.0);
	return 0;
}

void check_paths(struct health *h)
{
	if (h->st.nl->queue_dropped < QUEUE_DROPS_MS)
		found_warning(h, IS_QUEUE_DROPS, 0,
			      "UDP on this host has dropped received packets in the last %d minutes",
			      QUEUE_DROPS_MS / 60000);
	if (h->members)
		paxosnl_member_dump(h->st.nl, h->name, check_path_cb, h);
}
