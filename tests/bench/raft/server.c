// SPDX-License-Identifier: GPL-2.0
/*
 * raft-server NODE NODES DIRECTORY SOCKET [HEARTBEAT TIMEOUT]: a node of a cluster on Debian's
 * libraft, with the library's own network and storage. Node 1 leads, and serves one client on
 * SOCKET, with the messages of the twin. Each value is one entry. Like the twin, the server makes
 * no snapshots. With the two times in ms, any node may lead and serve.
 */
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <raft.h>
#include <raft/uv.h>

#include "../twin/client.h"

/* Debian 12 has libraft 0.15, without RAFT_VERSION_NUMBER. Debian 13's takes one entry a call. */
#ifdef RAFT_VERSION_NUMBER
#define APPLY_MAX	1
static struct raft_uv_transport transport = { .version = 1 };
#else
#define APPLY_MAX	CLIENT_VALUES
static struct raft_uv_transport transport;
#endif

static struct raft raft;
static struct client_chosen chosen = { .first = 1 };	/* applied, but not reported yet */
static const char *path;
static int client;

static void die(const char *what)
{
	perror(what);
	exit(1);
}

static void check(int rc, const char *what)
{
	if (!rc)
		return;
	fprintf(stderr, "raft-server: %s: error %d: %s\n", what, rc, raft_errmsg(&raft));
	exit(1);
}

static int apply(struct raft_fsm *fsm, const struct raft_buffer *buf, void **result)
{
	(void)fsm;
	(void)buf;
	*result = NULL;
	chosen.count++;
	return 0;
}

static void applied(struct raft_apply *request, int status, void *result)
{
	(void)result;
	check(status, "apply");
	free(request);
}

static void submit(const uint8_t *bytes, unsigned int count, size_t length)
{
	struct raft_apply *request = calloc(1, sizeof(*request));
	struct raft_buffer bufs[APPLY_MAX];
	unsigned int i;

	for (i = 0; i < count; i++) {
		bufs[i] = (struct raft_buffer){ raft_malloc(length), length };
		if (!request || !bufs[i].base)
			die("malloc");
		memcpy(bufs[i].base, bytes + i * length, length);
	}
	check(raft_apply(&raft, request, bufs, count, applied), "submit");
}

/* Read all waiting messages, so that their values share a write. */
static void receive(uv_poll_t *poll, int status, int events)
{
	static uint8_t message[CLIENT_MAX];
	struct client_submit head;
	unsigned int i, step;
	ssize_t n;

	(void)poll;
	(void)events;
	check(status, "poll");
	while ((n = recv(client, message, sizeof(message), MSG_DONTWAIT)) > 0) {
		memcpy(&head, message, sizeof(head));
		check((size_t)n != sizeof(head) + (size_t)head.count * head.length, "message");
		for (i = 0; i < head.count; i += step) {
			step = head.count - i < APPLY_MAX ? head.count - i : APPLY_MAX;
			submit(message + sizeof(head) + i * head.length, step, head.length);
		}
	}
	if (!n)
		exit(0);
}

/* Runs before the loop sleeps, so one message reports all values of an iteration. */
static void report(uv_prepare_t *prepare)
{
	(void)prepare;
	if (!chosen.count)
		return;
	if (send(client, &chosen, sizeof(chosen), MSG_NOSIGNAL) < 0)
		die("send");
	chosen.first += chosen.count;
	chosen.count = 0;
}

/* The client is already trying to connect, so accept() blocks only for a moment. */
static void serve(uv_timer_t *timer)
{
	struct sockaddr_un addr = { .sun_family = AF_UNIX };
	static uv_prepare_t prepare;
	static uv_poll_t poll;
	int fd;

	if (raft_state(&raft) != RAFT_LEADER)
		return;
	uv_timer_stop(timer);
	snprintf(addr.sun_path, sizeof(addr.sun_path), "%s", path);
	fd = socket(AF_UNIX, SOCK_SEQPACKET, 0);
	if (fd < 0 || bind(fd, (struct sockaddr *)&addr, sizeof(addr)) || listen(fd, 1))
		die(path);
	client = accept(fd, NULL, NULL);
	if (client < 0)
		die("accept");
	chosen.count = 0;
	check(uv_poll_init(timer->loop, &poll, client) ? :
	      uv_poll_start(&poll, UV_READABLE, receive) ? :
	      uv_prepare_init(timer->loop, &prepare) ? : uv_prepare_start(&prepare, report), "uv");
}

static const char *address(int node)
{
	static char text[32];

	snprintf(text, sizeof(text), "10.0.0.%d:9000", node);
	return text;
}

int main(int argc, char **argv)
{
	static struct raft_fsm fsm = { .version = 1, .apply = apply };
	static struct raft_io io;
	uv_loop_t *loop = uv_default_loop();
	struct raft_configuration voters;
	uv_timer_t timer;
	int node, i;

	if (argc != 5 && argc != 7) {
		fputs("usage: see tests/bench/raft/server.c\n", stderr);
		return 1;
	}
	node = atoi(argv[1]);
	path = argv[4];
	check(raft_uv_tcp_init(&transport, loop), "transport");
	check(raft_uv_init(&io, loop, argv[3], &transport), argv[3]);
	check(raft_init(&raft, &io, &fsm, node, address(node)), "init");
	raft_configuration_init(&voters);
	for (i = atoi(argv[2]); i > 0; i--)
		check(raft_configuration_add(&voters, i, address(i), RAFT_VOTER), "voter");
	check(raft_bootstrap(&raft, &voters), "bootstrap");
	raft_set_snapshot_threshold(&raft, UINT_MAX);
	raft_set_election_timeout(&raft, node == 1 ? 2000 : 60000);
	if (argc == 7) {
		raft_set_heartbeat_timeout(&raft, atoi(argv[5]));
		raft_set_election_timeout(&raft, atoi(argv[6]));
	}
	check(raft_start(&raft), "start");
	check(uv_timer_init(loop, &timer), "uv");
	/* With short timeouts, the first leaders do not last. */
	if (argc == 7)
		check(uv_timer_start(&timer, serve, 1000, 1 + atoi(argv[6]) / 200), "uv");
	else if (node == 1)
		check(uv_timer_start(&timer, serve, 10, 10), "uv");
	return uv_run(loop, UV_RUN_DEFAULT);
}
