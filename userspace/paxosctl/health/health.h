/* SPDX-License-Identifier: GPL-2.0 */
/* paxosctl group health, and the same check as a job of the service. */
#ifndef PAXOSCTL_HEALTH_H
#define PAXOSCTL_HEALTH_H

#include "util/paxosctl.h"

int group_health(struct ctl *ctl, int argc, char **argv);
int health_report(struct ctl *ctl, const char *name);

#endif /* PAXOSCTL_HEALTH_H */
