// SPDX-License-Identifier: GPL-2.0
/* Warns at a leader that is badly placed and cannot hand over. */
#include "check.h"
#include "netlink/leader.h"

static const char *obstacle_of(const struct placement_view *v, uint32_t node)
{
	if (!v->priority[node - 1])
		return "has no candidate, has no room, is being rebuilt or has \"no-placement\"";
	if (v->priority[node - 1] < v->priority[v->leader - 1])
		return "has a lower priority";
	return "has not caught up";
}

void check_placement(struct health *h)
{
	struct placement_view v;
	const uint32_t node = leader_costs(h->ctl->nl, h->name, &v) ? 0 : placement_blocked(&v);

	if (node)
		found_warning(h, IS_LEADER_FAR, 0,
			      "this leader reaches a quorum in %.1f ms; node %u would in %.1f ms, but %s",
			      v.cost[v.leader - 1] / 1000.0, node, v.cost[node - 1] / 1000.0,
			      obstacle_of(&v, node));
}
