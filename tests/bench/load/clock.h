/* SPDX-License-Identifier: GPL-2.0 */
/* Counts instructions in QEMU with -icount, where each instruction takes one nanosecond. */
#ifndef _PAXOS_BENCH_CLOCK_H
#define _PAXOS_BENCH_CLOCK_H

#include <stdbool.h>
#include <stdint.h>

/**
 * struct span - a measurement
 * @idle: clock_idle() at the start
 * @start: clock_now() at the start
 */
struct span {
	uint64_t idle;
	uint64_t start;
};

uint64_t clock_now(void);
uint64_t clock_idle(void);
void clock_check(void);
bool clock_pauses(void);
void clock_pause(void);
bool clock_schedule(uint64_t *due, uint64_t count);
void clock_await(int fd, uint64_t until);
void span_begin(struct span *span);
uint64_t span_end(const struct span *span, uint64_t *elapsed);

#endif
