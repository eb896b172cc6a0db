/* SPDX-License-Identifier: GPL-2.0 */
/* Runs a command line or a batch file. */
#ifndef PAXOSCTL_OBJECTS_H
#define PAXOSCTL_OBJECTS_H

#include "util/paxosctl.h"

void ctl_usage(FILE *file);
int ctl_run(struct ctl *ctl, int argc, char **argv);
int batch_run(struct ctl *ctl, const char *path);

#endif /* PAXOSCTL_OBJECTS_H */
