// SPDX-License-Identifier: GPL-2.0
/* See readers.h. */
#include <stdlib.h>

#include "readers.h"
#include "store/cursor.h"

struct model {
	struct store *store;
	const struct interest *wants;
	struct buffer events;
};

static size_t up_to(int most)
{
	return (size_t)(1 + rand() % most);
}

size_t list_in_steps(struct replica *r, const char *range, void (*between)(void))
{
	struct answer expected = { { NULL } }, got = { { NULL } };
	struct buffer encoded = { NULL };
	struct arena arena = { NULL };
	const Kv__Range *request;
	enum error error;
	/* A check that fails in @between leaves the hold in the store. */
	static struct cursor c;

	encode(&encoded, &kv__range__descriptor, range);
	request = wire_unpack(&arena, &kv__range__descriptor, buffer_bytes(&encoded), &error);
	error = range_read(r->store, request, &expected);
	cursor_open(&c, r->store, request);
	while (!error && !c.written) {
		if (between)
			between();
		error = cursor_check(&c, r->store);
		if (!error && c.measured)
			cursor_write(&c, &got, got.visits + up_to(60),
				     got.bytes.length + up_to(900));
		else if (!error)
			cursor_measure(&c, &got, got.visits + up_to(30));
	}
	if (error || c.length != got.bytes.length ||
	    bytes_compare(buffer_bytes(&got.bytes), buffer_bytes(&expected.bytes)))
		got.visits = 0;
	else
		got.visits++;
	cursor_close(&c);
	arena_free(&arena);
	buffer_free(&encoded);
	buffer_free(&expected.bytes);
	buffer_free(&got.bytes);
	return got.visits;
}

static bool model_event(const struct label *label, struct bytes encoded, void *model)
{
	struct model *m = model;
	const struct interest *i = m->wants;
	const struct version *previous = NULL;
	struct record r;
	size_t opened;

	(void)label;
	record_decode(encoded, &r);
	if (bytes_compare(r.key, i->key) < 0 || !interest_ends_above(i, r.key) ||
	    (r.version ? i->no_put : i->no_delete))
		return true;
	if (i->previous && r.created != r.modified && r.modified > i->compacted)
		previous = key_at(key_find(m->store, r.key), r.modified - 1);
	opened = wire_open(&m->events, F_WATCH_EVENTS);
	wire_uint(&m->events, F_EVENT_TYPE, !r.version);
	wire_bytes(&m->events, F_EVENT_KV, encoded);
	if (previous)
		wire_bytes(&m->events, F_EVENT_PREVIOUS, version_read(m->store, previous));
	wire_close(&m->events, opened);
	return true;
}

bool watch_in_steps(struct replica *r, struct replica *whole, const struct interest *i,
		    int64_t start, void (*between)(void))
{
	struct batch b = { .end.revision = start };
	struct model m = { whole->store, i };
	struct answer got = { { NULL } };
	static struct hold hold;
	bool good = true;

	hold = (struct hold){ .key = i->key, .end = i->end };
	while (good && b.end.revision <= r->store->state.revision) {
		b = (struct batch){ .next = b.end, .end = b.end };
		good = !b.end.index && hold_set(&hold, r->store, interest_needs(i, b.end.revision));
		while (good && (!b.measured || b.length)) {
			between();
			if (b.measured)
				batch_write(&b, r->store, i, &got, got.visits + up_to(200),
					    up_to(4000));
			else
				batch_measure(&b, r->store, i, &got, got.visits + up_to(60),
					      up_to(4000));
		}
	}
	hold_drop(&hold);
	if (!disk_walk(m.store->disk, label_of(LABEL_CHANGE, (uint64_t)start, 0), model_event, &m))
		good = false;
	good = good && !bytes_compare(buffer_bytes(&got.bytes), buffer_bytes(&m.events));
	buffer_free(&got.bytes);
	buffer_free(&m.events);
	return good;
}
