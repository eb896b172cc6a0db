// SPDX-License-Identifier: LGPL-2.1-or-later
/* A handle that was made from a channel, &paxosnl.source. It opens all others from that one. */
#include <errno.h>

#include "nl.h"

static int passed_refuse(struct paxosnl *nl)
{
	if (nl->source)
		return nl_error(nl, -EOPNOTSUPP, "a handle that was made from a channel cannot do this");
	nl_error(nl, -ENODEV, "the channel's group was stopped or deleted: get a new channel");
	nl->refused = true;
	return -ENODEV;
}

static int passed_open_like(struct paxosnl *nl, struct paxosnl **copy)
{
	(void)copy;
	return passed_refuse(nl);
}

static int passed_open_channel(struct paxosnl *nl, const char *group, uint32_t rights)
{
	(void)group;
	return nl->source ? channel_open_further(nl, rights) : passed_refuse(nl);
}

static bool passed_is_final(const struct paxosnl *nl, int error)
{
	(void)error;
	return !nl->source;
}

const struct mode passed_mode = {
	.refuse = passed_refuse,
	.open_like = passed_open_like,
	.open_channel = passed_open_channel,
	.is_final = passed_is_final,
	.bound = true,
};
