// SPDX-License-Identifier: GPL-2.0
/* A request needs a right on each key that it can show or change (U4). */
#include <stdlib.h>

#include "store.h"

#define FEW_KEYS	8	/* a lease with no more is checked key by key */
#define VERDICTS_MAX	16

/*
 * For the last users of a lease, the number of its keys that each may not write. It follows the
 * keys, so it only saves time, and changes no result (E3).
 */
struct verdicts {
	uint64_t edits;		/* they are void unless this is &logins.edits */
	size_t added;		/* a new one replaces the oldest */
	struct verdict {
		const Kv__Account *user;
		size_t denied;
	} list[VERDICTS_MAX];
};

static int span_compare(const void *a, const void *b)
{
	return bytes_compare(((const struct span *)a)->key, ((const struct span *)b)->key);
}

/* A single key becomes the range up to the next possible key. */
static struct span span_granted(struct arena *a, const Kv__Permission *p)
{
	struct span span = { bytes_of(p->key), bytes_of(p->range_end) };
	uint8_t *next;

	if (span_is_open(span)) {
		span.end.length = 0;
	} else if (!span.end.length) {
		next = memset(arena_allocate(a, span.key.length + 1), 0, span.key.length + 1);
		if (span.key.length)
			memcpy(next, span.key.data, span.key.length);
		span.end = (struct bytes){ next, span.key.length + 1 };
	}
	return span;
}

static size_t merge(struct span *spans, size_t count)
{
	struct span *last = spans;
	size_t i;

	qsort(spans, count, sizeof(*spans), span_compare);
	for (i = 1; i < count && last->end.length; i++) {
		if (bytes_compare(spans[i].key, last->end) > 0)
			*++last = spans[i];
		else if (!spans[i].end.length || bytes_compare(spans[i].end, last->end) > 0)
			last->end = spans[i].end;
	}
	return (size_t)(last - spans) + !!count;
}

void role_merge_rights(struct account *role)
{
	static const Kv__Permission__Type types[ACCESSES] = {
		KV__PERMISSION__TYPE__READ, KV__PERMISSION__TYPE__WRITE,
	};
	const Kv__Account *r = role->record;
	enum access access;
	size_t i, count;

	for (access = 0; access < ACCESSES; access++) {
		struct span *spans = arena_allocate(&role->arena, r->n_rights * sizeof(*spans));

		for (count = 0, i = 0; i < r->n_rights; i++)
			if (r->rights[i]->permtype == types[access] ||
			    r->rights[i]->permtype == KV__PERMISSION__TYPE__READWRITE)
				spans[count++] = span_granted(&role->arena, r->rights[i]);
		role->spans[access] = spans;
		role->n_spans[access] = merge(spans, count);
	}
}

static const struct span *role_span(const struct account *role, enum access access,
				    struct bytes key)
{
	const struct span *spans = role->spans[access], *last;
	size_t low = 0, high = role->n_spans[access], middle;

	while (low < high) {
		middle = (low + high) / 2;
		if (bytes_compare(spans[middle].key, key) <= 0)
			low = middle + 1;
		else
			high = middle;
	}
	last = low ? &spans[low - 1] : NULL;
	return last && (!last->end.length || bytes_compare(key, last->end) < 0) ? last : NULL;
}

/* Returns a span of one of the user's roles that has @key, or NULL. */
static const struct span *user_span(const struct actor *who, enum access access, struct bytes key)
{
	const struct span *span = NULL;
	const struct account *role;
	size_t i;

	for (i = 0; !span && i < who->user->n_roles; i++) {
		role = account_find(&who->store->logins.roles, who->user->roles[i]);
		span = role ? role_span(role, access, key) : NULL;
	}
	return span;
}

/* Several roles may cover a span together. */
static enum error need(const struct actor *who, enum access access, struct span wanted)
{
	const struct span *granted;

	if (who->fault)
		return who->fault;
	for (; (granted = user_span(who, access, wanted.key)); wanted.key = granted->end)
		if (!granted->end.length ||
		    (!span_is_open(wanted) && bytes_compare(granted->end, wanted.end) >= 0))
			return ERR_NONE;
	return ERR_DENIED;
}

static struct span span_of(ProtobufCBinaryData key, ProtobufCBinaryData end)
{
	return (struct span){ bytes_of(key), bytes_of(end) };
}

static bool is_denied(const struct actor *who, enum access access, const struct key *k)
{
	return need(who, access, (struct span){ key_name(k) });
}

static size_t count_verdicts(const struct store *s, const struct lease *l)
{
	const struct verdicts *v = l->verdicts;

	return v && v->edits == s->logins.edits ? MIN(v->added, VERDICTS_MAX) : 0;
}

void rights_note_key(const struct store *s, struct lease *l, const struct key *k, int change)
{
	size_t i;

	for (i = 0; i < count_verdicts(s, l); i++) {
		struct verdict *v = &l->verdicts->list[i];

		if (is_denied(&(struct actor){ s, v->user }, RIGHT_WRITE, k))
			v->denied += (size_t)change;
	}
}

static void add_verdict(const struct store *s, struct lease *l, struct verdict verdict)
{
	if (!l->verdicts)
		l->verdicts = allocate(sizeof(*l->verdicts));
	if (!count_verdicts(s, l))
		*l->verdicts = (struct verdicts){ s->logins.edits };
	l->verdicts->list[l->verdicts->added++ % VERDICTS_MAX] = verdict;
}

static size_t count_denied(const struct actor *who, enum access access, struct lease *l)
{
	size_t i, keys = 0, denied = 0;
	const struct key *k;

	for (i = 0; access == RIGHT_WRITE && i < count_verdicts(who->store, l); i++)
		if (l->verdicts->list[i].user == who->user)
			return l->verdicts->list[i].denied;
	for (k = LIST_FIRST(&l->keys); k; k = LIST_NEXT(k, link), keys++)
		denied += is_denied(who, access, k);
	if (access == RIGHT_WRITE && keys > FEW_KEYS)
		add_verdict(who->store, l, (struct verdict){ who->user, denied });
	return denied;
}

static enum error need_lease(const struct actor *who, enum access access, int64_t id)
{
	struct lease *l = id ? lease_find(who->store, id) : NULL;

	if (!l || LIST_EMPTY(&l->keys))
		return ERR_NONE;
	return who->fault ? : count_denied(who, access, l) ? ERR_DENIED : ERR_NONE;
}

/* A request that needs no login still fails with a token that is not valid. */
static enum error need_no_bad_token(const struct actor *who)
{
	return who->fault == ERR_TOKEN ? ERR_TOKEN : ERR_NONE;
}

/* Root does not come here. */
static enum error right_root(const struct actor *who, const void *request)
{
	(void)request;
	return who->fault == ERR_DENIED ? ERR_NO_USER : who->fault ? : ERR_DENIED;
}

enum error right_none(const struct actor *who, const void *request)
{
	(void)who;
	(void)request;
	return ERR_NONE;
}

enum error right_login(const struct actor *who, const void *request)
{
	(void)request;
	return who->fault;
}

/* As in etcd, the name in a certificate suffices, even if no user has it. */
enum error right_identity(const struct actor *who, const void *request)
{
	(void)request;
	return who->fault == ERR_DENIED ? ERR_NONE : who->fault;
}

enum error right_read_span(const struct actor *who, const void *span)
{
	return need(who, RIGHT_READ, *(const struct span *)span);
}

enum error right_write_span(const struct actor *who, const void *span)
{
	return need(who, RIGHT_WRITE, *(const struct span *)span);
}

enum error right_range(const struct actor *who, const void *request)
{
	const Kv__Range *r = request;

	return need(who, RIGHT_READ, span_of(r->key, r->range_end));
}

/* With a foreign key in it, the owner of a lease could neither renew nor revoke it. */
enum error right_put(const struct actor *who, const void *request)
{
	const Kv__Put *p = request;
	const struct span key = { bytes_of(p->key) };

	return need(who, RIGHT_WRITE, key) ? :
	       (p->prev_kv ? need(who, RIGHT_READ, key) : ERR_NONE) ? :
	       need_lease(who, RIGHT_WRITE, p->lease);
}

enum error right_delete(const struct actor *who, const void *request)
{
	const Kv__Delete *d = request;
	const struct span span = span_of(d->key, d->range_end);

	return need(who, RIGHT_WRITE, span) ? :
	       d->prev_kv ? need(who, RIGHT_READ, span) : ERR_NONE;
}

static enum error need_txn(const struct actor *who, const Kv__Txn *t)
{
	enum error error = ERR_NONE;
	size_t i;

	for (i = 0; !error && i < t->n_compare; i++)
		error = need(who, RIGHT_READ,
			     span_of(t->compare[i]->key, t->compare[i]->range_end));
	for (i = 0; !error && i < t->n_success + t->n_failure; i++) {
		const Kv__Op *op = i < t->n_success ? t->success[i] : t->failure[i - t->n_success];

		if (op->is_case == KV__OP__IS_REQUEST_RANGE)
			error = right_range(who, op->request_range);
		else if (op->is_case == KV__OP__IS_REQUEST_PUT)
			error = right_put(who, op->request_put);
		else if (op->is_case == KV__OP__IS_REQUEST_DELETE_RANGE)
			error = right_delete(who, op->request_delete_range);
		else if (op->is_case == KV__OP__IS_REQUEST_TXN)
			error = need_txn(who, op->request_txn);
	}
	return error;
}

enum error right_txn(const struct actor *who, const void *request)
{
	return need_no_bad_token(who) ? : need_txn(who, request);
}

/* An empty key is the lowest one. */
enum error right_watch(const struct actor *who, const void *request)
{
	const Kv__Watch *w = request;
	struct span span;

	if (w->is_case != KV__WATCH__IS_CREATE_REQUEST)
		return ERR_NONE;
	span = span_of(w->create_request->key, w->create_request->range_end);
	if (!span.key.length)
		span.key = (struct bytes){ (const uint8_t *)"", 1 };
	return need(who, RIGHT_READ, span);
}

/* The candidates of a lock or an election have the keys below "NAME/". */
static enum error need_candidates(const struct actor *who, ProtobufCBinaryData name)
{
	struct buffer b = { NULL };
	enum error error;

	buffer_add(&b, name.data, name.len);
	buffer_add_text(&b, "/");
	buffer_add(&b, name.data, name.len);
	buffer_add_text(&b, "0");
	error = need(who, RIGHT_READ, (struct span){
		{ b.data, name.len + 1 }, { b.data + name.len + 1, name.len + 1 },
	});
	buffer_free(&b);
	return error;
}

/* The entries of these two methods need the rest. */
enum error right_lock(const struct actor *who, const void *request)
{
	return need_candidates(who, ((const Kv__Lock *)request)->name);
}

enum error right_campaign(const struct actor *who, const void *request)
{
	return need_candidates(who, ((const Kv__Campaign *)request)->name);
}

enum error right_leader(const struct actor *who, const void *request)
{
	return need_candidates(who, ((const Kv__Leader *)request)->name);
}

static enum error right_lease_keys(const struct actor *who, const void *request)
{
	return need_lease(who, RIGHT_WRITE, ((const Kv__LeaseId *)request)->id);
}

enum error right_change_lease(const struct actor *who, const void *request)
{
	return right_identity(who, request) ? : right_lease_keys(who, request);
}

enum error right_time_to_live(const struct actor *who, const void *request)
{
	const Kv__TimeToLive *r = request;

	if (!r->keys)
		return right_identity(who, request);
	return who->fault ? : need_lease(who, RIGHT_READ, r->id);
}

/* As in etcd, the list is only for a user who may read the keys of all leases. */
enum error right_leases(const struct actor *who, const void *request)
{
	enum error error = right_identity(who, request);
	const struct node *n;

	for (n = who->store->leases.first; n && !error; n = n->next)
		error = need_lease(who, RIGHT_READ, container_of(n, struct lease, node)->id);
	return error;
}

enum error right_alarm(const struct actor *who, const void *request)
{
	if (((const Kv__Alarm *)request)->action == KV__ALARM__ACTION__GET)
		return right_identity(who, request);
	return right_root(who, request);
}

enum error right_user_get(const struct actor *who, const void *request)
{
	if (who->user && !strcmp(who->user->name, ((const Kv__Named *)request)->name))
		return ERR_NONE;
	return right_root(who, request);
}

enum error right_role_get(const struct actor *who, const void *request)
{
	if (who->user && account_has_role(who->user, ((const Kv__RoleName *)request)->role))
		return ERR_NONE;
	return right_root(who, request);
}

uint64_t user_stamp(const struct store *s, const Kv__Account *user)
{
	return MAX(user->stamp, s->logins.since);
}

static struct actor actor_of(const struct store *s, const Kv__Caller *caller)
{
	const struct account *user = caller ? account_find(&s->logins.users, caller->name) : NULL;

	if (!caller)
		return (struct actor){ s, NULL, ERR_USER_EMPTY };
	/* U6: a restored store uses stamps again, but it has another cluster. */
	if (caller->stamp && (!user || caller->stamp != user_stamp(s, user->record) ||
			      caller->cluster != s->state.cluster))
		return (struct actor){ s, NULL, ERR_TOKEN };
	return (struct actor){ s, user ? user->record : NULL, user ? ERR_NONE : ERR_DENIED };
}

enum error rights_check(const struct store *s, const Kv__Caller *caller, right_cb right,
			const void *request)
{
	struct actor who;

	if (!s->logins.enabled || (caller && caller->is_server))
		return ERR_NONE;
	who = actor_of(s, caller);
	if (who.user && account_has_role(who.user, ROOT))
		return ERR_NONE;
	return (right ? : right_root)(&who, request);
}

static enum error right_grant_entry(const struct actor *who, const void *request)
{
	(void)request;
	return need_no_bad_token(who);
}

static enum error right_revoke_entry(const struct actor *who, const void *request)
{
	return need_no_bad_token(who) ? : right_lease_keys(who, request);
}

/*
 * E3: these rights are part of the format, because each release must apply an entry alike. For
 * Compact and for leases, a server requires more before it submits the entry (U3). No client can
 * send the last three kinds.
 */
static right_cb entry_right(const Kv__Entry *e)
{
	switch (e->is_case) {
	case KV__ENTRY__IS_PUT:
		return right_put;
	case KV__ENTRY__IS_DELETE_RANGE:
		return right_delete;
	case KV__ENTRY__IS_TXN:
		return right_txn;
	case KV__ENTRY__IS_COMPACT:
		return right_login;
	case KV__ENTRY__IS_GRANT:
		return right_grant_entry;
	case KV__ENTRY__IS_REVOKE:
		return right_revoke_entry;
	case KV__ENTRY__IS_RENEW:
		return right_lease_keys;
	case KV__ENTRY__IS_EXPIRY:
	case KV__ENTRY__IS_SERVER:
		return right_none;
	case KV__ENTRY__IS_SETTINGS:
		return e->settings->is_case == KV__SETTINGS__IS_FORMAT ? right_none : NULL;
	default:
		return NULL;
	}
}

/* U1. All members of the entry's union are pointers to messages. */
enum error entry_check_rights(const struct store *s, const Kv__Entry *e)
{
	return rights_check(s, e->caller, entry_right(e), e->put);
}
