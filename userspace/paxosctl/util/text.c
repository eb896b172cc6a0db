// SPDX-License-Identifier: GPL-2.0
/*
 * Reads the lines of a file that a person may have edited. Byte order marks, CRLF, UTF-16 and a
 * missing final newline make no difference to the caller. A line may hold a key, so its memory is
 * wiped.
 */
#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "text.h"

#define TEXT_LINE_MAX	(1024 * 1024)
#define UTF8_MARK	"\xef\xbb\xbf"
#define BAD_UTF16	"invalid UTF-16; save the file as UTF-8"

void text_begin(struct text *t, FILE *file)
{
	*t = (struct text){ .file = file };
}

void text_end(struct text *t)
{
	if (t->line)
		explicit_bzero(t->line, t->size);
	free(t->line);
	t->line = NULL;
}

static int text_fail(struct text *t, const char *error)
{
	t->error = t->error ? : error;
	return EOF;
}

/* Appends a byte, and leaves room for the final 0. */
static void text_put(struct text *t, int byte)
{
	if (t->length + 1 >= t->size) {
		const size_t size = t->size ? 2 * t->size : 256;
		char *grown = size <= TEXT_LINE_MAX ? malloc(size) : NULL;

		if (!grown) {
			text_fail(t, size <= TEXT_LINE_MAX ? "out of memory" :
							     "the line is longer than 1 MiB");
			return;
		}
		if (t->line)
			memcpy(grown, t->line, t->length);
		text_end(t);
		t->line = grown;
		t->size = size;
	}
	t->line[t->length++] = (char)byte;
}

static void text_put_utf8(struct text *t, int c)
{
	static const uint8_t lead[] = { 0x00, 0xc0, 0xe0, 0xf0 };
	int more = (c >= 0x80) + (c >= 0x800) + (c >= 0x10000);

	text_put(t, lead[more] | c >> 6 * more);
	while (more--)
		text_put(t, 0x80 | (c >> 6 * more & 0x3f));
}

static int text_byte(struct text *t)
{
	const int byte = getc(t->file);

	return byte == EOF && ferror(t->file) ? text_fail(t, strerror(errno)) : byte;
}

static int text_unit(struct text *t)
{
	const int first = text_byte(t), second = first == EOF ? EOF : text_byte(t);

	if (second == EOF)
		return first == EOF ? EOF : text_fail(t, BAD_UTF16);
	return t->encoding == TEXT_UTF16LE ? second << 8 | first : first << 8 | second;
}

/* iconv() would need the modules of the C library, which a small container lacks. */
static int text_utf16(struct text *t)
{
	const int high = text_unit(t);
	int low;

	if (high < 0xd800 || high > 0xdfff)
		return high;
	low = text_unit(t);
	if (high > 0xdbff || low < 0xdc00 || low > 0xdfff)
		return text_fail(t, BAD_UTF16);
	return 0x10000 + ((high - 0xd800) << 10 | (low - 0xdc00));
}

static enum text_encoding text_mark(int first, int second)
{
	if (first == 0xff && second == 0xfe)
		return TEXT_UTF16LE;
	return first == 0xfe && second == 0xff ? TEXT_UTF16BE : TEXT_BYTES;
}

/* Returns the next byte, or the next character of UTF-16. Never reads beyond a newline. */
static int text_next(struct text *t)
{
	int first, second;

	if (t->encoding != TEXT_UNREAD)
		return t->encoding == TEXT_BYTES ? text_byte(t) : text_utf16(t);
	t->encoding = TEXT_BYTES;
	first = text_byte(t);
	if (first < 0xfe)
		return first;
	second = text_byte(t);
	t->encoding = text_mark(first, second);
	if (t->encoding != TEXT_BYTES)
		return text_utf16(t);
	ungetc(second, t->file);
	return first;
}

/* Names the character at @at if a paste may have brought it, and a reader would not see that. */
const char *text_odd(const char *line, const char *at)
{
	static const struct {
		const char *first;
		const char *last;
		const char *name;
	} odd[] = {
		{ "\r", "\r", "a carriage return (CR) that ends no line" },
		{ "\033", "\033", "an escape character (ESC), as in a colour code" },
		{ "\001", "\010", "a control character" },
		{ "\013", "\037", "a control character" },
		{ "\u00a0", "\u00a0", "a no-break space (U+00A0)" },
		{ "\u00ad", "\u00ad", "a soft hyphen (U+00AD)" },
		{ "\u2000", "\u200a", "a typographic space (U+2000 to U+200A)" },
		{ "\u200b", "\u200f", "a zero-width character (U+200B to U+200F)" },
		{ "\u2010", "\u2015", "a typographic hyphen (U+2010 to U+2015)" },
		{ "\u2018", "\u201f", "a typographic quote (U+2018 to U+201F)" },
		{ "\u2028", "\u202e", "an invisible character (U+2028 to U+202E)" },
		{ "\u202f", "\u202f", "a narrow no-break space (U+202F)" },
		{ "\u2060", "\u2060", "a word joiner (U+2060)" },
		{ "\u2212", "\u2212", "a minus sign (U+2212)" },
		{ "\u3000", "\u3000", "an ideographic space (U+3000)" },
		{ UTF8_MARK, UTF8_MARK, "a zero-width no-break space (U+FEFF)" },
	};
	size_t i;

	if (*at >= ' ' && *at <= '~')
		return NULL;
	if (*at == '\xa0' && (at == line || !(at[-1] & 0x80)))
		return "a no-break space (byte 0xA0)";
	for (i = 0; i < sizeof(odd) / sizeof(*odd); i++)
		if (strncmp(at, odd[i].first, strlen(odd[i].first)) >= 0 &&
		    strncmp(at, odd[i].last, strlen(odd[i].last)) <= 0)
			return odd[i].name;
	return NULL;
}

static void text_note_odd(struct text *t, const char *at)
{
	const char *name = NULL;

	while (*at && !name)
		name = text_odd(t->line, at++);
	if (!name)
		return;
	t->odd = t->number;
	snprintf(t->hint, sizeof(t->hint), "; line %lu has %s", t->odd, name);
}

/* Appends the next line to the first @t->length bytes. Returns false at the end or on an error. */
bool text_continue(struct text *t)
{
	const size_t start = t->length;
	int c = t->error ? EOF : text_next(t);

	if (c == EOF && !t->error)
		return false;
	t->number++;
	for (; c != EOF && c != '\n'; c = t->error ? EOF : text_next(t)) {
		if (!c)
			text_fail(t, "a zero byte, as in UTF-16 without a byte order mark or in UTF-32; save the file as UTF-8");
		else if (t->encoding == TEXT_BYTES)
			text_put(t, c);
		else
			text_put_utf8(t, c);
		/* Files that were joined have marks in later lines, too. */
		if (t->length == start + 3 && !memcmp(t->line + start, UTF8_MARK, 3))
			t->length = start;
	}
	while (t->length > start && t->line[t->length - 1] == '\r')
		t->length--;
	text_put(t, '\0');
	if (t->error)
		return false;
	t->length--;
	text_note_odd(t, t->line + start);
	/* If such a file begins with a comment, all of it would pass for that comment. */
	if (c == EOF && t->number == 1 && strchr(t->line, '\r'))
		text_fail(t, "the lines end with CR alone; save the file with LF or CRLF");
	return !t->error;
}

/* Reads the next line. Returns false at the end or on an error. */
bool text_line(struct text *t)
{
	t->length = 0;
	return text_continue(t);
}

/* Without a mark, UTF-16 shows by a zero in one half of most pairs, and never in the other half. */
static bool text_is_utf16(const uint8_t *bytes, size_t length)
{
	size_t zeros[2] = { 0, 0 }, i;

	for (i = 0; i < length; i++)
		zeros[i % 2] += !bytes[i];
	return text_mark(bytes[0], bytes[1]) != TEXT_BYTES ||
	       (!zeros[0] != !zeros[1] && zeros[0] + zeros[1] > length / 4);
}

/* For lines that become values. The first line of two bytes or more decides, and sets @checked. */
void text_warn_utf16(const char *line, size_t length, bool *checked)
{
	if (*checked || length < 2)
		return;
	*checked = true;
	if (text_is_utf16((const uint8_t *)line, length))
		fputs("paxosctl: warning: the input looks like UTF-16, but its bytes are kept and split at each byte 0x0a; try \"iconv -f UTF-16 -t UTF-8\"\n",
		      stderr);
}
