/* SPDX-License-Identifier: GPL-2.0 */
/* Functions that the tests of the checker share. */
#ifndef LIN_LIN_TEST_H
#define LIN_LIN_TEST_H

#include "lin.h"

/**
 * struct random_shape - properties of random histories
 * @n_ops: number of operations
 * @n_clients: number of clients
 * @n_keys: number of objects
 * @n_values: number of different values in arguments
 * @longest: longest duration of an operation
 * @maybe: how many of 1,000 operations have an unknown result
 * @falsified: number of results that are changed at random
 */
struct random_shape {
	uint32_t n_ops;
	uint32_t n_clients;
	uint32_t n_keys;
	uint32_t n_values;
	uint32_t longest;
	uint32_t maybe;
	uint32_t falsified;
};

/* random.c */
uint64_t random_below(uint64_t *random, uint64_t n);
void random_history(const struct lin_model *model, const struct random_shape *shape,
		    uint64_t *random, struct lin_history *history);

/* brute.c */
bool brute_check(const struct lin_model *model, const struct lin_history *history,
		 const struct lin_op *last);
bool brute_replay(const struct lin_model *model, const struct lin_history *history,
		  const struct lin_report *report);

#endif
