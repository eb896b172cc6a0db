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
	const size_t length = strlen(word);

	return !strncmp(text, word, length) && (!text[length] || text_blanks(text + length));
}

static bool is_line(const char *line, const char *text)
{
	const size_t length = strlen(text);

	return !strncmp(line, text, length) && !line[length + text_blanks(line + length)];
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

		line += text_blanks(line);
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
			if (!quote && text_blanks(line))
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
		line += text_blanks(line);
		*to = '\0';
	}
	(*argv)[*argc] = NULL;
	return 0;
}

/* Returns the comment of a line, or NULL. */
static const char *batch_comment(const char *line)
{
	const char *at, *word = line;
	char quote = '\0';

	for (at = line; *at; at++) {
		if (quote)
			quote = *at == quote ? '\0' : quote;
		else if (*at == '"' || *at == '\'')
			quote = *at;
		else if (*at == '#' && at == word)
			return at;
		else if (at >= word && text_blanks(at))
			word = at + text_blanks(at);
	}
	return NULL;
}

/* An editor may show the text after a CR as a line of its own, which the comment would hide. */
static bool batch_hides_command(const char *comment)
{
	while (comment && (comment = strchr(comment, '\r'))) {
		comment += text_blanks(comment);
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
	for (;;) {
		if (!text_line(t))
			return false;
		if (!*commented || !text_blanks(t->line))
			break;
		*commented = batch_cut_backslash(t);
	}
	*commented = false;
	while (batch_cut_backslash(t)) {
		*commented = batch_comment(t->line);
		if (*commented || !text_continue(t))
			break;
	}
	return !t->error;
}

static int batch_run(char *line, int (*run)(void *data, int argc, char **argv), void *data)
{
	char **argv = NULL;
	int argc, rc;

	if (batch_hides_command(batch_comment(line)))
		return fail("the comment goes on after a carriage return (CR): end each line with LF or CRLF");
	rc = batch_split(line, &argv, &argc);
	if (rc)
		rc = fail("%s", rc == -EINVAL ? "a quote is not closed" : "out of memory");
	else if (argc)
		rc = run(data, argc, argv);
	free(argv);
	return rc;
}

static int batch_read(const char *path, bool is_stored,
		      int (*run)(void *data, int argc, char **argv), void *data, const char *effect)
{
	bool is_stdin = !strcmp(path, "-");
	FILE *file = is_stdin ? stdin : fopen(path, "re");
	struct text t = { .file = file, .is_stored = is_stored };
	bool commented = false, lacks_end = false;
	const char *end_hint = "";
	char buffer[BUFSIZ];
	int rc = EXIT_DONE;

	if (!file)
		return fail("cannot open \"%s\": %s", path,
			    strerror(errno));
	/* The file may hold a key, and fclose() would not wipe a buffer of its own. */
	if (!is_stdin)
		setvbuf(file, buffer, _IOFBF, sizeof(buffer));
	while (!rc && batch_line(&t, &commented)) {
		const char *hint = text_hint(t.line, batch_comment(t.line));

		if (is_line(t.line, lacks_end ? BATCH_END : BATCH_BEGIN))
			lacks_end = !lacks_end;
		if (!*end_hint)
			end_hint = text_hint(t.line, NULL);
		rc = batch_run(t.line, run, data);
		if (rc)
			fail("%s:%lu: command failed, %s%s", path, t.number, effect,
			     rc == EXIT_USAGE ? hint : "");
	}
	if (t.error)
		rc = fail("cannot read \"%s\": line %lu: %s", path, t.number, t.error);
	else if (!rc && lacks_end)
		rc = fail("\"%s\" has lost its end, because no line is \"" BATCH_END "\": %s%s",
			  path, effect, end_hint);
	text_end(&t);
	if (!is_stdin)
		fclose(file);
	explicit_bzero(buffer, sizeof(buffer));
	return rc;
}

/**
 * batch_each - call a function for each command in a file, until one fails
 * @path: the file, "-" = standard input; it must be UTF-8 text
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
	return batch_read(path, false, run, data, effect);
}

/* Like batch_each(), for a host's configuration, which has each path in its original bytes. */
int batch_each_stored(const char *path, int (*run)(void *data, int argc, char **argv), void *data,
		      const char *effect)
{
	return batch_read(path, true, run, data, effect);
}
