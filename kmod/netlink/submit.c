// SPDX-License-Identifier: GPL-2.0
/* Netlink requests that submit values, or open a channel for submitting values. */

#include <linux/file.h>
#include <net/genetlink.h>
#include <net/netlink.h>

#include <linux/paxos.h>
#include <linux/paxos_channel.h>

#include "control/channel.h"
#include "control/owner.h"
#include "control/submit.h"
#include "family.h"
#include "netlink_gen.h"
#include "output/nlmsg.h"

/*
 * A request may have several value attributes, but info->attrs keeps only the last one. So walk the
 * message to count the values.
 */
static int count_values(struct genl_info *info, struct paxos_submit *submit)
{
	const struct nlattr *attr;
	int left, error;

	submit->type = PAXOS_A_SUBMIT_VALUE;
	submit->attrs = genlmsg_data(info->genlhdr);
	submit->length = genlmsg_len(info->genlhdr);
	nla_for_each_attr(attr, submit->attrs, submit->length, left) {
		if (nla_type(attr) != PAXOS_A_SUBMIT_VALUE)
			continue;
		error = paxos_nl_check_value(info, attr);
		if (error)
			return error;
		submit->count++;
	}
	return 0;
}

static int get_values(struct genl_info *info, struct paxos_submit *submit)
{
	struct nlattr **attrs = info->attrs;

	submit->kind = PAXOS_KIND_VALUE;
	if (attrs[PAXOS_A_SUBMIT_KIND])
		submit->kind = min(nla_get_u32(attrs[PAXOS_A_SUBMIT_KIND]), 255U);
	if (submit->kind == PAXOS_KIND_CLOSE) {
		if (attrs[PAXOS_A_SUBMIT_VALUE])
			return paxos_nl_refuse(info->extack, -EINVAL, attrs[PAXOS_A_SUBMIT_VALUE],
					       "a close has no bytes");
		submit->count = 1;
		return 0;
	}
	if (!paxos_submit_is_value(submit->kind) && submit->kind != PAXOS_KIND_EXPIRE)
		return paxos_nl_refuse(info->extack, -EINVAL, attrs[PAXOS_A_SUBMIT_KIND],
				       "invalid kind: expected value, topic, lock, close or expire");
	if (!attrs[PAXOS_A_SUBMIT_VALUE])
		return paxos_nl_missing(info->extack, PAXOS_A_SUBMIT_VALUE, "the value is missing");
	return count_values(info, submit);
}

static int get_submit(struct genl_info *info, struct paxos_submit *submit)
{
	struct nlattr **attrs = info->attrs;
	int error;

	if (attrs[PAXOS_A_SUBMIT_CLIENT])
		submit->client = nla_get_u64(attrs[PAXOS_A_SUBMIT_CLIENT]);
	if (!submit->client)
		return paxos_nl_missing(info->extack, PAXOS_A_SUBMIT_CLIENT,
					"the client is missing: set the id of the client, not 0");
	if (attrs[PAXOS_A_SUBMIT_SEQUENCE])
		submit->sequence = nla_get_u64(attrs[PAXOS_A_SUBMIT_SEQUENCE]);
	if (!submit->sequence)
		return paxos_nl_missing(info->extack, PAXOS_A_SUBMIT_SEQUENCE,
					"the sequence is missing: numbers of values begin at 1");
	error = get_values(info, submit);
	if (!error && submit->sequence > U64_MAX - submit->count)
		error = paxos_nl_refuse(info->extack, -ERANGE, attrs[PAXOS_A_SUBMIT_SEQUENCE],
					"the sequence is too high: it must end below 2^64");
	return error;
}

int paxos_nl_submit_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_submit submit = { .owner = info->snd_portid };

	return get_submit(info, &submit) ? :
	       paxos_owner_submits(paxos_nl_group(info), submit.owner, info->extack) ? :
	       paxos_submit(paxos_nl_group(info), &submit, info->extack);
}

static int reply_channel(struct genl_info *info, int fd)
{
	struct sk_buff *reply;
	void *head = paxos_nl_reply_begin(&reply, PAXOS_NL_MESSAGE_SIZE, info, PAXOS_CMD_CHANNEL);
	int error;

	if (IS_ERR(head))
		return PTR_ERR(head);
	error = paxos_nlmsg_put_group(reply, paxos_nl_group(info)) ? :
		nla_put_s32(reply, PAXOS_A_CHANNEL_FD, fd);
	return paxos_nl_reply_end(reply, head, error, info);
}

/* Installs the descriptor only after the reply is sent, because installing cannot be undone. */
int paxos_nl_channel_doit(struct sk_buff *skb, struct genl_info *info)
{
	const struct nlattr *rights = info->attrs[PAXOS_A_CHANNEL_RIGHTS];
	int fd = get_unused_fd_flags(O_CLOEXEC), error;
	struct file *file;

	if (fd < 0)
		return paxos_nl_refuse(info->extack, fd, NULL,
				       "no free file descriptor: close some files");
	file = paxos_channel_open(paxos_nl_group(info),
				  rights ? nla_get_u32(rights) : PAXOS_CHANNEL_MAY_SUBMIT,
				  info->extack);
	error = PTR_ERR_OR_ZERO(file);
	if (!error) {
		error = reply_channel(info, fd);
		if (!error) {
			fd_install(fd, file);
			return 0;
		}
		fput(file);
	}
	put_unused_fd(fd);
	return error;
}
