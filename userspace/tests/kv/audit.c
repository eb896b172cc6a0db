// SPDX-License-Identifier: GPL-2.0
/* Scrubs, comparisons and repairs of up to five servers, in virtual time (E20, E21). */
#include <stdlib.h>

#include "store/audit.h"
#include "tap.h"

#define HOSTS	5
#define TICK	(SECOND / 4)
#define MINUTE	(60 * SECOND)
#define HOUR	(60 * MINUTE)
#define GOOD	7	/* the digest of a right store */

struct host {
	struct audit audit;
	bool is_up;
	uint64_t interval;
	uint64_t digest;
	enum scrub_outcome finds;
	bool knows_damage;
	bool lacks_room;
	uint64_t scrub_time, scrub_ends, rebuild_ends;	/* an end of 0 = none is under way */
	struct scrub_result frozen;
	uint8_t value[AUDIT_SIZE];	/* waits for the log, if its first byte is not 0 */
	unsigned int scrubs, rebuilds, rewrites;
	unsigned int ended_waits;
};

static struct {
	struct host hosts[HOSTS + 1];
	unsigned int count;
	uint64_t now, instance;
	uint64_t members, voters;
	bool lacks_quorum;
	unsigned int loss;	/* percent of the values */
	unsigned int most_rebuilding;
} world;

#define for_each_host(h) for ((h) = world.hosts + 1; (h) <= world.hosts + world.count; (h)++)

static struct audit_view view_of(const struct host *h)
{
	const bool is_live = !h->rebuild_ends;

	return (struct audit_view){
		world.now, h->interval, (unsigned int)(h - world.hosts), world.members,
		world.voters, .servers = world.members, .is_live = is_live,
		.may_submit = is_live && !world.lacks_quorum && !h->value[0],
		.is_damaged = h->knows_damage, .can_rebuild = !h->lacks_room, .can_give = true,
	};
}

static void start(struct host *h, bool is_outvoted)
{
	const struct audit_view v = view_of(h);

	h->audit = (struct audit){ .latest = NULL };
	h->is_up = true;
	h->scrub_ends = 0;
	audit_begin(&h->audit, &v, is_outvoted);
}

static struct host *begin(unsigned int count, uint64_t interval)
{
	struct host *h;

	memset(&world, 0, sizeof(world));
	world.count = count;
	world.now = HOUR;
	world.members = (1ULL << count) - 1;
	world.voters = world.members;
	for_each_host(h) {
		*h = (struct host){ .interval = interval, .digest = GOOD, .finds = SCRUB_INTACT };
		h->scrub_time = SECOND;
		start(h, false);
	}
	return world.hosts;
}

static void act(struct host *h, enum audit_action action)
{
	struct audit_view v = view_of(h);

	if (action == AUDIT_SCRUB) {
		check(!h->scrub_ends);
		h->scrub_ends = world.now + h->scrub_time;
		h->frozen = (struct scrub_result){ h->finds, h->digest };
		h->scrubs++;
		h->ended_waits += h->audit.has_ended_wait;
	} else if (action == AUDIT_REBUILD) {
		check(h->knows_damage && !h->scrub_ends);
		h->rebuild_ends = world.now + 20 * SECOND;
		h->knows_damage = false;
		h->rebuilds++;
		audit_begin(&h->audit, &v, false);
		audit_note_rebuild(&h->audit);
	}
	h->rewrites += action == AUDIT_REWRITE;
}

static void append(const uint8_t *value)
{
	struct audit_view v;
	struct host *h;

	world.instance++;
	for_each_host(h) {
		v = view_of(h);
		if (h->is_up)
			act(h, audit_apply(&h->audit, &v, world.instance,
					   (struct bytes){ value, AUDIT_SIZE }));
	}
}

static void tick(struct host *h)
{
	uint8_t value[AUDIT_SIZE];
	enum audit_action action;
	struct audit_view v;

	if (h->rebuild_ends && world.now >= h->rebuild_ends) {
		h->rebuild_ends = 0;
		h->finds = SCRUB_INTACT;
		h->digest = GOOD;
		start(h, false);
	}
	if (h->scrub_ends && world.now >= h->scrub_ends) {
		h->scrub_ends = 0;
		h->knows_damage = h->frozen.outcome > SCRUB_INTACT;
		v = view_of(h);
		act(h, audit_end_scrub(&h->audit, &v, h->frozen));
	}
	v = view_of(h);
	action = audit_step(&h->audit, &v, value);
	if (action == AUDIT_SUBMIT)
		memcpy(h->value, value, AUDIT_SIZE);
	/* A server that waits for its store has nothing to read. */
	if (action == AUDIT_SCRUB && h->rebuild_ends)
		audit_end_scrub(&h->audit, &v, (struct scrub_result){ SCRUB_CANCELLED });
	else
		act(h, action);
}

/* The values of one tick reach the log together, so their senders do not know of each other. */
static void pass(uint64_t time)
{
	const uint64_t end = world.now + time;
	unsigned int rebuilding;
	struct host *h;

	for (; world.now < end; world.now += TICK) {
		rebuilding = 0;
		for_each_host(h)
			if (h->is_up)
				tick(h);
		for_each_host(h) {
			if (h->value[0] && !world.lacks_quorum) {
				if ((unsigned int)random() % 100 >= world.loss)
					append(h->value);
				h->value[0] = 0;
			}
			rebuilding += h->is_up && h->rebuild_ends;
		}
		world.most_rebuilding = MAX(world.most_rebuilding, rebuilding);
	}
}

static uint64_t differing(const struct host *h)
{
	const struct audit_view v = view_of(h);

	return audit_differing(&h->audit, &v);
}

static bool is_overdue(const struct host *h)
{
	const struct audit_view v = view_of(h);

	return audit_is_overdue(&h->audit, &v);
}

static uint64_t uncompared(const struct host *h)
{
	const struct audit_view v = view_of(h);

	return audit_uncompared(&h->audit, &v);
}

static bool is_settled(const struct host *h)
{
	const struct audit_view v = view_of(h);

	return audit_is_settled(&h->audit, &v);
}

static void request(struct host *h)
{
	const struct audit_view v = view_of(h);

	audit_request(&h->audit, &v);
}

static bool has_agreed_within(const struct host *h, uint64_t time)
{
	return h->audit.agreed_at && world.now - h->audit.agreed_at <= time;
}

static void e20_a_day_has_one_scrub_at_the_start_and_one_each_hour(void)
{
	struct host *h;

	begin(3, HOUR);
	pass(24 * HOUR + 10 * MINUTE);
	for_each_host(h)
		check(h->scrubs == 25 && has_agreed_within(h, HOUR) && !is_overdue(h));
	check(world.instance <= 25 * 4 + 2);
}

static void e20_a_server_without_an_interval_scrubs_only_on_demand(void)
{
	struct host *h = begin(3, HOUR);

	h[1].interval = 0;
	pass(5 * HOUR);
	check(!h[1].scrubs && h[2].scrubs == 5 && !is_overdue(&h[1]));
	request(&h[2]);
	pass(10 * SECOND);
	check(h[1].scrubs == 1 && has_agreed_within(&h[1], 10 * SECOND));
}

static void e20_a_request_during_a_scrub_gets_another(void)
{
	struct host *h = begin(3, HOUR);

	pass(2 * TICK);
	check(h[1].scrub_ends);
	request(&h[1]);
	pass(MINUTE);
	check(h[1].scrubs == 2);
}

/* Host 2 would wait longer for host 3 than host 1 does. */
static void e20_the_next_round_ends_the_wait_for_a_silent_server(void)
{
	struct host *h = begin(3, SECOND);

	h[2].scrub_time = 2 * SECOND;
	h[3].is_up = false;
	pass(MINUTE);
	check(h[2].scrubs >= 5 && 2 * h[2].ended_waits >= h[2].scrubs);
}

static void e20_an_early_round_does_not_settle_a_comparison(void)
{
	struct host *h = begin(3, HOUR);

	h[2].scrub_time = 6 * SECOND;
	h[3].scrub_time = 10 * SECOND;
	pass(7 * SECOND);
	start(&h[1], false);
	pass(SECOND);
	check(h[2].scrubs == 2 && !h[2].audit.has_ended_wait);
}

static void e20_a_server_without_a_quorum_scrubs_and_compares_later(void)
{
	struct host *h = begin(3, HOUR);

	world.lacks_quorum = true;
	h[1].digest++;
	pass(2 * HOUR + MINUTE);
	check(h[1].scrubs == 2 && !world.instance);
	world.lacks_quorum = false;
	pass(10 * SECOND);
	check(h[1].audit.is_outvoted);
}

static void e21_no_earlier_comparison_answers_a_request(void)
{
	struct host *h = begin(3, HOUR);

	pass(MINUTE);
	check(!uncompared(&h[1]));
	h[3].is_up = false;
	request(&h[1]);
	pass(MINUTE);
	check(is_settled(&h[1]) && uncompared(&h[1]) == 4);
	start(&h[3], false);
	pass(MINUTE);
	check(!uncompared(&h[1]));
	world.lacks_quorum = true;
	request(&h[1]);
	pass(MINUTE);
	check(is_settled(&h[1]) && uncompared(&h[1]) == 6);
}

static void e21_a_lost_ask_does_not_end_the_comparisons(void)
{
	struct host *h = begin(3, HOUR);

	pass(MINUTE);
	world.loss = 100;
	request(&h[1]);
	pass(MINUTE);
	check(uncompared(&h[1]) == 6);
	world.loss = 0;
	request(&h[1]);
	pass(MINUTE);
	check(!uncompared(&h[1]));
}

/* The result that host 3 tells first is of a round before the request. */
static void e21_a_request_waits_for_a_busy_server(void)
{
	struct host *h;

	begin(3, HOUR);
	pass(MINUTE);
	for_each_host(h)
		h->scrubs = 0;
	h = world.hosts;
	h[3].scrub_time = 13 * SECOND;
	request(&h[2]);
	pass(11 * SECOND);
	request(&h[1]);
	pass(SECOND / 2);
	h[3].scrub_time = SECOND;
	check(h[1].scrubs == 2 && h[3].scrubs == 1);
	while (!is_settled(&h[1]))
		pass(TICK);
	check(h[3].scrubs == 2 && !uncompared(&h[1]));
}

static void e20_damaged_servers_rebuild_one_at_a_time(void)
{
	struct host *h = begin(5, HOUR);
	int i;

	pass(MINUTE);
	for (i = 1; i <= 4; i++)
		h[i].finds = SCRUB_DAMAGED;
	pass(HOUR + 3 * MINUTE);
	for (i = 1; i <= 4; i++)
		check(h[i].rebuilds == 1 && has_agreed_within(&h[i], 3 * MINUTE));
	check(world.most_rebuilding == 1 && !h[5].rebuilds);
}

static void e20_the_claim_of_a_dead_server_ends(void)
{
	struct host *h = begin(3, HOUR);

	h[1].finds = SCRUB_DAMAGED;
	h[2].finds = SCRUB_DAMAGED;
	pass(10 * SECOND);
	check(h[1].rebuilds && !h[2].rebuilds);
	h[1].is_up = false;
	pass(45 * SECOND);
	check(!h[2].rebuilds);
	pass(2 * MINUTE);
	check(h[2].rebuilds == 1);
}

static void e20_no_store_is_given_up_without_a_copy_that_has_just_passed(void)
{
	struct host *h = begin(3, HOUR);

	pass(MINUTE);
	h[1].finds = SCRUB_DAMAGED;
	h[2].finds = SCRUB_DAMAGED;
	h[3].is_up = false;
	pass(24 * HOUR);
	check(!h[1].rebuilds && !h[2].rebuilds && h[1].scrubs < 60);
	h[3].finds = SCRUB_CANCELLED;
	start(&h[3], false);
	pass(HOUR);
	check(!h[1].rebuilds && !h[2].rebuilds);
	h[3].finds = SCRUB_INTACT;
	h[2].lacks_room = true;
	start(&h[3], false);
	pass(2 * MINUTE);
	check(h[1].rebuilds == 1 && !h[2].rebuilds);
}

static void e20_damage_that_a_read_finds_needs_a_new_round(void)
{
	struct host *h = begin(3, HOUR);
	struct audit_view v;

	pass(4 * SECOND);
	h[2].is_up = false;
	h[3].is_up = false;
	h[1].finds = SCRUB_DAMAGED;
	h[1].knows_damage = true;
	v = view_of(&h[1]);
	audit_note_damage(&h[1].audit, &v);
	pass(MINUTE);
	check(h[1].scrubs > 1 && !h[1].rebuilds);
	start(&h[2], false);
	pass(15 * SECOND);
	check(h[1].rebuilds == 1);
}

static void e20_a_check_does_not_count_for_long(void)
{
	struct host *h = begin(2, HOUR);

	h[1].finds = SCRUB_DAMAGED;
	while (!h[1].audit.joined || !h[1].audit.joined->sources)
		pass(TICK);
	world.lacks_quorum = true;
	h[2].is_up = false;
	pass(10 * MINUTE);
	world.lacks_quorum = false;
	pass(MINUTE);
	check(!h[1].rebuilds);
}

static void e20_a_much_slower_server_is_a_source_too(void)
{
	struct host *h = begin(2, SECOND);

	h[1].finds = SCRUB_DAMAGED;
	h[2].scrub_time = 2 * MINUTE;
	pass(5 * MINUTE);
	check(h[1].rebuilds == 1);
}

static void e20_a_rebuild_does_not_end_a_disagreement(void)
{
	struct host *h = begin(2, MINUTE);

	h[2].digest++;
	pass(10 * SECOND);
	h[1].finds = SCRUB_DAMAGED;
	pass(HOUR);
	check(!h[1].rebuilds && differing(&h[1]) == 2);
}

static void e20_a_rebuild_does_not_decide_between_stores_that_differ(void)
{
	struct host *h = begin(3, MINUTE);

	h[1].finds = SCRUB_DAMAGED;
	h[2].digest++;
	h[2].scrub_time = 4 * SECOND;
	pass(HOUR);
	check(!h[1].rebuilds && differing(&h[2]) == 4 && differing(&h[3]) == 2);
}

static void e20_an_outvoted_store_is_no_source_and_is_not_given_up(void)
{
	struct host *h = begin(3, MINUTE);

	h[3].digest++;
	pass(MINUTE);
	h[1].finds = SCRUB_DAMAGED;
	h[2].is_up = false;
	pass(HOUR);
	check(h[3].audit.is_outvoted && !h[1].rebuilds);
	start(&h[2], false);
	pass(MINUTE);
	h[3].finds = SCRUB_DAMAGED;
	pass(HOUR);
	check(h[1].rebuilds == 1 && !h[3].rebuilds);
}

static void e20_a_file_that_the_cache_has_is_only_rewritten(void)
{
	struct host *h = begin(3, HOUR);

	h[1].finds = SCRUB_CACHED;
	pass(2 * SECOND);
	check(h[1].rewrites == 1);
	pass(HOUR);
	check(!h[1].rebuilds && h[1].rewrites < 12);
}

static void e21_only_a_majority_of_the_voters_outvotes(void)
{
	struct host *h = begin(5, MINUTE);

	world.voters = 7;
	h[1].digest++;
	h[2].is_up = false;
	pass(10 * MINUTE);
	check(!h[1].audit.is_outvoted && differing(&h[1]) == 28 && differing(&h[4]) == 1);
	h[2].digest += 2;
	start(&h[2], false);
	pass(10 * MINUTE);
	check(!h[1].audit.is_outvoted && !h[2].audit.is_outvoted && !h[3].audit.is_outvoted);
	h[2].digest = GOOD;
	pass(2 * MINUTE);
	check(h[1].audit.is_outvoted && !h[2].audit.is_outvoted && !h[1].rebuilds);
}

static void e21_an_outvoted_server_returns_only_with_a_majority(void)
{
	struct host *h = begin(5, HOUR);

	h[1].digest++;
	pass(MINUTE);
	h[1].digest = GOOD;
	h[3].is_up = false;
	h[4].is_up = false;
	h[5].is_up = false;
	start(&h[1], true);
	pass(HOUR);
	check(h[1].audit.is_outvoted && !differing(&h[2]));
	start(&h[3], false);
	pass(10 * SECOND);
	check(!h[1].audit.is_outvoted);
}

static void e21_silence_is_no_agreement(void)
{
	struct host *h = begin(2, HOUR);

	h[2].digest++;
	pass(MINUTE);
	h[2].is_up = false;
	pass(2 * HOUR);
	check(differing(&h[1]) == 2 && !is_overdue(&h[1]));
	pass(HOUR);
	check(is_overdue(&h[1]));
	world.members = 1;
	check(!differing(&h[1]));
}

static void tell(unsigned int node, uint8_t method, uint64_t round, uint64_t digest)
{
	uint8_t value[AUDIT_SIZE] = { 1, VALUE_AUDIT, (uint8_t)node, 2, 6, method };

	number_put(value + 6, round, 8);
	number_put(value + 14, digest, 8);
	append(value);
}

static void e21_other_methods_and_instances_are_not_compared(void)
{
	struct host *h = begin(3, HOUR);

	h[2].is_up = false;
	h[3].is_up = false;
	pass(MINUTE);
	tell(2, 1, 2, GOOD + 1);
	tell(3, 1, 0, GOOD + 1);
	tell(2, 2, 1, GOOD + 1);
	tell(4, 1, 1, GOOD + 1);
	tell(0, 1, 1, GOOD + 1);
	tell(200, 1, 1, GOOD + 1);
	check(!differing(&h[1]));
	tell(3, 1, 1, GOOD + 1);
	check(differing(&h[1]) == 4 && !h[1].audit.is_outvoted);
}

static void e21_a_much_slower_server_is_compared_too(void)
{
	struct host *h = begin(3, SECOND);

	h[3].scrub_time = 10 * MINUTE;
	h[3].digest++;
	pass(11 * MINUTE);
	check(h[3].audit.is_outvoted && has_agreed_within(&h[1], 15 * SECOND));
}

static void e21_a_server_that_starts_during_a_scrub_is_compared_soon(void)
{
	struct host *h;

	begin(3, HOUR);
	for_each_host(h)
		h->scrub_time = MINUTE;
	h = world.hosts;
	pass(10 * SECOND);
	h[3].digest++;
	start(&h[3], false);
	pass(3 * MINUTE);
	check(h[3].audit.is_outvoted && differing(&h[1]) == 4);
}

static void disturb(void)
{
	struct host *h = &world.hosts[1 + random() % world.count];
	const long kind = random() % 4;

	if (h->rebuild_ends)
		return;
	if (kind == 0)
		h->is_up = false;
	else if (kind == 1 && !h->is_up)
		start(h, false);
	else if (kind == 2 && h->is_up)
		request(h);
	else if (kind == 3 && h != &world.hosts[1])
		h->finds = SCRUB_DAMAGED;
}

static void e21_random_faults_cause_no_false_alarm_and_are_repaired(void)
{
	unsigned int seed, step;
	struct host *h;

	for (seed = 1; seed <= 200; seed++) {
		snprintf(tap_note, sizeof(tap_note), "seed %u: ", seed);
		srandom(seed);
		begin(2 + seed % 4, seed % 3 ? MINUTE : SECOND);
		world.loss = seed % 5 * 5;
		for_each_host(h)
			h->scrub_time = (uint64_t)(random() % 20) * TICK;
		for (step = 0; step < 100; step++) {
			disturb();
			world.lacks_quorum = random() % 10 == 0;
			pass((uint64_t)(random() % 40) * TICK);
			for_each_host(h)
				check(!differing(h) && !h->audit.is_outvoted);
		}
		world.lacks_quorum = false;
		world.loss = 0;
		for_each_host(h)
			if (!h->is_up)
				start(h, false);
		pass(10 * MINUTE);
		for_each_host(h)
			check(h->finds == SCRUB_INTACT && has_agreed_within(h, 2 * MINUTE));
	}
}

int main(void)
{
	run(e20_a_day_has_one_scrub_at_the_start_and_one_each_hour);
	run(e20_a_server_without_an_interval_scrubs_only_on_demand);
	run(e20_a_request_during_a_scrub_gets_another);
	run(e20_the_next_round_ends_the_wait_for_a_silent_server);
	run(e20_an_early_round_does_not_settle_a_comparison);
	run(e20_a_server_without_a_quorum_scrubs_and_compares_later);
	run(e21_no_earlier_comparison_answers_a_request);
	run(e21_a_lost_ask_does_not_end_the_comparisons);
	run(e21_a_request_waits_for_a_busy_server);
	run(e20_damaged_servers_rebuild_one_at_a_time);
	run(e20_the_claim_of_a_dead_server_ends);
	run(e20_no_store_is_given_up_without_a_copy_that_has_just_passed);
	run(e20_damage_that_a_read_finds_needs_a_new_round);
	run(e20_a_check_does_not_count_for_long);
	run(e20_a_much_slower_server_is_a_source_too);
	run(e20_a_rebuild_does_not_end_a_disagreement);
	run(e20_a_rebuild_does_not_decide_between_stores_that_differ);
	run(e20_an_outvoted_store_is_no_source_and_is_not_given_up);
	run(e20_a_file_that_the_cache_has_is_only_rewritten);
	run(e21_only_a_majority_of_the_voters_outvotes);
	run(e21_an_outvoted_server_returns_only_with_a_majority);
	run(e21_silence_is_no_agreement);
	run(e21_other_methods_and_instances_are_not_compared);
	run(e21_a_much_slower_server_is_compared_too);
	run(e21_a_server_that_starts_during_a_scrub_is_compared_soon);
	run(e21_random_faults_cause_no_false_alarm_and_are_repaired);
	return finish();
}
