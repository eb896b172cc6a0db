// SPDX-License-Identifier: GPL-2.0
/*
 * The text of a stored configuration, of a group file, and of a file of the unit paxos@ of release
 * 0.8. All are batch files; the first two have further commands, and are refused if they have lost
 * their end.
 */
#include <errno.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "stored.h"

/**
 * struct parser - a file that is being read
 * @s: the result; for a file of paxos@ a list, which begins empty
 * @use: the kind of file; SETTINGS_ADD is one of paxos@
 * @has_state: the command "state" has come
 */
struct parser {
	struct stored *s;
	enum settings_use use;
	bool has_state;
};

/* Begins a configuration for all nodes. The caller sets the id, the key and the members. */
void stored_init(struct stored *s, const char *name)
{
	struct group_spec *spec = &s->spec;

	memset(s, 0, sizeof(*s));
	snprintf(spec->name, sizeof(spec->name), "%s", name);
	spec->group.name = spec->name;
	spec->group.auth = PAXOS_AUTH_KEY;
	spec->group.key = spec->key.bytes;
	spec->path.size = sizeof(spec->path);
}

/* Turns a configuration for all nodes into that of @node. Without @journal, it is volatile. */
int stored_choose_node(struct stored *s, uint32_t node, const char *journal)
{
	struct paxosnl_group *group = &s->spec.group;

	if (!node || node > PAXOS_NODE_MAX || !s->member[node - 1].node)
		return fail("group \"%s\" has no node %u", s->spec.name, node);
	if (journal && (*journal != '/' || strlen(journal) >= sizeof(s->spec.journal)))
		return fail("invalid journal \"%s\": expected an absolute path", journal);
	group->node = node;
	group->local = s->member[node - 1].address;
	group->role = s->member[node - 1].role ? : PAXOS_ROLE_VOTER;
	memset(&s->member[node - 1], 0, sizeof(*s->member));
	if (journal)
		memmove(s->spec.journal, journal, strlen(journal) + 1);
	group->store = journal ? PAXOS_STORE_JOURNAL : PAXOS_STORE_VOLATILE;
	group->journal_file = journal ? s->spec.journal : NULL;
	return EXIT_DONE;
}

static struct stored *stored_find(struct stored *list, const char *name)
{
	while (list && strcmp(list->spec.name, name))
		list = list->next;
	return list;
}

void stored_free_list(struct stored *list)
{
	struct stored *s;

	while ((s = list)) {
		list = s->next;
		explicit_bzero(s, sizeof(*s));
		free(s);
	}
}

static int parse_group(struct parser *p, int argc, char **argv)
{
	struct stored **link = &p->s;

	if (p->use == SETTINGS_ADD) {
		if (argc && stored_find(p->s, *argv))
			return fail("group \"%s\" is added twice", *argv);
		while (*link)
			link = &(*link)->next;
		*link = calloc(1, sizeof(**link));
	}
	return *link ? group_parse_as(argc, argv, &(*link)->spec, p->use) : fail("out of memory");
}

static int parse_member(struct parser *p, int argc, char **argv)
{
	struct paxosnl_member member;
	uint32_t timeout;
	struct stored *s;
	const int rc = member_parse(argc, argv, &member, &timeout);

	if (rc)
		return rc;
	s = stored_find(p->s, member.group);
	if (!s)
		return fail("\"group add %s\" must come before its members", member.group);
	if (s->member[member.node - 1].node || member.node == s->spec.group.node)
		return fail("node %u is in group \"%s\" twice", member.node, member.group);
	member.group = s->spec.name;
	s->member[member.node - 1] = member;
	s->timeout[member.node - 1] = timeout;
	return EXIT_DONE;
}

static int parse_key(struct group_spec *spec, int argc, char **argv)
{
	size_t length;

	if (spec->group.auth)
		return fail("the group has a key already, or \"auth none\"");
	if (argc != 1 ||
	    sodium_hex2bin(spec->key.bytes, PAXOS_KEY_LEN, *argv, strlen(*argv), NULL, &length,
			   NULL) ||
	    length != PAXOS_KEY_LEN || sodium_is_zero(spec->key.bytes, PAXOS_KEY_LEN))
		return fail("invalid key: expected 64 hexadecimal digits, as \"paxosctl genkey\" prints them");
	spec->group.auth = PAXOS_AUTH_KEY;
	spec->group.key = spec->key.bytes;
	return EXIT_DONE;
}

static int parse_state(struct parser *p, int argc, char **argv)
{
	struct arg args[] = {
		{ "founded", ARG_FLAG, &p->s->founded },
		{ "joining", ARG_U32, &p->s->joining, false, 1, PAXOS_NODE_MAX },
		{ "membership", ARG_U64, &p->s->membership, false, 0, UINT64_MAX },
		{ "pending", ARG_U64, &p->s->pending, false, 0, UINT64_MAX },
	};

	if (p->has_state)
		return fail("\"state\" is given twice");
	p->has_state = true;
	return args_parse(argc, argv, args, ARRAY_SIZE(args));
}

static int parse_line(void *data, int argc, char **argv)
{
	const bool adds = argc > 1 && !strcmp(argv[1], "add");
	struct parser *p = data;
	const bool many = p->use == SETTINGS_ADD, shared = p->use == SETTINGS_SHARED;

	if (adds && !strcmp(*argv, "group") && (many || !*p->s->spec.name))
		return parse_group(p, argc - 2, argv + 2);
	if (!many && !*p->s->spec.name)
		return fail("the first command must be \"group add\"");
	if (adds && !strcmp(*argv, "member"))
		return parse_member(p, argc - 2, argv + 2);
	if (many)
		return fail("unexpected command \"%s\": expected \"group add\" or \"member add\"",
			    *argv);
	if (shared && !strcmp(*argv, "key"))
		return parse_key(&p->s->spec, argc - 1, argv + 1);
	if (!strcmp(*argv, "state"))
		return parse_state(p, argc - 1, argv + 1);
	/* The word may be a key on a line of its own, so print only its beginning. */
	return fail("unexpected command \"%.8s\": expected \"member add\"%s or \"state\"", *argv,
		    shared ? ", \"key\"" : "");
}

/* Reads a file of paxos@. Always free @list afterwards. For @effect, see batch_each(). */
int stored_read_list(const char *path, struct stored **list, const char *effect)
{
	struct parser p = { .use = SETTINGS_ADD };
	const int rc = batch_each_stored(path, parse_line, &p, effect);

	*list = p.s;
	return rc;
}

static int parse_file(const char *path, struct stored *s, enum settings_use use)
{
	struct parser p = { .s = s, .use = use };
	int rc;

	memset(s, 0, sizeof(*s));
	if (use == SETTINGS_SHARED)
		rc = batch_each(path, parse_line, &p, "the file is invalid");
	else
		rc = batch_each_stored(path, parse_line, &p, "the file is invalid");
	if (!rc && !*s->spec.name)
		rc = fail("\"%s\" has no \"group add\"", path);
	return rc;
}

/* Reads the configuration of a node. Of the key it has only the path, and group.key is NULL. */
int stored_parse(const char *path, struct stored *s)
{
	const int rc = parse_file(path, s, SETTINGS_STORED);

	s->spec.group.key = NULL;
	return rc;
}

int stored_read_shared(const char *path, struct stored *s)
{
	const int rc = parse_file(path, s, SETTINGS_SHARED);
	size_t i;

	if (rc)
		return rc;
	if (!s->spec.group.auth)
		return fail("\"%s\" has no \"key\": if it has lost its end, copy it again", path);
	for (i = 0; i < PAXOS_NODE_MAX; i++)
		if (s->member[i].role == PAXOS_ROLE_VOTER)
			return EXIT_DONE;
	return fail("\"%s\" has no \"member add\" for a voter", path);
}

static void print_state(FILE *file, const struct stored *s, uint64_t membership, uint64_t pending)
{
	if (!s->founded && !s->joining && !membership && !pending)
		return;
	fputs(s->founded ? "state founded" : "state", file);
	if (s->joining)
		fprintf(file, " joining %u", s->joining);
	if (membership)
		fprintf(file, " membership %" PRIu64, membership);
	if (pending)
		fprintf(file, " pending %" PRIu64, pending);
	putc('\n', file);
}

static void print_members(FILE *file, const struct stored *s, bool with_self)
{
	const struct paxosnl_group *group = &s->spec.group;
	struct paxosnl_member member;
	uint32_t node;

	for (node = 1; node <= PAXOS_NODE_MAX; node++) {
		member = s->member[node - 1];
		if (node == group->node)
			member = (struct paxosnl_member){
				.node = with_self ? node : 0,
				.address = *spec_address(&s->spec),
				.role = group->role,
			};
		member.group = s->spec.name;
		if (member.node)
			group_batch_member(&member, file);
	}
}

/* Prints the configuration of a node. It names the stored key, and does not contain it. */
void stored_print(FILE *file, const struct stored *s)
{
	struct paxosnl_group group = s->spec.group;
	struct paxosnl_path path = s->spec.path;
	char key[PATH_MAX];

	/* The opt-out has a file of its own, see STORED_PLAINTEXT. */
	path.has_encrypt = path.encrypt;
	group.key_file = stored_path(s->spec.name, STORED_KEY, key);
	fputs("# The service paxosd rewrites this file. Edit it only while the group is stopped.\n"
	      BATCH_BEGIN "\n", file);
	group_batch_add(file, &group, &path);
	print_state(file, s, s->membership, s->pending);
	print_members(file, s, false);
	fputs(BATCH_END "\n", file);
}

/*
 * Prints a group file. If @s is the configuration of a node, that is a member. The key comes last,
 * because a reader refuses a file that lacks a digit of it.
 */
int stored_print_shared(FILE *file, const struct stored *s)
{
	const bool has_key = s->spec.group.auth == PAXOS_AUTH_KEY;
	struct paxosnl_group group = s->spec.group;
	char key[2 * PAXOS_KEY_LEN + 1];

	group.node = 0;
	if (!has_key)
		fputs(BATCH_BEGIN "\n", file);
	group_batch_add(file, &group, &s->spec.path);
	print_state(file, s, 0, 0);
	print_members(file, s, true);
	if (has_key)
		fprintf(file, "key %s\n",
			sodium_bin2hex(key, sizeof(key), s->spec.key.bytes, PAXOS_KEY_LEN));
	else
		fputs(BATCH_END "\n", file);
	explicit_bzero(key, sizeof(key));
	if (fflush(file) || ferror(file))
		return fail("cannot write the group file: %s", strerror(errno));
	return EXIT_DONE;
}
