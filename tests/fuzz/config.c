// SPDX-License-Identifier: GPL-2.0
/*
 * Fuzzes the parsers of group files, stored configurations, files of the unit paxos@ and those of
 * "service allow". Each gets the whole input. A file that is accepted must print as a text that
 * reads back as itself, and is refused if it loses its end.
 */
#include <grp.h>
#include <pwd.h>
#include <string.h>
#include <sys/stat.h>

#include "config/stored.h"
#include "scratch.h"
#include "service/socket.h"

static struct stored first, second;

/* The input must not choose a file to read, or a name to look up. */
int __wrap_key_read(const char *path, struct key *key)
{
	memset(key->bytes, 1, sizeof(key->bytes));
	snprintf(key->path, sizeof(key->path), "%s", path);
	return *path == '/' ? EXIT_DONE : EXIT_USAGE;
}

struct passwd *__wrap_getpwnam(const char *name)
{
	static struct passwd user = { .pw_uid = 7 };

	return *name == 'u' ? &user : NULL;
}

struct group *__wrap_getgrnam(const char *name)
{
	static struct group group = { .gr_gid = 8 };

	return *name == 'g' ? &group : NULL;
}

static char *text_of(const struct stored *s)
{
	char *text = NULL;
	size_t length;
	FILE *file = open_memstream(&text, &length);

	if (s->spec.group.node)
		stored_print(file, s);
	else
		fuzz_check(!stored_print_shared(file, s));
	fuzz_check(!fclose(file));
	return text;
}

static void check_text(int (*parse)(const char *path, struct stored *s), size_t cut)
{
	char *text = text_of(&first), *again;
	const size_t length = strlen(text);

	fuzz_check(!parse(scratch_file("printed", text, length), &second));
	again = text_of(&second);
	fuzz_check(!strcmp(text, again));
	fuzz_check(parse(scratch_file("printed", text, cut % (length - 1)), &second));
	free(again);
	free(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char path[PATH_MAX];
	struct stored *list;
	struct allowed a;
	uint32_t node;

	scratch_begin();
	fuzz_check(!mkdir(stored_path("", "", path), 0700));
	snprintf(path, sizeof(path), "%s", scratch_file("service/g.access", data, size));
	if (!allowed_read("g", &a))
		fuzz_check(a.size && (a.socket[0].mode | a.socket[1].mode) <= 0777);
	stored_read_list(path, &list, "");
	stored_free_list(list);
	if (!stored_parse(path, &first))
		check_text(stored_parse, size);
	if (stored_read_shared(path, &first))
		return 0;
	check_text(stored_read_shared, size);
	for (node = 1; !first.member[node - 1].node; node++)
		continue;
	fuzz_check(!stored_choose_node(&first, node, "/journal"));
	check_text(stored_parse, size);
	return 0;
}
