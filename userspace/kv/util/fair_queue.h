/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A queue whose owners take turns, round-robin. The items of an owner keep their order. Owners are
 * small numbers, and those that are equal modulo FAIR_FLOWS count as one.
 */
#ifndef KV_FAIR_QUEUE_H
#define KV_FAIR_QUEUE_H

#include "base.h"

#define FAIR_FLOWS	(65 * 1024)	/* in a static queue, only those in use take memory */

struct fair_item {
	TAILQ_ENTRY(fair_item) link;
	struct fair_flow *flow;	/* NULL = it is not queued */
};

/* All zero is an empty queue. */
struct fair_queue {
	TAILQ_HEAD(, fair_flow) waiting;
	struct fair_flow {
		TAILQ_ENTRY(fair_flow) link;
		TAILQ_HEAD(, fair_item) items;
	} flows[FAIR_FLOWS];
};

void fair_add(struct fair_queue *q, struct fair_item *item, unsigned int owner);
/* Returns the item whose turn it is, NULL = the queue is empty. */
struct fair_item *fair_first(const struct fair_queue *q);
/* Removes that item, and ends the turn of its owner. */
void fair_take(struct fair_queue *q);
/* Does nothing if the item is not queued. */
void fair_cancel(struct fair_queue *q, struct fair_item *item);

#endif /* KV_FAIR_QUEUE_H */
