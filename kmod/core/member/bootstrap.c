// SPDX-License-Identifier: GPL-2.0
/*
 * Bootstrap. The code in this file gives a new group its identity, and exchanges HELLOs with the
 * members.
 *
 * A HELLO that carries a nonce is a question. The answer is a HELLO that echoes the nonce. The echo
 * proves that the answer is new and not a replay.
 */

#include "bootstrap.h"
#include "change.h"
#include "hold.h"
#include "leader/quiesce.h"
#include "replica/learner.h"
#include "replica/plausible.h"
#include "replica/rekey.h"
#include "state/flow.h"
#include "state/submission.h"

static bool is_zero(const u8 id[PAXOS_ID_BYTES])
{
	static const u8 zero[PAXOS_ID_BYTES];

	return !memcmp(id, zero, PAXOS_ID_BYTES);
}

static void set_state(struct paxos_core *core, u8 state, struct paxos_outbox *ob)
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
	set_state(core, state, ob);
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

static u64 not_adopted(struct paxos_core *core)
{
	const struct paxos_membership *m = &core->membership;
	u64 nodes = 0;
	int i;

	for (i = 0; i < m->options.quorum.voters; i++)
		if (!has_adopted(core, &m->voter[i]))
			nodes |= paxos_node_bit(m->voter[i].node);
	return nodes;
}

/*
 * Get the voters that may still have their state. A voter is known to have lost its state if its
 * incarnation differs from the incarnation that the membership lists for it.
 */
static u64 voters_with_state(const struct paxos_core *core)
{
	const struct paxos_membership *m = &core->membership;
	u64 voters = 0;
	int i;

	for (i = 0; i < m->options.quorum.voters; i++) {
		const struct paxos_voter *voter = &m->voter[i];
		const struct paxos_peer *peer = &core->peer[voter->node - 1];
		const u8 *incarnation = voter->node == core->config.node ?
					core->config.incarnation : peer->incarnation;

		if ((voter->node != core->config.node && !peer->heard) ||
		    !memcmp(incarnation, voter->incarnation, PAXOS_ID_BYTES))
			voters |= paxos_node_bit(voter->node);
	}
	return voters;
}

/*
 * Does a member use a later membership? If so, the voters may have changed, and this node cannot
 * tell from its own membership whether too many voters have lost their state.
 */
static bool is_outdated(const struct paxos_core *core)
{
	u64 members;

	for (members = core->members; members; members &= members - 1)
		if (core->peer[__ffs64(members)].version > core->membership.version)
			return true;
	return false;
}

/**
 * paxos_bootstrap_is_dead - did too many voters lose their state?
 * @core: the group
 *
 * P8: a voter that lost its state votes again only after a change of the membership. A group is
 * dead if it has too few voters left to decide that change. As long as the group has a leader,
 * quorum 2 is enough, because the leader already has its promises.
 *
 * Context: any, under the group's lock; O(voters).
 * Return: true if the group is dead as far as this node knows. The result may be wrong if the
 * remaining voters are enough for quorum 2 but not for quorum 1. The group may then still have a
 * leader that this node does not know of.
 */
bool paxos_bootstrap_is_dead(const struct paxos_core *core)
{
	const struct paxos_quorum *quorum = &core->membership.options.quorum;
	u64 voters;

	if (!paxos_core_has_identity(core) || is_outdated(core))
		return false;
	voters = voters_with_state(core);
	if (!paxos_quorum_has(voters, quorum->phase_2))
		return true;
	return !paxos_quorum_has(voters, quorum->phase_1) && !core->leader.ballot &&
	       !paxos_submission_find_relay(core);
}

/**
 * paxos_bootstrap_has_quorum - is a quorum of the voters up and able to vote?
 * @core: the group
 *
 * Context: any, under the group's lock; O(voters).
 * Return: true if the group can decide.
 */
bool paxos_bootstrap_has_quorum(const struct paxos_core *core)
{
	const struct paxos_membership *m = &core->membership;
	u64 up = 0;
	int i;

	for (i = 0; i < m->options.quorum.voters; i++) {
		const struct paxos_voter *voter = &m->voter[i];
		const struct paxos_peer *peer = &core->peer[voter->node - 1];

		if (voter->node == core->config.node ? core->state == PAXOS_STATE_VOTING :
		    paxos_core_hears(core, peer) && !peer->silenced &&
		    !memcmp(peer->identity, core->identity, PAXOS_ID_BYTES) &&
		    !memcmp(peer->incarnation, voter->incarnation, PAXOS_ID_BYTES))
			up |= paxos_node_bit(voter->node);
	}
	/* Quorum 1 is only needed without a leader, because a leader already has its promises. */
	return paxos_quorum_has(up, m->options.quorum.phase_2) &&
	       (paxos_quorum_has(up, m->options.quorum.phase_1) || core->leader.ballot ||
		paxos_submission_find_relay(core));
}

/**
 * paxos_bootstrap_why_never - get the reason why no value of this node can be decided any more
 * @core: the group
 *
 * Unlike paxos_bootstrap_why_not(), this function ignores conditions that may be temporary. For
 * example, voters that do not answer may come back. The function also gives no reason if the
 * remaining voters are enough for quorum 2 but not for quorum 1. A leader needs only quorum 2, and
 * the group may still have a leader whose heartbeats do not reach this node.
 *
 * Context: any, under the group's lock; O(members).
 * Return: a constant text, or NULL if the group may go on.
 */
const char *paxos_bootstrap_why_never(const struct paxos_core *core)
{
	if (core->removed)
		return PAXOS_WHY_REMOVED;
	if (paxos_core_has_identity(core) && !is_outdated(core) &&
	    !paxos_quorum_has(voters_with_state(core), core->membership.options.quorum.phase_2))
		return PAXOS_WHY_DEAD;
	return NULL;
}

/**
 * paxos_bootstrap_why_not - get the reason why this node may not propose
 * @core: the group
 *
 * Return: a constant text, or NULL if this node may propose.
 */
const char *paxos_bootstrap_why_not(const struct paxos_core *core)
{
	if (paxos_core_is_silenced(core))
		return paxos_hold_why(core);
	if (core->successor && (core->hold || !paxos_bootstrap_has_quorum(core)))
		return PAXOS_WHY_SUCCESSOR;
	if (core->hold && paxos_hold_strangers(core))
		return "members have another identity: this journal may be from an earlier group";
	if (paxos_bootstrap_is_dead(core))
		return PAXOS_WHY_DEAD;
	if (core->removed)
		return PAXOS_WHY_REMOVED;
	switch (core->state) {
	case PAXOS_STATE_VOTING:
		return NULL;
	case PAXOS_STATE_CONFIGURED:
		return "the group has not started: add it on all nodes, then run group init on one";
	case PAXOS_STATE_ADOPTED:
		return "not every voter is known to have adopted the group's identity";
	case PAXOS_STATE_LEARNING:
		return "this node is a learner, so its values need a leader";
	default:
		if (core->hold)
			return paxos_hold_why(core);
		return "this node lost its state, so it only learns until it gets its vote back";
	}
}

static void send_init(struct paxos_core *core, u64 to, struct paxos_outbox *ob)
{
	struct paxos_out *out;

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

/**
 * paxos_bootstrap_ask_members - ask every member which leader it follows
 * @core: the group
 * @ob: the outbox
 *
 * During the next second, each answer causes a note for programs, even if the member reports
 * nothing new. An answer also shows that datagrams pass in both directions.
 */
void paxos_bootstrap_ask_members(struct paxos_core *core, struct paxos_outbox *ob)
{
	core->asked_at = core->now;
	paxos_core_send_hello(core, paxos_core_members(core), true, ob);
}

/*
 * Send a HELLO that echoes the member's @nonce, if the member sent one. The caller sets @ask if the
 * member's message may be a replay. The HELLO then also carries a nonce of this node. The echo and
 * the new nonce share one datagram, so that each received HELLO causes at most one HELLO in return.
 */
static void answer_hello(struct paxos_core *core, const struct paxos_header *header, u64 nonce,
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
		return send_init(core, not_adopted(core), ob);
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

		if (m.voter[i].node == core->config.node || is_zero(peer->identity) ||
		    !memcmp(peer->identity, identity, PAXOS_ID_BYTES))
			continue;
		return refuse_voter(ev, -EEXIST, m.voter[i].node,
				    "a voter has an old identity: delete and add the group there");
	}
	set_identity(core, &m, NULL, identity, PAXOS_STATE_ADOPTED, ob);
	if (!not_adopted(core))
		set_state(core, PAXOS_STATE_VOTING, ob);
	send_init(core, not_adopted(core), ob);
}

static void vote_if_all_adopted(struct paxos_core *core, struct paxos_outbox *ob)
{
	if (core->state == PAXOS_STATE_ADOPTED && !not_adopted(core))
		set_state(core, PAXOS_STATE_VOTING, ob);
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
		answer_hello(core, header, 0, true, ob);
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
			set_state(core, PAXOS_STATE_VOTING, ob);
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
		vote_if_all_adopted(core, ob);
		return PAXOS_REASON_OK;
	}
	if (!msg->init.live)
		return PAXOS_REASON_INCARNATION;
	set_identity(core, &m, descent, identity, core->config.role == PAXOS_ROLE_LEARNER ?
		     PAXOS_STATE_LEARNING : PAXOS_STATE_NON_VOTING, ob);
	return PAXOS_REASON_OK;
}

/*
 * P21: all nodes must have the same running hash at an instance. A difference means that the logs
 * have diverged, which cannot be repaired.
 */
static void compare_hash(struct paxos_core *core, u8 from, const struct paxos_msg *msg,
			 struct paxos_outbox *ob)
{
	const struct paxos_log *log = &core->log;
	u64 prefix = msg->hello.prefix;

	if (!prefix || prefix < log->trim || prefix > log->prefix)
		return;
	if (paxos_log_hash(log, prefix) != msg->hello.hash)
		paxos_core_alarm(core, PAXOS_ALARM_DIVERGENCE, from, prefix, ob);
}

/* Handle a HELLO from a member that has this node's identity. */
static void hello_same(struct paxos_core *core, u8 from, const struct paxos_msg *msg,
		       const struct paxos_header *header, struct paxos_outbox *ob)
{
	bool votes = paxos_membership_names(&core->membership, from, header->incarnation);

	paxos_claim_hello(core, from, msg->hello.highest, ob);
	paxos_learner_prefix_seen(core, from, msg->hello.prefix);
	core->highest_named = max(core->highest_named, msg->hello.prefix + msg->hello.above);
	compare_hash(core, from, msg, ob);
	if (core->state == PAXOS_STATE_ADOPTED) {
		/*
		 * A voter begins to vote only after all voters have adopted the identity. So if the
		 * member votes, this node may vote, too.
		 */
		if (votes && msg->hello.state == PAXOS_STATE_VOTING)
			set_state(core, PAXOS_STATE_VOTING, ob);
		else
			vote_if_all_adopted(core, ob);
	} else if (votes && msg->hello.state == PAXOS_STATE_ADOPTED) {
		send_init(core, paxos_node_bit(from), ob);
	}
}

/*
 * Handle a HELLO from a member that has no identity. Answer with INIT, except in these cases:
 *
 * - The group is dead. If the member adopted the dead group's identity, a new init would fail.
 * - The group has no quorum, and another node has recovered a new group from it. The member should
 *   join the new group.
 * - Not all voters have adopted the identity yet, and the member is not one of the voters.
 */
static void hello_none(struct paxos_core *core, u8 from, const struct paxos_header *header,
		       struct paxos_outbox *ob)
{
	if (paxos_bootstrap_is_dead(core) ||
	    (core->successor && !paxos_bootstrap_has_quorum(core)))
		return;
	if (core->state != PAXOS_STATE_ADOPTED ||
	    paxos_membership_names(&core->membership, from, header->incarnation))
		send_init(core, paxos_node_bit(from), ob);
}

/*
 * Called when a member's answer to a question shows that the member has a different incarnation. If
 * two incarnations keep taking turns, two hosts use the same node id. Delayed datagrams can also
 * make an old incarnation reappear, but only shortly after a restart. So raise the alarm only if
 * the turns go on for some time.
 */
static void incarnation_changed(struct paxos_core *core, u8 from,
				const u8 incarnation[PAXOS_ID_BYTES], struct paxos_outbox *ob)
{
	struct paxos_peer *peer = paxos_core_peer(core, from);
	const u64 since = core->now - peer->changed_at;

	if (memcmp(peer->before, incarnation, PAXOS_ID_BYTES) || since >= PAXOS_SILENT_MS)
		peer->twins = 0;
	else if (since >= PAXOS_HELLO_MS / 4 && peer->twins < PAXOS_TWINS &&
		 ++peer->twins == PAXOS_TWINS)
		paxos_core_alarm(core, PAXOS_ALARM_TWINS, from, 0, ob);
	memcpy(peer->before, peer->incarnation, PAXOS_ID_BYTES);
	memcpy(peer->incarnation, incarnation, PAXOS_ID_BYTES);
	peer->changed_at = core->now;
}

/*
 * Record what a member reports in its HELLO. @same is true if the member has this node's identity.
 */
static void record_hello(struct paxos_core *core, const struct paxos_msg *msg,
			 const struct paxos_header *header, bool same)
{
	struct paxos_peer *peer = paxos_core_peer(core, header->sender);
	struct paxos_options own;

	paxos_core_options(core, &own);
	peer->heard = true;
	peer->heard_at = core->now;
	peer->differs = paxos_options_difference(&own, &msg->hello.options);
	peer->state = msg->hello.state;
	peer->boot = header->boot;
	peer->prefix = same || !paxos_core_has_identity(core) ? msg->hello.prefix : 0;
	peer->lag = core->log.prefix - min(core->log.prefix, peer->prefix);
	peer->above = msg->hello.above;
	peer->trim = same || !paxos_core_has_identity(core) ? msg->hello.trim : 0;
	peer->follows = same ? msg->hello.follows : 0;
	peer->version = same || !paxos_core_has_identity(core) ? header->membership : 0;
	peer->hears = msg->hello.hears;
	peer->manual = msg->hello.manual;
	peer->journal = msg->hello.journal;
	peer->silenced = msg->hello.silenced;
	peer->saved = same ? msg->hello.saved : 0;
}

/**
 * paxos_bootstrap_receive_hello - receive HELLO
 * @core: the group
 * @from: the member that sent it
 * @msg: the message
 * @header: its header
 * @ob: the outbox
 *
 * The first HELLO of a member is accepted only if it answers a question of this node. If the
 * member's incarnation or boot changes, its next HELLO must be such an answer, too. A nonce never
 * counts twice, so a replayed HELLO is not an answer. If the group has a key, this node also never
 * accepts the same sequence number twice in the member's headers.
 *
 * Return: PAXOS_REASON_OK; IDENTITY if the member has another identity; INCARNATION if the
 * member still has to prove that its HELLO is new; REPLAY if the sequence number is not new.
 */
enum paxos_reason paxos_bootstrap_receive_hello(struct paxos_core *core, u8 from,
						const struct paxos_msg *msg,
						const struct paxos_header *header,
						struct paxos_outbox *ob)
{
	struct paxos_peer *peer = paxos_core_peer(core, from);
	bool same = !memcmp(header->identity, core->identity, PAXOS_ID_BYTES);
	bool asked = core->asked_at && core->now - core->asked_at < PAXOS_HELLO_MS;
	bool answers = msg->hello.echo > peer->proved && msg->hello.echo <= core->nonce;
	bool known = paxos_peer_is_proved(peer, header);
	bool news = !peer->heard || peer->state != msg->hello.state || (answers && asked) ||
		    peer->follows != (same ? msg->hello.follows : 0) ||
		    memcmp(peer->incarnation, header->incarnation, PAXOS_ID_BYTES);
	enum paxos_reason reason = PAXOS_REASON_OK;
	struct paxos_note *note;

	if (known && !paxos_peer_is_new(peer, header))
		return PAXOS_REASON_REPLAY;
	/*
	 * Record the member's keys even if this HELLO may be a replay. Suppose that the group is
	 * changing its key, and that the member restarts with only the new key. This node still
	 * tags its questions with the old key. So the member drops the questions, and cannot prove
	 * that its HELLO is new. This node switches to the new key only after it has recorded that
	 * the member has that key. If this node waited for the proof before it recorded the key, it
	 * would wait for ever.
	 */
	peer->greeted_at = max(core->now, 1ULL);
	peer->newest = msg->hello.key;
	peer->sends = header->key;
	paxos_rekey_go_on(core);
	/*
	 * Answer before any INIT is sent below, because the member accepts an INIT only from a node
	 * that has answered one of its questions.
	 */
	answer_hello(core, header, msg->hello.nonce, !answers && !known, ob);
	if (!answers && !known)
		return PAXOS_REASON_INCARNATION;
	if (!known) {
		memset(&peer->replay, 0, sizeof(peer->replay));
		paxos_peer_is_new(peer, header);
	}
	record_hello(core, msg, header, same);
	if (answers) {
		peer->answered_at = core->now;
		paxos_flow_answered(core, from, PAXOS_WIRE_HELLO, msg->hello.echo);
		/*
		 * If the member has just restarted, an answer from before the restart may still
		 * arrive. That old answer may echo a higher nonce than the present answer does, and
		 * would then count as new. So after the member's restart, accept only answers to
		 * questions that this node asks from now on.
		 */
		peer->proved = known ? msg->hello.echo : core->nonce;
	}
	/*
	 * If this node leads and the member does not follow this node, the member has missed the
	 * heartbeats. A quiesced leader must then send heartbeats again, because LIVENESS messages
	 * do not name the leader.
	 */
	if (same && msg->hello.follows != core->grant.ballot)
		paxos_quiesce_wake(core);
	if (memcmp(peer->incarnation, header->incarnation, PAXOS_ID_BYTES))
		incarnation_changed(core, from, header->incarnation, ob);
	memcpy(peer->identity, header->identity, PAXOS_ID_BYTES);
	paxos_hold_hello(core, header, msg, answers, ob);
	if (paxos_core_has_identity(core)) {
		if (core->successor == from && is_zero(header->identity))
			core->successor = 0;
		if (is_zero(header->identity))
			hello_none(core, from, header, ob);
		else if (same)
			hello_same(core, from, msg, header, ob);
		else
			reason = PAXOS_REASON_IDENTITY;
		/*
		 * If this group was recovered from an older group, the member may still be in the
		 * older group. The INIT tells the member about the recovery.
		 */
		if (reason == PAXOS_REASON_IDENTITY && core->descent.jumps)
			send_init(core, paxos_node_bit(from), ob);
	}
	if (news) {
		note = paxos_outbox_note(ob, PAXOS_NOTE_MEMBER);
		if (note)
			note->node = from;
		if (!core->warned_dead && paxos_bootstrap_is_dead(core)) {
			paxos_core_alarm(core, PAXOS_ALARM_DEAD, from, 0, ob);
			core->warned_dead = true;
		}
	}
	return reason;
}

static bool needs_answers(struct paxos_core *core)
{
	u64 members;

	if (!paxos_core_has_identity(core))
		return true;
	for (members = core->members; members; members &= members - 1) {
		const struct paxos_peer *peer = &core->peer[__ffs64(members)];

		if (!peer->heard || paxos_flow_is_doubtful(core, &peer->flow))
			return true;
	}
	return false;
}

/**
 * paxos_bootstrap_tick - send HELLO every second, and sooner after a change
 * @core: the group
 * @ob: the outbox
 */
void paxos_bootstrap_tick(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_out *out;

	if (!core->waits_at && core->awaited > core->durable)
		core->waits_at = core->now;
	paxos_hold_check(core, ob);
	if (core->now >= core->hello_at) {
		paxos_change_tick(core, ob);
		/*
		 * A restarted voter does not vote until its questions are answered. So it repeats
		 * its questions sooner than usual, in case a question was lost.
		 */
		core->hello_at = core->now + (core->hold == PAXOS_HOLD_STARTING ? PAXOS_INIT_MS :
										  PAXOS_HELLO_MS);
		out = paxos_core_send_hello(core, core->members, needs_answers(core), ob);
		if (out && out->msg.hello.nonce)
			paxos_flow_asked(core, out->to);
	}
	if (core->state == PAXOS_STATE_ADOPTED && core->now >= core->init_at) {
		core->init_at = core->now + PAXOS_INIT_MS;
		send_init(core, not_adopted(core), ob);
	}
}

/**
 * paxos_bootstrap_deadline - get the time of the next paxos_bootstrap_tick()
 * @core: the group
 *
 * Return: time in ms.
 */
u64 paxos_bootstrap_deadline(const struct paxos_core *core)
{
	if (core->state == PAXOS_STATE_ADOPTED)
		return min(core->hello_at, core->init_at);
	return core->hello_at;
}
