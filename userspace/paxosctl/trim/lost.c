// SPDX-License-Identifier: GPL-2.0
/* Finds out why a node has no usable state for its application, and which member can help. */
#include <errno.h>
#include <poll.h>
#include <sys/param.h>

#include "trim.h"

struct remedy state_find_remedy(struct store *st, const struct rebuild_view *v, uint64_t closed)
{
	struct remedy_members m = { .quorum = MAX(st->group.quorum_1, st->group.quorum_2) };
	const bool missing = remedy_misses_state(v);
	struct survey sv;
	uint32_t i;

	survey_begin(&sv, st);
	for_each_index(i, sv.up) {
		/* A healthy node needs only the first answer. */
		survey_ask(&sv, (missing || sv.asked ? sv.up : 1ull << i) & ~closed);
		m.asked |= 1ull << i;
		m.has[i] = sv.answered >> i & 1 ? &sv.reply[i].has : NULL;
		if (sv.member[i].state == PAXOS_STATE_VOTING && sv.member[i].counts)
			m.voting |= 1ull << i & sv.voters & ~sv.hanging & ~sv.leaving;
		if (remedy_choose(v, &m).loss == STATE_FINE)
			break;
	}
	return remedy_choose(v, &m);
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
	survey_ask(&sv, sv.up & ~closed);
	for_each_index(i, sv.asked)
		if (sv.reply[i].error || (sv.reply[i].has.state && !sv.reply[i].has.fetched))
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
