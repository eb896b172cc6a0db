/* SPDX-License-Identifier: GPL-2.0 */
/*
 * HChaCha20 from the code that is built into every kernel. The state is an array before Linux 6.16,
 * and a struct with that array since. chacha_init() may be in a module.
 */
#ifndef _PAXOS_COMPAT_CRYPTO_HCHACHA_H
#define _PAXOS_COMPAT_CRYPTO_HCHACHA_H

#include <crypto/chacha.h>
#include <linux/string.h>

/* @out gets the bytes of the new key. */
static __always_inline void paxos_hchacha20(u32 out[8], const u8 key[32], const u8 nonce[16])
{
	u32 state[16] __uninitialized;

	memcpy(state, "expand 32-byte k", 16);
	memcpy(state + 4, key, 32);
	memcpy(state + 12, nonce, 16);
	le32_to_cpu_array(state, ARRAY_SIZE(state));
	hchacha_block_generic((void *)state, out, 20);
	cpu_to_le32_array(out, 8);
	memzero_explicit(state, sizeof(state));
}

#endif
