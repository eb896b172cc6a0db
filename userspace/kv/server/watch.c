// SPDX-License-Identifier: GPL-2.0
/*
 * Watches. One that is up to date gets each revision as it is made, and is found by an interval
 * tree. Any other is behind: it only has the number of its next revision, and reads the store's
 * changes whenever its client has room. So a slow client costs no memory and loses no event, until
 * a compaction cancels its watch, or call.c ends its stream (E5).
 */
#include <stdlib.h>

#include "server.h"

#define WATCH_BYTES_MAX	(64 * MIB)	/* of all watches with their keys */
#define PUSH_MAX	(32 * MIB)	/* of events for a revision; further watches fall behind */
#define STEP_VISITS	4096		/* in the changes, for each turn of the loop */
#define NO_WATCH	(-1)

enum watch_state { UP_TO_DATE, BEHIND, COMPACTED };

struct watch {
	struct node by_id, by_key;
	const struct watch *widest;	/* has the highest end in the subtree of @by_key */

	TAILQ_ENTRY(watch) link;	/* in &watch_stream.behind */
	SLIST_ENTRY(watch) touched;
	struct watch_stream *stream;
	enum watch_state state;
	int64_t id;
	int64_t start;			/* as requested */
	int64_t next;			/* it has had, or does not want, the earlier revisions */
	struct bytes key, end;		/* an empty @end is above all keys */
	struct buffer events;		/* encoded, for the next response */
	bool no_put, no_delete, previous, fragment, progress;
	bool quiet;			/* it has had no event in this interval of progress */
	uint8_t bytes[];
};

struct watch_stream {
	LIST_ENTRY(watch_stream) link;
	TAILQ_ENTRY(watch_stream) runnable_link;
	struct call *call;
	struct tree watches;

	TAILQ_HEAD(, watch) behind;
	int64_t next_id;
	uint64_t progress_at;
	bool runnable;
	bool owes_progress;
};

/* One change, on its way to the watches. */
struct change {
	const struct key *key;
	struct record record;	/* empty until a watch needs it */
	struct version at;
};

static struct watch *watch_by_key(const struct node *n)
{
	return container_of(n, struct watch, by_key);
}

static struct watch *watch_by_id(const struct node *n)
{
	return n ? container_of(n, struct watch, by_id) : NULL;
}

static int compare_keys(const void *watch, const struct node *n)
{
	const struct watch *a = watch, *b = watch_by_key(n);

	return bytes_compare(a->key, b->key) ? : (a > b) - (a < b);
}

static int compare_ids(const void *id, const struct node *n)
{
	return number_compare(*(const int64_t *)id, container_of(n, struct watch, by_id)->id);
}

static bool ends_above(const struct watch *w, struct bytes key)
{
	return !w->end.length || bytes_compare(w->end, key) > 0;
}

static const struct watch *wider(const struct watch *w, const struct node *child)
{
	const struct watch *other = child ? watch_by_key(child)->widest : w;

	return w->end.length && ends_above(other, w->end) ? other : w;
}

static void find_widest(struct node *n)
{
	struct watch *w = watch_by_key(n);

	w->widest = wider(wider(w, n->left), n->right);
}

static struct tree by_key = { .compare = compare_keys, .update = find_widest };
static LIST_HEAD(, watch_stream) streams;
static TAILQ_HEAD(, watch_stream) runnable = TAILQ_HEAD_INITIALIZER(runnable);
static SLIST_HEAD(, watch) touched;
static size_t watch_bytes, pushed, n_behind;
static struct buffer response;

static int64_t revision(void)
{
	return server.store->state.revision;
}

static void response_begin(int64_t id, int64_t header_revision)
{
	header_add(&response, header_revision);
	wire_int(&response, F_WATCH_ID, id);
}

static void response_send(struct watch_stream *s)
{
	call_send(s->call, buffer_bytes(&response));
	buffer_clear(&response);
}

static bool has_room(const struct watch_stream *s)
{
	return !s->call->ended && s->call->out.length < CALL_BACKLOG;
}

static void schedule(struct watch_stream *s)
{
	if (s->runnable || TAILQ_EMPTY(&s->behind) || !has_room(s))
		return;
	s->runnable = true;
	TAILQ_INSERT_TAIL(&runnable, s, runnable_link);
}

static void set_state(struct watch *w, enum watch_state state)
{
	if (w->state == BEHIND)
		TAILQ_REMOVE(&w->stream->behind, w, link);
	if (state == BEHIND)
		TAILQ_INSERT_TAIL(&w->stream->behind, w, link);
	n_behind = n_behind + (state == BEHIND) - (w->state == BEHIND);
	w->state = state;
	schedule(w->stream);
}

/* Count the bytes of the first events that fit into one fragment. There is at least one. */
static size_t fragment_length(struct bytes events)
{
	struct bytes rest = events;
	size_t length = 0;
	struct field f;

	while (wire_next(&rest, &f) &&
	       (!length || response.length + events.length - rest.length + 2 < MESSAGE_MAX))
		length = events.length - rest.length;
	return length;
}

static void send_events(struct watch *w)
{
	struct bytes rest = buffer_bytes(&w->events);
	size_t length;

	while (rest.length) {
		response_begin(w->id, revision());
		length = w->fragment ? fragment_length(rest) : rest.length;
		buffer_add(&response, rest.data, length);
		rest = (struct bytes){ rest.data + length, rest.length - length };
		wire_uint(&response, F_WATCH_FRAGMENT, !!rest.length);
		response_send(w->stream);
		w->quiet = false;
	}
	buffer_free(&w->events);
}

/* As in etcd, an event lacks the previous value if the revision before it is compacted. */
static void add_event(struct watch *w, const struct record *r, const struct key *k)
{
	const struct version *previous = NULL;
	size_t opened;

	if (r->version ? w->no_put : w->no_delete)
		return;
	if (w->previous && r->created != r->modified && r->modified > server.store->state.compacted)
		previous = key_at(k ? : key_find(server.store, r->key), r->modified - 1);
	opened = wire_open(&w->events, F_WATCH_EVENTS);
	wire_uint(&w->events, F_EVENT_TYPE, r->version ? 0 : KV__EVENT__TYPE__DELETE);
	wire_bytes(&w->events, F_EVENT_KV, r->encoded);
	if (previous)
		wire_bytes(&w->events, F_EVENT_PREVIOUS, version_read(server.store, previous));
	wire_close(&w->events, opened);
}

static void push_to(struct watch *w, struct change *c)
{
	const size_t before = w->events.length;

	if (w->state != UP_TO_DATE || w->next > c->at.revision)
		return;
	if (pushed > PUSH_MAX || !has_room(w->stream)) {
		buffer_free(&w->events);
		w->next = c->at.revision;
		return set_state(w, BEHIND);
	}
	if (!c->record.encoded.length)
		record_decode(version_read(server.store, &c->at), &c->record);
	add_event(w, &c->record, c->key);
	if (!before && w->events.length)
		SLIST_INSERT_HEAD(&touched, w, touched);
	pushed += w->events.length - before;
}

static void push_below(const struct node *n, struct change *c)
{
	const struct bytes key = key_name(c->key);

	for (; n && ends_above(watch_by_key(n)->widest, key); n = n->right) {
		push_below(n->left, c);
		if (bytes_compare(watch_by_key(n)->key, key) > 0)
			return;
		if (ends_above(watch_by_key(n), key))
			push_to(watch_by_key(n), c);
	}
}

void watches_changed(void)
{
	const struct buffer *changed = &server.store->changed;
	const struct key *const *keys = (void *)changed->data;
	struct watch *w;
	uint32_t i;

	pushed = 0;
	for (i = 0; by_key.root && i < changed->length / sizeof(*keys); i++)
		push_below(by_key.root, &(struct change){ keys[i], .at = { revision(), i } });
	while ((w = SLIST_FIRST(&touched))) {
		SLIST_REMOVE_HEAD(&touched, touched);
		send_events(w);
	}
}

/* E6: progress promises that the watch has had all its events up to the revision. */
static bool may_get_progress(const struct watch *w)
{
	return w->state == UP_TO_DATE && w->start <= revision();
}

static void pay_progress(struct watch_stream *s)
{
	const struct watch *w = watch_by_id(s->watches.first);

	if (!s->owes_progress || !TAILQ_EMPTY(&s->behind))
		return;
	s->owes_progress = false;
	while (w && may_get_progress(w))
		w = watch_by_id(w->by_id.next);
	if (w || !s->watches.count)
		return;
	response_begin(NO_WATCH, revision());
	response_send(s);
}

/* The id stays in use until the client cancels it. E8: a client of JSON may not read the cancel. */
static void cancel_compacted(struct watch *w, int64_t oldest)
{
	struct call *call = w->stream->call;

	set_state(w, COMPACTED);
	response_begin(w->id, 0);
	wire_uint(&response, F_WATCH_CANCELED, !!oldest);
	wire_int(&response, F_WATCH_COMPACTED, oldest);
	response_send(w->stream);
	if (call->encoding == AS_JSON) {
		call->closes = true;
		call_fail(call, ERR_NONE);
	}
}

struct reading {
	struct watch *watch;
	size_t *visits;
};

/* Ends only between two revisions. */
static bool read_change(const struct label *label, struct bytes encoded, void *data)
{
	const int64_t changed = (int64_t)label_major(label);
	const struct reading *reading = data;
	struct watch *w = reading->watch;
	const size_t before = w->events.length;
	struct record r;

	if (changed >= w->next && *reading->visits >= STEP_VISITS)
		return false;
	w->next = changed + 1;
	record_decode(encoded, &r);
	if (bytes_compare(w->key, r.key) <= 0 && ends_above(w, r.key))
		add_event(w, &r, NULL);
	*reading->visits += 1 + MAX(encoded.length, w->events.length - before) / 128;
	return true;
}

static void catch_up(struct watch *w, size_t *visits)
{
	const Kv__State *state = &server.store->state;
	const int64_t oldest = MAX(state->compacted, state->imported ? state->imported + 1 : -1);
	struct reading reading = { w, visits };
	bool done;

	++*visits;
	/* The first revision lacks its previous values. Only a watch that asks for it gets it. */
	if (w->next < oldest || (w->previous && w->next == state->compacted && w->next != w->start))
		return cancel_compacted(w, oldest);
	/* As in etcd, the start -1 reads nothing. */
	done = disk_walk(server.store->disk, label_of(LABEL_CHANGE, (uint64_t)w->next, 0),
			 read_change, &reading);
	send_events(w);
	set_state(w, done ? UP_TO_DATE : BEHIND);
}

bool watches_can_catch_up(void)
{
	return !TAILQ_EMPTY(&runnable);
}

void watches_catch_up(void)
{
	struct watch_stream *s;
	size_t visits = 0;

	while (visits < STEP_VISITS && (s = TAILQ_FIRST(&runnable))) {
		TAILQ_REMOVE(&runnable, s, runnable_link);
		s->runnable = false;
		if (has_room(s) && !TAILQ_EMPTY(&s->behind))
			catch_up(TAILQ_FIRST(&s->behind), &visits);
		pay_progress(s);
	}
}

static size_t watch_cost(const struct watch *w)
{
	return sizeof(*w) + w->key.length + w->end.length;
}

/* An empty key is the lowest one. A single key becomes the range up to the next possible key. */
static struct watch *watch_new(const Kv__WatchCreate *r)
{
	const struct span span = { bytes_of(r->key), bytes_of(r->range_end) };
	const size_t length = MAX(span.key.length, 1);
	struct watch *w = allocate(sizeof(*w) + length + MAX(span.end.length, 1));
	size_t i;

	if (span.key.length)
		memcpy(w->bytes, span.key.data, length);
	w->key = (struct bytes){ w->bytes, length };
	if (!span.end.length)
		w->end = (struct bytes){ w->bytes, length + 1 };
	else if (!span_is_open(span))
		w->end = (struct bytes){ memcpy(w->bytes + length, span.end.data, span.end.length),
					 span.end.length };
	for (i = 0; i < r->n_filters; i++) {
		w->no_put |= r->filters[i] == KV__WATCH_CREATE__FILTER__NOPUT;
		w->no_delete |= r->filters[i] == KV__WATCH_CREATE__FILTER__NODELETE;
	}
	w->id = r->watch_id;
	w->start = r->start_revision;
	w->next = w->start ? : revision() + 1;
	w->previous = r->prev_kv;
	w->fragment = r->fragment;
	w->progress = r->progress_notify;
	w->quiet = true;
	return w;
}

static const char *refusal(const struct watch_stream *s, const struct watch *w)
{
	if (!ends_above(w, w->key))
		return "mvcc: watcher range is empty";
	if (w->id && tree_find(&s->watches, &w->id))
		return "mvcc: duplicate watch ID provided on the WatchStream";
	if (watch_bytes + watch_cost(w) > WATCH_BYTES_MAX)
		return "paxos-kv: too many watches";
	return NULL;
}

static void create(struct watch_stream *s, const Kv__WatchCreate *request)
{
	struct watch *w = watch_new(request);
	const char *why = refusal(s, w);

	if (!why && !w->id) {
		while (tree_find(&s->watches, &s->next_id))
			s->next_id++;
		w->id = s->next_id++;
	}
	response_begin(why ? NO_WATCH : w->id, revision());
	wire_uint(&response, F_WATCH_CREATED, true);
	if (why) {
		wire_uint(&response, F_WATCH_CANCELED, true);
		wire_bytes(&response, F_WATCH_REASON, text_bytes(why));
		free(w);
	} else {
		w->stream = s;
		watch_bytes += watch_cost(w);
		tree_insert(&s->watches, &w->id, &w->by_id);
		tree_insert(&by_key, w, &w->by_key);
		set_state(w, w->next <= revision() ? BEHIND : UP_TO_DATE);
	}
	response_send(s);
}

static void watch_free(struct watch *w)
{
	set_state(w, COMPACTED);
	tree_remove(&w->stream->watches, &w->id);
	tree_remove(&by_key, w);
	watch_bytes -= watch_cost(w);
	free(w);
}

static void cancel(struct watch_stream *s, int64_t id)
{
	struct watch *w = watch_by_id(tree_find(&s->watches, &id));

	if (!w)
		return;
	watch_free(w);
	response_begin(id, revision());
	wire_uint(&response, F_WATCH_CANCELED, true);
	response_send(s);
}

static struct watch_stream *stream_open(struct call *call)
{
	struct watch_stream *s = allocate(sizeof(*s));

	s->call = call;
	s->watches.compare = compare_ids;
	s->progress_at = server.now + server.options.progress_interval;
	TAILQ_INIT(&s->behind);
	LIST_INSERT_HEAD(&streams, s, link);
	/* The connection must end now if its client has closed it while the request waited. */
	conn_touch(call->conn);
	return s;
}

void watch_serve(struct call *call, const void *request)
{
	const Kv__Watch *r = request;
	struct watch_stream *s;

	if (server.store->state.importing)
		return call_fail(call, ERR_IMPORTING);
	s = call->watches ? : stream_open(call);
	call->watches = s;
	if (r->is_case == KV__WATCH__IS_CREATE_REQUEST)
		create(s, r->create_request);
	else if (r->is_case == KV__WATCH__IS_CANCEL_REQUEST)
		cancel(s, r->cancel_request->watch_id);
	else if (r->is_case == KV__WATCH__IS_PROGRESS_REQUEST)
		s->owes_progress = true;
	pay_progress(s);
}

void watch_drained(struct call *call)
{
	if (call->watches)
		schedule(call->watches);
}

void watch_gone(struct call *call)
{
	struct watch_stream *s = call->watches;

	if (!s)
		return;
	while (s->watches.first)
		watch_free(watch_by_id(s->watches.first));
	if (s->runnable)
		TAILQ_REMOVE(&runnable, s, runnable_link);
	LIST_REMOVE(s, link);
	call->watches = NULL;
	free(s);
}

void watches_resume(int64_t old_revision)
{
	const struct node *n;

	for (n = by_key.first; n; n = n->next) {
		struct watch *w = watch_by_key(n);

		if (w->state != UP_TO_DATE)
			continue;
		w->next = MAX(w->next, old_revision + 1);
		set_state(w, BEHIND);
	}
}

/* E14: a client that resumes its watch learns that the revision is compacted. */
void watches_end(void)
{
	struct watch_stream *s;

	while ((s = LIST_FIRST(&streams))) {
		s->call->closes = true;
		call_fail(s->call, ERR_REPLACED);
		watch_gone(s->call);
	}
}

void watches_tick(void)
{
	struct watch_stream *s;
	struct watch *w;

	for (s = LIST_FIRST(&streams); s; s = LIST_NEXT(s, link)) {
		if (server.now < s->progress_at)
			continue;
		s->progress_at = server.now + server.options.progress_interval;
		for (w = watch_by_id(s->watches.first); w; w = watch_by_id(w->by_id.next)) {
			if (w->progress && w->quiet && may_get_progress(w) && has_room(s)) {
				response_begin(w->id, revision());
				response_send(s);
			}
			w->quiet = true;
		}
	}
}

void watches_count(size_t *all, size_t *behind)
{
	*all = by_key.count;
	*behind = n_behind;
}
