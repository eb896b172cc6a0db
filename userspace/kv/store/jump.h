/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_JUMP_H
#define KV_JUMP_H

#include "util/base.h"

#define CLOCK_START	1700000000000000LL	/* an earlier clock was never set */

/* Both return the revision that follows @last. A clock counts microseconds since 1970. */
int64_t jump_at_import(int64_t last, int64_t clock, bool short_revisions);
int64_t jump_short_at_recovery(int64_t last, int64_t instance, int64_t clock);

#endif /* KV_JUMP_H */
