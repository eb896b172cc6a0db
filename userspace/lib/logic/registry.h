/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The application of a group, at one point of the log: Documentation/spec/storage.rst. */
#ifndef PAXOSNL_REGISTRY_H
#define PAXOSNL_REGISTRY_H

#include "claim.h"

/* These are lock entries, whose verbs follow those of the claims. */
enum registry_verb {
	REGISTRY_ADD = CLAIM_EXPIRE + 1,
	REGISTRY_RETIRE,
};

/**
 * struct label - tells which application a state belongs to; strings are padded with zeros
 * @name: name of the service, empty = none
 * @topic: topic that the application follows, empty = none
 */
struct label {
	char name[PAXOSNL_NAME_MAX + 1];
	char topic[PAXOSNL_NAME_MAX + 1];
};

/**
 * struct registry - the application with a state that a group has
 * @instance: instance at which it has last registered, 0 = there is none
 * @retired: instance of the last retirement, 0 = none
 * @node: the node at which it has last registered
 * @labelled: @label is valid
 * @seeded: a state without a label was saved, so the log alone may not lead to the state
 * @label: its name and topic
 */
struct registry {
	uint64_t instance;
	uint64_t retired;
	uint32_t node;
	bool labelled;
	bool seeded;
	struct label label;
};

bool label_equal(const struct label *a, const struct label *b);
size_t registry_encode(enum registry_verb verb, uint32_t node, const struct label *label,
		       uint8_t bytes[CLAIM_ENTRY_MAX]);
enum registry_verb registry_decode(struct registry *request, const struct paxosnl_entry *entry);
bool registry_apply(struct registry *r, const struct paxosnl_entry *entry);

#endif /* PAXOSNL_REGISTRY_H */
