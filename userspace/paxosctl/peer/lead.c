// SPDX-License-Identifier: GPL-2.0
/* Each question and each answer is one number. Documentation/spec/storage.rst has their form. */
#include <endian.h>
#include <errno.h>

#include "ask.h"
#include "lead.h"
#include "netlink/leader.h"
#include "netlink/nl.h"

static enum handover_said said_by_kernel(int error)
{
	switch (error) {
	case 0:
		return SAID_YES;
	case -ESRCH:
		return SAID_NO_CANDIDATE;
	case -EBUSY:
		return SAID_UNFIT;
	case -EHOSTUNREACH:
		return SAID_NOT_LEADER;
	case -EAGAIN:
		return SAID_BEHIND;
	default:
		return SAID_FAILED;
	}
}

static int show_here(struct store *st, struct lead_answer *a)
{
	struct paxosnl_leader leader;
	struct placement_view view;
	const int rc = leader_costs(st->nl, st->name, &view) ? :
		       paxosnl_leader_get(st->nl, st->name, &leader);

	if (rc)
		return rc;
	a->priority = (uint8_t)st->nl->candidate;
	a->rival = (uint8_t)placement_rival(&view);
	a->lacks_costs = placement_lacks_costs(&view);
	return 0;
}

static struct lead_answer answer_here(struct store *st, uint64_t question, uint32_t successor)
{
	struct lead_answer a = { .said = SAID_FAILED };

	if (question == LEAD_SHOW)
		a.said = said_by_kernel(show_here(st, &a));
	else if (question == LEAD_EXPECT)
		a.said = said_by_kernel(leader_expect(st->nl, st->name));
	else if (question == LEAD_RESIGN)
		a.said = said_by_kernel(leader_hand_over(st->nl, st->name, successor));
	return a;
}

/* A receiver that has left is no trouble of this host. */
void lead_answer(struct transfer *t, struct store *st, uint64_t least)
{
	const struct lead_answer a = answer_here(st, (least - LEAST_BIAS) >> 8, (uint8_t)least);
	const uint64_t number = htobe64(a.said | (uint64_t)a.priority << 8 |
					(uint64_t)a.rival << 16 | (uint64_t)a.lacks_costs << 24);

	(void)transfer_put(t, &number, sizeof(number));
}

struct lead_answer lead_ask(struct store *st, uint32_t node, enum lead_question question,
			    uint32_t successor)
{
	const uint64_t least = LEAST_BIAS + (question << 8 | successor);
	struct paxosnl_member member;
	struct reply reply = { 0 };
	uint64_t number;
	uint8_t said;

	if (node == st->group.node)
		return answer_here(st, question, successor);
	reply.error = paxosnl_member_get(st->nl, st->name, node, &member);
	if (!reply.error)
		ask_all(st, &member, 1, WANT_LEAD, least, &reply);
	if (reply.error)
		return (struct lead_answer){
			reply.error == -ECONNREFUSED ? SAID_CLOSED : SAID_NOTHING, reply.error,
		};
	number = be64toh(reply.number);
	said = (uint8_t)number;
	return (struct lead_answer){
		.said = said >= SAID_YES && said < SAID_FAILED ? said : SAID_FAILED,
		.priority = (uint8_t)(number >> 8),
		.rival = (uint8_t)(number >> 16),
		.lacks_costs = number >> 24 & 1,
	};
}
