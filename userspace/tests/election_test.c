// SPDX-License-Identifier: GPL-2.0
/* Elections: when a candidate begins phase 1, and how it becomes the leader. */
#include <errno.h>
#include <string.h>

#include "logic/election.h"
#include "tap.h"

#define MS	1000ull
#define ROOM	1024
#define BALLOT(n, node)	((uint64_t)(n) << 17 | (node) << 1 | 1)

static struct election_report reports[ROOM];
static struct election e;
static struct election_outbox out;
static uint64_t now;
static unsigned int begun[ROOM + 16];	/* how often a value was proposed at an instance */

static void step(struct election_event event)
{
	election_step(&e, now, &event, &out);
}

static const struct election_action *did(enum election_action_type type)
{
	unsigned int i;

	for (i = 0; i < out.count; i++)
		if (out.actions[i].type == type)
			return &out.actions[i];
	return NULL;
}

static void group_with_prefix(uint64_t promised, uint64_t prefix)
{
	step((struct election_event){
		.type = ELECTION_GROUP,
		.group = { .node = 1, .quorum_1 = 3, .quorum_2 = 3, .timeout_min = 50 * MS,
			   .timeout_max = 100 * MS, .prefix = prefix, .promised = promised,
			   .votes = true },
	});
}

static void group(uint64_t promised)
{
	group_with_prefix(promised, 0);
}

static void member(uint32_t node, bool answered, uint64_t since, uint64_t follows)
{
	step((struct election_event){
		.type = ELECTION_MEMBER,
		.member = { node, true, answered, since, follows, 0 },
	});
}

static void leader(uint64_t ballot)
{
	step((struct election_event){ .type = ELECTION_LEADER, .leader = ballot });
}

/* Start node 1, which is one of five voters. The others have not answered yet. */
static void begin(unsigned int priority)
{
	now = 1000000 * MS;
	election_init(&e, 7, priority, reports, ROOM);
	election_start(&e, now, &out);
	check(did(ELECTION_LOOK));
	leader(0);
	group(0);
	check(e.phase == ELECTION_ASKING && did(ELECTION_ASK));
}

static void timer(void)
{
	now = election_wake(&e);
	step((struct election_event){ .type = ELECTION_TIMER });
}

static uint64_t wait_and_get(void)
{
	check(e.phase == ELECTION_WAITING);
	timer();
	check(did(ELECTION_LOOK_GROUP));
	group(0);
	check(e.phase == ELECTION_PREPARING && did(ELECTION_GET));
	return now;
}

static void ballot(uint64_t number, uint64_t next)
{
	step((struct election_event){
		.type = ELECTION_BALLOT,
		.ballot = { number, next, 5, 3, 3, 4 },
	});
}

static void page(uint32_t node, uint64_t from, uint64_t upto,
		 const struct paxosnl_vote *votes, size_t count)
{
	step((struct election_event){
		.type = ELECTION_PROMISE,
		.promise = { .ballot = e.ballot, .node = node, .from = from, .upto = upto,
			     .votes = votes, .count = count, .whole = upto == UINT64_MAX },
	});
}

static struct paxosnl_vote vote(uint64_t instance, uint64_t at, uint64_t value, bool chosen)
{
	return (struct paxosnl_vote){ .instance = instance, .ballot = at, .client = value,
				      .sequence = 1, .digest = value, .kind = PAXOS_KIND_VALUE,
				      .chosen = chosen };
}

static void chosen(uint64_t upto)
{
	step((struct election_event){
		.type = ELECTION_CHOSEN,
		.chosen = { .ballot = e.ballot, .upto = upto },
	});
}

static void prepares(void)
{
	begin(10);
	member(2, true, 0, 0);
	member(3, true, 0, 0);
	wait_and_get();
	ballot(BALLOT(2, 1), 5);
	check(did(ELECTION_PREPARE) && did(ELECTION_PREPARE)->instance == 5);
}

static void candidate_asks_until_a_quorum_has_no_leader(void)
{
	int i;

	begin(10);
	member(2, true, 0, 0);
	member(3, true, 0, BALLOT(1, 3));
	member(4, false, 0, 0);
	member(5, true, 10000 * MS, 0);
	check(e.phase == ELECTION_ASKING);
	/* The candidate repeats the question less and less often, and does nothing else. */
	for (i = 0; i < 20; i++) {
		timer();
		check(e.phase == ELECTION_ASKING && did(ELECTION_ASK) && out.count == 1);
		member(2, true, 0, 0);
	}
	check(election_wake(&e) == now + 1000 * MS);
	/*
	 * Member 4 has no leader either. But the candidate counts member 4 only after this member
	 * has answered the candidate's question.
	 */
	now += MS;
	member(4, false, 0, 0);
	check(e.phase == ELECTION_ASKING && did(ELECTION_ASK));
	member(4, true, 0, 0);
	check(e.phase == ELECTION_WAITING);
}

static void candidate_follows_a_leader(void)
{
	begin(10);
	member(2, true, 0, 0);
	member(3, true, 0, 0);
	check(e.phase == ELECTION_WAITING);
	leader(BALLOT(3, 2));
	check(e.phase == ELECTION_FOLLOWING && election_wake(&e) == UINT64_MAX);
	leader(0);
	check(e.phase == ELECTION_WAITING && did(ELECTION_ASK));
	/* After ten seconds, the earlier answers of the members are too old to count. */
	leader(BALLOT(4, 2));
	now += 10000 * MS;
	leader(0);
	check(e.phase == ELECTION_ASKING && did(ELECTION_ASK));
}

static void promise_to_another_candidate_extends_back_off(void)
{
	begin(10);
	member(2, true, 0, 0);
	member(3, true, 0, 0);
	timer();
	group(BALLOT(1, 4));
	check(e.phase == ELECTION_WAITING && !out.count);
	/* The shortest wait leaves time for the first heartbeat of the other candidate. */
	check(election_wake(&e) >= now + 25 * MS);
	timer();
	group(BALLOT(1, 4));
	check(e.phase == ELECTION_PREPARING);
	check(did(ELECTION_GET)->ballot == BALLOT(1, 4));
}

static void looked(uint64_t promised, bool prepares, uint64_t since)
{
	step((struct election_event){
		.type = ELECTION_GROUP,
		.group = { .node = 1, .quorum_1 = 3, .quorum_2 = 3, .timeout_min = 50 * MS,
			   .timeout_max = 100 * MS, .promised = promised, .votes = true,
			   .prepares = prepares, .since = since },
	});
}

/*
 * If many instances are undecided, phase 1 of another candidate can last longer than the back-off
 * of this candidate. This candidate must keep waiting while the other one makes progress.
 */
static void progress_of_another_candidate_extends_back_off(void)
{
	int i;

	begin(10);
	member(2, true, 0, 0);
	member(3, true, 0, 0);
	for (i = 0; i < 20; i++) {
		timer();
		looked(BALLOT(1, 4), true, 99 * MS);
		check(e.phase == ELECTION_WAITING && !did(ELECTION_GET));
	}
	/* The other candidate has stopped. */
	member(2, true, 0, 0);
	member(3, true, 0, 0);
	timer();
	looked(BALLOT(1, 4), true, 100 * MS);
	check(e.phase == ELECTION_PREPARING && did(ELECTION_GET)->ballot == BALLOT(1, 4));
}

static void member_with_prefix(uint32_t node, bool answered, uint64_t prefix)
{
	step((struct election_event){
		.type = ELECTION_MEMBER,
		.member = { node, true, answered, 0, 0, prefix },
	});
}

/*
 * Start node 1 with a decided prefix that is @ahead instances behind that of node 2. @answers says
 * whether node 2 answers. Let the candidate finish its back-off and get the state of its group.
 */
static void begin_behind(uint64_t ahead, bool answers)
{
	begin(10);
	member_with_prefix(2, answers, 4 + ahead);
	member(3, true, 0, 0);
	member(4, true, 0, 0);
	check(e.phase == ELECTION_WAITING);
	timer();
	check(did(ELECTION_LOOK_GROUP));
	group_with_prefix(0, 4);
}

/* In these tests the group's window is ROOM / 2 instances. */
static void candidate_a_window_behind_a_member_learns_first(void)
{
	int i;

	begin_behind(ROOM / 2 - 1, true);
	check(e.phase == ELECTION_PREPARING);
	/* Node 1 cannot learn from a member that is down, so it does not wait for that member. */
	begin_behind(ROOM / 2, false);
	check(e.phase == ELECTION_PREPARING);
	begin_behind(ROOM / 2, true);
	for (i = 0; i < 3; i++) {
		check(e.phase == ELECTION_WAITING && !did(ELECTION_GET));
		/* Node 1 has lost no election, so its back-off does not grow. */
		check(election_wake(&e) - now <= 50 * MS);
		timer();
		group_with_prefix(0, 4);
	}
	timer();
	group_with_prefix(0, 5);
	check(e.phase == ELECTION_PREPARING && did(ELECTION_GET));
}

static void lower_priority_waits_longer(void)
{
	uint64_t first, last;

	begin(10);
	member(2, true, 0, 0);
	member(3, true, 0, 0);
	first = election_wake(&e) - now;
	begin(1);
	member(2, true, 0, 0);
	member(3, true, 0, 0);
	last = election_wake(&e) - now;
	check(first <= 25 * MS);
	check(last == first + 9 * 25 * MS);
}

static void round_trip_widens_each_step_of_priority(void)
{
	begin(8);
	step((struct election_event){ .type = ELECTION_LEADER, .trip = 150 * MS });
	member(2, true, 0, 0);
	member(3, true, 0, 0);
	check(election_wake(&e) - now >= 2 * 175 * MS);
	check(election_wake(&e) - now < 3 * 175 * MS);
}

/* Node 2 resigns, and names a successor. */
static void resigns_for(uint32_t successor, unsigned int priority)
{
	begin(priority);
	leader(BALLOT(1, 2));
	step((struct election_event){ .type = ELECTION_LEADER, .successor = successor });
}

static void successor_prepares_at_once_unless_its_priority_is_low(void)
{
	resigns_for(1, 10);
	check(e.phase == ELECTION_PREPARING && did(ELECTION_GET));
	resigns_for(1, 9);
	check(e.phase == ELECTION_ASKING);
}

static void expects_the_lead(void)
{
	step((struct election_event){ .type = ELECTION_LEADER, .successor = 1, .expected = true });
}

static void chosen_successor_prepares_at_once_whatever_its_priority(void)
{
	begin(1);
	leader(BALLOT(1, 2));
	expects_the_lead();
	check(e.phase == ELECTION_PREPARING && did(ELECTION_GET));
}

static void other_candidate_leaves_time_for_the_successor(void)
{
	uint64_t seed;

	for (seed = 1; seed <= 20; seed++) {
		resigns_for(3, 10);
		e.random = seed;
		member(2, true, 0, 0);
		member(3, true, 0, 0);
		check(election_wake(&e) >= now + 12 * MS && election_wake(&e) <= now + 25 * MS);
		wait_and_get();
	}
}

/* The leader, node 2, prepares again after a change. Returns the back-off of node 1. */
static uint64_t back_off_after_a_change(bool voted)
{
	begin(10);
	if (!voted)
		step((struct election_event){ .type = ELECTION_GROUP });
	leader(BALLOT(1, 2));
	step((struct election_event){ .type = ELECTION_LEADER, .successor = 2 });
	group(0);
	member(2, true, 0, 0);
	member(3, true, 0, 0);
	check(e.phase == ELECTION_WAITING);
	return election_wake(&e) - now;
}

static void old_and_new_voters_wait_for_a_leader_that_stays(void)
{
	check(back_off_after_a_change(true) >= 50 * MS);
	check(back_off_after_a_change(false) >= 50 * MS);
}

static void voters_that_switch_late_do_not_end_phase_1(void)
{
	uint32_t node;

	prepares();
	for (node = 2; node <= 3; node++)
		step((struct election_event){
			.type = ELECTION_REFUSED,
			.refused = { .ballot = e.ballot, .node = node,
				     .refusal = PAXOS_REFUSAL_MEMBERSHIP },
		});
	check(e.phase == ELECTION_PREPARING && e.ballot == BALLOT(2, 1));
}

/* The leader @lost falls silent. The voters are 1 to 5. Returns the back-off of node 1. */
static uint64_t first_back_off(uint32_t lost, unsigned int priority, uint64_t seed)
{
	uint32_t node;

	begin(priority);
	leader(BALLOT(1, lost));
	for (node = 2; node <= 5; node++)
		member(node, true, 0, BALLOT(1, lost));
	e.random = seed;
	e.losses = 3;
	leader(0);
	member(lost == 2 ? 4 : 2, true, 0, 0);
	check(e.phase == ELECTION_ASKING);
	member(3, true, 0, 0);
	check(e.phase == ELECTION_WAITING);
	return did(ELECTION_LOOK_GROUP) ? 0 : election_wake(&e) - now;
}

static void next_voter_goes_first_and_the_others_soon(void)
{
	uint64_t seed, wait;

	for (seed = 1; seed <= 20; seed++) {
		check(first_back_off(5, 10, seed) == 0);
		wait = first_back_off(4, 10, seed);
		check(wait >= 12 * MS && wait < 25 * MS);
	}
}

static void priority_wins_over_rank(void)
{
	uint64_t seed;

	for (seed = 1; seed <= 20; seed++) {
		check(first_back_off(2, 10, seed) + 12 * MS < first_back_off(5, 9, seed));
		check(first_back_off(2, 2, seed) + 12 * MS < first_back_off(5, 1, seed));
	}
}

static void second_attempt_of_the_next_voter_is_random(void)
{
	first_back_off(5, 10, 1);
	group(0);
	check(e.phase == ELECTION_PREPARING);
	timer();
	member(2, true, 0, 0);
	member(3, true, 0, 0);
	check(e.phase == ELECTION_WAITING && !e.looks && election_wake(&e) > now);
}

static bool is_adopted(unsigned int i, uint64_t instance, uint64_t digest)
{
	return out.actions[i].type == ELECTION_ADOPT && out.actions[i].instance == instance &&
	       out.actions[i].value.digest == digest;
}

/*
 * Tell the candidate that the kernel has refused the value at @instance. An @instance of 0 means
 * that the kernel has refused to accept or renew a grant.
 */
static void failed(uint64_t instance, int error)
{
	step((struct election_event){
		.type = ELECTION_FAILED,
		.failed = { instance, error },
	});
}

static void refused_grant(int error)
{
	failed(0, error);
}

/*
 * P13: the candidate proposes each reported value again. At an instance without a reported vote, it
 * proposes a no-op.
 */
static void open_instances_get_reported_values_and_no_ops(void)
{
	struct paxosnl_vote votes[3] = {
		vote(5, BALLOT(1, 2), 50, false),
		vote(7, BALLOT(1, 2), 70, false),
		vote(8, 0, 80, true),
	};
	struct paxosnl_vote higher = vote(7, BALLOT(1, 3), 71, false);
	const struct election_action *action;

	prepares();
	page(2, 5, UINT64_MAX, votes, 3);
	page(3, 5, UINT64_MAX, &higher, 1);
	check(!out.count);
	page(1, 5, UINT64_MAX, NULL, 0);
	action = did(ELECTION_GRANT);
	check(action && action->ballot == BALLOT(2, 1) && action->instance == 9);
	step((struct election_event){ .type = ELECTION_GRANTED });
	check(out.count == 4);
	check(is_adopted(0, 5, 50) && is_adopted(2, 7, 71) && is_adopted(3, 8, 80));
	check(out.actions[1].type == ELECTION_NO_OP && out.actions[1].instance == 6);
	/*
	 * The kernel refuses the value at instance 7. The candidate soon proposes this value again,
	 * and proposes no other value.
	 */
	failed(7, -EAGAIN);
	check(!out.count && election_wake(&e) <= now + 10 * MS);
	timer();
	check(out.count == 1 && is_adopted(0, 7, 71));
	chosen(7);
	check(e.phase == ELECTION_FINISHING && !out.count && e.next == 8);
	/* This event is late, and changes nothing. */
	chosen(5);
	check(e.next == 8);
	chosen(8);
	check(e.phase == ELECTION_LEADING && !out.count);
	timer();
	check(did(ELECTION_RENEW));
}

static uint64_t reported;	/* instance of the only vote */

/*
 * Get a grant that begins after @open undecided instances. The promises report only one vote, which
 * is for the last of these instances.
 */
static void granted_above(unsigned int open)
{
	struct paxosnl_vote last = vote(4 + open, BALLOT(1, 2), 70, false);

	prepares();
	page(1, 5, UINT64_MAX, NULL, 0);
	page(2, 5, UINT64_MAX, &last, 1);
	page(3, 5, UINT64_MAX, NULL, 0);
	check(did(ELECTION_GRANT) && did(ELECTION_GRANT)->instance == 5 + open);
	reported = last.instance;
	memset(begun, 0, sizeof(begun));
	step((struct election_event){ .type = ELECTION_GRANTED });
}

/*
 * Count the values that the candidate proposes in this step and in the steps that follow at once.
 * Also check P13: the instance with the reported vote must get the value of that vote, and all
 * other instances must get no-ops.
 */
static unsigned int finishes(void)
{
	unsigned int count = 0;
	unsigned int i;

	for (;;) {
		for (i = 0; i < out.count; i++) {
			if (out.actions[i].type != ELECTION_ADOPT &&
			    out.actions[i].type != ELECTION_NO_OP)
				continue;
			check(out.actions[i].instance == reported ?
			      is_adopted(i, reported, 70) :
			      out.actions[i].type == ELECTION_NO_OP);
			begun[out.actions[i].instance]++;
			count++;
		}
		if (election_wake(&e) > now)
			return count;
		step((struct election_event){ .type = ELECTION_TIMER });
	}
}

static void at_most_256_instances_are_open_at_once(void)
{
	unsigned int i;

	granted_above(600);
	check(finishes() == 256);
	chosen(5);
	check(finishes() == 1);
	chosen(5 + 255);
	check(finishes() == 255);
	for (i = 5 + 256; i < 5 + 600; i += 86) {
		chosen(i);
		finishes();
	}
	chosen(5 + 599);
	check(e.phase == ELECTION_LEADING);
	for (i = 5; i < 5 + 600; i++)
		check(begun[i] == 1);
}

/* The candidate proposes undecided instances again after a timeout, and after lost events. */
static void instances_without_result_are_proposed_again(void)
{
	granted_above(40);
	check(finishes() == 40);
	chosen(7);
	check(!finishes());
	timer();
	check(finishes() == 37);
	check(begun[7] == 1 && begun[8] == 2 && begun[44] == 2);
	step((struct election_event){ .type = ELECTION_LOST });
	check(did(ELECTION_LOOK));
	step((struct election_event){ .type = ELECTION_TIMER });
	check(finishes() == 37);
}

static void refused_instances_are_proposed_again_soon(void)
{
	unsigned int i;

	granted_above(8);
	check(finishes() == 8);
	for (i = 6; i < 13; i++)
		failed(i, -EBUSY);
	check(election_wake(&e) <= now + 10 * MS);
	timer();
	check(finishes() == 7 && begun[5] == 1);
	/* An error without an instance means that the kernel did not renew the grant. */
	refused_grant(-ESTALE);
	check(e.phase != ELECTION_FINISHING && did(ELECTION_DROP));
}

/* The kernel fetches one value at a time, and leaves a later instance for an earlier one. */
static void instances_after_a_busy_one_are_proposed_again(void)
{
	granted_above(8);
	check(finishes() == 8);
	failed(7, -EBUSY);
	timer();
	check(finishes() == 6 && begun[6] == 1 && begun[12] == 2);
}

/*
 * A candidate keeps its ballot as long as instances get decided, however slowly. If none gets
 * decided, it gives up, because another candidate may reach more voters.
 */
static void candidate_without_progress_gives_up(void)
{
	uint64_t since;
	unsigned int i;

	granted_above(100);
	finishes();
	for (i = 5; i < 55; i++) {
		now += 1000 * MS;
		chosen(i);
		step((struct election_event){ .type = ELECTION_TIMER });
		check(e.phase == ELECTION_FINISHING);
	}
	since = now;
	for (i = 0; i < 1000 && e.phase == ELECTION_FINISHING; i++)
		timer();
	check(e.phase != ELECTION_FINISHING && did(ELECTION_DROP));
	check(now - since >= 1000 * MS && now - since <= 1300 * MS);
}

/*
 * P13: in this test a voter reports a vote, but the bytes of the value do not arrive. The candidate
 * may then ignore this voter's promise, provided that the other voters are a quorum.
 */
static void voter_with_an_unavailable_value_is_ignored(void)
{
	struct paxosnl_vote last = vote(5, BALLOT(1, 2), 70, false);

	begin(10);
	member(2, true, 0, 0);
	member(3, true, 0, 0);
	member(4, true, 0, 0);
	wait_and_get();
	ballot(BALLOT(2, 1), 5);
	page(1, 5, UINT64_MAX, NULL, 0);
	page(2, 5, UINT64_MAX, &last, 1);
	page(3, 5, UINT64_MAX, NULL, 0);
	step((struct election_event){ .type = ELECTION_GRANTED });
	check(did(ELECTION_ADOPT));
	while (e.phase == ELECTION_FINISHING)
		timer();
	check(e.phase == ELECTION_PREPARING && did(ELECTION_DROP) && did(ELECTION_GET));
	ballot(BALLOT(3, 1), 5);
	page(1, 5, UINT64_MAX, NULL, 0);
	page(2, 5, UINT64_MAX, &last, 1);
	page(3, 5, UINT64_MAX, NULL, 0);
	check(!did(ELECTION_GRANT));
	page(4, 5, UINT64_MAX, NULL, 0);
	/*
	 * The grant begins above all reported votes, including the ignored vote. The instance of
	 * that vote gets a no-op.
	 */
	check(did(ELECTION_GRANT) && did(ELECTION_GRANT)->instance == 6);
	step((struct election_event){ .type = ELECTION_GRANTED });
	check(did(ELECTION_NO_OP) && did(ELECTION_NO_OP)->instance == 5);
}

/* Give the candidate a grant, but let no instance be decided. Return the time until it gives up. */
static uint64_t time_without_progress(uint64_t timeout_max)
{
	uint64_t since = now;

	e.phase = ELECTION_PREPARING;
	e.ballot = BALLOT(2, 1);
	e.group.timeout_max = timeout_max;
	e.first = e.from + 1;
	step((struct election_event){ .type = ELECTION_GRANTED });
	leader(BALLOT(2, 1));
	while (e.phase == ELECTION_FINISHING)
		timer();
	check(e.phase == ELECTION_FOLLOWING);
	return now - since;
}

/*
 * On slow links and disks, a new leader needs more time to get the undecided instances decided. So
 * the time limit for these decisions grows with each lost election. With a fixed limit, the leader
 * would change each second, and no value would be decided.
 */
static void lost_election_extends_time_to_finish(void)
{
	granted_above(1);
	check(time_without_progress(100 * MS) < 1300 * MS);
	/*
	 * The candidate gave up, which counts as a lost election. So the limit has doubled. Now
	 * another node leads for a short time. Such a short lead does not reset the limit.
	 */
	leader(0);
	leader(BALLOT(3, 2));
	now += 1000 * MS;
	leader(0);
	check(time_without_progress(100 * MS) >= 2000 * MS);
	/* Another node leads for a long time, so the limit returns to its first value. */
	leader(0);
	leader(BALLOT(4, 2));
	now += 60000 * MS;
	leader(0);
	check(time_without_progress(100 * MS) < 1300 * MS);
}

/*
 * While the candidate waits for an undecided instance, the decided prefix cannot rise. So the time
 * limit for this wait must not grow for ever.
 */
static void time_to_finish_has_a_maximum(void)
{
	unsigned int i;

	granted_above(1);
	for (i = 0; i < 10; i++) {
		check(time_without_progress(100 * MS) < 6000 * MS);
		leader(0);
		leader(BALLOT(3 + 2 * i, 2));
		now += 1000 * MS;
		leader(0);
	}
}

static void long_timeout_extends_time_to_finish(void)
{
	granted_above(1);
	check(time_without_progress(5000 * MS) >= 20000 * MS);
}

/*
 * P6: a long promise arrives in several parts, called pages. The promise counts only after all its
 * pages have arrived.
 */
static void incomplete_promise_does_not_count(void)
{
	prepares();
	page(1, 5, UINT64_MAX, NULL, 0);
	page(2, 5, UINT64_MAX, NULL, 0);
	page(2, 5, UINT64_MAX, NULL, 0);
	page(3, 37, UINT64_MAX, NULL, 0);
	check(!out.count && e.phase == ELECTION_PREPARING);
	page(3, 5, 36, NULL, 0);
	check(!out.count);
	page(3, 37, UINT64_MAX, NULL, 0);
	check(did(ELECTION_GRANT));
}

/*
 * After lost elections, the time limit of phase 1 is longer, because disks and links may be slow.
 * The first page of a promise must not shorten this limit again.
 */
static void first_page_does_not_shorten_phase_1(void)
{
	uint64_t until;

	begin(10);
	member(2, true, 0, 0);
	member(3, true, 0, 0);
	e.losses = 3;
	until = wait_and_get() + 8 * 200 * MS;
	ballot(BALLOT(2, 1), 5);
	page(1, 5, UINT64_MAX, NULL, 0);
	check(election_wake(&e) == until);
	/* A late page extends the time limit. */
	now = until - MS;
	page(2, 5, 36, NULL, 0);
	check(election_wake(&e) == now + 100 * MS);
}

/*
 * The candidate has already lost @losses elections, and begins phase 1. When @time has passed, a
 * voter refuses the candidate's ballot, so the candidate loses again. Do this 100 times, and return
 * the longest back-off.
 */
static uint64_t back_off_after(uint64_t time, unsigned int losses)
{
	uint64_t longest = 0;
	unsigned int i;

	for (i = 0; i < 100; i++) {
		prepares();
		e.losses = losses;
		e.random += i;
		page(1, 5, UINT64_MAX, NULL, 0);
		now += time;
		step((struct election_event){
			.type = ELECTION_REFUSED,
			.refused = { .ballot = e.ballot, .node = 2,
				     .refusal = PAXOS_REFUSAL_BALLOT, .highest = BALLOT(3, 2) },
		});
		member(2, true, 0, 0);
		member(3, true, 0, 0);
		check(e.phase == ELECTION_WAITING);
		longest = election_wake(&e) - now > longest ? election_wake(&e) - now : longest;
	}
	return longest;
}

/*
 * A candidate may lose many elections during a disturbance. Its back-off must stay short
 * nevertheless, so that there is a leader soon after the disturbance. A long back-off is needed
 * only if phase 1 takes long. In that case, candidates with short back-offs would keep outbidding
 * each other.
 */
static void long_back_off_needs_a_long_phase_1(void)
{
	uint64_t back_off = back_off_after(10 * MS, 5);

	check(back_off > 200 * MS && back_off <= 400 * MS);
	back_off = back_off_after(300 * MS, 5);
	check(back_off > 600 * MS && back_off <= 1200 * MS);
	back_off = back_off_after(5000 * MS, 9);
	check(back_off > 1000 * MS && back_off <= 2000 * MS);
}

/*
 * The kernel refuses a grant with -EINVAL if the kernel knows of a vote at or above the grant's
 * first instance. The candidate may not know that vote yet, because the page that reports it may
 * still be on the way.
 */
static void refused_grant_is_repeated_until_votes_arrive(void)
{
	struct paxosnl_vote late = vote(30, BALLOT(1, 2), 50, false);
	unsigned int i;

	prepares();
	page(1, 5, UINT64_MAX, NULL, 0);
	page(2, 5, UINT64_MAX, NULL, 0);
	page(3, 5, UINT64_MAX, NULL, 0);
	for (i = 0; i < 6; i++) {
		check(did(ELECTION_GRANT) && did(ELECTION_GRANT)->instance == 5);
		refused_grant(-EINVAL);
		check(e.phase == ELECTION_PREPARING);
		timer();
	}
	page(4, 5, 26, NULL, 0);
	page(4, 27, UINT64_MAX, &late, 1);
	check(did(ELECTION_GRANT) && did(ELECTION_GRANT)->instance == 31);
	/*
	 * After -EINVAL, the candidate repeats its request for the grant until phase 1 times out.
	 * After other errors it gives up earlier.
	 */
	for (i = 0; i < 100 && e.phase == ELECTION_PREPARING; i++) {
		refused_grant(-EINVAL);
		timer();
	}
	check(e.phase != ELECTION_PREPARING && i > 2 && i < 10);
	prepares();
	page(1, 5, UINT64_MAX, NULL, 0);
	page(2, 5, UINT64_MAX, NULL, 0);
	page(3, 5, UINT64_MAX, NULL, 0);
	for (i = 0; i < 4 && e.phase == ELECTION_PREPARING; i++) {
		refused_grant(-ESTALE);
		if (e.phase == ELECTION_PREPARING)
			timer();
	}
	check(e.phase != ELECTION_PREPARING);
}

/*
 * A candidate in phase 1 gives way to a leader only if the leader's ballot is higher than the
 * candidate's ballot.
 */
static void leader_with_a_higher_ballot_ends_election(void)
{
	prepares();
	leader(BALLOT(1, 2));
	check(e.phase == ELECTION_PREPARING && !out.count);
	leader(BALLOT(3, 2));
	check(did(ELECTION_DROP) && did(ELECTION_DROP)->ballot == BALLOT(2, 1));
	check(!e.ballot && e.phase == ELECTION_FOLLOWING && e.highest == BALLOT(3, 2));
	/* Promises for the dropped ballot are ignored. */
	page(1, 5, UINT64_MAX, NULL, 0);
	page(2, 5, UINT64_MAX, NULL, 0);
	page(3, 5, UINT64_MAX, NULL, 0);
	check(!out.count && e.phase == ELECTION_FOLLOWING);
	/* Before the candidate has its ballot, it gives way to any leader. */
	begin(10);
	member(2, true, 0, 0);
	member(3, true, 0, 0);
	wait_and_get();
	leader(BALLOT(1, 2));
	check(!out.count && e.phase == ELECTION_FOLLOWING);
	ballot(BALLOT(2, 1), 5);
	check(!out.count && !e.ballot);
}

static void vote_above_the_ballot_ends_election(void)
{
	struct paxosnl_vote above = vote(5, BALLOT(9, 2), 50, false);

	prepares();
	page(2, 5, UINT64_MAX, &above, 1);
	check(did(ELECTION_DROP) && e.highest == BALLOT(9, 2));
	check(!e.ballot);
}

static void leads(void)
{
	prepares();
	page(1, 5, UINT64_MAX, NULL, 0);
	page(2, 5, UINT64_MAX, NULL, 0);
	page(3, 5, UINT64_MAX, NULL, 0);
	step((struct election_event){ .type = ELECTION_GRANTED });
	check(e.phase == ELECTION_LEADING);
}

static void outbid_leader_backs_off(void)
{
	uint64_t longest = 0;
	int i;

	leads();
	for (i = 0; i < 50; i++) {
		e.phase = ELECTION_LEADING;
		e.ballot = BALLOT(2, 1);
		step((struct election_event){
			.type = ELECTION_ENDED,
			.ended = { BALLOT(2, 1), PAXOS_GRANT_OUTBID, BALLOT(3, 2) },
		});
		check(did(ELECTION_DROP) && did(ELECTION_ASK));
		check(e.phase == ELECTION_WAITING);
		if (election_wake(&e) - now > longest)
			longest = election_wake(&e) - now;
	}
	/* The longest possible back-off doubles with each loss, up to four election timeouts. */
	check(longest > 200 * MS && longest <= 400 * MS);
}

static void resigned_leader_waits(void)
{
	leads();
	step((struct election_event){
		.type = ELECTION_ENDED,
		.ended = { BALLOT(2, 1), PAXOS_GRANT_RESIGNED, 0 },
	});
	check(e.phase == ELECTION_RESIGNED && election_wake(&e) == now + 1000 * MS);
	timer();
	check(e.phase == ELECTION_ASKING);
	step((struct election_event){ .type = ELECTION_RESIGN });
	check(e.phase == ELECTION_RESIGNED && election_wake(&e) == UINT64_MAX);
	leader(0);
	group(0);
	check(e.phase == ELECTION_RESIGNED);
}

static void resigned_leader_returns_only_if_it_is_chosen(void)
{
	leads();
	step((struct election_event){
		.type = ELECTION_ENDED,
		.ended = { BALLOT(2, 1), PAXOS_GRANT_RESIGNED, 0 },
	});
	leader(BALLOT(3, 2));
	step((struct election_event){ .type = ELECTION_LEADER, .successor = 1 });
	check(e.phase == ELECTION_RESIGNED);
	leader(BALLOT(4, 3));
	expects_the_lead();
	check(e.phase == ELECTION_PREPARING && did(ELECTION_GET)->ballot == BALLOT(4, 3));
	step((struct election_event){ .type = ELECTION_RESIGN });
	expects_the_lead();
	check(e.phase == ELECTION_RESIGNED);
}

static void stalled_leader_waits(void)
{
	leads();
	step((struct election_event){
		.type = ELECTION_ENDED,
		.ended = { BALLOT(2, 1), PAXOS_GRANT_STALLED, 0 },
	});
	check(e.phase == ELECTION_RESIGNED && election_wake(&e) == now + 1000 * MS);
}

/* The candidate can store the reported votes of ROOM instances, which is twice the window. */
static void vote_above_two_windows_ends_election(void)
{
	struct paxosnl_vote last = vote(4 + ROOM, BALLOT(1, 2), 50, false);
	struct paxosnl_vote above = vote(5 + ROOM, BALLOT(1, 2), 50, false);

	prepares();
	page(2, 5, UINT64_MAX, &last, 1);
	check(e.phase == ELECTION_PREPARING);
	prepares();
	page(2, 5, UINT64_MAX, &above, 1);
	check(e.phase != ELECTION_PREPARING && did(ELECTION_DROP));
}

static void lost_events_cause_a_new_look(void)
{
	prepares();
	step((struct election_event){ .type = ELECTION_LOST });
	check(did(ELECTION_DROP) && did(ELECTION_LOOK));
	leads();
	step((struct election_event){ .type = ELECTION_LOST });
	check(did(ELECTION_LOOK) && e.phase == ELECTION_LEADING);
	step((struct election_event){ .type = ELECTION_TIMER });
	check(did(ELECTION_RENEW));
	step((struct election_event){ .type = ELECTION_FAILED });
	check(did(ELECTION_DROP));
}

/*
 * P13: there are five voters, and three of them promise. Two of the three report a fast vote for
 * the same value. The two voters that did not promise may have voted for that value, too. These
 * four votes would be a fast quorum, so the value may be chosen, and the candidate must propose it.
 */
static void majority_of_fast_votes_is_proposed(void)
{
	uint32_t odd, node;

	for (odd = 1; odd <= 3; odd++) {
		prepares();
		for (node = 1; node <= 3; node++) {
			const struct paxosnl_vote v =
				vote(5, BALLOT(1, 2) - 1, node == odd ? 8 : 9, false);

			page(node, 5, UINT64_MAX, &v, 1);
		}
		check(did(ELECTION_GRANT) && !e.alarm);
		step((struct election_event){ .type = ELECTION_GRANTED });
		check(did(ELECTION_ADOPT) && did(ELECTION_ADOPT)->value.client == 9);
	}
}

int main(void)
{
	run(candidate_asks_until_a_quorum_has_no_leader);
	run(candidate_follows_a_leader);
	run(promise_to_another_candidate_extends_back_off);
	run(progress_of_another_candidate_extends_back_off);
	run(candidate_a_window_behind_a_member_learns_first);
	run(lower_priority_waits_longer);
	run(round_trip_widens_each_step_of_priority);
	run(successor_prepares_at_once_unless_its_priority_is_low);
	run(chosen_successor_prepares_at_once_whatever_its_priority);
	run(other_candidate_leaves_time_for_the_successor);
	run(old_and_new_voters_wait_for_a_leader_that_stays);
	run(voters_that_switch_late_do_not_end_phase_1);
	run(next_voter_goes_first_and_the_others_soon);
	run(priority_wins_over_rank);
	run(second_attempt_of_the_next_voter_is_random);
	run(open_instances_get_reported_values_and_no_ops);
	run(majority_of_fast_votes_is_proposed);
	run(at_most_256_instances_are_open_at_once);
	run(instances_without_result_are_proposed_again);
	run(refused_instances_are_proposed_again_soon);
	run(instances_after_a_busy_one_are_proposed_again);
	run(candidate_without_progress_gives_up);
	run(voter_with_an_unavailable_value_is_ignored);
	run(lost_election_extends_time_to_finish);
	run(time_to_finish_has_a_maximum);
	run(long_timeout_extends_time_to_finish);
	run(incomplete_promise_does_not_count);
	run(first_page_does_not_shorten_phase_1);
	run(long_back_off_needs_a_long_phase_1);
	run(refused_grant_is_repeated_until_votes_arrive);
	run(leader_with_a_higher_ballot_ends_election);
	run(vote_above_the_ballot_ends_election);
	run(outbid_leader_backs_off);
	run(resigned_leader_waits);
	run(resigned_leader_returns_only_if_it_is_chosen);
	run(stalled_leader_waits);
	run(vote_above_two_windows_ends_election);
	run(lost_events_cause_a_new_look);
	return finish();
}
