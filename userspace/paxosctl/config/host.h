/* SPDX-License-Identifier: GPL-2.0 */
/* The service and the older units, which run the groups of this host. */
#ifndef PAXOSCTL_HOST_H
#define PAXOSCTL_HOST_H

#include <sys/types.h>

#include "stored.h"

/* The older units that run something of a group. */
#define OLD_GROUP	1u	/* paxos@ */
#define OLD_CANDIDATE	2u	/* paxos-leader@ */
#define OLD_HELPER	4u	/* paxos-snapshot@ */

int service_claim(void);
pid_t service_pid(void);
bool service_is_of_0_2(void);
bool service_is_outdated(void);
bool unit_of_process(pid_t pid, char unit[NAME_MAX + 1]);
bool service_is_disabled(pid_t pid);
bool service_own_unit(char unit[NAME_MAX + 1]);
/* UNIT_DOWN = it is enabled, and does not run. */
enum unit_state { UNIT_UNUSED, UNIT_DOWN, UNIT_RUNS };

enum unit_state kv_unit_state(const char *name);
bool leader_unit_lacks_real_time(const char *name);
int service_notify(const char *text);
bool stored_are_for_here(const struct ctl *ctl);
int stored_each(void (*visit)(const char *name, void *data), void *data);
json_t *old_units_read(void);
unsigned int old_units_of(const json_t *units, const char *name, bool stored);
bool service_leaves_alone(const char *name);

#endif /* PAXOSCTL_HOST_H */
