// SPDX-License-Identifier: GPL-2.0
/*
 * Completions: finished submissions are reported to the channel or to the netlink socket that
 * submitted them. Channels also get their news here.
 */

#include <linux/poll.h>
#include <linux/wait.h>
#include <net/genetlink.h>
#include <net/netlink.h>

#include <linux/paxos.h>

#include "complete.h"
#include "decided.h"
#include "group/group.h"
#include "group/pernet.h"
#include "group/stats.h"
#include "memory/slab.h"
#include "nlmsg.h"

static_assert(sizeof(struct paxos_completion) <= sizeof(struct paxos_submission));

static void channel_wake(struct paxos_channel *ch)
{
	/* The barrier in wq_has_sleeper() pairs with the one in channel_poll(). */
	if (wq_has_sleeper(&ch->wait))
		wake_up_interruptible_poll(&ch->wait, EPOLLIN | EPOLLRDNORM);
}

static bool run_continues(const struct paxos_channel_run *run, const struct paxos_submission *s)
{
	return s->value->id.client == run->client && s->value->kind == run->kind &&
	       s->value->id.sequence == run->sequence + run->count &&
	       s->instance == (run->instance ? run->instance + run->count : 0);
}

/*
 * Adds the result of @s to the channel's last run, or begins a new run. A run is a series of
 * results with consecutive sequences. Returns true if a new run reuses the memory of @s. In that
 * case the caller must not free @s.
 */
static bool channel_add(struct paxos_channel *ch, struct paxos_submission *s)
{
	struct paxos_value *value = s->value;
	struct paxos_completion *c = (struct paxos_completion *)s;

	WRITE_ONCE(ch->done, ch->done + 1);
	if (ch->first && run_continues(&ch->last->run, s)) {
		ch->last->run.count++;
		return false;
	}
	c->run = (struct paxos_channel_run) {
		.client = value->id.client,
		.sequence = value->id.sequence,
		.instance = s->instance,
		.count = 1,
		.kind = value->kind,
	};
	c->next = NULL;
	if (ch->first)
		ch->last->next = c;
	else
		ch->first = c;
	ch->last = c;
	paxos_value_put(value);
	return true;
}

/*
 * Adds @s to @ch as a completion, and does the same with the following submissions as long as they
 * have the same owner. Wakes the readers of @ch. Returns the first submission that has another
 * owner.
 *
 * A submission that begins a new run stays in the channel, because the run reuses its memory. This
 * function appends the other submissions to a list that the caller must free. *@end points to the
 * last link of that list.
 */
static struct paxos_submission *complete_channel(struct paxos_channel *ch,
						 struct paxos_submission *s,
						 struct paxos_submission ***end)
{
	const u64 owner = s->owner;
	struct paxos_submission *next;

	spin_lock(&ch->lock);
	for (; s && s->owner == owner; s = next) {
		next = s->next;
		if (!ch->closed && channel_add(ch, s))
			continue;
		**end = s;
		*end = &s->next;
	}
	spin_unlock(&ch->lock);
	channel_wake(ch);
	return s;
}

/*
 * Reports completions to channels. Consecutive completions of one channel cause only one wake-up.
 * Returns the submissions that belong to no channel: those of netlink sockets, and those without an
 * owner.
 */
static struct paxos_submission *complete_channels(struct paxos_group *group,
						  struct paxos_submission *first)
{
	struct paxos_submission *rest, *over, *s = first;
	struct paxos_submission **end_rest = &rest, **end_over = &over;

	while (s) {
		bool ours = s->owner & PAXOS_CHANNEL_OWNER;
		struct paxos_channel *ch = ours ? xa_load(&group->channels, (u32)s->owner) : NULL;
		struct paxos_submission ***end = ours ? &end_over : &end_rest;

		if (ch) {
			s = complete_channel(ch, s, &end_over);
			continue;
		}
		**end = s;
		*end = &s->next;
		s = s->next;
	}
	*end_rest = NULL;
	*end_over = NULL;
	paxos_slab_free_submissions(over);
	return rest;
}

/*
 * At most this many reports are built at the same time. Each report is for one socket and one
 * client.
 */
#define REPORTS		4
/* A new report reserves room for up to RUNS_MAX runs of RUN_SIZE bytes. More runs may fit. */
#define RUNS_MAX	32
#define RUN_SIZE	64

/**
 * struct report - an unfinished SUBMITTED event for one socket and one client
 * @skb: the message, NULL = none
 * @head: its generic netlink header
 * @owner: netlink port of the socket
 * @client: the client
 * @sequence: first sequence of the current run; that run is not in @skb yet
 * @instance: first instance of that run, 0 = unknown
 * @count: number of values in that run
 */
struct report {
	struct sk_buff *skb;
	void *head;
	u64 owner;
	u64 client;
	u64 sequence;
	u64 instance;
	u32 count;
};

static bool report_begin(struct paxos_group *group, struct report *report, u32 runs)
{
	report->skb = paxos_nlmsg_new_event(PAXOS_CMD_SUBMITTED_NTF,
					    PAXOS_NLMSG_EVENT_SIZE + runs * RUN_SIZE, group,
					    &report->head);
	if (!report->skb)
		return false;
	if (!paxos_nlmsg_put_u64(report->skb, PAXOS_A_SUBMIT_CLIENT, report->client))
		return true;
	nlmsg_free(report->skb);
	report->skb = NULL;
	return false;
}

static bool report_put_run(struct report *report)
{
	struct nlattr *nest = nla_nest_start(report->skb, PAXOS_A_SUBMIT_RUN);

	if (!nest)
		return false;
	if (paxos_nlmsg_put_u64(report->skb, PAXOS_A_RUN_SEQUENCE, report->sequence) ||
	    paxos_nlmsg_put_u64(report->skb, PAXOS_A_RUN_INSTANCE, report->instance) ||
	    nla_put_u32(report->skb, PAXOS_A_RUN_COUNT, report->count)) {
		nla_nest_cancel(report->skb, nest);
		return false;
	}
	nla_nest_end(report->skb, nest);
	return true;
}

static int report_send(struct paxos_group *group, struct report *report)
{
	struct sk_buff *skb = report->skb;

	paxos_decided_flush(group);
	report->skb = NULL;
	genlmsg_end(skb, report->head);
	return genlmsg_unicast(group->home->net, skb, (u32)report->owner);
}

/* Puts the current run into the message. If the message is full, sends it and begins another. */
static int report_end_run(struct paxos_group *group, struct report *report)
{
	int err;

	if (report_put_run(report))
		return 0;
	err = report_send(group, report);
	if (!report_begin(group, report, RUNS_MAX))
		return -ENOMEM;
	return report_put_run(report) ? err : -EMSGSIZE;
}

static int report_finish(struct paxos_group *group, struct report *report)
{
	int err;

	if (!report->skb)
		return 0;
	err = report_end_run(group, report);
	if (!report->skb)
		return err;
	return report_send(group, report) ? : err;
}

static bool report_continues(const struct report *report, const struct paxos_submission *s)
{
	return s->value->id.sequence == report->sequence + report->count &&
	       s->instance == (report->instance ? report->instance + report->count : 0);
}

static int report_add(struct paxos_group *group, struct report *report,
		      const struct paxos_submission *s, u32 runs)
{
	int err = 0;

	if (report->skb && report_continues(report, s)) {
		report->count++;
		return 0;
	}
	if (report->skb)
		err = report_end_run(group, report);
	report->owner = s->owner;
	report->client = s->value->id.client;
	report->sequence = s->value->id.sequence;
	report->instance = s->instance;
	report->count = 1;
	if (!report->skb && !report_begin(group, report, runs))
		err = -ENOMEM;
	return err;
}

static struct report *report_find(struct report *report, const struct paxos_submission *s)
{
	unsigned int i;

	for (i = 0; i < REPORTS; i++)
		if (report[i].skb && report[i].owner == s->owner &&
		    report[i].client == s->value->id.client)
			return &report[i];
	return NULL;
}

/*
 * Reports completions to netlink sockets. Uses few messages, because each message wakes a process.
 * If a socket has no room for a message, the message is lost, and the client has to find its values
 * in the log.
 */
static void complete_sockets(struct paxos_group *group, const struct paxos_submission *first)
{
	struct report report[REPORTS] __uninitialized;
	const struct paxos_submission *s;
	u32 lost = 0, runs = 0, next = 0;
	unsigned int i;

	for (i = 0; i < REPORTS; i++)
		report[i].skb = NULL;
	for (s = first; s && runs < RUNS_MAX; s = s->next)
		runs++;
	for (s = first; s; s = s->next) {
		struct report *to;

		if (!s->owner)
			continue;
		to = report_find(report, s);
		if (!to) {
			to = &report[next++ % REPORTS];
			lost += !!report_finish(group, to);
		}
		lost += !!report_add(group, to, s, runs);
	}
	for (i = 0; i < REPORTS; i++)
		lost += !!report_finish(group, &report[i]);
	if (lost)
		paxos_stats_add(group->stats, PAXOS_COUNTER_LOST, lost);
}

/**
 * paxos_complete - report finished submissions to their owners, and free the submissions
 * @group: the group
 * @first: list of submissions, in log order and linked by their field "next"; may be NULL
 *
 * Context: bottom halves off, RCU read side; not under the group's lock. Unless the group is dead,
 * the caller holds the output lock, because programs need the results in the order of the log.
 */
void paxos_complete(struct paxos_group *group, struct paxos_submission *first)
{
	struct paxos_submission *rest, *s;

	/*
	 * After a recovery, programs and the kernel use different numbers for the same instance.
	 * See paxos_descent_number().
	 */
	for (s = group->core.descent.jumps ? first : NULL; s; s = s->next)
		s->instance = paxos_group_number(group, s->instance);
	rest = complete_channels(group, first);
	if (!rest)
		return;
	complete_sockets(group, rest);
	paxos_slab_free_submissions(rest);
}

/*
 * Report a barrier of a channel as reached. Barriers are reached in the order of their numbers.
 *
 * Context: under the group's output lock, RCU read side.
 */
void paxos_complete_barrier(struct paxos_group *group, const struct paxos_barrier *b)
{
	struct paxos_channel *ch = xa_load(&group->channels, (u32)b->owner);

	if (!ch)
		return;
	spin_lock(&ch->lock);
	ch->barrier = b->cookie;
	ch->barrier_instance = paxos_group_number(group, b->point);
	WRITE_ONCE(ch->news, true);
	spin_unlock(&ch->lock);
	channel_wake(ch);
}

/* Make the next change of the group news for @ch. Context: process. */
void paxos_complete_watch(struct paxos_group *group, struct paxos_channel *ch, bool use)
{
	spin_lock_bh(&group->output_lock);
	/* A detached channel cannot leave the list, so the list of a dead group is closed. */
	if (!READ_ONCE(group->dead)) {
		hlist_del_init(&ch->watch);
		hlist_add_head(&ch->watch, use ? &group->use_watchers : &group->watchers);
	}
	spin_unlock_bh(&group->output_lock);
}

void paxos_complete_unwatch(struct paxos_group *group, struct paxos_channel *ch)
{
	spin_lock_bh(&group->output_lock);
	hlist_del_init(&ch->watch);
	spin_unlock_bh(&group->output_lock);
}

/*
 * Tell the watching channels that the group has changed. They leave the list, so a process that is
 * busy or stopped costs later steps nothing.
 *
 * Context: under the group's output lock.
 */
void paxos_complete_news(struct hlist_head *watchers)
{
	struct paxos_channel *ch;
	struct hlist_node *next;

	hlist_for_each_entry_safe(ch, next, watchers, watch) {
		hlist_del_init(&ch->watch);
		spin_lock(&ch->lock);
		WRITE_ONCE(ch->news, true);
		spin_unlock(&ch->lock);
		channel_wake(ch);
	}
}

/* Like paxos_complete_news(), for a change that concerns all watchers. */
void paxos_complete_watchers(struct paxos_group *group)
{
	paxos_complete_news(&group->watchers);
	paxos_complete_news(&group->use_watchers);
}

/**
 * paxos_complete_detach - separate a channel from its group, and wake the channel's readers
 * @ch: the channel, which has left &paxos_group.channels
 *
 * Context: process, or RCU read side; not under the group's lock.
 */
void paxos_complete_detach(struct paxos_channel *ch)
{
	spin_lock_bh(&ch->lock);
	WRITE_ONCE(ch->group, NULL);
	ch->listed = NULL;
	ch->borrowed = 0;
	wake_up_interruptible_poll(&ch->wait, EPOLLIN | EPOLLHUP | EPOLLERR);
	spin_unlock_bh(&ch->lock);
}

/**
 * paxos_complete_detach_all - separate all channels from a group
 * @group: the group; it is being deleted, and all its completions have been reported
 *
 * Afterwards no channel refers to the group, so no channel can reach the group's namespace.
 *
 * Context: process.
 */
void paxos_complete_detach_all(struct paxos_group *group)
{
	struct paxos_channel *ch;
	unsigned long number;

	spin_lock_bh(&group->output_lock);
	paxos_complete_watchers(group);
	spin_unlock_bh(&group->output_lock);
	rcu_read_lock();
	xa_for_each(&group->channels, number, ch) {
		/*
		 * Erase first. Closing a detached channel starts its grace period at once, so a
		 * revocation that found it after that could use it after it was freed.
		 */
		xa_erase(&group->channels, number);
		paxos_complete_detach(ch);
	}
	rcu_read_unlock();
}
