// SPDX-License-Identifier: GPL-2.0
/* Has the group lost so many journals that only a recovery helps? */
#include "check.h"

/* A HELLO does not tell an old copy from a failed journal. Ask only if the answer matters. */
static void ask_suspects(struct health *h)
{
	struct census *c = &h->watch.census;
	struct margin_facts worst = c->facts;
	const uint64_t suspects = worst.no_journal & ~h->watch.asked;

	worst.rolled_back |= suspects;
	if (h->watch.glance || !suspects || !margin_recovery(&worst).lost)
		return;
	h->watch.asked |= suspects;
	census_ask_journals(c, suspects);
	census_look(c);
}

static const char *format_remedy(const struct health *h, const struct recovery *r)
{
	static char text[ERROR_MAX];

	if (r->mend_first)
		snprintf(text, sizeof(text),
			 "keep all journals, and first start or mend node %u, which may have the longest log; if its journal is gone for good, follow \"Recover from a lost majority\" in the manual",
			 nodes_first(r->mend_first));
	else
		snprintf(text, sizeof(text),
			 "run \"paxosctl group recover %s\" on node %u, which has the longest log, but before that \"paxosctl backup save %s FILE stale\" there; then add the other hosts again; values after the end of that log may be lost, even if they were acknowledged",
			 h->name, r->node, h->name);
	return text;
}

/* The usual remedies of these faults need a quorum, and one would give up a journal. */
static bool follows_from_loss(enum finding_kind kind)
{
	return kind == IS_JOURNAL_BAD || kind == IS_RESTARTED || kind == IS_NO_VOTE ||
	       kind == IS_NO_LEADER;
}

bool knows_voters(const struct health *h)
{
	const struct census *c = &h->watch.census;

	return c->group.has_identity && nodes_count(c->facts.present.nodes) == c->group.voters &&
	       !has_fault(h, IS_REMOVED) && !has_fault(h, IS_SUPERSEDED);
}

/* Would a recovery be due, and possible, if the silent voters had lost their journals? */
bool recovery_is_last_resort(const struct health *h)
{
	struct margin_facts worst = h->watch.census.facts;
	struct recovery r;

	/* These have remedies of their own, and a fault of this host's network is a partition. */
	if (has_fault(h, IS_MAJORITY_LOST) || has_fault(h, IS_DIVERGED) || h->unreached)
		return false;
	/* A voter that has another key, or a release that is too old, is up. */
	worst.lost |= ~worst.up & ~h->st.group.key_missing & ~h->outdated;
	r = margin_recovery(&worst);
	return knows_voters(h) && r.lost && r.node;
}

/* This ends a look, because it replaces the remedies of other findings. */
void check_recovery(struct health *h)
{
	struct recovery r;
	struct finding *f;

	if (!knows_voters(h))
		return;
	ask_suspects(h);
	r = margin_recovery(&h->watch.census.facts);
	if (!r.lost || !r.node)
		return;
	if (!has_fault(h, IS_MAJORITY_LOST))
		found_fault(h, IS_MAJORITY_LOST, 0,
			    "%u of %u voters have lost their journals or have old copies, so the group can never decide again",
			    nodes_count(r.lost), h->st.group.voters);
	for (f = h->finding; f < h->finding + h->count; f++) {
		if (f->kind == IS_MAJORITY_LOST)
			f->remedy = format_remedy(h, &r);
		else if (follows_from_loss(f->kind))
			f->remedy = "keep the journal, and follow the remedy for the lost majority";
	}
	/* No leader will come, so a further look would find the same. */
	h->watch.doubts = false;
}
