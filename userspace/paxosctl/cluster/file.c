// SPDX-License-Identifier: GPL-2.0
/*
 * Writes the group file, which is the same for all hosts: for a new group, and for a running one.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "cluster.h"
#include "util/secret.h"

void file_print(struct print *p, const char *path)
{
	print_break(p);
	print_string(p, "file", "the file for \"paxosctl cluster join\" is", path);
}

/* Only its key makes a group file secret. */
int file_read(const char *path, struct stored *s)
{
	const int rc = stored_read_shared(path, s);

	if (rc || s->spec.group.auth != PAXOS_AUTH_KEY)
		return rc;
	return secret_check("group file", path, EXPOSURE_REFUSED);
}

static void default_path(const struct stored *s, char path[PATH_MAX])
{
	if (!*path)
		snprintf(path, PATH_MAX, "%s.cluster", s->spec.name);
}

/* Returns the content of the group file, which the caller frees, or NULL after an error. */
static char *file_text(const struct stored *s)
{
	char *text = NULL;
	size_t length;
	FILE *file = open_memstream(&text, &length);
	const int rc = file ? stored_print_shared(file, s) : EXIT_USAGE;

	if (file && !fclose(file) && !rc)
		return text;
	free(text);
	fail("out of memory");
	return NULL;
}

static int file_write(const struct stored *s, const char *path)
{
	char *text = file_text(s);
	const int rc = text ? stored_replace_file(path, text, strlen(text)) : EXIT_USAGE;

	free(text);
	return rc;
}

static int fail_exists(const char *path)
{
	fail("\"%s\" exists, and describes something else: add \"file FILE\", or delete it if no host is to join with it",
	     path);
	return EXIT_REFUSED;
}

/* Write the file of the running group @s. It replaces only a file of the same group. */
int file_export(struct stored *s, char path[PATH_MAX], uint32_t joining)
{
	struct stored old;

	default_path(s, path);
	s->joining = joining;
	if (path_may_exist(path) &&
	    (stored_read_shared(path, &old) || old.spec.group.id != s->spec.group.id ||
	     strcmp(old.spec.name, s->spec.name)))
		return fail_exists(path);
	return file_write(s, path);
}

/* Hosts may have joined with the existing file, so a repeated command keeps its id and its key. */
static int file_keep(struct stored *s, const char *path)
{
	char *have, *want;
	struct stored old;
	int rc;

	if (stored_read_shared(path, &old))
		return fail_exists(path);
	s->spec.group.id = s->spec.group.id ? : old.spec.group.id;
	memcpy(s->spec.key.bytes, old.spec.key.bytes, PAXOS_KEY_LEN);
	/* A file of release 0.8 may have neither word. */
	if (old.spec.path.has_encrypt)
		encrypt_by_default(&s->spec);
	have = file_text(&old);
	want = file_text(s);
	rc = !have || !want ? EXIT_USAGE : strcmp(have, want) ? fail_exists(path) : EXIT_DONE;
	free(have);
	free(want);
	return rc ? : secret_check("group file", path, EXPOSURE_REFUSED);
}

/* With a random id, hosts that hold files of different runs of the command ignore each other. */
static int file_new(struct stored *s, const char *path)
{
	uint32_t id;

	if (getentropy(&id, sizeof(id)) || getentropy(s->spec.key.bytes, PAXOS_KEY_LEN))
		return fail("cannot get random bytes: %s", strerror(errno));
	s->spec.group.id = s->spec.group.id ? : id % INT32_MAX + 1;
	encrypt_by_default(&s->spec);
	return file_write(s, path);
}

static int add_hosts(struct stored *s, int count, char **hosts)
{
	struct paxosnl_address address;
	int family = 0, i, rc;

	if (!count)
		return fail("the hosts are missing, try \"%s\"", ctl_help());
	if (count > PAXOS_VOTERS_MAX)
		return fail("%d hosts are too many: a group has at most %d voters", count,
			    PAXOS_VOTERS_MAX);
	for (i = 0; i < count && !family; i++)
		if (address_parse(hosts[i], &address))
			family = address.family;
	for (i = 0; i < count; i++) {
		rc = host_resolve(hosts[i], family, PAXOS_DEFAULT_PORT,
				  "; it is no option either, try \"paxosctl cluster create help\"",
				  &address);
		if (rc)
			return rc;
		if (host_node(s, &address))
			return fail("hosts \"%s\" and \"%s\" have the same address",
				    hosts[host_node(s, &address) - 1], hosts[i]);
		family = address.family;
		s->member[i] = (struct paxosnl_member){
			.group = s->spec.name, .node = (uint32_t)i + 1, .address = address,
			.role = PAXOS_ROLE_VOTER,
		};
	}
	return EXIT_DONE;
}

static void print_created(struct print *p, const struct stored *s, int hosts, const char *path)
{
	int i;

	print_list_begin(p);
	print_begin(p);
	print_string(p, "name", "group", s->spec.name);
	print_number(p, "id", "id", s->spec.group.id);
	print_text(p, "has the hosts");
	print_array_begin(p, "hosts");
	for (i = 0; i < hosts; i++)
		print_address(p, NULL, NULL, &s->member[i].address);
	print_array_end(p);
	file_print(p, path);
	print_end(p);
	print_list_end(p);
}

int cluster_create(struct ctl *ctl, int argc, char **argv)
{
	char path[PATH_MAX] = "";
	struct arg args[1 + SETTINGS] = {
		{ "file", ARG_PATH, path },
	};
	struct paxosnl_address address;
	const char *name;
	struct stored s;
	struct paxosnl_group *group = &s.spec.group;
	size_t count = 1;
	int hosts, rc;

	if (argc && address_parse(*argv, &address))
		return fail("the name of the group is missing before the address \"%s\", try \"%s\"",
			    *argv, ctl_help());
	rc = args_group(&argc, &argv, &name);
	if (rc)
		return rc;
	stored_init(&s, name);
	settings_args(&s.spec, SETTINGS_CREATE, args, &count);
	hosts = host_count(argc, argv, args, count);
	rc = settings_parse(argc - hosts, argv + hosts, &s.spec, args, count) ? :
	     add_hosts(&s, hosts, argv) ? : host_check(&s, UINT64_MAX) ? :
	     group_check(group, (uint32_t)hosts);
	if (rc)
		return rc;
	group->trim_policy = group->trim_policy ? : PAXOS_TRIM_AUTO;
	default_path(&s, path);
	rc = path_may_exist(path) ? file_keep(&s, path) : file_new(&s, path);
	if (!rc)
		print_created(&ctl->print, &s, hosts, path);
	return rc;
}
