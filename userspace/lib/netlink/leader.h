/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Requests for the placement of the leader. Each returns 0 or a negative errno. */
#ifndef PAXOSNL_LEADER_H
#define PAXOSNL_LEADER_H

#include "logic/placement.h"

int leader_costs(struct paxosnl *nl, const char *group, struct placement_view *view);
int leader_offer(struct paxosnl *nl, const char *group, uint32_t priority, bool places, bool drain,
		 struct placement_view *view);
int leader_expect(struct paxosnl *nl, const char *group);
int leader_abstain(struct paxosnl *nl, const char *group, uint32_t ms);
int leader_hand_over(struct paxosnl *nl, const char *group, uint32_t successor);

#endif /* PAXOSNL_LEADER_H */
