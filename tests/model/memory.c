// SPDX-License-Identifier: GPL-2.0
/*
 * This file runs events on the current node. The current node is the node that is in the variable
 * mem. It consists of a core, the memory of that core, and a proposer. To run another node or
 * another state, the search copies a saved memory into mem. The address of mem never changes, so
 * the pointers in the saved copy remain valid.
 *
 * Time does not advance. Some timers only send the same message again. The model does not need
 * these timers, because a sent message may arrive at any time, and any number of times. Other
 * timers, such as the timeout of a proposer, change the behaviour of a node. The expiry of such a
 * timer is an event that may happen at any time.
 */
#include <stdlib.h>

#include "model.h"

#define WAKE		1000	/* time of the proposer's timer */

struct memory mem;
u32 sent[SENT_MAX];
u32 n_sent;

void send_message(u32 message)
{
	if (n_sent == SENT_MAX)
		die("a step sends more than %u messages", SENT_MAX);
	sent[n_sent++] = message;
}

static void give_chunks(void)
{
	unsigned int i;

	paxos_pool_init(&mem.pool, 1 << 20);
	for (i = SMALLS; i > 0; i--)
		paxos_pool_give(&mem.pool, PAXOS_CHUNK_SMALL, mem.small[i - 1]);
	paxos_pool_give(&mem.pool, PAXOS_CHUNK_PAGE, mem.page);
}

static u8 first_role(u8 node)
{
	return setup.voters & paxos_node_bit(node) ? PAXOS_ROLE_VOTER : PAXOS_ROLE_LEARNER;
}

void memory_boot(u8 node, u8 starts)
{
	struct paxos_config config = {
		.group = 7,
		.node = node,
		.role = first_role(node),
		.window = setup.window,
		.window_bytes = 1 << 16,
		.quorum_1 = setup.quorum_1,
		.quorum_2 = setup.quorum_2,
		.fast = setup.fast,
		.heartbeat = has_leader() ? 10 : 0,
		.timeout_min = has_leader() ? 50 : 0,
		.timeout_max = has_leader() ? 100 : 0,
		.boot = 1,
		.incarnation = { node, starts },
	};
	unsigned int i;

	memset(&mem, 0, sizeof(mem));
	give_chunks();
	paxos_core_init(&mem.core, &config, &mem.pool, mem.dir, 1, true, NOW);
	for (i = 1; i <= setup.nodes; i++) {
		struct paxos_event ev = { .type = PAXOS_EVENT_MEMBER };

		if (i == node)
			continue;
		ev.member.node = (u8)i;
		ev.member.role = first_role((u8)i);
		memory_step(&ev);
	}
	mem.starts = starts;
	proposer_init(&mem.proposer, 1);
}

static void send_out(const struct paxos_out *out, u8 to)
{
	struct paxos_msg msg = out->msg;
	struct paxos_header header;

	/* The model does not use the nonces of a HELLO, see receive_message(). */
	if (msg.type == PAXOS_WIRE_HELLO) {
		msg.hello.nonce = 0;
		msg.hello.echo = 0;
	}
	paxos_core_header(&mem.core, &header);
	send_message(message_intern(&header, &msg, to));
}

/*
 * Add a message from the outbox to sent[], one time for each receiver. If a message has no
 * receivers, the core has sent it to its own node and has handled it in the same step. Add such a
 * message too, so that the checks see the promises and votes that a node gives to itself.
 */
static void take_message(const struct paxos_out *out)
{
	u8 self = mem.core.config.node;
	u8 to;

	if (!(setup.types & 1U << out->msg.type) || reads_loses(&out->msg))
		return;
	/*
	 * After the group is initialized, keep a HELLO only if its sender has restarted without its
	 * memory. The HELLOs that were sent during the initialization may still arrive at any time.
	 * Further HELLOs of the other nodes would only add states. Such a HELLO would report a
	 * newer highest ballot or decided prefix. But other messages report the ballot, too, and
	 * the prefix has no effect on votes.
	 */
	if (out->msg.type == PAXOS_WIRE_HELLO && mem.core.state != PAXOS_STATE_CONFIGURED &&
	    mem.initialized)
		return;
	if (!out->to)
		send_out(out, self);
	for (to = 1; to <= setup.nodes; to++)
		if (out->to & paxos_node_bit(to))
			send_out(out, to);
}

/*
 * The library's proposer does not know about changes of the membership. So if the proposer has
 * proposed such a change, tell the proposer that the change is an ordinary value.
 */
static u8 kind_for_proposer(u8 kind)
{
	return kind == PAXOS_KIND_MEMBERSHIP ? PAXOS_KIND_VALUE : kind;
}

static void take_note(const struct paxos_note *note)
{
	const struct proposer *p = &mem.proposer;
	struct letter *l;
	u16 i;

	if (note->type == PAXOS_NOTE_ALARM)
		violated("alarm %u at node %u, instance %llu, member %u", note->reason,
			 mem.core.config.node, (unsigned long long)note->instance, note->node);
	if (note->type != PAXOS_NOTE_PROMISE && note->type != PAXOS_NOTE_REFUSED &&
	    note->type != PAXOS_NOTE_CHOSEN)
		return;
	reads_note(note);
	/* Drop the note if the proposer would ignore it. */
	if (p->phase == PROPOSER_IDLE ||
	    (note->type != PAXOS_NOTE_CHOSEN && note->ballot != p->ballot.ballot))
		return;
	if (mem.letters == LETTERS || note->n_entries > VOTES)
		die("more notes than a node's memory has room for");
	l = &mem.letter[mem.letters++];
	memset(l, 0, sizeof(*l));
	l->note = *note;
	l->note.entry = NULL;
	l->note.kind = kind_for_proposer(note->kind);
	for (i = 0; i < note->n_entries; i++) {
		const struct paxos_entry *e = &note->entry[i];

		l->vote[i].instance = e->instance;
		l->vote[i].ballot = e->ballot;
		l->vote[i].client = e->id.client;
		l->vote[i].sequence = e->id.sequence;
		l->vote[i].digest = e->id.digest;
		l->vote[i].kind = kind_for_proposer(e->kind);
		l->vote[i].length = e->length;
		l->vote[i].chosen = e->chosen;
	}
}

void memory_step(struct paxos_event *ev)
{
	static struct paxos_outbox ob;
	u16 i;

	paxos_outbox_init(&ob);
	if (!ev->now)
		ev->now = NOW;
	paxos_step(&mem.core, ev, &ob);
	if (ob.lost || ev->reason == PAXOS_REASON_POOL_EMPTY || ev->reason == PAXOS_REASON_FULL ||
	    ev->error == -EAGAIN || ev->error == -ENOSPC)
		die("a node's memory is too small: lost %u reason %s error %d", ob.lost,
		    paxos_reason_name(ev->reason), ev->error);
	for (i = 0; i < ob.n_out; i++)
		take_message(&ob.out[i]);
	for (i = 0; i < ob.n_notes; i++)
		take_note(&ob.note[i]);
	reads_check(ob.barriers);
	reads_check(mem.core.barriers.first);
	ob.barriers = NULL;
	if (ob.done)
		paxos_value_put(ob.done->value);
	paxos_outbox_release(&ob);
	paxos_pool_drain(&mem.pool);
}

static void perform(const struct proposer_outbox *todo);

static void feed(u64 now, const struct proposer_event *event)
{
	struct proposer_outbox out;

	proposer_step(&mem.proposer, now, event, &out);
	perform(&out);
}

static void fail(int error)
{
	struct proposer_event ev = { .type = PROPOSER_FAILED };

	if (error != -ESTALE && error != -ENOBUFS && error != -EPERM && error != -ERANGE)
		ev.type = PROPOSER_FAILED_FOR_GOOD;
	feed(0, &ev);
}

static void get(u64 above)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_HAND_OUT };
	struct proposer_event got = { .type = PROPOSER_BALLOT };
	const struct paxos_quorum *q = &mem.core.membership.options.quorum;
	unsigned int i;

	/* If the proposer has used up its ballots, let it wait for an answer that never comes. */
	if (!mem.rounds)
		return;
	mem.rounds--;
	for (i = 0; i < PROPOSALS && mem.taken[i]; i++)
		;
	if (i == PROPOSALS)
		die("more than %u ballots at a time", PROPOSALS);
	memset(&mem.proposal[i], 0, sizeof(mem.proposal[i]));
	ev.hand_out.proposal = &mem.proposal[i];
	ev.hand_out.owner = OWNER;
	ev.hand_out.above = above;
	memory_step(&ev);
	if (ev.error)
		return fail(ev.error);
	mem.taken[i] = true;
	got.ballot.ballot = ev.ballot;
	got.ballot.next = ev.instance;
	got.ballot.voters = q->voters;
	got.ballot.quorum_1 = q->phase_1;
	got.ballot.quorum_2 = q->phase_2;
	got.ballot.quorum_fast = q->fast;
	feed(0, &got);
}

/* Write to @bytes the log entry that changes the voters. Returns the length of the entry. */
static u32 write_change(u8 *bytes)
{
	struct paxos_options options = mem.core.first.options;
	struct paxos_wire_change w = { .base = cpu_to_be64(mem.core.first.version) };
	u32 length = sizeof(w);
	u64 nodes;

	options.voters = setup.change;
	paxos_quorum_default(&options.quorum, hweight64(setup.change));
	paxos_wire_write_options(&w.options, &options);
	w.seats = options.quorum.voters;
	memcpy(bytes, &w, sizeof(w));
	for (nodes = setup.change; nodes; nodes &= nodes - 1) {
		struct paxos_wire_seat seat = { .node = (u8)(__ffs64(nodes) + 1) };
		const bool forgets = setup.crash & ~setup.durable & paxos_node_bit(seat.node);

		seat.incarnation[0] = seat.node;
		seat.incarnation[1] = forgets ? 2 : 1;
		memcpy(bytes + length, &seat, sizeof(seat));
		length += sizeof(seat);
	}
	return length;
}

struct paxos_value *memory_value(u64 client, u64 sequence)
{
	const bool changes = setup.change && client == 1 && sequence == 1;
	u8 bytes[256] = { (u8)client, (u8)sequence };
	u32 length = changes ? write_change(bytes) : 4;
	struct paxos_value *value;

	value = paxos_value_alloc(&mem.pool, length,
				  changes ? PAXOS_KIND_MEMBERSHIP : PAXOS_KIND_VALUE, NULL);
	if (!value)
		die("a node's memory is too small for its value");
	value->id.client = client;
	value->id.sequence = sequence;
	paxos_value_write(value, 0, bytes, length);
	value->id.digest = paxos_value_digest(value, mem.core.descent.origin);
	return value;
}

static void do_accept(const struct proposer_action *action)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_ACCEPT };
	struct paxos_value *value = NULL;

	ev.accept.owner = OWNER;
	ev.accept.ballot = action->ballot;
	ev.accept.instance = action->instance;
	if (action->type == PROPOSER_ACCEPT)
		value = memory_value(mem.proposer.own.client, mem.proposer.own.sequence);
	ev.accept.value = value;
	ev.accept.id.client = action->value.client;
	ev.accept.id.sequence = action->value.sequence;
	ev.accept.id.digest = action->value.digest;
	memory_step(&ev);
	paxos_value_put(value);
	paxos_pool_drain(&mem.pool);
	if (ev.error)
		fail(ev.error);
}

static void prepare(const struct proposer_action *action)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_PREPARE };

	ev.prepare.owner = OWNER;
	ev.prepare.ballot = action->ballot;
	/* A nonce only has to differ between the ballots of a node. */
	ev.prepare.nonce = 100u * mem.starts + mem.rounds;
	ev.prepare.instance = action->instance;
	ev.prepare.single = !(setup.all & paxos_core_self(&mem.core));
	memory_step(&ev);
	if (ev.error)
		fail(ev.error);
}

static void drop(u64 ballot)
{
	struct paxos_event ev = { .type = ballot ? PAXOS_EVENT_DROP : PAXOS_EVENT_DROP_OWNER };

	ev.drop.owner = OWNER;
	ev.drop.ballot = ballot;
	memory_step(&ev);
	for (; ev.dropped; ev.dropped = ev.dropped->next)
		mem.taken[ev.dropped - mem.proposal] = false;
}

static void perform(const struct proposer_outbox *todo)
{
	unsigned int i;

	for (i = 0; i < todo->count; i++) {
		const struct proposer_action *action = &todo->actions[i];

		/*
		 * In one step, the proposer may first ask to drop a ballot. Then it asks for at
		 * most one other action. So return after that other action. That action may cause
		 * further steps of the proposer. The actions of those steps run in a nested call of
		 * this function.
		 */
		switch (action->type) {
		case PROPOSER_DROP:
			drop(action->ballot);
			break;
		case PROPOSER_GET:
			return get(action->ballot);
		case PROPOSER_PREPARE:
			return prepare(action);
		case PROPOSER_ACCEPT:
		case PROPOSER_ADOPT:
			return do_accept(action);
		case PROPOSER_DONE:
			return;
		}
	}
}

static void receive_note(void)
{
	struct letter l = mem.letter[0];
	const struct paxos_note *n = &l.note;
	struct proposer_event ev = { .type = PROPOSER_CHOSEN };

	mem.letters--;
	memmove(&mem.letter[0], &mem.letter[1], mem.letters * sizeof(l));
	memset(&mem.letter[mem.letters], 0, sizeof(l));
	if (n->type == PAXOS_NOTE_PROMISE) {
		ev.type = PROPOSER_PROMISE;
		ev.promise = (struct paxosnl_promise){
			.ballot = n->ballot, .node = n->node, .from = n->from, .upto = n->upto,
			.trim = n->trim, .votes = l.vote, .count = n->n_entries,
			.whole = n->whole, .quorum = n->quorum,
		};
	} else if (n->type == PAXOS_NOTE_REFUSED) {
		ev.type = PROPOSER_REFUSED;
		ev.refused = (struct paxosnl_refused){
			.ballot = n->ballot, .node = n->node, .instance = n->instance,
			.refusal = n->reason, .highest = n->highest,
		};
	} else {
		ev.chosen = (struct paxosnl_chosen){
			.ballot = n->ballot, .instance = n->instance, .client = n->id.client,
			.sequence = n->id.sequence, .digest = n->id.digest, .kind = n->kind,
		};
	}
	feed(0, &ev);
}

/*
 * A real node uses nonces to detect replayed HELLOs. In the model, nonces would make every state
 * differ from all earlier states. So treat each HELLO as if it echoed the receiver's last nonce. As
 * a result, the node accepts more HELLOs than a real node would.
 */
static void receive_message(u32 id)
{
	struct message m = *message_get(id);
	struct paxos_event ev = { .type = PAXOS_EVENT_MESSAGE };
	struct paxos_peer *peer = paxos_core_peer(&mem.core, m.header.sender);

	mem.core.nonce = 1;
	peer->proved = 0;
	if (m.msg.type == PAXOS_WIRE_HELLO)
		m.msg.hello.echo = 1;
	m.msg.entry = m.entry;
	ev.message.header = &m.header;
	ev.message.msg = &m.msg;
	memory_step(&ev);
	mem.core.nonce = 1;
	peer->proved = 0;
}

static void become_durable(void)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_DURABLE, .durable.record = mem.submitted };

	memory_step(&ev);
	mem.back = mem.back_submitted;
	mem.back_submitted = 0;
}

/*
 * Make the current node the leader, in two calls. The first call, with @first 0, prepares a ballot
 * for all instances. The second call lets the node lead with that ballot from instance @first on.
 */
void memory_lead(u64 first)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_HAND_OUT,
		.hand_out = { .proposal = &mem.proposal[0], .owner = OWNER },
	};

	if (first) {
		ev = (struct paxos_event){
			.type = PAXOS_EVENT_GRANT,
			.grant = { OWNER, mem.proposal[0].ballot, first },
		};
	} else {
		memory_step(&ev);
		mem.taken[0] = true;
		ev = (struct paxos_event){
			.type = PAXOS_EVENT_PREPARE,
			.prepare = { OWNER, ev.ballot, 1, mem.core.log.prefix + 1, false },
		};
	}
	memory_step(&ev);
	if (ev.error)
		die("node %u cannot lead: %s", mem.core.config.node, ev.why);
}

void memory_submit(u64 sequence)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_SUBMIT, .submit = { &mem.submission, 1 } };

	mem.submission = (struct paxos_submission){ .owner = OWNER };
	mem.submission.value = memory_value(mem.core.config.node, sequence);
	memory_step(&ev);
}

static void submit_value(void)
{
	/*
	 * The node's proposer uses sequence 1, so the submitted value gets sequence 2. The
	 * exception is the node whose id is PROPOSERS_MAX. With sequence 2, value_index() would
	 * give its value the index of the no-op. So its value gets sequence 1.
	 */
	const u64 sequence = mem.core.config.node < PROPOSERS_MAX ? 2 : 1;

	mem.guesses = false;
	memory_submit(sequence);
}

void memory_event(u32 event)
{
	struct paxos_event tick = { .type = PAXOS_EVENT_TICK, .now = NOW + 100 };
	struct proposer_event timer = { .type = PROPOSER_TIMER };
	struct proposer_outbox out;

	switch (event) {
	case EVENT_START:
		mem.started = true;
		proposer_start(&mem.proposer, 0, mem.core.config.node, mem.starts, setup.pinned,
			       NEVER, &out);
		perform(&out);
		break;
	case EVENT_NOTE:
		receive_note();
		break;
	case EVENT_TIMER:
		feed(WAKE, &timer);
		break;
	case EVENT_TICK:
		memory_step(&tick);
		break;
	case EVENT_SUBMIT:
		mem.submitted = mem.core.record;
		break;
	case EVENT_DURABLE:
		become_durable();
		break;
	case EVENT_GUESS:
		submit_value();
		break;
	case EVENT_OVERDUE:
		mem.core.grant.fast.due_at = NOW;
		tick.now = NOW;
		memory_step(&tick);
		break;
	case EVENT_CAMPAIGN ... EVENT_MESSAGE - 1:
		reads_event(event);
		break;
	default:
		receive_message(event - EVENT_MESSAGE);
	}
	while (mem.letters && !setup.async)
		receive_note();
}

static void normalize_proposer(void)
{
	struct proposer *p = &mem.proposer;

	/*
	 * If a waiting proposer has used up its ballots, it will do nothing more. Mark it as idle.
	 */
	if (!mem.rounds && (p->phase == PROPOSER_WAITING || p->phase == PROPOSER_GETTING))
		p->phase = PROPOSER_IDLE;
	if (p->phase == PROPOSER_IDLE)
		mem.letters = 0;
	p->since = 0;
	p->wake = WAKE;
	p->random = 1;
	p->rtt = 1;
	p->losses = 0;
	p->timeouts = 0;
}

/*
 * Stop the leader's timers, so that the leader keeps its grant until it sees a higher ballot. The
 * leader never closes its span of fast rounds, either. The search misses nothing by this, because
 * the span has only one instance, and closing such a span has the same effect as EVENT_OVERDUE.
 */
static void normalize_leader(struct paxos_core *core)
{
	struct paxos_grant *g = &core->grant;

	core->leader.deadline = NEVER;
	core->submissions.retry.at = NEVER;
	if (!g->ballot)
		return;
	g->heartbeat.due_at = NEVER;
	g->streams.retry.at = NEVER;
	/* A leader whose announcement is due counts as busy, and leaves out notices. */
	g->announce.due_at = 0;
	g->fast.due_at = g->fast.due_at ? NEVER : 0;
	g->fast.timeouts = 0;
	g->fast.penalty = 0;
}

/*
 * Give all streams the same number, or the search would not end. A source forgets a stream that it
 * has finished, so it serves the next one like a new one. Only a tick makes a stream time out.
 */
static void normalize_streams(struct paxos_core *core)
{
	struct paxos_catchup *c = &core->catchup;
	struct paxos_pull *p = &c->pull;
	unsigned int i;

	c->retry_ms = PAXOS_RETRY_MS;
	c->sequence = 0;
	c->stopped_at = 0;
	c->silent = 0;
	p->cautious = false;
	p->began_at = NOW;
	p->asked_at = NOW;
	p->retry_at = NOW + PAXOS_RETRY_MS;
	p->doubt_at = NOW + PAXOS_RETRY_MS;
	p->early.at = NEVER;
	p->arrived = 0;
	for (i = 0; i < setup.nodes; i++)
		if (!(core->supplies.nodes >> i & 1))
			core->peer[i].supply = (struct paxos_supply){ .stream = 0 };
}

/*
 * Set all times to fixed values. The times make no difference, because the expiry of a timer is an
 * event that the search chooses.
 */
void memory_normalize(void)
{
	struct paxos_core *core = &mem.core;
	struct paxos_proposal *p;
	unsigned int i;

	core->now = NOW;
	core->now_ns = 1000000ULL * NOW;
	core->hello_at = mem.starts > 1 && core->volatile_store ? NOW : NEVER;
	core->init_at = NEVER;
	normalize_streams(core);
	for (p = core->proposals; p; p = p->next) {
		p->retry.at = NOW + PAXOS_RETRY_MS;
		p->retry.us = 1000 * PAXOS_RETRY_MS;
	}
	for (i = 0; i < setup.nodes; i++)
		core->peer[i].heard_at = NOW;
	if (has_leader())
		normalize_leader(core);
	normalize_proposer();
	reads_normalize();
}

/*
 * Reduce the node to what a journal restores: its incarnation, promises, votes and chosen values.
 * The node loses its counts of votes, its partly received values, and the ballots of its proposer.
 */
void memory_scrub(void)
{
	struct paxos_core *core = &mem.core;
	u64 s;

	drop(0);
	for (s = 1; s <= core->log.top; s++) {
		struct paxos_slot *slot = paxos_log_find(&core->log, s);

		if (!slot)
			continue;
		slot->record = 0;
		memset(&slot->tally, 0, sizeof(slot->tally));
		if (slot->reassembly.value)
			paxos_log_set_reassembly(&core->log, slot, NULL);
	}
	paxos_pool_drain(&mem.pool);
	for (s = 0; s < PAXOS_SPAN_MAX; s++)
		if (core->fast.tally[s])
			paxos_pool_put(&mem.pool, PAXOS_CHUNK_SMALL, core->fast.tally[s]);
	memset(&core->fast, 0, sizeof(core->fast));
	memset(&core->catchup, 0, sizeof(core->catchup));
	core->highest_seen = core->highest_promised;
	core->durable = core->record;
	mem.submitted = core->record;
	core->promise.record = 0;
	mem.letters = 0;
	mem.back = 0;
	mem.back_submitted = 0;
	mem.crashes = 0;
	mem.starts = 2;
	mem.started = false;
	mem.guesses = false;
	proposer_init(&mem.proposer, 1);
	memory_normalize();
}

/*
 * Show the checks the votes that the journal has restored, as messages that no other node gets.
 * Such a vote is durable and may complete a pair, even if the crash came before its ACCEPTED.
 */
void memory_show_votes(void)
{
	struct paxos_entry entry = { .instance = 1 };
	struct paxos_out out = {
		.msg = { .type = PAXOS_WIRE_ACCEPTED, .n_entries = 1, .entry = &entry },
	};

	for (; entry.instance <= mem.core.log.top; entry.instance++) {
		const struct paxos_slot *slot = paxos_log_find(&mem.core.log, entry.instance);

		if (!slot || !slot->vval || slot->chosen)
			continue;
		entry.id = slot->vval->id;
		out.msg.accepted.ballot = slot->vbal;
		take_message(&out);
	}
}

static bool wants_own_promise(void)
{
	const struct paxos_proposal *p;

	for (p = mem.core.proposals; p; p = p->next)
		if (p->phase == PAXOS_PHASE_PREPARING && !(p->whole & paxos_core_self(&mem.core)))
			return true;
	return false;
}

/*
 * Returns the events that can happen now, one bit for each. Arrivals of messages are not included.
 */
u32 memory_specials(void)
{
	const struct proposer *p = &mem.proposer;
	const struct paxos_core *core = &mem.core;
	u32 events = reads_specials();

	if (!mem.started && mem.rounds && core->state == PAXOS_STATE_VOTING)
		events |= 1U << EVENT_START;
	if (mem.letters)
		events |= 1U << EVENT_NOTE;
	if (p->phase != PROPOSER_IDLE && (mem.rounds || setup.drops))
		events |= 1U << EVENT_TIMER;
	if (core->volatile_store ? core->state == PAXOS_STATE_CONFIGURED : wants_own_promise())
		events |= 1U << EVENT_TICK;
	/*
	 * A learner that lacks a decided value asks a member for it. The tick lets this request
	 * time out, so that the learner can ask another member. Voters get no such tick in the
	 * model.
	 */
	if (core->state == PAXOS_STATE_LEARNING && core->catchup.target > core->log.prefix)
		events |= 1U << EVENT_TICK;
	if (core->record > mem.submitted && mem.submitted == core->durable)
		events |= 1U << EVENT_SUBMIT;
	if (mem.submitted > core->durable)
		events |= 1U << EVENT_DURABLE;
	if (mem.guesses)
		events |= 1U << EVENT_GUESS;
	if (core->grant.fast.due_at)
		events |= 1U << EVENT_OVERDUE;
	if (mem.crashes)
		events |= 1U << EVENT_CRASH;
	return events;
}
