// SPDX-License-Identifier: GPL-2.0
/* The policy "trim auto": the sizes of the entries, and the search for an application. */
#include <endian.h>
#include <string.h>
#include <sys/param.h>

#include "auto.h"
#include "netlink/watch.h"
#include "trim.h"

/* ms for which a promise counts. The member may get another policy meanwhile. */
#define AUTO_PROMISE	300000

/* The members that know of an application, that know of none, and that will tell of a later one. */
struct knowing {
	uint64_t one;
	uint64_t none;
	uint64_t none_yet;
};

/* The memory that an entry takes, see Documentation/spec/storage.rst. */
uint64_t auto_cost(uint32_t length)
{
	if (length > 1984)
		return 128 + 128 + howmany(length, 4096) * 4096;
	return 128 + (length > 192 ? 2048 : length > 64 ? 256 : 128);
}

static int auto_count_cb(const struct paxosnl_entry *entry, void *data)
{
	struct eighths *e = data;

	if (!entry->instance)
		return 0;
	e->read = entry->instance;
	e->bytes += auto_cost(entry->length);
	if (e->bytes < e->size)
		return 0;
	e->bytes -= e->size;
	memmove(e->end + 1, e->end, AUTO_EIGHTHS * sizeof(*e->end));
	e->end[0] = entry->instance;
	return 0;
}

/*
 * Get the highest instance that the policy lets go, 0 = none. The group's log_used cannot tell: it
 * includes values in flight.
 */
uint64_t auto_unkept(struct eighths *e, const struct store *st)
{
	const struct paxosnl_group *g = &st->group;

	if (e->size != g->log_size / 8 || e->read > g->prefix)
		*e = (struct eighths){ .size = g->log_size / 8 };
	e->read = MAX(e->read, g->trim);
	if (e->read < g->prefix)
		watch_skim(st->nl, st->name, e->read + 1, 0, auto_count_cb, e);
	return e->end[AUTO_EIGHTHS];
}

/* @retired is store_retired(), from before the question was chosen. */
static struct knowing auto_ask(struct survey *sv, uint64_t whom, enum asking asking,
			       uint64_t retired)
{
	struct knowing k = { 0 };
	uint32_t i;

	ask_all(sv->st, sv->member, whom, WANT_ANSWER, retired << ASKING_BITS | asking, sv->reply);
	for_each_index(i, whom) {
		const uint64_t answer = be64toh(sv->reply[i].number);

		if (sv->reply[i].error)
			continue;
		/* If the retirement cannot be recorded here, the next search brings it again. */
		if (answer == LASTING_NO)
			k.none_yet |= 1ull << i;
		else if (answer > RETIRED_BIAS)
			(void)retire_node(sv->st, answer - RETIRED_BIAS);
		else if (answer)
			k.one |= 1ull << i;
		else
			k.none |= 1ull << i;
	}
	return k;
}

/* Ask the members' helpers. Returns a node that knows of an application, 0 = none answers so. */
uint32_t auto_find_application(struct store *st)
{
	struct survey sv;

	survey_begin(&sv, st);
	return nodes_first(auto_ask(&sv, sv.up, ASK_ONCE, store_retired(st)).one);
}

/*
 * Ask the members, and mark an application that one of them knows. Returns false if the first trim
 * must wait, because a voter that has not answered may have one. For a voter that is down or
 * whose disk has failed, an earlier answer counts: the group must outlive the loss of a host.
 *
 * While the log is @idle, a node that knows of an application tells each member once, so the others
 * need not keep asking. At other times it does not, because a closed port would delay its trims.
 * But a node that is stuck tells them again, because the application may have been retired.
 */
bool auto_search(struct search *search, struct store *st, bool idle)
{
	const uint64_t retired = store_retired(st);
	const struct trim_view v = store_mark_view(st);
	const bool knows = trim_needs_state(&v);
	const uint64_t now = now_ms(), prefix = st->group.prefix;
	struct knowing k;
	struct answers a;
	struct survey sv;
	uint64_t denied;

	if (knows != search->knows || st->group.needs_snapshot ||
	    (knows && group_filling(&st->group)) ||
	    (!knows && (!idle || prefix != search->prefix || now >= search->until)))
		*search = (struct search){ knows, 0, prefix, now + AUTO_PROMISE };
	if (knows && !idle && !st->group.needs_snapshot)
		return true;
	survey_begin(&sv, st);
	k = auto_ask(&sv, sv.up & ~search->settled, knows ? ASK_TELLING : ASK_LASTING, retired);
	if (!knows && k.one && retired == store_retired(st))
		store_note_application(st);
	search->settled |= k.none_yet | (knows ? k.one | k.none : 0);
	if (!store_needs_answers(st))
		return true;
	denied = k.none | search->settled;
	a = store_answers(st);
	a.ever |= denied;
	a.awaited = sv.voters & ~denied & ((sv.up & ~sv.failed & ~sv.hanging) | ~a.ever);
	store_note_answers(st, &a);
	return !a.awaited;
}
