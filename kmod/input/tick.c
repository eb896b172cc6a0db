// SPDX-License-Identifier: GPL-2.0
/*
 * Ticks: one hrtimer serves all groups of a namespace. If several groups are due at the same time,
 * one run of the timer ticks them all. So their heartbeats to the same host can share a datagram.
 */

#include <linux/hrtimer.h>
#include <linux/timekeeping.h>

#include "group/group.h"
#include "group/pernet.h"
#include "group/quota.h"
#include "group/timer.h"
#include "memory/scratch.h"
#include "output/coalesce.h"
#include "output/remote.h"
#include "run.h"
#include "tick.h"

/*
 * One run of the timer handles at most this many each of due remotes, due groups and quiesced
 * leaders, so that other softirqs are not delayed.
 */
#define AT_ONCE		128

/* One run of the timer looks at no more than this many groups to find quiesced leaders. */
#define CHECKS_AT_ONCE	1024

/*
 * Ticks of groups with many members are slow, so a run also ends after this time. It reads the
 * clock once in CLOCK_TICKS ticks.
 */
#define RUN_NS		(2 * NSEC_PER_MSEC)
#define CLOCK_TICKS	8

static bool may_tick(unsigned int done, ktime_t start)
{
	if (!done || done % CLOCK_TICKS)
		return true;
	return done < AT_ONCE && ktime_get_boottime() - start < RUN_NS;
}

static struct timerqueue_node *take_due(struct paxos_timer *timer, struct timerqueue_head *queue,
					ktime_t now)
{
	struct timerqueue_node *first;

	spin_lock(&timer->lock);
	timer->armed = 0;
	first = timerqueue_getnext(queue);
	if (first && first->expires <= now)
		timerqueue_del(queue, first);
	else
		first = NULL;
	spin_unlock(&timer->lock);
	return first;
}

static void send_liveness(struct paxos_timer *timer, ktime_t now)
{
	struct paxos_net *home = container_of(timer, struct paxos_net, timer);
	struct timerqueue_node *node;
	unsigned int done = 0;

	while (may_tick(done++, now) && (node = take_due(timer, &timer->liveness, now)))
		paxos_remote_tick(home, container_of(node, struct paxos_remote, due.node),
				  ktime_to_ms(now));
}

/*
 * The timer wakes the quiesced leaders in a pass over all groups. One pass may take several runs of
 * the timer. This function returns the group id at which the pass continues. Sets *@wanted to false
 * if no pass is pending.
 */
static unsigned long wake_from(struct paxos_timer *timer, bool *wanted)
{
	unsigned long next;

	spin_lock(&timer->lock);
	*wanted = timer->wake_passes;
	next = timer->wake_next;
	spin_unlock(&timer->lock);
	return next;
}

static void wake_upto(struct paxos_timer *timer, bool end, unsigned long next)
{
	spin_lock(&timer->lock);
	if (end && timer->wake_passes)
		timer->wake_passes--;
	timer->wake_next = end ? 0 : next;
	spin_unlock(&timer->lock);
}

/* Ticks quiesced leaders, which must send heartbeats because the liveness epoch ended. */
static void wake_leaders(struct paxos_timer *timer, ktime_t start)
{
	struct paxos_net *home = container_of(timer, struct paxos_net, timer);
	unsigned int checks = CHECKS_AT_ONCE, done = 0;
	struct paxos_group *group;
	unsigned long id;
	bool wanted;

	id = wake_from(timer, &wanted);
	if (!wanted)
		return;
	xa_for_each_start(&home->groups, id, group, id) {
		struct paxos_event event = { .type = PAXOS_EVENT_TICK };

		if (!checks--)
			break;
		if (!READ_ONCE(group->core.grant.quiesce.active))
			continue;
		if (!may_tick(done++, start))
			break;
		paxos_group_step(group, &event);
	}
	wake_upto(timer, !group, id);
}

/*
 * The handler of the timer. It needs no references to the groups that it ticks, because it runs
 * under RCU. When a group is deleted, it is removed from the timer's queue, and is freed only after
 * a grace period.
 */
static enum hrtimer_restart timer_tick(struct hrtimer *hrtimer)
{
	struct paxos_timer *timer = container_of(hrtimer, struct paxos_timer, timer);
	struct paxos_net *home = container_of(timer, struct paxos_net, timer);
	const ktime_t now = ktime_get_boottime();
	struct timerqueue_node *node;
	unsigned int done = 0;

	rcu_read_lock();
	paxos_scratch_lock();
	send_liveness(timer, now);
	paxos_coalesce_begin();
	while (may_tick(done++, now) && (node = take_due(timer, &timer->due, now))) {
		struct paxos_group *group = container_of(node, struct paxos_group, due);
		struct paxos_event event = { .type = PAXOS_EVENT_TICK };

		paxos_group_step(group, &event);
	}
	wake_leaders(timer, now);
	paxos_coalesce_end();
	paxos_scratch_unlock();
	rcu_read_unlock();
	paxos_timer_restart(timer, paxos_quota_charge_run(home, now, ktime_get_boottime()));
	return HRTIMER_NORESTART;
}

/**
 * paxos_tick_open - initialize the timer of a namespace
 * @home: the namespace's state
 */
void paxos_tick_open(struct paxos_net *home)
{
	struct paxos_timer *timer = &home->timer;

	spin_lock_init(&timer->lock);
	timerqueue_init_head(&timer->due);
	timer->armed = KTIME_MAX;
	timer->rests_until = 0;
	timerqueue_init_head(&timer->liveness);
	timer->wake_passes = 0;
	timer->wake_next = 0;
	hrtimer_setup(&timer->timer, timer_tick, CLOCK_BOOTTIME, HRTIMER_MODE_ABS_SOFT);
}

/**
 * paxos_tick_close - stop the timer of a namespace
 * @home: the namespace's state; it must have no groups, because a group could arm the timer again
 *
 * Context: process.
 */
void paxos_tick_close(struct paxos_net *home)
{
	WARN_ON_ONCE(timerqueue_getnext(&home->timer.due));
	WARN_ON_ONCE(timerqueue_getnext(&home->timer.liveness));
	hrtimer_cancel(&home->timer.timer);
}
