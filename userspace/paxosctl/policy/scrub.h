/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* When a node scrubs its snapshot files, how fast, and for how long a command waits for a scrub. */
#ifndef PAXOSNL_SCRUB_H
#define PAXOSNL_SCRUB_H

#include <stdbool.h>
#include <stdint.h>

#define SCRUB_SPREAD	300000	/* ms over which a start spreads the overdue scrubs */
#define SCRUB_RETRY	60000	/* ms after a scrub that has ended with an error */

/**
 * struct scrub_plan - what the operator wants
 * @interval: ms from one scrub to the next, 0 = only on request
 * @request: number of the last request, 0 = none
 */
struct scrub_plan {
	uint64_t interval;
	uint64_t request;
};

/**
 * struct scrub_schedule - the part of a node's scrubs that outlasts the helper and the boot
 * @since: the interval counts from this time, in ms of the wall clock; 0 = not set
 * @completed: when the last scrub without an error ended, 0 = never
 * @serving: &scrub_plan.request when the last scrub began
 * @served: likewise for the last one that has ended
 * @begun: the last scrub has not ended
 * @requested: an operator waits for it
 * @failed: the last one that has ended has met an error
 * @postponed: a start of the helper has postponed the next one, and no other start may
 * @spare: zero
 */
struct scrub_schedule {
	uint64_t since;
	uint64_t completed;
	uint64_t serving;
	uint64_t served;
	uint8_t begun;
	uint8_t requested;
	uint8_t failed;
	uint8_t postponed;
	uint8_t spare[4];
};

enum scrub_action {
	SCRUB_WAIT,
	SCRUB_BEGIN,
	SCRUB_RESUME,	/* go on where an earlier helper has stopped */
	SCRUB_ABORT,
};

void scrub_start(struct scrub_schedule *s, const struct scrub_plan *plan, uint32_t seed,
		 uint64_t now);
enum scrub_action scrub_step(struct scrub_schedule *s, const struct scrub_plan *plan, bool runs,
			     uint64_t now);
void scrub_end(struct scrub_schedule *s, bool failed, uint64_t now);
uint64_t scrub_pause(uint64_t took, bool requested);

/**
 * struct scrub_sight - one look of a command at one part of the scrub
 * @present: the program that scrubs this part runs
 * @hung: its signs of life have stopped
 * @alive: it gives signs of life, and says that a scrub runs
 * @has_result: a scrub has ended
 * @served: number of the last request when that scrub began
 * @progress: changes whenever the program gets further
 */
struct scrub_sight {
	bool present;
	bool hung;
	bool alive;
	bool has_result;
	uint64_t served;
	uint64_t progress;
};

/**
 * struct scrub_wait - the wait of a command for one part
 * @request: number of its request
 * @patience: it gives up after so many ms without progress
 * @progress: as at the last look
 * @moved_at: when that last changed, or the wait began
 */
struct scrub_wait {
	uint64_t request;
	uint64_t patience;
	uint64_t progress;
	uint64_t moved_at;
};

enum scrub_outcome {
	OUTCOME_PENDING,
	OUTCOME_ANSWERED,
	OUTCOME_FORGOTTEN,	/* the group has started again, without the request */
	OUTCOME_GONE,
	OUTCOME_HUNG,
	OUTCOME_STALLED,
};

enum scrub_outcome scrub_await(struct scrub_wait *w, const struct scrub_sight *sight,
			       uint64_t latest, uint64_t now);

#endif /* PAXOSNL_SCRUB_H */
