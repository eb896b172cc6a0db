// SPDX-License-Identifier: GPL-2.0
/* The damage that was found in the node's snapshot files, and the errors of their scrub. */
#include <string.h>

#include "check.h"
#include "scrub/files.h"

#define KEEP_FILE \
	"the disk is probably failing, so see \"dmesg\"; keep the file until the node has a snapshot again"

/* Without a trim policy, a node may lack a snapshot. But this one has had one. */
static void tell_unreplaced(struct health *h)
{
	const struct node_facts *f = &h->facts.node;

	if (f->trim && f->policy <= PAXOS_TRIM_MANUAL && !f->needs_snapshot &&
	    !h->verdict.symptom[SYMPTOM_STATE_MISSING].severity)
		found_fault(h, IS_NO_SESSIONS, 0,
			    "no snapshot has the state of the trimmed entries: save one on any node");
}

static void tell_damage(struct health *h, unsigned int aside)
{
	const bool is_unreplaced = scrub_find_unreplaced(&h->st) >> SCRUB_SNAPSHOT & 1;
	const size_t before = h->count;
	char names[64] = "";
	enum scrub_file file;

	for (file = 0; file < SCRUB_FILES; file++)
		if (aside >> file & 1)
			snprintf(names + strlen(names), sizeof(names) - strlen(names), "%s\"%s\"",
				 *names ? ", " : "", scrub_file_name(file));
	found_warning(h, IS_SNAPSHOT_DAMAGED, 0, "a damaged file was set aside (%s)%s", names,
		      is_unreplaced ? ", and no snapshot has replaced it yet" : "");
	if (is_unreplaced && h->count > before)
		h->finding[before].remedy = KEEP_FILE;
	/* A durable position stands in for the snapshot. */
	if (h->facts.node.damaged)
		tell_unreplaced(h);
}

/* Call check_state() first. */
void check_scrub(struct health *h)
{
	const unsigned int aside = scrub_find_aside(&h->st);
	struct scrub_report report, last;
	struct scrub_record r;

	scrub_read_record(&h->st, &r);
	if (aside)
		tell_damage(h, aside);
	if (*r.last.error)
		found_warning(h, IS_SERVICE_ERROR, 0, "the last scrub has failed: %s",
			      printable(r.last.error));
	report = (struct scrub_report){
		.completed = r.schedule.completed,
		.damaged = (uint64_t)__builtin_popcount(aside),
		.journal_damaged = check_journal(h),
	};
	if (!report_read_scrub(h->name, &last) || memcmp(&last, &report, sizeof(last)))
		report_scrub(h->name, &report);
}
