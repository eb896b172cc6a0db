// SPDX-License-Identifier: GPL-2.0
/* Tests of groups with their sockets, members, memory and owners. */

#include <kunit/test.h>
#include <linux/delay.h>
#include <linux/file.h>
#include <linux/fs.h>
#include <linux/netlink.h>
#include <linux/nsproxy.h>
#include <linux/rtnetlink.h>
#include <net/net_namespace.h>

#include "control/channel.h"
#include "control/config.h"
#include "control/owner.h"
#include "control/peer.h"
#include "control/submit.h"
#include "core/state/submission.h"
#include "free.h"
#include "group/group.h"
#include "group/pernet.h"
#include "group/stats.h"
#include "group/timer.h"
#include "memory/memory.h"
#include "memory/scratch.h"
#include "net/socket.h"
#include "output/complete.h"
#include "output/remote.h"
#include "run.h"

#define GROUP		0x67726f75
#define PORT		40177
#define OWNER		4711

static struct paxos_net *home_of_test(void)
{
	struct net *net = current->nsproxy->net_ns;

	rtnl_lock();
	dev_change_flags(net->loopback_dev, net->loopback_dev->flags | IFF_UP, NULL);
	rtnl_unlock();
	return paxos_net(net);
}

static struct paxos_addr addr(u32 v4, u16 port)
{
	return (struct paxos_addr){
		.family = AF_INET, .port = htons(port), .v4 = htonl(v4),
	};
}

static struct paxos_group_params params(u32 id, const char *name)
{
	return (struct paxos_group_params){
		.id = id, .name = name, .node = 1, .local = addr(0x7f000001, PORT),
		.role = PAXOS_ROLE_VOTER,
	};
}

static void end_group(struct paxos_group *group)
{
	if (!group)
		return;
	paxos_group_del(group, NULL);
	paxos_group_put(group);
}

static struct paxos_group *begin_group(struct kunit *test, u32 id, const char *name)
{
	struct paxos_group_params p = params(id, name);
	struct paxos_net *home = home_of_test();
	struct paxos_group *group;

	KUNIT_ASSERT_EQ(test, paxos_group_add(home, &p, NULL), 0);
	group = paxos_group_find_id(home, id);
	KUNIT_ASSERT_NOT_NULL(test, group);
	return group;
}

/* Make a group with this node as its only voter. */
static struct paxos_group *begin_voting_group(struct kunit *test)
{
	struct paxos_event init = { .type = PAXOS_EVENT_INIT };
	struct paxos_group *group = begin_group(test, GROUP, "kunit");

	KUNIT_EXPECT_EQ(test, paxos_group_step(group, &init), 0);
	KUNIT_EXPECT_EQ(test, group->core.state, PAXOS_STATE_VOTING);
	return group;
}

static int set_log_size(struct paxos_group *group, u64 log_size)
{
	struct paxos_group_change change = { .log_size = log_size };

	return paxos_group_set(group, &change, NULL);
}

static void group_is_found_until_it_is_deleted(struct kunit *test)
{
	struct paxos_group *group = begin_group(test, GROUP, "kunit"), *found;
	struct paxos_net *home = group->home;
	u32 id = 0;

	found = paxos_group_find_name(home, "kunit");
	KUNIT_EXPECT_PTR_EQ(test, found, group);
	paxos_group_put(found);
	found = paxos_group_next(home, &id);
	KUNIT_EXPECT_PTR_EQ(test, found, group);
	KUNIT_EXPECT_EQ(test, id, GROUP);
	paxos_group_put(found);
	id = GROUP + 1;
	KUNIT_EXPECT_NULL(test, paxos_group_next(home, &id));
	KUNIT_EXPECT_EQ(test, paxos_group_del(group, NULL), 0);
	KUNIT_EXPECT_NULL(test, paxos_group_find_id(home, GROUP));
	KUNIT_EXPECT_NULL(test, paxos_group_find_name(home, "kunit"));
	KUNIT_EXPECT_TRUE(test, list_empty(&home->sockets));
	paxos_group_put(group);
}

static void deleted_group_refuses_all_requests(struct kunit *test)
{
	struct paxos_event tick = { .type = PAXOS_EVENT_TICK };
	struct paxos_group *group = begin_group(test, GROUP, "kunit");
	struct paxos_addr member = addr(0x7f000002, PORT);

	KUNIT_EXPECT_EQ(test, paxos_group_del(group, NULL), 0);
	KUNIT_EXPECT_EQ(test, paxos_group_del(group, NULL), -ENODEV);
	KUNIT_EXPECT_EQ(test, paxos_group_step(group, &tick), -ENODEV);
	KUNIT_EXPECT_EQ(test, set_log_size(group, SZ_32M), -ENODEV);
	KUNIT_EXPECT_EQ(test, paxos_peer_add(group, 2, PAXOS_ROLE_VOTER, &member, NULL), -ENODEV);
	KUNIT_EXPECT_FALSE(test, !RB_EMPTY_NODE(&group->due.node));
	KUNIT_EXPECT_FALSE(test, work_busy(&group->refill));
	paxos_group_put(group);
}

static void duplicate_id_or_name_is_refused(struct kunit *test)
{
	struct paxos_group *group = begin_group(test, GROUP, "kunit");
	struct paxos_group_params id = params(GROUP, "other");
	struct paxos_group_params name = params(GROUP + 1, "kunit");

	KUNIT_EXPECT_EQ(test, paxos_group_add(group->home, &id, NULL), -EEXIST);
	KUNIT_EXPECT_EQ(test, paxos_group_add(group->home, &name, NULL), -EEXIST);
	KUNIT_EXPECT_NULL(test, paxos_group_find_id(group->home, GROUP + 1));
	KUNIT_EXPECT_NULL(test, paxos_group_find_name(group->home, "other"));
	KUNIT_EXPECT_EQ(test, group->socket->users, 1);
	end_group(group);
}

static void groups_at_one_address_share_a_socket(struct kunit *test)
{
	struct paxos_group *one = begin_group(test, GROUP, "one");
	struct paxos_group *two = begin_group(test, GROUP + 1, "two");
	struct paxos_net *home = one->home;

	KUNIT_EXPECT_PTR_EQ(test, one->socket, two->socket);
	KUNIT_EXPECT_EQ(test, one->socket->users, 2);
	end_group(one);
	KUNIT_EXPECT_EQ(test, two->socket->users, 1);
	end_group(two);
	KUNIT_EXPECT_TRUE(test, list_empty(&home->sockets));
}

struct bad {
	const char *name;
	u8 node;
	u16 port;
	u32 v4;
	u8 role;
	u32 window;
	u32 window_bytes;
	u64 log_size;
	u8 quorum;
	int error;
};

#define LONGEST	"0123456789012345678901234567890"

static const struct bad bads[] = {
	{ .name = "", .error = -EINVAL },
	{ .name = LONGEST "1", .error = -EINVAL },
	{ .name = "a b", .error = -EINVAL },
	{ .name = "a/b", .error = -EINVAL },
	{ .name = "\xc3\xa4", .error = -EINVAL },
	{ .node = PAXOS_NODE_MAX + 1, .error = -ERANGE },
	{ .v4 = 0xe0000001, .error = -EINVAL },
	{ .v4 = 0xffffffff, .error = -EINVAL },
	{ .v4 = 0x00000001, .error = -EADDRNOTAVAIL },
	{ .v4 = 0x7fffffff, .error = -EINVAL },
	{ .v4 = 0xc0000201, .error = -EADDRNOTAVAIL },
	{ .role = PAXOS_ROLE_LEARNER + 1, .error = -EINVAL },
	{ .window = PAXOS_WINDOW_MAX + 1, .error = -ERANGE },
	{ .window_bytes = PAXOS_VALUE_MAX - 1, .error = -ERANGE },
	{ .log_size = PAXOS_LOG_SIZE_MIN - 1, .error = -ERANGE },
	{ .log_size = PAXOS_LOG_SIZE_MIN, .error = -ERANGE },
	{ .log_size = PAXOS_LOG_SIZE_MAX + 1, .error = -ERANGE },
	{ .window = 16, .window_bytes = SZ_1M, .log_size = SZ_1M, .error = -ERANGE },
	{ .window_bytes = U32_MAX, .log_size = SZ_1G, .error = -ERANGE },
	{ .quorum = PAXOS_VOTERS_MAX + 1, .error = -ERANGE },
	/* The following values are valid. */
	{ .name = LONGEST },
	{ .name = "A-z_0.9" },
	{ .node = PAXOS_NODE_MAX },
	{ .window = 1, .window_bytes = PAXOS_VALUE_MAX, .log_size = PAXOS_LOG_SIZE_MIN },
	{ .window = PAXOS_WINDOW_MAX },
	{ .window_bytes = SZ_64M },
};

static void invalid_parameters_are_refused(struct kunit *test)
{
	struct paxos_net *home = home_of_test();
	unsigned int i;

	for (i = 0; i < ARRAY_SIZE(bads); i++) {
		const struct bad *bad = &bads[i];
		struct paxos_group_params p = params(GROUP, bad->name ?: "kunit");
		struct netlink_ext_ack extack = { };

		if (bad->node)
			p.node = bad->node;
		if (bad->v4)
			p.local.v4 = htonl(bad->v4);
		if (bad->role)
			p.role = bad->role;
		p.window = bad->window;
		p.window_bytes = bad->window_bytes;
		p.log_size = bad->log_size;
		p.quorum_1 = bad->quorum;
		KUNIT_EXPECT_EQ_MSG(test, paxos_group_add(home, &p, &extack), bad->error,
				    "case %u", i);
		KUNIT_EXPECT_EQ_MSG(test, !!extack._msg, !!bad->error, "case %u", i);
		end_group(paxos_group_find_id(home, GROUP));
	}
}

static void invalid_or_duplicate_member_is_refused(struct kunit *test)
{
	struct paxos_group *group = begin_group(test, GROUP, "kunit");
	struct paxos_addr two = addr(0x7f000002, PORT), three = addr(0x7f000003, PORT), found;
	struct paxos_addr six = {
		.family = AF_INET6, .port = htons(PORT), .v6 = IN6ADDR_LOOPBACK_INIT,
	};
	const u8 voter = PAXOS_ROLE_VOTER;

	KUNIT_EXPECT_EQ(test, paxos_peer_add(group, 1, voter, &two, NULL), -EINVAL);
	KUNIT_EXPECT_EQ(test, paxos_peer_add(group, 0, voter, &two, NULL), -EINVAL);
	KUNIT_EXPECT_EQ(test, paxos_peer_add(group, 65, voter, &two, NULL), -EINVAL);
	KUNIT_EXPECT_EQ(test, paxos_peer_add(group, 2, voter, &group->local, NULL), -EINVAL);
	KUNIT_EXPECT_EQ(test, paxos_peer_add(group, 2, voter, &six, NULL), -EINVAL);
	KUNIT_EXPECT_EQ(test, paxos_peer_add(group, 2, voter, &two, NULL), 0);
	KUNIT_EXPECT_EQ(test, paxos_peer_add(group, 2, voter, &three, NULL), -EEXIST);
	KUNIT_EXPECT_EQ(test, paxos_peer_add(group, 3, voter, &two, NULL), -EEXIST);
	KUNIT_EXPECT_EQ(test, paxos_peer_set(group, 3, &three, NULL), -ENOENT);
	KUNIT_EXPECT_EQ(test, paxos_peer_set(group, 2, &three, NULL), 0);
	KUNIT_EXPECT_TRUE(test, paxos_group_peer_addr(group, 2, &found));
	KUNIT_EXPECT_TRUE(test, paxos_addr_equal(&found, &three));
	KUNIT_EXPECT_EQ(test, paxos_peer_add(group, 3, voter, &two, NULL), 0);
	KUNIT_EXPECT_EQ(test, paxos_peer_del(group, 2, NULL), 0);
	KUNIT_EXPECT_EQ(test, paxos_peer_del(group, 2, NULL), -ENOENT);
	KUNIT_EXPECT_FALSE(test, paxos_group_peer_addr(group, 2, &found));
	end_group(group);
}

static void voters_cannot_change_after_init(struct kunit *test)
{
	struct paxos_group *group = begin_voting_group(test);
	struct paxos_addr two = addr(0x7f000002, PORT), found;
	struct netlink_ext_ack extack = { };

	KUNIT_EXPECT_EQ(test, paxos_peer_add(group, 2, PAXOS_ROLE_VOTER, &two, &extack), -EBUSY);
	KUNIT_EXPECT_NOT_NULL(test, extack._msg);
	KUNIT_EXPECT_FALSE(test, paxos_group_peer_addr(group, 2, &found));
	KUNIT_EXPECT_EQ(test, paxos_peer_add(group, 2, PAXOS_ROLE_LEARNER, &two, &extack), 0);
	end_group(group);
}

static void log_size_can_change(struct kunit *test)
{
	struct paxos_group *group = begin_group(test, GROUP, "kunit");
	u32 dir_size = group->core.log.dir_size;

	KUNIT_EXPECT_EQ(test, set_log_size(group, SZ_1M), -ERANGE);
	KUNIT_EXPECT_EQ(test, set_log_size(group, SZ_256M), 0);
	KUNIT_EXPECT_GT(test, group->core.log.dir_size, dir_size);
	KUNIT_EXPECT_EQ(test, group->pool.limit, SZ_256M);
	KUNIT_EXPECT_EQ(test, set_log_size(group, SZ_16M), 0);
	KUNIT_EXPECT_EQ(test, group->pool.limit, SZ_16M);
	KUNIT_EXPECT_LE(test, group->pool.given, SZ_16M);
	end_group(group);
}

/*
 * One request sets a new key and a new log size. The key is refused, because member 2 still sends
 * with the key that would be replaced.
 */
static void refused_key_does_not_change_the_log_size(struct kunit *test)
{
	static const u8 secret[PAXOS_KEY_LEN] = { 1 };
	struct paxos_group_change change = { .log_size = SZ_256M, .key = secret };
	struct paxos_group *group = begin_group(test, GROUP, "kunit");
	struct paxos_addr two = addr(0x7f000002, PORT);
	struct paxos_core *core = &group->core;
	const u64 before = group->pool.limit;

	KUNIT_EXPECT_EQ(test, paxos_peer_add(group, 2, PAXOS_ROLE_VOTER, &two, NULL), 0);
	spin_lock_bh(&group->lock);
	core->keys.key[1].id = 7;
	core->keys.accepts = 3;
	core->peer[1].sends = 7;
	core->peer[1].greeted_at = core->now;
	spin_unlock_bh(&group->lock);
	KUNIT_EXPECT_EQ(test, paxos_group_set(group, &change, NULL), -EBUSY);
	KUNIT_EXPECT_EQ(test, group->pool.limit, before);
	change.force = true;
	KUNIT_EXPECT_EQ(test, paxos_group_set(group, &change, NULL), 0);
	KUNIT_EXPECT_EQ(test, group->pool.limit, SZ_256M);
	end_group(group);
}

/* The limit holds, and released memory can be used again. P36 */
static void values_can_use_the_whole_log(struct kunit *test)
{
	struct paxos_value **value, *last = NULL;
	struct paxos_group *group = begin_group(test, GROUP, "kunit");
	u32 i, n, most = SZ_16M / PAXOS_VALUE_MAX;
	u64 given;
	u8 *bytes;

	bytes = kunit_kzalloc(test, PAXOS_VALUE_MAX, GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, bytes);
	value = kunit_kcalloc(test, most, sizeof(*value), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, value);
	for (n = 0; n < most; n++) {
		last = paxos_group_value(group, PAXOS_KIND_VALUE, bytes, PAXOS_VALUE_MAX, NULL);
		if (IS_ERR(last))
			break;
		value[n] = last;
	}
	KUNIT_EXPECT_EQ(test, PTR_ERR_OR_ZERO(last), -ENOSPC);
	KUNIT_EXPECT_GT(test, n, most * 3 / 4);
	/*
	 * The values do not fit into the smaller log size. So the request to shrink the log fails.
	 * The failed request must change neither the limit nor the free memory.
	 */
	KUNIT_EXPECT_EQ(test, set_log_size(group, SZ_32M), 0);
	given = group->pool.given;
	KUNIT_EXPECT_GT(test, given, group->pool.used);
	KUNIT_EXPECT_EQ(test, set_log_size(group, SZ_8M + SZ_1M), -EBUSY);
	KUNIT_EXPECT_EQ(test, group->pool.limit, SZ_32M);
	KUNIT_EXPECT_EQ(test, group->pool.given, given);
	KUNIT_EXPECT_EQ(test, set_log_size(group, SZ_16M), 0);
	KUNIT_EXPECT_LE(test, group->pool.given, group->pool.limit);
	for (i = 0; i < n; i++)
		paxos_value_put(value[i]);
	/* All free memory is in page-sized chunks now, but the next values need smaller chunks. */
	for (i = 0; i < n; i++) {
		value[i] = paxos_group_value(group, PAXOS_KIND_VALUE, bytes, 1000, NULL);
		KUNIT_EXPECT_FALSE(test, IS_ERR(value[i]));
		if (IS_ERR(value[i]))
			value[i] = NULL;
	}
	KUNIT_EXPECT_LE(test, group->pool.given, group->pool.limit);
	for (i = 0; i < n; i++)
		paxos_value_put(value[i]);
	end_group(group);
}

static int hand_out(struct paxos_group *group, u64 owner, u64 *ballot)
{
	struct paxos_event event = {
		.type = PAXOS_EVENT_HAND_OUT,
		.hand_out = { .owner = owner },
	};
	int err = paxos_owner_hand_out(group, &event);

	*ballot = event.ballot;
	return err;
}

static int drop(struct paxos_group *group, u64 owner, u64 ballot)
{
	struct paxos_event event = {
		.type = PAXOS_EVENT_DROP,
		.drop = { .owner = owner, .ballot = ballot },
	};

	return paxos_owner_drop(group, &event);
}

static void closed_socket_drops_its_ballots(struct kunit *test)
{
	struct paxos_group *group = begin_voting_group(test);
	u64 one, two, three;

	KUNIT_EXPECT_EQ(test, hand_out(group, OWNER, &one), 0);
	KUNIT_EXPECT_EQ(test, hand_out(group, OWNER, &two), 0);
	KUNIT_EXPECT_EQ(test, hand_out(group, OWNER + 1, &three), 0);
	KUNIT_EXPECT_GT(test, two, one);
	KUNIT_EXPECT_GT(test, three, two);
	KUNIT_EXPECT_EQ(test, drop(group, OWNER + 1, one), -ENOENT);
	KUNIT_EXPECT_EQ(test, drop(group, OWNER, one), 0);
	KUNIT_EXPECT_EQ(test, drop(group, OWNER, one), -ENOENT);
	paxos_owner_gone(group->home, OWNER);
	KUNIT_EXPECT_EQ(test, drop(group, OWNER, two), -ENOENT);
	KUNIT_EXPECT_EQ(test, drop(group, OWNER + 1, three), 0);
	KUNIT_EXPECT_NULL(test, group->core.proposals);
	KUNIT_EXPECT_TRUE(test, list_empty(&group->owners));
	paxos_owner_gone(group->home, OWNER);
	end_group(group);
}

static void ballots_of_all_sockets_count_toward_the_limit(struct kunit *test)
{
	struct paxos_group *group = begin_voting_group(test);
	u64 ballot, last;
	u32 i;

	for (i = 0; i < 1024; i++)
		KUNIT_EXPECT_EQ(test, hand_out(group, OWNER + i / 2, &last), 0);
	KUNIT_EXPECT_EQ(test, hand_out(group, OWNER - 1, &ballot), -EBUSY);
	KUNIT_EXPECT_EQ(test, drop(group, OWNER + 511, last), 0);
	paxos_owner_gone(group->home, OWNER);
	for (i = 0; i < 3; i++)
		KUNIT_EXPECT_EQ(test, hand_out(group, OWNER - 1, &ballot), 0);
	KUNIT_EXPECT_EQ(test, hand_out(group, OWNER - 1, &ballot), -EBUSY);
	end_group(group);
}

static u32 height_of(const struct rb_node *node)
{
	u32 left, right;

	if (!node)
		return 0;
	left = height_of(node->rb_left);
	right = height_of(node->rb_right);
	return 1 + max(left, right);
}

/* P34 */
static void many_owners_are_found_in_few_steps(struct kunit *test)
{
	struct paxos_group *group[] = {
		begin_group(test, GROUP, "kunit"), begin_group(test, GROUP + 1, "kunit-1"),
	};
	struct paxos_net *home = group[0]->home;
	const u32 ports = 512;
	u32 i;

	/* Each socket registers twice with each group. */
	for (i = 0; i < 4 * ports; i++)
		KUNIT_EXPECT_EQ(test, paxos_owner_submits(group[i % 2], 1 + i / 2 % ports, NULL),
				0);
	KUNIT_EXPECT_LE(test, height_of(home->owners.rb_node), 2 * ilog2(2 * ports));
	for (i = 1; i < ports; i++)
		paxos_owner_gone(home, i);
	for (i = 0; i < ARRAY_SIZE(group); i++) {
		KUNIT_EXPECT_TRUE(test, list_is_singular(&group[i]->owners));
		end_group(group[i]);
	}
	KUNIT_EXPECT_TRUE(test, RB_EMPTY_ROOT(&home->owners));
}

static void deleted_group_drops_its_ballots(struct kunit *test)
{
	struct paxos_group *group = begin_voting_group(test);
	struct paxos_net *home = group->home;
	u64 ballot;

	KUNIT_EXPECT_EQ(test, hand_out(group, OWNER, &ballot), 0);
	KUNIT_EXPECT_EQ(test, paxos_group_del(group, NULL), 0);
	KUNIT_EXPECT_TRUE(test, RB_EMPTY_ROOT(&home->owners));
	KUNIT_EXPECT_EQ(test, hand_out(group, OWNER, &ballot), -ENODEV);
	KUNIT_EXPECT_TRUE(test, RB_EMPTY_ROOT(&home->owners));
	paxos_owner_gone(home, OWNER);
	paxos_group_put(group);
}

/*
 * The groups send HELLOs to members that do not exist. Then all groups are deleted at the same
 * time. P37
 */
static void groups_can_be_deleted_while_their_timers_run(struct kunit *test)
{
	struct paxos_net *home = home_of_test();
	char name[PAXOS_NAME_MAX + 1];
	u32 i, round;

	for (round = 0; round < 4; round++) {
		for (i = 0; i < 20; i++) {
			struct paxos_addr two = addr(0x7f000002, PORT + i);
			struct paxos_group *group;

			snprintf(name, sizeof(name), "kunit-%u", i);
			group = begin_group(test, GROUP + i, name);
			KUNIT_EXPECT_EQ(test, paxos_peer_add(group, 2, PAXOS_ROLE_VOTER, &two,
							     NULL), 0);
			paxos_group_put(group);
		}
		usleep_range(1000, 30000);
		paxos_group_end(home);
		KUNIT_EXPECT_TRUE(test, xa_empty(&home->groups));
		KUNIT_EXPECT_TRUE(test, list_empty(&home->sockets));
	}
}

/* Make a group whose members share no remote with those of another @number. */
static struct paxos_group *begin_full_group(struct kunit *test, u32 number)
{
	char name[PAXOS_NAME_MAX + 1];
	struct paxos_group *group;
	u8 node;

	snprintf(name, sizeof(name), "kunit-%u", number);
	group = begin_group(test, GROUP + number, name);
	for (node = 2; node <= PAXOS_NODE_MAX; node++) {
		struct paxos_addr to = addr(0x7f000000 + node, PORT + number);

		KUNIT_ASSERT_EQ(test, paxos_peer_add(group, node, PAXOS_ROLE_LEARNER, &to, NULL),
				0);
	}
	return group;
}

static struct paxos_remote *remote_of(struct paxos_group *group, u8 node)
{
	return rcu_dereference_protected(group->peer[node - 1], true)->remote;
}

static void want_liveness(struct paxos_group *group)
{
	rcu_read_lock();
	spin_lock_bh(&group->lock);
	/* This is how long the request lasts. A slow guest must not outlast it. */
	group->core.config.timeout_max = 60000;
	group->core.now = paxos_timer_now();
	paxos_remote_want_liveness(group);
	spin_unlock_bh(&group->lock);
	rcu_read_unlock();
}

/* Wait until each member of @group has got a LIVENESS with a number above @number. */
static bool wait_for_liveness(struct paxos_group *group, u64 number)
{
	const unsigned long end = jiffies + 10 * HZ;
	u8 node;

	for (node = 2; node <= PAXOS_NODE_MAX; node++) {
		while (READ_ONCE(remote_of(group, node)->liveness.sent) <= number) {
			if (time_after(jiffies, end))
				return false;
			msleep(20);
		}
	}
	return true;
}

/* More remotes are due than one run of the timer handles. P34 */
static void timer_visits_only_the_remotes_that_are_due(struct kunit *test)
{
	struct paxos_group *idle = begin_full_group(test, 0), *group[3];
	struct paxos_liveness *unvisited = &remote_of(idle, 2)->liveness;
	struct paxos_net *home = idle->home;
	u32 i;

	/* Any look at the time of the next message would end this period, which is over. */
	unvisited->until = 1;
	for (i = 0; i < ARRAY_SIZE(group); i++)
		group[i] = begin_full_group(test, 1 + i);
	for (i = 0; i < ARRAY_SIZE(group); i++)
		want_liveness(group[i]);
	for (i = 0; i < ARRAY_SIZE(group); i++)
		KUNIT_EXPECT_TRUE(test, wait_for_liveness(group[i], 0));
	KUNIT_EXPECT_EQ(test, unvisited->until, 1);
	for (i = 0; i < ARRAY_SIZE(group); i++)
		end_group(group[i]);
	KUNIT_EXPECT_NULL(test, timerqueue_getnext(&home->timer.liveness));
	end_group(idle);
}

static void liveness_is_repeated_without_a_new_request(struct kunit *test)
{
	struct paxos_group *group = begin_full_group(test, 0);

	want_liveness(group);
	KUNIT_EXPECT_TRUE(test, wait_for_liveness(group, 0));
	KUNIT_EXPECT_TRUE(test, wait_for_liveness(group,
						  atomic64_read(&group->home->remotes.number)));
	end_group(group);
}

/* A step or the timer may still have the remote when its last user leaves. */
static void ended_remote_does_not_return_to_the_timer(struct kunit *test)
{
	struct paxos_timer *timer = &home_of_test()->timer;
	struct paxos_liveness_entry entry = { };
	const u64 due = paxos_timer_now() + 60000;

	timerqueue_init(&entry.node);
	paxos_timer_end_liveness(timer, &entry);
	local_bh_disable();
	paxos_timer_arm_liveness(timer, &entry, due);
	local_bh_enable();
	KUNIT_EXPECT_NULL(test, timerqueue_getnext(&timer->liveness));
	paxos_timer_end_liveness(timer, &entry);
}

/* Submit three values, as a netlink socket does. */
static int submit(struct paxos_group *group, u64 owner, u64 sequence)
{
	struct {
		struct nlattr attr;
		u8 bytes[64];
	} values[3] = { };
	struct paxos_submit what = {
		.owner = owner, .client = 9, .sequence = sequence, .kind = PAXOS_KIND_VALUE,
		.count = ARRAY_SIZE(values), .type = 5, .attrs = &values[0].attr,
		.length = sizeof(values),
	};
	unsigned int i;

	for (i = 0; i < ARRAY_SIZE(values); i++) {
		values[i].attr.nla_len = sizeof(values[i]);
		values[i].attr.nla_type = 5;
	}
	return paxos_owner_submits(group, owner, NULL) ? : paxos_submit(group, &what, NULL);
}

/* A request submits all its values or none. */
static void closed_socket_drops_its_submissions(struct kunit *test)
{
	struct paxos_group *group = begin_voting_group(test);
	struct paxos_net *home = group->home;

	KUNIT_EXPECT_EQ(test, submit(group, OWNER, 1), 0);
	KUNIT_EXPECT_EQ(test, submit(group, OWNER + 1, 4), 0);
	KUNIT_EXPECT_EQ(test, group->core.submissions.count, 6);
	KUNIT_EXPECT_EQ(test, submit(group, OWNER, 6), -EEXIST);
	KUNIT_EXPECT_EQ(test, group->core.submissions.count, 6);
	paxos_owner_gone(home, OWNER);
	KUNIT_EXPECT_EQ(test, group->core.submissions.count, 3);
	/* The same owner can submit again, as if it were new. */
	KUNIT_EXPECT_EQ(test, submit(group, OWNER, 7), 0);
	paxos_owner_gone(home, OWNER);
	paxos_owner_gone(home, OWNER + 1);
	KUNIT_EXPECT_EQ(test, group->core.submissions.count, 0);
	KUNIT_EXPECT_TRUE(test, list_empty(&group->owners));
	/* Deletion of the group drops its submissions, too. */
	KUNIT_EXPECT_EQ(test, submit(group, OWNER, 1), 0);
	KUNIT_EXPECT_EQ(test, paxos_group_del(group, NULL), 0);
	KUNIT_EXPECT_TRUE(test, list_empty(&group->owners));
	KUNIT_EXPECT_EQ(test, submit(group, OWNER, 10), -ENODEV);
	KUNIT_EXPECT_TRUE(test, list_empty(&group->owners));
	KUNIT_EXPECT_EQ(test, group->core.submissions.count, 0);
	paxos_group_put(group);
}

static void closed_socket_drops_more_submissions_than_one_step(struct kunit *test)
{
	struct paxos_group_params p = params(GROUP, "kunit");
	struct paxos_event init = { .type = PAXOS_EVENT_INIT };
	struct paxos_net *home = home_of_test();
	struct paxos_group *group;
	u64 sequence;

	p.window = 2 * PAXOS_DROP_MAX;
	KUNIT_ASSERT_EQ(test, paxos_group_add(home, &p, NULL), 0);
	group = paxos_group_find_id(home, GROUP);
	KUNIT_EXPECT_EQ(test, paxos_group_step(group, &init), 0);
	for (sequence = 1; sequence <= PAXOS_DROP_MAX; sequence += 3)
		KUNIT_EXPECT_EQ(test, submit(group, OWNER, sequence), 0);
	KUNIT_EXPECT_GT(test, group->core.submissions.count, PAXOS_DROP_MAX);
	paxos_owner_gone(home, OWNER);
	KUNIT_EXPECT_EQ(test, group->core.submissions.count, 0);
	end_group(group);
}

/**
 * struct race - a group in which another CPU was delayed between a step and its output
 * @group: the group; this node is its only voter, and leads
 * @file: a channel
 * @ch: the same channel; the delayed step has its results for the instances 1 to 3
 * @other: scratch memory of the other CPU
 */
struct race {
	struct paxos_group *group;
	struct file *file;
	struct paxos_channel *ch;
	struct paxos_scratch *other;
};

static void begin_race(struct kunit *test, struct race *race)
{
	struct paxos_event prepare = {
		.type = PAXOS_EVENT_PREPARE,
		.prepare = { .owner = OWNER, .nonce = 1, .instance = 1 },
	};
	struct paxos_event grant = {
		.type = PAXOS_EVENT_GRANT,
		.grant = { .owner = OWNER, .first = 1 },
	};
	struct paxos_group *group;

	race->other = kunit_kzalloc(test, sizeof(*race->other), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, race->other);
	group = begin_voting_group(test);
	race->group = group;
	race->file = paxos_channel_open(group, PAXOS_CHANNEL_MAY_SUBMIT, NULL);
	KUNIT_ASSERT_NOT_ERR_OR_NULL(test, race->file);
	race->ch = race->file->private_data;
	KUNIT_EXPECT_EQ(test, submit(group, PAXOS_CHANNEL_OWNER | race->ch->number, 1), 0);
	KUNIT_EXPECT_EQ(test, hand_out(group, OWNER, &grant.grant.ballot), 0);
	prepare.prepare.ballot = grant.grant.ballot;
	KUNIT_EXPECT_EQ(test, paxos_group_step(group, &prepare), 0);

	paxos_outbox_init(&race->other->outbox);
	spin_lock_bh(&group->lock);
	grant.now = paxos_timer_now();
	paxos_step(&group->core, &grant, &race->other->outbox);
	llist_add(&race->other->queued, &group->outputs);
	spin_unlock_bh(&group->lock);
	KUNIT_EXPECT_EQ(test, grant.error, 0);
	KUNIT_EXPECT_EQ(test, group->core.log.prefix, 3);
}

/* The channel must have one run with all @count results. */
static void end_race(struct kunit *test, struct race *race, u32 count)
{
	const struct paxos_completion *first = race->ch->first;

	KUNIT_EXPECT_EQ(test, race->ch->done, count);
	KUNIT_EXPECT_EQ(test, first ? first->run.instance : 0, 1);
	KUNIT_EXPECT_EQ(test, first ? first->run.count : 0, count);
	KUNIT_EXPECT_TRUE(test, llist_empty(&race->group->outputs));
	__fput_sync(race->file);
	paxos_outbox_release(&race->other->outbox);
	end_group(race->group);
}

static void results_follow_those_of_a_delayed_step(struct kunit *test)
{
	struct race race;

	begin_race(test, &race);
	KUNIT_EXPECT_EQ(test, submit(race.group, PAXOS_CHANNEL_OWNER | race.ch->number, 4), 0);
	end_race(test, &race, 6);
}

static void refusal_follows_the_results_of_a_delayed_step(struct kunit *test)
{
	struct race race;

	begin_race(test, &race);
	KUNIT_EXPECT_EQ(test, drop(race.group, OWNER + 1, 1), -ENOENT);
	end_race(test, &race, 3);
}

static struct kunit_case group_cases[] = {
	KUNIT_CASE(group_is_found_until_it_is_deleted),
	KUNIT_CASE(deleted_group_refuses_all_requests),
	KUNIT_CASE(duplicate_id_or_name_is_refused),
	KUNIT_CASE(groups_at_one_address_share_a_socket),
	KUNIT_CASE(invalid_parameters_are_refused),
	KUNIT_CASE(invalid_or_duplicate_member_is_refused),
	KUNIT_CASE(voters_cannot_change_after_init),
	KUNIT_CASE(log_size_can_change),
	KUNIT_CASE(refused_key_does_not_change_the_log_size),
	KUNIT_CASE(values_can_use_the_whole_log),
	KUNIT_CASE(closed_socket_drops_its_ballots),
	KUNIT_CASE(ballots_of_all_sockets_count_toward_the_limit),
	KUNIT_CASE(many_owners_are_found_in_few_steps),
	KUNIT_CASE(deleted_group_drops_its_ballots),
	KUNIT_CASE(groups_can_be_deleted_while_their_timers_run),
	KUNIT_CASE(timer_visits_only_the_remotes_that_are_due),
	KUNIT_CASE(liveness_is_repeated_without_a_new_request),
	KUNIT_CASE(ended_remote_does_not_return_to_the_timer),
	KUNIT_CASE(closed_socket_drops_its_submissions),
	KUNIT_CASE(closed_socket_drops_more_submissions_than_one_step),
	KUNIT_CASE(results_follow_those_of_a_delayed_step),
	KUNIT_CASE(refusal_follows_the_results_of_a_delayed_step),
	{}
};

static struct kunit_suite group_suite = {
	.name = "paxos_group",
	.test_cases = group_cases,
};

kunit_test_suite(group_suite);
