// SPDX-License-Identifier: GPL-2.0
/* Tests when a host refuses values to keep, and how a writer learns of it. */
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "driver/gate.h"
#include "logic/kept.h"
#include "netlink/nl.h"
#include "tap.h"

static const struct limit_host roomy = {
	.setting = 1000, .bytes = 100, .free = 5000, .reserve = 50,
};

static const struct limit_host cramped = {
	.setting = 1000, .bytes = 100, .free = 50, .reserve = 50,
};

static struct paxosnl nl;

static enum limit_verdict judge(const struct limit_host *h, uint64_t all, uint64_t up,
				uint64_t full)
{
	return limit_judge(h, &(struct limit_voters){ .all = all, .up = up, .full = full });
}

static void room_is_the_lesser_of_setting_and_disk(void)
{
	struct limit_host h = roomy;

	check(limit_room(&h) == 900 && limit_of(&h) == 1000);
	h.free = 51;
	check(limit_room(&h) == 1 && limit_of(&h) == 101);
	h.free = 10;
	check(!limit_room(&h) && limit_of(&h) == 100);
	h = (struct limit_host){ .setting = 1000, .bytes = 1200, .free = UINT64_MAX };
	check(!limit_room(&h) && limit_of(&h) == 1000);
}

static void own_setting_refuses_whatever_the_others_have(void)
{
	struct limit_host h = roomy;

	h.bytes = 999;
	check(judge(&h, 7, 7, 0) == LIMIT_OPEN);
	h.bytes = 1000;
	check(judge(&h, 7, 7, 1) == LIMIT_SETTING);
	check(judge(&h, 6, 7, 1) == LIMIT_SETTING);
}

static void full_disk_refuses_only_without_a_majority_that_has_room(void)
{
	check(judge(&cramped, 7, 7, 1) == LIMIT_OPEN);
	check(judge(&cramped, 7, 7, 3) == LIMIT_VOTERS);
	check(judge(&cramped, 7, 3, 1) == LIMIT_VOTERS);
	check(judge(&cramped, 1, 1, 1) == LIMIT_VOTERS);
	check(judge(&roomy, 7, 7, 6) == LIMIT_VOTERS);
	check(judge(&roomy, 15, 15, 8) == LIMIT_OPEN);
	check(judge(&roomy, 15, 15, 12) == LIMIT_VOTERS);
	check(judge(&roomy, 31, 31, 24) == LIMIT_OPEN);
}

static void silent_voters_and_full_learners_refuse_nothing(void)
{
	check(judge(&roomy, 7, 1, 0) == LIMIT_OPEN);
	check(judge(&cramped, 14, 3, 1) == LIMIT_OPEN);
	/* A learner's room does not count either. */
	check(judge(&roomy, 14, 15, 6) == LIMIT_VOTERS);
}

static void members_are_asked_only_if_their_answer_may_matter(void)
{
	struct limit_survey s = { .least = 1000, .log_size = 100, .is_round = true };

	check(!limit_asks_again(&s, LIMIT_OPEN) && !limit_asks_again(&s, LIMIT_SETTING));
	check(limit_asks_again(&s, LIMIT_VOTERS));
	s.has_decided = true;
	check(!limit_asks_again(&s, LIMIT_OPEN));
	s.least = 99;
	check(limit_asks_again(&s, LIMIT_OPEN));
	s = (struct limit_survey){ .least = 1000, .grown = 500, .log_size = 100, .is_round = true };
	check(limit_asks_again(&s, LIMIT_OPEN));
	s.is_round = false;
	check(!limit_asks_again(&s, LIMIT_OPEN));
	s.grown++;
	check(limit_asks_again(&s, LIMIT_OPEN));
}

/* The lock on the summary must belong to another process. */
static pid_t publish(const struct kept_summary *s)
{
	int ready[2];
	pid_t pid;
	char byte;

	check(!pipe(ready));
	pid = fork();
	if (!pid) {
		alarm(60);
		if (!summary_write(summary_create("g"), s) && write(ready[1], "", 1) == 1)
			pause();
		_exit(1);
	}
	close(ready[1]);
	check(read(ready[0], &byte, 1) == 1);
	close(ready[0]);
	return pid;
}

static void end(pid_t pid)
{
	kill(pid, SIGKILL);
	waitpid(pid, NULL, 0);
}

static int pass(const char *own, uint32_t kind, const char *topic)
{
	return gate_check(&(struct gate){ .own = own }, &nl, "g", kind, topic);
}

static void refusal_hits_only_values_to_keep(void)
{
	const pid_t pid = publish(&(struct kept_summary){
		.verdict = LIMIT_SETTING, .covered = topics_key("app"),
	});

	check(pass(NULL, PAXOS_KIND_VALUE, NULL) == -EDQUOT);
	check(pass(NULL, PAXOS_KIND_TOPIC, "news") == -EDQUOT);
	check(pass("new", PAXOS_KIND_TOPIC, "news") == -EDQUOT);
	check(!pass(NULL, PAXOS_KIND_LOCK, NULL));
	check(!pass(NULL, PAXOS_KIND_TOPIC, "app"));
	check(!pass(NULL, PAXOS_KIND_TOPIC, BENCH_TOPIC));
	check(!pass("", PAXOS_KIND_VALUE, NULL));
	check(!pass(PAXOSNL_ALL_TOPICS, PAXOS_KIND_TOPIC, "news"));
	end(pid);
}

static void refusal_ends_with_its_helper(void)
{
	const pid_t pid = publish(&(struct kept_summary){ .verdict = LIMIT_VOTERS });

	check(pass(NULL, PAXOS_KIND_VALUE, NULL) == -EDQUOT);
	end(pid);
	check(!pass(NULL, PAXOS_KIND_VALUE, NULL));
}

static void fast_writer_is_checked_by_its_bytes(void)
{
	const uint64_t now = nl_now();
	struct gate g = { .own = NULL };
	size_t bytes = 0;

	check(gate_is_due(&g, now, 0) && !gate_check(&g, &nl, "none", PAXOS_KIND_VALUE, NULL));
	check(gate_is_due(&(struct gate){ .open_until = g.open_until }, g.read_at, 0));
	while (!gate_is_due(&g, g.read_at - 100000, 1000))
		bytes += 1000;
	check(bytes > 300000 && bytes < 400000);
}

int main(void)
{
	char root[] = "/tmp/paxos-limit-XXXXXX";

	if (!mkdtemp(root) || chdir(root) || setenv("PAXOS_RUN_DIR", root, 1))
		return 1;
	run(room_is_the_lesser_of_setting_and_disk);
	run(own_setting_refuses_whatever_the_others_have);
	run(full_disk_refuses_only_without_a_majority_that_has_room);
	run(silent_voters_and_full_learners_refuse_nothing);
	run(members_are_asked_only_if_their_answer_may_matter);
	run(refusal_hits_only_values_to_keep);
	run(refusal_ends_with_its_helper);
	run(fast_writer_is_checked_by_its_bytes);
	unlink("g/.kept");
	rmdir("g");
	rmdir(root);
	return finish();
}
