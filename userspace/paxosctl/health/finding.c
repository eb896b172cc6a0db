// SPDX-License-Identifier: GPL-2.0
/* The kinds of faults and warnings of "group health", and their remedies. */
#include <string.h>

#include "check.h"

#define RELOAD	"\"paxosctl service reload\""
#define SERVICE	"\"systemctl start paxosd\""
#define RETRY	"mend the cause, and the service tries again; see \"journalctl -u paxosd\""
#define REPLACE	"follow \"Replace a disk\" in the manual"
#define RENEW	"\"paxosctl cluster join %g replace\""
#define FIRST_TRIM \
	"if it stays down and has no application, run \"paxosctl log trim %g to N keep-values\" on each other host, with the log's first instance"

/*
 * In a remedy, %g stands for the group, %n for the member, and %i, %d, %a and %l for this node's
 * id, its directory, its address for the members, and its local one. A group that is not stored
 * gets the second remedy, if there is one. Each id needs an entry in admin/repair.rst. If the
 * state of the group can make a command of a remedy fail, the kind also needs a row in instead.c.
 */
static const struct {
	const char *id;
	const char *remedy;
	const char *by_hand;
} kinds[KINDS] = {
	[IS_DIVERGED] = { "log-diverged",
		"follow \"Diverged logs\" in the manual to its end, and replace no journal before you have chosen a winner",
	},
	[IS_EQUIVOCATION] = { "equivocation",
		"see \"dmesg\" for the member, and check its disk; if no host reports log-diverged, run \"paxosctl group clear %g\"",
	},
	[IS_REMOVED] = { "removed", "run \"paxosctl cluster leave %g\"",
		"run \"paxosctl group del %g\"" },
	[IS_MAJORITY_LOST] = { "majority-lost",
		"run \"paxosctl group recover %g\" on the host with the longest log, and add the others again",
	},
	[IS_SUPERSEDED] = { "superseded",
		"if the members' group is the one to keep, run \"paxosctl backup save %g FILE stale\" and \"paxosctl cluster leave %g force\" here, \"paxosctl cluster add %g %a\" there, and \"paxosctl cluster join FILE\" here",
		"if the members' group is the one to keep, delete the group here, and add this host as a voter with a new journal"
	},
	[IS_NOT_FOUNDED] = { "not-founded", "run \"paxosctl cluster join FILE\" on each host",
		"add the group on each host; if it is new, then run \"paxosctl group init %g\"" },
	[IS_RESTARTED] = { "restarted",
		"run " SERVICE " on the other voters; if they run and this host's clock has gone back, set the clock and restart the service here",
		"start the group on the other voters; if they run and this host's clock has gone back, set the clock, and stop and start the group here"
	},
	[IS_READING] = { "reading",
		"wait until the journal is read; if that stalls, see \"dmesg\"" },
	[IS_JOURNAL_BAD] = { "journal-bad",
		"run " RENEW ", which checks the other voters first; for a block device, add \"overwrite\"",
		"follow \"Replace a journal\" in the manual" },
	[IS_JOURNAL_FAILED] = { "journal-failed",
		"mend the cause, then run \"paxosctl group stop %g\" and \"paxosctl service reload\"; if the file was deleted, run "
		RENEW " instead; if the disk is lost, " REPLACE,
		"mend the cause, then stop and start the group; if the journal is lost, follow \"Replace a journal\" in the manual instead"
	},
	[IS_DISK_HANGS] = { "disk-hangs", DISK_HANGS_REMEDY },
	[IS_DISK_FAILS] = { "disk-fails",
		"see \"dmesg\", and stop no other host; the fault ends when the disk works; if the disk is lost, "
		REPLACE },
	[IS_DISK_NOT_KNOWN] = { "disk-not-known" },
	[IS_NO_VOTE] = { "no-vote",
		"wait, or run \"paxosctl member replace %g node %i\" on a voter" },
	[IS_MOVING] = { "moving",
		"run \"paxosctl member set %g node %i addr %a\" on each other host, then \"paxosctl group set %g local %l\" here",
	},
	[IS_ADDRESS_GONE] = { "address-gone",
		"bring the address back, or run \"paxosctl cluster move %g HOST\" with the address at which the others reach this host; add N=HOST for each other node N that has a new one",
		"bring the address back, or run \"paxosctl group set %g local ADDR force\"" },
	[IS_ADDRESS_OLD] = { "address-old", "run \"paxosctl cluster move %g %a\"",
		"run \"paxosctl group set %g local %l\"" },
	[IS_LINK_DOWN] = { "link-down",
		"see \"ip link\"; set the device up, or check its cable and the port at the other end",
	},
	[IS_NO_ROUTE] = { "no-route",
		"add a route to the address that \"paxosctl member show %g node %n\" prints" },
	[IS_CONNTRACK_FULL] = { "conntrack-full",
		"raise the sysctl net.netfilter.nf_conntrack_max, or exempt the group's port with a \"notrack\" rule",
	},
	[IS_SEND_DROPPED] = { "send-dropped",
		"let this host's firewall and IPsec policies pass UDP from %l, and see \"tc -s qdisc\"",
	},
	[IS_BROKEN_OFFLOAD] = { "broken-offload" },
	[IS_PATH_LOSS] = { "path-loss",
		"look for a bad or overloaded link with \"ip -s link\" and \"tc -s qdisc\" on both hosts",
	},
	[IS_QUEUE_DROPS] = { "queue-drops",
		"raise net.ipv4.udp_mem, or look for a cgroup or security module that refuses UDP to %l",
	},
	[IS_ELECTIONS] = { "frequent-elections",
		"unless hosts were restarted, look for a bad link or a host that stalls, or raise the timeout on each host with \"paxosctl group set %g timeout MIN MAX\"",
	},
	[IS_CHANGING] = { "changing", "wait; the change needs a leader, and room in the log" },
	[IS_NO_LEADER] = { "no-leader", "run " SERVICE " on a quorum of the voters",
		"start the service or \"paxosctl leader run %g\" on a quorum of the voters" },
	[IS_LEADER_LOST] = { "leader-lost",
		"allow UDP at the group's port in both directions; \"paxosctl member show %g\" shows who answers",
	},
	[IS_LEADER_FAR] = { "leader-far" },
	[IS_SLOW_DISK] = { "slow-disk" },
	[IS_DROPS] = { "drops" },
	[IS_UNREADABLE] = { "unreadable", "repeat the command" },
	[IS_STRANGER] = { "stranger", "see \"paxosctl group health %g\" on node %n" },
	[IS_OTHER_KEY] = { "other-key",
		"run \"paxosctl group set %g key FILE\" with the newest key on each host that lacks it",
	},
	[IS_ENCRYPT_DIFFERS] = { "encrypt-differs",
		"run \"paxosctl group set %g encrypt on\" on each host that lacks the setting, or \"encrypt off\" on each that has it",
	},
	[IS_NOT_ENCRYPTED] = { "not-encrypted",
		"the group encrypts by itself once all members can; to keep it in clear text, run \"paxosctl group set %g encrypt off\" on each host",
	},
	[IS_OLD_RELEASE] = { "old-release",
		"upgrade node %n to release 0.8 or later; to upgrade a group without a pause, bring all its hosts to 0.8 first",
	},
	[IS_TWINS] = { "twins" },
	[IS_FEW_VOTERS] = { "few-voters",
		"start node %n, or finish the restore or the join there; if that host is gone for good, run \"paxosctl cluster remove %g HOST\"",
	},
	[IS_VOTER_SILENT] = { "voter-silent",
		"see \"paxosctl group health %g\" on node %n, and allow UDP at the group's port; if that host is gone for good, run \"paxosctl cluster remove %g HOST\" on a voter",
		"start the group on node %n, and allow UDP at its port; if that host is gone for good, run \"paxosctl member del %g node %n\"",
	},
	[IS_VOTER_DISK] = { "voter-disk", "see \"paxosctl group health %g\" on node %n" },
	[IS_VOTER_NO_VOTE] = { "voter-no-vote", "see \"paxosctl group health %g\" on node %n" },
	[IS_VOTER_BEHIND] = { "voter-behind", "see \"paxosctl group health %g\" on node %n" },
	[IS_FETCHING] = { "fetching",
		"wait or lower the load; \"paxosctl member show %g\" shows how far the members are",
	},
	[IS_LOG_FILLING] = { "log-filling",
		"run \"paxosctl log trim %g to N\" with the last instance that all programs have read, or for good \"paxosctl group set %g trim auto\"; or make room on each host with \"paxosctl group set %g log-size BYTES\"",
	},
	[IS_KEPT_FILLING] = { "kept-filling" },
	[IS_KEPT_FULL] = { "kept-full" },
	[IS_KEPT_MISSING] = { "kept-missing",
		"wait while the service fetches them; that needs free disk space, and TCP to a host that has them",
	},
	[IS_KEPT_LOST] = { "kept-lost",
		"read what you need of the older values; then accept the loss with \"paxosctl log trim %g to N\" on each host, with that instance",
	},
	[IS_TRIM_LATE] = { "trim-late", "mend the other faults; if there is none, lower the load" },
	[IS_NEEDS_SNAPSHOT] = { "needs-snapshot",
		"wait while the service fetches it; if the service does not run, run " SERVICE,
		"wait while the helper fetches it; if none runs, start the service or \"paxosctl snapshot run %g\"",
	},
	[IS_NOT_STARTED] = { "not-started", RETRY },
	[IS_STOPPED] = { "stopped", "run " RELOAD },
	[IS_NO_SERVICE] = { "no-service",
		"run " SERVICE "; if that fails, see \"journalctl -u paxosd\"" },
	[IS_KV_DOWN] = { "kv-down",
		"see \"journalctl -u paxos-kv@%g\", mend the cause, and run \"systemctl start paxos-kv@%g\"; or do without it: \"systemctl disable --now paxos-kv@%g\"",
	},
	[IS_NO_REAL_TIME] = { "no-real-time",
		"allow that priority, and restart paxosd" },
	[IS_SERVICE_ERROR] = { "service-error", RETRY },
	[IS_ENDED_ERROR] = { "ended-error" },
	[IS_UNCHECKED] = { "unchecked", "run \"paxosctl group health %g\" as root" },
	[IS_NO_REPORTS] = { "no-reports",
		"see \"journalctl -u paxosd\", mend the cause, and run \"systemctl restart paxosd\"",
	},
	[IS_TRIM_WAITS] = { "trim-waits",
		"run " SERVICE " on node %n, and allow TCP; " FIRST_TRIM,
		"start the group and a helper on node %n, and allow TCP; " FIRST_TRIM,
	},
	[IS_TCP_CLOSED] = { "tcp-closed",
		"allow TCP at the group's port on node %n, and run " SERVICE " there",
		"allow TCP at the group's port on node %n, and start the service or a helper there",
	},
	[IS_STALLED] = { "application-stalled",
		"start the application on any host; if it has ended for good, run \"paxosctl snapshot retire %g force\"",
	},
	[IS_FAILED] = { "application-failed",
		"see the value with \"paxosctl log show %g from N to N\", correct the application, and start it on this host; if it is to stay down here, delete %d/failed",
	},
	[IS_REPORTED] = { "application-fault", "see the output of that application" },
	[IS_HUNG] = { "application-hangs",
		"see \"dmesg\" for a disk that hangs; if there is none, restart the application" },
	[IS_ALARM] = { "application-alarm", "see the output of that application" },
	[IS_NO_SESSIONS] = { "no-sessions",
		"start a host that has a snapshot, and wait; if there is none, stop all clients and run \"paxosctl snapshot save %g force\"",
	},
	[IS_STATE_OLD] = { "state-old",
		"run the application on node %n until this node works, or " REPLACE " here" },
	[IS_STATE_STRANDED] = { "state-stranded",
		"stop the application here and on node %n, move its files there away, copy those of this host in their place, and start it on both",
	},
	[IS_STATE_OVERTAKEN] = { "state-overtaken",
		"to go on without the values in between, run \"paxosctl snapshot read %g >FILE\" here, and \"paxosctl snapshot save %g instance N file FILE\" on node %n, with the last decided instance",
	},
	[IS_STATE_LOST] = { "state-lost",
		"start a host that has the state, or stop the application and give it a copy of its newest files from any host; if there are none, restore a backup, or stop all clients and run \"paxosctl snapshot save %g instance N file FILE force\" with a state of the last decided instance; the last resort for paxos-kv is \"paxos-kv --import store.mdb\" into a new group",
	},
	[IS_REJECTED] = { "snapshot-rejected",
		"wait while the service gets another; that needs the application on this host and on one with a sound state; if there is no such host, restore a backup; if the application is to stay down here, delete %d/rejected*",
	},
	[IS_QUARANTINED] = { "state-quarantined",
		"follow the application's own remedy, if health shows one; otherwise make sure that another host has a sound state, then stop the application here, move its files away, and start it",
	},
	[IS_STATE_ALONE] = { "state-alone" },
	[IS_NO_COPY] = { "no-copy", "start the application on this host" },
	[IS_FEW_COPIES] = { "few-copies",
		"run the application and the service on each voter, and allow TCP"
	},
	[IS_SAVES_MUCH] = { "saves-much" },
	[IS_LOG_SHORT] = { "log-short" },
	[IS_SNAPSHOT_DAMAGED] = { "snapshot-damaged",
		"the disk is probably failing, so see \"dmesg\" and check or replace it; then delete %d/damaged*",
	},
	[IS_JOURNAL_REPAIRED] = { "journal-repaired",
		"the disk is probably failing, so see \"dmesg\" and check or replace it; then delete %d/damaged.journal",
	},
	[IS_JOURNAL_UNREADABLE] = { "journal-unreadable",
		"see \"dmesg\", and check or replace the disk; the warning ends when \"paxosctl group scrub %g\" reads all blocks",
	},
	[IS_BEGAN_LATE] = { "began-late" },
	[IS_LATER_FORMAT] = { "later-format", "install the release that has written the file" },
	[IS_NO_HELPER] = { "no-helper", "run " SERVICE,
		"start the service or \"paxosctl snapshot run %g\"" },
	[IS_NO_ROOM] = { "no-room", "free space on that file system, or mount it for writing" },
	[IS_NOT_STORED] = { "not-stored", "run \"paxosctl service add %g\"" },
	[IS_NOT_MIGRATED] = { "not-migrated",
		"run \"paxosctl service migrate\", and fix the cause that it names" },
	[IS_UNIT_DISABLED] = { "unit-disabled", "run \"systemctl enable paxosd\"" },
	[IS_CONF_DAMAGED] = { "conf-damaged",
		"correct the file, or run \"paxosctl service add %g\" while the group runs" },
	[IS_KEY_DAMAGED] = { "key-damaged",
		"put the file back, or run \"paxosctl group set %g key FILE\" with the key of another host while the group runs",
	},
	[IS_KEY_EXPOSED] = { "key-exposed",
		"run \"chmod 600\" on the file; if another user may have read it, follow \"Rotate the key\" in the manual",
	},
	[IS_ACCESS_DAMAGED] = { "access-damaged",
		"correct the file, or delete it and repeat \"paxosctl service allow %g ...\"" },
	[IS_JOURNAL_GONE] = { "journal-gone",
		"put the file back, or give a device's new name to \"paxosctl cluster join %g journal PATH\"; if a file is lost, run "
		RENEW "; if a disk is lost, " REPLACE },
	[IS_NOT_MOUNTED] = { "not-mounted",
		"attach the disk, and mount it; if it is gone for good, remove it from /etc/fstab or the mount units, and "
		REPLACE },
	[IS_NO_MODULE] = { "no-module",
		"install that kernel's headers, and build the module for it with DKMS or \"make install\"; see \"dkms status\"",
	},
	[IS_OLD_SERVICE] = { "old-service",
		"run \"paxosctl module reload\", on one host at a time" },
};

static void __attribute__((format(printf, 5, 0)))
finding_add(struct health *h, enum finding_kind kind, bool fault, uint32_t node, const char *format,
	    va_list args)
{
	struct finding *f = &h->finding[h->count];

	/* A fault must not get lost behind warnings. */
	if (h->count < FINDINGS_MAX)
		h->count++;
	else if (fault)
		f--;
	else
		return;
	*f = (struct finding){ kind, fault, node };
	vsnprintf(f->text, sizeof(f->text), format, args);
}

void found_fault(struct health *h, enum finding_kind kind, uint32_t node, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	finding_add(h, kind, true, node, format, args);
	va_end(args);
}

void found_warning(struct health *h, enum finding_kind kind, uint32_t node, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	finding_add(h, kind, false, node, format, args);
	va_end(args);
}

/* Add a finding if the verdict has @symptom. Returns true if that is a fault. */
bool found_symptom(struct health *h, enum symptom_kind symptom, enum finding_kind kind,
		   uint32_t node, const char *format, ...)
{
	const enum severity severity = h->verdict.symptom[symptom].severity;
	va_list args;

	if (!severity)
		return false;
	va_start(args, format);
	finding_add(h, kind, severity == SEVERITY_FAULT, node, format, args);
	va_end(args);
	return severity == SEVERITY_FAULT;
}

bool has_fault(const struct health *h, enum finding_kind kind)
{
	size_t i;

	for (i = 0; i < h->count; i++)
		if (h->finding[i].kind == kind && h->finding[i].fault)
			return true;
	return false;
}

const char *kind_id(enum finding_kind kind)
{
	return kinds[kind].id;
}

static bool follows_from_own_network(const struct health *h, const struct finding *f)
{
	switch (f->kind) {
	case IS_VOTER_SILENT:
	case IS_FEW_VOTERS:
	case IS_TCP_CLOSED:
	case IS_TRIM_WAITS:
	case IS_NO_LEADER:
	case IS_LEADER_LOST:
	case IS_RESTARTED:
		return f->node ? h->unreached >> (f->node - 1) & 1 :
				 h->voters && !(h->voters & ~h->unreached);
	default:
		return false;
	}
}

/* The usual remedies of these kinds give up a log, or favour one. */
static bool waits_for_choice_of_log(const struct health *h, const struct finding *f)
{
	switch (f->kind) {
	case IS_JOURNAL_BAD:
	case IS_JOURNAL_GONE:
	case IS_NO_VOTE:
	case IS_MAJORITY_LOST:
		return h->finding[0].kind == IS_DIVERGED;
	default:
		return false;
	}
}

/* Returns NULL for a warning whose text says all. */
const char *finding_remedy(const struct health *h, const struct finding *f, char text[ERROR_MAX])
{
	const char *at = (h->stored ? NULL : kinds[f->kind].by_hand) ? : kinds[f->kind].remedy;
	const struct paxosnl_address *local = &h->st.group.local;
	const struct paxosnl_address *known = h->path.public_address.family ?
					      &h->path.public_address : local;
	char address[ADDRESS_MAX];
	size_t used;

	if (waits_for_choice_of_log(h, f)) {
		snprintf(text, ERROR_MAX, "resolve the fault log-diverged first");
		return text;
	}
	if (f->remedy) {
		snprintf(text, ERROR_MAX, "%s", f->remedy);
		return text;
	}
	at = remedy_instead(h, f->kind) ? : at;
	if (follows_from_own_network(h, f))
		at = "mend the network of this host first; the other hosts may be healthy";
	if (!at)
		return NULL;
	for (*text = '\0'; *at; at++) {
		used = strlen(text);
		if (*at != '%')
			snprintf(text + used, ERROR_MAX - used, "%c", *at);
		else if (*++at == 'g' || *at == 'a' || *at == 'l')
			snprintf(text + used, ERROR_MAX - used, "%s",
				 *at == 'g' ? h->name :
					      address_format(*at == 'a' ? known : local, address));
		else if (*at == 'd')
			snprintf(text + used, ERROR_MAX - used, "%.512s", h->st.dir);
		else
			snprintf(text + used, ERROR_MAX - used, "%u",
				 *at == 'n' ? f->node : h->st.group.node);
	}
	return text;
}
