// SPDX-License-Identifier: GPL-2.0
/*
 * XChaCha20-Poly1305 from the kernel's two parts of it: HChaCha20, which every kernel has, makes
 * the key for the ChaCha20-Poly1305 of the crypto API. With xchacha20poly1305_encrypt() this module
 * could not load without the cipher, and symbol_get() refuses that function.
 */

#include <crypto/aead.h>
#include <crypto/paxos_hchacha.h>
#include <linux/log2.h>
#include <linux/mutex.h>
#include <linux/percpu.h>
#include <linux/scatterlist.h>
#include <linux/slab.h>

#include "cipher.h"

#define HEADER		sizeof(struct paxos_wire_header)
#define IV_SIZE		12

/* This module must load without further modules, and on a kernel that has no crypto API. */
#define HAS_AEAD	IS_BUILTIN(CONFIG_CRYPTO_AEAD2)

/*
 * The crypto API allocates memory if the end of a page splits a stride of the driver. The alignment
 * of a power of two prevents that, except for jumbo datagrams with ARM's strides of several blocks.
 */
#define WORK_SIZE	roundup_pow_of_two(PAXOS_WIRE_LONG)

/**
 * struct cipher_cpu - the cipher of one CPU; paxos_scratch_lock() protects it
 * @tfm: the algorithm, which gets a new key for each message
 * @request: its request
 * @work: the message; scratch memory may be virtual, which a scatterlist cannot describe
 * @sg: describes @work
 */
struct cipher_cpu {
	struct crypto_aead *tfm;
	struct aead_request *request;
	u8 *work;
	struct scatterlist sg;
};

static DEFINE_PER_CPU(struct cipher_cpu, cipher_cpus);
static DEFINE_MUTEX(cipher_mutex);
static const struct paxos_cipher *loaded;

/* Encrypts or decrypts a copy of the message in @c->work. Returns 0 or a negative errno. */
static int run_cipher(struct cipher_cpu *c, bool encrypts, const u8 *buf, size_t len,
		      const u8 *nonce, const u8 *key)
{
	const size_t body = paxos_cipher_body(len);
	u32 subkey[PAXOS_KEY_LEN / sizeof(u32)] __uninitialized;
	u8 iv[IV_SIZE] = { };
	int err;

	paxos_hchacha20(subkey, key, nonce);
	err = crypto_aead_setkey(c->tfm, (const u8 *)subkey, sizeof(subkey));
	memzero_explicit(subkey, sizeof(subkey));
	if (err)
		return err;
	memcpy(iv + IV_SIZE - 8, nonce + PAXOS_CIPHER_NONCE - 8, 8);
	memcpy(c->work, buf, len);
	aead_request_set_crypt(c->request, &c->sg, &c->sg,
			       encrypts ? body : body + PAXOS_WIRE_AEAD_TAG, iv);
	return encrypts ? crypto_aead_encrypt(c->request) : crypto_aead_decrypt(c->request);
}

static void encrypt_message(u8 *buf, size_t len, const u8 nonce[PAXOS_CIPHER_NONCE],
			    const u8 key[PAXOS_KEY_LEN])
{
	struct cipher_cpu *c = this_cpu_ptr(&cipher_cpus);
	const int err = run_cipher(c, true, buf, len, nonce, key);

	WARN_ON_ONCE(err && err != -ENOMEM);
	/* The caller sends the buffer in any case, so the plaintext must not stay in it. */
	if (err)
		memset(buf + HEADER, 0, len - HEADER);
	else
		memcpy(buf + HEADER, c->work + HEADER, len - HEADER);
}

static const u8 *decrypt_message(const u8 *buf, size_t len, const u8 nonce[PAXOS_CIPHER_NONCE],
				 const u8 key[PAXOS_KEY_LEN])
{
	struct cipher_cpu *c = this_cpu_ptr(&cipher_cpus);

	return run_cipher(c, false, buf, len, nonce, key) ? NULL : c->work;
}

static const struct paxos_cipher cipher = { encrypt_message, decrypt_message };

static int alloc_cpu(struct cipher_cpu *c, int node)
{
	/* The mask excludes drivers that sleep or finish later. */
	struct crypto_aead *tfm = crypto_alloc_aead("rfc7539(chacha20,poly1305)", 0,
						    CRYPTO_ALG_ASYNC);

	if (IS_ERR(tfm))
		return PTR_ERR(tfm);
	c->tfm = tfm;
	c->request = aead_request_alloc(tfm, GFP_KERNEL);
	c->work = kzalloc_node(WORK_SIZE, GFP_KERNEL, node);
	if (!c->request || !c->work)
		return -ENOMEM;
	sg_init_one(&c->sg, c->work, WORK_SIZE);
	aead_request_set_callback(c->request, 0, NULL, NULL);
	aead_request_set_ad(c->request, HEADER);
	return 0;
}

static void free_cpus(void)
{
	unsigned int cpu;

	for_each_possible_cpu(cpu) {
		struct cipher_cpu *c = per_cpu_ptr(&cipher_cpus, cpu);

		kfree_sensitive(c->work);
		aead_request_free(c->request);
		if (c->tfm)
			crypto_free_aead(c->tfm);
		*c = (struct cipher_cpu){ };
	}
}

/* The tag is that of libsodium. Nodes depend on all kernels giving the same result. */
static bool gives_known_result(struct cipher_cpu *c)
{
	static const u8 known[PAXOS_WIRE_AEAD_TAG] = {
		0xd4, 0xfc, 0x10, 0x97, 0x9e, 0xe0, 0x37, 0x23,
		0x1b, 0x47, 0xc2, 0xa9, 0xd8, 0xb7, 0x07, 0x4a,
	};
	u8 bytes[200];
	size_t i;

	for (i = 0; i < sizeof(bytes); i++)
		bytes[i] = i;
	return !run_cipher(c, true, bytes, sizeof(bytes), bytes + PAXOS_KEY_LEN, bytes) &&
	       !memcmp(c->work + HEADER + paxos_cipher_body(sizeof(bytes)), known, sizeof(known));
}

static int alloc_cpus(void)
{
	unsigned int cpu;
	int err;

	for_each_possible_cpu(cpu) {
		err = alloc_cpu(per_cpu_ptr(&cipher_cpus, cpu), cpu_to_node(cpu));
		if (err)
			return err;
	}
	cpu = cpumask_first(cpu_possible_mask);
	return WARN_ON_ONCE(!gives_known_result(per_cpu_ptr(&cipher_cpus, cpu))) ? -ELIBBAD : 0;
}

/**
 * paxos_cipher_get - get the cipher
 *
 * Context: any. The cipher's functions need bottom halves off, and paxos_scratch_lock().
 * Return: NULL until paxos_cipher_load() has succeeded.
 */
const struct paxos_cipher *paxos_cipher_get(void)
{
	/* Pairs with paxos_cipher_load(). */
	return smp_load_acquire(&loaded);
}

/**
 * paxos_cipher_load - load the kernel's modules for the cipher, unless that is done
 *
 * Context: process.
 * Return: 0 or a negative errno; -EOPNOTSUPP without the crypto API, -ELIBBAD for wrong results.
 */
int paxos_cipher_load(void)
{
	int err;

	if (!HAS_AEAD)
		return -EOPNOTSUPP;
	mutex_lock(&cipher_mutex);
	err = loaded ? 0 : alloc_cpus();
	if (err)
		free_cpus();
	else
		/* Release, so that a CPU that sees the cipher also sees its memory. */
		smp_store_release(&loaded, &cipher);
	mutex_unlock(&cipher_mutex);
	return err;
}

void paxos_cipher_uninit(void)
{
	if (HAS_AEAD)
		free_cpus();
	loaded = NULL;
}
