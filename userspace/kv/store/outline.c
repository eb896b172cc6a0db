// SPDX-License-Identifier: GPL-2.0
/*
 * See outline.h. A gap is marked by its number, in the field that its records will have. Each
 * message begins with its length, so all gaps are measured before the first is written. Only one
 * gap has a selection at a time. They are measured backwards, so the first is selected only once.
 */
#include <stdlib.h>

#include "outline.h"

#define FEW_KEYS	128

struct gap {
	struct excerpt excerpt;
	size_t length;
	size_t offset;	/* in &outline.fields, once all gaps are measured */
};

static struct gap *gap_at(const struct outline *o, size_t number)
{
	return (struct gap *)o->gaps.data + number;
}

static size_t count_gaps(const struct outline *o)
{
	return o->gaps.length / sizeof(struct gap);
}

/* The hold reaches from the lowest key of all gaps to the highest. @r lies in the arena. */
static void widen_hold(struct outline *o, const Kv__Range *r)
{
	struct span span = { bytes_of(r->key), bytes_of(r->range_end) };
	struct hold *h = &o->hold;

	if (span_is_open(span)) {
		span.end.length = 0;
	} else if (!span.end.length) {
		uint8_t *next = arena_allocate(&o->arena, span.key.length + 1);

		if (span.key.length)
			memcpy(next, span.key.data, span.key.length);
		next[span.key.length] = 0;
		span.end = (struct bytes){ next, span.key.length + 1 };
	}
	if (!o->gap || bytes_compare(span.key, h->key) < 0)
		h->key = span.key;
	if (!o->gap || !span.end.length || (h->end.length && bytes_compare(span.end, h->end) > 0))
		h->end = span.end;
}

/* The entry may end with a compaction, so the hold cannot wait for outline_take(). */
static void leave_gap(struct store *s, const struct excerpt *e, struct answer *a)
{
	struct outline *o = a->outline ? : allocate(sizeof(*o));
	const int64_t oldest = e->moment.revision - 1;
	struct gap gap = { *e };

	if (!a->outline || oldest < o->hold.revision) {
		hold_drop(&o->hold);
		hold_set(&o->hold, s, oldest);
	}
	a->outline = o;
	o->cluster = s->state.cluster;
	o->imported = s->state.imported;
	o->revision = history_now(s);
	o->gap = count_gaps(o);
	gap.excerpt.range = wire_copy(&o->arena, &e->range->base);
	widen_hold(o, gap.excerpt.range);
	buffer_add(&o->gaps, &gap, sizeof(gap));
	wire_varint(&a->bytes, e->field, o->gap);
}

static void answer_excerpt(struct store *s, const struct excerpt *e, struct answer *a)
{
	const size_t before = a->bytes.length;

	if (!a->allows_gaps)
		return excerpt_add_all(s, e, a);
	a->is_trial = true;
	excerpt_add_all(s, e, a);
	if (answer_is_full(a)) {
		a->bytes.length = before;
		leave_gap(s, e, a);
	}
	a->is_trial = false;
}

static struct place moment_of(const struct store *s, const Kv__Range *r)
{
	return r->revision > 0 ? (struct place){ r->revision + 1, 0 } :
				 (struct place){ s->state.revision + 1, s->changed };
}

void answer_range(struct store *s, const Kv__Range *r, struct answer *a)
{
	answer_excerpt(s, &(struct excerpt){ r, moment_of(s, r), F_RANGE_KVS, true }, a);
}

void answer_previous(struct store *s, struct span keys, uint32_t field, struct answer *a)
{
	Kv__Range r = KV__RANGE__INIT;

	r.key = (struct ProtobufCBinaryData){ keys.key.length, (uint8_t *)keys.key.data };
	r.range_end = (struct ProtobufCBinaryData){ keys.end.length, (uint8_t *)keys.end.data };
	answer_excerpt(s, &(struct excerpt){ &r, moment_of(s, &r), field }, a);
}

enum error range_read(struct store *s, const Kv__Range *r, struct answer *a)
{
	if (r->revision > s->state.revision)
		return ERR_FUTURE;
	if (r->revision > 0 && r->revision < s->state.compacted)
		return ERR_COMPACTED;
	answer_range(s, r, a);
	return ERR_NONE;
}

struct outline *outline_take(struct answer *a, const ProtobufCMessageDescriptor *type)
{
	struct outline *o = a->outline;

	o->type = type;
	buffer_set(&o->fields, buffer_bytes(&a->bytes));
	a->outline = NULL;
	return o;
}

static void drop_selection(struct outline *o)
{
	buffer_free(&o->selection.keys);
	o->selected_in = 0;
}

void outline_free(struct outline *o)
{
	drop_selection(o);
	hold_drop(&o->hold);
	arena_free(&o->arena);
	buffer_free(&o->gaps);
	buffer_free(&o->fields);
	free(o);
}

static size_t full_length(const struct outline *o, const ProtobufCMessageDescriptor *type,
			  struct bytes rest)
{
	const ProtobufCFieldDescriptor *known;
	size_t length = 0, before;
	struct field f;

	for (before = rest.length; wire_next(&rest, &f); before = rest.length) {
		known = protobuf_c_message_descriptor_get_field(type, f.id);
		if (!known || known->type != PROTOBUF_C_TYPE_MESSAGE)
			length += before - rest.length;
		else if (f.is_number)
			length += gap_at(o, (size_t)f.number)->length;
		else
			length += wire_size(full_length(o, known->descriptor, f.bytes));
	}
	return length;
}

/* Copies a message with its full lengths and without the marks, in the order that JSON has. */
static void lay_out(struct outline *o, const ProtobufCMessageDescriptor *type, struct bytes message)
{
	const ProtobufCFieldDescriptor *known;
	struct bytes rest, before;
	struct field f;

	for (known = type->fields; known < type->fields + type->n_fields; known++) {
		rest = message;
		for (before = rest; wire_next(&rest, &f); before = rest) {
			if (f.id != known->id)
				continue;
			if (known->type != PROTOBUF_C_TYPE_MESSAGE) {
				buffer_add(&o->fields, before.data, before.length - rest.length);
			} else if (f.is_number) {
				gap_at(o, (size_t)f.number)->offset = o->fields.length;
			} else {
				wire_begin(&o->fields, f.id,
					   full_length(o, known->descriptor, f.bytes));
				lay_out(o, known->descriptor, f.bytes);
			}
		}
	}
}

static void end_measuring(struct outline *o)
{
	struct buffer marked = o->fields;

	o->fields = (struct buffer){ NULL };
	lay_out(o, o->type, buffer_bytes(&marked));
	buffer_free(&marked);
	o->length += o->fields.length;
	o->measured = true;
}

static void measure_gap(struct outline *o, struct store *s, struct answer *a, size_t visits)
{
	struct gap *g = gap_at(o, o->gap);
	const size_t before = a->bytes.length;

	for (; o->record < o->selection.records && g->length <= ANSWER_MAX; o->record++) {
		if (step_is_over(a, visits))
			return;
		a->visits++;
		g->length += excerpt_measure(s, &g->excerpt, selected_key(&o->selection, o->record),
					     a);
	}
	excerpt_add_counts(&g->excerpt, &o->selection, &a->bytes);
	g->length += a->bytes.length - before;
	a->bytes.length = before;
	o->length += g->length;
	o->record = 0;
	if (!o->gap)
		return end_measuring(o);
	drop_selection(o);
	o->gap--;
}

static void write_fields(struct outline *o, struct answer *a, size_t end)
{
	buffer_add(&a->bytes, o->fields.data + o->offset, end - o->offset);
	o->offset = end;
}

static void write_gap(struct outline *o, struct store *s, struct answer *a, size_t visits,
		      size_t room)
{
	const struct gap *g = gap_at(o, o->gap);

	write_fields(o, a, g->offset);
	for (; o->record < o->selection.records; o->record++) {
		if (a->bytes.length >= room || step_is_over(a, visits))
			return;
		a->visits += READ_VISITS;
		excerpt_add(s, &g->excerpt, selected_key(&o->selection, o->record), a);
	}
	excerpt_add_counts(&g->excerpt, &o->selection, &a->bytes);
	drop_selection(o);
	o->record = 0;
	o->written = ++o->gap == count_gaps(o);
	if (o->written)
		write_fields(o, a, o->fields.length);
}

/* Another store has the same keys at other addresses. Returns false if there are too many. */
static bool select_gap(struct outline *o, struct store *s, struct answer *a)
{
	struct answer work = { .visits = 0 };

	if (o->selected_in == s->serial)
		return true;
	drop_selection(o);
	excerpt_select(s, &gap_at(o, o->gap)->excerpt, &o->selection, &work);
	o->selected_in = s->serial;
	a->visits += work.visits;
	o->visits += o->measured ? 0 : work.visits;
	return MAX(o->visits, work.visits) <= VISITS_MAX;
}

bool outline_needs_memory(const struct outline *o)
{
	const Kv__Range *r = o->written || o->selected_in ? NULL : gap_at(o, o->gap)->excerpt.range;

	return r && r->range_end.len && !r->count_only && (r->limit <= 0 || r->limit > FEW_KEYS);
}

enum error outline_step(struct outline *o, struct store *s, struct answer *a, size_t visits,
			size_t room)
{
	if (s->state.cluster != o->cluster || s->state.imported != o->imported ||
	    s->state.importing || s->state.revision < o->revision)
		return ERR_REPLACED;
	if (!o->hold.store)
		return ERR_OVERTAKEN;
	do {
		if (!select_gap(o, s, a))
			return ERR_LONG_ANSWER;
		if (o->measured)
			write_gap(o, s, a, visits, room);
		else
			measure_gap(o, s, a, visits);
		if (o->length > ANSWER_MAX)
			return ERR_LONG_ANSWER;
	} while (!o->written && a->bytes.length < room && !step_is_over(a, visits) &&
		 !outline_needs_memory(o));
	return ERR_NONE;
}
