// SPDX-License-Identifier: GPL-2.0
/*
 * The crypto API works on a copy of the message in memory of this CPU. Scratch memory may be
 * virtual, which a scatterlist cannot describe, and a datagram may have any alignment.
 */

#include <linux/log2.h>
#include <linux/percpu.h>
#include <linux/scatterlist.h>
#include <linux/slab.h>

#include "core/wire/cipher.h"
#include "workspace.h"

#define HEADER		sizeof(struct paxos_wire_header)

/*
 * The crypto API allocates memory if the end of a page splits a stride of the driver. The alignment
 * of a power of two prevents that, except for jumbo datagrams with ARM's strides of several blocks.
 */
#define WORKSPACE_SIZE	roundup_pow_of_two(PAXOS_WIRE_LONG)

/**
 * struct workspace - the memory of one CPU; paxos_scratch_lock() protects it
 * @message: the message
 * @iv: its nonce; some drivers keep their counter behind it
 * @sg: describes @message
 * @request: the request; the driver's state takes the rest of WORKSPACE_SIZE
 */
struct workspace {
	u8 message[PAXOS_WIRE_LONG];
	u8 iv[16];
	struct scatterlist sg;
	struct aead_request request;
};

static DEFINE_PER_CPU(struct workspace *, workspaces);

/**
 * paxos_workspace_prepare - make the workspaces, unless they exist, and check that they fit an AEAD
 * @tfm: the AEAD; it must finish each request at once
 *
 * Context: process; the callers do not run at the same time.
 * Return: 0 or a negative errno.
 */
int paxos_workspace_prepare(struct crypto_aead *tfm)
{
	struct workspace *w;
	unsigned int cpu;

	if (sizeof(*w) + crypto_aead_reqsize(tfm) > WORKSPACE_SIZE)
		return -E2BIG;
	for_each_possible_cpu(cpu) {
		if (per_cpu(workspaces, cpu))
			continue;
		w = kzalloc_node(WORKSPACE_SIZE, GFP_KERNEL, cpu_to_node(cpu));
		if (!w)
			return -ENOMEM;
		/* Pairs with paxos_workspace_wipe(). */
		smp_store_release(per_cpu_ptr(&workspaces, cpu), w);
	}
	return 0;
}

/* Copy a message to this CPU's workspace, and prepare the request for @bytes after its header. */
static struct workspace *load_message(struct crypto_aead *tfm, const u8 *buf, size_t len,
				      size_t bytes, const u8 *iv)
{
	struct workspace *w = this_cpu_read(workspaces);

	memcpy(w->message, buf, len);
	memcpy(w->iv, iv, PAXOS_AEAD_IV);
	sg_init_one(&w->sg, w->message, len);
	aead_request_set_tfm(&w->request, tfm);
	aead_request_set_callback(&w->request, 0, NULL, NULL);
	aead_request_set_ad(&w->request, HEADER);
	aead_request_set_crypt(&w->request, &w->sg, &w->sg, bytes, w->iv);
	return w;
}

/* Like &paxos_cipher.encrypt. If @tfm is NULL or fails, the message becomes one that is dropped. */
void paxos_workspace_encrypt(struct crypto_aead *tfm, u8 *buf, size_t len, const u8 *iv)
{
	struct workspace *w = NULL;
	int err = -ENOKEY;

	if (PAXOS_HAS_AEAD && tfm) {
		w = load_message(tfm, buf, len, paxos_cipher_body(len), iv);
		err = crypto_aead_encrypt(&w->request);
	}
	WARN_ON_ONCE(err && err != -ENOMEM);
	/* The caller sends the buffer in any case, so the plaintext must not stay in it. */
	if (err)
		memset(buf + HEADER, 0, len - HEADER);
	else
		memcpy(buf + HEADER, w->message + HEADER, len - HEADER);
}

/* Like &paxos_cipher.decrypt. */
const u8 *paxos_workspace_decrypt(struct crypto_aead *tfm, const u8 *buf, size_t len, const u8 *iv)
{
	struct workspace *w;

	if (!PAXOS_HAS_AEAD || !tfm)
		return NULL;
	w = load_message(tfm, buf, len, paxos_cipher_body(len) + PAXOS_WIRE_AEAD_TAG, iv);
	return crypto_aead_decrypt(&w->request) ? NULL : w->message;
}

/* Clears the last message of @cpu. The context is that of paxos_scratch_wipe(). */
void paxos_workspace_wipe(unsigned int cpu)
{
	/* Pairs with paxos_workspace_prepare(). */
	struct workspace *w = smp_load_acquire(per_cpu_ptr(&workspaces, cpu));

	if (w)
		memset(w, 0, WORKSPACE_SIZE);
}

void paxos_workspace_uninit(void)
{
	unsigned int cpu;

	for_each_possible_cpu(cpu) {
		kfree_sensitive(per_cpu(workspaces, cpu));
		per_cpu(workspaces, cpu) = NULL;
	}
}
