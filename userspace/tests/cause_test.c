// SPDX-License-Identifier: GPL-2.0
/* The tool learns why a node may not propose. */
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

int main(void)
{
	run(number_counts_whatever_the_text_says);
	return finish();
}
