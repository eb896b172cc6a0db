// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Whether a value is kept depends only on the entries before it, so all nodes keep the same values.
 * In this file, the topic "" stands for the values without one. P22b
 */
#include <sys/param.h>

#include "kept.h"

static bool is_all(const char *topic)
{
	return !strcmp(topic, PAXOSNL_ALL_TOPICS);
}

void kept_set_key(struct kept *k, uint64_t key)
{
	k->key = key;
	k->covers_all = key == topics_key(PAXOSNL_ALL_TOPICS);
}

/* Call this whenever the registry has changed. A state without a label names no topic. */
void kept_follow_registry(struct kept *k, const struct registry *r)
{
	const uint64_t key = r->labelled ? topics_key(r->label.topic) : r->instance ? k->key : 0;

	if (key == k->key)
		return;
	k->former = k->covered;
	kept_set_key(k, key);
}

/* Derive the bounds for a snapshot that lacks them. They may be too high. */
void kept_estimate(struct kept *k, const struct topics *all, const struct registry *r)
{
	const uint64_t bench = topics_key(BENCH_TOPIC);

	*k = (struct kept){ .last = 0 };
	kept_follow_registry(k, r);
	if (r->retired || r->seeded)
		k->former = r->seeded && !r->labelled ? MAX(all->named, all->plain) :
							MAX(r->retired, r->instance);
	k->covered = MAX(k->former, r->labelled ? topics_last(all, r->label.topic) : 0);
	if (k->covers_all)
		return;
	k->last = MAX(all->unlisted, k->key == TOPICS_KEY_NONE ? 0 : all->plain);
	for (size_t i = 0; i < all->size; i++)
		if (all->slots[i].key && all->slots[i].key != k->key && all->slots[i].key != bench)
			k->last = MAX(k->last, all->slots[i].last);
}

/* Does an application whose topic has the key @key cover the values of @topic? */
bool kept_key_covers(uint64_t key, const char *topic)
{
	return key == topics_key(topic) || key == topics_key(PAXOSNL_ALL_TOPICS);
}

/* Does a reader of @topic get values that the present application covers? */
bool kept_is_covered(const struct kept *k, const char *topic)
{
	return k->key && (is_all(topic) || kept_key_covers(k->key, topic));
}

/* Get the bound for the values that a reader of @topic must get. */
uint64_t kept_bound(const struct kept *k, const struct topics *all, const char *topic)
{
	return is_all(topic) ? MAX(k->last, k->covered) : topics_last(all, topic);
}

/* Get the bound for those of them that were not to be kept. */
uint64_t kept_omitted(const struct kept *k, const struct topics *all, const char *topic)
{
	const uint64_t bound = kept_bound(k, all, topic);

	if (!strcmp(topic, BENCH_TOPIC))
		return bound;
	return MIN(bound, kept_is_covered(k, topic) ? k->covered : k->former);
}
