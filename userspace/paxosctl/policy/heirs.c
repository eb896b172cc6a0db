// SPDX-License-Identifier: LGPL-2.1-or-later
/* Decides what the group would lack without the files of one node. */
#include "heirs.h"

/* Do the other logs have all entries after @from? */
static bool logs_go_on(const struct heirs *h, uint64_t from)
{
	uint64_t before;
	uint32_t i;

	do {
		before = from;
		for_each_index(i, h->answered)
			if (h->has[i].trim <= from && from < h->has[i].prefix)
				from = h->has[i].prefix;
	} while (from > before);
	return from >= h->end;
}

/*
 * A removed node learns of no later change, so a silent voter may have left in its turn. A change
 * takes a window of instances, which only a quorum with the log up to the removal can decide.
 * If a voter answers that it lacks that log, it may have been in that quorum and lost its journal.
 */
static bool quorum_has_removal(const struct heirs *h)
{
	uint64_t holders = 0, doubtful = h->unasked;
	bool went_on = false;
	uint32_t i;

	for_each_index(i, h->answered) {
		if (h->has[i].prefix >= h->removal)
			holders |= 1ull << i;
		else
			doubtful |= 1ull << i;
		if (h->has[i].prefix >= h->removal + h->window)
			went_on = true;
	}
	if (went_on && !(doubtful & h->voters.nodes))
		holders = h->voters.nodes;
	return nodes_count(holders & h->voters.nodes) >= margin_quorum(&h->voters);
}

/* Entries that a host has trimmed are given up. Those that it has skipped are not. */
enum lack heirs_lack(const struct heirs *h)
{
	bool log = false, start = false, state = !h->has_state;
	uint32_t i;

	for_each_index(i, h->answered) {
		const struct holdings *has = &h->has[i];

		if (!logs_go_on(h, has->trim))
			continue;
		log = true;
		start |= !has->skipped || has->trim <= h->trim;
		state |= has->state && logs_go_on(h, has->state);
	}
	if (!log)
		return LACKS_LOG;
	if (!state)
		return LACKS_STATE;
	if (!start)
		return LACKS_START;
	return h->removal && !quorum_has_removal(h) ? LACKS_QUORUM : LACKS_NOTHING;
}

/*
 * A command takes a position for a state only after a save. If the log does not last for a save,
 * none would ever count. A trim passes a needed save only beside enough copies, so that will do.
 */
bool heirs_need_proof(const struct holdings *h)
{
	const bool save_is_overtaken = h->saves && h->saves < h->trim;

	return h->durable && !(h->live && save_is_overtaken);
}
