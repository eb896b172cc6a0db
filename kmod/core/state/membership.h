/* SPDX-License-Identifier: GPL-2.0 */
/* A membership: the voters with their incarnations, and the sizes of their quorums. */
#ifndef _PAXOS_CORE_MEMBERSHIP_H
#define _PAXOS_CORE_MEMBERSHIP_H

#include "wire/wire.h"

/**
 * struct paxos_membership - the voters in force
 * @version: instance at which the membership was decided; for the first membership of a group, see
 *	paxos_descent_version()
 * @options: options that are equal on all voters
 * @voter: the voters, sorted by ascending node id
 */
struct paxos_membership {
	u64 version;
	struct paxos_options options;
	struct paxos_voter voter[PAXOS_VOTERS_MAX];
};

/**
 * struct paxos_place - the address of a node; the core only passes the address on
 * @family: IP version, 4 or 6; 0 = not known
 * @pad: zero
 * @port: UDP port
 * @addr: address; an IPv4 address is in the first four bytes
 */
struct paxos_place {
	u8 family;
	u8 pad;
	__be16 port;
	u8 addr[16];
};

static inline u64 paxos_node_bit(u32 node)
{
	return 1ULL << (node - 1);
}

/* Do @a and @b agree on the options that all voters must share? */
#define paxos_options_equal(a, b)	(!paxos_options_difference(a, b))

/*
 * Get the version of the group's first membership. The version is 0 if the group was never
 * recovered. After a recovery, the version is the last instance that was kept from the old group.
 *
 * The log of a recovered group still contains the old group's changes of the membership. A change
 * takes effect only if it is based on the current version. The old changes are based on lower
 * versions, so a node ignores these changes when it learns them.
 */
static inline u64 paxos_descent_version(const struct paxos_descent *descent)
{
	return descent->jumps ? descent->jump[descent->jumps - 1].last : 0;
}

int paxos_membership_index(const struct paxos_membership *m, u8 node);
bool paxos_membership_names(const struct paxos_membership *m, u8 node,
			    const u8 incarnation[PAXOS_ID_BYTES]);
const char *paxos_options_difference(const struct paxos_options *a, const struct paxos_options *b);
void paxos_membership_identity(const struct paxos_membership *m, u32 group,
			       const struct paxos_descent *descent, u8 identity[PAXOS_ID_BYTES]);
u64 paxos_descent_number(const struct paxos_descent *descent, u64 instance);
u64 paxos_descent_instance(const struct paxos_descent *descent, u64 number, bool next);

#endif
