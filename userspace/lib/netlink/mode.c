// SPDX-License-Identifier: LGPL-2.1-or-later
/* The list of the modes, and that of a handle with a netlink socket. */
#include <string.h>

#include "nl.h"

/*
 * Longest wait for a reply, in ms. If the reply is not there at once, the kernel has probably
 * dropped it. The wait is short, because a proposer has to meet its own deadline.
 */
#define NL_REPLY_TIMEOUT	500

static int kernel_open_like(struct paxosnl *nl, struct paxosnl **copy)
{
	(void)nl;
	return paxosnl_open(copy);
}

const struct mode kernel_mode = {
	.read = kernel_read,
	.subscribe = kernel_subscribe,
	.select_group = kernel_select_group,
	.patience = NL_REPLY_TIMEOUT,
	.open_like = kernel_open_like,
	.open_channel = channel_request,
};

const struct mode *const modes[MODES] = {
	[MODE_KERNEL] = &kernel_mode,
	[MODE_PASSED] = &passed_mode,
	[MODE_SERVICE] = &service_mode,
	[MODE_SANDBOX] = &sandbox_mode,
};

/* Open a second handle that reaches the group in the same way as @nl, for another thread. */
int nl_open_like(struct paxosnl *nl, struct paxosnl **copy)
{
	const int rc = nl_mode(nl)->open_like(nl, copy);

	if (!rc)
		memcpy((*copy)->sandbox.root, nl->sandbox.root, sizeof(nl->sandbox.root));
	return rc;
}
