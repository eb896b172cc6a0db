// SPDX-License-Identifier: GPL-2.0
/* Finds out why a node has no usable state for its application, and which member can help. */
#include <errno.h>
#include <poll.h>

#include "ask.h"
#include "commands.h"

struct up {
	struct paxosnl_member member[PAXOS_NODE_MAX];
	size_t count;
};

static int up_cb(const struct paxosnl_member *member, void *data)
{
	struct up *up = data;

	if (!member_is_silent(member) && !member->stranger && up->count < PAXOS_NODE_MAX)
		up->member[up->count++] = *member;
	return 0;
}

/* What does a member with @h offer to a node whose own state is @missing, too old, or fine? */
static enum state_loss loss_with(const struct store *st, bool missing, const struct holdings *h)
{
	if (missing && h->state >= st->group.trim)
		return STATE_COMES;
	if (missing)
		return h->state >= h->trim ? STATE_OLDER : STATE_NOWHERE;
	if (st->group.needs_snapshot)
		return h->state || h->application ? STATE_FINE : STATE_OVERTAKEN;
	return h->state >= h->trim ? STATE_FINE : STATE_ALONE;
}

/* A helper of 0.2 answers only the slow question, which is worth it only if the node is @stuck. */
static int loss_ask(struct store *st, const struct paxosnl_member *m, bool stuck,
		    struct holdings *h)
{
	const int rc = ask_holdings_quickly(st, m, h);

	return rc == -EOPNOTSUPP && stuck ? ask_holdings(st, m, h) : rc;
}

/* The node has trimmed beyond its state @s by the position of a service, which has lost it. */
static bool state_is_outrun(struct store *st, const struct snapshot *s)
{
	struct snapshot sessions = { .fd = -1 };
	const bool outrun = s->instance < st->group.trim && !store_find_sessions(st, &sessions);

	snapshot_close(&sessions);
	return outrun;
}

enum state_loss state_find_loss(struct store *st, uint64_t closed, uint32_t *node)
{
	enum state_loss loss, best = STATE_NOWHERE;
	struct up up = { .count = 0 };
	const struct paxosnl_member *m;
	struct holdings h;
	struct snapshot s;
	const int rc = store_find_newest(st, &s);
	const bool has_state = s.has_state || s.durable;
	const bool missing = (!rc || rc == -ENODATA) && st->group.trim &&
			     !st->group.needs_snapshot &&
			     (has_state ? state_is_outrun(st, &s) :
					  store_lacks_state(st, &s) || store_needs_state(st));

	snapshot_close(&s);
	*node = 0;
	if (!has_state && !missing)
		return STATE_FINE;
	paxosnl_member_dump(st->nl, st->name, up_cb, &up);
	for (m = up.member; best && m < up.member + up.count; m++) {
		if (!(closed >> (m->node - 1) & 1) &&
		    !loss_ask(st, m, missing || st->group.needs_snapshot, &h))
			loss = loss_with(st, missing, &h);
		else
			loss = missing ? STATE_NOWHERE : STATE_FINE;
		if (loss < best) {
			best = loss;
			*node = m->node;
		}
	}
	return missing || *node ? best : STATE_FINE;
}

bool state_lacks_source(struct store *st, uint64_t closed)
{
	struct up up = { .count = 0 };
	const struct paxosnl_member *m;
	struct holdings h;

	if (!st->group.needs_snapshot && !store_is_copy(st))
		return false;
	paxosnl_member_dump(st->nl, st->name, up_cb, &up);
	for (m = up.member; m < up.member + up.count; m++)
		if (!(closed >> (m->node - 1) & 1) &&
		    (st->group.needs_snapshot || ask_holdings_quickly(st, m, &h) ||
		     (h.state && !h.copy)))
			return false;
	return true;
}

static int ahead_cb(const struct paxosnl_member *member, void *prefix)
{
	return !member_is_silent(member) && !member->stranger &&
	       member->prefix > *(uint64_t *)prefix;
}

/* Returns false if a member that is ahead stays up, and the log is still below @instance. */
static bool members_are_gone(struct store *st, uint64_t instance)
{
	const uint64_t end = now_ms() + 2 * SILENT_MS;

	while (!store_update(st) && st->group.prefix < instance &&
	       paxosnl_member_dump(st->nl, st->name, ahead_cb, &st->group.prefix)) {
		if (now_ms() >= end)
			return false;
		poll(NULL, 0, 100);
	}
	return true;
}

/*
 * While a node fetches older entries, its snapshot is ahead of its log. A recovery would make that
 * snapshot foreign, and so lose its state. Install it first. Returns an exit code.
 */
int snapshot_catch_up(struct ctl *ctl, const char *name)
{
	struct snapshot s;
	struct store st;
	int rc;

	if (store_init(&st, ctl->nl, name) || !st.group.has_identity)
		return EXIT_DONE;
	rc = store_find_newest(&st, &s);
	/* The log is worth more than an unreadable snapshot. */
	if (rc && rc != -ENODATA) {
		fail_kernel(ctl->nl, "warning: the snapshot of \"%s\" may not fit the new group",
			    name);
		return EXIT_DONE;
	}
	if (!rc && store_covered(&st, &s) > st.group.prefix)
		rc = members_are_gone(&st, s.instance) ? store_install(&st, &s) : -EINPROGRESS;
	if (!rc && s.durable && !store_update(&st) && s.instance >= st.group.trim)
		rc = store_keep_sessions(&st, &s, st.group.trim);
	snapshot_close(&s);
	if (rc == -EINPROGRESS) {
		fail("this node is still fetching the log of \"%s\" from a member: wait for that, or run the command there",
		     name);
		return EXIT_REFUSED;
	}
	if (!rc || rc == -ENODATA || rc == -EEXIST)
		return EXIT_DONE;
	return fail_kernel(ctl->nl, "cannot use the snapshot of \"%s\"", name);
}
