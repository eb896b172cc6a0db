// SPDX-License-Identifier: GPL-2.0
/* A pass over keys that holds its revision, and remembers its place by a name. */
#include "scan.h"

void scan_open(struct scan *scan, struct store *s, struct span keys, int64_t revision)
{
	scan->span = keys;
	scan->revision = revision;
	scan->cluster = s->state.cluster;
	scan->imported = s->state.imported;
	scan->done = false;
	buffer_set(&scan->next, keys.key);
	if (!hold_set(&scan->hold, s, revision))
		hold_drop(&scan->hold);
}

void scan_close(struct scan *scan)
{
	hold_drop(&scan->hold);
	buffer_free(&scan->next);
}

enum error scan_check(const struct scan *scan, const struct store *s)
{
	if (s->state.importing)
		return ERR_IMPORTING;
	if (s->state.cluster != scan->cluster || s->state.imported != scan->imported ||
	    s->state.revision < scan->revision)
		return ERR_REPLACED;
	return scan->hold.store ? ERR_NONE : ERR_COMPACTED;
}

void scan_step(struct scan *scan, scan_cb cb, struct answer *a, size_t visits)
{
	const struct span rest = { buffer_bytes(&scan->next), scan->span.end };
	const struct key *k;

	for (k = key_first(scan->hold.store, rest); k && !step_is_over(a, visits);
	     k = key_next(k, rest)) {
		a->visits += 1 + key_name(k).length / 128;
		cb(scan, k, key_at(k, scan->revision), a);
	}
	scan->done = !k;
	if (k)
		buffer_set(&scan->next, key_name(k));
}
