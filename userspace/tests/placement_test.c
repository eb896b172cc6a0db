// SPDX-License-Identifier: GPL-2.0
/* Tests of logic/placement.c, as node 1. tests/sim/place.c has those with a network. P44 */
#include "logic/placement.h"
#include "tap.h"

#define SECOND		1000000ull
#define NEVER		10000	/* seconds */
#define PROMPT		5	/* the steps until a first move */

static struct placement p;
static struct placement_view v;
static uint64_t now;

static void follow(uint32_t leader, bool resigned)
{
	placement_leader(&p, 0, resigned, now);
	placement_leader(&p, leader, false, now);
	v.leader = leader;
	v.leads = leader == 1;
}

/* Node 1 leads, and only node 2 is better. */
static void begin(void)
{
	p = (struct placement){ 0 };
	v = (struct placement_view){ .cost = { 60000, 30000, 60000 }, .priority = { 10, 10, 10 } };
	now = SECOND;
	follow(1, false);
}

static unsigned int seconds_until_move(void)
{
	unsigned int seconds;
	uint32_t to;

	for (seconds = 1; seconds < NEVER; seconds++) {
		now += SECOND;
		to = placement_step(&p, &v, now);
		if (to) {
			placement_moved(&p, &v, to, now);
			break;
		}
	}
	return seconds;
}

static void pass(unsigned int seconds)
{
	for (; seconds; seconds--) {
		now += SECOND;
		check(!placement_step(&p, &v, now));
	}
}

static void voter_that_slows_the_clients_gets_no_lead_and_causes_no_warning(void)
{
	begin();
	v.latency[0] = 60000;
	v.latency[1] = 66000;
	check(seconds_until_move() == NEVER);
	v.priority[1] = 0;
	check(!placement_blocked(&v));
	v.latency[1] = 61000;
	check(placement_blocked(&v) == 2);
	v.priority[1] = 10;
	check(seconds_until_move() == PROMPT);
}

static void only_a_second_high_latency_restarts_the_wait(void)
{
	for (unsigned int high = 1; high <= 2; high++) {
		begin();
		v.latency[0] = 60000;
		pass(2);
		v.latency[1] = 66000;
		pass(high);
		v.latency[1] = 60000;
		check(seconds_until_move() == (high == 1 ? PROMPT - 3 : PROMPT));
	}
}

static void resignation_of_the_successor_is_no_futile_move(void)
{
	unsigned int led;

	begin();
	for (led = 0; led < 5; led++) {
		check(seconds_until_move() == PROMPT);
		follow(2, false);
		pass(led);
		follow(1, true);
	}
}

static void successor_that_never_leads_makes_the_move_futile(void)
{
	begin();
	check(seconds_until_move() == PROMPT);
	follow(1, false);
	check(seconds_until_move() > 3 * PROMPT);
}

static void lose_lead_every(unsigned int period)
{
	unsigned int losses, wait, last = 0;

	begin();
	for (losses = 0; losses <= 5; losses++) {
		wait = seconds_until_move();
		check(wait > 3 * last && wait < NEVER);
		last = wait;
		follow(2, false);
		pass(period);
		/* The loss counts also if this node is not the next leader. */
		follow(3, false);
		follow(1, true);
	}
	check(seconds_until_move() == last);
}

static void voter_that_keeps_losing_the_lead_waits_ever_longer(void)
{
	lose_lead_every(1);
	lose_lead_every(20);
	lose_lead_every(60);
	lose_lead_every(600);
}

static void losses_are_forgotten_after_five_hours(void)
{
	lose_lead_every(20);
	follow(2, false);
	pass(5 * 3600);
	follow(1, false);
	check(seconds_until_move() <= 4 * PROMPT);
}

static void heartbeats_that_only_this_node_misses_are_no_loss(void)
{
	begin();
	follow(2, false);
	follow(2, false);
	follow(1, true);
	check(seconds_until_move() == PROMPT);
}

static void rival_is_the_voter_that_would_get_the_lead(void)
{
	begin();
	check(placement_rival(&v) == 2 && !placement_lacks_costs(&v));
	v.cost[1] = 0;
	check(!placement_rival(&v) && placement_lacks_costs(&v));
	v.priority[1] = 9;
	check(!placement_lacks_costs(&v));
	v.cost[1] = 30000;
	check(!placement_rival(&v) && seconds_until_move() == NEVER);
	/* A leader with a quick quorum compares nothing. */
	v = (struct placement_view){ .leader = 1, .leads = true, .priority = { 10, 10, 10 } };
	check(!placement_rival(&v) && !placement_lacks_costs(&v));
}

int main(void)
{
	run(voter_that_slows_the_clients_gets_no_lead_and_causes_no_warning);
	run(only_a_second_high_latency_restarts_the_wait);
	run(resignation_of_the_successor_is_no_futile_move);
	run(successor_that_never_leads_makes_the_move_futile);
	run(voter_that_keeps_losing_the_lead_waits_ever_longer);
	run(losses_are_forgotten_after_five_hours);
	run(heartbeats_that_only_this_node_misses_are_no_loss);
	run(rival_is_the_voter_that_would_get_the_lead);
	return finish();
}
