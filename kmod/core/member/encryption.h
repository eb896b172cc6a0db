/* SPDX-License-Identifier: GPL-2.0 */
/* The setting "encrypt" of this node and of its members. */
#ifndef _PAXOS_CORE_ENCRYPTION_H
#define _PAXOS_CORE_ENCRYPTION_H

#include "state/event.h"

/* For so long, the automatic switch lets userspace store the setting first, and add members. */
#define PAXOS_ENCRYPT_GRACE_MS	5000

/**
 * struct paxos_encryption - the members and the setting; bit node - 1 for each
 * @missing: this node has the setting, and they are not known to have it
 * @differs: their setting is known to differ from that of this node
 * @unable: they are not known to have the cipher, and keep this node from taking the setting
 * @awaited: the nodes, this one included, for which the automatic switch waits
 * @undecided: this node neither has the setting nor has opted out
 * @due: it is about to take the setting by itself
 */
struct paxos_encryption {
	u64 missing;
	u64 differs;
	u64 unable;
	u64 awaited;
	bool undecided;
	bool due;
};

u64 paxos_encryption_features(const struct paxos_core *core);
void paxos_encryption_survey(const struct paxos_core *core, struct paxos_encryption *e);
void paxos_encryption_set(struct paxos_core *core, struct paxos_event *ev, struct paxos_outbox *ob);
void paxos_encryption_update(struct paxos_core *core, struct paxos_outbox *ob);
void paxos_encryption_hello(struct paxos_core *core, const struct paxos_header *header,
			    const struct paxos_msg *msg, bool is_new, struct paxos_outbox *ob);
enum paxos_reason paxos_encryption_refuse(struct paxos_core *core, const struct paxos_header *h);

#endif
