// SPDX-License-Identifier: GPL-2.0
/*
 * Some devices offer UDP segmentation, but lose or garble the packets that use it (trains). Lost
 * values cannot prove that, because a full queue also drops mostly trains. So after a loss, a trial
 * sends four equal probes: two as a train, and then two singly. A queue that has room for the last
 * two had room for the train, and random loss does not hit only the train in trial after trial.
 */
#include "offload.h"
#include "rtt.h"

#define PROBES		4
#define PROBE_LENGTH	(PAXOS_WIRE_MAX + 8)	/* the least that a PATH may have */

/* The bits of the probes in &paxos_offload.answers. */
#define TRAIN		0x3
#define SINGLES		0xc

/* At any rate of random loss, at most one trial in four fails. */
#define FAILURES	16

/* After trials that have found nothing, further losses start none for this time. */
#define REST_MS		1000

/* The pause between trials doubles within these limits while a member gets no trains. */
#define RETRY_FIRST_MS	2000
#define RETRY_MAX_MS	64000

static void begin_trial(struct paxos_core *core, u8 node, struct paxos_outbox *ob)
{
	struct paxos_peer *peer = paxos_core_peer(core, node);
	struct paxos_offload *o = &peer->offload;
	unsigned int i;

	o->due_at = core->now + paxos_rto_ms(core, &peer->flow.rtt);
	if (ob->n_out + PROBES > ob->max_out)
		return;
	o->nonce = core->features_nonce + 1;
	o->answers = 0;
	for (i = 0; i < PROBES; i++) {
		struct paxos_out *out =
			paxos_outbox_message(ob, PAXOS_WIRE_PATH, paxos_node_bit(node));

		out->msg.path.nonce = ++core->features_nonce;
		out->msg.path.length = PROBE_LENGTH;
		out->msg.path.begins_train = !i;
	}
}

static void end_trials(struct paxos_core *core, u8 node)
{
	struct paxos_offloads *all = &core->offloads;
	const u64 others = ~paxos_node_bit(node);

	all->used &= others;
	all->doubted &= others;
	all->broken &= others;
	all->on_trial &= others;
	core->peer[node - 1].offload = (struct paxos_offload){ .due_at = core->now + REST_MS };
}

static void judge_trial(struct paxos_core *core, u8 node)
{
	struct paxos_offload *o = &paxos_core_peer(core, node)->offload;

	o->nonce = 0;
	if ((o->answers & TRAIN) == TRAIN)
		return end_trials(core, node);
	if (o->failures < FAILURES) {
		/* A device may be broken on a lossy path too, so keep a part of the count. */
		if ((o->answers & SINGLES) == SINGLES)
			o->failures++;
		else
			o->failures /= 2;
	}
	if (!o->failures)
		return end_trials(core, node);
	if (o->failures < FAILURES)
		return;
	core->offloads.broken |= paxos_node_bit(node);
	o->pause = o->pause ? min_t(u32, 2 * o->pause, RETRY_MAX_MS) : RETRY_FIRST_MS;
	o->due_at = core->now + o->pause;
}

static void tick_member(struct paxos_core *core, u8 node, struct paxos_outbox *ob)
{
	const struct paxos_offload *o = &paxos_core_peer(core, node)->offload;

	if (core->now >= o->due_at && o->nonce)
		judge_trial(core, node);
	if (core->now < o->due_at)
		return;
	/* This also ends the trials of a member that was deleted. */
	if (core->members & paxos_node_bit(node))
		begin_trial(core, node, ob);
	else
		end_trials(core, node);
}

/* Judge and begin the trials that are due. For @trained, see &paxos_event.trained. */
noinline void paxos_offload_tick(struct paxos_core *core, u64 trained, struct paxos_outbox *ob)
{
	struct paxos_offloads *all = &core->offloads;
	u64 nodes;

	all->used |= trained;
	all->doubted &= all->used;
	all->on_trial |= all->doubted;
	for (nodes = all->on_trial; nodes; nodes &= nodes - 1)
		tick_member(core, (u8)(__ffs64(nodes) + 1), ob);
}

/* Take the answer to a PATH. Returns false if it belongs to no open trial. */
bool paxos_offload_answered(struct paxos_core *core, u8 from, u64 nonce)
{
	struct paxos_offload *o = &paxos_core_peer(core, from)->offload;

	if (!o->nonce || nonce - o->nonce >= PROBES)
		return false;
	o->answers |= (u8)BIT_ULL(nonce - o->nonce);
	return true;
}

/* Get the time in ms at which the next trial begins or ends. */
noinline u64 paxos_offload_deadline(const struct paxos_core *core)
{
	u64 nodes, deadline = U64_MAX;

	for (nodes = core->offloads.on_trial; nodes; nodes &= nodes - 1)
		deadline = min(deadline, core->peer[__ffs64(nodes)].offload.due_at);
	return deadline;
}
