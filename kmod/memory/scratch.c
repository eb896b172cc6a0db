// SPDX-License-Identifier: GPL-2.0
/* Scratch memory: each CPU has buffers for one step, because the stack is too small for them. */

#include <linux/cpumask.h>
#include <linux/local_lock.h>
#include <linux/mm.h>
#include <linux/percpu.h>
#include <linux/topology.h>

#include "scratch.h"

DEFINE_PER_CPU(struct paxos_scratch *, paxos_scratches);
DEFINE_PER_CPU(bool, paxos_scratch_used);

#ifdef CONFIG_PREEMPT_RT
/**
 * struct scratch_lock - which task uses the scratch memory of a CPU
 * @lock: the lock
 * @owner: the task that holds @lock, NULL = none
 * @depth: how many times @owner has taken @lock without releasing it
 */
struct scratch_lock {
	local_lock_t lock;
	struct task_struct *owner;
	unsigned int depth;
};

static DEFINE_PER_CPU(struct scratch_lock, locks) = {
	.lock = INIT_LOCAL_LOCK(lock),
};

/**
 * paxos_scratch_lock - keep other tasks off this CPU's scratch memory
 *
 * With PREEMPT_RT another task may run on this CPU while bottom halves are off. Without PREEMPT_RT
 * that cannot happen, so this function is then empty.
 *
 * The lock is recursive, for two reasons. First, the timer holds the lock while it calls
 * paxos_group_step(), and that function takes the lock again. Second, a task holds the lock while
 * it sends a datagram. If that datagram is redirected back to this host, the same task may receive
 * it and take the lock again. Take this lock before a group's lock.
 *
 * Context: bottom halves off.
 */
void paxos_scratch_lock(void)
	__acquires(&locks)
{
	struct scratch_lock *here = this_cpu_ptr(&locks);

	/* This test needs no lock, because no other task ever sets @owner to the current task. */
	if (READ_ONCE(here->owner) != current) {
		local_lock_nested_bh(&locks.lock);
		WRITE_ONCE(here->owner, current);
	} else {
		__acquire(&locks);
	}
	here->depth++;
}

/**
 * paxos_scratch_unlock - let other tasks use this CPU's scratch memory
 *
 * Context: the same as for paxos_scratch_lock().
 */
void paxos_scratch_unlock(void)
	__releases(&locks)
{
	struct scratch_lock *here = this_cpu_ptr(&locks);

	if (--here->depth) {
		__release(&locks);
		return;
	}
	WRITE_ONCE(here->owner, NULL);
	local_unlock_nested_bh(&locks.lock);
}
#endif

/**
 * paxos_scratch_wipe - clear the scratch memory of a CPU, which contains keys and values
 * @cpu: the CPU
 *
 * Context: on @cpu under paxos_scratch_lock(), or anywhere if @cpu can run no step.
 */
void paxos_scratch_wipe(unsigned int cpu)
{
	struct paxos_scratch *scratch = per_cpu(paxos_scratches, cpu);

	/* Packets may still use the page. It has only bytes that the network has seen. */
	if (scratch->page.page)
		put_page(scratch->page.page);
	memzero_explicit(scratch, sizeof(*scratch));
	WRITE_ONCE(per_cpu(paxos_scratch_used, cpu), false);
}

/**
 * paxos_scratch_init - allocate scratch memory for all possible CPUs
 *
 * Return: 0 or -ENOMEM.
 */
int paxos_scratch_init(void)
{
	unsigned int cpu;

	for_each_possible_cpu(cpu) {
		struct paxos_scratch *scratch;

		scratch = kvzalloc_node(sizeof(*scratch), GFP_KERNEL, cpu_to_node(cpu));
		if (!scratch) {
			paxos_scratch_uninit();
			return -ENOMEM;
		}
		per_cpu(paxos_scratches, cpu) = scratch;
	}
	return 0;
}

/**
 * paxos_scratch_uninit - free the scratch memory of all CPUs
 */
void paxos_scratch_uninit(void)
{
	unsigned int cpu;

	for_each_possible_cpu(cpu) {
		struct paxos_scratch *scratch = per_cpu(paxos_scratches, cpu);

		if (scratch)
			paxos_scratch_wipe(cpu);
		kvfree(scratch);
		per_cpu(paxos_scratches, cpu) = NULL;
	}
}
