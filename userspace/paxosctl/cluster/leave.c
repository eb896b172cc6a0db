// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl cluster leave: delete all that this host has of a group.
 */
#include <dirent.h>
#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "cluster.h"
#include "group/group.h"
#include "snapshot/snapshot.h"

/* Can the group do without this host's state? A node that does not run cannot tell. */
static bool is_spare(struct ctl *ctl, const struct stored *s)
{
	struct paxosnl_group group;

	if (paxosnl_group_get(ctl->nl, s->spec.name, &group))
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
			fail("group \"%s\" may need this host: run \"paxosctl cluster remove %s HOST\" first, or add \"force\" to destroy its journal",
			     name, name);
			return EXIT_REFUSED;
		}
		nanosleep(&pause, NULL);
	}
	return EXIT_DONE;
}

static int delete_journal(struct ctl *ctl, const char *path)
{
	struct stat status;

	if (!stat(path, &status) && S_ISBLK(status.st_mode))
		note(ctl, "the device \"%s\" keeps the journal until \"paxosctl journal create ... force\"",
		     path);
	else if (*path && unlink(path) && errno != ENOENT)
		return fail("cannot delete \"%s\": %s", path, strerror(errno));
	return EXIT_DONE;
}

/* The directory itself stays if it is a link or a mount point, or has directories in it. */
static int delete_snapshots(const struct stored *s)
{
	const struct dirent *entry;
	char path[PATH_MAX];
	int rc = EXIT_DONE;
	DIR *dir;

	snprintf(path, sizeof(path), "%s/%s.node%u", store_root(), s->spec.name,
		 s->spec.group.node);
	dir = opendir(path);
	if (!dir)
		return errno == ENOENT ? rc : fail("cannot open \"%s\": %s", path, strerror(errno));
	while (!rc && (entry = readdir(dir)))
		if (unlinkat(dirfd(dir), entry->d_name, 0) && errno != EISDIR && errno != ENOENT)
			rc = fail("cannot delete \"%s/%s\": %s", path, entry->d_name,
				  strerror(errno));
	closedir(dir);
	rmdir(path);
	return rc;
}

/* The configuration goes last, so that a repeated command finds the rest. */
static int leave(struct ctl *ctl, const char *name, bool force)
{
	struct paxosnl_group group;
	struct stored s;
	int rc = stored_read(name, &s);

	if (!rc && !force)
		rc = await_spare(ctl, &s);
	if (!rc && !paxosnl_group_get(ctl->nl, name, &group))
		rc = group_remove(ctl, name, group.journal_file);
	return rc ? : delete_journal(ctl, s.spec.journal) ? : delete_snapshots(&s) ? :
	       stored_remove(name);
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
	} else if (!paxosnl_group_get(ctl->nl, name, &group)) {
		fail("group \"%s\" was set up by hand: delete it with \"paxosctl group del %s\"",
		     name, name);
		rc = EXIT_REFUSED;
	} else {
		note(ctl, "this host has no group \"%s\"", name);
	}
	stored_unlock(lock);
	return rc;
}
