// SPDX-License-Identifier: GPL-2.0
/*
 * This file arms the timer that all groups of a namespace share. The timer's handler is in tick.c.
 */

#include <linux/hrtimer.h>
#include <linux/ktime.h>
#include <linux/timekeeping.h>

#include "group.h"
#include "pernet.h"
#include "timer.h"

/* Permitted delay of a tick, so that the CPU can run several timers in one interrupt. */
#define SLACK_NS	(NSEC_PER_MSEC / 2)

/* Returns the time of the core in ms. */
u64 paxos_timer_now(void)
{
	return ktime_to_ms(paxos_timer_clock());
}

/**
 * paxos_timer_elapsed - compute how much time has passed since @then
 * @then: the past time in ms
 *
 * Return: the elapsed time in ms, 0 if @then is in the future.
 */
u64 paxos_timer_elapsed(u64 then)
{
	u64 now = paxos_timer_now();

	return now > then ? now - then : 0;
}

/*
 * The kernel runs a timer that is armed for a past time again at once, without leaving the softirq.
 * The rest keeps a timer with a backlog from holding the CPU.
 */
static void timer_start(struct paxos_timer *timer, ktime_t when)
{
	lockdep_assert_held(&timer->lock);
	timer->armed = when;
	if (when > timer->rests_until)
		hrtimer_start_range_ns(&timer->timer, when, SLACK_NS, HRTIMER_MODE_ABS_SOFT);
	else
		hrtimer_start(&timer->timer, timer->rests_until, HRTIMER_MODE_ABS_SOFT);
}

static void dequeue(struct timerqueue_head *queue, struct timerqueue_node *node)
{
	if (!RB_EMPTY_NODE(&node->node))
		timerqueue_del(queue, node);
}

static void enqueue(struct paxos_timer *timer, struct timerqueue_head *queue,
		    struct timerqueue_node *node, u64 ms)
{
	dequeue(queue, node);
	node->expires = ms_to_ktime(ms);
	timerqueue_add(queue, node);
	if (node->expires < timer->armed)
		timer_start(timer, node->expires);
}

static ktime_t first_expiry(struct timerqueue_head *queue)
{
	const struct timerqueue_node *first = timerqueue_getnext(queue);

	return first ? first->expires : KTIME_MAX;
}

/**
 * paxos_timer_restart - arm the timer again after its handler ran
 * @timer: the timer
 * @rests_until: earliest time of the next run
 *
 * Context: bottom halves off.
 */
void paxos_timer_restart(struct paxos_timer *timer, ktime_t rests_until)
{
	ktime_t next;

	spin_lock(&timer->lock);
	timer->rests_until = rests_until;
	next = min(first_expiry(&timer->due), first_expiry(&timer->liveness));
	if (timer->wake_passes)
		timer_start(timer, 0);
	else if (next != KTIME_MAX)
		timer_start(timer, next);
	else
		timer->armed = KTIME_MAX;
	spin_unlock(&timer->lock);
}

/**
 * paxos_timer_init - initialize the queue entry of a group
 * @group: the group
 */
void paxos_timer_init(struct paxos_group *group)
{
	timerqueue_init(&group->due);
}

/**
 * paxos_timer_arm - set the next tick of a group
 * @group: the group, not dead
 * @now: the present time in ms
 * @deadline: time of the tick in ms, U64_MAX = none
 *
 * The caller must still hold the group's lock. Without the lock, a step could overwrite the
 * deadline that a later step has set.
 *
 * Context: under the group's lock.
 */
void paxos_timer_arm(struct paxos_group *group, u64 now, u64 deadline)
{
	struct paxos_timer *timer = &group->home->timer;

	lockdep_assert_held(&group->lock);
	/* At least 1 ms from now, so that a group cannot tick in an endless loop. */
	deadline = max(deadline, now + 1);
	/*
	 * Do not move the tick to a later time. Almost every message postpones the deadline, and
	 * one needless early tick costs less than moving the timer for each message.
	 */
	if (deadline == U64_MAX || (group->armed && group->armed <= deadline))
		return;
	group->armed = deadline;
	spin_lock(&timer->lock);
	enqueue(timer, &timer->due, &group->due, deadline);
	spin_unlock(&timer->lock);
}

/**
 * paxos_timer_arm_liveness - set the time of a remote's next LIVENESS message
 * @timer: the timer
 * @entry: the remote's entry
 * @due: the time in ms, U64_MAX = none; ignored if an earlier time is set
 *
 * Context: bottom halves off, RCU read side.
 */
void paxos_timer_arm_liveness(struct paxos_timer *timer, struct paxos_liveness_entry *entry,
			      u64 due)
{
	struct timerqueue_node *node = &entry->node;

	if (due == U64_MAX)
		return;
	spin_lock(&timer->lock);
	if (!entry->ended && (RB_EMPTY_NODE(&node->node) || ms_to_ktime(due) < node->expires))
		enqueue(timer, &timer->liveness, node, due);
	spin_unlock(&timer->lock);
}

/* If the handler has just taken @entry, it is done with it within a grace period. */
void paxos_timer_end_liveness(struct paxos_timer *timer, struct paxos_liveness_entry *entry)
{
	spin_lock_bh(&timer->lock);
	entry->ended = true;
	dequeue(&timer->liveness, &entry->node);
	spin_unlock_bh(&timer->lock);
}

/**
 * paxos_timer_wake_leaders - tick all quiesced leaders of the namespace
 * @timer: the timer
 *
 * The timer's handler finds these leaders in a pass over all groups, in the order of their ids. A
 * pass may already be under way, and may have gone past some groups. So this function makes the
 * handler finish the present pass, and then run another complete pass. This function does not
 * restart the present pass, because with frequent restarts the handler might never reach the groups
 * with high ids.
 *
 * Context: bottom halves off.
 */
void paxos_timer_wake_leaders(struct paxos_timer *timer)
{
	spin_lock(&timer->lock);
	timer->wake_passes = 2;
	if (timer->armed)
		timer_start(timer, 0);
	spin_unlock(&timer->lock);
}

/**
 * paxos_timer_end - stop the ticks of a group
 * @group: the group; it must be dead, so that no step arms its tick again
 *
 * If a tick is running now, it ends within a grace period.
 *
 * Context: process.
 */
void paxos_timer_end(struct paxos_group *group)
{
	struct paxos_timer *timer = &group->home->timer;

	spin_lock_bh(&timer->lock);
	dequeue(&timer->due, &group->due);
	spin_unlock_bh(&timer->lock);
}
