// SPDX-License-Identifier: GPL-2.0
/* paxos-kv serves etcd's v3 API from a group of paxos.ko. */
#include <limits.h>
#include <sched.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#include "options.h"
#include "util/pool.h"

#define SPARE_FILES	(64 + STANDING_MAX)	/* descriptors beside those of the seats */
#define SLICE		300000			/* ns; below the usual slice, above a turn */

/* The sanitizer must see each block freed. */
#ifdef __SANITIZE_ADDRESS__
#define POOL_BYTES	0
#else
#define POOL_BYTES	(2 * MIB)
#endif

static struct options options;
static bool stopping;

static void signal_ready(struct source *source, uint32_t events)
{
	struct signalfd_siginfo info;

	(void)events;
	if (read(source->fd, &info, sizeof(info)) != sizeof(info))
		return;
	if (info.ssi_signo != SIGHUP) {
		stopping = true;
		return;
	}
	owners_load();
	if (options.to.files.cert)
		say(tls_load(&options.to.files) ?
		    "new connections get the new certificates, once these are valid" :
		    "the old certificates stay in use");
}

static void catch_signals(void)
{
	static struct source source = { .ready = signal_ready };
	sigset_t set;

	/* A file that may not grow is a full disk, and gets the same message. */
	signal(SIGXFSZ, SIG_IGN);
	signal(SIGPIPE, SIG_IGN);
	signal(SIGCHLD, SIG_DFL);
	sigemptyset(&set);
	sigaddset(&set, SIGHUP);
	sigaddset(&set, SIGINT);
	sigaddset(&set, SIGTERM);
	sigprocmask(SIG_BLOCK, &set, NULL);
	source.fd = signalfd(-1, &set, SFD_NONBLOCK | SFD_CLOEXEC);
	loop_watch(&source, EPOLLIN);
}

static void limit_connections(void)
{
	const rlim_t wanted = options.connections + SPARE_FILES;
	struct rlimit files;

	getrlimit(RLIMIT_NOFILE, &files);
	files.rlim_cur = MAX(files.rlim_cur, MIN(wanted, files.rlim_max));
	if (setrlimit(RLIMIT_NOFILE, &files) || files.rlim_cur <= SPARE_FILES)
		die(EXIT_FAILED, "the process may open too few files: raise \"ulimit -n\"");
	seats.limit = (unsigned int)(MIN(wanted, files.rlim_cur) - SPARE_FILES);
	if (seats.limit < options.connections)
		say("taking only %u connections: raise \"ulimit -n\"", seats.limit);
}

/*
 * From Linux 6.12, a thread with a short slice gets the CPU sooner when it wakes, and no more of it
 * in total. Older kernels ignore the slice. The loop keeps its policy and its nice value.
 */
static void shorten_slice(void)
{
	/* The kernel's struct sched_attr, which glibc lacks before 2.41. */
	struct {
		uint32_t size, policy;
		uint64_t flags;
		int32_t nice;
		uint32_t priority;
		uint64_t runtime, deadline, period;
	} attr = { sizeof(attr) };
	const uint64_t reset_on_fork = 1;

	if (syscall(SYS_sched_getattr, 0, &attr, sizeof(attr), 0) || attr.policy != SCHED_OTHER)
		return;
	attr.runtime = SLICE;
	/* Other threads get the usual slice, and no negative nice value. */
	attr.flags |= reset_on_fork;
	if (syscall(SYS_sched_setattr, 0, &attr, 0))
		say("cannot shorten the scheduler's slice: %m");
}

static enum admission check_listener(const struct url *u, bool advertised)
{
	struct addrinfo *list = url_resolve(u, AI_NUMERICHOST);
	const bool local = address_is_loopback(list->ai_addr);
	const bool wildcard = address_is_wildcard(list->ai_addr);
	const bool needs_certificate = u->tls && options.to.files.ca;

	freeaddrinfo(list);
	if (!local && !u->tls && !options.insecure)
		die(EXIT_FAILED,
		    "other hosts could read and change all keys at %s: use https, or --insecure",
		    u->text);
	if (advertised && wildcard)
		die(EXIT_FAILED, "clients cannot connect to %s: add --advertise URL", u->text);
	if (options.insecure || needs_certificate)
		return ADMIT_ALL;
	return local ? ADMIT_ALLOWED_USERS : ADMIT_NONE;
}

/* Returns the URL of the last listener, with its real port. */
static const char *listen_all(void)
{
	static char real[SERVER_TEXT_MAX + 1];
	enum admission admission[LISTENERS_MAX];
	bool reserved[LISTENERS_MAX] = { false };
	size_t i;

	for (i = 0; i < options.listeners; i++)
		admission[i] = check_listener(&options.listen[i],
					      i == options.listeners - 1 && !options.server.url);
	ports_reserve(options.listen, options.listeners, reserved);
	if (options.to.files.cert && !tls_serve(&options.to.files))
		exit(EXIT_FAILED);
	owners_load();
	for (i = 0; i < options.listeners; i++) {
		const struct url *u = &options.listen[i];
		const unsigned int port = conn_listen(u, (struct listener_options){
			.admission = admission[i],
			.fails_over = options.fails_over[i],
			.is_reserved = reserved[i],
		});

		snprintf(real, sizeof(real), "%.*s:%u", (int)(strrchr(u->text, ':') - u->text),
			 u->text, port);
		say("listening on %s", real);
		if (admission[i] == ADMIT_NONE)
			say("%s answers only probes while logins are off", real);
	}
	return real;
}

/* Clients such as Patroni replace their endpoints by the URLs of MemberList. */
static void check_advertised(const char *url)
{
	const bool tls = !strncmp(url, "https", strlen("https"));
	const struct url *u;

	for (u = options.listen; u < options.listen + options.listeners; u++)
		if (u->tls != tls || (url_is_loopback(url) && !url_is_loopback(u->text)))
			say("MemberList gives %s, which clients of %s may not be able to use: %s",
			    url, u->text, "set --advertise, or let them keep their endpoints");
}

static void notify_ready(void)
{
	const char *path = getenv("NOTIFY_SOCKET");
	struct sockaddr_un to = { AF_UNIX };
	int fd;

	if (!path || strlen(path) >= sizeof(to.sun_path))
		return;
	memcpy(to.sun_path, path, strlen(path));
	if (*path == '@')
		to.sun_path[0] = '\0';
	fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd < 0 ||
	    sendto(fd, "READY=1", strlen("READY=1"), 0, (struct sockaddr *)&to,
		   (socklen_t)(sizeof(to.sun_family) + strlen(path))) < 0)
		say("cannot notify %s: %m", path);
	close(fd);
}

static void serve(void)
{
	static char host[HOST_NAME_MAX + 1];
	const char *url;

	gethostname(host, sizeof(host) - 1);
	catch_signals();
	limit_connections();
	shorten_slice();
	pool_allow(POOL_BYTES);
	url = listen_all();
	options.server.url = options.server.url ? : url;
	check_advertised(options.server.url);
	options.server.name = options.server.name ? : host;
	server_start(&options.server);
	notify_ready();
	while (!stopping)
		server_turn(INT_MAX);
	server_drain();
	server_stop();
}

int main(int argc, char **argv)
{
	if (sodium_init() < 0)
		die(EXIT_FAILED, "cannot start libsodium");
	options_parse(&options, argc, argv);
	switch (options.task) {
	case SERVE:
		serve();
		break;
	case KEEP_PORTS:
		ports_keep(options.server.group, notify_ready);
		break;
	case SET:
		admin_set(&options.to, &options.settings);
		break;
	case SHOW:
		admin_show(&options.to);
		break;
	case IMPORT:
		if (options.file.path)
			admin_import_file(&options.file, &options.to);
		else
			admin_import(&options.from, &options.to);
		break;
	case EXPORT:
		admin_export(&options.to, &options.target, options.lowers_revision);
		break;
	case CHECK:
		admin_check(&options.file);
		break;
	case RESET_ROOT:
		admin_reset_root(options.server.group, options.to.password_file);
		break;
	case WINNER:
		admin_name_winner(options.server.group);
		break;
	case DROP_IMPORT:
		admin_drop_import(&options.to);
		break;
	}
	if (fflush(stdout) || ferror(stdout))
		die(EXIT_FAILED, "cannot write the output: %m");
	return EXIT_DONE;
}
