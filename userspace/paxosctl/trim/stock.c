// SPDX-License-Identifier: GPL-2.0
/* Finds out which of the kept values this node and its members have. P22b */
#include <errno.h>
#include <inttypes.h>
#include <sys/param.h>
#include <unistd.h>

#include "netlink/nl.h"
#include "trim.h"

#define FLUSH_TRIES	3	/* a trim may come in between */

static int stock_flush(struct store *st, uint64_t to)
{
	int tries = FLUSH_TRIES, rc;

	do
		rc = to > st->group.trim ? spill_values(st, to, false) : 0;
	while (rc && rc != -ENOSPC && --tries && !store_update(st));
	return rc;
}

/*
 * A member with a snapshot of release 0.8 may overestimate the last value to keep. It would take
 * the instances after the real one for lost, so add a segment without values, up to @to.
 */
static int stock_extend(struct segments *all, struct segment_list *ranges, uint64_t to)
{
	struct segment_info *end = ranges->count ? &ranges->items[ranges->count - 1] : NULL;
	struct segment_writer w = { .all = all };
	uint64_t kept;
	int rc;

	if (!end || end->kind != SEGMENT_VALUES || end->last >= to)
		return 0;
	w.after = end->last;
	rc = stock_last_kept(all->st, to, &kept);
	if (rc || kept > end->last || lineage_kept(&all->log, to) != to)
		return rc;
	rc = segments_lock(all) ? : segments_reach(all, &w.after, to, true);
	/* A trim has come in between, and the member will ask again. */
	if (!rc && w.after != end->last)
		return -EAGAIN;
	rc = rc ? : segment_writer_end(&w, to);
	if (!rc)
		end->last = to;
	return rc;
}

/*
 * Get the stock of this node, after it has written the log's values up to @flush to segments. An
 * error only makes the stock incomplete. The caller frees its ranges.
 */
void stock_read(struct store *st, uint64_t flush, struct stock *s)
{
	struct segments all __attribute__((cleanup(segments_close))) = { .st = NULL };
	const uint64_t to = MIN(flush, st->group.prefix);
	int unwritten = stock_flush(st, to);
	struct paxosnl_group g;

	*s = (struct stock){
		.keeps = st->group.trim_policy == PAXOS_TRIM_AUTO,
		.drops = st->group.trim_policy == PAXOS_TRIM_KEEP,
	};
	/* Another program may have renamed a segment, and not flushed the directory yet. */
	if (segments_open(&all, st) || segments_list(&all, &s->ranges) ||
	    (s->ranges.count && store_flush(st)) || paxosnl_group_get(st->nl, st->name, &g)) {
		segment_list_free(&s->ranges);
		return;
	}
	ranges_merge(&s->ranges);
	unwritten = unwritten ? : stock_extend(&all, &s->ranges, to);
	/* Without the sessions, the node cannot ever write those values. */
	s->is_complete = !unwritten || unwritten == -ENODATA;
	s->has_damage = segments_have_damage(st);
	s->is_fit = source_may_send(st->nl->standing);
	s->is_marked = st->nl->standing;
}

/* Fill @all anew from the members in @whom, which first write segments up to @flush. */
void stocks_ask(struct stocks *all, struct survey *sv, uint64_t whom, uint64_t flush)
{
	struct store *st = sv->st;
	struct paxosnl_group g;
	uint32_t i;

	*all = (struct stocks){ .voters = UINT64_MAX };
	ask_all(st, sv->member, whom, WANT_STOCK, LEAST_BIAS + flush, sv->reply);
	for_each_index(i, whom) {
		all->of[i] = sv->reply[i].stock;
		all->answered |= (uint64_t)!sv->reply[i].error << i;
	}
	/* The helper reads its group through a channel, which tells no membership. */
	if (paxosnl_group_get(st->nl, st->name, &g))
		all->answered = 0;
	else
		all->voters = sv->voters | (g.role == PAXOS_ROLE_VOTER ? nodes_only(g.node) : 0);
	all->members = all->voters | sv->listed;
	all->answered &= ~st->nl->differing;
}

/* Add the stock of this node, see stock_read(). */
void stocks_add_own(struct stocks *all, struct store *st, uint64_t flush)
{
	struct stock *own = &all->of[st->group.node - 1];

	segment_list_free(&own->ranges);
	stock_read(st, flush, own);
	all->answered |= nodes_only(st->group.node);
}

void stocks_free(struct stocks *all)
{
	for (size_t i = 0; i < ARRAY_SIZE(all->of); i++)
		segment_list_free(&all->of[i].ranges);
}

/* Get the last value to keep up to the decided instance @to, or up to the earliest sessions. */
int stock_last_kept(struct store *st, uint64_t to, uint64_t *last)
{
	struct paxosnl_sessions *t = NULL;
	int rc = spill_first_sessions(st, &t);

	if (!rc && paxosnl_sessions_next(t) <= to)
		rc = reader_feed(st->nl, st->name, t, to, NULL, NULL);
	*last = rc ? 0 : sessions_kept(t)->last;
	paxosnl_sessions_close(t);
	return rc;
}

/*
 * This node cannot write the values that a trim up to @to removes, for the reason @why. Returns 0
 * if a majority of the voters has flushed them, or else a negative errno with a text.
 */
int stocks_allow_trim(struct store *st, uint64_t to, const char *why)
{
	struct stocks all __attribute__((cleanup(stocks_free))) = { .answered = 0 };
	struct span values = { .after = st->group.trim };
	struct survey sv;
	const int rc = stock_last_kept(st, to, &values.last) ? : survey_begin(&sv, st);

	values.last = MIN(values.last, to);
	if (rc || values.last <= values.after)
		return rc;
	stocks_ask(&all, &sv, sv.up & sv.voters & ~sv.leaving, values.last);
	if (source_may_send(st->nl->standing) && stocks_have_majority(&all, values))
		return 0;
	return nl_errorf(st->nl, -ENOSPC,
			 "%s, and no majority of the voters has flushed the values up to instance %"
			 PRIu64, why, values.last);
}

/* Get the end of the last range with values, 0 = none. */
static uint64_t stock_last_value(const struct stock *s)
{
	uint64_t last = 0;

	for (size_t i = 0; i < s->ranges.count; i++)
		if (s->ranges.items[i].kind == SEGMENT_VALUES)
			last = MAX(last, s->ranges.items[i].last);
	return last;
}

/* Get the first instance in a hole of this node, 0 = none. */
static uint64_t stock_first_missing(struct store *st)
{
	struct segments all __attribute__((cleanup(segments_close))) = { .st = NULL };
	uint64_t needed, reach = 0;

	if (st->group.trim_policy != PAXOS_TRIM_AUTO || stock_last_kept(st, 0, &needed) ||
	    segments_open(&all, st) || segments_reach(&all, &reach, needed, true))
		return 0;
	return reach < needed ? reach + 1 : 0;
}

/* The segments of @node are not known. It may have any, or those that this node lacks. */
static uint64_t stock_guess_sole(struct store *st, uint32_t node)
{
	char path[PATH_MAX];

	if (node != st->group.node)
		return stock_first_missing(st);
	return st->group.has_identity && !access(store_path(st, SEGMENT_LOCK, path), F_OK);
}

/*
 * Like stocks_find_sole(), after a survey. A member @node that is down has nothing. With
 * @asks_silent, wait for silent members too: they are all silent to a node that they have removed.
 */
uint64_t stocks_survey_sole(struct store *st, uint32_t node, bool asks_silent)
{
	struct stocks all __attribute__((cleanup(stocks_free))) = { .answered = 0 };
	const bool is_self = node == st->group.node;
	struct stock its;
	struct survey sv;
	uint64_t last, heirs;

	survey_begin(&sv, st);
	if (is_self)
		stocks_add_own(&all, st, 0);
	else
		stocks_ask(&all, &sv, sv.up & nodes_only(node), 0);
	its = all.of[node - 1];
	last = stock_last_value(&its);
	if (!last && !its.is_complete && (is_self || sv.up & nodes_only(node)))
		return stock_guess_sole(st, node);
	if (!last)
		return 0;
	heirs = (asks_silent ? sv.listed : sv.up) & ~sv.leaving & ~sv.failed & ~nodes_only(node);
	stocks_ask(&all, &sv, heirs, last);
	all.of[node - 1] = its;
	if (!is_self)
		stocks_add_own(&all, st, last);
	return stocks_find_sole(&all, node);
}
