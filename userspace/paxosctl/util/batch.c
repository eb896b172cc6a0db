// SPDX-License-Identifier: GPL-2.0
/*
 * Option -b: run commands from a file, one on each line, until one fails.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "paxosctl.h"
#include "text.h"

static bool is_word(const char *text, const char *word)
{
	const size_t length = strcspn(text, TEXT_BLANKS);

	return length == strlen(word) && !strncmp(text, word, length);
}

/**
 * batch_split - split a line into words, in place
 * @line: the line
 * @argv: set to a NULL-terminated array of words; the caller frees the array, even after an error
 * @argc: set to the number of words
 *
 * Text between single or double quotes belongs to one word. A # at the beginning of a word
 * starts a comment, except in BATCH_PLAINTEXT.
 *
 * Return: 0, -EINVAL if a quote is not closed, or -ENOMEM.
 */
int batch_split(char *line, char ***argv, int *argc)
{
	size_t size = 16;
	char **words;
	char *to;

	*argc = 0;
	*argv = malloc(size * sizeof(*words));
	if (!*argv)
		return -ENOMEM;
	for (;;) {
		char quote = '\0';

		line += strspn(line, TEXT_BLANKS);
		if (*argc && is_word(line, BATCH_PLAINTEXT))
			line += strlen("#:");
		if (!*line || *line == '#')
			break;
		if ((size_t)*argc + 1 == size) {
			size *= 2;
			words = realloc(*argv, size * sizeof(*words));
			if (!words)
				return -ENOMEM;
			*argv = words;
		}
		(*argv)[(*argc)++] = line;
		for (to = line; *line; line++) {
			if (!quote && strchr(TEXT_BLANKS, *line))
				break;
			if (quote && *line == quote)
				quote = '\0';
			else if (!quote && (*line == '"' || *line == '\''))
				quote = *line;
			else
				*to++ = *line;
		}
		if (quote)
			return -EINVAL;
		if (*line)
			line++;
		*to = '\0';
	}
	(*argv)[*argc] = NULL;
	return 0;
}

/* Returns the comment, or NULL. Sets @odd to an odd character before it that no quotes enclose. */
static const char *batch_scan(const char *line, const char **odd)
{
	const char *at;
	char quote = '\0';

	*odd = NULL;
	for (at = line; *at; at++) {
		if (quote)
			quote = *at == quote ? '\0' : quote;
		else if (*at == '"' || *at == '\'')
			quote = *at;
		else if (*at == '#' && (at == line || strchr(TEXT_BLANKS, at[-1])))
			return at;
		else if (!*odd)
			*odd = text_odd(line, at);
	}
	return NULL;
}

/* An editor may show the text after a CR as a line of its own, which the comment would hide. */
static bool batch_hides_command(const char *comment)
{
	while (comment && (comment = strchr(comment, '\r'))) {
		comment += strspn(comment, TEXT_BLANKS);
		if (*comment && *comment != '#')
			return true;
	}
	return false;
}

static bool batch_cut_backslash(struct text *t)
{
	if (!t->length || t->line[t->length - 1] != '\\')
		return false;
	t->line[--t->length] = '\0';
	return true;
}

/*
 * Reads a command, which a backslash continues on the next line. A comment continues only on an
 * indented line: one # disables a long command, but "# from C:\" does not hide the next command.
 * @commented says that the last line was such a comment.
 */
static bool batch_line(struct text *t, bool *commented)
{
	const char *odd;

	for (;;) {
		if (!text_line(t))
			return false;
		if (!*commented || !strspn(t->line, TEXT_BLANKS))
			break;
		*commented = batch_cut_backslash(t);
	}
	*commented = false;
	while (batch_cut_backslash(t)) {
		*commented = batch_scan(t->line, &odd);
		if (*commented || !text_continue(t))
			break;
	}
	return !t->error;
}

/* A value or a path may have any character, so the command runs with it. */
static int batch_check(const struct text *t, const char *path)
{
	const char *odd;

	if (batch_hides_command(batch_scan(t->line, &odd)))
		return fail("the comment goes on after a carriage return (CR): end each line with LF or CRLF");
	if (odd)
		fail("%s:%lu: warning: the line has %s", path, t->number, odd);
	return EXIT_DONE;
}

/**
 * batch_each - call a function for each command in a file, until one fails
 * @path: the file, "-" = standard input
 * @run: gets the words of a command, and returns an exit code
 * @data: first argument of @run
 * @effect: text that is appended to the error message if a command fails, for example "no group was
 *	changed"
 *
 * Return: an exit code.
 */
int batch_each(const char *path, int (*run)(void *data, int argc, char **argv), void *data,
	       const char *effect)
{
	bool is_stdin = !strcmp(path, "-");
	FILE *file = is_stdin ? stdin : fopen(path, "re");
	bool commented = false, lacks_end = false;
	unsigned long done = 0;
	char buffer[BUFSIZ];
	int rc = EXIT_DONE;
	struct text t;

	if (!file)
		return fail("cannot open \"%s\": %s", path,
			    strerror(errno));
	/* The file may hold a key, and fclose() would not wipe a buffer of its own. */
	if (!is_stdin)
		setvbuf(file, buffer, _IOFBF, sizeof(buffer));
	text_begin(&t, file);
	while (!rc && batch_line(&t, &commented)) {
		char **argv = NULL;
		int argc;

		if (!strcmp(t.line, lacks_end ? BATCH_END : BATCH_BEGIN))
			lacks_end = !lacks_end;
		rc = batch_check(&t, path);
		switch (batch_split(t.line, &argv, &argc)) {
		case 0:
			if (argc && !rc)
				rc = run(data, argc, argv);
			break;
		case -EINVAL:
			rc = fail("a quote is not closed");
			break;
		default:
			rc = fail("out of memory");
			break;
		}
		free(argv);
		if (rc)
			fail("%s:%lu: command failed, %s%s", path, t.number, effect,
			     t.odd > done ? t.hint : "");
		done = t.number;
	}
	if (t.error)
		rc = fail("cannot read \"%s\": line %lu: %s", path, t.number, t.error);
	else if (!rc && lacks_end)
		rc = fail("\"%s\" has lost its end, because no line is \"" BATCH_END "\": %s%s",
			  path, effect, t.hint);
	text_end(&t);
	if (!is_stdin)
		fclose(file);
	explicit_bzero(buffer, sizeof(buffer));
	return rc;
}
