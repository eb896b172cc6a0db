// SPDX-License-Identifier: GPL-2.0
/*
 * Tells whether a systemd unit is enabled, and whether it runs. The links are read directly,
 * because systemctl does not report those of a unit whose file is gone.
 */
#include <fcntl.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "netlink/sandbox.h"
#include "units.h"

bool systemd_runs(void)
{
	return !access("/run/systemd/system", F_OK);
}

/* Finds the systemd service in whose control group the process is. */
bool unit_of_process(pid_t pid, char unit[NAME_MAX + 1])
{
	char path[64], text[PATH_MAX] = "", *end;
	int fd;

	snprintf(path, sizeof(path), "/proc/%d/cgroup", pid);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	(void)!read(fd, text, sizeof(text) - 1);
	close(fd);
	end = strstr(text, ".service\n");
	if (!end)
		return false;
	*strchr(end, '\n') = '\0';
	snprintf(unit, NAME_MAX + 1, "%.*s", NAME_MAX, basename(text));
	return true;
}

static bool any_file_matches(const char *pattern)
{
	glob_t found __attribute__((cleanup(globfree))) = { 0 };

	return !glob(pattern, GLOB_BRACE | GLOB_NOSORT, NULL, &found);
}

/* Is TEMPLATE@NAME.service enabled? @template may be a pattern. */
bool unit_is_enabled(const char *template, const char *name)
{
	char pattern[PATH_MAX];

	snprintf(pattern, sizeof(pattern), UNIT_LINKS "%s@%s.service", template, name);
	return !sandbox_root() && any_file_matches(pattern);
}

/* Returns @said, with a property of TEMPLATE@NAME.service. It is empty if systemd does not tell. */
const char *unit_property(const char *template, const char *name, const char *property,
			  char said[SAID_MAX])
{
	char unit[NAME_MAX + 1];
	const char * const show[] = { "systemctl", "show", "-p", property, "--value", unit, NULL };

	snprintf(unit, sizeof(unit), "%s@%s.service", template, name);
	if (!systemd_runs() || !program_run(show, STDOUT_FILENO, said))
		*said = '\0';
	return said;
}

/* A unit that waits for its restart is "activating" too, so only the substate tells. */
static bool substate_is_down(const char *state)
{
	return !strcmp(state, "dead") || !strcmp(state, "failed") || strstr(state, "auto-restart");
}

bool unit_runs(const char *template, const char *name)
{
	char state[SAID_MAX];

	return *unit_property(template, name, "SubState", state) && !substate_is_down(state);
}

/*
 * What does the unit paxos-kv@NAME do? Each health check of each group asks, so systemctl runs only
 * for a unit that is enabled, or that has its RuntimeDirectory=.
 */
enum unit_state kv_unit_state(const char *name)
{
	const bool enabled = unit_is_enabled("paxos-kv", name);
	char directory[PATH_MAX], state[SAID_MAX];

	snprintf(directory, sizeof(directory), "/run/paxos-kv/%s", name);
	if (!enabled && (sandbox_root() || access(directory, F_OK)))
		return UNIT_UNUSED;
	if (!*unit_property("paxos-kv", name, "SubState", state))
		return enabled && !systemd_runs() ? UNIT_DOWN : UNIT_UNUSED;
	if (!substate_is_down(state))
		return UNIT_RUNS;
	return enabled ? UNIT_DOWN : UNIT_UNUSED;
}

bool service_is_enabled(void)
{
	return any_file_matches("{/etc,/usr/lib,/lib}/systemd/system/*.{wants,requires}/paxosd.service");
}

/* Does the process belong to the unit paxosd, which no boot would start? */
bool service_is_disabled(pid_t pid)
{
	char unit[NAME_MAX + 1];

	return unit_of_process(pid, unit) && !strcmp(unit, "paxosd.service") &&
	       !service_is_enabled();
}

/* Has systemd started this process, or its parent, as a unit that notifies it? */
bool service_own_unit(char unit[NAME_MAX + 1])
{
	return getenv("NOTIFY_SOCKET") && systemd_runs() && unit_of_process(getpid(), unit);
}

/* Gets NAME from the path of TEMPLATE@NAME.service. Returns false if it is no group's name. */
static bool unit_instance(const char *unit, char name[PAXOS_NAME_MAX + 1])
{
	const char *at = strrchr(unit, '@'), *dot = strrchr(unit, '.');

	if (dot - at - 1 > PAXOS_NAME_MAX)
		return false;
	snprintf(name, PAXOS_NAME_MAX + 1, "%.*s", (int)(dot - at - 1), at + 1);
	return name_valid(name);
}

/* Calls @visit with the group's name, for each link that enables one of OLD_TEMPLATES. */
void old_units_each(void (*visit)(const char *name, void *data), void *data)
{
	glob_t links __attribute__((cleanup(globfree))) = { 0 };
	char name[PAXOS_NAME_MAX + 1];

	if (sandbox_root() || glob(UNIT_LINKS OLD_TEMPLATES "@*.service", GLOB_BRACE, NULL, &links))
		return;
	for (size_t i = 0; i < links.gl_pathc; i++)
		if (unit_instance(links.gl_pathv[i], name))
			visit(name, data);
}
