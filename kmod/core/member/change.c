// SPDX-License-Identifier: GPL-2.0
/*
 * Changes of the membership. A change is an entry of the log. A change decided at instance s takes
 * effect at instance s + alpha, where alpha is the size of the window. Until then the change is
 * pending.
 *
 * A node opens an instance when it begins to work on that instance. The node opens instance i only
 * if it has all instances up to i - alpha. Any change that affects i is among those instances, so
 * the node always knows which membership is in force at i. P23
 *
 * While a change at s is pending, a node opens no instance at or above s + alpha. When the node has
 * all instances below s + alpha, it switches to the new membership. So all open instances always
 * have the same membership. All ballots that were prepared before the switch become void. P12
 */
#include "change.h"
#include "leader/announce.h"
#include "leader/follow.h"
#include "leader/leader.h"
#include "leader/quiesce.h"
#include "replica/fragment.h"
#include "replica/plausible.h"
#include "replica/rekey.h"
#include "replica/supply.h"
#include "types/ballot.h"

/* Drop a removed node if it sends no HELLO for this long, even if it is unaware of its removal. */
#define LEAVE_MS	60000

/*
 * A member keeps a node that knows of its removal for PAXOS_SILENT_MS, and the node counts the
 * member as up for as long again. RETURN_MS is twice that sum.
 */
#define RETURN_MS	(4 * PAXOS_SILENT_MS)

static void read_seat(struct paxos_value *value, u32 i, struct paxos_wire_seat *seat)
{
	paxos_value_read(value, (u32)(sizeof(struct paxos_wire_change) + i * sizeof(*seat)),
			 (u8 *)seat, sizeof(*seat));
}

/* Decode a change. Returns false if the change is invalid. Every node ignores such a change. */
static bool read_change(const struct paxos_core *core, struct paxos_value *value,
			struct paxos_wire_change *w, struct paxos_membership *m)
{
	const struct paxos_options *now = &core->membership.options;
	struct paxos_options *o = &m->options;
	struct paxos_wire_seat seat;
	u64 nodes = 0;
	u32 i;

	if (value->length < sizeof(*w) || value->length > PAXOS_INLINE_MAX)
		return false;
	paxos_value_read(value, 0, (u8 *)w, sizeof(*w));
	paxos_wire_read_options(&w->options, o);
	if (value->length != sizeof(*w) + w->seats * sizeof(seat) || w->seats < o->quorum.voters ||
	    paxos_quorum_check(&o->quorum) || o->window != now->window ||
	    o->window_bytes != now->window_bytes || o->alpha != now->alpha)
		return false;
	memset(m->voter, 0, sizeof(m->voter));
	for (i = 0; i < w->seats; i++) {
		read_seat(value, i, &seat);
		if (!seat.node || seat.node > PAXOS_NODE_MAX || nodes & paxos_node_bit(seat.node))
			return false;
		nodes |= paxos_node_bit(seat.node);
		if (i >= o->quorum.voters)
			continue;
		m->voter[i].node = seat.node;
		memcpy(m->voter[i].incarnation, seat.incarnation, PAXOS_ID_BYTES);
		/* The voters come first. */
		if (i + 1 == o->quorum.voters && nodes != o->voters)
			return false;
	}
	return true;
}

/**
 * paxos_change_add_peer - make a node a configured member
 * @core: the group
 * @node: the node, which is not a member yet
 *
 * Context: any, under the group's lock.
 */
void paxos_change_add_peer(struct paxos_core *core, u8 node)
{
	struct paxos_peer *peer = paxos_core_peer(core, node);

	memset(peer, 0, sizeof(*peer));
	/*
	 * A member answers a HELLO by echoing the nonce in that HELLO. The new member never got
	 * this node's earlier HELLOs. So accept echoes only for the nonces that this node sends
	 * from now on.
	 */
	peer->proved = core->nonce;
	peer->present = true;
	peer->admitted = true;
	peer->role = core->membership.options.voters & paxos_node_bit(node) ? PAXOS_ROLE_VOTER :
									      PAXOS_ROLE_LEARNER;
	core->members |= paxos_node_bit(node);
}

/**
 * paxos_change_drop_peer - forget a member
 * @core: the group
 * @node: the member, which is not a voter
 *
 * Context: any, under the group's lock.
 */
void paxos_change_drop_peer(struct paxos_core *core, u8 node)
{
	paxos_supply_forget(core, node);
	memset(paxos_core_peer(core, node), 0, sizeof(struct paxos_peer));
	core->members &= ~paxos_node_bit(node);
	core->encrypting &= core->members;
	core->hello_at = core->now;
	paxos_rekey_go_on(core);
	paxos_quiesce_member_changed(core);
}

/*
 * Is a member up, and does it use the membership that was decided at @instance, or a later
 * membership? If so, the member is ahead of this node, and older changes may contain outdated
 * information about the member.
 */
static bool is_beyond(const struct paxos_core *core, const struct paxos_peer *peer, u64 instance)
{
	return paxos_core_hears(core, peer) && peer->version >= instance;
}

/* May a change set the address of a member? @skipped: this node has skipped earlier changes. */
static bool may_place(const struct paxos_core *core, const struct paxos_wire_seat *seat, u8 moved,
		      bool skipped, u64 instance)
{
	const struct paxos_peer *peer = &core->peer[seat->node - 1];

	/* A later change may replace an address that came from the log. */
	if (!peer->present || peer->logged)
		return true;
	/*
	 * If the change gives this member a new address, take that address, unless the member
	 * already uses the membership of a later change. If the member has got no further than the
	 * membership of this change, it may still be at its old address, because a member first
	 * switches to the new membership and then moves. So this node still needs the new address
	 * in that case.
	 */
	if (moved == seat->node)
		return !is_beyond(core, peer, instance + 1);
	/*
	 * This may be the only news of a silent member's move: one change records all nodes that
	 * have moved together, and a base has only the last change.
	 */
	if ((moved || skipped) && !paxos_core_hears(core, peer))
		return true;
	/*
	 * In the remaining case, the operator has set the address, and the change may be older than
	 * that setting. So keep the address if the member is ahead of this node. Also keep the
	 * address if the member is already a voter and has the incarnation that this seat names.
	 */
	return !is_beyond(core, peer, instance) &&
	       !paxos_membership_names(&core->membership, seat->node, seat->incarnation);
}

static bool is_same_place(const struct paxos_place *a, const struct paxos_place *b)
{
	return !memcmp(a, b, sizeof(*a));
}

/*
 * A node that was forced to move may have had no quorum at the time. Its move also ends if another
 * node's change has the new address, provided that the members take the address from that change.
 */
static void seat_self(struct paxos_core *core, const struct paxos_place *place, u8 moved,
		      bool learner, u64 instance)
{
	core->removed = false;
	core->seat = *place;
	core->seated_at = instance;
	if (core->moves_at != PAXOS_MOVES || !is_same_place(&core->next_place, place))
		return;
	if (moved == core->config.node) {
		core->config.place = *place;
		core->moves_at = instance;
	} else if ((moved || learner) && is_same_place(&core->config.place, place)) {
		core->moves_at = 0;
		core->peers_changed = true;
	}
}

/* Would the log give a new member another address for this node than the one that it has? */
bool paxos_change_is_misplaced(const struct paxos_core *core)
{
	return core->seated_at > core->first.version && core->seat.family && core->members &&
	       !core->removed && !is_same_place(&core->seat, &core->config.place);
}

/*
 * For each seat in the change, make the seat's node a member, and give the member the seat's
 * address. If a voter has no seat in the change, the voter leaves the group when the change takes
 * effect.
 */
static void seat_members(struct paxos_core *core, struct paxos_value *value,
			 const struct paxos_wire_change *w, bool skipped, u64 instance)
{
	struct paxos_wire_seat seat;
	bool changed = false;
	u32 i;

	core->leaving = core->membership.options.voters;
	for (i = 0; i < w->seats; i++) {
		struct paxos_place place = { .family = 0 };
		struct paxos_peer *peer;

		read_seat(value, i, &seat);
		core->leaving &= ~paxos_node_bit(seat.node);
		place.family = seat.family;
		place.port = seat.port;
		memcpy(place.addr, seat.addr, sizeof(place.addr));
		if (seat.node == core->config.node) {
			seat_self(core, &place, w->moved, i >= core->next.options.quorum.voters,
				  instance);
			continue;
		}
		peer = paxos_core_peer(core, seat.node);
		peer->leaves = 0;
		if (!may_place(core, &seat, w->moved, skipped, instance))
			continue;
		if (peer->present &&
		    (!place.family || !memcmp(&peer->place, &place, sizeof(place))))
			continue;
		if (!peer->present)
			paxos_change_add_peer(core, seat.node);
		peer->place = place;
		peer->logged = true;
		changed = true;
	}
	if (!changed)
		return;
	core->hello_at = core->now;
	core->peers_changed = true;
	paxos_quiesce_member_changed(core);
}

/*
 * Apply a decided change. Ignore the change if it is out of date. It is out of date if another
 * membership was decided after the change was proposed, or if the group was recovered in that time.
 *
 * If a change keeps the voters and the quorum sizes, and moves no node to a new address, then the
 * change only adds learners. It needs no new membership, so it takes effect at once.
 */
static void change_decided(struct paxos_core *core, u64 instance, struct paxos_value *value,
			   struct paxos_outbox *ob)
{
	const struct paxos_options *now = &core->membership.options;
	struct paxos_membership *next = &core->next;
	struct paxos_wire_change w;

	if (next->version || instance > PAXOS_LOG_NO_LIMIT - now->alpha ||
	    !read_change(core, value, &w, next) ||
	    be64_to_cpu(w.base) != core->membership.version || w.jumps != core->descent.jumps)
		return;
	if (paxos_ballot_is_valid(be64_to_cpu(w.highest)))
		paxos_claim_take(core, be64_to_cpu(w.highest));
	seat_members(core, value, &w, false, instance);
	if (!w.moved && paxos_options_equal(&next->options, now) &&
	    !memcmp(next->voter, core->membership.voter, sizeof(next->voter)))
		return;
	next->version = instance;
	core->log.limit = instance + now->alpha - 1;
	paxos_outbox_note(ob, PAXOS_NOTE_STATE);
}

/**
 * paxos_change_next - move the decided prefix over the next change of the membership
 * @core: the group
 * @ob: the outbox
 *
 * P34: all nodes must apply the same change, so check first that the bytes of the change were not
 * damaged in memory.
 *
 * Context: any, under the group's lock; O(instances by which the prefix rises).
 * Return: number of instances by which the decided prefix rose; 0 if the next instance holds no
 * decided change, or if that change is damaged.
 */
u64 paxos_change_next(struct paxos_core *core, struct paxos_outbox *ob)
{
	const u64 instance = core->log.prefix + 1;
	struct paxos_slot *slot = paxos_log_find(&core->log, instance);

	if (!slot || !slot->chosen || slot->chosen->kind != PAXOS_KIND_MEMBERSHIP)
		return 0;
	if (!paxos_fragment_check_change(core, instance, slot->chosen, ob))
		return 0;
	change_decided(core, instance, slot->chosen, ob);
	return paxos_log_advance(&core->log, core->descent.origin, instance);
}

static struct paxos_value *find_kept(const struct paxos_core *core, u64 instance)
{
	int i;

	for (i = 0; i < PAXOS_BASE_CHANGES; i++)
		if (core->kept[i].instance == instance)
			return core->kept[i].value;
	return NULL;
}

/**
 * paxos_change_kept - get a change that is in force or pending at the trim point
 * @core: the group
 * @entry: the instance of the change and the id of its value
 *
 * The log has no slot for such a change any more, but other members may need the bytes of the
 * change.
 *
 * Context: any, under the group's lock.
 * Return: the value, which belongs to the group; NULL if the entry names no such change.
 */
struct paxos_value *paxos_change_kept(const struct paxos_core *core,
				      const struct paxos_entry *entry)
{
	struct paxos_value *value = find_kept(core, entry->instance);

	return value && paxos_vid_equal(&value->id, &entry->id) ? value : NULL;
}

/**
 * paxos_change_repair - write the bytes of a damaged change again
 * @core: the group
 * @value: the change
 * @entry: the same value, with all of its bytes
 *
 * Context: any, under the group's lock.
 * Return: true if the change was damaged and is intact now.
 */
bool paxos_change_repair(struct paxos_core *core, struct paxos_value *value,
			 const struct paxos_entry *entry)
{
	if (value->kind != PAXOS_KIND_MEMBERSHIP || entry->length != value->length ||
	    paxos_value_is_intact(value, core->descent.origin))
		return false;
	paxos_value_write(value, 0, entry->bytes, entry->length);
	return paxos_value_is_intact(value, core->descent.origin);
}

/**
 * paxos_change_forget_hellos - forget voters' HELLOs that contradict the new membership
 * @core: the group, whose membership has just changed
 *
 * A voter's last HELLO and the new membership may name different incarnations for that voter. The
 * difference does not show that the voter has lost its state. The voter may have sent the HELLO
 * before the restart that gave the voter its present incarnation.
 *
 * Context: any, under the group's lock.
 */
void paxos_change_forget_hellos(struct paxos_core *core)
{
	const struct paxos_membership *m = &core->membership;
	int i;

	for (i = 0; i < m->options.quorum.voters; i++) {
		struct paxos_peer *peer = paxos_core_peer(core, m->voter[i].node);

		if (!memcmp(peer->incarnation, m->voter[i].incarnation, PAXOS_ID_BYTES))
			continue;
		peer->heard = false;
		/*
		 * A HELLO that is still in flight may be from before the restart, too. So a HELLO
		 * counts as an answer only if it echoes a nonce that this node sends from now on.
		 */
		peer->proved = core->nonce;
	}
}

/*
 * Give the members their roles, and count how often voters lose their state. A removed voter
 * remains a member until it knows of its removal.
 */
static void assign_roles(struct paxos_core *core, const struct paxos_membership *before)
{
	const struct paxos_membership *m = &core->membership;
	u8 node;

	for (node = 1; node <= PAXOS_NODE_MAX; node++) {
		struct paxos_peer *peer = paxos_core_peer(core, node);
		const int old = paxos_membership_index(before, node);
		const int new = paxos_membership_index(m, node);

		if (!peer->present)
			continue;
		/*
		 * If this node lags behind, the operator of this node may already have re-added a
		 * removed voter as a learner. Such a member must stay. So mark a member as leaving
		 * only if it is still configured as a voter here.
		 */
		if (core->leaving & paxos_node_bit(node) && peer->role == PAXOS_ROLE_VOTER) {
			peer->leaves = core->log.prefix;
			peer->leaves_at = core->now;
		}
		peer->role = new < 0 ? PAXOS_ROLE_LEARNER : PAXOS_ROLE_VOTER;
		if (old < 0 || new < 0 || !memcmp(before->voter[old].incarnation,
						  m->voter[new].incarnation, PAXOS_ID_BYTES))
			continue;
		/*
		 * The voter has a new incarnation, so it had lost its state. Count the loss only if
		 * this node votes. A node that is learning the log again cannot tell how long ago
		 * the loss was.
		 */
		if (core->state != PAXOS_STATE_VOTING)
			continue;
		peer->replacements = min_t(u8, paxos_peer_replacements(peer, core->now) + 1,
					   PAXOS_REPLACEMENTS_MAX);
		peer->replaced_at = max(core->now, 1ULL);
	}
}

/**
 * paxos_change_end_ballots - stop leading, and end all ballots of this node's programs
 * @core: the group
 * @why: enum paxos_grant_end, for the owner of the grant
 * @refusal: enum paxos_refusal, for the owners of other ballots
 * @ob: the outbox
 *
 * These ballots must end when the membership changes (P12), and when this node loses its vote
 * (P31).
 *
 * Context: any, under the group's lock.
 */
void paxos_change_end_ballots(struct paxos_core *core, u8 why, u8 refusal, struct paxos_outbox *ob)
{
	struct paxos_proposal *p;

	if (core->grant.ballot) {
		/* Announce the last decisions now, because no further ACCEPT will do it. */
		core->grant.streams.unsent = 0;
		do
			paxos_announce_decided(core, ob);
		while (core->grant.announce.due_at);
		paxos_leader_end(core, why, 0, ob);
	}
	for (p = core->proposals; p; p = p->next) {
		struct paxos_note *note;

		if (p->phase == PAXOS_PHASE_OVER)
			continue;
		p->phase = PAXOS_PHASE_OVER;
		note = paxos_outbox_note(ob, PAXOS_NOTE_REFUSED);
		if (!note)
			continue;
		note->owner = p->owner;
		note->ballot = p->ballot;
		note->node = core->config.node;
		note->instance = core->log.prefix + 1;
		note->reason = refusal;
	}
	core->delayed_answer.ballot = 0;
	/* A promise is void if its record is not durable yet, so never send its PROMISE. */
	if (core->promise.record)
		core->promise.record = U64_MAX;
}

/**
 * paxos_change_switch - use the next membership from now on
 * @core: the group; this node has all instances below the one where core->next takes effect
 * @ob: the outbox
 *
 * Context: any, under the group's lock.
 */
void paxos_change_switch(struct paxos_core *core, struct paxos_outbox *ob)
{
	const u8 leader = (u8)paxos_ballot_node(core->leader.ballot);
	const struct paxos_membership before = core->membership;
	const struct paxos_membership *m = &core->membership;

	paxos_change_end_ballots(core, PAXOS_GRANT_MEMBERSHIP, PAXOS_REFUSAL_MEMBERSHIP, ob);
	core->membership = core->next;
	core->next.version = 0;
	core->log.limit = PAXOS_LOG_NO_LIMIT;
	paxos_core_await(core);
	assign_roles(core, &before);
	paxos_change_forget_hellos(core);
	if (core->leaving & paxos_core_self(core))
		core->removed = true;
	core->config.role = PAXOS_ROLE_VOTER;
	if (paxos_membership_names(m, core->config.node, core->config.incarnation)) {
		core->state = paxos_core_voter_state(core);
	} else if (m->options.voters & paxos_core_self(core)) {
		core->state = PAXOS_STATE_NON_VOTING;
	} else {
		core->state = PAXOS_STATE_LEARNING;
		core->config.role = PAXOS_ROLE_LEARNER;
	}
	/* A leader that remains a voter prepares again at once, so the other candidates wait. */
	paxos_follow_none(core, paxos_membership_index(m, leader) < 0 ? 0 : leader, ob);
	paxos_outbox_note(ob, PAXOS_NOTE_STATE);
	core->peers_changed = true;
	core->warned_dead = false;
	paxos_quiesce_member_changed(core);
}

/*
 * Like paxos_change_at(), but the change at instance @kept may be damaged, 0 = none. That change
 * must be the one in force at the trim point, because the search never goes on beyond it.
 */
static bool find_changes(struct paxos_core *core, u64 instance, u64 kept,
			 struct paxos_change *change, struct paxos_outbox *ob)
{
	u64 version = core->next.version ? core->next.version : core->membership.version;
	struct paxos_wire_change w;

	memset(change, 0, PAXOS_BASE_CHANGES * sizeof(*change));
	while (version != core->first.version && !change[PAXOS_BASE_IN_FORCE].value) {
		const struct paxos_slot *slot = paxos_log_find(&core->log, version);
		struct paxos_value *value = slot ? slot->chosen : find_kept(core, version);

		if (PAXOS_VIOLATED(!value) ||
		    (!paxos_fragment_check_change(core, version, value, ob) && version != kept))
			return false;
		if (version <= instance)
			change[paxos_change_stage(core, version, instance)] =
				(struct paxos_change){ version, value };
		paxos_value_read(value, 0, (u8 *)&w, sizeof(w));
		version = be64_to_cpu(w.base);
	}
	return true;
}

/**
 * paxos_change_at - find the changes that are in force or pending at an instance
 * @core: the group
 * @instance: the instance, from the trim point to the decided prefix
 * @change: PAXOS_BASE_CHANGES entries, set to the changes; the caller gets no references
 * @ob: the outbox
 *
 * Context: any, under the group's lock; O(changes above @instance).
 * Return: false if a bit of a change has flipped in memory. This node then fetches the change from
 * a member.
 */
bool paxos_change_at(struct paxos_core *core, u64 instance, struct paxos_change *change,
		     struct paxos_outbox *ob)
{
	return find_changes(core, instance, 0, change, ob);
}

static void keep_changes(struct paxos_core *core, const struct paxos_change *change)
{
	int i;

	for (i = 0; i < PAXOS_BASE_CHANGES; i++)
		paxos_value_get(change[i].value);
	paxos_change_release(core->kept);
	memcpy(core->kept, change, sizeof(core->kept));
}

/**
 * paxos_change_trim - trim the log, but keep the changes that still apply
 * @core: the group
 * @to: last instance to trim, at most the decided prefix
 * @ob: the outbox
 *
 * At the new trim point, one change may be in force and another may be pending. This function keeps
 * both changes, because the journal and later snapshots need them. P23a
 *
 * Context: any, under the group's lock; O(changes above @to).
 * Return: false if a change is damaged. Nothing is trimmed in that case.
 */
bool paxos_change_trim(struct paxos_core *core, u64 to, struct paxos_outbox *ob)
{
	const u64 kept = core->kept[PAXOS_BASE_IN_FORCE].instance;
	struct paxos_change change[PAXOS_BASE_CHANGES];

	if (to <= core->log.trim)
		return true;
	/*
	 * Skip the lookup if no change is pending and the change in force is already kept. There is
	 * nothing new to keep in that case.
	 *
	 * Trim even if the change in force at the old trim point is damaged. The members may have
	 * dropped their copies of it, so a wait for its repair might never end.
	 */
	if (core->next.version || core->membership.version > kept) {
		if (!find_changes(core, to, kept, change, ob))
			return false;
		keep_changes(core, change);
	}
	paxos_log_trim(&core->log, to);
	paxos_core_record(core);
	return true;
}

/**
 * paxos_change_fits - check the changes that were read from a base or a journal
 * @core: the group
 * @instance: instance at which the changes are in force or pending; above the decided prefix
 * @change: PAXOS_BASE_CHANGES entries
 *
 * Context: any, under the group's lock.
 * Return: false if the changes contradict each other, or if they contradict changes that this node
 * knows to be decided.
 */
bool paxos_change_fits(const struct paxos_core *core, u64 instance,
		       const struct paxos_change *change)
{
	u64 version[PAXOS_BASE_CHANGES], last = core->first.version;
	struct paxos_wire_change w;
	struct paxos_membership m;
	int i;

	for (i = 0; i < PAXOS_BASE_CHANGES; version[i++] = last) {
		const u64 at = change[i].instance;

		if (!change[i].value)
			continue;
		if (at <= last || at > instance || paxos_change_stage(core, at, instance) != i ||
		    !read_change(core, change[i].value, &w, &m) ||
		    (i == PAXOS_BASE_PENDING && be64_to_cpu(w.base) != last))
			return false;
		if (at <= core->log.prefix && at != core->membership.version &&
		    at != core->next.version)
			return false;
		last = at;
	}
	return version[PAXOS_BASE_IN_FORCE] >= core->membership.version &&
	       (version[PAXOS_BASE_IN_FORCE] >= core->next.version ||
		version[PAXOS_BASE_PENDING] == core->next.version);
}

/*
 * Called if this node has skipped instances. One of them may have re-added a removed voter as a
 * learner. So keep each removed voter as a member until it stops sending HELLOs.
 */
static void keep_former_voters(struct paxos_core *core)
{
	u64 members;

	for (members = core->members; members; members &= members - 1) {
		struct paxos_peer *peer = &core->peer[__ffs64(members)];

		if (peer->leaves)
			peer->leaves = U64_MAX;
	}
}

/**
 * paxos_change_skip - take over the memberships from a base or a journal
 * @core: the group, which has just skipped the instances up to its new trim point
 * @change: changes that paxos_change_fits() has accepted; the group takes references
 * @ob: the outbox
 *
 * Context: any, under the group's lock.
 */
void paxos_change_skip(struct paxos_core *core, const struct paxos_change *change,
		       struct paxos_outbox *ob)
{
	const struct paxos_change *in_force = &change[PAXOS_BASE_IN_FORCE];
	const struct paxos_change *pending = &change[PAXOS_BASE_PENDING];
	const u64 before = core->membership.version;
	struct paxos_wire_change w;

	keep_changes(core, change);
	/*
	 * w.base names the membership that the change replaces. This node may have skipped that
	 * membership, so accept the change without checking w.base.
	 */
	if (in_force->instance > before && read_change(core, in_force->value, &w, &core->next)) {
		core->next.version = in_force->instance;
		seat_members(core, in_force->value, &w, true, in_force->instance);
		/*
		 * A change has no seats for earlier learners. So a missing seat proves a removal
		 * only if this incarnation was a voter until that very change.
		 */
		if (be64_to_cpu(w.base) != before ||
		    !paxos_membership_names(&core->membership, core->config.node,
					    core->config.incarnation))
			core->leaving &= ~paxos_core_self(core);
		paxos_change_switch(core, ob);
	}
	keep_former_voters(core);
	if (pending->value)
		change_decided(core, pending->instance, pending->value, ob);
}

static bool is_quorum(const struct paxos_core *core, u64 nodes)
{
	const struct paxos_options *o = &core->membership.options;

	return paxos_quorum_has(nodes & o->voters, max(o->quorum.phase_1, o->quorum.phase_2));
}

/* Until a quorum has this node's membership, a removal is unfinished, and the node must stay. */
static bool quorum_has_switched(const struct paxos_core *core)
{
	u64 members, switched = paxos_core_self(core);

	for (members = core->members; members; members &= members - 1)
		if (core->peer[__ffs64(members)].version >= core->membership.version)
			switched |= members & -members;
	return is_quorum(core, switched);
}

/*
 * May this node forget a removed voter? Not at once, for two reasons.
 *
 * First, other nodes may still need values from the removed voter.
 *
 * Second, the operator may have run "member del" on the removed voter itself. That command waits
 * until the voter has learned two facts: the voter is removed, and a quorum of the new voters has
 * the change. The voter learns both facts from the messages of the members.
 */
static bool has_left(const struct paxos_core *core, const struct paxos_peer *peer)
{
	/*
	 * Keep a member if its membership is later than this node's membership, because a later
	 * change may have added that member again.
	 */
	if (!peer->leaves || core->now - peer->leaves_at < PAXOS_SILENT_MS ||
	    is_beyond(core, peer, core->membership.version + 1))
		return false;
	return peer->prefix >= peer->leaves ||
	       core->now - max(peer->leaves_at, peer->heard_at) >= LEAVE_MS;
}

/*
 * Has every member that is up switched to the membership decided at @instance, or to a later
 * membership?
 */
static bool is_known(const struct paxos_core *core, u64 instance)
{
	u64 members;

	if (core->membership.version < instance)
		return false;
	for (members = core->members; members; members &= members - 1) {
		const struct paxos_peer *peer = &core->peer[__ffs64(members)];

		/*
		 * Ignore a member with another identity. It belongs to another group, so it never
		 * learns the change.
		 */
		if (paxos_core_hears(core, peer) &&
		    !memcmp(peer->identity, core->identity, PAXOS_ID_BYTES) &&
		    peer->version < instance)
			return false;
	}
	return true;
}

/*
 * Does a quorum of the voters have this node's membership, and still accept this node's HELLOs? A
 * voter that hears no quorum proves nothing, because it also keeps a removed node.
 */
static bool is_kept(const struct paxos_core *core)
{
	const struct paxos_options *o = &core->membership.options;
	u64 voters, keep = 0;

	for (voters = o->voters & core->members; voters; voters &= voters - 1) {
		const struct paxos_peer *peer = &core->peer[__ffs64(voters)];

		if (is_beyond(core, peer, core->membership.version) &&
		    peer->hears & paxos_core_self(core) &&
		    is_quorum(core, peer->hears | (voters & -voters)))
			keep |= paxos_node_bit((u8)(__ffs64(voters) + 1));
	}
	return is_quorum(core, keep);
}

/*
 * A base lacks the changes that only add a learner, so a removed node may have skipped its own
 * return. The voters show the return by not dropping the node.
 */
static void check_return(struct paxos_core *core, struct paxos_outbox *ob)
{
	if (!core->removed || !is_kept(core)) {
		core->kept_since = 0;
	} else if (!core->kept_since) {
		core->kept_since = core->now;
	} else if (core->now - core->kept_since >= RETURN_MS) {
		core->removed = false;
		paxos_core_await(core);
		paxos_outbox_note(ob, PAXOS_NOTE_STATE);
	}
}

/**
 * paxos_change_tick - drop members that have left, and finish a change of this node's address
 * @core: the group
 * @ob: the outbox
 *
 * Context: any, under the group's lock; O(members).
 */
void paxos_change_tick(struct paxos_core *core, struct paxos_outbox *ob)
{
	u64 members;

	check_return(core, ob);
	if (core->moves_at && is_known(core, core->moves_at)) {
		core->moves_at = 0;
		core->peers_changed = true;
	}
	for (members = core->members; members; members &= members - 1) {
		const u8 node = (u8)(__ffs64(members) + 1);

		if (!has_left(core, paxos_core_peer(core, node)) || !quorum_has_switched(core))
			continue;
		paxos_change_drop_peer(core, node);
		core->peers_changed = true;
	}
}
