// SPDX-License-Identifier: GPL-2.0
/*
 * The text of a stored configuration and of a group file: a batch file with two more commands.
 */
#include <errno.h>
#include <inttypes.h>
#include <sodium.h>
#include <string.h>

#include "stored.h"

/**
 * struct parser - a file that is being read
 * @s: the result
 * @shared: it is a group file
 * @has_state: the command "state" has come
 */
struct parser {
	struct stored *s;
	bool shared;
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

static int parse_member(struct stored *s, int argc, char **argv)
{
	struct paxosnl_member member;
	uint32_t timeout;
	const int rc = member_parse(argc, argv, &member, &timeout);

	if (rc)
		return rc;
	if (strcmp(member.group, s->spec.name))
		return fail("a member of \"%s\" is in the file of \"%s\"", member.group,
			    s->spec.name);
	if (s->member[member.node - 1].node || member.node == s->spec.group.node)
		return fail("node %u is in group \"%s\" twice", member.node, member.group);
	member.group = s->spec.name;
	s->member[member.node - 1] = member;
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
	struct stored *s = p->s;

	if (!*s->spec.name && (!adds || strcmp(*argv, "group")))
		return fail("the first command must be \"group add\"");
	if (!*s->spec.name)
		return (p->shared ? group_parse_shared : group_parse)(argc - 2, argv + 2, &s->spec);
	if (adds && !strcmp(*argv, "member"))
		return parse_member(s, argc - 2, argv + 2);
	if (p->shared && !strcmp(*argv, "key"))
		return parse_key(&s->spec, argc - 1, argv + 1);
	if (!strcmp(*argv, "state"))
		return parse_state(p, argc - 1, argv + 1);
	/* The word may be a key on a line of its own, so print only its beginning. */
	return fail("unexpected command \"%.8s\": expected \"member add\"%s or \"state\"", *argv,
		    p->shared ? ", \"key\"" : "");
}

static int parse_file(const char *path, struct stored *s, bool shared)
{
	struct parser p = { .s = s, .shared = shared };
	int rc;

	memset(s, 0, sizeof(*s));
	rc = batch_each(path, parse_line, &p, "the file is invalid");
	if (!rc && !*s->spec.name)
		rc = fail("\"%s\" has no \"group add\"", path);
	return rc;
}

/* Reads the configuration of a node, and its key. */
int stored_parse(const char *path, struct stored *s)
{
	return parse_file(path, s, false);
}

int stored_read_shared(const char *path, struct stored *s)
{
	const int rc = parse_file(path, s, true);
	size_t i;

	if (rc)
		return rc;
	if (!s->spec.group.auth)
		return fail("\"%s\" has no \"key\"", path);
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
				.address = group->local,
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
	char key[PATH_MAX];

	group.key_file = stored_path(s->spec.name, STORED_KEY, key);
	fputs("# The service paxosd rewrites this file. Edit it only while the group is stopped.\n",
	      file);
	group_batch_add(file, &group, &s->spec.path);
	print_members(file, s, false);
	print_state(file, s, s->membership, s->pending);
}

/* Prints a group file, key included. If @s is the configuration of a node, that is a member. */
int stored_print_shared(FILE *file, const struct stored *s)
{
	struct paxosnl_group group = s->spec.group;
	struct paxosnl_path path = s->spec.path;
	char key[2 * PAXOS_KEY_LEN + 1];

	group.node = 0;
	*path.dev = '\0';
	group_batch_add(file, &group, &path);
	if (group.auth == PAXOS_AUTH_KEY)
		fprintf(file, "key %s\n",
			sodium_bin2hex(key, sizeof(key), s->spec.key.bytes, PAXOS_KEY_LEN));
	explicit_bzero(key, sizeof(key));
	print_members(file, s, true);
	print_state(file, s, 0, 0);
	if (fflush(file) || ferror(file))
		return fail("cannot write the group file: %s", strerror(errno));
	return EXIT_DONE;
}
