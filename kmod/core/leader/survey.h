/* SPDX-License-Identifier: GPL-2.0 */
/* The survey: how long each voter takes to reach a quorum. P44 */
#ifndef _PAXOS_CORE_SURVEY_H
#define _PAXOS_CORE_SURVEY_H

#include "state/event.h"
#include "state/state.h"

/**
 * struct paxos_costs - the results for programs; the index is the node id - 1
 * @cost: see &paxos_wire_ping.cost
 * @latency: mean microseconds of the recent requests if this voter led, 0 = not known
 * @priority: see &paxos_wire_ping.priority
 * @behind: voters that have a cost and have not caught up
 * @loaded: this node's own values may have raised its cost
 */
struct paxos_costs {
	u32 cost[PAXOS_NODE_MAX];
	u32 latency[PAXOS_NODE_MAX];
	u8 priority[PAXOS_NODE_MAX];
	u64 behind;
	bool loaded;
};

void paxos_survey_offer(struct paxos_core *core, const struct paxos_event *ev);
void paxos_survey_abstain(struct paxos_core *core, const struct paxos_event *ev);
u8 paxos_survey_candidate(const struct paxos_core *core, u64 now);
void paxos_survey_expect(struct paxos_core *core, struct paxos_event *ev);
bool paxos_survey_take_expected(struct paxos_core *core, u8 successor);
void paxos_survey_used(struct paxos_core *core);
void paxos_survey_heartbeat(struct paxos_core *core, u8 from, bool missed);
void paxos_survey_tick(struct paxos_core *core, struct paxos_outbox *ob);
enum paxos_reason paxos_survey_receive(struct paxos_core *core, u8 from,
				       const struct paxos_msg *msg, struct paxos_outbox *ob);
bool paxos_survey_is_ready(const struct paxos_core *core, const struct paxos_peer *peer);
bool paxos_survey_costs(const struct paxos_core *core, struct paxos_costs *costs);
u64 paxos_survey_best_placed(const struct paxos_core *core, u64 voters);
u32 paxos_survey_quorum_trip(const struct paxos_core *core);
u16 paxos_survey_longest_trip(const struct paxos_core *core);

#endif
