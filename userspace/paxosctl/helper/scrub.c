// SPDX-License-Identifier: GPL-2.0
/* Carries out the schedule of policy/scrub.c. A child reads, so a slow disk delays no trim. */
#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "helper.h"
#include "netlink/nl.h"

#define NICENESS	10
#define IOPRIO_PROCESS	1
/* The lowest level of the class "best effort". In the class "idle", a scrub may never end. */
#define IOPRIO_LOW	(2 << 13 | 7)

#define EXIT_ABORTED	EXIT_UNKNOWN

static void pass_fail(struct scrub_pass *pass, const char *what, const char *why)
{
	snprintf(pass->error, sizeof(pass->error), "%s: %s", what, why);
}

static int child_scrub(struct store *st, struct scrub_job *job)
{
	const int rc = child_detach(st);

	setpriority(PRIO_PROCESS, 0, NICENESS);
	syscall(SYS_ioprio_set, IOPRIO_PROCESS, 0, IOPRIO_LOW);
	if (rc) {
		pass_fail(&job->pass, "cannot reach the module", strerror(-rc));
		return EXIT_DONE;
	}
	return scrub_files(st, job) ? EXIT_DONE : EXIT_ABORTED;
}

static void scrubber_finish(struct helper *h)
{
	struct scrub_record *r = &h->scrubber.record;
	enum scrub_file file;

	for (file = 0; file < SCRUB_FILES; file++)
		if (r->running.damaged >> file & 1)
			fail("the scrub has found %s/%s damaged: the disk is probably failing",
			     h->st.dir, scrub_file_name(file));
	if (*r->running.error && strcmp(r->running.error, r->last.error))
		fail("cannot scrub \"%s\": %s", h->st.name, r->running.error);
	/* Without the file "sessions", the segments must reach up to the snapshot. */
	if (r->running.damaged)
		h->repairer.trim = 0;
	r->last = r->running;
	scrub_end(&r->schedule, *r->last.error, wall_ms());
}

static void scrubber_drop_job(struct scrubber *s)
{
	munmap(s->job, sizeof(*s->job));
	s->job = NULL;
}

/* Returns 0 or a negative errno. */
static int scrubber_fork(struct helper *h)
{
	struct scrub_job *job = mmap(NULL, sizeof(*job), PROT_READ | PROT_WRITE,
				     MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	struct scrubber *s = &h->scrubber;
	int rc;

	if (job == MAP_FAILED)
		return -errno;
	*job = (struct scrub_job){ s->record.running, s->record.schedule.requested };
	s->job = job;
	s->pid = tcp_fork();
	if (!s->pid)
		_exit(child_scrub(&h->st, job));
	rc = s->pid < 0 ? -errno : 0;
	if (rc)
		scrubber_drop_job(s);
	return rc;
}

/* Take the child's progress, and its result if it has ended. */
static void scrubber_collect(struct helper *h)
{
	struct scrubber *s = &h->scrubber;
	int status = 0;
	const bool has_ended = waitpid(s->pid, &status, WNOHANG);

	s->record.running = s->job->pass;
	if (!has_ended)
		return;
	scrubber_drop_job(s);
	if (WIFSIGNALED(status))
		pass_fail(&s->record.running, "its process has ended", strsignal(WTERMSIG(status)));
	if (WIFSIGNALED(status) || WEXITSTATUS(status) != EXIT_ABORTED)
		scrubber_finish(h);
}

/* Without a watch, the plan stays as it is, and begins with the default. */
static void scrubber_read_plan(struct helper *h)
{
	struct paxos_channel_scrub told;

	if (!watch_scrub(h->st.nl, &told))
		h->scrubber.plan = (struct scrub_plan){ told.interval, told.request };
	else if (!h->scrubber.started)
		h->scrubber.plan.interval = PAXOS_SCRUB_DEFAULT;
}

static void scrubber_store(struct helper *h)
{
	struct scrubber *s = &h->scrubber;

	if (memcmp(&s->record, &s->written, sizeof(s->record)) &&
	    scrub_write_record(&h->st, &s->record))
		s->written = s->record;
}

/* Call this once a round. */
void helper_scrub(struct helper *h)
{
	const struct paxosnl_group *g = &h->st.group;
	struct scrubber *s = &h->scrubber;
	struct scrub_record *r = &s->record;
	enum scrub_action action;
	int rc = 0;

	scrubber_read_plan(h);
	if (!s->started) {
		scrub_read_record(&h->st, r);
		scrub_start(&r->schedule, &s->plan, g->id * PAXOS_NODE_MAX + g->node, wall_ms());
		s->started = true;
	}
	if (s->job)
		scrubber_collect(h);
	action = scrub_step(&r->schedule, &s->plan, s->job, wall_ms());
	if (action == SCRUB_ABORT)
		__atomic_store_n(&s->job->abort, true, __ATOMIC_RELAXED);
	if (action == SCRUB_BEGIN)
		memset(&r->running, 0, sizeof(r->running));
	if (action == SCRUB_BEGIN || action == SCRUB_RESUME)
		rc = scrubber_fork(h);
	if (rc) {
		pass_fail(&r->running, "cannot start a process", strerror(-rc));
		scrubber_finish(h);
	}
	scrubber_store(h);
}

/* The child may hang on the disk, so do not wait for it. The next helper resumes its scrub. */
void helper_end_scrub(struct helper *h)
{
	struct scrubber *s = &h->scrubber;

	if (!s->job)
		return;
	kill(s->pid, SIGKILL);
	scrubber_drop_job(s);
}
