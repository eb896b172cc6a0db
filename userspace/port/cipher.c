// SPDX-License-Identifier: GPL-2.0
/* The cipher for programs that run the core in userspace, from libsodium. */
#include <sodium.h>

#include "../../kmod/crypto/cipher.h"

#define HEADER	sizeof(struct paxos_wire_header)

static void encrypt_message(u8 *buf, size_t len, const u8 nonce[PAXOS_CIPHER_NONCE],
			    const u8 key[PAXOS_KEY_LEN])
{
	crypto_aead_xchacha20poly1305_ietf_encrypt(buf + HEADER, NULL, buf + HEADER,
						   paxos_cipher_body(len), buf, HEADER, NULL, nonce,
						   key);
}

static const u8 *decrypt_message(const u8 *buf, size_t len, const u8 nonce[PAXOS_CIPHER_NONCE],
				 const u8 key[PAXOS_KEY_LEN])
{
	const size_t sealed = paxos_cipher_body(len) + PAXOS_WIRE_AEAD_TAG;
	static u8 clear[PAXOS_WIRE_LONG];

	memcpy(clear, buf, len);
	return crypto_aead_xchacha20poly1305_ietf_decrypt(clear + HEADER, NULL, NULL, buf + HEADER,
							  sealed, buf, HEADER, nonce, key) ?
	       NULL : clear;
}

const struct paxos_cipher *paxos_cipher_get(void)
{
	static const struct paxos_cipher cipher = { encrypt_message, decrypt_message };

	return &cipher;
}

int paxos_cipher_load(void)
{
	return 0;
}
