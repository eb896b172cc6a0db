/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_TEXT_H
#define PAXOSCTL_TEXT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

#define TEXT_BLANKS	" \t\r\n"

enum text_encoding {
	TEXT_UNREAD,
	TEXT_BYTES,
	TEXT_UTF16LE,
	TEXT_UTF16BE,
};

/**
 * struct text - a text file that is read line by line
 * @file: the file; the caller opens and closes it
 * @encoding: what its first bytes have shown
 * @line: the current line, without its end; the caller may change its bytes
 * @length: bytes in @line
 * @size: bytes allocated for @line
 * @number: number of the current line, counted from 1
 * @error: why the file cannot be read further, NULL = no error
 * @odd: the last line so far with a character that text_odd() names, 0 = none
 * @hint: says that, for the end of an error message; empty = none
 */
struct text {
	FILE *file;
	enum text_encoding encoding;
	char *line;
	size_t length;
	size_t size;
	unsigned long number;
	const char *error;
	unsigned long odd;
	char hint[96];
};

void text_begin(struct text *t, FILE *file);
bool text_line(struct text *t);
bool text_continue(struct text *t);
void text_end(struct text *t);
const char *text_odd(const char *line, const char *at);
void text_warn_utf16(const char *line, size_t length, bool *checked);

#endif /* PAXOSCTL_TEXT_H */
