/* SPDX-License-Identifier: GPL-2.0 */
/* Channels of programs without privileges: the memory that they may hold, and their end. */
#ifndef _PAXOS_LEND_H
#define _PAXOS_LEND_H

#include <linux/paxos_channel.h>

struct paxos_channel;
struct paxos_group;

/* The caller of these three holds the channel's lock, and the channel has a group. */
u32 paxos_lend_borrow(struct paxos_channel *ch, u32 n);
void paxos_lend_repay(struct paxos_channel *ch);
void paxos_lend_end(struct paxos_channel *ch);

int paxos_lend(struct paxos_channel *ch, const struct paxos_channel_holder *holder,
	       const char **why);
void paxos_lend_revoke(struct paxos_group *group, u32 rights,
		       const struct paxos_channel_holder *kept);

#endif
