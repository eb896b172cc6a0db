// SPDX-License-Identifier: GPL-2.0
/* The commands that talk to a running server: settings, and the import of an etcd or a file. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>

#include "client.h"
#include "store/jump.h"
#include "store/scan.h"

#define SET_PATH	"/paxoskv.Admin/Set"
#define STEP_BYTES	(256 * KIB)	/* of keys in one entry, unless one key has more */
#define LONG_REVISION	100000000000000LL	/* the first that has 15 digits */
#define LONG_NAMED	10		/* keys that get a warning of their own */

static const Kv__ShowResponse *show(struct client *c)
{
	const Kv__Empty nothing = KV__EMPTY__INIT;

	return client_call(c, "/paxoskv.Admin/Show", &nothing, &kv__show_response__descriptor);
}

/* Returns NULL, or which server is too old. A store that has the setting keeps its format. */
static const char *set_revisions(struct client *c, bool are_short)
{
	Kv__Settings setting = KV__SETTINGS__INIT;

	setting.is_case = KV__SETTINGS__IS_SHORT_REVISIONS;
	setting.short_revisions = are_short;
	if (show(c)->short_revisions == are_short ||
	    client_try(c, SET_PATH, &setting, &kv__header_response__descriptor))
		return NULL;
	if (client_code(c) == CODE_INVALID)
		return "the server knows no short revisions: upgrade it";
	if (client_code(c) != CODE_PRECONDITION)
		client_fail(c, NULL);
	return client_message(c);
}

void admin_set(const struct endpoint *to, const Kv__Settings *settings)
{
	struct client *c = client_open(to);
	const char *why;

	if (settings->is_case == KV__SETTINGS__IS_SHORT_REVISIONS) {
		why = set_revisions(c, settings->short_revisions);
		if (why)
			client_fail(c, why);
		if (settings->short_revisions && show(c)->header->revision >= LONG_REVISION)
			say("warning: the revision is long already, and it never falls");
	} else {
		client_call(c, SET_PATH, settings, &kv__header_response__descriptor);
	}
	client_close(c);
}

void admin_drop_import(const struct endpoint *to)
{
	struct client *c = client_open(to);
	Kv__Import drop = KV__IMPORT__INIT;

	drop.step = KV__IMPORT__STEP__DROP;
	client_call(c, IMPORT_PATH, &drop, &kv__header_response__descriptor);
	client_close(c);
}

void admin_show(const struct endpoint *to)
{
	struct client *c = client_open(to);
	const Kv__ShowResponse *r = show(c);

	printf("quota %" PRId64 "\nhistory %" PRId64 "\nused %" PRId64 "\n", r->quota, r->history,
	       r->used);
	printf("revision %" PRId64 "\ncompacted %" PRId64 "\n", r->header->revision, r->compacted);
	/* Scripts may expect a number in each line. */
	if (r->short_revisions)
		printf("revisions short\n");
	client_close(c);
}

void send_step(const struct import *i, Kv__Import *step)
{
	step->id = i->id;
	client_call(i->to, IMPORT_PATH, step, &kv__header_response__descriptor);
}

static void import_begin(const struct import *i)
{
	Kv__Import step = KV__IMPORT__INIT;

	step.revision = i->revision;
	send_step(i, &step);
	client_advise("the import is not complete: repeat it, or run \"paxos-kv --drop-import\"");
}

static void copy_settings(struct client *to, const struct settings *s)
{
	Kv__Settings setting = KV__SETTINGS__INIT;
	const int64_t quota = show(to)->quota;
	const char *why;

	setting.is_case = KV__SETTINGS__IS_QUOTA;
	setting.quota = MAX(quota, s->quota);
	client_call(to, SET_PATH, &setting, &kv__header_response__descriptor);
	setting.is_case = KV__SETTINGS__IS_HISTORY;
	setting.history = s->history;
	client_call(to, SET_PATH, &setting, &kv__header_response__descriptor);
	why = s->short_revisions ? set_revisions(to, true) : NULL;
	if (why)
		say("warning: run \"paxos-kv --set revisions=short\" later: %s", why);
}

static void check_quota(int64_t needed, int64_t quota)
{
	const int64_t with_room = MIN(needed + needed / 4, QUOTA_MAX);

	if (needed > QUOTA_MAX)
		die(EXIT_REFUSED,
		    "the file needs %" PRId64 " bytes, and the highest quota is %" PRId64
		    ": delete keys in the source", needed, QUOTA_MAX);
	if (needed > quota)
		die(EXIT_REFUSED,
		    "the quota is too low: it is %" PRId64 ", and the file needs %" PRId64
		    " bytes; raise it with \"paxos-kv --set quota=%" PRId64 "M\"",
		    quota, needed, howmany(with_room, (int64_t)MIB));
}

void import_begin_file(struct import *i, const struct endpoint *to, int64_t last,
		       const struct settings *settings)
{
	const Kv__ShowResponse *store;
	bool wants_short;
	int64_t clock;

	i->to = client_open(to);
	store = show(i->to);
	check_quota(i->quota_needed, store->quota);
	clock = clock_real();
	last = MAX(last, store->header->revision);
	wants_short = store->short_revisions || (settings && settings->short_revisions);
	i->revision = jump_at_import(last, clock, wants_short);
	import_begin(i);
	if (clock <= MAX(last, CLOCK_START))
		say("warning: the clock is behind the file, so later revisions may repeat");
	if (wants_short && i->revision >= LONG_REVISION)
		say("warning: the revision is long, since clients may have seen any short one");
	else if (wants_short && settings && !settings->short_revisions)
		say("the file lacks revisions=short: if its store has had 16 digits since, restart all clients");
	if (settings)
		copy_settings(i->to, settings);
}

static void send_leases(struct import *i)
{
	Kv__Import step = KV__IMPORT__INIT;
	Kv__Grant *list[STEP_LEASES];

	step.step = KV__IMPORT__STEP__ADD;
	for (step.leases = list; step.n_leases < i->n_grants; step.n_leases++)
		list[step.n_leases] = &i->grants[step.n_leases];
	if (step.n_leases)
		send_step(i, &step);
	i->leases += i->n_grants;
	i->n_grants = 0;
}

void import_add_lease(struct import *i, int64_t id, int64_t ttl)
{
	Kv__Grant *g = &i->grants[i->n_grants++];

	kv__grant__init(g);
	g->id = id;
	g->ttl = ttl;
	if (i->n_grants == STEP_LEASES)
		send_leases(i);
}

static void send_keys(struct import *i)
{
	Kv__Import step = KV__IMPORT__INIT;

	send_leases(i);
	step.step = KV__IMPORT__STEP__ADD;
	step.kvs = i->kvs;
	step.n_kvs = i->n_kvs;
	if (step.n_kvs)
		send_step(i, &step);
	arena_free(&i->arena);
	i->n_kvs = 0;
	i->bytes = 0;
}

void import_warn_if_long(struct import *i, const Kv__KeyValue *kv)
{
	Kv__Put put = KV__PUT__INIT;
	char *name;

	put.key = kv->key;
	put.value = kv->value;
	put.lease = kv->lease;
	if (wire_size(kv__put__get_packed_size(&put)) + ETCD_OVERHEAD <= REQUEST_MAX)
		return;
	if (++i->long_values > LONG_NAMED)
		return;
	name = quoted(bytes_of(kv->key));
	say("warning: the value of the key %s is too long to be written again: it has %zu bytes, and a whole request may have 1.5 MiB",
	    name, kv->value.len);
	free(name);
}

void import_add_key(struct import *i, struct bytes encoded)
{
	const char *why = NULL;
	Kv__KeyValue *kv;
	enum error error;

	if (i->n_kvs == STEP_KEYS || i->bytes + encoded.length > STEP_BYTES)
		send_keys(i);
	kv = wire_unpack(&i->arena, &kv__key_value__descriptor, encoded, &error);
	if (!kv)
		die(EXIT_FAILED, "cannot import a key: %s", error_text(error));
	if (encoded.length > IMPORT_KEY_MAX)
		why = "it has more than 2 MiB with its value";
	else if (!import_key_is_valid(kv, i->revision))
		why = "its revisions or its version are not valid";
	if (why)
		client_fail(i->to, text_of("cannot import the key %s: %s; delete it in the source",
					   quoted(bytes_of(kv->key)), why));
	import_warn_if_long(i, kv);
	i->kvs[i->n_kvs++] = kv;
	i->bytes += encoded.length;
}

void import_end(struct import *i)
{
	Kv__Import step = KV__IMPORT__INIT;

	send_keys(i);
	step.step = KV__IMPORT__STEP__END;
	step.count = i->keys;
	step.logins = i->logins;
	send_step(i, &step);
	printf("imported %" PRId64 " keys and %zu leases at revision %" PRId64 "\n", i->keys,
	       i->leases, i->revision);
	if (i->long_values > LONG_NAMED)
		say("warning: %zu values in all are too long to be written again", i->long_values);
	if (i->leases)
		say("the leases begin anew: each has its whole TTL from now");
	if (i->logins)
		say("logins are on, as in the source");
	client_close(i->to);
}

/* Leases have no revision. One that a key of the revision names is listed, or has ended. */
static void copy_leases(struct import *i)
{
	Kv__LeasesResponse *all = list_leases(i->from);
	int64_t ttl;
	size_t n;

	for (n = 0; n < all->n_leases; n++) {
		ttl = ask_lease(i->from, all->leases[n]->id)->grantedttl;
		if (ttl)
			import_add_lease(i, all->leases[n]->id, ttl);
	}
	response_free(all);
}

static void check_keys_unchanged(const struct import *i)
{
	struct listing copied = listing_begin(i->from), present = copied;
	const char *different;
	int64_t equal;

	if (present.revision == i->revision)
		return;
	copied.revision = i->revision;
	copied.keeps_revision = true;
	different = listings_compare(&copied, &present, &equal);
	if (different)
		client_fail(i->from, text_of("the key %s has changed during the import: stop the clients",
					     different));
}

/* The source is checked before the last step, so the store serves no copy that lacks a write. */
void admin_import(const struct endpoint *from, const struct endpoint *to)
{
	struct import i = { .from = client_open(from), .id = random_id() };
	struct buffer encoded = { NULL };
	const Kv__KeyValue *kv;
	struct buffer accounts;
	struct listing keys;
	struct mark mark;

	require_accounts(i.from);
	accounts = accounts_mark(i.from);
	mark = mark_take(i.from);
	keys = listing_begin(i.from);
	keys.keeps_revision = true;
	i.revision = keys.revision;
	i.keys = keys.count;
	i.to = client_open(to);
	import_begin(&i);
	copy_accounts(&i);
	copy_leases(&i);
	while ((kv = listing_next(&keys))) {
		buffer_clear(&encoded);
		wire_pack(&encoded, kv);
		import_add_key(&i, buffer_bytes(&encoded));
	}
	send_keys(&i);
	check_keys_unchanged(&i);
	if (has_changed_since(i.from, mark) || accounts_have_changed(i.from, &accounts))
		client_fail(i.from, "a client has written during the import: stop the clients");
	import_end(&i);
	buffer_free(&accounts);
	buffer_free(&encoded);
	client_close(i.from);
}

/* A server locks its directory. The lock lasts until this process ends. */
static void keep_server_off(const char *path)
{
	char *real = realpath(path, NULL);

	if (!real)
		die(EXIT_FAILED, "cannot read %s: %m", path);
	if (!strcmp(strrchr(real, '/'), "/store.mdb") &&
	    flock(open(dirname(real), O_RDONLY | O_CLOEXEC), LOCK_SH | LOCK_NB) &&
	    errno == EWOULDBLOCK)
		die(EXIT_REFUSED, "a server uses %s: stop it, or import from its URL", path);
	free(real);
}

static struct store *open_file(const char *path)
{
	const bool opens = disk_check(path) == FILE_OPENS;
	struct store *s = opens ? store_open(disk_open_to_read(path)) : NULL;

	if (!s || !s->state.cluster)
		die(EXIT_FAILED, "%s is no intact store of paxos-kv", path);
	if (s->state.importing)
		die(EXIT_REFUSED, "%s has only a part of an import: repeat that one", path);
	return s;
}

static void copy_stored_keys(struct import *i, struct store *s)
{
	const struct span all = span_of_all();
	const struct version *v;
	const struct key *k;
	struct bytes record;

	for (k = key_first(s, all); k; k = key_next(k, all)) {
		v = key_at(k, s->state.revision);
		if (!v)
			continue;
		record = version_read(s, v);
		if (disk_is_damaged(s->disk))
			die(EXIT_FAILED, "the import is not complete: run \"paxos-kv --drop-import\"");
		import_add_key(i, record);
	}
}

static void import_store(const char *path, const struct endpoint *to)
{
	struct store *s = open_file(path);
	struct import i = {
		.id = random_id(), .keys = (int64_t)s->live_keys, .logins = s->logins.enabled,
	};
	const struct settings set = { s->state.quota, s->state.history, s->state.short_revisions };
	const struct lease *l;
	const struct node *n;

	import_begin_file(&i, to, s->state.revision, &set);
	accounts_export(s, import_account, &i);
	for (n = s->leases.first; n; n = n->next) {
		l = container_of(n, struct lease, node);
		import_add_lease(&i, l->id, l->ttl);
	}
	copy_stored_keys(&i, s);
	import_end(&i);
	store_close(s);
}

void admin_import_file(const struct source_file *file, const struct endpoint *to)
{
	switch (file_identify("--import", file)) {
	case FILE_OF_ETCD:
		admin_restore_etcd(file, to);
		break;
	case FILE_SAVED:
		admin_restore(file->path, to);
		break;
	case FILE_STORE:
		keep_server_off(file->path);
		import_store(file->path, to);
		break;
	}
}
