// SPDX-License-Identifier: GPL-2.0
/*
 * A sender waits for the PTO of rtt.c, and backs off exponentially (RFC 9002, 6.2.1). A promise or
 * a vote also waits for the member's disk. P38
 */
#include "flow.h"
#include "retry.h"
#include "state/submission.h"

/* Covers a round trip that is too short to measure in ms, and the hosts' own work. */
#define PIPELINE_SLACK_US	500

/* The journal has reached @record. The time includes the wait for the journal's thread. */
void paxos_flush_measure(struct paxos_core *core, u64 record)
{
	const u64 ns = min_t(u64, core->now_ns - core->flush_ns, 1000ULL * PAXOS_RETRY_MAX_US);

	if (core->awaited <= core->durable || record <= core->durable)
		return;
	if (core->flush.mean)
		paxos_estimate_add(&core->flush, (u32)ns / 1000);
	else
		paxos_estimate_begin(&core->flush, (u32)ns / 1000);
	core->flush_ns = core->now_ns;
}

/* A voter that has not reported its disk probably has one like this node's. */
static u32 vote_us(const struct paxos_core *core, u8 node)
{
	return paxos_pto_us(core, node) +
	       (core->peer[node - 1].flush_us ?: paxos_flush_us(core));
}

/* A voter that is down, or has never answered, must not pass for a fast one. */
static bool will_answer(const struct paxos_core *core, const struct paxos_peer *peer)
{
	return peer->flow.rtt.sampled && !paxos_flow_is_dead(&peer->flow) &&
	       paxos_core_hears(core, peer) && peer->state != PAXOS_STATE_NON_VOTING;
}

static u32 fastest_quorum_us(const struct paxos_core *core, u32 size, bool votes)
{
	u32 sorted[PAXOS_VOTERS_MAX + 1], n = 1, i, us;
	u64 nodes;

	sorted[0] = PAXOS_ANSWER_DELAY_US;
	for (nodes = paxos_core_others(core); nodes && n <= PAXOS_VOTERS_MAX; nodes &= nodes - 1) {
		const u8 node = (u8)(__ffs64(nodes) + 1);

		if (!will_answer(core, &core->peer[node - 1]))
			continue;
		us = votes ? vote_us(core, node) : paxos_pto_us(core, node);
		for (i = n++; i > 1 && sorted[i - 1] > us; i--)
			sorted[i] = sorted[i - 1];
		sorted[i] = us;
	}
	if (size && size <= n)
		us = sorted[size - 1];
	else
		us = 1000 * paxos_core_retry_ms(core) + (votes ? paxos_flush_us(core) : 0);
	return min(us, PAXOS_RETRY_MAX_US);
}

/* Like paxos_pto_us(), for the @size fastest voters, of which this node is one. O(voters^2) */
u32 paxos_quorum_us(const struct paxos_core *core, u32 size)
{
	return fastest_quorum_us(core, size, false);
}

/* Like paxos_quorum_us(), for answers that wait for the voters' disks. */
u32 paxos_votes_us(const struct paxos_core *core, u32 size)
{
	return fastest_quorum_us(core, size, true);
}

/* Get the round trip to @node without queues, in microseconds. */
static u32 trip_us(const struct paxos_core *core, u8 node)
{
	return node == core->config.node ? 0 : 1000U * core->peer[node - 1].flow.rtt.min;
}

static u32 unloaded_vote_us(const struct paxos_core *core, u8 node)
{
	const u32 flush_us = node == core->config.node ? 0 : core->peer[node - 1].flush_us;

	return trip_us(core, node) + (flush_us ?: paxos_flush_us(core));
}

/* Get the longest round trip to the voters that form the fastest phase 2 quorum. O(voters^2) */
static u32 quorum_trip_us(const struct paxos_core *core)
{
	u64 voters = core->membership.options.voters & paxos_core_self(core), nodes, others;
	u32 longest = 0;

	for (nodes = paxos_core_others(core); nodes; nodes &= nodes - 1)
		if (will_answer(core, &core->peer[__ffs64(nodes)]))
			voters |= BIT_ULL(__ffs64(nodes));
	for (nodes = voters; nodes; nodes &= nodes - 1) {
		const u8 node = (u8)(__ffs64(nodes) + 1);
		const u32 us = unloaded_vote_us(core, node);
		u32 faster = 0;

		for (others = voters; others; others &= others - 1)
			faster += unloaded_vote_us(core, (u8)(__ffs64(others) + 1)) < us;
		if (faster < core->membership.options.quorum.phase_2)
			longest = max(longest, trip_us(core, node));
	}
	return longest;
}

/*
 * Get the time that a submitted value spends on links without queues, with a margin by which the
 * throughput can grow. A follower takes its own paths to the voters for those of the leader.
 */
u32 paxos_pipeline_us(const struct paxos_core *core)
{
	const u8 route = paxos_submission_route(&core->submissions);
	const u32 forward = route ? trip_us(core, route) : 0;

	return forward + max(forward, quorum_trip_us(core)) * 3 / 2 + PIPELINE_SLACK_US;
}

/* The timer has expired, so wait twice as long. Perhaps the path has changed: measure it again. */
void paxos_retry_back_off(struct paxos_core *core, struct paxos_retry *r)
{
	const u8 leader = (u8)paxos_ballot_node(core->leader.ballot);
	const u32 late = 1000 * paxos_core_retry_ms(core), us = max(r->us, PAXOS_ANSWER_DELAY_US);

	if (us < late && 6 * us > late) {
		/* The early waits have taken about twice the last one, and count towards this. */
		paxos_retry_start(core, r, max(late, 3 * us) - 2 * us);
		r->us = late;
	} else {
		paxos_retry_start(core, r, min(2 * us, PAXOS_RETRY_MAX_US));
	}
	/* The heartbeats of a leader measure its paths. */
	if (!core->grant.ballot)
		paxos_flow_refresh(core, leader ? paxos_node_bit(leader) : paxos_core_others(core));
}

/* Get the time in microseconds after which the oldest unacknowledged value is overdue. */
static u32 submission_timeout(const struct paxos_core *core)
{
	const struct paxos_submissions *all = &core->submissions;
	const u32 late = 1000 * paxos_core_retry_ms(core);
	const u8 node = paxos_submission_route(all);
	u32 us;

	if (!node || node == core->config.node)
		return late;
	us = paxos_pto_us(core, node);
	if (paxos_submission_is_direct(core) && core->state == PAXOS_STATE_VOTING &&
	    !paxos_core_is_fast(core, all->ballot))
		return us;
	/* Only the decision acknowledges the value, and that waits for unknown disks. */
	return max(us, late) + core->peer[node - 1].flow.rtt.smoothed.mean + paxos_flush_us(core);
}

/* Restart the timer for the retransmission of this node's submissions. */
void paxos_retry_submissions(struct paxos_core *core)
{
	struct paxos_submissions *all = &core->submissions;

	all->probed = false;
	paxos_retry_start(core, &all->retry, min(submission_timeout(core), PAXOS_RETRY_MAX_US / 2));
}
