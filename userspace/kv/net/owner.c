// SPDX-License-Identifier: GPL-2.0
/* The Unix user behind a loopback connection, and whether the server trusts that user (U10). */
#include <grp.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include "owner.h"
#include "url.h"

#define LOOPBACK_INDEX	1	/* of the device lo, in each network namespace */

static uid_t *allowed;
static size_t n_allowed;
static struct stat group_file, passwd_file;	/* when these were read */

static void copy_end(const union ip_address *end, uint32_t address[4], uint16_t *port)
{
	*port = end->v4.sin_port;
	if (end->any.sa_family == AF_INET)
		address[0] = end->v4.sin_addr.s_addr;
	else
		memcpy(address, &end->v6.sin6_addr, sizeof(end->v6.sin6_addr));
}

/* Without a connection from @local to @remote, the kernel reports a listener at @local. */
static bool find_socket(const union ip_address *local, const union ip_address *remote,
			struct inet_diag_msg *found)
{
	static int fd = -1;
	struct {
		struct nlmsghdr head;
		struct inet_diag_req_v2 body;
	} request = {
		.head = {
			.nlmsg_len = sizeof(request),
			.nlmsg_type = SOCK_DIAG_BY_FAMILY,
			.nlmsg_flags = NLM_F_REQUEST,
		},
		.body = {
			.sdiag_family = (uint8_t)local->any.sa_family,
			.sdiag_protocol = IPPROTO_TCP,
			.id.idiag_if = LOOPBACK_INDEX,
			.id.idiag_cookie = { INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE },
		},
	};
	struct {
		struct nlmsghdr head;
		struct inet_diag_msg body;
	} reply;

	if (fd < 0)
		fd = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
	if (fd < 0)
		return false;
	copy_end(local, request.body.id.idiag_src, &request.body.id.idiag_sport);
	copy_end(remote, request.body.id.idiag_dst, &request.body.id.idiag_dport);
	/* The kernel answers within send(). */
	if (send(fd, &request, sizeof(request), 0) < 0 ||
	    recv(fd, &reply, sizeof(reply), MSG_DONTWAIT) < (ssize_t)sizeof(reply) ||
	    reply.head.nlmsg_type != SOCK_DIAG_BY_FAMILY)
		return false;
	*found = reply.body;
	return true;
}

/* A socket that its program has closed has no inode, and may show the user id of root. */
static bool is_open_client(const struct inet_diag_msg *s)
{
	const bool has_shut_down = s->idiag_state == TCP_FIN_WAIT1 ||
				   s->idiag_state == TCP_FIN_WAIT2;

	return s->idiag_inode && (s->idiag_state == TCP_ESTABLISHED || has_shut_down);
}

uid_t owner_of_peer(int fd)
{
	union ip_address server = {}, client = {};
	socklen_t length = sizeof(server);
	struct inet_diag_msg found;

	if (getsockname(fd, &server.any, &length) || getpeername(fd, &client.any, &length) ||
	    !find_socket(&client, &server, &found) || !is_open_client(&found))
		return NO_OWNER;
	/* After a reset, the socket that was found may be a newer one with the same port. */
	return getpeername(fd, &client.any, &length) ? NO_OWNER : found.idiag_uid;
}

bool owners_are_known(int listener)
{
	union ip_address own = {};
	socklen_t length = sizeof(own);
	struct inet_diag_msg found;

	return !getsockname(listener, &own.any, &length) && find_socket(&own, &own, &found);
}

bool owner_is_allowed(uid_t owner)
{
	size_t i;

	for (i = 0; i < n_allowed; i++)
		if (allowed[i] == owner)
			return true;
	return false;
}

static void allow(uid_t user)
{
	allowed = reallocate(allowed, (n_allowed + 1) * sizeof(*allowed));
	allowed[n_allowed++] = user;
}

/* A directory service may be slow, so no client can make the server ask it. */
void owners_load(void)
{
	const struct passwd *user;
	const struct group *group;
	char **name;

	n_allowed = 0;
	allow(0);
	allow(geteuid());
	stat("/etc/group", &group_file);
	stat("/etc/passwd", &passwd_file);
	group = getgrnam(CLIENTS_GROUP);
	if (!group)
		return;
	for (name = group->gr_mem; *name; name++) {
		user = getpwnam(*name);
		if (user)
			allow(user->pw_uid);
	}
	/* A group does not list the users whose primary group it is. */
	setpwent();
	while ((user = getpwent()))
		if (user->pw_gid == group->gr_gid)
			allow(user->pw_uid);
	endpwent();
}

static bool has_changed(const char *path, const struct stat *then)
{
	struct stat now;

	if (stat(path, &now))
		return false;
	return now.st_ino != then->st_ino || now.st_size != then->st_size ||
	       now.st_ctim.tv_sec != then->st_ctim.tv_sec ||
	       now.st_ctim.tv_nsec != then->st_ctim.tv_nsec;
}

void owners_refresh(void)
{
	if (has_changed("/etc/group", &group_file) || has_changed("/etc/passwd", &passwd_file))
		owners_load();
}
