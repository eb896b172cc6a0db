// SPDX-License-Identifier: GPL-2.0
/* The journal's disk in "cluster join": the check of the old one, and the change to a new one. */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cluster.h"
#include "config/mounts.h"
#include "group/group.h"
#include "health/probe.h"
#include "peer/census.h"
#include "snapshot/snapshot.h"
#include "util/report.h"

#define NEW_PATH	"if it is lost, add \"journal PATH replace\" with a place on a new disk"

bool disk_is_detached(const char *journal)
{
	return !strncmp(journal, "/dev/", strlen("/dev/")) && access(journal, F_OK) &&
	       errno == ENOENT;
}

int disk_fail_detached(const char *journal)
{
	return fail("the journal's device \"%s\" is gone: attach it, or add \"journal PATH\" with its new name, or with a blank device if it is lost",
		    journal);
}

int disk_check_place(struct ctl *ctl, const char *journal)
{
	int rc = mount_check(journal);

	/* With another directory, the service is not the unit. */
	if (!rc && !getenv("PAXOS_CONFIG_DIR"))
		rc = mount_check_lasting(ctl, journal);
	if (!rc)
		mount_warn_of_name(ctl, journal);
	return rc;
}

static struct disk_result probe_open_journal(const void *data)
{
	const struct paxosnl_group *group = data;

	return probe_journal(group->name, group);
}

/* The start of the node reports any error, so only a hang matters. */
static struct disk_result probe_closed_journal(const void *path)
{
	uint32_t id, node;

	journal_owner(path, &id, &node);
	return (struct disk_result){ DISK_WORKS };
}

/* The start of the node reports the errors that say nothing about the disk. */
static struct disk_result probe_state_directory(const void *path)
{
	const struct disk_result result = probe_directory(path);

	return result.state == DISK_FAILS ? result : (struct disk_result){ DISK_WORKS };
}

static const struct disk_result hung = { DISK_FAILS, ETIMEDOUT };

static struct disk_result await_probe(pid_t child, int fd)
{
	struct disk_result result;

	if (!poll(&(struct pollfd){ fd, POLLIN }, 1, DISK_HANGS_MS))
		return hung;
	if (read(fd, &result, sizeof(result)) != sizeof(result))
		result = (struct disk_result){ DISK_NOT_KNOWN, EINTR };
	waitpid(child, NULL, 0);
	return result;
}

/* The child may outlive the command, so it keeps no descriptor that a caller may be reading. */
static struct disk_result run_in_time(struct disk_result (*probe)(const void *data),
				      const void *data)
{
	struct disk_result result;
	int ends[2];
	pid_t child;

	if (pipe(ends))
		return (struct disk_result){ DISK_NOT_KNOWN, errno };
	child = fork();
	if (!child) {
		dup2(ends[1], STDIN_FILENO);
		syscall(SYS_close_range, STDIN_FILENO + 1, ~0u, 0);
		result = probe(data);
		_exit(write(STDIN_FILENO, &result, sizeof(result)) < 0);
	}
	result = (struct disk_result){ DISK_NOT_KNOWN, errno };
	close(ends[1]);
	if (child > 0)
		result = await_probe(child, ends[0]);
	close(ends[0]);
	return result;
}

int disk_check_journal(struct ctl *ctl, const struct stored *s)
{
	const char *name = s->spec.name, *journal = s->spec.journal;
	struct disk_result result;
	struct paxosnl_group group;
	bool runs;
	const int rc = cluster_find(ctl, name, &group, &runs);

	if (rc || !*journal || sandbox_root())
		return rc;
	if (!runs || !group.journal_file || group.state == PAXOS_STATE_FAILED)
		result = run_in_time(probe_closed_journal, journal);
	else if (group_cause(ctl->nl, &group) == PAXOS_CAUSE_JOURNAL_HANGS)
		result = hung;
	else
		result = run_in_time(probe_open_journal, &group);
	if (result.state == DISK_NOT_KNOWN)
		note(ctl, "cannot probe the journal \"%s\" (%s): if its disk was replaced, run \"paxosctl group stop %s\", and repeat this",
		     journal, strerror(result.error), name);
	if (result.state != DISK_FAILS)
		return EXIT_DONE;
	if (result.error == ETIMEDOUT)
		fail("the journal's disk hangs, see \"dmesg\": " NEW_PATH);
	else
		fail("the journal's disk fails (%s): " NEW_PATH ", or run \"paxosctl group stop %s\" before the new disk gets the path \"%s\"",
		     strerror(result.error), name, journal);
	return EXIT_REFUSED;
}

int disk_check_directory(const char *name)
{
	const char *path = store_root();
	const struct disk_result result = run_in_time(probe_state_directory, path);

	if (result.state == DISK_NOT_KNOWN)
		return fail("cannot probe \"%s\": %s", path, strerror(result.error));
	if (result.state == DISK_WORKS)
		return EXIT_DONE;
	if (result.error == ETIMEDOUT)
		fail("the disk of \"%s\" hangs, and the node needs that directory: put it on a new disk first",
		     path);
	else
		fail("the disk of \"%s\" fails (%s), and the node needs that directory: run \"paxosctl group stop %s\", and mount a new disk there first",
		     path, strerror(result.error), name);
	return EXIT_REFUSED;
}

static bool has_other_voter(const struct stored *s)
{
	uint32_t i;

	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (s->member[i].node && s->member[i].role == PAXOS_ROLE_VOTER)
			return true;
	return false;
}

/* Refuse if this node may have the last copy of the log. Not even "force" skips this check. */
static int check_spare(struct ctl *ctl, const struct stored *s)
{
	const char *name = s->spec.name;
	struct census c = { ctl->nl, name };
	bool runs;
	const int rc = cluster_find(ctl, name, &c.group, &runs);

	if (rc)
		return rc;
	if (s->founded && !has_other_voter(s)) {
		fail("group \"%s\" has no other voter that could give a new journal the log: bring the old journal back, or restore a backup",
		     name);
		return EXIT_REFUSED;
	}
	if (!runs || !c.group.has_identity)
		return EXIT_DONE;
	if (!census_look(&c))
		census_ask_journals(&c, c.facts.present.nodes | c.facts.pending.nodes);
	if (census_watch(&c))
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	if (margin_spares(&c.facts, nodes_only(c.group.node)))
		return EXIT_DONE;
	fail("the other voters of \"%s\" are no working quorum, so this node may have the last copy of the log: see \"paxosctl cluster status %s\", and fix them first",
	     name, name);
	return EXIT_REFUSED;
}

/*
 * Two working nodes that ask at the same time would each count on the other's journal. So such a
 * node stops before it asks. The other hosts already see the fault of a node that does not work.
 */
static int ask_after_stop(struct ctl *ctl, struct stored *s, const struct replacement *r)
{
	const char *name = s->spec.name;
	struct paxosnl_group group;
	bool runs, works;
	int rc = cluster_find(ctl, name, &group, &runs);

	if (rc || r->force)
		return rc;
	works = runs && group.state == PAXOS_STATE_VOTING &&
		group_cause(ctl->nl, &group) != PAXOS_CAUSE_JOURNAL_HANGS;
	if (works) {
		rc = group_remove(ctl, name, NULL);
		if (rc)
			return rc;
		runs = false;
	}
	rc = others_allow_empty(ctl, s, r);
	if (rc && works)
		runs = !journal_wait_closed(ctl->nl, name, s->spec.journal) &&
		       !stored_start(ctl, name);
	if (rc && !runs)
		note(ctl, "this node is stopped: if its journal is intact, run \"systemctl reload paxosd\"");
	return rc;
}

static int check_others(struct ctl *ctl, struct stored *s, const struct replacement *r)
{
	if (r->winner)
		return replace_yield(ctl, s, r->winner);
	return check_spare(ctl, s) ? : ask_after_stop(ctl, s, r);
}

/* A job of the service that hangs on the old disk blocks the jobs for the new one. */
static void note_hung_service(struct ctl *ctl, const char *name)
{
	struct opening opening;

	if (report_read_disk(name).began || report_read_opening(name, &opening))
		note(ctl, "the service may still wait for the old disk: run \"systemctl restart paxosd\"");
}

/* Do not wait until the kernel has closed the old journal, because its disk may hang. */
static int switch_journal(struct ctl *ctl, struct stored *s, const char *path)
{
	const char *name = s->spec.name;
	char old[PATH_MAX];
	struct paxosnl_group group;
	bool runs;
	int rc = cluster_find(ctl, name, &group, &runs);

	if (!rc && runs)
		rc = group_remove(ctl, name, NULL);
	if (rc)
		return rc;
	memcpy(old, s->spec.journal, sizeof(old));
	snprintf(s->spec.journal, sizeof(s->spec.journal), "%s", path);
	rc = stored_write(s);
	if (rc)
		return rc;
	note(ctl, "the journal \"%s\" is given up, and must not be used again", old);
	note_hung_service(ctl, name);
	return EXIT_DONE;
}

/*
 * Only an unused journal gives the node a new incarnation. With an old copy of its journal, the
 * node could vote against promises that it has forgotten. P8
 *
 * The configuration changes last, so the node keeps the old journal if the new one cannot be made.
 */
int disk_replace(struct ctl *ctl, struct stored *s, const char *path, const struct replacement *r)
{
	const uint64_t log_size = group_log_size(&s->spec.group);
	bool made = false, keeps = false;
	int rc = r->winner ? replace_check_winner(ctl, s, r->winner, &keeps) : EXIT_DONE;

	if (rc || keeps)
		return rc;
	rc = disk_check_place(ctl, path) ? : journal_check_unused(path, log_size) ? :
	     journal_provide(path, log_size, &made);
	if (rc)
		return rc;
	return others_ask(ctl, s, r, made ? path : NULL, check_others) ? :
	       switch_journal(ctl, s, path);
}
