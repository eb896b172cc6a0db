// SPDX-License-Identifier: GPL-2.0
/*
 * Arguments of a command: keywords with their values, in any order, each at most once.
 */
#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "paxosctl.h"

/**
 * number_parse - parse a decimal number
 * @text: digits only: no sign, no space, no 0x
 * @min: the lowest number allowed
 * @max: the highest number allowed
 * @number: set to the number
 *
 * Return: false if @text is not a number from @min to @max.
 */
bool number_parse(const char *text, uint64_t min, uint64_t max,
		  uint64_t *number)
{
	unsigned long long value;

	if (!*text || text[strspn(text, "0123456789")])
		return false;
	errno = 0;
	value = strtoull(text, NULL, 10);
	if (errno || value < min || value > max)
		return false;
	*number = value;
	return true;
}

/* Parses a client id, which the tool prints in hexadecimal. No client has the id 0. */
static bool hex_parse(const char *text, uint64_t *number)
{
	size_t length = strlen(text);

	if (!length || length > 16 ||
	    text[strspn(text, "0123456789abcdefABCDEF")])
		return false;
	*number = strtoull(text, NULL, 16);
	return *number;
}

/**
 * name_valid - check the name of a group
 * @name: the name
 *
 * The kernel allows the name "help". The tool refuses that name, because "paxosctl group show help"
 * prints a help text.
 *
 * Return: true if a group can have this name.
 */
bool name_valid(const char *name)
{
	static const char allowed[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-";
	size_t length = strlen(name);

	if (!strcmp(name, "help"))
		return false;
	return length && length <= PAXOS_NAME_MAX &&
	       strspn(name, allowed) == length;
}

const struct option args_options[] = {
	{ "all",	no_argument,		NULL, 'a' },
	{ "batch",	required_argument,	NULL, 'b' },
	{ "help",	no_argument,		NULL, 'h' },
	{ "json",	no_argument,		NULL, 'j' },
	{ "netns",	required_argument,	NULL, 'n' },
	{ "pretty",	no_argument,		NULL, 'p' },
	{ "statistics",	no_argument,		NULL, 's' },
	{ "timestamp",	no_argument,		NULL, 't' },
	{ "version",	no_argument,		NULL, 'V' },
	{ "Version",	no_argument,		NULL, 'V' },
	{ NULL, 0, NULL, 0 }
};

static bool is_option(const char *word)
{
	const struct option *o;

	for (o = args_options; *word == '-' && o->name; o++)
		if (word[1] == o->val || (word[1] == '-' && !strcmp(word + 2, o->name)))
			return true;
	return false;
}

static int fail_unexpected(const char *word)
{
	if (ctl_asks_help(word))
		return EXIT_USAGE;
	if (is_option(word))
		return fail("option \"%s\" must stand before the object, as in \"paxosctl %s ...\"",
			    word, word);
	return fail("unexpected argument \"%s\", try \"%s\"", word, ctl_help());
}

/**
 * args_group - parse the first argument, which is the name of a group
 * @argc: number of words, reduced by one
 * @argv: the words, moved to the next one
 * @name: set to the name
 *
 * Return: EXIT_DONE or EXIT_USAGE.
 */
int args_group(int *argc, char ***argv, const char **name)
{
	if (!*argc)
		return fail("the name of a group is missing, try \"%s\"", ctl_help());
	if (**argv[0] == '-')
		return fail_unexpected(**argv);
	if (!name_valid(**argv))
		return fail("invalid group name \"%s\": expected 1 to %d characters of A-Z a-z 0-9 _ . -",
			    **argv, PAXOS_NAME_MAX);
	*name = **argv;
	(*argc)--;
	(*argv)++;
	return EXIT_DONE;
}

/*
 * If argv begins with the keyword, returns the number of words in the keyword. Otherwise returns 0.
 */
static int arg_match(const struct arg *arg, int argc, char **argv)
{
	const char *space = strchr(arg->name, ' ');
	size_t first;

	if (!space)
		return !strcmp(arg->name, argv[0]);
	first = (size_t)(space - arg->name);
	if (argc < 2 || strlen(argv[0]) != first ||
	    strncmp(arg->name, argv[0], first))
		return 0;
	return strcmp(space + 1, argv[1]) ? 0 : 2;
}

static int arg_word(const struct arg *arg, const char *text)
{
	uint32_t i;

	for (i = 0; arg->words[i]; i++) {
		if (!strcmp(arg->words[i], text)) {
			*(uint32_t *)arg->to = i + 1;
			return EXIT_DONE;
		}
	}
	fprintf(stderr, "paxosctl: invalid %s \"%s\": expected", arg->name, text);
	for (i = 0; arg->words[i]; i++)
		fprintf(stderr, "%s \"%s\"", i ? " or" : "", arg->words[i]);
	putc('\n', stderr);
	return EXIT_USAGE;
}

static int arg_number(const struct arg *arg, const char *text, uint64_t *number)
{
	if (number_parse(text, arg->min, arg->max, number))
		return EXIT_DONE;
	return fail("invalid %s \"%s\": expected a number from %" PRIu64 " to %" PRIu64,
		    arg->name, text, arg->min, arg->max);
}

static int arg_bits(const struct arg *arg, const char *text)
{
	const bool hex = !strncmp(text, "0x", 2);
	const char *digits = hex ? text + 2 : text;
	const uint64_t number = strtoull(digits, NULL, hex ? 16 : 10);

	if (!*digits || digits[strspn(digits, hex ? "0123456789abcdefABCDEF" : "0123456789")] ||
	    number > arg->max)
		return fail("invalid %s \"%s\": expected a number from 0 to %u or %#x",
			    arg->name, text, (uint32_t)arg->max, (uint32_t)arg->max);
	*(uint32_t *)arg->to = (uint32_t)number;
	return EXIT_DONE;
}

/* Returns the bytes in a unit such as "M", "MB", "MiB" or "m", or 0 if @unit is none. */
static uint64_t unit_bytes(const char *unit)
{
	static const char prefixes[] = "KMGT";
	const char *prefix = *unit ? strchr(prefixes, toupper((unsigned char)*unit)) : NULL;

	if (prefix)
		unit += unit[1] == 'i' || unit[1] == 'I' ? 2 : 1;
	if (*unit && strcasecmp(unit, "B"))
		return 0;
	return prefix ? 1ull << 10 * (prefix - prefixes + 1) : 1;
}

/* Returns the milliseconds in a unit, or 0. Case matters, so that the size 64M is no time. */
static uint64_t unit_ms(const char *unit)
{
	static const struct {
		const char *name;
		uint64_t ms;
	} units[] = {
		{ "", 1 }, { "ms", 1 }, { "s", 1000 }, { "m", 60000 }, { "min", 60000 },
		{ "h", 3600000 }, { "d", 86400000 },
	};
	size_t i;

	for (i = 0; i < ARRAY_SIZE(units); i++)
		if (!strcmp(unit, units[i].name))
			return units[i].ms;
	return 0;
}

/* Parses a whole number and its unit. Returns 0, -EINVAL, or -ERANGE if it is above @max. */
static int quantity_parse(const char *text, uint64_t (*unit)(const char *), uint64_t max,
			  uint64_t *number)
{
	const size_t digits = strspn(text, "0123456789");
	const uint64_t factor = unit(text + digits);

	if (!digits || !factor)
		return -EINVAL;
	errno = 0;
	*number = strtoull(text, NULL, 10);
	if (errno || *number > max / factor)
		return -ERANGE;
	*number *= factor;
	return 0;
}

static int arg_bytes(const struct arg *arg, const char *text)
{
	uint64_t number;
	const int rc = quantity_parse(text, unit_bytes, arg->max, &number);

	if (rc == -EINVAL)
		return fail("invalid %s \"%s\": expected a whole number of bytes, or of K, M, G or T, as in 64M",
			    arg->name, text);
	if (rc || number < arg->min)
		return fail("invalid %s \"%s\": expected at %s %" PRIu64 " bytes", arg->name, text,
			    rc ? "most" : "least", rc ? arg->max : arg->min);
	if (arg->type == ARG_BYTES32)
		*(uint32_t *)arg->to = (uint32_t)number;
	else
		*(uint64_t *)arg->to = number;
	return EXIT_DONE;
}

static int arg_ms(const struct arg *arg, const char *text, uint32_t *ms)
{
	uint64_t number;
	const int rc = quantity_parse(text, unit_ms, arg->max, &number);

	if (rc == -EINVAL)
		return fail("invalid %s \"%s\": expected a whole number of ms, s, min, h or d, as in 500ms or 5s",
			    arg->name, text);
	if (rc || number < arg->min)
		return fail("invalid %s \"%s\": expected a number from %" PRIu64 " to %" PRIu64 "%s",
			    arg->name, text, arg->min, arg->max,
			    text[strspn(text, "0123456789")] ? " ms" : "");
	*ms = (uint32_t)number;
	return EXIT_DONE;
}

static int arg_scrub(const struct arg *arg, const char *text)
{
	uint64_t number = PAXOSNL_PATH_NO_SCRUB;

	if (strcmp(text, "off") &&
	    (quantity_parse(text, unit_ms, arg->max, &number) || number < arg->min))
		return fail("invalid %s \"%s\": expected a time from 1s to 31d, as in 1000 or 12h, or \"off\"",
			    arg->name, text);
	*(uint32_t *)arg->to = (uint32_t)number;
	return EXIT_DONE;
}

/*
 * Makes the path absolute. Does not resolve symbolic links, because a link such as
 * /dev/disk/by-id/NAME is the stable name of a disk.
 */
static int arg_path(const struct arg *arg, const char *text)
{
	char here[PATH_MAX] = "";

	if (*text != '/' && !getcwd(here, sizeof(here)))
		return fail("cannot find the working directory: %s", strerror(errno));
	if (snprintf(arg->to, PATH_MAX, "%s%s%s", here, here[1] ? "/" : "", text) >= PATH_MAX)
		return fail("invalid %s: the path is too long", arg->name);
	return EXIT_DONE;
}

/* Parses the two times of a range. */
static int arg_range(const struct arg *arg, int argc, char **argv)
{
	uint32_t *to = arg->to;
	int i;

	for (i = 0; i < 2; i++) {
		if (i == argc)
			return fail("\"%s\" needs two numbers, the lower one first", arg->name);
		if (arg_ms(arg, argv[i], &to[i]))
			return EXIT_USAGE;
	}
	if (to[0] > to[1])
		return fail("invalid %s \"%s %s\": expected the lower number first", arg->name,
			    argv[0], argv[1]);
	return EXIT_DONE;
}

static int arg_trim(const struct arg *arg, int argc, char **argv)
{
	struct paxosnl_group *group = arg->to;
	uint32_t policy;

	for (policy = PAXOS_TRIM_MANUAL; policy <= PAXOS_TRIM_AUTO; policy++)
		if (!strcmp(*argv, paxosnl_trim_policy_name(policy)))
			group->trim_policy = policy;
	if (!group->trim_policy || (group->trim_policy == PAXOS_TRIM_KEEP && argc < 2))
		return fail("invalid trim \"%s\": expected \"auto\", \"manual\", \"keep N\" or \"after-snapshot\"",
			    *argv);
	return group->trim_policy == PAXOS_TRIM_KEEP ? arg_number(arg, argv[1], &group->keep) :
						       EXIT_DONE;
}

static bool arg_takes_any_word(const struct arg *arg)
{
	return arg->type == ARG_KEY || arg->type == ARG_TEXT || arg->type == ARG_CHARS ||
	       arg->type == ARG_PATH;
}

static int arg_take(const struct arg *arg, int argc, char **argv)
{
	const char *text = *argv;
	uint64_t number = 0;

	switch (arg->type) {
	case ARG_U32:
	case ARG_U64:
		if (arg_number(arg, text, &number))
			return EXIT_USAGE;
		if (arg->type == ARG_U32)
			*(uint32_t *)arg->to = (uint32_t)number;
		else
			*(uint64_t *)arg->to = number;
		break;
	case ARG_HEX64:
		if (!hex_parse(text, arg->to))
			return fail("invalid %s \"%s\": expected 1 to 16 hexadecimal digits, not all 0",
				    arg->name, text);
		break;
	case ARG_ADDRESS:
		if (!address_parse(text, arg->to))
			return fail("invalid %s \"%s\": expected IP, IPV4:PORT or [IPV6]:PORT",
				    arg->name, text);
		break;
	case ARG_WORD:
		return arg_word(arg, text);
	case ARG_KEY:
		return key_read(text, arg->to);
	case ARG_BITS:
		return arg_bits(arg, text);
	case ARG_BYTES:
	case ARG_BYTES32:
		return arg_bytes(arg, text);
	case ARG_MS:
		return arg_ms(arg, text, arg->to);
	case ARG_SCRUB:
		return arg_scrub(arg, text);
	case ARG_TEXT:
	case ARG_CHARS:
		if (strlen(text) < arg->min || strlen(text) > arg->max)
			return fail("invalid %s \"%s\": expected %" PRIu64 " to %" PRIu64 " bytes",
				    arg->name, text, arg->min, arg->max);
		if (arg->type == ARG_CHARS)
			memcpy(arg->to, text, strlen(text) + 1);
		else
			*(const char **)arg->to = text;
		break;
	case ARG_PATH:
		return arg_path(arg, text);
	case ARG_RANGE:
		return arg_range(arg, argc, argv);
	case ARG_TRIM:
		return arg_trim(arg, argc, argv);
	case ARG_FLAG:
	case ARG_CONST:
		break;
	}
	return EXIT_DONE;
}

/* Returns the keyword @name, or NULL. */
struct arg *args_find(struct arg *args, size_t count, const char *name)
{
	size_t i;

	for (i = 0; i < count; i++)
		if (!strcmp(args[i].name, name))
			return &args[i];
	return NULL;
}

/* If @argv begins with a keyword, sets @index and returns its number of words. Otherwise 0. */
int args_match(const struct arg *args, size_t count, int argc, char **argv, size_t *index)
{
	int words;

	for (*index = 0; *index < count; ++*index) {
		words = arg_match(&args[*index], argc, argv);
		if (words)
			return words;
	}
	return 0;
}

/* Prints one error that lists all missing arguments: "id, node and key or auth are missing". */
static int args_missing(struct arg *args, size_t count)
{
	const struct arg *missing[16];
	char text[256] = "";
	size_t n = 0, i, at = 0;

	for (i = 0; i < count; i++) {
		const struct arg *arg = &args[i];
		const struct arg *other = arg->or ? args_find(args, count, arg->or) : NULL;

		if (arg->required && !arg->seen && n < ARRAY_SIZE(missing) &&
		    !(other && other->seen))
			missing[n++] = arg;
	}
	if (!n)
		return EXIT_DONE;
	for (i = 0; i < n; i++)
		at += (size_t)snprintf(text + at, sizeof(text) - at, "%s%s%s%s",
				       !i ? "" : i + 1 < n ? ", " : " and ", missing[i]->name,
				       missing[i]->or ? " or " : "",
				       missing[i]->or ? missing[i]->or : "");
	return fail("%s %s missing, try \"%s\"", text, n > 1 ? "are" : "is", ctl_help());
}

/**
 * args_parse - parse all remaining arguments
 * @argc: number of words
 * @argv: the words
 * @args: the keywords that the command accepts. For each keyword in @argv, this function sets the
 *	field @seen and stores the keyword's value at the address in the field @to.
 * @count: number of keywords
 *
 * Return: EXIT_DONE or EXIT_USAGE.
 */
int args_parse(int argc, char **argv, struct arg *args, size_t count)
{
	struct arg *arg;
	int words, rc;
	size_t i;

	while (argc) {
		words = args_match(args, count, argc, argv, &i);
		if (!words)
			return fail_unexpected(*argv);
		arg = &args[i];
		if (arg->seen)
			return fail("\"%s\" is given twice", arg->name);
		arg->seen = true;
		argc -= words;
		argv += words;
		if (arg->type == ARG_FLAG) {
			*(bool *)arg->to = true;
			continue;
		}
		if (arg->type == ARG_CONST) {
			*(uint32_t *)arg->to = (uint32_t)arg->min;
			continue;
		}
		if (!argc)
			return fail("\"%s\" needs a value, try \"%s\"", arg->name, ctl_help());
		words = arg->type == ARG_RANGE ||
			(arg->type == ARG_TRIM && !strcmp(*argv, "keep")) ? 2 : 1;
		if (!arg_takes_any_word(arg) &&
		    (ctl_asks_help(*argv) || (words == 2 && argc > 1 && ctl_asks_help(argv[1]))))
			return EXIT_USAGE;
		rc = arg_take(arg, argc, argv);
		if (rc)
			return rc;
		argc -= words;
		argv += words;
	}
	return args_missing(args, count);
}

/**
 * args_path - parse the arguments of a command whose first argument is a path
 * @argc: number of words
 * @argv: the words, the path first
 * @args: see args_parse()
 * @count: number of keywords
 *
 * Return: EXIT_DONE or EXIT_USAGE.
 */
int args_path(int argc, char **argv, struct arg *args, size_t count)
{
	if (!argc)
		return fail("the path is missing, try \"%s\"", ctl_help());
	return args_parse(argc - 1, argv + 1, args, count);
}

/**
 * args_none - refuse any further argument
 * @argc: number of words that are left
 * @argv: the words
 *
 * Return: EXIT_DONE or EXIT_USAGE.
 */
int args_none(int argc, char **argv)
{
	return argc ? fail_unexpected(*argv) : EXIT_DONE;
}
