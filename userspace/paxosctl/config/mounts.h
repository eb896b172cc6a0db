/* SPDX-License-Identifier: GPL-2.0 */
/* The mounts that journals and snapshots are on. */
#ifndef PAXOSCTL_MOUNTS_H
#define PAXOSCTL_MOUNTS_H

#include "util/paxosctl.h"

bool mount_find(const char *path, char point[PATH_MAX]);
const char *mount_escape(const char *path, char name[NAME_MAX + 1]);
bool mount_is_missing(const char *path, char point[PATH_MAX]);
bool mount_either_is_missing(const char *path, const char *other, char point[PATH_MAX]);
bool mount_refuses_writes(int fd);
[[nodiscard]] int mount_check_flushes(int fd, const char *path);
[[nodiscard]] int mount_check_writable(const char *path);
[[nodiscard]] int mount_check(const char *path);
void mount_warn_of_name(struct ctl *ctl, const char *path);
[[nodiscard]] int mount_check_lasting(struct ctl *ctl, const char *path);

#endif /* PAXOSCTL_MOUNTS_H */
