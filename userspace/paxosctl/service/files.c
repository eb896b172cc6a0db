// SPDX-License-Identifier: GPL-2.0
/* Events for the files of the stored groups. */
#include <sys/inotify.h>
#include <unistd.h>

#include "service.h"

#define EVENTS	(IN_CREATE | IN_DELETE | IN_MOVE | IN_MOVE_SELF | IN_MODIFY | IN_ATTRIB | \
		 IN_ONLYDIR)

/* Call this each time before the files are read. Returns false if a change may have no event. */
bool files_watch(struct files *f)
{
	char path[PATH_MAX];

	if (f->fd < 0)
		f->fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	return inotify_add_watch(f->fd, stored_path("", "", path), EVENTS) >= 0;
}

/* Takes the events. */
bool files_have_changed(const struct files *f)
{
	bool changed = false;
	char events[4096];

	while (read(f->fd, events, sizeof(events)) > 0)
		changed = true;
	return changed;
}

void files_close(struct files *f)
{
	if (f->fd >= 0)
		close(f->fd);
	f->fd = -1;
}
