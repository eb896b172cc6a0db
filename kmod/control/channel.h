/* SPDX-License-Identifier: GPL-2.0 */
/* Channels: a process submits values to one group through a file descriptor. */
#ifndef _PAXOS_CHANNEL_H
#define _PAXOS_CHANNEL_H

#include <linux/types.h>

struct file;
struct netlink_ext_ack;
struct paxos_channel;
struct paxos_channel_enter;
struct paxos_group;

#define PAXOS_WHY_SUBMITS_ONLY	"the channel was opened without the right to read"

struct file *paxos_channel_open(struct paxos_group *group, u32 rights,
				struct netlink_ext_ack *extack);
struct paxos_channel *paxos_channel_of(const struct file *file);
struct paxos_group *paxos_channel_get_group(struct paxos_channel *ch);
const char *paxos_channel_why_ended(const struct paxos_channel *ch);
int paxos_channel_enter(struct paxos_channel *ch, struct paxos_channel_enter *e,
			struct netlink_ext_ack *extack);
int paxos_channel_get_call(void *call, size_t size, const void __user *user, const char **why);
void paxos_channel_copy_text(u64 buffer, u32 size, const char *text);

#endif
