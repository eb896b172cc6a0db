// SPDX-License-Identifier: GPL-2.0
/*
 * Stalls: a leader may be unable to decide anything although the voters receive its heartbeats.
 * This happens if the leader's log is full, or if a link loses only long datagrams. A stalled
 * leader steps down, but only if a quorum of the other voters has room in their logs. Without such
 * a quorum, a new leader would stall, too.
 */
#include "quiesce.h"
#include "stall.h"

/*
 * A leader is stalled if it has work but decides nothing for some time. This time is STALL_MS or
 * STALL_TIMEOUTS election timeouts, whichever is longer.
 */
#define STALL_MS	3000
#define STALL_TIMEOUTS	10

/*
 * If the leader refuses a value, the member submits the value again within REFUSED_MS. So if the
 * leader has refused nothing for that long, no member is still waiting with a refused value.
 */
#define REFUSED_MS	(2 * PAXOS_RETRY_MAX_MS)

/* A write that takes this much longer than two usual ones counts as hung if the log is full. */
#define HUNG_MS		100

/* The log cannot be trimmed until the disk answers, so waiting for STALL_MS would gain nothing. */
static bool is_full_behind_disk(const struct paxos_core *core)
{
	return core->waits_at && core->now - core->waits_at >= HUNG_MS + 2ULL * core->write_ms &&
	       paxos_log_is_nearly_full(&core->log);
}

static bool has_work(const struct paxos_core *core)
{
	const struct paxos_grant *g = &core->grant;

	return paxos_core_is_proposing(core) ||
	       (g->reads.members && !g->proved) ||
	       (g->stall.refused_at && core->now - g->stall.refused_at < REFUSED_MS);
}

/**
 * paxos_stall_with_room - get the voters that have lately reported room in their logs
 * @core: the group, which this node leads
 * @after: consider only answers that arrived after this time, 0 = no such limit
 *
 * Context: any, under the group's lock; O(voters).
 * Return: a mask of these voters, in which bit N - 1 stands for node N. This node is never in it.
 */
u64 paxos_stall_with_room(const struct paxos_core *core, u64 after)
{
	const struct paxos_grant *g = &core->grant;
	u64 voters = 0;
	int i;

	for (i = 0; i < core->membership.options.quorum.voters; i++)
		if (g->heartbeat.answered_at[i] > after &&
		    core->now - g->heartbeat.answered_at[i] < core->config.timeout_max)
			voters |= paxos_node_bit(core->membership.voter[i].node);
	return voters & ~g->stall.full & ~paxos_core_self(core);
}

/**
 * paxos_stall_refuse - record that this leader has no room for a value
 * @core: the group
 *
 * If the leader is quiesced, make it resume its regular heartbeats. The leader needs the answers to
 * its heartbeats, because they say whether the other voters have room.
 *
 * Context: any, under the group's lock.
 */
void paxos_stall_refuse(struct paxos_core *core)
{
	core->grant.stall.refused_at = max(core->now, 1ULL);
	paxos_quiesce_wake(core);
}

/**
 * paxos_stall_answered - record whether a voter that answered a heartbeat has room
 * @core: the group, which this node leads
 * @from: the voter
 * @full: its log is nearly full
 *
 * Context: any, under the group's lock.
 */
void paxos_stall_answered(struct paxos_core *core, u8 from, bool full)
{
	if (full)
		core->grant.stall.full |= paxos_node_bit(from);
	else
		core->grant.stall.full &= ~paxos_node_bit(from);
}

/**
 * paxos_stall_is_over - should this leader step down because it decides nothing?
 * @core: the group, which this node leads
 * @ob: the outbox, which gets one alarm for each stall
 *
 * Context: any, under the group's lock; O(voters).
 * Return: true if this leader is stalled (see STALL_MS) and a quorum of the other voters has room.
 */
bool paxos_stall_is_over(struct paxos_core *core, struct paxos_outbox *ob)
{
	const u64 limit = max_t(u64, STALL_MS, STALL_TIMEOUTS * core->config.timeout_max);
	const u8 needed = max(core->membership.options.quorum.phase_1,
			      core->membership.options.quorum.phase_2);
	struct paxos_grant *g = &core->grant;

	if (is_full_behind_disk(core)) {
		paxos_quiesce_wake(core);
		if (paxos_quorum_has(paxos_stall_with_room(core, core->waits_at), needed))
			return true;
	}
	if (g->stall.prefix != core->log.prefix || !has_work(core)) {
		g->stall.prefix = core->log.prefix;
		g->stall.since = core->now;
		g->stall.alarmed = false;
		return false;
	}
	if (core->now - g->stall.since < limit)
		return false;
	if (!g->stall.alarmed)
		paxos_core_alarm(core, PAXOS_ALARM_STALLED, 0, core->log.prefix + 1, ob);
	g->stall.alarmed = true;
	return paxos_quorum_has(paxos_stall_with_room(core, 0),
				core->membership.options.quorum.phase_2);
}
