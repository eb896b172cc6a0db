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

/* Returns the length of the first value of @text, and starts anew; or 0 if it is not complete. */
size_t json_scan(struct json_scan *scan, struct bytes text);

/* Returns NULL, or a text from malloc() that says why @text is no message of this type. */
char *json_to_wire(const ProtobufCMessageDescriptor *type, struct bytes text, struct buffer *out);
void json_from_wire(const ProtobufCMessageDescriptor *type, struct bytes message,
		    struct buffer *out);
void json_add_string(struct buffer *out, struct bytes text);

#endif /* KV_JSON_H */
