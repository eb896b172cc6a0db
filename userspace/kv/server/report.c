// SPDX-License-Identifier: GPL-2.0
/* Tells "paxosctl group health" what /health tells the clients. */
#include <stdio.h>

#include "server.h"

#define WAIT	"wait, and mend any other fault; the server's log has the details"

enum state { WORKS, IMPORTING, NOT_READY, LEADERLESS, CORRUPT, FULL, SHORT_OF_ROOM };

static const struct {
	enum paxosnl_health level;
	const char *text;
	const char *remedy;
} reports[] = {
	[WORKS] = { PAXOSNL_HEALTH_GOOD, "works" },
	[IMPORTING] = { PAXOSNL_HEALTH_FAULT, "has an unfinished import",
		"wait for \"paxos-kv --import\", repeat it, or run \"paxos-kv --drop-import\"" },
	[NOT_READY] = { PAXOSNL_HEALTH_FAULT, "is not ready: ", WAIT },
	[LEADERLESS] = { PAXOSNL_HEALTH_FAULT, "gets no answer from a leader", WAIT },
	[CORRUPT] = { PAXOSNL_HEALTH_FAULT, "has the alarm CORRUPT",
		"compare the servers with \"etcdctl endpoint hashkv --cluster\", delete a store that differs, and run \"etcdctl alarm disarm\""
	},
	[FULL] = { PAXOSNL_HEALTH_ALARM, "has the alarm NOSPACE, and takes no Puts",
		"run \"paxos-kv --set quota=SIZE\", or delete keys and compact; then run \"etcdctl alarm disarm\""
	},
	[SHORT_OF_ROOM] = { PAXOSNL_HEALTH_WARNING, "is short of disk space for its store: ",
		"free or enlarge the disk of store.mdb, or run \"etcdctl compact\"; if you delete keys, do so in parts and compact after each"
	},
};

bool has_alarm(Kv__Alarm__Type type)
{
	size_t i;

	for (i = 0; server.store && i < server.store->n_alarms; i++)
		if (server.store->alarms[i].type == type)
			return true;
	return false;
}

static enum state state_of(const char *trouble)
{
	if (trouble)
		return trouble == error_text(ERR_IMPORTING) ? IMPORTING : NOT_READY;
	if (reads_silence() >= LEADERLESS_TIME)
		return LEADERLESS;
	if (has_alarm(KV__ALARM__TYPE__CORRUPT))
		return CORRUPT;
	if (has_alarm(KV__ALARM__TYPE__NOSPACE))
		return FULL;
	return room_shortage() ? SHORT_OF_ROOM : WORKS;
}

void report_health(const char *trouble, bool only_news)
{
	static enum state reported;
	const enum state state = state_of(trouble);
	char text[PAXOSNL_REPORT_MAX + 1];

	if (only_news && state == reported)
		return;
	reported = state;
	snprintf(text, sizeof(text), "paxos-kv %s%s", reports[state].text,
		 state == NOT_READY ? trouble : state == SHORT_OF_ROOM ? room_shortage() : "");
	if (paxosnl_log_report(server.log, reports[state].level, text, reports[state].remedy))
		group_complain(paxosnl_log_error(server.log));
}
