// SPDX-License-Identifier: GPL-2.0
/*
 * Handle the assertions in the core. A failed assertion ends the run, just as a failed checker
 * does. With UNASSERTED=1 in the environment, failed assertions are ignored. Tests use this setting
 * to show that the checkers find a bug without the help of the assertions.
 */
#include <stdlib.h>

#include "sim.h"

static struct sim *running;

void invariant_watch(struct sim *sim)
{
	running = sim;
}

bool paxos_violated(const char *what, const char *file, int line)
{
	static int asserted = -1;
	const char *name = strrchr(file, '/');

	if (asserted < 0)
		asserted = !getenv("UNASSERTED");
	if (!asserted)
		return false;
	if (!running)
		abort();
	sim_fail(running, "assertion: %s (%s:%d)", what, name ? name + 1 : file, line);
	return true;
}
