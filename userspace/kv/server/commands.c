// SPDX-License-Identifier: GPL-2.0
/*
 * Requests that go through the log. A command is submitted again only if it was certainly not
 * applied. If its outcome is not known, the client gets "request timed out" (E12).
 *
 * The log keeps the order of its values. So commands wait here, in a queue for their kind, and a
 * renewal has only few bytes ahead of it. Within a queue, the connections take turns.
 */
#include <stdlib.h>

#include "server.h"
#include "util/budget.h"
#include "util/fair_queue.h"

#define VALUE_MAX	(PAXOS_VALUE_MAX - sizeof(TOPIC))
#define PIECE_MAX	(VALUE_MAX - VALUE_HEAD - PIECE_HEAD)
#define FLYING_BYTES	(1536 * KIB)	/* with more in the handle, a queue waits */

struct command {
	TAILQ_ENTRY(command) link;
	struct fair_item turn;
	struct call *call;	/* NULL = no client waits for it */
	enum errand *errand;
	outcome_cb then;	/* NULL = there is none, or it was called */
	void *data;
	struct queue *queue;
	uint64_t arrived;
	uint64_t deadline;	/* 0 = it has not had its turn */
	uint64_t id;		/* of its pieces */
	size_t length;		/* of the entry */
	size_t stored;		/* bytes in the pieces that are known to be in the log */
	size_t sent;		/* offset of the next piece of this attempt */
	unsigned int flying;	/* values for which the handle has no result yet */
	unsigned int origin;	/* 0 = this node */
	int64_t format;		/* see entry_format() */
	bool gap;		/* a piece of this attempt has failed */
	bool applied;
	bool ended;
	uint8_t value[];	/* room for the head, and the entry */
};

struct queue {
	TAILQ_HEAD(, command) commands;
	size_t slots;		/* its share of PAXOSNL_IN_FLIGHT */
	struct fair_queue fresh;	/* the commands that have not had their turn */
	struct command *next;	/* no earlier command is due for another attempt */
	struct command *sending;	/* its further pieces wait for room; NULL = none */
	struct budget budget;
	size_t flying;		/* values */
	size_t flying_bytes;	/* of their commands */
	uint64_t moved_at;	/* the log has last taken a command, or had no need to */
	uint64_t busy_at;	/* the last tick at which it had a command */
	bool paused;		/* until the next tick, after a refusal */
};

enum { URGENT, SHORT, LONG, QUEUES };

#define FLOWS		(SEATS_MAX + 1024)
#define QUEUE(i, slots)	{ TAILQ_HEAD_INITIALIZER(queues[i].commands), slots }

/* One for each descriptor of a connection. Only those in use take memory. */
static struct fair_flow flows[QUEUES][FLOWS];

/* One slot is left for the values of scrub.c. */
static struct queue queues[QUEUES] = {
	QUEUE(URGENT, PAXOSNL_IN_FLIGHT / 4 - 1),
	QUEUE(SHORT, PAXOSNL_IN_FLIGHT / 8 * 5),
	QUEUE(LONG, PAXOSNL_IN_FLIGHT / 8),
};

/* U1: "apply" decides by the caller. A value of format 1 has none. */
static Kv__Caller *caller_for(struct call *call, Kv__Caller *caller)
{
	if (server.serving && server.store->state.format == 1)
		return NULL;
	if (call)
		return caller_of(call, caller);
	kv__caller__init(caller);
	caller->is_server = true;
	return caller;
}

/* Returns NULL if the entry is too large. */
static struct command *command_new(struct call *call, const Kv__Entry *entry)
{
	size_t length = kv__entry__get_packed_size(entry);
	const bool urgent = !call || entry->is_case == KV__ENTRY__IS_RENEW;
	struct queue *q = &queues[urgent ? URGENT : length > CALL_SHORT ? LONG : SHORT];
	const int owner = !urgent && call->conn ? call->conn->source.fd : 0;
	Kv__Entry signed_entry = *entry;
	struct command *c;
	Kv__Caller caller;

	if (call && entry->is_case != KV__ENTRY__IS_IMPORT && length + ETCD_OVERHEAD > REQUEST_MAX)
		return NULL;
	signed_entry.caller = caller_for(call, &caller);
	if (signed_entry.caller)
		length += wire_size(kv__caller__get_packed_size(&caller));
	c = pool_take(sizeof(*c) + VALUE_HEAD + length);
	*c = (struct command){ .call = call, .queue = q, .length = length };
	c->arrived = call && call->ticket.since ? call->ticket.since : clock_now();
	c->format = entry_format(entry);
	kv__entry__pack(&signed_entry, c->value + VALUE_HEAD);
	if (call)
		call_hold(call);
	TAILQ_INSERT_TAIL(&q->commands, c, link);
	fair_add(&q->fresh, &flows[q - queues][owner % FLOWS], &c->turn);
	server.counts.commands++;
	server.has_work = true;
	return c;
}

/* The time in a queue counts only while that queue stands still. */
static uint64_t deadline_of(const struct command *c)
{
	return c->deadline ? : MAX(c->arrived, c->queue->moved_at) + REQUEST_TIME;
}

static void add_from(unsigned int origin, struct call *call, const Kv__Entry *entry,
		     enum errand *errand)
{
	struct command *c = command_new(call, entry);

	if (!c)
		return call_fail(call, ERR_TOO_LARGE);
	/* E14: the jump takes its clock from the first value, so no renewal may go ahead. */
	if (entry->is_case == KV__ENTRY__IS_SERVER && entry->server->clock) {
		TAILQ_REMOVE(&c->queue->commands, c, link);
		TAILQ_INSERT_HEAD(&c->queue->commands, c, link);
		fair_cancel(&c->queue->fresh, &c->turn);
		c->deadline = deadline_of(c);
		c->queue->next = c;
	}
	c->origin = origin;
	c->errand = errand;
	if (errand)
		*errand = ERRAND_BUSY;
}

void command_add_then(struct call *call, const Kv__Entry *entry, outcome_cb then, void *data)
{
	struct command *c = command_new(call, entry);

	if (!c)
		return then(call, ERR_TOO_LARGE, data);
	c->then = then;
	c->data = data;
}

void command_add(struct call *call, const Kv__Entry *entry, enum errand *errand)
{
	add_from(0, call, entry, errand);
}

void command_add_server(unsigned int node, Kv__Server *record, enum errand *errand)
{
	Kv__Entry entry = KV__ENTRY__INIT;

	entry.is_case = KV__ENTRY__IS_SERVER;
	entry.server = record;
	add_from(node, NULL, &entry, errand);
}

static void stop_pieces(const struct command *c)
{
	if (c->queue->sending == c)
		c->queue->sending = NULL;
}

/* The client is told @error, unless it has its answer. */
static void command_end(struct command *c, enum error error)
{
	if (c->call && error)
		call_fail(c->call, error);
	if (c->call)
		call_release(c->call);
	c->call = NULL;
	c->ended = true;
	stop_pieces(c);
}

static void command_free_if_done(struct command *c)
{
	if (!c->ended || c->flying)
		return;
	if (c->queue->next == c)
		c->queue->next = TAILQ_NEXT(c, link);
	if (c->errand)
		*c->errand = c->applied ? ERRAND_APPLIED : ERRAND_IDLE;
	fair_cancel(&c->queue->fresh, &c->turn);
	TAILQ_REMOVE(&c->queue->commands, c, link);
	server.counts.commands--;
	server.counts.failed_commands += !c->applied;
	if (c->then)
		c->then(NULL, ERR_TIMEOUT, c->data);
	pool_give(c);
}

/* Returns the place for the result, or NULL if no client waits for it. */
struct answer *command_answer(void *command)
{
	const struct command *c = command;

	return c && c->call && !c->call->ended && !c->then ? answer_begin() : NULL;
}

/* The store lacks the format of the command. */
static void refuse_format(const struct command *c)
{
	const uint64_t old = servers_below(server.store, c->format);
	struct buffer names = { NULL };
	unsigned int node;

	if (!old)
		return call_fail(c->call, ERR_FORMAT);
	for (node = 1; node <= NODES_MAX; node++)
		if (old >> (node - 1) & 1)
			buffer_print(&names, "%snode %u (%s)", names.length ? ", " : "", node,
				     server.store->servers[node]->name);
	call_end(c->call, CODE_PRECONDITION,
		 "paxos-kv: this needs a later release on %.*s: upgrade and start paxos-kv there, or remove the host",
		 (int)names.length, names.data);
	buffer_free(&names);
}

void command_applied(void *command, enum error error)
{
	struct command *c = command;

	c->applied = true;
	server.is_refused = false;
	c->queue->moved_at = server.now;
	if (c->then)
		c->then(c->call, error, c->data);
	else if (c->call && error == ERR_FORMAT)
		refuse_format(c);
	else if (c->call && !c->call->ended)
		answer_send(c->call, error);
	c->then = NULL;
	command_end(c, ERR_NONE);
}

static void pause_after(const struct command *c, const char *why)
{
	group_complain(why);
	server.is_refused = true;
	c->queue->paused = true;
}

static bool is_whole(const struct command *c)
{
	return VALUE_HEAD + c->length <= VALUE_MAX;
}

/* The bytes of the entry in its last value. */
static size_t last_bytes(const struct command *c)
{
	return is_whole(c) ? c->length : (c->length - 1) % PIECE_MAX + 1;
}

static void value_done(struct command *c, size_t bytes)
{
	struct queue *q = c->queue;

	if (!--c->flying)
		q->flying_bytes -= c->length;
	q->flying--;
	budget_note_done(&q->budget, bytes, server.now, reads_recent_trip());
	server.has_work |= q->next || q->sending || fair_first(&q->fresh);
	command_free_if_done(c);
}

static void piece_done(const struct paxosnl_receipt *receipt, void *command)
{
	struct command *c = command;

	c->gap |= !!receipt->status;
	if (!c->gap)
		c->stored += PIECE_MAX;
	/* Without its last piece, the command is certainly not applied. So a tick repeats it. */
	if (c->gap && c->queue->sending == c) {
		stop_pieces(c);
		pause_after(c, receipt->why);
	}
	window_note_done();
	server.has_work = true;
	value_done(c, PIECE_MAX);
}

static void command_done(const struct paxosnl_receipt *receipt, void *command)
{
	if (receipt->status == PAXOSNL_REFUSED || receipt->status == PAXOSNL_FAILED)
		pause_after(command, receipt->why);
	else
		command_end(command, ERR_TIMEOUT);
	value_done(command, last_bytes(command));
}

static void value_begun(struct command *c, size_t bytes)
{
	if (!c->flying++)
		c->queue->flying_bytes += c->length;
	c->queue->flying++;
	budget_note_sent(&c->queue->budget, bytes);
}

static void rise_done(const struct paxosnl_receipt *receipt, void *command)
{
	(void)receipt;
	value_done(command, 0);
}

static bool asks_for_rise(const struct command *c)
{
	return c->format > server.store->state.format;
}

/* The rise goes just before its command. If it is void, so is the command. */
static bool submit_rise(struct command *c)
{
	const uint8_t head[VALUE_HEAD] = {
		(uint8_t)server.store->state.format, VALUE_WHOLE, (uint8_t)server.info.node,
	};
	Kv__Settings rise = KV__SETTINGS__INIT;
	Kv__Entry entry = KV__ENTRY__INIT;
	struct buffer value = { NULL };

	rise.is_case = KV__SETTINGS__IS_FORMAT;
	rise.format = c->format;
	entry.is_case = KV__ENTRY__IS_SETTINGS;
	entry.settings = &rise;
	buffer_add(&value, head, VALUE_HEAD);
	wire_pack(&value, &entry);
	if (paxosnl_log_submit(server.log, TOPIC, value.data, value.length, rise_done, c))
		pause_after(c, paxosnl_log_error(server.log));
	else
		value_begun(c, 0);
	buffer_free(&value);
	return c->flying;
}

static bool submit_value(struct command *c, uint8_t *value, size_t length, bool last)
{
	value[0] = (uint8_t)MAX(server.store->state.format, c->format);
	value[1] = value == c->value ? VALUE_WHOLE : VALUE_PIECE;
	value[2] = (uint8_t)(c->origin ? : server.info.node);
	if (last ? paxosnl_log_execute_begin(server.log, TOPIC, value, length, command_done, c) :
		   paxosnl_log_submit(server.log, TOPIC, value, length, piece_done, c)) {
		pause_after(c, paxosnl_log_error(server.log));
		return false;
	}
	value_begun(c, last ? last_bytes(c) : PIECE_MAX);
	return true;
}

static bool submit_piece(struct command *c, bool last)
{
	const size_t length = last ? c->length - c->sent : PIECE_MAX;
	static uint8_t value[VALUE_MAX];
	uint8_t *head = value + VALUE_HEAD;

	number_put(head, c->id, 8);
	number_put(head + 8, c->sent, 4);
	number_put(head + 12, c->length, 4);
	memcpy(head + PIECE_HEAD, c->value + VALUE_HEAD + c->sent, length);
	c->sent += length;
	return submit_value(c, value, VALUE_HEAD + PIECE_HEAD + length, last);
}

/*
 * The last piece needs no room in the window, because its time includes "apply". A single command
 * is no backlog, and the budget would only cost it a round trip.
 */
static void submit_pieces(struct command *c)
{
	const bool alone = c == TAILQ_FIRST(&c->queue->commands) && !TAILQ_NEXT(c, link);

	while (c->length - c->sent > PIECE_MAX) {
		if (!window_is_open() || !(alone || budget_is_open(&c->queue->budget)))
			return;
		if (!submit_piece(c, false))
			return stop_pieces(c);
		window_note_sent();
	}
	submit_piece(c, true);
	stop_pieces(c);
}

static void begin_pieces(struct command *c)
{
	c->id = c->id ? : random_id();
	c->gap = false;
	c->sent = c->stored;
	c->queue->sending = c;
	window_begin_entry();
	submit_pieces(c);
}

/* Further attempts go first, so that the commands of a connection keep their order. */
static struct command *first_due(struct queue *q)
{
	struct fair_item *turn = fair_first(&q->fresh);

	while (q->next && (q->next->flying || !q->next->deadline))
		q->next = TAILQ_NEXT(q->next, link);
	return q->next ? : turn ? container_of(turn, struct command, turn) : NULL;
}

static bool has_room_for(const struct queue *q, const struct command *c)
{
	return q->flying_bytes < FLYING_BYTES && budget_is_open(&q->budget) &&
	       q->flying + c->length / PIECE_MAX + asks_for_rise(c) < q->slots;
}

static bool queue_submit(struct queue *q)
{
	const size_t before = q->flying;
	struct command *c;

	if (q->sending && !q->paused)
		submit_pieces(q->sending);
	while (!q->sending && !q->paused && (c = first_due(q)) && has_room_for(q, c)) {
		if (c == q->next)
			q->next = TAILQ_NEXT(c, link);
		else
			fair_take(&q->fresh);
		c->deadline = deadline_of(c);
		if (c->call && c->call->ended) {
			command_end(c, ERR_NONE);
			command_free_if_done(c);
		} else if (asks_for_rise(c) && !submit_rise(c)) {
			break;
		} else if (is_whole(c)) {
			submit_value(c, c->value, VALUE_HEAD + c->length, true);
		} else {
			begin_pieces(c);
		}
	}
	budget_end_burst(&q->budget, server.now);
	return q->flying > before;
}

bool commands_submit(void)
{
	bool submitted = false;
	struct queue *q;

	if (!TAILQ_EMPTY(&queues[SHORT].commands))
		window_share();
	for (q = queues; q < queues + QUEUES; q++)
		submitted |= queue_submit(q);
	return submitted;
}

static void queue_expire(struct queue *q, uint64_t now)
{
	struct command *c, *later;

	for (c = TAILQ_FIRST(&q->commands); c; c = later) {
		later = TAILQ_NEXT(c, link);
		if (deadline_of(c) <= now || (c->call && c->call->ended))
			command_end(c, ERR_TIMEOUT);
		command_free_if_done(c);
	}
}

void commands_tick(void)
{
	struct queue *q;

	for (q = queues; q < queues + QUEUES; q++) {
		/* Timeouts empty a queue only until the next calls of their lane arrive. */
		if (!TAILQ_EMPTY(&q->commands))
			q->busy_at = server.now;
		else if (server.now - q->busy_at >= SECOND)
			q->moved_at = server.now;
		queue_expire(q, server.now);
		q->paused = false;
		q->next = TAILQ_FIRST(&q->commands);
		server.has_work |= !!q->next;
	}
}

uint64_t commands_standstill(void)
{
	uint64_t since = server.now;
	const struct queue *q;

	for (q = queues; q < queues + QUEUES; q++)
		since = MIN(since, q->moved_at);
	return server.now - since;
}

void commands_abandon(void)
{
	struct command *c, *later;
	struct queue *q;

	for (q = queues; q < queues + QUEUES; q++) {
		for (c = TAILQ_FIRST(&q->commands); c; c = later) {
			later = TAILQ_NEXT(c, link);
			if (c->flying)
				command_end(c, ERR_TIMEOUT);
			c->flying = 0;
			c->stored = 0;
			c->id = 0;
			command_free_if_done(c);
		}
		q->flying = 0;
		q->flying_bytes = 0;
		q->budget = (struct budget){ 0 };
		q->sending = NULL;
	}
	window_abandon();
}

void commands_close(void)
{
	struct queue *q;

	for (q = queues; q < queues + QUEUES; q++)
		queue_expire(q, UINT64_MAX);
}
