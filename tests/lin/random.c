// SPDX-License-Identifier: GPL-2.0
/*
 * This file makes random histories for the tests of the checker. The operations run on simple
 * objects, whose code does not share anything with the models of the checker. Afterwards some
 * results are falsified, so that some histories are not linearizable.
 */
#include <stdlib.h>
#include <string.h>

#include "lin_test.h"

/* An operation. If @done is set, it takes effect at time @point. Otherwise it has no effect. */
struct random_op {
	struct lin_op op;
	uint64_t point;
	bool done;
	uint64_t arg[2];
	uint64_t *result;
};

/* An object of any model. Each model uses only some of the fields. */
struct object {
	uint64_t value;
	uint64_t total;
	uint64_t holder;
	uint64_t token;
	uint64_t *log;
	uint64_t length;
};

uint64_t random_below(uint64_t *random, uint64_t n)
{
	uint64_t z = *random += 0x9e3779b97f4a7c15ULL;

	z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9ULL;
	z = (z ^ z >> 27) * 0x94d049bb133111ebULL;
	return (z ^ z >> 31) % n;
}

static void add_result(struct random_op *d, uint64_t result)
{
	d->result = realloc(d->result, (d->op.n_results + 1) * sizeof(*d->result));
	if (!d->result)
		abort();
	d->result[d->op.n_results++] = result;
}

static void do_register(struct object *o, struct random_op *d, const char *verb)
{
	bool equal;

	if (!strcmp(verb, "write")) {
		o->value = d->arg[0];
	} else if (!strcmp(verb, "read")) {
		add_result(d, o->value);
	} else {
		equal = o->value == d->arg[0];
		o->value = equal ? d->arg[1] : o->value;
		add_result(d, equal ? LIN_YES : LIN_NO);
	}
}

static void do_counter(struct object *o, struct random_op *d, const char *verb)
{
	o->total += !strcmp(verb, "add") ? d->arg[0] : 0;
	add_result(d, o->total);
}

/* "release" and "expire" mostly get the current token, because other tokens have no effect. */
static void do_lock(struct object *o, struct random_op *d, const char *verb, uint64_t *random)
{
	if (!strcmp(verb, "acquire")) {
		if (o->holder) {
			add_result(d, LIN_BUSY);
		} else {
			o->holder = d->op.client + 1;
			o->token += 1 + random_below(random, 2);
			add_result(d, o->token);
		}
	} else if (!strcmp(verb, "holder")) {
		add_result(d, o->holder ? o->token : LIN_NONE);
	} else {
		d->arg[0] = random_below(random, 4) ? o->token : d->arg[0];
		if (o->holder && d->arg[0] == o->token &&
		    (!strcmp(verb, "expire") || o->holder == d->op.client + 1))
			o->holder = 0;
		else
			add_result(d, LIN_STALE);
	}
}

static void do_log(struct object *o, struct random_op *d, const char *verb, uint64_t *random)
{
	uint64_t i;

	if (!strcmp(verb, "append")) {
		o->log[o->length++] = d->arg[0];
		add_result(d, o->length);
	} else if (!strcmp(verb, "read")) {
		d->arg[0] = 1 + random_below(random, o->length + 1);
		add_result(d, d->arg[0] > o->length ? LIN_NONE : o->log[d->arg[0] - 1]);
	} else {
		/*
		 * Read only short prefixes of long logs, because reading a whole log would take too
		 * long.
		 */
		d->arg[0] = random_below(random, 1 + o->length % 100);
		for (i = 0; i < d->arg[0] && i < o->length; i++)
			add_result(d, o->log[i]);
	}
}

static void do_once(struct object *o, struct random_op *d, const char *verb)
{
	if (!strcmp(verb, "propose") && o->value == LIN_NONE)
		o->value = d->arg[0];
	add_result(d, o->value);
}

static void execute(const struct lin_model *model, struct object *o, struct random_op *d,
		    uint64_t *random)
{
	const char *verb = model->verb[d->op.verb].name;

	if (model == &lin_register)
		do_register(o, d, verb);
	else if (model == &lin_counter)
		do_counter(o, d, verb);
	else if (model == &lin_lock)
		do_lock(o, d, verb, random);
	else if (model == &lin_log)
		do_log(o, d, verb, random);
	else
		do_once(o, d, verb);
}

static int by_point(const void *a, const void *b)
{
	const struct random_op *x = a, *y = b;

	return x->point < y->point ? -1 : x->point > y->point;
}

/*
 * Choose random operations for the clients. An operation normally takes effect between its
 * invocation and its return. An operation with the outcome LIN_MAYBE may also take effect later, or
 * may never take effect.
 */
static void draw(const struct lin_model *model, const struct random_shape *shape,
		 uint64_t *random, struct lin_history *history, struct random_op *random_op)
{
	uint64_t *free_at = calloc(shape->n_clients, sizeof(*free_at));
	uint32_t i, n_verbs = 0;
	char name[32];

	if (!free_at)
		abort();
	/* Leave out "cancel", the last verb of the lock. The files in histories/ test it. */
	while (model->verb[n_verbs].name && strcmp(model->verb[n_verbs].name, "cancel"))
		n_verbs++;
	for (i = 0; i < shape->n_ops; i++) {
		uint64_t client = random_below(random, shape->n_clients);
		uint64_t dice = random_below(random, 1000);
		struct random_op *d = &random_op[i];

		snprintf(name, sizeof(name), "c%u", (unsigned int)client);
		d->op.client = lin_symbol(history, name);
		snprintf(name, sizeof(name), "k%u",
			 (unsigned int)random_below(random, shape->n_keys));
		d->op.key = lin_symbol(history, name);
		d->op.verb = (uint8_t)random_below(random, n_verbs);
		d->op.n_args = (uint32_t)strlen(model->verb[d->op.verb].args);
		d->arg[0] = 1 + random_below(random, shape->n_values);
		d->arg[1] = 1 + random_below(random, shape->n_values);
		d->op.invoke = free_at[client] + random_below(random, shape->longest);
		d->op.ret = d->op.invoke + random_below(random, shape->longest + 1);
		d->point = d->op.invoke + random_below(random, d->op.ret - d->op.invoke + 1);
		d->done = true;
		free_at[client] = d->op.ret;
		if (dice < shape->maybe) {
			d->op.outcome = LIN_MAYBE;
			d->done = dice % 2;
			d->point += random_below(random, 5 * shape->longest);
		} else if (dice < shape->maybe + 20) {
			d->op.outcome = LIN_FAILED;
			d->done = false;
		}
	}
	free(free_at);
}

void random_history(const struct lin_model *model, const struct random_shape *shape,
		    uint64_t *random, struct lin_history *history)
{
	struct random_op *random_op = calloc(shape->n_ops, sizeof(*random_op));
	struct object *object;
	uint32_t i, k;

	if (!random_op)
		abort();
	lin_history_init(history);
	draw(model, shape, random, history, random_op);
	qsort(random_op, shape->n_ops, sizeof(*random_op), by_point);
	/*
	 * Make an object for each symbol, so that a key can be used as an index. Clients have
	 * symbols, too, and the objects for those symbols stay unused.
	 */
	object = calloc(history->n_names, sizeof(*object));
	if (!object)
		abort();
	for (i = 0; i < history->n_names; i++) {
		object[i].value = LIN_NONE;
		object[i].log = calloc(shape->n_ops + 1, sizeof(*object[i].log));
		if (!object[i].log)
			abort();
	}
	for (i = 0; i < shape->n_ops; i++)
		if (random_op[i].done)
			execute(model, &object[random_op[i].op.key], &random_op[i], random);
	for (k = 0; k < shape->falsified; k++) {
		struct random_op *d = &random_op[random_below(random, shape->n_ops)];

		if (d->op.n_results)
			d->result[random_below(random, d->op.n_results)] =
				random_below(random, 5) ? 1 + random_below(random, 4) :
							  LIN_NONE + random_below(random, 5);
	}
	for (i = 0; i < shape->n_ops; i++) {
		if (random_op[i].op.outcome != LIN_OK)
			random_op[i].op.n_results = 0;
		lin_add(history, &random_op[i].op, random_op[i].arg, random_op[i].result);
		free(random_op[i].result);
	}
	for (i = 0; i < history->n_names; i++)
		free(object[i].log);
	free(object);
	free(random_op);
}
