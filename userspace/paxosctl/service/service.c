// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl service: run the service, and say which groups it starts.
 */
#include <errno.h>
#include <signal.h>
#include <string.h>

#include "metrics/metrics.h"
#include "migrate.h"
#include "socket.h"

struct show {
	struct ctl *ctl;
	int rc;
};

static void show_group(const char *name, void *data)
{
	struct show *show = data;
	struct ctl *ctl = show->ctl;
	struct print *p = &ctl->print;
	struct paxosnl_group group;
	struct allowed allowed;
	char path[PATH_MAX];
	struct stored s;
	const int rc = allowed_read(name, &allowed), damaged = stored_read(name, &s);
	const int error = paxosnl_group_get(ctl->nl, name, &group);
	const bool unknown = error && !group_is_gone(error);

	explicit_bzero(&s, sizeof(s));
	if (unknown)
		show->rc = fail_kernel(ctl->nl, "group \"%s\"", name);
	show->rc = show->rc ? : rc ? : damaged;
	print_begin(p);
	print_string(p, "name", NULL, name);
	print_string(p, "state", "state",
		     unknown ? "unknown" : error ? "stopped" : paxosnl_state_name(group.state));
	print_string(p, "file", "file", stored_path(name, STORED_CONF, path));
	print_bool(p, "damaged", "(DAMAGED: it would not start)", damaged);
	print_bool(p, "key-changes", "(the key is being changed)",
		   stored_has(name, STORED_OLD_KEY));
	print_bool(p, "transfer", "(writers may transfer leadership)", allowed_transfer(name));
	if (!rc)
		allowed_print(p, &allowed);
	print_end(p);
}

static int service_show(struct ctl *ctl, int argc, char **argv)
{
	const int rc = args_none(argc, argv) ? : ctl_open(ctl);
	struct show show = { ctl };
	char path[PATH_MAX];
	int error;

	if (rc)
		return rc;
	print_list_begin(&ctl->print);
	error = stored_each(show_group, &show);
	print_list_end(&ctl->print);
	if (error)
		return fail("cannot read \"%s\": %s", stored_path("", "", path), strerror(-error));
	if (!service_pid())
		note(ctl, "the service does not run, try \"systemctl enable --now paxosd\"");
	return show.rc;
}

static int service_run(struct ctl *ctl, int argc, char **argv)
{
	struct service_options options = { .priority = PAXOSNL_PRIORITY_MAX };
	struct arg args[] = {
		{ "priority", ARG_U32, &options.priority, false, 1, PAXOSNL_PRIORITY_MAX },
		{ "no-placement", ARG_FLAG, &options.no_placement },
		{ "metrics", ARG_TEXT, &options.metrics, false, 1, PATH_MAX },
	};
	int rc = args_parse(argc, argv, args, ARRAY_SIZE(args));
	struct paxosnl_address address;

	/* At a boot, a mistyped address must not keep the groups from starting. */
	if (!rc && options.metrics && !getenv("NOTIFY_SOCKET"))
		rc = metrics_parse(options.metrics, &address);
	return rc ? : service_supervise(ctl, &options);
}

static int service_reload(struct ctl *ctl, int argc, char **argv)
{
	const int rc = args_none(argc, argv);
	const pid_t pid = rc ? 0 : service_pid();

	(void)ctl;
	if (rc)
		return rc;
	if (!pid)
		return fail("no service runs in this network namespace, or only root can see it");
	if (kill(pid, SIGHUP))
		return fail("cannot signal process %d: %s", pid, strerror(errno));
	return EXIT_DONE;
}

static int service_add(struct ctl *ctl, int argc, char **argv)
{
	const char *name;
	const int rc = ctl_begin(ctl, argc, argv, &name, NULL, 0) ? : stored_adopt(ctl, name);

	if (!rc && !service_pid())
		note(ctl, "the service does not run, try \"systemctl enable --now paxosd\"");
	return rc;
}

/* The keys stay. They may be the only copies, and "group show batch" names the newest. */
static int service_del(struct ctl *ctl, int argc, char **argv)
{
	char path[PATH_MAX];
	const char *name;
	int lock, rc = args_group(&argc, &argv, &name) ? : args_none(argc, argv);

	if (rc)
		return rc;
	if (!stored_exists(name)) {
		fail("group \"%s\" is not stored, see \"paxosctl service show\"", name);
		return EXIT_REFUSED;
	}
	lock = stored_lock(name);
	if (lock < 0)
		return EXIT_USAGE;
	rc = allowed_forget(ctl, name) ? : stored_set_aside(name, STORED_OLD_KEY) ? :
	     stored_unlink(name, STORED_FORMER) ? : stored_unlink(name, STORED_CONF) ? :
	     stored_unlink(name, STORED_OPTIONS);
	stored_unlock(lock);
	if (!rc && stored_has(name, STORED_KEY))
		note(ctl, "the key stays in \"%s\"", stored_path(name, STORED_KEY, path));
	return rc;
}

static const struct command commands[] = {
	{ "show", service_show, "show" },
	{ "run", service_run,
	  "run [ priority N ] [ no-placement ] [ metrics ADDR:PORT ]\n"
	  "       Start the stored groups, and keep their configuration current. Run a candidate\n"
	  "       and a helper for each group. The unit paxosd runs this command." },
	{ "reload", service_reload,
	  "reload\n"
	  "       Let the service start the stored groups that are stopped." },
	{ "add", service_add,
	  "add GROUP\n"
	  "       Store the configuration and the key of a running group." },
	{ "migrate", service_migrate,
	  "migrate [ FILE ]\n"
	  "       Give the groups of the enabled units paxos@ of release 0.8 to the service.\n"
	  "       FILE: only store the groups of this file, such as /etc/paxos/GROUP.conf." },
	{ "del", service_del,
	  "del GROUP\n"
	  "       Delete the stored configuration, and revoke the permissions of \"service allow\".\n"
	  "       The group keeps running, and its key stays." },
	{ "allow", service_allow,
	  "allow GROUP [ read ] [ user USER ] [ group USERGROUP ] [ mode OCTAL ]\n"
	  "                              [ size BYTES ] [ min-size BYTES ] [ keep ]\n"
	  "                              [ transfer | no-transfer ]\n"
	  "       Say who may use the group without privileges, or only read it.\n"
	  "       keep: change the permission only if root alone has it.\n"
	  "       transfer: let writers transfer leadership, as etcd's MoveLeader does." },
};

int do_service(struct ctl *ctl, int argc, char **argv)
{
	return ctl_command(ctl, "service", commands, ARRAY_SIZE(commands), argc, argv);
}
