// SPDX-License-Identifier: GPL-2.0
/*
 * Keys and tags. The tag is a SipHash-2-4, which was designed to authenticate short messages
 * between hosts (Aumasson and Bernstein, 2012).
 *
 * The header makes up two thirds of a short datagram, and the first 48 bytes of a sender's header
 * rarely change. This file calls these 48 bytes the constant bytes. To avoid hashing them every
 * time, the tag is made in two steps:
 *
 * 1. The constant bytes are hashed twice, once with each half of the group's key. The two results
 *    form the key of the sender. This key is cached.
 * 2. All other bytes are hashed with the key of the sender. The result is the tag.
 *
 * The body of a long message is first hashed to 8 bytes with SipHash-1-3, which needs only slightly
 * more than half the time of SipHash-2-4. Using this weaker hash is safe, because the SipHash-1-3
 * key is used for nothing else, and because the 8 bytes are never sent. They are only input for
 * SipHash-2-4.
 *
 * Between nodes that have it, the universal hash NHPoly1305 (Crowley and Biggers, 2018) takes the
 * place of SipHash-1-3. A universal hash under a pseudorandom function needs no nonce, which a
 * cloned machine would repeat.
 */

#include "tag.h"
#include "types/digest.h"

static_assert(offsetof(struct paxos_wire_header, boot) == PAXOS_WIRE_SENDER,
	      "constant bytes come first");
static_assert(PAXOS_WIRE_SENDER % sizeof(u64) == 0, "compared as words");

static u64 read_be64(const u8 *at)
{
	__be64 word;

	memcpy(&word, at, sizeof(word));
	return be64_to_cpu(word);
}

static void write_be64(u8 *at, u64 word)
{
	const __be64 w = cpu_to_be64(word);

	memcpy(at, &w, sizeof(w));
}

static u16 key_id(const u8 *buf)
{
	__be16 id;

	memcpy(&id, buf + offsetof(struct paxos_wire_header, key), sizeof(id));
	return be16_to_cpu(id);
}

/* paxos_rekey_derive() hashes longer inputs, with other purposes. */
static void derive_key(u8 out[PAXOS_KEY_LEN], const char *purpose, const u8 secret[PAXOS_KEY_LEN])
{
	u8 in[16 + PAXOS_KEY_LEN] = { };

	memcpy(in, purpose, strlen(purpose));
	memcpy(in + 16, secret, PAXOS_KEY_LEN);
	paxos_blake2s(out, in, sizeof(in));
	memzero_explicit(in, sizeof(in));
}

static void derive_cipher_keys(struct paxos_key *key, const u8 secret[PAXOS_KEY_LEN])
{
	u8 bytes[PAXOS_KEY_LEN];
	int i;

	derive_key(key->cipher, "paxos cipher", secret);
	derive_key(bytes, "paxos nonce", secret);
	for (i = 0; i < 4; i++)
		key->nonce_outer[i / 2][i % 2] = read_be64(bytes + 8 * i);
	derive_key(bytes, "paxos inner", secret);
	memcpy(key->nonce_inner, bytes, sizeof(key->nonce_inner));
	memzero_explicit(bytes, sizeof(bytes));
}

/**
 * paxos_key_make - make a key from the bytes of a key file
 * @key: filled in
 * @secret: the bytes
 *
 * Context: any.
 */
void paxos_key_make(struct paxos_key *key, const u8 secret[PAXOS_KEY_LEN])
{
	int i;

	for (i = 0; i < 4; i++)
		key->half[i / 2][i % 2] = read_be64(secret + 8 * i);
	key->mark = paxos_siphash(key->half[0], secret, PAXOS_KEY_LEN) | 1;
	/* The id 0 is reserved for "auth none". The id is a hash, so it does not reveal the key. */
	key->id = (u16)(1 + paxos_siphash(key->half[1], NULL, 0) % U16_MAX);
	derive_cipher_keys(key, secret);
}

/* Derive the key of the universal hash. No other input of @key->half[1] has 16 bytes. */
void paxos_key_expand(const struct paxos_key *key, u8 out[PAXOS_UNIVERSAL_KEY])
{
	u8 in[2 * sizeof(u64)] = { };
	size_t i;

	for (i = 0; i < PAXOS_UNIVERSAL_KEY / sizeof(u64); i++) {
		write_be64(in + sizeof(u64), i);
		write_be64(out + i * sizeof(u64), paxos_siphash(key->half[1], in, sizeof(in)));
	}
}

/* Compare without a loop, because this runs for every datagram that is sent or received. */
static bool is_sender(const struct paxos_subkey *subkey, const u8 *buf)
{
	u64 word[PAXOS_WIRE_SENDER / sizeof(u64)];
	const u64 *known = subkey->sender;

	static_assert(ARRAY_SIZE(word) == 6, "as many words as are compared");
	memcpy(word, buf, sizeof(word));
	return !((word[0] ^ known[0]) | (word[1] ^ known[1]) | (word[2] ^ known[2]) |
		 (word[3] ^ known[3]) | (word[4] ^ known[4]) | (word[5] ^ known[5]));
}

static noinline void derive_subkey(const struct paxos_key *key, struct paxos_subkey *subkey,
				   const u8 *buf)
{
	u8 derived[sizeof(u64)];

	memcpy(subkey->sender, buf, PAXOS_WIRE_SENDER);
	subkey->mark = key->mark;
	subkey->key[0] = paxos_siphash(key->half[0], buf, PAXOS_WIRE_SENDER);
	subkey->key[1] = paxos_siphash(key->half[1], buf, PAXOS_WIRE_SENDER);
	write_be64(derived, subkey->key[0]);
	write_be64(subkey->body, paxos_siphash(key->half[0], derived, sizeof(derived)));
	write_be64(subkey->body + sizeof(u64),
		   paxos_siphash(key->half[1], derived, sizeof(derived)));
	subkey->used = true;
}

static const struct paxos_subkey *subkey_of(const struct paxos_key *key,
					    struct paxos_subkeys *subkeys, const u8 *buf)
{
	const u32 sender = buf[offsetof(struct paxos_wire_header, sender)];
	const u32 group = buf[offsetof(struct paxos_wire_header, group) + 3];
	struct paxos_subkey *subkey = &subkeys->subkey[(sender + 8 * group) % PAXOS_SUBKEYS];

	if (!subkey->used || subkey->mark != key->mark || !is_sender(subkey, buf))
		derive_subkey(key, subkey, buf);
	return subkey;
}

static u64 tag_of(const struct paxos_key *key, struct paxos_subkeys *subkeys, const u8 *buf,
		  size_t len)
{
	const struct paxos_subkey *subkey = subkey_of(key, subkeys, buf);
	const size_t head = sizeof(struct paxos_wire_header);
	__le64 rest[2];

	if (len <= PAXOS_TAG_SHORT)
		return paxos_siphash(subkey->key, buf + PAXOS_WIRE_SENDER,
				     len - PAXOS_WIRE_SENDER - PAXOS_WIRE_TAG);
	memcpy(rest, buf + PAXOS_WIRE_SENDER, head - PAXOS_WIRE_SENDER);
	return paxos_siphash_3u64(subkey->key, le64_to_cpu(rest[0]), le64_to_cpu(rest[1]),
				  swab64(paxos_digest_bytes(subkey->body, buf + head,
							    len - head - PAXOS_WIRE_TAG)));
}

/* The bytes after the last whole unit of the body go to SipHash-2-4 as they are. */
static noinline u64 universal_tag_of(const struct paxos_key *key,
				     const struct paxos_universal *universal,
				     struct paxos_subkeys *subkeys, const u8 *buf, size_t len)
{
	const size_t head = sizeof(struct paxos_wire_header), rest = head - PAXOS_WIRE_SENDER;
	const size_t body = len - PAXOS_WIRE_FRAME, left = body % PAXOS_UNIVERSAL_UNIT;
	u8 in[sizeof(struct paxos_wire_header) - PAXOS_WIRE_SENDER + PAXOS_UNIVERSAL_HASH +
	      PAXOS_UNIVERSAL_UNIT];

	memcpy(in, buf + PAXOS_WIRE_SENDER, rest);
	universal->hash(universal, buf + head, body - left, in + rest);
	memcpy(in + rest + PAXOS_UNIVERSAL_HASH, buf + head + body - left, left);
	return paxos_siphash(subkey_of(key, subkeys, buf)->key, in,
			     rest + PAXOS_UNIVERSAL_HASH + left);
}

static void write_key_id(u8 *buf, const struct paxos_key *key)
{
	const __be16 id = cpu_to_be16(key->id);

	memcpy(buf + offsetof(struct paxos_wire_header, key), &id, sizeof(id));
}

/**
 * paxos_tag_seal - write the key id and the tag of a message
 * @key: the key
 * @subkeys: a cache that no other CPU uses at the same time
 * @buf: the message, from paxos_wire_write()
 * @len: its length in bytes
 *
 * Context: any.
 */
__flatten
void paxos_tag_seal(const struct paxos_key *key, struct paxos_subkeys *subkeys, u8 *buf,
		    size_t len)
{
	write_key_id(buf, key);
	write_be64(buf + len - PAXOS_WIRE_TAG, tag_of(key, subkeys, buf, len));
}

/* Like paxos_tag_seal(), with the key that this node sends with and its universal hash. */
void paxos_tag_seal_universal(const struct paxos_keyring *ring, struct paxos_subkeys *subkeys,
			      u8 *buf, size_t len)
{
	const struct paxos_key *key = paxos_keyring_sends(ring);

	write_key_id(buf, key);
	buf[offsetof(struct paxos_wire_header, flags)] = PAXOS_WIRE_HEADER_UNIVERSAL;
	write_be64(buf + len - PAXOS_WIRE_TAG,
		   universal_tag_of(key, ring->universal[key - ring->key], subkeys, buf, len));
}

/*
 * The tags are compared as 64-bit numbers, so the time of the comparison does not reveal which
 * bytes differ.
 */
static bool tag_holds(const struct paxos_keyring *ring, int i, struct paxos_subkeys *subkeys,
		      const u8 *buf, size_t len)
{
	const u64 tag = read_be64(buf + len - PAXOS_WIRE_TAG);

	if (!(buf[offsetof(struct paxos_wire_header, flags)] & PAXOS_WIRE_HEADER_UNIVERSAL))
		return tag_of(&ring->key[i], subkeys, buf, len) == tag;
	return ring->universal[i] &&
	       universal_tag_of(&ring->key[i], ring->universal[i], subkeys, buf, len) == tag;
}

/**
 * paxos_keyring_init - set the first key of a group
 * @ring: the keys of the group
 * @key: the key, all zero for "auth none"
 */
void paxos_keyring_init(struct paxos_keyring *ring, const struct paxos_key *key)
{
	memset(ring, 0, sizeof(*ring));
	ring->key[0] = *key;
	ring->accepts = 1;
}

/**
 * paxos_keyring_check - was the tag of a message made with a key that the group accepts?
 * @ring: the keys of the group
 * @subkeys: a cache that no other CPU uses at the same time
 * @buf: the message, which paxos_wire_peek() has accepted
 * @len: its length in bytes
 *
 * Context: any, without the group's lock.
 * Return: PAXOS_REASON_OK; PAXOS_REASON_AUTH if the key id in the message matches none of the
 * accepted keys; PAXOS_REASON_TAG if the message was changed, or if its tag was not made with the
 * matching key.
 */
__flatten
enum paxos_reason paxos_keyring_check(const struct paxos_keyring *ring,
				      struct paxos_subkeys *subkeys, const u8 *buf, size_t len)
{
	enum paxos_reason reason = PAXOS_REASON_AUTH;
	/* Pairs with paxos_keyring_accept(). */
	const u8 accepts = smp_load_acquire(&ring->accepts);
	int i;

	for (i = 0; i < PAXOS_KEYS; i++) {
		if (!(accepts & 1 << i) || key_id(buf) != ring->key[i].id)
			continue;
		if (tag_holds(ring, i, subkeys, buf, len))
			return PAXOS_REASON_OK;
		/* Two keys may have the same id, so try both. */
		reason = PAXOS_REASON_TAG;
	}
	return reason;
}

/* A LIVENESS message lacks the usual header, and so has no constant bytes. Hash it in one step. */
static u64 liveness_tag(const struct paxos_key *key, const u8 *buf)
{
	return paxos_siphash(key->half[0], buf, offsetof(struct paxos_wire_liveness, tag));
}

/**
 * paxos_tag_seal_liveness - write the key id and the tag of a LIVENESS message
 * @key: the key
 * @buf: the message, from paxos_liveness_write()
 *
 * Context: any.
 */
void paxos_tag_seal_liveness(const struct paxos_key *key, u8 *buf)
{
	const __be16 id = cpu_to_be16(key->id);

	memcpy(buf + offsetof(struct paxos_wire_liveness, key), &id, sizeof(id));
	write_be64(buf + offsetof(struct paxos_wire_liveness, tag), liveness_tag(key, buf));
}

/**
 * paxos_tag_check_liveness - is the tag of a LIVENESS message correct?
 * @key: the key
 * @buf: the message, which paxos_liveness_is_message() has accepted
 *
 * Context: any.
 * Return: the same as paxos_keyring_check().
 */
enum paxos_reason paxos_tag_check_liveness(const struct paxos_key *key, const u8 *buf)
{
	if (key_id(buf) != key->id)
		return PAXOS_REASON_AUTH;
	if (liveness_tag(key, buf) != read_be64(buf + offsetof(struct paxos_wire_liveness, tag)))
		return PAXOS_REASON_TAG;
	return PAXOS_REASON_OK;
}
