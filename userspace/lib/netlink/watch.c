// SPDX-License-Identifier: GPL-2.0
/* Reads the state and the entries of a group through a channel, see watch.h. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "nl.h"
#include "watch.h"

/**
 * struct watch - a channel that reads a group
 * @channel: the channel
 * @name: name of the group; it belongs to the caller of watch_open()
 * @ended: the group was deleted
 * @lineage: lineage_of() the status to which @known belongs, 0 = none
 * @known: the fields of the group that the channel does not tell
 * @entries: buffer for entries, with room for the longest
 */
struct watch {
	struct paxosnl_channel *channel;
	const char *name;
	bool ended;
	uint32_t lineage;
	struct paxosnl_group known;
	uint64_t entries[4 * PAXOS_VALUE_MAX / sizeof(uint64_t)];
};

/* Returns -EINVAL if the module has no channels that read. */
int watch_open(struct paxosnl *nl, const char *name)
{
	struct paxosnl_channel *channel;
	const int rc = paxosnl_channel_open_rights(nl, name, PAXOS_CHANNEL_MAY_READ, &channel);

	if (rc)
		return rc;
	nl->watch = calloc(1, sizeof(*nl->watch));
	if (!nl->watch) {
		paxosnl_channel_close(channel);
		return nl_error(nl, -ENOMEM, NULL);
	}
	nl->watch->channel = channel;
	nl->watch->name = name;
	return 0;
}

void watch_close(struct paxosnl *nl)
{
	if (nl->watch)
		paxosnl_channel_close(nl->watch->channel);
	free(nl->watch);
	nl->watch = NULL;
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

static int watch_call(struct paxosnl *nl, unsigned int request, struct paxos_channel_call *call)
{
	struct watch *w = nl->watch;
	const int rc = paxosnl_channel_call(w->channel, request, call);

	if (!rc)
		return 0;
	w->ended |= rc == -ENODEV;
	/* Programs get the same error as from netlink. */
	nl_error(nl, w->ended ? -ENOENT : rc, paxosnl_channel_error(w->channel));
	nl->refused = true;
	return w->ended ? -ENOENT : rc;
}

int watch_status(struct paxosnl *nl, uint32_t flags, struct paxos_channel_status *status)
{
	*status = (struct paxos_channel_status){ .call.size = sizeof(*status), .flags = flags };
	return watch_call(nl, PAXOS_CHANNEL_STATUS, &status->call);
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

/* Get a number that changes whenever the identity or the incarnation of a running group does. */
static uint32_t lineage_of(const struct paxos_channel_status *s)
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

	if (rc || watch_status(nl, 0, &after) || lineage_of(&after) != lineage)
		return rc;
	w->lineage = lineage;
	w->known = (struct paxosnl_group){
		.id = g->id, .name = w->name, .has_identity = g->has_identity,
		.has_incarnation = g->has_incarnation,
	};
	memcpy(w->known.identity, g->identity, sizeof(g->identity));
	memcpy(w->known.incarnation, g->incarnation, sizeof(g->incarnation));
	return 0;
}

/*
 * Like paxosnl_group_get(). But only id, name, identity, incarnation and the fields of
 * struct paxos_channel_status are valid.
 */
int watch_group(struct paxosnl *nl, const char *name, struct paxosnl_group *g)
{
	const struct watch *w = watch_of(nl, name);
	struct paxos_channel_status s;

	if (!w || watch_status(nl, 0, &s))
		return paxosnl_group_get(nl, name, g);
	if (w->lineage != lineage_of(&s))
		return watch_learn(nl, lineage_of(&s), g);
	*g = w->known;
	g->needs_snapshot = s.state & PAXOS_CHANNEL_NEEDS_SNAPSHOT;
	g->node = s.node;
	g->trim_policy = s.trim_policy;
	g->keep = s.keep;
	g->prefix = s.prefix;
	g->trim = s.trim;
	g->closed = s.closed;
	g->locked = s.locked;
	g->horizon = s.horizon;
	g->log_used = s.log_used;
	g->log_size = s.log_size;
	return 0;
}

/* Pass the entries of a read to @cb, and move @r->from behind them. */
static int watch_deliver(const struct watch *w, struct paxos_channel_read *r, paxosnl_entry_cb cb,
			 void *data)
{
	struct paxosnl_entry entry = { .group_id = w->known.id, .group = w->name };
	const struct paxos_channel_entry *e = (const void *)w->entries;
	uint32_t i;
	int rc = 0;

	for (i = 0; !rc && i < r->n_entries; i++) {
		entry.instance = e->instance;
		entry.previous = e->previous;
		entry.client = e->client;
		entry.sequence = e->sequence;
		entry.digest = e->digest;
		entry.hash = e->hash;
		entry.kind = e->kind;
		entry.length = e->length;
		entry.value = (const char *)e + e->size;
		r->from = e->instance + 1;
		e = (const void *)((const char *)entry.value + (e->length + 7) / 8 * 8);
		rc = cb(&entry, data);
	}
	return rc;
}

/*
 * Like paxosnl_entry_dump(), but it ends at trimmed entries: @cb gets only the trim point. If a
 * recovery has skipped instances of the range, as many entries above @upto may come in their place.
 */
int watch_entries(struct paxosnl *nl, const char *name, uint64_t from, uint64_t upto,
		  paxosnl_entry_cb cb, void *data)
{
	const struct watch *w = watch_of(nl, name);
	struct paxos_channel_read r = { .call.size = sizeof(r), .from = from };
	uint64_t last = upto ? : UINT64_MAX - 1;
	int rc = 0;

	if (!w || !w->lineage)
		return paxosnl_entry_dump(nl, name, from, upto, cb, data);
	r.entries = (uintptr_t)w->entries;
	r.length = sizeof(w->entries);
	while (!rc && r.from <= last) {
		r.max_entries = (uint32_t)MIN(last - r.from + 1, UINT32_MAX);
		rc = watch_call(nl, PAXOS_CHANNEL_READ, &r.call);
		if (rc == -ERANGE)
			return cb(&(struct paxosnl_entry){ .trimmed = r.trim }, data) ? : rc;
		/* Stop at the first prefix, because it may rise faster than @cb takes entries. */
		last = MIN(last, r.prefix);
		rc = rc ? : watch_deliver(w, &r, cb, data);
		if (!r.n_entries)
			break;
	}
	return rc;
}
