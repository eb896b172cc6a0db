// SPDX-License-Identifier: GPL-2.0
/*
 * Asks the other voters' services for their last writes, as "cluster status" does. The connections
 * also measure the round trips, which a follower's module does rarely, and a leader's under load.
 */
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "observe.h"
#include "peer/status.h"

#define DEADLINE_MS	1500
#define QUESTION_S	6	/* the life of a child */
#define ANSWER_FD	(STDERR_FILENO + 1)

struct host_answer {
	uint32_t node;
	uint32_t write_time;	/* see struct status */
	uint64_t round_trip;	/* 0 = not known */
};

static void ask_host(const char *group, uint32_t node)
{
	struct transfer t = { .fd = -1 };
	struct paxosnl_member member;
	struct host_answer answer;
	struct status status;
	struct paxosnl *nl;
	struct store st;

	if (paxosnl_open(&nl) || paxosnl_member_get(nl, group, node, &member) ||
	    store_init(&st, nl, group))
		return;
	t.fd = tcp_connect(nl, group, &member.address, 0);
	if (t.fd < 0 || status_ask(&t, &st) || status_receive(&t, node, &status))
		return;
	answer = (struct host_answer){ node, status.write_time, transfer_round_trip(&t) };
	/* A helper reports a connection that ends before its second answer. */
	if (write(ANSWER_FD, &answer, sizeof(answer)) == sizeof(answer))
		(void)status_receive(&t, node, &status);
}

/* A question may hang. Its process keeps only @answers, so no reader of the output waits for it. */
static void ask_in_child(const char *group, uint32_t node, int answers)
{
	int null, fd;

	if (fork())
		return;
	dup2(answers, ANSWER_FD);
	null = open("/dev/null", O_RDWR);
	for (fd = 0; fd <= STDERR_FILENO; fd++)
		dup2(null, fd);
	syscall(SYS_close_range, ANSWER_FD + 1, ~0u, 0);
	signal(SIGALRM, SIG_DFL);
	alarm(QUESTION_S);
	ask_host(group, node);
	_exit(EXIT_DONE);
}

static void take_answer(struct voter_figures *v, const struct host_answer *answer)
{
	v->no_journal = answer->write_time == STATUS_NONE;
	if (!v->no_journal)
		v->last_write = 1000ULL * answer->write_time;
	v->idle_trip = answer->round_trip;
	if (v->trip_is_old && answer->round_trip) {
		v->trip = answer->round_trip;
		v->trip_is_old = false;
	}
}

/* A voter that does not answer in time keeps its figures. */
void bench_ask_hosts(const char *group, struct figures *f)
{
	const uint64_t end = now_ms() + DEADLINE_MS;
	struct host_answer answer;
	int answers[2];
	uint32_t node;
	uint64_t now;

	if (pipe(answers))
		return;
	for (node = 1; node <= PAXOS_NODE_MAX; node++)
		if (f->voter[node - 1].votes)
			ask_in_child(group, node, answers[1]);
	close(answers[1]);
	while ((now = now_ms()) < end &&
	       poll(&(struct pollfd){ answers[0], POLLIN }, 1, (int)(end - now)) > 0 &&
	       read(answers[0], &answer, sizeof(answer)) == sizeof(answer))
		take_answer(&f->voter[answer.node - 1], &answer);
	close(answers[0]);
	while (waitpid(-1, NULL, WNOHANG) > 0)
		;
}
