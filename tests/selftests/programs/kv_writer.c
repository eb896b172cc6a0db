// SPDX-License-Identifier: GPL-2.0
/*
 * kv_writer PREFIX KEYS BYTES PER_SECOND [COUNT]: put values under KEYS keys in turn, at the local
 * paxos-kv, until SIGTERM. It speaks just enough gRPC, because base64 would take most of a guest's
 * time. The first Put that fails ends it with status 1. It prints the longest wait at its end.
 */
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define FRAME_MAX	16384
#define VALUE_MAX	60000

enum { DATA = 0, HEADERS = 1, RESET = 3, SETTINGS = 4, GOAWAY = 7, WINDOW = 8 };
enum { END_STREAM = 1, ACK = 1, END_HEADERS = 4 };

static const char greeting[] = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
static const char headers[] =
	"\x83\x86\x01\x01h\x04\x14/etcdserverpb.KV/Put\x0f\x10\020application/grpc";

static uint8_t out[2 * VALUE_MAX], *next = out;
static atomic_int stopped;
static unsigned long done;
static int fd;

static void check(bool fails, const char *why)
{
	if (!fails)
		return;
	printf("Put %lu has failed: %s\n", done + 1, why);
	exit(1);
}

static void stop(int number)
{
	stopped = number;
}

static uint64_t now_us(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (uint64_t)t.tv_sec * 1000000 + (uint64_t)t.tv_nsec / 1000;
}

static void add_frame(uint8_t type, uint8_t flags, uint32_t stream, const void *bytes, size_t n)
{
	const uint32_t head = htonl((uint32_t)n << 8 | type), id = htonl(stream);

	memcpy(next, &head, sizeof(head));
	next[4] = flags;
	memcpy(next + 5, &id, sizeof(id));
	memcpy(next + 9, bytes, n);
	next += 9 + n;
}

static void send_frames(void)
{
	check(send(fd, out, (size_t)(next - out), MSG_NOSIGNAL) != next - out, "cannot send");
	next = out;
}

/* An error is a status without a message. */
static void await_answer(void)
{
	uint8_t head[9], bytes[FRAME_MAX];
	bool answered = false;
	size_t n;

	do {
		check(recv(fd, head, sizeof(head), MSG_WAITALL) != sizeof(head), "no answer");
		n = (size_t)(head[0] << 16 | head[1] << 8 | head[2]);
		check(n > sizeof(bytes) || (n && recv(fd, bytes, n, MSG_WAITALL) != (ssize_t)n) ||
		      head[3] == RESET || head[3] == GOAWAY, "the call has broken off");
		if (head[3] == SETTINGS && !(head[4] & ACK))
			add_frame(SETTINGS, ACK, 0, "", 0);
		answered |= head[3] == DATA && n;
	} while (head[3] != HEADERS || !(head[4] & END_STREAM));
	check(!answered, "the server has refused it");
}

static void put(const char *key, size_t bytes)
{
	static uint8_t body[VALUE_MAX + 200];
	const uint32_t stream = 2 * (uint32_t)done + 1;
	size_t n = 5, at, part;
	uint32_t length;

	n += (size_t)sprintf((char *)body + n, "\n%c%s\x12", (int)strlen(key), key);
	for (part = bytes; part > 127; part >>= 7)
		body[n++] = (uint8_t)(part | 128);
	body[n++] = (uint8_t)part;
	n += bytes;
	length = htonl((uint32_t)n - 5);
	memcpy(body + 1, &length, sizeof(length));
	add_frame(HEADERS, END_HEADERS, stream, headers, sizeof(headers) - 1);
	for (at = 0; at < n; at += part) {
		part = n - at < FRAME_MAX ? n - at : FRAME_MAX;
		add_frame(DATA, at + part == n ? END_STREAM : 0, stream, body + at, part);
	}
	send_frames();
	await_answer();
}

static void begin(void)
{
	const struct sockaddr_in to = {
		.sin_family = AF_INET, .sin_port = htons(2379),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK),
	};
	const uint32_t window = htonl(1 << 30);

	fd = socket(AF_INET, SOCK_STREAM, 0);
	check(connect(fd, (const struct sockaddr *)&to, sizeof(to)), "cannot connect");
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){ 1 }, sizeof(int));
	next = (uint8_t *)stpcpy((char *)out, greeting);
	add_frame(SETTINGS, 0, 0, "", 0);
	add_frame(WINDOW, 0, 0, &window, sizeof(window));
}

int main(int argc, char **argv)
{
	uint64_t due = now_us(), longest = 0, began, ended;
	char key[100];

	check(argc < 5 || atoi(argv[3]) > VALUE_MAX, "invalid arguments");
	signal(SIGTERM, stop);
	begin();
	for (; !stopped && (argc < 6 || done < (unsigned long)atol(argv[5])); done++) {
		snprintf(key, sizeof(key), "%.60s/%lu", argv[1],
			 done % (unsigned long)atol(argv[2]));
		began = now_us();
		put(key, (size_t)atoi(argv[3]));
		ended = now_us();
		longest = ended - began > longest ? ended - began : longest;
		due += 1000000 / (uint64_t)atoi(argv[4]);
		if (due > ended)
			usleep((useconds_t)(due - ended));
		else
			due = ended;
	}
	printf("%lu Puts, the longest took %lu ms\n", done, (unsigned long)(longest / 1000));
	return 0;
}
