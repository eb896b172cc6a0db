// SPDX-License-Identifier: GPL-2.0
/*
 * Quiescence: a leader without news stops its regular heartbeats. News is anything that the members
 * need a heartbeat for, such as a higher decided prefix or a new liveness epoch.
 *
 * LIVENESS messages then replace both the heartbeats and their answers. LIVENESS messages from the
 * leader's host show that the leader is up. LIVENESS messages from the voters' hosts show that the
 * voters still follow the leader. A LIVENESS message "confirms" an earlier heartbeat if it has the
 * same epoch as that heartbeat. In the same way, a LIVENESS message can confirm an earlier answer.
 *
 * A member may have missed the last heartbeats before the leader quiesced. So a quiesced leader
 * still sends a heartbeat once in PAXOS_QUIESCE_BEATS intervals. These heartbeats are called "rare"
 * here. P38
 */
#include "quiesce.h"
#include "replica/rekey.h"
#include "types/ballot.h"

/* After this many heartbeats without news, the leader asks its host to send LIVENESS messages. */
#define WANT_AFTER	2

/* After this many heartbeats without news, the leader may quiesce. */
#define QUIESCE_AFTER	3

/*
 * At first, the leader quiesces only if every member has answered. After this many heartbeats
 * without news, every member that is up should have received at least one heartbeat. From then on,
 * the answers of a quorum are enough.
 */
#define HEARD_AFTER	8

/*
 * Groups with successive ids send their rare heartbeats together. This many groups share one
 * datagram.
 */
#define TOGETHER	8

/*
 * Heartbeats are due at whole multiples of the interval. So if groups on one host have the same
 * interval, they send at the same time, and their heartbeats to a node share a datagram. The first
 * interval may be shorter than the others.
 */
static u64 next_beat(const struct paxos_core *core)
{
	return paxos_next_multiple(core->now, core->config.heartbeat);
}

/*
 * Get the time of the next rare heartbeat. A group sends one rare heartbeat in each period of
 * PAXOS_QUIESCE_BEATS intervals. The group id determines in which of these intervals it does so.
 * This keeps the groups of a host from all sending at once.
 */
static u64 rare_beat(const struct paxos_core *core)
{
	const u64 period = (u64)core->config.heartbeat * PAXOS_QUIESCE_BEATS;
	const u64 turn = (u64)core->config.heartbeat *
			 (core->config.group / TOGETHER % PAXOS_QUIESCE_BEATS);

	return paxos_next_multiple(core->now + period - turn, period) - period + turn;
}

/* Called when there is news. Count heartbeats anew, beginning with heartbeat @number. */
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
 * This host may go on sending LIVENESS messages to the member's old address on behalf of other
 * groups. These messages must no longer confirm heartbeats of this group, so end the epoch.
 *
 * This function is also called when a new membership takes effect, and when this node is silenced.
 *
 * Context: any, under the group's lock.
 */
void paxos_quiesce_member_changed(struct paxos_core *core)
{
	/*
	 * If this node does not lead and has answered no heartbeat in this epoch, its LIVENESS
	 * messages confirm nothing for this group. The epoch may then go on.
	 */
	core->epoch_over |= core->grant.ballot || core->epoch_ballot;
	paxos_quiesce_wake(core);
}

/**
 * paxos_quiesce_sent - account for a heartbeat that is being sent
 * @core: the group; &paxos_heartbeats.number is already the number of this heartbeat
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
 * paxos_quiesce_answered - record that this voter answers a heartbeat
 * @core: the group
 * @ballot: ballot of the heartbeat; this voter has promised no higher one
 *
 * The LIVENESS messages of this node confirm the answer until the epoch ends, see
 * paxos_quiesce_ends_epoch().
 *
 * Context: any, under the group's lock.
 */
void paxos_quiesce_answered(struct paxos_core *core, u64 ballot)
{
	core->epoch_ballot = core->epoch_ballot ? min(core->epoch_ballot, ballot) : ballot;
}

/* Get the last time when a LIVENESS showed that voter @i follows this leader, 0 = never. */
static u64 answered_at(const struct paxos_core *core, int i, const struct paxos_node_status *heard)
{
	const struct paxos_node_status *h = &heard[core->membership.voter[i].node - 1];

	return core->grant.quiesce.epochs[i] && core->grant.quiesce.epochs[i] == h->epoch_id ?
	       min(h->answered_at, core->now) : 0;
}

/*
 * Get the voters that have shown at time @at or later that they follow this leader. Only LIVENESS
 * messages count as proof. This node is always included.
 */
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

/*
 * Get the voters that need no further heartbeat. Such a voter has answered a heartbeat that
 * contained the latest news, and a recent LIVENESS message has confirmed the answer. This node is
 * always included.
 */
static u64 covered_voters(const struct paxos_core *core, const struct paxos_node_status *heard)
{
	const u64 fresh = core->config.timeout_min - core->config.timeout_min / 4;
	const struct paxos_grant *g = &core->grant;
	u64 voters = paxos_core_self(core);
	int i;

	for (i = 0; heard && i < core->membership.options.quorum.voters; i++) {
		const u64 at = answered_at(core, i, heard);

		if (g->heartbeat.answered[i] >= g->quiesce.since && at && at + fresh >= core->now)
			voters |= paxos_node_bit(core->membership.voter[i].node);
	}
	return voters;
}

/*
 * The leader must not quiesce while a read is waiting (P26), while a value is undecided, or while
 * the key is being changed.
 */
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
	 * The leader cannot wait for all members, because learners never answer, and neither do
	 * members that are down. So after HEARD_AFTER heartbeats, the answers of a quorum are
	 * enough.
	 */
	if (known == (core->members | paxos_core_self(core)))
		return true;
	return g->quiesce.beats >= HEARD_AFTER &&
	       paxos_quorum_has(known, core->membership.options.quorum.phase_2);
}

/**
 * paxos_quiesce_begin - stop the heartbeats, if they are not needed
 * @core: the group; this node leads it and has just sent a heartbeat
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
 * The host sends LIVENESS messages at the leader's request, and each request lasts only for a
 * limited time. If the leader stays quiesced, this function renews the request. If this node is cut
 * off, it stops leading and no longer renews the request. Its LIVENESS messages then stop by
 * themselves.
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
 * A LIVENESS message extends the deadline if it has the same epoch as the leader's last heartbeat,
 * and arrived after that heartbeat.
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
	l->deadline = at + paxos_core_patience(core);
}

/**
 * paxos_quiesce_ends_epoch - must the liveness epoch end?
 * @core: the group, at the end of a step
 *
 * LIVENESS messages confirm the heartbeats and answers that this node has sent in the present
 * epoch. So the epoch must end when such a heartbeat or answer is out of date. There are two cases:
 *
 * - This node sent a heartbeat, and later stopped leading.
 * - This node answered a heartbeat, and later promised or voted at a higher ballot.
 *
 * The epoch also ends if paxos_quiesce_member_changed() has asked for that.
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
 * paxos_quiesce_wants_liveness - must the host send LIVENESS messages to all members?
 * @core: the group, at the end of a step
 *
 * Return: true if the caller has to send LIVENESS messages at the heartbeat interval, until the
 * time that paxos_quiesce_until() returns.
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
 * A quiesced leader checks its quorum twice within the longest election timeout, and each check
 * renews the request. So a request that lasts a little longer than this timeout leaves no gap.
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
 * A leader steps down if no quorum has answered for the longest election timeout. The check comes
 * after half of that time, so that the leader can still resume its heartbeats and get answers.
 *
 * Return: time in ms, U64_MAX = the leader is not quiesced.
 */
u64 paxos_quiesce_deadline(const struct paxos_core *core)
{
	return core->grant.quiesce.active ?
		       core->grant.heartbeat.quorum_at + core->config.timeout_max / 2 :
		       U64_MAX;
}
