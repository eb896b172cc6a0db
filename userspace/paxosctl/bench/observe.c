// SPDX-License-Identifier: GPL-2.0
/*
 * Reads the kernel's figures before, during and after a run. A request that fails does not end the
 * run: its figures stay UNMEASURED.
 */
#include <inttypes.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "netlink/nl.h"
#include "observe.h"

/* Microseconds between two looks. A look delays the requests in flight, so prefer a pause. */
#define SAMPLE_IDLE	50000
#define SAMPLE_BUSY	500000

#define TRIPS_ENOUGH	3	/* for a median that ignores an outlier */

static int totals_counter_cb(const struct paxosnl_counter *counter, void *data)
{
	struct totals *t = data;

	if (!strcmp(counter->name, "repairs"))
		t->repairs = counter->value;
	else if (!strcmp(counter->name, "fast-decided"))
		t->fast_decided = counter->value;
	return 0;
}

static int totals_histogram_cb(const struct paxosnl_histogram *h, void *data)
{
	struct totals *t = data;
	uint64_t count = 0;
	uint32_t i;

	for (i = 0; i < h->buckets; i++)
		count += h->count[i];
	if (!strcmp(h->name, "commit")) {
		t->commits = count;
		t->commit_time = h->sum;
	} else if (!strcmp(h->name, "journal-write")) {
		t->writes = count;
		t->write_time = h->sum;
		t->flushes.limit = h->limit;
		for (i = 0; i < h->buckets; i++)
			t->flushes.count[MIN(i, FLUSH_BUCKETS - 1)] += h->count[i];
	}
	return 0;
}

/* A kernel that does not count these waits has no such file, or shows no time slices in it. */
static uint64_t read_cpu_wait(void)
{
	FILE *file = fopen("/proc/self/schedstat", "re");
	uint64_t ns, slices;
	int fields;

	if (!file)
		return UNMEASURED;
	fields = fscanf(file, "%*s %" SCNu64 " %" SCNu64, &ns, &slices);
	fclose(file);
	return fields == 2 && slices ? ns / 1000 : UNMEASURED;
}

/* Only the real-time policies have a priority above 0. */
static bool has_real_time_priority(void)
{
	struct sched_param param;

	return !sched_getparam(0, &param) && param.sched_priority > 0;
}

static struct totals read_totals(const struct observer *o)
{
	struct totals t = {
		UNMEASURED, UNMEASURED, UNMEASURED, UNMEASURED, UNMEASURED, UNMEASURED,
	};

	paxosnl_histogram_get(o->nl, o->group, totals_histogram_cb, &t);
	paxosnl_counter_get(o->nl, o->group, totals_counter_cb, &t);
	t.cpu_wait = read_cpu_wait();
	return t;
}

static int traffic_cb(const struct paxosnl_counter *counter, void *data)
{
	static const char * const names[TRAFFIC_COUNTERS] = {
		[OUT_HEARTBEAT] = "out-heartbeat",
		[IN_HEARTBEAT] = "in-heartbeat",
		[OUT_BARRIER] = "out-barrier",
		[IN_BARRIER] = "in-barrier",
		[IN_SUBMIT] = "in-submit",
		[OUT_LEARN] = "out-learn",
		[OUT_FETCH] = "out-fetch",
		[DROP_STALE] = "drop-stale",
		[DROP_DUPLICATE] = "drop-duplicate",
	};
	struct traffic *t = data;
	unsigned int i;

	for (i = 0; i < TRAFFIC_COUNTERS; i++)
		if (!strcmp(counter->name, names[i]))
			t->count[i] = counter->value;
	return 0;
}

/* The module tells only its last round trip, so a sample is new if it differs from the last. */
static int sample_trip_cb(const struct paxosnl_member *member, void *data)
{
	struct paxosnl_member_status status = { .size = sizeof(status) };
	struct observer *o = data;
	struct trips *t = &o->trips[member->node - 1];
	uint64_t place;

	if (paxosnl_member_status(o->nl, &status) || !status.has_round_trip)
		return 0;
	if (o->looked_at && status.round_trip != t->last) {
		place = t->count < TRIP_SAMPLES ? t->count : (uint64_t)random() % (t->count + 1);
		if (place < TRIP_SAMPLES)
			t->sample[place] = status.round_trip;
		t->count++;
	}
	t->known = true;
	t->last = status.round_trip;
	return 0;
}

/* A leader that is heard again was not elected, nor is one that only changes its ballot. */
static int count_election_cb(const struct paxosnl_event *event, void *data)
{
	const struct paxosnl_leader *leader = &event->leader;
	struct observer *o = data;

	if (event->type != PAXOS_CMD_LEADER_NTF || strcmp(leader->group, o->group))
		return 0;
	if (leader->node && leader->node != o->leader && leader->ballot != o->ballot)
		o->elections++;
	o->leader = leader->node;
	o->ballot = leader->ballot ? : o->ballot;
	return 0;
}

void observer_close(struct observer *o)
{
	paxosnl_close(o->events);
	o->events = NULL;
}

static void look(struct observer *o)
{
	paxosnl_member_dump(o->nl, o->group, sample_trip_cb, o);
	if (o->events && paxosnl_event_read(o->events, 0, count_election_cb, o))
		observer_close(o);
	o->looked_at = nl_now();
}

/* @o must be all zeros. */
void observer_begin(struct observer *o, struct paxosnl *nl, const char *group)
{
	struct paxosnl_leader leader = { .node = 0 };

	o->nl = nl;
	o->group = group;
	if (paxosnl_open(&o->events) || paxosnl_subscribe(o->events, PAXOS_MCGRP_EVENTS) ||
	    paxosnl_leader_get(nl, group, &leader))
		observer_close(o);
	o->leader = leader.node;
	o->ballot = leader.ballot;
	look(o);
	o->has_traffic = !paxosnl_counter_get(nl, group, traffic_cb, &o->traffic);
	o->before = read_totals(o);
}

/* Call this as often as you like. @idle: no request is in flight, or due soon. */
void observer_look(struct observer *o, bool idle)
{
	if (nl_now() - o->looked_at >= (idle ? SAMPLE_IDLE : SAMPLE_BUSY))
		look(o);
}

/* A total falls if the group has started anew. */
static uint64_t rise(uint64_t before, uint64_t after)
{
	return after == UNMEASURED || after < before ? UNMEASURED : after - before;
}

static uint64_t mean_of(uint64_t sum, uint64_t count)
{
	return sum == UNMEASURED || !measured_or_0(count) ? UNMEASURED : sum / count;
}

static void report_totals(const struct observer *o, struct figures *f)
{
	const struct totals before = o->before, after = read_totals(o);
	const uint64_t fast = measured_or_0(rise(before.fast_decided, after.fast_decided));
	uint32_t i;

	f->commits = rise(before.commits, after.commits);
	f->commit = mean_of(rise(before.commit_time, after.commit_time), f->commits);
	f->flushing = rise(before.write_time, after.write_time);
	f->flush = mean_of(f->flushing, rise(before.writes, after.writes));
	f->flushes.limit = before.flushes.limit;
	for (i = 0; i < FLUSH_BUCKETS; i++)
		f->flushes.count[i] = measured_or_0(rise(before.flushes.count[i],
							 after.flushes.count[i]));
	f->repairs = rise(before.repairs, after.repairs);
	f->cpu_wait = rise(before.cpu_wait, after.cpu_wait);
	f->fast = !f->reads && fast > f->requests / 2;
}

static int compare_trips(const void *a, const void *b)
{
	const uint32_t *x = a, *y = b;

	return (*x > *y) - (*x < *y);
}

static uint64_t median_trip(struct trips *t)
{
	const size_t n = MIN(t->count, TRIP_SAMPLES);

	if (!n)
		return t->known ? t->last : UNMEASURED;
	qsort(t->sample, n, sizeof(*t->sample), compare_trips);
	return t->sample[(n - 1) / 2];
}

struct voter_dump {
	struct observer *o;
	struct figures *f;
	struct traffic *traffic;
};

static int report_voter_cb(const struct paxosnl_member *m, void *data)
{
	const struct voter_dump *dump = data;
	struct trips *t = &dump->o->trips[m->node - 1];
	struct figures *f = dump->f;

	f->voter[m->node - 1] = (struct voter_figures){
		.votes = m->counts && m->state == PAXOS_STATE_VOTING && !member_is_silent(m),
		.trip = median_trip(t),
		.trip_is_old = t->count < TRIPS_ENOUGH,
		.last_write = UNMEASURED,
	};
	if (!m->counts)
		dump->traffic->has_learner = true;
	else if (!f->voter[m->node - 1].votes)
		dump->traffic->has_absent_voter = true;
	return 0;
}

static void report_group(struct observer *o, struct figures *f, struct traffic *traffic)
{
	struct voter_dump dump = { o, f, traffic };
	struct paxosnl_leader leader;
	struct paxosnl_group g;

	if (paxosnl_group_get(o->nl, o->group, &g) || paxosnl_leader_get(o->nl, o->group, &leader))
		return;
	f->node = g.node;
	f->leader = leader.node;
	f->learner = g.role == PAXOS_ROLE_LEARNER;
	f->votes = g.state == PAXOS_STATE_VOTING;
	if (f->reads)
		f->quorum = MIN(g.quorum_1, g.quorum_2);
	else
		f->quorum = f->fast ? g.quorum_fast : g.quorum_2;
	if (g.store != PAXOS_STORE_JOURNAL)
		f->flush = 0;
	traffic->heartbeat = 1000ULL * g.heartbeat;
	if (paxosnl_member_dump(o->nl, o->group, report_voter_cb, &dump))
		f->leader = 0;
}

static void report_traffic(const struct observer *o, struct figures *f, struct traffic *t)
{
	unsigned int i;

	f->unconfirmed = measured_or_0(f->repairs);
	if (!o->has_traffic || paxosnl_counter_get(o->nl, o->group, traffic_cb, t))
		return;
	for (i = 0; i < TRAFFIC_COUNTERS; i++) {
		t->count[i] = rise(o->traffic.count[i], t->count[i]);
		if (t->count[i] == UNMEASURED)
			return;
	}
	f->unconfirmed = bench_unconfirmed_repairs(f, t);
}

/* Add to the figures that the bench has measured itself. */
void observer_report(struct observer *o, struct figures *f)
{
	struct traffic traffic = { .heartbeat = 0 };

	report_totals(o, f);
	look(o);
	f->elections = o->events ? o->elections : UNMEASURED;
	f->real_time = has_real_time_priority();
	f->sandbox = sandbox_root();
	report_group(o, f, &traffic);
	if (!f->sandbox)
		bench_ask_hosts(o->group, f);
	/* By now, a late host has also answered the last messages of the run. */
	report_traffic(o, f, &traffic);
}
