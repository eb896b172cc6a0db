// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl - configure groups, propose values and read the log of paxos.ko
 */
#include <fcntl.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "objects.h"

/*
 * A program may start with standard input, output or error closed. The first file that the tool
 * opens would get the free descriptor, and results could be written into that file. So open
 * /dev/null on each closed descriptor first. Open standard input write-only, and open standard
 * output read-only, so that using them still fails.
 */
static void keep_standard_files(void)
{
	static const int flags[] = { O_WRONLY, O_RDONLY, O_RDWR };
	int fd;

	for (fd = 0; fd <= 2; fd++)
		if (fcntl(fd, F_GETFD) < 0 && open("/dev/null", flags[fd]) < 0)
			exit(EXIT_USAGE);
}

/* A new user who types "paxosctl" alone needs the whole help, not an error. */
static int fail_no_object(int argc)
{
	if (argc > 1)
		return fail("an object is missing, try \"paxosctl help\"");
	ctl_usage(stderr);
	return EXIT_USAGE;
}

int main(int argc, char **argv)
{
	const char *batch = NULL, *netns = NULL;
	bool json = false, pretty = false;
	struct ctl ctl = { .nl = NULL };
	int opt, rc, words = argc;

	keep_standard_files();
	if (sodium_init() < 0)
		return fail("cannot start libsodium");
	/* One write for each line, so that the messages of parallel commands do not mix. */
	setlinebuf(stderr);
	print_init(&ctl.print, stdout, false, false);
	opterr = 0;
	while ((opt = getopt_long(argc, argv, "+:ab:hjn:pstV", args_options, NULL)) != -1) {
		switch (opt) {
		case 'a':
			ctl.all = true;
			break;
		case 'b':
			batch = optarg;
			break;
		case 'h':
			ctl_usage(stdout);
			return ctl_flush(&ctl, EXIT_DONE);
		case 'j':
			json = true;
			break;
		case 'n':
			netns = optarg;
			break;
		case 'p':
			pretty = true;
			break;
		case 's':
			ctl.statistics = true;
			break;
		case 't':
			ctl.timestamp = true;
			break;
		case 'V':
			printf("paxosctl %s, netlink family %s version %d\n",
			       paxosnl_version(), PAXOS_GENL_NAME,
			       PAXOS_GENL_VERSION);
			return ctl_flush(&ctl, EXIT_DONE);
		case ':':
			return fail("option \"-%c\" needs a value", optopt);
		default:
			/* getopt_long() sets optopt for a short option only. */
			if (optopt)
				return fail("unknown option \"-%c\", try \"paxosctl help\"",
					    optopt);
			return fail("unknown option \"%s\", try \"paxosctl help\"",
				    argv[optind - 1]);
		}
	}
	argc -= optind;
	argv += optind;
	print_init(&ctl.print, stdout, json, pretty);

	if (netns) {
		rc = netns_switch(netns);
		if (rc)
			return rc;
		snprintf(ctl.netns, sizeof(ctl.netns), "%s", netns);
	}
	if (ctl.all && (netns || batch || argc < 1 || strcmp(*argv, "group") ||
			(argc > 1 && strcmp(argv[1], "show")) || argc > 2))
		rc = fail("option \"-a\" works only with \"group show\"");
	else if (batch && argc)
		rc = fail("unexpected argument \"%s\": option \"-b\" takes commands from its file",
			  *argv);
	else if (batch)
		rc = batch_run(&ctl, batch);
	else if (argc)
		rc = ctl_run(&ctl, argc, argv);
	else
		rc = fail_no_object(words);
	paxosnl_close(ctl.nl);
	return rc;
}
