/* SPDX-License-Identifier: GPL-2.0 */
/* The work of a node for an application that does not run. */
#ifndef PAXOSCTL_APPLICATION_H
#define PAXOSCTL_APPLICATION_H

#include "snapshot/snapshot.h"
#include "util/paxosctl.h"

#define APPLICATION_TEXT	360

/* application.c */

int application_follow(struct store *st, uint64_t *read);
bool application_register(struct store *st, struct snapshot *s);
uint32_t application_describe(struct store *st, char text[APPLICATION_TEXT]);

/* carry.c */

int carry_state(struct store *st, uint64_t *upto, bool partly);

/* retire.c */

int retire_node(struct store *st, uint64_t below);
int retire_run(struct ctl *ctl, int argc, char **argv);

#endif /* PAXOSCTL_APPLICATION_H */
