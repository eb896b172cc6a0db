// SPDX-License-Identifier: LGPL-2.1-or-later
/*
 * Claims: the queues of all locks and elections. An election here is a lock whose holder publishes
 * a value. The first claim of a queue holds the lock (P27). The queues depend only on the log, so
 * they are equal on all nodes. This file does no I/O and reads no clock.
 */
#include <endian.h>
#include <errno.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "claim.h"

struct claim_walk {
	claim_cb cb;
	void *data;
};

/* Write an entry of at most CLAIM_ENTRY_MAX bytes, and return its length. */
size_t claim_encode(const struct claim *c, enum claim_verb verb, uint64_t mark, uint8_t *bytes)
{
	const struct claim_head head = {
		.owner = htobe64(c->owner),
		.mark = htobe64(mark),
		.ttl = htobe32(c->shown.ttl),
		.node = htobe32(c->shown.node),
		.pid = htobe32(c->shown.pid),
		.verb = (uint8_t)verb,
		.election = c->shown.election,
		.name = (uint8_t)strlen(c->shown.name),
		.value = verb <= CLAIM_TRY ? (uint8_t)strlen(c->shown.value) : 0,
	};

	memcpy(bytes, &head, sizeof(head));
	memcpy(bytes + sizeof(head), c->shown.name, head.name);
	memcpy(bytes + sizeof(head) + head.name, c->shown.value, head.value);
	return sizeof(head) + head.name + head.value;
}

/* Read an entry. Store the entry's mark in @c->stamp. Returns 0 if the entry is invalid. */
enum claim_verb claim_decode(struct claim *c, const void *bytes, size_t length)
{
	const char *text = bytes;
	struct claim_head head;

	if (length < sizeof(head))
		return 0;
	memcpy(&head, bytes, sizeof(head));
	if (head.verb > CLAIM_EXPIRE || head.election > 1 || !head.name ||
	    length < sizeof(head) + head.name + head.value ||
	    memchr(text + sizeof(head), 0, (size_t)head.name + head.value))
		return 0;
	*c = (struct claim){
		.shown.election = head.election,
		.shown.ttl = be32toh(head.ttl),
		.shown.node = be32toh(head.node),
		.shown.pid = be32toh(head.pid),
		.owner = be64toh(head.owner),
		.stamp = be64toh(head.mark),
	};
	memcpy(c->shown.name, text + sizeof(head), head.name);
	memcpy(c->shown.value, text + sizeof(head) + head.name, head.value);
	return head.verb;
}

void claim_export(const struct claim *c, struct claim_record *record)
{
	*record = (struct claim_record){ htobe64(c->shown.token), htobe64(c->shown.renewed) };
	claim_encode(c, CLAIM_ACQUIRE, c->stamp, record->entry);
}

static int claim_compare(const void *a, const void *b)
{
	const struct claim *x = a, *y = b;

	return x->shown.election - y->shown.election ? : strcmp(x->shown.name, y->shown.name);
}

/* Get the first claim in the queue of the lock that @like names, NULL = the lock is free. */
struct claim *claims_holder(const struct claims *all, const struct claim *like)
{
	struct claim **first = tfind(like, &all->holders, claim_compare);

	return first ? *first : NULL;
}

/* Get the claim that has the same lock and the same owner as @like, NULL = there is none. */
struct claim *claims_find(const struct claims *all, const struct claim *like)
{
	struct claim *c = claims_holder(all, like);

	while (c && c->owner != like->owner)
		c = c->next;
	return c;
}

/*
 * Append a copy of a claim to its queue. If the queue was empty, the copy gets the lock, with
 * @token as its token (see struct paxosnl_claim).
 */
static int claims_add(struct claims *all, const struct claim *like, uint64_t token)
{
	struct claim *c = malloc(sizeof(*c)), **link;

	if (!c)
		return -ENOMEM;
	*c = *like;
	link = tsearch(c, &all->holders, claim_compare);
	if (!link) {
		free(c);
		return -ENOMEM;
	}
	if (*link == c) {
		c->shown.token = token;
		return 0;
	}
	while (*link)
		link = &(*link)->next;
	*link = c;
	return 0;
}

/*
 * Remove a claim from its queue and free it. If the claim held the lock, the next claim in the
 * queue gets the lock, with @instance as its token.
 */
static void claims_remove(struct claims *all, struct claim *c, uint64_t instance)
{
	struct claim **link = tfind(c, &all->holders, claim_compare);

	all->upset |= c->watched;
	if (*link == c && !c->next) {
		tdelete(c, &all->holders, claim_compare);
	} else if (*link == c) {
		c->next->shown.token = instance;
		*link = c->next;
	} else {
		while (*link != c)
			link = &(*link)->next;
		*link = c->next;
	}
	free(c);
}

/*
 * Apply an entry of the kind PAXOS_KIND_LOCK. Returns 0 or -ENOMEM. After an error, the claims are
 * unchanged.
 */
int claims_apply(struct claims *all, const struct paxosnl_entry *entry)
{
	struct claim request, *c;
	const enum claim_verb verb = claim_decode(&request, entry->value, entry->length);

	/* Ignore an invalid entry, because an error would stop every reader of the log here. */
	if (!verb)
		return 0;
	c = claims_find(all, &request);
	request.shown.renewed = entry->instance;
	if (!c && (verb == CLAIM_ACQUIRE || (verb == CLAIM_TRY && !claims_holder(all, &request))))
		return claims_add(all, &request, entry->instance);
	if (!c)
		return 0;
	if (verb <= CLAIM_RENEW) {
		c->shown.renewed = entry->instance;
		c->stamp = MAX(c->stamp, request.stamp);
		c->due = 0;
	} else if (verb == CLAIM_RELEASE || request.stamp == c->shown.renewed) {
		/*
		 * A CLAIM_EXPIRE contains the instance of the last renewal that the expirer (see
		 * expirer.c) has seen. The entry removes the claim only if the claim was not
		 * renewed after that instance.
		 */
		claims_remove(all, c, entry->instance);
	}
	return 0;
}

/* Add the next claim of a snapshot. Returns 0 or -ENOMEM. */
int claims_import(struct claims *all, const struct claim_record *record)
{
	struct claim c;

	if (!claim_decode(&c, record->entry, sizeof(record->entry)))
		return 0;
	c.shown.renewed = be64toh(record->renewed);
	return claims_add(all, &c, be64toh(record->token));
}

static void claims_visit(const void *node, VISIT visit, void *data)
{
	const struct claim_walk *walk = data;
	struct claim *c = *(struct claim * const *)node;

	for (; c && (visit == postorder || visit == leaf); c = c->next)
		walk->cb(c, walk->data);
}

/*
 * Call @cb for all claims. Locks come before elections, and each kind is sorted by name. Claims
 * with the same name come in the order of their queue.
 */
void claims_each(const struct claims *all, claim_cb cb, void *data)
{
	twalk_r(all->holders, claims_visit, &(struct claim_walk){ cb, data });
}

static void claims_free_queue(void *first)
{
	struct claim *c, *next;

	for (c = first; c; c = next) {
		next = c->next;
		free(c);
	}
}

void claims_clear(struct claims *all)
{
	tdestroy(all->holders, claims_free_queue);
	all->holders = NULL;
}
