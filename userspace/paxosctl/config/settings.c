// SPDX-License-Identifier: GPL-2.0
/*
 * The table of a group's settings, from which all commands and files read and print them.
 */
#include <inttypes.h>
#include <string.h>

#include "config.h"
#include "util/text.h"

#define NEEDED	1u	/* "group add" has no default for it */
#define OF_HOST	2u	/* it differs between hosts, so a group file lacks it */
#define CHANGES	4u	/* "group set" changes it; the others are fixed while the group runs */

#define TIMING_MAX	(3600 * 1000)	/* milliseconds */

/**
 * struct setting - a keyword of "group add"
 * @keyword: as in &struct arg, like @type, @min, @max and @or
 * @type: type of its value
 * @offset: place of the value in &struct group_spec
 * @flags: NEEDED, OF_HOST, CHANGES
 * @min: lowest value
 * @max: highest value
 * @fallback: the module's default, two numbers for a range; 0 = none, or defaults.c computes it
 * @or: the keyword that may replace it
 */
struct setting {
	const char *keyword;
	enum arg_type type;
	size_t offset;
	unsigned int flags;
	uint64_t min;
	uint64_t max;
	uint32_t fallback[2];
	const char *or;
};

#define AT(field)	offsetof(struct group_spec, field)

_Static_assert(AT(group.timeout_max) == AT(group.timeout_min) + sizeof(uint32_t), "no range");

/* In the order in which they are printed. */
static const struct setting settings[] = {
	{ "id", ARG_U32, AT(group.id), NEEDED, 1, UINT32_MAX },
	{ "node", ARG_U32, AT(group.node), NEEDED | OF_HOST, 1, PAXOS_NODE_MAX },
	{ "local", ARG_ADDRESS, AT(group.local), NEEDED | OF_HOST | CHANGES },
	{ "public", ARG_ADDRESS, AT(path.public_address), OF_HOST | CHANGES },
	{ "dev", ARG_CHARS, AT(path.dev), OF_HOST | CHANGES, 1, PAXOS_DEV_MAX },
	{ "dscp", ARG_BITS, AT(path.dscp), CHANGES, 0, PAXOS_DSCP_MAX },
	{ "fwmark", ARG_BITS, AT(path.fwmark), CHANGES, 0, UINT32_MAX },
	{ "journal", ARG_PATH, AT(journal), NEEDED | OF_HOST, .or = "volatile" },
	{ "volatile", ARG_CONST, AT(group.store), OF_HOST, PAXOS_STORE_VOLATILE },
	{ "key", ARG_KEY, AT(key), NEEDED | OF_HOST | CHANGES, .or = "auth" },
	{ "auth", ARG_WORD, AT(group.auth) },
	{ "encrypt", ARG_FLAG, AT(path.encrypt), CHANGES },
	{ "learner", ARG_CONST, AT(group.role), OF_HOST, PAXOS_ROLE_LEARNER },
	{ "manual-return", ARG_FLAG, AT(group.manual_return) },
	{ "window", ARG_U32, AT(group.window), 0, 1, UINT32_MAX, { 1024 } },
	{ "window-bytes", ARG_BYTES32, AT(group.window_bytes), 0, 1, UINT32_MAX, { 8 << 20 } },
	{ "log-size", ARG_BYTES, AT(group.log_size), CHANGES, 1, UINT64_MAX },
	{ "heartbeat", ARG_MS, AT(group.heartbeat), CHANGES, 1, TIMING_MAX, { 10 } },
	{ "timeout", ARG_RANGE, AT(group.timeout_min), CHANGES, 1, TIMING_MAX, { 50, 100 } },
	{ "trim", ARG_TRIM, AT(group), CHANGES, 0, UINT64_MAX },
	{ "scrub", ARG_SCRUB, AT(path.scrub), CHANGES, PAXOS_SCRUB_MIN, PAXOS_SCRUB_MAX,
	  { PAXOS_SCRUB_DEFAULT } },
	{ "quorum 1", ARG_U32, AT(group.quorum_1), 0, 1, PAXOS_VOTERS_MAX },
	{ "quorum 2", ARG_U32, AT(group.quorum_2), 0, 1, PAXOS_VOTERS_MAX },
	{ "fast", ARG_FLAG, AT(group.fast) },
	{ "quorum fast", ARG_U32, AT(group.quorum_fast), 0, 1, PAXOS_VOTERS_MAX },
	/* This comes last, because release 0.8 skips the rest of the line. */
	{ "plaintext", ARG_FLAG, AT(plaintext), CHANGES },
};

_Static_assert(ARRAY_SIZE(settings) == SETTINGS, "SETTINGS is wrong");

static bool setting_is_taken(const struct setting *s, enum settings_use use)
{
	if (use == SETTINGS_CREATE)
		return !(s->flags & OF_HOST) && strcmp(s->keyword, "auth");
	/* In "group set", a flag is followed by "on" or "off". */
	return use != SETTINGS_SET || (s->flags & CHANGES && s->type != ARG_FLAG);
}

static bool setting_is_required(const struct setting *s, enum settings_use use)
{
	return s->flags & NEEDED && (use == SETTINGS_ADD || use == SETTINGS_STORED ||
				     (use == SETTINGS_SHARED && !(s->flags & OF_HOST)));
}

/* Append to @args, which has room for SETTINGS more, the keywords that fill in @spec. */
void settings_args(struct group_spec *spec, enum settings_use use, struct arg *args, size_t *count)
{
	static const char * const auths[] = { "none", NULL };
	const struct setting *s;
	struct arg *arg;

	for (s = settings; s < settings + SETTINGS; s++) {
		if (!setting_is_taken(s, use))
			continue;
		arg = &args[(*count)++];
		*arg = (struct arg){
			s->keyword, s->type, (char *)spec + s->offset, setting_is_required(s, use),
			s->min, s->max, auths, s->or,
		};
		if (s->type == ARG_KEY && (use == SETTINGS_STORED || use == SETTINGS_SHARED)) {
			arg->type = ARG_PATH;
			arg->to = spec->key.path;
		}
	}
}

static bool is_seen(struct arg *args, size_t count, const char *keyword)
{
	const struct arg *arg = args_find(args, count, keyword);

	return arg && arg->seen;
}

/* Like args_parse(), for keywords from settings_args(). */
int settings_parse(int argc, char **argv, struct group_spec *spec, struct arg *args, size_t count)
{
	const int rc = args_parse(argc, argv, args, count);

	spec->path.size = sizeof(spec->path);
	spec->path.has_dev = is_seen(args, count, "dev");
	spec->path.has_dscp = is_seen(args, count, "dscp");
	spec->path.has_fwmark = is_seen(args, count, "fwmark");
	spec->path.has_encrypt = spec->path.encrypt || spec->plaintext;
	if (is_seen(args, count, "key")) {
		spec->group.auth = PAXOS_AUTH_KEY;
		spec->group.key = spec->key.bytes;
		spec->group.key_file = *spec->key.path ? spec->key.path : NULL;
	}
	if (!rc && spec->path.encrypt && spec->plaintext)
		return fail("\"encrypt\" and \"plaintext\" exclude each other");
	return rc;
}

/* Reads the arguments of "group add". The caller must zero @spec first. */
int group_parse_as(int argc, char **argv, struct group_spec *spec, enum settings_use use)
{
	struct paxosnl_group *group = &spec->group;
	struct arg args[SETTINGS];
	size_t count = 0, i;
	int rc;

	settings_args(spec, use, args, &count);
	rc = args_group(&argc, &argv, &group->name) ? :
	     settings_parse(argc, argv, spec, args, count);
	if (rc)
		return rc;
	for (i = 0; i < count && use == SETTINGS_SHARED; i++)
		if (args[i].seen && settings[i].flags & OF_HOST)
			return fail("a file for all hosts cannot have \"%s\" in \"group add\"",
				    args[i].name);
	for (i = 0; i < count; i++)
		if (args[i].seen && args[i].or && is_seen(args, count, args[i].or))
			return fail("\"%s\" and \"%s%s\" exclude each other", args[i].name,
				    args[i].or, settings[i].type == ARG_KEY ? " none" : "");
	if (spec->path.encrypt && group->auth == PAXOS_AUTH_NONE)
		return fail("\"encrypt\" needs a key, and excludes \"auth none\"");
	snprintf(spec->name, sizeof(spec->name), "%s", group->name);
	group->name = spec->name;
	group->journal_file = group->store ? NULL : spec->journal;
	group->store = group->store ? : PAXOS_STORE_JOURNAL;
	group->role = group->role ? : PAXOS_ROLE_VOTER;
	if (address_equal(&spec->path.public_address, &group->local))
		spec->path.public_address.family = 0;
	return EXIT_DONE;
}

int group_parse(int argc, char **argv, struct group_spec *spec)
{
	return group_parse_as(argc, argv, spec, SETTINGS_ADD);
}

static const struct paxosnl_address *setting_address(const struct setting *s,
						     const struct group_spec *spec)
{
	return (const void *)((const char *)spec + s->offset);
}

/* Returns the value as a number, of a range the lower one. 0 = the keyword is not given. */
static uint64_t setting_number(const struct setting *s, const struct group_spec *spec)
{
	const void *value = (const char *)spec + s->offset;

	if (s->offset == AT(plaintext))
		return path_is_plaintext(&spec->path);
	switch (s->type) {
	case ARG_FLAG:
		return *(const bool *)value;
	case ARG_CONST:
		return *(const uint32_t *)value == s->min;
	case ARG_BYTES:
		return *(const uint64_t *)value;
	case ARG_ADDRESS:
		return setting_address(s, spec)->family != 0;
	case ARG_CHARS:
		return *(const uint8_t *)value;
	case ARG_PATH:
		return spec->group.store == PAXOS_STORE_JOURNAL;
	case ARG_KEY:
		return spec->group.auth == PAXOS_AUTH_KEY;
	case ARG_WORD:
		return spec->group.auth == PAXOS_AUTH_NONE;
	case ARG_TRIM:
		return spec->group.trim_policy > PAXOS_TRIM_MANUAL ? spec->group.trim_policy : 0;
	default:
		return *(const uint32_t *)value;
	}
}

/*
 * Put the text in double quotes, because it may contain spaces. A batch file has no escape for a
 * double quote, so put that character in single quotes. The path a"b becomes "a"'"'"b".
 */
static void print_quoted(FILE *file, const char *text)
{
	fputs(" \"", file);
	for (; *text; text++)
		if (*text == '"')
			fputs("\"'\"'\"", file);
		else
			putc(*text, file);
	putc('"', file);
}

static void setting_print(FILE *file, const struct setting *s, const struct group_spec *spec)
{
	const struct paxosnl_group *group = &spec->group;
	const uint64_t number = setting_number(s, spec);
	char address[ADDRESS_MAX];

	if (!number || (s->type == ARG_SCRUB && number == PAXOS_SCRUB_DEFAULT))
		return;
	fprintf(file, " %s", s->offset == AT(plaintext) ? BATCH_PLAINTEXT : s->keyword);
	if (s->type == ARG_ADDRESS)
		fprintf(file, " %s", address_format(setting_address(s, spec), address));
	else if (s->type == ARG_CHARS && strpbrk(spec->path.dev, TEXT_BLANKS "\"'#\\"))
		print_quoted(file, spec->path.dev);
	else if (s->type == ARG_CHARS)
		fprintf(file, " %s", spec->path.dev);
	else if (s->type == ARG_PATH || s->type == ARG_KEY)
		print_quoted(file, s->type == ARG_KEY ? group->key_file : group->journal_file);
	else if (s->type == ARG_WORD)
		fputs(" none", file);
	else if (s->type == ARG_RANGE)
		fprintf(file, " %u %u", group->timeout_min, group->timeout_max);
	else if (s->type == ARG_TRIM && number == PAXOS_TRIM_KEEP)
		fprintf(file, " keep %" PRIu64, group->keep);
	else if (s->type == ARG_TRIM)
		fprintf(file, " %s", paxosnl_trim_policy_name(group->trim_policy));
	else if (s->type == ARG_SCRUB && number == PAXOSNL_PATH_NO_SCRUB)
		fputs(" off", file);
	else if (s->offset == AT(path.fwmark))
		fprintf(file, " %#" PRIx64, number);
	else if (s->type != ARG_FLAG && s->type != ARG_CONST)
		fprintf(file, " %" PRIu64, number);
}

/* Prints a "group add" command without the settings that are 0. Node 0 stands for all nodes. */
void group_batch_add(FILE *file, const struct paxosnl_group *group, const struct paxosnl_path *path)
{
	const struct group_spec spec = { .group = *group, .path = *path };
	const struct setting *s;

	fprintf(file, "group add %s", group->name);
	for (s = settings; s < settings + SETTINGS; s++)
		if (group->node || !(s->flags & OF_HOST))
			setting_print(file, s, &spec);
	putc('\n', file);
}

/* Gives the omitted settings that have a constant default this value. */
void settings_fill(struct group_spec *spec)
{
	const struct setting *s;

	for (s = settings; s < settings + SETTINGS; s++)
		if (*s->fallback && !setting_number(s, spec))
			memcpy((char *)spec + s->offset, s->fallback,
			       sizeof(*s->fallback) * (s->type == ARG_RANGE ? 2 : 1));
}
