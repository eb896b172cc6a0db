// SPDX-License-Identifier: GPL-2.0
/*
 * While a server is stopped, another user could listen on its port, and get the requests of its
 * clients. So a second process, the keeper, has a socket bound to each of the server's addresses
 * (U12). That socket does not listen, so clients are refused at once and fail over. It has
 * SO_REUSEPORT, with which the kernel admits only sockets of the same user beside it.
 *
 * A client of "localhost" tries both 127.0.0.1 and ::1. So if the server has a loopback address of
 * one family, the keeper also holds that port on the other family's, which is the alias.
 *
 * A server sends its addresses as lines of "HOST PORT", and gets a byte for each: 1 if it is
 * reserved. It stays connected while it runs. The keeper stores the lines for the next boot.
 */
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/un.h>
#include <unistd.h>

#include "ports.h"

#define SOCKET_VARIABLE	"PAXOS_KV_PORTS"
#define LINE_MAX_BYTES	(sizeof(struct url))
#define LIST_MAX	(LISTENERS_MAX * LINE_MAX_BYTES)
#define ANSWER_TIME	10	/* seconds */
#define CHECK_INTERVAL	250	/* ms, while no server is connected */
#define KEEPER_ADVICE	"the unit paxos-kv-ports@ must run, with the same User= as this server"

struct reservation {
	char line[LINE_MAX_BYTES];
	int fd;		/* -1 = the address is not available */
	int alias_fd;	/* likewise, or the address has no alias */
};

struct reservations {
	struct reservation of[LISTENERS_MAX];
	size_t count;
};

static int open_channel(const char *path, struct sockaddr_un *address)
{
	const struct timeval patience = { .tv_sec = ANSWER_TIME };
	const int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);

	if (fd < 0)
		die(EXIT_FAILED, "cannot open a socket for %s: %m", path);
	if (strlen(path) >= sizeof(address->sun_path))
		die(EXIT_FAILED, "the path in " SOCKET_VARIABLE " is too long");
	*address = (struct sockaddr_un){ .sun_family = AF_UNIX };
	memcpy(address->sun_path, path, strlen(path));
	setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
	return fd;
}

static bool peer_is_same_user(int fd)
{
	struct ucred peer;
	socklen_t length = sizeof(peer);

	return !getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &length) && peer.uid == geteuid();
}

void ports_reserve(const struct url *urls, size_t count, bool *reserved)
{
	struct buffer list __attribute__((cleanup(buffer_free))) = { NULL };
	const char *path = getenv(SOCKET_VARIABLE);
	uint8_t answer[LISTENERS_MAX] = { 0 };
	struct sockaddr_un keeper;
	size_t i;
	int fd;

	if (!path)
		return;
	fd = open_channel(path, &keeper);
	for (i = 0; i < count; i++)
		buffer_print(&list, "%s %s\n", urls[i].host, urls[i].port);
	if (connect(fd, (struct sockaddr *)&keeper, sizeof(keeper)) ||
	    send(fd, list.data, list.length, MSG_NOSIGNAL) < 0 ||
	    recv(fd, answer, sizeof(answer), 0) < 0) {
		say("cannot reserve the ports at %s: %m: %s", path, KEEPER_ADVICE);
		return;
	}
	for (i = 0; i < count; i++) {
		reserved[i] = answer[i];
		if (!reserved[i] && strcmp(urls[i].port, "0"))
			say("cannot reserve %s: it must be free, and %s", urls[i].text,
			    KEEPER_ADVICE);
	}
}

static int set_option(int fd, int name, int value)
{
	return setsockopt(fd, SOL_SOCKET, name, &value, sizeof(value));
}

/*
 * SO_REUSEADDR passes the connections of an earlier server. After listen(), the kernel checks each
 * later bind() against this socket. SO_REUSEPORT comes last, so two keepers exclude each other.
 */
static bool occupy(int fd, const struct addrinfo *address)
{
	return !set_option(fd, SO_REUSEADDR, 1) &&
	       !bind(fd, address->ai_addr, address->ai_addrlen) && !listen(fd, 0) &&
	       !set_option(fd, SO_REUSEADDR, 0) && !shutdown(fd, SHUT_RD) &&
	       !set_option(fd, SO_REUSEPORT, 1);
}

/* Returns the socket, or -1. With @shares, it joins the sockets of other keepers. */
static int hold(const struct addrinfo *address, bool shares)
{
	const int fd = socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);

	if (fd < 0 || (!set_option(fd, SO_REUSEPORT, shares) && occupy(fd, address)))
		return fd;
	close(fd);
	return -1;
}

/* Returns NULL if there is nothing to reserve. The caller calls freeaddrinfo(). */
static struct addrinfo *parse_line(const char *line)
{
	const struct addrinfo hints = {
		.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV,
		.ai_socktype = SOCK_STREAM,
	};
	struct addrinfo *address;
	struct url u;

	/* The port 0 stands for any free one. */
	if (sscanf(line, "%255s %5s", u.host, u.port) != 2 || !strcmp(u.port, "0") ||
	    getaddrinfo(u.host, u.port, &hints, &address))
		return NULL;
	return address;
}

static size_t count_overlaps(const char *path, const struct addrinfo *address)
{
	FILE *list = fopen(path, "re");
	char line[LINE_MAX_BYTES];
	size_t count = 0;

	if (!list)
		return 0;
	while (fgets(line, sizeof(line), list)) {
		struct addrinfo *listed = parse_line(line);

		if (listed) {
			count += addresses_overlap(listed->ai_addr, address->ai_addr);
			freeaddrinfo(listed);
		}
	}
	fclose(list);
	return count;
}

/* Reads the stored lists of all groups, this one's included. */
static bool is_listed_once(const struct addrinfo *address)
{
	char *pattern = text_of("%s/../*/addresses", getenv("STATE_DIRECTORY"));
	size_t i, count = 0;
	glob_t found;

	if (!glob(pattern, GLOB_NOSORT, NULL, &found))
		for (i = 0; i < found.gl_pathc; i++)
			count += count_overlaps(found.gl_pathv[i], address);
	globfree(&found);
	free(pattern);
	return count == 1;
}

static int hold_alias(const char *line)
{
	const bool is_ipv4 = strchr(line, '.');
	char *text = text_of("%s%s", is_ipv4 ? "::1" : "127.0.0.1", strchrnul(line, ' '));
	struct addrinfo *alias = parse_line(text);
	int fd = -1;

	if (alias) {
		fd = hold(alias, true);
		freeaddrinfo(alias);
	}
	free(text);
	return fd;
}

static void reserve(struct reservation *r)
{
	struct addrinfo *address = parse_line(r->line);

	if (!address)
		return;
	if (r->fd < 0)
		r->fd = hold(address, false);
	/* An alias must not keep a server from the address that it is configured for. */
	if (r->fd < 0 && is_listed_once(address))
		r->fd = hold(address, true);
	if (r->alias_fd < 0 &&
	    (address_is_loopback(address->ai_addr) || address_is_wildcard(address->ai_addr)))
		r->alias_fd = hold_alias(r->line);
	freeaddrinfo(address);
}

static void reserve_missing(struct reservations *all)
{
	size_t i;

	for (i = 0; i < all->count; i++)
		reserve(&all->of[i]);
}

/* Gives @to the sockets that @from has for its line, if any. */
static void move_sockets(struct reservation *to, struct reservations *from)
{
	struct reservation *r;

	to->fd = -1;
	to->alias_fd = -1;
	for (r = from->of; r < from->of + from->count; r++)
		if (!strcmp(r->line, to->line)) {
			*to = *r;
			*r = (struct reservation){ .fd = -1, .alias_fd = -1 };
			return;
		}
}

/* An address that is in both lists is never free. The others go first, since they may overlap. */
static void replace_list(struct reservations *all, const char *list)
{
	struct reservations old = *all;
	size_t i;

	for (all->count = 0; *list && all->count < LISTENERS_MAX; all->count++) {
		struct reservation *r = &all->of[all->count];
		const size_t length = strcspn(list, "\n");

		snprintf(r->line, sizeof(r->line), "%.*s", (int)length, list);
		move_sockets(r, &old);
		list += length + !!list[length];
	}
	for (i = 0; i < old.count; i++) {
		if (old.of[i].fd >= 0)
			close(old.of[i].fd);
		if (old.of[i].alias_fd >= 0)
			close(old.of[i].alias_fd);
	}
	reserve_missing(all);
}

static void load_list(struct reservations *all, const char *path)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	char list[LIST_MAX + 1] = "";

	if (fd < 0 && errno == ENOENT)
		return;
	if (fd < 0 || read(fd, list, LIST_MAX) < 0)
		say("cannot read %s: %m", path);
	if (fd >= 0)
		close(fd);
	replace_list(all, list);
}

/* Each start of the server writes the list again, so a failure only delays the next reservation. */
static void store_list(const char *list, const char *path)
{
	const int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);

	if (fd < 0 || dprintf(fd, "%s", list) < 0)
		say("cannot write %s: %m", path);
	if (fd >= 0)
		close(fd);
}

/* Returns when the server has exited. */
static void attend_server(int fd, struct reservations *all, const char *path)
{
	uint8_t answer[LISTENERS_MAX] = { 0 };
	char list[LIST_MAX + 1] = "";
	size_t i;

	if (recv(fd, list, LIST_MAX, 0) <= 0)
		return;
	/* The kernel would not let this server bind beside the reservations. */
	if (!peer_is_same_user(fd)) {
		say("the server runs as another user, so its ports are not reserved: %s",
		    "give both units the same User=");
		*list = '\0';
	}
	store_list(list, path);
	replace_list(all, list);
	for (i = 0; i < all->count; i++)
		answer[i] = all->of[i].fd >= 0;
	if (send(fd, answer, sizeof(answer), MSG_NOSIGNAL) > 0)
		poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, -1);
}

static bool server_is_enabled(const char *group)
{
	char *pattern = text_of("/{etc,run}/systemd/system/*.{wants,requires}/paxos-kv@%s.service",
				group);
	glob_t found;
	const bool enabled = glob(pattern, GLOB_BRACE | GLOB_NOSORT, NULL, &found) != GLOB_NOMATCH;

	globfree(&found);
	free(pattern);
	return enabled;
}

/* The unit's RuntimeDirectory= outlasts a restart, during which systemd starts no new keeper. */
static bool server_is_started(const char *group)
{
	char *path = text_of("/run/paxos-kv/%s", group);
	const bool started = !access(path, F_OK);

	free(path);
	return started;
}

static const char *required_variable(const char *name)
{
	const char *value = getenv(name);

	if (!value)
		die(EXIT_FAILED, "%s is not set: --keep-ports is for the unit paxos-kv-ports@",
		    name);
	return value;
}

static int listen_for_servers(const char *path)
{
	struct sockaddr_un address;
	const int fd = open_channel(path, &address);

	unlink(path);
	if (bind(fd, (struct sockaddr *)&address, sizeof(address)) || listen(fd, 1))
		die(EXIT_FAILED, "cannot listen on %s: %m", path);
	return fd;
}

void ports_keep(const char *group, void (*notify_ready)(void))
{
	char *path = text_of("%s/addresses", required_variable("STATE_DIRECTORY"));
	struct pollfd listener = {
		.fd = listen_for_servers(required_variable(SOCKET_VARIABLE)),
		.events = POLLIN,
	};
	struct reservations all = { .count = 0 };
	/* A server may be started without being enabled. */
	bool awaits_first_server = !server_is_enabled(group);

	/* "pgrep -x paxos-kv" finds only servers. */
	prctl(PR_SET_NAME, "paxos-kv-ports");
	if (!awaits_first_server)
		load_list(&all, path);
	notify_ready();
	while (awaits_first_server || server_is_enabled(group) || server_is_started(group)) {
		int fd = -1;

		if (poll(&listener, 1, CHECK_INTERVAL) > 0)
			fd = accept4(listener.fd, NULL, NULL, SOCK_CLOEXEC);
		if (fd >= 0) {
			attend_server(fd, &all, path);
			close(fd);
			awaits_first_server = false;
		}
		reserve_missing(&all);
	}
	say("paxos-kv@%s is not enabled, so its ports are released", group);
	unlink(path);
	free(path);
}
