// SPDX-License-Identifier: GPL-2.0
/* Netlink requests that hand out ballots and propose values with them. */

#include <linux/random.h>
#include <net/genetlink.h>
#include <net/netlink.h>

#include <linux/paxos.h>

#include "control/owner.h"
#include "family.h"
#include "group/group.h"
#include "memory/memory.h"
#include "netlink_gen.h"
#include "output/nlmsg.h"

static int get_ballot(struct genl_info *info, u64 *ballot)
{
	return paxos_nl_get_u64(info, PAXOS_A_BALLOT_BALLOT, "the ballot is missing", ballot);
}

static int get_instance(struct genl_info *info, u64 *instance)
{
	int error = paxos_nl_get_u64(info, PAXOS_A_BALLOT_INSTANCE, "the instance is missing",
				     instance);

	if (!error)
		*instance = paxos_group_instance(paxos_nl_group(info), *instance, true);
	return error;
}

static int put_ballot(struct sk_buff *skb, struct paxos_group *group,
		      const struct paxos_event *event)
{
	struct paxos_options options;

	spin_lock_bh(&group->lock);
	paxos_core_options(&group->core, &options);
	spin_unlock_bh(&group->lock);
	if (paxos_nlmsg_put_group(skb, group) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_BALLOT_BALLOT, event->ballot) ||
	    paxos_nlmsg_put_instance(skb, group, PAXOS_A_BALLOT_NEXT, event->instance) ||
	    nla_put_u32(skb, PAXOS_A_BALLOT_VOTERS, hweight64(options.voters)) ||
	    nla_put_u32(skb, PAXOS_A_BALLOT_QUORUM_1, options.quorum.phase_1) ||
	    nla_put_u32(skb, PAXOS_A_BALLOT_QUORUM_2, options.quorum.phase_2) ||
	    nla_put_u32(skb, PAXOS_A_BALLOT_QUORUM_FAST, options.quorum.fast))
		return -EMSGSIZE;
	return 0;
}

/* Drops a ballot that could not be reported to its owner. */
static void drop_unreported(struct paxos_group *group, const struct paxos_event *handed)
{
	struct paxos_event event = {
		.type = PAXOS_EVENT_DROP,
		.drop = { .owner = handed->hand_out.owner, .ballot = handed->ballot },
	};

	paxos_owner_drop(group, &event);
}

int paxos_nl_ballot_get_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_HAND_OUT };
	struct paxos_group *group = paxos_nl_group(info);
	struct sk_buff *reply;
	void *head;
	int error;

	/* Allocate the reply first, because a ballot that cannot be reported is useless. */
	head = paxos_nl_reply_begin(&reply, PAXOS_NL_MESSAGE_SIZE, info, PAXOS_CMD_BALLOT_GET);
	if (IS_ERR(head))
		return PTR_ERR(head);
	event.hand_out.owner = info->snd_portid;
	if (info->attrs[PAXOS_A_BALLOT_ABOVE])
		event.hand_out.above = nla_get_u64(info->attrs[PAXOS_A_BALLOT_ABOVE]);
	error = paxos_nl_result(info, &event, paxos_owner_hand_out(group, &event)) ? :
		put_ballot(reply, group, &event);
	error = paxos_nl_reply_end(reply, head, error, info);
	if (error && event.ballot)
		drop_unreported(group, &event);
	return error;
}

int paxos_nl_ballot_prepare_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_PREPARE };

	event.prepare.owner = info->snd_portid;
	event.prepare.nonce = get_random_u64();
	event.prepare.single = nla_get_flag(info->attrs[PAXOS_A_BALLOT_SINGLE]);
	return get_ballot(info, &event.prepare.ballot) ? :
	       get_instance(info, &event.prepare.instance) ? :
	       paxos_nl_step(info, &event);
}

/* Makes a value. The key for its digest is the identity that the group had before any recovery. */
static int make_value(struct paxos_group *group, struct genl_info *info,
		      struct paxos_event *event, u8 kind, const u8 *bytes, u32 length)
{
	struct paxos_vid *id = &event->accept.id;
	u8 identity[PAXOS_ID_BYTES];
	struct paxos_value *value;

	if (!paxos_group_identity(group, identity))
		return paxos_nl_refuse(info->extack, -EPERM, NULL,
				       "the group has no identity yet: run group init");
	value = paxos_group_value(group, kind, bytes, length, info->extack);
	if (IS_ERR(value))
		return PTR_ERR(value);
	id->digest = paxos_value_digest(value, identity);
	value->id = *id;
	event->accept.value = value;
	return 0;
}

static int check_client(struct genl_info *info, const struct paxos_vid *id)
{
	if (!id->client)
		return paxos_nl_missing(info->extack, PAXOS_A_BALLOT_CLIENT,
					"the client is missing: set the id of the client, not 0");
	if (!id->sequence)
		return paxos_nl_missing(info->extack, PAXOS_A_BALLOT_SEQUENCE,
					"the sequence is missing: numbers of values begin at 1");
	return 0;
}

/* Makes a value from the bytes in the request. */
static int new_value(struct paxos_group *group, struct genl_info *info, struct paxos_event *event)
{
	struct nlattr *bytes = info->attrs[PAXOS_A_BALLOT_VALUE];
	struct paxos_vid *id = &event->accept.id;
	int error = check_client(info, id) ? : paxos_nl_check_value(info, bytes);

	if (error)
		return error;
	return make_value(group, info, event, PAXOS_KIND_VALUE, nla_data(bytes), nla_len(bytes));
}

static int new_no_op(struct paxos_group *group, struct genl_info *info, struct paxos_event *event)
{
	struct nlattr *bytes = info->attrs[PAXOS_A_BALLOT_VALUE];
	struct paxos_vid *id = &event->accept.id;

	if (bytes && nla_len(bytes))
		return paxos_nl_refuse(info->extack, -EINVAL, bytes, "a no-op has no bytes");
	if (id->client || id->sequence)
		return paxos_nl_refuse(info->extack, -EINVAL, info->attrs[PAXOS_A_BALLOT_KIND],
				       "a no-op has neither client nor sequence");
	return make_value(group, info, event, PAXOS_KIND_NO_OP, NULL, 0);
}

/* A close ends the session of a client: later values of that client are not applied. */
static int new_close(struct paxos_group *group, struct genl_info *info, struct paxos_event *event)
{
	struct nlattr *bytes = info->attrs[PAXOS_A_BALLOT_VALUE];
	int error = check_client(info, &event->accept.id);

	if (error)
		return error;
	if (bytes && nla_len(bytes))
		return paxos_nl_refuse(info->extack, -EINVAL, bytes, "a close has no bytes");
	return make_value(group, info, event, PAXOS_KIND_CLOSE, NULL, 0);
}

/*
 * To propose a value that a promise has reported, a request gives only the value's id, and not its
 * bytes. This function reads that id. This node either has the bytes already, or fetches them from
 * the voter that reported the value.
 */
static int reported_value(struct genl_info *info, struct paxos_event *event)
{
	struct nlattr **attrs = info->attrs;

	if (attrs[PAXOS_A_BALLOT_VALUE])
		return paxos_nl_refuse(info->extack, -EINVAL, attrs[PAXOS_A_BALLOT_VALUE],
				       "both value and digest are set: use one of them");
	if (attrs[PAXOS_A_BALLOT_KIND])
		return paxos_nl_refuse(info->extack, -EINVAL, attrs[PAXOS_A_BALLOT_KIND],
				       "both kind and digest are set: use one of them");
	if (!attrs[PAXOS_A_BALLOT_CLIENT])
		return paxos_nl_missing(info->extack, PAXOS_A_BALLOT_CLIENT,
					"the client is missing");
	if (!attrs[PAXOS_A_BALLOT_SEQUENCE])
		return paxos_nl_missing(info->extack, PAXOS_A_BALLOT_SEQUENCE,
					"the sequence is missing");
	event->accept.id.digest = nla_get_u64(attrs[PAXOS_A_BALLOT_DIGEST]);
	return 0;
}

static int ballot_value(struct paxos_group *group, struct genl_info *info,
			struct paxos_event *event)
{
	struct nlattr **attrs = info->attrs;
	struct paxos_vid *id = &event->accept.id;
	u32 kind = PAXOS_KIND_VALUE;

	if (attrs[PAXOS_A_BALLOT_CLIENT])
		id->client = nla_get_u64(attrs[PAXOS_A_BALLOT_CLIENT]);
	if (attrs[PAXOS_A_BALLOT_SEQUENCE])
		id->sequence = nla_get_u64(attrs[PAXOS_A_BALLOT_SEQUENCE]);
	if (attrs[PAXOS_A_BALLOT_DIGEST])
		return reported_value(info, event);
	if (attrs[PAXOS_A_BALLOT_KIND])
		kind = nla_get_u32(attrs[PAXOS_A_BALLOT_KIND]);
	if (kind == PAXOS_KIND_NO_OP)
		return new_no_op(group, info, event);
	if (kind == PAXOS_KIND_CLOSE)
		return new_close(group, info, event);
	if (kind == PAXOS_KIND_MEMBERSHIP)
		return paxos_nl_refuse(info->extack, -EINVAL, attrs[PAXOS_A_BALLOT_KIND],
				       "the voters change by a request to change a role");
	if (kind != PAXOS_KIND_VALUE)
		return paxos_nl_refuse(info->extack, -EINVAL, attrs[PAXOS_A_BALLOT_KIND],
				       "only the request submit takes the kinds expire, topic and lock");
	if (attrs[PAXOS_A_BALLOT_VALUE])
		return new_value(group, info, event);
	return paxos_nl_missing(info->extack, PAXOS_A_BALLOT_VALUE,
				"the value is missing: set value, digest or kind");
}

int paxos_nl_ballot_accept_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_ACCEPT };
	int error;

	event.accept.owner = info->snd_portid;
	error = get_ballot(info, &event.accept.ballot) ? :
		get_instance(info, &event.accept.instance) ? :
		ballot_value(paxos_nl_group(info), info, &event) ? :
		paxos_nl_step(info, &event);
	paxos_value_put(event.accept.value);
	return error;
}

int paxos_nl_ballot_del_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_DROP };

	event.drop.owner = info->snd_portid;
	return get_ballot(info, &event.drop.ballot) ? :
	       paxos_nl_result(info, &event, paxos_owner_drop(paxos_nl_group(info), &event));
}

int paxos_nl_ballot_grant_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_GRANT };

	event.grant.owner = info->snd_portid;
	return get_ballot(info, &event.grant.ballot) ? :
	       get_instance(info, &event.grant.first) ? :
	       paxos_nl_step(info, &event);
}

int paxos_nl_ballot_renew_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_RENEW };

	event.grant.owner = info->snd_portid;
	return get_ballot(info, &event.grant.ballot) ? : paxos_nl_step(info, &event);
}
