/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_CONFINE_H
#define PAXOSCTL_CONFINE_H

#include <linux/capability.h>

#include "paxosctl.h"

#define CAP(name)	(1u << CAP_##name)

/* Those that return an int return an exit code. */
int confine_capabilities(uint32_t kept);
uint32_t confine_arch(void);
int confine_begin(void);

/* These do nothing without confine_begin(), so a command that is run by hand keeps its rights. */
int confine_to_store(const char *dir);
bool confine_is_outdated(const char *dir);
int confine_to_reports(void);

#endif /* PAXOSCTL_CONFINE_H */
