/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_JSON_H
#define KV_JSON_H

#include "util/wire.h"

/* The search for the end of a value in a growing text. All zero is its start. */
struct json_scan {
	size_t offset;
	size_t depth;
	bool began, in_string, escaped;
};

/* An object that is written in parts. All zero is its start. */
struct json_writer {
	const ProtobufCFieldDescriptor *array;	/* that is open, or NULL */
	bool began;
	struct json_inner *inner;		/* the innermost open message, NULL = none */
};

/* Returns the length of the first value of @text, and starts anew; or 0 if it is not complete. */
size_t json_scan(struct json_scan *scan, struct bytes text);

/* Returns NULL, or a text from malloc() that says why @text is no message of this type. */
char *json_to_wire(const ProtobufCMessageDescriptor *type, struct bytes text, struct buffer *out);
void json_from_wire(const ProtobufCMessageDescriptor *type, struct bytes message,
		    struct buffer *out);
/*
 * A part ends between two fields, which may be those of an inner message. The items of an array
 * must follow each other, after fields with lower numbers only.
 */
void json_add_part(struct json_writer *o, const ProtobufCMessageDescriptor *type, struct bytes part,
		   struct buffer *out);
void json_end(struct json_writer *o, struct buffer *out);
/* Frees a writer that has not got all its parts. */
void json_abandon(struct json_writer *o);
void json_add_string(struct buffer *out, struct bytes text);

#endif /* KV_JSON_H */
