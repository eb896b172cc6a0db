/* SPDX-License-Identifier: GPL-2.0 */
/* A recovery, for "group recover" and "backup restore". */
#ifndef PAXOSCTL_RECOVER_H
#define PAXOSCTL_RECOVER_H

#include "util/paxosctl.h"

/* The highest jump. It leaves 7 * 10^12 instances below 2^53. */
#define JUMP_MAX	9000000000000000ull

uint64_t recover_clock(void);
bool recover_clock_is_set(uint64_t clock);
[[nodiscard]] int recover_ask(struct paxosnl *nl, const char *name, uint64_t jump,
			      uint64_t instance[2]);
int group_recover(struct ctl *ctl, int argc, char **argv);

#endif /* PAXOSCTL_RECOVER_H */
