/* SPDX-License-Identifier: GPL-2.0 */
/* Declarations that the files of "group health" share. */
#ifndef PAXOSCTL_CHECK_H
#define PAXOSCTL_CHECK_H

#include "netlink/nl.h"
#include "peer/census.h"
#include "policy/health.h"
#include "snapshot/snapshot.h"
#include "util/report.h"

/* finding.c has the name and the remedy of each kind. */
enum finding_kind {
	IS_REMOVED, IS_MAJORITY_LOST, IS_SUPERSEDED, IS_NOT_FOUNDED, IS_RESTARTED, IS_READING,
	IS_JOURNAL_BAD, IS_JOURNAL_FAILED, IS_DISK_HANGS, IS_NO_VOTE, IS_MOVING, IS_CHANGING,
	IS_NO_LEADER, IS_LEADER_LOST, IS_SLOW_DISK, IS_DROPS, IS_UNREADABLE, IS_STRANGER,
	IS_OTHER_KEY, IS_TWINS, IS_VOTER_SILENT, IS_VOTER_DISK, IS_VOTER_NO_VOTE, IS_VOTER_BEHIND,
	IS_FETCHING, IS_LOG_FILLING, IS_TRIM_LATE, IS_NEEDS_SNAPSHOT, IS_NOT_STARTED, IS_STOPPED,
	IS_NO_SERVICE, IS_SERVICE_ERROR, IS_ENDED_ERROR, IS_UNCHECKED, IS_NO_REPORTS,
	IS_ADDRESS_GONE, IS_ADDRESS_OLD, IS_KV_DOWN, IS_NO_REAL_TIME, IS_ENCRYPT_DIFFERS,
	IS_FEW_VOTERS, IS_LINK_DOWN, IS_NO_ROUTE, IS_CONNTRACK_FULL, IS_SEND_DROPPED, IS_ELECTIONS,
	IS_LEADER_FAR, IS_BROKEN_OFFLOAD, IS_PATH_LOSS, IS_QUEUE_DROPS, IS_DISK_FAILS,
	IS_DISK_NOT_KNOWN, IS_DIVERGED, IS_EQUIVOCATION, IS_NOT_ENCRYPTED, IS_NOT_MIGRATED,
	IS_OLD_RELEASE, IS_KEPT_FILLING, IS_KEPT_FULL, IS_KEPT_MISSING, IS_KEPT_LOST,
	/* The checks for the kinds below need files that only root can read. */
	IS_PRIVATE,
	IS_TRIM_WAITS = IS_PRIVATE, IS_TCP_CLOSED, IS_STALLED, IS_NO_SESSIONS, IS_STATE_OLD,
	IS_REPORTED, IS_ALARM, IS_STATE_STRANDED, IS_HUNG,
	IS_STATE_OVERTAKEN, IS_STATE_LOST, IS_STATE_ALONE, IS_BEGAN_LATE, IS_LATER_FORMAT,
	IS_NO_HELPER, IS_NO_ROOM, IS_NOT_STORED, IS_UNIT_DISABLED, IS_CONF_DAMAGED, IS_KEY_DAMAGED,
	IS_ACCESS_DAMAGED, IS_JOURNAL_GONE, IS_NOT_MOUNTED, IS_NO_MODULE, IS_OLD_SERVICE,
	IS_NO_COPY, IS_FEW_COPIES, IS_FAILED, IS_SAVES_MUCH, IS_LOG_SHORT, IS_REJECTED,
	IS_QUARANTINED, IS_SNAPSHOT_DAMAGED,
	IS_JOURNAL_REPAIRED, IS_JOURNAL_UNREADABLE, IS_KEY_EXPOSED,
	KINDS
};

/**
 * struct finding - something that is wrong with a group
 * @kind: what it is
 * @fault: it is a fault, and not only a warning
 * @node: the member that it concerns, and whose id ends @text; 0 = none
 * @text: the cause
 * @remedy: replaces that of its kind, NULL = none
 */
struct finding {
	enum finding_kind kind;
	bool fault;
	uint32_t node;
	char text[ERROR_MAX];
	const char *remedy;
};

#define FINDINGS_MAX	(2 * PAXOS_NODE_MAX)

/**
 * struct watch - what the looks of one check have seen; bit N - 1 is node N
 * @doubts: the last look has found a fault that a busy group also shows for moments
 * @target: the highest decided prefix that a member had reported at the first look
 * @trim: this node's trim point at the first look
 * @led: the group has had a leader
 * @fetched: this node has caught up
 * @trimmed: its log has had room, or was trimmed
 * @glance: there is only one look, which must not wait
 * @asked: the members that were asked about their journals
 * @census: the voters
 */
struct watch {
	bool doubts;
	uint64_t target;
	uint64_t trim;
	bool led;
	bool fetched;
	bool trimmed;
	bool glance;
	uint64_t asked;
	struct census census;
};

/**
 * struct sends - what a node has sent so far
 * @time: when the counters were read, see now_ms()
 * @bytes: bytes that the network stack has taken
 * @failed: datagrams that it has dropped, or had no route for
 */
struct sends {
	uint64_t time;
	uint64_t bytes;
	uint64_t failed;
};

/**
 * struct health - the check of a group
 * @ctl: the context
 * @name: name of the group
 * @module: the files of the module
 * @stored: the service has a configuration for it, or this user cannot tell
 * @hidden: this user cannot read the node's directory
 * @offline: the node has not read its journal, and so knows nothing else
 * @disk_hangs: reading the node's files may never end
 * @failing: an earlier group of the same command has a fault
 * @skips_alarms: an alarm of an application is only a warning
 * @st: the group and its directory
 * @path: its path
 * @journal: what the module has found in the journal
 * @misplaced: its log has another address for this node
 * @watch: the looks so far
 * @closed: members that are up and take no TCP connection, bit N - 1 for node N
 * @members: likewise, the members that are not leaving
 * @voters: those of them that vote
 * @silent: those that are silent
 * @outdated: those that are refused for their release
 * @unreached: those that a fault of this host's network cuts off
 * @sends: the counters before the first look
 * @ballot: the leader's ballot, 0 = none
 * @history: that of the service, and what this check adds
 * @drops: see &struct verdict
 * @dropped: likewise
 * @facts: the one reading of the node's directory, and the members' answers
 * @verdict: the judgement of these
 * @application_node: if it has stalled here, a host where the application runs; 0 = none is known
 * @has_rebuild: the helper has told its phase
 * @kept_remedy: the remedy for the limit of the kept values
 * @count: number of findings
 * @finding: the findings
 */
struct health {
	struct ctl *ctl;
	const char *name;
	const struct versions *module;
	bool stored;
	bool hidden;
	bool offline;
	bool disk_hangs;
	bool failing;
	bool skips_alarms;
	struct store st;
	struct paxosnl_path path;
	struct journal_health journal;
	bool misplaced;
	struct watch watch;
	uint64_t closed;
	uint64_t members;
	uint64_t voters;
	uint64_t silent;
	uint64_t outdated;
	uint64_t unreached;
	struct sends sends;
	uint64_t ballot;
	struct history history;
	uint64_t drops;
	uint64_t dropped;
	struct health_facts facts;
	struct health_verdict verdict;
	uint32_t application_node;
	bool has_rebuild;
	char kept_remedy[SUMMARY_TEXT];
	size_t count;
	struct finding finding[FINDINGS_MAX];
};

/* finding.c */

void found_fault(struct health *h, enum finding_kind kind, uint32_t node, const char *format, ...)
	__attribute__((format(printf, 4, 5)));
void found_warning(struct health *h, enum finding_kind kind, uint32_t node, const char *format, ...)
	__attribute__((format(printf, 4, 5)));
bool found_symptom(struct health *h, enum symptom_kind symptom, enum finding_kind kind,
		   uint32_t node, const char *format, ...) __attribute__((format(printf, 5, 6)));
#define found_doubt(h, ...)	((h)->watch.doubts = true, found_fault(h, __VA_ARGS__))
bool has_fault(const struct health *h, enum finding_kind kind);
const char *kind_id(enum finding_kind kind);
const char *finding_remedy(const struct health *h, const struct finding *f, char text[ERROR_MAX]);

/* instead.c */

const char *remedy_instead(const struct health *h, enum finding_kind kind);

/* recovery.c */

bool knows_voters(const struct health *h);
bool recovery_is_last_resort(const struct health *h);

/* A look consists of these checks, which only ask the kernel and read small files. */

void check_faults(struct health *h);
void check_node(struct health *h);
void check_log(struct health *h);
void check_members(struct health *h);
void check_leader(struct health *h);
void check_recovery(struct health *h);
bool check_disk(struct health *h);

void disk_probe(struct paxosnl *nl, const char *name);

bool sends_read(const struct health *h, struct sends *s);
void check_network(struct health *h);
void check_paths(struct health *h);
void check_address(struct health *h);
bool found_address_gone(struct health *h, const struct paxosnl_address *local,
			const struct paxosnl_path *path);
void check_drops(struct health *h);
void check_elections(struct health *h);
void check_tcp(struct health *h);
void ask_remaining_voters(struct health *h);
void check_state(struct health *h);
void tell_room(struct health *h);
void check_placement(struct health *h);
void read_rebuild(struct health *h);
void tell_rebuild(struct health *h);
void print_rebuild(const struct health *h);
unsigned int check_journal(struct health *h);
void check_scrub(struct health *h);
void check_kept(struct health *h);
void check_applications(struct health *h);
void check_service(struct health *h);
void check_boot(struct health *h);
bool group_appears(struct health *h);
void check_not_running(struct health *h);

#endif /* PAXOSCTL_CHECK_H */
