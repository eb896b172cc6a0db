// SPDX-License-Identifier: GPL-2.0
/*
 * The objects of paxosctl, such as "group", and the general help.
 */
#include <string.h>

#include "backup/backup.h"
#include "bench/bench.h"
#include "cluster/cluster.h"
#include "group/group.h"
#include "lock/lock.h"
#include "log/log.h"
#include "metrics/metrics.h"
#include "module/module.h"
#include "objects.h"
#include "sandbox/sandbox.h"
#include "service/service.h"
#include "snapshot/commands.h"

static const char options_help[] =
	"OPTIONS, before the OBJECT:\n"
	"  -j, --json          print JSON                -p, --pretty     break JSON into lines\n"
	"  -s, --statistics    print more                -t, --timestamp  print the time of events\n"
	"  -n, --netns NETNS   use this network namespace\n"
	"  -a, --all           with \"group show\": use all network namespaces\n"
	"  -b, --batch FILE    read commands from FILE, one on each line\n"
	"  -V, --version       print the version         -h, --help       print this text\n"
	"\n"
	"To begin, see \"paxosctl cluster help\" and the examples in \"man paxosctl\".\n"
	"\"paxosctl cluster status\" checks all hosts, and \"paxosctl group health\" this one.\n";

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
	{ "cluster", do_cluster, "set up a group on its hosts; show, add and remove hosts" },
	{ "group", do_group, "add, start, show, change and delete groups on this host" },
	{ "member", do_member, "add, show, change and delete the other nodes of a group" },
	{ "leader", do_leader, "run a candidate, show the leader, transfer leadership" },
	{ "propose", do_propose, "put values into the log of a group" },
	{ "log", do_log, "append values, read or trim the log, check if a value was applied" },
	{ "lock", do_lock, "take a lock and run a command, show the locks" },
	{ "election", do_election, "run a command on one node at a time, show which node runs it" },
	{ "journal", do_journal, "make, show and check the file where a node keeps its state" },
	{ "snapshot", do_snapshot, "save and install snapshots, which replace trimmed entries" },
	{ "backup", do_backup, "save a group into one file, verify that file, restore the group" },
	{ "stats", do_stats, "show counters of datagrams and of decisions" },
	{ "bench", do_bench, "measure how fast a group is, and where the time goes" },
	{ "metrics", do_metrics, "print metrics for Prometheus, or serve them" },
	{ "monitor", do_monitor, "print events as they happen" },
	{ "service", do_service, "run all groups of this host, and store their configuration" },
	{ "module", do_module, "show the version of the kernel module, start the installed one" },
	{ "sandbox", do_sandbox, "run a program against a group of its own, without the module" },
	{ "genkey", do_genkey, "print a new key for a group" },
};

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

/*
 * A new user may forget the object. So if the user types "paxosctl create", suggest
 * "paxosctl cluster create help".
 */
static int fail_object(const char *word)
{
	static const char * const group_commands[] = { "show", "add", "set", "init", "del" };
	static const char * const hints[][2] = {
		{ "create", "cluster create help" }, { "join", "cluster join help" },
		{ "status", "cluster status" }, { "health", "group health" },
		{ "restore", "backup restore help" },
	};
	const char *command = ctl_synonym(word);
	size_t i;

	for (i = 0; i < ARRAY_SIZE(hints); i++)
		if (!strcmp(hints[i][0], word))
			return fail("unknown object \"%s\", try \"paxosctl %s\"", word,
				    hints[i][1]);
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
	char *help[3] = { NULL };
	size_t i;
	int rc;

	if (!strcmp(*argv, "help") && (argc == 1 || *argv[1] == '-' || !strcmp(argv[1], "help"))) {
		ctl_usage(stdout);
		return ctl_flush(ctl, EXIT_DONE);
	}
	/* Drop further words: with them, "help propose g" would propose a value. */
	if (!strcmp(*argv, "help")) {
		help[0] = argv[1];
		help[1] = argv[0];
		argv = help;
		argc = 2;
	}
	for (i = 0; i < ARRAY_SIZE(objects); i++) {
		if (strcmp(*argv, objects[i].name))
			continue;
		rc = ctl_object(ctl, objects[i].name, objects[i].run, argc - 1, argv + 1);
		ctl_unwatch(ctl);
		return ctl_flush(ctl, rc);
	}
	return fail_object(*argv);
}

static int batch_command(void *ctl, int argc, char **argv)
{
	return ctl_run(ctl, argc, argv);
}

int batch_run(struct ctl *ctl, const char *path)
{
	int rc;

	ctl->added = json_object();
	ctl->stdin_taken = !strcmp(path, "-");
	rc = batch_each(path, batch_command, ctl, "the rest of the file was not run");
	json_decref(ctl->added);
	ctl->added = NULL;
	return rc;
}
