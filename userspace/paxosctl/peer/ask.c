// SPDX-License-Identifier: GPL-2.0
/* Questions to the helpers of other hosts. */
#include <endian.h>
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <unistd.h>

#include "ask.h"
#include "status.h"

#define PRESENCE_MS	3500	/* longest wait for all hosts, in which a SYN is repeated twice */
#define PRESENCE_TRIES	3	/* a helper that is busy with other strangers closes, too */
#define PRESENCE_PAUSE	150	/* ms after which such a helper has made room */

/* Seconds for each step of a question. The helper trims nothing meanwhile. */
#define SEARCH_S	2
#define HOLDINGS_S	3
#define STOCK_S		30	/* for the source to write its log to segments, and to list them */
#define VERIFY_S	120	/* for the source to read its whole snapshot */

#define REDIAL_MS	25	/* until a second connection is tried, see call_redial() */

struct call {
	struct transfer t;
	uint32_t node;
	enum { CONNECTING, GREETING, ASKING, ENDED } step;
	uint64_t due;
	int spare;	/* the latest further attempt to connect, negative = none */
};

/*
 * Go on with a connection that poll() has reported. Returns true if it has ended. With the group
 * id 0, only connect.
 */
static bool presence_step(struct pollfd *p, uint32_t group_id, enum presence *answer)
{
	struct transfer_hello hello = { .group = htobe32(group_id) };
	socklen_t length = sizeof(int);
	struct presence_answer got;
	int error = 0;

	if (p->events == POLLIN) {
		if (recv(p->fd, &got, sizeof(got), 0) == sizeof(got) &&
		    !memcmp(got.magic, PRESENCE_MAGIC, sizeof(got.magic)))
			*answer = got.runs ? PRESENCE_RUNS : PRESENCE_NONE;
		return true;
	}
	getsockopt(p->fd, SOL_SOCKET, SO_ERROR, &error, &length);
	if (error && error != ECONNRESET && error != EPIPE)
		return true;
	*answer = PRESENCE_UNKNOWN;
	p->events = POLLIN;
	memcpy(hello.magic, PRESENCE_MAGIC, sizeof(hello.magic));
	return !group_id || send(p->fd, &hello, sizeof(hello), MSG_NOSIGNAL) < 0;
}

/* Ask the members whose answer is @those so far. */
static void presence_round(const struct tcp_caller *from, uint32_t group_id,
			   const struct paxosnl_member *member, enum presence *answer,
			   enum presence those)
{
	const uint64_t end = now_ms() + PRESENCE_MS;
	struct pollfd p[PAXOS_NODE_MAX];
	int i, open = 0;
	uint64_t now;

	for (i = 0; i < PAXOS_NODE_MAX; i++) {
		p[i] = (struct pollfd){ .fd = -EBADF, .events = POLLOUT };
		if (answer[i] == those && member[i].node)
			p[i].fd = tcp_connect_begin(from, &member[i].address);
		/* This process may not mark its packets as the group does, or lacks resources. */
		if (p[i].fd == -EPERM || p[i].fd == -EMFILE || p[i].fd == -ENFILE ||
		    p[i].fd == -ENOBUFS || p[i].fd == -ENOMEM)
			answer[i] = PRESENCE_UNKNOWN;
		open += p[i].fd >= 0;
	}
	while (open && (now = now_ms()) < end) {
		if (poll(p, PAXOS_NODE_MAX, (int)(end - now)) <= 0)
			continue;
		for (i = 0; i < PAXOS_NODE_MAX; i++) {
			if (!p[i].revents || !presence_step(&p[i], group_id, &answer[i]))
				continue;
			close(p[i].fd);
			p[i].fd = -1;
			open--;
		}
	}
	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (p[i].fd >= 0)
			close(p[i].fd);
}

static bool presence_has_unknown(const enum presence *answer)
{
	int i;

	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (answer[i] == PRESENCE_UNKNOWN)
			return true;
	return false;
}

void ask_presence(uint32_t group_id, const struct paxosnl_path *path,
		  const struct paxosnl_member member[PAXOS_NODE_MAX],
		  enum presence answer[PAXOS_NODE_MAX])
{
	const struct tcp_caller from = { .path = path };
	int i;

	for (i = 0; i < PAXOS_NODE_MAX; i++)
		answer[i] = PRESENCE_SILENT;
	presence_round(&from, group_id, member, answer, PRESENCE_SILENT);
	for (i = 1; i < PRESENCE_TRIES && presence_has_unknown(answer); i++) {
		poll(NULL, 0, PRESENCE_PAUSE);
		presence_round(&from, group_id, member, answer, PRESENCE_UNKNOWN);
	}
}

uint64_t ask_closed(struct store *st, const struct paxosnl_member member[PAXOS_NODE_MAX],
		    uint64_t whom)
{
	enum presence answer[PAXOS_NODE_MAX];
	uint64_t closed = 0;
	uint32_t i;

	for (i = 0; i < PAXOS_NODE_MAX; i++)
		answer[i] = whom >> i & 1 ? PRESENCE_SILENT : PRESENCE_NONE;
	presence_round(&(struct tcp_caller){ st }, 0, member, answer, PRESENCE_SILENT);
	for_each_index(i, whom)
		closed |= (uint64_t)(answer[i] == PRESENCE_SILENT) << i;
	return closed;
}

static int call_patience(const struct call *c, uint64_t want, uint64_t least)
{
	if (want == WANT_STOCK)
		return c->step == ASKING ? STOCK_S : HOLDINGS_S;
	if (want != WANT_HOLDINGS)
		return SEARCH_S;
	return c->step == ASKING && least < HOLDINGS_QUICK ? VERIFY_S : HOLDINGS_S;
}

static int call_get_status(struct call *c, struct reply *r)
{
	struct status s;
	const int rc = status_receive(&c->t, c->node, &s);

	if (!rc)
		r->number = status_told(&s);
	return rc;
}

/* The source sends each message in one piece, so a step that poll() has allowed does not wait. */
static int call_step(struct call *c, struct store *st, uint64_t want, uint64_t least,
		     struct reply *r)
{
	const int patience = call_patience(c, want, least);

	switch (c->step++) {
	case CONNECTING:
		return tcp_connect_end(c->t.fd, patience) ? : transfer_greet(&c->t, st);
	case GREETING:
		return transfer_want(&c->t, st, least, want);
	default:
		if (want == WANT_HOLDINGS)
			return transfer_get_holdings(&c->t, &r->has);
		if (want == WANT_COMPARE)
			return compare_ask(&c->t, st, c->node, &r->compared);
		if (want == WANT_STOCK)
			return stock_receive(&c->t, &r->stock);
		if (want == WANT_STATUS)
			return call_get_status(c, r);
		return transfer_get(&c->t, &r->number, sizeof(r->number));
	}
}

static void call_set_spare(struct call *c, int fd)
{
	if (c->spare >= 0)
		close(c->spare);
	c->spare = fd;
}

/*
 * A link that a transfer fills loses packets. TCP repeats a SYN only after a second, and the log
 * may be full by then. The first attempt goes on, because the member may just be far away.
 */
static void call_redial(struct call *c, struct store *st, const struct paxosnl_member *member)
{
	if (c->step == CONNECTING)
		call_set_spare(c, tcp_connect_begin(&(struct tcp_caller){ st }, &member->address));
}

/* @p has the results of poll() for both sockets. The one that connects first is kept. */
static bool call_is_ready(struct call *c, const struct pollfd p[2])
{
	const bool replaces = !p[0].revents && p[1].revents == POLLOUT;

	if (replaces) {
		c->t.fd = p[1].fd;
		c->spare = p[0].fd;
	}
	if (p[0].revents || p[1].revents)
		call_set_spare(c, -1);
	return p[0].revents || replaces;
}

/* Wait for each answer, because a source reports a connection that ends early as its trouble. */
void ask_all(struct store *st, const struct paxosnl_member *member, uint64_t whom, uint64_t want,
	     uint64_t least, struct reply *reply)
{
	struct call call[PAXOS_NODE_MAX], *c;
	struct pollfd p[2 * PAXOS_NODE_MAX];
	uint64_t began, now, due, redial_at;
	uint32_t i, n;

	for_each_index(i, whom) {
		const int fd = tcp_connect_begin(&(struct tcp_caller){ st }, &member[i].address);

		call[i] = (struct call){ .t.fd = fd, .node = member[i].node, .spare = -1 };
		reply[i] = (struct reply){ MIN(fd, 0), 0, { member[i].trim, member[i].prefix } };
		whom &= ~((uint64_t)(fd < 0) << i);
	}
	began = now_ms();
	redial_at = began + REDIAL_MS;
	while (whom) {
		now = now_ms();
		due = MAX(redial_at, now);
		n = 0;
		for_each_index(i, whom) {
			c = &call[i];
			c->due = c->due ? : now + 1000 * (uint64_t)call_patience(c, want, least);
			due = MIN(due, MAX(c->due, now));
			p[n++] = (struct pollfd){ c->t.fd, c->step ? POLLIN : POLLOUT };
			p[n++] = (struct pollfd){ c->spare, POLLOUT };
		}
		poll(p, n, (int)(due - now));
		n = 0;
		for_each_index(i, whom) {
			c = &call[i];
			if (call_is_ready(c, &p[2 * n++])) {
				reply[i].error = call_step(c, st, want, least, &reply[i]);
				c->due = 0;
			} else if (now >= c->due || stop_asked()) {
				reply[i].error = stop_asked() ? -EINTR : -ETIMEDOUT;
			} else if (now >= redial_at) {
				call_redial(c, st, &member[i]);
			}
			if (reply[i].error || c->step == ENDED) {
				close(c->t.fd);
				call_set_spare(c, -1);
				whom &= ~(1ull << i);
			}
		}
		if (now >= redial_at)
			redial_at = now + (now - began);
	}
}

int ask_one(struct store *st, const struct paxosnl_member *member, uint64_t how, struct holdings *h)
{
	struct reply reply;

	ask_all(st, member, 1, WANT_HOLDINGS, how, &reply);
	*h = reply.has;
	return reply.error;
}

/* The helper may be writing "partial", so use another file. */
[[nodiscard]]
static int copy_state(struct store *st, const struct paxosnl_member *member, uint64_t least,
		      uint64_t most)
{
	const int lock = store_lock(st, "copying", LOCK_EX);
	struct transfer t = { .needs_state = true, .file = "copy" };
	struct snapshot s = { .fd = -1 };
	char path[PATH_MAX];
	int rc;

	if (lock < 0)
		return lock;
	store_find(st, &s);
	least = MAX(least, MAX(st->group.trim, s.instance));
	snapshot_close(&s);
	t.fd = compare_check_source(st, member) ? :
	       tcp_connect(st->nl, st->name, &member->address, 0);
	rc = t.fd < 0 ? t.fd : transfer_ask(&t, st, least, &s) ? : s.instance > most ? -ERANGE :
	     transfer_receive(&t, st, &s) ? : compare_check_fetched(st, member, s.instance) ? :
	     transfer_keep(&t, st, &s);
	if (rc)
		unlink(store_path(st, t.file, path));
	if (t.fd >= 0)
		close(t.fd);
	snapshot_close(&s);
	close(lock);
	return rc;
}

int transfer_copy_state(struct store *st, const struct paxosnl_member *member, uint64_t least,
			uint64_t most)
{
	struct holdings h;
	int rc;

	while ((rc = copy_state(st, member, least, most)) == -ENODATA && !stop_asked() &&
	       !ask_one(st, member, HOLDINGS_QUICK, &h) && h.durable &&
	       h.prefix >= MAX(least, st->group.trim)) {
		if (h.down) {
			fail("cannot get the state from node %u: " SERVICE_IS_DOWN, member->node,
			     h.service);
			break;
		}
		poll(NULL, 0, DEMAND_PAUSE);
	}
	return rc;
}

static int kept_cb(const struct paxosnl_member *member, void *skipped)
{
	if (member_is_silent(member) || member->stranger || member->trim >= member->prefix)
		return 0;
	return member->trim < *(uint64_t *)skipped ? (int)member->node : 0;
}

uint32_t snapshot_kept_elsewhere(const struct store *st)
{
	uint64_t skipped = store_skipped(st);
	const int node = skipped ? paxosnl_member_dump(st->nl, st->name, kept_cb, &skipped) : 0;

	return node > 0 ? (uint32_t)node : 0;
}
