// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Can the next trim, save and rebuild happen, and what would be lost? paxosctl/health reads the
 * facts, and has the texts. In tests/repairs, an operator follows these verdicts and nothing else.
 */
#include <sys/param.h>

#include "health.h"
#include "view.h"

#define MIB		(1024 * 1024)
#define PERIOD_MIN	10000	/* ms; a shorter period shows no rate of writes */

static void warning(struct health_verdict *verdict, enum symptom_kind kind, uint64_t number)
{
	verdict->symptom[kind] = (struct symptom){ SEVERITY_WARNING, number };
}

static void fault(struct health_verdict *verdict, enum symptom_kind kind, uint64_t number)
{
	verdict->symptom[kind] = (struct symptom){ SEVERITY_FAULT, number };
}

/* Would the log be filling with only the entries that the policy keeps? */
static bool keeps_too_much(const struct node_facts *f)
{
	const uint64_t entries = f->prefix - f->trim;

	return f->policy == PAXOS_TRIM_KEEP &&
	       (entries <= f->keep || f->log_used / entries * f->keep > f->log_size / 4 * 3);
}

/* An application that waits for the state of a member has not stalled. */
static bool awaits_save(const struct node_facts *f)
{
	const struct rebuild_view v = node_view(f);

	return trim_awaits_state(&v.log) && !(trim_is_passed(&v.log) && v.wanted);
}

/*
 * A busy log is nearly full most of the time, which is no fault while it is trimmed. @first_trim is
 * the trim point at the check's first look. The directory matters only if the log is filling.
 */
enum log_verdict health_judge_log(const struct node_facts *f, uint64_t first_trim)
{
	if (!node_is_filling(f))
		return LOG_FINE;
	if (keeps_too_much(f))
		return LOG_KEEPS_MUCH;
	if (f->trim > first_trim)
		return LOG_FINE;
	if (f->policy <= PAXOS_TRIM_MANUAL)
		return LOG_MANUAL;
	return awaits_save(f) ? LOG_AWAITS_SAVE : LOG_TRIM_LATE;
}

/* Is it certain that a node with a trim policy lacks a snapshot for its trimmed instances? */
bool health_lacks_snapshot(const struct trim_view *v)
{
	const uint64_t covered = trim_lacks_state(v) ? 0 : trim_covered(v);

	return v->policy > PAXOS_TRIM_MANUAL && v->file != FILE_UNREADABLE && covered < v->trim;
}

/* Must the caller ask the members for their copies? */
bool health_needs_copies(const struct health_facts *f)
{
	const struct trim_view v = node_log(&f->node);

	if (v.policy != PAXOS_TRIM_AUTO || !v.trim)
		return false;
	return trim_is_passed(&v) || v.running || v.file == FILE_POSITION;
}

/* The helper's phase may be a round old, and a helper outside the service tells none. */
static bool may_stay_passed(const struct health_facts *f, const struct rebuild_view *v)
{
	return trim_is_passed(&v->log) && trim_may_rest(&f->members) && !rebuild_needs_state(v);
}

/* After that question: must the caller ask the members for remedy_choose()? */
bool health_needs_remedy(const struct health_facts *f)
{
	const struct rebuild_view v = node_view(&f->node);

	return !may_stay_passed(f, &v) && (trim_has_state(&v.log) || remedy_misses_state(&v));
}

static void judge_copies(const struct health_facts *f, const struct rebuild_view *v,
			 struct health_verdict *verdict)
{
	const struct trim_members *m = &f->members;
	const bool has_positions = m->live || v->log.file == FILE_POSITION;

	if (!health_needs_copies(f) || !has_positions)
		return;
	verdict->copies = nodes_count(trim_holders(m, 0) & m->present.nodes);
	verdict->enough = trim_enough(&m->present);
	/* An application with a bad state runs already, and has a finding of its own. */
	if (may_stay_passed(f, v) && !f->node.quarantine.state)
		warning(verdict, SYMPTOM_PASSED, 0);
	else if (verdict->copies < verdict->enough && nodes_count(m->present.nodes) > 2)
		warning(verdict, SYMPTOM_FEW_COPIES, 0);
}

static void judge_state(const struct health_facts *f, const struct rebuild_view *v,
			struct health_verdict *verdict)
{
	const enum state_loss loss = f->remedy.loss;
	const bool has_source = loss == STATE_COMES && f->rebuild.phase > PHASE_ASKING;
	const uint32_t member = has_source ? f->rebuild.node : f->remedy.node;
	/* The application has its state, and is about to report its position again. */
	const bool returns = v->log.running && loss != STATE_OVERTAKEN;
	/* It goes on with a bad state, which a stop would lose, and has a finding of its own. */
	const bool keeps_bad = v->quarantine.state && f->node.application.alive.at && !v->wanted;

	if (may_stay_passed(f, v) || (loss == STATE_NOWHERE && keeps_bad))
		return;
	if (loss == STATE_ALONE)
		warning(verdict, SYMPTOM_STATE_ALONE, 0);
	if (loss > STATE_ALONE && !returns)
		fault(verdict, SYMPTOM_STATE_MISSING, member);
	else if (!v->needs_snapshot && health_lacks_snapshot(&v->log))
		fault(verdict, SYMPTOM_NO_SESSIONS, 0);
}

static void judge_application(const struct health_facts *f, const struct trim_view *v,
			      struct health_verdict *verdict)
{
	const struct application_state app = application_judge(&f->node.application);

	if (app.hung_for)
		fault(verdict, SYMPTOM_HUNG, app.hung_for);
	if (f->failed.recorded)
		fault(verdict, SYMPTOM_FAILED, 0);
	/* Any program may end by letting "apply" fail, so a reader is only a warning. */
	if (f->reader_failed.recorded && f->reader_failed.instance > v->trim)
		warning(verdict, SYMPTOM_READER_FAILED, 0);
	if (f->keeps_rejected)
		fault(verdict, SYMPTOM_REJECTED, 0);
	if (f->node.quarantine.state)
		warning(verdict, SYMPTOM_QUARANTINED, 0);
	if (trim_is_passed(v) || f->node.quarantine.state)
		return;
	if (app.overdue && !node_save_is_blocked(&f->node))
		fault(verdict, SYMPTOM_SAVE_OVERDUE, 0);
	if (app.stopped && f->node.has_position)
		warning(verdict, SYMPTOM_STOPPED, 0);
}

/*
 * Without positions, the application saves for each quarter of the log. Saving a byte costs about
 * as much as deciding one, so it dominates if the state is twice as large as that quarter.
 */
static void judge_saving(const struct node_facts *f, struct health_verdict *verdict)
{
	const bool saves_often = f->trim && !f->position && !node_state_is_fetched(f);
	const bool is_large = f->state_bytes >= MIB && f->state_bytes > f->log_size / 2;
	uint64_t log_size = MIB;

	if (!saves_often || !is_large || f->quarantine.state)
		return;
	while (log_size < 4 * f->state_bytes)
		log_size *= 2;
	warning(verdict, SYMPTOM_SAVES_MUCH, log_size);
}

/* Get the bytes of the log that were recently filled in a ms, 0 = not known. */
static double write_rate(const struct health_facts *f)
{
	const struct node_facts *n = &f->node;

	/* The memory of a short log tells little about the size of its entries. */
	if (f->period < PERIOD_MIN || n->log_used < n->log_size / 8 || n->prefix <= n->trim)
		return 0;
	return (double)n->log_used / (double)(n->prefix - n->trim) * (double)f->written /
	       (double)f->period;
}

static void judge_log_size(const struct health_facts *f, struct health_verdict *verdict)
{
	const uint64_t state = node_state_size(&f->node), log_size = f->node.log_size;
	const uint64_t ms = remedy_rebuild_time(state, &f->rebuilt);
	const uint64_t needed = remedy_log_size(log_size, write_rate(f), ms);
	const bool was_short = remedy_log_was_short(&f->rebuilt, log_size, f->now);

	verdict->rebuild_ms = ms;
	if (was_short && f->rebuild.obstacle == OBSTACLE_LOG_SHORT)
		fault(verdict, SYMPTOM_LOG_WAS_SHORT, f->rebuilt.log_size);
	else if (was_short)
		warning(verdict, SYMPTOM_LOG_WAS_SHORT, f->rebuilt.log_size);
	else if (f->node.has_position && state >= MIB && needed)
		warning(verdict, SYMPTOM_LOG_SHORT, needed);
}

static void judge_room_for_copies(const struct node_facts *f, struct health_verdict *verdict)
{
	const uint64_t save = node_save_lacks(f);
	const uint64_t rebuild = node_rebuild_lacks(f, f->application.size);

	if (node_save_is_blocked(f))
		fault(verdict, SYMPTOM_SAVE_ROOM, save);
	else if (save)
		warning(verdict, SYMPTOM_SAVE_ROOM, save);
	else if (rebuild && application_judge(&f->application).running && !f->application.works)
		warning(verdict, SYMPTOM_REBUILD_ROOM, rebuild);
}

/* A trim writes the sessions, and without a store also a new snapshot beside the old one. */
static void judge_room(const struct node_facts *f, struct health_verdict *verdict)
{
	const struct room room = node_room(f);
	const uint64_t trim = ROOM_SMALL_FILES + (room.store ? 0 : node_state_size(f));

	if (f->policy <= PAXOS_TRIM_MANUAL)
		return;
	if (f->disk.read_only)
		fault(verdict, SYMPTOM_READ_ONLY, 0);
	else if (room.free < trim)
		fault(verdict, SYMPTOM_TRIM_ROOM, trim);
	else if (f->disk.lacks_inodes)
		fault(verdict, SYMPTOM_TRIM_INODES, ROOM_INODES);
	else if (room.store)
		judge_room_for_copies(f, verdict);
}

struct health_verdict health_judge(const struct health_facts *f)
{
	const struct rebuild_view v = node_view(&f->node);
	struct health_verdict verdict = { .copies = 0 };

	judge_copies(f, &v, &verdict);
	judge_state(f, &v, &verdict);
	judge_application(f, &v.log, &verdict);
	judge_saving(&f->node, &verdict);
	judge_log_size(f, &verdict);
	judge_room(&f->node, &verdict);
	if (f->rebuild.obstacle == OBSTACLE_NO_ROOM)
		fault(&verdict, SYMPTOM_FETCH_ROOM, 0);
	if (f->keeper)
		warning(&verdict, SYMPTOM_BEGAN_LATE, 0);
	if (f->later_format)
		fault(&verdict, SYMPTOM_LATER_FORMAT, 0);
	return verdict;
}

/* @level is the enum paxosnl_health that an application reports of itself. */
enum severity health_judge_report(uint64_t level, bool skips_alarms)
{
	if (level == PAXOSNL_HEALTH_GOOD)
		return SEVERITY_NONE;
	if (level == PAXOSNL_HEALTH_FAULT || (level == PAXOSNL_HEALTH_ALARM && !skips_alarms))
		return SEVERITY_FAULT;
	return SEVERITY_WARNING;
}
