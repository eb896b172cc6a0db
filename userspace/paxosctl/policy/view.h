/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* A node as its helper and its members see it. */
#ifndef PAXOSNL_VIEW_H
#define PAXOSNL_VIEW_H

#include "maintenance/node.h"
#include "rebuild.h"

struct rebuild_view node_view(const struct node_facts *f);
void node_view_member(struct rebuild_view *v, uint32_t node, uint64_t trim, uint64_t prefix);
uint64_t node_copy(const struct node_facts *f, uint64_t verified);
struct holdings node_holdings(const struct node_facts *f);

#endif /* PAXOSNL_VIEW_H */
