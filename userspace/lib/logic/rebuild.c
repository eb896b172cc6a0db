// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * When a node gets a snapshot, from which member, and when it gives up. From the source's "freeze"
 * until this node has a position, both keep the entries after that state: this node by a lock, and
 * the source for as long as the connection stays open. P22
 */
#include <errno.h>
#include <sys/param.h>

#include "rebuild.h"
#include "remedy.h"

#define ASK_MIN		20	/* between two requests */
#define SAMPLE		2000	/* shows a rate, or whether a member begins to save */
#define STALLS		60000	/* work without progress for so long counts as hung */
#define PAUSE_MAX	600000
#define SLOWEST		10000	/* bytes a ms, for an application that tells no progress */

#define STATE_SMALL	(256 * 1024)	/* bytes; such a transfer delays no write */
#define SHARE_DEFAULT	5	/* percent */
#define SHARE_DEMANDED	75	/* for a state that was saved on demand: its source cannot trim */

/* How long each phase lasts without the progress that the comment names. */
static const uint64_t deadline[PHASES] = {
	[PHASE_PASSED]		= ASK_QUIET,	/* enough copies are counted */
	[PHASE_WAITING]		= 3000,		/* the node's own application saves */
	[PHASE_PAUSED]		= 15000,	/* none; each further pause is four times as long */
	[PHASE_ASKING]		= 2 * STALLS,	/* the child shows that it runs */
	[PHASE_SAVING]		= 15000,	/* the source's save gets further */
	[PHASE_TRANSFER]	= STALLS,	/* a block arrives */
	[PHASE_LOADING]		= 6000,		/* the application works, or the log grows */
	[PHASE_CATCHING_UP]	= 6000,		/* the log grows */
};

void rebuild_note_prefix(struct rebuild *r, uint64_t prefix, uint64_t now)
{
	if (prefix > r->highest && r->highest)
		r->rose_at = now;
	r->highest = MAX(r->highest, prefix);
}

bool rebuild_sees_writes(const struct rebuild *r, uint64_t now)
{
	return now - r->rose_at < ROUND;
}

/* A trim that waits for the members backs off. */
bool rebuild_may_plan(const struct rebuild *r, const struct trim_view *v,
		      const struct trim_wish *wish, uint64_t now)
{
	return now >= r->trims.survey_at || v->filling > r->trims.was_filling ||
	       trim_plan(v, NULL, wish).action != TRIM_ASK;
}

void rebuild_note_plan(struct rebuild *r, const struct trim_view *v, const struct trim_plan *plan,
		       bool has_position, uint64_t now)
{
	const bool alone = plan->action == TRIM_RENEW && plan->reason >= WHY_ALONE;
	const bool waits = alone || (plan->enough && plan->limit <= v->trim);
	typeof(r->trims) *t = &r->trims;

	t->helped = plan->helped ? : t->helped;
	t->alone_since = alone ? t->alone_since ? : now : 0;
	t->waits_since = waits ? t->waits_since ? : now : 0;
	t->was_filling = v->filling;
	t->survey_at = !waits ? 0 : plan->reason == WHY_ROOM ? now + ROUND :
		       now + MIN(LOOK_BUSY + (now - t->waits_since) / 4, ROUND);
	if (v->policy != PAXOS_TRIM_AUTO || (plan->enough && trim_awaits_state(v)))
		t->may_pass = plan->passes && (v->kept || has_position);
	if (plan->passes)
		r->enough_at = now;
}

/*
 * Get the percentage of the time in which a transfer runs. It competes with the group for a link, a
 * disk or a CPU, but a full log would slow the group more.
 */
uint32_t rebuild_share(const struct rebuild *r, bool filling, uint32_t setting, uint64_t now)
{
	if (r->hurries || filling || !rebuild_sees_writes(r, now))
		return 100;
	return setting ? : r->attempt.began ? SHARE_DEMANDED : SHARE_DEFAULT;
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

/*
 * Does a node that has trimmed past its application need a state, whatever the members have?
 * Without a position, the application may have the library of 0.1, which never asks for one.
 */
bool rebuild_needs_state(const struct rebuild_view *v)
{
	return v->needs_snapshot || v->wanted || !v->has_position || !v->has_sessions;
}

/* Are there entries that neither the log nor a file of this node has? */
static bool has_gap(const struct rebuild *r, const struct rebuild_view *v)
{
	return v->needs_snapshot || (!r->rests && trim_covered(&v->log) < v->log.trim);
}

/* "trim auto" marks an application before it has a state. A whole log needs none. */
static bool lacks_state(const struct rebuild *r, const struct rebuild_view *v)
{
	return (v->log.trim || v->log.policy != PAXOS_TRIM_AUTO) &&
	       (trim_is_passed(&v->log) ? !r->rests : trim_lacks_state(&v->log));
}

static bool needs_repair(const struct rebuild *r, const struct rebuild_view *v)
{
	return has_gap(r, v) || lacks_state(r, v);
}

/* A crowded log needs a newer snapshot too, unless the members' copies let it be trimmed. */
static bool needs_any(const struct rebuild *r, const struct rebuild_view *v)
{
	return needs_repair(r, v) || (v->log.policy != PAXOS_TRIM_MANUAL && v->log.crowded &&
	       (r->trims.alone_since || (trim_awaits_state(&v->log) && !r->trims.may_pass)));
}

bool rebuild_is_calm(const struct rebuild *r, const struct rebuild_view *v)
{
	return r->status.phase == PHASE_IDLE && !r->works_since && !needs_any(r, v);
}

/*
 * Is the node's application saving or loading, and not hung? One that tells no progress may only be
 * slow, so it gets more time for the work that it begins after each futile attempt.
 */
static bool sees_work(const struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const uint64_t pause = r->works_since >= r->pause.sampled_at ? r->pause.length : 0;
	const uint64_t silence = r->result.bytes / SLOWEST * (1 + pause / deadline[PHASE_PAUSED]);

	return v->works && now < STALLS + (v->progress_at ? : r->works_since + silence);
}

static void enter(struct rebuild *r, enum rebuild_phase phase, uint64_t now)
{
	if (phase != r->status.phase)
		r->progress_at = now;
	/* An obstacle shows until a member helps, and that of a pause ends with it. */
	if (phase > PHASE_ASKING || r->status.phase == PHASE_PAUSED)
		r->status = (struct rebuild_status){ .node = r->attempt.source };
	r->status.phase = phase;
}

static bool is_overdue(const struct rebuild *r, uint64_t now)
{
	return now - r->progress_at >= deadline[r->status.phase];
}

static unsigned int obstruct(struct rebuild *r, enum rebuild_obstacle obstacle, int error)
{
	r->status = (struct rebuild_status){ r->status.phase, obstacle, r->attempt.source, error };
	return DO_SAY_FAILED;
}

/* A busy group fills its log within moments, so ask again soon, and then back off. */
static unsigned int wait_again(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const uint64_t waited = now - r->need.since;

	enter(r, PHASE_WAITING, now);
	r->keep = 0;
	r->retry_at = now + (v->needs_snapshot ? ROUND : MIN(ASK_MIN + waited / 2, ROUND));
	/* A carry that stops at a value of the application gains little, so that comes last. */
	return DO_HANG_UP |
	       (waited >= deadline[PHASE_WAITING] && !needs_repair(r, v) ? DO_CARRY_PARTLY : 0);
}

static unsigned int finish(struct rebuild *r, uint64_t now)
{
	enter(r, PHASE_WAITING, now);
	r->need = (typeof(r->need)){ .gap_since = r->need.gap_since };
	r->trims.alone_since = 0;
	r->keep = 0;
	r->retry_at = now;
	return DO_HANG_UP;
}

/* Each attempt makes a member save its whole state, so a futile one is not repeated at once. */
static unsigned int back_off(struct rebuild *r, uint64_t now)
{
	const uint64_t length = MIN(4 * r->pause.length ? : deadline[PHASE_PAUSED], PAUSE_MAX);

	r->pause = (typeof(r->pause)){ length, now + length, now, r->highest, r->works_since };
	r->attempt.goal = 0;
	return finish(r, now);
}

/* The rebuild has taken @ms, or would have. Work out how many logs the writes fill in that time. */
static unsigned int give_up(struct rebuild *r, const struct rebuild_view *v, uint64_t ms,
			    uint64_t now)
{
	const struct rebuild_attempt *a = &r->attempt;
	const double rate = (double)(r->highest - a->first) / (double)(now - a->began + 1);
	const double entries = (double)a->first + rate * (double)ms - (double)a->instance;
	const double logs = MAX(entries / (double)a->lasted, 1);

	r->result.time = now;
	r->result.ms = ms;
	r->result.log_size = log_size_above((double)MIN(a->log_size, v->log_size) * logs);
	r->hurries = true;
	return DO_SAY_RESULT | back_off(r, now);
}

/* A larger log, a lack of copies, or writes that would leave half of the log free end a pause. */
static bool pause_lasts(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	typeof(r->pause) *p = &r->pause;
	const uint64_t ms = now - p->sampled_at;

	if (v->log_size > r->attempt.log_size)
		*p = (typeof(*p)){ .length = 0 };
	/* One count may miss a member that restarts. Members of release 0.3 never show a copy. */
	if (r->enough_at && r->counted_at > MAX(r->enough_at + SAMPLE, p->sampled_at))
		p->until = 0;
	if (p->hangs && !v->works)
		p->until = 0;
	if (now < p->until && ms >= SAMPLE) {
		if (2 * (r->highest - p->sample) * MAX(r->result.ms, ms) <= r->attempt.lasted * ms)
			p->until = 0;
		p->sampled_at = now;
		p->sample = r->highest;
	}
	return now < p->until;
}

static unsigned int install_if_due(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const uint64_t covered = trim_covered(&v->log);

	if (!v->needs_snapshot || now < r->retry_at || covered <= v->log.prefix ||
	    covered < v->start)
		return 0;
	r->retry_at = now + ROUND;
	return DO_INSTALL;
}

/*
 * No member has helped. If none can, the last state may be in the files of this node's application,
 * which can check them only against a log. A node with an empty log gives nothing up for that.
 */
static unsigned int end_search(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const bool hopeless = v->up && !((v->voters | v->up) & ~r->need.stateless) &&
			      now - r->need.since >= ASK_QUIET;

	if (!v->up)
		obstruct(r, OBSTACLE_NO_MEMBER, 0);
	if (hopeless && v->needs_snapshot && !v->log.prefix && trim_needs_state(&v->log) &&
	    v->log.mark == MARK_PRESENT)
		return wait_again(r, v, now) | DO_INSTALL_BASE;
	return wait_again(r, v, now);
}

static unsigned int ask(struct rebuild *r, uint64_t now)
{
	enter(r, PHASE_ASKING, now);
	r->progress_at = now;
	return DO_HANG_UP | DO_ASK;
}

/* The leader comes last, because it has other work. */
static unsigned int ask_next(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const uint64_t left = v->up & ~r->need.tried;
	const uint32_t source = nodes_first(left & ~nodes_only(v->leader) ? : left);
	const bool repairs = needs_repair(r, v);
	/* The directory refuses a snapshot below its present one, even if that has no state. */
	uint64_t least = MAX(v->log.trim + !repairs,
			     v->log.file == FILE_POSITION ? v->log.saved : v->log.instance);

	if (!source)
		return end_search(r, v, now);
	if (v->needs_snapshot)
		least = MAX(v->log.prefix + 1, v->start == UINT64_MAX ? 0 : v->start);
	r->need.tried |= nodes_only(source);
	r->keep = 0;
	r->attempt = (struct rebuild_attempt){
		source, least, .state = !r->need.gap_since || now - r->need.gap_since < ROUND,
		.inquires = repairs || now - r->need.since >= ASK_QUIET, .log_size = v->log_size,
		.asked_at = now, .busy_at = now, .advanced_at = now,
	};
	return ask(r, now);
}

/* Keep the entries after @instance, which is that of the state if @exact, and else not above it. */
static void keep_after(struct rebuild *r, uint64_t instance, bool exact, uint64_t now)
{
	struct rebuild_attempt *a = &r->attempt;

	if (!a->began) {
		a->began = now;
		a->first = r->highest;
	}
	if (exact && instance != a->instance) {
		a->instance = instance;
		a->lasted = 0;
	}
	r->keep = a->instance ? : instance;
}

/* Would an application with durable positions save there? Release 0.3 only lets one guess. */
static bool can_save(const struct holdings *h)
{
	return !h->down && (h->extended ? h->live && !h->passed : h->durable);
}

/* Wait for a source that saves, because each further member would save its whole state too. */
static bool awaits_save(struct rebuild *r, const struct holdings *h, uint64_t now)
{
	struct rebuild_attempt *a = &r->attempt;

	/* A save that has just ended hides the position. */
	if (!can_save(h) && (h->down || !a->began || h->state < a->least))
		return false;
	a->busy_at = h->busy ? now : a->busy_at;
	a->advanced_at = h->saves ? now : a->advanced_at;
	if (!h->saves && (r->need.unsaving & nodes_only(a->source) || now - a->busy_at >= SAMPLE ||
			  now - a->advanced_at >= deadline[PHASE_SAVING])) {
		r->need.unsaving |= nodes_only(a->source);
		return false;
	}
	keep_after(r, h->saves ? : h->state, h->saves, now);
	enter(r, PHASE_SAVING, now);
	r->retry_at = now + MIN(ASK_MIN + (now - a->asked_at) / 16, ROUND / 2);
	return true;
}

static unsigned int source_failed(struct rebuild *r, const struct rebuild_view *v, int error,
				  uint64_t now)
{
	const unsigned int said = obstruct(r, OBSTACLE_SOURCE, error);

	return said | ask_next(r, v, now);
}

static unsigned int take_refusal(struct rebuild *r, const struct rebuild_view *v,
				 const struct rebuild_event *e, uint64_t now)
{
	const struct holdings *h = &e->has;
	unsigned int said = 0;

	if (needs_repair(r, v) && awaits_save(r, h, now))
		return DO_HANG_UP;
	if (e->told && !h->busy && (!h->state || h->state < v->start))
		r->need.stateless |= nodes_only(r->attempt.source);
	/* The first answer is often no, because the request makes the application there save. */
	if ((!r->attempt.state || r->attempt.asked_at - r->need.since >= ASK_QUIET) &&
	    (h->down || !h->durable))
		said = obstruct(r, h->down ? OBSTACLE_NO_SAVE : OBSTACLE_SOURCE, -ENODATA);
	return said | ask_next(r, v, now);
}

static unsigned int lack_room(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	return obstruct(r, OBSTACLE_NO_ROOM, -ENOSPC) | DO_DISCARD | wait_again(r, v, now);
}

static unsigned int take_offer(struct rebuild *r, const struct rebuild_view *v,
			       const struct rebuild_event *e, uint64_t now)
{
	const bool repairs = e->has_state && needs_repair(r, v);
	struct rebuild_attempt *a = &r->attempt;
	const struct holdings *h = &e->has;

	r->need.bytes = e->bytes;
	if (v->lacks_room)
		return lack_room(r, v, now);
	/*
	 * Under writes, the entries after an earlier save have used up a part of the room that the
	 * rebuild needs. A transfer that has broken off goes on, however.
	 */
	if (repairs && !a->repeated && h->extended && can_save(h) && e->instance < h->state &&
	    e->instance != r->fetching && rebuild_sees_writes(r, now)) {
		a->least = h->state;
		a->repeated = true;
		r->need.unsaving &= ~nodes_only(a->source);
		return ask(r, now);
	}
	if (repairs && (a->began || h->durable || h->live)) {
		keep_after(r, e->instance, true, now);
		a->sent_at = now;
		r->result.bytes = e->bytes;
	} else if (repairs && !trim_needs_state(&v->log)) {
		/* A trim would write a later snapshot, and the directory then refuses this one. */
		r->keep = e->instance;
	}
	r->fetching = e->instance;
	enter(r, PHASE_TRANSFER, now);
	return DO_RECEIVE;
}

static unsigned int step_asking(struct rebuild *r, const struct rebuild_view *v,
				const struct rebuild_event *e, uint64_t now)
{
	if (e->kind != EVENT_ANSWERED && is_overdue(r, now))
		return source_failed(r, v, -ETIMEDOUT, now);
	if (e->kind != EVENT_ANSWERED)
		return needs_any(r, v) ? 0 : DO_STOP;
	if (!needs_any(r, v) || e->error == -EINTR)
		return finish(r, now);
	if (e->error == -ENODATA)
		return take_refusal(r, v, e, now);
	return e->error ? source_failed(r, v, e->error, now) : take_offer(r, v, e, now);
}

static unsigned int take_snapshot(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const unsigned int install = v->needs_snapshot ? DO_INSTALL : 0;
	struct rebuild_attempt *a = &r->attempt;

	if (!a->sent_at)
		return install | finish(r, now);
	a->fetched_at = now;
	a->goal = r->highest;
	a->late = now - a->began >= SAMPLE && rebuild_sees_writes(r, now);
	r->retry_at = now + ROUND;
	r->progress = v->log.prefix;
	enter(r, a->awaited ? PHASE_LOADING : PHASE_CATCHING_UP, now);
	return install;
}

/* Each attempt holds a member's log, so nodes whose disks hang must leave gaps for its trims. */
static unsigned int transfer_hung(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const unsigned int actions = wait_again(r, v, now);

	r->need.hung_wait = MIN(4 * r->need.hung_wait ? : deadline[PHASE_PAUSED], 3 * STALLS);
	r->retry_at = now + r->need.hung_wait;
	return actions | obstruct(r, OBSTACLE_SOURCE, -EBUSY);
}

static unsigned int step_transfer(struct rebuild *r, const struct rebuild_view *v,
				  const struct rebuild_event *e, uint64_t now)
{
	const struct rebuild_attempt *a = &r->attempt;
	const bool futile = a->lasted && a->sent_at && v->received && now - a->sent_at >= SAMPLE;
	const bool ended = e->kind == EVENT_RECEIVED;

	if (ended && !e->error)
		return take_snapshot(r, v, now);
	if (ended && (v->lacks_room || e->error == -ENOSPC))
		return lack_room(r, v, now);
	/* A load is taken to last as long as the save. A stall tells nothing about the speed. */
	if (ended && futile && e->error == -EINTR)
		return give_up(r, v, 2 * (a->sent_at - a->began) + a->stalled +
			       (now - a->sent_at - a->stalled) * r->need.bytes / v->received, now);
	if (ended && (e->error == -EINTR || !needs_any(r, v)))
		return finish(r, now);
	if (ended || is_overdue(r, now))
		return ended ? source_failed(r, v, e->error, now) : transfer_hung(r, v, now);
	if (futile || v->lacks_room || !needs_any(r, v))
		return DO_STOP;
	if (r->hurries || !v->needs_snapshot || v->start == UINT64_MAX || v->start <= r->fetching)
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
	if (r->status.phase != PHASE_TRANSFER || !r->attempt.sent_at || r->resigned ||
	    r->need.bytes <= STATE_SMALL || v->leader != v->node || !rebuild_sees_writes(r, now))
		return 0;
	r->resigned = true;
	return DO_RESIGN;
}

static unsigned int step_fetched(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const bool works = r->status.phase == PHASE_LOADING && sees_work(r, v, now);
	struct rebuild_attempt *a = &r->attempt;
	const bool loaded = v->position >= a->instance;

	a->loads |= works;
	if (works || (v->log.prefix != r->progress && r->progress < a->goal))
		r->progress_at = now;
	r->progress = v->log.prefix;
	if (loaded)
		enter(r, PHASE_CATCHING_UP, now);
	if (a->lasted && !v->works)
		return give_up(r, v, MAX(now, a->fetched_at + a->sent_at - a->began) - a->began,
			       now);
	if (r->status.phase == PHASE_CATCHING_UP && !a->lasted && v->log.prefix >= a->goal) {
		r->result = (struct rebuilt){ now, now - a->began, r->result.bytes };
		a->goal = loaded ? r->highest : 0;
		return finish(r, now) | (loaded ? DO_SAY_RESULT : 0);
	}
	if (!is_overdue(r, now))
		return install_if_due(r, v, now);
	a->lasted = 0;
	a->goal = 0;
	return a->loads && !loaded ? back_off(r, now) : finish(r, now);
}

static void settle(struct rebuild *r, const struct rebuild_view *v)
{
	r->status = (struct rebuild_status){ r->rests ? PHASE_PASSED : PHASE_IDLE };
	r->need = (typeof(r->need)){ .since = 0 };
	r->retry_at = 0;
	if (v->log.prefix >= v->log.instance && v->log.prefix > r->fetching) {
		r->fetching = 0;
		r->hurries = false;
		r->attempt.late = false;
	}
	if (v->log.running && !r->rests) {
		r->resigned = false;
		if (v->log.instance >= r->attempt.goal)
			r->pause = (typeof(r->pause)){ .length = 0 };
	}
}

static unsigned int begin_search(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const bool urgent = r->need.gap_since && now - r->need.gap_since >= ROUND;
	const bool may_save = v->saves_here && !lacks_state(r, v) &&
			      now - r->need.since < deadline[PHASE_WAITING];

	/* A member may still have the missing entries, and may just not have answered yet. */
	if (!urgent && r->need.gap_since && (v->needs_snapshot || !lacks_state(r, v))) {
		r->retry_at = r->need.gap_since + ROUND;
		return 0;
	}
	if (install_if_due(r, v, now))
		return DO_INSTALL;
	/* Only a new offer shows whether the state has shrunk. */
	if (v->lacks_room && now - r->attempt.asked_at < PAUSE_MAX)
		return lack_room(r, v, now);
	/* A save here is cheaper than a transfer, after which the application would load. */
	if (!urgent && (v->locked || sees_work(r, v, now) || may_save)) {
		obstruct(r, OBSTACLE_OWN_WORK, 0);
		return wait_again(r, v, now);
	}
	if (r->status.obstacle != OBSTACLE_SOURCE && r->status.obstacle != OBSTACLE_NO_SAVE)
		r->status.obstacle = OBSTACLE_NONE;
	r->need.tried = 0;
	r->need.stateless = 0;
	return ask_next(r, v, now);
}

/* A member whose log has room fetches no state, so the wait for a second host might never end. */
static bool must_save(const struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	return r->trims.alone_since && now - r->trims.alone_since >= STALLS && v->log.filling &&
	       v->log.running && !v->works && v->log.saved <= v->log.trim;
}

/* The phases without a source. */
static unsigned int step_alone(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const bool passed = trim_is_passed(&v->log), may_rest = passed && !rebuild_needs_state(v);
	struct rebuild_attempt *a = &r->attempt;
	unsigned int actions;

	if (now - r->counted_at >= ROUND &&
	    (r->status.phase == PHASE_PAUSED || (may_rest && now - r->enough_at >= SAMPLE)))
		return DO_COUNT;
	r->rests = may_rest && r->enough_at && now - r->enough_at < deadline[PHASE_PASSED];
	if (v->log.file == FILE_UNREADABLE) {
		r->status = (struct rebuild_status){ PHASE_WAITING, OBSTACLE_UNREADABLE };
		r->retry_at = now + ROUND;
		return 0;
	}
	if (!needs_any(r, v)) {
		settle(r, v);
		return 0;
	}
	/* The application has loaded the state in time, but not applied the entries after it. */
	if (passed && v->wanted && v->position >= a->instance && v->position < a->goal &&
	    now - r->result.time < deadline[PHASE_CATCHING_UP]) {
		a->lasted = r->highest - a->instance;
		return give_up(r, v, now - a->began, now);
	}
	r->need.gap_since = has_gap(r, v) ? r->need.gap_since ? : now : 0;
	if (needs_repair(r, v) && pause_lasts(r, v, now)) {
		enter(r, PHASE_PAUSED, now);
		obstruct(r, a->lasted ? OBSTACLE_LOG_SHORT : OBSTACLE_NO_LOAD, 0);
		return 0;
	}
	enter(r, PHASE_WAITING, now);
	if (!r->need.since) {
		r->need.since = now;
		if (!needs_repair(r, v))
			return DO_CARRY;
	}
	actions = must_save(r, v, now) ? DO_SAVE : 0;
	return actions | (now < r->retry_at ? 0 : begin_search(r, v, now));
}

static void observe(struct rebuild *r, const struct rebuild_view *v, uint64_t now)
{
	const uint64_t trim = v->needs_snapshot ? v->start : v->log.trim;
	const enum rebuild_phase phase = r->status.phase;
	struct rebuild_attempt *a = &r->attempt;

	rebuild_note_prefix(r, MAX(v->highest, v->log.prefix), now);
	r->works_since = v->works ? r->works_since ? : now : 0;
	if (phase < PHASE_ASKING)
		return;
	/* An application asks only under "trim auto", and only if its own log is trimmed. */
	a->awaited |= v->wanted || v->needs_snapshot || v->log.policy != PAXOS_TRIM_AUTO;
	if (a->instance && !a->lasted && trim != UINT64_MAX && trim > MAX(a->instance, v->position))
		a->lasted = MAX(r->highest, trim) - a->instance;
	if (phase == PHASE_TRANSFER && now - r->progress_at >= SAMPLE)
		a->stalled = MAX(a->stalled, now - r->progress_at);
	if (phase <= PHASE_TRANSFER && v->child_steps != r->progress) {
		r->progress = v->child_steps;
		r->progress_at = now;
	}
}

/* Returns a set of enum rebuild_action, and sets @r->wake_at. */
unsigned int rebuild_step(struct rebuild *r, const struct rebuild_view *v,
			  const struct rebuild_event *e, uint64_t now)
{
	unsigned int actions;

	observe(r, v, now);
	if (e->kind == EVENT_COUNTED) {
		r->counted_at = now;
		r->enough_at = e->enough ? now : r->enough_at;
	}
	switch (r->status.phase) {
	case PHASE_ASKING:
		actions = step_asking(r, v, e, now);
		break;
	case PHASE_SAVING:
		r->attempt.repeated = true;
		actions = !needs_any(r, v) ? finish(r, now) : now < r->retry_at ? 0 : ask(r, now);
		break;
	case PHASE_TRANSFER:
		actions = step_transfer(r, v, e, now);
		break;
	case PHASE_LOADING:
	case PHASE_CATCHING_UP:
		actions = step_fetched(r, v, now);
		break;
	default:
		actions = step_alone(r, v, now);
	}
	if (r->status.phase == PHASE_WAITING || r->status.phase == PHASE_SAVING)
		r->wake_at = r->retry_at;
	else
		r->wake_at = r->status.phase > PHASE_PASSED ? now + LOOK_IDLE : UINT64_MAX;
	return actions | hand_over(r, v, now);
}
