/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A call is one request of HTTP with its response. It hides the version of HTTP, and whether the
 * messages travel as gRPC or as JSON: the server takes and gives encoded protocol buffers.
 */
#ifndef KV_CALL_H
#define KV_CALL_H

#include "conn.h"
#include "json.h"

#define CALL_BACKLOG	MIB	/* a stream with more unsent bytes gets no events */
#define CALL_STREAMS_MAX 1024	/* of Watch and LeaseKeepAlive on one connection */

enum encoding { AS_PAGE, AS_GRPC, AS_JSON };
enum verb { VERB_OTHER, VERB_GET, VERB_HEAD, VERB_POST };

struct call {
	LIST_ENTRY(call) link;
	struct conn *conn;		/* NULL = the client is gone */
	unsigned int holds;		/* requests of the call that wait for the group */

	/* From the request's header. */
	enum verb verb;
	char *path;
	bool is_grpc;
	bool is_gzip;
	bool needs_leader;
	bool wants_websocket;
	uint64_t deadline;		/* 0 = none */

	/* Set by the server. */
	enum encoding encoding;
	const ProtobufCMessageDescriptor *takes, *gives;
	bool is_stream;
	const struct method *method;
	struct watch_stream *watches;

	struct buffer in;
	struct json_scan scan;
	bool has_input;			/* a message has arrived */
	bool input_ended;

	/* The response. */
	unsigned int status;		/* of HTTP; 0 = the response has not begun */
	const char *content_type;
	struct buffer out;
	bool ended;			/* nothing follows @out */
	bool aborted;			/* output is lost */
	bool closes;			/* HTTP/1.1 closes the connection after it */
	enum code code;
	char *message;
	size_t charged;			/* bytes of memory in the total of all calls */
	size_t unsent;			/* bytes in &conn.unsent */
	uint64_t unread_since;		/* the client has taken none of @out, 0 = it has */

	/* For the protocol. */
	LIST_ENTRY(call) sibling;
	int32_t stream;
	bool head_sent;
};

/* The server's side of all calls. */
struct call_server {
	/* The header is complete. Sets the fields for the server, or ends the call. */
	void (*begin)(struct call *c);
	void (*message)(struct call *c, struct bytes message);
	/* The unsent bytes have fallen below CALL_BACKLOG. */
	void (*drained)(struct call *c);
	/* The client is gone. */
	void (*gone)(struct call *c);
};

extern const struct call_server *call_server;

/* For the protocols. */
struct call *call_open(struct conn *conn);
void call_header(struct call *c, struct bytes name, struct bytes value);
void call_begin(struct call *c);
void call_input(struct call *c, struct bytes b);
void call_input_end(struct call *c);
void call_sent(struct call *c, size_t length);
void call_close(struct call *c);
const char *status_text(unsigned int status);

/* For the server. After the end of a call, these do nothing. */
void call_send(struct call *c, struct bytes message);
__printf(3, 4) void call_end(struct call *c, enum code outcome, const char *format, ...);
void call_fail(struct call *c, enum error error);
void call_page(struct call *c, unsigned int status, const char *type, struct bytes body);
/* A held call stays in memory after its client has gone. */
void call_hold(struct call *c);
void call_release(struct call *c);
/* Ends the calls whose deadline has passed, and if @leaderless those that need a leader. */
void calls_tick(uint64_t now, bool leaderless);
void calls_fail(enum error error);

#endif /* KV_CALL_H */
