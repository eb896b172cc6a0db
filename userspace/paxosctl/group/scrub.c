// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl group scrub: raises the group's request for a scrub, and waits for each part. The
 * module and other programs do the work, so it goes on if this command is interrupted.
 */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <string.h>
#include <sys/param.h>

#include "group.h"
#include "health/health.h"
#include "helper/run.h"
#include "netlink/nl.h"
#include "scrub/files.h"
#include "snapshot/condition.h"
#include "util/progress.h"

/* Times are in ms. */
#define LOOK_PAUSE	100
#define PATIENCE	30000
#define INTRODUCTION	1000	/* an application that has just connected shows that it scrubs */

enum result { INTACT, ABSENT, NOT_SCRUBBED, NOT_CHECKED, DAMAGED, DIFFERS };

static const struct {
	const char *id;
	const char *text;
	int status;
} results[] = {
	[INTACT] = { "intact", "intact", EXIT_DONE },
	[ABSENT] = { "absent", "nothing to check", EXIT_DONE },
	[NOT_SCRUBBED] = { "not-scrubbed", "not checked", EXIT_DONE },
	[NOT_CHECKED] = { "not-checked", "not known", EXIT_UNKNOWN },
	[DAMAGED] = { "damaged", "DAMAGED", EXIT_REFUSED },
	[DIFFERS] = { "differs", "THE REPLICAS DIFFER", EXIT_REFUSED },
};

/**
 * struct part - something that one program scrubs
 * @name: its name in the output
 * @look: looks at it once, and calls part_end() when there is a result
 * @wait: the wait for that
 * @scrubs: its program was seen to scrub
 * @done: bytes that are verified
 * @total: bytes to verify, 0 = not known
 * @has_ended: the fields below are valid
 * @result: the outcome
 * @why: explains it, may be empty
 * @remedy: likewise
 */
struct part {
	const char *name;
	void (*look)(struct part *p, struct store *st, uint64_t latest);
	struct scrub_wait wait;
	bool scrubs;
	uint64_t done;
	uint64_t total;
	bool has_ended;
	enum result result;
	char why[ERROR_MAX];
	char remedy[ERROR_MAX];
};

static void __attribute__((format(printf, 3, 4)))
part_end(struct part *p, enum result verdict, const char *format, ...)
{
	va_list args;

	p->has_ended = true;
	p->result = verdict;
	va_start(args, format);
	vsnprintf(p->why, sizeof(p->why), format, args);
	va_end(args);
}

/* Returns true if @who has answered the request. Ends the part if it never will. */
static bool part_is_answered(struct part *p, const struct scrub_sight *sight, uint64_t latest,
			     const char *who)
{
	switch (scrub_await(&p->wait, sight, latest, now_ms())) {
	case OUTCOME_ANSWERED:
		return true;
	case OUTCOME_FORGOTTEN:
		part_end(p, NOT_CHECKED, "the group has started again");
		break;
	case OUTCOME_GONE:
		part_end(p, NOT_CHECKED, "%s %s", who, p->scrubs ? "has exited" : "does not run");
		break;
	case OUTCOME_HUNG:
		part_end(p, NOT_CHECKED, "%s or its disk hangs", who);
		break;
	case OUTCOME_STALLED:
		part_end(p, NOT_CHECKED, "%s has shown no progress for %" PRIu64 " ms", who,
			 p->wait.patience);
		break;
	case OUTCOME_PENDING:
		p->scrubs = true;
	}
	return false;
}

static void end_journal(struct part *p, const struct journal_health *j)
{
	if (j->found)
		part_end(p, DAMAGED, "the node has repaired it");
	else if (j->error)
		part_end(p, NOT_CHECKED, "%s", journal_scrub_error(j));
	else if (j->unreadable)
		part_end(p, DAMAGED, JOURNAL_UNREADABLE_TEXT);
	else
		part_end(p, INTACT, "%s", "");
}

static void look_at_journal(struct part *p, struct store *st, uint64_t latest)
{
	const struct journal_health j = st->nl->journal;
	const struct scrub_sight sight = {
		.present = true, .has_result = true, .served = j.served,
		.progress = j.done + j.total,
	};

	if (!j.completed || st->group.state == PAXOS_STATE_FAILED)
		return part_end(p, NOT_CHECKED, "the node has not read its journal, or cannot write it");
	p->done = j.done;
	p->total = j.total ? : p->total;
	if (part_is_answered(p, &sight, latest, "the disk"))
		end_journal(p, &j);
}

static void end_snapshots(struct part *p, struct store *st, struct scrub_pass *pass)
{
	const enum scrub_file first = pass->damaged ? __builtin_ctzll(pass->damaged) : SCRUB_FILES;
	const unsigned int unreplaced = scrub_find_unreplaced(st);
	const enum result rest = pass->done ? INTACT : ABSENT;
	struct node_facts f;

	facts_read_log(st, &f, NULL);
	p->total = pass->total;
	if (first < SCRUB_FILES && *pass->error)
		part_end(p, DAMAGED, "%s/%s; %s", st->dir, scrub_file_name(first),
			 printable(pass->error));
	else if (first < SCRUB_FILES)
		part_end(p, DAMAGED, "%s/%s was set aside as \"%s\"%s", st->dir,
			 scrub_file_name(first), scrub_aside_name(first),
			 pass->damaged >> first > 1 ? ", and so were further files" : "");
	else if (f.damaged)
		part_end(p, DAMAGED, "no snapshot has replaced %s/%s yet", st->dir,
			 scrub_aside_name(SCRUB_SNAPSHOT));
	else if (unreplaced >> SCRUB_SEGMENTS & 1)
		part_end(p, DAMAGED, "no member has replaced %s/%s yet", st->dir,
			 scrub_aside_name(SCRUB_SEGMENTS));
	else if (store_keeps_rejected(st))
		part_end(p, DAMAGED,
			 "the application has rejected a snapshot, and has no replacement yet");
	else if (*pass->error)
		part_end(p, NOT_CHECKED, "%s", printable(pass->error));
	else if (unreplaced)
		part_end(p, rest, "no file has replaced %s/%s yet", st->dir,
			 scrub_aside_name(__builtin_ctz(unreplaced)));
	else
		part_end(p, rest, "%s", scrub_find_aside(st) ? "earlier damage was repaired" : "");
}

static void look_at_snapshots(struct part *p, struct store *st, uint64_t latest)
{
	const int helper = helper_probe(st);
	struct scrub_sight sight = { .present = helper > 0 };
	struct scrub_record r;

	if (helper < 0)
		return part_end(p, NOT_CHECKED, "cannot read %s: %s", st->dir, strerror(-helper));
	if (!st->group.has_identity)
		return part_end(p, NOT_CHECKED, "the node has not joined its group");
	sight.has_result = scrub_read_record(st, &r);
	sight.served = r.schedule.served;
	sight.progress = r.schedule.serving + r.running.done;
	if (r.schedule.begun && r.schedule.requested) {
		p->done = r.running.done;
		p->total = r.running.total;
	}
	if (part_is_answered(p, &sight, latest, "the helper"))
		end_snapshots(p, st, &r.last);
}

static void end_application(struct part *p, struct condition *c)
{
	const uint64_t found = c->scrub.progress.result;
	const bool explains = c->level != PAXOSNL_HEALTH_GOOD && *c->says.text;

	/* The application tells only the bytes of a scrub that runs. */
	p->total = 0;
	if (found == PAXOSNL_SCRUB_INTACT)
		return part_end(p, INTACT, "%s", "");
	part_end(p, found == PAXOSNL_SCRUB_DAMAGED ? DAMAGED :
		    found == PAXOSNL_SCRUB_DIFFERS ? DIFFERS : NOT_CHECKED, "%s",
		 explains ? printable(c->says.text) : "the application gives no reason");
	if (explains)
		snprintf(p->remedy, sizeof(p->remedy), "%s", printable(c->says.remedy));
}

/* No application has said that it scrubs. One with a state on disk may do so when it runs. */
static void end_unscrubbed(struct part *p, struct store *st, const struct node_facts *f,
			   bool reports)
{
	const struct trim_view v = node_log(f);

	if (store_has_position(st) && !f->application.attached)
		part_end(p, NOT_CHECKED, "the application does not run, or has not loaded its state");
	else if (!reports && !trim_has_state(&v) && v.mark == MARK_ABSENT)
		part_end(p, ABSENT, "%s", "");
	else if (!reports || now_ms() - p->wait.moved_at >= INTRODUCTION)
		part_end(p, NOT_SCRUBBED, "the application does not scrub its state by itself");
}

/* Only one application of a node has its state. */
static void look_at_application(struct part *p, struct store *st, uint64_t latest)
{
	static struct condition all[CONDITIONS_MAX];
	const int count = store_find_conditions(st, all);
	struct scrub_sight sight = { .present = false };
	const struct paxos_access_scrub *told;
	struct condition *c = NULL;
	struct node_facts f;
	int i;

	if (count < 0 && count != -ENOENT)
		return part_end(p, NOT_CHECKED, "cannot read its reports in %s: %s", st->dir,
				strerror(-count));
	for (i = 0; i < count && !c; i++)
		if (all[i].scrub.telling != SCRUB_UNTOLD)
			c = &all[i];
	if (!c && !p->scrubs) {
		facts_read_log(st, &f, NULL);
		return end_unscrubbed(p, st, &f, count > 0);
	}
	if (c && c->scrub.telling == SCRUB_UNWRITTEN)
		return part_end(p, NOT_CHECKED, "its progress cannot be written to %s", st->dir);
	if (c) {
		told = &c->scrub.progress;
		f = facts_begin(st, FACTS_VITALS);
		sight = (struct scrub_sight){
			.present = true, .hung = application_judge(&f.application).hung_for,
			.alive = f.application.alive.at && told->total,
			.has_result = told->result != PAXOSNL_SCRUB_NONE, .served = told->served,
			.progress = told->done + told->total,
		};
		p->done = told->done;
		p->total = told->total;
	}
	if (part_is_answered(p, &sight, latest, "the application"))
		end_application(p, c);
}

static int part_print(struct ctl *ctl, const char *group, struct part *p)
{
	const bool failed = results[p->result].status;
	struct print *out = &ctl->print;
	char line[2 * ERROR_MAX];

	if (failed && !*p->remedy)
		snprintf(p->remedy, sizeof(p->remedy), "see \"paxosctl group health %s\"", group);
	print_begin(out);
	print_string(out, "group", NULL, group);
	if (out->json) {
		print_string(out, "part", NULL, p->name);
		print_string(out, "result", NULL, results[p->result].id);
		print_string(out, "why", NULL, *p->why ? p->why : NULL);
	} else {
		snprintf(line, sizeof(line), "%s: %s%s%s", p->name, results[p->result].text,
			 *p->why ? ": " : "", p->why);
		print_text(out, line);
	}
	if (p->result == INTACT && p->total) {
		print_number(out, "bytes", ",", p->total);
		print_text(out, "bytes");
	}
	if (failed) {
		print_break(out);
		print_string(out, "remedy", "remedy:", p->remedy);
	}
	print_end(out);
	fflush(out->file);
	return results[p->result].status;
}

/* Damage counts more than a part that could not be checked. */
static int worse(int a, int b)
{
	return a == EXIT_REFUSED || b == EXIT_REFUSED ? EXIT_REFUSED : MAX(a, b);
}

static void parts_look(struct part *parts, size_t count, struct store *st)
{
	const int error = paxosnl_group_get(st->nl, st->name, &st->group);
	const uint64_t latest = st->nl->scrub_request;
	struct part *p;

	for (p = parts; p < parts + count; p++) {
		if (p->has_ended)
			continue;
		if (error)
			part_end(p, NOT_CHECKED, "%.400s", paxosnl_error(st->nl));
		else
			p->look(p, st, latest);
	}
}

/* The parts run at the same time. The line shows the first one that has no result. */
static int scrub_group(struct ctl *ctl, const char *name, uint32_t patience)
{
	struct part parts[] = {
		{ "journal", look_at_journal },
		{ "snapshots", look_at_snapshots },
		{ "application", look_at_application },
	}, *p;
	struct part *first = parts;
	struct part * const end = parts + ARRAY_SIZE(parts);
	char what[PAXOS_NAME_MAX + 32];
	int rc = EXIT_DONE;
	uint64_t request;
	struct store st;

	if (store_init(&st, ctl->nl, name) || group_request_scrub(ctl->nl, name, &request))
		return fail_kernel(ctl->nl, "cannot scrub group \"%s\"", name);
	for (p = parts; p < end; p++)
		p->wait = (struct scrub_wait){ request, patience, .moved_at = now_ms() };
	/* The journal of a sandbox ends with that sandbox, and is not scrubbed. */
	if (st.group.store != PAXOS_STORE_JOURNAL || sandbox_root())
		first++;
	for (p = first;; poll(NULL, 0, LOOK_PAUSE)) {
		parts_look(first, (size_t)(end - first), &st);
		for (; p < end && p->has_ended; p++)
			rc = worse(rc, part_print(ctl, name, p));
		if (p == end)
			return rc;
		snprintf(what, sizeof(what), "scrubbing %s %s", name, p->name);
		progress_show(what, p->done, p->total, p->total ? PROGRESS_BYTES : NULL);
	}
}

/* The groups probably share a disk, so they take turns. */
int group_scrub(struct ctl *ctl, int argc, char **argv)
{
	uint32_t patience = PATIENCE;
	struct arg args[] = { { "timeout", ARG_MS, &patience, false, 1, UINT32_MAX } };
	const char *name = NULL;
	json_t *names, *stored;
	int rc;

	rc = argc ? args_group(&argc, &argv, &name) : EXIT_DONE;
	rc = rc ? : args_parse(argc, argv, args, ARRAY_SIZE(args)) ? : ctl_open(ctl);
	if (rc)
		return rc;
	names = json_object();
	if (name)
		rc = json_object_set_new(names, name, json_true()) ? fail("out of memory") : rc;
	else
		rc = health_list(ctl, names);
	if (!rc && !json_object_size(names))
		rc = health_fail_no_groups();
	if (!rc) {
		print_list_begin(&ctl->print);
		json_object_foreach(names, name, stored)
			rc = worse(rc, scrub_group(ctl, name, patience));
		print_list_end(&ctl->print);
	}
	json_decref(names);
	return rc;
}
