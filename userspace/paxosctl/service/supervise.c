// SPDX-License-Identifier: GPL-2.0
/*
 * The main process of the service. It compares the kernel's groups with the stored ones, and starts
 * and ends jobs. It writes to no disk and waits for no job, so a slow disk does not hold it up.
 */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "netlink/nl.h"
#include "peer/status.h"
#include "service.h"

/* All times are in ms. */
#define LOOK_MIN	50	/* between two looks at the groups, however many events come */
#define LOOK_MAX	1000	/* between two looks while the service is restless */
#define LOOK_SLOW	15000	/* between any two looks: a mount, for example, causes no event */
#define RETRY_MIN	250
#define RETRY_MAX	8000
#define RETRY_DISK	60000	/* in place of RETRY_MAX, if an event will end the wait */
#define STEADY		3000	/* a job that fails at its start does not run for so long */
#define RESTLESS	(STEADY + 2 * LOOK_MAX)
#define HEALTH_PAUSE	10000	/* between two checks of a group */
#define READY_MAX	10000	/* until the service is ready, however slow a disk is */

/* A job is killed after these times. A stop takes less than TimeoutStopSec of the unit. */
#define END_MAX		5000	/* after SIGTERM */
#define JOB_MAX		30000	/* JOB_SAVE and JOB_HEALTH */
#define LAST_SAVE_MAX	10000	/* JOB_SAVE, from the signal that stops the service */
#define STOP_MAX	15000	/* JOB_STOP */
#define KILLED_MAX	1000	/* after SIGKILL; the service then stops without the process */

/**
 * struct task - a place for one process
 * @pid: the process, 0 = none
 * @job: what it does, or did last
 * @ending: it has been told to end
 * @troubled: the process before it has failed, and that is reported
 * @killed: it has missed a deadline
 * @lacks_disk: the process before it has ended with EXIT_NO_DISK
 * @began: when it began
 * @deadline: when it must have ended
 * @next: earliest time for the next process
 * @pause: time between the last failure and @next, 0 = it has not failed
 */
struct task {
	pid_t pid;
	enum job job;
	bool ending;
	bool troubled;
	bool killed;
	bool lacks_disk;
	uint64_t began;
	uint64_t deadline;
	uint64_t next;
	uint32_t pause;
};

/* The jobs that start, save and stop a group share one task, so that they run in this order. */
#define TASK_KEEPER	JOB_START
#define TASKS		(TASK_KEEPER + 1)

/**
 * struct served - a group that runs or is stored
 * @next: the next group
 * @name: its name
 * @task: its processes; the index is the job, or TASK_KEEPER
 * @runs: the kernel has it
 * @ran: the kernel had it at the previous look, or since
 * @id: its id, if it runs
 * @state: its enum paxos_state, if it runs
 * @stored: it has a stored configuration
 * @was_stored: it had one at the previous look
 * @wants_start: JOB_START is due, and nothing may be saved until that has added all members
 * @wants_check: a member waits for a new run of JOB_HEALTH
 * @tried: JOB_START has ended once
 * @stopped: JOB_STOP has begun
 * @left: it is reported as stopped by the operator
 * @reported_stored: @stored, as its reports have it
 * @saving: digest of the configuration and its file when the last JOB_SAVE began
 * @saved: that job has succeeded
 * @options_changed: the time of change of its options at the last look, zero = it has none
 * @options_inode: likewise
 */
struct served {
	struct served *next;
	char name[PAXOS_NAME_MAX + 1];
	struct task task[TASKS];
	bool runs;
	bool ran;
	uint32_t id;
	uint32_t state;
	bool stored;
	bool was_stored;
	bool wants_start;
	bool wants_check;
	bool tried;
	bool stopped;
	bool left;
	bool reported_stored;
	uint8_t saving[crypto_generichash_BYTES];
	bool saved;
	struct timespec options_changed;
	ino_t options_inode;
};

/**
 * struct service - a run of "service run"
 * @ctl: the context; its handle is NULL while the module is not loaded
 * @options: the arguments
 * @events: a handle that receives the kernel's events, or NULL
 * @files: tells of changed files
 * @disks: tells of new disks
 * @signals: a signalfd
 * @mask: the signal mask for the jobs
 * @groups: the groups
 * @index: the same groups by name
 * @metrics: the process that serves metrics
 * @began: when the run began
 * @looked: when the last look ended
 * @due: something has happened since that look
 * @restless: until this time, the service looks without waiting for an event
 * @certain: the last look has listed all groups of the kernel
 * @restarts: the next look starts all stored groups
 * @unlisted: error of the last attempt to list the stored groups
 * @stopping: a signal has told the service to end
 * @saves_until: if so, the time until which it stores changes
 * @rc: its exit code
 * @told: the last text for systemd
 * @unheard: that text has not reached systemd
 */
struct service {
	struct ctl *ctl;
	const struct service_options *options;
	struct paxosnl *events;
	struct files files;
	struct disks disks;
	int signals;
	sigset_t mask;
	struct served *groups;
	json_t *index;
	struct task metrics;
	uint64_t began;
	uint64_t looked;
	bool due;
	uint64_t restless;
	bool certain;
	bool restarts;
	int unlisted;
	bool stopping;
	uint64_t saves_until;
	int rc;
	char told[256];
	bool unheard;
};

/* Call this for each change, and at each look that finds something whose end has no event. */
static void service_stir(struct service *s)
{
	s->restless = now_ms() + RESTLESS;
}

static void service_disconnect(struct service *s)
{
	paxosnl_close(s->ctl->nl);
	paxosnl_close(s->events);
	s->ctl->nl = NULL;
	s->events = NULL;
}

static bool service_connect(struct service *s)
{
	if (s->events)
		return true;
	if (!module_is_loaded())
		return false;
	if (paxosnl_open(&s->ctl->nl) || paxosnl_open(&s->events) ||
	    paxosnl_subscribe(s->events, PAXOS_MCGRP_EVENTS))
		service_disconnect(s);
	return s->events;
}

static void task_back_off(struct task *t)
{
	t->pause = t->pause ? MIN(2 * t->pause, t->lacks_disk ? RETRY_DISK : RETRY_MAX) : RETRY_MIN;
	t->next = now_ms() + t->pause;
}

static void task_hurry(struct task *t)
{
	t->pause = 0;
	t->next = 0;
}

/* JOB_START has none, because reading a large journal takes time. */
static uint64_t job_deadline(enum job job)
{
	if (job == JOB_STOP)
		return now_ms() + STOP_MAX;
	return job == JOB_SAVE || job == JOB_HEALTH ? now_ms() + JOB_MAX : UINT64_MAX;
}

/* Returns true if the job has begun. */
static bool task_begin(struct service *s, struct task *t, enum job job, const char *name)
{
	const pid_t parent = getpid();
	pid_t pid;

	if (!t->pid && job != JOB_HEALTH && !t->lacks_disk)
		service_stir(s);
	if (t->pid || now_ms() < t->next)
		return false;
	pid = fork();
	if (!pid) {
		/* After a crash of the service, the next one must not find these jobs. */
		if (prctl(PR_SET_PDEATHSIG, SIGTERM) || getppid() != parent)
			_exit(EXIT_USAGE);
		service_disconnect(s);
		files_close(&s->files);
		disks_close(&s->disks);
		close(s->signals);
		signal(SIGHUP, SIG_IGN);
		sigprocmask(SIG_SETMASK, &s->mask, NULL);
		_exit(ctl_flush(s->ctl, job_run(s->ctl, job, name, s->options)));
	}
	if (pid < 0) {
		fail("cannot make a process: %s", strerror(errno));
		report_trouble(name ? : "", job_trouble(job), fail_last());
		t->troubled = true;
		task_back_off(t);
		return false;
	}
	*t = (struct task){
		.pid = pid, .job = job, .troubled = t->troubled, .began = now_ms(),
		.lacks_disk = t->lacks_disk, .deadline = job_deadline(job), .pause = t->pause,
	};
	return true;
}

static void task_end(struct task *t)
{
	if (t->pid && !t->ending)
		kill(t->pid, SIGTERM);
	t->ending = true;
	t->deadline = MIN(t->deadline, now_ms() + END_MAX);
	task_hurry(t);
}

/*
 * Kill a process that has missed its deadline. One that waits for a disk may outlive SIGKILL. It
 * keeps its place, so that no others pile up, unless the service stops. Returns true then.
 */
static bool task_enforce(struct service *s, struct task *t, const char *name)
{
	if (now_ms() < t->deadline)
		return false;
	if (t->killed && s->stopping)
		return true;
	fail_quietly(t->killed);
	fail("process %d of \"%s\" has not ended in time, and is killed: %s", t->pid,
	     name ? : "metrics", t->job == JOB_STOP ? "its disk hangs, so the journal may be open" :
	     "a disk hangs, or another program holds a lock");
	report_trouble(name ? : "", job_trouble(t->job), fail_last());
	fail_quietly(false);
	if (!t->killed) {
		kill(t->pid, SIGKILL);
		t->killed = true;
		t->deadline = now_ms() + KILLED_MAX;
	}
	return false;
}

static void task_keep(struct service *s, struct task *t, enum job job, const char *name, bool runs)
{
	if (runs)
		task_begin(s, t, job, name);
	else
		task_end(t);
	if (t->troubled && (!runs || (t->pid && now_ms() - t->began >= STEADY))) {
		t->troubled = false;
		report_mended(name ? : "", job_trouble(job));
	}
}

/* Returns true if the task had a process, and that has ended. */
static bool task_reap(struct service *s, struct task *t, const char *name, bool *succeeded)
{
	int status = W_EXITCODE(0, SIGKILL);

	if (!t->pid || (waitpid(t->pid, &status, WNOHANG) <= 0 && !task_enforce(s, t, name)))
		return false;
	if (WIFSIGNALED(status) && !t->ending && !t->killed) {
		fail("process %d of \"%s\" has ended: %s", t->pid, name ? : "metrics",
		     strsignal(WTERMSIG(status)));
		report_trouble(name ? : "", job_trouble(t->job), fail_last());
	}
	t->troubled = status;
	t->lacks_disk = status == W_EXITCODE(EXIT_NO_DISK, 0);
	if (!status)
		report_mended(name ? : "", job_trouble(t->job));
	t->pid = 0;
	*succeeded = !status;
	if (now_ms() - t->began > RETRY_MAX)
		task_hurry(t);
	if (!t->ending)
		task_back_off(t);
	if (t->job == JOB_HEALTH)
		t->next = now_ms() + HEALTH_PAUSE;
	s->due |= t->job != JOB_HEALTH || t->ending;
	return true;
}

static void served_reap(struct service *s, struct served *g)
{
	struct task *keeper = &g->task[TASK_KEEPER];
	bool succeeded;
	int i;

	for (i = 0; i < TASK_KEEPER; i++)
		task_reap(s, &g->task[i], g->name, &succeeded);
	if (g->wants_check && !g->task[JOB_HEALTH].pid) {
		task_hurry(&g->task[JOB_HEALTH]);
		g->wants_check = false;
		s->due = true;
	}
	if (!task_reap(s, keeper, g->name, &succeeded))
		return;
	if (succeeded)
		task_hurry(keeper);
	if (keeper->job == JOB_START) {
		g->tried = true;
		g->wants_start &= !succeeded;
	} else if (keeper->job == JOB_SAVE) {
		g->saved = succeeded;
	} else if (!succeeded) {
		s->rc = EXIT_UNKNOWN;
	}
}

static struct served *served_find(struct service *s, const char *name)
{
	struct served *g = (void *)(uintptr_t)json_integer_value(json_object_get(s->index, name));

	if (g)
		return g;
	g = calloc(1, sizeof(*g));
	if (!g || json_object_set_new(s->index, name, json_integer((json_int_t)(uintptr_t)g))) {
		free(g);
		return NULL;
	}
	snprintf(g->name, sizeof(g->name), "%s", name);
	g->next = s->groups;
	s->groups = g;
	return g;
}

static int look_running(const struct paxosnl_group *group, void *data)
{
	struct served *g;

	/* A name with a dot in front marks a group that the service must leave alone. */
	if (*group->name == '.' && !stored_exists(group->name))
		return 0;
	g = served_find(data, group->name);
	if (!g)
		return -ENOMEM;
	/* A command may have mended what kept the group from starting, and has started it. */
	if (g->wants_start && g->state != group->state)
		task_hurry(&g->task[TASK_KEEPER]);
	g->runs = true;
	g->id = group->id;
	g->state = group->state;
	if ((g->state != PAXOS_STATE_VOTING && g->state != PAXOS_STATE_LEARNING) ||
	    group->next_membership || group->moving)
		service_stir(data);
	return 0;
}

static void look_stored(const char *name, void *data)
{
	struct served *g = served_find(data, name);

	if (g)
		g->stored = true;
}

static int look_event(const struct paxosnl_event *event, void *data)
{
	struct service *s = data;
	struct served *g = NULL;

	s->due = true;
	if (event->type == PAXOS_CMD_GROUP_NTF || event->type == PAXOS_CMD_GROUP_DEL_NTF)
		g = served_find(s, event->group.name);
	if (g)
		g->ran = true;
	return 0;
}

static void service_read_events(struct service *s)
{
	const int error = s->events ? paxosnl_event_read(s->events, 0, look_event, s) : 0;

	s->due |= error != 0;
	if (error && error != -ENOBUFS)
		service_disconnect(s);
}

/*
 * Has a file appeared for a group that did not run? A group that the operator has stopped stays
 * stopped, even if it was stored only a moment before.
 */
static bool served_is_new(struct service *s, const struct served *g)
{
	if (g->was_stored || g->runs)
		return false;
	service_read_events(s);
	return !g->ran;
}

static void service_look(struct service *s)
{
	const bool watched = files_watch(&s->files);
	char path[PATH_MAX];
	struct served *g;
	int error;

	for (g = s->groups; g; g = g->next) {
		g->was_stored = g->stored;
		g->stored = false;
		g->runs = false;
	}
	error = stored_each(look_stored, s);
	if (error) {
		fail_quietly(error == s->unlisted);
		fail("cannot read \"%s\": %s", stored_path("", "", path), strerror(-error));
		report_trouble("", TROUBLE_START, fail_last());
		fail_quietly(false);
	} else if (s->unlisted) {
		report_mended("", TROUBLE_START);
	}
	s->unlisted = error;
	if (service_connect(s) && paxosnl_group_dump(s->ctl->nl, look_running, s))
		service_disconnect(s);
	s->certain = s->events && !paxosnl_interrupted(s->ctl->nl);
	if (s->due || error || !s->certain || !watched)
		service_stir(s);
	s->due = false;
	for (g = s->groups; g; g = g->next) {
		if (error)
			g->stored = g->was_stored;
		if (g->stored && (s->restarts || served_is_new(s, g))) {
			g->wants_start = true;
			task_hurry(&g->task[TASK_KEEPER]);
		}
		g->wants_start &= g->stored;
		g->ran = g->runs;
	}
	s->restarts = false;
}

/*
 * Hash all that JOB_SAVE depends on. That includes the file's identity, since the job may have
 * stored another state than the one that was hashed. While the key changes, it includes the time.
 */
static bool served_digest(struct service *s, const struct served *g, uint8_t *digest)
{
	struct stat file = { .st_ino = 0 };
	char path[PATH_MAX], *text = NULL;
	struct stored config;
	size_t length;
	FILE *stream;
	bool done;

	if (!s->ctl->nl || stored_observe(s->ctl->nl, g->name, &config))
		return false;
	stream = open_memstream(&text, &length);
	if (!stream)
		return false;
	stat(stored_path(g->name, STORED_CONF, path), &file);
	stored_print(stream, &config);
	fprintf(stream, "%d %d ", config.spec.path.has_encrypt, s->ctl->nl->encrypt_due);
	fprintf(stream, "%s %d %u %ju %jd.%ld %ju", config.spec.key.path,
		stored_has(g->name, STORED_KEY), g->state,
		(uintmax_t)file.st_ino, (intmax_t)file.st_mtim.tv_sec, file.st_mtim.tv_nsec,
		(uintmax_t)(stored_has(g->name, STORED_OLD_KEY) ? now_ms() / LOOK_MAX : 0));
	done = !fclose(stream) && !crypto_generichash(digest, sizeof(g->saving), (uint8_t *)text,
						      length, NULL, 0);
	free(text);
	return done;
}

/* A job that has failed is repeated after a pause, or at once after a further change. */
static void served_save(struct service *s, struct served *g)
{
	struct task *keeper = &g->task[TASK_KEEPER];
	uint8_t digest[sizeof(g->saving)];
	const bool known = served_digest(s, g, digest);
	bool changed;

	if (!known || stored_has(g->name, STORED_OLD_KEY))
		service_stir(s);
	if (!known || (s->stopping && now_ms() >= s->saves_until))
		return;
	changed = memcmp(digest, g->saving, sizeof(digest));
	if (changed)
		keeper->next = 0;
	if ((changed || (!g->saved && !s->stopping)) && task_begin(s, keeper, JOB_SAVE, g->name))
		memcpy(g->saving, digest, sizeof(digest));
}

static bool served_is_busy(const struct served *g)
{
	int i;

	for (i = 0; i < TASKS; i++)
		if (g->task[i].pid)
			return true;
	return false;
}

static void served_keep(struct service *s, struct served *g)
{
	struct task *keeper = &g->task[TASK_KEEPER];

	if (keeper->pid && keeper->job == JOB_START && s->stopping)
		task_end(keeper);
	if (keeper->job == JOB_SAVE && s->stopping && !keeper->killed)
		keeper->deadline = MIN(keeper->deadline, s->saves_until);
	if (keeper->pid || !g->stored || g->stopped)
		return;
	if (g->wants_start && !s->stopping)
		task_begin(s, keeper, JOB_START, g->name);
	else if (!g->wants_start && g->runs)
		served_save(s, g);
	if (s->stopping && s->events && !served_is_busy(g)) {
		task_hurry(keeper);
		g->stopped = task_begin(s, keeper, JOB_STOP, g->name);
		if (!g->stopped)
			s->rc = EXIT_UNKNOWN;
	}
}

/*
 * A stored group that has run and is gone stays away until a reload. When the service's tasks for a
 * group change, nothing would end the errors of the earlier ones.
 */
static void served_report(struct served *g)
{
	const bool left = g->stored && !g->runs && !g->wants_start;

	if (g->stored != g->reported_stored) {
		report_forget(g->name);
		task_hurry(&g->task[JOB_HEALTH]);
		g->reported_stored = g->stored;
		g->left = false;
	}
	if (left != g->left)
		report_stopped(g->name, left);
	g->left = left;
}

/* The helper cannot read the directory with the keys, and its restart would end a transfer. */
static void served_pass_kept_size(const struct service *s, struct served *g)
{
	struct group_options o = { .helper.kept_size = s->options->kept_size };
	struct stat file = { .st_ino = 0 };
	char path[PATH_MAX];

	stat(group_options_path(g->name, path), &file);
	if (file.st_ino == g->options_inode &&
	    !memcmp(&file.st_ctim, &g->options_changed, sizeof(file.st_ctim)))
		return;
	g->options_inode = file.st_ino;
	g->options_changed = file.st_ctim;
	if (!group_options_read(g->name, &o))
		report_kept_size(g->name, &o.helper.kept_size);
}

static void served_drive(struct service *s, struct served *g)
{
	const bool serves = (g->runs || g->stored) && !s->stopping;
	const bool runs = serves && g->runs && g->state != PAXOS_STATE_READING;

	/* A list that was interrupted may lack a group that runs. */
	if (g->runs || s->certain || !s->events || s->stopping) {
		served_report(g);
		served_pass_kept_size(s, g);
		task_keep(s, &g->task[JOB_CANDIDATE], JOB_CANDIDATE, g->name, runs);
		task_keep(s, &g->task[JOB_EXPIRER], JOB_EXPIRER, g->name, runs);
		task_keep(s, &g->task[JOB_HELPER], JOB_HELPER, g->name, runs);
		task_keep(s, &g->task[JOB_ACCESS], JOB_ACCESS, g->name, serves);
		task_keep(s, &g->task[JOB_HEALTH], JOB_HEALTH, g->name,
			  serves && (g->tried || !g->wants_start ||
				     now_ms() - g->task[TASK_KEEPER].began >= STEADY));
	}
	served_keep(s, g);
}

/* Returns true if any process runs. */
static bool service_drive(struct service *s)
{
	struct served **link = &s->groups, *g;
	bool busy = false;

	while ((g = *link)) {
		served_drive(s, g);
		busy |= served_is_busy(g);
		if (g->runs || g->stored || served_is_busy(g)) {
			link = &g->next;
			continue;
		}
		*link = g->next;
		report_forget(g->name);
		report_kept_size(g->name, NULL);
		json_object_del(s->index, g->name);
		free(g);
	}
	task_keep(s, &s->metrics, JOB_METRICS, NULL, s->options->metrics && !s->stopping);
	return busy || s->metrics.pid;
}

/* systemd ends a service that never becomes ready, so repeat a text that has not reached it. */
static void service_tell(struct service *s)
{
	fail_quietly(s->unheard);
	s->unheard = service_notify(s->told);
	if (s->unheard)
		report_trouble("", TROUBLE_NOTIFY, fail_last());
	else
		report_mended("", TROUBLE_NOTIFY);
	fail_quietly(false);
}

/* Ready means that each stored group was tried once. One broken disk must not hold up the boot. */
static void service_report(struct service *s)
{
	const struct served *g, *waits = NULL;
	unsigned int running = 0;
	char text[sizeof(s->told)];

	for (g = s->groups; g; g = g->next) {
		if (g->wants_start && !g->tried && !*s->told && now_ms() < s->began + READY_MAX)
			return service_stir(s);
		waits = g->wants_start ? g : waits;
		running += g->runs;
	}
	snprintf(text, sizeof(text), "READY=1\nSTATUS=%u group%s%s%s", running,
		 running == 1 ? "" : "s", waits ? ", still starting " : "",
		 waits ? waits->name : "");
	if (!s->unheard && !strcmp(text, s->told))
		return;
	memcpy(s->told, text, sizeof(text));
	service_tell(s);
}

/* Get the time of the next look, if nothing happens. Checks that are due soon share one look. */
static uint64_t service_next_look(const struct service *s)
{
	const bool restless = s->looked < s->restless || s->stopping || s->unheard;
	uint64_t at = s->looked + (restless ? LOOK_MAX : LOOK_SLOW);
	const struct served *g;
	const struct task *t;

	for (g = s->groups; g; g = g->next) {
		t = &g->task[JOB_HEALTH];
		if (!t->pid && roundup(t->next, LOOK_MAX) > s->looked)
			at = MIN(at, roundup(t->next, LOOK_MAX));
		t = &g->task[TASK_KEEPER];
		if (!t->pid && t->lacks_disk && t->next > s->looked)
			at = MIN(at, t->next);
	}
	return at;
}

static int ms_until(uint64_t time)
{
	const uint64_t now = now_ms();

	return (int)(time - MIN(time, now));
}

static bool service_is_starting(const struct service *s)
{
	const struct served *g;

	for (g = s->groups; g; g = g->next)
		if (g->wants_start)
			return true;
	return false;
}

/*
 * A disk may have come. Short pauses follow, because udev makes the links after the event. A start
 * that has opened its device causes an event itself, so such a group waits for a @mount.
 */
static void service_retry_starts(struct service *s, bool mount)
{
	struct served *g;
	struct task *t;

	for (g = s->groups; g; g = g->next) {
		t = &g->task[TASK_KEEPER];
		if (!g->wants_start || !(mount || t->lacks_disk))
			continue;
		t->pause = 0;
		t->next = MIN(t->next, t->began + LOOK_MAX);
	}
	s->due = true;
}

static void service_want_check(struct service *s, uint32_t id)
{
	struct served *g;

	for (g = s->groups; g; g = g->next)
		g->wants_check |= g->runs && g->id == id;
}

/* Sleep until a signal or an event comes. */
static void service_wait(struct service *s)
{
	const bool starts = service_is_starting(s);
	struct pollfd fds[] = {
		{ .fd = s->signals, .events = POLLIN },
		{ .fd = s->events ? paxosnl_fd(s->events) : -1, .events = POLLIN },
		{ .fd = s->files.fd, .events = POLLIN },
		{ .fd = starts ? s->disks.mounts : -1, .events = POLLPRI },
		{ .fd = starts ? s->disks.devices : -1, .events = POLLIN },
	};
	struct signalfd_siginfo info;

	poll(fds, ARRAY_SIZE(fds), s->due ? 0 : ms_until(service_next_look(s)));
	poll(fds, 1, ms_until(s->looked + LOOK_MIN));
	s->due |= files_have_changed(&s->files);
	if ((fds[4].revents && disks_have_changed(&s->disks)) || fds[3].revents)
		service_retry_starts(s, fds[3].revents);
	service_read_events(s);
	while (read(s->signals, &info, sizeof(info)) > 0) {
		s->due |= info.ssi_signo != SIGCHLD;
		if (info.ssi_signo == SIGHUP) {
			s->restarts = true;
		} else if ((int)info.ssi_signo == STATUS_SIGNAL) {
			service_want_check(s, (uint32_t)info.ssi_int);
		} else if (info.ssi_signo != SIGCHLD && !s->stopping) {
			s->stopping = true;
			s->saves_until = now_ms() + LAST_SAVE_MAX;
			service_notify("STOPPING=1");
		}
	}
}

static void service_loop(struct service *s)
{
	struct served *g;
	bool succeeded;

	for (;;) {
		for (g = s->groups; g; g = g->next)
			served_reap(s, g);
		task_reap(s, &s->metrics, NULL, &succeeded);
		if (s->due || s->stopping || now_ms() >= service_next_look(s)) {
			service_look(s);
			if (!service_drive(s) && s->stopping)
				return;
			if (!s->stopping)
				service_report(s);
			s->looked = now_ms();
		}
		service_wait(s);
	}
}

/* Runs the service until SIGTERM or SIGINT. Returns an exit code. */
int service_supervise(struct ctl *ctl, const struct service_options *options)
{
	struct service s = {
		.ctl = ctl, .options = options, .files.fd = -1, .due = true, .restarts = true,
		.began = now_ms(),
	};
	struct served *g;
	sigset_t signals;
	int lock = -1;

	signal(SIGPIPE, SIG_IGN);
	signal(SIGCHLD, SIG_DFL);
	signal(SIGTERM, SIG_DFL);
	sigemptyset(&signals);
	sigaddset(&signals, SIGCHLD);
	sigaddset(&signals, SIGHUP);
	sigaddset(&signals, SIGINT);
	sigaddset(&signals, SIGTERM);
	sigaddset(&signals, STATUS_SIGNAL);
	sigprocmask(SIG_BLOCK, &signals, &s.mask);
	s.signals = signalfd(-1, &signals, SFD_NONBLOCK | SFD_CLOEXEC);
	s.index = json_object();
	if (s.signals < 0 || !s.index)
		fail("cannot start the service: %s", strerror(errno));
	else
		lock = service_claim();
	if (lock >= 0) {
		service_disconnect(&s);
		/* The jobs must not inherit buffered output. A broken log stops no group. */
		(void)ctl_unwritten(ctl);
		report_open();
		disks_watch(&s.disks);
		service_loop(&s);
		disks_close(&s.disks);
		report_close();
		close(lock);
	}
	while ((g = s.groups)) {
		s.groups = g->next;
		free(g);
	}
	service_disconnect(&s);
	files_close(&s.files);
	json_decref(s.index);
	if (s.signals >= 0)
		close(s.signals);
	signal(STATUS_SIGNAL, SIG_IGN);
	sigprocmask(SIG_SETMASK, &s.mask, NULL);
	/* A group that was never listed was not stopped either. */
	return lock < 0 ? EXIT_USAGE : s.unlisted ? EXIT_UNKNOWN : s.rc;
}
