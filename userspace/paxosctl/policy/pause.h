/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The pause after a futile rebuild. Times are in ms. */
#ifndef PAXOSNL_PAUSE_H
#define PAXOSNL_PAUSE_H

#include "rebuild.h"

uint64_t pause_back_off(uint64_t last, uint64_t first, uint64_t longest);
void pause_begin(struct rebuild *r, uint64_t now);
bool pause_lasts(struct rebuild *r, const struct rebuild_view *v, uint64_t now);
void pause_forget(struct rebuild *r);
uint64_t pause_patience(const struct rebuild *r);

#endif /* PAXOSNL_PAUSE_H */
