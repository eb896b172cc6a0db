// SPDX-License-Identifier: GPL-2.0
/* Bootstrap gives a new group its identity. */

#include "bootstrap.h"
#include "change.h"
#include "hold.h"
#include "replica/learner.h"
#include "transport/flow.h"

void paxos_bootstrap_set_state(struct paxos_core *core, u8 state, struct paxos_outbox *ob)
{
	if (state == PAXOS_STATE_VOTING)
		state = paxos_core_voter_state(core);
	if (core->state == state)
		return;
	core->state = state;
	paxos_core_await(core);
	core->hello_at = core->now;
	paxos_outbox_note(ob, PAXOS_NOTE_STATE);
}

/**
 * paxos_bootstrap_reset_peers - forget the progress of members that have another identity
 * @core: the group, which has just got its identity
 *
 * A member reports its decided prefix, its trim point and its leader. These reports are only
 * meaningful if the member has the same identity as this node.
 *
 * Context: any, under the group's lock.
 */
void paxos_bootstrap_reset_peers(struct paxos_core *core)
{
	u8 node;

	for (node = 1; node <= PAXOS_NODE_MAX; node++) {
		struct paxos_peer *peer = paxos_core_peer(core, node);

		if (memcmp(peer->identity, core->identity, PAXOS_ID_BYTES)) {
			peer->prefix = 0;
			peer->trim = 0;
			peer->follows = 0;
			peer->version = 0;
			memset(&peer->comparison, 0, sizeof(peer->comparison));
		} else {
			paxos_learner_prefix_seen(core, node, peer->prefix);
		}
	}
}

static void set_identity(struct paxos_core *core, const struct paxos_membership *m,
			 const struct paxos_descent *descent, const u8 identity[PAXOS_ID_BYTES],
			 u8 state, struct paxos_outbox *ob)
{
	core->first = *m;
	core->membership = *m;
	memcpy(core->identity, identity, PAXOS_ID_BYTES);
	if (descent && descent->jumps) {
		memcpy(core->descent.origin, descent->origin, PAXOS_ID_BYTES);
		memcpy(core->descent.jump, descent->jump, sizeof(descent->jump));
		/* Pairs with paxos_descent_number(). */
		smp_store_release(&core->descent.jumps, descent->jumps);
	} else {
		memcpy(core->descent.origin, identity, PAXOS_ID_BYTES);
	}
	core->log.window = m->options.window;
	paxos_pool_set_window(core->log.pool, m->options.window);
	core->log.window_bytes = m->options.window_bytes;
	core->init_at = core->now;
	paxos_change_forget_hellos(core);
	paxos_bootstrap_reset_peers(core);
	paxos_bootstrap_set_state(core, state, ob);
}

/**
 * paxos_bootstrap_restore - give this node the identity from its journal or from a snapshot
 * @core: the group, without an identity
 * @m: the first membership
 * @descent: the recoveries of the group
 * @live: true if all voters of the first membership have adopted the identity
 * @ob: the outbox
 */
void paxos_bootstrap_restore(struct paxos_core *core, const struct paxos_membership *m,
			     const struct paxos_descent *descent, bool live,
			     struct paxos_outbox *ob)
{
	u8 identity[PAXOS_ID_BYTES], state = PAXOS_STATE_NON_VOTING;

	paxos_membership_identity(m, core->config.group, descent, identity);
	if (paxos_membership_names(m, core->config.node, core->config.incarnation)) {
		core->config.role = PAXOS_ROLE_VOTER;
		state = live ? PAXOS_STATE_VOTING : PAXOS_STATE_ADOPTED;
	} else if (core->config.role == PAXOS_ROLE_LEARNER) {
		state = PAXOS_STATE_LEARNING;
	}
	set_identity(core, m, descent, identity, state, ob);
}

/* Does a voter's latest HELLO show that it has adopted this node's identity? */
static bool has_adopted(struct paxos_core *core, const struct paxos_voter *voter)
{
	const struct paxos_peer *peer = paxos_core_peer(core, voter->node);

	if (voter->node == core->config.node)
		return true;
	return peer->heard && !memcmp(peer->identity, core->identity, PAXOS_ID_BYTES) &&
	       !memcmp(peer->incarnation, voter->incarnation, PAXOS_ID_BYTES);
}

u64 paxos_bootstrap_not_adopted(struct paxos_core *core)
{
	const struct paxos_membership *m = &core->membership;
	u64 nodes = 0;
	int i;

	for (i = 0; i < m->options.quorum.voters; i++)
		if (!has_adopted(core, &m->voter[i]))
			nodes |= paxos_node_bit(m->voter[i].node);
	return nodes;
}

void paxos_bootstrap_send_init(struct paxos_core *core, u64 to, struct paxos_outbox *ob)
{
	struct paxos_out *out;

	/* P8a: no member would take it, and each would answer with a question. */
	if (core->config.probe)
		return;
	/*
	 * If this node has just recovered the group, wait until the recovery is durable. No member
	 * may join the new group while a crash of this node could still undo the recovery.
	 */
	if (core->hold && core->awaited > core->durable)
		return;
	out = paxos_outbox_message(ob, PAXOS_WIRE_INIT, to & ~paxos_core_self(core));
	if (!out)
		return;
	out->msg.init.options = core->first.options;
	out->msg.init.live = core->state != PAXOS_STATE_ADOPTED;
	memcpy(out->msg.init.voter, core->first.voter, sizeof(core->first.voter));
	out->msg.init.descent = core->descent;
}

/*
 * Send a HELLO that echoes the member's @nonce, if the member sent one. The caller sets @ask if the
 * member's message may be a replay. The HELLO then also carries a nonce of this node. The echo and
 * the new nonce share one datagram, so that each received HELLO causes at most one HELLO in return.
 */
void paxos_answer_hello(struct paxos_core *core, const struct paxos_header *header, u64 nonce,
			bool ask, struct paxos_outbox *ob)
{
	struct paxos_out *out;

	if (!nonce && !ask)
		return;
	out = paxos_core_send_hello(core, paxos_node_bit(header->sender), ask, ob);
	if (!out)
		return;
	if (ask)
		paxos_flow_asked(core, out->to);
	out->msg.hello.echo = nonce;
	out->msg.hello.seen = paxos_hold_seen(core, header);
}

static void refuse_voter(struct paxos_event *ev, int error, u8 node, const char *why)
{
	ev->node = node;
	paxos_refuse(ev, error, why);
}

/* Collect the voters of the first membership. All must be up and have the same options. */
static bool collect_voters(struct paxos_core *core, struct paxos_event *ev,
			   struct paxos_membership *m)
{
	u8 node, n = 0;

	for (node = 1; node <= PAXOS_NODE_MAX; node++) {
		const struct paxos_peer *peer = paxos_core_peer(core, node);
		const u8 *incarnation = peer->incarnation;

		if (!(m->options.voters & paxos_node_bit(node)))
			continue;
		if (node == core->config.node) {
			incarnation = core->config.incarnation;
		} else if (!paxos_core_hears(core, peer)) {
			refuse_voter(ev, -ENOTCONN, node, "a voter does not answer");
			return false;
		} else if (peer->differs) {
			refuse_voter(ev, -EINVAL, node, peer->differs);
			return false;
		}
		m->voter[n].node = node;
		memcpy(m->voter[n].incarnation, incarnation, PAXOS_ID_BYTES);
		n++;
	}
	return true;
}

/**
 * paxos_bootstrap_init - run group init
 * @core: the group
 * @ev: PAXOS_EVENT_INIT
 * @ob: the outbox
 *
 * The identity is computed from the voters and their incarnations. So a repeated init gives the
 * same identity, even if it runs at another voter. Init is complete when every voter has adopted
 * the identity. A note then tells the program.
 */
void paxos_bootstrap_init(struct paxos_core *core, struct paxos_event *ev,
			  struct paxos_outbox *ob)
{
	struct paxos_membership m = { .version = 0 };
	u8 identity[PAXOS_ID_BYTES];
	const char *why;
	int i;

	if (paxos_bootstrap_is_dead(core))
		return paxos_refuse(ev, -ENOTRECOVERABLE, paxos_bootstrap_why_not(core));
	if (core->state == PAXOS_STATE_VOTING)
		return;
	if (core->state == PAXOS_STATE_ADOPTED)
		return paxos_bootstrap_send_init(core, paxos_bootstrap_not_adopted(core), ob);
	if (paxos_core_has_identity(core))
		return paxos_refuse(ev, -EEXIST,
				    "the group exists already, and this node does not vote in it");
	if (core->config.role != PAXOS_ROLE_VOTER)
		return paxos_refuse(ev, -EINVAL, "this node is a learner: run init at a voter");
	paxos_core_options(core, &m.options);
	why = paxos_quorum_check(&m.options.quorum);
	if (why)
		return paxos_refuse(ev, -EINVAL, why);
	if (!collect_voters(core, ev, &m))
		return;
	paxos_membership_identity(&m, core->config.group, NULL, identity);
	for (i = 0; i < m.options.quorum.voters; i++) {
		const struct paxos_peer *peer = paxos_core_peer(core, m.voter[i].node);

		if (m.voter[i].node == core->config.node || paxos_id_is_zero(peer->identity) ||
		    !memcmp(peer->identity, identity, PAXOS_ID_BYTES))
			continue;
		return refuse_voter(ev, -EEXIST, m.voter[i].node,
				    "a voter has an old identity: delete and add the group there");
	}
	set_identity(core, &m, NULL, identity, PAXOS_STATE_ADOPTED, ob);
	if (!paxos_bootstrap_not_adopted(core))
		paxos_bootstrap_set_state(core, PAXOS_STATE_VOTING, ob);
	paxos_bootstrap_send_init(core, paxos_bootstrap_not_adopted(core), ob);
}

void paxos_bootstrap_vote_if_adopted(struct paxos_core *core, struct paxos_outbox *ob)
{
	if (core->state == PAXOS_STATE_ADOPTED && !paxos_bootstrap_not_adopted(core))
		paxos_bootstrap_set_state(core, PAXOS_STATE_VOTING, ob);
}

/*
 * If the member's group was recovered from this node's group, record the member as the successor.
 * If the member's group and this node's group were recovered separately from one older group, raise
 * the alarm.
 */
static void notice_successor(struct paxos_core *core, u8 from, const struct paxos_descent *other,
			     struct paxos_outbox *ob)
{
	const struct paxos_descent *own = &core->descent;
	const u8 common = min(own->jumps, other->jumps);

	if (!other->jumps || memcmp(other->origin, own->origin, PAXOS_ID_BYTES))
		return;
	if (own->jumps == other->jumps ||
	    memcmp(other->jump, own->jump, common * sizeof(*own->jump))) {
		if (!core->warned_rival)
			paxos_core_alarm(core, PAXOS_ALARM_RIVALS, from, 0, ob);
		core->warned_rival = true;
		return;
	}
	if (other->jumps < own->jumps)
		return;
	core->successor_next = max(core->successor_next, other->jump[other->jumps - 1].next);
	if (core->successor)
		return;
	core->successor = from;
	paxos_outbox_note(ob, PAXOS_NOTE_STATE);
}

/**
 * paxos_bootstrap_receive_init - receive INIT: adopt an identity
 * @core: the group
 * @from: the member that sent it
 * @msg: the message
 * @header: its header
 * @ob: the outbox
 *
 * P8: this node becomes a voter only if the membership in the INIT names this node's incarnation.
 * Even then, this node refuses the INIT if its configured options differ from those in the INIT.
 * If this node is not named in the membership, it waits until all voters have adopted the identity,
 * and then joins without a vote.
 *
 * Return: PAXOS_REASON_OK, or the reason why the INIT was refused.
 */
enum paxos_reason paxos_bootstrap_receive_init(struct paxos_core *core, u8 from,
					       const struct paxos_msg *msg,
					       const struct paxos_header *header,
					       struct paxos_outbox *ob)
{
	const struct paxos_descent *descent = &msg->init.descent;
	struct paxos_membership m = {
		.version = paxos_descent_version(descent),
		.options = msg->init.options,
	};
	const struct paxos_peer *peer = paxos_core_peer(core, from);
	struct paxos_options own;
	u8 identity[PAXOS_ID_BYTES];

	/* A replayed INIT must not bring back an old identity. */
	if (!paxos_peer_is_proved(peer, header)) {
		paxos_answer_hello(core, header, 0, true, ob);
		return PAXOS_REASON_INCARNATION;
	}
	memcpy(m.voter, msg->init.voter, sizeof(m.voter));
	paxos_membership_identity(&m, core->config.group, descent, identity);
	if (memcmp(identity, header->identity, PAXOS_ID_BYTES))
		return PAXOS_REASON_IDENTITY;
	/* Until all voters have adopted the identity, accept an INIT only from a voter. */
	if (!msg->init.live && !paxos_membership_names(&m, from, header->incarnation))
		return PAXOS_REASON_INCARNATION;
	if (paxos_core_has_identity(core)) {
		if (memcmp(core->identity, identity, PAXOS_ID_BYTES)) {
			notice_successor(core, from, descent, ob);
			return PAXOS_REASON_IDENTITY;
		}
		if (core->state == PAXOS_STATE_ADOPTED && msg->init.live)
			paxos_bootstrap_set_state(core, PAXOS_STATE_VOTING, ob);
		else
			paxos_core_send_hello(core, paxos_node_bit(from), false, ob);
		return PAXOS_REASON_OK;
	}
	if (paxos_membership_names(&m, core->config.node, core->config.incarnation)) {
		paxos_core_options(core, &own);
		if (core->config.role != PAXOS_ROLE_VOTER ||
		    !paxos_options_equal(&own, &m.options))
			return PAXOS_REASON_OPTIONS;
		set_identity(core, &m, descent, identity, msg->init.live ? PAXOS_STATE_VOTING :
			     PAXOS_STATE_ADOPTED, ob);
		paxos_bootstrap_vote_if_adopted(core, ob);
		return PAXOS_REASON_OK;
	}
	if (!msg->init.live)
		return PAXOS_REASON_INCARNATION;
	set_identity(core, &m, descent, identity, core->config.role == PAXOS_ROLE_LEARNER ?
		     PAXOS_STATE_LEARNING : PAXOS_STATE_NON_VOTING, ob);
	return PAXOS_REASON_OK;
}
