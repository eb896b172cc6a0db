/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Tracepoints: received, sent and dropped messages, decided instances, and states. Programs rely on
 * the positions of arguments and fields, so add new ones at the end.
 */
#undef TRACE_SYSTEM
#define TRACE_SYSTEM paxos

#if !defined(_PAXOS_TRACE_H) || defined(TRACE_HEADER_MULTI_READ)
#define _PAXOS_TRACE_H

#include <linux/tracepoint.h>

#include "core/types/ballot.h"
#include "core/types/reason.h"
#include "core/wire/subject.h"

#define PAXOS_TRACE_TYPES(T)			\
	T(HELLO, "hello")			\
	T(INIT, "init")				\
	T(PREPARE, "prepare")			\
	T(PROMISE, "promise")			\
	T(ACCEPT, "accept")			\
	T(ACCEPTED, "accepted")			\
	T(REFUSED, "refused")			\
	T(DECIDED, "decided")			\
	T(LEARN, "learn")			\
	T(VALUES, "values")			\
	T(FETCH, "fetch")			\
	T(FRAGMENT, "fragment")			\
	T(HEARTBEAT, "heartbeat")		\
	T(BARRIER, "barrier")			\
	T(SUBMIT, "submit")			\
	T(ANY, "any")				\
	T(FAST_ACCEPT, "fast-accept")		\
	T(FEATURES, "features")			\
	T(PATH, "path")				\
	T(PING, "ping")

#undef TYPE
#define TYPE(name, text) TRACE_DEFINE_ENUM(PAXOS_WIRE_##name);
PAXOS_TRACE_TYPES(TYPE)

#undef TYPE
#define TYPE(name, text) { PAXOS_WIRE_##name, text },
#define show_type(type) \
	__print_symbolic(type, PAXOS_TRACE_TYPES(TYPE) { PAXOS_WIRE_LIVENESS, "liveness" })

#define PAXOS_TRACE_REFUSALS(T)			\
	T(BALLOT, "ballot")			\
	T(WINDOW, "window")			\
	T(TRIMMED, "trimmed")			\
	T(FULL, "full")				\
	T(NON_VOTING, "non-voting")		\
	T(MEMBERSHIP, "membership")

#undef REFUSAL
#define REFUSAL(name, text) TRACE_DEFINE_ENUM(PAXOS_REFUSAL_##name);
PAXOS_TRACE_REFUSALS(REFUSAL)

#undef REFUSAL
#define REFUSAL(name, text) { PAXOS_REFUSAL_##name, text },
#define show_refusal(refusal) \
	__print_symbolic(refusal, PAXOS_TRACE_REFUSALS(REFUSAL) { 0, "none" })

/* Programs such as perf interpret these expressions, so they must call no function. */
#define BALLOT_FORMAT	"%llu.%llu%s"
#define BALLOT_VALUES(ballot)								\
	(ballot) >> PAXOS_BALLOT_COUNTER_SHIFT,						\
	((ballot) >> PAXOS_BALLOT_NODE_SHIFT) & 0xffff,					\
	(ballot) && !((ballot) & 1) ? "-fast" : ""

#define SUBJECT_FORMAT									\
	"node=%u ballot=" BALLOT_FORMAT " instance=%llu entries=%u "			\
	"client=%016llx sequence=%llu "							\
	"voted=" BALLOT_FORMAT " promised=" BALLOT_FORMAT " refusal=%s"
#define SUBJECT_VALUES									\
	__entry->node, BALLOT_VALUES(__entry->ballot), __entry->instance,		\
	__entry->entries, __entry->client, __entry->sequence,				\
	BALLOT_VALUES(__entry->voted), BALLOT_VALUES(__entry->promised),		\
	show_refusal(__entry->refusal)

#define show_state(state)						\
	__print_symbolic(state,						\
			 { PAXOS_STATE_CONFIGURED,	"configured" },	\
			 { PAXOS_STATE_ADOPTED,		"adopted" },	\
			 { PAXOS_STATE_VOTING,		"voting" },	\
			 { PAXOS_STATE_LEARNING,	"learning" },	\
			 { PAXOS_STATE_NON_VOTING,	"non-voting" })

TRACE_DEFINE_ENUM(PAXOS_STATE_CONFIGURED);
TRACE_DEFINE_ENUM(PAXOS_STATE_ADOPTED);
TRACE_DEFINE_ENUM(PAXOS_STATE_VOTING);
TRACE_DEFINE_ENUM(PAXOS_STATE_LEARNING);
TRACE_DEFINE_ENUM(PAXOS_STATE_NON_VOTING);

#undef X
#define X(name, text, doc) TRACE_DEFINE_ENUM(PAXOS_REASON_##name);
PAXOS_REASONS(X)

#undef X
#define X(name, text, doc) { PAXOS_REASON_##name, text },
#define show_reason(reason) \
	__print_symbolic(reason, PAXOS_REASONS(X) { PAXOS_REASON_COUNT, "none" })

TRACE_EVENT(paxos_drop,
	TP_PROTO(u32 group, u8 sender, enum paxos_reason reason, u32 bytes, u8 node),
	TP_ARGS(group, sender, reason, bytes, node),
	TP_STRUCT__entry(
		__field(u32, group)
		__field(u32, bytes)
		__field(int, reason)
		__field(u8, sender)
		__field(u8, node)
	),
	TP_fast_assign(
		__entry->group = group;
		__entry->bytes = bytes;
		__entry->reason = reason;
		__entry->sender = sender;
		__entry->node = node;
	),
	TP_printk("group=%u sender=%u bytes=%u reason=%s node=%u",
		  __entry->group, __entry->sender, __entry->bytes,
		  show_reason(__entry->reason), __entry->node)
);

TRACE_EVENT(paxos_receive,
	TP_PROTO(u32 group, u8 sender, u8 type, u32 bytes, u8 node,
		 const struct paxos_msg *msg),
	TP_ARGS(group, sender, type, bytes, node, msg),
	TP_STRUCT__entry(
		__field(u32, group)
		__field(u32, bytes)
		__field(u8, sender)
		__field(u8, type)
		__field(u8, node)
		__field(u16, entries)
		__field(u64, ballot)
		__field(u64, instance)
		__field(u64, client)
		__field(u64, sequence)
		__field(u64, voted)
		__field(u64, promised)
		__field(u8, refusal)
	),
	TP_fast_assign(
		const struct paxos_subject subject = paxos_wire_subject(msg);

		__entry->group = group;
		__entry->bytes = bytes;
		__entry->sender = sender;
		__entry->type = type;
		__entry->node = node;
		__entry->entries = subject.entries;
		__entry->ballot = subject.ballot;
		__entry->instance = subject.instance;
		__entry->client = subject.client;
		__entry->sequence = subject.sequence;
		__entry->voted = subject.voted;
		__entry->promised = subject.promised;
		__entry->refusal = subject.refusal;
	),
	TP_printk("group=%u sender=%u type=%s bytes=%u " SUBJECT_FORMAT,
		  __entry->group, __entry->sender, show_type(__entry->type),
		  __entry->bytes, SUBJECT_VALUES)
);

TRACE_EVENT(paxos_send,
	TP_PROTO(u32 group, u8 to, u8 type, u32 bytes, int error, u8 node,
		 const struct paxos_msg *msg),
	TP_ARGS(group, to, type, bytes, error, node, msg),
	TP_STRUCT__entry(
		__field(u32, group)
		__field(u32, bytes)
		__field(int, error)
		__field(u8, to)
		__field(u8, type)
		__field(u8, node)
		__field(u16, entries)
		__field(u64, ballot)
		__field(u64, instance)
		__field(u64, client)
		__field(u64, sequence)
		__field(u64, voted)
		__field(u64, promised)
		__field(u8, refusal)
	),
	TP_fast_assign(
		const struct paxos_subject subject = paxos_wire_subject(msg);

		__entry->group = group;
		__entry->bytes = bytes;
		__entry->error = error;
		__entry->to = to;
		__entry->type = type;
		__entry->node = node;
		__entry->entries = subject.entries;
		__entry->ballot = subject.ballot;
		__entry->instance = subject.instance;
		__entry->client = subject.client;
		__entry->sequence = subject.sequence;
		__entry->voted = subject.voted;
		__entry->promised = subject.promised;
		__entry->refusal = subject.refusal;
	),
	TP_printk("group=%u to=%u type=%s bytes=%u error=%d " SUBJECT_FORMAT,
		  __entry->group, __entry->to, show_type(__entry->type),
		  __entry->bytes, __entry->error, SUBJECT_VALUES)
);

TRACE_EVENT(paxos_decided,
	TP_PROTO(u32 group, u64 first, u64 upto, u8 node),
	TP_ARGS(group, first, upto, node),
	TP_STRUCT__entry(
		__field(u64, first)
		__field(u64, upto)
		__field(u32, group)
		__field(u8, node)
	),
	TP_fast_assign(
		__entry->first = first;
		__entry->upto = upto;
		__entry->group = group;
		__entry->node = node;
	),
	TP_printk("group=%u first=%llu upto=%llu node=%u",
		  __entry->group, __entry->first, __entry->upto, __entry->node)
);

/* A write to the journal has ended. */
TRACE_EVENT(paxos_journal,
	TP_PROTO(u32 group, u64 block, u32 blocks, int error, u8 node),
	TP_ARGS(group, block, blocks, error, node),
	TP_STRUCT__entry(
		__field(u64, block)
		__field(u32, group)
		__field(u32, blocks)
		__field(int, error)
		__field(u8, node)
	),
	TP_fast_assign(
		__entry->block = block;
		__entry->group = group;
		__entry->blocks = blocks;
		__entry->error = error;
		__entry->node = node;
	),
	TP_printk("group=%u block=%llu blocks=%u error=%d node=%u", __entry->group, __entry->block,
		  __entry->blocks, __entry->error, __entry->node)
);

TRACE_EVENT(paxos_state,
	TP_PROTO(u32 group, u8 state, u8 node),
	TP_ARGS(group, state, node),
	TP_STRUCT__entry(
		__field(u32, group)
		__field(u8, state)
		__field(u8, node)
	),
	TP_fast_assign(
		__entry->group = group;
		__entry->state = state;
		__entry->node = node;
	),
	TP_printk("group=%u state=%s node=%u",
		  __entry->group, show_state(__entry->state), __entry->node)
);

#endif /* _PAXOS_TRACE_H */

#undef TRACE_INCLUDE_PATH
#define TRACE_INCLUDE_PATH .
#undef TRACE_INCLUDE_FILE
#define TRACE_INCLUDE_FILE trace
#include <trace/define_trace.h>
