// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl snapshot retire: the group goes on without its application. The helpers pass that on
 * with their search for an application, which needs the key, and works while the log is full. Then
 * an entry in the log clears the registry.
 */
#include <errno.h>

#include "commands.h"
#include "driver/reader.h"
#include "trim/auto.h"
#include "trim/trim.h"

#define RETIRE_TIMEOUT	15000	/* ms for the barrier, and for the entry */

static int retire_group(struct store *st, uint64_t below)
{
	const int rc = retire_node(st, below);

	/* Each question passes the retirement on. */
	if (!rc)
		auto_find_application(st);
	return rc;
}

static int retire_by_force(struct ctl *ctl, struct store *st)
{
	uint64_t instance;

	if (paxosnl_barrier(st->nl, st->name, RETIRE_TIMEOUT, &instance) ||
	    retire_group(st, instance + 1) ||
	    registry_submit(st, REGISTRY_RETIRE, RETIRE_TIMEOUT, &instance) ||
	    retire_group(st, instance + 1))
		return fail_kernel(st->nl, "cannot retire the application of \"%s\"", st->name);
	note(ctl, "each host that had a snapshot of the application keeps it, as %s/%s.node*/retired.*; the files of an application with durable positions are its only copy",
	     store_root(), st->name);
	return EXIT_DONE;
}

/* Returns 1 if this node or a member knows of an application, 0 if not, or a negative errno. */
static int retire_finds_application(struct store *st)
{
	struct registry registry;
	struct trim_view v;
	int rc;

	store_view(st, &v, NULL);
	if (trim_has_application(&v) || auto_find_application(st))
		return 1;
	rc = registry_read(st->nl, st->name, &registry);
	return rc ? : !!registry.instance;
}

int retire_run(struct ctl *ctl, int argc, char **argv)
{
	char text[APPLICATION_TEXT], node[16] = "";
	bool force = false;
	struct arg args[] = {
		{ "force", ARG_FLAG, &force },
	};
	const char *name;
	struct store st;
	uint32_t host;
	int rc;

	rc = ctl_begin(ctl, argc, argv, &name, args, ARRAY_SIZE(args));
	if (rc)
		return rc;
	rc = store_init(&st, ctl->nl, name) ? : retire_finds_application(&st);
	if (rc < 0)
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	if (!rc) {
		note(ctl, "\"%s\" has no application", name);
		return EXIT_DONE;
	}
	if (st.group.trim_policy != PAXOS_TRIM_AUTO) {
		fail("only \"trim auto\" retires an application: run \"paxosctl group set %s trim auto\" on each host first",
		     name);
		return EXIT_REFUSED;
	}
	if (force)
		return retire_by_force(ctl, &st);
	host = application_describe(&st, text);
	if (host)
		snprintf(node, sizeof(node), " %u", host);
	fail("the application would lose the values after its last snapshot (%s%s), which are not kept for readers either: start it again, or add \"force\"",
	     text, node);
	return EXIT_REFUSED;
}
