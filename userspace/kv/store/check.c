// SPDX-License-Identifier: GPL-2.0
/* The checks that need no state. Their order is etcd's, since it decides among several faults. */
#include "store.h"

/* The keys that the operations seen so far put and delete, each as a struct span. */
struct writes {
	struct buffer puts, deletes;
};

/* A number of bytes in each buffer of a struct writes. */
struct mark {
	size_t puts, deletes;
};

enum error check_range(const Kv__Range *r)
{
	if (!r->key.len)
		return ERR_NO_KEY;
	if ((unsigned int)r->sort_target > KV__RANGE__TARGET__VALUE &&
	    (unsigned int)r->sort_order <= KV__ORDER__DESCEND)
		return ERR_SORT;
	return ERR_NONE;
}

static enum error check_put(const Kv__Put *p)
{
	if (!p->key.len)
		return ERR_NO_KEY;
	if (p->ignore_value && p->value.len)
		return ERR_VALUE_GIVEN;
	return p->ignore_lease && p->lease ? ERR_LEASE_GIVEN : ERR_NONE;
}

static enum error check_delete(const Kv__Delete *d)
{
	return d->key.len ? ERR_NONE : ERR_NO_KEY;
}

static enum error check_level(const Kv__Txn *t, size_t allowed);

static enum error check_op(const Kv__Op *op, size_t allowed)
{
	switch (op->is_case) {
	case KV__OP__IS_REQUEST_RANGE:
		return check_range(op->request_range);
	case KV__OP__IS_REQUEST_PUT:
		return check_put(op->request_put);
	case KV__OP__IS_REQUEST_DELETE_RANGE:
		return check_delete(op->request_delete_range);
	case KV__OP__IS_REQUEST_TXN:
		return check_level(op->request_txn, allowed);
	default:
		return ERR_KEY_NOT_FOUND;
	}
}

/* The longest list of a Txn counts against the limit of each Txn inside it. */
static enum error check_level(const Kv__Txn *t, size_t allowed)
{
	const size_t longest = MAX(t->n_compare, MAX(t->n_success, t->n_failure));
	enum error error = ERR_NONE;
	size_t i;

	if (longest > allowed)
		return ERR_TOO_MANY_OPS;
	for (i = 0; i < t->n_compare; i++)
		if (!t->compare[i]->key.len)
			return ERR_NO_KEY;
	for (i = 0; !error && i < t->n_success; i++)
		error = check_op(t->success[i], allowed - longest);
	for (i = 0; !error && i < t->n_failure; i++)
		error = check_op(t->failure[i], allowed - longest);
	return error;
}

static struct mark mark_of(const struct writes *w)
{
	return (struct mark){ w->puts.length, w->deletes.length };
}

/* As in etcd, an end of a single zero is an ordinary key here, so that such a span is empty. */
static bool covers(const struct buffer *spans, size_t from, size_t to, struct bytes key)
{
	for (; from < to; from += sizeof(struct span)) {
		const struct span *span = (void *)(spans->data + from);
		const int order = bytes_compare(key, span->key);

		if (span->end.length ? order >= 0 && bytes_compare(key, span->end) < 0 : !order)
			return true;
	}
	return false;
}

/* Does a put since @to meet a write between @from and @to? */
static bool puts_collide(const struct writes *w, struct mark from, struct mark to)
{
	size_t at;

	for (at = to.puts; at < w->puts.length; at += sizeof(struct span)) {
		const struct span *put = (void *)(w->puts.data + at);

		if (covers(&w->puts, from.puts, to.puts, put->key) ||
		    covers(&w->deletes, from.deletes, to.deletes, put->key))
			return true;
	}
	return false;
}

static void note_write(struct buffer *spans, ProtobufCBinaryData key, struct bytes end)
{
	const struct span span = { bytes_of(key), end };

	buffer_add(spans, &span, sizeof(span));
}

/* Deletions are noted first, then each inner Txn, then the puts. Two branches never collide. */
static bool branch_collides(struct writes *w, Kv__Op *const *ops, size_t count)
{
	const struct mark start = mark_of(w);
	struct mark before;
	size_t i;

	for (i = 0; i < count; i++)
		if (ops[i]->is_case == KV__OP__IS_REQUEST_DELETE_RANGE)
			note_write(&w->deletes, ops[i]->request_delete_range->key,
				   bytes_of(ops[i]->request_delete_range->range_end));
	for (i = 0; i < count; i++) {
		const Kv__Txn *t = ops[i]->request_txn;

		before = mark_of(w);
		if (ops[i]->is_case == KV__OP__IS_REQUEST_TXN &&
		    (branch_collides(w, t->success, t->n_success) ||
		     branch_collides(w, t->failure, t->n_failure) ||
		     puts_collide(w, start, before)))
			return true;
	}
	for (i = 0; i < count; i++) {
		if (ops[i]->is_case != KV__OP__IS_REQUEST_PUT)
			continue;
		before = mark_of(w);
		note_write(&w->puts, ops[i]->request_put->key, (struct bytes){ NULL });
		if (puts_collide(w, start, before))
			return true;
	}
	return false;
}

enum error check_txn(const Kv__Txn *t)
{
	enum error error = check_level(t, TXN_OPS_MAX);
	struct writes w = { { NULL } };

	if (!error && (branch_collides(&w, t->success, t->n_success) ||
		       branch_collides(&w, t->failure, t->n_failure)))
		error = ERR_DUPLICATE_KEY;
	buffer_free(&w.puts);
	buffer_free(&w.deletes);
	return error;
}

static enum error check_alarm(const Kv__Alarm *a)
{
	if ((unsigned int)a->action > KV__ALARM__ACTION__DEACTIVATE ||
	    (a->action == KV__ALARM__ACTION__ACTIVATE &&
	     (unsigned int)a->alarm > KV__ALARM__TYPE__CORRUPT))
		return ERR_ALARM;
	return ERR_NONE;
}

static bool setting_is_valid(const Kv__Settings *s)
{
	switch (s->is_case) {
	case KV__SETTINGS__IS_QUOTA:
		return s->quota >= QUOTA_MIN && s->quota <= QUOTA_MAX;
	case KV__SETTINGS__IS_HISTORY:
		return s->history >= 0;
	case KV__SETTINGS__IS_SHORT_REVISIONS:
		return true;
	default:
		return s->is_case == KV__SETTINGS__IS_FORMAT;
	}
}

enum error check_entry(const Kv__Entry *e)
{
	switch (e->is_case) {
	case KV__ENTRY__IS_PUT:
		return check_put(e->put);
	case KV__ENTRY__IS_DELETE_RANGE:
		return check_delete(e->delete_range);
	case KV__ENTRY__IS_TXN:
		return check_txn(e->txn);
	case KV__ENTRY__IS_ALARM:
		return check_alarm(e->alarm);
	case KV__ENTRY__IS_SETTINGS:
		return setting_is_valid(e->settings) ? ERR_NONE : ERR_SETTING;
	case KV__ENTRY__IS_LOGINS:
		return check_login_change(e->logins);
	case KV__ENTRY__IS_SERVER:
		return MAX(strlen(e->server->name), strlen(e->server->url)) > SERVER_TEXT_MAX ?
		       ERR_TOO_LARGE : ERR_NONE;
	default:
		return ERR_NONE;
	}
}
