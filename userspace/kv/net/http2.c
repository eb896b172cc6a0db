// SPDX-License-Identifier: GPL-2.0
/* HTTP/2, with nghttp2. Each stream is a call. */
#include <stdio.h>
#include <stdlib.h>

#include "call.h"
#include "nghttp2.h"

/* Clients queue further calls, so streams that last must not be able to take all. */
#define CONCURRENT_MAX	(2 * CALL_STREAMS_MAX)
#define LONG_WINDOW	(2 * MIB)	/* replaces a stream's 64 KiB once its lane has room */
#define CONN_WINDOW	(16 * MIB)

struct session {
	nghttp2_session *h2;
	struct conn *conn;

	LIST_HEAD(, call) calls;
	bool had_call;
	bool invited;	/* it was open while the server was ready */
	bool dismissed;
};

/* A header line. nghttp2 copies the value unless it is constant. */
static nghttp2_nv line(const char *name, const char *value, bool constant)
{
	return (nghttp2_nv){
		(uint8_t *)name, (uint8_t *)value, strlen(name), strlen(value),
		NGHTTP2_NV_FLAG_NO_COPY_NAME | (constant ? NGHTTP2_NV_FLAG_NO_COPY_VALUE : 0),
	};
}

/* Fills one or two lines with gRPC's outcome, whose texts are then in @texts. */
static size_t outcome_lines(const struct call *call, nghttp2_nv *lines, struct buffer *texts)
{
	const char *c;

	if (!call->code) {
		lines[0] = line("grpc-status", "0", true);
		return 1;
	}
	buffer_print(texts, "%02d%c", call->code, 0);
	for (c = call->message; *c; c++)
		buffer_print(texts, *c < ' ' || *c > '~' || *c == '%' ? "%%%02X" : "%c",
			     (uint8_t)*c);
	buffer_add(texts, "", 1);
	lines[0] = line("grpc-status", (char *)texts->data + (call->code < 10), false);
	lines[1] = line("grpc-message", (char *)texts->data + 3, false);
	return 2;
}

static ssize_t read_body(nghttp2_session *h2, int32_t stream, uint8_t *to, size_t room,
			 uint32_t *flags, nghttp2_data_source *source, void *session)
{
	struct call *call = source->ptr;
	const size_t length = MIN(room, call->out.length);
	struct buffer texts = { NULL };
	nghttp2_nv lines[2];
	int rc;

	(void)session;
	if (call->aborted)
		return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
	if (length) {
		memcpy(to, call->out.data, length);
		call_sent(call, length);
	}
	if (call->out.length || !call->ended)
		return length ? (ssize_t)length : NGHTTP2_ERR_DEFERRED;
	*flags |= NGHTTP2_DATA_FLAG_EOF;
	if (call->encoding != AS_GRPC)
		return (ssize_t)length;
	*flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM;
	rc = nghttp2_submit_trailer(h2, stream, lines, outcome_lines(call, lines, &texts));
	buffer_free(&texts);
	return rc ? NGHTTP2_ERR_CALLBACK_FAILURE : (ssize_t)length;
}

/* Without this, newer releases of nghttp2 serve the oldest stream until it has no more output. */
static void take_turns(nghttp2_session *h2, const struct call *call)
{
#if HAS_EXTPRI
	static const nghttp2_extpri priority = { NGHTTP2_EXTPRI_DEFAULT_URGENCY, .inc = 1 };

	nghttp2_session_change_extpri_stream_priority(h2, call->stream, &priority, 1);
#else
	(void)h2;
	(void)call;
#endif
}

/* An outcome of gRPC without a message goes into the first header. */
static int send_head(nghttp2_session *h2, struct call *call)
{
	const nghttp2_data_provider body = { { .ptr = call }, read_body };
	const bool bare = call->ended && !call->out.length;
	struct buffer texts = { NULL };
	char status[12] = "200";
	nghttp2_nv lines[4];
	size_t count = 2;
	int rc;

	if (call->status != 200)
		snprintf(status, sizeof(status), "%u", call->status);
	lines[0] = line(":status", status, false);
	lines[1] = line("content-type", call->content_type, true);
	if (bare && call->encoding == AS_GRPC)
		count += outcome_lines(call, lines + count, &texts);
	else if (call_challenges(call))
		lines[count++] = line("www-authenticate", CHALLENGE, true);
	take_turns(h2, call);
	rc = nghttp2_submit_response(h2, call->stream, lines, count, bare ? NULL : &body);
	buffer_free(&texts);
	call->head_sent = true;
	return rc;
}

/* A call that waits for its lane gets no new window. Its connection always does. */
static void credit(nghttp2_session *h2, struct call *call)
{
	if (call->ticket.waits || call->request_ended)
		return;
	if (call->ticket.reserved && !call->is_stream)
		nghttp2_session_set_local_window_size(h2, 0, call->stream, LONG_WINDOW);
	if (call->uncredited)
		nghttp2_session_consume_stream(h2, call->stream, call->uncredited);
	call->uncredited = 0;
}

/*
 * A reset has no status of gRPC, so clients derive one from its code. etcd's Go client resumes a
 * watch after Internal, and repeats a read after Unavailable. gRPC itself repeats any call that was
 * refused, so a call that may have written must never get that code (E12).
 */
static uint32_t reset_code(const struct call *call)
{
	if (call->is_stream)
		return NGHTTP2_INTERNAL_ERROR;
	if (call->code == CODE_EXHAUSTED)
		return NGHTTP2_ENHANCE_YOUR_CALM;
	return call->is_repeatable ? NGHTTP2_REFUSED_STREAM : NGHTTP2_INTERNAL_ERROR;
}

static void http2_wake(struct conn *c, struct call *call)
{
	const struct session *s = c->state;

	credit(s->h2, call);
	if (call->aborted)
		nghttp2_submit_rst_stream(s->h2, 0, call->stream, reset_code(call));
	else if (call->head_sent)
		nghttp2_session_resume_data(s->h2, call->stream);
	else if (call->status && send_head(s->h2, call))
		c->broken = true;
}

static int on_begin(nghttp2_session *h2, const nghttp2_frame *frame, void *session)
{
	struct session *s = session;
	struct call *call;

	if (frame->headers.cat != NGHTTP2_HCAT_REQUEST)
		return 0;
	s->had_call = true;
	s->conn->seat.insists = false;
	call = call_open(s->conn);
	call->stream = frame->hd.stream_id;
	LIST_INSERT_HEAD(&s->calls, call, sibling);
	return nghttp2_session_set_stream_user_data(h2, call->stream, call);
}

static int on_header(nghttp2_session *h2, const nghttp2_frame *frame, const uint8_t *name,
		     size_t name_length, const uint8_t *value, size_t value_length, uint8_t flags,
		     void *session)
{
	struct call *call = nghttp2_session_get_stream_user_data(h2, frame->hd.stream_id);

	(void)flags;
	(void)session;
	if (call && frame->headers.cat == NGHTTP2_HCAT_REQUEST)
		call_header(call, (struct bytes){ name, name_length },
			    (struct bytes){ value, value_length });
	return 0;
}

static int on_data(nghttp2_session *h2, uint8_t flags, int32_t stream, const uint8_t *data,
		   size_t length, void *session)
{
	struct call *call = nghttp2_session_get_stream_user_data(h2, stream);

	(void)flags;
	(void)session;
	if (call) {
		call->uncredited += length;
		call_input(call, (struct bytes){ data, length });
		credit(h2, call);
	}
	return nghttp2_session_consume_connection(h2, length);
}

static bool ends_stream(const nghttp2_frame *frame)
{
	return (frame->hd.type == NGHTTP2_HEADERS || frame->hd.type == NGHTTP2_DATA) &&
	       (frame->hd.flags & NGHTTP2_FLAG_END_STREAM);
}

static int on_frame(nghttp2_session *h2, const nghttp2_frame *frame, void *session)
{
	struct call *call = nghttp2_session_get_stream_user_data(h2, frame->hd.stream_id);

	/* Clients of gRPC connect long before their first call. */
	((struct session *)session)->conn->deadline = 0;
	if (call && frame->hd.type == NGHTTP2_HEADERS && frame->headers.cat == NGHTTP2_HCAT_REQUEST)
		call_begin(call);
	if (call && ends_stream(frame))
		call_input_end(call);
	return 0;
}

/* A stream whose response is complete needs no more of its request. */
static int on_frame_sent(nghttp2_session *h2, const nghttp2_frame *frame, void *session)
{
	const int32_t stream = frame->hd.stream_id;

	(void)session;
	if (ends_stream(frame) && !nghttp2_session_get_stream_remote_close(h2, stream))
		nghttp2_submit_rst_stream(h2, 0, stream, NGHTTP2_NO_ERROR);
	return 0;
}

static int on_invalid(nghttp2_session *h2, const nghttp2_frame *frame, int error, void *session)
{
	(void)h2;
	/* Go's client takes its leave with a GOAWAY that names a stream of its own. */
	if (frame->hd.type != NGHTTP2_GOAWAY)
		refusal_note(REFUSED_PROTOCOL, ((struct session *)session)->conn,
			     nghttp2_strerror(error));
	return 0;
}

static void forget(struct call *call)
{
	LIST_REMOVE(call, sibling);
	call_close(call);
}

static int on_close(nghttp2_session *h2, int32_t stream, uint32_t error, void *session)
{
	struct call *call = nghttp2_session_get_stream_user_data(h2, stream);

	(void)error;
	(void)session;
	nghttp2_session_set_stream_user_data(h2, stream, NULL);
	if (call)
		forget(call);
	return 0;
}

static void *memory_take(size_t size, void *data)
{
	(void)data;
	return pool_take(size);
}

static void memory_give(void *memory, void *data)
{
	(void)data;
	pool_give(memory);
}

static void *memory_take_zeroed(size_t count, size_t size, void *data)
{
	(void)data;
	return __builtin_mul_overflow(count, size, &size) ? NULL : memset(pool_take(size), 0, size);
}

static void *memory_resize(void *memory, size_t size, void *data)
{
	(void)data;
	return pool_resize(memory, size);
}

static nghttp2_mem pool = { NULL, memory_take, memory_give, memory_take_zeroed, memory_resize };

static void http2_open(struct conn *c)
{
	static const nghttp2_settings_entry settings[] = {
		{ NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, CONCURRENT_MAX },
#if HAS_EXTPRI
		{ NGHTTP2_SETTINGS_NO_RFC7540_PRIORITIES, 1 },
#endif
	};
	static nghttp2_session_callbacks *callbacks;

	static nghttp2_option *options;
	struct session *s = allocate(sizeof(*s));

	if (!options) {
		if (nghttp2_session_callbacks_new(&callbacks) || nghttp2_option_new(&options))
			die(EXIT_FAILED, "no memory for HTTP/2");
		nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks, on_begin);
		nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
		nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
		nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, on_frame);
		nghttp2_session_callbacks_set_on_frame_send_callback(callbacks, on_frame_sent);
		nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_close);
		nghttp2_session_callbacks_set_on_invalid_frame_recv_callback(callbacks, on_invalid);
		nghttp2_option_set_no_closed_streams(options, 1);
		nghttp2_option_set_no_auto_window_update(options, 1);
		/* Clients reset each call that they cancel, and many end each renewal so. */
		if (nghttp2_option_set_stream_reset_rate_limit)
			nghttp2_option_set_stream_reset_rate_limit(options, INT32_MAX, INT32_MAX);
		/* Data that was on its way when a call ended counts as a glitch. */
		if (nghttp2_option_set_glitch_rate_limit)
			nghttp2_option_set_glitch_rate_limit(options, INT32_MAX, INT32_MAX);
	}
	c->seat.insists = true;
	if (!conn_is_served(c))
		refusal_note(REFUSED_NOT_READY, c, NULL);
	conn_hold_greeting(c);
	s->conn = c;
	c->state = s;
	if (nghttp2_session_server_new3(&s->h2, callbacks, s, options, &pool) ||
	    nghttp2_submit_settings(s->h2, 0, settings, ARRAY_SIZE(settings)) ||
	    nghttp2_session_set_local_window_size(s->h2, 0, 0, CONN_WINDOW))
		die(EXIT_FAILED, "no memory for HTTP/2");
}

static bool http2_input(struct conn *c, struct bytes b)
{
	const struct session *s = c->state;
	const ssize_t n = nghttp2_session_mem_recv(s->h2, b.data, b.length);

	if (n < 0)
		refusal_note(REFUSED_PROTOCOL, c, nghttp2_strerror((int)n));
	return n >= 0;
}

/*
 * A client of gRPC uses a connection from the server's first frame until a GOAWAY. So the server is
 * silent while it cannot serve, and the client takes another one, or waits. Probes and the commands
 * of paxos-kv do not wait for that frame, and get their answers.
 */
static bool may_speak(struct session *s)
{
	s->invited |= conn_is_served(s->conn) && s->conn->seat.address && !s->conn->held_until;
	if (s->invited && !conn_is_served(s->conn) && !s->conn->stays && !s->dismissed)
		s->dismissed = !nghttp2_submit_shutdown_notice(s->h2);
	return s->invited || s->had_call;
}

static bool http2_output(struct conn *c)
{
	const struct session *s = c->state;
	const uint8_t *data;
	ssize_t n = 0;

	if (!may_speak(c->state))
		return !c->input_ended;
	while (!conn_is_full(c) && (n = nghttp2_session_mem_send(s->h2, &data)) > 0)
		buffer_add(conn_out(c), data, (size_t)n);
	/* Input makes frames that wait in nghttp2, so a client that does not read must pause. */
	c->paused = nghttp2_session_get_outbound_queue_size(s->h2) > 4 * CONCURRENT_MAX;
	return n >= 0 && !c->input_ended &&
	       (nghttp2_session_want_read(s->h2) || nghttp2_session_want_write(s->h2));
}

static bool http2_is_open(const struct conn *c, const struct call *call)
{
	const struct session *s = c->state;

	return nghttp2_session_get_stream_remote_window_size(s->h2, call->stream) > 0;
}

static void http2_close(struct conn *c)
{
	struct session *s = c->state;

	while (!LIST_EMPTY(&s->calls))
		forget(LIST_FIRST(&s->calls));
	nghttp2_session_del(s->h2);
	free(s);
}

const struct protocol http2 = {
	http2_open, http2_input, http2_output, http2_wake, http2_is_open, http2_close,
};
