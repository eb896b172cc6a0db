/* SPDX-License-Identifier: GPL-2.0 */
/* Runs with the knob "lie": a member sends one false datagram and falls silent. P39 */
#ifndef SIM_LIE_H
#define SIM_LIE_H

#include "sim.h"

/* The cost of a false field. A datagram with several false fields has the bits of all. */
#define LIE_FACT	1	/* Paxos relies on the field, so safety is not checked */
#define LIE_HOLDS	2	/* the receiver may stop voting, P33b */
#define LIE_SELF	4	/* the sender may have to restart before it is heard again */

enum lie_shape { LIE_NUMBER, LIE_BALLOT, LIE_BITS, LIE_PAD };

/**
 * struct lie_field - a field of one type of message
 * @type: enum paxos_wire_type, or PAXOS_WIRE_LIVENESS
 * @name: name of the field
 * @offset: its place in the datagram
 * @size: its length in bytes
 * @shape: enum lie_shape
 * @costs: LIE_FACT, LIE_HOLDS, LIE_SELF
 */
struct lie_field {
	uint8_t type;
	const char *name;
	uint16_t offset;
	uint16_t size;
	uint8_t shape;
	uint8_t costs;
};

struct lie_datagram {
	uint16_t len;
	uint8_t bytes[PAXOS_WIRE_LONG];
};

/* falsify.c */
const struct lie_field *falsify_pick(uint64_t seed);
const struct lie_field *falsify_pick_another(uint8_t type, struct rng *rng);
bool falsify_field(struct sim *sim, struct lie_datagram *d, const struct lie_field *field,
		   uint8_t liar, struct rng *rng);
void falsify_owner(struct lie_datagram *d, uint8_t owner, uint8_t liar, struct rng *rng);
uint8_t falsify_costs(const struct lie_datagram *d, const struct lie_datagram *real);

/* lie.c */
void lie_start(struct sim *sim);
void lie_tick(struct sim *sim);
void lie_stop(struct sim *sim);
void lie_send(struct sim *sim, struct sim_node *from, const struct paxos_out *out);
void lie_send_liveness(struct sim *sim, struct sim_node *from, uint8_t to,
		       const uint8_t bytes[PAXOS_LIVENESS_SIZE]);
bool lie_breaks_safety(const struct sim *sim);
bool lie_explains(const struct sim *sim, uint8_t alarm);
bool lie_is_final(const struct sim *sim);

#endif
