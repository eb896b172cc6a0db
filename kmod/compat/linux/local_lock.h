/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Kernels before Linux 6.11 lack local_lock_nested_bh(). They do not need it, because on PREEMPT_RT
 * their local_bh_disable() already takes a per-CPU lock.
 */
#ifndef _PAXOS_COMPAT_LINUX_LOCAL_LOCK_H
#define _PAXOS_COMPAT_LINUX_LOCAL_LOCK_H

/*
 * The header of Linux 6.12 uses spinlocks with PREEMPT_RT, and `current' with lockdep, but does not
 * include them.
 */
#include <linux/sched.h>
#include <linux/spinlock.h>
#include_next <linux/local_lock.h>

#ifndef local_lock_nested_bh
#define local_lock_nested_bh(lock)	__acquire(lock)
#define local_unlock_nested_bh(lock)	__release(lock)
#endif

#endif
