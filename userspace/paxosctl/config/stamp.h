/* SPDX-License-Identifier: GPL-2.0 */
/* The stamp tells the journal on a node's device from a copy, and from one that was given up. */
#ifndef PAXOSCTL_STAMP_H
#define PAXOSCTL_STAMP_H

#include "stored.h"

/* The node after its last start. Each start raises @boot in the journal. */
struct device_stamp {
	bool known;
	uint8_t incarnation[16];
	uint32_t boot;
};

/* Get the stamp for the journal that @s names. */
struct device_stamp stamp_read(const struct stored *s);

/* The callers hold stored_lock(). */
int stamp_write(const struct stored *s, const struct device_stamp *stamp);
void stamp_renew(struct ctl *ctl, const struct stored *s);

#endif /* PAXOSCTL_STAMP_H */
