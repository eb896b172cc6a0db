// SPDX-License-Identifier: GPL-2.0
/*
 * AES-256-GCM from the crypto API. Without the CPU's instructions for it, ChaCha20 is faster and
 * has no lookup tables, so this node then does not announce the cipher.
 */

#include <crypto/paxos_aes.h>
#include <linux/bottom_half.h>
#include <linux/kmod.h>
#include <linux/slab.h>

#include "aes_gcm.h"
#include "memory/scratch.h"
#include "workspace.h"

static_assert(PAXOS_GCM_NONCE == PAXOS_AEAD_IV);

/**
 * struct gcm_key - a traffic key with its algorithms, which both finish each request at once
 * @key: the part that the core knows
 * @tfm: works in any context
 * @internal: faster, but needs paxos_may_use_internal_gcm(); NULL = @tfm is the fastest
 */
struct gcm_key {
	struct paxos_traffic_key key;
	struct crypto_aead *tfm;
	struct crypto_aead *internal;
};

/* All keys get the drivers of this one, which has passed the test. NULL = there is no cipher. */
static struct gcm_key *sample;

static struct crypto_aead *usable_tfm(const struct paxos_traffic_key *key)
{
	const struct gcm_key *g = container_of(key, struct gcm_key, key);

	return g->internal && paxos_may_use_internal_gcm() ? g->internal : g->tfm;
}

static void encrypt_message(const struct paxos_traffic_key *key, u8 *buf, size_t len,
			    const u8 nonce[PAXOS_GCM_NONCE])
{
	paxos_workspace_encrypt(usable_tfm(key), buf, len, nonce);
}

static const u8 *decrypt_message(const struct paxos_traffic_key *key, const u8 *buf, size_t len,
				 const u8 nonce[PAXOS_GCM_NONCE])
{
	return paxos_workspace_decrypt(usable_tfm(key), buf, len, nonce);
}

static const char *driver_of(struct crypto_aead *tfm)
{
	return crypto_tfm_alg_driver_name(crypto_aead_tfm(tfm));
}

/* @type is 0 or CRYPTO_ALG_INTERNAL. Returns NULL on failure. */
static struct crypto_aead *alloc_tfm(const char *name, u32 type, const u8 bytes[PAXOS_KEY_LEN])
{
	struct crypto_aead *tfm;

	if (!PAXOS_HAS_AEAD)
		return NULL;
	tfm = crypto_alloc_aead(name, type, type | CRYPTO_ALG_ASYNC);
	if (IS_ERR(tfm))
		return NULL;
	if (!crypto_aead_setkey(tfm, bytes, PAXOS_KEY_LEN))
		return tfm;
	crypto_free_aead(tfm);
	return NULL;
}

/* @key may be NULL. No CPU may be using it. */
void paxos_gcm_free(struct paxos_traffic_key *key)
{
	struct gcm_key *g;

	if (!PAXOS_HAS_AEAD || !key)
		return;
	g = container_of(key, struct gcm_key, key);
	if (g->tfm)
		crypto_free_aead(g->tfm);
	if (g->internal)
		crypto_free_aead(g->internal);
	kfree_sensitive(g);
}

bool paxos_gcm_exists(void)
{
	/* Pairs with paxos_gcm_load(). */
	return smp_load_acquire(&sample);
}

/* May @key be used here without the kernel's portable code, which is slow and has lookup tables? */
bool paxos_gcm_is_fast(const struct paxos_traffic_key *key)
{
	return !container_of(key, struct gcm_key, key)->internal || paxos_may_use_internal_gcm();
}

/**
 * paxos_gcm_alloc - make a traffic key ready for use
 * @numbers: the result of paxos_traffic_derive()
 * @bytes: the key of the cipher
 *
 * Context: process. The functions of the key need bottom halves off, and paxos_scratch_lock().
 * Return: the key, or NULL if there is no memory or no cipher.
 */
struct paxos_traffic_key *paxos_gcm_alloc(const struct paxos_traffic_key *numbers,
					  const u8 bytes[PAXOS_KEY_LEN])
{
	struct gcm_key *g;

	g = paxos_gcm_exists() ? kzalloc(sizeof(*g), GFP_KERNEL_ACCOUNT) : NULL;
	if (!g)
		return NULL;
	g->key = *numbers;
	g->key.encrypt = encrypt_message;
	g->key.decrypt = decrypt_message;
	g->tfm = alloc_tfm(driver_of(sample->tfm), 0, bytes);
	if (sample->internal)
		g->internal = alloc_tfm(driver_of(sample->internal), CRYPTO_ALG_INTERNAL, bytes);
	if (g->tfm && (g->internal || !sample->internal))
		return &g->key;
	paxos_gcm_free(&g->key);
	return NULL;
}

static void fill_test_bytes(u8 *bytes, size_t len)
{
	size_t i;

	for (i = 0; i < len; i++)
		bytes[i] = i;
}

/* The tag is that of OpenSSL. Nodes depend on all drivers giving the same result. */
static bool passes_test(struct crypto_aead *tfm)
{
	static const u8 known[PAXOS_WIRE_AEAD_TAG] = {
		0xaa, 0x45, 0x75, 0x46, 0x3c, 0xde, 0x43, 0x42,
		0x85, 0xf9, 0x17, 0x4f, 0xb8, 0x44, 0x8f, 0xa9,
	};
	u8 bytes[200];

	if (paxos_workspace_prepare(tfm))
		return false;
	fill_test_bytes(bytes, sizeof(bytes));
	local_bh_disable();
	paxos_scratch_lock();
	paxos_workspace_encrypt(tfm, bytes, sizeof(bytes), bytes + PAXOS_KEY_LEN);
	paxos_scratch_unlock();
	local_bh_enable();
	return !WARN_ON_ONCE(memcmp(bytes + sizeof(bytes) - PAXOS_WIRE_NONCE - sizeof(known), known,
				    sizeof(known)));
}

/* These drivers combine separate algorithms, and are slower than ChaCha20. */
static bool is_generic(struct crypto_aead *tfm)
{
	return strstarts(driver_of(tfm), "gcm_base(") || !strcmp(driver_of(tfm), "gcm-aes-lib");
}

/**
 * paxos_gcm_load - look for a fast driver, unless there is one already
 *
 * A module that is built into the kernel starts before that driver, so each new group tries again.
 *
 * Context: process, in paxos_cipher_load().
 */
void paxos_gcm_load(void)
{
	u8 bytes[PAXOS_KEY_LEN];
	struct gcm_key *g;

	if (!PAXOS_HAS_AEAD || !paxos_cpu_has_gcm() || sample)
		return;
	/* During the boot, udev may not have loaded the CPU's driver yet. */
	request_module("crypto-aes");
	g = kzalloc(sizeof(*g), GFP_KERNEL);
	if (!g)
		return;
	fill_test_bytes(bytes, sizeof(bytes));
	g->tfm = alloc_tfm("gcm(aes)", 0, bytes);
	if (paxos_may_use_internal_gcm())
		g->internal = alloc_tfm("__gcm(aes)", CRYPTO_ALG_INTERNAL, bytes);
	if (!g->tfm || !passes_test(g->tfm) ||
	    (g->internal ? !passes_test(g->internal) : is_generic(g->tfm)))
		return paxos_gcm_free(&g->key);
	/* Pairs with paxos_gcm_exists(). */
	smp_store_release(&sample, g);
}

void paxos_gcm_uninit(void)
{
	if (sample)
		paxos_gcm_free(&sample->key);
	sample = NULL;
}
