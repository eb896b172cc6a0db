// SPDX-License-Identifier: GPL-2.0
/*
 * Plausibility checks for ballots and instances. One false number from a single member could stop
 * this node for good. P39
 */

#include "plausible.h"
#include "types/ballot.h"

/* Longest time in which this node catches up with a member's counter, see paxos_claim_hello(). */
#define CATCH_UP_MS	60000

/*
 * Get the voters that have reported a ballot whose counter is at least that of @ballot. This node
 * is never one of them, because paxos_claim_ballot() records only the ballots of other members. If
 * this node counted, one faulty voter of three could confirm its own ballot.
 */
static u64 named_by(struct paxos_core *core, u64 ballot)
{
	u64 voters = 0;
	int i;

	for (i = 0; i < core->membership.options.quorum.voters; i++) {
		const u8 node = core->membership.voter[i].node;
		const u64 named = paxos_core_peer(core, node)->named;

		if (paxos_ballot_counter(named) >= paxos_ballot_counter(ballot))
			voters |= paxos_node_bit(node);
	}
	return voters;
}

/**
 * paxos_claim_take - record a ballot as seen, so that this node hands out higher ones
 * @core: the group
 * @ballot: the ballot, 0 = none
 *
 * A token bucket limits how fast the ballot counter may rise. The counter may rise by
 * PAXOS_BALLOT_LEAP at once, and this allowance is refilled by PAXOS_BALLOT_RISE each millisecond.
 * So one datagram uses up only a small part of the counter's range. At the rate of the refill, the
 * whole range lasts for 34 years.
 *
 * Context: any, under the group's lock; O(voters).
 * Return: false if the ballot is too high. A ballot above the limit is still accepted if a majority
 * of the voters has reported a ballot with at least the same counter.
 */
bool paxos_claim_take(struct paxos_core *core, u64 ballot)
{
	const u8 voters = core->membership.options.quorum.voters;
	const u64 now = core->now * PAXOS_BALLOT_RISE;
	u64 risen;

	if (ballot <= core->highest_seen)
		return true;
	risen = max(core->risen, now) + paxos_ballot_counter(ballot) -
		paxos_ballot_counter(core->highest_seen);
	if (risen > now + PAXOS_BALLOT_LEAP) {
		if (hweight64(named_by(core, ballot)) <= voters / 2U)
			return false;
		/*
		 * A majority has reported such a ballot, so the ballot is genuine. Set the
		 * allowance to the amount that is refilled in one second, so that the ballots of
		 * the next elections are not refused.
		 */
		risen = now + PAXOS_BALLOT_LEAP - 1000 * PAXOS_BALLOT_RISE;
	}
	core->risen = risen;
	core->highest_seen = ballot;
	return true;
}

/**
 * paxos_claim_ballot - check a ballot that a member names, and record it as seen
 * @core: the group
 * @from: the member
 * @ballot: the ballot, 0 = none
 * @ob: the outbox
 *
 * If the ballot is too high, this function raises an alarm. The caller must then not promise the
 * ballot, not vote at the ballot, and not follow the ballot's leader. The caller may still apply a
 * DECIDED with that ballot.
 *
 * Context: any, under the group's lock.
 * Return: false if the ballot is too high, see paxos_claim_take().
 */
bool paxos_claim_ballot(struct paxos_core *core, u8 from, u64 ballot, struct paxos_outbox *ob)
{
	if (ballot > core->highest_seen && from != core->config.node)
		paxos_core_peer(core, from)->named = ballot;
	if (paxos_claim_take(core, ballot))
		return true;
	paxos_core_alarm(core, PAXOS_ALARM_BALLOT_LEAP, from, 0, ob);
	return false;
}

/**
 * paxos_claim_hello - check the highest ballot that a member reports in a HELLO
 * @core: the group
 * @from: the member
 * @ballot: the ballot, 0 = none
 * @ob: the outbox
 *
 * A correct voter can get more than PAXOS_BALLOT_LEAP ahead of this node, because the voter has its
 * own allowance. The two nodes would then refuse each other's ballots for good. So if a member
 * reports too high a ballot a second time, this node raises its counter as far as its allowance
 * permits. After enough HELLOs, the member's ballot is within the limit.
 *
 * While a node catches up in this way, its allowance stays used up. The node may then refuse the
 * ballots of other voters, too. So it catches up only if that takes at most CATCH_UP_MS.
 *
 * Context: any, under the group's lock.
 */
void paxos_claim_hello(struct paxos_core *core, u8 from, u64 ballot, struct paxos_outbox *ob)
{
	const bool refused_before = paxos_core_peer(core, from)->named > core->highest_seen;
	const u64 now = core->now * PAXOS_BALLOT_RISE;
	const u64 allowance = now + PAXOS_BALLOT_LEAP - max(core->risen, now);
	const u64 reachable = paxos_ballot_counter(core->highest_seen) + allowance;

	if (paxos_claim_ballot(core, from, ballot, ob))
		return;
	if (refused_before &&
	    paxos_ballot_counter(ballot) <= reachable + CATCH_UP_MS * PAXOS_BALLOT_RISE)
		paxos_claim_take(core, paxos_ballot_make(reachable, from, true));
}

/**
 * paxos_claim_highest - get the highest decided prefix that a member has reported
 * @core: the group
 *
 * A member that is down does not count, because it cannot take back a false report.
 *
 * Return: the highest reported prefix, or this node's decided prefix if that is higher.
 */
u64 paxos_claim_highest(const struct paxos_core *core)
{
	u64 highest = core->log.prefix;
	int i;

	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (core->peer[i].present && paxos_core_hears(core, &core->peer[i]))
			highest = max(highest, core->peer[i].prefix);
	return highest;
}

/**
 * paxos_claim_tick - stop waiting for far instances that no member reports
 * @core: the group
 *
 * The timeout of a LEARN does the same. But in a busy group the decided prefix passes each LEARN
 * before its timeout, and this node's submissions would wait for a false target for ever.
 */
void paxos_claim_tick(struct paxos_core *core)
{
	const u64 end = paxos_log_window_end(&core->log);
	struct paxos_catchup *c = &core->catchup;

	if (c->target > end)
		c->target = min(c->target, max(end, paxos_claim_highest(core)));
	core->submissions.after = min(core->submissions.after, c->target);
}
