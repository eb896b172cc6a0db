// SPDX-License-Identifier: GPL-2.0
/*
 * Many servers take a second SIGINT or SIGTERM as the order to abort. So the guard must not pass a
 * signal on to a process that got it from the sender. A signal does not say to whom else it was
 * sent, but two processes that nobody addresses by name show that: the witness is in the tool's
 * process group, and the guard is outside of it.
 */
#include "forward.h"

/* The tool got the signal. Copies within FORWARD_DELAY count as one, as timeout(1) sends two. */
void forward_request(struct forward *r, uint64_t now)
{
	if (!r->tool_at)
		r->tool_at = now;
}

/* Get the time for forward_take(), UINT64_MAX = none. */
uint64_t forward_due(const struct forward *r)
{
	return r->tool_at ? r->tool_at + FORWARD_DELAY : UINT64_MAX;
}

static bool is_same_signal(const struct forward *r, uint64_t at)
{
	return at && at + FORWARD_MEMORY >= r->tool_at;
}

/* Get the processes that have the signal already, and forget the signal. */
enum forward_reach forward_take(struct forward *r)
{
	enum forward_reach reach = REACH_TOOL;

	if (is_same_signal(r, r->witness_at))
		reach = is_same_signal(r, r->guard_at) ? REACH_ALL : REACH_GROUP;
	*r = (struct forward){ .tool_at = 0 };
	return reach;
}
