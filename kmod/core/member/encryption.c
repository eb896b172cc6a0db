// SPDX-License-Identifier: GPL-2.0
/*
 * P43: a node with the setting "encrypt" sends and takes only encrypted messages, whatever it knows
 * of its members. Its HELLOs report the setting.
 *
 * A node without the setting takes both forms, and encrypts while a member that is up has it. So
 * the hosts can change one by one, in both directions.
 */

#include "encryption.h"
#include "replica/rekey.h"

/* The outbox must be empty, because its messages would have been filled for the old form. */
static void update_form(struct paxos_core *core, struct paxos_outbox *ob)
{
	/* Everybody has the key of "auth none", with which a node may still send. */
	const bool follows = core->encrypting && paxos_keyring_sends(&core->keys)->id;
	const u8 overhead = core->config.encrypt || follows ? PAXOS_WIRE_OVERHEAD : 0;

	if (overhead == core->overhead || PAXOS_VIOLATED(ob->n_out))
		return;
	core->overhead = overhead;
	ob->overhead = overhead;
	/* The member has dropped this node's last HELLO. */
	if (overhead)
		core->hello_at = core->now;
}

/* Do only HELLOs in the clear come from this member? Then it cannot encrypt. */
static bool is_shut_out(const struct paxos_core *core, const struct paxos_peer *peer)
{
	return core->config.encrypt && peer->clear_at && !paxos_core_hears(core, peer) &&
	       core->now - peer->clear_at < PAXOS_SILENT_MS;
}

void paxos_encryption_survey(const struct paxos_core *core, struct paxos_encryption *e)
{
	u64 members;

	*e = (struct paxos_encryption){ .missing = 0 };
	for (members = core->members; members; members &= members - 1) {
		const struct paxos_peer *peer = &core->peer[__ffs64(members)];
		const bool shut_out = is_shut_out(core, peer);
		const u64 bit = members & -members;

		if (peer->leaves)
			continue;
		if (core->config.encrypt && (!peer->encrypts || shut_out))
			e->missing |= bit;
		if (shut_out || (peer->heard && peer->encrypts != core->config.encrypt))
			e->differs |= bit;
		if (!core->overhead && !(peer->features.release.features & PAXOS_FEATURE_ENCRYPT))
			e->unable |= bit;
	}
}

static void check_members(struct paxos_core *core, struct paxos_event *ev)
{
	struct paxos_encryption e;

	paxos_encryption_survey(core, &e);
	if (!e.unable)
		return;
	paxos_refuse(ev, -EPROTONOSUPPORT, "a member cannot encrypt, or has not answered");
	ev->node = (u8)(__ffs64(e.unable) + 1);
	/* Ask again, because a host may get the cipher without a restart. */
	for (; e.unable; e.unable &= e.unable - 1) {
		struct paxos_features *f = &core->peer[__ffs64(e.unable)].features;

		if (!f->nonce)
			f->nonce = ++core->features_nonce;
	}
}

/* Handle PAXOS_EVENT_ENCRYPT. The caller turns the setting on only if it has the cipher. */
void paxos_encryption_set(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob)
{
	if (ev->encrypt.on) {
		core->config.release.features |= PAXOS_FEATURE_ENCRYPT;
		if (!paxos_keyring_sends(&core->keys)->id)
			return paxos_refuse(ev, -ENOKEY,
					    "encrypt needs a key: first give each member one");
		if (!ev->encrypt.force)
			check_members(core, ev);
	}
	if (ev->error || ev->encrypt.check || core->config.encrypt == ev->encrypt.on)
		return;
	core->config.encrypt = ev->encrypt.on;
	update_form(core, ob);
	paxos_core_send_hello(core, core->members, false, ob);
}

/* A member may come back without the cipher, and could not tell so in an encrypted group. */
static void forget_silent(struct paxos_core *core)
{
	u64 nodes;

	for (nodes = core->encrypting; nodes; nodes &= nodes - 1)
		if (core->now - core->peer[__ffs64(nodes)].encrypting_at >= PAXOS_SILENT_MS)
			core->encrypting &= ~(nodes & -nodes);
}

/* Could a HELLO without a proof be from a new start of the member? */
static bool may_be_new(const struct paxos_core *core, const struct paxos_peer *peer,
		       const struct paxos_header *header)
{
	return !paxos_core_hears(core, peer) ||
	       (header->boot > peer->boot &&
		!memcmp(header->incarnation, peer->incarnation, PAXOS_ID_BYTES));
}

/*
 * Called for each HELLO, before it is answered. Unless @is_new, it may be a replay. But the member
 * can prove itself only by answering an encrypted question, so such a HELLO may begin encryption.
 * It never ends it.
 */
void paxos_encryption_hello(struct paxos_core *core, const struct paxos_header *header,
			    const struct paxos_msg *msg, bool is_new, struct paxos_outbox *ob)
{
	struct paxos_peer *peer = paxos_core_peer(core, header->sender);
	const bool encrypts = header->encrypted && msg->hello.encrypt;

	if (is_new)
		peer->encrypts = encrypts;
	if (encrypts && (is_new || may_be_new(core, peer, header))) {
		core->encrypting |= paxos_node_bit(header->sender);
		peer->encrypting_at = core->now;
	} else if (is_new) {
		core->encrypting &= ~paxos_node_bit(header->sender);
	}
	forget_silent(core);
	update_form(core, ob);
}

/* This node has the setting, and a member's message is in the clear. A HELLO will tell it. */
enum paxos_reason paxos_encryption_refuse(struct paxos_core *core, const struct paxos_header *h)
{
	if (h->type == PAXOS_WIRE_HELLO)
		paxos_core_peer(core, h->sender)->clear_at = max(core->now, 1ULL);
	core->hello_at = min(core->hello_at, core->now + PAXOS_HELLO_SOON_MS);
	/* The member may have only the new key, and drops this node's HELLOs until it uses that. */
	paxos_rekey_go_on(core);
	return PAXOS_REASON_CLEAR;
}
