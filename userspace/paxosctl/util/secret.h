/* SPDX-License-Identifier: GPL-2.0 */
/* Files with a key or with values, which only their owner may read. */
#ifndef PAXOSCTL_SECRET_H
#define PAXOSCTL_SECRET_H

#include <stdbool.h>

/* The treatment of a file that other users can read. */
enum exposure {
	EXPOSURE_REFUSED,
	EXPOSURE_FORCIBLE,	/* refused, and the error says that "force" accepts it */
	EXPOSURE_WARNED,	/* the file is used, with a warning */
};

/* Can other users read or write the file? @path may be "-" for standard input. */
bool secret_is_exposed(const char *path);

/* Judge a file that a command has read. @kind is a noun such as "backup". Returns an exit code. */
[[nodiscard]] int secret_check(const char *kind, const char *path, enum exposure exposure);

/*
 * Call this before the first write to @fd, which errors call @name. It leaves a pipe, a terminal or
 * a device as it is. Returns an exit code.
 */
[[nodiscard]] int secret_protect(int fd, const char *name);

#endif /* PAXOSCTL_SECRET_H */
