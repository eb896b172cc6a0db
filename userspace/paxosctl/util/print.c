// SPDX-License-Identifier: GPL-2.0
/*
 * Output of results. Each function serves both output formats, text and JSON. Text is a row of
 * labels and values with spaces between them. If the label is NULL, only the value is printed. If
 * the value is NULL, neither is printed. In JSON each item of a list is printed when it ends, so
 * the whole list does not have to fit into memory.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "paxosctl.h"
#include "text.h"
#include "progress.h"

void print_init(struct print *p, FILE *file, bool json, bool pretty)
{
	memset(p, 0, sizeof(*p));
	p->file = file;
	p->terminal = isatty(fileno(file));
	p->json = json;
	p->pretty = pretty;
	p->fresh = true;
}

static void print_check(const json_t *json)
{
	if (json)
		return;
	/*
	 * jansson returns NULL if it has no memory, or if a text is not UTF-8. The callers escape
	 * such text first, so here NULL means that there is no memory.
	 */
	fputs("paxosctl: out of memory\n", stderr);
	exit(EXIT_USAGE);
}

static void print_add(struct print *p, const char *key, json_t *value)
{
	json_t *top = p->stack[p->depth - 1];

	print_check(value);
	if (json_is_array(top))
		json_array_append_new(top, value);
	else
		json_object_set_new(top, key, value);
}

/* A label that begins with a comma follows the last word without a space. */
static void print_label(struct print *p, const char *label)
{
	if (!p->fresh && !(label && *label == ','))
		putc(' ', p->file);
	p->fresh = false;
	if (label)
		fprintf(p->file, "%s ", label);
}

/* Begins a list of items. In JSON, the list is one array. */
void print_list_begin(struct print *p)
{
	progress_end();
	p->list = true;
	p->items = 0;
	if (p->json)
		putc('[', p->file);
}

void print_list_end(struct print *p)
{
	/* An error can leave an item open. Drop it, so that the list stays valid JSON. */
	while (p->depth)
		json_decref(p->stack[--p->depth]);
	p->list = false;
	if (p->json)
		fputs("]\n", p->file);
}

/* Begins an item of a list. If no list is open, the item is a document of its own. */
void print_begin(struct print *p)
{
	progress_end();
	p->fresh = true;
	if (!p->json)
		return;
	p->stack[0] = json_object();
	print_check(p->stack[0]);
	p->depth = 1;
}

void print_end(struct print *p)
{
	if (!p->json) {
		print_line(p);
		return;
	}
	/*
	 * Print the comma before the item, and print the newline right after the item. A program
	 * that reads line by line then gets each item at once, without waiting for the next item.
	 */
	if (p->list)
		putc(p->items++ ? ',' : '\n', p->file);
	/* JSON itself escapes only the control characters below the space. */
	json_dumpf(p->stack[0], p->file, JSON_PRESERVE_ORDER |
		   (p->terminal ? JSON_ENSURE_ASCII : 0) |
		   (p->pretty ? JSON_INDENT(4) : JSON_COMPACT));
	putc('\n', p->file);
	json_decref(p->stack[0]);
	p->depth = 0;
}

static void print_push(struct print *p, const char *key, json_t *value)
{
	print_add(p, key, value);
	/* Take a reference, because print_list_end() drops one for each open entry. */
	p->stack[p->depth++] = json_incref(value);
}

static void print_pop(struct print *p)
{
	json_decref(p->stack[--p->depth]);
}

/* Begins a nested object in JSON. Text has no nesting. */
void print_object_begin(struct print *p, const char *key)
{
	if (p->json)
		print_push(p, key, json_object());
}

void print_object_end(struct print *p)
{
	if (p->json)
		print_pop(p);
}

void print_array_begin(struct print *p, const char *key)
{
	if (p->json)
		print_push(p, key, json_array());
}

void print_array_end(struct print *p)
{
	if (p->json)
		print_pop(p);
}

/* Ends a line of text. Does nothing in JSON. */
void print_line(struct print *p)
{
	if (p->json)
		return;
	putc('\n', p->file);
	p->fresh = true;
}

/* Continues the item on a new, indented line of text, unless @oneline is set. */
void print_break(struct print *p)
{
	if (p->json || p->oneline)
		return;
	fputs("\n   ", p->file);
	p->fresh = false;
}

/* Prints @text if the output format is text. Does nothing in JSON. */
void print_text(struct print *p, const char *text)
{
	if (p->json)
		return;
	if (*text != ',')
		print_label(p, NULL);
	fputs(text, p->file);
}

/* JSON allows only UTF-8. If the kernel sends text that is not UTF-8, escape it. */
static json_t *print_text_json(const char *value)
{
	json_t *json = json_string(value);
	char *escaped;

	if (json)
		return json;
	escaped = escape(value, strlen(value));
	json = escaped ? json_string(escaped) : NULL;
	free(escaped);
	return json;
}

void print_string(struct print *p, const char *key, const char *label,
		  const char *value)
{
	if (!value)
		return;
	if (p->json) {
		print_add(p, key, print_text_json(value));
		return;
	}
	print_label(p, label);
	fputs(value, p->file);
}

void print_number(struct print *p, const char *key, const char *label,
		  uint64_t value)
{
	char text[24];

	snprintf(text, sizeof(text), "%" PRIu64, value);
	if (!p->json) {
		print_label(p, label);
		fputs(text, p->file);
	} else if (value <= INT64_MAX) {
		print_add(p, key, json_integer((json_int_t)value));
	} else {
		/* jansson's integers are signed. */
		print_add(p, key, json_string(text));
	}
}

/*
 * Prints "LABEL 493 ms ago". In text, a time of 10 s or more is printed in seconds. JSON always has
 * milliseconds.
 */
void print_ago(struct print *p, const char *key, const char *label, uint64_t ms)
{
	if (p->json || ms < 10000) {
		print_number(p, key, label, ms);
		print_text(p, "ms ago");
	} else {
		print_number(p, key, label, ms / 1000);
		print_text(p, "s ago");
	}
}

/* Prints an identifier. It is a string in JSON, because many JSON parsers round large numbers. */
void print_hex64(struct print *p, const char *key, const char *label,
		 uint64_t value)
{
	char text[17];

	snprintf(text, sizeof(text), "%016" PRIx64, value);
	print_string(p, key, label, text);
}

void print_hex(struct print *p, const char *key, const char *label,
	       const uint8_t *bytes, size_t length)
{
	char text[65];
	size_t i;

	if (length > sizeof(text) / 2)
		length = sizeof(text) / 2;
	text[0] = '\0';
	for (i = 0; i < length; i++)
		snprintf(text + 2 * i, 3, "%02x", bytes[i]);
	print_string(p, key, label, text);
}

/* In text, prints the label if @value is true, and nothing otherwise. */
void print_bool(struct print *p, const char *key, const char *label,
		bool value)
{
	if (p->json)
		print_add(p, key, json_boolean(value));
	else if (value)
		print_text(p, label);
}

/* Prints the bytes of a value: escaped in text, base64 in JSON. */
void print_value(struct print *p, const char *key, const char *label,
		 const void *bytes, size_t length)
{
	char *text = p->json ? base64(bytes, length) : escape(bytes, length);

	if (!text)
		print_check(NULL);
	if (p->json) {
		print_add(p, key, json_string(text));
	} else {
		print_label(p, label);
		fprintf(p->file, "\"%s\"", text);
	}
	free(text);
}

/* Prints a name that a user has chosen: escaped in text. An empty name is left out. */
void print_name(struct print *p, const char *key, const char *label, const char *name)
{
	char *escaped = escape(name, strlen(name));

	if (!escaped)
		print_check(NULL);
	if (*name)
		print_string(p, key, label, p->json ? name : escaped);
	free(escaped);
}

/* Are the bytes UTF-8 without control characters? */
static bool is_plain_text(const unsigned char *bytes, size_t length)
{
	for (size_t i = 0; i < length; i++) {
		const bool is_c1 = i && bytes[i - 1] == 0xc2 && bytes[i] < 0xa0;

		if (bytes[i] < ' ' || bytes[i] == 0x7f || is_c1)
			return false;
	}
	return text_is_utf8((const char *)bytes, length);
}

/* Prints a user's bytes unchanged. But a terminal gets them quoted, unless they are plain text. */
void print_bytes(struct print *p, const void *bytes, size_t length)
{
	if (p->terminal && length && !is_plain_text(bytes, length)) {
		p->fresh = true;
		print_value(p, NULL, NULL, bytes, length);
	} else {
		fwrite(bytes, 1, length, p->file);
	}
}

void print_address(struct print *p, const char *key, const char *label,
		   const struct paxosnl_address *address)
{
	char text[ADDRESS_MAX];

	print_string(p, key, label, address_format(address, text));
}

/*
 * Prints a ballot as its counter and its node, for example "5.1", in text and in JSON. JSON leaves
 * out a ballot that is 0.
 */
void print_ballot(struct print *p, const char *key, const char *label,
		  uint64_t ballot)
{
	char text[40];

	if (!ballot && p->json)
		return;
	if (ballot)
		snprintf(text, sizeof(text), "%" PRIu64 ".%u%s", ballot >> 17,
			 (unsigned int)(ballot >> 1 & 0xffff),
			 ballot & 1 ? "" : " fast");
	else
		snprintf(text, sizeof(text), "none");
	print_string(p, key, label, text);
}

/**
 * print_nodes - print node ids as a list, after a label
 * @p: the output
 * @key: key of the list
 * @label: text before the ids; left out if there are no ids
 * @nodes: bit N - 1 is set for node N
 */
void print_nodes(struct print *p, const char *key, const char *label, uint64_t nodes)
{
	uint32_t node;

	print_array_begin(p, key);
	if (nodes)
		print_text(p, label);
	for (node = 1; node <= PAXOS_NODE_MAX; node++)
		if (nodes >> (node - 1) & 1)
			print_number(p, NULL, NULL, node);
	print_array_end(p);
}

/**
 * event_begin - begin to print an event
 * @ctl: the context
 * @event: what happened
 *
 * Each event is printed on its own line, as text or as a JSON document. So a program that reads
 * line by line gets the event at once.
 */
void event_begin(struct ctl *ctl, const char *event)
{
	struct print *p = &ctl->print;
	char text[32] = "", stamp[64];
	struct timespec now;
	struct tm tm;

	print_begin(p);
	if (ctl->timestamp) {
		clock_gettime(CLOCK_REALTIME, &now);
		gmtime_r(&now.tv_sec, &tm);
		strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%S", &tm);
		snprintf(stamp, sizeof(stamp), "%s.%06ldZ", text,
			 now.tv_nsec / 1000);
		print_string(p, "timestamp", NULL, stamp);
	}
	print_string(p, "event", NULL, event);
}
