// SPDX-License-Identifier: GPL-2.0
/*
 * Option -b: run commands from a file, one on each line, until one fails.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "paxosctl.h"
#include "text.h"

/**
 * batch_split - split a line into words, in place
 * @line: the line
 * @argv: set to a NULL-terminated array of words; the caller frees the array, even after an error
 * @argc: set to the number of words
 *
 * Text between single or double quotes belongs to one word. A # at the beginning of a word
 * starts a comment.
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

static bool batch_has_comment(const char *line)
{
	const char *at;
	char quote = '\0';

	for (at = line; *at; at++) {
		if (quote)
			quote = *at == quote ? '\0' : quote;
		else if (*at == '"' || *at == '\'')
			quote = *at;
		else if (*at == '#' && (at == line || strchr(TEXT_BLANKS, at[-1])))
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
		if (!*commented || !strspn(t->line, TEXT_BLANKS))
			break;
		*commented = batch_cut_backslash(t);
	}
	*commented = false;
	while (batch_cut_backslash(t)) {
		*commented = batch_has_comment(t->line);
		if (*commented || !text_continue(t))
			break;
	}
	return !t->error;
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
		switch (batch_split(t.line, &argv, &argc)) {
		case 0:
			if (argc)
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
			fail("%s:%lu: command failed, %s", path, t.number, effect);
	}
	if (t.error)
		rc = fail("cannot read \"%s\": line %lu: %s", path, t.number, t.error);
	else if (!rc && lacks_end)
		rc = fail("\"%s\" has lost its end, because no line is \"" BATCH_END "\": %s", path,
			  effect);
	text_end(&t);
	if (!is_stdin)
		fclose(file);
	explicit_bzero(buffer, sizeof(buffer));
	return rc;
}
