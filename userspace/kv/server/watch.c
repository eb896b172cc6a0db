// SPDX-License-Identifier: GPL-2.0
/*
 * Watches. One that is up to date waits in an interval tree. A change of its keys puts it behind:
 * it then holds its next revision, and the job of its stream sends its events as the client takes
 * them. So a slow client loses no event until the store drops that hold, which cancels the watch,
 * or until call.c ends its stream (E5).
 */
#include <stdio.h>
#include <stdlib.h>

#include "server.h"
#include "store/events.h"

#define WATCH_BYTES_MAX	(64 * MIB)	/* of all watches with their keys */
#define WRITE_VISITS	(6 * STEP_VISITS)	/* suffice for a batch that one step has measured */
#define NO_WATCH	(-1)
#define LIVE_LAG	16		/* revisions */

enum watch_state { INACTIVE, UP_TO_DATE, BEHIND };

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
	struct interest wants;
	struct hold hold;		/* while it is behind */
	bool live;			/* it has been up to date */
	bool progress;
	bool denied;			/* it has lost its right, and its client is not told yet */
	bool quiet;			/* it has had no event in this interval of progress */
	uint8_t bytes[];
};

struct request {
	STAILQ_ENTRY(request) link;
	struct arena arena;
	const Kv__Watch *message;
};

struct watch_stream {
	LIST_ENTRY(watch_stream) link;
	struct job job;
	struct tree watches;

	TAILQ_HEAD(, watch) behind;
	STAILQ_HEAD(, request) requests;	/* they have come while it was busy */
	struct batch batch;
	int64_t next_id;
	uint64_t progress_at;
	bool busy;		/* @batch, of the first of @behind, must be sent next */
	bool owes_progress;
	bool owes_denials;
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

	return bytes_compare(a->wants.key, b->wants.key) ? : (a > b) - (a < b);
}

static int compare_ids(const void *id, const struct node *n)
{
	return number_compare(*(const int64_t *)id, container_of(n, struct watch, by_id)->id);
}

static bool ends_above(const struct watch *w, struct bytes key)
{
	return interest_ends_above(&w->wants, key);
}

static const struct watch *wider(const struct watch *w, const struct node *child)
{
	const struct watch *other = child ? watch_by_key(child)->widest : w;

	return w->wants.end.length && ends_above(other, w->wants.end) ? other : w;
}

static void find_widest(struct node *n)
{
	struct watch *w = watch_by_key(n);

	w->widest = wider(wider(w, n->left), n->right);
}

static struct tree by_key = { .compare = compare_keys, .update = find_widest };
static LIST_HEAD(, watch_stream) streams;
static SLIST_HEAD(, watch) touched;
static size_t watch_bytes, n_watches, n_behind;
static struct buffer response;

static int64_t revision(void)
{
	return server.store->state.revision;
}

/* The lowest one at which a watch may start. */
static int64_t oldest_revision(void)
{
	const Kv__State *state = &server.store->state;

	return MAX(state->compacted, state->imported ? state->imported + 1 : -1);
}

static void response_begin(int64_t id, int64_t header_revision)
{
	header_add(&response, header_revision);
	wire_int(&response, F_WATCH_ID, id);
}

static void response_send(struct watch_stream *s)
{
	call_send(s->job.call, buffer_bytes(&response));
	buffer_clear(&response);
}

/* Returns false if the store lacks what the watch needs next. */
static bool hold_next(struct watch *w)
{
	return w->next > server.store->state.imported &&
	       hold_set(&w->hold, server.store, interest_needs(&w->wants, w->next));
}

static void set_state(struct watch *w, enum watch_state state)
{
	if (w->state == UP_TO_DATE)
		tree_remove(&by_key, w);
	if (w->state == BEHIND)
		TAILQ_REMOVE(&w->stream->behind, w, link);
	n_behind = n_behind + (state == BEHIND) - (w->state == BEHIND);
	w->state = state;
	w->live |= state == UP_TO_DATE;
	if (state == UP_TO_DATE)
		tree_insert(&by_key, w, &w->by_key);
	if (state != BEHIND)
		return hold_drop(&w->hold);
	TAILQ_INSERT_TAIL(&w->stream->behind, w, link);
	hold_next(w);
	job_wake(&w->stream->job);
}

static void go_on_at(struct watch *w, int64_t next)
{
	w->next = next;
	set_state(w, next <= revision() ? BEHIND : UP_TO_DATE);
}

static void find_touched(const struct node *n, struct bytes key)
{
	for (; n && ends_above(watch_by_key(n)->widest, key); n = n->right) {
		struct watch *w = watch_by_key(n);

		find_touched(n->left, key);
		if (bytes_compare(w->wants.key, key) > 0)
			return;
		if (ends_above(w, key) && w->next <= revision())
			SLIST_INSERT_HEAD(&touched, w, touched);
	}
}

void watches_changed(void)
{
	const struct change *c;
	uint64_t visits = 0;
	struct watch *w;

	if (!n_watches)
		return;
	for (c = changes_from(server.store, revision()); c < changes_end(server.store); c++) {
		visits += READ_VISITS + version_visits(&c->version);
		find_touched(by_key.root, key_name(c->key));
		while ((w = SLIST_FIRST(&touched))) {
			SLIST_REMOVE_HEAD(&touched, touched);
			go_on_at(w, revision());
		}
	}
	/* Writers wait for this work, so they do not outrun a watch. Events have two values. */
	jobs_allow(2 * visits * n_behind);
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
static void cancel_compacted(struct watch *w)
{
	struct call *call = w->stream->job.call;
	const int64_t oldest = oldest_revision();

	/* A watch that never had a hold has asked for a compacted revision. */
	if (w->hold.revision)
		refusal_note(REFUSED_OVERTAKEN, call->conn, NULL);
	if (call->owed || w->stream->batch.follows_fragment)
		return call_fail(call, ERR_SLOW_CLIENT);
	w->stream->busy = false;
	set_state(w, INACTIVE);
	response_begin(w->id, 0);
	wire_uint(&response, F_WATCH_CANCELED, !!oldest);
	wire_int(&response, F_WATCH_COMPACTED, oldest);
	response_send(w->stream);
	if (call->encoding == AS_JSON) {
		call->closes = true;
		call_fail(call, ERR_NONE);
	}
}

/* E6: some clients resume after the header's revision, so no event up to it may be owed. */
static void begin_events(struct watch *w, const struct batch *b, struct buffer *out)
{
	header_add(out, b->end.revision - !b->is_fragment);
	wire_int(out, F_WATCH_ID, w->id);
	wire_uint(out, F_WATCH_FRAGMENT, b->is_fragment);
	call_send_begin(w->stream->job.call, out->length + b->length);
	w->quiet = false;
}

/*
 * As in etcd, a watch that keeps up gets an answer for each revision. Some clients count them.
 * Otherwise etcd puts 1,000 revisions into an answer, and so many short events fill two steps.
 */
static size_t batch_room(const struct watch *w, size_t room)
{
	return w->live && revision() - w->next < LIVE_LAG ? 1 : 2 * room;
}

/* A watch can be cancelled only between two messages, so one that fits goes in one step. */
static void write_batch(struct watch *w, struct answer *part, size_t room, size_t whole_room)
{
	struct watch_stream *s = w->stream;

	/* More full batches are likely to follow. */
	if (s->batch.length >= room && !s->job.is_bulk)
		job_expect(&s->job, UINT64_MAX);
	if (s->batch.length <= whole_room) {
		part->next_look = SIZE_MAX;
		room = whole_room;
	}
	batch_write(&s->batch, server.store, &w->wants, part, WRITE_VISITS, room);
	call_send_part(s->job.call, buffer_bytes(&part->bytes));
}

static void catch_up(struct watch *w, struct answer *part, size_t room)
{
	struct watch_stream *s = w->stream;
	const size_t whole_room = call_room(s->job.call);
	struct batch *b = &s->batch;

	if (!s->busy)
		*b = (struct batch){ .next.revision = w->next, .end.revision = w->next };
	s->busy = true;
	if (!hold_next(w))
		return cancel_compacted(w);
	if (!b->measured) {
		batch_measure(b, server.store, &w->wants, part, STEP_VISITS, batch_room(w, room));
		if (!b->measured)
			return;
		if (b->length)
			begin_events(w, b, &part->bytes);
	}
	write_batch(w, part, room, whole_room);
	if (b->length)
		return;
	s->busy = b->is_fragment;
	if (s->busy)
		*b = (struct batch){ .next = b->end, .end = b->end, .follows_fragment = true };
	else
		go_on_at(w, b->end.revision);
}

static size_t watch_cost(const struct watch *w)
{
	return sizeof(*w) + w->wants.key.length + w->wants.end.length;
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
	w->wants.key = (struct bytes){ w->bytes, length };
	if (!span.end.length)
		w->wants.end = (struct bytes){ w->bytes, length + 1 };
	else if (!span_is_open(span))
		w->wants.end = (struct bytes){
			memcpy(w->bytes + length, span.end.data, span.end.length), span.end.length,
		};
	for (i = 0; i < r->n_filters; i++) {
		w->wants.no_put |= r->filters[i] == KV__WATCH_CREATE__FILTER__NOPUT;
		w->wants.no_delete |= r->filters[i] == KV__WATCH_CREATE__FILTER__NODELETE;
	}
	w->hold = (struct hold){ .key = w->wants.key, .end = w->wants.end };
	w->id = r->watch_id;
	w->start = r->start_revision;
	w->next = w->start;
	/* As in etcd, the start -1 reads nothing. */
	if (!w->start || (w->start == -1 && oldest_revision() < 0))
		w->next = revision() + 1;
	w->wants.compacted = server.store->state.compacted;
	w->wants.previous = r->prev_kv;
	w->wants.fragment = r->fragment;
	w->progress = r->progress_notify;
	w->quiet = true;
	return w;
}

static enum error check_right(struct call *call, const struct watch *w)
{
	const struct bytes open = { (const uint8_t *)"", 1 };
	const struct span span = { w->wants.key, w->wants.end.length ? w->wants.end : open };

	return call_may(call, span, RIGHT_READ);
}

/* Clients know these texts as Go prints them. */
static const char *reason_of(enum error error)
{
	static char text[128];

	snprintf(text, sizeof(text), "rpc error: code = %s desc = %s",
		 error == ERR_TOKEN ? "Unauthenticated" :
		 error == ERR_DENIED ? "PermissionDenied" : "InvalidArgument", error_text(error));
	return text;
}

static const char *refusal(const struct watch_stream *s, const struct watch *w)
{
	const enum error error = check_right(s->job.call, w);

	if (error) {
		refusal_note(REFUSED_RIGHT, s->job.call->conn, NULL);
		return reason_of(error);
	}
	if (!ends_above(w, w->wants.key))
		return "mvcc: watcher range is empty";
	if (w->id && tree_find(&s->watches, &w->id))
		return "mvcc: duplicate watch ID provided on the WatchStream";
	if (watch_bytes + watch_cost(w) > WATCH_BYTES_MAX) {
		refusal_note(REFUSED_WATCHES, s->job.call->conn, NULL);
		return "paxos-kv: too many watches";
	}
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
		n_watches++;
		go_on_at(w, w->next);
	}
	response_send(s);
}

static void watch_free(struct watch *w)
{
	set_state(w, INACTIVE);
	tree_remove(&w->stream->watches, &w->id);
	n_watches--;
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

/* E8: over JSON, the connection ends with its watch. */
static void send_denials(struct watch_stream *s)
{
	struct watch *w, *next;

	s->owes_denials = false;
	for (w = watch_by_id(s->watches.first); w; w = next) {
		next = watch_by_id(w->by_id.next);
		if (!w->denied)
			continue;
		refusal_note(REFUSED_RIGHT, s->job.call->conn, NULL);
		response_begin(w->id, revision());
		wire_uint(&response, F_WATCH_CANCELED, true);
		wire_bytes(&response, F_WATCH_REASON, text_bytes(reason_of(ERR_DENIED)));
		response_send(s);
		watch_free(w);
	}
	if (s->job.call->encoding == AS_JSON) {
		s->job.call->closes = true;
		call_fail(s->job.call, ERR_NONE);
	}
}

/* After Unavailable, etcd's Go client logs in and resumes. It takes the usual codes as final. */
static void end_refused(struct call *call, enum error error)
{
	const bool resumes = call->is_grpc && error != ERR_DENIED;

	refusal_note(REFUSED_RIGHT, call->conn, NULL);
	call->closes = true;
	call_end(call, resumes ? CODE_UNAVAILABLE : error_code(error), "%s", error_text(error));
	job_end(call);
}

/* U5. A client that must log in again needs a new stream, and so does one within a message. */
static void stream_recheck(struct job *job)
{
	struct watch_stream *s = container_of(job, struct watch_stream, job);
	enum error error;
	struct watch *w;

	for (w = watch_by_id(s->watches.first); w; w = watch_by_id(w->by_id.next)) {
		error = w->state == INACTIVE ? ERR_NONE : check_right(job->call, w);
		if (!error)
			continue;
		if (s->busy && w == TAILQ_FIRST(&s->behind))
			s->busy = job->call->owed || s->batch.follows_fragment;
		if (error != ERR_DENIED || (s->busy && w == TAILQ_FIRST(&s->behind)))
			return end_refused(job->call, error);
		set_state(w, INACTIVE);
		w->denied = true;
		s->owes_denials = true;
		job_wake(job);
	}
}

static void take_request(struct watch_stream *s, const Kv__Watch *r)
{
	if (r->is_case == KV__WATCH__IS_CREATE_REQUEST)
		create(s, r->create_request);
	else if (r->is_case == KV__WATCH__IS_CANCEL_REQUEST)
		cancel(s, r->cancel_request->watch_id);
	else if (r->is_case == KV__WATCH__IS_PROGRESS_REQUEST)
		s->owes_progress = true;
	pay_progress(s);
}

static void drop_request(struct watch_stream *s)
{
	struct request *r = STAILQ_FIRST(&s->requests);

	STAILQ_REMOVE_HEAD(&s->requests, link);
	arena_free(&r->arena);
	free(r);
	call_release(s->job.call);
}

static bool stream_step(struct job *job, struct answer *part, size_t room)
{
	struct watch_stream *s = container_of(job, struct watch_stream, job);

	if (!TAILQ_EMPTY(&s->behind))
		catch_up(TAILQ_FIRST(&s->behind), part, room);
	if (!s->busy && s->owes_denials)
		send_denials(s);
	while (!s->busy && !STAILQ_EMPTY(&s->requests)) {
		take_request(s, STAILQ_FIRST(&s->requests)->message);
		drop_request(s);
	}
	pay_progress(s);
	if (TAILQ_EMPTY(&s->behind))
		job_expect(job, 0);
	return !TAILQ_EMPTY(&s->behind);
}

static void stream_free(struct job *job)
{
	struct watch_stream *s = container_of(job, struct watch_stream, job);

	while (s->watches.first)
		watch_free(watch_by_id(s->watches.first));
	while (!STAILQ_EMPTY(&s->requests))
		drop_request(s);
	LIST_REMOVE(s, link);
	free(s);
}

static struct watch_stream *stream_open(struct call *call)
{
	struct watch_stream *s = allocate(sizeof(*s));

	s->job = (struct job){ .call = call, .step = stream_step, .free = stream_free };
	s->job.recheck = stream_recheck;
	s->job.sends_events = true;
	call->job = &s->job;
	s->watches.compare = compare_ids;
	s->progress_at = server.now + server.options.progress_interval;
	TAILQ_INIT(&s->behind);
	STAILQ_INIT(&s->requests);
	LIST_INSERT_HEAD(&streams, s, link);
	/* The connection must end now if its client has closed it while the request waited. */
	conn_touch(call->conn);
	return s;
}

void watch_serve(struct call *call, const void *request)
{
	struct watch_stream *s;
	struct request *r;

	if (server.store->state.importing)
		return call_fail(call, ERR_IMPORTING);
	s = call->job ? container_of(call->job, struct watch_stream, job) : stream_open(call);
	if (!s->busy && STAILQ_EMPTY(&s->requests))
		return take_request(s, request);
	r = allocate(sizeof(*r));
	r->message = wire_copy(&r->arena, request);
	STAILQ_INSERT_TAIL(&s->requests, r, link);
	call_hold(call);
}

void watches_resume(int64_t old_revision)
{
	struct watch_stream *s;
	struct watch *w;

	if (revision() < old_revision)
		return watches_end();
	for (s = LIST_FIRST(&streams); s; s = LIST_NEXT(s, link))
		for (w = watch_by_id(s->watches.first); w; w = watch_by_id(w->by_id.next))
			if (w->state == UP_TO_DATE)
				go_on_at(w, MAX(w->next, old_revision + 1));
}

/* E14: a client that resumes its watch learns that the revision is compacted. */
void watches_end(void)
{
	struct watch_stream *s;

	while ((s = LIST_FIRST(&streams))) {
		s->job.call->closes = true;
		call_fail(s->job.call, ERR_REPLACED);
		job_end(s->job.call);
	}
}

void watches_tick(void)
{
	struct watch_stream *s;
	struct watch *w;

	for (s = LIST_FIRST(&streams); s; s = LIST_NEXT(s, link)) {
		if (server.now < s->progress_at || s->busy)
			continue;
		s->progress_at = server.now + server.options.progress_interval;
		for (w = watch_by_id(s->watches.first); w; w = watch_by_id(w->by_id.next)) {
			if (w->progress && w->quiet && may_get_progress(w) &&
			    call_room(s->job.call)) {
				response_begin(w->id, revision());
				response_send(s);
			}
			w->quiet = true;
		}
	}
}

void watches_count(size_t *all, size_t *behind)
{
	*all = n_watches;
	*behind = n_behind;
}
