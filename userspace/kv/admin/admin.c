// SPDX-License-Identifier: GPL-2.0
/* The commands that talk to a running server: settings, and the import of an etcd. */
#include <inttypes.h>
#include <stdio.h>

#include "client.h"

#define PAGE_BYTES	(4 * MIB)	/* at which the pages from etcd stop growing */
#define PAGE_KEYS	4096
#define STEP_BYTES	(256 * KIB)	/* of keys in one entry, unless one key has more */
#define STEP_LEASES	1024

static void call_admin(const struct endpoint *to, const char *path, const void *request)
{
	struct client *c = client_open(to);

	client_call(c, path, request, &kv__header_response__descriptor);
	client_close(c);
}

void admin_set(const struct endpoint *to, const Kv__Settings *settings)
{
	call_admin(to, "/paxoskv.Admin/Set", settings);
}

void admin_drop_import(const struct endpoint *to)
{
	Kv__Import drop = KV__IMPORT__INIT;

	drop.step = KV__IMPORT__STEP__DROP;
	call_admin(to, "/paxoskv.Admin/Import", &drop);
}

void admin_show(const struct endpoint *to)
{
	const Kv__Empty nothing = KV__EMPTY__INIT;
	struct client *c = client_open(to);
	const Kv__ShowResponse *r = client_call(c, "/paxoskv.Admin/Show", &nothing,
						&kv__show_response__descriptor);

	printf("quota %" PRId64 "\nhistory %" PRId64 "\nused %" PRId64 "\n", r->quota, r->history,
	       r->used);
	printf("revision %" PRId64 "\ncompacted %" PRId64 "\n", r->header->revision, r->compacted);
	client_close(c);
}

struct import {
	struct client *from, *to;
	uint64_t id;
	int64_t revision;
	size_t leases;
};

static void send_step(const struct import *i, Kv__Import *step)
{
	step->id = i->id;
	client_call(i->to, "/paxoskv.Admin/Import", step, &kv__header_response__descriptor);
}

/* Leases have no revision. One that a key of the revision names is listed, or has ended. */
static void copy_leases(struct import *i)
{
	const Kv__Empty nothing = KV__EMPTY__INIT;
	const Kv__LeasesResponse *all = client_call(i->from, "/etcdserverpb.Lease/LeaseLeases",
						    &nothing, &kv__leases_response__descriptor);
	Kv__Grant grants[STEP_LEASES], *list[STEP_LEASES];
	Kv__TimeToLive ask = KV__TIME_TO_LIVE__INIT;
	const size_t count = all->n_leases;
	Kv__Import step = KV__IMPORT__INIT;
	const Kv__TimeToLiveResponse *r;
	struct buffer ids = { NULL };
	size_t n;

	for (n = 0; n < count; n++)
		buffer_add(&ids, &all->leases[n]->id, sizeof(int64_t));
	step.step = KV__IMPORT__STEP__ADD;
	step.leases = list;
	for (n = 0; n < count; n++) {
		Kv__Grant *g = &grants[step.n_leases];

		ask.id = ((int64_t *)ids.data)[n];
		r = client_call(i->from, "/etcdserverpb.Lease/LeaseTimeToLive", &ask,
				&kv__time_to_live_response__descriptor);
		kv__grant__init(g);
		g->id = ask.id;
		g->ttl = r->grantedttl;
		if (g->ttl)
			list[step.n_leases++] = g;
		if (step.n_leases < STEP_LEASES && n + 1 < count)
			continue;
		send_step(i, &step);
		i->leases += step.n_leases;
		step.n_leases = 0;
	}
	buffer_free(&ids);
}

/* Returns the bytes of the page. */
static size_t copy_page(const struct import *i, const Kv__RangeResponse *page)
{
	Kv__Import step = KV__IMPORT__INIT;
	size_t n, size, bytes = 0, total = 0;

	step.step = KV__IMPORT__STEP__ADD;
	step.kvs = page->kvs;
	for (n = 0; n < page->n_kvs; n++) {
		size = kv__key_value__get_packed_size(page->kvs[n]);
		if (step.n_kvs && bytes + size > STEP_BYTES) {
			send_step(i, &step);
			step.kvs += step.n_kvs;
			step.n_kvs = 0;
			bytes = 0;
		}
		step.n_kvs++;
		bytes += size;
		total += size;
	}
	send_step(i, &step);
	return total;
}

static const Kv__RangeResponse *read_from(const struct import *i, Kv__Range *r, struct buffer *key)
{
	r->key = (struct ProtobufCBinaryData){ key->length, key->data };
	r->range_end = (struct ProtobufCBinaryData){ 1, (uint8_t *)"" };
	r->revision = i->revision;
	return client_call(i->from, "/etcdserverpb.KV/Range", r, &kv__range_response__descriptor);
}

static void copy_keys(const struct import *i, struct buffer *key)
{
	Kv__Range range = KV__RANGE__INIT;
	const Kv__RangeResponse *page;
	const Kv__KeyValue *last;

	for (range.limit = 16;;) {
		page = read_from(i, &range, key);
		if (copy_page(i, page) < PAGE_BYTES)
			range.limit = MIN(range.limit * 2, PAGE_KEYS);
		else
			range.limit = MAX(range.limit / 4, 4);
		if (!page->more || !page->n_kvs)
			return;
		last = page->kvs[page->n_kvs - 1];
		key->length = 0;
		buffer_add(key, last->key.data, last->key.len);
		buffer_add(key, "", 1);
	}
}

void admin_import(const struct endpoint *from, const struct endpoint *to)
{
	struct import i = { .from = client_open(from), .id = random_id() };
	Kv__Import step = KV__IMPORT__INIT;
	Kv__Range count = KV__RANGE__INIT;
	const Kv__RangeResponse *counted;
	struct buffer key = { NULL };

	buffer_add(&key, "", 1);
	count.count_only = true;
	counted = read_from(&i, &count, &key);
	i.revision = counted->header->revision;
	i.to = client_open(to);
	step.revision = i.revision;
	step.count = counted->count;
	send_step(&i, &step);
	client_advise("the import is not complete: repeat it, or run \"paxos-kv --drop-import\"");
	copy_leases(&i);
	copy_keys(&i, &key);
	counted = read_from(&i, &count, &key);
	step.step = KV__IMPORT__STEP__END;
	send_step(&i, &step);
	if (counted->header->revision != i.revision)
		say("etcd has gone on to revision %" PRId64 ", and these changes are not imported",
		    counted->header->revision);
	printf("imported %" PRId64 " keys and %zu leases at revision %" PRId64 "\n", step.count,
	       i.leases, i.revision);
	buffer_free(&key);
	client_close(i.from);
	client_close(i.to);
}
