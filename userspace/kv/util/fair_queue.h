/* SPDX-License-Identifier: GPL-2.0 */
/* A queue whose flows take turns, round-robin. The items of a flow keep their order. */
#ifndef KV_FAIR_QUEUE_H
#define KV_FAIR_QUEUE_H

#include "base.h"

struct fair_item {
	TAILQ_ENTRY(fair_item) link;
	struct fair_flow *flow;	/* NULL = it is not queued */
};

/* The items of one owner in one queue. All zero is an empty flow. */
struct fair_flow {
	TAILQ_ENTRY(fair_flow) link;
	TAILQ_HEAD(, fair_item) items;
};

/* All zero is an empty queue. */
struct fair_queue {
	TAILQ_HEAD(, fair_flow) waiting;
};

void fair_add(struct fair_queue *q, struct fair_flow *flow, struct fair_item *item);
/* Returns the item whose turn it is, NULL = the queue is empty. */
struct fair_item *fair_first(const struct fair_queue *q);
/* Moves the flow whose turn it is to the end of the queue, and returns it. */
struct fair_flow *fair_rotate(struct fair_queue *q);
/* Removes the item whose turn it is, and ends the turn of its flow. */
void fair_take(struct fair_queue *q);
/* Does nothing if the item is not queued. */
void fair_cancel(struct fair_queue *q, struct fair_item *item);

#endif /* KV_FAIR_QUEUE_H */
