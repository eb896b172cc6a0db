// SPDX-License-Identifier: GPL-2.0
/* These tests cover the errors of "paxosctl cluster" that depend on the resolver or on a disk. */
#include <linux/magic.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "cluster/cluster.h"
#include "tap.h"

static int saved, errors;

/* These two replace the functions of the C library: no name is known, and no disk exists. */
int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints,
		struct addrinfo **list)
{
	(void)name;
	(void)service;
	(void)hints;
	(void)list;
	return EAI_NONAME;
}

int statfs(const char *path, struct statfs *fs)
{
	(void)path;
	*fs = (struct statfs){ .f_type = TMPFS_MAGIC };
	return 0;
}

static void capture(void)
{
	saved = dup(STDERR_FILENO);
	errors = memfd_create("errors", 0);
	dup2(errors, STDERR_FILENO);
}

/* Ends the capture. */
static bool failed_with(int rc, const char *text)
{
	char said[512] = "";

	dup2(saved, STDERR_FILENO);
	check(pread(errors, said, sizeof(said) - 1, 0) >= 0 && !close(errors) && !close(saved));
	return rc == EXIT_USAGE && strstr(said, text);
}

static void unknown_host_may_be_a_mistyped_option(void)
{
	char line[] = "g 10.0.0.1 logsize 4M", **argv;
	struct ctl ctl = { .nl = NULL };
	int argc;

	check(!batch_split(line, &argv, &argc));
	capture();
	check(failed_with(cluster_create(&ctl, argc, argv), "it is no option either"));
	free(argv);
}

static void journal_in_memory_names_the_option(void)
{
	bool made = false;

	capture();
	check(failed_with(journal_provide("no-such-directory/j", 1 << 20, &made), "journal PATH"));
}

static void only_a_missing_device_counts_as_detached(void)
{
	check(disk_is_detached("/dev/disk/by-id/no-such-disk"));
	check(!disk_is_detached("/dev/null"));
	check(!disk_is_detached("/no-such-mount/g.journal"));
	check(!disk_is_detached(""));
}

int main(void)
{
	run(unknown_host_may_be_a_mistyped_option);
	run(journal_in_memory_names_the_option);
	run(only_a_missing_device_counts_as_detached);
	return finish();
}
