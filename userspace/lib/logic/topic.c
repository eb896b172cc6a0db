// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * The table proves that a part of the log has no value for an application. A bound that is too
 * high only loses such a proof. So nothing here fails: whatever does not fit raises a bound.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "topic.h"

#define SLOTS_FIRST	8u

/* FNV-1a. Readers compare names as strings, so a zero byte ends one. */
static uint64_t topic_key(const char *name, size_t length)
{
	uint64_t key = TOPICS_KEY_NONE;

	for (; length && *name; length--)
		key = (key ^ (uint8_t)*name++) * 0x100000001b3ull;
	return key ? : 1;
}

uint64_t topics_key(const char *topic)
{
	return topic_key(topic, SIZE_MAX);
}

/* Find the slot of @key, or the free one where it belongs. */
static struct topic *topic_find(struct topic *slots, size_t size, uint64_t key)
{
	size_t i = (size_t)(key ^ key >> 32) & (size - 1);

	while (slots[i].key && slots[i].key != key)
		i = (i + 1) & (size - 1);
	return &slots[i];
}

/* Make room for one more topic. Half of the slots stay free. */
static bool topics_grow(struct topics *all)
{
	const size_t size = all->size ? 2 * all->size : SLOTS_FIRST;
	struct topic *slots;
	size_t i;

	if (all->count < all->size / 2)
		return true;
	slots = all->count < TOPICS_MAX ? calloc(size, sizeof(*slots)) : NULL;
	if (!slots)
		return false;
	for (i = 0; i < all->size; i++)
		if (all->slots[i].key)
			*topic_find(slots, size, all->slots[i].key) = all->slots[i];
	free(all->slots);
	all->slots = slots;
	all->size = size;
	return true;
}

/* Forget all: any topic may have values up to @instance. @all must be zeroed or in use. */
void topics_reset(struct topics *all, uint64_t instance)
{
	free(all->slots);
	*all = (struct topics){ .unlisted = instance, .named = instance, .plain = instance };
}

void topics_put(struct topics *all, struct topic topic)
{
	struct topic *slot = all->size ? topic_find(all->slots, all->size, topic.key) : NULL;

	if (slot && slot->key) {
		slot->last = MAX(slot->last, topic.last);
	} else if (topics_grow(all)) {
		*topic_find(all->slots, all->size, topic.key) = topic;
		all->count++;
	} else {
		all->unlisted = MAX(all->unlisted, topic.last);
	}
}

/* Free all slots but that of the topic @kept. Any other may have a value at @instance. */
static void topics_forget(struct topics *all, uint64_t instance, const char *kept)
{
	const struct topic topic = { topic_key(kept, SIZE_MAX), topics_last(all, kept) };
	const uint64_t plain = all->plain;

	topics_reset(all, instance);
	all->plain = plain;
	topics_put(all, topic);
}

/*
 * Note an applied entry of the kind PAXOS_KIND_TOPIC. A full table keeps only the topic @kept.
 * Returns the key of its topic, 0 if no reader gets the entry, or UINT64_MAX if it is not known.
 */
uint64_t topics_apply(struct topics *all, const struct paxosnl_entry *entry, const char *kept)
{
	const uint8_t *bytes = entry->value;
	uint64_t key;

	if (!entry->length)
		return 0;
	if (!bytes) {
		topics_forget(all, entry->instance, "");
		return UINT64_MAX;
	}
	if (*bytes >= entry->length)
		return 0;
	if (all->count == TOPICS_MAX)
		topics_forget(all, all->named, kept);
	all->named = entry->instance;
	key = topic_key((const char *)bytes + 1, *bytes);
	topics_put(all, (struct topic){ key, all->named });
	return key;
}

/* Let the table prove nothing below @instance to an application that follows @topic. */
void topics_raise(struct topics *all, const char *topic, uint64_t instance)
{
	if (*topic && strcmp(topic, PAXOSNL_ALL_TOPICS))
		topics_put(all, (struct topic){ topic_key(topic, SIZE_MAX), instance });
	else
		all->plain = instance;
}

/* @copy must be zeroed or in use. */
void topics_copy(const struct topics *all, struct topics *copy)
{
	size_t i;

	free(copy->slots);
	*copy = (struct topics){ NULL, 0, 0, all->unlisted, all->named, all->plain };
	for (i = 0; i < all->size; i++)
		if (all->slots[i].key)
			topics_put(copy, all->slots[i]);
}

static uint64_t topics_last_of_key(const struct topics *all, uint64_t key)
{
	const struct topic *slot = all->size ? topic_find(all->slots, all->size, key) : NULL;

	return slot && slot->key ? slot->last : all->unlisted;
}

/* Get the bound for an application that follows @topic. "" stands for the values without one. */
uint64_t topics_last(const struct topics *all, const char *topic)
{
	if (!*topic)
		return all->plain;
	if (!strcmp(topic, PAXOSNL_ALL_TOPICS))
		return MAX(all->plain, all->named);
	return topics_last_of_key(all, topics_key(topic));
}

/* Get the bound for the topic of @entry, which has its bytes and is not applied yet. */
uint64_t topics_last_before(const struct topics *all, const struct paxosnl_entry *entry)
{
	const uint8_t *bytes = entry->value;

	if (entry->kind != PAXOS_KIND_TOPIC || !entry->length || *bytes >= entry->length)
		return all->plain;
	return topics_last_of_key(all, topic_key((const char *)bytes + 1, *bytes));
}
