// SPDX-License-Identifier: GPL-2.0
/* The directory of the host's configuration. */
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "config_root.h"
#include "netlink/sandbox.h"

/* The kernel and the files keep paths below this directory, so it must be absolute. */
const char *stored_root(void)
{
	static char absolute[PATH_MAX];
	const char *root = sandbox_root() ? : getenv("PAXOS_CONFIG_DIR");
	char here[PATH_MAX / 2];

	if (!root || !*root)
		return "/etc/paxos";
	if (*root == '/' || !getcwd(here, sizeof(here)))
		return root;
	snprintf(absolute, sizeof(absolute), "%s/%s", here, root);
	return absolute;
}
