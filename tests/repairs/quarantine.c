// SPDX-License-Identifier: GPL-2.0
/* Bad states and snapshots in a group that has recovered from its other faults, and rule 9. */
#include "rules.h"

#define REBUILD_TAKES	(2 * MINUTE)

/* Like store_reject(). The load has left the store as it was. */
void reject_snapshot(struct host *h, uint64_t instance, uint64_t digest)
{
	struct files *f = &h->files;

	note(h, "rejects %" PRIu64, instance);
	if (f->digest != digest)
		return;
	f->snapshot = 0;
	f->quarantine.recalls++;
	rejections_add(&f->quarantine.rejected, instance, digest);
	h->bad_digest = digest;
}

/* Like store_quarantine_state(). The store is of no use to the group any more. */
static void quarantine_state(struct host *h, enum paxosnl_quarantine what)
{
	struct files *f = &h->files;

	note(h, "FAULT: the state is bad, of kind %d", what);
	h->app.store = 0;
	application_start(h);
	f->quarantine.state = what;
	if (what != PAXOSNL_STATE_DIVERGED || !f->snapshot)
		return;
	f->snapshot = 0;
	f->quarantine.recalls++;
	f->quarantine.diverged = f->digest;
	h->bad_digest = f->digest;
	for_each_host(to)
		if (to->child.source == h)
			to->child.offer = 0;
}

void check_fetch(const struct host *h, uint64_t digest)
{
	const struct quarantine *q = &h->files.quarantine;

	if (q->rejected.count || q->diverged)
		require(digest != h->bad_digest, "9: no host fetches the same bad snapshot again");
}

static struct host *other_host(const struct host *h)
{
	return &w.host[(h->node + draw(w.hosts - 1)) % w.hosts];
}

static void look_at_health(void)
{
	const struct watch watch = watch_logs();

	for_each_host(h) {
		if (!h->up)
			continue;
		group_health(h, &watch);
		try_trims(h);
	}
}

/* Let @from save now, and give the file to @to, as a rebuild would. */
static void share_snapshot(struct host *from, uint64_t to)
{
	ask_save(from);
	while (from->files.request.exists && from->files.snapshot < w.decided)
		run_for(TICK);
	for_each_host(h) {
		if (h == from || !(to & bit_of(h)))
			continue;
		put_snapshot(h, from->files.snapshot, from->files.digest);
		h->files.copied = from->files.snapshot;
	}
}

/* An application that gives its bad state up asks for another, and health must name the lack. */
static void look_as_if_asked(struct host *bad)
{
	const struct world before = w;

	ask_save(bad);
	look_at_health();
	w = before;
}

/* Rule 2 demands that the writes go on. Half of the runs add other faults. */
static void play_bad_state(struct host *bad)
{
	struct host *other = other_host(bad);

	if (draw(2))
		share_snapshot(bad, draw(1 << w.hosts));
	quarantine_state(bad, draw(2) ? PAXOSNL_STATE_DAMAGED : PAXOSNL_STATE_DIVERGED);
	w.saves = 0;
	run_for(draw(MINUTE));
	look_at_health();
	if (are_enough(~bit_of(bad)))
		require(!w.saves, "5: beside enough copies, a bad state makes no member save");
	if (draw(2)) {
		lose_store(other);
		run_for(draw(3 * ROUND));
		look_at_health();
		require(comes_back(other, REBUILD_TAKES), "9: a bad state delays no rebuild");
	} else {
		for (uint64_t faults = 1 + draw(3); faults; faults--) {
			strike(any_host(), draw_fault());
			run_for(TICK + draw(MINUTE / 3));
			look_at_health();
			look_as_if_asked(bad);
		}
	}
	play_repair();
}

/* The members in @unsound save damaged states, and any host may have a copy of one. */
static void play_bad_snapshots(struct host *lost, uint64_t unsound)
{
	const struct rejections *rejected = &lost->files.quarantine.rejected;
	struct host *first = other_host(lost);
	bool has_source = false;

	w.idle = draw(2);
	run_for(ROUND);
	first->app.saves_bad = true;
	share_snapshot(first, draw(2) ? UINT64_MAX : draw(1 << w.hosts));
	for_each_host(h) {
		h->app.saves_bad = unsound & bit_of(h);
		has_source |= h != lost && !h->app.saves_bad;
	}
	note(lost, "FAULT: the store is lost, and the hosts %#" PRIx64 " save bad states", unsound);
	lose_store(lost);
	run_for(draw(MINUTE / 6));
	look_at_health();
	for (const uint64_t end = w.now + 10 * MINUTE; w.now < end && !serves(lost);) {
		run_for(TICK);
		if (lost->machine.status.phase == PHASE_LOADING)
			require(lost->machine.attempt.digest != lost->bad_digest,
				"9: no host waits for the load of a rejected snapshot");
		if (has_source)
			require(rejected->count <= 1 + 2 * nodes_count(unsound),
				"9: each member gets its turn, and saves a new state");
	}
	if (has_source)
		require(serves(lost), "9: a host gets the sound state of a member");
	else
		require(rejected->count <= 10, "9: rejected attempts back off");
}

void play_quarantine(void)
{
	struct host *h = any_host();

	/* Health has made room for one rebuild at a time. */
	for_each_host(each)
		each->free = 2 * ROOMY;
	run_for(draw(MINUTE / 2));
	if (draw(2))
		play_bad_state(h);
	else
		play_bad_snapshots(h, draw(2) ? draw(1 << w.hosts) : 0);
}
