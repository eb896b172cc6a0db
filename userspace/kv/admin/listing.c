// SPDX-License-Identifier: GPL-2.0
/*
 * Reading all keys and leases of a server, which may be etcd.
 *
 * A Range has no limit in bytes, and etcd makes its whole answer in memory, so a page has few keys.
 * But each Range also counts all keys up to its end. A page therefore stays within a prefix of its
 * first key. That prefix grows while it has many keys, and shrinks when they are all read.
 */
#include "client.h"

#define RANGE_PATH	"/etcdserverpb.KV/Range"
#define PAGE_BYTES	MIB		/* at which the pages stop growing */
#define PAGE_BYTES_MAX	(16 * MIB)	/* a longer page is asked for again, with fewer keys */
#define PAGE_KEYS_MIN	4
#define PAGE_KEYS_MAX	128
#define PREFIX_KEYS	4096		/* above which the prefix grows */
#define PREFIX_MAX	256

/* A zero byte is the first key, and as the end of a range it stands for none. */
static ProtobufCBinaryData bound_of(const struct buffer *key)
{
	if (!key->length)
		return (struct ProtobufCBinaryData){ 1, (uint8_t *)"" };
	return (struct ProtobufCBinaryData){ key->length, key->data };
}

static Kv__Range range_of(const struct listing *l, int64_t limit)
{
	Kv__Range range = KV__RANGE__INIT;

	range.key = bound_of(&l->from);
	range.range_end = bound_of(&l->end);
	range.revision = l->keeps_revision ? l->revision : 0;
	range.limit = limit;
	return range;
}

struct listing listing_begin(struct client *c)
{
	struct listing l = { c, .limit = PAGE_KEYS_MIN };
	Kv__Range count = range_of(&l, 0);
	const Kv__RangeResponse *r;

	count.count_only = true;
	r = client_call(c, RANGE_PATH, &count, &kv__range_response__descriptor);
	l.revision = r->header->revision;
	l.count = r->count;
	return l;
}

static Kv__RangeResponse *read_range(const struct listing *l)
{
	Kv__Range range = range_of(l, l->limit);
	struct client *c = l->client;
	const Kv__RangeResponse *r;

	for (;;) {
		client_limit_answers(c, range.limit > 1 ? PAGE_BYTES_MAX : 0);
		r = client_try(c, RANGE_PATH, &range, &kv__range_response__descriptor);
		client_limit_answers(c, 0);
		if (r && r->more && !r->n_kvs)
			client_fail(c, "the answer is malformed");
		if (r)
			return client_keep(c);
		if (client_got(c, ERR_COMPACTED) && l->keeps_revision)
			client_fail(c, "it has compacted the revision meanwhile: stop its clients, or import a file from \"etcdctl snapshot save\"");
		/* A compaction can also overtake a long answer of the latest revision. */
		if (range.limit == 1 ||
		    (!client_got(c, ERR_LONG_ANSWER) && !client_got(c, ERR_COMPACTED)))
			client_fail(c, NULL);
		range.limit = MAX(range.limit / 16, 1);
	}
}

static void move_past_page(struct listing *l)
{
	if (l->page->more) {
		buffer_set(&l->from, bytes_of(l->page->kvs[l->page->n_kvs - 1]->key));
		buffer_add(&l->from, "", 1);
		if (l->page->count > PREFIX_KEYS && l->prefix < PREFIX_MAX)
			l->prefix++;
	} else {
		buffer_set(&l->from, buffer_bytes(&l->end));
		l->prefix = l->end.length - 1;
	}
	buffer_set(&l->end, (struct bytes){ l->from.data, MIN(l->prefix, l->from.length) });
	while (l->end.length && l->end.data[l->end.length - 1] == UINT8_MAX)
		l->end.length--;
	if (l->end.length)
		l->end.data[l->end.length - 1]++;
}

static void read_page(struct listing *l)
{
	size_t fitting;

	if (l->page)
		move_past_page(l);
	response_free(l->page);
	l->page = read_range(l);
	l->next = 0;
	if (!l->page->n_kvs)
		return;
	fitting = l->page->n_kvs * PAGE_BYTES / kv__range_response__get_packed_size(l->page);
	l->limit = (int64_t)MAX(MIN(fitting, PAGE_KEYS_MAX), PAGE_KEYS_MIN);
}

const Kv__KeyValue *listing_next(struct listing *l)
{
	/* A page is empty if its prefix has no more keys. */
	while (!l->page || (l->next == l->page->n_kvs && (l->page->more || l->end.length)))
		read_page(l);
	if (l->next < l->page->n_kvs)
		return l->page->kvs[l->next++];
	response_free(l->page);
	buffer_free(&l->from);
	buffer_free(&l->end);
	return NULL;
}

Kv__LeasesResponse *list_leases(struct client *c)
{
	const Kv__Empty nothing = KV__EMPTY__INIT;

	client_call(c, LEASE "LeaseLeases", &nothing, &kv__leases_response__descriptor);
	return client_keep(c);
}

const Kv__TimeToLiveResponse *ask_lease(struct client *c, int64_t id)
{
	Kv__TimeToLive ask = KV__TIME_TO_LIVE__INIT;

	ask.id = id;
	return client_call(c, LEASE "LeaseTimeToLive", &ask,
			   &kv__time_to_live_response__descriptor);
}
