// SPDX-License-Identifier: GPL-2.0
/*
 * explore [KEY=VALUE]...: this program searches breadth first through every state that a tiny
 * cluster can reach. The search ends when no state is left, or at the first violation of a rule.
 * If the program finds a violation, it prints the shortest sequence of events that leads to the
 * violation. The loss of a message needs no event of its own, because each sent message may arrive
 * at any later time, or never.
 *
 * These are the keys. A set of nodes is a string of digits, such as 12.
 *
 *	nodes		number of nodes, 1 to 6 (default 3)
 *	voters		the nodes that vote at first (default all)
 *	change		the new voters that node 1 proposes
 *	window		the window (default 4)
 *	rounds		ballots of each node's proposer, one digit for each node (default 11)
 *	instance	instance of all values (default 1); 0 means the first free one
 *	all		nodes that prepare all instances
 *	fast		nodes that submit in a fast round of node 1, whose digit in "rounds" must
 *			then be 0
 *	pairs		if 1, node 1 leads and submits a value, and the followers count pairs. Its
 *			digit in "rounds" must be 0, and so must that of one follower.
 *	reads		with pairs or fast: reads that begin at each node, one digit for each node
 *	heir		with reads and pairs: the node that may take over the lead
 *	beats		heartbeats with which a leader may confirm reads; if not 0, a question may
 *			time out once at each node
 *	messages	voting, refusing, deciding, learning, greeting, returning or all (default:
 *			all except HELLO and INIT)
 *	durable		nodes with a journal
 *	crash		nodes that may restart once
 *	async		if 1, notes arrive as separate events
 *	drops		if 1, a proposer may drop its last ballot
 *	quorum1		quorum size for promises; quorum2 is that for votes
 *	twins		if 1, check that merged states behave the same
 *	limit		most states to visit
 *
 * The exit status is:
 *
 *	0	all states were visited without a violation
 *	1	a violation was found
 *	2	an error
 *	3	the limit on the number of states was reached, so the search is incomplete
 */
#include <sodium.h>
#include <stdlib.h>
#include <time.h>

#include "node.h"

struct setup setup = {
	.nodes = 3,
	.rounds = { 1, 1 },
	.window = 4,
	.pinned = 1,
	.types = ~(1U << PAXOS_WIRE_HELLO | 1U << PAXOS_WIRE_INIT | 1U << PAXOS_WIRE_FEATURES),
	.limit = 400000000,
};

/*
 * A state of the cluster is stored as STRIDE numbers. First comes one number for each node, which
 * identifies the state of that node. The last number identifies the parent: the state of the
 * cluster from which the search first reached this one.
 */
#define STRIDE	(setup.nodes + 1)

static u32 *states;
static u32 n_states;
static u32 room;
static u32 *slot;
static u32 slots;
static u64 steps;
static u32 depth;

static u64 hash(const u32 *state)
{
	u64 h = 0;
	unsigned int i;

	for (i = 0; i < setup.nodes; i++)
		h = mix(h ^ state[i]) * 3;
	return h;
}

static void put_slot(const u32 *state, u32 id)
{
	u32 at = hash(state) & (slots - 1);

	while (slot[at])
		at = (at + 1) & (slots - 1);
	slot[at] = id + 1;
}

static void make_room(void)
{
	u32 i;

	if (n_states == room) {
		room = room ? 2 * room : 1 << 16;
		states = realloc(states, (size_t)room * STRIDE * sizeof(*states));
	}
	if (!states)
		die("out of memory");
	if (n_states < slots / 4 * 3)
		return;
	free(slot);
	slots = slots ? 2 * slots : 1 << 17;
	slot = calloc(slots, sizeof(*slot));
	if (!slot)
		die("out of memory");
	for (i = 0; i < n_states; i++)
		put_slot(&states[(size_t)i * STRIDE], i);
}

static const u32 *state_at(u32 id)
{
	return &states[(size_t)id * STRIDE];
}

/* Add a state. Returns false if it is already known. */
static bool add(const u32 *state, u32 parent)
{
	u32 at = hash(state) & (slots - 1);
	u32 *new;

	for (; slot[at]; at = (at + 1) & (slots - 1))
		if (!memcmp(state_at(slot[at] - 1), state, setup.nodes * sizeof(*state)))
			return false;
	make_room();
	new = &states[(size_t)n_states * STRIDE];
	memcpy(new, state, setup.nodes * sizeof(*state));
	new[setup.nodes] = parent;
	put_slot(new, n_states++);
	return true;
}

/* Collect the messages that the other nodes have sent to @node, and what a read has to cover. */
static void collect(const u32 *state, unsigned int node, struct offer *offer)
{
	u32 w, words = (message_count() - 1) / 64 + 1, claims = 0, read = EVENT_READ;
	unsigned int i;

	memset(offer, 0, sizeof(*offer));
	for (i = 0; i < setup.nodes; i++) {
		const struct history *h = history_get(node_get(state[i])->history);

		claims |= node_get(state[i])->claims;
		for (w = 0; i != node && w < words; w++)
			offer->heard[w] |= h->to[node][w];
	}
	for (; claims; claims >>= 8)
		read++;
	offer->specials = ((1U << EVENT_READ) - 1) | 1U << read;
}

static bool may_happen(u32 event, const struct offer *offer)
{
	u32 message = event - EVENT_MESSAGE;

	if (event < EVENT_MESSAGE)
		return offer->specials >> event & 1;
	return offer->heard[message / 64] >> message % 64 & 1;
}

static void check(const u32 *state, unsigned int node, u32 before)
{
	u32 history[NODES_MAX], claims[NODES_MAX];
	const struct node *now = node_get(state[node]), *was = node_get(before);
	unsigned int i;

	if (now->history == was->history && now->claims == was->claims)
		return;
	for (i = 0; i < setup.nodes; i++) {
		history[i] = node_get(state[i])->history;
		claims[i] = node_get(state[i])->claims;
	}
	history_check_all(history, claims, node, was->history);
}

/*
 * Print the messages that an event has sent. If a message has several receivers, print it only
 * once.
 */
static void print_messages(u8 id, const u32 *list, u32 n)
{
	char text[512];
	u32 i, k;

	for (i = 0; i < n; i = k) {
		snprintf(text, sizeof(text), "%s", message_text(list[i]));
		printf("%s %s to ", i ? ";" : "; sends", text);
		for (k = i; k < n && !strcmp(text, message_text(list[k])); k++) {
			u8 to = message_get(list[k])->to;

			if (to == id)
				printf("%sitself", k > i ? ", " : "");
			else
				printf("%s%u", k > i ? ", " : "", to);
		}
	}
}

static void print_event(unsigned int number, u32 state, u32 event)
{
	static const char * const special[] = {
		[EVENT_START] = "its proposer gets a value",
		[EVENT_NOTE] = "its proposer receives a note",
		[EVENT_TIMER] = "its proposer times out",
		[EVENT_TICK] = "its core retransmits",
		[EVENT_SUBMIT] = "begins to write its records to disk",
		[EVENT_DURABLE] = "the records are durable",
		[EVENT_CRASH] = "crashes, and restarts with its durable records",
		[EVENT_GUESS] = "a program submits a value",
		[EVENT_OVERDUE] = "stops waiting for a fast quorum",
		[EVENT_CAMPAIGN] = "prepares a ballot for all instances",
		[EVENT_INHERIT] = "begins to lead",
		[EVENT_REPEAT] = "its question times out",
		[EVENT_READ ... EVENT_MESSAGE - 1] = "a read begins",
	};
	u8 id = node_get(state)->id;
	const u32 *list;
	u32 n;

	printf("%3u  node %u: ", number, id);
	if (event < EVENT_MESSAGE)
		printf("%s", special[event]);
	else
		printf("receives %s from %u", message_text(event - EVENT_MESSAGE),
		       message_get(event - EVENT_MESSAGE)->from);
	list = node_sent(state, event, &n);
	print_messages(id, list, n);
	printf("\n");
}

static u32 event_between(u32 from, u32 to, const struct offer *offer)
{
	const struct node *node = node_expand(from, offer);
	u32 i;

	for (i = 0; i < node->hops; i++)
		if (node->hop[i].to == to && may_happen(node->hop[i].event, offer))
			return node->hop[i].event;
	die("no event leads to this state");
}

/* Print the events that lead from the first state to state @id. Returns the number of events. */
static unsigned int print_path(u32 id)
{
	const u32 *state = state_at(id), *before;
	struct offer offer;
	unsigned int i, number;

	if (!id)
		return 0;
	number = print_path(state[setup.nodes]) + 1;
	before = state_at(state[setup.nodes]);
	for (i = 0; before[i] == state[i]; i++)
		;
	collect(before, i, &offer);
	print_event(number, before[i], event_between(before[i], state[i], &offer));
	return number;
}

static bool expand(u32 id)
{
	u32 state[NODES_MAX];
	struct offer offer;
	unsigned int i;
	u32 k;

	memcpy(state, state_at(id), setup.nodes * sizeof(*state));
	for (i = 0; i < setup.nodes; i++) {
		const struct node *node;
		u32 before = state[i];

		collect(state, i, &offer);
		node = node_expand(before, &offer);
		if (verdict[0]) {
			print_event(print_path(id) + 1, before, node_bad_event);
			return false;
		}
		for (k = 0; k < node->hops; k++) {
			if (!may_happen(node->hop[k].event, &offer))
				continue;
			steps++;
			state[i] = node->hop[k].to;
			if (!add(state, id))
				continue;
			check(state, i, before);
			if (verdict[0]) {
				print_path(n_states - 1);
				return false;
			}
		}
		state[i] = before;
	}
	return true;
}

/*
 * Visit all states. The array of states is also the queue. Returns false if the limit was
 * reached.
 */
static bool search(void)
{
	u32 id, level_end = 1;

	for (id = 0; id < n_states; id++) {
		if (id == level_end) {
			depth++;
			level_end = n_states;
		}
		if (!expand(id))
			return true;
		if (n_states >= setup.limit)
			return false;
	}
	return true;
}

/* Does a node know a decision that it has not proposed, and that no other can have told it? */
static bool has_counted_pair(const u32 *state)
{
	unsigned int i, knowing = 0;

	for (i = 0; i < setup.nodes; i++) {
		const struct node *node = node_get(state[i]);
		const struct history *h = history_get(node->history);

		if (h->decided || (node->claims && h->accepts))
			return false;
		knowing += node->claims && (i >= PROPOSERS_MAX || !setup.rounds[i]);
	}
	return knowing;
}

static void report_pairs(bool complete)
{
	u32 id, n = 0;

	for (id = 0; id < n_states; id++)
		n += has_counted_pair(state_at(id));
	printf("; %u states in which only a pair has decided", n);
	if (!n && complete && !verdict[0])
		violated("no follower has counted a pair, so the search proves nothing");
}

static u64 number(const char *text)
{
	char *end;
	u64 n = strtoull(text, &end, 0);

	if (end == text || *end)
		die("explore: \"%s\" is not a valid value", text);
	return n;
}

/*
 * Parse a set of nodes. @text has one digit for each node. For example, "13" means nodes 1 and 3.
 */
static u64 node_set(const char *text)
{
	u64 nodes = 0;

	for (; *text; text++) {
		if (*text < '1' || (unsigned int)(*text - '0') > NODES_MAX)
			die("explore: invalid nodes \"%s\": expected digits like 13", text);
		nodes |= paxos_node_bit((u32)(*text - '0'));
	}
	return nodes;
}

static void set_rounds(const char *text)
{
	unsigned int i;

	memset(setup.rounds, 0, sizeof(setup.rounds));
	for (i = 0; text[i]; i++) {
		if (i == PROPOSERS_MAX || text[i] < '0' || text[i] > '3')
			die("explore: invalid rounds: expected a digit from 0 to 3 for each node");
		setup.rounds[i] = (unsigned int)(text[i] - '0');
	}
}

static void set_reads(const char *text)
{
	unsigned int i;

	for (i = 0; text[i]; i++) {
		if (i == NODES_MAX || text[i] < '0' || text[i] > '0' + READS)
			die("explore: invalid reads: expected 0 to %d for each node", READS);
		setup.reads[i] = (u8)(text[i] - '0');
	}
	setup.reading = true;
}

static void set_types(const char *text)
{
	const u32 voting = 1U << PAXOS_WIRE_PREPARE | 1U << PAXOS_WIRE_PROMISE |
			   1U << PAXOS_WIRE_ACCEPT | 1U << PAXOS_WIRE_ACCEPTED |
			   1U << PAXOS_WIRE_FETCH | 1U << PAXOS_WIRE_FRAGMENT |
			   1U << PAXOS_WIRE_ANY | 1U << PAXOS_WIRE_FAST_ACCEPT;
	const u32 deciding = voting | 1U << PAXOS_WIRE_DECIDED;
	const u32 learning = deciding | 1U << PAXOS_WIRE_LEARN | 1U << PAXOS_WIRE_VALUES;
	const u32 greeting = 1U << PAXOS_WIRE_HELLO | 1U << PAXOS_WIRE_INIT;

	if (!strcmp(text, "voting"))
		setup.types = voting;
	else if (!strcmp(text, "refusing"))
		setup.types = voting | 1U << PAXOS_WIRE_REFUSED;
	else if (!strcmp(text, "deciding"))
		setup.types = deciding;
	else if (!strcmp(text, "learning"))
		setup.types = learning;
	else if (!strcmp(text, "greeting"))
		setup.types = voting | greeting;
	else if (!strcmp(text, "returning"))
		setup.types = learning | greeting;
	else if (strcmp(text, "all"))
		die("explore: unknown messages \"%s\"", text);
}

static void set(const char *key, const char *value)
{
	if (!strcmp(key, "nodes"))
		setup.nodes = (unsigned int)number(value);
	else if (!strcmp(key, "voters"))
		setup.voters = node_set(value);
	else if (!strcmp(key, "change"))
		setup.change = node_set(value);
	else if (!strcmp(key, "window"))
		setup.window = (u32)number(value);
	else if (!strcmp(key, "rounds"))
		set_rounds(value);
	else if (!strcmp(key, "instance"))
		setup.pinned = number(value);
	else if (!strcmp(key, "all"))
		setup.all = node_set(value);
	else if (!strcmp(key, "messages"))
		set_types(value);
	else if (!strcmp(key, "async"))
		setup.async = number(value);
	else if (!strcmp(key, "drops"))
		setup.drops = number(value);
	else if (!strcmp(key, "durable"))
		setup.durable = node_set(value);
	else if (!strcmp(key, "crash"))
		setup.crash = node_set(value);
	else if (!strcmp(key, "quorum1"))
		setup.quorum_1 = (u8)number(value);
	else if (!strcmp(key, "quorum2"))
		setup.quorum_2 = (u8)number(value);
	else if (!strcmp(key, "fast"))
		setup.fast = node_set(value);
	else if (!strcmp(key, "pairs"))
		setup.pairs = number(value);
	else if (!strcmp(key, "reads"))
		set_reads(value);
	else if (!strcmp(key, "heir"))
		setup.heir = (u8)number(value);
	else if (!strcmp(key, "beats"))
		setup.beats = (u8)number(value);
	else if (!strcmp(key, "limit"))
		setup.limit = (u32)number(value);
	else if (!strcmp(key, "twins"))
		setup.twins = number(value);
	else
		die("explore: unknown setting \"%s\"", key);
	if (!setup.nodes || setup.nodes > NODES_MAX)
		die("explore: nodes must be 1 to %u", NODES_MAX);
}

static double seconds(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

int main(int argc, char **argv)
{
	double start = seconds();
	u32 first[NODES_MAX], owns, moves, nodes, twins = 0;
	bool complete;
	int i;

	if (sodium_init() < 0)
		abort();
	for (i = 1; i < argc; i++) {
		char *value = strchr(argv[i], '=');

		if (!value)
			die("usage: explore [KEY=VALUE]...");
		*value++ = 0;
		set(argv[i], value);
		value[-1] = '=';
	}
	if (!setup.voters)
		setup.voters = (1ULL << setup.nodes) - 1;
	if (setup.fast && (setup.rounds[0] || setup.fast & setup.crash))
		die("explore: with fast, node 1 must have no rounds, and no submitter may crash");
	if (setup.pairs && (setup.rounds[0] || setup.fast))
		die("explore: with pairs, node 1 must have no rounds, and no node may be fast");
	if (setup.reading && (!has_leader() || setup.crash))
		die("explore: reads need pairs or fast, and no node may crash");
	if (setup.heir && (!setup.reading || !setup.pairs))
		die("explore: an heir needs reads and pairs");
	if (setup.reading)
		setup.types |= 1U << PAXOS_WIRE_BARRIER | 1U << PAXOS_WIRE_HEARTBEAT;
	if (setup.fast || setup.reading)
		setup.pinned = FAST_INSTANCE;
	node_bootstrap(first);
	make_room();
	add(first, 0);
	complete = search();
	if (setup.twins && !verdict[0])
		twins = node_check_twins();
	nodes = node_count(&owns, &moves);
	printf("%u states, %llu steps, depth %u, %.1f s", n_states, (unsigned long long)steps,
	       depth, seconds() - start);
	printf("; of single nodes: %u memories, %u states, %u steps, %u messages", owns, nodes,
	       moves, message_count());
	if (setup.twins)
		printf("; %u steps checked with a twin", twins);
	if (setup.reading)
		reads_report(complete);
	else if (setup.pairs)
		report_pairs(complete);
	if (!(history_chosen() >> 8 * !!setup.fast) && complete)
		violated("no value was chosen in any state, so the search proves nothing");
	printf("\n%s\n", verdict[0] ? verdict :
	       complete ? "complete: no violation" : "incomplete: the limit was reached");
	return verdict[0] ? 1 : complete ? 0 : 3;
}
