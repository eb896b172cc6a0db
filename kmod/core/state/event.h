/* SPDX-License-Identifier: GPL-2.0 */
/* Events: the input of paxos_step(). */
#ifndef _PAXOS_CORE_EVENT_H
#define _PAXOS_CORE_EVENT_H

#include "state.h"
#include "wire/liveness.h"

enum paxos_event_type {
	PAXOS_EVENT_MESSAGE,	/* a member sent a message */
	PAXOS_EVENT_TICK,	/* time passed */
	PAXOS_EVENT_MEMBER,	/* a member is added, or its role changes */
	PAXOS_EVENT_MEMBER_MOVED,	/* a member's link or a node's address has changed */
	PAXOS_EVENT_MEMBER_GONE,
	PAXOS_EVENT_INIT,	/* the operator runs group init */
	PAXOS_EVENT_HAND_OUT,	/* a program asks for a ballot */
	PAXOS_EVENT_PREPARE,
	PAXOS_EVENT_ACCEPT,
	PAXOS_EVENT_DROP,	/* a program gives a ballot back */
	PAXOS_EVENT_DROP_OWNER,	/* a program has ended: drop all that it owns */
	PAXOS_EVENT_TRIM,
	PAXOS_EVENT_DURABLE,	/* records up to a number are durable */
	PAXOS_EVENT_GRANT,	/* begin to lead with a prepared ballot */
	PAXOS_EVENT_RENEW,	/* the owner of the grant renews it */
	PAXOS_EVENT_RESIGN,	/* stop leading, whichever program granted the ballot */
	PAXOS_EVENT_TIMING,	/* change heartbeat interval and election timeouts */
	PAXOS_EVENT_SUBMIT,	/* a program submits values */
	PAXOS_EVENT_RECOVER,	/* make a new group out of this node's log */
	PAXOS_EVENT_CHANGE,	/* the operator changes the role of a node, or the option "fast" */
	PAXOS_EVENT_ASK,	/* ask each member which leader it follows */
	PAXOS_EVENT_BARRIER,	/* a program begins a linearizable read */
	PAXOS_EVENT_DROP_BARRIER,	/* the program no longer waits for the read */
	PAXOS_EVENT_KEY,	/* change the key, see rekey.c */
	PAXOS_EVENT_HOLD,	/* the node must not rely on its journal any more */
	PAXOS_EVENT_GET_BASE,	/* a program makes a snapshot */
	PAXOS_EVENT_CHECK_BASE,	/* a program asks whether a snapshot is from this log */
	PAXOS_EVENT_SET_BASE,	/* a program installs a snapshot */
	PAXOS_EVENT_ADOPT_BASE,	/* a program gives this node the identity from a backup */
	PAXOS_EVENT_RESTORE,	/* a program adds an entry from a backup */
	PAXOS_EVENT_ENCRYPT,	/* change the setting "encrypt" */
	PAXOS_EVENT_OFFER,	/* a candidate reports that it runs */
	PAXOS_EVENT_ABSTAIN,	/* this node must not be handed the lead for a while */
	PAXOS_EVENT_EXPECT,	/* the leader is about to resign to this node, by request */
	PAXOS_EVENT_CLEAR,	/* the operator clears the mark of a divergence */
	PAXOS_EVENT_COMPARED,	/* a program has compared the log with that of a member */
	PAXOS_EVENT_COPY,	/* a program takes a snapshot of a marked member */
};

/**
 * struct paxos_event - an event and its result
 * @type: enum paxos_event_type; in the fields below, a prefix such as "TICK:" says which type of
 *	event uses the field
 * @now: time in ms
 * @epoch_id: id of this node's liveness epoch, 0 = this node sends no LIVENESS messages
 * @heard: TICK: status of the other nodes, as their LIVENESS messages show it; may be NULL. The
 *	index is node id - 1, and only the entries for members of the group are filled in.
 * @trained: TICK: members that were sent a train since the last tick, bit node - 1 for each
 * @queued: see &paxos_flows.queued
 * @message: MESSAGE: header and body. With the datagram's @bytes and @length, the core may hold it,
 *	and then sets @held; see order.c. @held is also set when the datagram comes back.
 * @member: MEMBER: node, role and address. MEMBER_MOVED: the node. If the node's address has
 *	changed, the event also contains the new address. If this node itself moves, @force makes it
 *	use the new address at once. MEMBER_GONE: the node.
 * @hand_out: HAND_OUT: the new ballot must be higher than @above. @proposal is zeroed memory from
 *	the caller. The core keeps that memory until DROP or DROP_OWNER returns it in @dropped.
 * @prepare: PREPARE: begin phase 1
 * @accept: ACCEPT: begin phase 2 with @value; the caller keeps its reference to the value. If
 *	@value is NULL, @id identifies the value, and this node or a voter has its bytes.
 * @drop: DROP: owner and ballot; DROP_BARRIER: owner and cookie; DROP_OWNER: owner
 * @trim: TRIM: trim up to instance @to; with @force, trim even if no quorum has these instances
 * @base: the events for bases: @bytes is the base of a snapshot, which GET_BASE fills in.
 *	@number is the instance of that base. This number includes the jumps of all recoveries, see
 *	paxos_descent_number().
 * @durable: DURABLE: progress of the journal
 * @hold: HOLD: enum paxos_hold
 * @grant: GRANT: lead with @ballot, beginning at instance @first; RENEW: owner and ballot
 * @successor: RESIGN: the voter that must lead next, 0 = the core chooses one
 * @offer: OFFER: see &paxos_survey.priority and &paxos_survey.candidate; @candidate 0 = @priority.
 *	With @drain, a leader measures once without its load.
 * @abstain: ABSTAIN: for so many ms from now
 * @timing: TIMING: the new times in ms, each above 0
 * @submit: SUBMIT: a list of @count submissions, linked by their field @younger. The caller has set
 *	the owner and the value of each. The core either takes all of them, or takes none and sets
 *	@error.
 * @change: CHANGE: @node gets the new @role; role 0 = the node leaves the group. If @node is 0, the
 *	event sets the option @fast instead. @submission is memory from the caller, and the caller
 *	has filled in its owner. Unless the core sets @error, the core keeps that memory and later
 *	returns it in an outbox.
 * @barrier: BARRIER: memory from the caller. The caller has filled in the owner and the cookie. The
 *	core keeps that memory and later returns it in an outbox.
 * @key: KEY: the new key. NULL = prepare for a new key, see paxos_rekey_prepare(). With @force, do
 *	not wait for the members.
 * @encrypt: ENCRYPT: the new setting. With @force, ignore members that cannot encrypt. With
 *	@check, only find out whether the change is allowed.
 * @recovered: result of RECOVER: the decided prefix, and the highest instance that any member has
 *	reported. Both include the jumps of earlier recoveries. The caller sets @next, the number
 *	of the new group's first instance; 0 = the core chooses it.
 * @restore: RESTORE: @value is chosen at the instance with this @number; the caller keeps its
 *	reference
 * @compared: COMPARED: whether the running hash of the member @node @differs at @instance
 * @reason: result of MESSAGE: why the message was dropped
 * @more: result of DURABLE and DROP_OWNER: the step has done only a part of the work, so the caller
 *	must repeat the event
 * @error: result of every event except MESSAGE and DURABLE: 0 or a negative errno
 * @why: if @error is set: a constant text for the operator
 * @node: if @error is set: the affected member, 0 = none
 * @instance: if @error is set: the affected instance, 0 = none. Also a result of HAND_OUT: the
 *	lowest instance whose chosen value is unknown.
 * @ballot: result of HAND_OUT
 * @dropped: result of DROP and DROP_OWNER: proposals that the caller must free, linked by their
 *	field @next
 */
struct paxos_event {
	u8 type;
	u64 now;
	u64 epoch_id;
	const struct paxos_node_status *heard;
	u64 trained;
	const u32 *queued;
	union {
		struct {
			const struct paxos_header *header;
			const struct paxos_msg *msg;
			const u8 *bytes;
			u16 length;
			bool held;
		} message;
		struct {
			u8 node;
			u8 role;
			bool force;
			struct paxos_place place;
		} member;
		struct {
			struct paxos_proposal *proposal;
			u64 owner;
			u64 above;
		} hand_out;
		struct {
			u64 owner;
			u64 ballot;
			u64 nonce;
			u64 instance;
			bool single;
		} prepare;
		struct {
			u64 owner;
			u64 ballot;
			u64 instance;
			struct paxos_value *value;
			struct paxos_vid id;
		} accept;
		struct {
			u64 owner;
			u64 ballot;
			u64 cookie;
		} drop;
		struct {
			u64 to;
			bool force;
		} trim;
		struct {
			struct paxos_base *bytes;
			u64 number;
		} base;
		struct paxos_durable durable;
		u8 hold;
		struct {
			u64 owner;
			u64 ballot;
			u64 first;
		} grant;
		u8 successor;
		struct {
			u8 priority;
			u8 candidate;
			bool drain;
		} offer;
		u32 abstain;
		struct {
			u32 heartbeat;
			u32 timeout_min;
			u32 timeout_max;
		} timing;
		struct {
			struct paxos_submission *first;
			u32 count;
		} submit;
		struct {
			struct paxos_submission *submission;
			u8 node;
			u8 role;
			bool fast;
		} change;
		struct paxos_barrier *barrier;
		struct {
			const struct paxos_key *key;
			bool force;
		} key;
		struct {
			bool on;
			bool force;
			bool check;
		} encrypt;
		struct {
			u64 prefix;
			u64 highest;
			u64 next;
		} recovered;
		struct {
			struct paxos_value *value;
			u64 number;
		} restore;
		struct {
			u64 instance;
			u8 node;
			bool differs;
		} compared;
	};
	enum paxos_reason reason;
	bool more;
	int error;
	const char *why;
	u8 node;
	u64 instance;
	u64 ballot;
	struct paxos_proposal *dropped;
};

/* Refuse an operator's request with a negative errno and a constant text. */
static inline void paxos_refuse(struct paxos_event *ev, int error, const char *why)
{
	ev->error = error;
	ev->why = why;
}

#endif
