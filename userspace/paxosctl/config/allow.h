/* SPDX-License-Identifier: GPL-2.0 */
/* The permissions of the sockets of a group. */
#ifndef PAXOSCTL_ALLOW_H
#define PAXOSCTL_ALLOW_H

#include "netlink/access.h"
#include "util/paxosctl.h"

enum socket_kind { SOCKET_WRITE, SOCKET_READ, SOCKETS };

struct permission {
	uint32_t user;
	uint32_t group;
	uint32_t mode;
};

/**
 * struct allowed - the result of "service allow"
 * @socket: owner, group and mode of each socket
 * @size: bytes of the largest state that the service saves
 */
struct allowed {
	struct permission socket[SOCKETS];
	uint64_t size;
};

static inline const char *socket_name(enum socket_kind kind)
{
	return kind == SOCKET_WRITE ? PAXOS_ACCESS_WRITE : PAXOS_ACCESS_READ;
}

static inline uint32_t socket_rights(enum socket_kind kind)
{
	return PAXOS_CHANNEL_MAY_READ | (kind == SOCKET_WRITE ? PAXOS_CHANNEL_MAY_SUBMIT : 0);
}

/* allow.c */

int socket_address(const char *name, const char *file, struct sockaddr_un *address);
[[nodiscard]] int permission_apply(const char *path, const struct permission *p);
int allowed_read(const char *name, struct allowed *a);
bool allowed_transfer(const char *name);
void allowed_print(struct print *p, const struct allowed *a);
[[nodiscard]] int allowed_forget(struct ctl *ctl, const char *name);
int service_allow(struct ctl *ctl, int argc, char **argv);

/* holder.c */

/**
 * struct holder - the process that has made a connection
 * @user: its user
 * @group: its primary group
 * @count: number of its further groups
 * @groups: these groups
 */
struct holder {
	uid_t user;
	gid_t group;
	size_t count;
	gid_t *groups;
};

struct permission permission_of(const char *path);
int holder_read(int fd, struct holder *h);
bool holder_is_admitted(const struct holder *h, const struct permission *p);
int holder_lend(struct paxosnl_channel *ch, int fd, const char *name, enum socket_kind kind);
[[nodiscard]] int holders_revoke(struct ctl *ctl, const char *name, enum socket_kind kind,
				 const struct permission *p);

#endif /* PAXOSCTL_ALLOW_H */
