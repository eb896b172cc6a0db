/* SPDX-License-Identifier: GPL-2.0 */
/*
 * NHPoly1305, with vector instructions where the CPU and the context allow them. Linux 7.0 has
 * replaced the algorithm "nhpoly1305" of the crypto API by library functions for its two parts.
 *
 * The functions that return an int return 0 or a negative errno. The length of the data is a
 * multiple of 16.
 */
#ifndef _PAXOS_COMPAT_CRYPTO_NHPOLY1305_H
#define _PAXOS_COMPAT_CRYPTO_NHPOLY1305_H

#if defined(PAXOS_HAS_LIB_NH) && IS_ENABLED(CONFIG_CRYPTO_LIB_NH) && \
	IS_ENABLED(CONFIG_CRYPTO_LIB_POLY1305_GENERIC)

#include <crypto/internal/poly1305.h>
#include <crypto/nh.h>
#include <linux/unaligned.h>

struct paxos_nhpoly1305 {
	struct poly1305_core_key poly;
	u32 nh[NH_KEY_WORDS];
};

static inline int paxos_nhpoly1305_init(struct paxos_nhpoly1305 *h)
{
	return 0;
}

static inline void paxos_nhpoly1305_free(struct paxos_nhpoly1305 *h) { }

static inline int paxos_nhpoly1305_setkey(struct paxos_nhpoly1305 *h, const u8 *key, size_t len)
{
	int i;

	if (len != POLY1305_BLOCK_SIZE + NH_KEY_BYTES)
		return -EINVAL;
	poly1305_core_setkey(&h->poly, key);
	for (i = 0; i < NH_KEY_WORDS; i++)
		h->nh[i] = get_unaligned_le32(key + POLY1305_BLOCK_SIZE + i * sizeof(u32));
	return 0;
}

static inline int paxos_nhpoly1305(const struct paxos_nhpoly1305 *h, const u8 *data, size_t len,
				   u8 *out)
{
	struct poly1305_state state;
	__le64 hash[NH_NUM_PASSES];
	size_t at;

	poly1305_core_init(&state);
	for (at = 0; at < len; at += NH_MESSAGE_BYTES) {
		nh(h->nh, data + at, min_t(size_t, len - at, NH_MESSAGE_BYTES), hash);
		poly1305_core_blocks(&state, &h->poly, hash, sizeof(hash) / POLY1305_BLOCK_SIZE, 1);
	}
	poly1305_core_emit(&state, NULL, out);
	return 0;
}

#elif IS_ENABLED(CONFIG_CRYPTO_NHPOLY1305)

#include <crypto/hash.h>

struct paxos_nhpoly1305 {
	struct crypto_shash *tfm;
};

static inline int paxos_nhpoly1305_init(struct paxos_nhpoly1305 *h)
{
	h->tfm = crypto_alloc_shash("nhpoly1305", 0, 0);
	return PTR_ERR_OR_ZERO(h->tfm);
}

static inline void paxos_nhpoly1305_free(struct paxos_nhpoly1305 *h)
{
	crypto_free_shash(h->tfm);
}

static inline int paxos_nhpoly1305_setkey(struct paxos_nhpoly1305 *h, const u8 *key, size_t len)
{
	return crypto_shash_setkey(h->tfm, key, len);
}

/* crypto_shash_tfm_digest() would clear the state twice, at the cost of hashing 100 bytes. */
static inline int paxos_nhpoly1305(const struct paxos_nhpoly1305 *h, const u8 *data, size_t len,
				   u8 *out)
{
	char state[sizeof(struct shash_desc) + HASH_MAX_DESCSIZE]
		__aligned(__alignof__(struct shash_desc)) __uninitialized;
	struct shash_desc *desc = (struct shash_desc *)state;

	desc->tfm = h->tfm;
	return crypto_shash_digest(desc, data, len, out);
}

#else

struct paxos_nhpoly1305 { };

static inline int paxos_nhpoly1305_init(struct paxos_nhpoly1305 *h)
{
	return -ENOENT;
}

static inline void paxos_nhpoly1305_free(struct paxos_nhpoly1305 *h) { }

static inline int paxos_nhpoly1305_setkey(struct paxos_nhpoly1305 *h, const u8 *key, size_t len)
{
	return -ENOENT;
}

static inline int paxos_nhpoly1305(const struct paxos_nhpoly1305 *h, const u8 *data, size_t len,
				   u8 *out)
{
	return -ENOENT;
}

#endif
#endif
