/* SPDX-License-Identifier: GPL-2.0 */
/* Sending: encodes the messages of an outbox, adds their tags, and sends them. */
#ifndef _PAXOS_SEND_H
#define _PAXOS_SEND_H

#include "core/state/outbox.h"

struct paxos_group;
struct paxos_scratch;

void paxos_send_outbox(struct paxos_group *group, struct paxos_scratch *scratch);

#endif
