// SPDX-License-Identifier: GPL-2.0
/* This file encodes the messages of an outbox, adds their authentication tags, and sends them. */

#include "coalesce.h"
#include "group/group.h"
#include "group/scratch.h"
#include "group/stats.h"
#include "send.h"
#include "xmit.h"

static void send_message(struct paxos_group *group, const struct paxos_out *out, const u8 *bytes,
			 u32 length)
{
	u64 to = out->to;

	while (to) {
		u8 node = __ffs64(to) + 1;
		struct paxos_peer_link *link = rcu_dereference(group->peer[node - 1]);
		int err = -ENOENT;

		to &= to - 1;
		if (link && paxos_bundle_takes(out->msg.type) &&
		    paxos_coalesce_add(group, node, link, bytes, length))
			continue;
		if (link)
			err = paxos_xmit(READ_ONCE(group->socket), link, bytes, length);
		paxos_xmit_account(group, node, out->msg.type, length, err);
	}
}

/**
 * paxos_send_outbox - send the messages of a step
 * @group: the group
 * @scratch: scratch memory of this CPU, with the outbox
 * @header: header for the messages, as it was at the time of the step; it contains the sequence
 *	number for the first message
 *
 * If a datagram cannot be sent, this function drops it and counts the failure. That is safe,
 * because the protocol must cope with lost datagrams anyway.
 *
 * Context: bottom halves off, RCU read side, without the group's lock.
 */
void paxos_send_outbox(struct paxos_group *group, struct paxos_scratch *scratch,
		       struct paxos_header *header)
{
	const struct paxos_outbox *ob = &scratch->outbox;
	unsigned int i;

	for (i = 0; i < ob->n_out; i++) {
		const struct paxos_out *out = &ob->out[i];
		size_t length;

		/* Skip messages that go only to this node, because the step has handled them. */
		if (!out->to)
			continue;
		length = paxos_outbox_encode(out, scratch->out, sizeof(scratch->out), header);
		header->sequence++;
		if (!length) {
			paxos_stats_add(group->stats, PAXOS_COUNTER_SEND_LARGE, 1);
			continue;
		}
		paxos_tag_seal(paxos_keyring_sends(&group->core.keys), &scratch->subkeys,
			       scratch->out, length);
		send_message(group, out, scratch->out, length);
	}
}
