// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl stats: print the counters of each group, and the counters for datagrams that belong to
 * no group.
 */
#include <string.h>

#include "group.h"

/**
 * struct stats - a run of "stats show"
 * @ctl: the context
 * @begun: the output for @group has begun, and stats_end() must end it
 * @group: name of the group, empty for the counters of the network namespace
 */
struct stats {
	struct ctl *ctl;
	bool begun;
	char group[PAXOS_NAME_MAX + 1];
};

/* JSON also has these counters under the names that an earlier release used. */
static const struct {
	const char *name;
	const char *old;
} renamed[] = {
	{ "in-fragment", "in-part" },
	{ "out-fragment", "out-part" },
	{ "in-liveness", "in-pulses" },
	{ "out-liveness", "out-pulses" },
	{ "drop-non-voting", "drop-mute" },
};

static void stats_end(struct stats *stats)
{
	struct print *p = &stats->ctl->print;

	if (!stats->begun)
		return;
	print_object_end(p);
	print_end(p);
	stats->begun = false;
}

/*
 * The kernel sends the counters group by group. So begin a new object whenever the group changes.
 */
static int stats_cb(const struct paxosnl_counter *counter, void *data)
{
	const char *group = counter->group ? counter->group : "";
	struct stats *stats = data;
	struct print *p = &stats->ctl->print;
	size_t i;

	if (stats->begun && strcmp(stats->group, group))
		stats_end(stats);
	if (!stats->begun) {
		stats->begun = true;
		snprintf(stats->group, sizeof(stats->group), "%s", group);
		print_begin(p);
		if (counter->group)
			print_string(p, "group", NULL, group);
		else
			print_text(p, "this network namespace");
		print_object_begin(p, "counters");
	}
	/* Most counters are 0. Hide them, so that the other counters are easy to find. */
	if (!counter->value && !p->json && !stats->ctl->statistics)
		return 0;
	print_break(p);
	print_number(p, counter->name, counter->name, counter->value);
	for (i = 0; i < ARRAY_SIZE(renamed) && p->json; i++)
		if (!strcmp(counter->name, renamed[i].name))
			print_number(p, renamed[i].old, NULL, counter->value);
	return 0;
}

static int stats_show(struct ctl *ctl, int argc, char **argv)
{
	struct stats stats = { .ctl = ctl };
	const char *group;
	int rc;

	rc = ctl_begin_any(ctl, argc, argv, &group);
	if (rc)
		return rc;
	print_list_begin(&ctl->print);
	if (group) {
		if (paxosnl_counter_get(ctl->nl, group, stats_cb, &stats))
			rc = fail_kernel(ctl->nl, "stats of \"%s\"", group);
	} else if (paxosnl_counter_dump(ctl->nl, stats_cb, &stats)) {
		rc = fail_kernel(ctl->nl, "stats show");
	}
	stats_end(&stats);
	print_list_end(&ctl->print);
	return rc;
}

static const struct command commands[] = {
	{ "show", stats_show, "show [ GROUP ]" },
};

int do_stats(struct ctl *ctl, int argc, char **argv)
{
	return ctl_command(ctl, "stats", commands, ARRAY_SIZE(commands), argc,
			   argv);
}
