// SPDX-License-Identifier: GPL-2.0
/*
 * P41: a node asks each member what its release can do, and asks again whenever the member may have
 * restarted, because the member may have gone back to an earlier release.
 */

#include "encryption.h"
#include "features.h"
#include "replica/supply.h"

static struct paxos_out *send_features(struct paxos_core *core, u8 to, u64 nonce,
				       struct paxos_outbox *ob)
{
	struct paxos_out *out = paxos_outbox_message(ob, PAXOS_WIRE_FEATURES, paxos_node_bit(to));

	if (out) {
		out->msg.features.nonce = nonce;
		out->msg.features.release = core->config.release;
		out->msg.features.release.features |=
			PAXOS_FEATURES_ALWAYS | paxos_encryption_features(core);
	}
	return out;
}

/*
 * A start from an old copy of the journal repeats a boot number. But after any start, a member asks
 * this node a question before it has heard this node.
 */
static bool may_have_restarted(const struct paxos_core *core, const struct paxos_msg *msg)
{
	return msg->hello.nonce && !(msg->hello.hears & paxos_core_self(core));
}

/* Called for each HELLO that is accepted. @same_boot: the previous one had the same boot. */
void paxos_features_hello(struct paxos_core *core, u8 from, const struct paxos_msg *msg,
			  bool same_boot, struct paxos_outbox *ob)
{
	struct paxos_features *f = &paxos_core_peer(core, from)->features;

	if (!same_boot || may_have_restarted(core, msg)) {
		*f = (struct paxos_features){ .nonce = ++core->features_nonce };
		paxos_core_peer(core, from)->path = (struct paxos_path){ .nonce = 0 };
		paxos_supply_forget(core, from);
		paxos_intake_drop_from(&core->intake[from - 1], 0, core->log.pool);
	}
	if (!f->nonce || core->now < f->ask_at || !send_features(core, from, f->nonce, ob))
		return;
	f->wait = f->wait ? min_t(u32, 2 * f->wait, PAXOS_FEATURES_MAX_MS) : PAXOS_HELLO_MS;
	f->ask_at = core->now + f->wait;
}

enum paxos_reason paxos_features_receive(struct paxos_core *core, const struct paxos_header *header,
					 const struct paxos_msg *msg, struct paxos_outbox *ob)
{
	struct paxos_peer *peer = paxos_core_peer(core, header->sender);
	struct paxos_out *out;

	/* A question may be a replay, so it changes nothing here. */
	if (!msg->features.answer) {
		out = send_features(core, header->sender, msg->features.nonce, ob);
		if (out)
			out->msg.features.answer = true;
		return PAXOS_REASON_OK;
	}
	if (!paxos_peer_is_proved(peer, header))
		return PAXOS_REASON_INCARNATION;
	if (msg->features.nonce != peer->features.nonce)
		return PAXOS_REASON_STALE;
	peer->features = (struct paxos_features){ .release = msg->features.release };
	return PAXOS_REASON_OK;
}
