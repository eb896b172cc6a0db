/* SPDX-License-Identifier: GPL-2.0 */
/* paxosctl sandbox: a group without the module, for development and tests. */
#ifndef PAXOSCTL_SANDBOX_H
#define PAXOSCTL_SANDBOX_H

#include "nodes.h"
#include "util/paxosctl.h"

/**
 * struct sandbox - the arguments of a run
 * @config: the group
 * @kept_size: the setting of each node, 0 = the default
 * @unprivileged: the handles of the command use the service's socket
 * @command: its words, which end with NULL
 */
struct sandbox {
	struct nodes_config config;
	uint64_t kept_size;
	bool unprivileged;
	char **command;
};

/* enclose.c */

int enclose_make(const struct sandbox *s);
void enclose_enter(const struct sandbox *s, uint32_t node);
int enclose_bar_module(void);
void enclose_spare_children(void);
void enclose_kill(void);
void enclose_delete(void);

/* run.c */

int sandbox_run(struct ctl *ctl, const struct sandbox *s);

/* sandbox.c */

bool node_has(const char *node, const char *file);
int node_group(struct paxosnl *nl, struct paxosnl_group *g);
int do_sandbox(struct ctl *ctl, int argc, char **argv);

/* trim.c */

int sandbox_trim(void);

#endif /* PAXOSCTL_SANDBOX_H */
