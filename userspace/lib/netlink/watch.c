// SPDX-License-Identifier: LGPL-2.1-or-later
/* Reads the state and the entries of a group through a channel, see watch.h. */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "access.h"
#include "nl.h"
#include "watch.h"

#define WATCH_RETRY	1000000	/* microseconds until the next attempt to open a watch */
#define RESTART_RETRY	20000	/* the same if the group is stopped, or reads its journal */
#define TURN_ENTRIES	1024	/* as many as a reader takes in one step */

/**
 * struct watch - a channel that reads a group
 * @channel: the channel
 * @name: name of the group; it belongs to the caller of watch_open()
 * @ended: the group was deleted
 * @cannot_turn: PAXOS_CHANNEL_TURN has failed. It does not wait then, so a loop would spin.
 * @lineage: watch_lineage() the status to which @known belongs, 0 = none
 * @known: the fields of the group that the channel does not tell
 * @offered: see watch_offer()
 * @fetched: the read of a turn whose entries are still in @entries, NULL = none
 * @entries: buffer for entries, with room for the longest
 */
struct watch {
	struct paxosnl_channel *channel;
	const char *name;
	bool ended;
	bool cannot_turn;
	uint32_t lineage;
	struct paxosnl_group known;
	const struct paxos_channel_status *offered;
	const struct paxos_channel_read *fetched;
	uint64_t entries[4 * PAXOS_VALUE_MAX / sizeof(uint64_t)];
};

/* Close the watch if there is one, and put off the next attempt to open one. Returns @error. */
int watch_fail(struct paxosnl *nl, int error)
{
	const bool restarts = error == -ENOENT || error == -ENOMEDIUM;

	if (nl->watch)
		watch_close(nl);
	nl->watch_at = nl_now() + (restarts ? RESTART_RETRY : WATCH_RETRY);
	return error;
}

/* Open a watch. @id is the group's id, which only a handle without a socket must give. */
int watch_open(struct paxosnl *nl, const char *name, uint32_t id)
{
	struct paxosnl_channel *channel;
	const int rc = paxosnl_channel_open_rights(nl, name, PAXOS_CHANNEL_MAY_READ, &channel);

	if (rc)
		return watch_fail(nl, rc);
	nl->watch = malloc(sizeof(*nl->watch));
	if (!nl->watch) {
		paxosnl_channel_close(channel);
		return watch_fail(nl, nl_error(nl, -ENOMEM, NULL));
	}
	/* The pages of the buffer take no memory until they are used. */
	memset(nl->watch, 0, offsetof(struct watch, entries));
	nl->watches++;
	nl->watch->channel = channel;
	nl->watch->name = name;
	nl->watch->known = (struct paxosnl_group){ .id = id, .name = name };
	return 0;
}

void watch_close(struct paxosnl *nl)
{
	if (nl->watch)
		paxosnl_channel_close(nl->watch->channel);
	free(nl->watch);
	nl->watch = NULL;
	access_drop_ended(nl);
}

int watch_fd(const struct paxosnl *nl)
{
	return nl->watch ? paxosnl_channel_fd(nl->watch->channel) : -1;
}

/* If so, close the watch soon: its descriptor stays readable, and keeps the module loaded. */
bool watch_has_ended(const struct paxosnl *nl)
{
	return nl->watch && nl->watch->ended;
}

/* Open a watch or replace an ended one, unless the last attempt has failed a moment ago. */
void watch_keep(struct paxosnl *nl, const char *name)
{
	if (watch_has_ended(nl))
		watch_close(nl);
	if (!nl->watch && nl_now() >= nl->watch_at)
		watch_open(nl, name, 0);
}

static int watch_call(struct paxosnl *nl, unsigned int request, struct paxos_channel_call *call)
{
	struct watch *w = nl->watch;
	const int rc = paxosnl_channel_call(w->channel, request, call);

	w->fetched = NULL;
	if (!rc)
		return 0;
	w->ended |= rc == -ENODEV;
	return channel_refused(nl, w->channel, rc);
}

int watch_status(struct paxosnl *nl, uint32_t flags, struct paxos_channel_status *status)
{
	*status = (struct paxos_channel_status){ .call.size = sizeof(*status), .flags = flags };
	return watch_call(nl, PAXOS_CHANNEL_STATUS, &status->call);
}

/*
 * Make the descriptor readable at the group's next change, so call this before reading the group.
 * Returns false if the group has changed since the last call, or if there is no watch.
 */
bool watch_arm(struct paxosnl *nl)
{
	struct paxos_channel_status s;

	return nl->watch && !watch_status(nl, PAXOS_CHANNEL_CLEAR | PAXOS_CHANNEL_WATCH, &s) &&
	       !(s.state & PAXOS_CHANNEL_NEWS);
}

/* Like watch_arm(), but values wake the caller only as they fill the log. */
bool watch_arm_use(struct paxosnl *nl)
{
	const uint32_t flags = PAXOS_CHANNEL_CLEAR | PAXOS_CHANNEL_WATCH_USE;
	struct paxos_channel_status s;

	return nl->watch && !watch_status(nl, flags, &s);
}

/* Let the next watch_group() use a status that the caller has just got. NULL ends the offer. */
void watch_offer(struct paxosnl *nl, const struct paxos_channel_status *status)
{
	if (nl->watch)
		nl->watch->offered = status;
}

bool watch_can_turn(const struct paxosnl *nl)
{
	return nl->watch && !nl->watch->ended && !nl->watch->cannot_turn;
}

/*
 * Make a turn, and keep its entries for watch_entries(). @t must be valid until watch_end_turn().
 * The caller repeats the failed parts as single calls, which report the errors.
 */
int watch_turn(struct paxosnl *nl, struct paxos_channel_turn *t)
{
	struct watch *w = nl->watch;
	int rc;

	t->call.size = sizeof(*t);
	t->read.call.size = sizeof(t->read);
	t->read.entries = (uintptr_t)w->entries;
	t->read.length = sizeof(w->entries);
	t->read.max_entries = TURN_ENTRIES;
	rc = paxosnl_channel_call(w->channel, PAXOS_CHANNEL_TURN, &t->call);
	if (rc)
		t->failed = t->parts;
	w->cannot_turn = rc && rc != -EINTR;
	w->fetched = t->read.n_entries && !(t->failed & PAXOS_TURN_READ) ? &t->read : NULL;
	return rc;
}

void watch_end_turn(struct paxosnl *nl)
{
	if (nl->watch)
		nl->watch->fetched = NULL;
}

/* Begin a barrier if *@number is 0, and otherwise drop that barrier. */
int watch_barrier(struct paxosnl *nl, uint64_t *number)
{
	struct paxos_channel_barrier b = { .call.size = sizeof(b), .number = *number };
	const int rc = watch_call(nl, PAXOS_CHANNEL_BARRIER, &b.call);

	*number = b.number;
	return rc;
}

static struct watch *watch_of(const struct paxosnl *nl, const char *name)
{
	struct watch *w = nl->watch;

	return w && !w->ended && !strcmp(w->name, name) ? w : NULL;
}

/* Without a watch, this opens a channel for the one call. */
static int watch_ask(struct paxosnl *nl, const char *name, unsigned int request,
		     struct paxos_channel_call *call)
{
	struct paxosnl_channel *channel;
	int rc;

	if (watch_of(nl, name))
		return watch_call(nl, request, call);
	rc = paxosnl_channel_open_rights(nl, name, PAXOS_CHANNEL_MAY_READ, &channel);
	if (rc)
		return rc;
	rc = paxosnl_channel_call(channel, request, call);
	if (rc)
		rc = channel_refused(nl, channel, rc);
	paxosnl_channel_close(channel);
	return rc;
}

int watch_roster(struct paxosnl *nl, const char *name, struct paxos_channel_roster *roster)
{
	*roster = (struct paxos_channel_roster){ .call.size = sizeof(*roster) };
	return watch_ask(nl, name, PAXOS_CHANNEL_ROSTER, &roster->call);
}

int watch_journal(struct paxosnl *nl, const char *name, struct paxos_channel_journal *journal)
{
	*journal = (struct paxos_channel_journal){ .call.size = sizeof(*journal) };
	return watch_ask(nl, name, PAXOS_CHANNEL_JOURNAL, &journal->call);
}

/* This opens no channel, so it does not wait for the service. */
int watch_scrub(struct paxosnl *nl, struct paxos_channel_scrub *scrub)
{
	*scrub = (struct paxos_channel_scrub){ .call.size = sizeof(*scrub) };
	if (!nl->watch)
		return -ENODEV;
	return paxosnl_channel_call(nl->watch->channel, PAXOS_CHANNEL_SCRUB, &scrub->call);
}

/* Like paxosnl_barrier(). This opens a missing watch. The watch must have no other barriers. */
int watch_sync(struct paxosnl *nl, const char *name, uint32_t timeout, uint64_t *instance)
{
	const uint64_t end = nl_now() / 1000 + timeout;
	struct paxos_channel_status s;
	uint64_t number = 0, now;
	int rc = nl->watch ? 0 : watch_open(nl, name, 0);
	struct pollfd fd = { watch_fd(nl), POLLIN };

	if (rc)
		return rc;
	rc = watch_barrier(nl, &number);
	while (!rc && !(rc = watch_status(nl, PAXOS_CHANNEL_CLEAR, &s)) && s.barrier < number) {
		now = nl_now() / 1000;
		if (now >= end)
			rc = watch_barrier(nl, &number) ? :
			     nl_error(nl, -ETIME, "no leader confirmed the barrier in time");
		else
			poll(&fd, 1, (int)MIN(end - now, 1000));
	}
	if (!rc)
		*instance = s.barrier_instance;
	return rc;
}

/* Get a number that changes whenever the identity or the incarnation of a running group does. */
uint32_t watch_lineage(const struct paxos_channel_status *s)
{
	return s->state & PAXOS_CHANNEL_JOINED ? 2u + s->recoveries : 1;
}

/*
 * A channel does not tell the secrets of its group, so get them from netlink. The status before and
 * after the request shows that they belong to the channel's group, and not to a successor.
 */
static int watch_learn(struct paxosnl *nl, uint32_t lineage, struct paxosnl_group *g)
{
	struct watch *w = nl->watch;
	const int rc = paxosnl_group_get(nl, w->name, g);
	struct paxos_channel_status after;

	if (rc || watch_status(nl, 0, &after) || watch_lineage(&after) != lineage)
		return rc;
	w->lineage = lineage;
	w->known.id = g->id;
	w->known.boot = g->boot;
	w->known.has_incarnation = g->has_incarnation;
	memcpy(w->known.identity, g->identity, sizeof(g->identity));
	memcpy(w->known.incarnation, g->incarnation, sizeof(g->incarnation));
	return 0;
}

void watch_describe(struct paxosnl *nl, struct paxosnl_group *g, const struct paxosnl_group *known,
		    const struct paxos_channel_status *s)
{
	nl->diverged = s->state & PAXOS_CHANNEL_DIVERGED;
	*g = *known;
	g->has_identity = s->state & PAXOS_CHANNEL_JOINED;
	g->needs_snapshot = s->state & PAXOS_CHANNEL_NEEDS_SNAPSHOT;
	g->node = s->node;
	g->trim_policy = s->trim_policy;
	g->keep = s->keep;
	g->prefix = s->prefix;
	g->trim = s->trim;
	g->closed = s->closed;
	g->locked = s->locked;
	g->horizon = s->horizon;
	g->log_used = s->log_used;
	g->log_size = s->log_size;
}

/*
 * Like paxosnl_group_get(). But only id, name, identity, incarnation, boot and the fields of
 * struct paxos_channel_status are valid. A handle that goes through the service gets aliases for
 * identity and incarnation, and one that was made from a descriptor gets zeros.
 */
int watch_group(struct paxosnl *nl, const char *name, struct paxosnl_group *g)
{
	struct watch *w = watch_of(nl, name);
	struct paxos_channel_status s;

	if (w && w->offered)
		s = *w->offered;
	else if (!w || watch_status(nl, 0, &s))
		return paxosnl_group_get(nl, name, g);
	w->offered = NULL;
	if (w->lineage != watch_lineage(&s) && !nl_mode(nl)->bound)
		return watch_learn(nl, watch_lineage(&s), g);
	watch_describe(nl, g, &w->known, &s);
	return 0;
}

static struct paxos_channel_read watch_read_from(const struct watch *w, uint64_t from)
{
	return (struct paxos_channel_read){
		.call.size = sizeof(struct paxos_channel_read), .from = from,
		.entries = (uintptr_t)w->entries, .length = sizeof(w->entries), .max_entries = 1,
	};
}

static int watch_read_hash(struct paxosnl *nl, uint64_t instance, uint64_t *hash)
{
	const struct paxos_channel_entry *e = (const void *)nl->watch->entries;
	struct paxos_channel_read r = watch_read_from(nl->watch, instance);
	const int rc = watch_call(nl, PAXOS_CHANNEL_READ, &r.call);

	if (rc == -ERANGE && r.trim == instance)
		*hash = r.trim_hash;
	else if (!rc && r.n_entries && e->instance == instance)
		*hash = e->hash;
	return rc == -ERANGE ? 0 : rc;
}

static int watch_hash_cb(const struct paxosnl_entry *entry, void *data)
{
	struct paxosnl_entry *wanted = data;

	if (entry->instance == wanted->instance)
		wanted->hash = entry->hash;
	return 0;
}

/* Get the running hash at @instance. *@hash becomes 0 if the log does not include the instance. */
int watch_hash(struct paxosnl *nl, const char *name, uint64_t instance, uint64_t *hash)
{
	struct paxosnl_entry wanted = { .instance = instance };
	const int rc = watch_of(nl, name) ? watch_read_hash(nl, instance, &wanted.hash) :
		       paxosnl_entry_dump(nl, name, instance, instance, watch_hash_cb, &wanted);

	*hash = wanted.hash;
	return rc;
}

/*
 * Check that the log has this running hash at @instance. Returns -ESTALE if not, and also if the
 * log does not include the instance.
 */
int watch_check_hash(struct paxosnl *nl, uint64_t instance, uint64_t hash)
{
	uint64_t found = 0;
	const int rc = nl->watch ? watch_read_hash(nl, instance, &found) : nl_need_socket(nl);

	if (rc || !nl->watch || (found && found == hash))
		return rc;
	return nl_error(nl, -ESTALE, "the snapshot does not fit this node's log");
}

/* Pass the entries of a read up to @last to @cb, and move @r->from behind them. */
static int watch_deliver(struct paxos_channel_read *r, uint64_t last, bool skims,
			 struct paxosnl_entry *entry, paxosnl_entry_cb cb, void *data)
{
	const struct paxos_channel_entry *e = (const void *)(uintptr_t)r->entries;
	uint32_t i, length;
	int rc = 0;

	for (i = 0; !rc && i < r->n_entries; i++) {
		r->from = e->instance + 1;
		if (e->instance > last)
			break;
		entry->instance = e->instance;
		entry->previous = e->previous;
		entry->client = e->client;
		entry->sequence = e->sequence;
		entry->digest = e->digest;
		entry->hash = e->hash;
		entry->kind = e->kind;
		entry->length = e->length;
		entry->value = (const char *)e + e->size;
		if (skims && e->kind == PAXOS_KIND_VALUE) {
			e = entry->value;
			entry->value = NULL;
		} else {
			length = e->length;
			if (skims && e->kind == PAXOS_KIND_TOPIC && length)
				length = MIN(length, 1u + *(const uint8_t *)entry->value);
			e = (const void *)((const char *)entry->value + (length + 7) / 8 * 8);
		}
		rc = cb(entry, data);
		entry->trimmed = 0;
	}
	return rc;
}

static int watch_fetch(struct paxosnl *nl, struct paxos_channel_read *r, uint64_t last, bool skims)
{
	const struct paxos_channel_read *fetched = nl->watch->fetched;

	/* A caller that wants more than the turn has seen may know of later entries. */
	if (skims || !fetched || fetched->from != r->from || fetched->prefix < last)
		return watch_call(nl, skims ? PAXOS_CHANNEL_SKIM : PAXOS_CHANNEL_READ, &r->call);
	*r = *fetched;
	return 0;
}

static int watch_read(struct paxosnl *nl, const char *name, uint64_t from, uint64_t upto,
		      bool skims, paxosnl_entry_cb cb, void *data)
{
	struct watch *w = watch_of(nl, name);
	uint64_t last = upto && upto < INT64_MAX ? upto : INT64_MAX;
	const struct paxos_channel_entry *first;
	struct paxos_channel_read r;
	struct paxosnl_entry entry;
	struct paxosnl_group g;
	int rc;

	if (!w)
		return paxosnl_entry_dump(nl, name, from, upto, cb, data);
	rc = w->known.id || w->lineage ? 0 : watch_group(nl, name, &g);
	entry = (struct paxosnl_entry){ .group_id = w->known.id, .group = w->name };
	first = (const void *)w->entries;
	for (r = watch_read_from(w, from); !rc && r.from <= last;) {
		r.max_entries = (uint32_t)MIN(last - r.from + 1, UINT32_MAX);
		rc = watch_fetch(nl, &r, last, skims);
		if (!rc && r.n_entries && r.from == from)
			last += first->instance - from;
		/* Stop at the first prefix, because it may rise faster than @cb takes entries. */
		last = MIN(last, r.prefix);
		if (rc == -ERANGE) {
			entry.trimmed = r.trim;
			r.from = r.trim + 1;
			rc = 0;
			continue;
		}
		if (rc || !r.n_entries)
			break;
		rc = watch_deliver(&r, last, skims, &entry, cb, data);
	}
	if (rc || !entry.trimmed)
		return rc;
	return cb(&(struct paxosnl_entry){ entry.group_id, w->name, .trimmed = entry.trimmed },
		  data);
}

/*
 * Like paxosnl_entry_dump(), which also moves a range that begins in the gap of a recovery. But a
 * change of the membership may lack its seats, see struct paxos_channel_entry.
 */
int watch_entries(struct paxosnl *nl, const char *name, uint64_t from, uint64_t upto,
		  paxosnl_entry_cb cb, void *data)
{
	return watch_read(nl, name, from, upto, false, cb, data);
}

/* Like watch_entries(), but an application's value may be NULL, or end after its topic. */
int watch_skim(struct paxosnl *nl, const char *name, uint64_t from, uint64_t upto,
	       paxosnl_entry_cb cb, void *data)
{
	return watch_read(nl, name, from, upto, true, cb, data);
}

/* Like watch_entries(), with a watch for this call alone. The handle's own may have ended. */
int watch_entries_once(struct paxosnl *nl, const char *name, uint64_t from, uint64_t upto,
		       paxosnl_entry_cb cb, void *data)
{
	struct watch *own = nl->watch;
	int rc;

	nl->watch = NULL;
	rc = watch_open(nl, name, 0) ? : watch_entries(nl, name, from, upto, cb, data);
	watch_close(nl);
	nl->watch = own;
	return rc;
}
