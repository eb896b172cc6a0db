/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Whether a node needs a snapshot, and why. */
#ifndef PAXOSNL_NEED_H
#define PAXOSNL_NEED_H

#include "rebuild.h"

bool need_has_gap(const struct rebuild *r, const struct rebuild_view *v);
bool need_lacks_state(const struct rebuild *r, const struct rebuild_view *v);
bool need_is_repair(const struct rebuild *r, const struct rebuild_view *v);
bool need_exists(const struct rebuild *r, const struct rebuild_view *v);
bool need_own_save(const struct rebuild *r, const struct rebuild_view *v, uint64_t now);

#endif /* PAXOSNL_NEED_H */
