// SPDX-License-Identifier: GPL-2.0
/* See fair_queue.h. */
#include "fair_queue.h"

void fair_add(struct fair_queue *q, struct fair_flow *flow, struct fair_item *item)
{
	if (TAILQ_EMPTY(&q->waiting))
		TAILQ_INIT(&q->waiting);
	if (TAILQ_EMPTY(&flow->items)) {
		TAILQ_INIT(&flow->items);
		TAILQ_INSERT_TAIL(&q->waiting, flow, link);
	}
	TAILQ_INSERT_TAIL(&flow->items, item, link);
	item->flow = flow;
}

struct fair_item *fair_first(const struct fair_queue *q)
{
	const struct fair_flow *flow = TAILQ_FIRST(&q->waiting);

	return flow ? TAILQ_FIRST(&flow->items) : NULL;
}

struct fair_flow *fair_rotate(struct fair_queue *q)
{
	struct fair_flow *flow = TAILQ_FIRST(&q->waiting);

	TAILQ_REMOVE(&q->waiting, flow, link);
	TAILQ_INSERT_TAIL(&q->waiting, flow, link);
	return flow;
}

void fair_take(struct fair_queue *q)
{
	fair_cancel(q, TAILQ_FIRST(&fair_rotate(q)->items));
}

void fair_cancel(struct fair_queue *q, struct fair_item *item)
{
	struct fair_flow *flow = item->flow;

	if (!flow)
		return;
	item->flow = NULL;
	TAILQ_REMOVE(&flow->items, item, link);
	if (TAILQ_EMPTY(&flow->items))
		TAILQ_REMOVE(&q->waiting, flow, link);
}
