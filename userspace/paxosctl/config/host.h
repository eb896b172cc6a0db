/* SPDX-License-Identifier: GPL-2.0 */
/* The service, which runs the groups of this host. */
#ifndef PAXOSCTL_HOST_H
#define PAXOSCTL_HOST_H

#include <sys/types.h>

#include "stored.h"
#include "units.h"

int service_claim(void);
pid_t service_pid(void);
bool service_is_outdated(void);
int service_notify(const char *text);
bool stored_are_for_here(const struct ctl *ctl);
int stored_each(void (*visit)(const char *name, void *data), void *data);

#endif /* PAXOSCTL_HOST_H */
