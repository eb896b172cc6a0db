// SPDX-License-Identifier: GPL-2.0
/* The encoding of protocol buffers. */
#include <stdlib.h>

#include "pool.h"
#include "wire.h"

#define VARINT_MAX	10
#define ARENA_BLOCK	480

/* protobuf-c recurses and allocates without a limit. A Txn of valid depth has 258 levels. */
#define DEPTH_MAX	264
#define MESSAGES_MAX	8192
#define FIELDS_MAX	131072

/* A plain message is within those limits, and a futile attempt wastes little of the arena. */
#define PLAIN_BYTES	(4 * KIB)
#define PLAIN_DEPTH	2
#define PLAIN_HEAD	3	/* bytes of a tag and a length */

enum { TYPE_VARINT = 0, TYPE_64 = 1, TYPE_BYTES = 2, TYPE_32 = 5 };

struct arena_block {
	struct arena_block *next;
	uint64_t bytes[];
};

struct census {
	unsigned int messages;
	unsigned int fields;
	bool unknown;	/* some field is not in its message's type */
};

static bool varint_get_long(struct bytes *rest, uint64_t *number)
{
	size_t i;

	*number = 0;
	for (i = 0; i < rest->length && i < VARINT_MAX; i++) {
		*number |= (uint64_t)(rest->data[i] & 0x7f) << (7 * i);
		if (rest->data[i] < 0x80) {
			rest->data += i + 1;
			rest->length -= i + 1;
			return true;
		}
	}
	return false;
}

static bool varint_get(struct bytes *rest, uint64_t *number)
{
	if (!rest->length || *rest->data >= 0x80)
		return varint_get_long(rest, number);
	*number = *rest->data++;
	rest->length--;
	return true;
}

bool wire_next(struct bytes *rest, struct field *f)
{
	struct bytes b = *rest;
	uint64_t tag, length = 0;

	if (!varint_get(&b, &tag) || tag > UINT32_MAX || !(tag >> 3))
		return false;
	f->id = (uint32_t)(tag >> 3);
	f->is_number = (tag & 7) == TYPE_VARINT;
	f->number = 0;
	if (f->is_number || (tag & 7) == TYPE_BYTES) {
		if (!varint_get(&b, f->is_number ? &f->number : &length))
			return false;
	} else if ((tag & 7) == TYPE_64 || (tag & 7) == TYPE_32) {
		length = (tag & 7) == TYPE_64 ? 8 : 4;
	} else {
		return false;
	}
	if (length > b.length)
		return false;
	f->bytes = (struct bytes){ b.data, (size_t)length };
	*rest = (struct bytes){ b.data + length, b.length - (size_t)length };
	return true;
}

bool wire_enter(struct bytes *rest, uint32_t *id, uint64_t *length)
{
	uint64_t tag;

	if (!varint_get_long(rest, &tag) || (tag & 7) != TYPE_BYTES)
		return false;
	*id = (uint32_t)(tag >> 3);
	return varint_get_long(rest, length);
}

static size_t varint_put(uint8_t *to, uint64_t number)
{
	size_t n = 0;

	for (; number >= 0x80; number >>= 7)
		to[n++] = (uint8_t)(number | 0x80);
	to[n] = (uint8_t)number;
	return n + 1;
}

static void wire_head(struct buffer *out, uint32_t tag, uint64_t number)
{
	uint8_t *to = buffer_reserve(out, 2 * VARINT_MAX);
	const size_t n = varint_put(to, tag);

	out->length += n + varint_put(to + n, number);
}

void wire_varint(struct buffer *out, uint32_t id, uint64_t number)
{
	wire_head(out, id << 3 | TYPE_VARINT, number);
}

void wire_uint(struct buffer *out, uint32_t id, uint64_t number)
{
	if (number)
		wire_varint(out, id, number);
}

void wire_int(struct buffer *out, uint32_t id, int64_t number)
{
	wire_uint(out, id, (uint64_t)number);
}

void wire_bytes(struct buffer *out, uint32_t id, struct bytes b)
{
	wire_head(out, id << 3 | TYPE_BYTES, b.length);
	buffer_add(out, b.data, b.length);
}

void wire_begin(struct buffer *out, uint32_t id, size_t length)
{
	wire_head(out, id << 3 | TYPE_BYTES, length);
}

size_t wire_size(size_t length)
{
	uint8_t head[VARINT_MAX];

	return 1 + varint_put(head, length) + length;
}

size_t wire_open(struct buffer *out, uint32_t id)
{
	wire_head(out, id << 3 | TYPE_BYTES, 0);
	return out->length;
}

void wire_close(struct buffer *out, size_t opened)
{
	const size_t length = out->length - opened;
	uint8_t head[VARINT_MAX];
	const size_t more = varint_put(head, length) - 1;

	if (more) {
		buffer_extend(out, more);
		memmove(out->data + opened + more, out->data + opened, length);
	}
	memcpy(out->data + opened - 1, head, more + 1);
}

void wire_pack(struct buffer *out, const void *message)
{
	const size_t length = protobuf_c_message_get_packed_size(message);

	protobuf_c_message_pack(message, buffer_extend(out, length));
}

void *arena_allocate(void *arena, size_t size)
{
	struct arena *a = arena;
	struct arena_block *block;

	size = roundup(size ? : 1, sizeof(uint64_t));
	if (size > a->left) {
		a->left = MAX(size, MIN(MAX(a->size, ARENA_BLOCK), 64 * KIB));
		a->size += a->left;
		block = pool_take(sizeof(*block) + a->left);
		block->next = a->blocks;
		a->blocks = block;
	}
	a->left -= size;
	return (uint8_t *)a->blocks->bytes + a->left;
}

static void arena_keep(void *arena, void *memory)
{
	(void)arena;
	(void)memory;
}

void arena_free(struct arena *a)
{
	struct arena_block *block;

	while ((block = a->blocks)) {
		a->blocks = block->next;
		pool_give(block);
	}
	*a = (struct arena){ NULL };
}

static enum error take_census(const ProtobufCMessageDescriptor *type, struct bytes b,
			      unsigned int depth, struct census *c)
{
	const ProtobufCFieldDescriptor *known;
	enum error error = ERR_NONE;
	struct field f;

	if (depth > DEPTH_MAX || ++c->messages > MESSAGES_MAX)
		return ERR_TOO_MANY_OPS;
	while (!error && wire_next(&b, &f)) {
		known = protobuf_c_message_descriptor_get_field(type, f.id);
		if (++c->fields > FIELDS_MAX)
			error = ERR_TOO_LARGE;
		else if (!known)
			c->unknown = true;
		else if (known->type == PROTOBUF_C_TYPE_MESSAGE)
			error = take_census(known->descriptor, f.bytes, depth + 1, c);
	}
	return error ? : b.length ? ERR_MALFORMED : ERR_NONE;
}

/* An unknown field must not reach the log, where a later release might know it (E3). */
static void drop_unknown(ProtobufCMessage *m)
{
	ProtobufCMessage **inner;
	size_t n, count;

	m->n_unknown_fields = 0;
	for (n = 0; n < m->descriptor->n_fields; n++) {
		const ProtobufCFieldDescriptor *f = &m->descriptor->fields[n];
		const void *quantifier = (char *)m + f->quantifier_offset;

		if (f->type != PROTOBUF_C_TYPE_MESSAGE)
			continue;
		inner = (void *)((char *)m + f->offset);
		if (f->label == PROTOBUF_C_LABEL_REPEATED) {
			count = *(const size_t *)quantifier;
			inner = *(ProtobufCMessage ***)inner;
		} else if (f->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) {
			count = *(const uint32_t *)quantifier == f->id;
		} else {
			count = !!*inner;
		}
		while (count--)
			drop_unknown(inner[count]);
	}
}

static void *plain_message(struct arena *a, const ProtobufCMessageDescriptor *type, struct bytes b,
			   unsigned int depth);

/* protobuf-c has rules of its own for a bool or an enum of more than one byte. */
static bool plain_number(void *member, ProtobufCType type, uint64_t number, size_t size)
{
	if (type == PROTOBUF_C_TYPE_INT64 || type == PROTOBUF_C_TYPE_UINT64)
		*(uint64_t *)member = number;
	else if (type == PROTOBUF_C_TYPE_BOOL && size == 1)
		*(protobuf_c_boolean *)member = !!number;
	else if (type == PROTOBUF_C_TYPE_ENUM && size == 1)
		*(int *)member = (int)number;
	else
		return false;
	return true;
}

static bool plain_content(struct arena *a, void *member, const ProtobufCFieldDescriptor *known,
			  struct bytes b, unsigned int depth)
{
	uint8_t *copy;

	switch (known->type) {
	case PROTOBUF_C_TYPE_MESSAGE:
		*(void **)member = plain_message(a, known->descriptor, b, depth + 1);
		return *(void **)member;
	case PROTOBUF_C_TYPE_BYTES:
		copy = b.length ? memcpy(arena_allocate(a, b.length), b.data, b.length) : NULL;
		*(ProtobufCBinaryData *)member = (ProtobufCBinaryData){ b.length, copy };
		return true;
	case PROTOBUF_C_TYPE_STRING:
		copy = memcpy(arena_allocate(a, b.length + 1), b.data, b.length);
		copy[b.length] = 0;
		*(char **)member = (char *)copy;
		return true;
	default:
		return false;
	}
}

/* Marks the field as present. Returns false if it is repeated, or its union has another. */
static bool plain_claim(ProtobufCMessage *m, const ProtobufCFieldDescriptor *known)
{
	uint32_t *chosen = (void *)((char *)m + known->quantifier_offset);

	if (!(known->flags & PROTOBUF_C_FIELD_FLAG_ONEOF))
		return known->label == PROTOBUF_C_LABEL_NONE;
	if (*chosen)
		return false;
	*chosen = known->id;
	return true;
}

/* Takes the field at the start of @rest, whose tag has one byte. */
static bool plain_field(struct arena *a, ProtobufCMessage *m, const ProtobufCFieldDescriptor *known,
			struct bytes *rest, unsigned int depth)
{
	void *member = (char *)m + known->offset;
	const uint8_t *tag = rest->data;
	struct bytes content;
	uint64_t number;

	*rest = (struct bytes){ tag + 1, rest->length - 1 };
	if (!varint_get(rest, &number) || !plain_claim(m, known))
		return false;
	if ((*tag & 7) == TYPE_VARINT)
		return plain_number(member, known->type, number, (size_t)(rest->data - tag - 1));
	if ((*tag & 7) != TYPE_BYTES || rest->data - tag > PLAIN_HEAD || number > rest->length)
		return false;
	content = (struct bytes){ rest->data, (size_t)number };
	*rest = (struct bytes){ rest->data + content.length, rest->length - content.length };
	return plain_content(a, member, known, content, depth);
}

static void *plain_message(struct arena *a, const ProtobufCMessageDescriptor *type, struct bytes b,
			   unsigned int depth)
{
	ProtobufCMessage *m;
	uint32_t id, last;

	if (depth > PLAIN_DEPTH)
		return NULL;
	m = arena_allocate(a, type->sizeof_message);
	type->message_init(m);
	for (last = 0; b.length; last = id) {
		id = *b.data < 0x80 ? *b.data >> 3 : 0;
		if (id <= last || id > type->n_fields || type->fields[id - 1].id != id)
			return NULL;
		if (!plain_field(a, m, &type->fields[id - 1], &b, depth))
			return NULL;
	}
	return m;
}

void *wire_unpack_plain(struct arena *a, const ProtobufCMessageDescriptor *type, struct bytes b)
{
	return b.length <= PLAIN_BYTES ? plain_message(a, type, b, 0) : NULL;
}

void *wire_unpack(struct arena *a, const ProtobufCMessageDescriptor *type, struct bytes b,
		  enum error *error)
{
	ProtobufCAllocator allocator = { arena_allocate, arena_keep, a };
	struct census c = { 0 };
	ProtobufCMessage *m = wire_unpack_plain(a, type, b);

	*error = m ? ERR_NONE : take_census(type, b, 0, &c);
	if (m || *error)
		return m;
	m = protobuf_c_message_unpack(type, &allocator, b.length, b.data);
	if (!m)
		*error = ERR_MALFORMED;
	else if (c.unknown)
		drop_unknown(m);
	return m;
}

void *wire_copy(struct arena *a, const ProtobufCMessage *message)
{
	ProtobufCAllocator allocator = { arena_allocate, arena_keep, a };
	struct buffer b = { NULL };
	void *copy;

	wire_pack(&b, message);
	copy = protobuf_c_message_unpack(message->descriptor, &allocator, b.length, b.data);
	buffer_free(&b);
	return copy;
}
