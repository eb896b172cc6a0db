// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Whether a value is kept depends only on the entries before it, so all nodes keep the same values.
 * In this file, the topic "" stands for the values without one. P22b
 */
#include <sys/param.h>

#include "kept.h"

/* Returns NULL if there is no application. A state without a label names no topic. */
const char *kept_covered_topic(const struct registry *r)
{
	if (!r->instance)
		return NULL;
	return r->labelled ? r->label.topic : "";
}

static bool is_all(const char *topic)
{
	return !strcmp(topic, PAXOSNL_ALL_TOPICS);
}

/* Call this whenever the registry has changed. */
void kept_follow_registry(struct kept *k, const struct registry *r)
{
	const char *topic = kept_covered_topic(r);
	const uint64_t key = topic ? topics_key(topic) : 0;

	if (key == k->key)
		return;
	k->former = k->covered;
	k->key = key;
	k->covers_all = topic && is_all(topic);
}

/* Derive the bounds for a snapshot that lacks them. They may be too high. */
void kept_estimate(struct kept *k, const struct topics *all, const struct registry *r)
{
	const char *topic = kept_covered_topic(r);
	const uint64_t bench = topics_key(BENCH_TOPIC);

	*k = (struct kept){ .last = 0 };
	kept_follow_registry(k, r);
	k->covered = topic ? topics_last(all, topic) : 0;
	if (k->covers_all)
		return;
	k->last = MAX(all->unlisted, topic && !*topic ? 0 : all->plain);
	for (size_t i = 0; i < all->size; i++)
		if (all->slots[i].key && all->slots[i].key != k->key && all->slots[i].key != bench)
			k->last = MAX(k->last, all->slots[i].last);
}

/* Does a reader of @topic get values that the present application covers? */
bool kept_is_covered(const struct kept *k, const char *topic)
{
	return k->key && (k->covers_all || is_all(topic) || topics_key(topic) == k->key);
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
