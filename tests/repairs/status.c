// SPDX-License-Identifier: GPL-2.0
/* Gathers the facts for "group health" and "cluster status", and lets the product judge them. */
#include "rules.h"

struct watch watch_begin(void)
{
	struct watch watch = { .decided = w.decided };

	for_each_host(h) {
		watch.trim[h->node - 1] = h->trim;
		watch.prefix[h->node - 1] = h->prefix;
	}
	return watch;
}

struct watch watch_logs(void)
{
	const struct watch watch = watch_begin();

	run_for(MARGIN_WATCH_MS);
	return watch;
}

static enum log_verdict judge_log(const struct host *h, const struct watch *watch)
{
	const struct node_facts f = host_facts(h);

	return health_judge_log(&f, watch->trim[h->node - 1]);
}

static void add_hello(struct margin_facts *f, const struct host *h, const struct watch *watch)
{
	const uint64_t bit = bit_of(h);
	const uint32_t i = h->node - 1;

	f->up |= bit;
	f->log[i] = (struct margin_log){ watch->prefix[i], h->prefix, h->trim };
	if (!h->up)
		f->unconfirmed |= bit;
	if (h->journal >= JOURNAL_FAILED) {
		f->no_journal |= bit;
	} else if (!h->votes && (w.voters.nodes | w.pending.nodes) & bit) {
		f->no_vote |= bit;
		f->lost |= bit;
	}
}

/* Does health report the fault "no-room"? */
static bool finds_no_room(const struct host *h)
{
	const struct health_facts f = { .node = host_facts(h), .rebuild = h->machine.status };
	const struct health_verdict verdict = health_judge(&f);

	for (enum symptom_kind kind = SYMPTOM_READ_ONLY; kind <= SYMPTOM_REBUILD_ROOM; kind++)
		if (verdict.symptom[kind].severity == SEVERITY_FAULT)
			return true;
	return false;
}

static void add_health(struct margin_facts *f, const struct host *h, const struct watch *watch)
{
	if (h->journal == JOURNAL_OLD_COPY)
		f->rolled_back |= bit_of(h);
	if (h->journal == JOURNAL_DEAD_DISK)
		f->bad_disk |= bit_of(h);
	if (judge_log(h, watch) || finds_no_room(h))
		f->full |= bit_of(h);
}

/* This stands for userspace/paxosctl/peer/census.c. */
struct margin_facts take_census(const struct host *at, const struct watch *watch)
{
	struct margin_facts f = {
		.present = w.voters, .pending = w.pending, .window = w.window, .led = w.leader,
		.undecided = w.leader == at->node && !w.idle && log_end(at) > w.decided,
	};

	for_each_host(h) {
		if (seems_up(h))
			add_hello(&f, h, watch);
		else if (!h->votes && !h->journal)
			f.lost |= bit_of(h);
		if (reaches(at, h))
			add_health(&f, h, watch);
		/* Behind a firewall, no host refuses the connection. */
		if (h->no_service && (h == at || (!h->cut && !at->cut)))
			f.no_candidate |= bit_of(h);
	}
	return f;
}

static struct remedy find_remedy(const struct host *h, const struct rebuild_view *v)
{
	struct remedy_members m = {
		.voting = voting() & w.voters.nodes, .quorum = quorum_of(&w.voters),
	};
	struct holdings has[HOSTS];

	for_each_host(o) {
		if (o == h || !o->up)
			continue;
		m.asked |= bit_of(o);
		if (!answers(h, o))
			continue;
		has[o->node - 1] = host_answer(o);
		m.has[o->node - 1] = &has[o->node - 1];
	}
	return remedy_choose(v, &m);
}

/* This stands for userspace/paxosctl/health/store.c. */
static struct health_facts read_facts(const struct host *h)
{
	const struct files *files = &h->files;
	struct health_facts f = {
		.now = w.now, .node = host_facts(h), .rebuild = h->machine.status,
		.rebuilt = h->reported, .later_format = h->unreadable == UNREADABLE_FORMAT,
		.keeps_rejected = files->quarantine.rejected.count,
		.failed = { files->failed, files->failed },
		.reader_failed = { files->reader_failed, files->reader_failed },
		.written = w.idle ? 0 : w.rate * MINUTE / TICK,
		.period = h->prefix == w.decided ? MINUTE : 0,
	};
	const struct rebuild_view v = node_view(&f.node);

	if (health_needs_copies(&f))
		f.members = host_survey(h, &v.log, UINT64_MAX);
	if (health_needs_remedy(&f))
		f.remedy = find_remedy(h, &v);
	for_each_host(m)
		if (files->skipped == h->trim && m->up && m->trim < h->trim)
			f.keeper = m->node;
	return f;
}

struct report group_health(const struct host *h, const struct watch *watch)
{
	const struct health_facts f = read_facts(h);
	struct margin_facts census = { .window = w.window };
	struct report r = {
		.log = judge_log(h, watch), .verdict = health_judge(&f), .remedy = f.remedy,
		.reported = health_judge_report(h->app.reports, false),
		.without_alarms = health_judge_report(h->app.reports, true),
		.no_service = h->no_service,
	};

	for_each_host(m)
		if (m->up)
			add_hello(&census, m, watch);
	add_health(&census, h, watch);
	r.voter = margin_state(&census, h->node - 1);
	check_report(h, watch, &r);
	return r;
}
