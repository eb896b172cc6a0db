// SPDX-License-Identifier: GPL-2.0
/* Finds what an old backup has and a new one lacks, apart from entries that were trimmed. */
#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "peer/ask.h"
#include "target.h"

/**
 * struct comparison - two backups
 * @st: the node that has written @new
 * @new: the new backup
 * @old: the old one, see backup_peek()
 * @quiet: do not say why @old stays
 */
struct comparison {
	struct store *st;
	const struct backup *new;
	struct backup old;
	bool quiet;
};

/* The members of this group, at index N - 1 for node N. */
struct members {
	struct paxosnl_member each[PAXOS_NODE_MAX];
};

static int members_cb(const struct paxosnl_member *member, void *data)
{
	struct members *members = data;

	if (!member->stranger)
		members->each[member->node - 1] = *member;
	return 0;
}

static int members_get(struct store *st, struct members *members)
{
	memset(members, 0, sizeof(*members));
	return paxosnl_member_dump(st->nl, st->name, members_cb, members);
}

/* The node has trimmed its log, and has found no application. Name those that may have one. */
void backup_warn_unasked(struct store *st)
{
	const struct paxosnl_member *m;
	struct members members;
	struct holdings h;

	if (members_get(st, &members))
		fail_kernel(st->nl, "warning: cannot ask the members for an application");
	for (m = members.each; m < members.each + PAXOS_NODE_MAX; m++)
		if (m->node && (member_is_silent(m) || ask_holdings(st, m, &h)))
			fail("warning: node %u does not answer; if it runs an application, this backup lacks its state",
			     m->node);
}

/* Say why the old backup stays, and return true. */
static bool __attribute__((format(printf, 2, 3)))
stays(const struct comparison *c, const char *format, ...)
{
	char why[512];
	va_list args;

	va_start(args, format);
	vsnprintf(why, sizeof(why), format, args);
	va_end(args);
	if (!c->quiet)
		fail("\"%s\" %s", c->old.path, why);
	return true;
}

/* A log that was restored from the old backup lacks some of its jumps. */
static int check_folded(const struct comparison *c)
{
	int error = -ESTALE;
	struct backup old;

	if (!backup_open(&old, c->old.path, c->old.path)) {
		backup_fold(&old);
		error = base_put(c->st->nl, PAXOS_CMD_BASE_CHECK, c->st->name, &old.end);
	}
	backup_close(&old);
	return error;
}

static bool has_more_values(const struct comparison *c)
{
	const struct backup *old = &c->old, *new = c->new;
	int error;

	if (memcmp(old->end.base->origin, new->end.base->origin, sizeof(old->end.base->origin)))
		return stays(c, "is the backup of another group, or of an earlier one with this name");
	error = base_put(c->st->nl, PAXOS_CMD_BASE_CHECK, c->st->name, &old->end);
	if (error == -ESTALE && old->end.base->jumps == PAXOS_WIRE_JUMPS)
		error = check_folded(c);
	if (error == -ESTALE)
		return stays(c, "has values that this log lacks, because of a restore or a recovery");
	if (error)
		return stays(c, "cannot be compared with the log: %s", paxosnl_error(c->st->nl));
	return old->end.instance > new->end.instance &&
	       stays(c, "goes up to instance %" PRIu64 ", and this node only to %" PRIu64
		     ": use another node", old->end.instance, new->end.instance);
}

/* An application that has saved no state needs the log from its first entry. */
static bool has_more_state(const struct comparison *c)
{
	return !c->new->snapshot.has_state &&
	       (c->old.snapshot.has_state ||
		(c->old.flags & BACKUP_APPLICATION && c->new->start.instance)) &&
	       stays(c, "has the state of an application, and this node has not: use the application's node");
}

/*
 * The node has skipped the first entries of the old backup. They count as trimmed if a member has
 * trimmed them, and none may keep them. A silent member's trim point is the last one heard, or 0.
 */
static bool has_skipped_entries(const struct comparison *c)
{
	const uint64_t skipped = store_skipped(c->st), start = c->old.start.instance;
	const uint64_t upto = skipped < c->old.end.instance ? skipped : c->old.end.instance;
	const struct paxosnl_member *m;
	struct members members;
	bool trimmed = false;
	struct holdings h;

	if (upto <= start)
		return false;
	if (members_get(c->st, &members))
		return stays(c, "cannot be compared with the log: %s", paxosnl_error(c->st->nl));
	for (m = members.each; m < members.each + PAXOS_NODE_MAX; m++) {
		if (m->node && m->trim < upto && (member_is_silent(m) || m->prefix > m->trim))
			return stays(c, "has entries up to instance %" PRIu64 " that this node has skipped: use node %u%s",
				     upto, m->node, member_is_silent(m) ? " when it answers" : "");
		if (m->node && m->trim >= upto && !trimmed)
			trimmed = member_is_silent(m) || ask_holdings(c->st, m, &h) || !h.skipped;
	}
	return !trimmed &&
	       stays(c, "has entries up to instance %" PRIu64 " that all nodes have skipped", upto);
}

/* Does the old backup have any kept value or entry of @lack? */
static bool has_values_of(const struct backup *old, const struct range *lack)
{
	struct kept_cursor c = { .offset = 0 };

	while (kept_next(old, &c) > 0 && c.range.after < lack->last)
		if (c.range.kind == SEGMENT_VALUES && c.range.last > lack->after)
			return true;
	return MAX(old->start.instance, lack->after) < MIN(old->end.instance, lack->last);
}

/* Values that the operator has discarded do not count, like trimmed entries. */
static bool has_more_kept(const struct comparison *c)
{
	for (struct kept_cursor new = { .offset = 0 }; kept_next(c->new, &new) > 0;)
		if ((new.range.kind == SEGMENT_LOST || new.range.kind == RANGE_MISSING) &&
		    has_values_of(&c->old, &new.range))
			return stays(c, "has values of instances %" PRIu64 " to %" PRIu64
				     ", which this node lacks", new.range.after + 1,
				     new.range.last);
	return false;
}

/* A file that was read and has no trailer cannot be restored, so any backup is better. */
bool backup_may_replace(struct store *st, const struct backup *new, const char *path, bool quiet)
{
	struct comparison c = { .st = st, .new = new, .quiet = quiet };
	const int error = backup_peek(&c.old, path);
	bool better;

	if (error == -ENOENT || error == -ENODATA)
		better = false;
	else if (error)
		better = stays(&c, "may be the better backup, but cannot be read: %s",
			       error == -EPROTONOSUPPORT ? "it is from a later release" :
			       error == -EBADMSG ? "its snapshot is damaged" : strerror(-error));
	else
		better = has_more_values(&c) || has_more_state(&c) || has_skipped_entries(&c) ||
			 has_more_kept(&c);
	backup_close(&c.old);
	return !better;
}
