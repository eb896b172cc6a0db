// SPDX-License-Identifier: GPL-2.0
/* The service probes the journal's disk, and each check reads its report. */
#include <errno.h>
#include <string.h>

#include "check.h"
#include "probe.h"

#define NOT_KNOWN	"it is not known whether the journal's disk works: "

static bool takes_part(uint32_t state)
{
	return state == PAXOS_STATE_VOTING || state == PAXOS_STATE_LEARNING;
}

/* This may hang with the disk, so the readers of the report judge how long it takes. */
void disk_probe(struct paxosnl *nl, const char *name)
{
	struct disk_report r = report_read_disk(name);
	struct disk_result result;
	struct paxosnl_group g;

	if (!nl || sandbox_root() || paxosnl_group_get(nl, name, &g) || !g.journal_file ||
	    !takes_part(g.state))
		return report_disk(name, NULL);
	/* The service may have killed a probe that hung. */
	r.began = r.began ? : now_ms();
	report_disk(name, &r);
	result = probe_journal(name, &g);
	r = (struct disk_report){
		.error = result.state == DISK_FAILS ? result.error : 0,
		.not_known = result.state == DISK_NOT_KNOWN ? result.error : 0,
	};
	report_disk(name, result.state == DISK_WORKS ? NULL : &r);
}

/* Returns true if the disk hangs, as each check would that reads the node's files. */
bool check_disk(struct health *h)
{
	const struct disk_report r = report_read_disk(h->name);
	const bool hangs = disk_report_hangs(&r);

	/* Otherwise check_node() has the kernel's own finding. */
	if (!takes_part(h->st.group.state))
		return hangs;
	if (hangs)
		found_fault(h, IS_DISK_HANGS, 0, DISK_HANGS_TEXT);
	else if (r.error)
		found_fault(h, IS_DISK_FAILS, 0, "a probe of the journal's disk has failed: %s",
			    strerror(r.error));
	else if (r.not_known == ESTALE)
		found_warning(h, IS_DISK_NOT_KNOWN, 0, NOT_KNOWN "its path may name another file");
	else if (r.not_known)
		found_warning(h, IS_DISK_NOT_KNOWN, 0, NOT_KNOWN "%s", strerror(r.not_known));
	return hangs;
}
