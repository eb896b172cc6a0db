// SPDX-License-Identifier: LGPL-2.1-or-later
/* Whether enough copies remain after a change of the voters. P22 */
#include "tally.h"

/* @voter is the node's bit if it votes after the change, and else 0. */
void tally_add(struct tally *t, const struct holdings *h, uint64_t voter)
{
	t->passed |= h->passed ? voter : 0;
	t->durable |= h->live || h->durable;
	t->source |= h->copy_instance || (h->durable && !h->down);
}

/* @future has the voters after the change. @first is true for the first survey of a command. */
enum tally_verdict tally_judge(const struct tally *t, const struct trim_members *future, bool first)
{
	/* A node that has trimmed past its application does not tell of its position. */
	const bool durable = t->durable || (t->passed && (t->silent || t->down));

	if (trim_reach(future) || (first && !durable))
		return TALLY_ALLOWS;
	if (t->passed)
		return t->source ? TALLY_WAITS : TALLY_REFUSES;
	if (t->silent & future->present.nodes)
		return first ? TALLY_WAITS : TALLY_NOT_KNOWN;
	return TALLY_ALLOWS;
}
