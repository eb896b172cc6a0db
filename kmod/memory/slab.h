/* SPDX-License-Identifier: GPL-2.0 */
/* Slab caches for the chunks of pools and for submissions. */
#ifndef _PAXOS_SLAB_H
#define _PAXOS_SLAB_H

#include "core/types/pool.h"

struct paxos_submission;

struct paxos_chunk *paxos_slab_alloc_chunks(enum paxos_chunk_class class, u32 n, gfp_t gfp);
void paxos_slab_free_chunks(struct paxos_chunk *chunk);
bool paxos_slab_alloc_bulk(void **memory, u32 n);
void paxos_slab_free_bulk(void **memory, u32 n);
void paxos_slab_free_submissions(struct paxos_submission *first);
int paxos_slab_init(void);
void paxos_slab_uninit(void);

#endif
