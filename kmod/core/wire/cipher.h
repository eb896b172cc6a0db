/* SPDX-License-Identifier: GPL-2.0 */
/* Encrypted messages. The caller of the core provides the cipher. P43 */
#ifndef _PAXOS_CORE_CIPHER_H
#define _PAXOS_CORE_CIPHER_H

#include "tag.h"

/* The nonce of the cipher: that of the message, and eight zeros. */
#define PAXOS_CIPHER_NONCE	24

/**
 * struct paxos_cipher - XChaCha20-Poly1305
 * @encrypt: encrypts the body of the message at @buf, and writes the cipher's tag behind it
 * @decrypt: returns a copy of the message with the body in the clear, or NULL if the tag is wrong.
 *	The copy lasts until the next call of either function on this CPU.
 *
 * For both, @len is the length of the whole encrypted message, and the header is associated data.
 */
struct paxos_cipher {
	void (*encrypt)(u8 *buf, size_t len, const u8 nonce[PAXOS_CIPHER_NONCE],
			const u8 key[PAXOS_KEY_LEN]);
	const u8 *(*decrypt)(const u8 *buf, size_t len, const u8 nonce[PAXOS_CIPHER_NONCE],
			     const u8 key[PAXOS_KEY_LEN]);
};

/* Get the length of the body of an encrypted message that has @len bytes. */
static inline size_t paxos_cipher_body(size_t len)
{
	return len - PAXOS_WIRE_FRAME - PAXOS_WIRE_OVERHEAD;
}

/* FEATURES stays in the clear, so that any release can read it. It has nothing of the log. */
static inline bool paxos_cipher_covers(u8 type)
{
	return type != PAXOS_WIRE_FEATURES;
}

/* Does this message, which paxos_wire_peek() has accepted, need paxos_cipher_open()? */
static inline bool paxos_cipher_is_used(const u8 *buf)
{
	return buf[offsetof(struct paxos_wire_header, flags)] & PAXOS_WIRE_HEADER_ENCRYPTED;
}

size_t paxos_cipher_seal(const struct paxos_cipher *cipher, const struct paxos_key *key, u64 random,
			 u8 *buf, size_t len);
enum paxos_reason paxos_cipher_open(const struct paxos_cipher *cipher,
				    const struct paxos_keyring *ring, const u8 **buf, size_t len);

#endif
