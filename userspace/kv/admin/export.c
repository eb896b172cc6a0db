// SPDX-License-Identifier: GPL-2.0
/* The way back: copying the store into an empty etcd, and comparing both. */
#include <inttypes.h>
#include <stdio.h>

#include "client.h"
#include "store/store.h"

#define TXN_BYTES	(256 * KIB)	/* of keys in one Txn, unless one key has more */
#define BUMP_MARGIN	1000000		/* revisions, for the leases that end later */

struct batch {
	Kv__Put puts[TXN_OPS_MAX];
	size_t count, bytes;
	struct arena arena;
};

static void check_empty(struct client *etcd, int64_t keys)
{
	Kv__LeasesResponse *leases = list_leases(etcd);

	if (keys || leases->n_leases || has_other_accounts(etcd))
		client_fail(etcd, "it has keys, leases, users or roles: export into an empty etcd");
	response_free(leases);
}

/* A watch that resumes above etcd's revision would wait in silence, and miss events. */
static void check_revision(const struct client *etcd, int64_t theirs, int64_t ours)
{
	if (theirs >= ours)
		return;
	client_fail(etcd, text_of("its revision is below the store's, so watches would miss events: save it, and start it from \"etcdutl snapshot restore FILE --data-dir DIR --bump-revision %"
				  PRId64 " --mark-compacted\"; or add --lower-revision, and restart all clients",
				  ours + BUMP_MARGIN));
}

static size_t copy_leases(struct client *store, struct client *etcd)
{
	Kv__LeasesResponse *all = list_leases(store);
	Kv__Grant grant = KV__GRANT__INIT;
	size_t n, count = 0;

	for (n = 0; n < all->n_leases; n++) {
		grant.id = all->leases[n]->id;
		grant.ttl = ask_lease(store, grant.id)->grantedttl;
		if (!grant.ttl)
			continue;
		if (!client_try(etcd, LEASE "LeaseGrant", &grant, &kv__lease_response__descriptor))
			client_fail(etcd, client_message(etcd));
		count++;
	}
	response_free(all);
	return count;
}

/* The clients are stopped, so their leases may end at any time. */
static void put_alone(struct client *etcd, const Kv__Put *put)
{
	if (!client_try(etcd, "/etcdserverpb.KV/Put", put, &kv__put_response__descriptor) &&
	    !client_got(etcd, ERR_NO_LEASE))
		client_fail(etcd, text_of("cannot put the key %s: %s", quoted(bytes_of(put->key)),
					  client_message(etcd)));
}

static void send_batch(struct client *etcd, struct batch *b)
{
	Kv__Op ops[TXN_OPS_MAX], *list[TXN_OPS_MAX];
	Kv__Txn txn = KV__TXN__INIT;
	size_t n;

	for (n = 0; n < b->count; n++) {
		kv__op__init(&ops[n]);
		ops[n].is_case = KV__OP__IS_REQUEST_PUT;
		ops[n].request_put = &b->puts[n];
		list[n] = &ops[n];
	}
	txn.success = list;
	txn.n_success = b->count;
	if (!client_try(etcd, "/etcdserverpb.KV/Txn", &txn, &kv__txn_response__descriptor))
		for (n = 0; n < b->count; n++)
			put_alone(etcd, &b->puts[n]);
	arena_free(&b->arena);
	b->count = 0;
	b->bytes = 0;
}

/* The pages are of no fixed revision, since a full store compacts whenever a lease ends. */
static void copy_keys(struct listing *keys, struct client *etcd)
{
	struct batch b = { .count = 0 };
	const Kv__KeyValue *kv;
	Kv__Put *put;
	size_t size;

	while ((kv = listing_next(keys))) {
		size = kv->key.len + kv->value.len;
		if (b.count == TXN_OPS_MAX || (b.count && b.bytes + size > TXN_BYTES))
			send_batch(etcd, &b);
		kv = wire_copy(&b.arena, &kv->base);
		put = &b.puts[b.count++];
		kv__put__init(put);
		put->key = kv->key;
		put->value = kv->value;
		put->lease = kv->lease;
		b.bytes += size;
	}
	if (b.count)
		send_batch(etcd, &b);
}

static __noreturn void fail_different(const struct client *etcd, const char *kind, const char *name)
{
	client_fail(etcd, text_of("the %s %s differs from the store's: stop the clients of both",
				  kind, name));
}

void export_differs(const struct client *etcd, const char *kind, struct bytes name)
{
	fail_different(etcd, kind, quoted(name));
}

/* Reads the present revisions, to find a write that the copy has missed. Counts the equal keys. */
static int64_t compare_keys(struct client *store, struct client *etcd)
{
	struct listing ours = listing_begin(store), theirs = listing_begin(etcd);
	int64_t equal;
	const char *different = listings_compare(&ours, &theirs, &equal);

	if (different)
		fail_different(etcd, "key", different);
	return equal;
}

/* A lease has begun later in etcd, so it ends later there. etcd may also raise a short TTL. */
static void compare_leases(struct client *store, struct client *etcd)
{
	Kv__LeasesResponse *all = list_leases(store);
	const Kv__TimeToLiveResponse *ours, *theirs;
	size_t n;

	for (n = 0; n < all->n_leases; n++) {
		theirs = ask_lease(etcd, all->leases[n]->id);
		ours = ask_lease(store, all->leases[n]->id);
		if (ours->ttl > 0 && theirs->grantedttl < ours->grantedttl)
			export_differs(etcd, "lease",
				       text_bytes(text_of("%" PRIx64, (uint64_t)ours->id)));
	}
	response_free(all);
}

void admin_export(const struct endpoint *from, const struct endpoint *to, bool lowers_revision)
{
	struct client *store = client_open(from), *etcd = client_open(to);
	const struct listing before = listing_begin(etcd);
	struct listing keys = listing_begin(store);
	const struct mark mark = mark_take(store);
	int64_t equal;
	size_t leases;

	check_empty(etcd, before.count);
	if (!lowers_revision)
		check_revision(etcd, before.revision, mark.revision);
	export_accounts(store, etcd);
	leases = copy_leases(store, etcd);
	copy_keys(&keys, etcd);
	equal = compare_keys(store, etcd);
	compare_leases(store, etcd);
	compare_accounts(store, etcd);
	if (has_changed_since(store, mark))
		client_fail(store, "a client has written during the export: stop the clients");
	printf("exported %" PRId64 " keys and %zu leases, and both sides are equal\n", equal,
	       leases);
	if (equal < keys.count)
		say("%" PRId64 " more keys have ended with their leases", keys.count - equal);
	client_close(store);
	client_close(etcd);
}
