// SPDX-License-Identifier: GPL-2.0
/*
 * The C code of fast.pml. The acceptors run the module's core. One further node, the owner, is the
 * proposer of all ballots. The owner applies the library's value rule to promises. To recover from
 * a collision in the fast round, the owner also applies the rule to the fast votes.
 *
 * If the value rule demands a certain value, the owner may propose that value at the fast ballot.
 * The coordinator in Lamport's Fast Paxos does this, but the module's leader does not. The model
 * allows such a proposal so that the search reaches every case of the value rule. The program
 * "explore" checks the behaviour of the module's own leader.
 */
#include "fast_world.h"
#include "logic/rule.h"
#include "node.h"
#include "types/ballot.h"

#define OWNER		(ACCEPTORS + 1)
#define VALUES		2
#define FAST_HAND_OUT	1

#define QUORUM		(ACCEPTORS / 2 + 1)
#define FAST_QUORUM	((3 * ACCEPTORS + 3) / 4)

struct setup setup = {
	.nodes = OWNER,
	.window = 4,
	.voters = (1 << OWNER) - 1,
	.types = 1U << PAXOS_WIRE_PROMISE | 1U << PAXOS_WIRE_ACCEPTED,
};

struct world world;
bool can_move[MOVES];

enum action {
	HEAR_PREPARE,
	HEAR_ACCEPT,
	HEAR_FAST_ACCEPT,
	USE_PROMISES,
	USE_FAST_VOTES,
};

/**
 * struct move - a step of an acceptor or of the owner
 * @action: the step
 * @hand_out: index of the hand-out
 * @nodes: In a step of an acceptor, this is the index of that acceptor. In a step of the owner,
 *	this is a bit mask of the acceptors whose answers the owner uses.
 * @value: In a step of an acceptor, this is the value in the message. In a step of the owner, the
 *	owner proposes this value if the value rule leaves the choice free.
 * @message: number of the message that the acceptor receives
 */
static struct move {
	enum action action;
	int hand_out;
	int nodes;
	int value;
	u32 message;
} moves[MOVES];

static int n_moves;
static char told[512];

static u64 ballot_of(int hand_out, bool classic)
{
	return paxos_ballot_make((u64)hand_out + 1, OWNER, classic);
}

static u32 make_message(const struct move *m)
{
	static const u8 type[] = { PAXOS_WIRE_PREPARE, PAXOS_WIRE_ACCEPT, PAXOS_WIRE_FAST_ACCEPT };
	const u64 ballot = ballot_of(m->hand_out, m->action != HEAR_FAST_ACCEPT);
	struct paxos_entry entry = { .instance = 1, .ballot = ballot, .carried = true };
	struct paxos_msg msg = { .type = type[m->action] };
	struct paxos_header header;

	node_take(OWNER);
	paxos_core_header(&mem.core, &header);
	if (m->action == HEAR_PREPARE) {
		msg.prepare.ballot = ballot;
		msg.prepare.nonce = 1;
		msg.prepare.from = 1;
		msg.prepare.page = 1;
	} else {
		entry.value = memory_value((u64)m->value, 1);
		entry.id = entry.value->id;
		entry.length = entry.value->length;
		entry.kind = entry.value->kind;
		msg.accept.ballot = ballot;
		msg.n_entries = 1;
		msg.entry = &entry;
	}
	return message_intern(&header, &msg, (u8)(m->nodes + 1));
}

static void add_move(enum action action, int hand_out, int nodes, int value)
{
	struct move *m = &moves[n_moves];

	if (n_moves++ == MOVES)
		die("more than %u moves", MOVES);
	*m = (struct move){ action, hand_out, nodes, value };
	if (action < USE_PROMISES)
		m->message = make_message(m);
}

static void take_answer(const struct move *m, const struct paxos_msg *msg)
{
	struct hand_out *h = &world.hand_out[m->hand_out];
	const struct paxos_entry *e = &msg->entry[0];
	u64 ballot;

	/*
	 * Store a promise only if the owner has not yet applied the value rule for this hand-out.
	 * The owner never reads a later promise, so storing it would only add states to the search.
	 */
	if (msg->type == PAXOS_WIRE_PROMISE && !h->open && !h->value) {
		ballot = 2 * paxos_ballot_counter(e->ballot) + paxos_ballot_is_classic(e->ballot);
		h->promise[m->nodes] = (u8)(msg->n_entries ? 1 + 4 * ballot + e->id.client : 1);
	}
	if (msg->type != PAXOS_WIRE_ACCEPTED)
		return;
	if (paxos_ballot_is_classic(msg->accepted.ballot))
		h->classic |= (u8)(1 << m->nodes);
	else
		h->fast[m->nodes] |= (u8)(1 << e->id.client);
}

static void hear(const struct move *m)
{
	const struct hand_out *h = &world.hand_out[m->hand_out];
	const u32 *list;
	u32 i, n;

	if ((m->action == HEAR_ACCEPT && h->value != m->value) ||
	    (m->action == HEAR_FAST_ACCEPT && !(h->open & 1 << m->value)))
		return;
	world.acceptor[m->nodes] = (int)node_step((u32)world.acceptor[m->nodes],
						  EVENT_MESSAGE + m->message, &list, &n);
	for (i = 0; i < n; i++)
		take_answer(m, &message_get(list[i])->msg);
}

/*
 * Convert the answer of an acceptor to @reply, which is input for the value rule. Returns false if
 * the acceptor has sent no answer.
 */
static bool get_reply(const struct move *m, int acceptor, struct rule_reply *reply)
{
	const struct hand_out *h = &world.hand_out[m->hand_out];
	const int report = h->promise[acceptor] - 1;

	*reply = (struct rule_reply){ .node = (u32)acceptor + 1, .value.sequence = 1 };
	if (m->action == USE_FAST_VOTES) {
		reply->voted = true;
		reply->ballot = ballot_of(m->hand_out, false);
		reply->value.client = h->fast[acceptor] & 1 << 1 ? 1 : 2;
		return h->fast[acceptor];
	}
	reply->voted = report > 0;
	reply->ballot = report > 0 ? ballot_of(report / 8 - 1, report / 4 % 2) : 0;
	reply->value.client = (u64)report % 4;
	return report >= 0;
}

/*
 * P13, P15: apply the value rule to the promises or the fast votes of a quorum. The owner does this
 * at most one time for each ballot.
 */
static void use_replies(const struct move *m)
{
	struct hand_out *h = &world.hand_out[m->hand_out];
	const bool opens = m->hand_out == FAST_HAND_OUT && m->action == USE_PROMISES;
	struct rule_reply reply[ACCEPTORS];
	struct rule_value value;
	enum rule_verdict rule;
	unsigned int n = 0;
	u64 highest;
	int i;

	if (opens ? h->open : h->value)
		return;
	for (i = 0; i < ACCEPTORS; i++)
		if (m->nodes >> i & 1 && !get_reply(m, i, &reply[n++]))
			return;
	rule = rule_apply(reply, n, ACCEPTORS, FAST_QUORUM, ballot_of(m->hand_out, true), &value,
			  &highest);
	if (rule != RULE_FREE && rule != RULE_VALUE)
		return violated("the answers contradict each other");
	memset(h->promise, 0, sizeof(h->promise));
	if (opens)
		h->open = (u8)(rule == RULE_FREE ? 1 << 1 | 1 << 2 : 1 << value.client);
	else
		h->value = (u8)(rule == RULE_FREE ? (u64)m->value : value.client);
}

static void make_move(const struct move *m)
{
	if (m->action < USE_PROMISES)
		hear(m);
	else
		use_replies(m);
}

/*
 * Find the moves that spin may make next. There are two kinds: moves that change @world, and moves
 * that leave @world unchanged but cause a violation. After a violation, spin prints the "trail",
 * which lists the moves that led to the violation. Without the second kind, the trail would lack
 * the move that causes the violation.
 */
static void find_enabled(void)
{
	const struct world before = world;
	int i;

	for (i = 0; i < n_moves; i++) {
		make_move(&moves[i]);
		can_move[i] = verdict[0] || memcmp(&before, &world, sizeof(world));
		verdict[0] = 0;
		world = before;
	}
}

void world_init(void)
{
	u32 first[NODES_MAX];
	int hand_out, i, value;

	node_bootstrap(first);
	for (i = 0; i < ACCEPTORS; i++)
		world.acceptor[i] = (int)node_get(first[i])->own;
	/*
	 * The first ballot needs no promises, because no ballot is below it. The two values are
	 * interchangeable, so it is enough to let the first ballot propose value 1.
	 */
	world.hand_out[0].value = 1;
	for (hand_out = 0; hand_out < HAND_OUTS; hand_out++) {
		const bool fast = hand_out == FAST_HAND_OUT;

		for (i = 0; hand_out && i < ACCEPTORS; i++)
			add_move(HEAR_PREPARE, hand_out, i, 0);
		for (value = 1; value <= VALUES; value++) {
			for (i = 0; i < ACCEPTORS; i++) {
				add_move(HEAR_ACCEPT, hand_out, i, value);
				if (fast)
					add_move(HEAR_FAST_ACCEPT, hand_out, i, value);
			}
			for (i = 0; i < 1 << ACCEPTORS; i++) {
				if (hweight64((u64)i) < QUORUM)
					continue;
				add_move(USE_PROMISES, hand_out, i, value);
				if (fast)
					add_move(USE_FAST_VOTES, hand_out, i, value);
			}
		}
	}
	find_enabled();
}

/*
 * P17, P18: returns a bit mask of the chosen values. A value is chosen if a quorum has voted for it
 * at one ballot.
 */
static int chosen_values(void)
{
	int hand_out, value, i, votes, chosen = 0;

	for (hand_out = 0; hand_out < HAND_OUTS; hand_out++) {
		const struct hand_out *h = &world.hand_out[hand_out];

		if (hweight64(h->classic) >= QUORUM)
			chosen |= 1 << h->value;
		for (value = 1; value <= VALUES; value++) {
			for (i = votes = 0; i < ACCEPTORS; i++)
				votes += h->fast[i] >> value & 1;
			if (votes >= FAST_QUORUM)
				chosen |= 1 << value;
		}
	}
	return chosen;
}

static const struct move *last;

/* Returns false if the move breaks a rule. */
bool world_move(int move)
{
	last = &moves[move];
	make_move(last);
	if (verdict[0] || hweight64((u64)chosen_values()) > 1)
		return false;
	find_enabled();
	return true;
}

/* Describe the last move as text. spin prints this text in a trail, see find_enabled(). */
const char *world_told(void)
{
	const struct hand_out *h = &world.hand_out[last->hand_out];
	const bool opens = last->hand_out == FAST_HAND_OUT && last->action == USE_PROMISES;
	static const char * const values[] = { "none", "A", "B", "any value" };

	if (last->action < USE_PROMISES)
		snprintf(told, sizeof(told), "acceptor %d: receives %s", last->nodes + 1,
			 message_text(last->message));
	else
		snprintf(told, sizeof(told), "proposer %d: asks for votes at %s for %s",
			 last->hand_out + 1, ballot_text(ballot_of(last->hand_out, !opens)),
			 values[opens ? h->open >> 1 : h->value]);
	return told;
}
