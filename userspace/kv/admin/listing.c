// SPDX-License-Identifier: GPL-2.0
/* Reading all keys and leases of a server, which may be etcd. */
#include "client.h"

#define PAGE_BYTES	(4 * MIB)	/* at which the pages stop growing */
#define PAGE_KEYS	4096

static const Kv__RangeResponse *read_from(struct client *c, Kv__Range *r, struct bytes key)
{
	r->key = (struct ProtobufCBinaryData){ key.length, (uint8_t *)key.data };
	r->range_end = (struct ProtobufCBinaryData){ 1, (uint8_t *)"" };
	return client_call(c, "/etcdserverpb.KV/Range", r, &kv__range_response__descriptor);
}

struct listing listing_begin(struct client *c)
{
	Kv__Range count = KV__RANGE__INIT;
	const Kv__RangeResponse *r;

	count.count_only = true;
	r = read_from(c, &count, (struct bytes){ (const uint8_t *)"", 1 });
	return (struct listing){ c, r->header->revision, r->count, .limit = 16 };
}

static void read_page(struct listing *l)
{
	Kv__Range range = KV__RANGE__INIT;
	struct buffer key = { NULL };

	if (l->page)
		buffer_set(&key, bytes_of(l->page->kvs[l->next - 1]->key));
	buffer_add(&key, "", 1);
	response_free(l->page);
	range.limit = l->limit;
	range.revision = l->revision;
	read_from(l->client, &range, buffer_bytes(&key));
	l->page = client_keep(l->client);
	l->next = 0;
	if (kv__range_response__get_packed_size(l->page) < PAGE_BYTES)
		l->limit = MIN(l->limit * 2, PAGE_KEYS);
	else
		l->limit = MAX(l->limit / 4, 4);
	buffer_free(&key);
}

const Kv__KeyValue *listing_next(struct listing *l)
{
	if (!l->page || (l->next == l->page->n_kvs && l->page->more))
		read_page(l);
	if (l->next < l->page->n_kvs)
		return l->page->kvs[l->next++];
	response_free(l->page);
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
