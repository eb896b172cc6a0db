/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_PORTS_H
#define KV_PORTS_H

#include "url.h"

#define LISTENERS_MAX	8

/*
 * For the server: lets the keeper reserve these addresses in place of the earlier ones. Sets
 * @reserved for each that the server must share with the keeper. Without a keeper, that is none.
 */
void ports_reserve(const struct url *urls, size_t count, bool *reserved);
/* Runs the keeper until the group's server is neither enabled nor running. */
void ports_keep(const char *group, void (*notify_ready)(void));

#endif /* KV_PORTS_H */
