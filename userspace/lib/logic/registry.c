// SPDX-License-Identifier: LGPL-2.1-or-later
/* The first application that registers has the group, until it is retired. P22a */
#include <endian.h>
#include <string.h>

#include "registry.h"

bool label_equal(const struct label *a, const struct label *b)
{
	return !strcmp(a->name, b->name) && !strcmp(a->topic, b->topic);
}

/* Write an entry, and return its length. @label may be NULL. */
size_t registry_encode(enum registry_verb verb, uint32_t node, const struct label *label,
		       uint8_t bytes[CLAIM_ENTRY_MAX])
{
	const struct claim_head head = {
		.node = htobe32(node), .verb = (uint8_t)verb, .election = !!label,
		.name = label ? (uint8_t)strlen(label->name) : 0,
		.value = label ? (uint8_t)strlen(label->topic) : 0,
	};

	memcpy(bytes, &head, sizeof(head));
	if (label) {
		memcpy(bytes + sizeof(head), label->name, head.name);
		memcpy(bytes + sizeof(head) + head.name, label->topic, head.value);
	}
	return sizeof(head) + head.name + head.value;
}

/* Returns 0 if @entry is no valid request to the registry. */
enum registry_verb registry_decode(struct registry *request, const struct paxosnl_entry *entry)
{
	const char *text = entry->value;
	struct claim_head head;

	if (entry->kind != PAXOS_KIND_LOCK || entry->length < sizeof(head))
		return 0;
	memcpy(&head, text, sizeof(head));
	if (head.verb < REGISTRY_ADD || head.verb > REGISTRY_RETIRE || head.election > 1 ||
	    entry->length < sizeof(head) + head.name + head.value ||
	    memchr(text + sizeof(head), 0, (size_t)head.name + head.value))
		return 0;
	*request = (struct registry){ .node = be32toh(head.node), .labelled = head.election };
	memcpy(request->label.name, text + sizeof(head), head.name);
	memcpy(request->label.topic, text + sizeof(head) + head.name, head.value);
	return head.verb;
}

/* Returns false if @entry changes nothing. */
bool registry_apply(struct registry *r, const struct paxosnl_entry *entry)
{
	struct registry request;
	const enum registry_verb verb = registry_decode(&request, entry);

	if (verb == REGISTRY_RETIRE)
		*r = (struct registry){ .retired = entry->instance };
	if (verb != REGISTRY_ADD)
		return verb;
	if (r->labelled && request.labelled && !label_equal(&r->label, &request.label))
		return false;
	/* Any application may load a state without a label, which is the way to rename one. */
	r->seeded |= !request.labelled;
	r->instance = entry->instance;
	r->node = request.node;
	r->labelled = request.labelled;
	r->label = request.label;
	return true;
}
