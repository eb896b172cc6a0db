// SPDX-License-Identifier: GPL-2.0
/*
 * switch CAPTURE: an Ethernet switch for the virtual machines of tests/machines. QEMU sends each
 * frame as a UDP datagram to 127.0.0.1, so no frame leaves this host. The switch prints its UDP
 * port, and appends the beginning of each frame to the pcap file CAPTURE.
 *
 * The last byte of a MAC address is the number of its machine.
 */
#include <err.h>
#include <net/ethernet.h>
#include <netinet/in.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/time.h>

/* Capture this many bytes of each frame. They cover all headers and the message's ballot. */
#define SNAP_LENGTH	160

static struct sockaddr_in machine[256];

static void capture_frame(FILE *capture, const uint8_t *frame, uint32_t length)
{
	uint32_t header[4] = { 0, 0, length < SNAP_LENGTH ? length : SNAP_LENGTH, length };
	struct timeval now;

	gettimeofday(&now, NULL);
	header[0] = now.tv_sec;
	header[1] = now.tv_usec;
	fwrite(header, sizeof(header), 1, capture);
	fwrite(frame, header[2], 1, capture);
	if (fflush(capture))
		err(1, "cannot write the capture");
}

static void forward_frame(int fd, const uint8_t *frame, size_t length)
{
	const int to = frame[ETH_ALEN - 1], from = frame[2 * ETH_ALEN - 1];
	int i;

	/* The lowest bit of the destination marks broadcasts and multicasts. */
	for (i = 0; i < 256; i++)
		if (machine[i].sin_port && (frame[0] & 1 ? i != from : i == to))
			sendto(fd, frame, length, 0, (void *)&machine[i], sizeof(machine[i]));
}

int main(int argc, char **argv)
{
	/* pcap version 2.4, for Ethernet */
	const uint32_t header[] = { 0xa1b2c3d4, 2 | 4 << 16, 0, 0, SNAP_LENGTH, 1 };
	struct sockaddr_in addr = { .sin_family = AF_INET, .sin_addr = { htonl(INADDR_LOOPBACK) } };
	int fd = socket(AF_INET, SOCK_DGRAM, 0), room = 4 << 20;
	socklen_t size = sizeof(addr);
	uint8_t frame[65536];
	FILE *capture;

	if (argc != 2)
		errx(2, "usage: switch CAPTURE");
	capture = fopen(argv[1], "w");
	if (!capture || !fwrite(header, sizeof(header), 1, capture))
		err(1, "%s", argv[1]);
	if (setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &room, sizeof(room)))
		setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &room, sizeof(room));
	if (bind(fd, (void *)&addr, size) || getsockname(fd, (void *)&addr, &size))
		err(1, "cannot open a socket");
	printf("%d\n", ntohs(addr.sin_port));
	fclose(stdout);
	for (;;) {
		const ssize_t n = recvfrom(fd, frame, sizeof(frame), 0, (void *)&addr, &size);

		if (n < ETH_HLEN)
			continue;
		machine[frame[2 * ETH_ALEN - 1]] = addr;
		capture_frame(capture, frame, n);
		forward_frame(fd, frame, n);
	}
}
