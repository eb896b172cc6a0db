// SPDX-License-Identifier: GPL-2.0
/*
 * The objects of paxosctl, their commands, and the help texts. In "paxosctl group add", the word
 * "group" is the object and "add" is the command.
 */
#include <string.h>

#include "paxosctl.h"

static const char options_help[] =
	"OPTIONS, before the OBJECT:\n"
	"  -j, --json          print JSON                -p, --pretty     break JSON into lines\n"
	"  -s, --statistics    print more                -t, --timestamp  print the time of events\n"
	"  -n, --netns NETNS   use this network namespace\n"
	"  -a, --all           with \"group show\": use all network namespaces\n"
	"  -b, --batch FILE    read commands from FILE, one on each line\n"
	"  -V, --Version       print the version         -h, --help       print this text\n"
	"\n"
	"To begin, see \"paxosctl group add help\" and the examples in \"man paxosctl\".\n";

/**
 * struct object - an object, such as "group", and its commands
 * @name: the word on the command line
 * @run: runs one of its commands
 * @summary: description in the help text
 */
static const struct object {
	const char *name;
	int (*run)(struct ctl *ctl, int argc, char **argv);
	const char *summary;
} objects[] = {
	{ "group", do_group, "add, start, show, change and delete groups on this host" },
	{ "member", do_member, "add, show, change and delete the other nodes of a group" },
	{ "leader", do_leader, "run a candidate, show the leader, make the leader resign" },
	{ "propose", do_propose, "put values into the log of a group" },
	{ "log", do_log, "append values, read or trim the log, check if a value was applied" },
	{ "lock", do_lock, "take a lock and run a command, show the locks" },
	{ "election", do_election, "run a command on one node at a time, show which node runs it" },
	{ "journal", do_journal, "make, show and check the file where a node keeps its state" },
	{ "snapshot", do_snapshot, "save and install snapshots, which replace trimmed entries" },
	{ "stats", do_stats, "show counters of datagrams and of decisions" },
	{ "monitor", do_monitor, "print events as they happen" },
	{ "genkey", do_genkey, "print a new key for a group" },
};

/* Each entry has a word that a new user may type, and the command that the user probably means. */
static const struct {
	const char *typed;
	const char *command;
} synonyms[] = {
	{ "change", "set" },
	{ "create", "add" },
	{ "delete", "del" },
	{ "edit", "set" },
	{ "get", "show" },
	{ "info", "show" },
	{ "list", "show" },
	{ "ls", "show" },
	{ "new", "add" },
	{ "read", "show" },
	{ "remove", "del" },
	{ "rm", "del" },
	{ "start", "init" },
	{ "status", "show" },
	{ "stop", "del" },
	{ "tail", "follow" },
	{ "truncate", "trim" },
};

/* Names of the current object and the current command, for error texts. */
static const char *running[2];

/**
 * ctl_help - get the command line that prints help for the current command
 *
 * Return: the command line, valid until the next call.
 */
const char *ctl_help(void)
{
	static char line[64];

	snprintf(line, sizeof(line), "%s help", ctl_running());
	return line;
}

/**
 * ctl_running - get the current object and command, as words of a command line
 *
 * Return: "paxosctl group add", for example, valid until the next call.
 */
const char *ctl_running(void)
{
	static char line[64];

	snprintf(line, sizeof(line), "paxosctl%s%s%s%s", running[0] ? " " : "",
		 running[0] ? running[0] : "", running[1] ? " " : "",
		 running[1] ? running[1] : "");
	return line;
}

/**
 * ctl_usage - print the general help
 * @file: standard output if the user asked for help, standard error otherwise
 */
void ctl_usage(FILE *file)
{
	size_t i;

	fputs("Usage: paxosctl [ OPTIONS ] OBJECT { COMMAND | help }\n"
	      "       paxosctl [ OPTIONS ] -b FILE\n"
	      "\n"
	      "OBJECT:\n", file);
	for (i = 0; i < ARRAY_SIZE(objects); i++)
		fprintf(file, "  %-9s %s\n", objects[i].name, objects[i].summary);
	putc('\n', file);
	fputs(options_help, file);
}

static const char *synonym_of(const char *typed)
{
	size_t i;

	for (i = 0; i < ARRAY_SIZE(synonyms); i++)
		if (!strcmp(synonyms[i].typed, typed))
			return synonyms[i].command;
	return typed;
}

/*
 * A new user may forget the object. So if the user types "paxosctl create", suggest
 * "paxosctl group add help".
 */
static int fail_object(const char *word)
{
	static const char * const group_commands[] = { "show", "add", "set", "init", "del" };
	const char *command = synonym_of(word);
	size_t i;

	for (i = 0; i < ARRAY_SIZE(group_commands); i++)
		if (!strcmp(group_commands[i], command))
			return fail("unknown object \"%s\", try \"paxosctl group %s help\"", word,
				    command);
	return fail("unknown object \"%s\", try \"paxosctl help\"", word);
}

/**
 * ctl_run - run one command line
 * @ctl: the context
 * @argc: number of words
 * @argv: the words, the object first
 *
 * Return: an exit code.
 */
int ctl_run(struct ctl *ctl, int argc, char **argv)
{
	size_t i;

	running[0] = NULL;
	running[1] = NULL;
	if (!strcmp(*argv, "help")) {
		ctl_usage(stdout);
		return ctl_flush(ctl, EXIT_DONE);
	}
	for (i = 0; i < ARRAY_SIZE(objects); i++) {
		if (strcmp(*argv, objects[i].name))
			continue;
		running[0] = objects[i].name;
		return ctl_flush(ctl, objects[i].run(ctl, argc - 1, argv + 1));
	}
	return fail_object(*argv);
}

/**
 * ctl_begin - begin a command on one group
 * @ctl: the context
 * @argc: number of words after the command
 * @argv: these words
 * @group: set to the name of the group, which is the first word
 * @args: the keywords that the command takes
 * @count: number of keywords
 *
 * Return: EXIT_DONE if the command line is correct and the kernel module is there.
 */
int ctl_begin(struct ctl *ctl, int argc, char **argv, const char **group,
	      struct arg *args, size_t count)
{
	int rc = args_group(&argc, &argv, group);

	if (!rc)
		rc = args_parse(argc, argv, args, count);
	return rc ? rc : ctl_open(ctl);
}

/**
 * ctl_begin_any - begin a command on one group or on all groups
 * @ctl: the context
 * @argc: number of words after the command
 * @argv: these words
 * @group: set to the name of the group, or to NULL for all groups
 *
 * Return: EXIT_DONE if the command line is correct and the kernel module is there.
 */
int ctl_begin_any(struct ctl *ctl, int argc, char **argv, const char **group)
{
	int rc = EXIT_DONE;

	*group = NULL;
	if (argc)
		rc = args_group(&argc, &argv, group);
	if (!rc)
		rc = args_none(argc, argv);
	return rc ? rc : ctl_open(ctl);
}

static const struct command *command_find(const struct command *commands, size_t count,
					  const char *name)
{
	size_t i;

	for (i = 0; i < count; i++)
		if (!strcmp(name, commands[i].name))
			return &commands[i];
	return NULL;
}

/**
 * ctl_command - run a command of an object
 * @ctl: the context
 * @object: name of the object
 * @commands: its commands; the first one runs if the user names none
 * @count: number of commands
 * @argc: number of words after the object
 * @argv: these words
 *
 * The word "help" works after the object and after each command.
 *
 * Return: an exit code.
 */
int ctl_command(struct ctl *ctl, const char *object,
		const struct command *commands, size_t count, int argc,
		char **argv)
{
	const struct command *command = commands;
	size_t i;

	if (!argc)
		return command->run(ctl, 0, argv);
	if (!strcmp(*argv, "help")) {
		for (i = 0; i < count; i++)
			printf("%s paxosctl %s %s\n", i ? "      " : "Usage:",
			       object, commands[i].usage);
		return EXIT_DONE;
	}
	command = command_find(commands, count, *argv);
	if (!command) {
		command = command_find(commands, count, synonym_of(*argv));
		if (command)
			return fail("unknown command \"%s\", try \"paxosctl %s %s help\"", *argv,
				    object, command->name);
		return fail("unknown command \"%s\", try \"paxosctl %s help\"", *argv, object);
	}
	if (argc > 1 && !strcmp(argv[1], "help")) {
		printf("Usage: paxosctl %s %s\n", object, command->usage);
		return EXIT_DONE;
	}
	running[1] = command->name;
	return command->run(ctl, argc - 1, argv + 1);
}
