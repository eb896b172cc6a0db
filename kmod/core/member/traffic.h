/* SPDX-License-Identifier: GPL-2.0 */
/* Traffic keys: the members exchange the keys with which they use AES-GCM. P43a */
#ifndef _PAXOS_CORE_TRAFFIC_H
#define _PAXOS_CORE_TRAFFIC_H

#include "state/event.h"
#include "wire/cipher.h"

/*
 * A key expires after this many sequence numbers. So the 32 bits of them in its nonces never
 * repeat, and AES encrypts no more blocks with it than TLS 1.3 allows (RFC 8446, 5.5).
 */
#define PAXOS_TRAFFIC_MESSAGES	0x1000000U

void paxos_traffic_tick(struct paxos_core *core);
void paxos_traffic_announce(struct paxos_core *core, struct paxos_out *hello,
			    struct paxos_outbox *ob);
void paxos_traffic_hello(struct paxos_core *core, const struct paxos_header *header,
			 const struct paxos_msg *msg);
void paxos_traffic_forget(struct paxos_core *core, const struct paxos_header *header,
			  bool same_boot);
bool paxos_traffic_plan(const struct paxos_core *core, u8 node, u64 random,
			struct paxos_traffic_key *key, u8 bytes[PAXOS_KEY_LEN]);
void paxos_traffic_install(struct paxos_core *core, struct paxos_event *ev);
void paxos_traffic_spend(struct paxos_core *core, struct paxos_outbox *ob);

#endif
