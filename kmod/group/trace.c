// SPDX-License-Identifier: GPL-2.0
/* Defines the tracepoints of trace.h. */

#define CREATE_TRACE_POINTS
#include "trace.h"

/* Each type of message needs a name. */
#define TYPE_BIT(name, text) BIT(PAXOS_WIRE_##name) |
static_assert((PAXOS_TRACE_TYPES(TYPE_BIT) 1) == BIT(__PAXOS_WIRE_MAX) - 1);
