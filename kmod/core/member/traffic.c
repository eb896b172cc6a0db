// SPDX-License-Identifier: GPL-2.0
/*
 * P43a: a node with AES in its CPU encrypts with a traffic key of its own. Setting a key may sleep,
 * so a receiver must have done that before the first message arrives:
 *
 * - The sender derives the key from the group's key and a random salt. Its HELLOs carry the salt.
 * - A member derives the same key, and installs it. Its HELLOs then name the salt in return.
 * - The sender uses the key for a message if all its receivers have named the salt.
 *
 * All other messages use XChaCha20-Poly1305, also while a key is being replaced. So one key for
 * each sender is enough, and a lost HELLO or a lack of memory costs only CPU time. Every periodic
 * HELLO repeats both salts.
 */

#include "traffic.h"

static const struct paxos_key *accepted_key(const struct paxos_keyring *ring, u16 id)
{
	int i;

	for (i = 0; id && i < PAXOS_KEYS; i++)
		if (ring->accepts & 1 << i && ring->key[i].id == id)
			return &ring->key[i];
	return NULL;
}

/* Get the group's key from which @node's traffic key must be derived, NULL = it needs none. */
static const struct paxos_key *parent_key(const struct paxos_core *core, u8 node)
{
	const struct paxos_peer *peer = &core->peer[node - 1];

	if (node != core->config.node)
		return peer->present && peer->offer.salt ?
		       accepted_key(&core->keys, peer->offer.key) : NULL;
	/* A member's features are unknown just after its restart, so a valid key stays. */
	if (!core->traffic.left && !paxos_features_members(core, PAXOS_FEATURE_GCM))
		return NULL;
	return core->overhead ? paxos_keyring_sends(&core->keys) : NULL;
}

static bool is_current(const struct paxos_core *core, u8 node)
{
	const struct paxos_traffic_key *key = core->keys.traffic[node - 1];
	const struct paxos_key *parent = parent_key(core, node);
	const struct paxos_peer *peer = &core->peer[node - 1];

	if (!key || !parent)
		return !key && !parent;
	if (key->origin.mark != parent->mark)
		return false;
	if (node == core->config.node)
		return core->traffic.left;
	return key->origin.salt == peer->offer.salt && key->origin.boot == peer->boot &&
	       !memcmp(key->origin.incarnation, peer->incarnation, PAXOS_ID_BYTES);
}

/* Get the salt of @node's key for a HELLO, 0 = this node has no current key of it. */
static u64 current_salt(const struct paxos_core *core, u8 node)
{
	const struct paxos_traffic_key *key = core->keys.traffic[node - 1];

	return key && is_current(core, node) ? key->origin.salt : 0;
}

/* Called before each periodic HELLO. This also repeats the attempts that have lacked memory. */
void paxos_traffic_tick(struct paxos_core *core)
{
	u8 node;

	if (!(core->config.release.features & PAXOS_FEATURE_GCM))
		return;
	for (node = 1; node <= PAXOS_NODE_MAX; node++)
		if (core->keys.traffic[node - 1] || node == core->config.node)
			core->traffic.due |= !is_current(core, node);
}

/* Give @node a copy of @hello, unless it is the only receiver. Returns NULL if there is no room. */
static struct paxos_out *single_out(struct paxos_out *hello, u8 node, struct paxos_outbox *ob)
{
	struct paxos_out *copy;

	if (hello->to == paxos_node_bit(node))
		return hello;
	/* The copies must not take the room of the tick's other messages. */
	ob->max_out = min_t(u16, ob->max_out + 1, PAXOS_OUTBOX_WIDE_MESSAGES);
	copy = paxos_outbox_message(ob, PAXOS_WIRE_HELLO, paxos_node_bit(node));
	if (copy) {
		copy->msg.hello = hello->msg.hello;
		hello->to &= ~copy->to;
	}
	return copy;
}

/* Has either node a key, or does the member still hold one of this node? */
static bool has_news_for(const struct paxos_core *core, u8 node)
{
	const struct paxos_offer *offer = &core->peer[node - 1].offer;

	return core->keys.traffic[core->config.node - 1] || offer->salt || offer->installed;
}

/*
 * Add the salts to a periodic HELLO, which may be NULL. An answer never has them, because the
 * member that asks may have gone back to a release that would drop it.
 */
void paxos_traffic_announce(struct paxos_core *core, struct paxos_out *hello,
			    struct paxos_outbox *ob)
{
	u64 nodes = hello ? hello->to & paxos_features_members(core, PAXOS_FEATURE_GCM) : 0;

	for (; nodes; nodes &= nodes - 1) {
		const u8 node = (u8)(__ffs64(nodes) + 1);
		struct paxos_out *out;

		out = has_news_for(core, node) ? single_out(hello, node, ob) : NULL;
		if (!out)
			continue;
		out->msg.hello.has_traffic = true;
		out->msg.hello.salt = current_salt(core, core->config.node);
		out->msg.hello.installed = current_salt(core, node);
	}
}

/* Take the salts from a HELLO that is no replay. Anyone can forge one with "auth none". */
void paxos_traffic_hello(struct paxos_core *core, const struct paxos_header *header,
			 const struct paxos_msg *msg)
{
	struct paxos_offer *offer = &paxos_core_peer(core, header->sender)->offer;
	const u64 own = current_salt(core, core->config.node);

	if (!(core->config.release.features & PAXOS_FEATURE_GCM) || !header->key ||
	    header->sequence < offer->sequence)
		return;
	*offer = (struct paxos_offer){
		.salt = msg->hello.salt,
		.installed = msg->hello.installed,
		.key = header->key,
		.sequence = header->sequence,
	};
	core->traffic.due |= !is_current(core, header->sender);
	if (own && msg->hello.installed == own)
		core->traffic.readers |= paxos_node_bit(header->sender);
	else
		core->traffic.readers &= ~paxos_node_bit(header->sender);
}

/*
 * A HELLO shows that its sender may have lost this node's key, so earlier HELLOs no longer count.
 * In the same boot, the sender may still use its own key.
 */
void paxos_traffic_forget(struct paxos_core *core, const struct paxos_header *header,
			  bool same_boot)
{
	struct paxos_offer *offer = &paxos_core_peer(core, header->sender)->offer;

	core->traffic.readers &= ~paxos_node_bit(header->sender);
	if (!same_boot)
		*offer = (struct paxos_offer){ .salt = 0 };
	if (header->key)
		offer->sequence = max(offer->sequence, header->sequence);
}

/* The salts of one boot differ even if the random numbers repeat, because they only rise. */
static u64 next_salt(const struct paxos_core *core, u64 random)
{
	const u64 last = core->traffic.salt;

	return (last ? last + 1 + (u32)random : random) ?: 1;
}

/**
 * paxos_traffic_plan - get the traffic key that is to replace that of a node
 * @core: the group
 * @node: any node id, also that of this node
 * @random: a random number
 * @key: gets the numbers of the new key; its salt is 0 if the node is to have no key
 * @bytes: gets the key of the cipher
 *
 * The caller sets up the cipher without the lock, and then runs PAXOS_EVENT_TRAFFIC_KEY. It passes
 * each result to the core only once, so that a key of this node never gets a second lifetime.
 *
 * Context: any, under the group's lock.
 * Return: false if nothing is to change.
 */
bool paxos_traffic_plan(const struct paxos_core *core, u8 node, u64 random,
			struct paxos_traffic_key *key, u8 bytes[PAXOS_KEY_LEN])
{
	const struct paxos_key *parent = parent_key(core, node);
	const struct paxos_peer *peer = &core->peer[node - 1];
	const bool is_own = node == core->config.node;

	if (is_current(core, node))
		return false;
	memset(key, 0, sizeof(*key));
	if (!parent)
		return true;
	key->origin.salt = is_own ? next_salt(core, random) : peer->offer.salt;
	key->origin.mark = parent->mark;
	key->origin.boot = is_own ? core->config.boot : peer->boot;
	memcpy(key->origin.incarnation, is_own ? core->config.incarnation : peer->incarnation,
	       PAXOS_ID_BYTES);
	paxos_traffic_derive(key, bytes, parent, core->config.group, node);
	return true;
}

/* Handle PAXOS_EVENT_TRAFFIC_KEY. A key that is outdated by now is neither announced nor used. */
void paxos_traffic_install(struct paxos_core *core, struct paxos_event *ev)
{
	struct paxos_traffic_key **place = &core->keys.traffic[ev->traffic.node - 1];
	struct paxos_traffic_key *key = ev->traffic.key;

	ev->traffic.key = *place;
	/* Release, so that paxos_cipher_open() sees the complete key. */
	smp_store_release(place, key);
	if (ev->traffic.node == core->config.node) {
		core->traffic.left = key ? PAXOS_TRAFFIC_MESSAGES : 0;
		core->traffic.readers = 0;
		core->traffic.salt = key ? key->origin.salt : core->traffic.salt;
	}
	core->hello_at = min(core->hello_at, core->now + PAXOS_HELLO_SOON_MS);
}

/*
 * Let the messages of a step use this node's key, if it lasts for all of them. Each message counts,
 * because it takes a sequence number whether or not it uses the key.
 */
void paxos_traffic_spend(struct paxos_core *core, struct paxos_outbox *ob)
{
	const struct paxos_traffic_key *key = core->keys.traffic[core->config.node - 1];
	struct paxos_traffic *traffic = &core->traffic;

	if (traffic->left <= ob->n_out ||
	    key->origin.mark != paxos_keyring_sends(&core->keys)->mark) {
		traffic->left = 0;
		traffic->due = true;
		return;
	}
	traffic->left -= ob->n_out;
	ob->readers = traffic->readers;
	ob->traffic_key = key;
}
