// SPDX-License-Identifier: GPL-2.0
/* Netlink requests for counters. */

#include <net/genetlink.h>
#include <net/netlink.h>

#include <linux/paxos.h>

#include "family.h"
#include "group/group.h"
#include "group/pernet.h"
#include "group/stats.h"
#include "netlink_gen.h"
#include "output/nlmsg.h"

/* Space for all counters of a group; each takes about 40 bytes, and a histogram 300. */
#define COUNTERS_SIZE	8192

static int emit_counter(void *ctx, const char *name, u64 value)
{
	struct sk_buff *skb = ctx;
	struct nlattr *nest = nla_nest_start(skb, PAXOS_A_COUNTER_COUNTER);

	if (!nest || nla_put_string(skb, PAXOS_A_COUNT_NAME, name) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_COUNT_VALUE, value))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

/* These counters are part of the core, so read them under the group's lock. */
static int put_core_counters(struct sk_buff *skb, struct paxos_group *group)
{
	static const char * const names[PAXOS_FAST_COUNTER_COUNT] = {
#define X(name, text, doc) [PAXOS_FAST_##name] = (text),
		PAXOS_FAST_COUNTERS(X)
#undef X
	};
	u64 counter[PAXOS_FAST_COUNTER_COUNT], repairs;
	int i, error = 0;

	spin_lock_bh(&group->lock);
	memcpy(counter, group->core.fast.counter, sizeof(counter));
	repairs = group->core.repairs;
	spin_unlock_bh(&group->lock);
	for (i = 0; i < PAXOS_FAST_COUNTER_COUNT && !error; i++)
		error = emit_counter(skb, names[i], counter[i]);
	return error ? : emit_counter(skb, "repairs", repairs);
}

static int put_histogram(struct sk_buff *skb, struct paxos_group *group, const char *name,
			 const struct paxos_histogram *live)
{
	struct nlattr *nest = nla_nest_start(skb, PAXOS_A_COUNTER_HISTOGRAM);
	struct paxos_histogram h;
	int i;

	spin_lock_bh(&group->lock);
	h = *live;
	spin_unlock_bh(&group->lock);
	if (!nest || nla_put_string(skb, PAXOS_A_HISTOGRAM_NAME, name) ||
	    paxos_nlmsg_put_u64(skb, PAXOS_A_HISTOGRAM_SUM, h.sum) ||
	    nla_put_u32(skb, PAXOS_A_HISTOGRAM_LIMIT, PAXOS_HISTOGRAM_FIRST))
		return -EMSGSIZE;
	for (i = 0; i < PAXOS_HISTOGRAM_BUCKETS; i++)
		if (paxos_nlmsg_put_u64(skb, PAXOS_A_HISTOGRAM_BUCKET, h.count[i]))
			return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

static int put_counters(struct sk_buff *skb, struct paxos_group *group)
{
	return paxos_nlmsg_put_group(skb, group) ? :
	       paxos_stats_read(group->stats, emit_counter, skb) ? :
	       put_core_counters(skb, group) ? :
	       put_histogram(skb, group, "commit", &group->core.commit_time) ? :
	       put_histogram(skb, group, "journal-write", &group->write_time);
}

int paxos_nl_counter_get_doit(struct sk_buff *skb, struct genl_info *info)
{
	return paxos_nl_reply(info, COUNTERS_SIZE, PAXOS_CMD_COUNTER_GET, put_counters);
}

int paxos_nl_counter_get_start(struct netlink_callback *cb)
{
	cb->min_dump_alloc = COUNTERS_SIZE;
	return 0;
}

static int dump_counters(struct sk_buff *skb, struct netlink_callback *cb,
			 struct paxos_group *group)
{
	void *head = paxos_nl_dump_message(skb, cb, PAXOS_CMD_COUNTER_GET);

	if (!head)
		return -EMSGSIZE;
	if (group ? put_counters(skb, group) :
		    paxos_stats_read(paxos_nl_home(skb)->stats, emit_counter, skb)) {
		genlmsg_cancel(skb, head);
		return -EMSGSIZE;
	}
	genlmsg_end(skb, head);
	return 0;
}

int paxos_nl_counter_get_dumpit(struct sk_buff *skb, struct netlink_callback *cb)
{
	struct paxos_nl_cursor *c = paxos_nl_cursor(cb);
	int error;

	if (!c->begun) {
		error = paxos_nl_check_dump(cb) ? : dump_counters(skb, cb, NULL);
		if (error)
			return error;
		c->begun = true;
	}
	return paxos_nl_dump_groups(skb, cb, dump_counters);
}
