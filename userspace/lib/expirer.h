/* SPDX-License-Identifier: GPL-2.0 */
/* Expirers: end the claims whose owners have stopped renewing them. Each candidate has one. */
#ifndef PAXOSNL_EXPIRER_H
#define PAXOSNL_EXPIRER_H

#include "reader.h"
#include "writer.h"

/**
 * struct expirer - the timers of all claims at one node
 * @view: the claims
 * @writer: submits the entries that end them
 * @wake: time of the next step in microseconds
 * @error: why the claims could not be read in the last step, 0 = they could
 * @cb: see paxosnl_candidate_on_expiry(), or NULL
 * @data: passed to @cb
 */
struct expirer {
	struct view view;
	struct writer writer;
	uint64_t wake;
	int error;
	paxosnl_expiry_cb cb;
	void *data;
};

void expirer_init(struct expirer *e, struct paxosnl *nl, const char *group);
void expirer_clear(struct expirer *e);
void expirer_step(struct expirer *e);

#endif /* PAXOSNL_EXPIRER_H */
