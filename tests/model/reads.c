// SPDX-License-Identifier: GPL-2.0
/*
 * Reads, and a change of the leader while they run. The point of a read must cover each instance
 * that any node knew as chosen when the read began. P26
 */
#include "model.h"
#include "request/question.h"
#include "types/ballot.h"

#define OPEN_INSTANCE	2	/* the only one that node 1 can leave to the heir */

/* Steps in which a read that has to cover a new value has a point, by the leader's node id. */
static u32 checked[NODES_MAX + 1];

u32 reads_specials(void)
{
	const struct paxos_proposal *p = &mem.proposal[0];
	const u8 node = mem.core.config.node;
	u32 events = 0;

	if (mem.reads.begun < setup.reads[node - 1])
		events |= (1U << EVENT_MESSAGE) - (1U << EVENT_READ);
	if (setup.beats && !mem.reads.repeated && paxos_question_is_open(&mem.core))
		events |= 1U << EVENT_REPEAT;
	if (node == setup.heir && !mem.taken[0])
		events |= 1U << EVENT_CAMPAIGN;
	if (node == setup.heir && p->phase == PAXOS_PHASE_PREPARED && !p->granted)
		events |= 1U << EVENT_INHERIT;
	return events;
}

static void begin_read(u64 known)
{
	struct paxos_barrier *b = &mem.reads.barrier[mem.reads.begun++];
	struct paxos_event ev = { .type = PAXOS_EVENT_BARRIER, .barrier = b };

	b->owner = OWNER;
	b->cookie = known;
	memory_step(&ev);
}

void reads_note(const struct paxos_note *note)
{
	if (mem.core.config.node == setup.heir && note->type == PAXOS_NOTE_PROMISE &&
	    note->n_entries && !mem.proposal[0].granted)
		mem.reads.reported = note->entry[0].id;
}

/* Lead as a candidate does: propose the old leader's value again, or else a new one. */
static void inherit(void)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_ACCEPT,
		.accept = {
			.owner = OWNER, .ballot = mem.proposal[0].ballot,
			.instance = OPEN_INSTANCE, .id = mem.reads.reported,
		},
	};
	const bool is_decided = mem.core.log.prefix == OPEN_INSTANCE;

	memory_lead(OPEN_INSTANCE + (is_decided || mem.reads.reported.client));
	if (mem.reads.reported.client && !is_decided)
		memory_step(&ev);
	else
		memory_submit(1);
	if (ev.error)
		die("the heir cannot propose: %s", ev.why);
}

static void repeat_question(void)
{
	struct paxos_event tick = { .type = PAXOS_EVENT_TICK };

	mem.reads.repeated = true;
	mem.core.questions.retry.at = NOW;
	memory_step(&tick);
}

void reads_event(u32 event)
{
	if (event == EVENT_CAMPAIGN)
		memory_lead(0);
	else if (event == EVENT_INHERIT)
		inherit();
	else if (event == EVENT_REPEAT)
		repeat_question();
	else
		begin_read(event - EVENT_READ);
}

/* Each copy of a question may cause a heartbeat, so the search would not end without a limit. */
bool reads_loses(const struct paxos_msg *msg)
{
	if (!setup.reading || !mem.initialized || msg->type != PAXOS_WIRE_HEARTBEAT)
		return false;
	if (msg->heartbeat.answer)
		return !setup.beats;
	return msg->heartbeat.resign || msg->heartbeat.number > mem.reads.last_beat;
}

/* Check each barrier of a list as soon as it has a point. */
void reads_check(const struct paxos_barrier *b)
{
	for (; b && b->question <= mem.core.questions.answered; b = b->next) {
		if (b->point < b->cookie)
			violated("reads (P26): node %u gets the point %u, but %u was known before",
				 mem.core.config.node, (u32)b->point, (u32)b->cookie);
		if (b->cookie >= OPEN_INSTANCE)
			checked[paxos_ballot_node(mem.core.questions.ballot)]++;
	}
}

void reads_normalize(void)
{
	unsigned int i;

	if (!setup.reading)
		return;
	/* Without LEARN, it makes no difference what a node knows that it lacks. */
	if (!(setup.types & 1U << PAXOS_WIRE_LEARN)) {
		memset(&mem.core.catchup, 0, sizeof(mem.core.catchup));
		for (i = 0; i < setup.nodes; i++)
			mem.core.peer[i].prefix = 0;
	}
	mem.core.questions.retry.at = NEVER;
	mem.core.questions.overlap_ns = 0;
	mem.core.barriers.lacking = 0;
	mem.core.grant.reads.retry.at = NEVER;
}

void reads_report(bool complete)
{
	printf("; %u steps with a point of node 1", checked[1]);
	if (setup.heir)
		printf(", %u of its heir", checked[setup.heir]);
	if (complete && !verdict[0] && !(checked[1] && checked[setup.heir ?: 1]))
		violated("a leader has answered no read, so the search proves nothing");
}
