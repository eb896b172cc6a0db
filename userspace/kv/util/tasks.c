// SPDX-License-Identifier: GPL-2.0
/* See tasks.h. */
#include "tasks.h"

static struct class {
	struct fair_queue queue;
	uint64_t used;	/* us of virtual time */
} all[CLASSES];

static unsigned int due;	/* the classes that have tasks */
static uint64_t virtual_time;	/* &class.used at the start of the last slice */
static uint64_t (*now)(void);
static uint64_t turn_end;
static uint64_t repaid_at;	/* 0 = the last turn has ended in time */
static uint64_t waiting_since;	/* CPU time after the last turn, 0 = that has left no work */

void task_add(struct task *task, struct task_owner *owner, enum task_class class)
{
	struct class *c = &all[class];

	if (task_is_queued(task))
		return;
	/* An idle class saves up no time. */
	if (!tasks_are_due(BIT(class)))
		c->used = MAX(c->used, virtual_time);
	due |= BIT(class);
	task->class = class;
	fair_add(&c->queue, &owner->flows[class], &task->turn);
}

void task_cancel(struct task *task)
{
	struct fair_queue *queue = &all[task->class].queue;

	fair_cancel(queue, &task->turn);
	if (!fair_first(queue))
		due &= ~BIT(task->class);
}

bool tasks_are_due(unsigned int classes)
{
	return due & classes;
}

bool tasks_owe_time(const struct task_clocks *clocks)
{
	return repaid_at && clocks->now() < repaid_at;
}

bool turn_is_over(void)
{
	return now() >= turn_end;
}

static struct class *least_served(unsigned int classes)
{
	struct class *least = NULL;
	unsigned int i;

	for (i = 0; i < CLASSES; i++)
		if (tasks_are_due(classes & BIT(i)) && (!least || all[i].used < least->used))
			least = &all[i];
	return least;
}

static void run_slice(struct class *c)
{
	const struct fair_flow *flow = fair_rotate(&c->queue);
	struct task *task;

	do {
		task = container_of(TAILQ_FIRST(&flow->items), struct task, turn);
		task_cancel(task);
		task->step(task);
	} while (!TAILQ_EMPTY(&flow->items) && !turn_is_over());
}

/* Under overload, the rest of a turn is long, and would leave the tasks almost nothing. */
static uint64_t turn_time(const struct task_clocks *clocks)
{
	const uint64_t waited = waiting_since ? clocks->cpu() - waiting_since : 0;

	return MIN(MAX(waited / TURN_SHARE, TURN_TIME), TURN_TIME_MAX);
}

void tasks_run(unsigned int classes, const struct task_clocks *clocks)
{
	uint64_t began = clocks->now(), ended;
	struct class *c;

	now = clocks->now;
	turn_end = began + (classes == ALL_CLASSES ? turn_time(clocks) : TURN_TIME);
	for (; began < turn_end && (c = least_served(classes)); began = ended) {
		/* A turn without some classes is extra time, and counts for none. */
		if (classes == ALL_CLASSES)
			virtual_time = c->used;
		run_slice(c);
		ended = now();
		if (classes == ALL_CLASSES)
			c->used += MIN(MAX(ended - began, 1), CHARGE_MAX);
	}
	if (classes != ALL_CLASSES)
		return;
	waiting_since = due ? clocks->cpu() : 0;
	repaid_at = began > turn_end ? began + MIN(began - turn_end, REPAY_MAX) : 0;
}
