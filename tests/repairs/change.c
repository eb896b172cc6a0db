// SPDX-License-Identifier: GPL-2.0
/* The commands that change the voters or delete a host's files, with the product's checks. */
#include "policy/heirs.h"
#include "policy/tally.h"
#include "rules.h"

#define TIMEOUT		20000
#define AGAIN		TICK

/* A position proves no state, so its application must save. Returns false until it has. */
static bool prove_state(struct host *h, struct holdings *has)
{
	if (!heirs_need_proof(has)) {
		require(!has->durable || (h->app.work == WORK_SAVE && h->app.instance < h->trim),
			"7: only a save proves that the files of a position exist");
		return true;
	}
	note_need(h);
	has->state = h->files.snapshot >= h->trim ? h->files.snapshot : 0;
	if (!has->state)
		ask_save(h);
	return has->state || has->down;
}

/* Returns false while a proof is under way. A host that @leaves hears no HELLOs. */
static bool ask_heirs(const struct host *at, const struct host *subject, bool leaves,
		      struct heirs *heirs)
{
	heirs->answered = 0;
	heirs->unasked = UINT64_MAX;
	for_each_host(h)
		if (!leaves && h != subject && h->up)
			heirs->end = MAX(heirs->end, h->prefix);
	for_each_host(h) {
		struct holdings *has = &heirs->has[h->node - 1];
		const enum lack lack = heirs_lack(heirs);

		if (!lack)
			break;
		heirs->unasked &= ~bit_of(h);
		if (h == subject || !h->up)
			continue;
		if (leaves && (!answers(at, h) || h->journal >= JOURNAL_FAILED))
			continue;
		*has = answers(at, h) ? host_answer(h) : (struct holdings){ h->trim, h->prefix };
		if (heirs->has_state && lack != LACKS_QUORUM && !prove_state(h, has))
			return false;
		heirs->answered |= bit_of(h);
	}
	return true;
}

/* This stands for userspace/paxosctl/trim/copies.c. */
static enum lack find_lack(const struct host *at, struct host *subject, bool leaves)
{
	for (const uint64_t end = w.now + 2 * MINUTE; w.now < end; run_for(AGAIN)) {
		struct heirs heirs = {
			.trim = subject->trim, .has_state = host_answer(subject).state,
			.voters = w.voters, .window = w.window,
		};

		if (leaves) {
			heirs.end = subject->prefix;
			heirs.removal = w.removal;
			heirs.has_state = own_state(subject) || subject->files.damaged;
		}
		if (ask_heirs(at, subject, leaves, &heirs))
			return heirs_lack(&heirs);
	}
	return LACKS_STATE;
}

/* The hosts in *@fetch are told to get a state. */
static enum tally_verdict count_copies(struct host *at, const struct margin_voters *next,
				       uint64_t *fetch, bool first)
{
	const struct node_facts f = host_facts(at);
	const struct trim_view v = node_log(&f);
	struct trim_members m = host_survey(at, &v, UINT64_MAX);
	struct tally t = { .silent = m.asked & ~m.answered, .down = m.voters & ~m.asked };

	m.present = (struct trim_voters){ next->nodes, next->quorum_2 };
	m.copy[at->node - 1] = host_answer(at).copy_instance;
	for_each_host(h) {
		struct holdings has;

		if (!answers(at, h)) {
			t.passed |= *fetch & bit_of(h);
			continue;
		}
		has = host_answer(h);
		if (has.passed && *fetch & bit_of(h))
			ask_save(h);
		tally_add(&t, &has, next->nodes & bit_of(h));
	}
	*fetch = t.passed;
	return tally_judge(&t, &m, first);
}

/* This stands for userspace/paxosctl/trim/enough.c. @subject loses its vote, unless it is NULL. */
static bool await_copies(struct host *at, const struct host *subject)
{
	const uint32_t node = subject ? subject->node : 0;
	const struct margin_voters told = margin_voters_after(&w.voters, node, false);
	const struct margin_voters next = voters_after(subject, false);
	const uint64_t end = w.now + TIMEOUT;
	enum tally_verdict verdict;
	uint64_t fetch = 0;

	require(told.quorum_2 == next.quorum_2, "7: a removal counts with the future quorum");
	if (w.policy != PAXOS_TRIM_AUTO || !at->files.mark)
		return true;
	verdict = count_copies(at, &told, &fetch, true);
	while (verdict == TALLY_WAITS && w.now < end) {
		run_for(AGAIN);
		verdict = count_copies(at, &told, &fetch, false);
	}
	if (verdict == TALLY_WAITS || verdict == TALLY_REFUSES) {
		check_copies_lack(at, &next, verdict == TALLY_REFUSES);
		return false;
	}
	check_copies_remain(at, &next);
	return true;
}

/* Count twice as for the removal of @subject, but let no host fetch a state. */
void try_count(struct host *at, const struct host *subject)
{
	const struct margin_voters next = voters_after(subject, false);
	enum tally_verdict verdict;

	if (!is_main_scene() || at->unreadable || !at->files.mark || w.pending.nodes)
		return;
	verdict = count_copies(at, &next, &(uint64_t){ 0 }, true);
	if (verdict == TALLY_WAITS)
		verdict = count_copies(at, &next, &(uint64_t){ 0 }, false);
	if (verdict == TALLY_WAITS || verdict == TALLY_REFUSES)
		check_copies_lack(at, &next, verdict == TALLY_REFUSES);
	else
		check_copies_remain(at, &next);
}

/* Ask whether the host may delete its log, and whether the states saved so far replace its own. */
void try_deletion(const struct host *h)
{
	struct heirs heirs = { .trim = h->trim, .end = h->prefix };
	uint64_t reach = 0;

	ask_heirs(h, h, true, &heirs);
	check_deletion(h, !heirs_lack(&heirs));
	heirs.has_state = true;
	for_each_host(m) {
		heirs.has[m->node - 1].state = m->files.snapshot;
		if (m != h)
			reach = MAX(reach, log_reach(~bit_of(h), m->files.snapshot));
	}
	require(heirs_lack(&heirs) || reach >= h->prefix, "7: a state needs the entries after it");
}

/* Ask whether the host could leave if it had been removed a window ago. */
void try_leave(const struct host *h)
{
	struct heirs heirs = {
		.trim = h->trim, .end = h->prefix, .voters = voters_after(h, false),
		.removal = h->prefix - MIN(h->prefix, w.window), .window = w.window,
	};
	uint64_t lacking = 0;

	ask_heirs(h, h, true, &heirs);
	for_each_host(m)
		if (answers(h, m) && !m->journal && m->prefix < heirs.removal)
			lacking |= bit_of(m);
	require(!lacking || heirs_lack(&heirs) || is_quorum(&heirs.voters, ~lacking),
		"7: a leave counts no voter that would answer that it lacks the log");
}

/* The host keeps its files, so a doubt does not stop its removal. */
static bool may_remove(struct host *at, struct host *subject)
{
	const enum lack lack = answers(at, subject) ? find_lack(at, subject, false) : LACKS_LOG;

	if (lack == LACKS_NOTHING) {
		check_removal(subject);
	} else if (lack != LACKS_LOG) {
		check_refusal();
		return false;
	}
	return await_copies(at, subject);
}

/* This stands for userspace/paxosctl/config/quorum.c. */
bool may_change(const struct host *at, const struct host *subject, bool votes,
		const struct watch *watch)
{
	struct margin_facts f = take_census(at, watch);
	uint64_t awaited;

	/* The command asks the members only about their journals and logs. */
	f.no_candidate = 0;
	/* The trial write finds the dead disks that no member has told of, and needs room. */
	for_each_host(h)
		if ((h->journal == JOURNAL_DEAD_DISK && !reaches(at, h)) || f.full & bit_of(h))
			f.unsaved |= bit_of(h);
	/* No other change writes one. */
	if (!subject || votes)
		f.unsaved = UINT64_MAX;
	awaited = margin_change_awaits(&f, subject ? subject->node : 0, votes);
	check_change(at, subject, votes, watch, awaited);
	return !awaited;
}

static bool await_voters(const struct host *at, const struct host *subject, bool votes)
{
	for (const uint64_t end = w.now + TIMEOUT / 4; w.now < end;) {
		const struct watch watch = watch_logs();

		if (may_change(at, subject, votes, &watch))
			return true;
	}
	return false;
}

/* Give @subject a vote or take it, or without one set an option. Returns true if it is pending. */
bool change_voters(struct host *at, struct host *subject, bool votes)
{
	if (!at->up || at->unreadable || w.pending.nodes)
		return false;
	if (subject && !votes && !may_remove(at, subject))
		return false;
	if (!await_voters(at, subject, votes) || !kernel_change(subject, votes))
		return false;
	note(at, "the voters will be %#" PRIx64, w.pending.nodes);
	return true;
}

/* An empty host then takes the place of @h, as a learner. */
void cluster_leave(struct host *h)
{
	if (!h->up || h->unreadable || w.pending.nodes || w.voters.nodes & bit_of(h) ||
	    h->prefix < w.removal)
		return;
	if (find_lack(h, h, true))
		return check_refusal();
	check_leave(h);
	if (!await_copies(h, NULL))
		return;
	note(h, "leaves");
	h->app.store = 0;
	lose_directory(h);
}
