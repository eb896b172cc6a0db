// SPDX-License-Identifier: LGPL-2.1-or-later
/* Names for the enums of the netlink specification, and for the library's verdicts. */
#include "nl.h"

#define NAME(names, number)						\
	((number) < ARRAY_SIZE(names) && (names)[number] ?		\
	 (names)[number] : "unknown")

const char *paxosnl_store_name(uint32_t store)
{
	static const char * const names[] = {
		[PAXOS_STORE_VOLATILE]		= "volatile",
		[PAXOS_STORE_JOURNAL]		= "journal",
	};

	return NAME(names, store);
}

const char *paxosnl_auth_name(uint32_t auth)
{
	static const char * const names[] = {
		[PAXOS_AUTH_NONE]		= "none",
		[PAXOS_AUTH_KEY]		= "key",
	};

	return NAME(names, auth);
}

const char *paxosnl_role_name(uint32_t role)
{
	static const char * const names[] = {
		[PAXOS_ROLE_VOTER]		= "voter",
		[PAXOS_ROLE_LEARNER]		= "learner",
	};

	return NAME(names, role);
}

const char *paxosnl_state_name(uint32_t state)
{
	static const char * const names[] = {
		[PAXOS_STATE_CONFIGURED]	= "configured",
		[PAXOS_STATE_ADOPTED]		= "adopted",
		[PAXOS_STATE_VOTING]		= "voting",
		[PAXOS_STATE_LEARNING]		= "learning",
		[PAXOS_STATE_NON_VOTING]	= "non-voting",
		[PAXOS_STATE_READING]		= "reading",
		[PAXOS_STATE_STARTING]		= "starting",
		[PAXOS_STATE_FAILED]		= "failed",
	};

	return NAME(names, state);
}

const char *paxosnl_kind_name(uint32_t kind)
{
	static const char * const names[] = {
		[PAXOS_KIND_VALUE]		= "value",
		[PAXOS_KIND_NO_OP]		= "no-op",
		[PAXOS_KIND_CLOSE]		= "close",
		[PAXOS_KIND_MEMBERSHIP]		= "membership",
		[PAXOS_KIND_EXPIRE]		= "expire",
		[PAXOS_KIND_TOPIC]		= "topic",
		[PAXOS_KIND_LOCK]		= "lock",
	};

	return NAME(names, kind);
}

const char *paxosnl_trim_policy_name(uint32_t policy)
{
	static const char * const names[] = {
		[PAXOS_TRIM_MANUAL]		= "manual",
		[PAXOS_TRIM_KEEP]		= "keep",
		[PAXOS_TRIM_AFTER_SNAPSHOT]	= "after-snapshot",
		[PAXOS_TRIM_AUTO]		= "auto",
	};

	return NAME(names, policy);
}

const char *paxosnl_refusal_name(uint32_t refusal)
{
	static const char * const names[] = {
		[PAXOS_REFUSAL_BALLOT]		= "ballot",
		[PAXOS_REFUSAL_WINDOW]		= "window",
		[PAXOS_REFUSAL_TRIMMED]		= "trimmed",
		[PAXOS_REFUSAL_FULL]		= "full",
		[PAXOS_REFUSAL_NON_VOTING]		= "non-voting",
		[PAXOS_REFUSAL_MEMBERSHIP]	= "membership",
	};

	return NAME(names, refusal);
}

const char *paxosnl_alarm_name(uint32_t alarm)
{
	static const char * const names[] = {
		[PAXOS_ALARM_EQUIVOCATION]	= "equivocation",
		[PAXOS_ALARM_DISAGREEMENT]	= "disagreement",
		[PAXOS_ALARM_DIVERGENCE]	= "divergence",
		[PAXOS_ALARM_LOG_FILLING]	= "log-filling",
		[PAXOS_ALARM_TRIMMED_AWAY]	= "trimmed-away",
		[PAXOS_ALARM_BALLOT_LEAP]	= "ballot-leap",
		[PAXOS_ALARM_STALLED]		= "stalled",
		[PAXOS_ALARM_DEAD]		= "dead",
		[PAXOS_ALARM_TWINS]		= "twins",
		[PAXOS_ALARM_RIVALS]		= "rivals",
		[PAXOS_ALARM_JOURNAL_FAILED]	= "journal-failed",
		[PAXOS_ALARM_JOURNAL_OLD]	= "journal-old",
	};

	return NAME(names, alarm);
}

const char *paxosnl_verdict_name(uint32_t verdict)
{
	static const char * const names[] = {
		[PAXOSNL_DELIVER]		= "deliver",
		[PAXOSNL_SKIP_REPEAT]		= "repeat",
		[PAXOSNL_SKIP_GAP]		= "gap",
		[PAXOSNL_SKIP_CLOSED]		= "closed",
		[PAXOSNL_SKIP_UNKNOWN]		= "unknown-session",
		[PAXOSNL_SKIP_CLOSE]		= "close",
		[PAXOSNL_SKIP_NO_OP]		= "no-op",
	};

	return NAME(names, verdict);
}

const char *paxosnl_grant_end_name(uint32_t why)
{
	static const char * const names[] = {
		[PAXOS_GRANT_RESIGNED]		= "resigned",
		[PAXOS_GRANT_OUTBID]		= "outbid",
		[PAXOS_GRANT_NOT_RENEWED]	= "not-renewed",
		[PAXOS_GRANT_ALONE]		= "alone",
		[PAXOS_GRANT_STALLED]		= "stalled",
		[PAXOS_GRANT_MEMBERSHIP]	= "membership",
		[PAXOS_GRANT_NON_VOTING]	= "non-voting",
	};

	return NAME(names, why);
}
