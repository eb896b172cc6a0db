/* SPDX-License-Identifier: GPL-2.0 */
/* The ballot and the instance that a message is about, for traces. */
#ifndef _PAXOS_CORE_SUBJECT_H
#define _PAXOS_CORE_SUBJECT_H

#include "wire.h"

struct paxos_subject {
	u64 ballot;	/* 0 = none */
	u64 instance;	/* the first of several, 0 = none */
	u16 entries;	/* number of values or votes in the message */
};

struct paxos_subject paxos_wire_subject(const struct paxos_msg *msg);

#endif
