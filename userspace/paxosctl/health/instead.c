// SPDX-License-Identifier: GPL-2.0
/* The remedies for the states in which a command of the usual remedy would be refused. */
#include "check.h"

enum hindrance {
	LAST_RESORT	= 1 << 0,	/* no quorum exists without the silent voters */
	NO_LEADER	= 1 << 1,
	NO_CHANGE	= 1 << 2,	/* no change of the voters could take effect */
	NOT_SPARED	= 1 << 3,	/* the other voters are no working quorum */
	VOTER_FAULTY	= 1 << 4,	/* another voter has a fault */
	ONLY_LOG	= 1 << 5,	/* no member is up with a journal */
	STILL_RUNS	= 1 << 6,	/* the application runs on some host */
	NOT_AUTO	= 1 << 7,	/* the trim policy is not "auto" */
	NO_ROOM		= 1 << 8,	/* the node's directory cannot take a snapshot */
	NO_SUCCESSOR	= 1 << 9,	/* a new journal would not bring the state back */
	DIVERGED	= 1 << 10,	/* the logs have diverged */
};

#define NO_RENEWAL	(NOT_SPARED | VOTER_FAULTY)

#define REACH		"see \"paxosctl group health %g\" on node %n, and allow UDP at the group's port"
#define REACH_BY_HAND	"start the group on node %n, and allow UDP at its port"
#define RECOVER \
	"; only if the journals of the silent voters are destroyed, and never for a partition, use \"paxosctl group recover %g\" as in \"Recover from a lost majority\" in the manual"
#define STAYS		"; a voter can be removed only from a group that works without it"
#define RENEW_LATER	"a journal can be replaced only while the other voters all work, and are a quorum"
#define KEEP_RUNNING \
	"keep the group running, and run \"paxosctl backup save %g FILE stale\": " RENEW_LATER

/* The first row that has the kind and one of the hindrances applies. finding.c explains the %. */
static const struct {
	enum finding_kind kind;
	unsigned int hindrances;
	const char *remedy;
	const char *by_hand;
} rows[] = {
	{ IS_NO_LEADER, LAST_RESORT, "bring the silent voters back: an election needs a quorum" },
	{ IS_VOTER_SILENT, LAST_RESORT,
	  "restore the quorum first: boot the host of node %n, or " REACH RECOVER,
	  "restore the quorum first: " REACH_BY_HAND RECOVER },
	{ IS_VOTER_SILENT, NO_CHANGE, REACH STAYS, REACH_BY_HAND STAYS },
	{ IS_FEW_VOTERS, NO_CHANGE, "start node %n, or finish the restore or the join there" },
	{ IS_NO_VOTE, NO_CHANGE,
	  "fix the other faults first, and wait; only a quorum with a leader can give this node its vote",
	},
	{ IS_JOURNAL_BAD, NO_RENEWAL,
	  "keep the journal, and fix the other voters first: " RENEW_LATER },
	{ IS_JOURNAL_FAILED, ONLY_LOG,
	  "keep the group running, because only its memory may have the log: run \"paxosctl backup save %g FILE stale\", mend the cause, and start another voter; if there is none, follow this fault's entry in the manual",
	},
	{ IS_JOURNAL_FAILED, NO_RENEWAL,
	  "mend the cause, then run \"paxosctl group stop %g\" and \"paxosctl service reload\"; if the file or the disk is lost, fix the other voters first: "
	  RENEW_LATER,
	  "mend the cause, then stop and start the group; if the journal is lost, fix the other voters first: "
	  RENEW_LATER },
	{ IS_JOURNAL_GONE, NO_RENEWAL,
	  "put the file back, or give a device's new name to \"paxosctl cluster join %g journal PATH\"; if it is lost, "
	  KEEP_RUNNING },
	{ IS_DISK_FAILS, NO_RENEWAL,
	  "see \"dmesg\", and stop no other host; the fault ends when the disk works; if the disk is lost, "
	  KEEP_RUNNING },
	{ IS_NOT_MOUNTED, NO_RENEWAL,
	  "attach the disk, and mount it; if it is gone for good, " KEEP_RUNNING },
	{ IS_STATE_OLD, NO_RENEWAL | NO_SUCCESSOR,
	  "run the application on node %n until this node works" },
	{ IS_STALLED, STILL_RUNS,
	  "the application still runs, so fix the other faults of this host and of the hosts that run it; if there are none, see its output, or start it here too",
	},
	{ IS_STALLED, NO_LEADER,
	  "start the application on any host; it can be retired only while the group has a leader",
	},
	{ IS_STALLED, NOT_AUTO,
	  "start the application on any host; if it has ended for good, run \"paxosctl group set %g trim auto\" on each host, and then \"paxosctl snapshot retire %g force\"",
	},
	{ IS_NEEDS_SNAPSHOT, DIVERGED,
	  "if no member may send one, treat this host as a loser in \"Diverged logs\" in the manual",
	},
	{ IS_NEEDS_SNAPSHOT, NO_ROOM, "fix the fault no-room first, and wait for the snapshot" },
	{ IS_OLD_SERVICE, VOTER_FAULTY, "fix the other voters first, and then finish the upgrade" },
	{ IS_OLD_SERVICE, NOT_SPARED,
	  "the group has no quorum without this host, so finish the upgrade when it may pause, as in \"Upgrade\" in the manual",
	},
};

static bool has_faulty_voter(const struct health *h)
{
	return has_fault(h, IS_VOTER_SILENT) || has_fault(h, IS_OTHER_KEY) ||
	       has_fault(h, IS_VOTER_DISK) || has_fault(h, IS_VOTER_NO_VOTE) ||
	       has_fault(h, IS_VOTER_BEHIND) || h->outdated & h->voters;
}

static bool allows_changes(const struct health *h, const struct margin_facts *facts)
{
	return h->watch.led && knows_voters(h) && !h->st.group.next_membership &&
	       !has_fault(h, IS_DIVERGED) && margin_spares(facts, 0);
}

static unsigned int find_hindrances(const struct health *h)
{
	const struct paxosnl_group *g = &h->st.group;
	struct margin_facts facts = h->watch.census.facts;
	const uint64_t self = nodes_only(g->node);
	unsigned int found = h->facts.remedy.new_journal ? 0 : NO_SUCCESSOR;

	/* A node that does not run knows nothing of its members, so the commands must ask them. */
	if (!facts.up)
		return found;
	facts.glance = h->watch.glance;
	found |= recovery_is_last_resort(h) ? LAST_RESORT : 0;
	found |= h->watch.led ? 0 : NO_LEADER;
	found |= has_fault(h, IS_DIVERGED) ? DIVERGED : 0;
	found |= allows_changes(h, &facts) ? 0 : NO_CHANGE;
	found |= h->application_node ? STILL_RUNS : 0;
	found |= g->trim_policy == PAXOS_TRIM_AUTO ? 0 : NOT_AUTO;
	found |= h->verdict.symptom[SYMPTOM_FETCH_ROOM].severity ? NO_ROOM : 0;
	if (!g->has_identity)
		return found;
	found |= margin_spares(&facts, self) ? 0 : NOT_SPARED;
	found |= has_faulty_voter(h) ? VOTER_FAULTY : 0;
	found |= g->prefix && !(facts.up & ~facts.no_journal & ~self) ? ONLY_LOG : 0;
	return found;
}

/* Returns NULL if the usual remedy of @kind works. */
const char *remedy_instead(const struct health *h, enum finding_kind kind)
{
	size_t i;

	for (i = 0; i < ARRAY_SIZE(rows); i++)
		if (rows[i].kind == kind && rows[i].hindrances & find_hindrances(h))
			return (h->stored ? NULL : rows[i].by_hand) ? : rows[i].remedy;
	return NULL;
}
