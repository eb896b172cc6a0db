/* SPDX-License-Identifier: GPL-2.0 */
/* The digest: a keyed hash of the bytes of a value. */
#ifndef _PAXOS_CORE_DIGEST_H
#define _PAXOS_CORE_DIGEST_H

#include "port.h"

/* Get the key of a group's hashes from its identity. */
static inline void paxos_digest_key(u64 key[2], const u8 identity[16])
{
	__be64 high, low;

	/* With an array the compiler would add a stack protector, so use two variables. */
	memcpy(&high, identity, sizeof(high));
	memcpy(&low, identity + sizeof(high), sizeof(low));
	key[0] = be64_to_cpu(high);
	key[1] = be64_to_cpu(low);
}

u64 paxos_digest_bytes(const u8 identity[16], const void *data, size_t len);
u64 paxos_digest_copy(const u8 identity[16], __be64 head, u8 *to, const u8 *from, size_t len);

/*
 * Get a running hash as programs without privileges see it. The hash itself would let them compute
 * @identity. No value has this first word, and 0 stays the hash of the empty log.
 */
static inline u64 paxos_digest_mask(const u8 identity[16], u64 hash)
{
	const __be64 words[] = { cpu_to_be64(U64_MAX), cpu_to_be64(hash) };

	return hash ? paxos_digest_bytes(identity, words, sizeof(words)) : 0;
}

#endif
