// SPDX-License-Identifier: GPL-2.0
/* This file checks each received datagram, finds its group, and passes it to the core. */

#include <linux/skbuff.h>
#include <linux/udp.h>
#include <net/sock.h>

#include "core/wire/bundle.h"
#include "crypto/cipher.h"
#include "group/group.h"
#include "group/pernet.h"
#include "group/stats.h"
#include "group/timer.h"
#include "group/trace.h"
#include "memory/scratch.h"
#include "net/socket.h"
#include "output/coalesce.h"
#include "output/remote.h"
#include "receive.h"
#include "run.h"

/* UDP's own limit for a sender. A virtual machine can claim any length for the segments. */
#define TRAIN_DATAGRAMS	128

/**
 * struct arrival - a received datagram, or one message of a bundle
 * @skb: the datagram or its train, beginning with the UDP header
 * @bytes: length of @data in bytes
 * @data: the payload of the datagram, or the message, in linear memory
 * @bundled: the datagram has several messages
 * @id: group id in the header, 0 = not read yet
 * @sender: node id in the header, 0 = not read yet
 * @group: the group, NULL = not found yet
 * @stats: counters of @group; until the group is found, the namespace's counters
 */
struct arrival {
	struct sk_buff *skb;
	u32 bytes;
	const u8 *data;
	bool bundled;
	u32 id;
	u8 sender;
	struct paxos_group *group;
	struct paxos_stats __percpu *stats;
};

/* Checks the UDP header and sets @a->bytes. Later code reads no more than that many bytes. */
static enum paxos_reason check_length(struct arrival *a)
{
	const struct udphdr *udp;
	struct udphdr copy;
	u32 length;

	udp = skb_header_pointer(a->skb, 0, sizeof(copy), &copy);
	if (!udp)
		return PAXOS_REASON_SHORT;
	length = ntohs(udp->len);
	if (length < sizeof(*udp) || length > a->skb->len)
		return PAXOS_REASON_LENGTH;
	a->bytes = length - sizeof(*udp);
	/*
	 * UDP drops datagrams with a wrong checksum, but accepts those without one. Nodes always
	 * send a checksum, so a datagram that has none is damaged or forged.
	 */
	if (!udp->check)
		return PAXOS_REASON_CHECKSUM;
	return PAXOS_REASON_OK;
}

/*
 * Sets @a->data to the payload at @offset. If it is not in the linear part of the skb, this
 * function copies it to scratch memory.
 *
 * Later code must read only @a->data, and never the pages of the skb. A sender on this host can
 * still write to pages that it has passed to its socket, so the sender could change the bytes after
 * this node has checked the tag.
 */
static enum paxos_reason linearize(struct arrival *a, u32 offset)
{
	if (a->bytes > PAXOS_WIRE_LONG)
		return PAXOS_REASON_LARGE;
	/*
	 * A CPU collects outgoing heartbeats while it runs the timer or processes a received
	 * bundle. If a traffic control rule redirects an outgoing datagram back to this node, the
	 * datagram can arrive during that time. Drop the datagram, because copying it to the
	 * scratch buffer could overwrite the rest of the received bundle.
	 */
	if (paxos_coalesce_is_active())
		return PAXOS_REASON_NO_MEMORY;
	a->data = skb_header_pointer(a->skb, sizeof(struct udphdr) + offset, a->bytes,
				     paxos_scratch()->in);
	return a->data ? PAXOS_REASON_OK : PAXOS_REASON_SHORT;
}

static enum paxos_reason open_message(struct arrival *a)
{
	const u8 *data = a->data;
	enum paxos_reason reason;

	reason = paxos_cipher_open(paxos_cipher_get(), &a->group->core.keys, &data, a->bytes);
	a->data = data;
	return reason;
}

/* If the message is encrypted, @a->data then points to a copy in the clear. */
static enum paxos_reason check_tag(struct arrival *a)
{
	if (paxos_cipher_is_used(a->data))
		return open_message(a);
	return paxos_keyring_check(&a->group->core.keys, &paxos_scratch()->subkeys, a->data,
				   a->bytes);
}

/*
 * The datagram has the node id of a member, but does not come from that member's address. If it is
 * a HELLO with a valid tag, a second host may be using the same node id. Record the possible twin,
 * so that the operator can see it. Take no other action, because the datagram may be just a replay.
 */
static void note_twin(struct arrival *a, struct paxos_peer_link *link)
{
	u64 incarnation;

	if (a->data[offsetof(struct paxos_wire_header, type)] != PAXOS_WIRE_HELLO ||
	    check_tag(a) != PAXOS_REASON_OK)
		return;
	memcpy(&incarnation, a->data + offsetof(struct paxos_wire_header, incarnation),
	       sizeof(incarnation));
	WRITE_ONCE(link->twin, incarnation);
	WRITE_ONCE(link->twin_at, paxos_timer_now());
}

static noinline void note_sample(struct paxos_socket *socket, const struct paxos_addr *from,
				 const u8 *data, u32 bytes)
{
	enum paxos_demux_rank rank = PAXOS_DEMUX_BUSY;

	if (bytes >= PAXOS_TRAIN_LEAST)
		rank = PAXOS_DEMUX_LONG;
	else if (data[offsetof(struct paxos_wire_header, type)] == PAXOS_WIRE_HELLO)
		rank = PAXOS_DEMUX_IDLE;
	if (paxos_demux_sample(&socket->demux, from, rank) && rank == PAXOS_DEMUX_LONG)
		paxos_trains_expect(socket);
}

/*
 * Finds the group and the sender. Accepts a datagram only if it comes from the address of a
 * configured member, and if its authentication tag was made with a key of the group. P34, P35
 */
static enum paxos_reason authenticate(struct arrival *a, struct paxos_socket *socket)
{
	struct paxos_peer_link *link;
	struct paxos_group *group;
	enum paxos_reason reason;
	bool foreign, moves;

	reason = paxos_wire_peek(a->data, a->bytes, &a->id, &a->sender);
	if (reason != PAXOS_REASON_OK)
		return reason;
	group = paxos_group_lookup(socket->home, a->id);
	if (!group || (READ_ONCE(group->socket) != socket &&
		       READ_ONCE(group->other_socket) != socket))
		return PAXOS_REASON_NO_GROUP;
	a->group = group;
	a->stats = group->stats;
	if (a->sender == group->core.config.node)
		return PAXOS_REASON_SELF;
	link = rcu_dereference(group->peer[a->sender - 1]);
	if (!link)
		return PAXOS_REASON_NO_MEMBER;
	/*
	 * While a member changes its address, it sends from the old address until all members know
	 * the new one.
	 */
	moves = !paxos_addr_is_source(&link->addr, a->skb);
	if (moves && !paxos_addr_is_source(&link->before, a->skb)) {
		note_twin(a, link);
		return PAXOS_REASON_ADDRESS;
	}
	reason = check_tag(a);
	foreign = reason == PAXOS_REASON_AUTH;
	/* Record whether the member uses another key, so that "group show" can report it. */
	if (READ_ONCE(link->foreign) != foreign)
		WRITE_ONCE(link->foreign, foreign);
	/*
	 * The member now sends from its new address. Stop accepting its old address, because
	 * another host may get that address.
	 */
	if (reason != PAXOS_REASON_OK || moves)
		return reason;
	if (READ_ONCE(link->before.family))
		WRITE_ONCE(link->before.family, 0);
	/*
	 * This byte is the lowest of the sequence number. Without a key, a group depends on
	 * rp_filter, which IP skips for a connected socket.
	 */
	if (a->data[sizeof(struct paxos_wire_header) - 1] % PAXOS_DEMUX_SAMPLE == 0 &&
	    paxos_keyring_sends(&group->core.keys)->id)
		note_sample(socket, &link->addr, a->data, a->bytes);
	return reason;
}

static enum paxos_reason decode_and_step(struct arrival *a)
{
	struct paxos_scratch *scratch = paxos_scratch();
	struct paxos_event event __uninitialized;
	enum paxos_reason reason;
	u8 type;

	/*
	 * A traffic control rule can redirect an outgoing datagram back to this node while a step
	 * on this CPU still uses the scratch memory. In that case, drop the datagram as if the
	 * network had lost it.
	 */
	if (scratch->busy)
		return PAXOS_REASON_NO_MEMORY;
	reason = paxos_wire_decode(a->data, a->bytes, &scratch->header, &scratch->msg,
				   scratch->entry);
	if (reason != PAXOS_REASON_OK)
		return reason;
	type = scratch->msg.type;
	trace_paxos_receive(a->id, a->sender, type, a->bytes, a->group->core.config.node,
			    &scratch->msg);
	event.type = PAXOS_EVENT_MESSAGE;
	event.message.header = &scratch->header;
	event.message.msg = &scratch->msg;
	event.message.bytes = a->data;
	event.message.length = a->bytes;
	event.message.held = false;
	__paxos_group_step(a->group, &event, scratch);
	/* A held datagram is counted when it is handled. */
	if (event.reason != PAXOS_REASON_OK && event.message.held)
		return PAXOS_REASON_OK;
	if (event.reason == PAXOS_REASON_OK)
		paxos_stats_in(a->stats, type, a->bytes);
	if (event.reason == PAXOS_REASON_OK && a->bundled)
		paxos_stats_add(a->stats, PAXOS_COUNTER_IN_BUNDLED, 1);
	return event.reason;
}

static enum skb_drop_reason drop_reason(enum paxos_reason reason)
{
	switch (reason) {
	case PAXOS_REASON_SHORT:
		return SKB_DROP_REASON_PKT_TOO_SMALL;
	case PAXOS_REASON_LARGE:
		return SKB_DROP_REASON_PKT_TOO_BIG;
	case PAXOS_REASON_CHECKSUM:
		return SKB_DROP_REASON_UDP_CSUM;
	case PAXOS_REASON_NO_MEMORY:
	case PAXOS_REASON_POOL_EMPTY:
		return SKB_DROP_REASON_NOMEM;
	default:
		return SKB_DROP_REASON_NOT_SPECIFIED;
	}
}

__flatten
static enum paxos_reason process_message(struct arrival *a, struct paxos_socket *socket)
{
	enum paxos_reason reason = authenticate(a, socket);

	return reason == PAXOS_REASON_OK ? decode_and_step(a) : reason;
}

static void count_drop(const struct arrival *a, enum paxos_reason reason)
{
	paxos_stats_drop(a->stats, reason);
	trace_paxos_drop(a->id, a->sender, reason, a->bytes,
			 a->group ? a->group->core.config.node : 0);
}

/*
 * Process the messages one by one, because they belong to different groups. Bundle the replies,
 * too.
 */
static void process_bundle(const struct arrival *bundle, struct paxos_socket *socket,
			   u32 unit)
{
	u32 at;

	paxos_coalesce_begin();
	for (at = 0; at < bundle->bytes; at += unit) {
		struct arrival a = {
			.skb = bundle->skb,
			.stats = bundle->stats,
			.data = bundle->data + at,
			.bytes = unit,
			.bundled = true,
		};
		enum paxos_reason reason = process_message(&a, socket);

		if (reason != PAXOS_REASON_OK)
			count_drop(&a, reason);
	}
	paxos_coalesce_end();
}

static noinline enum paxos_reason split_bundle(struct arrival *a, struct paxos_socket *socket)
{
	enum paxos_reason reason;
	size_t unit = 0;

	reason = paxos_bundle_split(a->data, a->bytes, &unit);
	if (reason != PAXOS_REASON_OK)
		return reason;
	if (unit == a->bytes)
		return process_message(a, socket);
	process_bundle(a, socket, unit);
	return PAXOS_REASON_OK;
}

static enum paxos_reason process_datagram(struct arrival *a, struct paxos_socket *socket,
					  u32 offset)
{
	const enum paxos_reason reason = linearize(a, offset);

	if (reason != PAXOS_REASON_OK)
		return reason;
	if (paxos_liveness_is_message(a->data, a->bytes))
		return paxos_remote_receive(socket, a->skb, a->data);
	if (paxos_bundle_may_be(a->data, a->bytes))
		return split_bundle(a, socket);
	return process_message(a, socket);
}

/*
 * The network stack joins any datagrams that have the same addresses. So a valid one says nothing
 * about the next, and each is checked and counted as if it had come alone.
 */
__flatten
static noinline enum paxos_reason process_train(const struct arrival *train,
						struct paxos_socket *socket)
{
	const u32 unit = skb_shinfo(train->skb)->gso_size;
	u32 at = 0;

	if (train->bytes > unit * TRAIN_DATAGRAMS)
		return PAXOS_REASON_LARGE;
	do {
		struct arrival a = {
			.skb = train->skb,
			.stats = train->stats,
			.bytes = min(unit, train->bytes - at),
		};
		const enum paxos_reason reason = process_datagram(&a, socket, at);

		if (reason == PAXOS_REASON_OK)
			paxos_stats_add(a.stats, PAXOS_COUNTER_FROM_TRAINS, 1);
		else
			count_drop(&a, reason);
		at += unit;
		/* On PREEMPT_RT, a submitter may be waiting for this lock. */
		paxos_scratch_unlock();
		paxos_scratch_lock();
	} while (at < train->bytes);
	return PAXOS_REASON_OK;
}

static bool is_train(const struct sk_buff *skb)
{
	return skb_is_gso(skb) && skb_shinfo(skb)->gso_type & SKB_GSO_UDP_L4;
}

/**
 * paxos_receive - process a datagram, or a train of them
 * @socket: socket that received the datagram
 * @skb: the datagram, beginning with its UDP header, linear or not; this function frees it
 *
 * Checks the source address and the tag before it decodes, allocates or answers anything.
 *
 * Context: bottom halves off, RCU read side.
 */
__flatten
void paxos_receive(struct paxos_socket *socket, struct sk_buff *skb)
{
	struct arrival a = { .skb = skb, .stats = socket->home->stats };
	enum paxos_reason reason;

	paxos_scratch_lock();
	reason = check_length(&a);
	if (reason == PAXOS_REASON_OK)
		reason = unlikely(is_train(skb)) ? process_train(&a, socket) :
						   process_datagram(&a, socket, 0);
	paxos_scratch_unlock();
	if (reason == PAXOS_REASON_OK) {
		/*
		 * The 1 is a NAPI budget. Any budget above 0 puts the skb into this CPU's cache,
		 * where the next make_skb() can reuse it.
		 */
		napi_consume_skb(skb, 1);
		return;
	}
	count_drop(&a, reason);
	kfree_skb_reason(skb, drop_reason(reason));
}

/**
 * paxos_receive_udp - receive a datagram or a train from UDP
 * @sk: socket that received the datagram
 * @skb: the datagram, beginning with its UDP header and trimmed to its UDP length, linear or not;
 *	its checksum is correct or missing; this function frees it
 *
 * Context: bottom halves off, RCU read side; @sk is not locked.
 * Return: 0, which tells UDP that @skb is consumed.
 */
int paxos_receive_udp(struct sock *sk, struct sk_buff *skb)
{
	struct paxos_socket *socket = rcu_dereference_sk_user_data(sk);

	if (socket)
		paxos_receive(socket, skb);
	else
		kfree_skb_reason(skb, SKB_DROP_REASON_NO_SOCKET);
	return 0;
}
