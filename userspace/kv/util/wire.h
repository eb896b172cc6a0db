/* SPDX-License-Identifier: GPL-2.0 */
/*
 * protobuf-c decodes the requests. Answers are written field by field instead, because most of
 * their bytes are records that the store keeps in encoded form.
 */
#ifndef KV_WIRE_H
#define KV_WIRE_H

#include "base.h"
#include "error.h"
#include "log.pb-c.h"

#define REQUEST_MAX	(1536 * KIB)	/* bytes of a request that changes the store */
#define MESSAGE_MAX	(2 * MIB)	/* bytes of any message from a client */
#define ETCD_OVERHEAD	13	/* bytes that etcd adds to a request before it checks the size */

/* The numbers of the fields that are written or read without protobuf-c, as in api.proto. */
enum {
	F_HEADER = 1,
	F_HEADER_CLUSTER = 1, F_HEADER_MEMBER, F_HEADER_REVISION, F_HEADER_TERM,
	F_KV_KEY = 1, F_KV_CREATED, F_KV_MODIFIED, F_KV_VERSION, F_KV_VALUE, F_KV_LEASE,
	F_RANGE_KVS = 2, F_RANGE_MORE, F_RANGE_COUNT,
	F_PUT_PREVIOUS = 2,
	F_DELETE_COUNT = 2, F_DELETE_PREVIOUS,
	F_TXN_SUCCEEDED = 2, F_TXN_RESPONSES,
	F_EVENT_TYPE = 1, F_EVENT_KV, F_EVENT_PREVIOUS,
	F_WATCH_ID = 2, F_WATCH_CREATED, F_WATCH_CANCELED, F_WATCH_COMPACTED, F_WATCH_REASON,
	F_WATCH_FRAGMENT, F_WATCH_EVENTS = 11,
	F_LEASE_ID = 2, F_LEASE_TTL, F_LEASE_GRANTED, F_LEASE_KEYS,
	F_LEADER_KV = 2,
	F_HASH = 2, F_HASH_COMPACTED, F_HASH_REVISION,
	F_SNAPSHOT_REMAINING = 2, F_SNAPSHOT_BLOB,
	F_IMPORT_STEP = 1, F_IMPORT_LEASES = 4, F_IMPORT_KVS,
	F_GRANT_TTL = 1, F_GRANT_ID,
	F_LIST = 2,	/* the leases, members or alarms of an answer */
};

/* A field has a @number if it is a varint, and otherwise @bytes. */
struct field {
	uint32_t id;
	bool is_number;
	uint64_t number;
	struct bytes bytes;
};

/* Memory for decoded messages, which is freed all at once. All zero is an empty arena. */
struct arena {
	struct arena_block *blocks;
	size_t left;	/* bytes in the first block */
	size_t size;	/* bytes in all blocks */
};

/* Takes the next field from @rest. Returns false at the end, or at a field that is malformed. */
bool wire_next(struct bytes *rest, struct field *f);
/* Takes only what wire_begin() writes, so the content may be incomplete. */
bool wire_enter(struct bytes *rest, uint32_t *id, uint64_t *length);

/* Both leave out 0, as the encoding demands for a field that is not repeated. */
void wire_int(struct buffer *out, uint32_t id, int64_t number);
void wire_uint(struct buffer *out, uint32_t id, uint64_t number);
void wire_varint(struct buffer *out, uint32_t id, uint64_t number);
void wire_bytes(struct buffer *out, uint32_t id, struct bytes b);
/* Like wire_bytes(), but the caller adds the content. */
void wire_begin(struct buffer *out, uint32_t id, size_t length);
/* The bytes that wire_bytes() writes for a content of @length, if the id is below 16. */
size_t wire_size(size_t length);
/* All that is written between these two calls is the content of the field. */
size_t wire_open(struct buffer *out, uint32_t id);
void wire_close(struct buffer *out, size_t opened);

/* Appends the fields of a message of protobuf-c. */
void wire_pack(struct buffer *out, const void *message);
/* The message lacks the unknown fields. Returns NULL and sets @error if @b is refused. */
void *wire_unpack(struct arena *a, const ProtobufCMessageDescriptor *type, struct bytes b,
		  enum error *error);
/*
 * The quick part of wire_unpack(). It returns what protobuf-c would, or NULL unless the message is
 * short, and has only known fields that are not repeated, in their order and their usual encoding.
 */
void *wire_unpack_plain(struct arena *a, const ProtobufCMessageDescriptor *type, struct bytes b);
/* @message must be a result of wire_unpack(). */
void *wire_copy(struct arena *a, const ProtobufCMessage *message);
void *arena_allocate(void *arena, size_t size);
void arena_free(struct arena *a);

static inline struct bytes bytes_of(ProtobufCBinaryData field)
{
	return (struct bytes){ field.data, field.len };
}

#endif /* KV_WIRE_H */
