/* SPDX-License-Identifier: GPL-2.0 */
/* The thread of a journal, and its real-time priority. */
#ifndef _PAXOS_THREAD_H
#define _PAXOS_THREAD_H

#include <linux/hrtimer.h>
#include <linux/types.h>

/**
 * struct paxos_thread - a kernel thread that may wait for a disk
 * @task: the thread, NULL = none
 * @timer: wakes @task
 * @counted: the low half of the thread's CPU time in ns, up to which its use is counted
 * @used: CPU time that is counted, but not yet charged
 * @woke_at: time at which the thread last began to run after it had waited for work
 * @light_at: time at which the thread's use of the CPU will have averaged out to a light one
 * @demoted: entry in the list of the threads that wait to get their priority back
 * @promote_at: time at which the thread gets its priority back
 */
struct paxos_thread {
	struct task_struct *task;
	struct hrtimer timer;
	u32 counted;
	ktime_t used;
	ktime_t woke_at;
	ktime_t light_at;
	struct list_head demoted;
	ktime_t promote_at;
};

int paxos_thread_create(struct paxos_thread *t, int (*run)(void *data), void *data,
			const char *name);
void paxos_thread_wake_after(struct paxos_thread *t, u64 ms);
void paxos_thread_raise(struct paxos_thread *t);
void paxos_thread_sleep(struct paxos_thread *t);
void paxos_thread_charge(struct paxos_thread *t);
void paxos_thread_end(struct paxos_thread *t);
int paxos_thread_init(void);
void paxos_thread_uninit(void);

#endif
