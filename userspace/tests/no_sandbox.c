// SPDX-License-Identifier: GPL-2.0
/* Replaces the sandbox's nodes in the paxosctl of the demo, which saves a third of its build. */
#include "sandbox/nodes.h"

const char *nodes_open(const struct nodes_config *config, int wake)
{
	(void)config;
	(void)wake;
	return "this paxosctl was built without it: run \"make sandbox\"";
}

bool nodes_turn(void)
{
	return true;
}

bool nodes_are_ready(void)
{
	return false;
}
