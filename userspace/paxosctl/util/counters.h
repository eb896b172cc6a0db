/* SPDX-License-Identifier: GPL-2.0 */
/* Classes of the module's counters, which tell harmless counts from faults. */
#ifndef PAXOSCTL_COUNTERS_H
#define PAXOSCTL_COUNTERS_H

#include <stdbool.h>

enum counter_class {
	COUNTER_ACTIVITY,	/* messages, bytes, writes and other work */
	COUNTER_HARMLESS,	/* drops that a healthy group has all the time */
	COUNTER_TRANSIENT,	/* a restart, an election or a burst raises it for a moment */
	COUNTER_FAULT,
	COUNTER_CLASSES,
};

enum counter_class counter_classify(const char *name);
bool counter_warns_health(const char *name);

#endif /* PAXOSCTL_COUNTERS_H */
