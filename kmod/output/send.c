// SPDX-License-Identifier: GPL-2.0
/* This file encodes the messages of an outbox, adds their tags or encrypts them, and sends them. */

#include <linux/mm.h>
#include <linux/random.h>
#include <linux/sizes.h>
#include <net/sock.h>

#include "coalesce.h"
#include "core/transport/host_queue.h"
#include "crypto/cipher.h"
#include "group/group.h"
#include "group/stats.h"
#include "group/trace.h"
#include "memory/scratch.h"
#include "net/train.h"
#include "send.h"
#include "xmit.h"

/*
 * A train is a row of messages of one length that leaves as one packet (UDP segmentation offload).
 * Linux 6.1 takes at most 64 segments.
 */
#define TRAIN_SEGMENTS	64
#define TRAIN_MOST	SZ_32K

/*
 * A queue or a shaper takes a train as a whole, or hides its segments from the backlog. So, as in
 * TCP, a train has only as many bytes as the link has lately sent in half a millisecond.
 */
#define PERIOD_MS	8
#define TRAINS_A_PERIOD	(2 * PERIOD_MS)

static struct paxos_peer_link *link_of(struct paxos_group *group, u64 nodes)
{
	return rcu_dereference(group->peer[__ffs64(nodes)]);
}

static size_t seal_message(struct paxos_group *group, struct paxos_scratch *scratch,
			   const struct paxos_out *out, u8 *buf, size_t size)
{
	const size_t length = paxos_outbox_encode(out, buf, size, &scratch->out_header);
	const struct paxos_keyring *ring = &group->core.keys;

	scratch->out_header.sequence++;
	if (scratch->outbox.overhead && length && paxos_cipher_covers(out->msg.type))
		return paxos_cipher_seal(paxos_cipher_get(), paxos_keyring_sends(ring),
					 get_random_u64(), buf, length);
	if (length >= PAXOS_TAG_LONG && !(out->to & ~scratch->outbox.universal))
		paxos_tag_seal_universal(ring, &scratch->subkeys, buf, length);
	else if (length)
		paxos_tag_seal(paxos_keyring_sends(ring), &scratch->subkeys, buf, length);
	return length;
}

static void account_message(struct paxos_group *group, u8 to, const struct paxos_msg *msg,
			    u32 length, int err)
{
	trace_paxos_send(group->id, to, msg->type, length, err, group->core.config.node, msg);
	paxos_xmit_account(group, msg->type, length, err);
}

static void send_message(struct paxos_group *group, const struct paxos_out *out, const u8 *bytes,
			 u32 length)
{
	u64 to = out->to;

	while (to) {
		u8 node = __ffs64(to) + 1;
		struct paxos_peer_link *link = link_of(group, to);
		int err = -ENOENT;

		to &= to - 1;
		if (link && paxos_bundle_takes(out->msg.type) &&
		    paxos_coalesce_add(group, node, link, bytes, length))
			continue;
		if (link)
			err = paxos_xmit(READ_ONCE(group->socket), link, bytes, length);
		account_message(group, node, &out->msg, length, err);
	}
}

/* Get the bytes that a train to @to may have, and count @bytes as sent to these members. */
static u32 train_room(struct paxos_group *group, u64 to, u32 bytes)
{
	const struct paxos_core *core = &group->core;
	/* A step may advance the time meanwhile. An old time only makes this estimate late. */
	const u32 period = (u32)data_race(core->now) / PERIOD_MS;
	u32 lately = U32_MAX;

	for (; to; to &= to - 1) {
		struct paxos_peer_link *link = link_of(group, to);

		/* A flow counts its share of the host's queue in skbs of one datagram. */
		if (!link || data_race(paxos_share(core, &core->peer[__ffs64(to)].flow)))
			return 0;
		if (link->period != period) {
			link->sent[1] = link->period + 1 == period ? link->sent[0] : 0;
			link->sent[0] = 0;
			link->period = period;
		}
		link->sent[0] += bytes;
		lately = min(lately, max(link->sent[0], link->sent[1]));
	}
	return min_t(u32, lately / TRAINS_A_PERIOD, TRAIN_MOST);
}

/* Get the end of the longest train of at most @room bytes that begins with @first. */
static const struct paxos_out *train_end(const struct paxos_outbox *ob,
					 const struct paxos_out *first, u32 room)
{
	const struct paxos_out *out, *end = min(ob->out + ob->n_out, first + TRAIN_SEGMENTS);

	for (out = first; out < end && out->to == first->to; out++) {
		if (!out->size || out->size > first->size || out->size + ob->overhead > room)
			break;
		if (out->size < first->size)
			return out + 1;
		room -= out->size + ob->overhead;
	}
	return out;
}

/* Send the sealed messages from @out to @end to the first of @to, as one packet if @whole. */
static void send_train_to(struct paxos_group *group, u64 to, bool whole,
			  const struct paxos_out *out, const struct paxos_out *end,
			  const struct paxos_payload *p)
{
	struct paxos_socket *socket = READ_ONCE(group->socket);
	struct paxos_peer_link *link = link_of(group, to);
	const u32 overhead = p->segment - out->size;
	const u8 *bytes = p->bytes;
	int err = -ENOENT;
	u32 size;

	if (link)
		err = whole ? paxos_xmit_payload(socket, link, p) : -EOPNOTSUPP;
	if (!err)
		paxos_stats_add(group->stats, PAXOS_COUNTER_OUT_SEGMENTED, end - out);
	for (; out < end; bytes += size, out++) {
		size = out->size + overhead;
		account_message(group, __ffs64(to) + 1, &out->msg, size,
				err == -EOPNOTSUPP ? paxos_xmit(socket, link, bytes, size) : err);
	}
}

/* Write the messages from @out to @end to &paxos_scratch.page, which has room for them. */
static void seal_train(struct paxos_group *group, struct paxos_scratch *scratch,
		       const struct paxos_out *out, const struct paxos_out *end,
		       struct paxos_payload *p)
{
	struct page_frag *frag = &scratch->page;
	u8 *bytes = page_address(frag->page) + frag->offset;

	for (; out < end; out++)
		p->length += seal_message(group, scratch, out, bytes + p->length, out->size);
	frag->offset += p->length;
	p->bytes = bytes;
	p->page = frag->page;
}

/*
 * Send a train that begins with @first, and return the message after it. Returns @first if there is
 * no train, or no memory for one. The members share the bytes.
 */
static noinline const struct paxos_out *send_train(struct paxos_group *group,
						   struct paxos_scratch *scratch,
						   const struct paxos_out *first)
{
	struct paxos_payload p = { .segment = first->size + scratch->outbox.overhead };
	const u32 room = train_room(group, first->to, p.segment);
	const struct paxos_out *end = train_end(&scratch->outbox, first, room);
	const u64 whole = first->to & ~scratch->no_trains;
	struct page_frag *frag = &scratch->page;
	u64 to;

	if (end - first < 2 ||
	    !skb_page_frag_refill(2 * p.segment, frag, GFP_ATOMIC | __GFP_NOWARN))
		return first;
	end = train_end(&scratch->outbox, first, min(room, frag->size - frag->offset));
	if (end - first < 2)
		return first;
	seal_train(group, scratch, first, end, &p);
	train_room(group, first->to, p.length - p.segment);
	if (whole & ~atomic64_read(&group->trained))
		atomic64_or(whole, &group->trained);
	for (to = first->to; to; to &= to - 1)
		send_train_to(group, to, whole & to & -to, first, end, &p);
	return end;
}

/* Like send_train(), for the two probes with which offload.c tests whether trains arrive. */
static noinline const struct paxos_out *send_trial(struct paxos_group *group,
						   struct paxos_scratch *scratch,
						   struct paxos_out *first)
{
	/* A probe keeps its length when it is encrypted. */
	struct paxos_payload p = { .segment = first->msg.path.length };
	const struct paxos_out *end = first + 2;

	if (!skb_page_frag_refill(2 * p.segment, &scratch->page, GFP_ATOMIC | __GFP_NOWARN))
		return first;
	first[0].size = p.segment;
	first[1].size = p.segment;
	seal_train(group, scratch, first, end, &p);
	send_train_to(group, first->to, true, first, end, &p);
	return end;
}

/* Shorten a probe to fit its route. Returns false if the route has no room for long datagrams. */
static noinline bool fit_probe(struct paxos_group *group, struct paxos_out *out)
{
	struct paxos_peer_link *link = link_of(group, out->to);
	const u32 room = link ? paxos_xmit_room(READ_ONCE(group->socket), link) : 0;

	out->msg.path.length = min_t(u32, out->msg.path.length, round_down(room, 8));
	return out->msg.path.length > PAXOS_WIRE_MAX;
}

/**
 * paxos_send_outbox - send the messages of a step
 * @group: the group
 * @scratch: scratch memory of the step, with the outbox and the header as it was at the time of the
 *	step; the header contains the sequence number for the first message
 *
 * If a datagram cannot be sent, this function drops it and counts the failure. That is safe,
 * because the protocol must cope with lost datagrams anyway.
 *
 * Context: bottom halves off, RCU read side, under the group's output lock only.
 */
__flatten
void paxos_send_outbox(struct paxos_group *group, struct paxos_scratch *scratch)
{
	struct paxos_outbox *ob = &scratch->outbox;
	struct paxos_out *out, *end = ob->out + ob->n_out;
	const struct paxos_out *sent = ob->out;

	for (out = ob->out; out < end; out++) {
		size_t length;

		/* Skip messages that go only to this node, because the step has handled them. */
		if (!out->to || out < sent)
			continue;
		if (out->size >= PAXOS_TRAIN_LEAST) {
			sent = send_train(group, scratch, out);
			if (sent > out)
				continue;
		}
		if (out->msg.type == PAXOS_WIRE_PATH && !out->msg.path.answer) {
			if (!fit_probe(group, out))
				continue;
			if (out->msg.path.begins_train)
				sent = send_trial(group, scratch, out);
			if (sent > out)
				continue;
		}
		length = seal_message(group, scratch, out, scratch->out, sizeof(scratch->out));
		if (length)
			send_message(group, out, scratch->out, length);
		else
			paxos_stats_add(group->stats, PAXOS_COUNTER_SEND_LARGE, 1);
	}
}
