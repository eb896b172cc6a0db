// SPDX-License-Identifier: GPL-2.0
/*
 * Encodes messages of every type with the module's encoder, and prints one line for each: the name
 * of the type, FIELD=VALUE for each field that the dissector must show, and the bytes. All fields
 * are random, so a dissector that confuses two of them shows other values.
 */
#include <stdio.h>
#include <stdlib.h>

#include "wire/liveness.h"
#include "wire/wire.h"

#define ROUNDS		24	/* messages of each type */
#define ENTRIES		4
#define SEATS		2

/* Gives a member a random value. ANY(m->learn, from) sets the field "from". */
#define NAMED(to, name)	show(name, (to) = (typeof(to))draw())
#define ANY(in, member)	NAMED((in).member, #member)
#define FLAG(in, member) show("flags." #member, (in).member = draw() & 1)
#define BIG(to, name)	show_bytes_as_number(name, &(to), sizeof(to))

static struct paxos_value values[ENTRIES];
static u8 contents[ENTRIES][PAXOS_VALUE_MAX];

bool paxos_violated(const char *what, const char *file, int line)
{
	fprintf(stderr, "%s:%d: %s\n", file, line, what);
	abort();
}

static u64 draw(void)
{
	return (u64)random() << 42 ^ (u64)random() << 21 ^ (u64)random();
}

static void show(const char *name, u64 value)
{
	printf(" %s=%llu", name, (unsigned long long)value);
}

static void show_bytes(const char *name, const u8 *bytes, size_t length)
{
	if (length)
		printf(" %s=x", name);
	while (length--)
		printf("%02x", *bytes++);
}

static void show_bytes_as_number(const char *name, const void *bytes, size_t length)
{
	const u8 *at = bytes;
	u64 value = 0;

	while (length--)
		value = value << 8 | *at++;
	show(name, value);
}

static void fill(void *bytes, size_t length)
{
	for (u8 *at = bytes; length--; at++)
		*at = (u8)draw();
}

static void any_id(const char *name, u8 id[PAXOS_ID_BYTES])
{
	fill(id, PAXOS_ID_BYTES);
	show_bytes(name, id, PAXOS_ID_BYTES);
}

static void any_options(struct paxos_options *o)
{
	NAMED(o->voters, "options.voters");
	NAMED(o->window, "options.window");
	NAMED(o->window_bytes, "options.window_bytes");
	NAMED(o->alpha, "options.alpha");
	NAMED(o->quorum.phase_1, "options.quorum_1");
	NAMED(o->quorum.phase_2, "options.quorum_2");
	NAMED(o->quorum.fast, "options.quorum_fast");
	show("options.fast", o->fast = draw() & 1);
}

static void any_decided(struct paxos_decided *d)
{
	NAMED(d->ballot, "decided.ballot");
	NAMED(d->first, "decided.first");
	NAMED(d->upto, "decided.upto");
}

/* Writes a change of the membership, and returns its length. */
static u32 any_change(u8 *bytes)
{
	struct {
		struct paxos_wire_change head;
		struct paxos_wire_seat seat[SEATS];
	} w;
	struct paxos_options options;

	fill(&w, sizeof(w));
	any_options(&options);
	paxos_wire_write_options(&w.head.options, &options);
	BIG(w.head.base, "change.base");
	BIG(w.head.highest, "change.highest");
	show("change.seats", w.head.seats = SEATS);
	show("change.moved", w.head.moved);
	show("change.jumps", w.head.jumps);
	for (int i = 0; i < SEATS; i++) {
		show("seat.node", w.seat[i].node);
		show("seat.family", w.seat[i].family = i ? 6 : 4);
		BIG(w.seat[i].port, "seat.port");
		any_id("seat.incarnation", w.seat[i].incarnation);
		show_bytes(i ? "seat.ipv6" : "seat.ipv4", w.seat[i].addr, i ? 16 : 4);
	}
	memcpy(bytes, &w, sizeof(w));
	return sizeof(w);
}

/* Adds an entry with a value. With @next, it continues the previous entry. */
static struct paxos_entry *any_entry(struct paxos_msg *m, bool next)
{
	struct paxos_value *value = &values[m->n_entries];
	u8 *bytes = contents[m->n_entries];
	struct paxos_entry *e = &m->entry[m->n_entries++];
	const bool placed = m->type != PAXOS_WIRE_SUBMIT, vote = m->type == PAXOS_WIRE_ACCEPTED;

	next &= e > m->entry;
	e->instance = (next || vote) && e > m->entry ? e[-1].instance + placed : draw() * placed;
	show("entry.instance", e->instance);
	if (!vote)
		show("entry.ballot", e->ballot = next ? e[-1].ballot : draw());
	show("entry.client", e->id.client = next ? e[-1].id.client : draw());
	show("entry.sequence", e->id.sequence = next ? e[-1].id.sequence + 1 : draw());
	NAMED(e->id.digest, "entry.digest");
	fill(bytes, PAXOS_VALUE_MAX);
	value->pages = PAXOS_VALUE_PAGES;
	value->length = PAXOS_VALUE_MAX;
	for (size_t i = 0; i < PAXOS_VALUE_PAGES; i++)
		value->page[i] = bytes + i * (PAXOS_VALUE_MAX / PAXOS_VALUE_PAGES);
	e->value = value;
	return e;
}

static void any_entries(struct paxos_msg *m)
{
	const u64 n = draw() % (ENTRIES + 1);

	show("entries", n);
	for (u64 i = 0; i < n; i++) {
		const bool next = i && draw() & 1;
		struct paxos_entry *e = any_entry(m, next);

		e->kind = (u8)(PAXOS_KIND_VALUE + draw() % PAXOS_KIND_LOCK);
		e->length = (u32)(draw() % 20);
		e->carried = draw() & 1;
		/* Only the part at the end of a message may end before its value. */
		if (m->type == PAXOS_WIRE_ACCEPT && !e->carried && draw() & 1) {
			e->offset = (u16)(2048 + draw() % 100 * 8);
			e->part = (u16)(i + 1 < n ? 1 + draw() % 20 : 4000);
			e->length = e->offset + e->part + (i + 1 < n ? 0u : 5000u);
		}
		if (e->carried && e->kind == PAXOS_KIND_MEMBERSHIP)
			e->length = any_change(contents[i]);
		else
			show_bytes("entry.bytes", contents[i] + e->offset,
				   e->carried ? e->length : e->part);
		show("entry.kind", e->kind);
		show("entry.length", e->length);
		show("entry.offset", e->offset);
		show("entry.chosen", e->chosen = draw() & 1);
		show("entry.inline", e->carried);
		show("entry.next", next);
		show("entry.part", !!e->part);
	}
}

static void any_hello(struct paxos_msg *m)
{
	any_options(&m->hello.options);
	ANY(m->hello, prefix);
	ANY(m->hello, trim);
	ANY(m->hello, hash);
	ANY(m->hello, highest);
	ANY(m->hello, follows);
	ANY(m->hello, nonce);
	ANY(m->hello, echo);
	ANY(m->hello, hears);
	ANY(m->hello, saved);
	ANY(m->hello, batch);
	ANY(m->hello, seen);
	ANY(m->hello, above);
	FLAG(m->hello, manual);
	FLAG(m->hello, journal);
	FLAG(m->hello, silenced);
	FLAG(m->hello, encrypt);
	show("state", m->hello.state = (u8)(draw() % (PAXOS_STATE_NON_VOTING + 1)));
	NAMED(m->hello.key, "newest_key");
}

static void any_init(struct paxos_msg *m)
{
	struct paxos_descent *d = &m->init.descent;

	any_options(&m->init.options);
	FLAG(m->init, live);
	show("voters", m->init.options.quorum.voters = (u8)(1 + draw() % 3));
	for (int i = 0; i < m->init.options.quorum.voters; i++) {
		NAMED(m->init.voter[i].node, "voter.node");
		any_id("voter.incarnation", m->init.voter[i].incarnation);
	}
	show("jumps", d->jumps = (u8)(draw() % 3));
	if (d->jumps)
		any_id("origin", d->origin);
	for (int i = 0; i < d->jumps; i++) {
		NAMED(d->jump[i].last, "jump.last");
		NAMED(d->jump[i].next, "jump.next");
	}
}

static void any_accepted(struct paxos_msg *m)
{
	const u64 n = 1 + draw() % ENTRIES;
	const bool run = n > 1 && draw() & 1;

	ANY(m->accepted, ballot);
	while (m->n_entries < n)
		any_entry(m, run);
	if (draw() & 1)
		ANY(m->accepted, batch);
	show("first", m->entry->instance);
	show("values", n);
	show("flags.run", run);
	show("flags.batch", !!m->accepted.batch);
}

static void any_fragment(struct paxos_msg *m)
{
	struct paxos_entry *e = any_entry(m, false);
	u32 from, upto;

	show("entry.kind", e->kind = PAXOS_KIND_TOPIC);
	show("index", m->fragment.index = (u8)(draw() % 20));
	show("further", m->fragment.further = (u8)(draw() % 8));
	from = m->fragment.index * PAXOS_WIRE_FRAGMENT_SIZE;
	upto = from + (m->fragment.further + 1u) * PAXOS_WIRE_FRAGMENT_SIZE;
	show("entry.length", e->length = upto - 1000 + (u32)(draw() % 2000));
	show_bytes("entry.bytes", contents[0] + from, min(upto, e->length) - from);
}

static void any_learn(struct paxos_msg *m)
{
	ANY(m->learn, from);
	ANY(m->learn, upto);
	if (draw() & 1)
		return;
	ANY(m->learn, wanted);
	show("stream", m->learn.stream = (u32)draw() | 1);
	FLAG(m->learn, lost);
	FLAG(m->learn, stop);
	FLAG(m->learn, votes);
}

static void any_heartbeat(struct paxos_msg *m)
{
	ANY(m->heartbeat, ballot);
	ANY(m->heartbeat, number);
	ANY(m->heartbeat, promised);
	ANY(m->heartbeat, prefix);
	ANY(m->heartbeat, epoch_id);
	FLAG(m->heartbeat, answer);
	FLAG(m->heartbeat, resign);
	FLAG(m->heartbeat, full);
	ANY(m->heartbeat, successor);
	show("flush", m->heartbeat.flush = draw() & 0xffffff);
	any_decided(&m->heartbeat.decided);
}

static void any_path(struct paxos_msg *m)
{
	ANY(m->path, nonce);
	m->path.length = (u16)(PAXOS_WIRE_LONG - draw() % 900 * 8);
	m->path.answer = draw() & 1;
	show("arrived", m->path.answer ? m->path.length : 0);
}

static void any_ping(struct paxos_msg *m)
{
	ANY(m->ping, serial);
	ANY(m->ping, stamp);
	ANY(m->ping, cost);
	ANY(m->ping, priority);
	FLAG(m->ping, answer);
	FLAG(m->ping, round);
	ANY(m->ping, spacing);
}

static void any_body(struct paxos_msg *m)
{
	switch ((enum paxos_wire_type)m->type) {
	case PAXOS_WIRE_HELLO:
		return any_hello(m);
	case PAXOS_WIRE_INIT:
		return any_init(m);
	case PAXOS_WIRE_PREPARE:
		ANY(m->prepare, ballot);
		ANY(m->prepare, nonce);
		ANY(m->prepare, from);
		ANY(m->prepare, page);
		FLAG(m->prepare, single);
		return;
	case PAXOS_WIRE_PROMISE:
		ANY(m->promise, ballot);
		ANY(m->promise, nonce);
		ANY(m->promise, from);
		ANY(m->promise, page);
		ANY(m->promise, upto);
		ANY(m->promise, trim);
		FLAG(m->promise, single);
		FLAG(m->promise, more);
		return any_entries(m);
	case PAXOS_WIRE_ACCEPT:
	case PAXOS_WIRE_FAST_ACCEPT:
		ANY(m->accept, ballot);
		any_decided(&m->accept.decided);
		FLAG(m->accept, more);
		FLAG(m->accept, kept);
		FLAG(m->accept, again);
		FLAG(m->accept, voted);
		return any_entries(m);
	case PAXOS_WIRE_ACCEPTED:
		return any_accepted(m);
	case PAXOS_WIRE_REFUSED:
		ANY(m->refused, ballot);
		ANY(m->refused, highest);
		ANY(m->refused, instance);
		ANY(m->refused, trim);
		ANY(m->refused, upto);
		show("reason", m->refused.reason = (u8)(1 + draw() % PAXOS_REFUSAL_MEMBERSHIP));
		return;
	case PAXOS_WIRE_DECIDED:
		return any_decided(&m->decided);
	case PAXOS_WIRE_LEARN:
		return any_learn(m);
	case PAXOS_WIRE_VALUES:
		ANY(m->values, prefix);
		ANY(m->values, trim);
		ANY(m->values, asked);
		FLAG(m->values, last);
		FLAG(m->values, stream);
		return any_entries(m);
	case PAXOS_WIRE_FETCH:
		any_entry(m, false);
		ANY(m->fetch, missing);
		return;
	case PAXOS_WIRE_FRAGMENT:
		return any_fragment(m);
	case PAXOS_WIRE_HEARTBEAT:
		return any_heartbeat(m);
	case PAXOS_WIRE_BARRIER:
		ANY(m->barrier, ballot);
		ANY(m->barrier, number);
		ANY(m->barrier, point);
		FLAG(m->barrier, answer);
		FLAG(m->barrier, loyal);
		FLAG(m->barrier, poll);
		FLAG(m->barrier, lacks);
		return;
	case PAXOS_WIRE_SUBMIT:
		ANY(m->submit, ballot);
		ANY(m->submit, number);
		ANY(m->submit, base);
		FLAG(m->submit, answer);
		FLAG(m->submit, full);
		FLAG(m->submit, again);
		FLAG(m->submit, keep);
		return any_entries(m);
	case PAXOS_WIRE_ANY:
		ANY(m->any, ballot);
		ANY(m->any, from);
		ANY(m->any, upto);
		FLAG(m->any, closed);
		FLAG(m->any, drain);
		return;
	case PAXOS_WIRE_FEATURES:
		ANY(m->features, nonce);
		ANY(m->features.release, features);
		FLAG(m->features, answer);
		snprintf(m->features.release.version, PAXOS_WIRE_RELEASE_SIZE, "1.%u", (u8)draw());
		printf(" release=%s", m->features.release.version);
		return;
	case PAXOS_WIRE_PATH:
		return any_path(m);
	case PAXOS_WIRE_PING:
		return any_ping(m);
	/* Without a default, the compiler demands a case for each new type. */
	case __PAXOS_WIRE_MAX:
		abort();
	}
}

static size_t any_message(u8 type, u8 *buf)
{
	struct paxos_wire_header *w = (void *)buf;
	struct paxos_entry entry[ENTRIES] = {};
	struct paxos_msg m = { .type = type, .entry = entry };
	struct paxos_header h = {};
	size_t length;

	ANY(h, sender);
	ANY(h, group);
	ANY(h, boot);
	ANY(h, sequence);
	ANY(h, membership);
	any_id("incarnation", h.incarnation);
	any_id("identity", h.identity);
	any_body(&m);
	length = paxos_wire_encode(buf, PAXOS_WIRE_LONG, &h, &m);
	w->flags = draw() & 1 ? PAXOS_WIRE_HEADER_UNIVERSAL : 0;
	show("flags.universal", !!w->flags);
	show("flags.encrypted", 0);
	return length;
}

static size_t any_liveness(u8 *buf)
{
	struct paxos_liveness liveness = {};
	struct paxos_epoch own = {};
	const bool answer = draw() & 1;
	u64 number;

	ANY(own, run_id);
	ANY(own, epoch);
	NAMED(number, "number");
	show("flags.answer", answer);
	NAMED(liveness.last_run_id, "echo_run_id");
	NAMED(liveness.last_number, "echo_number");
	paxos_liveness_write(&liveness, &own, number, 0, answer, buf);
	return PAXOS_LIVENESS_SIZE;
}

static void print_message(u8 type)
{
	static u64 room[PAXOS_WIRE_LONG / 8];
	struct paxos_wire_header *w = (void *)room;
	u8 *buf = (u8 *)room;
	size_t length;

	printf("%s", paxos_wire_type_name(type));
	length = type == PAXOS_WIRE_LIVENESS ? any_liveness(buf) : any_message(type, buf);
	if (!length)
		abort();
	/* The dissector has no key, so any tag will do. */
	fill(&w->key, sizeof(w->key));
	fill(buf + length - PAXOS_WIRE_TAG, PAXOS_WIRE_TAG);
	BIG(w->key, "key");
	BIG(room[length / 8 - 1], "tag");
	show("version", PAXOS_WIRE_VERSION);
	show("type", type);
	show("length", length);
	show_bytes("", buf, length);
	putchar('\n');
}

int main(void)
{
	for (int round = 0; round < ROUNDS; round++)
		for (u8 type = 1; type; type++)
			if (type < __PAXOS_WIRE_MAX || strcmp(paxos_wire_type_name(type), "?"))
				print_message(type);
	return 0;
}
