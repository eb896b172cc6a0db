/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The verdict of "group health" on a node's log, state, disk and application. */
#ifndef PAXOSNL_HEALTH_H
#define PAXOSNL_HEALTH_H

#include "maintenance/node.h"
#include "remedy.h"

enum severity { SEVERITY_NONE, SEVERITY_WARNING, SEVERITY_FAULT };

/* Why a log is filling. Each cause is a fault if it lasts. */
enum log_verdict { LOG_FINE, LOG_MANUAL, LOG_KEEPS_MUCH, LOG_AWAITS_SAVE, LOG_TRIM_LATE };

/* In the order in which health names them. A comment in brackets explains &symptom.number. */
enum symptom_kind {
	SYMPTOM_REJECTED,	/* the application has found a snapshot damaged */
	SYMPTOM_QUARANTINED,	/* or its own state bad */
	SYMPTOM_PASSED,		/* the log is trimmed past the application, and may stay so */
	SYMPTOM_FEW_COPIES,
	SYMPTOM_STATE_ALONE,
	SYMPTOM_STATE_MISSING,	/* see &health_facts.remedy [the member that can help] */
	SYMPTOM_NO_SESSIONS,
	SYMPTOM_BEGAN_LATE,
	SYMPTOM_SAVE_OVERDUE,
	SYMPTOM_STOPPED,
	SYMPTOM_SAVES_MUCH,	/* [the log-size to set] */
	SYMPTOM_LOG_WAS_SHORT,	/* [likewise] */
	SYMPTOM_LOG_SHORT,	/* [likewise] */
	SYMPTOM_FAILED,
	SYMPTOM_READER_FAILED,
	SYMPTOM_LATER_FORMAT,
	SYMPTOM_READ_ONLY,
	SYMPTOM_TRIM_ROOM,	/* [the free bytes that a trim needs] */
	SYMPTOM_TRIM_INODES,	/* [the free inodes that it needs] */
	SYMPTOM_FETCH_ROOM,
	SYMPTOM_SAVE_ROOM,	/* [the bytes to free] */
	SYMPTOM_REBUILD_ROOM,	/* [likewise] */
	SYMPTOM_HUNG,		/* [for how many ms] */
	SYMPTOMS
};

struct symptom {
	enum severity severity;
	uint64_t number;
};

/* The record of an application whose "apply" or "load" has failed. */
struct failure_facts {
	bool recorded;
	uint64_t instance;
};

/* Times are in ms. */
struct health_facts {
	uint64_t now;
	struct node_facts node;
	struct trim_members members;	/* only if health_needs_copies() */
	struct remedy remedy;		/* only if health_needs_remedy() */
	uint32_t keeper;		/* it has entries that the node has skipped, 0 = none */
	bool later_format;		/* a later release has written the snapshot */
	bool keeps_rejected;		/* the directory has a rejected snapshot */
	struct failure_facts failed;
	struct failure_facts reader_failed;
	struct rebuild_status rebuild;	/* zeroed if the helper does not tell */
	struct rebuilt rebuilt;		/* zeroed if there was none */
	uint64_t written;		/* the entries that were decided in the last @period */
	uint64_t period;		/* 0 = not known */
};

struct health_verdict {
	struct symptom symptom[SYMPTOMS];
	uint32_t copies;	/* voters that have a copy of the application's state */
	uint32_t enough;	/* how many are enough, 0 = they were not counted */
	uint64_t rebuild_ms;	/* how long a rebuild may take */
};

enum log_verdict health_judge_log(const struct node_facts *f, uint64_t first_trim);
bool health_lacks_snapshot(const struct trim_view *v);
bool health_needs_copies(const struct health_facts *f);
bool health_needs_remedy(const struct health_facts *f);
struct health_verdict health_judge(const struct health_facts *f);
enum severity health_judge_report(uint64_t level, bool skips_alarms);

#endif /* PAXOSNL_HEALTH_H */
