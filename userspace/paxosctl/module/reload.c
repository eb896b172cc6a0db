// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl module reload: replace the loaded module by the installed one, and restart the groups.
 *
 * The command deletes each group itself. The service keeps running, unless it is outdated, so the
 * applications that depend on its unit do too. It ends the jobs of a deleted group.
 */
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "group/group.h"
#include "logic/election.h"
#include "reload.h"

#define LOCK_FILE	"/run/paxos-reload.lock"
#define UNLOAD_MS	5000	/* each netlink request of any process holds the module briefly */

static bool other_node_leads(struct reload *r, const struct local *g)
{
	struct paxosnl *nl = host_enter(r, g);
	struct paxosnl_leader leader;

	return nl && !paxosnl_leader_get(nl, g->name, &leader) && leader.node && !leader.leads;
}

static bool reload_hand_over(struct reload *r, struct local *g)
{
	const uint64_t rest = ELECTION_RESIGNED_TIMEOUTS * (uint64_t)g->group.timeout_max;
	const uint64_t end = now_ms() + rest + SILENT_MS;
	struct paxosnl *nl = host_enter(r, g);
	int error;

	if (!nl)
		return !fail("cannot reach %s", g->label);
	g->led = leader_of(&r->ctl, g->name);
	if (!g->quorum || leader_of(&r->ctl, g->name) != g->group.node)
		return true;
	error = paxosnl_leader_resign(nl, g->name);
	if (error && error != -EHOSTUNREACH)
		return !fail_kernel(nl, "cannot resign as leader of %s", g->label);
	while (!other_node_leads(r, g)) {
		if (!host_pause(r, POLL_MS))
			return false;
		if (now_ms() < end)
			continue;
		fail("no other node has taken the lead of %s%s", g->label, r->force ? "" :
		     ": start paxosd on another voter, or add \"force\" to let it pause");
		return r->force;
	}
	note(&r->ctl, "%s: node %u has taken the lead", g->label, leader_of(&r->ctl, g->name));
	return true;
}

static bool reload_delete(struct reload *r, struct local *g)
{
	struct paxosnl_group group;
	int rc;

	/* Stopping the other groups takes time, in which a voter may have gone. */
	check_quorum(r, g, now_ms());
	if (r->obstacles || !host_pause(r, 0))
		return false;
	if (!host_enter(r, g))
		return !fail("cannot reach %s", g->label);
	if (!g->quorum && g->voteless)
		fail("warning: %s has no quorum, so this node may not catch up", g->label);
	else if (!g->quorum)
		fail("warning: %s has no quorum while this node is away", g->label);
	if (g->loses_votes)
		fail("warning: %s is volatile, so this node loses its votes", g->label);
	rc = group_remove(&r->ctl, g->name, g->group.journal_file);
	/* The group may be gone although the request has failed. */
	g->deleted = !rc || paxosnl_group_get(r->ctl.nl, g->name, &group);
	return !rc;
}

static bool reload_unload(struct reload *r)
{
	const uint64_t end = now_ms() + UNLOAD_MS;

	host_leave(r);
	while (host_pause(r, 0)) {
		if (!syscall(SYS_delete_module, "paxos", O_NONBLOCK) || errno == ENOENT)
			return true;
		if (errno != EWOULDBLOCK)
			return !fail("cannot unload the module: %s", strerror(errno));
		if (now_ms() >= end) {
			check_channels(r);
			return !fail("cannot unload the module: a channel, a group, a queued packet or a disk that hangs still uses it");
		}
		host_pause(r, POLL_MS);
	}
	return false;
}

static bool reload_stop(struct reload *r)
{
	struct local *g;

	for (g = r->groups; g; g = g->next)
		if (!reload_delete(r, g))
			return false;
	return reload_unload(r);
}

static bool reload_load(void)
{
	static const char * const modprobe[] = { "modprobe", "paxos", NULL };
	char said[SAID_MAX];

	if (program_run(modprobe, STDERR_FILENO, said))
		return true;
	return !fail("cannot load the module, see \"dmesg\": %s", said);
}

/**
 * struct ahead - how far the voters are
 * @heard: a voter has sent a HELLO
 * @prefix: the highest decided prefix of a voter
 */
struct ahead {
	bool heard;
	uint64_t prefix;
};

static int ahead_member(const struct paxosnl_member *member, void *data)
{
	struct ahead *ahead = data;

	if (member->role == PAXOS_ROLE_VOTER && !member->stranger && !member_is_silent(member)) {
		ahead->heard = true;
		ahead->prefix = MAX(ahead->prefix, member->prefix);
	}
	return 0;
}

/* Returns NULL if the group is as well as before the reload, and otherwise what it lacks. */
static const char *reload_awaits(struct reload *r, struct local *g)
{
	const uint32_t before = g->group.state;
	struct paxosnl *nl = host_enter(r, g);
	struct ahead ahead = { .heard = false };
	struct paxosnl_group group;

	if (!nl || paxosnl_member_dump(nl, g->name, ahead_member, &ahead) ||
	    paxosnl_group_get(nl, g->name, &group))
		return "the service has not added it, see \"journalctl -u paxosd\"";
	if (group.state == PAXOS_STATE_READING)
		return "it reads its journal";
	if (before != PAXOS_STATE_VOTING && before != PAXOS_STATE_LEARNING)
		return NULL;
	/* No voter answers a removed node, and a learner may be cut off as well. */
	if (g->voteless && !g->quorum)
		return NULL;
	if (group.state != before)
		return group.why ? : "this node has another role";
	if (!ahead.heard && before == PAXOS_STATE_LEARNING)
		return "no voter answers";
	/* A busy group is always a little ahead, so demand equality only with its first report. */
	if (!g->has_target)
		g->target = ahead.prefix;
	g->has_target = true;
	if (group.prefix < g->target || group.prefix + group.window < ahead.prefix)
		return group.needs_snapshot ? NEEDS_SNAPSHOT : "this node has not caught up";
	return g->led && !leader_of(&r->ctl, g->name) ? "it has no leader" : NULL;
}

/* Returns true if all groups are back. A signal that comes during the wait ends it. */
static bool reload_wait(struct reload *r, uint32_t timeout)
{
	const uint64_t end = now_ms() + timeout;
	const char *lacks;
	bool back = true;
	struct local *g;

	r->interrupted = false;
	for (g = r->groups; g; g = g->next) {
		do {
			lacks = reload_awaits(r, g);
		} while (lacks && now_ms() < end && host_pause(r, POLL_MS));
		if (lacks)
			fail("%s is not back yet: %s", g->label, lacks);
		back &= !lacks;
	}
	return back;
}

static int reload_replace(struct reload *r, uint32_t timeout)
{
	const bool unloaded = reload_stop(r);
	struct versions now;
	bool back;

	if (r->interrupted)
		fail("interrupted, starting the groups again");
	if (unloaded && !reload_load()) {
		if (!services_start(r, unloaded))
			fail("run \"paxosctl service reload\" when a module is loaded");
		return fail("no module is loaded, so this host runs no group: the service keeps trying until a module loads");
	}
	back = services_start(r, unloaded) && reload_wait(r, timeout);
	if (back && unloaded)
		return EXIT_DONE;
	versions_read(&now, "");
	fail("%s module %s is loaded, and %s", unloaded ? "the installed" : "the previous",
	     now.loaded, back ? "all groups run again" :
	     "not all groups are back: reload no other host until \"paxosctl cluster status\" succeeds");
	return back ? EXIT_REFUSED : EXIT_UNKNOWN;
}

static int reload_checked(struct reload *r, uint32_t timeout)
{
	struct local *g;
	bool ready;
	int rc;

	versions_read(&r->versions, "");
	rc = *r->versions.loaded ? host_find_groups(r) : EXIT_DONE;
	if (rc)
		return rc;
	check_all(r);
	ready = !r->obstacles && host_pause(r, 0);
	for (g = r->groups; g && ready; g = g->next)
		ready = reload_hand_over(r, g) && host_pause(r, 0);
	/* A voter may have failed during a handover. */
	if (ready)
		check_quorums(r);
	if (ready && !r->obstacles && !r->interrupted)
		return reload_replace(r, timeout);
	fail("%sthe module was not reloaded, and no group was stopped",
	     r->interrupted ? "interrupted: " : "");
	return EXIT_REFUSED;
}

/* No signal may end or suspend the process while groups are stopped, not even a hangup. */
static int reload_shielded(struct reload *r, uint32_t timeout)
{
	static const int signals[] = {
		SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGPIPE, SIGTSTP, SIGTTOU
	};
	struct sigaction action;
	sigset_t before;
	size_t i;
	int rc;

	sigemptyset(&r->signals);
	for (i = 0; i < ARRAY_SIZE(signals); i++)
		if (!sigaction(signals[i], NULL, &action) && action.sa_handler != SIG_IGN)
			sigaddset(&r->signals, signals[i]);
	sigprocmask(SIG_BLOCK, &r->signals, &before);
	r->outdated = json_object();
	rc = r->outdated ? reload_checked(r, timeout) : fail("out of memory");
	json_decref(r->outdated);
	host_leave(r);
	host_free_groups(r);
	host_pause(r, 0);
	sigprocmask(SIG_SETMASK, &before, NULL);
	return rc;
}

/**
 * reload_run - run "paxosctl module reload"
 * @ctl: the context
 * @force: go on if a group would pause, or a volatile voter would lose its votes
 * @timeout: longest wait in ms until the groups are back
 *
 * Return: EXIT_DONE; EXIT_REFUSED if the previous module and all groups run; EXIT_UNKNOWN if a
 * group is not back yet; or EXIT_USAGE, also if no module is loaded any more.
 */
int reload_run(struct ctl *ctl, bool force, uint32_t timeout)
{
	struct reload r = { .ctl.print = ctl->print, .force = force };
	int lock, rc;

	if (geteuid())
		return fail("only root can reload the module");
	lock = open(LOCK_FILE, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (lock < 0)
		return fail("cannot open \"%s\": %s", LOCK_FILE, strerror(errno));
	/* The handle of an earlier command in a batch file would not work with the next module. */
	paxosnl_close(ctl->nl);
	ctl->nl = NULL;
	r.home = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
	if (r.home < 0) {
		rc = fail("cannot open the network namespace: %s", strerror(errno));
	} else if (flock(lock, LOCK_EX | LOCK_NB)) {
		fail("another \"paxosctl module reload\" runs on this host");
		rc = EXIT_REFUSED;
	} else {
		rc = reload_shielded(&r, timeout);
	}
	if (r.home >= 0)
		close(r.home);
	close(lock);
	return rc;
}
