/* SPDX-License-Identifier: GPL-2.0 */
/* The targets, which are the systems that the program "load" can measure. */
#ifndef _PAXOS_BENCH_TARGET_H
#define _PAXOS_BENCH_TARGET_H

#include <stdbool.h>
#include <stdint.h>

/* Maximum number of values that one call submits or returns. */
#define TARGET_MANY	48

#define TARGET_BYTES	32768	/* length of value_bytes() */

/**
 * struct target - a system; its functions exit on errors
 * @system: name of the system
 * @bytes_max: longest value that the system accepts
 * @open: connect to the address, path or group from the command line
 * @submit: submit @count values of @bytes bytes, numbered from @first on. Returns how many the
 *	system accepted. If that is 0, try again after a value has completed.
 * @reap: wait until values complete, and store their numbers in @done. Returns how many completed.
 * @reap_until: like @reap, but returns 0 at the time @until; NULL = the system takes no open loop
 */
struct target {
	const char *system;
	unsigned int bytes_max;
	void (*open)(const char *where);
	unsigned int (*submit)(uint64_t first, unsigned int count, unsigned int bytes);
	unsigned int (*reap)(uint64_t done[TARGET_MANY]);
	unsigned int (*reap_until)(uint64_t done[TARGET_MANY], uint64_t until);
};

extern const struct target target_etcd;
extern const struct target target_paxos;
extern const struct target target_raft;
extern const struct target target_tcp;
extern const struct target target_twin;

/* true = a Put that etcd refuses never completes; false = it ends the program */
extern bool etcd_may_refuse;

void die(const char *what);
const uint8_t *value_bytes(uint64_t number);

#endif
