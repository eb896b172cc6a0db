/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Reads the facts from which policy/margin.c counts the voters. Functions return 0 or -errno.
 */
#ifndef PAXOSCTL_CENSUS_H
#define PAXOSCTL_CENSUS_H

#include "policy/margin.h"
#include "util/paxosctl.h"

#define CENSUS_PAUSE	25	/* ms between two looks */

/* The caller sets the first three fields, and zeroes the rest. */
struct census {
	struct paxosnl *nl;
	const char *name;
	bool confirms;		/* count only the members that are heard after the first look */
	uint64_t began;		/* time of the first look, see now_ms() */
	uint64_t trial;		/* the instance for &margin_facts.unsaved, 0 = none */
	uint32_t told[PAXOS_NODE_MAX];	/* the TOLD_* of each host */
	struct paxosnl_group group;	/* at the last look; its texts are not valid */
	struct margin_facts facts;
};

/* @nl has just delivered the member or the group. */
void census_add_member(struct margin_facts *f, const struct paxosnl *nl,
		       const struct paxosnl_member *member);
void census_add_self(struct margin_facts *f, const struct paxosnl *nl,
		     const struct paxosnl_group *g);

int census_look(struct census *c);
bool census_is_over(const struct census *c);
int census_watch(struct census *c);
void census_ask_journals(struct census *c, uint64_t whom);
const char *census_explain(const struct census *c, uint32_t i);

#endif /* PAXOSCTL_CENSUS_H */
