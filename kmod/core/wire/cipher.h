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

#define PAXOS_GCM_NONCE		12

/**
 * struct paxos_traffic_origin - the inputs of a traffic key, apart from the group and the sender
 * @salt: random number of the sender, 0 = there is no key
 * @mark: &paxos_key.mark of the group's key
 * @incarnation: incarnation of the sender
 * @boot: its boot
 */
struct paxos_traffic_origin {
	u64 salt;
	u64 mark;
	u8 incarnation[PAXOS_ID_BYTES];
	u32 boot;
};

/**
 * struct paxos_traffic_key - an AES-256-GCM key of one sender, for a limited number of messages
 * @origin: the inputs from which it was derived
 * @id: &paxos_key.id of the group's key
 * @nonce_inner: SipHash-1-3 key that reduces a message for its nonce
 * @nonce_outer: SipHash-2-4 key that makes the nonce from that
 * @encrypt: as in &struct paxos_cipher; runs on several CPUs at once
 * @decrypt: likewise
 *
 * paxos_traffic_derive() fills in the numbers. The caller of the core provides the functions, and
 * keeps the cipher's key with them.
 */
struct paxos_traffic_key {
	struct paxos_traffic_origin origin;
	u16 id;
	u8 nonce_inner[16];
	u64 nonce_outer[2];
	void (*encrypt)(const struct paxos_traffic_key *key, u8 *buf, size_t len,
			const u8 nonce[PAXOS_GCM_NONCE]);
	const u8 *(*decrypt)(const struct paxos_traffic_key *key, const u8 *buf, size_t len,
			     const u8 nonce[PAXOS_GCM_NONCE]);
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
void paxos_traffic_derive(struct paxos_traffic_key *key, u8 bytes[PAXOS_KEY_LEN],
			  const struct paxos_key *parent, u32 group, u8 sender);
size_t paxos_traffic_seal(const struct paxos_traffic_key *key, u8 *buf, size_t len);
enum paxos_reason paxos_cipher_open(const struct paxos_cipher *cipher,
				    const struct paxos_keyring *ring, const u8 **buf, size_t len);

#endif
