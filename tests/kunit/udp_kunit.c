// SPDX-License-Identifier: GPL-2.0
/*
 * These tests send datagrams through the kernel's UDP. They send truncated and random datagrams,
 * use IP fragments and IPv6, and let the allocation of an answer fail. The module must count each
 * datagram exactly once.
 */

#include <kunit/test.h>
#include <linux/delay.h>
#include <linux/net.h>
#include <linux/netdevice.h>
#include <linux/nsproxy.h>
#include <linux/prandom.h>
#include <linux/rtnetlink.h>
#include <net/net_namespace.h>
#include <net/sock.h>

#include "control/config.h"
#include "control/peer.h"
#include "free.h"
#include "group/group.h"
#include "group/pernet.h"
#include "group/stats.h"
#include "input/receive.h"
#include "net/socket.h"
#include "seal.h"

#define GROUP		0x75647000
#define PORT		40277
#define MEMBER_PORT	40278
#define NON_MEMBER_PORT	40279

/**
 * struct bed - a group of two nodes at one IP address, and a sender that is not a member
 * @net: the namespace
 * @home: state of the module in the namespace
 * @group: the group; this node is 1
 * @addr: address of this node
 * @member: a socket at the address of node 2
 * @non_member: a socket at an address that no member has
 * @mtu: MTU of the loopback device before the test
 * @length: length of @bytes
 * @bytes: a HELLO from the member; this HELLO asks for an answer
 * @wire: a copy of @bytes with the authentication tag filled in
 * @subkeys: cache of keys for tags
 */
struct bed {
	struct net *net;
	struct paxos_net *home;
	struct paxos_group *group;
	struct paxos_addr addr;
	struct socket *member;
	struct socket *non_member;
	unsigned int mtu;
	u32 length;
	u8 bytes[2 * PAXOS_WIRE_MAX];
	u8 wire[2 * PAXOS_WIRE_MAX];
	struct paxos_subkeys subkeys;
};

static int fill_sockaddr(const struct paxos_addr *addr, u16 port, struct sockaddr_storage *ss)
{
	struct sockaddr_in6 *v6 = (void *)ss;
	struct sockaddr_in *v4 = (void *)ss;

	memset(ss, 0, sizeof(*ss));
	ss->ss_family = addr->family;
	if (addr->family == AF_INET) {
		v4->sin_port = htons(port);
		v4->sin_addr.s_addr = addr->v4;
		return sizeof(*v4);
	}
	v6->sin6_port = htons(port);
	v6->sin6_addr = addr->v6;
	return sizeof(*v6);
}

static struct socket *open_socket(struct kunit *test, struct bed *bed, u16 port)
{
	struct sockaddr_storage ss;
	int length = fill_sockaddr(&bed->addr, port, &ss);
	struct socket *sock = NULL;

	KUNIT_ASSERT_EQ(test, sock_create_kern(bed->net, bed->addr.family, SOCK_DGRAM,
					       IPPROTO_UDP, &sock), 0);
	KUNIT_EXPECT_EQ(test, kernel_bind(sock, (struct sockaddr *)&ss, length), 0);
	return sock;
}

static void make_hello(struct kunit *test, struct bed *bed)
{
	struct paxos_header header = { .group = GROUP, .sender = 2, .boot = 1, .sequence = 1 };
	struct paxos_msg msg = { .type = PAXOS_WIRE_HELLO };

	header.incarnation[0] = 2;
	msg.hello.options.voters = 3;
	msg.hello.options.window = PAXOS_WINDOW_DEFAULT;
	msg.hello.options.window_bytes = PAXOS_WINDOW_BYTES_DEFAULT;
	msg.hello.options.alpha = PAXOS_WINDOW_DEFAULT;
	msg.hello.nonce = 1;
	/*
	 * This node accepts the first HELLO of a member only if that HELLO echoes a nonce that this
	 * node has sent. So pretend that this node has just sent a nonce.
	 */
	spin_lock_bh(&bed->group->lock);
	msg.hello.echo = ++bed->group->core.nonce;
	spin_unlock_bh(&bed->group->lock);
	paxos_quorum_default(&msg.hello.options.quorum, 2);
	bed->length = paxos_wire_encode(bed->bytes, sizeof(bed->bytes), &header, &msg);
	KUNIT_ASSERT_GT(test, bed->length, 0);
}

static void begin_group(struct kunit *test, struct bed *bed)
{
	struct paxos_group_params params = {
		.id = GROUP, .name = "udp", .node = 1, .local = bed->addr,
		.role = PAXOS_ROLE_VOTER,
	};
	struct paxos_addr member = bed->addr;

	member.port = htons(MEMBER_PORT);
	bed->member = open_socket(test, bed, MEMBER_PORT);
	bed->non_member = open_socket(test, bed, NON_MEMBER_PORT);
	KUNIT_ASSERT_EQ(test, paxos_group_add(bed->home, &params, NULL), 0);
	bed->group = paxos_group_find_id(bed->home, GROUP);
	KUNIT_ASSERT_NOT_NULL(test, bed->group);
	KUNIT_ASSERT_EQ(test, paxos_peer_add(bed->group, 2, PAXOS_ROLE_VOTER, &member, NULL), 0);
	make_hello(test, bed);
}

static void end_group(struct bed *bed)
{
	if (bed->group) {
		paxos_group_del(bed->group, NULL);
		paxos_group_put(bed->group);
	}
	if (bed->member)
		sock_release(bed->member);
	if (bed->non_member)
		sock_release(bed->non_member);
	bed->group = NULL;
	bed->member = NULL;
	bed->non_member = NULL;
}

static int init_bed(struct kunit *test)
{
	struct net *net = current->nsproxy->net_ns;
	struct bed *bed = kunit_kzalloc(test, sizeof(*bed), GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, bed);
	bed->net = net;
	bed->home = paxos_net(net);
	bed->mtu = net->loopback_dev->mtu;
	bed->addr.family = AF_INET;
	bed->addr.port = htons(PORT);
	bed->addr.v4 = htonl(INADDR_LOOPBACK);
	rtnl_lock();
	dev_change_flags(net->loopback_dev, net->loopback_dev->flags | IFF_UP, NULL);
	rtnl_unlock();
	test->priv = bed;
	begin_group(test, bed);
	return 0;
}

static void set_mtu(struct bed *bed, unsigned int mtu)
{
	rtnl_lock();
	dev_set_mtu(bed->net->loopback_dev, mtu);
	rtnl_unlock();
}

static void exit_bed(struct kunit *test)
{
	struct bed *bed = test->priv;

	if (!bed)
		return;
	set_mtu(bed, bed->mtu);
	end_group(bed);
}

static void set_length(struct bed *bed, u32 length)
{
	struct paxos_wire_header *head = (void *)bed->bytes;

	head->length = cpu_to_be16(length);
}

static int send(struct bed *bed, struct socket *from, u32 length)
{
	struct sockaddr_storage ss;
	struct msghdr msg = {
		.msg_name = &ss,
		.msg_namelen = fill_sockaddr(&bed->addr, PORT, &ss),
	};
	struct kvec vec = { bed->wire, length };

	memcpy(bed->wire, bed->bytes, sizeof(bed->wire));
	kunit_seal(&bed->subkeys, bed->wire, length);
	return kernel_sendmsg(from, &msg, &vec, 1, length);
}

struct wanted {
	const char *name;
	u64 value;
	u64 sum;
};

static int match_counter(void *ctx, const char *name, u64 value)
{
	struct wanted *wanted = ctx;

	if (!strcmp(name, wanted->name))
		wanted->value += value;
	if (str_has_prefix(name, "drop-") ||
	    (str_has_prefix(name, "in-") && strcmp(name, "in-bytes")))
		wanted->sum += value;
	return 0;
}

/* The group and the namespace each have counters. Add up the counters called @name. */
static struct wanted count(const struct bed *bed, const char *name)
{
	struct wanted wanted = { .name = name };

	paxos_stats_read(bed->group->stats, match_counter, &wanted);
	paxos_stats_read(bed->home->stats, match_counter, &wanted);
	return wanted;
}

/* Wait until @more further datagrams have been counted, and check that the count is exact. */
static void expect_counted(struct kunit *test, const struct bed *bed, struct wanted before,
			   u64 more, const char *name)
{
	struct wanted after;
	int tries;

	for (tries = 0; tries < 1000; tries++) {
		after = count(bed, name);
		if (after.sum >= before.sum + more)
			break;
		usleep_range(1000, 2000);
	}
	KUNIT_EXPECT_EQ_MSG(test, after.sum, before.sum + more, "%s", name);
}

/* Send a datagram, and check that it is counted exactly once, in the counter @name. */
static void expect(struct kunit *test, struct bed *bed, u32 length, const char *name)
{
	struct wanted before = count(bed, name);

	KUNIT_EXPECT_EQ(test, send(bed, bed->member, length), length);
	expect_counted(test, bed, before, 1, name);
	KUNIT_EXPECT_EQ_MSG(test, count(bed, name).value, before.value + 1, "%s of %u bytes", name,
			    length);
}

static void cut_at_every_byte(struct kunit *test, struct bed *bed)
{
	u32 length;

	for (length = 0; length < bed->length; length++) {
		bool head = length >= PAXOS_WIRE_FRAME;

		set_length(bed, head ? length : bed->length);
		expect(test, bed, length, head ? "drop-length" : "drop-short");
	}
	set_length(bed, bed->length);
	expect(test, bed, bed->length, "in-hello");
}

static void truncated_datagram_is_dropped(struct kunit *test)
{
	cut_at_every_byte(test, test->priv);
}

static void truncated_datagram_over_ipv6_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;

	end_group(bed);
	bed->addr.family = AF_INET6;
	bed->addr.v6 = in6addr_loopback;
	begin_group(test, bed);
	cut_at_every_byte(test, bed);
}

/* After IP has reassembled the datagram, its bytes are in a list of buffers. */
static void truncated_datagram_in_ip_fragments_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;
	unsigned int mtu;

	for (mtu = 68; mtu <= 84; mtu += 16) {
		set_mtu(bed, mtu);
		cut_at_every_byte(test, bed);
	}
	set_length(bed, PAXOS_WIRE_MAX + 1);
	expect(test, bed, PAXOS_WIRE_MAX + 1, "drop-large");
	expect(test, bed, 2 * PAXOS_WIRE_MAX, "drop-large");
}

static void datagram_without_a_checksum_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;

	bed->member->sk->sk_no_check_tx = 1;
	expect(test, bed, bed->length, "drop-checksum");
}

/* P34, P35, P36 */
static void random_datagrams_are_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;
	const u32 n = 2000, whole = bed->length;
	struct rnd_state random;
	struct wanted before;
	u64 given, sent;
	u8 *hello;
	u32 i;

	hello = kunit_kzalloc(test, sizeof(bed->bytes), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, hello);
	memcpy(hello, bed->bytes, whole);
	prandom_seed_state(&random, 34);
	given = bed->group->pool.given;
	sent = count(bed, "out-bytes").value;
	before = count(bed, "in-hello");
	for (i = 0; i < n; i++) {
		u32 length = prandom_u32_state(&random) % PAXOS_WIRE_MAX, good = length / 2;

		memcpy(bed->bytes, hello, whole);
		prandom_bytes_state(&random, bed->bytes + good, PAXOS_WIRE_MAX - good);
		if (length >= PAXOS_WIRE_FRAME)
			set_length(bed, length);
		KUNIT_ASSERT_EQ(test, send(bed, i % 2 ? bed->non_member : bed->member, length),
				length);
	}
	expect_counted(test, bed, before, n, "junk");
	KUNIT_EXPECT_EQ(test, count(bed, "in-hello").value, before.value);
	KUNIT_EXPECT_EQ(test, bed->group->pool.given, given);
	/*
	 * The datagrams must get no answers. But the group sends a HELLO each second anyway, so
	 * check only that the group sent less than one HELLO for every ten datagrams.
	 */
	KUNIT_EXPECT_LT(test, count(bed, "out-bytes").value, sent + n / 10 * whole);
}

/* Wait up to @ms milliseconds for the group to send a datagram to the socket @at. */
static bool receive_from_group(struct bed *bed, struct socket *at, u32 ms)
{
	struct kvec vec = { bed->wire, sizeof(bed->wire) };
	struct msghdr msg = { };

	at->sk->sk_rcvtimeo = (long)msecs_to_jiffies(ms) + 1;
	return kernel_recvmsg(at, &msg, &vec, 1, vec.iov_len, 0) > 0;
}

/* The numbers must rise, because a receiver that has a key refuses a repeated number. P34 */
static void sequence_numbers_of_datagrams_rise(struct kunit *test)
{
	const struct paxos_wire_header *head;
	struct bed *bed = test->priv;
	u64 last = 0;
	int i;

	head = (const void *)bed->wire;
	for (i = 0; i < 5; i++) {
		KUNIT_EXPECT_EQ(test, send(bed, bed->member, bed->length), bed->length);
		KUNIT_ASSERT_TRUE(test, receive_from_group(bed, bed->member, 30000));
		KUNIT_EXPECT_GT(test, be64_to_cpu(head->sequence), last);
		last = be64_to_cpu(head->sequence);
	}
}

/*
 * When a member gets a new address, this node must send a HELLO there at once. The test checks that
 * a HELLO becomes due when the address changes. It also checks that a datagram arrives at the new
 * address.
 */
static void member_with_a_new_address_gets_a_hello(struct kunit *test)
{
	struct bed *bed = test->priv;
	struct paxos_addr moved = bed->addr;
	struct paxos_core *core = &bed->group->core;
	u64 before;
	bool due;

	moved.port = htons(NON_MEMBER_PORT);
	KUNIT_ASSERT_TRUE(test, receive_from_group(bed, bed->member, 30000));
	/* No HELLO is due for an hour, unless the new address causes one. */
	spin_lock_bh(&bed->group->lock);
	before = core->now + 3600 * MSEC_PER_SEC;
	core->hello_at = before;
	spin_unlock_bh(&bed->group->lock);
	KUNIT_ASSERT_EQ(test, paxos_peer_set(bed->group, 2, &moved, NULL), 0);
	spin_lock_bh(&bed->group->lock);
	due = core->hello_at < before;
	spin_unlock_bh(&bed->group->lock);
	KUNIT_EXPECT_TRUE(test, due);
	KUNIT_EXPECT_TRUE(test, receive_from_group(bed, bed->non_member, 30000));
}

/* If a node had a broadcast address, all hosts of the network would get its datagrams. */
static void broadcast_address_is_refused(struct kunit *test)
{
	struct bed *bed = test->priv;
	struct paxos_addr all = bed->addr;

	all.v4 = htonl(INADDR_LOOPBACK | 0xffffff);
	KUNIT_EXPECT_EQ(test, paxos_peer_add(bed->group, 3, PAXOS_ROLE_LEARNER, &all, NULL),
			-EINVAL);
	KUNIT_EXPECT_EQ(test, paxos_peer_set(bed->group, 2, &all, NULL), -EINVAL);
	all.v4 = htonl(INADDR_BROADCAST);
	KUNIT_EXPECT_EQ(test, paxos_peer_set(bed->group, 2, &all, NULL), -EINVAL);
}

static struct sk_buff *make_skb(struct kunit *test, struct bed *bed)
{
	struct udphdr *udp;
	struct sk_buff *skb;
	struct iphdr *ip;

	skb = alloc_skb(sizeof(*ip) + sizeof(*udp) + bed->length, GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, skb);
	ip = skb_put_zero(skb, sizeof(*ip));
	skb_reset_network_header(skb);
	ip->version = 4;
	ip->ihl = 5;
	ip->saddr = bed->addr.v4;
	skb_pull(skb, sizeof(*ip));
	skb_reset_transport_header(skb);
	udp = skb_put_zero(skb, sizeof(*udp));
	udp->source = htons(MEMBER_PORT);
	udp->dest = bed->addr.port;
	udp->len = htons(bed->length + sizeof(*udp));
	udp->check = CSUM_MANGLED_0;
	memcpy(bed->wire, bed->bytes, sizeof(bed->wire));
	kunit_seal(&bed->subkeys, bed->wire, bed->length);
	skb_put_data(skb, bed->wire, bed->length);
	skb->protocol = htons(ETH_P_IP);
	return skb;
}

/* Receive the datagram, and check that its buffer is released exactly once. */
static void receive(struct kunit *test, struct bed *bed, struct sk_buff *skb)
{
	skb_get(skb);
	rcu_read_lock();
	local_bh_disable();
	paxos_receive(bed->group->socket, skb);
	local_bh_enable();
	rcu_read_unlock();
	KUNIT_EXPECT_EQ(test, refcount_read(&skb->users), 1);
	kfree_skb(skb);
}

/* Split the datagram into buffers of a few bytes each. No normal sender would cause this. */
static void datagram_in_a_list_of_buffers_is_received(struct kunit *test)
{
	const u32 step = 7, first = sizeof(struct udphdr) + 3;
	struct bed *bed = test->priv;
	struct wanted before = count(bed, "in-hello");
	struct sk_buff *skb = make_skb(test, bed), *head, **next;
	u32 at, all = skb->len;

	head = skb_clone(skb, GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, head);
	head = skb_unshare(head, GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, head);
	skb_trim(head, first);
	next = &skb_shinfo(head)->frag_list;
	for (at = first; at < all; at += step) {
		u32 length = min(step, all - at);
		struct sk_buff *piece = alloc_skb(length, GFP_KERNEL);

		KUNIT_ASSERT_NOT_NULL(test, piece);
		skb_copy_bits(skb, at, skb_put(piece, length), length);
		*next = piece;
		next = &piece->next;
		head->len += length;
		head->data_len += length;
		head->truesize += piece->truesize;
	}
	kfree_skb(skb);
	receive(test, bed, head);
	expect_counted(test, bed, before, 1, "in-hello");
	KUNIT_EXPECT_EQ(test, count(bed, "in-hello").value, before.value + 1);
}

static void datagram_for_a_dead_group_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;
	struct wanted before = count(bed, "drop-dead");

	/* A group that is marked dead can still be found for a while. */
	spin_lock_bh(&bed->group->lock);
	bed->group->dead = true;
	spin_unlock_bh(&bed->group->lock);
	receive(test, bed, make_skb(test, bed));
	spin_lock_bh(&bed->group->lock);
	bed->group->dead = false;
	spin_unlock_bh(&bed->group->lock);
	KUNIT_EXPECT_EQ(test, count(bed, "drop-dead").value, before.value + 1);
}

#ifdef CONFIG_FAILSLAB
/* Count the HELLOs that were sent, and the datagrams that could not be sent. */
static u64 count_answers(const struct bed *bed)
{
	return count(bed, "out-hello").value + count(bed, "send-no-memory").value +
	       count(bed, "send-no-route").value + count(bed, "send-dropped").value;
}
#endif

/*
 * Receive a HELLO again and again. In round k, the k-th allocation fails. The HELLO must
 * always be processed. Its answer may be lost, but then a counter must show the loss. The answer
 * may also be sent in spite of the failure, because the kernel can do without some of its
 * allocations.
 */
static void failed_allocation_loses_only_the_answer(struct kunit *test)
{
#ifdef CONFIG_FAILSLAB
	struct bed *bed = test->priv;
	u64 answers = count_answers(bed), heard = count(bed, "in-hello").value;
	struct sk_buff *skb;
	bool hit = true;
	u32 k;

	for (k = 1; hit && k < 100; k++) {
		skb = make_skb(test, bed);
		current->fail_nth = k;
		receive(test, bed, skb);
		hit = !current->fail_nth;
		current->fail_nth = 0;
	}
	KUNIT_EXPECT_FALSE(test, hit);
	KUNIT_EXPECT_EQ(test, count(bed, "in-hello").value, heard + k - 1);
	KUNIT_EXPECT_GE(test, count_answers(bed), answers + k - 1);
#else
	kunit_skip(test, "this kernel has no CONFIG_FAILSLAB");
#endif
}

static struct kunit_case udp_cases[] = {
	KUNIT_CASE(truncated_datagram_is_dropped),
	KUNIT_CASE(truncated_datagram_over_ipv6_is_dropped),
	/*
	 * The next case sets an MTU so small that the device loses its IPv6 address. So the IPv6
	 * case must run first.
	 */
	KUNIT_CASE(truncated_datagram_in_ip_fragments_is_dropped),
	KUNIT_CASE(datagram_without_a_checksum_is_dropped),
	KUNIT_CASE(random_datagrams_are_dropped),
	KUNIT_CASE(sequence_numbers_of_datagrams_rise),
	KUNIT_CASE(member_with_a_new_address_gets_a_hello),
	KUNIT_CASE(broadcast_address_is_refused),
	KUNIT_CASE(datagram_in_a_list_of_buffers_is_received),
	KUNIT_CASE(datagram_for_a_dead_group_is_dropped),
	KUNIT_CASE(failed_allocation_loses_only_the_answer),
	{}
};

static struct kunit_suite udp_suite = {
	.name = "paxos_udp",
	.init = init_bed,
	.exit = exit_bed,
	.test_cases = udp_cases,
};

kunit_test_suite(udp_suite);
