// SPDX-License-Identifier: GPL-2.0
/*
 * Reads the metrics from the kernel. The kernel reports group by group, but the format wants all
 * samples of a metric together. So each metric collects its samples in a stream of its own.
 *
 * The only files are the service's reports in /run, so a disk that hangs does not stop the
 * metrics.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "metrics.h"
#include "netlink/nl.h"
#include "peer/census.h"
#include "util/report.h"

#define LABELS_MAX	128	/* bytes */

#define PART_JOURNAL	",part=\"journal\""

enum metric {
	INFO, STATE, REMOVED, VOTERS, MAY_FAIL,
	DIVERGED, UNCONFIRMED, EQUIVOCATION,
	LEADER, LEADS, BALLOT,
	DECIDED, TRIMMED, LAG, NEEDS, LOG_SIZE, LOG_USED,
	KEPT_LIMIT, KEPT_USED, KEPT_OLDEST,
	MEMBER_UP, MEMBER_VOTES, MEMBER_KEY, MEMBER_LAG, ROUND_TRIP,
	COMMIT, WRITE,
	INSTANCES, MESSAGES, BYTES, DROPS, UNSENT, EVENTS,
	HEALTHY, FINDING, CHECK_AGE,
	SCRUB_INTERVAL, SCRUB_COMPLETED, SCRUB_DAMAGED, JOURNAL_REPAIRS,
	METRICS
};

static const struct {
	const char *name;
	const char *type;
	const char *help;
} metrics[METRICS] = {
	[INFO] = { "group_info", "gauge", "Id of the group, and id, role and store of this node." },
	[STATE] = { "state", "gauge", "1 for the state that this node is in." },
	[REMOVED] = { "removed", "gauge", "1 if this node was removed from the group." },
	[VOTERS] = { "voters", "gauge", "Number of voters." },
	[MAY_FAIL] = { "voters_may_fail", "gauge",
		       "Voters that may still fail, in this host's view; negative without a quorum.",
	},
	[DIVERGED] = { "log_diverged", "gauge", "1 if the logs have diverged, until cleared." },
	[UNCONFIRMED] = { "log_unconfirmed", "gauge",
			  "1 if this node serves no programs because the logs have diverged." },
	[EQUIVOCATION] = { "equivocation", "gauge",
			   "1 if a member has proposed two values at one ballot, until cleared." },
	[LEADER] = { "leader_node", "gauge", "Node id of the leader, 0 if there is none." },
	[LEADS] = { "is_leader", "gauge", "1 if this node leads." },
	[BALLOT] = { "leader_ballot", "gauge", "Counter in the leader's ballot." },
	[DECIDED] = { "decided_instance", "gauge", "The log is decided up to this instance." },
	[TRIMMED] = { "trimmed_instance", "gauge", "The log is trimmed up to this instance." },
	[LAG] = { "lag_instances", "gauge", "Instances that a member has and this node lacks." },
	[NEEDS] = { "needs_snapshot", "gauge", "1 if this node needs a snapshot to catch up." },
	[LOG_SIZE] = { "log_size_bytes", "gauge", "Size of the log." },
	[LOG_USED] = { "log_used_bytes", "gauge", "Part of the log that is in use." },
	[KEPT_LIMIT] = { "kept_limit_bytes", "gauge", "kept-size, or what the disk allows." },
	[KEPT_USED] = { "kept_used_bytes", "gauge", "Disk space that the kept values take." },
	[KEPT_OLDEST] = { "kept_oldest_instance", "gauge",
			  "The values below this instance are discarded." },
	[MEMBER_UP] = { "member_up", "gauge", "1 if messages come from the member." },
	[MEMBER_VOTES] = { "member_votes", "gauge", "1 if the member is up and its votes count." },
	[MEMBER_KEY] = { "member_other_key", "gauge", "1 if the member lacks this node's key." },
	[MEMBER_LAG] = { "member_lag_instances", "gauge",
			 "Instances that this node has and the member lacks." },
	[ROUND_TRIP] = { "member_round_trip_seconds", "gauge", "Last measured round-trip time." },
	[COMMIT] = { "commit_seconds", "histogram",
		     "Time from the submission of a value at this node to its decision." },
	[WRITE] = { "journal_write_seconds", "histogram", "Time of a write with its flush." },
	[INSTANCES] = { "decided_total", "counter", "Instances that this node has decided." },
	[MESSAGES] = { "messages_total", "counter", "Messages that were accepted or sent." },
	[BYTES] = { "message_bytes_total", "counter", "Bytes of these messages." },
	[DROPS] = { "drops_total", "counter", "Received datagrams that were dropped." },
	[UNSENT] = { "send_failures_total", "counter", "Datagrams that could not be sent." },
	[EVENTS] = { "events_total", "counter", "The other counters of paxosctl stats." },
	[HEALTHY] = { "healthy", "gauge", "1 if the service's last check has found no fault." },
	[FINDING] = { "health_finding", "gauge",
		      "1 for each kind of fault or warning that it found." },
	[CHECK_AGE] = { "health_age_seconds", "gauge", "Time since that check." },
	[SCRUB_INTERVAL] = { "scrub_interval_seconds", "gauge",
			     "Time between two scrubs, 0 if they are off." },
	[SCRUB_COMPLETED] = { "scrub_completed_timestamp_seconds", "gauge",
			      "When the last complete scrub of this part ended." },
	[SCRUB_DAMAGED] = { "scrub_damaged", "gauge",
			    "Damage in this part that the operator has not cleared." },
	[JOURNAL_REPAIRS] = { "journal_repairs_total", "counter",
			      "Repairs of the node's present journal." },
};

/* The first entry whose prefix fits a counter's name wins. The rest of the name is the @label. */
static const struct {
	const char *prefix;
	enum metric metric;
	const char *labels;
	const char *label;
} counters[] = {
	{ "decided", INSTANCES, "" },
	{ "in-bytes", BYTES, ",direction=\"in\"" },
	{ "out-bytes", BYTES, ",direction=\"out\"" },
	{ "in-bundled", EVENTS, ",event=\"in-bundled\"" },
	{ "out-bundled", EVENTS, ",event=\"out-bundled\"" },
	{ "in-", MESSAGES, ",direction=\"in\"", "type" },
	{ "out-", MESSAGES, ",direction=\"out\"", "type" },
	{ "drop-", DROPS, "", "reason" },
	{ "send-", UNSENT, "", "reason" },
	{ "", EVENTS, "", "event" },
};

/**
 * struct collection - the metrics so far
 * @nl: the handle
 * @samples: for each metric, a stream in memory
 * @group: name of the present group; the kernel allows no character that would need an escape
 * @facts: what is known of its voters
 * @highest: the highest decided prefix of its nodes that are up
 * @key_missing: its members that lack this node's key, bit N - 1 for node N
 */
struct collection {
	struct paxosnl *nl;
	struct {
		FILE *file;
		char *text;
		size_t length;
	} samples[METRICS];
	const char *group;
	const struct margin_facts *facts;
	uint64_t highest;
	uint64_t key_missing;
};

/* Print a sample up to its value. Each label in @labels begins with a comma. */
static FILE *sample_begin(struct collection *c, enum metric m, const char *suffix,
			  const char *labels)
{
	fprintf(c->samples[m].file, "paxos_%s%s{group=\"%s\"%s} ", metrics[m].name, suffix,
		c->group, labels);
	return c->samples[m].file;
}

static void sample(struct collection *c, enum metric m, const char *labels, uint64_t value)
{
	fprintf(sample_begin(c, m, "", labels), "%" PRIu64 "\n", value);
}

static void sample_seconds(struct collection *c, enum metric m, const char *suffix,
			   const char *labels, uint64_t us)
{
	fprintf(sample_begin(c, m, suffix, labels), "%.6f\n", (double)us / 1e6);
}

static int collect_histogram(const struct paxosnl_histogram *h, void *data)
{
	const enum metric m = !strcmp(h->name, "commit") ? COMMIT :
			      !strcmp(h->name, "journal-write") ? WRITE : METRICS;
	struct collection *c = data;
	char labels[LABELS_MAX];
	uint64_t count = 0;
	uint32_t i;

	if (m == METRICS)
		return 0;
	for (i = 0; i < h->buckets; i++) {
		count += h->count[i];
		snprintf(labels, sizeof(labels), ",le=\"%.9g\"", (double)(h->limit << i) / 1e6);
		fprintf(sample_begin(c, m, "_bucket", i + 1 < h->buckets ? labels : ",le=\"+Inf\""),
			"%" PRIu64 "\n", count);
	}
	sample_seconds(c, m, "_sum", "", h->sum);
	fprintf(sample_begin(c, m, "_count", ""), "%" PRIu64 "\n", count);
	return 0;
}

static int collect_counter(const struct paxosnl_counter *counter, void *data)
{
	struct collection *c = data;
	const char *name = counter->name;
	char labels[LABELS_MAX];
	size_t i = 0;

	while (counters[i].label ? strncmp(name, counters[i].prefix, strlen(counters[i].prefix)) :
				   strcmp(name, counters[i].prefix))
		i++;
	/* A network namespace has all counters, but uses only those for drops and for LIVENESS. */
	if (!counter->group && !counter->value && counters[i].metric != DROPS)
		return 0;
	c->group = counter->group ? : "";
	snprintf(labels, sizeof(labels), "%s,%s=\"%s\"", counters[i].labels,
		 counters[i].label ? : "", name + strlen(counters[i].prefix));
	sample(c, counters[i].metric, counters[i].label ? labels : counters[i].labels,
	       counter->value);
	return 0;
}

static int collect_member(const struct paxosnl_member *member, void *data)
{
	const bool up = !member_is_silent(member) && !member->stranger;
	struct paxosnl_member_status status = { .size = sizeof(status) };
	struct collection *c = data;
	/* A slow voter of a saturated group is behind for long, and is no reason for an alert. */
	const bool votes = member->role == PAXOS_ROLE_VOTER &&
			   margin_state(c->facts, member->node - 1) <= VOTER_BEHIND;
	char labels[LABELS_MAX];

	snprintf(labels, sizeof(labels), ",member=\"%u\",role=\"%s\"", member->node,
		 paxosnl_role_name(member->role));
	sample(c, MEMBER_UP, labels, up);
	sample(c, MEMBER_VOTES, labels, votes);
	sample(c, MEMBER_KEY, labels, c->key_missing >> (member->node - 1) & 1);
	if (!up)
		return 0;
	sample(c, MEMBER_LAG, labels, member->lag);
	if (!paxosnl_member_status(c->nl, &status) && status.has_round_trip)
		sample_seconds(c, ROUND_TRIP, "", labels, status.round_trip);
	c->highest = MAX(c->highest, member->prefix);
	return 0;
}

static void collect_state(struct collection *c, const struct paxosnl_group *g)
{
	const struct journal_health *journal = &c->nl->journal;
	char labels[LABELS_MAX];
	uint32_t state;

	snprintf(labels, sizeof(labels), ",id=\"%u\",node=\"%u\",role=\"%s\",store=\"%s\"", g->id,
		 g->node, paxosnl_role_name(g->role), paxosnl_store_name(g->store));
	sample(c, INFO, labels, 1);
	for (state = PAXOS_STATE_CONFIGURED; state <= PAXOS_STATE_FAILED; state++) {
		snprintf(labels, sizeof(labels), ",state=\"%s\"", paxosnl_state_name(state));
		sample(c, STATE, labels, state == g->state);
	}
	sample(c, REMOVED, "", group_is_removed(c->nl, g));
	sample(c, DIVERGED, "", !!(c->nl->faults & PAXOS_FAULT_DIVERGED));
	sample(c, UNCONFIRMED, "", c->nl->standing > PAXOS_STANDING_CONFIRMED);
	sample(c, EQUIVOCATION, "", !!(c->nl->faults & PAXOS_FAULT_EQUIVOCATION));
	sample(c, VOTERS, "", g->voters);
	sample(c, DECIDED, "", g->prefix);
	sample(c, TRIMMED, "", g->trim);
	sample(c, NEEDS, "", g->needs_snapshot);
	sample(c, LOG_SIZE, "", g->log_size);
	sample(c, LOG_USED, "", g->log_used);
	sample_seconds(c, SCRUB_INTERVAL, "", "", 1000ull * path_scrub_interval(&c->nl->path));
	if (!journal->completed)
		return;
	sample_seconds(c, SCRUB_COMPLETED, "", PART_JOURNAL, 1000 * journal->completed);
	sample(c, JOURNAL_REPAIRS, "", journal->repairs);
}

static int collect_leader(struct collection *c)
{
	struct paxosnl_leader leader;
	const int rc = paxosnl_leader_get(c->nl, c->group, &leader);

	if (rc)
		return rc;
	sample(c, LEADER, "", leader.node ? : leader.followed);
	sample(c, LEADS, "", leader.leads);
	if (leader.node)
		sample(c, BALLOT, "", leader.ballot >> 17);
	return 0;
}

static int collect_group(struct collection *c, struct census *census)
{
	const char *name = census->name;
	struct paxosnl_group g;
	int rc = census_watch(census) ? : paxosnl_group_get(c->nl, name, &g);

	if (rc)
		return rc;
	c->group = name;
	c->facts = &census->facts;
	c->highest = g.prefix;
	c->key_missing = g.key_missing;
	collect_state(c, &g);
	rc = paxosnl_member_dump(c->nl, name, collect_member, c);
	if (rc)
		return rc;
	fprintf(sample_begin(c, MAY_FAIL, "", ""), "%d\n", margin_count(c->facts).may_fail);
	sample(c, LAG, "", c->highest - g.prefix);
	return collect_leader(c) ? : paxosnl_histogram_get(c->nl, name, collect_histogram, c);
}

static void collect_scrub(struct collection *c)
{
	const char *part = ",part=\"snapshots\"";
	struct scrub_report r;

	if (!report_read_scrub(c->group, &r))
		return;
	if (r.completed)
		sample_seconds(c, SCRUB_COMPLETED, "", part, 1000 * r.completed);
	sample(c, SCRUB_DAMAGED, part, r.damaged);
	sample(c, SCRUB_DAMAGED, PART_JOURNAL, r.journal_damaged);
}

static void collect_kept(struct collection *c)
{
	struct kept_summary s;

	if (!report_read_kept(c->group, &s) || !s.setting)
		return;
	sample(c, KEPT_LIMIT, "", s.limit);
	sample(c, KEPT_USED, "", s.bytes);
	sample(c, KEPT_OLDEST, "", s.oldest);
}

static void collect_verdict(const char *group, const struct verdict *v, void *data)
{
	struct collection *c = data;
	char labels[LABELS_MAX];
	const struct disk_report disk = report_read_disk(group);
	const bool hangs = disk_report_hangs(&disk);
	bool healthy = !hangs;
	uint32_t i;

	c->group = group;
	if (hangs)
		sample(c, FINDING, ",id=\"" DISK_HANGS_ID "\",level=\"fault\"", 1);
	for (i = 0; i < v->count; i++) {
		if (hangs && !strcmp(v->finding[i].id, DISK_HANGS_ID))
			continue;
		snprintf(labels, sizeof(labels), ",id=\"%s\",level=\"%s\"", v->finding[i].id,
			 v->finding[i].fault ? "fault" : "warning");
		sample(c, FINDING, labels, 1);
		healthy &= !v->finding[i].fault;
	}
	sample(c, HEALTHY, "", healthy);
	sample_seconds(c, CHECK_AGE, "", "", 1000 * (now_ms() - v->time));
	collect_scrub(c);
	collect_kept(c);
}

/* All groups get their first look at once, so that the waits for late voters do not add up. */
static int collect_groups(struct collection *c, json_t *names)
{
	const size_t count = json_array_size(names);
	struct census *census = calloc(count + 1, sizeof(*census));
	int rc = 0;
	size_t i;

	if (!census)
		return -ENOMEM;
	for (i = 0; i < count; i++) {
		census[i] = (struct census){ c->nl, json_string_value(json_array_get(names, i)) };
		census_look(&census[i]);
	}
	for (i = 0; i < count && (!rc || group_is_gone(rc)); i++)
		rc = collect_group(c, &census[i]);
	free(census);
	return rc;
}

static int collect_all(struct collection *c)
{
	json_t *names = json_array();
	const int rc = group_names(c->nl, names) ? : collect_groups(c, names);

	json_decref(names);
	report_each_verdict(collect_verdict, c);
	return rc && !group_is_gone(rc) ? rc : paxosnl_counter_dump(c->nl, collect_counter, c);
}

int metrics_print(struct paxosnl *nl, const char *group, FILE *file)
{
	struct collection c = { .nl = nl };
	struct verdict v;
	enum metric m;
	int rc = 0;

	for (m = 0; m < METRICS && !rc; m++) {
		c.samples[m].file = open_memstream(&c.samples[m].text, &c.samples[m].length);
		rc = c.samples[m].file ? 0 : -ENOMEM;
	}
	if (!rc && group)
		rc = collect_group(&c, &(struct census){ nl, group }) ? :
		     paxosnl_counter_get(nl, group, collect_counter, &c);
	else if (!rc)
		rc = collect_all(&c);
	if (!rc && group && report_read_verdict(group, &v))
		collect_verdict(group, &v, &c);
	for (m = 0; m < METRICS && c.samples[m].file; m++) {
		if (ferror(c.samples[m].file))
			rc = -ENOMEM;
		if (fclose(c.samples[m].file))
			rc = -ENOMEM;
	}
	for (m = 0; m < METRICS; m++) {
		if (!rc && c.samples[m].length)
			fprintf(file, "# HELP paxos_%s %s\n# TYPE paxos_%s %s\n%s", metrics[m].name,
				metrics[m].help, metrics[m].name, metrics[m].type,
				c.samples[m].text);
		free(c.samples[m].text);
	}
	return rc;
}
