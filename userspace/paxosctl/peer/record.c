// SPDX-License-Identifier: GPL-2.0
/*
 * The encrypted form of a transfer's messages. Two clones of a machine may draw the same nonce for
 * a connection, and so get the same key. So the cipher's nonce also depends on the plaintext.
 */
#include <endian.h>
#include <sodium.h>
#include <string.h>

#include "record.h"

#define NONCE	crypto_aead_xchacha20poly1305_ietf_NPUBBYTES
#define KEY	crypto_aead_xchacha20poly1305_ietf_KEYBYTES

static void record_key(uint8_t out[KEY], const char *purpose, const struct transfer_key *key)
{
	crypto_generichash(out, KEY, (const uint8_t *)purpose, strlen(purpose), key->bytes,
			   sizeof(key->bytes));
}

/* Encrypt @from into @to, which may be the same. @number is unique in the connection. */
void record_seal(const struct transfer_key *key, uint64_t number, struct record_head *head,
		 void *to, const void *from, size_t length)
{
	const uint64_t data = htobe64(number);
	uint8_t secret[KEY], nonce[NONCE] = { 0 };
	crypto_generichash_state state;

	record_key(secret, "nonce", key);
	crypto_generichash_init(&state, secret, KEY, sizeof(head->nonce));
	crypto_generichash_update(&state, (const void *)&data, sizeof(data));
	crypto_generichash_update(&state, from, length);
	crypto_generichash_final(&state, nonce, sizeof(head->nonce));
	memset(head->zero, 0, sizeof(head->zero));
	memcpy(head->nonce, nonce, sizeof(head->nonce));
	record_key(secret, "cipher", key);
	crypto_aead_xchacha20poly1305_ietf_encrypt_detached(to, head->tag, NULL, from, length,
							    (const void *)&data, sizeof(data), NULL,
							    nonce, secret);
	sodium_memzero(secret, KEY);
}

/* Decrypt @bytes in place. Returns false if they are not the message with this @number. */
bool record_open(const struct transfer_key *key, uint64_t number, const struct record_head *head,
		 void *bytes, size_t length)
{
	const uint64_t data = htobe64(number);
	uint8_t secret[KEY], nonce[NONCE] = { 0 };
	int rc;

	memcpy(nonce, head->nonce, sizeof(head->nonce));
	record_key(secret, "cipher", key);
	rc = crypto_aead_xchacha20poly1305_ietf_decrypt_detached(bytes, NULL, bytes, length,
								 head->tag, (const void *)&data,
								 sizeof(data), nonce, secret);
	sodium_memzero(secret, KEY);
	return !rc && sodium_is_zero(head->zero, sizeof(head->zero));
}
