// SPDX-License-Identifier: GPL-2.0
/* This file stores one copy of each datagram that was sent, and converts messages to text. */

#include <stdlib.h>

#include "model.h"
#include "types/ballot.h"

static struct table messages;
static struct message *decoded;
static u32 room;

/*
 * Store the message as a datagram, so that the message passes through the encoder and the decoder.
 */
u32 message_intern(const struct paxos_header *header, const struct paxos_msg *msg, u8 to)
{
	u8 key[1 + PAXOS_WIRE_MAX];
	struct paxos_header h = *header;
	struct paxos_msg copy = *msg;
	struct message *m;
	size_t length;
	bool fresh;
	u32 id;

	h.type = msg->type;
	h.sequence = 0;
	key[0] = to;
	/* The flag only shrinks the source's flow, which is never full here. */
	if (msg->type == PAXOS_WIRE_LEARN)
		copy.learn.lost = false;
	length = paxos_wire_encode(key + 1, PAXOS_WIRE_MAX, &h, &copy);
	if (!length)
		die("a message cannot be encoded");
	id = table_put(&messages, key, 1 + (u32)length, &fresh);
	if (!fresh)
		return id;
	decoded = grow(decoded, id, &room, sizeof(*decoded));
	m = &decoded[id];
	memset(m, 0, sizeof(*m));
	m->from = h.sender;
	m->to = to;
	m->starts = h.incarnation[1];
	m->length = (u16)length;
	m->bytes = malloc(length);
	if (!m->bytes)
		die("out of memory");
	memcpy(m->bytes, key + 1, length);
	return id;
}

u32 message_count(void)
{
	return messages.n;
}

/*
 * The array of messages moves when it grows, and the entries move with it. So set the pointer to
 * the entries anew in each call.
 */
const struct message *message_get(u32 id)
{
	static struct paxos_entry entry[PAXOS_ENTRIES_MAX];
	struct message *m = &decoded[id];

	if (!m->msg.type) {
		if (paxos_wire_decode(m->bytes, m->length, &m->header, &m->msg, entry))
			die("a message cannot be decoded");
		if (m->msg.n_entries > VOTES)
			die("a message of %u entries", m->msg.n_entries);
		memcpy(m->entry, entry, m->msg.n_entries * sizeof(*entry));
	}
	m->msg.entry = m->entry;
	return m;
}

const char *ballot_text(u64 ballot)
{
	static char text[4][32];
	static unsigned int turn;
	char *s = text[turn++ % ARRAY_SIZE(text)];

	if (!ballot)
		return "none";
	snprintf(s, sizeof(text[0]), "%llu.%u%s", (unsigned long long)paxos_ballot_counter(ballot),
		 paxos_ballot_node(ballot), paxos_ballot_is_classic(ballot) ? "" : " (fast)");
	return s;
}

/*
 * Returns the index of a value, counted from 1, or 0 if the value is not one that a node may
 * propose. A node starts at most twice, and proposes one value after each start. So the values of
 * node 1 have the indices 1 and 2, the values of node 2 have the indices 3 and 4, and so on. A
 * leader's no-op gets the highest of all these indices.
 */
unsigned int value_index(const struct paxos_vid *id)
{
	if (!id->client && id->digest && has_leader())
		return 2 * PROPOSERS_MAX;
	if (!id->client || id->client > PROPOSERS_MAX || !id->sequence || id->sequence > 2)
		return 0;
	return (unsigned int)(2 * (id->client - 1) + id->sequence);
}

const char *value_text(const struct paxos_vid *id)
{
	static const char * const text[] = {
		"a value that was never proposed", "A", "A'", "B", "B'", "C", "C'", "D", "D'",
	};

	return !id->client && has_leader() ? "no-op" : text[value_index(id)];
}

static int put_entries(char *s, size_t size, const struct paxos_msg *msg)
{
	int n = 0;
	u16 i;

	for (i = 0; i < msg->n_entries; i++) {
		const struct paxos_entry *e = &msg->entry[i];

		if (msg->type == PAXOS_WIRE_PROMISE && !e->chosen)
			n += snprintf(s + n, size - (size_t)n, ", voted %s at %s in instance %llu",
				      value_text(&e->id), ballot_text(e->ballot),
				      (unsigned long long)e->instance);
		else
			n += snprintf(s + n, size - (size_t)n, ", %s%s in instance %llu",
				      value_text(&e->id), e->chosen ? " is chosen" : "",
				      (unsigned long long)e->instance);
	}
	return n;
}

const char *message_text(u32 id)
{
	static char text[512];
	const struct message *m = message_get(id);
	const struct paxos_msg *msg = &m->msg;
	u64 ballot = 0;
	int n = snprintf(text, sizeof(text), "%s", paxos_wire_type_name(msg->type));

	switch (msg->type) {
	case PAXOS_WIRE_PREPARE:
	case PAXOS_WIRE_PROMISE:
	case PAXOS_WIRE_ACCEPT:
	case PAXOS_WIRE_ACCEPTED:
	case PAXOS_WIRE_REFUSED:
	case PAXOS_WIRE_DECIDED:
	case PAXOS_WIRE_HEARTBEAT:
	case PAXOS_WIRE_BARRIER:
	case PAXOS_WIRE_ANY:
	case PAXOS_WIRE_FAST_ACCEPT:
		/* All these messages begin with their ballot. */
		ballot = msg->prepare.ballot;
		n += snprintf(text + n, sizeof(text) - (size_t)n, " %s", ballot_text(ballot));
		break;
	default:
		break;
	}
	if (msg->type == PAXOS_WIRE_ACCEPT && msg->accept.voted)
		n += snprintf(text + n, sizeof(text) - (size_t)n, ", VOTED");
	if (msg->type == PAXOS_WIRE_BARRIER)
		n += snprintf(text + n, sizeof(text) - (size_t)n, ", %s %04x%s%s",
			      msg->barrier.answer ? "answer" : "question", (u16)msg->barrier.number,
			      msg->barrier.poll ? ", POLL" : "",
			      msg->barrier.loyal ? ", LOYAL" : "");
	if (msg->type == PAXOS_WIRE_REFUSED)
		n += snprintf(text + n, sizeof(text) - (size_t)n, ", promised %s, reason %u",
			      ballot_text(msg->refused.highest), msg->refused.reason);
	if (msg->type == PAXOS_WIRE_PROMISE && !msg->n_entries)
		n += snprintf(text + n, sizeof(text) - (size_t)n, ", no vote");
	put_entries(text + n, sizeof(text) - (size_t)n, msg);
	return text;
}
