// SPDX-License-Identifier: GPL-2.0
/* The scheduler of paxos-kv, in virtual time (E18). */
#include "../kv/util/tasks.h"
#include "tap.h"

#define WORKERS	400
#define FOREVER	UINT64_MAX

struct worker {
	struct task task;
	struct task_owner *owner;
	enum task_class class;
	uint64_t step_time, left, used;	/* us */
};

static struct task_owner owners[WORKERS];
static struct worker workers[WORKERS];
static uint64_t now = 1, preempted;

static uint64_t virtual_clock(void)
{
	return now;
}

static uint64_t virtual_cpu(void)
{
	return now - preempted;
}

static const struct task_clocks clocks = { virtual_clock, virtual_cpu };

static void work(struct task *task)
{
	struct worker *w = container_of(task, struct worker, task);

	now += w->step_time;
	w->used += w->step_time;
	w->left -= MIN(w->left, w->step_time);
	if (w->left)
		task_add(task, w->owner, w->class);
}

static void begin(void)
{
	size_t i;

	for (i = 0; i < WORKERS; i++)
		task_cancel(&workers[i].task);
	tasks_run(ALL_CLASSES, &clocks);
}

static struct worker *add(size_t index, size_t owner, enum task_class class, uint64_t step_time,
			  uint64_t time)
{
	struct worker *w = &workers[index];

	*w = (struct worker){ { .step = work }, &owners[owner], class, step_time, time };
	task_add(&w->task, w->owner, class);
	return w;
}

/* Returns the time that it has taken. */
static uint64_t turn(void)
{
	const uint64_t began = now;

	tasks_run(ALL_CLASSES, &clocks);
	return now - began;
}

static void run_for(uint64_t time)
{
	const uint64_t end = now + time;

	while (now < end)
		turn();
}

static uint64_t time_to_finish(const struct worker *w)
{
	const uint64_t began = now;

	while (w->left && now < began + SECOND)
		turn();
	return now - began;
}

static uint64_t used_by(size_t first, size_t end)
{
	uint64_t sum = 0;

	while (first < end)
		sum += workers[first++].used;
	return sum;
}

static bool is_near(uint64_t a, uint64_t b)
{
	return MAX(a, b) - MIN(a, b) <= MAX(a, b) / 10;
}

static void turn_ends_within_a_step_of_its_time(void)
{
	size_t i;

	begin();
	for (i = 0; i < 100; i++)
		add(i, i % 7, (enum task_class)(i % CLASSES), 1 + i % 40, FOREVER);
	for (i = 0; i < 1000; i++) {
		const uint64_t time = turn();

		check(time >= TURN_TIME && time < TURN_TIME + 40);
	}
}

static void step_longer_than_a_turn_still_runs(void)
{
	begin();
	add(0, 0, CLASS_ANSWERS, 50 * TURN_TIME, 100 * TURN_TIME);
	check(turn() == 50 * TURN_TIME && turn() == 50 * TURN_TIME);
	check(!tasks_are_due(ALL_CLASSES) && !turn());
}

static void connection_with_many_tasks_gets_one_share(void)
{
	size_t i;

	begin();
	add(0, 0, CLASS_ANSWERS, 3, FOREVER);
	for (i = 1; i <= 100; i++)
		add(i, 1, CLASS_ANSWERS, 30, FOREVER);
	run_for(SECOND);
	check(is_near(workers[0].used, used_by(1, 101)));
	check(is_near(workers[1].used, workers[100].used));
}

static void classes_share_equally_whatever_their_steps_and_numbers(void)
{
	size_t i;

	begin();
	add(0, 0, CLASS_EVENTS, 5, FOREVER);
	for (i = 1; i <= 40; i++)
		add(i, i, CLASS_ANSWERS, 60, FOREVER);
	for (; i <= 340; i++)
		add(i, i, CLASS_HANDSHAKES, 1500, FOREVER);
	run_for(SECOND);
	check(is_near(workers[0].used, SECOND / 3));
	check(is_near(used_by(1, 41), SECOND / 3) && is_near(used_by(41, 341), SECOND / 3));
}

static void new_work_overtakes_long_answers(void)
{
	size_t i;

	begin();
	for (i = 1; i <= 40; i++)
		add(i, i, CLASS_ANSWERS, 50, FOREVER);
	for (i = 0; i < 10; i++) {
		run_for(SECOND / 100);
		check(time_to_finish(add(0, 1, CLASS_NEW, 10, 10)) < TURN_TIME + 50);
	}
}

static void idle_class_saves_up_no_time(void)
{
	begin();
	add(0, 0, CLASS_ANSWERS, 50, FOREVER);
	run_for(SECOND);
	workers[0].used = 0;
	add(1, 1, CLASS_EVENTS, 50, FOREVER);
	run_for(SECOND / 20);
	check(is_near(workers[0].used, workers[1].used));
}

static void atomic_step_costs_its_class_little_afterwards(void)
{
	begin();
	add(0, 0, CLASS_ANSWERS, 50, FOREVER);
	time_to_finish(add(1, 1, CLASS_NEW, SECOND / 10, 1));
	check(time_to_finish(add(2, 2, CLASS_NEW, 10, 10)) <= CHARGE_MAX + 2 * TURN_TIME);
}

static void turn_for_one_class_is_not_charged(void)
{
	size_t i;

	begin();
	add(0, 0, CLASS_ANSWERS, 50, FOREVER);
	add(1, 1, CLASS_EVENTS, 50, FOREVER);
	for (i = 0; i < 1000; i++)
		tasks_run(BIT(CLASS_EVENTS), &clocks);
	check(!workers[0].used);
	workers[1].used = 0;
	run_for(SECOND / 20);
	check(is_near(workers[0].used, workers[1].used));
}

static void busy_loop_leaves_the_tasks_a_share(void)
{
	begin();
	add(0, 0, CLASS_ANSWERS, 10, FOREVER);
	turn();
	now += 5000;
	check(turn() == 5000 / TURN_SHARE);
	now += SECOND;
	check(turn() == TURN_TIME_MAX);
	now += SECOND;
	preempted += SECOND;
	check(turn() == TURN_TIME);
	begin();
	now += SECOND;
	add(0, 0, CLASS_ANSWERS, 10, FOREVER);
	check(turn() == TURN_TIME);
}

static uint64_t time_owed_after(uint64_t step_time)
{
	uint64_t ended;

	begin();
	add(0, 0, CLASS_ANSWERS, step_time, FOREVER);
	turn();
	for (ended = now; tasks_owe_time(&clocks);)
		now++;
	return now - ended;
}

static void overrun_is_repaid_up_to_a_limit(void)
{
	check(time_owed_after(10) == 0);
	check(time_owed_after(TURN_TIME + 200) == 200);
	check(time_owed_after(SECOND) == REPAY_MAX);
}

int main(void)
{
	run(turn_ends_within_a_step_of_its_time);
	run(step_longer_than_a_turn_still_runs);
	run(connection_with_many_tasks_gets_one_share);
	run(classes_share_equally_whatever_their_steps_and_numbers);
	run(new_work_overtakes_long_answers);
	run(idle_class_saves_up_no_time);
	run(atomic_step_costs_its_class_little_afterwards);
	run(turn_for_one_class_is_not_charged);
	run(busy_loop_leaves_the_tasks_a_share);
	run(overrun_is_repaid_up_to_a_limit);
	return finish();
}
