/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Which values go into segments, at one point of the log: Documentation/spec/storage.rst. */
#ifndef PAXOSNL_KEPT_H
#define PAXOSNL_KEPT_H

#include <string.h>

#include "registry.h"
#include "topic.h"

/* The topic of "paxosctl bench", whose values no program needs. */
#define BENCH_TOPIC	"paxosctl-bench"

/**
 * struct kept - bounds for the instances of the applied values, 0 = there is no such value
 * @last: the last value to keep
 * @covered: the last value that an application's state covers, so that no segment has it
 * @former: likewise, among the applications before the present one
 * @key: topics_key() of the topic that the present application follows, 0 = there is none
 * @covers_all: it follows all topics
 */
struct kept {
	uint64_t last;
	uint64_t covered;
	uint64_t former;
	uint64_t key;
	bool covers_all;
};

static inline bool entry_is_of_bench(const struct paxosnl_entry *entry)
{
	const uint8_t *bytes = entry->value;

	return entry->kind == PAXOS_KIND_TOPIC && bytes && entry->length >= sizeof(BENCH_TOPIC) &&
	       *bytes == strlen(BENCH_TOPIC) && !memcmp(bytes + 1, BENCH_TOPIC, *bytes);
}

/* Note an applied value, whose topic has the key @key. */
static inline void kept_apply(struct kept *k, const struct paxosnl_entry *entry, uint64_t key)
{
	if (key == k->key || k->covers_all)
		k->covered = entry->instance;
	else if (!entry_is_of_bench(entry))
		k->last = entry->instance;
}

void kept_set_key(struct kept *k, uint64_t key);
void kept_follow_registry(struct kept *k, const struct registry *r);
void kept_estimate(struct kept *k, const struct topics *all, const struct registry *r);
bool kept_key_covers(uint64_t key, const char *topic);
bool kept_is_covered(const struct kept *k, const char *topic);
uint64_t kept_bound(const struct kept *k, const struct topics *all, const char *topic);
uint64_t kept_omitted(const struct kept *k, const struct topics *all, const char *topic);

#endif /* PAXOSNL_KEPT_H */
