// SPDX-License-Identifier: GPL-2.0
/*
 * planted HARMLESS SEEDS [PREFIX]...: let the model find each bug of plant.py within so many seeds,
 * and print TAP. The file HARMLESS lists the bugs that are not sought, with the reasons. A PREFIX
 * selects bugs by their names, also from that list.
 */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "planted.h"
#include "world.h"

#define CPU_LIMIT	2	/* seconds; a seed takes a few ms */

#define for_each_bug(bug) \
	for (typeof(bugs + 0) (bug) = bugs; (bug)->name; (bug)++)

static unsigned int results, failures, sought;

static void result(bool good, const char *name, const char *remark)
{
	printf("%sok %u - %s (%s)\n", good ? "" : "not ", ++results, name, remark);
	failures += !good;
}

static void die(const char *what)
{
	perror(what);
	exit(2);
}

static void read_harmless(const char *path)
{
	FILE *file = fopen(path, "r");
	char line[1024];

	if (!file)
		die(path);
	while (fgets(line, sizeof(line), file)) {
		struct bug *bug = bugs;

		line[strcspn(line, "\n")] = '\0';
		if (!*line || *line == '#')
			continue;
		while (bug->name && strcmp(bug->name, line))
			bug++;
		if (bug->name)
			bug->is_harmless = true;
		else
			result(false, line, "listed as harmless, but the code has no such bug");
	}
	fclose(file);
}

/* A bug may also make the product crash or loop, so a child runs the seed. */
static void try_bug(struct bug *bug, uint64_t seed)
{
	const pid_t child = fork();
	char remark[80];
	int status;

	if (!child) {
		setrlimit(RLIMIT_CPU, &(struct rlimit){ CPU_LIMIT, CPU_LIMIT });
		setrlimit(RLIMIT_CORE, &(struct rlimit){ 0 });
		bug->is_on = true;
		_exit(atoi(run_seed(seed) ? : "0"));
	}
	if (child < 0 || waitpid(child, &status, 0) < 0)
		die("cannot run a seed");
	if (!status)
		return;
	snprintf(remark, sizeof(remark), "seed %" PRIu64 " %s %d", seed,
		 WIFEXITED(status) ? "breaks rule" : "ends with signal",
		 WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status));
	result(!bug->is_harmless, bug->name, remark);
	bug->is_sought = false;
	sought--;
}

/* The run without a bug must pass. It also shows which bugs could change that run. */
static void try_seed(uint64_t seed)
{
	const char *rule;

	for_each_bug(bug)
		bug->matters = false;
	rule = run_seed(seed);
	if (rule)
		return result(false, "a seed fails without a bug", rule);
	for_each_bug(bug)
		if (bug->is_sought && bug->matters)
			try_bug(bug, seed);
}

int main(int argc, char **argv)
{
	uint64_t seeds;

	if (argc < 3 || sscanf(argv[2], "%" SCNu64, &seeds) < 1) {
		fputs("usage: planted HARMLESS SEEDS [PREFIX]...\n", stderr);
		return 2;
	}
	setlinebuf(stdout);
	puts("TAP version 13");
	read_harmless(argv[1]);
	for_each_bug(bug) {
		bug->is_sought = argc == 3 && !bug->is_harmless;
		for (int i = 3; i < argc; i++)
			bug->is_sought |= !strncmp(bug->name, argv[i], strlen(argv[i]));
		sought += bug->is_sought;
	}
	for (size_t i = 0; sought && rare_seeds[i]; i++)
		try_seed(rare_seeds[i]);
	for (uint64_t seed = 1; sought && seed <= seeds; seed++)
		try_seed(seed);
	for_each_bug(bug)
		if (bug->is_sought)
			result(bug->is_harmless, bug->name, "no seed finds it");
	printf("1..%u\n", results);
	return failures || !results;
}
