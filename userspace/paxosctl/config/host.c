// SPDX-License-Identifier: GPL-2.0
/*
 * Finds the service's process and the stored groups, and notifies systemd.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "host.h"

static int lock_open(int flags)
{
	struct stat netns;
	char path[SANDBOX_PATH_MAX];

	if (sandbox_root())
		sandbox_path(path, sandbox_node(), "paxosd.lock");
	else if (!stat("/proc/self/ns/net", &netns))
		snprintf(path, sizeof(path), "/run/paxosd.%ju.lock", (uintmax_t)netns.st_ino);
	else
		return -1;
	return open(path, flags | O_CLOEXEC, 0600);
}

/* Release 1.2 is 1002. */
static off_t own_release(void)
{
	char *minor;
	const long major = strtol(paxosnl_version(), &minor, 10);

	return major * 1000 + strtol(minor + !!*minor, NULL, 10);
}

/*
 * Become the service of this network namespace. Returns a descriptor, or -1 after an error. Unlike
 * flock(), this kind of lock names its process, and children do not inherit it. Its length is the
 * service's release.
 */
int service_claim(void)
{
	struct flock lock = { .l_type = F_WRLCK, .l_len = own_release() };
	const int fd = lock_open(O_RDWR | O_CREAT);

	if (fd < 0)
		return -fail("cannot make the service's lock in /run: %s", strerror(errno));
	if (!fcntl(fd, F_SETLK, &lock))
		return fd;
	close(fd);
	return -fail("the service runs already in this network namespace, as process %d",
		     service_pid());
}

static bool lock_is_held(struct flock *lock)
{
	const int fd = lock_open(O_RDONLY);
	bool held;

	if (fd < 0)
		return false;
	*lock = (struct flock){ .l_type = F_WRLCK };
	held = !fcntl(fd, F_GETLK, lock) && lock->l_type != F_UNLCK;
	close(fd);
	return held;
}

/* Returns the process of the service of this network namespace, 0 = none is visible. */
pid_t service_pid(void)
{
	struct flock lock;

	return lock_is_held(&lock) && lock.l_pid > 0 ? lock.l_pid : 0;
}

/* Is the service of an earlier release than this tool, or has its program been replaced? */
bool service_is_outdated(void)
{
	char path[64], program[PATH_MAX] = "";
	struct flock lock;
	const char *end;

	if (!lock_is_held(&lock))
		return false;
	if (lock.l_len < own_release())
		return true;
	/* A job may not look at the main process, but runs the same program. */
	snprintf(path, sizeof(path), "/proc/%d/exe",
		 lock.l_pid == getppid() ? getpid() : lock.l_pid);
	(void)!readlink(path, program, sizeof(program) - 1);
	end = strrchr(program, ' ');
	return end && !strcmp(end, " (deleted)");
}

/* The default directory is for the host's own network namespace, unless a service runs here. */
bool stored_are_for_here(const struct ctl *ctl)
{
	struct stat own, init;

	if (getenv("PAXOS_CONFIG_DIR") || service_pid())
		return true;
	if (stat("/proc/self/ns/net", &own) || stat("/proc/1/ns/net", &init))
		return !*ctl->netns;
	return own.st_dev == init.st_dev && own.st_ino == init.st_ino;
}

/* The protocol of sd_notify(3). Returns an exit code. */
int service_notify(const char *text)
{
	const char *path = getenv("NOTIFY_SOCKET");
	struct sockaddr_un to = { .sun_family = AF_UNIX };
	size_t length;
	int fd, rc = EXIT_DONE;

	if (!path || !*path)
		return rc;
	length = strnlen(path, sizeof(to.sun_path));
	memcpy(to.sun_path, path, length);
	if (*path == '@')
		*to.sun_path = '\0';
	fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0 || sendto(fd, text, strlen(text), MSG_NOSIGNAL, (struct sockaddr *)&to,
			     (socklen_t)(offsetof(struct sockaddr_un, sun_path) + length)) < 0)
		rc = fail("cannot notify systemd at \"%s\": %s", path, strerror(errno));
	if (fd >= 0)
		close(fd);
	return rc;
}

/* Cuts @suffix off @text. Returns true if that leaves the name of a group. */
static bool cut_to_name(char *text, const char *suffix)
{
	char *end = strrchr(text, '.');

	if (!end || strcmp(end, suffix))
		return false;
	*end = '\0';
	return name_valid(text);
}

/* Calls @visit for each stored group, in the order of the names. Returns 0 or a negative errno. */
int stored_each(void (*visit)(const char *name, void *data), void *data)
{
	struct dirent **entries;
	char path[PATH_MAX];
	const int count = scandir(stored_path("", "", path), &entries, NULL, alphasort);
	const int error = -errno;
	int i;

	if (count < 0)
		return error == -ENOENT && !stored_exists("") ? 0 : error;
	for (i = 0; i < count; i++) {
		if (cut_to_name(entries[i]->d_name, STORED_CONF))
			visit(entries[i]->d_name, data);
		free(entries[i]);
	}
	free(entries);
	return 0;
}
