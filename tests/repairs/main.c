// SPDX-License-Identifier: GPL-2.0
/*
 * repairs FROM COUNT: run so many seeds, and print TAP. A single seed also prints its events.
 *
 * 1. No step of a helper and no remedy destroys the last state or the majority.
 * 2. With a quorum and enough copies, writes go on. With one copy, they wait for a bounded time.
 * 3. When the faults end, an operator who only follows health gets each host back, if a quorum of
 *    journals and one state that fits their log have survived.
 * 4. After a minute without a warning, any one host of three or more can be lost and rebuilt.
 * 5. A lost store makes one member save, and futile attempts back off.
 */
#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "world.h"

#define RULES			5
#define FAULTS			21
#define STALL_WITH_COPIES	10000
#define STALL_WITH_SOURCE	240000	/* a hung save counts for 120 s, a silent load for longer */
#define REPAIR_TAKES		900000

/* Each run of several seeds includes these. The mutants show if one loses its schedule. */
static const uint64_t rare_seeds[] = {
	52448, 79420, 125086,	/* a member saves again after its save was awaited in vain */
	32234,			/* the only other host has room in its log, and fetches no state */
	192063,			/* two hung transfers hold the only voter's log in turns */
	34584,			/* the lowest trim point is more than a log below the last store */
	153740,			/* the log lasts for a load, but not until the next position */
	177873, 179434,		/* a transfer is overtaken while it hangs */
	16057,			/* a member asks for a later state than the source has saved */
};

struct world w;
static uint64_t seed, judged[RULES], broken[RULES];
static uint64_t copies_since, source_since;
static bool verbose;
static jmp_buf ended;

/* SplitMix64 */
uint64_t draw(uint64_t below)
{
	uint64_t z = w.random += 0x9e3779b97f4a7c15;

	z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
	z = (z ^ z >> 27) * 0x94d049bb133111eb;
	return (z ^ z >> 31) % below;
}

void note(const struct host *h, const char *format, ...)
{
	va_list args;

	if (!verbose)
		return;
	printf("# %.1f host %u (log %" PRIu64 "-%" PRIu64 ", store %" PRIu64 ", position %" PRIu64
	       ", snapshot %" PRIu64 "): ", (double)w.now / 1000, h->node, h->trim, h->prefix,
	       h->app.store, h->files.durable, h->files.snapshot);
	va_start(args, format);
	vprintf(format, args);
	va_end(args);
	putchar('\n');
}

/* @rule begins with its number. */
void require(bool holds, const char *rule)
{
	judged[*rule - '1']++;
	if (holds)
		return;
	for_each_host(h)
		note(h, "ends in phase %d, and keeps %" PRIu64, h->machine.status.phase,
		     log_view(h).kept);
	if (broken[*rule - '1']++ < 10)
		printf("# seed %" PRIu64 " breaks rule %s\n", seed, rule);
	longjmp(ended, 1);
}

/* Is there a quorum of journals, and a state from which the logs lead to the last entry? */
bool group_survives(void)
{
	uint64_t journals = 0, reach = 0;

	for_each_host(h) {
		journals |= h->votes ? bit_of(h) : 0;
		reach = MAX(reach, MAX(h->app.store, h->files.snapshot));
	}
	for (int i = 0; i < HOSTS; i++)
		for_each_host(h)
			reach = h->trim <= reach ? MAX(reach, h->prefix) : reach;
	return nodes_count(journals & w.voters) >= quorum_of(w.voters) && reach == w.decided;
}

/* A host is sound if at most its application has a fault. */
static void check_writes(void)
{
	uint64_t sound = 0, copies = 0;

	if (w.decided_at < w.now) {
		for_each_host(h) {
			sound |= h->cut || h->child_hangs || h->free < ROOMY ? 0 : bit_of(h);
			copies |= serves(h) && !h->cut ? bit_of(h) : 0;
		}
		sound &= voting();
		copies &= voting();
	}
	if (nodes_count(copies) < trim_enough(&(struct trim_voters){ w.voters }))
		copies_since = w.now;
	else
		require(w.now - copies_since < STALL_WITH_COPIES, "2: writes go on with copies");
	if (nodes_count(sound) < quorum_of(w.voters) || !(copies & sound))
		source_since = w.now;
	else
		require(w.now - source_since < STALL_WITH_SOURCE + 4 * w.state / MIB * TICK,
			"2: writes go on with one source");
}

static void run_for(uint64_t ms)
{
	for (const uint64_t end = w.now + ms; w.now < end;) {
		w.now += TICK;
		log_tick();
		change_tick();
		for_each_host(h) {
			if (!h->up)
				continue;
			application_tick(h);
			if (w.now < h->sleeps_until)
				continue;
			helper_tick(h);
			transfer_tick(h);
		}
		check_writes();
	}
}

static void lose_store(struct host *h)
{
	h->app.store = 0;
	application_start(h);
}

static void lose_directory(struct host *h)
{
	h->files = (struct files){ 0 };
	h->reported = (struct rebuilt){ 0 };
	lose_journal(h);
	application_start(h);
}

static void power(struct host *h, bool up)
{
	h->up = up;
	helper_restart(h);
	(up ? application_start : application_stop)(h);
}

/* Returns what has happened. */
static const char *strike(struct host *h, uint64_t kind)
{
	switch (kind) {
	case 0 ... 2:
		application_stop(h);
		return "the application stops";
	case 3:
		application_start(h);
		return "the application starts";
	case 4:
		h->app.hung_at = h->app.hung_at ? : w.now;
		return "the application hangs";
	case 5:
		h->app.hangs_in = WORK_SAVE;
		ask_save(h);
		return "a save will hang";
	case 6:
		h->app.hangs_in = WORK_LOAD;
		lose_store(h);
		return "the store is lost, and a load will hang";
	case 7:
		lose_store(h);
		return "the store is lost";
	case 8:
		application_stop(h);
		h->app.store = 0;
		return "the application stops, and its store is lost";
	case 9:
		lose_journal(h);
		application_start(h);
		return "the journal is lost";
	case 10:
		lose_directory(h);
		return "the journal and the directory are lost";
	case 11 ... 12:
		power(h, !h->up);
		return h->up ? "the host starts" : "the host stops";
	case 13:
		helper_restart(h);
		ask_save(h);
		return "the helper restarts, and a backup asks for a state";
	case 14:
		h->slow = !h->slow;
		return h->slow ? "the disk is slow" : "the disk is fast";
	case 15:
		h->free = draw(2 * w.state + w.log_size);
		return "the disk is nearly full";
	case 16:
		h->cut = !h->cut;
		return h->cut ? "TCP is cut" : "TCP is back";
	case 17:
		h->child_hangs = true;
		return "transfers hang";
	case 18:
		ask_save(h);
		run_for(draw(2 * w.log_size / ENTRY / w.rate) * TICK / 4);
		application_stop(h);
		h->sleeps_until = w.now + draw(STALL_WITH_COPIES / 2);
		return "after a backup, the application stops and the helper gets no CPU";
	case 19:
		for_each_host(other)
			if (other != h)
				power(other, false);
		change_begin(h, &w.host[draw(w.hosts)]);
		return "all other hosts stop, and a change of the voters begins";
	default:
		change_begin(h, &w.host[draw(w.hosts)]);
		return "a change of the voters begins";
	}
}

static bool comes_back(const struct host *h, uint64_t within)
{
	const uint64_t end = w.now + within;

	do
		run_for(TICK);
	while (w.now < end && !(serves(h) && h->votes));
	return w.now < end;
}

static void check_lost_store(struct host *h)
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
		w.rate = 0;
		break;
	default:
		for (uint32_t i = 0; i < (w.hosts - 1) / 2; i++)
			application_stop(&w.host[(h->node + i) % w.hosts]);
	}
	require(comes_back(h, 30000 + 8 * w.state / speed_of(h) * TICK), "5: the pause ends");
}

static void check_repair(void)
{
	const uint64_t end = w.now + REPAIR_TAKES;
	uint64_t quiet_since = w.now;
	struct host *lost;

	for_each_host(h) {
		note(h, "the faults end");
		h->up = true;
		h->slow = false;
		h->cut = false;
		h->child_hangs = false;
		h->app.hangs_in = WORK_NONE;
		follow_health(h);
	}
	if (!group_survives())
		return;
	w.faults_ended = w.now;
	while (w.now - quiet_since < 60000 && w.now < end) {
		run_for(5000);
		for_each_host(h)
			quiet_since = follow_health(h) ? w.now : quiet_since;
	}
	require(w.now < end, "3: health brings each host back");
	if (nodes_count(w.voters) < 3)
		return;
	lost = &w.host[draw(w.hosts)];
	note(lost, "the host is lost");
	lost->app.store = 0;
	lose_directory(lost);
	w.overtaken = 0;
	require(comes_back(lost, 120000) && !w.overtaken, "4: a healthy group rebuilds any host");
}

static void run_seed(void)
{
	static const uint32_t sizes[] = { 1, 2, 2, 3, 3, 3, 3, 4, 5, 5 };
	uint64_t turn, often[2];

	w = (struct world){ .now = 1000000, .random = seed };
	w.hosts = sizes[draw(sizeof(sizes) / sizeof(*sizes))];
	w.voters = (1ull << w.hosts) - 1;
	w.log_size = 16 * MIB << draw(3);
	w.state = (2 + draw(20 << draw(5))) * MIB;
	turn = 4000 + draw(2000 << draw(5));
	w.rate = MIN(w.log_size * TICK / turn, MIB) / ENTRY;
	for_each_host(h) {
		*h = (struct host){ (uint32_t)(h - w.host) + 1, true, true, .free = ROOMY };
		h->app = (struct application){ .started = true, .old = !draw(4) };
		h->round_at = w.now + draw(ROUND);
	}
	note(w.host, "%u hosts, log %" PRIu64 ", state %" PRIu64 ", %" PRIu64 " entries a tick",
	     w.hosts, w.log_size, w.state, w.rate);
	run_for(turn / 2 + draw(2 * turn));
	if (w.hosts >= 3 && !draw(8))
		return check_lost_store(&w.host[draw(w.hosts)]);
	/* Two kinds of faults are frequent in each run, so that they meet. */
	often[0] = draw(FAULTS);
	often[1] = draw(FAULTS);
	for (uint64_t faults = 1 + draw(8); faults; faults--) {
		struct host *h = &w.host[draw(w.hosts)];

		note(h, "FAULT: %s", strike(h, draw(2) ? often[draw(2)] : draw(FAULTS)));
		run_for(draw(3) ? draw(2 * turn) : draw(ROUND));
		follow_remedy(&w.host[draw(w.hosts)]);
	}
	/* The faults last for as long as rule 2 may be about to break. */
	run_for(draw(4) ? 2 * turn : 150000);
	while (source_since < w.now)
		run_for(TICK);
	check_repair();
}

static void try_seed(uint64_t number)
{
	seed = number;
	if (!setjmp(ended))
		run_seed();
}

int main(int argc, char **argv)
{
	uint64_t from, count;
	int failed = 0;

	if (argc != 3 || sscanf(argv[1], "%" SCNu64, &from) < 1 ||
	    sscanf(argv[2], "%" SCNu64, &count) < 1 || !count) {
		fputs("usage: repairs FROM COUNT\n", stderr);
		return 2;
	}
	verbose = count == 1;
	puts("TAP version 13");
	for (uint64_t i = 0; i < count; i++)
		try_seed(from + i);
	for (size_t i = 0; count > 1 && i < sizeof(rare_seeds) / sizeof(*rare_seeds); i++)
		if (rare_seeds[i] - from >= count)
			try_seed(rare_seeds[i]);
	for (int i = 0; i < RULES; i++) {
		const bool good = !broken[i] && (judged[i] || count < 1000);

		printf("%sok %d - rule %d: %" PRIu64 " checks, %" PRIu64 " seeds fail\n",
		       good ? "" : "not ", i + 1, i + 1, judged[i], broken[i]);
		failed |= !good;
	}
	printf("1..%d\n", RULES);
	return failed;
}
