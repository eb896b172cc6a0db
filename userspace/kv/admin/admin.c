// SPDX-License-Identifier: GPL-2.0
/* The commands that talk to a running server: settings, and the import of an etcd or a file. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>

#include "client.h"
#include "store/scan.h"

#define PAGE_BYTES	(4 * MIB)	/* at which the pages from etcd stop growing */
#define PAGE_KEYS	4096
#define STEP_BYTES	(256 * KIB)	/* of keys in one entry, unless one key has more */
#define JUMP_MIN	4000000000LL	/* more revisions than a recent file can lack */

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
	call_admin(to, IMPORT_PATH, &drop);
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

void send_step(const struct import *i, Kv__Import *step)
{
	step->id = i->id;
	client_call(i->to, IMPORT_PATH, step, &kv__header_response__descriptor);
}

void import_begin(struct import *i, const struct endpoint *to)
{
	Kv__Import step = KV__IMPORT__INIT;

	i->to = client_open(to);
	step.revision = i->revision;
	send_step(i, &step);
	client_advise("the import is not complete: repeat it, or run \"paxos-kv --drop-import\"");
}

void import_end(const struct import *i)
{
	Kv__Import step = KV__IMPORT__INIT;

	step.step = KV__IMPORT__STEP__END;
	step.count = i->keys;
	step.logins = i->logins;
	send_step(i, &step);
	printf("imported %" PRId64 " keys and %zu leases at revision %" PRId64 "\n", i->keys,
	       i->leases, i->revision);
	if (i->leases)
		say("the leases begin anew: each has its whole TTL from now");
	if (i->logins)
		say("logins are on, as in the source");
	client_close(i->to);
}

static void send_leases(struct import *i)
{
	Kv__Import step = KV__IMPORT__INIT;
	struct Kv__Grant *list[STEP_LEASES];

	step.step = KV__IMPORT__STEP__ADD;
	for (step.leases = list; step.n_leases < i->n_grants; step.n_leases++)
		list[step.n_leases] = &i->grants[step.n_leases];
	if (step.n_leases)
		send_step(i, &step);
	i->leases += i->n_grants;
	i->n_grants = 0;
}

static void add_lease(struct import *i, int64_t id, int64_t ttl)
{
	struct Kv__Grant *g = &i->grants[i->n_grants++];

	kv__grant__init(g);
	g->id = id;
	g->ttl = ttl;
	if (i->n_grants == STEP_LEASES)
		send_leases(i);
}

/* Leases have no revision. One that a key of the revision names is listed, or has ended. */
static void copy_leases(struct import *i)
{
	const Kv__Empty nothing = KV__EMPTY__INIT;
	const Kv__LeasesResponse *all = client_call(i->from, "/etcdserverpb.Lease/LeaseLeases",
						    &nothing, &kv__leases_response__descriptor);
	Kv__TimeToLive ask = KV__TIME_TO_LIVE__INIT;
	const size_t count = all->n_leases;
	const Kv__TimeToLiveResponse *r;
	struct buffer ids = { NULL };
	size_t n;

	for (n = 0; n < count; n++)
		buffer_add(&ids, &all->leases[n]->id, sizeof(int64_t));
	for (n = 0; n < count; n++) {
		ask.id = ((int64_t *)ids.data)[n];
		r = client_call(i->from, "/etcdserverpb.Lease/LeaseTimeToLive", &ask,
				&kv__time_to_live_response__descriptor);
		if (r->grantedttl)
			add_lease(i, ask.id, r->grantedttl);
	}
	send_leases(i);
	buffer_free(&ids);
}

static void check_key(const struct import *i, Kv__KeyValue *kv)
{
	Kv__Import step = KV__IMPORT__INIT;
	const char *why = NULL;

	step.step = KV__IMPORT__STEP__ADD;
	step.id = i->id;
	step.kvs = &kv;
	step.n_kvs = 1;
	if (kv__import__get_packed_size(&step) > MESSAGE_MAX)
		why = "it has more than 2 MiB with its value";
	else if (!import_key_is_valid(kv, i->revision))
		why = "its revisions or its version are not valid";
	if (why)
		client_fail(i->to, text_of("cannot import the key %s: %s; delete it in the source",
					   quoted(bytes_of(kv->key)), why));
}

/* Returns the bytes of the page. */
static size_t copy_page(const struct import *i, const Kv__RangeResponse *page)
{
	Kv__Import step = KV__IMPORT__INIT;
	size_t n, size, bytes = 0, total = 0;

	step.step = KV__IMPORT__STEP__ADD;
	step.kvs = page->kvs;
	for (n = 0; n < page->n_kvs; n++) {
		check_key(i, page->kvs[n]);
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
	Kv__Range count = KV__RANGE__INIT;
	const Kv__RangeResponse *counted;
	struct buffer key = { NULL };

	buffer_add(&key, "", 1);
	count.count_only = true;
	counted = read_from(&i, &count, &key);
	i.revision = counted->header->revision;
	i.keys = counted->count;
	import_begin(&i, to);
	copy_accounts(&i);
	copy_leases(&i);
	copy_keys(&i, &key);
	counted = read_from(&i, &count, &key);
	import_end(&i);
	if (counted->header->revision != i.revision)
		say("etcd has gone on to revision %" PRId64 ", and these changes are not imported",
		    counted->header->revision);
	buffer_free(&key);
	client_close(i.from);
}

/* A server locks its directory. The lock lasts until this process ends. */
static void keep_server_off(const char *path)
{
	char *real = realpath(path, NULL);
	struct stat file;

	if (!real || stat(real, &file))
		die(EXIT_FAILED, "invalid --import \"%s\": expected a URL or a file: %m", path);
	if (!S_ISREG(file.st_mode) || !file.st_size)
		die(EXIT_FAILED, "invalid --import \"%s\": expected a URL or a store.mdb", path);
	if (!strcmp(strrchr(real, '/'), "/store.mdb") &&
	    flock(open(dirname(real), O_RDONLY | O_CLOEXEC), LOCK_SH | LOCK_NB) &&
	    errno == EWOULDBLOCK)
		die(EXIT_REFUSED, "a server uses %s: stop it, or import from its URL", path);
	free(real);
}

static struct store *open_file(const char *path)
{
	struct store *s = disk_is_sound(path) ? store_open(disk_open_to_read(path)) : NULL;

	if (!s || !s->state.cluster)
		die(EXIT_FAILED, "%s is no intact store of paxos-kv", path);
	if (s->state.importing)
		die(EXIT_REFUSED, "%s has only a part of an import: repeat that one", path);
	return s;
}

/* E14: clients may have seen later revisions than the file has. A recovery takes the clock, too. */
int64_t revision_after(int64_t last)
{
	struct timespec now;
	int64_t clock;

	clock_gettime(CLOCK_REALTIME, &now);
	clock = (int64_t)now.tv_sec * 1000000 + now.tv_nsec / 1000;
	if (clock <= last)
		say("warning: the clock is behind the file, so later revisions may repeat");
	return clock > last ? clock : last + JUMP_MIN;
}

static void copy_stored_keys(const struct import *i, struct store *s)
{
	const struct span all = span_of_all();
	const struct key *k = key_first(s, all);
	Kv__KeyValue *list[PAGE_KEYS];
	const struct version *v;
	enum error error;

	while (k) {
		Kv__RangeResponse page = { .kvs = list };
		struct arena arena = { NULL };

		for (; k && page.n_kvs < PAGE_KEYS && arena.size < PAGE_BYTES;
		     k = key_next(k, all)) {
			v = key_at(k, s->state.revision);
			if (!v)
				continue;
			list[page.n_kvs++] = wire_unpack(&arena, &kv__key_value__descriptor,
							 version_read(s, v), &error);
			if (error)
				die(EXIT_FAILED, "cannot import the key %s: %s",
				    quoted(key_name(k)), error_text(error));
		}
		copy_page(i, &page);
		arena_free(&arena);
	}
}

static void import_store(const char *path, const struct endpoint *to)
{
	struct store *s = open_file(path);
	struct import i = {
		.id = random_id(), .revision = revision_after(s->state.revision),
		.keys = (int64_t)s->live_keys, .logins = s->logins.enabled,
	};
	const struct lease *l;
	const struct node *n;

	import_begin(&i, to);
	accounts_export(s, import_account, &i);
	for (n = s->leases.first; n; n = n->next) {
		l = container_of(n, struct lease, node);
		add_lease(&i, l->id, l->ttl);
	}
	send_leases(&i);
	copy_stored_keys(&i, s);
	import_end(&i);
	store_close(s);
}

void admin_import_file(const char *path, const struct endpoint *to)
{
	keep_server_off(path);
	if (!admin_restore(path, to))
		import_store(path, to);
}
