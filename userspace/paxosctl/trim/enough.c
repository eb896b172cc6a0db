// SPDX-License-Identifier: GPL-2.0
/*
 * Keeps enough copies of the application's state when the voters change, or a host deletes its
 * files. The kernel lets a node vote once it has the log, even if it lacks the state. So if too few
 * copies would remain, the voters that have trimmed past their application first fetch a state. P22
 */
#include <poll.h>

#include "policy/margin.h"
#include "policy/tally.h"
#include "trim.h"

#define AGAIN_MS	300	/* between two surveys */

static struct trim_voters voters_after(const struct paxosnl_group *g, struct trim_voters voters,
				       uint32_t node, bool votes)
{
	const struct margin_voters now = { voters.nodes, g->quorum_1, voters.quorum_2 };
	const struct margin_voters next = margin_voters_after(&now, node, votes);

	return (struct trim_voters){ next.nodes, next.quorum_2 };
}

/* The nodes in @fetch are told to get a state. @m gets the future voters and their copies. */
static struct tally tally_make(struct store *st, uint32_t node, bool votes, uint64_t fetch,
			       struct trim_members *m)
{
	const uint32_t self = st->group.node - 1;
	struct tally t = { .passed = 0 };
	struct holdings own;
	struct survey sv;
	uint32_t i;

	survey_begin(&sv, st);
	sv.how = HOLDINGS_FETCH;
	survey_ask(&sv, sv.up & fetch);
	sv.how = HOLDINGS_COPY;
	survey_ask(&sv, sv.up & ~sv.leaving);
	/* A node that cannot read its files is neither a copy nor a source. */
	if (holdings_read(st, fetch >> self & 1 ? HOLDINGS_FETCH : HOLDINGS_COPY, &own))
		own = (struct holdings){ .trim = 0 };
	*m = survey_members(&sv, own.copy_instance, own.live);
	m->present = voters_after(&st->group, m->present, node, votes);
	t.down = sv.voters & ~sv.up;
	tally_add(&t, &own, m->present.nodes & 1ull << self);
	/* A node that is busy with its fetch may not answer, and then still lacks the state. */
	t.passed |= fetch & m->present.nodes & ~sv.answered & ~(1ull << self);
	t.silent = sv.asked & ~sv.answered;
	for_each_index(i, sv.answered)
		tally_add(&t, &sv.reply[i].has, m->present.nodes & 1ull << i);
	return t;
}

/* Can this node tell that the group's nodes may trim past their application? */
bool copies_matter(struct ctl *ctl, const char *name)
{
	struct store st;

	return !store_init(&st, ctl->nl, name) && st.group.has_identity &&
	       st.group.trim_policy == PAXOS_TRIM_AUTO && store_read_mark(&st) > 0;
}

/**
 * copies_replenish - wait until there are enough copies, or each voter that answers has a state
 * @ctl: the context
 * @name: name of the group
 * @node: the node whose role is about to change, 0 = none
 * @votes: it is a voter afterwards; that takes no copy away, so a failure is only a warning
 * @timeout: longest time in ms
 *
 * Return: an exit code.
 */
int copies_replenish(struct ctl *ctl, const char *name, uint32_t node, bool votes, uint32_t timeout)
{
	const uint64_t end = now_ms() + timeout;
	char advice[PAXOS_NAME_MAX + 80] = " and repeat this, or add \"force\"";
	struct tally t = { .passed = 0 };
	enum tally_verdict verdict;
	struct trim_members m;
	struct store st;
	bool first;

	for (first = true;; first = false) {
		if (store_init(&st, ctl->nl, name))
			return fail_kernel(ctl->nl, "group \"%s\"", name);
		t = tally_make(&st, node, votes, t.passed, &m);
		verdict = tally_judge(&t, &m, first);
		if (verdict == TALLY_ALLOWS)
			return EXIT_DONE;
		if (verdict == TALLY_NOT_KNOWN) {
			fail("warning: the service of node %u does not answer, so it is not known whether enough voters have the state of the application",
			     nodes_first(t.silent & m.present.nodes));
			return EXIT_DONE;
		}
		if (!t.passed)
			continue;
		if (verdict == TALLY_REFUSES || now_ms() >= end || stop_asked())
			break;
		if (first)
			note(ctl, "waiting for node %u to fetch the state of the application",
			     nodes_first(t.passed));
		poll(NULL, 0, AGAIN_MS);
	}
	/* A demotion has no such option. */
	if (node)
		snprintf(advice, sizeof(advice),
			 " and repeat this, or run \"paxosctl member del %s node %u force\"", name,
			 node);
	fail("%stoo few voters of \"%s\" would have the state of the application, because node %u has not fetched it: %s%s",
	     votes ? "warning: " : "", name, nodes_first(t.passed),
	     t.source ? "see \"paxosctl group health\" there" :
			"start the application on a host that has the state",
	     votes ? "" : advice);
	return votes ? EXIT_DONE : EXIT_REFUSED;
}
