/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A call is one request of HTTP with its response. It hides the version of HTTP, and whether the
 * messages travel as gRPC or as JSON: the server takes and gives encoded protocol buffers.
 */
#ifndef KV_CALL_H
#define KV_CALL_H

#include "conn.h"
#include "json.h"
#include "refusal.h"
#include "util/pool.h"

#define CALL_SHORT	(16 * KIB)	/* such a message never waits for longer ones */
#define CALL_CHUNK_MAX	(8 * MIB)	/* a longer message may get several chunks of HTTP/1.1 */
#define CALL_STREAMS_MAX 1024	/* of Watch and LeaseKeepAlive on one connection */
#define JSON_MAX	(4 * MIB)	/* bytes of one request */
#define FRAME_HEAD	5		/* gRPC: a flag for compression, and the length */
#define TOKEN_LONGEST	512		/* more than any valid one */
#define CHALLENGE	"Basic realm=\"paxos-kv\""

enum encoding { AS_PAGE, AS_GRPC, AS_JSON };
enum verb { VERB_OTHER, VERB_GET, VERB_HEAD, VERB_POST };
/* Why call_room() has returned 0: the call has too much output, or other calls have. */
enum want { WANTS_NOTHING, WANTS_READER, WANTS_SHARE };

/* U9: beside its right, a call may need that logins are on, or also a login. */
enum guard { GUARD_NONE, GUARD_LOGINS_ON, GUARD_LOGIN };

struct token_life {
	int64_t id;
	uint64_t expiry;	/* if it is never used, in seconds since 1970 */
	uint64_t idle;		/* seconds that it lasts after a use, 0 = uses do not count */
};

/* The client's token and name. The server fills all but the first two. */
struct identity {
	char *token;		/* NULL = it has none */
	bool is_basic;		/* @token is "Basic", and NAME:PASSWORD in base64 */
	uint64_t tried;		/* the user's stamp when that password was last hashed */
	char *name;		/* from a valid token, or else from the certificate */
	uint64_t stamp;		/* of the token, 0 = it has not been found valid */
	uint64_t cluster;
	struct token_life life;
	enum guard guard;
	enum error refusal;	/* of the guard, while logins are off */
};

struct call {
	LIST_ENTRY(call) link;
	struct conn *conn;		/* NULL = the client is gone */
	unsigned int holds;		/* requests of the call that wait for the group */

	/* From the request's header. */
	enum verb verb;
	char *path;
	bool is_grpc;
	bool is_gzip;
	uint8_t client_version;		/* 1 + N for version 3.N of etcd's API, 0 = not known */
	bool needs_leader;
	bool wants_websocket;
	bool from_web_page;		/* a browser has sent it, with an Origin */
	struct identity identity;
	uint64_t deadline;		/* 0 = none */
	size_t body_length;		/* 0 = not known */

	/* Set by the server. */
	enum encoding encoding;
	enum lane lane;
	const ProtobufCMessageDescriptor *takes, *gives;
	bool is_stream;
	bool takes_one;			/* only its answers are a stream */
	bool lasts;			/* it is no stream, but may wait for ever */
	bool is_repeatable;		/* its request certainly changes nothing */
	bool needs_memory;		/* its next step may keep much: see call_keep() */
	const struct method *method;
	uint64_t barrier;		/* the last one that a request has needed, 0 = none */
	uint64_t began;
	struct job *job;		/* a stream has one for its watches */

	struct buffer in;
	struct json_scan scan;
	bool has_input;			/* a message has arrived */
	bool request_ended;		/* all input has arrived */
	bool input_ended;		/* and is delivered */
	struct ticket ticket;

	/* The response. */
	unsigned int status;		/* of HTTP; 0 = the response has not begun */
	const char *content_type;
	struct buffer out;
	size_t owed;			/* bytes that the message in parts still lacks */
	struct json_writer writer;
	bool ended;			/* nothing follows @out */
	bool aborted;			/* output is lost */
	bool closes;			/* HTTP/1.1 closes the connection after it */
	enum code code;
	char *message;
	size_t charged;			/* bytes of memory in the total of all calls */
	size_t unsent;			/* of these for @out, also in &conn.unsent */
	size_t kept;			/* see call_keep() */
	uint64_t unread_since;		/* the client has taken none of @out, 0 = it has */
	enum want wants;

	TAILQ_ENTRY(call) starved_link;

	/* For the protocol. */
	LIST_ENTRY(call) sibling;
	int32_t stream;
	size_t uncredited;		/* input for which the client has got no new window */
	bool head_sent;
	bool splits;			/* the last chunk has ended within a message */
};

/* The server's side of all calls. */
struct call_server {
	/* The header is complete. Sets the fields for the server, or ends the call. */
	void (*begin)(struct call *c);
	/* Returns the bytes of memory that the message takes while the call is held for it. */
	size_t (*message)(struct call *c, struct bytes message);
	/* call_room() has returned 0, and is worth another try. Must not send. */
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

/* For request.c. */
void call_took_input(struct call *c);

/* For call.c. */
void call_refuse_body(struct call *c);

/* Only a stream of requests may have a body of any length. */
static inline bool call_has_long_body(const struct call *c)
{
	return c->body_length > JSON_MAX && c->encoding != AS_PAGE &&
	       (!c->is_stream || c->takes_one);
}

/* For the server. After the end of a call, these do nothing. */
void call_send(struct call *c, struct bytes message);
/* One message of @length bytes in parts: see json_add_part(). */
void call_send_begin(struct call *c, size_t length);
void call_send_part(struct call *c, struct bytes part);
/* The bytes that the server may send now, give or take a record. After 0, "drained" follows. */
size_t call_room(struct call *c);
/* The server keeps @bytes for the rest of the answer. Calls that need memory may wait for them. */
void call_keep(struct call *c, size_t bytes);
__printf(3, 4) void call_end(struct call *c, enum code outcome, const char *format, ...);
void call_fail(struct call *c, enum error error);
/* Counts @error as call_fail() does, but does not end the call. */
void call_note_refusal(struct call *c, enum error error);
void call_page(struct call *c, unsigned int status, const char *type, struct bytes body);
/* A held call stays in memory after its client has gone. */
void call_hold(struct call *c);
void call_release(struct call *c);
/* Ends the calls whose deadline has passed, and if @leaderless those that need a leader. */
void calls_tick(uint64_t now, bool leaderless);
/* Follows conns_flush(), and offers the room that it has made. */
void calls_offer_room(void);
/* Reads on where calls have waited for their lane. Returns true if there were any. */
bool calls_resume(void);
/* Ends the calls that have waited for their lane since this time. */
void calls_time_out(uint64_t since);
void calls_fail(enum error error);
/* The bytes of all messages so far, as protocol buffers. */
uint64_t calls_sent(void);
void calls_visit(void (*visit)(struct call *c));

/* Clients of a stream over HTTP/1.1 parse each chunk, so a message waits until it is whole. */
static inline bool call_collects(const struct call *c)
{
	return c->owed && c->is_stream && !c->stream && c->out.length < CALL_CHUNK_MAX &&
	       !c->splits;
}

/* Some clients send their password only after a CHALLENGE. */
static inline bool call_challenges(const struct call *c)
{
	return c->status == 401 && c->encoding == AS_PAGE;
}

#endif /* KV_CALL_H */
