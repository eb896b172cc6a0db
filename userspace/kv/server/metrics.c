// SPDX-License-Identifier: GPL-2.0
/* The page /metrics. A figure that means the same as one of etcd has its name, for its alerts. */
#include <dirent.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#include "server.h"

/* As Go's gRPC writes them. */
static const char *const code_names[CODES] = {
	"OK", "Canceled", "Unknown", "InvalidArgument", "DeadlineExceeded", "NotFound",
	"AlreadyExists", "PermissionDenied", "ResourceExhausted", "FailedPrecondition", "Aborted",
	"OutOfRange", "Unimplemented", "Internal", "Unavailable", "DataLoss", "Unauthenticated",
};

static void describe(struct buffer *b, const char *name, const char *type, const char *help)
{
	buffer_print(b, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, type);
}

static void gauge(struct buffer *b, const char *name, int64_t value, const char *help)
{
	describe(b, name, "gauge", help);
	buffer_print(b, "%s %" PRId64 "\n", name, value);
}

static void counter(struct buffer *b, const char *name, uint64_t value, const char *help)
{
	describe(b, name, "counter", help);
	buffer_print(b, "%s %" PRIu64 "\n", name, value);
}

static double seconds(uint64_t time)
{
	return (double)time / SECOND;
}

static void add_histogram(struct buffer *b, const char *name, const char *labels,
			  const struct histogram *h)
{
	const char *open = *labels ? "{" : "", *close = *labels ? "}" : "";
	uint64_t count = 0;
	unsigned int i;

	for (i = 0; i <= BUCKETS; i++) {
		count += h->counts[i];
		buffer_print(b, "%s_bucket{%s%sle=\"", name, labels, *labels ? "," : "");
		if (i < BUCKETS)
			buffer_print(b, "%g\"} %" PRIu64 "\n", seconds(BUCKET_FIRST << i), count);
		else
			buffer_print(b, "+Inf\"} %" PRIu64 "\n", count);
	}
	buffer_print(b, "%s_sum%s%s%s %.6f\n", name, open, labels, close, seconds(h->sum));
	buffer_print(b, "%s_count%s%s%s %" PRIu64 "\n", name, open, labels, close, count);
}

typedef void (*method_cb)(struct buffer *b, const char *name, const char *labels,
			  const struct method_counts *m);

static void add_started(struct buffer *b, const char *name, const char *labels,
			const struct method_counts *m)
{
	buffer_print(b, "%s{%s} %" PRIu64 "\n", name, labels, m->started);
}

/* Prometheus sees no increase in the first value of a series, so a used method has all codes. */
static void add_handled(struct buffer *b, const char *name, const char *labels,
			const struct method_counts *m)
{
	unsigned int code;

	for (code = 0; code < (m->started ? CODES : 1); code++)
		buffer_print(b, "%s{grpc_code=\"%s\",%s} %" PRIu64 "\n", name, code_names[code],
			     labels, m->handled[code]);
}

static void add_times(struct buffer *b, const char *name, const char *labels,
		      const struct method_counts *m)
{
	if (m->started && !strcmp(m->type, "unary"))
		add_histogram(b, name, labels, &m->times);
}

static void add_methods(struct buffer *b, const char *name, const char *type, const char *help,
			method_cb add)
{
	const struct method_counts *m;
	const char *method;
	char *labels;
	size_t i;

	describe(b, name, type, help);
	for (i = 0; (m = method_counts(i)); i++) {
		method = strrchr(m->path, '/');
		labels = text_of("grpc_method=\"%s\",grpc_service=\"%.*s\",grpc_type=\"%s\"",
				 method + 1, (int)(method - m->path - 1), m->path + 1, m->type);
		add(b, name, labels, m);
		free(labels);
	}
}

static void add_calls(struct buffer *b)
{
	enum refusal kind;

	gauge(b, "paxos_kv_connections", seats.taken, "Open connections.");
	gauge(b, "paxos_kv_max_connections", seats.limit, "The limit for connections.");
	counter(b, "paxos_kv_refused_connections_total", refusal_count(REFUSED_CONNECTIONS),
		"Connections beyond the limit.");
	describe(b, "paxos_kv_refusals_total", "counter", "Connections and calls turned away.");
	for (kind = 0; kind < REFUSALS; kind++)
		buffer_print(b, "paxos_kv_refusals_total{reason=\"%s\"} %" PRIu64 "\n",
			     refusal_name(kind), refusal_count(kind));
	describe(b, "paxos_kv_requests_total", "counter", "Messages from clients.");
	methods_print_counts(b);
	describe(b, "etcd_server_client_requests_total", "counter", "Calls, by version of the client.");
	methods_print_versions(b, "etcd_server_client_requests_total");
	add_methods(b, "grpc_server_started_total", "counter", "Calls that have begun.",
		    add_started);
	add_methods(b, "grpc_server_handled_total", "counter", "Calls that have ended.",
		    add_handled);
	add_methods(b, "grpc_server_handling_seconds", "histogram",
		    "Times of the calls that have not waited for a lock or an election.",
		    add_times);
	counter(b, "etcd_network_client_grpc_received_bytes_total", server.counts.received,
		"Bytes in the messages from clients.");
	counter(b, "etcd_network_client_grpc_sent_bytes_total", calls_sent(),
		"Bytes in the messages to clients.");
}

static void add_group(struct buffer *b)
{
	const struct server_counts *c = &server.counts;

	gauge(b, "etcd_server_has_leader", group_has_leader(), "1 if a leader answers this node.");
	gauge(b, "etcd_server_is_leader",
	      group_has_leader() && server.info.leader == server.info.node, "1 if this node leads.");
	counter(b, "etcd_server_leader_changes_seen_total", c->leaders,
		"New leaders that this server has seen.");
	gauge(b, "paxos_kv_serving", !group_trouble(), "1 if the server takes requests.");
	gauge(b, "etcd_server_proposals_pending", (int64_t)c->commands,
	      "Commands of this server that wait for the log.");
	counter(b, "etcd_server_proposals_failed_total", c->failed_commands,
		"Commands of this server that it has not seen applied.");
	if (server.serving)
		gauge(b, "etcd_server_proposals_applied_total",
		      (int64_t)paxosnl_log_instance(server.log), "The last applied instance.");
	describe(b, "etcd_disk_backend_commit_duration_seconds", "histogram",
		 "Times for writing and flushing the store's file.");
	add_histogram(b, "etcd_disk_backend_commit_duration_seconds", "", &c->commits);
}

static void add_store(struct buffer *b, const struct store *s)
{
	gauge(b, "etcd_debugging_mvcc_current_revision", s->state.revision, "The revision.");
	gauge(b, "etcd_debugging_mvcc_compact_revision", MAX(s->state.compacted, 0),
	      "The revision of the last compaction.");
	gauge(b, "etcd_debugging_mvcc_keys_total", (int64_t)s->live_keys, "Keys.");
	/* etcd's quota limits its file, so its alerts compare this figure with the quota. */
	gauge(b, "etcd_mvcc_db_total_size_in_bytes", store_used(s),
	      "Size that counts against the quota.");
	gauge(b, "etcd_mvcc_db_total_size_in_use_in_bytes", store_used(s),
	      "Size that counts against the quota.");
	gauge(b, "etcd_server_quota_backend_bytes", s->state.quota, "The quota.");
	gauge(b, "paxos_kv_file_bytes", (int64_t)disk_size(s->disk), "Size of the store's file.");
	gauge(b, "paxos_kv_room_bytes", (int64_t)disk_room(s->disk),
	      "Free pages of the store's file, and what the file can grow by.");
	gauge(b, "paxos_kv_wanted_room_bytes", (int64_t)room_wanted(),
	      "The server warns if it has less room.");
	gauge(b, "paxos_kv_compacting",
	      compaction_is_due(s) || disk_has_discarded(s->disk) || disk_is_marked(s->disk),
	      "1 while the store's file may have compacted records.");
	describe(b, "paxos_kv_auto_compactions_total", "counter",
		 "Compactions that no client has requested.");
	retention_print_counts(b, "paxos_kv_auto_compactions_total");
	gauge(b, "paxos_kv_leases", (int64_t)s->leases.count, "Leases.");
	gauge(b, "paxos_kv_alarms", (int64_t)s->n_alarms, "Active alarms.");
}

static void add_scrubs(struct buffer *b)
{
	const struct server_counts *c = &server.counts;

	counter(b, "paxos_kv_scrubs_total", c->scrubs, "Scrubs of the store that have ended.");
	gauge(b, "paxos_kv_last_scrub_timestamp_seconds", c->scrubbed_at / (int64_t)SECOND,
	      "The end of the last scrub, or 0.");
	gauge(b, "paxos_kv_last_agreement_timestamp_seconds", c->agreed_at / (int64_t)SECOND,
	      "When the other servers last had the same store, or 0.");
	gauge(b, "paxos_kv_replicas_differing", (int64_t)c->differing,
	      "Other servers whose store differs from this one.");
	gauge(b, "paxos_kv_store_outvoted", server.is_outvoted,
	      "1 if a majority of the voters or the winner has another store.");
	gauge(b, "paxos_kv_store_damaged", scrub_finds_damage(),
	      "1 while the store's file is damaged.");
	gauge(b, "paxos_kv_store_repaired", !!scrub_name_repaired(),
	      "1 after a repair, until the damaged file is deleted.");
	counter(b, "paxos_kv_store_repairs_total", marks_count_repairs(),
		"Damaged files that were replaced.");
}

static void add_certificate(struct buffer *b)
{
	time_t begins, ends;

	if (tls_served_dates(&begins, &ends))
		gauge(b, "paxos_kv_certificate_expiry_seconds", ends,
		      "The end of the served certificate, in seconds since 1970.");
}

static void add_memory(struct buffer *b)
{
	FILE *file = fopen("/proc/self/statm", "re");
	int64_t pages;

	if (!file)
		return;
	if (fscanf(file, "%*s %" SCNd64, &pages) == 1)
		gauge(b, "process_resident_memory_bytes", pages * getpagesize(),
		      "Resident memory, with the mapped pages of the store's file.");
	fclose(file);
}

static void add_descriptors(struct buffer *b)
{
	DIR *list = opendir("/proc/self/fd");
	const struct dirent *entry;
	struct rlimit limit;
	int64_t count = 0;

	if (!getrlimit(RLIMIT_NOFILE, &limit))
		gauge(b, "process_max_fds", (int64_t)limit.rlim_cur, "Limit for descriptors.");
	if (!list)
		return;
	while ((entry = readdir(list)))
		count += entry->d_name[0] != '.';
	closedir(list);
	gauge(b, "process_open_fds", count - 1, "Open descriptors.");
}

void metrics_serve(struct call *call)
{
	struct buffer b = { NULL };
	size_t watches, behind;
	struct timespec cpu;

	add_group(&b);
	watches_count(&watches, &behind);
	gauge(&b, "etcd_debugging_mvcc_watcher_total", (int64_t)watches, "Watches.");
	gauge(&b, "etcd_debugging_mvcc_slow_watcher_total", (int64_t)behind,
	      "Watches that are behind the revision.");
	add_calls(&b);
	if (server.serving)
		add_store(&b, server.store);
	add_scrubs(&b);
	add_certificate(&b);
	add_memory(&b);
	add_descriptors(&b);
	clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &cpu);
	describe(&b, "process_cpu_seconds_total", "counter", "CPU time of the server.");
	buffer_print(&b, "process_cpu_seconds_total %jd.%09ld\n", (intmax_t)cpu.tv_sec,
		     cpu.tv_nsec);
	call_page(call, 200, "text/plain; version=0.0.4; charset=utf-8", buffer_bytes(&b));
	buffer_free(&b);
}
