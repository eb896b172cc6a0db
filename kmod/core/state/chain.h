/* SPDX-License-Identifier: GPL-2.0 */
/* The running hash of a log. Nodes compare it to find out whether their logs differ. P21 */
#ifndef _PAXOS_CORE_CHAIN_H
#define _PAXOS_CORE_CHAIN_H

#include "types/value.h"

/* The running hash uses the mixing steps of xxHash64. These are the primes for those steps. */
#define PAXOS_CHAIN_1		0x9e3779b185ebca87ULL
#define PAXOS_CHAIN_2		0xc2b2ae3d27d4eb4fULL
#define PAXOS_CHAIN_3		0x165667b19e3779f9ULL
#define PAXOS_CHAIN_4		0x85ebca77c2b2ae63ULL

static inline u64 paxos_chain_word(u64 hash, u64 word)
{
	hash ^= rol64(word * PAXOS_CHAIN_2, 31) * PAXOS_CHAIN_1;
	return rol64(hash, 27) * PAXOS_CHAIN_1 + PAXOS_CHAIN_4;
}

/**
 * paxos_chain_next - compute the running hash at an instance
 * @hash: running hash at the previous instance, 0 if @instance is the first one
 * @key: key of the group, see paxos_digest_key()
 * @instance: the instance
 * @id: id of the value that is chosen at @instance
 *
 * The hash is meant to detect bugs. It is not meant to detect attacks. A cryptographic hash would
 * take five times as long and gain nothing. Members trust each other to report the chosen values
 * correctly, and the digest in @id already protects the bytes of a value.
 *
 * The hash has these properties:
 *
 * - Suppose that two logs differ only in one field of one id (client, sequence or digest). Then
 *   their hashes always differ, because each operation below can be inverted.
 * - If one bit of such a field changes, each bit of the hash changes in half of all cases.
 * - The hash depends on the order of the values, because each value is mixed into the hash of all
 *   values before it.
 *
 * Return: the hash.
 */
static inline u64 paxos_chain_next(u64 hash, const u64 key[2], u64 instance,
				   const struct paxos_vid *id)
{
	hash = (hash + instance) ^ key[0];
	hash = paxos_chain_word(hash, id->client ^ key[1]);
	hash = paxos_chain_word(hash, id->sequence);
	hash = paxos_chain_word(hash, id->digest);
	hash = (hash ^ hash >> 33) * PAXOS_CHAIN_2;
	hash = (hash ^ hash >> 29) * PAXOS_CHAIN_3;
	return hash ^ hash >> 32;
}

#endif
