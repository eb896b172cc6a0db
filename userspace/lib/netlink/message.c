// SPDX-License-Identifier: LGPL-2.1-or-later
/* The paths of the service's sockets, and messages on them. Both sides use these functions. */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "access.h"
#include "nl.h"

union control {
	struct cmsghdr head;
	char bytes[CMSG_SPACE(sizeof(int))];
};

const char *access_root(void)
{
	static __thread char inside[SANDBOX_PATH_MAX];
	const char *root = secure_getenv("PAXOS_RUN_DIR");

	if (sandbox_root()) {
		sandbox_path(inside, sandbox_node(), SANDBOX_RUN);
		return inside;
	}
	return root && *root ? root : "/run/paxos";
}

/* With an empty @file, this is the group's directory. Returns 0, -EINVAL or -ENAMETOOLONG. */
int access_address_in(const char *root, const char *group, const char *file,
		      struct sockaddr_un *address)
{
	const size_t length = strlen(group);

	*address = (struct sockaddr_un){ .sun_family = AF_UNIX };
	if (!length || length > PAXOS_NAME_MAX || strchr(group, '/') || !strcmp(group, ".") ||
	    !strcmp(group, ".."))
		return -EINVAL;
	if (snprintf(address->sun_path, sizeof(address->sun_path), "%s/%s/%s", root, group, file) >=
	    (int)sizeof(address->sun_path))
		return -ENAMETOOLONG;
	return 0;
}

int access_address(const char *group, const char *file, struct sockaddr_un *address)
{
	return access_address_in(access_root(), group, file, address);
}

/* Move all bytes of @msg within @timeout ms. Neither signals nor single bytes extend that time. */
static int message_move(int fd, struct msghdr *msg, short events, int *passed, int timeout)
{
	const uint64_t end = nl_now() / 1000 + (uint64_t)timeout;
	struct iovec *iov = msg->msg_iov;
	const struct cmsghdr *head;
	uint64_t now;
	ssize_t n;

	while (iov->iov_len) {
		n = events == POLLOUT ? sendmsg(fd, msg, MSG_DONTWAIT | MSG_NOSIGNAL) :
					recvmsg(fd, msg, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
		if (!n || (n < 0 && errno != EAGAIN))
			return !n || errno == EPIPE ? -ECONNRESET : -errno;
		if (n < 0) {
			now = nl_now() / 1000;
			if (now >= end)
				return -ETIMEDOUT;
			poll(&(struct pollfd){ fd, events }, 1, (int)(end - now));
			continue;
		}
		head = passed ? CMSG_FIRSTHDR(msg) : NULL;
		if (head && head->cmsg_level == SOL_SOCKET && head->cmsg_type == SCM_RIGHTS)
			memcpy(passed, CMSG_DATA(head), sizeof(*passed));
		msg->msg_control = NULL;
		msg->msg_controllen = 0;
		*iov = (struct iovec){ (char *)iov->iov_base + n, iov->iov_len - (size_t)n };
	}
	return 0;
}

/* Send bytes, and the descriptor @passed unless it is -1. -ECONNRESET = the peer is gone. */
int access_send(int fd, const void *bytes, size_t length, int passed, int timeout)
{
	struct iovec iov = { (void *)bytes, length };
	struct msghdr msg = { .msg_iov = &iov, .msg_iovlen = 1 };
	union control control = { .bytes = { 0 } };

	if (passed >= 0) {
		control.head.cmsg_len = CMSG_LEN(sizeof(passed));
		control.head.cmsg_level = SOL_SOCKET;
		control.head.cmsg_type = SCM_RIGHTS;
		memcpy(CMSG_DATA(&control.head), &passed, sizeof(passed));
		msg.msg_control = &control;
		msg.msg_controllen = sizeof(control);
	}
	return message_move(fd, &msg, POLLOUT, NULL, timeout);
}

/*
 * Receive exactly @length bytes. If a descriptor comes with them, store it in *@passed, even after
 * an error. The kernel drops all others, and all if @passed is NULL.
 */
int access_receive(int fd, void *bytes, size_t length, int *passed, int timeout)
{
	struct iovec iov = { bytes, length };
	struct msghdr msg = { .msg_iov = &iov, .msg_iovlen = 1 };
	union control control;

	if (passed) {
		msg.msg_control = &control;
		msg.msg_controllen = CMSG_LEN(sizeof(*passed));
	}
	return message_move(fd, &msg, POLLIN, passed, timeout);
}
