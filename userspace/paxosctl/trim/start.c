// SPDX-License-Identifier: GPL-2.0
/*
 * Where the log of a node begins if it needs a snapshot. Installing the node's snapshot would skip
 * all entries up to it, although the members still keep some of them. So the node gets the sessions
 * at the lowest trim point of the members, installs those, and lets the kernel fetch the entries.
 */
#include <errno.h>
#include <unistd.h>

#include "trim.h"

#define START_PATIENCE	10000	/* ms for which a member that keeps more is asked again */

/*
 * The start of a member's log is about to be trimmed, so a trim may overtake the node by chance. If
 * that happens so often, the node is too slow, and needs the lead that its snapshot gives it.
 */
#define START_TRIES	3

/* Take the member out of @sv->up whose log begins first between two instances, NULL = none. */
static const struct paxosnl_member *start_next(struct survey *sv, uint64_t after, uint64_t before)
{
	const struct paxosnl_member *m, *best = NULL;
	uint32_t i;

	for_each_index(i, sv->up) {
		m = &sv->member[i];
		if (m->trim > after && m->trim < m->prefix &&
		    m->trim < (best ? best->trim : before))
			best = m;
	}
	if (best)
		sv->up &= ~(1ull << (best->node - 1));
	return best;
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
	rc = rc ? : compare_check_fetched(st, member, s->instance);
	if (rc == -ENOTRECOVERABLE)
		rc = -ENODATA;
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
 * @prefix: members with a lower decided prefix are left out
 * @s: set to a snapshot of a lower instance, without a state
 *
 * Return: 0; -ENODATA if the node must begin after its own snapshot; -EAGAIN to ask again later.
 */
int start_find(struct start *start, struct store *st, uint64_t before, uint64_t prefix,
	       struct snapshot *s)
{
	const uint64_t after = st->group.prefix;
	uint64_t unknown = UINT64_MAX;
	const struct paxosnl_member *m;
	char path[PATH_MAX];
	int rc = -ENODATA;
	struct survey sv;

	*s = (struct snapshot){ .fd = -1 };
	if (start->tries >= START_TRIES)
		return -ENODATA;
	if (survey_begin(&sv, st))
		return -EAGAIN;
	start->since = start->since ? : now_ms();
	/* @unknown is the trim point of a member that may yet answer. */
	while (rc && (m = start_next(&sv, after, before)) && m->trim <= unknown) {
		rc = m->prefix < prefix ? -ENODATA : start_fetch(st, m, before, s);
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
