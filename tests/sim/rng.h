/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Random numbers (SplitMix64, Steele et al., 2014). One seed gives many independent streams of
 * numbers, one for each purpose. So drawing more numbers for one purpose does not change the
 * numbers for another purpose.
 */
#ifndef SIM_RNG_H
#define SIM_RNG_H

#include <stdbool.h>
#include <stdint.h>

struct rng {
	uint64_t state;
};

/* The purposes. "By node" means that each node has its own stream for that purpose. */
enum rng_stream {
	STREAM_PLAN,
	STREAM_LINK,	/* by link: faults of its datagrams */
	STREAM_NODE,	/* by node */
	STREAM_CLIENT,	/* by client */
	STREAM_NOTE,	/* by client: faults of its notes */
	STREAM_INIT,
	STREAM_WORKER,	/* by node: when the worker refills the pool */
	STREAM_FLAP,	/* by tick: which links are down */
	STREAM_DISK,	/* by node: duration of its writes */
	STREAM_LIVENESS,	/* by node: its liveness epochs */
	STREAM_FAULT,	/* by tick: whether a fault strikes; knob K uses STREAM_FAULT + K */
};

static inline uint64_t rng_next(struct rng *rng)
{
	uint64_t z = rng->state += 0x9e3779b97f4a7c15ULL;

	z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9ULL;
	z = (z ^ z >> 27) * 0x94d049bb133111ebULL;
	return z ^ z >> 31;
}

static inline struct rng rng_stream(uint64_t seed, uint64_t stream, uint64_t number)
{
	struct rng rng = { .state = seed };

	rng.state = rng_next(&rng) + stream;
	rng.state = rng_next(&rng) + number;
	rng.state = rng_next(&rng);
	return rng;
}

static inline struct rng rng_named(uint64_t seed, uint64_t stream, const char *name)
{
	uint64_t number = 0xcbf29ce484222325ULL;

	while (*name)
		number = (number ^ (uint8_t)*name++) * 0x100000001b3ULL;
	return rng_stream(seed, stream, number);
}

/*
 * Returns a number from 0 to @n - 1. @n must be far below 2^32, because otherwise some numbers are
 * noticeably more likely than others.
 */
static inline uint64_t rng_below(struct rng *rng, uint64_t n)
{
	return (rng_next(rng) >> 32) * n >> 32;
}

static inline uint64_t rng_between(struct rng *rng, uint64_t low, uint64_t high)
{
	return low + rng_below(rng, high - low + 1);
}

/* True with a probability of @per_mille in a thousand. */
static inline bool rng_chance(struct rng *rng, uint32_t per_mille)
{
	return rng_below(rng, 1000) < per_mille;
}

#endif
