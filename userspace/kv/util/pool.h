/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Memory for the small objects of a request. glibc caches only seven blocks of a size, so with many
 * calls in flight, most malloc() and free() take its slow path and its lock.
 */
#ifndef KV_POOL_H
#define KV_POOL_H

#include "base.h"

/* This thread keeps up to @bytes more of freed blocks, for ever. Other threads keep none. */
void pool_allow(size_t bytes);
/* Like malloc(), realloc() and free(), with which they must not be mixed. For any thread. */
void *pool_take(size_t size);
void *pool_resize(void *memory, size_t size);
void pool_give(void *memory);

#endif /* KV_POOL_H */
