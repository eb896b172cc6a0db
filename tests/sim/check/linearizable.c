// SPDX-License-Identifier: GPL-2.0
/*
 * P29: the clients' results must be linearizable. The checker compares the results with two models:
 *
 * - Each instance is a register that is written once. All clients get the same value for an
 *   instance, and some process must already have proposed that value for the instance.
 * - The group is a log to which clients append values. Each value is appended once. If value A was
 *   reported as chosen before a client proposes value B, then B comes later in the log than A. The
 *   reason is that all earlier instances were already chosen when A was reported.
 *
 * A read through a barrier returns the log up to an instance, the barrier's point. That part of the
 * log must contain all values that were reported as chosen before the read began. Reads without a
 * barrier may return an old prefix, so they are not checked.
 *
 * When a client learns a value from its node, that value must be the chosen one. The client need
 * not learn the latest instances, because its node may be behind the others.
 *
 * At the end of the run, the checker adds one read of the whole log. It takes the values for that
 * read from the votes in the history.
 *
 * The result of an operation is "maybe" if the client does not know the result or was killed. The
 * checker records results only for the clients in client.c. So if any other process proposes a
 * value, the result of that proposal is also "maybe".
 */
#include <stdlib.h>

#include "../../lin/lin.h"
#include "check.h"

#define LIMIT	(256U << 20)	/* memory limit of a search in bytes */

/* An operation of a client, and its result. */
struct call {
	struct group *group;
	uint64_t client;
	uint64_t sequence;
	uint64_t instance;	/* 0 = an append to the log */
	uint64_t begun;
	uint64_t ended;
	struct paxos_vid told;
	enum lin_outcome outcome;
	bool reads;		/* the client proposed nothing, and learned a value */
	bool led;		/* the value was submitted to the leader */
};

/*
 * The operations that a client has in progress: @append adds the value to the log, and @attempt
 * proposes it at one instance. Each is an index in &seen.call plus one, 0 = none.
 */
struct pending {
	size_t append;
	size_t attempt;
	bool sent;
};

struct seen {
	struct call *call;
	size_t n;
	size_t size;
	uint64_t clock;
	struct pending pending[SIM_CLIENTS];
};

void seen_start(struct sim *sim)
{
	sim->seen = calloc(1, sizeof(*sim->seen));
	if (!sim->seen)
		abort();
}

void seen_free(struct sim *sim)
{
	free(sim->seen->call);
	free(sim->seen);
	sim->seen = NULL;
}

/* A clock that advances with each operation and each result. */
uint64_t seen_now(struct sim *sim)
{
	return ++sim->seen->clock;
}

static struct pending *pending_of(struct sim *sim, const struct sim_client *client)
{
	return &sim->seen->pending[client - sim->client];
}

/* Returns the index of the new operation plus one. */
static size_t begin(struct sim *sim, const struct sim_client *client, uint64_t instance)
{
	struct seen *seen = sim->seen;

	if (seen->n == seen->size) {
		seen->size = seen->size ? 2 * seen->size : 64;
		seen->call = realloc(seen->call, seen->size * sizeof(*seen->call));
		if (!seen->call)
			abort();
	}
	seen->call[seen->n++] = (struct call){
		.group = history_group(sim, sim_node(sim, client->node)),
		.client = client->id,
		.sequence = client->sequence,
		.instance = instance,
		.begun = ++seen->clock,
		.outcome = LIN_MAYBE,
	};
	return seen->n;
}

static void end(struct sim *sim, size_t number, enum lin_outcome outcome,
		const struct paxos_vid *told)
{
	struct call *call = &sim->seen->call[number - 1];

	call->ended = ++sim->seen->clock;
	call->outcome = outcome;
	if (told)
		call->told = *told;
}

/* Called when the client starts to work on its next value. */
void seen_begin(struct sim *sim, struct sim_client *client)
{
	pending_of(sim, client)->append = begin(sim, client, 0);
}

/*
 * Called when the client stops trying its present instance. If no ACCEPT was sent with the client's
 * value, that value cannot be chosen there.
 */
static void give_up(struct sim *sim, struct pending *pending)
{
	if (pending->attempt)
		end(sim, pending->attempt, pending->sent ? LIN_MAYBE : LIN_FAILED, NULL);
	pending->attempt = 0;
	pending->sent = false;
}

/*
 * Called when the client tries to get its value chosen at an instance. If its last try was at the
 * same instance, both tries count as one operation.
 */
void seen_try(struct sim *sim, struct sim_client *client, uint64_t instance)
{
	struct pending *pending = pending_of(sim, client);

	if (pending->attempt && sim->seen->call[pending->attempt - 1].instance == instance)
		return;
	give_up(sim, pending);
	pending->attempt = begin(sim, client, instance);
}

/* Called when the node has agreed to send ACCEPT with the client's own value. */
void seen_send(struct sim *sim, struct sim_client *client)
{
	pending_of(sim, client)->sent = true;
}

/* Called when the client has submitted its value to the leader. */
void seen_lead(struct sim *sim, struct sim_client *client)
{
	sim->seen->call[pending_of(sim, client)->append - 1].led = true;
}

/* Was the value submitted to a leader? Then it may be chosen at any instance. */
bool seen_led(const struct sim *sim, uint64_t client, uint64_t sequence)
{
	size_t i;

	for (i = 0; i < sim->seen->n; i++) {
		const struct call *d = &sim->seen->call[i];

		if (d->led && d->client == client && d->sequence == sequence)
			return true;
	}
	return false;
}

/* Called when the client learns the value of an instance. */
void seen_learned(struct sim *sim, struct sim_client *client, uint64_t instance,
		  const struct paxos_vid *id)
{
	struct pending *pending = pending_of(sim, client);
	size_t number = pending->attempt;

	if (number && sim->seen->call[number - 1].instance == instance) {
		pending->attempt = 0;
		pending->sent = false;
	} else {
		number = begin(sim, client, instance);
		sim->seen->call[number - 1].reads = true;
	}
	end(sim, number, LIN_OK, id);
}

/*
 * Called when the client gets the result for its value. @instance is where the value was chosen, or
 * 0 if the client does not know of such an instance.
 */
void seen_end(struct sim *sim, struct sim_client *client, uint64_t instance, bool proposed)
{
	struct pending *pending = pending_of(sim, client);

	if (pending->append) {
		end(sim, pending->append, instance ? LIN_OK : proposed ? LIN_MAYBE : LIN_FAILED,
		    NULL);
		sim->seen->call[pending->append - 1].told.sequence = instance;
	}
	pending->append = 0;
	give_up(sim, pending);
}

/* A symbol for a value, as traces print it. */
static uint64_t symbol(struct lin_history *h, uint64_t client, uint64_t sequence)
{
	char name[48];

	if (!client)
		return lin_symbol(h, "no-op");
	snprintf(name, sizeof(name), "%llu/%llu", (unsigned long long)client,
		 (unsigned long long)sequence);
	return lin_symbol(h, name);
}

/* A symbol for one instance of a group, or for the group's log if @instance is 0. */
static uint32_t key(struct lin_history *h, const struct group *group, uint64_t instance)
{
	const struct group *before;
	unsigned int number = 0;
	char name[48];

	for (before = group; before; before = before->next)
		number++;
	if (instance)
		snprintf(name, sizeof(name), "group-%u/instance-%llu", number,
			 (unsigned long long)instance);
	else
		snprintf(name, sizeof(name), "group-%u", number);
	return lin_symbol(h, name);
}

static bool is_client(const struct sim *sim, uint64_t id)
{
	return id && id <= sim->n_clients;
}

/* Add the value of another process. The value may have been proposed at any time. */
static void add_foreign(struct lin_history *h, uint32_t key, uint64_t value)
{
	struct lin_op op = { .key = key, .outcome = LIN_MAYBE, .n_args = 1 };

	op.client = lin_symbol(h, "others");
	lin_add(h, &op, &value, NULL);
}

static uint32_t client_symbol(struct lin_history *h, uint64_t id)
{
	char name[32];

	snprintf(name, sizeof(name), "client-%llu", (unsigned long long)id);
	return lin_symbol(h, name);
}

static void check_history(struct sim *sim, const struct lin_model *model,
			  const struct lin_history *h)
{
	struct lin_report report;
	char op[160] = "";
	FILE *file;

	switch (lin_check(model, h, LIMIT, &report)) {
	case LIN_PASSED:
		break;
	case LIN_VIOLATED:
		if (sim->trace)
			lin_text_report(stdout, model, h, &report);
		file = fmemopen(op, sizeof(op) - 1, "w");
		if (!file)
			abort();
		lin_text_op(file, model, h, report.stuck);
		fclose(file);
		op[strcspn(op, "\n")] = '\0';
		sim_fail(sim, "linearizable: no order explains %s (a %s)",
			 op + strspn(op, " "),
			 model == &lin_log ? "log" : "value written once");
		break;
	case LIN_GAVE_UP:
		/*
		 * For some histories the search is too expensive. Such a run does not fail, but
		 * main.c limits the number of these runs.
		 */
		sim_note(sim, "linearizable: gave up on %s", h->name[report.key]);
		sim->given_up = true;
		break;
	}
	lin_report_free(&report);
}

static void check_instances(struct sim *sim)
{
	enum { PROPOSE, READ };
	struct lin_history h;
	size_t i;

	lin_history_init(&h);
	for (i = 0; i < sim->seen->n; i++) {
		const struct call *d = &sim->seen->call[i];
		struct lin_op op = { .invoke = d->begun, .ret = d->ended };
		uint64_t value, told;

		if (!d->instance)
			continue;
		op.key = key(&h, d->group, d->instance);
		op.client = client_symbol(&h, d->client);
		op.verb = d->reads ? READ : PROPOSE;
		op.outcome = (uint8_t)d->outcome;
		op.n_args = !d->reads;
		op.n_results = d->outcome == LIN_OK;
		value = symbol(&h, d->client, d->sequence);
		told = symbol(&h, d->told.client, d->told.sequence);
		/*
		 * A leader may put a client's value at an instance where the client never tried
		 * it.
		 */
		if (op.n_results && (!is_client(sim, d->told.client) ||
				     seen_led(sim, d->told.client, d->told.sequence)))
			add_foreign(&h, op.key, told);
		lin_add(&h, &op, &value, &told);
	}
	check_history(sim, &lin_once, &h);
	lin_history_free(&h);
}

/* Add the reads that used a barrier. Each of these reads returned the whole log up to its point. */
static void add_readings(struct sim *sim, struct lin_history *h, const struct group *group,
			 struct lin_op op, const uint64_t *value, uint64_t n)
{
	const struct history *history = sim->history;
	const uint64_t all = LIN_NONE - 1;
	size_t i;

	for (i = 0; i < history->n_readings; i++) {
		const struct reading *r = &history->reading[i];

		if (r->group != group || !r->ended || r->point > n)
			continue;
		op.invoke = r->begun;
		op.ret = r->ended;
		op.n_results = (uint32_t)r->point;
		lin_add(h, &op, &all, value);
	}
}

/* Is the same value chosen at a lower instance? once.c checks whether that is allowed. */
static bool is_again(const struct group *group, uint64_t s)
{
	const struct paxos_vid *id = &group->instance[s].id;
	uint64_t t;

	for (t = 1; t < s; t++)
		if (group->instance[t].id.client == id->client &&
		    group->instance[t].id.sequence == id->sequence)
			return true;
	return false;
}

/*
 * Add a final read of the whole log. This read returns the values that quorums have voted for, from
 * instance 1 until the first instance that is not chosen.
 */
static void read_log(struct sim *sim, struct lin_history *h, struct group *group)
{
	enum { APPEND, READ, PREFIX };
	uint64_t *value = calloc(group->top + 1, sizeof(*value)), n = 0;
	struct lin_op op = { .verb = PREFIX, .n_args = 1 };

	if (!value)
		abort();
	op.key = key(h, group, 0);
	op.client = lin_symbol(h, "reader");
	op.invoke = sim->seen->clock + 1;
	op.ret = sim->seen->clock + 2;
	for (; n < group->top && group->instance[n + 1].chosen; n++) {
		const struct paxos_vid *id = &group->instance[n + 1].id;

		value[n] = symbol(h, id->client, id->sequence);
		if (!is_client(sim, id->client) || is_again(group, n + 1))
			add_foreign(h, op.key, value[n]);
	}
	op.n_results = (uint32_t)n;
	lin_add(h, &op, &n, value);
	op.client = lin_symbol(h, "readers");
	add_readings(sim, h, group, op, value, n);
	free(value);
}

static void check_logs(struct sim *sim)
{
	struct lin_history h;
	struct group *group;
	size_t i;

	lin_history_init(&h);
	for (i = 0; i < sim->seen->n; i++) {
		const struct call *d = &sim->seen->call[i];
		struct lin_op op = { .invoke = d->begun, .ret = d->ended, .n_args = 1 };
		uint64_t value;

		if (d->instance)
			continue;
		op.key = key(&h, d->group, 0);
		op.client = client_symbol(&h, d->client);
		op.outcome = (uint8_t)d->outcome;
		op.n_results = d->outcome == LIN_OK;
		value = symbol(&h, d->client, d->sequence);
		lin_add(&h, &op, &value, &d->told.sequence);
	}
	for (group = sim->history->groups; group; group = group->next)
		read_log(sim, &h, group);
	check_history(sim, &lin_log, &h);
	lin_history_free(&h);
}

static void check_run(struct sim *sim)
{
	check_instances(sim);
	/* A bulk load has no clients and no readers, and its log takes long to judge. */
	if (!sim->failed && !sim->order->load)
		check_logs(sim);
}

const struct checker checker_linearizable = {
	.name = "linearizable",
	.end = check_run,
};
