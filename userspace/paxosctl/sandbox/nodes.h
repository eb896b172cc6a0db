/* SPDX-License-Identifier: GPL-2.0 */
/* The nodes of a sandbox. userspace/sandbox has these functions, and hides all its other names. */
#ifndef PAXOSCTL_NODES_H
#define PAXOSCTL_NODES_H

#include <stdbool.h>
#include <stdint.h>

/**
 * struct nodes_config - the group of a sandbox
 * @name: its name
 * @count: number of nodes
 * @log_size: 0 = the default
 * @trim_policy: enum paxos_trim_policy
 * @keep: for PAXOS_TRIM_KEEP
 * @plaintext: the nodes do not encrypt
 */
struct nodes_config {
	const char *name;
	uint32_t count;
	uint64_t log_size;
	uint32_t trim_policy;
	uint64_t keep;
	bool plaintext;
};

/* Start the nodes in their directories. Returns NULL, or the reason of a failure. */
const char *nodes_open(const struct nodes_config *config, int wake);

/* Work, and wait for a moment at most. Returns true if the descriptor @wake is readable. */
bool nodes_turn(void);

/* Do all nodes vote, and follow a leader? */
bool nodes_are_ready(void);

#endif /* PAXOSCTL_NODES_H */
