// SPDX-License-Identifier: LGPL-2.1-or-later
/* Tells a program the leader, the members, the recoveries and the journal of its group. */
#include <errno.h>
#include <string.h>

#include "handle.h"
#include "netlink/nl.h"
#include "netlink/watch.h"

#define ROSTER_FRESH	100	/* microseconds */

/* Get the last of the recoveries that @instance has passed, 0 = none. */
static uint64_t recovery_at(const struct paxos_channel_roster *roster, uint64_t instance)
{
	uint64_t last = 0;
	int i;

	for (i = 0; i < PAXOS_CHANNEL_RECOVERIES && roster->recovery[i]; i++)
		if (roster->recovery[i] <= instance)
			last = roster->recovery[i];
	return last;
}

/* Without a watch, "apply" runs in the middle of a reply, which a request would cut. */
static enum paxosnl_status info_may_ask(struct paxosnl_log *log)
{
	if (!log->busy || !nl_has_socket(log->nl) ||
	    (watch_fd(log->nl) >= 0 && !watch_has_ended(log->nl)))
		return PAXOSNL_OK;
	failure_set(&log->last, PAXOSNL_REFUSED, EAGAIN,
		    "the handle has no channel at present: try again outside a callback");
	return log_return(log, &log->last);
}

static enum paxosnl_status info_return(struct paxosnl_log *log, int rc)
{
	if (rc)
		failure_of(&log->last, log->nl, rc);
	log_arm(log);
	return rc ? log_return(log, &log->last) : PAXOSNL_OK;
}

static enum paxosnl_status info_ask(struct paxosnl_log *log, struct paxos_channel_roster *roster)
{
	return info_may_ask(log) ? : info_return(log, watch_roster(log->nl, log->group, roster));
}

/* A program asks after each step, which may just have asked. A later change causes another step. */
static enum paxosnl_status info_get(struct paxosnl_log *log, struct paxos_channel_roster *roster)
{
	const struct reader *r = log->reader;

	if (!r || !r->roster_at || nl_now() - r->roster_at > ROSTER_FRESH)
		return info_ask(log, roster);
	*roster = r->roster;
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_info(struct paxosnl_log *log, struct paxosnl_info *info)
{
	const uint32_t size = info->size;
	struct paxos_channel_roster roster;
	enum paxosnl_status status;

	if (size < sizeof(*info))
		return log_fail(log, EINVAL, "invalid size: expected sizeof(struct paxosnl_info)");
	status = log_may_use(log);
	if (status)
		return status;
	if (!log->follows)
		log_subscribe(log);
	status = info_get(log, &roster);
	if (status)
		return status;
	memset(info, 0, size);
	*info = (struct paxosnl_info){
		.size = size, .group_id = log->group_id, .node = roster.node,
		.leader = roster.leader, .ballot = roster.ballot, .members = roster.members,
		.voters = roster.voters, .recovery = recovery_at(&roster, UINT64_MAX),
	};
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_recovery(struct paxosnl_log *log, uint64_t *instance)
{
	struct reader *r = log->reader;
	const uint64_t at = paxosnl_log_instance(log);
	struct paxos_channel_roster fresh;
	bool known;

	if (!r)
		return log_fail(log, EINVAL, "the handle has no application");
	r->wants_roster = true;
	known = r->roster_upto && at <= r->roster_upto;
	if (!known && (log_may_use(log) || info_ask(log, &fresh)))
		return log->last.status;
	*instance = recovery_at(known ? &r->roster : &fresh, at);
	return PAXOSNL_OK;
}

/* No journal has @instance if a recovery has lost it. */
static uint64_t journaled(const struct paxos_channel_journal *j, uint64_t instance)
{
	const uint64_t kept = lineage_kept(j, instance);

	return kept < instance ? kept : j->saved;
}

enum paxosnl_status paxosnl_log_journaled(struct paxosnl_log *log, uint64_t *instance)
{
	struct paxos_channel_journal j;
	enum paxosnl_status status;

	status = log_may_use(log) ? : info_may_ask(log) ? :
		 info_return(log, watch_journal(log->nl, log->group, &j));
	if (!status)
		*instance = journaled(&j, paxosnl_log_instance(log));
	return status;
}

uint64_t paxosnl_log_lineage(const struct paxosnl_log *log)
{
	const struct reader *r = log->reader;

	if (!r)
		return 0;
	if (reader_is_ahead(r))
		return r->lineage.given;
	return lineage_of(&r->lineage.log, reader_instance(r));
}

enum paxosnl_status paxosnl_log_set_lineage(struct paxosnl_log *log, uint64_t lineage)
{
	if (!log->reader || !log->reader->service.size || log->reader->begun)
		return log_fail(log, EINVAL,
				"set the lineage after paxosnl_log_serve(), and before the handle runs");
	log->reader->lineage.given = lineage;
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_set_progress(struct paxosnl_log *log, paxosnl_progress_cb progress)
{
	if (!log->reader)
		return log_fail(log, EINVAL, "the handle has no application");
	log->reader->progress = progress;
	return PAXOSNL_OK;
}
