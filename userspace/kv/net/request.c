// SPDX-License-Identifier: GPL-2.0
/* The request of a call: its header, and its messages in the framing of gRPC or as JSON. */
#include <ctype.h>
#include <stdlib.h>
#include <zlib.h>

#include "call.h"

#define PATH_LONGEST	1024

/* At most eight digits, and a letter for the unit. */
static uint64_t deadline_of(struct bytes value)
{
	static const uint64_t nanoseconds[] = {
		1, 1000, 1000000, 1000000000, 60000000000, 3600000000000,
	};
	static const char units[] = "numSMH";
	const char *unit = NULL;
	uint64_t count = 0;
	size_t i;

	if (value.length > 1 && value.length < 10)
		unit = memchr(units, value.data[value.length - 1], strlen(units));
	if (!unit)
		return 0;
	for (i = 0; i < value.length - 1; i++) {
		if (value.data[i] < '0' || value.data[i] > '9')
			return 0;
		count = count * 10 + value.data[i] - '0';
	}
	return clock_now() + (unit == units ? count / 1000 :
					      count * (nanoseconds[unit - units] / 1000));
}

/* Both protocols have checked the digits. */
static size_t body_length_of(struct bytes value)
{
	size_t i, length = 0;

	for (i = 0; i < value.length && value.data[i] >= '0'; i++)
		length = length < SIZE_MAX / 10 ? length * 10 + value.data[i] - '0' : SIZE_MAX;
	return length;
}

/* The first line of HTTP/1.1 may have a whole URL. */
static struct bytes path_of(struct bytes target)
{
	const uint8_t *end = target.data + MIN(target.length, PATH_LONGEST), *path = NULL;

	if (target.length && *target.data != '/')
		path = memmem(target.data, (size_t)(end - target.data), "//", 2);
	if (path)
		path = memchr(path + 2, '/', (size_t)(end - path - 2));
	path = path ? : target.data;
	return (struct bytes){ path, (size_t)(end - path) };
}

/* Of @scheme and the spaces after it, or 0 if @value does not begin with them. */
static size_t scheme_length(struct bytes value, const char *scheme)
{
	size_t n = strlen(scheme);

	if (value.length <= n || value.data[n] != ' ' ||
	    strncasecmp((const char *)value.data, scheme, n))
		return 0;
	while (n < value.length && value.data[n] == ' ')
		n++;
	return n;
}

/* As in etcd, "token" counts before "authorization". A password may be for a proxy, and is last. */
static void take_token(struct call *c, struct bytes value, bool replaces)
{
	const size_t bearer = scheme_length(value, "Bearer");

	if (!value.length || (c->identity.token && !c->identity.is_basic && !replaces))
		return;
	c->identity.is_basic = scheme_length(value, "Basic");
	value = (struct bytes){ value.data + bearer, value.length - bearer };
	free(c->identity.token);
	c->identity.token = text_of("%.*s", (int)MIN(value.length, TOKEN_LONGEST), value.data);
}

/* @name is in lower case. HTTP/1.1 passes its first line under the names of HTTP/2. */
void call_header(struct call *c, struct bytes name, struct bytes value)
{
	static const char grpc[] = "application/grpc";

	if (bytes_are(name, ":path")) {
		value = path_of(value);
		c->path = pool_resize(c->path, value.length + 1);
		memcpy(c->path, value.data, value.length);
		c->path[value.length] = '\0';
	} else if (bytes_are(name, ":method")) {
		c->verb = bytes_are(value, "POST") ? VERB_POST :
			  bytes_are(value, "GET") ? VERB_GET :
			  bytes_are(value, "HEAD") ? VERB_HEAD : VERB_OTHER;
	} else if (bytes_are(name, "content-type")) {
		value.length = MIN(value.length, strlen(grpc));
		c->is_grpc = c->stream && bytes_are(value, grpc);
	} else if (bytes_are(name, "hasleader") || bytes_are(name, "grpc-metadata-hasleader")) {
		c->needs_leader = bytes_are(value, "true");
	} else if (bytes_are(name, "client-api-version")) {
		if (value.length == 3 && !memcmp(value.data, "3.", 2) && isdigit(value.data[2]))
			c->client_version = (uint8_t)(1 + value.data[2] - '0');
	} else if (bytes_are(name, "token") || bytes_are(name, "grpc-metadata-token")) {
		take_token(c, value, true);
	} else if (bytes_are(name, "authorization") ||
		   bytes_are(name, "grpc-metadata-authorization")) {
		take_token(c, value, false);
	} else if (bytes_are(name, "grpc-encoding")) {
		c->is_gzip = bytes_are(value, "gzip");
	} else if (bytes_are(name, "grpc-timeout")) {
		c->deadline = deadline_of(value);
	} else if (bytes_are(name, "content-length")) {
		c->body_length = body_length_of(value);
	} else if (bytes_are(name, "sec-websocket-key")) {
		c->wants_websocket = true;
	} else if (bytes_are(name, "origin")) {
		c->from_web_page = true;
	}
}

static void too_long(struct call *c, size_t length)
{
	refusal_note(REFUSED_REQUEST, c->conn, NULL);
	call_end(c, CODE_EXHAUSTED, "grpc: received message larger than max (%zu vs. %zu)", length,
		 MESSAGE_MAX);
}

void call_refuse_body(struct call *c)
{
	too_long(c, c->body_length);
}

static bool takes_many(const struct call *c)
{
	return c->is_stream && !c->takes_one;
}

static bool wants_input(const struct call *c)
{
	return !c->ended && c->encoding != AS_PAGE && !c->input_ended &&
	       (takes_many(c) || !c->has_input);
}

static void deliver(struct call *c, struct bytes message)
{
	const unsigned int holds = c->holds;
	size_t kept;

	c->has_input = true;
	kept = call_server->message(c, message);
	lane_leave(c);
	if (c->holds > holds)
		lane_charge(c, kept);
}

static void deliver_gzip(struct call *c, struct bytes packed)
{
	static uint8_t message[MESSAGE_MAX + 1];
	z_stream z = {
		.next_in = (uint8_t *)packed.data, .avail_in = (uInt)packed.length,
		.next_out = message, .avail_out = sizeof(message),
	};
	int rc;

	/* 16 selects the header of gzip. */
	rc = inflateInit2(&z, 16 + MAX_WBITS) ? : inflate(&z, Z_FINISH);
	inflateEnd(&z);
	if (!z.avail_out)
		too_long(c, sizeof(message));
	else if (rc != Z_STREAM_END || z.avail_in)
		call_fail(c, ERR_MALFORMED);
	else
		deliver(c, (struct bytes){ message, z.total_out });
}

/* A complete message of gzip ends with its true size, which inflate() checks. */
static size_t frame_cost(struct bytes b, size_t length)
{
	uint32_t size;

	if (!b.data[0] || length < sizeof(size) || length > b.length - FRAME_HEAD)
		return length;
	memcpy(&size, b.data + FRAME_HEAD + length - sizeof(size), sizeof(size));
	return MAX(length, MIN(le32toh(size), MESSAGE_MAX));
}

/* Both return the length of the first message, or 0 if it is not complete or must wait. */
static size_t take_frame(struct call *c, struct bytes b)
{
	size_t length;

	if (b.length < FRAME_HEAD)
		return 0;
	length = (size_t)number_get(b.data + 1, 4);
	if (length > MESSAGE_MAX)
		too_long(c, length);
	else if (b.data[0] && !c->is_gzip)
		call_end(c, CODE_UNIMPLEMENTED, "paxos-kv takes no compression other than gzip");
	if (c->ended || !lane_enter(c, frame_cost(b, length)) || length > b.length - FRAME_HEAD)
		return 0;
	(b.data[0] ? deliver_gzip : deliver)(c, (struct bytes){ b.data + FRAME_HEAD, length });
	return FRAME_HEAD + length;
}

static size_t take_json(struct call *c, struct bytes b)
{
	const size_t length = json_scan(&c->scan, b);
	struct buffer message = { NULL };
	char *why;

	if ((length ? : b.length) > JSON_MAX)
		too_long(c, length ? : b.length);
	if (c->ended || (!length && b.length <= CALL_SHORT))
		return 0;
	if (!lane_enter(c, length ? : MIN(c->body_length ? : JSON_MAX, JSON_MAX)) || !length)
		return 0;
	why = json_to_wire(c->takes, (struct bytes){ b.data, length }, &message);
	if (why)
		call_end(c, CODE_INVALID, "%s", why);
	else if (message.length > MESSAGE_MAX)
		too_long(c, message.length);
	else
		deliver(c, buffer_bytes(&message));
	free(why);
	buffer_free(&message);
	return length;
}

void call_input(struct call *c, struct bytes b)
{
	const bool continues = c->in.length;
	size_t length = 1;

	if (continues) {
		buffer_add(&c->in, b.data, b.length);
		b = buffer_bytes(&c->in);
	}
	while (length && b.length && wants_input(c) && !c->ticket.waits) {
		length = c->encoding == AS_GRPC ? take_frame(c, b) : take_json(c, b);
		b = (struct bytes){ b.data + length, b.length - length };
	}
	if (!wants_input(c) || !b.length)
		buffer_free(&c->in);
	else if (continues)
		buffer_consume(&c->in, c->in.length - b.length);
	else
		buffer_add(&c->in, b.data, b.length);
	call_took_input(c);
}

void call_input_end(struct call *c)
{
	c->request_ended = true;
	if (c->ticket.waits)
		return;
	if (wants_input(c)) {
		if (c->encoding == AS_GRPC && (c->in.length || !takes_many(c)))
			call_end(c, CODE_INTERNAL, "unexpected EOF");
		else if (c->scan.began)
			call_end(c, CODE_INVALID, "unexpected EOF");
		else if (!takes_many(c))
			deliver(c, (struct bytes){ NULL });
	}
	c->input_ended = true;
	lane_leave(c);
	call_took_input(c);
}

static void resume(struct call *c)
{
	call_input(c, (struct bytes){ NULL });
	if (c->request_ended)
		call_input_end(c);
	c->conn->protocol->wake(c->conn, c);
	conn_touch(c->conn);
}

bool calls_resume(void)
{
	return lanes_admit(resume);
}
