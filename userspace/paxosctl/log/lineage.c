// SPDX-License-Identifier: GPL-2.0
/*
 * A recovery or a restore gives a group a new identity, and keeps the beginning of its log. This
 * file tells whether a log descends from an earlier one, and which instances it has kept.
 */
#include <errno.h>
#include <string.h>

#include "append.h"
#include "netlink/watch.h"
#include "snapshot/snapshot.h"

static uint64_t lineage_hash(const void *bytes, size_t length, const char *topic)
{
	return position_hash(position_hash(0, bytes, length), topic ? : "", strlen(topic ? : ""));
}

uint64_t lineage_target(const struct paxosnl_group *g, const char *topic)
{
	return lineage_hash(g->identity, sizeof(g->identity), topic);
}

/* Returns an exit code. The service's socket does not tell the origin. */
int lineage_get(struct ctl *ctl, const struct submit_order *order, struct lineage *l)
{
	struct paxosnl_group g;
	struct paxos_base base;

	if (watch_group(ctl->nl, order->group, &g))
		return fail_kernel(ctl->nl, "cannot append to \"%s\"", order->group);
	*l = (struct lineage){
		.target = lineage_target(&g, order->topic),
		.group = lineage_hash(&g.id, sizeof(g.id), order->topic),
		.incarnation = lineage_hash(g.incarnation, sizeof(g.incarnation), NULL),
	};
	if (ctl_uses_service(ctl))
		return EXIT_DONE;
	/* An empty log has no base. */
	if (!g.prefix && !log_was_recovered(ctl, order->group))
		l->origin = l->target;
	else if (!base_get(ctl->nl, order->group, g.prefix, &base))
		l->origin = lineage_hash(base.origin, sizeof(base.origin), order->topic);
	return EXIT_DONE;
}

bool lineage_is_related(const struct lineage *a, const struct lineage *b)
{
	return a->origin && b->origin ? a->origin == b->origin : a->group == b->group;
}

static int lineage_entry_cb(const struct paxosnl_entry *entry, void *data)
{
	*(struct paxosnl_entry *)data = *entry;
	return 1;
}

/*
 * Is it certain that the log @now has kept this instance of the related log @then? The answer is
 * false for an instance that has not reached this node, so the caller needs a barrier first.
 */
bool lineage_keeps(struct ctl *ctl, const char *group, const struct lineage *then,
		   const struct lineage *now, uint64_t instance)
{
	struct paxosnl_entry entry = { .instance = 0 };
	struct paxos_base base;
	int rc;

	if (!instance || instance == UINT64_MAX)
		return !instance;
	/* The kernel tells a trimmed instance (ERANGE) from one that a recovery has skipped. */
	if (!ctl_uses_service(ctl)) {
		rc = base_get(ctl->nl, group, instance, &base);
		return !rc || rc == -ERANGE;
	}
	/* A channel does not. But a node forgets no decision while it keeps its incarnation. */
	watch_entries(ctl->nl, group, instance, instance, lineage_entry_cb, &entry);
	return entry.trimmed ? then->incarnation == now->incarnation : entry.instance == instance;
}
