// SPDX-License-Identifier: GPL-2.0
/* paxosctl metrics: print the metrics, or serve them. */
#include <errno.h>

#include "metrics.h"

static int metrics_show(struct ctl *ctl, int argc, char **argv)
{
	const char *group;
	int rc;

	if (ctl->print.json)
		return fail("\"metrics\" prints no JSON, leave out -j");
	rc = ctl_begin_any(ctl, argc, argv, &group);
	if (rc)
		return rc;
	rc = metrics_print(ctl->nl, group, ctl->print.file);
	if (rc == -ENOMEM)
		return fail("out of memory");
	if (rc && group)
		return fail_kernel(ctl->nl, "metrics of \"%s\"", group);
	return rc ? fail_kernel(ctl->nl, "metrics show") : EXIT_DONE;
}

static int metrics_listen(struct ctl *ctl, int argc, char **argv)
{
	if (!argc)
		return fail("ADDR:PORT is missing, try \"%s\"", ctl_help());
	return args_none(argc - 1, argv + 1) ? : metrics_serve(ctl, *argv);
}

static const struct command commands[] = {
	{ "show", metrics_show,
	  "show [ GROUP ]\n"
	  "       Print the metrics in the text format of Prometheus." },
	{ "listen", metrics_listen,
	  "listen ADDR:PORT\n"
	  "       Serve the metrics of all groups over HTTP, at the path /metrics." },
};

int do_metrics(struct ctl *ctl, int argc, char **argv)
{
	return ctl_command(ctl, "metrics", commands, ARRAY_SIZE(commands), argc, argv);
}
