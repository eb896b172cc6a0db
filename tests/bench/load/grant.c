// SPDX-License-Identifier: GPL-2.0
/*
 * Makes the local node the leader of a group: gets a ballot, waits for a quorum of promises, and
 * grants the ballot to the kernel. A real candidate must also finish the instances that an earlier
 * leader left undecided. The benchmarks leave no such instances, so that step is omitted here.
 */
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>

#include <paxosnl.h>

#include "grant.h"

#define EVENT_WAIT_MS	100
#define TRIES		50

/**
 * struct promises - promises for a ballot
 * @ballot: the ballot
 * @quorum: true after a quorum has promised
 */
struct promises {
	uint64_t ballot;
	bool quorum;
};

static struct paxosnl *holder;
static uint64_t *ballots;

static void complain(struct paxosnl *nl, const char *what)
{
	fprintf(stderr, "bench: %s: %s\n", what, paxosnl_error(nl));
	exit(1);
}

static int handle_event(const struct paxosnl_event *event, void *data)
{
	struct promises *promises = data;

	if (event->type == PAXOS_CMD_GRANT_NTF) {
		fprintf(stderr, "bench: the grant of %s ended: %s\n", event->grant_end.group,
			paxosnl_grant_end_name(event->grant_end.why));
		exit(1);
	}
	if (event->type == PAXOS_CMD_PROMISE_NTF && event->promise.ballot == promises->ballot &&
	    event->promise.quorum)
		promises->quorum = true;
	return 0;
}

uint64_t grant_take(struct paxosnl *nl, const char *group)
{
	struct paxosnl_ballot ballot;
	struct promises promises = { };
	unsigned int tries;

	if (paxosnl_ballot_get(nl, group, 0, &ballot))
		complain(nl, "no ballot");
	promises.ballot = ballot.ballot;
	if (paxosnl_ballot_prepare(nl, group, ballot.ballot, ballot.next, false))
		complain(nl, "cannot prepare");
	for (tries = 0; !promises.quorum; tries++)
		if (tries == TRIES ||
		    paxosnl_event_read(nl, EVENT_WAIT_MS, handle_event, &promises))
			complain(nl, "no promises");
	if (paxosnl_ballot_grant(nl, group, ballot.ballot, ballot.next))
		complain(nl, "no grant");
	return ballot.ballot;
}

void grant_renew(struct paxosnl *nl, const char *group, uint64_t ballot)
{
	if (paxosnl_ballot_renew(nl, group, ballot))
		complain(nl, "cannot renew");
}

/* Renew the grants of grants_take() for the first @groups groups. Exit if a grant has ended. */
void grants_renew(unsigned int groups)
{
	struct promises promises = { };
	char group[16];
	unsigned int i;

	for (i = 0; i < groups; i++) {
		snprintf(group, sizeof(group), "g%u", i + 1);
		grant_renew(holder, group, ballots[i]);
	}
	if (paxosnl_event_read(holder, 0, handle_event, &promises))
		complain(holder, "cannot listen");
}

/* Lead the groups g1, g2 and so on. Returns the socket that holds the grants. */
struct paxosnl *grants_take(unsigned int groups)
{
	char group[16];
	unsigned int i;

	ballots = calloc(groups, sizeof(*ballots));
	if (!ballots || paxosnl_open(&holder)) {
		fprintf(stderr, "bench: no netlink socket\n");
		exit(1);
	}
	for (i = 0; i < groups; i++) {
		/* This loop is slow, so renew the earlier grants before they expire. */
		if (i % 100 == 99)
			grants_renew(i);
		snprintf(group, sizeof(group), "g%u", i + 1);
		ballots[i] = grant_take(holder, group);
	}
	return holder;
}
