// SPDX-License-Identifier: GPL-2.0
/*
 * The versions of the loaded and of the installed module. This file opens no netlink handle,
 * because that would make the kernel load the module.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "paxosctl.h"

#define UNNUMBERED	"0.1"	/* the release whose module has no version */

static void version_set(char version[VERSION_MAX], const char *text)
{
	const int length = (int)strcspn(text, "\n");

	snprintf(version, VERSION_MAX, "%.*s", length ? : VERSION_MAX, length ? text : UNNUMBERED);
}

static void versions_read_loaded(struct versions *v, const char *root)
{
	char path[PATH_MAX], text[VERSION_MAX] = "";
	FILE *file;

	snprintf(path, sizeof(path), "%s/sys/module/paxos", root);
	if (access(path, F_OK))
		return;
	snprintf(path, sizeof(path), "%s/sys/module/paxos/version", root);
	file = fopen(path, "re");
	version_set(v->loaded, file && fgets(text, sizeof(text), file) ? text : "");
	if (file)
		fclose(file);
}

/*
 * A line of modules.dep is "FILE: DEPENDENCY...". modinfo could find the file too, but this way
 * "group health" starts no program on a host where the module is not installed.
 */
static void versions_find_file(struct versions *v, const char *root)
{
	char path[PATH_MAX], *line = NULL;
	struct utsname kernel;
	const char *name;
	size_t size = 0;
	FILE *file;

	uname(&kernel);
	snprintf(path, sizeof(path), "%s/lib/modules/%s/modules.dep", root, kernel.release);
	file = fopen(path, "re");
	if (!file)
		return;
	while (!*v->file && getline(&line, &size, file) > 0) {
		*strchrnul(line, ':') = '\0';
		name = basename(line);
		if (strcmp(name, "paxos.ko") && strncmp(name, "paxos.ko.", strlen("paxos.ko.")))
			continue;
		if (*line == '/')
			snprintf(v->file, sizeof(v->file), "%s%s", root, line);
		else
			snprintf(v->file, sizeof(v->file), "%s/lib/modules/%s/%s", root,
				 kernel.release, line);
	}
	v->missing = !*v->file;
	free(line);
	fclose(file);
}

/* @root is "" except in tests. */
void versions_read(struct versions *v, const char *root)
{
	const char * const modinfo[] = { "modinfo", "-F", "version", v->file, NULL };
	char said[SAID_MAX];

	memset(v, 0, sizeof(*v));
	versions_read_loaded(v, root);
	versions_find_file(v, root);
	if (*v->file && program_run(modinfo, STDOUT_FILENO, said))
		version_set(v->installed, said);
}

bool versions_outdated(const struct versions *v)
{
	return *v->loaded && *v->installed && strverscmp(v->loaded, v->installed) < 0;
}

/* Prints all fields in JSON. In text, prints only a line about an outdated module. */
void versions_print(struct print *p, const struct versions *v)
{
	if (p->json) {
		print_string(p, "loaded", NULL, *v->loaded ? v->loaded : NULL);
		print_string(p, "installed", NULL, *v->installed ? v->installed : NULL);
		print_string(p, "file", NULL, *v->file ? v->file : NULL);
		print_bool(p, "outdated", NULL, versions_outdated(v));
	} else if (versions_outdated(v)) {
		print_break(p);
		print_string(p, NULL, "the loaded module", v->loaded);
		print_string(p, NULL, "is older than the installed module", v->installed);
		print_text(p, ", try \"paxosctl module reload\"");
	}
}
