/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Kernels before Linux 6.11 lack local_lock_nested_bh(). They do not need it, because on PREEMPT_RT
 * their local_bh_disable() already takes a per-CPU lock.
 */
#ifndef _PAXOS_COMPAT_LINUX_LOCAL_LOCK_H
#define _PAXOS_COMPAT_LINUX_LOCAL_LOCK_H

/*
 * In Linux 6.12, <linux/local_lock.h> lacks two includes. It needs spinlocks if PREEMPT_RT is on,
 * and `current' if lockdep is on.
 */
#include <linux/sched.h>
#include <linux/spinlock.h>
#include_next <linux/local_lock.h>

#ifndef local_lock_nested_bh
#define local_lock_nested_bh(lock)	__acquire(lock)
#define local_unlock_nested_bh(lock)	__release(lock)
#endif

#endif
