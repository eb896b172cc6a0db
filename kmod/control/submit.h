/* SPDX-License-Identifier: GPL-2.0 */
/* Submissions: values that userspace submits, by netlink or through a channel. */
#ifndef _PAXOS_SUBMIT_H
#define _PAXOS_SUBMIT_H

#include <linux/paxos.h>
#include <linux/types.h>

struct netlink_ext_ack;
struct nlattr;
struct paxos_channel_value;
struct paxos_group;

/* Up to this length, the checks of copy_from_user() and copy_to_user() cost more than a loop. */
#define PAXOS_SHORT_COPY	256

/**
 * struct paxos_submit - request to submit values
 * @owner: netlink port of the socket; for a channel, the channel's number ORed with
 *	PAXOS_CHANNEL_OWNER
 * @client: id of the client that made the values
 * @sequence: sequence number of the first value, chosen by the client
 * @kind: enum paxos_kind, the same for all values
 * @count: number of values
 * @values: values of a channel; used if @attrs is NULL
 * @type: attribute type that marks a value in @attrs
 * @attrs: attributes of a netlink request; NULL for a channel, or if entries of this @kind have no
 *	bytes. The attributes contain @count values, each of at most PAXOS_VALUE_MAX bytes.
 * @length: length of @attrs in bytes
 */
struct paxos_submit {
	u64 owner;
	u64 client;
	u64 sequence;
	u8 kind;
	u32 count;
	const struct paxos_channel_value __user *values;
	int type;
	const struct nlattr *attrs;
	int length;
};

/* Does a value of this kind carry bytes that the kernel does not interpret? */
static inline bool paxos_submit_is_value(u32 kind)
{
	return kind == PAXOS_KIND_VALUE || kind == PAXOS_KIND_TOPIC || kind == PAXOS_KIND_LOCK;
}

int paxos_submit(struct paxos_group *group, const struct paxos_submit *submit,
		 struct netlink_ext_ack *extack);
int paxos_submit_change(struct paxos_group *group, u64 owner, struct paxos_event *event,
			struct netlink_ext_ack *extack);

#endif
