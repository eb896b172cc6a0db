/* SPDX-License-Identifier: GPL-2.0 */
/* The state of a member. */
#ifndef _PAXOS_CORE_PEER_TYPES_H
#define _PAXOS_CORE_PEER_TYPES_H

#include "catchup_types.h"
#include "membership.h"
#include "order_types.h"
#include "survey_types.h"
#include "transport_types.h"
#include "wire/replay.h"
#include "wire/wire.h"

/*
 * A voter that has lost its state has to wait before the leader lets it vote again. If the voter
 * keeps losing its state, the waiting time doubles with each loss, but at most this many times.
 */
#define PAXOS_REPLACEMENTS_MAX	5

/*
 * The waiting time doubles only if the voter loses its state again soon after it got its vote back.
 * "Soon" means within this many ms.
 */
#define PAXOS_REPLACED_MS	600000

#define PAXOS_TWINS		4	/* alarm when &paxos_peer.twins reaches this count */

/**
 * struct paxos_stream - what this leader has sent to one member, see stream.c
 * @told: all instances up to this one are announced or skipped; the leader skips an instance if it
 *	has not counted a quorum of votes for it
 * @awaits: lowest instance for which a program at the member may wait; valid if the member is in
 *	&paxos_announcements.waiting
 * @awaits_last: highest such instance. The fields below are only for voters.
 * @noticed: all instances up to this one have had a notice, or are at most @told
 * @next: instance of the next ACCEPT
 * @offset: bytes of that instance's value that earlier ACCEPTs have had as parts
 * @expected: instance of the voter's next answer, if nothing is lost
 * @waits_for: the stream rests until the voter's decided prefix reaches this instance, 0 = it runs
 * @repeat: next instance to repeat; valid if the voter is in &paxos_streams.repeats
 * @repeat_end: one above the last instance to repeat
 * @gap: first instance whose answer was overtaken; valid if the voter is in &paxos_streams.gaps
 * @gap_end: one above the last such instance
 * @missing: number of such answers that have not come since
 * @gap_at: time when they count as lost
 */
struct paxos_stream {
	u64 told;
	u64 awaits;
	u64 awaits_last;
	u64 noticed;
	u64 next;
	u32 offset;
	u64 expected;
	u64 waits_for;
	u64 repeat;
	u64 repeat_end;
	u64 gap;
	u64 gap_end;
	u64 missing;
	u64 gap_at;
};

/**
 * struct paxos_features - what a member has announced since it last started, see features.c
 * @release: its answer, all zero = none
 * @nonce: nonce of the open question, 0 = no question is open
 * @ask_at: time from which the question may be repeated
 * @wait: ms between the last question and @ask_at
 */
struct paxos_features {
	struct paxos_release release;
	u64 nonce;
	u64 ask_at;
	u32 wait;
};

/**
 * struct paxos_comparison - a member's running hash beside this node's, see divergence.c
 * @instance: instance of the last comparison, 0 = none
 * @differs: the hashes differ at @instance
 * @ahead: a decided prefix of the member that this node has yet to reach, 0 = none
 * @ahead_hash: the member's running hash at @ahead
 */
struct paxos_comparison {
	u64 instance;
	bool differs;
	u64 ahead;
	u64 ahead_hash;
};

/**
 * struct paxos_peer - a configured member, as its latest HELLO describes it
 * @present: the member is configured
 * @admitted: it is present, and has not reported a release that is too old. The check of each
 *	datagram reads only this field.
 * @heard: this node has accepted at least one of the member's HELLOs as new, see below
 * @role: enum paxos_role
 * @state: enum paxos_state
 * @boot: how often the member started with its incarnation
 * @differs: error text about the first option in which the member differs from this node, NULL = no
 *	option differs
 * @prefix: its decided prefix
 * @saved: instance up to which its journal contains the chosen values; valid if @journal is set
 * @trim: its trim point
 * @follows: ballot of the leader that it follows, 0 = none
 * @named: if the member reports a ballot above &paxos_core.highest_seen, this field stores the
 *	last such ballot for the plausibility check; 0 = none
 * @second: @spent counts the bytes of one second. This field identifies that second; its value is
 *	&paxos_core.now / 1000.
 * @spent: bytes that this node sent in that second to answer requests of the member
 * @heard_at: time when this node last accepted one of the member's HELLOs as new
 * @answered_at: time of its last answer to a HELLO of this node, 0 = never
 * @proved: a HELLO of the member counts as an answer only if it echoes a nonce above this one. Each
 *	answer raises @proved at least to the echoed nonce, so a replay of that answer does not
 *	count.
 * @greeted_at: time of its last HELLO, even if that HELLO may have been a replay, 0 = never
 * @hears: members whose HELLOs it receives, bit node - 1 for each
 * @changed_at: time when this node first learned of the member's present incarnation
 * @replaced_at: time when it last got its vote back after it had lost its state, 0 = never
 * @replacements: how many times it has got its vote back after losing its state. The count starts
 *	anew after a pause of PAXOS_REPLACED_MS.
 * @lag: at the member's last HELLO, its decided prefix was this many instances below the decided
 *	prefix of this node
 * @above: distance from its decided prefix to the highest instance in which it may have a value
 * @flush_us: time that its votes may wait for its disk, 0 = it has not reported that
 * @logged: true if @place comes from a change in the log, false if this node's operator set @place
 * @leaves: 0 unless a change has removed the member. A removed member still has to learn the log up
 *	to this instance. This node forgets the member when the member has done so, or when the
 *	member's HELLOs have stopped. U64_MAX = forget the member only when its HELLOs have stopped.
 * @leaves_at: time when it was removed
 * @version: version of the membership that it uses
 * @newest: id of the newest key that the member accepts, as of its last HELLO
 * @sends: id of the key that authenticated the member's last HELLO
 * @replay: sequence numbers of the datagrams received from it; unused with "auth none", because one
 *	forged high number would make this node drop all genuine datagrams
 * @order: how its datagrams arrive
 * @manual: if the member loses its state, the leader must not automatically let it vote again
 * @journal: it has a journal
 * @silenced: it does not vote, either because it is on a hold that does not end by itself, or
 *	because its disk hangs
 * @encrypts: it has the setting "encrypt"
 * @encrypting_at: time of the last HELLO that has set its bit in &paxos_core.encrypting
 * @clear_at: time when this node last refused a HELLO of it that was in the clear, 0 = never
 * @twins: if two hosts use the member's node id, its HELLOs alternate between two incarnations.
 *	This field counts how many times in a row the incarnation has quickly switched back.
 * @place: its address
 * @incarnation: its present incarnation
 * @before: its incarnation before @incarnation
 * @identity: the group's identity as the member knows it, 0 = none
 * @flow: congestion control for values to it
 * @stream: ACCEPTs and announcements to it; valid while this node leads
 * @supply: the stream that it pulls from this node
 * @features: what its release can do
 * @path: the longest datagram that reaches it
 * @offload: whether trains reach it
 * @loss: datagrams that were lately lost on the way to it and from it
 * @pings: round trip and loss on the way to it, and its cost
 * @comparison: whether it has this node's log
 *
 * A HELLO could be a replay of an old datagram. To rule this out, this node sends a "question",
 * which is a HELLO with a nonce. The member's "answer" is a HELLO that echoes the nonce. The echo
 * proves that the answer is new. After that, this node also accepts HELLOs without an echo as new,
 * if they have the same incarnation and boot as the answer.
 */
struct paxos_peer {
	bool present;
	bool admitted;
	bool heard;
	u8 role;
	u8 state;
	u32 boot;
	const char *differs;
	u64 prefix;
	u64 saved;
	u64 trim;
	u64 follows;
	u64 named;
	u64 second;
	u64 spent;
	u64 heard_at;
	u64 answered_at;
	u64 proved;
	u64 greeted_at;
	u64 hears;
	u64 changed_at;
	u64 replaced_at;
	u8 replacements;
	u64 lag;
	u32 above;
	u32 flush_us;
	bool logged;
	u64 leaves;
	u64 leaves_at;
	u64 version;
	u16 newest;
	u16 sends;
	struct paxos_replay replay;
	struct paxos_order order;
	bool manual;
	bool journal;
	bool silenced;
	bool encrypts;
	u64 encrypting_at;
	u64 clear_at;
	u8 twins;
	struct paxos_place place;
	u8 incarnation[PAXOS_ID_BYTES];
	u8 before[PAXOS_ID_BYTES];
	u8 identity[PAXOS_ID_BYTES];
	struct paxos_flow flow;
	struct paxos_stream stream;
	struct paxos_supply supply;
	struct paxos_features features;
	struct paxos_path path;
	struct paxos_offload offload;
	struct paxos_loss loss;
	struct paxos_pings pings;
	struct paxos_comparison comparison;
};

/* Does @header have the same incarnation and boot as the member's last answer to a question? */
static inline bool paxos_peer_is_proved(const struct paxos_peer *peer,
					const struct paxos_header *header)
{
	return peer->heard && peer->boot == header->boot &&
	       !memcmp(peer->incarnation, header->incarnation, PAXOS_ID_BYTES);
}

/* Get &paxos_peer.replacements as of time @at. The count expires after PAXOS_REPLACED_MS. */
static inline u8 paxos_peer_replacements(const struct paxos_peer *peer, u64 at)
{
	return at < peer->replaced_at + PAXOS_REPLACED_MS ? peer->replacements : 0;
}

/* Is this the first datagram with its sequence number? Always true if the group has no key. */
static inline bool paxos_peer_is_new(struct paxos_peer *peer, const struct paxos_header *header)
{
	return !header->key || paxos_replay_take(&peer->replay, header->sequence);
}

#endif
