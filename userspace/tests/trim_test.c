// SPDX-License-Identifier: GPL-2.0
/*
 * Runs trim_plan() on each input of a small world: instances 0 to 3, and two members. The rules are
 * stated here for one instance. A plan must trim each instance that they allow, and no other.
 */
#include "logic/trim.h"
#include "tap.h"

#define END	4
#define MEMBERS	2

static struct trim_view v;
static struct trim_wish wish;
static struct trim_members truth;	/* as if each usable member had been asked */
static unsigned int questions, actions, reasons;
static uint64_t digits;

/* Take the next digit of the input's number. */
static uint32_t choose(uint32_t choices)
{
	const uint32_t choice = (uint32_t)(digits % choices);

	digits /= choices;
	return choice;
}

static bool has_state(void)
{
	return v.file == FILE_STATE || v.file == FILE_POSITION;
}

static bool second_host_has(uint64_t instance)
{
	return !truth.voters || v.saved >= instance || truth.state[0] >= instance ||
	       truth.state[1] >= instance;
}

static bool p22_allows(uint64_t instance)
{
	if (instance > v.prefix || v.file == FILE_UNREADABLE || v.mark == MARK_UNREADABLE)
		return false;
	if (!has_state())
		return v.policy != PAXOS_TRIM_AFTER_SNAPSHOT;
	return instance <= v.instance && (v.file == FILE_STATE || second_host_has(instance));
}

/* The mark stands for a registration. A voter may know of an application that has none. */
static bool p22a_allows(void)
{
	if (v.policy != PAXOS_TRIM_AUTO)
		return true;
	return v.mark == MARK_PRESENT ? has_state() : v.trim || v.retired || !wish.unanswered;
}

/* Does a repair, a save, a backup or a busy member need the entry? */
static bool is_spared(uint64_t instance)
{
	int i;

	if (!has_state() && v.mark == MARK_PRESENT)
		return wish.by_hand || !v.crowded;
	if (v.frozen && v.frozen >= v.trim && instance > v.frozen)
		return true;
	if (wish.by_hand)
		return v.damaged;
	if (v.file != FILE_POSITION)
		return false;
	for (i = 0; i < MEMBERS && wish.spared < TRIM_SPARE_MS; i++)
		if (truth.busy >> i & 1 && truth.prefix[i] >= v.trim && truth.prefix[i] < instance)
			return true;
	return v.needed && instance > v.saved;
}

/* Show the rule only the answers that it asks for. */
static struct trim_plan plan(void)
{
	static struct trim_members m;
	struct trim_plan p = trim_plan(&v, NULL, &wish);
	int i;

	m.voters = truth.voters;
	m.usable = truth.usable;
	for (m.asked = 0, questions = 0; p.action == TRIM_ASK; questions += !!p.ask) {
		m.asked |= p.ask;
		m.answered = truth.answered & m.asked;
		m.busy = truth.busy & m.asked;
		m.running = truth.running & m.asked;
		for (i = 0; i < MEMBERS; i++) {
			m.prefix[i] = truth.prefix[i];
			m.state[i] = m.asked >> i & 1 ? truth.state[i] : 0;
		}
		p = trim_plan(&v, &m, &wish);
		check(p.action != TRIM_ASK || (p.ask && !(p.ask & (m.asked | ~m.usable))));
	}
	return p;
}

static void check_reason(const struct trim_plan *p)
{
	const uint64_t node = p->node ? 1u << (p->node - 1) : 0;

	check((p->reason == WHY_WISH) == (p->limit == wish.to));
	check(p->reason != WHY_OLD_POSITION || (v.file == FILE_POSITION && p->limit == v.instance));
	check(p->reason != WHY_BUSY_MEMBER || truth.busy & node);
	check(p->reason < WHY_ALONE || !second_host_has(p->limit + 1));
	check(p->reason != WHY_ALONE || !(truth.running || truth.voters & ~truth.answered));
	check(p->reason != WHY_SECOND_SILENT || truth.voters & ~truth.answered & node);
	check(p->reason != WHY_SECOND_BEHIND || truth.running & node);
}

static void check_plan(void)
{
	const struct trim_plan p = plan();
	const bool trims = p.limit > v.trim;
	uint64_t i;

	for (i = v.trim + 1; i <= END; i++)
		check((i <= p.limit) ==
		      (i <= wish.to && p22_allows(i) && p22a_allows() && !is_spared(i)));
	check((p.action == TRIM_BY_POSITION) == (trims && v.file == FILE_POSITION));
	check((p.action == TRIM_BY_SESSIONS) == (trims && p.limit > v.instance));
	check((p.action >= TRIM_BY_SNAPSHOT) == trims);
	check(trims || v.crowded || p.action == TRIM_WAIT);
	check(p.action != TRIM_DEMAND || (v.needed && v.saved == v.trim));
	check_reason(&p);
	actions |= 1u << p.action;
	reasons |= 1u << p.reason;
}

static void check_each(void (*draw)(void))
{
	static uint64_t input;

	for (input = 0; digits = input, draw(), !digits; input++) {
		snprintf(tap_note, sizeof(tap_note), "input %u: ", (unsigned int)input);
		check_plan();
	}
	printf("# %u inputs\n", (unsigned int)input);
}

static void draw_directory(void)
{
	static const uint32_t policies[] = {
		PAXOS_TRIM_MANUAL, PAXOS_TRIM_KEEP, PAXOS_TRIM_AFTER_SNAPSHOT, PAXOS_TRIM_AUTO,
	};

	v.policy = policies[choose(ARRAY_SIZE(policies))];
	v.trim = choose(END - 1);
	v.prefix = 1 + choose(END - 1);
	v.crowded = choose(2);
	v.file = choose(FILE_POSITION + 1);
	v.instance = (1 + choose(END - 1)) * (v.file >= FILE_SESSIONS);
	v.mark = choose(MARK_PRESENT + 1);
	v.damaged = choose(2) && v.file == FILE_ABSENT;
	v.frozen = choose(END - 1) * (v.file == FILE_POSITION);
	v.retired = choose(2);
	wish.to = choose(END);
	wish.by_hand = choose(2);
	wish.unanswered = choose(2);
}

static void draw_member(int i)
{
	/* It is down, is silent, or answers: with a copy, with its own state, or is busy. */
	const uint32_t kind = choose(5);

	truth.voters |= (uint64_t)choose(2) << i;
	truth.usable |= (uint64_t)(kind >= 1) << i;
	truth.answered |= (uint64_t)(kind >= 2) << i;
	truth.running |= (uint64_t)(kind >= 3) << i;
	truth.busy |= (uint64_t)(kind == 4) << i;
	truth.prefix[i] = choose(END);
	truth.state[i] = choose(END) * (kind >= 2);
}

static void begin_position(void)
{
	v = (struct trim_view){
		PAXOS_TRIM_AUTO, 1, END - 1, true, FILE_POSITION, END - 1, MARK_PRESENT,
	};
	wish = (struct trim_wish){ END };
	truth = (struct trim_members){ 0 };
}

static void draw_members(void)
{
	begin_position();
	v.instance -= choose(2);
	v.saved = choose(END - 1);
	v.needed = choose(2) && v.saved;
	wish.by_hand = choose(2);
	wish.spared = TRIM_SPARE_MS - choose(2);
	draw_member(0);
	draw_member(1);
}

static void each_directory_is_trimmed_by_the_rules(void)
{
	check_each(draw_directory);
}

static void position_is_trimmed_by_the_rules_beside_any_members(void)
{
	check_each(draw_members);
}

static void each_action_and_reason_has_occurred(void)
{
	check((actions | 1u << TRIM_ASK) == (2u << TRIM_BY_SESSIONS) - 1);
	check(reasons == (2u << WHY_SECOND_BEHIND) - 1);
}

static void member_that_has_helped_is_asked_first_and_alone(void)
{
	begin_position();
	truth = (struct trim_members){ 3, 3, .answered = 2, .state[1] = END };
	wish.first = plan().second;
	check(wish.first == 2 && questions == 2);
	check(plan().limit == v.instance && questions == 1);
}

static void crowded_log_without_a_second_or_a_new_state_gets_one(void)
{
	begin_position();
	truth.voters = 1;
	check(plan().action == TRIM_RENEW);
	v.instance = v.trim;
	check(plan().action == TRIM_RENEW);
	v.file = FILE_STATE;
	check(plan().action == TRIM_RENEW);
}

int main(void)
{
	run(each_directory_is_trimmed_by_the_rules);
	run(position_is_trimmed_by_the_rules_beside_any_members);
	run(each_action_and_reason_has_occurred);
	run(member_that_has_helped_is_asked_first_and_alone);
	run(crowded_log_without_a_second_or_a_new_state_gets_one);
	return finish();
}
