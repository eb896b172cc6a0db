// SPDX-License-Identifier: GPL-2.0
/*
 * Many servers take a second SIGINT or SIGTERM as the order to abort. So the guard must not pass a
 * signal on to a process that got it from the sender. A signal does not say to whom else it was
 * sent, but two processes with names of their own show that: the witness is in the tool's process
 * group, and the guard is outside of it. A sender that selects processes by their executable, like
 * killall, also reaches both, but not the job. So only a supervisor, which is an ancestor of the
 * tool, is trusted to have signalled all processes.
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
	const bool at_witness = is_same_signal(r, r->witness_at);
	const bool at_guard = is_same_signal(r, r->guard_at);
	enum forward_reach reach = REACH_TOOL;

	if (at_witness && !at_guard)
		reach = REACH_GROUP;
	else if (at_witness && r->from_supervisor)
		reach = REACH_ALL;
	*r = (struct forward){ .tool_at = 0 };
	return reach;
}
