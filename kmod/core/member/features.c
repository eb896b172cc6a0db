// SPDX-License-Identifier: GPL-2.0
/*
 * P41: a node asks each member what its release can do, and asks again whenever the member may have
 * restarted, because the member may have gone back to an earlier release.
 *
 * A member that answers with a release before 0.8 is refused until it restarts. A member that has
 * not answered takes part, because a lost datagram must not cost a quorum.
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

/* Has the member reported 0.0 to 0.7, perhaps with a suffix? Any other text is a later release. */
bool paxos_features_is_outdated(const struct paxos_peer *peer)
{
	const char *version = peer->features.release.version;

	if (version[0] != '0' || version[1] != '.')
		return false;
	return version[2] >= '0' && version[2] <= '7' && (version[3] < '0' || version[3] > '9');
}

/*
 * Must this message be dropped for its sender's release? Only a HELLO that may be from a new start
 * passes, because the member may have been upgraded. So an outdated member counts as silent.
 */
bool paxos_features_refuses(struct paxos_core *core, const struct paxos_header *header,
			    const struct paxos_msg *msg)
{
	const struct paxos_peer *peer = paxos_core_peer(core, header->sender);

	if (!paxos_features_is_outdated(peer))
		return false;
	if (msg->type != PAXOS_WIRE_HELLO)
		return true;
	return paxos_peer_is_proved(peer, header) && !may_have_restarted(core, msg);
}

/* Called for each HELLO that is accepted. @same_boot: the previous one had the same boot. */
void paxos_features_hello(struct paxos_core *core, u8 from, const struct paxos_msg *msg,
			  bool same_boot, struct paxos_outbox *ob)
{
	struct paxos_features *f = &paxos_core_peer(core, from)->features;

	if (!same_boot || may_have_restarted(core, msg)) {
		*f = (struct paxos_features){ .nonce = ++core->features_nonce };
		paxos_core_peer(core, from)->admitted = true;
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
	peer->admitted = !paxos_features_is_outdated(peer);
	return PAXOS_REASON_OK;
}
