// SPDX-License-Identifier: GPL-2.0
/* The network between the nodes: a queue of datagrams. Only a node's fault loses some. */
#include "crypto/cipher.h"
#include "group/stats.h"
#include "memory/scratch.h"
#include "output/send.h"
#include "run.h"
#include "sandbox.h"

struct datagram {
	struct datagram *next;
	u64 to;
	size_t length;
	u8 bytes[];
};

static struct datagram *first, **end = &first;

void paxos_send_outbox(struct paxos_group *group, struct paxos_scratch *scratch)
{
	const struct paxos_outbox *ob = &scratch->outbox;
	const struct paxos_key *key = paxos_keyring_sends(&group->core.keys);
	const struct paxos_out *out;
	struct datagram *d;
	size_t length;

	for (out = ob->out; out < ob->out + ob->n_out && !group->home->net->cut; out++) {
		if (!out->to || (group->home->net->lags && out->msg.type == PAXOS_WIRE_PREPARE))
			continue;
		length = paxos_outbox_encode(out, scratch->out, sizeof(scratch->out),
					     &scratch->out_header);
		scratch->out_header.sequence++;
		if (length && ob->overhead && paxos_cipher_covers(out->msg.type))
			length = paxos_cipher_seal(paxos_cipher_get(), key, get_random_u64(),
						   scratch->out, length);
		else if (length)
			paxos_tag_seal(key, &scratch->subkeys, scratch->out, length);
		d = length ? malloc(sizeof(*d) + length) : NULL;
		if (!d)
			continue;
		*d = (struct datagram){ .to = out->to, .length = length };
		memcpy(d->bytes, scratch->out, length);
		paxos_stats_out(group->stats, out->msg.type, length);
		*end = d;
		end = &d->next;
	}
}

static void network_receive(struct paxos_group *group, const struct datagram *d)
{
	const struct paxos_keyring *ring = &group->core.keys;
	struct paxos_scratch *s = paxos_scratch();
	struct paxos_event event = {
		.type = PAXOS_EVENT_MESSAGE,
		.message = { &s->header, &s->msg, d->bytes, d->length },
	};

	if (paxos_cipher_is_used(d->bytes))
		event.reason = paxos_cipher_open(paxos_cipher_get(), ring, &event.message.bytes,
						 d->length);
	else
		event.reason = paxos_keyring_check(ring, &s->subkeys, d->bytes, d->length);
	event.reason = event.reason ? : paxos_wire_decode(event.message.bytes, d->length,
							  &s->header, &s->msg, s->entry);
	if (group->home->net->lags && s->msg.type != PAXOS_WIRE_HELLO &&
	    s->msg.type != PAXOS_WIRE_HEARTBEAT)
		return;
	if (event.reason == PAXOS_REASON_OK)
		paxos_group_step(group, &event);
	if (event.reason == PAXOS_REASON_OK)
		paxos_stats_in(group->stats, s->msg.type, d->length);
	else
		paxos_stats_drop(group->stats, event.reason);
}

/* Deliver the datagrams that are queued now. Returns false if there were none. */
bool network_deliver(void)
{
	struct datagram *d = first, *next;
	const bool any = first;
	struct net *to;

	first = NULL;
	end = &first;
	for (; d; d = next) {
		for (; d->to; d->to &= d->to - 1) {
			to = node_find(__ffs64(d->to) + 1);
			if (to && to->group && !to->cut)
				network_receive(to->group, d);
		}
		next = d->next;
		free(d);
	}
	return any;
}
