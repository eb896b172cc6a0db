// SPDX-License-Identifier: GPL-2.0
/*
 * unread GROUP: subscribe to the events of decided values, and let the socket's queue overflow.
 * Then send a request. The kernel has to drop the reply, because the queue is full. The request
 * must time out, although more events arrive. The caller must propose values all the time.
 */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

#include <paxosnl.h>

#define LIMIT	10	/* seconds until SIGALRM ends a request that hangs */

int main(int argc, char **argv)
{
	struct pollfd overflow = { };
	struct paxosnl_group group;
	const int size = 8192;
	struct paxosnl *nl;
	int rc;

	if (argc != 2 || paxosnl_open(&nl) || paxosnl_subscribe(nl, PAXOS_MCGRP_DECIDED))
		return 1;
	/* poll() reports the overflow as POLLERR. */
	overflow.fd = paxosnl_fd(nl);
	if (setsockopt(overflow.fd, SOL_SOCKET, SO_RCVBUF, &size, sizeof(size)) ||
	    poll(&overflow, 1, -1) != 1)
		return 1;
	alarm(LIMIT);
	rc = paxosnl_group_get(nl, argv[1], &group);
	printf("the request returned %d\n", rc);
	paxosnl_close(nl);
	return rc != -ETIMEDOUT;
}
