// SPDX-License-Identifier: GPL-2.0
/*
 * Gives the rule in maintenance/trim.c its inputs, puts its reason into words, and prepares the
 * trim.
 */
#include <errno.h>
#include <inttypes.h>
#include <sys/param.h>

#include "netlink/nl.h"
#include "netlink/watch.h"
#include "trim.h"

#define UNDECIDED	"the last decided instance is lower: instance %" PRIu64
#define TOO_FEW		", and too few voters have a later copy: %u, where %u are needed"
#define NO_SECOND	"no second host has a state beyond instance %" PRIu64

static struct trim_members plan_members(const struct survey *sv, const struct trim_view *v)
{
	return survey_members(sv, trim_own_copy(v), v->running);
}

/* Ask all members for their copies, except those in @closed. */
struct trim_members plan_count(struct store *st, const struct trim_view *v, uint64_t closed)
{
	struct survey sv;

	survey_begin(&sv, st);
	sv.how = HOLDINGS_COPY;
	survey_ask(&sv, sv.up & ~closed);
	return plan_members(&sv, v);
}

/* Like trim_plan(), but ask the members, except those in @closed. The action is never TRIM_ASK. */
struct trim_plan plan_make(struct store *st, const struct trim_view *v,
			   const struct trim_wish *wish, uint64_t closed)
{
	struct trim_plan plan = trim_plan(v, NULL, wish);
	struct trim_members members;
	struct trim_view view = *v;
	struct paxosnl_group g;
	struct survey sv;

	if (plan.action != TRIM_ASK)
		return plan;
	survey_begin(&sv, st);
	sv.up &= ~closed;
	sv.how = trim_awaits_state(v) || v->kept ? HOLDINGS_COPY : HOLDINGS_UNREAD;
	while (plan.action == TRIM_ASK) {
		survey_ask(&sv, plan.ask);
		members = plan_members(&sv, v);
		/* The answers are slow beside a transfer, and the log may not last for new ones. */
		if (!view.filling && !watch_group(st->nl, st->name, &g))
			view.filling = group_filling(&g);
		plan = trim_plan(&view, &members, wish);
	}
	return plan;
}

/* Make the plan's reason the error of the handle, and return that text. @s is the file of @v. */
const char *plan_explain(struct store *st, const struct trim_view *v, struct snapshot *s,
			 const struct trim_plan *plan)
{
	const uint64_t limit = MAX(plan->limit, v->trim);
	char service[PAXOSNL_NAME_MAX + 1];

#define say(...)	nl_errorf(st->nl, 0, __VA_ARGS__)
	switch (plan->reason) {
	case WHY_UNREADABLE:
		/* store_view() has left the text. */
		break;
	case WHY_WISH:
		say("the policy keeps the entries after instance %" PRIu64, limit);
		break;
	case WHY_UNDECIDED:
		say(UNDECIDED, limit);
		break;
	case WHY_UNANSWERED:
		say("a voter has not said whether it has an application");
		break;
	case WHY_LOST_STATE:
		say("the snapshot is damaged or lacks the state of the application, which may need the log: save a snapshot, or add \"force\"");
		break;
	case WHY_OLD_STATE:
		if (plan->limit)
			say("the application has saved its state only up to instance %" PRIu64,
			    plan->limit);
		else if (plan->copies < plan->enough)
			say("this node has no state of the application" TOO_FEW, plan->copies,
			    plan->enough);
		else
			say("no snapshot has the state of the application");
		break;
	case WHY_OLD_POSITION:
		demand_service(s, service);
		say("the application \"%s\" has reported its state only up to instance %" PRIu64
		    "; run \"paxosctl snapshot save %s\" first", service, plan->limit, st->name);
		break;
	case WHY_KEPT:
		if (!v->needed)
			say("the state of instance %" PRIu64 " is still being saved", limit);
		else if (!plan->enough)
			say("a node needs the entries after instance %" PRIu64, limit);
		else
			say("a node needs the entries after instance %" PRIu64 TOO_FEW, limit,
			    plan->copies, plan->enough);
		break;
	case WHY_ROOM:
		say("the log still has room for the entries that the application lacks");
		break;
	case WHY_COPIES:
		say("enough copies of the state reach only up to instance %" PRIu64, limit);
		break;
	case WHY_ALONE:
		say(NO_SECOND ": run the application on another host", limit);
		break;
	case WHY_SECOND_SILENT:
		say(NO_SECOND ", as far as is known: node %u does not answer; start its service, and allow TCP",
		    limit, plan->node);
		break;
	case WHY_SECOND_BEHIND:
		say(NO_SECOND ": the application on node %u has reported no later one; start it, or run \"paxosctl snapshot save %s\" there",
		    limit, plan->node, st->name);
	}
#undef say
	return paxosnl_error(st->nl);
}

static int plan_flush(struct store *st, struct snapshot *s, const struct trim_plan *plan)
{
	const uint64_t to = plan->limit;

	if (plan->action == TRIM_BY_COPIES)
		return store_keep_sessions(st, s, to) ? : store_flush_mark(st) ? : store_flush(st);
	if (plan->action == TRIM_BY_POSITION)
		return store_keep_sessions(st, s, to) ? : store_flush(st);
	/* Another program may replace the snapshot at @to before the trim. */
	if (to < s->instance || st->group.trim_policy == PAXOS_TRIM_AUTO)
		reader_keep_sessions(st, to);
	if (plan->action == TRIM_BY_SESSIONS)
		return paxosnl_snapshot_save(st->nl, st->name, to, NULL, NULL);
	/* Another program has saved the snapshot, and may not have flushed the directory yet. */
	return store_flush(st);
}

/* Put on the disk what replaces the log up to the plan's limit. The action is a TRIM_BY_*. P22 */
int plan_prepare(struct store *st, struct snapshot *s, const struct trim_plan *plan)
{
	const int rc = plan_flush(st, s, plan);
	struct survey sv;

	if (!rc && !survey_begin(&sv, st))
		hashes_keep(st, sv.member, sv.listed, plan->limit);
	return rc;
}

/*
 * A node without the application may have a copy of its state, which no helper renews under "trim
 * manual". Replace a state below @to by that of a member, or the log could never be trimmed.
 */
static void cover_renew(struct store *st, uint64_t to)
{
	struct trim_view v;
	struct survey sv;
	uint32_t i;

	if (store_view(st, &v, NULL) || v.file != FILE_STATE || v.instance >= to)
		return;
	survey_begin(&sv, st);
	survey_ask(&sv, sv.up);
	for_each_index(i, sv.answered)
		if (sv.reply[i].has.state >= to &&
		    !transfer_copy_state(st, &sv.member[i], to, UINT64_MAX))
			return;
}

/* Returns 0, or a negative errno with a text; -EBUSY if the rule refuses. The caller closes @s. */
static int cover(struct store *st, uint64_t to, struct snapshot *s)
{
	uint64_t followed = 0, carried = to;
	struct trim_plan plan;
	struct trim_view v;
	int rc;

	/* The kernel refuses this too, but not if @to is decided between here and the trim. */
	if (to > st->group.prefix)
		return nl_errorf(st->nl, -EBUSY, UNDECIDED, st->group.prefix);
	if (application_follow(st, &followed) || carry_state(st, &carried, false) < 0)
		return -EBUSY;
	cover_renew(st, to);
	rc = !store_view(st, &v, s) && s->has_state ? snapshot_copy(s, -1) : 0;
	if (rc) {
		store_unreadable(st, s, rc);
		return -EBUSY;
	}
	plan = plan_make(st, &v, &(struct trim_wish){ to, .by_hand = true }, 0);
	if (plan.limit < to) {
		plan_explain(st, &v, s, &plan);
		return -EBUSY;
	}
	/* The kernel may yet refuse the trim. A full disk must not: the trim frees space. */
	if (st->group.trim_policy == PAXOS_TRIM_AUTO)
		(void)spill_values(st, to, true);
	rc = plan_prepare(st, s, &plan);
	if (rc && s->durable)
		return -EBUSY;
	/* A later snapshot has come in between. */
	return rc == -EEXIST ? store_flush(st) : rc;
}

/* These errors give EXIT_REFUSED even if they come from the library and not from the kernel. */
bool store_refuses(int error)
{
	return error == -ENODATA || error == -EEXIST || error == -EBUSY || error == -ERANGE ||
	       error == -EBADMSG || error == -EPROTONOSUPPORT;
}

/* Before a trim by hand, let the node's files replace the log up to @to. Returns an exit code. */
int snapshot_cover(struct ctl *ctl, const char *name, uint64_t to)
{
	struct snapshot s = { .fd = -1 };
	struct store st;
	int rc, error = store_init(&st, ctl->nl, name);

	if (!error && to > st.group.trim)
		error = cover(&st, to, &s);
	snapshot_close(&s);
	rc = error ? fail_kernel(ctl->nl, "cannot trim the log of \"%s\"", name) : EXIT_DONE;
	return store_refuses(error) ? EXIT_REFUSED : rc;
}
