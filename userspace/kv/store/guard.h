/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Reading a mapped file that may be damaged. LMDB trusts its pages, so it may follow a wild pointer
 * or fail an assertion, and an unreadable block raises SIGBUS. A guard turns these into an error.
 */
#ifndef KV_GUARD_H
#define KV_GUARD_H

/* Installs the signal handlers. A fault outside a guard ends the process as before. */
void guard_install(void);
/* A thread that blocks all signals needs this, or the kernel kills the process at a fault. */
void guard_unblock(void);
/*
 * Returns NULL if @read has returned, and otherwise a constant text. @read may end at any place, so
 * it must take no lock, and its caller must own all memory that it allocates.
 */
[[nodiscard]] const char *guard_run(void (*read)(void *data), void *data);
/* Ends this thread's guard_run() with @why. Returns if there is none. */
void guard_escape(const char *why);

#endif /* KV_GUARD_H */
