/* SPDX-License-Identifier: GPL-2.0 */
/* The universal hash for the tags of long datagrams. */
#ifndef _PAXOS_UNIVERSAL_H
#define _PAXOS_UNIVERSAL_H

#include "core/wire/tag.h"

bool paxos_universal_exists(void);
int paxos_universal_set(struct paxos_keyring *ring, u8 index, const struct paxos_key *key);
void paxos_universal_free(struct paxos_keyring *ring);
void paxos_universal_init(void);
void paxos_universal_uninit(void);

#endif
