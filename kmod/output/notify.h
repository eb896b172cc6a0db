/* SPDX-License-Identifier: GPL-2.0 */
/* Events for userspace: changes of groups and members, and results of steps. */
#ifndef _PAXOS_NOTIFY_H
#define _PAXOS_NOTIFY_H

#include "core/state/outbox.h"

struct net;
struct paxos_group;

void paxos_notify_group(struct paxos_group *group);
void paxos_notify_group_del(struct net *net, const struct paxos_group *group);
void paxos_notify_alarm(struct paxos_group *group, const struct paxos_note *note);
void paxos_notify_member(struct paxos_group *group, u8 node);
void paxos_notify_member_del(struct paxos_group *group, u8 node);
void paxos_notify(struct paxos_group *group, const struct paxos_outbox *ob);
void paxos_notify_barriers(struct paxos_group *group, struct paxos_barrier *b);

#endif
