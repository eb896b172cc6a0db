// SPDX-License-Identifier: GPL-2.0
/* The faults of a host, and the commands that an operator gives at a bad time. */
#include "rules.h"

void lose_store(struct host *h)
{
	h->app.store = 0;
	h->files.quarantine.state = 0;
	application_start(h);
}

void lose_journal(struct host *h)
{
	h->journal = JOURNAL_WORKS;
	h->votes = false;
	h->trim = 0;
	h->prefix = 0;
	helper_restart(h);
}

void lose_directory(struct host *h)
{
	h->files = (struct files){ 0 };
	h->reported = (struct rebuilt){ 0 };
	h->backup = 0;
	lose_journal(h);
	application_start(h);
}

void power(struct host *h, bool up)
{
	if (h->up && !up)
		h->stopped_at = w.now;
	h->up = up;
	helper_restart(h);
	(up ? application_start : application_stop)(h);
}

/* Now and then, the change only sets an option or returns a vote. */
void change_any(struct host *at)
{
	struct host *subject = any_host();

	if (draw(8))
		change_voters(at, subject, !(w.voters.nodes & bit_of(subject)) || !draw(8));
	else
		change_voters(at, NULL, false);
}

static void hang(struct host *h)
{
	if (h->app.started && !h->app.hung_at)
		h->app.hung_at = w.now;
}

static void hang_in_save(struct host *h)
{
	h->app.hangs_in = WORK_SAVE;
	ask_save(h);
}

static void hang_in_load(struct host *h)
{
	h->app.hangs_in = WORK_LOAD;
	lose_store(h);
}

static void fail_saves(struct host *h)
{
	h->app.saves_fail = true;
	ask_save(h);
}

static void complain(struct host *h)
{
	switch (draw(3)) {
	case 0:
		h->files.failed = h->app.store;
		application_stop(h);
		break;
	case 1:
		h->files.reader_failed = h->prefix;
		break;
	default:
		h->app.reports = 1 + draw(PAXOSNL_HEALTH_ALARM);
	}
}

static void stop_and_lose_store(struct host *h)
{
	application_stop(h);
	h->app.store = 0;
}

static void replace_journal(struct host *h)
{
	lose_journal(h);
	application_start(h);
}

static void break_journal(struct host *h)
{
	if (h->journal)
		return;
	h->journal = JOURNAL_DEAD_DISK + draw(3);
	w.idle |= h->journal == JOURNAL_DEAD_DISK;
	h->votes &= h->journal != JOURNAL_OLD_COPY;
}

static void damage_snapshot(struct host *h)
{
	h->files.damaged |= h->files.snapshot || h->files.sessions;
	h->files.snapshot = 0;
	h->files.sessions = 0;
}

static void hide_file(struct host *h)
{
	h->unreadable = UNREADABLE_FILE + draw(3);
}

static void switch_power(struct host *h)
{
	power(h, !h->up);
}

static void stop_service(struct host *h)
{
	const bool everywhere = !draw(3);

	for_each_host(each) {
		if (each == h || everywhere) {
			each->no_service = true;
			helper_restart(each);
		}
	}
}

static void restart_helper(struct host *h)
{
	helper_restart(h);
	ask_save(h);
}

static void begin_backup(struct host *h)
{
	if (draw(2))
		ask_save(h);
	run_for(draw(2) * ROUND);
	h->backup = draw(2) ? own_state(h) : h->app.store;
}

static void starve_helper(struct host *h)
{
	ask_save(h);
	run_for(draw(2 * w.log_size / ENTRY / w.usual_rate) * TICK / 4);
	application_stop(h);
	h->sleeps_until = w.now + draw(STALL_WITH_COPIES / 2);
}

static void switch_speed(struct host *h)
{
	h->slow = !h->slow;
}

static void crowd_disk(struct host *h)
{
	h->free = h->free - free_bytes(h) + draw(2 * w.state + w.log_size);
}

static void fill_disk(struct host *h)
{
	if (draw(3))
		h->free -= free_bytes(h);
	else
		h->read_only = true;
}

static void switch_tcp(struct host *h)
{
	h->cut = !h->cut;
}

static void switch_lag(struct host *h)
{
	h->lags = !h->lags;
}

static void hang_transfers(struct host *h)
{
	h->child_hangs = true;
}

static void switch_clients(struct host *h)
{
	(void)h;
	w.idle = !w.idle;
}

static void save_all(void)
{
	for_each_host(h)
		ask_save(h);
	run_for(ROUND + w.state / speed_of(w.host) * TICK);
}

static void trim_others(const struct host *h)
{
	save_all();
	for_each_host(other)
		if (other != h && other->up)
			trim_by_hand(other, own_state(other) ? : other->prefix);
}

/* With few writes, a host stays within the window for minutes, even if it takes no entries. */
static void miss_entries(struct host *h)
{
	w.rate = 1;
	power(h, false);
	run_for(ROUND);
	trim_others(h);
	power(h, true);
	h->child_hangs = draw(4);
	w.idle = !draw(4);
	if (!draw(3))
		any_host()->lags = true;
}

static void fill_log(struct host *h)
{
	h->free -= free_bytes(h);
	w.idle = false;
	do {
		w.rate = MAX(MIN(w.usual_rate, log_end(h) - h->prefix), 1);
		run_for(TICK);
	} while (w.decided_at == w.now && h->prefix == w.decided && !can_write(h));
	w.rate = 1;
	if (draw(3))
		trim_others(h);
	if (draw(2))
		power(any_host(), false);
}

static void restore_images(struct host *h)
{
	for_each_host(each) {
		if (each == h && draw(2))
			continue;
		each->journal = JOURNAL_OLD_COPY;
		each->votes = false;
		each->prefix -= draw(each->prefix - each->trim + 1);
	}
}

static void interrupt_transfer(struct host *h)
{
	lose_store(h);
	for (const uint64_t end = w.now + MINUTE / 4; !h->child.received && w.now < end;)
		run_for(TICK);
	h->child_hangs = true;
	run_for(draw(MINUTE));
	h->child_hangs = false;
}

static void stop_applications(struct host *h)
{
	(void)h;
	if (draw(2))
		save_all();
	for_each_host(each)
		application_stop(each);
}

static void delete_states(struct host *h)
{
	if (!serves(h))
		return;
	h->files.snapshot = 0;
	h->files.durable = 0;
	h->read_only |= draw(2);
}

static void trim_some(struct host *h)
{
	if (h->up)
		trim_by_hand(h, h->trim + 1 + draw(h->prefix - h->trim + w.rate));
}

static void change_alone(struct host *h)
{
	for_each_host(other)
		if (other != h)
			power(other, false);
	change_any(h);
}

static void remove_and_leave(struct host *h)
{
	struct host *other = any_host();

	if (draw(2) ? kernel_change(h, false) : change_voters(any_host(), h, false))
		note(h, "is removed");
	while (w.pending.nodes && w.decided_at == w.now)
		run_for(TICK);
	if (draw(2))
		strike(other, draw_fault());
	run_for(draw(2) * draw(MINUTE / 6));
	cluster_leave(h);
}

static const struct {
	void (*strike)(struct host *h);
	unsigned int weight;
	enum theme themes;
	const char *text;
} faults[] = {
	{ application_stop, 6, REBUILDS | COPIES, "the application stops" },
	{ application_start, 2, REBUILDS, "the application starts" },
	{ hang, 2, REBUILDS | FILES, "the application hangs" },
	{ hang_in_save, 2, REBUILDS, "a save will hang" },
	{ hang_in_load, 2, REBUILDS, "the store is lost, and a load will hang" },
	{ fail_saves, 1, FILES, "saves fail" },
	{ complain, 1, FILES, "a program fails, or reports a fault" },
	{ lose_store, 3, REBUILDS, "the store is lost" },
	{ stop_and_lose_store, 2, REBUILDS | COPIES,
	  "the application stops, and its store is lost" },
	{ replace_journal, 2, REBUILDS | VOTERS, "the journal is lost" },
	{ lose_directory, 2, REBUILDS | COPIES, "the journal and the directory are lost" },
	{ break_journal, 2, VOTERS, "the journal's disk dies, or has an old copy" },
	{ damage_snapshot, 1, FILES, "the snapshot is damaged" },
	{ hide_file, 1, FILES, "a file cannot be read" },
	{ switch_power, 4, ALL_THEMES, "the host stops or starts" },
	{ stop_service, 2, VOTERS, "the service stops, here or everywhere" },
	{ restart_helper, 2, REBUILDS, "the helper restarts, and a command asks for a state" },
	{ begin_backup, 1, FILES, "a backup begins, and never ends" },
	{ starve_helper, 2, REBUILDS,
	  "after a save, the application stops and the helper gets no CPU" },
	{ switch_speed, 2, REBUILDS, "the disk becomes slow or fast" },
	{ crowd_disk, 2, REBUILDS | FILES, "the disk is nearly full" },
	{ fill_disk, 2, FILES, "the disk is full or read-only" },
	{ switch_tcp, 2, REBUILDS | VOTERS | COPIES, "TCP is cut or back" },
	{ switch_lag, 2, VOTERS, "the link becomes slow or fast" },
	{ hang_transfers, 2, REBUILDS, "transfers hang" },
	{ switch_clients, 1, VOTERS, "the clients pause or go on" },
	{ fill_log, 2, VOTERS, "disk and log fill up, and then the clients write little" },
	{ restore_images, 1, VOTERS, "the journals are restored from images" },
	{ interrupt_transfer, 1, REBUILDS, "the store is lost, and its transfer stands still" },
	{ stop_applications, 1, COPIES, "all applications stop" },
	{ delete_states, 1, FILES, "snapshot and position are deleted" },
	{ miss_entries, 2, VOTERS, "the clients write little, and the host misses some entries" },
	{ trim_some, 2, FILES, "the operator trims" },
	{ change_any, 4, VOTERS | COPIES, "the operator changes the voters" },
	{ change_alone, 1, COPIES, "all other hosts stop, and the operator changes the voters" },
	{ remove_and_leave, 3, VOTERS | COPIES,
	  "the host is removed, perhaps by force, and leaves" },
};

unsigned int draw_fault(void)
{
	unsigned int fault = 0, weights = 0;

	for (unsigned int i = 0; i < ARRAY_SIZE(faults); i++) {
		if (!(faults[i].themes & w.theme))
			continue;
		weights += faults[i].weight;
		if (draw(weights) < faults[i].weight)
			fault = i;
	}
	return fault;
}

void strike(struct host *h, unsigned int fault)
{
	note(h, "FAULT: %s", faults[fault].text);
	faults[fault].strike(h);
}

/* The other faults last until health makes the operator mend them. */
void end_outer_faults(struct host *h)
{
	if (!h->up)
		power(h, true);
	if (h->unreadable != UNREADABLE_FORMAT)
		h->unreadable = READS_ALL;
	/* Without a position, the host looks like one that is meant to have no application. */
	if (!h->files.durable && !h->app.started)
		application_start(h);
	/* Until it starts, a trim may rely on files that the application has lost. */
	if (h->files.durable > h->app.store)
		application_start(h);
	h->slow = false;
	h->lags = false;
	h->cut = false;
	h->child_hangs = false;
	h->app.hangs_in = WORK_NONE;
	h->app.saves_fail = false;
}
