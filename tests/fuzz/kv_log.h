/* SPDX-License-Identifier: GPL-2.0 */
/* A group of one node in place of the library, for the fuzzer of paxos-kv. */
#ifndef FUZZ_KV_LOG_H
#define FUZZ_KV_LOG_H

#include "server/server.h"

void log_reset(void);
/* Another program appends this value. */
void log_append(struct bytes value);
/* The values and barriers in flight get this result. */
void log_fail_next(enum paxosnl_status status);
void log_recover(void);
/* The service saves a snapshot, and loads it. */
void log_reload(void);
/* Applies all values to @s. */
void log_replay(struct store *s);

#endif
