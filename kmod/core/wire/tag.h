/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Keys and tags. Every datagram ends with a tag, which is a keyed hash of all preceding bytes. With
 * a secret key, the tag keeps forged datagrams out. A group with the option "auth none" uses a
 * constant key. In such a group, the tag only detects damage that the UDP checksum misses. P34
 */
#ifndef _PAXOS_CORE_TAG_H
#define _PAXOS_CORE_TAG_H

#include "types/reason.h"
#include "wire.h"

/**
 * struct paxos_key - a key for tags and for encryption
 * @half: two SipHash keys; all zero for "auth none"
 * @mark: hash of the key, used to compare keys; the hash is never sent; 0 for "auth none"
 * @id: number that identifies the key in the header of a datagram, 0 for "auth none"
 * @cipher: key of the cipher
 * @nonce_outer: SipHash-2-4 keys for the two halves of a nonce
 * @nonce_inner: SipHash-1-3 key that reduces a message for its nonce
 */
struct paxos_key {
	u64 half[2][2];
	u64 mark;
	u16 id;
	u8 cipher[PAXOS_KEY_LEN];
	u64 nonce_outer[2][2];
	u8 nonce_inner[16];
};

/* If a message has more bytes than this, its body is first hashed with the faster SipHash-1-3. */
#define PAXOS_TAG_SHORT		160

/* Below this length, setting up the universal hash costs more than the hash saves. */
#define PAXOS_TAG_LONG		1024

/* NHPoly1305: the lengths of its key, of the units of its input, and of its result, in bytes. */
#define PAXOS_UNIVERSAL_KEY	1088
#define PAXOS_UNIVERSAL_UNIT	16
#define PAXOS_UNIVERSAL_HASH	16

/**
 * struct paxos_universal - NHPoly1305 with one key; the caller of the core provides it
 * @hash: hashes @len bytes, a multiple of PAXOS_UNIVERSAL_UNIT; runs on several CPUs at once
 */
struct paxos_universal {
	void (*hash)(const struct paxos_universal *universal, const u8 *data, size_t len,
		     u8 out[PAXOS_UNIVERSAL_HASH]);
};

/**
 * struct paxos_subkey - the keys for the datagrams of one sender
 * @sender: first bytes of the sender's headers, which rarely change
 * @mark: &paxos_key.mark of the group's key that @key was derived from
 * @key: SipHash-2-4 key, derived from the group's key and @sender
 * @body: SipHash-1-3 key for long bodies, derived from the group's key and @key
 * @used: this cache entry has been filled in
 */
struct paxos_subkey {
	u64 sender[PAXOS_WIRE_SENDER / sizeof(u64)];
	u64 mark;
	u64 key[2];
	u8 body[16];
	bool used;
};

#define PAXOS_KEYS		2

/**
 * struct paxos_keyring - the keys of a group
 * @key: the keys
 * @universal: for each key, the hash with the result of paxos_key_expand(); NULL = there is none
 * @accepts: keys that a received datagram may use, bit i for @key[i]
 * @sends: index of the key that this node sends with
 * @newest: index of the newest key; it differs from @sends while a member may still lack the newest
 *	key
 *
 * Readers of this struct take no lock. So before an element of @key is overwritten, its bit in
 * @accepts must be cleared, and an RCU grace period must pass.
 */
struct paxos_keyring {
	struct paxos_key key[PAXOS_KEYS];
	struct paxos_universal *universal[PAXOS_KEYS];
	u8 accepts;
	u8 sends;
	u8 newest;
};

#define PAXOS_SUBKEYS		128

/**
 * struct paxos_subkeys - a cache of keys for senders
 * @subkey: the cache entries; the index is computed from the ids of the group and the sender
 *
 * After a cache miss, the sender's keys are derived again. That takes four hashes, whereas the tag
 * of a short message takes only one.
 */
struct paxos_subkeys {
	struct paxos_subkey subkey[PAXOS_SUBKEYS];
};

/* Get the key that this node sends with. */
static inline const struct paxos_key *paxos_keyring_sends(const struct paxos_keyring *ring)
{
	/* Pairs with paxos_keyring_send_with(). */
	return &ring->key[smp_load_acquire(&ring->sends)];
}

/* Send with this key from now on. */
static inline void paxos_keyring_send_with(struct paxos_keyring *ring, u8 index)
{
	/* Release, so that a CPU that sees the new index also sees the complete key. */
	smp_store_release(&ring->sends, index);
}

/* From now on, accept datagrams that use one of @keys. Bit i stands for key i. */
static inline void paxos_keyring_accept(struct paxos_keyring *ring, int keys)
{
	/* Release, so that paxos_keyring_check() sees the complete key if it sees the key's bit. */
	smp_store_release(&ring->accepts, (u8)keys);
}

/* Get the newest key. Some members may not have it yet. */
static inline const struct paxos_key *paxos_keyring_newest(const struct paxos_keyring *ring)
{
	return &ring->key[ring->newest];
}

/* Get the index of the key that this node does not send with. The next key replaces it. */
static inline u8 paxos_keyring_spare(const struct paxos_keyring *ring)
{
	return ring->sends ? 0 : 1;
}

void paxos_key_expand(const struct paxos_key *key, u8 out[PAXOS_UNIVERSAL_KEY]);
void paxos_key_make(struct paxos_key *key, const u8 secret[PAXOS_KEY_LEN]);
void paxos_keyring_init(struct paxos_keyring *ring, const struct paxos_key *key);
enum paxos_reason paxos_keyring_check(const struct paxos_keyring *ring,
				      struct paxos_subkeys *subkeys, const u8 *buf, size_t len);
void paxos_tag_seal(const struct paxos_key *key, struct paxos_subkeys *subkeys, u8 *buf,
		    size_t len);
void paxos_tag_seal_universal(const struct paxos_keyring *ring, struct paxos_subkeys *subkeys,
			      u8 *buf, size_t len);
void paxos_tag_seal_liveness(const struct paxos_key *key, u8 *buf);
enum paxos_reason paxos_tag_check_liveness(const struct paxos_key *key, const u8 *buf);

#endif
