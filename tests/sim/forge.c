// SPDX-License-Identifier: GPL-2.0
/*
 * Forge the datagrams of a faulty member. A forged datagram is a copy of a real one, with one field
 * changed and with a valid tag. The receiver must refuse the copy anyway, because it checks that a
 * message belongs to the right group, sender and attempt (P1, P24). This file changes the bytes of
 * a value only if the receiver will check the value's digest.
 */
#include <endian.h>

#include "sim.h"
#include "types/ballot.h"
#include "wire/cipher.h"

#define AT(type, field)	offsetof(struct paxos_wire_##type, field)

static void put(uint8_t *bytes, size_t offset, uint64_t number)
{
	number = htobe64(number);
	memcpy(bytes + offset, &number, sizeof(number));
}

/* Flip a bit of the first value in the message. */
static bool forge_value(uint8_t *bytes, const struct paxos_msg *msg, struct rng *rng)
{
	uint32_t i, n;

	/*
	 * The receiver of an ACCEPT has to check the digest only if the value has waited in the
	 * sender's memory.
	 */
	if (msg->type == PAXOS_WIRE_ACCEPT && !msg->accept.kept)
		return false;
	for (i = 0; i < msg->n_entries; i++) {
		const struct paxos_entry *e = &msg->entry[i];

		n = e->carried ? e->length : e->part;
		if (msg->type == PAXOS_WIRE_FRAGMENT)
			n = paxos_wire_fragment_bytes(msg);
		if (!n)
			continue;
		bytes[(size_t)(e->bytes - bytes) + rng_below(rng, n)] ^=
			(uint8_t)(1 << rng_below(rng, 8));
		return true;
	}
	return false;
}

static bool forge_nonce(uint8_t *bytes, const struct paxos_msg *msg, struct rng *rng)
{
	const size_t body = sizeof(struct paxos_wire_header);

	if (msg->type == PAXOS_WIRE_PROMISE)
		put(bytes, body + AT(promise, nonce), rng_next(rng));
	else if (msg->type == PAXOS_WIRE_PREPARE)
		put(bytes, body + AT(prepare, nonce), rng_next(rng));
	else
		return false;
	return true;
}

/*
 * Each entry of an ACCEPT repeats the ballot of the message, so change the ballot in the entries,
 * too. Entries in the short form (PAXOS_WIRE_ENTRY_NEXT) have no ballot.
 */
static void forge_entries(uint8_t *bytes, const struct paxos_msg *msg, uint64_t ballot)
{
	uint8_t *at = bytes + sizeof(struct paxos_wire_header) + sizeof(struct paxos_wire_accept);
	uint32_t i;

	for (i = 0; i < msg->n_entries; i++) {
		const struct paxos_entry *e = &msg->entry[i];

		if (at[AT(entry, flags)] & PAXOS_WIRE_ENTRY_NEXT) {
			at += PAXOS_ENTRY_NEXT_SIZE;
		} else {
			put(at, AT(entry, ballot), ballot);
			at += sizeof(struct paxos_wire_entry);
		}
		at += paxos_wire_padded(e->carried ? e->length : e->part);
	}
}

/* Use the ballot of another node, or use the fast ballot of the same hand-out. */
static bool forge_ballot(struct sim *sim, uint8_t *bytes, const struct paxos_msg *msg,
			 struct rng *rng)
{
	const size_t body = sizeof(struct paxos_wire_header);
	uint64_t ballot;

	static_assert(AT(prepare, ballot) == AT(accept, ballot), "the offsets must be equal");
	if (msg->type != PAXOS_WIRE_PREPARE && msg->type != PAXOS_WIRE_ACCEPT)
		return false;
	ballot = msg->type == PAXOS_WIRE_PREPARE ? msg->prepare.ballot : msg->accept.ballot;
	if (msg->type == PAXOS_WIRE_ACCEPT && rng_chance(rng, 500))
		ballot &= ~PAXOS_BALLOT_CLASSIC;
	else
		ballot = paxos_ballot_make(paxos_ballot_counter(ballot),
					   (uint32_t)rng_between(rng, 1, sim->n_nodes), true);
	put(bytes, body + AT(accept, ballot), ballot);
	if (msg->type == PAXOS_WIRE_ACCEPT)
		forge_entries(bytes, msg, ballot);
	return true;
}

static bool change(struct sim *sim, uint8_t *bytes, uint16_t len, uint8_t to, struct rng *rng)
{
	struct paxos_header header;
	struct paxos_msg msg;

	if (paxos_wire_decode(bytes, len, &header, &msg, sim->scratch) != PAXOS_REASON_OK ||
	    msg.type == PAXOS_WIRE_HELLO || msg.type == PAXOS_WIRE_FEATURES)
		return false;
	/*
	 * In an INIT, change only the identity. A node adopts a correct INIT from any sender, so it
	 * need not refuse an INIT with other changes to the header.
	 */
	switch (msg.type == PAXOS_WIRE_INIT ? 0 : rng_below(rng, 8)) {
	case 0:
		put(bytes, AT(header, identity), rng_next(rng));
		return true;
	case 1:
		put(bytes, AT(header, incarnation), rng_next(rng));
		return true;
	case 2:
		/* Pretend that another voter has answered. */
		bytes[AT(header, sender)] = (uint8_t)rng_between(rng, 1, sim->n_nodes);
		put(bytes, AT(header, incarnation), rng_next(rng));
		return true;
	case 3:
		bytes[AT(header, sender)] = to;
		return true;
	case 4:
		put(bytes, AT(header, membership), rng_between(rng, 1, 9));
		return true;
	case 5:
		return forge_ballot(sim, bytes, &msg, rng);
	case 6:
		return forge_value(bytes, &msg, rng);
	default:
		return forge_nonce(bytes, &msg, rng);
	}
}

/* Change one field of a datagram. Returns false if the datagram has no suitable field. */
bool forge(struct sim *sim, uint8_t from, uint8_t *bytes, uint16_t len, uint8_t to,
	   struct rng *rng)
{
	const bool encrypted = !paxos_liveness_is_message(bytes, len) &&
			       paxos_cipher_is_used(bytes);
	const uint8_t *clear = bytes;

	/* A probe would not keep its length. */
	if (encrypted && (bytes[AT(header, type)] == PAXOS_WIRE_PATH ||
			  network_open(sim, sim_node(sim, from), &clear, len)))
		return false;
	memmove(bytes, clear, len);
	if (!change(sim, bytes, len, to, rng))
		return false;
	network_seal(sim, sim_node(sim, from), encrypted, bytes,
		     encrypted ? len - PAXOS_WIRE_OVERHEAD : len);
	return true;
}
