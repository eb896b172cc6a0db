// SPDX-License-Identifier: GPL-2.0
/*
 * answers PORT: capture the promises and votes of one node. PORT is the bridge port that connects
 * this node. For each promise or vote, the program prints "answer BALLOT". If the node has promised
 * a higher ballot before, the program prints "BELOW BALLOT" instead.
 *
 * After each start of the node, the program sends old PREPAREs to the node again. A node that
 * remembers its promise refuses these PREPAREs, and the program prints "refusal BALLOT". A node
 * that has lost its promise answers with a lower promise, and the program prints a line with
 * "BELOW".
 */
#include <arpa/inet.h>
#include <err.h>
#include <net/ethernet.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <netinet/udp.h>
#include <netpacket/packet.h>
#include <stdio.h>

#include <linux/paxos.h>
#include <linux/paxos_wire.h>
#include <linux/virtio_net.h>

#define KEPT	4	/* PREPAREs of different ballots */

#pragma pack(push, 1)

/*
 * The kernel may not have computed the checksum of a captured frame yet. The virtio header then
 * says so. Keep this header with the frame, so that the frame is still valid when it is sent again.
 */
struct frame {
	struct virtio_net_hdr virtio;
	struct ether_header eth;
	struct iphdr ip;
	struct udphdr udp;
	struct paxos_wire_header header;
	union {
		__be64 ballot;
		struct paxos_wire_promise promise;
		struct paxos_wire_hello hello;
	};
};

#pragma pack(pop)

static struct frame prepares[KEPT];
static size_t prepare_length;
static unsigned int n_prepares;

static void keep_prepare(const struct frame *f, size_t length)
{
	if (f->ballot != prepares[(n_prepares - 1) % KEPT].ballot)
		prepares[n_prepares++ % KEPT] = *f;
	prepare_length = length;
}

/*
 * Send the saved PREPAREs again, the oldest first. Skip the newest one, because it could hide a
 * lost promise. Suppose that the node has lost its promise. The newest PREPARE would make the node
 * give the same promise again. The node would then refuse all older ballots, as if it had lost
 * nothing.
 */
static void send_prepares(int fd)
{
	unsigned int i;

	for (i = n_prepares > KEPT ? n_prepares - KEPT : 0; i + 1 < n_prepares; i++)
		if (send(fd, &prepares[i % KEPT], prepare_length, 0) < 0)
			err(1, "cannot send a PREPARE");
}

static void check_frame(int fd, const struct frame *f)
{
	const unsigned long long ballot = be64toh(f->ballot);
	static unsigned long long promised;
	static __be32 boot;

	switch (f->header.type) {
	case PAXOS_WIRE_HELLO:
		if (f->hello.state != PAXOS_STATE_VOTING || f->header.boot == boot)
			break;
		boot = f->header.boot;
		send_prepares(fd);
		break;
	case PAXOS_WIRE_REFUSED:
		printf("refusal %llu\n", ballot);
		break;
	case PAXOS_WIRE_PROMISE:
	case PAXOS_WIRE_ACCEPTED:
		printf("%s %llu\n", ballot < promised ? "BELOW" : "answer", ballot);
		if (f->header.type == PAXOS_WIRE_PROMISE &&
		    !(f->promise.flags & PAXOS_WIRE_SINGLE) && ballot > promised)
			promised = ballot;
	}
}

int main(int argc, char **argv)
{
	struct sockaddr_ll at = { .sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_ALL) };
	const int fd = socket(AF_PACKET, SOCK_RAW, 0), on = 1, room = 1 << 24;
	struct frame f;

	at.sll_ifindex = argc == 2 ? (int)if_nametoindex(argv[1]) : 0;
	if (!at.sll_ifindex)
		errx(2, "usage: answers PORT");
	if (setsockopt(fd, SOL_PACKET, PACKET_VNET_HDR, &on, sizeof(on)) ||
	    setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &room, sizeof(room)) ||
	    bind(fd, (struct sockaddr *)&at, sizeof(at)))
		err(1, "%s", argv[1]);
	setlinebuf(stdout);
	puts("listening");
	for (;;) {
		socklen_t size = sizeof(at);
		ssize_t length = recvfrom(fd, &f, sizeof(f), 0, (struct sockaddr *)&at, &size);

		if (length < 0)
			err(1, "%s", argv[1]);
		if (f.eth.ether_type != htons(ETHERTYPE_IP) || f.ip.protocol != IPPROTO_UDP ||
		    ntohs(f.udp.len) != sizeof(f.udp) + ntohs(f.header.length))
			continue;
		if (at.sll_pkttype != PACKET_OUTGOING)
			check_frame(fd, &f);
		else if (f.header.type == PAXOS_WIRE_PREPARE)
			keep_prepare(&f, (size_t)length);
	}
}
