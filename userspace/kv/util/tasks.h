/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The scheduler of background work (E18). Each turn of the loop gives that work TURN_TIME, or a
 * share of the CPU time of the other work. The classes share this time equally, as in start-time
 * fair queueing. Within a class, the owners get a time slice each, round-robin, in which their
 * tasks get a step each.
 */
#ifndef KV_TASKS_H
#define KV_TASKS_H

#include "fair_queue.h"

#define TURN_TIME	150	/* us */
#define TURN_TIME_MAX	2000
#define TURN_SHARE	4
#define REPAY_MAX	300	/* us; enough for a barrier on a LAN */
#define CHARGE_MAX	2000	/* us; a class is not punished for an atomic step or a preemption */

enum task_class {
	CLASS_NEW,	/* the first steps of any answer, so that a short one overtakes long ones */
	CLASS_NEW_EVENTS,
	CLASS_EVENTS,
	CLASS_ANSWERS,
	CLASS_HANDSHAKES,
	CLASS_COMPACTION,
	CLASSES
};

#define BIT(class)	(1U << (class))
#define ALL_CLASSES	(BIT(CLASSES) - 1)

/* All zero is an owner without tasks. It must outlast tasks_run(). */
struct task_owner {
	struct fair_flow flows[CLASSES];
};

struct task {
	struct fair_item turn;
	enum task_class class;	/* while it is queued */
	/* Makes some progress, and calls task_add() if there is more to do. */
	void (*step)(struct task *task);
};

struct task_clocks {
	uint64_t (*now)(void);
	uint64_t (*cpu)(void);	/* the CPU time of this thread */
};

static inline bool task_is_queued(const struct task *task)
{
	return task->turn.flow;
}

/* Does nothing if the task is queued. */
void task_add(struct task *task, struct task_owner *owner, enum task_class class);
void task_cancel(struct task *task);
/* @classes has the BIT() of each class. */
bool tasks_are_due(unsigned int classes);
/* Runs steps for one turn, and at least one. */
void tasks_run(unsigned int classes, const struct task_clocks *clocks);
/*
 * A step may overrun its turn, as when it waits for the disk. Returns true for as long again as the
 * last turn has overrun, up to REPAY_MAX. In that time the caller may hold the next turn back.
 */
bool tasks_owe_time(const struct task_clocks *clocks);
/* For a step, which should then end. */
bool turn_is_over(void);

#endif /* KV_TASKS_H */
