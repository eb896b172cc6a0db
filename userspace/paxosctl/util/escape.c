// SPDX-License-Identifier: GPL-2.0
/* Convert bytes to text. Text for a person uses backslash escapes, and JSON uses base64. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "paxosctl.h"

/**
 * escape - make bytes printable on one line
 * @bytes: the bytes
 * @length: number of bytes
 *
 * Printable ASCII characters stay as they are, apart from the quote and the backslash.
 *
 * Return: a text that the caller frees, or NULL if there is no memory.
 */
char *escape(const void *bytes, size_t length)
{
	static const char digits[] = "0123456789abcdef";
	const unsigned char *from = bytes;
	char *text = malloc(length * 4 + 1);
	char *to = text;
	size_t i;

	if (!text)
		return NULL;
	for (i = 0; i < length; i++) {
		unsigned char c = from[i];

		if (c >= ' ' && c < 0x7f && c != '"' && c != '\\') {
			*to++ = (char)c;
			continue;
		}
		*to++ = '\\';
		switch (c) {
		case '\n':
			*to++ = 'n';
			break;
		case '\r':
			*to++ = 'r';
			break;
		case '\t':
			*to++ = 't';
			break;
		case '"':
		case '\\':
			*to++ = (char)c;
			break;
		default:
			*to++ = 'x';
			*to++ = digits[c >> 4];
			*to++ = digits[c & 15];
			break;
		}
	}
	*to = '\0';
	return text;
}

/**
 * base64 - encode bytes for JSON
 * @bytes: the bytes
 * @length: number of bytes
 *
 * Return: a text that the caller frees, or NULL if there is no memory.
 */
char *base64(const void *bytes, size_t length)
{
	const size_t size = sodium_base64_ENCODED_LEN(length, sodium_base64_VARIANT_ORIGINAL);
	char *text = malloc(size);

	if (!text)
		return NULL;
	return sodium_bin2base64(text, size, bytes, length, sodium_base64_VARIANT_ORIGINAL);
}

/* A writer of the group must not send commands to root's terminal, nor forge further lines. */
const char *printable(char *text)
{
	unsigned char *c;

	for (c = (unsigned char *)text; *c; c++) {
		if (c[0] == 0xc2 && c[1] >= 0x80 && c[1] < 0xa0)
			memset(c, '?', 2);
		else if (*c < ' ' || *c == 0x7f)
			*c = ' ';
	}
	return text;
}
