// SPDX-License-Identifier: GPL-2.0
/*
 * Reads the lines of a file that a person may have typed. A line may hold a key, so its memory is
 * wiped.
 */
#include <errno.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "text.h"

/* getline() has no limit for a file such as /dev/zero, and leaves copies behind when it grows. */
#define TEXT_LINE_MAX	1048576
#define TEXT_LINE_SCAN	"%1048576[^\n]%n"
#define TEXT_MARK	"\ufeff"

void text_end(struct text *t)
{
	if (t->line)
		explicit_bzero(t->line, t->used);
	free(t->line);
	t->line = NULL;
}

/* Returns the length of the white space at the start of @text, which includes CR and U+FEFF. */
size_t text_blanks(const char *text)
{
	const char *at = text + strspn(text, TEXT_BLANKS);

	while (!strncmp(at, TEXT_MARK, strlen(TEXT_MARK))) {
		at += strlen(TEXT_MARK);
		at += strspn(at, TEXT_BLANKS);
	}
	return (size_t)(at - text);
}

/*
 * Returns the end of an error message about @line, in which a no-break space or a colour code is
 * hard to see. @comment points into @line, or is NULL.
 */
const char *text_hint(const char *line, const char *comment)
{
	for (; *line && line != comment; line++)
		if (*line != '\t' && (*line < ' ' || *line > '~'))
			return "; look for a character that is not printable ASCII";
	return "";
}

bool text_is_utf8(const char *bytes, size_t length)
{
	json_t *copy = json_stringn(bytes, length);

	if (!copy)
		return false;
	explicit_bzero((char *)json_string_value(copy), length);
	json_decref(copy);
	return true;
}

/* Returns why the @length bytes that were just read to @part are no line of text, or NULL. */
static const char *text_check(const struct text *t, const char *part, size_t length)
{
	if (ferror(t->file))
		return strerror(errno);
	if (strlen(part) != length || (!t->is_stored && !text_is_utf8(part, length)))
		return "it is not UTF-8 text; save the file as UTF-8";
	if (t->length + length >= TEXT_LINE_MAX)
		return "the line is longer than 1 MiB";
	return NULL;
}

/* Appends the next line to the first @t->length bytes. Returns false at the end or on an error. */
bool text_continue(struct text *t)
{
	int scanned = 0;
	size_t length;
	char *part;

	if (!t->line)
		t->line = malloc(2 * TEXT_LINE_MAX);
	if (!t->line)
		t->error = "out of memory";
	if (t->error)
		return false;
	part = t->line + t->length;
	if (fscanf(t->file, TEXT_LINE_SCAN, part, &scanned) != 1)
		*part = '\0';
	if (getc(t->file) == EOF && !scanned && !ferror(t->file))
		return false;
	length = (size_t)scanned;
	t->number++;
	t->used = MAX(t->used, t->length + length);
	t->error = text_check(t, part, length);

	/* An editor shows neither, so they must not hide a backslash or pass for an indent. */
	while (length && part[length - 1] == '\r')
		part[--length] = '\0';
	if (!strncmp(part, TEXT_MARK, strlen(TEXT_MARK))) {
		length -= strlen(TEXT_MARK);
		memmove(part, part + strlen(TEXT_MARK), length + 1);
	}
	/* All of such a file would pass for one command, or for a comment. */
	if (!t->error && t->number == 1 && feof(t->file) && strchr(part, '\r'))
		t->error = "the lines end with CR alone; save the file with LF or CRLF";
	t->length += length;
	return !t->error;
}

/* Reads the next line. Returns false at the end or on an error. */
bool text_line(struct text *t)
{
	t->length = 0;
	return text_continue(t);
}
