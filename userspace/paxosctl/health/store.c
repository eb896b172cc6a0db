// SPDX-License-Identifier: GPL-2.0
/* The health of the log and of the snapshots: can the next trim happen, and what would be lost? */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "check.h"
#include "helper/run.h"
#include "snapshot/condition.h"
#include "trim/trim.h"

#define MIB		(1024 * 1024)

/* Would the log be filling with only the entries that the policy keeps? */
static bool keeps_too_much(const struct paxosnl_group *g)
{
	const uint64_t entries = g->prefix - g->trim;

	return g->trim_policy == PAXOS_TRIM_KEEP &&
	       (entries <= g->keep || g->log_used / entries * g->keep > g->log_size / 4 * 3);
}

static void found_stalled(struct health *h, const char *cause)
{
	char text[APPLICATION_TEXT];
	const uint32_t node = application_describe(&h->st, text);

	found_fault(h, IS_STALLED, node, "%s; %s", cause, text);
}

/* An application that waits for the state of a member has not stalled. */
static bool waits_for_save(struct store *st)
{
	struct trim_view v;

	store_view(st, &v, NULL);
	return trim_awaits_state(&v) && !(trim_is_passed(&v) && store_state_is_wanted(st));
}

/* A busy log is nearly full most of the time, which is no fault while it is trimmed. */
void check_log(struct health *h)
{
	const struct paxosnl_group *g = &h->st.group;

	if (g->needs_snapshot)
		found_fault(h, IS_NEEDS_SNAPSHOT, 0, NEEDS_SNAPSHOT);
	h->watch.trimmed |= !group_filling(g) || (g->trim > h->watch.trim && !keeps_too_much(g));
	if (h->watch.trimmed)
		return;
	if (g->trim_policy <= PAXOS_TRIM_MANUAL) {
		found_fault(h, IS_LOG_FILLING, 0, "the log is filling: trim it on this host");
	} else if (keeps_too_much(g)) {
		found_doubt(h, IS_LOG_FILLING, 0, "the log is filling: the policy keeps too much");
	} else if (!h->hidden && waits_for_save(&h->st)) {
		found_stalled(h,
			      "the application has stalled: nothing is trimmed until it saves a snapshot");
		found_doubt(h, IS_STALLED, 0, "the log is filling: the snapshot is too old");
	} else {
		found_doubt(h, IS_TRIM_LATE, 0, "the log is filling, and is not being trimmed");
	}
}

/* Add the reason to a finding of check_log(), which must not wait for the members. */
static void explain_late_trim(struct health *h, struct finding *f)
{
	const struct trim_wish wish = { UINT64_MAX, .unanswered = store_answers(&h->st).awaited };
	const size_t used = strlen(f->text);
	struct trim_plan plan;
	struct trim_view v;
	struct snapshot s;

	store_view(&h->st, &v, &s);
	plan = plan_make(&h->st, &v, &wish, h->closed);
	if (plan.limit <= v.trim && plan.reason != WHY_UNDECIDED)
		snprintf(f->text + used, sizeof(f->text) - used, ": %s",
			 plan_explain(&h->st, &v, &s, &plan));
	snapshot_close(&s);
}

/* Returns true if the node has trimmed past its application, and may stay without a state. */
static bool check_copies(struct health *h, const struct rebuild_view *node)
{
	const struct trim_view *v = &node->log;
	const bool passed = trim_is_passed(v);
	struct trim_members m;
	uint32_t voters;
	bool rests;

	if (v->policy != PAXOS_TRIM_AUTO || !v->trim ||
	    !(passed || v->running || v->file == FILE_POSITION))
		return false;
	m = plan_count(&h->st, v, h->closed);
	if (!m.live && v->file != FILE_POSITION)
		return false;
	voters = nodes_count(m.present.nodes);
	h->copies = nodes_count(trim_holders(&m, 0) & m.present.nodes);
	h->enough = trim_enough(&m.present);
	/* The phase may be a round old, and a helper outside the service tells none. */
	rests = passed && trim_may_rest(&m) && !rebuild_needs_state(node);
	if (rests)
		found_warning(h, IS_NO_COPY, 0,
			      "the log is trimmed past the application, so the group cannot be recovered from this host alone; %u of %u voters have a copy of the state",
			      h->copies, voters);
	else if (h->copies < h->enough && voters > 2)
		found_warning(h, IS_FEW_COPIES, 0,
			      "only %u of %u voters can show a copy of the state, and with fewer than %u a slow application stops the writes",
			      h->copies, voters, h->enough);
	return rests;
}

/* Returns false unless the state of the application is lost. */
static bool check_loss(struct health *h, const struct rebuild_view *v)
{
	static const struct {
		enum finding_kind kind;
		const char *text;
	} losses[] = {
		[STATE_COMES] = { IS_NEEDS_SNAPSHOT,
			"no snapshot has the state of the application: the service fetches it from node",
		},
		[STATE_OLDER] = { IS_STATE_OLD,
			"no snapshot has the state of the application, and it is too old for this log at node",
		},
		[STATE_STRANDED] = { IS_STATE_STRANDED,
			"the files of the application are too old for this log, and fit only that of node",
		},
		[STATE_OVERTAKEN] = { IS_STATE_OVERTAKEN,
			"a trim has overtaken the state of the application, which only this host has, at node",
		},
		[STATE_NOWHERE] = { IS_STATE_LOST,
			"no snapshot has the state of the application, here or at a member that answers",
		},
	};
	const struct remedy remedy = state_find_remedy(&h->st, v, h->closed);
	const enum state_loss loss = remedy.loss;
	const bool has_source = loss == STATE_COMES && h->has_rebuild &&
				h->rebuild.phase > PHASE_ASKING;
	static char text[ERROR_MAX];

	/* The application has its state, and is about to report its position again. */
	if (loss > STATE_ALONE && loss != STATE_OVERTAKEN && store_is_running(&h->st))
		return false;
	if (loss == STATE_ALONE)
		found_warning(h, IS_STATE_ALONE, 0,
			      "only this host has the state of the application: run it on a second host");
	else if (loss)
		found_fault(h, losses[loss].kind, has_source ? h->rebuild.node : remedy.node, "%s",
			    losses[loss].text);
	if (remedy.new_journal) {
		finding_remedy(h, &h->finding[h->count - 1], text);
		strcat(text, ", or follow \"Replace a disk\" in the manual here");
		h->finding[h->count - 1].remedy = text;
	}
	return loss > STATE_ALONE;
}

/* Any program may end by letting "apply" fail, so one without the state is only a warning. */
static void check_failed(struct health *h, bool saves)
{
	const char *file = store_failed_file(saves), *name;
	struct failed f;
	const int rc = store_find_failed(&h->st, saves, &f);
	char who[300] = "", *label;

	if (rc && rc != -ENODATA)
		found_warning(h, IS_FAILED, 0, "cannot read %s/%s: %s", h->st.dir, file,
			      strerror(-rc));
	if (rc || (!saves && f.instance <= h->st.group.trim))
		return;
	name = *f.label.name ? f.label.name : f.label.topic;
	label = escape(name, strlen(name));
	if (label && *label)
		snprintf(who, sizeof(who), " %s\"%.255s\"", *f.label.name ? "" : "of the topic ",
			 label);
	free(label);
	if (saves)
		found_fault(h, IS_FAILED, 0, "the application%s has failed at instance %" PRIu64,
			    who, f.instance);
	else
		found_warning(h, IS_FAILED, 0, "a reader%s has failed at instance %" PRIu64
			      ": run it again, or delete %s/%s", who, f.instance, h->st.dir, file);
}

/*
 * The application saves for each quarter of the log. Saving a byte costs about as much as deciding
 * one, so it dominates if the state is twice as large as that quarter.
 */
static void check_saving(struct health *h)
{
	struct snapshot s = { .fd = -1 }, durable = { .fd = -1 };
	struct store *st = &h->st;
	uint64_t cure = MIB;

	if (st->group.trim && store_find_durable(st, &durable) && !store_find(st, &s) &&
	    s.state >= MIB && s.state > st->group.log_size / 2 && !store_is_copy(st)) {
		while (cure < 4 * s.state)
			cure *= 2;
		found_warning(h, IS_SAVES_MUCH, 0,
			      "the application saves %" PRIu64 " MiB for each quarter of the log, which costs more than its values: run \"paxosctl group set %s log-size %"
			      PRIu64 "M\" on each host, or let it report durable positions",
			      s.state / MIB, h->name, cure / MIB);
	}
	snapshot_close(&durable);
	snapshot_close(&s);
}

static void check_demand(struct health *h)
{
	char service[PAXOSNL_NAME_MAX + 1];

	if (!store_save_is_overdue(&h->st) || store_save_is_blocked(&h->st))
		return;
	if (demand_is_possible(&h->st, service))
		found_fault(h, IS_STALLED, 0,
			    "a member or a backup waits for the state: let the application \"%s\" save it",
			    service);
	else
		found_stalled(h,
			      "a member waits for a newer snapshot: let the application save one");
}

/* An application that has told its size would also show that it runs. */
static void check_running(struct health *h, const struct trim_view *v)
{
	const struct vitals vitals = store_vitals(&h->st);

	if (!v->running && store_has_position(&h->st) && vitals.size && !vitals.alive_at)
		found_warning(h, IS_NO_COPY, 0,
			      "the application does not run, so its files do not count as a copy");
}

void check_state(struct health *h)
{
	struct store *st = &h->st;
	struct rebuild_view v;
	uint32_t keeper;
	size_t i;

	for (i = 0; i < h->count; i++)
		if (h->finding[i].kind == IS_TRIM_LATE)
			explain_late_trim(h, &h->finding[i]);
	h->has_rebuild = report_read_phase(h->name, &h->rebuild) && helper_probe(st) > 0;
	plan_view(st, &v, NULL);
	if (v.log.instance < v.log.trim)
		plan_view_application(st, &v);
	if (!check_copies(h, &v) && !check_loss(h, &v) && !st->group.needs_snapshot &&
	    snapshot_is_missing(h->ctl, h->name))
		found_fault(h, IS_NO_SESSIONS, 0,
			    "no snapshot has the state of the trimmed entries: save one on any node");
	keeper = snapshot_kept_elsewhere(st);
	if (keeper)
		found_warning(h, IS_BEGAN_LATE, 0,
			      "only other hosts have the entries up to instance %" PRIu64
			      ", such as node %u: back up there, and keep its disk", st->group.trim,
			      keeper);
	if (!trim_is_passed(&v.log)) {
		check_demand(h);
		check_running(h, &v.log);
	}
	check_saving(h);
	check_rebuild(h);
	check_failed(h, true);
	check_failed(h, false);
	if (store_is_later(st))
		found_fault(h, IS_LATER_FORMAT, 0,
			    "the snapshot has a later format: install a later release");
	check_room(h);
}
