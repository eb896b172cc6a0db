// SPDX-License-Identifier: GPL-2.0
/* The result of a bench. JSON leaves out what is not known. */
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "bench.h"

static const char bar[] = "########################################";

static const struct {
	const char *key;
	const char *label;
} parts[PARTS] = {
	[PART_NETWORK] = { "network-us", "network" },
	[PART_DISK] = { "disk-us", "disk" },
	[PART_MODULE] = { "module-us", "waiting in the module" },
	[PART_WAKING] = { "waking-us", "waking the program" },
	[PART_QUEUE] = { "queue-us", "waiting in the bench" },
};

static const struct {
	const char *id;
	const char *text;
} verdicts[] = {
	[VERDICT_NONE] = {
		"none", "none; the mean is close to the floor, and the floor is low",
	},
	[VERDICT_NETWORK] = {
		"network",
		"the network; put a quorum of voters, with the leader, closer to this host",
	},
	[VERDICT_DISK] = {
		"disk",
		"the disk; put the journals on disks that flush faster, see admin/journal in the manual",
	},
	[VERDICT_LOSS] = {
		"loss",
		"repairs of lost datagrams; look for drops with \"ip -s link\" and \"tc -s qdisc\" on each host, and for signs of a fault in \"paxosctl stats show\"",
	},
	[VERDICT_ELECTION] = {
		"election",
		"a change of the leader; repeat the run, and see \"journalctl -u paxosd\" if it changes again",
	},
	[VERDICT_LOAD] = {
		"load",
		"the requests wait for each other, at a narrow link, a disk or a busy CPU; lower \"in-flight\" or \"rate\", or see \"Tuning a real host\" in the manual",
	},
	[VERDICT_MODULE] = {
		"module",
		"waiting in the module, for a reason that is not known: a narrow link, a busy host or another voter's slow disk; run \"paxosctl cluster status\", and see \"Tuning a real host\" in the manual",
	},
	[VERDICT_BUSY_HOST] = {
		"busy-host",
		"waking the program, because this host is busy; give the program a free CPU, or run it with \"chrt -f 1\"",
	},
	[VERDICT_BUSY_REAL_TIME] = {
		"busy-host",
		"waking the program, because interrupts or other real-time tasks keep this host busy; give the program a free CPU",
	},
	[VERDICT_WAKING] = {
		"waking",
		"waking the program; look for deep idle states with \"cpupower idle-info\", and for a busy host or hypervisor",
	},
	[VERDICT_QUEUE] = {
		"queue",
		"waiting in the bench, because requests came faster than they found room; lower \"rate\", or raise \"in-flight\" or the group's \"log-size\"",
	},
	[VERDICT_SANDBOX] = {
		"not-known", "not known; the times of a sandbox say nothing about the module",
	},
	[VERDICT_NOT_KNOWN] = {
		"not-known",
		"not known; a run with \"size 64\" and a low \"rate\" tells the most, if it appends at the leader while no other program there does",
	},
	[VERDICT_DISK_STALLS] = {
		"disk",
		"the disk, which stalls now and then at this host; look for other users of the journal's disk, and for limits on its I/O",
	},
	[VERDICT_STALLS] = {
		"not-known",
		"not known; some requests stall, perhaps for a late host, for a disk that pauses, or for loss that this host cannot confirm; check steal time and disk latency on each voter, and run \"paxosctl cluster status\"",
	},
	[VERDICT_LONG_VALUES] = {
		"not-known",
		"not known; long values may wait for a narrow link, for repairs, for a busy CPU or for another voter's disk; compare a run with \"size 64\", and measure the bandwidth between the hosts",
	},
	[VERDICT_DISTANCE_OR_WIDTH] = {
		"not-known",
		"not known; the network is slow, because of distance or of a narrow link; a run with \"size 64\" shows the distance",
	},
};

static void print_figure(struct print *p, const char *key, const char *label, uint64_t figure)
{
	if (figure != UNMEASURED)
		print_number(p, key, label, figure);
	else if (!p->json)
		print_string(p, key, label, "not known");
}

static void print_run(struct print *p, const struct bench *b, const struct figures *f)
{
	const double rate = 1e6 * (double)f->requests / (double)MAX(f->time, 1);

	print_string(p, "group", NULL, b->group);
	print_bool(p, "read", "read", f->reads);
	if (!f->reads)
		print_number(p, "size", "size", b->size);
	print_number(p, "in-flight", "in-flight", b->in_flight);
	if (b->schedule.rate) {
		print_number(p, "offered", ", offered", b->schedule.rate);
		print_text(p, "a second");
	}
	print_break(p);
	print_number(p, "values", b->load->unit, f->requests);
	print_number(p, "time", "in", (f->time + 500) / 1000);
	print_text(p, "ms");
	print_number(p, "rate", ", rate", (uint64_t)(rate + 0.5));
	print_text(p, "a second");
	if (p->json)
		print_string(p, "stopped", NULL, b->stopped);
	else if (!strcmp(b->stopped, "log"))
		print_text(p, b->values.trims ? "(stopped because the log was not trimmed)" :
						"(stopped because the log is half full)");
}

static void print_host(struct print *p, const struct figures *f)
{
	const char *role = f->learner ? "learner" : "follower";

	print_break(p);
	if (f->node)
		print_string(p, "role", "role", f->node == f->leader ? "leader" : role);
	else
		print_text(p, "role not known");
	print_figure(p, "repairs", ", repairs", f->repairs);
	print_figure(p, "elections", ", elections", f->elections);
}

static void print_latency(struct print *p, const struct latencies *l, const struct figures *f)
{
	print_break(p);
	print_text(p, "latency in microseconds:");
	print_number(p, "median-us", "median", f->median);
	print_number(p, "p99-us", ", p99", f->p99);
	print_number(p, "max-us", ", maximum", l->max);
	print_break(p);
	print_number(p, "min-us", "    minimum", l->min);
	print_number(p, "p999-us", ", p99.9", f->p999);
}

static void print_histogram(struct print *p, const struct latencies *l)
{
	struct latency_row rows[LATENCY_ROWS];
	const struct latency_row *row, *end = rows + latencies_rows(l, rows);

	print_array_begin(p, "histogram");
	for (row = rows; row < end; row++) {
		const int width = (int)howmany(row->count * strlen(bar), l->count);

		print_break(p);
		if (!p->json) {
			fprintf(p->file, "     below %8" PRIu64 " %9" PRIu64 "%s%.*s", row->below,
				row->count, width ? " " : "", width, bar);
			continue;
		}
		print_object_begin(p, NULL);
		print_number(p, "below-us", NULL, row->below);
		print_number(p, "count", NULL, row->count);
		print_object_end(p);
	}
	print_array_end(p);
}

static void print_floor(struct print *p, const struct figures *f, const struct floor *floor)
{
	const bool known = floor->trip != UNMEASURED && floor->flush != UNMEASURED &&
			   !floor->goes_on;

	print_break(p);
	print_figure(p, "floor-us", "floor", known ? floor_time(floor) : UNMEASURED);
	print_figure(p, "round-trip-us", ", round trip", floor->trip);
	if (measured_or_0(floor->trip))
		print_number(p, "round-trip-node", "to node", floor->trip_to);
	if (floor->goes_on)
		print_text(p, "and a second one from the leader");
	if (f->reads)
		return;
	print_figure(p, "flush-us", ", flush", floor->flush);
	if (measured_or_0(floor->flush))
		print_number(p, "flush-node", "at node", floor->flush_at);
}

static void print_part(struct print *p, const char *key, const char *label, uint64_t time,
		       uint64_t mean)
{
	print_break(p);
	if (p->json)
		print_figure(p, key, NULL, time);
	else if (time == UNMEASURED)
		fprintf(p->file, "     %-24s not known", label);
	else
		fprintf(p->file, "     %-24s %9" PRIu64 " %3" PRIu64 " %%", label, time,
			(100 * time + mean / 2) / MAX(mean, 1));
}

static void print_parts(struct print *p, const struct figures *f, const struct division *d)
{
	unsigned int i;

	print_break(p);
	print_number(p, "mean-us", "mean", f->mean);
	print_text(p, ", of which:");
	print_object_begin(p, "parts");
	for (i = 0; i < PARTS; i++)
		if (i != PART_QUEUE || d->part[i] || p->json)
			print_part(p, parts[i].key, parts[i].label, d->part[i], f->mean);
	if (d->rest || p->json)
		print_part(p, "not-known-us", "sum of the unknown parts", d->rest, f->mean);
	print_object_end(p);
}

void bench_print(const struct bench *b, const struct figures *f)
{
	const struct division d = bench_divide(f);
	const enum bench_verdict verdict = bench_judge(f, &d);
	struct print *p = &b->ctl->print;

	print_list_begin(p);
	print_begin(p);
	print_run(p, b, f);
	print_host(p, f);
	print_latency(p, &b->latencies, f);
	print_histogram(p, &b->latencies);
	print_floor(p, f, &d.floor);
	print_parts(p, f, &d);
	print_break(p);
	if (p->json)
		print_string(p, "cause", NULL, verdicts[verdict].id);
	print_string(p, "advice", "largest avoidable part:", verdicts[verdict].text);
	print_end(p);
	print_list_end(p);
}
