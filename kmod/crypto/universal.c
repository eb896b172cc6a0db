// SPDX-License-Identifier: GPL-2.0
/*
 * Gives the keys of a group their universal hashes, from the kernel's crypto code. If the kernel
 * lacks the hash, this node does not announce it, and its tags use SipHash-1-3.
 */

#include <linux/random.h>
#include <linux/slab.h>

#include "universal.h"

#include <crypto/paxos_nhpoly1305.h>

struct keyed_hash {
	struct paxos_universal universal;
	struct paxos_nhpoly1305 nh;
};

/* This hash keeps the kernel's code loaded. NULL = the kernel has none that works. */
static struct keyed_hash *sample;

static void hash_data(const struct paxos_universal *universal, const u8 *data, size_t len,
		      u8 out[PAXOS_UNIVERSAL_HASH])
{
	const struct keyed_hash *h = container_of(universal, struct keyed_hash, universal);

	/* Only a missing key can make it fail. A tag must not be easy to forge even then. */
	if (WARN_ON_ONCE(paxos_nhpoly1305(&h->nh, data, len, out)))
		get_random_bytes(out, PAXOS_UNIVERSAL_HASH);
}

static struct keyed_hash *alloc_hash(void)
{
	struct keyed_hash *h = kzalloc(sizeof(*h), GFP_KERNEL_ACCOUNT);

	if (!h || paxos_nhpoly1305_init(&h->nh)) {
		kfree(h);
		return NULL;
	}
	h->universal.hash = hash_data;
	return h;
}

static void free_hash(struct keyed_hash *h)
{
	if (h)
		paxos_nhpoly1305_free(&h->nh);
	kfree_sensitive(h);
}

static struct keyed_hash *hash_at(const struct paxos_keyring *ring, u8 index)
{
	return ring->universal[index] ?
	       container_of(ring->universal[index], struct keyed_hash, universal) : NULL;
}

bool paxos_universal_exists(void)
{
	return sample;
}

/**
 * paxos_universal_set - make the universal hash for a key
 * @ring: the keys of a group
 * @index: place of @key in @ring; no CPU may be using that place
 * @key: the key
 *
 * Context: process.
 * Return: 0 or a negative errno.
 */
int paxos_universal_set(struct paxos_keyring *ring, u8 index, const struct paxos_key *key)
{
	struct keyed_hash *h;
	u8 *bytes;
	int err;

	if (!sample)
		return 0;
	h = hash_at(ring, index) ? : alloc_hash();
	if (!h)
		return -ENOMEM;
	ring->universal[index] = &h->universal;
	bytes = kmalloc(PAXOS_UNIVERSAL_KEY, GFP_KERNEL);
	if (!bytes)
		return -ENOMEM;
	paxos_key_expand(key, bytes);
	err = paxos_nhpoly1305_setkey(&h->nh, bytes, PAXOS_UNIVERSAL_KEY);
	kfree_sensitive(bytes);
	return err;
}

void paxos_universal_free(struct paxos_keyring *ring)
{
	u8 i;

	for (i = 0; i < PAXOS_KEYS; i++)
		free_hash(hash_at(ring, i));
}

/* Kernels offer the hash in different forms. Nodes depend on all of them giving the same result. */
static bool gives_known_result(struct keyed_hash *h, u8 *bytes)
{
	static const u8 known[PAXOS_UNIVERSAL_HASH] = {
		0x70, 0x48, 0xe8, 0xf8, 0xe1, 0x18, 0x12, 0x3b,
		0x94, 0xf8, 0x33, 0xe9, 0xf7, 0xff, 0x02, 0xfe,
	};
	u8 result[PAXOS_UNIVERSAL_HASH];
	int i;

	for (i = 0; i < PAXOS_UNIVERSAL_KEY; i++)
		bytes[i] = i % 251;
	return !paxos_nhpoly1305_setkey(&h->nh, bytes, PAXOS_UNIVERSAL_KEY) &&
	       !paxos_nhpoly1305(&h->nh, bytes, PAXOS_UNIVERSAL_KEY, result) &&
	       !memcmp(result, known, sizeof(known));
}

void paxos_universal_init(void)
{
	u8 *bytes = kmalloc(PAXOS_UNIVERSAL_KEY, GFP_KERNEL);

	sample = bytes ? alloc_hash() : NULL;
	if (sample && WARN_ON_ONCE(!gives_known_result(sample, bytes)))
		paxos_universal_uninit();
	kfree(bytes);
}

void paxos_universal_uninit(void)
{
	free_hash(sample);
	sample = NULL;
}
