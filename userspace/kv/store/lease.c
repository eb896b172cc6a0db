// SPDX-License-Identifier: GPL-2.0
/* Leases. The store knows no time: a lease ends when an entry says so. */
#include <stdlib.h>

#include "store.h"

static int lease_compare(const void *id, const struct node *n)
{
	return number_compare(*(const int64_t *)id, container_of(n, struct lease, node)->id);
}

void leases_init(struct store *s)
{
	s->leases.compare = lease_compare;
}

static void forget_verdicts(struct lease *l)
{
	free(l->verdicts);
	l->verdicts = NULL;
}

void lease_clear(struct lease *l)
{
	LIST_INIT(&l->keys);
	forget_verdicts(l);
}

void leases_free(struct store *s)
{
	struct node *n, *next;

	for (n = s->leases.first; n; n = next) {
		next = n->next;
		forget_verdicts(container_of(n, struct lease, node));
		free(container_of(n, struct lease, node));
	}
}

struct lease *lease_find(const struct store *s, int64_t id)
{
	struct node *n = tree_find(&s->leases, &id);

	return n ? container_of(n, struct lease, node) : NULL;
}

static struct label lease_label(int64_t id)
{
	return label_of(LABEL_LEASE, (uint64_t)id, 0);
}

static struct lease *lease_insert(struct store *s, int64_t id, int64_t ttl)
{
	struct lease *l = allocate(sizeof(*l));

	l->id = id;
	l->ttl = ttl;
	tree_insert(&s->leases, &id, &l->node);
	return l;
}

bool lease_restore(struct store *s, const struct label *label, struct bytes encoded)
{
	Kv__Lease *l = kv__lease__unpack(NULL, encoded.length, encoded.data);
	const bool valid = l && (uint64_t)l->id == label_major(label) && !label_minor(label) &&
			   l->ttl >= TTL_MIN && l->ttl <= TTL_MAX;

	if (valid)
		lease_insert(s, l->id, l->ttl)->renewed = l->renewed;
	kv__lease__free_unpacked(l, NULL);
	return valid;
}

static void lease_restart(struct store *s, struct lease *l)
{
	Kv__Lease record = KV__LEASE__INIT;

	l->renewed = s->instance;
	record.id = l->id;
	record.ttl = l->ttl;
	record.renewed = l->renewed;
	store_put_message(s, lease_label(l->id), &record);
	if (s->hooks)
		s->hooks->renewed(l);
}

void lease_add(struct store *s, int64_t id, int64_t ttl)
{
	lease_restart(s, lease_insert(s, id, MAX(ttl, TTL_MIN)));
}

void lease_attach(struct store *s, struct key *k, struct lease *l)
{
	if (k->lease == l)
		return;
	if (k->lease) {
		rights_note_key(s, k->lease, k, -1);
		LIST_REMOVE(k, link);
	}
	k->lease = l;
	if (l) {
		rights_note_key(s, l, k, 1);
		LIST_INSERT_HEAD(&l->keys, k, link);
	}
}

static int name_compare(const void *a, const void *b)
{
	return bytes_compare(key_name(*(struct key *const *)a), key_name(*(struct key *const *)b));
}

void lease_keys(const struct lease *l, struct buffer *keys)
{
	const struct key *k;

	for (k = LIST_FIRST(&l->keys); k; k = LIST_NEXT(k, link))
		buffer_add(keys, &k, sizeof(k));
	if (keys->length)
		qsort(keys->data, keys->length / sizeof(k), sizeof(k), name_compare);
}

/* The keys of each lease take a revision of their own. */
void lease_remove(struct store *s, struct lease *l)
{
	struct buffer keys = { NULL };
	size_t i;

	/* Otherwise each key would be checked once more for each user. */
	forget_verdicts(l);
	lease_keys(l, &keys);
	for (i = 0; i < keys.length / sizeof(struct key *); i++)
		history_delete(s, ((struct key **)keys.data)[i]);
	buffer_free(&keys);
	if (s->hooks)
		s->hooks->revoked(l);
	disk_delete(s->disk, lease_label(l->id));
	tree_remove(&s->leases, &l->id);
	free(l);
	history_end_revision(s);
}

static void lease_answer(int64_t id, int64_t ttl, struct answer *a)
{
	if (!a)
		return;
	wire_int(&a->bytes, F_LEASE_ID, id);
	wire_int(&a->bytes, F_LEASE_TTL, ttl);
}

enum error lease_grant(struct store *s, const Kv__Grant *g, struct answer *a)
{
	if (!g->id)
		return ERR_NO_LEASE;
	if (g->ttl > TTL_MAX)
		return ERR_LONG_TTL;
	if (lease_find(s, g->id))
		return ERR_LEASE_EXISTS;
	if (!store_has_room(s, RECORD_COST))
		return ERR_NO_SPACE;
	lease_add(s, g->id, g->ttl);
	lease_answer(g->id, MAX(g->ttl, TTL_MIN), a);
	return ERR_NONE;
}

enum error lease_revoke(struct store *s, int64_t id)
{
	struct lease *l = lease_find(s, id);

	if (!l)
		return ERR_NO_LEASE;
	lease_remove(s, l);
	return ERR_NONE;
}

/* The renewal of an unknown lease is no error: its answer has no TTL. */
void lease_renew(struct store *s, int64_t id, struct answer *a)
{
	struct lease *l = lease_find(s, id);

	if (l)
		lease_restart(s, l);
	lease_answer(id, l ? l->ttl : 0, a);
}

/* E10: an expiry is void if the lease was renewed after its sender looked. */
void leases_expire(struct store *s, const Kv__Expiry *e)
{
	struct lease *l;
	size_t i;

	for (i = 0; i < e->n_leases; i++) {
		l = lease_find(s, e->leases[i]->id);
		if (l && l->renewed == e->leases[i]->renewed)
			lease_remove(s, l);
	}
}
