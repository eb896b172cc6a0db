// SPDX-License-Identifier: GPL-2.0
/*
 * The answering side of a linearizable read. A poll is answered at once and leaves no state,
 * because its sender counts the loyal voters. For any other question, the leader counts them with
 * a heartbeat, and keeps one question for each member meanwhile. P26
 */
#include "announce.h"
#include "clients.h"
#include "confirm.h"
#include "leader.h"
#include "quiesce.h"
#include "survey.h"
#include "transport/retry.h"

/* A question looks at no more instances than this. A higher point is always safe. */
#define POINT_SCAN	1024

/* Only this leader counts the votes at its ballot, except that a voter may count a pair. P18b */
static bool may_be_known(const struct paxos_core *core, const struct paxos_slot *slot)
{
	if (!slot || slot->chosen)
		return true;
	return paxos_core_pairs_decide(core) && slot->record <= core->durable;
}

/* Get the highest instance that some node may know as decided, up to this ballot. */
static u64 find_point(const struct paxos_core *core)
{
	const struct paxos_grant *g = &core->grant;
	const u64 lowest = max(g->first - 1, core->log.prefix);
	u64 point = g->next - 1;
	int left = POINT_SCAN;

	/* A volatile leader's vote leaves with its ACCEPT, and members count fast votes. */
	if (core->volatile_store || core->membership.options.fast)
		return point;
	while (point > lowest && left-- && !may_be_known(core, paxos_log_find(&core->log, point)))
		point--;
	return point;
}

/* May this node answer a poll of @from? If so, set *@point, which only the leader knows. */
bool paxos_confirm_poll(struct paxos_core *core, u8 from, u64 ballot, u64 *point)
{
	*point = 0;
	if (!paxos_confirm_is_loyal(core, ballot))
		return false;
	if (paxos_ballot_node(ballot) != core->config.node)
		return true;
	/* The reader takes each answer of the ballot's owner for a point. */
	if (!paxos_core_leads(core, ballot) || !core->grant.proved)
		return false;
	*point = find_point(core);
	paxos_announce_await(core, from, *point, *point);
	paxos_survey_used(core);
	paxos_clients_count_read(core, from);
	return true;
}

/*
 * Did enough voters answer heartbeat number @beat or a later one? This node needs no answer: after
 * a higher promise it would no longer lead, see paxos_leader_yield().
 */
static bool is_confirmed(const struct paxos_core *core, u64 beat)
{
	const struct paxos_grant *g = &core->grant;
	u64 voters = 0;
	int i;

	if (core->state == PAXOS_STATE_VOTING)
		voters |= paxos_core_self(core);
	for (i = 0; i < core->membership.options.quorum.voters; i++)
		if (g->heartbeat.answered[i] >= beat)
			voters |= paxos_node_bit(core->membership.voter[i].node);
	return paxos_quorum_has(voters, paxos_confirm_size(core));
}

/* Only one heartbeat for questions is in flight. Those that arrive meanwhile share the next. */
static void begin_exchange(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_grant *g = &core->grant;
	bool wanted = false;
	u64 nodes;

	for (nodes = g->reads.members; nodes; nodes &= nodes - 1)
		if (core->read[__ffs64(nodes)].beat > g->heartbeat.number)
			wanted = true;
	if (!wanted || !is_confirmed(core, g->reads.exchange))
		return;
	paxos_leader_beat(core, ob);
	g->reads.exchange = g->heartbeat.number;
	paxos_retry_start(core, &g->reads.retry, paxos_quorum_us(core, paxos_confirm_size(core)));
}

/* The readers' retransmissions drive this, so the leader needs no timer for it. */
static void repeat_exchange(struct paxos_core *core, u64 beat, struct paxos_outbox *ob)
{
	struct paxos_reads *reads = &core->grant.reads;

	if (core->now < reads->retry.at || is_confirmed(core, beat))
		return;
	paxos_leader_beat(core, ob);
	paxos_retry_back_off(core, &reads->retry);
}

/* Keep a question to this leader until paxos_confirm_take() returns its sender. */
enum paxos_reason paxos_confirm_keep(struct paxos_core *core, u8 from,
				     const struct paxos_barrier_msg *question,
				     struct paxos_outbox *ob)
{
	struct paxos_grant *g = &core->grant;
	struct paxos_read *read = &core->read[from - 1];

	if ((g->reads.members & paxos_node_bit(from)) && read->number == question->number) {
		repeat_exchange(core, read->beat, ob);
		return PAXOS_REASON_DUPLICATE;
	}
	paxos_clients_count_read(core, from);
	g->reads.members |= paxos_node_bit(from);
	read->number = question->number;
	read->point = find_point(core);
	/* Only later heartbeats can confirm the point, or else the question itself. */
	read->beat = g->heartbeat.number + 1;
	if (question->loyal && paxos_confirm_by_pair(core, g->ballot))
		read->beat = 0;
	else
		paxos_quiesce_wake(core);
	paxos_leader_prove(core, ob);
	begin_exchange(core, ob);
	return PAXOS_REASON_OK;
}

/* Take the members whose questions are confirmed. The caller answers them from core->read. */
u64 paxos_confirm_take(struct paxos_core *core, struct paxos_outbox *ob)
{
	struct paxos_grant *g = &core->grant;
	u64 nodes, confirmed = 0;

	if (!g->reads.members || !g->proved)
		return 0;
	for (nodes = g->reads.members; nodes; nodes &= nodes - 1) {
		const u8 node = (u8)(__ffs64(nodes) + 1);
		const struct paxos_read *read = &core->read[node - 1];

		if (!is_confirmed(core, read->beat))
			continue;
		confirmed |= paxos_node_bit(node);
		paxos_announce_await(core, node, read->point, read->point);
	}
	g->reads.members &= ~confirmed;
	begin_exchange(core, ob);
	return confirmed;
}
