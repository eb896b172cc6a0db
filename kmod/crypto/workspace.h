/* SPDX-License-Identifier: GPL-2.0 */
/* Runs an AEAD of the crypto API on a message, in softirq and without allocating memory. */
#ifndef _PAXOS_WORKSPACE_H
#define _PAXOS_WORKSPACE_H

#include <crypto/aead.h>

/* This module must load without further modules, and on a kernel that has no crypto API. */
#define PAXOS_HAS_AEAD		IS_BUILTIN(CONFIG_CRYPTO_AEAD2)

/* The length of the nonce, for both ciphers. */
#define PAXOS_AEAD_IV		12

int paxos_workspace_prepare(struct crypto_aead *tfm);
void paxos_workspace_encrypt(struct crypto_aead *tfm, u8 *buf, size_t len, const u8 *iv);
const u8 *paxos_workspace_decrypt(struct crypto_aead *tfm, const u8 *buf, size_t len, const u8 *iv);
void paxos_workspace_wipe(unsigned int cpu);
void paxos_workspace_uninit(void);

#endif
