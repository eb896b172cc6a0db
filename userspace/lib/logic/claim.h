/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The state of all locks and elections at one point of the log: Documentation/spec/storage.rst. */
#ifndef PAXOSNL_CLAIM_H
#define PAXOSNL_CLAIM_H

#include "paxosnl.h"

enum claim_verb {
	CLAIM_ACQUIRE = 1,	/* join the queue */
	CLAIM_TRY,		/* join the queue only if it is empty */
	CLAIM_RENEW,
	CLAIM_RELEASE,
	CLAIM_EXPIRE,
};

/**
 * struct claim_head - the start of an entry of the kind PAXOS_KIND_LOCK; numbers are big-endian
 * @owner: random number that identifies the claim
 * @mark: for CLAIM_EXPIRE, this is the instance at which the claim was last renewed, as far as the
 *	expirer (see expirer.c) knows. For all other verbs, this is the time in ms on the owner's
 *	clock. The owner reads its clock before it submits the entry.
 * @ttl: time to live in ms
 * @node: node of the owner
 * @pid: process of the owner
 * @verb: enum claim_verb
 * @election: 1 for an election, 0 for a lock
 * @name: length of the name; the name follows this structure
 * @value: length of the value; the value follows the name
 */
struct claim_head {
	uint64_t owner;
	uint64_t mark;
	uint32_t ttl;
	uint32_t node;
	uint32_t pid;
	uint8_t verb;
	uint8_t election;
	uint8_t name;
	uint8_t value;
};

#define CLAIM_ENTRY_MAX	(sizeof(struct claim_head) + 2 * PAXOSNL_NAME_MAX)

/**
 * struct claim_record - a claim in a snapshot; numbers are big-endian
 * @token: as in struct paxosnl_claim
 * @renewed: as in struct paxosnl_claim
 * @entry: the claim, encoded as a CLAIM_ACQUIRE entry and padded with zeros. The entry contains the
 *	claim's latest mark.
 */
struct claim_record {
	uint64_t token;
	uint64_t renewed;
	uint8_t entry[CLAIM_ENTRY_MAX + 2];
};

/**
 * struct claim - a place in the queue of a lock
 * @shown: the fields that the library shows to programs
 * @owner: as in struct claim_head
 * @stamp: time in ms that the owner read from its clock before it submitted its latest renewal
 * @due: time in microseconds at which this process may submit a CLAIM_EXPIRE for the claim, 0 = not
 *	set since the last renewal. Only this field and @watched differ between nodes.
 * @watched: this process holds the lock, and does not look at the claim until its next renewal
 * @next: the next claim in the queue
 */
struct claim {
	struct paxosnl_claim shown;
	uint64_t owner;
	uint64_t stamp;
	uint64_t due;
	bool watched;
	struct claim *next;
};

/**
 * struct claims - all claims
 * @holders: tsearch() tree that contains the first claim of each queue
 * @upset: a claim with &claim.watched was removed
 */
struct claims {
	void *holders;
	bool upset;
};

static inline bool claims_take_upset(struct claims *all)
{
	const bool upset = all->upset;

	all->upset = false;
	return upset;
}

typedef void (*claim_cb)(struct claim *claim, void *data);

size_t claim_encode(const struct claim *c, enum claim_verb verb, uint64_t mark, uint8_t *bytes);
enum claim_verb claim_decode(struct claim *c, const void *bytes, size_t length);
void claim_export(const struct claim *c, struct claim_record *record);

struct claim *claims_find(const struct claims *all, const struct claim *like);
struct claim *claims_holder(const struct claims *all, const struct claim *like);
void claims_each(const struct claims *all, claim_cb cb, void *data);
int claims_apply(struct claims *all, const struct paxosnl_entry *entry);
int claims_import(struct claims *all, const struct claim_record *record);
void claims_clear(struct claims *all);

#endif /* PAXOSNL_CLAIM_H */
