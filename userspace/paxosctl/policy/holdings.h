/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The answer of a member's helper. */
#ifndef PAXOSNL_HOLDINGS_H
#define PAXOSNL_HOLDINGS_H

#include "maintenance/trim.h"

/**
 * struct holdings - what a member has
 * @trim: its trim point
 * @prefix: its decided prefix
 * @state: instance of its newest intact state of an application, 0 = none
 * @application: it knows of an application
 * @skipped: its log begins late, see store_skipped()
 * @fetched: no application has saved that state there, see node_state_is_fetched()
 * @durable: that state is in the files of an application, which saves it on demand
 * @down: the application does not meet such a demand
 * @busy: see &application_state.busy
 * @saves: see &application_state.saves
 * @service: its name
 * @extended: the fields below are valid; HOLDINGS_COPY and above get them
 * @copy_instance: instance of its copy, see trim_copy()
 * @live: see &trim_view.running
 * @passed: see trim_is_passed()
 * @identity: identity of its group
 * @incarnation: its incarnation
 * @quarantined: its application has durable positions, but a bad state
 */
struct holdings {
	uint64_t trim;
	uint64_t prefix;
	uint64_t state;
	bool application;
	bool skipped;
	bool fetched;
	bool durable;
	bool down;
	bool busy;
	uint64_t saves;
	char service[PAXOSNL_NAME_MAX + 1];
	bool extended;
	uint64_t copy_instance;
	bool live;
	bool passed;
	uint8_t identity[16];
	uint8_t incarnation[16];
	bool quarantined;
};

/*
 * Get the state by which the member is a second host, 0 = none. An application that does not save
 * may lack its files, unless it runs: then it may only lack the room for a save.
 */
static inline uint64_t holdings_state(const struct holdings *h)
{
	return h->down && !h->live ? 0 : h->state;
}

/* Add the answer of the member with the index @i. Only a @trusted one can show a copy. */
static inline void holdings_count(struct trim_members *m, uint32_t i, const struct holdings *h,
				  bool trusted)
{
	m->state[i] = holdings_state(h);
	m->running |= (uint64_t)(h->state && !h->fetched) << i;
	m->unfit |= (uint64_t)h->quarantined << i;
	if (m->usable >> i & 1 && trusted) {
		m->copy[i] = h->copy_instance;
		m->live |= (uint64_t)h->live << i;
	}
}

#endif /* PAXOSNL_HOLDINGS_H */
