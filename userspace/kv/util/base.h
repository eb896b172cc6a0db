/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_BASE_H
#define KV_BASE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/param.h>
#include <sys/queue.h>

#define ARRAY_SIZE(array)	(sizeof(array) / sizeof((array)[0]))
#define container_of(p, type, member)	((type *)((char *)(p) - offsetof(type, member)))
#define __printf(text, first)	__attribute__((format(printf, text, first)))
#define __noreturn		__attribute__((noreturn))

#define KIB	((size_t)1024)
#define MIB	(1024 * KIB)
#define SECOND	1000000ULL	/* in the unit of clock_now() */

/* The exit statuses are those of paxosctl. */
enum { EXIT_DONE, EXIT_FAILED, EXIT_REFUSED, EXIT_NOT_KNOWN };

/* Bytes that belong to another object. */
struct bytes {
	const uint8_t *data;
	size_t length;
};

/* Bytes that grow at the end and are consumed at the start. All zero is an empty buffer. */
struct buffer {
	uint8_t *data;
	size_t length;
	size_t room;		/* allocated bytes from @data on */
	size_t consumed;	/* allocated bytes before @data */
};

__printf(1, 2) void say(const char *format, ...);
__printf(2, 3) __noreturn void die(int status, const char *format, ...);

/* A lack of memory ends the process: the log has all that it has answered. */
void *allocate(size_t size);
void *reallocate(void *old, size_t size);
__printf(1, 2) char *text_of(const char *format, ...);

uint64_t clock_now(void);
/* The CPU time of this thread. */
uint64_t clock_cpu(void);
/* Microseconds since 1970. */
int64_t clock_real(void);
uint64_t random_id(void);

void buffer_grow(struct buffer *b, size_t more);
void buffer_add(struct buffer *b, const void *data, size_t length);
void buffer_set(struct buffer *b, struct bytes content);
void buffer_add_text(struct buffer *b, const char *text);
__printf(2, 3) void buffer_print(struct buffer *b, const char *format, ...);
void buffer_consume(struct buffer *b, size_t length);
void buffer_clear(struct buffer *b);
/* Gives the memory of a large buffer back if most of it is unused. */
void buffer_shrink(struct buffer *b);
void buffer_free(struct buffer *b);

/* Returns room for @more bytes at the end, which do not count yet. */
static inline uint8_t *buffer_reserve(struct buffer *b, size_t more)
{
	if (b->room - b->length <= more)
		buffer_grow(b, more);
	return b->data + b->length;
}

static inline void *buffer_extend(struct buffer *b, size_t more)
{
	uint8_t *end = buffer_reserve(b, more);

	b->length += more;
	return end;
}

static inline struct bytes buffer_bytes(const struct buffer *b)
{
	return (struct bytes){ b->data, b->length };
}

static inline struct bytes text_bytes(const char *text)
{
	return (struct bytes){ (const uint8_t *)text, strlen(text) };
}

static inline int bytes_compare(struct bytes a, struct bytes b)
{
	const size_t common = MIN(a.length, b.length);

	return (common ? memcmp(a.data, b.data, common) : 0) ? :
	       (a.length > b.length) - (a.length < b.length);
}

static inline bool bytes_are(struct bytes b, const char *text)
{
	return b.length == strlen(text) && (!b.length || !memcmp(b.data, text, strlen(text)));
}

static inline int number_compare(int64_t a, int64_t b)
{
	return (a > b) - (a < b);
}

/* Numbers of @size bytes, with the highest byte first. */
static inline void number_put(uint8_t *to, uint64_t number, size_t size)
{
	const uint64_t big = htobe64(number);

	memcpy(to, (const uint8_t *)&big + 8 - size, size);
}

static inline uint64_t number_get(const uint8_t *from, size_t size)
{
	uint64_t big = 0;

	memcpy((uint8_t *)&big + 8 - size, from, size);
	return be64toh(big);
}

#endif /* KV_BASE_H */
