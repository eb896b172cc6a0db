// SPDX-License-Identifier: GPL-2.0
/*
 * LIVENESS messages between the nodes. In the module, all groups of a network namespace share one
 * liveness epoch. So when one group ends the epoch, the epoch ends for all these groups. The
 * simulator has only one group, so the fault "raise" imitates another group and ends a node's
 * epoch.
 */
#include "lie.h"
#include "sim.h"

void remote_start(struct sim *sim, struct sim_node *node)
{
	struct rng rng = rng_stream(sim->order->seed, STREAM_LIVENESS,
				    (uint64_t)node->id << 32 | node->starts);

	node->epoch = (struct paxos_epoch){ .run_id = rng_next(&rng) | 1, .epoch = 1 };
	node->liveness_sent = 0;
	node->liveness_at = 0;
	memset(node->liveness, 0, sizeof(node->liveness));
}

static void queue_liveness(struct sim *sim, struct sim_node *node)
{
	const uint64_t now = node_ms(sim, node);
	uint64_t due = U64_MAX, at;
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++)
		due = min(due, paxos_liveness_due(&node->liveness[i], now));
	if (due == U64_MAX)
		return;
	at = sim->now + (due > now ? (due - now) * 1000 : 0) + 1000;
	if (node->liveness_at && node->liveness_at <= at)
		return;
	node->liveness_at = at;
	queue_push(sim, (struct sim_event){
		.at = at, .type = SIM_LIVENESS, .to = node->id, .starts = node->starts,
	});
}

static void send_liveness(struct sim *sim, struct sim_node *node, uint8_t to, bool answer)
{
	uint8_t bytes[PAXOS_LIVENESS_SIZE];

	paxos_liveness_write(&node->liveness[to - 1], &node->epoch, ++node->liveness_sent,
			     node_ms(sim, node), answer, bytes);
	paxos_tag_seal_liveness(paxos_keyring_sends(&node->core.keys), bytes);
	lie_send_liveness(sim, node, to, bytes);
	network_liveness(sim, node, to, bytes);
}

/* When an epoch ends, the module immediately runs a tick for each quiesced group. */
static void wake_leader(struct sim *sim, struct sim_node *node)
{
	if (!node->core.grant.quiesce.active || node->tick_at == sim->now)
		return;
	node->tick_at = sim->now;
	queue_push(sim, (struct sim_event){
		.at = sim->now, .type = SIM_TICK, .to = node->id, .starts = node->starts,
	});
}

/*
 * Act as if another group on the host had ended the liveness epoch. If the node is a quiesced
 * leader, it must now send heartbeats again.
 */
void remote_end_epoch(struct sim *sim, struct sim_node *node)
{
	if (!node->up || node->wake_at > sim->now)
		return;
	node->epoch.epoch++;
	sim_note(sim, "another group ends the liveness epoch of node %u (raise:%u)", node->id,
		 sim->ticks);
	wake_leader(sim, node);
}

void remote_step(struct sim *sim, struct sim_node *node, uint32_t bits)
{
	const uint64_t now = node_ms(sim, node);
	uint32_t i;

	if (bits & PAXOS_STEP_EPOCH_OVER) {
		node->epoch.epoch++;
		wake_leader(sim, node);
	}
	if (!(bits & PAXOS_STEP_LIVENESS))
		return;
	for (i = 0; i < sim->n_nodes; i++)
		if (i + 1U != node->id)
			paxos_liveness_want(&node->liveness[i], node->core.config.heartbeat, now,
					    paxos_quiesce_until(&node->core));
	queue_liveness(sim, node);
}

void remote_timer(struct sim *sim, struct sim_node *node, uint32_t starts)
{
	const uint64_t now = node_ms(sim, node);
	uint8_t to;

	if (!node->up || starts != node->starts || node->liveness_at != sim->now)
		return;
	node->liveness_at = 0;
	for (to = 1; to <= sim->n_nodes; to++)
		if (paxos_liveness_due(&node->liveness[to - 1], now) <= now)
			send_liveness(sim, node, to, false);
	queue_liveness(sim, node);
}

void remote_deliver(struct sim *sim, struct sim_node *node, const struct sim_event *event)
{
	const struct paxos_msg msg = { .type = PAXOS_WIRE_LIVENESS };
	struct paxos_liveness *liveness = &node->liveness[event->from - 1];
	enum paxos_reason reason;
	struct paxos_liveness_msg beat;

	reason = paxos_liveness_read(event->bytes, &beat);
	if (!network_tag_holds(sim, node, event,
			       paxos_tag_check_liveness(paxos_keyring_sends(&node->core.keys),
							event->bytes)))
		return;
	if (reason != PAXOS_REASON_OK) {
		sim_fail(sim, "codec: node %u: cannot decode LIVENESS from node %u: %s", node->id,
			 event->from, paxos_reason_name(reason));
		return;
	}
	trace_message(sim, event->from, node->id, &msg, "");
	reason = paxos_liveness_receive(liveness, &node->epoch, &beat, node_ms(sim, node));
	if (reason != PAXOS_REASON_OK)
		trace_dropped(sim, node, &msg, reason);
	else if (paxos_liveness_needs_answer(liveness, &beat, node_ms(sim, node)))
		send_liveness(sim, node, event->from, true);
}

const struct paxos_node_status *remote_status(struct sim *sim, struct sim_node *node,
					      struct paxos_node_status heard[PAXOS_NODE_MAX])
{
	uint32_t i;

	for (i = 0; i < sim->n_nodes; i++)
		heard[i] = node->liveness[i].heard;
	return heard;
}
