/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The last value of each topic, at one point of the log: Documentation/spec/storage.rst. */
#ifndef PAXOSNL_TOPIC_H
#define PAXOSNL_TOPIC_H

#include "paxosnl.h"

#define TOPICS_MAX	16384u

/* topics_key() of the values without a topic. */
#define TOPICS_KEY_NONE	0xcbf29ce484222325ull

/**
 * struct topic - a slot of the table; topics with the same key share it
 * @key: hash of the name, 0 = the slot is free
 * @last: no value of the topic is above this instance
 */
struct topic {
	uint64_t key;
	uint64_t last;
};

/**
 * struct topics - upper bounds for the instances of the applied values, 0 = there is no such value
 * @slots: hash table with open addressing
 * @size: number of slots, a power of two or 0
 * @count: number of used slots
 * @unlisted: the bound for each topic without a slot
 * @named: the bound for all values with a topic
 * @plain: the bound for the values without one
 */
struct topics {
	struct topic *slots;
	size_t size;
	size_t count;
	uint64_t unlisted;
	uint64_t named;
	uint64_t plain;
};

void topics_reset(struct topics *all, uint64_t instance);
void topics_put(struct topics *all, struct topic topic);
uint64_t topics_key(const char *topic);
uint64_t topics_apply(struct topics *all, const struct paxosnl_entry *entry, const char *kept);
void topics_raise(struct topics *all, const char *topic, uint64_t instance);
void topics_copy(const struct topics *all, struct topics *copy);
uint64_t topics_last(const struct topics *all, const char *topic);
uint64_t topics_last_before(const struct topics *all, const struct paxosnl_entry *entry);

#endif /* PAXOSNL_TOPIC_H */
