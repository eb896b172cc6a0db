// SPDX-License-Identifier: GPL-2.0
/* Counters. Each CPU has its own, so that CPUs do not share cache lines. */

#include <linux/gfp.h>
#include <linux/percpu.h>
#include <linux/string_helpers.h>

#include "core/wire/wire.h"
#include "stats.h"

static const char * const counter_names[PAXOS_COUNTER_COUNT] = {
#define X(name, text, doc) [PAXOS_COUNTER_##name] = (text),
	PAXOS_COUNTERS(X)
#undef X
};

/* Size of a buffer that has room for every name, with the terminating zero. */
#define NAME_MAX_LENGTH		32

/**
 * paxos_stats_alloc - allocate counters
 *
 * Context: process.
 * Return: the counters, set to 0, or NULL.
 */
struct paxos_stats __percpu *paxos_stats_alloc(void)
{
	struct paxos_stats __percpu *stats;
	unsigned int cpu;

	stats = alloc_percpu_gfp(struct paxos_stats, GFP_KERNEL_ACCOUNT);
	if (!stats)
		return NULL;
	for_each_possible_cpu(cpu)
		u64_stats_init(&per_cpu_ptr(stats, cpu)->sync);
	return stats;
}

/**
 * paxos_stats_free - free counters
 * @stats: the counters, or NULL
 */
void paxos_stats_free(struct paxos_stats __percpu *stats)
{
	free_percpu(stats);
}

/**
 * paxos_stats_drop - count a dropped message
 * @stats: the counters
 * @reason: the reason
 *
 * Context: bottom halves off.
 */
void paxos_stats_drop(struct paxos_stats __percpu *stats, enum paxos_reason reason)
{
	struct paxos_stats *here = this_cpu_ptr(stats);

	u64_stats_update_begin(&here->sync);
	u64_stats_inc(&here->drop[reason]);
	u64_stats_update_end(&here->sync);
}

/**
 * paxos_stats_in - count an accepted message
 * @stats: the counters
 * @type: enum paxos_wire_type
 * @bytes: length of the message in bytes
 *
 * Context: bottom halves off.
 */
void paxos_stats_in(struct paxos_stats __percpu *stats, u8 type, u32 bytes)
{
	struct paxos_stats *here = this_cpu_ptr(stats);

	u64_stats_update_begin(&here->sync);
	u64_stats_inc(&here->in[type]);
	u64_stats_add(&here->counter[PAXOS_COUNTER_IN_BYTES], bytes);
	u64_stats_update_end(&here->sync);
}

/**
 * paxos_stats_out - count a sent message
 * @stats: the counters
 * @type: enum paxos_wire_type
 * @bytes: length of the message in bytes
 *
 * Context: bottom halves off.
 */
void paxos_stats_out(struct paxos_stats __percpu *stats, u8 type, u32 bytes)
{
	struct paxos_stats *here = this_cpu_ptr(stats);

	u64_stats_update_begin(&here->sync);
	u64_stats_inc(&here->out[type]);
	u64_stats_add(&here->counter[PAXOS_COUNTER_OUT_BYTES], bytes);
	u64_stats_update_end(&here->sync);
}

/**
 * paxos_stats_add - add a number to a counter
 * @stats: the counters
 * @counter: the counter
 * @n: the number to add
 *
 * Context: bottom halves off.
 */
void paxos_stats_add(struct paxos_stats __percpu *stats, enum paxos_counter counter, u64 n)
{
	struct paxos_stats *here = this_cpu_ptr(stats);

	u64_stats_update_begin(&here->sync);
	u64_stats_add(&here->counter[counter], n);
	u64_stats_update_end(&here->sync);
}

/* Sums one counter over all CPUs. @offset is the counter's offset in struct paxos_stats. */
static u64 sum_counter(struct paxos_stats __percpu *stats, size_t offset)
{
	unsigned int cpu;
	u64 total = 0;

	for_each_possible_cpu(cpu) {
		const struct paxos_stats *there = per_cpu_ptr(stats, cpu);
		const u64_stats_t *counter = (const void *)there + offset;
		unsigned int start;
		u64 value;

		do {
			start = u64_stats_fetch_begin(&there->sync);
			value = u64_stats_read(counter);
		} while (u64_stats_fetch_retry(&there->sync, start));
		total += value;
	}
	return total;
}

/* Makes a name such as "in-hello" or "out-fast-accept". */
static const char *message_name(char name[NAME_MAX_LENGTH], const char *way, u8 type)
{
	snprintf(name, NAME_MAX_LENGTH, "%s-%s", way, paxos_wire_type_name(type));
	string_lower(name, name);
	strreplace(name, '_', '-');
	return name;
}

/**
 * paxos_stats_read - read all counters
 * @stats: the counters
 * @emit: called for each counter, always in the same order; a result other than 0 ends the read
 * @ctx: first argument of @emit
 *
 * Return: last result of @emit.
 */
int paxos_stats_read(struct paxos_stats __percpu *stats,
		     int (*emit)(void *ctx, const char *name, u64 value), void *ctx)
{
	char name[NAME_MAX_LENGTH];
	unsigned int i;
	int err = 0;

	for (i = PAXOS_WIRE_HELLO; i < __PAXOS_WIRE_MAX && !err; i++)
		err = emit(ctx, message_name(name, "in", i),
			   sum_counter(stats, offsetof(struct paxos_stats, in[i])));
	for (i = PAXOS_WIRE_HELLO; i < __PAXOS_WIRE_MAX && !err; i++)
		err = emit(ctx, message_name(name, "out", i),
			   sum_counter(stats, offsetof(struct paxos_stats, out[i])));
	for (i = 0; i < PAXOS_COUNTER_COUNT && !err; i++)
		err = emit(ctx, counter_names[i],
			   sum_counter(stats, offsetof(struct paxos_stats, counter[i])));
	for (i = PAXOS_REASON_OK + 1; i < PAXOS_REASON_COUNT && !err; i++) {
		snprintf(name, sizeof(name), "drop-%s", paxos_reason_name(i));
		err = emit(ctx, name, sum_counter(stats, offsetof(struct paxos_stats, drop[i])));
	}
	return err;
}
