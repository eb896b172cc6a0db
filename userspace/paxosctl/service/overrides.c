// SPDX-License-Identifier: GPL-2.0
/*
 * Reads what an operator has changed in a unit of release 0.8, with drop-ins or with a copy of its
 * file, and whether other units pull it in. systemd cannot tell, because it does not load the
 * drop-ins of a unit whose file is gone, and may not run during an installation.
 */
#include <errno.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>

#include "migrate.h"

#define BLANKS	" \t\r\n"

/**
 * struct reader - the files of one unit
 * @template: the unit's template
 * @name: its instance
 * @path: the file that is being read
 * @variables: the unit's environment
 * @command: its last ExecStart=
 * @has_more: @path has a setting that the migration does not carry over
 * @is_wanted: a file pulls the unit in
 */
struct reader {
	const char *template;
	const char *name;
	const char *path;
	json_t *variables;
	char command[COMMAND_MAX];
	bool has_more;
	bool is_wanted;
};

typedef int setting_fn(struct reader *r, const char *key, char *value);

static void append(char to[COMMAND_MAX], const char *more, size_t length)
{
	const size_t used = strlen(to);

	snprintf(to + used, COMMAND_MAX - used, "%.*s", (int)length, more);
}

/* Replaces the specifier %i, and the variables that are known so far. */
static void expand(const struct reader *r, const char *from, char to[COMMAND_MAX])
{
	char key[NAME_MAX + 1];
	const char *value;
	int length;

	for (*to = '\0'; *from; from += length) {
		value = NULL;
		length = 0;
		if (!strncmp(from, "%i", 2)) {
			value = r->name;
			length = 2;
		} else if ((sscanf(from, "${%255[A-Za-z0-9_]}%n", key, &length) == 1 ||
			    sscanf(from, "$%255[A-Za-z0-9_]%n", key, &length) == 1) && length) {
			value = json_string_value(json_object_get(r->variables, key)) ? : "";
		} else {
			length = 1;
		}
		append(to, value ? : from, value ? strlen(value) : 1);
	}
}

static char *trim(char *text)
{
	char *end = text + strlen(text);

	while (end > text && strchr(BLANKS, end[-1]))
		*--end = '\0';
	return text + strspn(text, BLANKS);
}

/* Calls @take for each line KEY=VALUE, which a backslash continues. Returns an exit code. */
static int settings_each(struct reader *r, const char *path, setting_fn *take)
{
	char whole[COMMAND_MAX] = "", *line = NULL, *text, *value;
	FILE *file = fopen(path, "re");
	int rc = EXIT_DONE;
	size_t size = 0;

	if (!file)
		return fail("cannot open \"%s\": %s", path, strerror(errno));
	while (!rc && getline(&line, &size, file) > 0) {
		text = trim(line);
		if (strchr("#;", *text))
			continue;
		append(whole, text, strlen(text));
		if (whole[strlen(whole) - 1] == '\\') {
			whole[strlen(whole) - 1] = ' ';
			continue;
		}
		value = whole;
		text = strsep(&value, "=");
		if (value)
			rc = take(r, trim(text), trim(value));
		*whole = '\0';
	}
	if (!rc && ferror(file))
		rc = fail("cannot read \"%s\": %s", path, strerror(errno));
	free(line);
	fclose(file);
	return rc;
}

static int fail_elsewhere(const struct reader *r, const char *key)
{
	return fail("\"%s\" sets %s, so paxosd would not run the same node", r->path, key);
}

static int take_variable(struct reader *r, const char *key, char *value)
{
	if (!strcmp(key, "PAXOS_STATE_DIR") || !strcmp(key, "PAXOS_CONFIG_DIR"))
		return fail_elsewhere(r, key);
	if (*value && strchr("\"'", *value))
		value = strsep(&(char *){ value + 1 }, (char[]){ *value, '\0' });
	json_object_set_new(r->variables, key, json_string_nocheck(value));
	return EXIT_DONE;
}

static int take_environment(struct reader *r, char *assignments)
{
	int argc, rc = EXIT_DONE;
	char **argv = NULL;

	if (batch_split(assignments, &argv, &argc))
		rc = fail("\"%s\" has an invalid Environment=", r->path);
	for (int i = 0; !rc && i < argc; i++) {
		const char *key = strsep(&argv[i], "=");

		if (argv[i])
			rc = take_variable(r, key, argv[i]);
	}
	free(argv);
	return rc;
}

static int take_environment_file(struct reader *r, const char *value)
{
	const bool optional = *value == '-';
	char path[COMMAND_MAX];

	expand(r, value + optional, path);
	if (!*path || (optional && !path_may_exist(path)))
		return EXIT_DONE;
	return settings_each(r, path, take_variable);
}

static int take_setting(struct reader *r, const char *key, char *value)
{
	if (!strcmp(key, "NetworkNamespacePath") || !strcmp(key, "JoinsNamespaceOf") ||
	    !strcmp(key, "RootDirectory") || !strcmp(key, "BindPaths"))
		return *value ? fail_elsewhere(r, key) : EXIT_DONE;
	if (!strcmp(key, "Environment"))
		return take_environment(r, value);
	if (!strcmp(key, "EnvironmentFile"))
		return take_environment_file(r, value);
	if (!strcmp(key, "ExecStart"))
		snprintf(r->command, sizeof(r->command), "%s", value);
	else
		r->has_more = true;
	return EXIT_DONE;
}

/* The name by which systemd orders the files of a unit. The unit file comes before its drop-ins. */
static const char *rank_of(const char *path)
{
	return strstr(path, ".service.d/") ? basename(path) : "";
}

/* A file of the instance hides the template's file of the same rank, and is sorted before it. */
static int compare_files(const void *a, const void *b)
{
	const char *x = *(char * const *)a, *y = *(char * const *)b;

	return strcmp(rank_of(x), rank_of(y)) ? : (int)strlen(y) - (int)strlen(x);
}

/**
 * overrides_read - read the operator's files for the unit TEMPLATE@NAME
 * @ctl: the context
 * @template: the unit's template, such as "paxos-leader"
 * @name: its instance
 * @command: set to the operator's ExecStart=, with its variables expanded; empty = there is none
 *
 * Return: an exit code. It is an error if the unit runs in other namespaces or directories than the
 * service does.
 */
int overrides_read(struct ctl *ctl, const char *template, const char *name,
		   char command[COMMAND_MAX])
{
	glob_t files __attribute__((cleanup(globfree))) = { 0 };
	struct reader r = { .name = name, .variables = json_object() };
	char pattern[PATH_MAX];
	int rc = r.variables ? EXIT_DONE : fail("out of memory");

	snprintf(pattern, sizeof(pattern), UNIT_DIR "/{%s@{,%s}.service,%s@{,%s}.service.d/*.conf}",
		 template, name, template, name);
	if (glob(pattern, GLOB_BRACE, NULL, &files) == GLOB_NOSPACE)
		rc = fail("out of memory");
	if (files.gl_pathc)
		qsort(files.gl_pathv, files.gl_pathc, sizeof(*files.gl_pathv), compare_files);
	for (size_t i = 0; !rc && i < files.gl_pathc; i++) {
		if (r.path && !strcmp(rank_of(r.path), rank_of(files.gl_pathv[i])))
			continue;
		r.path = files.gl_pathv[i];
		r.has_more = false;
		rc = settings_each(&r, r.path, take_setting);
		if (!rc && r.has_more)
			note(ctl, "warning: the settings in \"%s\" do not apply to paxosd: copy those that it needs with \"systemctl edit paxosd\"",
			     r.path);
	}
	expand(&r, r.command, command);
	json_decref(r.variables);
	return rc;
}

static int take_dependency(struct reader *r, const char *key, char *value)
{
	char units[COMMAND_MAX], unit[NAME_MAX + 1];

	if (strcmp(key, "Wants") && strcmp(key, "Requires") && strcmp(key, "BindsTo") &&
	    strcmp(key, "Upholds"))
		return EXIT_DONE;
	expand(r, value, units);
	snprintf(unit, sizeof(unit), "%s@%s.service", r->template, r->name);
	r->is_wanted |= !!strstr(units, unit);
	return EXIT_DONE;
}

/* May one of the operator's units start TEMPLATE@NAME? A "%i" in any of them may stand for NAME. */
bool overrides_pull_in(const char *template, const char *name)
{
	glob_t files __attribute__((cleanup(globfree))) = { 0 };
	struct reader r = { .template = template, .name = name };

	glob(UNIT_DIR "/*.{service,target}{,.d/*.conf}", GLOB_BRACE, NULL, &files);
	/* systemd ignores a file that it cannot read, such as a dangling link. */
	fail_quietly(true);
	for (size_t i = 0; i < files.gl_pathc; i++)
		settings_each(&r, files.gl_pathv[i], take_dependency);
	fail_quietly(false);
	return r.is_wanted;
}
