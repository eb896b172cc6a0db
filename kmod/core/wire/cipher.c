// SPDX-License-Identifier: GPL-2.0
/*
 * Encrypted messages. All members have the same key, and a cloned machine repeats its counters and
 * perhaps its random bytes. So the nonce is a keyed hash that also covers the header and the
 * plaintext: two messages share a nonce only if they are equal.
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
	struct header_at *p = (void *)buf;

	/* A probe must keep its length, so it loses some of its zeros. */
	if (p->w.type == PAXOS_WIRE_PATH && len > PAXOS_WIRE_MAX)
		len -= PAXOS_WIRE_OVERHEAD;
	p->w.key = cpu_to_be16(key->id);
	p->w.flags = PAXOS_WIRE_HEADER_ENCRYPTED;
	p->w.length = cpu_to_be16((u16)(len + PAXOS_WIRE_OVERHEAD));
	make_nonce(key, random, buf, len, nonce);
	len += PAXOS_WIRE_OVERHEAD;
	cipher->encrypt(buf, len, nonce, key->cipher);
	memcpy(buf + len - PAXOS_WIRE_NONCE, nonce, PAXOS_WIRE_NONCE);
	return len;
}

/**
 * paxos_cipher_open - verify and decrypt a message, in place of paxos_keyring_check()
 * @cipher: the cipher, NULL = this node has none
 * @ring: the keys of the group
 * @buf: the message; on success it is set to the copy for paxos_wire_decode(), of the same length
 * @len: its length in bytes
 *
 * Context: that of @cipher, without the group's lock.
 * Return: as for paxos_keyring_check(), or PAXOS_REASON_SHORT or PAXOS_REASON_NO_CIPHER.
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
