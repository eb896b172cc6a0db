// SPDX-License-Identifier: GPL-2.0
/* Netlink requests for leaders and barriers. */

#include <net/genetlink.h>
#include <net/netlink.h>

#include <linux/paxos.h>

#include "control/owner.h"
#include "core/leader/survey.h"
#include "core/state/submission.h"
#include "core/types/ballot.h"
#include "family.h"
#include "group/group.h"
#include "group/timer.h"
#include "netlink_gen.h"
#include "output/nlmsg.h"

#define LEADER_SIZE	(PAXOS_NL_MESSAGE_SIZE + sizeof(struct paxos_costs) + 32)

static int put_lead(struct sk_buff *skb, const struct paxos_group *group,
		    const struct paxos_grant *grant)
{
	if (!grant->ballot)
		return 0;
	if (paxos_nlmsg_put_instance(skb, group, PAXOS_A_LEADER_FIRST, grant->first) ||
	    paxos_nlmsg_put_instance(skb, group, PAXOS_A_LEADER_NEXT, grant->next) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_LEADER_NUMBER, grant->heartbeat.number) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_LEADER_QUORUM,
				paxos_timer_elapsed(grant->heartbeat.quorum_at)))
		return -EMSGSIZE;
	return 0;
}

/*
 * Called if this node has no leader. If the node has a relay, reports the relay and the leader that
 * the relay follows.
 */
static int put_followed(struct sk_buff *skb, u64 ballot, u8 relay)
{
	if (!relay)
		return 0;
	if (nla_put_u32(skb, PAXOS_A_LEADER_FOLLOWED, paxos_ballot_node(ballot)) ||
	    nla_put_u32(skb, PAXOS_A_LEADER_RELAY, relay))
		return -EMSGSIZE;
	return 0;
}

static noinline int put_survey(struct sk_buff *skb, struct paxos_group *group)
{
	struct paxos_costs costs;
	u32 trip, candidate;
	bool known;

	spin_lock_bh(&group->lock);
	trip = paxos_survey_longest_trip(&group->core);
	known = paxos_survey_costs(&group->core, &costs);
	candidate = paxos_survey_candidate(&group->core, paxos_timer_now());
	spin_unlock_bh(&group->lock);
	if (candidate && nla_put_u32(skb, PAXOS_A_LEADER_CANDIDATE, candidate))
		return -EMSGSIZE;
	if (trip && nla_put_u32(skb, PAXOS_A_LEADER_ROUND_TRIP, trip))
		return -EMSGSIZE;
	if (!known)
		return 0;
	if (nla_put(skb, PAXOS_A_LEADER_COSTS, sizeof(costs.cost), costs.cost) ||
	    nla_put(skb, PAXOS_A_LEADER_PRIORITIES, sizeof(costs.priority), costs.priority) ||
	    nla_put(skb, PAXOS_A_LEADER_LATENCIES, sizeof(costs.latency), costs.latency) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_LEADER_BEHIND, costs.behind) ||
	    (costs.loaded && nla_put_flag(skb, PAXOS_A_LEADER_LOADED)))
		return -EMSGSIZE;
	return 0;
}

static int put_leader(struct sk_buff *skb, struct paxos_group *group)
{
	struct paxos_leader leader;
	struct paxos_grant grant;
	u64 followed = 0;
	u8 relay = 0;

	spin_lock_bh(&group->lock);
	leader = group->core.leader;
	grant = group->core.grant;
	if (!leader.ballot)
		relay = paxos_submission_find_relay(&group->core);
	if (relay)
		followed = paxos_core_peer(&group->core, relay)->follows;
	spin_unlock_bh(&group->lock);
	if (paxos_nlmsg_put_group(skb, group) || put_survey(skb, group))
		return -EMSGSIZE;
	if (!leader.ballot)
		return put_followed(skb, followed, relay);
	if (nla_put_u32(skb, PAXOS_A_LEADER_NODE, paxos_ballot_node(leader.ballot)) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_LEADER_BALLOT, leader.ballot) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_LEADER_HEARD, paxos_timer_elapsed(leader.heard_at)))
		return -EMSGSIZE;
	return put_lead(skb, group, &grant);
}

int paxos_nl_leader_get_doit(struct sk_buff *skb, struct genl_info *info)
{
	return paxos_nl_reply(info, LEADER_SIZE, PAXOS_CMD_LEADER_GET, put_leader);
}

static int dump_leader(struct sk_buff *skb, struct netlink_callback *cb, struct paxos_group *group)
{
	void *head = paxos_nl_dump_message(skb, cb, PAXOS_CMD_LEADER_GET);

	if (!head)
		return -EMSGSIZE;
	if (put_leader(skb, group)) {
		genlmsg_cancel(skb, head);
		return -EMSGSIZE;
	}
	genlmsg_end(skb, head);
	return 0;
}

int paxos_nl_leader_get_dumpit(struct sk_buff *skb, struct netlink_callback *cb)
{
	return paxos_nl_check_dump(cb) ? : paxos_nl_dump_groups(skb, cb, dump_leader);
}

int paxos_nl_leader_resign_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_RESIGN };

	if (info->attrs[PAXOS_A_LEADER_SUCCESSOR])
		event.successor = (u8)nla_get_u32(info->attrs[PAXOS_A_LEADER_SUCCESSOR]);
	return paxos_nl_step(info, &event);
}

int paxos_nl_leader_offer_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_OFFER };

	if (info->attrs[PAXOS_A_LEADER_PRIORITY])
		event.offer.priority = (u8)nla_get_u32(info->attrs[PAXOS_A_LEADER_PRIORITY]);
	if (info->attrs[PAXOS_A_LEADER_CANDIDATE])
		event.offer.candidate = (u8)nla_get_u32(info->attrs[PAXOS_A_LEADER_CANDIDATE]);
	event.offer.drain = info->attrs[PAXOS_A_LEADER_DRAIN];
	return paxos_nl_step(info, &event) ? :
	       paxos_nl_reply(info, LEADER_SIZE, PAXOS_CMD_LEADER_OFFER, put_leader);
}

int paxos_nl_leader_abstain_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_ABSTAIN };

	if (info->attrs[PAXOS_A_LEADER_DURATION])
		event.abstain = nla_get_u32(info->attrs[PAXOS_A_LEADER_DURATION]);
	return paxos_nl_step(info, &event);
}

int paxos_nl_leader_expect_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_EXPECT };

	return paxos_nl_step(info, &event);
}

int paxos_nl_leader_ask_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_ASK };

	return paxos_nl_step(info, &event);
}

static int get_cookie(struct genl_info *info, u64 *cookie)
{
	return paxos_nl_get_u64(info, PAXOS_A_BARRIER_COOKIE, "the cookie is missing", cookie);
}

int paxos_nl_barrier_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_BARRIER };
	u64 cookie;
	int error;

	error = get_cookie(info, &cookie);
	if (error)
		return error;
	error = paxos_owner_barrier(paxos_nl_group(info), info->snd_portid, cookie, &event);
	return paxos_nl_result(info, &event, error);
}

int paxos_nl_barrier_del_doit(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_event event = { .type = PAXOS_EVENT_DROP_BARRIER };

	event.drop.owner = info->snd_portid;
	return get_cookie(info, &event.drop.cookie) ? : paxos_nl_step(info, &event);
}
