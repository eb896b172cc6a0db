// SPDX-License-Identifier: GPL-2.0
/* Starts and stops the nodes, and runs their loop. */
#include <sys/un.h>
#include <unistd.h>

#include "../paxosctl/sandbox/nodes.h"
#include "control/config.h"
#include "control/peer.h"
#include "free.h"
#include "group/stats.h"
#include "group/timer.h"
#include "input/journal_work.h"
#include "memory/scratch.h"
#include "output/notify.h"
#include "run.h"
#include "sandbox.h"

#define GROUP_ID	1
#define ADDRESSES	0xc0000200	/* 192.0.2.0/24, which no host has */
#define EVENTS		32
#define ROUNDS		16	/* of datagrams and writes, before the programs get a turn */
#define QUIET_MS	500	/* without a write, after which the nodes rest */
#define REST_MS		250	/* longest sleep then */

#define for_each_node(net)	for (net = nodes; net < nodes + config.count; net++)

static struct nodes_config config;
static struct net *nodes;
static u8 key[PAXOS_KEY_LEN];
static int epoll;
static u64 written_at;

int source_watch(struct source *s, u32 events)
{
	struct epoll_event e = { events, { .ptr = s } };

	return epoll_ctl(epoll, EPOLL_CTL_MOD, s->fd, &e) &&
	       epoll_ctl(epoll, EPOLL_CTL_ADD, s->fd, &e) ? -errno : 0;
}

void source_close(struct source *s)
{
	epoll_ctl(epoll, EPOLL_CTL_DEL, s->fd, NULL);
	close(s->fd);
}

struct net *node_find(u8 id)
{
	return id <= config.count ? &nodes[id - 1] : NULL;
}

static struct paxos_addr node_address(const struct net *net)
{
	return (struct paxos_addr){
		AF_INET, htons(PAXOS_DEFAULT_PORT), { htonl(ADDRESSES + net->id) },
	};
}

static int node_start(struct net *net, struct netlink_ext_ack *extack)
{
	const struct paxos_group_params params = {
		.id = GROUP_ID, .name = config.name, .node = net->id, .local = node_address(net),
		.role = PAXOS_ROLE_VOTER, .log_size = config.log_size, .key = key, .journal = true,
		.trimming = { config.trim_policy, config.keep }, .scrub = &net->scrub,
		.encrypt = !config.plaintext, .plaintext = config.plaintext,
	};
	int error = paxos_group_add(&net->home, &params, extack);
	struct paxos_addr addr;
	struct net *other;

	for_each_node(other) {
		addr = node_address(other);
		if (!error && other != net)
			error = paxos_peer_add(net->group, other->id, params.role, &addr, extack);
	}
	if (net->group)
		paxos_notify_group(net->group);
	return error;
}

static void node_stop(struct net *net)
{
	struct paxos_group *group = net->group;

	net->scrub = group->scrub.interval;
	store_settle(net);
	paxos_group_get(group);
	paxos_group_del(group, NULL);
	paxos_notify_group_del(net, group);
	paxos_store_close(group);
	paxos_group_put(group);
}

/* The file tells the tool, and the processes that transfer snapshots. */
static int node_mark(struct net *net, bool *flag, const char *file, bool on)
{
	const int fd = on ? openat(net->dir, file, O_CREAT | O_CLOEXEC, 0600) : -1;

	if (on ? fd < 0 || close(fd) : unlinkat(net->dir, file, 0) && errno != ENOENT)
		return -errno;
	*flag = on;
	return 0;
}

int node_control(struct net *net, enum sandbox_op op, struct netlink_ext_ack *extack)
{
	switch (op) {
	case SANDBOX_OP_CUT:
	case SANDBOX_OP_LAG:
	case SANDBOX_OP_HEAL:
		if (op == SANDBOX_OP_LAG && net->group)
			paxos_group_step(net->group,
					 &(struct paxos_event){ .type = PAXOS_EVENT_RESIGN });
		return node_mark(net, &net->cut, SANDBOX_CUT, op == SANDBOX_OP_CUT) ? :
		       node_mark(net, &net->lags, SANDBOX_LAG, op == SANDBOX_OP_LAG);
	case SANDBOX_OP_STOP:
		if (net->group)
			node_stop(net);
		channels_signal();
		return 0;
	case SANDBOX_OP_START:
		return net->group ? 0 : node_start(net, extack);
	default:
		return -EOPNOTSUPP;
	}
}

static int node_open(struct net *net)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	char id[] = { '0' + net->id, '\0' };
	struct source *s = &net->listener;

	net->scrub = PAXOS_SCRUB_DEFAULT;
	net->home.net = net;
	net->home.stats = paxos_stats_alloc();
	sandbox_path(address.sun_path, id, "");
	net->dir = open(address.sun_path, O_DIRECTORY | O_CLOEXEC);
	net->file = openat(net->dir, "journal", O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (!net->home.stats || net->file < 0)
		return -errno;
	sandbox_path(address.sun_path, id, SANDBOX_SOCKET);
	s->fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	s->ready = handle_accept;
	if (s->fd < 0 || bind(s->fd, (struct sockaddr *)&address, sizeof(address)) ||
	    listen(s->fd, SOMAXCONN))
		return -errno;
	return source_watch(s, EPOLLIN);
}

const char *nodes_open(const struct nodes_config *given, int wake)
{
	static struct netlink_ext_ack extack;
	static struct source waker;
	struct net *net;
	int error;

	/* The buffers are not static, because other commands lock all of the tool's memory. */
	nodes = calloc(given->count, sizeof(*nodes));
	paxos_scratches = calloc(1, sizeof(*paxos_scratches));
	if (!nodes || !paxos_scratches || channels_open())
		return strerror(ENOMEM);
	config = *given;
	get_random_bytes(key, sizeof(key));
	epoll = epoll_create1(EPOLL_CLOEXEC);
	waker.fd = wake;
	error = epoll < 0 ? -errno : source_watch(&waker, EPOLLIN);
	for_each_node(net)
		net->id = net - nodes + 1;
	for_each_node(net)
		error = error ? : node_open(net) ? : node_start(net, &extack);
	return error ? extack._msg ? : strerror(-error) : NULL;
}

/* Returns the time of the node's next work. */
static u64 node_work(struct net *net, u64 now)
{
	struct paxos_group *group = net->group;

	/* The core refuses this until it has heard of all voters. */
	if (net == nodes && group->core.state == PAXOS_STATE_CONFIGURED)
		paxos_group_step(group, &(struct paxos_event){ .type = PAXOS_EVENT_INIT });
	if (group->armed <= now)
		paxos_group_step(group, &(struct paxos_event){ .type = PAXOS_EVENT_TICK });
	if (store_deadline(net) <= now) {
		store_write(net);
		written_at = now;
	}
	if (group->refill.pending) {
		group->refill.pending = false;
		paxos_run_refill(&group->refill);
	}
	return min(group->armed, store_deadline(net));
}

/* Do only heartbeats need the clock? A long sleep slows it down, see ktime_get_boottime(). */
static bool nodes_may_rest(u64 now)
{
	const struct net *net;

	for_each_node(net)
		if (!net->group || net->cut || net->lags || net->group->core.barriers.first ||
		    net->group->core.submissions.count || net->group->core.log.prefix !=
		    nodes->group->core.log.prefix)
			return false;
	return now > written_at + QUIET_MS && nodes_are_ready();
}

/* Returns the ms until the next work. */
static int nodes_work(void)
{
	struct net *net;
	u64 now, due, at;
	int round;

	for (round = 0; round < ROUNDS; round++) {
		now = paxos_timer_now();
		due = now + TURN_MS;
		for_each_node(net) {
			at = net->group ? node_work(net, now) : U64_MAX;
			due = min(due, at);
		}
		if (!network_deliver() && due > now)
			return nodes_may_rest(now) ? REST_MS : due - now;
	}
	return 0;
}

bool nodes_turn(void)
{
	const int timeout = nodes_work();
	struct epoll_event events[EVENTS];
	bool woken = false;
	struct source *s;
	int n, i;

	channels_signal();
	n = epoll_wait(epoll, events, EVENTS, timeout);
	for (i = 0; i < n; i++) {
		s = events[i].data.ptr;
		if (s->ready)
			s->ready(s, events[i].events);
		else
			woken = true;
	}
	return woken;
}

bool nodes_are_ready(void)
{
	const struct net *net;

	for_each_node(net)
		if (net->group->core.state != PAXOS_STATE_VOTING || !net->group->core.leader.ballot)
			return false;
	return true;
}
