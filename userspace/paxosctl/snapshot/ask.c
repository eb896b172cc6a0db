// SPDX-License-Identifier: GPL-2.0
/* Questions to the helpers of other hosts, before a command deletes or founds something. */
#include <endian.h>
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <unistd.h>

#include "ask.h"
#include "transfer.h"

#define PRESENCE_MS	3500	/* longest wait for all hosts, in which a SYN is repeated twice */
#define PRESENCE_TRIES	3	/* a helper that is busy with other strangers closes, too */
#define PRESENCE_PAUSE	150	/* ms after which such a helper has made room */
#define CONNECT_S	3
#define DEMAND_PAUSE	200	/* ms between two requests for a state that is being saved */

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
		if (member[i].node && answer[i] == those)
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

uint64_t ask_closed(struct store *st, const struct paxosnl_member member[PAXOS_NODE_MAX])
{
	enum presence answer[PAXOS_NODE_MAX] = { PRESENCE_SILENT };
	uint64_t closed = 0;
	int i;

	presence_round(&(struct tcp_caller){ st }, 0, member, answer, PRESENCE_SILENT);
	for (i = 0; i < PAXOS_NODE_MAX; i++)
		closed |= (uint64_t)(member[i].node && answer[i] == PRESENCE_SILENT) << i;
	return closed;
}

static int holdings_get(struct store *st, const struct paxosnl_member *member, enum scrutiny how,
			struct holdings *h)
{
	struct transfer t = { tcp_connect(st->nl, st->name, &member->address, CONNECT_S) };
	int rc;

	if (t.fd < 0)
		return t.fd;
	*h = (struct holdings){ .trim = member->trim, .prefix = member->prefix };
	rc = transfer_ask_holdings(&t, st, how, h);
	close(t.fd);
	return rc;
}

int ask_holdings(struct store *st, const struct paxosnl_member *member, struct holdings *h)
{
	return holdings_get(st, member, HOLDINGS_VERIFIED, h);
}

int ask_holdings_quickly(struct store *st, const struct paxosnl_member *member, struct holdings *h)
{
	return holdings_get(st, member, HOLDINGS_QUICK, h);
}

int ask_proof(struct store *st, const struct paxosnl_member *member, struct holdings *h)
{
	int rc;

	for (;;) {
		rc = member ? holdings_get(st, member, HOLDINGS_PROVEN, h) : offer_proof(st, h);
		if (rc || !h->durable || stop_asked())
			return rc;
		if (h->down)
			break;
		poll(NULL, 0, DEMAND_PAUSE);
	}
	fail("warning: node %u does not count: " SERVICE_IS_DOWN,
	     member ? member->node : st->group.node, h->service);
	return 0;
}

/* The helper may be writing "partial", so use another file. */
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
	t.fd = tcp_connect(st->nl, st->name, &member->address, 0);
	rc = t.fd < 0 ? t.fd : transfer_ask(&t, st, least, &s) ? : s.instance > most ? -ERANGE :
	     transfer_receive(&t, st, &s) ? : transfer_keep(&t, st, &s);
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
	       !ask_holdings_quickly(st, member, &h) && h.durable &&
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
