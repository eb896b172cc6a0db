// SPDX-License-Identifier: GPL-2.0
/* "cluster join ... journal PATH" for a device that has this node's journal under another name. */
#include <string.h>
#include <sys/stat.h>

#include "cluster.h"
#include "group/group.h"

#define OLD_COPY	"\"%s\" may be an old copy of this node's journal, because "

bool adopt_is_meant(const struct stored *s, const char *path)
{
	struct journal_facts f;
	struct stat status;

	if (stat(path, &status) || !S_ISBLK(status.st_mode))
		return false;
	journal_examine(path, false, &f);
	return journal_is_of(&f, s->spec.group.id, s->spec.group.node);
}

static int check_device(const struct stored *s, const char *path, const struct device_stamp *stamp,
			const struct journal_facts *named)
{
	const char *old = s->spec.journal;
	struct journal_facts stored;
	char conf[PATH_MAX];

	journal_examine(old, true, &stored);
	switch (verdict_adoption(stamp, named, &stored)) {
	case ADOPT_YES:
		return EXIT_DONE;
	case ADOPT_UNSTAMPED:
		fail(OLD_COPY "this host has no record of the original device: if you know that this is the one, put its name into \"%s\" while the group is stopped",
		     path, stored_path(s->spec.name, STORED_CONF, conf));
		break;
	case ADOPT_GIVEN_UP:
		fail(OLD_COPY "the node has had another journal since: name the device that it has used last",
		     path);
		break;
	case ADOPT_OUTDATED:
		fail(OLD_COPY "it lacks later writes or is damaged: name the device that the node has used last",
		     path);
		break;
	case ADOPT_SECOND:
		fail(OLD_COPY "\"%s\" is another device or file, and may have the original: leave out \"journal\" to go on with that one",
		     path, old);
	}
	return EXIT_REFUSED;
}

static int store_path_of(struct stored *s, const char *path)
{
	snprintf(s->spec.journal, sizeof(s->spec.journal), "%s", path);
	return stored_write(s);
}

int adopt_device(struct ctl *ctl, struct stored *s, const char *path, struct adopted *a)
{
	const char *name = s->spec.name;
	struct paxosnl_group group;
	struct journal_facts named;
	struct device_stamp trial;
	bool runs;
	int rc;

	a->stamp = stamp_read(s);
	journal_examine(path, true, &named);
	rc = disk_check_place(ctl, path) ? : check_device(s, path, &a->stamp, &named) ? :
	     cluster_find(ctl, name, &group, &runs);
	if (rc)
		return rc;
	if (runs) {
		fail("the node still runs with \"%s\": run \"paxosctl group stop %s\", and repeat this",
		     s->spec.journal, name);
		return EXIT_REFUSED;
	}
	memcpy(a->before, s->spec.journal, sizeof(a->before));
	trial = verdict_trial(&a->stamp, &named);
	return store_path_of(s, path) ? : stamp_write(s, &trial);
}

int adopt_undo(struct ctl *ctl, const char *name, const struct adopted *a)
{
	const int lock = stored_lock(name);
	struct paxosnl_group group;
	bool runs = false;
	struct stored s;
	int rc = lock < 0 ? EXIT_USAGE : stored_read_keyless(name, &s) ? :
		 cluster_find(ctl, name, &group, &runs);

	if (runs)
		rc = group_remove(ctl, name, s.spec.journal);
	rc = rc ? : store_path_of(&s, a->before);
	if (!rc && a->stamp.known)
		rc = stamp_write(&s, &a->stamp);
	stored_unlock(lock);
	return rc;
}
