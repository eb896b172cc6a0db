// SPDX-License-Identifier: GPL-2.0
/*
 * Clears the keys and values that a group has left in the memory of the CPUs. No lock lets one CPU
 * touch the memory of another, so each clears its own. That of an offline CPU is always clear.
 */

#include <linux/bottom_half.h>
#include <linux/cpu.h>
#include <linux/workqueue.h>

#include "aead.h"
#include "cipher.h"
#include "memory/scratch.h"
#include "wipe.h"

static DEFINE_PER_CPU(struct work_struct, wipes);
static int hotplug_state;

static int wipe_cpu(unsigned int cpu)
{
	paxos_scratch_wipe(cpu);
	/* Until the cipher is ready, a request may allocate or free its memory. */
	if (paxos_cipher_get())
		paxos_aead_wipe(cpu);
	return 0;
}

static void wipe_here(struct work_struct *work)
{
	local_bh_disable();
	paxos_scratch_lock();
	wipe_cpu(smp_processor_id());
	paxos_scratch_unlock();
	local_bh_enable();
}

/**
 * paxos_wipe_cpus - let each CPU that has used its memory clear it
 *
 * The other CPUs are left alone, because they may be isolated. A freed group has run its last step
 * before a grace period or before its last reference was dropped, so its marks are visible here.
 *
 * Context: process. Does not wait, because a real-time program may keep a worker from its CPU.
 */
void paxos_wipe_cpus(void)
{
	unsigned int cpu;

	cpus_read_lock();
	for_each_online_cpu(cpu) {
		/* A mark that is set meanwhile comes from another group. */
		if (data_race(per_cpu(paxos_scratch_used, cpu)))
			queue_work_on(cpu, system_highpri_wq, per_cpu_ptr(&wipes, cpu));
	}
	cpus_read_unlock();
}

int paxos_wipe_init(void)
{
	unsigned int cpu;

	for_each_possible_cpu(cpu)
		INIT_WORK(per_cpu_ptr(&wipes, cpu), wipe_here);
	hotplug_state = cpuhp_setup_state_nocalls(CPUHP_BP_PREPARE_DYN, "net/paxos:dead", NULL,
						  wipe_cpu);
	return min(hotplug_state, 0);
}

/* The pending work is not needed, because the memory is also cleared when it is freed. */
void paxos_wipe_uninit(void)
{
	unsigned int cpu;

	cpuhp_remove_state_nocalls(hotplug_state);
	for_each_possible_cpu(cpu)
		cancel_work_sync(per_cpu_ptr(&wipes, cpu));
}
