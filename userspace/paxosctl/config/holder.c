// SPDX-License-Identifier: GPL-2.0
/*
 * The holders of connections and channels. The kernel checks the permission of a socket only at
 * connect(), so these functions judge a holder again after a change.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include "allow.h"
#include "host.h"

/* Safe in a signal handler. A socket that is gone admits only root. */
struct permission permission_of(const char *path)
{
	struct stat file;

	if (lstat(path, &file))
		return (struct permission){ .mode = 0 };
	return (struct permission){ file.st_uid, file.st_gid, file.st_mode & 0777 };
}

/* Get the ids that the peer of @fd had at its connect(). The caller frees @h->groups. */
int holder_read(int fd, struct holder *h)
{
	socklen_t length = sizeof(struct ucred);
	struct ucred creds;

	*h = (struct holder){ .groups = NULL };
	if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &creds, &length))
		return -errno;
	h->user = creds.uid;
	h->group = creds.gid;
	length = 0;
	if (getsockopt(fd, SOL_SOCKET, SO_PEERGROUPS, NULL, &length) && errno != ERANGE)
		return -errno;
	if (!length)
		return 0;
	h->groups = malloc(length);
	if (!h->groups || getsockopt(fd, SOL_SOCKET, SO_PEERGROUPS, h->groups, &length))
		return -errno;
	h->count = length / sizeof(*h->groups);
	return 0;
}

static bool holder_is_in(const struct holder *h, uint32_t group)
{
	size_t i;

	for (i = 0; i < h->count; i++)
		if (h->groups[i] == group)
			return true;
	return h->group == group;
}

bool holder_is_admitted(const struct holder *h, const struct permission *p)
{
	const uint32_t bit = h->user == p->user ? 0200 : holder_is_in(h, p->group) ? 0020 : 0002;

	return !h->user || p->mode & bit;
}

/*
 * Tell the kernel that the peer of @fd gets the further channels of @ch. It keeps one of the peer's
 * groups: that of the socket if possible. Returns 0 or a negative errno.
 */
int holder_lend(struct paxosnl_channel *ch, int fd, const char *name, enum socket_kind kind)
{
	struct paxos_channel_holder to = { .call.size = sizeof(to) };
	struct sockaddr_un address;
	struct holder h;
	int rc = holder_read(fd, &h) ? : access_address(name, socket_name(kind), &address);

	if (!rc && h.user) {
		to.user = h.user;
		to.group = permission_of(address.sun_path).group;
		if (!holder_is_in(&h, to.group))
			to.group = h.group;
		rc = paxosnl_channel_call(ch, PAXOS_CHANNEL_LEND, &to.call);
	}
	free(h.groups);
	return rc;
}

/* End the channels of those whom @p does not admit. Returns -ENOENT if there is no such group. */
int holders_revoke(struct ctl *ctl, const char *name, enum socket_kind kind,
		   const struct permission *p)
{
	struct paxos_channel_holder kept = {
		.call.size = sizeof(kept),
		.user = p->mode & 0200 ? p->user : PAXOS_CHANNEL_NO_ID,
		.group = p->mode & 0020 ? p->group : PAXOS_CHANNEL_NO_ID,
	};
	struct paxosnl_channel *ch = NULL;
	int rc;

	if ((p->mode & 0222) == 0222)
		return 0;
	rc = ctl->nl ? 0 : module_is_loaded() ? paxosnl_open(&ctl->nl) : -ENOENT;
	rc = rc ? : paxosnl_channel_open_rights(ctl->nl, name, socket_rights(kind), &ch) ? :
	     paxosnl_channel_call(ch, PAXOS_CHANNEL_REVOKE, &kept.call);
	paxosnl_channel_close(ch);
	return rc == -ENODEV ? -ENOENT : rc;
}
