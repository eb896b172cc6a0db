// SPDX-License-Identifier: GPL-2.0
/* An operator who does what "group health" says. Only a report makes the operator act. */
#include "rules.h"

#define PATIENCE	(2 * MINUTE)	/* for the other remedies, before a drastic one */

static bool has_waited(uint64_t ms)
{
	return w.faults_ended && w.now - w.faults_ended >= ms;
}

/* Like "systemctl start", this leaves a process alone, even if it hangs. */
static void start(struct host *h)
{
	if (!h->app.started)
		application_start(h);
}

/* The remedy for "state-lost" says to look for the newest files on all hosts. */
static void copy_newest_files(struct host *to)
{
	const struct host *from = to;

	if (!has_waited(2 * PATIENCE))
		return;
	for_each_host(h)
		from = h->app.store > from->app.store ? h : from;
	require(from->prefix, "3: a store beside an empty journal serves by itself");
	to->app.store = from->app.store;
	application_start(to);
}

/* Follow the most drastic remedy for a missing state, if health names one. */
void follow_remedy(struct host *h, const struct report *r)
{
	const struct remedy *remedy = &r->remedy;
	struct host *member;
	bool survived;

	if (!r->verdict.symptom[SYMPTOM_STATE_MISSING].severity)
		return;
	if (remedy->loss == STATE_NOWHERE)
		copy_newest_files(h);
	if (remedy->loss != STATE_OLDER && remedy->loss != STATE_STRANDED)
		return;
	member = &w.host[r->verdict.symptom[SYMPTOM_STATE_MISSING].number - 1];
	note(h, "remedy %d at node %u, new journal %d", remedy->loss, member->node,
	     remedy->new_journal);
	survived = group_survives();
	if (remedy->loss == STATE_STRANDED) {
		member->app.store = h->app.store;
		application_start(member);
	} else if (remedy->new_journal) {
		lose_journal(h);
	} else {
		start(member);
	}
	require(!survived || group_survives(),
		"1: no remedy destroys the last state or the majority");
}

static void follow_symptom(struct host *h, enum symptom_kind kind, uint64_t number)
{
	switch (kind) {
	case SYMPTOM_FEW_COPIES:
	case SYMPTOM_STATE_ALONE:
		for_each_host(each)
			start(each);
		break;
	case SYMPTOM_PASSED:
	case SYMPTOM_STOPPED:
	case SYMPTOM_SAVE_OVERDUE:
		start(h);
		break;
	case SYMPTOM_FAILED:
		/* The application's own message names a full disk. */
		h->free += w.state;
		start(h);
		break;
	case SYMPTOM_QUARANTINED:
		lose_store(h);
		break;
	case SYMPTOM_HUNG:
		application_start(h);
		break;
	case SYMPTOM_READER_FAILED:
		h->files.reader_failed = 0;
		break;
	case SYMPTOM_LATER_FORMAT:
		h->unreadable = READS_ALL;
		break;
	case SYMPTOM_READ_ONLY:
	case SYMPTOM_TRIM_INODES:
		h->read_only = false;
		break;
	case SYMPTOM_SAVES_MUCH:
	case SYMPTOM_LOG_WAS_SHORT:
	case SYMPTOM_LOG_SHORT:
		w.log_size = MAX(w.log_size, number);
		break;
	case SYMPTOM_FETCH_ROOM:
		h->free += w.state;
		break;
	case SYMPTOM_TRIM_ROOM:
	case SYMPTOM_SAVE_ROOM:
	case SYMPTOM_REBUILD_ROOM:
		h->free += number;
		break;
	default:
		break;
	}
}

static void follow_log(struct host *h, enum log_verdict verdict)
{
	if (verdict == LOG_MANUAL)
		trim_by_hand(h, (h->trim + h->prefix) / 2);
	else if (verdict == LOG_KEEPS_MUCH)
		w.log_size *= 2;
	else if (verdict == LOG_AWAITS_SAVE)
		start(h);
	else if (verdict == LOG_TRIM_LATE && has_waited(5 * PATIENCE))
		w.rate = w.usual_rate / 4;	/* if nothing else helps, "lower the load" */
}

static void mend_journal(struct host *h)
{
	if (h->journal == JOURNAL_OLD_COPY)
		lose_journal(h);
	h->journal = JOURNAL_WORKS;
}

/* Follow each fault and warning. Returns false if the host says "works" and nothing else. */
bool follow_health(struct host *h, const struct report *r)
{
	bool found = r->log || r->voter || r->reported || r->no_service;

	if (found)
		note(h, "health: log %d, voter %d", r->log, r->voter);
	for (enum symptom_kind kind = 0; kind < SYMPTOMS; kind++) {
		const struct symptom *s = &r->verdict.symptom[kind];

		/* That warning asks only for a backup. */
		if (!s->severity || kind == SYMPTOM_BEGAN_LATE)
			continue;
		note(h, "health: symptom %d, number %" PRIu64, kind, s->number);
		follow_symptom(h, kind, s->number);
		found = true;
	}
	follow_remedy(h, r);
	follow_log(h, r->log);
	if (r->voter == VOTER_NO_JOURNAL || r->voter == VOTER_BAD_DISK)
		mend_journal(h);
	if (r->reported)
		h->app.reports = PAXOSNL_HEALTH_GOOD;
	if (r->no_service)
		h->no_service = false;
	return found;
}
