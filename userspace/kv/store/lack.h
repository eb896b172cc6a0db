/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Tells a lack of room from other failures of LMDB. After a failed flush, the kernel may have
 * dropped pages and yet let the next flush succeed. So a failed flush never counts (E17).
 */
#ifndef KV_LACK_H
#define KV_LACK_H

#include <stdbool.h>

/* Is @error ENOSPC, EDQUOT or EFBIG? */
bool is_lack(int error);
/* Precedes the writes, in their thread. */
void lack_begin(void);
/* Follows the call that has returned @rc. Returns one of those errors; 0 = no proven lack. */
int lack_of(int rc);

#endif /* KV_LACK_H */
