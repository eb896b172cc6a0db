// SPDX-License-Identifier: GPL-2.0
/*
 * Finds and begins the command of an object. In "paxosctl group add", the word "group" is the
 * object and "add" is the command.
 */
#include <errno.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "paxosctl.h"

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

/* The words after the object, and whether one of them has asked for help. */
static struct {
	int argc;
	char **argv;
	bool help;
} typed;

static bool is_help_option(const char *word)
{
	return !strcmp(word, "--help") || !strcmp(word, "-h");
}

static bool is_help(const char *word)
{
	return !strcmp(word, "help") || is_help_option(word);
}

/*
 * Call this for a word that can be no value. If it returns true, end the command with an error code
 * and no message. The same word in a file that the command reads asks for nothing.
 */
bool ctl_asks_help(const char *word)
{
	int i;

	for (i = 0; i < typed.argc; i++)
		typed.help |= typed.argv[i] == word && is_help_option(word);
	return typed.help;
}

/* Runs a command of the object @name, or prints the help that one of the words asks for. */
int ctl_object(struct ctl *ctl, const char *name, int (*run)(struct ctl *, int, char **), int argc,
	       char **argv)
{
	char *help[3] = { argc ? *argv : NULL, "help", NULL };
	int rc;

	running[0] = name;
	typed.argc = argc;
	typed.argv = argv;
	rc = run(ctl, argc, argv);
	typed.argc = 0;
	if (typed.help)
		rc = running[1] ? run(ctl, 2, help) : run(ctl, 1, help + 1);
	typed.help = false;
	running[0] = NULL;
	running[1] = NULL;
	return rc;
}

/**
 * ctl_help - get the command line that prints help for the current command
 *
 * Return: the command line, valid until the next call.
 */
const char *ctl_help(void)
{
	static char line[64 + sizeof(" help")];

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

/* Refuse the current command if this process is in a sandbox, and the command needs the module. */
int ctl_check_sandbox(void)
{
	static const char * const works[][2] = {
		{ "log" }, { "lock" }, { "election" }, { "snapshot" },
		{ "propose" }, { "bench" }, { "group", "health" }, { "leader", "show" },
		{ "group", "show" }, { "group", "set" }, { "group", "scrub" },
		{ "leader", "transfer" }, { "service", "allow" },
	};
	size_t i;

	if (!running[0] || !strcmp(running[0], "sandbox"))
		return EXIT_DONE;
	/* Only the filter of a sandbox refuses this call with another error than EBADF. */
	if (!sandbox_root())
		return syscall(SYS_ioctl, -1, PAXOS_CHANNEL_INFO, NULL) && errno == ENOTTY ?
		       fail("this is a sandbox, but PAXOS_SANDBOX is lost: pass it on") :
		       EXIT_DONE;
	for (i = 0; i < ARRAY_SIZE(works); i++)
		if (!strcmp(works[i][0], running[0]) &&
		    (!works[i][1] || (running[1] && !strcmp(works[i][1], running[1]))))
			return EXIT_DONE;
	return fail("\"%s\" needs the kernel module, and this is a sandbox: try \"paxosctl sandbox show\"",
		    ctl_running());
}

const char *ctl_synonym(const char *word)
{
	size_t i;

	for (i = 0; i < ARRAY_SIZE(synonyms); i++)
		if (!strcmp(synonyms[i].typed, word))
			return synonyms[i].command;
	return word;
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

/* Like ctl_begin(), but with ctl_open_group(). */
int ctl_begin_use(struct ctl *ctl, int argc, char **argv, const char **group, struct arg *args,
		  size_t count)
{
	return args_group(&argc, &argv, group) ? : args_parse(argc, argv, args, count) ? :
	       ctl_open_group(ctl, *group);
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

	if (!argc) {
		running[1] = sandbox_root() ? command->name : NULL;
		return ctl_check_sandbox() ? : command->run(ctl, 0, argv);
	}
	if (is_help(*argv)) {
		for (i = 0; i < count; i++)
			printf("%s paxosctl %s %s\n", i ? "      " : "Usage:",
			       object, commands[i].usage);
		return EXIT_DONE;
	}
	command = command_find(commands, count, *argv);
	if (!command) {
		command = command_find(commands, count, ctl_synonym(*argv));
		if (command)
			return fail("unknown command \"%s\", try \"paxosctl %s %s help\"", *argv,
				    object, command->name);
		return fail("unknown command \"%s\", try \"paxosctl %s help\"", *argv, object);
	}
	if (argc > 1 && is_help(argv[1])) {
		printf("Usage: paxosctl %s %s\n", object, command->usage);
		return EXIT_DONE;
	}
	running[1] = command->name;
	return ctl_check_sandbox() ? : command->run(ctl, argc - 1, argv + 1);
}
