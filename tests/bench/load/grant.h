/* SPDX-License-Identifier: GPL-2.0 */
/* Makes the local node lead new groups. */
#ifndef _PAXOS_BENCH_GRANT_H
#define _PAXOS_BENCH_GRANT_H

#include <stdint.h>

struct paxosnl;

uint64_t grant_take(struct paxosnl *nl, const char *group);
void grant_renew(struct paxosnl *nl, const char *group, uint64_t ballot);
struct paxosnl *grants_take(unsigned int groups);
void grants_renew(unsigned int groups);

#endif
