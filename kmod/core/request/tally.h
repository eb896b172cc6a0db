/* SPDX-License-Identifier: GPL-2.0 */
/* The tally: counts votes for values that this node proposed. P18 */
#ifndef _PAXOS_CORE_TALLY_H
#define _PAXOS_CORE_TALLY_H

#include "state/state.h"

enum paxos_reason paxos_tally_accepted(struct paxos_core *core, u8 from,
				       const struct paxos_msg *msg, struct paxos_outbox *ob);

#endif
