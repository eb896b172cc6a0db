/* SPDX-License-Identifier: GPL-2.0 */
/* Long values in netlink messages. */
#ifndef _PAXOS_NLPAGES_H
#define _PAXOS_NLPAGES_H

#include <linux/types.h>

struct paxos_value;
struct sk_buff;

u32 paxos_nlpages_linear(u32 length);
int paxos_nlpages_put(struct sk_buff *skb, int type, struct paxos_value *value);

#endif
