/* SPDX-License-Identifier: GPL-2.0 */
/* AES-256-GCM for traffic keys. */
#ifndef _PAXOS_AES_GCM_H
#define _PAXOS_AES_GCM_H

#include "core/wire/cipher.h"

bool paxos_gcm_exists(void);
bool paxos_gcm_is_fast(const struct paxos_traffic_key *key);
struct paxos_traffic_key *paxos_gcm_alloc(const struct paxos_traffic_key *numbers,
					  const u8 bytes[PAXOS_KEY_LEN]);
void paxos_gcm_free(struct paxos_traffic_key *key);
void paxos_gcm_load(void);
void paxos_gcm_uninit(void);

#endif
