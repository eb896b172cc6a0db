// SPDX-License-Identifier: GPL-2.0
/* Connects the decisions of store/audit.h to the log, the scrub's thread and the files. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "server.h"
#include "store/audit.h"

#define GROWTH_MIN	(32 * MIB)
#define NAME_SHOWN	200		/* bytes of a damaged key */

static struct audit audit;
static struct paxosnl_scrub plan;
static bool has_plan;
static bool is_submitting;
static bool wants_rebuild;
static bool is_overdue;
static bool is_unverified;	/* the store has replaced a damaged one, and has had no scrub */
static uint64_t failures;	/* &damage.count at the start of the scrub */
static uint64_t requested;	/* the last request that the audit knows of */
static bool is_awaited;		/* that request has no result yet */
static uint64_t uncompared;	/* the servers that its result has lacked, and still lacks */
static const char *kept;	/* see marks_find_damaged() */

/* The scrub that runs, or has ended last. */
static struct {
	uint64_t request;
	uint64_t total;
	size_t size;		/* of the file at its start */
	bool has_store;
	bool has_passed;
	bool is_partial;
	bool is_unreported;	/* it has ended, and "group scrub" waits for its comparison */
} last;

/* The state as the server's log and the node last heard of it. */
static struct {
	bool is_damaged, is_quarantined, lacks_room;
	struct place damaged_at;
	uint64_t differing;
	uint64_t agreed_at;
} told;

static bool is_damaged(void)
{
	return disk_is_damaged(server.store->disk);
}

static bool is_rewriting(void)
{
	return is_damaged() && files_are_packing();
}

/* E14: a value that waits for a quorum might be the first after a recovery, and has no clock. */
static struct audit_view look(void)
{
	return (struct audit_view){
		.now = server.now, .interval = plan.interval * 1000, .node = server.info.node,
		.members = server.info.members, .voters = server.info.voters,
		.servers = servers_below(server.store, FORMAT_RETIRED) & server.info.members,
		.recovery = server.store->state.recovery,
		.size = (uint64_t)store_used(server.store), .is_live = server.is_current,
		.may_submit = server.is_current && !is_submitting && reads_silence() < SECOND,
		.is_damaged = is_damaged(), .can_give = !server.store->orphan.revision,
		.can_rebuild = is_damaged() && !is_rewriting() && !load_repair_shortage(),
	};
}

/* Returns NULL for the empty set, about which the server asks after each step. */
static const char *print_nodes(char *text, size_t size, uint64_t nodes)
{
	const char *comma = "";
	size_t length;

	if (!nodes)
		return NULL;
	length = (size_t)snprintf(text, size, nodes & (nodes - 1) ? "nodes" : "node");
	for (; nodes && length < size; nodes &= nodes - 1, comma = ",")
		length += (size_t)snprintf(text + length, size - length, "%s %d", comma,
					   __builtin_ctzll(nodes) + 1);
	return text;
}

const char *scrub_name_differing(void)
{
	static char text[80];

	return print_nodes(text, sizeof(text), told.differing);
}

const char *scrub_name_uncompared(void)
{
	static char text[80];

	return print_nodes(text, sizeof(text), uncompared);
}

/* If no copy is intact, the operator may still be able to write that key anew. */
static void name_key(const char *fault, struct place at)
{
	const struct key *k = key_changed_at(server.store, at);
	struct buffer name = { NULL };

	if (!k)
		return;
	json_add_string(&name, (struct bytes){ k->name, MIN(k->length, NAME_SHOWN) });
	say("%s the key %.*s at revision %" PRId64, fault, (int)name.length, name.data,
	    at.revision);
	buffer_free(&name);
}

static void follow_damage(const struct audit_view *v)
{
	const struct damage damage = disk_damage(server.store->disk);

	if (damage.why && !told.is_damaged)
		audit_note_damage(&audit, v);
	else if (!damage.why && told.is_damaged)
		say("%s: the store has passed a scrub again", server.options.group);
	if (damage.at.revision && place_compare(damage.at, told.damaged_at))
		name_key("the damaged record is that of", damage.at);
	told.is_damaged = damage.why;
	told.damaged_at = damage.at;
}

static void mark_outvoted(void)
{
	if (!marks_set_outvoted())
		group_complain("cannot note in the data directory that the store is outvoted");
}

static uint64_t own_bit(void)
{
	return 1ULL << (server.info.node - 1);
}

/* E21, E22: no call gets another byte of an outvoted store, or of a copy that may be wrong. */
static void follow_refusal(void)
{
	const bool is_held = difference_holds(&audit.difference, own_bit());
	const enum error before = server.refusal;

	server.refusal = server.is_outvoted ? ERR_OUTVOTED : is_held ? ERR_HELD : ERR_NONE;
	if (!server.refusal || server.refusal == before)
		return;
	if (server.refusal == ERR_HELD)
		say("%s: the store was copied while stores differ, and serves when it is confirmed",
		    server.options.group);
	server.serving = false;
	calls_fail(server.refusal);
	watches_end();
}

static void follow_outvoted(void)
{
	if (audit.is_outvoted == server.is_outvoted)
		return;
	server.is_outvoted = audit.is_outvoted;
	say("%s: %s", server.options.group, server.is_outvoted ?
	    "the majority or the winner has another store, so this server stops serving" :
	    "the store is no longer outvoted");
	if (!server.is_outvoted)
		return marks_clear_outvoted();
	mark_outvoted();
	server.outvoted_barrier = reads_want_barrier();
}

/*
 * E24: the log after a snapshot may show that the file that it has replaced is a side. A server
 * that needs the room of that file would never catch up, so it decides by what it knows.
 */
static void follow_replaced(bool is_live)
{
	if (!audit.has_replaced || !(is_live || files_lack() || load_shortage()))
		return;
	files_decide(difference_keeps(&audit.difference, own_bit()));
	audit.has_replaced = false;
}

/* E24: the record is stored before a commit passes the entries that it comes from. */
static void follow_verdict(const struct audit_view *v)
{
	const char *group = server.options.group;
	/* The log may have a difference that has ended long ago. */
	const uint64_t differing = v->is_live || server.refusal ? audit_differing(&audit, v) :
								  told.differing;
	const bool is_news = differing != told.differing;

	told.differing = differing;
	server.counts.differing = (uint64_t)__builtin_popcountll(differing);
	if (is_news && differing)
		say("%s: the store differs from that of %s", group, scrub_name_differing());
	if (audit.agreed_at != told.agreed_at)
		server.counts.agreed_at = clock_real();
	told.agreed_at = audit.agreed_at;
	if (!marks_set_difference(&audit.difference) && audit.difference.parties)
		group_complain("cannot note in the data directory that the stores differ");
	follow_replaced(v->is_live);
	follow_outvoted();
	follow_refusal();
}

/* A wrong number in the list of free pages makes a commit write beyond the largest file. */
static void follow_lack(const struct audit_view *v)
{
	const bool lacks_room = disk_lack(server.store->disk) == EFBIG;

	if (lacks_room && !told.lacks_room)
		audit_request(&audit, v);
	told.lacks_room = lacks_room;
}

static void follow_quarantine(void)
{
	if (server.is_outvoted)
		mark_outvoted();
	if (files_are_quarantined())
		files_quarantine();
	else if (told.is_quarantined && !commit_is_writing())
		files_report();
	told.is_quarantined = files_are_quarantined();
}

static void end_scrub(struct scrub_result result)
{
	struct audit_view v;

	if (result.outcome == SCRUB_INTACT)
		disk_forget_damage(server.store->disk, failures);
	if (result.outcome != SCRUB_CANCELLED) {
		last.is_partial = result.outcome == SCRUB_PARTIAL;
		server.counts.scrubs++;
		server.counts.scrubbed_at = clock_real();
	}
	last.has_passed = result.outcome == SCRUB_INTACT;
	last.is_unreported = true;
	v = look();
	follow_damage(&v);
	if (audit_end_scrub(&audit, &v, result) == AUDIT_REWRITE && !files_are_packing())
		files_rewrite_damaged();
	follow_verdict(&v);
}

/* E21: silence is no agreement. */
static enum paxosnl_scrub_result result_of_last(uint64_t silent)
{
	if (scrub_finds_damage())
		return PAXOSNL_SCRUB_DAMAGED;
	if (scrub_doubts_store() || told.differing)
		return PAXOSNL_SCRUB_DIFFERS;
	return last.has_passed && !silent ? PAXOSNL_SCRUB_INTACT : PAXOSNL_SCRUB_SKIPPED;
}

static void report_last(void)
{
	const struct audit_view v = look();
	const bool ends_request = is_awaited && last.request == requested;
	uint64_t silent;

	if (ends_request)
		audit_end_request(&audit, &v);
	follow_verdict(&v);
	silent = audit_uncompared(&audit, &v);
	last.is_unreported = false;
	plan.served = last.request;
	plan.result = result_of_last(silent);
	if (ends_request) {
		is_awaited = false;
		uncompared = last.has_passed ? silent : 0;
	}
	is_unverified &= !last.has_store;
}

static void begin_scrub(void)
{
	struct store *s = server.store;
	struct frozen *f;

	if (last.is_unreported && audit.has_ended_wait)
		report_last();
	last.has_store = server.is_current || files_position().instance;
	/* LMDB reuses no page during a scrub, so the file may grow. */
	f = last.has_store && !room_shortage() && !is_rewriting() ? store_freeze(s) : NULL;
	last.request = requested;
	last.size = disk_size(s->disk);
	last.total = SCRUB_PASSES * (uint64_t)store_used(s) + 1;
	last.is_unreported = false;
	failures = disk_damage(s->disk).count;
	if (f)
		scrubber_start(f);
	else
		end_scrub((struct scrub_result){ SCRUB_CANCELLED });
}

static void collect_scrub(bool waits)
{
	struct scrub_result result;

	if (scrubber_collect(waits, &result))
		end_scrub(result);
}

void scrub_apply(uint64_t instance, struct bytes value)
{
	enum audit_action action;
	struct audit_view v;

	collect_scrub(false);
	v = look();
	action = audit_apply(&audit, &v, instance, value);
	wants_rebuild |= action == AUDIT_REBUILD;
	if (action == AUDIT_SCRUB)
		begin_scrub();
	follow_verdict(&v);
}

bool scrub_wants_rebuild(void)
{
	return wants_rebuild;
}

static void submitted(const struct paxosnl_receipt *receipt, void *unused)
{
	(void)receipt;
	(void)unused;
	is_submitting = false;
}

static void step_audit(const struct audit_view *v)
{
	uint8_t value[AUDIT_SIZE];
	const enum audit_action action = audit_step(&audit, v, value);

	if (action == AUDIT_SCRUB)
		begin_scrub();
	if (action != AUDIT_SUBMIT)
		return;
	is_submitting = !paxosnl_log_submit(server.log, TOPIC, value, sizeof(value), submitted,
					    NULL);
	server.has_work = true;
}

/* A slow scrub lets the file grow, and delays the calls that wait until dead records are gone. */
static void pace_scrubber(void)
{
	const size_t grown = last.size + last.size / 8 + GROWTH_MIN;

	scrubber_hurry(disk_size(server.store->disk) > grown || server.waits_for_file);
	if (room_shortage())
		scrubber_cancel();
}

/* No command waits for a request that is older than the server. */
static void exchange_plan(const struct audit_view *v)
{
	plan.size = sizeof(plan);
	plan.total = audit.is_scrubbing || last.is_unreported ? last.total : 0;
	plan.done = audit.is_scrubbing ? MIN(scrubber_progress(), plan.total - 1) : plan.total;
	if (paxosnl_log_scrub(server.log, &plan))
		return group_complain(paxosnl_log_error(server.log));
	/* The next tick tells the result, so that the report of health explains it by then. */
	if (last.is_unreported && (is_damaged() || audit_is_settled(&audit, v)))
		report_last();
	if (has_plan && plan.request != requested) {
		audit_request(&audit, v);
		is_awaited = true;
	}
	has_plan = true;
	requested = plan.request;
}

void scrub_tick(void)
{
	struct audit_view v = look();

	exchange_plan(&v);
	if (audit.is_scrubbing)
		pace_scrubber();
	collect_scrub(false);
	v = look();
	follow_damage(&v);
	follow_verdict(&v);
	follow_lack(&v);
	follow_quarantine();
	step_audit(&v);
	kept = marks_find_damaged();
	is_overdue = audit_is_overdue(&audit, &v);
	uncompared &= audit_uncompared(&audit, &v);
}

void scrub_stop(void)
{
	scrubber_cancel();
	collect_scrub(true);
}

void scrub_detach(void)
{
	scrub_stop();
	follow_replaced(false);
	is_submitting = false;
}

/*
 * E25: a store is missing because the operator has moved it away or replaced its log, unless it is
 * damaged. The snapshot or the log that the next store comes from tells of the difference again.
 */
static void find_difference(void)
{
	struct difference *d = &audit.difference;
	static bool is_read;

	if (!is_read)
		*d = marks_get_difference();
	is_read = true;
	if (files_position().instance)
		return;
	if (files_are_repairing())
		d->standing &= ~IS_CONFIRMED;
	else if (d->parties || d->standing & HAS_YIELDED || marks_say_outvoted())
		*d = (struct difference){ .standing = HAS_YIELDED };
	else
		*d = (struct difference){ 0 };
}

enum load_result scrub_load(FILE *snapshot, struct position at)
{
	const bool has_store = files_position().instance || files_are_repairing();
	const bool has_side = has_store && difference_has_side(&audit.difference);
	enum fate fate = has_side ? FATE_UNDECIDED : FATE_DELETED;
	struct difference source = { 0 }, next = audit.difference;
	uint8_t record[DIFFERENCE_SIZE];
	enum load_result result;

	if (fseeko(snapshot, -DIFFERENCE_SIZE, SEEK_END) ||
	    !fread(record, sizeof(record), 1, snapshot) || !difference_decode(&source, record))
		source = (struct difference){ 0 };
	rewind(snapshot);
	if (difference_take_copy(&next, own_bit(), &source, at.instance, has_store))
		fate = FATE_KEPT;
	result = files_load(snapshot, at, &next, fate);
	if (result != LOAD_DONE)
		return result;
	audit.difference = next;
	audit.has_replaced |= has_side;
	return LOAD_DONE;
}

/*
 * Release 0.8 would reject the snapshot as damaged. A retired party may not know that it is one, so
 * it needs the record, too.
 */
bool scrub_freeze(uint8_t record[DIFFERENCE_SIZE])
{
	difference_encode(&audit.difference, record);
	return audit.difference.parties && !servers_below(server.store, FORMAT_CLIENT_COMPACTION);
}

bool scrub_doubts_store(void)
{
	return server.store && difference_doubts(&audit.difference, own_bit());
}

bool scrub_finds_displaced(void)
{
	return audit.difference.standing & IS_DISPLACED;
}

void scrub_begin(void)
{
	const struct audit_view v = look();

	find_difference();
	audit.has_replaced |= files_have_undecided();
	server.is_outvoted = files_position().instance && marks_say_outvoted();
	if (server.is_outvoted)
		say("%s: the store is outvoted, and serves when it is confirmed",
		    server.options.group);
	if (server.store->orphan.revision)
		name_key("the store lacks the lease of", server.store->orphan);
	audit_begin(&audit, &v, server.is_outvoted);
	follow_refusal();
	if (files_are_repairing())
		audit_note_rebuild(&audit);
	is_unverified |= files_are_repairing();
	if (is_unverified)
		audit_request(&audit, &v);
	last.has_store = false;
	wants_rebuild = false;
	told.is_damaged = false;
	told.damaged_at = (struct place){ 0 };
}

bool scrub_finds_damage(void)
{
	return server.store && (is_damaged() || files_are_repairing());
}

bool scrub_verifies_repair(void)
{
	return is_unverified;
}

const char *scrub_name_repaired(void)
{
	return kept;
}

bool scrub_is_partial(void)
{
	return last.is_partial;
}

bool scrub_is_overdue(void)
{
	return is_overdue;
}
