// SPDX-License-Identifier: GPL-2.0
/*
 * Runs trim_plan() on each input of a small world: instances 0 to 3, and up to four members. The
 * rules are stated here for one instance. A plan must trim each instance that they allow, and no
 * other. P22
 */
#include "maintenance/trim.h"
#include "tap.h"

#define END	4
#define MEMBERS	4
#define SELF	MEMBERS		/* the index of the node that trims */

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
	bool has = !truth.voters || v.saved >= instance;
	int i;

	for (i = 0; i < MEMBERS; i++)
		has |= truth.state[i] >= instance;
	return has;
}

static bool are_enough(const struct trim_voters *set, uint64_t instance)
{
	uint32_t voters = 0, copies = 0;
	int i;

	for (i = 0; i <= SELF; i++) {
		voters += (uint32_t)(set->nodes >> i & 1);
		copies += set->nodes >> i & 1 && truth.copy[i] >= instance;
	}
	return copies >= 2 && 2 * copies > voters && copies >= set->quorum_2;
}

static bool enough_copies_have(uint64_t instance)
{
	return are_enough(&truth.present, instance) &&
	       (!truth.pending.nodes || are_enough(&truth.pending, instance));
}

/* The node's own state lets no further entry go, and its log would fill. */
static bool copies_allow(uint64_t instance)
{
	return v.policy == PAXOS_TRIM_AUTO && v.mark == MARK_PRESENT && !wish.by_hand &&
	       v.filling && (!has_state() || v.instance <= v.trim) && truth.live &&
	       enough_copies_have(instance);
}

static bool p22_allows(uint64_t instance)
{
	if (instance > v.prefix || v.file == FILE_UNREADABLE || v.mark == MARK_UNREADABLE)
		return false;
	if (copies_allow(instance))
		return true;
	if (!has_state())
		return v.policy != PAXOS_TRIM_AFTER_SNAPSHOT &&
		       (v.policy != PAXOS_TRIM_AUTO || v.mark != MARK_PRESENT);
	return instance <= v.instance && (v.file == FILE_STATE || second_host_has(instance));
}

/* The mark stands for a registration. A voter may know of an application that has none. */
static bool p22a_allows(void)
{
	return v.policy != PAXOS_TRIM_AUTO || v.mark == MARK_PRESENT || v.trim || v.retired ||
	       !wish.unanswered;
}

/* Does a state on its way need the entry? Writes win only when nothing else makes room. */
static bool is_kept(uint64_t instance)
{
	if (!v.kept || instance <= v.kept)
		return false;
	if (wish.by_hand)
		return !v.needed;
	if (v.next_kept && instance > v.next_kept)
		return true;
	return !v.filling || v.trim < v.kept || (v.needed && !enough_copies_have(v.kept + 1));
}

/* Does the repair of a lost state need the entry? */
static bool is_spared(void)
{
	if (!has_state() && v.mark == MARK_PRESENT)
		return wish.by_hand || !v.crowded;
	return wish.by_hand && v.damaged;
}

/* Show the rule only the answers that it asks for. */
static struct trim_plan plan(void)
{
	static struct trim_members m;
	struct trim_plan p = trim_plan(&v, NULL, &wish);
	const uint64_t most = p.limit;
	int i;

	m.voters = truth.voters;
	m.usable = truth.usable;
	m.present = truth.present;
	m.pending = truth.pending;
	m.copy[SELF] = truth.copy[SELF];
	for (m.asked = 0, questions = 0; p.action == TRIM_ASK; questions += !!p.ask) {
		m.asked |= p.ask;
		m.answered = truth.answered & m.asked;
		m.running = truth.running & m.asked;
		m.live = truth.live & (m.asked | 1 << SELF);
		for (i = 0; i < MEMBERS; i++) {
			m.state[i] = m.asked >> i & 1 ? truth.state[i] : 0;
			m.copy[i] = m.asked >> i & 1 ? truth.copy[i] : 0;
		}
		p = trim_plan(&v, &m, &wish);
		check(p.action != TRIM_ASK || (p.ask && !(p.ask & (m.asked | ~m.usable))));
	}
	check(p.limit <= most);
	return p;
}

static void check_reason(const struct trim_plan *p)
{
	const uint64_t node = p->node ? 1u << (p->node - 1) : 0;

	check((p->reason == WHY_WISH) == (p->limit == wish.to));
	check(p->reason != WHY_OLD_POSITION || (v.file == FILE_POSITION && p->limit == v.instance));
	check(p->reason != WHY_KEPT || is_kept(p->limit + 1) || v.prefix == p->limit);
	check(p->reason != WHY_ROOM || (!v.filling && enough_copies_have(v.trim + 1)));
	check(p->reason != WHY_COPIES || !enough_copies_have(p->limit + 1));
	check(p->reason < WHY_ALONE || !second_host_has(p->limit + 1));
	check(p->reason != WHY_ALONE || !(truth.running || truth.voters & ~truth.answered));
	check(p->reason != WHY_SECOND_SILENT || truth.voters & ~truth.answered & node);
	check(p->reason != WHY_SECOND_BEHIND || truth.running & node);
}

static void check_plan(void)
{
	const struct trim_plan p = plan();
	const bool trims = p.limit > v.trim, passes = trims && copies_allow(p.limit);
	uint64_t i;

	for (i = v.trim + 1; i <= END; i++)
		check((i <= p.limit) == (i <= wish.to && p22_allows(i) && p22a_allows() &&
					 !is_kept(i) && !is_spared()));
	check((p.action == TRIM_BY_COPIES) == passes);
	check((p.action == TRIM_BY_POSITION) == (trims && !passes && v.file == FILE_POSITION));
	check((p.action == TRIM_BY_SESSIONS) == (trims && !passes && p.limit > v.instance));
	check((p.action >= TRIM_BY_SNAPSHOT) == trims);
	check(trims || v.crowded || p.action == TRIM_WAIT);
	/* No state is fetched for a trim that the copies allow. */
	check(p.action != TRIM_RENEW || !p.passes);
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

static void draw_room(void)
{
	const uint32_t room = choose(3);

	v.crowded = room >= 1;
	v.filling = room == 2;
}

static void draw_kept(void)
{
	v.kept = choose(END - 1);
	v.kept *= v.kept >= v.trim;
	v.needed = choose(2) && v.kept;
	v.next_kept = choose(2) && v.kept && v.kept == v.trim ? v.kept + 1 : 0;
}

static void draw_directory(void)
{
	static const uint32_t policies[] = {
		PAXOS_TRIM_MANUAL, PAXOS_TRIM_KEEP, PAXOS_TRIM_AFTER_SNAPSHOT, PAXOS_TRIM_AUTO,
	};

	v.policy = policies[choose(ARRAY_SIZE(policies))];
	v.trim = choose(END - 1);
	v.prefix = 1 + choose(END - 1);
	draw_room();
	v.file = choose(FILE_POSITION + 1);
	v.instance = (1 + choose(END - 1)) * (v.file >= FILE_SESSIONS);
	v.mark = choose(MARK_PRESENT + 1);
	v.damaged = choose(2) && v.file == FILE_ABSENT;
	draw_kept();
	v.retired = choose(2);
	wish.to = choose(END);
	wish.by_hand = choose(2);
	wish.unanswered = choose(2);
	/* Two members have copies, or none has. */
	truth = (struct trim_members){ 3, 3, .answered = 3, .state = { END, END }, .live = 1 };
	truth.present.nodes = 3 | 1 << SELF;
	truth.copy[0] = 2 * choose(2);
	truth.copy[1] = END;
}

static void draw_member(int i)
{
	/* It is down, is silent, or answers: with a member's state, or with its own. */
	const uint32_t kind = choose(4);

	truth.voters |= (uint64_t)choose(2) << i;
	truth.usable |= (uint64_t)(kind >= 1) << i;
	truth.answered |= (uint64_t)(kind >= 2) << i;
	truth.running |= (uint64_t)(kind >= 3) << i;
	truth.state[i] = choose(END) * (kind >= 2);
	/* The state of a stopped application is no copy. */
	truth.copy[i] = choose(2) * truth.state[i];
}

static void begin_position(void)
{
	v = (struct trim_view){
		PAXOS_TRIM_AUTO, 1, END - 1, true, true, FILE_POSITION, END - 1, MARK_PRESENT,
	};
	wish = (struct trim_wish){ END };
	truth = (struct trim_members){ 0 };
}

static void draw_members(void)
{
	begin_position();
	v.instance -= choose(3);
	v.saved = choose(END - 1);
	draw_kept();
	wish.by_hand = choose(2);
	draw_member(0);
	draw_member(1);
	truth.present.nodes = truth.voters | 1 << SELF;
	truth.live = truth.running | (uint64_t)choose(2) << SELF;
	truth.copy[SELF] = truth.live >> SELF ? v.instance : 0;
}

/* Any of five nodes may vote, and a change may be about to add or remove the first or this one. */
static void draw_voters(void)
{
	const uint32_t change = choose(3);
	int i;

	begin_position();
	v.instance = v.trim;
	truth.present = (struct trim_voters){ 1 + choose((2 << SELF) - 1), choose(SELF + 2) };
	if (change)
		truth.pending = (struct trim_voters){
			truth.present.nodes ^ (change == 1 ? 1 : 1 << SELF), 4 * choose(2),
		};
	else
		choose(2);
	truth.voters = truth.present.nodes & ~(1u << SELF);
	truth.usable = (1 << MEMBERS) - 1;
	truth.answered = truth.usable;
	truth.live = 1 << SELF;
	truth.copy[SELF] = v.instance;
	for (i = 0; i < MEMBERS; i++)
		truth.copy[i] = choose(END);
	check(trim_may_rest(&truth) == enough_copies_have(1));
}

static void each_directory_is_trimmed_by_the_rules(void)
{
	check_each(draw_directory);
}

static void position_is_trimmed_by_the_rules_beside_any_members(void)
{
	check_each(draw_members);
}

static void application_is_passed_by_the_rules_among_any_voters(void)
{
	check_each(draw_voters);
}

static void copy_is_a_running_position_or_a_verified_state_with_its_log(void)
{
	begin_position();
	v.trim = 2;
	check(!trim_copy(&v, 3, 0) && !trim_copy(&v, 3, 1) && trim_copy(&v, 3, 2) == 2);
	v.running = true;
	check(trim_copy(&v, 3, 2) == 3 && trim_copy(&v, 2, 0) == 2 && !trim_copy(&v, 1, 1));
}

static void only_auto_lets_a_node_rest_and_only_beside_a_running_application(void)
{
	begin_position();
	v.instance = v.trim;
	check(!trim_is_passed(&v));
	v.trim++;
	check(trim_is_passed(&v));
	v.policy = PAXOS_TRIM_AFTER_SNAPSHOT;
	check(!trim_is_passed(&v));
	truth = (struct trim_members){ .present.nodes = 7, .copy = { 1, 1 } };
	check(!trim_may_rest(&truth));
	truth.live = 1;
	check(trim_may_rest(&truth));
}

static void each_action_and_reason_has_occurred(void)
{
	check((actions | 1u << TRIM_ASK) == (2u << TRIM_BY_COPIES) - 1);
	check(reasons == (2u << WHY_SECOND_BEHIND) - 1);
}

static void member_that_has_helped_is_asked_first_and_alone(void)
{
	begin_position();
	truth = (struct trim_members){ 3, 3, .answered = 2, .state[1] = END };
	wish.first = plan().helped;
	check(wish.first == 2 && questions == 2);
	check(plan().limit == v.instance && questions == 1);
}

static void members_with_copies_are_asked_first_and_alone(void)
{
	begin_position();
	v.instance = v.trim;
	truth = (struct trim_members){ 15, 15, .answered = 14, .present.nodes = 31, .live = 2,
				       .copy = { 0, END, END, END } };
	wish.first = plan().helped;
	check(wish.first == 14);
	check(plan().limit == v.prefix && questions == 1);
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
	run(application_is_passed_by_the_rules_among_any_voters);
	run(copy_is_a_running_position_or_a_verified_state_with_its_log);
	run(only_auto_lets_a_node_rest_and_only_beside_a_running_application);
	run(each_action_and_reason_has_occurred);
	run(member_that_has_helped_is_asked_first_and_alone);
	run(members_with_copies_are_asked_first_and_alone);
	run(crowded_log_without_a_second_or_a_new_state_gets_one);
	return finish();
}
