/* SPDX-License-Identifier: GPL-2.0 */
/* The stamp tells the journal on a node's device from a copy, and from one that was given up. */
#ifndef PAXOSCTL_STAMP_H
#define PAXOSCTL_STAMP_H

#include "stored.h"

/*
 * The node after its last start. Each start raises @boot in the journal.
 *
 * An adopted device may be a copy, so it is on trial until the node votes with it. The stamp then
 * describes the device at its adoption, and no start changes it.
 */
struct device_stamp {
	bool known;
	uint8_t incarnation[16];
	uint32_t boot;
	uint64_t trial;		/* the batches of the device on trial, 0 = there is no trial */
};

/* Get the stamp for the journal that @s names. */
struct device_stamp stamp_read(const struct stored *s);

/* The callers hold stored_lock(). */
[[nodiscard]] int stamp_write(const struct stored *s, const struct device_stamp *stamp);
void stamp_renew(struct ctl *ctl, const struct stored *s);

#endif /* PAXOSCTL_STAMP_H */
