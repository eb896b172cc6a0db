// SPDX-License-Identifier: GPL-2.0
/* The tool learns why a node may not propose, from today's module and from earlier ones. */
#include <linux/genetlink.h>

#include "netlink/nl.h"
#include "tap.h"
#include "util/paxosctl.h"

static uint32_t decode(uint32_t state, const char *why, uint32_t cause)
{
	static struct paxosnl nl;
	uint32_t buffer[128];
	struct nlmsghdr *nlh = mnl_nlmsg_put_header(buffer);
	struct paxosnl_group group;

	mnl_nlmsg_put_extra_header(nlh, sizeof(struct genlmsghdr));
	mnl_attr_put_u32(nlh, PAXOS_A_GROUP_STATE, state);
	if (why)
		mnl_attr_put_strz(nlh, PAXOS_A_GROUP_WHY, why);
	if (cause)
		mnl_attr_put_u32(nlh, PAXOS_A_GROUP_CAUSE, cause);
	group_decode(&nl, nlh, &group);
	return group_cause(&nl, &group);
}

static void number_counts_whatever_the_text_says(void)
{
	check(decode(PAXOS_STATE_FAILED, "the disk was removed", PAXOS_CAUSE_JOURNAL_FAILED) ==
	      PAXOS_CAUSE_JOURNAL_FAILED);
	check(!decode(PAXOS_STATE_VOTING, NULL, 0));
}

static void texts_of_0_3_have_their_causes(void)
{
	static const struct {
		uint32_t cause;
		const char *why;
	} cases[] = {
		{ PAXOS_CAUSE_REMOVED,
		  "this node was removed from the group: delete the group here" },
		{ PAXOS_CAUSE_SUPERSEDED,
		  "this group was recovered on another node: delete it here and add it again" },
		{ PAXOS_CAUSE_MAJORITY_LOST,
		  "too many voters lost their state, so the group decides nothing any more" },
		{ PAXOS_CAUSE_OTHER_IDENTITY,
		  "members have another identity: this journal may be from an earlier group" },
		{ PAXOS_CAUSE_NOT_STARTED,
		  "the group has not started: run group init on one node" },
		{ PAXOS_CAUSE_NOT_STARTED,
		  "not every voter is known to have adopted the group's identity" },
		{ PAXOS_CAUSE_LEARNER, "this node is a learner, so its values need a leader" },
		{ PAXOS_CAUSE_STATE_LOST,
		  "this node lost its state, so it only learns until it gets its vote back" },
		{ PAXOS_CAUSE_RESTARTED,
		  "this node has restarted, and votes once a quorum of the voters has answered" },
		{ PAXOS_CAUSE_READING, "this node is reading its journal" },
		{ PAXOS_CAUSE_JOURNAL_HANGS,
		  "a write to the journal has not ended for seconds: check the disk" },
		{ PAXOS_CAUSE_CLONED,
		  "this machine was cloned or restored: delete the group and add it again" },
		{ PAXOS_CAUSE_JOURNAL_BAD, "the journal is damaged: replace it by a new one" },
	};
	size_t i;

	for (i = 0; i < ARRAY_SIZE(cases); i++)
		check(decode(PAXOS_STATE_NON_VOTING, cases[i].why, 0) == cases[i].cause);
	check(decode(PAXOS_STATE_FAILED, "the disk cannot read the journal", 0) ==
	      PAXOS_CAUSE_JOURNAL_FAILED);
}

int main(void)
{
	run(number_counts_whatever_the_text_says);
	run(texts_of_0_3_have_their_causes);
	return finish();
}
