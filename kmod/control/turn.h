/* SPDX-License-Identifier: GPL-2.0 */
/* The call PAXOS_CHANNEL_TURN. */
#ifndef _PAXOS_TURN_H
#define _PAXOS_TURN_H

#include <linux/paxos_channel.h>

struct paxos_channel;

long paxos_turn(struct paxos_channel *ch, struct paxos_channel_turn __user *user);

#endif
