// SPDX-License-Identifier: GPL-2.0
/*
 * Lock, Campaign, and the methods that change their keys. All are ordinary entries of the log. A
 * claim puts the key "NAME/LEASE", and then waits until no older candidate is left.
 *
 * The key of a client that gives up is deleted. That entry may be late, while the client has asked
 * another server again. So each claim writes the key, and a deletion is void after a later write.
 * A Put may be late too, so only the claim that has created the key deletes it.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "waits.h"

#define SESSION_TTL	60	/* of the lease for a request that names none */
#define LOCK_NAME_MAX	(4 * KIB)	/* a key's deletion is queued with the renewals */

struct claim {
	struct job job;		/* without a call, the client is gone */
	struct search search;
	struct wait own, ahead;	/* for its own key, and for the candidate before it */

	LIST_ENTRY(claim) link;	/* in @leaving */
	struct buffer key, value;
	int64_t lease;
	int64_t written;	/* the revision of its Put, 0 = there was none */
	bool is_campaign;
	bool names_lease;	/* the client has chosen it, so a repeated call has the same key */
	bool in_log;		/* a command of it has no outcome yet */
	bool in_barrier;
	bool has_waited;
	bool owns_key;		/* the key must go if the client does */
};

/* A Txn with one compare, and one operation for each of its results. */
struct guarded {
	Kv__Entry entry;
	Kv__Txn txn;
	Kv__Compare compare;
	Kv__Op ops[2];
	Kv__Compare *compares[1];
	Kv__Op *branches[2];
};

/* Claims whose keys could not be deleted yet. */
static LIST_HEAD(, claim) leaving;

static struct ProtobufCBinaryData data_of(const struct buffer *b)
{
	return (struct ProtobufCBinaryData){ b->length, b->data };
}

/* The first operation runs if the key was created at @revision. The second is not in use yet. */
static void guard(struct guarded *g, struct ProtobufCBinaryData key, int64_t revision)
{
	*g = (struct guarded){
		KV__ENTRY__INIT, KV__TXN__INIT, KV__COMPARE__INIT, { KV__OP__INIT, KV__OP__INIT },
		{ &g->compare }, { &g->ops[0], &g->ops[1] },
	};
	g->entry.is_case = KV__ENTRY__IS_TXN;
	g->entry.txn = &g->txn;
	g->txn.n_compare = 1;
	g->txn.compare = g->compares;
	g->txn.n_success = 1;
	g->txn.success = g->branches;
	g->txn.failure = g->branches + 1;
	g->compare.key = key;
	g->compare.target = KV__COMPARE__TARGET__CREATE;
	g->compare.with_case = KV__COMPARE__WITH_CREATE_REVISION;
	g->compare.create_revision = revision;
}

static void op_put(Kv__Op *op, Kv__Put *put)
{
	op->is_case = KV__OP__IS_REQUEST_PUT;
	op->request_put = put;
}

static void op_delete(Kv__Op *op, Kv__Delete *delete, struct ProtobufCBinaryData key)
{
	kv__delete__init(delete);
	delete->key = key;
	op->is_case = KV__OP__IS_REQUEST_DELETE_RANGE;
	op->request_delete_range = delete;
}

static void submit(struct call *call, const Kv__Entry *entry, outcome_cb then, void *data)
{
	const enum error error = check_entry(entry);

	if (error)
		then(call, error, data);
	else
		command_add_then(call, entry, then, data);
}

static bool was_created_at(struct bytes key, int64_t revision)
{
	const struct key *k = key_find(server.store, key);

	return k && k->version && k->created == revision;
}

static void claim_destroy(struct claim *c)
{
	search_free(&c->search);
	buffer_free(&c->key);
	buffer_free(&c->value);
	free(c);
}

static void left(struct call *call, enum error error, void *claim)
{
	struct claim *c = claim;

	(void)call;
	if (error == ERR_TIMEOUT || error == ERR_FORMAT)
		LIST_INSERT_HEAD(&leaving, c, link);
	else
		claim_destroy(c);
}

static void leave(struct claim *c)
{
	Kv__Delete delete;
	struct guarded g;

	if (!c->owns_key)
		return claim_destroy(c);
	guard(&g, data_of(&c->key), c->written);
	g.compare.target = KV__COMPARE__TARGET__MOD;
	g.compare.with_case = KV__COMPARE__WITH_MOD_REVISION;
	op_delete(&g.ops[0], &delete, data_of(&c->key));
	submit(NULL, &g.entry, left, c);
}

static void claim_free(struct job *job)
{
	struct claim *c = container_of(job, struct claim, job);

	job->call = NULL;
	wait_end(&c->own);
	wait_end(&c->ahead);
	scan_close(&c->search.scan);
	if (!c->in_log)
		leave(c);
}

static void grant(struct claim *c)
{
	struct buffer *out = &answer_begin()->bytes;
	Kv__CampaignResponse campaign = KV__CAMPAIGN_RESPONSE__INIT;
	Kv__LockResponse lock = KV__LOCK_RESPONSE__INIT;
	Kv__LeaderKey leader = KV__LEADER_KEY__INIT;

	leader.name = (struct ProtobufCBinaryData){
		search_span(&c->search).key.length - 1, c->search.span.data,
	};
	leader.key = data_of(&c->key);
	leader.rev = c->search.before;
	leader.lease = c->lease;
	campaign.leader = &leader;
	lock.key = leader.key;
	header_add(out, c->has_waited && !c->is_campaign ? server.store->state.revision :
							   c->written);
	wire_pack(out, c->is_campaign ? (void *)&campaign : &lock);
	c->owns_key = false;
	call_send(c->job.call, buffer_bytes(out));
}

/* U5 */
static enum error claim_check_rights(const struct claim *c)
{
	return call_may(c->job.call, search_span(&c->search), RIGHT_READ) ? :
	       call_may(c->job.call, (struct span){ buffer_bytes(&c->key) }, RIGHT_WRITE);
}

static enum error claim_check(const struct claim *c)
{
	enum error error = server.serving ? scan_check(&c->search.scan, server.store) :
					    ERR_REPLACED;

	if (!error || error == ERR_COMPACTED)
		error = claim_check_rights(c);
	if (error)
		return error;
	if (was_created_at(buffer_bytes(&c->key), c->search.before))
		return ERR_NONE;
	return c->is_campaign ? ERR_NOT_LEADER : ERR_SESSION;
}

static void confirmed(struct call *call, const void *claim)
{
	const enum error error = claim_check(claim);

	if (error)
		candidate_fail(call, error);
	else
		grant((struct claim *)claim);
}

/* No candidate can come before a key that exists. So it suffices to see each older one go. */
static bool claim_step(struct job *job, struct answer *part, size_t room)
{
	struct claim *c = container_of(job, struct claim, job);
	struct search *s = &c->search;
	struct arena none = { NULL };
	enum error error;

	(void)room;
	if (!c->written || c->in_barrier)
		return false;
	wait_end(&c->own);
	wait_end(&c->ahead);
	error = claim_check(c);
	if (error) {
		/* The client will ask again, and its key keeps its place. */
		c->owns_key &= error != ERR_REPLACED || !c->names_lease;
		candidate_fail(job->call, error);
		return false;
	}
	if (!s->scan.done && search_step(s, part))
		search_begin(s, server.store->state.revision);
	if (!s->scan.done)
		return true;
	hold_drop(&s->scan.hold);
	if (s->found.length && !was_created_at(buffer_bytes(&s->found), s->created)) {
		search_begin(s, server.store->state.revision);
		return true;
	}
	if (s->found.length) {
		c->has_waited = true;
		wait_begin(&c->own, job, buffer_bytes(&c->key));
		wait_begin(&c->ahead, job, buffer_bytes(&s->found));
		job->call->lasts = true;
		conn_touch(job->call->conn);
	} else if (c->has_waited) {
		/* E4: this server may be far behind, and the lease may have ended since. */
		c->in_barrier = true;
		read_add(job->call, &none, c, true, confirmed, NULL);
	} else {
		grant(c);
	}
	return false;
}

/* Returns false if the claim does not go on. */
static bool take_outcome(struct claim *c, enum error error)
{
	c->in_log = false;
	if (!c->job.call) {
		leave(c);
		return false;
	}
	if (error)
		candidate_fail(c->job.call, error);
	return !c->job.call->ended;
}

static void key_written(struct call *call, enum error error, void *claim)
{
	struct claim *c = claim;
	const struct key *k = error ? NULL : key_find(server.store, buffer_bytes(&c->key));

	(void)call;
	buffer_free(&c->value);
	if (k) {
		c->written = server.store->state.revision;
		c->search.before = k->created;
		c->owns_key = k->created == c->written;
	}
	if (!take_outcome(c, error))
		return;
	search_begin(&c->search, c->written);
	job_wake(&c->job);
}

static void write_key(struct claim *c)
{
	const uint64_t id = (uint64_t)c->lease;
	Kv__Put first = KV__PUT__INIT, again;
	struct guarded g;

	buffer_set(&c->key, search_span(&c->search).key);
	buffer_print(&c->key, "%s%" PRIx64, c->lease < 0 ? "-" : "", c->lease < 0 ? -id : id);
	first.key = data_of(&c->key);
	first.value = data_of(&c->value);
	first.lease = c->lease;
	again = first;
	again.ignore_value = true;
	guard(&g, first.key, 0);
	op_put(&g.ops[0], &first);
	op_put(&g.ops[1], &again);
	g.txn.n_failure = 1;
	/* A campaign replaces the value of its key, and a lock keeps it. */
	if (c->is_campaign) {
		g.entry.is_case = KV__ENTRY__IS_PUT;
		g.entry.put = &first;
	}
	c->in_log = true;
	submit(c->job.call, &g.entry, key_written, c);
}

static void lease_granted(struct call *call, enum error error, void *claim)
{
	(void)call;
	if (take_outcome(claim, error))
		write_key(claim);
}

static void claim_begin(struct call *call, const Kv__Campaign *request, bool is_campaign)
{
	struct claim *c = allocate(sizeof(*c));
	Kv__Entry entry = KV__ENTRY__INIT;
	Kv__Grant lease = KV__GRANT__INIT;

	c->job = (struct job){
		.call = call, .step = claim_step, .free = claim_free, .recheck = job_wake,
	};
	call->job = &c->job;
	c->is_campaign = is_campaign;
	c->names_lease = request->lease;
	c->lease = request->lease ? : (int64_t)random_id();
	if (request->name.len > LOCK_NAME_MAX)
		return candidate_fail(call, ERR_TOO_LARGE);
	if (!search_init(&c->search, bytes_of(request->name)))
		return candidate_fail(call, ERR_BUSY);
	buffer_set(&c->value, bytes_of(request->value));
	if (request->lease)
		return write_key(c);
	lease.id = c->lease;
	lease.ttl = SESSION_TTL;
	entry.is_case = KV__ENTRY__IS_GRANT;
	entry.grant = &lease;
	c->in_log = true;
	submit(call, &entry, lease_granted, c);
}

void lock_serve(struct call *call, const void *request)
{
	Kv__Campaign claim = KV__CAMPAIGN__INIT;

	claim.name = ((const Kv__Lock *)request)->name;
	claim.lease = ((const Kv__Lock *)request)->lease;
	claim_begin(call, &claim, false);
}

void campaign_serve(struct call *call, const void *request)
{
	claim_begin(call, request, true);
}

static void send_header(struct call *call, enum error error, void *unused)
{
	(void)unused;
	if (!call)
		return;
	if (error)
		return candidate_fail(call, error);
	answer_begin();
	answer_send(call, ERR_NONE);
}

void unlock_serve(struct call *call, const void *request)
{
	Kv__Delete delete = KV__DELETE__INIT;
	Kv__Entry entry = KV__ENTRY__INIT;

	delete.key = ((const Kv__Unlock *)request)->key;
	entry.is_case = KV__ENTRY__IS_DELETE_RANGE;
	entry.delete_range = &delete;
	submit(call, &entry, send_header, NULL);
}

void resign_serve(struct call *call, const void *request)
{
	const Kv__LeaderKey *leader = ((const Kv__Resign *)request)->leader;
	Kv__Delete delete;
	struct guarded g;

	if (!leader)
		return candidate_fail(call, ERR_NO_LEADER_KEY);
	guard(&g, leader->key, leader->rev);
	op_delete(&g.ops[0], &delete, leader->key);
	submit(call, &g.entry, send_header, NULL);
}

/* The leader's key, as a Proclaim has named it. */
struct named {
	int64_t created;
	struct buffer key;
};

static void proclaimed(struct call *call, enum error error, void *named)
{
	struct named *n = named;

	if (!error && !was_created_at(buffer_bytes(&n->key), n->created))
		error = ERR_NOT_LEADER;
	send_header(call, error, NULL);
	buffer_free(&n->key);
	free(n);
}

void proclaim_serve(struct call *call, const void *request)
{
	const Kv__Proclaim *r = request;
	Kv__Put put = KV__PUT__INIT;
	struct guarded g;
	struct named *n;

	if (!r->leader)
		return candidate_fail(call, ERR_NO_LEADER_KEY);
	/* The compare would hold for a missing key. */
	if (!r->leader->rev && r->leader->key.len)
		return candidate_fail(call, ERR_NOT_LEADER);
	n = allocate(sizeof(*n));
	n->created = r->leader->rev;
	buffer_set(&n->key, bytes_of(r->leader->key));
	put.key = r->leader->key;
	put.value = r->value;
	put.lease = r->leader->lease;
	put.ignore_lease = !put.lease;
	guard(&g, put.key, n->created);
	op_put(&g.ops[0], &put);
	submit(call, &g.entry, proclaimed, n);
}

static void each_leaving(void (*cb)(struct claim *c))
{
	struct claim *c;

	while ((c = LIST_FIRST(&leaving))) {
		LIST_REMOVE(c, link);
		cb(c);
	}
}

void locks_tick(void)
{
	each_leaving(leave);
}

void locks_close(void)
{
	each_leaving(claim_destroy);
}
