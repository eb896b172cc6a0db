// SPDX-License-Identifier: GPL-2.0
/*
 * No program rewrites the file of the unit paxos@, so the snapshot process records the node's
 * switch to encryption with a marker in the node's directory.
 */
#include <fcntl.h>
#include <unistd.h>

#include "helper.h"
#include "netlink/nl.h"
#include "run.h"
#include "util/config_root.h"

static const char *marker_path(const char *name, uint32_t node, char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, "%s/%s.node%u/encrypted", store_root(), name, node);
	return path;
}

/* This is called once a round, which also retries after an error. */
void marker_update(const struct store *st)
{
	struct paxosnl_group group;
	char path[PATH_MAX];
	int fd;

	snprintf(path, sizeof(path), "%s/%s.conf", stored_root(), st->name);
	if (access(path, F_OK) || paxosnl_group_get(st->nl, st->name, &group))
		return;
	marker_path(st->name, group.node, path);
	if (st->nl->path.has_encrypt && !st->nl->path.encrypt)
		unlink(path);
	if (!st->nl->path.encrypt && !st->nl->encrypt_due)
		return;
	fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
	if (fd < 0)
		return;
	if (fsync(fd) || store_sync(st->dir))
		unlink(path);
	close(fd);
}

bool marker_exists(const char *name, uint32_t node)
{
	char path[PATH_MAX];

	return !access(marker_path(name, node, path), F_OK);
}
