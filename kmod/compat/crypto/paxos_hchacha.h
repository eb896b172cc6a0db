/* SPDX-License-Identifier: GPL-2.0 */
/*
 * HChaCha20 from the code that is built into every kernel. The state is an array before Linux 6.16,
 * and a struct with that array since. chacha_init() may be in a module.
 */
#ifndef _PAXOS_COMPAT_CRYPTO_HCHACHA_H
#define _PAXOS_COMPAT_CRYPTO_HCHACHA_H

#include <crypto/chacha.h>
#include <linux/string.h>

static inline void paxos_hchacha20(u8 out[32], const u8 key[32], const u8 nonce[16])
{
	u32 state[16] __uninitialized, words[8] __uninitialized;

	memcpy(state, "expand 32-byte k", 16);
	memcpy(state + 4, key, 32);
	memcpy(state + 12, nonce, 16);
	le32_to_cpu_array(state, ARRAY_SIZE(state));
	hchacha_block_generic((void *)state, words, 20);
	cpu_to_le32_array(words, ARRAY_SIZE(words));
	memcpy(out, words, sizeof(words));
	memzero_explicit(state, sizeof(state));
	memzero_explicit(words, sizeof(words));
}

#endif
