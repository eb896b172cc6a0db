// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * A handle whose node runs in "paxosctl sandbox". PAXOS_SANDBOX alone chooses this mode, and then
 * excludes the module, so neither ever stands in for the other.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "nl.h"

#define SANDBOX_PATIENCE	30000	/* ms; no reply is lost, but the host may be busy */

/* Returns the directory of the sandbox that this process is in, or NULL. */
const char *sandbox_root(void)
{
	const char *root = secure_getenv("PAXOS_SANDBOX");

	return root && *root ? root : NULL;
}

const char *sandbox_node(void)
{
	const char *node = secure_getenv("PAXOS_NODE");

	return node && *node ? node : "1";
}

/* The process must be in a sandbox. A path that is too long becomes one that leads nowhere. */
void sandbox_path(char path[SANDBOX_PATH_MAX], const char *node, const char *file)
{
	if (snprintf(path, SANDBOX_PATH_MAX, "%s/%s/%s", sandbox_root(), node, file) >=
	    SANDBOX_PATH_MAX)
		snprintf(path, SANDBOX_PATH_MAX, "/dev/null/");
}

int sandbox_ask(struct paxosnl *nl, enum sandbox_op op, uint32_t number)
{
	struct nlmsghdr *nlh = nl_request(nl, (uint8_t)op, 0);

	nlh->nlmsg_type = SANDBOX_OWN;
	mnl_attr_put_u32(nlh, 1, number);
	return nl_talk(nl, nlh, NULL, NULL);
}

static int sandbox_dial(struct paxosnl *nl)
{
	const int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
	struct sockaddr_un to = { .sun_family = AF_UNIX };
	int rc;

	if (fd < 0)
		return -errno;
	memcpy(to.sun_path, nl->sandbox.socket, sizeof(to.sun_path));
	rc = (int)TEMP_FAILURE_RETRY(connect(fd, (const struct sockaddr *)&to, sizeof(to)));
	nl->socket = rc ? NULL : mnl_socket_fdopen(fd);
	if (nl->socket)
		return 0;
	/* To programs, ENOENT would mean that the module is not loaded. */
	rc = errno == ENOENT || errno == ENOTDIR ? -ECONNREFUSED : -errno;
	close(fd);
	return rc;
}

static int sandbox_open_at(struct paxosnl **nlp, const struct nl_sandbox *at)
{
	struct paxosnl *nl;
	int rc = nl_open_as(&nl, MODE_SANDBOX);

	*nlp = NULL;
	if (rc)
		return rc;
	memcpy(nl->sandbox.socket, at->socket, sizeof(at->socket));
	nl->sandbox.restricted = at->restricted;
	nl->sandbox.lent = -1;
	nl->family = SANDBOX_FAMILY;
	nl->mcgrps[0] = (struct nl_mcgrp){ PAXOS_MCGRP_DECIDED, 0 };
	nl->mcgrps[1] = (struct nl_mcgrp){ PAXOS_MCGRP_EVENTS, 1 };
	rc = sandbox_dial(nl) ? : sandbox_ask(nl, SANDBOX_OP_HELLO, SANDBOX_VERSION) ? :
	     at->restricted ? sandbox_ask(nl, SANDBOX_OP_RESTRICT, 0) : 0;
	if (rc)
		paxosnl_close(nl);
	else
		*nlp = nl;
	return rc;
}

int sandbox_open(struct paxosnl **nlp, const char *node, bool restricted)
{
	struct nl_sandbox at = { .restricted = restricted };

	sandbox_path(at.socket, node, SANDBOX_SOCKET);
	return sandbox_open_at(nlp, &at);
}

/* Open the handle that the environment describes. */
int sandbox_open_own(struct paxosnl **nlp)
{
	const char *restricted = secure_getenv("PAXOS_UNPRIVILEGED");

	return sandbox_open(nlp, sandbox_node(), restricted && !strcmp(restricted, "1"));
}

static int sandbox_open_like(struct paxosnl *nl, struct paxosnl **copy)
{
	return sandbox_open_at(copy, &nl->sandbox);
}

static ssize_t sandbox_read(struct paxosnl *nl, int flags)
{
	const struct nlmsghdr *nlh = (const struct nlmsghdr *)nl->buffer;
	struct iovec iov = { nl->buffer, NL_BUFFER_SIZE };
	const ssize_t length = relay_receive(paxosnl_fd(nl), &iov, 1, &nl->sandbox.lent, flags);

	if (length < 0 || (length && nlh->nlmsg_type != NLMSG_OVERRUN))
		return length;
	errno = length ? ENOBUFS : ECONNRESET;
	return -1;
}

static int sandbox_subscribe(struct paxosnl *nl, uint32_t id)
{
	return sandbox_ask(nl, SANDBOX_OP_SUBSCRIBE, id);
}

/* The number in the reply means nothing here, because the descriptor comes beside it. */
static int sandbox_open_channel(struct paxosnl *nl, const char *group, uint32_t rights)
{
	const int rc = channel_request(nl, group, rights), fd = nl->sandbox.lent;

	nl->sandbox.lent = -1;
	if (rc >= 0)
		return fd >= 0 ? fd : nl_error(nl, -EMFILE, NULL);
	if (fd >= 0)
		close(fd);
	return rc;
}

const struct mode sandbox_mode = {
	.read = sandbox_read,
	.subscribe = sandbox_subscribe,
	.patience = SANDBOX_PATIENCE,
	.open_like = sandbox_open_like,
	.open_channel = sandbox_open_channel,
};
