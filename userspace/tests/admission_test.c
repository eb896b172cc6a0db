// SPDX-License-Identifier: GPL-2.0
/* The order and the pace in which paxos-kv gives commands to the log, in virtual time. */
#include <stdlib.h>

#include "../kv/util/budget.h"
#include "../kv/util/fair_queue.h"
#include "tap.h"

#define STEP		100		/* us */
#define BATCH		(256 * KIB)	/* the most that a journal writes at once */
#define CEILING		(1536 * KIB)	/* the server's fixed limit, with or without a budget */
#define FLOODERS	4		/* connections; the one after them has the short commands */
#define BACKLOG		(8 * MIB)
#define SHORT_EVERY	37000
#define VALUES		4096
#define RUN_TIME	(20 * SECOND)

/* A value takes a round trip, and then a write of its batch. Times are in us. */
struct scene {
	const char *name;
	uint64_t trip;
	uint64_t later_trip;	/* from the middle of the run on, 0 = the same */
	uint64_t flush;
	uint64_t jitter;	/* a flush takes up to this much more or less */
	uint64_t disk;		/* bytes in a us */
	size_t length;		/* of the flood's values */
	uint64_t limit;		/* for the mean time of a short command */
};

static const struct scene scenes[] = {
	{ "slow disk", 100, 0, 20000, 0, 50, 32000, 100000 },
	{ "medium values", 100, 0, 20000, 0, 50, 4000, 100000 },
	{ "unsteady disk", 100, 0, 20000, 19000, 50, 32000, 100000 },
	{ "fast disk", 100, 0, 1000, 0, 500, 32000, 6000 },
	{ "long links", 50000, 0, 1000, 0, 500, 32000, 100000 },
	{ "long links and a slow disk", 10000, 0, 20000, 0, 50, 32000, 120000 },
	{ "the near voter fails", 100, 50000, 1000, 0, 500, 32000, 100000 },
	{ "the near voter returns", 50000, 100, 20000, 0, 50, 32000, 140000 },
};

static struct value {
	struct fair_item turn;
	unsigned int owner;
	size_t length;
	uint64_t arrived, at_disk;
} values[VALUES];

static struct {
	const struct scene *scene;
	bool has_budget;
	struct fair_queue queue;
	struct fair_flow flows[FLOODERS + 1];
	struct budget budget;
	uint64_t now, trip;
	struct value *log[VALUES];
	size_t done, writing, sent;	/* positions in @log */
	uint64_t written_at;
	uint64_t last_arrived[FLOODERS + 1];
	size_t flooders, shorts;
	uint64_t flood_bytes, short_time, shorts_done;
} w;

static void arrive(struct value *v, unsigned int owner, size_t length)
{
	check(!v->length);
	*v = (struct value){ .owner = owner, .length = length, .arrived = w.now };
	fair_add(&w.queue, &w.flows[owner], &v->turn);
}

static void submit(void)
{
	struct fair_item *turn;

	while ((turn = fair_first(&w.queue)) && w.budget.flying < CEILING &&
	       (!w.has_budget || budget_is_open(&w.budget))) {
		struct value *v = container_of(turn, struct value, turn);

		fair_take(&w.queue);
		check(v->arrived >= w.last_arrived[v->owner]);
		w.last_arrived[v->owner] = v->arrived;
		v->at_disk = w.now + w.trip;
		w.log[w.sent++ % VALUES] = v;
		budget_note_sent(&w.budget, v->length);
	}
	budget_end_burst(&w.budget, w.now);
}

static void complete(struct value *v)
{
	const size_t length = v->length;

	budget_note_done(&w.budget, length, w.now, w.trip);
	v->length = 0;
	if (v->owner < FLOODERS) {
		w.flood_bytes += length;
		arrive(v, v->owner, length);
	} else {
		w.short_time += w.now - v->arrived;
		w.shorts_done++;
	}
}

static void run_disk(void)
{
	const struct scene *s = w.scene;
	size_t bytes = 0;

	if (w.now < w.written_at)
		return;
	while (w.done < w.writing)
		complete(w.log[w.done++ % VALUES]);
	for (; w.writing < w.sent; w.writing++) {
		const struct value *v = w.log[w.writing % VALUES];

		if (v->at_disk > w.now || bytes + v->length > BATCH)
			break;
		bytes += v->length;
	}
	if (bytes)
		w.written_at = w.now + bytes / s->disk + s->flush - s->jitter +
			       (uint64_t)random() % (2 * s->jitter + 1);
}

static void play(const struct scene *s, bool has_budget)
{
	memset(&w, 0, sizeof(w));
	memset(values, 0, sizeof(values));
	srandom(1);
	w.scene = s;
	w.has_budget = has_budget;
	for (; w.flooders < BACKLOG / s->length; w.flooders++)
		arrive(&values[w.flooders], w.flooders % FLOODERS, s->length);
	for (; w.now < RUN_TIME; w.now += STEP) {
		w.trip = w.now >= RUN_TIME / 2 && s->later_trip ? s->later_trip : s->trip;
		if (w.now % SHORT_EVERY == 0)
			arrive(&values[w.flooders + w.shorts++], FLOODERS, 64);
		run_disk();
		submit();
	}
}

static void short_command_passes_a_flood_that_keeps_its_rate(void)
{
	const struct scene *s;

	for (s = scenes; s < scenes + ARRAY_SIZE(scenes); s++) {
		uint64_t unlimited, percent, mean;

		play(s, false);
		unlimited = w.flood_bytes;
		play(s, true);
		check(w.shorts_done + 10 > w.shorts);
		percent = 100 * w.flood_bytes / unlimited;
		mean = w.short_time / w.shorts_done;
		snprintf(tap_note, sizeof(tap_note), "%s, %ju us, %ju %%: ", s->name,
			 (uintmax_t)mean, (uintmax_t)percent);
		check(mean <= s->limit && percent >= 95);
	}
}

static void refusal_does_not_lift_the_budget(void)
{
	struct budget b = { 0 };

	budget_note_sent(&b, 1000);
	budget_end_burst(&b, SECOND);
	budget_note_done(&b, 1000, SECOND, 50000);
	budget_note_sent(&b, BUDGET_LEAST + 2000);
	check(!budget_is_open(&b));
}

/* The letter of an item is its owner. Returns the items in the order of their turns. */
static const char *take_all(const char *items, size_t cancelled)
{
	static struct fair_flow flows[26];
	static struct fair_queue queue;
	static char order[32];
	struct fair_item item[sizeof(order)], *first;
	size_t i;

	for (i = 0; items[i]; i++)
		fair_add(&queue, &flows[(items[i] | 0x20) - 'a'], &item[i]);
	if (cancelled < i) {
		fair_cancel(&queue, &item[cancelled]);
		fair_cancel(&queue, &item[cancelled]);
	}
	for (i = 0; (first = fair_first(&queue)); i++) {
		order[i] = items[first - item];
		fair_take(&queue);
	}
	order[i] = '\0';
	return order;
}

static void owners_take_turns_and_keep_their_order(void)
{
	check(!strcmp(take_all("aAaBbc", SIZE_MAX), "aBcAba"));
}

static void cancelled_item_costs_no_turn(void)
{
	check(!strcmp(take_all("aAaBbc", 0), "ABcab"));
	check(!strcmp(take_all("aAaBbc", 1), "aBcab"));
	check(!strcmp(take_all("aAaBbc", 5), "aBAba"));
	check(!strcmp(take_all("a", 0), ""));
}

int main(void)
{
	run(owners_take_turns_and_keep_their_order);
	run(cancelled_item_costs_no_turn);
	run(short_command_passes_a_flood_that_keeps_its_rate);
	run(refusal_does_not_lift_the_budget);
	return finish();
}
