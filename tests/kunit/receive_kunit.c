// SPDX-License-Identifier: GPL-2.0
/* Tests of the receive path: which datagrams reach a group, and how dropped ones are counted. */

#include <kunit/test.h>
#include <linux/delay.h>
#include <linux/etherdevice.h>
#include <linux/ip.h>
#include <linux/nsproxy.h>
#include <linux/rtnetlink.h>
#include <linux/udp.h>
#include <net/net_namespace.h>

#include "control/config.h"
#include "control/peer.h"
#include "core/wire/bundle.h"
#include "free.h"
#include "group/group.h"
#include "group/pernet.h"
#include "group/stats.h"
#include "group/timer.h"
#include "input/receive.h"
#include "net/socket.h"
#include "run.h"
#include "seal.h"

#define GROUP		0x7061786f
#define PORT		40077
#define ME		0x7f000001
#define MEMBER		0x7f000002

/**
 * struct bed - a group with one member, and a datagram to it
 * @home: state of the namespace
 * @group: the group; this node is 1, the member is 2
 * @bytes: the datagram, at first a HELLO from the member
 * @length: length of @bytes
 * @source: source address of the datagram
 * @port: source port
 * @udp_length: length in the UDP header
 * @checksum: checksum in the UDP header
 * @protocol: ETH_P_IP
 * @linear: number of bytes that follow the UDP header in the same buffer
 * @segment: the packet is a train of datagrams of this length, 0 = it is one datagram
 * @wire: a copy of @bytes with the authentication tag filled in
 * @n_damaged: number of bytes of @wire that are damaged after the tag was made
 * @damaged_at: first damaged byte
 * @subkeys: cache of keys for tags
 */
struct bed {
	struct paxos_net *home;
	struct paxos_group *group;
	u8 bytes[2 * PAXOS_WIRE_MAX];
	u32 length;
	u32 source;
	u16 port;
	u32 udp_length;
	u16 checksum;
	u16 protocol;
	u32 linear;
	u32 segment;
	u8 wire[2 * PAXOS_WIRE_MAX];
	u32 n_damaged;
	u32 damaged_at;
	struct paxos_subkeys subkeys;
};

static void set_length(struct bed *bed, u32 length)
{
	struct paxos_wire_header *head = (void *)bed->bytes;

	bed->length = length;
	bed->linear = length;
	bed->udp_length = length + sizeof(struct udphdr);
	head->length = cpu_to_be16(length);
}

static void make_hello(struct kunit *test, struct bed *bed)
{
	struct paxos_header header = { .group = GROUP, .sender = 2, .boot = 1, .sequence = 1 };
	struct paxos_msg msg = { .type = PAXOS_WIRE_HELLO };
	size_t length;

	header.incarnation[0] = 2;
	/*
	 * This node accepts the first HELLO of a member only if that HELLO echoes a nonce that this
	 * node has sent. So pretend that this node has just sent a nonce.
	 */
	spin_lock_bh(&bed->group->lock);
	msg.hello.echo = ++bed->group->core.nonce;
	spin_unlock_bh(&bed->group->lock);
	msg.hello.options.voters = 3;
	msg.hello.options.window = PAXOS_WINDOW_DEFAULT;
	msg.hello.options.window_bytes = PAXOS_WINDOW_BYTES_DEFAULT;
	msg.hello.options.alpha = PAXOS_WINDOW_DEFAULT;
	paxos_quorum_default(&msg.hello.options.quorum, 2);
	length = paxos_wire_encode(bed->bytes, sizeof(bed->bytes), &header, &msg);
	KUNIT_ASSERT_GT(test, length, 0);
	set_length(bed, length);
	bed->source = MEMBER;
	bed->port = PORT;
	bed->checksum = 0x1234;
	bed->protocol = ETH_P_IP;
}

static struct paxos_addr addr(u32 v4, u16 port)
{
	return (struct paxos_addr){
		.family = AF_INET, .port = htons(port), .v4 = htonl(v4),
	};
}

static int init_bed(struct kunit *test)
{
	struct net *net = current->nsproxy->net_ns;
	struct paxos_group_params params = {
		.id = GROUP, .name = "kunit", .node = 1, .local = addr(ME, PORT),
		.role = PAXOS_ROLE_VOTER,
	};
	struct paxos_addr member = addr(MEMBER, PORT);
	struct bed *bed = kunit_kzalloc(test, sizeof(*bed), GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, bed);
	rtnl_lock();
	dev_change_flags(net->loopback_dev, net->loopback_dev->flags | IFF_UP, NULL);
	rtnl_unlock();
	bed->home = paxos_net(net);
	KUNIT_ASSERT_EQ(test, paxos_group_add(bed->home, &params, NULL), 0);
	bed->group = paxos_group_find_id(bed->home, GROUP);
	KUNIT_ASSERT_NOT_NULL(test, bed->group);
	test->priv = bed;
	KUNIT_ASSERT_EQ(test, paxos_peer_add(bed->group, 2, PAXOS_ROLE_VOTER, &member, NULL), 0);
	make_hello(test, bed);
	return 0;
}

static void exit_bed(struct kunit *test)
{
	struct bed *bed = test->priv;

	if (!bed)
		return;
	paxos_group_del(bed->group, NULL);
	paxos_group_put(bed->group);
}

/* Build the datagram in the form in which UDP delivers it. The data begins with the UDP header. */
static struct sk_buff *make_skb(struct kunit *test, struct bed *bed)
{
	u32 paged = bed->length - bed->linear;
	struct page *page = NULL;
	struct udphdr *udp;
	struct sk_buff *skb;
	struct iphdr *ip;
	u32 i;

	memcpy(bed->wire, bed->bytes, sizeof(bed->wire));
	if (!bed->segment)
		kunit_seal(&bed->subkeys, bed->wire, bed->length);
	for (i = 0; i < bed->n_damaged; i++)
		bed->wire[bed->damaged_at + i] ^= 0x10;
	skb = alloc_skb(sizeof(*ip) + sizeof(*udp) + bed->linear, GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, skb);
	ip = skb_put_zero(skb, sizeof(*ip));
	skb_reset_network_header(skb);
	ip->version = 4;
	ip->ihl = 5;
	ip->protocol = IPPROTO_UDP;
	ip->saddr = htonl(bed->source);
	ip->daddr = htonl(ME);
	skb_pull(skb, sizeof(*ip));
	skb_reset_transport_header(skb);
	udp = skb_put_zero(skb, sizeof(*udp));
	udp->source = htons(bed->port);
	udp->dest = htons(PORT);
	udp->len = htons(bed->udp_length);
	udp->check = (__force __sum16)htons(bed->checksum);
	skb_put_data(skb, bed->wire, bed->linear);
	if (paged) {
		page = alloc_page(GFP_KERNEL);
		KUNIT_ASSERT_NOT_NULL(test, page);
		memcpy(page_address(page), bed->wire + bed->linear, paged);
		skb_add_rx_frag(skb, 0, page, 0, paged, PAGE_SIZE);
	}
	skb->protocol = htons(bed->protocol);
	skb_shinfo(skb)->gso_size = bed->segment;
	skb_shinfo(skb)->gso_type = bed->segment ? SKB_GSO_UDP_L4 : 0;
	return skb;
}

static void receive(struct kunit *test, struct bed *bed)
{
	struct sk_buff *skb = make_skb(test, bed);

	rcu_read_lock();
	local_bh_disable();
	paxos_receive(bed->group->socket, skb);
	local_bh_enable();
	rcu_read_unlock();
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
		wanted->value = value;
	if (str_has_prefix(name, "drop-") || !strcmp(name, "in-hello"))
		wanted->sum += value;
	return 0;
}

static struct wanted count(struct paxos_stats __percpu *stats, const char *name)
{
	struct wanted wanted = { .name = name };

	paxos_stats_read(stats, match_counter, &wanted);
	return wanted;
}

/*
 * Receive the datagram. Check that the counter @name rises by one, and that the datagram is counted
 * under no other name. If @found is set, use the counters of the group. Otherwise use the counters
 * of the namespace.
 */
static void expect(struct kunit *test, struct bed *bed, const char *name, bool found)
{
	struct paxos_stats __percpu *stats = found ? bed->group->stats : bed->home->stats;
	struct wanted before = count(stats, name), after;

	receive(test, bed);
	after = count(stats, name);
	KUNIT_EXPECT_EQ_MSG(test, after.value, before.value + 1, "%s", name);
	KUNIT_EXPECT_EQ_MSG(test, after.sum, before.sum + 1, "%s", name);
}

static void hello_of_a_member_is_received(struct kunit *test)
{
	expect(test, test->priv, "in-hello", true);
}

static void datagram_in_two_buffers_is_received(struct kunit *test)
{
	struct bed *bed = test->priv;

	for (bed->linear = 0; bed->linear < bed->length; bed->linear++)
		expect(test, bed, "in-hello", true);
}

static void truncated_datagram_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;
	u32 whole = bed->length, length;

	for (length = 0; length < whole; length++) {
		bool head = length >= PAXOS_WIRE_FRAME;

		/*
		 * If the datagram is long enough for a header and a tag, write the shorter length
		 * into the header. The datagram then passes the first check of its length, and
		 * reaches the group.
		 */
		set_length(bed, head ? length : whole);
		bed->length = length;
		bed->linear = length;
		bed->udp_length = length + sizeof(struct udphdr);
		expect(test, bed, head ? "drop-length" : "drop-short", head);
		bed->linear = length / 2;
		expect(test, bed, head ? "drop-length" : "drop-short", head);
	}
}

static void datagram_longer_than_its_message_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;
	struct paxos_wire_header *head = (void *)bed->bytes;
	__be16 length = head->length;

	set_length(bed, bed->length + 8);
	expect(test, bed, "drop-length", true);
	head->length = length;
	expect(test, bed, "drop-length", false);
}

static void bytes_after_the_udp_length_are_ignored(struct kunit *test)
{
	struct bed *bed = test->priv;

	bed->length += 20;
	bed->linear = bed->length;
	expect(test, bed, "in-hello", true);
}

static void invalid_udp_length_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;
	u32 whole = bed->udp_length;

	bed->udp_length = whole + 1;
	expect(test, bed, "drop-length", false);
	bed->udp_length = 65535;
	expect(test, bed, "drop-length", false);
	bed->udp_length = 7;
	expect(test, bed, "drop-length", false);
	bed->udp_length = 0;
	expect(test, bed, "drop-length", false);
	bed->udp_length = whole - 1;
	expect(test, bed, "drop-length", false);
}

static void too_large_datagram_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;

	set_length(bed, PAXOS_WIRE_MAX + 1);
	expect(test, bed, "drop-large", false);
	bed->linear = 0;
	expect(test, bed, "drop-large", false);
	set_length(bed, PAXOS_WIRE_MAX);
	expect(test, bed, "drop-length", true);
}

static void datagram_without_a_checksum_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;

	bed->checksum = 0;
	expect(test, bed, "drop-checksum", false);
}

static void invalid_sender_is_dropped(struct kunit *test)
{
	static const u8 senders[] = { 0, PAXOS_NODE_MAX + 1, 128, 255 };
	struct bed *bed = test->priv;
	struct paxos_wire_header *head = (void *)bed->bytes;
	unsigned int i;

	for (i = 0; i < ARRAY_SIZE(senders); i++) {
		head->sender = senders[i];
		expect(test, bed, "drop-field", false);
	}
}

static void unknown_sender_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;
	struct paxos_wire_header *head = (void *)bed->bytes;

	for (head->sender = 3; head->sender <= PAXOS_NODE_MAX; head->sender++)
		expect(test, bed, "drop-no-member", true);
}

static void datagram_with_the_own_id_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;
	struct paxos_wire_header *head = (void *)bed->bytes;

	head->sender = 1;
	bed->source = ME;
	expect(test, bed, "drop-self", true);
}

static void datagram_from_another_address_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;

	bed->source = MEMBER + 1;
	expect(test, bed, "drop-address", true);
	bed->source = MEMBER;
	bed->port = PORT + 1;
	expect(test, bed, "drop-address", true);
	bed->port = PORT;
	bed->protocol = ETH_P_IPV6;
	expect(test, bed, "drop-address", true);
}

static void datagram_for_an_unknown_group_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;
	struct paxos_wire_header *head = (void *)bed->bytes;

	head->group = cpu_to_be32(GROUP + 1);
	expect(test, bed, "drop-no-group", false);
}

static void datagram_for_a_group_of_another_socket_is_dropped(struct kunit *test)
{
	struct paxos_group_params params = {
		.id = GROUP + 1, .name = "elsewhere", .node = 1, .local = addr(ME, PORT + 1),
		.role = PAXOS_ROLE_VOTER,
	};
	struct bed *bed = test->priv;
	struct paxos_wire_header *head = (void *)bed->bytes;
	struct paxos_group *group;

	KUNIT_ASSERT_EQ(test, paxos_group_add(bed->home, &params, NULL), 0);
	head->group = cpu_to_be32(GROUP + 1);
	expect(test, bed, "drop-no-group", false);
	group = paxos_group_find_id(bed->home, GROUP + 1);
	KUNIT_ASSERT_NOT_NULL(test, group);
	paxos_group_del(group, NULL);
	paxos_group_put(group);
}

static void unknown_version_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;
	struct paxos_wire_header *head = (void *)bed->bytes;

	head->version = PAXOS_WIRE_VERSION + 1;
	expect(test, bed, "drop-version", false);
}

static void unknown_type_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;
	struct paxos_wire_header *head = (void *)bed->bytes;
	unsigned int type;

	head->type = 0;
	expect(test, bed, "drop-type", false);
	for (type = __PAXOS_WIRE_MAX; type < 256; type++) {
		head->type = type;
		expect(test, bed, "drop-type", false);
	}
}

/* The tag is checked before anything is decoded. P34 */
static void wrong_tag_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;

	bed->n_damaged = 1;
	for (bed->damaged_at = sizeof(struct paxos_wire_header); bed->damaged_at < bed->length;
	     bed->damaged_at++)
		expect(test, bed, "drop-tag", true);
	bed->damaged_at = offsetof(struct paxos_wire_header, sequence);
	expect(test, bed, "drop-tag", true);
}

static void unknown_key_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;

	bed->n_damaged = 1;
	bed->damaged_at = offsetof(struct paxos_wire_header, key);
	expect(test, bed, "drop-auth", true);
}

static u64 bytes_sent(struct bed *bed)
{
	return count(bed->group->stats, "out-bytes").value;
}

/*
 * Make a bundle of @n heartbeats. The heartbeat with index @other is for an unknown group, and all
 * others are for the group of this test.
 */
static void make_bundle(struct bed *bed, u32 n, u32 other)
{
	struct paxos_msg msg = { .type = PAXOS_WIRE_HEARTBEAT };
	u32 i;

	msg.heartbeat.ballot = 1ULL << 17 | 2 << 1 | 1;
	msg.heartbeat.number = 1;
	for (i = 0; i < n; i++) {
		struct paxos_header header = {
			.group = GROUP + (i == other), .sender = 2, .boot = 1,
			.sequence = i + 1, .incarnation = { 2 },
		};

		paxos_wire_encode(bed->bytes + i * PAXOS_BUNDLE_UNIT, PAXOS_WIRE_MAX, &header,
				  &msg);
		kunit_seal(&bed->subkeys, bed->bytes + i * PAXOS_BUNDLE_UNIT, PAXOS_BUNDLE_UNIT);
	}
	bed->length = n * PAXOS_BUNDLE_UNIT;
	bed->linear = bed->length;
	bed->udp_length = bed->length + sizeof(struct udphdr);
}

/* The group has no identity yet, so it drops each heartbeat that reaches it. P34 */
static void messages_of_a_bundle_are_checked_one_by_one(struct kunit *test)
{
	struct bed *bed = test->priv;
	struct paxos_stats __percpu *here = bed->group->stats, *home = bed->home->stats;
	u32 n;

	for (n = 2; n <= PAXOS_BUNDLE_MAX; n++) {
		u64 before = count(here, "drop-no-identity").value;
		u64 lost = count(home, "drop-no-group").value;

		make_bundle(bed, n, n / 2);
		receive(test, bed);
		bed->linear = n;
		receive(test, bed);
		KUNIT_EXPECT_EQ(test, count(here, "drop-no-identity").value,
				before + 2 * (n - 1));
		KUNIT_EXPECT_EQ(test, count(home, "drop-no-group").value, lost + 2);
	}
}

static void invalid_bundle_is_dropped_as_a_whole(struct kunit *test)
{
	struct bed *bed = test->priv;
	u64 before = count(bed->group->stats, "drop-no-identity").value;
	u32 i;

	for (i = 1; i < PAXOS_BUNDLE_MAX; i++) {
		struct paxos_wire_header *head = (void *)(bed->bytes + i * PAXOS_BUNDLE_UNIT);

		make_bundle(bed, PAXOS_BUNDLE_MAX, PAXOS_BUNDLE_MAX);
		head->type = PAXOS_WIRE_LEARN;
		expect(test, bed, "drop-bundle", false);
	}
	make_bundle(bed, 2, 2);
	bed->udp_length -= 8;
	bed->length -= 8;
	bed->linear = bed->length;
	expect(test, bed, "drop-bundle", false);
	KUNIT_EXPECT_EQ(test, count(bed->group->stats, "drop-no-identity").value, before);
}

static void make_liveness(struct bed *bed, u64 number, bool answer)
{
	const struct paxos_epoch own = { .run_id = 99, .epoch = 1 };
	struct paxos_liveness liveness = { };

	paxos_liveness_write(&liveness, &own, number, 0, answer, bed->bytes);
	set_length(bed, PAXOS_LIVENESS_SIZE);
}

static u64 count_in_namespace(const struct bed *bed, const char *name)
{
	return count(bed->home->stats, name).value;
}

/* A node must not reply to an answer, because two nodes would then exchange answers for ever. */
static void liveness_message_is_answered_once(struct kunit *test)
{
	struct bed *bed = test->priv;
	u64 in = count_in_namespace(bed, "in-liveness");
	u64 out = count_in_namespace(bed, "out-liveness");
	u64 answered_at;

	make_liveness(bed, 5, false);
	receive(test, bed);
	KUNIT_EXPECT_EQ(test, count_in_namespace(bed, "in-liveness"), in + 1);
	KUNIT_EXPECT_EQ(test, count_in_namespace(bed, "out-liveness"), out + 1);
	expect(test, bed, "drop-duplicate", false);
	/* Wait, because the limit of one answer each millisecond would hide a wrong reply. */
	answered_at = paxos_timer_now();
	while (paxos_timer_now() == answered_at)
		usleep_range(1000, 2000);
	make_liveness(bed, 6, true);
	receive(test, bed);
	KUNIT_EXPECT_EQ(test, count_in_namespace(bed, "in-liveness"), in + 2);
	KUNIT_EXPECT_EQ(test, count_in_namespace(bed, "out-liveness"), out + 1);
}

/*
 * A node sends at most one answer each millisecond. The node may need several milliseconds to
 * receive the 500 messages, so the expected limit depends on the time that has passed.
 */
static void liveness_answers_are_limited(struct kunit *test)
{
	struct bed *bed = test->priv;
	u64 out = count_in_namespace(bed, "out-liveness"), since = paxos_timer_now(), passed;
	u32 i;

	for (i = 0; i < 500; i++) {
		make_liveness(bed, i + 1, false);
		receive(test, bed);
	}
	passed = paxos_timer_now() - since;
	KUNIT_EXPECT_GE(test, count_in_namespace(bed, "out-liveness"), out + 1);
	KUNIT_EXPECT_LE(test, count_in_namespace(bed, "out-liveness"), out + passed + 1);
}

static void liveness_message_in_two_buffers_is_received(struct kunit *test)
{
	struct bed *bed = test->priv;
	u64 in = count_in_namespace(bed, "in-liveness");
	u32 i;

	for (i = 0; i < PAXOS_LIVENESS_SIZE; i++) {
		make_liveness(bed, i + 1, true);
		bed->linear = i;
		receive(test, bed);
	}
	KUNIT_EXPECT_EQ(test, count_in_namespace(bed, "in-liveness"), in + PAXOS_LIVENESS_SIZE);
}

/* P34, P35 */
static void liveness_message_from_another_address_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;
	u64 out = count_in_namespace(bed, "out-liveness");
	struct paxos_addr member = addr(MEMBER + 1, PORT);

	make_liveness(bed, 5, false);
	bed->source = MEMBER + 1;
	expect(test, bed, "drop-no-member", false);
	bed->source = MEMBER;
	bed->port = PORT + 1;
	expect(test, bed, "drop-no-member", false);
	bed->port = PORT;
	/* The member has a new address now, so messages from the old one are dropped. */
	KUNIT_ASSERT_EQ(test, paxos_peer_set(bed->group, 2, &member, NULL), 0);
	expect(test, bed, "drop-no-member", false);
	KUNIT_EXPECT_EQ(test, count_in_namespace(bed, "out-liveness"), out);
	bed->source = MEMBER + 1;
	receive(test, bed);
	KUNIT_EXPECT_EQ(test, count_in_namespace(bed, "out-liveness"), out + 1);
	KUNIT_ASSERT_EQ(test, paxos_peer_del(bed->group, 2, NULL), 0);
	make_liveness(bed, 6, false);
	expect(test, bed, "drop-no-member", false);
}

static void invalid_liveness_message_is_dropped(struct kunit *test)
{
	struct bed *bed = test->priv;
	struct paxos_wire_liveness *wire = (void *)bed->bytes;

	make_liveness(bed, 5, false);
	wire->version++;
	expect(test, bed, "drop-version", false);
	make_liveness(bed, 5, false);
	wire->group = cpu_to_be32(1);
	expect(test, bed, "drop-padding", false);
	make_liveness(bed, 5, false);
	bed->n_damaged = 1;
	bed->damaged_at = offsetof(struct paxos_wire_liveness, number);
	expect(test, bed, "drop-tag", false);
	bed->n_damaged = 0;
	make_liveness(bed, 5, false);
	wire->run_id = 0;
	expect(test, bed, "drop-field", false);
	make_liveness(bed, 5, false);
	set_length(bed, PAXOS_LIVENESS_SIZE + 1);
	expect(test, bed, "drop-short", false);
}

/* P35 */
static void unknown_source_gets_no_answer(struct kunit *test)
{
	struct bed *bed = test->priv;
	unsigned int i;
	u64 before;

	/* Stop the timer. Otherwise it would send messages, and the test would count them, too. */
	hrtimer_cancel(&bed->home->timer.timer);
	before = bytes_sent(bed);
	for (i = 0; i < bed->length; i++) {
		bed->bytes[i] ^= 0x5a;
		bed->source = MEMBER + 1 + i;
		receive(test, bed);
		bed->bytes[i] ^= 0x5a;
	}
	KUNIT_EXPECT_EQ(test, bytes_sent(bed), before);
	/* Later tests need the timer. */
	hrtimer_start(&bed->home->timer.timer, 0, HRTIMER_MODE_ABS_SOFT);
}

static void set_train(struct bed *bed, u32 segment, u32 length)
{
	bed->segment = segment;
	bed->length = length;
	bed->linear = length / 3;
	bed->udp_length = length + sizeof(struct udphdr);
}

/* The datagrams are valid, damaged, for another group, valid, and cut short. */
static void datagrams_of_a_train_are_checked_one_by_one(struct kunit *test)
{
	struct bed *bed = test->priv;
	const u64 before = count(bed->home->stats, "").sum;
	const u32 unit = bed->length;
	int i;

	KUNIT_ASSERT_LE(test, 5 * unit, sizeof(bed->bytes));
	kunit_seal(&bed->subkeys, bed->bytes, unit);
	for (i = 1; i < 5; i++) {
		memcpy(bed->bytes + i * unit, bed->bytes, unit);
		kunit_seal(&bed->subkeys, bed->bytes + i * unit, unit);
	}
	bed->bytes[2 * unit - 9] ^= 1;
	bed->bytes[2 * unit + offsetof(struct paxos_wire_header, group)] ^= 1;
	set_train(bed, unit, 5 * unit - 1);
	receive(test, bed);
	KUNIT_EXPECT_EQ(test, count(bed->group->stats, "in-hello").value, 2);
	KUNIT_EXPECT_EQ(test, count(bed->group->stats, "from-trains").value, 2);
	KUNIT_EXPECT_EQ(test, count(bed->group->stats, "drop-tag").value, 1);
	KUNIT_EXPECT_EQ(test, count(bed->home->stats, "").sum, before + 2);
}

static void train_of_too_many_datagrams_is_dropped_as_a_whole(struct kunit *test)
{
	struct bed *bed = test->priv;
	const u64 before = count(bed->home->stats, "drop-short").value;

	set_train(bed, 1, 128);
	receive(test, bed);
	KUNIT_EXPECT_EQ(test, count(bed->home->stats, "drop-short").value, before + 128);
	set_train(bed, 1, 129);
	expect(test, bed, "drop-large", false);
}

static struct kunit_case receive_cases[] = {
	KUNIT_CASE(hello_of_a_member_is_received),
	KUNIT_CASE(datagram_in_two_buffers_is_received),
	KUNIT_CASE(truncated_datagram_is_dropped),
	KUNIT_CASE(datagram_longer_than_its_message_is_dropped),
	KUNIT_CASE(bytes_after_the_udp_length_are_ignored),
	KUNIT_CASE(invalid_udp_length_is_dropped),
	KUNIT_CASE(too_large_datagram_is_dropped),
	KUNIT_CASE(datagram_without_a_checksum_is_dropped),
	KUNIT_CASE(invalid_sender_is_dropped),
	KUNIT_CASE(unknown_sender_is_dropped),
	KUNIT_CASE(datagram_with_the_own_id_is_dropped),
	KUNIT_CASE(datagram_from_another_address_is_dropped),
	KUNIT_CASE(datagram_for_an_unknown_group_is_dropped),
	KUNIT_CASE(datagram_for_a_group_of_another_socket_is_dropped),
	KUNIT_CASE(unknown_version_is_dropped),
	KUNIT_CASE(unknown_type_is_dropped),
	KUNIT_CASE(wrong_tag_is_dropped),
	KUNIT_CASE(unknown_key_is_dropped),
	KUNIT_CASE(messages_of_a_bundle_are_checked_one_by_one),
	KUNIT_CASE(invalid_bundle_is_dropped_as_a_whole),
	KUNIT_CASE(datagrams_of_a_train_are_checked_one_by_one),
	KUNIT_CASE(train_of_too_many_datagrams_is_dropped_as_a_whole),
	KUNIT_CASE(liveness_message_is_answered_once),
	KUNIT_CASE(liveness_answers_are_limited),
	KUNIT_CASE(liveness_message_in_two_buffers_is_received),
	KUNIT_CASE(liveness_message_from_another_address_is_dropped),
	KUNIT_CASE(invalid_liveness_message_is_dropped),
	KUNIT_CASE(unknown_source_gets_no_answer),
	{}
};

static struct kunit_suite receive_suite = {
	.name = "paxos_receive",
	.init = init_bed,
	.exit = exit_bed,
	.test_cases = receive_cases,
};

kunit_test_suite(receive_suite);
