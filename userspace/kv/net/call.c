// SPDX-License-Identifier: GPL-2.0
/* Calls: their life, their responses as gRPC or JSON, and the limit for all their buffers. */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "call.h"

#define BUFFERS_MAX	(512 * MIB)
#define UNSENT_EASY	(64 * MIB)	/* with more in all calls, each gets less room */
#define UNSENT_MAX	(128 * MIB)	/* with more, none gets any */
#define CONN_SHARE	(4 * MIB)	/* for one connection, between these two */
#define KEPT_MAX	(32 * MIB)	/* with more, no call gets room if it needs memory */
#define PART_MAX	(256 * KIB)
#define CALLS_MAX	65536
#define UNREAD_TIME	(60 * SECOND)
#define HOGGING_TIME	(10 * SECOND)	/* replaces it while other calls wait for room */

const struct call_server *call_server;

static LIST_HEAD(, call) calls;
static TAILQ_HEAD(, call) starved = TAILQ_HEAD_INITIALIZER(starved);
static size_t n_calls, buffered, all_kept;
/* Each call counts only up to a bound, so that one long answer stops no watch or list. */
static size_t bounded_unsent;
static uint64_t all_sent;
static bool has_new_room;
/* The time of the last tick, without long pauses of the process, which are no fault of clients. */
static uint64_t awake = 1;

static void wake(struct call *c)
{
	c->conn->protocol->wake(c->conn, c);
	conn_touch(c->conn);
}

static size_t memory_of(const struct call *c)
{
	return c->in.consumed + c->in.room + c->out.consumed + c->out.room;
}

static void recount(struct call *c)
{
	size_t unsent = c->out.consumed + c->out.room;

	/* Such a call cannot wait for room, so it takes all at the start. */
	if (call_collects(c) && !c->ended)
		unsent = MAX(unsent, MIN(unsent + 2 * c->owed, CALL_CHUNK_MAX));
	bounded_unsent += MIN(unsent, CALL_CHUNK_MAX) - MIN(c->unsent, CALL_CHUNK_MAX);
	buffered += memory_of(c) - c->charged;
	c->charged = memory_of(c);
	c->conn->unsent += unsent - c->unsent;
	has_new_room |= unsent < c->unsent;
	c->unsent = unsent;
}

static void set_want(struct call *c, enum want want)
{
	if (c->wants == want)
		return;
	if (c->wants == WANTS_SHARE)
		TAILQ_REMOVE(&starved, c, starved_link);
	if (want == WANTS_SHARE)
		TAILQ_INSERT_TAIL(&starved, c, starved_link);
	c->wants = want;
}

static bool has_share(const struct call *c)
{
	return bounded_unsent < (c->conn->unsent < CONN_SHARE ? UNSENT_MAX : UNSENT_EASY) &&
	       (!c->needs_memory || all_kept < KEPT_MAX);
}

void call_keep(struct call *c, size_t bytes)
{
	all_kept += bytes - c->kept;
	has_new_room |= bytes < c->kept;
	c->kept = bytes;
}

size_t call_room(struct call *c)
{
	const size_t room = bounded_unsent < UNSENT_EASY ? PART_MAX : CALL_SHORT;

	if (c->ended)
		return 0;
	if (call_collects(c) || (c->out.length < room && has_share(c)))
		return room;
	set_want(c, c->out.length < room ? WANTS_SHARE : WANTS_READER);
	return 0;
}

static void offer_room(struct call *c)
{
	set_want(c, WANTS_NOTHING);
	call_server->drained(c);
}

void calls_offer_room(void)
{
	struct call *c, *later;

	for (c = has_new_room ? TAILQ_FIRST(&starved) : NULL; c; c = later) {
		later = TAILQ_NEXT(c, starved_link);
		if (has_share(c) || call_collects(c))
			offer_room(c);
	}
	has_new_room = false;
}

/* The input stays, because call_input() may be at work on it. */
static void give_up(struct call *c, enum refusal why)
{
	refusal_note(why, c->conn, NULL);
	c->aborted |= !!c->out.length;
	buffer_free(&c->out);
	call_fail(c, ERR_SLOW_CLIENT);
	recount(c);
	wake(c);
}

/*
 * Count the bytes that @grown has gained. If all calls have too many, end those that had the most
 * before. So clients that do not read, or never finish a message, cost the others nothing (E16).
 */
static void make_room(struct call *grown)
{
	struct call *c, *largest;

	while (buffered - grown->charged + memory_of(grown) > BUFFERS_MAX) {
		largest = NULL;
		for (c = LIST_FIRST(&calls); c; c = LIST_NEXT(c, link))
			if (c->charged > (largest ? largest->charged : 0))
				largest = c;
		if (!largest)
			break;
		if (largest != grown)
			buffer_free(&largest->in);
		give_up(largest, REFUSED_BUFFERS);
		/* Its error may take a few bytes, which must not make it the largest again. */
		buffered -= largest->charged;
		largest->charged = 0;
	}
	recount(grown);
}

struct call *call_open(struct conn *conn)
{
	struct call *c = memset(pool_take(sizeof(*c)), 0, sizeof(*c));

	c->conn = conn;
	conn->calls++;
	conn->idle_since = 0;
	LIST_INSERT_HEAD(&calls, c, link);
	n_calls++;
	return c;
}

static void call_free(struct call *c)
{
	free(c->identity.token);
	free(c->identity.name);
	pool_give(c);
}

void call_close(struct call *c)
{
	if (!c->ended)
		c->code = CODE_CANCELED;
	c->ended = true;
	call_server->gone(c);
	LIST_REMOVE(c, link);
	set_want(c, WANTS_NOTHING);
	n_calls--;
	lane_disconnect(c);
	c->conn->calls--;
	c->conn->streams -= c->is_stream;
	buffer_free(&c->in);
	buffer_free(&c->out);
	recount(c);
	if (c->writer.inner)
		json_abandon(&c->writer);
	c->conn = NULL;
	pool_give(c->path);
	free(c->message);
	if (!c->holds)
		call_free(c);
}

void call_begin(struct call *c)
{
	c->conn->deadline = 0;
	if (!c->path)
		c->path = memset(pool_take(1), 0, 1);
	call_server->begin(c);
	c->conn->streams += c->is_stream;
	if (c->ended)
		return;
	if (c->encoding != AS_PAGE && !seat_take(c->conn, true)) {
		call_end(c, CODE_UNAVAILABLE, "paxos-kv: too many connections");
	} else if (n_calls > CALLS_MAX || (c->is_stream && c->conn->streams > CALL_STREAMS_MAX)) {
		refusal_note(n_calls > CALLS_MAX ? REFUSED_CALLS : REFUSED_STREAMS, c->conn, NULL);
		call_fail(c, ERR_BUSY);
	} else if (call_has_long_body(c)) {
		call_refuse_body(c);
	}
}

void call_hold(struct call *c)
{
	c->holds++;
}

/* A watch outlasts its input. Any other stream ends after the last answer. */
static void end_if_done(struct call *c)
{
	if (c->is_stream && c->input_ended && !c->holds && !c->job)
		call_fail(c, ERR_NONE);
}

void call_release(struct call *c)
{
	lane_refund(c);
	if (!--c->holds && !c->conn)
		call_free(c);
	else
		end_if_done(c);
}

void call_took_input(struct call *c)
{
	/* The long requests of a connection take turns, so each speaks for all. */
	if (c->ticket.lane == LANE_LONG)
		c->conn->heard_at = awake;
	make_room(c);
	end_if_done(c);
}

void call_sent(struct call *c, size_t length)
{
	buffer_consume(&c->out, length);
	if (!c->out.length)
		buffer_free(&c->out);
	c->unread_since = 0;
	recount(c);
	c->conn->read_in = awake;
	if (c->wants == WANTS_READER && (c->out.length < CALL_SHORT || call_collects(c)))
		offer_room(c);
}

static void begin_response(struct call *c, unsigned int status)
{
	if (c->status)
		return;
	c->status = status;
	c->content_type = c->encoding == AS_GRPC ? "application/grpc" : "application/json";
}

void call_send_begin(struct call *c, size_t length)
{
	/* Protocol buffers allow no more, and the frame of gRPC has only four bytes for it. */
	if (length > INT32_MAX)
		call_fail(c, ERR_LONG_ANSWER);
	if (c->ended)
		return;
	begin_response(c, 200);
	c->owed = length;
	if (c->encoding == AS_GRPC) {
		buffer_reserve(&c->out, FRAME_HEAD + MIN(length, CALL_SHORT));
		number_put(buffer_extend(&c->out, FRAME_HEAD), length, FRAME_HEAD);
	} else if (c->is_stream) {
		buffer_add_text(&c->out, "{\"result\":");
		recount(c);
	}
}

static void add_part(struct call *c, struct bytes part)
{
	if (c->ended)
		return;
	if (part.length > c->owed)
		return call_end(c, CODE_INTERNAL, "paxos-kv: the answer exceeds its length");
	c->owed -= part.length;
	all_sent += part.length;
	if (c->encoding == AS_GRPC) {
		buffer_add(&c->out, part.data, part.length);
	} else if (!c->owed && !c->is_stream && !c->writer.began && !c->writer.inner) {
		json_from_wire(c->gives, part, &c->out);
	} else {
		json_add_part(&c->writer, c->gives, part, &c->out);
		if (!c->owed)
			json_end(&c->writer, &c->out);
		if (!c->owed && c->is_stream)
			buffer_add_text(&c->out, "}\n");
	}
	/* A call that is no stream ends with its message. */
	c->ended = !c->owed && !c->is_stream;
	make_room(c);
	wake(c);
}

void call_send_part(struct call *c, struct bytes part)
{
	if (part.length)
		add_part(c, part);
}

void call_send(struct call *c, struct bytes message)
{
	call_send_begin(c, message.length);
	add_part(c, message);
}

const char *status_text(unsigned int status)
{
	static const struct {
		unsigned int status;
		const char *text;
	} texts[] = {
		{ 200, "OK" }, { 400, "Bad Request" }, { 401, "Unauthorized" },
		{ 403, "Forbidden" }, { 404, "Not Found" },
		{ 405, "Method Not Allowed" }, { 429, "Too Many Requests" },
		{ 501, "Not Implemented" }, { 503, "Service Unavailable" },
		{ 504, "Gateway Timeout" },
	};
	size_t i;

	for (i = 0; i < ARRAY_SIZE(texts); i++)
		if (texts[i].status == status)
			return texts[i].text;
	return "Internal Server Error";
}

static unsigned int status_of(enum code code)
{
	switch (code) {
	case CODE_OK:
		return 200;
	case CODE_INVALID:
	case CODE_OUT_OF_RANGE:
	case CODE_PRECONDITION:
		return 400;
	case CODE_DEADLINE:
		return 504;
	case CODE_UNAUTHENTICATED:
		return 401;
	case CODE_DENIED:
		return 403;
	case CODE_NOT_FOUND:
		return 404;
	case CODE_EXHAUSTED:
		return 429;
	case CODE_UNIMPLEMENTED:
		return 501;
	case CODE_UNAVAILABLE:
		return 503;
	default:
		return 500;
	}
}

/* Some clients read the text from "error", and others from "message". */
static void add_json_error(struct call *c)
{
	const unsigned int status = status_of(c->code);
	const struct bytes text = text_bytes(c->message);

	if (c->is_stream && (c->has_input || c->code != CODE_INVALID)) {
		buffer_print(&c->out, "{\"error\":{\"grpc_code\":%d,\"http_code\":%u,\"message\":",
			     c->code, status);
		json_add_string(&c->out, text);
		buffer_print(&c->out, ",\"http_status\":\"%s\"}}\n", status_text(status));
		return;
	}
	buffer_add_text(&c->out, "{\"error\":");
	json_add_string(&c->out, text);
	buffer_print(&c->out, ",\"code\":%d,\"message\":", c->code);
	json_add_string(&c->out, text);
	buffer_add_text(&c->out, "}");
}

void call_end(struct call *c, enum code outcome, const char *format, ...)
{
	char text[512];
	va_list args;

	if (c->ended)
		return;
	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	c->ended = true;
	lane_leave(c);
	c->code = outcome;
	/* No outcome can follow half a message. */
	c->aborted |= !!c->owed;
	c->message = text_of("%s", text);
	begin_response(c, c->encoding == AS_GRPC ? 200 : status_of(outcome));
	if (outcome && c->encoding != AS_GRPC && c->verb != VERB_HEAD)
		add_json_error(c);
	/* The call stays open while its client does not read, but the server can free its part. */
	if (c->kept)
		offer_room(c);
	recount(c);
	wake(c);
}

void call_note_refusal(struct call *c, enum error error)
{
	static const struct {
		enum error error;
		enum refusal kind;
	} refusals[] = {
		{ ERR_TOO_LARGE, REFUSED_REQUEST }, { ERR_LONG_ANSWER, REFUSED_ANSWER },
		{ ERR_NO_LEADER, REFUSED_NO_LEADER }, { ERR_TIMEOUT, REFUSED_TIMEOUT },
		{ ERR_LOGIN, REFUSED_PASSWORD }, { ERR_NO_PASSWORD, REFUSED_PASSWORD },
		{ ERR_USER_EMPTY, REFUSED_RIGHT }, { ERR_TOKEN, REFUSED_RIGHT },
		{ ERR_DENIED, REFUSED_RIGHT }, { ERR_GUARDED, REFUSED_RIGHT },
		{ ERR_LOCAL_USER, REFUSED_RIGHT }, { ERR_WEB_PAGE, REFUSED_RIGHT },
		{ ERR_OVERTAKEN, REFUSED_OVERTAKEN },
	};
	size_t i;

	for (i = 0; !c->ended && i < ARRAY_SIZE(refusals); i++)
		if (refusals[i].error == error)
			refusal_note(refusals[i].kind, c->conn, NULL);
}

void call_fail(struct call *c, enum error error)
{
	call_note_refusal(c, error);
	call_end(c, error_code(error), "%s", error_text(error));
}

void call_page(struct call *c, unsigned int status, const char *type, struct bytes body)
{
	if (c->ended)
		return;
	c->status = status;
	c->content_type = type;
	c->ended = true;
	if (c->verb != VERB_HEAD)
		buffer_add(&c->out, body.data, body.length);
	recount(c);
	wake(c);
}

static bool waits_for_server(const struct call *c)
{
	return call_collects(c) ||
	       (c->conn->read_in == awake && c->conn->protocol->is_open(c->conn, c));
}

static uint64_t patience_with(const struct call *c)
{
	const bool hogs = (c->unsent >= CALL_SHORT && !has_share(c)) ||
			  (c->kept >= CALL_SHORT && all_kept >= KEPT_MAX);

	return hogs && !TAILQ_EMPTY(&starved) ? HOGGING_TIME : UNREAD_TIME;
}

void calls_tick(uint64_t now, bool leaderless)
{
	static uint64_t last;
	struct call *c;

	for (c = LIST_FIRST(&calls); c; c = LIST_NEXT(c, link)) {
		if (c->out.length && (!c->unread_since || waits_for_server(c)))
			c->unread_since = awake;
		if (c->out.length && awake - c->unread_since >= patience_with(c))
			give_up(c, REFUSED_UNREAD);
		if (c->ticket.reserved && awake - c->conn->heard_at >= HOGGING_TIME &&
		    lane_has_queue(LANE_LONG))
			give_up(c, REFUSED_UNSENT);
		if (c->encoding == AS_PAGE)
			continue;
		if (c->deadline && now >= c->deadline)
			call_fail(c, ERR_DEADLINE);
		else if (leaderless && c->needs_leader && c->is_stream)
			call_fail(c, ERR_NO_LEADER);
	}
	awake += MIN(now - last, SECOND);
	last = now;
}

void calls_time_out(uint64_t since)
{
	struct call *c;

	for (c = LIST_FIRST(&calls); c; c = LIST_NEXT(c, link))
		if (c->ticket.waits && c->ticket.since <= since)
			call_fail(c, ERR_TIMEOUT);
}

void calls_visit(void (*visit)(struct call *c))
{
	struct call *c;

	for (c = LIST_FIRST(&calls); c; c = LIST_NEXT(c, link))
		visit(c);
}

void calls_fail(enum error error)
{
	struct call *c;

	for (c = LIST_FIRST(&calls); c; c = LIST_NEXT(c, link))
		if (c->encoding != AS_PAGE)
			call_fail(c, error);
}

uint64_t calls_sent(void)
{
	return all_sent;
}
