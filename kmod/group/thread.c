// SPDX-License-Identifier: GPL-2.0
/*
 * Each journal has its own thread, so that a disk that hangs holds no other group. A commit waits
 * for that thread, so it has the lowest real-time priority: above busy programs, and below the
 * candidates.
 *
 * Saturated journals must not starve the host. Threads that exceed their share of a CPU are demoted
 * to normal priority for a while. A busy host may then not let them run for long, so one more
 * thread, the keeper, promotes them again.
 */

#include <linux/ioprio.h>
#include <linux/kthread.h>
#include <linux/percpu.h>
#include <linux/rtmutex.h>
#include <linux/sched.h>

#include "thread.h"

/*
 * Together the threads may use 1/SHARE of each CPU at real-time priority. The share is small,
 * because the datagrams of a saturated group take more time in softirq than its journal takes.
 */
#define SHARE		4

/* A thread is light if it uses less than 1/LIGHT of a CPU, in bursts of up to LIGHT_NS / LIGHT. */
#define LIGHT		32
#define LIGHT_NS	(32 * NSEC_PER_MSEC)

/* A thread is demoted if its CPU needs longer than this to get back to the share. */
#define DEBT_NS		(10 * NSEC_PER_MSEC)
#define LIGHT_DEBT_NS	(50 * NSEC_PER_MSEC)

/* The priority that sched_set_fifo_low() gives. */
#define PRIORITY	1

/**
 * struct repaid_at - times at which the real-time use of a CPU will have averaged out to the share
 * @all: for the use by all threads
 * @light: for the use by light threads. Only this counts against a light thread, so that a quiet
 *	group keeps its priority beside a saturated one.
 */
struct repaid_at {
	ktime_t all;
	ktime_t light;
};

static DEFINE_PER_CPU(struct repaid_at, repaid_at);

/* Guards the list, and &paxos_thread.promote_at. A holder that demotes itself inherits priority. */
static DEFINE_RT_MUTEX(demoted_mutex);
static LIST_HEAD(demoted);

static struct task_struct *keeper;

static u32 cpu_time(void)
{
	/* Up to a tick behind. Only the low half can be read in one piece on every machine. */
	return (u32)data_race(current->se.sum_exec_runtime);
}

/*
 * Count the CPU time since the last call. If a task keeps its CPU in the kernel after this thread
 * was woken, the scheduler may bill that time to this thread. So count no more than it was @awake.
 */
static void count_use(struct paxos_thread *t, ktime_t awake)
{
	const u32 billed = cpu_time() - t->counted;

	t->counted += billed;
	t->used += min_t(ktime_t, billed, awake);
}

/* Like schedule(), for a thread that waits for work. */
void paxos_thread_sleep(struct paxos_thread *t)
{
	const ktime_t awake = ktime_get() - t->woke_at;

	schedule();
	count_use(t, awake);
	t->woke_at = ktime_get();
}

/* Only this setting and SCHED_NORMAL are the module's. Any other is an operator's, and stays. */
static bool is_promoted(const struct task_struct *task)
{
	return READ_ONCE(task->policy) == SCHED_FIFO && READ_ONCE(task->rt_priority) == PRIORITY;
}

static void promote(struct task_struct *task)
{
	if (READ_ONCE(task->policy) == SCHED_NORMAL)
		sched_set_fifo_low(task);
}

static void demote(struct paxos_thread *t, ktime_t until)
{
	rt_mutex_lock(&demoted_mutex);
	if (is_promoted(current)) {
		t->promote_at = until;
		list_move(&t->demoted, &demoted);
		wake_up_process(keeper);
		sched_set_normal(current, 0);
	}
	rt_mutex_unlock(&demoted_mutex);
}

/**
 * paxos_thread_charge - account for the CPU time since the last call, and demote if it is too much
 * @t: the calling thread
 *
 * A thread to which an operator has given another priority keeps it.
 *
 * Context: process.
 */
void paxos_thread_charge(struct paxos_thread *t)
{
	const ktime_t now = ktime_get();
	struct repaid_at *cpu;
	ktime_t used, at;
	bool light;

	count_use(t, now - t->woke_at);
	used = t->used;
	t->used = 0;
	t->light_at = min(max(t->light_at, now - used) + LIGHT * used, now + NSEC_PER_SEC);
	if (!is_promoted(current))
		return;
	light = t->light_at - now <= LIGHT_NS;
	cpu = get_cpu_ptr(&repaid_at);
	cpu->all = max(cpu->all, now - used) + SHARE * used;
	if (light)
		cpu->light = max(cpu->light, now - used) + SHARE * used;
	at = light ? cpu->light : cpu->all;
	put_cpu_ptr(&repaid_at);
	if (at - now > (light ? LIGHT_DEBT_NS : DEBT_NS))
		demote(t, at);
}

/* Returns the time for the next call, KTIME_MAX = none. */
static ktime_t promote_due(void)
{
	const ktime_t now = ktime_get();
	struct paxos_thread *t, *following;
	ktime_t next = KTIME_MAX;

	list_for_each_entry_safe(t, following, &demoted, demoted) {
		if (t->promote_at > now) {
			next = min(next, t->promote_at);
			continue;
		}
		list_del_init(&t->demoted);
		promote(t->task);
	}
	return next;
}

static int run_keeper(void *data)
{
	for (;;) {
		ktime_t next;

		rt_mutex_lock(&demoted_mutex);
		next = promote_due();
		set_current_state(TASK_INTERRUPTIBLE);
		rt_mutex_unlock(&demoted_mutex);
		if (kthread_should_stop())
			break;
		schedule_hrtimeout(next == KTIME_MAX ? NULL : &next, HRTIMER_MODE_ABS);
	}
	__set_current_state(TASK_RUNNING);
	return 0;
}

static enum hrtimer_restart timer_expired(struct hrtimer *timer)
{
	wake_up_process(container_of(timer, struct paxos_thread, timer)->task);
	return HRTIMER_NORESTART;
}

/**
 * paxos_thread_create - create a thread, which starts when it is first woken
 * @t: zeroed memory, filled in
 * @run: the thread's function
 * @data: the argument of @run
 * @name: name of the group
 *
 * Context: process.
 * Return: 0 or a negative errno. The caller runs paxos_thread_end() in both cases.
 */
int paxos_thread_create(struct paxos_thread *t, int (*run)(void *data), void *data,
			const char *name)
{
	struct task_struct *task = kthread_create(run, data, "paxos-journal/%s", name);

	if (IS_ERR(task))
		return PTR_ERR(task);
	t->task = task;
	INIT_LIST_HEAD(&t->demoted);
	hrtimer_setup(&t->timer, timer_expired, CLOCK_MONOTONIC, HRTIMER_MODE_REL);
	sched_set_normal(task, MIN_NICE);
	return 0;
}

/* Wake the thread in about @ms ms, unless an earlier call is still to wake it. */
void paxos_thread_wake_after(struct paxos_thread *t, u64 ms)
{
	if (!hrtimer_is_queued(&t->timer))
		hrtimer_start_range_ns(&t->timer, ms_to_ktime(ms), TICK_NSEC, HRTIMER_MODE_REL);
}

/* Give the calling thread real-time priority. It must then call paxos_thread_charge() often. */
void paxos_thread_raise(struct paxos_thread *t)
{
	/* Without this the writes would be in the real-time class, where they starve other I/O. */
	if (IS_ENABLED(CONFIG_BLOCK))
		set_task_ioprio(current, IOPRIO_PRIO_VALUE(IOPRIO_CLASS_BE, 0));
	promote(current);
	t->counted = cpu_time();
	t->woke_at = ktime_get();
}

/**
 * paxos_thread_end - undo paxos_thread_create()
 * @t: the calling thread, which exits next, or a thread that was never woken
 *
 * Context: process.
 */
void paxos_thread_end(struct paxos_thread *t)
{
	if (!t->task)
		return;
	hrtimer_cancel(&t->timer);
	rt_mutex_lock(&demoted_mutex);
	list_del(&t->demoted);
	rt_mutex_unlock(&demoted_mutex);
	/* The thread may yet have to free a long log. */
	if (t->task == current)
		sched_set_normal(current, 0);
	else
		kthread_stop(t->task);
}

int paxos_thread_init(void)
{
	keeper = kthread_create(run_keeper, NULL, "paxos-keeper");
	if (IS_ERR(keeper))
		return PTR_ERR(keeper);
	sched_set_fifo_low(keeper);
	wake_up_process(keeper);
	return 0;
}

void paxos_thread_uninit(void)
{
	kthread_stop(keeper);
}
