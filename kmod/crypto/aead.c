// SPDX-License-Identifier: GPL-2.0
/*
 * XChaCha20-Poly1305 from the kernel's two parts of it: HChaCha20, which every kernel has, makes
 * the key for the ChaCha20-Poly1305 of the crypto API. This serves only if the module was loaded
 * without the kernel's library, because it is slower, and has to set a key in softirq.
 */

#include <crypto/paxos_hchacha.h>
#include <linux/percpu.h>

#include "aead.h"
#include "workspace.h"

/* Each gets a new key for each message; paxos_scratch_lock() protects it. */
static DEFINE_PER_CPU(struct crypto_aead *, tfms);

/* Returns this CPU's algorithm with the key for @nonce, or NULL. Fills in @iv. */
static struct crypto_aead *set_subkey(const u8 *nonce, const u8 *key, u8 iv[PAXOS_AEAD_IV])
{
	u32 subkey[PAXOS_KEY_LEN / sizeof(u32)] __uninitialized;
	struct crypto_aead *tfm = this_cpu_read(tfms);
	int err;

	paxos_hchacha20(subkey, key, nonce);
	err = crypto_aead_setkey(tfm, (const u8 *)subkey, sizeof(subkey));
	memzero_explicit(subkey, sizeof(subkey));
	memset(iv, 0, PAXOS_AEAD_IV - 8);
	memcpy(iv + PAXOS_AEAD_IV - 8, nonce + PAXOS_CIPHER_NONCE - 8, 8);
	return err ? NULL : tfm;
}

static void encrypt_message(u8 *buf, size_t len, const u8 nonce[PAXOS_CIPHER_NONCE],
			    const u8 key[PAXOS_KEY_LEN])
{
	u8 iv[PAXOS_AEAD_IV];

	paxos_workspace_encrypt(set_subkey(nonce, key, iv), buf, len, iv);
}

static const u8 *decrypt_message(const u8 *buf, size_t len, const u8 nonce[PAXOS_CIPHER_NONCE],
				 const u8 key[PAXOS_KEY_LEN])
{
	u8 iv[PAXOS_AEAD_IV];

	return paxos_workspace_decrypt(set_subkey(nonce, key, iv), buf, len, iv);
}

static const struct paxos_cipher cipher = { encrypt_message, decrypt_message };

static int alloc_cpu(unsigned int cpu)
{
	/* The mask excludes drivers that sleep or finish later. */
	struct crypto_aead *tfm = crypto_alloc_aead("rfc7539(chacha20,poly1305)", 0,
						    CRYPTO_ALG_ASYNC);

	if (IS_ERR(tfm))
		return PTR_ERR(tfm);
	per_cpu(tfms, cpu) = tfm;
	return paxos_workspace_prepare(tfm);
}

void paxos_aead_free(void)
{
	unsigned int cpu;

	if (!PAXOS_HAS_AEAD)
		return;
	for_each_possible_cpu(cpu) {
		if (per_cpu(tfms, cpu))
			crypto_free_aead(per_cpu(tfms, cpu));
		per_cpu(tfms, cpu) = NULL;
	}
}

/* Returns the cipher or an error pointer. The caller runs paxos_aead_free() in both cases. */
const struct paxos_cipher *paxos_aead_alloc(void)
{
	unsigned int cpu;
	int err;

	if (!PAXOS_HAS_AEAD)
		return ERR_PTR(-EOPNOTSUPP);
	for_each_possible_cpu(cpu) {
		err = alloc_cpu(cpu);
		if (err)
			return ERR_PTR(err);
	}
	return &cipher;
}

/* Clears the key of the last message of @cpu. The context is that of paxos_scratch_wipe(). */
void paxos_aead_wipe(unsigned int cpu)
{
	static const u8 zeros[PAXOS_KEY_LEN];

	if (PAXOS_HAS_AEAD && per_cpu(tfms, cpu))
		WARN_ON_ONCE(crypto_aead_setkey(per_cpu(tfms, cpu), zeros, sizeof(zeros)));
}
