// SPDX-License-Identifier: GPL-2.0
/*
 * Admission control. A value that has entered the queue of submissions cannot be overtaken, in the
 * log or on its way there. So a node admits only a budget of bytes, which is just enough to keep
 * the disks and links busy. Further values are parked, and their owners take turns. P45
 *
 * The parked values of one owner form a run, oldest first. The runs follow each other in one list,
 * in the order of their turns. Both ends of a run point to each other, so all operations but the
 * search for an owner are O(1).
 */
#include "admission.h"

/* Cost that an owner may admit in one turn. The first value of a turn may cost more. */
#define QUANTUM		(PAXOS_VALUE_MAX + PAXOS_ADMISSION_HEADER)

/* Each sample adds 1/INCREASE of the group's target, so that the nodes converge to equal shares. */
#define INCREASE	16

/* A pause lasts this part of the journal's last write, and at most PAUSE_MAX_MS. */
#define PAUSE_PART	12
#define PAUSE_MAX_MS	3U

static void mark_run(struct paxos_submission *first, struct paxos_submission *last)
{
	first->other_end = last;
	last->other_end = first;
}

static void link_pair(struct paxos_admission *a, struct paxos_submission *older,
		      struct paxos_submission *younger)
{
	if (older)
		older->younger = younger;
	else
		a->first = younger;
	if (younger)
		younger->older = older;
	else
		a->last = older;
}

/* Get the youngest parked submission of @owner, NULL = none. O(owners with parked values) */
struct paxos_submission *paxos_admission_find(const struct paxos_admission *a, u64 owner)
{
	struct paxos_submission *s = a->last;

	while (s && s->owner != owner)
		s = s->other_end->older;
	return s;
}

/* @before is the youngest parked submission of the same owner, NULL = none. */
void paxos_admission_park(struct paxos_admission *a, struct paxos_submission *s,
			  struct paxos_submission *before)
{
	struct paxos_submission *older = before ?: a->last;

	s->parked = true;
	a->parked++;
	mark_run(before ? before->other_end : s, s);
	link_pair(a, s, older ? older->younger : NULL);
	link_pair(a, older, s);
}

void paxos_admission_remove(struct paxos_admission *a, struct paxos_submission *s)
{
	const bool begins_run = !s->older || s->older->owner != s->owner;
	const bool ends_run = !s->younger || s->younger->owner != s->owner;

	if (begins_run && !ends_run)
		mark_run(s->younger, s->other_end);
	else if (ends_run && !begins_run)
		mark_run(s->other_end, s->older);
	else if (ends_run && s == a->first)
		a->spent = 0;
	a->parked--;
	link_pair(a, s->older, s->younger);
}

/* Move the first run to the end of the list. */
static void end_turn(struct paxos_admission *a)
{
	struct paxos_submission *first = a->first, *last = first->other_end;

	a->spent = 0;
	link_pair(a, NULL, last->younger);
	link_pair(a, a->last, first);
	link_pair(a, last, NULL);
}

/*
 * Take the parked submission whose turn it is. Returns NULL if the budget is used up.
 *
 * Short values may exceed the budget by a reserve, so a steady stream of them could starve the
 * parked values. Therefore, if no parked value was admitted during a whole sample, admit one
 * regardless of the budget.
 */
struct paxos_submission *paxos_admission_next(struct paxos_core *core)
{
	struct paxos_admission *a = &core->submissions.admission;
	const bool overdue = a->sample.starves && !a->sample.timed;
	struct paxos_submission *s;

	if (!a->first || (a->admitted >= paxos_admission_budget(core) && !overdue))
		return NULL;
	a->sample.starves = false;
	if (a->spent && a->spent + a->first->cost > QUANTUM)
		end_turn(a);
	s = a->first;
	a->spent += s->cost;
	paxos_admission_remove(a, s);
	return s;
}

/*
 * A decision has made room for a batch of parked values. It follows the end of a write, so sending
 * them now would delay the journal's next write, and the disk would idle. Leave them to a tick
 * during that write, unless the disk is so fast that it would run out of values.
 */
void paxos_admission_pause(struct paxos_core *core)
{
	const u32 ms = min(core->write_ms / PAUSE_PART, PAUSE_MAX_MS);
	struct paxos_admission *a = &core->submissions.admission;

	if (ms && !a->resumes_at)
		a->resumes_at = core->now + ms;
}

/* Measure what the group decides until @s is decided, which has just been admitted. */
void paxos_admission_begin_sample(struct paxos_core *core, const struct paxos_submission *s)
{
	struct paxos_admission *a = &core->submissions.admission;

	a->sample = (struct paxos_admission_sample){
		.timed = s,
		.begun_ns = core->now_ns,
		.admitted = a->admitted,
		.starves = a->first,
	};
}

/**
 * paxos_admission_adapt - set the budget from the sample that has just ended
 * @core: the group
 * @network_us: time for which the group's throughput must be in flight, to keep the links busy
 *
 * The bytes decided during the sample were in flight when it began, from all nodes. The
 * target for that amount is the base and the bandwidth-delay product. Each node scales its own
 * part accordingly, so the target holds for any number of writers, without a message. The speed
 * of the disks enters only through the measured throughput.
 *
 * Context: any, under the group's lock.
 */
void paxos_admission_adapt(struct paxos_core *core, u32 network_us)
{
	struct paxos_admission *a = &core->submissions.admission;
	const u64 us = div_u64(core->now_ns - a->sample.begun_ns, 1000) + 1;
	const u32 decided = (u32)min_t(u64, a->sample.decided, U32_MAX);
	const u64 product = div64_u64((u64)decided * network_us, us);
	const u64 target = min(paxos_admission_base(core) + product, 2ULL * core->log.window_bytes);
	const u64 old = paxos_admission_budget(core), increase = target / INCREASE;
	u64 budget;

	/* A stall must not halve the budget more than once, and a light load must not lower it. */
	if (decided > target)
		budget = max(div_u64(old * target, decided), old / 2) + increase;
	else
		budget = max(div_u64(a->sample.admitted * target, decided) + increase, old);
	budget = min_t(u64, budget, core->log.window_bytes);
	a->budget = max_t(u32, (u32)budget, paxos_admission_least_budget(core));
	a->sample.ended = false;
}
