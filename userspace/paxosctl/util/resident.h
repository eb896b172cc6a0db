/* SPDX-License-Identifier: GPL-2.0 */
/* Protection of a process that has deadlines against a shortage of memory. */
#ifndef PAXOSCTL_RESIDENT_H
#define PAXOSCTL_RESIDENT_H

void resident_lock_memory(void);
void resident_lock_used_memory(void);
void resident_avoid_oom_killer(void);
void resident_allow_oom_killer(void);

#endif
