// SPDX-License-Identifier: GPL-2.0
/* A counter and a line in the log for each way in which the server turns a client away. */
#include <inttypes.h>
#include <stdio.h>

#include "refusal.h"

/* Each kind may have a burst of lines, and then one in each interval. */
#define LINE_BURST	10
#define LINE_INTERVAL	(10 * SECOND)

static struct {
	const char *name, *text;
	uint64_t count;
	uint64_t rested_at;	/* from then on, a whole burst is allowed */
} kinds[REFUSALS] = {
	[REFUSED_CONNECTIONS] = { "connections", "it is beyond --max-connections" },
	[REFUSED_EVICTED] = { "evicted", "closed for another client: see --max-connections" },
	[REFUSED_GREETING] = { "no_request", "it has sent no request in time" },
	[REFUSED_TLS] = { "tls", "TLS has failed" },
	[REFUSED_PROTOCOL] = { "protocol", "invalid HTTP" },
	[REFUSED_NOT_READY] = { "not_ready", "it has connected while the server cannot serve" },
	[REFUSED_CALLS] = { "calls", "the server has too many calls" },
	[REFUSED_STREAMS] = { "streams", "its connection has too many streams" },
	[REFUSED_WATCHES] = { "watches", "the server has too many watches" },
	[REFUSED_REQUEST] = { "long_request", "its request is too large" },
	[REFUSED_ANSWER] = { "long_answer", "the answer is too large" },
	[REFUSED_UNREAD] = { "unread", "it does not read its answer" },
	[REFUSED_UNSENT] = { "unfinished", "it does not finish its request, and others wait" },
	[REFUSED_BUFFERS] = { "buffers", "the buffers are full, and its call has the largest" },
	[REFUSED_OVERTAKEN] = { "overtaken", "a compaction has overtaken its answer" },
	[REFUSED_NO_LEADER] = { "no_leader", "its call needs a leader" },
	[REFUSED_TIMEOUT] = { "timeout", "the group has not answered in time" },
	[REFUSED_LOGINS] = { "logins", "too many passwords wait to be hashed" },
	[REFUSED_PASSWORD] = { "password", "its user name or password is wrong" },
	[REFUSED_RIGHT] = { "right", "it lacks a login or a right" },
};

void refusal_note(enum refusal kind, const struct conn *c, const char *detail)
{
	const uint64_t now = clock_now();
	const uint64_t rested_at = MAX(kinds[kind].rested_at, now) + LINE_INTERVAL;
	char user[32] = "";

	kinds[kind].count++;
	if (rested_at > now + LINE_BURST * LINE_INTERVAL)
		return;
	kinds[kind].rested_at = rested_at;
	/* U10: the operator must know which user to add to the group. */
	if (c->admission == ADMIT_ALLOWED_USERS && c->guarded && c->owner != NO_OWNER)
		snprintf(user, sizeof(user), ", uid %u", c->owner);
	say("client %s port %s%s: %s%s%s (%s, %" PRIu64 " so far)", c->host, c->port, user,
	    kinds[kind].text, detail ? ": " : "", detail ? : "", kinds[kind].name,
	    kinds[kind].count);
}

uint64_t refusal_count(enum refusal kind)
{
	return kinds[kind].count;
}

const char *refusal_name(enum refusal kind)
{
	return kinds[kind].name;
}
