// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * The records in the body of a segment. No record crosses a block boundary, so that each block can
 * be read, or masked, by itself.
 */
#include <endian.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "segment.h"

/* Numbers are big-endian. The value follows, padded to eight bytes. Zeros fill up a block. */
struct segment_record {
	uint64_t instance;
	uint64_t prior;
	uint64_t client;
	uint64_t sequence;
	uint64_t digest;
	uint64_t hash;
	uint32_t kind;
	uint32_t length;
};

static size_t record_size(uint32_t length)
{
	return sizeof(struct segment_record) + howmany((size_t)length, 8) * 8;
}

/* Append @v to the *@length bytes in @body. Returns false if that would exceed SEGMENT_BYTES. */
bool segment_put(uint8_t *body, size_t *length, const struct segment_value *v)
{
	const struct paxosnl_entry *e = &v->entry;
	const size_t size = record_size(e->length);
	const size_t room = SNAPSHOT_BLOCK - *length % SNAPSHOT_BLOCK;
	const size_t at = size > room ? *length + room : *length;
	struct segment_record *r;

	if (at + size > SEGMENT_BYTES)
		return false;
	memset(body + *length, 0, at - *length);
	memset(body + at + size - 8, 0, 8);
	r = (struct segment_record *)(body + at);
	*r = (struct segment_record){
		.instance = htobe64(e->instance),
		.prior = htobe64(v->prior),
		.client = htobe64(e->client),
		.sequence = htobe64(e->sequence),
		.digest = htobe64(e->digest),
		.hash = htobe64(e->hash),
		.kind = htobe32(e->kind),
		.length = htobe32(e->length),
	};
	if (e->length)
		memcpy(r + 1, e->value, e->length);
	*length = at + size;
	return true;
}

/* Returns NULL at the end of the block. */
static struct segment_record *record_at(uint8_t *block, size_t length, size_t at)
{
	struct segment_record *r;

	if (at + sizeof(*r) > length)
		return NULL;
	r = (struct segment_record *)(block + at);
	return r->instance ? r : NULL;
}

static int cursor_read_block(const struct snapshot *s, struct segment_cursor *c)
{
	int rc;

	c->bytes = c->bytes ? : malloc(SNAPSHOT_BLOCK);
	if (!c->bytes)
		return -ENOMEM;
	c->at = 0;
	c->length = 0;
	rc = snapshot_read_block(s, s->fd, c->blocks, c->bytes);
	if (!rc)
		c->length = snapshot_block_length(s, c->blocks++);
	return rc;
}

/*
 * Get the next value of @s, whose bytes are valid until the next call. Returns 1, 0 at the end, or
 * a negative errno.
 */
int segment_next(const struct snapshot *s, struct segment_cursor *c, struct segment_value *v)
{
	const struct segment_record *r;
	int rc;

	while (!(r = record_at(c->bytes, c->length, c->at))) {
		if (c->blocks == s->blocks)
			return 0;
		rc = cursor_read_block(s, c);
		if (rc)
			return rc;
	}
	*v = (struct segment_value){
		.entry = {
			.instance = be64toh(r->instance),
			.client = be64toh(r->client),
			.sequence = be64toh(r->sequence),
			.digest = be64toh(r->digest),
			.hash = be64toh(r->hash),
			.kind = be32toh(r->kind),
			.length = be32toh(r->length),
			.value = r + 1,
		},
		.prior = be64toh(r->prior),
	};
	if (v->entry.length > PAXOS_VALUE_MAX || record_size(v->entry.length) > c->length - c->at ||
	    v->entry.instance <= s->after || v->entry.instance > s->instance)
		return -EBADMSG;
	c->at += record_size(v->entry.length);
	return 1;
}

/* Also frees the cursor's memory. */
void segment_rewind(struct segment_cursor *c)
{
	free(c->bytes);
	*c = (struct segment_cursor){ .bytes = NULL };
}

/* Replace each running hash in a verified block by the result of @mask, which also gets @data. */
void segment_mask_block(uint8_t *block, size_t length, uint64_t (*mask)(uint64_t, const void *),
			const void *data)
{
	struct segment_record *r;

	for (size_t at = 0; (r = record_at(block, length, at));
	     at += record_size(be32toh(r->length)))
		r->hash = htobe64(mask(be64toh(r->hash), data));
}
