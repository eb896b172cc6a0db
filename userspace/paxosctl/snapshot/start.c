// SPDX-License-Identifier: GPL-2.0
/*
 * Where the log of a node begins if it needs a snapshot. Installing the node's snapshot would skip
 * all entries up to it, although the members still keep some of them. So the node gets the sessions
 * at the lowest trim point of the members, installs those, and lets the kernel fetch the entries.
 */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "transfer.h"

#define START_PATIENCE	10000	/* ms for which a member that keeps more is asked again */

/*
 * The start of a member's log is about to be trimmed, so a trim may overtake the node by chance. If
 * that happens so often, the node is too slow, and needs the lead that its snapshot gives it.
 */
#define START_TRIES	3

/**
 * struct keepers - the members that are up and have entries between two instances
 * @after: the lower instance
 * @before: the higher one
 * @member: these members
 * @count: their number
 */
struct keepers {
	uint64_t after;
	uint64_t before;
	struct paxosnl_member member[PAXOS_NODE_MAX];
	size_t count;
};

static int keeper_cb(const struct paxosnl_member *member, void *data)
{
	struct keepers *k = data;

	if (!member_is_silent(member) && !member->stranger && k->count < PAXOS_NODE_MAX &&
	    member->trim > k->after && member->trim < k->before && member->trim < member->prefix)
		k->member[k->count++] = *member;
	return 0;
}

static int keeper_compare(const void *a, const void *b)
{
	const struct paxosnl_member *first = a, *second = b;

	return (first->trim > second->trim) - (first->trim < second->trim);
}

/* Returns -ENODATA if the member has no start below the instance @before. */
static int start_fetch(struct store *st, const struct paxosnl_member *member, uint64_t before,
		       struct snapshot *s)
{
	struct transfer t = { tcp_connect(st->nl, st->name, &member->address, 0), .file = "start" };
	int rc;

	if (t.fd < 0)
		return t.fd;
	rc = transfer_ask_start(&t, st, s) ? : transfer_receive(&t, st, s);
	close(t.fd);
	rc = rc ? : store_update(st);
	if (!rc && (!st->group.needs_snapshot || s->has_state || s->instance <= st->group.prefix ||
		    s->instance >= before))
		rc = -ENODATA;
	rc = rc ? : store_commit_sessions(st, t.file, s);
	if (rc)
		snapshot_close(s);
	return rc;
}

/**
 * start_find - get the earliest snapshot after which the members have the log
 * @start: state of the search; zero it when the node has caught up
 * @st: the node, which needs a snapshot
 * @before: instance of the node's own snapshot
 * @s: set to a snapshot of a lower instance, without a state
 *
 * Return: 0; -ENODATA if the node must begin after its own snapshot; -EAGAIN to ask again later.
 */
int start_find(struct start *start, struct store *st, uint64_t before, struct snapshot *s)
{
	struct keepers k = { .after = st->group.prefix, .before = before };
	uint64_t unknown = UINT64_MAX;
	const struct paxosnl_member *m;
	char path[PATH_MAX];
	int rc = -ENODATA;

	*s = (struct snapshot){ .fd = -1 };
	if (start->tries >= START_TRIES)
		return -ENODATA;
	if (paxosnl_member_dump(st->nl, st->name, keeper_cb, &k))
		return -EAGAIN;
	qsort(k.member, k.count, sizeof(*m), keeper_compare);
	start->since = start->since ? : now_ms();
	/* @unknown is the trim point of a member that may yet answer. */
	for (m = k.member; rc && m < k.member + k.count && m->trim <= unknown; m++) {
		rc = start_fetch(st, m, before, s);
		if (rc && rc != -ENODATA && now_ms() - start->since < START_PATIENCE)
			unknown = m->trim;
	}
	unlink(store_path(st, "start", path));
	if (rc && unknown != UINT64_MAX)
		return -EAGAIN;
	start->since = 0;
	start->tries += !rc;
	return rc ? -ENODATA : 0;
}
