// SPDX-License-Identifier: GPL-2.0
/* Netlink requests for snapshots and backups, and for the keys that protect snapshot transfers. */

#include <linux/slab.h>
#include <net/genetlink.h>
#include <net/netlink.h>

#include <linux/paxos.h>

#include "core/replica/rekey.h"
#include "family.h"
#include "group/group.h"
#include "memory/memory.h"
#include "netlink_gen.h"
#include "output/nlmsg.h"

/*
 * Read the instance from the request into @event, and allocate a buffer for the base. If the
 * request contains a base, the caller copies the base into this buffer. The step cannot read the
 * base directly from the request, because a base has 64-bit fields and a netlink attribute is
 * aligned to only 4 bytes.
 */
static int base_event(struct genl_info *info, struct paxos_event *event)
{
	const int error = paxos_nl_get_u64(info, PAXOS_A_SNAPSHOT_INSTANCE,
					   "the instance is missing", &event->base.number);

	if (error)
		return error;
	event->base.bytes = kmalloc(sizeof(*event->base.bytes), GFP_KERNEL);
	return event->base.bytes ? 0 : -ENOMEM;
}

static int reply_base(struct genl_info *info, const struct paxos_base *base)
{
	struct sk_buff *reply;
	void *head;
	int error;

	head = paxos_nl_reply_begin(&reply, PAXOS_NL_MESSAGE_SIZE + sizeof(*base), info,
				    PAXOS_CMD_BASE_GET);
	if (IS_ERR(head))
		return PTR_ERR(head);
	error = paxos_nlmsg_put_group(reply, paxos_nl_group(info)) ? :
		nla_put(reply, PAXOS_A_SNAPSHOT_BASE, sizeof(*base), base);
	return paxos_nl_reply_end(reply, head, error, info);
}

int paxos_nl_base_get_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_GET_BASE };
	int error = base_event(info, &event);

	if (error)
		return error;
	error = paxos_nl_step(info, &event) ? : reply_base(info, event.base.bytes);
	kfree(event.base.bytes);
	return error;
}

static int step_with_base(struct genl_info *info, u8 type)
{
	const struct nlattr *base = info->attrs[PAXOS_A_SNAPSHOT_BASE];
	struct paxos_event event = { .type = type };
	int error;

	if (!base)
		return paxos_nl_missing(info->extack, PAXOS_A_SNAPSHOT_BASE, "the base is missing");
	if (nla_len(base) != sizeof(*event.base.bytes))
		return paxos_nl_refuse(info->extack, -EINVAL, base,
				       "invalid base: expected the bytes from base-get");
	error = base_event(info, &event);
	if (error)
		return error;
	nla_memcpy(event.base.bytes, base, sizeof(*event.base.bytes));
	error = paxos_nl_step(info, &event);
	kfree(event.base.bytes);
	return error;
}

int paxos_nl_base_check_doit(struct sk_buff *skb, struct genl_info *info)
{
	return step_with_base(info, PAXOS_EVENT_CHECK_BASE);
}

int paxos_nl_base_set_doit(struct sk_buff *skb, struct genl_info *info)
{
	return step_with_base(info, PAXOS_EVENT_SET_BASE);
}

int paxos_nl_base_adopt_doit(struct sk_buff *skb, struct genl_info *info)
{
	return step_with_base(info, PAXOS_EVENT_ADOPT_BASE);
}

int paxos_nl_entry_restore_doit(struct sk_buff *skb, struct genl_info *info)
{
	const struct nlattr *bytes = info->attrs[PAXOS_A_ENTRY_VALUE];
	const struct nlattr *kind = info->attrs[PAXOS_A_ENTRY_KIND];
	struct paxos_event event = { .type = PAXOS_EVENT_RESTORE };
	struct paxos_group *group = paxos_nl_group(info);
	u8 identity[PAXOS_ID_BYTES];
	struct paxos_value *value;
	struct paxos_vid id;
	int error;

	if (!kind || !bytes)
		return paxos_nl_missing(info->extack,
					kind ? PAXOS_A_ENTRY_VALUE : PAXOS_A_ENTRY_KIND,
					"the kind or the value is missing");
	error = paxos_nl_get_u64(info, PAXOS_A_ENTRY_INSTANCE, "the instance is missing",
				 &event.restore.number) ? :
		paxos_nl_get_u64(info, PAXOS_A_ENTRY_CLIENT, "the client is missing",
				 &id.client) ? :
		paxos_nl_get_u64(info, PAXOS_A_ENTRY_SEQUENCE, "the sequence is missing",
				 &id.sequence) ? :
		paxos_nl_check_value(info, bytes);
	if (error)
		return error;
	if (!paxos_group_identity(group, identity))
		return paxos_nl_refuse(info->extack, -EPERM, NULL,
				       "the group has no identity yet: use base-adopt");
	value = paxos_group_value(group, nla_get_u32(kind), nla_data(bytes), nla_len(bytes),
				  info->extack);
	if (IS_ERR(value))
		return PTR_ERR(value);
	id.digest = paxos_value_digest(value, identity);
	value->id = id;
	event.restore.value = value;
	error = paxos_nl_step(info, &event);
	paxos_value_put(value);
	return error;
}

static int put_transfer_key(struct sk_buff *reply, struct genl_info *info, const u8 *nonces)
{
	const struct nlattr *wanted = info->attrs[PAXOS_A_SNAPSHOT_KEY_ID];
	const bool encrypted = nla_get_flag(info->attrs[PAXOS_A_SNAPSHOT_ENCRYPTED]);
	struct paxos_group *group = paxos_nl_group(info);
	u8 key[PAXOS_KEY_LEN];
	bool found, encrypts;
	int error;
	u32 id;

	spin_lock_bh(&group->lock);
	id = wanted ? nla_get_u32(wanted) : paxos_keyring_sends(&group->core.keys)->id;
	found = paxos_rekey_derive(&group->core, id, nonces, key);
	encrypts = group->core.overhead;
	spin_unlock_bh(&group->lock);
	/* P43: this also stops the programs of a release that cannot encrypt. */
	if (encrypts && !encrypted) {
		memzero_explicit(key, sizeof(key));
		return paxos_nl_refuse(info->extack, -EPROTONOSUPPORT, NULL,
				       "the group is encrypted, but this transfer is not");
	}
	if (!found)
		return paxos_nl_refuse(info->extack, -ENOKEY, wanted,
				       "the group accepts no key with this id");
	error = paxos_nlmsg_put_group(reply, group) ? :
		nla_put_u32(reply, PAXOS_A_SNAPSHOT_KEY_ID, id) ? :
		nla_put(reply, PAXOS_A_SNAPSHOT_KEY, sizeof(key), key);
	memzero_explicit(key, sizeof(key));
	return error;
}

int paxos_nl_transfer_key_get_doit(struct sk_buff *skb, struct genl_info *info)
{
	const struct nlattr *nonces = info->attrs[PAXOS_A_SNAPSHOT_NONCES];
	struct sk_buff *reply;
	void *head;

	if (!nonces)
		return paxos_nl_missing(info->extack, PAXOS_A_SNAPSHOT_NONCES,
					"the nonces are missing");
	head = paxos_nl_reply_begin(&reply, PAXOS_NL_MESSAGE_SIZE, info,
				    PAXOS_CMD_TRANSFER_KEY_GET);
	if (IS_ERR(head))
		return PTR_ERR(head);
	return paxos_nl_reply_end(reply, head, put_transfer_key(reply, info, nla_data(nonces)),
				  info);
}
