// SPDX-License-Identifier: GPL-2.0
/*
 * This file computes the canonical form of a node's memory. It reads the memory from the variable
 * mem. The canonical form contains everything that determines the node's behaviour, and nothing
 * else. For example, it leaves out the addresses of chunks, the numbers of records, and all times.
 *
 * The search treats two memories with the same form as the same state. With the option twins=1, the
 * search checks that such memories really behave in the same way.
 */
#include "fast/fast.h"
#include "model.h"
#include "replica/catchup.h"

static u64 *out;
static u32 n;

static void put(u64 x)
{
	if (n == CANON_MAX)
		die("a canonical form of more than %u words", CANON_MAX);
	out[n++] = x;
}

static void put_id(const struct paxos_vid *id)
{
	put(id->client);
	put(id->sequence);
	put(id->digest);
}

static void put_value(const struct paxos_value *value)
{
	put(!!value);
	if (value)
		put_id(&value->id);
}

/*
 * Leave out the number of a record. Store only the state of the record: durable, being written, or
 * waiting for a write.
 */
static void put_record(u64 record)
{
	put(record <= mem.core.durable ? 0 : record <= mem.submitted ? 1 : 2);
}

static void put_slot(const struct paxos_slot *slot)
{
	put(slot->promised);
	put(slot->nonce);
	put(slot->vbal);
	put_value(slot->vval);
	put_value(slot->chosen);
	put_record(slot->record);
	/* Votes are not counted any more once the value is chosen. */
	if (!slot->chosen) {
		put(slot->tally.ballot);
		if (slot->tally.ballot) {
			put_id(&slot->tally.id);
			put(slot->tally.voters);
		}
	}
	put_value(slot->reassembly.value);
	if (slot->reassembly.value) {
		put(slot->reassembly.ballot);
		put(slot->reassembly.missing);
		put(slot->reassembly.contested);
		put((u64)slot->reassembly.from << 8 | slot->reassembly.flags);
	}
}

static void put_log(const struct paxos_log *log)
{
	u64 s;

	put(log->prefix);
	put(log->trim);
	put(log->top);
	put(log->hash);
	for (s = 1; s <= log->top; s++) {
		const struct paxos_slot *slot = paxos_log_find(log, s);

		put(!!slot);
		if (slot)
			put_slot(slot);
	}
}

static void put_proposals(const struct paxos_core *core)
{
	const struct paxos_proposal *p;
	unsigned int i;

	for (p = core->proposals; p; p = p->next) {
		put(p->ballot);
		put(p->nonce);
		put((u64)p->from << 32 | p->instance << 16 | p->phase << 8 | p->single);
		put(p->whole << 8 | p->reporter);
		put(p->reported);
		put(p->waits);
		for (i = 0; i < setup.nodes; i++)
			put(p->page[i]);
		put_id(&p->id);
		put_value(p->value);
	}
	put(0);
}

static void put_peers(const struct paxos_core *core)
{
	unsigned int i;

	for (i = 0; i < setup.nodes; i++) {
		const struct paxos_peer *peer = &core->peer[i];

		put((u64)peer->heard << 32 | (u64)!peer->differs << 24 | (u64)peer->state << 16 |
		    (u64)peer->incarnation[1] << 8 | !!peer->identity[0]);
		put(peer->prefix << 32 | peer->trim);
	}
}

static void put_catchup(const struct paxos_catchup *c)
{
	const struct paxos_pull *p = &c->pull;

	put(c->target << 32 | c->votes);
	put((u64)c->source << 8 | (u64)c->source_chosen << 1 | c->answered);
	put(p->have << 48 | p->checked << 32 | p->next << 16 | p->upto);
	put(p->doubted << 32 | (u64)p->stream << 16 | (u64)p->source << 8 | p->blocked);
}

/* A stream waits at its source until the source has learned the next value. */
static void put_supplies(const struct paxos_core *core)
{
	u64 nodes;

	put(core->supplies.nodes);
	for (nodes = core->supplies.nodes; nodes; nodes &= nodes - 1) {
		const struct paxos_supply *s = &core->peer[__ffs64(nodes)].supply;

		put(s->next << 32 | s->upto << 1 | s->votes);
	}
}

/*
 * The order of the values in the tally makes no difference, so list them in the order of their
 * voters.
 */
static void put_fast_tally(const struct paxos_fast_tally *tally)
{
	unsigned int voter, i;

	put(tally->voted << 1 | tally->fetching);
	for (voter = 0; voter < setup.nodes; voter++)
		for (i = 0; i < PAXOS_FAST_VALUES; i++)
			if (tally->voters[i] >> voter & 1)
				put(value_index(&tally->id[i]));
}

static void put_fast(const struct paxos_core *core)
{
	const struct paxos_fast_tally *tally = paxos_fast_tally(core, FAST_INSTANCE);
	const struct paxos_submissions *all = &core->submissions;
	const struct paxos_slot *slot = paxos_log_find(&core->log, FAST_INSTANCE);
	const struct paxos_coordination *c = &core->grant.fast;

	put(core->fast.span.ballot << 1 | core->fast.span.closed);
	put(core->fast.next << 1 | mem.guesses);
	/*
	 * The core remembers which node asked for a fast vote, so that it can answer that node when
	 * the vote is durable. After the vote is durable, it makes no difference which node asked.
	 */
	put(slot && slot->record > core->durable ? core->fast.submitter[FAST_INSTANCE] : 0);
	put(core->leader.ballot);
	put(all->oldest ? all->oldest->ballot << 2 | !!all->next_to_send << 1 | 1 : 0);
	put(core->grant.next << 32 | c->announced << 24 | c->overdue << 16 | !!c->due_at);
	if (tally && core->log.prefix < FAST_INSTANCE)
		put_fast_tally(tally);
	put(0);
}

static void put_notices(const struct paxos_core *core)
{
	const struct paxos_grant *g = &core->grant;
	unsigned int i;

	put(g->announce.unnoticed << 1 | g->announce.busy);
	for (i = 0; g->ballot && i < setup.nodes; i++)
		put(core->peer[i].stream.told << 32 | core->peer[i].stream.noticed);
}

static void put_questions(const struct paxos_core *core)
{
	const struct paxos_questions *all = &core->questions;
	const struct paxos_barrier *b;
	u64 serial;

	put(mem.reads.begun << 1 | mem.reads.repeated);
	put(all->asked << 32 | all->answered << 2 | all->kept << 1 | all->polls_fail);
	put(all->ballot);
	for (serial = all->answered + 1; serial <= all->asked; serial++)
		put(all->ring[serial].loyal << 32 | all->ring[serial].point);
	for (b = core->barriers.first; b; b = b->next)
		put(b->question << 32 | b->cookie << 16 | b->point);
	put(0);
}

static void put_confirmations(const struct paxos_core *core)
{
	const struct paxos_grant *g = &core->grant;
	unsigned int i;

	put(mem.reads.reported.client);
	put(core->leader.last_ballot);
	put(g->first << 32 | g->announce.waiting << 16 | g->reads.members << 1 | g->proved);
	put(min(g->heartbeat.number, mem.reads.last_beat + 1));
	put(min(g->reads.exchange, mem.reads.last_beat + 1));
	for (i = 0; i < setup.nodes; i++) {
		put(g->heartbeat.answered[i]);
		if (!(g->reads.members >> i & 1))
			continue;
		put(core->read[i].number);
		put(core->read[i].point << 32 | min(core->read[i].beat, mem.reads.last_beat + 1));
	}
}

static void put_core(const struct paxos_core *core)
{
	put((u64)core->state << 8 | core->config.incarnation[1]);
	put(core->membership.version << 1 | core->removed);
	put(core->config.boot);
	put(core->promise.ballot);
	put(core->promise.nonce);
	put(core->promise.from);
	put_record(core->promise.record);
	put(core->highest_seen);
	put(core->highest_promised);
	put_log(&core->log);
	put_proposals(core);
	if (paxos_catchup_has_work(core))
		put_catchup(&core->catchup);
	put_supplies(core);
	put_peers(core);
	if (has_leader()) {
		put_fast(core);
		put_notices(core);
	}
	if (setup.reading) {
		put_questions(core);
		put_confirmations(core);
	}
}

/* Sort the promises by node, because their order makes no difference. */
static void put_replies(const struct proposer *p)
{
	unsigned int node, i;

	for (node = 1; node <= setup.nodes; node++)
		for (i = 0; i < p->count; i++) {
			const struct rule_reply *r = &p->replies[i];

			if (r->node != node)
				continue;
			put((u64)node << 8 | (u64)r->voted << 2 | (u64)r->chosen << 1 |
			    p->whole[i]);
			put(r->ballot);
			put(r->value.client << 8 | r->value.sequence);
		}
}

static void put_proposer(const struct proposer *p)
{
	put((u64)mem.started << 16 | (u64)mem.rounds << 8 | p->phase);
	if (p->phase == PROPOSER_IDLE)
		return;
	put(p->open << 8 | p->opened);
	put(p->ballot.ballot);
	put(p->ballot.next);
	put(p->instance);
	put(p->floor);
	put(p->highest);
	if (p->phase == PROPOSER_PREPARING)
		put_replies(p);
	put(p->refused << 32 | p->trimmed);
}

static void put_letters(void)
{
	u32 i, k;

	put(mem.letters);
	for (i = 0; i < mem.letters; i++) {
		const struct letter *l = &mem.letter[i];

		put((u64)l->note.type << 32 | (u64)l->note.node << 24 |
		    (u64)l->note.reason << 16 | (u64)l->note.whole << 8 | l->note.n_entries);
		put(l->note.ballot);
		put(l->note.highest);
		put(l->note.instance);
		put(l->note.from);
		put(l->note.upto);
		put_id(&l->note.id);
		for (k = 0; k < l->note.n_entries; k++) {
			put(l->vote[k].instance << 8 | l->vote[k].chosen);
			put(l->vote[k].ballot);
			put(l->vote[k].client << 8 | l->vote[k].sequence);
		}
	}
}

static void put_disk(void)
{
	put_record(mem.core.awaited);
	put(mem.core.record > mem.submitted);
	put(mem.submitted > mem.core.durable);
	put((u64)mem.back << 32 | mem.back_submitted);
	put((u64)mem.crashes << 8 | mem.starts);
}

/*
 * Returns a mask of the values that the node knows to be chosen. The mask has one byte for each
 * instance. Byte 0 is for instance 1. Within a byte, bit 0 is for the value whose value_index() is
 * 1, bit 1 is for index 2, and so on.
 */
u32 canon_claims(void)
{
	const struct paxos_log *log = &mem.core.log;
	const struct paxosnl_outcome *o = &mem.proposer.outcome;
	struct paxos_vid own = { mem.proposer.own.client, mem.proposer.own.sequence, 0 };
	u32 claims = 0;
	u64 s;

	for (s = 1; s <= log->top; s++) {
		const struct paxos_slot *slot = paxos_log_find(log, s);

		if (s > INSTANCES)
			die("more than four instances");
		if (!slot || !slot->chosen)
			continue;
		if (!value_index(&slot->chosen->id))
			violated("validity (P19): node %u learned a value that was never proposed",
				 mem.core.config.node);
		else
			claims |= 1U << (8 * (s - 1) + value_index(&slot->chosen->id) - 1);
	}
	/* If the proposer was told that its own value is chosen, include that value, too. */
	if (mem.proposer.phase == PROPOSER_IDLE && o->result == PAXOSNL_CHOSEN && o->instance)
		claims |= 1U << (8 * (o->instance - 1) + value_index(&own) - 1);
	return claims;
}

u32 canon(u64 words[CANON_MAX])
{
	out = words;
	n = 0;
	put(mem.core.config.node);
	put_core(&mem.core);
	put_proposer(&mem.proposer);
	put_letters();
	put_disk();
	put(canon_claims());
	return n * (u32)sizeof(u64);
}
