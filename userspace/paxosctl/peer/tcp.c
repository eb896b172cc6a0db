// SPDX-License-Identifier: GPL-2.0
/*
 * The TCP sockets of a snapshot helper. In a transfer, the source is the helper that has the
 * snapshot, and the receiver is the helper that asks for it.
 *
 * Each helper listens at the address and port of its group. Several groups can share an address and
 * port. In that case the helper that gets the port serves all these groups, and the other helpers
 * try again later to get the port.
 *
 * A stranger, that is, a host at no member's address, gets no snapshot. Anyone may ask whether this
 * host runs a group, and a stranger with the group's key may ask what the node has, or tell that it
 * is a member with a new address. See ask.h.
 */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/paxos_wire.h>
#include <linux/tcp.h>
#include <net/if.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "transfer.h"
#include "util/confine.h"
#include "util/report.h"

/*
 * Seconds that a source waits for a request. This time is long, because the receiver may be busy
 * checking the blocks that it already has.
 */
#define TCP_PAUSE_S	600
#define TCP_GREET_S	10	/* seconds in which a receiver must prove that it has the key */
#define TCP_HELLO_MS	100	/* ms to wait for a valid hello, see tcp_make_room() */
#define TCP_SERVERS	64	/* maximum number of connections; each has its own process */
#define TCP_STRANGERS	4	/* further connections, for hosts at no member's address */

/*
 * A path may drop long packets without an ICMP error. With this segment size, a packet is no longer
 * than one with a datagram of PAXOS_WIRE_MAX bytes, because TCP's header has 12 bytes more.
 */
#define TCP_SEGMENT	(PAXOS_WIRE_MAX - 12)

union tcp_address {
	struct sockaddr any;
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
};

/**
 * struct tcp_peer - the other end of a connection
 * @address: its address
 * @dev: device of the listener that accepted the connection, empty = any
 * @group_id: id of the group that it asks for, 0 = any
 * @group: set to the name of that group
 * @runs: set if this host has a log of that group, or may be reading one
 */
struct tcp_peer {
	union tcp_address address;
	const char *dev;
	uint32_t group_id;
	char group[PAXOS_NAME_MAX + 1];
	bool runs;
};

/**
 * struct tcp_servers - the processes that serve connections
 * @limit: their highest number
 * @count: their number
 * @each: the pid of each process, and its start time from now_ms()
 */
struct tcp_servers {
	int limit;
	int count;
	struct {
		pid_t pid;
		uint64_t began;
	} each[TCP_SERVERS];
};

static tcp_answer tcp_answerer;

static void tcp_set(int fd, int level, int option, int value)
{
	setsockopt(fd, level, option, &value, sizeof(value));
}

static union tcp_address tcp_address(const struct paxosnl_address *a, uint16_t port)
{
	if (a->family == AF_INET)
		return (union tcp_address){ .v4 = { AF_INET, htobe16(port), a->v4 } };
	return (union tcp_address){ .v6 = { AF_INET6, htobe16(port), 0, a->v6 } };
}

static int tcp_fail(int fd)
{
	const int error = errno == EINPROGRESS ? ETIMEDOUT : errno;

	close(fd);
	return -error;
}

/* Give the packets of a socket the marks of a group. Returns 0, or -1 and sets errno. */
static int tcp_mark(int fd, int family, const struct paxosnl_path *path)
{
	socklen_t length = sizeof(path->fwmark);
	uint32_t fwmark = 0;

	if (family == AF_INET)
		tcp_set(fd, IPPROTO_IP, IP_TOS, (int)path->dscp << 2);
	else
		tcp_set(fd, IPPROTO_IPV6, IPV6_TCLASS, (int)path->dscp << 2);
	/* Setting a mark needs a capability, so leave a right one alone. */
	getsockopt(fd, SOL_SOCKET, SO_MARK, &fwmark, &length);
	if (fwmark == path->fwmark)
		return 0;
	return setsockopt(fd, SOL_SOCKET, SO_MARK, &path->fwmark, sizeof(path->fwmark));
}

static int tcp_take_path(int fd, int family, const struct paxosnl_path *path)
{
	if (*path->dev && setsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, path->dev, sizeof(path->dev)))
		return -1;
	return tcp_mark(fd, family, path);
}

/*
 * Make a socket whose packets pass wherever the module's datagrams do. The handshake announces the
 * segment size, so it binds the other end too.
 */
static int tcp_socket(int family)
{
	const int fd = socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0);

	if (fd < 0)
		return -errno;
	tcp_set(fd, IPPROTO_TCP, TCP_MAXSEG, TCP_SEGMENT);
	/* Like the module, let a narrower tunnel fragment the packets. */
	if (family == AF_INET)
		tcp_set(fd, IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_DONT);
	return fd;
}

/* Make a socket. Its connections end about half a minute after the other host has failed. */
static int tcp_bind(const struct paxosnl_address *address, uint16_t port,
		    const struct paxosnl_path *path)
{
	const int fd = tcp_socket(address->family);
	const union tcp_address local = tcp_address(address, port);

	if (fd < 0)
		return fd;
	tcp_set(fd, SOL_SOCKET, SO_REUSEADDR, 1);
	tcp_set(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
	tcp_set(fd, IPPROTO_TCP, TCP_KEEPIDLE, TCP_SILENT_S);
	tcp_set(fd, IPPROTO_TCP, TCP_KEEPINTVL, TCP_SILENT_S);
	tcp_set(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, 3000 * TCP_SILENT_S);
	tcp_set(fd, IPPROTO_TCP, TCP_NODELAY, 1);
	if (tcp_take_path(fd, address->family, path))
		return tcp_fail(fd);
	return bind(fd, &local.any, sizeof(local)) ? tcp_fail(fd) : fd;
}

/* Make a socket at this node's address, because a source only answers members. */
static int tcp_bind_as_node(struct paxosnl *nl, const char *name)
{
	struct paxosnl_path path = { .size = sizeof(path) };
	struct paxosnl_group group;
	const int rc = paxosnl_group_get(nl, name, &group);

	if (rc)
		return rc;
	paxosnl_group_path(nl, &path);
	return tcp_bind(&group.local, 0, &path);
}

static void tcp_set_patience(int fd, int patience)
{
	const struct timeval silent = { patience ? : TCP_SILENT_S, 0 };

	setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &silent, sizeof(silent));
	setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &silent, sizeof(silent));
}

/* Returns a socket that waits @patience seconds for the source, 0 = the default. */
int tcp_connect(struct paxosnl *nl, const char *name, const struct paxosnl_address *to,
		int patience)
{
	const union tcp_address remote = tcp_address(to, to->port);
	const int fd = sandbox_root() ? local_connect(nl, name, to) : tcp_bind_as_node(nl, name);

	if (fd < 0)
		return fd;
	tcp_set_patience(fd, patience);
	return !sandbox_root() && connect(fd, &remote.any, sizeof(remote)) ? tcp_fail(fd) : fd;
}

/* Get the address of a connection's other end. The port of @address stays. */
int tcp_peer_address(int fd, struct paxosnl_address *address)
{
	union tcp_address peer = { .any.sa_family = 0 };
	socklen_t length = sizeof(peer);

	if (getpeername(fd, &peer.any, &length))
		return -errno;
	address_from_socket(&peer.any, address->port, address);
	return 0;
}

/* Like tcp_bind(), at any address. */
static int tcp_bind_anywhere(int family, const struct paxosnl_path *path)
{
	const int fd = tcp_socket(family);

	return fd >= 0 && path && tcp_take_path(fd, family, path) ? tcp_fail(fd) : fd;
}

/* Begin a connection. The socket never blocks. */
int tcp_connect_begin(const struct tcp_caller *from, const struct paxosnl_address *to)
{
	const union tcp_address remote = tcp_address(to, to->port);
	int fd;

	if (sandbox_root())
		return from->st ? local_connect(from->st->nl, from->st->name, to) : -EHOSTUNREACH;
	fd = from->st ? tcp_bind_as_node(from->st->nl, from->st->name) :
			tcp_bind_anywhere(to->family, from->path);
	if (fd < 0)
		return fd;
	fcntl(fd, F_SETFL, O_NONBLOCK);
	return connect(fd, &remote.any, sizeof(remote)) && errno != EINPROGRESS ? tcp_fail(fd) : fd;
}

/* The socket of tcp_connect_begin() is writable. Make it like that of tcp_connect(). */
int tcp_connect_end(int fd, int patience)
{
	int error = 0;

	getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){ sizeof(error) });
	fcntl(fd, F_SETFL, 0);
	tcp_set_patience(fd, patience);
	return -error;
}

static int tcp_member_cb(const struct paxosnl_member *member, void *data)
{
	struct tcp_peer *peer = data;
	struct paxosnl_address from = { peer->address.any.sa_family, member->address.port };

	if (from.family == AF_INET)
		from.v4 = peer->address.v4.sin_addr;
	else
		from.v6 = peer->address.v6.sin6_addr;
	if (!address_equal(&from, &member->address) ||
	    (peer->group_id && peer->group_id != member->group_id))
		return 0;
	snprintf(peer->group, sizeof(peer->group), "%s", member->group);
	return 1;
}

static bool tcp_is_member(struct paxosnl *nl, struct tcp_peer *peer)
{
	return paxosnl_member_dump(nl, NULL, tcp_member_cb, peer) > 0;
}

/* A name that begins with a dot belongs to the probe of a restore. */
static int tcp_group_cb(const struct paxosnl_group *group, void *data)
{
	struct tcp_peer *peer = data;

	if (group->id != peer->group_id || *group->name == '.')
		return 0;
	snprintf(peer->group, sizeof(peer->group), "%s", group->name);
	peer->runs = group->state != PAXOS_STATE_CONFIGURED;
	return 1;
}

/* Returns false if it is not known whether this host has the group that @peer asks for. */
static bool tcp_find_group(struct paxosnl *nl, struct tcp_peer *peer)
{
	int rc;

	*peer->group = '\0';
	rc = paxosnl_group_dump(nl, tcp_group_cb, peer);
	return rc > 0 || (!rc && !paxosnl_interrupted(nl));
}

static int tcp_tell_presence(int fd, bool runs)
{
	struct presence_answer answer = { .runs = htobe64(runs) };

	memcpy(answer.magic, PRESENCE_MAGIC, sizeof(answer.magic));
	return send(fd, &answer, sizeof(answer), MSG_NOSIGNAL) < 0 ? EXIT_USAGE : EXIT_DONE;
}

/*
 * The listener may belong to another group, so take the marks of the group that @peer asks for.
 * Refuse a group on another device, because its member is another host with the same address.
 */
static bool tcp_adopt(int fd, struct paxosnl *nl, const struct tcp_peer *peer)
{
	struct paxosnl_group group;
	struct paxosnl_path path = { .size = sizeof(path) };

	if (paxosnl_group_get(nl, peer->group, &group))
		return false;
	paxosnl_group_path(nl, &path);
	return !strcmp(path.dev, peer->dev) && !tcp_mark(fd, peer->address.any.sa_family, &path);
}

/*
 * Serve one connection, in a process of its own. The hello names the group, so the limit on the
 * files comes after it, and the listener, which reads nothing, has none. Returns an exit code.
 */
static int tcp_serve(int fd, struct tcp_peer *peer)
{
	const struct timeval silent = { TCP_PAUSE_S, 0 };
	struct transfer t = { .fd = fd };
	struct transfer_hello hello;
	struct paxosnl *nl;
	struct store st;
	int rc;

	setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &silent, sizeof(silent));
	alarm(TCP_GREET_S);
	if (transfer_read(&t, &hello, sizeof(hello)) || paxosnl_open(&nl))
		return EXIT_USAGE;
	peer->group_id = be32toh(hello.group);
	if (!memcmp(hello.magic, PRESENCE_MAGIC, sizeof(hello.magic)))
		return tcp_find_group(nl, peer) ? tcp_tell_presence(fd, peer->runs) : EXIT_USAGE;
	t.stranger = !tcp_is_member(nl, peer);
	if ((t.stranger && !(tcp_find_group(nl, peer) && peer->runs)) || !tcp_adopt(fd, nl, peer) ||
	    store_init(&st, nl, peer->group) || confine_to_store(st.dir))
		return EXIT_REFUSED;
	rc = tcp_answerer(&t, &st, &hello);
	/* Strangers must not fill the service's log. */
	if (t.stranger)
		return rc ? EXIT_REFUSED : EXIT_DONE;
	if (!rc) {
		report_mended(peer->group, TROUBLE_SEND);
		return EXIT_DONE;
	}
	rc = fail("cannot send the snapshot of \"%s\": %s", peer->group,
		  rc == -EBADMSG || rc == -EPROTONOSUPPORT ? paxosnl_error(nl) : strerror(-rc));
	report_trouble(peer->group, TROUBLE_SEND, fail_last());
	return rc;
}

/* Like fork(), but the child ends with its parent. */
pid_t tcp_fork(void)
{
	const pid_t parent = getpid(), child = fork();

	if (!child && (prctl(PR_SET_PDEATHSIG, SIGKILL) || getppid() != parent))
		_exit(EXIT_USAGE);
	return child;
}

/* Returns the number of processes that still run. */
static int tcp_reap(struct tcp_servers *servers)
{
	int i, left = 0;

	for (i = 0; i < servers->count; i++)
		if (!waitpid(servers->each[i].pid, NULL, WNOHANG))
			servers->each[left++] = servers->each[i];
	servers->count = left;
	return left;
}

/*
 * Returns true if there is room for another connection.
 *
 * Any user on a member's host can open connections and send nothing on them. Such connections would
 * fill all places and block real transfers. So if there is no room, end the server
 * processes that have waited longer than TCP_HELLO_MS for a valid first message (struct
 * transfer_hello).
 */
static bool tcp_make_room(struct tcp_servers *servers)
{
	const int left = tcp_reap(servers);
	int i;

	for (i = 0; left == servers->limit && i < left; i++)
		if (now_ms() - servers->each[i].began > TCP_HELLO_MS)
			kill(servers->each[i].pid, TRANSFER_EVICT);
	return left < servers->limit;
}

/* Strangers have places of their own, so that they cannot keep a member out. */
static void tcp_accept(struct paxosnl *nl, int listener, const char *dev,
		       struct tcp_servers *members, struct tcp_servers *strangers)
{
	struct tcp_peer peer = { .dev = dev };
	socklen_t length = sizeof(peer.address);
	const int fd = sandbox_root() ? local_accept(listener, &peer.address.v4) :
					accept(listener, &peer.address.any, &length);
	struct tcp_servers *servers;
	pid_t child = -1;
	char first;

	if (fd < 0)
		return;
	/* A check of the health only connects and closes, which is not worth a process. */
	if (!recv(fd, &first, 1, MSG_PEEK | MSG_DONTWAIT)) {
		close(fd);
		return;
	}
	servers = tcp_is_member(nl, &peer) ? members : strangers;
	if (servers == members || tcp_make_room(strangers))
		child = tcp_fork();
	if (!child) {
		close(listener);
		_exit(tcp_serve(fd, &peer));
	}
	close(fd);
	if (child < 0)
		return;
	servers->each[servers->count].pid = child;
	servers->each[servers->count++].began = now_ms();
}

static int tcp_sharer_cb(const struct paxosnl_group *other, void *data)
{
	const struct paxosnl_group *own = data;

	return other->id != own->id && address_equal(&other->local, &own->local);
}

/*
 * Open the listening socket. @before is the result of the previous attempt. An error is printed
 * only if it differs from @before. Groups with one address and port share a listener.
 */
static int tcp_open_listener(struct paxosnl *nl, const char *name, struct paxosnl_group *group,
			     const struct paxosnl_path *path, int before)
{
	int fd = sandbox_root() ? local_listen(&group->local) :
				  tcp_bind(&group->local, group->local.port, path);
	char text[ADDRESS_MAX];

	/* Accept a connection when its first bytes or its end have come, or after a second. */
	if (fd >= 0)
		tcp_set(fd, IPPROTO_TCP, TCP_DEFER_ACCEPT, 1);
	if (fd >= 0 && listen(fd, TCP_SERVERS))
		fd = tcp_fail(fd);
	if (fd >= 0 || (fd == -EADDRINUSE && paxosnl_group_dump(nl, tcp_sharer_cb, group) > 0)) {
		report_mended(name, TROUBLE_LISTEN);
		return fd >= 0 ? fd : -EALREADY;
	}
	fail_quietly(fd == before);
	fail("cannot listen at %s: %s", address_format(&group->local, text), strerror(-fd));
	report_trouble(name, TROUBLE_LISTEN, fail_last());
	fail_quietly(false);
	return fd;
}

static int tcp_run_listener(const char *name)
{
	struct pollfd listener = { .fd = -EBADF, .events = POLLIN };
	struct paxosnl_address local = { .family = 0 };
	struct tcp_servers servers = { .limit = TCP_SERVERS };
	struct tcp_servers strangers = { .limit = TCP_STRANGERS };
	unsigned int bound = 0, ifindex;
	struct paxosnl_group group;
	struct paxosnl_path path = { .size = sizeof(path) };
	struct paxosnl *nl;
	sigset_t none;

	/*
	 * These signals must end a server, even if they were ignored or blocked when the helper was
	 * started.
	 */
	signal(SIGALRM, SIG_DFL);
	signal(TRANSFER_EVICT, SIG_DFL);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	if (paxosnl_open(&nl))
		return EXIT_USAGE;
	while (!paxosnl_group_get(nl, name, &group)) {
		paxosnl_group_path(nl, &path);
		/* A device that was deleted and made again has a new index. */
		ifindex = *path.dev ? if_nametoindex(path.dev) : 0;
		if (listener.fd < 0 || !address_equal(&local, &group.local) || ifindex != bound ||
		    tcp_mark(listener.fd, local.family, &path)) {
			if (listener.fd >= 0)
				close(listener.fd);
			local = group.local;
			bound = ifindex;
			listener.fd = tcp_open_listener(nl, name, &group, &path, listener.fd);
		}
		tcp_reap(&strangers);
		if (!tcp_make_room(&servers))
			poll(NULL, 0, 20);
		else if (poll(&listener, 1, 1000) > 0)
			tcp_accept(nl, listener.fd, path.dev, &servers, &strangers);
	}
	return EXIT_REFUSED;
}

/* Start a process that serves snapshots. Returns its id or a negative errno. */
int tcp_listen(const char *group, tcp_answer answer)
{
	const pid_t child = tcp_fork();

	tcp_answerer = answer;
	if (!child)
		_exit(tcp_run_listener(group));
	return child < 0 ? -errno : child;
}
