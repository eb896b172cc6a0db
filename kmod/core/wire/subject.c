// SPDX-License-Identifier: GPL-2.0
/* The ballot, the instance and the value that a message is about, for traces. */

#include "subject.h"

/* @msg is NULL for a LIVENESS, which belongs to no group. */
struct paxos_subject paxos_wire_subject(const struct paxos_msg *msg)
{
	struct paxos_subject subject = { 0 };

	if (!msg)
		return subject;
	subject.entries = msg->n_entries;
	if (msg->n_entries) {
		subject.instance = msg->entry[0].instance;
		subject.client = msg->entry[0].id.client;
		subject.sequence = msg->entry[0].id.sequence;
	}
	switch (msg->type) {
	case PAXOS_WIRE_PREPARE:
		subject.ballot = msg->prepare.ballot;
		subject.instance = msg->prepare.from;
		break;
	case PAXOS_WIRE_PROMISE:
		subject.ballot = msg->promise.ballot;
		subject.instance = msg->promise.from;
		if (msg->n_entries && !msg->entry[0].chosen)
			subject.voted = msg->entry[0].ballot;
		break;
	case PAXOS_WIRE_ACCEPT:
	case PAXOS_WIRE_FAST_ACCEPT:
		subject.ballot = msg->accept.ballot;
		break;
	case PAXOS_WIRE_ACCEPTED:
		subject.ballot = msg->accepted.ballot;
		break;
	case PAXOS_WIRE_REFUSED:
		subject.ballot = msg->refused.ballot;
		subject.instance = msg->refused.instance;
		subject.promised = msg->refused.highest;
		subject.refusal = msg->refused.reason;
		break;
	case PAXOS_WIRE_DECIDED:
		subject.ballot = msg->decided.ballot;
		subject.instance = msg->decided.first;
		break;
	case PAXOS_WIRE_LEARN:
		subject.instance = msg->learn.from;
		break;
	case PAXOS_WIRE_HEARTBEAT:
		subject.ballot = msg->heartbeat.ballot;
		break;
	case PAXOS_WIRE_BARRIER:
		subject.ballot = msg->barrier.ballot;
		subject.instance = msg->barrier.point;
		break;
	case PAXOS_WIRE_SUBMIT:
		subject.ballot = msg->submit.ballot;
		break;
	case PAXOS_WIRE_ANY:
		subject.ballot = msg->any.ballot;
		subject.instance = msg->any.from;
		break;
	}
	return subject;
}
