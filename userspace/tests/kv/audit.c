// SPDX-License-Identifier: GPL-2.0
/* Scrubs, comparisons and repairs of up to five servers, in virtual time (E20 to E25). */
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
	uint64_t position;		/* the last instance that it has applied */
	unsigned int kept;		/* files that a copy has replaced */
	bool replays;
};

static struct {
	struct host hosts[HOSTS + 1];
	unsigned int count;
	uint64_t now, instance;
	uint64_t members, voters, witnesses;
	uint64_t recovery;
	bool lacks_quorum;
	unsigned int loss;	/* percent of the values */
	unsigned int delay;	/* percent of the values that wait for another tick */
	unsigned int most_rebuilding;
} world;

#define LOG_MAX	4096	/* entries that a host can catch up with */

static uint8_t entries[LOG_MAX][AUDIT_SIZE];

#define for_each_host(h) for ((h) = world.hosts + 1; (h) <= world.hosts + world.count; (h)++)

static struct audit_view view_of(const struct host *h)
{
	const bool is_live = !h->rebuild_ends && !h->replays;

	return (struct audit_view){
		world.now, h->interval, (unsigned int)(h - world.hosts), world.members,
		world.voters, .servers = world.members & ~world.witnesses,
		.recovery = world.recovery, .is_live = is_live,
		.may_submit = is_live && !world.lacks_quorum && !h->value[0],
		.is_damaged = h->knows_damage, .can_rebuild = !h->lacks_room, .can_give = true,
	};
}

static void start(struct host *h, bool is_outvoted)
{
	const struct audit_view v = view_of(h);

	h->audit = (struct audit){ .difference = h->audit.difference };
	h->is_up = true;
	h->scrub_ends = 0;
	h->value[0] = 0;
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
	memcpy(entries[world.instance % LOG_MAX], value, AUDIT_SIZE);
	for_each_host(h) {
		v = view_of(h);
		h->position = h->is_up ? world.instance : h->position;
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

static bool is_delayed(void)
{
	return world.delay && (unsigned int)random() % 100 < world.delay;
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
			if (h->value[0] && !world.lacks_quorum && !is_delayed()) {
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

/* Pass the time until a server would report the result of its request. */
static void await_result(struct host *h)
{
	unsigned int ended_waits;

	while (h->audit.is_requested)
		pass(TICK);
	ended_waits = h->ended_waits;
	while (!is_settled(h) && h->ended_waits == ended_waits)
		pass(TICK);
}

/* The servers begin their first rounds at about the same time, so one may be busy in any. */
static void e21_a_request_amid_other_rounds_compares_all_servers(void)
{
	struct host *h;

	for (unsigned int seed = 1; seed <= 20000; seed++) {
		srandom(seed);
		begin(3, HOUR);
		world.delay = 30;
		for_each_host(h) {
			h->scrub_time = TICK * (1 + (uint64_t)random() % 3);
			h->replays = true;
		}
		for_each_host(h) {
			h->replays = false;
			pass(TICK * ((uint64_t)random() % 3));
		}
		pass(TICK * ((uint64_t)random() % 12));
		h = world.hosts + 1 + random() % 3;
		request(h);
		await_result(h);
		check(!uncompared(h));
	}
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

/* Host 2 has missed the verdict, so its store is not confirmed. */
static void e21_an_outvoted_server_returns_only_with_a_majority(void)
{
	struct host *h = begin(5, HOUR);

	h[2].is_up = false;
	h[1].digest++;
	pass(MINUTE);
	h[1].digest = GOOD;
	h[3].is_up = false;
	h[4].is_up = false;
	h[5].is_up = false;
	start(&h[1], true);
	start(&h[2], false);
	pass(HOUR);
	check(h[1].audit.is_outvoted && !h[2].audit.differing);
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

static uint64_t bit(const struct host *h)
{
	return 1ULL << (h - world.hosts - 1);
}

static bool is_held(const struct host *h)
{
	return difference_holds(&h->audit.difference, bit(h));
}

/* As for /health. */
static bool passes(const struct host *h)
{
	const struct audit_view v = view_of(h);

	return h->is_up && !audit_is_doubted(&h->audit, &v);
}

static bool all_work(void)
{
	struct host *h;

	for_each_host(h)
		if (h->is_up && (!passes(h) || differing(h) || h->audit.difference.standing))
			return false;
	return true;
}

static void replay(struct host *h)
{
	struct audit_view v;

	check(world.instance - h->position < LOG_MAX);
	h->replays = true;
	v = view_of(h);
	while (h->position < world.instance) {
		h->position++;
		audit_apply(&h->audit, &v, h->position,
			    (struct bytes){ entries[h->position % LOG_MAX], AUDIT_SIZE });
	}
	h->replays = false;
}

static void restart(struct host *h)
{
	start(h, h->audit.is_outvoted);
	replay(h);
}

struct snapshot {
	uint64_t instance, digest;
	struct difference record;
};

static struct snapshot save(const struct host *h)
{
	struct snapshot s = { h->position, h->digest };
	uint8_t bytes[DIFFERENCE_SIZE];

	difference_encode(&h->audit.difference, bytes);
	check(!h->audit.difference.parties || difference_decode(&s.record, bytes));
	return s;
}

static void load(struct host *h, struct snapshot s, bool has_store)
{
	struct difference *d = &h->audit.difference;
	const bool has_side = has_store && difference_has_side(d);
	const bool keeps = difference_take_copy(d, bit(h), &s.record, s.instance, has_store) ||
			   (has_store && h->audit.is_outvoted);

	h->digest = s.digest;
	h->position = s.instance;
	start(h, false);
	h->audit.has_replaced = has_side;
	replay(h);
	h->audit.has_replaced = false;
	h->kept += keeps || (has_side && difference_keeps(d, bit(h)));
}

/* The operator moves the store away. */
static void give_up(struct host *h, struct snapshot s)
{
	h->audit.difference = (struct difference){ .standing = HAS_YIELDED };
	load(h, s, false);
}

static enum naming_answer name_winner(const struct host *h)
{
	const uint64_t request = world.instance + 1;
	enum naming_answer answer = NAMING_UNANSWERED;
	uint8_t value[AUDIT_SIZE];
	uint64_t i;

	audit_encode_naming(value, (unsigned int)(h - world.hosts));
	append(value);
	pass(2 * SECOND);
	for (i = request; i <= world.instance && !answer; i++)
		answer = audit_naming_answer((struct bytes){ entries[i % LOG_MAX], AUDIT_SIZE },
					     request);
	return answer;
}

static void scrub_by_hand(struct host *h)
{
	struct audit_view v;

	request(h);
	pass(MINUTE);
	v = view_of(h);
	audit_end_request(&h->audit, &v);
	pass(SECOND);
}

/* Hosts 1 and 2 differ, and the others have been down since before that. */
static struct host *begin_tie(unsigned int count)
{
	struct host *h = begin(count, HOUR);
	unsigned int i;

	pass(MINUTE);
	for (i = 3; i <= count; i++)
		h[i].is_up = false;
	h[2].digest++;
	restart(&h[2]);
	pass(MINUTE);
	check(differing(&h[1]) == 2 && !passes(&h[1]) && !passes(&h[2]));
	return h;
}

static struct host *begin_outvoted(void)
{
	struct host *h = begin_tie(3);

	restart(&h[3]);
	check(!passes(&h[3]));
	pass(MINUTE);
	check(passes(&h[1]) && h[2].audit.is_outvoted && passes(&h[3]));
	return h;
}

static void e22_a_confirmation_lasts_while_its_host_is_down(void)
{
	struct host *h = begin_outvoted();

	h[3].is_up = false;
	restart(&h[1]);
	pass(HOUR);
	check(passes(&h[1]) && differing(&h[1]) == 2 && !passes(&h[2]));
	give_up(&h[2], save(&h[1]));
	check(passes(&h[2]));
	pass(MINUTE);
	restart(&h[3]);
	pass(TICK);
	check(all_work());
}

static void e22_confirmed_stores_that_differ_are_in_doubt(void)
{
	struct host *h = begin_outvoted();

	h[3].digest += 2;
	restart(&h[3]);
	pass(MINUTE);
	check(!passes(&h[1]) && !passes(&h[3]));
	check(!h[1].audit.is_outvoted && !h[3].audit.is_outvoted);
}

static void e22_a_copy_that_nobody_has_seen_outlasts_the_difference(void)
{
	struct host *h = begin_tie(3);
	const struct snapshot wrong = save(&h[2]);

	give_up(&h[2], save(&h[1]));
	pass(MINUTE);
	check(all_work());
	load(&h[3], wrong, true);
	pass(TICK);
	check(is_held(&h[3]));
	pass(MINUTE);
	check(h[3].audit.is_outvoted && passes(&h[1]));
}

static void e23_a_copy_breaks_no_tie(void)
{
	struct host *h = begin_tie(3);

	load(&h[3], save(&h[2]), true);
	check(h[3].kept == 1 && is_held(&h[3]));
	pass(HOUR);
	restart(&h[3]);
	pass(HOUR);
	check(!h[1].audit.is_outvoted && !passes(&h[2]) && is_held(&h[3]));
	load(&h[3], save(&h[1]), true);
	pass(HOUR);
	check(!h[2].audit.is_outvoted && h[3].kept == 1);
}

static void e23_a_snapshot_from_before_the_report_gives_no_vote(void)
{
	struct host *h = begin(3, HOUR);
	struct snapshot early;

	pass(MINUTE);
	h[3].is_up = false;
	h[2].digest++;
	early = save(&h[2]);
	restart(&h[2]);
	pass(MINUTE);
	load(&h[3], early, true);
	pass(HOUR);
	check(!h[1].audit.is_outvoted && is_held(&h[3]) && h[3].kept == 1);
}

static void e23_news_that_a_restart_has_lost_is_sent_again(void)
{
	struct host *h = begin(3, HOUR);
	struct snapshot early;

	pass(MINUTE);
	h[3].is_up = false;
	h[2].digest++;
	early = save(&h[2]);
	request(&h[2]);
	while (!differing(&h[1]) || !differing(&h[2]))
		pass(TICK);
	restart(&h[1]);
	restart(&h[2]);
	pass(MINUTE);
	load(&h[3], early, false);
	pass(HOUR);
	check(!h[1].audit.is_outvoted && is_held(&h[3]));
}

static void e23_a_copy_votes_on_a_later_difference(void)
{
	struct host *h = begin(3, HOUR);

	load(&h[3], save(&h[1]), true);
	pass(MINUTE);
	h[2].digest++;
	restart(&h[2]);
	pass(MINUTE);
	check(h[2].audit.is_outvoted && !h[3].kept);
}

static void e24_a_catch_up_ends_no_tie(void)
{
	struct host *h = begin_tie(3);

	world.witnesses = 4;
	load(&h[1], save(&h[2]), true);
	pass(HOUR);
	restart(&h[1]);
	restart(&h[2]);
	pass(HOUR);
	check(h[1].kept == 1 && is_held(&h[1]) && differing(&h[2]) == 1 && !passes(&h[2]));
	check(name_winner(&h[2]) == NAMING_WON);
	pass(MINUTE);
	check(all_work());
}

static void e24_the_catch_up_of_an_outvoted_server_leaves_the_fault(void)
{
	struct host *h = begin_outvoted();

	load(&h[2], save(&h[1]), true);
	pass(HOUR);
	check(h[2].kept == 1 && passes(&h[2]) && differing(&h[1]) == 2 && differing(&h[2]));
	check(name_winner(&h[2]) == NAMING_WON);
	pass(MINUTE);
	check(all_work());
}

static void e24_a_server_that_has_missed_its_verdict_keeps_its_store(void)
{
	struct host *h = begin(3, HOUR);

	h[2].digest++;
	h[2].scrub_time = TICK;
	while (!h[1].audit.joined || !h[1].audit.joined->told)
		pass(TICK);
	h[2].is_up = false;
	pass(MINUTE);
	check(differing(&h[1]) == 2 && !h[2].audit.difference.parties);
	scrub_by_hand(&h[1]);
	h[4] = h[2];
	restart(&h[2]);
	check(!passes(&h[2]));
	h[2] = h[4];
	load(&h[2], save(&h[1]), true);
	check(h[2].kept == 1);
}

static void e24_a_party_that_learns_it_after_its_catch_up_keeps_its_store(void)
{
	struct host *h = begin(2, HOUR);
	struct snapshot early;

	pass(MINUTE);
	h[2].digest++;
	h[2].scrub_time = 3 * SECOND;
	request(&h[2]);
	pass(2 * SECOND);
	h[1].is_up = false;
	early = save(&h[2]);
	pass(MINUTE);
	check(differing(&h[2]) == 1 && !h[1].audit.difference.parties);
	load(&h[1], early, true);
	check(h[1].kept == 1 && h[1].audit.difference.standing & IS_DISPLACED);
	pass(HOUR);
	check(is_held(&h[1]) && !passes(&h[2]));
}

/* Host 1 has had the right store, and has loaded @wrong in its place. */
static void check_loser_has_not_won(struct host *h, struct snapshot wrong)
{
	load(&h[1], wrong, true);
	pass(HOUR);
	check(h[1].kept == 1 && is_held(&h[1]) && !passes(&h[2]));
	load(&h[1], save(&h[2]), true);
	restart(&h[2]);
	pass(HOUR);
	check(h[1].kept == 1 && is_held(&h[1]) && !passes(&h[2]));
	check(name_winner(&h[2]) == NAMING_WON);
	pass(MINUTE);
	check(all_work());
}

static void e25_a_catch_up_does_not_overturn_the_winner(void)
{
	unsigned int retires;
	struct host *h;

	for (retires = 0; retires < 2; retires++) {
		h = begin_tie(2);
		h[2].is_up = false;
		check(name_winner(&h[1]) == NAMING_WON);
		if (retires)
			scrub_by_hand(&h[1]);
		h[1].is_up = false;
		restart(&h[2]);
		pass(MINUTE);
		check_loser_has_not_won(h, save(&h[2]));
	}
}

static void e25_a_winner_that_has_missed_its_reply_is_not_overturned(void)
{
	struct snapshot before;
	struct difference tied;
	unsigned int is_early;
	struct host *h;

	for (is_early = 0; is_early < 2; is_early++) {
		h = begin_tie(2);
		before = save(&h[2]);
		tied = h[1].audit.difference;
		h[2].is_up = false;
		check(name_winner(&h[1]) == NAMING_WON);
		h[1].is_up = false;
		h[1].audit.difference = tied;
		restart(&h[2]);
		check_loser_has_not_won(h, is_early ? before : save(&h[2]));
	}
}

static void e24_a_copy_of_a_retired_store_displaces_a_confirmed_one(void)
{
	struct host *h = begin_outvoted();
	struct snapshot wrong;

	h[2].is_up = false;
	scrub_by_hand(&h[1]);
	h[1].is_up = false;
	h[3].is_up = false;
	restart(&h[2]);
	wrong = save(&h[2]);
	load(&h[1], wrong, true);
	check(h[1].kept == 1 && is_held(&h[1]));
}

static void e22_an_unreadable_record_concerns_only_its_server(void)
{
	struct host *h = begin(3, HOUR);
	unsigned int i;

	pass(MINUTE);
	h[1].audit.difference = (struct difference){ 0, 1, 6, .standing = HAS_YIELDED };
	restart(&h[1]);
	check(!passes(&h[1]));
	for (i = 0; i < MINUTE / TICK; i++) {
		pass(TICK);
		check(passes(&h[2]) && passes(&h[3]));
	}
	check(all_work());
}

/* The file store.mdb.difference has these bytes, and so has the end of a snapshot. */
static void e24_the_record_of_release_0_9_is_read(void)
{
	uint8_t stored[] = {
		1, 2, 3, 4, 5, 6, 7, 8,  0x80, 0, 0, 0, 0, 0, 0, 6,  0, 0, 0, 0, 0, 0, 1, 1,
		0, 0, 0, 0, 0, 0, 0, 4,  0xb0, 1,
	};
	const struct difference wanted = {
		0x0102030405060708, 0x8000000000000006, 0x101, 4,
		IS_COPY | IS_DISPLACED | HAS_WINNER,
	};
	uint8_t bytes[DIFFERENCE_SIZE];
	struct difference d;

	static_assert(sizeof(stored) == DIFFERENCE_SIZE && IS_CONFIRMED == 8 && HAS_YIELDED == 64);
	check(difference_decode(&d, stored) && difference_equal(&d, &wanted));
	difference_encode(&wanted, bytes);
	check(!memcmp(bytes, stored, sizeof(stored)));
	stored[33] = 0;
	check(!difference_decode(&d, stored));
	stored[33] = 2;
	check(!difference_decode(&d, stored));
}

static void e25_the_winner_confirms_its_copies_and_outvotes_the_rest(void)
{
	struct host *h = begin_tie(5);

	load(&h[3], save(&h[1]), true);
	load(&h[4], save(&h[2]), true);
	load(&h[5], save(&h[2]), true);
	pass(HOUR);
	check(name_winner(&h[1]) == NAMING_WON && passes(&h[1]));
	pass(MINUTE);
	check(passes(&h[3]) && h[2].audit.is_outvoted && h[4].audit.is_outvoted);
	give_up(&h[2], save(&h[3]));
	give_up(&h[4], save(&h[3]));
	load(&h[5], save(&h[3]), true);
	pass(MINUTE);
	check(all_work());
}

static void e25_an_outvoted_store_can_win(void)
{
	struct host *h = begin_outvoted();

	h[3].is_up = false;
	check(name_winner(&h[2]) == NAMING_WON);
	restart(&h[3]);
	check(!passes(&h[3]));
	pass(HOUR);
	check(passes(&h[2]) && h[1].audit.is_outvoted && h[3].audit.is_outvoted);
}

static void e25_a_refused_naming_changes_nothing(void)
{
	struct host *h = begin(3, HOUR);

	check(name_winner(&h[1]) == NAMING_NEEDLESS && all_work());
	h = begin_outvoted();
	h[2].is_up = false;
	check(name_winner(&h[2]) == NAMING_UNANSWERED);
	restart(&h[2]);
	h[3].knows_damage = true;
	h[3].scrub_time = MINUTE;
	check(name_winner(&h[3]) == NAMING_DAMAGED);
	check(passes(&h[1]) && h[2].audit.is_outvoted);
}

static void e25_a_later_store_of_the_winner_does_not_win(void)
{
	struct host *h = begin_tie(2);
	const struct snapshot wrong = save(&h[2]);

	check(name_winner(&h[1]) == NAMING_WON);
	h[1].audit.difference = (struct difference){ 0 };
	load(&h[1], wrong, false);
	check(!passes(&h[1]));
}

static void e25_a_scrub_by_hand_retires_a_silent_loser(void)
{
	struct host *h = begin_tie(3);

	h[2].is_up = false;
	scrub_by_hand(&h[1]);
	check(differing(&h[1]) == 2);
	h = begin_outvoted();
	h[2].is_up = false;
	pass(24 * HOUR);
	check(differing(&h[1]) == 2);
	scrub_by_hand(&h[1]);
	restart(&h[3]);
	check(!differing(&h[1]) && !differing(&h[3]) && !uncompared(&h[1]));
	h[3].is_up = false;
	restart(&h[2]);
	pass(MINUTE);
	check(differing(&h[1]) == 2 && passes(&h[1]) && h[2].audit.is_outvoted);
}

static void e25_a_loser_is_retired_although_the_next_round_has_begun(void)
{
	struct host *h = begin_outvoted();
	struct audit_view v;

	h[2].is_up = false;
	request(&h[1]);
	pass(MINUTE);
	request(&h[3]);
	while (!h[1].scrub_ends)
		pass(TICK);
	v = view_of(&h[1]);
	audit_end_request(&h[1].audit, &v);
	pass(MINUTE);
	check(!differing(&h[1]) && !differing(&h[3]));
}

static void e25_a_recovery_ends_a_difference_with_the_hosts_that_it_drops(void)
{
	struct host *h = begin_tie(3);

	load(&h[3], save(&h[2]), true);
	pass(MINUTE);
	h[1].is_up = false;
	h[2].is_up = false;
	world.members = 4;
	world.voters = 4;
	world.recovery = ++world.instance;
	h[3].position = world.instance;
	restart(&h[3]);
	pass(MINUTE);
	check(all_work());
}

static void e25_a_record_of_a_replaced_log_does_not_last(void)
{
	struct host *h = begin(3, HOUR);

	h[1].audit.difference = (struct difference){ 1000000, 1, 6 };
	start(&h[1], true);
	pass(MINUTE);
	check(all_work());
}

/* A host that is outvoted has set its snapshot aside. */
static void shuffle(struct snapshot *saved)
{
	struct host *h = &world.hosts[1 + random() % world.count];
	const struct host *source = &world.hosts[1 + random() % world.count];
	const bool can_load = saved->instance > h->position && !h->is_up;
	const unsigned int kept = h->kept;
	const bool is_side = differing(h) && h->audit.difference.parties & bit(h) &&
			     !(h->audit.difference.standing & IS_COPY);
	const long kind = random() % 6;

	if (kind == 0) {
		h->is_up = false;
	} else if (kind == 1) {
		restart(h);
	} else if (kind == 2 && source->is_up && !source->audit.is_outvoted) {
		*saved = save(source);
	} else if (kind == 3 && can_load) {
		load(h, *saved, true);
		check(!is_side || h->kept > kept);
	} else if (kind == 4 && can_load) {
		h->audit.difference = (struct difference){ 0 };
		load(h, *saved, false);
	} else if (kind == 5 && h->is_up) {
		request(h);
	}
}

static void check_one_answer(void)
{
	struct host *h, *other;

	for_each_host(h)
		for_each_host(other)
			check(!passes(h) || !passes(other) || h->digest == other->digest);
	/* The wrong store is on a minority, and only copies could make that a majority. */
	for_each_host(h)
		check(h->digest != GOOD || !h->audit.is_outvoted);
}

static void e22_random_catch_ups_choose_no_side_and_the_remedy_ends_them(void)
{
	struct snapshot saved;
	unsigned int seed, step;
	struct host *h, *winner;

	for (seed = 1; seed <= 1000; seed++) {
		snprintf(tap_note, sizeof(tap_note), "seed %u: ", seed);
		srandom(seed);
		h = begin_tie(seed % 2 ? 3 : 5);
		if (seed % 4 == 0)
			h[3].digest++;
		world.loss = seed % 3 * 10;
		saved = save(&h[1]);
		for_each_host(h)
			h->scrub_time = (uint64_t)(random() % 12) * TICK;
		for (step = 0; step < 80; step++) {
			shuffle(&saved);
			check_one_answer();
			pass((uint64_t)(random() % 24) * TICK);
			check_one_answer();
		}
		world.loss = 0;
		for_each_host(h)
			restart(h);
		pass(MINUTE);
		winner = &world.hosts[1 + random() % world.count];
		check(all_work() || name_winner(winner) == NAMING_WON);
		pass(MINUTE);
		for_each_host(h)
			if (h->audit.is_outvoted)
				give_up(h, save(winner));
		pass(MINUTE);
		check(all_work());
		for_each_host(h)
			check(h->digest == winner->digest);
	}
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
	run(e21_a_request_amid_other_rounds_compares_all_servers);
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
	run(e22_a_confirmation_lasts_while_its_host_is_down);
	run(e22_confirmed_stores_that_differ_are_in_doubt);
	run(e22_a_copy_that_nobody_has_seen_outlasts_the_difference);
	run(e23_a_copy_breaks_no_tie);
	run(e23_a_snapshot_from_before_the_report_gives_no_vote);
	run(e23_news_that_a_restart_has_lost_is_sent_again);
	run(e23_a_copy_votes_on_a_later_difference);
	run(e24_a_catch_up_ends_no_tie);
	run(e24_the_catch_up_of_an_outvoted_server_leaves_the_fault);
	run(e24_a_server_that_has_missed_its_verdict_keeps_its_store);
	run(e24_a_party_that_learns_it_after_its_catch_up_keeps_its_store);
	run(e25_a_catch_up_does_not_overturn_the_winner);
	run(e25_a_winner_that_has_missed_its_reply_is_not_overturned);
	run(e24_a_copy_of_a_retired_store_displaces_a_confirmed_one);
	run(e22_an_unreadable_record_concerns_only_its_server);
	run(e24_the_record_of_release_0_9_is_read);
	run(e25_the_winner_confirms_its_copies_and_outvotes_the_rest);
	run(e25_an_outvoted_store_can_win);
	run(e25_a_refused_naming_changes_nothing);
	run(e25_a_later_store_of_the_winner_does_not_win);
	run(e25_a_scrub_by_hand_retires_a_silent_loser);
	run(e25_a_loser_is_retired_although_the_next_round_has_begun);
	run(e25_a_recovery_ends_a_difference_with_the_hosts_that_it_drops);
	run(e25_a_record_of_a_replaced_log_does_not_last);
	run(e22_random_catch_ups_choose_no_side_and_the_remedy_ends_them);
	return finish();
}
