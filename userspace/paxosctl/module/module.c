// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl module: show the versions of the kernel module. For "module reload" see reload.c.
 */
#include "module.h"
#include "reload.h"

#define RELOAD_TIMEOUT	300000u	/* milliseconds */

static void module_print(struct print *p)
{
	struct versions v;

	versions_read(&v, "");
	print_list_begin(p);
	print_begin(p);
	if (!p->json) {
		print_string(p, NULL, "loaded", *v.loaded ? v.loaded : "none");
		print_string(p, NULL, ", installed",
			     *v.installed ? v.installed : *v.file ? "unreadable" : "none");
		print_string(p, NULL, ", file", *v.file ? v.file : NULL);
	}
	versions_print(p, &v);
	print_end(p);
	print_list_end(p);
}

static int module_show(struct ctl *ctl, int argc, char **argv)
{
	const int rc = args_none(argc, argv);

	if (!rc)
		module_print(&ctl->print);
	return rc;
}

static int module_reload(struct ctl *ctl, int argc, char **argv)
{
	uint32_t timeout = RELOAD_TIMEOUT;
	bool force = false;
	struct arg args[] = {
		{ "force", ARG_FLAG, &force },
		{ "timeout", ARG_MS, &timeout, false, 1, UINT32_MAX },
	};
	int rc;

	rc = args_parse(argc, argv, args, ARRAY_SIZE(args)) ? : reload_run(ctl, force, timeout);
	if (!rc)
		module_print(&ctl->print);
	return rc;
}

static const struct command commands[] = {
	{ "show", module_show, "show" },
	{ "reload", module_reload,
	  "reload [ force ] [ timeout MS ]\n"
	  "       Start the installed module, and restart all groups of this host.\n"
	  "       force: go on if a group would pause, or a volatile voter would lose its votes." },
};

int do_module(struct ctl *ctl, int argc, char **argv)
{
	return ctl_command(ctl, "module", commands, ARRAY_SIZE(commands), argc, argv);
}
