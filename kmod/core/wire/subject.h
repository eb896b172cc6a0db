/* SPDX-License-Identifier: GPL-2.0 */
/* The ballot, the instance and the value that a message is about, for traces. */
#ifndef _PAXOS_CORE_SUBJECT_H
#define _PAXOS_CORE_SUBJECT_H

#include "wire.h"

/* A value's digest is left out, because it would let a tracer test a guess of the bytes. */
struct paxos_subject {
	u64 ballot;	/* 0 = none */
	u64 instance;	/* the first of several, 0 = none */
	u64 client;	/* of the first value, 0 = none or a no-op */
	u64 sequence;	/* of the first value */
	u64 voted;	/* ballot of the first vote in a PROMISE, 0 = none or the value is chosen */
	u64 promised;	/* highest ballot that the sender of a REFUSED has promised */
	u16 entries;	/* number of values or votes in the message */
	u8 refusal;	/* enum paxos_refusal, 0 = none */
};

struct paxos_subject paxos_wire_subject(const struct paxos_msg *msg);

#endif
