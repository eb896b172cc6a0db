/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A checker watches some rules of the protocol. To add a checker, define a const struct checker in
 * tests/sim/check/NAME.c, declare it here, and add it to the table in check.c. Begin the checker's
 * failure texts with "NAME: ".
 */
#ifndef SIM_CHECK_CHECK_H
#define SIM_CHECK_CHECK_H

#include "history.h"

/**
 * struct checker - functions that watch some rules of the protocol; each may be NULL
 * @name: name of the checker
 * @receive: called before a node handles a message from another node
 * @event: called after a node has handled an event, before @make is called for its messages
 * @make: called for each message that a node makes. The ACCEPTED for a vote may be delayed, or may
 *	wait for the disk. In that case check.c builds an ACCEPTED, and also passes it to @make in
 *	the step in which the node votes.
 * @leave: called when a message leaves the node, or when the node handles its own message
 * @state: called at the end of each step, after @make has been called for the step's messages
 * @note: called for each note of a node
 * @end: called at the end of a run, if no checker has failed
 */
struct checker {
	const char *name;
	void (*receive)(struct sim *sim, struct sim_node *node, const struct paxos_header *header,
			const struct paxos_msg *msg);
	void (*event)(struct sim *sim, struct sim_node *node, const struct paxos_event *event);
	void (*make)(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg);
	void (*leave)(struct sim *sim, struct sim_node *node, const struct paxos_msg *msg);
	void (*state)(struct sim *sim, struct sim_node *node);
	void (*note)(struct sim *sim, struct sim_node *node, const struct paxos_note *note);
	void (*end)(struct sim *sim);
};

extern const struct checker checker_agreement;
extern const struct checker checker_ballot;
extern const struct checker checker_barrier;
extern const struct checker checker_binding;
extern const struct checker checker_digest;
extern const struct checker checker_divergence;
extern const struct checker checker_durable;
extern const struct checker checker_fast;
extern const struct checker checker_features;
extern const struct checker checker_hash;
extern const struct checker checker_linearizable;
extern const struct checker checker_liveness;
extern const struct checker checker_once;
extern const struct checker checker_order;
extern const struct checker checker_promise;
extern const struct checker checker_quorum;
extern const struct checker checker_rule;
extern const struct checker checker_single;
extern const struct checker checker_trim;
extern const struct checker checker_validity;
extern const struct checker checker_voter;
extern const struct checker checker_window;

/* divergence.c */
void divergence_start(struct sim *sim);
void divergence_free(struct sim *sim);

/* quorum.c */
uint64_t quorum_votes(const struct instance *in, uint8_t node, uint64_t ballot);

/* rule.c */
bool rule_allows(const struct attempt *a, uint64_t instance, const struct paxos_vid *id);
bool rule_is_free(const struct attempt *a, uint64_t instance);

#endif
