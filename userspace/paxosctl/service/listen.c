// SPDX-License-Identifier: GPL-2.0
/*
 * The process that listens at the sockets of a group. A child accepts and answers each connection.
 * The listener never has one, because even close() can block: a peer may have queued a descriptor
 * in it, such as a TCP socket with SO_LINGER.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "socket.h"
#include "util/report.h"

/* Times are in ms. */
#define PAUSE		100
#define LOCK_PATIENCE	5000	/* for the end of the previous service's listener */

/*
 * The connections of a socket. Each socket has its own, so readers cannot keep writers out. All
 * that wait for accept() came under the permission @settled, or under a later one. If that is not
 * known, it has an impossible mode.
 */
struct connections {
	struct permission settled;
	unsigned int count;
	struct connection {
		pid_t pid;
		uid_t user;
	} each[CONNECTIONS_MAX];
};

/* In a child: its peer, the path of the socket, and the permission that has let the peer in. */
static struct {
	struct holder holder;
	struct sockaddr_un address;
	struct permission admitted;
} own;

/* Containers mount this directory, so it is never removed. The lock ends with the process. */
static int directory_claim(const char *name)
{
	struct sockaddr_un dir, lock;
	int fd, waited;

	if (socket_address(name, "", &dir) || socket_address(name, ".lock", &lock))
		return EXIT_USAGE;
	mkdir(access_root(), 0755);
	mkdir(dir.sun_path, 0755);
	fd = open(lock.sun_path, O_RDONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (fd < 0)
		return fail("cannot make \"%s\": %s", lock.sun_path, strerror(errno));
	for (waited = 0; flock(fd, LOCK_EX | LOCK_NB);) {
		if (waited == LOCK_PATIENCE)
			fail("another service has the sockets in %s: give each its own PAXOS_RUN_DIR",
			     dir.sun_path);
		if (waited >= LOCK_PATIENCE)
			report_trouble(name, TROUBLE_ACCESS, fail_last());
		if (waited <= LOCK_PATIENCE)
			waited += PAUSE;
		poll(NULL, 0, PAUSE);
	}
	if (waited > LOCK_PATIENCE)
		report_mended(name, TROUBLE_ACCESS);
	return EXIT_DONE;
}

/* The socket gets its name last, so that a program never finds it with the wrong permission. */
static int socket_open(const char *name, enum socket_kind kind, const struct permission *p, int *fd)
{
	struct sockaddr_un fresh, final;

	if (socket_address(name, ".new", &fresh) || socket_address(name, socket_name(kind), &final))
		return EXIT_USAGE;
	unlink(fresh.sun_path);
	*fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (*fd < 0 || bind(*fd, (struct sockaddr *)&fresh, sizeof(fresh)) ||
	    permission_apply(fresh.sun_path, p) || listen(*fd, CONNECTIONS_MAX) ||
	    rename(fresh.sun_path, final.sun_path))
		return fail("cannot make the socket \"%s\": %s", final.sun_path, strerror(errno));
	return EXIT_DONE;
}

/* Make both sockets. After an error, the process must end. */
int sockets_open(const char *name, int fd[SOCKETS])
{
	struct allowed a, after;
	int rc, kind;

	/* All users must be able to enter the directories. */
	umask(022);
	rc = directory_claim(name) ? : allowed_read(name, &a);
	for (kind = 0; !rc && kind < SOCKETS; kind++)
		rc = socket_open(name, kind, &a.socket[kind], &fd[kind]);
	rc = rc ? : allowed_read(name, &after);
	/* "service allow" may have changed only the old sockets. The job then starts again. */
	return rc ? : memcmp(&a, &after, sizeof(a)) ? EXIT_UNKNOWN : EXIT_DONE;
}

static struct permission socket_permission(const char *name, enum socket_kind kind)
{
	struct sockaddr_un address;

	access_address(name, socket_name(kind), &address);
	return permission_of(address.sun_path);
}

/* A capability or an ACL may have let the peer in, so judge it only after a change. */
static void end_if_shut_out(int number)
{
	const int error = errno;
	const struct permission now = permission_of(own.address.sun_path);

	(void)number;
	if (memcmp(&now, &own.admitted, sizeof(now)) && !holder_is_admitted(&own.holder, &now))
		_exit(EXIT_DONE);
	own.admitted = now;
	errno = error;
}

/*
 * End this process when its peer loses the permission, wherever it waits. The kernel sends the
 * signal within chmod() and chown(), so a save is not installed after "service allow" has ended.
 */
static void connection_guard(const char *name, enum socket_kind kind, struct permission admitted)
{
	struct sockaddr_un dir;

	own.admitted = admitted;
	access_address(name, socket_name(kind), &own.address);
	access_address(name, "", &dir);
	signal(SIGIO, end_if_shut_out);
	if (fcntl(open(dir.sun_path, O_RDONLY | O_DIRECTORY | O_CLOEXEC), F_NOTIFY,
		  DN_ATTRIB | DN_MULTISHOT)) {
		/* The kernel lacks dnotify, or memory. */
		signal(SIGALRM, end_if_shut_out);
		setitimer(ITIMER_REAL, &(struct itimerval){ { 0, 1000 * PAUSE }, { 0, 1 } }, NULL);
	}
	end_if_shut_out(0);
}

/* Runs in the child. It tells the listener the peer's user through @report. */
static void connection_run(const char *name, const int fd[SOCKETS], enum socket_kind kind,
			   const struct connections *c, int report)
{
	const int peer = accept4(fd[kind], NULL, NULL, SOCK_CLOEXEC);
	unsigned int i, others = 0;

	if (peer < 0 || holder_read(peer, &own.holder) ||
	    write(report, &own.holder.user, sizeof(own.holder.user)) < 0)
		return;
	for (i = 0; i < SOCKETS; i++)
		close(fd[i]);
	for (i = 0; i < c->count; i++)
		others += c->each[i].user == own.holder.user;
	connection_guard(name, kind, c->settled);
	answer_connection(peer, name, kind, others);
}

/* Returns false if the host lacks memory, processes or descriptors. */
static bool connection_begin(const char *name, const int fd[SOCKETS], enum socket_kind kind,
			     struct connections *c)
{
	struct connection *next = &c->each[c->count];
	const pid_t parent = getpid();
	int report[2];
	bool began;

	if (pipe2(report, O_CLOEXEC))
		return false;
	next->pid = fork();
	if (!next->pid) {
		if (!prctl(PR_SET_PDEATHSIG, SIGKILL) && getppid() == parent)
			connection_run(name, fd, kind, c, report[1]);
		_exit(EXIT_DONE);
	}
	close(report[1]);
	began = read(report[0], &next->user, sizeof(next->user)) == sizeof(next->user);
	close(report[0]);
	c->count += began;
	return began;
}

static void connections_reap(struct connections all[SOCKETS])
{
	struct connections *c;
	unsigned int i;
	pid_t pid;

	while ((pid = waitpid(-1, NULL, WNOHANG)) > 0)
		for (c = all; c < all + SOCKETS; c++)
			for (i = 0; i < c->count; i++)
				if (c->each[i].pid == pid)
					c->each[i] = c->each[--c->count];
}

static void connections_settle(struct connections *c, const char *name, enum socket_kind kind,
			       int fd)
{
	const struct permission now = socket_permission(name, kind);

	if (!memcmp(&now, &c->settled, sizeof(now)))
		return;
	c->settled = now;
	if (poll(&(struct pollfd){ fd, POLLIN }, 1, 0))
		c->settled.mode = UINT32_MAX;
}

static void interrupt_poll(int number)
{
	(void)number;
}

/* Serve both sockets until a signal ends the process. */
int sockets_serve(const char *name, const int fd[SOCKETS])
{
	struct connections all[SOCKETS] = { 0 };
	struct pollfd fds[SOCKETS];
	sigset_t child, none;
	struct rlimit files;
	int kind;

	/* This also limits the descriptors that root has sent and no peer has read. */
	if (!getrlimit(RLIMIT_NOFILE, &files))
		setrlimit(RLIMIT_NOFILE, &(struct rlimit){ files.rlim_max, files.rlim_max });
	sigemptyset(&none);
	sigemptyset(&child);
	sigaddset(&child, SIGCHLD);
	sigprocmask(SIG_BLOCK, &child, NULL);
	signal(SIGCHLD, interrupt_poll);
	for (;;) {
		for (kind = 0; kind < SOCKETS; kind++) {
			connections_settle(&all[kind], name, kind, fd[kind]);
			fds[kind] = (struct pollfd){
				all[kind].count < CONNECTIONS_MAX ? fd[kind] : -1, POLLIN,
			};
		}
		if (ppoll(fds, SOCKETS, NULL, &none) < 0 && errno != EINTR)
			return fail("cannot wait for programs: %s", strerror(errno));
		connections_reap(all);
		for (kind = 0; kind < SOCKETS; kind++)
			if (fds[kind].revents && !connection_begin(name, fd, kind, &all[kind]))
				poll(NULL, 0, PAUSE);
	}
}
