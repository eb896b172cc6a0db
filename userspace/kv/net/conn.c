// SPDX-License-Identifier: GPL-2.0
/*
 * Listeners and connections. Output is collected during a turn of the loop, and then sent with one
 * system call for each connection.
 */
#include <errno.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "refusal.h"

#define GREETING_TIME	(30 * SECOND)
#define HEAD_START	(SECOND / 2)	/* well within the two seconds that etcdctl waits */
#define KEEPALIVE_TIME	30	/* seconds of silence until TCP asks whether the client lives */
#define DEAD_TIME	120000	/* ms for which a client may leave data unacknowledged */
#define HTTP2_PREFACE	"PRI "
#define INPUT_MAX	(64 * KIB)	/* of a connection in one turn */
#define RECORD_EXTRA	22		/* bytes that TLS adds to a record, at least */
#define BACKLOG		(128 * KIB)
#define BACKLOG_TIGHT	(8 * KIB)
#define OUTPUT_EASY	(64 * MIB)	/* with more in all connections, each gets BACKLOG_TIGHT */

struct listener {
	struct source source;

	SLIST_ENTRY(listener) link;
	struct listener_options options;
	bool tls;
};

static enum readiness readiness;
static size_t all_output;
static SLIST_HEAD(, listener) listeners;
static LIST_HEAD(, conn) conns;
static TAILQ_HEAD(, conn) dirty = TAILQ_HEAD_INITIALIZER(dirty);

void conn_touch(struct conn *c)
{
	if (!c->dirty)
		TAILQ_INSERT_TAIL(&dirty, c, dirty_link);
	c->dirty = true;
}

size_t conn_backlog(void)
{
	return all_output < OUTPUT_EASY ? BACKLOG : BACKLOG_TIGHT;
}

static void recount(struct conn *c)
{
	all_output -= c->charged;
	c->charged = c->plain.consumed + c->plain.room + c->wire.consumed + c->wire.room;
	all_output += c->charged;
}

/* An empty buffer keeps its memory, which adds up over thousands of idle connections. */
static void free_empty_buffers(struct conn *c)
{
	if (!c->plain.length)
		buffer_free(&c->plain);
	if (!c->wire.length)
		buffer_free(&c->wire);
	recount(c);
}

static bool conn_input(struct conn *c, struct bytes b)
{
	const size_t preface = strlen(HTTP2_PREFACE);
	bool valid;

	if (c->protocol)
		return c->protocol->input(c, b);
	buffer_add(&c->first, b.data, b.length);
	if (c->first.length < preface)
		return true;
	c->protocol = memcmp(c->first.data, HTTP2_PREFACE, preface) ? &http1 : &http2;
	c->protocol->open(c);
	valid = c->protocol->input(c, buffer_bytes(&c->first));
	buffer_free(&c->first);
	return valid;
}

static uint32_t input_events(const struct conn *c)
{
	if (c->input_ended || task_is_queued(&c->handshake))
		return 0;
	/* A client that shuts down its side may have sent its whole request before. */
	if (c->held_back && !c->ending)
		return EPOLLERR;
	return c->ending || c->paused ? EPOLLRDHUP : EPOLLIN;
}

/* The end of the input waits for the next turn, so that the answers so far can be sent. */
static bool has_input(const struct conn *c)
{
	int waiting;

	return !c->broken && input_events(c) == EPOLLIN &&
	       !ioctl(c->source.fd, FIONREAD, &waiting) && waiting;
}

/* TLS gives one record at a time, and clients of gRPC may send one for each request. */
static void conn_read(struct conn *c)
{
	static uint8_t in[INPUT_MAX];
	size_t taken = 0;
	ssize_t n;

	do {
		n = c->tls ? tls_read(c->tls, in, sizeof(in)) :
			     recv(c->source.fd, in, sizeof(in), 0);
		if (n <= 0)
			break;
		c->ending |= !conn_input(c, (struct bytes){ in, (size_t)n });
		taken += (size_t)n + RECORD_EXTRA;
	} while (c->tls && taken < INPUT_MAX && has_input(c));
	if (!n && c->protocol)
		c->input_ended = true;
	else if (!n || (n < 0 && errno != EAGAIN && errno != EINTR))
		c->broken = true;
}

static void handshake_step(struct task *task)
{
	struct conn *c = container_of(task, struct conn, handshake);

	conn_touch(c);
	conn_read(c);
}

static void conn_ready(struct source *source, uint32_t events)
{
	struct conn *c = container_of(source, struct conn, source);

	conn_touch(c);
	if (!(events & EPOLLIN)) {
		c->input_ended |= !!(events & EPOLLRDHUP);
		c->broken |= events & (EPOLLERR | EPOLLHUP) || (events & EPOLLRDHUP && !c->ending);
	} else if (c->tls && !tls_is_established(c->tls)) {
		task_add(&c->handshake, &c->tasks, CLASS_HANDSHAKES);
	} else {
		conn_read(c);
	}
}

static void set_option(int fd, int level, int name, int value)
{
	setsockopt(fd, level, name, &value, sizeof(value));
}

struct conn *conn_open(int fd, bool tls)
{
	struct conn *c = allocate(sizeof(*c));
	struct sockaddr_storage from = { 0 };
	socklen_t length = sizeof(from);

	c->source = (struct source){ .fd = fd, .ready = conn_ready };
	c->tls = tls ? tls_accept(fd, &c->wire) : NULL;
	c->handshake.step = handshake_step;
	c->deadline = clock_now() + GREETING_TIME;
	LIST_INSERT_HEAD(&conns, c, link);
	if (!getpeername(fd, (struct sockaddr *)&from, &length))
		getnameinfo((struct sockaddr *)&from, length, c->host, sizeof(c->host), c->port,
			    sizeof(c->port), NI_NUMERICHOST | NI_NUMERICSERV);
	seat_arrive(c);
	loop_watch(&c->source, EPOLLIN);
	return c;
}

static void conn_close(struct conn *c)
{
	if (c->protocol)
		c->protocol->close(c);
	task_cancel(&c->handshake);
	if (c->dirty)
		TAILQ_REMOVE(&dirty, c, dirty_link);
	LIST_REMOVE(c, link);
	seat_leave(c);
	loop_watch(&c->source, 0);
	close(c->source.fd);
	if (c->tls && tls_has_refused(c->tls)) {
		char *why = tls_error(c->tls);

		refusal_note(REFUSED_TLS, c, why);
		free(why);
	}
	tls_close(c->tls);
	buffer_free(&c->first);
	buffer_free(&c->plain);
	buffer_free(&c->wire);
	recount(c);
	free(c);
}

static bool needs_guard(const struct conn *c)
{
	if (c->admission == ADMIT_ALLOWED_USERS)
		return !owner_is_allowed(c->owner);
	return c->admission == ADMIT_NONE;
}

/* A client on loopback may be an operator who needs this very server, so it is not sent away. */
static void admit(struct conn *c, const struct listener *l, const union ip_address *client)
{
	c->admission = l->options.admission;
	if (c->admission == ADMIT_ALLOWED_USERS) {
		c->owner = owner_of_peer(c->source.fd);
		owners_refresh();
	}
	c->guarded = needs_guard(c);
	c->fails_over = l->options.fails_over || !address_is_loopback(&client->any);
}

static void listener_ready(struct source *source, uint32_t events)
{
	const struct listener *l = container_of(source, struct listener, source);
	union ip_address client;
	socklen_t length = sizeof(client);
	const int fd = accept4(source->fd, &client.any, &length, SOCK_NONBLOCK | SOCK_CLOEXEC);

	(void)events;
	if (fd < 0) {
		/* The listener would stay readable, so it rests until the next tick. */
		if (errno == EMFILE || errno == ENFILE || errno == ENOBUFS || errno == ENOMEM)
			loop_watch(source, 0);
	} else {
		admit(conn_open(fd, l->tls), l, &client);
	}
}

unsigned int conn_listen(const struct url *u, struct listener_options options)
{
	struct addrinfo *address = url_resolve(u, AI_NUMERICHOST);
	const int fd = socket(address->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	struct listener *l = allocate(sizeof(*l));
	struct sockaddr_in6 bound;
	socklen_t length = sizeof(bound);

	set_option(fd, SOL_SOCKET, SO_REUSEPORT, options.is_reserved);
	/* The connections inherit these options. */
	set_option(fd, SOL_SOCKET, SO_REUSEADDR, 1);
	set_option(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
	set_option(fd, IPPROTO_TCP, TCP_KEEPIDLE, KEEPALIVE_TIME);
	set_option(fd, IPPROTO_TCP, TCP_KEEPINTVL, KEEPALIVE_TIME / 3);
	set_option(fd, IPPROTO_TCP, TCP_NODELAY, 1);
	set_option(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, DEAD_TIME);
	/* A short answer cannot overtake the bytes that wait in the socket. */
	set_option(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, 2 * BACKLOG);
	if (fd < 0 || bind(fd, address->ai_addr, address->ai_addrlen) || listen(fd, SOMAXCONN) ||
	    getsockname(fd, (struct sockaddr *)&bound, &length))
		die(EXIT_FAILED, "cannot listen on %s: %m", u->text);
	freeaddrinfo(address);
	if (options.admission == ADMIT_ALLOWED_USERS && !owners_are_known(fd))
		say("cannot identify the users at %s, so all of them need a login: %s", u->text,
		    "load the kernel module tcp_diag");
	l->source = (struct source){ .fd = fd, .ready = listener_ready };
	l->tls = u->tls;
	l->options = options;
	SLIST_INSERT_HEAD(&listeners, l, link);
	loop_watch(&l->source, EPOLLIN);
	/* The port has the same place in the addresses of both families. */
	return ntohs(bound.sin6_port);
}

void conn_prepare(struct conn *c)
{
	if (c->protocol && !c->ending && !c->broken)
		c->ending = !c->protocol->output(c);
	if (c->tls && tls_write(c->tls, &c->plain))
		c->broken = true;
}

/* Returns true if the connection has more to send. */
static bool conn_send(struct conn *c)
{
	bool full;
	ssize_t n;

	conn_prepare(c);
	full = conn_is_full(c);
	if (c->tls && c->ending)
		tls_goodbye(c->tls);
	if (!c->wire.length)
		return false;
	/* A broken connection may still take the alert of TLS. */
	n = send(c->source.fd, c->wire.data, c->wire.length, MSG_NOSIGNAL);
	if (n > 0)
		buffer_consume(&c->wire, (size_t)n);
	else if (errno != EAGAIN && errno != EINTR)
		c->broken = true;
	return full || c->wire.length;
}

void conns_flush(void)
{
	struct conn *c;
	bool more;

	while ((c = TAILQ_FIRST(&dirty))) {
		TAILQ_REMOVE(&dirty, c, dirty_link);
		c->dirty = false;
		more = conn_send(c);
		if (c->broken || (c->ending && !c->wire.length)) {
			conn_close(c);
			continue;
		}
		recount(c);
		if (all_output >= OUTPUT_EASY)
			free_empty_buffers(c);
		if (c->ending && !c->deadline)
			c->deadline = clock_now() + GREETING_TIME;
		loop_watch(&c->source, input_events(c) | (more ? EPOLLOUT : 0));
	}
}

void conns_set_readiness(enum readiness new)
{
	struct conn *c;

	if (new == readiness)
		return;
	readiness = new;
	for (c = LIST_FIRST(&conns); c; c = LIST_NEXT(c, link)) {
		if (readiness == READY_FOR_ALL)
			c->held_until = 0;
		conn_touch(c);
	}
}

bool conn_is_served(const struct conn *c)
{
	return readiness >= (c->fails_over ? READY_FOR_ALL : READY_WITHOUT_QUORUM);
}

void conn_hold_greeting(struct conn *c)
{
	if (readiness < READY_FOR_ALL)
		c->held_until = clock_now() + HEAD_START;
}

bool conns_are_busy(bool or_may_be)
{
	const struct conn *c;

	for (c = LIST_FIRST(&conns); c; c = LIST_NEXT(c, link))
		if (c->calls > c->streams || c->wire.length ||
		    (or_may_be && c->protocol == &http2 && !c->stays))
			return true;
	return false;
}

/* A client that has lost its permission must lose its streams, too. */
static void recheck_permission(struct conn *c)
{
	const bool guarded = needs_guard(c);

	if ((guarded && !c->guarded) || (c->tls && tls_fail_if_revoked(c->tls))) {
		c->broken = true;
		conn_touch(c);
	}
	c->guarded = guarded;
}

void conns_tick(uint64_t now)
{
	struct listener *l;
	struct conn *c;

	seats_tick(now);
	owners_refresh();
	for (l = SLIST_FIRST(&listeners); l; l = SLIST_NEXT(l, link))
		loop_watch(&l->source, EPOLLIN);
	for (c = LIST_FIRST(&conns); c; c = LIST_NEXT(c, link)) {
		if (c->charged)
			free_empty_buffers(c);
		recheck_permission(c);
		if (c->held_until && now >= c->held_until) {
			c->held_until = 0;
			conn_touch(c);
		}
		if (c->deadline && now > c->deadline) {
			refusal_note(c->ending ? REFUSED_UNREAD : REFUSED_GREETING, c, NULL);
			c->broken = true;
			conn_touch(c);
		}
	}
}

void conns_close(void)
{
	conns_flush();
	while (!LIST_EMPTY(&conns))
		conn_close(LIST_FIRST(&conns));
}
