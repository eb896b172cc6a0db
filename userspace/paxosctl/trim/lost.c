// SPDX-License-Identifier: GPL-2.0
/* Finds out why a node has no usable state for its application, and which member can help. */
#include <errno.h>
#include <poll.h>

#include "trim.h"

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

/* The node has trimmed beyond its state by the position of a service, which has lost it. */
static bool state_is_outrun(struct store *st, const struct trim_view *v)
{
	struct snapshot sessions = { .fd = -1 };
	const bool outrun = v->instance < v->trim && !store_find_sessions(st, &sessions);

	snapshot_close(&sessions);
	return outrun;
}

enum state_loss state_find_loss(struct store *st, uint64_t closed, uint32_t *node)
{
	enum state_loss loss, best = STATE_NOWHERE;
	struct trim_view v;
	struct survey sv;
	bool missing;
	uint32_t i;

	store_view(st, &v, NULL);
	missing = v.file != FILE_UNREADABLE && v.trim && !st->group.needs_snapshot &&
		  (trim_has_state(&v) ? state_is_outrun(st, &v) :
					trim_lacks_state(&v) || trim_needs_state(&v));
	*node = 0;
	if (!trim_has_state(&v) && !missing)
		return STATE_FINE;
	survey_begin(&sv, st);
	for_each_index(i, sv.up) {
		if (best == STATE_FINE)
			break;
		/* A healthy node needs only the first answer. */
		survey_ask(&sv, (missing || sv.asked ? sv.up : 1ull << i) & ~closed,
			   missing || st->group.needs_snapshot);
		if (sv.answered >> i & 1)
			loss = loss_with(st, missing, &sv.reply[i].has);
		else
			loss = missing ? STATE_NOWHERE : STATE_FINE;
		if (loss < best) {
			best = loss;
			*node = i + 1;
		}
	}
	return missing || *node ? best : STATE_FINE;
}

bool state_lacks_source(struct store *st, uint64_t closed)
{
	struct survey sv;
	uint32_t i;

	if (!st->group.needs_snapshot && !store_is_copy(st))
		return false;
	survey_begin(&sv, st);
	if (st->group.needs_snapshot)
		return !(sv.up & ~closed);
	survey_ask(&sv, sv.up & ~closed, false);
	for_each_index(i, sv.asked)
		if (sv.reply[i].error || (sv.reply[i].has.state && !sv.reply[i].has.copy))
			return false;
	return true;
}

/* Is it certain that a node with a trim policy lacks a snapshot for its trimmed instances? */
bool snapshot_is_missing(struct ctl *ctl, const char *name)
{
	struct trim_view v;
	struct store st;

	if (store_init(&st, ctl->nl, name) || st.group.trim_policy <= PAXOS_TRIM_MANUAL)
		return false;
	store_view(&st, &v, NULL);
	return v.file != FILE_UNREADABLE && (trim_lacks_state(&v) ? 0 : trim_covered(&v)) < v.trim;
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
	struct trim_view v;
	struct snapshot s;
	struct store st;
	int rc = 0;

	if (store_init(&st, ctl->nl, name) || !st.group.has_identity)
		return EXIT_DONE;
	store_view(&st, &v, &s);
	/* The log is worth more than an unreadable snapshot. */
	if (v.file == FILE_UNREADABLE) {
		fail_kernel(ctl->nl, "warning: the snapshot of \"%s\" may not fit the new group",
			    name);
		return EXIT_DONE;
	}
	if (trim_covered(&v) > st.group.prefix)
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
