/* SPDX-License-Identifier: GPL-2.0 */
/* Metrics in the text format of Prometheus. */
#ifndef PAXOSCTL_METRICS_H
#define PAXOSCTL_METRICS_H

#include "util/paxosctl.h"

/* collect.c */

/* Print the metrics of @group, NULL = of all. Returns 0 or a negative errno. */
int metrics_print(struct paxosnl *nl, const char *group, FILE *file);

/* http.c */

/* Serve the metrics at the address @given until SIGINT or SIGTERM. Returns an exit code. */
int metrics_serve(struct ctl *ctl, const char *given);

/* Returns an exit code. */
int metrics_parse(const char *text, struct paxosnl_address *address);

/* metrics.c */

int do_metrics(struct ctl *ctl, int argc, char **argv);

#endif /* PAXOSCTL_METRICS_H */
