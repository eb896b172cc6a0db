// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of subscriptions to events. The caller of the first four commands must unload the module.
 * The program must then get -ENODEV from the library.
 *
 * events wait: wait for events without a time limit.
 * events poll: wait in poll(), and read events with a timeout of 0.
 * events full: let the socket overflow, and read events after the standard input has ended.
 * events late: open a handle, and subscribe after the standard input has ended.
 * events keep GROUP: subscribe while an event is in the socket. That event must not be lost.
 * events crowd COUNT: subscribe to decisions with COUNT sockets, and wait for a signal.
 */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <paxosnl.h>

static int count_results(const struct paxosnl_event *event, void *data)
{
	unsigned int *results = data;

	*results += event->type == PAXOS_CMD_SUBMITTED_NTF;
	return 0;
}

static int wait_for_unloading(struct paxosnl *nl, bool polls)
{
	struct pollfd fd = { .fd = paxosnl_fd(nl), .events = POLLIN };
	int rc = paxosnl_subscribe(nl, PAXOS_MCGRP_EVENTS);
	unsigned int results = 0;

	if (rc)
		return 1;
	puts("subscribed");
	while (!(rc = paxosnl_event_read(nl, polls ? 0 : -1, count_results, &results)))
		if (polls)
			poll(&fd, 1, -1);
	/* A second call must report the error again, and must not wait. */
	return rc != -ENODEV || paxosnl_event_read(nl, -1, count_results, &results) != -ENODEV;
}

static void wait_for_caller(void)
{
	puts("ready");
	while (getchar() != EOF)
		;
}

static int read_late(struct paxosnl *nl)
{
	unsigned int results = 0;
	const int size = 1;

	if (paxosnl_subscribe(nl, PAXOS_MCGRP_EVENTS) ||
	    setsockopt(paxosnl_fd(nl), SOL_SOCKET, SO_RCVBUF, &size, sizeof(size)))
		return 1;
	wait_for_caller();
	return paxosnl_event_read(nl, 0, count_results, &results) != -ENOBUFS ||
	       paxosnl_event_read(nl, 0, count_results, &results) != -ENODEV;
}

static int subscribe_late(struct paxosnl *nl)
{
	wait_for_caller();
	return paxosnl_subscribe(nl, PAXOS_MCGRP_EVENTS) != -ENODEV;
}

static int keep_event(struct paxosnl *nl, const char *group)
{
	struct pollfd fd = { .fd = paxosnl_fd(nl), .events = POLLIN };
	const struct iovec value = { "kept", 4 };
	unsigned int results = 0;
	uint32_t request;

	if (paxosnl_submit(nl, group, (uint64_t)getpid(), 1, &value, 1, &request) ||
	    poll(&fd, 1, -1) != 1 || paxosnl_subscribe(nl, PAXOS_MCGRP_EVENTS) ||
	    paxosnl_event_read(nl, 0, count_results, &results))
		return 1;
	printf("%u results\n", results);
	return results != 1;
}

static int subscribe_crowd(long count)
{
	struct paxosnl *nl;

	while (count--)
		if (paxosnl_open(&nl) || paxosnl_subscribe(nl, PAXOS_MCGRP_DECIDED))
			return 1;
	puts("subscribed");
	return pause();
}

int main(int argc, char **argv)
{
	struct paxosnl *nl;
	int rc;

	if (argc < 2 || paxosnl_open(&nl))
		return 1;
	setlinebuf(stdout);
	if (!strcmp(argv[1], "keep") && argc == 3)
		rc = keep_event(nl, argv[2]);
	else if (!strcmp(argv[1], "crowd") && argc == 3)
		rc = subscribe_crowd(atol(argv[2]));
	else if (!strcmp(argv[1], "full"))
		rc = read_late(nl);
	else if (!strcmp(argv[1], "late"))
		rc = subscribe_late(nl);
	else
		rc = wait_for_unloading(nl, !strcmp(argv[1], "poll"));
	printf("last error: %s\n", paxosnl_error(nl));
	paxosnl_close(nl);
	return rc;
}
