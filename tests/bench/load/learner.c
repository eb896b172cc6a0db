// SPDX-License-Identifier: GPL-2.0
/*
 * Lets a learner catch up during a run. The learner gets no instances until the voters add it as a
 * member. They do so just before the measurement, so the learner is still far behind when the
 * measurement starts.
 */
#include "learner.h"
#include "node.h"

#define VOTERS_MAX	15

static const char *name;
static struct paxosnl *voter[VOTERS_MAX];
static unsigned int n_voters;
static struct paxosnl *learner;
static unsigned int learner_node;

/**
 * learner_open - open a netlink handle for the learner and for each voter
 * @group: name of the group; it must already exist at the learner, with all voters as members
 * @voters: number of voters; they are the nodes 1 to @voters, and node 1 leads
 * @node: id of the learner
 */
void learner_open(const char *group, unsigned int voters, unsigned int node)
{
	unsigned int i;

	name = group;
	n_voters = voters;
	learner_node = node;
	for (i = 0; i < voters; i++)
		voter[i] = node_open(i + 1);
	learner = node_open(node);
}

/**
 * learner_admit - add the learner as a member at each voter
 */
void learner_admit(void)
{
	unsigned int i;

	for (i = 0; i < n_voters; i++)
		node_member_add(voter[i], name, learner_node, PAXOS_ROLE_LEARNER);
}

/**
 * learner_learns - has the learner received an instance?
 */
bool learner_learns(void)
{
	return node_prefix(learner, name);
}

void learner_begin(struct lag *lag)
{
	lag->learned = node_prefix(learner, name);
}

/**
 * learner_end - store in @lag how far the learner has got since learner_begin()
 */
void learner_end(struct lag *lag)
{
	/*
	 * The learner goes on catching up between the two reads. Read the learner's prefix last, or
	 * else the learner would seem further behind than it is.
	 */
	const uint64_t all = node_prefix(voter[0], name), got = node_prefix(learner, name);

	lag->behind = all > got ? all - got : 0;
	lag->learned = got - lag->learned;
}
