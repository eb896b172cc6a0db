// SPDX-License-Identifier: GPL-2.0
/* Tells "paxosctl group health" what /health tells the clients. */
#include <stdio.h>

#include "server.h"

#define WAIT	"wait, and mend any other fault; the server's log has the details"
#define FREE	"free space on that file system"
#define RENEW	RENEW_CERTIFICATE "; if the server does not take them, its log says why"
#define GROUP	"GROUP"	/* a remedy gets the name of the group in its place */
#define CHOOSE	"choose the right store as in admin/etcd.rst#stores-that-differ, and run \"paxos-kv --winner GROUP\" on its host"

enum state {
	WORKS, IMPORTING, NOT_READY, LEADERLESS, STALL, CORRUPT, FULL, SHORT_OF_ROOM,
	DELETED, REPLACED, NO_ROOM, NO_ROOM_TO_LOAD, NO_ROOM_TO_REBUILD, OUT_OF_DATE, NEAR_EXPIRY,
	DAMAGED, REBUILDING, VERIFYING, OUTVOTED, DIFFERENT, ORPHAN, REPAIRED, UNCOMPARED,
	OVERDUE, UNREAD, CROWDED, TIED, HELD, DISPLACED, NO_ROOM_TO_REPAIR,
};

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
	[STALL] = { PAXOSNL_HEALTH_FAULT, "finds that " STALLED,
		"run \"paxosctl cluster status\", and look for a disk that hangs or a full log; the server then goes on by itself"
	},
	[DELETED] = { PAXOSNL_HEALTH_FAULT, "writes the deleted store.mdb anew in ",
		"do not stop the server; if this lasts, see its log, and " FREE },
	[REPLACED] = { PAXOSNL_HEALTH_FAULT, "would not find its own store.mdb at a start in ",
		"back up the keys with \"etcdctl snapshot save FILE\", and restart the server"
	},
	[NO_ROOM] = { PAXOSNL_HEALTH_FAULT, "cannot write: ",
		FREE ", or enlarge it; the server then goes on by itself; deleting and compacting help only if they take the newest values, which wait for the disk"
	},
	[NO_ROOM_TO_LOAD] = { PAXOSNL_HEALTH_FAULT, "cannot rebuild its store without ", FREE },
	[NO_ROOM_TO_REBUILD] = { PAXOSNL_HEALTH_WARNING, "could not rebuild its store without ",
		FREE },
	[OUT_OF_DATE] = { PAXOSNL_HEALTH_ALARM, "has ", RENEW },
	[NEAR_EXPIRY] = { PAXOSNL_HEALTH_WARNING, "has ", RENEW },
	[CORRUPT] = { PAXOSNL_HEALTH_FAULT, "has the alarm CORRUPT",
		"compare the servers with \"etcdctl endpoint hashkv --cluster\"; if one differs from a majority that agrees, stop that server, move its store.mdb and its node's file \"snapshot\" away, and start it; then run \"etcdctl alarm disarm\""
	},
	[DAMAGED] = { PAXOSNL_HEALTH_FAULT, "has a damaged store.mdb in ",
		"wait: the server repairs the file when another server's copy has passed a scrub; if no other server runs, start one; if all are damaged, do not restart them before you have read admin/etcd.rst#a-damaged-store"
	},
	[NO_ROOM_TO_REPAIR] = { PAXOSNL_HEALTH_FAULT,
		"has a damaged store.mdb, and goes on serving, but cannot repair it without ",
		"do not restart the server; " FREE ", and run \"paxosctl group scrub " GROUP "\""
	},
	[REBUILDING] = { PAXOSNL_HEALTH_FAULT,
		"does not serve until an intact copy has replaced the damaged store.mdb in ",
		"wait; if this lasts, start the other servers, or see admin/etcd.rst#a-damaged-store"
	},
	[VERIFYING] = { PAXOSNL_HEALTH_FAULT, "has replaced a damaged store, and verifies the new one",
		"wait until its scrub has ended"
	},
	[OUTVOTED] = { PAXOSNL_HEALTH_FAULT,
		"does not serve, because a majority of the voters or the winner has another store than that in ",
		"if that store is right, stop this server, move its store.mdb away, start it, and run \"paxosctl group scrub\"; the journal stays; otherwise see admin/etcd.rst#stores-that-differ"
	},
	[DIFFERENT] = { PAXOSNL_HEALTH_FAULT, "has another store than ",
		"follow the remedy on that host; if its server is stopped for good, run \"paxosctl group scrub\" here; see admin/etcd.rst#stores-that-differ"
	},
	[TIED] = { PAXOSNL_HEALTH_FAULT, "is not confirmed, and has another store than ",
		"start each server, and wait for its scrub; if this lasts, " CHOOSE
	},
	[HELD] = { PAXOSNL_HEALTH_FAULT,
		"does not serve, because a server may have another store than the unconfirmed copy in ",
		"start each server, and wait for its scrub; if this lasts, " CHOOSE
	},
	[DISPLACED] = { PAXOSNL_HEALTH_FAULT,
		"had another store than the copy by which it has caught up, and keeps that as store.mdb.old* in ",
		CHOOSE
	},
	[ORPHAN] = { PAXOSNL_HEALTH_FAULT,
		"lacks the lease of a key, so no host can be rebuilt from it",
		"write or delete the key that the server's log names, and restart the server"
	},
	[REPAIRED] = { PAXOSNL_HEALTH_WARNING, "has repaired its store, and keeps the damaged file ",
		"check that disk, which is probably failing; then delete that file"
	},
	[UNCOMPARED] = { PAXOSNL_HEALTH_WARNING, "could not compare its store with that of ",
		"start paxos-kv there, or mend its faults; then run \"paxosctl group scrub\" again"
	},
	[OVERDUE] = { PAXOSNL_HEALTH_WARNING,
		"has had no agreement with the other servers for three scrub intervals",
		"start them; then run \"paxosctl group scrub\""
	},
	[UNREAD] = { PAXOSNL_HEALTH_WARNING, "could not read all of its store from the disk in ",
		"stop other programs that map store.mdb, so that its pages can leave the page cache; then run \"paxosctl group scrub\" again"
	},
	[CROWDED] = { PAXOSNL_HEALTH_WARNING, "refuses clients at its limit of ",
		"restart the server with a higher --max-connections, and with a LimitNOFILE= or \"ulimit -n\" that is 100 higher still; its log names the clients, which may leak connections"
	},
	[FULL] = { PAXOSNL_HEALTH_ALARM, "has the alarm NOSPACE, and takes no Puts",
		"run \"paxos-kv --set quota=SIZE\", or delete keys and compact; then run \"etcdctl alarm disarm\""
	},
	[SHORT_OF_ROOM] = { PAXOSNL_HEALTH_WARNING, "is short of disk space for its store: ",
		"free or enlarge the disk of store.mdb, or run \"etcdctl compact N\" with the revision from \"paxos-kv --show\"; if you delete keys, do so in parts and compact after each"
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

static enum state state_of_room(void)
{
	if (room_shortage())
		return SHORT_OF_ROOM;
	return !files_are_packing() && load_coming_shortage() ? NO_ROOM_TO_REBUILD : WORKS;
}

static enum state state_of_certificate(void)
{
	const enum validity validity = certificate_validity();

	if (validity == CERTIFICATE_GOOD)
		return WORKS;
	return validity == CERTIFICATE_INVALID ? OUT_OF_DATE : NEAR_EXPIRY;
}

static enum state state_of_scrub(void)
{
	if (scrub_name_uncompared())
		return UNCOMPARED;
	if (scrub_is_partial())
		return UNREAD;
	if (scrub_name_repaired())
		return REPAIRED;
	return scrub_is_overdue() ? OVERDUE : WORKS;
}

static enum state state_of_seats(void)
{
	return seats.are_short ? CROWDED : WORKS;
}

static enum state state_of(const char *trouble)
{
	if (trouble && load_shortage())
		return NO_ROOM_TO_LOAD;
	if (server.is_outvoted)
		return OUTVOTED;
	if (server.refusal && server.is_current && !scrub_finds_damage())
		return HELD;
	if (scrub_finds_damage() && !files_are_repairing() && !files_are_packing() &&
	    load_repair_shortage())
		return NO_ROOM_TO_REPAIR;
	if (scrub_finds_damage() && !(files_are_repairing() && files_lack()))
		return files_are_repairing() ? REBUILDING : DAMAGED;
	if (files_presence() != FILE_PRESENT)
		return files_presence() == FILE_DELETED ? DELETED : REPLACED;
	if (files_lack())
		return NO_ROOM;
	if (trouble)
		return trouble == error_text(ERR_IMPORTING) ? IMPORTING : NOT_READY;
	if (reads_silence() >= LEADERLESS_TIME)
		return LEADERLESS;
	if (stall_is_seen())
		return STALL;
	if (scrub_finds_displaced())
		return DISPLACED;
	if (scrub_doubts_store())
		return TIED;
	if (server.counts.differing)
		return DIFFERENT;
	if (server.store && server.store->orphan.revision)
		return ORPHAN;
	if (scrub_verifies_repair())
		return VERIFYING;
	if (has_alarm(KV__ALARM__TYPE__CORRUPT))
		return CORRUPT;
	if (has_alarm(KV__ALARM__TYPE__NOSPACE))
		return FULL;
	if (state_of_certificate() == OUT_OF_DATE)
		return OUT_OF_DATE;
	return state_of_room() ? : state_of_certificate() ? : state_of_scrub() ? : state_of_seats();
}

static const char *path_of_repaired(void)
{
	static char path[PAXOSNL_REPORT_MAX];

	snprintf(path, sizeof(path), "%s/%s", files_directory_path(), scrub_name_repaired());
	return path;
}

static const char *limit_of_seats(void)
{
	static char text[32];

	snprintf(text, sizeof(text), "%u connections", seats.limit);
	return text;
}

static const char *detail_of(enum state state, const char *trouble)
{
	switch (state) {
	case NOT_READY:
		return trouble;
	case NO_ROOM:
		return files_lack();
	case SHORT_OF_ROOM:
		return room_shortage();
	case DELETED:
	case REPLACED:
	case DAMAGED:
	case UNREAD:
	case REBUILDING:
	case OUTVOTED:
	case HELD:
	case DISPLACED:
		return files_directory_path();
	case DIFFERENT:
	case TIED:
		return scrub_name_differing() ? : "an earlier member";
	case UNCOMPARED:
		return scrub_name_uncompared();
	case REPAIRED:
		return path_of_repaired();
	case CROWDED:
		return limit_of_seats();
	case NO_ROOM_TO_LOAD:
		return load_shortage();
	case NO_ROOM_TO_REBUILD:
		return load_coming_shortage();
	case NO_ROOM_TO_REPAIR:
		return load_repair_shortage();
	case OUT_OF_DATE:
	case NEAR_EXPIRY:
		return certificate_notice();
	default:
		return NULL;
	}
}

static void mention(char text[PAXOSNL_REPORT_MAX + 1], enum state also, const char *trouble)
{
	const size_t used = strlen(text);

	if (also != WORKS)
		snprintf(text + used, PAXOSNL_REPORT_MAX + 1 - used, "; it also %s%s",
			 reports[also].text, detail_of(also, trouble) ? : "");
}

static const char *remedy_of(enum state state)
{
	const char *remedy = reports[state].remedy, *name = remedy ? strstr(remedy, GROUP) : NULL;
	static char text[PAXOSNL_REPORT_MAX + 1];

	if (!name)
		return remedy;
	snprintf(text, sizeof(text), "%.*s%s%s", (int)(name - remedy), remedy, server.options.group,
		 name + strlen(GROUP));
	return text;
}

void report_health(const char *trouble, bool only_news)
{
	static enum state reported;
	const enum state state = state_of(trouble);
	char text[PAXOSNL_REPORT_MAX + 1];
	enum state also;

	if (only_news && state == reported)
		return;
	reported = state;
	snprintf(text, sizeof(text), "paxos-kv %s%s", reports[state].text,
		 detail_of(state, trouble) ? : "");
	/* A handle has one report, and these states may last for weeks. */
	also = state == state_of_certificate() ? state_of_room() : state_of_certificate();
	if (also == WORKS && state != REPAIRED && scrub_name_repaired())
		also = REPAIRED;
	mention(text, also, trouble);
	if (state != UNCOMPARED && scrub_name_uncompared())
		mention(text, UNCOMPARED, trouble);
	if (state != CROWDED)
		mention(text, state_of_seats(), trouble);
	if (paxosnl_log_report(server.log, reports[state].level, text, remedy_of(state)))
		group_complain(paxosnl_log_error(server.log));
}
