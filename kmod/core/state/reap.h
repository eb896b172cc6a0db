/* SPDX-License-Identifier: GPL-2.0 */
/* Decides when the pages of trimmed instances are freed. */
#ifndef _PAXOS_CORE_REAP_H
#define _PAXOS_CORE_REAP_H

#include "log.h"

/* At most this many pages are freed under the group's lock at a time. */
#define PAXOS_REAP_PAGES	4

void paxos_reap_step(struct paxos_log *log, bool ticks);

#endif
