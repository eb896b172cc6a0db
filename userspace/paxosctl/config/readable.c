// SPDX-License-Identifier: GPL-2.0
/*
 * The words that release 0.2 knows in stored files. Its service runs on after an upgrade, and can
 * neither start nor stop a group whose files have another word. The lists must never grow.
 */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "stored.h"

/**
 * struct line_kind - a command in a stored file
 * @suffix: the file
 * @verb: the command's first word
 * @named: "add" and a group's name follow it
 * @words: its keywords and their fixed values; numbers and addresses are not listed
 * @texts: its keywords whose value is any text
 */
static const struct line_kind {
	const char *suffix;
	const char *verb;
	bool named;
	const char *words;
	const char *texts;
} kinds[] = {
	{ STORED_CONF, "group", true,
	  "id node local dscp fwmark volatile auth none learner manual-return window window-bytes log-size heartbeat timeout trim manual after-snapshot auto keep quorum fast",
	  "dev journal key" },
	{ STORED_CONF, "member", true, "node addr learner timeout", "" },
	{ STORED_CONF, "state", false, "founded joining membership pending", "" },
	{ STORED_ACCESS, "allow", false, "read mode size", "user group" },
};

static bool is_listed(const char *list, const char *word)
{
	size_t length;

	for (; *list; list += length + !!list[length]) {
		length = strcspn(list, " ");
		if (length == strlen(word) && !strncmp(list, word, length))
			return true;
	}
	return false;
}

static const char *find_new_word(const char *suffix, int argc, char **argv)
{
	const struct line_kind *k = kinds;
	int i;

	while (strcmp(k->suffix, suffix) || strcmp(k->verb, *argv))
		if (++k == kinds + ARRAY_SIZE(kinds))
			return *argv;
	if (k->named && argc > 1 && strcmp(argv[1], "add"))
		return argv[1];
	for (i = k->named ? 3 : 1; i < argc; i++)
		if (is_listed(k->texts, argv[i]))
			i++;
		else if (!is_listed(k->words, argv[i]) && !isdigit((uint8_t)*argv[i]) &&
			 *argv[i] != '[')
			return argv[i];
	return NULL;
}

static int check_line(const char *path, const char *suffix, char *line)
{
	const char *word = NULL;
	char **argv;
	int argc;
	const int error = batch_split(line, &argv, &argc);

	if (!error && argc)
		word = find_new_word(suffix, argc, argv);
	free(argv);
	if (error)
		return fail("cannot write \"%s\": %s", path, strerror(-error));
	if (!word)
		return EXIT_DONE;
	fail("the service of release 0.2 still runs, and could not read \"%s\" in \"%s\": run \"paxosctl module reload\" or restart the service, and try again",
	     word, path);
	return EXIT_REFUSED;
}

/* Refuses this content of a stored file if a service of release 0.2 could not read it. */
int stored_check_for_0_2(const char *name, const char *suffix, const void *bytes, size_t length)
{
	char path[PATH_MAX], *text, *rest;
	int rc = EXIT_DONE;

	if (strcmp(suffix, STORED_CONF) && strcmp(suffix, STORED_ACCESS))
		return rc;
	text = strndup(bytes, length);
	if (!text)
		return fail("out of memory");
	stored_path(name, suffix, path);
	for (rest = text; rest && !rc;)
		rc = check_line(path, suffix, strsep(&rest, "\n"));
	free(text);
	return rc;
}
