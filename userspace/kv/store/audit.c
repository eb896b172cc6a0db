// SPDX-License-Identifier: GPL-2.0
/* See audit.h. Documentation/spec/kv.rst has the format of the values. */
#include "audit.h"

#define METHOD		1		/* of the digest; others are not compared */
#define PATIENCE	(5 * SECOND)	/* for a value to pass the log */
#define SLOWER		5		/* so many times longer may another server's scrub take */
#define STAGGER		(SECOND / 4)	/* between two members, so that mostly one asks */
#define PAUSE_MIN	(2 * SECOND)
#define PAUSE_MAX	(3600 * SECOND)
#define STALE_ROUNDS	3
#define STALE_MIN	(3600 * SECOND)
#define CLAIM_TIME	(60 * SECOND)	/* and a second for each CLAIM_RATE bytes */
#define CLAIM_RATE	(10 * MIB)
#define SHORT_SIZE	(VALUE_HEAD + 19)	/* of a value of release 0.8 */

enum verb { ASK = 1, TELL, CLAIM, NEWS, NAME, REPLY };
enum flag { IS_URGENT = 1, HAS_DIGEST = 2, IS_SOURCE = 4 };

struct message {
	unsigned int node;
	uint8_t verb, flags, method;
	uint64_t instance;	/* of the round; 0 in a CLAIM that is only a notice */
	uint64_t digest;	/* in a NEWS, the parties */
	uint64_t right, retired;
};

static uint64_t bit_of(unsigned int node)
{
	return 1ULL << (node - 1);
}

static void encode(uint8_t value[AUDIT_SIZE], struct message m)
{
	const uint8_t head[] = { 1, VALUE_AUDIT, (uint8_t)m.node, m.verb, m.flags, METHOD };

	memcpy(value, head, sizeof(head));
	number_put(value + sizeof(head), m.instance, 8);
	number_put(value + sizeof(head) + 8, m.digest, 8);
	number_put(value + SHORT_SIZE, m.right, 8);
	number_put(value + SHORT_SIZE + 8, m.retired, 8);
}

/* A later release may append fields. */
static bool decode(struct bytes value, struct message *m)
{
	const uint8_t *b = value.data;

	if (value.length < SHORT_SIZE || !b[2] || b[2] > NODES_MAX)
		return false;
	*m = (struct message){
		b[2], b[3], b[4], b[5], number_get(b + 6, 8), number_get(b + 14, 8),
	};
	if (value.length < AUDIT_SIZE)
		return m->verb != NEWS;
	m->right = number_get(b + SHORT_SIZE, 8);
	m->retired = number_get(b + SHORT_SIZE + 8, 8);
	return true;
}

static void want(struct audit *a, uint64_t time)
{
	a->wanted_at = MIN(a->wanted_at ? : time, time);
}

/* An outvoted store is a party, even if the record is lost or the news is of other stores. */
static void note_outvoted(struct audit *a, const struct audit_view *v)
{
	struct difference *d = &a->difference;
	const uint64_t self = bit_of(v->node);

	if (!a->is_outvoted)
		return;
	d->parties |= self;
	d->right = d->right & ~self ? : v->servers & ~d->parties;
	d->standing &= ~IS_CONFIRMED;
}

/*
 * The results so far concern the previous store, so they are dropped. An operator's request for a
 * scrub stays pending, and other servers that have claimed a rebuild are still at it.
 */
void audit_begin(struct audit *a, const struct audit_view *v, bool is_outvoted)
{
	struct audit next = {
		.active_at = v->now, .heard_at = v->now, .begun_at = v->now, .is_new = true,
		.is_requested = a->is_requested, .is_outvoted = is_outvoted,
		.agreed_at = a->agreed_at, .difference = a->difference,
		.has_replaced = a->has_replaced,
		/* The log may lack its news. Without a round, a record is only a guess. */
		.owes_news = a->owes_news || (a->difference.parties && a->difference.round),
	};

	memcpy(next.rebuilds_until, a->rebuilds_until, sizeof(next.rebuilds_until));
	*a = next;
	note_outvoted(a, v);
	if (audit_is_doubted(a, v) || a->is_requested)
		want(a, v->now);
}

void audit_request(struct audit *a, const struct audit_view *v)
{
	a->is_requested = true;
	want(a, v->now);
}

void audit_note_damage(struct audit *a, const struct audit_view *v)
{
	if (!a->is_scrubbing)
		want(a, v->now + a->pause);
}

void audit_note_rebuild(struct audit *a)
{
	a->owes_notice = true;
}

/* Each round makes all servers read their stores, so back off while a fault persists. */
static void want_again(struct audit *a, const struct audit_view *v)
{
	a->pause = MIN(MAX(2 * a->pause, MAX(PAUSE_MIN, SLOWER * a->scrub_time)), PAUSE_MAX);
	want(a, v->now + a->pause);
}

static uint64_t nodes_with(const struct round *r, uint64_t nodes, uint64_t digest)
{
	uint64_t same = 0;
	unsigned int node;

	for (node = 1; node <= NODES_MAX; node++)
		if (nodes & r->with_digest & bit_of(node) && r->digests[node - 1] == digest)
			same |= bit_of(node);
	return same;
}

static bool is_majority(const struct audit_view *v, uint64_t nodes)
{
	return 2 * __builtin_popcountll(nodes & v->voters) > __builtin_popcountll(v->voters);
}

/* Returns those of @nodes that have one of these bits in their standing. */
static uint64_t nodes_that(const struct round *r, uint64_t nodes, unsigned int standing)
{
	unsigned int node;

	for (node = 1; node <= NODES_MAX; node++)
		if (!(r->standings[node - 1] & standing))
			nodes &= ~bit_of(node);
	return nodes;
}

/* Returns those of @nodes that agree with the first of @some. */
static uint64_t nodes_like(const struct round *r, uint64_t nodes, uint64_t some)
{
	return some ? nodes_with(r, nodes, r->digests[__builtin_ctzll(some)]) : 0;
}

/* E23: returns those of @nodes that agree with a majority of the voters, copies aside. */
static uint64_t find_majority(const struct round *r, const struct audit_view *v, uint64_t nodes)
{
	const uint64_t voteless = nodes_that(r, nodes, IS_COPY | HAS_YIELDED);
	const uint64_t votes = nodes & r->with_digest & ~voteless;
	uint64_t rest;

	for (rest = votes; rest; rest &= rest - 1)
		if (is_majority(v, nodes_like(r, votes, rest)))
			return nodes_like(r, nodes, rest);
	return 0;
}

/* E22: have all stores of the difference come to agree, other than by a catch-up? */
static bool have_converged(const struct difference *d, const struct round *r, uint64_t told)
{
	const uint64_t copies = nodes_that(r, told, IS_COPY) & ~nodes_that(r, told, HAS_YIELDED);

	return d->parties && !((d->parties | d->right) & ~told) && !copies;
}

/* The own digest comes from memory: a TELL in this node's name may be that of an earlier store. */
static struct comparison count(const struct audit *a, const struct audit_view *v, struct round r)
{
	const uint64_t self = bit_of(v->node), told = (r.with_digest & v->members) | self;
	struct comparison t = { r.instance, told };
	uint64_t confirmed;

	r.with_digest |= self;
	r.digests[v->node - 1] = r.own;
	r.standings[v->node - 1] = r.own_standing;
	confirmed = nodes_that(&r, told, IS_CONFIRMED);
	t.displaced = nodes_that(&r, told, IS_DISPLACED);
	t.differs = nodes_like(&r, told, self) != told;
	t.is_contested = nodes_like(&r, confirmed, confirmed) != confirmed;
	t.right = find_majority(&r, v, told);
	if (!t.right && !t.is_contested)
		t.right = nodes_like(&r, told, confirmed);
	if (!t.right && !t.differs && have_converged(&a->difference, &r, told))
		t.right = told;
	return t;
}

static void owe_news(struct audit *a, const struct difference *before)
{
	const struct difference *d = &a->difference;

	if (d->parties == before->parties && d->retired == before->retired)
		return;
	a->owes_news = true;
	a->news_at = 0;
}

/*
 * E21: compares this store's digest with those of a round, and decides whether it is outvoted.
 * Only the nodes in @news are compared anew, so that a late result does not undo a later round.
 */
static void judge(struct audit *a, const struct audit_view *v, const struct round *r, uint64_t news)
{
	const uint64_t self = bit_of(v->node), others = r->with_digest & v->members & ~self;
	const uint64_t same = nodes_with(r, others, r->own);
	const struct difference before = a->difference;
	const bool was_doubted = audit_is_doubted(a, v);
	struct comparison t;

	if (!r->has_own || r->instance < a->named)
		return;
	if (r->instance >= a->compared_from)
		a->compared |= others;
	a->differing = (a->differing & ~(news & same)) | (news & others & ~same);
	t = count(a, v, *r);
	difference_take_round(&a->difference, self, &t);
	if (r->instance >= a->judged && t.right) {
		a->judged = r->instance;
		a->is_outvoted = !(t.right & self);
	}
	if (r->instance >= a->judged && (is_majority(v, same | self) || (same && same == others)))
		a->agreed_at = v->now;
	note_outvoted(a, v);
	owe_news(a, &before);
	if (!was_doubted && audit_is_doubted(a, v))
		want_again(a, v);
}

static struct round *find_round(struct audit *a, uint64_t instance)
{
	struct round *r;

	for (r = a->rounds; instance && r < a->rounds + AUDIT_ROUNDS; r++)
		if (r->instance == instance)
			return r;
	return NULL;
}

/* Reuses the oldest round, except the one for which this server may still be scrubbing. */
static struct round *add_round(struct audit *a, const struct audit_view *v, uint64_t instance)
{
	struct round *r, *oldest = NULL;

	for (r = a->rounds; r < a->rounds + AUDIT_ROUNDS; r++)
		if (r != a->joined && (!oldest || r->instance < oldest->instance))
			oldest = r;
	*oldest = (struct round){ instance, v->now };
	a->latest = oldest;
	return oldest;
}

static uint64_t time_for_results(const struct audit *a)
{
	return PATIENCE + MAX(SLOWER * a->scrub_time, 2 * a->slowest);
}

/*
 * Another server may give up on a silent one sooner than this one, and begin the next round. If
 * each round started the wait anew, no scrub would ever be settled.
 */
static enum audit_action begin_scrub(struct audit *a, const struct audit_view *v, struct round *r)
{
	a->has_ended_wait = audit_is_settled(a, v) ||
			    v->now >= a->waits_since + time_for_results(a);
	if (a->has_ended_wait || a->is_requested)
		a->waits_since = v->now;
	if (a->is_requested) {
		a->compared = 0;
		a->may_repeat = true;
		a->compared_from = a->latest ? a->latest->instance + (r != a->latest) : 0;
	}
	a->joined = r;
	a->is_scrubbing = true;
	a->scrub_began_at = v->now;
	a->is_requested = false;
	a->wanted_at = 0;
	/* An ASK that the log has not taken by now must not keep the next one back. */
	a->asked_at = 0;
	if (r) {
		r->own_standing = (uint8_t)a->difference.standing;
		a->is_new = false;
		a->owed = 0;
	}
	return AUDIT_SCRUB;
}

static enum audit_action take_ask(struct audit *a, const struct audit_view *v, uint64_t instance,
				  const struct message *m)
{
	struct round *r = add_round(a, v, instance);

	if (m->node == v->node)
		a->asked_at = 0;
	/* A record from beyond the end of the log is of a log that has been replaced. */
	if (v->is_live)
		a->difference.round = MIN(a->difference.round, instance);
	if (!v->is_live || a->claimed_at || (!v->interval && !(m->flags & IS_URGENT)))
		return AUDIT_NOTHING;
	if (!a->is_scrubbing)
		return begin_scrub(a, v, r);
	a->owed |= bit_of(m->node) & ~bit_of(v->node);
	return AUDIT_NOTHING;
}

static void take_tell(struct audit *a, const struct audit_view *v, const struct message *m)
{
	struct round *r = find_round(a, m->instance), *later;
	const uint64_t node = bit_of(m->node);

	for (later = a->rounds; later < a->rounds + AUDIT_ROUNDS; later++)
		if (later->instance > m->instance)
			later->busy |= node;
	if (!r || r->told & node)
		return;
	r->told |= node;
	if (r == a->joined)
		a->owed &= ~node;
	a->slowest = MAX(v->now - r->began_at, a->slowest - a->slowest / 8);
	if (m->flags & IS_SOURCE) {
		r->sources |= node;
		r->checked_at = v->now;
	}
	if (!(m->flags & HAS_DIGEST) || m->method != METHOD)
		return;
	r->with_digest |= node;
	r->digests[m->node - 1] = m->digest;
	r->standings[m->node - 1] = m->flags;
	judge(a, v, r, node);
}

/* A server that has judged the round itself may have seen more of it than the sender. */
static void take_news(struct audit *a, const struct audit_view *v, const struct message *m)
{
	const struct difference news = { m->instance, m->digest, m->right, m->retired };
	const struct round *r = find_round(a, m->instance);
	const bool was_doubted = audit_is_doubted(a, v);
	struct difference *d = &a->difference;

	if (r && r->has_own && d->round) {
		d->retired |= news.retired & d->parties & ~r->told & ~bit_of(v->node);
	} else if (news.round >= d->round) {
		difference_take_news(d, bit_of(v->node), &news);
		a->differing &= news.parties;
		a->owes_news = false;
	}
	if (news.parties == d->parties && news.retired == d->retired)
		a->owes_news = false;
	note_outvoted(a, v);
	if (!was_doubted && audit_is_doubted(a, v))
		want_again(a, v);
}

/* E25: only the store that has answered wins, and not a later one that reads the log again. */
static void take_answer(struct audit *a, const struct audit_view *v, uint64_t instance,
			const struct message *m)
{
	const bool is_own = m->node == v->node && a->naming && m->instance == a->naming;

	if (is_own)
		a->naming = 0;
	if (m->flags != NAMING_WON || instance <= a->difference.round)
		return;
	difference_take_winner(&a->difference, instance, bit_of(m->node), is_own);
	a->named = instance;
	a->is_outvoted &= !is_own;
	a->owes_news = false;
	a->pause = 0;
	note_outvoted(a, v);
	want(a, v->now);
}

static void catch_up(struct audit *a, const struct audit_view *v)
{
	if (v->is_live)
		difference_catch_up(&a->difference, bit_of(v->node), v->members, v->recovery);
}

static bool other_rebuilds(const struct audit *a, const struct audit_view *v, unsigned int node)
{
	unsigned int other;

	for (other = 1; other <= NODES_MAX; other++)
		if (other != node && v->members & bit_of(other) &&
		    a->rebuilds_until[other - 1] > v->now)
			return true;
	return false;
}

/*
 * E20: only one server rebuilds at a time, and the first claim in the log wins. A claim ends with
 * its server's next ASK or TELL, or after the time that a rebuild may take.
 */
static enum audit_action take_claim(struct audit *a, const struct audit_view *v,
				    const struct message *m)
{
	const bool is_own = m->node == v->node && a->claimed_at && m->instance == a->claimed;

	if (is_own)
		a->claimed_at = 0;
	if (m->instance && other_rebuilds(a, v, m->node))
		return AUDIT_NOTHING;
	a->rebuilds_until[m->node - 1] = v->now + CLAIM_TIME + v->size / CLAIM_RATE * SECOND;
	return is_own && v->is_damaged ? AUDIT_REBUILD : AUDIT_NOTHING;
}

enum audit_action audit_apply(struct audit *a, const struct audit_view *v, uint64_t instance,
			      struct bytes value)
{
	struct message m;

	if (!decode(value, &m))
		return AUDIT_NOTHING;
	catch_up(a, v);
	/* News of a later round than its own instance is from a log that has been replaced. */
	if (m.verb == NEWS && m.instance < instance)
		take_news(a, v, &m);
	if (m.verb == REPLY)
		take_answer(a, v, instance, &m);
	if (a->has_replaced && (m.verb == NEWS || m.verb == REPLY))
		difference_note_replaced(&a->difference, bit_of(v->node));
	if (m.verb == NAME && m.node == v->node && v->is_live) {
		a->naming = instance;
		a->has_answered = false;
	}
	if (m.verb == CLAIM)
		return take_claim(a, v, &m);
	if (m.verb != ASK && m.verb != TELL)
		return AUDIT_NOTHING;
	a->rebuilds_until[m.node - 1] = 0;
	/* Rounds that this server takes no part in must not put its own scrub off. */
	if (v->is_live)
		a->active_at = v->now;
	if (m.verb == ASK)
		return take_ask(a, v, instance, &m);
	take_tell(a, v, &m);
	return AUDIT_NOTHING;
}

enum audit_action audit_end_scrub(struct audit *a, const struct audit_view *v,
				  struct scrub_result result)
{
	const bool has_digest = result.outcome != SCRUB_CANCELLED &&
				result.outcome != SCRUB_DAMAGED;
	struct round *r = a->joined;
	struct message m = { v->node, TELL, .digest = result.digest };

	a->is_scrubbing = false;
	a->active_at = v->now;
	if (has_digest)
		a->scrub_time = v->now - a->scrub_began_at;
	if (r) {
		r->checked_at = v->now;
		r->allows_claim = v->is_damaged && v->can_rebuild && result.outcome != SCRUB_CACHED;
		r->has_own = has_digest;
		r->own = result.digest;
		judge(a, v, r, UINT64_MAX);
		m.instance = r->instance;
		m.flags = r->own_standing | (has_digest ? HAS_DIGEST : 0);
		if (has_digest && !v->is_damaged && v->can_give && !audit_is_doubted(a, v))
			m.flags |= IS_SOURCE;
		encode(a->tell, m);
	}
	if (v->is_damaged || audit_is_doubted(a, v))
		want_again(a, v);
	else
		a->pause /= 2;
	return result.outcome == SCRUB_CACHED ? AUDIT_REWRITE : AUDIT_NOTHING;
}

static bool is_complete(const struct audit *a, const struct audit_view *v, const struct round *r)
{
	return !(v->servers & ~(r->told | r->busy | bit_of(v->node))) ||
	       v->now >= r->began_at + time_for_results(a);
}

/*
 * May this server rebuild from the intact stores of round @r? The snapshot process fetches from any
 * of them. So unless a majority agrees, all must have one digest, and be confirmed if any stores
 * are known to differ. Otherwise the rebuild would pick one side of a disagreement by chance.
 */
static bool has_source(const struct audit *a, const struct audit_view *v, const struct round *r)
{
	const uint64_t sources = r->sources & v->members & ~bit_of(v->node);
	const uint64_t compared = sources & r->with_digest;
	const uint64_t told = r->with_digest & v->members & ~bit_of(v->node);
	const bool some_differ = audit_differing(a, v) || nodes_like(r, told, told) != told;

	if (find_majority(r, v, compared))
		return true;
	if (!sources || (some_differ && nodes_that(r, sources, IS_CONFIRMED) != sources))
		return false;
	return nodes_like(r, compared, compared) == compared;
}

/* E20: returns a recent round that found this store damaged and another intact, or NULL. */
static struct round *find_claim(struct audit *a, const struct audit_view *v)
{
	struct round *r;

	if (!v->is_damaged || !v->can_rebuild || a->is_outvoted || other_rebuilds(a, v, v->node))
		return NULL;
	for (r = a->rounds; r < a->rounds + AUDIT_ROUNDS; r++)
		if (r->allows_claim && v->now < r->checked_at + time_for_results(a) + PATIENCE &&
		    is_complete(a, v, r) && has_source(a, v, r))
			return r;
	return NULL;
}

/* Returns true if a routine round is due, @wait after the last one. */
static bool is_turn(const struct audit *a, const struct audit_view *v, uint64_t wait)
{
	const uint64_t rank = (uint64_t)__builtin_popcountll(v->members & (bit_of(v->node) - 1));

	return v->interval && v->now >= a->active_at + wait + rank * STAGGER;
}

static enum audit_action submit(uint8_t value[AUDIT_SIZE], struct message m)
{
	encode(value, m);
	return AUDIT_SUBMIT;
}

/* A server that was busy owes another round only to the one that has asked for this round. */
static bool request_lacks_server(const struct audit *a, const struct audit_view *v)
{
	const struct round *r = a->joined;

	return a->may_repeat && r && r->has_own && r->busy & audit_uncompared(a, v);
}

/* If the log takes no ASK, a server still scrubs its own file. */
static enum audit_action ask(struct audit *a, const struct audit_view *v, uint8_t value[AUDIT_SIZE])
{
	const bool is_urgent = a->wanted_at && v->now >= a->wanted_at;
	const bool needs_scrub = is_urgent || is_turn(a, v, v->interval);
	const bool lacks_round = a->owed & v->members || request_lacks_server(a, v);
	const bool needs_round = (a->is_new && v->interval) || (lacks_round && is_turn(a, v, 0));

	if (a->is_scrubbing)
		return AUDIT_NOTHING;
	if (needs_scrub && v->now >= a->heard_at + PATIENCE)
		return begin_scrub(a, v, NULL);
	if (!(needs_scrub || needs_round) || !v->may_submit)
		return AUDIT_NOTHING;
	if (a->asked_at && v->now < a->asked_at + PATIENCE)
		return AUDIT_NOTHING;
	if (a->latest && !is_complete(a, v, a->latest))
		return AUDIT_NOTHING;
	a->asked_at = v->now;
	a->may_repeat = false;
	return submit(value, (struct message){ v->node, ASK, is_urgent ? IS_URGENT : 0 });
}

static enum audit_action send_news(struct audit *a, const struct audit_view *v,
				   uint8_t value[AUDIT_SIZE])
{
	const struct difference *d = &a->difference;

	a->news_at = v->now;
	return submit(value, (struct message){
		v->node, NEWS, .instance = d->round, d->parties, d->right, d->retired,
	});
}

static enum audit_action answer_naming(struct audit *a, const struct audit_view *v,
				       uint8_t value[AUDIT_SIZE])
{
	const enum naming_answer answer = v->is_damaged ? NAMING_DAMAGED :
					  a->difference.parties ? NAMING_WON : NAMING_NEEDLESS;

	a->has_answered = true;
	return submit(value, (struct message){ v->node, REPLY, answer, .instance = a->naming });
}

enum audit_action audit_step(struct audit *a, const struct audit_view *v, uint8_t value[AUDIT_SIZE])
{
	struct round *r;

	catch_up(a, v);
	if (v->may_submit && !a->asked_at)
		a->heard_at = v->now;
	if (a->owes_notice) {
		a->owes_notice = false;
		return submit(value, (struct message){ v->node, CLAIM });
	}
	/* Any further value of this server would end its claim. */
	if (a->claimed_at && v->now < a->claimed_at + PATIENCE)
		return AUDIT_NOTHING;
	a->claimed_at = 0;
	if (v->may_submit && a->tell[0]) {
		memcpy(value, a->tell, AUDIT_SIZE);
		a->tell[0] = 0;
		return AUDIT_SUBMIT;
	}
	if (v->may_submit && a->naming && !a->has_answered)
		return answer_naming(a, v, value);
	if (v->may_submit && a->owes_news && (!a->news_at || v->now >= a->news_at + PATIENCE))
		return send_news(a, v, value);
	r = v->may_submit && !a->is_scrubbing && !a->asked_at ? find_claim(a, v) : NULL;
	if (!r)
		return ask(a, v, value);
	r->allows_claim = false;
	a->claimed = r->instance;
	a->claimed_at = v->now;
	return submit(value, (struct message){ v->node, CLAIM, .instance = a->claimed });
}

void audit_end_request(struct audit *a, const struct audit_view *v)
{
	const struct difference before = a->difference;
	struct difference *d = &a->difference;

	/* The next round may have begun already. */
	if (a->judged < a->compared_from || !(d->standing & IS_CONFIRMED))
		return;
	d->retired |= d->parties & ~(a->compared | bit_of(v->node));
	if (d->retired != before.retired)
		d->round = MAX(d->round, a->judged);
	owe_news(a, &before);
}

bool audit_is_doubted(const struct audit *a, const struct audit_view *v)
{
	return difference_doubts(&a->difference, bit_of(v->node));
}

/* If no store is known to differ now, those of the difference have yet to be compared. */
uint64_t audit_differing(const struct audit *a, const struct audit_view *v)
{
	const struct difference *d = &a->difference;
	const uint64_t self = bit_of(v->node), others = v->members & ~d->retired & ~self;

	if (a->differing & others || !(difference_is_open(d) || d->parties & self))
		return a->differing & others;
	return others & (d->parties & self ? d->parties | d->right : d->parties);
}

uint64_t audit_uncompared(const struct audit *a, const struct audit_view *v)
{
	return v->servers & ~a->compared & ~a->difference.retired & ~bit_of(v->node);
}

bool audit_is_overdue(const struct audit *a, const struct audit_view *v)
{
	const uint64_t stale = MAX(STALE_ROUNDS * v->interval, STALE_MIN);

	if (!v->interval || !(v->servers & ~bit_of(v->node)))
		return false;
	return v->now >= MAX(a->agreed_at, a->begun_at) + stale;
}

bool audit_is_settled(const struct audit *a, const struct audit_view *v)
{
	const struct round *r = a->joined;

	if (a->is_scrubbing || !r)
		return !a->is_scrubbing;
	/* A server that was busy asks for another round. */
	if (r->has_own && r->busy & audit_uncompared(a, v))
		return v->now >= r->began_at + time_for_results(a);
	return is_complete(a, v, r);
}

void audit_encode_naming(uint8_t value[AUDIT_SIZE], unsigned int node)
{
	encode(value, (struct message){ node, NAME });
}

enum naming_answer audit_naming_answer(struct bytes value, uint64_t instance)
{
	struct message m;

	if (!decode(value, &m) || m.verb != REPLY || m.instance != instance)
		return NAMING_UNANSWERED;
	return m.flags <= NAMING_DAMAGED ? m.flags : NAMING_UNANSWERED;
}
