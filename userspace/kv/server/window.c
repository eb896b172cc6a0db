// SPDX-License-Identifier: GPL-2.0
/*
 * The window for the pieces of long entries. The log keeps the order of its values, so a short
 * entry waits behind each piece in flight. While short entries are written, on any host, the window
 * holds only as many pieces as the log takes in twice the time of one.
 */
#include "server.h"

#define WINDOW_MIN	2
#define WINDOW_MAX	128
#define SHARED_TIME	(2 * SECOND)	/* for which a short entry keeps the window in force */

static struct {
	size_t size;
	uint64_t sent;		/* pieces so far */
	uint64_t done;		/* those with a result; results come in order */
	uint64_t sent_at[WINDOW_MAX];
	uint64_t quickest;	/* time of a piece, since the size was last WINDOW_MIN */
	uint64_t shared_until;
} window = { .size = WINDOW_MIN };

void window_share(void)
{
	window.shared_until = server.now + SHARED_TIME;
}

void window_begin_entry(void)
{
	/* The node's own window may have shrunk in a pause. */
	if (window.sent == window.done)
		window.size = WINDOW_MIN;
}

bool window_is_open(void)
{
	const bool shared = server.now < window.shared_until;

	return window.sent - window.done < (shared ? window.size : WINDOW_MAX);
}

void window_note_sent(void)
{
	window.sent_at[window.sent++ % WINDOW_MAX] = clock_now();
}

void window_note_done(void)
{
	const uint64_t took = clock_now() - window.sent_at[window.done++ % WINDOW_MAX];

	/* A delay that remains with the smallest window belongs to the links or the disks. */
	if (window.size == WINDOW_MIN || took < window.quickest)
		window.quickest = took;
	if (took > 2 * window.quickest)
		window.size--;
	else if (window.size < WINDOW_MAX)
		window.size++;
}

void window_abandon(void)
{
	window.done = window.sent;
}
