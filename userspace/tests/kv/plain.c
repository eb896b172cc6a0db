// SPDX-License-Identifier: GPL-2.0
/* Random messages with odd encodings, for both decoders. */
#include <stdlib.h>

#include "plain.h"

#define MESSAGES	50000

static unsigned int draw(size_t bound)
{
	static unsigned int seed = 1;

	return (unsigned int)((size_t)rand_r(&seed) % bound);
}

/* Some numbers are padded, and some of those have bits beyond the 64th. */
static void add_varint(struct buffer *out, uint64_t number)
{
	int padded = draw(10) ? 0 : (int)draw(11);
	const uint8_t excess = padded == 9 && draw(2) ? 2 : 0;

	for (; number >= 0x80 || padded > 0; number >>= 7, padded--)
		*(uint8_t *)buffer_extend(out, 1) = (uint8_t)(number | 0x80);
	*(uint8_t *)buffer_extend(out, 1) = (uint8_t)(number | excess);
}

static void add_message(struct buffer *out, const struct ProtobufCMessageDescriptor *type,
			int depth);

static void add_field(struct buffer *out, const ProtobufCFieldDescriptor *f, int depth)
{
	static const uint64_t numbers[] = { 0, 1, 2, 127, 128, 1ULL << 32, UINT64_MAX };
	const unsigned int usual = f->type >= PROTOBUF_C_TYPE_STRING ? 2 : 0;
	const unsigned int encoding = draw(20) ? usual : draw(8);
	struct buffer content = { NULL };
	size_t n;

	add_varint(out, (draw(20) ? f->id : draw(20)) << 3 | encoding);
	if (!encoding)
		return add_varint(out, numbers[draw(ARRAY_SIZE(numbers))]);
	if (f->type == PROTOBUF_C_TYPE_MESSAGE)
		add_message(&content, f->descriptor, depth + 1);
	else
		for (n = draw(draw(10) ? 4 : 200); n; n--)
			*(uint8_t *)buffer_extend(&content, 1) = (uint8_t)draw(8);
	add_varint(out, content.length + !draw(50));
	buffer_add(out, content.data, content.length);
	buffer_free(&content);
}

static void add_message(struct buffer *out, const ProtobufCMessageDescriptor *type, int depth)
{
	unsigned int n;

	for (n = type->n_fields && depth < 5 ? draw(4) : 0; n; n--)
		add_field(out, &type->fields[draw(type->n_fields)], depth);
}

static bool is_read_alike(const ProtobufCMessage *plain, struct bytes b)
{
	ProtobufCMessage *m = protobuf_c_message_unpack(plain->descriptor, NULL, b.length, b.data);
	struct buffer ours = { NULL }, theirs = { NULL };
	bool alike;

	if (!m)
		return false;
	wire_pack(&ours, plain);
	wire_pack(&theirs, m);
	alike = !bytes_compare(buffer_bytes(&ours), buffer_bytes(&theirs));
	protobuf_c_message_free_unpacked(m, NULL);
	buffer_free(&ours);
	buffer_free(&theirs);
	return alike;
}

bool plain_agrees(const ProtobufCMessageDescriptor *type)
{
	unsigned int i, taken = 0, alike = 0;

	for (i = 0; i < MESSAGES; i++) {
		struct arena arena = { NULL };
		struct buffer b = { NULL };
		const ProtobufCMessage *m;

		add_message(&b, type, 0);
		m = b.length ? wire_unpack_plain(&arena, type, buffer_bytes(&b)) : NULL;
		taken += !!m;
		alike += m && is_read_alike(m, buffer_bytes(&b));
		arena_free(&arena);
		buffer_free(&b);
	}
	return alike == taken && taken > MESSAGES / 20;
}
