// SPDX-License-Identifier: GPL-2.0
/* Finding the candidates of a lock or an election, and waiting until they change. */
#include "waits.h"

#define SEARCH_BYTES_MAX	(64 * MIB)	/* of the names of all searches */

static int compare_waits(const void *wait, const struct node *n)
{
	const struct wait *a = wait, *b = container_of(n, struct wait, node);

	/* A wait without a job is the key of a lookup, and comes before all with its name. */
	return bytes_compare(a->name, b->name) ? : !a->job ? -1 : (a > b) - (a < b);
}

static struct tree waits = { .compare = compare_waits };
static size_t search_bytes;

/* The store at the last look. */
static struct {
	uint64_t cluster;
	int64_t imported;
	int64_t revision;
} seen;

void wait_begin(struct wait *w, struct job *job, struct bytes name)
{
	wait_end(w);
	w->job = job;
	w->name = name;
	w->quiet_until = 0;
	tree_insert(&waits, w, &w->node);
}

void wait_end(struct wait *w)
{
	if (w->job)
		tree_remove(&waits, w);
	w->job = NULL;
}

static void wake(struct wait *w)
{
	w->quiet_until = seen.revision;
	job_wake(w->job);
	wait_end(w);
}

/* Each lookup finds a wait for a prefix of @key, or shows that the next such prefix is longer. */
static void wake_for(struct bytes key)
{
	struct wait prefix = { .name = { key.data, 0 } }, *w;
	struct node *n;
	size_t same;

	while (prefix.name.length <= key.length && (n = tree_ceiling(&waits, &prefix))) {
		w = container_of(n, struct wait, node);
		for (same = 0; same < MIN(key.length, w->name.length); same++)
			if (key.data[same] != w->name.data[same])
				break;
		if (same < prefix.name.length)
			return;
		if (same == w->name.length)
			wake(w);
		else
			prefix.name.length = same + 1;
	}
}

void waits_step(void)
{
	const struct store *s = server.store;
	const struct change *c;

	if (!server.serving)
		return;
	if (s->state.cluster != seen.cluster || s->state.imported != seen.imported ||
	    s->state.revision < seen.revision || s->state.compacted > seen.revision + 1) {
		while (waits.first)
			wake(container_of(waits.first, struct wait, node));
	} else if (waits.first && s->state.revision > seen.revision) {
		for (c = changes_from(s, seen.revision + 1); c < changes_end(s); c++)
			wake_for(key_name(c->key));
	}
	seen.cluster = s->state.cluster;
	seen.imported = s->state.imported;
	seen.revision = s->state.revision;
}

bool search_init(struct search *s, struct bytes name)
{
	buffer_add(&s->span, name.data, name.length);
	buffer_add_text(&s->span, "/");
	buffer_add(&s->span, name.data, name.length);
	buffer_add_text(&s->span, "0");
	search_bytes += s->span.length;
	return search_bytes <= SEARCH_BYTES_MAX;
}

void search_free(struct search *s)
{
	search_bytes -= s->span.length;
	scan_close(&s->scan);
	buffer_free(&s->span);
	buffer_free(&s->found);
}

struct span search_span(const struct search *s)
{
	const size_t half = s->span.length / 2;

	return (struct span){ { s->span.data, half }, { s->span.data + half, half } };
}

void search_begin(struct search *s, int64_t revision)
{
	scan_open(&s->scan, server.store, search_span(s), revision);
	buffer_free(&s->found);
	s->next_change = 0;
}

static void consider(struct scan *scan, const struct key *k, const struct version *v,
		     struct answer *a)
{
	struct search *s = container_of(scan, struct search, scan);
	const uint32_t later = versions_until(k, scan->revision);
	struct record r = { .created = k->created };

	if (later < k->count && (!s->next_change || k->versions[later].revision < s->next_change))
		s->next_change = k->versions[later].revision;
	if (!v)
		return;
	if (!k->version || k->created > scan->revision) {
		a->visits += READ_VISITS + version_visits(v);
		record_decode(version_read(server.store, v), &r);
	}
	if (s->before && r.created >= s->before)
		return;
	if (s->found.length && (s->before ? r.created <= s->created : r.created >= s->created))
		return;
	buffer_set(&s->found, key_name(k));
	s->created = r.created;
}

enum error search_step(struct search *s, struct answer *part)
{
	const enum error error = server.serving ? scan_check(&s->scan, server.store) : ERR_REPLACED;

	if (!error && !s->scan.done)
		scan_step(&s->scan, consider, part, STEP_VISITS);
	return error;
}

/* etcd passes the errors of its inner client on as text. A client may repeat the unavailable. */
void candidate_fail(struct call *call, enum error error)
{
	if (error_code(error) == CODE_UNAVAILABLE || error == ERR_BUSY)
		call_fail(call, error);
	else
		call_end(call, CODE_UNKNOWN, "%s", error_text(error));
}
