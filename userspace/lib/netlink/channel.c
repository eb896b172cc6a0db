// SPDX-License-Identifier: GPL-2.0
/*
 * Channels. A channel is a file descriptor through which a program submits values to a group and
 * reads the results of these submissions. One system call can both submit and read.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "nl.h"

struct paxosnl_channel {
	int fd;
	char error[256];
};

static int channel_cb(struct paxosnl *nl, const struct nlmsghdr *nlh,
		      void *data)
{
	const struct nlattr *tb[PAXOS_A_CHANNEL_MAX + 1];
	struct paxosnl_channel *ch = data;

	nl_parse(nlh, tb, PAXOS_A_CHANNEL_MAX);
	if (!nl_bytes(tb[PAXOS_A_CHANNEL_FD], &ch->fd, sizeof(ch->fd)) ||
	    ch->fd < 0)
		return nl_error(nl, -EBADMSG, NULL);
	return 0;
}

int paxosnl_channel_open(struct paxosnl *nl, const char *group,
			 struct paxosnl_channel **chp)
{
	struct nlmsghdr *nlh = nl_request(nl, PAXOS_CMD_CHANNEL, 0);
	struct paxosnl_channel *ch = calloc(1, sizeof(*ch));
	int rc;

	*chp = NULL;
	if (!ch)
		return nl_error(nl, -ENOMEM, NULL);
	mnl_attr_put_strz(nlh, PAXOS_A_CHANNEL_GROUP_NAME, group);
	rc = nl_talk(nl, nlh, channel_cb, ch);
	if (rc) {
		free(ch);
		return rc;
	}
	*chp = ch;
	return 0;
}

void paxosnl_channel_close(struct paxosnl_channel *ch)
{
	if (!ch)
		return;
	close(ch->fd);
	free(ch);
}

int paxosnl_channel_fd(const struct paxosnl_channel *ch)
{
	return ch->fd;
}

int paxosnl_channel_enter(struct paxosnl_channel *ch,
			  struct paxos_channel_enter *enter)
{
	bool ours = !enter->text;
	int rc = 0;

	if (ours) {
		ch->error[0] = '\0';
		enter->text = (uintptr_t)ch->error;
		enter->text_length = sizeof(ch->error);
	}
	if (ioctl(ch->fd, PAXOS_CHANNEL_ENTER, enter) < 0)
		rc = -errno;
	if (ours) {
		enter->text = 0;
		enter->text_length = 0;
		if (rc && !ch->error[0])
			snprintf(ch->error, sizeof(ch->error), "%s",
				 strerror(-rc));
	}
	return rc;
}

const char *paxosnl_channel_error(const struct paxosnl_channel *ch)
{
	return ch->error;
}
