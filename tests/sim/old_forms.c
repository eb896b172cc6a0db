// SPDX-License-Identifier: GPL-2.0
/*
 * P41: after a restart, release 0.8 sends simpler forms until it has the receiver's features. The
 * fault "old_forms" rewrites a message into those forms:
 *
 * - A LEARN asks for no stream.
 * - A HEARTBEAT has no successor and no time of a flush.
 * - An ACCEPT has no VOTED, and a SUBMIT no KEEP. Both name a long value, and FRAGMENTs follow.
 */
#include "sim.h"

static void send_fragments(struct sim *sim, struct sim_node *from, const struct paxos_out *out,
			   const struct paxos_entry *part)
{
	struct paxos_entry entry = {
		.instance = part->instance, .ballot = part->ballot, .id = part->id,
		.length = part->length, .kind = part->kind, .carried = true, .value = part->value,
	};
	struct paxos_out fragment = {
		.to = out->to,
		.msg = { .type = PAXOS_WIRE_FRAGMENT, .n_entries = 1, .entry = &entry },
	};
	uint32_t i = DIV_ROUND_UP(part->offset, PAXOS_WIRE_FRAGMENT_SIZE);

	if (out->msg.type == PAXOS_WIRE_SUBMIT)
		entry.ballot = out->msg.submit.ballot;
	for (; i * PAXOS_WIRE_FRAGMENT_SIZE < (uint32_t)part->offset + part->part; i++) {
		fragment.msg.fragment.index = (uint8_t)i;
		network_transmit(sim, from, &fragment);
	}
}

/* Send the entry @first, and those after it that may share its datagram. Returns their number. */
static uint16_t send_entries(struct sim *sim, struct sim_node *from, const struct paxos_out *out,
			     uint16_t first)
{
	const struct paxos_entry *entry = &out->msg.entry[first];
	struct paxos_out old = { .to = out->to, .msg = out->msg };
	struct paxos_entry name = *entry;

	if (old.msg.type == PAXOS_WIRE_SUBMIT) {
		old.msg.submit.number += first;
		old.msg.submit.keep = false;
		old.msg.submit.again &= !entry->part;
	} else {
		old.msg.accept.voted = false;
		old.msg.accept.more = false;
	}
	old.msg.entry += first;
	old.msg.n_entries = 1;
	if (entry->part) {
		name.part = 0;
		old.msg.entry = &name;
		if (!entry->offset)
			network_transmit(sim, from, &old);
		send_fragments(sim, from, out, entry);
		return 1;
	}
	while (entry->carried && first + old.msg.n_entries < out->msg.n_entries &&
	       entry[old.msg.n_entries].carried) {
		old.msg.n_entries++;
		if (paxos_wire_size(&old.msg) + sim->outbox.overhead > PAXOS_WIRE_MAX) {
			old.msg.n_entries--;
			break;
		}
	}
	network_transmit(sim, from, &old);
	return old.msg.n_entries;
}

static bool has_old_form(const struct paxos_msg *msg)
{
	switch (msg->type) {
	case PAXOS_WIRE_ACCEPT:
		return true;
	case PAXOS_WIRE_SUBMIT:
		return !msg->submit.answer;
	case PAXOS_WIRE_HEARTBEAT:
		return msg->heartbeat.successor || msg->heartbeat.flush;
	case PAXOS_WIRE_LEARN:
		return !msg->learn.stop;
	default:
		return false;
	}
}

/* The fault has the name of the next datagram to the first receiver. */
static bool strikes(struct sim *sim, uint8_t from, uint8_t to)
{
	const uint32_t number = sim->link[from - 1][to - 1] + 1;
	struct rng rng = rng_stream(sim->order->seed, STREAM_FAULT + KNOB_old_forms,
				    (uint64_t)from << 40 | (uint64_t)to << 32 | number);

	if (!fault_strikes(sim, KNOB_old_forms, from, to, number, &rng))
		return false;
	sim_note(sim, "node %u sends old forms (old_forms:%u-%u:%u)", from, from, to, number);
	return true;
}

/* Returns false if the fault does not strike, so that the caller must send @out itself. */
bool old_forms_send(struct sim *sim, struct sim_node *from, const struct paxos_out *out)
{
	const uint64_t to = out->to & (BIT_ULL(sim->n_nodes) - 1);
	struct paxos_out old = { .to = to, .msg = out->msg };
	uint16_t i;

	if (!to || !has_old_form(&out->msg) || !strikes(sim, from->id, (uint8_t)(__ffs64(to) + 1)))
		return false;
	if (old.msg.type == PAXOS_WIRE_LEARN) {
		old.msg = (struct paxos_msg){
			.type = PAXOS_WIRE_LEARN,
			.learn = { .from = out->msg.learn.from, .upto = out->msg.learn.upto },
		};
		network_transmit(sim, from, &old);
	} else if (old.msg.type == PAXOS_WIRE_HEARTBEAT) {
		old.msg.heartbeat.successor = 0;
		old.msg.heartbeat.flush = 0;
		network_transmit(sim, from, &old);
	} else {
		for (i = 0; i < out->msg.n_entries;)
			i += send_entries(sim, from, out, i);
	}
	return true;
}
