// SPDX-License-Identifier: GPL-2.0
/* The bounds of a sandbox: its directory, its environment, and the end of its processes. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/netlink.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sandbox.h"
#include "util/confine.h"

#define TEMPLATE	"/paxos-XXXXXX"

/* The longest path of a socket is that of the service. */
#define BELOW_ROOT	("/1/" SANDBOX_RUN "//write")

static char root[SANDBOX_PATH_MAX];
static json_t *spared;

/* Make the directories, and set PAXOS_SANDBOX. Returns an exit code. */
int enclose_make(const struct sandbox *s)
{
	const size_t rest = strlen(TEMPLATE) + sizeof(BELOW_ROOT) + strlen(s->config.name);
	const char *tmp = getenv("TMPDIR");
	char path[SANDBOX_PATH_MAX + 16];
	uint32_t node;

	if (!tmp || *tmp != '/' || strlen(tmp) + rest > sizeof(root))
		tmp = "/tmp";
	snprintf(path, sizeof(path), "%s" TEMPLATE, tmp);
	if (!mkdtemp(path))
		return fail("cannot make a directory in %s: %s; set TMPDIR to another place", tmp,
			    strerror(errno));
	memcpy(root, path, sizeof(root));
	for (node = 1; node <= s->config.count; node++) {
		snprintf(path, sizeof(path), "%s/%u", root, node);
		if (mkdir(path, 0700))
			return fail("cannot make %s: %s", path, strerror(errno));
	}
	if (setenv("PAXOS_SANDBOX", root, 1))
		return fail("cannot set PAXOS_SANDBOX: %s", strerror(errno));
	return EXIT_DONE;
}

/* Set the environment of the service of @node, or of the command if that is 0. */
void enclose_enter(const struct sandbox *s, uint32_t node)
{
	char path[SANDBOX_PATH_MAX];

	setenv("PAXOS_NODE", (char []){ (char)('0' + (node ? : 1)), '\0' }, 1);
	setenv("PAXOS_UNPRIVILEGED", s->unprivileged && !node ? "1" : "0", 1);
	setenv("PAXOS_GROUP", s->config.name, 1);
	/* No default path may lead to the host's files. */
	sandbox_path(path, "none", "");
	setenv("PAXOS_RUN_DIR", path, 1);
	setenv("PAXOS_STATE_DIR", root, 1);
	setenv("PAXOS_CONFIG_DIR", root, 1);
	if (node)
		unsetenv("NOTIFY_SOCKET");
}

static int refuse_module(scmp_filter_ctx filter)
{
	const int rc = seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOENT), SCMP_SYS(socket), 2,
					CONFINE_INT_IS(0, AF_NETLINK),
					CONFINE_INT_IS(2, NETLINK_GENERIC));

	if (rc)
		return rc;
	/* A process may have inherited a channel. ctl_check_sandbox() also relies on this. */
	return seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOTTY), SCMP_SYS(ioctl), 1,
				SCMP_A1(SCMP_CMP_MASKED_EQ, 0xff00, PAXOS_CHANNEL_INFO & 0xff00));
}

/*
 * A process may lose its environment. Make the module look unloaded to it, so that it touches none
 * of the host's groups. Returns an exit code.
 */
int enclose_bar_module(void)
{
	const int rc = confine_filter(refuse_module, SCMP_ACT_ALLOW, SCMP_ACT_ALLOW);

	if (!rc)
		return EXIT_DONE;
	if (rc != -EINVAL)
		return fail("cannot filter system calls: %s", strerror(-rc));
	if (!access("/sys/module/paxos", F_OK))
		fputs("paxosctl: warning: the kernel lacks seccomp, so a process without PAXOS_SANDBOX reaches the module\n",
		      stderr);
	return EXIT_DONE;
}

/* Returns true if @visit has done so for a child. A child's pid cannot pass to another process. */
static bool each_child(bool (*visit)(pid_t pid))
{
	const int options = WEXITED | WNOHANG | WNOWAIT;
	const struct dirent *entry;
	bool any = false;
	siginfo_t info;
	DIR *dir;
	pid_t pid;

	dir = waitid(P_ALL, 0, &info, options) ? NULL : opendir("/proc");
	while (dir && (entry = readdir(dir))) {
		pid = atoi(entry->d_name);
		if (pid > 0 && !waitid(P_PID, (id_t)pid, &info, options))
			any |= visit(pid);
	}
	if (dir)
		closedir(dir);
	return any;
}

static bool spare_child(pid_t pid)
{
	spared = spared ? : json_array();
	return !json_array_append_new(spared, json_integer(pid));
}

static bool kill_child(pid_t pid)
{
	size_t i;

	for (i = 0; i < json_array_size(spared); i++)
		if (json_integer_value(json_array_get(spared, i)) == pid)
			return false;
	return !kill(pid, SIGKILL) && waitpid(pid, NULL, 0) == pid;
}

/* A shell may have started children before it has executed the tool. They are not the sandbox's. */
void enclose_spare_children(void)
{
	each_child(spare_child);
}

/* End all descendants. The caller is a subreaper. */
void enclose_kill(void)
{
	while (each_child(kill_child))
		continue;
}

/* Delete a file, or a directory whatever its mode is. Follow no link, and enter no other disk. */
static void remove_tree(int parent, const char *name, dev_t device)
{
	const struct dirent *entry;
	struct stat status;
	DIR *dir;

	if (fstatat(parent, name, &status, AT_SYMLINK_NOFOLLOW))
		return;
	if (S_ISDIR(status.st_mode) && (!device || status.st_dev == device)) {
		(void)!fchmodat(parent, name, 0700, 0);
		dir = fdopendir(openat(parent, name, O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
		while (dir && (entry = readdir(dir)))
			if (strcmp(entry->d_name, ".") && strcmp(entry->d_name, ".."))
				remove_tree(dirfd(dir), entry->d_name, status.st_dev);
		if (dir)
			closedir(dir);
	}
	if (unlinkat(parent, name, S_ISDIR(status.st_mode) ? AT_REMOVEDIR : 0))
		fail("cannot delete \"%s\" of %s: %s", name, root, strerror(errno));
}

void enclose_delete(void)
{
	if (*root)
		remove_tree(AT_FDCWD, root, 0);
}
