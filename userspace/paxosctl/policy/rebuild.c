// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * When a node gets a snapshot, from which member, and when it gives up. While the node has a need
 * (need.c), it makes searches. A search makes one attempt at each member, the source. An attempt
 * that was futile is followed by a pause (pause.c).
 *
 * A source may save its state on demand. From its "freeze" until this node has a position, both
 * keep the entries after that state: this node by a lock, and the source for as long as the
 * connection stays open. P22
 */
#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>

#include "maintenance/application.h"
#include "need.h"
#include "pause.h"
#include "rebuild.h"
#include "remedy.h"

/* Times are in ms. These hold in all phases: */
#define WRITES_RECENT		1000	/* a group whose log grew within this time is written to */
#define INSTALL_AGAIN		1000	/* between two tries to install a file */
#define ASK_AGAIN_MIN		20	/* between two requests */

/* PHASE_PASSED */
#define COUNT_AGAIN		1000	/* between two counts of the copies, also in a pause */
#define COPIES_FRESH		2000	/* enough copies need no new count for this time */
#define COPIES_WAIT		5000	/* with too few copies, until the node fetches a state */

/* PHASE_WAITING */
#define GAP_WAIT		1000	/* for a member that still has the missing entries */
#define OWN_SAVE_WAIT		3000	/* for the node's own application to begin a save */
#define SEARCH_AGAIN_MAX	1000	/* between two searches */
#define HOPELESS_AFTER		5000	/* until the node believes that no member has a state */
#define READ_AGAIN		1000	/* between two tries to read the node's own snapshot */
#define OFFER_VALID		600000	/* the size of an offered snapshot counts for this time */
#define HUNG_WAIT_FIRST		15000	/* after a transfer that hung */
#define HUNG_WAIT_MAX		180000
#define REJECTED_WAIT_FIRST	1000	/* after the second snapshot that the application rejects */
#define REJECTED_WAIT_MAX	180000

/* PHASE_ASKING and PHASE_SAVING */
#define ASK_STALLS		120000	/* without a sign that the child runs */
#define SAVE_BEGIN_WAIT		2000	/* for the source's application to begin any work */
#define SAVE_STALLS		15000	/* without progress of the source's save */
#define SAVE_POLL_MAX		500	/* between two questions whether the save has ended */
#define APPEND_WAIT		200	/* for the source to learn the entry of DO_APPEND */
#define RENEW_AGAIN		5000	/* between two requests to replace a bad snapshot */

/* PHASE_TRANSFER */
#define TRANSFER_STALLS		60000	/* without a block */
#define DISK_RETRIES_FOR	30000	/* until an error of the disk counts like a hang */
#define TRANSFER_SAMPLE		2000	/* a shorter transfer does not show its speed */
#define STANDSTILL_MIN		2000	/* a shorter wait for a block is part of the speed */
#define STATE_OLD_AFTER		2000	/* the writes of this time may need all of a new log */

/* PHASE_LOADING and PHASE_CATCHING_UP */
#define FETCHED_STALLS		6000	/* without a load, and without a missing entry arriving */
#define APPLY_WATCH		6000	/* a trim so soon after a rebuild still makes it futile */

#define SLOWEST_WORK	10000		/* bytes a ms, for an application that tells no progress */
#define STATE_SMALL	(256 * 1024)	/* bytes; such a transfer delays no write */
#define SHARE_DEFAULT	5		/* percent */
#define SHARE_DEMANDED	75		/* for a state saved on demand: its source cannot trim */

#define TO(phase)	(1u << PHASE_##phase)

static bool may_follow(enum rebuild_phase from, enum rebuild_phase to)
{
	static const unsigned int transitions[PHASES] = {
		[PHASE_IDLE]		= TO(PASSED) | TO(WAITING) | TO(PAUSED),
		[PHASE_PASSED]		= TO(IDLE) | TO(WAITING) | TO(PAUSED),
		[PHASE_WAITING]		= TO(IDLE) | TO(PASSED) | TO(PAUSED) | TO(ASKING),
		[PHASE_PAUSED]		= TO(IDLE) | TO(PASSED) | TO(WAITING),
		[PHASE_ASKING]		= TO(WAITING) | TO(SAVING) | TO(TRANSFER),
		[PHASE_SAVING]		= TO(WAITING) | TO(ASKING),
		[PHASE_TRANSFER]	= TO(WAITING) | TO(ASKING) | TO(LOADING) | TO(CATCHING_UP),
		[PHASE_LOADING]		= TO(WAITING) | TO(CATCHING_UP),
		[PHASE_CATCHING_UP]	= TO(WAITING),
	};

	return from == to || transitions[from] & 1u << to;
}

/* Only this function changes the phase. The caller then sets the data of the new phase. */
static void enter(struct rebuild *r, enum rebuild_phase phase)
{
	const bool source_helps = phase > PHASE_ASKING;

	if (!may_follow(r->status.phase, phase))
		abort();
	/* An obstacle shows until a member helps, and that of a pause ends with it. */
	if (source_helps || r->status.phase == PHASE_PAUSED)
		r->status = (struct rebuild_status){ .node = r->attempt.source };
	r->status.phase = phase;
}

static void show_obstacle(struct rebuild *r, enum rebuild_obstacle obstacle, uint32_t node)
{
	r->status.obstacle = obstacle;
	r->status.node = node;
	r->status.error = 0;
}

static unsigned int say_failure(struct rebuild *r, enum rebuild_obstacle obstacle, int error)
{
	show_obstacle(r, obstacle, r->attempt.source);
	r->status.error = error;
	return DO_SAY_FAILED;
}

void rebuild_note_prefix(struct rebuild *r, uint64_t prefix, uint64_t now)
{
	if (prefix > r->highest && r->highest)
		r->rose_at = now;
	r->highest = MAX(r->highest, prefix);
}

bool rebuild_sees_writes(const struct rebuild *r, uint64_t now)
{
	return now - r->rose_at < WRITES_RECENT;
}

/*
 * Get the percentage of the time in which a transfer runs. It competes with the group for a link, a
 * disk or a CPU, but a full log would slow the group more.
 */
uint32_t rebuild_share(const struct rebuild *r, bool filling, uint32_t setting, uint64_t now)
{
	if (!setting && r->attempt.began_at)
		setting = SHARE_DEMANDED;
	return r->hurries || filling ? 100 : rebuild_background_share(r, setting, now);
}

/* Likewise for a transfer that no trim waits for. */
uint32_t rebuild_background_share(const struct rebuild *r, uint32_t setting, uint64_t now)
{
	return rebuild_sees_writes(r, now) ? setting ? : SHARE_DEFAULT : 100;
}

/*
 * With DO_INSTALL, the log may begin where that of a member with at least this prefix begins. An
 * application can check its files only if the log has room for all entries up to them.
 */
uint64_t rebuild_start_prefix(const struct rebuild *r, const struct rebuild_view *v)
{
	if (r->attempt.late)
		return UINT64_MAX;
	return v->log.file == FILE_POSITION ? v->highest : 0;
}

bool rebuild_is_calm(const struct rebuild *r, const struct rebuild_view *v)
{
	return r->status.phase == PHASE_IDLE && !r->works_since && !need_exists(r, v);
}

/* Is the node's application saving or loading, and not hung? */
static bool sees_work(const struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const uint64_t longest_work = r->result.bytes / SLOWEST_WORK * pause_patience(r);

	if (!v->works)
		return false;
	if (v->progress_at)
		return now < v->progress_at + APPLICATION_WORK_STALLS;
	return now < r->works_since + longest_work + APPLICATION_WORK_STALLS;
}

/* Does the node's newest file reach from beyond its log to the log of a member? */
static bool can_install(const struct rebuild_view *v)
{
	const uint64_t covered = trim_covered(&v->log);

	return v->needs_snapshot && covered > v->log.prefix && covered >= v->start;
}

/* Has no member sent the missing entries in time? Any snapshot is then better than none. */
static bool is_urgent(const struct rebuild *r, uint64_t now)
{
	return r->need.gap_since && now - r->need.gap_since >= GAP_WAIT;
}

/* Has a trim taken entries that the application needs after the state of this attempt? */
static bool is_overtaken(const struct rebuild *r)
{
	return r->attempt.overtaken_after != 0;
}

/* Is the state that arrives, or has arrived, one that its source saves on demand? */
static bool is_demanded(const struct rebuild *r)
{
	return r->attempt.sent_at != 0;
}

/* How long the source's save took. A load is taken to last as long. */
static uint64_t save_time(const struct rebuild *r)
{
	return r->attempt.sent_at - r->attempt.began_at;
}

/* The ways back to PHASE_WAITING */

static unsigned int hang_up(struct rebuild *r, uint64_t search_at)
{
	enter(r, PHASE_WAITING);
	r->need.search_at = search_at;
	r->keep = 0;
	return DO_HANG_UP;
}

static unsigned int wait_for(struct rebuild *r, const struct rebuild_view *v, uint64_t ms,
			     uint64_t now)
{
	/* A carry that stops at a value of the application gains little, so that comes last. */
	const bool carries = now - r->need.since >= OWN_SAVE_WAIT && !need_is_repair(r, v);

	return hang_up(r, now + ms) | (carries ? DO_CARRY_PARTLY : 0);
}

/* A busy group fills its log within moments, so ask again soon, and then back off. */
static unsigned int wait_again(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const uint64_t soon = MIN(ASK_AGAIN_MIN + (now - r->need.since) / 2, SEARCH_AGAIN_MAX);

	return wait_for(r, v, v->needs_snapshot ? SEARCH_AGAIN_MAX : soon, now);
}

static unsigned int wait_for_room(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const unsigned int said = say_failure(r, OBSTACLE_NO_ROOM, -ENOSPC);

	return said | DO_DISCARD | wait_again(r, v, now);
}

/* The next step finds out whether the node has a further need. */
static unsigned int finish(struct rebuild *r, uint64_t now)
{
	r->need = (struct rebuild_need){ .gap_since = r->need.gap_since };
	r->trims.alone_since = 0;
	return hang_up(r, now);
}

static unsigned int finish_futile(struct rebuild *r, uint64_t now)
{
	pause_begin(r, now);
	r->attempt.apply_to = 0;
	return finish(r, now);
}

/* The rebuild has taken @ms, or would have. Work out how many logs the writes fill in that time. */
static unsigned int finish_overtaken(struct rebuild *r, const struct rebuild_view *v, uint64_t ms,
				     uint64_t now)
{
	const struct rebuild_attempt *a = &r->attempt;
	const uint64_t written = r->highest - a->began_prefix;
	const double entries_per_ms = (double)written / (double)(now - a->began_at + 1);
	const double final_prefix = (double)a->began_prefix + entries_per_ms * (double)ms;
	const double entries = final_prefix - (double)a->instance;
	const double logs = MAX(entries / (double)a->overtaken_after, 1);

	r->result.time = now;
	r->result.ms = ms;
	r->result.log_size = log_size_above((double)MIN(a->log_size, v->log_size) * logs);
	r->hurries = true;
	return DO_SAY_RESULT | finish_futile(r, now);
}

/* PHASE_ASKING and PHASE_SAVING */

/*
 * If no member can help, the last state may be in the files of this node's application, which can
 * check them only against a log. A node with an empty log gives nothing up for that.
 */
static bool needs_base(const struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const uint64_t may_help = (v->voters | v->up) & ~r->search.stateless;
	const bool is_hopeless = v->up && !may_help && now - r->need.since >= HOPELESS_AFTER;
	const bool has_empty_log = v->needs_snapshot && !v->log.prefix;
	const bool may_have_files = trim_needs_state(&v->log) && v->log.mark == MARK_PRESENT;

	return is_hopeless && has_empty_log && may_have_files;
}

static unsigned int end_search(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const unsigned int install = needs_base(r, v, now) ? DO_INSTALL_BASE : 0;

	if (!v->up)
		show_obstacle(r, OBSTACLE_NO_MEMBER, r->attempt.source);
	return install | wait_again(r, v, now);
}

static unsigned int ask(struct rebuild *r, uint64_t now)
{
	enter(r, PHASE_ASKING);
	r->asking = (struct rebuild_asking){ .progress_at = now };
	return DO_HANG_UP | DO_ASK;
}

static uint64_t least_useful_instance(const struct rebuild *r, const struct rebuild_view *v)
{
	/* The directory refuses a snapshot below its present one, even if that has no state. */
	const uint64_t present = v->log.file == FILE_POSITION ? v->log.saved : v->log.instance;

	if (v->needs_snapshot)
		return MAX(v->log.prefix + 1, v->start == UINT64_MAX ? 0 : v->start);
	return MAX(present, need_is_repair(r, v) ? v->log.trim : v->log.trim + 1);
}

/*
 * The leader comes last, because it has other work. After a rejection the members take turns,
 * because each save of one may be bad.
 */
static uint32_t choose_source(const struct rebuild *r, const struct rebuild_view *v,
			      uint64_t untried)
{
	const uint64_t last = nodes_only(r->replacement.last);
	const uint64_t preferred = last ? ~(2 * last - 1) : ~nodes_only(v->leader);

	return nodes_first(untried & preferred ? : untried);
}

static unsigned int ask_next(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const uint64_t untried = v->up & ~r->search.tried;

	if (!untried)
		return end_search(r, v, now);
	r->attempt = (struct rebuild_attempt){
		.source = choose_source(r, v, untried),
		.least = least_useful_instance(r, v),
		.state = !is_urgent(r, now),
		.inquires = need_is_repair(r, v) || now - r->need.since >= ASK_QUIET,
		.log_size = v->log_size,
		.asked_at = now,
		.busy_at = now,
		.advanced_at = now,
	};
	r->search.tried |= nodes_only(r->attempt.source);
	r->keep = 0;
	return ask(r, now);
}

static unsigned int leave_source(struct rebuild *r, const struct rebuild_view *v, int error,
				 uint64_t now)
{
	const unsigned int said = say_failure(r, OBSTACLE_SOURCE, error);

	return said | ask_next(r, v, now);
}

/* Keep the entries after @instance, which is that of the state if @exact, and else not above it. */
static void keep_after(struct rebuild *r, uint64_t instance, bool exact, uint64_t now)
{
	struct rebuild_attempt *a = &r->attempt;

	if (!a->began_at) {
		a->began_at = now;
		a->began_prefix = r->highest;
	}
	if (exact && instance != a->instance) {
		a->instance = instance;
		a->overtaken_after = 0;
	}
	r->keep = a->instance ? : instance;
}

/* Would an application with durable positions save there? */
static bool can_save(const struct holdings *h)
{
	return !h->down && h->live && !h->passed;
}

static bool is_save_overdue(const struct rebuild *r, uint64_t now)
{
	const struct rebuild_attempt *a = &r->attempt;

	if (r->need.unsaving & nodes_only(a->source))
		return true;
	return now - a->busy_at >= SAVE_BEGIN_WAIT || now - a->advanced_at >= SAVE_STALLS;
}

/* Note how the source's save gets on. Returns true if that save is worth waiting for. */
static bool follow_save(struct rebuild *r, const struct holdings *h, uint64_t now)
{
	struct rebuild_attempt *a = &r->attempt;
	/* A save that has just ended hides the position. */
	const bool has_just_saved = !h->down && a->began_at && h->state >= a->least;

	if (!can_save(h) && !has_just_saved)
		return false;
	if (h->busy)
		a->busy_at = now;
	if (h->saves)
		a->advanced_at = now;
	if (h->saves || !is_save_overdue(r, now))
		return true;
	r->need.unsaving |= nodes_only(a->source);
	return false;
}

/* The pause between two questions adds at most a 16th to the wait. */
static unsigned int await_save(struct rebuild *r, const struct holdings *h, uint64_t now)
{
	const uint64_t ms = MIN(ASK_AGAIN_MIN + (now - r->attempt.asked_at) / 16, SAVE_POLL_MAX);

	keep_after(r, h->saves ? : h->state, h->saves != 0, now);
	enter(r, PHASE_SAVING);
	r->saving = (struct rebuild_saving){ .ask_at = now + ms };
	r->attempt.repeated = true;
	return DO_HANG_UP;
}

static unsigned int take_refusal(struct rebuild *r, const struct rebuild_view *v,
				 const struct rebuild_event *e, uint64_t now)
{
	const struct rebuild_attempt *a = &r->attempt;
	const struct holdings *h = &e->has;
	/* The first answer is often no, because the request makes the application there save. */
	const bool is_expected = a->state && a->asked_at - r->need.since < ASK_QUIET;
	const bool has_useful_state = h->state && h->state >= v->start;
	unsigned int said = 0;

	/* Each further member that is asked would save its whole state too. */
	if (need_is_repair(r, v) && follow_save(r, h, now))
		return await_save(r, h, now);
	if (e->told && !h->busy && !has_useful_state)
		r->search.stateless |= nodes_only(a->source);
	if (!is_expected && h->down)
		said = say_failure(r, OBSTACLE_NO_SAVE, -ENODATA);
	else if (!is_expected && !h->durable)
		said = say_failure(r, OBSTACLE_SOURCE, -ENODATA);
	return said | ask_next(r, v, now);
}

/*
 * Under writes, the entries after an earlier save have used up a part of the room that the rebuild
 * needs. A transfer that has broken off goes on, however.
 */
static bool prefers_new_save(const struct rebuild *r, const struct rebuild_event *e, uint64_t now)
{
	const struct holdings *h = &e->has;
	const bool can_save_later = can_save(h) && e->instance < h->state;
	const bool resumes = e->instance == r->fetching;

	return can_save_later && !resumes && !r->attempt.repeated && rebuild_sees_writes(r, now);
}

/*
 * The source offers a snapshot that the application has found bad. A request for a later one makes
 * it save, if the log has a later entry. That request is made only once, and a later search gets
 * the result: at a second one, the source would carry the bad state to the later instance.
 */
static unsigned int refuse_offer(struct rebuild *r, const struct rebuild_view *v,
				 const struct rebuild_event *e, uint64_t now)
{
	const bool may_save = !e->has.busy && (can_save(&e->has) || !e->has.fetched);
	struct rebuild_replacement *p = &r->replacement;

	if (!may_save || now < p->renew_at)
		return leave_source(r, v, -EILSEQ, now);
	p->renew_at = now + RENEW_AGAIN;
	p->last = r->attempt.source;
	r->attempt.renews = true;
	r->attempt.least = e->instance + 1;
	enter(r, PHASE_SAVING);
	r->saving = (struct rebuild_saving){ .ask_at = now + APPEND_WAIT };
	return DO_HANG_UP | (r->highest > e->instance ? 0 : DO_APPEND);
}

static unsigned int take_offer(struct rebuild *r, const struct rebuild_view *v,
			       const struct rebuild_event *e, uint64_t now)
{
	struct rebuild_attempt *a = &r->attempt;
	const bool repairs = e->has_state && need_is_repair(r, v);
	/* A source with a bad state passes on what other members have saved on demand. */
	const bool has_store = e->has.durable || e->has.live || e->has.quarantined;
	const bool saves_on_demand = a->began_at || has_store;

	r->need.bytes = e->bytes;
	if (v->lacks_room)
		return wait_for_room(r, v, now);
	if (repairs && prefers_new_save(r, e, now)) {
		a->least = e->has.state;
		a->repeated = true;
		r->need.unsaving &= ~nodes_only(a->source);
		return ask(r, now);
	}
	if (quarantine_refuses(&v->quarantine, e->digest))
		return refuse_offer(r, v, e, now);
	if (repairs && saves_on_demand) {
		keep_after(r, e->instance, true, now);
		a->sent_at = now;
		r->result.bytes = e->bytes;
	} else if (repairs && !trim_needs_state(&v->log)) {
		/* A trim would write a later snapshot, and the directory then refuses this one. */
		r->keep = e->instance;
	}
	a->digest = e->digest;
	r->fetching = e->instance;
	enter(r, PHASE_TRANSFER);
	r->transfer = (struct rebuild_transfer){ .progress_at = now };
	return DO_RECEIVE;
}

static unsigned int take_answer(struct rebuild *r, const struct rebuild_view *v,
				const struct rebuild_event *e, uint64_t now)
{
	if (!need_exists(r, v) || e->error == -EINTR)
		return finish(r, now);
	if (e->error == -ENODATA && r->attempt.renews)
		return ask_next(r, v, now);
	if (e->error == -ENODATA)
		return take_refusal(r, v, e, now);
	if (e->error)
		return leave_source(r, v, e->error, now);
	return take_offer(r, v, e, now);
}

static unsigned int step_asking(struct rebuild *r, const struct rebuild_view *v,
				const struct rebuild_event *e, uint64_t now)
{
	if (e->kind == EVENT_ANSWERED)
		return take_answer(r, v, e, now);
	if (v->child_steps != r->child_steps)
		r->asking.progress_at = now;
	if (now - r->asking.progress_at >= ASK_STALLS)
		return leave_source(r, v, -ETIMEDOUT, now);
	return need_exists(r, v) ? 0 : DO_STOP;
}

static unsigned int step_saving(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	if (!need_exists(r, v))
		return finish(r, now);
	return now >= r->saving.ask_at ? ask(r, now) : 0;
}

/* PHASE_TRANSFER */

static unsigned int take_snapshot(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const unsigned int install = v->needs_snapshot ? DO_INSTALL : 0;
	struct rebuild_attempt *a = &r->attempt;

	if (!is_demanded(r))
		return install | finish(r, now);
	a->late = now - a->began_at >= STATE_OLD_AFTER && rebuild_sees_writes(r, now);
	enter(r, a->awaited ? PHASE_LOADING : PHASE_CATCHING_UP);
	r->fetched = (struct rebuild_fetched){
		.at = now,
		.goal = r->highest,
		.prefix = v->log.prefix,
		.progress_at = now,
		.install_at = now + INSTALL_AGAIN,
	};
	return install;
}

/* A transfer that a trim has overtaken goes on until it has shown its speed. */
static bool is_transfer_futile(const struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const bool shows_speed = v->received && now - r->attempt.sent_at >= TRANSFER_SAMPLE;

	return is_demanded(r) && is_overtaken(r) && shows_speed;
}

/* How long would the whole rebuild have taken? A standstill tells nothing about the speed. */
static uint64_t estimate_rebuild(const struct rebuild *r, const struct rebuild_view *v,
				 uint64_t now)
{
	const uint64_t standstill = r->transfer.standstill;
	const uint64_t receiving = now - r->attempt.sent_at - standstill;
	const uint64_t transfer = standstill + receiving * r->need.bytes / v->received;
	const uint64_t save = save_time(r), load = save;

	return save + transfer + load;
}

static unsigned int end_transfer(struct rebuild *r, const struct rebuild_view *v, int error,
				 uint64_t now)
{
	const bool was_stopped = error == -EINTR;

	if (!error)
		return take_snapshot(r, v, now);
	if (v->lacks_room || error == -ENOSPC)
		return wait_for_room(r, v, now);
	if (was_stopped && is_transfer_futile(r, v, now))
		return finish_overtaken(r, v, estimate_rebuild(r, v, now), now);
	if (was_stopped || !need_exists(r, v))
		return finish(r, now);
	return leave_source(r, v, error, now);
}

static bool disk_keeps_failing(const struct rebuild *r, int error, uint64_t now)
{
	const bool is_own = error == -EROFS || error == -EIO || error == -EDQUOT;

	return is_own && now - r->need.since >= DISK_RETRIES_FOR;
}

/* Each attempt holds a member's log, so nodes whose disks fail must leave gaps for its trims. */
static unsigned int spare_source(struct rebuild *r, const struct rebuild_view *v, int error,
				 uint64_t now)
{
	const unsigned int said = say_failure(r, OBSTACLE_SOURCE, error);

	r->need.hung_wait = pause_back_off(r->need.hung_wait, HUNG_WAIT_FIRST, HUNG_WAIT_MAX);
	return said | wait_for(r, v, r->need.hung_wait, now);
}

static unsigned int step_transfer(struct rebuild *r, const struct rebuild_view *v,
				  const struct rebuild_event *e, uint64_t now)
{
	const bool is_late = v->needs_snapshot && v->start != UINT64_MAX && v->start > r->fetching;
	struct rebuild_transfer *t = &r->transfer;

	if (now - t->progress_at >= STANDSTILL_MIN)
		t->standstill = MAX(t->standstill, now - t->progress_at);
	if (v->child_steps != r->child_steps)
		t->progress_at = now;
	if (e->kind == EVENT_RECEIVED && disk_keeps_failing(r, e->error, now))
		return spare_source(r, v, e->error, now);
	if (e->kind == EVENT_RECEIVED)
		return end_transfer(r, v, e->error, now);
	if (now - t->progress_at >= TRANSFER_STALLS)
		return spare_source(r, v, -EBUSY, now);
	if (is_transfer_futile(r, v, now) || v->lacks_room || !need_exists(r, v))
		return DO_STOP;
	if (!is_late || r->hurries)
		return 0;
	r->hurries = true;
	return DO_SAY_LATE;
}

/*
 * A rebuild takes most of this node's link, and each write would wait in that queue if the node
 * led. It may be the only candidate, so it does not resign again for a further attempt.
 */
static unsigned int hand_over(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const bool fills_link = is_demanded(r) && r->need.bytes > STATE_SMALL;
	const bool leads_writes = v->leader == v->node && rebuild_sees_writes(r, now);

	if (!fills_link || !leads_writes || r->resigned)
		return 0;
	r->resigned = true;
	return DO_RESIGN;
}

/* PHASE_LOADING and PHASE_CATCHING_UP */

static bool has_loaded(const struct rebuild *r, const struct rebuild_view *v)
{
	return v->position >= r->attempt.instance;
}

static void follow_load(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	if (sees_work(r, v, now)) {
		r->fetched.load_began = true;
		r->fetched.progress_at = now;
	}
	if (has_loaded(r, v)) {
		enter(r, PHASE_CATCHING_UP);
		r->fetched.progress_at = now;
	}
}

static unsigned int finish_caught_up(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	r->result.time = now;
	r->result.ms = now - r->attempt.began_at;
	r->result.log_size = 0;
	if (!has_loaded(r, v))
		return finish(r, now);
	r->attempt.apply_to = r->highest;
	return DO_SAY_RESULT | finish(r, now);
}

static unsigned int finish_stalled(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const bool load_failed = r->fetched.load_began && !has_loaded(r, v);

	/* A larger log would not have helped. */
	r->attempt.overtaken_after = 0;
	return load_failed ? finish_futile(r, now) : finish(r, now);
}

static unsigned int step_fetched(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	struct rebuild_fetched *f = &r->fetched;

	if (quarantine_refuses(&v->quarantine, r->attempt.digest))
		return finish(r, now);
	if (r->status.phase == PHASE_LOADING)
		follow_load(r, v, now);
	if (v->log.prefix != f->prefix && f->prefix < f->goal)
		f->progress_at = now;
	f->prefix = v->log.prefix;
	if (is_overtaken(r) && !v->works) {
		const uint64_t loaded_at = MAX(now, f->at + save_time(r));

		return finish_overtaken(r, v, loaded_at - r->attempt.began_at, now);
	}
	if (r->status.phase == PHASE_CATCHING_UP && !is_overtaken(r) && f->prefix >= f->goal)
		return finish_caught_up(r, v, now);
	if (now - f->progress_at >= FETCHED_STALLS)
		return finish_stalled(r, v, now);
	if (now < f->install_at || !can_install(v))
		return 0;
	f->install_at = now + INSTALL_AGAIN;
	return DO_INSTALL;
}

/* The phases without a source */

/* A save here is cheaper than a transfer, after which the application would load. */
static bool awaits_own_work(const struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const bool may_save = v->saves_here && !need_lacks_state(r, v) &&
			      now - r->need.since < OWN_SAVE_WAIT;

	return v->locked || sees_work(r, v, now) || may_save;
}

/* A member may still have the missing entries, and may just not have answered yet. */
static bool awaits_entries(const struct rebuild *r, const struct rebuild_view *v)
{
	return r->need.gap_since && (v->needs_snapshot || !need_lacks_state(r, v));
}

/* Each rejected snapshot has cost a transfer and a load, and often a save. */
static uint64_t wait_after(const struct rejections *rejected)
{
	uint64_t wait = 0, i;

	for (i = 1; i < rejected->count && wait < REJECTED_WAIT_MAX; i++)
		wait = pause_back_off(wait, REJECTED_WAIT_FIRST, REJECTED_WAIT_MAX);
	return wait;
}

static unsigned int begin_search(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	if (!is_urgent(r, now) && awaits_entries(r, v)) {
		r->need.search_at = r->need.gap_since + GAP_WAIT;
		return 0;
	}
	if (can_install(v)) {
		r->need.search_at = now + INSTALL_AGAIN;
		return DO_INSTALL;
	}
	if (now < r->replacement.recalled_at + wait_after(&v->quarantine.rejected)) {
		r->need.search_at = now + SEARCH_AGAIN_MAX;
		return 0;
	}
	/* Only a new offer shows whether the state has shrunk. */
	if (v->lacks_room && now - r->attempt.asked_at < OFFER_VALID)
		return wait_for_room(r, v, now);
	if (!is_urgent(r, now) && awaits_own_work(r, v, now)) {
		show_obstacle(r, OBSTACLE_OWN_WORK, r->attempt.source);
		return wait_again(r, v, now);
	}
	if (r->status.obstacle != OBSTACLE_SOURCE && r->status.obstacle != OBSTACLE_NO_SAVE)
		r->status.obstacle = OBSTACLE_NONE;
	r->search = (struct rebuild_search){ .tried = 0 };
	return ask_next(r, v, now);
}

static unsigned int pursue_need(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const unsigned int save = need_own_save(r, v, now) ? DO_SAVE : 0;

	rebuild_track(&r->need.gap_since, need_has_gap(r, v), now);
	if (need_is_repair(r, v) && pause_lasts(r, v, now)) {
		enter(r, PHASE_PAUSED);
		show_obstacle(r, is_overtaken(r) ? OBSTACLE_LOG_SHORT : OBSTACLE_NO_LOAD,
			      r->attempt.source);
		return 0;
	}
	enter(r, PHASE_WAITING);
	if (!r->need.since) {
		r->need.since = now;
		if (!need_is_repair(r, v))
			return DO_CARRY;
	}
	if (now < r->need.search_at)
		return save;
	return save | begin_search(r, v, now);
}

static void settle(struct rebuild *r, const struct rebuild_view *v)
{
	const bool has_caught_up = v->log.prefix >= v->log.instance && v->log.prefix > r->fetching;
	const bool application_is_back = v->log.running && !r->rests;

	enter(r, r->rests ? PHASE_PASSED : PHASE_IDLE);
	show_obstacle(r, OBSTACLE_NONE, 0);
	r->need = (struct rebuild_need){ .since = 0 };
	if (has_caught_up) {
		r->fetching = 0;
		r->hurries = false;
		r->attempt.late = false;
	}
	if (application_is_back) {
		r->resigned = false;
		r->replacement.last = 0;
	}
	if (application_is_back && v->log.instance >= r->attempt.apply_to)
		pause_forget(r);
}

static bool may_rest(const struct rebuild_view *v)
{
	return trim_is_passed(&v->log) && !rebuild_needs_state(v);
}

static bool is_count_due(const struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	if (now - r->counted_at < COUNT_AGAIN)
		return false;
	if (r->status.phase == PHASE_PAUSED)
		return true;
	return may_rest(v) && now - r->enough_at >= COPIES_FRESH;
}

/* Has the application loaded the state in time, but not applied the entries after it? */
static bool is_overtaken_after_load(const struct rebuild *r, const struct rebuild_view *v,
				    uint64_t now)
{
	const bool asks_again = trim_is_passed(&v->log) && v->wanted;
	const bool was_applying = has_loaded(r, v) && v->position < r->attempt.apply_to;

	return asks_again && was_applying && now - r->result.time < APPLY_WATCH;
}

static unsigned int step_without_source(struct rebuild *r, const struct rebuild_view *v,
					uint64_t now)
{
	if (is_count_due(r, v, now))
		return DO_COUNT;
	r->rests = may_rest(v) && r->enough_at && now - r->enough_at < COPIES_WAIT;
	if (v->log.file == FILE_UNREADABLE) {
		enter(r, PHASE_WAITING);
		show_obstacle(r, OBSTACLE_UNREADABLE, 0);
		r->need.search_at = now + READ_AGAIN;
		return 0;
	}
	if (!need_exists(r, v)) {
		settle(r, v);
		return 0;
	}
	if (is_overtaken_after_load(r, v, now)) {
		r->attempt.overtaken_after = r->highest - r->attempt.instance;
		return finish_overtaken(r, v, now - r->attempt.began_at, now);
	}
	return pursue_need(r, v, now);
}

/* The step */

static void observe_attempt(struct rebuild *r, const struct rebuild_view *v)
{
	struct rebuild_attempt *a = &r->attempt;
	const uint64_t trim = v->needs_snapshot ? v->start : v->log.trim;
	const bool lacks_entries = trim != UINT64_MAX && trim > MAX(a->instance, v->position);

	/* An application asks only under "trim auto", and only if its own log is trimmed. */
	if (v->wanted || v->needs_snapshot || v->log.policy != PAXOS_TRIM_AUTO)
		a->awaited = true;
	if (a->instance && lacks_entries && !is_overtaken(r))
		a->overtaken_after = MAX(r->highest, trim) - a->instance;
}

/* The view of a calm node has no quarantine. */
static void observe_recalls(struct rebuild *r, const struct quarantine *q, uint64_t now)
{
	struct rebuild_replacement *p = &r->replacement;

	if (!q->recalls || q->recalls == p->recalls)
		return;
	p->recalls = q->recalls;
	p->recalled_at = now;
	if (quarantine_refuses(q, r->attempt.digest))
		p->last = r->attempt.source;
}

static void observe(struct rebuild *r, const struct rebuild_view *v, const struct rebuild_event *e,
		    uint64_t now)
{
	rebuild_note_prefix(r, MAX(v->highest, v->log.prefix), now);
	rebuild_track(&r->works_since, v->works, now);
	observe_recalls(r, &v->quarantine, now);
	if (e->kind == EVENT_COUNTED)
		r->counted_at = now;
	if (e->kind == EVENT_COUNTED && e->enough)
		r->enough_at = now;
	if (r->status.phase >= PHASE_ASKING)
		observe_attempt(r, v);
}

static unsigned int step_phase(struct rebuild *r, const struct rebuild_view *v,
			       const struct rebuild_event *e, uint64_t now)
{
	switch (r->status.phase) {
	case PHASE_ASKING:
		return step_asking(r, v, e, now);
	case PHASE_SAVING:
		return step_saving(r, v, now);
	case PHASE_TRANSFER:
		return step_transfer(r, v, e, now);
	case PHASE_LOADING:
	case PHASE_CATCHING_UP:
		return step_fetched(r, v, now);
	default:
		return step_without_source(r, v, now);
	}
}

static uint64_t next_step_at(const struct rebuild *r, uint64_t now)
{
	switch (r->status.phase) {
	case PHASE_IDLE:
	case PHASE_PASSED:
		return UINT64_MAX;
	case PHASE_WAITING:
		return r->need.search_at;
	case PHASE_SAVING:
		return r->saving.ask_at;
	default:
		return now + LOOK_IDLE;
	}
}

/* Returns a set of enum rebuild_action, and sets @r->wake_at. */
unsigned int rebuild_step(struct rebuild *r, const struct rebuild_view *v,
			  const struct rebuild_event *e, uint64_t now)
{
	unsigned int actions;

	observe(r, v, e, now);
	actions = step_phase(r, v, e, now);
	if (r->status.phase == PHASE_TRANSFER)
		actions |= hand_over(r, v, now);
	r->child_steps = v->child_steps;
	r->wake_at = next_step_at(r, now);
	return actions;
}
