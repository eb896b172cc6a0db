// SPDX-License-Identifier: GPL-2.0
/* The kernel's xxh64(), from libxxhash, for programs that read or write a journal. */
#define XXH_INLINE_ALL
#include <xxhash.h>

#include "../../kmod/core/types/port.h"

__attribute__((nonnull))
u64 xxh64(const void *data, size_t len, u64 seed)
{
	return XXH64(data, len, seed);
}
