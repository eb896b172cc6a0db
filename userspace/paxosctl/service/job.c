// SPDX-License-Identifier: GPL-2.0
/*
 * The jobs of the service. Each runs in a process of its own, so none can delay another.
 */
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "group/group.h"
#include "health/health.h"
#include "helper/run.h"
#include "metrics/metrics.h"
#include "peer/status.h"
#include "service.h"
#include "snapshot/snapshot.h"
#include "socket.h"
#include "trim/trim.h"
#include "util/confine.h"
#include "util/resident.h"

/* The service would restart a job that ends. */
static int job_idle(void)
{
	const int rc = confine_capabilities(0);

	stop_on_signals();
	while (!rc && !stop_asked())
		stop_wait(-1, INT_MAX);
	return rc;
}

static int job_candidate(struct ctl *ctl, const char *name, const struct service_options *options)
{
	struct group_options o = {
		.priority = options->priority, .no_placement = options->no_placement,
	};

	if (group_options_read(name, &o))
		return EXIT_USAGE;
	if (o.no_election)
		return job_idle();
	report_no_real_time(name, !candidate_take_real_time());
	resident_avoid_oom_killer();
	return confine_capabilities(CAP(NET_ADMIN) | CAP(IPC_LOCK)) ? :
	       candidate_elect(ctl, name, o.priority, !o.no_placement, false);
}

static int job_helper(struct ctl *ctl, const char *name, const struct service_options *options)
{
	struct group_options o = { .helper.kept_size = options->kept_size };

	status_set_service(getppid());
	/* A group that was added by hand runs without that disk. */
	if (disks_require(store_root()) || group_options_read(name, &o))
		return EXIT_USAGE;
	return confine_capabilities(CAP(NET_ADMIN) | CAP(DAC_OVERRIDE) | CAP(NET_BIND_SERVICE)) ? :
	       confine_begin() ? : helper_serve(ctl, name, &o.helper);
}

static int job_access(const char *name)
{
	int fd[SOCKETS];

	return sockets_open(name, fd) ? :
	       confine_capabilities(CAP(NET_ADMIN) | CAP(DAC_OVERRIDE)) ? : sockets_serve(name, fd);
}

static int job_start(struct ctl *ctl, const char *name)
{
	struct paxosnl_group group;
	int rc;

	/* The command that holds the lock may itself be waiting until the service is ready. */
	if (stored_is_locked(name))
		return EXIT_UNKNOWN;
	rc = module_is_loaded() ? ctl_open(ctl) : EXIT_DONE;
	if (!rc && (!ctl->nl || paxosnl_group_get(ctl->nl, name, &group)))
		rc = disks_probe(name);
	if (rc)
		return rc;
	/* The group starts without the order, too. JOB_SAVE tries again, and reports an error. */
	fail_quietly(true);
	(void)disks_order(name);
	fail_quietly(false);
	rc = stored_start(ctl, name);
	/* Leave a failed journal to the operator, who must be able to stop the group for good. */
	if (rc && ctl->nl && !paxosnl_group_get(ctl->nl, name, &group) &&
	    group.state == PAXOS_STATE_FAILED)
		return EXIT_DONE;
	return rc;
}

/* The module's memory may have the last copy of the key, or of the log. */
static int check_stop(struct ctl *ctl, struct stored *s, uint32_t state)
{
	const int rc = stored_read_key(s);

	explicit_bzero(&s->spec.key, sizeof(s->spec.key));
	if (rc || (state != PAXOS_STATE_FAILED && !access(s->spec.journal, F_OK)))
		return rc;
	return copies_allow_deletion(ctl, s->spec.name, false);
}

/* A volatile group stays, because it would lose its votes. */
static int job_stop(struct ctl *ctl, const char *name)
{
	struct paxosnl_group group = { .state = 0 };
	struct stored s;
	bool runs;
	const int rc = ctl_open(ctl);

	if (rc || (!paxosnl_group_get(ctl->nl, name, &group) && group.store != PAXOS_STORE_JOURNAL))
		return rc;
	if (stored_runs(ctl, name, &s, &runs) || (runs && check_stop(ctl, &s, group.state)))
		return fail("group \"%s\" keeps running, because it could not start again as it is: repair it, or run \"paxosctl group stop %s\"",
			    name, name);
	return runs ? group_remove(ctl, name, s.spec.journal) : EXIT_DONE;
}

enum trouble job_trouble(enum job job)
{
	static const enum trouble troubles[] = {
		[JOB_CANDIDATE] = TROUBLE_CANDIDATE,
		[JOB_EXPIRER] = TROUBLE_LOCKS,
		[JOB_HELPER] = TROUBLE_HELPER,
		[JOB_ACCESS] = TROUBLE_ACCESS,
		[JOB_HEALTH] = TROUBLE_HEALTH,
		[JOB_START] = TROUBLE_START,
		[JOB_SAVE] = TROUBLE_SAVE,
		[JOB_STOP] = TROUBLE_SAVE,
		[JOB_METRICS] = TROUBLE_METRICS,
	};

	return troubles[job];
}

static int job_do(struct ctl *ctl, enum job job, const char *name,
		  const struct service_options *options)
{
	static const char * const titles[] = {
		[JOB_CANDIDATE] = "paxos-leader",
		[JOB_EXPIRER] = "paxos-locks",
		[JOB_HELPER] = "paxos-snapshot",
		[JOB_ACCESS] = "paxos-access",
		[JOB_HEALTH] = "paxos-health",
		[JOB_START] = "paxos-start",
		[JOB_SAVE] = "paxos-save",
		[JOB_STOP] = "paxos-stop",
		[JOB_METRICS] = "paxos-metrics",
	};

	prctl(PR_SET_NAME, titles[job]);
	if (job != JOB_CANDIDATE)
		resident_allow_oom_killer();
	switch (job) {
	case JOB_CANDIDATE:
		return job_candidate(ctl, name, options);
	case JOB_EXPIRER:
		return confine_capabilities(CAP(NET_ADMIN) | CAP(DAC_OVERRIDE)) ? :
		       candidate_expire(ctl, name);
	case JOB_HELPER:
		return job_helper(ctl, name, options);
	case JOB_ACCESS:
		return job_access(name);
	case JOB_HEALTH:
		return confine_capabilities(CAP(NET_ADMIN) | CAP(DAC_OVERRIDE)) ? :
		       health_report(ctl, name);
	case JOB_START:
		return job_start(ctl, name);
	case JOB_SAVE:
		return stored_update(ctl, name) ? : encrypt_settle(ctl, name) ? : disks_order(name);
	case JOB_STOP:
		return job_stop(ctl, name);
	default:
		return confine_capabilities(CAP(NET_BIND_SERVICE) | CAP(SETUID) | CAP(SETGID)) ? :
		       confine_begin() ? : metrics_serve(ctl, options->metrics);
	}
}

/* Runs a job for the group @name, or NULL, in a new process. Returns an exit code. */
int job_run(struct ctl *ctl, enum job job, const char *name, const struct service_options *options)
{
	const char *why;
	int rc;

	fail_quietly(false);
	rc = job_do(ctl, job, name, options);
	/* A job that runs for long may have got over its earlier errors. */
	why = job < JOB_HEALTH ? fail_last() : fail_first();
	if (rc && *why)
		report_trouble(name ? : "", job_trouble(job), why);
	return rc;
}
