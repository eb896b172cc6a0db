/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Refuses a value to keep before its submission, while the helper's summary says so. P22b */
#ifndef PAXOSNL_GATE_H
#define PAXOSNL_GATE_H

#include "snapshot/summary.h"

/**
 * struct gate - zeroed at first; times are those of nl_now()
 * @open_until: values pass unchecked before this time
 * @read_at: time at which @summary is outdated, if it has a refusal
 * @own: topic of the program's application, which covers its values; "" = those without a topic,
 *	NULL = it has none. The summary has that topic only some time after the registration.
 * @summary: as it was read last
 */
struct gate {
	int64_t open_until;
	uint64_t read_at;
	const char *own;
	struct kept_summary summary;
};

/*
 * Is gate_check() due for a value of @length bytes? Four bytes of the log count as a microsecond,
 * so that a fast writer is checked about each 400 kB.
 */
static inline bool gate_is_due(struct gate *g, uint64_t now, size_t length)
{
	g->open_until -= (int64_t)(length / 4 + 32);
	return g->open_until <= (int64_t)now;
}

int gate_check(struct gate *g, const struct paxosnl *nl, const char *group, uint32_t kind,
	       const char *topic);
const char *gate_explain(const struct gate *g, const char *group, char text[2 * SUMMARY_TEXT]);

#endif /* PAXOSNL_GATE_H */
