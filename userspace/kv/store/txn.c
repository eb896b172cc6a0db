// SPDX-License-Identifier: GPL-2.0
/*
 * Put, DeleteRange and Txn. A Txn first finds its operations, by all compares in the old state.
 * Then it checks them all, and only then carries them out (E2).
 */
#include "outline.h"

#define PUT_FIELDS	48	/* most bytes of a record beside its key and its value */

/* The branches that a Txn takes. */
struct plan {
	struct buffer taken;	/* a bool for each Txn, outer ones first: its compares hold */
	size_t next;		/* in @taken */
	struct buffer ops;	/* a Kv__Op * for each operation in them that is no Txn */
	size_t visits;
};

static bool wants(const struct answer *a)
{
	return a && !answer_is_full(a);
}

static bool lacks_key(const struct key *k, const Kv__Put *p)
{
	return (p->ignore_value || p->ignore_lease) && !(k && k->version);
}

static bool lacks_lease(const struct store *s, const Kv__Put *p)
{
	return p->lease && !lease_find(s, p->lease);
}

static size_t put_cost(const struct key *k, const Kv__Put *p)
{
	return RECORD_COST + PUT_FIELDS + p->key.len +
	       (p->ignore_value ? (size_t)k->versions[k->count - 1].size : p->value.len);
}

/* Unlike an answer, the effect of an entry cannot do without its record. */
static void read_needed(struct store *s, const struct version *v, struct record *r)
{
	if (!record_decode(version_read(s, v), r))
		s->needs_damaged = true;
}

static void put_key(struct store *s, struct key *k, const Kv__Put *p, struct answer *a)
{
	const struct version *v = key_at(k, INT64_MAX);
	struct record old = { .value = bytes_of(p->value), .lease = p->lease };

	if (v && p->prev_kv && wants(a)) {
		if (a->bytes.length + v->size < TRIAL_BYTES)
			wire_bytes(&a->bytes, F_PUT_PREVIOUS, version_read(s, v));
		else
			answer_previous(s, (struct span){ key_name(k) }, F_PUT_PREVIOUS, a);
	}
	/* The same Txn may have deleted the key after the check. The old value counts then. */
	if (p->ignore_value || p->ignore_lease)
		read_needed(s, v ? : key_at(k, s->state.revision), &old);
	history_put(s, k, bytes_of(p->key), p->ignore_value ? old.value : bytes_of(p->value),
		    p->ignore_lease ? old.lease : p->lease);
}

enum error put_apply(struct store *s, const Kv__Put *p, struct answer *a)
{
	struct key *k = key_find(s, bytes_of(p->key));

	if (lacks_lease(s, p))
		return ERR_NO_LEASE;
	if (lacks_key(k, p))
		return ERR_KEY_NOT_FOUND;
	if (!store_has_room(s, put_cost(k, p)))
		return ERR_NO_SPACE;
	put_key(s, k, p, a);
	return ERR_NONE;
}

void delete_apply(struct store *s, const Kv__Delete *d, struct answer *a)
{
	const struct span span = { bytes_of(d->key), bytes_of(d->range_end) };
	int64_t count = 0;
	struct key *k;

	if (d->prev_kv && wants(a))
		answer_previous(s, span, F_DELETE_PREVIOUS, a);
	for (k = key_first(s, span); k; k = key_next(k, span)) {
		if (!k->version)
			continue;
		history_delete(s, k);
		count++;
	}
	if (a)
		wire_int(&a->bytes, F_DELETE_COUNT, count);
}

/* @k is NULL for a missing key, whose numbers are 0. An operand for another target counts as 0. */
static int compare_order(struct store *s, const Kv__Compare *c, const struct key *k,
			 struct plan *plan)
{
	const struct version *v = key_at(k, INT64_MAX);
	struct bytes value = { NULL };
	struct record r;

	switch (c->target) {
	case KV__COMPARE__TARGET__VERSION:
		return number_compare(k ? k->version : 0,
				      c->with_case == KV__COMPARE__WITH_VERSION ? c->version : 0);
	case KV__COMPARE__TARGET__CREATE:
		return number_compare(k ? k->created : 0,
				      c->with_case == KV__COMPARE__WITH_CREATE_REVISION ?
				      c->create_revision : 0);
	case KV__COMPARE__TARGET__MOD:
		return number_compare(v ? v->revision : 0,
				      c->with_case == KV__COMPARE__WITH_MOD_REVISION ?
				      c->mod_revision : 0);
	case KV__COMPARE__TARGET__LEASE:
		return number_compare(k && k->lease ? k->lease->id : 0,
				      c->with_case == KV__COMPARE__WITH_LEASE ? c->lease : 0);
	case KV__COMPARE__TARGET__VALUE:
		if (c->with_case == KV__COMPARE__WITH_VALUE)
			value = bytes_of(c->value);
		plan->visits += version_visits(v);
		read_needed(s, v, &r);
		return bytes_compare(r.value, value);
	default:
		return 0;
	}
}

static bool order_fits(const Kv__Compare *c, int order)
{
	switch (c->result) {
	case KV__COMPARE__RESULT__EQUAL:
		return !order;
	case KV__COMPARE__RESULT__GREATER:
		return order > 0;
	case KV__COMPARE__RESULT__LESS:
		return order < 0;
	case KV__COMPARE__RESULT__NOT_EQUAL:
		return order;
	default:
		return true;
	}
}

static bool compare_holds(struct store *s, const Kv__Compare *c, struct plan *plan)
{
	const struct span span = { bytes_of(c->key), bytes_of(c->range_end) };
	const struct key *k;
	bool found = false;

	for (k = key_first(s, span); k; k = key_next(k, span)) {
		plan->visits += key_visits(s, k);
		if (plan->visits > VISITS_MAX)
			return false;
		if (!k->version)
			continue;
		if (!order_fits(c, compare_order(s, c, k, plan)))
			return false;
		found = true;
	}
	return found || (c->target != KV__COMPARE__TARGET__VALUE &&
			 order_fits(c, compare_order(s, c, NULL, plan)));
}

static Kv__Op **branch_of(const Kv__Txn *t, bool holds, size_t *count)
{
	*count = holds ? t->n_success : t->n_failure;
	return holds ? t->success : t->failure;
}

static void make_plan(struct store *s, const Kv__Txn *t, struct plan *plan)
{
	bool holds = true;
	size_t i, count;
	Kv__Op **ops;

	for (i = 0; holds && i < t->n_compare; i++)
		holds = compare_holds(s, t->compare[i], plan);
	buffer_add(&plan->taken, &holds, sizeof(holds));
	ops = branch_of(t, holds, &count);
	for (i = 0; i < count; i++) {
		if (ops[i]->is_case == KV__OP__IS_REQUEST_TXN)
			make_plan(s, ops[i]->request_txn, plan);
		else
			buffer_add(&plan->ops, &ops[i], sizeof(ops[i]));
	}
}

static void count_visits(const struct store *s, const Kv__Delete *d, struct plan *plan)
{
	const struct span span = { bytes_of(d->key), bytes_of(d->range_end) };
	const struct key *k;

	for (k = key_first(s, span); k && plan->visits <= VISITS_MAX; k = key_next(k, span))
		plan->visits += key_visits(s, k);
}

/* As in etcd, a fault of any put comes before that of any range. */
static enum error check_plan(struct store *s, struct plan *plan)
{
	Kv__Op *const *ops = (void *)plan->ops.data;
	const size_t count = plan->ops.length / sizeof(*ops);
	size_t i, cost = 0;

	for (i = 0; i < count; i++)
		if (ops[i]->is_case == KV__OP__IS_REQUEST_DELETE_RANGE)
			count_visits(s, ops[i]->request_delete_range, plan);
	if (plan->visits > VISITS_MAX)
		return ERR_TOO_MANY_OPS;
	for (i = 0; i < count; i++) {
		const Kv__Put *p = ops[i]->request_put;
		const struct key *k;

		if (ops[i]->is_case != KV__OP__IS_REQUEST_PUT)
			continue;
		k = p->ignore_value || p->ignore_lease ? key_find(s, bytes_of(p->key)) : NULL;
		if (lacks_key(k, p))
			return ERR_KEY_NOT_FOUND;
		if (lacks_lease(s, p))
			return ERR_NO_LEASE;
		cost += put_cost(k, p);
	}
	for (i = 0; i < count; i++) {
		const Kv__Range *r = ops[i]->request_range;

		if (ops[i]->is_case != KV__OP__IS_REQUEST_RANGE || !r->revision)
			continue;
		if (r->revision > s->state.revision)
			return ERR_FUTURE;
		if (r->revision < s->state.compacted)
			return ERR_COMPACTED;
	}
	return cost && !store_has_room(s, cost) ? ERR_NO_SPACE : ERR_NONE;
}

static void run_txn(struct store *s, const Kv__Txn *t, struct plan *plan, struct answer *a);

static void run_op(struct store *s, const Kv__Op *op, struct plan *plan, struct answer *a)
{
	if (op->is_case == KV__OP__IS_REQUEST_PUT)
		put_key(s, key_find(s, bytes_of(op->request_put->key)), op->request_put, a);
	else if (op->is_case == KV__OP__IS_REQUEST_DELETE_RANGE)
		delete_apply(s, op->request_delete_range, a);
	else if (op->is_case == KV__OP__IS_REQUEST_TXN)
		run_txn(s, op->request_txn, plan, a);
	else if (a)
		answer_range(s, op->request_range, a);
}

/* An inner header has only the revision, and that of an inner Txn is empty. */
static void answer_op(struct store *s, const Kv__Op *op, struct plan *plan, struct answer *a)
{
	const size_t outer = wire_open(&a->bytes, F_TXN_RESPONSES);
	const size_t inner = wire_open(&a->bytes, op->is_case);
	size_t header;

	run_op(s, op, plan, a);
	header = wire_open(&a->bytes, F_HEADER);
	if (op->is_case != KV__OP__IS_REQUEST_TXN)
		wire_int(&a->bytes, F_HEADER_REVISION, history_now(s));
	wire_close(&a->bytes, header);
	wire_close(&a->bytes, inner);
	wire_close(&a->bytes, outer);
}

static void run_txn(struct store *s, const Kv__Txn *t, struct plan *plan, struct answer *a)
{
	const bool holds = plan->taken.data[plan->next++];
	size_t i, count;
	Kv__Op **ops = branch_of(t, holds, &count);

	if (a)
		wire_uint(&a->bytes, F_TXN_SUCCEEDED, holds);
	for (i = 0; i < count; i++) {
		if (wants(a))
			answer_op(s, ops[i], plan, a);
		else
			run_op(s, ops[i], plan, NULL);
	}
}

/* A Txn that has only ranges changes nothing, so a server may also run it outside the log. */
enum error txn_apply(struct store *s, const Kv__Txn *t, struct answer *a)
{
	struct plan plan = { { NULL } };
	enum error error;

	make_plan(s, t, &plan);
	error = check_plan(s, &plan);
	if (!error)
		run_txn(s, t, &plan, a);
	if (a)
		a->visits = MAX(a->visits, plan.visits);
	buffer_free(&plan.taken);
	buffer_free(&plan.ops);
	return error;
}
