// SPDX-License-Identifier: GPL-2.0
/* Tells harmless counts from faults. scripts/doc-check copies the classes into the manual. */
#include <string.h>

#include "counters.h"
#include "paxosctl.h"

static const struct known_counter {
	const char *name;
	enum counter_class class;
	bool warns;	/* "group health" has a warning for its rise */
} known[] = {
	{ "drop-ballot", COUNTER_HARMLESS },
	{ "drop-duplicate", COUNTER_HARMLESS },
	{ "drop-settled", COUNTER_HARMLESS },
	{ "drop-stale", COUNTER_HARMLESS },
	{ "drop-unwanted", COUNTER_HARMLESS },

	{ "lost", COUNTER_TRANSIENT },
	{ "queue-drops", COUNTER_TRANSIENT },
	{ "refill-failed", COUNTER_TRANSIENT },
	{ "repairs", COUNTER_TRANSIENT },

	{ "drop-address", COUNTER_FAULT, true },
	{ "drop-auth", COUNTER_FAULT, true },
	{ "drop-checksum", COUNTER_FAULT, true },
	{ "drop-digest", COUNTER_FAULT },
	{ "drop-disagreement", COUNTER_FAULT },
	{ "drop-equivocation", COUNTER_FAULT },
	{ "drop-identity", COUNTER_FAULT, true },
	{ "drop-leap", COUNTER_FAULT },
	{ "drop-no-cipher", COUNTER_FAULT },
	{ "drop-no-memory", COUNTER_FAULT, true },
	{ "drop-release", COUNTER_FAULT },
	{ "drop-self", COUNTER_FAULT },
	{ "drop-tag", COUNTER_FAULT, true },
	{ "send-no-memory", COUNTER_FAULT, true },
	{ "send-no-route", COUNTER_FAULT, true },
};

static const struct known_counter *find_counter(const char *name)
{
	size_t i;

	for (i = 0; i < ARRAY_SIZE(known); i++)
		if (!strcmp(name, known[i].name))
			return &known[i];
	return NULL;
}

/* A drop that is not listed, such as one of a later module, is never called harmless. */
enum counter_class counter_classify(const char *name)
{
	const struct known_counter *counter = find_counter(name);

	if (counter)
		return counter->class;
	if (!strncmp(name, "drop-", strlen("drop-")) || !strncmp(name, "send-", strlen("send-")))
		return COUNTER_TRANSIENT;
	return COUNTER_ACTIVITY;
}

bool counter_warns_health(const char *name)
{
	const struct known_counter *counter = find_counter(name);

	return counter && counter->warns;
}
