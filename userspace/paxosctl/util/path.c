// SPDX-License-Identifier: GPL-2.0
/*
 * Tells a file that does not exist from one that cannot be reached.
 */
#include <errno.h>
#include <libgen.h>
#include <string.h>
#include <sys/stat.h>

#include "paxosctl.h"

/*
 * Returns false only if it is certain that there is no such file. A link that leads nowhere, also
 * to a directory of the path, may lead to a disk that is not mounted.
 */
bool path_may_exist(const char *path)
{
	char copy[PATH_MAX];
	struct stat status;
	const char *parent;

	if (!lstat(path, &status) || (errno != ENOENT && errno != ENOTDIR))
		return true;
	snprintf(copy, sizeof(copy), "%s", path);
	parent = dirname(copy);
	return stat(parent, &status) && strcmp(parent, path) && path_may_exist(parent);
}
