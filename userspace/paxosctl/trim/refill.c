// SPDX-License-Identifier: GPL-2.0
/* Fills the holes between a node's segments from the members, or buries them. P22b */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "netlink/nl.h"
#include "trim.h"

/**
 * struct refill - one pass over the holes
 * @job: the task and its result
 * @st: the node
 * @own: its segments
 * @list: their list
 * @sv: the members
 * @stocks: what they have
 * @failed: members that this pass does not ask again, bit N - 1 for node N
 */
struct refill {
	struct refill_job *job;
	struct store *st;
	struct segments own;
	struct segment_list list;
	struct survey sv;
	struct stocks stocks;
	uint64_t failed;
};

static void refill_close(struct refill *r)
{
	stocks_free(&r->stocks);
	segment_list_free(&r->list);
	segments_close(&r->own);
}

static int refill_relist(struct refill *r)
{
	struct segment_list old __attribute__((cleanup(segment_list_free))) = r->list;

	return segments_relist(&r->own, &old, &r->list);
}

/*
 * Take the lock, and shorten @range to the part that is still a hole. Returns 1, 0 if its start is
 * none any more, or a negative errno.
 */
static int refill_claim(struct refill *r, struct span *range)
{
	const uint64_t after = range->after;
	uint64_t reach = after;
	const int rc = segments_lock(&r->own) ? : refill_relist(r) ? :
		       segments_reach(&r->own, &reach, after + 1, true);

	return rc ? : reach == after && ranges_find_hole(&r->list, *range, range) &&
		      range->after == after;
}

static int refill_check_room(struct refill *r, uint64_t bytes)
{
	const uint64_t available = space_read_disk(r->st, 0).free;

	return available < bytes + r->own.reserve ? -ENOSPC : 0;
}

static bool refill_sees_mark(const struct refill *r, uint32_t source)
{
	bool sees_mark = false;
	uint32_t i;

	for_each_index(i, r->sv.up & ~nodes_only(source))
		sees_mark |= r->stocks.of[i].is_marked;
	return sees_mark;
}

/* Get the member's segment that has the instance after @after into memory. This leaves no text. */
static int refill_receive(struct refill *r, const struct paxosnl_member *member, uint64_t after,
			  struct snapshot *s)
{
	struct transfer t = {
		.fd = tcp_connect(r->st->nl, r->st->name, &member->address, 0),
		.pause = r->job->pause, .data = r->job->data,
	};
	int rc = t.fd < 0 ? t.fd : transfer_ask_segment(&t, r->st, after + 1, s);

	if (!rc && (!segment_fits(&r->own, s) || refill_check_room(r, s->body))) {
		rc = segment_fits(&r->own, s) ? -ENOSPC : -ENOTRECOVERABLE;
		transfer_end(&t);
	}
	rc = rc ? : transfer_receive_segment(&t, r->st, s);
	if (t.fd >= 0)
		close(t.fd);
	return rc ? : compare_check_segment(r->st, member, refill_sees_mark(r, member->node));
}

static int refill_import(struct refill *r, struct snapshot *s, struct span *range)
{
	const uint64_t began = nl_now();
	int rc;

	range->last = MIN(range->last, s->instance);
	rc = refill_claim(r, range);
	if (rc > 0) {
		rc = segments_import(&r->own, s, range->after, range->last);
		r->job->fetched = rc ? r->job->fetched : range->last;
	}
	if (s->error)
		nl_error(r->st->nl, rc, "a member has sent a segment that is not valid");
	segments_close(&r->own);
	if (!rc && r->job->pause)
		r->job->pause(nl_now() - began, r->job->data);
	return rc;
}

/* Keep the first error, which the later ones may only follow from. */
static void refill_note(struct refill *r, int error)
{
	if (error && !*r->job->error)
		snprintf(r->job->error, sizeof(r->job->error), "%s", paxosnl_error(r->st->nl));
}

/* Fetch the start of @range, and shorten @range to that. Returns -EAGAIN if the member fails. */
static int refill_fetch(struct refill *r, uint32_t node, struct span *range)
{
	struct snapshot s __attribute__((cleanup(snapshot_close))) = { .fd = -1 };
	const int rc = refill_receive(r, &r->sv.member[node - 1], range->after, &s);

	if (!rc)
		return refill_import(r, &s, range);
	nl_errorf(r->st->nl, rc, "cannot get the values after instance %" PRIu64 " from node %u: %s",
		  range->after, node, rc == -ENOTRECOVERABLE ? "the logs may differ" :
		  rc == -ENOSPC ? "the disk of this node is full" : strerror(-rc));
	if (rc == -ENOSPC)
		return rc;
	refill_note(r, rc);
	r->failed |= nodes_only(node);
	return -EAGAIN;
}

static int refill_bury(struct refill *r, struct span *range, enum segment_kind kind)
{
	int rc = refill_claim(r, range);

	if (rc > 0) {
		rc = segments_bury(&r->own, range->after, range->last, kind);
		if (!rc && kind == SEGMENT_LOST)
			r->job->lost = range->last;
	}
	segments_close(&r->own);
	/* The kind of the next tombstone depends on this one. */
	stocks_add_own(&r->stocks, r->st, 0);
	return rc;
}

/* Deal with the start of @hole, and shorten @hole to that. */
static int refill_step(struct refill *r, struct span *hole)
{
	const uint32_t self = r->st->group.node;
	const struct refill_step step = stocks_plan(&r->stocks, self, *hole);
	const uint64_t sources = step.sources & ~r->failed;
	const uint64_t followers = sources & ~(r->job->leader ? nodes_only(r->job->leader) : 0);
	const uint32_t silent = nodes_first(r->stocks.members & ~r->stocks.answered);

	hole->last = step.last;
	if (!step.sources && !step.tombstone && silent)
		refill_note(r, nl_errorf(r->st->nl, -ENODATA, "only node %u may have the values after instance %"
					 PRIu64 ", and it does not answer: start it, allow TCP, or remove it",
					 silent, hole->after));
	if (sources)
		return refill_fetch(r, nodes_first(followers ? : sources), hole);
	return step.tombstone && r->job->buries ? refill_bury(r, hole, step.tombstone) : 0;
}

/* Get the end of the last hole, 0 = none. The members need not write their logs beyond it. */
static uint64_t refill_last_missing(const struct refill *r)
{
	struct span hole = { .last = 0 };
	uint64_t last = 0;

	while (ranges_find_hole(&r->list, (struct span){ last, r->job->needed }, &hole))
		last = hole.last;
	return last;
}

static int refill_holes(struct refill *r)
{
	struct span rest = { .last = refill_last_missing(r) }, hole;
	int rc = rest.last ? survey_begin(&r->sv, r->st) : 0;

	if (rc || !rest.last)
		return rc;
	stocks_ask(&r->stocks, &r->sv, r->sv.up, rest.last);
	stocks_add_own(&r->stocks, r->st, 0);
	while (!rc && !stop_asked() && ranges_find_hole(&r->list, rest, &hole)) {
		rest.after = hole.after;
		rc = refill_step(r, &hole);
		/* After a change by another program, @hole may lie elsewhere. */
		if (!rc && hole.after == rest.after)
			rest.after = hole.last;
		rc = rc == -EAGAIN ? 0 : rc;
	}
	return rc ? : refill_relist(r);
}

/* The name of a damaged segment has one instance of its range, and an intact index all of them. */
static int refill_tidy_cb(const char *name, uint64_t instance, void *refill)
{
	struct snapshot s __attribute__((cleanup(snapshot_close))) = { .fd = -1 };
	struct refill *r = refill;
	char path[PATH_MAX];
	const int fd = open(store_path(r->st, name, path), O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
	const bool is_exact = fd >= 0 && !snapshot_open(&s, fd) && s.segment;
	const struct span range = {
		.after = is_exact ? s.after : instance - 1,
		.last = is_exact ? s.instance : instance,
	};

	if (ranges_replace(&r->list, range, is_exact, r->job->needed))
		unlink(path);
	return 0;
}

/* The lock keeps a reader from setting a further file aside under such a name. */
static int refill_tidy(struct refill *r)
{
	int rc;

	if (!segments_have_damage(r->st))
		return 0;
	rc = segments_lock(&r->own) ? : refill_relist(r);
	ranges_merge(&r->list);
	return rc ? : segments_each_damaged(r->st, refill_tidy_cb, r);
}

/* Make one pass over the holes, the oldest first. @job gets the result. */
void refill_run(struct store *st, struct refill_job *job)
{
	struct refill r __attribute__((cleanup(refill_close))) = { .job = job, .st = st };
	int rc = segments_open(&r.own, st) ? : refill_relist(&r);

	/* The values in the log need their room more than those that the members have. */
	r.own.reserve = st->group.log_size + spill_reserve(st);
	rc = rc ? : refill_holes(&r);
	job->is_whole = !rc && !refill_last_missing(&r);
	if (job->is_whole)
		*job->error = '\0';
	refill_note(&r, rc);
	refill_note(&r, refill_tidy(&r));
}
