/* SPDX-License-Identifier: GPL-2.0 */
/* The options for the election process and the snapshot process of one group, in NAME.options. */
#ifndef PAXOSCTL_OPTIONS_H
#define PAXOSCTL_OPTIONS_H

#include "helper/run.h"

/**
 * struct group_options - the options for the processes of one group
 * @priority: priority of its candidate, 0 = that of the service
 * @no_placement: as in &struct service_options
 * @no_election: no candidate runs, so this node does not lead
 * @helper: the options of its snapshot process
 */
struct group_options {
	uint32_t priority;
	bool no_placement;
	bool no_election;
	struct helper_options helper;
};

const char *group_options_path(const char *name, char path[PATH_MAX]);
[[nodiscard]] int group_options_parse(void *options, int argc, char **argv);
[[nodiscard]] int group_options_read(const char *name, struct group_options *o);
[[nodiscard]] int group_options_write(const char *name, const struct group_options *o);
[[nodiscard]] int group_options_set_kept_size(const char *name, uint64_t size);

#endif /* PAXOSCTL_OPTIONS_H */
