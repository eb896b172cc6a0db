// SPDX-License-Identifier: GPL-2.0
/*
 * The target "etcd" (see target.h): sends a Put request for each value, with gRPC over one HTTP/2
 * connection.
 *
 * This client is as cheap as possible, so that its own instructions add little to the result. After
 * the first Put, it sends each HTTP header as an index into HPACK's tables. It parses only the
 * frame headers of an answer, and ignores the content. An answer without a DATA frame means that
 * the Put has failed, and the program then ends.
 *
 * With $ETCD_KEYS, it uses that many keys, out of order. With $ETCD_RANGE, it sends a linearizable
 * Range for each key instead of a Put. $ETCD_FIRST is the number of the first key.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <unistd.h>

#include "clock.h"
#include "target.h"

#define PORT		2379
#define FRAME_HEAD	9
#define WINDOW		65535
#define STRIDE		7919	/* a prime */
#define SHORT_MAX	1024	/* a Put with a longer value waits for its windows */
#define PUT_MAX		1200	/* room for a short Put, frames included */
#define FRAME_MAX	16384
#define STREAMS		1021	/* a prime above the number of streams in flight */

enum frame_type {
	FRAME_DATA = 0,
	FRAME_HEADERS = 1,
	FRAME_RST_STREAM = 3,
	FRAME_SETTINGS = 4,
	FRAME_PING = 6,
	FRAME_GOAWAY = 7,
	FRAME_WINDOW_UPDATE = 8,
};

#define FLAG_ACK		1
#define FLAG_END_STREAM		1
#define FLAG_END_HEADERS	4

#define SETTING_SIZE		6
#define SETTING_WINDOW		4

bool etcd_may_refuse;

static int fd = -1;
static bool introduced, reads;
static unsigned int keys = 4096, stride = 1, first_key;
static int64_t window = WINDOW;	/* bytes of data that etcd accepts now */
static int64_t stream_window = WINDOW;	/* the same for a new stream */
static int64_t long_credit;	/* what the stream of the long Put has beyond that */
static uint32_t long_stream;
static uint8_t out[TARGET_MANY * PUT_MAX];
static uint8_t in[1 << 16];
static size_t n_in;
static size_t parsed;
/* The streams that have had a DATA frame. Under load, etcd interleaves its answers. */
static uint32_t answered[STREAMS];
/* The Puts that have completed while a long one waited for its windows. */
static uint64_t early[STREAMS + TARGET_MANY];
static unsigned int n_early;

static uint8_t *frame(uint8_t *to, uint32_t length, uint8_t type, uint8_t flags, uint32_t stream)
{
	uint32_t id = htonl(stream);

	to[0] = (uint8_t)(length >> 16);
	to[1] = (uint8_t)(length >> 8);
	to[2] = (uint8_t)length;
	to[3] = type;
	to[4] = flags;
	memcpy(to + 5, &id, sizeof(id));
	return to + FRAME_HEAD;
}

static void send_all(const uint8_t *bytes, size_t length)
{
	while (length) {
		ssize_t n = send(fd, bytes, length, MSG_NOSIGNAL);

		if (n < 0)
			die("send");
		bytes += n;
		length -= (size_t)n;
	}
}

/* Announce the largest receive window, so that the window needs no update later. */
static void introduce(void)
{
	static const char preface[] = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
	uint32_t more = htonl(0x7fffffff - WINDOW);
	uint8_t *to = out;

	memcpy(to, preface, sizeof(preface) - 1);
	to = frame(to + sizeof(preface) - 1, 0, FRAME_SETTINGS, 0, 0);
	to = frame(to, sizeof(more), FRAME_WINDOW_UPDATE, 0, 0);
	memcpy(to, &more, sizeof(more));
	send_all(out, (size_t)(to - out) + sizeof(more));
}

static void etcd_open(const char *where)
{
	struct sockaddr_in addr = { .sin_family = AF_INET, .sin_port = htons(PORT) };
	int one = 1;

	reads = getenv("ETCD_RANGE");
	first_key = (unsigned int)atoi(getenv("ETCD_FIRST") ? : "0");
	if (getenv("ETCD_KEYS")) {
		keys = (unsigned int)atoi(getenv("ETCD_KEYS"));
		stride = STRIDE;
	}
	if (inet_pton(AF_INET, where, &addr.sin_addr) != 1) {
		errno = EINVAL;
		die(where);
	}
	fd = socket(AF_INET, SOCK_STREAM, 0);
	if (fd < 0 || connect(fd, (struct sockaddr *)&addr, sizeof(addr)))
		die(where);
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
	introduce();
}

/* Write a length in protobuf's format. */
static uint8_t *varint(uint8_t *to, uint32_t n)
{
	for (; n >= 0x80; n >>= 7)
		*to++ = (uint8_t)(n | 0x80);
	*to++ = (uint8_t)n;
	return to;
}

static uint8_t *put_request(uint8_t *to, uint64_t number, unsigned int bytes)
{
	char key[16];
	int n = snprintf(key, sizeof(key), "key-%04u",
			 first_key + (unsigned int)(number * stride % keys));

	*to++ = 0x0a;
	to = varint(to, (uint32_t)n);
	memcpy(to, key, (size_t)n);
	to += n;
	if (reads)
		return to;
	*to++ = 0x12;
	to = varint(to, bytes);
	memcpy(to, value_bytes(number), MIN(bytes, TARGET_BYTES));
	return to + bytes;
}

static uint8_t *text(uint8_t *to, const char *t)
{
	size_t n = strlen(t);

	*to++ = (uint8_t)n;
	memcpy(to, t, n);
	return to + n;
}

/*
 * Write the HTTP headers of a request. The method POST and the scheme http are in HPACK's static
 * table. The first request adds the headers "path", "authority", "content-type" and "te" to the
 * dynamic table. Later requests refer to these four by the indexes 65, 64, 63 and 62.
 */
static uint8_t *headers(uint8_t *to)
{
	static const uint8_t later[] = { 0x83, 0x86, 0xc1, 0xc0, 0xbf, 0xbe };

	if (introduced) {
		memcpy(to, later, sizeof(later));
		return to + sizeof(later);
	}
	introduced = true;
	*to++ = 0x83;
	*to++ = 0x86;
	*to++ = 0x44;
	to = text(to, reads ? "/etcdserverpb.KV/Range" : "/etcdserverpb.KV/Put");
	*to++ = 0x41;
	to = text(to, "node");
	*to++ = 0x5f;
	to = text(to, "application/grpc");
	*to++ = 0x40;
	to = text(to, "te");
	return text(to, "trailers");
}

static uint8_t *put(uint8_t *to, uint64_t number, unsigned int bytes)
{
	uint32_t stream = (uint32_t)number * 2 + 1, length;
	uint8_t *data, *end;

	data = headers(to + FRAME_HEAD);
	frame(to, (uint32_t)(data - to) - FRAME_HEAD, FRAME_HEADERS, FLAG_END_HEADERS, stream);
	end = put_request(data + FRAME_HEAD + 5, number, bytes);
	length = (uint32_t)(end - data) - FRAME_HEAD;
	window -= length;
	to = frame(data, length, FRAME_DATA, FLAG_END_STREAM, stream);
	*to++ = 0;
	length = htonl(length - 5);
	memcpy(to, &length, sizeof(length));
	return end;
}

static unsigned int read_answers(uint64_t done[TARGET_MANY], uint64_t until);

/* Wait until the long Put may send a frame, and return its greatest length. */
static int64_t await_windows(void)
{
	bool has_read_all = false;

	while (window <= 0 || stream_window + long_credit <= 0) {
		unsigned int n;

		if (n_early > STREAMS)
			die("too many long Puts are in flight");
		if (has_read_all)
			clock_await(fd, UINT64_MAX);
		n = read_answers(early + n_early, clock_now());
		n_early += n;
		has_read_all = n < TARGET_MANY;
	}
	return MIN(FRAME_MAX, MIN(window, stream_window + long_credit));
}

static void put_long(uint64_t number, unsigned int bytes)
{
	uint8_t *to = headers(out + FRAME_HEAD), *at, *end;
	static uint8_t *message;
	uint32_t length;

	message = message ? : calloc(1, bytes + 64);
	if (!message)
		die("calloc");
	end = put_request(message + 5, number, bytes);
	length = htonl((uint32_t)(end - message) - 5);
	memcpy(message + 1, &length, sizeof(length));
	long_stream = (uint32_t)number * 2 + 1;
	long_credit = 0;
	frame(out, (uint32_t)(to - out) - FRAME_HEAD, FRAME_HEADERS, FLAG_END_HEADERS, long_stream);
	send_all(out, (size_t)(to - out));
	for (at = message; at < end; at += length) {
		const int64_t room = await_windows();
		const uint8_t flags = end - at <= room ? FLAG_END_STREAM : 0;

		length = (uint32_t)MIN(end - at, room);
		window -= length;
		long_credit -= length;
		memcpy(frame(out, length, FRAME_DATA, flags, long_stream), at, length);
		send_all(out, FRAME_HEAD + length);
	}
}

static unsigned int etcd_submit(uint64_t first, unsigned int count, unsigned int bytes)
{
	unsigned int i;
	uint8_t *to = out;

	if (bytes > SHORT_MAX) {
		put_long(first, bytes);
		return 1;
	}
	for (i = 0; i < count; i++) {
		/* The key and the framing take less than 64 bytes. */
		if (window < (int64_t)bytes + 64)
			break;
		to = put(to, first + i, bytes);
	}
	send_all(out, (size_t)(to - out));
	return i;
}

static uint32_t be32(const uint8_t *bytes)
{
	uint32_t n;

	memcpy(&n, bytes, sizeof(n));
	return ntohl(n);
}

static void echo(const uint8_t *frame_head, uint32_t length)
{
	uint8_t ack[FRAME_HEAD + 8];

	frame(ack, length, frame_head[3], FLAG_ACK, 0);
	memcpy(ack + FRAME_HEAD, frame_head + FRAME_HEAD, length);
	send_all(ack, FRAME_HEAD + length);
}

static void read_settings(const uint8_t *body, uint32_t length)
{
	for (; length >= SETTING_SIZE; body += SETTING_SIZE, length -= SETTING_SIZE)
		if (be32(body) >> 16 == SETTING_WINDOW)
			stream_window = be32(body + 2);
}

/* Handle a frame, and set *stream to its stream. Returns true if the frame completes a Put. */
static bool handle(const uint8_t *head, uint32_t length, uint32_t *stream)
{
	const uint8_t *body = head + FRAME_HEAD;

	*stream = be32(head + 5) & 0x7fffffff;
	switch (head[3]) {
	case FRAME_DATA:
		answered[*stream % STREAMS] = *stream;
		return false;
	case FRAME_HEADERS:
		if (!(head[4] & FLAG_END_STREAM))
			return false;
		if (answered[*stream % STREAMS] != *stream && !etcd_may_refuse)
			die("etcd refused a Put");
		return answered[*stream % STREAMS] == *stream;
	case FRAME_SETTINGS:
		read_settings(body, length);
		if (!(head[4] & FLAG_ACK))
			echo(head, 0);
		return false;
	case FRAME_PING:
		if (!(head[4] & FLAG_ACK))
			echo(head, length);
		return false;
	case FRAME_WINDOW_UPDATE:
		if (!*stream)
			window += be32(body) & 0x7fffffff;
		else if (*stream == long_stream)
			long_credit += be32(body) & 0x7fffffff;
		return false;
	case FRAME_RST_STREAM:
	case FRAME_GOAWAY:
		die("etcd ended a stream");
		return false;
	default:
		return false;
	}
}

/* Returns false if nothing has arrived by the time @until. 0 = no limit. */
static bool receive(uint64_t until)
{
	ssize_t n;

	memmove(in, in + parsed, n_in - parsed);
	n_in -= parsed;
	parsed = 0;
	if (until)
		clock_await(fd, until);
	n = recv(fd, in + n_in, sizeof(in) - n_in, until ? MSG_DONTWAIT : 0);
	if (n < 0 && errno == EAGAIN)
		return false;
	if (n <= 0)
		die("recv");
	n_in += (size_t)n;
	return true;
}

static unsigned int read_answers(uint64_t done[TARGET_MANY], uint64_t until)
{
	unsigned int n = 0;

	while (n < TARGET_MANY) {
		const uint8_t *head = in + parsed;
		uint32_t length, stream;

		length = n_in - parsed < FRAME_HEAD ? 0 : be32(head) >> 8;
		if (n_in - parsed < FRAME_HEAD + length) {
			if (n || !receive(until))
				break;
			continue;
		}
		parsed += FRAME_HEAD + length;
		if (handle(head, length, &stream))
			done[n++] = stream / 2;
	}
	return n;
}

static unsigned int etcd_reap_until(uint64_t done[TARGET_MANY], uint64_t until)
{
	const unsigned int n = MIN(n_early, TARGET_MANY);

	if (!n)
		return read_answers(done, until);
	n_early -= n;
	memcpy(done, early + n_early, n * sizeof(*done));
	return n;
}

static unsigned int etcd_reap(uint64_t done[TARGET_MANY])
{
	return etcd_reap_until(done, 0);
}

const struct target target_etcd = {
	.system = "etcd",
	.bytes_max = 1 << 20,
	.open = etcd_open,
	.submit = etcd_submit,
	.reap = etcd_reap,
	.reap_until = etcd_reap_until,
};
