// SPDX-License-Identifier: GPL-2.0
/*
 * Measures the time in ns from the loss of the leader until the next commit:
 *
 *   pause paxos LEADER GROUP    at a node that does not lead
 *   pause etcd LEADER MS        the same; repeats its Put every MS ms
 *   pause raft US PREFIX        node I creates the socket PREFIXI when it leads; looks every US us
 *
 * The program commits a value, and then runs the commands of tc in /tmp/cut.LEADER at the leader.
 */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <paxosnl.h>

#include "clock.h"
#include "target.h"

#define NODES	3

static const uint8_t value[64];
static uint64_t sent;

void die(const char *what)
{
	fprintf(stderr, "pause: %s\n", what);
	exit(1);
}

const uint8_t *value_bytes(uint64_t number)
{
	(void)number;
	return value;
}

/* Wait until tc has run all earlier commands. */
static void await_tc(FILE *tc, int answers, int leader)
{
	char line[256];

	fprintf(tc, "qdisc show dev to%d\n", leader % NODES + 1);
	if (fflush(tc) || read(answers, line, sizeof(line)) <= 0)
		die("cannot cut the leader off");
}

/*
 * Returns the time of the cut, which falls at a random point between two heartbeats. tc starts
 * before that, because its start and its end take milliseconds.
 */
static uint64_t silence(int leader)
{
	char text[256];
	FILE *cut, *tc;
	uint64_t began;
	int answers[2];
	size_t length;

	if (pipe(answers))
		die("cannot make a pipe");
	snprintf(text, sizeof(text), "exec tc -n n%d -batch - >/proc/self/fd/%d", leader,
		 answers[1]);
	tc = popen(text, "w");
	close(answers[1]);
	snprintf(text, sizeof(text), "/tmp/cut.%d", leader);
	cut = fopen(text, "r");
	if (!tc || !cut)
		die("cannot cut the leader off");
	length = fread(text, 1, sizeof(text), cut);
	fclose(cut);
	await_tc(tc, answers[0], leader);
	srandom((unsigned int)clock_now());
	usleep(20000 + (useconds_t)(random() % 100000));
	began = clock_now();
	fwrite(text, 1, length, tc);
	await_tc(tc, answers[0], leader);
	return began;
}

static void append(struct paxosnl_log *log)
{
	if (paxosnl_log_append(log, NULL, value, sizeof(value), NULL))
		die(paxosnl_log_error(log));
}

static uint64_t pause_paxos(int leader, const char *group)
{
	struct paxosnl_log *log;
	uint64_t began;

	if (paxosnl_log_open(&log, group))
		die(paxosnl_log_error(log));
	append(log);
	began = silence(leader);
	append(log);
	return clock_now() - began;
}

static void put(int signal)
{
	(void)signal;
	sent += target_etcd.submit(sent, 1, sizeof(value));
}

/* etcd holds a Put that it forwarded to a lost leader for seconds, so do not wait for answers. */
static uint64_t pause_etcd(int leader, int ms)
{
	uint64_t done[TARGET_MANY], began;

	target_etcd.open("127.0.0.1");
	put(0);
	target_etcd.reap(done);
	began = silence(leader);
	etcd_may_refuse = true;
	signal(SIGALRM, put);
	ualarm(1, ms * 1000);
	target_etcd.reap(done);
	return clock_now() - began;
}

/* libraft forwards nothing, so commit at a leader other than @old. Returns that leader. */
static int commit_raft(const char *prefix, int us, int old)
{
	uint64_t done[TARGET_MANY];
	char path[64];
	int node;

	for (node = 1; ; node = node % NODES + 1) {
		snprintf(path, sizeof(path), "%s%d", prefix, node);
		if (node != old && !access(path, F_OK))
			break;
		if (node == NODES)
			usleep(us);
	}
	/* The socket has a name a moment before it listens. */
	usleep(100);
	target_raft.open(path);
	target_raft.submit(0, 1, sizeof(value));
	target_raft.reap(done);
	return node;
}

static uint64_t pause_raft(int us, const char *prefix)
{
	const int leader = commit_raft(prefix, us, 0);
	const uint64_t began = silence(leader);

	commit_raft(prefix, us, leader);
	return clock_now() - began;
}

int main(int argc, char **argv)
{
	uint64_t ns;

	if (argc != 4)
		die("usage: pause { paxos | etcd | raft } NUMBER WORD");
	clock_check();
	if (!strcmp(argv[1], "paxos"))
		ns = pause_paxos(atoi(argv[2]), argv[3]);
	else if (!strcmp(argv[1], "etcd"))
		ns = pause_etcd(atoi(argv[2]), atoi(argv[3]));
	else
		ns = pause_raft(atoi(argv[2]), argv[3]);
	printf("%ju\n", ns);
	return 0;
}
