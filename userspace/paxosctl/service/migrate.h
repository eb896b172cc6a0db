/* SPDX-License-Identifier: GPL-2.0 */
/* The migration of groups from the units of release 0.8 to the service. */
#ifndef PAXOSCTL_MIGRATE_H
#define PAXOSCTL_MIGRATE_H

#include "service.h"

#define COMMAND_MAX	(2 * PATH_MAX)

[[nodiscard]] int overrides_read(struct ctl *ctl, const char *template, const char *name,
				 char command[COMMAND_MAX]);
bool overrides_pull_in(const char *template, const char *name);
int service_migrate(struct ctl *ctl, int argc, char **argv);

#endif /* PAXOSCTL_MIGRATE_H */
