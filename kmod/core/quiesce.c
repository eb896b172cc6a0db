// SPDX-License-Identifier: GPL-2.0
/*
 * Quiescence: a leader without news stops its heartbeats. The LIVENESS messages of its node then
 * show that it is up, and those of the voters show that they still follow it. One heartbeat in
 * PAXOS_QUIESCE_BEATS is still sent, for members that missed the others. P38
 */
#include "ballot.h"
#include "quiesce.h"
#include "rekey.h"

/* After this many heartbeats without news, the leader asks for LIVENESS messages. */
#define WANT_AFTER	2

/* After this many heartbeats without news, the leader may stop sending them. */
#define QUIESCE_AFTER	3

/*
 * After this many heartbeats without news, every member that is up should have received one. Then
 * the answers of a quorum are enough to stop the heartbeats.
 */
#define HEARD_AFTER	8

/* This many groups with successive ids send their rare heartbeats together, in one datagram. */
#define TOGETHER	8

/*
 * Heartbeats are due at whole multiples of the interval. So all groups of a machine with the same
 * interval send at the same time, and their heartbeats to a node share a datagram. The first
 * interval may be shorter than the others.
 */
static u64 next_beat(const struct paxos_core *core)
{
	return paxos_next_multiple(core->now, core->config.heartbeat);
}

/* Spread the rare heartbeats of all groups over the time between two of them. */
static u64 rare_beat(const struct paxos_core *core)
{
	const u64 period = (u64)core->config.heartbeat * PAXOS_QUIESCE_BEATS;
	const u64 turn = (u64)core->config.heartbeat *
			 (core->config.group / TOGETHER % PAXOS_QUIESCE_BEATS);

	return paxos_next_multiple(core->now + period - turn, period) - period + turn;
}

/* There is news, so restart the count of heartbeats at heartbeat @number. */
static void count_anew(struct paxos_core *core, u64 number)
{
	struct paxos_grant *g = &core->grant;

	g->quiesce.since = number;
	g->quiesce.beats = 0;
	g->quiesce.epoch_id = core->epoch_id;
	g->quiesce.prefix = core->log.prefix;
}

/**
 * paxos_quiesce_wake - resume heartbeats, because there is news or a member may need one
 * @core: the group
 *
 * Context: any, under the group's lock.
 */
void paxos_quiesce_wake(struct paxos_core *core)
{
	struct paxos_grant *g = &core->grant;

	if (!g->ballot)
		return;
	count_anew(core, g->heartbeat.number + 1);
	if (g->quiesce.active)
		g->heartbeat.due_at = min(g->heartbeat.due_at, next_beat(core));
	g->quiesce.active = false;
}

/**
 * paxos_quiesce_member_changed - react to a member that was added, removed or moved
 * @core: the group
 *
 * The member's old address may still get LIVENESS messages because of other groups. These messages
 * must no longer confirm heartbeats of this group, so end the epoch.
 *
 * Context: any, under the group's lock.
 */
void paxos_quiesce_member_changed(struct paxos_core *core)
{
	/* If this node sent no heartbeat and no answer in the epoch, the epoch may go on. */
	core->epoch_over |= core->grant.ballot || core->epoch_ballot;
	paxos_quiesce_wake(core);
}

/**
 * paxos_quiesce_sent - account for a heartbeat that is being sent
 * @core: the group; the heartbeat has the last number of &paxos_grant.heartbeat
 *
 * Context: any, under the group's lock.
 */
void paxos_quiesce_sent(struct paxos_core *core)
{
	struct paxos_grant *g = &core->grant;

	if (g->quiesce.epoch_id != core->epoch_id || g->quiesce.prefix != core->log.prefix)
		count_anew(core, g->heartbeat.number);
	g->quiesce.beats = min_t(u32, g->quiesce.beats + 1, HEARD_AFTER);
	g->quiesce.wanted = core->epoch_id && g->quiesce.beats >= WANT_AFTER;
	g->quiesce.active = false;
	g->heartbeat.due_at = next_beat(core);
}

/**
 * paxos_quiesce_answered - account for an answer to a heartbeat
 * @core: the group
 * @ballot: ballot of the heartbeat; this voter has promised no higher one
 *
 * The LIVENESS messages of this node confirm the answer until paxos_quiesce_ends_epoch().
 *
 * Context: any, under the group's lock.
 */
void paxos_quiesce_answered(struct paxos_core *core, u64 ballot)
{
	core->epoch_ballot = core->epoch_ballot ? min(core->epoch_ballot, ballot) : ballot;
}

/* Time when a LIVENESS message last showed that a voter follows this leader, 0 = never. */
static u64 answered_at(const struct paxos_core *core, int i, const struct paxos_node_status *heard)
{
	const struct paxos_node_status *h = &heard[core->membership.voter[i].node - 1];

	return core->grant.quiesce.epochs[i] && core->grant.quiesce.epochs[i] == h->epoch_id ?
	       min(h->answered_at, core->now) : 0;
}

/* Get this node, and the voters that have shown at time @at or later that they follow it. */
static u64 known_since(const struct paxos_core *core, u64 at, const struct paxos_node_status *heard)
{
	u64 voters = paxos_core_self(core);
	int i;

	for (i = 0; i < core->membership.options.quorum.voters; i++)
		if (answered_at(core, i, heard) >= at)
			voters |= paxos_node_bit(core->membership.voter[i].node);
	return voters;
}

/**
 * paxos_quiesce_update_quorum - update the time when a quorum last followed this leader
 * @core: the group, which this node leads
 * @heard: what LIVENESS messages say of each node, by node id - 1
 *
 * Context: any, under the group's lock; O(voters squared).
 */
void paxos_quiesce_update_quorum(struct paxos_core *core, const struct paxos_node_status *heard)
{
	struct paxos_grant *g = &core->grant;
	int i;

	for (i = 0; i < core->membership.options.quorum.voters; i++) {
		u64 at = answered_at(core, i, heard);

		if (at > g->heartbeat.quorum_at &&
		    paxos_quorum_has(known_since(core, at, heard),
				     core->membership.options.quorum.phase_2))
			g->heartbeat.quorum_at = at;
	}
}

/* Get the voters that have the latest news, and whose LIVENESS messages still confirm that. */
static u64 covered_voters(const struct paxos_core *core, const struct paxos_node_status *heard)
{
	const u64 fresh = core->config.timeout_min - core->config.timeout_min / 4;
	const struct paxos_grant *g = &core->grant;
	u64 voters = paxos_core_self(core);
	int i;

	for (i = 0; heard && i < core->membership.options.quorum.voters; i++)
		if (g->heartbeat.answered[i] >= g->quiesce.since &&
		    answered_at(core, i, heard) + fresh >= core->now)
			voters |= paxos_node_bit(core->membership.voter[i].node);
	return voters;
}

/* Reads, undecided values and a change of the key need heartbeats. P26 */
static bool may_quiesce(const struct paxos_core *core, const struct paxos_node_status *heard)
{
	const struct paxos_grant *g = &core->grant;
	u64 known;

	if (!core->epoch_id || g->quiesce.epoch_id != core->epoch_id ||
	    g->quiesce.prefix != core->log.prefix || g->quiesce.beats < QUIESCE_AFTER ||
	    g->reads.members || g->announce.due_at || paxos_core_is_proposing(core) ||
	    !paxos_rekey_is_over(core))
		return false;
	known = covered_voters(core, heard);
	/*
	 * Learners and members that are down do not answer, so after more heartbeats a quorum is
	 * enough.
	 */
	if (known == (core->members | paxos_core_self(core)))
		return true;
	return g->quiesce.beats >= HEARD_AFTER &&
	       paxos_quorum_has(known, core->membership.options.quorum.phase_2);
}

/**
 * paxos_quiesce_begin - stop the heartbeats, if they are not needed
 * @core: the group, whose leader is this node and has just sent a heartbeat
 * @heard: what LIVENESS messages say of each node, by node id - 1, or NULL
 *
 * Context: any, under the group's lock.
 */
void paxos_quiesce_begin(struct paxos_core *core, const struct paxos_node_status *heard)
{
	if (!may_quiesce(core, heard))
		return;
	core->grant.quiesce.active = true;
	core->grant.heartbeat.due_at = rare_beat(core);
}

/**
 * paxos_quiesce_check - resume the heartbeats, if they are needed
 * @core: the group, which this node leads
 * @heard: what LIVENESS messages say of each node, by node id - 1, or NULL
 *
 * Each check asks for LIVENESS messages for a limited time. So a node that is cut off, and no
 * longer leads, stops sending them.
 *
 * Context: any, under the group's lock.
 */
void paxos_quiesce_check(struct paxos_core *core, const struct paxos_node_status *heard)
{
	if (!core->grant.quiesce.active)
		return;
	if (may_quiesce(core, heard))
		core->grant.quiesce.wanted = true;
	else
		paxos_quiesce_wake(core);
}

/**
 * paxos_quiesce_extend_leader - extend the deadline of the leader that this node follows
 * @core: the group
 * @heard: what LIVENESS messages say of each node, by node id - 1
 *
 * A LIVENESS message counts if it confirms the leader's last heartbeat and came after it.
 *
 * Context: any, under the group's lock.
 */
void paxos_quiesce_extend_leader(struct paxos_core *core, const struct paxos_node_status *heard)
{
	struct paxos_leader *l = &core->leader;
	const struct paxos_node_status *h = &heard[paxos_ballot_node(l->ballot) - 1];
	const u64 at = min(h->heard_at, core->now);

	if (!l->epoch_id || l->epoch_id != h->epoch_id || at <= l->heard_at)
		return;
	l->heard_at = at;
	l->deadline = at + l->timeout;
}

/**
 * paxos_quiesce_ends_epoch - is a heartbeat or an answer of this epoch no longer true?
 * @core: the group, at the end of a step
 *
 * This is so if the node led and no longer does, or if it promised or voted at a higher ballot
 * than that of a heartbeat which it answered.
 *
 * Return: true if the caller has to begin a new epoch before it sends anything.
 */
bool paxos_quiesce_ends_epoch(struct paxos_core *core)
{
	bool broken = core->epoch_over;

	core->epoch_over = false;
	if (core->epoch_ballot &&
	    paxos_ballot_outbids(core->highest_promised, core->epoch_ballot)) {
		core->epoch_ballot = 0;
		broken = true;
	}
	return broken;
}

/**
 * paxos_quiesce_wants_liveness - does the leader need LIVENESS messages to all members?
 * @core: the group, at the end of a step
 *
 * Return: true if it needs them as often as heartbeats, until paxos_quiesce_until().
 */
bool paxos_quiesce_wants_liveness(struct paxos_core *core)
{
	bool wants = core->grant.quiesce.wanted;

	core->grant.quiesce.wanted = false;
	return wants;
}

/**
 * paxos_quiesce_until - get the time when a request for LIVENESS messages ends
 * @core: the group
 *
 * A quiesced leader checks its quorum twice within the longest election timeout. Each check repeats
 * the request.
 *
 * Return: time in ms.
 */
u64 paxos_quiesce_until(const struct paxos_core *core)
{
	return core->now + core->config.timeout_max + 2ULL * core->config.heartbeat;
}

/**
 * paxos_quiesce_deadline - get the time when a quiesced leader checks its quorum
 * @core: the group, which this node leads
 *
 * This is early enough to send heartbeats, and to get answers, before the leader has to give up.
 *
 * Return: time in ms, U64_MAX = the leader is not quiesced.
 */
u64 paxos_quiesce_deadline(const struct paxos_core *core)
{
	return core->grant.quiesce.active ?
		       core->grant.heartbeat.quorum_at + core->config.timeout_max / 2 :
		       U64_MAX;
}
