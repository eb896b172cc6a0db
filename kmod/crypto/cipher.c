// SPDX-License-Identifier: GPL-2.0
/* XChaCha20-Poly1305 from the kernel's library, or else from the crypto API. */

#include <crypto/chacha20poly1305.h>
#include <linux/bottom_half.h>
#include <linux/fips.h>
#include <linux/mutex.h>

#include "aead.h"
#include "cipher.h"
#include "memory/scratch.h"

#define HEADER		sizeof(struct paxos_wire_header)
#define TRAILER		(PAXOS_WIRE_AEAD_TAG + PAXOS_WIRE_NONCE)

/*
 * depmod counts a weak reference as a dependency, so modprobe loads the library. Without the
 * library, insmod leaves the reference NULL. symbol_get() refuses these functions.
 */
typeof(xchacha20poly1305_encrypt) xchacha20poly1305_encrypt __weak;
typeof(xchacha20poly1305_decrypt) xchacha20poly1305_decrypt __weak;

/*
 * Use these only through READ_ONCE(). Code that names a weak symbol may need a global offset table
 * or a jump to address 0, and the loaders of modules support neither on all architectures.
 */
static typeof(xchacha20poly1305_encrypt) *library_encrypt __ro_after_init =
	xchacha20poly1305_encrypt;
static typeof(xchacha20poly1305_decrypt) *library_decrypt __ro_after_init =
	xchacha20poly1305_decrypt;

static DEFINE_MUTEX(cipher_mutex);
static const struct paxos_cipher *loaded;

static void encrypt_message(u8 *buf, size_t len, const u8 nonce[PAXOS_CIPHER_NONCE],
			    const u8 key[PAXOS_KEY_LEN])
{
	READ_ONCE(library_encrypt)(buf + HEADER, buf + HEADER, paxos_cipher_body(len), buf, HEADER,
				   nonce, key);
}

static const u8 *decrypt_message(const u8 *buf, size_t len, const u8 nonce[PAXOS_CIPHER_NONCE],
				 const u8 key[PAXOS_KEY_LEN])
{
	const size_t sealed = paxos_cipher_body(len) + PAXOS_WIRE_AEAD_TAG;
	u8 *clear = paxos_scratch()->clear;

	if (!READ_ONCE(library_decrypt)(clear + HEADER, buf + HEADER, sealed, buf, HEADER, nonce,
					key))
		return NULL;
	memcpy(clear, buf, HEADER);
	/* A held datagram is copied whole, and must not take along the bytes of another group. */
	memcpy(clear + len - TRAILER, buf + len - TRAILER, TRAILER);
	return clear;
}

static const struct paxos_cipher library = { encrypt_message, decrypt_message };

/* The tag is that of libsodium. Nodes depend on all kernels giving the same result. */
static bool gives_known_result(const struct paxos_cipher *cipher)
{
	static const u8 known[PAXOS_WIRE_AEAD_TAG] = {
		0xd4, 0xfc, 0x10, 0x97, 0x9e, 0xe0, 0x37, 0x23,
		0x1b, 0x47, 0xc2, 0xa9, 0xd8, 0xb7, 0x07, 0x4a,
	};
	u8 bytes[200];
	size_t i;

	for (i = 0; i < sizeof(bytes); i++)
		bytes[i] = i;
	local_bh_disable();
	paxos_scratch_lock();
	cipher->encrypt(bytes, sizeof(bytes), bytes + PAXOS_KEY_LEN, bytes);
	paxos_scratch_unlock();
	local_bh_enable();
	return !memcmp(bytes + sizeof(bytes) - TRAILER, known, sizeof(known));
}

static int choose_cipher(void)
{
	const bool bound = READ_ONCE(library_encrypt) && READ_ONCE(library_decrypt);
	const struct paxos_cipher *cipher = bound ? &library : paxos_aead_alloc();

	if (IS_ERR(cipher))
		return PTR_ERR(cipher);
	if (WARN_ON_ONCE(!gives_known_result(cipher)))
		return -ELIBBAD;
	/* Release, so that a CPU that sees the cipher also sees its memory. */
	smp_store_release(&loaded, cipher);
	return 0;
}

/**
 * paxos_cipher_get - get the cipher
 *
 * Context: any. The cipher's functions need bottom halves off, and paxos_scratch_lock().
 * Return: NULL until paxos_cipher_load() has succeeded.
 */
const struct paxos_cipher *paxos_cipher_get(void)
{
	/* Pairs with choose_cipher(). */
	return smp_load_acquire(&loaded);
}

/**
 * paxos_cipher_load - make the cipher ready, unless that is done
 *
 * Context: process.
 * Return: 0 or a negative errno; -EPERM in FIPS mode, -EOPNOTSUPP with neither the library nor the
 * crypto API, -ELIBBAD for wrong results.
 */
int paxos_cipher_load(void)
{
	int err;

	/* Unlike the crypto API, the library does not check this. */
	if (fips_enabled)
		return -EPERM;
	mutex_lock(&cipher_mutex);
	err = loaded ? 0 : choose_cipher();
	if (err)
		paxos_aead_free();
	mutex_unlock(&cipher_mutex);
	return err;
}

void paxos_cipher_uninit(void)
{
	paxos_aead_free();
	loaded = NULL;
}
