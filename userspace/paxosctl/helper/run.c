// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl snapshot run: the helper of a node. It gets a snapshot from a member when the node needs
 * one, trims the log according to the trim policy, ends idle sessions, and scrubs the node's files.
 * A child process sends this node's snapshot to members that ask for it.
 *
 * The helper does most of its work in rounds, one round each second. The log is called crowded if
 * it is more than five eighths full. For a crowded log, the helper also trims and fetches snapshots
 * between rounds. The kernel wakes it whenever the log has filled another eighth.
 */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "helper.h"
#include "netlink/nl.h"
#include "netlink/watch.h"
#include "run.h"
#include "util/confine.h"
#include "util/progress.h"

/* All times are in ms. */
#define LOCK_PATIENCE	2000	/* wait for the lock that only one helper can hold */
#define SAVE_PATIENCE	30000	/* wait for the lock of an application that saves */
#define IDLE_DEFAULT	600000

#define DIRECTORY_GONE	(-1)	/* not an exit code */

/*
 * @armed is the result of watch_arm_use() before the last check. No event tells of a new snapshot,
 * here or at a member, so a helper that may be waiting for one polls.
 */
static void helper_sleep(struct helper *h, bool armed, uint64_t round_at)
{
	const struct paxosnl_group *g = &h->st.group;
	const uint64_t now = now_ms(), left = MAX(h->machine.wake_at, now) - now;
	const bool polls = g->trim_policy != PAXOS_TRIM_MANUAL && (!armed || helper_is_crowded(h));
	const bool busy = polls && rebuild_sees_writes(&h->machine, now);
	const uint64_t look = busy ? LOOK_BUSY : LOOK_IDLE;
	struct pollfd fds[] = {
		{ armed ? watch_fd(h->st.nl) : -1, POLLIN },
		{ h->child.shared && !h->child.listens ? h->child.events : -1, POLLIN },
	};

	if (armed && !polls && !h->limiter.child && h->machine.status.phase <= PHASE_PASSED &&
	    round_at > now)
		stop_wait(fds[0].fd, (int)(round_at - now));
	else
		poll(fds, ARRAY_SIZE(fds), (int)MIN(g->has_identity ? left : ROUND, look));
}

static int helper_loop(struct helper *h, pid_t listener, int lock)
{
	const struct paxosnl_group *g = &h->st.group;
	uint64_t round_at = 0;
	struct stat file;
	struct snapshot s;
	bool round, armed;

	/* Nothing can replace such a snapshot, so the helper could neither trim nor fetch. */
	if (store_find(&h->st, &s) == -EPROTONOSUPPORT) {
		fail_kernel(h->st.nl, "group \"%s\"", h->st.name);
		return EXIT_REFUSED;
	}
	h->copied = s.instance;
	report_phase(h->st.name, &h->shown);
	snapshot_close(&s);
	while (!stop_asked()) {
		/* The listener has its own process by now, which must not inherit the channel. */
		watch_keep(h->st.nl, h->st.name);
		armed = watch_arm_use(h->st.nl);
		if (store_update(&h->st))
			return fail_kernel(h->st.nl, "group \"%s\"", h->st.name);
		round = g->has_identity && now_ms() >= round_at;
		/* The service starts another helper. */
		if (round && confine_is_outdated(h->st.dir))
			break;
		if (round && !fstat(lock, &file) && !file.st_nlink)
			return DIRECTORY_GONE;
		rebuild_note_prefix(&h->machine, g->prefix, now_ms());
		/* helper_trim() reports an error. */
		if (round)
			(void)application_follow(&h->st, &h->followed);
		helper_search(h, round);
		helper_trim(h, round);
		if (round) {
			if (waitpid(listener, NULL, WNOHANG) && !stop_asked())
				return fail("the process that serves the members has ended");
			helper_take_inventory(h);
			helper_repair(h);
			helper_expire(h);
			helper_scrub(h);
			round_at = now_ms() + ROUND;
		}
		helper_limit(h, round);
		if (g->has_identity)
			helper_step(h, round);
		if (!h->child.shared || h->child.listens)
			progress_catch_up(h->ctl, h->st.name, g->node);
		helper_sleep(h, armed, round_at);
	}
	return EXIT_DONE;
}

/* Retry for a while, because helper_probe() holds the lock for a moment. */
static int helper_lock(struct store *st)
{
	const uint64_t end = now_ms() + LOCK_PATIENCE;
	int lock;

	for (;;) {
		lock = store_lock(st, "helper", LOCK_EX | LOCK_NB);
		if (lock >= 0)
			store_heed_saves(lock);
		if (lock != -EWOULDBLOCK || now_ms() >= end)
			return lock;
		poll(NULL, 0, 10);
	}
}

/*
 * The members must learn that this host's disk is dead, so answer them until the directory can be
 * opened. Returns an exit code; the service then starts another helper.
 */
static int helper_answer_only(struct helper *h)
{
	const int rc = fail_kernel(h->st.nl, "group \"%s\"", h->st.name);
	const pid_t listener = tcp_listen(h->st.name, answer_member);
	int lock = -EIO;

	stop_on_signals();
	if (listener < 0 || confine_to_store(h->st.dir))
		return rc;
	while (lock == -EIO && !stop_asked() && !waitpid(listener, NULL, WNOHANG)) {
		report_trouble(h->st.name, TROUBLE_HELPER, fail_last());
		poll(NULL, 0, ROUND);
		lock = helper_lock(&h->st);
	}
	if (lock >= 0)
		close(lock);
	return stop_asked() ? EXIT_DONE : rc;
}

/**
 * helper_run - run "paxosctl snapshot run"
 * @ctl: the context
 * @argc: number of words after "run"
 * @argv: these words
 *
 * Return: an exit code, after a signal or when the group is deleted.
 */
int helper_serve(struct ctl *ctl, const char *name, const struct helper_options *options)
{
	struct helper h = {
		.ctl = ctl, .idle = options->idle ? : IDLE_DEFAULT, .share = options->share,
		.limiter.setting = options->kept_size, .troubles = UINT_MAX,
	};
	int rc = ctl_open(ctl), lock, listener;

	if (rc)
		return rc;
	lock = store_init(&h.st, ctl->nl, name) ? : helper_lock(&h.st);
	if (lock == -EWOULDBLOCK)
		return fail("group \"%s\" has a helper in %s already", name, h.st.dir);
	if (lock < 0 && lock != -EIO)
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	ctl->nl->lock_patience = SAVE_PATIENCE;
	ctl->print.oneline = true;
	signal(SIGPIPE, SIG_IGN);
	holdings_share();
	if (lock < 0)
		return helper_answer_only(&h);
	helper_begin_limit(&h);
	listener = tcp_listen(name, answer_member);
	stop_on_signals();
	rc = listener < 0 ? fail("cannot serve the members: %s", strerror(-listener)) :
			    confine_to_store(h.st.dir) ? : helper_loop(&h, listener, lock);
	/* The host has left and joined again, so all that the helper knows is outdated. */
	while (rc == DIRECTORY_GONE) {
		close(lock);
		helper_release(&h);
		h = (struct helper){
			.ctl = ctl, .st = h.st, .idle = h.idle, .share = h.share,
			.limiter = h.limiter,
		};
		lock = helper_lock(&h.st);
		if (lock < 0)
			return fail_kernel(ctl->nl, "group \"%s\"", name);
		rc = helper_loop(&h, listener, lock);
	}
	helper_release(&h);
	close(lock);
	return rc;
}

int helper_run(struct ctl *ctl, int argc, char **argv)
{
	struct helper_options options = { .idle = 0 };
	struct arg args[] = {
		{ "idle", ARG_MS, &options.idle, false, HELPER_IDLE_MIN, UINT32_MAX },
		{ "share", ARG_U32, &options.share, false, 1, 100 },
		{ "kept-size", ARG_BYTES, &options.kept_size, false, KEPT_SIZE_MIN, KEPT_SIZE_MAX },
	};
	const char *name;

	return ctl_begin(ctl, argc, argv, &name, args, ARRAY_SIZE(args)) ? :
	       helper_serve(ctl, name, &options);
}

/* Returns 1 if a helper runs for the node, 0 if none does, or a negative errno. */
int helper_probe(const struct store *st)
{
	char path[PATH_MAX];
	const int fd = open(store_path(st, "helper", path), O_RDONLY | O_CLOEXEC);
	bool runs;

	if (fd < 0)
		return errno == ENOENT ? 0 : -errno;
	runs = flock(fd, LOCK_SH | LOCK_NB);
	close(fd);
	return runs;
}

/* Is it certain that the group has a trim policy, but no running helper? */
bool helper_is_missing(struct ctl *ctl, const char *name)
{
	struct store st;

	return !store_init(&st, ctl->nl, name) && st.group.trim_policy > PAXOS_TRIM_MANUAL &&
	       !helper_probe(&st);
}
