// SPDX-License-Identifier: GPL-2.0
/*
 * order GROUP COUNT: submit COUNT values of mixed sizes, with barriers among them. Fail if an event
 * of the group, or a datagram that this node sends, overtakes one of an earlier step.
 */
#include <arpa/inet.h>
#include <endian.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <netinet/ip.h>
#include <netinet/udp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include <linux/paxos_wire.h>
#include <paxosnl.h>

#define IN_FLIGHT	48
#define BARRIER_EVERY	8	/* values */
#define LONG_VALUE	16000

/**
 * struct seen - what has arrived
 * @values: number of values with a result
 * @barriers: number of barriers that were reached
 * @datagrams: number of datagrams that were checked
 * @prefix: end of the last range that was reported as decided, 0 = none
 * @result: instance of the last result
 * @sequence: sequence number of the last datagram
 * @events_wrong: number of events that came out of order
 * @datagrams_wrong: number of datagrams that came out of order
 */
struct seen {
	unsigned long values;
	unsigned long barriers;
	unsigned long datagrams;
	uint64_t prefix;
	uint64_t result;
	uint64_t sequence;
	unsigned long events_wrong;
	unsigned long datagrams_wrong;
};

static void check_results(struct seen *seen, const struct paxosnl_submitted *submitted)
{
	size_t i;

	for (i = 0; i < submitted->count; i++) {
		const struct paxosnl_run *run = &submitted->runs[i];

		seen->events_wrong += run->instance <= seen->result;
		seen->result = run->instance + run->count - 1;
		seen->events_wrong += seen->result > seen->prefix;
		seen->values += run->count;
	}
}

/* A step reports the prefix first, so no result and no barrier may be above the reported prefix. */
static int check_event(const struct paxosnl_event *event, void *data)
{
	struct seen *seen = data;

	switch (event->type) {
	case PAXOS_CMD_DECIDED_NTF:
		seen->events_wrong += seen->prefix && event->decided.first != seen->prefix + 1;
		seen->prefix = event->decided.upto;
		break;
	case PAXOS_CMD_SUBMITTED_NTF:
		check_results(seen, &event->submitted);
		break;
	case PAXOS_CMD_BARRIER_NTF:
		seen->events_wrong += seen->prefix && event->barrier.instance > seen->prefix;
		seen->barriers++;
		break;
	}
	return 0;
}

/* A full tap loses datagrams, so gaps are allowed. A heartbeat may wait for its bundle. */
static void check_datagrams(struct seen *seen, int tap)
{
	struct {
		struct iphdr ip;
		struct udphdr udp;
		struct paxos_wire_header header;
	} __attribute__((packed)) packet;
	struct sockaddr_ll from;
	socklen_t size = sizeof(from);
	ssize_t length;

	while ((length = recvfrom(tap, &packet, sizeof(packet), 0, (struct sockaddr *)&from,
				  &size)) >= 0) {
		if (length != sizeof(packet) || from.sll_pkttype != PACKET_OUTGOING ||
		    from.sll_protocol != htons(ETH_P_IP) || packet.ip.protocol != IPPROTO_UDP ||
		    packet.header.type == PAXOS_WIRE_HEARTBEAT || !packet.header.group)
			continue;
		seen->datagrams_wrong += be64toh(packet.header.sequence) < seen->sequence;
		seen->sequence = be64toh(packet.header.sequence);
		seen->datagrams++;
	}
}

static int submit(struct paxosnl *nl, const char *group, uint64_t sequence)
{
	static char bytes[LONG_VALUE];
	const struct iovec value = { bytes, random() % 4 ? 10 : random() % LONG_VALUE };
	const uint64_t client = (uint64_t)getpid();
	const int rc = paxosnl_submit(nl, group, client, sequence, &value, 1, NULL);

	if (rc || sequence % BARRIER_EVERY)
		return rc;
	return paxosnl_barrier_begin(nl, group, client << 32 | sequence);
}

int main(int argc, char **argv)
{
	const int tap = socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK, htons(ETH_P_ALL));
	unsigned long count, sent = 0;
	struct seen seen = { };
	struct paxosnl *nl;
	int rc;

	if (argc != 3 || tap < 0 || paxosnl_open(&nl)) {
		fprintf(stderr, "order GROUP COUNT: needs the module and a packet socket\n");
		return 1;
	}
	count = strtoul(argv[2], NULL, 10);
	rc = paxosnl_subscribe(nl, PAXOS_MCGRP_DECIDED);
	while (!rc && (seen.values < count || seen.barriers < count / BARRIER_EVERY)) {
		if (sent < count && sent - seen.values < IN_FLIGHT)
			rc = submit(nl, argv[1], ++sent);
		else
			rc = paxosnl_event_read(nl, -1, check_event, &seen);
		check_datagrams(&seen, tap);
	}
	if (rc)
		fprintf(stderr, "order: %s\n", paxosnl_error(nl));
	printf("%lu values, %lu barriers, %lu datagrams; out of order: %lu events, %lu datagrams\n",
	       seen.values, seen.barriers, seen.datagrams, seen.events_wrong, seen.datagrams_wrong);
	paxosnl_close(nl);
	return rc || !seen.datagrams || seen.events_wrong || seen.datagrams_wrong;
}
