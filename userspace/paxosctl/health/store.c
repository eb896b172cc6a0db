// SPDX-License-Identifier: GPL-2.0
/*
 * Reads the facts of the log and the snapshots, and puts the verdict of policy/health.c in
 * words.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "check.h"
#include "policy/view.h"
#include "trim/trim.h"

#define MIB		(1024 * 1024)

#define STALLED		"the application has stalled: nothing is trimmed until it saves a snapshot"

/* The file of an application that has failed. */
struct failure {
	bool saves;
	int error;
	struct failed record;
};

static void found_stalled(struct health *h, const char *cause)
{
	char text[APPLICATION_TEXT];
	const uint32_t node = application_describe(&h->st, text);

	found_fault(h, IS_STALLED, node, "%s; %s", cause, text);
}

static enum log_verdict look_at_log(struct health *h)
{
	struct node_facts f = facts_begin(&h->st, 0);
	enum log_verdict verdict;

	/* Only the cause of a late trim needs the directory. */
	f.file = FILE_UNREADABLE;
	verdict = health_judge_log(&f, h->watch.trim);
	if (verdict != LOG_TRIM_LATE || h->hidden)
		return verdict;
	facts_read_log(&h->st, &f, NULL);
	facts_read(&h->st, &f, FACTS_REQUEST);
	return health_judge_log(&f, h->watch.trim);
}

void check_log(struct health *h)
{
	if (h->st.group.needs_snapshot)
		found_fault(h, IS_NEEDS_SNAPSHOT, 0, NEEDS_SNAPSHOT);
	if (h->watch.trimmed)
		return;
	switch (look_at_log(h)) {
	case LOG_FINE:
		h->watch.trimmed = true;
		break;
	case LOG_MANUAL:
		found_fault(h, IS_LOG_FILLING, 0, "the log is filling: trim it on this host");
		break;
	case LOG_KEEPS_MUCH:
		found_doubt(h, IS_LOG_FILLING, 0, "the log is filling: the policy keeps too much");
		break;
	case LOG_AWAITS_SAVE:
		found_stalled(h, STALLED);
		found_doubt(h, IS_STALLED, 0, "the log is filling: the snapshot is too old");
		break;
	case LOG_TRIM_LATE:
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

static void tell_quarantine(struct health *h)
{
	const struct quarantine *q = &h->facts.node.quarantine;

	found_symptom(h, SYMPTOM_REJECTED, IS_REJECTED, 0,
		      "the application has found the state in a snapshot damaged, and has no replacement yet; that file is %s/rejected",
		      h->st.dir);
	found_symptom(h, SYMPTOM_QUARANTINED, IS_QUARANTINED, 0,
		      "the application has reported that its state %s, so its files do not count as a copy",
		      q->state == PAXOSNL_STATE_DIVERGED ? "has diverged" : "is damaged");
}

static void tell_copies(struct health *h)
{
	const uint32_t voters = nodes_count(h->facts.members.present.nodes);

	found_symptom(h, SYMPTOM_PASSED, IS_NO_COPY, 0,
		      "the log is trimmed past the application, so the group cannot be recovered from this host alone; %u of %u voters have a copy of the state",
		      h->verdict.copies, voters);
	found_symptom(h, SYMPTOM_FEW_COPIES, IS_FEW_COPIES, 0,
		      "only %u of %u voters can show a copy of the state, and with fewer than %u a slow application stops the writes",
		      h->verdict.copies, voters, h->verdict.enough);
	found_symptom(h, SYMPTOM_STATE_ALONE, IS_STATE_ALONE, 0,
		      "only this host has the state of the application: run it on a second host");
}

static void tell_loss(struct health *h)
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
	const uint32_t node = (uint32_t)h->verdict.symptom[SYMPTOM_STATE_MISSING].number;
	const struct remedy *remedy = &h->facts.remedy;

	found_symptom(h, SYMPTOM_STATE_MISSING, losses[remedy->loss].kind, node, "%s",
		      losses[remedy->loss].text);
	found_symptom(h, SYMPTOM_NO_SESSIONS, IS_NO_SESSIONS, 0,
		      "no snapshot has the state of the trimmed entries: save one on any node");
	found_symptom(h, SYMPTOM_BEGAN_LATE, IS_BEGAN_LATE, 0,
		      "only other hosts have the entries up to instance %" PRIu64
		      ", such as node %u: back up there, and keep its disk", h->facts.node.trim,
		      h->facts.keeper);
}

static void tell_failure(struct health *h, const struct failure *failure)
{
	const char *file = store_failed_file(failure->saves), *name;
	const struct failed *f = &failure->record;
	char who[300] = "", *label;

	if (failure->error && failure->error != -ENODATA)
		found_warning(h, IS_FAILED, 0, "cannot read %s/%s: %s", h->st.dir, file,
			      strerror(-failure->error));
	if (failure->error)
		return;
	name = *f->label.name ? f->label.name : f->label.topic;
	label = escape(name, strlen(name));
	if (label && *label)
		snprintf(who, sizeof(who), " %s\"%.255s\"", *f->label.name ? "" : "of the topic ",
			 label);
	free(label);
	if (failure->saves)
		found_symptom(h, SYMPTOM_FAILED, IS_FAILED, 0,
			      "the application%s has failed at instance %" PRIu64, who,
			      f->instance);
	else
		found_symptom(h, SYMPTOM_READER_FAILED, IS_FAILED, 0,
			      "a reader%s has failed at instance %" PRIu64
			      ": run it again, or delete %s/%s", who, f->instance, h->st.dir, file);
}

static void tell_overdue_save(struct health *h)
{
	char service[PAXOSNL_NAME_MAX + 1];

	if (demand_is_possible(&h->st, service))
		found_fault(h, IS_STALLED, 0,
			    "a member or a backup waits for the state: let the application \"%s\" save it",
			    service);
	else
		found_stalled(h,
			      "a member waits for a newer snapshot: let the application save one");
}

static void tell_saves(struct health *h)
{
	const struct symptom *s = h->verdict.symptom;

	if (s[SYMPTOM_SAVE_OVERDUE].severity)
		tell_overdue_save(h);
	found_symptom(h, SYMPTOM_STOPPED, IS_NO_COPY, 0,
		      "the application does not run, so its files do not count as a copy");
	found_symptom(h, SYMPTOM_SAVES_MUCH, IS_SAVES_MUCH, 0,
		      "the application saves %" PRIu64 " MiB for each quarter of the log, which costs more than its values: run \"paxosctl group set %s log-size %"
		      PRIu64 "M\" on each host, or let it report durable positions",
		      h->facts.node.state_bytes / MIB, h->name, s[SYMPTOM_SAVES_MUCH].number / MIB);
}

static struct failure_facts read_failure(const struct store *st, struct failure *f)
{
	f->error = store_find_failed(st, f->saves, &f->record);
	return (struct failure_facts){ !f->error, f->record.instance };
}

static void read_directory(struct store *st, struct health_facts *f)
{
	struct node_facts *node = &f->node;

	facts_read_log(st, node, NULL);
	if (node->instance < node->trim)
		facts_read_repair(st, node);
	else if (node->trim)
		facts_read_position(st, node);
	facts_read(st, node, FACTS_VITALS | FACTS_REQUEST | FACTS_ROOM | FACTS_COPIED |
			     FACTS_QUARANTINE);
	/* A save or a load matters only to a request, or to the room of a running application. */
	if (node->application.request.exists || node->application.attached)
		facts_read(st, node, FACTS_WORK);
	f->later_format = store_is_later(st);
	f->keeps_rejected = store_keeps_rejected(st);
}

static void ask_members(struct health *h)
{
	struct health_facts *f = &h->facts;
	const struct rebuild_view v = node_view(&f->node);

	if (health_needs_copies(f))
		f->members = plan_count(&h->st, &v.log, h->closed);
	if (health_needs_remedy(f))
		f->remedy = state_find_remedy(&h->st, &v, h->closed);
	f->keeper = snapshot_kept_elsewhere(&h->st);
}

/* An application that runs must not be retired, and its stall here may be this host's fault. */
static void explain_stall(struct health *h)
{
	const struct trim_view v = node_log(&h->facts.node);
	struct finding *f;

	if (h->facts.node.application.attached) {
		h->application_node = h->st.group.node;
		return;
	}
	h->application_node = nodes_first(plan_count(&h->st, &v, h->closed).live);
	for (f = h->finding; h->application_node && f < h->finding + h->count; f++) {
		if (strncmp(f->text, STALLED, strlen(STALLED)))
			continue;
		f->node = h->application_node;
		snprintf(f->text, sizeof(f->text),
			 "nothing is trimmed until this host gets a newer state from the application at node");
	}
}

void check_state(struct health *h)
{
	struct failure application = { .saves = true }, reader = { .saves = false };
	size_t i;

	for (i = 0; i < h->count; i++)
		if (h->finding[i].kind == IS_TRIM_LATE)
			explain_late_trim(h, &h->finding[i]);
	read_directory(&h->st, &h->facts);
	h->facts.failed = read_failure(&h->st, &application);
	h->facts.reader_failed = read_failure(&h->st, &reader);
	read_rebuild(h);
	ask_members(h);

	h->verdict = health_judge(&h->facts);

	tell_quarantine(h);
	tell_copies(h);
	tell_loss(h);
	tell_saves(h);
	tell_rebuild(h);
	tell_failure(h, &application);
	tell_failure(h, &reader);
	found_symptom(h, SYMPTOM_LATER_FORMAT, IS_LATER_FORMAT, 0,
		      "the snapshot has a later format: install a later release");
	tell_room(h);
	if (has_fault(h, IS_STALLED))
		explain_stall(h);
}
