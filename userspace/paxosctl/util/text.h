/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_TEXT_H
#define PAXOSCTL_TEXT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

#define TEXT_BLANKS	" \t\r\n"

/**
 * struct text - a text file that is read line by line
 * @file: the file; the caller opens and closes it
 * @is_stored: the file is read at boot, so a path or a comment in it need not be UTF-8
 * @line: the current line, without its end; the caller may change its bytes
 * @length: bytes in @line
 * @used: bytes of the memory at @line that text_end() must wipe
 * @number: number of the current line, counted from 1
 * @error: why the file cannot be read further, NULL = no error
 */
struct text {
	FILE *file;
	bool is_stored;
	char *line;
	size_t length;
	size_t used;
	unsigned long number;
	const char *error;
};

[[nodiscard]] bool text_line(struct text *t);
[[nodiscard]] bool text_continue(struct text *t);
void text_end(struct text *t);
size_t text_blanks(const char *text);
const char *text_hint(const char *line, const char *comment);
[[nodiscard]] bool text_is_utf8(const char *bytes, size_t length);

#endif /* PAXOSCTL_TEXT_H */
