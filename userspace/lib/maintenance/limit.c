// SPDX-License-Identifier: LGPL-2.1-or-later
/* A decided value must be kept, so a host refuses values while a whole log still fits. P22b */
#include <sys/param.h>

#include "limit.h"
#include "trim.h"

/* Get the bytes that the host's segments may still gain, 0 = it has no room. */
uint64_t limit_room(const struct limit_host *h)
{
	return MIN(h->setting - MIN(h->bytes, h->setting), h->free - MIN(h->reserve, h->free));
}

/* Get the setting, or what the disk allows if that is less. */
uint64_t limit_of(const struct limit_host *h)
{
	return MIN(h->setting, h->bytes + limit_room(h));
}

/* A host with a full disk can trim once a majority has the values, so it refuses none by itself. */
enum limit_verdict limit_judge(const struct limit_host *h, const struct limit_voters *v)
{
	const uint32_t with_room = nodes_count(v->all & v->up & ~v->full);

	if (h->bytes >= h->setting)
		return LIMIT_SETTING;
	if (v->all & v->full && with_room <= nodes_count(v->all) / 2)
		return LIMIT_VOTERS;
	return LIMIT_OPEN;
}

/* The members keep the same values, so their room shrinks as this host's segments grow. */
bool limit_asks_again(const struct limit_survey *s, enum limit_verdict verdict)
{
	const bool is_near = s->least < s->log_size;

	if (s->is_round)
		return verdict == LIMIT_VOTERS || s->grown || (is_near && s->has_decided);
	return s->least && s->grown > s->least / 2;
}
