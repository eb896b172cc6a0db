// SPDX-License-Identifier: GPL-2.0
/*
 * P43: a node with the setting "encrypt" sends and takes only encrypted messages, whatever it knows
 * of its members. Its HELLOs report the setting.
 *
 * A node without the setting takes both forms, and encrypts while a member that is up has it. So
 * the hosts can change one by one, in both directions.
 *
 * A node that has neither the setting nor opted out is undecided. It switches in three steps:
 *
 * - When all members are up and have announced that they are ready, it encrypts what it sends.
 *   Each host has its own list of learners, so each voter must also announce that all its members
 *   are ready. An announcement may be old, so the node asks again.
 * - When all have answered, the switch is due. The service stores the setting and sets it.
 * - If no program has done so after PAXOS_ENCRYPT_GRACE_MS, the node takes the setting itself.
 *
 * The switch is also due once any member has made it, even if members have failed since.
 */

#include "encryption.h"
#include "replica/rekey.h"

#define READY	(PAXOS_FEATURE_ENCRYPT | PAXOS_FEATURE_WILLING)

static bool is_ready(const struct paxos_release *release)
{
	return (release->features & READY) == READY;
}

/* A learner does not count, because it never hears from a voter that does not know it. */
static bool waits_for_others(const struct paxos_peer *peer)
{
	return peer->role == PAXOS_ROLE_VOTER &&
	       !(peer->features.release.features & PAXOS_FEATURE_ALL_READY);
}

static bool is_undecided(const struct paxos_core *core)
{
	return !core->config.encrypt && core->config.release.features & PAXOS_FEATURE_WILLING;
}

static bool may_switch(const struct paxos_core *core)
{
	return is_undecided(core) && paxos_keyring_sends(&core->keys)->id;
}

/* Ask at each member's first HELLO after @delay ms. Until it answers, its last answer counts. */
static void ask_again(struct paxos_core *core, u64 nodes, u32 delay)
{
	for (; nodes; nodes &= nodes - 1) {
		struct paxos_features *f = &core->peer[__ffs64(nodes)].features;

		if (f->nonce)
			continue;
		f->nonce = ++core->features_nonce;
		f->ask_at = core->now + delay;
	}
}

/**
 * struct votes - what the members have said about the automatic switch; bit node - 1 for each
 * @asked: they owe an answer
 * @awaited: they, or this node, are silent or not ready
 * @waiting: they have not announced that all their own members are ready
 * @switched: they have the setting, and a release that switches by itself
 */
struct votes {
	u64 asked;
	u64 awaited;
	u64 waiting;
	u64 switched;
};

static struct votes count_votes(const struct paxos_core *core)
{
	struct votes v = { .awaited = is_ready(&core->config.release) ? 0 : paxos_core_self(core) };
	u64 members;

	for (members = core->members; members; members &= members - 1) {
		const struct paxos_peer *peer = &core->peer[__ffs64(members)];
		const bool ready = is_ready(&peer->features.release) && peer->sends;
		const u64 bit = members & -members;

		if (peer->leaves)
			continue;
		if (peer->features.nonce)
			v.asked |= bit;
		if (!ready || !paxos_core_hears(core, peer))
			v.awaited |= bit;
		if (ready && peer->encrypts)
			v.switched |= bit;
		if (waits_for_others(peer))
			v.waiting |= bit;
	}
	return v;
}

/* Get the feature bits that depend on the members. */
u64 paxos_encryption_features(const struct paxos_core *core)
{
	return count_votes(core).awaited ? 0 : PAXOS_FEATURE_ALL_READY;
}

/* Until a node has an identity, the operator may still be adding its members. */
static bool is_agreed(const struct paxos_core *core, const struct votes *v)
{
	if (!may_switch(core) || !is_ready(&core->config.release))
		return false;
	return v->switched || (!v->awaited && !v->waiting && paxos_core_has_identity(core));
}

static bool is_due(const struct paxos_core *core, const struct votes *v)
{
	const bool confirmed = !core->members || (core->agreed_at && !v->asked);

	return is_agreed(core, v) && (v->switched || confirmed);
}

/* The outbox must be empty, because its messages would have been filled for the old form. */
static void update_form(struct paxos_core *core, struct paxos_outbox *ob)
{
	/* Everybody has the key of "auth none", with which a node may still send. */
	const bool has_key = paxos_keyring_sends(&core->keys)->id;
	const bool follows = has_key && (core->encrypting || core->agreed_at);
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

/* Will the one of the two nodes that lacks the setting take it by itself, as far as is known? */
static bool will_converge(const struct paxos_core *core, const struct paxos_peer *peer)
{
	const struct paxos_release *theirs = &peer->features.release;

	return is_ready(&core->config.release) && (is_ready(theirs) || !theirs->features);
}

void paxos_encryption_survey(const struct paxos_core *core, struct paxos_encryption *e)
{
	const struct votes v = count_votes(core);
	/* A member that is not ready keeps all voters waiting, so name only that member. */
	const u64 awaited = v.awaited ? : v.waiting;
	u64 members;

	*e = (struct paxos_encryption){
		.awaited = may_switch(core) && !is_agreed(core, &v) ? awaited : 0,
		.undecided = is_undecided(core),
		.due = is_due(core, &v),
	};
	for (members = core->members; members; members &= members - 1) {
		const struct paxos_peer *peer = &core->peer[__ffs64(members)];
		const bool differs = peer->heard && peer->encrypts != core->config.encrypt;
		const bool shut_out = is_shut_out(core, peer);
		const u64 bit = members & -members;

		if (peer->leaves)
			continue;
		if (core->config.encrypt && (!peer->encrypts || shut_out))
			e->missing |= bit;
		if (shut_out || (differs && !will_converge(core, peer)))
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
	ask_again(core, e.unable, 0);
}

static void advance_switch(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct votes v = count_votes(core);
	const bool was_due = core->encrypt_due;

	if (!is_agreed(core, &v)) {
		core->agreed_at = 0;
	} else if (!core->agreed_at) {
		core->agreed_at = max(core->now, 1ULL);
		ask_again(core, core->members, 0);
		v = count_votes(core);
	}
	core->encrypt_due = is_due(core, &v);
	if (!core->encrypt_due)
		return;
	if (core->now >= core->agreed_at + PAXOS_ENCRYPT_GRACE_MS) {
		core->config.encrypt = true;
		core->hello_at = core->now;
	}
	if (!was_due || core->config.encrypt)
		paxos_outbox_note(ob, PAXOS_NOTE_STATE);
}

/* Call this after a change of the setting or of a member's report, with an empty outbox. */
void paxos_encryption_update(struct paxos_core *core, struct paxos_outbox *ob)
{
	advance_switch(core, ob);
	update_form(core, ob);
}

/* Handle PAXOS_EVENT_ENCRYPT. The caller turns the setting on only if it has the cipher. */
void paxos_encryption_set(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob)
{
	const bool before = core->config.encrypt;

	if (ev->encrypt.on) {
		core->config.release.features |= PAXOS_FEATURE_ENCRYPT;
		if (!paxos_keyring_sends(&core->keys)->id)
			return paxos_refuse(ev, -ENOKEY,
					    "encrypt needs a key: first give each member one");
		if (!ev->encrypt.force)
			check_members(core, ev);
	}
	if (ev->error || ev->encrypt.check)
		return;
	if (ev->encrypt.on)
		core->config.release.features |= PAXOS_FEATURE_WILLING;
	else
		core->config.release.features &= ~(u64)PAXOS_FEATURE_WILLING;
	core->config.encrypt = ev->encrypt.on;
	paxos_encryption_update(core, ob);
	if (core->config.encrypt != before)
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

/* A member may get the cipher, opt out or opt in while it runs, and no HELLO tells that. */
static bool needs_new_report(const struct paxos_core *core, const struct paxos_peer *peer,
			     bool encrypts)
{
	const bool ready = is_ready(&peer->features.release);

	if (core->config.encrypt)
		return ready && !encrypts;
	return may_switch(core) && is_ready(&core->config.release) && !ready;
}

/* Is all that the switch lacks a voter's word for its own members? No HELLO tells that either. */
static bool awaits_only_voters(const struct paxos_core *core)
{
	return may_switch(core) && !count_votes(core).awaited;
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

	if (is_new && needs_new_report(core, peer, encrypts))
		ask_again(core, paxos_node_bit(header->sender),
			  peer->encrypts == encrypts ? PAXOS_HELLO_MS / 2 : 0);
	else if (is_new && waits_for_others(peer) && awaits_only_voters(core))
		ask_again(core, paxos_node_bit(header->sender), 0);
	if (is_new)
		peer->encrypts = encrypts;
	if (encrypts && (is_new || may_be_new(core, peer, header))) {
		core->encrypting |= paxos_node_bit(header->sender);
		peer->encrypting_at = core->now;
	} else if (is_new) {
		core->encrypting &= ~paxos_node_bit(header->sender);
	}
	forget_silent(core);
	paxos_encryption_update(core, ob);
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
