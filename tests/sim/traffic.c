// SPDX-License-Identifier: GPL-2.0
/*
 * Traffic keys, with the knob "encrypt". Most starts of a node have the feature. As in the module,
 * a worker replaces one key after the other, and steps run between the derivation of a key and its
 * installation. XChaCha20-Poly1305 takes the place of AES-GCM, which needs the host's CPU.
 *
 * This file also checks P43 and P43a: different messages never share a key and a nonce, and a node
 * uses its key only within its lifetime, and only for members that have installed it.
 */
#include <stdlib.h>

#include "../../kmod/crypto/cipher.h"
#include "latency/latency.h"
#include "member/traffic.h"
#include "sim.h"

/**
 * struct sim_key - a traffic key at one node
 * @key: the part that the core knows
 * @sim: the run
 * @bytes: the key of the cipher
 * @installed: in the sender's copy: the members that have installed the key
 */
struct sim_key {
	struct paxos_traffic_key key;
	struct sim *sim;
	uint8_t bytes[PAXOS_KEY_LEN];
	uint64_t installed;
};

/* Under one key and nonce, the cipher's tag tells the messages apart. */
struct sim_nonce {
	uint8_t key[PAXOS_KEY_LEN];
	uint8_t nonce[PAXOS_GCM_NONCE];
	uint8_t tag[PAXOS_WIRE_AEAD_TAG];
	uint8_t sender;
};

#define NONCES_AT_ONCE	4096

static struct sim_key *own_key(const struct sim_node *node)
{
	return (struct sim_key *)node->core.keys.traffic[node->id - 1];
}

static void record_nonce(const struct sim_key *k, const uint8_t *buf, size_t len,
			 const uint8_t nonce[PAXOS_GCM_NONCE])
{
	struct sim *sim = k->sim;
	struct sim_nonce *use;

	if (sim->n_nonces % NONCES_AT_ONCE == 0)
		sim->nonces = reallocarray(sim->nonces, sim->n_nonces + NONCES_AT_ONCE,
					   sizeof(*use));
	if (!sim->nonces)
		abort();
	use = &sim->nonces[sim->n_nonces++];
	memcpy(use->key, k->bytes, sizeof(use->key));
	memcpy(use->nonce, nonce, sizeof(use->nonce));
	memcpy(use->tag, buf + len - PAXOS_WIRE_NONCE - sizeof(use->tag), sizeof(use->tag));
	use->sender = buf[offsetof(struct paxos_wire_header, sender)];
}

static void encrypt_message(const struct paxos_traffic_key *key, uint8_t *buf, size_t len,
			    const uint8_t nonce[PAXOS_GCM_NONCE])
{
	const struct sim_key *k = (const struct sim_key *)key;
	uint8_t padded[PAXOS_CIPHER_NONCE] = { };

	paxos_cipher_get()->encrypt(buf, len, memcpy(padded, nonce, PAXOS_GCM_NONCE), k->bytes);
	record_nonce(k, buf, len, nonce);
}

static const uint8_t *decrypt_message(const struct paxos_traffic_key *key, const uint8_t *buf,
				      size_t len, const uint8_t nonce[PAXOS_GCM_NONCE])
{
	uint8_t padded[PAXOS_CIPHER_NONCE] = { };

	return paxos_cipher_get()->decrypt(buf, len, memcpy(padded, nonce, PAXOS_GCM_NONCE),
					   ((const struct sim_key *)key)->bytes);
}

/* Get the feature if this start of the node has it, and otherwise 0. */
uint64_t traffic_start(struct sim *sim, struct sim_node *node)
{
	const uint64_t stream = BIT_ULL(63) | (uint64_t)node->id << 32 | node->starts;

	node->rekey = (struct sim_rekey){
		.rng = rng_stream(sim->order->seed, STREAM_WORKER, stream),
	};
	return rng_chance(&node->rekey.rng, 800) ? PAXOS_FEATURE_GCM : 0;
}

static void queue_worker(struct sim *sim, struct sim_node *node)
{
	struct rng *rng = &node->rekey.rng;
	const uint64_t longest = !sim->calm && rng_chance(rng, 100) ? 500000 : 5000;

	node->rekey.busy = true;
	queue_push(sim, (struct sim_event){
		.at = sim->now + rng_between(rng, 10, longest),
		.type = SIM_REKEY, .to = node->id, .starts = node->starts,
	});
}

/* Called after each step, with its result. The scenes of latency have no traffic keys. */
void traffic_step(struct sim *sim, struct sim_node *node, uint32_t bits)
{
	node->rekey.left -= sim->outbox.n_out;
	if (!(bits & PAXOS_STEP_KEYS) || is_timed(sim))
		return;
	if (node->rekey.busy)
		node->rekey.again = true;
	else
		queue_worker(sim, node);
}

/* Half of a node's own keys expire early, because no run sends enough messages for a whole one. */
static void install_key(struct sim *sim, struct sim_node *node)
{
	struct sim_rekey *r = &node->rekey;
	struct paxos_event ev = { .type = PAXOS_EVENT_TRAFFIC_KEY, .traffic = { r->key, r->node } };
	const struct sim_key *k = (const struct sim_key *)r->key;
	struct sim_key *senders = own_key(sim_node(sim, r->node));

	sim_note(sim, "node %u %s the traffic key of node %u", node->id, k ? "installs" : "removes",
		 r->node);
	if (k && senders && !memcmp(k->bytes, senders->bytes, PAXOS_KEY_LEN))
		senders->installed |= paxos_node_bit(node->id);
	r->key = NULL;
	node_step(sim, node, &ev);
	free(ev.traffic.key);
	if (!k || r->node != node->id || !node->up)
		return;
	r->left = BIT_ULL(24);
	if (rng_chance(&r->rng, 500)) {
		r->left = (int64_t)rng_between(&r->rng, 1, 500);
		node->core.traffic.left = (uint32_t)r->left;
	}
}

/* Returns false if the key of &sim_rekey.node stays, perhaps for lack of memory. */
static bool plan_key(struct sim *sim, struct sim_node *node)
{
	struct sim_rekey *r = &node->rekey;
	struct sim_key k = { .sim = sim }, *copy;

	if (!paxos_traffic_plan(&node->core, r->node, rng_next(&r->rng), &k.key, k.bytes))
		return false;
	if (!k.key.origin.salt)
		return true;
	if (!sim->calm && rng_chance(&r->rng, 50))
		return false;
	k.key.encrypt = encrypt_message;
	k.key.decrypt = decrypt_message;
	copy = malloc(sizeof(*copy));
	if (!copy)
		abort();
	*copy = k;
	r->key = &copy->key;
	return true;
}

void traffic_work(struct sim *sim, struct sim_node *node, uint32_t starts)
{
	struct sim_rekey *r = &node->rekey;

	if (!node->up || starts != node->starts)
		return;
	if (r->node)
		install_key(sim, node);
	else
		r->again = false;
	while (node->up && r->node++ < sim->n_nodes)
		if (plan_key(sim, node))
			return queue_worker(sim, node);
	r->node = 0;
	r->busy = false;
	if (r->again)
		queue_worker(sim, node);
}

/* Encrypt a message to the nodes @to with the sender's traffic key. Returns its length. */
size_t traffic_seal(struct sim *sim, const struct sim_node *from, uint64_t to, uint8_t *bytes,
		    size_t len)
{
	const struct sim_key *k = own_key(from);

	if (to & ~k->installed)
		sim_fail(sim, "traffic: node %u uses a key that node %u has not installed",
			 from->id, (unsigned int)__ffs64(to & ~k->installed) + 1);
	if (from->rekey.left < 0)
		sim_fail(sim, "traffic: node %u uses a key that has expired", from->id);
	return paxos_traffic_seal(&k->key, bytes, len);
}

void traffic_stop(struct sim_node *node)
{
	free(node->rekey.key);
	node->rekey.key = NULL;
	for (size_t i = 0; i < SIM_NODES; i++) {
		free(node->core.keys.traffic[i]);
		node->core.keys.traffic[i] = NULL;
	}
}

static int compare_nonces(const void *a, const void *b)
{
	return memcmp(a, b, offsetof(struct sim_nonce, tag));
}

/* Check the nonces of the whole run, and free them. */
void traffic_end(struct sim *sim)
{
	const struct sim_nonce *use = sim->nonces;

	if (!use)
		return;
	qsort(sim->nonces, sim->n_nonces, sizeof(*use), compare_nonces);
	for (; !sim->failed && use + 1 < sim->nonces + sim->n_nonces; use++)
		if (!compare_nonces(use, use + 1) && memcmp(use->tag, use[1].tag, sizeof(use->tag)))
			sim_fail(sim, "traffic: two messages of node %u share a key and a nonce",
				 use->sender);
	free(sim->nonces);
	sim->nonces = NULL;
}
