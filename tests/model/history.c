// SPDX-License-Identifier: GPL-2.0
/*
 * The history of a node is the set of all messages that the node has sent. This file stores
 * histories, and checks that they obey the rules of the protocol. The checks use only the messages,
 * not the state of the core.
 */
#include <stdlib.h>

#include "history.h"
#include "types/ballot.h"

static struct table sets;
static struct history *histories;
static u32 room;

/*
 * A vote, a request for votes, or a decision. Bit i in the masks of struct history stands for
 * element i of the array vote[].
 */
struct vote {
	u64 instance;
	u64 ballot;
	u64 value;
};

static struct vote vote[128];
static u32 n_votes;

static unsigned __int128 vote_bit(u64 instance, u64 ballot, const struct paxos_vid *id)
{
	u64 value = value_index(id);
	u32 i;

	for (i = 0; i < n_votes; i++)
		if (vote[i].instance == instance && vote[i].ballot == ballot &&
		    vote[i].value == value)
			return (unsigned __int128)1 << i;
	if (n_votes == ARRAY_SIZE(vote))
		die("more than %zu different votes", ARRAY_SIZE(vote));
	vote[n_votes] = (struct vote){ instance, ballot, value };
	return (unsigned __int128)1 << n_votes++;
}

/* Returns the first vote in the set @votes. The set must not be empty. */
static const struct vote *first_vote(unsigned __int128 votes)
{
	const u64 low = (u64)votes;

	return &vote[low ? __builtin_ctzll(low) : 64 + __builtin_ctzll((u64)(votes >> 64))];
}

static bool covers(const struct message *promise, u64 instance)
{
	const struct paxos_msg *p = &promise->msg;

	return p->promise.single ? p->promise.from == instance : p->promise.from <= instance;
}

/* Do two promises cover a common instance? */
static bool overlap(const struct message *a, const struct message *b)
{
	return covers(a, b->msg.promise.from) || covers(b, a->msg.promise.from);
}

static const struct paxos_entry *entry_at(const struct message *m, u64 instance)
{
	u16 i;

	for (i = 0; i < m->msg.n_entries; i++)
		if (m->msg.entry[i].instance == instance)
			return &m->msg.entry[i];
	return NULL;
}

/* Report that two messages of one node contradict each other. */
static void report_contradiction(const char *obligation, u8 node, const char *does, u64 now,
				 const char *did, u64 before)
{
	violated("%s: node %u %s %s after it %s %s", obligation, node, does, ballot_text(now), did,
		 ballot_text(before));
}

/* Check a promise against an earlier vote of the same node. P1, P6 */
static void check_promise_after(const struct message *m, const struct message *vote, u64 instance)
{
	const struct paxos_entry *e = entry_at(m, instance);
	u64 ballot = m->msg.promise.ballot, voted = vote->msg.accepted.ballot;

	if (!covers(m, instance))
		return;
	if (voted >= ballot)
		report_contradiction("promises rise (P1)", m->from, "promises", ballot, "voted at",
				     voted);
	else if (!e || (!e->chosen && e->ballot < voted))
		report_contradiction("promises report votes (P6)", m->from,
				     "hides a vote in its promise of", ballot, "voted at", voted);
}

static void check_promise(const struct history *h, const struct message *m)
{
	u64 ballot = m->msg.promise.ballot;
	u32 i;
	u16 k;

	for (i = 0; i < h->n; i++) {
		const struct message *x = message_get(h->message[i]);

		if (x->msg.type == PAXOS_WIRE_PROMISE && x->msg.promise.ballot > ballot &&
		    overlap(m, x))
			report_contradiction("promises rise (P1)", m->from, "promises", ballot,
					     "promised", x->msg.promise.ballot);
		for (k = 0; x->msg.type == PAXOS_WIRE_ACCEPTED && k < x->msg.n_entries; k++)
			check_promise_after(m, x, x->msg.entry[k].instance);
	}
}

/*
 * Does the promise report this vote? A node may crash after a vote is durable, but before it has
 * sent the ACCEPTED. A later promise can then be the first message that shows the vote.
 */
static bool reports(const struct message *promise, const struct paxos_entry *vote, u64 ballot)
{
	const struct paxos_entry *e = entry_at(promise, vote->instance);

	return setup.durable && e && e->ballot == ballot && paxos_vid_equal(&e->id, &vote->id);
}

/*
 * Has the node sent the same fast vote before? That can happen, because a node sends its fast vote
 * to each member that asks.
 */
static bool is_repeated(const struct history *h, const struct paxos_entry *vote, u64 ballot)
{
	u32 i;

	for (i = 0; i < h->n && !paxos_ballot_is_classic(ballot); i++) {
		const struct message *x = message_get(h->message[i]);
		const struct paxos_entry *e = entry_at(x, vote->instance);

		if (x->msg.type == PAXOS_WIRE_ACCEPTED && x->msg.accepted.ballot == ballot && e &&
		    paxos_vid_equal(&e->id, &vote->id))
			return true;
	}
	return false;
}

/*
 * P2, P3: a node must not vote at a ballot that is lower than one of its earlier promises or votes.
 * It must not vote for two values at one ballot, either.
 */
static void check_vote(const struct history *h, const struct message *m,
		       const struct paxos_entry *vote)
{
	u64 ballot = m->msg.accepted.ballot;
	u32 i;

	if (is_repeated(h, vote, ballot))
		return;
	for (i = 0; i < h->n; i++) {
		const struct message *x = message_get(h->message[i]);
		const struct paxos_entry *e;

		if (x->msg.type == PAXOS_WIRE_PROMISE && covers(x, vote->instance) &&
		    paxos_ballot_outbids(x->msg.promise.ballot, ballot) &&
		    !reports(x, vote, ballot))
			report_contradiction("votes keep promises (P2)", m->from, "votes at",
					     ballot, "promised", x->msg.promise.ballot);
		if (x->msg.type != PAXOS_WIRE_ACCEPTED)
			continue;
		e = entry_at(x, vote->instance);
		if (e && x->msg.accepted.ballot > ballot)
			report_contradiction("votes rise (P2)", m->from, "votes at", ballot,
					     "voted at", x->msg.accepted.ballot);
		if (e && x->msg.accepted.ballot == ballot && !paxos_vid_equal(&e->id, &vote->id))
			violated("one value a ballot (P3): node %u votes for two values at %s",
				 m->from, ballot_text(ballot));
	}
}

/*
 * P10, P11: a node must use only its own ballots. At each ballot, it must propose only one value
 * for an instance.
 */
static void check_accept(const struct history *h, const struct message *m)
{
	u64 ballot = m->msg.accept.ballot;
	u32 i;
	u16 k;

	if (paxos_ballot_node(ballot) != m->from)
		violated("own ballots (P10): node %u uses %s of another node", m->from,
			 ballot_text(ballot));
	for (i = 0; i < h->n; i++) {
		const struct message *x = message_get(h->message[i]);

		if (x->msg.type != PAXOS_WIRE_ACCEPT || x->msg.accept.ballot != ballot)
			continue;
		for (k = 0; k < m->msg.n_entries; k++) {
			const struct paxos_entry *e = entry_at(x, m->msg.entry[k].instance);

			if (e && !paxos_vid_equal(&e->id, &m->msg.entry[k].id))
				violated("one value a ballot (P11): node %u sends two values at %s",
					 m->from, ballot_text(ballot));
		}
	}
}

static void check(const struct history *h, const struct message *m)
{
	u16 i;

	switch (m->msg.type) {
	case PAXOS_WIRE_PROMISE:
		return check_promise(h, m);
	case PAXOS_WIRE_ACCEPTED:
		for (i = 0; i < m->msg.n_entries; i++)
			check_vote(h, m, &m->msg.entry[i]);
		return;
	case PAXOS_WIRE_ACCEPT:
		return check_accept(h, m);
	default:
		return;
	}
}

static void voted_again(struct history *h, u64 instance)
{
	if (!h->again || instance < h->again)
		h->again = instance;
}

/* Add the votes, requests and decisions of a message to @h. history_check_all() uses them. */
static void summarize(struct history *h, u32 id)
{
	const struct message *m = message_get(id);
	u64 ballot = m->msg.prepare.ballot;
	u64 s;
	u16 i;

	if (m->to != m->from)
		h->to[m->to - 1][id / 64] |= 1ULL << id % 64;
	if (m->starts > 1 && m->msg.type == PAXOS_WIRE_PROMISE)
		voted_again(h, m->msg.promise.from);
	if (m->starts > 1 && m->msg.type == PAXOS_WIRE_ACCEPTED)
		voted_again(h, m->msg.entry[0].instance);
	switch (m->msg.type) {
	case PAXOS_WIRE_ACCEPTED:
		for (i = 0; i < m->msg.n_entries; i++)
			h->votes |= vote_bit(m->msg.entry[i].instance, ballot, &m->msg.entry[i].id);
		break;
	case PAXOS_WIRE_ACCEPT:
		for (i = 0; i < m->msg.n_entries; i++)
			h->accepts |= vote_bit(m->msg.entry[i].instance, ballot,
					       &m->msg.entry[i].id);
		break;
	case PAXOS_WIRE_DECIDED:
		/* DECIDED does not say which value is decided, so use the id 0. */
		for (s = m->msg.decided.first; s <= m->msg.decided.upto; s++)
			h->decided |= vote_bit(s, ballot, &(struct paxos_vid){ 0 });
		break;
	default:
		break;
	}
}

static int compare(const void *a, const void *b)
{
	u32 x = *(const u32 *)a, y = *(const u32 *)b;

	return x < y ? -1 : x > y;
}

static u32 intern(u32 *message, u32 n)
{
	struct history *h;
	bool fresh;
	u32 id, i;

	qsort(message, n, sizeof(*message), compare);
	id = table_put(&sets, message, n * (u32)sizeof(*message), &fresh);
	if (!fresh)
		return id;
	histories = grow(histories, id, &room, sizeof(*histories));
	h = &histories[id];
	memset(h, 0, sizeof(*h));
	h->n = n;
	h->message = malloc((n + 1) * sizeof(*message));
	if (!h->message)
		die("out of memory");
	memcpy(h->message, message, n * sizeof(*message));
	for (i = 0; i < n; i++)
		summarize(h, message[i]);
	return id;
}

u32 history_none(void)
{
	u32 none;

	return intern(&none, 0);
}

const struct history *history_get(u32 id)
{
	return &histories[id];
}

bool history_has(u32 id, u32 message)
{
	const struct history *h = &histories[id];

	return h->n && bsearch(&message, h->message, h->n, sizeof(message), compare);
}

/* Add messages in the order in which they were sent. A message may be sent again. */
u32 history_add(u32 id, const u32 *messages, u32 n)
{
	u32 i;

	for (i = 0; i < n; i++) {
		const struct history *h = &histories[id];
		u32 all[MESSAGES_MAX];

		if (messages[i] >= MESSAGES_MAX || h->n == MESSAGES_MAX)
			die("more than %u messages", MESSAGES_MAX);
		if (history_has(id, messages[i]))
			continue;
		check(h, message_get(messages[i]));
		memcpy(all, h->message, h->n * sizeof(*all));
		all[h->n] = messages[i];
		id = intern(all, h->n + 1);
	}
	return id;
}

/*
 * Has this voter sent a promise for the ballot and the instance of @v? Ignore a promise if it
 * reports a chosen value for this instance, or if it reports a vote for this instance at a ballot
 * above @limit.
 */
static bool allows(const struct history *h, const struct vote *v, u64 limit)
{
	u32 i;

	for (i = 0; i < h->n; i++) {
		const struct message *m = message_get(h->message[i]);
		const struct paxos_entry *e;

		if (m->msg.type != PAXOS_WIRE_PROMISE || m->msg.promise.ballot != v->ballot ||
		    !covers(m, v->instance))
			continue;
		e = entry_at(m, v->instance);
		if (!e || (!e->chosen && e->ballot <= limit))
			return true;
	}
	return false;
}

/*
 * Look at the promises that this voter has sent for the ballot and the instance of @v. If they
 * report a vote for the value of @v, return the highest ballot of such a vote. If not, return 0.
 */
static u64 reported(const struct history *h, const struct vote *v)
{
	u64 highest = 0;
	u32 i;

	for (i = 0; i < h->n; i++) {
		const struct message *m = message_get(h->message[i]);
		const struct paxos_entry *e;

		if (m->msg.type != PAXOS_WIRE_PROMISE || m->msg.promise.ballot != v->ballot ||
		    !covers(m, v->instance))
			continue;
		e = entry_at(m, v->instance);
		if (e && !e->chosen && value_index(&e->id) == v->value)
			highest = max(highest, e->ballot);
	}
	return highest;
}

/* Returns how many nodes have given this vote. */
static unsigned int count(const u32 *history, u64 nodes, unsigned __int128 bit)
{
	unsigned int i, n = 0;

	for (i = 0; i < setup.nodes; i++)
		n += nodes & paxos_node_bit(i + 1) && (histories[history[i]].votes & bit);
	return n;
}

static unsigned int majority(u64 voters)
{
	return (unsigned int)hweight64(voters) / 2 + 1;
}

/*
 * P23: is the change of the voters in force at @instance? The original voters must have decided the
 * change in an earlier instance, and that earlier instance must be at least one window below
 * @instance.
 */
static bool is_changed(const u32 *history, u64 instance)
{
	const unsigned int need = majority(setup.voters);
	u32 i;

	for (i = 0; setup.change && i < n_votes; i++)
		if (vote[i].value == 1 && vote[i].instance + setup.window <= instance &&
		    count(history, setup.voters, (unsigned __int128)1 << i) >= need)
			return true;
	return false;
}

static u64 voters_at(const u32 *history, u64 instance)
{
	return is_changed(history, instance) ? setup.change : setup.voters;
}

static bool is_quorum(const u32 *history, const struct vote *v, u64 limit)
{
	const u64 voters = voters_at(history, v->instance);
	unsigned int i, n = 0;

	for (i = 0; i < setup.nodes; i++)
		n += voters & paxos_node_bit(i + 1) && allows(&histories[history[i]], v, limit);
	return n >= (setup.quorum_1 ? setup.quorum_1 : majority(voters));
}

/* Has this voter reported a fast vote in its promise for the ballot of @v? */
static bool reported_fast(const struct history *h, const struct vote *v)
{
	u32 i;

	for (i = 0; i < h->n; i++) {
		const struct message *m = message_get(h->message[i]);
		const struct paxos_entry *e = entry_at(m, v->instance);

		if (m->msg.type == PAXOS_WIRE_PROMISE && m->msg.promise.ballot == v->ballot && e &&
		    !e->chosen && !paxos_ballot_is_classic(e->ballot))
			return true;
	}
	return false;
}

/*
 * P12, P13: check a request for votes. A quorum must have promised the ballot of the request, and
 * these promises must allow the value of the request. If a promise reports a fast vote, this
 * function allows any value. A wrong value is then only detected if it leads to two chosen values
 * (P17).
 */
static void check_request(const u32 *history, const struct vote *v, unsigned int node)
{
	unsigned int i;

	if (is_quorum(history, v, 0))
		return;
	for (i = 0; i < setup.nodes; i++) {
		u64 limit = reported(&histories[history[i]], v);

		if (limit && limit < v->ballot && is_quorum(history, v, limit))
			return;
		if (reported_fast(&histories[history[i]], v) && is_quorum(history, v, v->ballot))
			return;
	}
	violated("value rule (P12, P13): no quorum of promises allows the value of node %u at %s",
		 node, ballot_text(v->ballot));
}

static unsigned int votes_needed(u64 voters, u64 ballot)
{
	if (!paxos_ballot_is_classic(ballot))
		return (3 * (unsigned int)hweight64(voters) + 3) / 4;
	return setup.quorum_2 ? setup.quorum_2 : majority(voters);
}

/* Returns the votes that a quorum has given. P18 */
static unsigned __int128 quorums(const u32 *history)
{
	unsigned __int128 any = 0, chosen = 0, bit;
	unsigned int i;
	u64 voters;

	for (i = 0; i < setup.nodes; i++)
		any |= histories[history[i]].votes;
	for (; any; any &= any - 1) {
		bit = any & -any;
		voters = voters_at(history, first_vote(bit)->instance);
		if (count(history, voters, bit) >= votes_needed(voters, first_vote(bit)->ballot))
			chosen |= bit;
	}
	return chosen;
}

static u32 ever_chosen;

/*
 * Returns the values that were chosen in any state so far. If there are none, the search has
 * checked nothing.
 */
u32 history_chosen(void)
{
	return ever_chosen;
}

/**
 * history_check_all - check the rules for the whole cluster
 * @history: for each node, the number of its history
 * @claims: for each node, the values that it has stored as chosen; see canon_claims()
 * @node: index of the node that made the last step
 * @before: number of that node's history before the step
 */
void history_check_all(const u32 *history, const u32 *claims, unsigned int node, u32 before)
{
	const struct history *h = &histories[history[node]];
	unsigned __int128 chosen = quorums(history), bits, decided = h->decided;
	unsigned __int128 requests = h->accepts & ~histories[before].accepts;
	u32 known = 0;

	for (bits = chosen; bits; bits &= bits - 1) {
		const struct vote *v = first_vote(bits);
		u32 values = 0xffu << 8 * (v->instance - 1);
		u32 this = 1U << (8 * (v->instance - 1) + v->value - 1);

		if (known & values & ~this)
			violated("agreement (P17): two values are chosen in instance %llu",
				 (unsigned long long)v->instance);
		known |= this;
		decided &= ~vote_bit(v->instance, v->ballot, &(struct paxos_vid){ 0 });
	}
	ever_chosen |= known;
	if (claims[node] & ~known)
		violated("chosen by a quorum (P18): node %u has a value that no quorum voted for",
			 node + 1);
	if (decided)
		violated("decided by a quorum (P18a): node %u sends DECIDED at %s without a quorum",
			 node + 1, ballot_text(first_vote(decided)->ballot));
	for (; requests; requests &= requests - 1)
		check_request(history, first_vote(requests), node + 1);
	/*
	 * P8: a node that has lost its memory may vote again only after a change of the membership
	 * has made its new incarnation a voter.
	 */
	if (h->again && !is_changed(history, h->again))
		violated("amnesia (P8): node %u lost its memory, but votes", node + 1);
}
