// SPDX-License-Identifier: GPL-2.0
/*
 * Two members may invite different hosts under the same node id at the same time. The first of
 * these entries in the log wins, because its command may have ended already. The kernel takes the
 * address of the last one, so the loser records the winner's address again.
 */
#include <endian.h>
#include <errno.h>
#include <poll.h>
#include <string.h>

#include <linux/paxos_wire.h>

#include "config/config.h"
#include "invitation.h"
#include "peer/census.h"

#define AGAIN_MS	100

static void read_address(const struct paxos_wire_seat *seat, struct paxosnl_address *address)
{
	*address = (struct paxosnl_address){
		.family = seat->family == 4 ? AF_INET : AF_INET6, .port = be16toh(seat->port),
	};
	if (address->family == AF_INET)
		memcpy(&address->v4, seat->addr, sizeof(address->v4));
	else
		memcpy(&address->v6, seat->addr, sizeof(address->v6));
}

void invitation_add_entry(struct invitation *in, const struct paxosnl_entry *entry)
{
	struct paxos_wire_change change;
	struct paxos_wire_seat last;
	uint64_t voters;

	in->has_gap |= entry->trimmed && !in->first.family;
	if (in->first.family || entry->kind != PAXOS_KIND_MEMBERSHIP ||
	    entry->length < sizeof(change) + sizeof(last))
		return;
	memcpy(&change, entry->value, sizeof(change));
	memcpy(&last, (const char *)entry->value + entry->length - sizeof(last), sizeof(last));
	voters = be64toh(change.options.voters);
	if (be64toh(change.base) < in->least_base)
		return;
	/* All changes but an invitation make a new membership. A learner has the last seat. */
	if (change.moved || voters != in->voters || change.seats == nodes_count(voters)) {
		in->voters = voters;
		in->least_base = be64toh(change.base) + 1;
	} else if (last.node == in->node) {
		read_address(&last, &in->first);
	}
}

static int add_entry_cb(const struct paxosnl_entry *entry, void *in)
{
	invitation_add_entry(in, entry);
	return 0;
}

static uint32_t time_left(uint64_t end)
{
	const uint64_t now = now_ms();

	return now < end ? (uint32_t)(end - now) : 1;
}

static int refuse(const char *name, const char *why)
{
	fail("cannot add a host to \"%s\": %s: see \"paxosctl cluster status %s\", and repeat this",
	     name, why, name);
	return EXIT_REFUSED;
}

int invitation_begin(struct ctl *ctl, const char *name, uint64_t end,
		     struct invitation_start *start)
{
	struct census c = { ctl->nl, name };
	uint64_t instance;
	int error = paxosnl_barrier(ctl->nl, name, time_left(end), &instance);

	if (error == -ETIME)
		return refuse(name, "there is no leader, or it reaches no quorum");
	while (!error && !(error = census_look(&c)) && c.group.next_membership) {
		if (now_ms() >= end)
			return refuse(name, "another change of the membership is under way");
		poll(NULL, 0, AGAIN_MS);
	}
	if (error)
		return fail_kernel(ctl->nl, "cannot add a host to \"%s\"", name);
	*start = (struct invitation_start){ c.group.prefix, c.facts.present.nodes };
	return EXIT_DONE;
}

/* Find the winner, and the address that the kernel has. Returns 0 or a negative errno. */
static int read_outcome(struct ctl *ctl, const char *name, const struct invitation_start *start,
			struct invitation *in, struct paxosnl_member *present)
{
	struct paxosnl_group group;
	int error = paxosnl_group_get(ctl->nl, name, &group);

	if (!error && !in->first.family && group.prefix > start->prefix)
		error = paxosnl_entry_dump(ctl->nl, name, start->prefix + 1, group.prefix,
					   add_entry_cb, in);
	error = error ? : paxosnl_member_get(ctl->nl, name, in->node, present);
	in->has_gap |= !error && !in->first.family && group.trim > start->prefix;
	/* The entries may be trimmed already, and a voter keeps its address in any case. */
	if (!error && (!in->first.family || present->role == PAXOS_ROLE_VOTER))
		in->first = present->address;
	return error;
}

static void note_doubt(struct ctl *ctl, uint32_t node)
{
	note(ctl, "if another host was invited as node %u at the same time, repeat its \"cluster add\"",
	     node);
}

int invitation_record(struct ctl *ctl, const struct invitation_start *start,
		      const struct paxosnl_member *member, uint64_t end, bool *won)
{
	struct invitation in = { member->node, start->voters };
	struct paxosnl_member winner = *member, present;
	const char *name = member->group;
	int rc = paxosnl_member_new(ctl->nl, member);

	if (rc && rc != -EEXIST)
		return fail_kernel(ctl->nl, "cannot add member %u to \"%s\"", member->node, name);
	note(ctl, "waiting for the voters to record node %u", member->node);
	for (;;) {
		rc = voters_introduce(ctl, name, member->node, time_left(end));
		if (!rc && read_outcome(ctl, name, start, &in, &present))
			rc = fail_unwatched(ctl->nl, name);
		if (rc || address_equal(&present.address, &in.first))
			break;
		winner.address = in.first;
		if (paxosnl_member_set(ctl->nl, &winner))
			return fail_kernel(ctl->nl, "cannot set member %u of \"%s\"", member->node,
					   name);
	}
	if (rc || in.has_gap)
		note_doubt(ctl, member->node);
	*won = address_equal(&member->address, &in.first);
	return rc;
}
