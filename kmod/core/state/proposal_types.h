/* SPDX-License-Identifier: GPL-2.0 */
/* The state of a proposer and of the acceptor. */
#ifndef _PAXOS_CORE_PROPOSAL_TYPES_H
#define _PAXOS_CORE_PROPOSAL_TYPES_H

#include "log.h"
#include "transport_types.h"
#include "wire/wire.h"

enum paxos_phase {
	PAXOS_PHASE_HANDED,	/* the ballot was handed out, and nothing was sent */
	PAXOS_PHASE_PREPARING,	/* PREPARE was sent, and there is no quorum of promises yet */
	PAXOS_PHASE_PREPARED,	/* a quorum has sent whole promises, see below */
	PAXOS_PHASE_FETCHING,	/* the bytes of the value for the ACCEPT are being fetched */
	PAXOS_PHASE_ACCEPTING,	/* ACCEPT was sent */
	PAXOS_PHASE_OVER,	/* outbid or decided: nothing more is sent */
};

/**
 * struct paxos_proposal - the progress of a ballot that a local program holds
 * @next: next proposal of the group
 * @owner: netlink port of the program
 * @ballot: the ballot
 * @nonce: nonce of its PREPARE
 * @from: first instance that the PREPARE asks for
 * @instance: instance of its ACCEPT, 0 = none yet
 * @began_at: time of the first PREPARE
 * @whole: voters that have sent all pages of their promise, bit node - 1 for each
 * @highest: highest instance that has a value in any of the received pages
 * @page: for each voter, the instance at which the next page of its promise must begin; by index of
 *	the voter
 * @id: id of the value in the ACCEPT
 * @value: that value, NULL while its bytes are fetched
 * @asked: first instance of the page that this node last asked its own acceptor for
 * @again: voters that were asked to repeat a lost page, and have not sent that page yet
 * @retry: when it retransmits
 * @waits: the first PREPARE waits until this node's own promise is durable
 * @reported: highest ballot among the votes that the promises report for the instance @from
 * @reporter: node to ask first when a value has to be fetched. At first this is the voter that
 *	reported the vote at @reported. After a fetch, it is the member that sent the value.
 * @held: highest instance that has a value in the pages of another voter
 * @holder: that voter, 0 = none
 * @phase: enum paxos_phase
 * @single: true = the PREPARE asks only for the instance @from, false = it also asks for all higher
 *	instances
 * @granted: the owner has granted the ballot to the kernel; stays set after the grant has ended
 *
 * A promise may report more votes than fit into one datagram. So a voter sends its promise in
 * "pages", each of which is a PROMISE message for a range of instances. A promise is "whole" when
 * all its pages have arrived.
 */
struct paxos_proposal {
	struct paxos_proposal *next;
	u64 owner;
	u64 ballot;
	u64 nonce;
	u64 from;
	u64 instance;
	u64 began_at;
	u64 whole;
	u64 highest;
	u64 page[PAXOS_VOTERS_MAX];
	struct paxos_vid id;
	struct paxos_value *value;
	u64 asked;
	u64 again;
	struct paxos_retry retry;
	u64 reported;
	u64 held;
	u8 holder;
	u8 reporter;
	u8 phase;
	bool waits;
	bool single;
	bool granted;
};

/* Is phase 2 under way at the proposal's instance? */
static inline bool paxos_proposal_is_busy(const struct paxos_proposal *p)
{
	return p->phase == PAXOS_PHASE_FETCHING || p->phase == PAXOS_PHASE_ACCEPTING;
}

/* Get the instance whose decision concerns the proposal, 0 = none. */
static inline u64 paxos_proposal_awaited(const struct paxos_proposal *p)
{
	return p->single && !p->instance ? p->from : p->instance;
}

static inline void paxos_proposal_forget_value(struct paxos_proposal *p)
{
	paxos_value_put(p->value);
	p->value = NULL;
}

/* Forget the instance and its value. The promises still hold, so phase 2 may begin again. */
static inline void paxos_proposal_end_phase_2(struct paxos_proposal *p)
{
	paxos_proposal_forget_value(p);
	p->instance = 0;
	if (paxos_proposal_is_busy(p))
		p->phase = PAXOS_PHASE_PREPARED;
}

/**
 * struct paxos_promise - this acceptor's promise for all instances
 * @ballot: the promised ballot, 0 = none
 * @nonce: nonce of the PREPARE
 * @from: first instance that the PREPARE asked for; the promise itself holds for all instances
 * @record: number of the record that must be durable before the PROMISE is sent, 0 = the PROMISE
 *	does not wait; see paxos_core_record()
 * @page: the proposer asks for the promise one page at a time. This is the first instance of the
 *	highest page that it has asked for so far. 0 = none, or the proposer is on this node.
 * @page_at: time of the PREPARE that asked for this page
 */
struct paxos_promise {
	u64 ballot;
	u64 nonce;
	u64 from;
	u64 record;
	u64 page;
	u64 page_at;
};

/**
 * struct paxos_delayed_answer - votes whose ACCEPTED is delayed, so that it can include later votes
 * @ballot: ballot of the votes, 0 = no vote waits
 * @first: first instance
 * @end: one above the last instance
 * @at: latest time to send the ACCEPTED
 */
struct paxos_delayed_answer {
	u64 ballot;
	u64 first;
	u64 end;
	u64 at;
};

#endif
