// SPDX-License-Identifier: GPL-2.0
/*
 * repairs FROM COUNT: run so many seeds against the rules in rules.h, and print TAP. A single seed
 * also prints its events.
 */
#include <stdio.h>

#include "world.h"

static uint64_t broken[RULES];

static void try_seed(uint64_t seed)
{
	const char *rule = run_seed(seed);

	if (rule && broken[*rule - '1']++ < 10)
		printf("# seed %" PRIu64 " breaks rule %s\n", seed, rule);
}

int main(int argc, char **argv)
{
	uint64_t from, count;
	int failed = 0;

	if (argc != 3 || sscanf(argv[1], "%" SCNu64, &from) < 1 ||
	    sscanf(argv[2], "%" SCNu64, &count) < 1 || !count) {
		fputs("usage: repairs FROM COUNT\n", stderr);
		return 2;
	}
	verbose = count == 1;
	setlinebuf(stdout);
	puts("TAP version 13");
	for (uint64_t i = 0; i < count; i++)
		try_seed(from + i);
	for (size_t i = 0; count > 1 && rare_seeds[i]; i++)
		if (rare_seeds[i] - from >= count)
			try_seed(rare_seeds[i]);
	for (int i = 0; i < RULES; i++) {
		const bool good = !broken[i] && (judged[i] || count < 1000);

		printf("%sok %d - rule %d: %" PRIu64 " checks, %" PRIu64 " seeds fail\n",
		       good ? "" : "not ", i + 1, i + 1, judged[i], broken[i]);
		failed |= !good;
	}
	printf("1..%d\n", RULES);
	return failed;
}
