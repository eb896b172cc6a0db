// SPDX-License-Identifier: GPL-2.0
/*
 * XChaCha20-Poly1305 from the kernel's two parts of it: HChaCha20, which every kernel has, makes
 * the key for the ChaCha20-Poly1305 of the crypto API. This serves only if the module was loaded
 * without the kernel's library, because it is slower, and has to set a key in softirq.
 */

#include <crypto/aead.h>
#include <crypto/paxos_hchacha.h>
#include <linux/log2.h>
#include <linux/percpu.h>
#include <linux/scatterlist.h>
#include <linux/slab.h>

#include "aead.h"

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

void paxos_aead_free(void)
{
	unsigned int cpu;

	if (!HAS_AEAD)
		return;
	for_each_possible_cpu(cpu) {
		struct cipher_cpu *c = per_cpu_ptr(&cipher_cpus, cpu);

		kfree_sensitive(c->work);
		aead_request_free(c->request);
		if (c->tfm)
			crypto_free_aead(c->tfm);
		*c = (struct cipher_cpu){ };
	}
}

/* Returns the cipher or an error pointer. The caller runs paxos_aead_free() in both cases. */
const struct paxos_cipher *paxos_aead_alloc(void)
{
	unsigned int cpu;
	int err;

	if (!HAS_AEAD)
		return ERR_PTR(-EOPNOTSUPP);
	for_each_possible_cpu(cpu) {
		err = alloc_cpu(per_cpu_ptr(&cipher_cpus, cpu), cpu_to_node(cpu));
		if (err)
			return ERR_PTR(err);
	}
	return &cipher;
}

/* Clears the last messages of @cpu and their keys. The context is that of paxos_scratch_wipe(). */
void paxos_aead_wipe(unsigned int cpu)
{
	struct cipher_cpu *c = per_cpu_ptr(&cipher_cpus, cpu);

	if (!HAS_AEAD || !c->tfm)
		return;
	memset(c->work, 0, WORK_SIZE);
	memset(c->request->__ctx, 0, crypto_aead_reqsize(c->tfm));
	WARN_ON_ONCE(crypto_aead_setkey(c->tfm, c->work, PAXOS_KEY_LEN));
}
