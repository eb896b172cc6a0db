// SPDX-License-Identifier: GPL-2.0
/*
 * This file prints the trace of a run, with one event on each line. The trace is for people who
 * know Paxos. A ballot is written as COUNTER.NODE, and a value is written as CLIENT/SEQUENCE.
 */
#include <stdarg.h>

#include "sim.h"
#include "types/ballot.h"

/* A line of text that is cut if it is too long. */
struct text {
	char s[1024];
	size_t len;
};

static void add(struct text *text, const char *fmt, ...)
{
	size_t room = sizeof(text->s) - text->len;
	va_list args;
	int n;

	va_start(args, fmt);
	n = vsnprintf(text->s + text->len, room, fmt, args);
	va_end(args);
	if (n > 0)
		text->len += min((size_t)n, room - 1);
}

static unsigned long long counter(uint64_t ballot)
{
	return paxos_ballot_counter(ballot);
}

static void add_ballot(struct text *text, uint64_t ballot)
{
	add(text, "ballot %llu.%u%s", counter(ballot), paxos_ballot_node(ballot),
	    paxos_ballot_is_classic(ballot) ? "" : " (fast)");
}

static void add_range(struct text *text, uint64_t from, uint64_t upto)
{
	add(text, "instance%s %llu", from == upto ? "" : "s", (unsigned long long)from);
	if (upto == UINT64_MAX)
		add(text, " and all above");
	else if (from != upto)
		add(text, " to %llu", (unsigned long long)upto);
}

static void add_missing(struct text *text, uint32_t missing)
{
	const char *before = "missing fragment";

	if (missing == UINT32_MAX) {
		add(text, "all fragments");
		return;
	}
	for (; missing; missing &= missing - 1, before = ",")
		add(text, "%s %u", before, __ffs64(missing));
}

static void add_value(struct text *text, const struct paxos_vid *id)
{
	if (id->client)
		add(text, "value %llu/%llu", (unsigned long long)id->client,
		    (unsigned long long)id->sequence);
	else
		add(text, "no-op");
}

static void add_decided(struct text *text, const struct paxos_decided *d)
{
	if (!d->ballot)
		return;
	add(text, "chosen at ");
	add_ballot(text, d->ballot);
	add(text, ": ");
	add_range(text, d->first, d->upto);
}

/* Add an entry of a message. In a PROMISE the entry is a vote. In other messages it is a value. */
static void add_entry(struct text *text, const struct paxos_msg *msg,
		      const struct paxos_entry *e)
{
	add(text, "; ");
	if (e->instance)
		add(text, "instance %llu: ", (unsigned long long)e->instance);
	if (msg->type == PAXOS_WIRE_PROMISE)
		add(text, "%s", e->chosen ? "chosen is " : "voted for ");
	add_value(text, &e->id);
	if (msg->type == PAXOS_WIRE_PROMISE && !e->chosen) {
		add(text, " at ");
		add_ballot(text, e->ballot);
	}
	if (e->part)
		add(text, ", %u bytes from %u", e->part, e->offset);
	else if (!e->carried && !e->value && msg->type == PAXOS_WIRE_ACCEPT)
		add(text, ", %u bytes in fragments", e->length);
}

static void add_refused(struct text *text, const struct paxos_msg *msg)
{
	static const char * const why[] = {
		[PAXOS_REFUSAL_BALLOT] = "has promised ",
		[PAXOS_REFUSAL_WINDOW] = "above the window",
		[PAXOS_REFUSAL_TRIMMED] = "trimmed",
		[PAXOS_REFUSAL_FULL] = "the log is full",
		[PAXOS_REFUSAL_NON_VOTING] = "this node does not vote",
		[PAXOS_REFUSAL_MEMBERSHIP] = "another membership",
	};
	const uint8_t reason = msg->refused.reason;

	add_ballot(text, msg->refused.ballot);
	add(text, ", instance %llu: ", (unsigned long long)msg->refused.instance);
	add(text, "%s", reason < ARRAY_SIZE(why) && why[reason] ? why[reason] : "refused");
	if (reason == PAXOS_REFUSAL_BALLOT)
		add_ballot(text, msg->refused.highest);
}

static void add_promise(struct text *text, const struct paxos_msg *msg)
{
	const bool single = msg->promise.single;

	add_ballot(text, msg->promise.ballot);
	add(text, ", ");
	add_range(text, single ? msg->promise.from : msg->promise.page,
		  single ? msg->promise.from : msg->promise.upto);
	if (msg->promise.trim)
		add(text, ", trimmed to %llu", (unsigned long long)msg->promise.trim);
	if (!msg->n_entries)
		add(text, "; no vote");
}

static void add_prepare(struct text *text, const struct paxos_msg *msg)
{
	add_ballot(text, msg->prepare.ballot);
	add(text, ", ");
	add_range(text, msg->prepare.from, msg->prepare.single ? msg->prepare.from : UINT64_MAX);
	if (msg->prepare.page != msg->prepare.from)
		add(text, ", page from %llu", (unsigned long long)msg->prepare.page);
}

static void add_heartbeat(struct text *text, const struct paxos_msg *msg)
{
	add_ballot(text, msg->heartbeat.ballot);
	add(text, ", number %llu", (unsigned long long)msg->heartbeat.number);
	if (msg->heartbeat.promised > msg->heartbeat.ballot) {
		add(text, ", has promised ");
		add_ballot(text, msg->heartbeat.promised);
	} else if (msg->heartbeat.answer) {
		add(text, ", answer");
	} else if (msg->heartbeat.resign) {
		add(text, ", resigns");
	}
	if (msg->heartbeat.decided.ballot) {
		add(text, "; ");
		add_decided(text, &msg->heartbeat.decided);
	}
}

/* Of a repair, print only the range from the first to the last instance that it asks for. */
static void add_learn(struct text *text, const struct paxos_msg *msg)
{
	const uint64_t from = msg->learn.from, wanted = msg->learn.wanted;

	if (msg->learn.stop)
		add(text, "stop the stream");
	else if (wanted)
		add_range(text, from + __ffs64(wanted), from + 63 - __builtin_clzll(wanted));
	else
		add_range(text, from, msg->learn.upto);
}

static void add_fields(struct text *text, const struct paxos_msg *msg)
{
	switch (msg->type) {
	case PAXOS_WIRE_HELLO:
		add(text, "decided up to %llu", (unsigned long long)msg->hello.prefix);
		add(text, ", %s%s", paxosnl_state_name(msg->hello.state),
		    msg->hello.nonce ? ", wants an answer" : "");
		if (msg->hello.follows) {
			add(text, ", follows ");
			add_ballot(text, msg->hello.follows);
		}
		break;
	case PAXOS_WIRE_INIT:
		add(text, "%u voters%s", msg->init.options.quorum.voters,
		    msg->init.live ? ", all have the identity" : "");
		break;
	case PAXOS_WIRE_PREPARE:
		add_prepare(text, msg);
		break;
	case PAXOS_WIRE_PROMISE:
		add_promise(text, msg);
		break;
	case PAXOS_WIRE_ACCEPT:
	case PAXOS_WIRE_FAST_ACCEPT:
		add_ballot(text, msg->accept.ballot);
		add(text, "%s", msg->accept.voted ? ", voted" : "");
		break;
	case PAXOS_WIRE_ANY:
		add_ballot(text, msg->any.ballot);
		add(text, ", ");
		add_range(text, msg->any.from, msg->any.upto);
		add(text, "%s", msg->any.closed ? ", closed" : msg->any.drain ? ", drain" : "");
		break;
	case PAXOS_WIRE_ACCEPTED:
		add_ballot(text, msg->accepted.ballot);
		break;
	case PAXOS_WIRE_REFUSED:
		add_refused(text, msg);
		break;
	case PAXOS_WIRE_DECIDED:
		add_decided(text, &msg->decided);
		break;
	case PAXOS_WIRE_LEARN:
		add_learn(text, msg);
		break;
	case PAXOS_WIRE_VALUES:
		add(text, "decided up to %llu", (unsigned long long)msg->values.prefix);
		break;
	case PAXOS_WIRE_FETCH:
		add_missing(text, msg->fetch.missing);
		break;
	case PAXOS_WIRE_HEARTBEAT:
		add_heartbeat(text, msg);
		break;
	case PAXOS_WIRE_BARRIER:
		add_ballot(text, msg->barrier.ballot);
		add(text, "%s", msg->barrier.loyal ? ", loyal" : "");
		add(text, "%s", msg->barrier.poll ? ", poll" : "");
		if (msg->barrier.lacks)
			add(text, ", lacks %llu", (unsigned long long)msg->barrier.point + 1);
		if (msg->barrier.answer)
			add(text, ", up to %llu", (unsigned long long)msg->barrier.point);
		break;
	case PAXOS_WIRE_SUBMIT:
		add_ballot(text, msg->submit.ballot);
		if (msg->submit.answer && msg->submit.base) {
			add(text, ", lacks numbers %llu to %llu",
			    (unsigned long long)msg->submit.base,
			    (unsigned long long)msg->submit.number - 1);
			break;
		}
		add(text, msg->submit.answer ? ", expects number %llu%s" : ", from number %llu%s",
		    (unsigned long long)msg->submit.number, msg->submit.full ? ", full" : "");
		break;
	case PAXOS_WIRE_FRAGMENT:
		add(text, "fragment %u", msg->fragment.index);
		if (msg->fragment.further)
			add(text, " and %u further", msg->fragment.further);
		break;
	case PAXOS_WIRE_PATH:
		add(text, "%s, %u bytes", msg->path.answer ? "answer" : "question",
		    msg->path.length);
		break;
	case PAXOS_WIRE_PING:
		add(text, "%s %u, cost %u", msg->ping.answer ? "answer" : "question",
		    msg->ping.serial, msg->ping.cost);
		break;
	case PAXOS_WIRE_FEATURES:
		add(text, "%s", msg->features.answer ? "answer" : "question");
		break;
	}
}

static bool is_traced(const struct sim *sim, uint8_t type)
{
	if (paxos_wire_is_greeting(type) || type == PAXOS_WIRE_LIVENESS || type == PAXOS_WIRE_PING)
		return sim->trace == SIM_TRACE_ALL;
	return sim->trace;
}

/* Print a message that one node sends to another. @how says what happens to the message. */
void trace_message(struct sim *sim, uint8_t from, uint8_t to, const struct paxos_msg *msg,
		   const char *how)
{
	struct text text = { .len = 0 };
	uint16_t i;

	if (!is_traced(sim, msg->type))
		return;
	add_fields(&text, msg);
	for (i = 0; i < msg->n_entries; i++)
		add_entry(&text, msg, &msg->entry[i]);
	if (msg->type == PAXOS_WIRE_ACCEPT && msg->accept.decided.ballot) {
		add(&text, "; ");
		add_decided(&text, &msg->accept.decided);
	}
	sim_note(sim, "%u -> %u %-8s %s%s", from, to, paxos_wire_type_name(msg->type), text.s,
		 how);
}

void trace_dropped(struct sim *sim, const struct sim_node *node, const struct paxos_msg *msg,
		   enum paxos_reason reason)
{
	static const char * const why[] = {
#define X(name, text, doc) [PAXOS_REASON_##name] = doc,
		PAXOS_REASONS(X)
#undef X
	};

	if (is_traced(sim, msg->type))
		sim_note(sim, "  node %u drops it: %s", node->id, why[reason]);
}

/* Print a note that a node sends to its programs. */
void trace_note(struct sim *sim, const struct sim_node *node, const struct paxos_note *note)
{
	struct text text = { .len = 0 };

	if (!sim->trace)
		return;
	if (note->type == PAXOS_NOTE_STATE) {
		add(&text, "is %s", paxosnl_state_name(node->core.state));
	} else if (note->type == PAXOS_NOTE_DECIDED) {
		add(&text, "delivers ");
		add_range(&text, note->from, note->upto);
	} else if (note->type == PAXOS_NOTE_CHOSEN && note->upto) {
		add(&text, "has decided all instances up to %llu", (unsigned long long)note->upto);
	} else if (note->type == PAXOS_NOTE_CHOSEN) {
		add(&text, "knows that ");
		add_value(&text, &note->id);
		add(&text, " is chosen: instance %llu", (unsigned long long)note->instance);
	} else if (note->type == PAXOS_NOTE_PROMISE && note->quorum) {
		add(&text, "has a quorum of promises: ");
		add_ballot(&text, note->ballot);
	} else {
		return;
	}
	sim_note(sim, "node %u %s", node->id, text.s);
}

/*
 * The function uses four buffers in turn, so the returned text stays valid during the next three
 * calls.
 */
const char *trace_ballot_text(uint64_t ballot)
{
	static char texts[4][40];
	static unsigned int used;
	char *text = texts[used++ % 4];

	snprintf(text, sizeof(texts[0]), "%llu.%u", counter(ballot), paxos_ballot_node(ballot));
	return text;
}

/* Print that a client does something with a ballot. */
void trace_ballot(struct sim *sim, const struct sim_client *client, const char *what,
		  uint64_t ballot)
{
	struct text text = { .len = 0 };

	if (!sim->trace)
		return;
	add_ballot(&text, ballot);
	sim_note(sim, "client %llu at node %u %s %s", (unsigned long long)client->id,
		 client->node, what, text.s);
}
