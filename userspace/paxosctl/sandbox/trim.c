// SPDX-License-Identifier: GPL-2.0
/* paxosctl sandbox trim: do at once what the helpers do when the log has filled. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>

#include "netlink/nl.h"
#include "sandbox.h"
#include "trim/trim.h"

#define CATCH_UP_MS	10000

/* Open the stores of the nodes that run and are connected. Returns an exit code. */
static int stores_open(struct store st[SANDBOX_NODES_MAX], size_t *count)
{
	struct paxosnl_group g;
	struct paxosnl *nl;
	char node[] = "1";
	int rc;

	for (; node_has(node, ""); ++*node) {
		if (node_has(node, SANDBOX_CUT) || node_has(node, SANDBOX_LAG))
			continue;
		rc = sandbox_open(&nl, node, false);
		if (rc)
			return fail_open(rc);
		rc = node_group(nl, &g) ? : g.name ? store_init(&st[*count], nl, g.name) : 0;
		if (rc)
			rc = fail_kernel(nl, "node %s", node);
		if (!rc && g.name)
			++*count;
		else
			paxosnl_close(nl);
		if (rc)
			return rc;
	}
	return EXIT_DONE;
}

/* The trim is forced, because the sandbox may have cut off a quorum. */
static int trim_by_rule(struct store *st, uint64_t to)
{
	struct trim_plan plan;
	struct trim_view v;
	struct snapshot s;

	store_view(st, &v, &s);
	plan = plan_make(st, &v, &(struct trim_wish){ to, .by_hand = true }, 0);
	if (plan.limit < to)
		plan_explain(st, &v, &s, &plan);
	snapshot_close(&s);
	if (plan.limit < to)
		return -EBUSY;
	return (v.policy == PAXOS_TRIM_AUTO ? spill_values(st, to, true) : 0) ? :
	       paxosnl_group_trim(st->nl, st->name, to, true);
}

static int trim_node(struct store *st, struct store *source, uint64_t to)
{
	const uint64_t end = now_ms() + CATCH_UP_MS;
	struct snapshot s = { .fd = -1 };
	int rc, status;

	while (!(rc = store_update(st)) && st->group.prefix < to && now_ms() < end)
		poll(NULL, 0, 5);
	if (!rc && store_saved(st) < to)
		rc = store_find(source, &s) ? nl_error(st->nl, -EIO, paxosnl_error(source->nl)) :
					      store_import(st, &s);
	snapshot_close(&s);
	/* The node has a later snapshot. */
	if (rc == -EEXIST)
		rc = 0;
	if (!rc && st->group.trim < to)
		rc = trim_by_rule(st, to);
	if (!rc)
		return EXIT_DONE;
	status = fail_kernel(st->nl, "cannot trim node %u to instance %" PRIu64, st->group.node,
			     to);
	return rc == -EBUSY ? EXIT_REFUSED : status;
}

int sandbox_trim(void)
{
	struct store st[SANDBOX_NODES_MAX], *source = NULL;
	size_t count = 0, i;
	int rc = stores_open(st, &count);
	uint64_t to = 0, instance;

	for (i = 0; !rc && i < count; i++) {
		instance = store_saved(&st[i]);
		if (instance > to) {
			source = &st[i];
			to = instance;
		}
	}
	if (!rc && !source) {
		fail("no connected node has a saved state: let the application save one first");
		rc = EXIT_REFUSED;
	}
	for (i = 0; !rc && i < count; i++)
		rc = trim_node(&st[i], source, to);
	for (i = 0; i < count; i++)
		paxosnl_close(st[i].nl);
	return rc;
}
