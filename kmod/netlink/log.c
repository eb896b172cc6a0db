// SPDX-License-Identifier: GPL-2.0
/* Netlink requests for entries of the log. */

#include <net/genetlink.h>
#include <net/netlink.h>

#include <linux/paxos.h>

#include "family.h"
#include "free.h"
#include "group/group.h"
#include "netlink_gen.h"
#include "output/nlmsg.h"
#include "output/nlpages.h"

/* A copy of an entry, made under the group's lock. The copy holds a reference to @value. */
struct entry {
	u64 instance;
	u64 hash;
	u64 trim;
	u64 prefix;
	struct paxos_value *value;
};

static void find_entry(struct paxos_group *group, u64 instance, struct entry *entry)
{
	struct paxos_log *log = &group->core.log;
	struct paxos_slot *slot;

	entry->instance = instance;
	entry->value = NULL;
	spin_lock_bh(&group->lock);
	entry->trim = log->trim;
	entry->prefix = log->prefix;
	if (instance > log->trim && instance <= log->prefix && !group->dead) {
		slot = paxos_log_find(log, instance);
		if (slot && slot->chosen) {
			entry->value = paxos_value_get(slot->chosen);
			entry->hash = slot->hash;
		}
	}
	spin_unlock_bh(&group->lock);
}

/* Only the first message of an skb may exceed it, because programs have no longer buffers. */
static int put_value(struct sk_buff *skb, struct paxos_value *value, bool first)
{
	struct nlattr *attr = nla_reserve(skb, PAXOS_A_ENTRY_VALUE, value->length);

	if (!attr)
		return first ? paxos_nlpages_put(skb, PAXOS_A_ENTRY_VALUE, value) : -EMSGSIZE;
	paxos_value_read(value, 0, nla_data(attr), value->length);
	return 0;
}

/*
 * After a recovery, programs see instance numbers that jump to a higher multiple of 2^32, while the
 * kernel's own instances continue without a gap. A program could mistake such a jump for missing
 * entries. So the first entry after a jump also carries the number of the last entry before the
 * jump.
 */
static int put_previous(struct sk_buff *skb, const struct paxos_group *group, u64 instance)
{
	const u64 previous = paxos_group_number(group, instance - 1);

	if (paxos_group_number(group, instance) == previous + 1)
		return 0;
	return paxos_nlmsg_put_u64(skb, PAXOS_A_ENTRY_PREVIOUS, previous);
}

static int put_entry(struct sk_buff *skb, const struct paxos_group *group,
		     const struct entry *entry, u64 trimmed)
{
	const bool first = skb->len == NLMSG_LENGTH(GENL_HDRLEN);
	struct paxos_value *value = entry->value;

	if (paxos_nlmsg_put_group(skb, group) ||
	    (trimmed && paxos_nlmsg_put_instance(skb, group, PAXOS_A_ENTRY_TRIMMED, trimmed)))
		return -EMSGSIZE;
	if (!value)
		return 0;
	if (paxos_nlmsg_put_instance(skb, group, PAXOS_A_ENTRY_INSTANCE, entry->instance) ||
	    put_previous(skb, group, entry->instance) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_ENTRY_CLIENT, value->id.client) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_ENTRY_SEQUENCE, value->id.sequence) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_ENTRY_DIGEST, value->id.digest) ||
	    nla_put_u32(skb, PAXOS_A_ENTRY_KIND, value->kind) ||
	    nla_put_u32(skb, PAXOS_A_ENTRY_LENGTH, value->length) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_ENTRY_HASH, entry->hash))
		return -EMSGSIZE;
	return value->length || value->kind == PAXOS_KIND_VALUE ? put_value(skb, value, first) : 0;
}

static int reply_entry(struct paxos_group *group, u64 number, struct genl_info *info)
{
	struct sk_buff *reply;
	struct entry entry;
	u64 instance;
	bool skipped;
	size_t size;
	void *head;
	int error;

	/*
	 * Hold the lock, so that both conversions use the same descent. The descent changes when
	 * this node recovers the group, or adopts the identity of a recovered group.
	 */
	spin_lock_bh(&group->lock);
	instance = paxos_group_instance(group, number, false);
	skipped = paxos_group_number(group, instance) != number;
	spin_unlock_bh(&group->lock);
	if (skipped) {
		NL_SET_BAD_ATTR(info->extack, info->attrs[PAXOS_A_ENTRY_INSTANCE]);
		paxos_extack_format(info->extack, "a recovery of the group skipped the instance",
				    "a recovery of the group skipped instance %llu", number);
		return -ERANGE;
	}
	find_entry(group, instance, &entry);
	if (!entry.value) {
		NL_SET_BAD_ATTR(info->extack, info->attrs[PAXOS_A_ENTRY_INSTANCE]);
		if (instance && instance <= entry.trim) {
			paxos_extack_format(info->extack, "the instance is trimmed",
					    "the log is trimmed up to instance %llu",
					    paxos_group_number(group, entry.trim));
			return -ERANGE;
		}
		paxos_extack_format(info->extack, "the instance is not known to be decided",
				    "instance %llu is not known to be decided", number);
		return -ENODATA;
	}
	size = PAXOS_NL_MESSAGE_SIZE + paxos_nlpages_linear(entry.value->length);
	head = paxos_nl_reply_begin(&reply, size, info, PAXOS_CMD_ENTRY_GET);
	error = PTR_ERR_OR_ZERO(head);
	if (!error)
		error = paxos_nl_reply_end(reply, head, put_entry(reply, group, &entry, 0), info);
	paxos_value_put(entry.value);
	return error;
}

int paxos_nl_entry_get_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct nlattr *upto = info->attrs[PAXOS_A_ENTRY_UPTO];
	u64 instance;

	if (upto)
		return paxos_nl_refuse(info->extack, -EINVAL, upto,
				       "upto is only allowed in dumps");
	return paxos_nl_get_u64(info, PAXOS_A_ENTRY_INSTANCE, "the instance is missing",
				&instance) ? :
	       reply_entry(paxos_nl_group(info), instance, info);
}

/* The incarnation is random, so it differs if the group was deleted and added again. */
static u64 incarnation_of(const struct paxos_group *group)
{
	u64 incarnation;

	memcpy(&incarnation, group->core.config.incarnation, sizeof(incarnation));
	return incarnation;
}

/*
 * Returns the kernel's instance at which a dump of the entries @from to @upto ends. @from and @upto
 * are instance numbers as programs see them.
 *
 * A program that follows the log sets @from to the number of its last entry plus 1. A recovery may
 * have skipped that number. In that case the range is moved so that it begins at the first entry
 * after the jump. The range keeps its length.
 */
static u64 find_last(const struct paxos_group *group, u64 from, u64 upto)
{
	const u64 first = paxos_group_instance(group, from, true);

	if (upto < from || paxos_group_number(group, first) == from)
		return paxos_group_instance(group, upto, false);
	return first + (upto - from);
}

/* This is no start() of the dump, because Linux 6.1 drops the text of its errors. */
static int dump_entries_begin(struct netlink_callback *cb, struct paxos_net *home)
{
	struct nlattr **attrs = paxos_genl_dump_attrs(cb);
	struct paxos_nl_cursor *c = paxos_nl_cursor(cb);
	struct paxos_group *group;
	struct entry last;
	const char *why;
	u64 from = 1;

	group = paxos_nl_find_group(home, attrs, cb->extack);
	if (IS_ERR(group))
		return PTR_ERR(group);
	why = paxos_group_why_offline(group);
	if (why) {
		paxos_extack_text(cb->extack, why);
		paxos_group_put(group);
		return -ENOMEDIUM;
	}
	c->group = group->id;
	c->incarnation = incarnation_of(group);
	/*
	 * Stop at the present prefix. The prefix may rise faster than the dump proceeds, so a dump
	 * that followed it might never end.
	 */
	find_entry(group, 0, &last);
	c->upto = last.prefix;
	if (attrs[PAXOS_A_ENTRY_INSTANCE])
		from = max(1ULL, nla_get_u64(attrs[PAXOS_A_ENTRY_INSTANCE]));
	c->instance = paxos_group_instance(group, from, true);
	if (attrs[PAXOS_A_ENTRY_UPTO])
		c->upto = min(c->upto, find_last(group, from,
						 nla_get_u64(attrs[PAXOS_A_ENTRY_UPTO])));
	paxos_group_put(group);
	c->begun = true;
	return 0;
}

/*
 * Adds one message with the next entry. The log may have been trimmed past the cursor, before or
 * during the dump. In that case the message has the trim point and the first entry above that
 * point. If all remaining entries of the range are trimmed, the message has only the trim point.
 */
static int dump_entry(struct sk_buff *skb, struct netlink_callback *cb, struct paxos_group *group)
{
	struct paxos_nl_cursor *c = paxos_nl_cursor(cb);
	u64 instance = c->instance, trimmed = 0;
	struct entry entry;
	void *head;
	int error;

	find_entry(group, instance, &entry);
	while (instance <= entry.trim) {
		trimmed = entry.trim;
		instance = trimmed + 1;
		if (instance > c->upto)
			break;
		find_entry(group, instance, &entry);
	}
	if (!trimmed && !entry.value)
		return paxos_nl_refuse(cb->extack, -ENOENT, NULL, "the group was deleted");
	head = paxos_nl_dump_message(skb, cb, PAXOS_CMD_ENTRY_GET);
	error = head ? put_entry(skb, group, &entry, trimmed) : -EMSGSIZE;
	if (!error) {
		paxos_nl_message_end(skb, head);
		c->instance = instance + !!entry.value;
	} else if (head) {
		genlmsg_cancel(skb, head);
	}
	paxos_value_put(entry.value);
	return error;
}

int paxos_nl_entry_get_dumpit(struct sk_buff *skb, struct netlink_callback *cb)
{
	struct paxos_net *home = paxos_nl_home(skb);
	struct paxos_nl_cursor *c = paxos_nl_cursor(cb);
	struct paxos_group *group;
	int error = 0;

	if (!c->begun)
		error = dump_entries_begin(cb, home);
	if (error)
		return error;
	group = paxos_group_find_id(home, c->group);
	if (!group || incarnation_of(group) != c->incarnation) {
		if (group)
			paxos_group_put(group);
		return paxos_nl_refuse(cb->extack, -ENOENT, NULL, "the group was deleted");
	}
	/*
	 * If all requested entries are trimmed, the loop runs one time, to report the trim point.
	 */
	while (c->instance <= c->upto && !error)
		error = dump_entry(skb, cb, group);
	paxos_group_put(group);
	return skb->len ? skb->len : error;
}
