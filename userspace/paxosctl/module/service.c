// SPDX-License-Identifier: GPL-2.0
/*
 * The services during a reload. One that runs the installed program starts its groups on SIGHUP.
 * Any other is restarted while it has no groups, so that the upgrade costs no second absence.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "config/host.h"
#include "reload.h"

/* A service that was started by hand is in the unit of the shell, which must not be restarted. */
static bool is_main_process(pid_t pid, char unit[NAME_MAX + 1])
{
	const char * const show[] = { "systemctl", "show", "-p", "MainPID", "--value", unit, NULL };
	char said[SAID_MAX];

	return unit_of_process(pid, unit) && program_run(show, STDOUT_FILENO, said) &&
	       atoi(said) == pid;
}

/* Returns the service of the current network namespace, 0 = none. Notes it if it is outdated. */
pid_t services_find(struct reload *r)
{
	const pid_t pid = service_pid();
	char key[16], unit[NAME_MAX + 1];

	snprintf(key, sizeof(key), "%d", pid);
	if (pid && !json_object_get(r->outdated, key) && service_is_outdated())
		json_object_set_new(r->outdated, key,
				    is_main_process(pid, unit) ? json_string(unit) : json_null());
	return pid;
}

static const char *outdated_unit(const struct reload *r, pid_t pid)
{
	char key[16];

	snprintf(key, sizeof(key), "%d", pid);
	return json_string_value(json_object_get(r->outdated, key));
}

static bool restart_unit(struct reload *r, const char *unit)
{
	const char * const restart[] = { "systemctl", "restart", unit, NULL };
	char said[SAID_MAX];

	if (!program_run(restart, STDERR_FILENO, said))
		return !fail("\"systemctl restart %s\" has failed: %s", unit, said);
	note(&r->ctl, "%s was restarted with the installed program", unit);
	return true;
}

static bool restart_outdated(struct reload *r)
{
	bool done = true;
	const char *pid;
	json_t *unit;

	json_object_foreach(r->outdated, pid, unit) {
		if (json_is_string(unit))
			done &= restart_unit(r, json_string_value(unit));
		else
			fail("warning: the service still runs its old program, because process %s has no unit: restart it",
			     pid);
	}
	return done;
}

/* Let the services start the deleted groups. Only with @unloaded can a restart stop no group. */
bool services_start(struct reload *r, bool unloaded)
{
	const struct local *g;
	bool done = true;

	for (g = r->groups; g; g = g->next)
		if (g->service && g->deleted && !(unloaded && outdated_unit(r, g->service)) &&
		    kill(g->service, SIGHUP))
			done = !fail("cannot tell the service to start %s: %s", g->label,
				     strerror(errno));
	return (!unloaded || restart_outdated(r)) && done;
}
