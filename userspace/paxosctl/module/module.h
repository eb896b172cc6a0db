/* SPDX-License-Identifier: GPL-2.0 */
/* The commands for the kernel module. */
#ifndef PAXOSCTL_MODULE_H
#define PAXOSCTL_MODULE_H

#include "util/paxosctl.h"

int do_module(struct ctl *ctl, int argc, char **argv);

#endif /* PAXOSCTL_MODULE_H */
