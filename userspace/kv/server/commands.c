// SPDX-License-Identifier: GPL-2.0
/*
 * Requests that go through the log. A command is submitted again only if it was certainly not
 * applied. If its outcome is not known, the client gets "request timed out" (E12).
 */
#include <stdlib.h>

#include "server.h"

#define VALUE_MAX	(PAXOS_VALUE_MAX - sizeof(TOPIC))
#define PIECE_MAX	(VALUE_MAX - VALUE_HEAD - PIECE_HEAD)
#define ETCD_OVERHEAD	13	/* bytes that etcd adds to a request before it checks the size */

struct command {
	TAILQ_ENTRY(command) link;
	struct call *call;	/* NULL = no client waits for it */
	enum errand *errand;
	uint64_t deadline;
	uint64_t id;		/* of its pieces */
	size_t length;		/* of the entry */
	size_t stored;		/* bytes in the pieces that are known to be in the log */
	unsigned int flying;	/* values for which the handle has no result yet */
	bool gap;		/* a piece of this attempt has failed */
	bool applied;
	bool ended;
	uint8_t value[];	/* room for the head, and the entry */
};

static TAILQ_HEAD(, command) commands = TAILQ_HEAD_INITIALIZER(commands);
static struct command *next;	/* no earlier command is due */
static size_t count, bytes, flying;
static bool paused;		/* until the next tick, after a refusal */

void command_add(struct call *call, const Kv__Entry *entry, enum errand *errand)
{
	const size_t length = kv__entry__get_packed_size(entry);
	struct command *c;

	if (call && entry->is_case != KV__ENTRY__IS_IMPORT && length + ETCD_OVERHEAD > REQUEST_MAX)
		return call_fail(call, ERR_TOO_LARGE);
	if (call && (count >= WAITING_MAX || bytes + length > WAITING_BYTES))
		return call_fail(call, ERR_BUSY);
	c = reallocate(NULL, sizeof(*c) + VALUE_HEAD + length);
	*c = (struct command){ .call = call, .errand = errand, .length = length };
	c->deadline = clock_now() + REQUEST_TIME;
	kv__entry__pack(entry, c->value + VALUE_HEAD);
	if (call)
		call_hold(call);
	else
		*errand = ERRAND_BUSY;
	TAILQ_INSERT_TAIL(&commands, c, link);
	next = next ? : c;
	count++;
	bytes += length;
	server.has_work = true;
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
}

static void command_free_if_done(struct command *c)
{
	if (!c->ended || c->flying)
		return;
	if (next == c)
		next = TAILQ_NEXT(c, link);
	if (c->errand)
		*c->errand = c->applied ? ERRAND_APPLIED : ERRAND_IDLE;
	TAILQ_REMOVE(&commands, c, link);
	count--;
	bytes -= c->length;
	free(c);
}

/* Returns the place for the result, or NULL if no client waits for it. */
struct answer *command_answer(void *command)
{
	const struct command *c = command;

	return c && c->call && !c->call->ended ? answer_begin() : NULL;
}

void command_applied(void *command, enum error error)
{
	struct command *c = command;

	c->applied = true;
	if (c->call && !c->call->ended)
		answer_send(c->call, error);
	command_end(c, ERR_NONE);
}

static void pause_after(const char *why)
{
	group_complain(why);
	paused = true;
}

static void value_done(struct command *c)
{
	c->flying--;
	flying--;
	server.has_work |= !!next;
	command_free_if_done(c);
}

static void piece_done(const struct paxosnl_receipt *receipt, void *command)
{
	struct command *c = command;

	c->gap |= !!receipt->status;
	if (!c->gap)
		c->stored += PIECE_MAX;
	value_done(c);
}

static void command_done(const struct paxosnl_receipt *receipt, void *command)
{
	if (receipt->status == PAXOSNL_REFUSED || receipt->status == PAXOSNL_FAILED)
		pause_after(receipt->why);
	else
		command_end(command, ERR_TIMEOUT);
	value_done(command);
}

static bool submit_value(struct command *c, uint8_t *value, size_t length, bool last)
{
	value[0] = (uint8_t)server.store->state.format;
	value[1] = value == c->value ? VALUE_WHOLE : VALUE_PIECE;
	value[2] = (uint8_t)server.info.node;
	if (last ? paxosnl_log_execute_begin(server.log, TOPIC, value, length, command_done, c) :
		   paxosnl_log_submit(server.log, TOPIC, value, length, piece_done, c)) {
		pause_after(paxosnl_log_error(server.log));
		return false;
	}
	c->flying++;
	flying++;
	return true;
}

static void submit_pieces(struct command *c)
{
	static uint8_t value[VALUE_MAX];
	uint8_t *head = value + VALUE_HEAD;
	size_t offset, length;

	c->id = c->id ? : random_id();
	c->gap = false;
	for (offset = c->stored; offset < c->length; offset += length) {
		length = MIN(c->length - offset, PIECE_MAX);
		number_put(head, c->id, 8);
		number_put(head + 8, offset, 4);
		number_put(head + 12, c->length, 4);
		memcpy(head + PIECE_HEAD, c->value + VALUE_HEAD + offset, length);
		if (!submit_value(c, value, VALUE_HEAD + PIECE_HEAD + length,
				  offset + length == c->length))
			return;
	}
}

bool commands_submit(void)
{
	const size_t before = flying;
	struct command *c;

	while (!paused && next && flying + next->length / PIECE_MAX < PAXOSNL_IN_FLIGHT) {
		c = next;
		next = TAILQ_NEXT(c, link);
		if (c->flying)
			continue;
		if (c->call && c->call->ended) {
			command_end(c, ERR_NONE);
			command_free_if_done(c);
		} else if (VALUE_HEAD + c->length <= VALUE_MAX) {
			submit_value(c, c->value, VALUE_HEAD + c->length, true);
		} else {
			submit_pieces(c);
		}
	}
	return flying > before;
}

static void commands_expire(uint64_t now)
{
	struct command *c, *later;

	for (c = TAILQ_FIRST(&commands); c && c->deadline <= now; c = later) {
		later = TAILQ_NEXT(c, link);
		command_end(c, ERR_TIMEOUT);
		command_free_if_done(c);
	}
}

void commands_tick(void)
{
	commands_expire(server.now);
	paused = false;
	next = TAILQ_FIRST(&commands);
	server.has_work |= !!next;
}

void commands_abandon(void)
{
	struct command *c, *later;

	for (c = TAILQ_FIRST(&commands); c; c = later) {
		later = TAILQ_NEXT(c, link);
		if (c->flying)
			command_end(c, ERR_TIMEOUT);
		c->flying = 0;
		c->stored = 0;
		c->id = 0;
		command_free_if_done(c);
	}
	flying = 0;
}

void commands_close(void)
{
	commands_expire(UINT64_MAX);
}
