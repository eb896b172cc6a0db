// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl stats: print the counters of each group, and the counters for datagrams that belong to
 * no group.
 */
#include <string.h>

#include "group.h"
#include "util/counters.h"

#define HELD_MAX	256	/* far more than a module has counters of drops */

struct held_counter {
	char name[64];
	uint64_t value;
};

/**
 * struct stats - a run of "stats show"
 * @ctl: the context
 * @begun: the output for @group has begun, and stats_end() must end it
 * @group: name of the group, empty for the counters of the network namespace
 * @count: number of entries in @held
 * @held: the counters of @group that the text has below a heading
 */
struct stats {
	struct ctl *ctl;
	bool begun;
	char group[PAXOS_NAME_MAX + 1];
	size_t count;
	struct held_counter held[HELD_MAX];
};

/* Scripts pick counters out of the text, so a counter's line has only its name and its value. */
static const char * const headings[COUNTER_CLASSES] = {
	[COUNTER_HARMLESS] = "harmless, also in a healthy group:",
	[COUNTER_TRANSIENT] = "a problem only if they keep rising:",
	[COUNTER_FAULT] = "signs of a fault:",
};

static void stats_print_class(struct stats *stats, enum counter_class class)
{
	struct print *p = &stats->ctl->print;
	const struct held_counter *c;
	bool first = true;

	for (c = stats->held; c < stats->held + stats->count; c++) {
		if (counter_classify(c->name) != class)
			continue;
		if (first) {
			print_break(p);
			print_text(p, headings[class]);
		}
		first = false;
		print_break(p);
		print_number(p, c->name, c->name, c->value);
	}
}

/* Returns false if the counter is to be printed at once. */
static bool stats_hold(struct stats *stats, const struct paxosnl_counter *counter)
{
	struct held_counter *c = stats->held + stats->count;

	if (stats->count == HELD_MAX || counter_classify(counter->name) == COUNTER_ACTIVITY)
		return false;
	snprintf(c->name, sizeof(c->name), "%s", counter->name);
	c->value = counter->value;
	stats->count++;
	return true;
}

static void stats_end(struct stats *stats)
{
	struct print *p = &stats->ctl->print;

	if (!stats->begun)
		return;
	stats_print_class(stats, COUNTER_HARMLESS);
	stats_print_class(stats, COUNTER_TRANSIENT);
	stats_print_class(stats, COUNTER_FAULT);
	stats->count = 0;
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
	if (!p->json && stats_hold(stats, counter))
		return 0;
	print_break(p);
	print_number(p, counter->name, counter->name, counter->value);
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
