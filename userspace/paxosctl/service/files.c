// SPDX-License-Identifier: GPL-2.0
/* Events for the files that the service reads: the stored groups, and those of the older units. */
#include <errno.h>
#include <glob.h>
#include <string.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "service.h"

#define NAMES	(IN_CREATE | IN_DELETE | IN_MOVE | IN_MOVE_SELF | IN_ONLYDIR | IN_MASK_ADD)

/* If the directory is missing, watch the place where it would appear. */
static bool watch_directory(int fd, const char *directory)
{
	char path[PATH_MAX], *slash;

	snprintf(path, sizeof(path), "%s", directory);
	while (inotify_add_watch(fd, path, NAMES) < 0) {
		slash = strrchr(path, '/');
		if (errno != ENOENT || !slash)
			return false;
		*slash = '\0';
	}
	return true;
}

/* Call this each time before the files are read. Returns false if a change may have no event. */
bool files_watch(struct files *f)
{
	char path[PATH_MAX];
	glob_t wants;
	bool all;
	size_t i;
	int rc;

	if (f->fd < 0)
		f->fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	f->stored = inotify_add_watch(f->fd, stored_path("", "", path),
				      NAMES | IN_MODIFY | IN_ATTRIB);
	all = f->stored >= 0 && watch_directory(f->fd, stored_root()) &&
	      watch_directory(f->fd, "/run/systemd/units") &&
	      watch_directory(f->fd, "/etc/systemd/system");
	rc = glob("/etc/systemd/system/*.wants/", GLOB_NOSORT, NULL, &wants);
	for (i = 0; all && !rc && i < wants.gl_pathc; i++)
		all = watch_directory(f->fd, wants.gl_pathv[i]);
	globfree(&wants);
	return all && (!rc || rc == GLOB_NOMATCH);
}

/* Takes the events. One without a name is about a directory itself, or says that some are lost. */
bool files_have_changed(const struct files *f)
{
	char events[4096] __attribute__((aligned(__alignof__(struct inotify_event))));
	const struct inotify_event *e;
	bool changed = false;
	ssize_t length;
	const char *at;

	while ((length = read(f->fd, events, sizeof(events))) > 0) {
		for (at = events; at < events + length; at += sizeof(*e) + e->len) {
			e = (const void *)at;
			changed |= e->wd == f->stored || !e->len || e->mask & IN_ISDIR ||
				   strstr(e->name, "paxos") || strstr(e->name, ".conf");
		}
	}
	return changed;
}

void files_close(struct files *f)
{
	if (f->fd >= 0)
		close(f->fd);
	f->fd = -1;
}
