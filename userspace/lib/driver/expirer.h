/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* An expirer ends claims that their owners no longer renew. Each candidate has an expirer. */
#ifndef PAXOSNL_EXPIRER_H
#define PAXOSNL_EXPIRER_H

#include "reader.h"
#include "writer.h"

/**
 * struct expirer - the timers of all claims at one node
 * @view: the claims
 * @writer: submits the log entries that end claims
 * @wake: time of the next step in microseconds
 * @due: until this time, only a change of the group gives a step work; 0 = it may have work anyway
 * @watches: the caller waits for such changes, so the watch stays open while there are no claims
 * @error: negative errno if the last step could not read the claims, 0 = no error
 * @cb: see paxosnl_candidate_on_expiry(), or NULL
 * @data: passed to @cb
 */
struct expirer {
	struct view view;
	struct writer writer;
	uint64_t wake;
	uint64_t due;
	bool watches;
	int error;
	paxosnl_expiry_cb cb;
	void *data;
};

void expirer_init(struct expirer *e, struct paxosnl *nl, const char *group);
void expirer_clear(struct expirer *e);
void expirer_step(struct expirer *e);
int expirer_run(struct expirer *e);

/* candidate.c */

void candidate_omit_expirer(struct paxosnl_candidate *c);

#endif /* PAXOSNL_EXPIRER_H */
