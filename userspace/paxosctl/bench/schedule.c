// SPDX-License-Identifier: GPL-2.0
/* Requests come as those of many independent clients do: the pauses are exponential. */
#include <stdbool.h>
#include <stdlib.h>

#include "schedule.h"

/* Draw numbers while they fall, from @x on. The run has an odd length with the chance exp(-x). */
static bool run_is_odd(struct schedule *s, double x)
{
	bool odd = true;
	double next;

	for (; (next = erand48(s->seed)) < x; x = next)
		odd = !odd;
	return odd;
}

/* Von Neumann's method needs no logarithm, and so the tool needs no libm. The mean is 1. */
static double draw_exponential(struct schedule *s)
{
	unsigned int whole;

	for (whole = 0;; whole++) {
		const double x = erand48(s->seed);

		if (run_is_odd(s, x))
			return whole + x;
	}
}

void schedule_advance(struct schedule *s)
{
	const double pause = s->fraction + 1e6 * draw_exponential(s) / s->rate;

	s->due += (uint64_t)pause;
	s->fraction = pause - (double)(uint64_t)pause;
}
