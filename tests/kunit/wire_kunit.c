// SPDX-License-Identifier: GPL-2.0
/* Tests of the wire format: encoding and decoding, and refusal of malformed datagrams. */

#include "cluster.h"
#include "wire/subject.h"

#define HEADER		sizeof(struct paxos_wire_header)
#define FLAGS_AT	offsetof(struct paxos_wire_header, flags)
#define KEY_AT		offsetof(struct paxos_wire_header, key)
#define BALLOT		(5ULL << PAXOS_BALLOT_COUNTER_SHIFT | 3 << PAXOS_BALLOT_NODE_SHIFT | 1)
#define BALLOT_MAX	(PAXOS_BALLOT_COUNTER_MAX << PAXOS_BALLOT_COUNTER_SHIFT | \
			 (u64)PAXOS_NODE_MAX << PAXOS_BALLOT_NODE_SHIFT | 1)
#define LAST		(U64_MAX - 1)

/*
 * decode() puts the datagram at the end of @room, so that a sanitizer detects a read beyond
 * the end of the datagram.
 */
struct bed {
	struct cluster_node *node;
	u8 bytes[PAXOS_WIRE_MAX];
	u8 again[PAXOS_WIRE_MAX];
	size_t length;
	struct paxos_header header;
	struct paxos_header header_out;
	struct paxos_msg msg;
	struct paxos_msg msg_out;
	struct paxos_entry entry[PAXOS_ENTRIES_MAX];
	struct paxos_entry entry_out[PAXOS_ENTRIES_MAX];
	struct paxos_value *value[PAXOS_ENTRIES_MAX];
	u8 *room;
};

static struct bed *new_bed(struct kunit *test)
{
	struct bed *bed = kunit_kzalloc(test, sizeof(*bed), GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, bed);
	bed->node = cluster_node(test, 1);
	bed->room = kunit_kmalloc(test, PAXOS_WIRE_MAX, GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, bed->room);
	return bed;
}

static enum paxos_reason decode(struct bed *bed, const u8 *bytes, size_t length)
{
	u8 *at = bed->room + PAXOS_WIRE_MAX - length;

	memset(bed->room, 0xa5, PAXOS_WIRE_MAX);
	memcpy(at, bytes, length);
	memset(bed->entry_out, 0xa5, sizeof(bed->entry_out));
	return paxos_wire_decode(at, length, &bed->header_out, &bed->msg_out, bed->entry_out);
}

static void set_length(u8 *bytes, size_t length)
{
	const __be16 n = cpu_to_be16((u16)length);

	memcpy(bytes + offsetof(struct paxos_wire_header, length), &n, sizeof(n));
}

static struct paxos_entry *add_entry(struct bed *bed, u64 instance, u64 ballot)
{
	struct paxos_entry *entry = &bed->entry[bed->msg.n_entries++];

	entry->instance = instance;
	entry->ballot = ballot;
	entry->id = (struct paxos_vid){ 11 * instance, 12 * instance, 13 * instance };
	entry->kind = PAXOS_KIND_VALUE;
	return entry;
}

static void carry_bytes(struct bed *bed, struct paxos_entry *entry, u32 length)
{
	entry->value = cluster_value(bed->node, 1, length);
	entry->value->id = entry->id;
	entry->length = length;
	entry->carried = true;
}

static void fill_options(struct paxos_options *o, u8 voters)
{
	o->voters = (1ULL << voters) - 1;
	o->window = 1024;
	o->window_bytes = 1 << 23;
	o->alpha = 512;
	paxos_quorum_default(&o->quorum, voters);
}

static void hello(struct bed *bed)
{
	fill_options(&bed->msg.hello.options, 3);
	bed->msg.hello.prefix = 9;
	bed->msg.hello.trim = 5;
	bed->msg.hello.hash = 0x1122334455667788;
	bed->msg.hello.highest = BALLOT;
	bed->msg.hello.follows = BALLOT;
	bed->msg.hello.state = PAXOS_STATE_VOTING;
	bed->msg.hello.nonce = 21;
	bed->msg.hello.echo = 22;
	bed->msg.hello.hears = 6;
	bed->msg.hello.manual = true;
	bed->msg.hello.key = 23;
	bed->msg.hello.above = 24;
	bed->msg.hello.saved = 25;
	bed->msg.hello.batch = 26;
	bed->msg.hello.seen = 27;
	bed->msg.hello.journal = true;
}

static void hello_max(struct bed *bed)
{
	fill_options(&bed->msg.hello.options, 15);
	bed->msg.hello.options.window = PAXOS_WINDOW_MAX;
	bed->msg.hello.options.fast = true;
	bed->msg.hello.options.window_bytes = U32_MAX;
	bed->msg.hello.options.alpha = U32_MAX;
	bed->msg.hello.prefix = LAST;
	bed->msg.hello.trim = LAST;
	bed->msg.hello.hash = U64_MAX;
	bed->msg.hello.highest = BALLOT_MAX;
	bed->msg.hello.follows = BALLOT_MAX;
	bed->msg.hello.hears = U64_MAX;
	bed->msg.hello.silenced = true;
	bed->msg.hello.state = PAXOS_STATE_NON_VOTING;
}

static void init_of(struct bed *bed, u8 voters)
{
	u8 i;

	fill_options(&bed->msg.init.options, voters);
	for (i = 0; i < voters; i++) {
		bed->msg.init.voter[i].node = (u8)(i + 1);
		memset(bed->msg.init.voter[i].incarnation, 0x10 + i, PAXOS_ID_BYTES);
	}
}

static void init_one(struct bed *bed)
{
	init_of(bed, 1);
}

static void init(struct bed *bed)
{
	init_of(bed, 3);
	bed->msg.init.live = true;
}

static void init_max(struct bed *bed)
{
	init_of(bed, 15);
	bed->msg.init.options.voters &= ~(1ULL << 14);
	bed->msg.init.options.voters |= 1ULL << 63;
	bed->msg.init.voter[14].node = 64;
}

/* A group that was recovered as often as possible. */
static void init_recovered(struct bed *bed)
{
	struct paxos_descent *descent = &bed->msg.init.descent;
	u8 i;

	init_of(bed, 3);
	memset(descent->origin, 0x20, PAXOS_ID_BYTES);
	descent->jumps = PAXOS_WIRE_JUMPS;
	for (i = 0; i < PAXOS_WIRE_JUMPS; i++)
		descent->jump[i] = (struct paxos_jump){ 10 * (i + 1), 1000 * (i + 1) };
}

static void prepare(struct bed *bed)
{
	bed->msg.prepare.ballot = BALLOT;
	bed->msg.prepare.nonce = 77;
	bed->msg.prepare.from = 4;
	bed->msg.prepare.page = 8;
}

static void prepare_single(struct bed *bed)
{
	bed->msg.prepare.ballot = BALLOT_MAX;
	bed->msg.prepare.nonce = U64_MAX;
	bed->msg.prepare.from = LAST;
	bed->msg.prepare.page = LAST;
	bed->msg.prepare.single = true;
}

static void promise(struct bed *bed)
{
	bed->msg.promise.ballot = BALLOT;
	bed->msg.promise.nonce = 77;
	bed->msg.promise.from = 4;
	bed->msg.promise.page = 8;
	bed->msg.promise.upto = 12;
	bed->msg.promise.trim = 3;
	add_entry(bed, 8, BALLOT)->length = 100;
	add_entry(bed, 9, BALLOT)->kind = PAXOS_KIND_NO_OP;
	add_entry(bed, 11, BALLOT)->kind = PAXOS_KIND_CLOSE;
	add_entry(bed, 12, 0)->chosen = true;
}

static void promise_empty(struct bed *bed)
{
	bed->msg.promise.ballot = BALLOT;
	bed->msg.promise.from = 4;
	bed->msg.promise.page = 4;
	bed->msg.promise.upto = 4;
	bed->msg.promise.single = true;
}

static void promise_max(struct bed *bed)
{
	u64 i;

	bed->msg.promise.ballot = BALLOT_MAX;
	bed->msg.promise.nonce = U64_MAX;
	bed->msg.promise.from = LAST - 30;
	bed->msg.promise.page = LAST - 30;
	bed->msg.promise.upto = U64_MAX;
	bed->msg.promise.trim = LAST - 31;
	for (i = 0; i < 22; i++)
		add_entry(bed, LAST - 21 + i, BALLOT_MAX)->length = PAXOS_VALUE_MAX;
}

static void accept_short(struct bed *bed)
{
	bed->msg.accept.ballot = BALLOT;
	bed->msg.accept.decided = (struct paxos_decided){ BALLOT, 3, 5 };
	bed->msg.accept.again = true;
	bed->msg.accept.voted = true;
	carry_bytes(bed, add_entry(bed, 6, BALLOT), 5);
	carry_bytes(bed, add_entry(bed, 7, BALLOT), 0);
	add_entry(bed, 9, BALLOT)->length = PAXOS_VALUE_MAX;
	add_entry(bed, 10, BALLOT)->kind = PAXOS_KIND_NO_OP;
	add_entry(bed, 11, BALLOT)->kind = PAXOS_KIND_CLOSE;
}

/* Add entries that have the same client and successive sequence numbers. */
static void add_run(struct bed *bed, u64 first, u64 ballot, u16 n)
{
	struct paxos_entry *entry;
	u16 i;

	for (i = 0; i < n; i++) {
		entry = add_entry(bed, first ? first + i : 0, ballot);
		entry->id = (struct paxos_vid){ 5, 100 + i, 13 * i };
	}
}

static void accept_run(struct bed *bed)
{
	bed->msg.accept.ballot = BALLOT;
	bed->msg.accept.more = true;
	add_run(bed, 6, BALLOT, 4);
	carry_bytes(bed, &bed->entry[0], 5);
	carry_bytes(bed, &bed->entry[1], 64);
	bed->entry[3].id.client = 6;
}

static void submit_run(struct bed *bed)
{
	bed->msg.submit.ballot = BALLOT;
	bed->msg.submit.number = 8;
	bed->msg.submit.base = 3;
	add_run(bed, 0, 0, 3);
	carry_bytes(bed, &bed->entry[1], 64);
}

static void accepted_run(struct bed *bed)
{
	bed->msg.accepted.ballot = BALLOT;
	add_run(bed, 6, 0, PAXOS_ENTRIES_MAX);
}

static void accepted_pair(struct bed *bed)
{
	bed->msg.accepted.ballot = BALLOT;
	add_run(bed, 6, 0, 3);
	bed->entry[2].id.sequence++;
}

static void accept_inline(struct bed *bed)
{
	bed->msg.accept.ballot = BALLOT_MAX;
	carry_bytes(bed, add_entry(bed, LAST, BALLOT_MAX), PAXOS_INLINE_MAX);
}

static void accepted(struct bed *bed)
{
	bed->msg.accepted.ballot = BALLOT;
	add_entry(bed, 6, 0);
	add_entry(bed, 7, 0);
	add_entry(bed, 8, 0);
}

/* The last instance is U64_MAX - 1. */
static void accepted_last(struct bed *bed)
{
	u16 i;

	accepted(bed);
	for (i = 0; i < bed->msg.n_entries; i++)
		bed->msg.entry[i].instance = U64_MAX - bed->msg.n_entries + i;
}

static void accepted_max(struct bed *bed)
{
	u64 i;

	bed->msg.accepted.ballot = BALLOT_MAX;
	for (i = 0; i < 47; i++)
		add_entry(bed, LAST - 47 + i, 0);
}

static void refused(struct bed *bed)
{
	bed->msg.refused.ballot = BALLOT;
	bed->msg.refused.highest = BALLOT_MAX;
	bed->msg.refused.instance = 9;
	bed->msg.refused.trim = 4;
	bed->msg.refused.upto = 900;
	bed->msg.refused.reason = PAXOS_REFUSAL_BALLOT;
}

static void refused_max(struct bed *bed)
{
	bed->msg.refused.ballot = BALLOT_MAX;
	bed->msg.refused.instance = LAST;
	bed->msg.refused.trim = LAST;
	bed->msg.refused.upto = LAST;
	bed->msg.refused.reason = PAXOS_REFUSAL_MEMBERSHIP;
}

static void decided(struct bed *bed)
{
	bed->msg.decided = (struct paxos_decided){ BALLOT, 3, 3 + PAXOS_DECIDED_MAX - 1 };
}

static void decided_max(struct bed *bed)
{
	bed->msg.decided = (struct paxos_decided){ BALLOT_MAX, LAST, LAST };
}

static void learn(struct bed *bed)
{
	bed->msg.learn.from = 3;
	bed->msg.learn.upto = LAST;
}

static void values(struct bed *bed)
{
	struct paxos_entry *entry;

	bed->msg.values.prefix = 9;
	bed->msg.values.trim = 5;
	bed->msg.values.asked = 0x55667788;
	bed->msg.values.last = true;
	entry = add_entry(bed, 6, 0);
	carry_bytes(bed, entry, 7);
	entry->chosen = true;
	entry = add_entry(bed, 9, 0);
	entry->length = 5000;
	entry->chosen = true;
}

static void values_empty(struct bed *bed)
{
	bed->msg.values.prefix = LAST;
	bed->msg.values.trim = LAST;
}

static void fetch(struct bed *bed)
{
	add_entry(bed, 6, BALLOT)->kind = 0;
	bed->msg.fetch.missing = 1;
}

static void fetch_chosen(struct bed *bed)
{
	add_entry(bed, LAST, PAXOS_BALLOT_CHOSEN)->kind = 0;
	bed->msg.fetch.missing = U32_MAX;
}

static void fetch_submitted(struct bed *bed)
{
	add_entry(bed, 0, BALLOT)->kind = 0;
	bed->msg.fetch.missing = 3;
}

static void heartbeat_last(struct bed *bed)
{
	bed->msg.heartbeat.ballot = BALLOT_MAX;
	bed->msg.heartbeat.number = 7;
	bed->msg.heartbeat.resign = true;
}

static void submit(struct bed *bed)
{
	bed->msg.submit.ballot = BALLOT;
	bed->msg.submit.number = 8;
	bed->msg.submit.base = 3;
	bed->msg.submit.again = true;
	carry_bytes(bed, add_entry(bed, 0, 0), 5);
	add_entry(bed, 0, 0)->length = PAXOS_VALUE_MAX;
	add_entry(bed, 0, 0)->kind = PAXOS_KIND_CLOSE;
}

static void submit_answer(struct bed *bed)
{
	bed->msg.submit.ballot = BALLOT_MAX;
	bed->msg.submit.number = 1ULL << 60;
	bed->msg.submit.answer = true;
	bed->msg.submit.full = true;
}

static void submit_gap(struct bed *bed)
{
	bed->msg.submit.ballot = BALLOT;
	bed->msg.submit.number = 8;
	bed->msg.submit.base = 7;
	bed->msg.submit.answer = true;
	bed->msg.submit.keep = true;
}

static void any(struct bed *bed)
{
	bed->msg.any = (struct paxos_span){ BALLOT - 1, 3, LAST, true, true };
}

static void fast_accept(struct bed *bed)
{
	bed->msg.accept.ballot = BALLOT - 1;
	carry_bytes(bed, add_entry(bed, 4, BALLOT - 1), 8);
	carry_bytes(bed, add_entry(bed, 7, BALLOT - 1), 3);
}

static void fragment_submitted(struct bed *bed)
{
	carry_bytes(bed, add_entry(bed, 0, BALLOT), 1500);
	bed->msg.fragment.index = 1;
}

static void fragment(struct bed *bed)
{
	carry_bytes(bed, add_entry(bed, 6, BALLOT), 1500);
	bed->msg.fragment.index = 1;
}

static void fragments(struct bed *bed)
{
	fragment(bed);
	carry_bytes(bed, bed->entry, 2100);
	bed->msg.fragment.further = 1;
}

static void add_part(struct bed *bed, u64 instance, u32 length, u16 offset, u16 n)
{
	struct paxos_entry *entry = add_entry(bed, instance, BALLOT);

	carry_bytes(bed, entry, length);
	entry->carried = false;
	entry->offset = offset;
	entry->part = n;
}

static void accept_parts(struct bed *bed)
{
	bed->msg.accept.ballot = BALLOT;
	add_part(bed, 4, PAXOS_VALUE_MAX, PAXOS_VALUE_MAX - 16, 16);
	carry_bytes(bed, add_entry(bed, 5, BALLOT), 3);
	add_part(bed, 6, 1500, 1000, 500);
}

static void submit_part(struct bed *bed)
{
	bed->msg.submit.ballot = BALLOT;
	bed->msg.submit.number = 8;
	bed->msg.submit.base = 3;
	bed->msg.submit.keep = true;
	add_part(bed, 0, 1500, 1400, 100);
	bed->entry[0].ballot = 0;
}

static void accepted_batch(struct bed *bed)
{
	accepted(bed);
	bed->msg.accepted.batch = U64_MAX;
}

static void ping_round(struct bed *bed)
{
	bed->msg.ping.serial = 1;
	bed->msg.ping.stamp = U32_MAX;
	bed->msg.ping.cost = 3;
	bed->msg.ping.priority = 4;
	bed->msg.ping.round = true;
	bed->msg.ping.spacing = 5;
}

static void path_answer(struct bed *bed)
{
	bed->msg.path.nonce = 1;
	bed->msg.path.length = PAXOS_WIRE_LONG;
	bed->msg.path.answer = true;
}

static void fragment_full(struct bed *bed)
{
	carry_bytes(bed, add_entry(bed, LAST, PAXOS_BALLOT_CHOSEN), PAXOS_VALUE_MAX);
	bed->msg.fragment.index = 31;
}

static void fragment_empty(struct bed *bed)
{
	carry_bytes(bed, add_entry(bed, 1, BALLOT), 0);
}

static void heartbeat(struct bed *bed)
{
	bed->msg.heartbeat.ballot = BALLOT;
	bed->msg.heartbeat.number = 7;
	bed->msg.heartbeat.prefix = 9;
	bed->msg.heartbeat.decided = (struct paxos_decided){ BALLOT, 3, 9 };
}

static void heartbeat_max(struct bed *bed)
{
	bed->msg.heartbeat.ballot = BALLOT_MAX;
	bed->msg.heartbeat.number = U64_MAX;
	bed->msg.heartbeat.promised = BALLOT_MAX;
	bed->msg.heartbeat.prefix = LAST;
	bed->msg.heartbeat.flush = 0xfffefd;
	bed->msg.heartbeat.answer = true;
}

static void barrier_ask(struct bed *bed)
{
	bed->msg.barrier.ballot = BALLOT;
	bed->msg.barrier.number = 1;
	bed->msg.barrier.loyal = true;
}

static void barrier_max(struct bed *bed)
{
	bed->msg.barrier.ballot = BALLOT_MAX;
	bed->msg.barrier.number = U64_MAX;
	bed->msg.barrier.point = LAST;
	bed->msg.barrier.answer = true;
}

static void features(struct bed *bed)
{
	bed->msg.features.nonce = 1;
	bed->msg.features.release = (struct paxos_release){ .version = "0.2" };
}

static void features_max(struct bed *bed)
{
	bed->msg.features.nonce = U64_MAX;
	bed->msg.features.release = (struct paxos_release){ U64_MAX, "!10.20.30~rc1+deb13u1~~" };
	bed->msg.features.answer = true;
}

struct sample {
	const char *desc;
	u8 type;
	void (*fill)(struct bed *bed);
};

static const struct sample samples[] = {
	{ "HELLO", PAXOS_WIRE_HELLO, hello },
	{ "HELLO at its limits", PAXOS_WIRE_HELLO, hello_max },
	{ "INIT", PAXOS_WIRE_INIT, init },
	{ "INIT of one voter", PAXOS_WIRE_INIT, init_one },
	{ "INIT of 15 voters", PAXOS_WIRE_INIT, init_max },
	{ "INIT of a recovered group", PAXOS_WIRE_INIT, init_recovered },
	{ "PREPARE", PAXOS_WIRE_PREPARE, prepare },
	{ "PREPARE of one instance", PAXOS_WIRE_PREPARE, prepare_single },
	{ "PROMISE", PAXOS_WIRE_PROMISE, promise },
	{ "PROMISE without votes", PAXOS_WIRE_PROMISE, promise_empty },
	{ "PROMISE, a full page", PAXOS_WIRE_PROMISE, promise_max },
	{ "ACCEPT of short values", PAXOS_WIRE_ACCEPT, accept_short },
	{ "ACCEPT with the longest value that it can carry", PAXOS_WIRE_ACCEPT, accept_inline },
	{ "ACCEPT of a run and a value of another client", PAXOS_WIRE_ACCEPT, accept_run },
	{ "ACCEPTED", PAXOS_WIRE_ACCEPTED, accepted },
	{ "ACCEPTED up to the last instance", PAXOS_WIRE_ACCEPTED, accepted_last },
	{ "ACCEPTED, as many as fit", PAXOS_WIRE_ACCEPTED, accepted_max },
	{ "ACCEPTED of the longest run", PAXOS_WIRE_ACCEPTED, accepted_run },
	{ "ACCEPTED of two successive values and another", PAXOS_WIRE_ACCEPTED, accepted_pair },
	{ "REFUSED", PAXOS_WIRE_REFUSED, refused },
	{ "REFUSED at its limits", PAXOS_WIRE_REFUSED, refused_max },
	{ "DECIDED", PAXOS_WIRE_DECIDED, decided },
	{ "DECIDED at its limits", PAXOS_WIRE_DECIDED, decided_max },
	{ "LEARN", PAXOS_WIRE_LEARN, learn },
	{ "VALUES", PAXOS_WIRE_VALUES, values },
	{ "VALUES without values", PAXOS_WIRE_VALUES, values_empty },
	{ "FETCH", PAXOS_WIRE_FETCH, fetch },
	{ "FETCH of all fragments of a chosen value", PAXOS_WIRE_FETCH, fetch_chosen },
	{ "FRAGMENT", PAXOS_WIRE_FRAGMENT, fragment },
	{ "FRAGMENT, the last of the longest value", PAXOS_WIRE_FRAGMENT, fragment_full },
	{ "FRAGMENT of an empty value", PAXOS_WIRE_FRAGMENT, fragment_empty },
	{ "HEARTBEAT", PAXOS_WIRE_HEARTBEAT, heartbeat },
	{ "HEARTBEAT, an answer at its limits", PAXOS_WIRE_HEARTBEAT, heartbeat_max },
	{ "BARRIER", PAXOS_WIRE_BARRIER, barrier_ask },
	{ "BARRIER, an answer at its limits", PAXOS_WIRE_BARRIER, barrier_max },
	{ "FETCH of a submitted value", PAXOS_WIRE_FETCH, fetch_submitted },
	{ "FRAGMENT of a submitted value", PAXOS_WIRE_FRAGMENT, fragment_submitted },
	{ "HEARTBEAT that resigns", PAXOS_WIRE_HEARTBEAT, heartbeat_last },
	{ "SUBMIT", PAXOS_WIRE_SUBMIT, submit },
	{ "SUBMIT, an answer", PAXOS_WIRE_SUBMIT, submit_answer },
	{ "SUBMIT of a run", PAXOS_WIRE_SUBMIT, submit_run },
	{ "SUBMIT with KEEP and a part", PAXOS_WIRE_SUBMIT, submit_part },
	{ "SUBMIT, an answer that reports a gap", PAXOS_WIRE_SUBMIT, submit_gap },
	{ "ANY", PAXOS_WIRE_ANY, any },
	{ "FAST_ACCEPT", PAXOS_WIRE_FAST_ACCEPT, fast_accept },
	{ "FEATURES", PAXOS_WIRE_FEATURES, features },
	{ "FEATURES, an answer with unknown features", PAXOS_WIRE_FEATURES, features_max },
	{ "FRAGMENT with a further one", PAXOS_WIRE_FRAGMENT, fragments },
	{ "ACCEPT with parts", PAXOS_WIRE_ACCEPT, accept_parts },
	{ "ACCEPTED with a batch number", PAXOS_WIRE_ACCEPTED, accepted_batch },
	{ "PATH, an answer", PAXOS_WIRE_PATH, path_answer },
	{ "PING", PAXOS_WIRE_PING, ping_round },
};

KUNIT_ARRAY_PARAM_DESC(samples, samples, desc);

static void encode(struct kunit *test, struct bed *bed, const struct sample *sample)
{
	memset(&bed->msg, 0, sizeof(bed->msg));
	memset(bed->entry, 0, sizeof(bed->entry));
	bed->msg.type = sample->type;
	bed->msg.entry = bed->entry;
	sample->fill(bed);
	bed->header = (struct paxos_header){
		.type = sample->type,
		.sender = PAXOS_NODE_MAX,
		.group = 0xfedcba98,
		.boot = 0x12345678,
		.sequence = 0xff00ff00ff00ff00,
		.membership = 0x0123456789abcdef,
		.incarnation = "an incarnation.",
		.identity = "an identity....",
	};
	bed->length = paxos_wire_encode(bed->bytes, sizeof(bed->bytes), &bed->header, &bed->msg);
	KUNIT_ASSERT_GT(test, bed->length, HEADER);
	KUNIT_ASSERT_LE(test, bed->length, PAXOS_WIRE_MAX);
	KUNIT_EXPECT_EQ(test, bed->length, paxos_wire_size(&bed->msg));
}

static struct bed *new_bed_with(struct kunit *test, u8 type)
{
	struct bed *bed = new_bed(test);
	unsigned int i;

	for (i = 0; samples[i].type != type; i++)
		;
	encode(test, bed, &samples[i]);
	return bed;
}

static struct paxos_subject received_subject(struct kunit *test, struct bed *bed)
{
	KUNIT_ASSERT_EQ(test, decode(bed, bed->bytes, bed->length), PAXOS_REASON_OK);
	return paxos_wire_subject(&bed->msg_out);
}

static void subject_has_the_ballot_and_the_first_instance(struct kunit *test)
{
	static const struct {
		u8 type;
		u64 ballot;
		u64 instance;
	} want[] = {
		{ PAXOS_WIRE_HELLO, 0, 0 },
		{ PAXOS_WIRE_PREPARE, BALLOT, 4 },
		{ PAXOS_WIRE_PROMISE, BALLOT, 4 },
		{ PAXOS_WIRE_ACCEPT, BALLOT, 6 },
		{ PAXOS_WIRE_ACCEPTED, BALLOT, 6 },
		{ PAXOS_WIRE_REFUSED, BALLOT, 9 },
		{ PAXOS_WIRE_DECIDED, BALLOT, 3 },
		{ PAXOS_WIRE_LEARN, 0, 3 },
		{ PAXOS_WIRE_VALUES, 0, 6 },
		{ PAXOS_WIRE_HEARTBEAT, BALLOT, 0 },
		{ PAXOS_WIRE_BARRIER, BALLOT, 0 },
		{ PAXOS_WIRE_SUBMIT, BALLOT, 0 },
		{ PAXOS_WIRE_ANY, BALLOT - 1, 3 },
		{ PAXOS_WIRE_FAST_ACCEPT, BALLOT - 1, 4 },
	};
	unsigned int i;

	for (i = 0; i < ARRAY_SIZE(want); i++) {
		const char *name = paxos_wire_type_name(want[i].type);
		struct bed *bed = new_bed_with(test, want[i].type);
		struct paxos_subject subject = received_subject(test, bed);

		KUNIT_EXPECT_EQ_MSG(test, subject.ballot, want[i].ballot, "%s", name);
		KUNIT_EXPECT_EQ_MSG(test, subject.instance, want[i].instance, "%s", name);
		KUNIT_EXPECT_EQ_MSG(test, subject.entries, bed->msg.n_entries, "%s", name);
	}
	KUNIT_EXPECT_EQ(test, paxos_wire_subject(NULL).ballot, 0);
}

static void subject_names_the_first_value_and_its_vote(struct kunit *test)
{
	struct bed *bed = new_bed_with(test, PAXOS_WIRE_ACCEPT);
	struct paxos_subject subject = received_subject(test, bed);

	KUNIT_EXPECT_EQ(test, subject.client, bed->entry[0].id.client);
	KUNIT_EXPECT_EQ(test, subject.sequence, bed->entry[0].id.sequence);
	KUNIT_EXPECT_EQ(test, subject.voted, 0);

	bed = new_bed_with(test, PAXOS_WIRE_PROMISE);
	subject = received_subject(test, bed);
	KUNIT_EXPECT_EQ(test, subject.client, bed->entry[0].id.client);
	KUNIT_EXPECT_EQ(test, subject.voted, BALLOT);
	bed->entry[0].ballot = BALLOT - 1;
	KUNIT_EXPECT_EQ(test, paxos_wire_subject(&bed->msg).voted, BALLOT - 1);
	bed->entry[0].chosen = true;
	KUNIT_EXPECT_EQ(test, paxos_wire_subject(&bed->msg).voted, 0);
}

static void subject_has_the_cause_of_a_refusal(struct kunit *test)
{
	struct bed *bed = new_bed_with(test, PAXOS_WIRE_REFUSED);
	struct paxos_subject subject = received_subject(test, bed);

	KUNIT_EXPECT_EQ(test, subject.promised, BALLOT_MAX);
	KUNIT_EXPECT_EQ(test, subject.refusal, PAXOS_REFUSAL_BALLOT);
	KUNIT_EXPECT_EQ(test, subject.client, 0);
}

static void expect_entry(struct kunit *test, const struct paxos_entry *in,
			 const struct paxos_entry *out, const struct paxos_msg *msg)
{
	u32 at = in->offset, n = in->carried ? in->length : in->part, i;

	KUNIT_EXPECT_EQ(test, in->instance, out->instance);
	KUNIT_EXPECT_EQ(test, in->ballot, out->ballot);
	KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&in->id, &out->id));
	KUNIT_EXPECT_EQ(test, in->length, out->length);
	KUNIT_EXPECT_EQ(test, in->chosen, out->chosen);
	KUNIT_EXPECT_EQ(test, in->carried, out->carried);
	if (msg->type != PAXOS_WIRE_ACCEPTED)
		KUNIT_EXPECT_EQ(test, in->kind, out->kind);
	KUNIT_EXPECT_EQ(test, in->offset, out->offset);
	KUNIT_EXPECT_EQ(test, in->part, out->part);
	if (!in->carried && !in->part)
		return;
	if (msg->type == PAXOS_WIRE_FRAGMENT) {
		at = msg->fragment.index * PAXOS_WIRE_FRAGMENT_SIZE;
		n = paxos_wire_fragment_bytes(msg);
	}
	KUNIT_ASSERT_NOT_NULL(test, out->bytes);
	for (i = 0; i < n; i++) {
		u8 byte;

		paxos_value_read(in->value, at + i, &byte, 1);
		KUNIT_ASSERT_EQ(test, byte, out->bytes[i]);
	}
}

static void decode_returns_what_was_encoded(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	const size_t at = offsetof(struct paxos_msg, hello);
	u16 i;

	encode(test, bed, test->param_value);
	KUNIT_ASSERT_EQ(test, decode(bed, bed->bytes, bed->length), PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, bed->header_out.type, bed->header.type);
	KUNIT_EXPECT_EQ(test, bed->header_out.sender, bed->header.sender);
	KUNIT_EXPECT_EQ(test, bed->header_out.group, bed->header.group);
	KUNIT_EXPECT_EQ(test, bed->header_out.boot, bed->header.boot);
	KUNIT_EXPECT_EQ(test, bed->header_out.sequence, bed->header.sequence);
	KUNIT_EXPECT_EQ(test, bed->header_out.membership, bed->header.membership);
	KUNIT_EXPECT_MEMEQ(test, bed->header_out.incarnation, bed->header.incarnation,
			   PAXOS_ID_BYTES);
	KUNIT_EXPECT_MEMEQ(test, bed->header_out.identity, bed->header.identity,
			   PAXOS_ID_BYTES);
	KUNIT_EXPECT_EQ(test, bed->msg_out.type, bed->msg.type);
	KUNIT_EXPECT_MEMEQ(test, (u8 *)&bed->msg_out + at, (u8 *)&bed->msg + at,
			   sizeof(bed->msg) - at);
	KUNIT_ASSERT_EQ(test, bed->msg_out.n_entries, bed->msg.n_entries);
	for (i = 0; i < bed->msg.n_entries; i++)
		expect_entry(test, &bed->entry[i], &bed->entry_out[i], &bed->msg);
}

static void truncated_message_is_refused(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	size_t length;

	encode(test, bed, test->param_value);
	for (length = 0; length < PAXOS_WIRE_FRAME; length++)
		KUNIT_EXPECT_EQ(test, decode(bed, bed->bytes, length), PAXOS_REASON_SHORT);
	for (; length < bed->length; length++)
		KUNIT_EXPECT_EQ(test, decode(bed, bed->bytes, length), PAXOS_REASON_LENGTH);
	/* Repeat the check, but set the length field to the shortened length. */
	for (length = PAXOS_WIRE_FRAME; length < bed->length; length++) {
		enum paxos_reason reason;

		set_length(bed->bytes, length);
		reason = decode(bed, bed->bytes, length);
		/* A part may end at any multiple of eight. */
		if (reason == PAXOS_REASON_OK && length % 8 == 0 && bed->msg.n_entries &&
		    bed->entry[bed->msg.n_entries - 1].part ==
		    bed->entry_out[bed->msg.n_entries - 1].part + bed->length - length - 4)
			continue;
		KUNIT_EXPECT_EQ_MSG(test, reason, PAXOS_REASON_LENGTH, "%zu bytes", length);
	}
}

static void message_with_extra_bytes_is_refused(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	size_t length;

	encode(test, bed, test->param_value);
	for (length = bed->length + 1; length <= PAXOS_WIRE_MAX; length++) {
		bed->bytes[length - 1] = 0;
		set_length(bed->bytes, bed->length);
		KUNIT_EXPECT_EQ(test, decode(bed, bed->bytes, length), PAXOS_REASON_LENGTH);
		set_length(bed->bytes, length);
		KUNIT_EXPECT_EQ(test, decode(bed, bed->bytes, length), PAXOS_REASON_LENGTH);
	}
}

static void message_fits_a_buffer_of_its_size(struct kunit *test)
{
	struct bed *bed = new_bed(test);

	encode(test, bed, test->param_value);
	memset(bed->again, 0xa5, sizeof(bed->again));
	KUNIT_EXPECT_EQ(test, paxos_wire_encode(bed->again, bed->length, &bed->header,
						&bed->msg), bed->length);
	KUNIT_EXPECT_MEMEQ(test, bed->again, bed->bytes, bed->length);
	if (bed->length < PAXOS_WIRE_MAX)
		KUNIT_EXPECT_EQ(test, bed->again[bed->length], 0xa5);
}

/* A decoded message must encode to the same datagram, because each message has one encoding. */
static void expect_canonical(struct kunit *test, struct bed *bed, const u8 *bytes,
			     size_t length)
{
	struct paxos_msg *msg = &bed->msg_out;
	size_t again;
	u16 i;

	for (i = 0; i < msg->n_entries; i++) {
		struct paxos_entry *e = &bed->entry_out[i];
		u32 at = e->offset, n = e->carried ? e->length : e->part;

		if (!e->carried && !e->part)
			continue;
		e->value = paxos_value_alloc(&bed->node->pool, e->length, e->kind, NULL);
		KUNIT_ASSERT_NOT_NULL(test, e->value);
		if (msg->type == PAXOS_WIRE_FRAGMENT) {
			at = msg->fragment.index * PAXOS_WIRE_FRAGMENT_SIZE;
			n = paxos_wire_fragment_bytes(msg);
		}
		paxos_value_write(e->value, at, e->bytes, n);
	}
	again = paxos_wire_encode(bed->again, sizeof(bed->again), &bed->header_out, msg);
	/* An encrypted message has a longer end, and a probe fewer zeros for it. */
	if (bed->header_out.encrypted) {
		if (msg->type != PAXOS_WIRE_PATH || msg->path.answer)
			again += PAXOS_WIRE_OVERHEAD;
		memcpy(bed->again + FLAGS_AT, bytes + FLAGS_AT, 1 + sizeof(__be16));
		memcpy(bed->again + length - PAXOS_WIRE_TAG - PAXOS_WIRE_OVERHEAD,
		       bytes + length - PAXOS_WIRE_TAG - PAXOS_WIRE_OVERHEAD, PAXOS_WIRE_OVERHEAD);
	}
	KUNIT_EXPECT_EQ(test, again, length);
	/* paxos_wire_encode() does not write the key id, the tag and its flag, so copy them. */
	bed->again[FLAGS_AT] |= bytes[FLAGS_AT] & PAXOS_WIRE_HEADER_UNIVERSAL;
	memcpy(bed->again + KEY_AT, bytes + KEY_AT, sizeof(__be16));
	memcpy(bed->again + length - PAXOS_WIRE_TAG, bytes + length - PAXOS_WIRE_TAG,
	       PAXOS_WIRE_TAG);
	KUNIT_EXPECT_MEMEQ(test, bed->again, bytes, length);
	for (i = 0; i < msg->n_entries; i++)
		paxos_value_put(bed->entry_out[i].value);
	paxos_pool_drain(&bed->node->pool);
}

static void expect_safe_decode(struct kunit *test, struct bed *bed, const u8 *bytes, size_t length)
{
	enum paxos_reason reason = decode(bed, bytes, length);

	KUNIT_ASSERT_LT(test, reason, PAXOS_REASON_NO_GROUP);
	if (reason == PAXOS_REASON_OK)
		expect_canonical(test, bed, bytes, length);
}

/*
 * The tag detects damage that the UDP checksum misses. It also detects a datagram that was forged
 * by a sender without the key. P34
 */
static void message_with_a_flipped_bit_fails_the_tag_check(struct kunit *test)
{
	struct paxos_subkeys *subkeys = kunit_kzalloc(test, sizeof(*subkeys), GFP_KERNEL);
	struct bed *bed = new_bed(test);
	struct paxos_keyring ring;
	u8 secret[PAXOS_KEY_LEN];
	struct paxos_key key;
	size_t i;

	KUNIT_ASSERT_NOT_NULL(test, subkeys);
	memset(secret, 0x5a, sizeof(secret));
	paxos_key_make(&key, secret);
	paxos_keyring_init(&ring, &key);
	encode(test, bed, test->param_value);
	paxos_tag_seal(&key, subkeys, bed->bytes, bed->length);
	KUNIT_EXPECT_EQ(test, paxos_keyring_check(&ring, subkeys, bed->bytes, bed->length),
			PAXOS_REASON_OK);
	for (i = 0; i < 8 * bed->length; i++) {
		bed->bytes[i / 8] ^= (u8)(1 << i % 8);
		KUNIT_EXPECT_NE_MSG(test, PAXOS_REASON_OK,
				    paxos_keyring_check(&ring, subkeys, bed->bytes, bed->length),
				    "bit %zu", i);
		bed->bytes[i / 8] ^= (u8)(1 << i % 8);
	}
}

static void any_flipped_bit_is_decoded_safely(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	size_t bit;

	encode(test, bed, test->param_value);
	for (bit = 0; bit < 8 * bed->length; bit++) {
		bed->bytes[bit / 8] ^= (u8)(1 << bit % 8);
		expect_safe_decode(test, bed, bed->bytes, bed->length);
		bed->bytes[bit / 8] ^= (u8)(1 << bit % 8);
	}
}

static void several_wrong_bytes_are_decoded_safely(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	u8 *bytes = kunit_kmalloc(test, PAXOS_WIRE_MAX, GFP_KERNEL);
	u32 seed = 4711;
	int round;

	KUNIT_ASSERT_NOT_NULL(test, bytes);
	encode(test, bed, test->param_value);
	for (round = 0; round < 2000; round++) {
		u32 n = 1 + cluster_random(&seed) % 4;

		memcpy(bytes, bed->bytes, bed->length);
		while (n--) {
			u32 at = HEADER + cluster_random(&seed) % (bed->length - HEADER);
			static const u8 odd[] = { 0, 1, 2, 0x7f, 0x80, 0xfe, 0xff };

			bytes[at] = odd[cluster_random(&seed) % ARRAY_SIZE(odd)];
		}
		expect_safe_decode(test, bed, bytes, bed->length);
	}
}

static void random_bytes_are_decoded_safely(struct kunit *test)
{
	const size_t type_at = offsetof(struct paxos_wire_header, type);
	struct bed *bed = new_bed(test);
	u8 *bytes = kunit_kmalloc(test, PAXOS_WIRE_MAX, GFP_KERNEL);
	u32 seed = 815, i, round;
	u64 types = 0;

	KUNIT_ASSERT_NOT_NULL(test, bytes);
	encode(test, bed, &samples[0]);
	for (round = 0; round < 100000; round++) {
		u32 length = cluster_random(&seed) % (PAXOS_WIRE_MAX + 1);
		u32 from = round % 2 && length >= HEADER ? HEADER : 0;

		/* Half of the datagrams have a valid header, and most are short. */
		if (round % 4 && length > HEADER)
			length = HEADER + length % 64;
		/* The length of a valid message is a multiple of eight. */
		if (round % 4 == 3)
			length &= ~7U;
		for (i = from; i < length; i++)
			bytes[i] = cluster_random(&seed) % 4 ? 0 : (u8)cluster_random(&seed);
		if (from) {
			memcpy(bytes, bed->bytes, HEADER);
			bytes[type_at] = (u8)(1 + cluster_random(&seed) % (__PAXOS_WIRE_MAX - 1));
			set_length(bytes, length);
		}
		expect_safe_decode(test, bed, bytes, length);
		if (decode(bed, bytes, length) == PAXOS_REASON_OK)
			types |= 1ULL << bytes[type_at];
	}
	/* Check that the random bytes have reached the decoders of several message types. */
	KUNIT_EXPECT_GE(test, hweight64(types), 3);
}

static void peek_agrees_with_decode(struct kunit *test)
{
	struct bed *bed = new_bed(test);
	u32 group = 0;
	u8 sender = 0;

	encode(test, bed, test->param_value);
	KUNIT_EXPECT_EQ(test, paxos_wire_peek(bed->bytes, bed->length, &group, &sender),
			PAXOS_REASON_OK);
	KUNIT_EXPECT_EQ(test, group, bed->header.group);
	KUNIT_EXPECT_EQ(test, sender, bed->header.sender);
	KUNIT_EXPECT_EQ(test, paxos_wire_peek(bed->bytes, HEADER - 1, &group, &sender),
			PAXOS_REASON_SHORT);
	KUNIT_EXPECT_EQ(test, paxos_wire_peek(bed->bytes, paxos_wire_longest(bed->msg.type) + 1,
					      &group, &sender), PAXOS_REASON_LARGE);
}

struct field {
	u16 at;
	u8 size;
};

/**
 * struct wrong_field - a wrong value for a field of a message
 * @desc: what is wrong
 * @type: type of the message
 * @field: place of the field in the first sample of this type
 * @value: the new content
 * @reason: expected reason for the refusal
 */
struct wrong_field {
	const char *desc;
	u8 type;
	struct field field;
	u64 value;
	enum paxos_reason reason;
};

#define H(member) { \
	.at = offsetof(struct paxos_wire_header, member), \
	.size = sizeof(((struct paxos_wire_header *)0)->member), \
}

#define B(body, member) { \
	.at = HEADER + offsetof(struct paxos_wire_##body, member), \
	.size = sizeof(((struct paxos_wire_##body *)0)->member), \
}

/*
 * A field of the nth entry. @skip says how many bytes the values of the earlier entries take,
 * including their padding.
 */
#define E(body, n, skip, member) { \
	.at = HEADER + sizeof(struct paxos_wire_##body) + \
	      (n) * sizeof(struct paxos_wire_entry) + (skip) + \
	      offsetof(struct paxos_wire_entry, member), \
	.size = sizeof(((struct paxos_wire_entry *)0)->member), \
}

/* A field of the nth voter in an INIT. */
#define V(n, member) { \
	.at = HEADER + sizeof(struct paxos_wire_init) + \
	      (n) * sizeof(struct paxos_wire_voter) + \
	      offsetof(struct paxos_wire_voter, member), \
	.size = sizeof(((struct paxos_wire_voter *)0)->member), \
}

/* The byte at offset n of the body. */
#define BYTE(n) { .at = HEADER + (n), .size = 1 }

static const struct wrong_field wrong_fields[] = {
	{ "version 1", PAXOS_WIRE_HELLO, H(version), 1, PAXOS_REASON_VERSION },
	{ "version 0", PAXOS_WIRE_HELLO, H(version), 0, PAXOS_REASON_VERSION },
	{ "type 0", PAXOS_WIRE_HELLO, H(type), 0, PAXOS_REASON_TYPE },
	{ "first unknown type", PAXOS_WIRE_HELLO, H(type), __PAXOS_WIRE_MAX, PAXOS_REASON_TYPE },
	{ "type 255", PAXOS_WIRE_HELLO, H(type), 255, PAXOS_REASON_TYPE },
	{ "sender 0", PAXOS_WIRE_HELLO, H(sender), 0, PAXOS_REASON_FIELD },
	{ "sender 65", PAXOS_WIRE_HELLO, H(sender), 65, PAXOS_REASON_FIELD },
	{ "header with an unknown flag", PAXOS_WIRE_HELLO, H(flags), 4, PAXOS_REASON_PADDING },
	{ "header with two forms of tag", PAXOS_WIRE_HELLO, H(flags), 3, PAXOS_REASON_PADDING },
	{ "encrypted FEATURES", PAXOS_WIRE_FEATURES, H(flags), 2, PAXOS_REASON_PADDING },

	{ "HELLO with an invalid state", PAXOS_WIRE_HELLO, B(hello, state), 5, PAXOS_REASON_FIELD },
	{ "HELLO trimmed above its prefix", PAXOS_WIRE_HELLO, B(hello, trim), 10,
	  PAXOS_REASON_FIELD },
	{ "HELLO with prefix U64_MAX", PAXOS_WIRE_HELLO, B(hello, prefix), U64_MAX,
	  PAXOS_REASON_FIELD },
	{ "HELLO that follows an invalid ballot", PAXOS_WIRE_HELLO, B(hello, follows), U64_MAX,
	  PAXOS_REASON_FIELD },
	{ "HELLO that names an invalid ballot", PAXOS_WIRE_HELLO, B(hello, highest), U64_MAX,
	  PAXOS_REASON_FIELD },
	{ "HELLO with an unknown flag", PAXOS_WIRE_HELLO, B(hello, flags), 16, PAXOS_REASON_FIELD },
	{ "HELLO with an unknown flag in the options", PAXOS_WIRE_HELLO,
	  BYTE(offsetof(struct paxos_wire_options, flags)), 2, PAXOS_REASON_FIELD },

	{ "HELLO with too large a window", PAXOS_WIRE_HELLO, B(hello, options.window),
	  PAXOS_WINDOW_MAX + 1, PAXOS_REASON_FIELD },
	{ "INIT with too large a window", PAXOS_WIRE_INIT, B(init, options.window), U32_MAX,
	  PAXOS_REASON_FIELD },
	{ "INIT without voters", PAXOS_WIRE_INIT, B(init, voters), 0, PAXOS_REASON_FIELD },
	{ "INIT with too low a voter count", PAXOS_WIRE_INIT, B(init, voters), 2,
	  PAXOS_REASON_FIELD },
	{ "INIT with too high a voter count", PAXOS_WIRE_INIT, B(init, voters), 4,
	  PAXOS_REASON_LENGTH },
	{ "INIT of 16 voters", PAXOS_WIRE_INIT, B(init, voters), 16, PAXOS_REASON_FIELD },
	{ "INIT of 255 voters", PAXOS_WIRE_INIT, B(init, voters), 255, PAXOS_REASON_FIELD },
	{ "INIT with an unknown flag", PAXOS_WIRE_INIT, B(init, flags), 3, PAXOS_REASON_FIELD },
	{ "INIT of node 0", PAXOS_WIRE_INIT, V(0, node), 0, PAXOS_REASON_FIELD },
	{ "INIT of node 65", PAXOS_WIRE_INIT, V(2, node), 65, PAXOS_REASON_FIELD },
	{ "INIT that names a node twice", PAXOS_WIRE_INIT, V(1, node), 1, PAXOS_REASON_FIELD },
	{ "INIT with nodes in falling order", PAXOS_WIRE_INIT, V(0, node), 3, PAXOS_REASON_FIELD },
	{ "INIT of a voter that its options do not name", PAXOS_WIRE_INIT, V(2, node), 4,
	  PAXOS_REASON_FIELD },
	{ "INIT with nonzero padding in a voter", PAXOS_WIRE_INIT, V(1, pad), 1,
	  PAXOS_REASON_PADDING },
	{ "INIT with options that name other voters", PAXOS_WIRE_INIT, B(init, options.voters), 0xb,
	  PAXOS_REASON_FIELD },
	{ "INIT with window 0", PAXOS_WIRE_INIT, B(init, options.window), 0, PAXOS_REASON_FIELD },
	{ "INIT with alpha 0", PAXOS_WIRE_INIT, B(init, options.alpha), 0, PAXOS_REASON_FIELD },
	{ "INIT with an unsafe quorum 1", PAXOS_WIRE_INIT, B(init, options.quorum_1), 1,
	  PAXOS_REASON_FIELD },
	{ "INIT with an unsafe quorum 2", PAXOS_WIRE_INIT, B(init, options.quorum_2), 1,
	  PAXOS_REASON_FIELD },
	{ "INIT with an unsafe fast quorum", PAXOS_WIRE_INIT, B(init, options.quorum_fast), 2,
	  PAXOS_REASON_FIELD },
	{ "INIT with too large a quorum", PAXOS_WIRE_INIT, B(init, options.quorum_2), 4,
	  PAXOS_REASON_FIELD },

	{ "PREPARE at ballot 0", PAXOS_WIRE_PREPARE, B(prepare, ballot), 0, PAXOS_REASON_FIELD },
	{ "PREPARE at a ballot without a node", PAXOS_WIRE_PREPARE, B(prepare, ballot),
	  5ULL << PAXOS_BALLOT_COUNTER_SHIFT | 1, PAXOS_REASON_FIELD },
	{ "PREPARE from 0", PAXOS_WIRE_PREPARE, B(prepare, from), 0, PAXOS_REASON_FIELD },
	{ "PREPARE from U64_MAX", PAXOS_WIRE_PREPARE, B(prepare, from), U64_MAX,
	  PAXOS_REASON_FIELD },
	{ "PREPARE of a page below its first instance", PAXOS_WIRE_PREPARE, B(prepare, page), 3,
	  PAXOS_REASON_FIELD },
	{ "PREPARE of page U64_MAX", PAXOS_WIRE_PREPARE, B(prepare, page), U64_MAX,
	  PAXOS_REASON_FIELD },
	{ "PREPARE of the second page of one instance", PAXOS_WIRE_PREPARE, B(prepare, flags), 1,
	  PAXOS_REASON_FIELD },
	{ "PREPARE with an unknown flag", PAXOS_WIRE_PREPARE, B(prepare, flags), 2,
	  PAXOS_REASON_FIELD },
	{ "PREPARE with nonzero padding", PAXOS_WIRE_PREPARE,
	  BYTE(offsetof(struct paxos_wire_prepare, pad) + 6), 1, PAXOS_REASON_PADDING },

	{ "PROMISE at ballot 0", PAXOS_WIRE_PROMISE, B(promise, ballot), 0, PAXOS_REASON_FIELD },
	{ "PROMISE from 0", PAXOS_WIRE_PROMISE, B(promise, from), 0, PAXOS_REASON_FIELD },
	{ "PROMISE of a page below its first instance", PAXOS_WIRE_PROMISE, B(promise, page), 3,
	  PAXOS_REASON_FIELD },
	{ "PROMISE that ends below its page", PAXOS_WIRE_PROMISE, B(promise, upto), 7,
	  PAXOS_REASON_FIELD },
	{ "PROMISE with an entry above its end", PAXOS_WIRE_PROMISE, B(promise, upto), 11,
	  PAXOS_REASON_FIELD },
	{ "PROMISE with an entry below its page", PAXOS_WIRE_PROMISE, B(promise, page), 9,
	  PAXOS_REASON_FIELD },
	{ "PROMISE of one instance with several entries", PAXOS_WIRE_PROMISE, B(promise, flags), 1,
	  PAXOS_REASON_FIELD },
	{ "PROMISE with an unknown flag", PAXOS_WIRE_PROMISE, B(promise, flags), 4,
	  PAXOS_REASON_FIELD },
	{ "PROMISE with too low an entry count", PAXOS_WIRE_PROMISE, B(promise, entries), 2,
	  PAXOS_REASON_LENGTH },
	{ "PROMISE with too high an entry count", PAXOS_WIRE_PROMISE, B(promise, entries), 5,
	  PAXOS_REASON_LENGTH },
	{ "PROMISE of too many entries", PAXOS_WIRE_PROMISE, B(promise, entries),
	  PAXOS_ENTRIES_MAX + 1, PAXOS_REASON_FIELD },
	{ "PROMISE of 65535 entries", PAXOS_WIRE_PROMISE, B(promise, entries), 65535,
	  PAXOS_REASON_FIELD },
	{ "PROMISE with nonzero padding", PAXOS_WIRE_PROMISE,
	  BYTE(offsetof(struct paxos_wire_promise, pad)), 1, PAXOS_REASON_PADDING },
	{ "PROMISE that names an instance twice", PAXOS_WIRE_PROMISE, E(promise, 1, 0, instance), 8,
	  PAXOS_REASON_FIELD },
	{ "PROMISE of a vote at ballot 0", PAXOS_WIRE_PROMISE, E(promise, 0, 0, ballot), 0,
	  PAXOS_REASON_FIELD },
	{ "PROMISE with bytes", PAXOS_WIRE_PROMISE, E(promise, 0, 0, flags), 2,
	  PAXOS_REASON_FIELD },
	{ "PROMISE of a value of kind 0", PAXOS_WIRE_PROMISE, E(promise, 0, 0, kind), 0,
	  PAXOS_REASON_FIELD },
	{ "PROMISE of a value of an unknown kind", PAXOS_WIRE_PROMISE, E(promise, 0, 0, kind),
	  PAXOS_KIND_LOCK + 1, PAXOS_REASON_FIELD },
	{ "PROMISE of a no-op with bytes", PAXOS_WIRE_PROMISE, E(promise, 1, 0, length), 1,
	  PAXOS_REASON_FIELD },
	{ "PROMISE of a close with bytes", PAXOS_WIRE_PROMISE, E(promise, 2, 0, length), 1,
	  PAXOS_REASON_FIELD },
	{ "PROMISE of too long a value", PAXOS_WIRE_PROMISE, E(promise, 0, 0, length),
	  PAXOS_VALUE_MAX + 1, PAXOS_REASON_FIELD },
	{ "PROMISE with nonzero padding in an entry", PAXOS_WIRE_PROMISE, E(promise, 2, 0, offset),
	  1, PAXOS_REASON_PADDING },

	{ "ACCEPT at ballot 0", PAXOS_WIRE_ACCEPT, B(accept, ballot), 0, PAXOS_REASON_FIELD },
	{ "ACCEPT without entries", PAXOS_WIRE_ACCEPT, B(accept, entries), 0, PAXOS_REASON_FIELD },
	{ "ACCEPT with too high an entry count", PAXOS_WIRE_ACCEPT, B(accept, entries), 6,
	  PAXOS_REASON_LENGTH },
	{ "ACCEPT with a decided range at ballot 0", PAXOS_WIRE_ACCEPT, B(accept, decided.ballot),
	  0, PAXOS_REASON_FIELD },
	{ "ACCEPT with a decided range that ends before it begins", PAXOS_WIRE_ACCEPT,
	  B(accept, decided.upto), 2, PAXOS_REASON_FIELD },
	{ "ACCEPT with nonzero padding", PAXOS_WIRE_ACCEPT,
	  BYTE(offsetof(struct paxos_wire_accept, pad) + 4), 1, PAXOS_REASON_PADDING },
	{ "ACCEPT with an unknown flag", PAXOS_WIRE_ACCEPT, B(accept, flags), 16,
	  PAXOS_REASON_FIELD },
	{ "ACCEPT with an entry at another ballot", PAXOS_WIRE_ACCEPT, E(accept, 0, 0, ballot),
	  BALLOT - (1ULL << PAXOS_BALLOT_COUNTER_SHIFT), PAXOS_REASON_FIELD },
	{ "ACCEPT whose first entry refers to the one before", PAXOS_WIRE_ACCEPT,
	  E(accept, 0, 0, flags), 6, PAXOS_REASON_FIELD },
	{ "ACCEPT with an unknown flag in an entry", PAXOS_WIRE_ACCEPT, E(accept, 0, 0, flags), 8,
	  PAXOS_REASON_FIELD },
	{ "ACCEPT of instance 0", PAXOS_WIRE_ACCEPT, E(accept, 0, 0, instance), 0,
	  PAXOS_REASON_FIELD },
	{ "ACCEPT of a chosen value", PAXOS_WIRE_ACCEPT, E(accept, 0, 0, flags), 3,
	  PAXOS_REASON_FIELD },
	{ "ACCEPT with instances in falling order", PAXOS_WIRE_ACCEPT, E(accept, 1, 8, instance), 5,
	  PAXOS_REASON_FIELD },
	{ "ACCEPT with another length of a value that it does not carry", PAXOS_WIRE_ACCEPT,
	  E(accept, 2, 8, length), 1025, PAXOS_REASON_OK },
	{ "ACCEPT that carries too long a value", PAXOS_WIRE_ACCEPT, E(accept, 0, 0, length), 1025,
	  PAXOS_REASON_FIELD },
	{ "ACCEPT that ends before the value that it carries", PAXOS_WIRE_ACCEPT,
	  E(accept, 0, 0, length), 1024, PAXOS_REASON_LENGTH },
	{ "ACCEPT with nonzero padding after the bytes", PAXOS_WIRE_ACCEPT,
	  BYTE(sizeof(struct paxos_wire_accept) + sizeof(struct paxos_wire_entry) + 5), 1,
	  PAXOS_REASON_PADDING },

	{ "ACCEPTED at ballot 0", PAXOS_WIRE_ACCEPTED, B(accepted, ballot), 0, PAXOS_REASON_FIELD },
	{ "ACCEPTED of instance 0", PAXOS_WIRE_ACCEPTED, B(accepted, first), 0,
	  PAXOS_REASON_FIELD },
	{ "ACCEPTED beyond the last instance", PAXOS_WIRE_ACCEPTED, B(accepted, first), U64_MAX - 2,
	  PAXOS_REASON_FIELD },
	{ "ACCEPTED without votes", PAXOS_WIRE_ACCEPTED, B(accepted, values), 0,
	  PAXOS_REASON_FIELD },
	{ "ACCEPTED with too low a vote count", PAXOS_WIRE_ACCEPTED, B(accepted, values), 2,
	  PAXOS_REASON_LENGTH },
	{ "ACCEPTED of 65535 votes", PAXOS_WIRE_ACCEPTED, B(accepted, values), 65535,
	  PAXOS_REASON_FIELD },
	{ "ACCEPTED with an unknown flag", PAXOS_WIRE_ACCEPTED, B(accepted, flags), 4,
	  PAXOS_REASON_FIELD },
	{ "ACCEPTED of a list that is marked as a run", PAXOS_WIRE_ACCEPTED, B(accepted, flags), 1,
	  PAXOS_REASON_LENGTH },
	{ "ACCEPTED with nonzero padding", PAXOS_WIRE_ACCEPTED,
	  BYTE(offsetof(struct paxos_wire_accepted, pad)), 1, PAXOS_REASON_PADDING },

	{ "REFUSED for reason 0", PAXOS_WIRE_REFUSED, B(refused, reason), 0, PAXOS_REASON_FIELD },
	{ "REFUSED for reason 7", PAXOS_WIRE_REFUSED, B(refused, reason), 7, PAXOS_REASON_FIELD },
	{ "REFUSED at ballot 0", PAXOS_WIRE_REFUSED, B(refused, ballot), 0, PAXOS_REASON_FIELD },
	{ "REFUSED that names an invalid ballot", PAXOS_WIRE_REFUSED, B(refused, highest), U64_MAX,
	  PAXOS_REASON_FIELD },
	{ "REFUSED at instance 0", PAXOS_WIRE_REFUSED, B(refused, instance), 0,
	  PAXOS_REASON_FIELD },
	{ "REFUSED with nonzero padding", PAXOS_WIRE_REFUSED,
	  BYTE(offsetof(struct paxos_wire_refused, pad)), 1, PAXOS_REASON_PADDING },

	{ "DECIDED at ballot 0", PAXOS_WIRE_DECIDED, B(decided, ballot), 0, PAXOS_REASON_FIELD },
	{ "DECIDED that ends before it begins", PAXOS_WIRE_DECIDED, B(decided, upto), 2,
	  PAXOS_REASON_FIELD },
	{ "DECIDED of too many instances", PAXOS_WIRE_DECIDED, B(decided, upto),
	  3 + PAXOS_DECIDED_MAX, PAXOS_REASON_FIELD },
	{ "DECIDED from 0", PAXOS_WIRE_DECIDED, B(decided, first), 0, PAXOS_REASON_FIELD },

	{ "LEARN that ends before it begins", PAXOS_WIRE_LEARN, B(learn, upto), 2,
	  PAXOS_REASON_FIELD },
	{ "LEARN from 0", PAXOS_WIRE_LEARN, B(learn, from), 0, PAXOS_REASON_FIELD },
	{ "LEARN up to U64_MAX", PAXOS_WIRE_LEARN, B(learn, upto), U64_MAX, PAXOS_REASON_FIELD },

	{ "VALUES trimmed above its prefix", PAXOS_WIRE_VALUES, B(values, trim), 10,
	  PAXOS_REASON_FIELD },
	{ "VALUES with an unknown flag", PAXOS_WIRE_VALUES, B(values, flags), 2,
	  PAXOS_REASON_FIELD },
	{ "VALUES with a value that is not chosen", PAXOS_WIRE_VALUES, E(values, 0, 0, flags), 2,
	  PAXOS_REASON_FIELD },
	{ "VALUES with nonzero padding", PAXOS_WIRE_VALUES,
	  BYTE(offsetof(struct paxos_wire_values, pad)), 1, PAXOS_REASON_PADDING },

	{ "FETCH of no fragments", PAXOS_WIRE_FETCH, B(fetch, missing), 0, PAXOS_REASON_FIELD },
	{ "FETCH at ballot 0", PAXOS_WIRE_FETCH, B(fetch, ballot), 0, PAXOS_REASON_FIELD },
	{ "FETCH of instance U64_MAX", PAXOS_WIRE_FETCH, B(fetch, instance), U64_MAX,
	  PAXOS_REASON_FIELD },
	{ "FETCH with nonzero padding", PAXOS_WIRE_FETCH,
	  BYTE(offsetof(struct paxos_wire_fetch, pad) + 3), 1, PAXOS_REASON_PADDING },

	{ "FRAGMENT beyond the end of the value", PAXOS_WIRE_FRAGMENT, B(fragment, index), 2,
	  PAXOS_REASON_FIELD },
	{ "FRAGMENT with index 255", PAXOS_WIRE_FRAGMENT, B(fragment, index), 255,
	  PAXOS_REASON_FIELD },
	{ "FRAGMENT of a longer value", PAXOS_WIRE_FRAGMENT, B(fragment, length), 2048,
	  PAXOS_REASON_LENGTH },
	{ "FRAGMENT of a shorter value", PAXOS_WIRE_FRAGMENT, B(fragment, length), 1100,
	  PAXOS_REASON_PADDING },
	{ "FRAGMENT of too long a value", PAXOS_WIRE_FRAGMENT, B(fragment, length),
	  PAXOS_VALUE_MAX + 1, PAXOS_REASON_FIELD },
	{ "FRAGMENT of 4 GiB", PAXOS_WIRE_FRAGMENT, B(fragment, length), U32_MAX,
	  PAXOS_REASON_FIELD },
	{ "FRAGMENT of a no-op", PAXOS_WIRE_FRAGMENT, B(fragment, kind), PAXOS_KIND_NO_OP,
	  PAXOS_REASON_FIELD },
	{ "FRAGMENT of a close", PAXOS_WIRE_FRAGMENT, B(fragment, kind), PAXOS_KIND_CLOSE,
	  PAXOS_REASON_FIELD },
	{ "FRAGMENT of an unknown kind", PAXOS_WIRE_FRAGMENT, B(fragment, kind),
	  PAXOS_KIND_LOCK + 1, PAXOS_REASON_FIELD },
	{ "FRAGMENT of kind 0", PAXOS_WIRE_FRAGMENT, B(fragment, kind), 0, PAXOS_REASON_FIELD },
	{ "FRAGMENT with further ones beyond the value", PAXOS_WIRE_FRAGMENT, B(fragment, further),
	  256, PAXOS_REASON_FIELD },
	{ "FRAGMENT with nonzero padding after the bytes", PAXOS_WIRE_FRAGMENT,
	  BYTE(sizeof(struct paxos_wire_fragment) + 476), 1, PAXOS_REASON_PADDING },

	{ "HEARTBEAT of ballot 0", PAXOS_WIRE_HEARTBEAT, B(heartbeat, ballot), 0,
	  PAXOS_REASON_FIELD },
	{ "HEARTBEAT with number 0", PAXOS_WIRE_HEARTBEAT, B(heartbeat, number), 0,
	  PAXOS_REASON_FIELD },
	{ "HEARTBEAT of a leader that promised", PAXOS_WIRE_HEARTBEAT, B(heartbeat, promised),
	  BALLOT, PAXOS_REASON_FIELD },
	{ "HEARTBEAT answer that resigns", PAXOS_WIRE_HEARTBEAT, B(heartbeat, flags), 3,
	  PAXOS_REASON_FIELD },
	{ "HEARTBEAT of a leader that reports a full log", PAXOS_WIRE_HEARTBEAT,
	  B(heartbeat, flags), 4, PAXOS_REASON_FIELD },
	{ "HEARTBEAT with an unknown flag", PAXOS_WIRE_HEARTBEAT, B(heartbeat, flags), 8,
	  PAXOS_REASON_FIELD },
	{ "HEARTBEAT of a leader that reports a flush", PAXOS_WIRE_HEARTBEAT, B(heartbeat, flush),
	  1, PAXOS_REASON_PADDING },
	{ "HEARTBEAT with nonzero padding", PAXOS_WIRE_HEARTBEAT,
	  BYTE(offsetof(struct paxos_wire_heartbeat, unused)), 1, PAXOS_REASON_PADDING },

	{ "BARRIER of ballot 0", PAXOS_WIRE_BARRIER, B(barrier, ballot), 0, PAXOS_REASON_FIELD },
	{ "BARRIER with number 0", PAXOS_WIRE_BARRIER, B(barrier, number), 0, PAXOS_REASON_FIELD },
	{ "BARRIER question with a point", PAXOS_WIRE_BARRIER, B(barrier, point), 1,
	  PAXOS_REASON_FIELD },
	{ "BARRIER with point U64_MAX", PAXOS_WIRE_BARRIER, B(barrier, point), U64_MAX,
	  PAXOS_REASON_FIELD },
	{ "BARRIER with an unknown flag", PAXOS_WIRE_BARRIER, B(barrier, flags), 16,
	  PAXOS_REASON_FIELD },
	{ "BARRIER, a loyal poll", PAXOS_WIRE_BARRIER, B(barrier, flags), 6, PAXOS_REASON_FIELD },
	{ "BARRIER, an answer with LACKS", PAXOS_WIRE_BARRIER, B(barrier, flags), 9,
	  PAXOS_REASON_FIELD },
	{ "BARRIER, a loyal answer", PAXOS_WIRE_BARRIER, B(barrier, flags), 3,
	  PAXOS_REASON_FIELD },
	{ "BARRIER with nonzero padding", PAXOS_WIRE_BARRIER,
	  BYTE(offsetof(struct paxos_wire_barrier, pad)), 1, PAXOS_REASON_PADDING },

	{ "ANY at a classic ballot", PAXOS_WIRE_ANY, B(any, ballot), BALLOT, PAXOS_REASON_FIELD },
	{ "ANY at ballot 0", PAXOS_WIRE_ANY, B(any, ballot), 0, PAXOS_REASON_FIELD },
	{ "ANY from 0", PAXOS_WIRE_ANY, B(any, from), 0, PAXOS_REASON_FIELD },
	{ "ANY that ends before it begins", PAXOS_WIRE_ANY, B(any, upto), 2, PAXOS_REASON_FIELD },
	{ "ANY without an end", PAXOS_WIRE_ANY, B(any, upto), U64_MAX, PAXOS_REASON_FIELD },
	{ "ANY with an unknown flag", PAXOS_WIRE_ANY, B(any, flags), 4, PAXOS_REASON_FIELD },
	{ "PING with an unknown flag", PAXOS_WIRE_PING, B(ping, flags), 4, PAXOS_REASON_FIELD },
	{ "PATH with nonce 0", PAXOS_WIRE_PATH, B(path, nonce), 0, PAXOS_REASON_FIELD },
	{ "PATH, a short question", PAXOS_WIRE_PATH, B(path, arrived), 0, PAXOS_REASON_FIELD },
	{ "PATH above the longest datagram", PAXOS_WIRE_PATH, B(path, arrived), PAXOS_WIRE_LONG + 8,
	  PAXOS_REASON_FIELD },
	{ "PATH with an odd length", PAXOS_WIRE_PATH, B(path, arrived), 1500, PAXOS_REASON_FIELD },
	{ "FEATURES with nonce 0", PAXOS_WIRE_FEATURES, B(features, nonce), 0, PAXOS_REASON_FIELD },
	{ "FEATURES with an unknown flag", PAXOS_WIRE_FEATURES, B(features, flags), 2,
	  PAXOS_REASON_FIELD },
	{ "FEATURES with a space", PAXOS_WIRE_FEATURES, B(features, release[1]), ' ',
	  PAXOS_REASON_FIELD },
	{ "FEATURES with DEL", PAXOS_WIRE_FEATURES, B(features, release[3]), 0x7f,
	  PAXOS_REASON_FIELD },
	{ "FEATURES with text after the end", PAXOS_WIRE_FEATURES, B(features, release[23]), '1',
	  PAXOS_REASON_PADDING },
	{ "FEATURES with padding", PAXOS_WIRE_FEATURES, B(features, pad[6]), 1,
	  PAXOS_REASON_PADDING },
	{ "FAST_ACCEPT with a flag", PAXOS_WIRE_FAST_ACCEPT, B(accept, flags), 1,
	  PAXOS_REASON_FIELD },
	{ "FAST_ACCEPT with VOTED", PAXOS_WIRE_FAST_ACCEPT, B(accept, flags), 8,
	  PAXOS_REASON_FIELD },
	{ "FAST_ACCEPT of a change", PAXOS_WIRE_FAST_ACCEPT, E(accept, 0, 0, kind),
	  PAXOS_KIND_MEMBERSHIP, PAXOS_REASON_FIELD },

	{ "SUBMIT to ballot 0", PAXOS_WIRE_SUBMIT, B(submit, ballot), 0, PAXOS_REASON_FIELD },
	{ "SUBMIT with number 0", PAXOS_WIRE_SUBMIT, B(submit, number), 0, PAXOS_REASON_FIELD },
	{ "SUBMIT with number U64_MAX", PAXOS_WIRE_SUBMIT, B(submit, number), U64_MAX,
	  PAXOS_REASON_FIELD },
	{ "SUBMIT with base 0", PAXOS_WIRE_SUBMIT, B(submit, base), 0, PAXOS_REASON_FIELD },
	{ "SUBMIT with a base above its number", PAXOS_WIRE_SUBMIT, B(submit, base), 9,
	  PAXOS_REASON_FIELD },
	{ "SUBMIT without entries", PAXOS_WIRE_SUBMIT, B(submit, entries), 0, PAXOS_REASON_FIELD },
	{ "SUBMIT with too high an entry count", PAXOS_WIRE_SUBMIT, B(submit, entries), 4,
	  PAXOS_REASON_LENGTH },
	{ "SUBMIT for an instance", PAXOS_WIRE_SUBMIT, E(submit, 0, 0, instance), 4,
	  PAXOS_REASON_FIELD },
	{ "SUBMIT at a ballot", PAXOS_WIRE_SUBMIT, E(submit, 0, 0, ballot), 5, PAXOS_REASON_FIELD },
	{ "SUBMIT of a chosen value", PAXOS_WIRE_SUBMIT, E(submit, 0, 0, flags), 3,
	  PAXOS_REASON_FIELD },
	{ "SUBMIT answer with values", PAXOS_WIRE_SUBMIT, B(submit, flags), 1, PAXOS_REASON_FIELD },
	{ "SUBMIT question with the flag for a full log", PAXOS_WIRE_SUBMIT, B(submit, flags), 2,
	  PAXOS_REASON_FIELD },
	{ "SUBMIT with an unknown flag", PAXOS_WIRE_SUBMIT, B(submit, flags), 16,
	  PAXOS_REASON_FIELD },
	{ "SUBMIT with nonzero padding", PAXOS_WIRE_SUBMIT,
	  BYTE(offsetof(struct paxos_wire_submit, pad) + 4), 1, PAXOS_REASON_PADDING },
};

KUNIT_ARRAY_PARAM_DESC(wrong_fields, wrong_fields, desc);

static void put_field(u8 *at, u8 size, u64 value)
{
	while (size--) {
		at[size] = (u8)value;
		value >>= 8;
	}
}

static void wrong_field_is_refused_with_its_reason(struct kunit *test)
{
	const struct wrong_field *param = test->param_value;
	struct bed *bed = new_bed_with(test, param->type);

	KUNIT_ASSERT_LE(test, param->field.at + param->field.size, bed->length);
	put_field(bed->bytes + param->field.at, param->field.size, param->value);
	KUNIT_EXPECT_STREQ(test, paxos_reason_name(decode(bed, bed->bytes, bed->length)),
			   paxos_reason_name(param->reason));
}

static void submit_that_misuses_keep_is_refused(struct kunit *test)
{
	static const struct {
		void (*fill)(struct bed *bed);
		struct field field;
		u64 value;
	} wrong[] = {
		{ submit_part, B(submit, flags), 0 },
		{ submit_gap, B(submit, flags), PAXOS_WIRE_SUBMIT_ANSWER },
		{ submit_gap, B(submit, flags),
		  PAXOS_WIRE_SUBMIT_ANSWER | PAXOS_WIRE_SUBMIT_KEEP | PAXOS_WIRE_SUBMIT_FULL },
		{ submit_gap, B(submit, base), 8 },
	};
	struct bed *bed = new_bed(test);
	u32 i;

	for (i = 0; i < ARRAY_SIZE(wrong); i++) {
		const struct sample sample = { "", PAXOS_WIRE_SUBMIT, wrong[i].fill };

		encode(test, bed, &sample);
		put_field(bed->bytes + wrong[i].field.at, wrong[i].field.size, wrong[i].value);
		KUNIT_EXPECT_EQ_MSG(test, decode(bed, bed->bytes, bed->length), PAXOS_REASON_FIELD,
				    "case %u", i);
	}
}

static void recovery_with_wrong_jumps_is_refused(struct kunit *test)
{
	static const struct sample recovered = { "", PAXOS_WIRE_INIT, init_recovered };
	const size_t count = HEADER + offsetof(struct paxos_wire_init, jumps);
	const size_t second = HEADER + sizeof(struct paxos_wire_init) +
			      3 * sizeof(struct paxos_wire_voter) + PAXOS_ID_BYTES +
			      sizeof(struct paxos_wire_jump);
	const struct {
		size_t at;
		u8 size;
		u64 value;
		enum paxos_reason reason;
	} wrong[] = {
		{ count, 1, PAXOS_WIRE_JUMPS + 1, PAXOS_REASON_FIELD },
		{ count, 1, PAXOS_WIRE_JUMPS - 1, PAXOS_REASON_LENGTH },
		/*
		 * The last instance before the second jump must not be lower than the last instance
		 * before the first jump, which is 10.
		 */
		{ second, 8, 10, PAXOS_REASON_OK },
		{ second, 8, 9, PAXOS_REASON_FIELD },
		/*
		 * Each jump must leave out at least one number. Without the second jump, the next
		 * instance would have the number 1010.
		 */
		{ second + 8, 8, 1011, PAXOS_REASON_OK },
		{ second + 8, 8, 1010, PAXOS_REASON_FIELD },
	};
	struct bed *bed = new_bed(test);
	u32 i;

	for (i = 0; i < ARRAY_SIZE(wrong); i++) {
		encode(test, bed, &recovered);
		put_field(bed->bytes + wrong[i].at, wrong[i].size, wrong[i].value);
		KUNIT_EXPECT_EQ_MSG(test, decode(bed, bed->bytes, bed->length), wrong[i].reason,
				    "case %u", i);
	}
}

/*
 * An ACCEPTED normally lists the id of each value. If the values are successive values of one
 * client, they are called a run, and the message must use a shorter encoding for them.
 */
static void run_encoded_as_a_list_is_refused(struct kunit *test)
{
	struct bed *bed = new_bed_with(test, PAXOS_WIRE_ACCEPTED);
	const size_t first = HEADER + sizeof(struct paxos_wire_accepted);
	struct paxos_wire_vid v;

	/* Only the first two of the three sequences are successive, so a list is right. */
	memcpy(&v, bed->bytes + first, sizeof(v));
	v.sequence = cpu_to_be64(be64_to_cpu(v.sequence) + 1);
	memcpy(bed->bytes + first + sizeof(v), &v, sizeof(v));
	KUNIT_EXPECT_EQ(test, decode(bed, bed->bytes, bed->length), PAXOS_REASON_OK);
	v.sequence = cpu_to_be64(be64_to_cpu(v.sequence) + 1);
	memcpy(bed->bytes + first + 2 * sizeof(v), &v, sizeof(v));
	KUNIT_EXPECT_EQ(test, decode(bed, bed->bytes, bed->length), PAXOS_REASON_FIELD);
}

static void repeated_client_in_full_form_is_refused(struct kunit *test)
{
	struct bed *bed = new_bed_with(test, PAXOS_WIRE_PROMISE);
	const size_t first = HEADER + sizeof(struct paxos_wire_promise);
	struct paxos_wire_entry one, two;

	memcpy(&one, bed->bytes + first, sizeof(one));
	memcpy(&two, bed->bytes + first + sizeof(one), sizeof(two));
	two.client = one.client;
	memcpy(bed->bytes + first + sizeof(one), &two, sizeof(two));
	KUNIT_EXPECT_EQ(test, decode(bed, bed->bytes, bed->length), PAXOS_REASON_OK);
	two.sequence = cpu_to_be64(be64_to_cpu(one.sequence) + 1);
	memcpy(bed->bytes + first + sizeof(one), &two, sizeof(two));
	KUNIT_EXPECT_EQ(test, decode(bed, bed->bytes, bed->length), PAXOS_REASON_FIELD);
}

static void last_page_that_announces_more_is_refused(struct kunit *test)
{
	struct bed *bed = new_bed_with(test, PAXOS_WIRE_PROMISE);
	const size_t at = HEADER + offsetof(struct paxos_wire_promise, flags);

	put_field(bed->bytes + at, 1, PAXOS_WIRE_MORE);
	KUNIT_EXPECT_EQ(test, decode(bed, bed->bytes, bed->length), PAXOS_REASON_OK);
	put_field(bed->bytes + HEADER + offsetof(struct paxos_wire_promise, upto), 8, U64_MAX);
	KUNIT_EXPECT_EQ(test, decode(bed, bed->bytes, bed->length), PAXOS_REASON_FIELD);
}

/*
 * Can paxos_outbox_vote() or paxos_outbox_append() build this message? paxos_outbox_vote() can
 * build any ACCEPTED. paxos_outbox_append() always includes the bytes of a short value, and never
 * includes the bytes of a long value.
 */
static bool can_append(const struct paxos_msg *msg)
{
	u16 i;

	if (msg->type == PAXOS_WIRE_ACCEPTED)
		return !msg->accepted.batch;
	if (msg->type != PAXOS_WIRE_ACCEPT && msg->type != PAXOS_WIRE_VALUES &&
	    msg->type != PAXOS_WIRE_SUBMIT)
		return false;
	for (i = 0; i < msg->n_entries; i++) {
		const bool is_short = msg->entry[i].length <= PAXOS_INLINE_MAX;

		if (msg->entry[i].carried != is_short || msg->entry[i].part)
			return false;
	}
	return true;
}

/*
 * Get the value of an entry. If the entry carries no bytes, make a value that has no memory for its
 * bytes. A sanitizer then detects any code that reads those bytes.
 */
static struct paxos_value *value_of(struct kunit *test, const struct paxos_entry *e)
{
	struct paxos_value *value = e->value;

	if (e->carried)
		return value;
	value = kunit_kzalloc(test, sizeof(*value), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, value);
	value->id = e->id;
	value->length = e->length;
	value->kind = e->kind;
	return value;
}

/*
 * The outbox keeps track of the size of a message while entries are appended. This size must be
 * correct after each entry, even if the message is not complete yet.
 */
static void appended_entries_give_the_same_datagram(struct kunit *test)
{
	const struct sample *sample = test->param_value;
	struct paxos_outbox *ob = kunit_kzalloc(test, sizeof(*ob), GFP_KERNEL);
	struct bed *bed = new_bed(test);
	struct paxos_out *out;
	u16 i;

	encode(test, bed, sample);
	if (!can_append(&bed->msg))
		return;
	KUNIT_ASSERT_NOT_NULL(test, ob);
	paxos_outbox_init(ob);
	out = paxos_outbox_message(ob, sample->type, 1);
	KUNIT_ASSERT_NOT_NULL(test, out);
	out->msg = bed->msg;
	out->msg.entry = ob->entry;
	out->msg.n_entries = 0;
	for (i = 0; i < bed->msg.n_entries; i++) {
		const struct paxos_entry *e = &bed->entry[i];

		if (sample->type == PAXOS_WIRE_ACCEPTED)
			KUNIT_ASSERT_TRUE(test, paxos_outbox_vote(ob, out, e->instance, &e->id));
		else
			KUNIT_ASSERT_TRUE(test, paxos_outbox_append(ob, out, e->instance,
								    e->ballot, value_of(test, e),
								    e->chosen));
		KUNIT_EXPECT_EQ(test, out->size, paxos_wire_size(&out->msg));
	}
	KUNIT_EXPECT_EQ(test, bed->length, paxos_outbox_encode(out, bed->again,
							       sizeof(bed->again),
							       &bed->header));
	KUNIT_EXPECT_MEMEQ(test, bed->again, bed->bytes, bed->length);
	paxos_outbox_release(ob);
}

static void every_type_has_a_name(struct kunit *test)
{
	u8 a, b;

	for (a = 1; a < __PAXOS_WIRE_MAX; a++) {
		KUNIT_EXPECT_STRNEQ(test, paxos_wire_type_name(a), "?");
		for (b = 1; b < a; b++)
			KUNIT_EXPECT_STRNEQ(test, paxos_wire_type_name(a),
					    paxos_wire_type_name(b));
	}
	KUNIT_EXPECT_STREQ(test, paxos_wire_type_name(0), "?");
	KUNIT_EXPECT_STREQ(test, paxos_wire_type_name(__PAXOS_WIRE_MAX), "?");
	KUNIT_EXPECT_STREQ(test, paxos_wire_type_name(255), "?");
}

static void message_without_a_type_has_no_size(struct kunit *test)
{
	struct bed *bed = new_bed(test);

	KUNIT_EXPECT_EQ(test, paxos_wire_size(&bed->msg), 0);
	bed->msg.type = __PAXOS_WIRE_MAX;
	KUNIT_EXPECT_EQ(test, paxos_wire_size(&bed->msg), 0);
}

static struct kunit_case wire_cases[] = {
	KUNIT_CASE_PARAM(decode_returns_what_was_encoded, samples_gen_params),
	KUNIT_CASE(subject_has_the_ballot_and_the_first_instance),
	KUNIT_CASE(subject_names_the_first_value_and_its_vote),
	KUNIT_CASE(subject_has_the_cause_of_a_refusal),
	KUNIT_CASE_PARAM(truncated_message_is_refused, samples_gen_params),
	KUNIT_CASE_PARAM(message_with_extra_bytes_is_refused, samples_gen_params),
	KUNIT_CASE_PARAM(message_fits_a_buffer_of_its_size, samples_gen_params),
	KUNIT_CASE_PARAM(message_with_a_flipped_bit_fails_the_tag_check, samples_gen_params),
	KUNIT_CASE_PARAM(any_flipped_bit_is_decoded_safely, samples_gen_params),
	KUNIT_CASE_PARAM(several_wrong_bytes_are_decoded_safely, samples_gen_params),
	KUNIT_CASE_SLOW(random_bytes_are_decoded_safely),
	KUNIT_CASE_PARAM(peek_agrees_with_decode, samples_gen_params),
	KUNIT_CASE_PARAM(wrong_field_is_refused_with_its_reason, wrong_fields_gen_params),
	KUNIT_CASE(submit_that_misuses_keep_is_refused),
	KUNIT_CASE(recovery_with_wrong_jumps_is_refused),
	KUNIT_CASE(run_encoded_as_a_list_is_refused),
	KUNIT_CASE(repeated_client_in_full_form_is_refused),
	KUNIT_CASE(last_page_that_announces_more_is_refused),
	KUNIT_CASE_PARAM(appended_entries_give_the_same_datagram, samples_gen_params),
	KUNIT_CASE(every_type_has_a_name),
	KUNIT_CASE(message_without_a_type_has_no_size),
	{}
};

static struct kunit_suite wire_suite = {
	.name = "paxos_wire",
	.exit = cluster_exit,
	.test_cases = wire_cases,
};

kunit_test_suite(wire_suite);
