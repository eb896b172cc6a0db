// SPDX-License-Identifier: GPL-2.0
/*
 * garbage KIND COUNT RATE SEED PORT...: each PORT is a bridge port that connects one node. Send
 * COUNT datagrams to each of these nodes. Each datagram is either random, or is made from a
 * datagram that a member has sent to the node. Each node gets RATE datagrams per second, or as many
 * as possible if RATE is 0.
 *
 * KIND is one of:
 * - "stranger": datagrams from addresses that belong to no member.
 * - "member": datagrams from addresses of members. Most of them have a tag that is valid in a group
 *   without a key.
 * - "attack": datagrams from addresses of members, made without the key. These datagrams are
 *   random, damaged, forged or recorded.
 */
#include <arpa/inet.h>
#include <endian.h>
#include <errno.h>
#include <net/ethernet.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <netinet/udp.h>
#include <netpacket/packet.h>
#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include <linux/paxos_wire.h>

#define ARRAY_SIZE(a)	(sizeof(a) / sizeof((a)[0]))
#define FRAME_MAX	1514
#define BATCH		32
#define TEMPLATES	64
#define PORTS_MAX	64
#define PATIENCE	20000	/* ms to wait for the first datagram of a member */
#define PAUSE		100	/* us between two rounds, to let softirqs run */
#define FRESH		4	/* average number of new frames in a batch of an attack */

/* IPv4 headers have no options here, so the offsets are fixed. */
#pragma pack(push, 1)

struct frame {
	struct ether_header eth;
	struct iphdr ip;
	struct udphdr udp;
	uint8_t bytes[FRAME_MAX - sizeof(struct ether_header) -
		      sizeof(struct iphdr) - sizeof(struct udphdr)];
};

#pragma pack(pop)

#define HEADERS		(sizeof(struct frame) - sizeof(((struct frame *)0)->bytes))
#define BYTES_MAX	sizeof(((struct frame *)0)->bytes)

/**
 * struct port - a bridge port with a node behind it
 * @fd: packet socket
 * @template: recorded datagrams that members sent to the node
 * @length: payload bytes of each template
 * @count: number of datagrams recorded so far; the last TEMPLATES are kept
 * @batch: frames of the last batch
 * @batch_length: bytes of each of these frames, 0 = not made yet
 */
struct port {
	int fd;
	struct frame template[TEMPLATES];
	size_t length[TEMPLATES];
	unsigned int count;
	struct frame batch[BATCH];
	size_t batch_length[BATCH];
};

enum kind {
	STRANGER,
	MEMBER,
	ATTACK,
	KINDS,
};

static const char * const kinds[KINDS] = { "stranger", "member", "attack" };

static uint64_t state;

static uint64_t draw(uint64_t below)
{
	state ^= state << 13;
	state ^= state >> 7;
	state ^= state << 17;
	return (state >> 16) % below;
}

static void fill(uint8_t *to, size_t length)
{
	for (; length >= sizeof(state); length -= sizeof(state), to += sizeof(state)) {
		draw(1);
		memcpy(to, &state, sizeof(state));
	}
	while (length--)
		*to++ = (uint8_t)draw(256);
}

static void die(const char *what)
{
	perror(what);
	exit(1);
}

static uint32_t sum(uint32_t total, const void *data, size_t length)
{
	const uint8_t *byte = data;
	size_t i;

	for (i = 0; i + 1 < length; i += 2)
		total += (uint32_t)(byte[i] << 8 | byte[i + 1]);
	if (length & 1)
		total += (uint32_t)(byte[length - 1] << 8);
	while (total >> 16)
		total = (total & 0xffff) + (total >> 16);
	return total;
}

#define ROTATE(x, n)	((x) << (n) | (x) >> (64 - (n)))

static void sip_round(uint64_t v[4])
{
	v[0] += v[1];
	v[2] += v[3];
	v[1] = ROTATE(v[1], 13) ^ v[0];
	v[3] = ROTATE(v[3], 16) ^ v[2];
	v[0] = ROTATE(v[0], 32);
	v[2] += v[1];
	v[0] += v[3];
	v[1] = ROTATE(v[1], 17) ^ v[2];
	v[3] = ROTATE(v[3], 21) ^ v[0];
	v[2] = ROTATE(v[2], 32);
}

/* SipHash-1-3 if @rounds is 1, and SipHash-2-4 if it is 2. @length must be a multiple of 8. */
static uint64_t siphash(int rounds, const uint64_t key[2], const uint8_t *data, size_t length)
{
	uint64_t v[4] = {
		key[0] ^ 0x736f6d6570736575, key[1] ^ 0x646f72616e646f6d,
		key[0] ^ 0x6c7967656e657261, key[1] ^ 0x7465646279746573,
	};
	uint64_t word;
	size_t at;
	int i;

	for (at = 0; at <= length; at += 8) {
		word = (uint64_t)length << 56;
		if (at < length)
			memcpy(&word, data + at, sizeof(word));
		v[3] ^= word;
		for (i = 0; i < rounds; i++)
			sip_round(v);
		v[0] ^= word;
	}
	v[2] ^= 0xff;
	for (i = 0; i < rounds + 2; i++)
		sip_round(v);
	return v[0] ^ v[1] ^ v[2] ^ v[3];
}

/* Write the tag for "auth none", which every host can compute. See Documentation/spec/wire.rst. */
static void tag(struct frame *f, size_t length)
{
	struct paxos_wire_header *header = (void *)f->bytes;
	const size_t rest = sizeof(*header) - PAXOS_WIRE_SENDER;
	static const uint64_t none[2];
	uint64_t key[2], body[2], t;
	uint8_t bytes[64];

	if (length < sizeof(*header) + PAXOS_WIRE_TAG || length % 8)
		return;
	header->key = 0;
	key[0] = siphash(2, none, f->bytes, PAXOS_WIRE_SENDER);
	key[1] = key[0];
	if (length <= 160) {
		t = siphash(2, key, f->bytes + PAXOS_WIRE_SENDER,
			    length - PAXOS_WIRE_SENDER - PAXOS_WIRE_TAG);
	} else {
		t = htobe64(key[0]);
		body[0] = siphash(2, none, (uint8_t *)&t, sizeof(t));
		body[1] = body[0];
		t = htobe64(siphash(1, body, f->bytes + sizeof(*header),
				    length - sizeof(*header) - PAXOS_WIRE_TAG));
		memcpy(bytes, f->bytes + PAXOS_WIRE_SENDER, rest);
		memcpy(bytes + rest, &t, sizeof(t));
		t = siphash(2, key, bytes, rest + sizeof(t));
	}
	t = htobe64(t);
	memcpy(f->bytes + length - PAXOS_WIRE_TAG, &t, sizeof(t));
}

static void seal(struct frame *f, size_t length)
{
	uint16_t udp_length = (uint16_t)(sizeof(f->udp) + length);
	uint32_t total;

	f->ip.tot_len = htons((uint16_t)(sizeof(f->ip) + udp_length));
	f->ip.check = 0;
	f->ip.check = htons((uint16_t)~sum(0, &f->ip, sizeof(f->ip)));
	f->udp.len = htons(udp_length);
	f->udp.check = 0;
	total = sum(udp_length + IPPROTO_UDP, &f->ip.saddr, 8);
	total = sum(total, &f->udp, udp_length);
	f->udp.check = htons((uint16_t)~total);
	if (!f->udp.check)
		f->udp.check = 0xffff;
}

static void put_length(struct frame *f, size_t length)
{
	struct paxos_wire_header *header = (void *)f->bytes;

	if (length >= sizeof(*header))
		header->length = htons((uint16_t)length);
}

/* A number at the limit of a type or of the protocol. */
static uint64_t odd_number(void)
{
	static const uint64_t odd[] = {
		0, 1, 2, 63, 64, 65, 0xff, 1024, 1025, 0x7fff, 0x8000, 32768,
		32769, 0xffff, 0x10000, INT32_MAX, UINT32_MAX, INT64_MAX,
		UINT64_MAX, UINT64_MAX - 1,
	};

	return odd[draw(ARRAY_SIZE(odd))];
}

/* Write an odd_number() at a random aligned offset, big-endian and 1, 2, 4 or 8 bytes long. */
static void put_odd(struct frame *f, size_t length)
{
	size_t size = (size_t)1 << draw(4);
	uint64_t number = odd_number();
	size_t at, i;

	if (length < size)
		return;
	at = draw(length / size) * size;
	for (i = 0; i < size; i++)
		f->bytes[at + i] = (uint8_t)(number >> 8 * (size - 1 - i));
}

static size_t mutate(struct port *p, struct frame *f, size_t length)
{
	size_t head = sizeof(struct paxos_wire_header);
	unsigned int i, other;
	size_t n;

	switch (draw(10)) {
	case 0:
		/* random bytes of random length */
		length = draw(BYTES_MAX + 1);
		fill(f->bytes, length);
		break;
	case 1:
		/* a valid header with a random type and body */
		if (length < head)
			break;
		length = head + draw(PAXOS_WIRE_MAX - head + 1);
		fill(f->bytes + head, length - head);
		((struct paxos_wire_header *)f->bytes)->type =
			(uint8_t)(1 + draw(__PAXOS_WIRE_MAX - 1));
		put_length(f, length);
		break;
	case 2:
		for (i = 0; length && i <= draw(8); i++)
			f->bytes[draw(length)] ^= (uint8_t)(1 << draw(8));
		break;
	case 3:
		length = draw(length + 1);
		break;
	case 4:
		length = draw(length + 1);
		put_length(f, length);
		break;
	case 5:
		n = draw(BYTES_MAX - length + 1);
		fill(f->bytes + length, n);
		length += n;
		put_length(f, length);
		break;
	case 6:
	case 7:
		for (i = 0; i <= draw(3); i++)
			put_odd(f, length);
		break;
	case 8:
		/* the header of one datagram and the body of another */
		other = (unsigned int)draw(p->count < TEMPLATES ? p->count : TEMPLATES);
		if (length < head || p->length[other] < head)
			break;
		length = p->length[other];
		memcpy(f->bytes + head, p->template[other].bytes + head, length - head);
		put_length(f, length);
		break;
	default:
		/* an unchanged copy */
		break;
	}
	return length;
}

/* Change the sender to an unknown address, or to a wrong port of a member. */
static void change_sender(struct frame *f)
{
	if (draw(2))
		f->ip.saddr = htonl((ntohl(f->ip.saddr) & 0xffffff00) + 100 +
				    (uint32_t)draw(100));
	else
		f->udp.source = htons((uint16_t)(ntohs(f->udp.source) + 1 +
						 draw(60000)));
}

/* One datagram of an attack, from the address and port of a member. */
static size_t make_attack(struct port *p, struct frame *f)
{
	unsigned int which = (unsigned int)draw(p->count < TEMPLATES ? p->count : TEMPLATES);
	struct paxos_wire_header *header = (void *)f->bytes;
	size_t length = p->length[which];

	*f = p->template[which];
	switch (draw(4)) {
	case 0:
		/* random bytes */
		length = draw(PAXOS_WIRE_MAX + 1);
		fill(f->bytes, length);
		break;
	case 1:
		/* damaged: one bit is changed, so the tag is wrong */
		f->bytes[draw(length)] ^= (uint8_t)(1 << draw(8));
		break;
	case 2:
		/* forged: a new sequence number, with a tag that was made without the key */
		header->sequence = htobe64(be64toh(header->sequence) + 1 + draw(1000));
		fill(f->bytes + length - PAXOS_WIRE_TAG, PAXOS_WIRE_TAG);
		break;
	default:
		/*
		 * recorded: an unchanged copy. It needs seal(), too, because its sender may have
		 * left the UDP checksum for the device to compute.
		 */
		break;
	}
	seal(f, length);
	return HEADERS + length;
}

static size_t make(struct port *p, struct frame *f, bool stranger)
{
	unsigned int which;
	size_t length;

	which = (unsigned int)draw(p->count < TEMPLATES ? p->count : TEMPLATES);
	*f = p->template[which];
	length = mutate(p, f, p->length[which]);
	if (stranger)
		change_sender(f);
	if (draw(8))
		tag(f, length);
	seal(f, length);
	/* In a few datagrams, make the UDP length or checksum wrong. */
	switch (draw(64)) {
	case 0:
		f->udp.check ^= htons(1);
		break;
	case 1:
		f->udp.check = 0;
		break;
	case 2:
		f->udp.len = htons((uint16_t)draw(2 * sizeof(f->udp) + length));
		break;
	default:
		break;
	}
	return HEADERS + length;
}

static void watch(struct port *p)
{
	struct sockaddr_ll from;
	socklen_t from_length;
	struct frame f;
	ssize_t length;
	unsigned int i;

	for (;;) {
		from_length = sizeof(from);
		length = recvfrom(p->fd, &f, sizeof(f), MSG_DONTWAIT,
				  (struct sockaddr *)&from, &from_length);
		if (length < 0)
			return;
		if (from.sll_pkttype != PACKET_OUTGOING ||
		    (size_t)length < HEADERS + sizeof(struct paxos_wire_header) ||
		    f.ip.ihl != 5 || f.ip.protocol != IPPROTO_UDP)
			continue;
		i = p->count++ % TEMPLATES;
		p->template[i] = f;
		p->length[i] = (size_t)ntohs(f.udp.len) - sizeof(f.udp);
	}
}

/*
 * A real attacker has its own CPU, but this one takes CPU time from the members. To take as little
 * as possible, skip the queueing discipline, and record only a few frames in each round.
 */
static void port_make_cheap(const struct port *p)
{
	const int on = 1, bytes = 4096;

	if (setsockopt(p->fd, SOL_SOCKET, SO_RCVBUF, &bytes, sizeof(bytes)) ||
	    setsockopt(p->fd, SOL_PACKET, PACKET_QDISC_BYPASS, &on, sizeof(on)))
		die("setsockopt");
}

static void port_open(struct port *p, const char *name)
{
	struct sockaddr_ll at = {
		.sll_family = AF_PACKET,
		.sll_protocol = htons(ETH_P_ALL),
	};
	struct pollfd wait;

	at.sll_ifindex = (int)if_nametoindex(name);
	if (!at.sll_ifindex)
		die(name);
	p->fd = socket(AF_PACKET, SOCK_RAW, htons(ETH_P_ALL));
	if (p->fd < 0 || bind(p->fd, (struct sockaddr *)&at, sizeof(at)))
		die(name);
	p->count = 0;
	wait = (struct pollfd){ .fd = p->fd, .events = POLLIN };
	while (!p->count) {
		if (poll(&wait, 1, PATIENCE) <= 0) {
			fprintf(stderr, "%s: no datagram arrived there\n", name);
			exit(1);
		}
		watch(p);
	}
}

static unsigned long flood(struct port *p, unsigned long count, enum kind kind)
{
	struct mmsghdr msgs[BATCH];
	struct iovec iovs[BATCH];
	unsigned int i;
	int sent;

	if (count > BATCH)
		count = BATCH;
	for (i = 0; i < count; i++) {
		if (kind != ATTACK)
			p->batch_length[i] = make(p, &p->batch[i], kind == STRANGER);
		else if (!p->batch_length[i] || draw(BATCH) < FRESH)
			p->batch_length[i] = make_attack(p, &p->batch[i]);
		iovs[i].iov_base = &p->batch[i];
		iovs[i].iov_len = p->batch_length[i];
		msgs[i] = (struct mmsghdr){
			.msg_hdr = { .msg_iov = &iovs[i], .msg_iovlen = 1 },
		};
	}
	sent = sendmmsg(p->fd, msgs, (unsigned int)count, 0);
	if (sent < 0 && errno != ENOBUFS)
		die("send");
	return sent < 0 ? 0 : (unsigned long)sent;
}

static uint64_t now_us(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
}

int main(int argc, char **argv)
{
	static struct port ports[PORTS_MAX];
	unsigned long sent[PORTS_MAX] = { 0 };
	unsigned long count, due, more;
	uint64_t rate, start, took;
	unsigned int pause = PAUSE;
	enum kind kind = STRANGER;
	int n, i;

	n = argc - 5;
	while (n > 0 && kind < KINDS && strcmp(argv[1], kinds[kind]))
		kind++;
	if (n < 1 || n > PORTS_MAX || kind == KINDS) {
		fputs("usage: garbage stranger|member|attack COUNT RATE SEED PORT...\n", stderr);
		return 1;
	}
	count = strtoul(argv[2], NULL, 10);
	rate = strtoull(argv[3], NULL, 10);
	state = strtoull(argv[4], NULL, 10) * 2 + 1;
	for (i = 0; i < n; i++)
		port_open(&ports[i], argv[5 + i]);
	for (i = 0; i < n && kind == ATTACK; i++)
		port_make_cheap(&ports[i]);
	/* Send half a batch after each pause. */
	if (rate)
		pause = (unsigned int)(BATCH * 500000 / rate);
	start = now_us();
	do {
		took = now_us() - start;
		due = count;
		if (rate && took * rate / 1000000 < count)
			due = took * rate / 1000000;
		more = 0;
		for (i = 0; i < n; i++) {
			/*
			 * If a rate is set, also send the datagrams that became due while other
			 * processes had the CPU.
			 */
			do {
				sent[i] += flood(&ports[i], due - sent[i], kind);
			} while (rate && sent[i] < due);
			watch(&ports[i]);
			more += count - sent[i];
		}
		/*
		 * Pause, because the kernel drops datagrams when the CPU's backlog queue is full.
		 */
		usleep(pause);
	} while (more);
	took = now_us() - start;
	printf("%lu datagrams to each of %d nodes in %llu us\n", count, n,
	       (unsigned long long)took);
	return 0;
}
