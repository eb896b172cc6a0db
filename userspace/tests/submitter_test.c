// SPDX-License-Identifier: GPL-2.0
/*
 * Tests of submitters. A submitter decides which values of a session to submit, and which to submit
 * again. Some tests check single steps. Others are random runs with a simulated network and leader.
 * In the random runs, a table of sessions checks the leader's log. A "completion" is the kernel's
 * report that a submitted value is chosen. The report includes the value's instance.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <paxosnl.h>

#include "tap.h"

#define CLIENT	7ull

static struct paxosnl_delivery told;

static int complete(struct paxosnl_submitter *s, uint64_t sequence,
		    uint64_t instance)
{
	return paxosnl_submitter_completed(s, PAXOS_KIND_VALUE, sequence,
					   instance, &told);
}

static struct paxosnl_submitter *submitter(unsigned int window)
{
	struct paxosnl_submitter *s;
	uint64_t sequence;
	unsigned int i;

	check(!paxosnl_submitter_open(&s, window));
	for (i = 1; i <= window; i++)
		check(!paxosnl_submitter_add(s, &sequence) && sequence == i);
	return s;
}

/* A submitter that has submitted all its values. */
static struct paxosnl_submitter *submitted(unsigned int window)
{
	struct paxosnl_submitter *s = submitter(window);
	unsigned int i;

	for (i = 1; i <= window; i++)
		check(paxosnl_submitter_next(s) == i);
	check(!paxosnl_submitter_next(s));
	return s;
}

static void add_beyond_the_window_is_refused(void)
{
	struct paxosnl_submitter *s;
	uint64_t sequence;

	check(paxosnl_submitter_open(&s, 0) == -EINVAL && !s);
	s = submitted(3);
	check(paxosnl_submitter_add(s, &sequence) == -EAGAIN);
	check(!complete(s, 1, 5));
	check(!paxosnl_submitter_add(s, &sequence) && sequence == 4);
	check(paxosnl_submitter_add(s, &sequence) == -EAGAIN);
	check(paxosnl_submitter_next(s) == 4);
	check(!paxosnl_submitter_next(s));
	check(paxosnl_submitter_added(s) == 4);
	check(paxosnl_submitter_applied(s) == 1);
	paxosnl_submitter_close(s);
}

static void values_chosen_in_order_are_applied(void)
{
	struct paxosnl_submitter *s = submitted(3);
	uint64_t i;

	for (i = 1; i <= 3; i++) {
		check(!complete(s, i, 10 * i));
		check(told.verdict == PAXOSNL_DELIVER);
		check(told.instance == 10 * i && told.applied == i);
	}
	check(!complete(s, 2, 40));
	check(told.verdict == PAXOSNL_SKIP_REPEAT && told.instance == 20);
	check(told.applied == 3);
	check(!paxosnl_submitter_next(s));
	paxosnl_submitter_close(s);
}

static void skipped_values_are_submitted_again(void)
{
	struct paxosnl_submitter *s = submitted(4);

	check(!complete(s, 2, 1));
	check(told.verdict == PAXOSNL_SKIP_UNKNOWN);
	check(!complete(s, 3, 2));
	/*
	 * Value 1 has no completion yet. The submitter must not submit values 2 and 3 again now,
	 * because these values might again be chosen before value 1, and be skipped.
	 */
	check(!paxosnl_submitter_next(s));
	check(!complete(s, 1, 3));
	check(told.verdict == PAXOSNL_DELIVER);
	check(paxosnl_submitter_next(s) == 2);
	check(paxosnl_submitter_next(s) == 3);
	check(!paxosnl_submitter_next(s));
	check(!complete(s, 4, 4));
	check(told.verdict == PAXOSNL_SKIP_GAP && told.applied == 1);
	check(!complete(s, 2, 5) && !complete(s, 3, 6));
	check(told.verdict == PAXOSNL_DELIVER);
	check(paxosnl_submitter_next(s) == 4);
	check(!complete(s, 4, 7));
	check(told.verdict == PAXOSNL_DELIVER && told.applied == 4);
	check(!paxosnl_submitter_next(s));
	paxosnl_submitter_close(s);
}

static void no_value_is_submitted_after_a_skipped_one(void)
{
	struct paxosnl_submitter *s;
	uint64_t sequence;
	unsigned int i;

	check(!paxosnl_submitter_open(&s, 4));
	for (i = 0; i < 2; i++)
		check(!paxosnl_submitter_add(s, &sequence) &&
		      paxosnl_submitter_next(s) == sequence);
	check(!complete(s, 2, 1));
	check(!paxosnl_submitter_add(s, &sequence));
	check(!paxosnl_submitter_next(s));
	check(!complete(s, 1, 2));
	check(paxosnl_submitter_next(s) == 2);
	check(paxosnl_submitter_next(s) == 3);
	paxosnl_submitter_close(s);
}

static void unapplied_values_are_submitted_again(void)
{
	struct paxosnl_submitter *s = submitted(3);
	uint64_t i;

	check(!complete(s, 1, 1));
	check(!complete(s, 3, 2));
	paxosnl_submitter_again(s);
	for (i = 2; i <= 3; i++)
		check(paxosnl_submitter_next(s) == i);
	check(!paxosnl_submitter_next(s));
	/*
	 * After the timeout, the submitter wants to submit value 2 again. But value 2 is chosen
	 * before the submitter does so.
	 */
	paxosnl_submitter_again(s);
	check(!complete(s, 2, 3));
	check(paxosnl_submitter_next(s) == 3);
	check(!paxosnl_submitter_next(s));
	paxosnl_submitter_close(s);
}

/* Values 2 and 3 are both in the log, but only the completion of value 3 has arrived. */
static void lost_completion_is_found_in_the_log(void)
{
	struct paxosnl_submitter *s = submitted(3);

	check(!complete(s, 1, 1));
	check(!complete(s, 3, 3));
	check(complete(s, 2, 2) == -EINVAL);
	paxosnl_submitter_again(s);
	check(complete(s, 1, 1) == -EINVAL);
	check(!complete(s, 2, 2));
	check(told.verdict == PAXOSNL_DELIVER && told.instance == 2);
	check(!complete(s, 3, 3));
	check(told.verdict == PAXOSNL_DELIVER && told.instance == 3);
	check(complete(s, 3, 3) == -EINVAL);
	check(!paxosnl_submitter_next(s));
	paxosnl_submitter_close(s);
}

/*
 * A value that was submitted twice may be in the log twice. All nodes apply it at the first of the
 * two instances, but the kernel's completion may report only the second instance. So the submitter
 * must not trust the completion of such a value.
 */
static void completion_of_a_resubmitted_value_is_stale(void)
{
	struct paxosnl_submitter *s = submitted(3);

	check(paxosnl_submitter_told(s, 1, 0, &told) == -EAGAIN);
	check(paxosnl_submitter_next(s) == 1);
	check(paxosnl_submitter_told(s, 1, 9, &told) == -ESTALE);
	check(!paxosnl_submitter_applied(s));
	paxosnl_submitter_again(s);
	check(!complete(s, 1, 4));
	check(told.verdict == PAXOSNL_DELIVER && told.instance == 4);
	check(!paxosnl_submitter_told(s, 1, 9, &told));
	check(told.verdict == PAXOSNL_SKIP_REPEAT && told.instance == 4);
	/* A value that the kernel did not take counts as not submitted. */
	check(paxosnl_submitter_next(s) == 2);
	paxosnl_submitter_returned(s, 2);
	check(paxosnl_submitter_next(s) == 2);
	paxosnl_submitter_close(s);
	s = submitter(2);
	check(paxosnl_submitter_next(s) == 1);
	paxosnl_submitter_returned(s, 1);
	check(paxosnl_submitter_next(s) == 1);
	check(!paxosnl_submitter_told(s, 1, 3, &told));
	check(told.verdict == PAXOSNL_DELIVER && told.instance == 3);
	paxosnl_submitter_close(s);
}

/*
 * The submitter keeps each value's state in a slot. This state includes a count of the value's
 * submissions. If a value was submitted more than once, the client must read the log to find the
 * value's instance. So the count must restart at 0 when the slot is reused. Otherwise the client
 * would read the log for each new value.
 */
static void reused_slot_counts_submissions_from_0(void)
{
	struct paxosnl_submitter *s = submitted(1);
	uint64_t sequence;

	check(paxosnl_submitter_told(s, 1, 0, &told) == -EAGAIN);
	check(paxosnl_submitter_next(s) == 1);
	check(!complete(s, 1, 4));
	check(!paxosnl_submitter_add(s, &sequence) && sequence == 2);
	check(paxosnl_submitter_next(s) == 2);
	check(!paxosnl_submitter_told(s, 2, 5, &told));
	check(told.verdict == PAXOSNL_DELIVER && told.instance == 5);
	paxosnl_submitter_close(s);
}

static void returned_value_is_submitted_first(void)
{
	struct paxosnl_submitter *s = submitter(3);

	check(paxosnl_submitter_next(s) == 1);
	check(paxosnl_submitter_next(s) == 2);
	paxosnl_submitter_returned(s, 2);
	check(paxosnl_submitter_next(s) == 2);
	check(paxosnl_submitter_next(s) == 3);
	paxosnl_submitter_returned(s, 4);
	paxosnl_submitter_returned(s, 0);
	check(!paxosnl_submitter_next(s));
	check(!complete(s, 1, 1));
	paxosnl_submitter_returned(s, 1);
	check(!paxosnl_submitter_next(s));
	paxosnl_submitter_close(s);
}

static void closed_session_submits_nothing(void)
{
	struct paxosnl_submitter *s = submitted(3);
	uint64_t sequence;

	check(!complete(s, 1, 1));
	check(!paxosnl_submitter_completed(s, PAXOS_KIND_CLOSE, 9, 2, &told));
	check(told.verdict == PAXOSNL_SKIP_CLOSE && told.instance == 2);
	check(!complete(s, 2, 3));
	check(told.verdict == PAXOSNL_SKIP_CLOSED && told.instance == 2);
	check(told.applied == 1);
	check(!complete(s, 1, 4));
	check(told.verdict == PAXOSNL_SKIP_REPEAT && told.instance == 1);
	paxosnl_submitter_again(s);
	check(!paxosnl_submitter_next(s));
	check(paxosnl_submitter_add(s, &sequence) == -ESHUTDOWN);
	paxosnl_submitter_close(s);
}

/* The submitter continues a session that another process began. */
static void resumed_session_continues(void)
{
	struct paxosnl_delivery delivery;
	struct paxosnl_submitter *s;
	uint64_t sequence = 0;

	check(!paxosnl_submitter_open(&s, 2));
	paxosnl_submitter_resume(s, 6);
	check(paxosnl_submitter_applied(s) == 6);
	check(!paxosnl_submitter_next(s));
	check(!paxosnl_submitter_add(s, &sequence) && sequence == 7);
	check(!paxosnl_submitter_add(s, &sequence) && sequence == 8);
	check(paxosnl_submitter_add(s, &sequence) == -EAGAIN);
	check(paxosnl_submitter_next(s) == 7);
	check(paxosnl_submitter_next(s) == 8);
	/* The client reads the log from an earlier instance, so it sees the old value 6, too. */
	check(!paxosnl_submitter_completed(s, PAXOS_KIND_VALUE, 6, 20, &delivery));
	check(delivery.verdict == PAXOSNL_SKIP_REPEAT && !delivery.instance);
	check(!paxosnl_submitter_completed(s, PAXOS_KIND_VALUE, 7, 21, &delivery));
	check(delivery.verdict == PAXOSNL_DELIVER);
	check(!paxosnl_submitter_completed(s, PAXOS_KIND_VALUE, 7, 22, &delivery));
	check(delivery.verdict == PAXOSNL_SKIP_REPEAT && delivery.instance == 21);
	check(!paxosnl_submitter_completed(s, PAXOS_KIND_VALUE, 8, 23, &delivery));
	check(delivery.verdict == PAXOSNL_DELIVER);
	paxosnl_submitter_close(s);
}

static void impossible_completions_are_refused(void)
{
	struct paxosnl_submitter *s = submitted(2);

	check(complete(s, 3, 1) == -EBADMSG);
	check(complete(s, 0, 1) == -EBADMSG);
	check(!complete(s, 1, 5));
	check(complete(s, 2, 5) == -EINVAL);
	check(complete(s, 2, 4) == -EINVAL);
	check(paxosnl_submitter_completed(s, PAXOS_KIND_NO_OP, 2, 6, &told) ==
	      -EPROTONOSUPPORT);
	check(paxosnl_submitter_applied(s) == 1);
	check(!complete(s, 2, 6));
	check(told.verdict == PAXOSNL_DELIVER);
	paxosnl_submitter_close(s);
}

/* A simulated network and leader with random faults */

#define VALUES	200u
#define ROUTE	4096u	/* room for values on the way to the leader */
#define LOG	65536u	/* room for chosen values */

static uint64_t random_state;

static unsigned int random_below(unsigned int limit)
{
	random_state = random_state * 6364136223846793005ull +
		       1442695040888963407ull;
	return (unsigned int)(random_state >> 33) % limit;
}

/**
 * struct world - a client, the network, and the log
 * @s: submitter of the client
 * @t: sessions of the log
 * @way: sequences on the way to the leader
 * @count: number of sequences in @way
 * @loss: percentage of submissions that are lost
 * @twice: percentage of submissions that arrive twice
 * @disorder: percentage of submissions that arrive out of order
 * @completion_loss: percentage of completions that are lost
 * @length: length of the log
 * @log: sequences in the log
 * @at: instance where each sequence was applied
 * @delivered: last sequence that was applied
 */
struct world {
	struct paxosnl_submitter *s;
	struct paxosnl_sessions *t;
	uint64_t way[ROUTE];
	unsigned int count;
	unsigned int loss;
	unsigned int twice;
	unsigned int disorder;
	unsigned int completion_loss;
	uint64_t length;
	uint64_t log[LOG];
	uint64_t at[VALUES + 1];
	uint64_t delivered;
};

static void world_submit(struct world *w, uint64_t sequence)
{
	unsigned int i;

	/*
	 * The real kernel refuses a value while an earlier copy of it is still on the way. This
	 * test simulates the refusal only in runs that lose completions.
	 */
	for (i = 0; w->completion_loss && i < w->count; i++)
		if (w->way[i] == sequence)
			return;
	if (random_below(100) < w->loss)
		return;
	check(w->count + 2 <= ROUTE);
	w->way[w->count++] = sequence;
	if (random_below(100) < w->twice)
		w->way[w->count++] = sequence;
}

/* Report a completion. If the result is -ESTALE, read the log like a real client. */
static void world_tell(struct world *w, uint64_t sequence, uint64_t instance)
{
	uint64_t i = w->at[paxosnl_submitter_applied(w->s)];
	int rc = paxosnl_submitter_told(w->s, sequence, instance, &told);

	if (rc != -ESTALE) {
		check(!rc);
		check(told.verdict != PAXOSNL_DELIVER || w->at[sequence] == instance);
		return;
	}
	paxosnl_submitter_again(w->s);
	while (++i <= w->length) {
		check(!complete(w->s, w->log[i], i));
		check(told.verdict != PAXOSNL_DELIVER || w->at[w->log[i]] == i);
	}
}

/* The leader puts a submission into the log. */
static void world_choose(struct world *w)
{
	unsigned int i = 0;
	struct paxosnl_entry entry = { .client = CLIENT, .value = "" };
	struct paxosnl_delivery truth;

	if (random_below(100) < w->disorder)
		i = random_below(w->count);
	entry.sequence = w->way[i];
	entry.kind = PAXOS_KIND_VALUE;
	entry.previous = w->length;
	entry.instance = ++w->length;
	memmove(&w->way[i], &w->way[i + 1],
		(--w->count - i) * sizeof(w->way[0]));
	check(!paxosnl_sessions_feed(w->t, &entry, &truth));
	check(w->length < LOG);
	w->log[w->length] = entry.sequence;
	if (truth.verdict == PAXOSNL_DELIVER) {
		check(entry.sequence == ++w->delivered);
		w->at[entry.sequence] = w->length;
	}
	if (random_below(100) < w->completion_loss)
		return;
	if (w->completion_loss) {
		world_tell(w, entry.sequence, entry.instance);
	} else {
		check(!complete(w->s, entry.sequence, entry.instance));
		check(told.verdict == truth.verdict);
		check(told.applied == truth.applied);
		/* The submitter remembers fewer instances than the table. */
		check(told.instance == truth.instance ||
		      (!told.instance && told.verdict == PAXOSNL_SKIP_REPEAT));
	}
	/* The submitter never counts a value as applied too early. */
	check(paxosnl_submitter_applied(w->s) <= w->delivered);
}

static void world_run(struct world *w, unsigned int window)
{
	uint64_t sequence;
	unsigned int steps = 0;

	check(!paxosnl_submitter_open(&w->s, window));
	check(!paxosnl_sessions_open(&w->t, VALUES));
	while (paxosnl_submitter_applied(w->s) < VALUES) {
		check(++steps < 1000000);
		if (paxosnl_submitter_added(w->s) < VALUES)
			paxosnl_submitter_add(w->s, &sequence);
		sequence = paxosnl_submitter_next(w->s);
		if (sequence)
			world_submit(w, sequence);
		if (w->count && random_below(2))
			world_choose(w);
		/* Simulate a timeout. Sometimes it comes while values are still on the way. */
		if ((!sequence && !w->count) ||
		    (w->loss && w->count < ROUTE / 2 && !random_below(200)))
			paxosnl_submitter_again(w->s);
	}
	check(w->delivered == VALUES);
	paxosnl_submitter_close(w->s);
	paxosnl_sessions_close(w->t);
}

static void random_faults_apply_each_value_once(void)
{
	static struct world w;
	unsigned int seed;

	for (seed = 1; seed <= 300; seed++) {
		snprintf(tap_note, sizeof(tap_note), "seed %u: ", seed);
		random_state = seed;
		memset(&w, 0, sizeof(w));
		w.loss = random_below(30);
		w.twice = random_below(30);
		w.disorder = random_below(60);
		w.completion_loss = random_below(2) * random_below(30);
		/*
		 * The runs that lose completions behave like the real kernel. For each submission,
		 * the kernel reports only the first instance of the value, or no instance. It never
		 * reports a duplicate, so turn duplicates off in these runs.
		 */
		if (w.completion_loss)
			w.twice = 0;
		world_run(&w, 1 + random_below(64));
	}
}

static void without_faults_no_value_is_submitted_twice(void)
{
	static struct world w;
	unsigned int seed;

	for (seed = 1; seed <= 20; seed++) {
		random_state = seed;
		memset(&w, 0, sizeof(w));
		world_run(&w, 1 + random_below(64));
		check(w.length == VALUES);
	}
}

static void value_that_could_begin_a_session_waits_for_all_before_it(void)
{
	struct paxosnl_delivery told;
	struct paxosnl_submitter *s;
	uint64_t first, second;

	check(!paxosnl_submitter_open(&s, 4));
	paxosnl_submitter_resume(s, PAXOSNL_SESSION_STEP - 1);
	check(!paxosnl_submitter_add(s, &first) && !paxosnl_submitter_add(s, &second));
	check(paxosnl_submitter_next(s) == first && !paxosnl_submitter_next(s));
	check(!paxosnl_submitter_told(s, first, first, &told));
	check(paxosnl_submitter_next(s) == second);
	paxosnl_submitter_close(s);
}

int main(void)
{
	run(add_beyond_the_window_is_refused);
	run(values_chosen_in_order_are_applied);
	run(skipped_values_are_submitted_again);
	run(no_value_is_submitted_after_a_skipped_one);
	run(unapplied_values_are_submitted_again);
	run(lost_completion_is_found_in_the_log);
	run(completion_of_a_resubmitted_value_is_stale);
	run(reused_slot_counts_submissions_from_0);
	run(returned_value_is_submitted_first);
	run(closed_session_submits_nothing);
	run(resumed_session_continues);
	run(impossible_completions_are_refused);
	run(random_faults_apply_each_value_once);
	run(without_faults_no_value_is_submitted_twice);
	run(value_that_could_begin_a_session_waits_for_all_before_it);
	return finish();
}
