// SPDX-License-Identifier: GPL-2.0
/*
 * The formats, and the records in which the servers say which ones they know. A store begins with
 * format 1, and applies that exactly as release 0.3 does.
 */
#include <inttypes.h>

#include "store.h"

#define FIRST_FORMAT_FIELDS	KV__ENTRY__IS_IMPORT	/* the highest field of its Entry */
#define FIRST_IMPORT_FIELDS	6
#define NO_FIELD		19000			/* protocol buffers reserve this number */
#define NO_SHORT_FIELD		15			/* our messages reserve this one */

/* The field that format 3 adds to each kind of entry. */
static const uint8_t third_format_fields[] = {
	[KV__ENTRY__IS_SERVER] = 4, [KV__ENTRY__IS_SETTINGS] = 4, [KV__ENTRY__IS_IMPORT] = 11,
};

int64_t entry_format(const Kv__Entry *e)
{
	if (e->is_case == KV__ENTRY__IS_SETTINGS && e->settings->is_case == KV__SETTINGS__IS_QUOTA)
		return e->settings->quota > QUOTA_SMALL ? 2 : 1;
	if (e->is_case == KV__ENTRY__IS_IMPORT)
		return e->import->n_users || e->import->n_roles || e->import->logins ? 2 : 1;
	if (e->is_case == KV__ENTRY__IS_SETTINGS)
		return e->settings->is_case == KV__SETTINGS__IS_SHORT_REVISIONS ? 3 : 1;
	return e->is_case > FIRST_FORMAT_FIELDS ? 2 : 1;
}

static uint32_t third_format_field(uint32_t kind)
{
	return kind < ARRAY_SIZE(third_format_fields) ? third_format_fields[kind] : 0;
}

static bool may_have_later_field(struct bytes entry, int64_t format)
{
	struct field f;

	while (wire_next(&entry, &f))
		if ((format == 1 && f.id > FIRST_FORMAT_FIELDS) || third_format_field(f.id))
			return true;
	return false;
}

/* The later fields become unknown ones, which count against the same limit as in release 0.3. */
static void hide_later_fields(struct bytes message, uint32_t highest, struct buffer *out)
{
	const uint8_t *start = message.data;
	struct field f;
	size_t opened;

	for (; wire_next(&message, &f); start = message.data) {
		if (f.id > highest) {
			wire_varint(out, NO_FIELD, 0);
		} else if (f.id == KV__ENTRY__IS_IMPORT &&
			   (*start & 7) == PROTOBUF_C_WIRE_TYPE_LENGTH_PREFIXED) {
			opened = wire_open(out, f.id);
			hide_later_fields(f.bytes, FIRST_IMPORT_FIELDS, out);
			wire_close(out, opened);
		} else {
			buffer_add(out, start, (size_t)(message.data - start));
		}
	}
	buffer_add(out, message.data, message.length);
}

/* Only the number changes, so an entry is malformed exactly if release 0.4 finds it so. */
static void hide_third_format(struct buffer *entry)
{
	struct bytes rest = buffer_bytes(entry);
	struct field outer, f;
	const uint8_t *tag;

	while (wire_next(&rest, &outer))
		for (tag = outer.bytes.data; wire_next(&outer.bytes, &f); tag = outer.bytes.data)
			if (f.id == third_format_field(outer.id))
				entry->data[tag - entry->data] |= NO_SHORT_FIELD << 3;
}

const Kv__Entry *entry_unpack(struct arena *a, int64_t format, struct bytes b, enum error *error)
{
	struct buffer known = { NULL };
	const Kv__Entry *e;

	if (format < 3 && may_have_later_field(b, format)) {
		if (format == 1)
			hide_later_fields(b, FIRST_FORMAT_FIELDS, &known);
		else
			buffer_set(&known, b);
		hide_third_format(&known);
		b = buffer_bytes(&known);
	}
	e = wire_unpack(a, &kv__entry__descriptor, b, error);
	buffer_free(&known);
	if (e && entry_format(e) > format)
		*error = ERR_SETTING;
	return e;
}

/* A server that the rise has overtaken ends, and must not stay in the list. */
enum error server_apply(struct store *s, unsigned int node, const Kv__Server *server)
{
	if (s->state.format > 1 && server->format < s->state.format)
		return ERR_FORMAT;
	store_put_message(s, label_of(LABEL_SERVER, node, 0), server);
	kv__server__free_unpacked(s->servers[node], NULL);
	s->servers[node] = kv__server__unpack(NULL, s->scratch.length, s->scratch.data);
	if (!s->servers[node])
		die(EXIT_FAILED, "no memory for the server of node %u", node);
	return ERR_NONE;
}

uint64_t servers_below(const struct store *s, int64_t format)
{
	uint64_t nodes = 0;
	unsigned int node;

	for (node = 1; node <= NODES_MAX; node++)
		if (s->servers[node] && s->servers[node]->format < format)
			nodes |= 1ULL << (node - 1);
	return nodes;
}

void format_require(int64_t format)
{
	if (format > FORMAT)
		die(EXIT_FAILED, "the store has the format %" PRId64 ": upgrade paxos-kv", format);
}

/* E3: the format rises at one place in the log, and only if each server has said that it can. */
enum error format_raise(struct store *s, int64_t format, unsigned int origin)
{
	if (format <= s->state.format || !s->servers[origin] || servers_below(s, format))
		return ERR_SETTING;
	format_require(format);
	s->state.format = format;
	return ERR_NONE;
}
