// SPDX-License-Identifier: GPL-2.0
/* This file decodes and encodes the wire format of messages. */

#include "types/ballot.h"
#include "wire.h"

static_assert(sizeof(struct paxos_wire_header) == 64, "the header has no holes");
static_assert(sizeof(struct paxos_wire_options) == 24, "no holes");
static_assert(sizeof(struct paxos_wire_hello) == 120, "no holes");
static_assert(sizeof(struct paxos_wire_init) == 32, "no holes");
static_assert(sizeof(struct paxos_wire_voter) == 24, "no holes");
static_assert(sizeof(struct paxos_wire_seat) == 40, "no holes");
static_assert(sizeof(struct paxos_wire_change) == 48, "no holes");
static_assert(sizeof(struct paxos_wire_prepare) == 40, "no holes");
static_assert(sizeof(struct paxos_wire_promise) == 56, "no holes");
static_assert(sizeof(struct paxos_wire_accept) == 40, "no holes");
static_assert(sizeof(struct paxos_wire_accepted) == 24, "no holes");
static_assert(sizeof(struct paxos_wire_refused) == 48, "no holes");
static_assert(sizeof(struct paxos_wire_values) == 24, "no holes");
static_assert(sizeof(struct paxos_wire_entry) == 48, "no holes");
static_assert(sizeof(struct paxos_wire_entry) == PAXOS_ENTRY_NEXT_SIZE + 4 * sizeof(__be64),
	      "the short form leaves out the last four fields");
static_assert(sizeof(struct paxos_wire_fetch) == 48, "no holes");
static_assert(sizeof(struct paxos_wire_fragment) == 48, "no holes");
static_assert(sizeof(struct paxos_wire_heartbeat) == 72, "no holes");
static_assert(sizeof(struct paxos_wire_barrier) == 32, "no holes");
static_assert(sizeof(struct paxos_wire_submit) == 32, "no holes");
static_assert(sizeof(struct paxos_wire_any) == 32, "no holes");
static_assert(PAXOS_WIRE_FRAME + sizeof(struct paxos_wire_fragment) + PAXOS_WIRE_FRAGMENT_SIZE <=
	      PAXOS_WIRE_MAX, "a FRAGMENT fits");
static_assert(PAXOS_WIRE_FRAME + sizeof(struct paxos_wire_accept) +
	      sizeof(struct paxos_wire_entry) + PAXOS_INLINE_MAX <= PAXOS_WIRE_MAX,
	      "an ACCEPT with one inline value fits");

/*
 * These wrappers allow a wire struct at any alignment, so that the code can access the struct
 * directly in the datagram, without a copy.
 */
struct header_at {
	struct paxos_wire_header w;
} __packed __may_alias;

struct accept_at {
	struct paxos_wire_accept w;
} __packed __may_alias;

struct accepted_at {
	struct paxos_wire_accepted w;
} __packed __may_alias;

struct entry_at {
	struct paxos_wire_entry w;
} __packed __may_alias;

struct vid_at {
	struct paxos_wire_vid w;
} __packed __may_alias;

/* The part of a datagram that is not decoded yet, and the first fault that was found. */
struct reader {
	const u8 *at;
	size_t left;
	enum paxos_reason reason;
};

static void reader_fail(struct reader *r, enum paxos_reason reason)
{
	if (r->reason == PAXOS_REASON_OK)
		r->reason = reason;
}

static void reader_check(struct reader *r, bool ok)
{
	if (!ok)
		reader_fail(r, PAXOS_REASON_FIELD);
}

static const void *reader_take(struct reader *r, size_t n)
{
	const u8 *at = r->at;

	if (r->reason != PAXOS_REASON_OK)
		return NULL;
	if (r->left < n) {
		reader_fail(r, PAXOS_REASON_LENGTH);
		return NULL;
	}
	r->at += n;
	r->left -= n;
	return at;
}

static bool reader_get(struct reader *r, void *dst, size_t n)
{
	const void *at = reader_take(r, n);

	if (!at) {
		memset(dst, 0, n);
		return false;
	}
	memcpy(dst, at, n);
	return true;
}

static void reader_check_zero(struct reader *r, const void *pad, size_t n)
{
	const u8 *p = pad;
	u64 bits = 0, word;
	u32 half;

	for (; n >= sizeof(word); n -= sizeof(word), p += sizeof(word)) {
		memcpy(&word, p, sizeof(word));
		bits |= word;
	}
	if (n & 4) {
		memcpy(&half, p, sizeof(half));
		bits |= half;
		p += sizeof(half);
	}
	for (n &= 3; n; n--)
		bits |= *p++;
	if (bits)
		reader_fail(r, PAXOS_REASON_PADDING);
}

static void check_instance(struct reader *r, u64 instance)
{
	/* U64_MAX stands for a range without an end, so no instance has this number. */
	reader_check(r, instance && instance != U64_MAX);
}

/**
 * paxos_wire_read_options - convert options from the wire
 * @wire: the options on the wire
 * @o: filled in
 */
void paxos_wire_read_options(const struct paxos_wire_options *wire, struct paxos_options *o)
{
	o->voters = be64_to_cpu(wire->voters);
	o->window = be32_to_cpu(wire->window);
	o->window_bytes = be32_to_cpu(wire->window_bytes);
	o->alpha = be32_to_cpu(wire->alpha);
	o->quorum.voters = (u8)hweight64(o->voters);
	o->quorum.phase_1 = wire->quorum_1;
	o->quorum.phase_2 = wire->quorum_2;
	o->quorum.fast = wire->quorum_fast;
	o->fast = wire->flags & PAXOS_WIRE_OPTIONS_FAST;
}

static void decode_options(struct reader *r, const struct paxos_wire_options *wire,
			   struct paxos_options *o)
{
	paxos_wire_read_options(wire, o);
	reader_check(r, o->window <= PAXOS_WINDOW_MAX);
	reader_check(r, !(wire->flags & ~PAXOS_WIRE_OPTIONS_FAST));
}

static void decode_hello(struct reader *r, struct paxos_msg *m)
{
	struct paxos_wire_hello w;

	reader_get(r, &w, sizeof(w));
	decode_options(r, &w.options, &m->hello.options);
	m->hello.prefix = be64_to_cpu(w.prefix);
	m->hello.trim = be64_to_cpu(w.trim);
	m->hello.hash = be64_to_cpu(w.hash);
	m->hello.highest = be64_to_cpu(w.highest);
	m->hello.follows = be64_to_cpu(w.follows);
	m->hello.nonce = be64_to_cpu(w.nonce);
	m->hello.echo = be64_to_cpu(w.echo);
	m->hello.hears = be64_to_cpu(w.hears);
	m->hello.saved = be64_to_cpu(w.saved);
	m->hello.batch = be64_to_cpu(w.batch);
	m->hello.seen = be64_to_cpu(w.seen);
	m->hello.state = w.state;
	m->hello.manual = w.flags & PAXOS_WIRE_HELLO_MANUAL;
	m->hello.journal = w.flags & PAXOS_WIRE_HELLO_JOURNAL;
	m->hello.silenced = w.flags & PAXOS_WIRE_HELLO_SILENCED;
	m->hello.key = be16_to_cpu(w.key);
	m->hello.above = be32_to_cpu(w.above);
	reader_check(r, w.state <= PAXOS_STATE_NON_VOTING);
	reader_check(r, m->hello.trim <= m->hello.prefix);
	reader_check(r, m->hello.prefix != U64_MAX);
	reader_check(r, !m->hello.highest || paxos_ballot_is_valid(m->hello.highest));
	reader_check(r, !m->hello.follows || paxos_ballot_is_valid(m->hello.follows));
	reader_check(r, !(w.flags & ~(PAXOS_WIRE_HELLO_MANUAL | PAXOS_WIRE_HELLO_JOURNAL |
				      PAXOS_WIRE_HELLO_SILENCED)));
}

/*
 * The jumps must be in ascending order of instances. After a jump, programs see each instance
 * number with an offset added. Each jump must make this offset larger.
 */
static void decode_descent(struct reader *r, struct paxos_descent *d, u8 jumps)
{
	struct paxos_jump before = { .last = 0 };
	int i;

	reader_get(r, d->origin, sizeof(d->origin));
	for (i = 0; r->reason == PAXOS_REASON_OK && i < jumps; i++) {
		struct paxos_jump *jump = &d->jump[i];
		struct paxos_wire_jump w;

		reader_get(r, &w, sizeof(w));
		jump->last = be64_to_cpu(w.last);
		jump->next = be64_to_cpu(w.next);
		reader_check(r, jump->last >= before.last && jump->last < jump->next &&
			     jump->next - jump->last > before.next - before.last);
		before = *jump;
	}
	d->jumps = jumps;
}

static void decode_init(struct reader *r, struct paxos_msg *m)
{
	struct paxos_wire_init w;
	u64 voters = 0;
	u8 last = 0;
	int i;

	reader_get(r, &w, sizeof(w));
	decode_options(r, &w.options, &m->init.options);
	m->init.live = w.flags & PAXOS_WIRE_INIT_LIVE;
	reader_check(r, !(w.flags & ~PAXOS_WIRE_INIT_LIVE));
	reader_check_zero(r, w.pad, sizeof(w.pad));
	reader_check(r, w.jumps <= PAXOS_WIRE_JUMPS);
	memset(m->init.voter, 0, sizeof(m->init.voter));
	memset(&m->init.descent, 0, sizeof(m->init.descent));
	reader_check(r, w.voters && w.voters <= PAXOS_VOTERS_MAX);
	reader_check(r, !paxos_quorum_check(&m->init.options.quorum));
	reader_check(r, m->init.options.window && m->init.options.alpha);
	for (i = 0; r->reason == PAXOS_REASON_OK && i < w.voters; i++) {
		struct paxos_wire_voter v;

		reader_get(r, &v, sizeof(v));
		reader_check(r, v.node > last && v.node <= PAXOS_NODE_MAX);
		reader_check_zero(r, v.pad, sizeof(v.pad));
		if (r->reason != PAXOS_REASON_OK)
			return;
		m->init.voter[i].node = v.node;
		memcpy(m->init.voter[i].incarnation, v.incarnation, PAXOS_ID_BYTES);
		voters |= BIT_ULL(v.node - 1);
		last = v.node;
	}
	reader_check(r, voters == m->init.options.voters);
	if (w.jumps)
		decode_descent(r, &m->init.descent, w.jumps);
}

static void decode_prepare(struct reader *r, struct paxos_msg *m)
{
	struct paxos_wire_prepare w;

	reader_get(r, &w, sizeof(w));
	m->prepare.ballot = be64_to_cpu(w.ballot);
	m->prepare.nonce = be64_to_cpu(w.nonce);
	m->prepare.from = be64_to_cpu(w.from);
	m->prepare.page = be64_to_cpu(w.page);
	m->prepare.single = w.flags & PAXOS_WIRE_SINGLE;
	reader_check(r, paxos_ballot_is_valid(m->prepare.ballot));
	check_instance(r, m->prepare.from);
	check_instance(r, m->prepare.page);
	reader_check(r, m->prepare.page >= m->prepare.from);
	reader_check(r, !m->prepare.single || m->prepare.page == m->prepare.from);
	reader_check(r, !(w.flags & ~PAXOS_WIRE_SINGLE));
	reader_check_zero(r, w.pad, sizeof(w.pad));
}

/*
 * Rules for the entries of one message type. @may has the allowed flags, and @must has the required
 * flags. @nowhere means that the entries have no instance.
 */
struct entry_rule {
	u8 may;
	u8 must;
	bool nowhere;
};

static const struct entry_rule promise_rule = {
	.may = PAXOS_WIRE_ENTRY_CHOSEN,
};

static const struct entry_rule accept_rule = {
	.may = PAXOS_WIRE_ENTRY_INLINE,
};

static const struct entry_rule submit_rule = {
	.may = PAXOS_WIRE_ENTRY_INLINE,
	.nowhere = true,
};

static const struct entry_rule values_rule = {
	.may = PAXOS_WIRE_ENTRY_CHOSEN | PAXOS_WIRE_ENTRY_INLINE,
	.must = PAXOS_WIRE_ENTRY_CHOSEN,
};

/*
 * No-ops and close entries have no bytes. A change of the membership always fits into one message.
 */
static void check_kind(struct reader *r, const struct paxos_entry *e)
{
	reader_check(r, e->kind >= PAXOS_KIND_VALUE && e->kind <= PAXOS_KIND_LOCK);
	if (e->kind == PAXOS_KIND_MEMBERSHIP)
		reader_check(r, e->length && e->length <= PAXOS_INLINE_MAX);
	else if (e->kind == PAXOS_KIND_NO_OP || e->kind == PAXOS_KIND_CLOSE)
		reader_check(r, !e->length);
}

static void decode_entry(struct reader *r, struct paxos_entry *e,
			 const struct paxos_entry *before, struct entry_rule rule)
{
	const struct entry_at *p = reader_take(r, PAXOS_ENTRY_NEXT_SIZE);
	u8 flags;

	if (!p)
		return;
	flags = p->w.flags & (u8)~PAXOS_WIRE_ENTRY_NEXT;
	e->bytes = NULL;
	e->value = NULL;
	e->id.digest = be64_to_cpu(p->w.digest);
	e->length = be32_to_cpu(p->w.length);
	e->kind = p->w.kind;
	e->chosen = flags & PAXOS_WIRE_ENTRY_CHOSEN;
	e->carried = flags & PAXOS_WIRE_ENTRY_INLINE;
	if (flags != p->w.flags) {
		if (!before)
			return reader_fail(r, PAXOS_REASON_FIELD);
		e->instance = before->instance + !!before->instance;
		e->ballot = before->ballot;
		e->id.client = before->id.client;
		e->id.sequence = before->id.sequence + 1;
	} else {
		if (!reader_take(r, sizeof(*p) - PAXOS_ENTRY_NEXT_SIZE))
			return;
		e->instance = be64_to_cpu(p->w.instance);
		e->ballot = be64_to_cpu(p->w.ballot);
		e->id.client = be64_to_cpu(p->w.client);
		e->id.sequence = be64_to_cpu(p->w.sequence);
		/*
		 * This entry has the long form, which includes instance, ballot, client and
		 * sequence. If these four fields can be derived from the previous entry, a sender
		 * must use the short form, which leaves them out. Refuse the long form in that
		 * case, so that each message has only one encoding.
		 */
		reader_check(r, !before || !paxos_wire_is_next(e, before));
	}
	if (rule.nowhere)
		reader_check(r, !e->instance && !e->ballot);
	else
		check_instance(r, e->instance);
	check_kind(r, e);
	reader_check(r, e->length <= PAXOS_VALUE_MAX);
	reader_check(r, !(flags & ~rule.may) && (flags & rule.must) == rule.must);
	if (p->w.pad)
		reader_fail(r, PAXOS_REASON_PADDING);
	if (!e->carried)
		return;
	reader_check(r, e->length <= PAXOS_INLINE_MAX);
	e->bytes = reader_take(r, paxos_wire_padded(e->length));
	if (e->bytes)
		reader_check_zero(r, e->bytes + e->length,
				  paxos_wire_padded(e->length) - e->length);
}

static void decode_entries(struct reader *r, struct paxos_msg *m, u16 n, struct entry_rule rule)
{
	u64 last = 0;
	u16 i;

	reader_check(r, n <= PAXOS_ENTRIES_MAX);
	for (i = 0; r->reason == PAXOS_REASON_OK && i < n; i++) {
		decode_entry(r, &m->entry[i], i ? &m->entry[i - 1] : NULL, rule);
		reader_check(r, rule.nowhere || m->entry[i].instance > last);
		last = m->entry[i].instance;
	}
	m->n_entries = n;
}

static void decode_promise(struct reader *r, struct paxos_msg *m)
{
	struct paxos_wire_promise w;
	u16 i;

	reader_get(r, &w, sizeof(w));
	m->promise.ballot = be64_to_cpu(w.ballot);
	m->promise.nonce = be64_to_cpu(w.nonce);
	m->promise.from = be64_to_cpu(w.from);
	m->promise.page = be64_to_cpu(w.page);
	m->promise.upto = be64_to_cpu(w.upto);
	m->promise.trim = be64_to_cpu(w.trim);
	m->promise.single = w.flags & PAXOS_WIRE_SINGLE;
	m->promise.more = w.flags & PAXOS_WIRE_MORE;
	reader_check(r, paxos_ballot_is_valid(m->promise.ballot));
	check_instance(r, m->promise.from);
	check_instance(r, m->promise.page);
	reader_check(r, m->promise.page >= m->promise.from);
	reader_check(r, m->promise.upto >= m->promise.page);
	if (m->promise.single)
		reader_check(r, m->promise.page == m->promise.from &&
			     m->promise.upto == m->promise.from);
	/*
	 * A long promise is sent in several PROMISE messages, called pages. The flag "more" says
	 * that another page follows. No page can follow if the promise is about a single instance,
	 * or if this page already includes all remaining instances.
	 */
	reader_check(r, !m->promise.more || (!m->promise.single && m->promise.upto != U64_MAX));
	reader_check(r, !(w.flags & ~(PAXOS_WIRE_SINGLE | PAXOS_WIRE_MORE)));
	reader_check_zero(r, w.pad, sizeof(w.pad));
	decode_entries(r, m, be16_to_cpu(w.entries), promise_rule);
	for (i = 0; r->reason == PAXOS_REASON_OK && i < m->n_entries; i++) {
		reader_check(r, m->entry[i].instance >= m->promise.page);
		reader_check(r, m->entry[i].instance <= m->promise.upto);
		/*
		 * A vote needs a ballot. A chosen value needs no ballot, because the sender may
		 * have learned the value without voting for it.
		 */
		reader_check(r, m->entry[i].chosen || paxos_ballot_is_valid(m->entry[i].ballot));
	}
}

static void decode_range(struct reader *r, struct paxos_wire_decided w, struct paxos_decided *d)
{
	d->ballot = be64_to_cpu(w.ballot);
	d->first = be64_to_cpu(w.first);
	d->upto = be64_to_cpu(w.upto);
	if (!d->ballot) {
		reader_check(r, !d->first && !d->upto);
		return;
	}
	reader_check(r, paxos_ballot_is_valid(d->ballot));
	check_instance(r, d->first);
	check_instance(r, d->upto);
	reader_check(r, d->upto >= d->first && d->upto - d->first < PAXOS_DECIDED_MAX);
}

static void decode_accept(struct reader *r, struct paxos_msg *m)
{
	const u8 known = PAXOS_WIRE_ACCEPT_MORE | PAXOS_WIRE_ACCEPT_KEPT | PAXOS_WIRE_ACCEPT_AGAIN;
	const struct accept_at *p = reader_take(r, sizeof(*p));
	u16 i;

	if (!p)
		return;
	m->accept.ballot = be64_to_cpu(p->w.ballot);
	reader_check(r, paxos_ballot_is_valid(m->accept.ballot));
	decode_range(r, p->w.decided, &m->accept.decided);
	m->accept.more = p->w.flags & PAXOS_WIRE_ACCEPT_MORE;
	m->accept.kept = p->w.flags & PAXOS_WIRE_ACCEPT_KEPT;
	m->accept.again = p->w.flags & PAXOS_WIRE_ACCEPT_AGAIN;
	reader_check(r, !(p->w.flags & ~known));
	reader_check_zero(r, p->w.pad, sizeof(p->w.pad));
	reader_check(r, p->w.entries);
	decode_entries(r, m, be16_to_cpu(p->w.entries), accept_rule);
	/* The vote is at the ballot of the ACCEPT, so each entry must have that ballot. */
	for (i = 0; r->reason == PAXOS_REASON_OK && i < m->n_entries; i++)
		reader_check(r, m->entry[i].ballot == m->accept.ballot);
}

static void decode_vid(struct paxos_wire_vid w, struct paxos_vid *id)
{
	id->client = be64_to_cpu(w.client);
	id->sequence = be64_to_cpu(w.sequence);
	id->digest = be64_to_cpu(w.digest);
}

/*
 * Do the votes in an ACCEPTED form a run? A run is two or more votes for successive values of one
 * client. On the wire, each vote of a run except the first consists only of a digest.
 */
static bool is_run(const struct paxos_msg *m)
{
	u16 i;

	for (i = 1; i < m->n_entries; i++)
		if (!paxos_wire_is_next(&m->entry[i], &m->entry[i - 1]))
			return false;
	return i > 1;
}

static void decode_votes(struct reader *r, struct paxos_msg *m, u64 first, bool run)
{
	struct paxos_entry *e = m->entry;
	u16 i;

	for (i = 0; i < m->n_entries; i++, e++) {
		const struct vid_at *p;
		const void *at;
		__be64 digest;

		if (i && run) {
			at = reader_take(r, sizeof(digest));
			if (!at)
				return;
			memcpy(&digest, at, sizeof(digest));
			paxos_entry_vote(e, first + i, e[-1].id.client, e[-1].id.sequence + 1,
					 be64_to_cpu(digest));
		} else {
			p = reader_take(r, sizeof(*p));
			if (!p)
				return;
			paxos_entry_vote(e, first + i, be64_to_cpu(p->w.client),
					 be64_to_cpu(p->w.sequence), be64_to_cpu(p->w.digest));
		}
	}
}

static void decode_accepted(struct reader *r, struct paxos_msg *m)
{
	const struct accepted_at *p = reader_take(r, sizeof(*p));
	u64 first;
	u16 n;

	if (!p)
		return;
	m->accepted.ballot = be64_to_cpu(p->w.ballot);
	first = be64_to_cpu(p->w.first);
	n = be16_to_cpu(p->w.values);
	reader_check(r, paxos_ballot_is_valid(m->accepted.ballot));
	check_instance(r, first);
	reader_check(r, !(p->w.flags & ~PAXOS_WIRE_ACCEPTED_RUN));
	reader_check_zero(r, p->w.pad, sizeof(p->w.pad));
	reader_check(r, n && n <= PAXOS_ENTRIES_MAX && first <= U64_MAX - n);
	if (r->reason != PAXOS_REASON_OK)
		return;
	m->n_entries = n;
	decode_votes(r, m, first, p->w.flags);
	/*
	 * Each message must have only one encoding. So a sender must set the flag
	 * PAXOS_WIRE_ACCEPTED_RUN if the votes form a run, and must not set it otherwise. See
	 * is_run(). If the flag is set, decode_votes() has given the values successive numbers. So
	 * in that case the votes form a run unless there is only one vote.
	 */
	if (r->reason == PAXOS_REASON_OK)
		reader_check(r, p->w.flags ? n > 1 : !is_run(m));
}

static void decode_refused(struct reader *r, struct paxos_msg *m)
{
	struct paxos_wire_refused w;

	reader_get(r, &w, sizeof(w));
	m->refused.ballot = be64_to_cpu(w.ballot);
	m->refused.highest = be64_to_cpu(w.highest);
	m->refused.instance = be64_to_cpu(w.instance);
	m->refused.trim = be64_to_cpu(w.trim);
	m->refused.upto = be64_to_cpu(w.upto);
	m->refused.reason = w.reason;
	reader_check(r, paxos_ballot_is_valid(m->refused.ballot));
	reader_check(r, !m->refused.highest || paxos_ballot_is_valid(m->refused.highest));
	check_instance(r, m->refused.instance);
	reader_check(r, w.reason >= PAXOS_REFUSAL_BALLOT && w.reason <= PAXOS_REFUSAL_MEMBERSHIP);
	reader_check_zero(r, w.pad, sizeof(w.pad));
}

static void decode_decided(struct reader *r, struct paxos_msg *m)
{
	struct paxos_wire_decided w;

	reader_get(r, &w, sizeof(w));
	decode_range(r, w, &m->decided);
	reader_check(r, m->decided.ballot);
}

static void decode_learn(struct reader *r, struct paxos_msg *m)
{
	struct paxos_wire_learn w;

	reader_get(r, &w, sizeof(w));
	m->learn.from = be64_to_cpu(w.from);
	m->learn.upto = be64_to_cpu(w.upto);
	check_instance(r, m->learn.from);
	check_instance(r, m->learn.upto);
	reader_check(r, m->learn.upto >= m->learn.from);
}

static void decode_values(struct reader *r, struct paxos_msg *m)
{
	struct paxos_wire_values w __uninitialized;

	reader_get(r, &w, sizeof(w));
	m->values.prefix = be64_to_cpu(w.prefix);
	m->values.trim = be64_to_cpu(w.trim);
	m->values.asked = be32_to_cpu(w.asked);
	m->values.last = w.flags & PAXOS_WIRE_VALUES_LAST;
	reader_check(r, m->values.trim <= m->values.prefix && m->values.prefix != U64_MAX);
	reader_check(r, !(w.flags & ~PAXOS_WIRE_VALUES_LAST));
	reader_check_zero(r, &w.pad, sizeof(w.pad));
	decode_entries(r, m, be16_to_cpu(w.entries), values_rule);
}

/*
 * Check the instance and the ballot in a FETCH or FRAGMENT. The instance is 0 for a submitted
 * value, because the leader has not assigned an instance yet. The ballot is PAXOS_BALLOT_CHOSEN for
 * a value that is known to be chosen.
 */
static void check_key(struct reader *r, const struct paxos_entry *e)
{
	if (e->instance)
		check_instance(r, e->instance);
	reader_check(r, paxos_ballot_is_valid(e->ballot) ||
		     (e->instance && e->ballot == PAXOS_BALLOT_CHOSEN));
}

static void decode_fetch(struct reader *r, struct paxos_msg *m)
{
	struct paxos_entry *e = &m->entry[0];
	struct paxos_wire_fetch w;

	memset(e, 0, sizeof(*e));
	reader_get(r, &w, sizeof(w));
	e->instance = be64_to_cpu(w.instance);
	e->ballot = be64_to_cpu(w.ballot);
	decode_vid(w.value, &e->id);
	m->fetch.missing = be32_to_cpu(w.missing);
	check_key(r, e);
	reader_check(r, m->fetch.missing);
	reader_check_zero(r, w.pad, sizeof(w.pad));
	m->n_entries = 1;
}

static void decode_fragment(struct reader *r, struct paxos_msg *m)
{
	struct paxos_entry *e = &m->entry[0];
	struct paxos_wire_fragment w;
	u32 n = 0;

	memset(e, 0, sizeof(*e));
	reader_get(r, &w, sizeof(w));
	e->instance = be64_to_cpu(w.instance);
	e->ballot = be64_to_cpu(w.ballot);
	decode_vid(w.value, &e->id);
	e->length = be32_to_cpu(w.length);
	e->kind = w.kind;
	m->fragment.index = w.index;
	check_key(r, e);
	check_kind(r, e);
	reader_check(r, e->length <= PAXOS_VALUE_MAX);
	reader_check(r, w.index < paxos_value_fragments(e->length));
	reader_check_zero(r, &w.pad, sizeof(w.pad));
	if (r->reason == PAXOS_REASON_OK)
		n = paxos_value_fragment_length(e->length, w.index);
	e->carried = true;
	e->bytes = reader_take(r, paxos_wire_padded(n));
	if (e->bytes)
		reader_check_zero(r, e->bytes + n, paxos_wire_padded(n) - n);
	m->n_entries = 1;
}

static void decode_heartbeat(struct reader *r, struct paxos_msg *m)
{
	const u8 known = PAXOS_WIRE_HEARTBEAT_ANSWER | PAXOS_WIRE_HEARTBEAT_RESIGN |
			 PAXOS_WIRE_HEARTBEAT_FULL;
	struct paxos_wire_heartbeat w;

	reader_get(r, &w, sizeof(w));
	m->heartbeat.ballot = be64_to_cpu(w.ballot);
	m->heartbeat.number = be64_to_cpu(w.number);
	m->heartbeat.promised = be64_to_cpu(w.promised);
	m->heartbeat.prefix = be64_to_cpu(w.prefix);
	m->heartbeat.epoch_id = be64_to_cpu(w.epoch_id);
	m->heartbeat.answer = w.flags & PAXOS_WIRE_HEARTBEAT_ANSWER;
	m->heartbeat.resign = w.flags & PAXOS_WIRE_HEARTBEAT_RESIGN;
	m->heartbeat.full = w.flags & PAXOS_WIRE_HEARTBEAT_FULL;
	reader_check(r, paxos_ballot_is_valid(m->heartbeat.ballot));
	reader_check(r, m->heartbeat.number && m->heartbeat.prefix != U64_MAX);
	reader_check(r, !(w.flags & ~known));
	reader_check(r, !m->heartbeat.answer || !m->heartbeat.resign);
	reader_check(r, m->heartbeat.answer || !m->heartbeat.full);
	reader_check(r, !m->heartbeat.promised ||
		     (m->heartbeat.answer && paxos_ballot_is_valid(m->heartbeat.promised)));
	decode_range(r, w.decided, &m->heartbeat.decided);
	reader_check(r, !m->heartbeat.answer || !m->heartbeat.decided.ballot);
	reader_check_zero(r, w.pad, sizeof(w.pad));
}

static void decode_barrier(struct reader *r, struct paxos_msg *m)
{
	struct paxos_wire_barrier w;

	reader_get(r, &w, sizeof(w));
	m->barrier.ballot = be64_to_cpu(w.ballot);
	m->barrier.number = be64_to_cpu(w.number);
	m->barrier.point = be64_to_cpu(w.point);
	m->barrier.answer = w.flags & PAXOS_WIRE_BARRIER_ANSWER;
	reader_check(r, paxos_ballot_is_valid(m->barrier.ballot));
	reader_check(r, m->barrier.number && m->barrier.point != U64_MAX);
	reader_check(r, m->barrier.answer || !m->barrier.point);
	reader_check(r, !(w.flags & ~PAXOS_WIRE_BARRIER_ANSWER));
	reader_check_zero(r, w.pad, sizeof(w.pad));
}

static void decode_submit(struct reader *r, struct paxos_msg *m)
{
	const u8 known = PAXOS_WIRE_SUBMIT_ANSWER | PAXOS_WIRE_SUBMIT_FULL |
			 PAXOS_WIRE_SUBMIT_AGAIN;
	struct paxos_wire_submit w __uninitialized;

	reader_get(r, &w, sizeof(w));
	m->submit.ballot = be64_to_cpu(w.ballot);
	m->submit.number = be64_to_cpu(w.number);
	m->submit.base = be64_to_cpu(w.base);
	m->submit.answer = w.flags & PAXOS_WIRE_SUBMIT_ANSWER;
	m->submit.full = w.flags & PAXOS_WIRE_SUBMIT_FULL;
	m->submit.again = w.flags & PAXOS_WIRE_SUBMIT_AGAIN;
	reader_check(r, paxos_ballot_is_valid(m->submit.ballot));
	reader_check(r, m->submit.number && m->submit.number <= U64_MAX - PAXOS_ENTRIES_MAX);
	reader_check(r, !(w.flags & ~known));
	reader_check_zero(r, w.pad, sizeof(w.pad));
	if (m->submit.answer) {
		reader_check(r, !w.entries && !m->submit.base && !m->submit.again);
		m->n_entries = 0;
		return;
	}
	reader_check(r, w.entries && !m->submit.full);
	reader_check(r, m->submit.base && m->submit.base <= m->submit.number);
	decode_entries(r, m, be16_to_cpu(w.entries), submit_rule);
}

static void decode_any(struct reader *r, struct paxos_msg *m)
{
	struct paxos_wire_any w;

	reader_get(r, &w, sizeof(w));
	m->any.ballot = be64_to_cpu(w.ballot);
	m->any.from = be64_to_cpu(w.from);
	m->any.upto = be64_to_cpu(w.upto);
	m->any.closed = w.flags & PAXOS_WIRE_ANY_CLOSED;
	m->any.drain = w.flags & PAXOS_WIRE_ANY_DRAIN;
	reader_check(r, paxos_ballot_is_valid(m->any.ballot));
	reader_check(r, !paxos_ballot_is_classic(m->any.ballot));
	check_instance(r, m->any.from);
	check_instance(r, m->any.upto);
	reader_check(r, m->any.upto >= m->any.from);
	reader_check(r, !(w.flags & ~(PAXOS_WIRE_ANY_CLOSED | PAXOS_WIRE_ANY_DRAIN)));
	reader_check_zero(r, w.pad, sizeof(w.pad));
}

/*
 * P23: only the leader may propose a change of the membership, and only in a classic round. So a
 * FAST_ACCEPT must not contain such a change.
 */
static void check_fast_accept(struct reader *r, const struct paxos_msg *m)
{
	u16 i;

	reader_check(r, !paxos_ballot_is_classic(m->accept.ballot) && !m->accept.decided.ballot);
	reader_check(r, !m->accept.more && !m->accept.kept && !m->accept.again);
	for (i = 0; r->reason == PAXOS_REASON_OK && i < m->n_entries; i++)
		reader_check(r, m->entry[i].carried && m->entry[i].kind != PAXOS_KIND_MEMBERSHIP);
}

static void decode_body(struct reader *r, struct paxos_msg *m)
{
	switch (m->type) {
	case PAXOS_WIRE_HELLO:
		return decode_hello(r, m);
	case PAXOS_WIRE_INIT:
		return decode_init(r, m);
	case PAXOS_WIRE_PREPARE:
		return decode_prepare(r, m);
	case PAXOS_WIRE_PROMISE:
		return decode_promise(r, m);
	case PAXOS_WIRE_ACCEPT:
		return decode_accept(r, m);
	case PAXOS_WIRE_ACCEPTED:
		return decode_accepted(r, m);
	case PAXOS_WIRE_REFUSED:
		return decode_refused(r, m);
	case PAXOS_WIRE_DECIDED:
		return decode_decided(r, m);
	case PAXOS_WIRE_LEARN:
		return decode_learn(r, m);
	case PAXOS_WIRE_VALUES:
		return decode_values(r, m);
	case PAXOS_WIRE_FETCH:
		return decode_fetch(r, m);
	case PAXOS_WIRE_FRAGMENT:
		return decode_fragment(r, m);
	case PAXOS_WIRE_HEARTBEAT:
		return decode_heartbeat(r, m);
	case PAXOS_WIRE_BARRIER:
		return decode_barrier(r, m);
	case PAXOS_WIRE_SUBMIT:
		return decode_submit(r, m);
	case PAXOS_WIRE_ANY:
		return decode_any(r, m);
	case PAXOS_WIRE_FAST_ACCEPT:
		decode_accept(r, m);
		return check_fast_accept(r, m);
	default:
		reader_fail(r, PAXOS_REASON_TYPE);
	}
}

/**
 * paxos_wire_write_options - convert options for the wire
 * @w: filled in
 * @o: the options
 */
void paxos_wire_write_options(struct paxos_wire_options *w, const struct paxos_options *o)
{
	*w = (struct paxos_wire_options){
		.voters = cpu_to_be64(o->voters),
		.window = cpu_to_be32(o->window),
		.window_bytes = cpu_to_be32(o->window_bytes),
		.alpha = cpu_to_be32(o->alpha),
		.quorum_1 = o->quorum.phase_1,
		.quorum_2 = o->quorum.phase_2,
		.quorum_fast = o->quorum.fast,
		.flags = o->fast ? PAXOS_WIRE_OPTIONS_FAST : 0,
	};
}

/*
 * put_bytes() writes a part of a message at @at, and returns where the next part begins. All
 * functions below that take @at do the same. The caller has checked that the buffer is large
 * enough.
 */
static u8 *put_bytes(u8 *at, const void *src, size_t n)
{
	memcpy(at, src, n);
	return at + n;
}

static u8 *encode_hello(u8 *at, const struct paxos_msg *m)
{
	struct paxos_wire_hello w = {
		.prefix = cpu_to_be64(m->hello.prefix),
		.trim = cpu_to_be64(m->hello.trim),
		.hash = cpu_to_be64(m->hello.hash),
		.highest = cpu_to_be64(m->hello.highest),
		.follows = cpu_to_be64(m->hello.follows),
		.nonce = cpu_to_be64(m->hello.nonce),
		.echo = cpu_to_be64(m->hello.echo),
		.hears = cpu_to_be64(m->hello.hears),
		.saved = cpu_to_be64(m->hello.saved),
		.batch = cpu_to_be64(m->hello.batch),
		.seen = cpu_to_be64(m->hello.seen),
		.state = m->hello.state,
		.flags = (u8)((m->hello.manual ? PAXOS_WIRE_HELLO_MANUAL : 0) |
			      (m->hello.journal ? PAXOS_WIRE_HELLO_JOURNAL : 0) |
			      (m->hello.silenced ? PAXOS_WIRE_HELLO_SILENCED : 0)),
		.key = cpu_to_be16(m->hello.key),
		.above = cpu_to_be32(m->hello.above),
	};

	paxos_wire_write_options(&w.options, &m->hello.options);
	return put_bytes(at, &w, sizeof(w));
}

static u8 *encode_init(u8 *at, const struct paxos_msg *m)
{
	struct paxos_wire_init w = {
		.voters = m->init.options.quorum.voters,
		.flags = m->init.live ? PAXOS_WIRE_INIT_LIVE : 0,
		.jumps = m->init.descent.jumps,
	};
	int i;

	paxos_wire_write_options(&w.options, &m->init.options);
	at = put_bytes(at, &w, sizeof(w));
	for (i = 0; i < w.voters; i++) {
		struct paxos_wire_voter v = { .node = m->init.voter[i].node };

		memcpy(v.incarnation, m->init.voter[i].incarnation, PAXOS_ID_BYTES);
		at = put_bytes(at, &v, sizeof(v));
	}
	if (w.jumps)
		at = put_bytes(at, m->init.descent.origin, PAXOS_ID_BYTES);
	for (i = 0; i < w.jumps; i++) {
		struct paxos_wire_jump j = {
			.last = cpu_to_be64(m->init.descent.jump[i].last),
			.next = cpu_to_be64(m->init.descent.jump[i].next),
		};

		at = put_bytes(at, &j, sizeof(j));
	}
	return at;
}

static u8 *encode_prepare(u8 *at, const struct paxos_msg *m)
{
	struct paxos_wire_prepare w = {
		.ballot = cpu_to_be64(m->prepare.ballot),
		.nonce = cpu_to_be64(m->prepare.nonce),
		.from = cpu_to_be64(m->prepare.from),
		.page = cpu_to_be64(m->prepare.page),
		.flags = m->prepare.single ? PAXOS_WIRE_SINGLE : 0,
	};

	return put_bytes(at, &w, sizeof(w));
}

static u8 *encode_entries(u8 *at, const struct paxos_msg *m)
{
	const u8 *start = at;
	u16 i;

	for (i = 0; i < m->n_entries; i++) {
		const struct paxos_entry *e = &m->entry[i];
		const bool next = i && paxos_wire_is_next(e, e - 1);
		struct entry_at *p = (void *)at;

		p->w.digest = cpu_to_be64(e->id.digest);
		p->w.length = cpu_to_be32(e->length);
		p->w.kind = e->kind;
		p->w.flags = (e->chosen ? PAXOS_WIRE_ENTRY_CHOSEN : 0) |
			     (e->carried ? PAXOS_WIRE_ENTRY_INLINE : 0) |
			     (next ? PAXOS_WIRE_ENTRY_NEXT : 0);
		p->w.pad = 0;
		at += PAXOS_ENTRY_NEXT_SIZE;
		if (!next) {
			p->w.instance = cpu_to_be64(e->instance);
			p->w.ballot = cpu_to_be64(e->ballot);
			p->w.client = cpu_to_be64(e->id.client);
			p->w.sequence = cpu_to_be64(e->id.sequence);
			at += sizeof(*p) - PAXOS_ENTRY_NEXT_SIZE;
		}
		if (!e->carried || !e->length)
			continue;
		memcpy(at, paxos_value_fragment(e->value, 0), e->length);
		at += e->length;
		for (; (at - start) & 7; at++)
			*at = 0;
	}
	return at;
}

static u8 *encode_promise(u8 *at, const struct paxos_msg *m)
{
	struct paxos_wire_promise w = {
		.ballot = cpu_to_be64(m->promise.ballot),
		.nonce = cpu_to_be64(m->promise.nonce),
		.from = cpu_to_be64(m->promise.from),
		.page = cpu_to_be64(m->promise.page),
		.upto = cpu_to_be64(m->promise.upto),
		.trim = cpu_to_be64(m->promise.trim),
		.entries = cpu_to_be16(m->n_entries),
		.flags = (m->promise.single ? PAXOS_WIRE_SINGLE : 0) |
			 (m->promise.more ? PAXOS_WIRE_MORE : 0),
	};

	return encode_entries(put_bytes(at, &w, sizeof(w)), m);
}

static struct paxos_wire_decided encode_range(const struct paxos_decided *d)
{
	return (struct paxos_wire_decided){
		.ballot = cpu_to_be64(d->ballot),
		.first = cpu_to_be64(d->first),
		.upto = cpu_to_be64(d->upto),
	};
}

static u8 *encode_accept(u8 *at, const struct paxos_msg *m)
{
	struct accept_at *p = (void *)at;

	p->w = (struct paxos_wire_accept){
		.ballot = cpu_to_be64(m->accept.ballot),
		.decided = encode_range(&m->accept.decided),
		.entries = cpu_to_be16(m->n_entries),
		.flags = (m->accept.more ? PAXOS_WIRE_ACCEPT_MORE : 0) |
			 (m->accept.kept ? PAXOS_WIRE_ACCEPT_KEPT : 0) |
			 (m->accept.again ? PAXOS_WIRE_ACCEPT_AGAIN : 0),
	};
	return encode_entries(at + sizeof(*p), m);
}

static struct paxos_wire_vid encode_vid(const struct paxos_vid *id)
{
	return (struct paxos_wire_vid){
		.client = cpu_to_be64(id->client),
		.sequence = cpu_to_be64(id->sequence),
		.digest = cpu_to_be64(id->digest),
	};
}

static u8 *encode_accepted(u8 *at, const struct paxos_msg *m, bool run)
{
	struct accepted_at *p = (void *)at;
	u16 i;

	p->w = (struct paxos_wire_accepted){
		.ballot = cpu_to_be64(m->accepted.ballot),
		.first = cpu_to_be64(m->entry[0].instance),
		.values = cpu_to_be16(m->n_entries),
		.flags = run ? PAXOS_WIRE_ACCEPTED_RUN : 0,
	};
	at += sizeof(*p);
	for (i = 0; i < m->n_entries; i++) {
		struct paxos_wire_vid v = encode_vid(&m->entry[i].id);

		/* Both lengths are constants, so that the compiler does not call memcpy(). */
		if (i && run) {
			memcpy(at, &v.digest, sizeof(v.digest));
			at += sizeof(v.digest);
		} else {
			memcpy(at, &v, sizeof(v));
			at += sizeof(v);
		}
	}
	return at;
}

static u8 *encode_refused(u8 *at, const struct paxos_msg *m)
{
	struct paxos_wire_refused w = {
		.ballot = cpu_to_be64(m->refused.ballot),
		.highest = cpu_to_be64(m->refused.highest),
		.instance = cpu_to_be64(m->refused.instance),
		.trim = cpu_to_be64(m->refused.trim),
		.upto = cpu_to_be64(m->refused.upto),
		.reason = m->refused.reason,
	};

	return put_bytes(at, &w, sizeof(w));
}

static u8 *encode_values(u8 *at, const struct paxos_msg *m)
{
	struct paxos_wire_values w = {
		.prefix = cpu_to_be64(m->values.prefix),
		.trim = cpu_to_be64(m->values.trim),
		.asked = cpu_to_be32(m->values.asked),
		.entries = cpu_to_be16(m->n_entries),
		.flags = m->values.last ? PAXOS_WIRE_VALUES_LAST : 0,
	};

	return encode_entries(put_bytes(at, &w, sizeof(w)), m);
}

static u8 *encode_fetch(u8 *at, const struct paxos_msg *m)
{
	struct paxos_wire_fetch w = {
		.instance = cpu_to_be64(m->entry[0].instance),
		.ballot = cpu_to_be64(m->entry[0].ballot),
		.value = encode_vid(&m->entry[0].id),
		.missing = cpu_to_be32(m->fetch.missing),
	};

	return put_bytes(at, &w, sizeof(w));
}

static u8 *encode_fragment(u8 *at, const struct paxos_msg *m)
{
	const struct paxos_entry *e = &m->entry[0];
	u32 n = paxos_value_fragment_length(e->length, m->fragment.index);
	struct paxos_wire_fragment w = {
		.instance = cpu_to_be64(e->instance),
		.ballot = cpu_to_be64(e->ballot),
		.value = encode_vid(&e->id),
		.length = cpu_to_be32(e->length),
		.kind = e->kind,
		.index = m->fragment.index,
	};

	at = put_bytes(at, &w, sizeof(w));
	if (n)
		at = put_bytes(at, paxos_value_fragment(e->value, m->fragment.index), n);
	memset(at, 0, paxos_wire_padded(n) - n);
	return at + paxos_wire_padded(n) - n;
}

static u8 *encode_heartbeat(u8 *at, const struct paxos_msg *m)
{
	struct paxos_wire_heartbeat w = {
		.ballot = cpu_to_be64(m->heartbeat.ballot),
		.number = cpu_to_be64(m->heartbeat.number),
		.promised = cpu_to_be64(m->heartbeat.promised),
		.prefix = cpu_to_be64(m->heartbeat.prefix),
		.decided = encode_range(&m->heartbeat.decided),
		.epoch_id = cpu_to_be64(m->heartbeat.epoch_id),
		.flags = (m->heartbeat.answer ? PAXOS_WIRE_HEARTBEAT_ANSWER : 0) |
			 (m->heartbeat.resign ? PAXOS_WIRE_HEARTBEAT_RESIGN : 0) |
			 (m->heartbeat.full ? PAXOS_WIRE_HEARTBEAT_FULL : 0),
	};

	return put_bytes(at, &w, sizeof(w));
}

static u8 *encode_barrier(u8 *at, const struct paxos_msg *m)
{
	struct paxos_wire_barrier w = {
		.ballot = cpu_to_be64(m->barrier.ballot),
		.number = cpu_to_be64(m->barrier.number),
		.point = cpu_to_be64(m->barrier.point),
		.flags = m->barrier.answer ? PAXOS_WIRE_BARRIER_ANSWER : 0,
	};

	return put_bytes(at, &w, sizeof(w));
}

static u8 *encode_submit(u8 *at, const struct paxos_msg *m)
{
	struct paxos_wire_submit w = {
		.ballot = cpu_to_be64(m->submit.ballot),
		.number = cpu_to_be64(m->submit.number),
		.base = cpu_to_be64(m->submit.base),
		.entries = cpu_to_be16(m->n_entries),
		.flags = (m->submit.answer ? PAXOS_WIRE_SUBMIT_ANSWER : 0) |
			 (m->submit.full ? PAXOS_WIRE_SUBMIT_FULL : 0) |
			 (m->submit.again ? PAXOS_WIRE_SUBMIT_AGAIN : 0),
	};

	return encode_entries(put_bytes(at, &w, sizeof(w)), m);
}

static u8 *encode_any(u8 *at, const struct paxos_msg *m)
{
	struct paxos_wire_any w = {
		.ballot = cpu_to_be64(m->any.ballot),
		.from = cpu_to_be64(m->any.from),
		.upto = cpu_to_be64(m->any.upto),
		.flags = (m->any.closed ? PAXOS_WIRE_ANY_CLOSED : 0) |
			 (m->any.drain ? PAXOS_WIRE_ANY_DRAIN : 0),
	};

	return put_bytes(at, &w, sizeof(w));
}

static u8 *encode_body(u8 *at, const struct paxos_msg *m, size_t length)
{
	struct paxos_wire_decided decided;
	struct paxos_wire_learn learn;

	switch (m->type) {
	case PAXOS_WIRE_HELLO:
		return encode_hello(at, m);
	case PAXOS_WIRE_INIT:
		return encode_init(at, m);
	case PAXOS_WIRE_PREPARE:
		return encode_prepare(at, m);
	case PAXOS_WIRE_PROMISE:
		return encode_promise(at, m);
	case PAXOS_WIRE_ACCEPT:
	case PAXOS_WIRE_FAST_ACCEPT:
		return encode_accept(at, m);
	case PAXOS_WIRE_ACCEPTED:
		/*
		 * A run of votes has a shorter encoding, see is_run(). So the length of the message
		 * shows whether the votes form a run. A single vote is never a run.
		 */
		return encode_accepted(at, m, m->n_entries > 1 &&
				       length == paxos_wire_accepted_size(m->n_entries, true));
	case PAXOS_WIRE_REFUSED:
		return encode_refused(at, m);
	case PAXOS_WIRE_DECIDED:
		decided = encode_range(&m->decided);
		return put_bytes(at, &decided, sizeof(decided));
	case PAXOS_WIRE_LEARN:
		learn.from = cpu_to_be64(m->learn.from);
		learn.upto = cpu_to_be64(m->learn.upto);
		return put_bytes(at, &learn, sizeof(learn));
	case PAXOS_WIRE_VALUES:
		return encode_values(at, m);
	case PAXOS_WIRE_FETCH:
		return encode_fetch(at, m);
	case PAXOS_WIRE_HEARTBEAT:
		return encode_heartbeat(at, m);
	case PAXOS_WIRE_BARRIER:
		return encode_barrier(at, m);
	case PAXOS_WIRE_SUBMIT:
		return encode_submit(at, m);
	case PAXOS_WIRE_ANY:
		return encode_any(at, m);
	default:
		return encode_fragment(at, m);
	}
}

static size_t entries_size(const struct paxos_msg *m)
{
	size_t size = 0;
	u16 i;

	for (i = 0; i < m->n_entries; i++)
		size += paxos_wire_entry_size(&m->entry[i], i ? &m->entry[i - 1] : NULL);
	return size;
}

/**
 * paxos_wire_type_name - get the name of a message type
 * @type: enum paxos_wire_type
 *
 * Return: a constant string.
 */
const char *paxos_wire_type_name(u8 type)
{
	static const char * const name[__PAXOS_WIRE_MAX] = {
		[PAXOS_WIRE_HELLO] = "HELLO",
		[PAXOS_WIRE_INIT] = "INIT",
		[PAXOS_WIRE_PREPARE] = "PREPARE",
		[PAXOS_WIRE_PROMISE] = "PROMISE",
		[PAXOS_WIRE_ACCEPT] = "ACCEPT",
		[PAXOS_WIRE_ACCEPTED] = "ACCEPTED",
		[PAXOS_WIRE_REFUSED] = "REFUSED",
		[PAXOS_WIRE_DECIDED] = "DECIDED",
		[PAXOS_WIRE_LEARN] = "LEARN",
		[PAXOS_WIRE_VALUES] = "VALUES",
		[PAXOS_WIRE_FETCH] = "FETCH",
		[PAXOS_WIRE_FRAGMENT] = "FRAGMENT",
		[PAXOS_WIRE_HEARTBEAT] = "HEARTBEAT",
		[PAXOS_WIRE_BARRIER] = "BARRIER",
		[PAXOS_WIRE_SUBMIT] = "SUBMIT",
		[PAXOS_WIRE_ANY] = "ANY",
		[PAXOS_WIRE_FAST_ACCEPT] = "FAST_ACCEPT",
	};

	if (type == PAXOS_WIRE_LIVENESS)
		return "LIVENESS";
	return type < __PAXOS_WIRE_MAX && name[type] ? name[type] : "?";
}

/**
 * paxos_wire_size - get the length of a message on the wire
 * @msg: the message
 *
 * Return: length in bytes with header and tag, 0 for an unknown type.
 */
size_t paxos_wire_size(const struct paxos_msg *msg)
{
	const size_t frame = PAXOS_WIRE_FRAME;

	switch (msg->type) {
	case PAXOS_WIRE_HELLO:
		return frame + sizeof(struct paxos_wire_hello);
	case PAXOS_WIRE_INIT:
		return frame + sizeof(struct paxos_wire_init) +
		       msg->init.options.quorum.voters * sizeof(struct paxos_wire_voter) +
		       (msg->init.descent.jumps ? PAXOS_ID_BYTES : 0) +
		       msg->init.descent.jumps * sizeof(struct paxos_wire_jump);
	case PAXOS_WIRE_PREPARE:
		return frame + sizeof(struct paxos_wire_prepare);
	case PAXOS_WIRE_PROMISE:
		return frame + sizeof(struct paxos_wire_promise) + entries_size(msg);
	case PAXOS_WIRE_ACCEPT:
	case PAXOS_WIRE_FAST_ACCEPT:
		return frame + sizeof(struct paxos_wire_accept) + entries_size(msg);
	case PAXOS_WIRE_ACCEPTED:
		return paxos_wire_accepted_size(msg->n_entries, is_run(msg));
	case PAXOS_WIRE_REFUSED:
		return frame + sizeof(struct paxos_wire_refused);
	case PAXOS_WIRE_DECIDED:
		return frame + sizeof(struct paxos_wire_decided);
	case PAXOS_WIRE_LEARN:
		return frame + sizeof(struct paxos_wire_learn);
	case PAXOS_WIRE_VALUES:
		return frame + sizeof(struct paxos_wire_values) + entries_size(msg);
	case PAXOS_WIRE_FETCH:
		return frame + sizeof(struct paxos_wire_fetch);
	case PAXOS_WIRE_FRAGMENT:
		return frame + sizeof(struct paxos_wire_fragment) +
		       paxos_wire_padded(paxos_value_fragment_length(msg->entry[0].length,
								     msg->fragment.index));
	case PAXOS_WIRE_HEARTBEAT:
		return frame + sizeof(struct paxos_wire_heartbeat);
	case PAXOS_WIRE_BARRIER:
		return frame + sizeof(struct paxos_wire_barrier);
	case PAXOS_WIRE_SUBMIT:
		return frame + sizeof(struct paxos_wire_submit) + entries_size(msg);
	case PAXOS_WIRE_ANY:
		return frame + sizeof(struct paxos_wire_any);
	default:
		return 0;
	}
}

/**
 * paxos_wire_write - write a message whose length is known
 * @buf: a buffer of @length bytes
 * @length: the result of paxos_wire_size(), at most PAXOS_WIRE_MAX
 * @header: header of the sender; the type is taken from @msg
 * @msg: the message; each entry that carries bytes must have &paxos_entry.value set
 *
 * Key id and tag are zero until paxos_tag_seal() writes them.
 *
 * Context: any; the message has references to its values, so this needs no lock.
 */
__flatten
void paxos_wire_write(u8 *buf, size_t length, const struct paxos_header *header,
		      const struct paxos_msg *msg)
{
	struct header_at *p = (void *)buf;

	p->w = (struct paxos_wire_header){
		.version = PAXOS_WIRE_VERSION,
		.sender = header->sender,
		.group = cpu_to_be32(header->group),
		.membership = cpu_to_be64(header->membership),
		.boot = cpu_to_be32(header->boot),
		.type = msg->type,
		.length = cpu_to_be16((u16)length),
		.sequence = cpu_to_be64(header->sequence),
	};
	memcpy(p->w.incarnation, header->incarnation, PAXOS_ID_BYTES);
	memcpy(p->w.identity, header->identity, PAXOS_ID_BYTES);
	memset(encode_body(buf + sizeof(*p), msg, length), 0, PAXOS_WIRE_TAG);
}

/**
 * paxos_wire_encode - write a message into a buffer
 * @buf: the buffer
 * @size: size of the buffer in bytes
 * @header: the same as in paxos_wire_write()
 * @msg: the same as in paxos_wire_write()
 *
 * Context: the same as for paxos_wire_write().
 * Return: length in bytes, 0 if the message is longer than @size or does not fit into a datagram.
 */
size_t paxos_wire_encode(u8 *buf, size_t size, const struct paxos_header *header,
			 const struct paxos_msg *msg)
{
	const size_t length = paxos_wire_size(msg);

	if (PAXOS_VIOLATED(!length || length > PAXOS_WIRE_MAX || length > size))
		return 0;
	paxos_wire_write(buf, length, header, msg);
	return length;
}

/**
 * paxos_wire_peek - read the group and the sender of a datagram
 * @buf: the datagram; only its header is read
 * @len: length of the datagram in bytes
 * @group: set to the group's id
 * @sender: set to the sender's node id, 1 to PAXOS_NODE_MAX
 *
 * Context: any.
 * Return: PAXOS_REASON_OK, or why the datagram is not valid.
 */
enum paxos_reason paxos_wire_peek(const u8 *buf, size_t len, u32 *group, u8 *sender)
{
	const struct header_at *p = (const void *)buf;

	if (len < PAXOS_WIRE_FRAME)
		return PAXOS_REASON_SHORT;
	if (len > PAXOS_WIRE_MAX)
		return PAXOS_REASON_LARGE;
	if (p->w.version != PAXOS_WIRE_VERSION)
		return PAXOS_REASON_VERSION;
	if (!p->w.type || p->w.type >= __PAXOS_WIRE_MAX)
		return PAXOS_REASON_TYPE;
	if (be16_to_cpu(p->w.length) != len)
		return PAXOS_REASON_LENGTH;
	if (!p->w.sender || p->w.sender > PAXOS_NODE_MAX)
		return PAXOS_REASON_FIELD;
	*group = be32_to_cpu(p->w.group);
	*sender = p->w.sender;
	return PAXOS_REASON_OK;
}

/**
 * paxos_wire_decode - decode a datagram
 * @buf: the datagram
 * @len: its length in bytes
 * @header: filled in
 * @msg: filled in; its entries are stored in @entry, and the bytes of the entries stay in @buf
 * @entry: room for PAXOS_ENTRIES_MAX entries
 *
 * This function checks every field that can be checked without the group's state. It does not check
 * the tag, so call paxos_keyring_check() first.
 *
 * Context: any.
 * Return: PAXOS_REASON_OK, or why the datagram is refused. After a refusal, @header and @msg are
 * undefined.
 */
__flatten
enum paxos_reason paxos_wire_decode(const u8 *buf, size_t len, struct paxos_header *header,
				    struct paxos_msg *msg, struct paxos_entry *entry)
{
	const struct header_at *p = (const void *)buf;
	struct reader r = { .at = buf, .left = len - PAXOS_WIRE_TAG };
	enum paxos_reason reason;

	reason = paxos_wire_peek(buf, len, &header->group, &header->sender);
	if (reason != PAXOS_REASON_OK)
		return reason;
	reader_take(&r, sizeof(*p));
	reader_check_zero(&r, &p->w.pad, sizeof(p->w.pad));
	header->key = be16_to_cpu(p->w.key);
	header->type = p->w.type;
	header->boot = be32_to_cpu(p->w.boot);
	header->sequence = be64_to_cpu(p->w.sequence);
	header->membership = be64_to_cpu(p->w.membership);
	memcpy(header->incarnation, p->w.incarnation, PAXOS_ID_BYTES);
	memcpy(header->identity, p->w.identity, PAXOS_ID_BYTES);
	paxos_msg_clear(msg, p->w.type);
	msg->entry = entry;
	decode_body(&r, msg);
	if (r.left)
		reader_fail(&r, PAXOS_REASON_LENGTH);
	return r.reason;
}
