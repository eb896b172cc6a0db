/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_PASSWORD_H
#define KV_PASSWORD_H

#include "base.h"

#define PASSWORD_MAX	72	/* bcrypt ignores further bytes */
#define HASH_SIZE	61

/*
 * Hashes with the salt and the cost of @like, or with a new salt if that is empty. It takes tens of
 * milliseconds, and may run in any thread. Returns false if the library has failed.
 */
[[nodiscard]] bool password_hash(const char *password, const char *like, char hash[HASH_SIZE]);

#endif /* KV_PASSWORD_H */
