// SPDX-License-Identifier: GPL-2.0
/*
 * Option -b: run commands from a file, one on each line, until one fails.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "paxosctl.h"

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

		line += strspn(line, " \t\r\n");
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
			if (!quote && strchr(" \t\r\n", *line))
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

/* Reads a line. If the line ends with a backslash, appends the next line. */
static ssize_t batch_line(FILE *file, char **line, size_t *size, unsigned long *number)
{
	size_t more_size = 0, used = 0;
	char *more = NULL;
	ssize_t length;

	for (;;) {
		length = getline(&more, &more_size, file);
		if (length < 0)
			break;
		(*number)++;
		if (used + (size_t)length + 1 > *size) {
			char *grown = realloc(*line, used + (size_t)length + 1);

			if (!grown) {
				free(more);
				errno = ENOMEM;
				return -1;
			}
			*line = grown;
			*size = used + (size_t)length + 1;
		}
		memcpy(*line + used, more, (size_t)length + 1);
		used += (size_t)length;
		if (used < 2 || strcmp(*line + used - 2, "\\\n"))
			break;
		used -= 2;
		(*line)[used] = '\0';
	}
	free(more);
	return length < 0 && !used ? -1 : (ssize_t)used;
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
	unsigned long number = 0;
	char *line = NULL;
	size_t size = 0;
	int rc = EXIT_DONE;

	if (!file)
		return fail("cannot open \"%s\": %s", path,
			    strerror(errno));
	errno = 0;
	while (!rc && batch_line(file, &line, &size, &number) >= 0) {
		char **argv = NULL;
		int argc;

		switch (batch_split(line, &argv, &argc)) {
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
			fail("%s:%lu: command failed, %s", path, number, effect);
		errno = 0;
	}
	if (!rc && (ferror(file) || errno == ENOMEM))
		rc = fail("cannot read \"%s\": %s", path, strerror(errno));
	free(line);
	if (!is_stdin)
		fclose(file);
	return rc;
}
