// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * The summary lies beside the group's sockets, because a container may have only that directory.
 * It counts while the helper has a write lock on it, so a refusal ends with the helper. That is a
 * lock of the process, which the helper's children do not inherit.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <sodium.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "netlink/access.h"
#include "netlink/nl.h"
#include "snapshot.h"
#include "summary.h"

#define SUMMARY_FILE	".kept"
#define ROOM_PATIENCE	3000	/* ms */
#define ROOM_LOOK	50

#define OPEN_LENGTH	offsetof(struct kept_summary, verdict)
#define READ_TRIES	3	/* a read may overlap a write */

static uint64_t summary_check(const struct kept_summary *s)
{
	static const uint8_t key[crypto_shorthash_KEYBYTES];
	const size_t head = sizeof(s->check);
	uint64_t check;

	crypto_shorthash((uint8_t *)&check, (const uint8_t *)s + head, sizeof(*s) - head, key);
	return check;
}

/* Returns the descriptor. Others get access last, because they could take the lock first. */
int summary_create(const char *group)
{
	const struct flock lock = { .l_type = F_WRLCK };
	const mode_t mask = umask(022);
	char path[PATH_MAX];
	int fd, rc;

	mkdir(access_root(), 0755);
	snprintf(path, sizeof(path), "%s/%s", access_root(), group);
	mkdir(path, 0755);
	umask(mask);
	snprintf(path, sizeof(path), "%s/%s/" SUMMARY_FILE, access_root(), group);
	unlink(path);
	fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd >= 0 && !fcntl(fd, F_SETLK, &lock) && !fchmod(fd, 0644))
		return fd;
	rc = -errno;
	if (fd >= 0)
		close(fd);
	return rc;
}

int summary_write(int fd, const struct kept_summary *s)
{
	const size_t length = s->verdict ? sizeof(*s) : OPEN_LENGTH;
	struct kept_summary sealed = *s;

	sealed.check = summary_check(s);
	return snapshot_write_at(fd, &sealed, length, 0) ? :
	       ftruncate(fd, (off_t)length) ? -errno : 0;
}

/* In a sandbox, the environment may name another node than the handle has. */
static const char *summary_path(const struct paxosnl *nl, const char *group, char path[PATH_MAX])
{
	const char *socket = nl->sandbox.socket, *slash = strrchr(socket, '/');

	if (!nl->access && slash)
		snprintf(path, PATH_MAX, "%.*s/" SANDBOX_RUN "/%s/" SUMMARY_FILE,
			 (int)(slash - socket), socket, group);
	else
		snprintf(path, PATH_MAX, "%s/%s/" SUMMARY_FILE,
			 nl->access ? nl->access->root : access_root(), group);
	return path;
}

/* Leaves @s zeroed if there is no summary of a running helper. */
static void summary_load(const char *path, struct kept_summary *s)
{
	const int fd = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	struct flock64 lock = { .l_type = F_RDLCK };
	const bool lives = fd >= 0 && !fcntl64(fd, F_OFD_GETLK, &lock) && lock.l_type == F_WRLCK;

	*s = (struct kept_summary){ .check = 0 };
	for (int i = 0; lives && i < READ_TRIES; i++) {
		if (pread(fd, s, sizeof(*s), 0) > 0 && s->check == summary_check(s))
			break;
		*s = (struct kept_summary){ .check = 0 };
	}
	if (fd >= 0)
		close(fd);
}

/* Returns false unless a helper keeps the values of the node @g. */
bool summary_read(const struct paxosnl *nl, const struct paxosnl_group *g, struct kept_summary *s)
{
	char path[PATH_MAX];

	if (g->trim_policy != PAXOS_TRIM_AUTO)
		return false;
	summary_load(summary_path(nl, g->name, path), s);
	return s->setting && s->group == g->id && s->node == g->node;
}

/* Only @s->verdict is valid if that is LIMIT_OPEN, which takes one system call to find out. */
void summary_read_refusal(const struct paxosnl *nl, const char *group, struct kept_summary *s)
{
	char path[PATH_MAX] UNINITIALIZED;
	struct stat file;

	s->verdict = LIMIT_OPEN;
	if (!stat(summary_path(nl, group, path), &file) && file.st_size > (off_t)OPEN_LENGTH)
		summary_load(path, s);
}

/* The caller has made room. Give the helper the time to notice, so that appends work here. */
void summary_await_room(const struct paxosnl *nl, const char *group)
{
	struct kept_summary s;

	for (int waited = 0; waited < ROOM_PATIENCE; waited += ROOM_LOOK) {
		summary_read_refusal(nl, group, &s);
		if (s.verdict == LIMIT_OPEN)
			return;
		poll(NULL, 0, ROOM_LOOK);
	}
}

const char *summary_cause(const struct kept_summary *s, char text[SUMMARY_TEXT])
{
	const bool is_full = s->full >> (s->node - 1) % PAXOS_NODE_MAX & 1;

	if (s->verdict == LIMIT_VOTERS && !is_full)
		snprintf(text, SUMMARY_TEXT,
			 "too few voters have room for more kept values, and node %d has none",
			 __builtin_ffsll((long long)s->full));
	else if (s->limit < s->setting)
		snprintf(text, SUMMARY_TEXT,
			 "the kept values take %" PRIu64
			 " bytes, and this host's disk has room for %" PRIu64 " more",
			 s->bytes, s->limit - MIN(s->bytes, s->limit));
	else
		snprintf(text, SUMMARY_TEXT,
			 "the kept values take %" PRIu64 " bytes, and this host's kept-size is %"
			 PRIu64, s->bytes, s->setting);
	return text;
}

const char *summary_remedy(const struct kept_summary *s, const char *group,
			   char text[SUMMARY_TEXT])
{
	const uint64_t enough = howmany(MAX(2 * s->setting, 4 * s->bytes), 1 << 20);
	char trim[160] = "", grow[128] = "free disk space";

	if (s->advised)
		snprintf(trim, sizeof(trim),
			 "delete the oldest, if all readers have them, with \"paxosctl log trim %s to %"
			 PRIu64 "\", or ", group, s->advised);
	if (s->limit == s->setting && 2 * s->bytes >= s->setting)
		snprintf(grow, sizeof(grow), "run \"paxosctl group set %s kept-size %" PRIu64 "M\"",
			 group, enough);
	else if (s->limit == s->setting)
		snprintf(grow, sizeof(grow), "free disk space or raise kept-size");
	snprintf(text, SUMMARY_TEXT,
		 "on each host, %s%s, or keep only the last N entries with \"paxosctl group set %s trim keep N\"",
		 trim, grow, group);
	return text;
}
