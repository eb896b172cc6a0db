/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_CONN_H
#define KV_CONN_H

#include "lane.h"
#include "loop.h"
#include "owner.h"
#include "seat.h"
#include "tls.h"
#include "url.h"
#include "util/tasks.h"

struct call;
struct conn;

/* HTTP/1.1 or HTTP/2. @input and @output return false if the connection must end. */
struct protocol {
	void (*open)(struct conn *c);
	bool (*input)(struct conn *c, struct bytes b);
	bool (*output)(struct conn *c);
	/* The call has more output, has ended, or takes input again. */
	void (*wake)(struct conn *c, struct call *call);
	/* The client would take output of this call, were it not for its other calls. */
	bool (*is_open)(const struct conn *c, const struct call *call);
	void (*close)(struct conn *c);
};

/* The clients that an address serves without a login. The others are guarded (U9, U10). */
enum admission { ADMIT_ALL, ADMIT_ALLOWED_USERS, ADMIT_NONE };

struct listener_options {
	enum admission admission;
	bool fails_over;	/* also for clients on loopback */
	bool is_reserved;	/* see ports.c */
};

struct conn {
	struct source source;

	LIST_ENTRY(conn) link;
	TAILQ_ENTRY(conn) dirty_link;
	const struct protocol *protocol;	/* NULL = the first bytes have not arrived */
	void *state;				/* of the protocol */
	char host[64], port[6];			/* of the client */
	enum admission admission;		/* of its listener */
	uid_t owner;				/* of the client, with ADMIT_ALLOWED_USERS */
	struct seat seat;
	unsigned int calls;
	uint64_t idle_since;			/* 0 = it had a call after the last tick */
	size_t in_lane[LANES];			/* bytes */
	struct task_owner tasks;
	struct task handshake;
	struct tls *tls;
	struct buffer first;			/* input that does not show the protocol yet */
	struct buffer plain;			/* output before TLS */
	struct buffer wire;			/* output for the socket */
	size_t charged;				/* memory of these two after the last send */
	size_t unsent;				/* memory for the output of its calls */
	unsigned int streams;			/* its calls that are streams */
	uint64_t deadline;			/* for the first request, 0 = none */
	uint64_t held_until;			/* no greeting before then, 0 = none */
	uint64_t read_in;			/* the last tick in which a call has sent */
	uint64_t heard_at;			/* and in which a long request had input */
	uint64_t served_in;			/* see server/reads.c */
	bool dirty;				/* conns_flush() has work here */
	bool input_ended;			/* the client may still read */
	bool ending;				/* it closes after its output */
	bool broken;				/* it closes at once */
	bool paused;				/* the protocol wants no input */
	bool held_back;				/* its only call waits for a lane */
	bool guarded;				/* only logins keep strangers out (U9) */
	bool fails_over;			/* it is sent away without a quorum */
	bool stays;				/* its client has no other server to go to */
};

/* Without a quorum, the server still has serializable reads, Status and Snapshot to offer. */
enum readiness { READY_FOR_NONE, READY_WITHOUT_QUORUM, READY_FOR_ALL };

extern const struct protocol http1, http2;

/* Returns the port. Ends the process if the address is taken. */
unsigned int conn_listen(const struct url *u, struct listener_options options);
/* Takes a connected socket that does not block. */
struct conn *conn_open(int fd, bool tls);
void conn_touch(struct conn *c);
/* A protocol produces no output for a connection that has so many bytes. */
size_t conn_backlog(void);
/* Frames and encrypts the output so far, but does not send it. This may close calls. */
void conn_prepare(struct conn *c);
/* Sends the output of all connections, and frees those that have ended. */
void conns_flush(void);
void conns_set_readiness(enum readiness new);
/* If not, the server sends a client of gRPC to the other servers. */
bool conn_is_served(const struct conn *c);
/* Without a quorum, gives the other endpoints of a new client time to greet it first. */
void conn_hold_greeting(struct conn *c);
/* Is a call under way that is no stream? With @or_may_be, each client of gRPC counts. */
bool conns_are_busy(bool or_may_be);
void conns_tick(uint64_t now);
void conns_close(void);

static inline struct buffer *conn_out(struct conn *c)
{
	return c->tls ? &c->plain : &c->wire;
}

static inline bool conn_is_full(const struct conn *c)
{
	return c->plain.length + c->wire.length >= conn_backlog();
}

#endif /* KV_CONN_H */
