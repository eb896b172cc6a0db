/* SPDX-License-Identifier: GPL-2.0 */
/* The cipher from the crypto API, for a module that was loaded without the kernel's library. */
#ifndef _PAXOS_AEAD_H
#define _PAXOS_AEAD_H

#include "core/wire/cipher.h"

const struct paxos_cipher *paxos_aead_alloc(void);
void paxos_aead_wipe(unsigned int cpu);
void paxos_aead_free(void);

#endif
