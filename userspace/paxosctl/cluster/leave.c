// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl cluster leave: delete all that this host has of a group.
 */
#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "cluster.h"
#include "config/allow.h"
#include "config/host.h"
#include "config/leftover.h"
#include "group/group.h"
#include "snapshot/snapshot.h"
#include "trim/trim.h"

/* Can the group do without this host's votes? A node that does not run cannot tell. */
static bool is_spare(struct ctl *ctl, const struct stored *s)
{
	struct paxosnl_group group;

	if (paxosnl_group_get(ctl->nl, s->spec.name, &group) || group.id != s->spec.group.id ||
	    group.node != s->spec.group.node)
		return false;
	if (group.state == PAXOS_STATE_CONFIGURED)
		return group.role == PAXOS_ROLE_LEARNER || !s->founded;
	return group.state == PAXOS_STATE_LEARNING && !group.next_membership;
}

/* The news of a removal may still be on its way. */
static int await_spare(struct ctl *ctl, const struct stored *s)
{
	const struct timespec pause = { 0, 100000000 };
	const uint64_t end = now_ms() + SILENT_MS;
	const char *name = s->spec.name;

	if (!is_spare(ctl, s))
		note(ctl, "waiting for the voters to remove this host");
	while (!is_spare(ctl, s)) {
		if (now_ms() >= end) {
			fail("group \"%s\" may need this host: run \"paxosctl cluster remove %s HOST\" first, on a host that reaches a quorum, and keep the group running here, or add \"force\" to destroy its journal",
			     name, name);
			return EXIT_REFUSED;
		}
		nanosleep(&pause, NULL);
	}
	return EXIT_DONE;
}

/* Name the files that "cluster join ... replace" has left beside @journal. */
static void note_other_journals(struct ctl *ctl, const char *journal)
{
	const struct dirent *entry;
	char path[PATH_MAX], *base;
	DIR *dir;

	if (!realpath(journal, path))
		snprintf(path, sizeof(path), "%s", journal);
	base = strrchr(path, '/');
	if (!base)
		return;
	*base++ = '\0';
	dir = opendir(*path ? path : "/");
	if (!dir)
		return;
	while ((entry = readdir(dir))) {
		const char *suffix;

		if (strncmp(entry->d_name, base, strlen(base)))
			continue;
		suffix = entry->d_name + strlen(base);
		if (!fnmatch(".old.*", suffix, 0) || !strcmp(suffix, ".new"))
			note(ctl, "\"%s/%s\" stays: it is left from a replacement of the journal",
			     path, entry->d_name);
	}
	closedir(dir);
}

static int delete_journal(struct ctl *ctl, const char *path)
{
	struct stat status;

	note_other_journals(ctl, path);
	if (!stat(path, &status) && S_ISBLK(status.st_mode))
		note(ctl, "the device \"%s\" is not erased", path);
	else if (*path && unlink(path) && errno != ENOENT)
		return fail("cannot delete \"%s\": %s", path, strerror(errno));
	return EXIT_DONE;
}

/*
 * The directory itself stays if it is a link or a mount point, or has directories in it. No member
 * is known to have the snapshots of other groups, so only @force deletes them. The progress of an
 * interrupted "log append" always stays, because without it the append would repeat its lines.
 */
static int delete_snapshots(struct ctl *ctl, const char *name, uint32_t node, bool force)
{
	const struct dirent *entry;
	char path[PATH_MAX];
	bool has_foreign_values = false;
	int rc = EXIT_DONE;
	DIR *dir;

	snprintf(path, sizeof(path), "%s/%s.node%u", store_root(), name, node);
	dir = opendir(path);
	if (!dir)
		return errno == ENOENT ? rc : fail("cannot open \"%s\": %s", path, strerror(errno));
	while (!rc && (entry = readdir(dir))) {
		if (!fnmatch("append.*", entry->d_name, 0))
			continue;
		if (!force && !fnmatch("foreign.segment.*", entry->d_name, 0))
			has_foreign_values = true;
		else if (!force && !fnmatch("foreign.*", entry->d_name, 0))
			note(ctl, "\"%s/%s\" stays, because it is the snapshot of another group",
			     path, entry->d_name);
		else if (!fnmatch("state.old.*", entry->d_name, 0))
			note(ctl, "\"%s/%s\" stays, because it has the snapshots of a losing log",
			     path, entry->d_name);
		else if (unlinkat(dirfd(dir), entry->d_name, 0) && errno != EISDIR &&
			 errno != ENOENT)
			rc = fail("cannot delete \"%s/%s\": %s", path, entry->d_name,
				  strerror(errno));
	}
	closedir(dir);
	if (has_foreign_values)
		note(ctl, "\"%s/foreign.segment.*\" stay, because they have the values of another log",
		     path);
	rmdir(path);
	return rc;
}

/*
 * Find the journal and the node if the stored file is damaged. @spec has what was read of it. That
 * path may be cut short, so it counts only if it names the node's journal.
 */
static void guess_files(struct ctl *ctl, const char *name, struct group_spec *spec)
{
	struct paxosnl_group group;
	uint32_t id, node;

	if (!paxosnl_group_get(ctl->nl, name, &group)) {
		snprintf(spec->journal, sizeof(spec->journal), "%s", group.journal_file ? : "");
		spec->group.node = group.node;
	} else if (!journal_owner(spec->journal, &id, &node) || id != spec->group.id ||
		   node != spec->group.node) {
		cluster_journal(name, spec->journal);
		if (journal_owner(spec->journal, &id, &node) && node)
			spec->group.node = node;
		else
			note(ctl, "the journal of \"%s\" is not known: it stays unless it is \"%s\", and so may its snapshots",
			     name, spec->journal);
	}
}

/* The file STORED_LEAVING goes last, so that a repeated command finds the rest. */
static int erase(struct ctl *ctl, const char *name, bool force)
{
	struct paxosnl_group group;
	char path[PATH_MAX];
	struct stored s;
	int error, rc = EXIT_DONE;

	if (stored_parse(stored_path(name, STORED_LEAVING, path), &s) || strcmp(s.spec.name, name))
		guess_files(ctl, name, &s.spec);
	error = paxosnl_group_get(ctl->nl, name, &group);
	if (!error)
		rc = group_remove(ctl, name, group.journal_file);
	else if (!group_is_gone(error))
		rc = fail_kernel(ctl->nl, "group \"%s\"", name);
	return rc ? : allowed_forget(ctl, name) ? : delete_journal(ctl, s.spec.journal) ? :
	       delete_snapshots(ctl, name, s.spec.group.node, force) ? : stored_remove(name) ? :
	       stored_unlink(name, STORED_FORMER) ? : stored_unlink(name, STORED_LEAVING);
}

/* If the node still runs, the other hosts may have lost their copies since the checks. */
int cluster_finish_leave(struct ctl *ctl, const char *name)
{
	struct paxosnl_group group;

	if (!stored_has(name, STORED_LEAVING))
		return EXIT_DONE;
	note(ctl, "finishing an interrupted \"cluster leave %s\"", name);
	if (paxosnl_group_get(ctl->nl, name, &group) || !copies_allow_deletion(ctl, name, true))
		return erase(ctl, name, false);
	fail("to delete it anyway, repeat \"paxosctl cluster leave %s\"", name);
	return EXIT_REFUSED;
}

static int check_spare(struct ctl *ctl, const char *name)
{
	struct stored s;
	int rc;

	if (stored_read_keyless(name, &s))
		return fail("it is not known whether group \"%s\" needs this host: correct the file, or add \"force\" to destroy its journal",
			    name);
	rc = await_spare(ctl, &s) ? : copies_allow_deletion(ctl, name, true);
	if (rc || !copies_matter(ctl, name))
		return rc;
	return copies_replenish(ctl, name, 0, false, CLUSTER_TIMEOUT);
}

/*
 * The checks need the running group, so a repeated command could not make them again. Renaming the
 * configuration records that they have passed, and keeps the service from starting the node.
 */
static int leave(struct ctl *ctl, const char *name, bool force)
{
	const int rc = force ? EXIT_DONE : check_spare(ctl, name);
	char from[PATH_MAX], to[PATH_MAX];
	int error;

	if (rc)
		return rc;
	stored_path(name, STORED_CONF, from);
	stored_path(name, STORED_LEAVING, to);
	error = rename(from, to) ? -errno : store_sync(stored_path("", "", to));
	if (error)
		return fail("cannot rename \"%s\": %s", from, strerror(-error));
	return erase(ctl, name, force);
}

int cluster_leave(struct ctl *ctl, int argc, char **argv)
{
	struct paxosnl_group group;
	bool force = false;
	struct arg args[] = {
		{ "force", ARG_FLAG, &force },
	};
	const char *name;
	int lock, rc;

	rc = ctl_begin(ctl, argc, argv, &name, args, ARRAY_SIZE(args));
	if (rc)
		return rc;
	lock = stored_lock(name);
	if (lock < 0)
		return EXIT_USAGE;
	if (stored_exists(name)) {
		rc = leave(ctl, name, force);
	} else if (stored_has(name, STORED_LEAVING)) {
		rc = erase(ctl, name, force);
	} else if (!paxosnl_group_get(ctl->nl, name, &group)) {
		fail("group \"%s\" was set up by hand: delete it with \"paxosctl group del %s\"",
		     name, name);
		rc = EXIT_REFUSED;
	} else {
		fail("this host has no group \"%s\"", name);
		rc = stored_are_for_here(ctl) ? allowed_forget(ctl, name) : EXIT_DONE;
	}
	rc = rc ? : leftover_clear(ctl, name);
	stored_unlock(lock);
	return rc;
}
