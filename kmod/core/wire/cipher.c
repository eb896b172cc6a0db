// SPDX-License-Identifier: GPL-2.0
/*
 * Encrypted messages. All members have the same key, and a cloned machine repeats its counters and
 * perhaps its random bytes. So the nonce is a keyed hash that also covers the header and the
 * plaintext: two messages share a nonce only if they are equal.
 *
 * XChaCha20-Poly1305 uses one key for the whole group. The nonce of AES-GCM is too short for that,
 * so each sender has a traffic key, see member/traffic.c. Documentation/spec/wire.rst has the
 * proof.
 */

#include "cipher.h"
#include "layout.h"
#include "types/digest.h"

/* As for a tag, SipHash-1-3 only reduces the message, with a key of its own and a secret result. */
static void make_nonce(const struct paxos_key *key, u64 random, const u8 *buf, size_t len,
		       u8 nonce[PAXOS_WIRE_NONCE])
{
	const u64 inner = paxos_digest_bytes(key->nonce_inner, buf, len - PAXOS_WIRE_TAG);
	__le64 rest[2];
	__be64 half;
	size_t i;

	memcpy(rest, buf + PAXOS_WIRE_SENDER, sizeof(rest));
	for (i = 0; i < ARRAY_SIZE(key->nonce_outer); i++) {
		half = cpu_to_be64(paxos_siphash_4u64(key->nonce_outer[i], swab64(random),
						      le64_to_cpu(rest[0]), le64_to_cpu(rest[1]),
						      swab64(inner)));
		memcpy(nonce + i * sizeof(half), &half, sizeof(half));
	}
}

/* Mark the header as that of an encrypted message. Returns the length that the plaintext keeps. */
static size_t mark_header(u8 *buf, size_t len, u16 key, u8 flags)
{
	struct header_at *p = (void *)buf;

	/* A probe must keep its length, so it loses some of its zeros. */
	if (p->w.type == PAXOS_WIRE_PATH && len > PAXOS_WIRE_MAX)
		len -= PAXOS_WIRE_OVERHEAD;
	p->w.key = cpu_to_be16(key);
	p->w.flags = flags;
	p->w.length = cpu_to_be16((u16)(len + PAXOS_WIRE_OVERHEAD));
	return len;
}

/**
 * paxos_cipher_seal - encrypt a message, in place of paxos_tag_seal()
 * @cipher: the cipher
 * @key: the key; not that of "auth none"
 * @random: a random number
 * @buf: the message, from paxos_wire_write(), with room for PAXOS_WIRE_OVERHEAD further bytes
 * @len: its length in bytes
 *
 * Context: that of @cipher.
 * Return: the new length.
 */
size_t paxos_cipher_seal(const struct paxos_cipher *cipher, const struct paxos_key *key, u64 random,
			 u8 *buf, size_t len)
{
	u8 nonce[PAXOS_CIPHER_NONCE] = { };

	len = mark_header(buf, len, key->id, PAXOS_WIRE_HEADER_ENCRYPTED);
	make_nonce(key, random, buf, len, nonce);
	len += PAXOS_WIRE_OVERHEAD;
	cipher->encrypt(buf, len, nonce, key->cipher);
	memcpy(buf + len - PAXOS_WIRE_NONCE, nonce, PAXOS_WIRE_NONCE);
	return len;
}

/**
 * paxos_traffic_derive - derive a traffic key
 * @key: has its &paxos_traffic_key.origin, and gets its other numbers
 * @bytes: set to the key of the cipher
 * @parent: the group's key
 * @group: id of the group
 * @sender: the node that encrypts with the key
 *
 * Context: any.
 */
void paxos_traffic_derive(struct paxos_traffic_key *key, u8 bytes[PAXOS_KEY_LEN],
			  const struct paxos_key *parent, u32 group, u8 sender)
{
	struct {
		char purpose[16];
		__be64 secret[4];
		u8 incarnation[PAXOS_ID_BYTES];
		__be32 group;
		__be32 sender;
		__be64 boot;
		__be64 salt;
	} in = {
		.purpose = "paxos gcm nonce",
		.group = cpu_to_be32(group),
		.sender = cpu_to_be32(sender),
		.boot = cpu_to_be64(key->origin.boot),
		.salt = cpu_to_be64(key->origin.salt),
	};
	int i;

	for (i = 0; i < 4; i++)
		in.secret[i] = cpu_to_be64(parent->half[i / 2][i % 2]);
	memcpy(in.incarnation, key->origin.incarnation, PAXOS_ID_BYTES);
	paxos_blake2s(bytes, &in, sizeof(in));
	memcpy(key->nonce_inner, bytes, sizeof(key->nonce_inner));
	paxos_digest_key(key->nonce_outer, bytes + sizeof(key->nonce_inner));
	memcpy(in.purpose, "paxos gcm key\0\0", sizeof(in.purpose));
	paxos_blake2s(bytes, &in, sizeof(in));
	memzero_explicit(&in, sizeof(in));
	key->id = parent->id;
}

/* With AES-GCM, these fields take the place of the nonce at the end of a message. */
struct gcm_trailer {
	__be64 salt;
	__be64 hash;
};

static_assert(sizeof(struct gcm_trailer) == PAXOS_WIRE_NONCE, "both ciphers need the same room");

/*
 * The nonce is the low half of the sequence number, which ends the header, and the hash of the
 * message.
 */
static void make_gcm_nonce(u8 nonce[PAXOS_GCM_NONCE], const u8 *buf, __be64 hash)
{
	const size_t counter = PAXOS_GCM_NONCE - sizeof(hash);

	memcpy(nonce, buf + sizeof(struct paxos_wire_header) - counter, counter);
	memcpy(nonce + counter, &hash, sizeof(hash));
}

/**
 * paxos_traffic_seal - encrypt a message with AES-GCM, in place of paxos_cipher_seal()
 * @key: the traffic key of this node
 * @buf: as for paxos_cipher_seal()
 * @len: likewise
 *
 * Context: that of the key's functions.
 * Return: the new length.
 */
size_t paxos_traffic_seal(const struct paxos_traffic_key *key, u8 *buf, size_t len)
{
	struct gcm_trailer trailer = { .salt = cpu_to_be64(key->origin.salt) };
	u8 nonce[PAXOS_GCM_NONCE] __uninitialized;
	__be64 inner;

	len = mark_header(buf, len, key->id, PAXOS_WIRE_HEADER_ENCRYPTED | PAXOS_WIRE_HEADER_GCM);
	inner = cpu_to_be64(paxos_digest_bytes(key->nonce_inner, buf, len - PAXOS_WIRE_TAG));
	trailer.hash = cpu_to_be64(paxos_siphash(key->nonce_outer, &inner, sizeof(inner)));
	make_gcm_nonce(nonce, buf, trailer.hash);
	len += PAXOS_WIRE_OVERHEAD;
	key->encrypt(key, buf, len, nonce);
	memcpy(buf + len - sizeof(trailer), &trailer, sizeof(trailer));
	return len;
}

/*
 * A traffic key ends with @parent, the group's key from which it was derived. A member may still
 * use one that this node has lost in a restart, and that is no forgery.
 */
static enum paxos_reason open_gcm(const struct paxos_keyring *ring, const struct paxos_key *parent,
				  const u8 **buf, size_t len)
{
	const u8 sender = ((const struct header_at *)*buf)->w.sender;
	/* Pairs with paxos_traffic_install(). */
	const struct paxos_traffic_key *key = smp_load_acquire(&ring->traffic[sender - 1]);
	u8 nonce[PAXOS_GCM_NONCE] __uninitialized;
	struct gcm_trailer trailer;
	const u8 *clear;

	memcpy(&trailer, *buf + len - sizeof(trailer), sizeof(trailer));
	if (!key || key->origin.salt != be64_to_cpu(trailer.salt) ||
	    key->origin.mark != parent->mark)
		return PAXOS_REASON_INCARNATION;
	make_gcm_nonce(nonce, *buf, trailer.hash);
	clear = key->decrypt(key, *buf, len, nonce);
	if (!clear)
		return PAXOS_REASON_TAG;
	*buf = clear;
	return PAXOS_REASON_OK;
}

/**
 * paxos_cipher_open - verify and decrypt a message, in place of paxos_keyring_check()
 * @cipher: the cipher, NULL = this node has none
 * @ring: the keys of the group
 * @buf: the message, which paxos_wire_peek() has accepted; on success it is set to the copy for
 *	paxos_wire_decode(), of the same length
 * @len: its length in bytes
 *
 * Context: that of @cipher, without the group's lock.
 * Return: as for paxos_keyring_check(); PAXOS_REASON_SHORT; PAXOS_REASON_NO_CIPHER; or
 * PAXOS_REASON_INCARNATION if this node lacks the sender's traffic key.
 */
enum paxos_reason paxos_cipher_open(const struct paxos_cipher *cipher,
				    const struct paxos_keyring *ring, const u8 **buf, size_t len)
{
	const u16 id = be16_to_cpu(((const struct header_at *)*buf)->w.key);
	/* Pairs with paxos_keyring_accept(). */
	const u8 accepts = smp_load_acquire(&ring->accepts);
	enum paxos_reason reason = PAXOS_REASON_AUTH;
	u8 nonce[PAXOS_CIPHER_NONCE] = { };
	const u8 *clear;
	int i;

	if (len < PAXOS_WIRE_FRAME + PAXOS_WIRE_OVERHEAD)
		return PAXOS_REASON_SHORT;
	memcpy(nonce, *buf + len - PAXOS_WIRE_NONCE, PAXOS_WIRE_NONCE);
	for (i = 0; id && i < PAXOS_KEYS; i++) {
		if (!(accepts & 1 << i) || id != ring->key[i].id)
			continue;
		/* Two accepted keys never have the same id, see paxos_rekey_begin(). */
		if (((const struct header_at *)*buf)->w.flags & PAXOS_WIRE_HEADER_GCM)
			return open_gcm(ring, &ring->key[i], buf, len);
		if (!cipher)
			return PAXOS_REASON_NO_CIPHER;
		clear = cipher->decrypt(*buf, len, nonce, ring->key[i].cipher);
		if (clear) {
			*buf = clear;
			return PAXOS_REASON_OK;
		}
		reason = PAXOS_REASON_TAG;
	}
	return reason;
}
