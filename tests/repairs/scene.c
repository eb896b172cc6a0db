// SPDX-License-Identifier: GPL-2.0
/* The course of a seed: a group, its faults, a steady minute, and the repair. */
#include "rules.h"

#define REPAIR_TAKES	(15 * MINUTE)

/* Each run of several seeds includes these. A change of the draws gives them other courses. */
const uint64_t rare_seeds[] = {
	12324,	/* an application goes on with a bad state, and no member can give one */
	13201,	/* a learner with a dead disk is to get a vote */
	14672,	/* a running application loses its directory under "trim manual" */
	17661,	/* a trim overtakes each save that a removal asks for */
	17846,	/* a host leaves while a voter has an empty journal */
	3000020, /* likewise, and a silent voter has never had the removal */
	4188853, /* a pending voter loses its journal */
	0
};

bool is_main_scene(void)
{
	return w.policy == PAXOS_TRIM_AUTO && w.kind == APP_DURABLE;
}

bool comes_back(const struct host *h, uint64_t within)
{
	const uint64_t end = w.now + within;

	do
		run_for(TICK);
	while (w.now < end && !(serves(h) && h->votes));
	return w.now < end;
}

static void play_lost_store(struct host *h)
{
	lose_store(h);
	if (comes_back(h, 150000) && !w.overtaken)
		return require(w.saves <= 1, "5: only one member saves");
	require(w.saves <= 6, "5: futile attempts back off");
	if (h->machine.status.phase != PHASE_PAUSED)
		return;
	require(h->reported.log_size > w.log_size, "5: health names a larger log");
	switch (draw(3)) {
	case 0:
		w.log_size = h->reported.log_size;
		break;
	case 1:
		w.idle = true;
		break;
	default:
		for (uint32_t i = 0; i < (w.hosts - 1) / 2; i++)
			application_stop(&w.host[(h->node + i) % w.hosts]);
	}
	require(comes_back(h, 30000 + 8 * w.state / speed_of(h) * TICK), "5: the pause ends");
}

/* Returns true if health has had no finding for a minute, within @ms. */
static bool follow_until_quiet(uint64_t ms)
{
	const uint64_t end = w.now + ms;
	uint64_t quiet_since = w.now;

	while (w.now - quiet_since < MINUTE && w.now < end) {
		const struct watch watch = watch_logs();

		for_each_host(h) {
			const struct report r = group_health(h, &watch);

			quiet_since = follow_health(h, &r) ? w.now : quiet_since;
		}
		run_for(draw(5 * ROUND));
	}
	return w.now - quiet_since >= MINUTE;
}

static void play_lost_host(struct host *lost)
{
	note(lost, "the host is lost");
	lost->app.store = 0;
	lose_directory(lost);
	w.overtaken = 0;
	require(comes_back(lost, 2 * MINUTE) && !w.overtaken,
		"4: a healthy group rebuilds any host");
}

void play_repair(void)
{
	bool hidden = false;

	note(w.host, "the faults end");
	w.idle = false;
	w.rate = w.usual_rate;
	for_each_host(h) {
		end_outer_faults(h);
		hidden |= h->app.hides_size;
	}
	if (!is_main_scene()) {
		follow_until_quiet(MINUTE / 4);
		return;
	}
	if (!group_survives())
		return;
	w.faults_ended = w.now;
	require(follow_until_quiet(REPAIR_TAKES), "3: the remedies of health end its findings");
	/* Without the size of the state, health cannot tell whether a rebuild fits. */
	for_each_host(h)
		require(h->votes && (h->app.hides_size || comes_back(h, REPAIR_TAKES)),
			"3: health brings each host back");
	w.recovered = !hidden && nodes_count(w.voters.nodes) > quorum_of(&w.voters);
	if (w.recovered)
		play_lost_host(any_host());
}

/* The only state that is left has no log beside it. */
static void play_last_store(struct host *last)
{
	for_each_host(h)
		(h == last ? lose_directory : lose_store)(h);
	play_repair();
}

/* The operator tries the commands on each host, and follows at most one remedy. */
static void glance_at_health(void)
{
	const struct watch watch = watch_begin();
	const struct host *chosen = any_host();

	for_each_host(h) {
		struct report r;

		if (!h->up)
			continue;
		try_trims(h);
		try_deletion(h);
		try_leave(h);
		try_count(h, chosen);
		r = group_health(h, &watch);
		if (h == chosen)
			follow_remedy(h, &r);
	}
}

/* Ask for each possible change, now and then just after a host has stopped. */
static void try_changes(const struct host *at, const struct watch *watch)
{
	struct host *stopped = any_host();

	if (stopped != at && !draw(4))
		power(stopped, false);
	may_change(at, NULL, false, watch);
	for_each_host(h) {
		may_change(at, h, true, watch);
		may_change(at, h, false, watch);
	}
}

/* A change of the voters is no fault, so status may find one pending. */
static void play_steady(void)
{
	const struct host *at = any_host();
	struct watch watch;

	run_for(draw(4) ? MINUTE : 3 * MINUTE);
	if (!draw(4))
		change_any(any_host());
	watch = watch_logs();
	for_each_host(h) {
		if (!h->up)
			continue;
		group_health(h, &watch);
		try_trims(h);
		if (h == at || h->node == w.leader)
			check_margin(h, &watch);
	}
	if (w.theme & VOTERS && at->up && !w.pending.nodes)
		try_changes(at, &watch);
}

static void draw_voters(void)
{
	static const uint32_t sizes[] = { 1, 2, 2, 3, 3, 3, 3, 4, 5, 5 };

	w.hosts = sizes[draw(ARRAY_SIZE(sizes))];
	w.voters.nodes = (1ull << w.hosts) - 1;
	w.voters.quorum_1 = w.hosts / 2 + 1;
	w.voters.quorum_2 = w.hosts / 2 + 1;
	if (w.hosts >= 3 && !draw(5)) {
		w.voters.quorum_2 = 2 + (uint32_t)draw(w.hosts - 1);
		w.voters.quorum_1 = w.hosts - (uint32_t)draw(w.voters.quorum_2);
	}
	w.window = draw(3) ? 2048 : 256;
}

static void draw_policy(void)
{
	static const uint32_t policies[] = {
		PAXOS_TRIM_AUTO, PAXOS_TRIM_AUTO, PAXOS_TRIM_AFTER_SNAPSHOT, PAXOS_TRIM_KEEP,
		PAXOS_TRIM_KEEP, PAXOS_TRIM_MANUAL,
	};

	w.policy = PAXOS_TRIM_AUTO;
	if (w.theme != REBUILDS && draw(4) < (w.theme == FILES ? 3 : 1)) {
		w.policy = policies[draw(ARRAY_SIZE(policies))];
		w.kind = draw(APP_NONE + 1);
	}
	w.keep = w.policy == PAXOS_TRIM_KEEP ? draw(w.log_size / ENTRY) : 0;
	w.registered = w.kind == APP_DURABLE || (w.kind == APP_SAVING && draw(2));
	w.retired = w.kind == APP_NONE && draw(2);
}

/* Returns the time in which the clients fill the log. */
static uint64_t draw_group(void)
{
	static const enum theme themes[] = {
		REBUILDS, REBUILDS, VOTERS, COPIES, FILES, ALL_THEMES,
	};
	const uint64_t turn = 4000 + draw(2000 << draw(5));
	const bool mixed = !draw(3);

	w.theme = themes[draw(ARRAY_SIZE(themes))];
	w.log_size = 16 * MIB << draw(3);
	w.state = (2 + draw(20 << draw(5))) * MIB;
	w.rate = MIN(w.log_size * TICK / turn, MIB) / ENTRY;
	w.usual_rate = w.rate;
	draw_voters();
	draw_policy();
	for_each_host(h) {
		*h = (struct host){ (uint32_t)(h - w.host) + 1, true, true, .free = ROOMY };
		h->app.hides_size = mixed && draw(2);
		h->shares_disk = w.kind == APP_DURABLE && draw(2);
		h->round_at = w.now + draw(ROUND);
		if (is_main_scene() || draw(2))
			application_start(h);
	}
	note(w.host, "%u hosts, quorums %u and %u, window %u, policy %u, application %d%s", w.hosts,
	     w.voters.quorum_1, w.voters.quorum_2, w.window, w.policy, w.kind,
	     mixed ? ", some do not tell their size" : "");
	note(w.host, "log %" PRIu64 ", state %" PRIu64 ", %" PRIu64 " entries a tick", w.log_size,
	     w.state, w.rate);
	return turn;
}

void play_scene(void)
{
	const uint64_t turn = draw_group();
	unsigned int often[2];

	run_for(draw(w.theme == FILES ? 2 : 8) ? turn / 2 + draw(2 * turn) : ROUND);
	if (is_main_scene() && w.hosts >= 3 && quorum_of(&w.voters) == w.hosts / 2 + 1 && !draw(8))
		return draw(8) ? play_lost_store(any_host()) : play_last_store(any_host());
	if (w.theme == VOTERS && draw(4))
		w.rate = 1 + draw(4);
	/* Two kinds of faults are frequent in each run, so that they meet. */
	often[0] = draw_fault();
	often[1] = draw_fault();
	for (uint64_t faults = 1 + draw(8); faults; faults--) {
		struct host *h = any_host();

		strike(h, draw(2) ? often[draw(2)] : draw_fault());
		run_for(TICK + (draw(3) ? draw(2 * turn) : draw(ROUND)));
		glance_at_health();
	}
	if (w.theme == VOTERS || draw(2))
		play_steady();
	/* The faults last for as long as rule 2 may be about to break. */
	while (w.source_since < w.now)
		run_for(TICK);
	play_repair();
	if (w.recovered && !draw(4))
		play_quarantine();
}
