// SPDX-License-Identifier: GPL-2.0
/*
 * Voters: this file creates the log entries that change the membership. Such an entry is called a
 * change. There are two occasions for a change:
 *
 * - An operator changes the role of a node, or an option. The operator may do so at any member, and
 *   the change reaches the log like any other submission.
 * - A voter has lost its state, and therefore no longer votes. The leader proposes a change that
 *   contains the voter's new incarnation. This change lets the voter vote again. Until the change
 *   takes effect, the voter is called a returning voter.
 *
 * P8, P23
 */
#include "change.h"
#include "leader/leader.h"
#include "state/divergence.h"
#include "state/submission.h"
#include "voters.h"

/*
 * A returning voter has to wait before it may vote again. The wait lasts RETURN_TIMEOUTS election
 * timeouts, but at least PAXOS_SILENT_MS. If no other incarnation of the voter appears in this
 * time, the leader concludes that the old incarnation is gone, and that only one host uses the node
 * id. If the voter soon loses its state again, the wait doubles, up to RETURN_MAX_MS.
 */
#define RETURN_TIMEOUTS	10
#define RETURN_MAX_MS	60000

/*
 * A returning voter is late if it is more than a window behind. If the log grows too fast for a
 * late voter to catch up, the leader slows the group down. Every PACE_MS, the leader checks whether
 * the voter has caught up a little, which means that it lacks fewer instances than at every earlier
 * check. If the voter has not caught up a little, the leader halves the limit on undecided
 * instances, down to PACE_LEAST. PACE_MS is long enough for two HELLOs, which report the voter's
 * progress.
 *
 * A voter with a bad link or a small log may never catch up. So once the limit is down to
 * PACE_LEAST, the leader counts the checks that the voter fails. After PACE_TRIES failed checks,
 * the leader gives up and raises the limit again. The leader can slow the group down again only
 * after a check has found that no voter is late.
 */
#define PACE_MS		(2 * PAXOS_HELLO_MS)
#define PACE_LEAST	8
#define PACE_TRIES	15

static const u8 *incarnation_of(const struct paxos_core *core, u8 node)
{
	return node == core->config.node ? core->config.incarnation :
					   core->peer[node - 1].incarnation;
}

static bool shares_identity(const struct paxos_core *core, u8 node)
{
	return !memcmp(core->peer[node - 1].identity, core->identity, PAXOS_ID_BYTES);
}

/* A member of another group sends HELLOs too, and a recovery keeps its incarnation. */
static bool is_heard(const struct paxos_core *core, u8 node)
{
	return paxos_core_hears(core, &core->peer[node - 1]) && shares_identity(core, node);
}

/*
 * Do enough voters receive the HELLOs of a node? If not, making the node a voter could stop the
 * group.
 */
static bool has_contact(const struct paxos_core *core, u8 node)
{
	const struct paxos_quorum *quorum = &core->membership.options.quorum;
	const u64 bit = paxos_node_bit(node);
	u64 voters, heard = 0;

	for (voters = core->membership.options.voters; voters; voters &= voters - 1) {
		const u8 id = (u8)(__ffs64(voters) + 1);

		if (id == node || (id == core->config.node ? is_heard(core, node) :
				   is_heard(core, id) && core->peer[id - 1].hears & bit))
			heard |= voters & -voters;
	}
	return paxos_quorum_has(heard, max(quorum->phase_1, quorum->phase_2));
}

/* Is a node far behind? If it became a voter, it could hold up the group until it has caught up. */
static bool is_late(const struct paxos_core *core, u8 node)
{
	if (node == core->config.node)
		return core->catchup.target > core->log.prefix + core->log.window;
	return core->peer[node - 1].lag > core->log.window || !shares_identity(core, node);
}

/*
 * Will a quorum of the voters be up after the change? If not, the change would stop the group.
 *
 * @up has the bit of the node that the change is about. If that node is a voter after the change,
 * it counts as up, because why_no_voter() has already checked it. A node that only moves has not
 * passed that check and may be on hold, so @up is 0 for a move.
 */
static bool keeps_quorum(const struct paxos_core *core, const struct paxos_options *options,
			 u64 up)
{
	const u8 need = max(options->quorum.phase_1, options->quorum.phase_2);
	const struct paxos_membership *m = &core->membership;
	int i;

	for (i = 0; i < m->options.quorum.voters; i++) {
		const u8 id = m->voter[i].node;

		if (id == core->config.node ? core->state == PAXOS_STATE_VOTING :
		    is_heard(core, id) && !core->peer[id - 1].silenced &&
		    !memcmp(core->peer[id - 1].incarnation, m->voter[i].incarnation,
			    PAXOS_ID_BYTES))
			up |= paxos_node_bit(id);
	}
	return paxos_quorum_has(up & options->voters, need);
}

/*
 * Compute the quorum sizes for a new number of voters. If quorum 1 and quorum 2 both had their
 * default size, they get the default size for the new number of voters. Otherwise both quorums keep
 * their size.
 *
 * The fast quorum gets the new default unless the operator has chosen its size. The operator's size
 * is kept, but it is limited to the number of voters. In both cases, the fast quorum is then raised
 * if safety requires it.
 */
static void resize_quorums(const struct paxos_quorum *before, struct paxos_quorum *q,
			   unsigned int voters)
{
	struct paxos_quorum usual;

	paxos_quorum_default(&usual, before->voters);
	paxos_quorum_default(q, voters);
	if (usual.phase_1 != before->phase_1 || usual.phase_2 != before->phase_2) {
		q->phase_1 = before->phase_1;
		q->phase_2 = before->phase_2;
	}
	usual.phase_1 = before->phase_1;
	paxos_quorum_raise_fast(&usual);
	if (usual.fast != before->fast)
		q->fast = min(before->fast, q->voters);
	paxos_quorum_raise_fast(q);
}

static void write_seat(struct paxos_value *value, u32 i, u8 node, const struct paxos_place *place,
		       const u8 *incarnation)
{
	struct paxos_wire_seat seat = {
		.node = node,
		.family = place->family,
		.port = place->port,
	};

	memcpy(seat.addr, place->addr, sizeof(seat.addr));
	if (incarnation)
		memcpy(seat.incarnation, incarnation, PAXOS_ID_BYTES);
	paxos_value_write(value, (u32)(sizeof(struct paxos_wire_change) + i * sizeof(seat)),
			  (const u8 *)&seat, sizeof(seat));
}

/* Get the address that a change must list for @node. @moved is the node that moves, 0 = none. */
static const struct paxos_place *place_of(const struct paxos_core *core, u8 node, u8 moved)
{
	if (node != core->config.node)
		return &core->peer[node - 1].place;
	return node == moved ? &core->next_place : &core->config.place;
}

/*
 * Create the log entry for a change that gives @role to @node. If @role is 0, the change removes
 * the node from the group. If @node is 0, the change only sets the options. Returns NULL if there
 * is no memory.
 */
static struct paxos_value *make_change(struct paxos_core *core, const struct paxos_options *options,
				       u8 node, u8 role)
{
	const struct paxos_membership *m = &core->membership;
	struct paxos_wire_change w = {
		.base = cpu_to_be64(m->version),
		.highest = cpu_to_be64(core->highest_seen),
		.seats = (u8)(options->quorum.voters + (role == PAXOS_ROLE_LEARNER)),
		.moved = node == core->config.node && core->moves_at ? node : 0,
		.jumps = core->descent.jumps,
	};
	struct paxos_value *value;
	u64 voters, key[2];
	u32 i = 0;

	value = paxos_value_alloc(core->log.pool,
				  (u32)(sizeof(w) + w.seats * sizeof(struct paxos_wire_seat)),
				  PAXOS_KIND_MEMBERSHIP, NULL);
	if (!value)
		return NULL;
	paxos_wire_write_options(&w.options, options);
	paxos_value_write(value, 0, (const u8 *)&w, sizeof(w));
	for (voters = options->voters; voters; voters &= voters - 1) {
		const u8 id = (u8)(__ffs64(voters) + 1);

		write_seat(value, i++, id, place_of(core, id, w.moved),
			   id == node ? incarnation_of(core, id) :
			   m->voter[paxos_membership_index(m, id)].incarnation);
	}
	if (role == PAXOS_ROLE_LEARNER)
		write_seat(value, i, node, place_of(core, node, w.moved), NULL);
	/* Give the change a random client id that no program uses. */
	memcpy(key, core->config.incarnation, sizeof(key));
	value->id.client = paxos_siphash_4u64(key, core->config.boot, ++core->changes, 0, 0) | 1;
	value->id.sequence = 1;
	value->id.digest = paxos_value_digest(value, core->descent.origin);
	return value;
}

static void options_with(const struct paxos_core *core, u8 node, u8 role,
			 struct paxos_options *options)
{
	const struct paxos_options *now = &core->membership.options;
	const u64 bit = paxos_node_bit(node);

	*options = *now;
	options->voters = role == PAXOS_ROLE_VOTER ? now->voters | bit : now->voters & ~bit;
	if (options->voters != now->voters)
		resize_quorums(&now->quorum, &options->quorum, hweight64(options->voters));
}

/* Get the reason why a node must not become a voter, or NULL if it may become one. */
static const char *why_no_voter(const struct paxos_core *core, u8 node, int *error)
{
	*error = -ENOTCONN;
	if (paxos_core_is_stranger(core, &core->peer[node - 1]))
		return "the node belongs to another group with this id: delete that group there";
	*error = -EEXIST;
	if (node == core->config.node ? paxos_core_is_silenced(core) :
					core->peer[node - 1].silenced)
		return "the node's journal is old or has failed: see \"group show\" there";
	if (paxos_membership_names(&core->membership, node, incarnation_of(core, node)))
		return "the node is a voter already";
	if (paxos_core_has_twins(core, &core->peer[node - 1]))
		return "two hosts use this node id: stop one of them";
	*error = -ENOTCONN;
	if (!has_contact(core, node))
		return "a quorum of the voters must receive HELLOs from the node first";
	if (is_late(core, node))
		return "the node must learn the log first: try again later";
	if (!paxos_divergence_admits(core, node))
		return "the logs have diverged: the node must match the majority's log first";
	return NULL;
}

/*
 * Check a request to change the role of a node. If the change is allowed, set @options to the
 * options that the group has after the change. Otherwise refuse @ev and return false.
 */
static bool check_role(struct paxos_core *core, struct paxos_event *ev,
		       struct paxos_options *options)
{
	const u8 node = ev->change.node, role = ev->change.role;
	/*
	 * A node that moves to a new address announces the address in a change. Such a change
	 * normally adds no voter, so skip the checks for a new voter. The exception is a voter that
	 * has lost its state. The change for such a voter also contains the voter's new
	 * incarnation, which lets the voter vote again. So that voter must pass the checks.
	 */
	const bool moves = node == core->config.node && core->moves_at &&
			   (role == PAXOS_ROLE_LEARNER ||
			    paxos_membership_names(&core->membership, node,
						   core->config.incarnation));
	const char *why = NULL;
	int error = -EINVAL;

	if (role == PAXOS_ROLE_VOTER && !moves)
		why = why_no_voter(core, node, &error);
	else if (!role && !(core->membership.options.voters & paxos_node_bit(node)))
		why = "the node is no voter";
	if (!why) {
		options_with(core, node, role, options);
		why = paxos_quorum_check(&options->quorum);
		error = -EINVAL;
	}
	if (!why && !keeps_quorum(core, options, moves ? 0 : paxos_node_bit(node))) {
		why = "too few of the remaining voters are up: the group would stop";
		error = -EBUSY;
	}
	if (why)
		paxos_refuse(ev, error, why);
	return !why;
}

/**
 * paxos_voters_change - change a node's role, or change the option "fast"
 * @core: the group
 * @ev: PAXOS_EVENT_CHANGE
 * @ob: the outbox
 *
 * The change is submitted like a value. It has no effect if another change is decided first.
 *
 * Context: any, under the group's lock.
 */
void paxos_voters_change(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob)
{
	struct paxos_event submit = {
		.type = PAXOS_EVENT_SUBMIT,
		.submit = { .first = ev->change.submission, .count = 1 },
	};
	const u8 node = ev->change.node, role = ev->change.role;
	struct paxos_options options = core->membership.options;

	if (!paxos_core_has_identity(core) || core->state == PAXOS_STATE_ADOPTED)
		return paxos_refuse(ev, -EPERM, "the group has no identity yet: run group init");
	if (node && node != core->config.node && !core->peer[node - 1].present)
		return paxos_refuse(ev, -ENOENT, "no such member");
	if (!paxos_divergence_serves(core))
		return paxos_divergence_refuse(core, ev);
	if (!core->leader.ballot)
		return paxos_refuse(ev, -EBUSY, "there is no leader, which a change needs");
	if (paxos_change_is_pending(core))
		return paxos_refuse(ev, -EBUSY,
				    "another change of the membership is under way: try again");
	if (!node && options.fast == ev->change.fast)
		return paxos_refuse(ev, -EEXIST, "the option fast has this value already");
	if (!node)
		options.fast = ev->change.fast;
	else if (!check_role(core, ev, &options))
		return;
	ev->change.submission->value = make_change(core, &options, node, role);
	if (!ev->change.submission->value)
		return paxos_refuse(ev, -EAGAIN, "no free memory: try again");
	paxos_submission_take(core, &submit, ob);
	if (!submit.error)
		return;
	paxos_value_put(ev->change.submission->value);
	ev->change.submission->value = NULL;
	paxos_refuse(ev, submit.error, submit.why);
}

/* Get the time in ms that a returning voter has to wait before it may vote again. */
static u64 return_ms(const struct paxos_core *core, const struct paxos_peer *peer)
{
	const u64 least = max_t(u64, PAXOS_SILENT_MS, RETURN_TIMEOUTS * core->config.timeout_max);
	const u8 replacements = paxos_peer_replacements(peer, peer->changed_at);

	return min_t(u64, least << replacements, max_t(u64, least, RETURN_MAX_MS));
}

/* Has this voter lost its state, and is it waiting until it may vote again? */
static bool is_returning(const struct paxos_core *core, const struct paxos_voter *voter)
{
	const struct paxos_peer *peer = &core->peer[voter->node - 1];

	return voter->node != core->config.node && is_heard(core, voter->node) &&
	       memcmp(peer->incarnation, voter->incarnation, PAXOS_ID_BYTES) &&
	       peer->state == PAXOS_STATE_NON_VOTING && !peer->silenced;
}

static bool may_return(const struct paxos_core *core, const struct paxos_voter *voter)
{
	const struct paxos_peer *peer = &core->peer[voter->node - 1];

	return is_returning(core, voter) && !peer->manual &&
	       paxos_divergence_admits(core, voter->node) &&
	       core->now - peer->changed_at >= return_ms(core, peer) && !is_late(core, voter->node);
}

/*
 * Among the returning voters that are late, find the one that is furthest behind. Leave out voters
 * that wait for a snapshot, because a slower leader does not help them catch up. Returns the number
 * of instances that the voter lacks, 0 = there is no such voter.
 */
static u64 lag_of_late(const struct paxos_core *core)
{
	const struct paxos_membership *m = &core->membership;
	u64 lag = 0;
	int i;

	for (i = 0; i < m->options.quorum.voters; i++)
		if (is_returning(core, &m->voter[i]) && is_late(core, m->voter[i].node) &&
		    core->peer[m->voter[i].node - 1].prefix >= core->log.trim)
			lag = max(lag, core->peer[m->voter[i].node - 1].lag);
	return lag;
}

/*
 * Lower the limit on undecided instances while a returning voter does not catch up, and raise the
 * limit again afterwards. See PACE_MS.
 */
static void set_pace(struct paxos_core *core)
{
	struct paxos_pace *pace = &core->grant.pace;
	u64 lag;

	pace->open = max(pace->open, core->grant.next - 1 - min(core->grant.next - 1,
								core->log.prefix));
	if (core->now - pace->at < PACE_MS)
		return;
	pace->at = core->now;
	lag = lag_of_late(core);
	if (!lag)
		pace->failed = 0;
	if (!lag || pace->failed == PACE_TRIES) {
		/* Double the limit. If it reaches the window size, remove the limit. */
		pace->limit = pace->limit < core->log.window / 2 ? 2 * pace->limit : 0;
	} else if (pace->lag && lag >= pace->lag) {
		if (pace->limit == PACE_LEAST)
			pace->failed++;
		pace->limit = max_t(u32, PACE_LEAST,
				    (u32)min_t(u64, pace->open, pace->limit ? : U32_MAX) / 2);
	}
	pace->lag = lag && pace->lag ? min(lag, pace->lag) : lag;
	pace->open = 0;
}

/**
 * paxos_voters_tick - help returning voters to catch up, and let them vote again
 * @core: the group
 * @ob: the outbox
 *
 * Only the leader does this. It proposes the change for one voter at a time.
 *
 * Context: any, under the group's lock; O(voters).
 */
void paxos_voters_tick(struct paxos_core *core, struct paxos_outbox *ob)
{
	const struct paxos_membership *m = &core->membership;
	struct paxos_grant *g = &core->grant;
	struct paxos_value *value;
	u32 taken;
	int i;

	if (!g->ballot)
		return;
	set_pace(core);
	if (g->change > core->log.prefix || paxos_change_is_pending(core))
		return;
	for (i = 0; i < m->options.quorum.voters; i++)
		if (may_return(core, &m->voter[i]))
			break;
	if (i == m->options.quorum.voters)
		return;
	value = make_change(core, &m->options, m->voter[i].node, PAXOS_ROLE_VOTER);
	if (!value)
		return;
	paxos_leader_assign(core, core->config.node, &value, 1, false, &taken, ob);
	if (taken)
		g->change = g->next - 1;
	paxos_value_put(value);
}
