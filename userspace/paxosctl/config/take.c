// SPDX-License-Identifier: GPL-2.0
/*
 * The key, the device and the marks of "group set".
 */
#include "config.h"

void group_take_key(struct paxosnl_group *group, const struct arg *arg)
{
	const struct key *key = arg->to;

	if (!arg->seen)
		return;
	group->auth = PAXOS_AUTH_KEY;
	group->key = key->bytes;
	group->key_file = *key->path ? key->path : NULL;
}

/* @args are the keywords "dev", "dscp" and "fwmark". */
void group_take_path(struct paxosnl_path *path, const char *dev, const struct arg *args)
{
	path->size = sizeof(*path);
	snprintf(path->dev, sizeof(path->dev), "%s", dev);
	path->has_dev = args[0].seen;
	path->has_dscp = args[1].seen;
	path->has_fwmark = args[2].seen;
}
