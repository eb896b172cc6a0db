/* SPDX-License-Identifier: GPL-2.0 */
/* States of nodes, and the steps between them. */
#ifndef MODEL_NODE_H
#define MODEL_NODE_H

#include "history.h"

/**
 * struct hop - an event that changes the state of a node
 * @event: the event
 * @to: the state after it
 */
struct hop {
	u32 event;
	u32 to;
};

/**
 * struct node - a state of a node: its memory and all messages that it has sent
 * @own: number that identifies the node's memory, see node_step()
 * @history: number that identifies the set of sent messages
 * @claims: values that the node knows to be chosen, see canon_claims()
 * @id: node id
 * @asked_specials: the events other than messages that were tried on this state, one bit for each
 * @asked: messages whose effect on this state is known, one bit for each
 * @hop: events that change the state
 * @hops: number of elements of @hop that are in use
 * @room: number of elements of @hop that are allocated
 */
struct node {
	u32 own;
	u32 history;
	u32 claims;
	u8 id;
	u32 asked_specials;
	u64 asked[WORDS];
	struct hop *hop;
	u32 hops;
	u32 room;
};

/**
 * struct offer - the events that the state of the cluster allows at a node, one bit for each
 * @specials: events other than messages
 * @heard: messages that were sent to the node
 */
struct offer {
	u32 specials;
	u64 heard[WORDS];
};

extern u32 node_bad_event;

void node_bootstrap(u32 first[NODES_MAX]);
const struct node *node_get(u32 state);
const struct node *node_expand(u32 state, const struct offer *offer);
const u32 *node_sent(u32 state, u32 event, u32 *n);
u32 node_step(u32 own, u32 event, const u32 **list, u32 *n);
void node_take(u8 node);
u32 node_count(u32 *owns, u32 *moves);
u32 node_check_twins(void);

#endif
