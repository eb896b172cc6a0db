// SPDX-License-Identifier: GPL-2.0
/* HTTP/1.1, with llhttp. A connection has one call at a time. */
#include <ctype.h>
#include <llhttp.h>
#include <stdlib.h>

#include "call.h"

#define HEADER_MAX	(80 * KIB)
#define PIPELINE_MAX	(64 * KIB)	/* bytes of later requests that are read ahead */
#define LINE_KEPT	KIB		/* the buffers of a longer header line are freed */

struct exchange {
	llhttp_t parser;
	struct conn *conn;
	struct call *call;
	struct buffer name, value;	/* of the header line that is being read */
	struct buffer later;		/* input after the call's request */
	size_t overhead;		/* bytes since the request began, or since its last data */
	uint64_t data_left;		/* bytes of the body or its chunk; all else is lines */
	bool in_body;			/* or in its trailer */
	bool after_cr;
	bool expects;			/* the client waits for "100 Continue" */
	bool keeps_alive;
	bool has_request;		/* the call's request is complete */
	bool chunked;
	size_t chunk_left;		/* bytes of the present chunk that are not sent */
	bool has_response;		/* all of the response is in the connection's output */
};

static void clear_line(struct buffer *b)
{
	if (b->room > LINE_KEPT)
		buffer_free(b);
	else
		buffer_clear(b);
}

static int on_line_end(llhttp_t *parser)
{
	struct exchange *x = parser->data;
	size_t i;

	buffer_reserve(&x->value, 0);
	for (i = 0; i < x->name.length; i++)
		x->name.data[i] = (uint8_t)tolower(x->name.data[i]);
	x->expects |= bytes_are(buffer_bytes(&x->name), "expect");
	if (!x->in_body)
		call_header(x->call, buffer_bytes(&x->name), buffer_bytes(&x->value));
	clear_line(&x->name);
	clear_line(&x->value);
	return 0;
}

static int on_begin(llhttp_t *parser)
{
	struct exchange *x = parser->data;

	x->call = call_open(x->conn);
	x->expects = false;
	buffer_add_text(&x->name, ":path");
	return 0;
}

static int on_name(llhttp_t *parser, const char *data, size_t length)
{
	struct exchange *x = parser->data;

	buffer_add(&x->name, data, length);
	return 0;
}

static int on_value(llhttp_t *parser, const char *data, size_t length)
{
	struct exchange *x = parser->data;

	buffer_add(&x->value, data, length);
	return 0;
}

static int on_header_end(llhttp_t *parser)
{
	struct exchange *x = parser->data;

	x->in_body = true;
	x->data_left = parser->content_length;
	call_header(x->call, text_bytes(":method"), text_bytes(llhttp_method_name(parser->method)));
	/* The server may decline an upgrade, and then reads the body as usual. */
	parser->upgrade = 0;
	x->keeps_alive = llhttp_should_keep_alive(parser);
	call_begin(x->call);
	/* A client that is not invited may send its body or not, so no request can follow. */
	if (x->expects && call_has_long_body(x->call)) {
		x->keeps_alive = false;
		x->call->closes = true;
	} else if (x->expects) {
		buffer_add_text(conn_out(x->conn), "HTTP/1.1 100 Continue\r\n\r\n");
	}
	return 0;
}

static int on_chunk(llhttp_t *parser)
{
	struct exchange *x = parser->data;

	x->data_left = parser->content_length;
	return 0;
}

static int on_body(llhttp_t *parser, const char *data, size_t length)
{
	struct exchange *x = parser->data;

	x->overhead = 0;
	x->data_left -= MIN(x->data_left, length);
	call_input(x->call, (struct bytes){ (const uint8_t *)data, length });
	return 0;
}

static int on_end(llhttp_t *parser)
{
	struct exchange *x = parser->data;

	x->overhead = 0;
	x->data_left = 0;
	x->in_body = false;
	x->has_request = true;
	call_input_end(x->call);
	return HPE_PAUSED;
}

/*
 * Returns the bytes of @b that belong to the present line, or 0 if that has a bare CR. llhttp 8
 * would end the line there, and so see other requests than a proxy before the server does.
 */
static size_t take_line(struct exchange *x, struct bytes b)
{
	const uint8_t *lf = memchr(b.data, '\n', b.length);
	const size_t length = lf ? (size_t)(lf - b.data) : b.length;
	const uint8_t *cr = memchr(b.data, '\r', length);

	if (length && (x->after_cr || (cr && cr != b.data + length - 1)))
		return 0;
	/* Scripts end the lines of a header with a bare LF, which etcd takes but not llhttp. */
	if (!length && !x->after_cr && !x->in_body)
		llhttp_execute(&x->parser, "\r", 1);
	x->after_cr = cr && !lf;
	return length + (lf && (cr || !length));
}

static bool refuse(struct exchange *x, const char *why)
{
	refusal_note(REFUSED_PROTOCOL, x->conn, why);
	if (!x->call || !x->call->head_sent)
		buffer_add_text(conn_out(x->conn),
				"HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
	return false;
}

/* Reads up to the end of one request. Returns false if the input is not HTTP. */
static bool parse(struct exchange *x, struct bytes *b)
{
	llhttp_errno_t rc = HPE_OK;
	size_t length;

	if (x->has_request)
		return true;
	/* llhttp has no limit of its own. */
	while (!rc && b->length && x->overhead < HEADER_MAX) {
		length = x->data_left ? (size_t)MIN(x->data_left, b->length) : take_line(x, *b);
		if (!length)
			return refuse(x, "a line has a CR without a LF");
		length = MIN(length, HEADER_MAX - x->overhead);
		x->overhead += length;
		rc = llhttp_execute(&x->parser, (const char *)b->data, length);
		if (rc == HPE_PAUSED)
			length = (size_t)(llhttp_get_error_pos(&x->parser) - (const char *)b->data);
		*b = (struct bytes){ b->data + length, b->length - length };
	}
	if (rc == HPE_PAUSED || (!rc && !b->length))
		return true;
	return refuse(x, rc ? llhttp_get_error_reason(&x->parser) : "the header is too long");
}

static void http1_open(struct conn *c)
{
	static const llhttp_settings_t settings = {
		.on_message_begin = on_begin, .on_url = on_value, .on_url_complete = on_line_end,
		.on_header_field = on_name, .on_header_value = on_value,
		.on_header_value_complete = on_line_end, .on_headers_complete = on_header_end,
		.on_chunk_header = on_chunk, .on_body = on_body, .on_message_complete = on_end,
	};
	struct exchange *x = allocate(sizeof(*x));

	llhttp_init(&x->parser, HTTP_REQUEST, &settings);
	x->parser.data = x;
	x->conn = c;
	c->state = x;
}

static bool http1_input(struct conn *c, struct bytes b)
{
	struct exchange *x = c->state;

	if (!x->later.length && !parse(x, &b))
		return false;
	buffer_add(&x->later, b.data, b.length);
	c->paused = x->later.length > PIPELINE_MAX;
	return true;
}

static void send_head(struct exchange *x, struct buffer *out)
{
	struct call *call = x->call;
	const bool has_length = call->ended && !call->is_stream;

	call->head_sent = true;
	x->chunked = !has_length && x->parser.http_major == 1 && x->parser.http_minor;
	if ((!has_length && !x->chunked) || !x->conn->seat.address)
		x->keeps_alive = false;
	buffer_print(out, "HTTP/1.1 %u %s\r\nContent-Type: %s\r\n", call->status,
		     status_text(call->status), call->content_type);
	if (call_challenges(call))
		buffer_add_text(out, "WWW-Authenticate: " CHALLENGE "\r\n");
	if (x->chunked)
		buffer_add_text(out, "Transfer-Encoding: chunked\r\n");
	else if (has_length)
		buffer_print(out, "Content-Length: %zu\r\n", call->out.length);
	if (!x->keeps_alive)
		buffer_add_text(out, "Connection: close\r\n");
	else if (!x->parser.http_minor)
		buffer_add_text(out, "Connection: keep-alive\r\n");
	buffer_add_text(out, "\r\n");
}

/* Each message of a stream is one line. It gets one chunk, because clients parse each chunk. */
static void send_body(struct exchange *x, struct buffer *out)
{
	const struct buffer *body = &x->call->out;
	size_t length = MIN(body->length, conn_backlog());

	if (x->chunked && !x->chunk_left) {
		const uint8_t *end = memchr(body->data, '\n', body->length);

		x->call->splits = !end;
		x->chunk_left = end ? (size_t)(end + 1 - body->data) : body->length;
		buffer_print(out, "%zx\r\n", x->chunk_left);
	}
	if (x->chunked) {
		length = MIN(length, x->chunk_left);
		x->chunk_left -= length;
	}
	buffer_add(out, body->data, length);
	if (x->chunked && !x->chunk_left)
		buffer_add_text(out, "\r\n");
	call_sent(x->call, length);
}

static void send_response(struct exchange *x, struct buffer *out)
{
	const struct call *call = x->call;

	if (!call->status || x->has_response)
		return;
	if (!call->head_sent)
		send_head(x, out);
	while (call->out.length && !call_collects(call) && !conn_is_full(x->conn))
		send_body(x, out);
	x->has_response = call->ended && !call->out.length;
	if (x->has_response && x->chunked)
		buffer_add_text(out, "0\r\n\r\n");
}

static bool http1_output(struct conn *c)
{
	struct exchange *x = c->state;
	struct bytes later;

	while (x->call && !x->call->aborted && !conn_is_full(c)) {
		send_response(x, conn_out(c));
		if (!x->has_response)
			break;
		/* The request of a stream may never end. Any other is read to its end. */
		if (x->call->closes || (x->call->is_stream && !x->has_request))
			return false;
		if (!x->has_request)
			break;
		if (!x->keeps_alive)
			return false;
		call_close(x->call);
		x->call = NULL;
		x->has_request = false;
		x->has_response = false;
		llhttp_resume(&x->parser);
		later = buffer_bytes(&x->later);
		if (!parse(x, &later))
			return false;
		buffer_consume(&x->later, x->later.length - later.length);
		if (!x->later.length)
			buffer_free(&x->later);
		c->paused = x->later.length > PIPELINE_MAX;
	}
	c->held_back = x->call && x->call->ticket.waits && !x->has_request;
	/* A client that has shut down its side gets the answer, but a watch would never end. */
	if (c->input_ended &&
	    (!x->has_request || x->call->lasts || (x->call->is_stream && x->call->job)))
		return false;
	return !x->call || !x->call->aborted;
}

static void http1_wake(struct conn *c, struct call *call)
{
	(void)c;
	(void)call;
}

static bool http1_is_open(const struct conn *c, const struct call *call)
{
	(void)c;
	(void)call;
	return true;
}

static void http1_close(struct conn *c)
{
	struct exchange *x = c->state;

	if (x->call)
		call_close(x->call);
	buffer_free(&x->name);
	buffer_free(&x->value);
	buffer_free(&x->later);
	free(x);
}

const struct protocol http1 = {
	http1_open, http1_input, http1_output, http1_wake, http1_is_open, http1_close,
};
