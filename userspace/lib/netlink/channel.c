// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Channels. A channel is a file descriptor through which a program submits values to a group and
 * reads the results of these submissions. One system call can both submit and read.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "nl.h"

/* @relayed: it belongs to a sandbox. That is so for a passed or lent channel in one, too. */
struct paxosnl_channel {
	int fd;
	bool relayed;
	char error[256];
};

static int channel_cb(struct paxosnl *nl, const struct nlmsghdr *nlh,
		      void *data)
{
	const struct nlattr *tb[PAXOS_A_CHANNEL_MAX + 1];
	int *fd = data;

	nl_parse(nlh, tb, PAXOS_A_CHANNEL_MAX);
	if (!nl_bytes(tb[PAXOS_A_CHANNEL_FD], fd, sizeof(*fd)) || *fd < 0)
		return nl_error(nl, -EBADMSG, NULL);
	return 0;
}

/*
 * Store the error of a call on @ch in the handle, and return it. If the group is gone, programs get
 * the same error as from netlink. But a handle that was made from a descriptor can reach no later
 * group, so it gets a final error, and stops keeping the module loaded.
 */
int channel_refused(struct paxosnl *nl, const struct paxosnl_channel *ch, int error)
{
	if (error == -ENODEV && nl_mode(nl)->bound) {
		paxosnl_channel_close(nl->source);
		nl->source = NULL;
		return nl_need_socket(nl);
	}
	if (error == -ENODEV)
		error = nl_error(nl, -ENOENT, "the group was stopped or deleted");
	else
		nl_error(nl, error, paxosnl_channel_error(ch));
	nl->refused = true;
	return error;
}

/* Make a copy of @fd the source of all channels of @nl. */
int channel_adopt(struct paxosnl *nl, int fd, struct paxos_channel_info *info)
{
	int rc;

	nl->source = calloc(1, sizeof(*nl->source));
	if (!nl->source)
		return nl_error(nl, -ENOMEM, NULL);
	nl->source->relayed = *nl->sandbox.root;
	nl->source->fd = fcntl(fd, F_DUPFD_CLOEXEC, 0);
	if (nl->source->fd < 0)
		return nl_errorf(nl, -errno, "cannot use descriptor %d: %m", fd);
	if (nl->source->relayed && !relay_may_be_channel(fd))
		return nl_errorf(nl, -ENOTTY, "descriptor %d is no channel of the sandbox", fd);
	*info = (struct paxos_channel_info){ .call.size = sizeof(*info) };
	rc = paxosnl_channel_call(nl->source, PAXOS_CHANNEL_INFO, &info->call);
	if (rc == -ENODEV)
		return channel_refused(nl, nl->source, rc);
	if (rc || !info->rights)
		return nl_errorf(nl, -ENOTTY, "descriptor %d is no channel", fd);
	return 0;
}

/* Get the descriptor of a channel that comes from the handle's source, or a negative errno. */
int channel_open_further(struct paxosnl *nl, uint32_t rights)
{
	struct paxos_channel_open o = { .call.size = sizeof(o), .rights = rights };
	const int rc = paxosnl_channel_call(nl->source, PAXOS_CHANNEL_OPEN, &o.call);

	return rc ? channel_refused(nl, nl->source, rc) : o.fd;
}

/* Likewise, by a netlink request. */
int channel_request(struct paxosnl *nl, const char *group, uint32_t rights)
{
	struct nlmsghdr *nlh = nl_request(nl, PAXOS_CMD_CHANNEL, 0);
	int fd = -1;

	mnl_attr_put_strz(nlh, PAXOS_A_CHANNEL_GROUP_NAME, group);
	mnl_attr_put_u32(nlh, PAXOS_A_CHANNEL_RIGHTS, rights);
	return nl_talk(nl, nlh, channel_cb, &fd) ? : fd;
}

int paxosnl_channel_open_rights(struct paxosnl *nl, const char *group, uint32_t rights,
				struct paxosnl_channel **chp)
{
	struct paxosnl_channel *ch = calloc(1, sizeof(*ch));
	const int fd = ch ? nl_mode(nl)->open_channel(nl, group, rights) :
			    nl_error(nl, -ENOMEM, NULL);

	*chp = NULL;
	if (!ch || fd < 0) {
		free(ch);
		return fd;
	}
	ch->fd = fd;
	ch->relayed = *nl->sandbox.root;
	*chp = ch;
	return 0;
}

int paxosnl_channel_open(struct paxosnl *nl, const char *group,
			 struct paxosnl_channel **chp)
{
	return paxosnl_channel_open_rights(nl, group, PAXOS_CHANNEL_MAY_SUBMIT, chp);
}

void paxosnl_channel_close(struct paxosnl_channel *ch)
{
	if (!ch)
		return;
	if (ch->fd >= 0)
		close(ch->fd);
	free(ch);
}

int paxosnl_channel_fd(const struct paxosnl_channel *ch)
{
	return ch->fd;
}

/* @text and @length are the fields of @arg that name the buffer for the reason of a failure. */
static int channel_ioctl(struct paxosnl_channel *ch, unsigned int request, void *arg, __u64 *text,
			 __u32 *length)
{
	bool ours = !*text;
	int rc = 0;

	if (ours) {
		ch->error[0] = '\0';
		*text = (uintptr_t)ch->error;
		*length = sizeof(ch->error);
	}
	if (ch->relayed)
		rc = relay_ioctl(ch->fd, request, arg);
	else if (ioctl(ch->fd, request, arg) < 0)
		rc = -errno;
	if (ours) {
		*text = 0;
		*length = 0;
		if (rc && !ch->error[0])
			snprintf(ch->error, sizeof(ch->error), "%s",
				 strerror(-rc));
	}
	return rc;
}

int paxosnl_channel_enter(struct paxosnl_channel *ch,
			  struct paxos_channel_enter *enter)
{
	return channel_ioctl(ch, PAXOS_CHANNEL_ENTER, enter, &enter->text, &enter->text_length);
}

int paxosnl_channel_call(struct paxosnl_channel *ch, unsigned int request,
			 struct paxos_channel_call *call)
{
	return channel_ioctl(ch, request, call, &call->text, &call->text_length);
}

const char *paxosnl_channel_error(const struct paxosnl_channel *ch)
{
	return ch->error;
}
