// SPDX-License-Identifier: GPL-2.0
/*
 * The groups of all network namespaces of this host, which share one module.
 */
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "reload.h"

static bool host_copy(const char **text)
{
	if (!*text)
		return true;
	*text = strdup(*text);
	return *text;
}

static int host_add_group(const struct paxosnl_group *group, void *data)
{
	struct reload *r = data;
	struct local *g;

	if (r->netns < 0)
		r->netns = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
	g = r->netns < 0 ? NULL : calloc(1, sizeof(*g));
	if (!g)
		return -errno;
	g->next = r->groups;
	r->groups = g;
	g->netns = r->netns;
	snprintf(g->name, sizeof(g->name), "%s", group->name);
	/* netns_each() calls a namespace without a name after one of its processes. */
	snprintf(g->label, sizeof(g->label),
		 strcmp(r->ctl.netns, "pid:1") ? "group \"%s\" in netns %s" : "group \"%s\"",
		 group->name, r->ctl.netns);
	g->group = *group;
	g->group.name = g->name;
	/* Copy each text even after a failure, because host_free_groups() frees all three. */
	return host_copy(&g->group.journal_file) + host_copy(&g->group.key_file) +
	       host_copy(&g->group.why) == 3 ? 0 : -ENOMEM;
}

static int host_find_in_netns(struct ctl *ctl)
{
	struct reload *r = (struct reload *)((char *)ctl - offsetof(struct reload, ctl));
	int error;

	r->netns = -1;
	error = paxosnl_group_dump(ctl->nl, host_add_group, r);
	if (error)
		return fail("cannot list the groups in netns %s: %s", ctl->netns, strerror(-error));
	if (paxosnl_interrupted(ctl->nl))
		return fail("the groups changed while they were read, run the command again");
	return EXIT_DONE;
}

int host_find_groups(struct reload *r)
{
	const int rc = netns_each(&r->ctl, host_find_in_netns);

	host_leave(r);
	return rc;
}

void host_free_groups(struct reload *r)
{
	struct local *g;

	while ((g = r->groups)) {
		r->groups = g->next;
		if (!g->next || g->next->netns != g->netns)
			close(g->netns);
		free((char *)g->group.journal_file);
		free((char *)g->group.key_file);
		free((char *)g->group.why);
		free(g);
	}
}

/* Returns a handle in the namespace of @g, which is also r->ctl.nl, or NULL after an error. */
struct paxosnl *host_enter(struct reload *r, const struct local *g)
{
	if (r->ctl.nl && r->netns == g->netns)
		return r->ctl.nl;
	host_leave(r);
	r->netns = g->netns;
	if (!setns(g->netns, CLONE_NEWNET))
		paxosnl_open(&r->ctl.nl);
	return r->ctl.nl;
}

void host_leave(struct reload *r)
{
	paxosnl_close(r->ctl.nl);
	r->ctl.nl = NULL;
	setns(r->home, CLONE_NEWNET);
}

/* Sleep, and take the signals that have come. Returns false if any has come during this run. */
bool host_pause(struct reload *r, unsigned int ms)
{
	struct timespec pause = { ms / 1000, ms % 1000 * 1000000L };

	while (sigtimedwait(&r->signals, NULL, &pause) > 0) {
		r->interrupted = true;
		pause = (struct timespec){ 0 };
	}
	return !r->interrupted;
}
