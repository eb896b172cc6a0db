// SPDX-License-Identifier: GPL-2.0
/* The policy "trim auto": the sizes of the entries, and the search for an application. */
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "auto.h"
#include "netlink/watch.h"
#include "transfer.h"

/* Seconds. The helper trims nothing while it waits for an answer. */
#define AUTO_PATIENCE	2

/* ms for which a promise counts. The member may get another policy, or an earlier release. */
#define AUTO_PROMISE	300000

/**
 * struct sources - a search for an application; bit N - 1 is node N
 * @nl: the handle
 * @asking: the question
 * @retired: store_retired(), from before the question was chosen
 * @asks_all: go on after a member that knows of an application
 * @settled: see &struct search
 * @member: the members that are up
 * @count: their number
 * @up: those of them whose disk works
 * @voters: the other voters, up or not
 * @denied: members that have answered that they know of no application
 */
struct sources {
	struct paxosnl *nl;
	enum asking asking;
	uint64_t retired;
	bool asks_all;
	uint64_t settled;
	struct paxosnl_member member[PAXOS_NODE_MAX];
	size_t count;
	uint64_t up;
	uint64_t voters;
	uint64_t denied;
};

/* The memory that an entry takes, see "Sizes" in Documentation/admin/operating.rst. */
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
 * includes values in flight, and trimmed ones that the kernel has not freed yet.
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

static int auto_source_cb(const struct paxosnl_member *member, void *data)
{
	struct paxosnl_member_status status = { .size = sizeof(status) };
	const uint64_t bit = 1ull << (member->node - 1);
	struct sources *sources = data;

	if (member->role == PAXOS_ROLE_VOTER)
		sources->voters |= bit;
	if (member_is_silent(member) || member->stranger || sources->count == PAXOS_NODE_MAX)
		return 0;
	sources->member[sources->count++] = *member;
	if (member->state != PAXOS_STATE_FAILED &&
	    (paxosnl_member_status(sources->nl, &status) || !status.no_journal))
		sources->up |= bit;
	return 0;
}

static uint32_t auto_ask(struct store *st, struct sources *sources)
{
	const struct paxosnl_member *m;
	struct transfer t;
	uint64_t bit;
	int found;

	sources->nl = st->nl;
	if (paxosnl_member_dump(st->nl, st->name, auto_source_cb, sources))
		sources->voters = UINT64_MAX;
	for (m = sources->member; m < sources->member + sources->count; m++) {
		bit = 1ull << (m->node - 1);
		if (sources->settled & bit)
			continue;
		t = (struct transfer){ tcp_connect(st->nl, st->name, &m->address, AUTO_PATIENCE) };
		if (t.fd < 0)
			continue;
		found = transfer_finds_application(&t, st, sources->asking, sources->retired);
		close(t.fd);
		if (found < 0)
			continue;
		if (found == KNOWS_ONE && sources->asking != ASK_TELLING && !sources->asks_all)
			return m->node;
		if (found == KNOWS_NONE_YET || sources->asking == ASK_TELLING)
			sources->settled |= bit;
		else
			sources->denied |= bit;
	}
	return 0;
}

/* Ask the members' helpers. Returns a node that knows of an application, 0 = none answers so. */
uint32_t auto_find_application(struct store *st)
{
	struct sources sources = { .asking = ASK_ONCE, .retired = store_retired(st) };

	return auto_ask(st, &sources);
}

/* Each question passes the node's retirement on. */
void auto_tell_retirement(struct store *st)
{
	struct sources sources = {
		.asking = ASK_ONCE, .retired = store_retired(st), .asks_all = true,
	};

	auto_ask(st, &sources);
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
	const bool knows = store_needs_state(st);
	struct sources sources = { .asking = knows ? ASK_TELLING : ASK_LASTING, retired };
	const uint64_t now = now_ms(), prefix = st->group.prefix;
	struct answers a;

	if (knows != search->knows || st->group.needs_snapshot ||
	    (knows && group_filling(&st->group)) ||
	    (!knows && (!idle || prefix != search->prefix || now >= search->until)))
		*search = (struct search){ knows, 0, prefix, now + AUTO_PROMISE };
	sources.settled = search->settled;
	if ((!knows || idle || st->group.needs_snapshot) && auto_ask(st, &sources) &&
	    retired == store_retired(st))
		store_note_application(st);
	search->settled = sources.settled;
	if (!store_needs_answers(st))
		return true;
	sources.denied |= sources.settled;
	a = store_answers(st);
	a.ever |= sources.denied;
	a.awaited = sources.voters & ~sources.denied & (sources.up | ~a.ever);
	store_note_answers(st, &a);
	return !a.awaited;
}
