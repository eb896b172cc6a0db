// SPDX-License-Identifier: GPL-2.0
/* bcrypt, from libxcrypt. */
#include <crypt.h>
#include <stdlib.h>

#include "password.h"

#define COST	10	/* as in etcd */

bool password_hash(const char *password, const char *like, char hash[HASH_SIZE])
{
	struct crypt_data *work = allocate(sizeof(*work));
	char salt[CRYPT_GENSALT_OUTPUT_SIZE];
	const char *result;
	bool done;

	if (!*like)
		like = crypt_gensalt_rn("$2b$", COST, NULL, 0, salt, sizeof(salt));
	result = like ? crypt_rn(password, like, work, sizeof(*work)) : NULL;
	done = result && strlen(result) == HASH_SIZE - 1;
	if (done)
		memcpy(hash, result, HASH_SIZE);
	explicit_bzero(work, sizeof(*work));
	free(work);
	return done;
}
