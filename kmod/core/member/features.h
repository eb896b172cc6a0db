/* SPDX-License-Identifier: GPL-2.0 */
/* The features of the members: what the release of each can do. */
#ifndef _PAXOS_CORE_FEATURES_H
#define _PAXOS_CORE_FEATURES_H

#include "state/event.h"

/*
 * The time between two questions to a member doubles up to this many ms. A member that never
 * answers is of a release without FEATURES, and counts each question as a drop.
 */
#define PAXOS_FEATURES_MAX_MS	(4096 * PAXOS_HELLO_MS)

/*
 * Every member has these features, so this node uses them unasked. It announces them because
 * release 0.8 uses them only after that. P41
 */
#define PAXOS_FEATURES_ALWAYS							\
	(PAXOS_FEATURE_LONG | PAXOS_FEATURE_BATCH | PAXOS_FEATURE_STREAM |	\
	 PAXOS_FEATURE_SUCCESSOR | PAXOS_FEATURE_PAIR | PAXOS_FEATURE_PING |	\
	 PAXOS_FEATURE_REPAIR | PAXOS_FEATURE_POLL | PAXOS_FEATURE_PATH_COST)

bool paxos_features_is_outdated(const struct paxos_peer *peer);
bool paxos_features_refuses(struct paxos_core *core, const struct paxos_header *header,
			    const struct paxos_msg *msg);
void paxos_features_hello(struct paxos_core *core, u8 from, const struct paxos_msg *msg,
			  bool same_boot, struct paxos_outbox *ob);
enum paxos_reason paxos_features_receive(struct paxos_core *core, const struct paxos_header *header,
					 const struct paxos_msg *msg, struct paxos_outbox *ob);

#endif
