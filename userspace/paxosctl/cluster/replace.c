// SPDX-License-Identifier: GPL-2.0
/*
 * "cluster join ... replace" in the journal's own place, and "winner".
 *
 * Only a node that does not vote, or whose file is gone, gives up its journal. The other hosts see
 * that fault, so no two of them do so at once. The new journal has a new incarnation. P8
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cluster.h"
#include "config/mounts.h"
#include "group/group.h"
#include "netlink/nl.h"
#include "snapshot/snapshot.h"

#define ASIDE_MAX	(PATH_MAX + 32)

/* Get the first free name of @stem.old.1, @stem.old.2 and so on. */
static const char *name_aside(const char *stem, char aside[ASIDE_MAX])
{
	struct stat status;
	unsigned int n = 0;

	do
		snprintf(aside, ASIDE_MAX, "%s.old.%u", stem, ++n);
	while (!lstat(aside, &status));
	return aside;
}

static int is_state_file(const struct dirent *entry)
{
	/* Without its progress, an interrupted "log append" would repeat its lines. */
	return *entry->d_name != '.' && fnmatch("state.old.*", entry->d_name, 0) &&
	       fnmatch("append*", entry->d_name, 0);
}

static int move_files(const char *from, struct dirent **entries, int count, const char *to)
{
	char old[ASIDE_MAX + NAME_MAX + 1], new[sizeof(old)];
	int i;

	if (mkdir(to, 0700))
		return -errno;
	for (i = 0; i < count; i++) {
		snprintf(old, sizeof(old), "%s/%s", from, entries[i]->d_name);
		snprintf(new, sizeof(new), "%s/%s", to, entries[i]->d_name);
		if (rename(old, new) && errno != ENOENT)
			return -errno;
	}
	return store_sync(to) ? : store_sync(from);
}

/* The directory itself may be a link or a mount point, so its files move into a subdirectory. */
static int set_state_aside(struct ctl *ctl, const struct stored *s)
{
	char dir[PATH_MAX], stem[PATH_MAX + 8], aside[ASIDE_MAX];
	struct dirent **entries;
	int count, error;

	snprintf(dir, sizeof(dir), "%s/%s.node%u", store_root(), s->spec.name, s->spec.group.node);
	count = scandir(dir, &entries, is_state_file, NULL);
	if (count < 0)
		return errno == ENOENT ? EXIT_DONE :
		       fail("cannot read \"%s\": %s", dir, strerror(errno));
	snprintf(stem, sizeof(stem), "%s/state", dir);
	error = count ? move_files(dir, entries, count, name_aside(stem, aside)) : 0;
	if (count && !error)
		note(ctl, "the snapshots of the losing log are kept in \"%s\"", aside);
	while (count--)
		free(entries[count]);
	free(entries);
	return error ? fail("cannot move the files of \"%s\": %s", dir, strerror(-error)) :
		       EXIT_DONE;
}

/* The state goes before the journal, so that no start can pair it with the winner's log. */
int replace_yield(struct ctl *ctl, struct stored *s, uint32_t winner)
{
	const int rc = others_allow(ctl, s, NEED_WINNER, winner) ? : set_state_aside(ctl, s);

	/* A recovery has made this node a learner. */
	if (rc || s->spec.group.role == PAXOS_ROLE_LEARNER)
		return rc;
	s->joining = s->spec.group.node;
	return stored_write(s);
}

static int check_others(struct ctl *ctl, struct stored *s, const struct replacement *r)
{
	struct paxosnl_group group;
	bool runs;
	const int rc = (r->winner ? replace_yield(ctl, s, r->winner) :
				    others_allow(ctl, s, NEED_ALL, 0)) ? :
		       cluster_find(ctl, s->spec.name, &group, &runs);

	return rc || !runs ? rc : group_remove(ctl, s->spec.name, s->spec.journal);
}

/* The path has a journal at each moment, so the command can be repeated after any step. */
static int swap_files(struct ctl *ctl, const char *path, const char *fresh)
{
	char aside[ASIDE_MAX];
	int error;

	if (!link(path, name_aside(path, aside)))
		note(ctl, "the old journal is kept as \"%s\", and must not be used again", aside);
	else if (errno != ENOENT)
		return fail("cannot make \"%s\": %s", aside, strerror(errno));
	error = rename(fresh, path) ? -errno : journal_sync_directory(path);
	return error ? fail("cannot make \"%s\": %s", path, strerror(-error)) : EXIT_DONE;
}

/* Making a journal takes time and may fail, so it comes before the answers of the other hosts. */
static int replace_file(struct ctl *ctl, struct stored *s, const struct replacement *r)
{
	char path[PATH_MAX], fresh[PATH_MAX + 8];
	bool made;
	int rc;

	if (!realpath(s->spec.journal, path))
		memcpy(path, s->spec.journal, sizeof(path));
	snprintf(fresh, sizeof(fresh), "%s.new", path);
	mkdir(store_root(), 0755);
	rc = journal_check_unused(fresh, group_log_size(&s->spec.group)) ? :
	     journal_provide(fresh, group_log_size(&s->spec.group), &made);
	if (rc)
		return rc;
	rc = others_ask(ctl, s, r, fresh, check_others) ? : swap_files(ctl, path, fresh);
	if (rc)
		unlink(fresh);
	return rc;
}

static int replace_device(struct ctl *ctl, struct stored *s, const struct replacement *r,
			  const struct journal_facts *f)
{
	const char *path = s->spec.journal;

	if (!verdict_may_overwrite(f, s->spec.group.id, s->spec.group.node)) {
		fail("\"%s\" is not known to hold this node's journal, and stays as it is: "
		     OTHER_DEVICE "; if the journal is lost, add \"journal PATH\" with a new place",
		     path);
		return EXIT_REFUSED;
	}
	/* A device that begins with zeros may still hold data. */
	if (!r->overwrite) {
		fail("\"%s\" is a device, so no copy of its content can be kept: add \"overwrite\" to destroy that, or \"journal PATH\" with a new place",
		     path);
		return EXIT_REFUSED;
	}
	return others_ask(ctl, s, r, NULL, check_others) ? :
	       journal_renew(path, group_log_size(&s->spec.group));
}

static int refuse_choice(void)
{
	fail("this node's log may differ from that of the members, so a new journal could choose a history by accident: follow \"Diverged logs\" in the manual");
	return EXIT_REFUSED;
}

/* Is the node marked, and not known to have the confirmed log of @winner? */
static bool may_be_loser(const struct paxosnl *nl, uint32_t winner)
{
	return nl->diverged &&
	       !(nl->standing == PAXOS_STANDING_CONFIRMED && nl->matching & nodes_only(winner));
}

/* Set @keeps if the node runs with a journal that works. That may be the one of an earlier run. */
static int check_node(struct ctl *ctl, const struct stored *s, const struct replacement *r,
		      bool *keeps)
{
	const char *name = s->spec.name;
	struct paxosnl_group group;
	bool runs, differs;
	uint32_t cause;
	int rc = cluster_find(ctl, name, &group, &runs);

	*keeps = false;
	if (rc || !runs)
		return rc;
	if (group.state == PAXOS_STATE_READING) {
		fail("the node is still reading its journal: wait, and repeat this");
		return EXIT_REFUSED;
	}
	cause = group_cause(ctl->nl, &group);
	differs = may_be_loser(ctl->nl, r->winner) || cause == PAXOS_CAUSE_OTHER_IDENTITY ||
		  cause == PAXOS_CAUSE_SUPERSEDED;
	if (!differs && cause != PAXOS_CAUSE_JOURNAL_BAD && cause != PAXOS_CAUSE_JOURNAL_FAILED &&
	    path_may_exist(s->spec.journal)) {
		*keeps = true;
		if (group.has_identity && cause != PAXOS_CAUSE_STATE_LOST)
			note(ctl, "the journal has no known fault, and stays: to replace it anyway, run \"paxosctl group stop %s\" first",
			     name);
		return EXIT_DONE;
	}
	if (!r->winner)
		return differs ? refuse_choice() : EXIT_DONE;
	fail("the losing log still runs here: stop the application, and run \"paxosctl group stop %s\" on each losing host first",
	     name);
	return EXIT_REFUSED;
}

int replace_check_winner(struct ctl *ctl, const struct stored *s, uint32_t winner, bool *keeps)
{
	if (!s->member[winner - 1].node)
		return fail("invalid winner %u: expected the id of another node of \"%s\"", winner,
			    s->spec.name);
	return check_node(ctl, s, &(struct replacement){ .winner = winner }, keeps);
}

int replace_in_place(struct ctl *ctl, struct stored *s, const struct replacement *r)
{
	const char *path = s->spec.journal;
	struct journal_facts f;
	bool keeps = false;
	int rc;

	if (!*path)
		return fail("group \"%s\" has no journal on this host", s->spec.name);
	rc = r->winner ? replace_check_winner(ctl, s, r->winner, &keeps) :
			 check_node(ctl, s, r, &keeps);
	if (rc || keeps)
		return rc;
	if (disk_is_detached(path))
		return disk_fail_detached(path);
	rc = mount_check(path);
	if (rc)
		return rc;
	journal_examine(path, true, &f);
	if (f.diverged && !r->winner)
		return refuse_choice();
	if (f.device)
		return replace_device(ctl, s, r, &f);
	if (f.content == CONTENT_LATER ||
	    journal_is_foreign(&f, s->spec.group.id, s->spec.group.node)) {
		fail("\"%s\" is the journal of another node or of a later release, and stays as it is: add \"journal PATH\" with a new place",
		     path);
		return EXIT_REFUSED;
	}
	return replace_file(ctl, s, r);
}
