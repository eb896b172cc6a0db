/* SPDX-License-Identifier: GPL-2.0 */
/* The files that "backup save" writes. Functions print their errors. */
#ifndef PAXOSCTL_BACKUP_TARGET_H
#define PAXOSCTL_BACKUP_TARGET_H

#include "file.h"

/* target.c; these return an exit code */

[[nodiscard]] int target_check(const char *path);
[[nodiscard]] int target_open_draft(const char *path, char draft[PATH_MAX], FILE **file);
int target_choose(struct store *st, const struct backup *new, char path[PATH_MAX]);

/* better.c */

[[nodiscard]]
bool backup_may_replace(struct store *st, const struct backup *new, const char *path, bool quiet);
void backup_warn_unasked(struct store *st);

#endif /* PAXOSCTL_BACKUP_TARGET_H */
