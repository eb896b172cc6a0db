// SPDX-License-Identifier: GPL-2.0
/*
 * This file changes the key of a running group. Each node goes through three stages:
 *
 * - As soon as the node has the new key, it accepts datagrams with either key. Its HELLOs report
 *   the id of the new key.
 * - When every member that is up has reported the new key, the node begins to send with it.
 * - When every member that is up sends with the new key, the node stops accepting the old key.
 *
 * So the members that are up can talk to each other throughout the change. A host that is down does
 * not delay the change.
 */

#include "rekey.h"

static u16 newest_id(const struct paxos_keyring *ring)
{
	return ring->key[ring->newest].id;
}

/**
 * paxos_rekey_lacks - might a member lack this node's newest key?
 * @core: the group
 * @node: the member
 *
 * Context: any, under the group's lock.
 * Return: false if the member's last HELLO reported the same newest key, true otherwise.
 */
bool paxos_rekey_lacks(const struct paxos_core *core, u8 node)
{
	const struct paxos_peer *peer = &core->peer[node - 1];

	return !peer->greeted_at || peer->newest != newest_id(&core->keys);
}

/*
 * Get the members that are up. A change of the key waits only for these members.
 * Waiting for a host that is down would keep the old key in use. The operator has to set the new
 * key on such a host before the host can rejoin.
 */
static u64 awaited_members(const struct paxos_core *core)
{
	u64 members, up = 0;

	for (members = core->members; members; members &= members - 1) {
		const u8 node = (u8)(__ffs64(members) + 1);
		const struct paxos_peer *peer = &core->peer[node - 1];

		if (peer->greeted_at && core->now - peer->greeted_at < PAXOS_SILENT_MS)
			up |= paxos_node_bit(node);
	}
	return up;
}

/* Get the first member that is up and does not send with the key of this id, 0 = none. */
static u8 first_without(const struct paxos_core *core, u16 id)
{
	u64 members;

	for (members = awaited_members(core); members; members &= members - 1)
		if (core->peer[__ffs64(members)].sends != id)
			return (u8)(__ffs64(members) + 1);
	return 0;
}

/**
 * paxos_rekey_is_over - does every member that is up have the newest key?
 * @core: the group
 *
 * Context: any, under the group's lock; O(members).
 * Return: false if a member that is up may still lack the newest key. The leader must then keep
 * sending heartbeats, because LIVENESS messages are tagged with the newest key, and that member
 * would drop them.
 */
bool paxos_rekey_is_over(const struct paxos_core *core)
{
	u64 members;

	for (members = awaited_members(core); members; members &= members - 1)
		if (paxos_rekey_lacks(core, (u8)(__ffs64(members) + 1)))
			return false;
	return true;
}

/**
 * paxos_rekey_prepare - make room for another key
 * @core: the group
 * @ev: PAXOS_EVENT_KEY without a key
 *
 * The new key will overwrite one of the two keys in the key ring, so this node stops accepting that
 * key now. Datagrams are checked without a lock. So the caller must wait for an RCU grace period
 * before it calls paxos_rekey_begin(), which writes the new key.
 *
 * Context: any, under the group's lock.
 */
void paxos_rekey_prepare(struct paxos_core *core, struct paxos_event *ev)
{
	struct paxos_keyring *ring = &core->keys;
	u64 members;
	u8 bit;

	paxos_rekey_go_on(core);
	bit = (u8)(1 << paxos_keyring_spare(ring));
	/* Refuse to replace a key that a member still sends with, unless the operator forces it. */
	for (members = awaited_members(core); ring->accepts & bit && !ev->key.force && members;
	     members &= members - 1) {
		const u8 node = (u8)(__ffs64(members) + 1);

		if (core->peer[node - 1].sends != ring->key[paxos_keyring_spare(ring)].id)
			continue;
		ev->error = -EBUSY;
		ev->why = "the last change is not over: a member sends with the other key";
		ev->node = node;
		return;
	}
	if (ring->newest != ring->sends) {
		ring->newest = ring->sends;
		/*
		 * This node has reported a key in its HELLOs, and now discards that key without
		 * having used it. Tell the members at once. Otherwise a member could conclude that
		 * all nodes have the key, and begin to send with it. This node would then drop all
		 * datagrams of that member.
		 */
		core->hello_at = core->now;
	}
	paxos_keyring_accept(ring, ring->accepts & ~bit);
}

/**
 * paxos_rekey_begin - accept another key, and send with it when all members have it
 * @core: the group
 * @ev: PAXOS_EVENT_KEY, after paxos_rekey_prepare()
 *
 * Context: any, under the group's lock.
 */
void paxos_rekey_begin(struct paxos_core *core, struct paxos_event *ev)
{
	struct paxos_keyring *ring = &core->keys;
	const struct paxos_key *old = &ring->key[ring->sends];
	const u8 place = paxos_keyring_spare(ring);

	/*
	 * Refuse a new key that differs from the present key but has the same id. HELLOs report
	 * only the id, so all members would seem to have the new key already.
	 */
	if (ev->key.key->id == old->id && ev->key.key->mark != old->mark) {
		ev->error = -EEXIST;
		ev->why = "members could not tell this key from the present one: make another key";
		return;
	}

	/*
	 * If this node already sends with the given key, do not store the key a second time. The
	 * copy would occupy the place that the next key needs.
	 */
	if (ev->key.key->mark == old->mark) {
		if (ev->key.force)
			paxos_keyring_accept(ring, 1 << ring->sends);
		core->hello_at = core->now;
		return;
	}

	ring->key[place] = *ev->key.key;
	ring->newest = place;
	paxos_keyring_accept(ring, ring->accepts | 1 << place);
	if (ev->key.force) {
		/* Lock out all nodes that only have the old key, even members. */
		paxos_keyring_accept(ring, 1 << place);
		paxos_keyring_send_with(ring, place);
	}
	core->hello_at = core->now;
	paxos_rekey_go_on(core);
}

/**
 * paxos_rekey_go_on - continue a change of the key after a HELLO or the removal of a member
 * @core: the group
 *
 * Context: any, under the group's lock; O(members).
 */
void paxos_rekey_go_on(struct paxos_core *core)
{
	struct paxos_keyring *ring = &core->keys;

	if (ring->sends != ring->newest && paxos_rekey_is_over(core)) {
		paxos_keyring_send_with(ring, ring->newest);
		core->hello_at = core->now;
	}
	if (ring->sends == ring->newest && ring->accepts != 1 << ring->newest &&
	    !first_without(core, newest_id(ring)))
		paxos_keyring_accept(ring, 1 << ring->newest);
}

/**
 * paxos_rekey_derive - derive the key for one transfer of a snapshot
 * @core: the group
 * @id: id of the group's key from which the new key is derived
 * @nonces: random bytes from the two programs that send and receive the snapshot
 * @key: set to the derived key; it does not reveal the group's key, so a program cannot use it to
 *	forge datagrams
 *
 * Context: any, under the group's lock.
 * Return: false if this node accepts no key with this id.
 */
bool paxos_rekey_derive(const struct paxos_core *core, u32 id, const u8 nonces[PAXOS_NONCES_LEN],
			u8 key[PAXOS_KEY_LEN])
{
	const struct paxos_keyring *ring = &core->keys;
	const u8 place = ring->key[ring->sends].id == id ? ring->sends : paxos_keyring_spare(ring);
	struct {
		char purpose[16];
		__be64 secret[4];
		u8 identity[PAXOS_ID_BYTES];
		u8 nonces[PAXOS_NONCES_LEN];
	} in = { .purpose = "paxos transfer" };
	int i;

	if (!(ring->accepts & 1 << place) || ring->key[place].id != id)
		return false;
	for (i = 0; i < 4; i++)
		in.secret[i] = cpu_to_be64(ring->key[place].half[i / 2][i % 2]);
	memcpy(in.identity, core->identity, PAXOS_ID_BYTES);
	memcpy(in.nonces, nonces, PAXOS_NONCES_LEN);
	paxos_blake2s(key, &in, sizeof(in));
	memzero_explicit(&in, sizeof(in));
	return true;
}
