/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Fates. If the outcome of a submission is unknown, this code finds out whether the value is
 * applied.
 */
#ifndef PAXOSNL_FATE_H
#define PAXOSNL_FATE_H

#include "paxosnl.h"

/* Time between two calls of fate_step() in ms. */
#define FATE_PAUSE	20

/**
 * struct fate - what the log says about one value
 * @session: the value's session; the caller sets the client
 * @sequence: the value's sequence, set by the caller
 * @applied: all nodes apply the value
 * @instance: instance where the value is applied, 0 = the value is not applied, or the instance is
 *	no longer known
 * @skipped: first instance where the value is in the log but was skipped, 0 = none
 * @verdict: why the value is not applied at @skipped
 * @forgotten: the session has expired and its entries are trimmed, so no later call knows more
 * @close_at: time in microseconds at which fate_step() may again submit an entry that closes the
 *	session
 * @channel: carries that entry if the handle has no socket; the caller closes it
 */
struct fate {
	struct paxosnl_session session;
	uint64_t sequence;
	bool applied;
	uint64_t instance;
	uint64_t skipped;
	enum paxosnl_verdict verdict;
	bool forgotten;
	uint64_t close_at;
	struct paxosnl_channel *channel;
};

/* Is the fate final, so that later entries of the log cannot change it? */
static inline bool fate_is_known(const struct fate *fate)
{
	return fate->applied || fate->session.closed;
}

int fate_step(struct paxosnl *nl, const char *group, struct fate *fate, bool close);

#endif /* PAXOSNL_FATE_H */
