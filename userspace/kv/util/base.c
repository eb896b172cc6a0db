// SPDX-License-Identifier: GPL-2.0
/* Messages, memory, time and buffers. */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

#include "base.h"

#define BUFFER_KEPT	(64 * KIB)	/* an empty buffer frees any larger allocation */

static __printf(1, 0) void say_list(const char *format, va_list args)
{
	char text[1024];

	vsnprintf(text, sizeof(text), format, args);
	fprintf(stderr, "paxos-kv: %s\n", text);
}

void say(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	say_list(format, args);
	va_end(args);
}

/* No exit handler may run, because the thread that saves a snapshot may be at work. */
void die(int status, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	say_list(format, args);
	va_end(args);
	_exit(status);
}

void *allocate(size_t size)
{
	return memset(reallocate(NULL, size), 0, size);
}

void *reallocate(void *old, size_t size)
{
	void *memory = old ? realloc(old, size ? : 1) : malloc(size ? : 1);

	if (!memory)
		die(EXIT_FAILED, "no memory for %zu bytes", size);
	return memory;
}

char *text_of(const char *format, ...)
{
	va_list args;
	char *text;

	va_start(args, format);
	if (vasprintf(&text, format, args) < 0)
		die(EXIT_FAILED, "no memory for a text");
	va_end(args);
	return text;
}

static uint64_t read_clock(clockid_t clock)
{
	struct timespec now;

	clock_gettime(clock, &now);
	return (uint64_t)now.tv_sec * SECOND + (uint64_t)now.tv_nsec / 1000;
}

uint64_t clock_now(void)
{
	return read_clock(CLOCK_MONOTONIC);
}

uint64_t clock_cpu(void)
{
	return read_clock(CLOCK_THREAD_CPUTIME_ID);
}

int64_t clock_real(void)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	return (int64_t)now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

/* Returns a number from 1 to INT64_MAX. */
uint64_t random_id(void)
{
	uint64_t id = 0;

	while (!(id & INT64_MAX))
		if (getrandom(&id, sizeof(id), 0) < 0 && errno != EINTR)
			die(EXIT_FAILED, "cannot get a random number: %m");
	return id & INT64_MAX;
}

static void buffer_rewind(struct buffer *b)
{
	if (!b->consumed)
		return;
	b->data = memmove(b->data - b->consumed, b->data, b->length);
	b->room += b->consumed;
	b->consumed = 0;
}

/* Leaves half as much room again, so that neither moves nor allocations become frequent. */
void buffer_grow(struct buffer *b, size_t more)
{
	const size_t room = MAX(b->length + b->length / 2 + more + 1, 128);

	buffer_rewind(b);
	if (b->room >= room)
		return;
	b->data = reallocate(b->data, room);
	b->room = room;
}

void buffer_shrink(struct buffer *b)
{
	if ((b->consumed + b->room) / 4 < MAX(b->length, MIB))
		return;
	buffer_rewind(b);
	b->room = b->length + 1;
	b->data = reallocate(b->data, b->room);
}

void buffer_add(struct buffer *b, const void *data, size_t length)
{
	if (length)
		memcpy(buffer_extend(b, length), data, length);
}

void buffer_set(struct buffer *b, struct bytes content)
{
	buffer_clear(b);
	buffer_add(b, content.data, content.length);
}

void buffer_add_text(struct buffer *b, const char *text)
{
	buffer_add(b, text, strlen(text));
}

/* A zero follows the text, and does not count. */
void buffer_print(struct buffer *b, const char *format, ...)
{
	size_t length = 64, room;
	va_list args;

	do {
		buffer_reserve(b, length);
		room = b->room - b->length;
		va_start(args, format);
		length = (size_t)vsnprintf((char *)b->data + b->length, room, format, args);
		va_end(args);
	} while (length >= room);
	b->length += length;
}

void buffer_consume(struct buffer *b, size_t length)
{
	if (length == b->length)
		return buffer_clear(b);
	b->data += length;
	b->length -= length;
	b->room -= length;
	b->consumed += length;
}

void buffer_clear(struct buffer *b)
{
	b->length = 0;
	buffer_rewind(b);
	if (b->room > BUFFER_KEPT)
		buffer_free(b);
}

void buffer_free(struct buffer *b)
{
	if (b->data)
		free(b->data - b->consumed);
	*b = (struct buffer){ NULL };
}
