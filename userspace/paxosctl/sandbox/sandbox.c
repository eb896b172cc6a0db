// SPDX-License-Identifier: GPL-2.0
/* The commands of "paxosctl sandbox": one runs a sandbox, and the others work inside one. */
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "maintenance/limit.h"
#include "netlink/access.h"
#include "netlink/nl.h"
#include "sandbox.h"

#define SERVICE_MS	30000	/* longest wait until a service has seen its node stop or start */

static int sandbox_begin(struct ctl *ctl, int argc, char **argv)
{
	struct sandbox s = { .config = { .name = "demo", .count = 3 } };
	struct paxosnl_group trim = { .trim_policy = 0 };
	bool encrypt = false;
	struct arg args[] = {
		{ "nodes", ARG_U32, &s.config.count, false, 1, SANDBOX_NODES_MAX },
		{ "group", ARG_TEXT, &s.config.name, false, 1, PAXOS_NAME_MAX },
		{ "log-size", ARG_BYTES, &s.config.log_size, false, 1, UINT64_MAX },
		{ "kept-size", ARG_BYTES, &s.kept_size, false, KEPT_SIZE_MIN, KEPT_SIZE_MAX },
		{ "trim", ARG_TRIM, &trim, false, 0, UINT64_MAX },
		{ "encrypt", ARG_FLAG, &encrypt },
		{ "plaintext", ARG_FLAG, &s.config.plaintext },
		{ "unprivileged", ARG_FLAG, &s.unprivileged },
	};
	int words = 0;

	while (words < argc && strcmp(argv[words], "--"))
		words++;
	if (words + 1 >= argc)
		return argc && ctl_asks_help(argv[argc - 1]) ? EXIT_USAGE :
		       fail("the command is missing: expected \"-- COMMAND\" at the end, or see \"paxosctl sandbox help\"");
	if (args_parse(words, argv, args, ARRAY_SIZE(args)))
		return EXIT_USAGE;
	if (encrypt && s.config.plaintext)
		return fail("\"encrypt\" and \"plaintext\" exclude each other");
	if (!name_valid(s.config.name) || *s.config.name == '.')
		return fail("invalid group \"%s\": expected letters, digits, '_', '-', and '.' except at the beginning",
			    s.config.name);
	if (ctl->added)
		return fail("a sandbox cannot be a line of a batch file");
	s.config.trim_policy = trim.trim_policy ? : PAXOS_TRIM_AUTO;
	s.config.keep = trim.keep;
	s.command = argv + words + 1;
	return sandbox_run(ctl, &s);
}

static int check_inside(void)
{
	return sandbox_root() ? EXIT_DONE :
	       fail("this command works only inside \"paxosctl sandbox -- COMMAND\"");
}

bool node_has(const char *node, const char *file)
{
	char path[SANDBOX_PATH_MAX];

	sandbox_path(path, node, file);
	return !access(path, F_OK);
}

static bool service_listens(const char *node, const char *name)
{
	const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	char root[SANDBOX_PATH_MAX];
	struct sockaddr_un to;
	bool listens;

	sandbox_path(root, node, SANDBOX_RUN);
	listens = !access_address_in(root, name, PAXOS_ACCESS_READ, &to) &&
		  !connect(fd, (struct sockaddr *)&to, sizeof(to));
	close(fd);
	return listens;
}

/* A test's next command relies on a stop or a start, so wait until the service has followed. */
static int node_change(struct paxosnl *nl, const char *node, enum sandbox_op op)
{
	const uint64_t end = now_ms() + SERVICE_MS;
	const bool starts = op == SANDBOX_OP_START;
	struct paxosnl_group g = { .name = NULL };

	if ((op == SANDBOX_OP_STOP && node_group(nl, &g)) || sandbox_ask(nl, op, 0) ||
	    (starts && node_group(nl, &g)))
		return fail_kernel(nl, "node %s", node);
	while (g.name && service_listens(node, g.name) != starts) {
		if (now_ms() >= end)
			return fail("the service of node %s does not follow: see %s/%s/%s",
				    node, sandbox_root(), node, SANDBOX_LOG);
		poll(NULL, 0, 5);
	}
	if (starts)
		poll(NULL, 0, ACCESS_RETRY);
	return EXIT_DONE;
}

static int node_ask(int argc, char **argv, enum sandbox_op op)
{
	struct paxosnl *nl;
	uint64_t number;
	int rc;

	if (!argc)
		return fail("the node is missing, try \"%s\"", ctl_help());
	if (ctl_asks_help(*argv) || args_none(argc - 1, argv + 1) || check_inside())
		return EXIT_USAGE;
	if (!number_parse(*argv, 1, SANDBOX_NODES_MAX, &number) || !node_has(*argv, ""))
		return fail("invalid node \"%s\": see \"paxosctl sandbox show\"",
			    *argv);
	rc = sandbox_open(&nl, *argv, false);
	if (rc)
		return fail_open(rc);
	rc = node_change(nl, *argv, op);
	paxosnl_close(nl);
	return rc;
}

static int sandbox_cut(struct ctl *ctl, int argc, char **argv)
{
	(void)ctl;
	return node_ask(argc, argv, SANDBOX_OP_CUT);
}

static int sandbox_lag(struct ctl *ctl, int argc, char **argv)
{
	(void)ctl;
	return node_ask(argc, argv, SANDBOX_OP_LAG);
}

static int sandbox_heal(struct ctl *ctl, int argc, char **argv)
{
	(void)ctl;
	return node_ask(argc, argv, SANDBOX_OP_HEAL);
}

static int sandbox_stop(struct ctl *ctl, int argc, char **argv)
{
	(void)ctl;
	return node_ask(argc, argv, SANDBOX_OP_STOP);
}

static int sandbox_start(struct ctl *ctl, int argc, char **argv)
{
	(void)ctl;
	return node_ask(argc, argv, SANDBOX_OP_START);
}

static int sandbox_restart(struct ctl *ctl, int argc, char **argv)
{
	return sandbox_stop(ctl, argc, argv) ? : sandbox_start(ctl, argc, argv);
}

static int trim_command(struct ctl *ctl, int argc, char **argv)
{
	(void)ctl;
	return args_none(argc, argv) ? : check_inside() ? : sandbox_trim();
}

static int node_group_cb(const struct paxosnl_group *group, void *data)
{
	struct paxosnl_group *copy = data;
	static char name[PAXOS_NAME_MAX + 1];

	*copy = *group;
	snprintf(name, sizeof(name), "%s", group->name);
	copy->name = name;
	return 0;
}

/* Get the node's group, whose name is NULL while the node is stopped. */
int node_group(struct paxosnl *nl, struct paxosnl_group *g)
{
	g->name = NULL;
	return paxosnl_group_dump(nl, node_group_cb, g);
}

static int show_node(struct print *p, struct paxosnl *nl, const char *node)
{
	struct paxosnl_leader leader = { .node = 0 };
	struct paxosnl_group g;

	if (node_group(nl, &g) || (g.name && paxosnl_leader_get(nl, g.name, &leader)))
		return fail_kernel(nl, "node %s", node);
	print_begin(p);
	print_number(p, "node", "node", (uint64_t)(*node - '0'));
	print_string(p, "state", NULL, g.name ? paxosnl_state_name(g.state) : "stopped");
	print_bool(p, "cut", "cut", node_has(node, SANDBOX_CUT));
	print_bool(p, "lags", "lags", node_has(node, SANDBOX_LAG));
	if (leader.node)
		print_number(p, "leader", "leader", leader.node);
	if (g.name) {
		print_number(p, "prefix", "prefix", g.prefix);
		print_number(p, "trim", "trim", g.trim);
	}
	print_end(p);
	return EXIT_DONE;
}

static int sandbox_show(struct ctl *ctl, int argc, char **argv)
{
	int rc = args_none(argc, argv) ? : check_inside();
	struct paxosnl *nl;
	char node[] = "1";

	if (rc)
		return rc;
	print_list_begin(&ctl->print);
	do {
		rc = sandbox_open(&nl, node, false);
		rc = rc ? fail_open(rc) : show_node(&ctl->print, nl, node);
		paxosnl_close(nl);
		++*node;
	} while (!rc && node_has(node, ""));
	print_list_end(&ctl->print);
	return rc;
}

static const struct command commands[] = {
	{ "run", sandbox_begin,
	  "[ run ] [ nodes N ] [ group GROUP ] [ log-size BYTES ]\n"
	  "                [ trim POLICY ] [ encrypt ] [ plaintext ] [ unprivileged ]\n"
	  "                [ kept-size BYTES ] -- COMMAND [ ARGUMENT... ]" },
	{ "show", sandbox_show, "show" },
	{ "cut", sandbox_cut, "cut NODE" },
	{ "lag", sandbox_lag, "lag NODE" },
	{ "heal", sandbox_heal, "heal NODE" },
	{ "stop", sandbox_stop, "stop NODE" },
	{ "start", sandbox_start, "start NODE" },
	{ "restart", sandbox_restart, "restart NODE" },
	{ "trim", trim_command, "trim" },
};

int do_sandbox(struct ctl *ctl, int argc, char **argv)
{
	int i;

	/* The word "run" may be left out. */
	for (i = 0; i < argc && strcmp(*argv, "run"); i++)
		if (!strcmp(argv[i], "--") || !strcmp(*argv, "nodes") || !strcmp(*argv, "group"))
			return sandbox_begin(ctl, argc, argv);
	return ctl_command(ctl, "sandbox", commands, ARRAY_SIZE(commands), argc, argv);
}
