/* SPDX-License-Identifier: GPL-2.0 */
/* Arming the timer that all groups of a namespace share. */
#ifndef _PAXOS_TIMER_H
#define _PAXOS_TIMER_H

#include <linux/ktime.h>
#include <linux/timerqueue.h>
#include <linux/types.h>

struct paxos_group;
struct paxos_timer;

/**
 * struct paxos_liveness_entry - a remote's place in &paxos_timer.liveness, under the timer's lock
 * @node: the place; it may be earlier than the next message, because an answer postpones that
 * @ended: the remote is being freed, so it must not enter the queue again
 */
struct paxos_liveness_entry {
	struct timerqueue_node node;
	bool ended;
};

/* The clock of the core is monotonic, and also runs while the machine is suspended. */
static inline ktime_t paxos_timer_clock(void)
{
	return ktime_get_boottime();
}

u64 paxos_timer_now(void);
u64 paxos_timer_elapsed(u64 then);
void paxos_timer_restart(struct paxos_timer *timer, ktime_t rests_until);
void paxos_timer_init(struct paxos_group *group);
void paxos_timer_arm(struct paxos_group *group, u64 now, u64 deadline);
void paxos_timer_arm_liveness(struct paxos_timer *timer, struct paxos_liveness_entry *entry,
			      u64 due);
void paxos_timer_end_liveness(struct paxos_timer *timer, struct paxos_liveness_entry *entry);
void paxos_timer_wake_leaders(struct paxos_timer *timer);
void paxos_timer_end(struct paxos_group *group);

#endif
