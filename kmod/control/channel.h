/* SPDX-License-Identifier: GPL-2.0 */
/* Channels: a process submits values to one group through a file descriptor. */
#ifndef _PAXOS_CHANNEL_H
#define _PAXOS_CHANNEL_H

#include <linux/types.h>

struct file;
struct netlink_ext_ack;
struct paxos_group;

struct file *paxos_channel_open(struct paxos_group *group, u32 rights,
				struct netlink_ext_ack *extack);

#endif
