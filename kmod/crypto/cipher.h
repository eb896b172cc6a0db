/* SPDX-License-Identifier: GPL-2.0 */
/* The cipher of this host. In userspace, userspace/port/cipher.c has the first two functions. */
#ifndef _PAXOS_CIPHER_H
#define _PAXOS_CIPHER_H

#include "../core/wire/cipher.h"

const struct paxos_cipher *paxos_cipher_get(void);
int paxos_cipher_load(void);
void paxos_cipher_uninit(void);

#endif
