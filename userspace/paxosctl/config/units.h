/* SPDX-License-Identifier: GPL-2.0 */
/* The systemd units of this host. */
#ifndef PAXOSCTL_UNITS_H
#define PAXOSCTL_UNITS_H

#include <sys/types.h>

#include "util/paxosctl.h"

/* The operator's unit files, and the links that "systemctl enable" makes. */
#define UNIT_DIR	"/etc/systemd/system"
#define UNIT_LINKS	UNIT_DIR "/*.{wants,requires}/"

/* The templates that ran a group up to release 0.8, as a pattern for glob(). */
#define OLD_TEMPLATES	"{paxos,paxos-leader,paxos-snapshot}"

/* UNIT_DOWN = it is enabled, and does not run. */
enum unit_state { UNIT_UNUSED, UNIT_DOWN, UNIT_RUNS };

bool systemd_runs(void);
bool unit_of_process(pid_t pid, char unit[NAME_MAX + 1]);
bool unit_is_enabled(const char *template, const char *name);
const char *unit_property(const char *template, const char *name, const char *property,
			  char said[SAID_MAX]);
bool unit_runs(const char *template, const char *name);
enum unit_state kv_unit_state(const char *name);
bool service_is_enabled(void);
bool service_is_disabled(pid_t pid);
bool service_own_unit(char unit[NAME_MAX + 1]);
void old_units_each(void (*visit)(const char *name, void *data), void *data);

#endif /* PAXOSCTL_UNITS_H */
