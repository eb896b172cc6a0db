// SPDX-License-Identifier: GPL-2.0
/* Network namespaces: enter one namespace by its name, or visit all namespaces of the machine. */
#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "paxosctl.h"

#define NETNS_DIR	"/run/netns"

/**
 * netns_switch - enter a network namespace
 * @name: its name, as "ip netns" shows it
 *
 * Sockets that this process opens from now on belong to that namespace.
 *
 * Return: an exit code.
 */
int netns_switch(const char *name)
{
	char path[4096];
	int fd, rc = EXIT_DONE;

	if (!*name || strchr(name, '/') || !strcmp(name, ".") ||
	    !strcmp(name, "..") || strlen(name) > NAME_MAX)
		return fail("invalid network namespace \"%s\": expected a name that \"ip netns\" shows",
			    name);
	snprintf(path, sizeof(path), "%s/%s", NETNS_DIR, name);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return fail("cannot open network namespace \"%s\": %s",
			    name, strerror(errno));
	if (setns(fd, CLONE_NEWNET))
		rc = fail("cannot enter network namespace \"%s\": %s",
			  name, strerror(errno));
	close(fd);
	return rc;
}

/**
 * struct netns_walk - state of netns_each()
 * @ctl: the context
 * @run: function to call in each namespace
 * @seen: inodes of the namespaces that were visited
 * @count: number of entries in @seen
 * @rc: the first exit code that was not EXIT_DONE
 */
struct netns_walk {
	struct ctl *ctl;
	int (*run)(struct ctl *ctl);
	ino_t *seen;
	size_t count;
	int rc;
};

/* Several paths may lead to the same namespace, so identify a namespace by its inode. */
static bool netns_is_new(struct netns_walk *walk, int fd)
{
	struct stat st;
	ino_t *seen;
	size_t i;

	if (fstat(fd, &st))
		return false;
	for (i = 0; i < walk->count; i++)
		if (walk->seen[i] == st.st_ino)
			return false;
	seen = realloc(walk->seen, (walk->count + 1) * sizeof(*seen));
	if (!seen) {
		walk->rc = fail("out of memory");
		return false;
	}
	walk->seen = seen;
	seen[walk->count++] = st.st_ino;
	return true;
}

/* A namespace or a process may end during the walk, so skip a path that cannot be opened. */
static void netns_visit(struct netns_walk *walk, const char *path, const char *kind,
			const char *name)
{
	struct ctl *ctl = walk->ctl;
	int fd = open(path, O_RDONLY | O_CLOEXEC), rc;

	if (fd < 0)
		return;
	if (netns_is_new(walk, fd) && !setns(fd, CLONE_NEWNET)) {
		/* A handle stays in the namespace in which it was opened. */
		paxosnl_close(ctl->nl);
		ctl->nl = NULL;
		snprintf(ctl->netns, sizeof(ctl->netns), "%s%s", kind, name);
		rc = ctl_open(ctl);
		if (!rc)
			rc = walk->run(ctl);
		if (!walk->rc)
			walk->rc = rc;
	}
	close(fd);
}

static void netns_visit_all(struct netns_walk *walk, const char *parent, const char *tail,
			    const char *kind)
{
	DIR *dir = opendir(parent);
	const struct dirent *entry;
	char path[4096];

	while (dir && !walk->rc && (entry = readdir(dir))) {
		/* In /proc, only names made of digits are processes. */
		if (*entry->d_name == '.' || (*tail && !isdigit((unsigned char)*entry->d_name)))
			continue;
		snprintf(path, sizeof(path), "%s/%s%s", parent, entry->d_name, tail);
		netns_visit(walk, path, kind, entry->d_name);
	}
	if (dir)
		closedir(dir);
}

/**
 * netns_each - call a function in each network namespace of the machine
 * @ctl: the context; before each call of @run, its fields nl and netns are set for the namespace
 * @run: the function; a return code other than EXIT_DONE ends the walk
 *
 * Afterwards this process may be in another namespace than before.
 *
 * Return: EXIT_DONE, or the exit code that ended the walk.
 */
int netns_each(struct ctl *ctl, int (*run)(struct ctl *ctl))
{
	struct netns_walk walk = { .ctl = ctl, .run = run };

	netns_visit_all(&walk, NETNS_DIR, "", "");
	netns_visit_all(&walk, "/proc", "/ns/net", "pid:");
	free(walk.seen);
	return walk.rc;
}
