// SPDX-License-Identifier: GPL-2.0
/*
 * Reads, stops and starts the systemd units of the groups, through systemctl.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "reload.h"

static const char * const templates[UNIT_KINDS] = {
	[UNIT_GROUP] = "paxos",
	[UNIT_CANDIDATE] = "paxos-leader",
	[UNIT_HELPER] = "paxos-snapshot",
};

static bool is_same_file(int fd, const char *path)
{
	struct stat a, b;

	return !fstat(fd, &a) && !stat(path, &b) && a.st_dev == b.st_dev && a.st_ino == b.st_ino;
}

/* Returns true if paxos@NAME is active, and runs in the network namespace of the group. */
bool units_read(struct local *g)
{
	const char * const show[] = {
		"systemctl", "show", "--property=ActiveState,MainPID,NetworkNamespacePath",
		g->unit[UNIT_GROUP].name, g->unit[UNIT_CANDIDATE].name, g->unit[UNIT_HELPER].name,
		NULL
	};
	char said[SAID_MAX], *rest = said, *key, *value;
	const char *netns = "/proc/1/ns/net";
	unsigned int kind;

	for (kind = 0; kind < UNIT_KINDS; kind++)
		snprintf(g->unit[kind].name, sizeof(g->unit[kind].name), "%s@%s.service",
			 templates[kind], g->name);
	if (!program_run(show, STDOUT_FILENO, said))
		return false;
	/* Each line is KEY=VALUE, and an empty line ends a unit. */
	for (kind = 0; kind < UNIT_KINDS && (value = strsep(&rest, "\n"));) {
		key = strsep(&value, "=");
		if (!value)
			kind++;
		else if (!strcmp(key, "ActiveState"))
			g->unit[kind].active = !strcmp(value, "active") ||
					       (kind != UNIT_GROUP && !strcmp(value, "activating"));
		else if (!strcmp(key, "MainPID"))
			g->unit[kind].pid = atoi(value);
		else if (kind == UNIT_GROUP && *value)
			netns = value;
	}
	return g->unit[UNIT_GROUP].active && is_same_file(g->netns, netns);
}

/* Call @visit with the NAME of each active unit paxos@NAME. A host without systemd has none. */
void units_each_active(struct reload *r, void (*visit)(struct reload *r, const char *group))
{
	static const char * const show[] = {
		"systemctl", "show", "--state=active", "--property=Id", "--value",
		"paxos@*.service", NULL
	};
	char said[SAID_MAX], *rest = said, *line, *name, *suffix;

	if (!program_run(show, STDOUT_FILENO, said))
		return;
	while ((line = strsep(&rest, "\n"))) {
		name = strchr(line, '@');
		suffix = strrchr(line, '.');
		if (!name || !suffix || strcmp(suffix, ".service"))
			continue;
		*suffix = '\0';
		visit(r, name + 1);
	}
}

/* Run "systemctl @verb" once, for the selected units that were active before the reload. */
bool units_run(const struct reload *r, const char *verb, bool wait,
	       bool (*selects)(const struct local *g, enum unit_kind kind))
{
	size_t count = 0, first;
	char said[SAID_MAX];
	const struct local *g;
	enum unit_kind kind;
	const char **argv;
	bool done;

	for (g = r->groups; g; g = g->next)
		count += UNIT_KINDS;
	argv = calloc(count + 4, sizeof(*argv));
	if (!argv)
		return !fail("out of memory");
	count = 0;
	argv[count++] = "systemctl";
	if (!wait)
		argv[count++] = "--no-block";
	argv[count++] = verb;
	first = count;
	for (g = r->groups; g; g = g->next)
		for (kind = 0; kind < UNIT_KINDS; kind++)
			if (g->unit[kind].active && selects(g, kind))
				argv[count++] = g->unit[kind].name;
	done = count == first || program_run(argv, STDERR_FILENO, said);
	if (!done)
		fail("\"systemctl %s\" has failed: %s", verb, said);
	free(argv);
	return done;
}
