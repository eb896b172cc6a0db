// SPDX-License-Identifier: GPL-2.0
/*
 * This file stores the states of nodes, and the steps that lead from one state to the next. The
 * result of a step depends only on the node's memory and on the event. So the search runs each step
 * only one time, and stores the result.
 */
#include <setjmp.h>
#include <signal.h>
#include <stdlib.h>

#include "node.h"
#include "replica/learner.h"

#define LINE	64
#define LINES	(sizeof(struct memory) / LINE)

/*
 * A saved memory of a node. The memory is divided into pieces of LINE bytes. An image contains only
 * the pieces that differ from the node's initial memory, which is in base[].
 */
struct image {
	u32 n;
	u16 line[LINES];
	u8 bytes[LINES][LINE];
};

/*
 * struct own - the memory of a node, without the messages that it has sent
 * @image: the memory
 * @twin: another memory with the same canonical form (see canon.c), NULL = none
 * @specials: the possible events other than messages, one bit for each
 * @claims: the values that the node knows to be chosen, one bit for each
 * @node: node id
 * @starts: how often the node has started
 */
struct own {
	struct image *image;
	struct image *twin;
	u32 specials;
	u32 claims;
	u8 node;
	u8 starts;
};

/*
 * struct move - the stored result of an event
 * @own: number that identifies the memory before the event
 * @event: the event
 * @to: number that identifies the memory after the event
 * @sent: number that identifies the list of the messages that the event sent
 */
struct move {
	u32 own;
	u32 event;
	u32 to;
	u32 sent;
};

static struct memory base[NODES_MAX];
static u32 fresh_own[NODES_MAX];

static struct table canons;
static struct own *owns;
static u32 owns_room;

static struct table move_keys;
static struct move *moves;
static u32 moves_room;
static struct table lists;

/*
 * With fast rounds or pairs, node 1 is made the leader before the search begins. This variable
 * holds the number of messages that were sent up to that point. It is 0 without a leader.
 */
static u32 prologue;

/* The last event that ran. If there is a violation, this event has caused it. */
u32 node_bad_event;

static struct table node_keys;
static struct node *nodes;
static u32 nodes_room;

/* Save the current memory. There are many memories, so store only the differences from base[]. */
static struct image *save(void)
{
	static struct image image;
	const u8 *now = (const u8 *)&mem, *first;
	struct image *copy;
	size_t size, i;

	first = (const u8 *)&base[mem.core.config.node - 1];
	image.n = 0;
	for (i = 0; i < LINES; i++) {
		if (!memcmp(now + i * LINE, first + i * LINE, LINE))
			continue;
		image.line[image.n] = (u16)i;
		memcpy(image.bytes[image.n++], now + i * LINE, LINE);
	}
	size = sizeof(image.n) + image.n * (sizeof(u16) + LINE);
	copy = malloc(size);
	if (!copy)
		die("out of memory");
	copy->n = image.n;
	memcpy((u8 *)copy + sizeof(u32), image.line, image.n * sizeof(u16));
	memcpy((u8 *)copy + sizeof(u32) + image.n * sizeof(u16), image.bytes, image.n * LINE);
	return copy;
}

static void load(u8 node, const struct image *image)
{
	const u8 *line = (const u8 *)image + sizeof(u32);
	const u8 *bytes = line + image->n * sizeof(u16);
	u16 at;
	u32 i;

	mem = base[node - 1];
	for (i = 0; i < image->n; i++) {
		memcpy(&at, line + i * sizeof(at), sizeof(at));
		memcpy((u8 *)&mem + (size_t)at * LINE, bytes + i * LINE, LINE);
	}
}

static bool is_same(const struct image *a, const struct image *b)
{
	return a->n == b->n && !memcmp(a, b, sizeof(u32) + a->n * (sizeof(u16) + LINE));
}

/*
 * Returns the number that identifies the current memory. Memories with the same canonical form get
 * the same number. A memory with a new form is saved.
 */
static u32 intern(void)
{
	u64 words[CANON_MAX];
	struct own *own;
	bool fresh;
	u32 id;

	memory_normalize();
	id = table_put(&canons, words, canon(words), &fresh);
	if (fresh) {
		owns = grow(owns, id, &owns_room, sizeof(*owns));
		own = &owns[id];
		own->image = save();
		own->twin = NULL;
		own->specials = memory_specials();
		own->claims = canon_claims();
		own->node = mem.core.config.node;
		own->starts = mem.starts;
	} else if (setup.twins && !owns[id].twin) {
		struct image *image = save();

		if (is_same(image, owns[id].image))
			free(image);
		else
			owns[id].twin = image;
	}
	return id;
}

static sigjmp_buf aborted;

static void handle_abort(int signal)
{
	(void)signal;
	siglongjmp(aborted, 1);
}

/*
 * Treat a failed assertion of the core as a violation, so that the search prints the events that
 * led to the failure.
 */
static void run_event(u32 event)
{
	signal(SIGABRT, handle_abort);
	if (sigsetjmp(aborted, 1))
		violated("an assertion of the core failed, see above");
	else
		memory_event(event);
	signal(SIGABRT, SIG_DFL);
}

/*
 * Returns the number of the memory that the node would have after a restart from its journal.
 * Returns 0 if the node has no crash left.
 */
static u32 intern_scrubbed(void)
{
	static struct memory copy;
	u32 id;

	if (!mem.crashes)
		return 0;
	copy = mem;
	memory_scrub();
	id = intern();
	mem = copy;
	return id;
}

static u32 restore(u8 node, u32 own)
{
	if (has_leader()) {
		load(node, owns[own].image);
		memory_show_votes();
	}
	return own;
}

/* Load a saved memory, and run an event on it. Returns the number of the resulting memory. */
static u32 step_from(u8 node, const struct image *image, u32 event)
{
	load(node, image);
	n_sent = 0;
	if (event == EVENT_CRASH)
		return mem.core.volatile_store ? fresh_own[node - 1] : restore(node, mem.back);
	if (event == EVENT_SUBMIT)
		mem.back_submitted = intern_scrubbed();
	run_event(event);
	/* After a violation the memory may be inconsistent. */
	return verdict[0] ? 0 : intern();
}

static const struct move *move_of(u32 own, u32 event)
{
	const u32 key[] = { own, event };
	struct move *m;
	bool fresh;
	u32 id, to;

	id = table_put(&move_keys, key, sizeof(key), &fresh);
	if (!fresh)
		return &moves[id];
	to = step_from(owns[own].node, owns[own].image, event);
	moves = grow(moves, id, &moves_room, sizeof(*moves));
	m = &moves[id];
	m->own = own;
	m->event = event;
	m->to = to;
	m->sent = table_put(&lists, sent, n_sent * (u32)sizeof(*sent), NULL);
	return m;
}

/*
 * Check that memories with the same canonical form behave in the same way. A twin of a memory is
 * another memory with the same form. If a stored step starts from a memory that has a twin, run the
 * event of that step on the twin, too. Both results must be equal.
 */
u32 node_check_twins(void)
{
	u32 i, n = moves ? move_keys.n : 0, checked = 0;

	for (i = 0; i < n && !verdict[0]; i++) {
		const struct move m = moves[i];
		u32 len, to;
		const void *list;

		if (!owns[m.own].twin)
			continue;
		to = step_from(owns[m.own].node, owns[m.own].twin, m.event);
		list = table_get(&lists, m.sent, &len);
		if (to != m.to || len != n_sent * sizeof(*sent) || memcmp(list, sent, len))
			violated("equal canonical forms behave differently: event %u of memory %u",
				 m.event, m.own);
		checked++;
	}
	return checked;
}

static u32 node_intern(u8 id, u32 own, u32 history)
{
	const u32 key[] = { own, history };
	bool fresh;
	u32 state;

	state = table_put(&node_keys, key, sizeof(key), &fresh);
	if (!fresh)
		return state;
	nodes = grow(nodes, state, &nodes_room, sizeof(*nodes));
	nodes[state] = (struct node){
		.own = own,
		.history = history,
		.claims = owns[own].claims,
		.id = id,
	};
	return state;
}

const struct node *node_get(u32 state)
{
	return &nodes[state];
}

static void try_event(u32 state, u32 event)
{
	const struct move *m = move_of(nodes[state].own, event);
	const u32 *list;
	struct node *node;
	u32 len, history, to;

	node_bad_event = event;
	if (verdict[0])
		return;
	list = table_get(&lists, m->sent, &len);
	history = history_add(nodes[state].history, list, len / (u32)sizeof(*list));
	to = node_intern(nodes[state].id, m->to, history);
	if (to == state || verdict[0])
		return;
	node = &nodes[state];
	node->hop = grow(node->hop, node->hops, &node->room, sizeof(*node->hop));
	node->hop[node->hops++] = (struct hop){ event, to };
}

/*
 * Returns true if the search need not deliver @message to a node that is in @state. The search
 * skips two kinds of messages:
 *
 * - With a leader, the messages that were sent before the search began, when node 1 was made the
 *   leader. But the search does deliver ANY, the message that opens a span.
 * - HELLO and INIT, unless the sender or the receiver has restarted. A HELLO also contains the
 *   sender's decided prefix, but the prefix has no effect on votes.
 */
static bool is_irrelevant(u32 state, u32 message)
{
	const struct message *m = message_get(message);

	if (message < prologue)
		return m->msg.type != PAXOS_WIRE_ANY;
	return (m->msg.type == PAXOS_WIRE_HELLO || m->msg.type == PAXOS_WIRE_INIT) &&
	       m->starts == 1 && owns[nodes[state].own].starts == 1;
}

/* Add the events of @offer that change this state to its hops. Returns the state. */
const struct node *node_expand(u32 state, const struct offer *offer)
{
	u32 w, specials = offer->specials & ~nodes[state].asked_specials;

	nodes[state].asked_specials |= specials;
	for (specials &= owns[nodes[state].own].specials; specials && !verdict[0];
	     specials &= specials - 1)
		try_event(state, (u32)__builtin_ctz(specials));
	for (w = 0; w <= (message_count() - 1) / 64; w++) {
		u64 news = offer->heard[w] & ~nodes[state].asked[w];

		nodes[state].asked[w] |= news;
		for (; news && !verdict[0]; news &= news - 1) {
			u32 message = w * 64 + (u32)__builtin_ctzll(news);

			if (!is_irrelevant(state, message))
				try_event(state, EVENT_MESSAGE + message);
		}
	}
	return &nodes[state];
}

const u32 *node_sent(u32 state, u32 event, u32 *n)
{
	const struct move *m = move_of(nodes[state].own, event);
	const u32 *list;
	u32 len;

	list = table_get(&lists, m->sent, &len);
	*n = len / (u32)sizeof(*list);
	return list;
}

/*
 * Run an event on the memory with the number @own. The result does not depend on the node's earlier
 * messages.
 */
u32 node_step(u32 own, u32 event, const u32 **list, u32 *n)
{
	const struct move m = *move_of(own, event);
	u32 len;

	*list = table_get(&lists, m.sent, &len);
	*n = len / (u32)sizeof(**list);
	return m.to;
}

/* Restore a node to the state that it had when the group was initialized. */
void node_take(u8 node)
{
	mem = base[node - 1];
}

u32 node_count(u32 *n_owns, u32 *n_moves)
{
	if (n_owns)
		*n_owns = canons.n;
	if (n_moves)
		*n_moves = move_keys.n;
	return node_keys.n;
}

/* Messages that must be delivered while the group is initialized. */
static u32 queue[1024];
static u32 queued;

static void run_and_queue(u8 node, u32 event)
{
	mem = base[node - 1];
	n_sent = 0;
	memory_event(event);
	base[node - 1] = mem;
	if (queued + n_sent > ARRAY_SIZE(queue))
		die("too many messages during the init");
	memcpy(&queue[queued], sent, n_sent * sizeof(*sent));
	queued += n_sent;
}

/* Let the timers of these nodes expire, and deliver all messages. */
static void exchange(u64 nodes)
{
	static u32 next;
	u8 node;

	for (node = 1; node <= setup.nodes; node++)
		if (nodes & paxos_node_bit(node))
			run_and_queue(node, EVENT_TICK);
	for (; next < queued; next++)
		run_and_queue(message_get(queue[next])->to, EVENT_MESSAGE + queue[next]);
}

static void queue_sent(void)
{
	base[0] = mem;
	memcpy(&queue[queued], sent, n_sent * sizeof(*sent));
	queued += n_sent;
}

static void elect_leader(void)
{
	u64 first;

	for (first = 0; first < 2; first++) {
		mem = base[0];
		n_sent = 0;
		memory_lead(first);
		queue_sent();
		exchange(0);
	}
	prologue = message_count();
}

/* The leader sends DECIDED only when a timer expires, so pass it to each node directly. */
static void announce_first_instance(void)
{
	const struct paxos_decided first = { base[0].core.grant.ballot, 1, 1 };
	u8 node;

	for (node = 1; node <= setup.nodes; node++) {
		mem = base[node - 1];
		paxos_learner_decided(&mem.core, 1, &first, NULL);
		paxos_log_advance(&mem.core.log, mem.core.descent.origin, 0);
		base[node - 1] = mem;
	}
}

/*
 * Make node 1 the leader, and let it open a span. The span ends at FAST_INSTANCE, because log.limit
 * forbids the use of higher instances.
 */
static void open_span(void)
{
	u8 node;

	for (node = 1; node <= setup.nodes; node++)
		base[node - 1].core.log.limit = FAST_INSTANCE;
	elect_leader();
	for (node = 1; node <= setup.nodes; node++)
		if (base[node - 1].core.fast.span.upto != FAST_INSTANCE)
			die("node %u has no span", node);
	announce_first_instance();
}

/* A leader answers no read before it has decided a value. */
static void prove_leader(void)
{
	mem = base[0];
	n_sent = 0;
	memory_submit(1);
	queue_sent();
	exchange(0);
	prologue = message_count();
	announce_first_instance();
}

static void init(void)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_INIT };

	mem = base[0];
	n_sent = 0;
	memory_step(&ev);
	if (ev.error)
		die("the group cannot start: %s", ev.why);
	queue_sent();
}

static void start_group(void)
{
	u32 types = setup.types;
	u8 node;

	setup.types = ~0U;
	for (node = 1; node <= setup.nodes; node++) {
		memory_boot(node, 1);
		base[node - 1] = mem;
	}
	exchange(setup.voters);
	init();
	exchange(setup.voters);
	/* Each learner sends its first HELLO, and gets the group's identity in the answer. */
	exchange(~0ULL);
	if (setup.fast)
		open_span();
	else if (setup.pairs)
		elect_leader();
	if (setup.pairs && setup.reading)
		prove_leader();
	setup.types = types;
	for (node = 1; node <= setup.nodes; node++)
		if (base[node - 1].core.state != (setup.voters & paxos_node_bit(node) ?
						  PAXOS_STATE_VOTING : PAXOS_STATE_LEARNING))
			die("node %u has not adopted the identity after the init", node);
}

/*
 * Store the first state of each node in @first. In these states, the group is initialized, and
 * nothing has been proposed.
 */
void node_bootstrap(u32 first[NODES_MAX])
{
	u8 node;
	u32 i;

	start_group();
	for (node = 1; node <= setup.nodes; node++) {
		u32 history = history_none();
		u64 bit = paxos_node_bit(node);

		memory_boot(node, 2);
		mem.initialized = true;
		fresh_own[node - 1] = setup.crash & bit ? intern() : 0;
		mem = base[node - 1];
		mem.initialized = true;
		mem.rounds = node > PROPOSERS_MAX ? 0 : (u8)setup.rounds[node - 1];
		mem.guesses = setup.fast ? setup.fast & bit : setup.pairs && node == 1;
		mem.reads.last_beat = max(mem.core.grant.heartbeat.number, 1ULL) + setup.beats;
		mem.crashes = !!(setup.crash & bit);
		mem.core.volatile_store = !(setup.durable & bit);
		mem.submitted = mem.core.record;
		mem.back = setup.durable & bit ? intern_scrubbed() : 0;
		for (i = 0; i < queued; i++)
			if (message_get(queue[i])->from == node &&
			    setup.types & 1U << message_get(queue[i])->msg.type)
				history = history_add(history, &queue[i], 1);
		first[node - 1] = node_intern(node, intern(), history);
	}
}
