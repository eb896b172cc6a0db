// SPDX-License-Identifier: GPL-2.0
/*
 * P44: the voter with the quickest quorum may be far from the clients. So the leader counts the
 * requests of each member, and estimates their latency under each voter. Costs are in microseconds.
 */
#include "clients.h"

#define HALF_LIFE_MS	1000

/* With this limit, the sum of the latencies fits 64 bits at 100 million requests a second. */
#define LATENCY_MAX_US	10000000

void paxos_clients_age(struct paxos_core *core)
{
	struct paxos_survey *s = &core->survey;
	u64 nodes;

	if (core->now - s->halved_at < HALF_LIFE_MS)
		return;
	s->halved_at = core->now;
	for (nodes = core->members | paxos_core_self(core); nodes; nodes &= nodes - 1) {
		s->clients[__ffs64(nodes)].writes /= 2;
		s->clients[__ffs64(nodes)].reads /= 2;
	}
}

/* The grant has ended. Clients and membership may differ when this node leads again. */
void paxos_clients_forget(struct paxos_core *core)
{
	memset(core->survey.clients, 0, sizeof(core->survey.clients));
	memset(core->survey.path, 0, sizeof(core->survey.path));
}

/*
 * No one reports the paths of a learner. A path without a report is at least the difference of
 * this node's paths to its ends. For a path of this node, that is exact.
 */
static u32 path_between(const struct paxos_core *core, u8 a, u8 b, const u32 *own_path)
{
	const int i = paxos_membership_index(&core->membership, a);
	const int k = paxos_membership_index(&core->membership, b);
	const bool is_own = a == core->config.node || b == core->config.node;
	const u32 to_a = own_path[a - 1], to_b = own_path[b - 1];
	u32 reported = 0;

	if (!is_own && i >= 0 && k >= 0)
		reported = core->survey.path[i][k] ?: core->survey.path[k][i];
	return reported ?: max(to_a, to_b) - min(to_a, to_b);
}

static u64 write_latency(const struct paxos_core *core, u8 member, u8 leader, u32 path,
			 const u32 *cost)
{
	const bool votes = core->membership.options.voters & paxos_node_bit(member);

	/* P18b: the member's own vote completes the quorum. */
	if (member != leader && votes && paxos_core_pairs_decide(core))
		return path;
	return (u64)path + cost[leader - 1];
}

/*
 * Get the mean latency of the recent requests if @leader led, 0 = there were none. @cost has each
 * voter's cost and @own_path that of this node's path to each member, by node id - 1.
 * O(members * voters)
 */
u32 paxos_clients_latency(const struct paxos_core *core, u8 leader, const u32 *cost,
			  const u32 *own_path)
{
	u64 nodes, sum = 0, weight = 0;

	for (nodes = core->members | paxos_core_self(core); nodes; nodes &= nodes - 1) {
		const u8 member = (u8)(__ffs64(nodes) + 1);
		const struct paxos_clients *c = &core->survey.clients[member - 1];
		u64 write, read;
		u32 path;

		if (!c->writes && !c->reads)
			continue;
		path = path_between(core, member, leader, own_path);
		write = write_latency(core, member, leader, path, cost);
		/* P26: a reader asks the leader and its own quorum at once. */
		read = max(path, cost[member - 1]);
		sum += c->writes * min_t(u64, write, LATENCY_MAX_US);
		sum += c->reads * min_t(u64, read, LATENCY_MAX_US);
		weight += c->writes + c->reads;
	}
	return weight ? max((u32)div64_u64(sum, weight), 1U) : 0;
}
