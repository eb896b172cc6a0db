// SPDX-License-Identifier: GPL-2.0
/*
 * Events for userspace. Some events go to all listeners. Others go only to the socket that owns the
 * ballot or the barrier. Netlink drops an event if the socket has no room. After such a loss, a
 * program that follows the log continues from the last instance that it has read, and a proposer
 * asks again after a timeout.
 *
 * An event with the state of a group or a member is filled and sent under the group's output lock.
 * Otherwise an older state could overtake a newer one, and listeners would keep the older one.
 */

#include <linux/slab.h>
#include <net/genetlink.h>
#include <net/netlink.h>

#include <linux/paxos.h>

#include "complete.h"
#include "decided.h"
#include "group/group.h"
#include "group/pernet.h"
#include "group/stats.h"
#include "nlmsg.h"
#include "notify.h"

/* An event that reports a promise needs this many bytes for each vote. */
#define VOTE_SIZE	96

/*
 * Sends the message, or frees it if @error is set. Ignores a failure to send, because programs must
 * cope with lost events anyway.
 */
static void send_multicast(struct net *net, unsigned int mcgrp, struct sk_buff *skb, void *head,
			   int error)
{
	if (error) {
		nlmsg_free(skb);
		return;
	}
	genlmsg_end(skb, head);
	genlmsg_multicast_netns(&paxos_netlink_family, net, skb, 0, mcgrp, GFP_ATOMIC);
}

static bool has_listeners(struct net *net, unsigned int mcgrp)
{
	return genl_has_listeners(&paxos_netlink_family, net, mcgrp);
}

static void notify_group(struct paxos_group *group)
{
	struct net *net = group->home->net;
	struct sk_buff *skb;
	void *head;

	paxos_complete_watchers(group);
	if (!has_listeners(net, PAXOS_NLGRP_EVENTS))
		return;
	skb = paxos_nlmsg_new(PAXOS_CMD_GROUP_NTF, PAXOS_NLMSG_GROUP_SIZE, &head);
	if (skb)
		send_multicast(net, PAXOS_NLGRP_EVENTS, skb, head,
			       paxos_nlmsg_fill_group(skb, group, true));
}

/**
 * paxos_notify_group - report that a group was added or changed
 * @group: the group
 *
 * Context: any except hard interrupts, without the group's locks.
 */
void paxos_notify_group(struct paxos_group *group)
{
	spin_lock_bh(&group->output_lock);
	paxos_decided_flush(group);
	notify_group(group);
	spin_unlock_bh(&group->output_lock);
}

/**
 * paxos_notify_group_del - report that a group was deleted
 * @net: the group's namespace; the caller must pass it, because &paxos_group.home is not valid in a
 *	dead group
 * @group: the group
 *
 * Context: any.
 */
void paxos_notify_group_del(struct net *net, const struct paxos_group *group)
{
	struct sk_buff *skb;
	void *head;

	if (!has_listeners(net, PAXOS_NLGRP_EVENTS))
		return;
	skb = paxos_nlmsg_new_event(PAXOS_CMD_GROUP_DEL_NTF, PAXOS_NLMSG_EVENT_SIZE, group, &head);
	if (skb)
		send_multicast(net, PAXOS_NLGRP_EVENTS, skb, head, 0);
}

static void notify_member(struct paxos_group *group, u8 node)
{
	struct net *net = group->home->net;
	struct sk_buff *skb;
	void *head;

	if (!has_listeners(net, PAXOS_NLGRP_EVENTS))
		return;
	skb = paxos_nlmsg_new(PAXOS_CMD_MEMBER_NTF, PAXOS_NLMSG_MEMBER_SIZE, &head);
	if (skb)
		send_multicast(net, PAXOS_NLGRP_EVENTS, skb, head,
			       paxos_nlmsg_fill_member(skb, group, node, true));
}

/**
 * paxos_notify_member - report that a member was added or changed
 * @group: the group
 * @node: id of the member
 *
 * Context: any except hard interrupts, without the group's locks.
 */
void paxos_notify_member(struct paxos_group *group, u8 node)
{
	spin_lock_bh(&group->output_lock);
	paxos_decided_flush(group);
	paxos_complete_watchers(group);
	notify_member(group, node);
	spin_unlock_bh(&group->output_lock);
}

/**
 * paxos_notify_member_del - report that a member was deleted
 * @group: the group
 * @node: id of the member
 *
 * Context: any except hard interrupts, without the group's locks.
 */
void paxos_notify_member_del(struct paxos_group *group, u8 node)
{
	struct net *net = group->home->net;
	struct sk_buff *skb;
	void *head;

	spin_lock_bh(&group->output_lock);
	paxos_decided_flush(group);
	paxos_complete_watchers(group);
	spin_unlock_bh(&group->output_lock);
	if (!has_listeners(net, PAXOS_NLGRP_EVENTS))
		return;
	skb = paxos_nlmsg_new_event(PAXOS_CMD_MEMBER_DEL_NTF, PAXOS_NLMSG_EVENT_SIZE, group, &head);
	if (!skb)
		return;
	spin_lock_bh(&group->output_lock);
	send_multicast(net, PAXOS_NLGRP_EVENTS, skb, head,
		       nla_put_u32(skb, PAXOS_A_MEMBER_NODE, node));
	spin_unlock_bh(&group->output_lock);
}

static void notify_decided(struct paxos_group *group, const struct paxos_note *note)
{
	if (!hlist_empty(&group->watchers))
		paxos_complete_news(&group->watchers);
	if (has_listeners(group->home->net, PAXOS_NLGRP_DECIDED))
		paxos_decided_report(group, note->from, note->upto);
}

static int put_alarm(struct sk_buff *skb, const struct paxos_group *group,
		     const struct paxos_note *note)
{
	if (nla_put_u32(skb, PAXOS_A_GROUP_ALARM, note->reason) ||
	    (note->node && nla_put_u32(skb, PAXOS_A_GROUP_NODE, note->node)) ||
	    (note->instance &&
	     paxos_nlmsg_put_instance(skb, group, PAXOS_A_GROUP_INSTANCE, note->instance)))
		return -EMSGSIZE;
	return 0;
}

/**
 * paxos_notify_alarm - report a condition that an operator must know
 * @group: the group
 * @note: the alarm
 *
 * Context: any, not under the group's lock.
 */
void paxos_notify_alarm(struct paxos_group *group, const struct paxos_note *note)
{
	struct net *net = group->home->net;
	struct sk_buff *skb;
	void *head;

	if (!has_listeners(net, PAXOS_NLGRP_EVENTS))
		return;
	skb = paxos_nlmsg_new_event(PAXOS_CMD_ALARM_NTF, PAXOS_NLMSG_EVENT_SIZE, group, &head);
	if (skb)
		send_multicast(net, PAXOS_NLGRP_EVENTS, skb, head, put_alarm(skb, group, note));
}

/* If there is no leader, the event has no node attribute. */
static int put_leader(struct sk_buff *skb, const struct paxos_note *note)
{
	if (note->trip && nla_put_u32(skb, PAXOS_A_LEADER_ROUND_TRIP, note->trip))
		return -EMSGSIZE;
	if (note->expected && nla_put_flag(skb, PAXOS_A_LEADER_EXPECTED))
		return -EMSGSIZE;
	if (note->successor)
		return nla_put_u32(skb, PAXOS_A_LEADER_SUCCESSOR, note->successor);
	if (!note->node)
		return 0;
	if (nla_put_u32(skb, PAXOS_A_LEADER_NODE, note->node) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_LEADER_BALLOT, note->ballot))
		return -EMSGSIZE;
	return 0;
}

static void notify_leader(struct paxos_group *group, const struct paxos_note *note)
{
	struct net *net = group->home->net;
	struct sk_buff *skb;
	void *head;

	paxos_complete_watchers(group);
	if (!has_listeners(net, PAXOS_NLGRP_EVENTS))
		return;
	skb = paxos_nlmsg_new_event(PAXOS_CMD_LEADER_NTF, PAXOS_NLMSG_EVENT_SIZE, group, &head);
	if (skb)
		send_multicast(net, PAXOS_NLGRP_EVENTS, skb, head, put_leader(skb, note));
}

static int put_id(struct sk_buff *skb, int client, int sequence, int digest,
		  const struct paxos_vid *id)
{
	if (paxos_nlmsg_put_u64(skb, client, id->client) ||
	    paxos_nlmsg_put_u64(skb, sequence, id->sequence) ||
	    paxos_nlmsg_put_u64(skb, digest, id->digest))
		return -EMSGSIZE;
	return 0;
}

static int put_vote(struct sk_buff *skb, const struct paxos_group *group,
		    const struct paxos_entry *entry)
{
	struct nlattr *nest = nla_nest_start(skb, PAXOS_A_BALLOT_VOTE);

	if (!nest ||
	    paxos_nlmsg_put_instance(skb, group, PAXOS_A_VOTE_INSTANCE, entry->instance) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_VOTE_BALLOT, entry->ballot) ||
	    put_id(skb, PAXOS_A_VOTE_CLIENT, PAXOS_A_VOTE_SEQUENCE, PAXOS_A_VOTE_DIGEST,
		   &entry->id) ||
	    nla_put_u32(skb, PAXOS_A_VOTE_KIND, entry->kind) ||
	    nla_put_u32(skb, PAXOS_A_VOTE_LENGTH, entry->length) ||
	    (entry->chosen && nla_put_flag(skb, PAXOS_A_VOTE_CHOSEN)))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int put_promise(struct sk_buff *skb, const struct paxos_group *group,
		       const struct paxos_note *note)
{
	u16 i;

	if (nla_put_u32(skb, PAXOS_A_BALLOT_NODE, note->node) ||
	    paxos_nlmsg_put_instance(skb, group, PAXOS_A_BALLOT_FROM, note->from) ||
	    paxos_nlmsg_put_instance(skb, group, PAXOS_A_BALLOT_UPTO, note->upto) ||
	    paxos_nlmsg_put_instance(skb, group, PAXOS_A_BALLOT_TRIM, note->trim))
		return -EMSGSIZE;
	for (i = 0; i < note->n_entries; i++)
		if (put_vote(skb, group, &note->entry[i]))
			return -EMSGSIZE;
	if ((note->whole && nla_put_flag(skb, PAXOS_A_BALLOT_WHOLE)) ||
	    (note->quorum && nla_put_flag(skb, PAXOS_A_BALLOT_QUORUM)))
		return -EMSGSIZE;
	return 0;
}

static int put_refused(struct sk_buff *skb, const struct paxos_group *group,
		       const struct paxos_note *note)
{
	if (nla_put_u32(skb, PAXOS_A_BALLOT_NODE, note->node) ||
	    paxos_nlmsg_put_instance(skb, group, PAXOS_A_BALLOT_INSTANCE, note->instance) ||
	    nla_put_u32(skb, PAXOS_A_BALLOT_REFUSAL, note->reason) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_BALLOT_HIGHEST, note->highest))
		return -EMSGSIZE;
	return 0;
}

static int put_chosen(struct sk_buff *skb, const struct paxos_group *group,
		      const struct paxos_note *note)
{
	if (note->upto)
		return paxos_nlmsg_put_instance(skb, group, PAXOS_A_BALLOT_UPTO, note->upto);
	if (paxos_nlmsg_put_instance(skb, group, PAXOS_A_BALLOT_INSTANCE, note->instance) ||
	    put_id(skb, PAXOS_A_BALLOT_CLIENT, PAXOS_A_BALLOT_SEQUENCE, PAXOS_A_BALLOT_DIGEST,
		   &note->id) ||
	    nla_put_u32(skb, PAXOS_A_BALLOT_KIND, note->kind))
		return -EMSGSIZE;
	return 0;
}

static int put_grant(struct sk_buff *skb, const struct paxos_group *group,
		     const struct paxos_note *note)
{
	if (nla_put_u32(skb, PAXOS_A_BALLOT_WHY, note->reason) ||
	    (note->highest &&
	     paxos_nlmsg_put_u64(skb, PAXOS_A_BALLOT_HIGHEST, note->highest)))
		return -EMSGSIZE;
	return 0;
}

/* Sends an event to the socket that owns the ballot. */
static int send_to_owner(struct paxos_group *group, const struct paxos_note *note, u8 cmd,
			 int (*put)(struct sk_buff *skb, const struct paxos_group *group,
				    const struct paxos_note *note))
{
	struct sk_buff *skb;
	void *head;

	skb = paxos_nlmsg_new_event(cmd, PAXOS_NLMSG_EVENT_SIZE + note->n_entries * VOTE_SIZE,
				    group, &head);
	if (!skb)
		return -ENOMEM;
	if (paxos_nlmsg_put_u64(skb, PAXOS_A_BALLOT_BALLOT, note->ballot) ||
	    put(skb, group, note)) {
		nlmsg_free(skb);
		return -EMSGSIZE;
	}
	genlmsg_end(skb, head);
	return genlmsg_unicast(group->home->net, skb, (u32)note->owner);
}

static void log_alarm(const struct paxos_group *group, const struct paxos_note *note)
{
	static const char * const conflict[] = {
		[PAXOS_ALARM_EQUIVOCATION] = "equivocation: two values at one ballot for",
		[PAXOS_ALARM_DISAGREEMENT] = "the logs have diverged: two chosen values for",
		[PAXOS_ALARM_DIVERGENCE] = "the logs have diverged: another running hash at",
	};

	if (note->news)
		pr_err_ratelimited("group %s: %s instance %llu, from node %u\n", group->name,
				   conflict[note->reason],
				   paxos_group_number(group, note->instance), note->node);
	if (note->reason == PAXOS_ALARM_JOURNAL_OLD)
		pr_err("group %s: node %u has seen writes that the journal lacks, so this node does not vote%s\n",
		       group->name, note->node,
		       READ_ONCE(group->core.old_votes) ?
		       "; it has voted already, so values may be lost" : "");
}

static int notify_one(struct paxos_group *group, const struct paxos_note *note)
{
	if (note->type != PAXOS_NOTE_DECIDED)
		paxos_decided_flush(group);
	switch (note->type) {
	case PAXOS_NOTE_STATE:
		notify_group(group);
		return 0;
	case PAXOS_NOTE_MEMBER:
		notify_member(group, note->node);
		return 0;
	case PAXOS_NOTE_DECIDED:
		notify_decided(group, note);
		return 0;
	case PAXOS_NOTE_ALARM:
		log_alarm(group, note);
		paxos_notify_alarm(group, note);
		return 0;
	case PAXOS_NOTE_LEADER:
		notify_leader(group, note);
		return 0;
	case PAXOS_NOTE_GRANT:
		return send_to_owner(group, note, PAXOS_CMD_GRANT_NTF, put_grant);
	case PAXOS_NOTE_PROMISE:
		return send_to_owner(group, note, PAXOS_CMD_PROMISE_NTF, put_promise);
	case PAXOS_NOTE_REFUSED:
		return send_to_owner(group, note, PAXOS_CMD_REFUSED_NTF, put_refused);
	case PAXOS_NOTE_CHOSEN:
		return send_to_owner(group, note, PAXOS_CMD_CHOSEN_NTF, put_chosen);
	}
	return 0;
}

static int notify_barrier(struct paxos_group *group, const struct paxos_barrier *b)
{
	struct sk_buff *skb;
	void *head;

	paxos_decided_flush(group);
	skb = paxos_nlmsg_new_event(PAXOS_CMD_BARRIER_NTF, PAXOS_NLMSG_EVENT_SIZE, group, &head);
	if (!skb)
		return -ENOMEM;
	if (paxos_nlmsg_put_u64(skb, PAXOS_A_BARRIER_COOKIE, b->cookie) ||
	    paxos_nlmsg_put_instance(skb, group, PAXOS_A_BARRIER_INSTANCE, b->point)) {
		nlmsg_free(skb);
		return -EMSGSIZE;
	}
	genlmsg_end(skb, head);
	return genlmsg_unicast(group->home->net, skb, (u32)b->owner);
}

/**
 * paxos_notify - send the events in an outbox
 * @group: the group
 * @ob: the outbox of a step
 *
 * Context: under the group's output lock, not under its lock. The step's CPU must stay in one RCU
 * read section until this call has ended, so that the namespace stays valid.
 */
void paxos_notify(struct paxos_group *group, const struct paxos_outbox *ob)
{
	u64 lost = 0;
	u16 i;

	for (i = 0; i < ob->n_notes; i++)
		if (notify_one(group, &ob->note[i]))
			lost++;
	if (lost)
		paxos_stats_add(group->stats, PAXOS_COUNTER_LOST, lost);
}

/**
 * paxos_notify_barriers - report the barriers that are done, and free the whole list
 * @group: the group
 * @b: list of barriers, or NULL
 *
 * If the socket has no room, the event is lost, and the owner must ask again after a timeout.
 *
 * Context: bottom halves off and RCU read side; not under the group's lock. If @b comes from a
 * step, the rules of paxos_notify() apply.
 */
void paxos_notify_barriers(struct paxos_group *group, struct paxos_barrier *b)
{
	u64 lost = 0;

	while (b) {
		struct paxos_barrier *next = b->next;

		if (b->done && b->owner & PAXOS_CHANNEL_OWNER)
			paxos_complete_barrier(group, b);
		else if (b->done && notify_barrier(group, b))
			lost++;
		kfree(b);
		b = next;
	}
	if (lost)
		paxos_stats_add(group->stats, PAXOS_COUNTER_LOST, lost);
}
