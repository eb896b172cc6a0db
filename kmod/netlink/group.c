// SPDX-License-Identifier: GPL-2.0
/* Netlink requests for groups. */

#include <net/genetlink.h>
#include <net/netlink.h>

#include <linux/paxos.h>

#include "control/config.h"
#include "control/owner.h"
#include "control/peer.h"
#include "control/submit.h"
#include "family.h"
#include "free.h"
#include "group/group.h"
#include "group/pernet.h"
#include "input/journal_work.h"
#include "net/backlog.h"
#include "netlink_gen.h"
#include "output/nlmsg.h"
#include "output/notify.h"

int paxos_nl_group_get_doit(struct sk_buff *skb, struct genl_info *info)
{
	const bool admin = netlink_net_capable(skb, CAP_NET_ADMIN);
	struct sk_buff *reply;
	void *head;

	head = paxos_nl_reply_begin(&reply, PAXOS_NLMSG_GROUP_SIZE, info, PAXOS_CMD_GROUP_GET);
	if (IS_ERR(head))
		return PTR_ERR(head);
	return paxos_nl_reply_end(reply, head,
				  paxos_nlmsg_fill_group(reply, paxos_nl_group(info), admin), info);
}

static int dump_group(struct sk_buff *skb, struct netlink_callback *cb, struct paxos_group *group)
{
	void *head = paxos_nl_dump_message(skb, cb, PAXOS_CMD_GROUP_GET);
	int error;

	if (!head)
		return -EMSGSIZE;
	error = paxos_nlmsg_fill_group(skb, group, netlink_net_capable(cb->skb, CAP_NET_ADMIN));
	if (error) {
		genlmsg_cancel(skb, head);
		return error == -ENODEV ? 0 : error;
	}
	genlmsg_end(skb, head);
	return 0;
}

int paxos_nl_group_get_dumpit(struct sk_buff *skb, struct netlink_callback *cb)
{
	return paxos_nl_check_dump(cb) ? : paxos_nl_dump_groups(skb, cb, dump_group);
}

/*
 * Reads an optional number, which must be between 1 and @max. Inside the module, 0 stands for "use
 * the default". So an explicit 0 from userspace must be refused here, or it would silently select
 * the default.
 */
static int get_limited(struct genl_info *info, int attr, u32 max, const char *text, u32 *value)
{
	struct nlattr *nla = info->attrs[attr];

	if (!nla)
		return 0;
	*value = nla_get_u32(nla);
	if (*value && *value <= max)
		return 0;
	NL_SET_BAD_ATTR(info->extack, nla);
	paxos_extack_format(info->extack, text, "%s, not %u", text, *value);
	return -ERANGE;
}

static int get_log_size(struct genl_info *info, u64 *value)
{
	struct nlattr *nla = info->attrs[PAXOS_A_GROUP_LOG_SIZE];

	if (!nla)
		return 0;
	*value = nla_get_u64(nla);
	if (*value)
		return 0;
	return paxos_nl_refuse(info->extack, -ERANGE, nla,
			       "invalid log-size: expected at least 1048576, not 0");
}

static int get_timing(struct genl_info *info, struct paxos_timing *timing)
{
	return get_limited(info, PAXOS_A_GROUP_HEARTBEAT, PAXOS_TIMING_MAX,
			   "invalid heartbeat: expected 1 to 3600000 ms", &timing->heartbeat) ? :
	       get_limited(info, PAXOS_A_GROUP_TIMEOUT_MIN, PAXOS_TIMING_MAX,
			   "invalid timeout-min: expected 1 to 3600000 ms",
			   &timing->timeout_min) ? :
	       get_limited(info, PAXOS_A_GROUP_TIMEOUT_MAX, PAXOS_TIMING_MAX,
			   "invalid timeout-max: expected 1 to 3600000 ms", &timing->timeout_max);
}

static int get_trimming(struct genl_info *info, struct paxos_trimming *trimming)
{
	struct nlattr *policy = info->attrs[PAXOS_A_GROUP_TRIM_POLICY];
	struct nlattr *keep = info->attrs[PAXOS_A_GROUP_KEEP];

	if (policy)
		trimming->policy = nla_get_u32(policy);
	if (trimming->policy == PAXOS_TRIM_KEEP)
		return paxos_nl_get_u64(info, PAXOS_A_GROUP_KEEP,
					"keep is missing, but trim-policy is keep",
					&trimming->keep);
	if (keep)
		return paxos_nl_refuse(info->extack, -EINVAL, keep,
				       "keep is set, but trim-policy is not keep");
	return 0;
}

/* Gets the key and the path of the key file from the request. */
static int get_key(struct genl_info *info, const u8 **key, const char **file)
{
	struct nlattr **attrs = info->attrs;

	if (attrs[PAXOS_A_GROUP_KEY])
		*key = nla_data(attrs[PAXOS_A_GROUP_KEY]);
	if (attrs[PAXOS_A_GROUP_KEY_FILE])
		*file = nla_data(attrs[PAXOS_A_GROUP_KEY_FILE]);
	if (*file && !*key)
		return paxos_nl_missing(info->extack, PAXOS_A_GROUP_KEY,
					"the key is missing: key-file is only a note");
	return 0;
}

static int get_auth(struct genl_info *info, struct paxos_group_params *params)
{
	struct nlattr *auth = info->attrs[PAXOS_A_GROUP_AUTH];
	int error;

	if (!auth)
		return paxos_nl_missing(info->extack, PAXOS_A_GROUP_AUTH,
					"auth is missing: set it to key, or to none to go without");
	error = get_key(info, &params->key, &params->key_file);
	if (error)
		return error;
	if (nla_get_u32(auth) == PAXOS_AUTH_KEY && !params->key)
		return paxos_nl_missing(info->extack, PAXOS_A_GROUP_KEY,
					"the key is missing, but auth is key");
	if (nla_get_u32(auth) == PAXOS_AUTH_NONE && params->key)
		return paxos_nl_refuse(info->extack, -EINVAL, info->attrs[PAXOS_A_GROUP_KEY],
				       "a key is set, but auth is none");
	return 0;
}

static int get_journal(const struct sk_buff *skb, struct genl_info *info,
		       struct paxos_group_params *params)
{
	struct nlattr *file = info->attrs[PAXOS_A_GROUP_JOURNAL_FILE];
	struct nlattr *fd = info->attrs[PAXOS_A_GROUP_JOURNAL_FD];

	params->journal = nla_get_u32(info->attrs[PAXOS_A_GROUP_STORE]) == PAXOS_STORE_JOURNAL;
	if (!params->journal && (fd || file))
		return paxos_nl_refuse(info->extack, -EINVAL, fd ? : file,
				       "a journal is set, but store is volatile");
	if (!params->journal)
		return 0;
	if (!fd)
		return paxos_nl_missing(info->extack, PAXOS_A_GROUP_JOURNAL_FD,
					"journal-fd is missing, but store is journal");
	if (!netlink_capable(skb, CAP_SYS_ADMIN))
		return paxos_nl_refuse(info->extack, -EPERM, fd,
				       "a journal needs CAP_SYS_ADMIN in the initial user namespace");
	params->journal_fd = nla_get_u32(fd);
	params->journal_file = file ? nla_data(file) : NULL;
	return 0;
}

/* Returns the payload of an attribute, or NULL if the request lacks the attribute. */
static const void *get_optional(struct genl_info *info, int attr)
{
	return info->attrs[attr] ? nla_data(info->attrs[attr]) : NULL;
}

/* Leaves @addr as it is if the request has no public address. */
static int get_public(struct genl_info *info, struct paxos_addr *addr)
{
	struct nlattr **attrs = info->attrs;

	if (!attrs[PAXOS_A_GROUP_PUBLIC_IPV4] && !attrs[PAXOS_A_GROUP_PUBLIC_IPV6] &&
	    !attrs[PAXOS_A_GROUP_PUBLIC_PORT])
		return 0;
	return paxos_nl_get_addr(info, PAXOS_A_GROUP_PUBLIC_IPV4, PAXOS_A_GROUP_PUBLIC_IPV6,
				 PAXOS_A_GROUP_PUBLIC_PORT, addr);
}

static int get_params(struct genl_info *info, struct paxos_group_params *params)
{
	struct netlink_ext_ack *extack = info->extack;
	struct nlattr **attrs = info->attrs;
	u32 quorum_1 = 0, quorum_2 = 0, quorum_fast = 0;
	int error;

	if (!attrs[PAXOS_A_GROUP_NAME])
		return paxos_nl_missing(extack, PAXOS_A_GROUP_NAME, "the name is missing");
	if (!attrs[PAXOS_A_GROUP_ID])
		return paxos_nl_missing(extack, PAXOS_A_GROUP_ID, "the id is missing");
	if (!attrs[PAXOS_A_GROUP_NODE])
		return paxos_nl_missing(extack, PAXOS_A_GROUP_NODE,
					"the node is missing: set it to the id of this node");
	if (!attrs[PAXOS_A_GROUP_STORE])
		return paxos_nl_missing(extack, PAXOS_A_GROUP_STORE,
					"the store is missing: set it to journal or volatile");
	params->name = nla_data(attrs[PAXOS_A_GROUP_NAME]);
	params->id = nla_get_u32(attrs[PAXOS_A_GROUP_ID]);
	params->node = nla_get_u32(attrs[PAXOS_A_GROUP_NODE]);
	params->dev = get_optional(info, PAXOS_A_GROUP_DEV);
	params->scrub = get_optional(info, PAXOS_A_GROUP_SCRUB);
	if (attrs[PAXOS_A_GROUP_DSCP])
		params->marks.dscp = nla_get_u32(attrs[PAXOS_A_GROUP_DSCP]);
	if (attrs[PAXOS_A_GROUP_FWMARK])
		params->marks.fwmark = nla_get_u32(attrs[PAXOS_A_GROUP_FWMARK]);
	params->role = PAXOS_ROLE_VOTER;
	if (attrs[PAXOS_A_GROUP_ROLE])
		params->role = nla_get_u32(attrs[PAXOS_A_GROUP_ROLE]);
	error = get_auth(info, params) ? :
		paxos_nl_get_addr(info, PAXOS_A_GROUP_IPV4, PAXOS_A_GROUP_IPV6, PAXOS_A_GROUP_PORT,
				  &params->local) ? :
		get_public(info, &params->public) ? :
		get_limited(info, PAXOS_A_GROUP_WINDOW, PAXOS_WINDOW_MAX,
			    "invalid window: expected 1 to 65536 instances", &params->window) ? :
		get_limited(info, PAXOS_A_GROUP_WINDOW_BYTES, U32_MAX,
			    "invalid window-bytes: expected at least 32768",
			    &params->window_bytes) ? :
		get_limited(info, PAXOS_A_GROUP_QUORUM_1, PAXOS_VOTERS_MAX,
			    "invalid quorum-1: expected 1 to 15 voters", &quorum_1) ? :
		get_limited(info, PAXOS_A_GROUP_QUORUM_2, PAXOS_VOTERS_MAX,
			    "invalid quorum-2: expected 1 to 15 voters", &quorum_2) ? :
		get_limited(info, PAXOS_A_GROUP_QUORUM_FAST, PAXOS_VOTERS_MAX,
			    "invalid quorum-fast: expected 1 to 15 voters", &quorum_fast) ? :
		get_timing(info, &params->timing) ? :
		get_trimming(info, &params->trimming) ? :
		get_log_size(info, &params->log_size);
	params->manual_return = nla_get_flag(attrs[PAXOS_A_GROUP_MANUAL_RETURN]);
	params->quorum_1 = quorum_1;
	params->quorum_2 = quorum_2;
	params->quorum_fast = quorum_fast;
	params->fast = nla_get_flag(attrs[PAXOS_A_GROUP_FAST]);
	params->encrypt = attrs[PAXOS_A_GROUP_ENCRYPT] && nla_get_u32(attrs[PAXOS_A_GROUP_ENCRYPT]);
	params->plaintext = attrs[PAXOS_A_GROUP_ENCRYPT] && !params->encrypt;
	return error;
}

int paxos_nl_group_new_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_net *home = paxos_nl_home(skb);
	struct paxos_group_params params = { };
	struct paxos_group *group;
	int error;

	error = get_params(info, &params) ? : get_journal(skb, info, &params) ? :
		paxos_group_add(home, &params, info->extack);
	if (error)
		return error;
	paxos_net_changed(home);
	/* Another request may have deleted the group already. Then there is nothing to report. */
	group = paxos_group_find_id(home, params.id);
	if (group) {
		paxos_notify_group(group);
		paxos_group_put(group);
	}
	return 0;
}

static int set_local(struct genl_info *info, struct paxos_group *group, bool changes)
{
	struct paxos_addr addr, public = { };

	if (changes)
		return paxos_nl_refuse(info->extack, -EINVAL, NULL,
				       "the local address must be the only change");
	return paxos_nl_get_addr(info, PAXOS_A_GROUP_IPV4, PAXOS_A_GROUP_IPV6, PAXOS_A_GROUP_PORT,
				 &addr) ? :
	       get_public(info, &public) ? :
	       paxos_peer_move(group, &addr, &public, get_optional(info, PAXOS_A_GROUP_DEV),
			       nla_get_flag(info->attrs[PAXOS_A_GROUP_FORCE]), info->extack);
}

static int set_journal_size(const struct sk_buff *skb, struct genl_info *info,
			    struct paxos_group *group, bool changes)
{
	struct nlattr *size = info->attrs[PAXOS_A_GROUP_JOURNAL_SIZE];

	if (changes)
		return paxos_nl_refuse(info->extack, -EINVAL, size,
				       "journal-size must be the only change");
	if (!netlink_capable(skb, CAP_SYS_ADMIN))
		return paxos_nl_refuse(info->extack, -EPERM, size,
				       "a journal needs CAP_SYS_ADMIN in the initial user namespace");
	return paxos_store_grow(group, nla_get_u64(size), info->extack);
}

int paxos_nl_group_set_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = paxos_nl_group(info);
	struct paxos_group_change change = { };
	struct nlattr **attrs = info->attrs;
	const bool changes = attrs[PAXOS_A_GROUP_LOG_SIZE] || attrs[PAXOS_A_GROUP_HEARTBEAT] ||
			     attrs[PAXOS_A_GROUP_TIMEOUT_MIN] || attrs[PAXOS_A_GROUP_TRIM_POLICY] ||
			     attrs[PAXOS_A_GROUP_KEEP] || attrs[PAXOS_A_GROUP_DSCP] ||
			     attrs[PAXOS_A_GROUP_FWMARK] || attrs[PAXOS_A_GROUP_ENCRYPT] ||
			     attrs[PAXOS_A_GROUP_TIMEOUT_MAX] || attrs[PAXOS_A_GROUP_KEY] ||
			     attrs[PAXOS_A_GROUP_SCRUB];
	const bool moves = attrs[PAXOS_A_GROUP_IPV4] || attrs[PAXOS_A_GROUP_IPV6] ||
			   attrs[PAXOS_A_GROUP_PORT];
	int error;

	if (attrs[PAXOS_A_GROUP_JOURNAL_SIZE])
		return set_journal_size(skb, info, group,
					changes || moves || attrs[PAXOS_A_GROUP_DEV]);
	if (moves)
		return set_local(info, group, changes);
	if (attrs[PAXOS_A_GROUP_DEV])
		return paxos_nl_refuse(info->extack, -EINVAL, attrs[PAXOS_A_GROUP_DEV],
				       "dev changes only with a new local address or port");
	if (attrs[PAXOS_A_GROUP_PUBLIC_IPV4] || attrs[PAXOS_A_GROUP_PUBLIC_IPV6] ||
	    attrs[PAXOS_A_GROUP_PUBLIC_PORT])
		return paxos_nl_missing(info->extack, PAXOS_A_GROUP_IPV4,
					"the local address is missing, but a public one is set");
	if (!changes)
		return paxos_nl_missing(info->extack, PAXOS_A_GROUP_LOG_SIZE,
					"no change: set log-size, trim-policy, a time, a mark, the key or the local address");
	change.dscp = get_optional(info, PAXOS_A_GROUP_DSCP);
	change.fwmark = get_optional(info, PAXOS_A_GROUP_FWMARK);
	change.encrypt = get_optional(info, PAXOS_A_GROUP_ENCRYPT);
	change.scrub = get_optional(info, PAXOS_A_GROUP_SCRUB);
	change.force = nla_get_flag(attrs[PAXOS_A_GROUP_FORCE]);
	error = get_key(info, &change.key, &change.key_file) ? :
		get_log_size(info, &change.log_size) ? :
		get_timing(info, &change.timing) ? :
		get_trimming(info, &change.trimming) ? :
		paxos_group_set(group, &change, info->extack);
	if (!error)
		paxos_notify_group(group);
	return error;
}

int paxos_nl_group_fast_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = paxos_nl_group(info);
	struct paxos_event event = {
		.type = PAXOS_EVENT_CHANGE,
		.change.fast = nla_get_flag(info->attrs[PAXOS_A_GROUP_FAST]),
	};

	return paxos_owner_submits(group, info->snd_portid, info->extack) ? :
	       paxos_submit_change(group, info->snd_portid, &event, info->extack);
}

int paxos_nl_group_del_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = paxos_nl_group(info);
	struct net *net = paxos_nl_home(skb)->net;
	int error = paxos_group_del(group, info->extack);

	if (error)
		return error;
	paxos_notify_group_del(net, group);
	paxos_backlog_drain(group->backlog, net);
	return 0;
}

int paxos_nl_group_init_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_INIT };

	return paxos_nl_step(info, &event);
}

int paxos_nl_group_clear_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_CLEAR };

	return paxos_nl_step(info, &event);
}

int paxos_nl_group_copy_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_COPY };

	return paxos_nl_step(info, &event);
}

int paxos_nl_group_trim_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_TRIM };
	u64 to = 0;
	int error;

	event.trim.force = nla_get_flag(info->attrs[PAXOS_A_GROUP_FORCE]);
	error = paxos_nl_get_u64(info, PAXOS_A_GROUP_TO,
				 "to is missing: set the last instance to trim", &to);
	event.trim.to = paxos_group_instance(paxos_nl_group(info), to, false);
	return error ? : paxos_nl_step(info, &event);
}

static int put_recovered(struct sk_buff *reply, struct paxos_group *group, u64 prefix,
			 u64 highest)
{
	return paxos_nlmsg_put_group(reply, group) ? :
	       paxos_nlmsg_put_u64(reply, PAXOS_A_GROUP_PREFIX, prefix) ? :
	       paxos_nlmsg_put_u64(reply, PAXOS_A_GROUP_INSTANCE, highest);
}

int paxos_nl_group_recover_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_RECOVER };
	struct paxos_group *group = paxos_nl_group(info);
	struct sk_buff *reply;
	void *head;
	int error;

	if (info->attrs[PAXOS_A_GROUP_INSTANCE])
		event.recovered.next = nla_get_u64(info->attrs[PAXOS_A_GROUP_INSTANCE]);
	head = paxos_nl_reply_begin(&reply, PAXOS_NL_MESSAGE_SIZE, info, PAXOS_CMD_GROUP_RECOVER);
	if (IS_ERR(head))
		return PTR_ERR(head);
	error = paxos_nl_step(info, &event) ? :
		put_recovered(reply, group, event.recovered.prefix, event.recovered.highest);
	return paxos_nl_reply_end(reply, head, error, info);
}

int paxos_nl_group_scrub_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group = paxos_nl_group(info);
	struct sk_buff *reply;
	u64 request;
	void *head;
	int error;

	head = paxos_nl_reply_begin(&reply, PAXOS_NL_MESSAGE_SIZE, info, PAXOS_CMD_GROUP_SCRUB);
	if (IS_ERR(head))
		return PTR_ERR(head);
	request = paxos_group_request_scrub(group);
	paxos_notify_group(group);
	error = paxos_nlmsg_put_group(reply, group) ? :
		paxos_nlmsg_put_u64(reply, PAXOS_A_GROUP_SCRUB_REQUEST, request);
	return paxos_nl_reply_end(reply, head, error, info);
}
