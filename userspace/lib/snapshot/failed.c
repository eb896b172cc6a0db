// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Two files in the store tell "group health" that an application has failed. "failed" is for the
 * one that saves the node's state, and "failed-reader" for the last other one. A file stays until
 * an application of that kind and label has passed the instance.
 */
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <unistd.h>

#include "netlink/access.h"
#include "netlink/nl.h"
#include "snapshot.h"

const char *store_failed_file(bool saves)
{
	return saves ? "failed" : "failed-reader";
}

/* Returns -ENODATA if no failure of this group is recorded. */
int store_find_failed(const struct store *st, bool saves, struct failed *f)
{
	const struct paxosnl_group *g = &st->group;
	char path[PATH_MAX];
	const int fd = open(store_path(st, store_failed_file(saves), path),
			    O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	const ssize_t got = fd < 0 ? -1 : read(fd, f, sizeof(*f));
	const int rc = got < 0 && errno != ENOENT ? -errno : -ENODATA;

	if (fd >= 0)
		close(fd);
	if (got != sizeof(*f))
		return rc;
	/* Only a new group has neither of the two. A caller without privileges cannot tell. */
	if (g->has_incarnation && memcmp(f->identity, g->identity, sizeof(f->identity)) &&
	    memcmp(f->incarnation, g->incarnation, sizeof(f->incarnation)))
		return -ENODATA;
	f->label.name[PAXOSNL_NAME_MAX] = '\0';
	f->label.topic[PAXOSNL_NAME_MAX] = '\0';
	return 0;
}

static int failed_send(const struct store *st, uint32_t op, bool saves, uint64_t instance,
		       const struct label *label, uint64_t *number)
{
	struct paxos_access_request request = {
		PAXOS_ACCESS_VERSION, op, instance | (saves ? 0 : PAXOS_ACCESS_READER),
	};
	struct paxos_access_reply reply;
	int fd;

	if (access_reads_only(st->nl))
		return -EPERM;
	memcpy(request.identity, st->group.identity, sizeof(request.identity));
	memcpy(request.label, label, sizeof(*label));
	fd = access_call(st->nl, &request, &reply, NULL);
	if (fd < 0)
		return fd;
	close(fd);
	*number = reply.number;
	return 0;
}

int store_note_failed(struct store *st, bool saves, uint64_t instance, const struct label *label)
{
	struct failed f = { .instance = instance, .label = *label };
	const char *file = store_failed_file(saves);
	char path[PATH_MAX];
	int fd, rc;

	if (nl_mode(st->nl)->served)
		return failed_send(st, PAXOS_ACCESS_FAILED, saves, instance, label, &instance);
	if (nl_mode(st->nl)->bound)
		return nl_need_socket(st->nl);
	/* This makes the directory and the file. */
	fd = store_lock(st, file, LOCK_SH | LOCK_NB);
	if (fd < 0)
		return fd;
	close(fd);
	memcpy(f.identity, st->group.identity, sizeof(f.identity));
	memcpy(f.incarnation, st->group.incarnation, sizeof(f.incarnation));
	fd = open(store_path(st, file, path), O_WRONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	rc = fd < 0 ? -errno : snapshot_write_at(fd, &f, sizeof(f), 0);
	if (fd >= 0)
		close(fd);
	return rc ? nl_errorf(st->nl, rc, "cannot write %s: %s", path, strerror(-rc)) : 0;
}

/* Sets *@ahead to the instance of a failure or rejected snapshot that is still to pass, or to 0. */
int store_note_passed(struct store *st, bool saves, uint64_t instance, const struct label *label,
		      uint64_t *ahead)
{
	char path[PATH_MAX];
	struct failed f;

	*ahead = 0;
	if (nl_mode(st->nl)->served)
		return failed_send(st, PAXOS_ACCESS_PASSED, saves, instance, label, ahead);
	if (saves)
		*ahead = store_end_rejections(st, instance, label);
	if (store_find_failed(st, saves, &f))
		return 0;
	/* A node has only one state, so a new label there is the successor of the old one. */
	if (!saves && (strcmp(f.label.name, label->name) || strcmp(f.label.topic, label->topic)))
		return 0;
	if (instance < f.instance)
		*ahead = *ahead ? MIN(*ahead, f.instance) : f.instance;
	else
		unlink(store_path(st, store_failed_file(saves), path));
	return 0;
}
