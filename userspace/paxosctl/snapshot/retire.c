// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl snapshot retire: the group goes on without its application. The helpers pass that on
 * with their search for an application, which needs the key, and works while the log is full. Then
 * an entry in the log clears the registry.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "application.h"
#include "ask.h"
#include "auto.h"
#include "driver/reader.h"
#include "netlink/nl.h"

#define RETIRE_TIMEOUT	15000	/* ms for the barrier, and for the entry */

/* Give the snapshot @s a second name, which no other file has. */
static int retire_keep(struct store *st, const struct snapshot *s)
{
	char path[PATH_MAX], kept[PATH_MAX], name[64];
	struct stat named, opened;
	unsigned int n = 0;

	snprintf(name, sizeof(name), "retired.%" PRIu64, s->instance);
	while (link(store_path(st, "snapshot", path), store_path(st, name, kept))) {
		if (errno != EEXIST || stat(kept, &named) || fstat(s->fd, &opened))
			return -errno;
		if (named.st_ino == opened.st_ino)
			break;
		snprintf(name, sizeof(name), "retired.%" PRIu64 ".%u", s->instance, ++n);
	}
	return store_sync(st->dir);
}

/* Replace the snapshot @s by the sessions of @newest. The store is locked. */
static int retire_state(struct store *st, struct snapshot *s, struct snapshot *newest)
{
	char path[PATH_MAX], to[PATH_MAX];
	struct paxosnl_sessions *t;
	int fd, rc;

	unlink(store_path(st, "new", path));
	fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
	if (fd < 0)
		return -errno;
	rc = paxosnl_sessions_open(&t, 1) ? : snapshot_read_sessions(newest, t) ? :
	     snapshot_write(fd, newest->base, t, NULL, NULL, NULL);
	if (!rc && s->has_state)
		rc = retire_keep(st, s);
	if (!rc && (fsync(fd) || rename(path, store_path(st, "snapshot", to))))
		rc = -errno;
	if (rc)
		unlink(path);
	paxosnl_sessions_close(t);
	close(fd);
	return rc;
}

static int retire_files(struct store *st, struct snapshot *s, struct snapshot *durable,
			uint64_t below)
{
	const uint64_t state = MAX(s->has_state ? s->instance : 0, durable->instance);
	int rc = 0;

	if (state && state < below)
		rc = retire_state(st, s, durable->instance > s->instance ? durable : s);
	/* An application that has saved since then is alive. */
	if (!rc && state < below)
		rc = store_forget_application(st);
	rc = rc ? : store_note_retired(st, below);
	if (rc)
		nl_errorf(st->nl, rc, "cannot retire the application in %s: %s", st->dir,
			  strerror(-rc));
	return rc;
}

/* Retire what the node has of an application below the instance @below, unless that was done. */
int retire_node(struct store *st, uint64_t below)
{
	struct snapshot s = { .fd = -1 }, durable = { .fd = -1 };
	int lock, rc = 0;

	if (below <= store_retired(st))
		return 0;
	lock = store_lock(st, "lock", LOCK_EX);
	if (lock < 0)
		return lock;
	if (below > store_retired(st)) {
		rc = store_find(st, &s);
		rc = rc && rc != -ENODATA ? rc : store_find_durable(st, &durable);
		rc = rc && rc != -ENODATA ? rc : retire_files(st, &s, &durable, below);
	}
	store_unlock(lock);
	snapshot_close(&durable);
	if (s.error)
		rc = store_unreadable(st, &s, s.error);
	snapshot_close(&s);
	return rc;
}

static int retire_member_cb(const struct paxosnl_member *member, void *list)
{
	if (!member_is_silent(member) && !member->stranger)
		((struct paxosnl_member *)list)[member->node - 1] = *member;
	return 0;
}

/* The helper of an earlier release would bring the application back. Returns an exit code. */
static int retire_check_members(struct store *st)
{
	struct paxosnl_member up[PAXOS_NODE_MAX] = { { 0 } };
	const struct paxosnl_member *m;
	struct holdings h;

	if (paxosnl_member_dump(st->nl, st->name, retire_member_cb, up))
		return fail_kernel(st->nl, "group \"%s\"", st->name);
	for (m = up; m < up + PAXOS_NODE_MAX; m++) {
		if (!m->node || ask_holdings_quickly(st, m, &h) != -EOPNOTSUPP)
			continue;
		fail("node %u runs an earlier release, which cannot retire an application: upgrade it first",
		     m->node);
		return EXIT_REFUSED;
	}
	return EXIT_DONE;
}

static int retire_group(struct store *st, uint64_t below)
{
	const int rc = retire_node(st, below);

	if (!rc)
		auto_tell_retirement(st);
	return rc;
}

static int retire_by_force(struct ctl *ctl, struct store *st)
{
	uint64_t instance;

	if (paxosnl_barrier(st->nl, st->name, RETIRE_TIMEOUT, &instance) ||
	    retire_group(st, instance + 1) ||
	    registry_submit(st, REGISTRY_RETIRE, RETIRE_TIMEOUT, &instance) ||
	    retire_group(st, instance + 1))
		return fail_kernel(st->nl, "cannot retire the application of \"%s\"", st->name);
	note(ctl, "each host that had a snapshot of the application keeps it, as %s/%s.node*/retired.*; the files of a service with durable positions are its only copy",
	     store_root(), st->name);
	return EXIT_DONE;
}

/* Returns 1 if this node or a member knows of an application, 0 if not, or a negative errno. */
static int retire_finds_application(struct store *st)
{
	struct registry registry;
	struct snapshot s;
	bool found;
	int rc;

	store_find_newest(st, &s);
	found = store_has_application(st, &s);
	snapshot_close(&s);
	if (found || auto_find_application(st))
		return 1;
	rc = registry_read(st->nl, st->name, &registry);
	return rc ? : !!registry.instance;
}

int retire_run(struct ctl *ctl, int argc, char **argv)
{
	char text[APPLICATION_TEXT], node[16] = "";
	bool force = false;
	struct arg args[] = {
		{ "force", ARG_FLAG, &force },
	};
	const char *name;
	struct store st;
	uint32_t host;
	int rc;

	rc = ctl_begin(ctl, argc, argv, &name, args, ARRAY_SIZE(args));
	if (rc)
		return rc;
	rc = store_init(&st, ctl->nl, name) ? : retire_finds_application(&st);
	if (rc < 0)
		return fail_kernel(ctl->nl, "group \"%s\"", name);
	if (!rc) {
		note(ctl, "\"%s\" has no application", name);
		return EXIT_DONE;
	}
	if (st.group.trim_policy != PAXOS_TRIM_AUTO) {
		fail("only \"trim auto\" retires an application: run \"paxosctl group set %s trim auto\" on each host first",
		     name);
		return EXIT_REFUSED;
	}
	if (force)
		return retire_check_members(&st) ? : retire_by_force(ctl, &st);
	host = application_describe(&st, text);
	if (host)
		snprintf(node, sizeof(node), " %u", host);
	fail("the application would lose the values after its last snapshot (%s%s): start it again, or add \"force\"",
	     text, node);
	return EXIT_REFUSED;
}
