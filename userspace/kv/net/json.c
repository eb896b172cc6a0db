// SPDX-License-Identifier: GPL-2.0
/* Translating between JSON and protocol buffers, by the descriptors of protobuf-c. */
#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <jansson.h>
#include <nettle/base64.h>
#include <stdlib.h>

#include "json.h"

#define VALUES_MAX	131072	/* in a request; jansson takes up to 250 bytes for each */
#define EXACT_MAX	0x1p53	/* a double has all integers up to this */
#define BASE64_DIGITS	"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/-_"

/* An inner message that began in one part, and ends in a later one. */
struct json_inner {
	struct json_inner *outer;
	const ProtobufCFieldDescriptor *field;
	uint64_t left;	/* bytes, without those of a message that is open within it */
};

size_t json_scan(struct json_scan *scan, struct bytes text)
{
	size_t length;

	while (scan->offset < text.length) {
		const uint8_t c = text.data[scan->offset++];

		if (scan->in_string) {
			scan->in_string = scan->escaped || c != '"';
			scan->escaped = !scan->escaped && c == '\\';
			continue;
		}
		if (isspace(c))
			continue;
		scan->began = true;
		if (c == '{' || c == '[')
			scan->depth++;
		else if (scan->depth && (c == '}' || c == ']'))
			scan->depth--;
		scan->in_string = c == '"';
		/* A text that is no object ends at once, and json_to_wire() refuses it. */
		if (!scan->depth) {
			length = scan->offset;
			*scan = (struct json_scan){ 0 };
			return length;
		}
	}
	return 0;
}

/* Like etcd, takes either alphabet, with or without padding, and skips line breaks. */
static bool base64_read(const char *text, size_t length, struct buffer *out)
{
	const char *padding = text + strspn(text, BASE64_DIGITS "\r\n");
	struct base64_decode_ctx decoder;
	size_t decoded = length;

	/* Nettle would skip a space, which may have been a "+", and take digits after padding. */
	if (padding + strspn(padding, "=\r\n") != text + length)
		return false;
	if (strpbrk(text, "-_"))
		base64url_decode_init(&decoder);
	else
		base64_decode_init(&decoder);
	if (!base64_decode_update(&decoder, &decoded, buffer_reserve(out, length), length, text))
		return false;
	out->length += decoded;
	/* A last group of one digit has only six bits. */
	return *padding ? base64_decode_final(&decoder) : decoder.bits != 6;
}

static void base64_write(struct bytes b, struct buffer *out)
{
	buffer_add_text(out, "\"");
	base64_encode_raw(buffer_extend(out, BASE64_ENCODE_RAW_LENGTH(b.length)), b.length, b.data);
	buffer_add_text(out, "\"");
}

static bool integer_of(const json_t *value, bool is_signed, uint64_t *number)
{
	const char *text = json_string_value(value);
	const double real = json_real_value(value);
	char *end;

	if (json_is_real(value) && real >= (is_signed ? -EXACT_MAX : 0) && real <= EXACT_MAX) {
		*number = (uint64_t)(int64_t)real;
		return (double)(int64_t)real == real;
	}
	if (json_is_integer(value)) {
		*number = (uint64_t)json_integer_value(value);
		return is_signed || json_integer_value(value) >= 0;
	}
	if (!text || !isdigit((unsigned char)text[is_signed && *text == '-']))
		return false;
	errno = 0;
	*number = is_signed ? (uint64_t)strtoll(text, &end, 10) : strtoull(text, &end, 10);
	return !errno && !*end;
}

static bool enum_of(const ProtobufCEnumDescriptor *type, const json_t *value, uint64_t *number)
{
	const json_int_t integer = json_integer_value(value);
	const char *name = json_string_value(value);
	const ProtobufCEnumValue *named;

	named = name && strlen(name) == json_string_length(value) ?
		protobuf_c_enum_descriptor_get_value_by_name(type, name) : NULL;
	*number = (uint64_t)(named ? named->value : integer);
	return named || (json_is_integer(value) && integer == (int32_t)integer);
}

static char *message_to_wire(const struct ProtobufCMessageDescriptor *type,
			     const struct json_t *object, struct buffer *out);

static char *value_to_wire(const ProtobufCFieldDescriptor *f, const json_t *value,
			   struct buffer *out)
{
	const char *expected = NULL;
	uint64_t number = 0;
	char *why = NULL;
	size_t opened;

	if (f->type == PROTOBUF_C_TYPE_MESSAGE || f->type == PROTOBUF_C_TYPE_BYTES) {
		opened = wire_open(out, f->id);
		if (f->type == PROTOBUF_C_TYPE_MESSAGE)
			why = message_to_wire(f->descriptor, value, out);
		else if (!json_is_string(value) ||
			 !base64_read(json_string_value(value), json_string_length(value), out))
			expected = "a string in base64";
		wire_close(out, opened);
	} else if (f->type == PROTOBUF_C_TYPE_STRING) {
		expected = json_is_string(value) ? NULL : "a string";
		wire_bytes(out, f->id, (struct bytes){
			(const uint8_t *)json_string_value(value), json_string_length(value),
		});
	} else {
		if (f->type == PROTOBUF_C_TYPE_BOOL) {
			number = json_is_true(value);
			expected = json_is_boolean(value) ? NULL : "true or false";
		} else if (f->type == PROTOBUF_C_TYPE_ENUM) {
			expected = enum_of(f->descriptor, value, &number) ? NULL : "a known name";
		} else if (!integer_of(value, f->type == PROTOBUF_C_TYPE_INT64, &number)) {
			expected = "an integer of 64 bits";
		}
		wire_varint(out, f->id, number);
	}
	return expected ? text_of("invalid \"%s\": expected %s", f->name, expected) : why;
}

/* A field such as range_end may also be called rangeEnd. */
static const json_t *member_of(const json_t *object, const char *name)
{
	char camel[64], *to = camel;
	const char *c;

	for (c = name; *c; c++)
		*to++ = *c == '_' ? (char)toupper(*++c) : *c;
	*to = '\0';
	return json_object_get(object, camel) ? : json_object_get(object, name);
}

/* As in etcd's gateway, unknown members and null are skipped. */
static char *message_to_wire(const ProtobufCMessageDescriptor *type, const json_t *object,
			     struct buffer *out)
{
	const char *chosen = NULL;	/* no message has more than one oneof */
	char *why = NULL;
	size_t n, i;

	if (!json_is_object(object))
		return text_of("invalid %s: expected an object", type->short_name);
	for (n = 0; !why && n < type->n_fields; n++) {
		const ProtobufCFieldDescriptor *f = &type->fields[n];
		const json_t *value = member_of(object, f->name);

		if (!value || json_is_null(value))
			continue;
		if (f->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) {
			if (chosen)
				return text_of("\"%s\" and \"%s\" exclude each other", chosen,
					       f->name);
			chosen = f->name;
		}
		if (f->label != PROTOBUF_C_LABEL_REPEATED)
			why = value_to_wire(f, value, out);
		else if (!json_is_array(value))
			why = text_of("invalid \"%s\": expected an array", f->name);
		for (i = 0; !why && i < json_array_size(value); i++)
			why = value_to_wire(f, json_array_get(value, i), out);
	}
	return why;
}

/* Strings are counted too, but base64 has none of these characters. */
static bool has_too_many_values(struct bytes text)
{
	size_t i, count = 0;

	for (i = 0; text.length > VALUES_MAX && i < text.length; i++)
		count += text.data[i] == ',' || text.data[i] == '{' || text.data[i] == '[';
	return count > VALUES_MAX;
}

char *json_to_wire(const ProtobufCMessageDescriptor *type, struct bytes text, struct buffer *out)
{
	json_error_t error;
	json_t *object;
	char *why;

	if (has_too_many_values(text))
		return text_of("invalid JSON: it has more than %d values", VALUES_MAX);
	object = json_loadb((const char *)text.data, text.length,
			    JSON_ALLOW_NUL | JSON_REJECT_DUPLICATES, &error);
	/* U7: jansson goes on to quote the text, which may be a password. */
	if (!object)
		return text_of("invalid JSON: %.*s at byte %d",
			       (int)((strstr(error.text, " near ") ? : strchr(error.text, 0)) -
				     error.text), error.text, error.position);
	why = message_to_wire(type, object, out);
	json_decref(object);
	return why;
}

/* Unless the text is UTF-8, each byte stands for the character with its number. */
void json_add_string(struct buffer *out, struct bytes text)
{
	json_t *utf8 = json_stringn((const char *)text.data, text.length);
	const uint8_t highest = utf8 ? UINT8_MAX : '~';
	size_t i;

	json_decref(utf8);
	buffer_add_text(out, "\"");
	for (i = 0; i < text.length; i++) {
		const uint8_t c = text.data[i];

		if (c == '"' || c == '\\')
			buffer_print(out, "\\%c", c);
		else if (c < ' ' || c > highest)
			buffer_print(out, "\\u%04x", c);
		else
			buffer_add(out, &c, 1);
	}
	buffer_add_text(out, "\"");
}

static void value_from_wire(const ProtobufCFieldDescriptor *type, const struct field *f,
			    struct buffer *out)
{
	const ProtobufCEnumValue *named;

	switch (type->type) {
	case PROTOBUF_C_TYPE_MESSAGE:
		return json_from_wire(type->descriptor, f->bytes, out);
	case PROTOBUF_C_TYPE_BYTES:
		return base64_write(f->bytes, out);
	case PROTOBUF_C_TYPE_STRING:
		return json_add_string(out, f->bytes);
	case PROTOBUF_C_TYPE_BOOL:
		return buffer_add_text(out, f->number ? "true" : "false");
	case PROTOBUF_C_TYPE_ENUM:
		named = protobuf_c_enum_descriptor_get_value(type->descriptor, (int)f->number);
		if (named)
			return buffer_print(out, "\"%s\"", named->name);
		return buffer_print(out, "%d", (int)f->number);
	case PROTOBUF_C_TYPE_UINT32:
		return buffer_print(out, "%" PRIu32, (uint32_t)f->number);
	case PROTOBUF_C_TYPE_INT64:
		return buffer_print(out, "\"%" PRId64 "\"", (int64_t)f->number);
	default:
		return buffer_print(out, "\"%" PRIu64 "\"", f->number);
	}
}

static void note_member(struct json_writer *o, const ProtobufCFieldDescriptor *field)
{
	o->array = field->label == PROTOBUF_C_LABEL_REPEATED ? field : NULL;
	o->began = true;
}

static void begin_value(struct json_writer *o, const ProtobufCFieldDescriptor *field,
			struct buffer *out)
{
	if (o->array == field)
		return buffer_add_text(out, ",");
	buffer_add_text(out, o->array ? "],\"" : o->began ? ",\"" : "{\"");
	note_member(o, field);
	buffer_add_text(out, field->name);
	buffer_add_text(out, o->array ? "\":[" : "\":");
}

/* The fields may be in any order, so each gets a pass of its own. Skips one that is incomplete. */
static void add_fields(struct json_writer *o, const ProtobufCMessageDescriptor *type,
		       struct bytes fields, struct buffer *out)
{
	/* An array that the last part has left open goes on first. */
	const size_t first = o->array ? (size_t)(o->array - type->fields) : 0;
	struct field f;
	size_t i;

	for (i = first; i < first + type->n_fields; i++) {
		const ProtobufCFieldDescriptor *known = &type->fields[i % type->n_fields];
		struct bytes rest = fields;

		while (wire_next(&rest, &f)) {
			if (f.id != known->id)
				continue;
			begin_value(o, known, out);
			value_from_wire(known, &f, out);
			if (!o->array)
				break;
		}
	}
}

/* Opens the incomplete message at the start of @part. */
static void enter_inner(struct json_writer *o, const ProtobufCMessageDescriptor *type,
			struct bytes *part, struct buffer *out)
{
	struct json_inner *inner = allocate(sizeof(*inner));
	const size_t before = part->length;
	uint32_t id;

	if (wire_enter(part, &id, &inner->left))
		inner->field = protobuf_c_message_descriptor_get_field(type, id);
	if (!inner->field || inner->field->type != PROTOBUF_C_TYPE_MESSAGE)
		die(EXIT_FAILED, "a part of a %s ends within a value", type->short_name);
	begin_value(o, inner->field, out);
	inner->outer = o->inner;
	if (inner->outer)
		inner->outer->left -= before - part->length + inner->left;
	*o = (struct json_writer){ .inner = inner };
}

static void leave_inner(struct json_writer *o)
{
	struct json_inner *inner = o->inner;

	note_member(o, inner->field);
	o->inner = inner->outer;
	free(inner);
}

void json_add_part(struct json_writer *o, const ProtobufCMessageDescriptor *type, struct bytes part,
		   struct buffer *out)
{
	while (part.length) {
		const ProtobufCMessageDescriptor *open = type;
		struct bytes rest = part;
		struct field f;
		size_t taken;

		if (o->inner) {
			open = o->inner->field->descriptor;
			rest.length = (size_t)MIN(rest.length, o->inner->left);
		}
		add_fields(o, open, rest, out);
		while (wire_next(&rest, &f))
			;
		taken = (size_t)(rest.data - part.data);
		part = (struct bytes){ rest.data, part.length - taken };
		if (o->inner)
			o->inner->left -= taken;
		if (rest.length)
			enter_inner(o, open, &part, out);
		while (o->inner && !o->inner->left) {
			json_end(o, out);
			leave_inner(o);
		}
	}
}

void json_end(struct json_writer *o, struct buffer *out)
{
	buffer_add_text(out, o->array ? "]}" : o->began ? "}" : "{}");
	o->array = NULL;
	o->began = false;
}

void json_abandon(struct json_writer *o)
{
	while (o->inner)
		leave_inner(o);
}

void json_from_wire(const ProtobufCMessageDescriptor *type, struct bytes message,
		    struct buffer *out)
{
	struct json_writer o = { NULL };

	add_fields(&o, type, message, out);
	json_end(&o, out);
}
