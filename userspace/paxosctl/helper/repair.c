// SPDX-License-Identifier: GPL-2.0
/* Notices holes between the node's segments. A child fills them, so that trims go on. P22b */
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/wait.h>
#include <unistd.h>

#include "helper.h"
#include "netlink/nl.h"

#define RETRY_MAX	(4 * ROUND)	/* between two passes while a hole stays */

/* The memory that the helper shares with the child. */
struct repair_job {
	struct refill_job refill;
	struct shared pace;
};

static void repairer_drop_job(struct repairer *r)
{
	munmap(r->job, sizeof(*r->job));
	r->job = NULL;
}

static void child_repair(struct store *st, struct repair_job *job)
{
	struct child pace = { .shared = &job->pace, .orders = -1 };
	const int rc = child_detach(st);

	job->refill.pause = child_pause;
	job->refill.data = &pace;
	if (rc)
		snprintf(job->refill.error, sizeof(job->refill.error), "cannot reach the module: %s",
			 strerror(-rc));
	else
		refill_run(st, &job->refill);
}

static void repairer_pace(struct helper *h)
{
	const uint32_t share = rebuild_background_share(&h->machine, h->share, now_ms());

	__atomic_store_n(&h->repairer.job->pace.share, share, __ATOMIC_RELAXED);
}

/* Returns 0 or a negative errno. */
static int repairer_fork(struct helper *h)
{
	struct repair_job *job = mmap(NULL, sizeof(*job), PROT_READ | PROT_WRITE,
				      MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	struct repairer *r = &h->repairer;
	int rc;

	if (job == MAP_FAILED)
		return -errno;
	job->refill = (struct refill_job){
		.needed = r->needed, .leader = leader_of(h->ctl, h->st.name), .buries = true,
	};
	r->job = job;
	repairer_pace(h);
	r->pid = tcp_fork();
	if (!r->pid) {
		child_repair(&h->st, job);
		_exit(EXIT_DONE);
	}
	rc = r->pid < 0 ? -errno : 0;
	if (rc)
		repairer_drop_job(r);
	return rc;
}

static void repairer_complain(struct helper *h, const char *why)
{
	nl_error(h->st.nl, -EIO, why);
	helper_complain(h, TROUBLE_SEGMENTS, "repair the segments");
}

static void repairer_finish(struct helper *h, int status)
{
	struct repairer *r = &h->repairer;
	const struct refill_job *job = &r->job->refill;

	if (job->fetched)
		helper_say(h, "fetched-values", job->fetched);
	if (job->lost)
		fail("values of \"%s\" up to instance %" PRIu64 " are lost: no voter has them",
		     h->st.name, job->lost);
	if (WIFSIGNALED(status))
		repairer_complain(h, strsignal(WTERMSIG(status)));
	else if (*job->error)
		repairer_complain(h, job->error);
	else
		helper_mended(h, TROUBLE_SEGMENTS);
	r->wait = job->is_whole || job->fetched ? 0 : MIN(r->wait + ROUND, RETRY_MAX);
	r->retry_at = now_ms() + r->wait;
	repairer_drop_job(r);
}

/*
 * Bring &repairer.needed up to date. A trim after spill_values() makes no hole, so a group without
 * segments reads its sessions only after a start or a rebuild.
 */
static bool repairer_look(struct helper *h)
{
	const struct paxosnl_group *g = &h->st.group;
	struct repairer *r = &h->repairer;

	if (r->trim == g->trim && r->changes == h->inventory.changes)
		return true;
	/* The helper gets missing sessions by a rebuild, and installs those beyond the log. */
	if (stock_last_kept(&h->st, 0, &r->needed) || r->needed > g->prefix)
		return false;
	r->trim = g->trim;
	r->changes = h->inventory.changes;
	return true;
}

/* Call this once a round, after helper_take_inventory(). */
void helper_repair(struct helper *h)
{
	const struct paxosnl_group *g = &h->st.group;
	struct repairer *r = &h->repairer;
	int status = 0, rc;
	struct span hole;
	bool is_untidy;

	if (r->job && !waitpid(r->pid, &status, WNOHANG))
		return repairer_pace(h);
	/* The inventory may be older than the child's last change. */
	if (r->job)
		return repairer_finish(h, status);
	if (g->trim_policy != PAXOS_TRIM_AUTO || !g->trim)
		return helper_mended(h, TROUBLE_SEGMENTS);
	if (g->needs_snapshot || !repairer_look(h))
		return;
	/* An earlier helper may have ended between a repair and the damaged file's deletion. */
	is_untidy = !r->has_looked && segments_have_damage(&h->st);
	r->has_looked = true;
	hole = (struct span){ .last = r->needed };
	if (!is_untidy && !ranges_find_hole(&h->inventory.list, hole, &hole)) {
		r->wait = 0;
		return helper_mended(h, TROUBLE_SEGMENTS);
	}
	rc = now_ms() >= r->retry_at ? repairer_fork(h) : 0;
	if (rc)
		repairer_complain(h, strerror(-rc));
}

/* The child may hang on the disk, so do not wait for it. */
void helper_end_repair(struct helper *h)
{
	if (!h->repairer.job)
		return;
	kill(h->repairer.pid, SIGKILL);
	repairer_drop_job(&h->repairer);
}
