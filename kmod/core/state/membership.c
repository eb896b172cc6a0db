// SPDX-License-Identifier: GPL-2.0
/* This file finds voters in a membership, and computes the identity of a group. */

#include "membership.h"

/**
 * paxos_membership_index - get the index of a voter
 * @m: the membership
 * @node: node id
 *
 * Return: the index, or -1 if the node is not a voter.
 */
int paxos_membership_index(const struct paxos_membership *m, u8 node)
{
	int i;

	for (i = 0; i < m->options.quorum.voters; i++)
		if (m->voter[i].node == node)
			return i;
	return -1;
}

/**
 * paxos_membership_names - is a node with this incarnation a voter?
 * @m: the membership
 * @node: node id
 * @incarnation: incarnation of the node
 *
 * P8: a voter that has lost its state has a new incarnation, so it fails this check.
 *
 * Return: true if @m lists @node as a voter with this incarnation.
 */
bool paxos_membership_names(const struct paxos_membership *m, u8 node,
			    const u8 incarnation[PAXOS_ID_BYTES])
{
	int i = paxos_membership_index(m, node);

	return i >= 0 && !memcmp(m->voter[i].incarnation, incarnation, PAXOS_ID_BYTES);
}

/**
 * paxos_options_difference - compare the options of two voters
 * @a: options of this node
 * @b: options of another voter
 *
 * Return: NULL if the voters agree on all options that they must share. Otherwise the function
 * returns an error text, which names the first differing option.
 */
const char *paxos_options_difference(const struct paxos_options *a, const struct paxos_options *b)
{
	if (a->voters != b->voters)
		return "a voter has another list of voters, see member show";
	if (a->window != b->window)
		return "a voter has another window";
	if (a->window_bytes != b->window_bytes)
		return "a voter has another window-bytes";
	if (a->quorum.phase_1 != b->quorum.phase_1)
		return "a voter has another quorum 1";
	if (a->quorum.phase_2 != b->quorum.phase_2)
		return "a voter has another quorum 2";
	if (a->quorum.fast != b->quorum.fast)
		return "a voter has another fast quorum";
	if (a->fast != b->fast)
		return "a voter differs in the option fast";
	if (a->alpha != b->alpha)
		return "a voter has other options";
	return NULL;
}

/**
 * paxos_membership_identity - compute the identity of a group from its first membership
 * @m: the first membership
 * @group: id of the group
 * @descent: the recoveries that led to this group; NULL = none
 * @identity: filled in
 *
 * The identity is a BLAKE2s hash, cut to 128 bits. The hash covers the group's id, the options, the
 * voters and the descent. The voters are hashed in the order of their node ids, each with its node
 * id and incarnation. The hash has no other input, so a repeated "paxosctl group init" with the
 * same voters gives the same identity.
 */
void paxos_membership_identity(const struct paxos_membership *m, u32 group,
			       const struct paxos_descent *descent, u8 identity[PAXOS_ID_BYTES])
{
	const struct paxos_options *o = &m->options;
	struct {
		__be32 group;
		__be32 window;
		__be64 voters;
		__be32 window_bytes;
		__be32 alpha;
		u8 quorum[4];
		u8 flags;
		u8 zero[3];
		struct paxos_wire_voter voter[PAXOS_VOTERS_MAX];
		u8 origin[PAXOS_ID_BYTES];
		struct paxos_wire_jump jump[PAXOS_WIRE_JUMPS];
	} in;
	u8 hash[32];
	int i;

	memset(&in, 0, sizeof(in));
	in.group = cpu_to_be32(group);
	in.voters = cpu_to_be64(o->voters);
	in.window = cpu_to_be32(o->window);
	in.window_bytes = cpu_to_be32(o->window_bytes);
	in.alpha = cpu_to_be32(o->alpha);
	in.quorum[0] = o->quorum.voters;
	in.quorum[1] = o->quorum.phase_1;
	in.quorum[2] = o->quorum.phase_2;
	in.quorum[3] = o->quorum.fast;
	in.flags = o->fast ? PAXOS_WIRE_OPTIONS_FAST : 0;
	for (i = 0; i < o->quorum.voters; i++) {
		in.voter[i].node = m->voter[i].node;
		memcpy(in.voter[i].incarnation, m->voter[i].incarnation, PAXOS_ID_BYTES);
	}
	if (descent && descent->jumps)
		memcpy(in.origin, descent->origin, PAXOS_ID_BYTES);
	for (i = 0; descent && i < descent->jumps; i++) {
		in.jump[i].last = cpu_to_be64(descent->jump[i].last);
		in.jump[i].next = cpu_to_be64(descent->jump[i].next);
	}
	/* If the group was never recovered, the hash does not cover in.origin and in.jump. */
	paxos_blake2s(hash, &in,
		      descent && descent->jumps ? sizeof(in) : offsetof(typeof(in), origin));
	memcpy(identity, hash, PAXOS_ID_BYTES);
}

/**
 * paxos_descent_number - get the number that programs see for an instance
 * @descent: the descent of the group
 * @instance: the instance
 *
 * When a group is recovered, a lost voter may have decided instances that the recovered group does
 * not know of. The recovered group uses these instances again, for other entries. But programs must
 * never see the same number for two different entries. So the numbers that programs see jump ahead
 * at each recovery, while the instances continue without a gap.
 *
 * Context: any. This needs no lock, because a new jump is stored before the count of jumps rises.
 * Return: the number. It equals @instance if the group was never recovered.
 */
u64 paxos_descent_number(const struct paxos_descent *descent, u64 instance)
{
	int i;

	/* Pairs with make_group() and set_identity(). */
	for (i = smp_load_acquire(&descent->jumps) - 1; i >= 0; i--)
		if (instance > descent->jump[i].last)
			/*
			 * Callers pass U64_MAX to mean "and all above". For that instance the sum
			 * overflows, and max() makes sure that the result is still U64_MAX.
			 */
			return max(instance, descent->jump[i].next +
					     (instance - descent->jump[i].last - 1));
	return instance;
}

/**
 * paxos_descent_instance - convert a number that programs see into an instance
 * @descent: the descent of the group
 * @number: the number
 * @next: matters only if a jump skipped @number: true = return the first instance after the jump,
 *	false = return the last instance before it
 *
 * Context: any, see paxos_descent_number().
 * Return: the instance.
 */
u64 paxos_descent_instance(const struct paxos_descent *descent, u64 number, bool next)
{
	int i;

	/* Pairs with make_group() and set_identity(). */
	for (i = smp_load_acquire(&descent->jumps) - 1; i >= 0; i--) {
		const struct paxos_jump *jump = &descent->jump[i];

		if (number >= jump->next)
			return jump->last + 1 + (number - jump->next);
		if (number > paxos_descent_number(descent, jump->last))
			return jump->last + next;
	}
	return number;
}
