// SPDX-License-Identifier: GPL-2.0
/* The entries of an import. Between its first and its last, the store refuses all requests. */
#include "store.h"

/* Far above any real revision, and far enough below the end of the numbers. */
#define REVISION_MAX	(INT64_MAX / 2)

static void erase(struct store *s)
{
	history_erase(s);
	accounts_drop_imported(s);
	while (s->leases.first)
		lease_remove(s, container_of(s->leases.first, struct lease, node));
	s->state.compacted = s->state.revision;
	s->state.imported = s->state.revision;
	s->state.importing = 0;
}

/* A new import replaces an unfinished one. The revision never falls. */
static enum error import_begin(struct store *s, const Kv__Import *request)
{
	if (!request->id || request->revision > REVISION_MAX)
		return ERR_BAD_IMPORT;
	if (request->revision < s->state.revision ||
	    (!s->state.importing && (s->live_keys || s->leases.count)))
		return ERR_NOT_EMPTY;
	erase(s);
	s->state.importing = request->id;
	s->state.imported = request->revision;
	if (s->hooks)
		s->hooks->jumped();
	return ERR_NONE;
}

static enum error import_lease(struct store *s, int64_t id, int64_t ttl)
{
	if (!id || ttl > TTL_MAX)
		return ERR_BAD_IMPORT;
	if (lease_find(s, id))
		return ERR_NONE;
	if (!store_has_room(s, RECORD_COST))
		return ERR_NO_SPACE;
	lease_add(s, id, ttl);
	return ERR_NONE;
}

bool import_key_is_valid(const Kv__KeyValue *kv, int64_t revision)
{
	return kv->key.len && kv->create_revision >= 1 && kv->create_revision <= kv->mod_revision &&
	       kv->mod_revision <= revision && kv->version >= 1 && kv->version <= REVISION_MAX;
}

/* A lease that the import lacks has ended in etcd since the revision, so it ends soon here. */
static enum error import_key(struct store *s, const Kv__KeyValue *kv)
{
	const struct record r = {
		.key = bytes_of(kv->key), .value = bytes_of(kv->value),
		.created = kv->create_revision, .modified = kv->mod_revision,
		.version = kv->version, .lease = kv->lease,
	};
	enum error error;

	if (!import_key_is_valid(kv, s->state.imported) || key_find(s, r.key))
		return ERR_BAD_IMPORT;
	error = r.lease ? import_lease(s, r.lease, TTL_MIN) : ERR_NONE;
	if (!error && !store_has_room(s, RECORD_COST + kv__key_value__get_packed_size(kv)))
		error = ERR_NO_SPACE;
	if (!error)
		history_import(s, &r);
	return error;
}

static enum error import_add(struct store *s, const Kv__Import *request)
{
	enum error error = accounts_import(s, request);
	size_t i;

	for (i = 0; !error && i < request->n_leases; i++)
		error = import_lease(s, request->leases[i]->id, request->leases[i]->ttl);
	for (i = 0; !error && i < request->n_kvs; i++)
		error = import_key(s, request->kvs[i]);
	return error;
}

static enum error import_end(struct store *s, const Kv__Import *request)
{
	enum error error = ERR_NONE;
	const struct node *n;

	if (request->count != (int64_t)s->live_keys)
		return ERR_BAD_IMPORT;
	if (request->logins)
		error = logins_enable(s, bytes_of(request->secret));
	if (error)
		return error;
	/* No client could renew a lease during the import. */
	for (n = s->leases.first; n; n = n->next)
		lease_renew(s, container_of(n, struct lease, node)->id, NULL);
	s->state.revision = s->state.imported;
	s->state.compacted = s->state.imported;
	s->state.importing = 0;
	return ERR_NONE;
}

enum error import_apply(struct store *s, const Kv__Import *request)
{
	if (request->step == KV__IMPORT__STEP__BEGIN)
		return import_begin(s, request);
	if (!s->state.importing || (request->id && request->id != s->state.importing))
		return ERR_OTHER_IMPORT;
	switch (request->step) {
	case KV__IMPORT__STEP__ADD:
		return import_add(s, request);
	case KV__IMPORT__STEP__END:
		return import_end(s, request);
	case KV__IMPORT__STEP__DROP:
		erase(s);
		return ERR_NONE;
	default:
		return ERR_BAD_IMPORT;
	}
}
