// SPDX-License-Identifier: GPL-2.0
/*
 * Compares the one-pass reader of protocol buffers with protobuf-c. Each input is read as each
 * message of api.proto and log.proto. The reader may decline, but must never differ.
 */
#include "fuzz.h"
#include "util/wire.h"

static const ProtobufCMessageDescriptor *const types[] = {
#include "descriptors.h"
};

static void compare_messages(const ProtobufCMessage *a, const ProtobufCMessage *b);

static void compare_members(const ProtobufCFieldDescriptor *f, const void *a, const void *b)
{
	switch (f->type) {
	case PROTOBUF_C_TYPE_MESSAGE:
		return compare_messages(*(void *const *)a, *(void *const *)b);
	case PROTOBUF_C_TYPE_STRING:
		fuzz_check(!strcmp(*(char *const *)a, *(char *const *)b));
		return;
	case PROTOBUF_C_TYPE_BYTES:
		fuzz_check(!bytes_compare(bytes_of(*(const ProtobufCBinaryData *)a),
					  bytes_of(*(const ProtobufCBinaryData *)b)));
		return;
	case PROTOBUF_C_TYPE_INT64:
	case PROTOBUF_C_TYPE_UINT64:
		fuzz_check(!memcmp(a, b, sizeof(uint64_t)));
		return;
	default:
		fuzz_check(!memcmp(a, b, sizeof(uint32_t)));
	}
}

static void compare_fields(const ProtobufCFieldDescriptor *f, const char *a, const char *b)
{
	const void *in_a = a + f->quantifier_offset, *in_b = b + f->quantifier_offset;

	/* The reader declines any repeated field. */
	if (f->label == PROTOBUF_C_LABEL_REPEATED) {
		fuzz_check(!*(const size_t *)in_a && !*(const size_t *)in_b);
		return;
	}
	if (f->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) {
		fuzz_check(*(const uint32_t *)in_a == *(const uint32_t *)in_b);
		if (*(const uint32_t *)in_a != f->id)
			return;
	}
	compare_members(f, a + f->offset, b + f->offset);
}

static void compare_messages(const ProtobufCMessage *a, const ProtobufCMessage *b)
{
	unsigned int i;

	fuzz_check(!a == !b);
	if (!a)
		return;
	fuzz_check(a->descriptor == b->descriptor);
	fuzz_check(!a->n_unknown_fields && !b->n_unknown_fields);
	for (i = 0; i < a->descriptor->n_fields; i++)
		compare_fields(&a->descriptor->fields[i], (const char *)a, (const char *)b);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const struct bytes input = { data, size };
	size_t i;

	for (i = 0; i < ARRAY_SIZE(types); i++) {
		struct arena arena = { NULL };
		const void *ours = wire_unpack_plain(&arena, types[i], input);
		ProtobufCMessage *theirs;

		if (ours) {
			theirs = protobuf_c_message_unpack(types[i], NULL, size, data);
			compare_messages(ours, theirs);
			protobuf_c_message_free_unpacked(theirs, NULL);
		}
		arena_free(&arena);
	}
	return 0;
}
